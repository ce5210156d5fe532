//! Finds the data that would be lost with each node, from the nodes' latest probe responses.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use acd::ids::SiteId;
use acd::level;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;

use crate::api::reads::service::ReadsService;
use crate::leader::HolderReports;
use crate::peers::Vitals;
use crate::raft::NodeId;

/// The age of a probe response from which a node's copies cannot be relied on.
const REPORT_AGE_MS_MAX: u64 = 5_000;
/// The recording parts by which a holder of a busy centre may trail another.
const PARTS_IN_TRANSIT_MAX: u64 = 100;

/// What a node has reported about its data.
#[derive(Clone, Default)]
struct DataInventory {
    /// The log ranges whose records the node cannot supply.
    missing_records: Vec<RangeInclusive<u64>>,
    lacks_assets: bool,
    has_ca_key: bool,
    has_island: bool,
    holds_recordings: bool,
    vitals: Vitals,
}

impl DataInventory {
    fn has_recordings_of(&self, other: &Self) -> bool {
        let counts = self.vitals.recording_parts.zip(other.vitals.recording_parts);
        counts.is_some_and(|(own, others)| own >= others)
            && !self.vitals.lacks_recordings
            && !self.vitals.has_damaged_recordings
    }

    /// Returns whether this node is a holder that lacks at most the latest of `other`'s recordings.
    fn keeps_up_with(&self, other: &Self) -> bool {
        let counts = self.vitals.recording_parts.zip(other.vitals.recording_parts);
        let is_close = counts.is_some_and(|(own, others)| own + PARTS_IN_TRANSIT_MAX >= others);
        self.holds_recordings && (!self.vitals.lacks_recordings || is_close)
    }
}

/// Compares a node's data with that of the `remaining` nodes. A node without an inventory has never
/// responded, and may have anything.
fn last_copies(node: Option<&DataInventory>, remaining: &[&DataInventory]) -> api::LastCopies {
    let is_missing_too = |range: &RangeInclusive<u64>| {
        let mut gaps = node.iter().flat_map(|node| &node.missing_records);
        gaps.any(|gap| gap.start() <= range.start() && range.end() <= gap.end())
    };
    api::LastCopies {
        records: !remaining.iter().any(|other| other.missing_records.iter().all(is_missing_too)),
        assets: remaining.iter().all(|other| other.lacks_assets),
        ca_key: node.is_none_or(|node| node.has_ca_key)
            && !remaining.iter().any(|other| other.has_ca_key),
        island: node.is_some_and(|node| node.has_island),
        recordings: node.map(|node| {
            node.holds_recordings && !remaining.iter().any(|other| other.has_recordings_of(node))
        }),
    }
}

/// What all nodes have reported about their data.
pub(crate) struct DataInventories(BTreeMap<NodeId, DataInventory>);

impl DataInventories {
    /// Returns the data that the nodes `lost` have, and no other node of `up`. Unlike a removal, a
    /// failure is not planned, so recordings that are still being copied are disregarded.
    pub fn lost_with(&self, lost: &[NodeId], up: &[NodeId]) -> api::LastCopies {
        let remaining = up.iter().filter(|node| !lost.contains(node));
        let remaining: Vec<_> = remaining.filter_map(|node| self.0.get(node)).collect();
        let mut all = api::LastCopies { recordings: Some(false), ..Default::default() };
        for node in lost.iter().filter_map(|node| self.0.get(node)) {
            let api::LastCopies { records, assets, ca_key, .. } =
                last_copies(Some(node), &remaining);
            (all.records, all.assets) = (all.records || records, all.assets || assets);
            all.ca_key |= ca_key;
            if node.holds_recordings && !remaining.iter().any(|other| other.keeps_up_with(node)) {
                all.recordings = Some(true);
            }
        }
        all
    }
}

