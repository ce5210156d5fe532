//! Simulated file system that distinguishes synced from unsynced writes.
//!
//! After a power cut, a file keeps its synced bytes and a prefix of the later writes, the last of
//! which may be torn. A directory keeps its synced entries and a prefix of the later creations,
//! renames and removals. The seed chooses the prefixes. Creating a file over an existing one
//! truncates it, and the truncation may persist even if later writes do not. Killing a process
//! loses nothing, because the machine keeps its writes.
//!
//! Unlike on some file systems, syncing a file does not make its directory entry durable.
//! Directories themselves are never lost.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use node::environment::{Disk, DiskFile, DiskSpace};
use rand::RngExt;
use rand::rngs::SmallRng;

use super::{Crash, Host, HostLifetime, World, lock};

/// Default range for the duration of a simulated fsync.
pub const FSYNC: Range<Duration> = Duration::from_micros(150)..Duration::from_micros(600);

/// Space reported by every disk: 1 TiB, half of it free.
const DISK_SPACE: DiskSpace = DiskSpace { free: 1 << 39, size: 1 << 40 };

/// A simulated host's data directory. Cheap to clone, and outlives the host's crashes.
#[derive(Clone)]
pub struct SimDisk {
    state: Arc<Mutex<DiskState>>,
    world: World,
    host: Host,
}

/// A point-in-time copy of a disk's files.
pub struct DiskCopy(BTreeMap<String, Vec<u8>>);

type Inode = u64;

struct DiskState {
    rng: SmallRng,
    next_inode: Inode,
    files: BTreeMap<Inode, File>,
    names: BTreeMap<String, Inode>,
    durable_names: BTreeMap<String, Inode>,
    /// Directory changes that have not been synced yet, in order.
    name_changes: Vec<NameChange>,
    fsync: Range<Duration>,
    capacity: u64,
    write_error: Option<io::ErrorKind>,
    /// Number of disk operations so far: writes, syncs, creations, renames and removals.
    changes: u64,
    crash_at_change: Option<u64>,
}

#[derive(Default)]
struct File {
    bytes: Vec<u8>,
    durable: Vec<u8>,
    /// Content changes since the last sync, in order.
    changes: Vec<Change>,
}

enum Change {
    Emptied,
    Written { offset: usize, bytes: Vec<u8> },
}

enum NameChange {
    Created { path: String, inode: Inode },
    Renamed { from: String, to: String },
    Removed { path: String },
}

impl NameChange {
    fn dir(&self) -> &str {
        let (Self::Created { path, .. } | Self::Renamed { to: path, .. } | Self::Removed { path }) =
            self;
        dir_of(path)
    }

    fn apply(&self, names: &mut BTreeMap<String, Inode>) {
        match self {
            Self::Created { path, inode } => {
                names.insert(path.clone(), *inode);
            }
            Self::Renamed { from, to } => {
                if let Some(inode) = names.remove(from) {
                    names.insert(to.clone(), inode);
                }
            }
            Self::Removed { path } => {
                names.remove(path);
            }
        }
    }
}

fn dir_of(path: &str) -> &str {
    path.rsplit_once('/').map_or("", |(dir, _)| dir)
}

fn write(into: &mut Vec<u8>, offset: usize, bytes: &[u8]) {
    let end = offset + bytes.len();
    if into.len() < end {
        into.resize(end, 0);
    }
    into[offset..end].copy_from_slice(bytes);
}

impl SimDisk {
    pub fn new(world: &World, host: Host) -> Self {
        let state = Arc::new(Mutex::new(DiskState {
            rng: world.rng(),
            next_inode: 0,
            files: BTreeMap::new(),
            names: BTreeMap::new(),
            durable_names: BTreeMap::new(),
            name_changes: Vec::new(),
            fsync: FSYNC,
            capacity: u64::MAX,
            write_error: None,
            changes: 0,
            crash_at_change: None,
        }));
        let weak = Arc::downgrade(&state);
        world.on_crash(move |crashed, how| {
            if crashed == host
                && let Some(state) = weak.upgrade()
            {
                let mut state = lock(&state);
                state.crash_at_change = None;
                if how == Crash::Power {
                    state.lose_power();
                }
            }
        });
        Self { state, world: world.clone(), host }
    }

    /// Sets the duration of an fsync. Only blocking work
    /// ([`spawn_blocking`](openraft_rt::AsyncRuntime::spawn_blocking)) waits for it.
    pub fn set_fsync(&self, duration: Range<Duration>) {
        self.state().fsync = duration;
    }

    /// Makes every write, sync, creation, rename and removal fail with `error`. `None` clears the
    /// fault.
    pub fn fail_writes(&self, error: Option<io::ErrorKind>) {
        self.state().write_error = error;
    }

