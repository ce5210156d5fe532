//! The index of records.
//!
//! An index maps keys to positions in segments. It can be rebuilt from the segments at any time.
//! The keys are built here, so that every index has the same order:
//!
//! ```text
//! by 1 | name, 0 | stamp 8 | log index 8 | ordinal 4   →   segment | offset 8
//! ```
//!
//! The segment follows from the log index. Keys of visits to queues have no position: the offset
//! field holds data that identifies repeat contacts instead.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::sync::{Mutex, MutexGuard, PoisonError};

use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId};
use acd::record::{Amended, ContactRecord, Record};
use acd::report::Visit;
use acd::time::LogTime;
use acd::way::Passage;
use data_encoding::HEXLOWER;
use xxhash_rust::xxh3::xxh3_64;

use super::keys::{Keys, Numbers, key_of};
use super::marks::{Among, Mark};
use super::segments::{LoggedRecord, SegmentIdentity};
use crate::storage::StorageError;

/// The keys for finding records.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum By {
    Time,
    /// The record of a contact, and all that is kept beside it but for its passages.
    Contact(ContactId),
    /// The first parts of a contact's long way. Searches by time, queue, agent, site and mark find them, too, as contacts
    /// count by them.
    Passages(ContactId),
    /// Contacts that were in a queue.
    Queue(QueueId),
    /// Contacts that an agent answered, or was the last to have.
    Agent(AgentId),
    States(AgentId),
    /// Contacts that a front end created, and administrative acts of a principal.
    Principal(PrincipalId),
    Audit,
    /// Tallies of contacts, by agent or by queue and site.
    Tally {
        agents: bool,
    },
    /// Contacts of a customer, by [`ContactRecord::customers`](acd::record::ContactRecord::customers).
    Customer(String),
    /// The same for a customer who may be recorded under any of these names.
    Customers(Vec<String>),
    /// Contacts that were offered to an agent in vain.
    OfferedInVain(AgentId),
    /// Contacts that count for a site, by [`ContactRecord::sites`](acd::record::ContactRecord::sites).
    Site(SiteId),
    /// Contacts with a mark, among all or some.
    Marked(Mark, Among),
    /// Contacts whose records are [late](acd::report::LATE_AFTER).
    LateContacts,
    /// Late tallies, by agent or by queue and site.
    LateTally {
        agents: bool,
    },
}

/// The first byte of each kind of key. A new kind gets the next number and a place in [`KINDS`]:
/// segments that were indexed without it are then indexed again.
mod kind {
    pub(super) const TIME: u8 = 1;
    pub(super) const CONTACT: u8 = 2;
    pub(super) const QUEUE: u8 = 3;
    pub(super) const AGENT: u8 = 4;
    pub(super) const PRINCIPAL: u8 = 5;
    pub(super) const AUDIT: u8 = 6;
    pub(super) const STATES: u8 = 7;
    pub(super) const TALLY: u8 = 8;
    // 9 was of customers as front ends had written them, and is in older files.
    pub(super) const VISIT: u8 = 10;
    pub(super) const LATE: u8 = 11;
    pub(super) const OFFERED_IN_VAIN: u8 = 12;
    // 13 was of outcomes, and is in older files.
    pub(super) const SITE: u8 = 14;
    pub(super) const MARK: u8 = 15;
    // 16 was of customers without Unicode normalisation, and is in older files.
    pub(super) const CUSTOMER: u8 = 17;
}

/// All kinds of keys, with one bit each.
pub(super) const KINDS: u32 = 1 << kind::TIME
    | 1 << kind::CONTACT
    | 1 << kind::QUEUE
    | 1 << kind::AGENT
    | 1 << kind::PRINCIPAL
    | 1 << kind::AUDIT
    | 1 << kind::STATES
    | 1 << kind::TALLY
    | 1 << kind::CUSTOMER
    | 1 << kind::VISIT
    | 1 << kind::LATE
    | 1 << kind::OFFERED_IN_VAIN
    | 1 << kind::SITE
    | 1 << kind::MARK;

