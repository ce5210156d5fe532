//! A simulated cluster of real nodes without random faults: bootstrap, elections, and commands at
//! any node.

use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::{ConfigCommand, IdentityCommand, SiteCommand, Submission};
use acd::config::SiteConfig;
use acd::ids::{PrincipalId, Revision, SiteId, SkillId};
use acd::reply::Reply;
use acd::roles::{Role, Roles};
use acd::text::Label;
use acd::time::LogTime;
use chaos_tests::cluster::{ADMIN, Cluster, ObserverFactory};
use chaos_tests::sim::clock::START_MS;
use chaos_tests::sim::faults::{FaultTarget, set_fsync};
use chaos_tests::sim::{Host, Link, Network, World, run};
use chaos_tests::transport::SimTransport;
use chaos_tests::workload::Transport;
use node::config::Profile;
use node::raft::LogId;
use node::replica::{ObservedEntry, Observer};
use node::submit::Answer;
use openraft_rt::AsyncRuntime;
use proto::api::v1::ConfigureRequest;
use proto::api::v1::administration_client::AdministrationClient;
use proto::api::v1::answer::Answer as Wire;
use proto::stored::v1 as stored;
use tonic::Status;

type Runtime = chaos_tests::sim::NodeRuntime;

struct NoopObserver;

impl Observer for NoopObserver {
    fn applied(&self, _: ObservedEntry<'_>) {}
    fn on_restored(&self, _: Option<LogId>, _: u128) {}
}

pub(super) fn noop_observers() -> ObserverFactory {
    Arc::new(|_| Arc::new(NoopObserver))
}

/// Creates a simulated cluster with one node per element of `sites`, and waits until it is
/// bootstrapped.
pub(super) async fn bootstrap_cluster(world: &World, sites: &[&str]) -> Arc<Cluster> {
    let network = Network::new(world);
    start_all(Cluster::found(world, &network, sites, Profile::Metro, noop_observers())).await
}

/// Starts all nodes and waits until the cluster is bootstrapped.
pub(super) async fn start_all(cluster: Cluster) -> Arc<Cluster> {
    let cluster = Arc::new(cluster);
    let founders = cluster.nodes().len();
    for node in cluster.nodes() {
        cluster.start_node(node).await;
    }
    for _ in 0..200 {
        let members = |node| cluster.read(node, |centre| centre.nodes().count());
        if cluster.nodes().into_iter().all(|node| members(node) == Some(founders)) {
            return cluster;
        }
        Runtime::sleep(Duration::from_millis(50)).await;
    }
    panic!("the cluster did not bootstrap");
}

pub(super) fn put_skill(name: &str) -> Submission {
    let skill = SkillId::new(name).unwrap();
    let put = ConfigCommand::PutSkill { skill, name: Label::new(name).unwrap(), expected: None };
    Submission::new(PrincipalId::new(ADMIN).unwrap(), put.into())
}

#[test]
fn crashed_node_cannot_be_watched() {
    run(1, |world| async move {
        let network = Network::new(&world);
        let cluster = Cluster::found(&world, &network, &["kyiv"], Profile::Metro, noop_observers());
        let transport = SimTransport::new(&world, &network, &start_all(cluster).await);
        assert!(transport.watch(1, None).await.is_some());
        world.crash(Host::Node(1));
        assert!(transport.watch(1, None).await.is_none());
    });
}

#[test]
fn any_node_accepts_commands() {
    run(1, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        for number in cluster.nodes() {
            let node = cluster.node(number).unwrap();
            let put = put_skill(&format!("skill-{number}"));
            let call = world.spawn_on(Host::Node(number), async move { node.call(&put).await });
            let answer = call.await.unwrap();
            assert!(
                matches!(answer, Answer::Committed { reply: Reply::Revised { .. }, .. }),
                "{answer:?}"
            );
        }
    });
}

