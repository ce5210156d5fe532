//! Layer 1: deterministic simulation of real nodes in one thread and virtual time, with a busy
//! contact centre and every kind of fault.
//!
//! ```text
//!  0 s   three or five nodes at three sites bootstrap a cluster, which is then configured
//!        with five nodes, a follower receives a delayed request from a former leader ([`former_leader`])
//!        all clients start; faults are injected and healed
//!        all disks are slow, with no other fault
//!        all faults heal; all contacts are served; the nodes must agree
//! ```
//!
//! With [`Mode::Members`], the membership also changes ([`crate::members`]). Island mode has a
//! separate simulation ([`islands`]).

mod ending;
mod former_leader;
pub mod islands;
mod observer;
mod plan;
mod simulation;

use std::any::Any;
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::{Arc, OnceLock};
use std::thread;
use std::time::Duration;

use futures::FutureExt;
use futures::future::BoxFuture;
use openraft_rt::AsyncRuntime;

pub use self::plan::planned;
use self::plan::profile;
use self::simulation::{LOOKS_EVERY, simulate};
use crate::checks::{Bounds, Invariant, Verdict, judge};
use crate::history::{History, Recorder};
use crate::mutation::Mutation;
use crate::report::Report;
use crate::sim::{Host, NodeRuntime, World, run};

/// Interval between checks in a run that stops as soon as its bug is detected.
const JUDGED_EVERY: Duration = Duration::from_secs(5);

/// A run's recorder, set when the run starts.
type SharedRecorder = Arc<OnceLock<Recorder>>;

/// The result of a seed.
pub struct Outcome {
    /// The human- and machine-readable report.
    pub report: Report,
    pub verdicts: BTreeMap<Invariant, Verdict>,
    /// The complete recorded history.
    pub history: History,
}

/// Whether the membership changes during a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Mode {
    /// The membership stays as bootstrapped.
    #[default]
    Founders,
    /// Nodes join, are promoted, demoted, retired, and lose their disks.
    Members,
}

impl Mode {
    /// Returns the virtual time up to which a repeated run is compared with the first.
    ///
    /// By then faults are being injected, all clients are active and nodes have joined; the rest of
    /// the run adds nothing new.
    fn repeated(self) -> Duration {
        match self {
            Self::Founders => Duration::from_secs(10),
            Self::Members => Duration::from_secs(20),
        }
    }
}

pub fn run_seed(seed: u64) -> Outcome {
    run_mutated(seed, Mode::Founders, None)
}

/// Runs a seed, and repeats its beginning in parallel to check determinism.
///
/// # Panics
///
/// Panics if the two histories differ.
pub fn run_repeated(seed: u64, mode: Mode) -> Outcome {
    let again = thread::spawn(move || {
        let (recorder, hash) = (SharedRecorder::default(), Arc::default());
        let noted = note_hash(recorder.clone(), mode.repeated(), Arc::clone(&hash), true);
        // This run ends with a deliberate panic.
        drop(simulated(seed, mode, None, &recorder, Some(noted.boxed())));
        beginning(&recorder, &hash)
    });
    let (recorder, hash) = (SharedRecorder::default(), Arc::default());
    let noted = note_hash(recorder.clone(), mode.repeated(), Arc::clone(&hash), false);
    let outcome = play(seed, mode, None, &recorder, Some(noted.boxed()));
    let again = again.join().expect("the panics of a run are caught");
    assert_eq!(again, beginning(&recorder, &hash), "seed {seed} is not deterministic");
    outcome
}

/// Runs a seed with an injected bug.
///
/// Any panic, including that of a node that fails to restart, ends and fails the run. The history
/// up to that point is still checked.
pub fn run_mutated(seed: u64, mode: Mode, mutation: Option<Mutation>) -> Outcome {
    play(seed, mode, mutation, &SharedRecorder::default(), None)
}

/// Like [`run_mutated`], but stops as soon as the history shows the bug.
pub fn run_until_caught(seed: u64, mode: Mode, mutation: Mutation) -> Outcome {
    let recorder = SharedRecorder::default();
    let watched = end_when_caught(recorder.clone(), mutation, bounds(seed));
    play(seed, mode, Some(mutation), &recorder, Some(watched.boxed()))
}

