//! One simulated run: the cluster, its clients, and the faults.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use acd::ids::{NodeId, PrincipalId, SiteId};
use acd::time::LogTime;
use node::replica::{Halt, Observer};
use openraft_rt::AsyncRuntime;

use super::ending::{agree, look_at};
use super::observer::Records;
use super::plan::{FAULTS, faults, founders, profile};
use super::{Mode, former_leader};
use crate::checks::DRAINED_MS_MAX;
use crate::cluster::{ADMIN, Cluster};
use crate::history::Recorder;
use crate::members::{self, Story, is_as_meant};
use crate::mutation::Mutation;
use crate::sim::clock::START_MS;
use crate::sim::disk::FSYNC;
use crate::sim::faults::{Subject, inject, set_fsync};
use crate::sim::log::Appends;
use crate::sim::{Host, Link, Network, NodeRuntime, Rate, World};
use crate::transport::SimTransport;
use crate::workload::{Floor, Plan};

/// Time limit for bootstrap and configuration, without faults.
const BEGIN: Duration = Duration::from_secs(20);
/// Time limit for serving all contacts after healing.
const FINISH: Duration = Duration::from_secs(45);
/// Additional time for the nodes to agree.
const SETTLE: Duration = Duration::from_secs(10);

/// Time for a new leader to settle before all disks become slow.
const SETTLED: Duration = Duration::from_secs(1);
/// Time for in-flight commands to finish once the disks are slow. Those commands do not count as
/// progress.
const UNDER_WAY: Duration = Duration::from_secs(2);
/// Duration of an fsync on slow disks: longer than a heartbeat, shorter than any election timeout.
///
/// Slower disks are tested for safety only. They cannot sustain a leader, because an election needs
/// an fsync on each side.
const FSYNC_OF_BUSY_DISKS: Range<Duration> = Duration::from_millis(40)..Duration::from_millis(90);
/// Duration of the measured slow-disk phase.
const SLOW_DISKS: Duration = Duration::from_secs(8);

/// Time limit after the faults for the membership to converge. A failed step is retried within a
/// minute.
const MEMBERS_SETTLE: Duration = Duration::from_secs(120);

/// Interval at which the simulation checks for a leader.
pub(super) const LOOKS_EVERY: Duration = Duration::from_millis(20);

const _: () = assert!(
    FINISH.as_millis() + SETTLE.as_millis() > DRAINED_MS_MAX as u128,
    "a run must last long enough to detect a slow drain"
);

/// Runs the simulation and returns the fault counts by name. The recorder is stored in `shared`, so
/// that it survives a panic.
pub(super) async fn simulate(
    world: World,
    seed: u64,
    mode: Mode,
    mutation: Option<Mutation>,
    shared: Arc<OnceLock<Recorder>>,
) -> BTreeMap<String, u64> {
    let recorder = shared.get_or_init(|| {
        // Use virtual time, because node clocks drift.
        let world = world.clone();
        Recorder::with_clock(LogTime(START_MS), move || world.now().as_millis() as u64)
    });
    let network = Network::new(&world);
    let appends = Appends::default();
    let observers = {
        let (recorder, appends) = (recorder.clone(), appends.clone());
        Arc::new(move |node| {
            let run = recorder.started(node);
            Arc::new(Records {
                recorder: recorder.clone(),
                run,
                appends: appends.clone(),
                #[cfg(any(debug_assertions, feature = "mutations"))]
                mutation: mutation.map(|mutation| (mutation, node)),
            }) as Arc<dyn Observer>
        })
    };
    let (sites, more) = match mode {
        Mode::Members => (&members::SITES[..], members::JOIN),
        Mode::Founders => (founders(seed), 0),
    };
    let profile = profile(seed);
    let cluster = Cluster::found_with_room(&world, &network, sites, more, profile, observers);
    let cluster = Arc::new(cluster);
    if mode == Mode::Members {
        recorder.members_change();
    }
    if let Some(mutation) = mutation {
        cluster.mutate(mutation);
        if let Some(bytes_per_second) = mutation.slow_lines() {
            slow_down(&network, bytes_per_second, sites.len() as u64, more);
        }
    }
    for node in cluster.machines() {
        cluster.log(node).note_appends(appends.clone());
    }
    for node in cluster.nodes() {
        cluster.start_node(node).await;
    }
    wait_until(&world, BEGIN, || {
        let members = |node| cluster.read(node, |centre| centre.nodes().count());
        cluster.nodes().into_iter().all(|node| members(node) == Some(sites.len()))
    })
    .await;

    let watched = end_with_a_halt(cluster.clone(), recorder.clone());
    drop(world.spawn_on(Host::Outside, watched));
    let transport = Arc::new(SimTransport::new(&world, &network, &cluster));
    let site = |site: &&str| SiteId::new(site).expect("a valid site ID");
    let nodes = match mode {
        Mode::Founders => {
            cluster.nodes().into_iter().map(NodeId).zip(sites.iter().map(site)).collect()
        }
        Mode::Members => Story::<SimTransport>::nodes(),
    };
    let admin = PrincipalId::new(ADMIN).expect("a valid principal");
    let busy = mutation.and_then(Mutation::busy).unwrap_or(FAULTS);
    let work = Plan { busy, ..Plan::new(seed, nodes, admin) };
    let floor = Floor::open(work, transport, recorder.clone());
    floor.set_up::<NodeRuntime>().await.expect("without faults the centre can be configured");

    let has_five = mode == Mode::Founders && sites.len() == 5;
    let is_heard_late = has_five && former_leader::is_heard_late(&world, &network, &cluster).await;

    let numbers = cluster.machines();
    let faults = faults(seed, mode, mutation, busy, &numbers);
    let story = (mode == Mode::Members).then(|| {
        cluster.close_founding();
        Story::new(seed, &cluster, recorder, floor.administrator())
    });
    let injected = inject(&world, &network, &numbers, &cluster, faults);
    let over = Cell::new(false);
    let faults = async {
        let story = async {
            if let Some(story) = story {
                story.happen().await;
            }
        };
        let (injected, (), ()) = futures::join!(injected, floor.serve::<NodeRuntime>(), story);
        if mode == Mode::Members {
            wait_until(&world, MEMBERS_SETTLE, || is_as_meant(&cluster)).await;
            if is_as_meant(&cluster) {
                recorder.settled();
            }
        }
        slow_all_disks(&cluster, &world, recorder).await;
        over.set(true);
        injected
    };
    let (injected, ()) =
        futures::join!(faults, note_leaderless(&cluster, &network, recorder, &over));
    recorder.healed();
    floor.finish::<NodeRuntime>(FINISH).await;
    wait_until(&world, SETTLE, || agree(&cluster)).await;
    recorder.running(cluster.running());
    recorder.ended(cluster.members().iter().map(|node| look_at(&cluster, *node)).collect());

    let injected = injected.into_iter().map(|(name, n)| (name.to_owned(), n as u64));
    injected.chain(is_heard_late.then(|| ("former_leader".to_owned(), 1))).collect()
}

