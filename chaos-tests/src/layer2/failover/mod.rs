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
//! All invariants are checked over the whole run, as in any layer 2 run: no acknowledged contact is
//! lost, and none is offered to two agents.

mod centre;
mod session;
mod times;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::event::Event;
use acd::time::LogTime;
use node::seams::{SystemClock, WallClock};
use openraft_rt_tokio::TokioRuntime;
use serde::Serialize;
use tokio::time::{Instant, sleep, timeout_at};

use self::centre::Load;
pub use self::times::Times;
use self::times::{Loss, Notes};
use super::daemon::{daemon, daemon_of};
use super::inject::{Injector, Silence};
use super::net::{CITIES, city_of, nodes_of};
use super::{Ran, SETTINGS, Scene, Trouble, assemble, bounds, closing, kept, look, observe};
use crate::checks::judge;
use crate::history::Recorder;
use crate::layer1::Outcome;
use crate::report::Report;
use crate::workload::{Seen, Transport, Watch};

/// Arrival rate for failover measurements, in contacts per second.
///
/// An agent handles up to three contacts at once, each for about 0.4 s, so the remaining sites can
/// carry the full load.
pub const CONTACTS_PER_SECOND: u64 = 60;
/// Time limit for the first offer, and for offers to all agents of the lost site. Beyond it, the
/// loss is recorded as having no offer.
const OFFERS_WITHIN: Duration = Duration::from_secs(60);
/// Time for which the workload continues after the last healing.
const GOES_ON: Duration = Duration::from_secs(1);
/// Time limit for all agents to return to their home site.
const HOME_WITHIN: Duration = Duration::from_secs(60);
/// Minimum time under load before a site loss. The maximum is twice this.
const LOAD_BEFORE: Duration = Duration::from_secs(2);

/// How the leader's city is lost.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, clap::ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum How {
    /// Its nodes are killed.
    Kill,
    /// Its nodes stand still: their system takes connections, and they say nothing.
    Freeze,
    /// It and the others do not reach each other any more.
    BlackHole,
}

#[derive(Clone, Debug)]
pub struct Settings {
    /// Seed for the timing of the site losses.
    pub seed: u64,
    pub times: u32,
    /// Round-trip time between sites, in milliseconds. At most 80.
    pub rtt_ms: u64,
    pub how: How,
    /// Total arrival rate across all sites.
    pub contacts_per_second: u64,
    /// The binary under test, or `None` for the current one.
    pub program: Option<PathBuf>,
    /// Directory for the history. If `None`, the history is kept only on failure.
    pub keep: Option<PathBuf>,
}

#[derive(Clone, Debug, Serialize)]
pub struct Measured {
    /// Round-trip time between sites, in milliseconds.
    pub rtt_ms: u64,
    /// The nodes' timing profile: city, metro or wan.
    pub profile: &'static str,
    /// How the leader's site was taken down.
    pub how: How,
    /// Approximate number of contacts per second.
    pub contacts_per_second: u64,
    #[serde(flatten)]
    pub times: Times,
    /// Report of the underlying layer 2 run.
    pub run: Report,
}

/// Measures failover time. Also returns the outcome of the whole run.
///
/// # Errors
///
/// Returns an error if the daemon is missing or the cluster cannot be bootstrapped. Later failures
/// are reported in the outcome.
pub fn measure(settings: &Settings) -> Result<(Measured, Outcome), Trouble> {
    let folder = kept::Folder::new(settings.keep.as_deref())?;
    let daemon = match &settings.program {
        Some(program) => daemon_of(program, folder.path())?,
        None => daemon()?,
    };
    let runtime = tokio::runtime::Builder::new_multi_thread().enable_all().build()?;
    let ran = runtime.block_on(run(settings, daemon, folder.path()));
    runtime.shutdown_timeout(super::END_WITHIN);
    let (Ran { history, faults, chronicle, stopped }, notes) = ran?;
    let verdicts = judge(&history, bounds(settings.rtt_ms));
    let mut report = Report::new(settings.seed, 2, faults, &history, &verdicts);
    report.stopped = stopped.map(|trouble| trouble.0);
    report.history = folder.keep(&history, &chronicle, &verdicts, report.passes())?;
    let measured = Measured {
        rtt_ms: settings.rtt_ms,
        profile: super::profile(settings.rtt_ms).word(),
        how: settings.how,
        contacts_per_second: settings.contacts_per_second,
        times: notes.times(&history),
        run: report.clone(),
    };
    Ok((measured, Outcome { report, verdicts, history }))
}

#[derive(Default)]
struct Losses {
    silences: Vec<Silence>,
    chronicle: Vec<(u64, String)>,
}

