//! Previews for plans: a node applies commands to a copy of the state and reports the effects on
//! contacts and queues.

use acd::codec::command_to_stored;
use acd::command::Command;
use acd::time::Millis;
use i18n::resilience::describe_new_weakness;
use i18n::{localise_static, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer, Refused};
use proto::api::v1::preview_response::fate::State;
use proto::api::v1::preview_response::{AgentFate, Fate, Newcomers, Staffing};
use proto::stored::v1::Outcome;
use proto::stored::v1::overflow::Outcome as Overflow;

use crate::connection::ClusterConnection;
use crate::failure::client_error::rejection_message;
use crate::output::AgentCounts;
use crate::text::labels;

/// The predicted effects of applying a sequence of commands now.
pub(crate) struct Preview {
    /// The rejection of each command, if any.
    rejections: Vec<Option<Refused>>,
    contact_effects: Vec<Fate>,
    staffing: Vec<Staffing>,
    agent_effects: Vec<AgentFate>,
    arrivals: Vec<Newcomers>,
    weaknesses: Vec<api::NewWeakness>,
}

impl Preview {
    /// Requests a preview of the effects of `commands`.
    ///
    /// Returns `None` if no node can provide one, for example during an upgrade. Other errors are
    /// ignored too, since the real commands will encounter them.
    pub(crate) fn request<'a>(
        connection: &ClusterConnection,
        commands: impl IntoIterator<Item = &'a Command>,
    ) -> Option<Self> {
        Self::request_with_horizon(connection, commands, Millis::ZERO)
    }

    /// Requests a preview of the effects of `commands`, including those of deadlines that fall due
    /// within `horizon`. Returns `None` if no node can provide one.
    pub(crate) fn request_with_horizon<'a>(
        connection: &ClusterConnection,
        commands: impl IntoIterator<Item = &'a Command>,
        horizon: Millis,
    ) -> Option<Self> {
        let request = api::PreviewRequest {
            linearizable: true,
            commands: commands.into_iter().map(command_to_stored).collect(),
            reason: None,
            after_ms: horizon.0,
        };
        let api::PreviewResponse {
            answers,
            fates: contact_effects,
            staffing,
            agents: agent_effects,
            newcomers: arrivals,
            weaknesses,
            ..
        } = connection.read(request).ok()?;
        let rejections = answers.into_iter().map(|answer| match answer.answer {
            Some(Answer::Refused(refused)) => Some(refused),
            _ => None,
        });
        Some(Self {
            rejections: rejections.collect(),
            contact_effects,
            staffing,
            agent_effects,
            arrivals,
            weaknesses,
        })
    }

    /// Returns the code of the first rejection, if any.
    pub(crate) fn refusal(&self) -> Option<&str> {
        self.rejections.iter().flatten().next().map(|refused| &*refused.code)
    }

    /// Returns the first rejection if all commands are rejected.
    pub(crate) fn total_rejection(&self) -> Option<&Refused> {
        self.rejection_of(0).filter(|_| self.rejections.iter().all(Option::is_some))
    }

    /// Returns the index of the first rejected command, if any.
    pub(crate) fn refused(&self) -> Option<usize> {
        self.rejections.iter().position(Option::is_some)
    }

    /// Returns the rejection of the command at the given index, if any.
    pub(crate) fn rejection_of(&self, command: usize) -> Option<&Refused> {
        self.rejections.get(command)?.as_ref()
    }

    /// Describes the effects of configuration changes on contacts and queues.
    pub(crate) fn describe(&self) -> Vec<String> {
        let staffing = self.staffing.iter().map(|Staffing { queue, before, after }| {
            let [before, after] =
                [before, after].map(|agents| AgentCounts::of(*agents).logged_in());
            tr!("preview-queue-agents", queue, before, after)
        });
        let offered = describe_offered(self.offered()).into_iter();
        let arrivals = self.arrivals.iter().map(format_arrivals);
        offered.chain(staffing).chain(arrivals).chain(self.describe_weaknesses()).collect()
    }

    /// Describes the single points of failure that the commands create.
    pub(crate) fn describe_weaknesses(&self) -> impl Iterator<Item = String> {
        self.weaknesses.iter().map(describe_new_weakness)
    }

    /// Describes the treatment of new contacts in `queue`. Empty if it does not change.
    pub(crate) fn describe_new_contacts(&self, queue: &str) -> Vec<String> {
        let in_queue = self.arrivals.iter().filter(|it| it.queue == queue);
        in_queue.map(|it| with_scope_prefix(None, it, describe_arrivals(overflow_of(it)))).collect()
    }

    /// Describes the treatment of new contacts if the reopened `queue` is full or outside its
    /// opening hours.
    pub(crate) fn describe_blocked_arrivals(&self, queue: &str) -> impl Iterator<Item = String> {
        let in_queue =
            self.arrivals.iter().filter(move |it| it.queue == queue && !are_admitted(it));
        in_queue.map(|it| {
            with_scope_prefix(
                None,
                it,
                tr!("preview-for-now", what = describe_arrivals(overflow_of(it))),
            )
        })
    }

    /// Describes the treatment of new contacts in queues other than `queue`, naming each.
    pub(crate) fn describe_other_arrivals(&self, queue: &str) -> impl Iterator<Item = String> {
        self.arrivals.iter().filter(move |it| it.queue != queue).map(format_arrivals)
    }

    /// Returns the number of contacts that would be offered immediately.
    pub(crate) fn offered(&self) -> u64 {
        self.count(&State::Stage("offered".to_owned()))
    }

    /// Returns the number of contacts that would be flushed because their queue closes.
    pub(crate) fn flushed(&self) -> u64 {
        self.count(&State::Outcome(Outcome::Flushed.into()))
    }

    /// Returns how many contacts would remain in a closing queue: waiting, and with agents.
    pub(crate) fn remaining_contacts(&self, queue: &str) -> (u64, u64) {
        let (mut waiting, mut with_agents) = (0, 0);
        for effect in self.contact_effects.iter().filter(|effect| effect.queue == queue) {
            let Some(State::Stage(stage)) = &effect.state else { continue };
            match stage.as_str() {
                "scheduled" | "queued" | "stranded" => waiting += effect.contacts,
                _ => with_agents += effect.contacts,
            }
        }
        (waiting, with_agents)
    }

    /// Returns the number of contacts that would be called back.
    pub(crate) fn called_back(&self) -> u64 {
        let is_callback =
            |effect: &&Fate| effect.callback && matches!(effect.state, Some(State::Stage(_)));
        self.contact_effects.iter().filter(is_callback).map(|effect| effect.contacts).sum()
    }

    /// Returns the queues whose staffing would change, sorted by id.
    pub(crate) fn staffing(&self) -> &[Staffing] {
        &self.staffing
    }

    /// Describes the unconnected contacts that would lose their ingress. Returns `None` if there
    /// are none.
    pub(crate) fn describe_stranded(&self) -> Option<String> {
        let stranded = State::Stage("stranded".to_owned());
        let contacts = self.count(&stranded);
        (contacts > 0).then(|| tr!("preview-contacts-stranded", contacts))
    }

    fn count(&self, state: &State) -> u64 {
        let alike =
            self.contact_effects.iter().filter(|effect| effect.state.as_ref() == Some(state));
        alike.map(|effect| effect.contacts).sum()
    }

    /// Returns the effect on an agent, if any.
    pub(crate) fn agent(&self, id: &str) -> Option<&AgentFate> {
        self.agent_effects.iter().find(|effect| effect.agent == id)
    }

    /// Returns the effect on a contact. Returns `None` if it is unaffected, or is not named
    /// individually in the preview.
    pub(crate) fn contact_effect(&self, contact: &str) -> Option<&Fate> {
        self.contact_effects.iter().find(|effect| effect.first.iter().any(|id| id == contact))
    }
}

