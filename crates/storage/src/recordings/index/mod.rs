//! The index of recording parts, and how changes reach it.
//!
//! ```text
//! index
//! ├ db/       contact look-up, hourly summaries and directory stamps, in `sled`    database
//! └ tables/   each hour's entries, erasure keys and word filters                   tables
//! ```
//!
//! A change loads its hour into memory, and a checkpoint saves the hour again. If the index cannot
//! be written, its hours stay in memory, so that a holder with a full volume can still delete parts.
//!
//! A day is *sealed* while the database has the stamp of its directory. The store unseals a day
//! before it changes the day's files, and seals it at the next checkpoint. A day that is not sealed
//! at start-up, or whose stamp differs, is indexed again. This covers crashes, power cuts, earlier
//! releases and restores from an archive.

mod database;
mod read;
mod state;
mod summary;
mod tables;

use std::collections::BTreeSet;
use std::io;
use std::path::Path;
use std::sync::atomic::Ordering;
use std::sync::{Arc, Mutex, MutexGuard};

use self::database::{BUCKETS, HourHeader, HourUpdate, IndexDatabase, bucket_of};
pub use self::state::PartChange;
use self::state::{DayState, HourState, IndexState};
pub(super) use self::state::{DayStatus, HourEntries};
use self::summary::group_parts;
pub use self::summary::{PartGroup, PartTotals};
use self::tables::{HourTables, WordFilters};
use super::name::hours_of;
use super::word_filter::WordFilter;
use super::{HOURS_PER_DAY, PartEntry, PartName, RecordingStore, lock};

pub(super) const INDEX_DIR: &str = "index";
/// The number of hours with unsaved changes beyond which the least recently changed is saved.
const UNSAVED_HOURS_MAX: usize = 6;

pub(super) struct PartIndex {
    database: IndexDatabase,
    tables: HourTables,
    /// Never locked during I/O.
    state: Mutex<IndexState>,
}

impl PartIndex {
    /// Opens the index of the store in `root`. Days that are not sealed are pending.
    pub fn open(root: &Path) -> io::Result<Self> {
        let dir = root.join(INDEX_DIR);
        let database = IndexDatabase::open(dir.join("db"))?;
        let tables = HourTables { dir: dir.join("tables") };
        // The database logs its failure, and the next recheck replaces it.
        let saved = database.headers().and_then(|headers| Ok((headers, database.stamps()?)));
        let ((headers, stamps), mut state) = (saved.unwrap_or_default(), IndexState::default());
        // Tables that the database does not list may contain erased parts.
        let unlisted = tables.days().unwrap_or_else(|error| {
            tracing::error!(%error, "cannot list the tables of the recording index");
            Vec::new()
        });
        for day in headers.keys().map(|hour| hour / HOURS_PER_DAY).chain(unlisted) {
            state.day(day).status = DayStatus::Pending;
        }
        for (day, stamp) in stamps {
            let (status, stamp) = (DayStatus::Indexed, Some(stamp));
            *state.day(day) = DayState { status, stamp, is_sealed: true };
        }
        for (hour, header) in headers {
            let (totals, saved) = (header.totals, Some(header));
            state.hours.insert(hour, HourState { totals, saved, ..HourState::default() });
        }
        Ok(Self { database, tables, state: Mutex::new(state) })
    }

    pub fn state(&self) -> MutexGuard<'_, IndexState> {
        lock(&self.state)
    }
}

/// Except where they take it themselves, these methods require the write lock.
impl RecordingStore {
    /// Schedules a day for indexing if another program has changed its directory.
    pub(super) fn detect_external_change(&self, day: u64) {
        let actual = self.files.day_stamp(day).ok();
        let mut state = self.index.state();
        let DayState { status, stamp, .. } = state.day(day);
        if *status != DayStatus::Unlisted && actual != Some(*stamp) {
            *status = DayStatus::Pending;
        }
    }

    /// Schedules the days that are new, changed or readable again for indexing. Takes the lock.
    pub(super) fn detect_changed_days(&self) -> io::Result<()> {
        let mut days = BTreeSet::from_iter(self.files.days()?);
        days.extend(self.index.state().days.keys());
        for day in days {
            let _writing = lock(&self.writing);
            let is_unlisted = self.index.state().status(day) == DayStatus::Unlisted;
            if is_unlisted && self.files.list_day(day).is_ok() {
                self.index.state().day(day).status = DayStatus::Pending;
            }
            self.detect_external_change(day);
        }
        Ok(())
    }

