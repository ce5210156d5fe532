//! The record index.
//!
//! An index maps keys to positions in segments and can be rebuilt from the segments at any time.
//! Keys are built here so that all implementations share one order:
//!
//! ```text
//! by 1 | name, 0 | stamp 8 | log index 8 | ordinal 4   →   segment | offset 8
//! ```
//!
//! The segment is derived from the log index. Keys for queue visits have no position. Their offset
//! field instead holds data for identifying repeat contacts.

pub(super) mod erasure_keys;

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Mutex, MutexGuard, PoisonError};

use acd::command::{ClusterCommand, Command, ConfigCommand, DrillCommand, OperationsCommand, Put};
use acd::config::Object;
use acd::event_history::HistoryChunk;
use acd::features::incidents::IncidentCommand;
use acd::features::restores::RestoreCommand;
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId};
use acd::record::{Amended, AuditRecord, ContactRecord, KeyAccess, Record, RecordKey};
use acd::report::QueueVisit;
use acd::time::LogTime;
use data_encoding::HEXLOWER;
use xxhash_rust::xxh3::xxh3_64;

use self::erasure_keys::ErasureTerm;
use super::keys::{KeyNumbers, SegmentKeys, encode_key};
use super::marks::{ContactFlag, FlagScope};
use super::segments::{LoggedRecord, SegmentIdentity};
use crate::error::StorageError;

/// The key by which to search for records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum SearchKey {
    /// All records except the features', which would crowd out contacts in a bounded scan.
    Time,
    /// The records that a feature indexes under this key.
    Feature(RecordKey),
    /// A contact's record and its associated records, except history chunks and messages.
    Contact(ContactId),
    /// A contact's history chunks. Searches by time, queue, agent, site and contact flag also find
    /// these, because they contribute to the contact's statistics.
    HistoryChunks(ContactId),
    /// Contacts that were in a queue.
    Queue(QueueId),
    /// Contacts that an agent answered or was the last to handle.
    Agent(AgentId),
    States(AgentId),
    /// Contacts created by an ingress, and a principal's audit entries.
    Principal(PrincipalId),
    Audit,
    /// The audit entries for which [`is_continuity_evidence`] holds.
    Continuity,
    /// The audit entries for which [`AuditRecord::is_web_change`] holds.
    WebChanges,
    /// The audit entries that record incidents.
    Incidents,
    /// The audit entries that record one incident.
    Incident(u64),
    /// The audit entries that add notes to one incident.
    IncidentNotes(u64),
    /// Matches interval statistics records, either per agent or per queue and site.
    Stats {
        agents: bool,
    },
    /// A customer's contacts, matched by
    /// [`ContactRecord::customers`](acd::record::ContactRecord::customers).
    Customer(String),
    /// The contacts of a customer who may be recorded under any of these customer ids.
    Customers(Vec<String>),
    /// Contacts that were unsuccessfully offered to an agent.
    FailedOffer(AgentId),
    /// Contacts attributed to a site by
    /// [`ContactRecord::sites`](acd::record::ContactRecord::sites).
    Site(SiteId),
    /// Contacts with a given flag, such as an outcome or channel, within the given scope.
    Marked(ContactFlag, FlagScope),
    /// Contacts with any of these flags, within the given scope.
    AnyFlag(Vec<ContactFlag>, FlagScope),
    /// Contacts whose records were written [late](acd::report::LATE_AFTER).
    LateContacts,
    /// Matches interval statistics records that were written late, either per agent or per queue
    /// and site.
    LateStats {
        agents: bool,
    },
}

/// The first byte of each kind of record index key. A new kind takes the next number and must be
/// added to `KINDS`, which causes segments indexed without it to be reindexed.
mod kind {
    pub(super) const TIME: u8 = 1;
    pub(super) const CONTACT: u8 = 2;
    pub(super) const QUEUE: u8 = 3;
    pub(super) const AGENT: u8 = 4;
    pub(super) const PRINCIPAL: u8 = 5;
    pub(super) const AUDIT: u8 = 6;
    pub(super) const STATES: u8 = 7;
    pub(super) const STATS: u8 = 8;
    // 9 is reserved: older files use it for customers as written by the ingress.
    pub(super) const VISIT: u8 = 10;
    pub(super) const LATE: u8 = 11;
    pub(super) const FAILED_OFFER: u8 = 12;
    // 13 is reserved: older files use it for outcomes.
    pub(super) const SITE: u8 = 14;
    pub(super) const MARK: u8 = 15;
    // 16 is reserved: older files use it for customers without Unicode normalisation.
    pub(super) const CUSTOMER: u8 = 17;
    // Not in `KINDS`, because an index has this kind only once it has the erasure key.
    pub(super) const ERASURE: u8 = 18;
}

