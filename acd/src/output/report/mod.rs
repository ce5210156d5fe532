//! Historical reports, aggregated from records.
//!
//! A record contains its contact's whole history, so each queue visit and each conversation is
//! counted where and when it ended, by the rules of [`metrics`](crate::metrics). A daily report
//! therefore matches the dashboards at the end of that day. Live contacts appear in no report,
//! except for the [history chunks](HistoryChunk) already recorded.
//!
//! The same figures are also accumulated live as 15-minute [interval statistics](IntervalStats),
//! which are fast to read and are retained longer than records with personal data.

mod counts;
mod demand;
mod interval_stats;
mod keyed_counters;
mod late;
mod number;
mod quality;
mod repeats;
mod replay;
mod responses;

use alloc::boxed::Box;
use alloc::collections::BTreeMap;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

pub(crate) use self::counts::Attribution;
use self::counts::StatsAccumulator;
pub use self::demand::DemandCounters;
pub use self::keyed_counters::{Counted, Hashed};
pub use self::late::LATE_AFTER;
pub use self::number::{Counter, ReportFigure};
pub use self::quality::QualityCounters;
pub use self::responses::ResponseCounters;

pub use self::repeats::{QueueVisit, RepeatCounters, Repeats};

pub use self::interval_stats::{IntervalStats, StatsKey};

use crate::channel::Channel;
use crate::config::{ServiceTarget, Settings};
use crate::event::NotReadyReason;
use crate::event_history::HistoryChunk;
use crate::ids::{AgentId, QueueId, SiteId};
use crate::limits;
use crate::metrics::{OutgoingCounters, QueueCounters, Ratio, interval_start};
use crate::record::{AgentRecord, AgentState, ContactRecord, Record};
use crate::time::{LogTime, Millis};

released_names!(report);

/// The dimension by which a report is grouped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
#[repr(u8)]
pub enum Subject {
    /// One report row per queue.
    Queue = 0,
    /// One report row per agent.
    Agent = 1,
    /// One report row per site.
    Site = 2,
}

/// The intervals, service level targets and filters of a report.
#[derive(Clone, Debug, Default)]
pub struct ReportSpec {
    /// Length of each report interval, which must divide 24 hours, or `None` for a single interval.
    /// A length of 24 hours selects reporting days, whatever their actual length. On a 25-hour day,
    /// the last interval absorbs a remainder shorter than one interval.
    pub every: Option<Millis>,
    /// Week boundaries for a weekly report, in ascending order. Each consecutive pair forms one
    /// report interval; times outside their range are divided into intervals of length `every`.
    pub weeks: Vec<LogTime>,
    /// Boundaries of report intervals shorter than a day, aligned to local time and in ascending
    /// order. Each consecutive pair forms one interval; times outside their range are divided into
    /// intervals of length `every`.
    pub parts: Vec<LogTime>,
    /// The centre's settings, which define reporting days.
    pub settings: Settings,
    /// Each queue's service level target, used for contact records that do not store one. Queues
    /// not listed have been deleted and have no target.
    pub targets: BTreeMap<QueueId, ServiceTarget>,
    /// The channel to report on, or `None` for all channels.
    pub channel: Option<Channel>,
}

impl ReportSpec {
    /// Returns the report interval that contains `time`.
    pub fn interval(&self, time: LogTime) -> Range<LogTime> {
        for starts in [&self.weeks, &self.parts] {
            let next = starts.partition_point(|start| *start <= time);
            if next > 0 && next < starts.len() {
                return starts[next - 1]..starts[next];
            }
        }
        let Some(every) = self.every else { return LogTime(0)..LogTime(u64::MAX) };
        let (day, next_day) = (self.settings.day_start(time), self.settings.day_end(time));
        if every >= Millis::days(1) {
            return day..next_day;
        }
        let length = next_day.since(day);
        let last = if length > Millis::days(1) { length.0 / every.0 - 1 } else { u64::MAX };
        let number = (time.since(day).0 / every.0).min(last);
        let start = LogTime(day.0 + number * every.0);
        let end = if number == last { next_day } else { start.plus(every).min(next_day) };
        start..end
    }

    fn target(&self, queue: &QueueId) -> ServiceTarget {
        self.targets.get(queue).copied().unwrap_or(ServiceTarget::NONE)
    }
}

