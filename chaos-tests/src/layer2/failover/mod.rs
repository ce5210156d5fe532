//! Measures failover time by repeatedly taking down the leader's site under load.
//!
//! The clock starts just before the first process is killed or the links are cut. It stops when a
//! live session at another site receives an offer for a contact that also arrived at another site.
//! The offer must come from the next leader, that is, have a log index after the start of its term;
//! offers already in flight do not count.
//!
//! A second measurement is the time until every agent of the lost site has received an offer
//! elsewhere. Agents use the `client` crate's desktop, which fails over automatically.
//!
//! The time to the first write is measured in the same way, and can be compared with [`etcd`].
//!
//! All invariants are checked over the whole run, as in any layer 2 run: no acknowledged contact is
//! lost, and none is offered to two agents.

pub mod etcd;
mod load_generator;
mod session;
mod targets;
mod times;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::event::Event;
use acd::time::LogTime;
use node::environment::{SystemClock, WallClock};
use openraft_rt_tokio::TokioRuntime;
use serde::Serialize;
use tokio::time::{Instant, sleep, timeout_at};

use self::load_generator::Load;
use self::times::{FailoverLog, SiteLoss};
pub use self::times::{FailoverTimes, WriteTimes};
use super::daemon::{daemon_path, link_daemon};
use super::inject::{Downtime, Injector};
use super::net::{SITES, nodes_of, site_of};
use super::{
    Deployment, RunError, RunResult, SETTINGS, artefacts, assemble, bounds, flush_records,
    inspect_nodes, observe,
};
use crate::checks::check_all;
use crate::history::Recorder;
use crate::layer1::SeedOutcome;
use crate::report::Report;
use crate::workload::{Watch, WatchUpdate};

/// Arrival rate for failover measurements, in contacts per second.
///
/// An agent handles up to three contacts at once, each for about 0.4 s, so the remaining sites can
/// carry the full load.
pub const CONTACTS_PER_SECOND: u64 = 60;
/// Time limit after a site loss for the first offer, and for offers to all agents of the lost site.
/// If it expires, the loss is recorded as not followed by an offer.
const OFFER_TIMEOUT: Duration = Duration::from_secs(60);
/// Time for which the workload continues after the last lost site has been restored.
const TRAILING_LOAD: Duration = Duration::from_secs(1);
/// Time limit for all agents to return to their home site.
const REHOME_TIMEOUT: Duration = Duration::from_secs(60);
/// Minimum time under load before a site is taken down. The maximum is twice as long.
const WARM_UP_MIN: Duration = Duration::from_secs(2);

/// The way in which the leader's site fails.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum LossKind {
    /// The site's node processes are killed.
    Kill,
    /// The site's node processes are stopped: the kernel accepts connections, but nothing responds.
    Freeze,
    /// All packets between the site and the other sites are dropped.
    BlackHole,
}

#[derive(Clone, Debug)]
pub struct Settings {
    /// Seed for the timing of the site losses.
    pub seed: u64,
    pub repetitions: u32,
    /// Round-trip time between sites, in milliseconds. At most 80.
    pub rtt_ms: u64,
    pub loss_kind: LossKind,
    /// Total contact arrival rate across all sites, per second.
    pub contacts_per_second: u64,
    /// The binary under test, or `None` for the default of [`daemon_path`].
    pub binary: Option<PathBuf>,
    /// Directory in which to keep the run's history. If `None`, the history is kept only on
    /// failure.
    pub history_dir: Option<PathBuf>,
}

#[derive(Clone, Debug, Serialize)]
pub struct FailoverMeasurement {
    /// Round-trip time between sites, in milliseconds.
    pub rtt_ms: u64,
    /// The nodes' timing profile: city, metro or wan.
    pub profile: &'static str,
    /// How the leader's site was taken down.
    pub how: LossKind,
    /// Approximate number of contacts per second.
    pub contacts_per_second: u64,
    #[serde(flatten)]
    pub times: FailoverTimes,
    /// etcd's time to the first write under the same conditions, if it was measured.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub etcd_first_write: Option<WriteTimes>,
    /// Invariant report of the multi-process run in which failover was measured.
    pub run: Report,
}

