//! Replication, search and erasure of messages.

mod erasure;
mod reads;
mod unhandled;
