//! Disk rollback: a node starts without entries that it had acknowledged.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{SiteCommand, Submission};
use acd::ids::{NodeId, PrincipalId};
use acd::site::NodeRole;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::disk::DiskCopy;
use chaos_tests::sim::faults::FaultTarget;
use chaos_tests::sim::log::LogCopy;
use chaos_tests::sim::{Host, Network, NodeRuntime, World, run};
use node::config::Profile;
use node::peers::RollbackState;
use node::raft::stored::{log_id_to_stored, vote_to_stored};
use node::raft::{LeaderId, LogId, Vote};
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::peer::v1::VoteRequest;

use crate::cluster::{noop_observers, put_skill, start_all, submit_as_operator};

const MOMENT: Duration = Duration::from_millis(1);
/// Maximum virtual time that a disk rollback test waits for a condition.
const WAIT_TIMEOUT: Duration = Duration::from_secs(60);

/// Waits until `condition` holds. Panics with `description` on timeout.
async fn wait_until(world: &World, description: &str, condition: impl Fn() -> bool) {
    let start = world.now();
    while !condition() {
        assert!(world.now() - start < WAIT_TIMEOUT, "timed out: {description}");
        NodeRuntime::sleep(MOMENT).await;
    }
}

/// Checks that a node whose disk was rolled back does not vote for a candidate that lacks entries
/// which the node had acknowledged.
///
/// The leader and one follower have an entry that the other follower lacks, because its link to the
/// leader is cut. The first follower's disk is rolled back, and the leader is lost as soon as the
/// peers have reported what that follower had.
#[test]
fn rolled_back_node_rejects_candidate_missing_its_entries() {
    run(11, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let mut cluster =
            Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        cluster.retain_all_entries();
        let cluster = start_all(cluster).await;
        wait_until(&world, "one leads", || cluster.leader().is_some()).await;
        let leads = cluster.leader().unwrap();
        let (back, lagging) = (leads % 3 + 1, (leads + 1) % 3 + 1);
        let (log, disk) = (cluster.log(back), cluster.disk(back).unwrap());
        let older = (log.durable_copy(), disk.durable_copy());

        let (leader, other) = (Host::Node(leads), Host::Node(lagging));
        network.cut(leader, other);
        network.cut(other, leader);
        let answer = submit_as_operator(&world, &cluster, leads, put_skill("acknowledged")).await;
        let Answer::Committed { index, .. } = answer else { panic!("{answer:?}") };
        let entry = |node| {
            let entries = cluster.log(node).entries();
            entries.into_iter().map(|entry| entry.log_id).find(|id| id.index == index)
        };
        let acknowledged = entry(leads);
        assert!(entry(back) == acknowledged && entry(lagging).is_none());

        world.crash(Host::Node(back));
        log.roll_back(older.0);
        disk.roll_back(older.1);
        FaultTarget::start(&*cluster, back).await;
        let notices =
            || cluster.node(back).unwrap().vitals().rollback == Some(RollbackState::MissingEntries);
        wait_until(&world, "the node notices it", notices).await;
        world.crash(leader);
        assert!(entry(back).is_none(), "the node must not have caught up yet");
        NodeRuntime::sleep(Duration::from_secs(20)).await;
        assert_eq!(cluster.leader(), None, "neither of the two has the entry");

        network.heal(leader, other);
        network.heal(other, leader);
        FaultTarget::start(&*cluster, leads).await;
        let have_it = || cluster.nodes().into_iter().all(|node| entry(node) == acknowledged);
        wait_until(&world, "all have the entry", have_it).await;
        let caught_up =
            || cluster.node(back).unwrap().vitals().rollback == Some(RollbackState::CaughtUp);
        wait_until(&world, "the node says so", caught_up).await;
    });
}