#[test]
fn read_after_catching_up_sees_all_prior_commits() {
    run(2, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        for number in [1, 2, 3, 2, 1] {
            let writer = cluster.node(number).unwrap();
            let put = put_skill("skill");
            let write = world.spawn_on(Host::Node(number), async move { writer.call(&put).await });
            let Answer::Committed { index, .. } = write.await.unwrap() else { panic!("refused") };
            for reader in cluster.nodes() {
                let node = cluster.node(reader).unwrap();
                let read = world.spawn_on(Host::Node(reader), async move {
                    let view = node.catch_up().await.unwrap();
                    view.applied().unwrap().index
                });
                assert!(read.await.unwrap() >= index);
            }
        }
    });
}

#[test]
fn single_node_cluster_commits() {
    run(3, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv"]).await;
        let node = cluster.node(1).unwrap();
        let put = put_skill("skill");
        let call = world.spawn_on(Host::Node(1), async move { node.call(&put).await });
        assert!(matches!(call.await.unwrap(), Answer::Committed { .. }));
    });
}

/// Submits a command to a node as the cluster's initial operator.
pub(super) async fn submit_as_operator(
    world: &World,
    cluster: &Arc<Cluster>,
    node_id: u64,
    command: Submission,
) -> Answer {
    let node = cluster.node(node_id).unwrap();
    let call = world.spawn_on(Host::Node(node_id), async move { node.call(&command).await });
    call.await.unwrap()
}

fn now(cluster: &Cluster, number: u64) -> u64 {
    cluster.read(number, |centre| centre.now().0).unwrap()
}

#[test]
fn log_time_is_set_once_after_full_cluster_outage() {
    run(4, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        let hosts = [Host::Node(1), Host::Node(2), Host::Node(3)];
        world.power_cut(&hosts);
        Runtime::sleep(Duration::from_secs(600)).await;
        for number in cluster.nodes() {
            FaultTarget::start(&*cluster, number).await;
        }
        Runtime::sleep(Duration::from_secs(10)).await;
        let answer = submit_as_operator(&world, &cluster, 1, put_skill("after")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        // A follower learns of the commit with the next heartbeat.
        let heartbeat = Duration::from_secs(1);
        Runtime::sleep(heartbeat).await;
        let set_ms = now(&cluster, 1);
        assert!(set_ms > START_MS + 600_000, "log time was set to wall time");
        let gaps = cluster.read(1, |centre| centre.clocks().gaps).unwrap();
        Runtime::sleep(Duration::from_secs(20)).await;
        let _ = submit_as_operator(&world, &cluster, 1, put_skill("later")).await;
        Runtime::sleep(heartbeat).await;
        assert_eq!(
            cluster.read(1, |centre| centre.clocks().gaps).unwrap(),
            gaps,
            "the clock is set only once"
        );
        assert!(now(&cluster, 1) >= set_ms + 19_000, "log time keeps advancing");
    });
}

#[test]
fn first_command_after_full_cluster_outage_has_the_current_time() {
    for sites in [&["kyiv"][..], &["kyiv", "lviv", "dnipro"]] {
        run(4, move |world: World| async move {
            let cluster = bootstrap_cluster(&world, sites).await;
            let hosts: Vec<_> = cluster.nodes().into_iter().map(Host::Node).collect();
            world.power_cut(&hosts);
            Runtime::sleep(Duration::from_secs(600)).await;
            for number in cluster.nodes() {
                FaultTarget::start(&*cluster, number).await;
            }
            for attempt in 0.. {
                match submit_as_operator(&world, &cluster, 1, put_skill("after")).await {
                    Answer::Committed { .. } => break,
                    answer => assert!(attempt < 1_000, "{answer:?}"),
                }
                Runtime::sleep(Duration::from_millis(10)).await;
            }
            let latest_ms = cluster.nodes().into_iter().map(|number| now(&cluster, number)).max();
            assert!(latest_ms > Some(START_MS + 600_000), "{sites:?}");
        });
    }
}