/// A bit mask of the kinds of key that every record index has.
pub(super) const KINDS: u32 = 1 << kind::TIME
    | 1 << kind::CONTACT
    | 1 << kind::QUEUE
    | 1 << kind::AGENT
    | 1 << kind::PRINCIPAL
    | 1 << kind::AUDIT
    | 1 << kind::STATES
    | 1 << kind::STATS
    | 1 << kind::CUSTOMER
    | 1 << kind::VISIT
    | 1 << kind::LATE
    | 1 << kind::FAILED_OFFER
    | 1 << kind::SITE
    | 1 << kind::MARK;

/// An index key and its record's position.
pub type IndexPair = (Vec<u8>, RecordPosition);

/// Returns whether the segment with the given first log index may have matches for a search.
pub(super) type SegmentFilter<'a> = &'a dyn Fn(u64) -> bool;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordPosition {
    /// The segment that holds the record, identified by its first log index.
    pub segment: u64,
    /// The record's byte offset in its segment file.
    pub offset: u64,
}

/// An index over the records, in memory or on disk.
///
/// All methods block.
pub trait RecordIndex: Send + Sync + 'static {
    /// Sets the list of existing segments, and drops any others from the index.
    fn set_segments(&self, existing: &[SegmentIdentity]) -> Result<(), StorageError>;

    /// Returns the existing segments that are not yet indexed, oldest first.
    fn unindexed(&self) -> Vec<u64>;

    /// Indexes a segment atomically. After an error, the segment counts as unindexed.
    fn add(&self, segment: &SegmentIdentity, keys: SegmentKeys) -> Result<(), StorageError>;

    /// Removes a deleted or unreadable segment from the index.
    fn remove(&self, segment: u64);

    /// Returns up to `limit` keys with their record positions, in key order, from `after`
    /// (exclusive) to `to` (inclusive). Both bounds must be of the same kind.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Unindexed`] if `is_needed` holds for an unindexed segment, or
    /// [`StorageError::IndexDamaged`], after which the affected segments count as unindexed.
    fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError>;

    /// Returns up to `limit` keys with their record positions, in descending key order, with both
    /// bounds exclusive. Fails like [`scan`](Self::scan).
    fn scan_back(
        &self,
        after: &[u8],
        before: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError>;

    /// Returns whether searches for this kind of key are rejected because some segments may lack
    /// such keys.
    fn lacks_kind(&self, _key: &[u8]) -> bool {
        false
    }

    /// Returns the number of index files, which bounds how many corrupt files a search can
    /// encounter.
    fn file_count(&self) -> usize {
        0
    }

    /// Returns whether [`compact_step`](Self::compact_step) must be called while the node runs.
    fn needs_compaction(&self) -> bool {
        false
    }

    /// Returns whether [`compact_step`](Self::compact_step) is too urgent to wait for a quiet
    /// period.
    fn is_compaction_urgent(&self) -> bool {
        false
    }

    /// Merges index files for a few milliseconds. Returns whether more work remains.
    fn compact_step(&self) -> Result<bool, StorageError> {
        Ok(false)
    }

    /// Returns the key with which the index hashes customers for erasure, if any.
    fn erasure_key(&self) -> Option<u128> {
        None
    }

    /// Durably sets the key with which to hash customers for erasure. All segments then count as
    /// unindexed. No other method may run concurrently.
    fn set_erasure_key(&self, _key: u128) -> Result<(), StorageError> {
        Ok(())
    }

    /// Tries to remove the keys of the records that were `deleted` from the `replaced` segment from
    /// disk, which is cheaper than leaving them to [`purge_step`](Self::purge_step).
    fn redact(&self, _replaced: &SegmentIdentity, _deleted: SegmentKeys) {}

    /// Purges the keys of deleted records for a few milliseconds. Returns whether more work remains.
    fn purge_step(&self) -> Result<bool, StorageError> {
        Ok(false)
    }
}

