//! Counts repeat contacts from the index of queue visits, and from daily totals.

use std::collections::BTreeMap;
use std::ops::{ControlFlow, Range};
use std::sync::Arc;

use acd::record::Record;
use acd::report::{QueueVisit, Repeats, Report, ReportSpec, Subject};
use acd::time::{LogTime, Millis};
use storage::records::{ErasedCustomers, LoggedRecord, RecordStore};

use super::totals::{REPEAT_WINDOWS, RowSums, TotalPart};
use super::{AggregationError, Sources, expand_to_quarters};

/// The input for finding repeat contacts.
pub(super) struct RepeatsQuery {
    pub window: Millis,
    pub now: LogTime,
    pub forgotten: ErasedCustomers,
}

/// Returns the period whose contacts determine the repeat contacts of `time`.
pub(super) fn period_around(time: &Range<LogTime>, window: Millis) -> Range<LogTime> {
    let time = expand_to_quarters(time);
    LogTime(time.start.0.saturating_sub(window.0))..time.end.plus(window)
}

/// Adds the repeat contacts of `time` to a report by queue. Returns whether records may be missing.
pub(super) fn count_repeats(
    sources: &Sources<'_>,
    report: &mut Report,
    time: &Range<LogTime>,
    spec: &ReportSpec,
    query: &RepeatsQuery,
) -> Result<bool, AggregationError> {
    let Sources { records, recent, is_wanted, .. } = *sources;
    let around = period_around(time, query.window);
    let lacks_some = records.may_be_incomplete(&around);
    let stored =
        REPEAT_WINDOWS.into_iter().find(|days| Millis::days((*days).into()) == query.window);
    let uncovered = match stored.filter(|_| spec.channel.is_none()) {
        Some(days) => {
            let mut sums = RowSums::new(report, time, spec);
            let uncovered =
                sources.totals.read(TotalPart::Repeats(days), time.clone(), |day, total| {
                    Ok(period_around(day, query.window).end <= query.now && sums.add(total)?)
                })?;
            sums.finish();
            uncovered
        }
        None => vec![time.clone()],
    };
    for time in uncovered {
        let scanned = scan_repeats(records, recent, time, spec.clone(), query, is_wanted)?;
        if scanned.has_too_many_rows() {
            return Err(AggregationError::TooManyRows(acd::limits::REPORT_ROWS_MAX));
        }
        scanned.into_rows().into_iter().for_each(|((at, id), row)| report.add_row(at, &id, row));
    }
    // The visit index holds no customer names, so erased customers count until their records are
    // deleted.
    let is_erasing = !records.is_erasure_complete(&query.forgotten);
    Ok(lacks_some || records.may_be_incomplete(&around) || is_erasing)
}

/// Returns a report with only the repeat contacts of `time`, which it counts from the index.
pub(super) fn scan_repeats(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    time: Range<LogTime>,
    spec: ReportSpec,
    query: &RepeatsQuery,
    is_wanted: &dyn Fn() -> bool,
) -> Result<Report, AggregationError> {
    let RepeatsQuery { window, now, forgotten } = query;
    let mut around = period_around(&time, *window);
    // Exclude contacts after `now`, as the rest of the report does.
    around.end = around.end.min(now.plus(Millis(1)));
    let mut report = Report::new(Subject::Queue, time, spec);
    // The recent contacts of each queue.
    let mut queues: BTreeMap<_, Vec<_>> = records
        .visited_queues(around.start)?
        .into_iter()
        .map(|queue| (queue, Vec::new()))
        .collect();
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
        let mut repeats = Repeats::new(&report, *window, *now);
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
                // The index has the time of recording, which is later for a backdated contact.
                repeats.add(QueueVisit::stored(logged.timestamp, occurrence.bits()));
            }
        }
        if repeats.has_too_many_customers() {
            return Err(AggregationError::TooManyCustomers);
        }
        repeats.finish(&queue, &mut report);
    }
    Ok(report)
}
