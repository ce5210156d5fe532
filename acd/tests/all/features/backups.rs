//! Automatic backups: the destination, the recovery key, the uploader and the checks.

use acd::command::{ClusterCommand, Command, Put, SiteCommand};
use acd::features::backups::limits::{
    AGE_MAX, CHECK_AGE_MAX, CHECKS_MAX, CONFIRMATION_GRACE, FIRST_BACKUP_GRACE, FORMER_MAX,
    HISTORY_MAX, INTERVAL, KEEP_DEFAULT, TEXT_BYTES_MAX,
};
use acd::features::backups::*;
use acd::features::channels::SealedSecret;
use acd::ids::{NodeId, Revision};
use acd::level;
use acd::reply::Reply;
use acd::text::Address;
use acd::time::Millis;

use crate::adversarial::rng::TestRng;
use crate::scene::*;
use crate::state_machine::snapshots::restored;

const KEY: &str = "1A2B";

pub fn set_secret(expected: Revision) -> BackupCommand {
    BackupCommand::SetSecret { expected, sealed: SealedSecret::new("CIPHERTEXT").ok() }
}

pub fn abandon(destination: &str) -> BackupCommand {
    let settings = Box::new(settings(|it| it.destination = destination.into()));
    BackupCommand::AbandonDestination { settings }
}

fn settings(change: impl FnOnce(&mut BackupSettings)) -> BackupSettings {
    let mut settings = BackupSettings {
        destination: "s3://backups/centre".into(),
        access_key_id: Some("AKIA1".into()),
        keep_ms: KEEP_DEFAULT.0,
        ..Default::default()
    };
    change(&mut settings);
    settings
}

fn put(change: impl FnOnce(&mut BackupSettings)) -> Command {
    Put::new(settings(change)).into()
}

fn revision(s: &Scene) -> Revision {
    Revision(s.centre.off_site_backups().map_or(0, |it| it.revision))
}

/// Returns a report on a backup that `node` has just taken and checked.
fn saved(s: &Scene, node: u64) -> BackupReport {
    let at_ms = s.centre.now().0;
    let newest = Some(SavedBackup { taken_ms: at_ms, node, ..Default::default() });
    let check = Some(RestoreCheck { at_ms, backup: newest, error: None });
    BackupReport { newest, check, count: 1, ..Default::default() }
}

fn local(node: u64, fingerprint: Option<&str>, report: BackupReport) -> BackupCommand {
    let (fingerprint, report) = (fingerprint.map(label), Box::new(report));
    BackupCommand::ReportLocal { node: NodeId(node), fingerprint, report }
}

fn report(s: &mut Scene, node: u64, change: impl FnOnce(&mut BackupReport)) {
    let mut report = saved(s, node);
    change(&mut report);
    s.apply_ok("node-1", local(node, Some(KEY), report));
}

fn report_off_site(s: &mut Scene, report: BackupReport) {
    let (revision, report) = (revision(s), Box::new(report));
    s.apply_ok("node-1", BackupCommand::ReportOffSite { revision, report });
}

fn confirm(fingerprint: &str) -> BackupCommand {
    BackupCommand::ConfirmKey { fingerprint: label(fingerprint) }
}

fn adopt(node: u64, fingerprint: &str) -> BackupCommand {
    BackupCommand::AdoptKey { node: NodeId(node), fingerprint: label(fingerprint) }
}

/// Sets the destination, and reports a backup there.
fn use_destination(s: &mut Scene, destination: &str) {
    s.apply_ok("olena", put(|it| it.destination = destination.into()));
    s.apply_ok("olena", set_secret(revision(s)));
    let uploaded = saved(s, 1);
    report_off_site(s, uploaded);
}

fn former(s: &Scene) -> Vec<String> {
    let former = restored(&s.centre).former_backup_destinations().to_vec();
    former.into_iter().map(|it| it.settings.unwrap().destination).collect()
}

fn report_former(s: &mut Scene, report: BackupReport) {
    let revision = Revision(s.centre.former_backup_destinations()[0].revision);
    s.apply_ok("node-1", BackupCommand::ReportOffSite { revision, report: Box::new(report) });
}

fn recovered() -> ClusterCommand {
    recovered_with(false)
}

