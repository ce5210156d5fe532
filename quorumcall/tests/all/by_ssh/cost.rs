//! What a log-in by SSH costs: the time until there is something to see, then bytes and processor time.

use std::fs;
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use rustix::process::Signal;
use test_support::Turn;

use super::sshd::{Sshd, obstacle};
use crate::console::pane::Pane;
use crate::world::World;

const STARTS: usize = 20;
const SILENCES: u32 = 10;
/// The contact centre for which docs/benchmarks.md has the costs of a console.
const AGENTS: u64 = 10_000;
const WAITING: u64 = 5_000;
/// The size for which it has them: lines and columns.
const SIZE: (u16, u16) = (50, 200);
/// How long a screen is looked at.
const LOOK_FOR: Duration = Duration::from_secs(30);

/// Agents and customers who are at it until this is dropped.
struct Work(Child);

impl Drop for Work {
    fn drop(&mut self) {
        // It may have ended by itself.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

impl Work {
    fn begin(world: &World) -> Self {
        // The load generator looks for them beside the operator's.
        for principal in ["bench-desk", "bench-edge"] {
            let file = world.identity.with_file_name(format!("{principal}.identity"));
            let file = file.display().to_string();
            world.must(&["identity", "issue", principal, "--out", &file]);
        }
        let log = fs::File::create(world.data("bench.err")).expect("writable");
        let mut bench = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
        bench.args(["bench", "--path", "sessions", "--in-flight", "16", "--duration", "1h"]);
        bench.args(["--agents", &AGENTS.to_string(), "--waiting", &WAITING.to_string()]);
        bench.arg("--identity").arg(&world.identity);
        bench.stdin(Stdio::null()).stdout(Stdio::null()).stderr(log);
        let work = Self(bench.spawn().expect("it starts"));
        world.until("all agents are there", |status| {
            let sites = status["sites"].as_array().into_iter().flatten();
            sites.filter_map(|site| site["agents"].as_u64()).sum::<u64>() == AGENTS
        });
        work
    }
}

/// What a session has used so far.
struct Used {
    /// Time of a processor, on the machine of the node.
    processor: Duration,
    /// Bytes that `ssh` has read: from the line, as nobody types.
    line: u64,
    /// Bytes that `ssh` has written: to the terminal, but for a few to the line.
    terminal: u64,
}

impl Used {
    fn by(console: &Pane, sshd: &Sshd) -> Self {
        let path = format!("/proc/{}/io", console.process());
        let io = fs::read_to_string(path).expect("it runs");
        let bytes = |name: &str| {
            let line = io.lines().find_map(|line| line.strip_prefix(name));
            line.expect("a line").trim().parse::<u64>().expect("a number")
        };
        let processor = family(sshd.process()).into_iter().map(processor_time).sum();
        Self { processor, line: bytes("rchar:"), terminal: bytes("wchar:") }
    }
}

/// A process, those that it has started, and theirs.
fn family(process: u32) -> Vec<u32> {
    let mut all = vec![process];
    let mut at = 0;
    while let Some(&id) = all.get(at) {
        // It may have ended meanwhile.
        let children = fs::read_to_string(format!("/proc/{id}/task/{id}/children"));
        let children = children.unwrap_or_default();
        all.extend(children.split_whitespace().map(|id| id.parse::<u32>().expect("a number")));
        at += 1;
    }
    all
}

fn processor_time(process: u32) -> Duration {
    // What has ended meanwhile has no threads, or one that cannot be read.
    let threads = fs::read_dir(format!("/proc/{process}/task")).into_iter().flatten().flatten();
    let times = threads.map(|thread| {
        let text = fs::read_to_string(thread.path().join("schedstat")).unwrap_or_default();
        let time = text.split(' ').next().and_then(|time| time.parse::<u64>().ok());
        Duration::from_nanos(time.unwrap_or_default())
    });
    times.sum()
}

/// `cargo test --release -p quorumcall --test all -- --ignored --nocapture what_a_log_in_by_ssh_costs`
#[test]
#[ignore = "it prints numbers"]
fn what_a_log_in_by_ssh_costs() {
    if let Some(why) = obstacle() {
        return test_support::skip(why);
    }
    let _turn = Turn::loaded();
    let mut world = World::found_with("ssh-cost", "metro");
    world.grow_to_three();
    let sshd = Sshd::start(&world);
    sshd.admit(&world, "operator", "olena");
    let mut took: Vec<_> = (0..STARTS)
        .map(|_| {
            let begun = Instant::now();
            let console = sshd.console("olena");
            console.until(&["service level"]);
            let took = begun.elapsed();
            assert!(console.quit());
            took
        })
        .collect();
    took.sort();
    let (median, worst) = (took[STARTS / 2], took[STARTS - 1]);
    println!("from ssh to the first useful screen: median {median:?}, worst {worst:?} of {STARTS}");

    let _work = Work::begin(&world);
    // The path of views, in the third line, says when a screen is there.
    for (screen, keys, path) in [
        ("wallboard", "1", "wallboard"),
        ("wall", "W", "wall"),
        ("agents", "4", "agents "),
        ("a queue", "\r", "wallboard ›"),
    ] {
        let console = sshd.console("olena");
        // From here, Enter opens the queue in which they wait.
        console.until(&["service level", "who waits in bench-backlog"]);
        look_at(console, &sshd, screen, keys, path);
    }
}

/// The same with `what_a_quiet_day`, which also times how soon a silent node is left.
#[test]
#[ignore = "it prints numbers"]
fn what_a_quiet_day_by_ssh_costs() {
    if let Some(why) = obstacle() {
        return test_support::skip(why);
    }
    let _turn = Turn::quiet();
    let mut world = World::found_with("ssh-quiet", "metro");
    world.grow_to_three();
    let sshd = Sshd::start(&world);
    sshd.admit(&world, "operator", "olena");
    let centre = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/centre.toml");
    world.must(&["apply", "-f", centre, "--yes", "--reason", "a small centre"]);
    let console = sshd.console("olena");
    console.until(&["service level"]);
    look_at(console, &sshd, "wallboard on a quiet day", "1", "wallboard");

    let took = (0..SILENCES).map(|silence| {
        let console = sshd.console("olena");
        console.until(&["service level", "node 1 kyiv"]);
        // At different times between two of its answers.
        std::thread::sleep(Duration::from_secs(2) + Duration::from_secs(1) * silence / SILENCES);
        world.signal("kyiv", Signal::STOP);
        let begun = Instant::now();
        console.until(&["this machine was silent, so"]);
        let took = begun.elapsed();
        world.signal("kyiv", Signal::CONT);
        assert!(console.quit());
        took
    });
    println!("the wallboard leaves a silent node after {:.2?}", took.collect::<Vec<_>>());
}

/// Opens a screen by its keys, and prints what it costs.
fn look_at(mut console: Pane, sshd: &Sshd, screen: &str, keys: &str, path: &str) {
    console.resize(SIZE.0, SIZE.1);
    console.press(keys);
    console.until_so(screen, |text| {
        let is_wide = text.lines().next().is_some_and(|line| line.chars().count() > 180);
        is_wide && text.lines().nth(2).is_some_and(|line| line.starts_with(path))
    });
    // What was drawn for the first time does not count.
    std::thread::sleep(Duration::from_secs(2));
    let (begun, before) = (Instant::now(), Used::by(&console, sshd));
    std::thread::sleep(LOOK_FOR);
    let (seconds, after) = (begun.elapsed().as_secs_f64(), Used::by(&console, sshd));
    let processor = after.processor.saturating_sub(before.processor).as_secs_f64();
    println!(
        "{screen}: {:.2} KB/s to the terminal, {:.2} KB/s over the line, {:.2} % of a core",
        (after.terminal - before.terminal) as f64 / seconds / 1_000.0,
        (after.line - before.line) as f64 / seconds / 1_000.0,
        processor * 100.0 / seconds
    );
    assert!(console.quit());
}
