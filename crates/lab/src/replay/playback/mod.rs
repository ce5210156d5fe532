//! Derives a centre and a script from a call log, and plays the script against a target.

pub(super) mod args;
pub mod centre;
pub mod ledger;
pub(super) mod local;
pub mod outcome;
pub(super) mod play;
pub(super) mod script;
pub mod shifts;
pub mod timeline;
pub mod world;