fn is_reachable(status: &api::NodeStatus) -> bool {
    status.heard_ms.is_some_and(|age| age < REPORT_AGE_MS_MAX)
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(super) fn add_last_copies(&self, nodes: &mut [api::NodeStatus]) {
        let inventories = self.inventories();
        let staying = nodes.iter().filter(|status| !status.leaving && is_reachable(status));
        let staying: Vec<_> = staying.map(|status| status.node).collect();
        let own = &self.node;
        let reports = HolderReports::new(own.peer_probes(), own.number(), own.vitals());
        for status in nodes {
            let others = staying.iter().filter(|other| **other != status.node);
            let remaining: Vec<_> = others.filter_map(|other| inventories.get(other)).collect();
            let mut copies = last_copies(inventories.get(&status.node), &remaining);
            copies.island |= !is_reachable(status) && self.may_site_be_island(&status.site);
            let view = own.state().view();
            if view.centre().version() >= level::DEFAULT_HOLDERS
                && (status.leaving || reports.get(status.node).is_none())
            {
                // The removal waits by the same rule.
                let is_last = reports.may_have_last_copy(view.centre(), status.node);
                copies.recordings = is_last.then_some(true).or(copies.recordings.map(|_| false));
            }
            status.last_copies = Some(copies);
            status.holds_recordings =
                view.centre().recording_holder(acd::ids::NodeId(status.node)).is_some()
                    || inventories.get(&status.node).is_some_and(|it| it.holds_recordings);
        }
    }

    pub(crate) fn data_inventories(&self) -> DataInventories {
        DataInventories(self.inventories())
    }

    fn may_site_be_island(&self, site: &str) -> bool {
        let view = self.node.state().view();
        let site = SiteId::new(site).ok().and_then(|id| view.centre().site(&id));
        site.is_some_and(|site| site.may_be_island(view.centre().now()))
    }

    fn inventories(&self) -> BTreeMap<NodeId, DataInventory> {
        let (node, probes) = (&self.node, self.node.peer_probes());
        let (mut missing, lacking) =
            (probes.missing_record_ranges(), probes.nodes_lacking_assets());
        let peers = probes.aged_readings().into_iter().map(|(peer, (reading, _))| {
            let inventory = DataInventory {
                missing_records: missing.remove(&peer).unwrap_or_default(),
                lacks_assets: lacking.contains(&peer),
                has_ca_key: reading.has_ca_key,
                has_island: probes.merge_status(peer).is_some_and(|(merge, ..)| merge.has_island),
                holds_recordings: probes.holds_recordings(peer) == Some(true),
                vitals: reading.vitals,
            };
            (peer, inventory)
        });
        let lacks_assets = node.own_vitals().lacks_assets(node.state().view().centre());
        let merge = self.islands.as_ref().map(|islands| islands.merge_status(node.state(), None));
        let own = DataInventory {
            missing_records: self.records.unavailable(),
            lacks_assets,
            has_ca_key: node.has_ca_key(),
            has_island: merge.is_some_and(|merge| merge.has_island),
            holds_recordings: node.own_vitals().holder.status().is_some(),
            vitals: node.vitals(),
        };
        peers.chain([(node.number(), own)]).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn holder(recording_parts: Option<u64>) -> DataInventory {
        let vitals = Vitals { recording_parts, ..Vitals::default() };
        DataInventory { holds_recordings: true, has_ca_key: true, vitals, ..Default::default() }
    }

    #[test]
    fn only_a_complete_and_intact_holder_is_a_copy() {
        let (node, plain) = (holder(Some(7)), DataInventory::default());
        let (mut copying, mut damaged) = (node.clone(), node.clone());
        copying.vitals.lacks_recordings = true;
        damaged.vitals.has_damaged_recordings = true;
        for other in [&plain, &holder(None), &holder(Some(6)), &copying, &damaged] {
            assert_eq!(last_copies(Some(&node), &[other]).recordings, Some(true));
        }
        assert_eq!(last_copies(Some(&holder(None)), &[&node]).recordings, Some(true));
        assert_eq!(last_copies(Some(&node), &[&plain, &node]).recordings, Some(false));
        assert_eq!(last_copies(Some(&plain), &[&plain]).recordings, Some(false));
        assert_eq!(last_copies(None, &[&node]).recordings, None);
    }

    #[test]
    fn recordings_are_lost_unless_another_holder_keeps_up() {
        let copying = |parts| {
            let mut node = holder(Some(parts));
            node.vitals.lacks_recordings = true;
            node
        };
        let nodes = [holder(Some(500)), copying(499), copying(3), DataInventory::default()];
        let inventories = DataInventories((1..).zip(nodes).collect());
        let lost = |lost: &[NodeId]| inventories.lost_with(lost, &[1, 2, 3, 4]).recordings;
        assert_eq!([lost(&[1]), lost(&[1, 2]), lost(&[4])], [false, true, false].map(Some));
    }

    #[test]
    fn new_node_is_no_copy_of_what_it_has_yet_to_fetch() {
        let old = DataInventory { missing_records: vec![0..=9], ..holder(None) };
        let new = DataInventory {
            missing_records: vec![0..=50],
            lacks_assets: true,
            ..Default::default()
        };
        let kinds = |it: api::LastCopies| [it.records, it.assets, it.ca_key];
        assert_eq!(kinds(last_copies(Some(&old), &[&new])), [true; 3]);
        assert_eq!(kinds(last_copies(None, &[&new])), [true; 3]);
        assert_eq!(kinds(last_copies(Some(&old), &[&new, &old])), [false; 3]);
        assert_eq!(kinds(last_copies(Some(&new), &[&old])), [false; 3]);
    }
}
