//! Tests of the measurements, outcomes and risks, on constructed evidence.

mod service_gaps;

use acd::time::Millis;
use i18n::Language;
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::moment::What;
use proto::stored::v1::{IncidentEventKind as Event, IncidentKind, Outcome, OverflowCause, Plain};

use super::affected::{AffectedContacts, ContinuityOutcome, IslandPeriod};
use super::disruption::Disruption;
use super::evidence::{Evidence, Gaps, Objectives, SiteSettings};
use super::history::{ContinuityHistory, FailedCheck, VerifiedBackup};
use super::measurement::{Basis, Measurement, Verdict};
use super::model::ContinuityReport;
use super::search::{attribution_window, requests_for};
use super::skipped_drills::SkippedDrill;
use super::trace::ContactTrace;
use super::{layout, risks};
use crate::output::Freshness;

const DAY: u64 = Millis::days(1).0;
const NOW: u64 = 400 * DAY;
/// The time of the fault in each test.
const FAULT: u64 = 390 * DAY;

/// Returns the evidence of a well-prepared centre without outages.
fn evidence() -> Evidence {
    let backup = VerifiedBackup {
        taken_ms: NOW - DAY,
        verified_ms: NOW - DAY,
        by: "admin".into(),
        index: 7,
        read_back: true,
        has_ca_key: true,
    };
    let site = SiteSettings {
        site: "kyiv".into(),
        has_ingress: true,
        island_ms: Some(10_000),
        rescue_after_ms: Some(60_000),
    };
    Evidence {
        freshness: Freshness::of(Some(api::Freshness::default())).unwrap(),
        now_ms: NOW,
        period: 380 * DAY..NOW,
        objectives: Objectives { rto_ms: Some(5_000), rpo_ms: Some(0) },
        sites: vec![site],
        drill_age_max_ms: None,
        outages: Vec::new(),
        history: ContinuityHistory {
            drills: [(1, drill(300 * DAY, Some(true)))].into(),
            backups: vec![backup.clone()],
            restore_checks: vec![backup],
            ..ContinuityHistory::default()
        },
        quorum_risk: String::new(),
        failures: Ok(Vec::new()),
        has_quorum: true,
        alarms: Vec::new(),
        gaps: Gaps::default(),
    }
}

fn drill(started_ms: u64, same: Option<bool>) -> api::DrillReport {
    let scenario =
        Some(stored::drill_plan::Scenario::SiteLoss(stored::SiteLoss { site: "kyiv".into() }));
    let drill = stored::Drill {
        id: 1,
        plan: Some(stored::DrillPlan { scenario, ..Default::default() }),
        started_ms,
        lost_ms: Some(started_ms + 3_000),
        ended_ms: Some(started_ms + 60_000),
        nodes: vec![1],
        logs: vec![stored::LogCheck { node: 1, index: 5, same }],
        ..Default::default()
    };
    api::DrillReport { drill: Some(drill), ..Default::default() }
}

/// Returns an outage of Kyiv that lasts ten minutes. Events have a time after the fault.
fn outage(kind: IncidentKind, events: &[(u64, Event)]) -> stored::Incident {
    let event = |&(after_ms, kind): &(u64, Event)| stored::IncidentEvent {
        duration_ms: if kind == Event::SiteLost { 0 } else { after_ms },
        ..acd::features::incidents::event(FAULT + after_ms, kind, "kyiv")
    };
    stored::Incident {
        id: 1,
        kind: kind.into(),
        started_ms: FAULT,
        outage_ended_ms: FAULT + 600_000,
        sites: vec![stored::IncidentSubject { id: "kyiv".into(), active: false }],
        timeline: events.iter().map(event).collect(),
        ..Default::default()
    }
}

fn site_loss(after_ms: u64) -> stored::Incident {
    let mut incident = outage(IncidentKind::SiteLoss, &[(after_ms, Event::SiteLost)]);
    incident.timeline[0].duration_ms = after_ms;
    incident
}

