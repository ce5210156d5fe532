//! The backups below an S3 prefix: naming, selection and retention.
//!
//! ```text
//! PREFIX/CLUSTER.MILLISECONDS.EPOCH.epoch   an empty marker: the backup's place in the history
//! PREFIX/CLUSTER.MILLISECONDS.erased        the erasures, objections and revocations at that time
//! PREFIX/CLUSTER.MILLISECONDS.N.incomplete  an empty marker, if the backup lacks N entries' records
//! PREFIX/20270104T010000.123Z-CLUSTER.qc    the backup
//! PREFIX/CLUSTER.erased                     the latest list, for earlier releases and their backups
//! ```
//!
//! An incremental backup has these objects in place of the `.qc` file:
//!
//! ```text
//! PREFIX/CLUSTER.MILLISECONDS.references    the backup's objects, unencrypted, for pruning
//! PREFIX/CLUSTER.objects/NAME.MILLISECONDS  a record file or an asset, shared between backups
//! PREFIX/TIME-CLUSTER.qc.manifest           the state and the order of the objects
//! ```
//!
//! A save writes the objects in this order, and overwrites only `CLUSTER.erased`. Names contain the
//! cluster id, so that a new or foreign cluster cannot expire good backups.

mod history;
mod incomplete;
mod lists;
mod objects;
mod references;

use std::fs::File;
use std::num::NonZeroUsize;
use std::path::Path;

use i18n::tr;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use object_store::path::Path as Key;
use serde::Serialize;

pub(super) use self::history::Epoch;
use self::history::{History, Newest};
pub(super) use self::objects::ObjectId;
use super::file::{self, BackupSummary};
use crate::bucket::{Bucket, WriteOutcome, invalid_url, split_url};
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

const TIME_FORMAT: &str = "%Y%m%dT%H%M%S%.3fZ";
/// Follows the name of a single-file backup in that of an incremental one.
const MANIFEST_SUFFIX: &str = ".manifest";

/// A backup in an [`Archive`].
#[derive(Serialize)]
pub(super) struct StoredBackup {
    pub url: String,
    /// The cluster's id, in hex.
    pub id: String,
    pub taken_ms: u64,
    /// The size of the file, or of the manifest without its objects.
    pub bytes: u64,
    pub incremental: bool,
}

/// The location that an `s3://` URL names.
pub(super) struct Archive {
    bucket: Bucket,
    prefix: Key,
    /// The backup, if the URL names one.
    object: Option<Key>,
}

impl Archive {
    /// Opens the prefix or backup that `argument` names. Returns `None` for a local path.
    pub fn open(argument: &Path) -> Result<Option<Self>, Failure> {
        let Some((bucket, key)) = split_url(argument)? else { return Ok(None) };
        let parse = |key| Key::parse(key).map_err(|_| invalid_url(argument));
        let (prefix, object) = match key.ends_with(".qc") || is_manifest(key) {
            true => (key.rsplit_once('/').unwrap_or_default().0, Some(parse(key)?)),
            false => (key, None),
        };
        Ok(Some(Self { prefix: parse(prefix)?, object, bucket: Bucket::open(bucket)? }))
    }

    /// Like [`Self::open`], but rejects the URL of a single backup.
    pub fn open_prefix(argument: &Path) -> Result<Option<Self>, Failure> {
        match Self::open(argument)? {
            Some(Self { object: Some(_), .. }) => Err(invalid_url(argument)),
            archive => Ok(archive),
        }
    }

    /// Lists the backups of `cluster`, or of all clusters, newest first. Ignores other objects.
    pub fn list(&self, cluster: Option<&str>) -> Result<Vec<StoredBackup>, Failure> {
        let backups = self.bucket.list(&self.prefix)?.into_iter().filter_map(|object| {
            let (key, bytes) = (object.location, object.size);
            let (name, url) = (key.filename()?, self.bucket.url(&key));
            let (taken_ms, id) = parse_name(name.strip_suffix(MANIFEST_SUFFIX).unwrap_or(name))?;
            Some(StoredBackup { url, id, taken_ms, bytes, incremental: is_manifest(name) })
        });
        let mut backups: Vec<_> =
            backups.filter(|it| cluster.is_none_or(|id| id == it.id)).collect();
        backups.sort_by_key(|backup| std::cmp::Reverse(backup.taken_ms));
        Ok(backups)
    }

