//! A real node behind a real slow link: the short version of `chaos-tests/slow-line`.

use std::process::Command;

use test_support::{ClusterPermit, quorumcall_binary};

#[test]
fn node_catches_up_over_slow_link_without_blocking_commands() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut trial = Command::new(concat!(env!("CARGO_MANIFEST_DIR"), "/../chaos-tests/slow-line"));
    trial.args(["--agents", "1000", "--rounds", "2", "--limit", "60"]);
    trial.args(["--program", quorumcall_binary()]);
    let output = trial.output().expect("bash");
    let [stdout, stderr] = [&output.stdout, &output.stderr].map(|out| String::from_utf8_lossy(out));
    assert!(output.status.success(), "{stdout}{stderr}");
}
