//! One cluster's top-level files, grouped by the time in their names and put in order.

use std::collections::{BTreeMap, BTreeSet};

use super::history::{Epoch, History};
use super::names::{FileKind, FileName, parse_copy_marker, shared_list_name};
use crate::StoredFile;

/// The largest difference between two clocks that does not show a misdated backup.
const CLOCK_SKEW_MS_MAX: u64 = 3_600_000;

/// The files of one save or list update.
#[derive(Clone, Debug)]
pub(crate) struct Entry {
    /// The time in the files' names.
    pub at_ms: u64,
    /// When the first file was written, by the storage's clock.
    modified_ms: u64,
    /// The size of each file.
    pub files: BTreeMap<FileKind, u64>,
}

impl Entry {
    pub fn has(&self, kind: FileKind) -> bool {
        self.files.contains_key(&kind)
    }

    fn find<T>(&self, select: impl Fn(FileKind) -> Option<T>) -> Option<T> {
        self.files.keys().copied().find_map(select)
    }

    pub fn backup(&self) -> Option<FileKind> {
        self.find(|kind| kind.is_backup().then_some(kind))
    }

    pub fn parted_list(&self) -> Option<FileKind> {
        self.find(|kind| matches!(kind, FileKind::PartedList(_)).then_some(kind))
    }

    pub fn has_list(&self) -> bool {
        self.has(FileKind::WholeList) || self.parted_list().is_some()
    }

    /// Returns whether this is a list that belongs to no backup and to no save in progress.
    pub fn is_standalone_list(&self) -> bool {
        self.parted_list().is_some()
            && self.backup().is_none()
            && !self.has(FileKind::Pending)
            && !self.has(FileKind::References)
    }

    /// Returns `None` for a backup of a release without markers.
    pub fn epoch(&self) -> Option<Epoch> {
        self.find(|kind| match kind {
            FileKind::Marker(epoch) | FileKind::PartedList(epoch) => Some(epoch),
            _ => None,
        })
    }

    pub fn is_of_epoch(&self, id: u64) -> bool {
        self.epoch().is_some_and(|epoch| epoch.id == id)
    }

    /// Returns the number of log entries whose records the backup lacks, if it has gaps.
    pub fn missing_entries(&self) -> Option<u64> {
        self.find(|kind| if let FileKind::Incomplete(count) = kind { Some(count) } else { None })
    }
}

/// A listing of an archive.
pub(crate) struct Catalogue {
    pub cluster: String,
    /// The entries by position. A position is the entry's time, unless a clock was ahead.
    pub entries: BTreeMap<u64, Entry>,
    /// When the shared list was written, if there is one.
    pub shared_list_ms: Option<u64>,
    /// The epochs that the original cluster has marked as its copies.
    pub copies: BTreeSet<u64>,
}

impl Catalogue {
    pub fn new(files: &[StoredFile], cluster: &str) -> Self {
        let mut entries = BTreeMap::<u64, Entry>::new();
        for &StoredFile { ref name, bytes, modified_ms } in files {
            let name = FileName::parse(name).filter(|name| name.cluster == cluster);
            let Some(FileName { at_ms, kind, .. }) = name else { continue };
            let new = || Entry { at_ms, modified_ms, files: BTreeMap::new() };
            let entry = entries.entry(at_ms).or_insert_with(new);
            entry.modified_ms = entry.modified_ms.min(modified_ms);
            entry.files.insert(kind, bytes);
        }
        reposition_misdated(&mut entries);
        let shared_name = shared_list_name(cluster);
        let shared = files.iter().find(|file| file.name == shared_name);
        let shared_list_ms = shared.map(|it| it.modified_ms);
        let copies = files.iter().filter_map(|it| parse_copy_marker(cluster, &it.name)).collect();
        Self { cluster: cluster.into(), entries, shared_list_ms, copies }
    }

    /// Returns the position of the entry whose names have `at_ms`, or else that time.
    pub fn position(&self, at_ms: u64) -> u64 {
        let found = self.entries.iter().find(|(_, entry)| entry.at_ms == at_ms);
        found.map_or(at_ms, |(position, _)| *position)
    }

    /// Returns the entries that have a backup, oldest first, with their positions.
    pub fn backups(&self) -> impl DoubleEndedIterator<Item = (u64, &Entry)> {
        self.entries.iter().filter(|(_, it)| it.backup().is_some()).map(|(at, it)| (*at, it))
    }

    pub(super) fn epochs(&self) -> BTreeMap<u64, Epoch> {
        self.entries.iter().filter_map(|(at, entry)| Some((*at, entry.epoch()?))).collect()
    }

    pub(super) fn history(&self) -> History {
        History::new(self.backups().map(|(position, _)| position), &self.epochs())
            .with_copies(&self.copies)
    }
}

/// Moves each entry that is dated in the storage's future to just before the entries that were
/// written after it. A node whose clock was ahead would otherwise own the newest backup.
///
/// The storage's times only expose such an entry. They cannot order an archive, because copying
/// changes them.
fn reposition_misdated(entries: &mut BTreeMap<u64, Entry>) {
    let is_ahead =
        |entry: &&Entry| entry.at_ms.saturating_sub(entry.modified_ms) > CLOCK_SKEW_MS_MAX;
    let suspects: Vec<_> = entries.values().filter(is_ahead).map(|it| it.at_ms).rev().collect();
    for at_ms in suspects {
        let modified_ms = entries[&at_ms].modified_ms;
        let mut earlier = entries.range(..at_ms - CLOCK_SKEW_MS_MAX);
        let Some((&next, _)) = earlier.find(|(_, it)| it.modified_ms > modified_ms) else {
            continue;
        };
        if let Some(position) = (0..next).rfind(|position| !entries.contains_key(position))
            && let Some(entry) = entries.remove(&at_ms)
        {
            entries.insert(position, entry);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 86_400_000;

    /// Takes the day in each backup's name and the day on which it was written.
    fn order(backups: &[(u64, u64)]) -> Vec<u64> {
        let files = backups.iter().map(|(named, written)| StoredFile {
            name: FileKind::Backup.name("0f", named * DAY_MS),
            bytes: 1,
            modified_ms: written * DAY_MS,
        });
        let catalogue = Catalogue::new(&Vec::from_iter(files), "0f");
        catalogue.backups().map(|(_, entry)| entry.at_ms / DAY_MS).collect()
    }

    #[test]
    fn backups_from_a_fast_clock_precede_those_written_later() {
        assert_eq!(order(&[(10, 10), (18, 11), (19, 12)]), [10, 18, 19]);
        assert_eq!(
            order(&[(10, 10), (18, 11), (19, 12), (13, 13), (14, 14)]),
            [10, 18, 19, 13, 14]
        );
    }

    #[test]
    fn storage_times_alone_do_not_reorder_backups() {
        assert_eq!(order(&[(10, 22), (11, 21), (12, 20)]), [10, 11, 12], "a copied archive");
        assert_eq!(order(&[(10, 1), (11, 2), (12, 3)]), [10, 11, 12], "a slow storage clock");
    }
}
