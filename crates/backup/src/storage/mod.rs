//! Files in a directory or below an S3 prefix. Names are relative, with `/` between components.

mod bucket;
mod directory;
mod s3_client;

use std::fs::File;
use std::io;
use std::path::Path;

use bytes::Bytes;
use i18n::tr;
pub use object_store::path::Path as BucketKey;

pub use self::bucket::Bucket;
use self::directory::Directory;
pub use self::s3_client::S3Settings;
use crate::{Error, ErrorKind, Progress};

/// Maximum size of a file that is held in memory: an object, a manifest or a list.
pub(crate) const FILE_BYTES_MAX: u64 = 4 << 30;

/// A file in a listing.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoredFile {
    /// The name without its directory.
    pub name: String,
    pub bytes: u64,
    /// When the file was written, by the storage's clock.
    pub modified_ms: u64,
}

/// The result of replacing or deleting a file.
#[must_use]
pub enum WriteOutcome {
    Done,
    /// A retention rule or a legal hold protects the file.
    Locked(Error),
}

impl WriteOutcome {
    /// Treats a lock as a failure.
    pub fn into_result(self) -> Result<(), Error> {
        match self {
            Self::Done => Ok(()),
            Self::Locked(error) => Err(error),
        }
    }
}

/// The files of an archive. Every write is atomic and durable.
#[derive(Clone)]
pub struct Storage(Backend);

#[derive(Clone)]
enum Backend {
    Directory(Directory),
    S3(Box<Bucket>, BucketKey),
}

fn key(prefix: &BucketKey, name: &str) -> BucketKey {
    prefix.parts().chain(BucketKey::parse(name).unwrap_or_else(|_| name.into()).parts()).collect()
}

fn keys(prefix: &BucketKey, names: &[String]) -> Vec<BucketKey> {
    names.iter().map(|name| key(prefix, name)).collect()
}

impl Storage {
    pub(crate) fn directory(path: &Path) -> Self {
        Self(Backend::Directory(Directory(path.to_owned())))
    }

    pub(crate) fn s3(bucket: Bucket, prefix: BucketKey) -> Self {
        Self(Backend::S3(Box::new(bucket), prefix))
    }

    /// Returns the same storage with short timeouts and without retries.
    pub(crate) fn without_retries(&self) -> Result<Self, Error> {
        Ok(match &self.0 {
            Backend::Directory(_) => self.clone(),
            Backend::S3(bucket, prefix) => Self::s3(bucket.without_retries()?, prefix.clone()),
        })
    }

    /// Returns whether the files are in S3.
    pub fn is_remote(&self) -> bool {
        matches!(self.0, Backend::S3(..))
    }

    /// Returns the path or URL of a file, or with an empty `name` that of the storage.
    pub fn url(&self, name: &str) -> String {
        match &self.0 {
            Backend::Directory(directory) => directory.path(name).display().to_string(),
            Backend::S3(bucket, prefix) => bucket.url(&key(prefix, name)),
        }
    }

    /// Lists the files directly in `directory`, which is empty for the top level. A missing
    /// subdirectory has no files.
    pub fn list(&self, directory: &str) -> Result<Vec<StoredFile>, Error> {
        match &self.0 {
            Backend::Directory(root) => root.list(directory),
            Backend::S3(bucket, prefix) => bucket.list(&key(prefix, directory)),
        }
    }

    /// Reads a file into memory. Returns `None` if the file does not exist.
    pub fn get(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        match &self.0 {
            Backend::Directory(directory) => directory.get(name),
            Backend::S3(bucket, prefix) => bucket.get(&key(prefix, name)),
        }
    }

    pub(crate) fn get_existing(&self, name: &str) -> Result<Vec<u8>, Error> {
        self.get(name)?.ok_or_else(|| self.not_found(name))
    }

    pub(crate) fn not_found(&self, name: &str) -> Error {
        let (kind, file) = (ErrorKind::Read(io::ErrorKind::NotFound), self.url(name));
        let (why, remedy) = (tr!("file-not-found-cause"), tr!("s3-list-remedy"));
        Error::new(kind, tr!("file-read-failed", file), why, remedy)
    }