/// Puts the joining nodes behind slow links, so that they lag by many entries when they join.
fn slow_down(network: &Network, bytes_per_second: u64, founders: u64, more: u64) {
    let rate = Rate { bytes_per_second, queue: Duration::from_millis(450) };
    for newcomer in founders + 1..=founders + more {
        for other in (1..=founders + more).filter(|other| *other != newcomer) {
            let link = Link { rate: Some(rate), ..Link::default() };
            network.set_link(Host::Node(other), Host::Node(newcomer), link);
        }
    }
}

/// Makes all disks slow for a while, as the only fault. The leader must keep its term and commit
/// new writes.
async fn slow_all_disks(cluster: &Arc<Cluster>, world: &World, recorder: &Recorder) {
    let follow_one = || {
        let leader = cluster.leader();
        leader.is_some() && cluster.members().iter().all(|node| cluster.follows(*node) == leader)
    };
    wait_until(world, SETTLE, follow_one).await;
    NodeRuntime::sleep(SETTLED).await;
    if !follow_one() {
        return; // I10 reports this if it persists.
    }
    let nodes = cluster.nodes();
    set_fsync(&**cluster, &nodes, FSYNC_OF_BUSY_DISKS);
    NodeRuntime::sleep(UNDER_WAY).await;
    let from = recorder.now();
    NodeRuntime::sleep(SLOW_DISKS).await;
    recorder.slow_disks(from, recorder.now());
    set_fsync(&**cluster, &nodes, FSYNC);
}

/// Ends the run when a replica halts, which no fault justifies. Otherwise its watch would retry for
/// the rest of the run.
///
/// A replica that halts because it was removed exits as its process would; the checks verify that
/// it really was removed.
async fn end_with_a_halt(cluster: Arc<Cluster>, recorder: Recorder) {
    loop {
        for number in cluster.nodes() {
            if let Some(node) = cluster.node(number)
                && let Some(halt) = node.state().halted().cloned()
            {
                if halt == Halt::Removed {
                    drop(node);
                    recorder.dismissed(number);
                    cluster.end(number);
                    continue;
                }
                panic!("node {number} stopped: {halt}");
            }
        }
        NodeRuntime::sleep(Duration::from_millis(20)).await;
    }
}

/// Records the intervals in which no node considers itself leader and none of the last leader's
/// messages are still arriving.
///
/// Other intervals do not count: a partitioned leader keeps appending to its log and may become
/// reachable again, and no node can distinguish a lost leader from a delayed one.
async fn note_leaderless(
    cluster: &Cluster,
    network: &Network,
    recorder: &Recorder,
    over: &Cell<bool>,
) {
    let mut since = None;
    let mut last = Vec::new();
    loop {
        let leaders = cluster.leaders();
        match (since, leaders.is_empty() && !over.get()) {
            (None, true) => since = Some(recorder.now()),
            (Some(from), false) => {
                let sent_by = Duration::from_millis(from);
                let heard = |node: &u64| network.last_heard(Host::Node(*node), sent_by);
                let heard = last.iter().filter_map(heard).max().unwrap_or_default();
                let from = from.max(heard.as_millis() as u64);
                if from < recorder.now() {
                    recorder.leaderless(from, recorder.now());
                }
                since = None;
            }
            _ => {}
        }
        if !leaders.is_empty() {
            last = leaders;
        }
        if over.get() {
            return;
        }
        NodeRuntime::sleep(LOOKS_EVERY).await;
    }
}

/// Polls `done` every 50 ms. Gives up silently after `at_most`, leaving the checks to report the
/// cause.
pub(super) async fn wait_until(world: &World, at_most: Duration, mut done: impl FnMut() -> bool) {
    let until = world.now() + at_most;
    while !done() && world.now() < until {
        NodeRuntime::sleep(Duration::from_millis(50)).await;
    }
}
