//! Replication, search and erasure of messages.

mod erasure;
mod long_threads;
mod pending_bench;
pub(crate) mod reads;
mod unhandled;
