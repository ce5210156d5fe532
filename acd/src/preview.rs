//! Previews: what commands would do, found out by carrying them out on a copy of the centre. So nobody needs other
//! rules to foretell than those by which it happens.
//!
//! ```text
//! Centre::clone (the original goes on) → Centre::preview → answers, events, the centre before and after
//! ```
//!
//! Several commands are carried out one after the other on the same copy: the steps of one plan, such as a move of many
//! agents or a file of settings.
//!
//! Cost: that of the clone, 5 ms for 100,000 contacts (`benches/snapshots.rs`), and that of the commands.

mod newcomers;

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use self::newcomers::Doors;
pub use self::newcomers::Newcomers;
use crate::board::{AgentTally, Board};
use crate::centre::Centre;
use crate::channel::Channel;
use crate::command::Submission;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, ObjectKind};
use crate::ids::{AgentId, ContactId, QueueId};
use crate::record::Outcome;
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::table::Slot;
use crate::time::{LogTime, Millis};

/// What commands would do.
pub struct Preview {
    /// The answer to each command, in their order. One that is refused changes nothing, and the next one is carried out.
    pub answers: Vec<Result<Reply, Rejection>>,
    /// What would happen because of them, in order.
    pub events: Vec<Event>,
    /// The centre before them.
    pub before: Board,
    /// The centre afterwards.
    pub centre: Centre,
    doors_before: Doors,
}

/// What would become of a customer.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fate {
    /// The queue that the contact would be in, or have been in last.
    pub queue: QueueId,
    /// Whether the customer would be called back.
    pub is_callback: bool,
    /// Its state.
    pub state: FateState,
}

/// The state in which a contact would be.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum FateState {
    /// Live, in the [stage](crate::contact::Stage::word) of this word.
    Live(&'static str),
    /// Closed.
    Over(Outcome),
}

/// What would become of an agent.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentFate {
    /// The agent.
    pub agent: AgentId,
    /// The [word](crate::agent::Presence::word) for the presence.
    pub presence: &'static str,
    /// Whether the agent would not be ready any more once free.
    pub once_free: bool,
    /// Conversations that would go on without the agent.
    pub left: u32,
}

/// The agents who serve a queue, before and after commands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Staffing {
    /// The queue.
    pub queue: QueueId,
    /// Before them.
    pub before: AgentTally,
    /// After them.
    pub after: AgentTally,
}

impl Centre {
    /// What these commands would do now, one after the other: each finds what those before it have left. What is due by
    /// now happens before them, and is not told: it happens without them, too.
    ///
    /// Takes the centre itself, so clone it first.
    pub fn preview(
        mut self,
        now: LogTime,
        submissions: impl IntoIterator<Item = Submission>,
    ) -> Preview {
        let index = self.entry.index + 1;
        loop {
            self.begin(index, now);
            self.end(&mut Vec::new());
            if self.next_deadline().is_none_or(|next| next > self.now()) {
                break;
            }
        }
        let (before, doors_before) = (self.board(), self.doors());
        let mut events = Vec::new();
        let submissions = submissions.into_iter();
        let answers =
            submissions.map(|submission| self.apply(index, now, submission, &mut events)).collect();
        Preview { answers, events, before, centre: self, doors_before }
    }
}

impl Preview {
    /// The same once so much time has passed, in which nobody does anything. What becomes due is told, too. Where clients
    /// own log time, none passes by itself.
    #[must_use]
    pub fn after(mut self, span: Millis) -> Self {
        let centre = &mut self.centre;
        if centre.replay || span == Millis::ZERO {
            return self;
        }
        let until = centre.now().plus(span);
        loop {
            // One deadline after the other, as the leader lets time pass.
            let due = centre.next_deadline().filter(|due| *due <= until);
            centre.begin(centre.entry.index + 1, due.unwrap_or(until));
            centre.end(&mut self.events);
            if due.is_none() {
                return self;
            }
        }
    }

    /// Queues that more or fewer agents would serve, by id.
    pub fn staffing(&self) -> Vec<Staffing> {
        let of_agent =
            |event: &Event| matches!(event, Event::Config { kind: ObjectKind::Agent, .. });
        if !self.events.iter().any(of_agent) {
            return Vec::new(); // So nobody has to be counted.
        }
        let (before, then) = (self.before.staff(), self.centre.board());
        let queues = then.staff().into_iter().map(|(queue, after)| {
            let before = before.get(queue).copied().unwrap_or_default();
            Staffing { queue: queue.clone(), before, after }
        });
        queues.filter(|queue| queue.before.total() != queue.after.total()).collect()
    }

    /// The agents of whom the events tell, by id.
    pub fn agents(&self) -> Vec<AgentFate> {
        let told = self.events.iter().filter_map(|event| match event {
            Event::Agent { agent, .. } => Some(agent),
            _ => None,
        });
        let is_conversation = |slot: &&Slot<Contact>| {
            let stage = self.centre.contacts.get(**slot).stage;
            matches!(stage, Stage::Connected { .. } | Stage::Held { .. })
        };
        let fates = told.collect::<BTreeSet<_>>().into_iter().filter_map(|id| {
            let agent = self.centre.agent(id)?;
            let conversations = agent.work.iter().filter(is_conversation).count() as u32;
            Some(AgentFate {
                agent: id.clone(),
                presence: agent.presence.word(),
                once_free: agent.pending.is_some(),
                left: if agent.live_session().is_none() { conversations } else { 0 },
            })
        });
        fates.collect()
    }

    /// The customers of whom the events tell, by what would become of them. That a queue closes tells of all who are in it
    /// then.
    pub fn fates(&self) -> BTreeMap<Fate, Vec<&ContactId>> {
        let mut contacts: BTreeMap<&ContactId, Fate> = BTreeMap::new();
        for event in &self.events {
            match event {
                Event::Contact { contact, what } => {
                    contacts.extend(self.fate(contact, what).map(|fate| (contact, fate)));
                }
                Event::QueueClosed { queue, .. } => {
                    contacts.extend(self.customers_in(queue).map(|it| (&it.id, self.live(it))));
                }
                _ => {}
            }
        }
        let mut fates: BTreeMap<Fate, Vec<&ContactId>> = BTreeMap::new();
        for (contact, fate) in contacts {
            fates.entry(fate).or_default().push(contact);
        }
        fates
    }

    /// None: the event adds something to a contact that is closed, or closes a question to a colleague.
    fn fate(&self, contact: &ContactId, what: &ContactEvent) -> Option<Fate> {
        if let ContactEvent::Closed(record) = what {
            return record.consult_of.is_none().then(|| Fate {
                queue: record.queue.clone(),
                is_callback: record.channel == Channel::Callback,
                state: FateState::Over(record.outcome),
            });
        }
        self.centre.contact(contact).map(|contact| self.live(contact))
    }

    fn live(&self, contact: &Contact) -> Fate {
        Fate {
            queue: self.centre.tables().queue(contact.queue).id().clone(),
            is_callback: contact.waits_as() == Channel::Callback,
            state: FateState::Live(contact.stage.word()),
        }
    }

    fn customers_in(&self, queue: &QueueId) -> impl Iterator<Item = &Contact> {
        let (queue, rules) = (self.centre.queues.find(queue.as_str()), self.centre.version);
        let contacts = self.centre.contacts.iter();
        contacts.filter(move |it| Some(it.queue) == queue && it.is_customer(rules))
    }
}
