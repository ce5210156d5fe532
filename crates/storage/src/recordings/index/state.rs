//! The part of the recording index that is in memory: a few numbers for each hour and day, the
//! hours with unsaved changes, and the latest changes.

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::sync::Arc;

use super::database::HourHeader;
use super::summary::PartTotals;
use crate::recordings::{HOURS_PER_DAY, PartEntry, PartKey, PartName};

/// The number of changes that are kept for readers of the change feed.
const CHANGES_KEPT: usize = 8_192;

pub(in crate::recordings) type HourEntries = BTreeMap<PartName, Arc<PartEntry>>;

/// A part that was stored, transcribed, quarantined or repaired.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PartChange {
    /// The number of the change, counted from 1 since the store was opened.
    pub sequence: u64,
    pub key: PartKey,
    pub has_transcript: bool,
    pub is_damaged: bool,
}

#[derive(Default)]
pub(in crate::recordings) struct HourState {
    pub totals: PartTotals,
    /// Increases with every change; 0 if the hour has not changed since the store was opened.
    pub revision: u64,
    pub saved: Option<HourHeader>,
    /// All of the hour's entries, while it has unsaved changes.
    pub unsaved: Option<HourEntries>,
    /// The parts whose saved word filters may be outdated.
    pub changed_words: BTreeSet<PartName>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(in crate::recordings) enum DayStatus {
    /// The index agrees with the day's files.
    #[default]
    Indexed,
    Pending,
    Indexing,
    /// The day's directory could not be listed.
    Unlisted,
}

#[derive(Clone, Copy, Default)]
pub(in crate::recordings) struct DayState {
    pub status: DayStatus,
    /// The directory's stamp after the store's own latest change; `None` without a directory.
    pub stamp: Option<u64>,
    /// Whether the database has a stamp, which vouches for the day at the next start.
    pub is_sealed: bool,
}

#[derive(Default)]
pub(in crate::recordings) struct IndexState {
    pub hours: BTreeMap<u64, HourState>,
    pub days: BTreeMap<u64, DayState>,
    /// The parts that have files, but no entry.
    pub orphans: BTreeSet<PartName>,
    /// The parts of the day that is being indexed which have changed since its listing began.
    pub changed_while_indexing: BTreeSet<PartName>,
    pub changes: VecDeque<PartChange>,
    /// The number of times that indexing has finished.
    pub generation: u64,
    last_revision: u64,
}

impl IndexState {
    pub fn day(&mut self, day: u64) -> &mut DayState {
        self.days.entry(day).or_default()
    }

    pub fn status(&self, day: u64) -> DayStatus {
        self.days.get(&day).map(|day| day.status).unwrap_or_default()
    }

    pub fn has_day_in(&self, status: DayStatus) -> bool {
        self.days.values().any(|day| day.status == status)
    }

    pub fn last_sequence(&self) -> u64 {
        self.changes.back().map_or(0, |change| change.sequence)
    }

    /// Returns the hours with unsaved changes, least recently changed first.
    pub fn unsaved_hours(&self) -> Vec<u64> {
        let unsaved = self.hours.iter().filter(|(_, state)| state.unsaved.is_some());
        let mut hours: Vec<_> = unsaved.map(|(hour, state)| (state.revision, *hour)).collect();
        hours.sort_unstable();
        hours.into_iter().map(|(_, hour)| hour).collect()
    }

    fn revise(&mut self, hour: u64) -> &mut HourState {
        self.last_revision += 1;
        let state = self.hours.entry(hour).or_default();
        state.revision = self.last_revision;
        state
    }

    /// Replaces all entries of an hour, and its word filters at the next save.
    pub fn replace_hour(&mut self, hour: u64, entries: HourEntries) {
        let state = self.revise(hour);
        state.totals = entries.values().map(|entry| PartTotals::of(entry)).sum();
        let transcribed = entries.iter().filter(|(_, entry)| entry.has_transcript);
        state.changed_words = transcribed.map(|(name, _)| *name).collect();
        state.unsaved = Some(entries);
    }

    /// Forgets an hour whose table is unusable, and schedules its day for indexing.
    pub fn discard_hour(&mut self, hour: u64) {
        self.replace_hour(hour, HourEntries::new());
        self.day(hour / HOURS_PER_DAY).status = DayStatus::Pending;
    }

    /// Adds, replaces or removes an entry. If its hour has a table, that must be loaded.
    pub fn set(&mut self, name: PartName, entry: Option<PartEntry>) {
        self.orphans.remove(&name);
        if self.day(name.day()).status == DayStatus::Indexing {
            self.changed_while_indexing.insert(name);
        }
        let (entry, state) = (entry.map(Arc::new), self.revise(name.hour()));
        let entries = state.unsaved.get_or_insert_default();
        let previous = match &entry {
            Some(entry) => entries.insert(name, entry.clone()),
            None => entries.remove(&name),
        };
        let [before, after] =
            [&previous, &entry].map(|it| it.as_deref().map(PartTotals::of).unwrap_or_default());
        state.totals = state.totals.combine(before, u64::wrapping_sub);
        state.totals = state.totals.combine(after, u64::wrapping_add);
        let Some(entry) = entry else { return };
        let PartEntry { has_transcript, is_damaged, .. } = *entry;
        if previous
            .is_some_and(|it| (it.has_transcript, it.is_damaged) == (has_transcript, is_damaged))
        {
            return;
        }
        if has_transcript {
            state.changed_words.insert(name);
        }
        let (sequence, key) = (self.last_sequence() + 1, entry.key.clone());
        if self.changes.len() == CHANGES_KEPT {
            self.changes.pop_front();
        }
        self.changes.push_back(PartChange { sequence, key, has_transcript, is_damaged });
    }
}
