//! A real node behind a real slow link: the short version of `chaos-tests/slow-line`.

use std::process::Command;

use test_support::ClusterPermit;

/// Exit code with which the `slow-line` script reports that it lacks permission to create networks.
const SKIPPED_EXIT_CODE: i32 = 77;

#[test]
fn node_catches_up_over_slow_link_without_blocking_commands() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut trial = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../chaos-tests/slow-line"));
    trial.args(["--agents", "1000", "--rounds", "2", "--limit", "60"]);
    trial.args(["--program", env!("CARGO_BIN_EXE_quorumcall")]);
    let output = trial.output().expect("bash");
    let why = String::from_utf8_lossy(&output.stderr);
    match output.status.code() {
        Some(0) => {}
        Some(SKIPPED_EXIT_CODE) => test_support::skip(why.trim()),
        _ => panic!("{}{why}", String::from_utf8_lossy(&output.stdout)),
    }
}
