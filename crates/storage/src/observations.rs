//! A node's observations of periods without a quorum, kept on disk until they are committed.

use std::io::ErrorKind;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use prost::Message;
use proto::stored::v1::{QuorumObservation, QuorumObservations};

use crate::disk::Disk;
use crate::error::StorageError;
use crate::framed::{self, FileFormat, TEMPORARY_SUFFIX};

/// The name of the file in the data directory.
pub const OBSERVATIONS_FILE: &str = "observations";

const FORMAT: FileFormat<Vec<QuorumObservation>> = FileFormat {
    magic: *b"QC-OBSV\n",
    readers: &[(1, read_v1)],
    damaged: |file, what| StorageError::SegmentDamaged { file, what },
};

fn read_v1(message: &[u8]) -> Result<Vec<QuorumObservation>, String> {
    let stored = QuorumObservations::decode(message).map_err(|error| error.to_string())?;
    Ok(stored.observations)
}

/// The uncommitted observations, in memory and in one file. There must be only one writer.
pub struct ObservationStore {
    disk: Arc<dyn Disk>,
    observations: Mutex<Vec<QuorumObservation>>,
}

impl ObservationStore {
    /// Reads the file. An unreadable file is logged and ignored, since no acknowledgement depends
    /// on it.
    pub fn open(disk: Arc<dyn Disk>) -> Self {
        let read = match disk.open(OBSERVATIONS_FILE) {
            Ok(file) => FORMAT.read(&*file, OBSERVATIONS_FILE).map(|(stored, _)| stored),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(Vec::new()),
            Err(error) => Err(StorageError::io("open", OBSERVATIONS_FILE)(error)),
        };
        let observations = read.unwrap_or_else(|error| {
            tracing::warn!(%error, "ignoring unreadable quorum observations");
            Vec::new()
        });
        Self { disk, observations: Mutex::new(observations) }
    }

    fn lock(&self) -> MutexGuard<'_, Vec<QuorumObservation>> {
        // Poisoning is harmless: the list is replaced as a whole.
        self.observations.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns the observations, oldest first.
    pub fn all(&self) -> Vec<QuorumObservation> {
        self.lock().clone()
    }

    /// Replaces the observations. Blocks until the file is durable.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`], in which case the observations are kept only in memory.
    pub fn replace(&self, observations: Vec<QuorumObservation>) -> Result<(), StorageError> {
        let stored = QuorumObservations { observations };
        let bytes = FORMAT.frame(&stored.encode_to_vec());
        let temporary = format!("{OBSERVATIONS_FILE}{TEMPORARY_SUFFIX}");
        let written =
            framed::write_atomically(&*self.disk, &temporary, OBSERVATIONS_FILE, [&*bytes])
                .and_then(|()| framed::sync_dir_entries(&*self.disk, ""));
        *self.lock() = stored.observations;
        written
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::disk::RealDisk;

    #[test]
    fn observations_survive_restart_and_corruption_is_not_fatal() {
        let dir = tempfile::tempdir().unwrap();
        let open = || ObservationStore::open(Arc::new(RealDisk::new(dir.path())));
        assert_eq!(open().all(), []);
        let observations = vec![QuorumObservation { node: 2, from_ms: 7, ..Default::default() }];
        open().replace(observations.clone()).unwrap();
        assert_eq!(open().all(), observations);

        let path = dir.path().join(OBSERVATIONS_FILE);
        let mut bytes = std::fs::read(&path).unwrap();
        *bytes.last_mut().unwrap() ^= 1;
        std::fs::write(&path, bytes).unwrap();
        assert_eq!(open().all(), []);
    }
}
