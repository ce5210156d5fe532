//! `quorumcall bench`: loads a cluster as ingresses and desktops would, and reports throughput and
//! latency for contacts and commands.
//!
//! ```text
//! testbed → centre → load ─┬ commands: enqueue, hang up          ┐
//!                          ├ routed:   enqueue, accept, complete ├→ drive → counts → report
//!                          └ sessions: the same, over sessions   ┘
//! ```

mod args;
mod centre;
mod commands;
mod drive;
mod etcd;
mod failures;
mod histogram;
mod machine;
mod nats;
mod report;
mod routed;
mod sessions;
mod transport;

use std::io::{self, Write};
use std::time::Duration;

use acd::ids::{PrincipalId, SiteId};
use cli::{CommandOutput, ErrorCode, Failure, print};
use client::ClientError;
use i18n::tr;

use self::centre::{
    BulkSender, CentreSize, ContactGenerator, DESKTOP_PRINCIPAL, INGRESS_PRINCIPAL, configuration,
    log_in,
};
use self::commands::CommandLoad;
use self::drive::{Load, LoadLimit, LoadRun, Pace, drive};
use self::etcd::Etcd;
use self::failures::{no_result, refused};
use self::nats::Nats;
use self::report::{BenchReport, ComparisonReport, HalfLoad, Machine, SessionsReport, rate, round};
use self::routed::RoutedLoad;
use self::sessions::SessionLoad;
use self::transport::Transport;
use crate::local::LocalPlan;
use crate::testbed::{Progress, Testbed, TestbedPlan, Verifiable, cluster_failure, run_on_testbed};

pub use self::args::{BenchArgs, ComparisonTarget, Mode, SendPath};

/// The site ids of the local cluster that the benchmark starts.
const SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "kharkiv"];
/// Default measurement duration.
const DEFAULT_DURATION: Duration = Duration::from_secs(10);
const RUN_DURATION_MAX: Duration = Duration::from_millis(args::DURATION_MAX.0);

/// Runs `quorumcall bench` and returns its output. Progress goes to `err`.
pub fn run(args: &BenchArgs, err: &mut dyn Write) -> Result<CommandOutput, Failure> {
    if args.lose_node && (args.path != SendPath::Sessions || args.nodes < 3) {
        return Err(Failure::new(
            ErrorCode::BadSchedule,
            tr!("bench-not-started"),
            tr!("bench-lose-node-invalid-cause"),
            tr!("bench-lose-node-invalid-remedy"),
        ));
    }
    let nodes = SITES.iter().take(args.nodes as usize).map(|site| SiteId::new(site));
    let nodes = nodes.collect::<Result<_, _>>().map_err(refused)?;
    let local = LocalPlan {
        name: "Benchmark".to_owned(),
        nodes,
        profile: args.profile,
        replay: false,
        settings: String::new(),
    };
    let plan = TestbedPlan { purpose: "bench", binary: args.program.clone(), local };
    let (report, failure) = run_on_testbed(
        &args.testbed,
        plan,
        err,
        async |testbed: &mut Testbed, progress: &mut Progress<'_>| {
            measure(args, testbed, progress).await
        },
    )?;
    let failure = failure.or_else(|| report.rate_failure());
    Ok(CommandOutput { text: print(&report, args.output)?, failure })
}

impl Verifiable for BenchReport {
    fn violations(&self) -> Option<String> {
        (!self.state_hash_equal).then(|| tr!("bench-states-diverged").to_owned())
    }
}

