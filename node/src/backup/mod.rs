//! Backup and restore of a whole cluster.
//!
//! ```text
//! save     linearizable read ─▶ a snapshot at or after it ─▶ state ┐
//!          record segments up to that snapshot            ─────────┤─▶ chunks ─▶ client ─▶ file
//!          the assets that the snapshot names             ─────────┤
//!          the CA key, sealed with a passphrase           ─────────┘
//! restore  verify the whole file ─▶ records, new epoch, identity ─▶ a new node's directory
//! ```
//!
//! An incremental backup omits the segments and assets that its archive has. The node's own schedule
//! (`crate::daemon`) is a client like any other, but reads the chunks in process.
//!
//! The CA key leaves a voter only for another voter, or in sealed form. A restore starts a new
//! epoch on a new node, like a recovery from quorum loss (`crate::recovery`).

mod chunks;
mod destination;
mod error;
mod keys;
mod last_backup;
pub(crate) mod list;
mod pending_erasure;
mod producer;
mod restore;
mod sealed;
mod stored_objects;
#[cfg(test)]
mod tests;

pub(crate) use chunks::BackupChunks;
pub(crate) use destination::{
    DestinationError, destination_directory, open_destination, test_destination,
};
pub use error::BackupError;
pub(crate) use keys::BackupKeys;
pub(crate) use last_backup::{LAST_BACKUP, LAST_EXPORT, LAST_RESTORE_CHECK};
pub(crate) use producer::{BackupOptions, check_events, start_backup};
pub use restore::{
    AppliedList, BackupFacts, KEPT_ENTRIES, NewNode, Reapplied, RestorePrompts, RestoreRequest,
    Restored, SiteFacts, check, check_restore, restore,
};
pub use sealed::Passphrase;
pub(crate) use sealed::seal;
pub(crate) use stored_objects::StoredObjects;
