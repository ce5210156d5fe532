//! What probes and metrics report about a node that holds recordings.

use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};

use acd::alarm::DISK_FREE_PERCENT_MIN;
use proto::peer::v1::HolderReport;

use crate::config::NodeConfig;
use crate::environment::DiskSpace;

/// The share of a configured holder's volume that stays free. It exceeds the threshold of the disk
/// alarm, in case the Raft log is on the same volume.
const RESERVE_PERCENT: u64 = DISK_FREE_PERCENT_MIN + 2;
/// The same for a default holder, which also leaves room for the node's records and backups to grow.
const DEFAULT_RESERVE_PERCENT: u64 = 2 * DISK_FREE_PERCENT_MIN;

/// Returns the bytes of a volume that a holder may still fill.
pub(crate) fn space_above_reserve(DiskSpace { free, size }: DiskSpace, is_default: bool) -> u64 {
    let percent = if is_default { DEFAULT_RESERVE_PERCENT } else { RESERVE_PERCENT };
    free.saturating_sub(size / 100 * percent)
}

/// A node's part in the recording store, which can change while the node runs. The default is that
/// of an island's node, which is never a holder.
#[derive(Debug, Default)]
pub struct HolderSlot {
    /// The node's `recordings_dir`.
    pub configured_dir: Option<PathBuf>,
    /// The directory that the node uses as a default holder.
    pub default_dir: PathBuf,
    /// Whether the cluster may choose the node as a default holder.
    pub is_eligible: bool,
    /// Whether the node has failed to copy recordings to or from the off-site destination.
    pub has_failed_backup: AtomicBool,
    status: Mutex<Option<Arc<HolderStatus>>>,
}

impl HolderSlot {
    /// Creates the slot of a node, which is a holder from the start if it has a `recordings_dir` or
    /// parts in its data directory. Blocks.
    pub fn new(config: &NodeConfig) -> Self {
        let slot = Self {
            configured_dir: config.recordings_dir.clone(),
            default_dir: config.data.join(crate::dir::RECORDINGS),
            is_eligible: config.default_holder,
            ..Self::default()
        };
        if slot.configured_dir.is_some() || storage::recordings::may_have_parts(&slot.default_dir) {
            slot.occupy();
        }
        slot
    }

    /// Returns the holder's gauges, if the node is a holder.
    pub fn status(&self) -> Option<Arc<HolderStatus>> {
        self.status.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Makes the node a holder, with new gauges.
    pub fn occupy(&self) -> Arc<HolderStatus> {
        let dir = self.configured_dir.as_ref().unwrap_or(&self.default_dir).clone();
        let is_default = self.configured_dir.is_none();
        let status = Arc::new(HolderStatus { dir, is_default, ..HolderStatus::default() });
        *self.status.lock().unwrap_or_else(PoisonError::into_inner) = Some(status.clone());
        status
    }

    pub fn vacate(&self) {
        *self.status.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }

    pub fn report(&self) -> HolderReport {
        let status = self.status();
        let status = status.as_deref();
        HolderReport {
            is_holder: status.is_some(),
            is_configured: self.configured_dir.is_some(),
            is_eligible: self.is_eligible,
            is_compared: status.is_some_and(|it| it.is_compared.load(Ordering::Acquire)),
            is_handed_over: status.is_some_and(|it| it.is_handed_over.load(Ordering::Relaxed)),
            has_failed_backup: self.has_failed_backup.load(Ordering::Relaxed),
        }
    }
}

/// A holder's directory and gauges. The holder's tasks update the gauges, so that a scrape never
/// waits for the recordings' volume.
#[derive(Debug, Default)]
pub struct HolderStatus {
    pub dir: PathBuf,
    /// Whether `dir` is the default one, inside the data directory.
    pub is_default: bool,
    pub parts: AtomicU64,
    /// Whether `parts` has been set. It is not while the store is being indexed.
    pub is_counted: AtomicBool,
    pub audio_bytes: AtomicU64,
    /// The free space above the reserve.
    pub available_bytes: AtomicU64,
    /// The size of the last part for which there was no room, or 0 once there is.
    pub rejected_bytes: AtomicU64,
    /// The number of parts whose audio or transcript has yet to be copied from other holders.
    pub missing_parts: AtomicU64,
    /// Whether `missing_parts` covers every other holder.
    pub is_compared: AtomicBool,
    /// Whether this holder is leaving or surplus, and a remaining holder has all of its parts.
    pub is_handed_over: AtomicBool,
    pub transcription_backlog: AtomicU64,
    pub quarantined_parts: AtomicU64,
    /// The number of parts whose customer or expiry is unknown.
    pub unattributed_parts: AtomicU64,
    /// Whether the directory or one of its subdirectories cannot be listed, or its index has failed.
    pub is_unreadable: AtomicBool,
    /// Whether the last sweep failed to delete an expired or erased part, or to save the index.
    pub has_failed_deletion: AtomicBool,
    /// Whether days await indexing, so that lists and searches are incomplete.
    pub is_indexing: AtomicBool,
    /// The whole days until the volume is forecast to be full, unless that is beyond the horizon.
    pub days_until_full: Mutex<Option<u64>>,
    /// Whether that forecast warrants an alarm.
    pub is_filling: AtomicBool,
}

impl HolderStatus {
    /// Returns the number of parts, once the store is open.
    pub fn counted_parts(&self) -> Option<u64> {
        self.is_counted.load(Ordering::Acquire).then(|| self.parts.load(Ordering::Relaxed))
    }

    /// Returns whether parts have yet to be copied from another holder.
    pub fn lacks_parts(&self) -> bool {
        self.missing_parts.load(Ordering::Relaxed) > 0
    }

    /// Returns whether the volume is full, or forecast to be full within days.
    pub fn is_filling(&self) -> bool {
        self.is_filling.load(Ordering::Relaxed) || self.rejected_bytes.load(Ordering::Relaxed) > 0
    }

    /// Notes the free space of the volume, and returns whether a part of `bytes` fits.
    pub fn admit(&self, space: DiskSpace, bytes: u64) -> bool {
        let available = space_above_reserve(space, self.is_default);
        self.available_bytes.store(available, Ordering::Relaxed);
        if bytes > available {
            self.rejected_bytes.store(bytes, Ordering::Relaxed);
        } else if self.rejected_bytes.load(Ordering::Relaxed) <= available {
            self.rejected_bytes.store(0, Ordering::Relaxed);
        }
        bytes <= available
    }

    /// Returns whether the volume needs an operator's attention.
    pub fn is_damaged(&self) -> bool {
        self.quarantined_parts.load(Ordering::Relaxed) > 0
            || self.is_unreadable.load(Ordering::Relaxed)
            || self.has_failed_deletion.load(Ordering::Relaxed)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn default_holder_stops_at_a_larger_reserve_and_is_filling_until_there_is_room() {
        let space = |free| DiskSpace { free, size: 1_000 };
        assert!(HolderStatus::default().admit(space(205), 10));
        let holder = HolderStatus { is_default: true, ..HolderStatus::default() };
        assert!(!holder.admit(space(205), 10) && holder.is_filling());
        assert!(holder.admit(space(205), 5) && holder.is_filling(), "the larger part still waits");
        assert!(holder.admit(space(210), 0) && !holder.is_filling());
    }
}
