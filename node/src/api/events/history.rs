//! The `History` and `QueueHistory` services: past dashboard snapshots, time series and events.
//!
//! All data is read from files on blocking threads, one read at a time, so that live dashboards and
//! commands take priority.

use std::ops::ControlFlow;
use std::sync::Arc;

use acd::codec::event_to_stored;
use acd::event::Event;
use acd::ids::{QueueId, SiteId};
use acd::roles::Role;
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::get_curve_response::Point;
use proto::api::v1::history_server::History;
use proto::api::v1::queue_history_server::QueueHistory;
use storage::dashboard_snapshots::{RETENTION_HOURS, StoredDashboardSnapshot};
use storage::events::names_erased_customer;
use storage::records::{ErasedCustomers, RecordStore};
use tokio::sync::Semaphore;
use tonic::{Request, Response, Status};

use super::watches::EventKindSet;
use crate::api::auth::permissions::{READER_ROLES, STATS_READER_ROLES};
use crate::api::auth::visibility::{ScopedEventFilter, VisibleScope, has_queue};
use crate::api::common::catch_up::ensure_erasures_applied;
use crate::api::common::intake::{authenticated_caller, caller};
use crate::api::reads::audit_customer_read;
use crate::api::reads::live::cluster::restrict_to_scope;
use crate::api::reads::service::{malformed, not_found_status, page_rows};
use crate::errors;
use crate::node::Node;

/// Maximum number of points in a time series. Exceeds the number of columns on a wallboard.
const POINTS_MAX: u32 = 1_000;
/// Maximum time span of a time series, in milliseconds.
const TIME_SERIES_MS_MAX: u64 = RETENTION_HOURS * 3_600_000;
/// The total size of events, in bytes, at which a history response is considered full. Clients
/// accept 4 MiB by default.
const BYTES_MAX: usize = 1 << 20;
/// Maximum number of log entries whose events are scanned for one history response, since a filter
/// may match none of millions.
const SCANNED_ENTRIES_MAX: usize = 500_000;
/// Maximum number of contact record lookups per response to a scoped caller.
const RECORD_LOOKUPS_MAX: usize = 5_000;

pub(crate) struct HistoryService<RT: AsyncRuntime> {
    node: Node<RT>,
    records: Arc<RecordStore>,
    read_permit: Arc<Semaphore>,
}

impl<RT: AsyncRuntime> HistoryService<RT> {
    pub(crate) fn new(node: Node<RT>, records: Arc<RecordStore>) -> Self {
        Self { node, records, read_permit: Arc::new(Semaphore::new(1)) }
    }

    fn visible_scope<T>(
        &self,
        request: &Request<T>,
        roles: &'static [Role],
    ) -> Result<VisibleScope, Status> {
        let visible_scope =
            VisibleScope::for_principal(&caller(request)?, roles, self.node.state());
        visible_scope.map_err(|why| why.action_status(&error_text!("permission-action-history")))
    }

    /// Builds a time series whose contact figures cover `queue`, or all visible queues.
    async fn time_series(
        &self,
        visible_scope: VisibleScope,
        range: api::GetCurveRequest,
        queue: Option<QueueId>,
    ) -> Result<Response<api::GetCurveResponse>, Status> {
        let api::GetCurveRequest { from_ms, to_ms, points } = range;
        if !(1..=POINTS_MAX).contains(&points) {
            return Err(errors::invalid_argument(error_text!(
                "time-series-points",
                max = POINTS_MAX,
                points
            )));
        }
        if to_ms.checked_sub(from_ms).is_none_or(|time| time > TIME_SERIES_MS_MAX) {
            return Err(errors::invalid_argument(error_text!("time-series-period")));
        }
        let screens = self.node.dashboard_snapshots().clone();
        let points = self.read(move || {
            let sampled = screens.sample(LogTime(from_ms)..LogTime(to_ms), points.into());
            let screens = sampled
                .iter()
                .filter_map(|stored_screen| decode_snapshot(stored_screen, visible_scope.scope()));
            screens.filter_map(|screen| aggregate_point(&screen, queue.as_ref())).collect()
        });
        Ok(Response::new(api::GetCurveResponse { points: points.await? }))
    }

