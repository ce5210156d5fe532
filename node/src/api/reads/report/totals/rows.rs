//! The encoding of report rows in totals.
//!
//! ```text
//! for each id: id | block of rows, each: channel | block: bit mask of its counters above 0 | those counters | not-ready times
//! ```

use std::collections::BTreeMap;
use std::ops::Range;

use acd::channel::Channel;
use acd::metrics::{OutgoingCounters, QueueCounters};
use acd::report::{
    AgentTime, DemandCounters, QualityCounters, RepeatCounters, Report, ReportSpec,
    ResponseCounters, Row,
};
use acd::time::LogTime;

use super::codec::{Decoder, Encoder, MalformedTotal, select_sections};
use super::counts::update;

/// The wildcard channel, for figures that every channel filter includes, such as state times.
const ANY_CHANNEL: u64 = 0;

fn channel_number(channel: Option<Channel>) -> u64 {
    channel.map_or(ANY_CHANNEL, |channel| channel as u64 + 1)
}

/// The counters of a row, numbered in the order of these fields.
struct RowCounters<'a> {
    counts: [&'a mut u32; 23],
    histogram: &'a mut [u32],
    sums: [&'a mut u64; 22],
    maximum: &'a mut u64,
}

impl<'a> RowCounters<'a> {
    #[rustfmt::skip]
    fn of(row: &'a mut Row) -> Self {
        // No `..`, so that a new counter cannot be left out of the totals.
        let Row {
            contacts, outgoing, demand, quality, responses, ready, not_ready: _, unreachable, time,
            repeats, earlier: _,
        } = row;
        let QueueCounters {
            offered, answered, answered_in_target, abandoned, abandoned_in_target, short_abandons,
            overflowed, rejected, callbacks, lost, transferred, declined, rona, handled, wait_ms,
            wait_max_ms, talk_ms, hold_ms, wrap_up_ms, wait_histogram, closed,
        } = contacts;
        let OutgoingCounters { calls, reached, handling_ms, talk_ms: outbound_talk_ms } = outgoing;
        let DemandCounters { arrived, unanswered_wait_ms } = demand;
        let QualityCounters { packets, lost: lost_packets, jitter_sum_ms } = quality;
        let ResponseCounters {
            responded, first_response_sum_ms, resolved: resolutions, resolution_sum_ms,
            open_responded, open_first_response_sum_ms, open_resolved, open_resolution_sum_ms,
        } = responses;
        let AgentTime { handling, available } = time;
        let RepeatCounters { repeats, first_contacts, resolved, undecided, unknown } = repeats;
        Self {
            counts: [
                offered, answered, answered_in_target, abandoned, abandoned_in_target,
                short_abandons, overflowed, rejected, callbacks, lost, transferred, declined, rona,
                handled, closed, calls, reached, arrived, repeats, first_contacts, resolved,
                undecided, unknown,
            ],
            histogram: wait_histogram,
            sums: [
                wait_ms, talk_ms, hold_ms, wrap_up_ms, handling_ms, outbound_talk_ms,
                unanswered_wait_ms, packets, lost_packets, jitter_sum_ms, responded,
                first_response_sum_ms, resolutions, resolution_sum_ms, &mut ready.0,
                &mut unreachable.0, &mut handling.0, &mut available.0,
                open_responded, open_first_response_sum_ms, open_resolved, open_resolution_sum_ms,
            ],
            maximum: wait_max_ms,
        }
    }

    fn values(&self) -> impl Iterator<Item = u64> {
        let counts = self.counts.iter().map(|count| **count).chain(self.histogram.iter().copied());
        counts.map(u64::from).chain(self.sums.iter().map(|sum| **sum)).chain([*self.maximum])
    }

    /// Merges `value` into the counter with the given number.
    fn merge(&mut self, number: usize, value: u64) {
        let (buckets_at, sums_at) = (self.counts.len(), self.counts.len() + self.histogram.len());
        let add = |count: &mut u32| *count = count.saturating_add(value as u32);
        if number < buckets_at {
            add(self.counts[number]);
        } else if number < sums_at {
            add(&mut self.histogram[number - buckets_at]);
        } else if let Some(sum) = self.sums.get_mut(number - sums_at) {
            **sum = sum.saturating_add(value);
        } else {
            *self.maximum = value.max(*self.maximum);
        }
    }
}

fn encode_row(mut row: Row, out: &mut Encoder) {
    let values: Vec<_> = RowCounters::of(&mut row).values().collect();
    debug_assert!(values.len() <= u64::BITS as usize);
    out.number(values.iter().rfold(0, |mask, value| (mask << 1) | u64::from(*value > 0)));
    values.into_iter().filter(|value| *value > 0).for_each(|value| out.number(value));
    for (reason, time) in &row.not_ready {
        out.text(reason);
        out.number(time.0);
    }
}

fn add_encoded_row(row: &mut Row, mut encoded: Decoder<'_>) -> Result<(), MalformedTotal> {
    let (mut counters, mut mask) = (RowCounters::of(row), encoded.number()?);
    while mask != 0 {
        counters.merge(mask.trailing_zeros() as usize, encoded.number()?);
        mask &= mask - 1;
    }
    while !encoded.is_empty() {
        let (reason, time) = (encoded.text()?, encoded.number()?);
        update(&mut row.not_ready, reason, |sum| sum.0 = sum.0.saturating_add(time));
    }
    Ok(())
}

/// The rows of one section, by id and channel.
#[derive(Default)]
pub struct SectionRows(BTreeMap<String, BTreeMap<u64, Box<Row>>>);

impl SectionRows {
    /// Changes the row of an id and a channel, or the row that counts under every channel.
    pub fn update(&mut self, id: &str, channel: Option<Channel>, change: impl FnOnce(&mut Row)) {
        update(&mut self.0, id, |rows| change(rows.entry(channel_number(channel)).or_default()));
    }

    /// Sets the figures that count under every channel to those of a report with one interval.
    pub fn set_common(&mut self, report: Report) {
        for ((_, id), figures) in report.into_rows() {
            self.update(&id, None, |row| *row = figures);
        }
    }

    pub fn encode(self, out: &mut Encoder) {
        for (id, rows) in self.0 {
            out.text(&id);
            out.block(|out| {
                for (channel, row) in rows {
                    out.number(channel);
                    out.block(|out| encode_row(*row, out));
                }
            });
        }
    }
}

/// Adds the rows of totals to a report. It sums them by id first, which is faster than a report's
/// lookup by interval and id.
pub struct RowSums<'a> {
    report: &'a mut Report,
    time: &'a Range<LogTime>,
    spec: &'a ReportSpec,
    intervals: BTreeMap<LogTime, BTreeMap<String, Row>>,
}

