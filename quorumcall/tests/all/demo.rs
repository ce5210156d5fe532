//! Tests of `demo` with real processes: simulated customers and agents, site loss and return.

use std::io::{BufRead, BufReader, Read};
use std::num::NonZero;
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::Instant;

use client::{Client, Identity};
use proto::api::v1 as api;
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::demo_run::{LIGHT_LOAD, dir, node_count, node_processes};
use crate::pane::Pane;
use crate::released::check_keys;
use crate::sites::Operator;
use crate::world::{TEST_TIMEOUT, text};

fn demo(args: &[&str]) -> Output {
    let mut command = Command::new(quorumcall_binary());
    command.arg("demo").args(args).output().expect("the binary starts")
}

/// Waits until the campaign of the demo in `directory` has finished two more conversations.
fn wait_for_campaign_conversations(directory: &Path) {
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    let _context = runtime.enter();
    let identity =
        Identity::load(&directory.join("cluster/operator.identity")).expect("an identity");
    let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("nodes");
    let conversations = || {
        let request = api::ListCampaignsRequest { linearizable: true, campaign: None };
        let listed = runtime.block_on(client.ask(request)).expect("a list");
        listed.campaigns[0].total.map_or(0, |total| total.answered - total.abandoned)
    };
    let (before, start) = (conversations(), Instant::now());
    while conversations() < before + 2 {
        assert!(start.elapsed() < TEST_TIMEOUT, "the campaign has stalled");
        test_support::back_off(start);
    }
}

#[test]
fn printed_command_opens_console_inside_island() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-island-console");
    let mut command = Command::new(quorumcall_binary());
    command.args(["demo", "-o", "json", "--cut-off", "kyiv@1s", "--duration", "90s"]);
    command.args(LIGHT_LOAD).arg("--data").arg(&directory);
    let demo = command.stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut lines = BufReader::new(demo.stderr.take().expect("a pipe")).lines();
    let hint = lines.find_map(|line| {
        let line = line.expect("UTF-8");
        eprintln!("{line}");
        Some(line.split_once("in another terminal: quorumcall ")?.1.to_owned())
    });
    let hint = hint.expect("the demo prints a command");
    let options: Vec<_> = hint.split(' ').collect();
    let run = |args: &[&str]| {
        let mut command = Command::new(quorumcall_binary());
        command.args(&options).args(args).args(["-o", "json"]).output().expect("the binary starts")
    };
    let parse = |output: Output| -> Value {
        serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
    };

    let pane = Pane::run(&options.iter().map(Path::new).collect::<Vec<_>>());
    pane.wait_for_text(&["kyiv ONLY", "billing"]);
    let queues = parse(run(&["queue", "list"]));
    assert_eq!(queues["freshness"]["island"], true, "{queues}");
    let status = parse(run(&["cluster", "status"]));
    assert_eq!(status["islands"][0]["site"], "kyiv", "{status}");
    // The drill still rejects everything else.
    let audit = run(&["audit", "list", "--timeout", "1s"]);
    assert!(text(&audit.stderr).contains("deliberately offline"), "{audit:?}");
    drop(pane);

    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    let printed: Vec<_> = lines.collect();
    assert!(demo.wait().expect("the process exits").success(), "{printed:?}");
}

#[test]
fn site_failover_neither_loses_nor_duplicates_offers() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-headless");
    let mut command = Command::new(quorumcall_binary());
    command.args(["demo", "--headless", "--seed", "7", "-o", "json", "--data"]).arg(&directory);
    command.args(LIGHT_LOAD).args([
        "--kill",
        "leader@3s",
        "--restore",
        "leader@9s",
        "--duration",
        "5m",
    ]);
    let demo = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    // Send Ctrl-C once failover and return are complete, rather than waiting out the duration.
    let mut printed = String::new();
    while !["routing resumed after", "is in service"]
        .iter()
        .all(|expected| printed.contains(expected))
    {
        let read = stderr.read_line(&mut printed).expect("UTF-8");
        assert!(read > 0, "the process exited unexpectedly: {printed}");
    }
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{printed}");
    let pages = ["\nTake calls in a browser", "\nWallboard"];
    let pages = pages.map(|page| format!("{page}: http://127.0.0.1:"));
    let logs = format!("{}; the logs are node-1.log", directory.display());
    for expected in pages.iter().chain([&logs]) {
        assert!(printed.contains(expected), "{expected}: {printed}");
    }
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    check_keys("demo", &report);

    let contacts = &report["contacts"];
    assert_eq!((&contacts["lost"], &contacts["double_offered"]), (&0.into(), &0.into()));
    assert_eq!(report["state_hash_equal"], true);
    let count = |name: &str| contacts[name].as_u64().expect(name);
    assert!(count("offered") > 20 && count("answered") > 0, "{contacts}");
    let parts = ["answered", "abandoned", "waiting", "ended_otherwise"];
    assert_eq!(parts.into_iter().map(count).sum::<u64>(), count("offered"), "{contacts}");

    let failover = &report["failover"][0];
    assert!(failover["routed_again_ms"].as_u64().is_some(), "{report}");
    assert_eq!(failover["had_leader"], true);
    assert!(failover["killed_at_s"].as_f64().is_some_and(|at| at >= 3.0), "{failover}");
    assert!(report["raft"]["leader_changes"].as_u64() >= Some(1), "{report}");
    assert!(report["raft"]["last_applied"].as_u64() > Some(0));

    let sites: Vec<_> = report["sites"].as_array().expect("a list").iter().collect();
    let ids: Vec<_> = sites.iter().map(|site| site["id"].as_str().expect("a valid ID")).collect();
    assert_eq!(ids, ["kyiv", "lviv", "dnipro"]);
    let nodes: u64 = sites.iter().filter_map(|site| site["nodes"].as_u64()).sum();
    assert_eq!(nodes, 5, "all nodes are running again");
    let level = &report["service_level"];
    assert_eq!((&level["target_s"], &level["target_pct"]), (&5.0.into(), &80.into()));

    assert_eq!(node_count(&directory), 0, "all processes have stopped");
    assert!(directory.join("node-1.log").exists() && directory.join("cluster/node-1").exists());
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn callers_of_a_destroyed_site_are_served_once() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-rescue");
    let mut command = Command::new(quorumcall_binary());
    command.args(["demo", "--headless", "--seed", "7", "-o", "json", "--data"]).arg(&directory);
    command.args(LIGHT_LOAD).args(["--destroy", "kyiv@4s", "--duration", "5m"]);
    let demo = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    let mut printed = String::new();
    while !printed.contains("is in service") {
        let read = stderr.read_line(&mut printed).expect("UTF-8");
        assert!(read > 0, "the process exited unexpectedly: {printed}");
    }
    wait_for_campaign_conversations(&directory);
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut printed).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{printed}");
    assert!(printed.contains(" 0 waiting. None lost or served twice."), "{printed}");

    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let rescue = &report["rescue"][0];
    let count = |name: &str| rescue[name].as_u64().expect(name);
    assert!(count("redialled") > 0 && count("called_back") > 0, "{rescue}");
    let served = count("redialled") + count("called_back") + count("finished");
    assert_eq!(served, count("waiting") + count("talking"), "{rescue}");
    std::fs::remove_dir_all(directory).expect("ours");
}

