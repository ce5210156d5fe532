//! The share of the planned customers who arrive: at the opening, on a calm floor and in a surge.
//!
//! Arrivals are thinned at random and do not react to the queues, so they remain the Poisson process
//! that predictions assume.

use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use tokio::time::Instant;

use super::traffic::{ARRIVALS_PER_S, Customer};

/// The arrivals per second and agent at which the queues just meet their targets.
const CALM_RATE_PER_AGENT: f64 = 0.1;
/// The number of customers beyond one per agent who arrive at the opening, so that a failure in the
/// first seconds meets a busy floor.
const OPENING_SURPLUS: f64 = 15.0;
const QUEUE: &str = "billing";
const LENGTH: Duration = Duration::from_secs(240);
/// The shares during a surge, at the surging queue and at the others, whose agents become idle.
const SHARES: (f64, f64) = (1.0, 0.07);

/// The end of the latest surge of calls to one queue.
#[derive(Default)]
pub struct Surge(Mutex<Option<Instant>>);

impl Surge {
    /// Starts a surge, or extends the current one.
    pub fn start(&self) {
        *self.0.lock().unwrap_or_else(PoisonError::into_inner) = Some(Instant::now() + LENGTH);
    }

    /// Returns the probability that a planned customer arrives at a centre with `agents` agents.
    pub fn arrival_share(&self, customer: &Customer, agents: u8) -> f64 {
        let end = *self.0.lock().unwrap_or_else(PoisonError::into_inner);
        let agents = f64::from(agents);
        if end.is_some_and(|end| Instant::now() < end) {
            if customer.kind.queue == QUEUE { SHARES.0 } else { SHARES.1 }
        } else if customer.at.as_secs_f64() * ARRIVALS_PER_S < agents + OPENING_SURPLUS {
            1.0
        } else {
            agents * CALM_RATE_PER_AGENT / ARRIVALS_PER_S
        }
    }
}
