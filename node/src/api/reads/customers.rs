//! Looks up closed contacts by customer, on disk and in memory.
//!
//! One list can look up the customers of 10,000 contacts, and twice as many records are held in
//! memory, so those are first indexed by customer.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use acd::record::Record;
use acd::time::LogTime;

use crate::storage::StorageError;
use crate::storage::records::{By, LoggedRecord, RecordQuery, RecordStore};

/// Number of a customer's contacts read per page. Most customers have only a few.
const CONTACTS_PER_PAGE: usize = 10;

pub(super) struct CustomerLookup<'a> {
    records: &'a RecordStore,
    /// Recent contacts, keyed by each name of their customer.
    recent: BTreeMap<String, Vec<&'a LoggedRecord>>,
}

impl<'a> CustomerLookup<'a> {
    /// Indexes `recent`, the latest records, which must be fetched before the disk is read.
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

    /// Returns whether `is_true` holds for any contact of this customer recorded during `time`.
    ///
    /// Records up to the cursor `after` may be skipped, and some contacts may be visited twice.
    ///
    /// # Errors
    ///
    /// Returns any error from [`RecordStore::find`] or `is_true`.
    pub fn any(
        &self,
        name: &str,
        time: Range<LogTime>,
        after: Option<String>,
        mut is_true: impl FnMut(&LoggedRecord) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let (by, limit) = (By::Customer(name.to_owned()), CONTACTS_PER_PAGE);
        let mut query = RecordQuery { by, from: time.start, to: time.end, limit, after };
        loop {
            let page = self.records.find(&query)?;
            for logged in &page.records {
                if is_true(logged)? {
                    return Ok(true);
                }
            }
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        for logged in self.recent.get(name).into_iter().flatten() {
            if time.contains(&logged.timestamp) && is_true(logged)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
