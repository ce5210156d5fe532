//! Tests SSH logins against a real `sshd`: identity, permissions, and behaviour during site
//! failures.

mod certificates;
mod concurrent_users;
mod cost;
mod hardware;
mod lost_sites;
mod sshd;
mod unresponsive_node;

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use client::{Client, Identity};
use rustix::process::Signal;
use test_support::ClusterPermit;

use crate::world::{TEST_TIMEOUT, World, json, text};
use sshd::{SHORT_TIMEOUT_SOURCE, Sshd};

/// Registers an additional SSH key for the operator, valid for `validity`, which may be shorter
/// than the CLI's minimum of one day.
fn register_short_lived_key(world: &World, key: &str, validity: Millis) {
    let words: Vec<_> = key.split_whitespace().take(2).collect();
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("the clock is after 1970");
    let command = Command::Identity(IdentityCommand::PutSshKey {
        principal: PrincipalId::new("operator").expect("a slug"),
        key: PublicKey::new(&words.join(" ")).expect("a key"),
        name: Label::new("guest").expect("short"),
        expires: Some(LogTime(now.as_millis() as u64).plus(validity)),
    });
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    runtime.block_on(async {
        let identity = Identity::load(&world.identity).expect("an identity");
        let client = Client::new(&identity, &[], TEST_TIMEOUT).expect("a way");
        client.administer(&command, Some("a guest")).await.expect("the command is applied");
    });
}

