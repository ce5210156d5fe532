//! Limits how many multi-process clusters the tests of one binary run concurrently.

use std::sync::{Condvar, Mutex, PoisonError};

/// The capacity of a small machine: this many quiet clusters, or half as many loaded ones.
const CLUSTER_CAPACITY: usize = 4;

static AVAILABLE: Mutex<usize> = Mutex::new(CLUSTER_CAPACITY);
static CAPACITY_RELEASED: Condvar = Condvar::new();

/// A permit to run a cluster, released on drop.
#[must_use]
pub struct ClusterPermit(usize);

impl ClusterPermit {
    /// Waits for a permit for a cluster that is under load or whose timing is measured.
    pub fn loaded() -> Self {
        Self::acquire_capacity(2)
    }

    /// Waits for a permit for a cluster that mostly waits for users, elections and disks.
    pub fn quiet() -> Self {
        Self::acquire_capacity(1)
    }

    fn acquire_capacity(room: usize) -> Self {
        // Poisoning is harmless: a failed test has still stopped its cluster.
        let free = AVAILABLE.lock().unwrap_or_else(PoisonError::into_inner);
        let free = CAPACITY_RELEASED.wait_while(free, |free| *free < room);
        *free.unwrap_or_else(PoisonError::into_inner) -= room;
        Self(room)
    }
}

impl Drop for ClusterPermit {
    fn drop(&mut self) {
        *AVAILABLE.lock().unwrap_or_else(PoisonError::into_inner) += self.0;
        CAPACITY_RELEASED.notify_all();
    }
}
