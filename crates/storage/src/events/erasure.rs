//! Erases customers from the event store, including every event of their contacts.
//!
//! Only the event that closes a contact names its customer. The contact's other events come before
//! and after it, possibly in other files. The store therefore first finds the contacts, then
//! deletes their other events, and deletes the naming events last, so that after a crash at any
//! point the next scan finds the contacts again.
//!
//! The state lists the customer's contacts that were still open. For other contacts without a
//! closing event here, the caller decides whether they are known.
//!
//! A file is skipped if its [summary](super::summary) rules out the customers and their contacts.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::event::{ContactEvent, Event};
use acd::ids::ContactId;

use super::block::encode_blocks;
use super::file::{EventFile, SyncPolicy};
use super::summary::{FileSummary, hash_contact};
use super::unclosed::UnclosedScan;
use super::{EntryEvents, EventStore};
use crate::erasure_progress::ErasureProgress;
use crate::error::StorageError;
use crate::records::ErasedCustomers;

pub(super) type EventErasure = ErasureProgress<EventErasureScan>;

/// A scan of all event files that deletes the events of erased customers.
pub(super) struct EventErasureScan {
    erased: ErasedCustomers,
    /// The log index of the latest customer erasure that this scan covers.
    up_to: u64,
    phase: EventErasurePhase,
    /// The scan position, as a log index. The next file to scan starts at or after it, or before it
    /// during the `Find` phase, which runs backwards.
    next: u64,
    unclosed: UnclosedScan,
    /// The lower halves of the hashes of the customers erased since the last complete scan.
    customers: BTreeSet<u64>,
    /// The hash of each contact that the state lists, with the log index of its erasure.
    listed: BTreeMap<u64, u64>,
    /// The contacts of erased customers, each with the log index before which its events are
    /// deleted. Later events of a contact that was still open identify no customer and are kept.
    contacts: BTreeMap<ContactId, u64>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum EventErasurePhase {
    Find,
    Others,
    Named,
}

impl EventErasureScan {
    fn new(erased: &ErasedCustomers, done_up_to: u64) -> Self {
        let (erasures, up_to) = (erased.erasures(), erased.latest_index());
        let pending = erasures.iter().filter(|erasure| erasure.index > done_up_to);
        // Oldest first, so a contact's latest erasure wins.
        let listed = erasures.with_lists().flat_map(|erasure| {
            erasure.contacts.iter().map(move |contact| (hash_contact(contact), erasure.index))
        });
        Self {
            erased: erased.clone(),
            up_to,
            phase: EventErasurePhase::Find,
            next: up_to,
            unclosed: UnclosedScan::default(),
            customers: pending.map(|erasure| erasure.customer as u64).collect(),
            listed: listed.collect(),
            contacts: BTreeMap::new(),
        }
    }

    /// Returns whether the `Find` phase may find contacts in a file.
    fn may_find_contacts(&self, file: &EventFile, summary: &FileSummary) -> bool {
        summary.key != self.erased.erasures().key()
            || summary.has_any_customer(&self.customers)
            || summary.has_any_contact(|contact| self.listed.get(contact) > Some(&file.from))
    }

    /// Returns whether a file may have events of the contacts that were found.
    fn may_delete_from(&self, file: &EventFile) -> bool {
        let summary = file.summary.get();
        summary.is_none_or(|summary| self.contacts.keys().any(|it| summary.has_contact(it)))
    }

    fn find_contacts(&mut self, entries: &[Arc<EntryEvents>]) {
        for entry in entries {
            for event in &entry.events {
                let Event::Contact { contact, .. } = event else { continue };
                let is_named = names_erased_customer(&self.erased, entry.index, event);
                let before =
                    if is_named { Some(self.up_to) } else { self.erased.contact_cutoff(contact) };
                if let Some(before) = before {
                    let delete_before = self.contacts.entry(contact.clone()).or_default();
                    *delete_before = before.max(*delete_before);
                }
            }
        }
    }

    /// Returns whether the scan's current phase deletes `event`, which belongs to log entry
    /// `index`.
    fn should_delete(&self, index: u64, event: &Event) -> bool {
        let Event::Contact { contact, .. } = event else { return false };
        self.contacts.get(contact).is_some_and(|before| index < *before)
            && names_erased_customer(&self.erased, index, event)
                == (self.phase == EventErasurePhase::Named)
    }
}

/// Returns whether an event names an erased customer.
pub fn names_erased_customer(erased: &ErasedCustomers, index: u64, event: &Event) -> bool {
    match event {
        Event::Contact { what: ContactEvent::Closed(record), .. } => {
            erased.must_erase(index, record)
        }
        _ => false,
    }
}

impl EventStore {
    /// Runs the next step of erasing customers' events, without looking for orphaned contacts.
    /// Returns whether more work remains.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`. The caller should retry later.
    pub fn erase_step(&self, erased: &ErasedCustomers) -> Result<bool, StorageError> {
        self.erase_with_orphans(erased, |_| Ok(true))
    }

