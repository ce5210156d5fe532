//! Private, durable files below an existing directory.
//!
//! The directory itself is never created, because a missing one may be a share that is not mounted.

use std::fs::{self, DirBuilder, File};
use std::io::{self, ErrorKind, Read};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};
use std::time::{Duration, UNIX_EPOCH};

use i18n::tr;
use proto::files::Output;

use super::{FILE_BYTES_MAX, StoredFile};
use crate::Error;

/// The age at which a temporary file can no longer belong to a running writer.
const PARTIAL_FILE_AGE_MAX: Duration = Duration::from_secs(86_400);

#[derive(Clone)]
pub(super) struct Directory(pub PathBuf);

/// Converts the error for a missing file into `None`.
fn if_found<T>(result: io::Result<T>) -> io::Result<Option<T>> {
    match result {
        Err(error) if error.kind() == ErrorKind::NotFound => Ok(None),
        result => result.map(Some),
    }
}

impl Directory {
    pub fn path(&self, name: &str) -> PathBuf {
        if name.is_empty() { self.0.clone() } else { self.0.join(name) }
    }

    pub fn list(&self, directory: &str) -> Result<Vec<StoredFile>, Error> {
        let path = self.path(directory);
        let listed = match list_files(&path) {
            Err(error) if error.kind() == ErrorKind::NotFound && self.0.is_dir() => Ok(Vec::new()),
            listed => listed,
        };
        let remedy = tr!("backup-directory-remedy");
        listed.map_err(|error| Error::read_failed(path.display(), &error).with_remedy(remedy))
    }

    pub fn open(&self, name: &str) -> Result<File, Error> {
        let path = self.path(name);
        File::open(&path).map_err(|error| Error::read_failed(path.display(), &error))
    }

    pub fn get(&self, name: &str) -> Result<Option<Vec<u8>>, Error> {
        let path = self.path(name);
        let read = fs::metadata(&path).and_then(|found| match found.len() {
            _ if !found.is_file() => Err(ErrorKind::InvalidInput.into()),
            0..=FILE_BYTES_MAX => fs::read(&path),
            _ => Err(ErrorKind::FileTooLarge.into()),
        });
        if_found(read).map_err(|error| Error::read_failed(path.display(), &error))
    }

    pub fn is_readable(&self, name: &str) -> bool {
        File::open(self.path(name)).and_then(|mut file| file.read_exact(&mut [0])).is_ok()
    }

    pub fn write(&self, name: &str, mut content: impl Read) -> Result<(), Error> {
        let path = self.path(name);
        let written = self.create_parents(name).and_then(|()| {
            let mut output = Output::create(&path)?;
            io::copy(&mut content, &mut output)?;
            output.commit()
        });
        written.map_err(|error| Error::write_failed(path.display(), &error))
    }

    fn create_parents(&self, name: &str) -> io::Result<()> {
        let mut parent = self.0.clone();
        for (end, _) in name.match_indices('/') {
            let directory = self.path(&name[..end]);
            match DirBuilder::new().mode(0o700).create(&directory) {
                Ok(()) => File::open(&parent)?.sync_all()?,
                Err(error) if error.kind() == ErrorKind::AlreadyExists => {}
                Err(error) => return Err(error),
            }
            parent = directory;
        }
        Ok(())
    }

    /// Deletes the temporary files that killed writers left in `directory`. On file systems without
    /// unnamed files, such as NFS, they hold data.
    pub fn delete_partial_files(&self, directory: &str) -> Result<(), Error> {
        let now = UNIX_EPOCH.elapsed().unwrap_or_default();
        let cutoff_ms = now.saturating_sub(PARTIAL_FILE_AGE_MAX).as_millis() as u64;
        for StoredFile { name, modified_ms, .. } in self.list(directory)? {
            if name.starts_with('.')
                && name.ends_with(".quorumcall-part")
                && modified_ms < cutoff_ms
            {
                Self(self.path(directory)).delete(&name)?;
            }
        }
        Ok(())
    }

    pub fn delete(&self, name: &str) -> Result<(), Error> {
        let path = self.path(name);
        // A manifest must not reappear after a power cut without the objects that were deleted next.
        let sync = |()| if name.contains('/') { Ok(()) } else { File::open(&self.0)?.sync_all() };
        let deleted = if_found(fs::remove_file(&path).and_then(sync));
        deleted.map(drop).map_err(|error| Error::write_failed(path.display(), &error))
    }
}

fn list_files(path: &Path) -> io::Result<Vec<StoredFile>> {
    let mut files = Vec::new();
    for entry in fs::read_dir(path)? {
        let entry = entry?;
        // A concurrent job may have deleted the file.
        let Some(found) = if_found(fs::metadata(entry.path()))? else { continue };
        if let (true, Ok(name)) = (found.is_file(), entry.file_name().into_string()) {
            let modified = found.modified()?.duration_since(UNIX_EPOCH).unwrap_or_default();
            let modified_ms = modified.as_millis() as u64;
            files.push(StoredFile { name, bytes: found.len(), modified_ms });
        }
    }
    Ok(files)
}
