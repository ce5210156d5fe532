//! Runs the demo on a started cluster and produces the report.

use std::io::{self, IsTerminal, Write};
use std::sync::Arc;
use std::time::Duration;

use admin_tui::{ConsoleArgs, DemoChannels};
use cli::process::StopSignals;
use cli::{Failure, Options, Output};
use i18n::tr;
use tokio::sync::{mpsc, watch};
use tokio::task::{JoinHandle, JoinSet, spawn_blocking};
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, sleep_until};

use super::dir::DemoDir;
use super::failures::{floor_failure as not_open, interrupted, local_failure, no_response};
use super::faults::kills::{FaultInjector, NodeProcesses};
use super::floor::{ClientIdentities, Floor, FloorError, NodeAddress};
use super::history::History;
use super::ivr_traffic;
use super::progress::{Progress, output_failure};
use super::quality::RecordedCall;
use super::report::{DemoReport, ReportInputs};
use super::scenario::args::{DemoArgs, SiteTarget};
use super::scenario::{campaign, flow, headset, script};
use super::status_line::status_text;
use super::telephony::Telephony;
use super::tracking::failover::ScheduledAction;
use super::tracking::verify::{self, VerificationResult};
use super::web_app::WebApp;
use crate::decimal::localise_decimal;
use crate::local::LocalError;

/// The interval at which the demo checks that no node has crashed and, if there is no console,
/// prints a status line.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// The maximum number of times the demo's final status poll is retried if its response lacks the
/// queues.
const POLL_RETRIES_MAX: usize = 10;
/// Timeout for restarted sites to return to service, when `--duration` is not given.
const RECOVERY_TIMEOUT: Duration = Duration::from_secs(60);
/// Timeout for the nodes to reach the same state at the end of the demo. A restarted node must
/// first catch up.
const CONVERGENCE_TIMEOUT: Duration = Duration::from_secs(30);

/// A console attached to the demo cluster.
struct AttachedConsole {
    notes: mpsc::UnboundedSender<String>,
    done: JoinHandle<Result<(), Failure>>,
}

impl AttachedConsole {
    fn console(machines: &NodeProcesses, args: ConsoleArgs) -> Self {
        let (notes, note_receiver) = mpsc::unbounded_channel();
        let options = Options::with_identity(machines.cluster().operator_path());
        let done = spawn_blocking(move || admin_tui::run(&options, &args, note_receiver));
        Self { notes, done }
    }

    async fn close(self) {
        drop(self.notes);
        // The console's result no longer matters.
        let _ = self.done.await;
    }
}

pub(super) struct DemoRun<'a> {
    pub args: &'a DemoArgs,
    /// How long customers keep arriving. `None` runs until the user stops the demo.
    pub duration: Option<Duration>,
    pub is_headless: bool,
    pub history: Option<History>,
    pub recorded_calls: Vec<RecordedCall>,
    pub dir: &'a DemoDir,
    pub telephony: &'a Telephony,
    pub stop: &'a StopSignals,
}

