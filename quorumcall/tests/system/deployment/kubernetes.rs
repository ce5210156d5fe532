//! The container image and the Helm chart. The tests are implemented in `deploy/tests`.

use std::process::{Command, Stdio};

use test_support::{
    ClusterPermit, quorumcall_binary, require_cached, require_program, require_root,
};

use crate::world::text;

pub const DEPLOY_DIR: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../deploy");

/// Returns the command that runs a module or a test of `deploy/tests`.
pub fn deployment_test(name: &str) -> Command {
    require_root("create namespaces");
    let mut command = Command::new(format!("{DEPLOY_DIR}/tests/run"));
    command.args([quorumcall_binary(), name]);
    command
}

/// Asserts that a command succeeds, and returns its standard output.
#[track_caller]
pub fn run(command: &mut Command) -> String {
    let output = command.stdin(Stdio::null()).output().unwrap();
    assert!(output.status.success(), "{}{}", text(&output.stdout), text(&output.stderr));
    String::from_utf8(output.stdout).unwrap()
}

fn run_with_control_plane(name: &str) {
    require_cached("servers/bin/kube-apiserver");
    require_program("etcd", "etcd-server");
    let _permit = ClusterPermit::acquire_idle();
    run(&mut deployment_test(name));
}

#[test]
fn chart_passes_validation_and_restricted_pod_security() {
    run_with_control_plane("test_chart");
}

#[test]
fn sites_keep_contacts_through_disk_loss_move_and_upgrade() {
    run_with_control_plane("test_sites.SitesTest.test_disk_loss_move_and_upgrade");
}

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn cluster_is_backed_up_restored_and_scaled() {
    run_with_control_plane("test_sites.SitesTest.test_backup_restore_and_scaling");
}
