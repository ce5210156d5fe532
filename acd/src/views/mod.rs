//! Read models, which are computed from the state on request and never change it.

pub mod board;
pub mod census;
pub(crate) mod estimate;
pub mod explain;
pub mod impact;
mod invariants;
pub mod preview;
pub(crate) mod probe;