/// Length in bytes of an index key's suffix: the record's timestamp, log index and ordinal.
pub(super) const LOG_POSITION_BYTES: usize = 20;

impl SearchKey {
    pub(super) fn prefix(&self) -> Vec<u8> {
        let mut text = String::new();
        let (kind, name) = match self {
            Self::Time => (kind::TIME, ""),
            Self::Feature(key) => (feature_key_kind(key), key.term.as_str()),
            Self::Contact(id) => (kind::CONTACT, id.as_str()),
            Self::HistoryChunks(id) => {
                text = history_key_name(id);
                (kind::CONTACT, text.as_str())
            }
            Self::Queue(id) => (kind::QUEUE, id.as_str()),
            Self::Agent(id) => (kind::AGENT, id.as_str()),
            Self::States(id) => (kind::STATES, id.as_str()),
            Self::Principal(id) => (kind::PRINCIPAL, id.as_str()),
            Self::Audit => (kind::AUDIT, ""),
            Self::Continuity => (kind::AUDIT, CONTINUITY),
            Self::WebChanges => (kind::AUDIT, WEB_CHANGES),
            Self::Incidents => (kind::AUDIT, INCIDENTS),
            Self::Incident(id) => {
                text = incident_key_name(*id);
                (kind::AUDIT, text.as_str())
            }
            Self::IncidentNotes(id) => {
                text = incident_notes_key_name(*id);
                (kind::AUDIT, text.as_str())
            }
            Self::Stats { agents } => (kind::STATS, stats_key_name(*agents)),
            Self::Customer(customer) => {
                text = hash_customer(customer);
                (kind::CUSTOMER, text.as_str())
            }
            // Only the kind matters, since each name is searched separately.
            Self::Customers(_) => (kind::CUSTOMER, ""),
            Self::AnyFlag(..) => (kind::MARK, ""),
            Self::FailedOffer(id) => (kind::FAILED_OFFER, id.as_str()),
            Self::Site(id) => (kind::SITE, id.as_str()),
            Self::Marked(mark, among) => {
                mark.push_name(&mut text);
                among.push_name(&mut text);
                (kind::MARK, text.as_str())
            }
            Self::LateContacts => (kind::LATE, LATE_CONTACTS),
            Self::LateStats { agents } => (kind::LATE, stats_key_name(*agents)),
        };
        let mut prefix = Vec::with_capacity(name.len() + 2);
        push_prefix(&mut prefix, kind, name);
        prefix
    }

    /// Returns a broader search key, of a kind that older indexes also have, that matches a
    /// superset of this key's contacts. Returns `None` if there is none or it would match far too
    /// many.
    pub(super) fn wider(&self) -> Option<Self> {
        match self {
            Self::Marked(_, FlagScope::Queue(queue))
            | Self::AnyFlag(_, FlagScope::Queue(queue)) => Some(Self::Queue(queue.clone())),
            Self::Marked(_, FlagScope::Site(site)) | Self::AnyFlag(_, FlagScope::Site(site)) => {
                Some(Self::Site(site.clone()))
            }
            Self::Marked(_, FlagScope::All)
            | Self::AnyFlag(_, FlagScope::All)
            | Self::Site(_)
            | Self::FailedOffer(_) => Some(Self::Time),
            _ => None,
        }
    }
}

/// The first byte of every index key for a contact's visit to a queue. These keys identify repeat
/// contacts.
pub(super) const VISITS: u8 = kind::VISIT;

/// Returns the index key prefix for contacts' visits to `queue`.
pub(super) fn visit_key_prefix(queue: &QueueId) -> Vec<u8> {
    let mut prefix = Vec::new();
    push_prefix(&mut prefix, kind::VISIT, queue.as_str());
    prefix
}

/// The search term under which all recorded incidents are indexed. Incidents share the key kind of
/// audit entries, since no segment that was indexed without their terms has any.
const INCIDENTS: &str = "incidents";
/// The search term of [`SearchKey::Continuity`]. Segments that an earlier release indexed lack it,
/// which hides only recoveries from before there were incidents, and drills that 0.1.5 skipped.
const CONTINUITY: &str = "continuity";
/// The search term of [`SearchKey::WebChanges`]. Segments that an earlier release indexed lack it.
const WEB_CHANGES: &str = "web changes";