#[test]
fn key_logs_in_as_owner_without_shell() {
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("ssh");
    let sshd = Sshd::start(&world);
    let status = ["cluster", "status", "-o", "json"];
    assert_eq!(sshd.ssh("olena", &status).status.code(), Some(255), "the key is unknown");

    sshd.register_key(&world, "operator", "olena");
    let output = sshd.ssh("olena", &status);
    assert_eq!(output.status.code(), Some(0), "{}\n{}", text(&output.stderr), sshd.log());
    assert_eq!(json(text(&output.stdout))["leader"], 1);
    assert_eq!(
        sshd.ssh("other", &status).status.code(),
        Some(255),
        "an unassigned key is rejected"
    );

    // Commands run as the user and return exit codes; the audit log records their origin.
    let close = sshd.ssh("olena", &["queue", "show", "billing"]);
    assert_eq!(close.status.code(), Some(1), "{}", text(&close.stderr));
    assert!(text(&close.stderr).contains("E-NOT-FOUND"), "{}", text(&close.stderr));
    let audit_log = world.must_run(&["audit", "list"]);
    assert!(audit_log.contains("ssh from 127.0.0.1"), "{audit_log}");

    // There is no shell, file access or forwarding.
    for (words, code) in [
        (&["sh", "-c", "id"][..], 2),
        (&["identity", "issue", "mallory", "--out", "/tmp/mallory"], 5),
        (&["demo", "--headless"], 5),
        (&["ssh", "enter", "0123456789abcdef0123456789abcdef"], 5),
        (&["cluster", "status;", "id"], 2),
    ] {
        let refused = sshd.ssh("olena", words);
        assert_eq!(refused.status.code(), Some(code), "{words:?}: {}", text(&refused.stderr));
        assert!(!text(&refused.stdout).contains("uid="), "{words:?}");
    }
    let port = format!("127.0.0.1:{}", sshd.port);
    let through = sshd.ssh_with("olena", &["-W", &port], &[]);
    assert!(!text(&through.stdout).contains("SSH-2.0"), "{:?}", text(&through.stdout));
    let back = ["-o", "ExitOnForwardFailure=yes", "-R", &format!("0:{port}")];
    assert_eq!(
        sshd.ssh_with("olena", &back, &status).status.code(),
        Some(255),
        "remote forwarding is rejected too"
    );
    let files = sshd.ssh_with("olena", &["-s"], &["sftp"]);
    assert_eq!(files.status.code(), Some(2), "{}", text(&files.stderr));

    // Several commands share a connection, and each uses the user's language.
    let shared = format!("ControlPath={}", sshd.dir.join("shared").display());
    let shared = ["-o", "ControlMaster=auto", "-o", "ControlPersist=60", "-o", &shared];
    let in_ukrainian = ["-tt", "-o", "SetEnv=LANG=uk_UA.UTF-8"];
    for _ in 0..2 {
        let options = [&shared[..], &in_ukrainian].concat();
        let listed = sshd.ssh_with("olena", &options, &["site", "list"]);
        assert_eq!(listed.status.code(), Some(0), "{}", text(&listed.stderr));
        assert!(text(&listed.stdout).contains("МАЙДАНЧИК"), "{}", text(&listed.stdout));
    }
    sshd.ssh_with("olena", &[&shared[..], &["-O", "exit"]].concat(), &[]);

    // A command cancelled at its prompt leaves no session behind, as checked below.
    let key = format!("'{}'", sshd.public_key("olena").trim());
    let revoke_args = ["identity", "ssh-key", "revoke", &key];
    let mut terminal = sshd.run_in_terminal("olena", &[], &revoke_args);
    terminal.wait_for_text(&["[y/N]"]);
    terminal.press("\u{3}");
    assert!(!terminal.wait_for_exit());

    // Nor does a vanished client, whose connection stays open but unresponsive.
    let vanished = sshd.run_in_terminal("olena", &["-b", SHORT_TIMEOUT_SOURCE], &revoke_args);
    vanished.wait_for_text(&["[y/N]"]);
    vanished.signal_foreground(Signal::STOP);
    sshd.wait_for_sessions_at_most(0);
    vanished.signal_foreground(Signal::CONT);
    assert!(!vanished.wait_for_exit());

    // The console survives a node restart and runs until the key is revoked.
    let console = sshd.open_console("olena");
    console.wait_for_text(&["Three cities", "kyiv"]);
    world.kill("kyiv");
    console.wait_for_text(&["NO RESPONSE for", "log in on another machine"]);
    world.start(&["run"], "kyiv");
    world.wait_for_status("it leads again", |status| status["leader"] == 1);
    console.wait_until("an answer", |text| {
        !text.contains("NO RESPONSE") && !text.contains("NO QUORUM")
    });
    let open = json(&world.must_run(&["identity", "list", "-o", "json"]));
    let open = &open["identities"][0]["sessions"];
    assert_eq!(open.as_array().map(Vec::len), Some(1), "finished commands have signed out: {open}");
    world.must_run(&["identity", "ssh-key", "revoke", sshd.public_key("olena").trim()]);
    assert_eq!(
        sshd.ssh("olena", &status).status.code(),
        Some(255),
        "a just-revoked key is rejected"
    );
    console.wait_for_text(&["log in again"]);
    assert!(!console.wait_for_exit());

    // An expiring key and certificate end their sessions while others keep working.
    register_short_lived_key(&world, &sshd.public_key("guest"), Millis::seconds(30));
    let output = sshd.ssh("guest", &status);
    assert_eq!(output.status.code(), Some(0), "{}\n{}", text(&output.stderr), sshd.log());
    sshd.certify("other", "authority", ("operator", "operator"), "+30s");
    let guests = ["guest", "other"].map(|key| sshd.open_console(key));
    for guest in &guests {
        guest.wait_for_text(&["Three cities"]);
    }
    concurrent_users::check_separate_identities(&world, &sshd);
    certificates::check_certificate_logins(&world, &sshd);
    world.grow_to_three();
    for guest in guests {
        guest.wait_for_text(&["log in again"]);
        assert!(!guest.wait_for_exit());
    }
    let start = Instant::now();
    while sshd.ssh("guest", &status).status.code() != Some(255) {
        assert!(start.elapsed() < TEST_TIMEOUT, "the key did not expire");
        test_support::back_off(start);
    }

    lost_sites::check_sessions_survive_site_loss(&mut world, &sshd);
}

#[test]
fn set_up_serves_an_ordinary_user_and_explains_failures() {
    test_support::require_root("run sshd");
    test_support::require_program("/usr/sbin/sshd", "openssh-server");
    let _turn = ClusterPermit::acquire_idle();
    let dir = tempfile::tempdir().expect("a directory");
    let mut script = phone_lab::network::command("timeout");
    script.args(["300", "sh", "-c", include_str!("set-up.sh"), "set-up.sh"]);
    let output = script.arg(test_support::quorumcall_binary()).arg(dir.path()).output();
    let output = output.expect("the process starts");
    assert!(output.status.success(), "{}\n{}", text(&output.stdout), text(&output.stderr));
}
