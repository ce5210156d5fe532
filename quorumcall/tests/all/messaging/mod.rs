//! Replication, search and erasure of messages.

mod erasure;
pub(crate) mod reads;
mod unhandled;
