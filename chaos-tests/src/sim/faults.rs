//! Simulated faults: their kinds, scheduling and injection.
//!
//! [`plan`] derives a schedule from a seed, and [`inject`] executes it on a cluster
//! ([`FaultTarget`]). Every fault ends within the plan's window, except for a disk rollback that is
//! longer than the window. Afterwards all nodes are up, all links and clocks are restored, and the
//! cluster must be healthy.

use std::collections::{BTreeMap, BTreeSet};
use std::future::Future;
use std::ops::Range;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures::future::join_all;
use openraft_rt::AsyncRuntime;
use rand::rngs::SmallRng;
use rand::seq::SliceRandom;
use rand::{RngExt, SeedableRng};

use super::disk::FSYNC;
use super::{Host, Link, Network, NodeRuntime, Rate, SimDisk, SimLog, World, derive_seed, lock};

/// Range of the interval between the starts of consecutive faults.
const FAULT_INTERVAL: Range<Duration> = Duration::from_millis(300)..Duration::from_millis(3_000);
/// Minimum useful duration of a fault.
const DURATION_MIN: Duration = Duration::from_millis(100);

/// Time allowed before a disk rollback for the nodes to reconnect, once all earlier faults have
/// ended.
const RECONNECT_DELAY: Duration = Duration::from_secs(2);

/// Duration of an fsync while all disks are slow: longer than the leader lease of the `city` timing
/// profile, and at least about as long as that of `metro`.
const SLOW_DISK_FSYNC: Range<Duration> = Duration::from_millis(400)..Duration::from_millis(800);

/// Bandwidth range of a rate-limited link, in bytes per second: 1 to 4 Mbit/s. For comparison, 200
/// agents need 2 Mbit/s.
const BANDWIDTHS: Range<u64> = 125_000..500_000;
/// Length of the router queue in front of a rate-limited link, expressed as queueing delay.
const ROUTER_QUEUE: Duration = Duration::from_millis(450);

/// A temporary fault that can be injected into the simulated cluster.
#[derive(Clone, Debug, PartialEq)]
pub enum Fault {
    /// A node loses power and restarts.
    Crash { node: u64 },
    /// A node loses power between an upcoming log append and its fsync, or at the end of the fault
    /// at the latest. Random timing would rarely hit that window.
    CrashAtAppend {
        node: u64,
        /// The log append at which the node crashes, counting from 1 at the start of the fault.
        nth: u64,
    },
    /// A node's process is killed and restarted.
    Kill { node: u64 },
    /// Several nodes lose power at once.
    PowerCut {
        nodes: Vec<u64>,
        /// The log append at which the power fails, or `None` to cut it immediately.
        at_append: Option<CrashPoint>,
    },
    /// A node freezes and later resumes.
    Pause { node: u64 },
    /// `nodes` are partitioned from the rest of the cluster.
    Partition { nodes: Vec<u64> },
    /// Traffic from one node to another is dropped; the reverse direction works.
    OneWayCut {
        from: u64,
        /// The node that cannot be reached.
        to: u64,
    },
    /// A node's inbound traffic is dropped.
    DropInbound { node: u64 },
    /// A node's outbound traffic is dropped.
    DropOutbound { node: u64 },
    /// Traffic from one node to another is delayed.
    SlowLink { from: u64, to: u64, delay: Duration },
    /// All connections between a node and its peers share a link with this bandwidth.
    NarrowLink { node: u64, bytes_per_second: u64 },
    /// All links drop a random fraction of their TCP segments.
    Loss {
        /// Inverse loss rate: on average, one in `one_in` TCP segments is dropped.
        one_in: u32,
    },
    /// A node's clocks run fast or slow.
    Drift {
        node: u64,
        /// Clock drift in parts per million; negative if the clocks run slow.
        ppm: i64,
    },
    /// A node's wall clock jumps, and jumps back when the fault ends.
    WallJump {
        node: u64,
        /// Size of the wall clock jump in milliseconds; negative for a jump backwards.
        by_ms: i64,
    },
    /// A node's disk is slow to sync.
    SlowFsync { node: u64, duration: Duration },
    /// All disks are slow: an fsync takes longer than the leader's lease.
    SlowDisks,
    /// Leadership is transferred to a node.
    TransferLeader { to: u64 },
    /// A node takes a snapshot and purges its log.
    Snapshot { node: u64 },
    /// A node's disk is rolled back by the duration of the fault, as on a restored machine, so the
    /// node forgets acknowledged entries and its vote.
    ///
    /// The node counts as failed until it has caught up, so no other fault overlaps this one. Only
    /// for clusters of complete nodes, which detect the rollback.
    DiskRollback { node: u64 },
}

