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

mod assemble;
mod clock;
mod closing;
mod cluster;
mod daemon;
mod disk;
pub mod failover;
mod faults;
mod inject;
mod kept;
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
use node::seams::{SystemClock, WallClock};
use openraft_rt_tokio::TokioRuntime;
use tokio::time::{Instant, sleep};

use self::cluster::Cluster;
use self::inject::{Injected, Injector};
use self::net::{CITIES, Net, city_of, nodes};
use self::transport::ProcessTransport;
use crate::checks::{Bounds, judge};
use crate::history::{FinalNode, History, Recorder};
use crate::layer1::Outcome;
use crate::report::Report;
use crate::workload::{Floor, Plan};

pub use self::daemon::daemon;
pub use self::faults::Fault;

/// Time limit for five nodes to bootstrap on a busy machine.
const FOUND_WITHIN: Duration = Duration::from_secs(60);
/// Time limit from healing until all contacts are served and the nodes agree.
///
/// Nine agents handle at most four contacts per second, and the backlog is larger than in the
/// simulation, whose faults are shorter.
const DRAINED: Duration = Duration::from_secs(90);
/// How long the run waits for the queues to drain. Together with [`SETTLE`] this exceeds `DRAINED`,
/// so that an overrun is visible.
const FINISH: Duration = Duration::from_secs(90);
/// Additional time for the nodes to agree.
const SETTLE: Duration = Duration::from_secs(20);
/// Shutdown timeout for detached tasks.
const END_WITHIN: Duration = Duration::from_secs(5);
const LOOK_EVERY: Duration = Duration::from_millis(100);

/// Node settings that trigger snapshots and record writes every few seconds. The whole log is
/// retained, because it is replayed at the end.
const SETTINGS: &str = "[log]\nsnapshot_after_bytes = 65536\nkept_entries = 1000000\n";

const _: () = assert!(FINISH.as_millis() + SETTLE.as_millis() > DRAINED.as_millis());

/// Returns the interval between arrivals at an ingress, in milliseconds.
///
/// No contacts can be served for about twenty seconds of every minute, and each of a conversation's
/// three commands takes up to two round trips. At this rate all contacts can still be served.
fn pace(rtt_ms: u64) -> u64 {
    match profile(rtt_ms) {
        Profile::City => 1_000,
        Profile::Metro => 1_200,
        Profile::Wan => 2_000,
    }
}

/// An error that ends a run early.
#[derive(Clone, Debug, thiserror::Error)]
#[error("{0}")]
pub struct Trouble(pub String);

impl From<io::Error> for Trouble {
    fn from(error: io::Error) -> Self {
        Self(error.to_string())
    }
}

#[derive(Clone, Debug)]
pub struct Settings {
    /// Seed for the fault plan.
    pub seed: u64,
    /// Duration of the fault phase.
    pub busy: Duration,
    /// Round-trip time between sites, in milliseconds, at most 80. If `None`, the seed chooses 0,
    /// 20 or 80.
    pub rtt_ms: Option<u64>,
    /// Directory in which to keep the history. If `None`, the history is kept only on failure, in
    /// the system's temporary directory.
    pub keep: Option<PathBuf>,
}

impl Settings {
    /// Returns the round-trip time between sites, in milliseconds.
    pub fn rtt_ms(&self) -> u64 {
        let of_seed = [0, 20, 80][(self.seed % 3) as usize];
        self.rtt_ms.unwrap_or(of_seed)
    }
}

/// Returns the timing profile for a round-trip time.
fn profile(rtt_ms: u64) -> Profile {
    match rtt_ms {
        0..=5 => Profile::City,
        6..=20 => Profile::Metro,
        _ => Profile::Wan,
    }
}

/// Returns the possible delay, in milliseconds, between the recorded time of an action and its
/// effect on a process.
fn silence_margin() -> u64 {
    50
}

/// Returns the time limits for a run.
///
/// The log may omit a gap as long as the maximum election timeout (as in the simulation), plus an
/// entry's transit time, plus a margin for a busy machine.
fn bounds(rtt_ms: u64) -> Bounds {
    let (_, election_max) = profile(rtt_ms).timing().election_ms;
    Bounds {
        silence: election_max + rtt_ms + 250,
        drained: DRAINED.as_millis() as u64,
        ..Bounds::default()
    }
}

/// Runs a seed.
///
/// # Errors
///
/// Returns an error if the daemon is missing or the cluster cannot be bootstrapped. Later failures
/// are reported in the outcome.
pub fn run(settings: &Settings) -> Result<Outcome, Trouble> {
    let folder = kept::Folder::new(settings.keep.as_deref())?;
    let daemon = daemon()?;
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let ran = runtime.block_on(simulate(settings, daemon, folder.path()));
    // Open watches never end on their own.
    runtime.shutdown_timeout(END_WITHIN);
    let Ran { history, faults, chronicle, stopped } = ran?;
    let verdicts = judge(&history, bounds(settings.rtt_ms()));
    let mut report = Report::new(settings.seed, 2, faults, &history, &verdicts);
    report.stopped = stopped.map(|trouble| trouble.0);
    report.history = folder.keep(&history, &chronicle, &verdicts, report.passes())?;
    Ok(Outcome { report, verdicts, history })
}

