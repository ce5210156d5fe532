//! Tests sessions whose local node is unresponsive.

use rustix::process::Signal;
use serde_json::{Value, json};
use test_support::Turn;

use super::people::did;
use super::sshd::{Sshd, obstacle};
use crate::cities::Operator;
use crate::world::World;

const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
return_after = "1s"
[[queue]]
id = "billing"
name = "Billing"
"#;

#[test]
fn session_fails_over_to_other_nodes() {
    if let Some(why) = obstacle() {
        return test_support::skip(why);
    }
    let _turn = Turn::quiet();
    let mut world = World::found("ssh-silent");
    let sshd = Sshd::start(&world);
    sshd.admit(&world, "operator", "olena");
    let centre = world.data("centre.toml");
    std::fs::write(&centre, CENTRE).expect("writable");
    world.must(&["apply", "-f", &centre.display().to_string(), "--yes", "--reason", "a queue"]);
    world.grow_to_three();

    let mut olena = sshd.console("olena");
    olena.until(&["Three cities", "dnipro"]);
    world.signal("kyiv", Signal::STOP);
    olena.until(&["the local node did not respond; tried"]);
    olena.until_so("a lost city", |text| text.contains("X lost") || text.contains("✖ lost"));
    olena.press("Enight shift\r");
    olena.until(&["READ-WRITE"]);
    olena.press(":queue close billing --for 1h\r");
    olena.consent();
    olena.answer("Reason for the audit log", "nobody is there\r");
    olena.until(&["v details"]);
    assert!(olena.quit());
    let operator = Operator::at(world.identity.clone());
    let trail = operator.until(&["audit", "list", "--linearizable"], |_| true);
    assert!(did(&trail, "operator", "queue close", "billing"), "{trail}");
    assert!(
        trail.to_string().contains("ssh from 127.0.0.1 by 127."),
        "the audit log names the host: {trail}"
    );
    let is_out = |all: &Value| all["identities"][0]["sessions"] == json!([]);
    operator.until(&["identity", "list"], is_out);
    world.signal("kyiv", Signal::CONT);

    // A drill of the local site is followed through another node.
    let drill =
        ["drill", "run", "site-loss", "--site", "kyiv", "--duration", "5m", "--reason", "x"];
    let plan = [&drill[..], &["--dry-run"]].concat();
    operator.until_answered(&plan, |output| output.status.success());
    let console = sshd.console("olena");
    console.until(&["node 1 kyiv"]);
    let mut olena = sshd.terminal("olena", &[], &[&drill[..], &["--yes"]].concat());
    olena.until(&["drill 1: kyiv was declared lost"]);
    console
        .until_so("another node", |text| ["node 2 ", "node 3 "].iter().any(|n| text.contains(n)));
    assert!(console.quit());
    world.must(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]);
    olena.until(&["is back in service"]);
    olena.press("\u{3}");
    assert!(!olena.ended());
}
