//! Backups: a whole cluster in one file.
//!
//! ```text
//! save     linearizable read ─▶ a snapshot at or after it ─▶ state ┐
//!          segments of records up to there                ─────────┤─▶ pieces ─▶ client ─▶ file
//!          the authority's key, sealed by a passphrase    ─────────┘
//! restore  file, all of it checked ─▶ records, a new beginning, identity ─▶ a new node's folder
//! ```
//!
//! The key leaves a voter only towards another voter, or sealed. A restore is a new beginning, as
//! after the loss of the quorum (crate::recovery), with a new node.

mod error;
mod last;
mod pieces;
mod restore;
mod sealed;
#[cfg(test)]
mod tests;

pub use error::BackupError;
pub(crate) use last::{last_backup_ms, record_backup};
pub(crate) use pieces::{Parts, Pieces};
pub use restore::{Request, Restored, restore};
pub use sealed::Passphrase;
pub(crate) use sealed::seal;
