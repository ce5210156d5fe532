//! Replays a replica's state from disk without Raft, for directory checks and recovery.

use acd::Centre;
use acd::codec::decode_entry;
use acd::limits::CLUSTER_VERSION_MAX;
use storage::records::{RecordCheck, RecordStore};
use storage::{Snapshot, StorageError};

use super::machine::{check_feature_level, execute_entry, halt_reason, restore_state};
use super::pending::{PendingRecords, RecordBatch};
use super::state::{HaltReason, Inner};
use crate::raft::{Entry, LogId, Payload, StoredMembership};

/// The state rebuilt by replaying a log from disk, with the records not yet written to a segment
/// file.
pub(crate) struct Replay {
    inner: Inner,
    pending: PendingRecords,
}

impl Replay {
    /// Starts from a snapshot, or from an empty state.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot cannot be read or decoded.
    pub fn begin(snapshot: Option<&Snapshot>) -> Result<Self, StorageError> {
        let inner = match snapshot {
            Some(snapshot) => restore_state(snapshot, CLUSTER_VERSION_MAX)?,
            None => Inner {
                centre: Centre::new(),
                applied: None,
                membership: StoredMembership::default(),
            },
        };
        let pending = PendingRecords::starting_after(inner.applied.map(|id| id.index));
        Ok(Self { inner, pending })
    }

    /// Applies the next entry, ignoring entries that are already applied.
    ///
    /// # Errors
    ///
    /// Returns [`HaltReason::OutOfOrder`], [`HaltReason::Unreadable`], [`HaltReason::Diverged`] or
    /// [`HaltReason::VersionUnknown`] if the replay cannot continue.
    pub fn apply(&mut self, entry: &Entry) -> Result<(), HaltReason> {
        let Inner { centre, applied, membership } = &mut self.inner;
        let (log_id, index) = (entry.log_id, entry.log_id.index);
        let expected = applied.map_or(0, |applied| applied.index + 1);
        if index < expected {
            return Ok(());
        }
        if index > expected {
            return Err(HaltReason::OutOfOrder { index, expected });
        }
        match &entry.payload {
            Payload::Blank => {}
            Payload::Membership(members) => {
                *membership = StoredMembership::new(Some(log_id), members.clone());
            }
            Payload::Normal(bytes) => {
                let stored = decode_entry(bytes.0.clone())
                    .map_err(|why| HaltReason::Unreadable { index, why: why.to_string() })?;
                let (_, events) = execute_entry(centre, index, &stored);
                let halt = events.iter().find_map(halt_reason);
                if let Some(halt) =
                    halt.or_else(|| check_feature_level(centre, CLUSTER_VERSION_MAX))
                {
                    return Err(halt);
                }
                self.pending.buffer(index, centre, &events);
            }
        }
        *applied = Some(log_id);
        Ok(())
    }

    pub fn centre(&self) -> &Centre {
        &self.inner.centre
    }

    /// Returns the state mutably, for starting a new epoch.
    pub fn centre_mut(&mut self) -> &mut Centre {
        &mut self.inner.centre
    }

    pub fn applied(&self) -> Option<LogId> {
        self.inner.applied
    }

    pub fn membership(&self) -> &StoredMembership {
        &self.inner.membership
    }

    /// Durably writes the records not covered by the `existing` segments to the empty store
    /// `staged`.
    ///
    /// # Errors
    ///
    /// See [`RecordStore::write_next`].
    pub fn write_records(
        &mut self,
        existing: &RecordCheck,
        staged: &RecordStore,
    ) -> Result<(), StorageError> {
        let Some(LogId { index, .. }) = self.inner.applied else { return Ok(()) };
        let RecordBatch { from, to, records } = self.pending.take(index);
        let next = existing.segments.last().map_or(0, |last| last.to.saturating_add(1));
        staged.write_next(from.max(next)..=to, records)
    }
}
