//! Reports completed syncs from `raft-log`'s thread to openraft.

use std::io;
use std::sync::{Arc, OnceLock};

use openraft::storage::IOFlushed;
use openraft_rt::{AsyncRuntime, Instant as _};

use crate::raft::Types;
use crate::tally::Histogram;

/// Write latency buckets in µs. They range from a fast disk's `fdatasync` to a delay that, on most
/// of the other voters, deposes the leader in any profile.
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
pub(super) struct Broken(Arc<OnceLock<String>>);

impl Broken {
    pub fn note(&self, error: &io::Error) {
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
pub(super) struct Flushed<RT: AsyncRuntime> {
    tell: Option<IOFlushed<Types<RT>>>,
    broken: Broken,
    /// When the write was submitted.
    since: RT::Instant,
    times: Arc<FlushTimes>,
}

impl<RT: AsyncRuntime> Flushed<RT> {
    pub fn new(tell: IOFlushed<Types<RT>>, broken: Broken, times: Arc<FlushTimes>) -> Self {
        Self { tell: Some(tell), broken, since: RT::Instant::now(), times }
    }

    pub fn tell(mut self, result: io::Result<()>) {
        self.report(result);
    }

    fn report(&mut self, result: io::Result<()>) {
        let Some(tell) = self.tell.take() else { return };
        tell.io_completed(match result {
            Ok(()) => {
                let took = RT::Instant::now().saturating_duration_since(self.since);
                self.times.count(took.as_micros() as u64);
                Ok(())
            }
            Err(error) => {
                // Report the first failure, which is the root cause.
                let first = self.broken.check();
                self.broken.note(&error);
                first.and(Err(error))
            }
        });
    }
}

impl<RT: AsyncRuntime> Drop for Flushed<RT> {
    fn drop(&mut self) {
        if self.tell.is_some() {
            self.report(Err(stopped()));
        }
    }
}

/// Returns the error for changes that `raft-log` has dropped.
pub(super) fn stopped() -> io::Error {
    io::Error::new(io::ErrorKind::BrokenPipe, "the log writer has stopped")
}
