//! Island scenarios with complete nodes, including Raft, files and connections, in virtual time.
//!
//! ```text
//!  0 s   five nodes bootstrap a cluster, which is then configured
//!        one site and its connector are partitioned once or twice, and its nodes lose power or are killed;
//!        or only the link between the leader's site and another site fails; or a site is partitioned briefly;
//!        or several links fail at once, with short outages and drains
//!        all faults heal, all callers are served, and every island is fully merged
//! ```

mod gateway;
mod mixed;
mod seen;

use std::cell::Cell;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acd::command::{Request, Submission};
use acd::ids::{PrincipalId, RequestId};
use acd::time::{LogTime, Millis};
use futures::future::join_all;
use node::config::Profile;
use node::replica::Observer;
use openraft_rt::AsyncRuntime;

use self::gateway::Gateway;
use self::seen::{IslandObserver, Observations};
use super::super::simulation::wait_until;
use super::scenario::{Scenario, Topology};
use super::setup;
use super::{SeedOutcome, SeedRun};
use crate::cluster::{ADMIN, Cluster};
use crate::history;
use crate::mutation::Mutation;
use crate::sim::clock::START_MS;
use crate::sim::faults::FaultTarget;
use crate::sim::{Host, Network, NodeRuntime, World, lock, run};
use crate::transport::SimTransport;
use crate::workload::SplitMix64;

/// Time limit for bootstrapping the simulated cluster.
const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(20);
/// Timeout for a submitted command.
const SUBMIT_TIMEOUT: Duration = Duration::from_secs(2);
/// Time limit for a partitioned site to enter island mode despite node crashes.
const ISLAND_START_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit at the end of a run for the remaining calls and island merges to finish.
const FINISH_TIMEOUT: Duration = Duration::from_secs(90);

/// Runs the island simulation for `seed` on complete nodes rather than models, optionally with an
/// injected bug.
pub fn run_full_nodes(seed: u64, mutation: Option<Mutation>) -> SeedOutcome {
    let seen = Arc::new(Mutex::new(Observations::default()));
    let shared = seen.clone();
    let test = move |world: World| simulate(world, seed, mutation, shared);
    // Safe after a panic, since the observations are only read.
    let result = catch_unwind(AssertUnwindSafe(|| run(seed, test)));
    let ((faults, acknowledged), panic) = match result {
        Ok(result) => (result, None),
        Err(payload) => (Default::default(), Some(payload)),
    };
    let Observations { sides, liveness, cluster: final_state, .. } =
        std::mem::take(&mut *lock(&seen));
    SeedRun { sides, liveness, final_state, faults, acknowledged, panic }.evaluate(seed)
}

/// Runs the island simulation on complete nodes. Returns the fault counts by name and the number of
/// acknowledged commands.
async fn simulate(
    world: World,
    seed: u64,
    mutation: Option<Mutation>,
    observations: Arc<Mutex<Observations>>,
) -> (BTreeMap<String, u64>, usize) {
    let network = Network::new(&world);
    let observers = {
        let observations = observations.clone();
        Arc::new(move |node: u64| {
            Arc::new(IslandObserver::new(observations.clone(), mutation, node)) as Arc<dyn Observer>
        })
    };
    let topology = Topology::of(seed);
    let mut cluster = Cluster::found(&world, &network, topology.nodes, Profile::Metro, observers);
    cluster.enable_islands();
    let cluster = Arc::new(cluster);
    for node in cluster.nodes() {
        cluster.start_node(node).await;
    }
    wait_until(&world, BOOTSTRAP_TIMEOUT, || {
        let members = |node| cluster.read(node, |centre| centre.nodes().count());
        cluster.nodes().into_iter().all(|node| members(node) == Some(topology.nodes.len()))
    })
    .await;

    let transport = SimTransport::new(&world, &network, &cluster);
    let (has_load, is_over) = (Cell::new(true), Cell::new(false));
    let run =
        IslandRun { topology, world, network, cluster, transport, observations, has_load, is_over };
    run.configure(SplitMix64::new(seed, ADMIN)).await;
    let gateways =
        topology.sites.iter().map(|site| Gateway::new(&run, seed, setup::site(site)).run());
    let (faults, acknowledged) = futures::join!(run.inject_faults(seed), join_all(gateways));
    (faults, acknowledged.into_iter().sum())
}

/// State shared by the tasks of an island simulation run.
struct IslandRun {
    topology: Topology,
    world: World,
    network: Network,
    cluster: Arc<Cluster>,
    transport: SimTransport,
    observations: Arc<Mutex<Observations>>,
    /// Whether customers are still calling.
    has_load: Cell<bool>,
    is_over: Cell<bool>,
}

impl IslandRun {
    /// Returns the virtual time in milliseconds.
    fn now(&self) -> u64 {
        self.world.now().as_millis() as u64
    }

    /// Returns the approximate log time.
    fn log_time(&self) -> LogTime {
        LogTime(START_MS).plus(Millis(self.now()))
    }

    async fn configure(&self, mut rng: SplitMix64) {
        let admin = PrincipalId::new(ADMIN).expect("a valid principal");
        for command in setup::configuration(self.topology) {
            let (id, issued_at) = (RequestId(rng.next().into()), self.log_time());
            let request = Some(Request { id, issued_at, elevation: None });
            let submission = Submission { request, ..Submission::new(admin.clone(), command) };
            let answers = self.transport.submit_all(1, None, &[submission], SUBMIT_TIMEOUT).await;
            let is_done = matches!(answers[..], [history::Outcome::Committed { .. }]);
            assert!(is_done, "without faults the centre can be configured: {answers:?}");
        }
    }

