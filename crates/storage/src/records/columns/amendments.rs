//! Assigns amendments to contact records.
//!
//! An amendment names only a contact id. It may precede or follow the contact's record by any time,
//! and ids are reused. Most amendments are **local**: their segment alone proves whose they are. All
//! others are **loose**. A contact whose id has no loose amendment therefore needs no index lookup.

use std::collections::BTreeMap;

use acd::ids::ContactId;
use acd::limits::REMEMBERED_FOR;
use acd::record::{Amended, Amendment, Record};
use xxhash_rust::xxh3::xxh3_64;

use crate::records::LoggedRecord;

/// Size of an [`IdFilter`], in 64-bit words: 4 MiB, with about 2 % of false positives at 3 million
/// ids.
const FILTER_WORDS: usize = 1 << 19;

/// Returns the hash by which columns and filters identify a contact id.
pub(super) fn hash_id(id: &ContactId) -> u64 {
    xxh3_64(id.as_str().as_bytes())
}

pub(super) fn log_position(logged: &LoggedRecord) -> (u64, u32) {
    (logged.index, logged.ordinal)
}

/// Returns the amendment in `logged`, unless it is a history chunk.
pub(super) fn amendment_in(logged: &LoggedRecord) -> Option<&Amendment> {
    let Record::Amendment(amendment) = &logged.record else { return None };
    (!matches!(amendment.what, Amended::Passage(_))).then_some(&**amendment)
}

/// Returns whether `logged` adds notes or a disposition to a contact.
pub(super) fn has_searchable_content(logged: &LoggedRecord) -> bool {
    amendment_in(logged).is_some_and(|amendment| {
        matches!(amendment.what, Amended::Notes(_) | Amended::Disposition { .. })
    })
}

/// Returns whether `logged` amends the contact record `owner`, unless a later contact reused the id.
fn may_amend(logged: &LoggedRecord, owner: &LoggedRecord) -> bool {
    let (Some(amendment), Record::Contact(record)) = (amendment_in(logged), &owner.record) else {
        return false;
    };
    let needs_record = matches!(amendment.what, Amended::WrappedUp(_) | Amended::ServedOnIsland);
    amendment.contact == record.contact
        && record.arrived <= logged.timestamp
        && (!needs_record || log_position(logged) > log_position(owner))
}

/// Returns whether `logged` certainly amends `owner`. No other contact can take the id while the
/// state remembers the closed contact.
pub(super) fn certainly_amends(logged: &LoggedRecord, owner: &LoggedRecord) -> bool {
    may_amend(logged, owner) && logged.timestamp < owner.timestamp.plus(REMEMBERED_FOR)
}

/// Selects the amendments of `owner` from all records with its contact id, which are in log order.
pub(super) fn select_amendments(
    owner: &LoggedRecord,
    mut related: Vec<LoggedRecord>,
) -> Vec<LoggedRecord> {
    let successor = related.iter().find_map(|logged| match &logged.record {
        Record::Contact(next) if log_position(logged) > log_position(owner) => {
            Some((log_position(logged), next.arrived))
        }
        _ => None,
    });
    related.retain(|logged| {
        let precedes = |(at, arrived)| log_position(logged) < at && logged.timestamp < arrived;
        may_amend(logged, owner) && successor.is_none_or(precedes)
    });
    related
}

/// The amendments of one segment, with the hashes of their contact ids.
#[derive(Default)]
pub(super) struct SegmentAmendments<'a> {
    pub local: BTreeMap<u64, Vec<&'a LoggedRecord>>,
    pub loose: Vec<(u64, &'a LoggedRecord)>,
}

impl<'a> SegmentAmendments<'a> {
    /// Classifies the amendments among all `records` of a segment.
    pub fn of(records: impl Iterator<Item = &'a LoggedRecord> + Clone) -> Self {
        let with_id = |logged: &'a LoggedRecord| {
            amendment_in(logged).map(|amendment| (hash_id(&amendment.contact), logged))
        };
        let amendments: Vec<_> = records.clone().filter_map(with_id).collect();
        let mut owners: BTreeMap<u64, Vec<&LoggedRecord>> =
            amendments.iter().map(|(id, _)| (*id, Vec::new())).collect();
        for logged in records {
            if let Record::Contact(record) = &logged.record
                && let Some(owners) = owners.get_mut(&hash_id(&record.contact))
            {
                owners.push(logged);
            }
        }
        let mut classified = Self::default();
        for (id, logged) in amendments {
            match owners[&id][..] {
                [owner] if certainly_amends(logged, owner) => {
                    classified.local.entry(id).or_default().push(logged);
                }
                _ => classified.loose.push((id, logged)),
            }
        }
        classified
    }
}

/// A blocked Bloom filter of contact id hashes. Its size is fixed, so more ids only cause more
/// false positives.
#[derive(Default)]
pub(super) struct IdFilter {
    /// Empty until the first insertion.
    words: Vec<u64>,
}

impl IdFilter {
    /// Returns the word of an id, and its four bits in that word.
    fn locate(id: u64) -> (usize, u64) {
        let bit = |shift: u32| 1_u64 << ((id >> shift) % 64);
        (id as usize % FILTER_WORDS, bit(40) | bit(46) | bit(52) | bit(58))
    }

    pub fn insert(&mut self, id: u64) {
        if self.words.is_empty() {
            self.words = vec![0; FILTER_WORDS];
        }
        let (word, bits) = Self::locate(id);
        self.words[word] |= bits;
    }

    pub fn may_contain(&self, id: u64) -> bool {
        let (word, bits) = Self::locate(id);
        self.words.get(word).is_some_and(|word| word & bits == bits)
    }

    pub fn is_empty(&self) -> bool {
        self.words.is_empty()
    }
}