fn measured(
    Measurement { value_ms, basis, verdict }: Measurement,
) -> (Option<u64>, Basis, Verdict) {
    (value_ms, basis, verdict)
}

fn risk_kinds(evidence: &Evidence) -> Vec<&'static str> {
    let report = ContinuityReport::new(evidence, "auditor");
    risks::assess(&report, evidence).iter().map(|risk| risk.kind).collect()
}

fn plain(event: Plain) -> What {
    What::Plain(event.into())
}

/// Returns a call in Kyiv whose second event is at the fault. Events are one second apart.
fn call(from: &str, events: Vec<What>, outcome: Outcome) -> ContactTrace {
    let attribute =
        |name: &str, value: &str| stored::Attribute { name: name.into(), value: value.into() };
    let items = vec![attribute("from", from), attribute("to", "600")];
    let is_callback = events.iter().any(|event| matches!(event, What::BecameCallback(_)));
    let channel = if is_callback { stored::Channel::Callback } else { stored::Channel::Voice };
    let event = |(n, what): (u64, What)| stored::Moment { after_ms: n * 1_000, what: Some(what) };
    ContactTrace::from(stored::ContactRecord {
        contact: "call".into(),
        site: "kyiv".into(),
        channel: channel.into(),
        arrived_ms: FAULT - 1_000,
        closed_ms: FAULT + 60_000,
        outcome: outcome.into(),
        attributes: stored::Attributes { items }.encode_to_vec().into(),
        way: (0..).zip(events).map(event).collect(),
        ..Default::default()
    })
}

#[test]
fn recovery_time_is_compared_with_the_rto() {
    let recovery =
        |incident, evidence| measured(Disruption::of_outage(&incident, &evidence).recovery_time);
    assert_eq!(
        recovery(site_loss(5_000), evidence()),
        (Some(5_000), Basis::Failover, Verdict::Met)
    );
    assert_eq!(recovery(site_loss(5_001), evidence()).2, Verdict::Missed);
    let unstated = Evidence { objectives: Objectives::default(), ..evidence() };
    assert_eq!(recovery(site_loss(5_001), unstated).2, Verdict::NoObjective);
    let island_only = outage(IncidentKind::Island, &[(9_000, Event::IslandStarted)]);
    assert_eq!(recovery(island_only, evidence()), (None, Basis::NotMeasured, Verdict::Unknown));
}

#[test]
fn events_are_judged_by_the_objectives_of_their_time() {
    let rto = |rto_ms| Objectives { rto_ms: Some(rto_ms), rpo_ms: Some(0) };
    let verdicts = |former_objectives, kept_from_ms| {
        let mut evidence = evidence();
        evidence.history =
            ContinuityHistory { former_objectives, kept_from_ms, ..evidence.history };
        let outage = Disruption::of_outage(&site_loss(3_000), &evidence);
        let drill = Disruption::of_drill(&drill(FAULT, Some(true)), &evidence).unwrap();
        assert_eq!(outage.recovery_time.verdict, drill.recovery_time.verdict);
        (outage.objectives, outage.recovery_time.verdict)
    };
    let changes = vec![(FAULT - DAY, rto(9_000)), (FAULT + 1, rto(2_000)), (NOW, rto(8_000))];
    assert_eq!(verdicts(changes.clone(), 0), (Some(rto(2_000)), Verdict::Missed));
    assert_eq!(verdicts(changes, FAULT + 1), (None, Verdict::Unknown));
    assert_eq!(verdicts(vec![(FAULT - 1, rto(2_000))], 0), (Some(rto(5_000)), Verdict::Met));
    assert_eq!(verdicts(vec![(NOW, Objectives::default())], 0).1, Verdict::NoObjective);
}

