//! Lets long-running background work yield the CPU to commands.
//!
//! The kernel preempts a busy thread only at its next tick, up to 4 ms later. With as many busy
//! threads as cores, the log, Raft and the responses each wait that long in turn. Work on the
//! blocking threads therefore yields about once a millisecond, which costs under a microsecond if
//! no other thread is runnable. Yielding more often would starve the work on a saturated core,
//! because Linux forfeits the rest of the time slice on each yield.
//!
//! Urgent work does not yield. Work is urgent if its backlog is filling memory, or if it holds a
//! lock that readers are waiting for.

use std::cell::Cell;
use std::thread;

thread_local! {
    static IS_URGENT: Cell<bool> = const { Cell::new(false) };
}

/// Yields the CPU, unless the current work is [urgent](without_yielding).
pub fn yield_cpu() {
    if !IS_URGENT.get() {
        thread::yield_now();
    }
}

/// Runs `work` with yielding disabled.
pub fn without_yielding<T>(work: impl FnOnce() -> T) -> T {
    let before = IS_URGENT.replace(true);
    let done = work();
    IS_URGENT.set(before);
    done
}
