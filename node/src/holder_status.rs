//! What probes and metrics report about a node that holds recordings.

use std::path::PathBuf;
use std::sync::atomic::AtomicU64;

/// A holder's directory and gauges. The holder's tasks update the gauges, so that a scrape never
/// waits for the recordings' volume.
#[derive(Debug, Default)]
pub struct HolderStatus {
    pub dir: PathBuf,
    pub parts: AtomicU64,
    pub audio_bytes: AtomicU64,
    /// The free space above the reserve.
    pub available_bytes: AtomicU64,
    /// The number of parts whose audio or transcript has yet to be copied from other holders.
    pub missing_parts: AtomicU64,
    pub transcription_backlog: AtomicU64,
}
