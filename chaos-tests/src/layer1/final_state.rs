//! Collects the final state of the nodes for the checks.

use storage::records::{ErasedCustomers, UnrecordedContacts};

use crate::cluster::Cluster;
use crate::history::{FinalNode, FinalRecords, contacts_of};
use crate::sim::faults::FaultTarget;

/// Returns whether all members follow the same leader, have applied the same entries, and have all
/// records.
pub(super) fn nodes_agree(cluster: &Cluster) -> bool {
    let Some(leader) = cluster.leader() else { return false };
    let applied = |node| cluster.node(node).map(|n| n.state().last_applied());
    let has_records = |node| cluster.node(node).is_some_and(|n| n.records().missing().is_empty());
    cluster.members().into_iter().all(|node| {
        cluster.leader_of(node) == Some(leader)
            && applied(node) == applied(leader)
            && has_records(node)
    })
}

pub(super) fn inspect_node(cluster: &Cluster, number: u64) -> FinalNode {
    let node = cluster.node(number).expect("every node is running after the faults end");
    let unrecorded = node.state().unrecorded_contacts();
    let view = node.state().view();
    let erased = ErasedCustomers::by(view.centre());
    FinalNode {
        node: number,
        leader: cluster.leader_of(number),
        applied: node.state().last_applied(),
        hash: view.centre().state_hash(),
        contacts: contacts_of(view.centre()),
        purged: cluster.log(number).purged().map(|purged| purged.index),
        records: Some(read_final_records(cluster, number, &erased, &unrecorded)),
    }
}

/// Reads a node's records from its disk rather than its memory.
///
/// Nodes process customer erasures only once a minute, so this first completes any that are pending
/// or were interrupted by a crash.
fn read_final_records(
    cluster: &Cluster,
    node_id: u64,
    erased: &ErasedCustomers,
    unrecorded: &UnrecordedContacts,
) -> FinalRecords {
    let store = match cluster.records(node_id) {
        Ok(store) => store,
        Err(error) => {
            return FinalRecords { read_error: Some(error.to_string()), ..Default::default() };
        }
    };
    while store.erase_step(erased, || unrecorded.clone()).is_ok_and(|is_more| is_more) {}
    let (covered_to, has_erased) = (store.covered_to(), store.is_erasure_complete(erased));
    let mut found = FinalRecords { covered_to, has_erased, ..Default::default() };
    let segments = store.segments();
    found.missing = store.missing();
    if let Some(first) = segments.first().map(|segment| segment.from).filter(|first| *first > 0) {
        found.missing.insert(0, 0..=first - 1);
    }
    for segment in segments {
        match store.records(segment.from..=segment.to) {
            Ok(mut records) => found.records.append(&mut records),
            Err(error) => found.read_error = Some(error.to_string()),
        }
    }
    found
}
