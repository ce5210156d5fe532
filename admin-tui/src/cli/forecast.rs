//! Forecasts for plans: a node carries commands out on a copy of the state, and tells what would become of customers and
//! queues.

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

use crate::client_failure::told_refusal;
use crate::conversation::Conversation;
use crate::labels;
use crate::output::AgentCounts;

/// What commands would do now, one after the other.
pub(crate) struct Forecast {
    /// The refusal of each command, if it would be refused.
    refusals: Vec<Option<Refused>>,
    fates: Vec<Fate>,
    staffing: Vec<Staffing>,
    agents: Vec<AgentFate>,
    newcomers: Vec<Newcomers>,
}

impl Forecast {
    /// Asks the nodes. None: none of them can tell, as while a cluster is upgraded. Whatever else is wrong, the commands
    /// themselves meet it, too.
    pub(crate) fn of<'a>(
        conversation: &Conversation,
        commands: impl IntoIterator<Item = &'a Command>,
    ) -> Option<Self> {
        Self::after(conversation, commands, Millis::ZERO)
    }

    /// The same with what becomes due within a time.
    pub(super) fn after<'a>(
        conversation: &Conversation,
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

    /// The code with which a command would be refused. None: all would be carried out.
    pub(crate) fn refusal(&self) -> Option<&str> {
        self.refusals.iter().flatten().next().map(|refused| &*refused.code)
    }

    /// The number of the first command that would be refused. None: all would be carried out.
    pub(crate) fn refused(&self) -> Option<usize> {
        self.refusals.iter().position(Option::is_some)
    }

    /// The refusal of the command with a number. None: it would be carried out.
    pub(super) fn refusal_of(&self, command: usize) -> Option<&Refused> {
        self.refusals.get(command)?.as_ref()
    }

    /// The consequences of changes of the configuration for customers and queues.
    pub(crate) fn words(&self) -> Vec<String> {
        let staffing = self.staffing.iter().map(|Staffing { queue, before, after }| {
            let [before, after] =
                [before, after].map(|agents| AgentCounts::of(*agents).logged_in());
            tr!("queue {queue}, agents logged in: {before} → {after}", queue, before, after)
        });
        let offered = offered_words(self.offered()).into_iter();
        let newcomers = self.newcomers.iter().map(named_newcomers);
        offered.chain(staffing).chain(newcomers).collect()
    }

    /// What would become of those who come to a queue. Empty: nothing else than now.
    pub(super) fn newcomers(&self, queue: &str) -> Vec<String> {
        let there = self.newcomers.iter().filter(|it| it.queue == queue);
        there.map(|it| about(None, it, newcomers_words(fate_of(it)))).collect()
    }

    /// The same of a queue that is reopened, if it is full or outside its hours.
    pub(super) fn newcomers_kept_out(&self, queue: &str) -> impl Iterator<Item = String> {
        let there = self.newcomers.iter().filter(move |it| it.queue == queue && !are_taken(it));
        there.map(|it| about(None, it, tr!("{what}, for now", what = newcomers_words(fate_of(it)))))
    }

    /// The same of all other queues, which are named.
    pub(super) fn newcomers_beside(&self, queue: &str) -> impl Iterator<Item = String> {
        self.newcomers.iter().filter(move |it| it.queue != queue).map(named_newcomers)
    }

    /// The number of customers who would be offered to agents at once.
    pub(super) fn offered(&self) -> u64 {
        self.count(&State::Stage("offered".to_owned()))
    }

    /// The number of customers who would be turned away because their queue closes.
    pub(super) fn flushed(&self) -> u64 {
        self.count(&State::Outcome(Outcome::Flushed.into()))
    }

    /// The number of customers who would stay in a queue that closes: those who wait, and those who are with agents.
    pub(super) fn staying(&self, queue: &str) -> (u64, u64) {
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

    /// The number of customers who would be called back.
    pub(super) fn called_back(&self) -> u64 {
        let stays = |fate: &&Fate| fate.callback && matches!(fate.state, Some(State::Stage(_)));
        self.fates.iter().filter(stays).map(|fate| fate.contacts).sum()
    }

    /// Queues that more or fewer agents would serve, by id.
    pub(super) fn staffing(&self) -> &[Staffing] {
        &self.staffing
    }

    /// The consequence for customers who are not connected to anybody and lose their front end. None: there are none.
    pub(super) fn stranded_words(&self) -> Option<String> {
        let stranded = State::Stage("stranded".to_owned());
        let contacts = self.count(&stranded);
        (contacts > 0).then(|| {
            tr!(
                "{contacts} contact loses its front end: it keeps its place, and is not offered \
                 before it is attached elsewhere"
                    | "{contacts} contacts lose their front end: they keep their places, and are not \
                       offered before it is attached elsewhere",
                contacts
            )
        })
    }

    fn count(&self, state: &State) -> u64 {
        let alike = self.fates.iter().filter(|fate| fate.state.as_ref() == Some(state));
        alike.map(|fate| fate.contacts).sum()
    }

    /// What would become of an agent. None: nothing.
    pub(super) fn agent(&self, id: &str) -> Option<&AgentFate> {
        self.agents.iter().find(|fate| fate.agent == id)
    }

    /// What would become of a contact. None: nothing, or it would be one of many.
    pub(super) fn fate(&self, contact: &str) -> Option<&Fate> {
        self.fates.iter().find(|fate| fate.first.iter().any(|id| id == contact))
    }
}

