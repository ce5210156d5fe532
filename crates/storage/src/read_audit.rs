//! Durable outbox for the audit entries of customer data reads, until they are committed to the
//! audit log.
//!
//! ```text
//! read request → synced file → response
//!                 └→ log, once there is a quorum → file removed
//! ```
//!
//! Responses therefore never wait for a quorum, and a read is audited even if the node stops in
//! between.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use acd::codec::{decode_submission, encode_submission};
use acd::command::Submission;
use acd::ids::PrincipalId;
use tokio::sync::Notify;
use xxhash_rust::xxh3::xxh3_64;

use crate::disk::Disk;
use crate::error::StorageError;

/// The subdirectory of the data directory that holds uncommitted audit entries for reads of
/// customer data.
pub const READ_DIR: &str = "reads";
/// Window within which repeated reads of customer data are audited only once: one clock hour.
/// Client views poll every few seconds.
const DEDUP_WINDOW_MS: u64 = 3_600_000;

/// The reads of customer data that have been audited in one clock hour, by principal.
#[derive(Default)]
struct AuditedReads {
    hour: u64,
    by: BTreeMap<PrincipalId, BTreeSet<String>>,
}

pub struct ReadAuditOutbox {
    disk: Arc<dyn Disk>,
    audited: Mutex<AuditedReads>,
    /// Held while outbox files are written or read, so that only a crash can leave a partial file.
    files: Mutex<()>,
    proposed_key: OnceLock<u128>,
    /// Notified when an audit entry is ready to be committed to the log.
    pub added: Notify,
}

impl ReadAuditOutbox {
    pub fn new(disk: Arc<dyn Disk>) -> Self {
        let (audited, files) = (Mutex::default(), Mutex::default());
        Self { disk, audited, files, proposed_key: OnceLock::new(), added: Notify::new() }
    }

    /// Returns the key that this node proposes for hashing search terms while the cluster has no
    /// such key. It is generated once, so that all of this node's searches propose the same key.
    pub fn proposed_key(&self, generate: impl FnOnce() -> u128) -> u128 {
        *self.proposed_key.get_or_init(generate)
    }

    /// Locks and returns the reads of customer data audited in the clock hour of `now_ms`.
    fn audited(&self, now_ms: u64) -> MutexGuard<'_, AuditedReads> {
        // Poisoning is harmless: each change is a single insertion or a reset.
        let mut audited = self.audited.lock().unwrap_or_else(PoisonError::into_inner);
        let hour = now_ms / DEDUP_WINDOW_MS;
        if audited.hour != hour {
            *audited = AuditedReads { hour, by: BTreeMap::new() };
        }
        audited
    }

    fn files(&self) -> MutexGuard<'_, ()> {
        self.files.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether the read that `description` identifies was already audited for `principal`
    /// in the hour of `now_ms`.
    pub fn is_audited(&self, principal: &PrincipalId, description: &str, now_ms: u64) -> bool {
        self.audited(now_ms).by.get(principal).is_some_and(|all| all.contains(description))
    }

    /// Returns the number of distinct reads audited for `principal` in the hour of `now_ms`.
    pub fn count(&self, principal: &PrincipalId, now_ms: u64) -> usize {
        self.audited(now_ms).by.get(principal).map_or(0, BTreeSet::len)
    }

    /// Stores the audit entry for a read until it is committed. Blocks until the entry is durable.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io` if the entry could not be stored.
    pub fn add(
        &self,
        read: &Submission,
        description: String,
        now_ms: u64,
    ) -> Result<(), StorageError> {
        let files = self.files();
        // Check again under the lock, since a principal's reads may be concurrent.
        if self.is_audited(&read.principal, &description, now_ms) {
            return Ok(());
        }
        self.write(read, now_ms)?;
        self.audited(now_ms).by.entry(read.principal.clone()).or_default().insert(description);
        drop(files);
        self.added.notify_one();
        Ok(())
    }

    /// Stores the audit entry for a read until it is committed, even if the same read was already
    /// audited this hour. Blocks until the entry is durable.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn add_without_dedup(&self, read: &Submission, now_ms: u64) -> Result<(), StorageError> {
        let files = self.files();
        self.write(read, now_ms)?;
        drop(files);
        self.added.notify_one();
        Ok(())
    }

    /// Durably writes a pending audit entry. The caller must hold the `files` lock.
    fn write(&self, read: &Submission, now_ms: u64) -> Result<(), StorageError> {
        let bytes = encode_submission(read);
        let path = format!("{READ_DIR}/{now_ms:016x}-{}", checksum(&bytes));
        let mut file = self.disk.create(&path).map_err(StorageError::io("create", &path))?;
        file.write_at(0, &bytes).map_err(StorageError::io("write", &path))?;
        file.sync().map_err(StorageError::io("sync", &path))?;
        super::framed::sync_dir_entries(&*self.disk, READ_DIR)
    }

    /// Returns the oldest uncommitted audit entry with its file path, or `None` if all are
    /// committed. Blocks.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::Io`].
    pub fn first(&self) -> Result<Option<(String, Submission)>, StorageError> {
        let _files = self.files();
        let names = self.disk.list(READ_DIR).map_err(StorageError::io("list", READ_DIR))?;
        for name in names {
            let path = format!("{READ_DIR}/{name}");
            let file = self.disk.open(&path).map_err(StorageError::io("open", &path))?;
            let length = file.length().map_err(StorageError::io("read", &path))?;
            let mut bytes = vec![0; length as usize];
            file.read_at(0, &mut bytes).map_err(StorageError::io("read", &path))?;
            let is_whole = name.ends_with(&checksum(&bytes));
            match decode_submission(&bytes) {
                Ok(read) if is_whole => return Ok(Some((path, read))),
                // The node stopped while writing this file, so no response was sent.
                _ => self.remove(&path)?,
            }
        }
        Ok(None)
    }

    /// Removes the file of an audit entry that has been committed to the log. Blocks.
    ///
    /// # Errors
    ///
    /// Returns `StorageError::Io`, in which case the file remains.
    pub fn remove(&self, path: &str) -> Result<(), StorageError> {
        self.disk.remove(path).map_err(StorageError::io("remove", path))
    }
}