fn recovered_with(new_authority: bool) -> ClusterCommand {
    ClusterCommand::Recovered {
        epoch: 7,
        node: NodeId(1),
        site: site("kyiv"),
        address: Address::new("kyiv-1:7400").unwrap(),
        incarnation: 99,
        new_authority,
    }
}

/// Returns three sites with backups and a confirmed key.
fn scene() -> Scene {
    let mut s = Scene::new();
    (1..=3).for_each(|node| report(&mut s, node, |_| {}));
    s.apply_ok("olena", confirm(KEY));
    s
}

/// Lists the problems after `later`. A problem that is no alarm yet is in parentheses.
fn problems(s: &Scene, later: Millis) -> Vec<String> {
    let problems = s.centre.backup_problems(s.centre.now().plus(later)).into_iter();
    let describe = |it: BackupProblem| {
        let id = format!("{} {}", it.kind, it.subject).trim().to_owned();
        if it.is_alarm { id } else { format!("({id})") }
    };
    problems.map(describe).collect()
}

fn past(limit: Millis) -> Millis {
    Millis(limit.0 + 1)
}

#[test]
fn backups_need_feature_level_7() {
    let mut s = Scene::at_level(level::AUTOMATIC_BACKUPS - 1);
    assert_eq!(s.refused("olena", put(|_| {})).code(), "needs-upgrade");
    assert_eq!(s.refused("olena", BackupCommand::Start).code(), "needs-upgrade");
    assert_eq!(s.refused("node-1", local(1, None, saved(&s, 1))).code(), "needs-upgrade");
}

#[test]
fn invalid_destinations_are_rejected() {
    let is_valid = |destination: &str| {
        let change = |it: &mut BackupSettings| {
            (it.destination, it.access_key_id) = (destination.into(), None);
        };
        validate_settings(&settings(change)).is_ok()
    };
    assert!(["/mnt/копії", "/mnt/a b/", "s3://b", "s3://b.c/x/y/"].into_iter().all(is_valid));
    for destination in ["", "/", "mnt", "/mnt/../etc", "/a\n", "s3://", "s3://k:s@b", "s3://b//x"] {
        assert!(!is_valid(destination), "{destination}");
    }
    let changes: [fn(&mut BackupSettings); 6] = [
        |it| it.destination = "/mnt/backups".into(),
        |it| it.endpoint = Some("https://key:secret@s3.test".into()),
        |it| it.endpoint = Some("s3.test".into()),
        |it| it.region = Some("eu/../x".into()),
        |it| it.access_key_id = Some("AKIA1 ".into()),
        |it| it.keep_ms = Millis::hours(23).0,
    ];
    for (case, change) in changes.into_iter().enumerate() {
        assert!(validate_settings(&settings(change)).is_err(), "case {case}");
    }
}

#[test]
fn secret_and_report_belong_to_their_destination() {
    for (command, keeps_secret, keeps_report) in [
        (put(|it| it.keep_ms *= 2), true, true),
        (put(|it| it.access_key_id = Some("AKIA2".into())), false, true),
        (put(|it| it.destination = "s3://other".into()), false, false),
        (put(|it| it.endpoint = Some("https://other.test".into())), false, false),
    ] {
        let mut s = scene();
        s.apply_ok("olena", put(|_| {}));
        s.apply_ok("olena", set_secret(revision(&s)));
        let (seen, report) = (revision(&s), saved(&s, 1));
        report_off_site(&mut s, report.clone());
        s.apply_ok("olena", command);
        let off_site = restored(&s.centre).off_site_backups().unwrap().clone();
        assert_eq!(off_site.sealed_secret.is_some(), keeps_secret);
        assert_eq!(off_site.report.is_some(), keeps_report);
        assert_eq!(s.refused("olena", set_secret(seen)).code(), "stale-revision");
        let late = BackupCommand::ReportOffSite { revision: seen, report: Box::new(report) };
        assert_eq!(s.try_as("node-1", late).is_ok(), keeps_report);
    }
}

#[test]
fn audit_log_omits_secrets_and_reports() {
    let mut s = Scene::new();
    s.apply_ok("olena", put(|_| {}));
    s.apply_ok("olena", set_secret(revision(&s)));
    s.apply_ok("olena", BackupCommand::DeleteDestination { expected: None });
    let entries = s.audit().len();
    report(&mut s, 1, |_| {});
    assert_eq!(s.audit().len(), entries);
    assert!(!format!("{:?}", s.audit()).contains("CIPHERTEXT"));
    let undo = *s.audit().last().unwrap().inverse.clone().unwrap();
    s.apply_ok("olena", undo);
    assert_eq!(s.centre.backup_settings(), Some(&settings(|_| {})));
    assert_eq!(s.centre.off_site_backups().unwrap().sealed_secret, None);
}