/// Returns whether an audit entry records a finished or skipped drill, a verified backup, a failed
/// restore check, a disaster recovery, a change of the recovery objectives, or an upgrade to
/// feature level 6 or later, which ends the period that earlier releases indexed.
pub fn is_continuity_evidence(entry: &AuditRecord) -> bool {
    let is_evidence = matches!(
        entry.command,
        Command::Drill(DrillCommand::Record { .. } | DrillCommand::SkipScheduled { .. })
            | Command::Restore(RestoreCommand::CheckFailed { .. })
            | Command::Duty(OperationsCommand::BackupVerified { .. })
            | Command::Cluster(ClusterCommand::Recovered { .. })
            | Command::Cluster(ClusterCommand::RaiseVersion {
                to: acd::level::CALLER_CONTINUITY..
            })
    );
    (is_evidence || changes_objectives(entry)) && entry.refused.is_none()
}

/// Returns whether an audit entry's command sets another RTO or RPO than its undo command.
fn changes_objectives(entry: &AuditRecord) -> bool {
    let objectives = |command: &Command| match command {
        // A command of an earlier feature level leaves the objectives unchanged.
        Command::Config(ConfigCommand::Put(Put {
            rules, object: Object::Settings(it), ..
        })) if *rules >= acd::level::CONTINUITY => Some((it.options.rto, it.options.rpo)),
        _ => None,
    };
    let before = entry.inverse.as_deref().and_then(objectives);
    before.is_some() && before != objectives(&entry.command)
}

fn incident_key_name(id: u64) -> String {
    format!("incident {id}")
}

fn incident_notes_key_name(id: u64) -> String {
    format!("incident {id} notes")
}

fn stats_key_name(agents: bool) -> &'static str {
    if agents { "agents" } else { "" }
}

/// Returns the search term under which a contact's history chunks are indexed. It cannot collide
/// with a contact id, as ids contain no spaces.
fn history_key_name(contact: &ContactId) -> String {
    format!("{contact} passages")
}

/// Returns the first byte of a feature's key. Features use existing kinds of key, since no segment
/// that was indexed without their terms has their records.
fn feature_key_kind(key: &RecordKey) -> u8 {
    if key.access == KeyAccess::Timeline { kind::TIME } else { kind::CONTACT }
}

/// The search term under which contact records that were written late are indexed. They share a key
/// kind with late interval statistics.
const LATE_CONTACTS: &str = "contacts";

/// Hashes a customer id for use in index keys, because merged files retain keys after their records
/// are deleted, until they are [purged](RecordIndex::purge_step). Readers must verify the customer
/// in the record.
fn hash_customer(customer: &str) -> String {
    HEXLOWER.encode(&xxh3_64(customer.as_bytes()).to_be_bytes())
}

pub(super) fn push_prefix(bytes: &mut Vec<u8>, kind: u8, name: &str) {
    bytes.push(kind);
    bytes.extend_from_slice(name.as_bytes());
    // Names contain no zero byte, so no key is a prefix of another.
    bytes.push(0);
}

/// Encodes a record's timestamp, index and ordinal so that they sort by time.
pub(super) fn encode_log_position(record: &LoggedRecord) -> [u8; LOG_POSITION_BYTES] {
    encode_position(&[record.timestamp.0, record.index, record.ordinal.into(), 0])
}

/// Encodes an index key's timestamp, log index and ordinal so that they sort by time.
pub(super) fn encode_position([stamp, index, ordinal, _]: &KeyNumbers) -> [u8; LOG_POSITION_BYTES] {
    let mut bytes = [0; LOG_POSITION_BYTES];
    bytes[..8].copy_from_slice(&stamp.to_be_bytes());
    bytes[8..16].copy_from_slice(&index.to_be_bytes());
    bytes[16..].copy_from_slice(&(*ordinal as u32).to_be_bytes());
    bytes
}

/// Returns the lowest possible index key suffix for a record with timestamp `time`.
pub(super) fn first_position_at(time: LogTime) -> [u8; LOG_POSITION_BYTES] {
    encode_position(&[time.0, 0, 0, 0])
}

