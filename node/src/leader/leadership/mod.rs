//! Leader placement: the policy, transfer backoff, operator-requested transfers, and stepping down
//! when the leader's disk stalls.

mod backoff;
mod hand_over;
mod policy;
mod reach;
mod stall;
mod task;
mod transfer;

pub use transfer::{Leadership, Transferred};
