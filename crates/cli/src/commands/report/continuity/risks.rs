//! Derives a report's open risks.

use std::collections::BTreeSet;

use acd::time::Millis;
use i18n::resilience::{describe_remedy, describe_scenario, describe_weakness};
use i18n::{localise_received, tr};
use proto::api::v1::BackupProblem;
use proto::api::v1::weakness::Kind;

use super::affected::ContinuityOutcome;
use super::disruption::{Disruption, DisruptionKind};
use super::evidence::Evidence;
use super::measurement::{Basis, Verdict};
use super::model::{ContinuityReport, Risk, SiteReadiness};
use super::skipped_drills::SkippedDrill;
use super::wording;
use crate::output::{duration, time};

/// The age above which the last verified backup is a risk. It allows one daily backup to fail.
const BACKUP_AGE_MAX: Millis = Millis::days(2);
/// The age above which the last restore check is a risk. It suits a weekly check.
const RESTORE_CHECK_AGE_MAX: Millis = Millis::days(8);
/// The age above which a site's last drill is a risk, unless the settings state another.
const DRILL_AGE_MAX: Millis = Millis::days(183);

impl Risk {
    fn warning(kind: &'static str, text: impl Into<String>) -> Self {
        Self { kind, critical: false, subject: None, text: text.into() }
    }

    fn critical(kind: &'static str, text: impl Into<String>) -> Self {
        Self { critical: true, ..Self::warning(kind, text) }
    }

    fn about(self, subject: &str) -> Self {
        Self { subject: Some(subject.to_owned()), ..self }
    }
}

/// Returns the open risks, critical ones first.
pub(super) fn assess(report: &ContinuityReport, evidence: &Evidence) -> Vec<Risk> {
    let mut risks = completeness_risks(report, evidence);
    risks.extend(report.disruptions.iter().flat_map(disruption_risks));
    risks.extend(report.skipped_drills.iter().map(skipped_drill_risk));
    risks.extend(restore_risks(evidence));
    risks.extend(contact_risks(report));
    risks.extend(cluster_risks(evidence));
    risks.extend(single_points(evidence));
    risks.extend(backup_risks(evidence));
    risks.extend(evidence.history.backup_problems.iter().filter_map(automatic_backup_risk));
    risks.extend(report.sites.iter().flat_map(|site| site_risks(site, evidence)));
    risks.sort_by_key(|risk| !risk.critical);
    risks
}

fn completeness_risks(report: &ContinuityReport, evidence: &Evidence) -> Vec<Risk> {
    let gaps = report.gaps;
    let intervals = report.unknown_intervals.len();
    let risks = [
        (!evidence.has_quorum)
            .then(|| Risk::critical("no-quorum", tr!("continuity-risk-no-quorum"))),
        gaps.incomplete
            .then(|| Risk::critical("incomplete-records", tr!("continuity-risk-incomplete"))),
        gaps.truncated.then(|| Risk::critical("truncated", tr!("continuity-risk-truncated"))),
        (intervals > 0).then(|| {
            Risk::warning("unknown-interval", tr!("continuity-risk-unknown-interval", intervals))
        }),
        gaps.deleted_before_ms.map(|before| {
            Risk::warning("expired-records", tr!("continuity-risk-expired", time = time(before)))
        }),
    ];
    risks.into_iter().flatten().collect()
}

