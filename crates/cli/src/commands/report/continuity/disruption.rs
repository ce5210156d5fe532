//! Outages and drills, with their recovery time and data loss.

use std::ops::RangeInclusive;

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::drill_plan::Scenario;
use proto::stored::v1::{IncidentEventKind as Event, IncidentKind};
use serde::Serialize;

use super::affected::{AffectedContacts, IslandPeriod};
use super::evidence::{Evidence, Objectives};
use super::failures;
use super::measurement::{Basis, Measurement, NOT_MEASURED, Verdict};
use super::recovery::{CallerWait, OutageFailure};

/// How long before or after a disruption an event is still attributed to it. A PBX may fail before
/// its site's nodes, and the loss of an ingress is detected only once there is a quorum.
pub(super) const MARGIN_MS: u64 = 60_000;

/// What failed, or what a drill simulated.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum FailureKind {
    SiteLoss,
    Island,
    QuorumLoss,
    /// The loss of a PBX or of its connector.
    PbxLoss,
    /// The loss of a gateway that has no connector.
    GatewayLoss,
    LinkLoss,
}

/// Whether a disruption was real.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(super) enum DisruptionKind {
    Outage,
    Drill,
}

/// The details that only a drill has.
#[derive(Clone, Debug, Serialize)]
pub(super) struct DrillDetails {
    /// The principal that started the drill.
    pub by: String,
    pub objective: Option<String>,
    /// Why the drill was aborted. `None` if it was not.
    pub aborted: Option<String>,
    /// Whether the cluster aborted the drill, or the drill ended without its failover.
    pub failed: bool,
    /// Whether the test call was answered. `None` if the drill placed none, or is still running.
    pub test_call_answered: Option<bool>,
    /// Whether the drilled PBX kept accepting calls, and no test call showed a failover.
    pub carrier_failover_unproven: bool,
}

/// A real outage or a drill.
#[derive(Debug, Serialize)]
pub(super) struct Disruption {
    pub kind: DisruptionKind,
    /// The number of the incident or drill. 0 for a provisional incident.
    pub id: u64,
    /// The most severe kind of failure.
    pub failure: FailureKind,
    /// An outage's individual failures, oldest first. Empty for a drill, except an island drill.
    pub failures: Vec<OutageFailure>,
    pub sites: Vec<String>,
    pub started_ms: u64,
    /// When the failure ended and all sites were back in service or withdrawn.
    pub ended_ms: Option<u64>,
    /// The objectives in force at `started_ms`. `None` if they are no longer on record.
    pub objectives: Option<Objectives>,
    pub recovery_time: Measurement,
    pub data_loss: Measurement,
    /// Whether the cluster was restored from a backup or recovered from one node.
    pub restored: bool,
    /// Whether the drill did not complete, or the incident has dropped events.
    #[serde(skip)]
    is_inconclusive: bool,
    pub drill: Option<DrillDetails>,
    pub islands: Vec<IslandPeriod>,
    #[serde(flatten)]
    pub affected: AffectedContacts,
}

impl Disruption {
    pub fn of_outage(incident: &stored::Incident, evidence: &Evidence) -> Self {
        let is_open = incident.outage_ended_ms == 0
            || incident.sites.iter().any(|site| site.active)
            || incident.ingress_outages.iter().any(|outage| outage.until_ms.is_none());
        let objectives = evidence.objectives_at(incident.started_ms);
        let islands = outage_islands(&incident.timeline);
        let failures = failures::of_incident(incident, &islands, evidence);
        let restores = failures.iter().filter(|failure| failure.is_restore());
        let data_loss = match restores.map(|failure| failure.recovery_time.value_ms).max() {
            Some(gap_ms) => (gap_ms, Basis::Restore),
            None if incident.id == 0 => NOT_MEASURED,
            None if may_have_unmerged_island(incident, evidence) => (None, Basis::UnmergedIsland),
            None => (Some(0), Basis::QuorumCommit),
        };
        let mut sites: Vec<_> = incident.sites.iter().map(|site| site.id.clone()).collect();
        for site in failures.iter().filter_map(|failure| failure.site.as_ref()) {
            if !sites.contains(site) {
                sites.push(site.clone());
            }
        }
        let has_pbx_loss = failures.iter().any(|it| it.failure == FailureKind::PbxLoss);
        let mut outage = Self {
            kind: DisruptionKind::Outage,
            id: incident.id,
            failure: match incident.kind() {
                IncidentKind::QuorumLoss => FailureKind::QuorumLoss,
                IncidentKind::Island => FailureKind::Island,
                IncidentKind::IngressLoss if has_pbx_loss => FailureKind::PbxLoss,
                IncidentKind::IngressLoss => FailureKind::GatewayLoss,
                _ => FailureKind::SiteLoss,
            },
            failures,
            sites,
            started_ms: incident.started_ms,
            ended_ms: (!is_open).then_some(incident.outage_ended_ms),
            objectives,
            recovery_time: Measurement::recovery(NOT_MEASURED, objectives),
            data_loss: Measurement::new(data_loss, objectives, |it| it.rpo_ms),
            restored: data_loss.1 == Basis::Restore,
            is_inconclusive: incident.omitted_events > 0,
            drill: None,
            islands,
            affected: AffectedContacts::default(),
        };
        outage.update_recovery_time();
        outage
    }

