//! Daily totals, which serve long reports without reading every record.
//!
//! A total sums the records that were *written* on one reporting day, in one section for each day
//! on which their events *happened*. A late amendment or a merged island thus adds a section to a
//! later total, and leaves the earlier totals valid.
//!
//! A report uses a total only if both of these hold, and otherwise reads that day's records:
//!
//! - Its fingerprint matches the segments. This covers erasure, retention, backfill, crashes and
//!   rollbacks.
//! - Each section lies either outside the report or within one of its intervals. This covers the
//!   edges of the period, intraday intervals and a change of the time zone.
//!
//! Totals hold no customer data: no contact ids, no customer hashes and no [free text](labels).

mod builder;
mod calendar;
mod codec;
mod counts;
mod labels;
mod refresh;
mod rows;
#[cfg(test)]
mod tests;

use std::ops::Range;

use acd::report::Subject;
use acd::time::{LogTime, Millis};
use storage::records::{Fingerprints, RecordStore};
use storage::totals::{TotalKey, TotalStamp, TotalsStore};

use self::calendar::Calendar;
use self::codec::Decoder;
pub(super) use self::codec::{MalformedTotal, select_sections};
pub(super) use self::counts::Counts;
pub(super) use self::labels::decode_labels;
pub(crate) use self::refresh::maintain_totals;
pub(super) use self::rows::RowSums;
use super::outcomes::{LOOKBACK, before};
use super::repeats::period_around;
use super::{AggregationError, StateFork};

/// The version of the totals' encoding and rules. Raise it with any change, so that stored totals
/// are recomputed.
const FORMAT: u128 = 2;
/// The repeat-contact windows that have totals, in days. The default window is 7 days.
pub(super) const REPEAT_WINDOWS: [u8; 2] = [3, 7];
/// The [kind](TotalKey::kind) of the totals other than repeat contacts, whose kind is their window.
const MAIN: u8 = 0;
/// All subjects, in the order of their numbers.
const SUBJECTS: [Subject; 3] = [Subject::Queue, Subject::Agent, Subject::Site];

/// A separately readable part of a day's totals.
#[derive(Clone, Copy)]
pub(super) enum TotalPart {
    Stats(Subject),
    /// The subset of `Stats` that comes from [late](acd::report::LATE_AFTER) records.
    LateStats(Subject),
    Dispositions(Subject),
    Surveys(Subject),
    /// Repeat contacts within this many days.
    Repeats(u8),
}

impl TotalPart {
    /// The number of parts in a total of the kind [`MAIN`].
    const MAIN_COUNT: usize = 4 * SUBJECTS.len();

    /// Returns the kind of the part's total, and the part's number in that total.
    fn address(self) -> (u8, usize) {
        let (group, subject) = match self {
            Self::Stats(subject) => (0, subject),
            Self::LateStats(subject) => (1, subject),
            Self::Dispositions(subject) => (2, subject),
            Self::Surveys(subject) => (3, subject),
            Self::Repeats(days) => return (days, 0),
        };
        (MAIN, group * SUBJECTS.len() + subject as usize)
    }
}

/// Returns the stamp that a total has if it is current, or `None` if its records are not final.
/// `since` is the time of the oldest record that the total's amendments refer to.
fn current_stamp(segments: &Fingerprints, key: &TotalKey, since: LogTime) -> Option<TotalStamp> {
    let TotalKey { kind, day } = key;
    let fingerprint = match *kind {
        // An amendment whose contact was not found may belong to a missing record.
        MAIN => {
            let gaps = segments.of_gaps(&(before(day.start, LOOKBACK)..day.start));
            segments.of(&(since..day.end))? ^ gaps.rotate_left(1)
        }
        days => segments.of(&period_around(day, Millis::days(days.into())))?,
    };
    Some(TotalStamp { since, fingerprint: fingerprint ^ FORMAT })
}

/// Returns whether all records of a total are in segments, so that it can be computed.
fn is_final(segments: &Fingerprints, key: &TotalKey) -> bool {
    current_stamp(segments, key, key.day.start).is_some()
}

/// Returns the stamp of a stored total, if that total is current.
fn stored_stamp(
    store: &TotalsStore,
    segments: &Fingerprints,
    key: &TotalKey,
) -> Option<TotalStamp> {
    store.stamp(key).filter(|stamp| current_stamp(segments, key, stamp.since) == Some(*stamp))
}

/// Reads the totals for one report.
pub(super) struct TotalsReader<'a> {
    store: &'a TotalsStore,
    segments: Fingerprints,
    calendar: Calendar,
}

impl<'a> TotalsReader<'a> {
    /// Creates a reader of the totals from the day of `from` on.
    pub fn new(records: &'a RecordStore, fork: &StateFork, from: LogTime) -> Self {
        let calendar = Calendar::new(fork, from..fork.now);
        Self { store: records.totals(), segments: records.fingerprints(), calendar }
    }

    /// Rounds a time up to the start of a day, so that a period that ends there needs fewer records.
    pub fn round_up(&self, at: LogTime) -> LogTime {
        self.calendar.round_up(at)
    }

    /// Passes the current total of each whole day in `written` to `add`, which returns whether it
    /// used the total. Returns the remaining periods, whose records the caller must read.
    pub fn read(
        &self,
        part: TotalPart,
        written: Range<LogTime>,
        mut add: impl FnMut(&Range<LogTime>, Decoder<'_>) -> Result<bool, AggregationError>,
    ) -> Result<Vec<Range<LogTime>>, AggregationError> {
        let (kind, number) = part.address();
        let (mut uncovered, mut next) = (Vec::new(), written.start);
        let days = self.calendar.days();
        for day in days.filter(|day| written.start <= day.start && day.end <= written.end) {
            let key = TotalKey { kind, day };
            if !is_final(&self.segments, &key) {
                break;
            }
            let stamp = stored_stamp(self.store, &self.segments, &key);
            let Some(total) = stamp.and_then(|stamp| self.store.part(&key, stamp, number)) else {
                // A new time zone or feature level changes no segment, so it is noticed only here.
                self.store.request_refresh();
                continue;
            };
            if add(&key.day, Decoder::new(&total))? {
                uncovered.push(next..key.day.start);
                next = key.day.end;
            }
        }
        uncovered.push(next..written.end);
        uncovered.retain(|period| !period.is_empty());
        Ok(uncovered)
    }
}
