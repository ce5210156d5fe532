//! Replays a call log through a cluster of real processes. The results must match a local replay,
//! with nothing left behind.

use std::io::{BufRead, BufReader, Read};
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use test_support::{CALL_LOG, ClusterPermit, load_call_log, quorumcall_binary};

use crate::released::check_keys;

/// Comma-separated sites of the cluster through which call logs are replayed.
const SITES: &str = "kyiv,lviv,dnipro";

/// Writes a temporary file that only the calling test uses, and returns its path.
fn write_temp_file(name: &str, content: &[u8]) -> PathBuf {
    test_support::file(env!("CARGO_TARGET_TMPDIR"), name, content)
}

fn quorumcall() -> Command {
    Command::new(quorumcall_binary())
}

fn replay(file: &Path, args: &[&str]) -> Output {
    let mut command = quorumcall();
    command.arg("replay").arg(file).args(["--cities", SITES]).args(args);
    command.output().expect("the binary starts")
}

fn text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("UTF-8")
}

fn json(output: &Output) -> Value {
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

/// Replays the call log `log` both on a cluster and in process, and asserts that all result fields
/// match. State hashes are excluded because the cluster's state also records who bootstrapped it.
fn assert_same_results(log: &Path, args: &[&str]) -> Value {
    let of = |more: &[&str]| json(&replay(log, &[&["-o", "json"], more, args].concat()));
    let mut local = of(&["--local"]);
    let mut cluster = of(&[]);
    assert_eq!(cluster["state_hash_equal"], true);
    assert_eq!(cluster["replayed"]["state_hash_equal"], true);
    let whole = cluster.clone();
    for result in [&mut local, &mut cluster] {
        result.as_object_mut().expect("an object").remove("state_hash_equal");
        let replayed = result["replayed"].as_object_mut().expect("an object");
        replayed.remove("state_hash").expect("a hash");
        replayed.remove("state_hash_equal");
    }
    assert_eq!(cluster, local);
    whole
}

#[test]
fn cluster_replay_matches_local_replay() {
    let _turn = ClusterPermit::acquire_loaded();
    // Use only the first calls: the full log would take many minutes in this build.
    let all = load_call_log();
    let some: Vec<_> = all.split_inclusive(|byte| *byte == b'\n').take(301).collect();
    let log = write_temp_file("some-calls.tsv", &some.concat());
    let asked = json(&replay(&log, &["--local", "-o", "json"]));
    let asked =
        asked["replayed"]["longest_waits"][0]["contact"].as_str().expect("a contact waited");
    let result = assert_same_results(&log, &["--explain", asked]);
    check_keys("replay", &result);
    let replayed = &result["replayed"];
    assert_eq!((&replayed["lost"], &replayed["double_offered"]), (&0.into(), &0.into()));
    assert!(replayed["answered"].as_u64().is_some_and(|n| n > 0), "{replayed}");
    let chapters = result["explained"]["chapters"].as_array().expect("a story");
    assert!(chapters.iter().any(|chapter| chapter["why_it_waits"].is_object()), "{chapters:?}");
    assert!(chapters.iter().any(|chapter| chapter["why_this_agent"].is_string()), "{chapters:?}");
}

#[test]
fn replay_cluster_has_at_most_five_sites() {
    let log = write_temp_file("six-cities.tsv", CALL_LOG.as_bytes());
    let mut command = quorumcall();
    let output = command.arg("replay").arg(&log).args(["--cities", "a,b,c,d,e,f"]).output();
    let output = output.expect("the binary starts");
    assert_eq!(output.status.code(), Some(2));
    assert!(text(&output.stderr).starts_with("error E-BAD-CITIES: "), "{}", text(&output.stderr));
}

#[test]
fn invalid_cluster_options_report_code_and_remedy() {
    let log = write_temp_file("no-cluster.tsv", CALL_LOG.as_bytes());
    let missing = Path::new(env!("CARGO_TARGET_TMPDIR")).join("nobody.identity");
    let missing = missing.display().to_string();
    let full = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "full");
    std::fs::create_dir(full.join("something")).expect("the directory is writable");
    let full = full.display().to_string();
    for (args, code, exit) in [
        (&["--identity", &missing][..], "E-BAD-IDENTITY", 2),
        (&["--folder", &full], "E-LOCAL-CLUSTER", 3),
    ] {
        let output = replay(&log, args);
        let stderr = text(&output.stderr);
        assert_eq!(output.status.code(), Some(exit), "{stderr}");
        assert!(stderr.starts_with(&format!("error {code}: ")), "{stderr}");
        assert!(stderr.contains("\n  why: ") && stderr.contains("\n  do:  "), "{stderr}");
    }
}

#[test]
fn interrupt_stops_nodes_and_prints_log_location() {
    let _turn = ClusterPermit::acquire_idle();
    let log = write_temp_file("interrupted.tsv", CALL_LOG.as_bytes());
    let mut command = quorumcall();
    command.arg("replay").arg(&log).args(["--cities", "kyiv", "--speed", "1"]);
    command.stdout(Stdio::null()).stderr(Stdio::piped());
    let mut child = command.spawn().expect("the binary starts");
    let mut stderr = BufReader::new(child.stderr.take().expect("a pipe"));
    // Progress is printed once time advances in the cluster, which then runs at the log's own pace.
    let mut printed = String::new();
    while !printed.contains("calls so far") {
        let read = stderr.read_line(&mut printed).expect("words");
        assert!(read > 0, "the process exited unexpectedly: {printed}");
    }
    let dir = printed.lines().find_map(|line| line.strip_prefix("starting nodes at kyiv: "));
    let dir = PathBuf::from(dir.expect("a folder"));
    kill_process(Pid::from_child(&child), Signal::INT).expect("the process is running");
    let mut rest = String::new();
    stderr.read_to_string(&mut rest).expect("words");
    assert_eq!(
        child.wait().expect("the child process can be waited for").code(),
        Some(130),
        "{rest}"
    );
    assert!(rest.contains("error E-INTERRUPTED: "), "{rest}");
    assert!(rest.contains(&dir.display().to_string()), "{rest}");
    assert!(dir.join("node-1.log").exists() && !dir.join("cluster").exists());
    std::fs::remove_dir_all(dir).expect("mine");
}
