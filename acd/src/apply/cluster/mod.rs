//! Log time, membership, site states and recovery.

mod continuity_defaults;
mod drains;
pub(crate) mod joining;
mod links;
mod log;
mod membership;
mod nodes;
mod recovery;
mod returning_sites;
mod sites;
