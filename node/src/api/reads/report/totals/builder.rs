//! Computes the totals of one day from its records.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::{ControlFlow, Range};

use acd::metrics::interval_start;
use acd::record::Record;
use acd::report::{IntervalStats, Report, ReportSpec, Subject};
use acd::text::Label;
use acd::time::{LogTime, Millis};
use storage::records::{ErasedCustomers, RecordQuery, RecordStore, SearchKey};
use storage::{StorageError, yield_cpu};

use super::super::AggregationError;
use super::super::dispositions::{DispositionCounts, LabelNumbers, disposition_counters};
use super::super::outcomes::{HandledContact, OutcomeScan};
use super::super::repeats::{RepeatsQuery, scan_repeats};
use super::super::surveys::{SurveyCounts, survey_counters};
use super::calendar::Calendar;
use super::codec::Encoder;
use super::labels::encode_labels;
use super::rows::SectionRows;
use super::{SUBJECTS, TotalPart};

/// The number of records between two yields of the CPU.
const RECORDS_PER_YIELD: usize = 256;

/// A computed total.
pub(super) struct BuiltTotal {
    /// The encoded parts. A day that exceeds a limit of reports has none, so that it is not computed
    /// again.
    pub parts: Vec<Vec<u8>>,
    /// The time of the oldest record on which the total depends.
    pub since: LogTime,
    /// No record was written between the day's end and this time.
    pub idle_until: LogTime,
}

impl BuiltTotal {
    /// Returns a total of any kind for a day without records.
    pub fn empty(day: &Range<LogTime>) -> Self {
        Self {
            parts: vec![Vec::new(); TotalPart::MAIN_COUNT],
            since: day.start,
            idle_until: day.end,
        }
    }
}

/// Values by the start of the day on which their events happened, each with the span of the events.
#[derive(Default)]
struct Sections<T>(BTreeMap<LogTime, (Range<LogTime>, T)>);

impl<T: Default> Sections<T> {
    /// Returns the section for an event during `span`, which must lie within one day.
    fn during(&mut self, calendar: &Calendar, span: Range<LogTime>) -> &mut T {
        let section = self.0.entry(calendar.day_of(span.start).start);
        let (covered, value) = section.or_insert_with(|| (span.clone(), T::default()));
        *covered = covered.start.min(span.start)..covered.end.max(span.end);
        value
    }

    fn at(&mut self, calendar: &Calendar, at: LogTime) -> &mut T {
        self.during(calendar, at..at.plus(Millis(1)))
    }

    fn encode(self, encode: impl Fn(T, &mut Encoder)) -> Vec<u8> {
        let mut out = Encoder::default();
        for (span, value) in self.0.into_values() {
            out.section(&span, |out| encode(value, out));
        }
        out.into_bytes()
    }
}

/// One subject's interval statistics of one day.
#[derive(Default)]
struct StatsSection {
    rows: SectionRows,
    /// The agents' state times, which belong to no channel.
    agent_times: Option<Report>,
}

impl StatsSection {
    fn agent_times(&mut self, day: Range<LogTime>) -> &mut Report {
        self.agent_times
            .get_or_insert_with(|| Report::new(Subject::Agent, day, ReportSpec::default()))
    }

    fn encode(mut self, out: &mut Encoder) {
        if let Some(report) = self.agent_times {
            self.rows.set_common(report);
        }
        self.rows.encode(out);
    }
}

/// Sums of interval statistics, by subject.
#[derive(Default)]
struct StatsSums([Sections<StatsSection>; 3]);

impl StatsSums {
    fn add(&mut self, calendar: &Calendar, stats: &IntervalStats) {
        for (key, sums) in stats.rows.iter() {
            let section = self.0[key.subject as usize].at(calendar, key.quarter);
            section.rows.update(&key.id, Some(key.channel), |row| {
                row.contacts.merge(&sums.contacts);
                row.outgoing.merge(&sums.outgoing);
                row.demand.merge(sums.demand);
                row.quality.merge(sums.quality);
                row.responses.merge(sums.responses);
            });
        }
        let agents = &mut self.0[Subject::Agent as usize];
        for ((quarter, agent), time) in stats.times.iter() {
            let report = agents.at(calendar, *quarter).agent_times(calendar.day_of(*quarter));
            report.add_time(agent, *quarter, *time);
        }
        for state in stats.states.iter() {
            let (record, mut from) = (Record::Agent(Box::new(state.clone())), state.began);
            while from < state.ended {
                let day = calendar.day_of(from);
                let until = day.end.min(state.ended);
                agents.during(calendar, from..until).agent_times(day).add(&record);
                from = until;
            }
        }
    }

    fn has_too_many_rows(&self) -> bool {
        let sections = self.0[Subject::Agent as usize].0.values();
        sections.filter_map(|(_, it)| it.agent_times.as_ref()).any(Report::has_too_many_rows)
    }
}

/// Sums of the changes to handled contacts, by subject.
#[derive(Default)]
struct OutcomeSums {
    dispositions: [Sections<DispositionCounts>; 3],
    surveys: [Sections<SurveyCounts>; 3],
    labels: LabelNumbers,
    /// The log position of the first record with each disposition.
    sources: BTreeMap<Label, (u64, u32)>,
}

