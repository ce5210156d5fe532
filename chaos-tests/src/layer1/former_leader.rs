//! Scenario: a delayed append from a former leader carries the commit index of a later term.
//!
//! ```text
//! term  leader
//!   1   the former leader, partitioned: it appends entries that no other node receives
//!   2   another node, which overwrites those entries
//!   3   the former leader again, which commits other entries. A term-1 request then reaches a follower that has been
//!       isolated throughout, carrying the old entries and the current commit index
//! ```
//!
//! openraft 0.10.0-alpha.37, which releases up to 0.1.5 use, can send such a request
//! (<https://github.com/databendlabs/openraft/issues/2245>). Its replication task first checks
//! whether the leader has changed and then reads the commit index (`replication/stream_state.rs`),
//! and its thread may stall in between. The single-threaded simulation cannot stall there, so this
//! module builds the request as that task would. The follower must not apply the old entries.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{ConfigCommand, Submission};
use acd::ids::{PrincipalId, SkillId};
use acd::text::Label;
use futures::stream;
use node::raft::stored::{log_id_to_stored, payload_to_bytes, vote_to_stored};
use node::raft::{Entry, LogId};
use openraft_rt::AsyncRuntime;
use proto::peer::v1::append_response::Result as Appended;
use proto::peer::v1::{AppendRequest, LogEntry};

use super::simulation::wait_until;
use crate::cluster::{ADMIN, Cluster};
use crate::sim::faults::FaultTarget;
use crate::sim::{Host, Network, NodeRuntime, World};

/// Time limit for each step of the former-leader scenario. Without faults, a step takes a second or
/// two.
const STEP_TIMEOUT: Duration = Duration::from_secs(20);
/// Number of log entries that the former-leader scenario overwrites, equal to the number that a new
/// leader writes.
const OVERWRITTEN: usize = 2;

/// Delivers a former leader's delayed append request to a follower, and returns whether the
/// follower accepted it.
///
/// Requires five nodes, so that the three uninvolved nodes can elect a leader.
pub(super) async fn deliver_stale_append(
    world: &World,
    network: &Network,
    cluster: &Arc<Cluster>,
) -> bool {
    let nodes = cluster.nodes();
    let follow = |leader| nodes.iter().all(|node| cluster.leader_of(*node) == leader);
    wait_until(world, STEP_TIMEOUT, || cluster.leader().is_some() && follow(cluster.leader()))
        .await;
    let Some(former) = cluster.leader() else { return false };
    let late = nodes.iter().copied().find(|node| *node != former).expect("five nodes");
    let others = nodes.iter().filter(|node| ![former, late].contains(node));
    let others: Vec<Host> = others.map(|node| Host::Node(*node)).collect();
    let (at_former, at_late) = ([Host::Node(former)], [Host::Node(late)]);

    network.partition(&[&at_former, &at_late, &others]);
    let previous = cluster.log(late).durable_state().0;
    for number in 0..OVERWRITTEN {
        let (node, put) =
            (cluster.node(former).expect("the node is the leader"), put_skill(number));
        // Do not wait for the reply.
        drop(world.spawn_on(at_former[0], async move { node.call(&put).await }));
        wait_until(world, STEP_TIMEOUT, || entries_after(cluster, former, previous).len() > number)
            .await;
    }
    let vote = cluster.log(former).durable_vote().expect("the node was elected");
    let entries = entries_after(cluster, former, previous);
    let end = entries.last().map(|entry| entry.log_id);

    let leads = || cluster.leaders().into_iter().find(|node| *node != former);
    wait_until(world, STEP_TIMEOUT, || leads().is_some()).await;
    network.heal_partition(&[&at_former, &others]);
    wait_until(world, STEP_TIMEOUT, || leads().is_some() && cluster.leader_of(former) == leads())
        .await;
    let until = world.now() + STEP_TIMEOUT;
    while cluster.leader() != Some(former) && world.now() < until {
        cluster.transfer_leader(former).await;
        NodeRuntime::sleep(Duration::from_millis(500)).await;
    }
    let applied = || cluster.node(former).and_then(|node| node.state().view().applied());
    let has_committed = || applied().map(|id| id.index) > end.map(|id| id.index);
    wait_until(world, STEP_TIMEOUT, has_committed).await;

    let request = AppendRequest {
        has_quorum: Some(true),
        vote: Some(vote_to_stored(&vote)),
        previous: previous.as_ref().map(log_id_to_stored),
        entries: entries.iter().map(to_wire).collect(),
        committed: applied().as_ref().map(log_id_to_stored),
    };
    // The request was in flight all along, so it bypasses the current partition.
    let (peers, member) = cluster.impersonate_peer(former, late, Host::Outside);
    let answer = async {
        let answers =
            peers.urgent_client(late, &member).append(stream::iter([request])).await.ok()?;
        answers.into_inner().message().await.ok()??.result
    };
    let answer = NodeRuntime::timeout(STEP_TIMEOUT, answer).await;
    world.record_event(format_args!("node {late} hears node {former} late: {answer:?}"));
    network.heal_partition(&[&at_late, &at_former]);
    network.heal_partition(&[&at_late, &others]);
    wait_until(world, STEP_TIMEOUT, || follow(Some(former))).await;
    matches!(answer, Ok(Some(Appended::Matched(_))))
}

/// Returns the entries in a node's log after `previous`.
fn entries_after(cluster: &Cluster, node: u64, previous: Option<LogId>) -> Vec<Entry> {
    let mut entries = cluster.log(node).entries();
    entries.retain(|entry| Some(entry.log_id) > previous);
    entries
}

fn to_wire(Entry { log_id, payload }: &Entry) -> LogEntry {
    let payload = payload_to_bytes(payload).into();
    LogEntry { log_id: Some(log_id_to_stored(log_id)), payload }
}

fn put_skill(number: usize) -> Submission {
    let id = format!("overwritten-{number}");
    let skill = SkillId::new(&id).expect("a valid skill ID");
    let name = Label::new(&id).expect("a valid name");
    let put = ConfigCommand::PutSkill { skill, name, expected: None };
    Submission::new(PrincipalId::new(ADMIN).expect("a valid principal"), put.into())
}