fn disruption_risks(disruption: &Disruption) -> Vec<Risk> {
    let Disruption { kind, id, recovery_time, data_loss, .. } = disruption;
    let name = wording::name(disruption);
    let is_outage = *kind == DisruptionKind::Outage;
    let is_unproven = [recovery_time, data_loss].iter().any(|it| it.verdict == Verdict::Unknown);
    let test_call_answered = disruption.drill.as_ref().and_then(|drill| drill.test_call_answered);
    let risks = [
        (is_outage && disruption.ended_ms.is_none())
            .then(|| Risk::critical("open-outage", tr!("continuity-risk-open-outage", name))),
        (recovery_time.verdict == Verdict::Missed)
            .then(|| Risk::critical("rto-missed", tr!("continuity-risk-rto-missed", name))),
        (data_loss.verdict == Verdict::Missed || data_loss.basis == Basis::LogsDiffer)
            .then(|| Risk::critical("data-lost", tr!("continuity-risk-data-lost", name))),
        (test_call_answered == Some(false))
            .then(|| Risk::critical("test-call-failed", tr!("continuity-risk-test-call", name))),
        disruption.drill.as_ref().and_then(|drill| match (drill.failed, &drill.aborted) {
            (true, _) => {
                Some(Risk::critical("drill-failed", tr!("continuity-risk-drill-failed", name)))
            }
            (_, Some(_)) => {
                Some(Risk::warning("drill-aborted", tr!("continuity-risk-drill-aborted", name)))
            }
            _ => None,
        }),
        (is_outage && is_unproven)
            .then(|| Risk::warning("objective-unproven", tr!("continuity-risk-unproven", name))),
    ];
    let subject = format!("{}:{id}", if is_outage { "incident" } else { "drill" });
    risks.into_iter().flatten().map(|risk| risk.about(&subject)).collect()
}

fn skipped_drill_risk(SkippedDrill { slot_ms, schedule, why }: &SkippedDrill) -> Risk {
    let (time, why) = (time(*slot_ms), localise_received(why));
    Risk::warning("drill-skipped", tr!("continuity-risk-drill-skipped", schedule, time, why))
        .about(&format!("schedule:{schedule}"))
}

/// Returns the restores and recoveries of the period, and the last restore check if it failed.
fn restore_risks(Evidence { history, period, outages, .. }: &Evidence) -> Vec<Risk> {
    // A restore's entry has the time of its backup, which may precede the period.
    let from_ms = outages.iter().map(|outage| outage.started_ms).fold(period.start, u64::min);
    let restores =
        history.recoveries_ms.iter().filter(|at_ms| (from_ms..=period.end).contains(*at_ms));
    let restores = restores.map(|at_ms| {
        Risk::critical("restored", tr!("continuity-risk-restored", time = time(*at_ms)))
    });
    let failed_check = history.failed_restore_check(u64::MAX);
    let failed_check =
        failed_check.map(|it| Risk::critical("restore-check-failed", wording::failed_check(it)));
    restores.chain(failed_check).collect()
}

fn contact_risks(report: &ContinuityReport) -> Vec<Risk> {
    let (lost, callbacks) =
        (report.totals.lost(), report.totals.by_outcome[&ContinuityOutcome::CalledBack]);
    let unreached = callbacks.contacts - callbacks.served;
    let risks = [
        (lost > 0)
            .then(|| Risk::critical("contacts-lost", tr!("continuity-risk-contacts-lost", lost))),
        (unreached > 0).then(|| {
            Risk::warning("callbacks-unreached", tr!("continuity-risk-unreached", unreached))
        }),
    ];
    risks.into_iter().flatten().collect()
}

/// Returns each weakness of the failure matrix once, apart from a quorum that is already reported.
fn single_points(evidence: &Evidence) -> Vec<Risk> {
    let failures = match &evidence.failures {
        Ok(failures) => failures,
        Err(why) => {
            return vec![Risk::warning("resilience-unknown", tr!("resilience-risk-unknown", why))];
        }
    };
    let (mut risks, mut listed) = (Vec::new(), BTreeSet::new());
    for (scenario, failure) in failures.iter().filter_map(|it| Some((it.scenario.as_ref()?, it))) {
        for weakness in &failure.weaknesses {
            let is_reported = weakness.kind() == Kind::Quorum && !evidence.quorum_risk.is_empty();
            if !is_reported && listed.insert((&scenario.sites, weakness.kind, &weakness.subject)) {
                let text = tr!(
                    "resilience-risk",
                    failure = describe_scenario(scenario),
                    what = describe_weakness(weakness),
                    remedy = describe_remedy(weakness),
                );
                let subject = format!("site:{}", scenario.sites.join("~"));
                risks.push(Risk::critical("single-point-of-failure", text).about(&subject));
            }
        }
    }
    risks
}

