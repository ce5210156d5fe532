//! Fail-stop: the process ends when a thread or a task panics.
//!
//! After a panic only its task is gone: a node without its Raft, or without its batcher, would keep
//! its port, its connections and its lock and do nothing. So the first panic ends the process, and
//! its supervisor starts it again; everything acknowledged is on disk.
//!
//! The index over the records is the exception: `sled` may panic over damaged files, on the calling
//! thread or on its own ones. The index is then built anew. Calls of `sled` are
//! [`contained`](contain).

use std::cell::Cell;
use std::panic::{self, AssertUnwindSafe};
use std::thread;
use std::time::Duration;

/// The exit code that only panics have. A supervisor restarts the node after it, but not after a
/// refusal, which needs a person.
pub const EXIT_CODE: i32 = 4;
/// The time for the last lines of the log, which may take half of it, and for the messages after them. They may have no
/// reader, and a backtrace takes seconds.
const END_WITHIN: Duration = Duration::from_secs(10);
/// The prefixes of the names of `sled`'s threads.
const SLED_THREADS: [&str; 2] = ["sled", "log flusher"];

thread_local! {
    static CONTAINED: Cell<bool> = const { Cell::new(false) };
}

/// Calls a function whose data is discarded if it panics. The panic is caught here, and does not
/// end the process.
///
/// # Errors
///
/// The panic's payload.
pub fn contain<T>(work: impl FnOnce() -> T) -> thread::Result<T> {
    let before = CONTAINED.replace(true);
    let result = panic::catch_unwind(AssertUnwindSafe(work));
    CONTAINED.set(before);
    result
}

/// Makes all later panics that are not contained end the process: after `end_log`, their message and
/// these last words on standard error, or in a moment if nobody reads them.
pub fn end_the_process(end_log: fn(), last_words: impl Fn() -> String + Send + Sync + 'static) {
    let tell = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if is_contained() {
            return tell(panic);
        }
        end_soon(EXIT_CODE);
        end_log();
        tell(panic);
        eprintln!("{}", last_words());
        std::process::exit(EXIT_CODE);
    }));
}

/// Ends the process in a moment, unless it has ended by then: its last messages may have no reader.
#[expect(clippy::disallowed_methods, reason = "the runtime may be what failed")]
pub(crate) fn end_soon(exit_code: i32) {
    let end = move || {
        thread::sleep(END_WITHIN);
        std::process::exit(exit_code)
    };
    // If the system refuses the thread, the end waits for a reader.
    let _ = thread::Builder::new().name("end".to_owned()).spawn(end);
}

fn is_contained() -> bool {
    // A thread that is ending has no locals any more, so its panics are not contained.
    CONTAINED.try_with(Cell::get).unwrap_or(false)
        || thread::current()
            .name()
            .is_some_and(|name| SLED_THREADS.iter().any(|of_sled| name.starts_with(of_sled)))
}
