//! Validates a report request and computes one page of the report.
//!
//! A page consists of whole intervals, so its start identifies it even while rows are added.

use std::ops::Range;

use acd::channel::Channel;
use acd::codec::{channel_from_stored, outgoing_counters_to_stored, queue_counters_to_stored};
use acd::limits::{INTERVAL, REPORT_ROWS_MAX};
use acd::metrics::{OutgoingCounters, QueueCounters, interval_start};
use acd::report::{RepeatCounters, ReportSpec, Row, Subject};
use acd::time::{LogTime, Millis};
use i18n::error_text;
use proto::api::v1 as api;
use storage::records::Expiry;
use tonic::Status;

use super::aggregation::{ComparisonPeriod, aggregate_with_comparison, days_later};
use super::dispositions::count_dispositions;
use super::repeats::RepeatsQuery;
use super::surveys::count_surveys;
use super::{
    AggregationError, DAY, DAYS_MAX, Sources, StateFork, WEEK, expand_to_quarters, repeat_window,
};
use crate::api::reads::service::malformed;
use crate::errors;

/// How much rounding to quarter hours and daylight saving time can lengthen a period of whole days.
const PERIOD_SLACK: Millis = Millis::minutes(90);

/// A validated report request.
pub(super) struct ReportQuery {
    pub subject: Subject,
    from: LogTime,
    pub to: Option<LogTime>,
    every: Option<Millis>,
    channel: Option<Channel>,
    earlier_days: Option<u32>,
    pub repeat_window: Option<Millis>,
    has_dispositions: bool,
    has_surveys: bool,
    page: Option<PageRequest>,
}

#[derive(Clone, Copy)]
struct PageRequest {
    /// The approximate number of rows.
    size: usize,
    from: LogTime,
}

/// A report's whole period, with its intervals.
struct ReportPeriod {
    time: Range<LogTime>,
    spec: ReportSpec,
}

impl ReportPeriod {
    /// Returns up to `count` intervals, starting with the one that contains `from`.
    fn page(&self, from: LogTime, count: usize) -> Range<LogTime> {
        let Self { time, spec } = self;
        let from = from.max(time.start);
        if from >= time.end {
            return time.end..time.end;
        }
        let start = spec.interval(from).start.max(time.start);
        let mut end = start;
        for _ in 0..count {
            if end < time.end {
                end = spec.interval(end).end;
            }
        }
        start..end.min(time.end)
    }
}

impl ReportQuery {
    pub fn parse(request: &api::GetReportRequest) -> Result<Self, Status> {
        let subject = match request.subject() {
            api::ReportSubject::Queues => Subject::Queue,
            api::ReportSubject::Agents => Subject::Agent,
            api::ReportSubject::Sites => Subject::Site,
            api::ReportSubject::Unspecified => {
                return Err(errors::invalid_argument(error_text!("report-grouping-required")));
            }
        };
        let every = request.interval_ms.map(Millis);
        let fits = |every: Millis| {
            let divides_days = every.0.is_multiple_of(INTERVAL.0) && DAY.0.is_multiple_of(every.0);
            every == WEEK || every >= INTERVAL && divides_days
        };
        if every.is_some_and(|every| !fits(every)) {
            return Err(errors::invalid_argument(error_text!("report-invalid-interval")));
        }
        let channel = request.channel.map(channel_from_stored).transpose().map_err(malformed)?;
        let earlier_days = request.earlier_days;
        if earlier_days.is_some_and(|days| days == 0 || u64::from(days) > DAYS_MAX) {
            return Err(errors::invalid_argument(error_text!(
                "report-comparison-range",
                days = DAYS_MAX
            )));
        }
        let window = request.repeat_days.map(repeat_window).transpose()?;
        if window.is_some() && subject != Subject::Queue {
            return Err(errors::invalid_argument(error_text!("report-repeats-queues-only")));
        }
        let size = request.page_size as usize;
        if size > REPORT_ROWS_MAX {
            let text = error_text!("read-page-size", max = REPORT_ROWS_MAX);
            return Err(errors::invalid_argument(text));
        }
        let page = PageRequest { size, from: LogTime(request.page_from_ms.unwrap_or(0)) };
        Ok(Self {
            subject,
            from: LogTime(request.from_ms),
            to: request.to_ms.map(LogTime),
            every,
            channel,
            earlier_days,
            repeat_window: window,
            has_dispositions: request.dispositions,
            has_surveys: request.surveys,
            page: (size > 0).then_some(page),
        })
    }