fn cluster_risks(evidence: &Evidence) -> Vec<Risk> {
    let Evidence { quorum_risk, objectives, alarms, .. } = evidence;
    let why = localise_received(quorum_risk);
    let risks = [
        (!why.is_empty())
            .then(|| Risk::critical("fragile-quorum", tr!("continuity-risk-quorum", why))),
        objectives.rto_ms.is_none().then(|| Risk::warning("no-rto", tr!("continuity-risk-no-rto"))),
        objectives.rpo_ms.is_none().then(|| Risk::warning("no-rpo", tr!("continuity-risk-no-rpo"))),
    ];
    // Shelving hides an alarm from operators, but does not remove its cause.
    let alarms = alarms.iter().filter(|alarm| alarm.critical).map(|alarm| {
        let (text, since) = (localise_received(&alarm.text), time(alarm.since_ms));
        Risk::critical("alarm", tr!("continuity-risk-alarm", since, text)).about(&alarm.id)
    });
    risks.into_iter().flatten().chain(alarms).collect()
}

fn backup_risks(evidence: &Evidence) -> Vec<Risk> {
    let Some(backup) = evidence.history.last_backup(u64::MAX) else {
        return vec![Risk::critical("no-backup", tr!("continuity-risk-no-backup"))];
    };
    let age_ms = evidence.now_ms.saturating_sub(backup.taken_ms);
    let is_unchecked = evidence.history.last_restore_check(u64::MAX).is_none_or(|check| {
        evidence.now_ms.saturating_sub(check.verified_ms) > RESTORE_CHECK_AGE_MAX.0
    });
    let risks = [
        (age_ms > BACKUP_AGE_MAX.0).then(|| {
            Risk::critical("old-backup", tr!("continuity-risk-old-backup", age = duration(age_ms)))
        }),
        (!backup.has_ca_key)
            .then(|| Risk::warning("backup-without-ca-key", tr!("continuity-risk-no-ca-key"))),
        is_unchecked
            .then(|| Risk::warning("no-restore-check", tr!("continuity-risk-no-restore-check"))),
    ];
    risks.into_iter().flatten().collect()
}

fn automatic_backup_risk(problem: &BackupProblem) -> Option<Risk> {
    let (what, remedy) =
        (i18n::backups::describe_problem(problem), i18n::backups::describe_remedy(problem));
    let text = tr!("continuity-risk-backup-weakness", what, remedy);
    let risk = match problem.kind.as_str() {
        // `backup_risks` reports these, and also counts manual backups and checks.
        "backup-unchecked" => return None,
        "backup-missing" if !problem.is_alarm => return None,
        "backup-unrestorable" => Risk::critical("backup-weakness", text),
        _ => Risk::warning("backup-weakness", text),
    };
    Some(risk.about(format!("{}:{}", problem.kind, problem.subject).trim_end_matches(':')))
}

fn site_risks(
    SiteReadiness { settings, last_drill_ms }: &SiteReadiness,
    evidence: &Evidence,
) -> Vec<Risk> {
    let (site, now_ms) = (&settings.site, evidence.now_ms);
    let age_max_ms = evidence.drill_age_max_ms.unwrap_or(DRILL_AGE_MAX.0);
    let rehearsal = match last_drill_ms.map(|at_ms| now_ms.saturating_sub(at_ms)) {
        None => {
            Some(Risk::warning("never-rehearsed", tr!("continuity-risk-never-rehearsed", site)))
        }
        Some(age_ms) => (age_ms > age_max_ms).then(|| {
            Risk::warning(
                "rehearsal-overdue",
                tr!("continuity-risk-overdue", site, age = duration(age_ms)),
            )
        }),
    };
    let risks = [
        rehearsal,
        (settings.has_ingress && settings.rescue_after_ms.is_none())
            .then(|| Risk::warning("no-rescue", tr!("continuity-risk-no-rescue", site))),
        (settings.has_ingress && settings.island_ms.is_none())
            .then(|| Risk::warning("no-island", tr!("continuity-risk-no-island", site))),
    ];
    risks.into_iter().flatten().map(|risk| risk.about(site)).collect()
}
