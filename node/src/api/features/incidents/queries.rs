//! Lists and details of incidents, restricted to what the caller may see.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use acd::features::incidents::is_outage;
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::stored::v1::{Incident, IncidentAnalysis, IncidentEventKind};
use tonic::Status;

use super::analysis::analyse;
use super::audit_entries::{AuditReader, CHANGES_LOOKBACK_MS};
use crate::api::auth::visibility::has_queue;
use crate::api::reads::service::pagination::refused;
use crate::api::reads::service::{not_found_status, page_rows};
use crate::errors;
use crate::node::Node;

/// Number of recorded incidents among which the latest start is sought. Incidents are recorded in
/// the order of their ends.
const LATEST_CANDIDATES: u32 = 20;

/// One caller's view of the incidents. All methods block.
pub(super) struct IncidentReader<RT: AsyncRuntime> {
    pub node: Node<RT>,
    pub now_ms: u64,
    pub scope: Scope,
    /// Whether the caller may see changes and notes, which are audit entries.
    pub can_read_audit: bool,
    /// Whether this node serves an island, which lacks the cluster's audit log.
    pub is_island: bool,
    /// The incidents that are newer than any copy in the audit log, and the provisional one.
    pub unrecorded: Vec<Incident>,
}

impl<RT: AsyncRuntime> IncidentReader<RT> {
    fn audit_log(&self) -> AuditReader<'_> {
        AuditReader::new(self.node.records(), self.node.state())
    }

    fn is_visible(&self, incident: &Incident) -> bool {
        is_outage(incident) || incident.queues.iter().any(|it| has_queue(&self.scope, &it.id))
    }

    fn is_incomplete_since(&self, from_ms: u64) -> bool {
        self.is_island
            || self.node.records().may_be_incomplete(&(LogTime(from_ms)..LogTime(u64::MAX)))
    }

    /// Removes the queues that are outside the caller's scope.
    fn restrict(&self, incident: &mut Incident) {
        use IncidentEventKind::{BreachEnded, BreachStarted};
        incident.queues.retain(|queue| has_queue(&self.scope, &queue.id));
        incident.timeline.retain(|event| {
            !matches!(event.kind(), BreachStarted | BreachEnded)
                || has_queue(&self.scope, &event.subject)
        });
    }

    pub(super) fn list(
        &self,
        request: api::ListIncidentsRequest,
    ) -> Result<api::ListIncidentsResponse, Status> {
        let api::ListIncidentsRequest { from_ms, page_size, after, .. } = request;
        let is_wanted = |incident: &Incident| {
            self.is_visible(incident) && incident.ended_ms.is_none_or(|ended| ended >= from_ms)
        };
        let unrecorded = self.unrecorded.iter().filter(|it| after.is_none() && is_wanted(it));
        let mut incidents: Vec<_> = unrecorded.cloned().collect();
        let page = self.audit_log().incidents(from_ms, page_rows(page_size)?, after, is_wanted);
        let (recorded, next) = page.map_err(refused)?;
        // Keep only the latest revision of each incident.
        let mut seen: BTreeSet<u64> = self.unrecorded.iter().map(|incident| incident.id).collect();
        incidents.extend(recorded.into_iter().filter(|incident| seen.insert(incident.id)));
        for incident in &mut incidents {
            incident.timeline = Vec::new();
            self.restrict(incident);
        }
        incidents.sort_by_key(|incident| Reverse((incident.started_ms, incident.id)));
        let (incomplete, now_ms) = (self.is_incomplete_since(from_ms), self.now_ms);
        Ok(api::ListIncidentsResponse { freshness: None, incidents, next, incomplete, now_ms })
    }

    fn latest_id(&self) -> Result<u64, Status> {
        let request =
            api::ListIncidentsRequest { page_size: LATEST_CANDIDATES, ..Default::default() };
        let latest = self.list(request)?.incidents.first().map(|incident| incident.id);
        latest.ok_or_else(|| errors::not_found(error_text!("incident-none-found")))
    }

    /// Returns an incident, with its analysis if it is recorded.
    fn find(&self, id: u64) -> Result<(Incident, Option<IncidentAnalysis>), Status> {
        let found = match self.unrecorded.iter().find(|incident| incident.id == id) {
            Some(incident) => Some((incident.clone(), None)),
            None => {
                let recorded = self.audit_log().incident(id).map_err(refused)?;
                recorded.map(|(incident, analysis)| (incident, Some(analysis)))
            }
        };
        let visible = found.filter(|(incident, _)| self.is_visible(incident));
        visible.ok_or_else(|| not_found_status("incident", &id.to_string()))
    }

    pub(super) fn get(&self, id: Option<u64>) -> Result<api::GetIncidentResponse, Status> {
        let id = id.map_or_else(|| self.latest_id(), Ok)?;
        let (mut incident, recorded) = self.find(id)?;
        let audit_log = self.audit_log();
        let (actions, has_more_actions) = audit_log.actions(&incident).map_err(refused)?;
        let has_all_queues = self.scope.is_everything()
            || !is_outage(&incident)
                && incident.queues.iter().all(|queue| has_queue(&self.scope, &queue.id));
        let snapshots = self.node.dashboard_snapshots();
        let analysis = (has_all_queues && id != 0).then(|| {
            recorded.unwrap_or_else(|| analyse(&incident, &actions, snapshots, self.now_ms))
        });
        let earliest_ms = incident.started_ms.saturating_sub(CHANGES_LOOKBACK_MS);
        let mut response = api::GetIncidentResponse {
            analysis,
            incomplete: self.is_incomplete_since(earliest_ms),
            now_ms: self.now_ms,
            ..Default::default()
        };
        if self.can_read_audit {
            let (notes, has_more_notes) = audit_log.notes(id).map_err(refused)?;
            let first = |is_alarm_response: bool| {
                let mut during = actions.iter().filter(|it| it.at_ms >= incident.started_ms);
                let first = during.find(|it| it.change.is_alarm_response == is_alarm_response);
                first.map(|action| action.at_ms)
            };
            (response.acknowledged_ms, response.first_change_ms) = (first(true), first(false));
            (response.notes, response.truncated) = (notes, has_more_actions || has_more_notes);
            response.changes = actions.into_iter().map(|action| action.change).collect();
        }
        self.restrict(&mut incident);
        Ok(api::GetIncidentResponse { incident: Some(incident), ..response })
    }
}
