//! [`ReadsService`] and the building blocks of its queries: state access, paging and parsing.

mod completeness;
pub(crate) mod freshness;
pub(crate) mod pagination;
#[cfg(test)]
pub(crate) mod testing;
pub(crate) mod text_filter;

use std::cmp::Ordering;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::board::Board;
use acd::ids::{PrincipalId, QueueId, SiteId};
use acd::limits::LABEL_BYTES_MAX;
use acd::rejection::Rejection;
use acd::scope::Scope;
use acd::time::LogTime;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::records::RecordStore;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tonic::Status;

use crate::api::auth::permissions::{READER_ROLES, STATS_READER_ROLES, scope_of};
use crate::api::reads::records::settled_periods::SettledPeriodsCache;
use crate::errors;
use crate::island::Islands;
use crate::node::Node;

/// Maximum number of concurrent scans of all agents or contacts. Each takes a few milliseconds of
/// CPU time.
const CONCURRENT_SCANS_MAX: usize = 4;
/// Maximum number of concurrent text searches. Each occupies a core for up to several seconds.
const CONCURRENT_SEARCHES_MAX: usize = 2;
/// Maximum number of concurrent screen pops. Each is a few index lookups.
const CONCURRENT_SCREEN_POPS_MAX: usize = 4;
/// Maximum time that a read waits for a concurrency permit.
pub(crate) const PERMIT_TIMEOUT: Duration = Duration::from_secs(10);
/// The default number of rows on a page.
const PAGE_ROWS: u32 = 100;
/// Maximum number of rows per page. 1,000 agents with 64 skills and queues each take about 5 MB.
pub(crate) const PAGE_ROWS_MAX: u32 = 1_000;

/// The reader whose scope applies to a query.
#[derive(Clone, Copy)]
pub enum Viewer<'a> {
    /// A caller, who may be scoped to part of the centre.
    Caller(&'a PrincipalId),
    /// A caller who reads only statistics, and who may be scoped to part of the centre.
    Statistics(&'a PrincipalId),
    /// No scope applies: the access table denies scoped callers, the data is the caller's own, or
    /// the result stays inside this node.
    Unscoped,
}

impl Viewer<'_> {
    pub(crate) fn scope(self, centre: &Centre) -> Result<Scope, Status> {
        let scope = match self {
            Self::Caller(principal) => scope_of(centre, principal, READER_ROLES),
            // A caller with a full read role keeps that role's scope.
            Self::Statistics(principal) => scope_of(centre, principal, READER_ROLES)
                .or_else(|_| scope_of(centre, principal, STATS_READER_ROLES)),
            Self::Unscoped => Ok(Scope::default()),
        };
        scope.map_err(|why| why.action_status(&error_text!("permission-action-reading")))
    }
}

/// A class of scans with its own concurrency limit, so that it never waits for another class.
#[derive(Clone, Copy)]
pub(crate) enum ScanPool {
    /// Dashboards, lists and everything else that is short.
    General,
    Searches,
    ScreenPops,
    /// The lists of agents' and supervisors' inboxes.
    Inboxes,
}

/// Serves reads of the contact centre and the cluster. Clones share the concurrency limits.
pub struct ReadsService<RT: AsyncRuntime> {
    pub(super) node: Node<RT>,
    pub(super) records: Arc<RecordStore>,
    /// The islands that this node may have to merge.
    pub(super) islands: Option<Islands<RT>>,
    /// The permits of each [`ScanPool`].
    scan_permits: [Arc<Semaphore>; 4],
    pub(super) report_permits: Arc<Semaphore>,
    pub(super) preview_permits: Arc<Semaphore>,
    pub(super) settled_periods: Arc<SettledPeriodsCache>,
}

impl<RT: AsyncRuntime> Clone for ReadsService<RT> {
    fn clone(&self) -> Self {
        Self {
            node: self.node.clone(),
            records: self.records.clone(),
            islands: self.islands.clone(),
            scan_permits: self.scan_permits.clone(),
            report_permits: self.report_permits.clone(),
            preview_permits: self.preview_permits.clone(),
            settled_periods: self.settled_periods.clone(),
        }
    }
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub fn new(node: Node<RT>, records: Arc<RecordStore>) -> Self {
        let turns = |count| Arc::new(Semaphore::new(count));
        let scan_permits = [
            CONCURRENT_SCANS_MAX,
            CONCURRENT_SEARCHES_MAX,
            CONCURRENT_SCREEN_POPS_MAX,
            CONCURRENT_SCANS_MAX,
        ]
        .map(turns);
        let (report_permits, preview_permits) = (turns(1), turns(1));
        Self {
            node,
            records,
            islands: None,
            scan_permits,
            report_permits,
            preview_permits,
            settled_periods: Arc::default(),
        }
    }