#[test]
fn first_backups_and_the_key_have_a_grace_period() {
    let mut s = Scene::new();
    assert!(problems(&s, Millis::days(9)).is_empty(), "no node runs a scheduler");
    report(&mut s, 1, |_| {});
    s.apply_ok("node-2", local(2, None, BackupReport::default()));
    assert_eq!(
        problems(&s, FIRST_BACKUP_GRACE),
        ["(backup-missing 2)", "(backup-missing 3)", "(recovery-key-unconfirmed)"]
    );
    assert_eq!(
        problems(&s, past(CONFIRMATION_GRACE)),
        ["backup-missing 2", "backup-missing 3", "backup-one-machine", "recovery-key-unconfirmed"]
    );
}

#[test]
fn each_fault_is_an_alarm_until_the_next_success() {
    fn failure(kind: FailureKind) -> Option<BackupFailure> {
        Some(BackupFailure { kind: kind.into(), ..Default::default() })
    }
    type Fault = fn(&mut BackupReport);
    let faults: [(Fault, _); 6] = [
        (|it| it.check_skipped = failure(FailureKind::NoSpace), "backup-check-skipped 2"),
        (|it| it.failure = failure(FailureKind::NoSpace), "backup-skipped 2"),
        (|it| it.failure = failure(FailureKind::Unspecified), "backup-failed 2"),
        (|it| it.list_failure = failure(FailureKind::Unspecified), "backup-list-stale 2"),
        (|it| it.check.as_mut().unwrap().error = Some("damaged".into()), "backup-unrestorable 2"),
        (|it| it.newest.as_mut().unwrap().taken_ms -= AGE_MAX.0 + 1, "backup-old 2"),
    ];
    let mut s = scene();
    for (fault, expected) in faults {
        report(&mut s, 2, fault);
        assert_eq!(problems(&s, Millis::ZERO), [expected]);
        report(&mut s, 2, |_| {});
        assert!(problems(&s, Millis::ZERO).is_empty());
    }
    assert!(!problems(&s, CHECK_AGE_MAX).contains(&"backup-unchecked".into()));
    assert!(problems(&s, past(CHECK_AGE_MAX)).contains(&"backup-unchecked".into()));
}

#[test]
fn generated_key_changes_only_if_it_is_lost_or_the_ca_is_replaced() {
    let mut s = Scene::new();
    let key = |s: &Scene| s.centre.recovery_key().map(|it| it.fingerprint.clone());
    s.apply_ok("node-1", adopt(1, "9F9F"));
    assert_eq!(s.refused("node-2", adopt(2, "7E7E")).code(), "invalid-config");
    // Node 2 has received the CA key, but not the generated key.
    report(&mut s, 2, |_| {});
    assert_eq!(key(&s).as_deref(), Some("9F9F"));
    assert!(!s.centre.node_backups(NodeId(2)).unwrap().has_key);

    s.apply_ok("olena", confirm("9F9F"));
    s.apply_ok("node-1", local(1, None, BackupReport::default()));
    s.apply_ok("node-2", adopt(2, "7E7E"));
    assert_eq!(key(&s).as_deref(), Some("7E7E"));
    assert_eq!(s.centre.recovery_key().unwrap().confirmed_by, None);

    for new_authority in [false, true] {
        let mut s = Scene::new();
        s.apply_ok("node-1", adopt(1, "9F9F"));
        s.apply_ok("node-1", recovered_with(new_authority));
        report(&mut s, 1, |_| {});
        assert_eq!(key(&s).as_deref(), Some(if new_authority { KEY } else { "9F9F" }));
    }
}

#[test]
fn sites_on_one_machine_count_once() {
    let mut s = scene();
    (1..=3).for_each(|node| report(&mut s, node, |it| it.machine = Some(7)));
    assert_eq!(problems(&s, Millis::ZERO), ["backup-one-machine"]);
    report(&mut s, 3, |it| it.machine = Some(8));
    assert!(problems(&s, Millis::ZERO).is_empty());
}

