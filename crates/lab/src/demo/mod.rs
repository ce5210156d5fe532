//! `quorumcall demo`: three sites on this machine, with simulated customers and site failures.
//!
//! The nodes are real processes and are really killed; no part of the cluster runs in this process.
//! The clients count lost and double-offered contacts.
//!
//! The files in this directory set up a run and report on it. Each subdirectory imports only from
//! the rows below it.
//!
//! | module | purpose |
//! |---|---|
//! | `faults` | kills, destroys and partitions sites, and narrates the effect on callers |
//! | `floor`, `history` | simulated ingresses and agents; the generated days before the start |
//! | `telephony`, `web_app` | Asterisk for the user's phone; a gateway for the user's browser |
//! | `tracking` | cluster status, the ledger of offers, failover times and final checks |
//! | `scenario` | arguments, the contact centre and seeded traffic |

mod dir;
mod failures;
mod faults;
mod floor;
mod history;
mod ivr_traffic;
mod progress;
mod quality;
mod report;
mod run;
mod scenario;
mod setup;
mod status_line;
mod telephony;
mod timing;
mod tracking;
mod web_app;

use std::io::Write;
use std::process::ExitCode;
use std::time::{Duration, SystemTime, UNIX_EPOCH};

use acd::time::LogTime;
use cli::process::StopSignals;
use cli::{ErrorCode, Failure, Output};
use i18n::tr;
use tokio::runtime;
use tokio::task::spawn_blocking;

use self::dir::DemoDir;
use self::failures::{interrupted, local_failure, with_logs};
use self::history::History;
use self::progress::Progress;
use self::run::DemoRun;
use self::telephony::Telephony;
use self::tracking::failover;

pub use self::scenario::args::DemoArgs;

/// The default length of a headless demo run.
const DEFAULT_DURATION: Duration = Duration::from_secs(30);
const DURATION_MAX: Duration = Duration::from_secs(24 * 3_600);

/// Runs `quorumcall demo`. Exits with 0 on success, or 1 if a contact was lost or double-offered or
/// the nodes diverged.
pub fn run(args: &DemoArgs, out: &mut impl Write, err: &mut impl Write) -> ExitCode {
    let runtime = match runtime::Builder::new_multi_thread().enable_all().build() {
        Ok(runtime) => runtime,
        Err(error) => {
            return fail(&host_failure(tr!("demo-threads-failed", error)), err);
        }
    };
    let done = runtime.block_on(run_demo(
        args,
        out,
        &mut Progress { err, quiet: args.quiet, console: None },
    ));
    // Do not wait for blocking tasks that may still be running after Ctrl-C.
    runtime.shutdown_background();
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::from(1),
        Err(failure) => fail(&failure, err),
    }
}

fn fail(failure: &Failure, err: &mut impl Write) -> ExitCode {
    // If stderr is closed, the exit code still reports the failure.
    let _ = writeln!(err, "{failure}");
    ExitCode::from(failure.code.exit_code())
}

fn now() -> LogTime {
    LogTime(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis() as u64)
}

fn host_failure(why: String) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("demo-not-started"),
        why,
        tr!("demo-system-error-remedy"),
    )
}

/// Runs the demo and returns whether all checks passed.
async fn run_demo(
    args: &DemoArgs,
    out: &mut impl Write,
    progress: &mut Progress<'_>,
) -> Result<bool, Failure> {
    let is_headless = args.headless || args.output == Output::Json;
    let given = args.duration.map(|duration| Duration::from_millis(duration.0.0));
    let duration = given.or(is_headless.then_some(DEFAULT_DURATION));
    if duration.is_some_and(|duration| duration.is_zero() || duration > DURATION_MAX) {
        return Err(Failure::new(
            ErrorCode::BadSchedule,
            tr!("demo-not-started"),
            tr!("demo-duration-invalid-cause"),
            tr!("demo-duration-invalid-remedy"),
        ));
    }
    let deeds = failover::build_schedule(args, duration)?;
    let dir = DemoDir::prepare(args.data.as_deref())?;
    let stop =
        StopSignals::listen().map_err(|error| host_failure(tr!("demo-signals-failed", error)))?;
    let phones = tokio::select! {
        phones = start_telephony(args, &dir, progress) => phones?,
        () = stop.requested() => return Err(interrupted()),
    };
    let history = History::plan(args.history, args.agents, args.seed, now());
    let stage = tokio::select! {
        stage = setup::set_up(&dir, args.profile, history, phones.pbx(), progress) => stage,
        () = stop.requested() => Err(interrupted()),
    };
    let setup::DemoCluster { processes: machines, identities, addresses, recorded_calls } =
        stage.map_err(|failure| with_logs(failure, &dir))?;
    let run = DemoRun {
        args,
        duration,
        is_headless,
        history,
        recorded_calls,
        dir: &dir,
        telephony: &phones,
        stop: &stop,
    };
    let done = tokio::select! {
        done = run.run(&machines, &identities, addresses, deeds, out, progress) => done,
        // The first Ctrl-C stops the run gracefully; the second stops it immediately.
        () = stop.forced() => Err(interrupted()),
    };
    // Dropping the last sender makes the console release the terminal.
    progress.console = None;
    progress.say(tr!("demo-progress-stopping"));
    let stopping = machines.clone();
    let stopped = spawn_blocking(move || {
        // Stop the phones first, so that active calls are hung up properly.
        drop(phones);
        stopping.cluster().stop()
    });
    let stopped = stopped.await;
    // If the task failed, no node was stopped; dropping the cluster kills them.
    let stopped = stopped.unwrap_or(Ok(())).map_err(|error| local_failure(&error));
    let report = done
        .and_then(|report| stopped.map(|()| report))
        .map_err(|failure| with_logs(failure, &dir))?;
    let text = cli::print(&report, args.output)?;
    cli::write(&text, out)?;
    dir.finish(report.passed(), &machines.cluster(), |line| progress.say(line));
    Ok(report.passed())
}

/// Starts Asterisk if it was requested and is installed.
async fn start_telephony(
    args: &DemoArgs,
    dir: &DemoDir,
    progress: &mut Progress<'_>,
) -> Result<Telephony, Failure> {
    if !args.asterisk {
        return Ok(Telephony::Disabled);
    }
    progress.say(tr!("demo-progress-asterisk"));
    let phones = Telephony::prepare(dir.path(), args.asterisk_listen).await?;
    if let Some(instructions) = phones.instructions() {
        progress.say(&instructions);
    }
    Ok(phones)
}
