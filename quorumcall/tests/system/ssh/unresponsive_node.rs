//! Tests sessions whose local node is unresponsive.

use rustix::process::Signal;
use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::concurrent_users::has_audit_entry;
use super::sshd::Sshd;
use crate::sites::Operator;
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
    let _turn = ClusterPermit::acquire_idle();
    let mut world = World::bootstrap_single("ssh-silent");
    let sshd = Sshd::start(&world);
    sshd.register_key(&world, "operator", "olena");
    let centre = world.data_path("centre.toml");
    std::fs::write(&centre, CENTRE).expect("writable");
    world.must_run(&["apply", "-f", &centre.display().to_string(), "--yes", "--reason", "a queue"]);
    world.grow_to_three();

    let mut olena = sshd.open_console("olena");
    olena.wait_for_text(&["Three cities", "dnipro"]);
    world.signal("kyiv", Signal::STOP);
    olena.wait_for_text(&["the local node did not respond; tried"]);
    olena.wait_until("a lost city", |text| text.contains("LOST"));
    olena.press("Enight shift\r");
    olena.wait_for_text(&["READ-WRITE"]);
    olena.press(":queue close billing --for 1h\r");
    olena.confirm_plan();

    olena.wait_for_text(&["v details"]);
    assert!(olena.quit());
    let operator = Operator::at(world.identity.clone());
    let audit_log = operator.watch_until(&["audit", "list", "--linearizable"], |_| true);
    assert!(has_audit_entry(&audit_log, "operator", "queue close", "billing"), "{audit_log}");
    assert!(
        audit_log.to_string().contains("ssh from 127.0.0.1 by 127."),
        "the audit log names the host: {audit_log}"
    );
    let is_out = |all: &Value| all["identities"][0]["sessions"] == json!([]);
    operator.watch_until(&["identity", "list"], is_out);
    world.signal("kyiv", Signal::CONT);

    // A drill of the local site is followed through another node.
    let drill =
        ["drill", "run", "site-loss", "--site", "kyiv", "--duration", "5m", "--reason", "x"];
    let plan = [&drill[..], &["--dry-run"]].concat();
    operator.retry_until(&plan, |output| output.status.success());
    let console = sshd.open_console("olena");
    console.wait_for_text(&["via kyiv-1"]);
    let mut olena = sshd.run_in_terminal("olena", &[], &[&drill[..], &["--yes"]].concat());
    olena.wait_for_text(&["drill 1: kyiv was declared lost"]);
    console.wait_until("another node", |text| {
        ["via lviv-", "via dnipro-"].iter().any(|n| text.contains(n))
    });
    assert!(console.quit());
    world.must_run(&["drill", "abort", "1", "--yes", "--reason", "enough seen"]);
    olena.wait_for_text(&["is back in service"]);
    olena.press("\u{3}");
    assert!(!olena.wait_for_exit());
}
