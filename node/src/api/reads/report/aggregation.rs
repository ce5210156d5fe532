//! Aggregates a report from all data on this node.
//!
//! ```text
//! … contacts and agent states, before interval statistics existed │ 15-minute statistics records │ current interval
//! ```
//!
//! Waits and conversations are recorded when their contact closes, so the records of the day after
//! the report period also count, as do any later records that are [late](LATE_AFTER).

use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::ids::AgentId;
use acd::record::Record;
use acd::report::{AgentTime, IntervalStats, LATE_AFTER, Report, ReportSpec, Subject};
use acd::time::LogTime;
use hours::Zone;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordQuery, RecordStore, SearchKey};

use super::repeats::{RepeatsQuery, count_repeats};
use super::totals::{RowSums, TotalPart};
use super::{AggregationError, DAY, Sources};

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
    pub feature_level: u32,
    /// Interval statistics that have not been recorded yet.
    pub pending_stats: Arc<IntervalStats>,
}

impl ReportInputs {
    /// Returns a report with the figures that are not in the records yet.
    pub fn unrecorded(&self) -> Report {
        let mut report = Report::new(self.subject, self.time.clone(), self.scale.clone());
        self.states.iter().for_each(|state| report.add(state));
        // An open span counts where it will be recorded, so that its end changes no past interval.
        let is_split = self.feature_level >= acd::level::SPLIT_AGENT_TIME;
        let add = if is_split { Report::add_span } else { Report::add_time };
        self.times.iter().for_each(|(agent, time)| add(&mut report, agent, self.now, *time));
        report.add_tally(&self.pending_stats);
        report
    }
}

/// The earlier period that a report is compared with.
pub(super) struct ComparisonPeriod {
    pub time: Range<LogTime>,
    pub spec: ReportSpec,
    /// The report's whole period.
    pub compared_with: Range<LogTime>,
    pub days: i32,
    pub zone: Option<Zone>,
}

impl ComparisonPeriod {
    /// Returns the time in the report with which the interval that starts at `at` is compared.
    fn map_time(&self, at: LogTime) -> LogTime {
        let Range { start, end } = self.compared_with;
        days_later(self.zone.as_ref(), at, self.days)
            .min(LogTime(end.0.saturating_sub(1)))
            .max(start)
    }

    /// Returns the shortest period that has all intervals to be compared with those of `page`.
    pub fn counterpart_of(&self, page: &Range<LogTime>) -> Range<LogTime> {
        if *page == self.compared_with {
            return self.time.clone();
        }
        let before = |at| days_later(self.zone.as_ref(), at, -self.days);
        // Around a clock change, the order of the intervals differs between the periods.
        let mut at = LogTime(before(page.start).0.saturating_sub(DAY.0)).max(self.time.start);
        let mut found: Option<Range<LogTime>> = None;
        while at < self.time.end.min(before(page.end).plus(DAY)) {
            let interval = self.spec.interval(at);
            let start = interval.start.max(self.time.start);
            at = interval.end.min(self.time.end);
            if page.contains(&self.map_time(start)) {
                found = Some(found.map_or(start, |found| found.start)..at);
            }
        }
        found.unwrap_or(at..at)
    }
}

/// A report, and whether records may be missing.
pub(super) type AggregatedReport = (Report, bool);

/// Aggregates a report and, if given, the part of an earlier period that it is compared with.
pub(super) fn aggregate_with_comparison(
    sources: &Sources<'_>,
    query: &ReportInputs,
    earlier: Option<(&ComparisonPeriod, ReportInputs)>,
    repeats: Option<&RepeatsQuery>,
) -> Result<AggregatedReport, AggregationError> {
    let add_up = |query: &ReportInputs| {
        let (mut report, mut incomplete) = aggregate(sources, query)?;
        if let Some(repeats) = repeats {
            incomplete |= count_repeats(sources, &mut report, &query.time, &query.scale, repeats)?;
        }
        Ok::<_, AggregationError>((report, incomplete))
    };
    let (mut report, mut incomplete) = add_up(query)?;
    if let Some((period, inputs)) = earlier {
        let (mut before, lacks_some) = add_up(&inputs)?;
        if !before.has_too_many_rows() {
            let rows = before.into_rows();
            before = Report::new(inputs.subject, inputs.time, inputs.scale);
            for ((at, id), row) in rows {
                // Other intervals belong to another page.
                if query.time.contains(&period.map_time(at)) {
                    before.add_row(at, &id, row);
                }
            }
        }
        report.compare(before, |at| period.map_time(at));
        incomplete |= lacks_some;
    }
    Ok((report, incomplete))
}

