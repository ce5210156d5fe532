//! Tests sessions at the only surviving site of three.

use serde_json::Value;

use super::sshd::Sshd;
use crate::sites::Operator;
use crate::world::{World, json, text};

/// The console's verdict without a quorum.
const NO_QUORUM: &str = "NO QUORUM";

/// Checks that SSH sessions at the only surviving site keep working when the other two sites are
/// lost.
///
/// The users `olena` and `vera` must have keys, `petro` must be revoked, and all three sites must
/// have a voter.
pub fn check_sessions_survive_site_loss(world: &mut World, sshd: &Sshd) {
    let lead = ["cluster", "transfer-leader", "--to", "2", "--yes", "--reason", "rehearsal"];
    let operator = Operator::at(world.identity.clone());
    operator.retry_until(&lead, |output| output.status.success());
    let mut olena = sshd.open_console("olena");
    olena.wait_for_text(&["Three cities", "olena", "supervisor"]);
    olena.press("2");
    olena.wait_for_text(&["dnipro", "leader"]);
    let of_vera = ["audit", "list", "--principal", "vera"];
    let before = login_count(&operator.watch_until(&of_vera, |_| true));

    // Kill the other follower first, so that no new leader can be elected.
    world.kill("dnipro");
    world.kill("lviv");
    olena.wait_for_text(&[NO_QUORUM]);
    // Without a leader the sites cannot be declared lost, but they must not show as active.
    olena.wait_until("two silent cities", |text| {
        let is_silent = |site_name: &str| {
            text.lines().any(|line| line.contains(site_name) && line.contains("unreachable"))
        };
        is_silent("lviv") && is_silent("dnipro")
    });

    // A user who logs in now, by key or by certificate, sees the same.
    let vera = sshd.open_console("vera");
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
        assert_eq!(refused.status.code(), Some(3), "{key} is read-only: {}", text(&refused.stderr));
    }
    sshd.certify("other", "authority", ("petro", "petro"), "+1h");
    let refused = sshd.ssh("other", &status);
    assert_eq!(refused.status.code(), Some(3), "{}\n{}", text(&refused.stderr), sshd.log());
    assert!(
        text(&refused.stderr).contains("access for petro has been revoked"),
        "{}",
        text(&refused.stderr)
    );
    vera.wait_for_text(&[NO_QUORUM, "vera", "supervisor", "quorum 1/3, need 2"]);

    // A dropped connection leaves no session behind and does not affect others.
    assert_eq!(sshd.session_count(), 2);
    vera.hang_up();
    sshd.wait_for_sessions_at_most(1);

    // A login made without a quorum is audited once the quorum returns, if the session is still
    // open.
    let vera = sshd.open_console("vera");
    vera.wait_for_text(&[NO_QUORUM]);

    // Two sites restore the quorum. Only a leader declares a site lost; the symbol depends on the
    // locale.
    world.start(&["run"], "dnipro");
    olena.wait_until("a lost city", |text| text.contains("X lost") || text.contains("✖ lost"));
    olena.wait_until("a leader", |text| !text.contains("NO QUORUM"));
    operator.watch_until(&of_vera, |audit_log| login_count(audit_log) > before);
    assert!(olena.quit() && vera.quit());
}

/// Returns the number of logins in the audit log.
fn login_count(audit_log: &Value) -> usize {
    let is_one = |entry: &&Value| entry["command"] == "sign in";
    audit_log["acts"].as_array().map_or(0, |entries| entries.iter().filter(is_one).count())
}
