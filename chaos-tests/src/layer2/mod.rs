//! Layer 2: real processes at three sites behind a proxy, with a busy contact centre and machine
//! and network faults.
//!
//! ```text
//!  0 s   five daemons bootstrap a cluster (two in kyiv, two in lviv, one in dnipro), which is then configured
//!        all clients start; faults are injected and healed one at a time
//!        all faults heal; all contacts are served; the nodes must agree
//!        the nodes are inspected and stopped, and their logs and records are read
//! ```
//!
//! The workload and checks are those of layer 1. The history is collected externally, from client
//! replies, a watch on each node, the hashes that nodes report, and the disks of the stopped nodes.
//! A seed determines the fault plan but not the exact execution, which also depends on the machine.

mod artefacts;
mod assemble;
mod clock;
mod cluster;
mod daemon;
mod disk;
pub mod failover;
mod faults;
mod flush_records;
mod inject;
mod net;
mod observe;
pub mod throughput;
mod transport;

use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use acd::ids::{NodeId, SiteId};
use acd::time::LogTime;
use node::config::Profile;
use node::environment::{SystemClock, WallClock};
use openraft_rt_tokio::TokioRuntime;
use tokio::time::{Instant, sleep};

use self::cluster::Cluster;
use self::inject::{InjectedFaults, Injector};
use self::net::{Net, SITES, nodes, site_of};
use self::transport::ProcessTransport;
use crate::checks::{Bounds, check_all};
use crate::history::{FinalNode, History, Recorder};
use crate::layer1::SeedOutcome;
use crate::report::Report;
use crate::workload::{Plan, Workload};

pub use self::daemon::daemon_path;
pub use self::faults::Fault;

/// Time limit for five nodes to bootstrap on a busy machine.
const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(60);
/// Time limit from the healing of all faults until all contacts are served and the nodes agree.
///
/// Nine agents handle at most four contacts per second, and the backlog is larger than in the
/// simulation, whose faults are shorter.
const DRAIN_BOUND: Duration = Duration::from_secs(90);
/// How long the run waits for the queues to drain. Together with [`CONVERGE_TIMEOUT`] this exceeds
/// `DRAIN_BOUND`, so that an overrun is visible.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(90);
/// Time limit for the nodes to converge on the same state after the queues have drained.
const CONVERGE_TIMEOUT: Duration = Duration::from_secs(20);
/// Time limit for detached tasks to finish when the async runtime shuts down.
const SHUTDOWN_TIMEOUT: Duration = Duration::from_secs(5);
const POLL_INTERVAL: Duration = Duration::from_millis(100);

/// Node settings that trigger snapshots and record writes every few seconds. The whole log is
/// retained, because it is replayed at the end.
const SETTINGS: &str = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 1000000\n";

const _: () =
    assert!(DRAIN_TIMEOUT.as_millis() + CONVERGE_TIMEOUT.as_millis() > DRAIN_BOUND.as_millis());

/// Returns the interval between arrivals at an ingress, in milliseconds.
///
/// No contacts can be served for about twenty seconds of every minute, and each of a conversation's
/// three commands takes up to two round trips. At this rate all contacts can still be served.
fn arrival_interval_ms(rtt_ms: u64) -> u64 {
    match profile(rtt_ms) {
        Profile::City => 1_000,
        Profile::Metro => 1_200,
        Profile::Wan => 2_000,
    }
}

/// An error that ends a run early.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct RunError(pub String);

impl From<io::Error> for RunError {
    fn from(error: io::Error) -> Self {
        Self(error.to_string())
    }
}

#[derive(Clone, Debug)]
pub struct Settings {
    /// Random seed from which the fault plan is generated.
    pub seed: u64,
    /// Duration of the phase in which faults are injected.
    pub fault_phase: Duration,
    /// Round-trip time between sites, in milliseconds, at most 80. If `None`, the seed chooses 0,
    /// 20 or 80.
    pub rtt_ms: Option<u64>,
    /// Directory in which to keep the history. If `None`, the history is kept only on failure, in
    /// the system's temporary directory.
    pub history_dir: Option<PathBuf>,
}

