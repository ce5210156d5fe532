//! File access with explicit syncs. After a crash, unsynced data may be missing or incomplete.
//! [`DiskFile::sync`] persists contents and [`Disk::sync_dir`] persists names.

use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use rustix::fs::StatVfs;

/// A node's data directory. Paths are relative to it and use `/` as the separator.
///
/// All calls block, so long writes belong on a separate thread
/// ([`openraft_rt::AsyncRuntime::spawn_blocking`]).
pub trait Disk: Send + Sync + 'static {
    /// Returns the sorted file names in a directory, or an empty list if it does not exist.
    fn list(&self, dir: &str) -> io::Result<Vec<String>>;
    /// Creates an empty file for writing, along with its directory if necessary.
    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>>;
    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>>;
    /// Opens an existing file for reading and for overwriting parts of it. Only the on-disk record
    /// index needs this.
    fn open_for_update(&self, _path: &str) -> io::Result<Box<dyn DiskFile>> {
        Err(io::ErrorKind::Unsupported.into())
    }
    /// Renames a file within its directory, replacing any existing file of that name.
    fn rename(&self, from: &str, to: &str) -> io::Result<()>;
    fn remove(&self, path: &str) -> io::Result<()>;
    /// Makes a directory's entries durable.
    fn sync_dir(&self, dir: &str) -> io::Result<()>;
    /// Returns the free and total space of the file system.
    fn space(&self) -> io::Result<DiskSpace>;
}

/// File system space, in bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct DiskSpace {
    /// Bytes available to the node.
    pub free: u64,
    /// Used plus available bytes, as in the `Use%` of `df`. Excludes reserved space, which can be
    /// most of a disk.
    pub size: u64,
}

impl From<StatVfs> for DiskSpace {
    fn from(file_system: StatVfs) -> Self {
        let StatVfs { f_frsize, f_blocks, f_bfree, f_bavail, .. } = file_system;
        let used = f_blocks.saturating_sub(f_bfree);
        Self {
            free: f_bavail.saturating_mul(f_frsize),
            size: used.saturating_add(f_bavail).saturating_mul(f_frsize),
        }
    }
}

pub trait DiskFile: Send {
    /// Writes all of `bytes` at `offset`, which may be the end of the file.
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()>;
    /// Fills `buffer`, stopping early only at the end of the file. Returns the number of bytes
    /// read.
    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize>;
    fn length(&self) -> io::Result<u64>;
    /// Makes the file's contents durable.
    fn sync(&mut self) -> io::Result<()>;
}

#[derive(Clone, Debug)]
pub struct RealDisk {
    root: PathBuf,
}

impl RealDisk {
    /// Creates a disk for the directory `root`, which need not exist yet.
    pub fn new(root: impl Into<PathBuf>) -> Self {
        Self { root: root.into() }
    }

    pub fn root(&self) -> &Path {
        &self.root
    }
}

impl Disk for RealDisk {
    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        let entries = match fs::read_dir(self.root.join(dir)) {
            Ok(entries) => entries,
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(Vec::new()),
            Err(error) => return Err(error),
        };
        let mut names = Vec::new();
        for entry in entries {
            let entry = entry?;
            if entry.file_type()?.is_file()
                && let Ok(name) = entry.file_name().into_string()
            {
                names.push(name);
            }
        }
        names.sort();
        Ok(names)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let path = self.root.join(path);
        if let Some(dir) = path.parent() {
            fs::create_dir_all(dir)?;
        }
        let file =
            OpenOptions::new().read(true).write(true).create(true).truncate(true).open(path)?;
        Ok(Box::new(RealFile(file)))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(Box::new(RealFile(File::open(self.root.join(path))?)))
    }

    fn open_for_update(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let file = OpenOptions::new().read(true).write(true).open(self.root.join(path))?;
        Ok(Box::new(RealFile(file)))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        fs::rename(self.root.join(from), self.root.join(to))
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        fs::remove_file(self.root.join(path))
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        File::open(self.root.join(dir))?.sync_all()
    }

    fn space(&self) -> io::Result<DiskSpace> {
        Ok(rustix::fs::statvfs(&self.root)?.into())
    }
}

struct RealFile(File);

impl DiskFile for RealFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.0.write_all_at(bytes, offset)
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        let mut done = 0;
        while done < buffer.len() {
            match self.0.read_at(&mut buffer[done..], offset + done as u64) {
                Ok(0) => break,
                Ok(n) => done += n,
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                Err(error) => return Err(error),
            }
        }
        Ok(done)
    }

    fn length(&self) -> io::Result<u64> {
        Ok(self.0.metadata()?.len())
    }

    fn sync(&mut self) -> io::Result<()> {
        self.0.sync_all()
    }
}

#[cfg(test)]
mod tests {
    use rustix::fs::StatVfsMountFlags;

    use super::*;

    #[test]
    fn reserved_space_is_neither_free_nor_used() {
        let (f_frsize, f_blocks, f_bfree, f_bavail) = (4096, 1_000, 800, 50);
        let f_flag = StatVfsMountFlags::empty();
        let (f_bsize, f_files, f_ffree, f_favail, f_fsid, f_namemax) = (4096, 0, 0, 0, 0, 255);
        let file_system = StatVfs {
            f_bsize,
            f_frsize,
            f_blocks,
            f_bfree,
            f_bavail,
            f_files,
            f_ffree,
            f_favail,
            f_fsid,
            f_flag,
            f_namemax,
        };
        assert_eq!(DiskSpace::from(file_system), DiskSpace { free: 50 * 4096, size: 250 * 4096 });
    }
}
