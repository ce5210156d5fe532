//! The record of what a destination holds, stored beside the partitions.

use std::collections::BTreeMap;

use hours::{Day, Zone};
use serde::{Deserialize, Serialize};

/// The version of the manifest and of the partitions' layout.
pub(super) const FORMAT: u32 = 1;

/// The state of an export between runs. It holds no customer data.
#[derive(Debug, Serialize, Deserialize)]
pub(super) struct Manifest {
    pub format: u32,
    /// The id of the cluster whose contacts these are.
    pub cluster: String,
    /// The centre's time zone at the first run. Another zone would make days overlap.
    pub time_zone: Zone,
    pub days: BTreeMap<Day, ExportedDay>,
}

/// What the file of one day holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct ExportedDay {
    pub contacts: u64,
    /// The cluster's digest of these contacts. `None` if unknown, as while the file is replaced.
    pub digest: Option<u64>,
    /// The cluster's epoch when the file last matched the cluster.
    pub epoch: Option<u64>,
    /// The log index of the latest erasure that the file reflects.
    pub erasure_index: u64,
    /// Whether the file has contacts that the cluster no longer has, so that it must not be
    /// rewritten.
    pub is_archived: bool,
}

impl ExportedDay {
    /// A file that the manifest does not list. It is assumed to have contacts, and to reflect no
    /// erasure.
    pub(super) const UNKNOWN: Self =
        Self { contacts: 1, digest: None, epoch: None, erasure_index: 0, is_archived: false };
}
