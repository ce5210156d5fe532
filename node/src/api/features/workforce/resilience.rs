//! The failure matrix, from the state, the nodes' probes and the latest drills.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::Centre;
use acd::drill::{Drill, Scenario};
use acd::features::service_health::GatewayHealth;
use acd::features::service_health::limits::REPORT_INTERVAL;
use acd::ids::SiteId;
use acd::level;
use acd::rejection::Rejection;
use acd::time::{LogTime, Millis};
use proto::api::v1 as api;
use proto::stored::v1::NodeRole;
use tonic::Status;
use workforce::rebalance::{LOOKBACK, Predictor, Situation};
use workforce::resilience::{Failure, Matrix, MatrixInputs, Member, Topology};

use super::inputs::Inputs;
use super::plan::forecast_peak;
use crate::api::reads::live::last_copies::DataInventories;
use crate::api::reads::service::malformed;
use crate::config::Timing;
use crate::errors;
use crate::leader::LINK_TRANSFER_DELAY;
use crate::peers::UNREACHABLE_TIMEOUT;
use crate::peers::service_reports::{GatewayKey, ProcessReport, ServiceReports};
use crate::rpc::CONNECTOR_DETECTION_MAX;

/// The round trips from a lease's expiry to the new leader's first offer (`docs/sizing.md`).
const ELECTION_ROUND_TRIPS: u64 = 5;
/// The round trips that commit a follower's command: to the leader, and from there to a quorum.
const COMMIT_ROUND_TRIPS: u64 = 2;
/// The age at which a gateway's heartbeat is overdue.
const HEARTBEAT_AGE_MAX: Duration = REPORT_INTERVAL.saturating_mul(2);
/// The fewest recent contacts from which a service level is predicted.
const CONTACTS_MIN: usize = 20;

/// A request, with the inputs that [`Inputs`] lacks.
pub(super) struct ResilienceQuery {
    request: api::GetResilienceRequest,
    topology: Topology,
    gateways: Vec<GatewayHealth>,
    resources: Vec<(SiteId, api::GatewayResource)>,
    ivr_callers: Vec<SiteId>,
    /// The completed drills, oldest first.
    drills: Vec<Drill>,
    inventories: DataInventories,
}

impl ResilienceQuery {
    /// Fails below the feature level from which gateways report their services.
    pub fn new(
        request: api::GetResilienceRequest,
        centre: &Centre,
        topology: Topology,
        inventories: DataInventories,
        reports: &ServiceReports,
    ) -> Result<Self, Status> {
        let (now, needs) = (centre.version(), level::SERVICE_HEALTH);
        if now < needs {
            let rejection = Rejection::NeedsUpgrade { now, needs };
            return Err(errors::failed_precondition(errors::rejection(&rejection)));
        }
        let drills = centre.drills().iter().filter(|it| it.ended.is_some() && it.aborted.is_none());
        let (gateways, drills) = (centre.gateways().cloned().collect(), drills.cloned().collect());
        let ivr_callers = centre.ivr_caller_sites().cloned().collect();
        let resources = resources(centre, reports);
        Ok(Self { request, topology, gateways, resources, ivr_callers, drills, inventories })
    }
}

/// Returns the gateways' resources, or none while gateways may be too old to report theirs.
pub(super) fn resources(
    centre: &Centre,
    reports: &ServiceReports,
) -> Vec<(SiteId, api::GatewayResource)> {
    // Gateways report resources from the release that introduced this level.
    if centre.version() >= level::AUTOMATIC_BACKUPS { reports.resources() } else { Vec::new() }
}

pub(super) fn topology(cluster: &api::ClusterStatus, timing: Timing) -> Topology {
    let is_recent = |age_ms: u64| u128::from(age_ms) < UNREACHABLE_TIMEOUT.as_millis();
    let members = cluster.nodes.iter().filter(|status| status.member).filter_map(|status| {
        let responds = status.heard_ms.is_some_and(is_recent) || status.reached_by_leader;
        let (site, is_up) = (SiteId::new(&status.site).ok()?, responds && !status.went_back);
        Some(Member {
            node: status.node,
            site,
            is_voter: status.voter,
            is_witness: status.role() == NodeRole::Witness,
            is_up,
        })
    });
    let members: Vec<_> = members.collect();
    let site_up = |name: &str| {
        let member = members.iter().find(|member| member.is_up && member.site.as_str() == name);
        member.map(|member| member.site.clone())
    };
    let down = cluster.lines.iter().filter(|link| link.round_trip_us.is_none());
    let failed_links: BTreeSet<_> =
        down.filter_map(|link| Some([site_up(&link.from)?, site_up(&link.to)?])).collect();
    let Timing { rtt_ms, heartbeat_ms, election_ms: (_, lease_ms) } = timing;
    let millis = |duration: Duration| Millis(duration.as_millis() as u64);
    let election = Millis(lease_ms + heartbeat_ms + ELECTION_ROUND_TRIPS * rtt_ms);
    Topology {
        members,
        leader: cluster.nodes.iter().find(|status| status.leads).map(|status| status.node),
        failed_links,
        election,
        detection: millis(timing.site_delays().lost),
        link_recovery: Millis(millis(LINK_TRANSFER_DELAY).0 + election.0),
        connector_recovery: Millis(millis(CONNECTOR_DETECTION_MAX).0 + COMMIT_ROUND_TRIPS * rtt_ms),
    }
}