#[test]
fn longest_of_several_failures_counts() {
    let events = [
        (0, Event::SiteSuspect),
        (3_000, Event::SiteLost),
        (40_000, Event::QuorumRestored),
        (90_000, Event::SiteLost),
    ];
    let outage = Disruption::of_outage(&outage(IncidentKind::QuorumLoss, &events), &evidence());
    assert_eq!(
        measured(outage.recovery_time),
        (Some(40_000), Basis::QuorumRestored, Verdict::Missed)
    );
}

#[test]
fn site_loss_within_a_quorum_incident_is_named_and_measured() {
    let (restored, lost) = ((9_000, Event::QuorumRestored), (33_000, Event::SiteLost));
    for (events, recovery) in [
        (vec![restored, (30_000, Event::SiteSuspect), lost], "at least 3s (not proven)"),
        (vec![restored, lost], "unknown (not proven)"),
    ] {
        let outages = vec![outage(IncidentKind::QuorumLoss, &events)];
        let report = ContinuityReport::new(&Evidence { outages, ..evidence() }, "auditor");
        let text = layout::document(&report).to_markdown();
        for cells in [
            ["Incident 1 (quorum loss; site loss: kyiv)", "9s (missed)"],
            ["↳ quorum loss", "9s (missed)"],
            ["↳ site loss: kyiv", recovery],
        ] {
            let is_row = |line: &str| cells.iter().all(|cell| line.contains(cell));
            assert!(text.lines().any(is_row), "{cells:?}: {text}");
        }
    }
}

#[test]
fn restore_only_bounds_the_data_loss() {
    let incident = outage(IncidentKind::QuorumLoss, &[(600_000, Event::QuorumRestored)]);
    let mut evidence = evidence();
    let data_loss =
        |evidence: &Evidence| measured(Disruption::of_outage(&incident, evidence).data_loss);
    assert_eq!(data_loss(&evidence), (Some(0), Basis::QuorumCommit, Verdict::Met));
    evidence.history.recoveries_ms.push(FAULT);
    assert_eq!(data_loss(&evidence), (Some(600_000), Basis::Restore, Verdict::Unknown));
    evidence.objectives.rpo_ms = Some(DAY);
    assert_eq!(data_loss(&evidence).2, Verdict::Met);
}

#[test]
fn data_loss_is_unknown_while_an_island_may_be_unmerged() {
    let mut incident = site_loss(3_000);
    incident.sites[0].active = true;
    let outage = Disruption::of_outage(&incident, &evidence());
    assert_eq!(measured(outage.data_loss), (None, Basis::UnmergedIsland, Verdict::Unknown));
    assert_eq!(outage.ended_ms, None);
}

#[test]
fn drill_data_loss_follows_the_log_comparison() {
    for (same, verdict) in
        [(Some(true), Verdict::Met), (Some(false), Verdict::Missed), (None, Verdict::Unknown)]
    {
        let drill = Disruption::of_drill(&drill(FAULT, same), &evidence()).unwrap();
        assert_eq!((drill.data_loss.verdict, drill.recovery_time.value_ms), (verdict, Some(3_000)));
    }
}

#[test]
fn aborted_drill_is_a_risk_and_proves_no_rto() {
    for (by, risk) in [("node-1", "drill-failed"), ("olena", "drill-aborted")] {
        let (mut evidence, mut report) = (evidence(), drill(FAULT, Some(true)));
        report.drill.as_mut().unwrap().aborted =
            Some(stored::drill::Aborted { by: by.into(), ..Default::default() });
        assert_eq!(
            Disruption::of_drill(&report, &evidence).unwrap().recovery_time.verdict,
            Verdict::Unknown
        );
        evidence.history.drills.insert(2, report);
        assert_eq!(risk_kinds(&evidence), [risk]);
    }
}

