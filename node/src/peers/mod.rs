//! The client side of calls between nodes: Raft, records, clocks.
//!
//! Each peer has three connections, so that urgent messages do not wait behind large ones: one for
//! log entries, one for votes, heartbeats and questions, one for snapshots and records. Log entries
//! are pipelined: openraft hands over a stream of requests and takes answers in order, and both run
//! through one bidirectional call until it breaks. The three connections share the line, so large
//! transfers go at the [`Pace`] at which heartbeats still get through.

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
pub use lines::{Line, LinesFrom, SILENT_AFTER};
pub use members::{AUTHORITY_KEPT, DISMISSED, Directory, Headers};
pub use network::{Network, Patience, PeerClient, Peers};
pub use pace::Pace;
pub use part::Part;
pub use probe::{CLOCK_ERROR_MAX_MS, MergeStatus, Neighbours, Program, Reading};
pub use starts::name_start;
pub use vitals::{OwnVitals, Vitals};
pub(crate) use went_back::remembered;
pub use went_back::{Past, WentBack};