    /// Restarts the scan for erased customers from scratch.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`. The caller should retry later.
    pub fn restart_erasure_scan(&self) -> Result<(), StorageError> {
        self.write_lock().reset(&*self.disk)
    }

    /// Runs the next step of erasing customers' events. Also deletes the events of contacts that
    /// have no closing event here and, according to `is_known`, are neither live nor recorded.
    /// Returns whether more work remains.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`] or an error from `is_known`. The caller should retry later.
    pub fn erase_with_orphans(
        &self,
        erased: &ErasedCustomers,
        is_known: impl Fn(&ContactId) -> Result<bool, StorageError>,
    ) -> Result<bool, StorageError> {
        let mut forgetting = self.write_lock();
        let newest = erased.latest_index();
        if newest <= forgetting.done_up_to || !self.is_enabled() {
            return Ok(false);
        }
        if forgetting.scan.is_none() {
            // This entry is already applied, so all events up to it can be flushed to files first.
            self.write_locked(newest)?;
            forgetting.scan = Some(EventErasureScan::new(erased, forgetting.done_up_to));
        }
        let Some(walk) = &mut forgetting.scan else { return Ok(false) };
        let up_to = walk.up_to;
        if walk.phase == EventErasurePhase::Find {
            let file = self.files().range(..walk.next).next_back().map(|(_, file)| file.clone());
            if let Some(file) = file {
                if file.summary.get().is_none_or(|summary| walk.may_find_contacts(&file, summary)) {
                    let entries = self.read_file(&file)?;
                    walk.find_contacts(&entries);
                    let key = walk.erased.erasures().key();
                    file.summary.get_or_init(|| FileSummary::new(&entries, key));
                }
                if let Some(summary) = file.summary.get() {
                    walk.unclosed.extend(summary);
                }
                walk.next = file.from;
                return Ok(true);
            }
            for contact in walk.unclosed.found() {
                if !is_known(contact)? {
                    walk.contacts.insert(contact.clone(), up_to);
                }
            }
            (walk.phase, walk.next) = (EventErasurePhase::Others, 0);
            if walk.contacts.is_empty() {
                forgetting.finish(&*self.disk, up_to)?;
            }
            return Ok(true);
        }
        let file = self.files().range(walk.next..up_to).next().map(|(_, file)| file.clone());
        if let Some(file) = file {
            if walk.may_delete_from(&file) {
                self.rewrite_without_erased(&file, walk)?;
            }
            walk.next = file.from + 1;
        } else if walk.phase == EventErasurePhase::Others {
            (walk.phase, walk.next) = (EventErasurePhase::Named, 0);
        } else {
            forgetting.finish(&*self.disk, up_to)?;
        }
        Ok(true)
    }

    /// Reads all entries of a file. A corrupt file is deleted, because its contents cannot be
    /// checked.
    fn read_file(&self, file: &EventFile) -> Result<Vec<Arc<EntryEvents>>, StorageError> {
        let mut all = Vec::new();
        for at in 0..file.blocks.len() {
            let entries = match file.block(&*self.disk, at) {
                Ok(block) => block.entries(),
                // The error may be transient, such as too many open files.
                Err(error @ StorageError::Io { .. }) => return Err(error),
                Err(error) => Err(error.to_string()),
            };
            match entries {
                Ok(entries) => all.extend(entries),
                Err(why) => {
                    tracing::error!(why, file = file.name(), "deleting event file");
                    self.remove(file);
                    self.gap_opened.notify_one();
                    return Ok(Vec::new());
                }
            }
        }
        Ok(all)
    }

    /// Rewrites a file without the events that the scan's current phase deletes.
    fn rewrite_without_erased(
        &self,
        file: &EventFile,
        scan: &EventErasureScan,
    ) -> Result<(), StorageError> {
        let all = self.read_file(file)?;
        let is_gone = |entry: &EntryEvents, event: &Event| scan.should_delete(entry.index, event);
        if !all.iter().any(|entry| entry.events.iter().any(|event| is_gone(entry, event))) {
            return Ok(());
        }
        let without = |entry: &Arc<EntryEvents>| {
            let EntryEvents { index, timestamp, events } = &**entry;
            let left = events.iter().filter(|event| !is_gone(entry, event)).cloned();
            EntryEvents::of(*index, *timestamp, left.collect())
        };
        let left: Vec<_> = all.iter().filter_map(without).collect();
        let entries = left.iter().map(|entry| &**entry);
        let blocks = encode_blocks(file.from..=file.to, entries);
        let written = EventFile::write(&*self.disk, &blocks, SyncPolicy::Now)?;
        self.files().insert(written.from, Arc::new(written));
        Ok(())
    }
}