#[test]
fn link_drill_has_a_recovery_time_without_a_test_call() {
    let recovery = |lost_ms, returning_ms| {
        let link = stored::LinkLoss { site: "kyiv".into(), other: "lviv".into() };
        let scenario = Some(stored::drill_plan::Scenario::LinkLoss(link));
        let plan = Some(stored::DrillPlan { scenario, ..Default::default() });
        let mut report = drill(FAULT, Some(true));
        report.drill = report.drill.map(|drill| stored::Drill {
            plan,
            lost_ms,
            returning_ms,
            stillness_ms: 110,
            ..drill
        });
        measured(Disruption::of_drill(&report, &evidence()).unwrap().recovery_time)
    };
    assert_eq!(recovery(None, None), (Some(110), Basis::LongestStall, Verdict::Met));
    let lost = Some(FAULT + 3_000);
    assert_eq!(
        recovery(lost, Some(FAULT + 9_000)),
        (Some(9_000), Basis::Rerouted, Verdict::Missed)
    );
    assert_eq!(recovery(lost, None), (None, Basis::NotMeasured, Verdict::Unknown));
}

#[test]
fn link_drill_with_a_test_call_is_unproven_unless_it_was_answered() {
    let recovery = |test_call| {
        let link = stored::LinkLoss { site: "kyiv".into(), other: "lviv".into() };
        let plan = Some(stored::DrillPlan {
            scenario: Some(stored::drill_plan::Scenario::LinkLoss(link)),
            test_call: Some(stored::TestCall { queue: "drills".into(), number: None }),
            ..Default::default()
        });
        let mut report = drill(FAULT, Some(true));
        // No site left service, which would meet the RTO in a drill without a test call.
        report.drill =
            report.drill.map(|drill| stored::Drill { plan, test_call, lost_ms: None, ..drill });
        measured(Disruption::of_drill(&report, &evidence()).unwrap().recovery_time)
    };
    let call =
        |answered_ms| Some(stored::drill::TestCallResult { answered_ms, ..Default::default() });
    for unanswered in [None, call(None)] {
        assert_eq!(recovery(unanswered), (None, Basis::NotMeasured, Verdict::Unknown));
    }
    assert_eq!(recovery(call(Some(FAULT + 4_000))), (Some(4_000), Basis::TestCall, Verdict::Met));
}

#[test]
fn each_history_has_one_outcome() {
    use ContinuityOutcome as Is;
    use Plain::{CalledDespiteIsland, Connected, Orphaned, Resumed, Stranded};
    let waiting = |rest: &[What]| [&[What::Enqueued("q".into()), plain(Stranded)], rest].concat();
    let talking = |rest: &[What]| [&[plain(Connected), plain(Orphaned)], rest].concat();
    let rescue = || What::BecameCallback(OverflowCause::SiteLost.into());
    let cases = [
        (
            waiting(&[plain(Resumed), plain(Connected)]),
            Outcome::Handled,
            Is::KeptPlace,
            Some(2_000),
        ),
        (waiting(&[plain(Resumed)]), Outcome::Abandoned, Is::KeptPlace, None),
        (talking(&[]), Outcome::Handled, Is::KeptPlace, Some(0)),
        (waiting(&[]), Outcome::Abandoned, Is::Lost, None),
        (waiting(&[]), Outcome::LostIngress, Is::Lost, None),
        (talking(&[]), Outcome::Orphaned, Is::Lost, None),
        // The cluster ended the conversation, but the returning ingress still had it.
        (talking(&[What::Transferred("q".into())]), Outcome::Orphaned, Is::KeptPlace, Some(0)),
        (waiting(&[rescue()]), Outcome::Withdrawn, Is::CallbackWithdrawn, None),
        (talking(&[rescue()]), Outcome::Unreached, Is::CalledBack, None),
        (talking(&[rescue(), plain(Connected)]), Outcome::Handled, Is::CalledBack, Some(2_000)),
        (
            waiting(&[rescue(), What::Redialled("new".into())]),
            Outcome::Redialled,
            Is::Redialled,
            None,
        ),
        (
            waiting(&[rescue(), plain(CalledDespiteIsland)]),
            Outcome::Unreached,
            Is::CalledDespiteIsland,
            None,
        ),
    ];
    let mut all = Vec::new();
    for (events, ending, outcome, delay_ms) in cases {
        let trace = call("+380441234567", events, ending);
        let contact = trace.assess(&(FAULT..=FAULT), &[], &[]).unwrap();
        assert_eq!(
            (contact.outcome, contact.served_ms.map(|at| at - FAULT)),
            (outcome, delay_ms),
            "{trace:?}"
        );
        assert!(trace.assess(&(0..=FAULT - 1), &[], &[]).is_none());
        all.push(contact);
    }
    let totals = AffectedContacts::new(all).totals;
    assert_eq!((totals.all.contacts, totals.all.served, totals.lost()), (12, 4, 3));
    assert_eq!(totals.by_outcome.values().map(|count| count.contacts).sum::<u64>(), 12);

    let withheld = call("anonymous", waiting(&[]), Outcome::LostIngress);
    assert_eq!(withheld.assess(&(FAULT..=FAULT), &[], &[]).unwrap().outcome, Is::LostWithoutNumber);
}