#[test]
fn follower_outage_is_gap_even_within_one_term() {
    run(5, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        let leader = cluster.leader().unwrap();
        let gaps = || cluster.read(leader, |centre| centre.clocks().gaps.0).unwrap();
        Runtime::sleep(Duration::from_secs(5)).await;
        let before = gaps();
        let others: Vec<_> = cluster.nodes().into_iter().filter(|node| *node != leader).collect();
        for node in &others {
            world.pause(Host::Node(*node));
        }
        Runtime::sleep(Duration::from_secs(30)).await;
        for node in &others {
            world.resume(Host::Node(*node));
        }
        Runtime::sleep(Duration::from_secs(5)).await;
        let answer = submit_as_operator(&world, &cluster, 1, put_skill("after")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        let gap = gaps() - before;
        assert!((28_000..36_000).contains(&gap), "a gap of {gap} ms");
    });
}

/// Waits until there is a leader whose node ID satisfies `predicate`, and returns the elapsed time.
async fn wait_for_leader(
    world: &World,
    cluster: &Cluster,
    predicate: impl Fn(u64) -> bool,
) -> Duration {
    let start = world.now();
    while !cluster.leader().is_some_and(&predicate) {
        assert!(world.now() - start < Duration::from_secs(3_600), "the node never became leader");
        Runtime::sleep(Duration::from_millis(100)).await;
    }
    world.now() - start
}

#[test]
fn preferred_site_takes_leadership_with_back_off() {
    run(6, |world: World| async move {
        let sites = ["kyiv", "lviv", "dnipro"];
        let network = Network::new(&world);
        // This test spans minutes, so use the profile with the fewest heartbeats.
        let cluster = Cluster::found(&world, &network, &sites, Profile::Wan, noop_observers());
        let cluster = start_all(cluster).await;
        wait_for_leader(&world, &cluster, |_| true).await;
        let leader = cluster.leader().unwrap();
        let first = leader % 3 + 1;
        let site = sites[first as usize - 1];
        let name = Label::new(site).unwrap();
        let config =
            SiteConfig { leader_priority: 90, ..SiteConfig::new(SiteId::new(site).unwrap(), name) };
        let put = SiteCommand::Put { config, expected: None };
        let put = Submission::new(PrincipalId::new(ADMIN).unwrap(), put.into());
        let answer = submit_as_operator(&world, &cluster, leader, put).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        // Not immediately: a leader keeps its role for at least a minute.
        Runtime::sleep(Duration::from_secs(30)).await;
        assert_eq!(cluster.leader(), Some(leader));
        wait_for_leader(&world, &cluster, |node| node == first).await;

        Runtime::sleep(Duration::from_secs(20)).await;
        world.pause(Host::Node(first));
        wait_for_leader(&world, &cluster, |node| node != first).await;
        world.resume(Host::Node(first));
        let away = wait_for_leader(&world, &cluster, |node| node == first).await;
        assert!(away > Duration::from_secs(115) && away < Duration::from_secs(135), "{away:?}");
        // Without further faults, the node remains leader.
        Runtime::sleep(Duration::from_secs(70)).await;
        assert_eq!(cluster.leader(), Some(first));
    });
}

/// Simulated round-trip time between any two distant sites.
const ROUND_TRIP: Duration = Duration::from_millis(80);

/// Number of log entries written before a leader change. Searching this many entries for the end of
/// a follower's log would take far more round trips than a new leader is allowed.
const ENTRIES: usize = 60;

/// Creates a cluster of three sites with high-latency links, whose logs retain all entries.
async fn bootstrap_distant_sites(world: &World) -> (Network, Arc<Cluster>) {
    let network = Network::new(world);
    network.set_default_link(Link { delay: ROUND_TRIP / 2, ..Link::default() });
    let sites = ["kyiv", "lviv", "dnipro"];
    let mut cluster = Cluster::found(world, &network, &sites, Profile::Wan, noop_observers());
    cluster.retain_all_entries();
    let cluster = start_all(cluster).await;
    fill_log(world, &cluster, cluster.leader().unwrap(), ENTRIES).await;
    (network, cluster)
}

