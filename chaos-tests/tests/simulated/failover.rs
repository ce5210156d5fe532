//! Leader failover and link alarms with the `wan` profile, at a round-trip time of 80 ± 20 ms.

use std::sync::Arc;
use std::time::Duration;

use chaos_tests::cluster::Cluster;
use chaos_tests::sim::{Host, Link, Network, NodeRuntime, World, run};
use node::config::Profile;
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;

use crate::cluster::{noop_observers, put_skill, start_all, submit_as_operator};

const THREE_NODES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const FIVE_NODES: [&str; 5] = ["kyiv", "lviv", "dnipro", "kyiv", "lviv"];
/// One direction of a link: 40 ± 10 ms.
pub(super) const WAN_LINK: Link = Link {
    delay: Duration::from_millis(30),
    jitter: Duration::from_millis(20),
    loss: 0.0,
    rate: None,
};

async fn start_wan_cluster(world: &World, sites: &[&str]) -> (Network, Arc<Cluster>) {
    let network = Network::new(world);
    network.set_default_link(WAN_LINK);
    let cluster = Cluster::found(world, &network, sites, Profile::Wan, noop_observers());
    let cluster = start_all(cluster).await;
    NodeRuntime::sleep(Duration::from_secs(3)).await;
    (network, cluster)
}

/// Submits 60 commands a second for `seconds`, spread over all nodes. All must commit.
async fn run_load(world: &World, cluster: &Arc<Cluster>, seconds: u64) {
    let mut replies = Vec::new();
    for node in cluster.nodes().into_iter().cycle().take(60 * seconds as usize) {
        let (handle, put) = (cluster.node(node).unwrap(), put_skill("load"));
        replies.push(world.spawn_on(Host::Node(node), async move { handle.call(&put).await }));
        NodeRuntime::sleep(Duration::from_secs(1) / 60).await;
    }
    for reply in replies {
        let answer = reply.await.unwrap();
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
    }
}

fn terms(cluster: &Cluster) -> Vec<u64> {
    let term = |node| cluster.node(node).unwrap().raft().metrics().borrow_watched().current_term;
    cluster.running().into_iter().map(term).collect()
}

#[test]
fn first_write_follows_loss_of_leaders_site_within_1600_ms() {
    for seed in 0..10 {
        run(seed, move |world: World| async move {
            let sites: &[&str] = if seed % 2 == 0 { &THREE_NODES } else { &FIVE_NODES };
            let (_network, cluster) = start_wan_cluster(&world, sites).await;
            run_load(&world, &cluster, 1).await;
            let site_of = |node: u64| sites[node as usize - 1];
            let site = site_of(cluster.leader().unwrap());
            let (lost, survivors): (Vec<u64>, Vec<u64>) =
                cluster.nodes().into_iter().partition(|node| site_of(*node) == site);
            lost.into_iter().for_each(|node| world.crash(Host::Node(node)));
            let lost_at = world.now();
            while !survivors.iter().any(|node| cluster.leaders().contains(node)) {
                NodeRuntime::sleep(Duration::from_millis(1)).await;
            }
            let elected = world.now() - lost_at;
            let leader = cluster.leader().unwrap();
            let answer = submit_as_operator(&world, &cluster, leader, put_skill("first")).await;
            assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
            let written = world.now() - lost_at;
            println!("seed {seed}: elected after {elected:?}, first write after {written:?}");
            assert!(written < Duration::from_millis(1_600), "seed {seed}: {written:?}");
        });
    }
}

#[test]
fn node_with_wrong_clock_skips_its_turn_to_campaign() {
    run(1, |world: World| async move {
        let (_network, cluster) = start_wan_cluster(&world, &THREE_NODES).await;
        let leader = cluster.leader().unwrap();
        let followers: Vec<_> = (1..=3).filter(|node| *node != leader).collect();
        // The follower with the highest id has the first turn.
        world.jump_wall_ms(Host::Node(followers[1]), 60_000);
        NodeRuntime::sleep(Duration::from_secs(3)).await;
        world.crash(Host::Node(leader));
        while cluster.leader().is_none() {
            NodeRuntime::sleep(Duration::from_millis(1)).await;
        }
        assert_eq!(cluster.leader(), Some(followers[0]));
    });
}

fn assert_stable_under_load(seconds: u64) {
    run(2, move |world: World| async move {
        let (_network, cluster) = start_wan_cluster(&world, &FIVE_NODES).await;
        let before = terms(&cluster);
        run_load(&world, &cluster, seconds).await;
        assert_eq!(terms(&cluster), before);
        assert_eq!(link_alarms(&cluster), [""; 0]);
    });
}

#[test]
fn no_election_in_30_seconds_under_load() {
    assert_stable_under_load(30);
}

#[test]
#[ignore = "slow: `chaos-tests/soak` runs it"]
fn no_election_in_30_minutes_under_load() {
    assert_stable_under_load(30 * 60);
}

/// Returns the ids of the active alarms about links.
fn link_alarms(cluster: &Cluster) -> Vec<String> {
    let ids = cluster.read(cluster.leader().unwrap(), |centre| {
        centre.alarms().iter().map(|alarm| alarm.id.to_string()).collect::<Vec<_>>()
    });
    ids.unwrap().into_iter().filter(|id| id.starts_with("site-link-")).collect()
}

/// Returns the two followers of a three-node cluster, and the alarm for an unstable link between
/// them. The leader knows that link only from their reports.
fn link_between_followers(cluster: &Cluster) -> ([Host; 2], String) {
    let mut followers: Vec<u64> = (1..=3).filter(|node| cluster.leader() != Some(*node)).collect();
    followers.sort_by_key(|node| THREE_NODES[*node as usize - 1]);
    let [one, other] = [0, 1].map(|end| THREE_NODES[followers[end] as usize - 1]);
    ([0, 1].map(|end| Host::Node(followers[end])), format!("site-link-unstable:{one}~{other}"))
}

#[test]
fn flapping_link_raises_an_alarm_until_it_is_stable() {
    run(3, |world: World| async move {
        let (network, cluster) = start_wan_cluster(&world, &THREE_NODES).await;
        let ([one, other], alarm) = link_between_followers(&cluster);
        for _ in 0..7 {
            network.partition(&[&[one], &[other]]);
            NodeRuntime::sleep(Duration::from_secs(6)).await;
            network.heal_all();
            NodeRuntime::sleep(Duration::from_secs(6)).await;
        }
        assert_eq!(link_alarms(&cluster), [alarm]);
        NodeRuntime::sleep(Duration::from_secs(125)).await;
        assert_eq!(link_alarms(&cluster), [""; 0]);
    });
}

#[test]
fn lossy_link_raises_an_alarm() {
    run(4, |world: World| async move {
        let (network, cluster) = start_wan_cluster(&world, &THREE_NODES).await;
        let ([one, other], alarm) = link_between_followers(&cluster);
        network.set_link(one, other, Link { loss: 0.3, ..WAN_LINK });
        network.set_link(other, one, Link { loss: 0.3, ..WAN_LINK });
        NodeRuntime::sleep(Duration::from_secs(90)).await;
        let alarms = link_alarms(&cluster);
        assert!(alarms.contains(&alarm), "{alarms:?}");
    });
}
