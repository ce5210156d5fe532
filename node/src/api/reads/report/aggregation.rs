//! Aggregates a report from all data on this node.
//!
//! ```text
//! … contacts and agent states, before interval statistics existed │ 15-minute statistics records │ current interval
//! ```
//!
//! Waits and conversations are recorded when their contact closes, so the records of the day after
//! the report period also count, as do any later records that are [late](LATE_AFTER).

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::ids::AgentId;
use acd::record::Record;
use acd::report::{
    AgentTime, IntervalStats, LATE_AFTER, QueueVisit, Repeats, Report, ReportSpec, Subject,
};
use acd::time::{LogTime, Millis};
use hours::Zone;
use storage::StorageError;
use storage::records::{ErasedCustomers, LoggedRecord, RecordQuery, RecordStore, SearchKey};

use super::DAY;

/// Number of records read into memory at once. With 2,500 agents, one interval statistics record
/// takes about 0.5 MB.
const RECORDS_PER_BATCH: usize = 32;

/// The inputs of a report other than the records.
pub(super) struct ReportInputs {
    pub subject: Subject,
    pub time: Range<LogTime>,
    pub scale: ReportSpec,
    /// Each agent's current state, as a record that ends now.
    pub states: Vec<Record>,
    /// The time that each agent has spent in their current activity.
    pub times: Vec<(AgentId, AgentTime)>,
    pub now: LogTime,
    /// Interval statistics that have not been recorded yet.
    pub pending_stats: Arc<IntervalStats>,
}

/// The input for finding repeat contacts.
pub(super) struct RepeatsQuery {
    pub window: Millis,
    pub now: LogTime,
    pub forgotten: ErasedCustomers,
}