    /// Downloads the named backup, or else the newest one, of the given cluster and epoch if any.
    /// Returns it with its URL.
    pub fn fetch(
        &self,
        cluster: Option<(&str, Option<u64>)>,
        terminal: &mut dyn Terminal,
    ) -> Result<(File, String), Failure> {
        let key = self.object.clone().map_or_else(|| self.newest(cluster, terminal), Ok)?;
        let url = self.bucket.url(&key);
        terminal.say(&tr!("s3-downloading", url));
        Ok((self.bucket.download(&key)?, url))
    }

    fn newest(
        &self,
        cluster: Option<(&str, Option<u64>)>,
        terminal: &mut dyn Terminal,
    ) -> Result<Key, Failure> {
        let failed = |code, why: &str| {
            Failure::new(code, tr!("s3-failed", url = self.url()), why, tr!("s3-list-remedy"))
        };
        let not_found = || failed(ErrorCode::NotFound, tr!("s3-no-backups"));
        let (cluster, epoch) = cluster.unzip();
        let backups = self.list(cluster)?;
        let latest = backups.first().ok_or_else(not_found)?;
        if backups.iter().any(|backup| backup.id != latest.id) {
            return Err(failed(ErrorCode::InvalidArgument, tr!("s3-ambiguous")));
        }
        let key = |taken_ms| {
            let is_incremental = backups.iter().any(|it| it.taken_ms == taken_ms && it.incremental);
            self.backup_key(&latest.id, taken_ms, is_incremental)
        };
        match self.history(&latest.id)?.newest(epoch.flatten()).ok_or_else(not_found)? {
            Newest::Backup(taken_ms) => {
                if taken_ms < latest.taken_ms {
                    terminal.say(&tr!("s3-copy-skipped", url = latest.url));
                }
                Ok(key(taken_ms))
            }
            Newest::Diverged(backups) => {
                let [original, restored] = backups.map(|taken_ms| self.bucket.url(&key(taken_ms)));
                Err(failed(ErrorCode::InvalidArgument, &tr!("s3-diverged", original, restored)))
            }
        }
    }

    fn history(&self, cluster: &str) -> Result<History, Failure> {
        let backups = self.list(Some(cluster))?.into_iter().map(|backup| backup.taken_ms);
        let markers =
            self.sidecars(cluster)?.into_iter().filter_map(|it| Some((it.at_ms, it.epoch?)));
        Ok(History::new(backups, &markers.collect()))
    }

    /// Uploads the verified backup at `path`, then downloads it and returns the stored copy's
    /// summary.
    pub fn store(
        &self,
        path: &Path,
        summary: &BackupSummary,
        passphrase: &str,
        terminal: &mut dyn Terminal,
    ) -> Result<BackupSummary, Failure> {
        let verify =
            |url: &str, copy: File| file::read(url.as_ref(), copy, || Ok(passphrase.into()));
        self.upload_verified(&file::open(path)?, summary, false, verify, terminal)
    }

    /// Uploads a backup's file or manifest, and passes its URL and the stored copy to `verify`. A
    /// damaged copy is deleted.
    pub fn upload_verified<T>(
        &self,
        file: &File,
        summary: &BackupSummary,
        is_incremental: bool,
        verify: impl FnOnce(&str, File) -> Result<T, Failure>,
        terminal: &mut dyn Terminal,
    ) -> Result<T, Failure> {
        let key = self.backup_key(&summary.id, summary.taken_ms, is_incremental);
        let url = self.bucket.url(&key);
        terminal.say(&tr!("s3-uploading", url));
        self.bucket.upload(&key, file)?;
        let stored = verify(&url, self.bucket.download(&key)?);
        if stored.is_err()
            && let Ok(WriteOutcome::Locked(failure)) | Err(failure) = self.bucket.delete(&key)
        {
            terminal.say(&tr!("s3-not-deleted", url, why = failure.why));
        }
        stored
    }

