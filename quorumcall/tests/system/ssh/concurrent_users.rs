//! Tests two users working concurrently in separate sessions.

use serde_json::Value;

use super::sshd::Sshd;
use crate::sites::Operator;
use crate::world::{World, text};

const CENTRE: &str = r#"
[[queue]]
id = "post"
name = "Post"
[[queue]]
id = "billing"
name = "Billing"
[[principal]]
id = "olena"
roles = ["supervisor"]
[[principal]]
id = "vera"
roles = ["supervisor"]
[[principal]]
id = "petro"
roles = ["viewer"]
"#;

/// The two concurrent SSH users, each with the queue that they close.
const USERS: [(&str, &str); 2] = [("olena", "post"), ("vera", "billing")];

/// Returns whether the audit log shows that `principal` performed `action` on `subject`.
pub fn has_audit_entry(audit_log: &Value, principal: &str, action: &str, subject: &str) -> bool {
    let is_match = |entry: &Value| {
        entry["principal"] == principal && entry["command"] == action && entry["subject"] == subject
    };
    audit_log["acts"].as_array().is_some_and(|entries| entries.iter().any(is_match))
}

pub fn check_separate_identities(world: &World, sshd: &Sshd) {
    let centre = world.data_path("centre.toml");
    std::fs::write(&centre, CENTRE).expect("writable");
    let centre = centre.display().to_string();
    world.must_run(&["apply", "-f", &centre, "--yes", "--reason", "two supervisors"]);
    for (who, _) in USERS {
        sshd.register_key(world, who, who);
    }

    // Both users complete each step before the next.
    let mut consoles = USERS.map(|(who, _)| sshd.open_console(who));
    for (console, (who, _)) in consoles.iter_mut().zip(USERS) {
        console.wait_for_text(&["Three cities", who, "supervisor"]);
        console.press("Enight shift\r");
    }
    for (console, (_, queue)) in consoles.iter_mut().zip(USERS) {
        console.wait_for_text(&["READ-WRITE"]);
        console.press(&format!(":queue close {queue} --for 1h\r"));
    }
    for console in &mut consoles {
        console.confirm_plan();
    }
    for console in &consoles {
        console.wait_for_text(&["v details"]);
    }
    let operator = Operator::at(world.identity.clone());
    let audit_log = operator.watch_until(&["audit", "list"], |audit_log| {
        USERS.iter().all(|(who, queue)| has_audit_entry(audit_log, who, "queue close", queue))
    });
    assert!(!has_audit_entry(&audit_log, "olena", "queue close", "billing"), "{audit_log}");
    assert!(!has_audit_entry(&audit_log, "vera", "queue close", "post"), "{audit_log}");
    for (who, _) in USERS {
        assert!(has_audit_entry(&audit_log, who, "sign in", "ssh from 127.0.0.1"), "{audit_log}");
    }

    // Widening one user's window widens its contents.
    let [olena, vera] = consoles;
    vera.resize(40, 170);
    vera.wait_until("a line of the new width", |text| {
        text.lines().next().is_some_and(|line| line.chars().count() > 150)
    });
    assert!(olena.quit() && vera.quit());

    // Another user's identity, given in the environment or on the command line, is ignored.
    let identity = world.identity.display().to_string();
    let environment = format!("SetEnv=QUORUMCALL_IDENTITY={identity}");
    let reopen = ["queue", "reopen", "billing", "--yes", "--identity", &identity];
    let reopened = sshd.ssh_with("vera", &["-o", &environment], &reopen);
    assert_eq!(reopened.status.code(), Some(0), "{}", text(&reopened.stderr));
    let audit_log = operator.watch_until(&["audit", "list", "--linearizable"], |_| true);
    assert!(has_audit_entry(&audit_log, "vera", "queue reopen", "billing"), "{audit_log}");
    assert!(!has_audit_entry(&audit_log, "operator", "queue reopen", "billing"), "{audit_log}");

    // Nor can she gain another user's roles by registering her key for them.
    let key = format!("'{}'", sshd.public_key("vera").trim());
    let refused = sshd.ssh("vera", &["identity", "ssh-key", "add", "operator", "--key", &key]);
    assert_eq!(refused.status.code(), Some(5), "{}", text(&refused.stderr));
}