impl FailoverMeasurement {
    /// Describes each missed target of `docs/sizing.md`. If etcd was measured, its median time to
    /// the first write is also a target.
    pub fn missed_targets(&self) -> Vec<String> {
        let profile = super::profile(self.rtt_ms);
        targets::missed(&self.times, profile, self.how, self.etcd_first_write.as_ref())
    }
}

/// Measures failover time by repeatedly taking down the leader's site under load. Also returns the
/// outcome of the whole run.
///
/// # Errors
///
/// Returns an error if the daemon is missing or the cluster cannot be bootstrapped. Later failures
/// are reported in the outcome.
pub fn measure(settings: &Settings) -> Result<(FailoverMeasurement, SeedOutcome), RunError> {
    let dir = artefacts::RunDir::new(settings.history_dir.as_deref())?;
    let daemon = match &settings.binary {
        Some(program) => link_daemon(program)?,
        None => daemon_path()?,
    };
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let result = runtime.block_on(run(settings, daemon, dir.path()));
    runtime.shutdown_timeout(super::SHUTDOWN_TIMEOUT);
    let (RunResult { history, faults, timeline, error }, notes) = result?;
    let verdicts = check_all(&history, bounds(settings.rtt_ms));
    let mut report = Report::new(settings.seed, 2, faults, &history, &verdicts);
    report.stopped = error.map(|trouble| trouble.0);
    report.history = dir.save_history(&history, &timeline, &verdicts, report.passes())?;
    let measured = FailoverMeasurement {
        rtt_ms: settings.rtt_ms,
        profile: super::profile(settings.rtt_ms).keyword(),
        how: settings.loss_kind,
        contacts_per_second: settings.contacts_per_second,
        times: notes.failover_times(&history),
        etcd_first_write: None,
        run: report.clone(),
    };
    Ok((measured, SeedOutcome { report, verdicts, history }))
}

#[derive(Default)]
struct Losses {
    downtimes: Vec<Downtime>,
    timeline: Vec<(u64, String)>,
}

async fn run(
    settings: &Settings,
    daemon: PathBuf,
    dir: &Path,
) -> Result<(RunResult, FailoverLog), RunError> {
    let scene = Deployment::start(settings.rtt_ms, daemon, dir, SETTINGS).await?;
    let Deployment { cluster, net, transport } = scene;
    let recorder = Recorder::with_runtime_clock::<TokioRuntime>(LogTime(SystemClock.now_ms()));
    let injector =
        Injector { cluster, net, transport: transport.clone(), recorder: recorder.clone() };
    injector.wait_for_leader().await?;
    let notes = FailoverLog::new();
    let observers = observe::spawn_observers(&transport, &recorder);
    let pace = settings.contacts_per_second;
    let load = Load::start(&transport, &recorder, &notes, pace).await?;
    let start = Instant::now();
    load.rehome_agents(REHOME_TIMEOUT).await?;
    notes.record_login_time(start.elapsed());

    let mut losses = Losses::default();
    let mut lost = 0;
    let mut stopped = None;
    while lost < settings.repetitions && stopped.is_none() {
        match run_site_loss(settings, lost, &injector, &load, &notes, &mut losses).await {
            Ok(()) => lost += 1,
            Err(error) => stopped = Some(error),
        }
    }
    injector.net.heal();
    recorder.record_healed();
    // Arrivals after healing show whether the cluster accepts writes.
    sleep(TRAILING_LOAD).await;
    load.finish().await;
    if stopped.is_none() {
        stopped = flush_records::write_records(&injector).await.err();
    }
    let mut faults = BTreeMap::new();
    let name = match settings.loss_kind {
        LossKind::Kill => "kill_city",
        LossKind::Freeze => "freeze_city",
        LossKind::BlackHole => "black_hole",
    };
    faults.insert(name.to_owned(), u64::from(lost));
    recorder.record_final_state(inspect_nodes(&injector).await);
    let mut history = recorder.history();
    drop(observers);
    if stopped.is_none() {
        let ended = injector.cluster.stop().await;
        let read = match ended {
            Ok(()) => {
                let rtt_ms = settings.rtt_ms;
                assemble::complete_history(
                    &mut history,
                    &injector.cluster,
                    &losses.downtimes,
                    rtt_ms,
                )
                .await
            }
            Err(error) => Err(error),
        };
        stopped = read.err();
    }
    let mut timeline = losses.timeline;
    let of_agents = notes.timeline().into_iter();
    timeline.extend(of_agents.map(|(at, what)| {
        let ago = u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX);
        (recorder.now().saturating_sub(ago), what)
    }));
    timeline.sort();
    Ok((RunResult { history, faults, timeline, error: stopped }, notes))
}

