//! Reads everything that the report needs apart from contacts.

use std::collections::BTreeSet;
use std::ops::Range;

use acd::config::Object;
use acd::features::incidents::is_outage;
use acd::ids::SiteId;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use serde::Serialize;

use super::history::ContinuityHistory;
use super::skipped_drills;
use crate::connection::ClusterConnection;
use crate::failure::Failure;
use crate::options::ReadArgs;
use crate::output::Freshness;
use crate::status::StatusReport;

pub(super) const PAGE_SIZE: u32 = 1_000;
/// Maximum number of pages of incidents, and of audit entries.
pub(super) const PAGES_MAX: usize = 200;
/// Maximum number of outages, and of drills, in a report. The most recent are kept.
const DISRUPTIONS_MAX: usize = 1_000;

/// The recovery objectives from the centre's settings.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub(super) struct Objectives {
    pub rto_ms: Option<u64>,
    pub rpo_ms: Option<u64>,
}

/// A site's continuity settings.
#[derive(Clone, Debug, Default, Serialize)]
pub(super) struct SiteSettings {
    pub site: String,
    /// Whether an ingress is configured at the site, so that the site can have callers.
    pub has_ingress: bool,
    /// The delay before island mode. `None` if island mode is disabled.
    pub island_ms: Option<u64>,
    /// The delay before rescue callbacks. `None` if they are not automatic.
    pub rescue_after_ms: Option<u64>,
}

/// The reasons why a report may lack data.
#[derive(Clone, Copy, Debug, Default, Serialize)]
pub(super) struct Gaps {
    /// Whether a responding node lacks records that another node may have.
    pub incomplete: bool,
    /// Whether one of the report's limits was reached.
    pub truncated: bool,
    /// Records of the period before this time have expired.
    pub deleted_before_ms: Option<u64>,
}

/// The inputs of a report.
#[derive(Debug)]
pub(super) struct Evidence {
    pub freshness: Freshness,
    pub now_ms: u64,
    /// The reporting period, which ends no later than `now_ms`.
    pub period: Range<u64>,
    /// The objectives at `now_ms`.
    pub objectives: Objectives,
    pub sites: Vec<SiteSettings>,
    /// The configured age at which a site's last drill is overdue.
    pub drill_age_max_ms: Option<u64>,
    /// The outages that overlap the period, with their timelines.
    pub outages: Vec<stored::Incident>,
    pub history: ContinuityHistory,
    /// Why the quorum would not survive the loss of a site. Empty if it would.
    pub quorum_risk: String,
    /// The failure matrix, or why it is unavailable. Empty below feature level 6.
    pub failures: Result<Vec<api::FailureAssessment>, String>,
    pub has_quorum: bool,
    pub alarms: Vec<stored::Alarm>,
    pub gaps: Gaps,
}

impl Evidence {
    /// Returns the objectives that were in force at `at_ms`, or `None` if the audit log no longer
    /// reaches back that far.
    pub fn objectives_at(&self, at_ms: u64) -> Option<Objectives> {
        let former = self.history.former_objectives.iter().find(|(until_ms, _)| at_ms < *until_ms);
        let is_on_record = self.history.kept_from_ms <= at_ms;
        is_on_record.then(|| former.map_or(self.objectives, |(_, objectives)| *objectives))
    }

    pub fn read(
        connection: &ClusterConnection,
        period: Range<u64>,
        read: ReadArgs,
    ) -> Result<Self, Failure> {
        let mut gaps = Gaps::default();
        // Incidents come first, because a cluster below the required feature level rejects them.
        let (outages, now_ms) = read_outages(connection, &period, read, &mut gaps)?;
        let mut history = ContinuityHistory::read(connection, period.start, read, &mut gaps)?;
        let Settings { objectives, sites, drill_age_max_ms } = read_settings(connection)?;

        let response =
            connection.read(api::GetClusterRequest { linearizable: read.linearizable })?;
        let alarms = response.cluster.iter().flat_map(|cluster| cluster.alarms.clone()).collect();
        let level = response.cluster.as_ref().map_or(0, |cluster| cluster.version);
        let unindexed = skipped_drills::unindexed_part(&period, level, history.upgraded_ms);
        history.skipped_drills.extend(skipped_drills::scan(unindexed, &mut gaps, |request| {
            connection.read(api::ListAuditRequest { linearizable: read.linearizable, ..request })
        })?);
        let failures = if level < acd::level::SERVICE_HEALTH {
            Ok(Vec::new())
        } else {
            let request = api::GetResilienceRequest { pairs: false, critical_only: true };
            connection.read(request).map(|matrix| matrix.failures).map_err(|failure| failure.why)
        };
        let status = StatusReport::of(response)?;
        let voters = status.nodes.iter().filter(|node| node.is_voting());
        let voter_sites: Vec<_> = voters.filter_map(|node| SiteId::new(&node.site).ok()).collect();
        let now_ms = now_ms.max(status.freshness().now_ms);
        Ok(Self {
            freshness: status.freshness().clone(),
            now_ms,
            period: period.start..period.end.min(now_ms),
            objectives,
            sites,
            drill_age_max_ms,
            outages,
            history,
            quorum_risk: acd::members::survival(&voter_sites).why,
            failures,
            has_quorum: status.no_quorum_failure().is_none(),
            alarms,
            gaps,
        })
    }
}

