//! The number of threads for connections, Raft and the state machine.

use super::limits::SettingRange;

/// The default number of runtime threads, on machines of any size. On two cores, cross-thread
/// hand-offs usually cost more than a second thread gains (`docs/design/measurements.md`). The
/// log and expensive reads have their own threads.
const THREADS_DEFAULT: usize = 1;

/// The maximum configurable number of runtime threads, well above what any machine needs.
const THREADS_MAX: u64 = 64;

pub(super) fn allowed_range() -> SettingRange {
    SettingRange { key: "threads", min: 1, max: THREADS_MAX, default: THREADS_DEFAULT as u64 }
}

/// Returns the configured number of threads, or the default.
pub fn threads(configured: Option<usize>) -> usize {
    configured.unwrap_or(THREADS_DEFAULT)
}
