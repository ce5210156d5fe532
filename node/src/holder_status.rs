//! What probes and metrics report about a node that holds recordings.

use std::path::PathBuf;
use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

/// A holder's directory and gauges. The holder's tasks update the gauges, so that a scrape never
/// waits for the recordings' volume.
#[derive(Debug, Default)]
pub struct HolderStatus {
    pub dir: PathBuf,
    pub parts: AtomicU64,
    /// Whether `parts` has been set. It is not while the store is being indexed.
    pub is_counted: AtomicBool,
    pub audio_bytes: AtomicU64,
    /// The free space above the reserve.
    pub available_bytes: AtomicU64,
    /// The number of parts whose audio or transcript has yet to be copied from other holders.
    pub missing_parts: AtomicU64,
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
        self.is_filling.load(Ordering::Relaxed)
    }

    /// Returns whether the volume needs an operator's attention.
    pub fn is_damaged(&self) -> bool {
        self.quarantined_parts.load(Ordering::Relaxed) > 0
            || self.is_unreadable.load(Ordering::Relaxed)
            || self.has_failed_deletion.load(Ordering::Relaxed)
    }
}
