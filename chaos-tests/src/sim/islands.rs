//! Island directories on a simulated machine.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use node::replica::Observer;
use node::storage::StorageError;
use node::storage::records::{MemoryIndex, RecordStore};
use node::{IslandDir, IslandDirs};

use super::{Host, SimDisk, SimLog, World, lock};

/// A node's island storage, which survives crashes like its main disk.
pub struct SimIslands {
    world: World,
    host: Host,
    observer: Arc<dyn Observer>,
    folders: Mutex<Folders>,
}

#[derive(Default)]
struct Folders {
    /// The directory being created.
    new: Option<Folder>,
    /// Committed directories, by epoch.
    named: BTreeMap<u64, Folder>,
}

#[derive(Clone)]
struct Folder {
    disk: SimDisk,
    log: SimLog,
}

impl SimIslands {
    /// Creates empty storage. `observer` observes all islands of the node.
    pub fn new(world: &World, host: Host, observer: Arc<dyn Observer>) -> Self {
        Self { world: world.clone(), host, observer, folders: Mutex::default() }
    }

    fn opened(&self, folder: Folder) -> Result<IslandDir<SimLog>, StorageError> {
        let Folder { disk, log } = folder;
        let disk = Arc::new(disk);
        let records = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default()))?;
        Ok(IslandDir { disk, log, records, observer: Some(self.observer.clone()) })
    }
}

impl IslandDirs<SimLog> for SimIslands {
    fn epochs(&self) -> Result<Vec<u64>, StorageError> {
        let mut folders = lock(&self.folders);
        folders.new = None;
        Ok(folders.named.keys().copied().collect())
    }

    fn make(&self) -> Result<IslandDir<SimLog>, StorageError> {
        let disk = SimDisk::new(&self.world, self.host);
        let new = Folder { disk, log: SimLog::new(&self.world, self.host) };
        lock(&self.folders).new = Some(new.clone());
        self.opened(new)
    }

    fn keep(&self, epoch: u64) -> Result<(), StorageError> {
        let mut folders = lock(&self.folders);
        let new = folders.new.take().expect("the directory was just created");
        folders.named.insert(epoch, new);
        Ok(())
    }

    fn open(&self, epoch: u64) -> Result<IslandDir<SimLog>, StorageError> {
        let folder = lock(&self.folders).named[&epoch].clone();
        self.opened(folder)
    }

    fn delete(&self, epoch: u64) -> Result<(), StorageError> {
        lock(&self.folders).named.remove(&epoch);
        Ok(())
    }
}