async fn measure(
    args: &BenchArgs,
    testbed: &mut Testbed,
    progress: &mut Progress<'_>,
) -> Result<BenchReport, Failure> {
    let unmeasured = |error: io::Error| no_result(tr!("bench-disk-failed", error));
    let (disk, in_memory) = match testbed.local_cluster() {
        Some(own) => (
            machine::measure_sync_latency(own.dir()).map_err(unmeasured)?,
            machine::is_in_memory(own.dir()).map_err(unmeasured)?,
        ),
        None => (None, false),
    };
    let operator = testbed.operator()?;
    let leader = operator.leader().await.map_err(|error| cluster_failure(&error))?;
    let size = CentreSize { agents: args.agents, waiting: args.waiting };
    let CentreSize { agents, waiting } = size;
    progress.say(&tr!("bench-progress-preparing", agents, waiting));
    create_centre(args, testbed, leader).await?;
    let pids = testbed.local_cluster().map(|own| own.pids()).unwrap_or_default();
    let (measured, sessions) = run_load(args, testbed, leader, &pids, progress).await?;
    let comparison = operator.compare_states().await.map_err(|error| cluster_failure(&error))?;
    let nodes = operator.nodes().count() as u64;
    let mut report = BenchReport::new(args, nodes, &measured.run, comparison.equal);
    report.machine = testbed.local_cluster().is_some().then(|| measured.machine(disk));
    report.fsync = !in_memory;
    report.sessions = sessions;
    report.paced = args.rate.map(|rate| report.judge_rate(rate));
    if let Some(against) = &args.against {
        let other = measure_comparison(args, against, &measured.run, progress).await?;
        report.against = Some(other);
    }
    report.half_load = measured.half_load;
    Ok(report)
}

async fn create_centre(args: &BenchArgs, testbed: &Testbed, leader: usize) -> Result<(), Failure> {
    let size = CentreSize { agents: args.agents, waiting: args.waiting };
    let operator = testbed.operator_name().clone();
    let mut admin = BulkSender::open(&testbed.operator()?, leader, operator).await?;
    admin.run(configuration(size, &testbed.nodes).map_err(refused)?).await?;
    if args.path != SendPath::Sessions {
        let desk = PrincipalId::new(DESKTOP_PRINCIPAL).map_err(refused)?;
        let mut desk = BulkSender::open(&testbed.client(&desk)?, leader, desk).await?;
        log_in(&mut desk, size, &testbed.nodes).await?;
    }
    if size.waiting > 0 {
        let edge = PrincipalId::new(INGRESS_PRINCIPAL).map_err(refused)?;
        let transport = Transport::open_streams(&testbed.client(&edge)?, leader, 1_024).await?;
        let mut backlog = CommandLoad::backlog(transport, ContactGenerator::new());
        let limit = LoadLimit { time: RUN_DURATION_MAX, units: size.waiting };
        let run = drive(&mut backlog, Pace::InFlight(1_024), limit, |_, _| {}).await?;
        if run.counts.committed < size.waiting {
            let why = tr!("bench-backlog-failed");
            return Err(no_result(why.to_owned()));
        }
    }
    Ok(())
}