/// Returns the time under load before a site loss. It is random, so that losses are not in phase
/// with heartbeats.
fn warm_up(seed: u64, round: u32) -> Duration {
    let mut rng = crate::workload::SplitMix64::new(seed, &format!("loss {round}"));
    WARM_UP_MIN + Duration::from_micros(rng.below(WARM_UP_MIN.as_micros() as u64))
}

/// Takes down the leader's site once and restores it.
async fn run_site_loss(
    settings: &Settings,
    round: u32,
    injector: &Injector,
    load: &Load,
    failover_log: &FailoverLog,
    losses: &mut Losses,
) -> Result<(), RunError> {
    sleep(warm_up(settings.seed, round)).await;
    let leader = injector.wait_for_leader().await?;
    let site = site_of(leader);
    let other_site_node = nodes_of((site + 1) % SITES.len())[0];
    let watch = injector.transport.watch_cluster(other_site_node).await?;
    let (at, at_ms) = (Instant::now(), injector.recorder.now());
    let loss = SiteLoss { at, at_ms, site };
    failover_log.record_loss(loss);
    let what = format!("{} is lost, with node {leader}, which leads", SITES[site]);
    losses.timeline.push((at_ms, what));
    match settings.loss_kind {
        LossKind::Kill => losses.downtimes.push(injector.kill(leader, nodes_of(site))),
        LossKind::Freeze => losses.downtimes.push(injector.freeze(leader, nodes_of(site))?),
        LossKind::BlackHole => injector.net.partition(site),
    }
    let recovery = async {
        wait_for_new_leader(watch, site).await;
        let since = Instant::now();
        failover_log.wait_until(|failover_log| failover_log.has_offer_elsewhere(since, site)).await;
        // In a pure network partition, the site's agents still reach their local nodes and stay
        // there.
        if settings.loss_kind != LossKind::BlackHole {
            failover_log
                .wait_until(|failover_log| failover_log.agent_failover_time(&loss).is_some())
                .await;
        }
    };
    // Ignore the timeout: missing offers show up in `notes`.
    let _ = timeout_at(at + OFFER_TIMEOUT, recovery).await;
    match settings.loss_kind {
        LossKind::Kill => injector.start(nodes_of(site))?,
        LossKind::Freeze => injector.thaw(nodes_of(site))?,
        LossKind::BlackHole => injector.net.heal(),
    }
    injector.wait_for_leader().await?;
    load.rehome_agents(REHOME_TIMEOUT).await
}

/// Waits until `watch` shows that a node outside `site` has started a Raft term as leader.
async fn wait_for_new_leader(mut watch: impl Watch, site: usize) {
    let is_term_start = |event: &Event| matches!(event, Event::TermStarted { leader, .. } if site_of(leader.0) != site);
    loop {
        match watch.next().await {
            WatchUpdate::Entry { events, .. } if events.iter().any(is_term_start) => return,
            WatchUpdate::Entry { .. } | WatchUpdate::Listed { .. } => {}
            // Without the watch, accept any offer from now on.
            WatchUpdate::Compacted | WatchUpdate::Ended => return,
        }
    }
}