    /// Injects the seed's faults, heals them, and ends the run. Returns the fault counts by name.
    async fn inject_faults(&self, seed: u64) -> BTreeMap<String, u64> {
        let scenario = Scenario::of(seed);
        let (cuts, falls) = match scenario {
            Scenario::Islands => self.force_islands(seed).await,
            Scenario::PartialPartition | Scenario::ShortOutages => {
                self.partition_without_island(scenario, &mut SplitMix64::new(seed, "lines")).await;
                (1, 0)
            }
            Scenario::MixedFaults => (self.inject_mixed_faults(seed).await, 0),
        };
        self.has_load.set(false);
        wait_until(&self.world, FINISH_TIMEOUT, || lock(&self.observations).is_quiescent()).await;
        self.is_over.set(true);
        let islands = lock(&self.observations).islands.len() as u64;
        let counts = [(scenario.fault_name(), cuts), ("node_falls", falls), ("island", islands)];
        counts.map(|(name, times)| (name.to_owned(), times)).into()
    }

    /// Partitions one site from the leader's site for a long time, or from all sites briefly.
    async fn partition_without_island(&self, scenario: Scenario, rng: &mut SplitMix64) {
        sleep_random(rng, 3_000, 5_000).await;
        let leader =
            self.topology.nodes[self.cluster.leader().expect("no fault so far") as usize - 1];
        let others: Vec<_> =
            self.topology.sites.iter().copied().filter(|site| *site != leader).collect();
        let site = *rng.pick(&others).expect("there are three sites");
        let inside = self.hosts(|at| at == site);
        if scenario == Scenario::PartialPartition {
            let outside = self.hosts(|at| at == leader);
            self.partition([&inside, &outside], sleep_random(rng, 18_000, 22_000)).await;
        } else {
            let outside = self.hosts(|at| at != site);
            self.partition([&inside, &outside], sleep_random(rng, 4_000, 9_000)).await;
        }
        sleep_random(rng, 3_000, 6_000).await;
    }

    /// Returns the node and connector hosts of the sites for which `is_included` returns `true`.
    fn hosts(&self, is_included: impl Fn(&str) -> bool) -> Vec<Host> {
        let nodes = (1..).map(Host::Node).zip(self.topology.nodes.iter().copied());
        let connector = |site_name| {
            (self.transport.host(&setup::connector_principal(&setup::site(site_name))), site_name)
        };
        let all = nodes.chain(self.topology.sites.iter().copied().map(connector));
        all.filter(|(_, site)| is_included(site)).map(|(host, _)| host).collect()
    }

    /// Partitions two groups of hosts until `until` completes.
    async fn partition(&self, groups: [&[Host]; 2], until: impl Future<Output = ()>) {
        self.network.partition(&groups);
        self.record_change();
        until.await;
        self.network.heal_partition(&groups);
        self.record_change();
    }

    fn record_change(&self) {
        lock(&self.observations).liveness.record_change(self.now());
    }

    /// Partitions one site once or twice while its nodes crash. Returns the numbers of partitions
    /// and crashes.
    async fn force_islands(&self, seed: u64) -> (u64, u64) {
        let mut rng = SplitMix64::new(seed, "lines");
        let index = rng.below(self.topology.sites.len() as u64) as usize;
        let site = self.topology.sites[index];
        let nodes: Vec<u64> = self.topology.nodes_at(index).map(|node| node.0).collect();
        // Most seeds have a single partition, since a second one doubles the run time.
        let (cuts, is_cut) = (1 + u64::from(rng.percent(30)), Cell::new(true));
        let cutting = async {
            sleep_random(&mut rng, 6_000, 9_000).await;
            for _ in 0..cuts {
                self.isolate_site(site, &mut rng).await;
                sleep_random(&mut rng, 300, 9_000).await;
            }
            is_cut.set(false);
        };
        let ((), falls) = futures::join!(cutting, self.crash_nodes(&nodes, seed, &is_cut));
        (cuts, falls)
    }

    /// Partitions a site until it has run as an island for a while.
    async fn isolate_site(&self, site: &str, rng: &mut SplitMix64) {
        let (inside, outside) = (self.hosts(|at| at == site), self.hosts(|at| at != site));
        let has_served = async {
            wait_until(&self.world, ISLAND_START_TIMEOUT, || lock(&self.observations).has_island())
                .await;
            sleep_random(rng, 3_000, 12_000).await;
        };
        self.partition([&inside, &outside], has_served).await;
    }

    /// Crashes and restarts random `nodes` while `is_partitioned` is set. Returns the number of
    /// crashes.
    async fn crash_nodes(&self, nodes: &[u64], seed: u64, is_partitioned: &Cell<bool>) -> u64 {
        let (mut rng, mut falls) = (SplitMix64::new(seed, "falls"), 0);
        loop {
            sleep_random(&mut rng, 4_000, 16_000).await;
            let Some(node) = rng.pick(nodes).copied().filter(|_| is_partitioned.get()) else {
                return falls;
            };
            let host = Host::Node(node);
            if rng.percent(50) {
                self.world.crash(host);
            } else {
                self.world.kill(host);
            }
            self.record_change();
            sleep_random(&mut rng, 500, 4_000).await;
            self.cluster.start(node).await;
            self.record_change();
            falls += 1;
        }
    }
}

/// Sleeps for a random time between `min_ms` and `max_ms` milliseconds.
async fn sleep_random(rng: &mut SplitMix64, min_ms: u64, max_ms: u64) {
    NodeRuntime::sleep(Duration::from_millis(rng.between(min_ms, max_ms))).await;
}
