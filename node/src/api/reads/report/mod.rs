//! Historical reports.
//!
//! ```text
//! request ─▶ fork of the state ─▶ one page of intervals ─▶ daily totals, and records for the other days
//! ```

mod aggregation;
mod dispositions;
mod fork;
mod outcomes;
mod query;
mod repeats;
mod state_history;
mod surveys;
#[cfg(test)]
mod testing;
mod today;
mod totals;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use acd::Centre;
use acd::config::ServiceTarget;
use acd::ids::{AgentId, PrincipalId, QueueId, SiteId};
use acd::limits::{INTERVAL, REPEAT_CUSTOMERS_MAX};
use acd::metrics::interval_start;
use acd::report::Subject;
use acd::time::{LogTime, Millis};
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore};
use tonic::Status;

pub(in crate::api) use self::fork::StateFork;
use self::query::ReportQuery;
pub(in crate::api) use self::state_history::current_state_record;
pub(in crate::api) use self::today::AgentsToday;
pub(crate) use self::totals::maintain_totals;
use self::totals::{MalformedTotal, TotalsReader};
use super::service::{PERMIT_TIMEOUT, ReadsService, Viewer};
use crate::api::auth::visibility::{VisibleScope, has_queue};
use crate::api::common::missing_records::unreadable_error;
use crate::errors;

const DAY: Millis = Millis::days(1);
const WEEK: Millis = Millis::days(7);
/// Maximum period of a report, in days: enough for a year plus the same day of the previous year.
const DAYS_MAX: u64 = 400;
/// Maximum repeat-contact window, in days.
const REPEAT_DAYS_MAX: u32 = 31;
/// The most disposition counts or survey rows in one response, which take about 20 MB.
const COUNTS_MAX: usize = 500_000;

/// The data from which a report is computed.
struct Sources<'a> {
    records: &'a RecordStore,
    /// The records in memory. Fetch them before reading the disk, so that none is missed in between.
    recent: &'a [Arc<LoggedRecord>],
    totals: TotalsReader<'a>,
    /// Returns `false` once the caller has disconnected. The work then stops with a partial result.
    is_wanted: &'a dyn Fn() -> bool,
}

