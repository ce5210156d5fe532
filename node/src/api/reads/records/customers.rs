//! Looks up closed contacts by customer, on disk and in memory.
//!
//! One list can look up the customers of 10,000 contacts, and twice as many records are held in
//! memory, so those are first indexed by customer.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use acd::record::Record;
use acd::time::LogTime;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordQuery, RecordStore, SearchKey};

/// Number of a customer's contacts read per page. Most customers have only a few.
const CONTACTS_PER_PAGE: usize = 10;

pub(crate) struct CustomerLookup<'a> {
    records: &'a RecordStore,
    /// Recent contact records, keyed by each of their customer's ids.
    recent: BTreeMap<String, Vec<&'a LoggedRecord>>,
}

impl<'a> CustomerLookup<'a> {
    /// Creates a customer lookup and indexes `recent`, the latest records, which must be fetched
    /// before the disk is read.
    pub fn new(records: &'a RecordStore, recent: &'a [Arc<LoggedRecord>]) -> Self {
        let mut by_name: BTreeMap<String, Vec<&LoggedRecord>> = BTreeMap::new();
        for logged in recent {
            if let Record::Contact(contact) = &logged.record {
                for name in contact.customers() {
                    by_name.entry(name).or_default().push(logged);
                }
            }
        }
        Self { records, recent: by_name }
    }

    /// Returns whether `predicate` holds for any contact of `customer_id` recorded during `time`.
    ///
    /// Some contacts may be visited twice.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`] or `predicate`.
    pub fn any(
        &self,
        customer_id: &str,
        time: Range<LogTime>,
        mut predicate: impl FnMut(&LoggedRecord) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let (by, limit) = (SearchKey::Customer(customer_id.to_owned()), CONTACTS_PER_PAGE);
        let mut query = RecordQuery { by, from: time.start, to: time.end, limit, after: None };
        loop {
            let page = self.records.find(&query)?;
            for logged in &page.records {
                if predicate(logged)? {
                    return Ok(true);
                }
            }
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        for logged in self.recent.get(customer_id).into_iter().flatten() {
            if time.contains(&logged.timestamp) && predicate(logged)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
