//! A node's on-disk storage.
//!
//! ```text
//! data directory
//! ├ marker                disk identity                                     disk_identity
//! ├ log/r-….wal           Raft log and votes                                log
//! ├ log-mark              end of the durable log                            log::durable_mark
//! ├ snapshots/….snap      state at a log position                           snapshots
//! ├ records/….seg         closed contacts and audit entries, by log range   records
//! ├ sorted-index/….index  record positions; `sled` lists the files          records
//! │                       (can be rebuilt)
//! ├ columns/….parquet     searchable columns of each record segment         records
//! │                       (can be rebuilt)
//! ├ totals/               daily totals for reports, in `sled`               totals
//! │                       (can be rebuilt)
//! ├ assets/…              audio of prompts, by SHA-256                      assets
//! ├ reads/…               uncommitted audit entries for customer reads      read_audit
//! ├ observations          uncommitted periods without a quorum              observations
//! ├ events/….events       events of the last few days, by log range         events
//! ├ screens/….screens     dashboard snapshots of the last month, by hour    dashboard_snapshots
//! └ island/…/…            the same layout for each island of this node
//! ```
//!
//! Call [`recordings`] have a separate directory, and their own rules for damaged files.
//!
//! **Durability.** A vote is durable before it is granted, and an entry before it is acknowledged.
//! Record segments and snapshots are durable before their log entries are purged. A write-once file
//! has a temporary name until it is complete and synced, except for event files and new index
//! files, which can be regenerated from the log and the records. Nothing waits for events or
//! dashboard snapshots, because peers also have them.
//!
//! **Integrity.** Every byte is covered by a checksum that is verified on read. Expected leftovers
//! of a crash are removed. Anything else is [rejected](StorageError) with a remedy and never
//! repaired by guesswork: a node that forgets what it acknowledged can make the cluster lose data.
//!
//! **Formats** are versioned. Each can be read by the release that writes it and by the next.
//!
//! Everything here blocks, except [`FileLog`] as used by openraft. The marker, snapshots, records
//! and index go through [`Disk`](disk::Disk). The log uses the file system directly,
//! and simulations substitute their own log.
//!
//! The [`raft`] type configuration is defined here because the log and snapshots store its types.

pub mod assets;
pub mod dashboard_snapshots;
pub mod disk;
pub mod disk_identity;
mod erasure_progress;
mod error;
pub mod events;
mod framed;
pub mod histogram;
pub mod log;
pub mod observations;
pub mod panics;
#[cfg(test)]
mod power_cut;
pub mod raft;
pub mod read_audit;
pub mod recordings;
pub mod records;
pub mod snapshots;
#[doc(hidden)]
pub mod testing;
#[cfg(test)]
mod tests;
pub mod totals;
mod yielding;

pub use disk_identity::DiskIdentity;
pub use error::StorageError;
pub use log::{FileLog, LogSettings};
pub use records::{RecordStore, SortedIndex};
pub use snapshots::{PayloadReader, Snapshot, SnapshotReceiver, SnapshotStore, SnapshotWriter};
pub use yielding::{without_yielding, yield_cpu};
