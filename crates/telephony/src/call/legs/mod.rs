//! The life cycle of a call's legs: ringing, channel events and hang-ups, and the phones that the
//! legs occupy.

mod channels;
mod leg_end;
mod phones;
mod replacement;
mod ringing;

pub use replacement::ReplacementTimer;
pub(super) use replacement::Replacements;
