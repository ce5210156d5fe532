//! Fingerprints of the records written in a period, which show whether derived data is current.
//!
//! They are computed from the segment headers, so they also reveal changes made before a crash or by
//! an earlier release. Replicas cut their segments differently, so fingerprints are local to a node.

use std::ops::Range;

use acd::time::LogTime;
use xxhash_rust::xxh3::xxh3_128;

use super::{Expiry, Period, RecordStore};

/// A snapshot of the identities of all segments.
pub struct Fingerprints {
    /// The period and fingerprint of each segment that has records, oldest first.
    segments: Vec<(Period, u128)>,
    /// The period and the first and last log index of each missing or unreadable range.
    gaps: Vec<(Period, [u64; 2])>,
    expiry: Expiry,
}

impl Fingerprints {
    /// Returns the period from the oldest to the newest record in a segment.
    pub fn period(&self) -> Option<Period> {
        let ((first, _), (last, _)) = self.segments.first().zip(self.segments.last())?;
        Some(Period { from: first.from, to: last.to })
    }

    /// Returns a value that changes whenever the records written in `time` may have changed, or
    /// `None` if the period can still gain records because no segment has a later one.
    pub fn of(&self, time: &Range<LogTime>) -> Option<u128> {
        if self.period()?.to < time.end {
            return None;
        }
        let first = self.segments.partition_point(|(period, _)| period.to < time.start);
        let later = self.segments[first..].iter();
        let segments = later.take_while(|(period, _)| period.from < time.end);
        let mut bytes: Vec<u8> = segments.flat_map(|(_, it)| it.to_be_bytes()).collect();
        // Expired records are hidden before their segment is rewritten.
        for cutoff in [self.expiry.contacts, self.expiry.counters] {
            bytes.extend(cutoff.max(time.start).min(time.end).0.to_be_bytes());
        }
        bytes.extend(self.of_gaps(time).to_be_bytes());
        Some(xxh3_128(&bytes))
    }

    /// Returns a value that changes whenever records written in `time` become unavailable or
    /// available again.
    pub fn of_gaps(&self, time: &Range<LogTime>) -> u128 {
        let gaps = self.gaps.iter().filter(|(period, _)| period.overlaps_range(time));
        let indexes = gaps.flat_map(|(_, indexes)| indexes);
        xxh3_128(&indexes.flat_map(|index| index.to_be_bytes()).collect::<Vec<u8>>())
    }
}

impl RecordStore {
    /// Takes a snapshot of the segments' identities, without I/O. Take it before reading the records
    /// that it describes, so that a concurrent change makes the result stale instead of wrong.
    pub fn fingerprints(&self) -> Fingerprints {
        let missing = self.segments.missing().into_iter();
        let mut gaps: Vec<_> =
            missing.map(|gap| (gap.time, [*gap.range.start(), *gap.range.end()])).collect();
        let summaries = self.segment_summaries();
        let period_of = |from: u64| {
            let found = summaries.binary_search_by_key(&from, |it| it.identity.first_index());
            found.ok().map(|at| summaries[at].period)
        };
        // A backfilled segment is listed before it is indexed.
        let unsearchable = *self.backfilling();
        gaps.extend(unsearchable.and_then(|from| Some((period_of(from)?, [from; 2]))));
        let unknown = Period { from: LogTime(0), to: LogTime(u64::MAX) };
        let damaged = self.damaged().clone();
        gaps.extend(
            damaged.into_iter().map(|from| (period_of(from).unwrap_or(unknown), [from; 2])),
        );
        let segments = summaries.iter().filter(|summary| summary.records > 0);
        let segments = segments.map(|it| (it.period, it.identity.fingerprint())).collect();
        Fingerprints { segments, gaps, expiry: self.expiry() }
    }
}
