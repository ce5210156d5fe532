//! Log time, membership, site states and recovery.

pub(crate) mod joining;
mod links;
mod log;
mod membership;
mod nodes;
mod recovery;
mod returning_sites;
mod sites;