/// The log append at which a power cut strikes, chosen so that nodes have many unsynced entries.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct CrashPoint {
    /// The number of the log append that triggers the crash, counting from 1 on the first affected
    /// node.
    pub nth: u64,
    /// Duration of each fsync before the crash. With fast disks, hardly any client would have
    /// received a reply for the lost entries.
    pub fsync: Duration,
}

impl Fault {
    pub const NAMES: [&str; 18] = [
        "crash",
        "crash_at_append",
        "kill",
        "power_cut",
        "pause",
        "partition",
        "one_way_cut",
        "deaf",
        "mute",
        "slow_link",
        "narrow_line",
        "loss",
        "drift",
        "wall_jump",
        "slow_fsync",
        "slow_disks",
        "transfer_leader",
        "snapshot",
    ];

    /// Returns the fault's name, as listed in [`Fault::NAMES`].
    pub fn name(&self) -> &'static str {
        match self {
            Self::Crash { .. } => "crash",
            Self::CrashAtAppend { .. } => "crash_at_append",
            Self::Kill { .. } => "kill",
            Self::PowerCut { .. } => "power_cut",
            Self::Pause { .. } => "pause",
            Self::Partition { .. } => "partition",
            Self::OneWayCut { .. } => "one_way_cut",
            Self::DropInbound { .. } => "deaf",
            Self::DropOutbound { .. } => "mute",
            Self::SlowLink { .. } => "slow_link",
            Self::NarrowLink { .. } => "narrow_line",
            Self::Loss { .. } => "loss",
            Self::Drift { .. } => "drift",
            Self::WallJump { .. } => "wall_jump",
            Self::SlowFsync { .. } => "slow_fsync",
            Self::SlowDisks => "slow_disks",
            Self::TransferLeader { .. } => "transfer_leader",
            Self::Snapshot { .. } => "snapshot",
            Self::DiskRollback { .. } => "disk_back",
        }
    }

    /// Returns the nodes that this fault crashes or kills.
    fn stopped_nodes(&self) -> Vec<u64> {
        match self {
            Self::Crash { node } | Self::CrashAtAppend { node, .. } | Self::Kill { node } => {
                vec![*node]
            }
            Self::PowerCut { nodes, .. } => nodes.clone(),
            _ => Vec::new(),
        }
    }

    fn draw(name: &str, nodes: &[u64], rng: &mut SmallRng) -> Self {
        let mut shuffled = nodes.to_vec();
        shuffled.shuffle(rng);
        let node = shuffled[0];
        let other = shuffled.get(1).copied().unwrap_or(node);
        let sign = if rng.random_bool(0.5) { 1 } else { -1 };
        match name {
            "crash" => Self::Crash { node },
            "crash_at_append" => Self::CrashAtAppend { node, nth: rng.random_range(1..=20) },
            "kill" => Self::Kill { node },
            "power_cut" => {
                let least = nodes.len() / 2 + 1;
                shuffled.truncate(rng.random_range(least..=nodes.len()));
                let at_append = rng.random_bool(0.7).then(|| CrashPoint {
                    nth: rng.random_range(1..=20),
                    fsync: Duration::from_millis(rng.random_range(0..300)),
                });
                Self::PowerCut { nodes: shuffled, at_append }
            }
            "pause" => Self::Pause { node },
            "partition" => {
                shuffled.truncate(rng.random_range(1..nodes.len().max(2)));
                Self::Partition { nodes: shuffled }
            }
            "one_way_cut" => Self::OneWayCut { from: node, to: other },
            "deaf" => Self::DropInbound { node },
            "mute" => Self::DropOutbound { node },
            "slow_link" => {
                let delay = Duration::from_millis(rng.random_range(20..400));
                Self::SlowLink { from: node, to: other, delay }
            }
            "narrow_line" => {
                Self::NarrowLink { node, bytes_per_second: rng.random_range(BANDWIDTHS) }
            }
            "loss" => Self::Loss { one_in: rng.random_range(5..50) },
            "drift" => Self::Drift { node, ppm: sign * rng.random_range(1_000..200_000) },
            "wall_jump" => Self::WallJump { node, by_ms: sign * rng.random_range(100..7_200_000) },
            "slow_fsync" => {
                let duration = Duration::from_millis(rng.random_range(10..500));
                Self::SlowFsync { node, duration }
            }
            "slow_disks" => Self::SlowDisks,
            "transfer_leader" => Self::TransferLeader { to: node },
            _ => Self::Snapshot { node },
        }
    }
}