/// Returns the gateways that are not recorded as silent, but lack a recent heartbeat in `reports`.
///
/// The matrix still counts them, because a gateway may merely be unable to reach this node.
pub(super) fn overdue_gateways(
    centre: &Centre,
    reports: &BTreeMap<GatewayKey, Vec<ProcessReport>>,
) -> Vec<String> {
    let is_overdue = |gateway: &&GatewayHealth| {
        let mut processes = reports.get(&gateway.key()).into_iter().flatten();
        gateway.silent_since.is_none()
            && !processes.any(|process| !process.has_stopped && process.age < HEARTBEAT_AGE_MAX)
    };
    centre.gateways().filter(is_overdue).map(|it| format!("{}@{}", it.principal, it.site)).collect()
}

pub(super) fn respond(
    inputs: &Inputs,
    query: ResilienceQuery,
) -> Result<api::GetResilienceResponse, Status> {
    let ResilienceQuery {
        request,
        topology,
        gateways,
        resources,
        ivr_callers,
        drills,
        inventories,
    } = query;
    let since = LogTime(inputs.board.now().0.saturating_sub(LOOKBACK.0));
    let (visits, peak) = match request.critical_only {
        true => (Vec::new(), None),
        false => (inputs.work_closed_since(since)?, forecast_peak(inputs)?),
    };
    let predicts =
        !request.critical_only && visits.len() + inputs.board.customers().count() >= CONTACTS_MIN;
    let situation = Situation::new(&inputs.board, visits);
    let is_cancelled = || inputs.cancellation.check().is_err();
    let predictor = predicts.then(|| Predictor::coarse(&situation, &is_cancelled));
    let predictor = predictor.transpose().map_err(malformed)?;
    let up = topology.nodes_up();
    let last_copies = |lost: &[u64]| inventories.lost_with(lost, &up);
    let mut matrix = Matrix::new(MatrixInputs {
        board: &inputs.board,
        situation: &situation,
        predictor: predictor.as_ref(),
        peak: peak.as_ref(),
        topology: &topology,
        gateways: &gateways,
        resources: &resources,
        ivr_callers: &ivr_callers,
        last_copies: &last_copies,
    })
    .map_err(malformed)?;
    let mut failures = Vec::new();
    for failure in matrix.failures(request.pairs) {
        inputs.cancellation.check()?;
        let drill = drills.iter().rev().find(|drill| rehearses(&drill.plan.scenario, &failure));
        let assessment = matrix.assess(&failure).map_err(malformed)?;
        failures.push(api::FailureAssessment {
            drill: drill.map(|drill| measurement(drill, &failure)),
            ..assessment
        });
    }
    Ok(api::GetResilienceResponse {
        failures,
        horizon_ms: predictor.as_ref().map_or(0, |_| situation.horizon.0),
        service_level: predictor.as_ref().and_then(|predictor| predictor.baseline.overall()),
        peak_from_ms: peak.as_ref().map(|peak| peak.from.0),
        peak_service_level: matrix.peak_service_level(),
        ..Default::default()
    })
}

/// Returns whether a drill rehearses `failure`.
fn rehearses(scenario: &Scenario, failure: &Failure) -> bool {
    match (scenario, failure) {
        (Scenario::SiteLoss { site }, Failure::Site(failed) | Failure::SiteAndAgents(failed))
        | (Scenario::PbxLoss { site }, Failure::Pbx(failed)) => site == failed,
        (Scenario::LinkLoss { site, other }, Failure::Link(ends)) => {
            ends.contains(site) && ends.contains(other)
        }
        _ => false,
    }
}

fn measurement(drill: &Drill, failure: &Failure) -> api::DrillMeasurement {
    // Agents can reconnect during a site's drill, so it does not measure the effect of their loss.
    let level = drill.during.service_level().negative.per_mille();
    let level = level.filter(|_| !matches!(failure, Failure::SiteAndAgents(_)));
    api::DrillMeasurement {
        drill: drill.id.0,
        started_ms: drill.started.0,
        pause_ms: drill.facts.stillness.0,
        recovery_ms: drill.facts.lost.map(|lost| lost.since(drill.started).0),
        service_level: level.map(|per_mille| per_mille as f64 / 1_000.0),
    }
}