/// Checks that a quorum forms when, after a cluster-wide power cut, only a node with a rolled-back
/// disk and one node with the complete log return.
#[test]
fn rolled_back_node_forms_quorum_with_complete_peer() {
    run(12, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let mut cluster =
            Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        cluster.retain_all_entries();
        let cluster = start_all(cluster).await;
        let (log, disk) = (cluster.log(1), cluster.disk(1).unwrap());
        let older = (log.durable_copy(), disk.durable_copy());
        let answer = submit_as_operator(&world, &cluster, 2, put_skill("acknowledged")).await;
        let Answer::Committed { index, .. } = answer else { panic!("{answer:?}") };
        wait_until(&world, "all have it", || {
            cluster
                .nodes()
                .iter()
                .all(|node| cluster.log(*node).durable_state().0.map_or(0, |id| id.index) >= index)
        })
        .await;

        world.power_cut(&[Host::Node(1), Host::Node(2), Host::Node(3)]);
        log.roll_back(older.0);
        disk.roll_back(older.1);
        for node in [1, 2] {
            FaultTarget::start(&*cluster, node).await;
        }
        wait_until(&world, "one leads", || cluster.leader().is_some()).await;
        while !matches!(
            submit_as_operator(&world, &cluster, 1, put_skill("after")).await,
            Answer::Committed { .. }
        ) {
            NodeRuntime::sleep(MOMENT).await;
        }
        let has_it = || cluster.log(1).entries().iter().any(|entry| entry.log_id.index == index);
        assert!(has_it(), "the acknowledged entry survives");
    });
}

/// Point-in-time copies of a node's log and disk.
struct NodeBackup(LogCopy, DiskCopy);

impl NodeBackup {
    fn of(cluster: &Cluster, node: u64) -> Self {
        Self(cluster.log(node).durable_copy(), cluster.disk(node).unwrap().durable_copy())
    }

    /// Rolls a crashed node's log and disk back to this backup, and restarts the node.
    async fn restore_and_start(self, cluster: &Cluster, node: u64) {
        cluster.log(node).roll_back(self.0);
        cluster.disk(node).unwrap().roll_back(self.1);
        FaultTarget::start(cluster, node).await;
    }
}

/// Submits a command that writes the skill `name`, asserts that it commits, and returns its log
/// index.
async fn must_commit(world: &World, cluster: &Arc<Cluster>, node_id: u64, name: &str) -> u64 {
    let answer = submit_as_operator(world, cluster, node_id, put_skill(name)).await;
    let Answer::Committed { index, .. } = answer else { panic!("{answer:?}") };
    index
}

fn has_applied(cluster: &Cluster, node: u64, index: u64) -> bool {
    cluster.node(node).unwrap().state().last_applied() >= index
}

fn entry(cluster: &Cluster, node: u64, index: u64) -> Option<LogId> {
    let entries = cluster.log(node).entries();
    entries.into_iter().map(|entry| entry.log_id).find(|id| id.index == index)
}

/// Checks that a leader whose disk was rolled back does not lead again while it lacks committed
/// entries.
///
/// A new leader commits an entry with one of two followers. Its disk is then rolled back to before
/// its election, and no peer remembers that it had the entry, since only leaders track their peers'
/// logs immediately. The follower with the entry is then lost.
#[test]
fn rolled_back_leader_does_not_lead_with_missing_entries() {
    run(13, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let mut cluster =
            Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        cluster.retain_all_entries();
        let cluster = start_all(cluster).await;
        wait_until(&world, "one leads", || cluster.leader().is_some()).await;
        let other = cluster.leader().unwrap();
        let (leads, lagging) = (other % 3 + 1, (other + 1) % 3 + 1);
        let older = NodeBackup::of(&cluster, leads);
        cluster.transfer_leader(leads).await;
        wait_until(&world, "it leads", || cluster.leader() == Some(leads)).await;
        let before = cluster.log(leads).durable_vote().unwrap().leader_id;
        assert_eq!(before.node_id, leads);
        let apart: [&[Host]; 2] = [&[Host::Node(lagging)], &[Host::Node(leads), Host::Node(other)]];
        network.partition(&apart);
        let index = must_commit(&world, &cluster, leads, "acknowledged").await;
        wait_until(&world, "the other one knows", || has_applied(&cluster, other, index)).await;
        let written = entry(&cluster, leads, index);
        assert!(written.is_some() && entry(&cluster, lagging, index).is_none());

        world.crash(Host::Node(leads));
        network.heal_partition(&apart);
        older.restore_and_start(&cluster, leads).await;
        let remembers = || cluster.log(leads).durable_vote().unwrap().leader_id > before;
        wait_until(&world, "it is told of the vote that it forgot", remembers).await;
        world.crash(Host::Node(other));
        assert!(entry(&cluster, leads, index).is_none(), "the node must not have caught up yet");
        NodeRuntime::sleep(Duration::from_secs(20)).await;
        assert_eq!(cluster.leader(), None, "neither of the two has the entry");

        FaultTarget::start(&*cluster, other).await;
        let have_it =
            || cluster.nodes().into_iter().all(|node| entry(&cluster, node, index) == written);
        wait_until(&world, "all have the entry", have_it).await;
    });
}

