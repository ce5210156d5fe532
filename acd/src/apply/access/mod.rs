//! Certificates, scopes and the auditing of reads.

pub(crate) mod certificates;
mod data_access;
mod scopes;
