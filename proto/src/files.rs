//! File arguments of commands, with the conventions of standard Unix tools.
//!
//! | argument | read | written |
//! |---|---|---|
//! | `-` | standard input | standard output |
//! | `/dev/stdout`, `/dev/fd/N` | as usual | appended to the open descriptor, never truncated or replaced |
//! | FIFO, device | as usual | in place, never replaced |
//! | symbolic link | followed | followed; the link stays |
//! | regular file | as usual | replaced when the new content is complete; keeps its mode, owner and hard links |

use std::ffi::OsString;
use std::fs::{self, File, Metadata, OpenOptions, Permissions, TryLockError};
use std::io::{self, ErrorKind, Seek, Write};
use std::os::fd::AsFd;
use std::os::unix::fs::{FileTypeExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

use ring::rand::{SystemRandom, generate};
use xxhash_rust::xxh3::xxh3_128;

/// Linux's limit on a chain of symbolic links.
const LINKS_MAX: usize = 40;
/// The mode of a file that only its owner can read and write.
const PRIVATE_MODE: u32 = 0o600;
/// The longest file name that [`hidden_sibling`] repeats. File systems allow names of 143 to 255 bytes.
const REPEATED_NAME_BYTES_MAX: usize = 120;

/// Whether the argument is `-`. A file of that name is `./-`.
pub fn is_dash(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Whether the argument names standard input: `-`, `/dev/stdin`, or a link to it.
pub fn is_stdin(path: &Path) -> bool {
    is_dash(path) || descriptor(&resolve(path)) == Some(0)
}

/// Whether the argument names standard output: `-`, `/dev/stdout`, or a link to it.
pub fn is_stdout(path: &Path) -> bool {
    is_dash(path) || descriptor(&resolve(path)) == Some(1)
}

/// Whether output to this argument is a stream: standard output, another open descriptor, a FIFO or a character device.
pub fn is_stream(path: &Path) -> bool {
    let is_special = |found: Metadata| {
        let kind = found.file_type();
        kind.is_fifo() || kind.is_char_device() || kind.is_socket()
    };
    is_dash(path)
        || descriptor(&resolve(path)).is_some()
        || fs::metadata(path).is_ok_and(is_special)
}

/// Whether output to this argument would overwrite existing data.
pub fn would_overwrite(path: &Path) -> bool {
    !is_stream(path) && path.exists()
}

/// Returns the path `.NAME.EXTENSION` in the directory of `path`. A long name is replaced by its hash, so that the result is
/// a valid file name.
pub fn hidden_sibling(path: &Path, extension: &str) -> PathBuf {
    let name = path.file_name().unwrap_or_default();
    let mut sibling = OsString::from(".");
    match name.len() <= REPEATED_NAME_BYTES_MAX {
        true => sibling.push(name),
        false => sibling.push(format!("{:032x}", xxh3_128(name.as_encoded_bytes()))),
    }
    sibling.push(format!(".{extension}"));
    path.with_file_name(sibling)
}

/// Opens an argument for reading.
///
/// # Errors
///
/// Those of [`File::open`], and [`ErrorKind::IsADirectory`].
pub fn open(path: &Path) -> io::Result<File> {
    let file = match is_stdin(path) {
        true => File::from(io::stdin().as_fd().try_clone_to_owned()?),
        false => File::open(path)?,
    };
    match file.metadata()?.is_dir() {
        true => Err(ErrorKind::IsADirectory.into()),
        false => Ok(file),
    }
}

/// Opens an argument that is read more than once. A stream is first copied to an unnamed file in `TMPDIR`.
///
/// # Errors
///
/// Those of [`open`]; the copy failed.
pub fn open_seekable(path: &Path) -> io::Result<File> {
    let file = open(path)?;
    let kind = file.metadata()?.file_type();
    // A character device may never end, and `/dev/null` needs no copy.
    if kind.is_file() || kind.is_block_device() || kind.is_char_device() {
        return Ok(file);
    }
    temporary_copy(file)
}

/// Copies a stream to a private, unnamed file in `TMPDIR`, positioned at its start.
///
/// # Errors
///
/// The stream cannot be read, or `TMPDIR` has no room.
pub fn temporary_copy(mut file: File) -> io::Result<File> {
    let mut copy = unnamed_file(&std::env::temp_dir())?;
    io::copy(&mut file, &mut copy)?;
    copy.rewind()?;
    Ok(copy)
}

/// Creates a private file that disappears when it is closed.
fn unnamed_file(directory: &Path) -> io::Result<File> {
    let random = generate::<[u8; 8]>(&SystemRandom::new()).map_err(|_| ErrorKind::Other)?;
    let path = directory.join(format!(".quorumcall-{:016x}", u64::from_be_bytes(random.expose())));
    let file = create_new(&path)?;
    fs::remove_file(&path)?;
    Ok(file)
}

fn create_new(path: &Path) -> io::Result<File> {
    OpenOptions::new().read(true).write(true).create_new(true).mode(PRIVATE_MODE).open(path)
}

fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Follows symbolic links, including a dangling one. Stops at a descriptor of this process.
fn resolve(path: &Path) -> PathBuf {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        match fs::read_link(&path) {
            Ok(target) if descriptor(&path).is_none() => path = parent(&path).join(target),
            _ => break,
        }
    }
    path
}

/// The number of the descriptor that a path such as `/dev/fd/3` names.
fn descriptor(path: &Path) -> Option<u32> {
    let number = path.file_name()?.to_str()?.parse().ok()?;
    let own = fs::canonicalize("/proc/self/fd").ok()?;
    (fs::canonicalize(parent(path)).ok()? == own).then_some(number)
}

/// An output argument that is being written. A regular file changes only at [`commit`](Self::commit).
#[derive(Debug)]
pub struct Output {
    file: File,
    commit: Commit,
}

/// How the written bytes reach the target.
#[derive(Debug)]
enum Commit {
    /// They are written directly.
    Direct,
    /// A temporary file replaces the target atomically.
    Rename { temporary: PathBuf, target: PathBuf },
    /// They are copied into the target, because a rename would lose its hard links or owner, or is not permitted.
    Overwrite(File),
}

impl Output {
    /// Opens an output argument. A new file gets mode 0600, and an existing one keeps its mode. Blocks until a FIFO has a
    /// reader.
    ///
    /// # Errors
    ///
    /// The target cannot be written, or another process is writing it.
    pub fn create(path: &Path) -> io::Result<Self> {
        Self::with_mask(path, 0o777)
    }

    /// Like [`create`](Self::create), for a private key: an existing file loses the permissions of its group and of others.
    ///
    /// # Errors
    ///
    /// Those of [`create`](Self::create).
    pub fn create_secret(path: &Path) -> io::Result<Self> {
        Self::with_mask(path, 0o700)
    }

    fn with_mask(path: &Path, mask: u32) -> io::Result<Self> {
        let direct = |file| Ok(Self { file, commit: Commit::Direct });
        if is_stdout(path) {
            return direct(io::stdout().as_fd().try_clone_to_owned()?.into());
        }
        if is_stream(path) {
            return direct(OpenOptions::new().append(true).open(path)?);
        }
        let target = resolve(path);
        let existing = match fs::metadata(&target) {
            Ok(existing) if existing.is_file() => existing,
            // A block device. Opening a directory fails with the right error.
            Ok(_) => return direct(OpenOptions::new().write(true).open(&target)?),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                return Self::create_part_file(&target);
            }
            Err(error) => return Err(error),
        };
        let mode = Permissions::from_mode(existing.mode() & mask);
        let replacement = match Self::create_part_file(&target) {
            Err(error) if error.kind() == ErrorKind::ResourceBusy => return Err(error),
            replacement => replacement,
        };
        if let Ok(Self { file, .. }) = &replacement
            && existing.nlink() == 1
            // The devices differ if the target is a bind mount.
            && file.metadata()?.dev() == existing.dev()
            && fchown(file, Some(existing.uid()), Some(existing.gid())).is_ok()
        {
            file.set_permissions(mode)?;
            return replacement;
        }
        let overwrite = || -> io::Result<Self> {
            let file = OpenOptions::new().write(true).open(&target)?;
            if existing.mode() & 0o777 != mode.mode() {
                file.set_permissions(mode)?;
            }
            let staged = unnamed_file(parent(&target));
            let staged = staged.or_else(|_| unnamed_file(&std::env::temp_dir()))?;
            Ok(Self { file: staged, commit: Commit::Overwrite(file) })
        };
        // Another user's file in a writable directory can still be replaced, as `mv` does.
        overwrite().or(replacement)
    }

    /// Creates `.TARGET.quorumcall-part`, replacing the remains of an interrupted run. The file is locked, so that a concurrent
    /// writer does not mistake it for such remains.
    fn create_part_file(target: &Path) -> io::Result<Self> {
        // `Path::file_name` ignores a trailing slash.
        if target.as_os_str().as_encoded_bytes().ends_with(b"/") {
            return Err(ErrorKind::IsADirectory.into());
        }
        let temporary = hidden_sibling(target, "quorumcall-part");
        if let Ok(found) = fs::symlink_metadata(&temporary) {
            let is_locked = |file: File| matches!(file.try_lock(), Err(TryLockError::WouldBlock));
            if found.is_file() && File::open(&temporary).is_ok_and(is_locked) {
                return Err(ErrorKind::ResourceBusy.into());
            }
            fs::remove_file(&temporary)?;
        }
        let file = create_new(&temporary)?;
        // A file system without locks only loses the protection against concurrent writers.
        let _ = file.try_lock();
        Ok(Self { file, commit: Commit::Rename { temporary, target: target.to_owned() } })
    }

    /// Whether the bytes go directly to the target, so that they cannot be read back.
    pub fn is_direct(&self) -> bool {
        matches!(self.commit, Commit::Direct)
    }

    /// Whether the target is a terminal.
    pub fn is_terminal(&self) -> bool {
        io::IsTerminal::is_terminal(&self.file)
    }

    /// Syncs what was written and opens it for verification. Nothing may be written afterwards.
    ///
    /// # Errors
    ///
    /// The disk failed, or the output [is direct](Self::is_direct).
    pub fn read_back(&mut self) -> io::Result<File> {
        self.file.sync_all()?;
        self.file.rewind()?;
        self.file.try_clone()
    }

    /// Makes the content durable under the target's name.
    ///
    /// # Errors
    ///
    /// The disk failed or is full.
    pub fn commit(mut self) -> io::Result<()> {
        match &mut self.commit {
            Commit::Direct => match self.file.sync_all() {
                // Pipes, terminals and `/dev/null` cannot be synced.
                Err(error) if error.kind() == ErrorKind::InvalidInput => Ok(()),
                synced => synced,
            },
            Commit::Rename { temporary, target } => {
                self.file.sync_all()?;
                fs::rename(temporary, &target)?;
                let directory = parent(target).to_owned();
                self.commit = Commit::Direct;
                match File::open(directory) {
                    // A drop-box directory is writable but not readable, so it cannot be synced.
                    Err(error) if error.kind() == ErrorKind::PermissionDenied => Ok(()),
                    directory => directory?.sync_all(),
                }
            }
            Commit::Overwrite(target) => {
                self.file.rewind()?;
                let length = io::copy(&mut self.file, target)?;
                target.set_len(length)?;
                target.sync_all()
            }
        }
    }

    /// Writes the whole content and [commits](Self::commit) it.
    ///
    /// # Errors
    ///
    /// The disk failed or is full, or the reader of a pipe is gone.
    pub fn commit_with(mut self, content: &[u8]) -> io::Result<()> {
        self.write_all(content)?;
        self.commit()
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

impl Drop for Output {
    fn drop(&mut self) {
        if let Commit::Rename { temporary, .. } = &self.commit {
            // If this fails, the next run removes the file.
            let _ = fs::remove_file(temporary);
        }
    }
}