/// Checks that the leader detects a disk rollback on a node that skipped its startup check.
///
/// A virtual machine that is restored with its memory does not query its peers for the entries that
/// it had. A node that starts without a network is equivalent, once its query has timed out.
#[test]
fn leader_detects_rollback_of_node_that_skipped_check() {
    for leader_changes in [false, true] {
        run(17, move |world: World| async move {
            let network = Network::new(&world);
            let sites = ["kyiv", "lviv", "dnipro"];
            let mut cluster =
                Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
            cluster.retain_all_entries();
            let cluster = start_all(cluster).await;
            wait_until(&world, "one leads", || cluster.leader().is_some()).await;
            let leads = cluster.leader().unwrap();
            let (back, other) = (leads % 3 + 1, (leads + 1) % 3 + 1);
            let older = NodeBackup::of(&cluster, back);
            let index = must_commit(&world, &cluster, leads, "acknowledged").await;
            wait_until(&world, "it has it", || has_applied(&cluster, back, index)).await;
            // All nodes learn of the entry through their probes.
            NodeRuntime::sleep(Duration::from_secs(3)).await;

            world.crash(Host::Node(back));
            let apart: [&[Host]; 2] =
                [&[Host::Node(back)], &[Host::Node(leads), Host::Node(other)]];
            network.partition(&apart);
            if leader_changes {
                transfer_leadership(&world, &cluster, other).await;
            }
            older.restore_and_start(&cluster, back).await;
            NodeRuntime::sleep(Duration::from_secs(10)).await;
            let went_back = || cluster.node(back).unwrap().vitals().rollback;
            assert_eq!((went_back(), entry(&cluster, back, index)), (None, None));

            network.heal_partition(&apart);
            wait_until(&world, "it is told", || went_back() == Some(RollbackState::CaughtUp)).await;
            let id = format!("disk-went-back:{back}");
            wait_until(&world, "an alarm stands", || {
                let node = cluster.node(other).unwrap();
                node.state().view().centre().alarms().iter().any(|alarm| alarm.id.as_str() == id)
            })
            .await;
            world.crash(Host::Node(cluster.leader().unwrap()));
            wait_until(&world, "the two go on", || cluster.leader().is_some()).await;
        });
    }
}

/// Transfers leadership to a node.
async fn transfer_leadership(world: &World, cluster: &Cluster, to: u64) {
    wait_until(world, "one leads", || cluster.leader().is_some()).await;
    cluster.transfer_leader(to).await;
    wait_until(world, "it leads", || cluster.leader() == Some(to)).await;
}

/// Checks that a node does not vote for a second candidate in the same term after its disk is
/// rolled back to before its first vote.
#[test]
fn rolled_back_node_does_not_vote_twice_in_term() {
    run(16, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let cluster = Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        // Of two candidates in one term, this Raft implementation prefers the higher node ID.
        let (back, other, leads) = (1, 2, 3);
        transfer_leadership(&world, &cluster, other).await;
        let older = NodeBackup::of(&cluster, back);
        transfer_leadership(&world, &cluster, leads).await;
        let vote = |node| cluster.log(node).durable_vote().unwrap().leader_id;
        let given = vote(leads);
        wait_until(&world, "it has voted", || vote(back) == given).await;

        world.crash(Host::Node(back));
        network.partition(&[&[Host::Node(back)], &[Host::Node(leads)]]);
        older.restore_and_start(&cluster, back).await;
        assert!(vote(back) < given, "the node has lost its vote");
        let candidate = LeaderId { node_id: other, ..given };
        let request = VoteRequest {
            vote: Some(vote_to_stored(&Vote { leader_id: candidate, committed: false })),
            // Longer than any log, so that only the earlier vote can cause a rejection.
            last: Some(log_id_to_stored(&LogId::new(given, u64::MAX))),
            leadership_transfer: true,
        };
        let (peers, member) = cluster.impersonate_peer(other, back, Host::Outside);
        let answer = peers.urgent_client(back, &member).vote(request).await.unwrap().into_inner();
        assert!(!answer.granted, "{answer:?}");
    });
}

