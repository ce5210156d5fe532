//! Access by phone: deactivated agents, PINs, and outdated dial plans.

use std::fs;
use std::io::Write;
use std::path::Path;
use std::process::Stdio;
use std::time::Duration;

use phone_lab::{Asterisk, Call, Config, Phone, with_asterisk};

use crate::phones::fixture::PhoneFixture;
use crate::phones::kyiv_config;

pub const PIN: &str = "48027391";

/// Dora's own phone is 204, in Kyiv. Anna and Vira have the phones of their names.
const CENTRE_CONFIG: &str = r#"
[[queue]]
id = "support"
name = "Support"
wrap_up = "0s"

[[agent]]
id = "dora"
name = "Dora"
home_site = "kyiv"
phone = "204"
queues = { support = 1 }

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
phone = "anna"
queues = { support = 1 }

[[agent]]
id = "vira"
name = "Vira"
home_site = "kyiv"
phone = "vira"
queues = { support = 1 }
"#;

pub fn with_pin_prompts(config: Config) -> Config {
    let until_interrupted = Duration::from_secs(20);
    config.prompt("agent-pass", until_interrupted).prompt("auth-incorrect", until_interrupted)
}

pub fn set_pin(centre: &PhoneFixture, agent: &str) {
    let mut command = centre.cli().command(&["agent", "set-pin", agent, "--timeout", "60s"]);
    let mut process = command.stdin(Stdio::piped()).stdout(Stdio::null()).spawn().unwrap();
    writeln!(process.stdin.take().unwrap(), "{PIN}").unwrap();
    assert!(process.wait().unwrap().success());
}

/// Dials `*44204` on `phone`, and answers the prompts with `entries`.
pub async fn hot_desk_as_dora(phone: &Phone, entries: &[&str]) {
    let call: Call = phone.call("*44204");
    for (attempt, digits) in entries.iter().enumerate() {
        let prompt = if attempt == 0 { "agent-pass" } else { "auth-incorrect" };
        call.until_hears(prompt).await;
        // The first key stops the prompt, so that a repeated prompt is distinguishable.
        let (first, rest) = digits.split_at(1);
        call.send_dtmf(first);
        call.until_silent().await;
        call.send_dtmf(&format!("{rest}#"));
    }
    call.until_ended().await;
}

fn assert_no_file_contains(dir: &Path, text: &str) {
    for entry in fs::read_dir(dir).unwrap() {
        let path = entry.unwrap().path();
        if path.is_dir() {
            assert_no_file_contains(&path, text);
        } else if path.is_file() {
            // A running node may have deleted the file.
            let bytes = fs::read(&path).unwrap_or_default();
            assert!(!String::from_utf8_lossy(&bytes).contains(text), "{}", path.display());
        }
    }
}

#[test]
fn deactivation_ends_the_call_and_every_feature_code() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("deactivated", CENTRE_CONFIG);
        let kyiv = Asterisk::start(kyiv_config());
        let _connector = centre.start_connector("kyiv", &kyiv);
        let (ann, anna, vira) = (kyiv.caller("ann"), kyiv.phone("anna"), kyiv.phone("vira"));
        assert_eq!(anna.call("*45").until_ended().await.code, 0);
        let call = ann.call("600");
        let annas = anna.next_incoming_call().await;
        annas.answer();
        call.until_hears("anna").await;
        centre.wait_for_stage(&centre.wait_for_only_contact(), "connected");

        centre.must_succeed(&["identity", "revoke", "anna", "--yes", "--reason", "dismissed"]);
        annas.until_ended().await;
        call.until_hears("music").await;
        for code in ["*45", "*46", "*48", "*490441234567"] {
            assert_eq!(anna.call(code).until_ended().await.code, 486, "{code}");
        }
        centre.wait_for_presence("anna", "offline");

        // Vira has never had an account.
        assert_eq!(vira.call("*45").until_ended().await.code, 0);
        vira.next_incoming_call().await.answer();
        call.until_hears("vira").await;
    });
}

#[test]
fn hot_desking_needs_the_pin_and_locks_at_every_site() {
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("pins", CENTRE_CONFIG);
        let kyiv = Asterisk::start(with_pin_prompts(kyiv_config()));
        let lviv = Config::new("lviv", 2).phone("204", "204").phone("lobby", "209");
        let lviv = Asterisk::start(with_pin_prompts(lviv));
        let _kyiv_connector = centre.start_connector("kyiv", &kyiv);
        let _lviv_connector = centre.start_connector("lviv", &lviv);
        let (vira, lobby) = (kyiv.phone("vira"), lviv.phone("lobby"));
        assert_eq!(vira.call("*45").until_ended().await.code, 0);
        assert_eq!(vira.call("*44204").until_ended().await.code, 486, "Dora has no PIN");

        set_pin(&centre, "dora");
        hot_desk_as_dora(&vira, &["11", "22", "33"]).await;
        hot_desk_as_dora(&lobby, &["44", "55"]).await;
        assert_eq!(vira.call("*44204").until_ended().await.code, 486, "the PIN is locked");
        centre.wait_until_ready("vira");
        // Dora's own phone has registered at its second site.
        assert_eq!(lviv.phone("204").call("*44204").until_ended().await.code, 0);
        centre.wait_until_ready("dora");

        set_pin(&centre, "dora");
        hot_desk_as_dora(&vira, &["66", PIN]).await;
        centre.wait_for_presence("vira", "offline");
        centre.wait_until_ready("dora");
        centre.must_succeed(&["agent", "clear-pin", "dora", "--yes"]);
        centre.wait_for_presence("dora", "offline");

        let audit_log = centre.cli().run_ok(&["audit", "list"]);
        for name in ["agent set-pin", "incorrect pin", "agent clear-pin"] {
            assert!(audit_log.contains(name), "{audit_log}");
        }
        assert_no_file_contains(Path::new(&centre.file("")), PIN);
        assert!(!kyiv.log_tail().contains(PIN));
    });
}

#[test]
fn outdated_dial_plan_and_trunk_raise_alarms_and_the_pin_is_still_needed() {
    const ALARM: &str = "pbx-feature-failing:current-dial-plan@kyiv";
    with_asterisk(async || {
        let centre = PhoneFixture::bootstrap_with("old-dial-plan", CENTRE_CONFIG);
        let (current, outdated) = ("[quorumcall-revision]", "[unused]");
        let kyiv = kyiv_config().substitute("extensions.conf", current, outdated);
        let kyiv = kyiv.substitute("pjsip.conf", "allow_transfer = no", "allow_transfer = yes");
        let kyiv = Asterisk::start(kyiv);
        let mut connector = centre.start_connector("kyiv", &kyiv);
        let has_alarm = |json: &serde_json::Value| json["alarms"].to_string().contains(ALARM);
        centre.cli().watch_until(&["alarm", "list"], has_alarm);
        assert_eq!(kyiv.phone("vira").call("*44204").until_ended().await.code, 486);

        let ann = kyiv.caller("ann");
        let call = ann.call("600");
        call.until_hears("music").await;
        centre.cli().watch_until(&["alarm", "list"], |json| {
            json["alarms"].to_string().contains("pbx-feature-failing:trunk-options:trunk@kyiv")
        });
        call.hang_up();

        kyiv.edit_config("extensions.conf", outdated, current, "pbx_config.so");
        // A new connector checks at once, and a running one within a minute.
        connector.kill();
        connector.start();
        centre.cli().watch_until(&["alarm", "list"], |json| !has_alarm(json));
    });
}
