//! Runs `deploy/check`.

use std::process::Command;

use super::kubernetes::DEPLOY_DIR;

/// Checks the files in `deploy/` with external validators. `CI` makes a missing validator a failure.
#[test]
fn deploy_files_pass_external_validators() {
    let output = Command::new(format!("{DEPLOY_DIR}/check")).env("CI", "true").output().unwrap();
    let stdout = String::from_utf8_lossy(&output.stdout);
    println!("{stdout}");
    assert!(output.status.success(), "{stdout}{}", String::from_utf8_lossy(&output.stderr));
}

#[test]
fn skipped_check_fails_in_ci() {
    // Simulate an old systemd and a kernel that denies access to its firewall. Exported bash
    // functions stand in for the binaries.
    let stubs = [
        ("systemd-analyze", "echo 'systemd 249 (249.11)'"),
        ("systemd-sysusers", ":"),
        ("promtool", ":"),
        ("nft", "return 1"),
        ("unshare", "return 1"),
    ];
    for (ci, word, succeeds) in [("", "skipped", true), ("true", "FAILED ", false)] {
        let mut check = Command::new(format!("{DEPLOY_DIR}/check"));
        for (program, script) in stubs {
            check.env(format!("BASH_FUNC_{program}%%"), format!("() {{ {script}; }}"));
        }
        let output = check.env("CI", ci).output().unwrap();
        let stdout = String::from_utf8_lossy(&output.stdout);
        for what in ["the service", "the firewall"] {
            assert!(stdout.contains(&format!("{word}  {what}: ")), "{stdout}");
        }
        assert_eq!(output.status.success(), succeeds, "{stdout}");
    }
}
