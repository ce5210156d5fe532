//! Digests of the closed contacts, by closing time.
//!
//! A record never changes, so its log position identifies its content. A digest is the sum of the
//! hashed positions of the contacts' records and of their later amendments. Sums do not depend on
//! how a node divides the log into segments, so all nodes agree, and each segment's share is cached
//! until the segment is rewritten.

#[cfg(test)]
mod tests;

use std::borrow::Borrow;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::Arc;

use acd::ids::ContactId;
use acd::limits::INTERVAL;
use acd::record::{Amended, ContactRecord, Record};
use acd::time::{LogTime, Millis};
use hours::{TimeOutOfRange, Zone};
use proto::api::v1 as api;
use storage::StorageError;
use storage::records::{LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey};
use xxhash_rust::xxh3::xxh3_64;

/// The digest of the contacts that closed in one period.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(super) struct Digest {
    contacts: u64,
    sum: u64,
}

impl Digest {
    fn add(&mut self, other: Self) {
        self.contacts += other.contacts;
        self.sum = self.sum.wrapping_add(other.sum);
    }
}

/// Digests by the start of their [`INTERVAL`], of which every time zone's offset is a multiple. An
/// interval may occur more than once.
type IntervalDigests = Vec<(LogTime, Digest)>;

/// The result of [`DigestCache::update`].
#[derive(Debug)]
pub(super) enum DigestProgress {
    /// This many segments remain to be read.
    Pending {
        segments: u64,
    },
    Done(IntervalDigests),
}

/// The digests of the segments that were read since the node started.
#[derive(Default)]
pub(super) struct DigestCache {
    /// The unavailable log ranges, and the end of the incomplete period, when the segments were
    /// read. An amendment counts only if its contact is found, so a change invalidates the cache.
    gaps: (Vec<RangeInclusive<u64>>, Option<LogTime>),
    /// Each segment's fingerprint and digests, by first log index.
    segments: BTreeMap<u64, (u128, IntervalDigests)>,
}

impl DigestCache {
    /// Reads new and rewritten segments until `budget` records are exceeded. Once none remain,
    /// returns the digests of all records, including the `recent` ones. Blocks on I/O.
    pub(super) fn update(
        &mut self,
        records: &RecordStore,
        recent: &[Arc<LoggedRecord>],
        budget: u64,
    ) -> Result<DigestProgress, StorageError> {
        let gaps = (records.unavailable(), records.incomplete_until());
        if gaps != self.gaps {
            *self = Self { gaps, segments: BTreeMap::new() };
        }
        let segments = records.segment_summaries();
        let (mut digests, mut read, mut pending) = (Vec::new(), 0, 0);
        for segment in segments.iter().filter(|segment| segment.records > 0) {
            let first = segment.identity.first_index();
            if self.gaps.0.iter().any(|gap| gap.contains(&first)) {
                continue;
            }
            match self.segments.get(&first) {
                Some((fingerprint, cached)) if *fingerprint == segment.identity.fingerprint() => {
                    digests.extend_from_slice(cached);
                }
                _ if read >= budget => pending += 1,
                _ => {
                    let (identity, content) = records.segment_records(first)?;
                    let fresh = digest_records(records, &content, 0)?;
                    digests.extend_from_slice(&fresh);
                    self.segments.insert(first, (identity.fingerprint(), fresh));
                    read += segment.records;
                }
            }
        }
        if pending > 0 {
            return Ok(DigestProgress::Pending { segments: pending });
        }
        let unflushed = segments.last().map_or(0, |last| last.identity.last_index() + 1);
        digests.extend(digest_records(records, recent, unflushed)?);
        Ok(DigestProgress::Done(digests))
    }
}

/// Computes the digests of the records in `batch` from log index `first_index` on.
fn digest_records<R: Borrow<LoggedRecord>>(
    records: &RecordStore,
    batch: &[R],
    first_index: u64,
) -> Result<IntervalDigests, StorageError> {
    let mut digests = BTreeMap::<LogTime, Digest>::new();
    let mut intervals = BTreeMap::new();
    for logged in batch.iter().map(<R as Borrow<LoggedRecord>>::borrow) {
        let is_counted = logged.index >= first_index;
        let (interval, contacts) = match &logged.record {
            Record::Contact(contact) => {
                intervals.insert(&contact.contact, closing_interval(contact));
                (closing_interval(contact), 1)
            }
            // An amendment that precedes its contact's record cannot change afterwards.
            Record::Amendment(amendment) if is_counted && is_exported(&amendment.what) => {
                match intervals.get(&amendment.contact) {
                    Some(interval) => (*interval, 0),
                    None => (find_closing_interval(records, &amendment.contact, logged)?, 0),
                }
            }
            _ => continue,
        };
        if let Some(interval) = interval.filter(|_| is_counted) {
            let position = [logged.timestamp.0, logged.index, u64::from(logged.ordinal)];
            let sum = xxh3_64(position.map(u64::to_be_bytes).as_flattened());
            digests.entry(interval).or_default().add(Digest { contacts, sum });
        }
    }
    Ok(digests.into_iter().collect())
}

/// Returns whether an amendment changes more than the contact's history, which exports omit.
fn is_exported(amended: &Amended) -> bool {
    !matches!(
        amended,
        Amended::Passage(_) | Amended::WrappedUp(_) | Amended::ServedOnIsland | Amended::Dismissed
    )
}

/// Returns the start of the interval in which `contact` closed, or `None` for a consultation.
fn closing_interval(contact: &ContactRecord) -> Option<LogTime> {
    contact.consult_of.is_none().then(|| LogTime(contact.closed.0 / INTERVAL.0 * INTERVAL.0))
}

/// Looks up the [closing interval](closing_interval) of the last contact with this id that was
/// recorded before `amendment`. Ingresses reuse ids.
fn find_closing_interval(
    records: &RecordStore,
    contact: &ContactId,
    amendment: &LoggedRecord,
) -> Result<Option<LogTime>, StorageError> {
    let mut query = RecordQuery {
        by: SearchKey::Contact(contact.clone()),
        from: LogTime(0),
        to: amendment.timestamp.plus(Millis(1)),
        limit: PAGE_MAX,
        after: None,
    };
    let mut interval = None;
    loop {
        // The store reports skipped records as unavailable.
        let (page, _) = records.find_skipping_corrupt(&query)?;
        for logged in &page.records {
            if let Record::Contact(record) = &logged.record
                && (logged.index, logged.ordinal) < (amendment.index, amendment.ordinal)
            {
                interval = closing_interval(record);
            }
        }
        query.after = page.next;
        if query.after.is_none() {
            return Ok(interval);
        }
    }
}

/// Sums `digests` by their date in `zone`, and omits days without contacts.
pub(super) fn by_day(
    digests: &[(LogTime, Digest)],
    zone: &Zone,
) -> Result<Vec<api::DayDigest>, TimeOutOfRange> {
    let mut days = BTreeMap::<_, Digest>::new();
    for (interval, digest) in digests {
        days.entry(zone.date_at(*interval)?).or_default().add(*digest);
    }
    let days = days.into_iter().filter(|(_, digest)| digest.contacts > 0);
    let days = days.map(|(date, Digest { contacts, sum })| api::DayDigest {
        date: date.to_string(),
        contacts,
        digest: sum,
    });
    Ok(days.collect())
}
