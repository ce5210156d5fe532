//! Derives from a preview what would happen to contacts, agents and staffing.

use alloc::collections::{BTreeMap, BTreeSet};
use alloc::vec::Vec;

use super::Preview;
use crate::board::AgentStateCounts;
use crate::channel::Channel;
use crate::contact::{Contact, Stage};
use crate::event::{ContactEvent, Event, ObjectKind};
use crate::ids::{AgentId, ContactId, QueueId};
use crate::record::Outcome;
use crate::table::Slot;

/// What would happen to a contact if the previewed commands were applied.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct ContactPrediction {
    /// The queue that the contact would be in or, if it would close, its last queue.
    pub queue: QueueId,
    /// Whether the customer would be called back.
    pub is_callback: bool,
    /// The contact's predicted state.
    pub state: PredictedState,
}

/// The state that a contact would be in after the previewed commands.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum PredictedState {
    /// The contact would still be live, in the [stage](crate::contact::Stage::word) with this name.
    Live(&'static str),
    /// The contact would be closed with the given outcome.
    Over(Outcome),
}

/// What would happen to an agent if the previewed commands were applied.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AgentPrediction {
    /// The agent to whom the prediction applies.
    pub agent: AgentId,
    /// The [name](crate::agent::Presence::word) of the presence state, such as ready or offline,
    /// that the agent would be in after the previewed commands.
    pub presence: &'static str,
    /// Whether the agent would become not ready after finishing their current contacts.
    pub once_free: bool,
    /// The number of the agent's conversations that would still be in progress although the agent
    /// would no longer have a session.
    pub left: u32,
}

/// A queue's agent counts before and after the previewed commands.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Staffing {
    /// The queue whose agents are counted.
    pub queue: QueueId,
    /// Agent counts before the previewed commands.
    pub before: AgentStateCounts,
    /// Agent counts after the previewed commands.
    pub after: AgentStateCounts,
}

impl Preview {
    /// Returns the queues whose number of agents would change, sorted by id.
    pub fn staffing(&self) -> Vec<Staffing> {
        let of_agent =
            |event: &Event| matches!(event, Event::Config { kind: ObjectKind::Agent, .. });
        if !self.events.iter().any(of_agent) {
            return Vec::new(); // No roster change, so skip the counting.
        }
        let (before, then) = (self.before.agents_by_queue(), self.centre.board());
        let queues = then.agents_by_queue().into_iter().map(|(queue, after)| {
            let before = before.get(queue).copied().unwrap_or_default();
            Staffing { queue: queue.clone(), before, after }
        });
        queues.filter(|queue| queue.before.total() != queue.after.total()).collect()
    }

    /// Returns the predicted outcome for each agent that the previewed events mention, sorted by
    /// id.
    pub fn agents(&self) -> Vec<AgentPrediction> {
        let emitted = self.events.iter().filter_map(|event| match event {
            Event::Agent { agent, .. } => Some(agent),
            _ => None,
        });
        let is_conversation = |slot: &&Slot<Contact>| {
            let stage = self.centre.contacts.get(**slot).stage;
            matches!(stage, Stage::Connected { .. } | Stage::Held { .. })
        };
        let outcomes = emitted.collect::<BTreeSet<_>>().into_iter().filter_map(|id| {
            let agent = self.centre.agent(id)?;
            let conversations = agent.work.iter().filter(is_conversation).count() as u32;
            Some(AgentPrediction {
                agent: id.clone(),
                presence: agent.presence.word(),
                once_free: agent.pending.is_some(),
                left: if agent.live_session().is_none() { conversations } else { 0 },
            })
        });
        outcomes.collect()
    }

    /// Groups the contacts affected by the previewed commands by their predicted outcome. If a
    /// command closes a queue, all customers' contacts in that queue count as affected.
    #[doc(alias = "predictions")]
    pub fn fates(&self) -> BTreeMap<ContactPrediction, Vec<&ContactId>> {
        let mut contacts: BTreeMap<&ContactId, ContactPrediction> = BTreeMap::new();
        for event in &self.events {
            match event {
                Event::Contact { contact, what } => {
                    contacts.extend(
                        self.contact_outcome(contact, what).map(|outcome| (contact, outcome)),
                    );
                }
                Event::QueueClosed { queue, .. } => {
                    contacts
                        .extend(self.customers_in(queue).map(|it| (&it.id, self.live_outcome(it))));
                }
                _ => {}
            }
        }
        let mut outcomes: BTreeMap<ContactPrediction, Vec<&ContactId>> = BTreeMap::new();
        for (contact, outcome) in contacts {
            outcomes.entry(outcome).or_default().push(contact);
        }
        outcomes
    }

    /// Returns the predicted outcome of the `contact` that `event` concerns, or `None` if the event
    /// amends an already closed contact or closes a consultation.
    fn contact_outcome(
        &self,
        contact: &ContactId,
        event: &ContactEvent,
    ) -> Option<ContactPrediction> {
        if let ContactEvent::Closed(record) = event {
            return record.consult_of.is_none().then(|| ContactPrediction {
                queue: record.queue.clone(),
                is_callback: record.channel == Channel::Callback,
                state: PredictedState::Over(record.outcome),
            });
        }
        self.centre.contact(contact).map(|contact| self.live_outcome(contact))
    }

    fn live_outcome(&self, contact: &Contact) -> ContactPrediction {
        ContactPrediction {
            queue: self.centre.tables().queue(contact.queue).id().clone(),
            is_callback: contact.waits_as() == Channel::Callback,
            state: PredictedState::Live(contact.stage.word()),
        }
    }

    fn customers_in(&self, queue: &QueueId) -> impl Iterator<Item = &Contact> {
        let (queue, level) = (self.centre.queues.find(queue.as_str()), self.centre.feature_level);
        let contacts = self.centre.contacts.iter();
        contacts.filter(move |it| Some(it.queue) == queue && it.is_customer(level))
    }
}
