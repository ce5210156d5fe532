//! Tests the load generator against clusters of real processes, checking its counts but never its
//! speed.

use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};

use serde_json::Value;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::load_generator::{SMALL, bench, result, small};
use crate::released::check_keys;
use crate::world::text;

/// Checks the JSON result of a benchmark that routed `contacts` contacts, at three commands per
/// contact.
fn check_routed_result(result: &Value, contacts: u64) {
    assert_eq!(result["contacts"], contacts, "{result}");
    assert_eq!(result["committed"], contacts * 3, "{result}");
    check_invariants(result);
}

/// Checks the invariants that the JSON result of any benchmark run must satisfy.
fn check_invariants(result: &Value) {
    check_keys("bench", result);
    assert_eq!(result["refused"], serde_json::json!({}));
    assert_eq!((&result["unavailable"], &result["unknown"]), (&0.into(), &0.into()));
    assert_eq!(result["state_hash_equal"], true);
    assert_eq!((&result["fsync"], &result["tls"]), (&true.into(), &true.into()));
    for name in ["p50", "p99", "max"] {
        assert!(result["latency_ms"][name].as_f64().is_some_and(|ms| ms > 0.0), "{result}");
    }
    assert!(result["commands_per_s"].as_f64().is_some_and(|rate| rate > 0.0));
}

#[test]
fn routed_contact_takes_three_commands_on_every_path() {
    let _turn = ClusterPermit::acquire_idle();
    let three = result(&small(&[]));
    check_routed_result(&three, 60);
    assert_eq!((&three["nodes"], &three["agents"]), (&3.into(), &9.into()));
    assert!(three["routed_per_s"].as_f64().is_some_and(|rate| rate > 0.0));
    assert!(three["routed_latency_ms"]["p50"].as_f64().is_some());
    let unary = result(&small(&["--nodes", "1", "--path", "unary", "--half-load"]));
    check_routed_result(&unary, 60);
    let half = &unary["half_load"];
    assert!(half["begun_per_s"].as_f64().is_some_and(|rate| rate > 0.0), "{unary}");
    assert!(half["latency_ms"]["p99"].as_f64().is_some_and(|ms| ms > 0.0), "{unary}");
    let sessions = result(&small(&["--nodes", "1", "--path", "sessions"]));
    check_routed_result(&sessions, 60);
    assert_eq!(sessions["sessions"]["broken"], 0);
    assert!(sessions["sessions"]["back_s"].is_null());
}

#[test]
fn paced_run_exits_with_its_verdict() {
    let _turn = ClusterPermit::acquire_idle();
    let output = bench(&small(&["--nodes", "1", "--path", "sessions", "--rate", "60"]));
    let paced: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    check_routed_result(&paced, 60);
    assert!(paced["seconds"].as_f64().is_some_and(|seconds| seconds >= 0.98), "{paced}");
    assert_eq!(paced["paced"]["target_per_s"], 60);
    // A busy machine may not sustain even this rate.
    let is_sustained = paced["paced"]["sustained"].as_bool().expect("a verdict");
    assert_eq!(output.status.code(), Some(i32::from(!is_sustained)), "{}", text(&output.stderr));
}

#[test]
fn agents_fail_over_when_their_node_dies() {
    let _turn = ClusterPermit::acquire_idle();
    let lost = result(&small(&["--path", "sessions", "--lose-node"]));
    check_routed_result(&lost, 60);
    assert!(lost["sessions"]["back_s"].as_f64().is_some_and(|seconds| seconds > 0.0), "{lost}");
    let single_node = bench(&["--path", "sessions", "--lose-node", "--nodes", "1"]);
    assert_eq!(single_node.status.code(), Some(2), "{}", text(&single_node.stderr));
    assert!(
        text(&single_node.stderr).starts_with("error E-BAD-SCHEDULE: "),
        "{}",
        text(&single_node.stderr)
    );
}

#[test]
fn command_mode_takes_two_commands_per_contact() {
    let _turn = ClusterPermit::acquire_idle();
    let commands = ["--mode", "commands", "--nodes", "1"];
    // A unit with no contact to hang up enqueues another. Responses arrive in any order, so up to
    // four contacts (the in-flight limit) remain at the end: 120 = 2 × contacts − remaining.
    let check_commands = |result: &Value| {
        let contacts = result["contacts"].as_u64().expect("a number");
        assert!((60..=62).contains(&contacts), "{result}");
        assert_eq!(result["committed"], 120, "{result}");
        check_invariants(result);
    };
    let stream = result(&small(&[&commands[..], &["--waiting", "25"]].concat()));
    check_commands(&stream);
    assert!(stream["routed_per_s"].is_null());
    assert_eq!(stream["waiting"], 25);
    check_commands(&result(&small(&[&commands[..], &["--path", "unary"]].concat())));
    let sessions = result(&small(&[&commands[..], &["--path", "sessions"]].concat()));
    assert_eq!((&sessions["committed"], &sessions["contacts"]), (&120.into(), &0.into()));
}

/// A node process restarted from the data directory that a benchmark left behind. It exits when the
/// test process does.
struct RestartedNode {
    node: Child,
    dir: PathBuf,
}

impl RestartedNode {
    fn start(dir: &Path) -> Self {
        let mut run = Command::new(quorumcall_binary());
        run.args(["node", "run", "--data"]).arg(dir.join("cluster/node-1"));
        run.arg("--stop-at-end-of-input").stdin(Stdio::piped()).stderr(Stdio::null());
        let node = run.spawn().expect("the binary starts");
        Self { node, dir: dir.to_owned() }
    }
}

impl Drop for RestartedNode {
    fn drop(&mut self) {
        // The node may have exited already.
        let _ = self.node.kill();
        let _ = self.node.wait();
        let _ = std::fs::remove_dir_all(&self.dir);
    }
}

#[test]
fn existing_cluster_accepts_bench_but_not_replay() {
    let _turn = ClusterPermit::acquire_idle();
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "bench-left");
    let named = dir.display().to_string();
    check_routed_result(&result(&small(&["--nodes", "1", "--folder", &named])), 60);
    let _left = RestartedNode::start(&dir);
    let identity = dir.join("cluster/operator.identity").display().to_string();
    check_routed_result(
        &result(&[&SMALL[..], &["--warm-up", "0s", "--identity", &identity]].concat()),
        60,
    );

    let header = "vru+line\tcall_id\tcustomer_id\tpriority\ttype\tdate\tvru_entry\tvru_exit\t\
                  q_start\tq_exit\tq_time\toutcome\tser_start\tser_exit\tser_time\tserver";
    let call = "A\t1\t0\t0\tPS\t990201\t8:00:00\t8:00:05\t0:00:00\t0:00:00\t0\tAGENT\t8:00:05\t\
                8:01:00\t55\tANAT";
    let log = format!("{header}\n{call}\n");
    let log = test_support::file(env!("CARGO_TARGET_TMPDIR"), "bench-left.tsv", log);
    let mut replay = Command::new(quorumcall_binary());
    replay.arg("replay").arg(&log).args(["--cities", "kyiv", "--identity", &identity]);
    let output = replay.output().expect("the binary starts");
    let stderr = text(&output.stderr);
    assert_eq!(output.status.code(), Some(1), "{stderr}");
    assert!(stderr.contains("error E-NOT-FOR-REPLAY: "), "{stderr}");
}