/// Runs a seed and checks its history.
fn play(
    seed: u64,
    mode: Mode,
    mutation: Option<Mutation>,
    recorder: &SharedRecorder,
    beside: Option<BoxFuture<'static, ()>>,
) -> Outcome {
    let (faults, stopped) = match simulated(seed, mode, mutation, recorder, beside) {
        Ok(faults) => (faults, None),
        Err(payload) => (BTreeMap::new(), Some(words(payload.as_ref()))),
    };
    let history = recorder.get().map(Recorder::history).unwrap_or_default();
    let verdicts = judge(&history, bounds(seed));
    let mut report = Report::new(seed, 1, faults, &history, &verdicts);
    report.stopped = stopped;
    Outcome { report, verdicts, history }
}

/// Runs a seed, with the task `beside` running next to the cluster. Returns the fault counts by
/// name, or the panic that ended the run.
fn simulated(
    seed: u64,
    mode: Mode,
    mutation: Option<Mutation>,
    recorder: &SharedRecorder,
    beside: Option<BoxFuture<'static, ()>>,
) -> thread::Result<BTreeMap<String, u64>> {
    let recorder = recorder.clone();
    let test = move |world: World| async move {
        if let Some(beside) = beside {
            drop(world.spawn_on(Host::Outside, beside));
        }
        simulate(world, seed, mode, mutation, recorder).await
    };
    // Safe after a panic: only the recorder is reused, and each of its writes appends a single
    // item.
    catch_unwind(AssertUnwindSafe(|| run(seed, test)))
}

/// Stores the history's hash once `after` has elapsed, then ends the run if `ends` is set.
async fn note_hash(
    recorder: SharedRecorder,
    after: Duration,
    hash: Arc<OnceLock<u128>>,
    ends: bool,
) {
    NodeRuntime::sleep(after).await;
    let history = recorder.get().expect("the recorder is set at the start of a run").history();
    hash.set(history.hash()).expect("the hash is set once");
    assert!(!ends, "the second run is stopped early on purpose");
}

/// Returns the stored hash, or that of the whole history if the run ended earlier.
fn beginning(recorder: &SharedRecorder, noted: &OnceLock<u128>) -> u128 {
    let whole = || recorder.get().map(Recorder::history).unwrap_or_default().hash();
    noted.get().copied().unwrap_or_else(whole)
}

/// Ends the run with a panic once its history shows the bug.
async fn end_when_caught(recorder: SharedRecorder, mutation: Mutation, bounds: Bounds) {
    loop {
        NodeRuntime::sleep(JUDGED_EVERY).await;
        let is_caught = recorder.get().is_some_and(|it| mutation.shows_in(&it.history(), bounds));
        assert!(!is_caught, "{mutation:?} is caught");
    }
}

/// Returns the time limits for a seed's cluster.
///
/// A leader that is unreachable for at most the maximum election timeout and then continues need
/// not announce a gap, since no other node could have been elected in that time. All longer gaps
/// are in the log, exact to the millisecond of the stamping clock. Two margins are added: the
/// simulation's delay in noticing the end of a gap, and the same again between stamping an entry
/// and appending it.
fn bounds(seed: u64) -> Bounds {
    let (_, election_max) = profile(seed).timing().election_ms;
    let late = 2 * LOOKS_EVERY.as_millis() as u64;
    Bounds { silence: election_max + late, ..Bounds::default() }
}

/// Extracts the message from a panic payload.
fn words(payload: &(dyn Any + Send)) -> String {
    let said = payload.downcast_ref::<String>().map(String::as_str);
    said.or(payload.downcast_ref::<&str>().copied()).unwrap_or("no words").to_owned()
}

#[cfg(test)]
mod tests {
    use acd::time::LogTime;

    use super::*;

    #[test]
    fn short_runs_are_compared_by_whole_history() {
        let ended_after = |starts: u64| {
            let recorder = Recorder::with_clock(LogTime(0), || 0);
            for node in 1..=starts {
                recorder.started(node);
            }
            beginning(&Arc::new(OnceLock::from(recorder)), &OnceLock::new())
        };
        assert_eq!(ended_after(1), ended_after(1));
        assert_ne!(ended_after(1), ended_after(2));
    }
}
