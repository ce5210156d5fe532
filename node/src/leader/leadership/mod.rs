//! Leadership: the policy for the best leader, the timing of transfers, transfers by operators, and
//! the way out for a leader whose disk stalls.

mod backoff;
mod hand_over;
mod policy;
mod reach;
mod stall;
mod task;
mod transfer;

pub use transfer::{Leadership, Transferred};
