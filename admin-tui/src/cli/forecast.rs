//! Previews for plans: a node applies commands to a copy of the state and reports the effects on
//! contacts and queues.

use acd::codec::command_to_stored;
use acd::command::Command;
use acd::time::Millis;
use language::{fixed, tr};
use proto::api::v1 as api;
use proto::api::v1::answer::{Answer, Refused};
use proto::api::v1::preview_response::fate::State;
use proto::api::v1::preview_response::{AgentFate, Fate, Newcomers, Staffing};
use proto::stored::v1::Outcome;
use proto::stored::v1::overflow::Outcome as Overflow;

use crate::client_failure::rejection_message;
use crate::conversation::ClusterConnection;
use crate::labels;
use crate::output::AgentCounts;

/// The predicted effects of applying a sequence of commands now.
pub(crate) struct Forecast {
    /// The rejection of each command, if any.
    refusals: Vec<Option<Refused>>,
    fates: Vec<Fate>,
    staffing: Vec<Staffing>,
    agents: Vec<AgentFate>,
    newcomers: Vec<Newcomers>,
}

impl Forecast {
    /// Requests a preview.
    ///
    /// Returns `None` if no node can provide one, for example during an upgrade. Other errors are
    /// ignored too, since the real commands will encounter them.
    pub(crate) fn of<'a>(
        conversation: &ClusterConnection,
        commands: impl IntoIterator<Item = &'a Command>,
    ) -> Option<Self> {
        Self::after(conversation, commands, Millis::ZERO)
    }

    /// Like `of`, but also includes the effects of deadlines that fall due within `span`.
    pub(super) fn after<'a>(
        conversation: &ClusterConnection,
        commands: impl IntoIterator<Item = &'a Command>,
        span: Millis,
    ) -> Option<Self> {
        let request = api::PreviewRequest {
            linearizable: true,
            commands: commands.into_iter().map(command_to_stored).collect(),
            reason: None,
            after_ms: span.0,
        };
        let api::PreviewResponse { answers, fates, staffing, agents, newcomers, .. } =
            conversation.read(request).ok()?;
        let refusals = answers.into_iter().map(|answer| match answer.answer {
            Some(Answer::Refused(refused)) => Some(refused),
            _ => None,
        });
        Some(Self { refusals: refusals.collect(), fates, staffing, agents, newcomers })
    }

    /// Returns the code of the first rejection, if any.
    pub(crate) fn refusal(&self) -> Option<&str> {
        self.refusals.iter().flatten().next().map(|refused| &*refused.code)
    }

    /// Returns the index of the first rejected command, if any.
    pub(crate) fn refused(&self) -> Option<usize> {
        self.refusals.iter().position(Option::is_some)
    }

    /// Returns the rejection of the command at the given index, if any.
    pub(super) fn rejection_of(&self, command: usize) -> Option<&Refused> {
        self.refusals.get(command)?.as_ref()
    }

    /// Describes the effects of configuration changes on contacts and queues.
    pub(crate) fn words(&self) -> Vec<String> {
        let staffing = self.staffing.iter().map(|Staffing { queue, before, after }| {
            let [before, after] =
                [before, after].map(|agents| AgentCounts::of(*agents).logged_in());
            tr!("preview-queue-agents", queue, before, after)
        });
        let offered = offered_words(self.offered()).into_iter();
        let newcomers = self.newcomers.iter().map(named_newcomers);
        offered.chain(staffing).chain(newcomers).collect()
    }

    /// Describes the treatment of new contacts in `queue`. Empty if it does not change.
    pub(super) fn newcomers(&self, queue: &str) -> Vec<String> {
        let there = self.newcomers.iter().filter(|it| it.queue == queue);
        there.map(|it| about(None, it, describe_arrivals(overflow_of(it)))).collect()
    }

    /// Describes the treatment of new contacts if the reopened `queue` is full or outside its
    /// opening hours.
    pub(super) fn describe_blocked_arrivals(&self, queue: &str) -> impl Iterator<Item = String> {
        let there = self.newcomers.iter().filter(move |it| it.queue == queue && !are_admitted(it));
        there.map(|it| {
            about(None, it, tr!("preview-for-now", what = describe_arrivals(overflow_of(it))))
        })
    }

    /// Describes the treatment of new contacts in queues other than `queue`, naming each.
    pub(super) fn describe_other_arrivals(&self, queue: &str) -> impl Iterator<Item = String> {
        self.newcomers.iter().filter(move |it| it.queue != queue).map(named_newcomers)
    }

    /// Returns the number of contacts that would be offered immediately.
    pub(super) fn offered(&self) -> u64 {
        self.count(&State::Stage("offered".to_owned()))
    }

    /// Returns the number of contacts that would be flushed because their queue closes.
    pub(super) fn flushed(&self) -> u64 {
        self.count(&State::Outcome(Outcome::Flushed.into()))
    }

    /// Returns how many contacts would remain in a closing queue: waiting, and with agents.
    pub(super) fn remaining_contacts(&self, queue: &str) -> (u64, u64) {
        let (mut waiting, mut with_agents) = (0, 0);
        for fate in self.fates.iter().filter(|fate| fate.queue == queue) {
            let Some(State::Stage(stage)) = &fate.state else { continue };
            match stage.as_str() {
                "scheduled" | "queued" | "stranded" => waiting += fate.contacts,
                _ => with_agents += fate.contacts,
            }
        }
        (waiting, with_agents)
    }

    /// Returns the number of contacts that would be called back.
    pub(super) fn called_back(&self) -> u64 {
        let stays = |fate: &&Fate| fate.callback && matches!(fate.state, Some(State::Stage(_)));
        self.fates.iter().filter(stays).map(|fate| fate.contacts).sum()
    }

    /// Returns the queues whose staffing would change, sorted by id.
    pub(super) fn staffing(&self) -> &[Staffing] {
        &self.staffing
    }

    /// Describes the unconnected contacts that would lose their ingress. Returns `None` if there
    /// are none.
    pub(super) fn describe_stranded(&self) -> Option<String> {
        let stranded = State::Stage("stranded".to_owned());
        let contacts = self.count(&stranded);
        (contacts > 0).then(|| tr!("preview-contacts-stranded", contacts))
    }

    fn count(&self, state: &State) -> u64 {
        let alike = self.fates.iter().filter(|fate| fate.state.as_ref() == Some(state));
        alike.map(|fate| fate.contacts).sum()
    }

    /// Returns the effect on an agent, if any.
    pub(super) fn agent(&self, id: &str) -> Option<&AgentFate> {
        self.agents.iter().find(|fate| fate.agent == id)
    }

    /// Returns the effect on a contact. Returns `None` if it is unaffected, or is not named
    /// individually in the preview.
    pub(super) fn fate(&self, contact: &str) -> Option<&Fate> {
        self.fates.iter().find(|fate| fate.first.iter().any(|id| id == contact))
    }
}

