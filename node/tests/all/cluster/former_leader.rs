//! Delayed messages from a deposed leader.

use crate::common::*;
use futures::stream;
use node::TokioRuntime;
use node::raft::stored::{log_id_to_stored, payload_to_bytes, vote_to_stored};
use node::raft::{LeaderId, LogId, Payload, Vote};
use proto::peer::v1::append_response::Result as Appended;
use proto::peer::v1::peer_client::PeerClient;
use proto::peer::v1::{AppendRequest, AppendResponse, LogEntry};
use storage::DiskIdentity;

/// Creates an entry without commands.
fn blank_entry(log_id: LogId) -> LogEntry {
    let payload = payload_to_bytes(&Payload::Blank).into();
    LogEntry { log_id: Some(log_id_to_stored(&log_id)), payload }
}

/// Sends one append request to a follower, acting as the leader.
async fn append(
    follower: &mut PeerClient<TestChannel>,
    leader_id: LeaderId,
    previous: Option<LogId>,
    entry: Option<LogId>,
    committed: Option<LogId>,
) {
    let request = AppendRequest {
        has_quorum: Some(true),
        vote: Some(vote_to_stored(&Vote { leader_id, committed: true })),
        previous: previous.as_ref().map(log_id_to_stored),
        entries: entry.map(blank_entry).into_iter().collect(),
        committed: committed.as_ref().map(log_id_to_stored),
    };
    let answers = follower.append(stream::iter([request])).await.unwrap();
    let AppendResponse { result } = answers.into_inner().message().await.unwrap().unwrap();
    assert!(matches!(result, Some(Appended::Matched(_))), "{result:?}");
}

async fn committed(node: &node::Node<TokioRuntime>) -> Option<LogId> {
    node.raft().with_raft_state(|state| state.local_committed().copied()).await.unwrap()
}

/// Checks that a former leader cannot make a follower commit an overwritten entry.
///
/// As leader, node 2 replicates an entry to node 1 only and is deposed. The next leader overwrites
/// the entry. Node 2 is then re-elected and commits entries while its first replication stream to
/// node 1 is still active.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn former_leader_cannot_commit_overwritten_entry() {
    let mut cluster = Cluster::bootstrap_with_options(ClusterOptions {
        sites: &SITES[..2],
        ..ClusterOptions::default()
    })
    .await;
    cluster.reply(1, ADMIN, put_skill("before")).await;
    let member = |node| cluster.node(1).directory().get(node).unwrap();
    let (one, two) = (member(1), member(2));
    let marker = DiskIdentity {
        cluster: cluster.bootstrapped.bootstrap.cluster.0,
        node: 2,
        incarnation: two.incarnation,
        site: two.site,
    };
    // From here on the test impersonates node 2. Node 1 cannot elect a leader on its own.
    let peers = peers_of(marker, cluster.setup(2).identity, &(1, one.clone()));
    cluster.stop(2).await;
    let (node, mut follower) = (cluster.node(1), peers.urgent_client(1, &one));

    let [first, later] = [100, 102].map(|term| LeaderId { term, node_id: 2 });
    append(&mut follower, first, None, None, None).await;
    let before = committed(node).await;
    let next = before.unwrap().index + 1;
    let (overwritten, retained) = (LogId::new(first, next), LogId::new(later, next));
    append(&mut follower, first, before, Some(overwritten), Some(LogId::new(later, next + 5)))
        .await;
    assert_eq!(committed(node).await, before, "the commit index has not advanced");

    append(&mut follower, later, before, Some(retained), Some(retained)).await;
    wait_until("the later entry is applied", || node.state().view().applied() == Some(retained))
        .await;
}
