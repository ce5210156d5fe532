//! Read-only access to a log on disk, without opening it.

use std::collections::BTreeMap;
use std::marker::PhantomData;

use openraft_rt::AsyncRuntime;
use raft_log::{RaftLogAction, WALRecord};

use super::check::{self, LogCheck};
use super::codec::{Record, StoredLogId};
use super::{FileLog, LOG_DIR, LogSettings, config, durable_mark, lock};
use crate::disk::RealDisk;
use crate::error::StorageError;
use crate::raft::{Entry, LogId, Vote};

const LOCK: &str = "LOCK";

/// A lock that prevents other processes from opening a log. Taking it does not modify the log.
pub struct LogLock<RT> {
    disk: RealDisk,
    /// The held lock, or `None` if there is no lock file, in which case no process has the log
    /// open.
    _lock: Option<chunked_wal::WalLock>,
    runtime: PhantomData<fn() -> RT>,
}

#[derive(Clone, Debug, Default)]
pub struct LogContents {
    pub vote: Option<Vote>,
    /// The last entry that this node recorded as committed.
    pub committed: Option<LogId>,
    /// The last purged entry.
    pub purged: Option<LogId>,
    /// The last entry, or the last purged entry if the log is empty.
    pub last: Option<LogId>,
    /// The unpurged entries, by index.
    pub entries: BTreeMap<u64, Entry>,
    pub check: LogCheck,
}

impl<RT: AsyncRuntime> LogLock<RT> {
    /// Locks the log of a data directory.
    ///
    /// # Errors
    ///
    /// Returns [`StorageError::LogInUse`] if a node is running on it, [`StorageError::LogDamaged`]
    /// if there is no log, or [`StorageError::Io`].
    pub fn acquire(disk: &RealDisk) -> Result<Self, StorageError> {
        let dir = disk.root().join(LOG_DIR);
        let name = check::name(&dir);
        if !dir.is_dir() {
            let what = "the log is missing".into();
            return Err(StorageError::LogDamaged { file: name, at: 0, what });
        }
        let lock = match dir.join(LOCK).exists() {
            true => Some(lock::<RT>(&config(&dir, LogSettings::default()).wal, &name)?),
            false => None,
        };
        Ok(Self { disk: disk.clone(), _lock: lock, runtime: PhantomData })
    }

    /// Reads the whole log, blocking. All unpurged entries are loaded into memory, at most about
    /// 100 MB with the default settings.
    ///
    /// # Errors
    ///
    /// See [`FileLog::open`].
    pub fn read(&self) -> Result<LogContents, StorageError> {
        let dir = self.disk.root().join(LOG_DIR);
        if durable_mark::read(&self.disk)?.is_none() {
            let what =
                "the log's durability mark is missing, so the log may have been lost too".into();
            return Err(StorageError::LogDamaged { file: check::name(&dir), at: 0, what });
        }
        let mut contents = LogContents::default();
        let found = FileLog::<RT>::inspect(&self.disk, &dir, &mut |record| contents.apply(record))?;
        // Only whole files are deleted, so purged entries may still be present.
        let first = contents.purged.map_or(0, |id| id.index + 1);
        contents.entries = contents.entries.split_off(&first);
        contents.check = found;
        Ok(contents)
    }
}

impl LogContents {
    fn apply<RT: AsyncRuntime>(&mut self, record: Record<RT>) {
        match record {
            WALRecord::Checkpoint(state) => {
                self.vote = state.vote().map(|vote| vote.0);
                self.last = state.last().map(|id| id.0);
                self.committed = state.committed().map(|id| id.0);
                self.purged = state.purged().map(|id| id.0);
            }
            WALRecord::Action(RaftLogAction::SaveVote(vote)) => self.vote = Some(vote.0),
            WALRecord::Action(RaftLogAction::Append(StoredLogId(log_id), payload)) => {
                self.entries.insert(log_id.index, Entry { log_id, payload: payload.0 });
                self.last = Some(log_id);
            }
            WALRecord::Action(RaftLogAction::Commit(id)) => self.committed = Some(id.0),
            WALRecord::Action(RaftLogAction::TruncateAfter(keep)) => {
                let keep = keep.map(|id| id.0);
                self.entries.split_off(&keep.map_or(0, |id| id.index + 1));
                self.last = self.last.min(keep);
            }
            WALRecord::Action(RaftLogAction::PurgeUpto(upto)) => {
                self.purged = self.purged.max(Some(upto.0));
                self.last = self.last.max(self.purged);
                // Drop purged entries immediately, since the log on disk may be much longer than
                // what remains.
                self.entries = self.entries.split_off(&(upto.0.index + 1));
            }
        }
    }
}
