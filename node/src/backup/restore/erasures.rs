//! Removes the customers who were erased after a backup from its state and records.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::Centre;
use acd::erasure::Erasures;
use acd::time::LogTime;
use backup::SavedList;
use proto::erased::{ErasedList, hashed};
use storage::records::{ErasedCustomers, RecordStore, SortedIndex, UnrecordedContacts};

use super::BackupError;
use crate::environment::RealDisk;

/// Applies the erasures in `lists` to everything before log index `before`. Returns those that the
/// new epoch's first entry must repeat.
pub(super) fn reapply(
    disk: &RealDisk,
    centre: &mut Centre,
    lists: &[SavedList],
    before: u64,
    now: LogTime,
) -> Result<ErasedList, BackupError> {
    // Without a list, the records stay as they are: the node completes the backup's own erasures.
    let listed = lists.iter().find_map(|list| list.erased.key);
    let key = listed.map(|listed| centre.erasures().key().unwrap_or(listed));
    let mut merged = ErasedList { key, ..ErasedList::default() };
    for list in lists {
        let times = list.safeguards.iter().flat_map(|it| &it.erasure_times);
        let times: BTreeMap<_, _> = times.map(|it| (&it.customer[..], LogTime(it.at_ms))).collect();
        let time_of = |customer: u128| times.get(&customer.to_be_bytes()[..]).copied();
        let mut erased = list.erased.clone();
        // A customer erased before the backup may have returned, and keeps those contacts.
        let is_same_epoch = erased.epoch == Some(centre.epoch());
        erased.customers.retain(|customer, index| match is_same_epoch {
            true => index.is_none() || centre.erasures().of(*customer) < *index,
            false => {
                time_of(*customer).is_none_or(|at| centre.erasure_time_of(*customer) < Some(at))
            }
        });
        end_erased_contacts(centre, &erased);
        merged.recordings.append(&mut erased.recordings);
        if erased.key != key {
            // Two epochs chose their keys independently, and the state can hold only one.
            purge_erased_records(disk, centre, &erased, before)?;
            continue;
        }
        for customer in erased.customers.keys() {
            centre.advance_erasure_time(*customer, time_of(*customer).unwrap_or(now));
        }
        merged.customers.append(&mut erased.customers);
    }
    purge_erased_records(disk, centre, &merged, before)?;
    Ok(merged)
}

/// Ends the live contacts of erased customers, since a callback, for example, holds the customer's
/// number.
fn end_erased_contacts(centre: &mut Centre, erased: &ErasedList) {
    let Some(key) = erased.key else { return };
    centre.discard_replies_to(|name| erased.customers.contains_key(&hashed(key, name)));
    centre.leave_out(|contact| {
        let names = contact.customers_as_written();
        names.iter().any(|name| erased.customers.contains_key(&hashed(key, name)))
    });
    centre.discard_threads_of(|name| erased.customers.contains_key(&hashed(key, name)));
}

/// Removes the records of customers erased since the backup, before any node can replicate them.
fn purge_erased_records(
    disk: &RealDisk,
    centre: &Centre,
    erased: &ErasedList,
    before: u64,
) -> Result<(), BackupError> {
    let Some(key) = erased.key else { return Ok(()) };
    let store =
        RecordStore::open(Arc::new(disk.clone()), Box::new(SortedIndex::open(disk.clone())?))?;
    // The backup's records may still include customers that its own state lists as erased.
    let existing = Erasures::clone(centre.erasures());
    let erased_customers = ErasedCustomers::with_erasures(existing.with(
        key,
        erased.customers.keys().copied(),
        before,
    ));
    // Live contacts of erased customers have been dropped, so no record links their notes and
    // history chunks to a customer.
    let unrecorded = || {
        let live = centre.tables().contacts().map(|contact| contact.id.clone());
        UnrecordedContacts { index: before, contacts: live.collect() }
    };
    // A pass with another key has recorded the same log index as done.
    store.restart_erasure()?;
    while store.erase_step(&erased_customers, unrecorded)? {}
    Ok(())
}
