//! The Ansible role. The test is implemented in `deploy/tests`.

use std::process::Command;

use test_support::{require_cached, require_program};

use crate::deployment::kubernetes::{DEPLOY_DIR, deployment_test, run};

#[test]
#[ignore = "slow: `chaos-tests/before-release` runs it"]
fn role_installs_upgrades_and_replaces_nodes() {
    require_cached("venv/bin/ansible-playbook");
    require_program("systemd-nspawn", "systemd-container");
    let mut test = deployment_test("test_ansible");
    // The test's network namespace cannot reach a Debian mirror.
    let archive = run(&mut Command::new(format!("{DEPLOY_DIR}/tests/debian-archive")));
    run(test.env("DEBIAN_ARCHIVE", archive.trim()));
}