impl OutcomeSums {
    fn add(&mut self, calendar: &Calendar, contact: &HandledContact, sign: i64) {
        if let Some(disposition) = &contact.disposition {
            let source =
                self.sources.entry(disposition.label.clone()).or_insert(disposition.source);
            *source = disposition.source.min(*source);
        }
        let label = self.labels.number(contact.disposition.as_ref().map(|it| &it.label));
        for subject in SUBJECTS {
            let Some(id) = contact.row(subject) else { continue };
            let counts = self.dispositions[subject as usize].at(calendar, contact.closed);
            counts.add(id, label, disposition_counters(contact, sign));
            let counts = self.surveys[subject as usize].at(calendar, contact.closed);
            counts.add(id, contact.channel as u32, survey_counters(contact, sign));
        }
    }
}

/// Computes the main total of `day`, in one scan. `codes` are the configured disposition codes.
/// Returns `None` if records were deleted meanwhile.
pub(super) fn build_main(
    records: &RecordStore,
    calendar: &Calendar,
    codes: &BTreeSet<String>,
    day: &Range<LogTime>,
) -> Result<Option<BuiltTotal>, StorageError> {
    let (mut stats, mut late_stats) = (StatsSums::default(), StatsSums::default());
    let mut outcomes = OutcomeSums::default();
    let mut count = 0_usize;
    let mut scan = OutcomeScan::new(records, &[], day.start, |contact, sign| {
        outcomes.add(calendar, contact, sign);
        count += 1;
        if count.is_multiple_of(RECORDS_PER_YIELD) {
            yield_cpu();
        }
    });
    let (mut total, mut added) = (BuiltTotal::empty(day), Ok(()));
    // Skipped records are part of the total's fingerprint, and reports flag them as missing.
    records.visit(day.start..LogTime(u64::MAX), |logged| {
        if logged.timestamp >= day.end {
            total.idle_until = logged.timestamp;
            return ControlFlow::Break(());
        }
        if let Record::Tally(written) = &logged.record {
            stats.add(calendar, written);
            if written.is_late(logged.timestamp) {
                late_stats.add(calendar, written);
            }
            yield_cpu();
        }
        added = scan.add(logged);
        if added.is_ok() { ControlFlow::Continue(()) } else { ControlFlow::Break(()) }
    })?;
    added?;
    total.since = scan.finish()?.since;
    if stats.has_too_many_rows() {
        return Ok(Some(BuiltTotal { parts: Vec::new(), ..total }));
    }

    let OutcomeSums { dispositions, surveys, labels, sources } = outcomes;
    let Some(labels) = encode_labels(&labels.into_labels(), &sources, codes, records)? else {
        return Ok(None);
    };
    let mut set = |part: fn(Subject) -> TotalPart, encoded: [Vec<u8>; 3]| {
        for (subject, bytes) in SUBJECTS.into_iter().zip(encoded) {
            total.parts[part(subject).address().1] = bytes;
        }
    };
    set(TotalPart::Stats, stats.0.map(|sections| sections.encode(StatsSection::encode)));
    set(TotalPart::LateStats, late_stats.0.map(|sections| sections.encode(StatsSection::encode)));
    set(
        TotalPart::Surveys,
        surveys.map(|sections| sections.encode(|counts, out| counts.encode(out))),
    );
    let dispositions =
        dispositions.map(|sections| sections.encode(|counts, out| counts.encode(out)));
    let with_labels = |bytes: Vec<u8>| match bytes.is_empty() {
        true => bytes,
        false => [&labels[..], &bytes[..]].concat(),
    };
    set(TotalPart::Dispositions, dispositions.map(with_labels));
    Ok(Some(total))
}

/// Computes the repeat contacts of consecutive `days`, once the `window` after them has elapsed.
/// The days share one scan, which also covers a window before and after them.
pub(super) fn build_repeats(
    records: &RecordStore,
    days: &[Range<LogTime>],
    window: Millis,
) -> Result<Vec<BuiltTotal>, StorageError> {
    let Some((first, last)) = days.first().zip(days.last()) else { return Ok(Vec::new()) };
    let query =
        RepeatsQuery { window, now: LogTime(u64::MAX), forgotten: ErasedCustomers::default() };
    let parts = days.iter().map(|day| day.start).chain([last.end]).collect();
    let spec = ReportSpec { parts, ..ReportSpec::default() };
    let total = |day, parts| BuiltTotal { parts, ..BuiltTotal::empty(day) };
    let report = match scan_repeats(records, &[], first.start..last.end, spec, &query, &|| true) {
        Ok(report) if !report.has_too_many_rows() => report,
        Err(AggregationError::Unreadable(error)) => return Err(error),
        // The report itself will name the limit.
        _ => return Ok(days.iter().map(|day| total(day, Vec::new())).collect()),
    };
    let mut by_day = BTreeMap::<_, SectionRows>::new();
    for ((start, queue), figures) in report.into_rows() {
        by_day.entry(start).or_default().update(&queue, None, |row| *row = figures);
    }
    let totals = days.iter().map(|day| {
        let mut out = Encoder::default();
        if let Some(rows) = by_day.remove(&day.start) {
            out.section(day, |out| rows.encode(out));
        }
        total(day, vec![out.into_bytes()])
    });
    let mut totals: Vec<_> = totals.collect();
    let (by, from, to) = (SearchKey::Time, last.end, LogTime(u64::MAX));
    let (next, _) =
        records.find_skipping_corrupt(&RecordQuery { by, from, to, limit: 1, after: None })?;
    if let Some((total, next)) = totals.last_mut().zip(next.records.first()) {
        // Repeat contacts count at the start of their quarter hour.
        total.idle_until = interval_start(next.timestamp);
    }
    Ok(totals)
}