/// A key with its position.
pub type Pair = (Vec<u8>, RecordPosition);

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecordPosition {
    /// The first log index of its segment.
    pub segment: u64,
    /// The offset in the file.
    pub offset: u64,
}

/// An index of the records, in memory or in files.
///
/// Calls block.
pub trait RecordIndex: Send + Sync + 'static {
    /// Sets the existing segments, and forgets all others.
    fn begin(&self, there: &[SegmentIdentity]) -> Result<(), StorageError>;

    /// Existing segments that are not indexed yet, the oldest first.
    fn lacking(&self) -> Vec<u64>;

    /// Adds a segment, completely or not at all. After an error, the segment counts as lacking.
    fn add(&self, segment: &SegmentIdentity, keys: Keys) -> Result<(), StorageError>;

    /// Forgets a segment that was deleted or is unreadable.
    fn remove(&self, segment: u64);

    /// At most `limit` pairs after `after` and up to `to`, by key. Both limits must be of one kind.
    ///
    /// # Errors
    ///
    /// [`StorageError::Unindexed`] if a segment is lacking that might have matches;
    /// [`StorageError::Index`], after which the damaged segments count as lacking.
    fn scan(&self, after: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>, StorageError>;

    /// Like [`scan`](Self::scan), backwards: the last pairs before `before` and after `after`, the
    /// greatest key first.
    fn scan_back(
        &self,
        after: &[u8],
        before: &[u8],
        limit: usize,
    ) -> Result<Vec<Pair>, StorageError>;

    /// Whether a search for keys of the kind of this one is refused, because some segments may lack
    /// them.
    fn lacks_kind(&self, _key: &[u8]) -> bool {
        false
    }

    /// The number of files that a search may find damaged.
    fn file_count(&self) -> usize {
        0
    }

    /// Whether [`tend`](Self::tend) must be called while the node runs.
    fn is_tended(&self) -> bool {
        false
    }

    /// Whether [`tend`](Self::tend) must not wait until fewer records are written.
    fn must_tend(&self) -> bool {
        false
    }

    /// Merges files for some milliseconds. Returns whether there is more to do.
    fn tend(&self) -> Result<bool, StorageError> {
        Ok(false)
    }

    /// Removes the keys of replaced and deleted segments, for some milliseconds. Returns whether
    /// there is more to do.
    fn shed(&self) -> Result<bool, StorageError> {
        Ok(false)
    }
}

/// Bytes of a key after the name.
pub(super) const PLACE_IN_LOG_BYTES: usize = 20;

impl By {
    pub(super) fn prefix(&self) -> Vec<u8> {
        let mut text = String::new();
        let (kind, name) = match self {
            Self::Time => (kind::TIME, ""),
            Self::Contact(id) => (kind::CONTACT, id.as_str()),
            Self::Passages(id) => {
                text = passages_of(id);
                (kind::CONTACT, text.as_str())
            }
            Self::Queue(id) => (kind::QUEUE, id.as_str()),
            Self::Agent(id) => (kind::AGENT, id.as_str()),
            Self::States(id) => (kind::STATES, id.as_str()),
            Self::Principal(id) => (kind::PRINCIPAL, id.as_str()),
            Self::Audit => (kind::AUDIT, ""),
            Self::Tally { agents } => (kind::TALLY, tally(*agents)),
            Self::Customer(customer) => {
                text = hashed(customer);
                (kind::CUSTOMER, text.as_str())
            }
            // Only the kind: each name is searched by its own keys.
            Self::Customers(_) => (kind::CUSTOMER, ""),
            Self::OfferedInVain(id) => (kind::OFFERED_IN_VAIN, id.as_str()),
            Self::Site(id) => (kind::SITE, id.as_str()),
            Self::Marked(mark, among) => {
                mark.push_name(&mut text);
                among.push_name(&mut text);
                (kind::MARK, text.as_str())
            }
            Self::LateContacts => (kind::LATE, LATE_CONTACTS),
            Self::LateTally { agents } => (kind::LATE, tally(*agents)),
        };
        let mut prefix = Vec::with_capacity(name.len() + 2);
        push_prefix(&mut prefix, kind, name);
        prefix
    }

