//! Measures the cost of an SSH login: time to first screen, bandwidth and CPU time.

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::Signal;
use test_support::{ClusterPermit, quorumcall_binary};

use super::sshd::Sshd;
use crate::pane::Pane;
use crate::world::World;

const STARTS: usize = 20;
const SILENCES: u32 = 10;
/// Number of simulated agents, matching the size for which `docs/benchmarks.md` lists the console's
/// resource usage.
const AGENTS: u64 = 10_000;
/// Queues besides the load generator's 20.
const IDLE_QUEUES: usize = 180;
const WAITING: u64 = 5_000;
/// The terminal size, in rows and columns, for which `docs/benchmarks.md` lists the console's
/// resource usage.
const TERMINAL_SIZE: (u16, u16) = (50, 200);
/// How long the resource usage of each console screen is measured.
const MEASURE_DURATION: Duration = Duration::from_secs(30);
/// The target for terminal output in a busy centre, in KB/s.
const BUSY_OUTPUT_MAX: f64 = 4.0;
/// The target for terminal output in a quiet centre, in KB/s.
const QUIET_OUTPUT_MAX: f64 = 1.0;
/// The target for leaving a frozen node, which is the same as for agents in `docs/sizing.md`.
const FAILOVER_MAX: Duration = Duration::from_secs(5);

/// A process that simulates agents and customers until it is dropped.
struct SimulatedLoad(Child);

impl Drop for SimulatedLoad {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl SimulatedLoad {
    fn start(world: &World) -> Self {
        // The load generator expects these identities next to the operator's.
        for principal in ["bench-desk", "bench-edge"] {
            let file = world.identity.with_file_name(format!("{principal}.identity"));
            let file = file.display().to_string();
            world.must_run(&["identity", "issue", principal, "--out", &file]);
        }
        let queue =
            |number| format!("[[queue]]\nid = \"idle-{number}\"\nname = \"Idle {number}\"\n");
        let centre = world.data_path("queues.toml").display().to_string();
        fs::write(&centre, (0..IDLE_QUEUES).map(queue).collect::<String>()).expect("writable");
        world.must_run(&["apply", "-f", &centre, "--yes", "--reason", "a large centre"]);
        let log = fs::File::create(world.data_path("bench.err")).expect("writable");
        let mut bench = Command::new(quorumcall_binary());
        bench.args(["bench", "--path", "sessions", "--in-flight", "16", "--duration", "1h"]);
        bench.args(["--agents", &AGENTS.to_string(), "--waiting", &WAITING.to_string()]);
        bench.arg("--identity").arg(&world.identity);
        bench.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        let work = Self(bench.spawn().expect("the process starts"));
        world.wait_for_status("all agents are there", |status| {
            let sites = status["sites"].as_array().into_iter().flatten();
            sites.filter_map(|site| site["agents"].as_u64()).sum::<u64>() == AGENTS
        });
        work
    }
}

/// The cumulative CPU time and traffic of an SSH session.
struct ResourceUsage {
    /// CPU time that the session has used on the node's host.
    cpu_time: Duration,
    /// Bytes read by `ssh`, all from the network since nothing is typed.
    network_bytes: u64,
    /// Bytes written by `ssh`, nearly all to the terminal.
    terminal_bytes: u64,
}

impl ResourceUsage {
    fn by(console: &Pane, sshd: &Sshd) -> Self {
        let path = format!("/proc/{}/io", console.child_pid());
        let io = fs::read_to_string(path).expect("the process is running");
        let bytes = |name: &str| {
            let line = io.lines().find_map(|line| line.strip_prefix(name));
            line.expect("a line").trim().parse::<u64>().expect("a number")
        };
        let processor = process_tree(sshd.pid()).into_iter().map(cpu_time).sum();
        Self {
            cpu_time: processor,
            network_bytes: bytes("rchar:"),
            terminal_bytes: bytes("wchar:"),
        }
    }
}

/// Returns the IDs of process `pid` and all its descendants.
fn process_tree(pid: u32) -> Vec<u32> {
    let mut all = vec![pid];
    let mut at = 0;
    while let Some(&id) = all.get(at) {
        // The process may have exited meanwhile.
        let children = fs::read_to_string(format!("/proc/{id}/task/{id}/children"));
        let children = children.unwrap_or_default();
        all.extend(children.split_whitespace().map(|id| id.parse::<u32>().expect("a number")));
        at += 1;
    }
    all
}

fn cpu_time(process: u32) -> Duration {
    // An exited process has no threads, or only unreadable ones.
    let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();
    let times = threads.map(|thread| {
        let text = fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
        let time = text.split(' ').next().and_then(|time| time.parse::<u64>().ok());
        Duration::from_nanos(time.unwrap_or_default())
    });
    times.sum()
}

/// Measures the start-up time, bandwidth and CPU time of a console session over SSH.
#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_ssh_login_cost() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut world = World::bootstrap_with_profile("ssh-cost", "metro");
    world.grow_to_three();
    let sshd = Sshd::start(&world);
    sshd.register_key(&world, "operator", "olena");
    let mut took: Vec<_> = (0..STARTS)
        .map(|_| {
            let start = Instant::now();
            let console = sshd.open_console("olena");
            console.wait_for_text(&["Service level"]);
            let took = start.elapsed();
            assert!(console.quit());
            took
        })
        .collect();
    took.sort();
    let (median, worst) = (took[STARTS / 2], took[STARTS - 1]);
    println!("from ssh to the first useful screen: median {median:?}, worst {worst:?} of {STARTS}");
    test_support::print_cost("first screen over SSH, median", median);