/// The result of a complete or aborted run.
struct Ran {
    history: History,
    faults: BTreeMap<String, u64>,
    /// The injected faults with their times.
    chronicle: Vec<(u64, String)>,
    stopped: Option<Trouble>,
}

/// A running cluster behind a proxy, and its clients.
struct Scene {
    cluster: Arc<Cluster>,
    net: Arc<Net>,
    transport: Arc<ProcessTransport>,
}

impl Scene {
    /// Bootstraps and starts the cluster, with `settings` added to each `node.toml`.
    async fn set(
        rtt_ms: u64,
        daemon: PathBuf,
        folder: &Path,
        settings: &str,
    ) -> Result<Self, Trouble> {
        let net = Arc::new(Net::lay(Duration::from_millis(rtt_ms)).await?);
        let word = profile(rtt_ms).word();
        let cluster = Arc::new(Cluster::found(daemon, folder, word, settings)?);
        for node in nodes() {
            cluster.start(node)?;
        }
        cluster.all_say("cluster bootstrap complete", FOUND_WITHIN).await?;
        let transport = Arc::new(ProcessTransport::new(&cluster)?);
        Ok(Self { cluster, net, transport })
    }
}

async fn simulate(settings: &Settings, daemon: PathBuf, folder: &Path) -> Result<Ran, Trouble> {
    let rtt_ms = settings.rtt_ms();
    let Scene { cluster, net, transport } = Scene::set(rtt_ms, daemon, folder, SETTINGS).await?;
    let began = LogTime(SystemClock.now_ms());
    let recorder = Recorder::on::<TokioRuntime>(began);
    let site = |node| SiteId::new(CITIES[city_of(node)]).expect("a valid name");
    let plan = Plan {
        busy: settings.busy,
        pace: pace(rtt_ms),
        ..Plan::new(
            settings.seed,
            nodes().map(|n| (NodeId(n), site(n))).collect(),
            transport::admin(),
        )
    };
    let injector =
        Injector { cluster, net, transport: transport.clone(), recorder: recorder.clone() };
    injector.one_leads().await?;
    let floor = Floor::open(plan, transport.clone(), recorder.clone());
    floor.set_up::<TokioRuntime>().await.map_err(Trouble)?;

    let observers = observe::observe(&transport, &recorder);
    let (_, election_max) = profile(rtt_ms).timing().election_ms;
    let faults = faults::plan(settings.seed, Duration::from_millis(election_max));
    let (injected, ()) =
        tokio::join!(injector.carry_out(faults, settings.busy), floor.serve::<TokioRuntime>());
    injector.net.heal();
    recorder.healed();
    let (injected, mut stopped) = match injected {
        Ok(injected) => (injected, None),
        Err(trouble) => (Injected::default(), Some(trouble)),
    };
    if stopped.is_none() {
        floor.finish::<TokioRuntime>(FINISH).await;
        stopped = closing::write_records(&injector).await.err();
    }
    if stopped.is_none() {
        let looked = look(&injector).await;
        recorder.ended(looked);
    }
    let mut history = recorder.history();
    drop(observers);
    if stopped.is_none() {
        let ended = injector.cluster.stop().await;
        let read = match ended {
            Ok(()) => {
                let silences = &injected.silences;
                assemble::complete(&mut history, &injector.cluster, silences, rtt_ms).await
            }
            Err(trouble) => Err(trouble),
        };
        stopped = read.err();
    }
    let Injected { faults, chronicle, .. } = injected;
    Ok(Ran { history, faults, chronicle, stopped })
}

/// Returns the state of all nodes once they agree or the time limit expires.
async fn look(injector: &Injector) -> Vec<FinalNode> {
    let until = Instant::now() + SETTLE;
    loop {
        let mut all = Vec::new();
        for node in nodes() {
            all.extend(look_at(node, &injector.transport).await);
        }
        if (all.len() == nodes().count() && agree(&all)) || Instant::now() > until {
            return all;
        }
        sleep(LOOK_EVERY).await;
    }
}

/// Returns whether the nodes follow the same leader and have applied the same entries.
///
/// On a busy machine, the leader may change during the inspection. Nothing is written during an
/// election, so comparing indexes alone is not enough.
fn agree(all: &[FinalNode]) -> bool {
    let state = |node: &FinalNode| (node.leader, node.applied);
    all.iter().all(|node| node.leader.is_some() && state(node) == state(&all[0]))
}

/// Returns a node's state, or `None` if the node does not respond or its state changes during the
/// query.
async fn look_at(node: u64, transport: &ProcessTransport) -> Option<FinalNode> {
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
        assert!(agree(&nodes([Some(2); 3])));
        assert!(!agree(&nodes([None; 3])));
        assert!(!agree(&nodes([Some(2), Some(3), Some(3)])));
        let mut behind = nodes([Some(2); 3]);
        behind[2].applied = 6;
        assert!(!agree(&behind));
    }
}