/// Checks that the only voter of a two-node cluster does not overwrite the learner's entries after
/// a disk rollback. No other leader can resend what the voter's disk has lost.
#[test]
fn rolled_back_sole_voter_does_not_overwrite_learners_entries() {
    run(14, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv"];
        let mut cluster =
            Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        cluster.retain_all_entries();
        let cluster = start_all(cluster).await;
        let (voter, learner) = (1, 2);
        let (node, role) = (NodeId(learner), NodeRole::Learner);
        let demote = SiteCommand::SetNodeRole { node, role, fewer: true, expected: None };
        let demote = Submission::new(PrincipalId::new(ADMIN).unwrap(), demote.into());
        let answer = submit_as_operator(&world, &cluster, voter, demote).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        let votes_alone = |node| cluster.node(node).unwrap().raft().voter_ids().eq([voter]);
        wait_until(&world, "one votes", || votes_alone(voter) && votes_alone(learner)).await;
        wait_until(&world, "it leads", || cluster.leader() == Some(voter)).await;
        must_commit(&world, &cluster, voter, "before").await;
        let older = NodeBackup::of(&cluster, voter);
        let index = must_commit(&world, &cluster, voter, "acknowledged").await;
        wait_until(&world, "the learner has it", || has_applied(&cluster, learner, index)).await;

        world.crash(Host::Node(voter));
        older.restore_and_start(&cluster, voter).await;
        let notices = || {
            cluster.node(voter).unwrap().vitals().rollback == Some(RollbackState::MissingEntries)
        };
        wait_until(&world, "the voter notices it", notices).await;
        NodeRuntime::sleep(Duration::from_secs(20)).await;
        assert_eq!(cluster.leader(), None);
        assert!(
            entry(&cluster, voter, index).is_none(),
            "the voter writes no other entry at that index"
        );
    });
}

/// Checks that a node with a rolled-back disk does not wait for an entry that it never
/// acknowledged. The leader reports such an entry to the node, and is lost before any other node
/// receives it.
#[test]
fn rolled_back_node_waits_only_for_acknowledged_entries() {
    run(15, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let mut cluster =
            Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        cluster.retain_all_entries();
        let cluster = start_all(cluster).await;
        wait_until(&world, "one leads", || cluster.leader().is_some()).await;
        let leads = cluster.leader().unwrap();
        let (back, other) = (leads % 3 + 1, (leads + 1) % 3 + 1);
        let older = NodeBackup::of(&cluster, back);
        let index = must_commit(&world, &cluster, leads, "acknowledged").await;
        wait_until(&world, "all have it", || {
            (1..=3).all(|node| has_applied(&cluster, node, index))
        })
        .await;

        world.crash(Host::Node(back));
        let apart: [&[Host]; 2] = [&[Host::Node(leads)], &[Host::Node(other)]];
        network.partition(&apart);
        let (node, put) = (cluster.node(leads).unwrap(), put_skill("alone"));
        drop(world.spawn_on(Host::Node(leads), async move { node.call(&put).await }));
        let end = |node| cluster.log(node).durable_state().0;
        wait_until(&world, "only the leader has it", || end(leads) > end(other)).await;
        older.restore_and_start(&cluster, back).await;
        let notices =
            || cluster.node(back).unwrap().vitals().rollback == Some(RollbackState::MissingEntries);
        wait_until(&world, "the node notices it", notices).await;
        world.crash(Host::Node(leads));
        assert!(entry(&cluster, back, index).is_none(), "the node must not have caught up yet");
        wait_until(&world, "the two go on", || cluster.leader() == Some(other)).await;
        wait_until(&world, "the node has it again", || has_applied(&cluster, back, index)).await;
    });
}