#[derive(Clone, Debug, PartialEq)]
pub struct PlannedFault {
    /// Start time of the fault, relative to the start of the fault phase.
    pub start: Duration,
    /// How long the fault lasts; a crashed node stays down for this long. Ignored by instantaneous
    /// faults such as a leadership transfer.
    pub duration: Duration,
    pub fault: Fault,
}

/// Plans random faults for a time window, in start order. Faults may overlap, and all end within
/// the window. Every kind of fault is equally likely.
pub fn plan(seed: u64, window: Duration, nodes: &[u64]) -> Vec<PlannedFault> {
    plan_kinds(&Fault::NAMES, seed, window, nodes)
}

/// Plans random faults like [`plan`], but only of the kinds listed in `names`.
pub fn plan_kinds(names: &[&str], seed: u64, window: Duration, nodes: &[u64]) -> Vec<PlannedFault> {
    assert!(!nodes.is_empty() && !names.is_empty(), "no nodes or no fault kinds to inject");
    let mut rng = SmallRng::seed_from_u64(derive_seed(seed, 0xfa17));
    let mut plan = Vec::new();
    let mut start = Duration::ZERO;
    loop {
        start += rng.random_range(FAULT_INTERVAL);
        let longest = window.saturating_sub(start).min(Duration::from_secs(8));
        if longest <= DURATION_MIN {
            return plan;
        }
        let fault = Fault::draw(names[rng.random_range(0..names.len())], nodes, &mut rng);
        let (one, other) =
            (rng.random_range(DURATION_MIN..longest), rng.random_range(DURATION_MIN..longest));
        let duration = match fault {
            // Long enough for several commits.
            Fault::SlowDisks => one.max(other),
            // Favour short faults, because little can happen during long ones.
            _ => one.min(other),
        };
        plan.push(PlannedFault { start, duration, fault });
    }
}

/// Range of the time by which a disk is set back in a long rollback, as on a machine restored from
/// a backup. Occurs once per fault window, after the peers have learned which entries the node had.
const LONG_ROLLBACK: Range<Duration> = Duration::from_secs(1)..Duration::from_secs(60);
/// Range of the time by which a disk is set back in a short rollback, as when a power cut loses its
/// last writes. Used for half of the seeds. The peers then know only their own state.
const SHORT_ROLLBACK: Range<Duration> = Duration::from_millis(50)..Duration::from_millis(900);

/// Plans a disk rollback. It occurs within the window, or after it if the rollback is longer than
/// the window.
pub fn plan_disk_rollback(seed: u64, window: Duration, nodes: &[u64]) -> Option<PlannedFault> {
    let mut rng = SmallRng::seed_from_u64(derive_seed(seed, 0xbac4));
    let latest = (window / 2).checked_sub(LONG_ROLLBACK.start)?;
    let by = if rng.random_bool(0.5) { SHORT_ROLLBACK } else { LONG_ROLLBACK };
    let duration = rng.random_range(by);
    let start = rng.random_range(Duration::ZERO..latest).min(window.saturating_sub(duration));
    let node = nodes[rng.random_range(0..nodes.len())];
    Some(PlannedFault { start, duration, fault: Fault::DiskRollback { node } })
}

