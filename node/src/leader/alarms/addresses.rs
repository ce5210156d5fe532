//! Alarms for nodes that have a wrong address, are unreachable, or are too distant for the timing
//! profile.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::alarm::{self, Alarm};
use acd::ids::AlarmId;
use openraft_rt::{AsyncRuntime, Instant as _};

use super::rules::WantedAlarm;
use crate::leader::tasks::LeaderTasks;
use crate::peers::ADDRESS_BYTES_MAX;
use crate::raft::{Member, NodeId};

/// How long an address or latency problem must persist to raise an alarm. A relocated node is
/// rediscovered within seconds, and a snapshot transfer can slow a link for about this long.
const ALARM_DELAY: Duration = Duration::from_secs(30);

/// A node's addresses and reachability.
struct NodeReachability {
    node: NodeId,
    /// The address at which peers dial the node.
    dial_address: String,
    /// The address in the node's own configuration, if known.
    advertised: Option<String>,
    /// Whether the node makes outbound RPCs but does not respond at the address that its peers
    /// dial.
    is_unreachable: bool,
    /// Whether the round-trip time exceeds what the Raft timing allows.
    is_too_distant: bool,
}

/// Truncates an ASCII address to fit into an alarm.
fn truncate_address(address: &str) -> String {
    address.get(..ADDRESS_BYTES_MAX).unwrap_or(address).to_owned()
}

/// Returns an alarm for each of `nodes` that has a wrong address, is unreachable, or is too distant
/// for the Raft timing.
fn address_alarms(nodes: &[NodeReachability]) -> BTreeMap<AlarmId, WantedAlarm> {
    let mut all = BTreeMap::new();
    let mut want = |critical, kind: &str, node: &NodeId, text: String| {
        // The id and text consist of names and numbers, so they are always valid.
        let id = AlarmId::new(&format!("{kind}:{node}")).ok();
        all.extend(id.zip(WantedAlarm::new(text, critical)));
    };
    for NodeReachability { node, dial_address, advertised, is_unreachable, is_too_distant } in nodes
    {
        match advertised {
            Some(advertised) if advertised != dial_address => {
                let text = alarm::node_elsewhere(node, dial_address, advertised);
                want(*is_unreachable, "address-differs", node, text);
            }
            _ if *is_unreachable => {
                want(true, "node-unreachable", node, alarm::node_unreachable(node, dial_address));
            }
            _ => {}
        }
        if *is_too_distant {
            want(false, "profile-too-fast", node, alarm::node_far(node));
        }
    }
    all
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Returns the alarms for persistent address and latency problems.
    ///
    /// `first_seen` tracks when this leader first saw each problem. Alarms in `active_alarms` apply
    /// without delay.
    pub(super) fn reachability_alarms(
        &self,
        first_seen: &mut BTreeMap<AlarmId, RT::Instant>,
        active_alarms: &[Alarm],
    ) -> BTreeMap<AlarmId, WantedAlarm> {
        let (copies, unreached) =
            (self.directory.clone_detector(), self.peer_probes.unreachable_nodes(self.node));
        let readings = self.peer_probes.readings();
        let place = |(node, member): (NodeId, Member)| NodeReachability {
            node,
            dial_address: truncate_address(&member.address),
            advertised: match node == self.node {
                true => self.directory.own_address().map(truncate_address),
                false => copies.advertised_address(node),
            },
            is_unreachable: unreached.contains(&node),
            is_too_distant: readings
                .get(&node)
                .is_some_and(|it| it.round_trip > self.round_trip_max),
        };
        let places: Vec<_> = self.directory.all().into_iter().map(place).collect();
        let (mut all, now) = (address_alarms(&places), RT::Instant::now());
        first_seen.retain(|id, _| all.contains_key(id));
        all.retain(|id, _| {
            let first_seen = *first_seen.entry(id.clone()).or_insert(now);
            let is_active = active_alarms.iter().any(|alarm| alarm.id == *id);
            is_active || now.saturating_duration_since(first_seen) >= ALARM_DELAY
        });
        all
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn misaddressed_unreachable_and_distant_nodes_raise_alarms() {
        let (long, other) = ("x".repeat(ADDRESS_BYTES_MAX), "y".repeat(ADDRESS_BYTES_MAX));
        let place = |node, advertised: Option<&String>, is_unreachable| NodeReachability {
            node,
            dial_address: long.clone(),
            advertised: advertised.cloned(),
            is_unreachable,
            is_too_distant: node == 2,
        };
        let places = [
            place(1, Some(&long), false),
            place(2, None, false),
            place(3, Some(&other), false),
            place(4, Some(&other), true),
            place(u64::MAX, Some(&other), true),
            place(5, Some(&long), true),
            place(6, None, true),
        ];
        let wanted = address_alarms(&places);
        let wanted: Vec<_> = wanted.iter().map(|(id, all)| (id.as_str(), all.critical)).collect();
        assert_eq!(
            wanted,
            [
                ("address-differs:18446744073709551615", true),
                ("address-differs:3", false),
                ("address-differs:4", true),
                ("node-unreachable:5", true),
                ("node-unreachable:6", true),
                ("profile-too-fast:2", false),
            ]
        );
    }
}