    /// Ends a report with a comparison at the last whole interval before `now`. Statistics are no
    /// finer, so the earlier period has no counterpart of the running interval's elapsed part.
    pub fn comparable_at(self, now: LogTime) -> Self {
        let latest = self.earlier_days.map(|_| interval_start(now));
        Self { to: self.to.into_iter().chain(latest).min(), ..self }
    }

    /// Returns a time before the start of the report and of its comparison period.
    pub fn earliest_time(&self) -> LogTime {
        let days = u64::from(self.earlier_days.unwrap_or(0)) + 1;
        LogTime(self.from.0.saturating_sub(days * DAY.0))
    }

    /// Computes the requested page. The caller adds the freshness and applies the scope.
    pub fn run(
        &self,
        fork: &StateFork,
        sources: &Sources<'_>,
    ) -> Result<api::GetReportResponse, Status> {
        let now = fork.now.plus(Millis(1));
        let time = expand_to_quarters(&(self.from..self.to.unwrap_or(now).min(now)));
        if time.end.since(time.start).0 > DAYS_MAX * DAY.0 + PERIOD_SLACK.0 {
            let text = error_text!("report-period-too-long", days = DAYS_MAX);
            return Err(errors::invalid_argument(text));
        }
        let spec = ReportSpec { every: self.every, channel: self.channel, ..ReportSpec::default() };
        let earlier = self.earlier_days.map(|days| comparison_period(fork, &time, &spec, days));
        let earlier = earlier.transpose()?;
        let period = ReportPeriod { spec: fork.with_reporting_days(&time, spec)?, time };
        let first = earlier.as_ref().map_or(period.time.start, |earlier| earlier.time.start);
        let repeats = self.repeat_window.map(|window| repeats_query(fork, window, first));
        let repeats = repeats.transpose()?;
        let compute = |page: &Range<LogTime>| {
            self.compute(fork, sources, &period, page, earlier.as_ref(), repeats.as_ref())
        };
        let Some(PageRequest { size, from }) = self.page else { return Ok(compute(&period.time)?) };
        let mut intervals = (size / fork.count(self.subject).max(1)).max(1);
        loop {
            let page = period.page(from, intervals);
            match compute(&page) {
                // The period has rows of queues, agents or sites that have since been deleted.
                Err(AggregationError::TooManyRows(_)) if page != period.page(from, 1) => {
                    intervals /= 2;
                }
                computed => {
                    let next_from_ms = (page.end < period.time.end).then_some(page.end.0);
                    return Ok(api::GetReportResponse { next_from_ms, ..computed? });
                }
            }
        }
    }

