//! Tests SSH logins against a real `sshd`: identity, permissions, and behaviour during site
//! failures.

mod certificates;
mod cost;
mod hardware;
mod lost_cities;
mod people;
mod silent_node;
mod sshd;

use std::time::{Instant, SystemTime, UNIX_EPOCH};

use acd::command::{Command, IdentityCommand};
use acd::ids::PrincipalId;
use acd::ssh_key::PublicKey;
use acd::text::Label;
use acd::time::{LogTime, Millis};
use client::{Client, Identity};
use rustix::process::Signal;
use test_support::Turn;

use crate::world::{PATIENCE, World, json, text};
use sshd::{HASTY, Sshd, obstacle};

/// Registers another operator key with a shorter validity than the CLI's minimum of one day.
fn admit_for(world: &World, key: &str, time: Millis) {
    let words: Vec<_> = key.split_whitespace().take(2).collect();
    let now = SystemTime::now().duration_since(UNIX_EPOCH).expect("the clock is after 1970");
    let command = Command::Identity(IdentityCommand::PutSshKey {
        principal: PrincipalId::new("operator").expect("a slug"),
        key: PublicKey::new(&words.join(" ")).expect("a key"),
        name: Label::new("guest").expect("short"),
        expires: Some(LogTime(now.as_millis() as u64).plus(time)),
    });
    let runtime = tokio::runtime::Runtime::new().expect("threads");
    runtime.block_on(async {
        let identity = Identity::load(&world.identity).expect("an identity");
        let client = Client::new(&identity, &[], PATIENCE).expect("a way");
        client.administer(&command, Some("a guest")).await.expect("the command is applied");
    });
}

#[test]
fn key_logs_in_as_owner_without_shell() {
    if let Some(why) = obstacle() {
        return test_support::skip(why);
    }
    let _turn = Turn::quiet();
    let mut world = World::found("ssh");
    let sshd = Sshd::start(&world);
    let status = ["cluster", "status", "-o", "json"];
    assert_eq!(sshd.ssh("olena", &status).status.code(), Some(255), "the key is unknown");

    sshd.admit(&world, "operator", "olena");
    let came = sshd.ssh("olena", &status);
    assert_eq!(came.status.code(), Some(0), "{}\n{}", text(&came.stderr), sshd.log());
    assert_eq!(json(text(&came.stdout))["leader"], 1);
    assert_eq!(
        sshd.ssh("other", &status).status.code(),
        Some(255),
        "an unassigned key is rejected"
    );

    // Commands run as the user and return exit codes; the audit log records their origin.
    let close = sshd.ssh("olena", &["queue", "show", "billing"]);
    assert_eq!(close.status.code(), Some(1), "{}", text(&close.stderr));
    assert!(text(&close.stderr).contains("E-NOT-FOUND"), "{}", text(&close.stderr));
    let trail = world.must(&["audit", "list"]);
    assert!(trail.contains("ssh from 127.0.0.1"), "{trail}");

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
    let shared = format!("ControlPath={}", sshd.folder.join("shared").display());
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
    let key = format!("'{}'", sshd.public("olena").trim());
    let question = ["identity", "ssh-key", "revoke", &key];
    let mut asked = sshd.terminal("olena", &[], &question);
    asked.until(&["[y/N]"]);
    asked.press("\u{3}");
    assert!(!asked.ended());

    // Nor does a vanished client, whose connection stays open but unresponsive.
    let vanished = sshd.terminal("olena", &["-b", HASTY], &question);
    vanished.until(&["[y/N]"]);
    vanished.signal_foreground(Signal::STOP);
    sshd.until_only(0);
    vanished.signal_foreground(Signal::CONT);
    assert!(!vanished.ended());

    // The console survives a node restart and runs until the key is revoked.
    let console = sshd.console("olena");
    console.until(&["Three cities", "kyiv"]);
    world.kill("kyiv");
    console.until(&["NO RESPONSE for", "log in on another machine"]);
    world.start(&["run"], "kyiv");
    world.until("it leads again", |status| status["leader"] == 1);
    console
        .until_so("an answer", |text| !text.contains("NO RESPONSE") && !text.contains("NO QUORUM"));
    let open = json(&world.must(&["identity", "list", "-o", "json"]));
    let open = &open["identities"][0]["sessions"];
    assert_eq!(open.as_array().map(Vec::len), Some(1), "finished commands have signed out: {open}");
    world.must(&["identity", "ssh-key", "revoke", sshd.public("olena").trim()]);
    assert_eq!(
        sshd.ssh("olena", &status).status.code(),
        Some(255),
        "a just-revoked key is rejected"
    );
    console.until(&["log in again"]);
    assert!(!console.ended());

    // An expiring key and certificate end their sessions while others keep working.
    admit_for(&world, &sshd.public("guest"), Millis::seconds(30));
    let came = sshd.ssh("guest", &status);
    assert_eq!(came.status.code(), Some(0), "{}\n{}", text(&came.stderr), sshd.log());
    sshd.certify("other", "authority", ("operator", "operator"), "+30s");
    let guests = ["guest", "other"].map(|key| sshd.console(key));
    for guest in &guests {
        guest.until(&["Three cities"]);
    }
    people::each_acts_as_themselves(&world, &sshd);
    certificates::let_in_whom_they_name(&world, &sshd);
    world.grow_to_three();
    for guest in guests {
        guest.until(&["log in again"]);
        assert!(!guest.ended());
    }
    let begun = Instant::now();
    while sshd.ssh("guest", &status).status.code() != Some(255) {
        assert!(begun.elapsed() < PATIENCE, "the key did not expire");
        test_support::back_off(begun);
    }

    lost_cities::sessions_say_what_is_true_and_go_on(&mut world, &sshd);
}