impl SegmentKeys {
    /// Adds the keys of the record at `offset` in its segment.
    pub(super) fn add(&mut self, logged: &LoggedRecord, offset: u64) {
        let LoggedRecord { index, ordinal, timestamp, record } = logged;
        let visit = match record {
            Record::Contact(contact) => QueueVisit::of(contact),
            _ => None,
        };
        self.begin_record(
            [timestamp.0, *index, (*ordinal).into(), offset],
            visit.map_or(0, QueueVisit::bits),
        );
        ErasureTerm::for_each(record, |term| self.push_erasure_term(term));
        match record.as_feature() {
            Some((_, record)) => record.keys().iter().for_each(|key| match feature_key_kind(key) {
                kind::TIME => self.push(kind::TIME, &key.term),
                kind => self.push_uninterned(kind, &key.term),
            }),
            None => self.push(kind::TIME, ""),
        }
        match record {
            Record::Contact(contact) => {
                self.add_contact(contact, visit.is_some(), contact.is_late(*timestamp));
            }
            Record::Audit(audit) => {
                self.push(kind::PRINCIPAL, audit.principal.as_str());
                self.push(kind::AUDIT, "");
                if is_continuity_evidence(audit) {
                    self.push(kind::AUDIT, CONTINUITY);
                }
                if audit.is_web_change() {
                    self.push(kind::AUDIT, WEB_CHANGES);
                }
                if let (Command::Incident(command), None) = (&audit.command, &audit.refused) {
                    self.add_incident_command(command);
                }
            }
            Record::Amendment(amendment) => match &amendment.what {
                Amended::Passage(chunk) => {
                    self.push_uninterned(kind::CONTACT, &history_key_name(&amendment.contact));
                    add_history_chunk(chunk, *timestamp, |kind, name| self.push(kind, name));
                }
                _ => self.push_uninterned(kind::CONTACT, amendment.contact.as_str()),
            },
            Record::Agent(state) => self.push(kind::STATES, state.agent.as_str()),
            Record::Tally(written) => {
                let name = stats_key_name(written.is_of_agents());
                self.push(kind::STATS, name);
                if written.is_late(*timestamp) {
                    self.push(kind::LATE, name);
                }
            }
            _ => {}
        }
    }

    fn add_incident_command(&mut self, command: &IncidentCommand) {
        match command {
            IncidentCommand::Record { incident, .. } => {
                self.push(kind::AUDIT, INCIDENTS);
                self.push(kind::AUDIT, &incident_key_name(incident.id));
            }
            IncidentCommand::Note { incident, .. } => {
                self.push(kind::AUDIT, &incident_notes_key_name(*incident));
            }
            _ => {}
        }
    }

    fn add_contact(&mut self, contact: &ContactRecord, is_visit: bool, is_late: bool) {
        self.push_uninterned(kind::CONTACT, contact.contact.as_str());
        let customers = contact.customers();
        customers
            .iter()
            .for_each(|customer| self.push_uninterned(kind::CUSTOMER, &hash_customer(customer)));
        let agents = contact.agents().into_iter();
        agents.for_each(|agent| self.push(kind::AGENT, agent.as_str()));
        let in_vain = contact.offered_in_vain().into_iter();
        in_vain.for_each(|agent| self.push(kind::FAILED_OFFER, agent.as_str()));

        let (queues, sites, marks) =
            (contact.queues(), contact.sites(), ContactFlag::for_contact(contact));
        let describe = |bytes: &mut Vec<u8>| {
            // This encoding is unambiguous: mark numbers are below 255 and names contain no zero
            // byte.
            bytes.extend([is_visit, is_late].map(u8::from));
            bytes.extend(marks.iter().map(|mark| mark.number()));
            push_prefix(bytes, u8::MAX, contact.ingress.as_str());
            queues.iter().for_each(|queue| push_prefix(bytes, b'q', queue.as_str()));
            sites.iter().for_each(|site| push_prefix(bytes, b's', site.as_str()));
        };
        self.push_group(describe, |add| {
            add(kind::PRINCIPAL, contact.ingress.as_str());
            for queue in &queues {
                add(kind::QUEUE, queue.as_str());
                if is_visit {
                    add(kind::VISIT, queue.as_str());
                }
            }
            sites.iter().for_each(|site| add(kind::SITE, site.as_str()));
            add_marks(&marks, &FlagScope::for_contact(&queues, &sites), &mut *add);
            if is_late {
                add(kind::LATE, LATE_CONTACTS);
            }
        });
    }
}

