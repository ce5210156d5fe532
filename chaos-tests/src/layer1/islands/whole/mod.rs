//! Island scenarios with complete nodes, including Raft, files and connections, in virtual time.
//!
//! ```text
//!  0 s   five nodes at three sites bootstrap a cluster, which is then configured
//!        one site and its connector are partitioned once or twice, and its nodes lose power or are killed;
//!        or only the link between the leader's site and another site fails; or a site is partitioned briefly
//!        all faults heal, all callers are served, and every island is fully merged
//! ```

mod gateway;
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
use self::seen::{Seen, Watcher};
use super::super::simulation::wait_until;
use super::plan::Scenario;
use super::setup::{self, CITIES, NODES};
use super::{Outcome, Ran};
use crate::cluster::{ADMIN, Cluster};
use crate::history;
use crate::mutation::Mutation;
use crate::sim::clock::START_MS;
use crate::sim::faults::Subject;
use crate::sim::{Host, Network, NodeRuntime, World, lock, run};
use crate::transport::SimTransport;
use crate::workload::Dice;

/// Time limit for bootstrap.
const FOUNDED_WITHIN: Duration = Duration::from_secs(20);
/// Timeout for a submitted command.
const ANSWERED_WITHIN: Duration = Duration::from_secs(2);
/// Time limit for a partitioned site to enter island mode despite node crashes.
const SERVES_WITHIN: Duration = Duration::from_secs(60);
/// Time allowed for the last calls and pending merges.
const FINISHED_WITHIN: Duration = Duration::from_secs(90);

/// Runs a seed with complete nodes, optionally with an injected bug.
pub fn run_whole(seed: u64, mutation: Option<Mutation>) -> Outcome {
    let seen = Arc::new(Mutex::new(Seen::default()));
    let shared = seen.clone();
    let test = move |world: World| simulate(world, seed, mutation, shared);
    // Safe after a panic, since the observations are only read.
    let ran = catch_unwind(AssertUnwindSafe(|| run(seed, test)));
    let ((faults, acknowledged), stopped) = match ran {
        Ok(ran) => (ran, None),
        Err(payload) => (Default::default(), Some(payload)),
    };
    let Seen { sides, liveness, cluster: end, .. } = std::mem::take(&mut *lock(&seen));
    Ran { sides, liveness, end, faults, acknowledged, stopped }.judge(seed)
}

/// Runs the simulation. Returns the fault counts by name and the number of acknowledged commands.
async fn simulate(
    world: World,
    seed: u64,
    mutation: Option<Mutation>,
    seen: Arc<Mutex<Seen>>,
) -> (BTreeMap<String, u64>, usize) {
    let network = Network::new(&world);
    let observers = {
        let seen = seen.clone();
        Arc::new(move |node: u64| {
            Arc::new(Watcher::new(seen.clone(), mutation, node)) as Arc<dyn Observer>
        })
    };
    let mut cluster = Cluster::found(&world, &network, &NODES, Profile::Metro, observers);
    cluster.keep_islands();
    let cluster = Arc::new(cluster);
    for node in cluster.nodes() {
        cluster.start_node(node).await;
    }
    wait_until(&world, FOUNDED_WITHIN, || {
        let members = |node| cluster.read(node, |centre| centre.nodes().count());
        cluster.nodes().into_iter().all(|node| members(node) == Some(NODES.len()))
    })
    .await;

    let transport = SimTransport::new(&world, &network, &cluster);
    let (is_busy, is_over) = (Cell::new(true), Cell::new(false));
    let run = Run { world, network, cluster, transport, seen, is_busy, is_over };
    run.configure(Scenario::of(seed), Dice::new(seed, ADMIN)).await;
    let gateways = CITIES.map(|city| Gateway::new(&run, seed, setup::site(city)).work());
    let (faults, acknowledged) = futures::join!(run.trouble(seed), join_all(gateways));
    (faults, acknowledged.into_iter().sum())
}

/// State shared by the tasks of a run.
struct Run {
    world: World,
    network: Network,
    cluster: Arc<Cluster>,
    transport: SimTransport,
    seen: Arc<Mutex<Seen>>,
    /// Whether customers are still calling.
    is_busy: Cell<bool>,
    is_over: Cell<bool>,
}

impl Run {
    /// Returns the virtual time in milliseconds.
    fn now(&self) -> u64 {
        self.world.now().as_millis() as u64
    }

    /// Returns the approximate log time.
    fn log_time(&self) -> LogTime {
        LogTime(START_MS).plus(Millis(self.now()))
    }

    async fn configure(&self, scenario: Scenario, mut dice: Dice) {
        let admin = PrincipalId::new(ADMIN).expect("a valid principal");
        for command in setup::configuration(scenario) {
            let (id, issued_at) = (RequestId(dice.next().into()), self.log_time());
            let request = Some(Request { id, issued_at, elevation: None });
            let submission = Submission { request, ..Submission::new(admin.clone(), command) };
            let answers = self.transport.submit_all(1, None, &[submission], ANSWERED_WITHIN).await;
            let is_done = matches!(answers[..], [history::Outcome::Committed { .. }]);
            assert!(is_done, "without faults the centre can be configured: {answers:?}");
        }
    }

