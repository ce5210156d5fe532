//! Client side of the peer API: Raft, records and clocks.
//!
//! Each peer has three connections, so that urgent messages do not queue behind large ones: one for
//! log entries, one for votes, heartbeats and probes, and one for snapshots and records. Log
//! entries are pipelined: openraft supplies a stream of requests and consumes the responses in
//! order, over a single bidirectional call that lasts until it fails. The connections share one
//! link, so bulk transfers are throttled by [`Pace`] to let heartbeats through.

mod acknowledged;
mod commits;
pub(crate) mod convert;
mod copies;
mod discovery;
mod last_room;
mod lines;
mod members;
mod network;
mod pace;
mod part;
mod probe;
mod search;
mod starts;
mod vitals;
mod went_back;

pub(crate) use acknowledged::Reminder;
pub use copies::{ADDRESS_BYTES_MAX, Copies};
pub use discovery::discover;
pub use lines::{Line, NodeLinks, SILENT_AFTER};
pub use members::{CA_KEY_HELD_HEADER, Directory, Headers, REMOVED_HEADER};
pub use network::{Network, Patience, PeerClient, Peers};
pub use pace::Pace;
pub use part::Part;
pub use probe::{CLOCK_ERROR_MAX_MS, MergeStatus, PeerProbes, Program, Reading};
pub use starts::insert_boot_number;
pub use vitals::{OwnVitals, Vitals};
pub(crate) use went_back::remembered;
pub use went_back::{Past, RollbackState};
