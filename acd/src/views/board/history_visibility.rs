//! Visibility of a customer's earlier contacts in an agent's screen pop.

use alloc::collections::BTreeSet;

use super::Board;
use crate::agent::Agent;
use crate::channel::Channel;
use crate::config::PastFor;
use crate::contact::Contact;
use crate::ids::QueueId;
use crate::level;
use crate::queue::Queue;

/// The queues in which an agent may see a customer's earlier contacts. `None` means all queues.
pub struct PastVisibility(Option<BTreeSet<QueueId>>);

impl PastVisibility {
    /// Returns whether the agent may see a customer's earlier contacts in `queue`. Unless all
    /// queues are visible, the contacts of a deleted queue are hidden.
    pub fn has(&self, queue: &QueueId) -> bool {
        self.0.as_ref().is_none_or(|queues| queues.contains(queue))
    }
}

impl Board {
    /// Returns the queues in which `agent` may see a customer's earlier contacts.
    ///
    /// `current` is the contact that the agent is handling or consulted about, or `None` after a
    /// transfer. The agent is treated as serving that contact's queue, because routing can offer
    /// agents contacts from queues that are not their own. This does not apply if the agent got the
    /// contact as its preferred agent or placed it as an outbound call, since the agent may then
    /// have chosen the queue.
    #[doc(alias = "past_visibility")]
    pub fn past_seen(&self, agent: &Agent, current: Option<&Contact>) -> PastVisibility {
        if self.rules < level::HISTORY_VISIBILITY {
            return PastVisibility(None);
        }
        let inbound = current.filter(|contact| {
            let with = contact.stage.engagement();
            contact.channel != Channel::Outgoing && with.is_some_and(|with| !with.reason.preferred)
        });
        let came_by = inbound.map(|contact| self.queue(contact.queue).id());
        let serves = |id: &QueueId| {
            came_by == Some(id) || agent.queues().iter().any(|served| served.queue == *id)
        };
        let is_seen = |queue: &&Queue| match queue.options.past_for {
            PastFor::Queue => serves(queue.id()),
            PastFor::Everybody => true,
            PastFor::Nobody => false,
        };
        PastVisibility(Some(
            self.queues.iter().filter(is_seen).map(|queue| queue.id().clone()).collect(),
        ))
    }
}