fn add_marks(marks: &[ContactFlag], among: &[FlagScope], mut add: impl FnMut(u8, &str)) {
    let mut name = String::new();
    for mark in marks {
        name.clear();
        mark.push_name(&mut name);
        let length = name.len();
        for among in among {
            name.truncate(length);
            among.push_name(&mut name);
            add(kind::MARK, &name);
        }
    }
}

/// Adds, through `add`, the index keys by which reports find a history chunk that contributes to a
/// metric.
fn add_history_chunk(chunk: &HistoryChunk, recorded: LogTime, mut add: impl FnMut(u8, &str)) {
    if chunk.is_question {
        return;
    }
    let (queues, sites) = (chunk.queues(), chunk.sites());
    queues.iter().for_each(|queue| add(kind::QUEUE, queue.as_str()));
    sites.iter().for_each(|site| add(kind::SITE, site.as_str()));
    chunk.agents().into_iter().for_each(|agent| add(kind::AGENT, agent.as_str()));
    let in_vain = chunk.offered_in_vain().into_iter();
    in_vain.for_each(|agent| add(kind::FAILED_OFFER, agent.as_str()));
    add_marks(
        &ContactFlag::for_history_chunk(chunk),
        &FlagScope::for_contact(&queues, &sites),
        &mut add,
    );
    if chunk.is_late(recorded) {
        add(kind::LATE, LATE_CONTACTS);
    }
}

/// An in-memory index for simulations and tests, rebuilt at every start.
#[derive(Default)]
pub struct MemoryIndex {
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    /// Whether each segment is indexed, keyed by first log index.
    segments: BTreeMap<u64, bool>,
    pairs: BTreeMap<Vec<u8>, RecordPosition>,
}

impl MemoryIndex {
    fn lock(&self) -> MutexGuard<'_, Inner> {
        // Poisoning is harmless: no code under this lock fails midway.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RecordIndex for MemoryIndex {
    fn set_segments(&self, existing: &[SegmentIdentity]) -> Result<(), StorageError> {
        let segments = existing.iter().map(|segment| (segment.from, false)).collect();
        *self.lock() = Inner { segments, pairs: BTreeMap::new() };
        Ok(())
    }

    fn unindexed(&self) -> Vec<u64> {
        let inner = self.lock();
        inner.segments.iter().filter(|(_, indexed)| !**indexed).map(|(from, _)| *from).collect()
    }

    fn add(&self, segment: &SegmentIdentity, keys: SegmentKeys) -> Result<(), StorageError> {
        let mut inner = self.lock();
        let place = |offset| RecordPosition { segment: segment.from, offset };
        if inner.segments.get(&segment.from) == Some(&true) {
            inner.pairs.retain(|_, place| place.segment != segment.from);
        }
        keys.for_each_key(|name, numbers| {
            let [_, _, _, offset] = *numbers;
            inner.pairs.insert(encode_key(name, numbers), place(offset));
            Ok(())
        })?;
        inner.segments.insert(segment.from, true);
        Ok(())
    }

    fn remove(&self, segment: u64) {
        let mut inner = self.lock();
        inner.pairs.retain(|_, place| place.segment != segment);
        inner.segments.remove(&segment);
    }

    fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        _: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        if after >= to {
            return Ok(Vec::new());
        }
        let range = (Bound::Excluded(after.to_vec()), Bound::Included(to.to_vec()));
        let inner = self.lock();
        let pairs = inner.pairs.range(range).take(limit);
        Ok(pairs.map(|(key, place)| (key.clone(), *place)).collect())
    }

    fn scan_back(
        &self,
        after: &[u8],
        before: &[u8],
        limit: usize,
        _: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        if after >= before {
            return Ok(Vec::new());
        }
        let range = (Bound::Excluded(after.to_vec()), Bound::Excluded(before.to_vec()));
        let inner = self.lock();
        let pairs = inner.pairs.range(range).rev().take(limit);
        Ok(pairs.map(|(key, place)| (key.clone(), *place)).collect())
    }
}
