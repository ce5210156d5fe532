//! The list and the marker that accompany each backup.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, Seek};

use i18n::tr;
use object_store::path::Path as Key;
use proto::encrypted::{self, Encrypter};
use proto::erased::ErasedList;
use proto::passphrase::candidates;

use super::{Archive, Epoch, Newest};
use crate::bucket::temporary_failed;
use crate::commands::snapshot::passphrase_input::wrong_passphrase;
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

/// For how long a list without a backup is kept, because a concurrent job may still be uploading.
const UPLOAD_MS_MAX: u64 = 86_400_000;

/// A list or a marker.
pub(super) struct Sidecar {
    key: Key,
    /// When its backup was taken.
    pub at_ms: u64,
    /// The content of a marker's name. `None` for a list.
    pub epoch: Option<Epoch>,
}

fn encrypt(list: &str, passphrase: &str) -> io::Result<Vec<u8>> {
    let (mut encrypter, header) = Encrypter::begin(passphrase.as_bytes())?;
    Ok([header, encrypter.push(list.as_bytes())?, encrypter.end()?].concat())
}

/// Returns the times of the lists that failed saves stored after `last_ms`, in the same epoch.
fn later_lists(sidecars: &[Sidecar], last_ms: u64) -> Vec<u64> {
    let epoch_at = |at_ms: u64| {
        sidecars.iter().filter(|it| it.at_ms == at_ms).find_map(|it| it.epoch).map(|epoch| epoch.id)
    };
    let Some(own) = epoch_at(last_ms) else { return Vec::new() };
    let lists = sidecars.iter().filter(|it| it.epoch.is_none()).map(|it| it.at_ms);
    lists.filter(|at_ms| *at_ms > last_ms && epoch_at(*at_ms) == Some(own)).collect()
}

impl Archive {
    /// Returns the cluster's lists and markers, oldest first, and each list before its marker.
    pub(super) fn sidecars(&self, cluster: &str) -> Result<Vec<Sidecar>, Failure> {
        let found = self.bucket.list(&self.prefix)?.into_iter().filter_map(|object| {
            let name = object.location.filename()?.strip_prefix(cluster)?;
            let (at_ms, epoch) = match name.split('.').collect::<Vec<_>>()[..] {
                ["", time, "erased"] => (time.parse().ok()?, None),
                ["", time, epoch, "epoch"] => (time.parse().ok()?, Some(Epoch::parse(epoch)?)),
                _ => return None,
            };
            Some(Sidecar { key: object.location, at_ms, epoch })
        });
        let mut found: Vec<_> = found.collect();
        found.sort_by_key(|sidecar| (sidecar.at_ms, sidecar.epoch.is_some()));
        Ok(found)
    }

    /// Stores the marker and the encrypted list for the backup of `taken_ms`.
    pub fn store_list(
        &self,
        cluster: &str,
        taken_ms: u64,
        epoch: Epoch,
        list: &str,
        passphrase: &str,
    ) -> Result<(), Failure> {
        let list = encrypt(list, passphrase).map_err(temporary_failed)?;
        for (suffix, content) in [(format!("{epoch}.epoch"), Vec::new()), ("erased".into(), list)] {
            let key = self.key(&format!("{cluster}.{taken_ms}.{suffix}"));
            self.bucket.put(&key, content)?.into_result()?;
        }
        Ok(())
    }

    /// Stores a list without a backup, as the latest of its epoch. Does nothing if that epoch has no
    /// marker, because its place in the history is then unknown.
    pub fn append_list(&self, cluster: &str, list: &str, passphrase: &str) -> Result<(), Failure> {
        let id = list.parse::<ErasedList>().ok().and_then(|list| list.epoch);
        let mut markers =
            self.sidecars(cluster)?.into_iter().filter_map(|it| Some((it.at_ms, it.epoch?)));
        let Some((at_ms, epoch)) = markers.rfind(|(_, epoch)| Some(epoch.id) == id) else {
            return Ok(());
        };
        self.store_list(cluster, at_ms.saturating_add(1), epoch, list, passphrase)
    }

    /// Returns the times of the backups that have their own lists.
    fn marked_times(&self, cluster: &str) -> Result<BTreeSet<u64>, Failure> {
        Ok(self.sidecars(cluster)?.iter().filter_map(|it| it.epoch.map(|_| it.at_ms)).collect())
    }

    fn shared_list(&self, cluster: &str) -> Key {
        self.key(&format!("{cluster}.erased"))
    }

