//! Read models, which are computed from the state or the records on request and never change
//! them.

pub mod board;
pub mod census;
pub(crate) mod estimate;
pub mod explain;
pub mod impact;
pub mod preview;
pub(crate) mod probe;
pub mod report;
