//! The load generator against a real etcd.

use std::process::{Command, Stdio};

use test_support::ClusterPermit;

use crate::load_generator::{result, small};
use crate::probing::Process;
use crate::world::{reserve_address, wait_for_listener};

#[test]
fn etcd_is_measured_with_same_client() {
    let _turn = ClusterPermit::acquire_idle();
    test_support::require_program("etcd", "etcd-server");
    let [client, peer] = [reserve_address(), reserve_address()];
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), "etcd").join("data");
    let mut command = Command::new("etcd");
    command.arg("--data-dir").arg(&dir);
    command.arg("--listen-client-urls").arg(format!("http://{client}"));
    command.arg("--advertise-client-urls").arg(format!("http://{client}"));
    command.arg("--listen-peer-urls").arg(format!("http://{peer}"));
    command.arg("--initial-advertise-peer-urls").arg(format!("http://{peer}"));
    command.arg("--initial-cluster").arg(format!("default=http://{peer}"));
    let process = command.stdout(Stdio::null()).stderr(Stdio::null()).spawn().expect("etcd starts");
    let _etcd = Process(process);
    let against = format!("etcd={client}");
    let more = ["--nodes", "1", "--mode", "commands", "--against", &against];
    wait_for_listener(&client);
    let result = result(&small(&more));
    let other = &result["against"];
    assert_eq!(other["system"], "etcd");
    assert!(other["per_s"].as_f64().is_some_and(|rate| rate > 0.0), "{result}");
    assert!(other["commands_ratio"].as_f64().is_some_and(|ratio| ratio > 0.0), "{result}");
}