#[test]
fn manually_killed_node_fails_over_and_the_demo_continues() {
    let _turn = ClusterPermit::acquire_loaded();
    let directory = dir("demo-manual-kill");
    let mut command = Command::new(quorumcall_binary());
    command
        .args(["demo", "--headless", "--duration", "5m", "-o", "json", "--data"])
        .arg(&directory);
    let demo = command.args(LIGHT_LOAD).stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut demo = demo.expect("the binary starts");
    let mut stderr = BufReader::new(demo.stderr.take().expect("a pipe"));
    let mut log = String::new();
    let mut wait_for = |expected: &str| {
        while !log.contains(expected) {
            assert!(stderr.read_line(&mut log).expect("UTF-8") > 0, "the demo ended: {log}");
        }
    };
    wait_for("Wallboard: http://");
    let operator = Operator::at(directory.join("cluster/operator.identity"));
    let status = operator.watch_until(&["cluster", "status"], |json| json["leader"].is_u64());
    let leader = node_processes(&directory.join(format!("cluster/node-{}", status["leader"])));
    kill_process(leader[0], Signal::KILL).expect("the process is running");
    wait_for("was stopped externally");
    wait_for("restarting node");
    kill_process(Pid::from_child(&demo), Signal::INT).expect("the process is running");
    stderr.read_to_string(&mut log).expect("UTF-8");
    let output = demo.wait_with_output().expect("the process exits");
    assert_eq!(output.status.code(), Some(0), "{log}");
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!(report["contacts"]["lost"], 0);
    assert!(report["raft"]["leader_changes"].as_u64() >= Some(1), "{report}");
    assert_eq!(report["failover"].as_array().map(Vec::len), Some(1), "{report}");
    std::fs::remove_dir_all(directory).expect("ours");
}

/// Runs `work` while other threads saturate every CPU, as a build would.
fn under_cpu_load<T>(work: impl FnOnce() -> T) -> T {
    let is_built = AtomicBool::new(false);
    let builds = || {
        while !is_built.load(Ordering::Relaxed) {
            std::hint::spin_loop();
        }
    };
    thread::scope(|scope| {
        let threads = thread::available_parallelism().map_or(1, NonZero::get);
        (0..threads).for_each(|_| drop(scope.spawn(builds)));
        let done = work();
        is_built.store(true, Ordering::Relaxed);
        done
    })
}

#[test]
#[ignore = "saturates every core: `chaos-tests/before-release` runs it"]
fn failover_is_reported_under_cpu_load() {
    let _turn = ClusterPermit::acquire_loaded();
    let strikes = ["--headless", "--quiet", "--kill", "leader@10s", "--restore", "leader@20s"];
    let output = under_cpu_load(|| demo(&strikes));
    let printed = text(&output.stdout);
    assert_eq!(output.status.code(), Some(0), "{printed}{}", text(&output.stderr));
    // The number of waiting callers is random, as in the README's output.
    let kept =
        ["waiting: all positions kept.", "1 waiting: position kept.", "The queue was empty."];
    assert!(kept.iter().any(|sentence| printed.contains(sentence)), "{printed}");
    assert!(printed.contains("continue. 0 lost."), "{printed}");
}

#[test]
fn invalid_options_are_rejected_before_startup() {
    let taken = dir("demo-taken");
    std::fs::write(taken.join("something"), "").expect("writable");
    for (args, code, expected) in [
        (&["--kill", "odesa@1s"][..], 2, "E-BAD-SCHEDULE"),
        (&["--kill", "kyiv@1s", "--cut-off", "lviv@2s"], 2, "E-BAD-SCHEDULE"),
        (&["--headless", "--kill", "lviv@40s"], 2, "E-BAD-SCHEDULE"),
        (&["--duration", "0s"], 2, "E-BAD-SCHEDULE"),
        (&["--kill", "lviv"], 2, "such as lviv@10s"),
        (&["--data", taken.to_str().expect("UTF-8")], 3, "the directory is not empty"),
    ] {
        let output = demo(args);
        let printed = text(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{args:?}: {printed}");
        assert!(printed.contains(expected), "{args:?}: {printed}");
        assert!(output.stdout.is_empty());
    }
    std::fs::remove_dir_all(taken).expect("ours");
}
