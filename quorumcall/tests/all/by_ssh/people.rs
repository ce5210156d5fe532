//! Tests two users working concurrently in separate sessions.

use serde_json::Value;

use super::sshd::Sshd;
use crate::cities::Operator;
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

/// Each user and the queue they close.
const PEOPLE: [(&str, &str); 2] = [("olena", "post"), ("vera", "billing")];

/// Returns whether the audit log has this action by this user.
pub fn did(trail: &Value, who: &str, what: &str, subject: &str) -> bool {
    let is_it = |act: &Value| {
        act["principal"] == who && act["command"] == what && act["subject"] == subject
    };
    trail["acts"].as_array().is_some_and(|acts| acts.iter().any(is_it))
}

pub fn each_acts_as_themselves(world: &World, sshd: &Sshd) {
    let centre = world.data("centre.toml");
    std::fs::write(&centre, CENTRE).expect("writable");
    let centre = centre.display().to_string();
    world.must(&["apply", "-f", &centre, "--yes", "--reason", "two supervisors"]);
    for (who, _) in PEOPLE {
        sshd.admit(world, who, who);
    }

    // Both users complete each step before the next.
    let mut consoles = PEOPLE.map(|(who, _)| sshd.console(who));
    for (console, (who, _)) in consoles.iter_mut().zip(PEOPLE) {
        console.until(&["Three cities", &format!("{who} supervisor")]);
        console.press("Enight shift\r");
    }
    for (console, (_, queue)) in consoles.iter_mut().zip(PEOPLE) {
        console.until(&["READ-WRITE"]);
        console.press(&format!(":queue close {queue} --for 1h\r"));
    }
    for console in &mut consoles {
        console.consent();
        console.answer("Reason for the audit log", "a flood of letters\r");
    }
    for console in &consoles {
        console.until(&["v details"]);
    }
    let operator = Operator::at(world.identity.clone());
    let trail = operator.until(&["audit", "list"], |trail| {
        PEOPLE.iter().all(|(who, queue)| did(trail, who, "queue close", queue))
    });
    assert!(!did(&trail, "olena", "queue close", "billing"), "{trail}");
    assert!(!did(&trail, "vera", "queue close", "post"), "{trail}");
    for (who, _) in PEOPLE {
        assert!(did(&trail, who, "sign in", "ssh from 127.0.0.1"), "{trail}");
    }

    // Widening one user's window widens its contents.
    let [olena, vera] = consoles;
    vera.resize(40, 170);
    vera.until_so("a line of the new width", |text| {
        text.lines().next().is_some_and(|line| line.chars().count() > 150)
    });
    assert!(olena.quit() && vera.quit());

    // Another user's identity, given in the environment or on the command line, is ignored.
    let identity = world.identity.display().to_string();
    let environment = format!("SetEnv=QUORUMCALL_IDENTITY={identity}");
    let reopen = ["queue", "reopen", "billing", "--yes", "--identity", &identity];
    let reopened = sshd.ssh_with("vera", &["-o", &environment], &reopen);
    assert_eq!(reopened.status.code(), Some(0), "{}", text(&reopened.stderr));
    let trail = operator.until(&["audit", "list", "--linearizable"], |_| true);
    assert!(did(&trail, "vera", "queue reopen", "billing"), "{trail}");
    assert!(!did(&trail, "operator", "queue reopen", "billing"), "{trail}");

    // Nor can she gain another user's roles by registering her key for them.
    let key = format!("'{}'", sshd.public("vera").trim());
    let refused = sshd.ssh("vera", &["identity", "ssh-key", "add", "operator", "--key", &key]);
    assert_eq!(refused.status.code(), Some(5), "{}", text(&refused.stderr));
}