/// Runs the load and returns its measurements, with session statistics if applicable.
async fn run_load(
    args: &BenchArgs,
    testbed: &mut Testbed,
    leader: usize,
    pids: &[u32],
    progress: &mut Progress<'_>,
) -> Result<(Measurements, Option<SessionsReport>), Failure> {
    let maker = ContactGenerator::new();
    let desk = PrincipalId::new(DESKTOP_PRINCIPAL).map_err(refused)?;
    let edge = PrincipalId::new(INGRESS_PRINCIPAL).map_err(refused)?;
    // A sustained run has at most one second's units in flight.
    let k = args.rate.map_or(args.in_flight, |rate| rate.min(drive::OPEN_IN_FLIGHT_MAX));
    let transport = async |principal: &PrincipalId| match args.path {
        SendPath::Unary => Transport::calls(testbed, &testbed.identity(principal)?, leader, k),
        SendPath::Stream | SendPath::Sessions => {
            Transport::open_streams(&testbed.client(principal)?, leader, k).await
        }
    };
    match (args.path, args.mode) {
        (SendPath::Sessions, mode) => {
            // The killed node must not be the leader.
            let excluded_node = args.lose_node.then_some(leader);
            let mut load =
                SessionLoad::open(testbed, args.agents, excluded_node, mode, maker, progress)
                    .await?;
            let measured = run_phases(args, &mut load, pids, progress).await?;
            let mut report = SessionsReport {
                log_in_s: round(load.login_time.as_secs_f64(), 3),
                back_s: None,
                broken: load.broken,
            };
            if let Some(home) = load.host_node {
                let node = testbed.nodes[home].1.0;
                progress.say(&tr!("bench-progress-killing-node", node));
                kill(testbed, node);
                let back = load.wait_for_reconnect(args.agents, progress).await?;
                report.back_s = Some(round(back.as_secs_f64(), 3));
                // Restart the node, which must converge to the same state as the others.
                start(testbed, node)?;
                testbed.wait_until_serving().await?;
            }
            Ok((measured, Some(report)))
        }
        (_, Mode::Commands) => {
            let mut load = CommandLoad::new(transport(&edge).await?, maker);
            let measured = run_phases(args, &mut load, pids, progress).await?;
            load.hang_up_all().await?;
            Ok((measured, None))
        }
        (_, Mode::Routed) => {
            let (edge, at_desk) = (transport(&edge).await?, transport(&desk).await?);
            let channel = testbed.client(&desk)?.node(leader);
            let channel = channel.ok_or_else(|| cluster_failure(&ClientError::NoEndpoint))?;
            let mut load = RoutedLoad::new(edge, at_desk, channel, maker).await?;
            Ok((run_phases(args, &mut load, pids, progress).await?, None))
        }
    }
}

/// Kills a node of the local cluster, simulating the loss of its machine.
fn kill(testbed: &mut Testbed, node: u64) {
    if let Some(own) = testbed.local_cluster() {
        own.kill(node);
    }
}

fn start(testbed: &mut Testbed, node: u64) -> Result<(), Failure> {
    let started = testbed.local_cluster().map_or(Ok(()), |own| own.start(node));
    started.map_err(|error| no_result(tr!("bench-node-restart-failed", node, error)))
}

struct Measurements {
    run: LoadRun,
    half_load: Option<HalfLoad>,
    before: ResourceSample,
    after: ResourceSample,
}

/// Runs the warm-up, the measurement and, if requested, the half-load measurement.
async fn run_phases(
    args: &BenchArgs,
    load: &mut impl Load,
    pids: &[u32],
    progress: &mut Progress<'_>,
) -> Result<Measurements, Failure> {
    let pace =
        args.rate.map_or(Pace::InFlight(args.in_flight), |rate| Pace::PerSecond(rate as f64));
    let warm_up = LoadLimit { time: std_duration(args.warm_up), units: u64::MAX };
    if !warm_up.time.is_zero() {
        drive(load, pace, warm_up, |_, _| {}).await?;
    }
    let limit = limit(args);
    let before = ResourceSample::of(pids);
    let run = drive(load, pace, limit, |elapsed, units| {
        show_progress(progress, tr!("bench-phase-measuring"), elapsed, units)
    });
    let run = run.await?;
    let after = ResourceSample::of(pids);
    let mut measured = Measurements { run, half_load: None, before, after };
    if args.half_load {
        let pace = Pace::PerSecond((measured.run.rate() / 2.0).max(1.0));
        let report_progress =
            |elapsed, units| show_progress(progress, tr!("bench-phase-half-load"), elapsed, units);
        let half = drive(load, pace, limit, report_progress).await?;
        measured.half_load = Some(HalfLoad {
            begun_per_s: rate(half.units, half.elapsed),
            commands_per_s: rate(half.counts.committed, half.elapsed),
            latency_ms: half.counts.commands.percentiles(),
            routed_latency_ms: half.counts.routed.percentiles(),
        });
    }
    Ok(measured)
}