    /// Computes the intervals of `period` that lie in `page`.
    fn compute(
        &self,
        fork: &StateFork,
        sources: &Sources<'_>,
        period: &ReportPeriod,
        page: &Range<LogTime>,
        earlier: Option<&ComparisonPeriod>,
        repeats: Option<&RepeatsQuery>,
    ) -> Result<api::GetReportResponse, AggregationError> {
        let (subject, spec) = (self.subject, &period.spec);
        let mut response = api::GetReportResponse::default();
        let has_outcomes = self.has_dispositions || self.has_surveys;
        if !has_outcomes || self.page.is_none() {
            let inputs = |time, spec: &ReportSpec| fork.inputs(subject, time, spec.clone());
            let earlier = earlier
                .map(|earlier| (earlier, inputs(earlier.counterpart_of(page), &earlier.spec)));
            let (report, incomplete) =
                aggregate_with_comparison(sources, &inputs(page.clone(), spec), earlier, repeats)?;
            if report.has_too_many_rows() {
                return Err(AggregationError::TooManyRows(REPORT_ROWS_MAX));
            }
            let rows = report.into_rows().into_iter();
            response.rows = rows.map(|((from, id), row)| to_wire(from, id, row)).collect();
            response.incomplete = incomplete;
        }
        if !has_outcomes {
            return Ok(response);
        }
        // Check before and after, since records fetched from a peer meanwhile may be missed.
        let has_gaps = || sources.records.may_be_incomplete(&(page.start..LogTime(u64::MAX)));
        let expiry = Expiry::at(fork.now.plus(Millis(1)), fork.retention);
        response.incomplete |= has_gaps() || period.time.start < expiry.contacts;
        // Dispositions have no intervals, so the first page has them all.
        if self.has_dispositions {
            let (counts, is_complete) = match page.start <= period.time.start {
                true => count_dispositions(sources, subject, &period.time)?,
                false => (Vec::new(), true),
            };
            response.dispositions = Some(api::DispositionReport { counts });
            response.incomplete |= !is_complete;
        }
        if self.has_surveys {
            let (rows, is_complete) = count_surveys(sources, subject, page, spec)?;
            response.surveys = Some(api::SurveyReport { rows });
            response.incomplete |= !is_complete;
        }
        response.incomplete |= has_gaps();
        Ok(response)
    }
}

/// Builds the inputs for counting repeat contacts in a report that starts at `start`.
fn repeats_query(fork: &StateFork, window: Millis, start: LogTime) -> Result<RepeatsQuery, Status> {
    let now = fork.now;
    if let Some(retention) = fork.retention.contacts
        && now.since(start).0.saturating_add(window.0) > retention.0
    {
        let days = retention.0 / DAY.0;
        return Err(errors::invalid_argument(error_text!("report-repeats-beyond-retention", days)));
    }
    Ok(RepeatsQuery { window, now, forgotten: fork.erased.clone() })
}

/// Returns the comparison period, `days` before the report's `time`.
fn comparison_period(
    fork: &StateFork,
    time: &Range<LogTime>,
    spec: &ReportSpec,
    days: u32,
) -> Result<ComparisonPeriod, Status> {
    let (days, zone) = (days as i32, fork.reporting_zone()?);
    let before = |at| days_later(zone.as_ref(), at, -days);
    let earlier = expand_to_quarters(&(before(time.start)..before(time.end)));
    let spec = fork.with_reporting_days(&earlier, spec.clone())?;
    Ok(ComparisonPeriod { time: earlier, spec, compared_with: time.clone(), days, zone })
}

fn to_wire(from: LogTime, id: String, row: Row) -> api::ReportRow {
    let Row {
        contacts,
        outgoing,
        demand,
        quality,
        responses,
        ready,
        not_ready,
        unreachable,
        time: spent,
        repeats,
        earlier,
    } = row;
    let counted = contacts != QueueCounters::default();
    let time = |(reason, time): (String, Millis)| api::NotReadyTime { reason, ms: time.0 };
    let earlier = earlier.map(|earlier| Box::new(to_wire(from, id.clone(), *earlier)));
    api::ReportRow {
        from_ms: from.0,
        id,
        contacts: counted.then(|| queue_counters_to_stored(&contacts)),
        demand: demand.to_optional_stored(),
        quality: quality.to_optional_stored(),
        responses: responses.to_optional_stored(),
        ready_ms: ready.0,
        not_ready: not_ready.into_iter().map(time).collect(),
        unreachable_ms: unreachable.0,
        handling_ms: spent.handling.0,
        available_ms: spent.available.0,
        earlier,
        repeats: (repeats != RepeatCounters::default()).then(|| {
            let RepeatCounters { repeats, first_contacts, resolved, undecided, unknown } = repeats;
            api::RepeatCounters { repeats, first_contacts, resolved, undecided, unknown }
        }),
        outgoing: (outgoing != OutgoingCounters::default())
            .then(|| outgoing_counters_to_stored(&outgoing)),
    }
}