async fn fill_log(world: &World, cluster: &Arc<Cluster>, leader: u64, entries: usize) {
    for number in 0..entries {
        let answer =
            submit_as_operator(world, cluster, leader, put_skill(&format!("s-{number}"))).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
    }
}

/// Waits until a node other than `old_leader` leads, and returns it. The old leader may not yet
/// know that it was deposed.
async fn wait_for_new_leader(cluster: &Cluster, old_leader: u64) -> u64 {
    loop {
        Runtime::sleep(Duration::from_millis(1)).await;
        if let Some(next) = cluster.leaders().into_iter().find(|node| *node != old_leader) {
            return next;
        }
    }
}

/// Returns the time that a new leader needs to commit its first entry. It is virtual time, and thus
/// machine-independent.
async fn time_to_first_commit(world: &World, cluster: &Cluster, leader: u64) -> Duration {
    let start = world.now();
    let has_committed = || {
        let applied = cluster.node(leader).unwrap().state().view().applied();
        applied.is_some_and(|applied| applied.leader_id.node_id == leader)
    };
    while !has_committed() {
        Runtime::sleep(Duration::from_millis(1)).await;
    }
    world.now() - start
}

#[test]
fn new_leader_commits_in_one_round_trip() {
    run(7, |world: World| async move {
        let (_, cluster) = bootstrap_distant_sites(&world).await;
        let first = cluster.leader().unwrap();
        world.crash(Host::Node(first));
        let next = wait_for_new_leader(&cluster, first).await;
        let took = time_to_first_commit(&world, &cluster, next).await;
        assert!(took < 2 * ROUND_TRIP, "{took:?}");
    });
}

#[test]
fn voter_that_missed_previous_term_does_not_slow_leader() {
    run(8, |world: World| async move {
        let (network, cluster) = bootstrap_distant_sites(&world).await;
        let first = cluster.leader().unwrap();
        let others: Vec<_> = cluster.nodes().into_iter().filter(|node| *node != first).collect();
        let hosts: Vec<_> = others.iter().copied().map(Host::Node).collect();
        network.partition(&[&[Host::Node(first)], &hosts]);
        // Entries that the old leader writes now reach no other log.
        let alone = cluster.node(first).unwrap();
        world.spawn_on(Host::Node(first), async move { alone.call(&put_skill("alone")).await });
        let second = wait_for_new_leader(&cluster, first).await;
        fill_log(&world, &cluster, second, ENTRIES).await;
        let third = *others.iter().find(|node| **node != second).unwrap();
        for (from, to) in [(first, third), (third, first)] {
            network.heal(Host::Node(from), Host::Node(to));
        }
        // Leadership moves to the only voter that reaches all sites, whose quorum then needs
        // `first`.
        let healed = world.now();
        while !cluster.leaders().contains(&third) {
            assert!(world.now() - healed < Duration::from_secs(15), "leadership did not move");
            Runtime::sleep(Duration::from_millis(1)).await;
        }
        world.crash(Host::Node(second));
        let took = time_to_first_commit(&world, &cluster, third).await;
        assert!(took < 2 * ROUND_TRIP, "{took:?}");
    });
}