fn show_progress(progress: &mut Progress<'_>, what: &str, elapsed: Duration, units: u64) {
    let each = drive::per_second(units, elapsed);
    progress.write_transient(|| {
        let (seconds, each) = (format!("{:.0}", elapsed.as_secs_f64()), format!("{each:.0}"));
        tr!("bench-progress-rate", what, seconds, each)
    });
}

fn std_duration(duration: centre_file::Duration) -> Duration {
    Duration::from_millis(duration.0.0)
}

fn limit(args: &BenchArgs) -> LoadLimit {
    let time = match (args.duration, args.contacts) {
        (Some(duration), _) => std_duration(duration),
        (None, Some(_)) => RUN_DURATION_MAX,
        (None, None) => DEFAULT_DURATION,
    };
    // Without routing, a contact takes two commands.
    let units_each = match args.mode {
        Mode::Routed => 1,
        Mode::Commands => 2,
    };
    let units = args.contacts.map_or(u64::MAX, |contacts| contacts.saturating_mul(units_each));
    LoadLimit { time, units }
}

async fn measure_comparison(
    args: &BenchArgs,
    against: &ComparisonTarget,
    ours: &LoadRun,
    progress: &mut Progress<'_>,
) -> Result<ComparisonReport, Failure> {
    progress.say(&tr!("bench-progress-comparison", against));
    let args = BenchArgs { half_load: false, ..args.clone() };
    let (what, run) = match against {
        ComparisonTarget::Etcd(endpoint) => {
            let mut etcd = Etcd::new(endpoint, args.in_flight)?;
            (etcd::etcd_description(), run_phases(&args, &mut etcd, &[], progress).await?.run)
        }
        ComparisonTarget::Nats(endpoint) => {
            let mut nats = Nats::open(endpoint).await?;
            let measured = run_phases(&args, &mut nats, &[], progress).await;
            let closed = nats.close().await;
            let run = measured?.run;
            closed?;
            (nats::report_description(), run)
        }
    };
    let per_s = run.rate();
    let ratio = |count: u64| {
        (per_s > 0.0).then(|| round(drive::per_second(count, ours.elapsed) / per_s, 3))
    };
    Ok(ComparisonReport {
        what,
        in_flight: args.in_flight,
        per_s: round(per_s, 1),
        latency_ms: run.counts.commands.percentiles(),
        commands_ratio: ratio(ours.counts.committed),
        routed_ratio: (args.mode == Mode::Routed)
            .then(|| ratio(ours.counts.routed.count()))
            .flatten(),
    })
}

/// A sample of cumulative CPU time and memory use.
struct ResourceSample {
    nodes_cpu_seconds: Option<f64>,
    client: Option<f64>,
    resident_mib: Option<f64>,
}

impl ResourceSample {
    fn of(pids: &[u32]) -> Self {
        let nodes: Option<Vec<_>> = pids.iter().map(|pid| machine::cpu_seconds(*pid)).collect();
        let resident = pids.iter().filter_map(|pid| machine::resident_mib(*pid));
        Self {
            nodes_cpu_seconds: nodes
                .filter(|nodes| !nodes.is_empty())
                .map(|nodes| nodes.iter().sum()),
            client: machine::cpu_seconds(std::process::id()),
            resident_mib: resident.reduce(f64::max),
        }
    }
}

impl Measurements {
    fn machine(&self, disk: Option<histogram::Percentiles>) -> Machine {
        let spent = |before: Option<f64>, after: Option<f64>| Some(round(after? - before?, 2));
        let nodes_cpu_s = spent(self.before.nodes_cpu_seconds, self.after.nodes_cpu_seconds);
        let each = |seconds: f64| round(seconds * 1e6 / self.run.counts.committed.max(1) as f64, 1);
        Machine {
            disk_sync_ms: disk,
            nodes_cpu_s,
            client_cpu_s: spent(self.before.client, self.after.client),
            nodes_cpu_us_per_command: nodes_cpu_s.map(each),
            node_resident_mib: self.after.resident_mib.map(|mib| round(mib, 1)),
        }
    }
}