    /// Older keys that find the same contacts, among others. None: there are none, or they find far
    /// too many others.
    pub(super) fn wider(&self) -> Option<Self> {
        match self {
            Self::Marked(_, Among::Queue(queue)) => Some(Self::Queue(queue.clone())),
            Self::Marked(_, Among::Site(site)) => Some(Self::Site(site.clone())),
            Self::Marked(_, Among::All) | Self::Site(_) | Self::OfferedInVain(_) => {
                Some(Self::Time)
            }
            _ => None,
        }
    }
}

/// The first byte of all visits' keys.
pub(super) const VISITS: u8 = kind::VISIT;

/// The prefix of the keys for visits to a queue.
pub(super) fn visits_to(queue: &QueueId) -> Vec<u8> {
    let mut prefix = Vec::new();
    push_prefix(&mut prefix, kind::VISIT, queue.as_str());
    prefix
}

fn tally(agents: bool) -> &'static str {
    if agents { "agents" } else { "" }
}

/// The name of a contact's passages in keys. Ids of contacts have no spaces.
fn passages_of(contact: &ContactId) -> String {
    format!("{contact} passages")
}

/// The name of late contacts in keys, beside those of tallies.
const LATE_CONTACTS: &str = "contacts";

/// A customer's name in keys, hashed, as merged files keep keys for longer than the records, until
/// they are [shed](RecordIndex::shed). Readers of the records must check the customer.
fn hashed(customer: &str) -> String {
    HEXLOWER.encode(&xxh3_64(customer.as_bytes()).to_be_bytes())
}

pub(super) fn push_prefix(bytes: &mut Vec<u8>, kind: u8, name: &str) {
    bytes.push(kind);
    bytes.extend_from_slice(name.as_bytes());
    // Names have no zero byte, so no key is a prefix of another one.
    bytes.push(0);
}

/// Stamp, index and ordinal, which sort by time.
pub(super) fn place_in_log(record: &LoggedRecord) -> [u8; PLACE_IN_LOG_BYTES] {
    place_of(&[record.stamp.0, record.index, record.ordinal.into(), 0])
}

/// The same, from the numbers of a key.
pub(super) fn place_of([stamp, index, ordinal, _]: &Numbers) -> [u8; PLACE_IN_LOG_BYTES] {
    let mut bytes = [0; PLACE_IN_LOG_BYTES];
    bytes[..8].copy_from_slice(&stamp.to_be_bytes());
    bytes[8..16].copy_from_slice(&index.to_be_bytes());
    bytes[16..].copy_from_slice(&(*ordinal as u32).to_be_bytes());
    bytes
}

/// The first log position at a time.
pub(super) fn first_at(time: LogTime) -> [u8; PLACE_IN_LOG_BYTES] {
    place_of(&[time.0, 0, 0, 0])
}

impl Keys {
    /// Adds the keys of a record at an offset of its segment.
    pub(super) fn add(&mut self, logged: &LoggedRecord, offset: u64) {
        let LoggedRecord { index, ordinal, stamp, record } = logged;
        let visit = match record {
            Record::Contact(contact) => Visit::of(contact),
            _ => None,
        };
        self.begin([stamp.0, *index, (*ordinal).into(), offset], visit.map_or(0, Visit::bits));
        self.push(kind::TIME, "");
        match record {
            Record::Contact(contact) => {
                self.add_contact(contact, visit.is_some(), contact.is_late(*stamp));
            }
            Record::Audit(audit) => {
                self.push(kind::PRINCIPAL, audit.principal.as_str());
                self.push(kind::AUDIT, "");
            }
            Record::Amendment(amendment) => match &amendment.what {
                Amended::Passage(passage) => {
                    self.push_own(kind::CONTACT, &passages_of(&amendment.contact));
                    add_passage(passage, *stamp, |kind, name| self.push(kind, name));
                }
                _ => self.push_own(kind::CONTACT, amendment.contact.as_str()),
            },
            Record::Agent(state) => self.push(kind::STATES, state.agent.as_str()),
            Record::Tally(written) => {
                let name = tally(written.is_of_agents());
                self.push(kind::TALLY, name);
                if written.is_late(*stamp) {
                    self.push(kind::LATE, name);
                }
            }
        }
    }

