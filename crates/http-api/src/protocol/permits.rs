//! A semaphore with both a per-holder and a total limit, used for connections per address and event
//! streams per key.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::timeout;

use super::problem::Problem;

/// A semaphore with a limit per holder and a total limit.
pub struct Permits<K: Eq + Hash> {
    per_holder_max: usize,
    total_max: usize,
    taken: Mutex<HashMap<K, usize>>,
}

/// The reason why a semaphore permit was denied: either the per-holder limit or the total limit was
/// reached.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LimitReached {
    /// The holder already has its maximum number of permits.
    PerHolder,
    Total,
}

impl<K: Clone + Eq + Hash> Permits<K> {
    pub fn new(per_holder_max: usize, total_max: usize) -> Arc<Self> {
        Arc::new(Self { per_holder_max, total_max, taken: Mutex::default() })
    }

    /// Acquires a permit for `holder`, which is released on drop.
    ///
    /// # Errors
    ///
    /// Fails if the per-holder or total limit has been reached.
    pub fn acquire(self: &Arc<Self>, holder: &K) -> Result<Permit<K>, LimitReached> {
        let mut taken = self.taken();
        if taken.values().sum::<usize>() >= self.total_max {
            return Err(LimitReached::Total);
        }
        if taken.get(holder).is_some_and(|taken| *taken >= self.per_holder_max) {
            return Err(LimitReached::PerHolder);
        }
        *taken.entry(holder.clone()).or_default() += 1;
        Ok(Permit { permits: self.clone(), holder: holder.clone() })
    }
}

impl<K: Eq + Hash> Permits<K> {
    fn taken(&self) -> MutexGuard<'_, HashMap<K, usize>> {
        // Poisoning is harmless: each change is a single assignment.
        self.taken.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// A permit from [`Permits`], released on drop.
pub struct Permit<K: Eq + Hash> {
    permits: Arc<Permits<K>>,
    holder: K,
}

impl<K: Eq + Hash> Drop for Permit<K> {
    fn drop(&mut self) {
        let mut taken = self.permits.taken();
        if let Some(count) = taken.get_mut(&self.holder) {
            *count -= 1;
            if *count == 0 {
                taken.remove(&self.holder);
            }
        }
    }
}

/// Acquires a semaphore permit, waiting up to `wait_max`. On timeout, fails with 429 Too Many
/// Requests and the message `detail`.
pub(crate) async fn acquire_permit(
    permits: &Arc<Semaphore>,
    wait_max: Duration,
    detail: &str,
) -> Result<OwnedSemaphorePermit, Problem> {
    match timeout(wait_max, permits.clone().acquire_owned()).await {
        Ok(Ok(permit)) => Ok(permit),
        // The semaphore is never closed.
        Ok(Err(_)) | Err(_) => Err(Problem::too_many_requests(detail, Duration::from_secs(1))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn limits_apply_and_dropped_permit_is_released() {
        let permits = Permits::new(2, 3);
        let first = permits.acquire(&"a").expect("room");
        let _second = permits.acquire(&"a").expect("room");
        assert_eq!(permits.acquire(&"a").err(), Some(LimitReached::PerHolder));
        let third = permits.acquire(&"b").expect("other keys still get permits");
        assert_eq!(permits.acquire(&"c").err(), Some(LimitReached::Total));
        drop(first);
        let _fourth = permits.acquire(&"a").expect("a permit is available again");
        drop(third);
        assert_eq!(permits.taken().len(), 1, "keys without permits are removed");
    }
}
