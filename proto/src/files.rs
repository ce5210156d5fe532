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
use std::os::fd::{AsFd, AsRawFd};
use std::os::unix::fs::{FileTypeExt, MetadataExt, OpenOptionsExt, PermissionsExt, fchown};
use std::path::{Path, PathBuf};

use ring::rand::{SystemRandom, generate};
use rustix::fs::{AtFlags, CWD, FileType, Mode, fchmod, fstat, linkat};
use rustix::process::{getegid, geteuid, getgroups};
use xxhash_rust::xxh3::xxh3_128;

/// Maximum number of symbolic links followed in one chain, as on Linux.
const LINKS_MAX: usize = 40;
/// The mode of a file that only its owner can read and write.
const PRIVATE_MODE: u32 = 0o600;
/// The mode, before the umask, of a file that its owner and group can read and write.
const SHARED_MODE: u32 = 0o660;
/// Maximum length in bytes of a file name that [`hidden_sibling`] includes unchanged; longer names
/// are hashed. File systems limit names to between 143 and 255 bytes.
const REPEATED_NAME_BYTES_MAX: usize = 120;

/// Returns whether `path` is `-`, which stands for standard input or output. A file of that name
/// must be given as `./-`.
pub fn is_dash(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Returns whether `path` refers to standard input: `-`, `/dev/stdin`, or a link to it.
pub fn is_stdin(path: &Path) -> bool {
    is_dash(path) || descriptor_number(&resolve_symlinks(path)) == Some(0)
}

/// Returns whether `path` refers to standard output: `-`, `/dev/stdout`, or a link to it.
pub fn is_stdout(path: &Path) -> bool {
    is_dash(path) || descriptor_number(&resolve_symlinks(path)) == Some(1)
}

/// Returns whether `path` refers to an output stream: standard output, another open descriptor, a
/// FIFO or a character device.
pub fn is_stream(path: &Path) -> bool {
    let is_special = |found: Metadata| {
        let kind = found.file_type();
        kind.is_fifo() || kind.is_char_device() || kind.is_socket()
    };
    is_dash(path)
        || descriptor_number(&resolve_symlinks(path)).is_some()
        || fs::metadata(path).is_ok_and(is_special)
}

/// Returns whether the permissions of the file at `path`, which has `metadata`, are strict enough
/// for a private key.
///
/// Other users must have no access. Group access is accepted only in the forms that Kubernetes'
/// `fsGroup` produces: this process is in the group, and the file either belongs to another user
/// (a Secret) or is in a setgid directory (a volume).
pub fn is_private(path: &Path, metadata: &Metadata) -> bool {
    let has = |found: &Metadata, bits| Mode::from_raw_mode(found.mode() as _).intersects(bits);
    let is_fs_group = || {
        let mut groups = getgroups().unwrap_or_default().into_iter().chain([getegid()]);
        groups.any(|group| group.as_raw() == metadata.gid())
            && (metadata.uid() != geteuid().as_raw()
                || fs::metadata(parent(path)).is_ok_and(|directory| has(&directory, Mode::SGID)))
    };
    !has(metadata, Mode::RWXO) && (!has(metadata, Mode::RWXG) || is_fs_group())
}

/// Removes the group and other permissions of the regular file behind `stream`, which a shell's
/// redirection creates readable by all users. Does nothing for a pipe or terminal.
pub fn restrict_to_owner(stream: impl AsFd) {
    if let Ok(found) = fstat(&stream)
        && FileType::from_raw_mode(found.st_mode).is_file()
    {
        // Fails for another user's file, as under `runuser`, and on file systems without modes. The
        // write must still succeed there.
        let _ = fchmod(&stream, Mode::from_raw_mode(found.st_mode) & Mode::RWXU);
    }
}

/// Returns whether writing to `path` would overwrite existing data.
pub fn would_overwrite(path: &Path) -> bool {
    !is_stream(path) && path.exists()
}

/// Returns the path `.NAME.EXTENSION` in the directory of `path`. A long name is replaced by its
/// hash, so that the result is a valid file name.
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

/// Opens `path` for reading; `-` means standard input.
///
/// # Errors
///
/// Returns any error from [`File::open`], or [`ErrorKind::IsADirectory`] for a directory.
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

/// Copies a stream to a private, unnamed file in `TMPDIR`, and returns that file positioned at its
/// start.
///
/// # Errors
///
/// Fails if the stream cannot be read or `TMPDIR` is full.
pub fn temporary_copy(mut file: File) -> io::Result<File> {
    let mut copy = create_unnamed_file(&std::env::temp_dir())?;
    io::copy(&mut file, &mut copy)?;
    copy.rewind()?;
    Ok(copy)
}

/// Creates a private file that disappears when it is closed.
fn create_unnamed_file(directory: &Path) -> io::Result<File> {
    let random = generate::<[u8; 8]>(&SystemRandom::new()).map_err(|_| ErrorKind::Other)?;
    let path = directory.join(format!(".quorumcall-{:016x}", u64::from_be_bytes(random.expose())));
    let file = create_new(&path, PRIVATE_MODE)?;
    fs::remove_file(&path)?;
    Ok(file)
}

/// Creates a file in `directory` that disappears when it is closed, unless its [`descriptor_path`]
/// is linked first. Returns `None` if the file system, such as NFS, does not support that.
#[cfg(target_os = "linux")]
fn create_linkable_file(directory: &Path, mode: u32) -> Option<File> {
    use rustix::fs::OFlags;

    let flags = OFlags::TMPFILE | OFlags::RDWR | OFlags::CLOEXEC;
    let file = File::from(rustix::fs::open(directory, flags, Mode::from_raw_mode(mode)).ok()?);
    descriptor_path(&file).exists().then_some(file)
}

#[cfg(not(target_os = "linux"))]
fn create_linkable_file(_directory: &Path, _mode: u32) -> Option<File> {
    None
}

fn descriptor_path(file: &File) -> PathBuf {
    format!("/proc/self/fd/{}", file.as_raw_fd()).into()
}

fn create_new(path: &Path, mode: u32) -> io::Result<File> {
    OpenOptions::new().read(true).write(true).create_new(true).mode(mode).open(path)
}

fn parent(path: &Path) -> &Path {
    path.parent().filter(|parent| !parent.as_os_str().is_empty()).unwrap_or(Path::new("."))
}

/// Resolves the symbolic links at `path`, even if the final target does not exist. Stops at a path
/// that refers to a file descriptor of this process.
fn resolve_symlinks(path: &Path) -> PathBuf {
    let mut path = path.to_owned();
    for _ in 0..LINKS_MAX {
        match fs::read_link(&path) {
            Ok(target) if descriptor_number(&path).is_none() => path = parent(&path).join(target),
            _ => break,
        }
    }
    path
}

/// Returns the number of this process's file descriptor that a path such as `/dev/fd/3` refers to,
/// if any.
fn descriptor_number(path: &Path) -> Option<u32> {
    let number = path.file_name()?.to_str()?.parse().ok()?;
    let own = fs::canonicalize("/proc/self/fd").ok()?;
    (fs::canonicalize(parent(path)).ok()? == own).then_some(number)
}

/// An output file or stream, named on the command line and open for writing. A regular file is
/// changed only by [`commit`](Self::commit).
#[derive(Debug)]
pub struct Output {
    file: File,
    commit: CommitMode,
}

/// How the data written to an `Output` reaches its target file or stream.
#[derive(Debug)]
enum CommitMode {
    /// The data is written directly to the target.
    Direct,
    /// The data is written to a temporary file, which then replaces the target atomically.
    Rename {
        temporary: PathBuf,
        target: PathBuf,
        /// The empty, locked file at `temporary`, if the data is in an unnamed file. A killed process
        /// then leaves no data behind.
        placeholder: Option<File>,
    },
    /// The data is copied into the target on commit, because a rename would lose the target's hard
    /// links or owner, or is not permitted.
    Overwrite(File),
}

impl Output {
    /// Opens the file or stream at `path` for writing. A new file gets mode 0600, and an existing
    /// file keeps its mode. For a FIFO, blocks until there is a reader.
    ///
    /// # Errors
    ///
    /// Fails if the target is not writable or another process is writing it.
    pub fn create(path: &Path) -> io::Result<Self> {
        Self::with_modes(path, PRIVATE_MODE, 0o777)
    }

    /// Like [`create`](Self::create), but the umask decides the group's access to a new file.
    ///
    /// # Errors
    ///
    /// Fails if the target is not writable or another process is writing it.
    pub fn create_shared(path: &Path) -> io::Result<Self> {
        Self::with_modes(path, SHARED_MODE, 0o777)
    }

    /// Opens `path` for writing a private key. Unlike [`create`](Self::create), removes the group
    /// and other permissions of an existing file, including one behind an open descriptor.
    ///
    /// # Errors
    ///
    /// Fails if the target is not writable or another process is writing it.
    pub fn create_secret(path: &Path) -> io::Result<Self> {
        let output = Self::with_modes(path, PRIVATE_MODE, 0o700)?;
        if is_stream(path) {
            restrict_to_owner(&output.file);
        }
        Ok(output)
    }

    /// A new file gets `new_mode`, and an existing file keeps the permissions in `mask`.
    fn with_modes(path: &Path, new_mode: u32, mask: u32) -> io::Result<Self> {
        let direct = |file| Ok(Self { file, commit: CommitMode::Direct });
        if is_stdout(path) {
            return direct(io::stdout().as_fd().try_clone_to_owned()?.into());
        }
        if is_stream(path) {
            return direct(OpenOptions::new().append(true).open(path)?);
        }
        let target = resolve_symlinks(path);
        let existing = match fs::metadata(&target) {
            Ok(existing) if existing.is_file() => existing,
            // A block device. Opening a directory fails with the right error.
            Ok(_) => return direct(OpenOptions::new().write(true).open(&target)?),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                return Self::create_part_file(&target, new_mode);
            }
            Err(error) => return Err(error),
        };
        let mode = Permissions::from_mode(existing.mode() & mask);
        let replacement = match Self::create_part_file(&target, PRIVATE_MODE) {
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
            let staged = create_unnamed_file(parent(&target));
            let staged = staged.or_else(|_| create_unnamed_file(&std::env::temp_dir()))?;
            Ok(Self { file: staged, commit: CommitMode::Overwrite(file) })
        };
        // Another user's file in a writable directory can still be replaced, as `mv` does.
        overwrite().or(replacement)
    }

    /// Creates the temporary file `.TARGET.quorumcall-part`, replacing any left by an interrupted
    /// run. The file is locked, so that a concurrent writer does not treat it as stale.
    fn create_part_file(target: &Path, mode: u32) -> io::Result<Self> {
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
        let file = create_new(&temporary, mode)?;
        // A file system without locks only loses the protection against concurrent writers.
        let _ = file.try_lock();
        let (file, placeholder) = match create_linkable_file(parent(target), mode) {
            Some(unnamed) => {
                // Takes over the lock when it replaces the placeholder.
                let _ = unnamed.try_lock();
                (unnamed, Some(file))
            }
            None => (file, None),
        };
        let target = target.to_owned();
        Ok(Self { file, commit: CommitMode::Rename { temporary, target, placeholder } })
    }

    /// Returns whether data is written directly to the target, in which case it cannot be read
    /// back.
    pub fn is_direct(&self) -> bool {
        matches!(self.commit, CommitMode::Direct)
    }

    /// Returns whether the output goes to a terminal.
    pub fn is_terminal(&self) -> bool {
        io::IsTerminal::is_terminal(&self.file)
    }

    /// Syncs the written data to disk and opens it for verification. This rewinds the output, so
    /// nothing may be written afterwards unless it was empty.
    ///
    /// # Errors
    ///
    /// Fails on an I/O error, or if the output [is direct](Self::is_direct).
    pub fn read_back(&mut self) -> io::Result<File> {
        self.file.sync_all()?;
        self.file.rewind()?;
        self.file.try_clone()
    }

    /// Stores the written data durably at the target path.
    ///
    /// # Errors
    ///
    /// Fails on an I/O error, such as a full disk.
    pub fn commit(mut self) -> io::Result<()> {
        match &mut self.commit {
            CommitMode::Direct => match self.file.sync_all() {
                // Pipes, terminals and `/dev/null` cannot be synced.
                Err(error) if error.kind() == ErrorKind::InvalidInput => Ok(()),
                synced => synced,
            },
            CommitMode::Rename { temporary, target, placeholder } => {
                self.file.sync_all()?;
                if placeholder.is_some() {
                    fs::remove_file(&temporary)?;
                    let unnamed = descriptor_path(&self.file);
                    linkat(CWD, unnamed, CWD, temporary.as_path(), AtFlags::SYMLINK_FOLLOW)?;
                    // Persists the link count.
                    self.file.sync_all()?;
                }
                fs::rename(temporary, &target)?;
                let directory = parent(target).to_owned();
                self.commit = CommitMode::Direct;
                match File::open(directory) {
                    // A drop-box directory is writable but not readable, so it cannot be synced.
                    Err(error) if error.kind() == ErrorKind::PermissionDenied => Ok(()),
                    directory => directory?.sync_all(),
                }
            }
            CommitMode::Overwrite(target) => {
                self.file.rewind()?;
                let length = io::copy(&mut self.file, target)?;
                target.set_len(length)?;
                target.sync_all()
            }
        }
    }

    /// Writes `content` and [commits](Self::commit) the output.
    ///
    /// # Errors
    ///
    /// Fails on an I/O error, such as a full disk or a broken pipe.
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
        if let CommitMode::Rename { temporary, .. } = &self.commit {
            // If this fails, the next run removes the file.
            let _ = fs::remove_file(temporary);
        }
    }
}