    /// Sets this node's islands, so that reads report their not yet merged records as missing.
    pub fn with_islands(self, islands: Option<Islands<RT>>) -> Self {
        Self { islands, ..self }
    }

    pub(crate) fn node(&self) -> &Node<RT> {
        &self.node
    }

    /// If `linearizable`, waits until this replica has applied everything committed before the
    /// call.
    pub(crate) async fn read_barrier(&self, linearizable: bool) -> Result<(), Status> {
        if linearizable {
            drop(self.node.catch_up().await?);
        }
        Ok(())
    }

    /// Runs `extract` on the current state and returns the result with its freshness. Blocks the
    /// apply loop while it runs.
    pub(crate) fn read_current_state<T>(
        &self,
        viewer: Viewer<'_>,
        extract: impl FnOnce(&Centre, &Scope) -> Result<T, Status>,
    ) -> Result<(api::Freshness, T), Status> {
        let freshness = self.node.freshness();
        let view = self.node.state().view();
        let taken = extract(view.centre(), &viewer.scope(view.centre())?)?;
        Ok((freshness::to_wire(&self.node, freshness, &view), taken))
    }

    pub(crate) async fn read_state<T>(
        &self,
        viewer: Viewer<'_>,
        linearizable: bool,
        take: impl FnOnce(&Centre, &Scope) -> Result<T, Status>,
    ) -> Result<(api::Freshness, T), Status> {
        self.read_barrier(linearizable).await?;
        self.read_current_state(viewer, take)
    }

    pub(crate) async fn acquire_permit(
        turns: &Arc<Semaphore>,
    ) -> Result<OwnedSemaphorePermit, Status> {
        let turn = RT::timeout(PERMIT_TIMEOUT, turns.clone().acquire_owned()).await;
        let busy = || errors::unavailable(error_text!("api-too-many-reads"));
        // The semaphore is never closed.
        turn.map_err(|_| busy())?.map_err(|_| busy())
    }

    /// Takes a copy of the state's tables, reads further data with `extract`, and then runs
    /// `build_response` on a blocking thread. Both closures receive the viewer's scope.
    pub async fn scan<T, A>(
        &self,
        viewer: Viewer<'_>,
        linearizable: bool,
        extract: impl FnOnce(&Centre, &Scope) -> Result<T, Status> + Send,
        build_response: impl FnOnce(&Board, &Scope, T) -> A + Send + 'static,
    ) -> Result<(api::Freshness, A), Status>
    where
        T: Send + 'static,
        A: Send + 'static,
    {
        self.scan_in(ScanPool::General, viewer, linearizable, extract, build_response).await
    }

    /// Like [`scan`](Self::scan), with a permit of `pool`.
    pub(crate) async fn scan_in<T, A>(
        &self,
        pool: ScanPool,
        viewer: Viewer<'_>,
        linearizable: bool,
        extract: impl FnOnce(&Centre, &Scope) -> Result<T, Status> + Send,
        build_response: impl FnOnce(&Board, &Scope, T) -> A + Send + 'static,
    ) -> Result<(api::Freshness, A), Status>
    where
        T: Send + 'static,
        A: Send + 'static,
    {
        // Catch up before taking a permit, so that a read stalled without a leader does not block
        // dashboards.
        self.read_barrier(linearizable).await?;
        let turn = Self::acquire_permit(&self.scan_permits[pool as usize]).await?;
        let (freshness, (taken, scope, board)) = self
            .read_current_state(viewer, |centre, scope| {
                Ok((extract(centre, scope)?, scope.clone(), centre.board()))
            })?;
        let board = board.at(LogTime(freshness.now_ms));
        let build_response = RT::spawn_blocking(move || {
            let build_response = build_response(&board, &scope, taken);
            drop(turn);
            build_response
        });
        let build_response = build_response.await.map_err(errors::internal)?;
        Ok((freshness, build_response))
    }
}