/// Aggregated counters for a set of contacts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[doc(alias = "ReportCounters")]
pub struct Sums {
    /// Counters of inbound contacts and callbacks.
    pub contacts: QueueCounters,
    /// Counters of outbound calls.
    pub outgoing: OutgoingCounters,
    /// A queue's counters for forecasting. Zero before feature level 5.
    pub demand: DemandCounters,
    /// The audio quality of softphone calls.
    pub quality: QualityCounters,
    /// The first-response and resolution times of written conversations.
    pub responses: ResponseCounters,
}

impl Sums {
    /// Returns the totals of all events in one contact record, regardless of queue, agent, site and
    /// time.
    pub fn of(record: &ContactRecord) -> Self {
        let mut all = Self::default();
        all.count_contact(record);
        all
    }

    /// Returns the totals of all events in one chunk of a contact's history, regardless of queue,
    /// agent, site and time.
    #[doc(alias = "from_history_chunk")]
    pub fn of_passage(chunk: &HistoryChunk) -> Self {
        let mut all = Self::default();
        all.count_passage(chunk);
        all
    }
}

impl StatsAccumulator for Sums {
    fn target(&self, _: &QueueId) -> ServiceTarget {
        ServiceTarget::NONE
    }

    fn count(&mut self, _: Attribution<'_>, add: impl Fn(&mut QueueCounters)) {
        add(&mut self.contacts);
    }

    fn count_outgoing(&mut self, _: Attribution<'_>, add: impl Fn(&mut OutgoingCounters)) {
        add(&mut self.outgoing);
    }

    fn count_quality(&mut self, _: Attribution<'_>, quality: QualityCounters) {
        self.quality.merge(quality);
    }

    fn count_responses(&mut self, _: Attribution<'_>, responses: ResponseCounters) {
        self.responses.merge(responses);
    }
}

/// The most quarter hours among which one span of an agent's time is split: seven days.
const SPAN_PARTS_MAX: usize = 7 * 24 * 4;

/// The time that an agent spent handling contacts and being available.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct AgentTime {
    /// Time that the agent spent handling at least one contact.
    pub handling: Millis,
    /// Time that the agent spent ready and without contacts.
    pub available: Millis,
}

impl AgentTime {
    /// Adds `other` to these times.
    pub fn merge(&mut self, other: Self) {
        add(&mut self.handling, other.handling);
        add(&mut self.available, other.available);
    }

    /// Splits a span that ends at `end` by quarter hour, newest first. Yields the last instant and
    /// the time of each part. Part number `parts_max` includes all earlier time.
    fn split(
        mut self,
        mut end: LogTime,
        parts_max: usize,
    ) -> impl Iterator<Item = (LogTime, Self)> {
        (1..=parts_max).map_while(move |number| {
            let last = LogTime(end.0.saturating_sub(1));
            let start = interval_start(last);
            let length = if number == parts_max { u64::MAX } else { end.since(start).0 };
            let take = |rest: &mut Millis| {
                let part = rest.0.min(length);
                rest.0 -= part;
                Millis(part)
            };
            let part =
                Self { handling: take(&mut self.handling), available: take(&mut self.available) };
            end = start;
            (part != Self::default()).then_some((last, part))
        })
    }

    /// Returns occupancy: handling / (handling + available).
    pub fn occupancy(&self) -> Ratio {
        Ratio::new(self.handling.0, self.handling.0.saturating_add(self.available.0))
    }
}

fn add(sum: &mut Millis, time: Millis) {
    sum.0 = sum.0.saturating_add(time.0);
}

/// A report's figures for one queue, agent or site in one interval.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Row {
    /// Contact counters, with the same definitions as on dashboards.
    pub contacts: QueueCounters,
    /// Outbound call counters.
    pub outgoing: OutgoingCounters,
    /// In a report by queue, the arrivals in this interval and the waits of the unanswered ones.
    pub demand: DemandCounters,
    /// The audio quality of softphone calls.
    pub quality: QualityCounters,
    /// The first-response and resolution times of written conversations.
    pub responses: ResponseCounters,
    /// In a report by agent, the time that the agent was available or handling contacts.
    pub ready: Millis,
    /// In a report by agent, the time that the agent was not ready, keyed by reason code.
    pub not_ready: BTreeMap<String, Millis>,
    /// In a report by agent, the time that the agent was unreachable because the session had lost
    /// its connection.
    pub unreachable: Millis,
    /// The agent's handling and available time. Filled in only from interval statistics, not from
    /// contact or agent state records.
    pub time: AgentTime,
    /// In a report by queue, the repeat-contact and first-contact resolution counters. Zero unless
    /// [`Repeats`] has filled them in.
    pub repeats: RepeatCounters,
    /// This row's counterpart in the earlier period with which the report is compared. `None` if
    /// there is no comparison or that period had no activity.
    pub earlier: Option<Box<Row>>,
}

