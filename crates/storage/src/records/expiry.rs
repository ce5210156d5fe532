//! Record expiry.
//!
//! A record expires a fixed time after it was written. The exceptions are a contact's history chunks
//! and messages, which are written while it is open and kept as long as its own record.

use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{MutexGuard, PoisonError};

use acd::config::Retention;
use acd::ids::ContactId;
use acd::record::{Record, RetentionClass};
use acd::time::{LogTime, Millis};
use xxhash_rust::xxh3::xxh3_128;

use super::contact_files::file_references;
use super::{LoggedRecord, PAGE_MAX, RecordQuery, RecordStore, SearchKey, UnrecordedContacts};
use crate::error::StorageError;

/// The cutoff times before which records of each kind are deleted. 0 disables deletion.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Expiry {
    pub contacts: LogTime,
    pub audit: LogTime,
    pub counters: LogTime,
}

impl Expiry {
    /// Computes the cutoffs from the cluster's retention policy. They advance once a day, so that
    /// each segment is rewritten at most daily.
    pub fn at(now: LogTime, retention: Retention) -> Self {
        let Retention { contacts, audit, counters } = retention;
        let before = |retained: Option<Millis>| {
            let day = Millis::days(1).0;
            retained.map_or(LogTime(0), |retained| {
                LogTime(now.0.saturating_sub(retained.0) / day * day)
            })
        };
        Self { contacts: before(contacts), audit: before(audit), counters: before(counters) }
    }

    /// Returns whether a record has expired. Always `false` for history chunks and messages, which
    /// expire with their contact.
    pub fn is_expired(&self, logged: &LoggedRecord) -> bool {
        retaining_contact(&logged.record).is_none() && self.is_before_cutoff(logged)
    }

    /// Returns whether a record predates the cutoff for its kind.
    fn is_before_cutoff(&self, logged: &LoggedRecord) -> bool {
        let before = match (&logged.record, logged.record.as_feature()) {
            (_, Some((kind, _))) => self.cutoff_of(kind.retention),
            (Record::Audit(_), _) => self.audit,
            (Record::Agent(_) | Record::Tally(_), _) => self.counters,
            _ => self.contacts,
        };
        logged.timestamp < before
    }

    fn cutoff_of(&self, class: RetentionClass) -> LogTime {
        if class == RetentionClass::Counters { self.counters } else { self.contacts }
    }

    /// Returns the time before which all records matching `by` have been deleted.
    pub(super) fn cutoff_for(&self, by: &SearchKey) -> LogTime {
        let Self { contacts, audit, counters } = *self;
        match by {
            SearchKey::Time => contacts.min(audit).min(counters),
            SearchKey::Principal(_) => contacts.min(audit),
            SearchKey::Audit
            | SearchKey::Continuity
            | SearchKey::WebChanges
            | SearchKey::Incidents
            | SearchKey::Incident(_)
            | SearchKey::IncidentNotes(_) => audit,
            SearchKey::States(_) | SearchKey::Stats { .. } | SearchKey::LateStats { .. } => {
                counters
            }
            SearchKey::Feature(key) => self.cutoff_of(key.retention),
            SearchKey::Contact(_)
            | SearchKey::HistoryChunks(_)
            | SearchKey::Queue(_)
            | SearchKey::Agent(_)
            | SearchKey::Customer(_)
            | SearchKey::Customers(_)
            | SearchKey::FailedOffer(_)
            | SearchKey::Site(_)
            | SearchKey::Marked(..)
            | SearchKey::AnyFlag(..)
            | SearchKey::LateContacts => contacts,
        }
    }

    /// Returns a fingerprint of the cutoffs, or 0 if nothing was deleted. Segments rewritten with
    /// different cutoffs must be distinguishable even if the same records remain, because their
    /// headers differ in length.
    pub(super) fn fingerprint(&self) -> u128 {
        let Self { contacts, audit, counters } = self;
        let times = [contacts, audit, counters].map(|time| time.0.to_be_bytes()).concat();
        if *self == Self::default() { 0 } else { xxh3_128(&times) }
    }

    /// Returns whether this expiry may delete more records between `oldest` and `newest` than the
    /// `previous` one did.
    pub(super) fn can_delete_more(
        &self,
        previous: &Self,
        oldest: LogTime,
        newest: LogTime,
    ) -> bool {
        let kinds = [
            (self.contacts, previous.contacts),
            (self.audit, previous.audit),
            (self.counters, previous.counters),
        ];
        kinds
            .iter()
            .any(|(before, previous)| before > previous && *previous <= newest && oldest < *before)
    }

    /// Returns the later of the two cutoffs for each kind.
    pub(super) fn latest(&self, other: &Self) -> Self {
        Self {
            contacts: self.contacts.max(other.contacts),
            audit: self.audit.max(other.audit),
            counters: self.counters.max(other.counters),
        }
    }
}

/// Returns the contact with which a history chunk or message expires. Ingresses reuse contact ids,
/// so a chunk also gives the contact's arrival time. Conversations have unique ids.
fn retaining_contact(record: &Record) -> Option<(&ContactId, Option<LogTime>)> {
    match record.as_feature() {
        Some((kind, record)) if kind.is_written_live => Some((record.contact()?, None)),
        _ => record.history_chunk().map(|(contact, chunk)| (contact, Some(chunk.arrived))),
    }
}