/// Describes the treatment of new contacts.
pub(crate) fn describe_arrivals(effect: Option<&Overflow>) -> String {
    match effect {
        Some(Overflow::Queue(queue)) => {
            tr!("preview-overflow-queue", queue)
        }
        Some(Overflow::Callback(_)) => tr!("preview-overflow-callback").into(),
        Some(Overflow::Reject(_)) | None => tr!("preview-overflow-rejected").into(),
    }
}

fn overflow_of(arrivals: &Newcomers) -> Option<&Overflow> {
    arrivals.fate.as_ref()?.outcome.as_ref()
}

/// Returns whether new contacts would wait in the queue they arrive at.
fn are_admitted(arrivals: &Newcomers) -> bool {
    matches!(overflow_of(arrivals), Some(Overflow::Queue(queue)) if *queue == arrivals.queue)
}

/// Describes the treatment of new contacts, prefixed with the queue and channels, such as
/// `sales, chat: new contacts are TURNED AWAY`.
fn format_arrivals(arrivals: &Newcomers) -> String {
    let text = match are_admitted(arrivals) {
        true => tr!("preview-queue-reopens").into(),
        false => describe_arrivals(overflow_of(arrivals)),
    };
    with_scope_prefix(Some(&arrivals.queue), arrivals, text)
}

/// Prefixes `text` with the queue and channels that it applies to.
fn with_scope_prefix(queue: Option<&str>, arrivals: &Newcomers, text: String) -> String {
    let channels = arrivals.channels().map(|channel| localise_static(labels::channel(channel)));
    let about: Vec<&str> = channels.collect();
    let about = [queue.as_slice(), &about].concat();
    if about.is_empty() { text } else { format!("{}: {text}", about.join(", ")) }
}

/// Describes the contacts that would be offered immediately. Returns `None` if there are none.
pub(crate) fn describe_offered(count: u64) -> Option<String> {
    (count > 0).then(|| tr!("preview-offered-immediately", count))
}

/// Returns a generic caveat for a plan: a predicted rejection, or that no preview is available.
pub(crate) fn preview_caveat(preview: Option<&Preview>) -> Option<String> {
    match preview {
        Some(preview) => {
            preview.rejections.iter().flatten().next().map(|why| describe_rejection(Some(why)))
        }
        None => Some(describe_rejection(None)),
    }
}

/// Describes a predicted rejection or, for `None`, that no preview is available.
pub(crate) fn describe_rejection(rejection: Option<&Refused>) -> String {
    match rejection {
        Some(refused) => tr!("preview-would-be-rejected", why = rejection_message(refused)),
        None => tr!("preview-unavailable").into(),
    }
}
