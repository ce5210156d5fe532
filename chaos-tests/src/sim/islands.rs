//! Island directories on a simulated machine.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use node::replica::Observer;
use node::{IslandDir, IslandDirs};
use storage::StorageError;
use storage::records::{MemoryIndex, RecordStore};

use super::{Host, SimDisk, SimLog, World, lock};

/// Simulated storage for a node's island-mode state, which survives crashes like the node's main
/// disk.
pub struct SimIslands {
    world: World,
    host: Host,
    observer: Arc<dyn Observer>,
    dirs: Mutex<Dirs>,
}

#[derive(Default)]
struct Dirs {
    /// The island directory that is being created and is not yet committed, if any.
    new: Option<Dir>,
    /// Committed island directories, by island epoch.
    committed: BTreeMap<u64, Dir>,
}

#[derive(Clone)]
struct Dir {
    disk: SimDisk,
    log: SimLog,
}

impl SimIslands {
    /// Creates empty storage. `observer` observes all islands of the node.
    pub fn new(world: &World, host: Host, observer: Arc<dyn Observer>) -> Self {
        Self { world: world.clone(), host, observer, dirs: Mutex::default() }
    }

    fn opened(&self, dir: Dir) -> Result<IslandDir<SimLog>, StorageError> {
        let Dir { disk, log } = dir;
        let disk = Arc::new(disk);
        let records = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default()))?;
        Ok(IslandDir { disk, log, records, observer: Some(self.observer.clone()) })
    }
}

impl IslandDirs<SimLog> for SimIslands {
    fn epochs(&self) -> Result<Vec<u64>, StorageError> {
        let mut dirs = lock(&self.dirs);
        dirs.new = None;
        Ok(dirs.committed.keys().copied().collect())
    }

    fn create_staging(&self) -> Result<IslandDir<SimLog>, StorageError> {
        let disk = SimDisk::new(&self.world, self.host);
        let new = Dir { disk, log: SimLog::new(&self.world, self.host) };
        lock(&self.dirs).new = Some(new.clone());
        self.opened(new)
    }

    fn commit_staging(&self, epoch: u64) -> Result<(), StorageError> {
        let mut dirs = lock(&self.dirs);
        let new = dirs.new.take().expect("the directory was just created");
        dirs.committed.insert(epoch, new);
        Ok(())
    }

    fn open(&self, epoch: u64) -> Result<IslandDir<SimLog>, StorageError> {
        let dir = lock(&self.dirs).committed[&epoch].clone();
        self.opened(dir)
    }

    fn delete(&self, epoch: u64) -> Result<(), StorageError> {
        lock(&self.dirs).committed.remove(&epoch);
        Ok(())
    }
}