    /// Sets the total capacity of the disk, in bytes.
    pub fn set_capacity(&self, bytes: u64) {
        self.state().capacity = bytes;
    }

    /// Cuts the host's power right after the `nth` change (write, sync, creation, rename or
    /// removal) from now, counting from 1. An earlier crash cancels this.
    pub fn crash_at_change(&self, nth: u64) {
        let mut state = self.state();
        state.crash_at_change = Some(state.changes + nth);
    }

    /// Replaces the disk with an empty one. The host should have crashed first.
    pub fn wipe(&self) {
        let mut state = self.state();
        state.files.clear();
        state.names.clear();
        state.durable_names.clear();
        state.name_changes.clear();
    }

    /// Returns a copy of the durable state: what a power cut would leave if it lost everything
    /// unsynced.
    pub fn durable_copy(&self) -> DiskCopy {
        let state = self.state();
        let file = |inode| Some(state.files.get(inode)?.durable.clone());
        let files = state.durable_names.iter().filter_map(|(path, inode)| {
            let bytes = file(inode)?;
            Some((path.clone(), bytes))
        });
        DiskCopy(files.collect())
    }

    /// Rolls the disk back to an earlier copy. The host should have crashed first.
    pub fn roll_back(&self, DiskCopy(files): DiskCopy) {
        self.wipe();
        let mut state = self.state();
        for (path, bytes) in files {
            state.next_inode += 1;
            let inode = state.next_inode;
            let file = File { bytes: bytes.clone(), durable: bytes, changes: Vec::new() };
            state.files.insert(inode, file);
            state.names.insert(path.clone(), inode);
            state.durable_names.insert(path, inode);
        }
    }

    fn state(&self) -> MutexGuard<'_, DiskState> {
        lock(&self.state)
    }

    /// Locks the disk state for writing. Fails if the host has crashed since `lifetime` began, or
    /// if a write error is injected.
    fn lock_for_write(&self, lifetime: HostLifetime) -> io::Result<MutexGuard<'_, DiskState>> {
        self.check_alive(lifetime)?;
        let state = self.state();
        match state.write_error {
            Some(kind) => Err(kind.into()),
            None => Ok(state),
        }
    }

    fn check_alive(&self, lifetime: HostLifetime) -> io::Result<()> {
        if self.world.is_alive(lifetime) {
            Ok(())
        } else {
            Err(io::Error::other("the host has crashed"))
        }
    }

    /// Counts a disk operation, and crashes the host if a crash is scheduled for that operation.
    fn count_change(&self) -> io::Result<()> {
        let crashes = {
            let mut state = self.state();
            state.changes += 1;
            state.crash_at_change == Some(state.changes)
        };
        if crashes {
            self.world.crash(self.host);
            return Err(io::Error::other("the host has crashed"));
        }
        Ok(())
    }

    fn lifetime(&self) -> HostLifetime {
        self.world.lifetime_for(self.host)
    }

    fn handle(&self, inode: Inode, writable: bool) -> Box<dyn DiskFile> {
        let lifetime = self.lifetime();
        Box::new(SimFile { disk: self.clone(), inode, lifetime, writable })
    }

    fn charge_fsync(&self) {
        let cost = {
            let mut state = self.state();
            let duration = state.fsync.clone();
            if duration.is_empty() { duration.start } else { state.rng.random_range(duration) }
        };
        self.world.charge_blocking(cost);
    }
}

impl DiskState {
    fn file(&mut self, inode: Inode) -> io::Result<&mut File> {
        // A missing file lost its unsynced directory entry in a power cut.
        self.files.get_mut(&inode).ok_or_else(|| io::ErrorKind::NotFound.into())
    }

    fn used(&self) -> u64 {
        self.files.values().map(|f| f.bytes.len() as u64).sum()
    }

    fn change_name(&mut self, change: NameChange) {
        change.apply(&mut self.names);
        self.name_changes.push(change);
    }

    fn lose_power(&mut self) {
        let changes = std::mem::take(&mut self.name_changes);
        // Directories are written back independently of each other.
        let mut surviving: BTreeMap<String, usize> = BTreeMap::new();
        for change in &changes {
            *surviving.entry(change.dir().to_owned()).or_default() += 1;
        }
        for count in surviving.values_mut() {
            *count = self.rng.random_range(0..=*count);
        }
        for change in changes {
            if let Some(left) = surviving.get_mut(change.dir())
                && *left > 0
            {
                *left -= 1;
                change.apply(&mut self.durable_names);
            }
        }
        self.names.clone_from(&self.durable_names);
        let names = &self.names;
        self.files.retain(|inode, _| names.values().any(|named| named == inode));
        for file in self.files.values_mut() {
            file.lose_power(&mut self.rng);
        }
    }
}

