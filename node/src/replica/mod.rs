//! This node's replica of the contact centre. Raft applies entries to it, and everything else only
//! reads it.
//!
//! ```text
//! Raft ─▶ StateMachine::apply ─▶ Centre ─▶ events ─┬─▶ watches (ring buffer, backed by files)
//!              │                                   ├─▶ records (buffered until the next segment)
//!              └─▶ responses to submitters         └─▶ observer (tests only)
//! ```

mod column_maintenance;
mod event_maintenance;
mod index_maintenance;
mod machine;
mod observer;
mod pending;
mod recent;
mod replay;
mod retention;
mod rolling;
mod saturation;
mod snapshots;
mod state;
mod watch;

pub(crate) use column_maintenance::maintain_columns;
pub(crate) use event_maintenance::{maintain_events, purge_erased_events};
pub(crate) use index_maintenance::maintain_index;
pub use machine::{LogTimeEvent, Raft, StateMachine, StateMachineParts};
#[cfg(any(debug_assertions, feature = "mutations"))]
pub use observer::VoterMutation;
pub use observer::{ObservedEntry, Observer};
pub use pending::SegmentWriter;
pub(crate) use replay::Replay;
pub(crate) use retention::expire_records;
pub use rolling::{CounterSamples, ROLLING_WINDOW, RollingWindow, SAMPLE_INTERVAL};
pub(crate) use snapshots::would_lose_events;
pub use snapshots::{ReplicaSnapshotBuilder, SnapshotDue};
pub use state::{ConversationChanges, HaltReason, ReplicaState, StateView};
pub use watch::{Watch, WatchEnd, WatchToken};