impl RecordStore {
    /// Returns the time before which this node has deleted expired contacts, or 0. Unlike the
    /// current [`Expiry`], it does not move back when the retention period is extended.
    pub fn contacts_deleted_before(&self) -> LogTime {
        self.segments.contacts_deleted_before()
    }

    /// Returns whether a [missing](Self::missing) range precedes the retention period of every kind
    /// of record, so that nothing in it would be retained.
    pub fn has_gap_expired(&self, range: &RangeInclusive<u64>) -> bool {
        let Expiry { contacts, audit, counters } = self.expiry();
        let cutoff = contacts.min(audit).min(counters);
        self.segments.is_older_than(*range.end(), cutoff)
    }

    /// Deletes the expired records of one segment, and returns whether more may remain.
    ///
    /// All expired records are hidden from searches from this call on. `unrecorded` is called only
    /// if there are old history chunks or messages.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`], [`StorageError::IndexDamaged`] or `StorageError::Unindexed`.
    /// The caller should retry later.
    pub fn expire(
        &self,
        expiry: Expiry,
        unrecorded: impl FnOnce() -> UnrecordedContacts,
    ) -> Result<bool, StorageError> {
        *self.expiry.lock().unwrap_or_else(PoisonError::into_inner) = expiry;
        let _upkeep = self.maintenance_lock.lock().unwrap_or_else(PoisonError::into_inner);
        let unrecorded = LazyCell::new(unrecorded);
        let is_open = |contact: &ContactId| unrecorded.contacts.contains(contact);
        let mut failed = None;
        for segment in self.segments.expiring(expiry) {
            if self.spared().get(&segment) == Some(&expiry) {
                continue;
            }
            let placed = match self.segments.read_all(segment) {
                Ok((_, placed)) => placed,
                // One failing segment must not delay the others.
                Err(error @ StorageError::Io { .. }) => {
                    failed = failed.or(Some(error));
                    continue;
                }
                // Unreadable records cannot be deleted selectively.
                Err(error) => {
                    tracing::error!(%error, "cannot purge expired records from a damaged segment");
                    continue;
                }
            };
            let before = placed.len();
            let mut expired_files = file_references(placed.iter().map(|placed| &placed.record));
            let records = placed.into_iter().map(|placed| placed.record);
            let (retained, done) = match self.without_expired(records, expiry, is_open) {
                Ok(left) => left,
                Err(error) => {
                    failed = failed.or(Some(error));
                    continue;
                }
            };
            let is_done = done == expiry;
            // A segment with spared history chunks is revisited anyway.
            if is_done || retained.len() < before {
                // Later amendments may outlive a contact record.
                self.erasure().restart_orphan_search();
                let retained_files = file_references(&retained);
                expired_files.retain(|position, _| !retained_files.contains_key(position));
                self.release_files(&expired_files)?;
                self.replace_segment(segment, &retained, done)?;
            }
            if is_done {
                self.spared().remove(&segment);
            } else {
                self.spared().insert(segment, expiry);
            }
            return Ok(true);
        }
        failed.map_or(Ok(false), Err)
    }

    /// Filters out expired records. Returns the records to keep, and the cutoffs before which all
    /// records are now deleted.
    fn without_expired(
        &self,
        records: impl Iterator<Item = LoggedRecord>,
        expiry: Expiry,
        is_open: impl Fn(&ContactId) -> bool,
    ) -> Result<(Vec<LoggedRecord>, Expiry), StorageError> {
        let (mut retained, mut done) = (Vec::new(), expiry);
        let mut retained_contacts = BTreeMap::new();
        for logged in records {
            if expiry.is_before_cutoff(&logged) {
                let Some((contact, arrived)) = retaining_contact(&logged.record) else { continue };
                let of = (contact.clone(), arrived);
                let is_kept = match retained_contacts.get(&of) {
                    Some(is_kept) => *is_kept,
                    None => is_open(&of.0) || self.is_retained(&of, expiry.contacts)?,
                };
                retained_contacts.insert(of, is_kept);
                if !is_kept {
                    continue;
                }
                done.contacts = done.contacts.min(logged.timestamp);
            }
            retained.push(logged);
        }
        Ok((retained, done))
    }

    /// Returns whether a closed contact's record is retained or may still be backfilled.
    fn is_retained(
        &self,
        (contact, arrived): &(ContactId, Option<LogTime>),
        before: LogTime,
    ) -> Result<bool, StorageError> {
        let later = before..LogTime(u64::MAX);
        if self.may_be_incomplete(&later) {
            return Ok(true);
        }
        let is_its = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(record) => arrived.is_none_or(|at| record.arrived == at),
            _ => false,
        };
        let (by, limit) = (SearchKey::Contact(contact.clone()), PAGE_MAX);
        let (from, to) = (later.start, later.end);
        match self.find(&RecordQuery { by, from, to, limit, after: None }) {
            Ok(page) => Ok(page.records.iter().any(is_its)),
            // Undecidable, so keep the chunk.
            Err(StorageError::SegmentDamaged { .. }) => Ok(true),
            Err(error) => Err(error),
        }
    }

    fn spared(&self) -> MutexGuard<'_, BTreeMap<u64, Expiry>> {
        // Poisoning is harmless: each change is a single insertion or removal.
        self.spared.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