    /// Injects the seed's faults, heals them, and ends the run. Returns the fault counts by name.
    async fn trouble(&self, seed: u64) -> BTreeMap<String, u64> {
        let scenario = Scenario::of(seed);
        let (cuts, falls) = match scenario {
            Scenario::Islands => self.force_islands(seed).await,
            Scenario::PartialPartition | Scenario::ShortOutages => {
                self.cut_without_island(scenario, &mut Dice::new(seed, "lines")).await;
                (1, 0)
            }
        };
        self.is_busy.set(false);
        wait_until(&self.world, FINISHED_WITHIN, || lock(&self.seen).is_quiet()).await;
        self.is_over.set(true);
        let islands = lock(&self.seen).islands.len() as u64;
        let counts = [(scenario.fault(), cuts), ("node_falls", falls), ("island", islands)];
        counts.map(|(name, times)| (name.to_owned(), times)).into()
    }

    /// Partitions one site from the leader's site for a long time, or from all sites briefly.
    async fn cut_without_island(&self, scenario: Scenario, dice: &mut Dice) {
        pause(dice, 3_000, 5_000).await;
        let leader = NODES[self.cluster.leader().expect("no fault so far") as usize - 1];
        let others: Vec<_> = CITIES.into_iter().filter(|site| *site != leader).collect();
        let site = *dice.pick(&others).expect("there are three sites");
        let inside = self.hosts(|at| at == site);
        if scenario == Scenario::PartialPartition {
            let outside = self.hosts(|at| at == leader);
            self.partition([&inside, &outside], pause(dice, 18_000, 22_000)).await;
        } else {
            let outside = self.hosts(|at| at != site);
            self.partition([&inside, &outside], pause(dice, 4_000, 9_000)).await;
        }
        pause(dice, 3_000, 6_000).await;
    }

    /// Returns the node and connector hosts of the matching sites.
    fn hosts(&self, is_included: impl Fn(&str) -> bool) -> Vec<Host> {
        let nodes = (1..).map(Host::Node).zip(NODES);
        let connector = |city| (self.transport.host(&setup::connector(&setup::site(city))), city);
        let all = nodes.chain(CITIES.map(connector));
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
        lock(&self.seen).liveness.record_change(self.now());
    }

    /// Partitions one site once or twice while its nodes crash. Returns the numbers of partitions
    /// and crashes.
    async fn force_islands(&self, seed: u64) -> (u64, u64) {
        let mut dice = Dice::new(seed, "lines");
        let city = CITIES[dice.below(CITIES.len() as u64) as usize];
        let nodes: Vec<u64> =
            (1..).zip(NODES).filter(|(_, at)| *at == city).map(|(node, _)| node).collect();
        // Most seeds have a single partition, since a second one doubles the run time.
        let (cuts, is_cut) = (1 + u64::from(dice.percent(30)), Cell::new(true));
        let cutting = async {
            pause(&mut dice, 6_000, 9_000).await;
            for _ in 0..cuts {
                self.cut_off(city, &mut dice).await;
                pause(&mut dice, 300, 9_000).await;
            }
            is_cut.set(false);
        };
        let ((), falls) = futures::join!(cutting, self.fall(&nodes, seed, &is_cut));
        (cuts, falls)
    }

    /// Partitions a site until it has run as an island for a while.
    async fn cut_off(&self, city: &str, dice: &mut Dice) {
        let (inside, outside) = (self.hosts(|at| at == city), self.hosts(|at| at != city));
        let has_served = async {
            wait_until(&self.world, SERVES_WITHIN, || lock(&self.seen).has_island()).await;
            pause(dice, 3_000, 12_000).await;
        };
        self.partition([&inside, &outside], has_served).await;
    }

    /// Crashes and restarts random `nodes` while `is_cut` is set. Returns the number of crashes.
    async fn fall(&self, nodes: &[u64], seed: u64, is_cut: &Cell<bool>) -> u64 {
        let (mut dice, mut falls) = (Dice::new(seed, "falls"), 0);
        loop {
            pause(&mut dice, 4_000, 16_000).await;
            let Some(node) = dice.pick(nodes).copied().filter(|_| is_cut.get()) else {
                return falls;
            };
            let host = Host::Node(node);
            if dice.percent(50) {
                self.world.crash(host);
            } else {
                self.world.kill(host);
            }
            self.record_change();
            pause(&mut dice, 500, 4_000).await;
            self.cluster.start(node).await;
            self.record_change();
            falls += 1;
        }
    }
}

/// Sleeps for a random time between `least` and `most` milliseconds.
async fn pause(dice: &mut Dice, least: u64, most: u64) {
    NodeRuntime::sleep(Duration::from_millis(dice.between(least, most))).await;
}