    fn add_contact(&mut self, contact: &ContactRecord, is_visit: bool, is_late: bool) {
        self.push_own(kind::CONTACT, contact.contact.as_str());
        let customers = contact.customers();
        customers.iter().for_each(|customer| self.push_own(kind::CUSTOMER, &hashed(customer)));
        let agents = contact.agents().into_iter();
        agents.for_each(|agent| self.push(kind::AGENT, agent.as_str()));
        let in_vain = contact.offered_in_vain().into_iter();
        in_vain.for_each(|agent| self.push(kind::OFFERED_IN_VAIN, agent.as_str()));

        let (queues, sites, marks) = (contact.queues(), contact.sites(), Mark::all_of(contact));
        let describe = |bytes: &mut Vec<u8>| {
            // Numbers of marks are below 255, and names have no zero byte.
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
            add_marks(&marks, &Among::all_of(&queues, &sites), &mut *add);
            if is_late {
                add(kind::LATE, LATE_CONTACTS);
            }
        });
    }
}

fn add_marks(marks: &[Mark], among: &[Among], mut add: impl FnMut(u8, &str)) {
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

/// Adds the keys by which reports find a contact that counts in a number because of a passage.
fn add_passage(passage: &Passage, recorded: LogTime, mut add: impl FnMut(u8, &str)) {
    if passage.is_question {
        return;
    }
    let (queues, sites) = (passage.queues(), passage.sites());
    queues.iter().for_each(|queue| add(kind::QUEUE, queue.as_str()));
    sites.iter().for_each(|site| add(kind::SITE, site.as_str()));
    passage.agents().into_iter().for_each(|agent| add(kind::AGENT, agent.as_str()));
    let in_vain = passage.offered_in_vain().into_iter();
    in_vain.for_each(|agent| add(kind::OFFERED_IN_VAIN, agent.as_str()));
    add_marks(&Mark::all_of_passage(passage), &Among::all_of(&queues, &sites), &mut add);
    if passage.is_late(recorded) {
        add(kind::LATE, LATE_CONTACTS);
    }
}

/// An index in memory, rebuilt at each start, for simulations and tests.
#[derive(Default)]
pub struct MemoryIndex {
    inner: Mutex<Inner>,
}

#[derive(Default)]
struct Inner {
    /// By first log index: whether the segment is indexed.
    segments: BTreeMap<u64, bool>,
    pairs: BTreeMap<Vec<u8>, RecordPosition>,
}

impl MemoryIndex {
    fn lock(&self) -> MutexGuard<'_, Inner> {
        // No code under this lock can fail half-way.
        self.inner.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl RecordIndex for MemoryIndex {
    fn begin(&self, there: &[SegmentIdentity]) -> Result<(), StorageError> {
        let segments = there.iter().map(|segment| (segment.from, false)).collect();
        *self.lock() = Inner { segments, pairs: BTreeMap::new() };
        Ok(())
    }

    fn lacking(&self) -> Vec<u64> {
        let inner = self.lock();
        inner.segments.iter().filter(|(_, indexed)| !**indexed).map(|(from, _)| *from).collect()
    }

    fn add(&self, segment: &SegmentIdentity, keys: Keys) -> Result<(), StorageError> {
        let mut inner = self.lock();
        let place = |offset| RecordPosition { segment: segment.from, offset };
        if inner.segments.get(&segment.from) == Some(&true) {
            inner.pairs.retain(|_, place| place.segment != segment.from);
        }
        keys.each(|name, numbers| {
            let [_, _, _, offset] = *numbers;
            inner.pairs.insert(key_of(name, numbers), place(offset));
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

    fn scan(&self, after: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>, StorageError> {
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
    ) -> Result<Vec<Pair>, StorageError> {
        if after >= before {
            return Ok(Vec::new());
        }
        let range = (Bound::Excluded(after.to_vec()), Bound::Excluded(before.to_vec()));
        let inner = self.lock();
        let pairs = inner.pairs.range(range).rev().take(limit);
        Ok(pairs.map(|(key, place)| (key.clone(), *place)).collect())
    }
}