impl Row {
    /// Adds the figures of another row.
    fn merge(&mut self, other: Self) {
        // No `..`, so that a new field cannot be left out of the sum.
        let Self {
            contacts,
            outgoing,
            demand,
            quality,
            responses,
            ready,
            not_ready,
            unreachable,
            time,
            repeats,
            earlier: _,
        } = other;
        self.contacts.merge(&contacts);
        self.outgoing.merge(&outgoing);
        self.demand.merge(demand);
        self.quality.merge(quality);
        self.responses.merge(responses);
        add(&mut self.ready, ready);
        add(&mut self.unreachable, unreachable);
        self.time.merge(time);
        self.repeats.merge(repeats);
        for (reason, time) in not_ready {
            add(self.not_ready.entry(reason).or_default(), time);
        }
    }
}

/// A historical report that is being aggregated from records.
pub struct Report {
    subject: Subject,
    time: Range<LogTime>,
    scale: ReportSpec,
    rows: BTreeMap<(LogTime, String), Row>,
    is_over_limit: bool,
}

impl Report {
    /// Creates an empty report for the half-open `period`.
    pub fn new(subject: Subject, period: Range<LogTime>, spec: ReportSpec) -> Self {
        Self { subject, time: period, scale: spec, rows: BTreeMap::new(), is_over_limit: false }
    }

    /// Returns whether the row limit was exceeded, after which adding more records is pointless.
    pub fn has_too_many_rows(&self) -> bool {
        self.is_over_limit
    }

    /// Returns the report's rows, keyed by interval start and the id of the queue, agent or site.
    pub fn rows(&self) -> &BTreeMap<(LogTime, String), Row> {
        &self.rows
    }

    /// Consumes the report and returns its rows.
    pub fn into_rows(self) -> BTreeMap<(LogTime, String), Row> {
        self.rows
    }

    /// Attaches the figures of an earlier period for comparison.
    ///
    /// `map_time` maps a time in `earlier` to the corresponding time in this report. Across a
    /// daylight-saving change, two intervals may map to one.
    pub fn compare(&mut self, earlier: Self, map_time: impl Fn(LogTime) -> LogTime) {
        self.is_over_limit |= earlier.is_over_limit;
        let last = LogTime(self.time.end.0.saturating_sub(1));
        for ((from, id), row) in earlier.rows {
            let at = map_time(from).min(last).max(self.time.start);
            if let Some(extra) = self.row(at, &id) {
                extra.earlier.get_or_insert_default().merge(row);
            }
        }
    }

    /// Aggregates a record into the report.
    pub fn add(&mut self, record: &Record) {
        let counts = |kind: Channel| self.scale.channel.is_none_or(|channel| channel == kind);
        match record {
            Record::Contact(contact) if counts(contact.channel) => self.count_contact(contact),
            Record::Amendment(_) => {
                if let Some((_, chunk)) = record.history_chunk()
                    && counts(chunk.channel)
                {
                    self.count_passage(chunk);
                }
            }
            Record::Agent(state) => self.add_state(state),
            Record::Tally(stats) => self.add_tally(stats),
            _ => {}
        }
    }

    /// Adds interval statistics. The report's period must be aligned to quarter hours.
    #[doc(alias = "add_stats")]
    pub fn add_tally(&mut self, stats: &IntervalStats) {
        for (key, counted) in stats.rows.iter() {
            let counts = self.scale.channel.is_none_or(|channel| channel == key.channel);
            if counts
                && key.subject == self.subject
                && let Some(row) = self.row(key.quarter, &key.id)
            {
                row.contacts.merge(&counted.contacts);
                row.outgoing.merge(&counted.outgoing);
                row.demand.merge(counted.demand);
                row.quality.merge(counted.quality);
                row.responses.merge(counted.responses);
            }
        }
        stats.states.iter().for_each(|state| self.add_state(state));
        for ((quarter, agent), time) in stats.times.iter() {
            self.add_time(agent, *quarter, *time);
        }
    }

