//! Volumes with the ownership and permissions that Kubernetes gives them.

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown, symlink};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::Command;

use client::Identity;
use test_support::{ClusterPermit, quorumcall_binary};

use crate::orchestrated::{Deployment, Process};
use crate::world::{expect_success, reserve_address};

/// A uid and gid without an account.
const POD_ID: u32 = 10_001;

fn give_to_group(path: &Path, mode: u32) {
    chown(path, None, Some(POD_ID)).unwrap();
    fs::set_permissions(path, Permissions::from_mode(mode)).unwrap();
}

/// Changes a volume's permissions as the kubelet does at each start of a pod with `fsGroup`.
fn apply_fs_group(path: &Path) {
    let added = if path.is_dir() { 0o2770 } else { 0o660 };
    give_to_group(path, fs::metadata(path).unwrap().permissions().mode() | added);
    for entry in fs::read_dir(path).into_iter().flatten() {
        apply_fs_group(&entry.unwrap().path());
    }
}

#[test]
fn node_and_gateway_restart_on_fs_group_volumes() {
    test_support::require_root("running a node as another user");
    let _turn = ClusterPermit::acquire_idle();
    let mut sites = Deployment::new();
    give_to_group(sites.dir.path(), 0o750);
    // The build directory may be closed to other users. `install` copies in a process of its own,
    // so that no concurrent fork inherits the open file, which would cause ETXTBSY.
    sites.program = sites.path("quorumcall");
    expect_success(
        Command::new("install").arg(quorumcall_binary()).arg(&sites.program).output().unwrap(),
    );
    let start_pod = |command: &mut Command, volume: &str| {
        fs::create_dir_all(sites.path(volume).join("lost+found")).unwrap();
        apply_fs_group(&sites.path(volume));
        Process::spawn(command.uid(POD_ID).gid(POD_ID), sites.path(&format!("{volume}.log")))
    };
    let node = start_pod(&mut sites.command(0), "kyiv");
    sites.adopt_operator(&node);
    node.stop();
    let node = start_pod(&mut sites.command(0), "kyiv");
    node.wait_for_log("became leader");

    sites.add_gateway_principal();
    let secret = sites.path("secret/..data/identity");
    fs::create_dir_all(sites.path("secret/..data")).unwrap();
    fs::write(&secret, sites.run("identity issue web --days 1 --out -")).unwrap();
    symlink("..data/identity", sites.path("secret/identity")).unwrap();
    let config = format!(
        "identity = \"secret/identity\"\nsite = \"kyiv\"\n[http]\nlisten = \"{}\"\n",
        reserve_address()
    );
    fs::write(sites.path("gateway.toml"), config).unwrap();
    for (path, mode) in [("secret", 0o750), ("secret/..data", 0o750), ("gateway.toml", 0o440)] {
        give_to_group(&sites.path(path), mode);
    }
    let start_gateway = || {
        let mut command = Command::new(&sites.program);
        command.args(["gateway", "run", "--log", "debug"]).current_dir(&sites.dir);
        start_pod(command.env("STATE_DIRECTORY", sites.path("state")), "state")
    };
    give_to_group(&secret, 0o444);
    start_gateway().expect_exit(2);
    give_to_group(&secret, 0o440);
    assert!(Identity::load(&secret).is_err(), "this process is not in the group");
    start_gateway().wait_for_log("certificate renewed");

    // With the Secret's certificate, which expires tomorrow, a renewal would be due.
    let gateway = start_gateway();
    gateway.wait_for_log("certificate renewal is not due");
    assert!(!gateway.log().contains("certificate renewed"));
}
