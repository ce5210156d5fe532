//! The wall clock.

use std::time::{SystemTime, UNIX_EPOCH};

/// The machine's wall clock, which may be wrong and may jump. Used mainly for the leader's
/// timestamps and for certificate validation.
pub trait WallClock: Send + Sync + 'static {
    /// Returns milliseconds since the Unix epoch.
    fn now_ms(&self) -> u64;
}

#[derive(Clone, Copy, Debug)]
pub struct SystemClock;

impl WallClock for SystemClock {
    #[expect(clippy::disallowed_methods, reason = "this is the clock abstraction itself")]
    fn now_ms(&self) -> u64 {
        // A clock before 1970 is unusable. Returning zero makes the skew obvious to peers.
        SystemTime::now().duration_since(UNIX_EPOCH).map_or(0, |d| d.as_millis() as u64)
    }
}
