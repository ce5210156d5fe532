//! Raft metrics, as seen by this node.

use std::fmt;

use monitoring::MetricsWriter;
use openraft_rt::watch::WatchReceiver;

use crate::metric_types::Counter;
use crate::node::{Freshness, Node, Role};
use crate::runtime::TokioRuntime;

pub(super) fn write(
    page: &mut MetricsWriter<'_>,
    node: &Node<TokioRuntime>,
    leaders: &Counter,
) -> fmt::Result {
    let Freshness { role, term, leader: _, applied, lag, age, confirmed_at: _ } = node.freshness();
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
    let holds_lease = age.is_some_and(|age| age <= node.leadership().lease);
    page.write_gauge(
        "quorumcall_raft_leader",
        "1 if this node is the leader and a quorum acknowledges it.",
        Some(u32::from(role == Role::Leader && holds_lease)),
    )?;
    page.write_gauge(
        "quorumcall_raft_quorum",
        "1 if this node leads a quorum or follows a leader that does. While it is 0, this node's \
         contact centre metrics are absent.",
        Some(u32::from(node.is_quorum_recent(age))),
    )?;
    page.write_gauge(
        "quorumcall_raft_voter",
        "1 if this node is a voter, 0 if it is a learner.",
        Some(u32::from(role != Role::Learner)),
    )?;
    page.write_gauge("quorumcall_raft_term", "Current Raft term of this node.", Some(term))?;
    page.write_gauge(
        "quorumcall_raft_last_log_index",
        "Index of the last entry in this node's log.",
        Some(last),
    )?;
    page.write_gauge(
        "quorumcall_raft_committed_index",
        "Index of the last log entry known to be committed.",
        Some(committed),
    )?;
    page.write_gauge(
        "quorumcall_raft_applied_index",
        "Index of the last log entry applied.",
        Some(applied),
    )?;
    page.write_gauge(
        "quorumcall_raft_lag_entries",
        "Number of committed log entries not yet applied.",
        Some(lag),
    )?;
    page.write_gauge(
        "quorumcall_raft_snapshot_index",
        "Index of the last log entry included in the snapshot; 0 if there is no snapshot.",
        Some(snapshot),
    )?;
    page.write_gauge(
        "quorumcall_raft_purged_index",
        "Index of the last entry purged from the log; 0 if none has been purged.",
        Some(purged),
    )?;
    page.write_gauge(
        "quorumcall_raft_heard_seconds",
        "Time since this node last confirmed that the leader has a quorum. Absent until the \
         first confirmation after startup.",
        age.map(|age| age.as_secs_f64()),
    )?;
    page.write_gauge(
        "quorumcall_drill_cut_off",
        "1 while the node is out of service because of a drill at its site.",
        Some(u32::from(node.fence().active().is_some())),
    )?;
    page.write_counter(
        "quorumcall_raft_leader_changes",
        "Number of leader changes seen since this node started.",
        Some(leaders.get()),
    )
}
