//! In-memory cache of the most recent records, some of which are not yet in a segment.
//!
//! An index of 32 bytes per record, scanned linearly, supports lookup by contact, customer or
//! thread. It is updated lazily by each search, which keeps this work off the apply path.

use std::collections::VecDeque;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::ids::{ContactId, ThreadKey};
use acd::record::Record;
use prost::Message;
use storage::records::{Expiry, LoggedRecord};
use xxhash_rust::xxh3::xxh3_64;

use super::pending::RECORDS_PER_SEGMENT;

/// Number of recent records kept for readers: one segment being filled and one being written. The
/// cache grows beyond this while the disk lags.
const RECENT_RECORDS: usize = 2 * RECORDS_PER_SEGMENT;
/// Size of the cached messages above which records that are in a segment are evicted early.
const MESSAGE_BYTES_MAX: usize = 32 << 20;

#[derive(Default)]
pub(super) struct RecentRecords {
    /// The cached records, in log order. Holding this lock blocks the application of entries.
    records: Mutex<VecDeque<Arc<LoggedRecord>>>,
    /// The size of the cached messages. Changes only while `records` is locked.
    message_bytes: AtomicUsize,
    /// The search index of the cached records, in log order. Must be locked before `records`.
    index: Mutex<VecDeque<RecentIndexEntry>>,
}

/// An entry in the search index of recent records. Keys are hashed, so a search must verify its
/// matches.
struct RecentIndexEntry {
    /// The log index and the record's ordinal within that entry.
    position: (u64, u32),
    /// Hash of the contact id, or 0 if there is none.
    contact_hash: u64,
    /// Hash of a contact's customer or a message's thread, or 0 if there is none.
    customer_hash: u64,
}

impl RecentIndexEntry {
    fn of(logged: &LoggedRecord) -> Self {
        let contact_hash = logged.record.contact().map(|id| hash_key(id.as_str()));
        let customer_hash = match &logged.record {
            Record::Message(message) => Some(hash_key(message.thread.as_str())),
            record => customer(record).map(|customer| hash_key(&customer)),
        };
        let [contact_hash, customer_hash] =
            [contact_hash, customer_hash].map(Option::unwrap_or_default);
        Self { position: position(logged), contact_hash, customer_hash }
    }
}

fn hash_key(name: &str) -> u64 {
    xxh3_64(name.as_bytes())
}

fn customer(record: &Record) -> Option<String> {
    let Record::Contact(record) = record else { return None };
    record.customer()
}

fn message_bytes(logged: &LoggedRecord) -> usize {
    let Record::Message(message) = &logged.record else { return 0 };
    message.posted().map_or(0, |posted| posted.content.encoded_len())
}

fn position(logged: &LoggedRecord) -> (u64, u32) {
    (logged.index, logged.ordinal)
}

fn lock<T>(records: &Mutex<VecDeque<T>>) -> MutexGuard<'_, VecDeque<T>> {
    // Poisoning is harmless: every change preserves the order.
    records.lock().unwrap_or_else(PoisonError::into_inner)
}

impl RecentRecords {
    /// Adds records, evicting only those already in a segment, that is, up to entry `written`.
    pub fn extend(&self, new: &[Arc<LoggedRecord>], written: u64) {
        if !new.is_empty() {
            let mut records = lock(&self.records);
            records.extend(new.iter().cloned());
            let added: usize = new.iter().map(|logged| message_bytes(logged)).sum();
            let mut bytes = self.message_bytes.load(Ordering::Relaxed) + added;
            while (records.len() > RECENT_RECORDS || bytes > MESSAGE_BYTES_MAX)
                && records.front().is_some_and(|first| first.index <= written)
            {
                bytes -= records.pop_front().map_or(0, |logged| message_bytes(&logged));
            }
            self.message_bytes.store(bytes, Ordering::Relaxed);
        }
    }

    pub fn drop_expired(&self, expiry: &Expiry) {
        lock(&self.records).retain(|logged| !expiry.is_expired(logged));
    }

    pub fn all(&self) -> Vec<Arc<LoggedRecord>> {
        lock(&self.records).iter().cloned().collect()
    }

    /// Returns the cached records that refer to contact `id`: its contact record and any associated
    /// records.
    pub fn for_contact(&self, id: &ContactId) -> Vec<Arc<LoggedRecord>> {
        let is_wanted = |record: &Record| record.contact() == Some(id);
        self.find(id.as_str(), |indexed| indexed.contact_hash, &is_wanted)
    }

    /// Returns the contact records of a [customer](acd::record::ContactRecord::customer).
    pub fn for_customer(&self, customer_id: &str) -> Vec<Arc<LoggedRecord>> {
        let is_wanted = |record: &Record| customer(record).as_deref() == Some(customer_id);
        self.find(customer_id, |indexed| indexed.customer_hash, &is_wanted)
    }