    /// Copies the list of the verified backup of `taken_ms` to where earlier releases read it.
    /// Does nothing if that backup is not the newest, or if another backup would lose its list.
    pub fn update_shared_list(
        &self,
        cluster: &str,
        taken_ms: u64,
        list: &str,
        passphrase: &str,
    ) -> Result<(), Failure> {
        let (key, marked) = (self.shared_list(cluster), self.marked_times(cluster)?);
        let is_in_use = self.list(Some(cluster))?.iter().any(|it| !marked.contains(&it.taken_ms));
        if self.history(cluster)?.newest(None) != Some(Newest::Backup(taken_ms)) {
            return Ok(());
        }
        if is_in_use && self.bucket.list(&self.prefix)?.iter().any(|it| it.location == key) {
            match self.decrypt(&key, &candidates(passphrase)) {
                Err(failure) if failure.code == ErrorCode::Passphrase => return Ok(()),
                // With a stale list, an earlier release would restore erased customers.
                Err(failure) => return Err(failure),
                Ok(_) => {}
            }
        }
        // Earlier releases cannot use a bucket that locks its objects.
        self.bucket.put(&key, encrypt(list, passphrase).map_err(temporary_failed)?).map(drop)
    }

    /// Returns the lists and markers that no backup needs once that of `taken_ms` is stored.
    pub(super) fn unused_sidecars(
        &self,
        cluster: &str,
        taken_ms: u64,
    ) -> Result<Vec<Key>, Failure> {
        let sidecars = self.sidecars(cluster)?.into_iter().map(|it| (it.at_ms, it.key));
        let markers = self.missing_entries(cluster)?.into_iter();
        let markers = markers
            .map(|(at_ms, entries)| (at_ms, self.incomplete_marker(cluster, at_ms, entries)));
        let references = self.reference_times(cluster)?.into_iter();
        let references = references.map(|at_ms| (at_ms, self.references_key(cluster, at_ms)));
        let backups: BTreeSet<_> = self.list(Some(cluster))?.iter().map(|it| it.taken_ms).collect();
        let unused = sidecars.chain(markers).chain(references).filter(|(at_ms, _)| {
            !backups.contains(at_ms) && taken_ms.saturating_sub(*at_ms) > UPLOAD_MS_MAX
        });
        Ok(unused.map(|(_, key)| key).collect())
    }

    /// Returns the decrypted lists for restoring the backup of `taken_ms`: the latest of its own
    /// epoch, and then those of the epochs that may have served customers since.
    ///
    /// A list under another passphrase is skipped with a warning, so that a later save cannot make
    /// the backup unusable.
    pub fn fetch_lists(
        &self,
        cluster: &str,
        taken_ms: u64,
        passphrases: &[String],
        terminal: &mut dyn Terminal,
    ) -> Result<Vec<File>, Failure> {
        let remedy = |failure| Failure { remedy: tr!("s3-erasures-remedy").into(), ..failure };
        let marked = self.marked_times(cluster)?;
        let list_of = |at_ms: u64| match marked.contains(&at_ms) {
            true => self.key(&format!("{cluster}.{at_ms}.erased")),
            false => self.shared_list(cluster),
        };
        let mut files = Vec::new();
        let sidecars = self.sidecars(cluster)?;
        for backups in self.history(cluster)?.binding(taken_ms) {
            let later = later_lists(&sidecars, backups.last().copied().unwrap_or_default());
            let mut keys: Vec<_> = backups.into_iter().chain(later).rev().map(list_of).collect();
            keys.dedup();
            let mut skipped = None;
            for key in &keys {
                match self.decrypt(key, passphrases) {
                    Ok(file) => {
                        files.push(file);
                        break;
                    }
                    Err(failure) if failure.code == ErrorCode::Passphrase => {
                        skipped.get_or_insert((key, failure));
                    }
                    Err(failure) => return Err(remedy(failure)),
                }
            }
            match skipped {
                Some((_, failure)) if files.is_empty() => return Err(remedy(failure)),
                Some((key, _)) => terminal.say(&tr!("s3-list-skipped", url = self.bucket.url(key))),
                None => {}
            }
        }
        Ok(files)
    }

    /// Downloads and decrypts a list into an unnamed temporary file.
    fn decrypt(&self, key: &Key, passphrases: &[String]) -> Result<File, Failure> {
        let url = self.bucket.url(key);
        let mut list = encrypted::open_with_any(self.bucket.download(key)?, passphrases)
            .map_err(|_| wrong_passphrase(url.as_ref()))?;
        let mut file = tempfile::tempfile().map_err(temporary_failed)?;
        let copied = io::copy(&mut list, &mut file).and_then(|_| file.rewind());
        copied.map(|()| file).map_err(|error| Failure::read_failed(url.as_ref(), &error))
    }
}
