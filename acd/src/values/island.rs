//! The identity of a period of island mode.

use alloc::vec::Vec;

use crate::ids::{PrincipalId, Seq, SiteId};
use crate::time::LogTime;

/// A period in which a site served its own callers while partitioned from the quorum.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Island {
    /// A random non-zero number that identifies this period of island mode.
    pub epoch: u64,
    /// The partitioned site that runs in island mode.
    pub site: SiteId,
    /// Time at which the site entered island mode.
    pub began: LogTime,
    /// The index of the last cluster log entry that the site had received before it entered island
    /// mode.
    pub index: u64,
    /// The last sequence number that the cluster had assigned in the log entries that the island
    /// received before the partition.
    pub after: Seq,
    /// The ingresses that have joined the island. Only their calls are merged, since other calls
    /// may be on another island of the site.
    pub front_ends: Vec<PrincipalId>,
}

impl Island {
    /// Returns whether an ingress has joined this island.
    pub fn has(&self, ingress: &str) -> bool {
        self.front_ends.iter().any(|listed| listed.as_str() == ingress)
    }
}