#[test]
fn spare_follower_batches_entries_until_needed_for_quorum() {
    run(11, |world: World| async move {
        // Use links so fast that commands follow each other within a millisecond.
        let network = Network::new(&world);
        let delay = Duration::from_micros(50);
        network.set_default_link(Link { delay, jitter: Duration::ZERO, ..Link::default() });
        let sites = ["kyiv", "lviv", "dnipro"];
        let cluster = Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().unwrap();
        let followers: Vec<_> = cluster.nodes().into_iter().filter(|n| *n != leader).collect();
        let [needed, spare] = followers[..] else { panic!("{followers:?}") };
        // The quorum is always the leader and the first follower.
        let disk = Duration::from_micros(300);
        set_fsync(&*cluster, &cluster.nodes(), disk..disk);
        set_fsync(&*cluster, &[spare], 3 * disk..3 * disk);

        let took = async |commands| {
            let start = world.now();
            fill_log(&world, &cluster, leader, commands).await;
            world.now() - start
        };
        let appends = || [needed, spare].map(|node| cluster.log(node).append_count());
        let one_by_one = took(50).await;
        took(150).await;
        let before = appends();
        let together = took(50).await;
        let after = appends();
        let [each, several] = [0, 1].map(|follower| after[follower] - before[follower]);
        assert!(each >= 50 && several <= 25, "{each} and {several} appends");
        assert!(together <= one_by_one * 9 / 8, "{together:?} after {one_by_one:?}");

        // If the follower kept waiting 3 ms per entry, these commands would take more than 150 ms.
        set_fsync(&*cluster, &[spare], disk..disk);
        world.crash(Host::Node(needed));
        let alone = took(50).await;
        assert!(alone < Duration::from_millis(100), "{alone:?}");
    });
}

