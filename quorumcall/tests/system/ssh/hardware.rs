//! Tests hardware security keys, using `security_key.rs` as a software device and driver.

use test_support::ClusterPermit;

use super::sshd::{SECOND_FACTOR_SOURCE, Sshd, run};
use crate::world::{World, json, text};

/// Debian's path for the helper that loads OpenSSH security key drivers.
const SK_HELPER_PATH: &str = "/usr/lib/openssh/ssh-sk-helper";
const DRIVER: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/system/ssh/security_key.rs");
const STATUS: [&str; 4] = ["cluster", "status", "-o", "json"];

#[test]
fn hardware_key_with_touch_logs_in_as_owner() {
    test_support::require_program(SK_HELPER_PATH, "openssh-client");
    let _turn = ClusterPermit::acquire_idle();
    let world = World::bootstrap_single("hardware-key");
    let sshd = Sshd::start(&world);
    // Compile the driver here. As a crate, it would rebuild all these tests on every switch between
    // rustc and Clippy, because Cargo keeps one copy of such a library for both.
    let driver = sshd.dir.join("driver.so").display().to_string();
    run("rustc", &["--edition", "2024", "--crate-type", "cdylib", "-o", &driver, DRIVER]);
    for (name, kind, needs) in [
        ("untouched", "ed25519-sk", &["-O", "no-touch-required"][..]),
        ("touched", "ed25519-sk", &[]),
        ("older", "ecdsa-sk", &[]),
        ("verified", "ed25519-sk", &["-O", "verify-required"]),
    ] {
        let file = sshd.dir.join(name).display().to_string();
        let key = ["-q", "-t", kind, "-w", &driver, "-N", "", "-C", name, "-f", &file];
        run("ssh-keygen", &[&key[..], needs].concat());
        sshd.register_key(&world, "operator", name);
    }
    sshd.register_key(&world, "operator", "olena");

    // Try each key both where it suffices alone and where a PIN or fingerprint is required as a
    // second factor.
    let driver = format!("SecurityKeyProvider={driver}");
    for (key, usual, strict) in [
        ("untouched", 255, 255),
        ("touched", 0, 255),
        ("older", 0, 255),
        ("verified", 0, 0),
        ("olena", 0, 255),
    ] {
        for (from, code) in [("127.0.0.1", usual), (SECOND_FACTOR_SOURCE, strict)] {
            let output = sshd.ssh_with(key, &["-o", &driver, "-b", from], &STATUS);
            let why = format!("{key} from {from}: {}\n{}", text(&output.stderr), sshd.log());
            assert_eq!(output.status.code(), Some(code), "{why}");
            if code == 0 {
                assert_eq!(json(text(&output.stdout))["leader"], 1);
            }
        }
    }

    // One touch covers all commands on a connection until the key is revoked.
    let path = format!("ControlPath={}", sshd.dir.join("shared").display());
    let shared = ["-o", "ControlMaster=auto", "-o", "ControlPersist=60", "-o", &path];
    let shared = [&shared[..], &["-o", &driver]].concat();
    let first = sshd.ssh_with("touched", &shared, &STATUS);
    assert_eq!(first.status.code(), Some(0), "{}", text(&first.stderr));
    world.must_run(&["identity", "ssh-key", "revoke", sshd.public_key("touched").trim()]);
    let next = sshd.ssh_with("touched", &shared, &STATUS);
    assert_eq!(next.status.code(), Some(3), "{}", text(&next.stderr));
    assert!(text(&next.stderr).contains("E-SSH"), "{}", text(&next.stderr));
    sshd.ssh_with("touched", &[&shared[..], &["-O", "exit"]].concat(), &[]);

    // A certificate also admits an unregistered hardware key.
    sshd.certify("touched", "authority", ("operator", "operator"), "+1h");
    let output = sshd.ssh_with("touched", &["-o", &driver], &STATUS);
    assert_eq!(output.status.code(), Some(0), "{}\n{}", text(&output.stderr), sshd.log());
}