fn aggregate(
    sources: &Sources<'_>,
    query: &ReportInputs,
) -> Result<AggregatedReport, AggregationError> {
    let mut report = query.unrecorded();
    let lacks_some = add_recorded(sources, query, &mut report)?;
    Ok((report, lacks_some))
}

/// Adds the figures that are in the records to `report`. Returns whether records may be missing.
pub(super) fn add_recorded(
    sources: &Sources<'_>,
    query: &ReportInputs,
    report: &mut Report,
) -> Result<bool, AggregationError> {
    let Sources { records, recent, .. } = *sources;
    let ReportInputs { subject, time, pending_stats, .. } = query;
    let recorded = time.start..time.end.plus(LATE_AFTER);
    // Late records can be written at any later time. Check for gaps first, since records fetched
    // from a peer during the scan may be missed.
    let since = time.start..LogTime(u64::MAX);
    let mut lacks_some = records.may_be_incomplete(&since);

    // Skip statistics written since the state was read; they are already in `pending_stats`.
    let earlier = |logged: &LoggedRecord| match &logged.record {
        Record::Tally(written) if written.since < pending_stats.since => Some(written.since),
        _ => None,
    };
    let go_on = |report: &Report| match report.has_too_many_rows() || !(sources.is_wanted)() {
        true => ControlFlow::Break(()),
        false => ControlFlow::Continue(()),
    };
    let agents = *subject == Subject::Agent;
    // Contacts that predate the first interval statistics are aggregated individually.
    let mut first_stats = LogTime(u64::MAX);
    if pending_stats.since > LogTime(0) {
        let late = sources.totals.round_up(recorded.end);
        let kinds = [
            (TotalPart::Stats(*subject), SearchKey::Stats { agents }, time.start..late),
            (
                TotalPart::LateStats(*subject),
                SearchKey::LateStats { agents },
                late..LogTime(u64::MAX),
            ),
        ];
        for (part, by, written) in kinds {
            let mut sums = RowSums::new(report, time, &query.scale);
            let uncovered = sources.totals.read(part, written, |day, total| {
                Ok(day.end <= pending_stats.since && sums.add(total)?)
            })?;
            sums.finish();
            for written in uncovered {
                lacks_some |= !visit_matching(records, recent, by.clone(), written, |logged| {
                    if earlier(logged).is_some() {
                        report.add(&logged.record);
                    }
                    go_on(report)
                })?;
            }
        }
        let (by, from, to) = (SearchKey::Stats { agents }, LogTime(0), LogTime(u64::MAX));
        let query = RecordQuery { by, from, to, limit: 1, after: None };
        let first = match records.find_skipping_corrupt(&query) {
            Ok((first, _)) => first,
            // While older periods are being indexed, any statistics before the report will do.
            Err(error @ StorageError::Unindexed { .. }) => {
                let before = records.find_newest_first(&RecordQuery { to: time.start, ..query })?;
                Some(before).filter(|page| !page.records.is_empty()).ok_or(error)?
            }
            Err(error) => return Err(error.into()),
        };
        let first = first.records.iter().chain(recent.iter().map(Arc::as_ref)).find_map(earlier);
        first_stats = first.unwrap_or(pending_stats.since);
    }
    let before = recorded.start..recorded.end.min(first_stats);
    if before.is_empty() {
        return Ok(lacks_some || records.may_be_incomplete(&since));
    }
    lacks_some |= !visit_all(records, recent, before, |logged| {
        report.add(&logged.record);
        go_on(report)
    })?;
    let late = recorded.end..first_stats;
    if !late.is_empty() {
        let found = visit_matching(records, recent, SearchKey::LateContacts, late, |logged| {
            // Amendments include the chunks of long histories.
            if let Record::Contact(_) | Record::Amendment(_) = &logged.record {
                report.add(&logged.record);
            }
            go_on(report)
        });
        lacks_some |= match found {
            // After an upgrade, mark the report incomplete rather than wait for the index.
            Err(StorageError::Unindexed { .. }) => true,
            found => !found?,
        };
    }
    Ok(lacks_some || records.may_be_incomplete(&since))
}

/// Calls `visitor` on the records written in a period, in log order, until it breaks: first on-disk
/// records matching `by`, then in-memory records of any kind. Returns whether the records are
/// complete.
pub(super) fn visit_matching(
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

/// Returns the same local time `days` later, or earlier if negative. Without a time zone, days have
/// 24 hours.
pub(super) fn days_later(zone: Option<&Zone>, at: LogTime, days: i32) -> LogTime {
    let later = zone.and_then(|zone| zone.add_days(at, days));
    later.unwrap_or_else(|| LogTime(at.0.saturating_add_signed(i64::from(days) * DAY.0 as i64)))
}

#[cfg(test)]
mod tests;
