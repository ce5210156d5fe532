//! Backup and restore of a whole cluster as a single file.
//!
//! ```text
//! save     linearizable read ─▶ a snapshot at or after it ─▶ state ┐
//!          record segments up to that snapshot            ─────────┤─▶ chunks ─▶ client ─▶ file
//!          the assets that the snapshot names             ─────────┤
//!          the CA key, sealed with a passphrase           ─────────┘
//! restore  verify the whole file ─▶ records, new epoch, identity ─▶ a new node's directory
//! ```
//!
//! An incremental backup omits the segments and assets that the client has. The client assembles a
//! single file before it restores one.
//!
//! The CA key leaves a voter only for another voter, or in sealed form. A restore starts a new
//! epoch on a new node, like a recovery from quorum loss (`crate::recovery`).

mod chunks;
mod erasures;
mod error;
mod last_backup;
mod objections;
mod restore;
mod safeguards;
mod sealed;
mod source;
mod stored_objects;
#[cfg(test)]
mod tests;

pub(crate) use chunks::{BackupChunks, BackupInputs};
pub use error::BackupError;
pub(crate) use last_backup::{LAST_BACKUP, LAST_EXPORT, LAST_RESTORE_CHECK};
pub use restore::{Request, Restored, restore};
pub use safeguards::{Reapplied, SavedList};
pub use sealed::Passphrase;
pub(crate) use sealed::seal;
pub(crate) use stored_objects::StoredObjects;
