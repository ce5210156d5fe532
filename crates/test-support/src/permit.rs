//! Limits how many clusters the tests of one binary run concurrently.

use std::io::{self, Write};
use std::sync::{Condvar, Mutex, PoisonError};
use std::time::{Duration, Instant};
use std::{env, thread};

use crate::prerequisites::require_disk_space;

/// The capacity of a small machine, in units that every kind of cluster's share divides evenly.
const CLUSTER_CAPACITY: usize = 24;

static AVAILABLE: Mutex<usize> = Mutex::new(CLUSTER_CAPACITY);
static CAPACITY_RELEASED: Condvar = Condvar::new();

/// A permit to run a test cluster, which limits how many clusters run concurrently. Released on
/// drop.
#[must_use]
pub struct ClusterPermit(usize);

impl ClusterPermit {
    /// Blocks until there is capacity for a test cluster that is under load or whose timing is
    /// measured, and returns its permit.
    pub fn acquire_loaded() -> Self {
        Self::acquire_one_of(2)
    }

    /// Blocks until there is capacity for a mostly idle test cluster, and returns its permit.
    pub fn acquire_idle() -> Self {
        Self::acquire_one_of(6)
    }

    /// Blocks until no other test cluster runs, and returns a permit that keeps it so.
    pub fn acquire_exclusive() -> Self {
        Self::acquire_one_of(1)
    }

    /// Blocks until there is capacity for a kind of cluster of which `count` can run concurrently.
    ///
    /// # Panics
    ///
    /// Panics if the disk is too full for a cluster.
    pub fn acquire_one_of(count: usize) -> Self {
        require_disk_space();
        let room = CLUSTER_CAPACITY.div_ceil(count);
        let started = Instant::now();
        // Poisoning is harmless: a failed test has still stopped its cluster.
        let free = AVAILABLE.lock().unwrap_or_else(PoisonError::into_inner);
        let free = CAPACITY_RELEASED.wait_while(free, |free| *free < room);
        *free.unwrap_or_else(PoisonError::into_inner) -= room;
        report_wait(started.elapsed());
        Self(room)
    }
}

/// Reports the current test's wait to `.ci/timed`, bypassing the capture of test output.
fn report_wait(wait: Duration) {
    if env::var_os("QUORUMCALL_REPORT_WAITS").is_some()
        && let Some(test) = thread::current().name()
    {
        let line = format!("permit: {test} waited {:.3} s\n", wait.as_secs_f64());
        io::stderr().write_all(line.as_bytes()).expect("standard error is writable");
    }
}

impl Drop for ClusterPermit {
    fn drop(&mut self) {
        *AVAILABLE.lock().unwrap_or_else(PoisonError::into_inner) += self.0;
        CAPACITY_RELEASED.notify_all();
    }
}
