//! Runs the tests of released data at a fixed date.
//!
//! The fixtures age: their records pass the 400-day retention period in January 2028, and their
//! certificates expire in December 2036. Each test therefore runs in a child process under
//! `faketime`, whose clock is inherited by the nodes, gateways and CLI commands that it starts.

use std::env;
use std::process::Command;

use jiff::{SignedDuration, Timestamp};
use test_support::ClusterPermit;

/// The time at which each test starts. It must be later than the creation of the newest fixture.
const START_TIME: &str = "2026-12-26T23:05:00Z";
/// The environment variable that tells a test process that its clock is already set.
const CLOCK_SET_VAR: &str = "QUORUMCALL_FIXTURE_CLOCK";

/// Runs the calling test with the wall clock starting at [`START_TIME`], and with exclusive use of
/// the addresses stored in the fixtures: 127.66.90.1 to 3, and 127.66.91.1 to 3.
pub fn at_fixture_date<F: FnOnce()>(test: F) {
    if env::var_os(CLOCK_SET_VAR).is_some() {
        let offset = Timestamp::now().duration_since(START_TIME.parse().expect("a timestamp"));
        assert!(offset.abs() < SignedDuration::from_mins(10), "faketime did not set the clock");
        return test();
    }
    test_support::require_program("faketime", "faketime");
    let _addresses = test_support::lock_resource("released");
    let _turn = ClusterPermit::acquire_idle();
    let mut command = Command::new("faketime");
    // Timers keep the real monotonic clock, so condition variables need no correction either.
    command.args(["-m", "--exclude-monotonic", START_TIME]);
    command.env("FAKETIME_FORCE_MONOTONIC_FIX", "0");
    // The offset must be computed from the real clock, even if this process runs under `faketime`.
    command.env_remove("LD_PRELOAD").env_remove("FAKETIME").env_remove("FAKETIME_SHARED");
    command.arg(env::current_exe().expect("the test binary's path")).env(CLOCK_SET_VAR, "1");
    test_support::rerun_test::<F>(&mut command);
}
