//! Indexes the pending days from their files, newest first and in small steps.
//!
//! The store stays writable meanwhile. A part that changes during its day's scan keeps the entry
//! that the change gave it.

use std::fs::ReadDir;
use std::ops::Range;
use std::sync::Arc;
use std::{io, mem};

use super::files::PartFiles;
use super::index::{DayStatus, HourEntries};
use super::name::hours_of;
use super::{HOURS_PER_DAY, PartEntry, PartName, RecordingStore, lock};

const FILES_LISTED_PER_STEP: usize = 2_048;
const PARTS_READ_PER_STEP: usize = 256;

/// The progress of indexing one day.
pub(super) struct DayScan {
    day: u64,
    is_listed: bool,
    listing: Option<ReadDir>,
    /// The hours that have yet to be indexed.
    hours: Range<u64>,
    /// The parts that have yet to be read; sorted once the directory has been listed.
    unread: Vec<PartName>,
    /// The parts of the last of `hours` that have been read.
    entries: HourEntries,
    orphans: Vec<PartName>,
}

impl RecordingStore {
    /// Does a bounded amount of indexing. Returns `false` if there was nothing to do.
    pub fn index_step(&self) -> bool {
        let mut held = lock(&self.day_scan);
        // A day starts over if another program has changed it.
        let current = held.take().filter(|scan| self.is_current(scan));
        let Some(mut scan) = current.or_else(|| self.start_scan()) else {
            return self.complete_redacted_hour();
        };
        match self.advance(&mut scan) {
            Ok(()) if scan.hours.is_empty() => self.finish_scan(&scan, DayStatus::Indexed),
            Ok(()) => *held = Some(scan),
            Err(error) => {
                tracing::error!(%error, day = scan.day, "cannot list a day's recordings; will retry");
                self.finish_scan(&scan, DayStatus::Unlisted);
            }
        }
        true
    }

    fn is_current(&self, scan: &DayScan) -> bool {
        self.index.state().status(scan.day) == DayStatus::Indexing
    }

    fn start_scan(&self) -> Option<DayScan> {
        let is_pending = |status| status == DayStatus::Pending;
        let day = *self.index.state().days.iter().rfind(|(_, it)| is_pending(it.status))?.0;
        let _writing = lock(&self.writing);
        self.unseal(day);
        // If the directory is unreadable, so is its listing.
        let stamp = self.files.day_stamp(day).ok().flatten();
        let mut state = self.index.state();
        state.changed_while_indexing.clear();
        let day_state = state.day(day);
        (day_state.status, day_state.stamp) = (DayStatus::Indexing, stamp);
        let (unread, entries, orphans) = Default::default();
        let hours = hours_of(day);
        Some(DayScan { day, is_listed: false, listing: None, hours, unread, entries, orphans })
    }

    fn advance(&self, scan: &mut DayScan) -> io::Result<()> {
        if !scan.is_listed {
            self.list_files(scan)?;
        }
        let mut budget = PARTS_READ_PER_STEP;
        while scan.is_listed && budget > 0 && !scan.hours.is_empty() {
            let hour = scan.hours.end - 1;
            if let Some(name) = scan.unread.pop_if(|name| name.hour() == hour) {
                match self.read_for_index(name) {
                    Some(entry) => scan.entries.extend([(name, Arc::new(entry))]),
                    None => scan.orphans.push(name),
                }
                budget -= 1;
            } else {
                scan.hours.end = hour;
                self.finish_hour(hour, mem::take(&mut scan.entries), mem::take(&mut scan.orphans));
            }
        }
        Ok(())
    }

    /// Lists the next files of the day's directory.
    fn list_files(&self, scan: &mut DayScan) -> io::Result<()> {
        if scan.listing.is_none() {
            scan.listing = self.files.list_day(scan.day)?;
        }
        let mut listed = 0;
        for file in scan.listing.iter_mut().flatten().take(FILES_LISTED_PER_STEP) {
            scan.unread.extend(PartFiles::part_of(scan.day, &file?.path()));
            listed += 1;
        }
        if listed < FILES_LISTED_PER_STEP {
            (scan.is_listed, scan.listing) = (true, None);
            scan.unread.sort_unstable();
            self.add_listed_parts(scan.day, &scan.unread);
        }
        Ok(())
    }

    /// Returns `None` for an orphan.
    fn read_for_index(&self, name: PartName) -> Option<PartEntry> {
        self.read_entry(name).map(Some).unwrap_or_else(|error| {
            tracing::error!(%error, %name, "quarantined a recording with unreadable metadata");
            self.salvage(name)
        })
    }

    /// Replaces an hour of the index with the parts that were read.
    fn finish_hour(&self, hour: u64, mut entries: HourEntries, mut orphans: Vec<PartName>) {
        let count = entries.values().filter(|entry| entry.is_damaged).count();
        if count > 0 {
            tracing::error!(count, hour, "quarantined damaged recordings; see `recording check`");
        }
        let _writing = lock(&self.writing);
        let mut changed = self.index.state().changed_while_indexing.clone();
        changed.retain(|name| name.hour() == hour);
        if !changed.is_empty() {
            entries.retain(|name, _| !changed.contains(name));
            orphans.retain(|name| !changed.contains(name));
            let current = self.entries(hour).into_iter().map(|entry| (entry.key.name(), entry));
            entries.extend(current.filter(|(name, _)| changed.contains(name)));
        }
        let mut state = self.index.state();
        if state.status(hour / HOURS_PER_DAY) != DayStatus::Indexing {
            return;
        }
        state.orphans.retain(|name| name.hour() != hour);
        state.orphans.extend(orphans);
        state.replace_hour(hour, entries);
        drop(state);
        // The next checkpoint retries, and reports the error.
        let _ = self.save_hour(hour);
    }

    fn finish_scan(&self, scan: &DayScan, status: DayStatus) {
        let _writing = lock(&self.writing);
        let mut state = self.index.state();
        if state.status(scan.day) == DayStatus::Indexing {
            state.day(scan.day).status = status;
            state.changed_while_indexing.clear();
            state.generation += u64::from(!state.has_day_in(DayStatus::Pending));
        }
        drop(state);
        // The next checkpoint retries, and reports the error.
        let _ = self.seal(scan.day);
    }
}
