//! Executes a recovery plan.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::text::Label;
use storage::DiskIdentity;
use storage::records::{MemoryIndex, RecordStore};

use super::inspect::DirInspection;
use super::plan::RecoveryPlan;
use super::{NewEpoch, RecoveryError, swap};
use crate::environment::RealDisk;
use crate::raft::stored::member_to_stored;
use crate::replica::Replay;

/// The start of the name of the directory that receives the files replaced by a recovery.
pub const REPLACED_DIR_PREFIX: &str = "before-recovery-";

/// The result of a recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    /// The directory holding the old files that the recovery replaced.
    pub replaced_dir: PathBuf,
}

/// Recovers the cluster from the inspected node.
///
/// `random_ids` holds the new disk incarnation and the new epoch. `dir_suffix` becomes part of the
/// name of the directory for the replaced files.
///
/// Recovery can be interrupted at any point: either nothing has changed, or [`finish`] completes
/// it.
///
/// # Errors
///
/// Returns a [`RecoveryError`] if the data is incomplete or cannot be written.
pub async fn recover(
    mut inspection: DirInspection,
    plan: &RecoveryPlan,
    reason: Label,
    random_ids: (u128, u64),
    dir_suffix: &str,
) -> Result<Recovered, RecoveryError> {
    let data = inspection.data.clone();
    let nothing = |what: &str| RecoveryError::MissingData { what: what.to_owned() };
    let marker = inspection
        .identity
        .clone()
        .ok_or_else(|| nothing("the data directory has no marker file"))?;
    let config =
        inspection.config.as_ref().ok_or_else(|| nothing("the data directory has no node.toml"))?;
    let address = config.address.clone();
    let replay =
        inspection.replay.as_mut().ok_or_else(|| nothing("the node's log cannot be replayed"))?;
    let last_applied = replay.applied().ok_or_else(|| nothing("the node's log is empty"))?;

    let new = swap::begin(&data)?;
    write_records(replay, &data, &new)?;
    let (incarnation, epoch) = random_ids;
    let lost = replay.membership().membership().nodes().filter(|(node, _)| **node != marker.node);
    let lost = lost.map(|(node, member)| member_to_stored(*node, member)).collect();
    replay.centre_mut().add_old_nodes(lost);
    let beginning = NewEpoch {
        centre: replay.centre_mut(),
        last_applied,
        term: plan.term,
        identity: DiskIdentity { incarnation, ..marker },
        address,
        epoch,
        new_ca: false,
        reason,
        erased: Default::default(),
        commands: Vec::new(),
    };
    beginning.write(&new).await?;
    swap::commit(&data, &format!("{REPLACED_DIR_PREFIX}{dir_suffix}"))?;
    finish(&data)
}

/// Persists the records of log entries that are about to be discarded.
///
/// They are staged with the other new files rather than written in place. If the recovery is
/// abandoned, the log may still be truncated and other entries may take these positions.
pub(super) fn write_records(
    replay: &mut Replay,
    data_dir: &Path,
    staging: &RealDisk,
) -> Result<(), RecoveryError> {
    let existing = RecordStore::inspect(Arc::new(RealDisk::new(data_dir)))?;
    // The node adds them to its own index at startup.
    let staged = RecordStore::open(Arc::new(staging.clone()), Box::new(MemoryIndex::default()))?;
    Ok(replay.write_records(&existing, &staged)?)
}

/// Completes an interrupted recovery of a data directory.
///
/// # Errors
///
/// Returns `RecoveryError::Dir` on an I/O error. The caller may retry.
pub fn finish(data_dir: &Path) -> Result<Recovered, RecoveryError> {
    Ok(Recovered { replaced_dir: swap::finish(data_dir)? })
}