    /// Starts over with an empty database, if the database has failed. Takes the lock.
    pub(super) fn replace_failed_index(&self) {
        let _writing = lock(&self.writing);
        if self.index.database.is_open() {
            return;
        }
        let mut state = self.index.state();
        let saved = state.hours.iter().filter(|(_, state)| state.saved.is_some());
        for hour in saved.map(|(hour, _)| *hour).collect::<Vec<_>>() {
            state.hours.remove(&hour);
            state.day(hour / HOURS_PER_DAY).status = DayStatus::Pending;
        }
        state.days.values_mut().for_each(|day| day.is_sealed = false);
        drop(state);
        self.index.database.recreate();
    }

    pub(super) fn unseal(&self, day: u64) {
        let was_sealed = std::mem::take(&mut self.index.state().day(day).is_sealed);
        if was_sealed {
            // The database logs a failure. The changed stamp then reveals the day at the next start.
            let _ = self.index.database.put_stamp(day, None);
        }
    }

    /// Runs `change`, which may add, replace or delete files of `day`.
    pub(super) fn change_files(
        &self,
        day: u64,
        change: impl FnOnce() -> io::Result<()>,
    ) -> io::Result<()> {
        self.detect_external_change(day);
        self.unseal(day);
        let result = change();
        // A failed change may have been partial. An unreadable stamp never matches.
        let stamp = self.files.day_stamp(day).ok().flatten();
        self.index.state().day(day).stamp = stamp;
        result
    }

    /// Lets contact look-ups find the listed parts of a day that is being indexed. Needs no lock.
    pub(super) fn add_listed_parts(&self, day: u64, names: &[PartName]) {
        // The database logs a failure, after which the hours stay in memory.
        let _ = self.index.database.add_parts(day, names);
    }

    /// Adds, replaces or removes a part's entry.
    pub(super) fn set_entry(&self, name: PartName, entry: Option<PartEntry>) {
        self.load_hour(name.hour());
        self.index.state().set(name, entry);
    }

    /// Keeps an hour in memory until it is saved.
    fn load_hour(&self, hour: u64) {
        if self.index.state().hours.get(&hour).is_some_and(|state| state.unsaved.is_some()) {
            return;
        }
        let unsaved = self.index.state().unsaved_hours();
        if unsaved.len() >= UNSAVED_HOURS_MAX {
            // The next checkpoint retries, and reports the error.
            let _ = self.save_hour(unsaved[0]);
        }
        let entries = self.entries(hour).into_iter().map(|it| (it.key.name(), it)).collect();
        self.index.state().hours.entry(hour).or_default().unsaved.get_or_insert(entries);
    }

    /// Saves all changes to the index, which removes deleted parts from its files. Takes the lock.
    pub fn checkpoint(&self) -> io::Result<()> {
        let (hours, mut result) = (self.index.state().unsaved_hours(), Ok(()));
        for hour in hours {
            result = result.and(self.checkpoint_hour(hour));
        }
        let days = self.index.state().days.clone();
        for (day, _) in days.into_iter().filter(|(_, state)| !state.is_sealed) {
            let _writing = lock(&self.writing);
            result = result.and(self.seal(day));
        }
        result
    }

    /// Saves an hour's changes, which frees its memory. Takes the lock.
    pub fn checkpoint_hour(&self, hour: u64) -> io::Result<()> {
        let _writing = lock(&self.writing);
        self.save_hour(hour)
    }

    /// Seals a day, if the saved index describes all of its files.
    pub(super) fn seal(&self, day: u64) -> io::Result<()> {
        self.detect_external_change(day);
        let state = self.index.state();
        let is_saved = state.status(day) == DayStatus::Indexed
            && state.hours.range(hours_of(day)).all(|(_, hour)| hour.unsaved.is_none())
            && !state.orphans.iter().any(|name| name.day() == day);
        drop(state);
        if !is_saved {
            return Ok(());
        }
        let stamp = self.files.seal_day(day)?;
        if stamp.is_none() {
            self.index.state().days.remove(&day);
            return Ok(());
        }
        self.index.state().day(day).stamp = stamp;
        self.index.database.put_stamp(day, stamp)?;
        self.index.state().day(day).is_sealed = true;
        Ok(())
    }

    /// Saves an hour if it has unsaved changes.
    pub(super) fn save_hour(&self, hour: u64) -> io::Result<()> {
        let (entries, previous, changed_words) = {
            let state = self.index.state();
            let Some(HourState { unsaved: Some(entries), saved, changed_words, .. }) =
                state.hours.get(&hour)
            else {
                return Ok(());
            };
            (entries.values().cloned().collect::<Vec<_>>(), *saved, changed_words.clone())
        };
        let header = match self.write_hour(hour, entries, previous, &changed_words) {
            Ok(header) => header,
            // The outdated tables may contain erased parts.
            Err(error) => return self.index.tables.remove(hour).and(Err(error)),
        };
        let mut state = self.index.state();
        state.day(hour / HOURS_PER_DAY).is_sealed = false;
        if header.is_none() {
            state.hours.remove(&hour);
        } else if let Some(state) = state.hours.get_mut(&hour) {
            (state.saved, state.unsaved, state.changed_words) = (header, None, BTreeSet::new());
        }
        Ok(())
    }