impl DemoRun<'_> {
    pub async fn run(
        &self,
        machines: &NodeProcesses,
        badges: &Arc<ClientIdentities>,
        addresses: Vec<NodeAddress>,
        deeds: Vec<(Duration, ScheduledAction, SiteTarget)>,
        out: &mut impl Write,
        progress: &mut Progress<'_>,
    ) -> Result<DemoReport, Failure> {
        let mut floor = Floor::new(badges, addresses).map_err(|error| not_open(&error))?;
        // The web app and connector live until this function returns, outlasting all conversations.
        let pages = tokio::select! {
            opened = self.open(&mut floor, badges, progress) => opened?,
            () = self.stop.requested() => return Err(interrupted()),
        };
        let _connector = match (self.telephony.pbx(), &badges.connector_file) {
            (Some(telephone), Some(identity)) => Some(telephone.start_connector(identity)?),
            _ => None,
        };
        let terms = floor.shared.terms();
        floor.start_arrivals();
        if self.history.is_some() {
            floor
                .install_quality(badges, self.recorded_calls.clone())
                .map_err(|error| not_open(&error))?;
        }
        tokio::spawn(ivr_traffic::run(badges.clone(), self.args.seed, floor.phase()));
        if let Some(pbx) = self.telephony.pbx() {
            pbx.start_echo_caller(floor.client.clone(), floor.phase());
        }
        let started = Instant::now();
        let (faults, keys) = mpsc::unbounded_channel();
        let (story_writer, narration) = watch::channel(None);
        let killer = FaultInjector {
            processes: machines.clone(),
            client: floor.client.clone(),
            cluster_view: floor.cluster_view.clone(),
            shared: floor.shared.clone(),
            phase: floor.phase(),
            narration: story_writer,
            identities: badges.clone(),
            addresses: floor.addresses.clone(),
            partition: floor.partition.clone(),
            ingress_controls: floor.ingress_controls.clone(),
        };
        let mut killing = JoinSet::new();
        killing.spawn(killer.clone().kill_on_schedule(deeds));
        // A separate set, because this task runs until the demo closes.
        let mut watching = JoinSet::new();
        watching.spawn(killer.clone().watch_manual_kills());
        killing.spawn(killer.inject_on_key(keys));
        let welcome = [&pages.status_lines[..], &pages.sandbox_lines[..]].concat();
        match self.is_headless {
            true => welcome.iter().for_each(|message| progress.say(message)),
            false => self.print_welcome(&welcome, out)?,
        }
        let console = ConsoleArgs {
            welcome: pages.status_lines.clone(),
            demonstration: Some(DemoChannels { faults, narration }),
            ..ConsoleArgs::default()
        };
        self.watch(&floor, machines, started, console, out, progress).await?;
        let failovers = floor.shared.failovers.reports();
        let are_restored = failovers.iter().all(|failover| failover.restored_at.is_some());
        if self.is_headless && self.args.duration.is_none() && are_restored {
            // On a busy machine, restarted sites take longer to return to service.
            tokio::select! {
                done = join_kill_tasks(&mut killing) => done?,
                () = sleep(RECOVERY_TIMEOUT) => {}
                () = self.stop.requested() => {}
            }
        }
        if floor.is_partitioned() {
            progress.say(tr!("demo-progress-awaiting-merge"));
        }
        if !floor.heal_partition().await {
            progress.say(tr!("demo-merge-timeout"));
        }
        self.print_events(&floor, started, out, progress)?;
        // Take the measurements at the end of the arrival period.
        let duration = started.elapsed();
        let mut cluster_view = floor.readers.poll().await;
        for _ in 0..POLL_RETRIES_MAX {
            // The queue read may time out on a busy machine.
            if cluster_view.queues.is_empty() {
                cluster_view = floor.readers.poll().await;
            }
        }
        let counts = floor.shared.ledger.counts();
        let leader_changes = floor.shared.terms() - terms;
        let occupancy = floor.occupancy().await.map_err(|error| not_open(&error))?;
        progress.say(tr!("demo-progress-closing"));
        if !floor.close().await {
            progress.say(tr!("demo-logout-timeout"));
        }
        // The kill tasks end with the phase; restarted nodes keep running.
        join_kill_tasks(&mut killing).await?;
        join_kill_tasks(&mut watching).await?;
        if !floor.shut_down().await {
            progress.say(tr!("demo-commands-pending"));
        }
        self.print_events(&floor, started, out, progress)?;
        machines.check_no_crash().map_err(|error| local_failure(&error))?;
        progress.say(tr!("demo-progress-verifying"));
        let open = floor.shared.ledger.open_contacts();
        let lost = verify::lost_contacts(&floor.client, open).await.map_err(no_response)?;
        let running = machines.running();
        let (hash, last_applied) =
            verify::common_hash(&floor.readers, &running, CONVERGENCE_TIMEOUT).await;
        // A node that died meanwhile was not fully compared.
        machines.check_no_crash().map_err(|error| local_failure(&error))?;
        let double_offered = floor.shared.ledger.double_offered_contacts();
        let verified = VerificationResult { lost, double_offered, hash, last_applied };
        Ok(DemoReport::new(ReportInputs {
            seed: self.args.seed,
            duration,
            cluster_view: &cluster_view,
            occupancy,
            counts,
            running: &machines.running_by_site(),
            leader_changes,
            failovers: floor.shared.failovers.reports(),
            partitions: floor.shared.partitions(),
            rescues: floor.shared.rescue.reports(),
            verified: &verified,
            reported_live: self.prints_events_to_stdout(),
        }))
    }

    /// Configures the contact centre, connects the clients and starts the web app.
    async fn open(
        &self,
        floor: &mut Floor,
        identities: &ClientIdentities,
        progress: &mut Progress<'_>,
    ) -> Result<WebApp, Failure> {
        floor.wait_for_cluster().await.map_err(|error| not_open(&error))?;
        progress.say(tr!("demo-progress-configuring"));
        let now = super::now();
        let notice = self.history.as_ref().map(History::notice);
        let DemoArgs { agents, seed, .. } = *self.args;
        floor
            .configure(agents, now, self.history.is_some())
            .await
            .map_err(|error| not_open(&error))?;
        let what = tr!("demo-configure-failed");
        let pbx = self.telephony.pbx();
        if pbx.is_some() {
            headset::install(&floor.client, now)
                .await
                .map_err(|error| not_open(&FloorError::Client { what, error }))?;
        }
        flow::install(&floor.client, pbx.is_some())
            .await
            .map_err(|error| not_open(&FloorError::Client { what, error }))?;
        script::install(&floor.client, pbx.is_some())
            .await
            .map_err(|error| not_open(&FloorError::Client { what, error }))?;
        campaign::install(&floor.client, agents, now)
            .await
            .map_err(|error| not_open(&FloorError::Client { what, error }))?;
        progress.say(tr!("demo-progress-logins"));
        let client = floor.client.clone();
        let (dir, identity) = (self.dir.path(), &identities.gateway_file);
        let pages = WebApp::open(dir, identity, &client, now, notice, pbx);
        let (connected, pages) = tokio::join!(floor.connect(identities, agents, seed), pages);
        connected.map_err(|error| not_open(&error))?;
        Ok(if self.is_headless { pages } else { pages.with_standby(dir, identity) })
    }

    fn print_welcome(&self, welcome: &[String], out: &mut impl Write) -> Result<(), Failure> {
        let about = i18n::text(
            "Three sites on this machine share one contact queue and one roster of agents.\n\
             Five nodes, each a separate process, replicate them. Customers call, chat and\n\
             abandon; sixty agents answer. The first available agent at any site is chosen.",
        );
        let mut lines = vec![about.into_owned()];
        lines.extend_from_slice(welcome);
        lines.push(tr!("demo-quit-hint").to_owned());
        if is_interactive() {
            let key = tr!("console-demo-hint");
            lines.push(format!("{key}."));
            lines.push(tr!("demo-more-hints").to_owned());
            lines.push(tr!("demo-rescue-hint").to_owned());
        }
        lines.extend(self.telephony.instructions());
        lines.push(tr!("demo-logs-line", folder = self.dir.path().display()));
        cli::write(&format!("\n{}\n\n", lines.join("\n")), out)
    }

    /// Returns whether events go to standard output ahead of the summary. JSON output must not be
    /// mixed with them.
    fn prints_events_to_stdout(&self) -> bool {
        self.is_headless && self.args.output != Output::Json
    }

    /// Prints messages about real phone calls and, in headless mode, about all other demo events.
    /// Returns `false` if the output was closed.
    fn print_events(
        &self,
        floor: &Floor,
        started: Instant,
        out: &mut impl Write,
        progress: &mut Progress<'_>,
    ) -> Result<bool, Failure> {
        let line = |(at, what): (Instant, String)| {
            let since = at.saturating_duration_since(started).as_secs_f64();
            format!(
                "{} {}  {what}",
                localise_decimal(format!("{since:>7.1}")),
                tr!("unit-seconds-short")
            )
        };
        floor.shared.calls.drain_messages().into_iter().for_each(|call| progress.say(&line(call)));
        let news = if self.is_headless { floor.shared.drain_messages() } else { Vec::new() };
        for event in news {
            if !self.prints_events_to_stdout() {
                progress.say(&line(event));
            } else if !write_line(&line(event), out)? {
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Shows events until the run ends. Fails if a node crashes.
    async fn watch(
        &self,
        floor: &Floor,
        processes: &NodeProcesses,
        started: Instant,
        console: ConsoleArgs,
        out: &mut impl Write,
        progress: &mut Progress<'_>,
    ) -> Result<(), Failure> {
        if !is_interactive() || self.is_headless {
            return self.print_status_lines(floor, processes, started, out, progress).await;
        }
        let mut console = AttachedConsole::console(processes, console);
        progress.console = Some(console.notes.clone());
        if let Some(message) = self.telephony.instructions() {
            progress.say(&message);
        }
        let mut sink = io::sink();
        let (over, is_open) = tokio::select! {
            left = &mut console.done => (left.unwrap_or(Ok(())), false),
            over = self.print_status_lines(floor, processes, started, &mut sink, progress) => (over, true),
        };
        progress.console = None;
        if is_open {
            // The console must release the terminal before anything else is written.
            console.close().await;
        }
        over
    }

    /// Writes a status line every second.
    async fn print_status_lines(
        &self,
        floor: &Floor,
        processes: &NodeProcesses,
        started: Instant,
        out: &mut impl Write,
        progress: &mut Progress<'_>,
    ) -> Result<(), Failure> {
        let end = self.duration.map(|duration| started + duration);
        let mut ticks = interval(CHECK_INTERVAL);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                _ = ticks.tick() => {}
                () = sleep_until(end.unwrap_or(started)), if end.is_some() => return Ok(()),
                () = self.stop.requested() => return Ok(()),
            }
            if !self.print_events(floor, started, out, progress)? {
                return Ok(());
            }
            processes.check_no_crash().map_err(|error| local_failure(&error))?;
            if self.is_headless {
                continue;
            }
            let cluster_view = floor.cluster_view.borrow().clone();
            if !write_line(&status_text(&cluster_view, &floor.shared, started), out)? {
                return Ok(());
            }
        }
    }
}

/// Returns whether the terminal supports the console.
fn is_interactive() -> bool {
    io::stdin().is_terminal() && io::stdout().is_terminal() && !cli::is_dumb()
}

/// Waits for all tasks that kill sites or report the impact of a loss.
async fn join_kill_tasks(tasks: &mut JoinSet<Result<(), LocalError>>) -> Result<(), Failure> {
    while let Some(killed) = tasks.join_next().await {
        killed.unwrap_or(Ok(())).map_err(|error| local_failure(&error))?;
    }
    Ok(())
}

/// Writes and flushes a line. Returns `false` on a broken pipe, as with `| head`.
fn write_line(line: &str, out: &mut impl Write) -> Result<bool, Failure> {
    match writeln!(out, "{line}").and_then(|()| out.flush()) {
        Ok(()) => Ok(true),
        Err(error) if error.kind() == io::ErrorKind::BrokenPipe => Ok(false),
        Err(error) => Err(output_failure(&error)),
    }
}