    /// Returns `None` if the report lacks the drill or its scenario.
    pub fn of_drill(report: &api::DrillReport, evidence: &Evidence) -> Option<Self> {
        let drill = report.drill.as_ref()?;
        let plan = drill.plan.as_ref()?;
        let (failure, sites) = match plan.scenario.clone()? {
            Scenario::SiteLoss(it) if drill.island => (FailureKind::Island, vec![it.site]),
            Scenario::SiteLoss(it) => (FailureKind::SiteLoss, vec![it.site]),
            Scenario::PbxLoss(it) => (FailureKind::PbxLoss, vec![it.site]),
            Scenario::LinkLoss(it) => (FailureKind::LinkLoss, vec![it.site, it.other]),
        };
        let is_complete = drill.ended_ms.is_some() && drill.aborted.is_none();
        let objectives = evidence.objectives_at(drill.started_ms);
        let (recovery_time, data_loss) =
            (drill_recovery_time(drill, failure), drill_data_loss(drill, failure));
        let test_call_answered =
            (plan.test_call.is_some() && is_complete).then(|| test_call_answer_ms(drill).is_some());
        let carrier_failover_unproven = plan.test_call.is_none() && drill.calls_at_site > 0;
        let alarm = format!("drill-failed:{}", drill.id);
        let is_node = |by: &str| by.strip_prefix("node-").is_some_and(|n| n.parse::<u64>().is_ok());
        let failed = drill.aborted.as_ref().is_some_and(|it| is_node(&it.by))
            || test_call_answered == Some(false)
            || is_complete && carrier_failover_unproven
            || evidence.alarms.iter().any(|it| it.id == alarm);
        let mut disruption = Self {
            kind: DisruptionKind::Drill,
            id: drill.id,
            failure,
            failures: island_drill_failure(report, &sites[0], objectives).into_iter().collect(),
            started_ms: drill.started_ms,
            ended_ms: drill.ended_ms,
            objectives,
            recovery_time: Measurement::recovery(recovery_time, objectives),
            data_loss: Measurement::new(data_loss, objectives, |it| it.rpo_ms),
            restored: false,
            is_inconclusive: failed || !is_complete,
            drill: Some(DrillDetails {
                by: drill.by.clone(),
                objective: plan.objective.clone(),
                aborted: drill.aborted.as_ref().map(|aborted| aborted.why.clone()),
                failed,
                test_call_answered,
                carrier_failover_unproven,
            }),
            islands: drill_islands(drill, &report.islands, &sites[0]),
            sites,
            affected: AffectedContacts::default(),
        };
        disruption.update_recovery_time();
        Some(disruption)
    }

    /// Sets the affected contacts, and measures the recovery until the callers were served.
    pub fn set_contacts(&mut self, affected: AffectedContacts, waits: &[CallerWait], now_ms: u64) {
        for failure in &mut self.failures {
            failure.apply_calls(waits, &affected.contacts, now_ms);
        }
        self.affected = affected;
        self.update_recovery_time();
    }

    /// Takes the worst recovery time among the failures.
    fn update_recovery_time(&mut self) {
        let times = self.failures.iter().map(|failure| failure.recovery_time);
        self.recovery_time = times.max_by_key(Measurement::severity).unwrap_or(self.recovery_time);
        if self.is_inconclusive && self.recovery_time.verdict == Verdict::Met {
            self.recovery_time.verdict = Verdict::Unknown;
        }
    }

    /// Returns the disruption's period, which has no end while the disruption lasts.
    pub fn period(&self) -> RangeInclusive<u64> {
        self.started_ms..=self.ended_ms.unwrap_or(u64::MAX)
    }

    /// Returns whether this is a drill that ran to its end and exercised its failover.
    pub fn is_completed_drill(&self) -> bool {
        self.drill.is_some() && !self.is_inconclusive
    }
}

/// Returns whether a site that can enter island mode has neither returned nor been merged.
pub(super) fn may_have_unmerged_island(incident: &stored::Incident, evidence: &Evidence) -> bool {
    incident.sites.iter().any(|site| {
        let has_event =
            |kind| incident.timeline.iter().any(|it| it.kind() == kind && it.subject == site.id);
        let is_away = site.active || has_event(Event::SiteWithdrawn);
        let settings = evidence.sites.iter().find(|settings| settings.site == site.id);
        // A deleted site's settings are unknown.
        is_away
            && !has_event(Event::IslandMerged)
            && settings.is_none_or(|it| it.island_ms.is_some())
    })
}