/// Counts the faults in a plan by name.
pub fn count_by_name(plan: &[PlannedFault]) -> BTreeMap<&'static str, usize> {
    let mut counts = BTreeMap::new();
    for planned in plan {
        *counts.entry(planned.fault.name()).or_default() += 1;
    }
    counts
}

/// A cluster into which faults can be injected. Node `n` runs on [`Host::Node`]`(n)`.
pub trait FaultTarget: Send + Sync + 'static {
    /// Restarts a stopped node with its existing disk and log.
    fn start(&self, node: u64) -> impl Future<Output = ()> + Send;
    /// Requests a leadership transfer to a node. The transfer may fail.
    fn transfer_leader(&self, to: u64) -> impl Future<Output = ()> + Send;
    /// Requests a snapshot and log purge on a node. The request may fail.
    fn snapshot(&self, node: u64) -> impl Future<Output = ()> + Send;
    fn log(&self, node: u64) -> SimLog;
    /// Returns a node's disk, if it has one.
    fn disk(&self, node: u64) -> Option<SimDisk>;
}

/// Sets the fsync duration of the nodes' logs and disks.
pub fn set_fsync<S: FaultTarget>(target: &S, nodes: &[u64], duration: Range<Duration>) {
    for node in nodes {
        target.log(*node).set_fsync(duration.clone());
        if let Some(disk) = target.disk(*node) {
            disk.set_fsync(duration.clone());
        }
    }
}

/// Injects the faults of `plan`, and returns the fault counts by name once the last fault has
/// ended.
///
/// A fault is skipped if it would crash a node that is already down or about to be. A power cut
/// just leaves out such nodes.
pub async fn inject<S: FaultTarget>(
    world: &World,
    network: &Network,
    nodes: &[u64],
    target: &Arc<S>,
    plan: Vec<PlannedFault>,
) -> BTreeMap<&'static str, usize> {
    let injector = Arc::new(Injector {
        world: world.clone(),
        network: network.clone(),
        nodes: nodes.to_vec(),
        target: target.clone(),
        down: Mutex::new(BTreeSet::new()),
        active: Mutex::default(),
        counts: Mutex::new(BTreeMap::new()),
    });
    let faults = plan.into_iter().map(|planned| {
        let injector = injector.clone();
        world.spawn_on(Host::Outside, async move { injector.inject(planned).await })
    });
    let ended = join_all(faults.collect::<Vec<_>>()).await;
    // These tasks run on a host that never crashes, and a panic fails the run anyway.
    drop(ended);
    lock(&injector.counts).clone()
}

struct Injector<S> {
    world: World,
    network: Network,
    nodes: Vec<u64>,
    target: Arc<S>,
    /// Nodes taken down by an active fault.
    down: Mutex<BTreeSet<u64>>,
    active: Mutex<ActiveFaults>,
    counts: Mutex<BTreeMap<&'static str, usize>>,
}

/// Tracks the faults in progress, so that none overlaps a disk rollback.
#[derive(Default)]
struct ActiveFaults {
    faults: usize,
    /// Whether a disk rollback is in progress, which blocks new faults.
    is_rolling_back: bool,
}

impl<S: FaultTarget> Injector<S> {
    async fn inject(&self, planned: PlannedFault) {
        let PlannedFault { start, duration, fault } = planned;
        self.world.sleep(start).await;
        if let Fault::DiskRollback { node } = fault {
            return self.roll_back_disk(node, duration).await;
        }
        if lock(&self.active).is_rolling_back {
            self.world.record_event(format_args!("left out: {fault:?}"));
            return;
        }
        lock(&self.active).faults += 1;
        self.inject_one(fault, duration).await;
        lock(&self.active).faults -= 1;
    }

