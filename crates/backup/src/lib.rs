//! Backup archives, for nodes and the command line.
//!
//! An [`Archive`] is a directory or an S3 prefix with encrypted backups, and with the lists of the
//! erasures, objections and revocations that a restore must repeat. `docs/reference/backup-format.md`
//! describes the files.
//!
//! Every call blocks, and must not run on an async runtime's worker thread.
//!
//! | module | purpose |
//! |---|---|
//! | `save`, `mirror`, `spool` | write a backup from a node, or copy one from another archive |
//! | `reader`, `manifest`, `summary` | read and verify a backup |
//! | `archive` | names, selection, shared objects, lists and retention |
//! | `storage` | files in a directory or a bucket |
//! | `keys`, [`passphrase`], `recovery_key`, `saved_list` | encryption, and the list's text |

mod archive;
mod error;
mod keys;
mod manifest;
mod mirror;
pub mod passphrase;
mod progress;
mod reader;
mod recovery_key;
mod save;
mod saved_list;
mod spool;
mod storage;
mod summary;
#[cfg(test)]
mod tests;

pub use archive::{
    Archive, Epoch, FoundList, FoundLists, Retained, Retention, StoredBackup, backups_of_node,
};
pub use error::{Error, ErrorKind};
pub use keys::Keys;
pub use mirror::{MirrorSource, Mirrored};
pub use progress::Progress;
pub use reader::{BackupReader, Content};
pub use recovery_key::{KeyError, RecoveryKey};
pub use save::Source;
pub use saved_list::{LIST_BYTES_MAX, SavedList};
pub use spool::Spool;
pub use storage::{Bucket, BucketKey, S3Settings, Storage, StoredFile, WriteOutcome, split_url};
pub use summary::{Summary, Verifier};
