//! Nodes with the default profile behind a 2 Mbit/s link, as `docs/sizing.md` recommends for 200
//! agents.

use std::sync::Arc;
use std::time::Duration;

use acd::command::{ConfigCommand, Submission};
use acd::ids::{PrincipalId, SkillId};
use acd::text::Label;
use chaos_tests::cluster::{ADMIN, Cluster};
use chaos_tests::sim::{Host, Link, Network, NodeRuntime, Rate, World, run};
use chaos_tests::transport::SimTransport;
use futures::future::join_all;
use node::config::Profile;
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::api::v1::GetContactRequest;
use proto::api::v1::reads_client::ReadsClient;
use tonic::Code;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use crate::cluster::{noop_observers, put_skill, start_all, submit_as_operator};

/// The slow link's bandwidth: 2 Mbit/s, with about half a second of router queue.
const SLOW_RATE: Rate = Rate { bytes_per_second: 250_000, queue: Duration::from_millis(450) };

const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

/// Returns a command that takes about 300 bytes in the log. Its name is pseudo-random, so that
/// compression leaves most of it for the link to carry.
pub(super) fn put_long_name(number: usize) -> Submission {
    let letter = |at: u64| xxh3_64_with_seed(&at.to_le_bytes(), number as u64) % 94;
    let name: String = (0..200).map(|at| char::from(b'!' + letter(at) as u8)).collect();
    put_named_skill(number % 100, &name)
}

fn put_named_skill(number: usize, name: &str) -> Submission {
    let skill = SkillId::new(&format!("skill-{number}")).unwrap();
    let name = Label::new(name).unwrap();
    let put = ConfigCommand::PutSkill { skill, name, expected: None };
    Submission::new(PrincipalId::new(ADMIN).unwrap(), put.into())
}

fn applied(cluster: &Cluster, node: u64) -> u64 {
    cluster.node(node).map_or(0, |node| node.state().last_applied())
}

/// Makes every node outside a minimal quorum catch up over slow links, and checks that the leader
/// keeps its term and accepts commands meanwhile.
async fn check_catch_up(world: &World, network: &Network, sites: &[&'static str], keeps_log: bool) {
    let mut cluster = Cluster::found(world, network, sites, Profile::Metro, noop_observers());
    if keeps_log {
        cluster.retain_all_entries();
    }
    let cluster: Arc<Cluster> = start_all(cluster).await;
    let leader = cluster.leader().unwrap();
    let nodes = sites.len() as u64;
    let away: Vec<_> = (0..nodes / 2).map(|n| (leader + n) % nodes + 1).collect();
    for node in &away {
        world.crash(Host::Node(*node));
    }
    for round in 0..40 {
        let puts = (0..50)
            .map(|n| submit_as_operator(world, &cluster, leader, put_long_name(50 * round + n)));
        for answer in join_all(puts).await {
            assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        }
    }

    network.set_default_link(Link { rate: Some(SLOW_RATE), ..Link::default() });
    for node in &away {
        cluster.start_node(*node).await;
    }
    let (start, missed) = (world.now(), applied(&cluster, leader));
    let last = || away.iter().map(|node| applied(&cluster, *node)).min().unwrap_or(0);
    while last() < missed {
        let took = world.now() - start;
        assert!(took < Duration::from_secs(60), "{} of {missed}", last());
        let requested_at = world.now();
        let answer = submit_as_operator(world, &cluster, leader, put_skill("meanwhile")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "after {took:?}: {answer:?}");
        let waited = world.now() - requested_at;
        assert!(waited < Duration::from_millis(600), "after {took:?}: {waited:?}");
        NodeRuntime::sleep(Duration::from_millis(100)).await;
    }
    assert_eq!(cluster.leader(), Some(leader));
}

#[test]
fn catch_up_over_slow_link_does_not_block_commands() {
    run(1, |world: World| async move {
        let network = Network::new(&world);
        check_catch_up(&world, &network, &SITES, true).await;
    });
}

#[test]
fn snapshot_over_slow_link_does_not_block_commands() {
    run(2, |world: World| async move {
        let network = Network::new(&world);
        check_catch_up(&world, &network, &SITES, false).await;
    });
}

#[test]
fn snapshot_travels_compressed() {
    const SKILLS: usize = 2_000;
    const NAME_BYTES: usize = 200;
    run(5, |world: World| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().unwrap();
        let away = leader % 3 + 1;
        world.crash(Host::Node(away));
        let name = "x".repeat(NAME_BYTES);
        for first in (0..SKILLS).step_by(10) {
            let put = |n| submit_as_operator(&world, &cluster, leader, put_named_skill(n, &name));
            for answer in join_all((first..first + 10).map(put)).await {
                assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
            }
        }

        let bytes_per_second = 50_000;
        let rate = Some(Rate { bytes_per_second, ..SLOW_RATE });
        network.set_default_link(Link { rate, ..Link::default() });
        cluster.start_node(away).await;
        let (start, missed) = (world.now(), applied(&cluster, leader));
        let uncompressed = Duration::from_secs((SKILLS * NAME_BYTES) as u64 / bytes_per_second);
        while applied(&cluster, away) < missed {
            assert!(world.now() - start < uncompressed, "{} of {missed}", applied(&cluster, away));
            NodeRuntime::sleep(Duration::from_millis(100)).await;
        }
    });
}

#[test]
fn two_nodes_sharing_slow_link_do_not_block_commands() {
    run(3, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro", "kyiv", "lviv"];
        check_catch_up(&world, &network, &sites, true).await;
    });
}

#[test]
fn busy_connection_is_not_dropped_by_keep_alive() {
    run(4, |world: World| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &SITES, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let transport = SimTransport::new(&world, &network, &cluster);
        let channel = transport.channel(&PrincipalId::new(ADMIN).unwrap(), 1);
        let origin = hyper::Uri::from_static("https://quorumcall");
        let reads = ReadsClient::with_origin(channel, origin);
        // The ID is invalid, but the node can reject it only after receiving the whole request.
        let ask = async || {
            let request = GetContactRequest { contact: "x".repeat(250_000), linearizable: false };
            reads.clone().get_contact(request).await.unwrap_err().code()
        };
        assert_eq!(ask().await, Code::InvalidArgument);
        // The ping reply queues behind 1 MiB of data, far longer than its timeout.
        let rate = Some(Rate { bytes_per_second: 400_000, ..SLOW_RATE });
        network.set_default_link(Link { rate, ..Link::default() });
        let start = world.now();
        assert_eq!(join_all((0..8).map(|_| ask())).await, [Code::InvalidArgument; 8]);
        assert!(world.now() - start > Duration::from_secs(4));
    });
}