#[test]
fn island_covers_only_its_own_site_and_period() {
    let served = call(
        "+380441234567",
        vec![What::Enqueued("q".into()), plain(Plain::Connected)],
        Outcome::Handled,
    );
    let assess = |site: &str, started_ms| {
        let island = IslandPeriod { site: site.into(), started_ms, merged_ms: NOW };
        served
            .assess(&(0..=NOW), &[island], &[])
            .map(|contact| (contact.outcome, contact.served_ms))
    };
    assert_eq!(assess("kyiv", FAULT - 5_000), Some((ContinuityOutcome::Island, Some(FAULT))));
    assert_eq!((assess("lviv", FAULT), assess("kyiv", FAULT + DAY)), (None, None));
}

#[test]
fn margin_does_not_reach_into_neighbouring_disruptions() {
    let periods = [100_000..=200_000, 210_000..=u64::MAX];
    assert_eq!(attribution_window(&periods[0], &periods), 40_000..=209_999);
    assert_eq!(attribution_window(&periods[1], &periods), 200_001..=u64::MAX);
}

#[test]
fn searches_are_limited_to_the_disruption() {
    let outage = Disruption::of_outage(&site_loss(3_000), &evidence());
    let [all, callbacks] = &requests_for(&outage, &outage.period(), NOW)[..] else { panic!() };
    assert_eq!((all.site.as_deref(), all.from_ms), (Some("kyiv"), FAULT));
    assert!(all.to_ms.unwrap() < FAULT + DAY);
    assert_eq!(
        (Some(callbacks.from_ms), callbacks.channel()),
        (all.to_ms, stored::Channel::Callback)
    );
}

#[test]
fn each_weakness_is_a_risk() {
    assert_eq!(risk_kinds(&evidence()), [""; 0]);
    let check = |kind: &str, weaken: fn(&mut Evidence)| {
        let mut evidence = evidence();
        weaken(&mut evidence);
        assert_eq!(risk_kinds(&evidence), [kind]);
    };
    check("never-rehearsed", |it| it.history.drills.clear());
    check("never-rehearsed", |it| {
        let report = it.history.drills.get_mut(&1).unwrap();
        report.drill.as_mut().unwrap().aborted = Some(Default::default());
    });
    check("rehearsal-overdue", |it| it.drill_age_max_ms = Some(99 * DAY));
    check("no-backup", |it| it.history.backups.clear());
    check("old-backup", |it| it.history.backups[0].taken_ms = NOW - 3 * DAY);
    check("backup-without-ca-key", |it| it.history.backups[0].has_ca_key = false);
    check("no-restore-check", |it| it.history.restore_checks.clear());
    check("no-restore-check", |it| it.history.restore_checks[0].verified_ms = NOW - 9 * DAY);
    check("restore-check-failed", |it| {
        it.history.failed_checks.push(FailedCheck { at_ms: NOW, why: "truncated".into() });
    });
    check("restored", |it| it.history.recoveries_ms.push(FAULT));
    check("drill-skipped", |it| {
        let (schedule, why) = ("weekly".into(), "blackout".into());
        it.history.skipped_drills.insert(SkippedDrill { slot_ms: FAULT, schedule, why });
    });
    check("no-rescue", |it| it.sites[0].rescue_after_ms = None);
    check("no-island", |it| it.sites[0].island_ms = None);
    check("no-rto", |it| it.objectives.rto_ms = None);
    check("rto-missed", |it| it.outages.push(site_loss(9_000)));
    check("data-lost", |it| it.history.drills = [(1, drill(FAULT, Some(false)))].into());
    check("fragile-quorum", |it| it.quorum_risk = "one site".into());
    check("single-point-of-failure", |it| {
        let (scenario, weaknesses) = (Some(Default::default()), vec![api::Weakness::default()]);
        it.failures =
            Ok(vec![api::FailureAssessment { scenario, weaknesses, ..Default::default() }]);
    });
    check("resilience-unknown", |it| it.failures = Err("busy".into()));
    check("alarm", |it| it.alarms.push(stored::Alarm { critical: true, ..Default::default() }));
    check("incomplete-records", |it| it.gaps.incomplete = true);
}

