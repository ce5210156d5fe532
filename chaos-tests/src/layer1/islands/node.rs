//! Model of a node at a site that may be partitioned: its applied cluster state and its islands,
//! each with a persistent log.

use std::ops::Range;
use std::sync::Arc;

use acd::Centre;
use acd::codec::{encode_submission, island_to_stored};
use acd::command::{ClusterCommand, Command, Submission};
use acd::ids::{NodeId, PrincipalId};
use acd::island::MergeBuilder;
use acd::record::{self, Record};
use acd::time::LogTime;
use node::island::has_calls_to_continue;
use proto::api::v1 as api;
use proto::api::v1::island_status::State;

use super::setup::principal;
use crate::checks::PartitionSides;
use crate::history::AppliedEntry;

/// A state machine and the index of the last log entry applied to it.
#[derive(Clone, Default)]
pub(super) struct AppliedState {
    pub(super) centre: Centre,
    index: u64,
}

impl AppliedState {
    /// Applies a log entry that contains only `submission`, encoded as it would be in the log.
    pub(super) fn apply(&mut self, stamp: LogTime, submission: Submission) -> Arc<AppliedEntry> {
        self.index += 1;
        let mut events = Vec::new();
        self.centre.begin(self.index, stamp);
        let answer = self.centre.execute_encoded(&encode_submission(&submission), &mut events);
        self.centre.end(&mut events);
        Arc::new(AppliedEntry {
            index: self.index,
            stamp,
            submissions: vec![submission],
            results: vec![answer],
            events,
            hash: None,
        })
    }

    /// Returns a copy of the state, round-tripped through a snapshot.
    fn clone_via_snapshot(&self) -> Self {
        let mut bytes = Vec::new();
        self.centre.snapshot().write(&mut |chunk| bytes.extend_from_slice(chunk));
        let centre = Centre::restore(&bytes).expect("the snapshot restores");
        Self { centre, index: self.index }
    }
}

/// A simulated island: the local log and state with which one node serves its partitioned site.
pub(super) struct Island {
    pub(super) epoch: u64,
    /// The state from which the island's log starts.
    initial: AppliedState,
    log: Vec<(LogTime, Submission)>,
    pub(super) current: AppliedState,
    records: Vec<Record>,
}

impl Island {
    /// Creates an island whose log starts from the state `initial`.
    pub(super) fn new(epoch: u64, initial: AppliedState) -> Self {
        Self { epoch, current: initial.clone(), initial, log: Vec::new(), records: Vec::new() }
    }

    pub(super) fn apply(
        &mut self,
        stamp: LogTime,
        submission: Submission,
        sides: &mut PartitionSides,
    ) -> Arc<AppliedEntry> {
        self.log.push((stamp, submission.clone()));
        let entry = self.current.apply(stamp, submission);
        self.records.extend(record::of_entry(&self.current.centre, &entry.events));
        let first = (self.log.len() == 1).then_some(&self.initial.centre);
        sides.record_island_entry(first, &entry, &self.current.centre);
        entry
    }

    /// Replays the island's log after a node restart. `inject_bug` may modify the restored state
    /// machine first.
    pub(super) fn restart(&mut self, sides: &mut PartitionSides, inject_bug: impl Fn(&mut Centre)) {
        self.current = self.initial.clone_via_snapshot();
        inject_bug(&mut self.current.centre);
        self.records.clear();
        for (stamp, submission) in &self.log {
            let entry = self.current.apply(*stamp, submission.clone());
            self.records.extend(record::of_entry(&self.current.centre, &entry.events));
            sides.record_island_entry(None, &entry, &self.current.centre);
        }
    }

    /// Returns whether the island accepts commands.
    pub(super) fn is_serving(&self) -> bool {
        self.current.centre.island().is_some_and(|own| own.over.is_none())
    }

    /// Returns whether this island's calls are stale: its ingresses have moved to later islands,
    /// which `cluster` has fully merged.
    pub(super) fn is_superseded(&self, cluster: &Centre) -> bool {
        self.current.centre.is_passed_over(cluster)
    }

    /// Returns whether the island has unmerged calls from which the next island must continue.
    pub(super) fn has_calls_to_continue(&self, cluster: &Centre) -> bool {
        has_calls_to_continue(&self.current.centre, cluster)
    }

    /// Returns the commands that merge this island into the cluster, one for each chunk available
    /// so far.
    pub(super) fn merge_commands(&self) -> Vec<ClusterCommand> {
        let Some(mut back) = MergeBuilder::new(&self.current.centre) else { return Vec::new() };
        let full = self.records.iter().filter_map(|record| back.add(record));
        let mut parts: Vec<_> = full.collect();
        parts.extend(back.rest());
        parts
    }

    pub(super) fn status(&self) -> api::IslandStatus {
        let own = self.current.centre.island();
        let state = if self.is_serving() { State::Serves } else { State::Ended };
        let island = own.map(|own| island_to_stored(&own.island));
        api::IslandStatus { island, state: state.into(), ..Default::default() }
    }
}

pub(super) struct Node {
    pub(super) id: NodeId,
    /// Index of the node's site.
    pub(super) site: usize,
    /// The node's replication lag behind the cluster, in milliseconds.
    pub(super) lag: u64,
    /// The interval from the node's crash to its restart, or `None` while the node is running.
    pub(super) downtime: Option<Range<u64>>,
    /// Time at which the node last confirmed a quorum.
    pub(super) last_quorum: u64,
    /// Time since which the node has had an uninterrupted quorum.
    pub(super) quorum_since: u64,
    /// The cluster state as last applied, kept while the node has no quorum.
    pub(super) applied: Option<AppliedState>,
    /// Islands that the node does not know to be fully merged, oldest first.
    pub(super) islands: Vec<Island>,
    /// Reports of lost streams and sessions that the node has yet to send to the cluster.
    pub(super) reports: Vec<Submission>,
}

impl Node {
    pub(super) fn new(id: NodeId, site: usize, lag: u64) -> Self {
        let (islands, reports) = (Vec::new(), Vec::new());
        Self {
            id,
            site,
            lag,
            downtime: None,
            last_quorum: 0,
            quorum_since: 0,
            applied: None,
            islands,
            reports,
        }
    }

    pub(super) fn principal(&self) -> PrincipalId {
        principal(&format!("node-{}", self.id))
    }

    /// Returns the node's client address.
    pub(super) fn address(&self) -> String {
        format!("node-{}", self.id)
    }

    pub(super) fn is_running(&self) -> bool {
        self.downtime.is_none()
    }

    pub(super) fn island_mut(&mut self, epoch: u64) -> Option<&mut Island> {
        self.islands.iter_mut().find(|island| island.epoch == epoch)
    }

    /// Wraps `command` in a submission from the node's own principal.
    pub(super) fn say(&self, command: impl Into<Command>) -> Submission {
        Submission::new(self.principal(), command.into())
    }
}
