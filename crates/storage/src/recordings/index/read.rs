//! Queries of the recording index.
//!
//! A query that meets a corrupt table or database returns what it has, and schedules the repair.
//! Callers therefore check [`RecordingStore::is_complete`] after a query.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use acd::ids::ContactId;

use super::state::HourState;
use super::summary::group_parts;
use super::tables::WordFilters;
use super::{DayStatus, PartChange, PartGroup, PartTotals};
use crate::recordings::{HOURS_PER_DAY, PartEntry, PartKey, RecordingStore, contact_hash};

impl RecordingStore {
    /// Returns whether days await indexing. Uses only memory.
    pub fn is_indexing(&self) -> bool {
        let state = self.index.state();
        state.has_day_in(DayStatus::Pending) || state.has_day_in(DayStatus::Indexing)
    }

    /// Returns whether a directory or the index itself is unreadable. Uses only memory.
    pub fn is_unreadable(&self) -> bool {
        !self.index.database.is_open() || self.index.state().has_day_in(DayStatus::Unlisted)
    }

    /// Returns whether the index has every part. Uses only memory.
    pub fn is_complete(&self) -> bool {
        !self.is_indexing() && !self.is_unreadable()
    }

    /// Returns a number that increases whenever indexing finishes. The parts that indexing finds
    /// are not among the [changes](Self::changes_after). Uses only memory.
    pub fn generation(&self) -> u64 {
        self.index.state().generation
    }

    /// Returns the sequence number of the latest change, or 0. Uses only memory.
    pub fn last_sequence(&self) -> u64 {
        self.index.state().last_sequence()
    }

    /// Returns up to `limit` of the changes after `sequence`, or `None` if the first of them is no
    /// longer kept. Uses only memory.
    pub fn changes_after(&self, sequence: u64, limit: usize) -> Option<Vec<PartChange>> {
        let state = self.index.state();
        let forgotten = state.changes.front().map_or(0, |change| change.sequence - 1);
        let skipped = usize::try_from(sequence.checked_sub(forgotten)?).ok()?;
        Some(state.changes.iter().skip(skipped).take(limit).cloned().collect())
    }

    fn map_hours<T>(&self, value: impl Fn(&HourState) -> T) -> BTreeMap<u64, T> {
        let state = self.index.state();
        let hours = state.hours.iter().filter(|(_, state)| state.totals.parts > 0);
        hours.map(|(hour, state)| (*hour, value(state))).collect()
    }

    /// Returns the [hours](crate::recordings::PartName::hour) that have parts, in order. Uses only
    /// memory.
    pub fn hours(&self) -> Vec<u64> {
        self.map_hours(|_| ()).into_keys().collect()
    }

    /// Returns the totals of each hour that has parts. Uses only memory.
    pub fn hour_totals(&self) -> BTreeMap<u64, PartTotals> {
        self.map_hours(|state| state.totals)
    }

    /// Returns a number for each hour that increases with the hour's changes, and is 0 if there
    /// have been none since the store was opened. Uses only memory.
    pub fn hour_revisions(&self) -> BTreeMap<u64, u64> {
        self.map_hours(|state| state.revision)
    }

    /// Returns the totals of all parts. Uses only memory.
    pub fn totals(&self) -> PartTotals {
        self.index.state().hours.values().map(|state| state.totals).sum()
    }

    fn unsaved_entries(&self, hour: u64) -> Option<Vec<Arc<PartEntry>>> {
        let state = self.index.state();
        Some(state.hours.get(&hour)?.unsaved.as_ref()?.values().cloned().collect())
    }

    /// Summarises an hour's parts without reading its table.
    pub fn groups(&self, hour: u64) -> Vec<PartGroup> {
        let saved = || self.index.database.groups(hour);
        match self.unsaved_entries(hour) {
            Some(entries) => group_parts(&entries),
            None => saved().unwrap_or_else(|_| group_parts(&self.entries(hour))),
        }
    }

    /// Returns an hour's parts in the order of their keys.
    pub fn entries(&self, hour: u64) -> Vec<Arc<PartEntry>> {
        loop {
            if let Some(mut entries) = self.unsaved_entries(hour) {
                entries.sort_unstable_by(|one, other| one.key.cmp(&other.key));
                return entries;
            }
            let header = match self.index.state().hours.get(&hour) {
                Some(HourState { unsaved: Some(_), .. }) => continue,
                Some(HourState { saved: Some(header), .. }) => *header,
                _ => return Vec::new(),
            };
            let error = match self.index.tables.read_parts(hour, header.checksum, Arc::new) {
                Ok(entries) if header.lacks_customers => return self.with_customers(entries),
                Ok(entries) => return entries,
                Err(error) => error,
            };
            // Otherwise the table was replaced during the read.
            let mut state = self.index.state();
            if state
                .hours
                .get(&hour)
                .is_some_and(|it| it.unsaved.is_none() && it.saved == Some(header))
            {
                tracing::warn!(%error, hour, "cannot read a table of the recording index; rebuilding it");
                state.discard_hour(hour);
            }
        }
    }