/// Returns the outages that overlap `period`, and the responding node's time.
fn read_outages(
    connection: &ClusterConnection,
    period: &Range<u64>,
    ReadArgs { linearizable }: ReadArgs,
    gaps: &mut Gaps,
) -> Result<(Vec<stored::Incident>, u64), Failure> {
    let (from_ms, page_size) = (period.start, PAGE_SIZE);
    let (mut outages, mut seen, mut after, mut now_ms) = (Vec::new(), BTreeSet::new(), None, 0);
    for _ in 0..PAGES_MAX {
        let page = connection.read(api::ListIncidentsRequest {
            linearizable,
            from_ms,
            page_size,
            after,
        })?;
        (after, now_ms) = (page.next, page.now_ms);
        gaps.incomplete |= page.incomplete;
        // A later page may have an earlier revision of the same incident.
        let latest = page.incidents.into_iter().filter(|incident| seen.insert(incident.id));
        outages.extend(latest.filter(|it| is_outage(it) && it.started_ms < period.end));
        if after.is_none() {
            break;
        }
    }
    gaps.truncated |= after.is_some() || outages.len() > DISRUPTIONS_MAX;
    outages.truncate(DISRUPTIONS_MAX);
    // A provisional incident has the id 0, and disappears when the quorum returns.
    for outage in outages.iter_mut().filter(|outage| outage.id != 0) {
        let request = api::GetIncidentRequest { linearizable, incident: Some(outage.id) };
        if let Some(with_timeline) = connection.read(request)?.incident {
            *outage = with_timeline;
        }
        gaps.truncated |= outage.omitted_events > 0;
    }
    Ok((outages, now_ms))
}

/// Keeps the most recent drills of a report, which must be ordered oldest first.
pub(super) fn limit_drills<T>(drills: &mut Vec<T>, gaps: &mut Gaps) {
    let excess = drills.len().saturating_sub(DISRUPTIONS_MAX);
    gaps.truncated |= excess > 0;
    drills.drain(..excess);
}

/// The parts of the configuration that the report uses.
#[derive(Default)]
struct Settings {
    objectives: Objectives,
    sites: Vec<SiteSettings>,
    drill_age_max_ms: Option<u64>,
}

fn read_settings(connection: &ClusterConnection) -> Result<Settings, Failure> {
    let config = connection.read_available_configuration()?;
    let objects = || config.objects.values().map(|object| &object.whole);
    let has_ingress = |site: &SiteId| {
        objects().any(
            |it| matches!(it, Object::Principal(principal) if principal.site.as_ref() == Some(site)),
        )
    };
    let default_rescue = (config.feature_level >= acd::level::DEFAULT_RESCUE)
        .then_some(acd::limits::RESCUE_SILENT_AFTER);
    let mut found = Settings::default();
    for object in objects() {
        match object {
            Object::Settings(settings) => {
                let (rto, rpo) = (settings.options.rto, settings.options.rpo);
                found.objectives =
                    Objectives { rto_ms: rto.map(|it| it.0), rpo_ms: rpo.map(|it| it.0) };
                let drills = settings.options.drills.as_ref();
                found.drill_age_max_ms = drills.and_then(|it| it.overdue_after).map(|it| it.0);
            }
            Object::Site(site) => found.sites.push(SiteSettings {
                site: site.config.id.to_string(),
                has_ingress: has_ingress(&site.config.id),
                island_ms: site.options.island.map(|it| it.0),
                rescue_after_ms: (site.options.rescue_after.or(default_rescue))
                    .filter(|_| !site.options.never_rescues)
                    .map(|it| it.0),
            }),
            _ => {}
        }
    }
    Ok(found)
}
