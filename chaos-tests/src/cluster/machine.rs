//! Machines of simulated nodes.

use std::collections::BTreeMap;
use std::sync::Arc;

use acd::codec::decode_entry;
use acd::time::LogTime;
use node::raft::{Member, Payload};
use storage::SnapshotStore;

use crate::sim::{Host, SimDisk, SimIslands, SimKeeper, SimLog, World};

/// The parts of a simulated node that outlive its process, such as its disk and log.
pub(super) struct Machine {
    pub(super) disk: SimDisk,
    pub(super) log: SimLog,
    pub(super) keeper: Arc<SimKeeper>,
    /// Island storage, or `None` if the node does not support islands.
    pub(super) islands: Option<Arc<SimIslands>>,
}

impl Machine {
    pub(super) fn new(world: &World, host: Host) -> Self {
        let (disk, log) = (SimDisk::new(world, host), SimLog::new(world, host));
        Self { disk, log, keeper: Arc::default(), islands: None }
    }

    /// Returns the latest membership in the log, or else that of the latest snapshot.
    pub(super) fn stored_members(&self) -> Option<BTreeMap<u64, Member>> {
        let entries = self.log.entries();
        let logged = entries.iter().rev().find_map(|entry| match &entry.payload {
            Payload::Membership(members) => Some(members.clone()),
            _ => None,
        });
        let membership = logged.or_else(|| {
            let disk = Arc::new(self.disk.clone());
            let store = SnapshotStore::open(disk).expect("the disk can be read");
            let latest = store.latest().expect("no fault may corrupt a snapshot")?;
            Some(latest.meta.last_membership.membership().clone())
        })?;
        Some(membership.nodes().map(|(node, member)| (*node, member.clone())).collect())
    }

    /// Returns the latest timestamp in the machine's Raft log.
    pub(super) fn last_stamp(&self) -> LogTime {
        let entries = self.log.entries();
        let stamp = entries.iter().rev().find_map(|entry| match &entry.payload {
            Payload::Normal(bytes) => Some(decode_entry(bytes.0.clone()).ok()?.stamp),
            _ => None,
        });
        stamp.unwrap_or_default()
    }
}