fn checksum(bytes: &[u8]) -> String {
    format!("{:016x}", xxh3_64(bytes))
}

#[cfg(test)]
mod tests {
    use acd::command::OperationsCommand;
    use acd::ids::ContactId;
    use acd::time::LogTime;

    use super::*;
    use crate::disk::RealDisk;

    fn read(contact: &str) -> Submission {
        let contact = ContactId::new(contact).unwrap();
        let read =
            OperationsCommand::Read { contact: Some(contact), customer: false, at: LogTime(1) };
        Submission::new(PrincipalId::new("vera").unwrap(), read.into())
    }

    #[test]
    fn pending_audit_entries_survive_restart() {
        let dir = tempfile::tempdir().unwrap();
        let disk: Arc<dyn Disk> = Arc::new(RealDisk::new(dir.path()));
        let traces = ReadAuditOutbox::new(disk.clone());
        assert!(traces.first().unwrap().is_none());
        traces.add(&read("call-1"), "call-1".into(), 5_000).unwrap();
        traces.add(&read("call-2"), "call-2".into(), 6_000).unwrap();
        // A partial file left by a crash.
        std::fs::write(dir.path().join(READ_DIR).join("0"), [0xff]).unwrap();

        let traces = ReadAuditOutbox::new(disk);
        for contact in ["call-1", "call-2"] {
            let (path, stored) = traces.first().unwrap().unwrap();
            assert_eq!(stored, read(contact));
            traces.remove(&path).unwrap();
        }
        assert!(traces.first().unwrap().is_none());
    }

    #[test]
    fn concurrent_add_and_drain_loses_nothing() {
        const COUNT: u64 = 100;
        let dir = tempfile::tempdir().unwrap();
        let traces = ReadAuditOutbox::new(Arc::new(RealDisk::new(dir.path())));
        std::thread::scope(|scope| {
            let adding = scope.spawn(|| {
                for n in 0..COUNT {
                    let contact = format!("call-{n}");
                    traces.add(&read(&contact), contact, n).unwrap();
                }
            });
            let mut taken = 0;
            loop {
                let is_last = adding.is_finished();
                match traces.first().unwrap() {
                    Some((path, _)) => {
                        traces.remove(&path).unwrap();
                        taken += 1;
                    }
                    None if is_last => break,
                    None => std::thread::yield_now(),
                }
            }
            assert_eq!(taken, COUNT);
        });
    }

    #[test]
    fn repeated_read_is_audited_once_per_hour() {
        let dir = tempfile::tempdir().unwrap();
        let traces = ReadAuditOutbox::new(Arc::new(RealDisk::new(dir.path())));
        let (vera, olena) = (PrincipalId::new("vera").unwrap(), PrincipalId::new("olena").unwrap());
        assert!(!traces.is_audited(&vera, "call-1", 5_000));
        traces.add(&read("call-1"), "call-1".into(), 5_000).unwrap();
        assert!(traces.is_audited(&vera, "call-1", 3_599_999));
        assert!(
            !traces.is_audited(&vera, "call-2", 5_000)
                && !traces.is_audited(&olena, "call-1", 5_000)
        );
        assert_eq!((traces.count(&vera, 5_000), traces.count(&olena, 5_000)), (1, 0));
        assert!(!traces.is_audited(&vera, "call-1", 3_600_000));
    }
}
