//! Writes, selects and prunes the lists of erasures, objections and revocations.

use std::collections::{BTreeMap, BTreeSet};
use std::io::Cursor;

use i18n::tr;

use super::history::{History, Newest};
use super::names::shared_list_name;
use super::{Archive, Catalogue, Entry, Epoch, FileKind, Pool};
use crate::{Error, ErrorKind, Keys, Progress, SavedList, passphrase};

/// The number of an epoch's latest lists that are kept. The second may have a concurrent reader.
const LISTS_KEPT: usize = 2;

/// A list that a restore must apply.
#[derive(Debug)]
pub struct FoundList {
    pub url: String,
    /// The time in the list's name. It precedes the backup only if the backup is stored elsewhere.
    pub written_ms: u64,
    pub list: SavedList,
}

/// The result of [`Archive::read_lists`].
#[derive(Debug, Default)]
pub struct FoundLists {
    /// The latest list of each epoch that binds the restore, starting with the backup's own.
    pub lists: Vec<FoundList>,
    /// The URLs of later lists that have another passphrase.
    pub skipped: Vec<String>,
}

/// A file that may hold an epoch's latest list.
#[derive(PartialEq)]
struct ListFile {
    name: String,
    at_ms: u64,
    is_parted: bool,
}

impl Catalogue {
    /// Returns an unused time, not before `now_ms`, that follows all entries of an epoch.
    fn next_time(&self, epoch: u64, now_ms: u64) -> u64 {
        let last = self.entries.values().rfind(|entry| entry.is_of_epoch(epoch));
        let first = last.map_or(now_ms, |entry| now_ms.max(entry.at_ms.saturating_add(1)));
        let used: BTreeSet<_> = self.entries.values().map(|entry| entry.at_ms).collect();
        (first..u64::MAX).find(|at_ms| !used.contains(at_ms)).unwrap_or(first)
    }

    fn shared_list(&self) -> Option<ListFile> {
        let name = shared_list_name(&self.cluster);
        self.shared_list_ms.map(|at_ms| ListFile { name, at_ms, is_parted: false })
    }

    /// Returns an entry's list. That of a marked backup is returned even if it is missing.
    fn list_of(&self, entry: &Entry) -> Option<ListFile> {
        if entry.epoch().is_none() {
            return self.shared_list();
        }
        let (parted, at_ms) = (entry.parted_list(), entry.at_ms);
        let name = parted.unwrap_or(FileKind::WholeList).name(&self.cluster, at_ms);
        Some(ListFile { name, at_ms, is_parted: parted.is_some() })
    }

    /// Returns the lists that may bind a restore, newest first, for each epoch.
    fn binding_lists(&self, taken_ms: u64, epoch: Epoch) -> Vec<Vec<ListFile>> {
        let (own, mut epochs) = (self.position(taken_ms), self.epochs());
        let mut points: BTreeSet<_> = self.backups().map(|(position, _)| position).collect();
        let is_stored_elsewhere = points.insert(own);
        if is_stored_elsewhere {
            epochs.insert(own, epoch);
        }
        // An epoch serves customers before its first backup is complete.
        let backed_up: BTreeSet<_> =
            points.iter().filter_map(|at| Some(epochs.get(at)?.id)).collect();
        let lists = || self.entries.iter().filter(|(_, entry)| entry.has_list());
        let is_new = |entry: &Entry| entry.epoch().is_some_and(|it| !backed_up.contains(&it.id));
        points.extend(lists().filter(|(_, entry)| is_new(entry)).map(|(position, _)| *position));

        let files = |mut positions: Vec<u64>| {
            let is_own_and_elsewhere = is_stored_elsewhere && positions.contains(&own);
            let last = positions.last().copied().unwrap_or_default();
            let id = epochs.get(&last).map(|epoch| epoch.id);
            positions.retain(|position| !(is_own_and_elsewhere && *position == own));
            // Lists are written between backups, and by saves that fail.
            let others = lists().filter(|(position, entry)| {
                (**position > last || is_own_and_elsewhere)
                    && id.is_some_and(|id| entry.is_of_epoch(id))
            });
            let positions: BTreeSet<_> = others.map(|(at, _)| *at).chain(positions).collect();
            let entries = positions.iter().rev().filter_map(|position| self.entries.get(position));
            let mut files: Vec<_> = entries.filter_map(|entry| self.list_of(entry)).collect();
            if files.is_empty() && is_own_and_elsewhere {
                files.extend(self.shared_list());
            }
            files.dedup();
            files
        };
        let history = History::new(points.into_iter(), &epochs).with_copies(&self.copies);
        history.binding(own).into_iter().map(files).collect()
    }
}

impl Archive {
    /// Stores a list as the latest of its epoch, and deletes the lists that it supersedes. Returns
    /// the bytes written. Releases before feature level 7 do not find such a list.
    pub fn write_list(
        &self,
        list: &SavedList,
        epoch: Epoch,
        now_ms: u64,
        keys: &Keys,
        progress: &mut dyn Progress,
    ) -> Result<u64, Error> {
        let at_ms = self.catalogue(&keys.cluster)?.next_time(epoch.id, now_ms);
        let bytes = self.put_parted_list(list, epoch, at_ms, keys, progress)?;
        // The list is current either way. `expire` repeats the pruning, and fails if that does.
        if let Err(error) = self.prune_lists(&keys.cluster, progress) {
            progress.on_warning(&error.to_string());
        }
        Ok(bytes)
    }