async fn run(settings: &Settings, daemon: PathBuf, folder: &Path) -> Result<(Ran, Notes), Trouble> {
    let scene = Scene::set(settings.rtt_ms, daemon, folder, SETTINGS).await?;
    let Scene { cluster, net, transport } = scene;
    let recorder = Recorder::on::<TokioRuntime>(LogTime(SystemClock.now_ms()));
    let injector =
        Injector { cluster, net, transport: transport.clone(), recorder: recorder.clone() };
    injector.one_leads().await?;
    let notes = Notes::new();
    let observers = observe::observe(&transport, &recorder);
    let pace = settings.contacts_per_second;
    let load = Load::begin(&transport, &recorder, &notes, pace).await?;
    let begun = Instant::now();
    load.all_at_home(HOME_WITHIN).await?;
    notes.logged_in(begun.elapsed());

    let mut losses = Losses::default();
    let mut lost = 0;
    let mut stopped = None;
    while lost < settings.times && stopped.is_none() {
        match lose_once(settings, lost, &injector, &load, &notes, &mut losses).await {
            Ok(()) => lost += 1,
            Err(trouble) => stopped = Some(trouble),
        }
    }
    injector.net.heal();
    recorder.healed();
    // Arrivals after healing show whether the cluster accepts writes.
    sleep(GOES_ON).await;
    load.end().await;
    if stopped.is_none() {
        stopped = closing::write_records(&injector).await.err();
    }
    let mut faults = BTreeMap::new();
    let name = match settings.how {
        How::Kill => "kill_city",
        How::Freeze => "freeze_city",
        How::BlackHole => "black_hole",
    };
    faults.insert(name.to_owned(), u64::from(lost));
    recorder.ended(look(&injector).await);
    let mut history = recorder.history();
    drop(observers);
    if stopped.is_none() {
        let ended = injector.cluster.stop().await;
        let read = match ended {
            Ok(()) => {
                let rtt_ms = settings.rtt_ms;
                assemble::complete(&mut history, &injector.cluster, &losses.silences, rtt_ms).await
            }
            Err(trouble) => Err(trouble),
        };
        stopped = read.err();
    }
    let mut chronicle = losses.chronicle;
    let of_agents = notes.chronicle().into_iter();
    chronicle.extend(of_agents.map(|(at, what)| {
        let ago = u64::try_from(at.elapsed().as_millis()).unwrap_or(u64::MAX);
        (recorder.now().saturating_sub(ago), what)
    }));
    chronicle.sort();
    Ok((Ran { history, faults, chronicle, stopped }, notes))
}

/// Takes down the leader's site once and restores it.
async fn lose_once(
    settings: &Settings,
    number: u32,
    injector: &Injector,
    load: &Load,
    notes: &Notes,
    losses: &mut Losses,
) -> Result<(), Trouble> {
    // Randomise the timing, so that losses are not in phase with heartbeats.
    let mut dice = crate::workload::Dice::new(settings.seed, &format!("loss {number}"));
    sleep(LOAD_BEFORE + Duration::from_micros(dice.below(LOAD_BEFORE.as_micros() as u64))).await;
    let leader = injector.one_leads().await?;
    let city = city_of(leader);
    let elsewhere = nodes_of((city + 1) % CITIES.len())[0];
    let watch = injector.transport.watch(elsewhere, None).await;
    let watch = watch.ok_or_else(|| Trouble(format!("node {elsewhere} cannot be watched")))?;
    let (at, at_ms) = (Instant::now(), injector.recorder.now());
    let loss = Loss { at, at_ms, city };
    notes.lost(loss);
    let what = format!("{} is lost, with node {leader}, which leads", CITIES[city]);
    losses.chronicle.push((at_ms, what));
    match settings.how {
        How::Kill => losses.silences.push(injector.kill(leader, nodes_of(city))),
        How::Freeze => losses.silences.push(injector.freeze(leader, nodes_of(city))?),
        How::BlackHole => injector.net.cut_off(city),
    }
    let goes_on = async {
        led_elsewhere(watch, city).await;
        let since = Instant::now();
        notes.wait_until(|notes| notes.offered_elsewhere_since(since, city)).await;
        // In a pure network partition, the site's agents still reach their local nodes and stay
        // there.
        if settings.how != How::BlackHole {
            notes.wait_until(|notes| notes.its_agents(&loss).is_some()).await;
        }
    };
    // Ignore the timeout: missing offers show up in `notes`.
    let _ = timeout_at(at + OFFERS_WITHIN, goes_on).await;
    match settings.how {
        How::Kill => injector.start(nodes_of(city))?,
        How::Freeze => injector.thaw(nodes_of(city))?,
        How::BlackHole => injector.net.heal(),
    }
    injector.one_leads().await?;
    load.all_at_home(HOME_WITHIN).await
}

/// Waits until `watch` shows that a node outside `city` has started a term.
async fn led_elsewhere(mut watch: impl Watch, city: usize) {
    let begins = |event: &Event| matches!(event, Event::TermStarted { leader, .. } if city_of(leader.0) != city);
    loop {
        match watch.next().await {
            Seen::Entry { events, .. } if events.iter().any(begins) => return,
            Seen::Entry { .. } | Seen::Listed { .. } => {}
            // Without the watch, accept any offer from now on.
            Seen::Compacted | Seen::Ended => return,
        }
    }
}
