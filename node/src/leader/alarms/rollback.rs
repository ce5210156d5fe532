//! Alarms for disk rollbacks and cloned data directories.

use std::collections::BTreeMap;

use acd::alarm;
use acd::ids::AlarmId;

use super::rules::{NodeFacts, WantedAlarm};
use crate::peers::RollbackState;
use crate::raft::NodeId;

/// Returns the disk rollback and cloned-disk alarms for `nodes`. `cloned_disks` holds both
/// addresses of each cloned data directory.
pub(super) fn rollback_alarms(
    nodes: &[NodeFacts],
    cloned_disks: &BTreeMap<NodeId, [String; 2]>,
) -> BTreeMap<AlarmId, WantedAlarm> {
    let went_back = nodes.iter().filter_map(|node_facts| {
        let NodeFacts { node, site, .. } = node_facts;
        let is_missing_entries = node_facts.vitals.rollback? == RollbackState::MissingEntries;
        let text = match is_missing_entries {
            true => alarm::disk_went_back(node, site),
            false => alarm::disk_caught_up(node, site),
        };
        Some((format!("disk-went-back:{node}"), is_missing_entries, text))
    });
    let twice = cloned_disks.iter().map(|(node, [one, other])| {
        (format!("disk-runs-twice:{node}"), true, alarm::disk_runs_twice(node, one, other))
    });
    let alarm = |(id, critical, text): (String, bool, String)| {
        Some((AlarmId::new(&id).ok()?, WantedAlarm::new(text, critical)?))
    };
    went_back.chain(twice).filter_map(alarm).collect()
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use acd::ids::SiteId;

    use super::*;
    use crate::peers::Vitals;

    #[test]
    fn rolled_back_and_cloned_disks_raise_alarms() {
        let long = "x".repeat(acd::limits::SLUG_BYTES_MAX);
        let node = |(node, rollback)| NodeFacts {
            node,
            site: SiteId::new(&long).unwrap(),
            is_voter: true,
            unreachable_for: Duration::ZERO,
            has_clock_skew: false,
            vitals: Vitals { rollback, ..Vitals::default() },
        };
        let facts = [
            (1, None),
            (2, Some(RollbackState::MissingEntries)),
            (u64::MAX, Some(RollbackState::CaughtUp)),
        ];
        let address = "x".repeat(60);
        let copies = BTreeMap::from([(3, [address.clone(), address])]);
        let wanted = rollback_alarms(&facts.map(node), &copies);
        let wanted: Vec<_> = wanted.iter().map(|(id, all)| (id.as_str(), all.critical)).collect();
        assert_eq!(
            wanted,
            [
                ("disk-runs-twice:3", true),
                ("disk-went-back:18446744073709551615", false),
                ("disk-went-back:2", true),
            ]
        );
    }
}
