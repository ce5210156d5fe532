//! Executes a recovery plan.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::text::Label;

use super::inspect::DirInspection;
use super::plan::RecoveryPlan;
use super::{NewEpoch, RecoveryError, swap};
use crate::environment::RealDisk;
use crate::replica::Replay;
use crate::storage::DiskIdentity;
use crate::storage::records::{MemoryIndex, RecordStore};

/// The result of a recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    /// The directory holding the replaced files.
    pub replaced_dir: PathBuf,
}

/// Recovers the cluster from the surveyed node.
///
/// `chance` holds two random numbers: the new disk incarnation and the new epoch. `stamp` becomes
/// part of the name of the directory for the replaced files.
///
/// Recovery can be interrupted at any point: either nothing has changed, or [`finish`] completes
/// it.
///
/// # Errors
///
/// Returns a [`RecoveryError`] if the data is incomplete or cannot be written.
pub async fn recover(
    mut survey: DirInspection,
    plan: &RecoveryPlan,
    reason: Label,
    chance: (u128, u64),
    stamp: &str,
) -> Result<Recovered, RecoveryError> {
    let data = survey.data.clone();
    let nothing = |what: &str| RecoveryError::MissingData { what: what.to_owned() };
    let marker =
        survey.identity.clone().ok_or_else(|| nothing("the data directory has no marker file"))?;
    let config =
        survey.config.as_ref().ok_or_else(|| nothing("the data directory has no node.toml"))?;
    let address = config.address.clone();
    let replay =
        survey.replay.as_mut().ok_or_else(|| nothing("the node's log cannot be replayed"))?;
    let at = replay.applied().ok_or_else(|| nothing("the node's log is empty"))?;

    let new = swap::begin(&data)?;
    write_records(replay, &data, &new)?;
    let (incarnation, epoch) = chance;
    let beginning = NewEpoch {
        centre: replay.centre_mut(),
        at,
        term: plan.term,
        identity: DiskIdentity { incarnation, ..marker },
        address,
        epoch,
        new_ca: false,
        reason,
        erased: Default::default(),
    };
    beginning.write(&new).await?;
    swap::commit(&data, &format!("before-recovery-{stamp}"))?;
    finish(&data)
}

/// Persists the records of log entries that are about to be discarded.
///
/// They are staged with the other new files rather than written in place. If the recovery is
/// abandoned, the log may still be truncated and other entries may take these positions.
pub(super) fn write_records(
    replay: &mut Replay,
    data: &Path,
    new: &RealDisk,
) -> Result<(), RecoveryError> {
    let existing = RecordStore::inspect(Arc::new(RealDisk::new(data)))?;
    // The node adds them to its own index at startup.
    let staged = RecordStore::open(Arc::new(new.clone()), Box::new(MemoryIndex::default()))?;
    Ok(replay.write_records(&existing, &staged)?)
}

/// Completes an interrupted recovery of a data directory.
///
/// # Errors
///
/// Returns [`RecoveryError::Folder`] on an I/O error. The caller may retry.
pub fn finish(data: &Path) -> Result<Recovered, RecoveryError> {
    Ok(Recovered { replaced_dir: swap::finish(data)? })
}