    /// Copies a node's disk, and rolls the disk back to that copy after `duration`.
    async fn roll_back_disk(&self, node: u64, duration: Duration) {
        let Self { world, target, .. } = self;
        let (log, disk) = (target.log(node), target.disk(node));
        let copy = || (log.durable_copy(), disk.as_ref().map(SimDisk::durable_copy));
        let mut copies = copy();
        let is_short = duration < LONG_ROLLBACK.start;
        if !is_short {
            world.sleep(duration).await;
        }
        lock(&self.active).is_rolling_back = true;
        while lock(&self.active).faults > 0 {
            world.sleep(DURATION_MIN).await;
        }
        // Nodes contact each other every second.
        world.sleep(RECONNECT_DELAY).await;
        if is_short {
            copies = copy();
            world.sleep(duration).await;
        }
        world.record_event(format_args!("the disk of node {node} goes back by {duration:?}"));
        world.crash(Host::Node(node));
        let (last_durable, _) = log.durable_state();
        log.roll_back(copies.0);
        if let Some((disk, copy)) = disk.zip(copies.1) {
            disk.roll_back(copy);
        }
        target.start(node).await;
        while log.durable_state().0 < last_durable {
            world.sleep(DURATION_MIN).await;
        }
        *lock(&self.counts).entry("disk_back").or_default() += 1;
        lock(&self.active).is_rolling_back = false;
    }

    async fn inject_one(&self, mut fault: Fault, duration: Duration) {
        let ends = {
            let mut down = lock(&self.down);
            // A power cut hits only the remaining nodes.
            if let Fault::PowerCut { nodes, .. } = &mut fault
                && nodes.iter().any(|node| !down.contains(node))
            {
                nodes.retain(|node| !down.contains(node));
            }
            let ends = fault.stopped_nodes();
            if ends.iter().any(|node| down.contains(node)) {
                self.world.record_event(format_args!("left out: {fault:?}"));
                return;
            }
            down.extend(&ends);
            ends
        };
        self.world.record_event(format_args!("{fault:?} for {duration:?}"));
        *lock(&self.counts).entry(fault.name()).or_default() += 1;
        self.apply_fault(&fault, duration).await;
        for node in ends {
            self.target.start(node).await;
            lock(&self.down).remove(&node);
        }
    }

    async fn apply_fault(&self, fault: &Fault, duration: Duration) {
        let Self { world, network, target, .. } = self;
        match fault {
            Fault::Crash { node } => {
                world.crash(Host::Node(*node));
                world.sleep(duration).await;
            }
            Fault::CrashAtAppend { node, nth } => {
                self.crash_at_append(&[*node], *nth, duration).await;
            }
            Fault::Kill { node } => {
                world.kill(Host::Node(*node));
                world.sleep(duration).await;
            }
            Fault::PowerCut { nodes, at_append: Some(CrashPoint { nth, fsync }) } => {
                for node in nodes {
                    target.log(*node).set_fsync(*fsync..*fsync * 2);
                }
                self.crash_at_append(nodes, *nth, duration).await;
                for node in nodes {
                    target.log(*node).set_fsync(FSYNC);
                }
            }
            Fault::PowerCut { nodes, at_append: None } => {
                self.power_cut(nodes);
                world.sleep(duration).await;
            }
            Fault::Pause { node } => {
                world.pause(Host::Node(*node));
                world.sleep(duration).await;
                world.resume(Host::Node(*node));
            }
            Fault::Partition { nodes } => {
                let others = self.other_hosts(nodes);
                let nodes: Vec<_> = nodes.iter().map(|node| Host::Node(*node)).collect();
                network.partition(&[&nodes, &others]);
                world.sleep(duration).await;
                network.heal_partition(&[&nodes, &others]);
            }
            Fault::OneWayCut { from, to } => {
                self.cut(&[(Host::Node(*from), Host::Node(*to))], duration).await;
            }
            Fault::DropInbound { node } => {
                let others = self.other_hosts(&[*node]);
                let links: Vec<_> = others.into_iter().map(|o| (o, Host::Node(*node))).collect();
                self.cut(&links, duration).await;
            }
            Fault::DropOutbound { node } => {
                let others = self.other_hosts(&[*node]);
                let links: Vec<_> = others.into_iter().map(|o| (Host::Node(*node), o)).collect();
                self.cut(&links, duration).await;
            }
            Fault::SlowLink { from, to, delay } => {
                let (from, to) = (Host::Node(*from), Host::Node(*to));
                network.set_link(
                    from,
                    to,
                    Link { delay: *delay, jitter: *delay / 2, ..Link::default() },
                );
                world.sleep(duration).await;
                network.reset_link(from, to);
            }
            Fault::NarrowLink { node, bytes_per_second } => {
                let rate = Rate { bytes_per_second: *bytes_per_second, queue: ROUTER_QUEUE };
                let (node, others) = (Host::Node(*node), self.other_hosts(&[*node]));
                for other in &others {
                    let link = Link { rate: Some(rate), ..Link::default() };
                    network.set_link(node, *other, link);
                    network.set_link(*other, node, link);
                }
                world.sleep(duration).await;
                for other in &others {
                    network.reset_link(node, *other);
                    network.reset_link(*other, node);
                }
            }
            Fault::Loss { one_in } => {
                let loss = 1.0 / f64::from(*one_in);
                network.set_default_link(Link { loss, ..Link::default() });
                world.sleep(duration).await;
                network.set_default_link(Link::default());
            }
            Fault::Drift { node, ppm } => {
                world.set_drift_ppm(Host::Node(*node), *ppm);
                world.sleep(duration).await;
                world.set_drift_ppm(Host::Node(*node), 0);
            }
            Fault::WallJump { node, by_ms } => {
                world.jump_wall_ms(Host::Node(*node), *by_ms);
                world.sleep(duration).await;
                world.jump_wall_ms(Host::Node(*node), -*by_ms);
            }
            Fault::SlowFsync { node, duration: takes } => {
                set_fsync(&**target, &[*node], *takes..*takes * 2);
                world.sleep(duration).await;
                set_fsync(&**target, &[*node], FSYNC);
            }
            Fault::SlowDisks => {
                set_fsync(&**target, &self.nodes, SLOW_DISK_FSYNC);
                world.sleep(duration).await;
                set_fsync(&**target, &self.nodes, FSYNC);
            }
            Fault::TransferLeader { to } => target.transfer_leader(*to).await,
            Fault::Snapshot { node } => target.snapshot(*node).await,
            Fault::DiskRollback { node } => self.roll_back_disk(*node, duration).await,
        }
    }

