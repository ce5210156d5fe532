//! Containment of panics in `sled`, which may panic on corrupt files, on the calling thread or on
//! its own threads. The node's panic hook exits the process on any other panic.

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::thread;

/// Name prefixes of `sled`'s threads.
const SLED_THREADS: [&str; 2] = ["sled", "log flusher"];

thread_local! {
    static CONTAINED: Cell<bool> = const { Cell::new(false) };
}

/// Runs `work`, catching any panic instead of terminating the process. After a panic, the caller
/// must discard the data that `work` used.
///
/// # Errors
///
/// Returns the panic payload if `work` panicked.
pub fn contain_panic<T>(work: impl FnOnce() -> T) -> thread::Result<T> {
    let before = CONTAINED.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    CONTAINED.set(before);
    result
}

/// Returns whether a panic on the current thread is contained, so that the process may continue.
pub fn is_contained() -> bool {
    // A terminating thread has no thread-locals, so its panics are not contained.
    CONTAINED.try_with(Cell::get).unwrap_or(false)
        || thread::current()
            .name()
            .is_some_and(|name| SLED_THREADS.iter().any(|of_sled| name.starts_with(of_sled)))
}