    /// Adds the customers that a table omits, from the parts' metadata.
    fn with_customers(&self, mut entries: Vec<Arc<PartEntry>>) -> Vec<Arc<PartEntry>> {
        for entry in &mut entries {
            let metadata = self.files.salvage_metadata(entry.key.name());
            let customer = metadata.and_then(|metadata| metadata.attribution?.customer);
            Arc::make_mut(entry).attribution.customer = customer;
        }
        entries
    }

    /// Returns the word filters that are saved for an hour. Transcripts may lack theirs.
    pub(in crate::recordings) fn word_filters(&self, hour: u64) -> WordFilters {
        let changed = self.index.state().hours.get(&hour).map(|it| it.changed_words.clone());
        let Some(mut filters) = self.index.tables.read_words(hour) else {
            // Schedules the repair of a lost file.
            if let Some(header) =
                self.index.state().hours.get_mut(&hour).and_then(|it| it.saved.as_mut())
            {
                header.lacks_words = true;
            }
            return WordFilters::new();
        };
        for name in changed.iter().flatten() {
            filters.remove(name);
        }
        filters
    }

    /// Returns the hours that may have a part with one of the sorted erasure `keys`: the lower 64
    /// bits of the hashes of contacts, recording references and customers.
    pub fn hours_with_keys(&self, keys: &[u64]) -> Vec<u64> {
        if keys.is_empty() {
            return Vec::new();
        }
        let mut hours = self.map_hours(|state| state.saved.filter(|_| state.unsaved.is_none()));
        hours.retain(|hour, header| match header {
            // Without its keys, the hour's entries decide.
            Some(header) if !header.lacks_customers => {
                self.index.tables.has_any_key(*hour, header.checksum, keys).unwrap_or(true)
            }
            _ => true,
        });
        hours.into_keys().collect()
    }

    /// Returns a part's entry as the index has it.
    pub(in crate::recordings) fn indexed_entry(&self, key: &PartKey) -> Option<Arc<PartEntry>> {
        let name = key.name();
        if let Some(entries) = &self.index.state().hours.get(&name.hour())?.unsaved {
            return entries.get(&name).cloned();
        }
        self.entries(name.hour()).into_iter().find(|entry| entry.key == *key)
    }

    /// Returns a part. The result is correct even while the index is incomplete.
    pub fn get(&self, key: &PartKey) -> Option<Arc<PartEntry>> {
        let name = key.name();
        let (status, hour) = {
            let state = self.index.state();
            let hour = state.hours.get(&name.hour());
            (state.status(name.day()), hour.map(|it| (it.totals.damaged > 0, it.unsaved.is_some())))
        };
        let (has_damage, is_in_memory) = hour.unwrap_or_default();
        if status != DayStatus::Indexed {
            let mut entry = self.read_entry(name).ok().or_else(|| self.salvage(name))?;
            entry.is_damaged |=
                has_damage && self.indexed_entry(key).is_some_and(|it| it.is_damaged);
            return Some(Arc::new(entry));
        }
        // One metadata file is cheaper to read than a table, but does not show every quarantine.
        if !has_damage
            && !is_in_memory
            && let Ok(entry) = self.read_entry(name)
        {
            return Some(Arc::new(entry));
        }
        self.indexed_entry(key)
    }

    /// Returns those of `keys` that exist, like [`get`](Self::get), reading each table only once.
    pub fn get_all<'a>(
        &self,
        keys: impl Iterator<Item = &'a PartKey>,
    ) -> BTreeMap<PartKey, Arc<PartEntry>> {
        let (mut hours, mut found) = (BTreeMap::<u64, BTreeSet<&PartKey>>::new(), Vec::new());
        for key in keys {
            hours.entry(key.name().hour()).or_default().insert(key);
        }
        for (hour, keys) in hours {
            let is_indexed = self.index.state().status(hour / HOURS_PER_DAY) == DayStatus::Indexed;
            if is_indexed && keys.len() > 1 {
                found.extend(self.entries(hour).into_iter().filter(|it| keys.contains(&it.key)));
            } else {
                found.extend(keys.into_iter().filter_map(|key| self.get(key)));
            }
        }
        found.into_iter().map(|entry: Arc<PartEntry>| (entry.key.clone(), entry)).collect()
    }

    /// Returns a contact's parts in order of time.
    pub fn parts_of(&self, contact: &ContactId) -> Vec<Arc<PartEntry>> {
        let (hash, mut starts) = (contact_hash(contact.as_str()), BTreeSet::new());
        // Memory comes first, because a checkpoint moves parts from there to the database.
        for entries in self.index.state().hours.values().filter_map(|it| it.unsaved.as_ref()) {
            let own = entries.keys().filter(|name| name.contact_hash == hash);
            starts.extend(own.map(|name| name.started_ms));
        }
        // After a failure, the store is incomplete.
        starts.extend(self.index.database.starts_of(hash).unwrap_or_default());
        let keys =
            starts.into_iter().map(|at| PartKey { started_ms: at, contact: contact.clone() });
        keys.filter_map(|key| self.get(&key)).collect()
    }
}