    /// Adds an agent's handling and available time to the interval that contains `at`. Does nothing
    /// unless the report is grouped by agent.
    pub fn add_time(&mut self, agent: &AgentId, at: LogTime, time: AgentTime) {
        if self.subject == Subject::Agent
            && let Some(row) = self.row(at, agent.as_str())
        {
            row.time.merge(time);
        }
    }

    /// Distributes a span of an agent's time that ends at `end` across the intervals that it covers.
    pub fn add_span(&mut self, agent: &AgentId, end: LogTime, time: AgentTime) {
        for (at, part) in time.split(end, SPAN_PARTS_MAX) {
            self.add_time(agent, at, part);
        }
    }

    /// Adds precomputed figures, without their comparison, to the row of `id` in the interval that
    /// contains `at`. Does nothing if `at` is outside the report's period.
    pub fn add_row(&mut self, at: LogTime, id: &str, figures: Row) {
        if let Some(row) = self.row(at, id) {
            row.merge(figures);
        }
    }

    fn row(&mut self, at: LogTime, id: &str) -> Option<&mut Row> {
        let interval = self.time.contains(&at).then(|| self.scale.interval(at).start)?;
        let key = (interval.max(self.time.start), String::from(id));
        if self.rows.len() >= limits::REPORT_ROWS_MAX && !self.rows.contains_key(&key) {
            self.is_over_limit = true;
            return None;
        }
        Some(self.rows.entry(key).or_default())
    }

    /// Returns the report row in which an event with `attribution` is counted, creating the row if
    /// needed. Returns `None` if the event is outside the report or the row limit is reached.
    fn row_of(&mut self, attribution: Attribution<'_>) -> Option<&mut Row> {
        let id = match self.subject {
            Subject::Queue => Some(attribution.queue.as_str()),
            Subject::Site => attribution.site.map(SiteId::as_str),
            Subject::Agent => attribution.agent.map(AgentId::as_str),
        };
        self.row(attribution.at, id?)
    }

    /// Distributes the time that an agent spent in one state, such as ready, across the report
    /// intervals that it spans.
    fn add_state(&mut self, record: &AgentRecord) {
        if self.subject != Subject::Agent {
            return;
        }
        let end = record.ended.min(self.time.end);
        let mut from = record.began.max(self.time.start);
        while from < end && !self.is_over_limit {
            let until = self.scale.interval(from).end.min(end);
            let spent = until.since(from).0;
            if let Some(row) = self.row(from, record.agent.as_str()) {
                let time = match &record.state {
                    AgentState::Ready => &mut row.ready,
                    AgentState::Unreachable => &mut row.unreachable,
                    AgentState::NotReady(reason) => {
                        row.not_ready.entry(String::from(reason_name(reason))).or_default()
                    }
                };
                add(time, Millis(spent));
            }
            from = until;
        }
    }
}

impl StatsAccumulator for Report {
    fn target(&self, queue: &QueueId) -> ServiceTarget {
        self.scale.target(queue)
    }

    fn count(&mut self, attribution: Attribution<'_>, add: impl Fn(&mut QueueCounters)) {
        if let Some(row) = self.row_of(attribution) {
            add(&mut row.contacts);
        }
    }

    fn count_quality(&mut self, attribution: Attribution<'_>, quality: QualityCounters) {
        if let Some(row) = self.row_of(attribution) {
            row.quality.merge(quality);
        }
    }

    fn count_responses(&mut self, attribution: Attribution<'_>, responses: ResponseCounters) {
        if let Some(row) = self.row_of(attribution) {
            row.responses.merge(responses);
        }
    }

    fn count_demand(&mut self, queue: &QueueId, at: LogTime, demand: DemandCounters) {
        if let Some(row) = self.row_of(Attribution { at, queue, site: None, agent: None }) {
            row.demand.merge(demand);
        }
    }

    fn count_outgoing(
        &mut self,
        attribution: Attribution<'_>,
        add: impl Fn(&mut OutgoingCounters),
    ) {
        if let Some(row) = self.row_of(attribution) {
            add(&mut row.outgoing);
        }
    }
}

/// Returns the name under which reports list a not-ready reason: its reason code, or the CLI name
/// of a built-in reason.
fn reason_name(reason: &NotReadyReason) -> &str {
    match reason {
        NotReadyReason::LoggedIn => "logged-in",
        NotReadyReason::Rona => "rona",
        NotReadyReason::PhoneOff => "phone-off",
        NotReadyReason::OtherCall => "other-call",
        NotReadyReason::Said(label) | NotReadyReason::Supervisor(label) => label.as_str(),
    }
}