    let _work = SimulatedLoad::start(&world);
    // A pane's title shows when a screen has appeared.
    for (screen, keys, path) in [
        ("overview", "1", "╭ 3 Queues"),
        ("wall", "W", "╭ Alarms"),
        ("agents", "4", "╭ Agents"),
        ("a queue", "\r", "╭ Overview ›"),
    ] {
        let console = sshd.open_console("olena");
        // From here, Enter opens the backlog queue.
        console.wait_for_text(&["Service level", "▌bench-backlog"]);
        let output = measure_screen(console, &sshd, screen, keys, path);
        assert!(output <= BUSY_OUTPUT_MAX, "{screen}");
    }
}

/// Measures the resource usage of a console session over SSH in a quiet contact centre, and times
/// its failover from an unresponsive node.
#[test]
#[ignore = "benchmark: `chaos-tests/before-release` runs it"]
fn measure_idle_ssh_session_cost() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_with_profile("ssh-quiet", "metro");
    world.grow_to_three();
    let sshd = Sshd::start(&world);
    sshd.register_key(&world, "operator", "olena");
    let centre = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/centre.toml");
    world.must_run(&["apply", "-f", centre, "--yes", "--reason", "a small centre"]);
    let console = sshd.open_console("olena");
    console.wait_for_text(&["Service level"]);
    let output = measure_screen(console, &sshd, "overview on a quiet day", "1", "╭ 3 Queues");
    assert!(output <= QUIET_OUTPUT_MAX);

    let took = (0..SILENCES).map(|silence| {
        let console = sshd.open_console("olena");
        console.wait_for_text(&["Service level", "via kyiv-1"]);
        // Vary the timing relative to the node's updates.
        std::thread::sleep(Duration::from_secs(2) + Duration::from_secs(1) * silence / SILENCES);
        world.signal("kyiv", Signal::STOP);
        let start = Instant::now();
        console.wait_for_text(&["the local node did not respond; tried"]);
        let took = start.elapsed();
        world.signal("kyiv", Signal::CONT);
        assert!(console.quit());
        took
    });
    let took: Vec<_> = took.collect();
    println!("the overview leaves a frozen node after {took:.2?}");
    let mean = took.iter().sum::<Duration>() / SILENCES;
    test_support::print_cost("leaving a frozen node, mean", mean);
    assert!(took.iter().all(|time| *time <= FAILOVER_MAX));
}

/// Opens a console screen by typing `keys`, and prints its bandwidth and CPU usage. Returns its
/// terminal output in KB/s.
fn measure_screen(mut console: Pane, sshd: &Sshd, screen: &str, keys: &str, path: &str) -> f64 {
    console.resize(TERMINAL_SIZE.0, TERMINAL_SIZE.1);
    console.press(keys);
    console.wait_until(screen, |text| {
        let is_wide = text.lines().next().is_some_and(|line| line.chars().count() > 180);
        is_wide && text.contains(path)
    });
    // Exclude the initial draw.
    std::thread::sleep(Duration::from_secs(2));
    let (start, before) = (Instant::now(), ResourceUsage::by(&console, sshd));
    std::thread::sleep(MEASURE_DURATION);
    let (seconds, after) = (start.elapsed().as_secs_f64(), ResourceUsage::by(&console, sshd));
    let processor = after.cpu_time.saturating_sub(before.cpu_time).as_secs_f64();
    let terminal = (after.terminal_bytes - before.terminal_bytes) as f64 / seconds / 1_000.0;
    let network = (after.network_bytes - before.network_bytes) as f64 / seconds / 1_000.0;
    println!("{screen}: {terminal:.2} KB/s to the terminal, {network:.2} KB/s over the network");
    println!("cost: {screen}, % of a core = {:.3}", processor * 100.0 / seconds);
    assert!(console.quit());
    terminal
}