// -- Request parsing ------------------------------------------------------------------------------

/// Builds the error for an invalid request field.
pub(crate) fn malformed(why: Rejection) -> Status {
    errors::invalid_argument(errors::rejection(&why))
}

pub(crate) fn not_found_status(kind: &'static str, id: &str) -> Status {
    errors::not_found(errors::rejection(&Rejection::Unknown { kind, id: id.to_owned() }))
}

/// Checks that the queue and site in a filter exist.
pub(crate) fn check_filter_targets(
    centre: &Centre,
    queue: Option<&QueueId>,
    site: Option<&SiteId>,
) -> Result<(), Status> {
    match (queue, site) {
        (Some(id), _) if centre.queue(id).is_none() => Err(not_found_status("queue", id.as_str())),
        (_, Some(id)) if centre.site(id).is_none() => Err(not_found_status("site", id.as_str())),
        _ => Ok(()),
    }
}

/// Parses an optional id.
pub(crate) fn parse_optional_id<T>(
    id: Option<String>,
    new: impl FnOnce(&str) -> Result<T, Rejection>,
) -> Result<Option<T>, Status> {
    id.map(|id| new(&id)).transpose().map_err(malformed)
}

pub(crate) fn page_rows(requested: u32) -> Result<usize, Status> {
    match requested {
        0 => Ok(PAGE_ROWS as usize),
        1..=PAGE_ROWS_MAX => Ok(requested as usize),
        _ => Err(errors::invalid_argument(error_text!("read-page-size", max = PAGE_ROWS_MAX))),
    }
}

/// Validates a search text and [folds](i18n::fold) it for comparison.
pub(crate) fn parse_search_text(text: &str) -> Result<String, Status> {
    if text.len() > LABEL_BYTES_MAX {
        return Err(errors::invalid_argument(error_text!(
            "search-text-too-long",
            max = LABEL_BYTES_MAX
        )));
    }
    Ok(i18n::fold(text))
}

/// Checks that `value`, if present, is one of `allowed`. `field` names the value in the error.
pub(crate) fn check_one_of(
    value: Option<&str>,
    field: &str,
    allowed: &[&'static str],
) -> Result<(), Status> {
    match value {
        Some(value) if !allowed.contains(&value) => {
            let allowed = allowed.join(", ");
            Err(errors::invalid_argument(error_text!("read-value-not-allowed", field, allowed)))
        }
        _ => Ok(()),
    }
}

/// Returns up to `size` rows in sorted order, skipping the first `skip`.
pub(crate) fn page<R>(
    mut rows: Vec<R>,
    skip: usize,
    size: usize,
    order: impl Fn(&R, &R) -> Ordering,
) -> Vec<R> {
    let end = skip.saturating_add(size).min(rows.len());
    if skip >= end {
        return Vec::new();
    }
    // Sort only the rows on the page.
    if end < rows.len() {
        rows.select_nth_unstable_by(end, &order);
        rows.truncate(end);
    }
    if skip > 0 {
        rows.select_nth_unstable_by(skip, &order);
        rows.drain(..skip);
    }
    rows.sort_unstable_by(order);
    rows
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn page_is_slice_of_sorted_rows() {
        let all: Vec<u32> = (0..100).map(|n| n * 37 % 101).collect();
        let mut sorted = all.clone();
        sorted.sort_unstable();
        for (skip, size) in [(0, 10), (5, 10), (90, 10), (95, 10), (100, 1), (200, 5), (0, 1_000)] {
            let expected: Vec<_> = sorted.iter().copied().skip(skip).take(size).collect();
            assert_eq!(page(all.clone(), skip, size, u32::cmp), expected, "{skip}, {size}");
        }
        assert_eq!(page(Vec::<u32>::new(), 0, 10, u32::cmp), Vec::<u32>::new());
        assert_eq!(page(all, usize::MAX, 10, u32::cmp), Vec::<u32>::new());
    }

    #[test]
    fn page_size_is_bounded() {
        assert_eq!(page_rows(0).unwrap(), 100);
        assert_eq!(page_rows(1_000).unwrap(), 1_000);
        assert!(page_rows(1_001).is_err());
    }
}
