//! Disaster recovery: restarts a cluster from one survivor after a permanent loss of quorum.
//!
//! ```text
//! check    directory ──▶ survey ──▶ report, as text or JSON; read-only
//! recover  directory ──▶ survey ─┬▶ plan: what remains, what may be lost, dropped members
//!          survivor reports ─────┘    │ confirmed
//!                                     ▼
//!                          new epoch, staged beside the old data ──▶ swap ──▶ `run`
//! restore  backup ──▶ new epoch in a new directory ──▶ `run`          (crate::backup)
//! ```
//!
//! **A new epoch** continues the state at some log position as a single-voter cluster. It consists
//! of a snapshot whose only member is that node, a vote later than all known votes, and one entry
//! after the snapshot, [`Recovered`](acd::command::ClusterCommand::Recovered), which updates the
//! state. The node's disk gets a new incarnation, so the new cluster and any surviving members of
//! the old epoch reject each other.
//!
//! **The whole log is kept**, including entries not known to be committed, because they may have
//! been acknowledged to clients. Data held only by the lost nodes is lost.
//!
//! **Recovery is crash-safe.** The new files are staged separately and take effect with a single
//! rename. Old and new files are then swapped one at a time, removing the marker first and
//! installing it last. Nothing is deleted. A node does not start without a marker, and the next
//! `recover` completes the swap.

mod error;
mod inspect;
mod new_epoch;
mod plan;
mod recover;
mod report;
mod swap;
#[cfg(test)]
mod tests;

pub use error::RecoveryError;
pub use inspect::{DirInspection, inspect_dir};
pub(crate) use new_epoch::{InitialLog, NewEpoch, write_snapshot};
pub use plan::{RecoveryPlan, Survivor};
pub use recover::REPLACED_DIR_PREFIX;
pub use recover::{Recovered, finish, recover};
pub use report::{
    DirReport, EntryRange, Finding, LogPosition, LogReport, MemberReport, RecordReport, VoteReport,
};
pub use swap::is_unfinished;
