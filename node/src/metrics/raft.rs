//! Raft metrics, as seen by this node.

use std::fmt;

use openraft_rt::watch::WatchReceiver;

use super::page::Page;
use crate::tally::Counter;
use crate::{Freshness, Node, Role, TokioRuntime};

pub(super) fn write(
    page: &mut Page<'_>,
    node: &Node<TokioRuntime>,
    leaders: &Counter,
) -> fmt::Result {
    let Freshness { role, term, leader: _, applied, lag, age, heard: _ } = node.freshness();
    let (last, committed, snapshot, purged) = {
        let metrics = node.raft().metrics();
        let metrics = metrics.borrow_watched();
        let committed = metrics.cluster_committed.max(metrics.local_committed);
        let index = |id: Option<crate::raft::LogId>| id.map_or(0, |id| id.index);
        (
            metrics.last_log_index.unwrap_or(0),
            index(committed),
            index(metrics.snapshot),
            index(metrics.purged),
        )
    };
    // A partitioned leader keeps its role in Raft while the other nodes elect a successor.
    let holds_lease = age.is_some_and(|age| age <= node.lead().silence);
    page.gauge(
        "quorumcall_raft_leader",
        "1 if this node is the leader and a quorum acknowledges it.",
        Some(u32::from(role == Role::Leader && holds_lease)),
    )?;
    page.gauge(
        "quorumcall_raft_quorum",
        "1 if this node leads a quorum or follows a leader that does. At 0 its figures of the \
         centre are frozen.",
        Some(u32::from(node.is_quorum_recent(age))),
    )?;
    page.gauge(
        "quorumcall_raft_voter",
        "1 if this node votes, 0 if it is a learner.",
        Some(u32::from(role != Role::Learner)),
    )?;
    page.gauge("quorumcall_raft_term", "Raft term of this node.", Some(term))?;
    page.gauge("quorumcall_raft_last_log_index", "Last entry in its log.", Some(last))?;
    page.gauge(
        "quorumcall_raft_committed_index",
        "Last entry that it knows to be committed.",
        Some(committed),
    )?;
    page.gauge("quorumcall_raft_applied_index", "Last entry that it has applied.", Some(applied))?;
    page.gauge(
        "quorumcall_raft_lag_entries",
        "Entries that it knows to be committed and has not applied.",
        Some(lag),
    )?;
    page.gauge(
        "quorumcall_raft_snapshot_index",
        "Last entry that its snapshot covers; 0 if it has none.",
        Some(snapshot),
    )?;
    page.gauge(
        "quorumcall_raft_purged_index",
        "Last entry that its log no longer has; 0 if it has all.",
        Some(purged),
    )?;
    page.gauge(
        "quorumcall_raft_heard_seconds",
        "Time since it last confirmed that the leader has a quorum; no sample if not \
         since it started.",
        age.map(|age| age.as_secs_f64()),
    )?;
    page.gauge(
        "quorumcall_drill_cut_off",
        "1 while the node serves nobody because its city is lost for a drill.",
        Some(u32::from(node.fence().standing().is_some())),
    )?;
    page.counter(
        "quorumcall_raft_leader_changes",
        "Beginnings of a leadership that it saw since it started.",
        Some(leaders.get()),
    )
}