/// What becomes of those who come to a queue, in the words of the page of supervisors (`gateway/pages/closing.js`).
pub(super) fn newcomers_words(fate: Option<&Overflow>) -> String {
    match fate {
        Some(Overflow::Queue(queue)) => {
            tr!("new contacts wait in {queue} while that queue accepts them", queue)
        }
        Some(Overflow::Callback(_)) => tr!("new callers are called back in their order").into(),
        Some(Overflow::Reject(_)) | None => tr!("new contacts are TURNED AWAY").into(),
    }
}

fn fate_of(newcomers: &Newcomers) -> Option<&Overflow> {
    newcomers.fate.as_ref()?.outcome.as_ref()
}

/// Whether they would wait in the queue that they come to.
fn are_taken(newcomers: &Newcomers) -> bool {
    matches!(fate_of(newcomers), Some(Overflow::Queue(queue)) if *queue == newcomers.queue)
}

/// `sales, chat: new contacts are TURNED AWAY`
fn named_newcomers(newcomers: &Newcomers) -> String {
    let words = match are_taken(newcomers) {
        true => tr!("takes contacts again").into(),
        false => newcomers_words(fate_of(newcomers)),
    };
    about(Some(&newcomers.queue), newcomers, words)
}

/// Puts the queue and the channels that words are about before them.
fn about(queue: Option<&str>, newcomers: &Newcomers, words: String) -> String {
    let channels = newcomers.channels().map(|channel| fixed(labels::channel(channel)));
    let about: Vec<&str> = channels.collect();
    let about = [queue.as_slice(), &about].concat();
    if about.is_empty() { words } else { format!("{}: {words}", about.join(", ")) }
}

/// The consequence for customers who would be offered to agents at once. None: there are none.
pub(super) fn offered_words(count: u64) -> Option<String> {
    (count > 0).then(|| {
        tr!(
            "{count} contact is offered to an agent at once"
                | "{count} contacts are offered to agents at once",
            count
        )
    })
}

/// The consequence that a plan has no own words for: a refusal, or that nobody can tell.
pub(crate) fn uncertain(forecast: Option<&Forecast>) -> Option<String> {
    match forecast {
        Some(forecast) => forecast.refusals.iter().flatten().next().map(|why| doubt(Some(why))),
        None => Some(doubt(None)),
    }
}

/// The same of a command that would be refused, or of which nobody can tell.
pub(super) fn doubt(refusal: Option<&Refused>) -> String {
    match refusal {
        Some(refused) => tr!("it would be REFUSED now: {why}", why = told_refusal(refused)),
        None => tr!("no node can tell now what follows").into(),
    }
}