    fn other_hosts(&self, nodes: &[u64]) -> Vec<Host> {
        let others = self.nodes.iter().filter(|node| !nodes.contains(node));
        others.map(|node| Host::Node(*node)).collect()
    }

    async fn cut(&self, links: &[(Host, Host)], duration: Duration) {
        for (from, to) in links {
            self.network.cut(*from, *to);
        }
        self.world.sleep(duration).await;
        for (from, to) in links {
            self.network.heal(*from, *to);
        }
    }

    fn power_cut(&self, nodes: &[u64]) {
        let hosts: Vec<_> = nodes.iter().map(|node| Host::Node(*node)).collect();
        self.world.power_cut(&hosts);
    }

    /// Crashes all of `nodes` at once, at the `nth` log append of the first node in the list.
    async fn crash_at_append(&self, nodes: &[u64], nth: u64, duration: Duration) {
        let Some((first, others)) = nodes.split_first() else { return };
        let start = self.world.now();
        let lifetime = self.world.lifetime(Host::Node(*first));
        self.target.log(*first).crash_at_append(nth);
        let ended = NodeRuntime::timeout(duration, self.world.wait_for_end(lifetime)).await;
        if ended.is_err() {
            self.world.crash(lifetime.host);
        }
        self.power_cut(others);
        let left = duration.saturating_sub(self.world.now() - start);
        self.world.sleep(left).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::sim::run;

    const WINDOW: Duration = Duration::from_secs(60);

    /// Stub nodes that consist only of their logs.
    struct StubNodes {
        world: World,
        logs: BTreeMap<u64, SimLog>,
        /// The stub nodes that are currently down.
        down: Arc<Mutex<BTreeSet<Host>>>,
    }

    impl StubNodes {
        /// Time for a node to catch up after a disk rollback.
        const CATCH_UP_TIME: Duration = Duration::from_secs(9);

        fn new(world: &World, nodes: &[u64]) -> Self {
            let down: Arc<Mutex<BTreeSet<Host>>> = Arc::default();
            let ended = down.clone();
            world.on_crash(move |host, _| {
                lock(&ended).insert(host);
            });
            let log = |node: &u64| (*node, SimLog::new(world, Host::Node(*node)));
            Self { world: world.clone(), logs: nodes.iter().map(log).collect(), down }
        }
    }

    impl FaultTarget for StubNodes {
        async fn start(&self, node: u64) {
            let events = self.world.take_events();
            if events.iter().any(|event| event.contains("goes back")) {
                assert_eq!(
                    *lock(&self.down),
                    BTreeSet::from([Host::Node(node)]),
                    "a disk rollback must affect only one node"
                );
                assert!(self.logs.keys().all(|node| !self.world.is_paused(Host::Node(*node))));
                self.world.sleep(Self::CATCH_UP_TIME).await;
                let meanwhile = self.world.take_events();
                let is_left_out = |event: &String| event.contains("left out");
                assert!(meanwhile.iter().all(is_left_out), "{meanwhile:#?}");
            }
            lock(&self.down).remove(&Host::Node(node));
        }

        async fn transfer_leader(&self, _: u64) {}

        async fn snapshot(&self, _: u64) {}

        fn log(&self, node: u64) -> SimLog {
            self.logs[&node].clone()
        }

        fn disk(&self, _: u64) -> Option<SimDisk> {
            None
        }
    }

    #[test]
    fn faults_pause_until_rolled_back_node_catches_up() {
        for seed in 0..100 {
            let nodes: &[u64] = if seed % 4 == 3 { &[1, 2, 3, 4, 5] } else { &[1, 2, 3] };
            let done = run(seed, move |world| async move {
                world.retain_events();
                let (network, logs) =
                    (Network::new(&world), Arc::new(StubNodes::new(&world, nodes)));
                let mut faults = plan(seed, WINDOW, nodes);
                faults.extend(plan_disk_rollback(seed, WINDOW, nodes));
                inject(&world, &network, nodes, &logs, faults).await
            });
            assert_eq!(done.get("disk_back"), Some(&1), "seed {seed}: {done:?}");
        }
    }

    #[test]
    fn every_fault_ends_within_the_window() {
        for seed in 0..200 {
            let plan = plan(seed, WINDOW, &[1, 2, 3]);
            assert!(plan.len() > 15);
            assert!(plan.is_sorted_by_key(|planned| planned.start));
            assert!(plan.iter().all(|planned| planned.start + planned.duration <= WINDOW));
        }
    }

    #[test]
    fn plan_is_determined_by_seed() {
        let nodes = [1, 2, 3, 4, 5];
        assert_eq!(plan(7, WINDOW, &nodes), plan(7, WINDOW, &nodes));
        assert_ne!(plan(7, WINDOW, &nodes), plan(8, WINDOW, &nodes));
    }

    #[test]
    fn twenty_seeds_cover_every_fault() {
        let plans: Vec<_> = (0..20).flat_map(|seed| plan(seed, WINDOW, &[1, 2, 3])).collect();
        let counts = count_by_name(&plans);
        assert!(Fault::NAMES.iter().all(|name| counts.get(name).is_some_and(|n| *n > 5)));
    }

    #[test]
    fn disk_rollbacks_range_from_subsecond_to_one_minute() {
        let plans = (0..200).filter_map(|seed| plan_disk_rollback(seed, WINDOW, &[1, 2, 3]));
        let by: Vec<_> = plans.map(|planned| planned.duration).collect();
        assert_eq!(by.len(), 200);
        assert!(by.iter().filter(|by| **by < Duration::from_secs(1)).count() > 50);
        assert!(by.iter().filter(|by| **by > Duration::from_secs(50)).count() > 5);
    }

    #[test]
    fn partitions_have_two_sides_and_power_cuts_hit_quorum() {
        for planned in (0..50).flat_map(|seed| plan(seed, WINDOW, &[1, 2, 3, 4, 5])) {
            match planned.fault {
                Fault::Partition { nodes } => assert!((1..5).contains(&nodes.len())),
                Fault::PowerCut { nodes, .. } => assert!((3..=5).contains(&nodes.len())),
                Fault::OneWayCut { from, to } => assert_ne!(from, to),
                _ => {}
            }
        }
    }
}