fn outage_islands(timeline: &[stored::IncidentEvent]) -> Vec<IslandPeriod> {
    let starts = timeline.iter().filter(|event| event.kind() == Event::IslandStarted);
    let periods = starts.filter_map(|start| {
        let merge = timeline.iter().find(|event| {
            event.kind() == Event::IslandMerged
                && event.subject == start.subject
                && event.at_ms >= start.at_ms
        })?;
        Some(IslandPeriod {
            site: start.subject.clone(),
            started_ms: start.at_ms,
            merged_ms: merge.at_ms,
        })
    });
    periods.collect()
}

fn test_call_answer_ms(drill: &stored::Drill) -> Option<u64> {
    drill.test_call.as_ref()?.answered_ms
}

fn drill_recovery_time(drill: &stored::Drill, failure: FailureKind) -> (Option<u64>, Basis) {
    let since_fault = |at_ms: u64| Some(at_ms.saturating_sub(drill.started_ms));
    match (failure, test_call_answer_ms(drill)) {
        (FailureKind::PbxLoss | FailureKind::LinkLoss, Some(at_ms)) => {
            (since_fault(at_ms), Basis::TestCall)
        }
        (FailureKind::LinkLoss, None)
            if drill.plan.as_ref().is_some_and(|it| it.test_call.is_some()) =>
        {
            NOT_MEASURED
        }
        (FailureKind::LinkLoss, None) => link_recovery_time(drill),
        _ => {
            let basis =
                if drill.stranded > drill.resumed { Basis::Detection } else { Basis::Failover };
            drill.lost_ms.map_or(NOT_MEASURED, |at_ms| (since_fault(at_ms), basis))
        }
    }
}

/// Returns the partition of an island drill, in which the site's callers wait for the island.
fn island_drill_failure(
    report: &api::DrillReport,
    site: &str,
    objectives: Option<Objectives>,
) -> Option<OutageFailure> {
    let drill = report.drill.as_ref().filter(|drill| drill.island)?;
    let mut failure =
        OutageFailure::new(FailureKind::Island, Some(site), drill.started_ms, objectives);
    failure.failover_ms = drill.lost_ms.map(|at_ms| at_ms.saturating_sub(drill.started_ms));
    match report.islands.iter().find_map(|merge| merge.island.as_ref()) {
        Some(island) => failure.resume(island.began_ms, Basis::RoutingResumed),
        None => failure.recovery_time = failure.recovery_until(drill.lost_ms?, Basis::Detection),
    }
    Some(failure)
}

/// Returns the recovery time of a link drill without a test call. A failed link need not
/// be noticed: it costs no service if the leader is at a third site.
fn link_recovery_time(drill: &stored::Drill) -> (Option<u64>, Basis) {
    let was_detected = drill.suspect_ms.or(drill.lost_ms).is_some();
    match drill.returning_ms.or(drill.active_ms) {
        _ if drill.ended_ms.is_none() => NOT_MEASURED,
        _ if !was_detected => (Some(drill.stillness_ms), Basis::LongestStall),
        Some(at_ms) => (Some(at_ms.saturating_sub(drill.started_ms)), Basis::Rerouted),
        None => NOT_MEASURED,
    }
}

fn drill_data_loss(drill: &stored::Drill, failure: FailureKind) -> (Option<u64>, Basis) {
    let matches =
        |node: &u64| drill.logs.iter().any(|log| log.node == *node && log.same == Some(true));
    match failure {
        _ if drill.logs.iter().any(|log| log.same == Some(false)) => (None, Basis::LogsDiffer),
        // No node left the cluster.
        FailureKind::PbxLoss | FailureKind::LinkLoss => (Some(0), Basis::QuorumCommit),
        _ if drill.nodes.iter().all(matches) => (Some(0), Basis::LogsMatch),
        _ => NOT_MEASURED,
    }
}

/// Returns a drill's islands. The state keeps only recent merges, so for an earlier drill the whole
/// partition counts as one island.
fn drill_islands(
    drill: &stored::Drill,
    merges: &[stored::GivenBack],
    site: &str,
) -> Vec<IslandPeriod> {
    let period =
        |started_ms, merged_ms| IslandPeriod { site: site.to_owned(), started_ms, merged_ms };
    match (merges, drill.returning_ms) {
        ([], Some(returning_ms)) if drill.island => vec![period(drill.started_ms, returning_ms)],
        _ => merges
            .iter()
            .filter_map(|it| Some(period(it.island.as_ref()?.began_ms, it.at_ms)))
            .collect(),
    }
}