impl Settings {
    /// Returns the round-trip time between sites, in milliseconds.
    pub fn rtt_ms(&self) -> u64 {
        let of_seed = [0, 20, 80][(self.seed % 3) as usize];
        self.rtt_ms.unwrap_or(of_seed)
    }
}

/// Returns the nodes' timing profile for an inter-site round-trip time of `rtt_ms`.
fn profile(rtt_ms: u64) -> Profile {
    match rtt_ms {
        0..=5 => Profile::City,
        6..=20 => Profile::Metro,
        _ => Profile::Wan,
    }
}

/// Returns the maximum delay, in milliseconds, between the recorded time of a fault and its effect
/// on a node's process.
fn downtime_margin_ms() -> u64 {
    50
}

/// Returns the recovery time limits for a run with an inter-site round-trip time of `rtt_ms`.
///
/// The log may omit a gap in leadership as long as the maximum election timeout, plus an entry's
/// transit time, plus a margin for a busy machine.
fn bounds(rtt_ms: u64) -> Bounds {
    let (_, election_max) = profile(rtt_ms).timing().election_ms;
    Bounds {
        leaderless: election_max + rtt_ms + 250,
        drained: DRAIN_BOUND.as_millis() as u64,
        ..Bounds::default()
    }
}

/// Runs the chaos test for one seed against real node processes.
///
/// # Errors
///
/// Returns an error if the daemon is missing or the cluster cannot be bootstrapped. Later failures
/// are reported in the outcome.
pub fn run(settings: &Settings) -> Result<SeedOutcome, RunError> {
    let dir = artefacts::RunDir::new(settings.history_dir.as_deref())?;
    let daemon = daemon_path()?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let result = runtime.block_on(simulate(settings, daemon, dir.path()));
    // Open watches never end on their own.
    runtime.shutdown_timeout(SHUTDOWN_TIMEOUT);
    let RunResult { history, faults, timeline, error } = result?;
    let verdicts = check_all(&history, bounds(settings.rtt_ms()));
    let mut report = Report::new(settings.seed, 2, faults, &history, &verdicts);
    report.stopped = error.map(|trouble| trouble.0);
    report.history = dir.save_history(&history, &timeline, &verdicts, report.passes())?;
    Ok(SeedOutcome { report, verdicts, history })
}

/// The result of a complete or aborted run.
struct RunResult {
    history: History,
    faults: BTreeMap<String, u64>,
    /// The injected faults with their times.
    timeline: Vec<(u64, String)>,
    error: Option<RunError>,
}

/// A running cluster behind a proxy, and its clients.
struct Deployment {
    cluster: Arc<Cluster>,
    net: Arc<Net>,
    transport: Arc<ProcessTransport>,
}

impl Deployment {
    /// Bootstraps and starts the cluster, with `settings` added to each `node.toml`.
    async fn start(
        rtt_ms: u64,
        daemon: PathBuf,
        dir: &Path,
        settings: &str,
    ) -> Result<Self, RunError> {
        let net = Arc::new(Net::open_links(Duration::from_millis(rtt_ms)).await?);
        let word = profile(rtt_ms).keyword();
        let cluster = Arc::new(Cluster::bootstrap(daemon, dir, word, settings)?);
        for node in nodes() {
            cluster.start(node)?;
        }
        cluster.wait_for_output("cluster bootstrap complete", BOOTSTRAP_TIMEOUT).await?;
        let transport = Arc::new(ProcessTransport::new(&cluster)?);
        Ok(Self { cluster, net, transport })
    }
}

