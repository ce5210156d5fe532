//! The connector's state, published for metrics and the readiness probe.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::atomic::{AtomicBool, AtomicU64};

/// The state of a connector, which other threads can read.
#[derive(Debug, Default)]
pub struct ConnectorStatus {
    is_connected: AtomicBool,
    calls: AtomicU64,
    pending_uploads: AtomicU64,
    rejected_callers: AtomicU64,
    unreported_callers: AtomicU64,
}

impl ConnectorStatus {
    /// Returns whether the connector has an ARI connection to Asterisk.
    pub fn is_connected(&self) -> bool {
        self.is_connected.load(Relaxed)
    }

    /// Returns the number of calls that the connector controls.
    pub fn calls(&self) -> u64 {
        self.calls.load(Relaxed)
    }

    /// Returns the number of finished recording parts that await upload.
    pub fn pending_uploads(&self) -> u64 {
        self.pending_uploads.load(Relaxed)
    }

    /// Returns the number of callers that could not be enqueued.
    pub fn rejected_callers(&self) -> u64 {
        self.rejected_callers.load(Relaxed)
    }

    /// Returns the number of rejected callers that the cluster has not recorded yet.
    pub fn unreported_callers(&self) -> u64 {
        self.unreported_callers.load(Relaxed)
    }

    /// Records that the connector has stopped.
    pub fn reset(&self) {
        self.publish(false, 0, 0);
        self.publish_rejections(0, 0);
    }

    pub(crate) fn publish_rejections(&self, new: u64, unreported: u64) {
        self.rejected_callers.fetch_add(new, Relaxed);
        self.unreported_callers.store(unreported, Relaxed);
    }

    pub(crate) fn publish(&self, is_connected: bool, calls: usize, pending_uploads: usize) {
        self.is_connected.store(is_connected, Relaxed);
        self.calls.store(calls as u64, Relaxed);
        self.pending_uploads.store(pending_uploads as u64, Relaxed);
    }
}
