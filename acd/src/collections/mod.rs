//! The data structures that make the state cheap to fork, hash and schedule.

pub(crate) mod bits;
pub(crate) mod chunks;
pub(crate) mod digest;
pub(crate) mod lists;
pub(crate) mod sharded;
pub(crate) mod shared;
pub mod table;
pub(crate) mod timers;
