//! Services that submit commands.

pub(crate) mod administration;
pub(crate) mod backups;
pub(crate) mod contacts;
mod dismissal;
pub(crate) mod erasure;
pub(crate) mod islands;
pub(crate) mod monitoring;
mod preconditions;
pub(crate) mod work;