    /// Returns the message records of the threads with this key, in any inbox.
    pub fn for_thread(&self, thread: &ThreadKey) -> Vec<Arc<LoggedRecord>> {
        let is_wanted =
            |record: &Record| matches!(record, Record::Message(it) if it.thread == *thread);
        self.find(thread.as_str(), |indexed| indexed.customer_hash, &is_wanted)
    }

    fn find(
        &self,
        name: &str,
        hash_of: fn(&RecentIndexEntry) -> u64,
        is_wanted: &dyn Fn(&Record) -> bool,
    ) -> Vec<Arc<LoggedRecord>> {
        let hash = hash_key(name);
        let places: Vec<_> = {
            let mut index = lock(&self.index);
            self.update_index(&mut index);
            let found = index.iter().filter(|indexed| hash_of(indexed) == hash);
            found.map(|indexed| indexed.position).collect()
        };
        let mut found: Vec<_> = {
            let records = lock(&self.records);
            // Records evicted in the meantime are in a segment or have expired.
            let at = |wanted| records.binary_search_by_key(wanted, |logged| position(logged)).ok();
            places.iter().filter_map(at).map(|at| records[at].clone()).collect()
        };
        found.retain(|logged| is_wanted(&logged.record));
        found
    }

    /// Indexes the records added since the last search and drops evicted ones.
    fn update_index(&self, index: &mut VecDeque<RecentIndexEntry>) {
        let new: Vec<_> = {
            let records = lock(&self.records);
            let first = records.front().map(|logged| position(logged));
            let gone = index.partition_point(|indexed| Some(indexed.position) < first);
            index.drain(..gone);
            let last = index.back().map(|indexed| indexed.position);
            let known = records.partition_point(|logged| Some(position(logged)) <= last);
            // Records in the middle have expired, so rebuild the index.
            if known != index.len() {
                index.clear();
            }
            records.range(index.len()..).cloned().collect()
        };
        index.extend(new.iter().map(|logged| RecentIndexEntry::of(logged)));
    }
}

#[cfg(test)]
mod tests {
    use acd::command::ClusterCommand;
    use acd::ids::PrincipalId;
    use acd::record::{Amended, Amendment, AuditRecord, ContactRecord};
    use acd::text::Attributes;
    use acd::time::LogTime;
    use storage::testing::contact;

    use super::*;

    const OLENA: &str = "+380441234567";
    const PETRO: &str = "+380447654321";

    fn logged(index: u64, record: Record) -> Arc<LoggedRecord> {
        Arc::new(LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record })
    }

    fn call(index: u64, from: &str) -> Arc<LoggedRecord> {
        let attributes = Attributes::default().with_prepended("from", from).unwrap();
        logged(index, Record::Contact(Box::new(ContactRecord { attributes, ..contact(index) })))
    }

    /// Returns a CSAT amendment for the contact created at index `call`.
    fn csat_amendment(index: u64, call: u64) -> Arc<LoggedRecord> {
        let (contact, what) = (contact(call).contact, Amended::Csat(90));
        logged(index, Record::Amendment(Box::new(Amendment { contact, what })))
    }

    fn audit_record(index: u64) -> Arc<LoggedRecord> {
        let olena = PrincipalId::new("olena").unwrap();
        let audit = AuditRecord::new(LogTime(index), olena, ClusterCommand::Tick.into());
        logged(index, Record::Audit(Box::new(audit)))
    }

    #[test]
    fn search_reflects_additions_and_evictions() {
        let recent = RecentRecords::default();
        let places = |found: Vec<Arc<LoggedRecord>>| -> Vec<u64> {
            found.iter().map(|logged| logged.index).collect()
        };
        let of_customer = |name| places(recent.for_customer(name));
        let of_call = |index| places(recent.for_contact(&contact(index).contact));
        assert!(of_customer(OLENA).is_empty());

        recent.extend(&[audit_record(0), call(1, OLENA), call(2, PETRO), csat_amendment(3, 1)], 0);
        assert_eq!((of_customer(OLENA), of_customer(PETRO)), (vec![1], vec![2]));
        assert_eq!((of_call(1), of_call(2)), (vec![1, 3], vec![2]));
        recent.extend(&[call(4, OLENA), csat_amendment(5, 2)], 0);
        assert_eq!((of_customer(OLENA), of_call(2)), (vec![1, 4], vec![2, 5]));

        // The audit entry that precedes them is kept.
        recent.drop_expired(&Expiry { contacts: LogTime(3), ..Expiry::default() });
        assert_eq!((of_customer(OLENA), of_customer(PETRO)), (vec![4], vec![]));
        recent.extend(&[call(6, PETRO)], 0);
        assert_eq!((of_customer(PETRO), of_call(1), of_call(2)), (vec![6], vec![3], vec![5]));

        let later: Vec<_> = (7..).take(RECENT_RECORDS - 1).map(audit_record).collect();
        recent.extend(&later, 6);
        assert_eq!((of_customer(OLENA), of_customer(PETRO)), (vec![], vec![6]));
        assert_eq!(recent.index.lock().unwrap().len(), RECENT_RECORDS, "nothing else is kept");
    }
}
