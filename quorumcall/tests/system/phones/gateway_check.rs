//! The diagnoses of `quorumcall gateway check`. `softphone::firewall` checks a working site.

use std::fs;
use std::process::Command;

use phone_lab::{Asterisk, Config, with_asterisk};
use serde_json::Value;

/// Checks a stopped gateway with the given `[softphone]` keys. Returns a line for each finding.
fn check(asterisk: &Asterisk, password: &str, softphone: &str) -> String {
    let dir = tempfile::tempdir().expect("a directory");
    let config = format!(
        "identity = 'unused'\nsite = 'kyiv'\n\
         [asterisk]\nurl = 'http://{}/ari'\npassword = '{password}'\n\
         [http]\nlisten = '127.0.0.1:8080'\n[pages]\naddress = 'http://127.0.0.1:8080'\n\
         [softphone]\n{softphone}",
        asterisk.ari_address()
    );
    fs::write(dir.path().join("gateway.toml"), config).expect("a writable directory");
    let mut command = Command::new(test_support::quorumcall_binary());
    command.args(["gateway", "check", "-o", "json"]).env_clear().current_dir(&dir);
    let output = command.output().expect("the command runs");
    assert_eq!(output.status.code(), Some(2), "{output:?}");
    let report: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let line = |finding: &Value| {
        ["check", "status", "detail"].map(|key| finding[key].as_str().expect(key)).join(" ") + "\n"
    };
    report["checks"].as_array().expect("a list").iter().map(line).collect()
}

#[track_caller]
fn assert_findings(report: &str, expected: &[&str]) {
    for finding in expected {
        assert!(report.contains(finding), "{finding} is not in:\n{report}");
    }
}

#[test]
fn check_compares_endpoint_with_settings() {
    with_asterisk(async || {
        let listen = softphone::DEFAULT_LISTEN;
        let asterisk = Asterisk::start(Config::new("kyiv", 1).softphones(listen.ip(), listen));
        let check = |keys: &str| check(&asterisk, "lab-only", keys);
        assert_findings(
            &check("media_address = '127.0.0.1'\nstun = ['stun:127.0.0.1']"),
            &["asterisk ok", "srtp ok", "endpoint ok", "sip failed no response", "stun failed"],
        );
        assert_findings(&check("media_address = '127.0.0.2'"), &["endpoint failed media_address"]);
        let sip = asterisk.sip_address();
        assert_findings(
            &check(&format!("media_address = '192.0.2.1'\nlisten = '{sip}'")),
            &["endpoint failed contact", "sip failed another", "media-address warning"],
        );
    });
}

#[test]
fn check_reports_unprepared_asterisk() {
    with_asterisk(async || {
        let config = Config::new("kyiv", 1).substitute("modules.conf", "load = res_srtp.so", "");
        let (asterisk, keys) = (Asterisk::start(config), "media_address = '127.0.0.1'");
        assert_findings(&check(&asterisk, "wrong", keys), &["asterisk failed"]);
        assert_findings(
            &check(&asterisk, "lab-only", keys),
            &["srtp failed the module", "endpoint failed the PJSIP endpoint", "turn warning"],
        );
    });
}