    /// Deletes the backups that the verified one of `taken_ms` makes obsolete, unless they are
    /// locked, and the lists, markers and objects that no backup needs.
    pub fn expire(
        &self,
        cluster: &str,
        taken_ms: u64,
        keep: NonZeroUsize,
        terminal: &mut dyn Terminal,
    ) -> Result<(), Failure> {
        let backups = self.list(Some(cluster))?;
        let (expired, protected) = self.history(cluster)?.expired(taken_ms, keep.get());
        let missing = self.missing_entries(cluster)?;
        let (expired, more_complete): (Vec<u64>, Vec<u64>) =
            expired.into_iter().partition(|it| missing.get(it) >= missing.get(&taken_ms));
        if !more_complete.is_empty() {
            terminal.say(&tr!("s3-more-complete-kept", count = more_complete.len()));
        }
        // Oldest first, because a service may report a lock as a missing permission.
        for expired_ms in expired {
            let is_incremental =
                backups.iter().any(|it| it.taken_ms == expired_ms && it.incremental);
            let key = self.backup_key(cluster, expired_ms, is_incremental);
            let (url, outcome) = (self.bucket.url(&key), self.delete(&key)?);
            if is_incremental && matches!(outcome, WriteOutcome::Done) {
                // A later run deletes a locked object.
                let _: WriteOutcome = self.delete(&self.references_key(cluster, expired_ms))?;
            }
            terminal.say(&match outcome {
                WriteOutcome::Done => tr!("s3-expired", url),
                WriteOutcome::Locked(Failure { why, .. }) => tr!("s3-not-deleted", url, why),
            });
        }
        if protected > 0 {
            terminal.say(&tr!("s3-other-epochs-kept", count = protected));
        }
        for key in self.unused_sidecars(cluster, taken_ms)? {
            // A later run deletes a locked object.
            let _: WriteOutcome = self.delete(&key)?;
        }
        self.prune(cluster, terminal)
    }

    /// Deletes an obsolete object after a successful save.
    fn delete(&self, key: &Key) -> Result<WriteOutcome, Failure> {
        let remedy = tr!("s3-expire-remedy").into();
        self.bucket.delete(key).map_err(|failure| Failure { remedy, ..failure })
    }

    /// Returns the URL of the prefix.
    pub fn url(&self) -> String {
        self.bucket.url(&self.prefix)
    }

    fn backup_key(&self, cluster: &str, taken_ms: u64, is_incremental: bool) -> Key {
        let suffix = if is_incremental { MANIFEST_SUFFIX } else { "" };
        self.key(&format!("{}{suffix}", format_name(taken_ms, cluster)))
    }

    fn key(&self, name: &str) -> Key {
        self.prefix.clone().join(name)
    }
}

/// Returns whether a key or URL names the manifest of an incremental backup.
pub(super) fn is_manifest(name: &str) -> bool {
    name.strip_suffix(MANIFEST_SUFFIX).is_some_and(|name| name.ends_with(".qc"))
}

fn format_name(taken_ms: u64, cluster: &str) -> String {
    let taken = Timestamp::from_millisecond(taken_ms as i64).unwrap_or_default();
    format!("{}-{cluster}.qc", taken.strftime(TIME_FORMAT))
}

/// Returns the time and the cluster id in a backup's name.
fn parse_name(name: &str) -> Option<(u64, String)> {
    let (time, cluster) = name.strip_suffix(".qc")?.split_once('-')?;
    let taken = Offset::UTC.to_timestamp(time.strip_suffix('Z')?.parse::<DateTime>().ok()?).ok()?;
    let taken_ms = u64::try_from(taken.as_millisecond()).ok()?;
    let is_id = u128::from_str_radix(cluster, 16).is_ok();
    (is_id && format_name(taken_ms, cluster) == name).then(|| (taken_ms, cluster.into()))
}

#[cfg(test)]
mod locked_bucket_tests;
#[cfg(test)]
mod prune_tests;

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_generated_names_are_backups() {
        let name = format_name(1_799_024_400_120, "0f");
        assert_eq!(name, "20270104T010000.120Z-0f.qc");
        assert_eq!(parse_name(&name), Some((1_799_024_400_120, "0f".into())));
        for other in ["0f.erased", "2027-01-04.qc", "20270104Z-0f.qc", &name.replace("0f", "0f-x")]
        {
            assert_eq!(parse_name(other), None, "{other}");
        }
    }
}