    /// Runs `read` on a blocking thread once no other read is in progress.
    async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce() -> T + Send + 'static,
    ) -> Result<T, Status> {
        let failed = |error: &dyn std::fmt::Display| errors::unavailable(errors::relayed(error));
        let turn =
            self.read_permit.clone().acquire_owned().await.map_err(|error| failed(&error))?;
        let read = RT::spawn_blocking(move || {
            let read = read();
            drop(turn);
            read
        });
        read.await.map_err(|error| failed(&error))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> History for HistoryService<RT> {
    async fn get_screen(
        &self,
        request: Request<api::GetScreenRequest>,
    ) -> Result<Response<api::GetScreenResponse>, Status> {
        let visible_scope = self.visible_scope(&request, STATS_READER_ROLES)?;
        let at = LogTime(request.into_inner().at_ms);
        let screens = self.node.dashboard_snapshots().clone();
        let screen = self
            .read(move || {
                screens.at(at).and_then(|stored_screen| {
                    decode_snapshot(&stored_screen, visible_scope.scope())
                })
            })
            .await?;
        Ok(Response::new(api::GetScreenResponse { screen }))
    }

    async fn get_curve(
        &self,
        request: Request<api::GetCurveRequest>,
    ) -> Result<Response<api::GetCurveResponse>, Status> {
        let visible_scope = self.visible_scope(&request, READER_ROLES)?;
        self.time_series(visible_scope, request.into_inner(), None).await
    }

    async fn list_events(
        &self,
        request: Request<api::ListEventsRequest>,
    ) -> Result<Response<api::ListEventsResponse>, Status> {
        let (caller, visible_scope) =
            (authenticated_caller(&request)?, self.visible_scope(&request, READER_ROLES)?);
        let api::ListEventsRequest { from_ms, to_ms, kinds, size, before } = request.into_inner();
        let kinds = EventKindSet::parse(&kinds)?;
        let size = page_rows(size)?;
        if kinds.has_customer_data() {
            ensure_erasures_applied(&self.node).await?;
            audit_customer_read(&self.node, &caller, None, None).await?;
        }
        let forgotten = ErasedCustomers::by(self.node.state().view().centre());
        let (events, records) = (self.node.events().clone(), self.records.clone());
        let answer = self.read(move || {
            let mut choice = ScopedEventFilter::new(visible_scope, records);
            let mut answer = api::ListEventsResponse::default();
            let (mut bytes, mut looked_at) = (0, 0);
            events.visit_newest_first(LogTime(from_ms)..LogTime(to_ms), before, |entry| {
                if before.is_some_and(|before| entry.index >= before) {
                    return ControlFlow::Continue(());
                }
                let is_much =
                    looked_at >= SCANNED_ENTRIES_MAX || choice.lookup_count() >= RECORD_LOOKUPS_MAX;
                if answer.events.len() >= size || bytes >= BYTES_MAX || is_much {
                    answer.next = Some(entry.index + 1);
                    return ControlFlow::Break(());
                }
                looked_at += 1;
                let select_event = |event: &Event| {
                    let is_included = kinds.contains(event)
                        && !names_erased_customer(&forgotten, entry.index, event)
                        && choice.check_visible(event);
                    is_included.then(|| event_to_stored(&choice.redact(event)))
                };
                for event in entry.events.iter().rev().filter_map(select_event).take(size) {
                    bytes += event.encoded_len();
                    let (at_ms, index) = (entry.timestamp.0, entry.index);
                    answer.events.push(api::PastEvent { at_ms, index, event: Some(event) });
                }
                ControlFlow::Continue(())
            });
            answer.since_ms = events.oldest().map(|oldest| oldest.0);
            answer
        });
        Ok(Response::new(answer.await?))
    }
}

#[service_macro::grpc_service]
impl<RT: AsyncRuntime> QueueHistory for HistoryService<RT> {
    async fn get_queue_curve(
        &self,
        request: Request<api::GetQueueCurveRequest>,
    ) -> Result<Response<api::GetCurveResponse>, Status> {
        let visible_scope = self.visible_scope(&request, READER_ROLES)?;
        let api::GetQueueCurveRequest { queue, range } = request.into_inner();
        let queue = QueueId::new(&queue).map_err(malformed)?;
        // The queue need not exist, since a deleted queue keeps its history.
        if !visible_scope.scope().has_queue(&queue) {
            return Err(not_found_status("queue", queue.as_str()));
        }
        let range =
            range.ok_or_else(|| errors::invalid_argument(error_text!("time-series-no-range")))?;
        self.time_series(visible_scope, range, Some(queue)).await
    }
}

/// Decodes a stored dashboard snapshot and restricts it to `scope`. Returns `None` if a newer
/// release wrote it.
fn decode_snapshot(
    stored_snapshot: &StoredDashboardSnapshot,
    scope: &Scope,
) -> Option<api::Screen> {
    let mut screen = api::Screen::decode(stored_snapshot.encoded.clone()).ok()?;
    if scope.is_everything() {
        return Some(screen);
    }
    let id = |queue: &api::QueueStatus| queue.config.as_ref().map(|config| config.id.clone());
    screen.queues.retain(|queue| id(queue).is_some_and(|id| has_queue(scope, &id)));
    screen.wait_reasons.retain(|reason| has_queue(scope, &reason.queue));
    if let Some(cluster) = &mut screen.cluster {
        restrict_to_scope(cluster, scope);
        // These totals can no longer be attributed to a scope.
        (cluster.contacts, cluster.agents) = (0, 0);
        cluster.queues = screen.queues.len() as u64;
        for site in &mut cluster.sites {
            if !SiteId::new(&site.id).is_ok_and(|id| scope.has_site(&id)) {
                let api::SiteStatus { id, name, state, silent, busy, .. } = std::mem::take(site);
                // Keep the field present; without it, the snapshot would appear to come from an
                // earlier release.
                let busy = busy.map(|_| api::BusyCounts::default());
                *site = api::SiteStatus { id, name, state, silent, busy, ..Default::default() };
            }
        }
    }
    Some(screen)
}

/// Aggregates a dashboard snapshot into one point of a time series, counting `only` that queue if
/// given. Returns `None` if the queue did not exist at the time.
fn aggregate_point(snapshot: &api::Screen, only: Option<&QueueId>) -> Option<Point> {
    let at_ms = snapshot.freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
    let sites = snapshot.cluster.as_ref().map_or(&[][..], |cluster| &cluster.sites);
    let Some(only) = only else { return Some(Point::aggregate(at_ms, &snapshot.queues, sites)) };
    let is_wanted = |queue: &&api::QueueStatus| {
        queue.config.as_ref().is_some_and(|config| config.id == only.as_str())
    };
    Some(Point::aggregate(at_ms, [snapshot.queues.iter().find(is_wanted)?], sites))
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::QueueConfig;

    use super::*;

    #[test]
    fn scoped_snapshot_omits_other_queues_and_sites() {
        let queue = |id: &str| api::QueueStatus {
            config: Some(QueueConfig { id: id.into(), ..QueueConfig::default() }),
            ..api::QueueStatus::default()
        };
        let reason = |id: &str| api::QueueWaitReason { queue: id.into(), ..Default::default() };
        let site = api::SiteStatus { id: "kyiv".into(), ..api::SiteStatus::default() };
        let detailed = api::SiteStatus {
            rolling: Some(api::RollingCounters { handling_ms: 1, ..Default::default() }),
            handled_at: Some(api::Carriers::default()),
            agents_at: vec![api::AgentsAtSite::default()],
            ..site.clone()
        };
        let snapshot = api::Screen {
            cluster: Some(api::ClusterStatus { sites: vec![detailed], ..Default::default() }),
            queues: vec![queue("billing"), queue("loans")],
            wait_reasons: vec![reason("loans"), reason("billing")],
            ..api::Screen::default()
        };
        let encoded = snapshot.encode_to_vec().into();
        let scope = Scope { queues: vec![QueueId::new("billing").unwrap()], ..Scope::default() };
        let shown = decode_snapshot(&StoredDashboardSnapshot { at: LogTime(1), encoded }, &scope);
        let shown = shown.unwrap();
        assert_eq!(shown.queues, [queue("billing")]);
        assert_eq!(shown.wait_reasons, [reason("billing")]);
        assert_eq!(shown.cluster.unwrap().sites, [site]);
    }
}