#[test]
fn new_leader_makes_no_offers_to_unresponsive_site() {
    run(10, |world: World| async move {
        let sites = ["kyiv", "lviv", "dnipro"];
        let cluster = bootstrap_cluster(&world, &sites).await;
        let first = cluster.leader().unwrap();
        world.crash(Host::Node(first));
        let next = wait_for_new_leader(&cluster, first).await;
        // The site is already suspect at the first command of the term.
        let answer = submit_as_operator(&world, &cluster, next, put_skill("first")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        let suspect = |centre: &Centre| {
            let silent = centre.tables().sites().filter(|site| site.silent);
            silent.map(|site| site.config.id.to_string()).collect::<Vec<_>>()
        };
        assert_eq!(cluster.read(next, suspect).unwrap(), [sites[first as usize - 1]]);

        cluster.start_node(first).await;
        Runtime::sleep(Duration::from_secs(1)).await;
        assert_eq!(cluster.read(next, suspect).unwrap(), Vec::<String>::new());
    });
}

#[test]
fn new_leader_catches_up_follower_behind_purged_log() {
    run(9, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        let first = cluster.leader().unwrap();
        let lagging = first % 3 + 1;
        world.crash(Host::Node(lagging));
        // The simulation snapshots every 24 KiB and retains 24 entries.
        for number in 0..400 {
            let answer =
                submit_as_operator(&world, &cluster, first, put_skill(&format!("s-{number}")))
                    .await;
            assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
        }
        world.crash(Host::Node(first));
        cluster.start_node(lagging).await;
        let next = (1..=3).find(|node| ![first, lagging].contains(node)).unwrap();
        wait_for_leader(&world, &cluster, |node| node == next).await;
        Runtime::sleep(Duration::from_secs(5)).await;
        let answer = submit_as_operator(&world, &cluster, next, put_skill("after")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");
    });
}

#[test]
fn leader_with_stalled_disk_steps_down_once_replaceable() {
    run(12, |world: World| async move {
        let cluster = bootstrap_cluster(&world, &["kyiv", "lviv", "dnipro"]).await;
        let first = cluster.leader().unwrap();
        let down = first % 3 + 1;
        world.crash(Host::Node(down));
        cluster.log(first).set_stalled(true);
        let stalled = cluster.node(first).unwrap();
        world.spawn_on(Host::Node(first), async move { stalled.call(&put_skill("lost")).await });
        Runtime::sleep(Duration::from_secs(10)).await;
        assert_eq!(cluster.leaders(), [first], "a single node is not a quorum");

        cluster.start_node(down).await;
        // The leader keeps up its heartbeats, so only the leader itself can end the stall.
        let next = wait_for_new_leader(&cluster, first);
        let next = Runtime::timeout(Duration::from_secs(10), next).await.expect("another leader");
        let answer = submit_as_operator(&world, &cluster, next, put_skill("after")).await;
        assert!(matches!(answer, Answer::Committed { .. }), "{answer:?}");

        cluster.log(first).set_stalled(false);
        wait_for_leader(&world, &cluster, |node| node == next).await;
    });
}

/// Writes a skill through the administration RPC.
async fn put_skill_by_rpc(
    transport: &SimTransport,
    principal: &PrincipalId,
    node: u64,
    skill: &str,
    now_ms: u64,
) -> Result<Wire, Status> {
    use stored::config_command::{Command, PutSkill};
    let put = PutSkill { skill: skill.into(), name: skill.into(), expected: None };
    let id = u128::from(now_ms).to_be_bytes().to_vec().into();
    let request = ConfigureRequest {
        request: Some(stored::Request { id, issued_at_ms: now_ms, elevation: None }),
        reason: None,
        command: Some(stored::ConfigCommand { command: Some(Command::PutSkill(put)) }),
    };
    let origin = hyper::Uri::from_static("https://quorumcall");
    let mut client = AdministrationClient::with_origin(transport.channel(principal, node), origin);
    Ok(client.configure(request).await?.into_inner().answer.expect("an answer"))
}

#[test]
fn lagging_node_rejects_administration_with_revoked_certificate() {
    run(8, |world: World| async move {
        let network = Network::new(&world);
        let sites = ["kyiv", "lviv", "dnipro"];
        let cluster = Cluster::found(&world, &network, &sites, Profile::Metro, noop_observers());
        let cluster = start_all(cluster).await;
        let leader = cluster.leader().unwrap();
        let late = leader % 3 + 1;
        let admin = PrincipalId::new(ADMIN).unwrap();
        let vera = PrincipalId::new("vera").unwrap();
        let put = ConfigCommand::PutPrincipal {
            principal: vera.clone(),
            roles: Roles::of(&[Role::Supervisor]),
            site: None,
            expected: None,
        };
        let put = Submission::new(admin.clone(), put.into());
        assert!(matches!(
            submit_as_operator(&world, &cluster, leader, put).await,
            Answer::Committed { .. }
        ));
        Runtime::sleep(Duration::from_secs(1)).await;
        let transport = SimTransport::new(&world, &network, &cluster);
        let done = put_skill_by_rpc(&transport, &vera, late, "one", now(&cluster, leader)).await;
        assert!(matches!(done, Ok(Wire::Committed(_))), "{done:?}");

        // Vera's lost certificate is replaced. One node learns of this later than the others.
        let line = Link { delay: Duration::from_millis(100), ..Link::default() };
        network.set_link(Host::Node(leader), Host::Node(late), line);
        let (serial, expires) = (7, LogTime(START_MS + 86_400_000));
        let issue = IdentityCommand::Issue {
            principal: vera.clone(),
            serial,
            expires,
            instead: true,
            expected: None,
        };
        let issue = Submission::new(admin.clone(), issue.into());
        assert!(matches!(
            submit_as_operator(&world, &cluster, leader, issue).await,
            Answer::Committed { .. }
        ));
        let is_good = |node| cluster.read(node, |centre| centre.admits(&vera, serial + 1)).unwrap();
        assert!(!is_good(leader) && is_good(late));
        // As soon as the node learns of it, it rejects the old certificate or closes the
        // connection.
        let refused =
            put_skill_by_rpc(&transport, &vera, late, "another", now(&cluster, leader)).await;
        assert!(refused.is_err(), "{refused:?}");
        let (skill, name) = (SkillId::new("another").unwrap(), Label::new("Another").unwrap());
        let if_new = ConfigCommand::PutSkill { skill, name, expected: Some(Revision(0)) };
        let if_new = Submission::new(admin, if_new.into());
        assert!(matches!(
            submit_as_operator(&world, &cluster, leader, if_new).await,
            Answer::Committed { .. }
        ));
    });
}
