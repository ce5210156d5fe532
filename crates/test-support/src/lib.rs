//! Test utilities shared by several crates.

mod output_watch;
mod permit;
mod ports;
mod runs;
mod stalled_output;
mod texts;

use std::env;
use std::fmt::Display;
use std::fs;
use std::io::{self, Write};
use std::path::{Path, PathBuf};
use std::thread;
use std::time::{Duration, Instant};

use acd::ids::PrincipalId;
use acd::text::Label;
pub use output_watch::watch_output;
pub use permit::ClusterPermit;
pub use ports::address;
pub use runs::{file, folder, lock_resource};
pub use stalled_output::stalled_socket_pair;
pub use texts::arbitrary_text;

/// A fixed reference time for tests: 2026-11-23 08:00 UTC, in milliseconds since the Unix epoch.
pub const MORNING_MS: u64 = 1_795_420_800_000;

/// Parses a principal id.
///
/// # Panics
///
/// Panics if `id` is invalid.
pub fn principal(id: &str) -> PrincipalId {
    PrincipalId::new(id).expect("a valid ID")
}

/// Parses a label.
///
/// # Panics
///
/// Panics if `text` is invalid.
pub fn label(text: &str) -> Label {
    Label::new(text).expect("a valid text")
}

/// Sleeps between polls with exponential backoff, for tests that start a process on each poll. The
/// delay is a quarter of the time since `started`, clamped to 0.1–1 s.
pub fn back_off(started: Instant) {
    let pause = started.elapsed() / 4;
    thread::sleep(pause.clamp(Duration::from_millis(100), Duration::from_secs(1)));
}

/// Returns the cache directory for expensive artefacts, shared by all checkouts on this machine.
///
/// # Panics
///
/// Panics if there is no home directory.
pub fn cache_dir() -> PathBuf {
    let cache = env::var_os("XDG_CACHE_HOME").map(PathBuf::from).unwrap_or_else(|| {
        Path::new(&env::var_os("HOME").expect("a home directory")).join(".cache")
    });
    cache.join("quorumcall")
}

/// Reports that the current test is skipped, and why.
///
/// # Panics
///
/// Panics if `CI` is set, because `.ci/run` installs every program that tests need.
pub fn skip(reason: impl Display) {
    assert!(env::var_os("CI").is_none(), "no test may be skipped in CI: {reason}");
    skip_even_in_ci(reason);
}

/// Reports that the current test is skipped because its prerequisite is not available anywhere.
/// Unlike `skip`, does not panic in CI.
pub fn skip_even_in_ci(reason: impl Display) {
    let thread = thread::current();
    // With a single test thread, tests run on the main thread.
    let test = thread.name().filter(|name| *name != "main").unwrap_or("a test");
    // Write directly, because the harness captures `eprintln!` in passing tests. This fails only if
    // stderr is closed.
    let _ = writeln!(io::stderr(), "skipped: {test}: {reason}");
}

/// A synthetic call log: three days at a small bank with eight agents.
pub const CALL_LOG: &str = include_str!("../calls.tsv");

/// Returns the contents of a call log, for tests of properties that hold for any log.
///
/// Reads the file named by the environment variable `QUORUMCALL_CALLS`, in any format that
/// `quorumcall replay` accepts. If that is unset, returns [`CALL_LOG`].
///
/// # Panics
///
/// Panics if the file cannot be read.
pub fn load_call_log() -> Vec<u8> {
    match env::var_os("QUORUMCALL_CALLS") {
        Some(path) => fs::read(path).expect("the file named by QUORUMCALL_CALLS is readable"),
        None => CALL_LOG.into(),
    }
}

#[cfg(test)]
mod tests {
    use std::process::{Command, Output};

    use super::*;

    #[test]
    #[ignore = "the test below runs it"]
    fn requires_a_missing_program() {
        skip("there is no such program");
    }

    /// Runs a test that calls `skip` in a child process, and returns its output. `ci` is the value
    /// of the `CI` environment variable, if any.
    fn run_skipping_test(ci: Option<&str>) -> Output {
        let mut tests = Command::new(env::current_exe().expect("the current executable's path"));
        tests.args([
            "--exact",
            "tests::requires_a_missing_program",
            "--ignored",
            "--test-threads=2",
        ]);
        tests.env_remove("CI").env_remove("RUST_TEST_NOCAPTURE").envs(ci.map(|ci| ("CI", ci)));
        tests.output().expect("the process starts")
    }

    #[test]
    fn skipped_test_prints_notice_and_fails_in_ci() {
        let skipped = run_skipping_test(None);
        let stderr = String::from_utf8_lossy(&skipped.stderr);
        let line = "skipped: tests::requires_a_missing_program: there is no such program\n";
        assert!(skipped.status.success() && stderr.contains(line), "{skipped:?}");
        let in_ci = run_skipping_test(Some("true"));
        assert!(!in_ci.status.success(), "{in_ci:?}");
    }
}