#[test]
fn used_destination_is_kept_until_it_is_finished_or_abandoned() {
    let mut s = scene();
    s.apply_ok("olena", put(|it| it.destination = "s3://typo".into()));
    use_destination(&mut s, "s3://a");
    use_destination(&mut s, "s3://b");
    s.apply_ok("olena", BackupCommand::DeleteDestination { expected: None });
    assert_eq!(former(&s), ["s3://a", "s3://b"]);
    assert!(s.centre.former_backup_destinations().iter().all(|it| it.sealed_secret.is_some()));
    assert!(problems(&s, Millis::ZERO).is_empty());

    let failure = Some(BackupFailure::default());
    for report in [
        BackupReport { failure: failure.clone(), ..Default::default() },
        BackupReport { list_failure: failure, ..Default::default() },
    ] {
        report_former(&mut s, report);
        assert_eq!(problems(&s, Millis::ZERO), ["backup-former-failed"]);
    }
    s.apply_ok("olena", abandon("s3://a"));
    assert!(problems(&s, Millis::ZERO).is_empty());
    assert!(s.try_as("olena", abandon("s3://a")).is_err());

    s.apply_ok("node-1", recovered());
    assert_eq!(former(&s), ["s3://b"]);
    report_former(&mut s, BackupReport { is_finished: true, ..Default::default() });
    assert!(former(&s).is_empty());
}

#[test]
fn former_destinations_are_limited_and_can_be_resumed() {
    let mut s = scene();
    (0..=FORMER_MAX).for_each(|number| use_destination(&mut s, &format!("s3://{number}")));
    assert_eq!(s.refused("olena", put(|_| {})).code(), "limit-reached");
    s.apply_ok("olena", put(|it| it.destination = "s3://1".into()));
    assert_eq!(former(&s), ["s3://0", "s3://2", "s3://3", "s3://4"]);
    let resumed = s.centre.off_site_backups().unwrap();
    assert!(resumed.is_used && resumed.sealed_secret.is_some());
}

#[test]
fn lost_site_has_no_backup_alarms() {
    let mut s = scene();
    s.lose("lviv");
    assert_eq!(problems(&s, past(AGE_MAX)), ["backup-old 1", "backup-old 3"]);
}

#[test]
fn single_node_needs_a_backup_on_another_machine() {
    let mut s = scene();
    s.apply_ok("node-1", recovered());
    assert!(s.centre.backup_reports().next().is_none(), "the new epoch has no backups");
    report(&mut s, 1, |_| {});
    assert_eq!(problems(&s, Millis::ZERO), ["backup-one-machine"]);
    s.apply_ok("olena", put(|_| {}));
    assert_eq!(problems(&s, INTERVAL), ["(backup-missing off-site)", "backup-one-machine"]);
    assert_eq!(problems(&s, past(INTERVAL))[0], "backup-missing off-site");
    let uploaded = saved(&s, 1);
    report_off_site(&mut s, BackupReport { is_on_node_machine: true, ..uploaded.clone() });
    assert_eq!(problems(&s, Millis::ZERO), ["backup-one-machine"]);
    report_off_site(&mut s, uploaded);
    assert!(problems(&s, Millis::ZERO).is_empty());
}

#[test]
fn new_key_needs_a_new_confirmation() {
    let mut s = scene();
    assert_eq!(s.centre.recovery_key().unwrap().confirmed_by.as_deref(), Some("olena"));
    s.apply_ok("node-1", local(1, Some("9F9F"), saved(&s, 1)));
    assert_eq!(problems(&s, Millis::ZERO), ["(recovery-key-unconfirmed)"]);
    assert_eq!(s.refused("olena", confirm(KEY)).code(), "invalid-config");
    s.apply_ok("olena", confirm("9F9F"));
    assert!(problems(&s, Millis::ZERO).is_empty());
}

#[test]
fn uploader_changes_only_when_it_must() {
    let choose = |s: &Scene, down: u64| {
        s.centre.choose_backup_uploader(|node| node.0 != down).map(|node| node.0)
    };
    assert_eq!(choose(&Scene::new(), 0), None);
    let mut s = scene();
    s.apply_ok("node-2", local(2, None, saved(&s, 1)));
    assert_eq!((choose(&s, 0), choose(&s, 1)), (Some(1), Some(3)), "node 2 has no key");
    s.apply_ok("node-1", BackupCommand::AssignUploader { node: NodeId(3) });
    assert_eq!(choose(&s, 0), Some(3));
    s.apply_ok("olena", put(|_| {}));
    let uploaded = saved(&s, 1);
    report_off_site(&mut s, uploaded);
    assert_eq!(choose(&s, 0), Some(1), "the destination has the files of node 1");

    s.retire(NodeId(3));
    assert_eq!(choose(&s, 1), None);
    s.apply_ok("node-1", SiteCommand::RemoveNode { node: NodeId(3) });
    assert_eq!((s.centre.backup_uploader(), s.centre.node_backups(NodeId(3))), (None, None));
}

