//! Certificates, local owners, scopes and the auditing of reads.

pub(crate) mod certificates;
mod data_access;
pub(crate) mod owners;
mod scopes;
