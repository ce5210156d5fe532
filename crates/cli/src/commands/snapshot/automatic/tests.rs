//! Tests of the commands about automatic backups.

use acd::features::backups::{
    BackupFailure, BackupReport, BackupSettings, NodeBackups, OffSiteBackups, SavedBackup,
};
use proto::api::v1 as api;
use test_node::TestNode;

use crate::commands::tests::assert_documented;
use crate::testing::RunCli;

/// Starts a test node whose members have these reports.
fn with_reports(reports: impl IntoIterator<Item = Option<BackupReport>>) -> TestNode {
    let node = TestNode::start();
    let nodes = reports.into_iter().zip(1..).map(|(report, node)| api::NodeBackupStatus {
        node,
        site: "kyiv".into(),
        is_inactive: false,
        backups: report.map(|it| NodeBackups { node, report: Some(it), ..Default::default() }),
    });
    node.state().canned.backups.nodes = nodes.collect();
    node
}

/// Returns a report that answers every request.
fn answered(error: Option<&str>) -> Option<BackupReport> {
    Some(BackupReport {
        newest: Some(SavedBackup::default()),
        failure: error.map(|it| BackupFailure { detail: it.into(), ..Default::default() }),
        request: u64::MAX,
        ..Default::default()
    })
}

#[test]
fn status_shows_errors_and_remedies() {
    let node = with_reports([answered(None), answered(Some("disk \u{1b}[2Jerror")), None]);
    node.state().canned.backups.problems = vec![api::BackupProblem {
        kind: "backup-one-machine".into(),
        text: acd::alarm::backup_one_machine(),
        ..Default::default()
    }];
    let text = node.run(&["snapshot", "status"]).assert_ok().out;
    for expected in ["node 2 at kyiv: disk", "pending", "one machine", "off-site destination, or"] {
        assert!(text.contains(expected), "{expected}: {text}");
    }
    assert!(!text.contains('\u{1b}'), "{text}");
    let json = node.run(&["snapshot", "status", "-o", "json"]).assert_ok().json();
    assert_documented(&json);
    assert!(json["nodes"][2]["backups"]["count"].is_null(), "an unknown count is not 0: {json}");
}

#[test]
fn requested_backup_succeeds_only_if_every_location_does() {
    let run =
        |second| with_reports([answered(None), second]).run(&["snapshot", "now", "--wait", "1s"]);
    run(answered(None)).assert_ok();
    for (second, cause) in [
        (answered(Some("no space")), "node 2 at kyiv: no space"),
        (Some(BackupReport::default()), "waiting for node 2 at kyiv"),
    ] {
        let output = run(second);
        assert_eq!(output.error(), "E-PRECONDITION");
        assert!(output.err.contains(cause), "{}", output.err);
    }
}

#[test]
fn requested_backup_does_not_wait_for_an_inactive_node() {
    let node = with_reports([answered(None), Some(BackupReport::default())]);
    node.state().canned.backups.nodes[1].is_inactive = true;
    assert!(node.run(&["snapshot", "now", "--wait", "1s"]).assert_ok().out.contains("inactive"));
}

#[test]
fn former_destination_is_shown_with_its_error() {
    let node = with_reports([answered(None)]);
    let (destination, keep_ms) = ("/mnt/old".to_owned(), acd::time::Millis::days(1).0);
    let settings = Some(BackupSettings { destination, keep_ms, ..Default::default() });
    let former =
        OffSiteBackups { settings, report: answered(Some("denied")), ..Default::default() };
    node.state().canned.backups.former = vec![former];
    let text = node.run(&["snapshot", "status"]).assert_ok().out;
    assert!(text.contains("Former destination: /mnt/old") && text.contains("/mnt/old: denied"));
    assert_documented(&node.run(&["snapshot", "status", "-o", "json"]).assert_ok().json());
    assert_eq!(node.run(&["snapshot", "abandon", "/mnt/other", "--yes"]).error(), "E-NOT-FOUND");
    let plan = node.run(&["snapshot", "abandon", "/mnt/old", "--dry-run"]).assert_ok().out;
    assert!(plan.contains("delete them yourself"), "{plan}");
}

#[test]
fn sites_directory_is_listed() {
    let (node, site) = (TestNode::start(), tempfile::tempdir().expect("a directory"));
    let backups = site.path().join("node/backups");
    std::fs::create_dir_all(&backups).expect("writable");
    std::fs::write(backups.join("20270104T010000.120Z-0f.qc"), "").expect("writable");
    let site = site.path().to_str().expect("UTF-8");
    assert!(node.run(&["snapshot", "list", site]).assert_ok().out.contains("-0f.qc"));
    assert_eq!(node.run(&["snapshot", "inspect", site]).error(), "E-BACKUP-DAMAGED");
}

#[test]
fn destination_is_applied_exported_and_removed() {
    let node = TestNode::start();
    let remove = ["snapshot", "remove-destination", "--yes"];
    assert_eq!(node.run(&remove).error(), "E-NOT-FOUND");
    let table = "[backup]\ndestination = \"/mnt/backups\"\n";
    let file = node.write_file("centre.toml", table);
    node.run(&["apply", "-f", file.to_str().expect("UTF-8"), "--yes", "--reason", "test"])
        .assert_ok();
    let export = || node.run(&["config", "export"]).assert_ok().out;
    assert!(export().contains(table), "{}", export());
    assert_documented(&node.run(&["snapshot", "status", "-o", "json"]).assert_ok().json());
    node.run(&remove).assert_ok();
    assert!(!export().contains("[backup]"));
}

#[test]
fn erasure_says_when_its_backups_expire() {
    let node = TestNode::with_live_work();
    node.state().canned.backups.expire_by_ms = Some(1_893_456_000_000);
    let text = node.run(&["customer", "erase", "+380441234567", "--yes"]).assert_ok().out;
    assert!(text.contains("automatic backups keep the records until 20"), "{text}");
    assert!(!text.contains("save the output"), "{text}");
}