/// Describes the treatment of new contacts. The supervisor web app uses the same wording
/// (`gateway/pages/closing.js`).
pub(super) fn describe_arrivals(fate: Option<&Overflow>) -> String {
    match fate {
        Some(Overflow::Queue(queue)) => {
            tr!("preview-overflow-queue", queue)
        }
        Some(Overflow::Callback(_)) => tr!("preview-overflow-callback").into(),
        Some(Overflow::Reject(_)) | None => tr!("preview-overflow-rejected").into(),
    }
}

fn overflow_of(newcomers: &Newcomers) -> Option<&Overflow> {
    newcomers.fate.as_ref()?.outcome.as_ref()
}

/// Returns whether new contacts would wait in the queue they arrive at.
fn are_admitted(newcomers: &Newcomers) -> bool {
    matches!(overflow_of(newcomers), Some(Overflow::Queue(queue)) if *queue == newcomers.queue)
}

/// Formats the treatment with the queue's name, such as
/// `sales, chat: new contacts are TURNED AWAY`.
fn named_newcomers(newcomers: &Newcomers) -> String {
    let words = match are_admitted(newcomers) {
        true => tr!("preview-queue-reopens").into(),
        false => describe_arrivals(overflow_of(newcomers)),
    };
    about(Some(&newcomers.queue), newcomers, words)
}

/// Prefixes `words` with the queue and channels they apply to.
fn about(queue: Option<&str>, newcomers: &Newcomers, words: String) -> String {
    let channels = newcomers.channels().map(|channel| fixed(labels::channel(channel)));
    let about: Vec<&str> = channels.collect();
    let about = [queue.as_slice(), &about].concat();
    if about.is_empty() { words } else { format!("{}: {words}", about.join(", ")) }
}

/// Describes the contacts that would be offered immediately. Returns `None` if there are none.
pub(super) fn offered_words(count: u64) -> Option<String> {
    (count > 0).then(|| tr!("preview-offered-immediately", count))
}

/// Returns a generic caveat for a plan: a predicted rejection, or that no preview is available.
pub(crate) fn preview_caveat(forecast: Option<&Forecast>) -> Option<String> {
    match forecast {
        Some(forecast) => forecast.refusals.iter().flatten().next().map(|why| doubt(Some(why))),
        None => Some(doubt(None)),
    }
}

/// Describes a predicted rejection or, for `None`, that no preview is available.
pub(super) fn doubt(refusal: Option<&Refused>) -> String {
    match refusal {
        Some(refused) => tr!("preview-would-be-rejected", why = rejection_message(refused)),
        None => tr!("preview-unavailable").into(),
    }
}