/// An error that prevents a report from being computed.
#[derive(Debug, thiserror::Error)]
pub(super) enum AggregationError {
    #[error(transparent)]
    Unreadable(#[from] StorageError),
    #[error("too many customers")]
    TooManyCustomers,
    #[error("too many contacts")]
    TooManyContacts,
}

/// The earlier period that a report is compared with.
pub(super) struct ComparisonPeriod {
    pub asked: ReportInputs,
    pub days: i32,
    pub zone: Option<Zone>,
}

/// A report, and whether records may be missing.
pub(super) type AggregatedReport = (Report, bool);

/// Aggregates a report and, if given, the earlier period that it is compared with.
pub(super) fn aggregate_with_comparison(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    query: ReportInputs,
    earlier: Option<ComparisonPeriod>,
    repeats: Option<RepeatsQuery>,
    is_wanted: impl Fn() -> bool,
) -> Result<AggregatedReport, AggregationError> {
    let add_up = |query: ReportInputs| {
        let time = query.time.clone();
        let (mut report, mut incomplete) = aggregate(records, recent, query, &is_wanted)?;
        if let Some(repeats) = &repeats {
            incomplete |= count_repeats(records, recent, &mut report, time, repeats, &is_wanted)?;
        }
        Ok::<_, AggregationError>((report, incomplete))
    };
    let (mut report, mut incomplete) = add_up(query)?;
    if let Some(ComparisonPeriod { asked: query, days, zone }) = earlier {
        let (before, lacks_some) = add_up(query)?;
        report.compare(before, |at| days_later(zone.as_ref(), at, days));
        incomplete |= lacks_some;
    }
    Ok((report, incomplete))
}

fn aggregate(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    query: ReportInputs,
    is_wanted: impl Fn() -> bool,
) -> Result<AggregatedReport, StorageError> {
    let ReportInputs { subject, time, scale, states, times, now, pending_stats } = query;
    let recorded = time.start..time.end.plus(LATE_AFTER);
    // Late records can be written at any later time. Check for gaps first, since records fetched
    // from a peer during the scan may be missed.
    let since = time.start..LogTime(u64::MAX);
    let mut lacks_some = records.may_be_incomplete(&since);
    let mut report = Report::new(subject, time, scale);
    states.iter().for_each(|state| report.add(state));
    times.iter().for_each(|(agent, time)| report.add_time(agent, now, *time));
    report.add_tally(&pending_stats);

    // Skip statistics written since the state was read; they are already in `pending_stats`.
    let earlier = |logged: &LoggedRecord| match &logged.record {
        Record::Tally(written) if written.since < pending_stats.since => Some(written.since),
        _ => None,
    };
    let go_on = |report: &Report| match report.has_too_many_rows() || !is_wanted() {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    };
    let agents = subject == Subject::Agent;
    // Contacts that predate the first interval statistics are aggregated individually.
    let mut first_stats = LogTime(u64::MAX);
    if pending_stats.since > LogTime(0) {
        let late = recorded.end..LogTime(u64::MAX);
        let kinds = [
            (SearchKey::Stats { agents }, recorded.clone()),
            (SearchKey::LateStats { agents }, late),
        ];
        for (by, written) in kinds {
            let is_whole = visit_matching(records, recent, by, written, |logged| {
                if earlier(logged).is_some() {
                    report.add(&logged.record);
                }
                go_on(&report)
            })?;
            lacks_some |= !is_whole;
        }
        let (by, from, to) = (SearchKey::Stats { agents }, LogTime(0), LogTime(u64::MAX));
        let (first, _) =
            records.find_skipping_corrupt(&RecordQuery { by, from, to, limit: 1, after: None })?;
        let first = first.records.iter().chain(recent.iter().map(Arc::as_ref)).find_map(earlier);
        first_stats = first.unwrap_or(pending_stats.since);
    }
    let before = recorded.start..recorded.end.min(first_stats);
    if before.is_empty() {
        return Ok((report, lacks_some || records.may_be_incomplete(&since)));
    }
    lacks_some |= !visit_all(records, recent, before, |logged| {
        report.add(&logged.record);
        go_on(&report)
    })?;
    let late = recorded.end..first_stats;
    if !late.is_empty() {
        let found = visit_matching(records, recent, SearchKey::LateContacts, late, |logged| {
            // Amendments include the chunks of long histories.
            if let Record::Contact(_) | Record::Amendment(_) = &logged.record {
                report.add(&logged.record);
            }
            go_on(&report)
        });
        lacks_some |= match found {
            // After an upgrade, mark the report incomplete rather than wait for the index.
            Err(StorageError::Unindexed { .. }) => true,
            found => !found?,
        };
    }
    Ok((report, lacks_some || records.may_be_incomplete(&since)))
}

/// Calls `visitor` on the records written in a period, in log order, until it breaks: first on-disk
/// records matching `by`, then in-memory records of any kind. Returns whether the records are
/// complete.
fn visit_matching(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    by: SearchKey,
    written: Range<LogTime>,
    mut visitor: impl FnMut(&LoggedRecord) -> ControlFlow<()>,
) -> Result<bool, StorageError> {
    let (from, to, limit) = (written.start, written.end, RECORDS_PER_BATCH);
    let mut query = RecordQuery { by, from, to, limit, after: None };
    let (mut last, mut is_whole) = (None, true);
    loop {
        let (page, is_undamaged) = records.find_skipping_corrupt(&query)?;
        is_whole &= is_undamaged;
        for logged in &page.records {
            last = Some((logged.index, logged.ordinal));
            if visitor(logged).is_break() {
                return Ok(is_whole);
            }
        }
        query.after = page.next;
        if query.after.is_none() {
            break;
        }
    }
    for logged in recent.iter().filter(|logged| written.contains(&logged.timestamp)) {
        let is_later = last.is_none_or(|last| (logged.index, logged.ordinal) > last);
        if is_later && visitor(logged).is_break() {
            break;
        }
    }
    Ok(is_whole)
}

/// Calls `visitor` on all on-disk and in-memory records of a period, in log order, until it breaks.
/// Returns whether the records are complete.
pub(super) fn visit_all(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    time: Range<LogTime>,
    mut visitor: impl FnMut(&LoggedRecord) -> ControlFlow<()>,
) -> Result<bool, StorageError> {
    let visited = records.visit(time.clone(), &mut visitor)?;
    for logged in recent.iter().filter(|logged| time.contains(&logged.timestamp)) {
        let is_later = visited.last.is_none_or(|last| (logged.index, logged.ordinal) > last);
        if is_later && visitor(logged).is_break() {
            break;
        }
    }
    Ok(visited.is_complete)
}

/// Counts repeat contacts for the queues of a report. Returns whether records may be missing.
fn count_repeats(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    report: &mut Report,
    time: Range<LogTime>,
    query: &RepeatsQuery,
    is_wanted: impl Fn() -> bool,
) -> Result<bool, AggregationError> {
    let RepeatsQuery { window, now, forgotten } = query;
    // Exclude contacts after `now`, as the rest of the report does.
    let end = time.end.plus(*window).min(now.plus(Millis(1)));
    let around = LogTime(time.start.0.saturating_sub(window.0))..end;
    let lacks_some = records.may_be_incomplete(&around);
    // The recent contacts of each queue.
    let mut queues: BTreeMap<_, Vec<_>> =
        records.visited_queues()?.into_iter().map(|queue| (queue, Vec::new())).collect();
    for logged in recent.iter().filter(|logged| around.contains(&logged.timestamp)) {
        if let Record::Contact(contact) = &logged.record {
            for queue in contact.queues() {
                queues.entry(queue.clone()).or_default().push((logged, contact));
            }
        }
    }
    for (queue, recent) in queues {
        if !is_wanted() {
            break;
        }
        let mut repeats = Repeats::new(report, *window, *now);
        let on_disk = records.for_each_visit(&queue, around.clone(), |occurrence| {
            repeats.add(occurrence);
            match repeats.has_too_many_customers() {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        })?;
        for (logged, contact) in recent {
            if on_disk.end_before(logged)
                && !forgotten.must_erase(logged.index, contact)
                && let Some(occurrence) = QueueVisit::of(contact)
            {
                repeats.add(occurrence);
            }
        }
        if repeats.has_too_many_customers() {
            return Err(AggregationError::TooManyCustomers);
        }
        repeats.finish(&queue, report);
    }
    // The visit index holds no customer names, so erased customers count until their records are
    // deleted.
    Ok(lacks_some || records.may_be_incomplete(&around) || !records.is_erasure_complete(forgotten))
}

/// Returns the same local time `days` later, or earlier if negative. Without a time zone, days have
/// 24 hours.
pub(super) fn days_later(zone: Option<&Zone>, at: LogTime, days: i32) -> LogTime {
    let later = zone.and_then(|zone| zone.add_days(at, days));
    later.unwrap_or_else(|| LogTime(at.0.saturating_add_signed(i64::from(days) * DAY.0 as i64)))
}

#[cfg(test)]
mod tests;
