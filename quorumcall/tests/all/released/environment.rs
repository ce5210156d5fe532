//! Runs each test of released data at a fixed date and on a port of its own.
//!
//! The fixtures age: records pass their retention period, and certificates expire. They also store
//! the same node addresses, which concurrent tests cannot share. Each test therefore runs in a child
//! process with the preloaded library `environment.c`, which the nodes, gateways and CLI commands
//! inherit.

use std::env;
use std::ffi::OsString;
use std::net::TcpListener;
use std::process::Command;

use jiff::{SignedDuration, Timestamp};
use test_support::ClusterPermit;

/// The start time for the fixtures up to feature level 4, later than the creation of all of them.
pub const AFTER_LEVEL_4: &str = "2026-12-26T23:05:00Z";
/// The start time for the fixtures of feature level 5, on the day of their creation. The recorded
/// reports' period ended more than an hour earlier, so it can receive no late events.
pub const AFTER_LEVEL_5: &str = "2026-12-31T05:00:00Z";
/// The start time for the fixtures of feature level 6, 73 minutes after their creation.
pub const AFTER_LEVEL_6: &str = "2027-01-09T04:00:00Z";

const LIBRARY_SOURCE: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/tests/all/released/environment.c");
const CLOCK_OFFSET_VAR: &str = "FIXTURE_CLOCK_OFFSET";
const PORT_VAR: &str = "FIXTURE_PORT";

/// Reserves a port for the fixtures' addresses, by listening on it at an address that no fixture
/// uses. The ports are below the ephemeral range, so outgoing connections do not take them.
fn reserve_port() -> (u16, TcpListener) {
    let listen = |port| Some((port, TcpListener::bind(("127.66.90.254", port)).ok()?));
    (7801..7900).find_map(listen).expect("a free port")
}

/// Returns an `env` command line that restores the library in a process whose environment was cleared.
pub fn inheriting_wrapper() -> Vec<OsString> {
    let assign = |name| format!("{name}={}", env::var(name).expect("set by `run_at`"));
    let settings = ["LD_PRELOAD", "LD_LIBRARY_PATH", PORT_VAR, CLOCK_OFFSET_VAR].map(assign);
    std::iter::once("env".to_owned()).chain(settings).map(OsString::from).collect()
}

/// Runs the calling test in a child process whose wall clock starts at `start_time`.
pub fn run_at<F: FnOnce()>(start_time: &str, test: F) {
    let start_time: Timestamp = start_time.parse().expect("a timestamp");
    let offset = || start_time.duration_since(Timestamp::now());
    if env::var_os(CLOCK_OFFSET_VAR).is_some() {
        assert!(
            offset().abs() < SignedDuration::from_mins(10),
            "the library did not set the clock"
        );
        return test();
    }
    let dir = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).expect("a directory");
    let mut compiler = Command::new("cc");
    compiler.args(["-shared", "-fPIC", "-O1", LIBRARY_SOURCE, "-ldl", "-o", "environment.so"]);
    assert!(compiler.current_dir(&dir).status().expect("a C compiler (cc)").success());

    // The nodes are busy with migrations and indexes, and more of them cause elections.
    let _permit = ClusterPermit::acquire_one_of(3);
    let (port, _reservation) = reserve_port();
    let mut command = Command::new(env::current_exe().expect("the test binary's path"));
    // Unlike `LD_PRELOAD`, the search path may contain spaces.
    command.env("LD_PRELOAD", "environment.so").env("LD_LIBRARY_PATH", dir.path());
    command.env(PORT_VAR, port.to_string());
    command.env(CLOCK_OFFSET_VAR, (offset().as_secs() + 1).to_string());
    test_support::rerun_test::<F>(&mut command);
}
