//! The directory or S3 prefix that holds the partitions. Every file is replaced atomically.
//!
//! ```text
//! _manifest.json                    query engines ignore names that start with an underscore
//! day=2026-12-21/contacts.parquet   one fixed name, so that a rewrite never duplicates rows
//! ```

use std::collections::BTreeSet;
use std::fs::{self, DirBuilder, File, TryLockError};
use std::io::{self, ErrorKind, Seek, Write};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use backup::{Bucket, BucketKey as Key, split_url};
use hours::Day;
use i18n::tr;
use proto::files::Output;

use crate::failure::{ErrorCode, Failure};

const MANIFEST_NAME: &str = "_manifest.json";
const DAY_PREFIX: &str = "day=";
const DAY_FILE_NAME: &str = "contacts.parquet";
/// The mode of new directories, before the umask. Others get no access to customer data.
const DIRECTORY_MODE: u32 = 0o770;

/// Writes the content of a day's file, and returns whether to publish it.
pub(super) type DayContent<'a> = dyn FnMut(&mut (dyn Write + Send)) -> Result<bool, Failure> + 'a;

pub(super) enum Destination {
    Directory {
        path: PathBuf,
        /// Excludes other runs while it is open.
        _lock: File,
    },
    S3 {
        bucket: Box<Bucket>,
        prefix: Key,
    },
}

impl Destination {
    /// Opens an `s3://` URL, or creates and locks a directory.
    pub(super) fn open(argument: &Path) -> Result<Self, Failure> {
        if let Some((bucket, prefix)) = split_url(argument)? {
            let prefix =
                Key::parse(prefix).map_err(|error| unusable(argument, error.to_string()))?;
            return Ok(Self::S3 { bucket: Box::new(Bucket::open(bucket)?), prefix });
        }
        let lock = create_directory(argument).and_then(|()| File::open(argument));
        let lock = lock.map_err(|error| Failure::write_failed(argument, &error))?;
        // A file system without locks only loses the protection against concurrent runs.
        if let Err(TryLockError::WouldBlock) = lock.try_lock() {
            return Err(unusable(argument, tr!("export-destination-in-use").into()));
        }
        Ok(Self::Directory { path: argument.to_owned(), _lock: lock })
    }

    /// Returns the days that have a file.
    pub(super) fn days(&self) -> Result<BTreeSet<Day>, Failure> {
        match self {
            Self::Directory { path, .. } => {
                days_in_directory(path).map_err(|error| Failure::read_failed(path, &error))
            }
            Self::S3 { bucket, prefix } => {
                let objects = bucket.list_all(prefix)?;
                let days = objects.iter().filter_map(|object| {
                    let directory = object.prefix_match(prefix)?.next()?;
                    let day = parse_day_directory(directory.as_ref())?;
                    (*object == day_key(prefix, day)).then_some(day)
                });
                Ok(days.collect())
            }
        }
    }

    /// Returns the content of the manifest, or `None` if there is none.
    pub(super) fn read_manifest(&self) -> Result<Option<Vec<u8>>, Failure> {
        match self {
            Self::Directory { path, .. } => {
                let path = path.join(MANIFEST_NAME);
                match fs::read(&path) {
                    Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
                    read => read.map(Some).map_err(|error| Failure::read_failed(&path, &error)),
                }
            }
            Self::S3 { bucket, prefix } => Ok(bucket.get(&key_below(prefix, &[MANIFEST_NAME]))?),
        }
    }

    pub(super) fn write_manifest(&self, content: Vec<u8>) -> Result<(), Failure> {
        match self {
            Self::Directory { path, .. } => {
                let path = path.join(MANIFEST_NAME);
                let written = Output::create_shared(&path).and_then(|it| it.commit_with(&content));
                written.map_err(|error| Failure::write_failed(&path, &error))
            }
            Self::S3 { bucket, prefix } => Ok(bucket
                .put(&key_below(prefix, &[MANIFEST_NAME]), content.into())?
                .into_result()?),
        }
    }

    /// Returns the local path to name when the content of a day cannot be written.
    pub(super) fn local_path(&self) -> PathBuf {
        match self {
            Self::Directory { path, .. } => path.clone(),
            Self::S3 { .. } => std::env::temp_dir(),
        }
    }

    /// Opens the file of `day`, or a temporary copy of it.
    pub(super) fn open_day(&self, day: Day) -> Result<File, Failure> {
        match self {
            Self::Directory { path, .. } => {
                let path = path.join(day_directory(day)).join(DAY_FILE_NAME);
                File::open(&path).map_err(|error| Failure::read_failed(&path, &error))
            }
            Self::S3 { bucket, prefix } => Ok(bucket.download(&day_key(prefix, day))?),
        }
    }

    /// Creates or replaces the file of `day`. Returns `false`, and changes nothing, if `content`
    /// does.
    pub(super) fn write_day(
        &self,
        day: Day,
        content: &mut DayContent<'_>,
    ) -> Result<bool, Failure> {
        let failed = |error: io::Error| Failure::write_failed(&self.local_path(), &error);
        match self {
            Self::Directory { path, .. } => {
                let directory = path.join(day_directory(day));
                create_directory(&directory).map_err(failed)?;
                let mut file =
                    Output::create_shared(&directory.join(DAY_FILE_NAME)).map_err(failed)?;
                if !content(&mut file)? {
                    return Ok(false);
                }
                file.commit().map_err(failed)?;
            }
            Self::S3 { bucket, prefix } => {
                let mut file = tempfile::tempfile().map_err(failed)?;
                if !content(&mut file)? {
                    return Ok(false);
                }
                file.rewind().map_err(failed)?;
                bucket.upload(&day_key(prefix, day), &file)?;
            }
        }
        Ok(true)
    }
}

/// Builds the failure for a destination that this run must not write to.
pub(super) fn unusable(destination: &Path, why: String) -> Failure {
    Failure::new(
        ErrorCode::ExportDestination,
        tr!("export-destination-unusable", destination = destination.display()),
        why,
        tr!("export-destination-remedy"),
    )
}

fn create_directory(path: &Path) -> io::Result<()> {
    DirBuilder::new().recursive(true).mode(DIRECTORY_MODE).create(path)
}

fn days_in_directory(path: &Path) -> io::Result<BTreeSet<Day>> {
    let mut days = BTreeSet::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        if let Some(day) = entry.file_name().to_str().and_then(parse_day_directory)
            && entry.path().join(DAY_FILE_NAME).try_exists()?
        {
            days.insert(day);
        }
    }
    Ok(days)
}

fn day_directory(Day(date): Day) -> String {
    format!("{DAY_PREFIX}{date}")
}

fn parse_day_directory(name: &str) -> Option<Day> {
    name.strip_prefix(DAY_PREFIX)?.parse().ok()
}

fn day_key(prefix: &Key, day: Day) -> Key {
    key_below(prefix, &[&day_directory(day), DAY_FILE_NAME])
}

fn key_below(prefix: &Key, names: &[&str]) -> Key {
    prefix.parts().chain(names.iter().map(|name| (*name).into())).collect()
}
