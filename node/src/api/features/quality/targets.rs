//! Finds the agents' parts in a contact.

use acd::codec::channel_to_stored;
use acd::event_history::{HistoryEvent, SimpleEvent};
use acd::features::quality::ReviewTarget;
use acd::record::ContactRecord;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_error, still_replicating,
};
use crate::node::Node;

/// Returns one target for each agent who answered the contact, ordered by their last answers. An
/// agent who answered twice is attributed to the later queue. Consultations have no targets.
pub(super) fn targets_of(record: &ContactRecord) -> Vec<ReviewTarget> {
    let mut targets = Vec::<ReviewTarget>::new();
    if record.consult_of.is_some() {
        return targets;
    }
    let (mut queue, mut offered) = (&record.queue, None);
    for entry in &record.way {
        match (&entry.what, offered) {
            (
                HistoryEvent::Enqueued(to)
                | HistoryEvent::Transferred(to)
                | HistoryEvent::Overflowed { to, .. },
                _,
            ) => queue = to,
            (HistoryEvent::Offered { agent, .. }, _) => offered = Some(agent.as_str()),
            (HistoryEvent::Plain(SimpleEvent::Connected), Some(agent)) => {
                targets.retain(|earlier| earlier.agent != agent);
                targets.push(ReviewTarget {
                    contact: record.contact.to_string(),
                    agent: agent.to_owned(),
                    queue: queue.to_string(),
                    channel: channel_to_stored(&record.channel),
                    at_ms: record.arrived.0,
                });
            }
            _ => {}
        }
    }
    targets
}

/// Fails if this node's records are `incomplete` and another node may have the missing contacts.
pub(super) fn confirm_absence<RT: AsyncRuntime>(
    node: &Node<RT>,
    incomplete: bool,
) -> Result<(), Status> {
    match incomplete && peer_may_have_more(node) {
        true => Err(retry_later_error(still_replicating())),
        false => Ok(()),
    }
}
