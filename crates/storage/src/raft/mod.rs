//! The application's Raft types and their stored form.

mod log_end;
pub mod stored;
mod types;

pub use log_end::{LogEnd, scan_log_backwards};
pub use types::{
    CommandResults, Entry, EntryBytes, LeaderId, LogId, Member, Membership, NodeId, Payload,
    SnapshotMeta, StoredMembership, Types, Vote,
};