async fn simulate(settings: &Settings, daemon: PathBuf, dir: &Path) -> Result<RunResult, RunError> {
    let rtt_ms = settings.rtt_ms();
    let Deployment { cluster, net, transport } =
        Deployment::start(rtt_ms, daemon, dir, SETTINGS).await?;
    let start_time = LogTime(SystemClock.now_ms());
    let recorder = Recorder::with_runtime_clock::<TokioRuntime>(start_time);
    let site = |node| SiteId::new(SITES[site_of(node)]).expect("a valid name");
    let plan = Plan {
        busy_phase: settings.fault_phase,
        arrival_interval_ms: arrival_interval_ms(rtt_ms),
        ..Plan::new(
            settings.seed,
            nodes().map(|n| (NodeId(n), site(n))).collect(),
            transport::admin(),
        )
    };
    let injector =
        Injector { cluster, net, transport: transport.clone(), recorder: recorder.clone() };
    injector.wait_for_leader().await?;
    let floor = Workload::open(plan, transport.clone(), recorder.clone());
    floor.set_up::<TokioRuntime>().await.map_err(RunError)?;

    let observers = observe::spawn_observers(&transport, &recorder);
    let (_, election_max) = profile(rtt_ms).timing().election_ms;
    let faults = faults::plan(settings.seed, Duration::from_millis(election_max));
    let (injected, ()) = tokio::join!(
        injector.execute(faults, settings.fault_phase),
        floor.run_busy_phase::<TokioRuntime>()
    );
    injector.net.heal();
    recorder.record_healed();
    let (injected, mut stopped) = match injected {
        Ok(injected) => (injected, None),
        Err(error) => (InjectedFaults::default(), Some(error)),
    };
    if stopped.is_none() {
        floor.finish::<TokioRuntime>(DRAIN_TIMEOUT).await;
        stopped = flush_records::write_records(&injector).await.err();
    }
    if stopped.is_none() {
        let final_nodes = inspect_nodes(&injector).await;
        recorder.record_final_state(final_nodes);
    }
    let mut history = recorder.history();
    drop(observers);
    if stopped.is_none() {
        let ended = injector.cluster.stop().await;
        let read = match ended {
            Ok(()) => {
                let silences = &injected.downtimes;
                assemble::complete_history(&mut history, &injector.cluster, silences, rtt_ms).await
            }
            Err(error) => Err(error),
        };
        stopped = read.err();
    }
    let InjectedFaults { faults, timeline, .. } = injected;
    Ok(RunResult { history, faults, timeline, error: stopped })
}

/// Returns the state of every node, once all nodes agree or `CONVERGE_TIMEOUT` expires.
async fn inspect_nodes(injector: &Injector) -> Vec<FinalNode> {
    let until = Instant::now() + CONVERGE_TIMEOUT;
    loop {
        let mut all = Vec::new();
        for node in nodes() {
            all.extend(inspect_node(node, &injector.transport).await);
        }
        if (all.len() == nodes().count() && nodes_agree(&all)) || Instant::now() > until {
            return all;
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Returns whether the nodes follow the same leader and have applied the same entries.
///
/// On a busy machine, the leader may change during the inspection. Nothing is written during an
/// election, so comparing indexes alone is not enough.
fn nodes_agree(states: &[FinalNode]) -> bool {
    let state = |node: &FinalNode| (node.leader, node.applied);
    states.iter().all(|node| node.leader.is_some() && state(node) == state(&states[0]))
}

/// Returns a node's state, or `None` if the node does not respond or its state changes during the
/// query.
async fn inspect_node(node: u64, transport: &ProcessTransport) -> Option<FinalNode> {
    let (before, contacts) = transport.contacts(node).await?;
    let status = transport.status(node).await?;
    let (freshness, cluster) = (status.freshness?, status.cluster?);
    (freshness.applied == before.applied).then_some(FinalNode {
        node,
        leader: freshness.leader,
        applied: freshness.applied,
        hash: u128::from_str_radix(&cluster.state_hash, 16).ok()?,
        contacts,
        purged: None,
        records: None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nodes_do_not_agree_during_leader_change() {
        let nodes = |leaders: [Option<u64>; 3]| {
            leaders.map(|leader| FinalNode {
                node: 1,
                leader,
                applied: 7,
                hash: 0,
                contacts: BTreeMap::new(),
                purged: None,
                records: None,
            })
        };
        assert!(nodes_agree(&nodes([Some(2); 3])));
        assert!(!nodes_agree(&nodes([None; 3])));
        assert!(!nodes_agree(&nodes([Some(2), Some(3), Some(3)])));
        let mut lagging = nodes([Some(2); 3]);
        lagging[2].applied = 6;
        assert!(!nodes_agree(&lagging));
    }
}
