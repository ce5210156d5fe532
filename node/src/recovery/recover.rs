//! Executes a recovery plan.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::text::Label;

use super::plan::Plan;
use super::survey::DirInspection;
use super::{Beginning, RecoveryError, swap};
use crate::replica::Replay;
use crate::seams::RealDisk;
use crate::storage::DiskIdentity;
use crate::storage::records::{MemoryIndex, RecordStore};

/// The result of a recovery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recovered {
    /// The directory holding the replaced files.
    pub aside: PathBuf,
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
    plan: &Plan,
    reason: Label,
    chance: (u128, u64),
    stamp: &str,
) -> Result<Recovered, RecoveryError> {
    let data = survey.data.clone();
    let nothing = |what: &str| RecoveryError::Nothing { what: what.to_owned() };
    let marker =
        survey.marker.clone().ok_or_else(|| nothing("the data directory has no marker file"))?;
    let config =
        survey.config.as_ref().ok_or_else(|| nothing("the data directory has no node.toml"))?;
    let address = config.address.clone();
    let replay =
        survey.replay.as_mut().ok_or_else(|| nothing("the node's log cannot be replayed"))?;
    let at = replay.applied().ok_or_else(|| nothing("the node's log is empty"))?;

    let new = swap::begin(&data)?;
    write_records(replay, &data, &new)?;
    let (incarnation, epoch) = chance;
    let beginning = Beginning {
        centre: replay.centre_mut(),
        at,
        term: plan.term,
        marker: DiskIdentity { incarnation, ..marker },
        address,
        epoch,
        new_authority: false,
        reason,
        erased: Default::default(),
    };
    beginning.write(&new).await?;
    swap::ready(&data, &format!("before-recovery-{stamp}"))?;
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
    let there = RecordStore::look(Arc::new(RealDisk::new(data)))?;
    // The node adds them to its own index at startup.
    let beside = RecordStore::open(Arc::new(new.clone()), Box::new(MemoryIndex::default()))?;
    Ok(replay.write_records(&there, &beside)?)
}

/// Completes an interrupted recovery of a data directory.
///
/// # Errors
///
/// Returns [`RecoveryError::Folder`] on an I/O error. The caller may retry.
pub fn finish(data: &Path) -> Result<Recovered, RecoveryError> {
    Ok(Recovered { aside: swap::finish(data)? })
}