impl<'a> RowSums<'a> {
    /// `time` and `spec` must be those of `report`.
    pub fn new(report: &'a mut Report, time: &'a Range<LogTime>, spec: &'a ReportSpec) -> Self {
        Self { report, time, spec, intervals: BTreeMap::new() }
    }

    /// Adds a total and returns `true`, unless the total does not fit the report's intervals.
    pub fn add(&mut self, total: Decoder<'_>) -> Result<bool, MalformedTotal> {
        if self.report.has_too_many_rows() {
            return Ok(true);
        }
        let Some(sections) = select_sections(total, self.time, self.spec)? else {
            return Ok(false);
        };
        let only = channel_number(self.spec.channel);
        let mut selected = Vec::new();
        for (interval, mut section) in sections {
            let sums = self.intervals.entry(interval).or_default();
            while !section.is_empty() {
                let (id, mut rows) = (section.text()?, section.block()?);
                while !rows.is_empty() {
                    let (channel, row) = (rows.number()?, rows.block()?);
                    if only == ANY_CHANNEL || channel == ANY_CHANNEL || channel == only {
                        selected.push(row);
                    }
                }
                if !selected.is_empty() {
                    update(sums, id, |sum| {
                        selected.drain(..).try_for_each(|row| add_encoded_row(sum, row))
                    })?;
                }
            }
            // The next total mostly adds to the same interval or the next.
            self.move_to_report(2);
        }
        Ok(true)
    }

    pub fn finish(mut self) {
        self.move_to_report(0);
    }

    /// Moves all sums to the report, except those of the latest `kept` intervals.
    fn move_to_report(&mut self, kept: usize) {
        while self.intervals.len() > kept
            && let Some((at, sums)) = self.intervals.pop_first()
        {
            sums.into_iter().for_each(|(id, row)| self.report.add_row(at, &id, row));
        }
    }
}