impl File {
    fn lose_power(&mut self, rng: &mut SmallRng) {
        let mut left = rng.random_range(0..=self.changes.len());
        let torn = rng.random_bool(0.5);
        for change in self.changes.drain(..) {
            match change {
                Change::Emptied if left > 0 => self.durable.clear(),
                Change::Written { offset, bytes } if left > 0 => {
                    write(&mut self.durable, offset, &bytes);
                }
                Change::Written { offset, bytes } if torn && !bytes.is_empty() => {
                    let part = rng.random_range(0..bytes.len());
                    write(&mut self.durable, offset, &bytes[..part]);
                    break;
                }
                _ => break,
            }
            left -= 1;
        }
        self.changes.clear();
        self.bytes.clone_from(&self.durable);
    }
}

impl Disk for SimDisk {
    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        let state = self.state();
        let inside = state.names.keys().filter(|path| dir_of(path) == dir);
        let name = |path: &String| path.rsplit('/').next().unwrap_or(path).to_owned();
        Ok(inside.map(name).collect())
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let mut state = self.lock_for_write(self.lifetime())?;
        let inode = match state.names.get(path).copied() {
            Some(inode) => {
                let file = state.file(inode)?;
                file.bytes.clear();
                file.changes.push(Change::Emptied);
                inode
            }
            None => {
                state.next_inode += 1;
                let inode = state.next_inode;
                state.files.insert(inode, File::default());
                state.change_name(NameChange::Created { path: path.to_owned(), inode });
                inode
            }
        };
        drop(state);
        self.count_change()?;
        Ok(self.handle(inode, true))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        let inode = *self.state().names.get(path).ok_or(io::ErrorKind::NotFound)?;
        Ok(self.handle(inode, false))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        let mut state = self.lock_for_write(self.lifetime())?;
        if !state.names.contains_key(from) {
            return Err(io::ErrorKind::NotFound.into());
        }
        assert_eq!(dir_of(from), dir_of(to), "a rename stays within its directory");
        state.change_name(NameChange::Renamed { from: from.to_owned(), to: to.to_owned() });
        drop(state);
        self.count_change()
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        let mut state = self.lock_for_write(self.lifetime())?;
        if !state.names.contains_key(path) {
            return Err(io::ErrorKind::NotFound.into());
        }
        state.change_name(NameChange::Removed { path: path.to_owned() });
        drop(state);
        self.count_change()
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        self.charge_fsync();
        let mut state = self.lock_for_write(self.lifetime())?;
        let changes = std::mem::take(&mut state.name_changes);
        let (synced, others) =
            changes.into_iter().partition::<Vec<_>, _>(|change| change.dir() == dir);
        state.name_changes = others;
        for change in synced {
            change.apply(&mut state.durable_names);
        }
        drop(state);
        self.count_change()
    }

    /// Returns a fixed disk size and free space, since nodes only report these values.
    fn space(&self) -> io::Result<DiskSpace> {
        Ok(DISK_SPACE)
    }
}

struct SimFile {
    disk: SimDisk,
    inode: Inode,
    /// The host incarnation that opened the file. Handles are invalid after a crash.
    lifetime: HostLifetime,
    writable: bool,
}

impl DiskFile for SimFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        if !self.writable {
            return Err(io::ErrorKind::PermissionDenied.into());
        }
        let mut state = self.disk.lock_for_write(self.lifetime)?;
        let end = offset.saturating_add(bytes.len() as u64);
        let room = state.capacity.saturating_sub(state.used());
        let file = state.file(self.inode)?;
        if end.saturating_sub(file.bytes.len() as u64) > room {
            return Err(io::ErrorKind::StorageFull.into());
        }
        let offset = usize::try_from(offset).map_err(io::Error::other)?;
        write(&mut file.bytes, offset, bytes);
        file.changes.push(Change::Written { offset, bytes: bytes.to_vec() });
        drop(state);
        self.disk.count_change()
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.disk.check_alive(self.lifetime)?;
        let mut state = self.disk.state();
        let bytes = &state.file(self.inode)?.bytes;
        let offset = usize::try_from(offset).map_err(io::Error::other)?;
        let remaining = bytes.get(offset..).unwrap_or_default();
        let read = remaining.len().min(buffer.len());
        buffer[..read].copy_from_slice(&remaining[..read]);
        Ok(read)
    }

    fn length(&self) -> io::Result<u64> {
        self.disk.check_alive(self.lifetime)?;
        Ok(self.disk.state().file(self.inode)?.bytes.len() as u64)
    }

    fn sync(&mut self) -> io::Result<()> {
        self.disk.charge_fsync();
        let mut state = self.disk.lock_for_write(self.lifetime)?;
        let file = state.file(self.inode)?;
        file.durable.clone_from(&file.bytes);
        file.changes.clear();
        drop(state);
        self.disk.count_change()
    }
}

#[cfg(test)]
mod tests;