    /// Stores a list in the format of every release, after a failed save. Does nothing if the list's
    /// epoch has no files, because its place in the history is then unknown.
    pub fn append_list(
        &self,
        cluster: &str,
        list: &SavedList,
        passphrase: &str,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let catalogue = self.catalogue(cluster)?;
        let own = catalogue.epochs().into_values().rfind(|it| Some(it.id) == list.erased.epoch);
        let Some(epoch) = own else { return Ok(()) };
        let (at_ms, file) = (catalogue.next_time(epoch.id, 0), list.encrypt(passphrase)?);
        self.put_marker(cluster, at_ms, FileKind::Marker(epoch), progress)?;
        self.put_file(cluster, at_ms, FileKind::WholeList, file, progress)
    }

    /// Deletes the standalone lists that later lists or backups supersede, and the unused parts.
    pub(crate) fn prune_lists(
        &self,
        cluster: &str,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let catalogue = self.catalogue(cluster)?;
        let oldest_backup = catalogue.backups().next().map_or(0, |(position, _)| position);
        let mut counts = BTreeMap::<_, usize>::new();
        for (position, entry) in catalogue.entries.iter().rev().filter(|(_, it)| it.has_list()) {
            let count = counts.entry(entry.epoch().map(|epoch| epoch.id)).or_default();
            *count += 1;
            if entry.is_standalone_list() && (*count > LISTS_KEPT || *position < oldest_backup) {
                self.delete_entry(cluster, entry)?;
            }
        }
        Pool::of_lists(self, cluster).prune(progress)
    }

    /// Copies the encrypted list of the verified backup of `taken_ms` to where earlier releases read
    /// it. Does nothing if that backup is not the newest, or if another backup would lose its list.
    pub(crate) fn update_shared_list(
        &self,
        cluster: &str,
        taken_ms: u64,
        file: Vec<u8>,
        passphrase: &str,
    ) -> Result<(), Error> {
        let (catalogue, name) = (self.catalogue(cluster)?, shared_list_name(cluster));
        if catalogue.history().newest(None) != Some(Newest::Backup(catalogue.position(taken_ms))) {
            return Ok(());
        }
        let is_in_use = catalogue.backups().any(|(_, entry)| entry.epoch().is_none());
        // After an error, an earlier release would restore erased customers from a stale list.
        if is_in_use
            && catalogue.shared_list_ms.is_some()
            && self.read_whole_list(&name, &[passphrase])?.is_none()
        {
            return Ok(());
        }
        // Earlier releases cannot use a bucket that locks its objects.
        self.storage.put(&name, file.into()).map(drop)
    }

    /// Returns the lists for restoring the backup of `taken_ms`, which may be stored elsewhere: the
    /// latest of its own epoch, and those of the epochs that may have served customers since.
    ///
    /// A list under another passphrase is skipped with a warning, so that a later save cannot make
    /// the backup unusable.
    ///
    /// # Errors
    ///
    /// Fails if the latest list is damaged or missing, or if no list of the first epoch decrypts.
    pub fn read_lists(
        &self,
        cluster: &str,
        taken_ms: u64,
        epoch: Epoch,
        passphrases: &[&str],
        progress: &mut dyn Progress,
    ) -> Result<FoundLists, Error> {
        let with_remedy = |error: Error| error.with_remedy(tr!("s3-erasures-remedy"));
        let mut found = FoundLists::default();
        for files in self.catalogue(cluster)?.binding_lists(taken_ms, epoch) {
            let mut skipped = None;
            for ListFile { name, at_ms, is_parted } in files {
                let list = if is_parted {
                    let forms = passphrases.iter().filter_map(|it| passphrase::normalise(it).ok());
                    let keys = forms.map(|passphrase| Keys::derive(&passphrase, cluster));
                    self.read_parted_list(&name, at_ms, keys, progress)
                } else {
                    self.read_whole_list(&name, passphrases)
                };
                let url = self.storage.url(&name);
                let Some(list) = list.map_err(with_remedy)? else {
                    skipped.get_or_insert(url);
                    continue;
                };
                found.lists.push(FoundList { url, written_ms: at_ms, list });
                break;
            }
            let Some(url) = skipped else { continue };
            if found.lists.is_empty() {
                return Err(with_remedy(passphrase::none_fits(&url, passphrases)));
            }
            progress.on_warning(&tr!("s3-list-skipped", url));
            found.skipped.push(url);
        }
        Ok(found)
    }

    /// Returns `None` if none of the passphrases decrypts the list.
    fn read_whole_list(
        &self,
        name: &str,
        passphrases: &[&str],
    ) -> Result<Option<SavedList>, Error> {
        let (url, file) = (self.storage.url(name), self.storage.get_existing(name)?);
        // An archive has no clear text, and an empty file would pass for an empty list.
        if !proto::encrypted::is_encrypted(&file[..]).is_ok_and(|(is_encrypted, _)| is_encrypted) {
            return Err(crate::saved_list::damaged_list(&url, tr!("backup-list-invalid")));
        }
        match SavedList::read(&url, Cursor::new(file), passphrases) {
            Err(error) if error.kind == ErrorKind::Passphrase => Ok(None),
            list => list.map(Some),
        }
    }
}