#[test]
fn erased_data_expires_with_the_longest_retention() {
    let hours = |s: &Scene| {
        let now = s.centre.now();
        s.centre.backups_expire_by(now).map(|at| at.since(now).0 / Millis::hours(1).0)
    };
    assert_eq!(hours(&Scene::new()), None);
    let mut s = scene();
    assert_eq!(hours(&s), Some(3 * 24 + 12));
    s.apply_ok("olena", put(|_| {}));
    assert_eq!(hours(&s), Some(30 * 24 + 12));
    use_destination(&mut s, "s3://old");
    s.apply_ok("olena", BackupCommand::DeleteDestination { expected: None });
    s.advance(Millis::days(10));
    assert_eq!(hours(&s), Some(20 * 24 + 12), "the former destination still has the data");
}

#[test]
fn full_history_fits_a_snapshot() {
    let mut s = scene();
    assert_eq!(s.centre.backup_history().0.len(), 1, "three nodes count once");
    let error = clip_detail(&"я".repeat(TEXT_BYTES_MAX));
    for _ in 0..HISTORY_MAX {
        s.advance(INTERVAL);
        report(&mut s, 1, |it| it.check.as_mut().unwrap().error = Some(error.clone()));
    }
    let copy = restored(&s.centre);
    let (backups, checks) = copy.backup_history();
    assert_eq!((backups.len(), checks.len()), (HISTORY_MAX, CHECKS_MAX));
    assert_eq!(backups.last().unwrap().taken_ms, s.centre.now().0);
}

/// `Scene` checks the invariants after every command.
#[test]
fn random_commands_survive_snapshots() {
    for seed in 0..20 {
        let (rng, mut s) = (&mut TestRng::new(seed), scene());
        for _ in 0..60 {
            let (node, seen) =
                (rng.below(5), Revision(revision(&s).0.saturating_sub(rng.below(2))));
            let (key, at) = (rng.name(&[KEY, "9F9F"]), rng.name(&["kyiv", "lviv", "odesa"]));
            let options = Box::new(SiteLaunchOptions { site: at.into(), ..Default::default() });
            let report = Box::new(saved(&s, node));
            let (sender, command): (_, Command) = match rng.below(23) {
                0..3 => ("olena", put(|it| it.destination = format!("s3://{at}"))),
                3 => ("olena", BackupCommand::DeleteDestination { expected: Some(seen) }.into()),
                4..6 => ("olena", set_secret(seen).into()),
                6 => ("olena", BackupCommand::ExportKey { fingerprint: label(key) }.into()),
                7 => ("olena", confirm(key).into()),
                8 => ("olena", BackupCommand::Start.into()),
                9..13 => ("node-1", local(node, Some(key), *report).into()),
                13..15 => {
                    ("node-1", BackupCommand::ReportOffSite { revision: seen, report }.into())
                }
                15..17 => ("node-1", BackupCommand::AssignUploader { node: NodeId(node) }.into()),
                17..19 => ("node-1", BackupCommand::RecordSiteOptions { options }.into()),
                19..21 => ("olena", abandon(&format!("s3://{at}")).into()),
                21 => ("node-1", adopt(node, key).into()),
                _ => ("node-1", recovered().into()),
            };
            let is_start = command == BackupCommand::Start.into();
            let reply = s.try_as(sender, command);
            let revision = Revision(s.centre.backup_request());
            assert!(!is_start || reply == Ok(Reply::Revised { revision }), "seed {seed}");
            s.advance(Millis::hours(rng.below(20)));
            let (now, copy) = (s.centre.now(), restored(&s.centre));
            assert_eq!(copy.state_hash(), s.centre.state_hash(), "seed {seed}");
            assert_eq!(copy.backup_problems(now), s.centre.backup_problems(now), "seed {seed}");
        }
    }
}
