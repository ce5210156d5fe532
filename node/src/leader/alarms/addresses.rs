//! Alarms for nodes that have a wrong address, are unreachable, or are too distant for the timing
//! profile.

use std::collections::BTreeMap;
use std::time::Duration;

use acd::alarm::{self, Alarm};
use acd::ids::AlarmId;
use acd::text::Label;
use openraft_rt::{AsyncRuntime, Instant as _};

use super::rules::Wanted;
use crate::leader::duties::LeaderTasks;
use crate::peers::ADDRESS_BYTES_MAX;
use crate::raft::{Member, NodeId};

/// How long a condition must persist to raise an alarm. A relocated node is rediscovered within
/// seconds, and a snapshot transfer can slow a link for about this long.
const ALARM_DELAY: Duration = Duration::from_secs(30);

/// A node's addresses and reachability.
struct NodeReachability {
    node: NodeId,
    /// The address at which peers dial the node.
    at: String,
    /// The address in the node's own configuration, if known.
    says: Option<String>,
    /// Whether the node makes outbound calls but does not answer at `at`.
    is_unreached: bool,
    /// Whether the round-trip time exceeds what the Raft timing allows.
    is_far: bool,
}

/// Truncates an ASCII address to fit into an alarm.
fn short(address: &str) -> String {
    address.get(..ADDRESS_BYTES_MAX).unwrap_or(address).to_owned()
}

/// Returns the alarms for the given nodes.
fn wanted(places: &[NodeReachability]) -> BTreeMap<AlarmId, Wanted> {
    let mut all = BTreeMap::new();
    let mut want = |critical, kind: &str, node: &NodeId, text: String| {
        // The id and text consist of names and numbers, so they are always valid.
        if let (Ok(id), Ok(text)) = (AlarmId::new(&format!("{kind}:{node}")), Label::new(&text)) {
            all.insert(id, Wanted { text, critical });
        }
    };
    for NodeReachability { node, at, says, is_unreached, is_far } in places {
        match says {
            Some(says) if says != at => {
                let text = alarm::node_elsewhere(node, at, says);
                want(*is_unreached, "address-differs", node, text);
            }
            _ if *is_unreached => {
                want(true, "node-unreachable", node, alarm::node_unreachable(node, at));
            }
            _ => {}
        }
        if *is_far {
            want(false, "profile-too-fast", node, alarm::node_far(node));
        }
    }
    all
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Returns the alarms for persistent address and latency problems.
    ///
    /// `since` tracks when this leader first saw each problem. Alarms in `standing` are already
    /// active and apply immediately.
    pub(super) fn misplaced(
        &self,
        since: &mut BTreeMap<AlarmId, RT::Instant>,
        standing: &[Alarm],
    ) -> BTreeMap<AlarmId, Wanted> {
        let (copies, unreached) = (self.directory.copies(), self.neighbours.unreached(self.node));
        let readings = self.neighbours.readings();
        let place = |(node, member): (NodeId, Member)| NodeReachability {
            node,
            at: short(&member.address),
            says: match node == self.node {
                true => self.directory.own_address().map(short),
                false => copies.says(node),
            },
            is_unreached: unreached.contains(&node),
            is_far: readings.get(&node).is_some_and(|it| it.round_trip > self.round_trip_max),
        };
        let places: Vec<_> = self.directory.all().into_iter().map(place).collect();
        let (mut all, now) = (wanted(&places), RT::Instant::now());
        since.retain(|id, _| all.contains_key(id));
        all.retain(|id, _| {
            let since = *since.entry(id.clone()).or_insert(now);
            let is_told = standing.iter().any(|alarm| alarm.id == *id);
            is_told || now.saturating_duration_since(since) >= ALARM_DELAY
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
        let place = |node, says: Option<&String>, is_unreached| NodeReachability {
            node,
            at: long.clone(),
            says: says.cloned(),
            is_unreached,
            is_far: node == 2,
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
        let wanted = wanted(&places);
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