    /// Like [`Self::get`], for several files at the same time.
    pub(crate) fn get_all(&self, names: &[String]) -> Vec<Result<Option<Vec<u8>>, Error>> {
        match &self.0 {
            Backend::Directory(directory) => names.iter().map(|it| directory.get(it)).collect(),
            Backend::S3(bucket, prefix) => bucket.get_all(&keys(prefix, names)),
        }
    }

    /// Returns whether the first byte of each file can be read now. A listing also shows the objects
    /// in archival storage classes.
    pub fn are_readable(&self, names: &[String]) -> Result<Vec<bool>, Error> {
        match &self.0 {
            Backend::Directory(root) => Ok(names.iter().map(|it| root.is_readable(it)).collect()),
            Backend::S3(bucket, prefix) => bucket.are_readable(&keys(prefix, names)),
        }
    }

    /// Opens a file, or a temporary copy of an S3 object.
    pub(crate) fn open(&self, name: &str) -> Result<File, Error> {
        match &self.0 {
            Backend::Directory(directory) => directory.open(name),
            Backend::S3(bucket, prefix) => bucket.download(&key(prefix, name)),
        }
    }

    /// Creates or replaces a file.
    pub(crate) fn put(&self, name: &str, content: Bytes) -> Result<WriteOutcome, Error> {
        match &self.0 {
            Backend::Directory(root) => root.write(name, &content[..]).map(|()| WriteOutcome::Done),
            Backend::S3(bucket, prefix) => bucket.put(&key(prefix, name), content),
        }
    }

    /// Creates a file and reads it back. A copy that differs is [`ErrorKind::Damaged`], and is
    /// deleted if possible.
    pub fn put_verified(
        &self,
        name: &str,
        content: Vec<u8>,
        progress: &mut dyn Progress,
    ) -> Result<(), Error> {
        let content = Bytes::from(content);
        progress.admit(content.len() as u64)?;
        self.put(name, content.clone())?.into_result()?;
        if content.is_empty() || self.get(name)?.is_some_and(|copy| content == copy) {
            return Ok(());
        }
        let url = self.url(name);
        if let Ok(WriteOutcome::Locked(error)) | Err(error) = self.delete(name) {
            progress.on_warning(&tr!("s3-not-deleted", url, why = error.why));
        }
        Err(Error::damaged(url, tr!("backup-read-back-differs")))
    }

    /// Creates a file from a local file that is positioned at its start.
    pub(crate) fn upload(&self, name: &str, file: &File) -> Result<(), Error> {
        match &self.0 {
            Backend::Directory(directory) => directory.write(name, file),
            Backend::S3(bucket, prefix) => bucket.upload(&key(prefix, name), file),
        }
    }

    /// Deletes the leftovers of interrupted writes. In S3, a lifecycle rule must do that.
    pub(crate) fn delete_partial_files(&self, directory: &str) -> Result<(), Error> {
        match &self.0 {
            Backend::Directory(root) => root.delete_partial_files(directory),
            Backend::S3(..) => Ok(()),
        }
    }

    /// Deletes a file, if it exists.
    pub fn delete(&self, name: &str) -> Result<WriteOutcome, Error> {
        match &self.0 {
            Backend::Directory(directory) => directory.delete(name).map(|()| WriteOutcome::Done),
            Backend::S3(bucket, prefix) => bucket.delete(&key(prefix, name)),
        }
    }
}

/// Splits an `s3://` URL into its bucket and its key. Returns `None` for a local path.
pub fn split_url(argument: &Path) -> Result<Option<(&str, &str)>, Error> {
    let url = argument.to_str().and_then(|text| text.split_once("://"));
    let Some((_, location)) = url.filter(|(scheme, _)| scheme.eq_ignore_ascii_case("s3")) else {
        return Ok(None);
    };
    let (bucket, key) = location.split_once('/').unwrap_or((location, ""));
    let is_valid = |byte: u8| byte.is_ascii_alphanumeric() || b".-_".contains(&byte);
    if bucket.is_empty() || !bucket.bytes().all(is_valid) || location.len() > 1024 {
        return Err(invalid_url(argument));
    }
    Ok(Some((bucket, key)))
}

/// Returns the error for an argument that is neither `s3://BUCKET/PREFIX` nor a directory.
pub(crate) fn invalid_url(argument: &Path) -> Error {
    let what = tr!("s3-failed", url = argument.display());
    Error::new(ErrorKind::InvalidArgument, what, tr!("s3-url-invalid"), tr!("s3-url-remedy"))
}
