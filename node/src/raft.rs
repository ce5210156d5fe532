//! The Raft types and their stored form, which the storage crate defines.

pub use storage::raft::*;
