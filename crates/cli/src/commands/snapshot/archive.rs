//! The backups below an S3 prefix: naming, selection and retention.
//!
//! ```text
//! PREFIX/20270104T010000.123Z-CLUSTER.qc   a backup; never overwritten
//! PREFIX/CLUSTER.erased                    the latest list of erased customers
//! PREFIX/CLUSTER.MILLISECONDS.erased       the same, while the bucket forbids overwriting
//! ```
//!
//! Names contain the cluster id, so that a new or foreign cluster cannot expire good backups.

use std::fs::File;
use std::io::{self, Seek};
use std::num::NonZeroUsize;
use std::path::Path;

use i18n::tr;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;
use object_store::path::Path as Key;
use proto::encrypted::{self, Encrypter};
use proto::erased::ErasedList;
use proto::passphrase::candidates;
use serde::Serialize;

use super::bucket::{Bucket, WriteOutcome};
use super::file::{self, BackupSummary, temporary_failed};
use super::passphrase_input::wrong_passphrase;
use crate::failure::{ErrorCode, Failure};
use crate::terminal::Terminal;

const TIME_FORMAT: &str = "%Y%m%dT%H%M%S%.3fZ";

/// A backup in an [`Archive`].
#[derive(Serialize)]
pub(super) struct StoredBackup {
    pub url: String,
    /// The cluster's id, in hex.
    pub id: String,
    pub taken_ms: u64,
    pub bytes: u64,
    #[serde(skip)]
    key: Key,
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
        let url = argument.to_str().and_then(|text| text.split_once("://"));
        let Some((_, location)) = url.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("s3"))
        else {
            return Ok(None);
        };
        let (bucket, key) = location.split_once('/').unwrap_or((location, ""));
        let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
        if bucket.is_empty() || !bucket.bytes().all(is_valid) || location.len() > 1024 {
            return Err(invalid_url(argument));
        }
        let parse = |key| Key::parse(key).map_err(|_| invalid_url(argument));
        let (prefix, object) = match key.ends_with(".qc") {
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
            let (taken_ms, id) = parse_name(key.filename()?)?;
            Some(StoredBackup { url: self.bucket.url(&key), id, taken_ms, bytes, key })
        });
        let mut backups: Vec<_> =
            backups.filter(|it| cluster.is_none_or(|id| id == it.id)).collect();
        backups.sort_by_key(|backup| std::cmp::Reverse(backup.taken_ms));
        Ok(backups)
    }

    /// Downloads the named backup, or else the newest one of `cluster`. Returns it with its URL.
    pub fn fetch(
        &self,
        cluster: Option<&str>,
        terminal: &mut dyn Terminal,
    ) -> Result<(File, String), Failure> {
        let key = self.object.clone().map_or_else(|| self.newest(cluster), Ok)?;
        let url = self.bucket.url(&key);
        terminal.say(&tr!("s3-downloading", url));
        Ok((self.bucket.download(&key)?, url))
    }

    fn newest(&self, cluster: Option<&str>) -> Result<Key, Failure> {
        let (code, why) = match self.list(cluster)?.as_slice() {
            [] => (ErrorCode::NotFound, tr!("s3-no-backups")),
            [newest, older @ ..] if older.iter().all(|backup| backup.id == newest.id) => {
                return Ok(newest.key.clone());
            }
            _ => (ErrorCode::InvalidArgument, tr!("s3-ambiguous")),
        };
        let url = self.bucket.url(&self.prefix);
        Err(Failure::new(code, tr!("s3-failed", url), why, tr!("s3-list-remedy")))
    }

    /// Uploads the verified backup at `path`, then downloads it and returns the stored copy's
    /// summary. A damaged copy is deleted.
    pub fn store(
        &self,
        path: &Path,
        summary: &BackupSummary,
        passphrase: &str,
        terminal: &mut dyn Terminal,
    ) -> Result<BackupSummary, Failure> {
        let key = self.key(&format_name(summary.taken_ms, &summary.id));
        let url = self.bucket.url(&key);
        terminal.say(&tr!("s3-uploading", url));
        self.bucket.upload(&key, &file::open(path)?)?;
        let stored =
            file::read(url.as_ref(), self.bucket.download(&key)?, || Ok(passphrase.into()));
        if stored.is_err()
            && let Ok(WriteOutcome::Locked(failure)) | Err(failure) = self.bucket.delete(&key)
        {
            terminal.say(&tr!("s3-not-deleted", url, why = failure.why));
        }
        stored
    }

    /// Deletes the cluster's backups except for the verified one of `taken_ms`, its `keep - 1`
    /// predecessors, and locked ones. Also deletes superseded lists of erased customers.
    pub fn expire(
        &self,
        cluster: &str,
        taken_ms: u64,
        keep: NonZeroUsize,
        terminal: &mut dyn Terminal,
    ) -> Result<(), Failure> {
        // Later backups may come from a concurrent job, which must not lose its own.
        let backups = self.list(Some(cluster))?;
        let older = backups.iter().filter(|backup| backup.taken_ms < taken_ms);
        let delete = |key: &Key| {
            let remedy = tr!("s3-expire-remedy").into();
            self.bucket.delete(key).map_err(|failure| Failure { remedy, ..failure })
        };
        // Oldest first, because a service may report a lock as a missing permission.
        for StoredBackup { key, url, .. } in
            Vec::from_iter(older.skip(keep.get() - 1)).into_iter().rev()
        {
            terminal.say(&match delete(key)? {
                WriteOutcome::Done => tr!("s3-expired", url),
                WriteOutcome::Locked(Failure { why, .. }) => tr!("s3-not-deleted", url, why),
            });
        }
        let mut superseded = self.list_erasures(cluster)?;
        superseded.pop();
        // A concurrent job may be overwriting the undated list.
        for key in superseded.iter().filter(|key| **key != self.erasures_key(cluster)) {
            if let WriteOutcome::Locked(_) = delete(key)? {
                break;
            }
        }
        Ok(())
    }

    /// Replaces the cluster's encrypted list of erased customers.
    pub fn store_erasures(
        &self,
        cluster: &str,
        list: &ErasedList,
        passphrase: &str,
    ) -> Result<(), Failure> {
        let encrypt = || {
            let (mut encrypter, header) = Encrypter::begin(passphrase.as_bytes())?;
            Ok([header, encrypter.push(list.to_string().as_bytes())?, encrypter.end()?].concat())
        };
        let content: Vec<u8> = encrypt().map_err(temporary_failed)?;
        if let WriteOutcome::Done = self.bucket.put(&self.erasures_key(cluster), content.clone())? {
            return Ok(());
        }
        let dated = self.key(&format!("{cluster}.{}.erased", Timestamp::now().as_millisecond()));
        match self.bucket.put(&dated, content)? {
            WriteOutcome::Done => Ok(()),
            WriteOutcome::Locked(failure) => Err(failure),
        }
    }

    /// Returns the keys of the cluster's lists of erased customers, oldest first.
    fn list_erasures(&self, cluster: &str) -> Result<Vec<Key>, Failure> {
        let lists = self.bucket.list(&self.prefix)?.into_iter().filter_map(|object| {
            let name = object.location.filename()?;
            let written_ms: u64 = match name.strip_prefix(cluster)?.strip_suffix(".erased")? {
                "" => 0,
                dated => dated.strip_prefix('.')?.parse().ok()?,
            };
            Some((object.last_modified, written_ms, object.location))
        });
        let mut lists: Vec<_> = lists.collect();
        lists.sort();
        Ok(lists.into_iter().map(|(.., key)| key).collect())
    }

    /// Returns the cluster's decrypted list of erased customers as an unnamed temporary file.
    pub fn fetch_erasures(&self, cluster: &str, passphrase: &str) -> Result<File, Failure> {
        let key = self.list_erasures(cluster)?.pop().unwrap_or_else(|| self.erasures_key(cluster));
        let url = self.bucket.url(&key);
        let fetched = self.bucket.download(&key).and_then(|stored| {
            let mut list = encrypted::open_with_any(stored, &candidates(passphrase))
                .map_err(|_| wrong_passphrase(url.as_ref()))?;
            let mut file = tempfile::tempfile().map_err(temporary_failed)?;
            let copied = io::copy(&mut list, &mut file).and_then(|_| file.rewind());
            copied.map(|()| file).map_err(|error| Failure::read_failed(url.as_ref(), &error))
        });
        fetched.map_err(|failure| Failure { remedy: tr!("s3-erasures-remedy").into(), ..failure })
    }

    fn erasures_key(&self, cluster: &str) -> Key {
        self.key(&format!("{cluster}.erased"))
    }

    fn key(&self, name: &str) -> Key {
        self.prefix.clone().join(name)
    }
}

/// The error for an argument that is not of the form `s3://BUCKET/PREFIX`.
pub(super) fn invalid_url(argument: &Path) -> Failure {
    let what = tr!("s3-failed", url = argument.display());
    Failure::new(ErrorCode::InvalidArgument, what, tr!("s3-url-invalid"), tr!("s3-url-remedy"))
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
