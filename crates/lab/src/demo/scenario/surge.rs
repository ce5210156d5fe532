//! A surge of calls to one queue.
//!
//! Customers normally arrive faster than the agents can serve them, and are held back while too many
//! wait. During a surge they are thinned instead, so that one queue is overloaded while the agents
//! of the others are idle.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

const QUEUE: &str = "billing";
const LENGTH: Duration = Duration::from_secs(240);
/// The shares of the planned customers who arrive, at the surging queue and at the others.
const SHARES: (f64, f64) = (0.95, 0.05);
/// The number of waiting customers at which arrivals pause even during a surge.
pub const SURGE_WAITING_MAX: usize = 80;

/// The end of the latest surge.
#[derive(Default)]
pub struct Surge(Mutex<Option<Instant>>);

impl Surge {
    /// Starts a surge, or extends the current one.
    pub fn start(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now() + LENGTH);
    }

    /// Returns the probability that a planned customer of `queue` arrives, or `None` without a surge.
    pub fn arrival_share(&self, queue: &str) -> Option<f64> {
        let end = (*self.0.lock().unwrap_or_else(PoisonError::into_inner))?;
        (Instant::now() < end).then_some(if queue == QUEUE { SHARES.0 } else { SHARES.1 })
    }
}
