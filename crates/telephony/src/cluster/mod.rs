//! The connector's access to the cluster: streams, retries and cached lookups.

pub(crate) mod caller_journal;
pub(crate) mod directory;
pub(crate) mod reads;
pub(crate) mod retry;
pub(crate) mod streams;
pub(crate) mod unqueued_callers;