/// An error that prevents a report from being computed.
#[derive(Debug, thiserror::Error)]
enum AggregationError {
    #[error(transparent)]
    Unreadable(#[from] StorageError),
    #[error(transparent)]
    Malformed(#[from] MalformedTotal),
    #[error("too many customers")]
    TooManyCustomers,
    #[error("too many dispositions")]
    TooManyDispositions,
    /// The report exceeds the given number of rows.
    #[error("too many rows")]
    TooManyRows(usize),
}

impl From<AggregationError> for Status {
    fn from(why: AggregationError) -> Self {
        errors::invalid_argument(match why {
            AggregationError::Unreadable(error) => return unreadable_error(&error),
            AggregationError::Malformed(error) => return errors::internal(error),
            AggregationError::TooManyCustomers => {
                error_text!("report-too-many-customers", rows = REPEAT_CUSTOMERS_MAX)
            }
            AggregationError::TooManyDispositions => {
                error_text!("report-too-many-dispositions", rows = COUNTS_MAX)
            }
            AggregationError::TooManyRows(rows) => error_text!("report-too-many-rows", rows),
        })
    }
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(super) async fn report(
        &self,
        caller: &PrincipalId,
        request: api::GetReportRequest,
    ) -> Result<api::GetReportResponse, Status> {
        let query = ReportQuery::parse(&request)?;
        // Run one report at a time, since each may occupy a CPU for seconds. Dashboards use separate
        // permits.
        let turn = RT::timeout(PERMIT_TIMEOUT, self.report_permits.clone().acquire_owned()).await;
        let busy = || errors::unavailable(error_text!("report-node-busy"));
        let turn = turn.map_err(|_| busy())?.map_err(|_| busy())?;
        // Reports cover whole quarters of an hour, and repeat contacts depend on later contacts.
        let latest = self.node.now().plus(DAY);
        let end = query.to.filter(|to| *to <= latest).map_or(LogTime(u64::MAX), |to| {
            expand_to_quarters(&(to..to)).end.plus(query.repeat_window.unwrap_or_default())
        });
        let is_partial = self.awaits_calls_before(end)
            || self.is_incomplete_before(query.repeat_window.map_or(end, |_| LogTime(u64::MAX)));
        let taken =
            self.read_state(Viewer::Caller(caller), request.linearizable, |centre, scope| {
                Ok((StateFork::of(centre), scope.clone()))
            });
        let (freshness, (fork, scope)) = taken.await?;
        let query = query.comparable_at(LogTime(freshness.now_ms));
        let (records, state) = (self.records.clone(), self.node.state().clone());
        let visible_scope = VisibleScope::new(&scope, &state);
        let subject = query.subject;
        // Dropped with this future, so that the work stops if the client disconnects.
        let call = Arc::new(());
        let caller_is_connected = Arc::downgrade(&call);
        let computed = RT::spawn_blocking(move || {
            let recent = state.recent_records();
            let is_wanted = || caller_is_connected.strong_count() > 0;
            let totals = TotalsReader::new(&records, &fork, query.earliest_time());
            let sources =
                Sources { records: &records, recent: &recent, totals, is_wanted: &is_wanted };
            let response = query.run(&fork, &sources);
            drop(turn);
            response
        });
        let mut response = computed.await.map_err(errors::internal)??;
        drop(call);
        let is_visible = |id: &str| is_in_scope(&visible_scope, subject, id);
        response.rows.retain(|row| is_visible(&row.id));
        if let Some(report) = &mut response.dispositions {
            report.counts.retain(|count| is_visible(&count.id));
        }
        if let Some(report) = &mut response.surveys {
            report.rows.retain(|row| is_visible(&row.id));
        }
        response.freshness = Some(freshness);
        response.incomplete |= is_partial;
        response.scoped = !scope.is_everything();
        Ok(response)
    }
}

/// Returns whether the row for a queue, agent or site is in scope. An agent's row covers all of the
/// agent's queues.
fn is_in_scope(visible_scope: &VisibleScope, subject: Subject, id: &str) -> bool {
    match subject {
        Subject::Queue => has_queue(visible_scope.scope(), id),
        Subject::Agent => AgentId::new(id).is_ok_and(|agent| visible_scope.has_agent_fully(&agent)),
        Subject::Site => SiteId::new(id).is_ok_and(|site| visible_scope.scope().has_site(&site)),
    }
}

/// Validates a repeat-contact window given in days.
pub(super) fn repeat_window(days: u32) -> Result<Millis, Status> {
    if days == 0 || days > REPEAT_DAYS_MAX {
        return Err(errors::invalid_argument(error_text!(
            "report-repeat-window-range",
            days = REPEAT_DAYS_MAX
        )));
    }
    Ok(Millis::days(days.into()))
}

/// Returns the current service level target of each queue.
pub(super) fn targets(centre: &Centre) -> BTreeMap<QueueId, ServiceTarget> {
    let queues = centre.tables().queues();
    queues.map(|queue| (queue.id().clone(), queue.config.target)).collect()
}

/// Expands a period to whole 15-minute intervals.
pub(super) fn expand_to_quarters(time: &Range<LogTime>) -> Range<LogTime> {
    let end = interval_start(time.end);
    let end = if end < time.end { end.plus(INTERVAL) } else { end };
    interval_start(time.start)..end
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn period_is_expanded_to_whole_quarter_hours() {
        let of = |from, to| expand_to_quarters(&(LogTime(from)..LogTime(to)));
        assert_eq!(of(900_000, 1_800_000), LogTime(900_000)..LogTime(1_800_000));
        assert_eq!(of(900_001, 1_800_001), LogTime(900_000)..LogTime(2_700_000));
    }
}
