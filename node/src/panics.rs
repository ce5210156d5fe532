//! Fail-stop panic handling: a panic in any thread or task terminates the process.
//!
//! By default a panic ends only its own task, so a node that lost its Raft or batcher task would
//! keep its port, connections and lock while doing nothing. Instead, the first panic exits the
//! process and the supervisor restarts it. All acknowledged writes are already on disk.
//!
//! [Contained](storage::panics) panics are the exception.

use std::panic;
use std::thread;
use std::time::Duration;

use storage::panics::is_contained;

/// The exit code reserved for panics. A supervisor restarts the node after a panic, but not after a
/// refusal to run, which needs an operator.
pub const EXIT_CODE: i32 = 4;
/// Time allowed before a forced exit for flushing the diagnostic log (up to half of this time) and
/// printing the final messages. The output may have no reader, and a backtrace takes seconds.
const EXIT_TIMEOUT: Duration = Duration::from_secs(10);
/// Installs a panic hook that exits the process on any uncontained panic.
///
/// The hook calls `flush_log`, then prints the panic message and `final_message` to standard error.
/// If the output blocks, the process exits after a timeout.
pub fn install_panic_hook(
    flush_log: fn(),
    final_message: impl Fn() -> String + Send + Sync + 'static,
) {
    let previous_hook = panic::take_hook();
    panic::set_hook(Box::new(move |panic| {
        if is_contained() {
            return previous_hook(panic);
        }
        exit_after_timeout(EXIT_CODE);
        flush_log();
        previous_hook(panic);
        eprintln!("{}", final_message());
        std::process::exit(EXIT_CODE);
    }));
}

/// Exits the process after `EXIT_TIMEOUT`, in case writing its final messages blocks.
#[expect(clippy::disallowed_methods, reason = "the async runtime itself may have failed")]
pub(crate) fn exit_after_timeout(exit_code: i32) {
    let end = move || {
        thread::sleep(EXIT_TIMEOUT);
        std::process::exit(exit_code)
    };
    // If the thread cannot be spawned, the exit blocks until the output is read.
    let _ = thread::Builder::new().name("end".to_owned()).spawn(end);
}
