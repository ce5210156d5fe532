//! Client side of the peer API: Raft, records and clocks.
//!
//! Each peer has three connections, so that urgent messages do not queue behind large ones: one for
//! log entries, one for votes, heartbeats and probes, and one for snapshots and records. Log
//! entries are pipelined: openraft supplies a stream of requests and consumes the responses in
//! order, over a single bidirectional call that lasts until it fails. The connections share one
//! link, so bulk transfers are throttled by [`Pacer`] to let heartbeats through.

mod acknowledged;
mod boots;
mod cloned_disk;
mod commits;
pub(crate) mod convert;
mod discovery;
mod disk_space;
mod endpoints;
mod links;
mod log_match;
mod members;
mod network;
mod pacer;
mod probe;
mod rollback;
pub mod service_reports;
mod snapshot_resume;
mod snapshot_sender;
mod vitals;

pub(crate) use acknowledged::Reminder;
pub(crate) use boots::boot_number_in;
pub use boots::insert_boot_number;
pub use cloned_disk::{ADDRESS_BYTES_MAX, CloneDetector};
pub use discovery::discover;
pub(crate) use endpoints::client_endpoints;
pub use links::{LinkState, NodeLinks, UNREACHABLE_TIMEOUT};
pub use members::{CA_KEY_HELD_HEADER, Headers, MemberDirectory, REMOVED_HEADER};
pub use network::{Network, PeerClient, PeerTimeouts, Peers};
pub use pacer::Pacer;
pub use probe::{CLOCK_ERROR_MAX_MS, MergeStatus, PeerProbes, ProbeReading, SoftwareVersion};
pub(crate) use rollback::report_for_peer;
pub use rollback::{RollbackState, RollbackTracker};
pub use snapshot_resume::SnapshotOffset;
pub use vitals::{OwnVitals, Vitals};
