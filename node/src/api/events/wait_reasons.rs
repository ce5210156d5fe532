//! Explains why contacts are waiting, for stored dashboard snapshots.

use std::collections::BTreeMap;

use acd::board::Board;
use acd::contact::{Contact, Stage};
use acd::explain::{Exclusions, Rule};
use proto::api::v1 as api;

use crate::api::reads::live::wait_explanation::exclusions_to_wire;
use crate::replica::ReplicaState;

/// Maximum number of queues that a snapshot explains.
const QUEUES_MAX: usize = 20;
/// Maximum number of contacts explained per acquisition of the state lock. Each takes 0.1 ms with
/// 10,000 agents.
const CONTACTS_PER_LOCK_MAX: usize = 8;

/// Explains the first contact of the queues in which it has waited longest.
pub(super) fn wait_reasons(board: &Board, state: &ReplicaState) -> Vec<api::QueueWaitReason> {
    let heads = queue_heads(board);
    let mut exclusions = Exclusions::default();
    let examples = exclusions.lacking(board, heads.iter().copied(), QUEUES_MAX);
    for contacts in examples.chunks(CONTACTS_PER_LOCK_MAX) {
        exclusions.extend(state.view().centre().exclusions(contacts, CONTACTS_PER_LOCK_MAX));
    }
    let explain = |contact: &Contact| {
        let excluded = match contact.stage {
            // A contact that has left the queue since the fork has no explanation.
            Stage::Queued => exclusions.of(board, contact)?,
            _ => BTreeMap::new(),
        };
        // Wallboards read snapshots too, and must not see agent ids.
        let names_agent: Vec<_> =
            excluded.keys().map(|rule| matches!(rule, Rule::WaitsForAnother(_))).collect();
        let mut excluded = exclusions_to_wire(excluded);
        for (exclusion, _) in excluded.iter_mut().zip(names_agent).filter(|(_, is_named)| *is_named)
        {
            exclusion.about.clear();
        }
        Some(api::QueueWaitReason {
            queue: board.queue(contact.queue).id().to_string(),
            stage: contact.stage.word().to_owned(),
            excluded,
        })
    };
    heads.into_iter().filter_map(explain).collect()
}

/// Returns the first waiting contact of up to [`QUEUES_MAX`] queues, longest wait first. A stranded
/// contact is chosen only if its queue has no other waiting contacts.
fn queue_heads(board: &Board) -> Vec<&Contact> {
    let rank = |contact: &Contact| (contact.stage != Stage::Queued, contact.place());
    let mut heads = BTreeMap::new();
    for contact in board.customers() {
        if matches!(contact.stage, Stage::Queued | Stage::Stranded { .. }) {
            let head = heads.entry(contact.queue).or_insert(contact);
            if rank(contact) < rank(head) {
                *head = contact;
            }
        }
    }
    let mut heads: Vec<_> = heads.into_values().collect();
    heads.sort_by_key(|contact| contact.entered_queue);
    heads.truncate(QUEUES_MAX);
    heads
}
