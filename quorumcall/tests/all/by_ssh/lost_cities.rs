//! Sessions at the one city of three that is left.

use serde_json::Value;

use super::sshd::Sshd;
use crate::cities::Operator;
use crate::world::{World, json, text};

/// What a console says that shows old data.
const OLD: &str = "NO QUORUM: this is what node 1 has";

/// Olena and Vera have keys, Petro was revoked, and all three cities vote.
pub fn sessions_say_what_is_true_and_go_on(world: &mut World, sshd: &Sshd) {
    let lead = ["cluster", "transfer-leader", "--to", "2", "--yes", "--reason", "rehearsal"];
    let operator = Operator::at(world.identity.clone());
    operator.until_answered(&lead, |output| output.status.success());
    let mut olena = sshd.console("olena");
    olena.until(&["Three cities", "olena supervisor"]);
    olena.press("2");
    olena.until(&["dnipro", "leads"]);
    let of_vera = ["audit", "list", "--principal", "vera"];
    let before = log_ins(&operator.until(&of_vera, |_| true));

    // Without the other one, nobody can follow the leader that is killed.
    world.kill("dnipro");
    world.kill("lviv");
    olena.until(&[OLD]);
    // Nobody can declare them lost, but they do not count as active either.
    olena.until_so("two silent cities", |text| {
        let is_silent =
            |city: &str| text.lines().any(|line| line.contains(city) && line.contains("silent"));
        is_silent("lviv") && is_silent("dnipro")
    });

    // Who comes only now is told the same, by a key or by a certificate of OpenSSH.
    let vera = sshd.console("vera");
    let status = ["cluster", "status", "-o", "json"];
    let close = ["queue", "close", "billing", "--for", "1h", "--yes", "--reason", "rain"];
    let close = [&close[..], &["--timeout", "1s"]].concat();
    sshd.certify("other", "authority", ("olena", "olena"), "+1h");
    for key in ["vera", "other"] {
        let asked = sshd.ssh(key, &status);
        let why = text(&asked.stderr);
        assert_eq!(asked.status.code(), Some(3), "{key}: {why}\n{}", sshd.log());
        assert!(why.contains("E-NOTHING-DECIDED"), "{why}");
        let status = json(text(&asked.stdout));
        assert_eq!(status["decides"], false, "{status}");
        assert!(status["leader"].is_null(), "{status}");
        let is_true = |site: &Value| site["silent"] == (site["id"] != "kyiv");
        assert!(status["sites"].as_array().is_some_and(|all| all.iter().all(is_true)), "{status}");
        let refused = sshd.ssh(key, &close);
        assert_eq!(refused.status.code(), Some(3), "{key} only looks: {}", text(&refused.stderr));
    }
    sshd.certify("other", "authority", ("petro", "petro"), "+1h");
    let refused = sshd.ssh("other", &status);
    assert_eq!(refused.status.code(), Some(3), "{}\n{}", text(&refused.stderr), sshd.log());
    assert!(text(&refused.stderr).contains("petro was revoked"), "{}", text(&refused.stderr));
    vera.until(&[OLD, "vera supervisor", "1 of 3 voters answer, 2 are needed"]);

    // A line that breaks meanwhile leaves nothing behind, and is no matter to others.
    assert_eq!(sshd.sessions(), 2);
    vera.hang_up();
    sshd.until_only(1);

    // Whoever came in without a majority, and stays, is in the audit trail as soon as there is one.
    let vera = sshd.console("vera");
    vera.until(&[OLD]);

    // Two are a majority again. Only a leader declares a city lost; the symbol depends on the locale.
    world.start(&["run"], "dnipro");
    olena.until_so("a lost city", |text| text.contains("X lost") || text.contains("✖ lost"));
    olena.until_so("a leader", |text| !text.contains("NO QUORUM"));
    operator.until(&of_vera, |trail| log_ins(trail) > before);
    assert!(olena.quit() && vera.quit());
}

/// How many log-ins the audit trail has.
fn log_ins(trail: &Value) -> usize {
    let is_one = |act: &&Value| act["command"] == "sign in";
    trail["acts"].as_array().map_or(0, |acts| acts.iter().filter(is_one).count())
}