    /// Writes an hour's tables, and then its entries in the database.
    fn write_hour(
        &self,
        hour: u64,
        mut entries: Vec<Arc<PartEntry>>,
        previous: Option<HourHeader>,
        changed_words: &BTreeSet<PartName>,
    ) -> io::Result<Option<HourHeader>> {
        let PartIndex { database, tables, .. } = &self.index;
        if !database.is_open() {
            return Err(io::Error::other("the index is not open"));
        }
        if entries.is_empty() && previous.is_none() {
            return tables.remove(hour).map(|()| None);
        }
        let names: Vec<_> = entries.iter().map(|entry| entry.key.name()).collect();
        let changed_buckets = self.changed_buckets(hour, previous, &names);
        let groups = group_parts(&entries);
        let totals = entries.iter().map(|entry| PartTotals::of(entry)).sum();
        let mut header = HourHeader { totals, ..HourHeader::default() };
        let mut filters = WordFilters::new();
        if self.allows_personal_data.load(Ordering::Relaxed) {
            filters = self.collect_word_filters(hour, &entries, changed_words);
        } else {
            header.lacks_words = entries.iter().any(|entry| entry.has_transcript);
            for entry in entries.iter_mut().filter(|entry| entry.attribution.customer.is_some()) {
                Arc::make_mut(entry).attribution.customer = None;
                header.lacks_customers = true;
            }
        }
        let header = if entries.is_empty() {
            tables.remove(hour)?;
            None
        } else {
            entries.sort_unstable_by(|one, other| one.key.cmp(&other.key));
            let checksum = tables.write(&self.files, hour, &entries, &filters)?;
            Some(HourHeader { checksum, ..header })
        };
        database.put_hour(HourUpdate { hour, header, groups, names, changed_buckets })?;
        Ok(header)
    }

    /// Returns the buckets in which an hour's `names` may differ from the saved ones.
    fn changed_buckets(
        &self,
        hour: u64,
        previous: Option<HourHeader>,
        names: &[PartName],
    ) -> BTreeSet<u16> {
        let name_of = |entry: PartEntry| entry.key.name();
        let saved = previous.map(|it| self.index.tables.read_parts(hour, it.checksum, name_of));
        let Ok(saved) = saved.transpose() else { return (0..BUCKETS).collect() };
        let mut all = [saved.unwrap_or_default().as_slice(), names].concat();
        all.sort_unstable();
        let changed = all.chunk_by(|one, other| one == other).filter(|copies| copies.len() == 1);
        changed.map(|copies| bucket_of(copies[0].contact_hash)).collect()
    }

    /// Returns the word filters of `entries`, from the saved table or else from their metadata.
    fn collect_word_filters(
        &self,
        hour: u64,
        entries: &[Arc<PartEntry>],
        changed: &BTreeSet<PartName>,
    ) -> WordFilters {
        let mut saved = self.index.tables.read_words(hour).unwrap_or_default();
        let names = entries.iter().filter(|entry| entry.has_transcript).map(|it| it.key.name());
        let filters = names.filter_map(|name| {
            // Without a filter, a search reads the metadata and reports its damage.
            let read = || Some(WordFilter(self.files.read_metadata(name).ok()?.word_filter));
            Some((name, saved.remove(&name).filter(|_| !changed.contains(&name)).or_else(read)?))
        });
        filters.collect()
    }

    /// Adds the personal data to the newest hour that was saved without it, once that is allowed.
    /// Returns whether there was such an hour. Takes the lock.
    pub(super) fn complete_redacted_hour(&self) -> bool {
        if !self.allows_personal_data.load(Ordering::Relaxed) {
            return false;
        }
        let _writing = lock(&self.writing);
        let is_redacted = |state: &HourState| {
            state.unsaved.is_none()
                && state.saved.is_some_and(|header| header.lacks_words || header.lacks_customers)
        };
        let hour = self.index.state().hours.iter().rfind(|(_, it)| is_redacted(it)).map(|it| *it.0);
        let Some(hour) = hour.filter(|_| self.index.database.is_open()) else { return false };
        self.load_hour(hour);
        // The next checkpoint retries, and reports the error.
        self.save_hour(hour).and_then(|()| self.seal(hour / HOURS_PER_DAY)).is_ok()
    }
}
