//! Reads a single-file or incremental backup as one sequence of items.

use std::cell::Cell;
use std::fs::File;
use std::io::{self, Read, Seek};
use std::path::Path;
use std::rc::Rc;

use acd::Centre;
use bytes::Bytes;
use i18n::tr;
use proto::backup::PIECE_BYTES;
use proto::encrypted;
use proto::stored::v1::backup_item::Item;

use crate::manifest::Manifest;
use crate::summary::{Inspector, ItemReader};
use crate::{Archive, Error, Progress, StoredBackup, Summary, passphrase};

/// The part of a backup to read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Content {
    All,
    /// Everything except `Records` and `AssetData` items. The objects of an incremental backup are
    /// neither downloaded nor verified.
    Outline,
}

/// A backup that is open for reading.
pub struct BackupReader<'a> {
    name: String,
    is_encrypted: bool,
    /// Whether to mark the damaged objects of an incremental backup, so that no save reuses them.
    pub marks_damage: bool,
    input: Input<'a>,
}

enum Input<'a> {
    File {
        file: File,
        /// The input of the first pass, which must not seek because the file may be a pipe.
        unread: Option<Box<dyn Read + Send>>,
    },
    Manifest {
        archive: &'a Archive,
        encrypted: Bytes,
    },
}

/// Counts the bytes that are read, because a pipe has no size.
struct CountingReader(Box<dyn Read + Send>, Rc<Cell<u64>>);

impl Read for CountingReader {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let read = self.0.read(buffer)?;
        self.1.set(self.1.get() + read as u64);
        Ok(read)
    }
}

impl Archive {
    /// Opens one of this archive's backups. A single-file backup in S3 is downloaded to `TMPDIR`.
    pub fn reader(
        &self,
        backup: &StoredBackup,
        progress: &mut dyn Progress,
    ) -> Result<BackupReader<'_>, Error> {
        let StoredBackup { url, file_name, .. } = backup;
        if self.storage().is_remote() {
            progress.on_message(&tr!("s3-downloading", url));
        }
        if !backup.incremental {
            return BackupReader::from_file(Path::new(url), self.storage().open(file_name)?);
        }
        let encrypted = self.storage().get_existing(file_name)?.into();
        let input = Input::Manifest { archive: self, encrypted };
        Ok(BackupReader { name: url.clone(), is_encrypted: true, marks_damage: false, input })
    }
}

impl BackupReader<'static> {
    /// Opens a single-file backup. Only a seekable file can be read more than once.
    pub fn from_file(name: &Path, file: File) -> Result<Self, Error> {
        let name = name.display().to_string();
        let opened = file.try_clone().and_then(encrypted::is_encrypted);
        let (is_encrypted, unread) = opened.map_err(|error| Error::read_failed(&name, &error))?;
        let input = Input::File { file, unread: Some(Box::new(unread)) };
        Ok(Self { name, is_encrypted, marks_damage: false, input })
    }
}

impl BackupReader<'_> {
    /// Returns the backup's path or URL.
    pub fn name(&self) -> &str {
        &self.name
    }

    pub fn is_encrypted(&self) -> bool {
        self.is_encrypted
    }

    /// Returns the file of a single-file backup, which may be a downloaded copy.
    pub fn file(&self) -> Option<&File> {
        match &self.input {
            Input::File { file, .. } => Some(file),
            Input::Manifest { .. } => None,
        }
    }

    /// Verifies the backup, and returns its summary.
    pub fn verify(
        &mut self,
        content: Content,
        passphrase: Option<&str>,
        progress: &mut dyn Progress,
    ) -> Result<Summary, Error> {
        self.read(content, passphrase, progress, |_| Ok::<_, Error>(())).map(|(summary, _)| summary)
    }

    /// Passes each item to `on_item`, and returns the summary and the state. The items are verified
    /// only once this succeeds.
    pub fn read<E: From<Error>>(
        &mut self,
        content: Content,
        passphrase: Option<&str>,
        progress: &mut dyn Progress,
        mut on_item: impl FnMut(&Item) -> Result<(), E>,
    ) -> Result<(Summary, Centre), E> {
        let mut inspector = Inspector::new(&self.name);
        let bytes = self.read_items(content, passphrase, progress, |item| {
            inspector.push(item)?;
            on_item(item)
        })?;
        let truncated = || Error::damaged(&self.name, tr!("backup-state-truncated"));
        let centre = inspector.centre.take().ok_or_else(truncated)?;
        Ok((inspector.finish(bytes, self.is_encrypted), centre))
    }

    /// Like [`Self::read`], without rebuilding the state in memory. Returns the backup's size.
    pub fn read_items<E: From<Error>>(
        &mut self,
        content: Content,
        passphrase: Option<&str>,
        progress: &mut dyn Progress,
        mut on_item: impl FnMut(&Item) -> Result<(), E>,
    ) -> Result<u64, E> {
        let name = self.name.as_str();
        let mut emit = |item: &Item| -> Result<(), E> {
            let is_data = matches!(item, Item::Records(_) | Item::AssetData(_));
            if is_data && content == Content::Outline { Ok(()) } else { on_item(item) }
        };
        let bytes = match &mut self.input {
            Input::File { file, unread } => {
                let input = match unread.take() {
                    Some(input) => input,
                    None => {
                        let rewound = file.rewind().and_then(|()| file.try_clone());
                        Box::new(rewound.map_err(|error| Error::read_failed(name, &error))?)
                    }
                };
                read_file(name, input, passphrase, progress, &mut emit)?
            }
            Input::Manifest { archive, encrypted } => {
                let manifest = Manifest::decrypt(name, encrypted.clone(), passphrase)?;
                match content {
                    Content::All => {
                        manifest.assemble(archive, self.marks_damage, progress, &mut emit)?
                    }
                    Content::Outline => {
                        manifest.for_each_item(|item| emit(&item))?;
                        manifest.object_bytes().saturating_add(encrypted.len() as u64)
                    }
                }
            }
        };
        Ok(bytes)
    }
}

/// Passes the items of a single-file backup to `emit`. Returns the file's size.
fn read_file<E: From<Error>>(
    name: &str,
    input: Box<dyn Read + Send>,
    passphrase: Option<&str>,
    progress: &mut dyn Progress,
    emit: &mut dyn FnMut(&Item) -> Result<(), E>,
) -> Result<u64, E> {
    let bytes = Rc::new(Cell::new(0));
    let input = CountingReader(input, bytes.clone());
    let mut input = passphrase::decrypt(name, input, passphrase.as_slice())?;
    let (mut reader, mut piece) = (ItemReader::new(name), vec![0; PIECE_BYTES]);
    loop {
        progress.admit(0)?;
        match input.read(&mut piece) {
            Ok(0) => break,
            Ok(read) => reader.push(&piece[..read], |item| emit(&item))?,
            Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
            Err(error) => return Err(Error::read_failed(name, &error).into()),
        }
    }
    reader.finish()?;
    Ok(bytes.get())
}
