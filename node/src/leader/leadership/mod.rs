//! Leader placement: the policy, transfer backoff, operator-requested transfers, and stepping down
//! when the leader's disk stalls.

mod backoff;
mod policy;
mod raft_transfer;
mod reachability;
mod stall;
mod task;
mod transfer;

pub(crate) use reachability::LINK_TRANSFER_DELAY;
pub use transfer::{Leadership, TransferOutcome};