#[test]
fn earlier_period_omits_later_events_and_backups() {
    let evidence =
        Evidence { period: 299 * DAY..301 * DAY, outages: vec![site_loss(3_000)], ..evidence() };
    let report = ContinuityReport::new(&evidence, "auditor");
    let [drill] = &report.disruptions[..] else { panic!("{report:?}") };
    assert!(drill.is_completed_drill());
    assert_eq!((report.backups.verified, report.backups.age_ms), (0, None));
}

#[test]
fn every_language_renders_every_table() {
    let evidence = Evidence { outages: vec![site_loss(9_000)], ..evidence() };
    for language in [Language::English, Language::Ukrainian, Language::Russian] {
        let html = language.scope(|| {
            let mut report = ContinuityReport::new(&evidence, "auditor");
            let lost = call("", vec![plain(Plain::Stranded)], Outcome::LostIngress);
            let lost = lost.assess(&(0..=NOW), &[], &[]).unwrap();
            report.totals.add(&lost);
            report.other_interruptions = AffectedContacts::new(vec![lost]);
            report.risks = risks::assess(&report, &evidence);
            layout::document(&report).to_html()
        });
        assert_eq!(
            (html.matches("<table>").count(), html.matches("<th>").count()),
            (5, 23),
            "{html}"
        );
        assert!(html.contains(&format!("<html lang=\"{}\">", language.code())));
    }
}

#[test]
fn automatic_backups_are_evidence() {
    use acd::features::backups::{BackupReport, OffSiteBackups, RestoreCheck, SavedBackup};

    let backup = |taken_ms| SavedBackup { taken_ms, node: 2, ..Default::default() };
    let check = RestoreCheck { at_ms: NOW - DAY, backup: Some(backup(NOW - DAY)), error: None };
    let report = Some(BackupReport { newest: Some(backup(NOW - 5)), ..Default::default() });
    let (kind, subject) = ("backup-failed".into(), "1".into());
    let mut evidence = evidence();
    (evidence.history.backups, evidence.history.restore_checks) = Default::default();
    evidence.history.add_automatic_backups(api::BackupStatus {
        history: vec![backup(NOW - DAY)],
        checks: vec![check],
        off_site: Some(OffSiteBackups { report, ..Default::default() }),
        problems: vec![api::BackupProblem { kind, subject, ..Default::default() }],
        ..Default::default()
    });
    let report = ContinuityReport::new(&evidence, "auditor");
    assert_eq!((report.backups.verified, report.backups.age_ms), (2, Some(5)));
    let risks = risks::assess(&report, &evidence);
    let risks: Vec<_> = risks.iter().map(|risk| (risk.kind, risk.subject.as_deref())).collect();
    assert_eq!(risks, [("backup-weakness", Some("backup-failed:1"))]);
}
