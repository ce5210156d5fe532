//! Reports completed syncs from `raft-log`'s thread to openraft.

use std::io;
use std::sync::{Arc, OnceLock};

use openraft::storage::IOFlushed;
use openraft_rt::{AsyncRuntime, Instant as _};

use crate::histogram::Histogram;
use crate::raft::Types;

/// Histogram buckets for log write latency, in µs. They range from a fast disk's `fdatasync` to a
/// delay long enough to depose the leader under any timing profile if most other voters suffer it.
const FLUSH_US: [u64; 14] = [
    250, 500, 1_000, 2_000, 4_000, 8_000, 16_000, 32_000, 64_000, 128_000, 256_000, 512_000,
    1_000_000, 4_000_000,
];

/// A histogram of the time until writes are durable, in µs.
pub type FlushTimes = Histogram<{ FLUSH_US.len() }>;

pub(super) fn flush_times() -> FlushTimes {
    Histogram::new(FLUSH_US)
}

/// Latches the log's first failure. After a failure, memory is ahead of the disk, so the log must
/// not serve any request.
#[derive(Clone, Debug, Default)]
pub(super) struct FailureLatch(Arc<OnceLock<String>>);

impl FailureLatch {
    pub fn set(&self, error: &io::Error) {
        // Keep only the first failure.
        let _ = self.0.set(error.to_string());
    }

    /// Returns an error if the log has failed.
    pub fn check(&self) -> io::Result<()> {
        match self.0.get() {
            None => Ok(()),
            Some(first) => Err(io::Error::other(format!("an earlier log write failed: {first}"))),
        }
    }
}

/// A pending sync notification for openraft. Dropping it reports a failure, since that means the
/// writer has stopped.
pub(super) struct FlushCallback<RT: AsyncRuntime> {
    callback: Option<IOFlushed<Types<RT>>>,
    failure: FailureLatch,
    /// When the write was submitted.
    submitted_at: RT::Instant,
    times: Arc<FlushTimes>,
}

impl<RT: AsyncRuntime> FlushCallback<RT> {
    pub fn new(
        callback: IOFlushed<Types<RT>>,
        failure: FailureLatch,
        times: Arc<FlushTimes>,
    ) -> Self {
        Self { callback: Some(callback), failure, submitted_at: RT::Instant::now(), times }
    }

    pub fn complete(mut self, result: io::Result<()>) {
        self.report(result);
    }

    fn report(&mut self, result: io::Result<()>) {
        let Some(callback) = self.callback.take() else { return };
        callback.io_completed(match result {
            Ok(()) => {
                let took = RT::Instant::now().saturating_duration_since(self.submitted_at);
                self.times.observe(took.as_micros() as u64);
                Ok(())
            }
            Err(error) => {
                // Report the first failure, which is the root cause.
                let first = self.failure.check();
                self.failure.set(&error);
                first.and(Err(error))
            }
        });
    }
}

impl<RT: AsyncRuntime> Drop for FlushCallback<RT> {
    fn drop(&mut self) {
        if self.callback.is_some() {
            self.report(Err(stopped_error()));
        }
    }
}

/// Returns the error for log changes that `raft-log` dropped because its writer thread stopped.
pub(super) fn stopped_error() -> io::Error {
    io::Error::new(io::ErrorKind::BrokenPipe, "the log writer has stopped")
}
