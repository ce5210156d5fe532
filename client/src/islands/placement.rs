//! Session placement: which nodes should carry a gateway's agent sessions and ingress streams.
//!
//! A node that is cut off from the leader keeps its streams open but delivers no offers. If the
//! gateway still reaches a node with a quorum, no island starts, so the sessions must move to that
//! node. They move back when their own site is active again.
//!
//! If only witnesses and sites that are out of service are left, one of those nodes relays the
//! sessions and streams.

use std::collections::BTreeMap;

use super::decision::{ObservedCluster, ObservedNode, QUORUM_RECENT_MS};

/// How long a node must lack a quorum that another node has before it counts as stalled. After an
/// election, nodes confirm the quorum a few seconds apart, and closing a session withdraws its
/// offers.
const STALL_THRESHOLD_MS: u64 = 3_000;
/// Time since a node's last response after which it counts as stalled, if another node has a
/// quorum: three consecutive polls have timed out.
const UNRESPONSIVE_THRESHOLD_MS: u64 = 3_500;

/// How sessions and streams should treat one node.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum NodeAdvice {
    /// Open new sessions at this node first.
    Preferred,
    /// Open new sessions at this node first; it relays them. Its earlier sessions get no offers, so
    /// reopen them.
    Relay,
    /// Keep open sessions and streams.
    #[default]
    Neutral,
    /// The node works, but its sessions should move to a preferred node.
    Vacate,
    /// The node is unreachable or has no quorum: close its sessions and streams, and open none.
    Stalled,
}

impl NodeAdvice {
    /// Returns whether new sessions should be opened at the node first.
    pub fn is_preferred(self) -> bool {
        matches!(self, Self::Preferred | Self::Relay)
    }
}

/// Advice on which nodes should carry sessions and streams, keyed by endpoint. The default value
/// has no advice.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Placement(BTreeMap<String, NodeAdvice>);

impl Placement {
    /// Returns the advice for the node at this endpoint.
    pub fn advice(&self, address: &str) -> NodeAdvice {
        self.0.get(address).copied().unwrap_or_default()
    }
}

impl FromIterator<(String, NodeAdvice)> for Placement {
    fn from_iter<I: IntoIterator<Item = (String, NodeAdvice)>>(advice: I) -> Self {
        Self(advice.into_iter().collect())
    }
}

/// Derives a [`Placement`] from successive polls of the nodes.
#[derive(Debug, Default)]
pub struct PlacementTracker {
    /// Since when each node has lacked a quorum that another node has.
    lagging_since_ms: BTreeMap<String, u64>,
}

impl PlacementTracker {
    /// Records a poll at `now_ms`, by a monotonic clock, and returns the placement. The placement
    /// is empty unless some node can take over the sessions.
    pub fn update(&mut self, now_ms: u64, observed: &ObservedCluster) -> Placement {
        let quorum_exists = observed.nodes.iter().any(has_quorum);
        let lagging = observed.nodes.iter().filter(|node| quorum_exists && !has_quorum(node));
        let since = |node: &ObservedNode| {
            let since_ms = self.lagging_since_ms.get(&node.address).copied();
            (node.address.clone(), since_ms.unwrap_or(now_ms))
        };
        self.lagging_since_ms = lagging.map(since).collect();

        let is_stalled = |node: &ObservedNode| {
            let since_ms = self.lagging_since_ms.get(&node.address);
            let lag_ms = since_ms.map_or(0, |since_ms| now_ms.saturating_sub(*since_ms));
            lag_ms >= STALL_THRESHOLD_MS || node.silent_ms >= UNRESPONSIVE_THRESHOLD_MS
        };
        let is_local = |node: &ObservedNode| node.says.site == observed.site;
        // A placement keeps sessions at a working local node, or they would bypass the hold of a
        // returning site. In a drain, the node itself tells each session whether to move.
        let has_local_node = observed
            .nodes
            .iter()
            .any(|node| is_local(node) && accepts_sessions(node) && !is_stalled(node));
        let is_working = |node: &ObservedNode| node.silent_ms == 0 && has_quorum(node);
        let is_host = |node: &ObservedNode| {
            let is_suitable = if has_local_node { is_local(node) } else { is_site_active(node) };
            is_suitable && is_working(node) && accepts_sessions(node)
        };
        let needs_relay = !has_local_node && !observed.nodes.iter().any(is_host);
        let is_preferred = |node: &ObservedNode| match needs_relay {
            true => node.says.relays_streams && is_working(node),
            false => is_host(node),
        };
        let Some(target) = observed.nodes.iter().find(|node| is_preferred(node)) else {
            return Placement::default();
        };
        let should_vacate = |node: &ObservedNode| {
            let can_host = is_site_active(node) && accepts_sessions(node);
            !is_local(node) && (!can_host || has_local_node && is_site_active(target))
        };
        let advice = |node: &ObservedNode| match node {
            _ if is_preferred(node) && node.says.relays_sessions => NodeAdvice::Relay,
            _ if is_preferred(node) => NodeAdvice::Preferred,
            _ if is_stalled(node) => NodeAdvice::Stalled,
            _ if should_vacate(node) => NodeAdvice::Vacate,
            _ => NodeAdvice::Neutral,
        };
        observed.nodes.iter().map(|node| (node.address.clone(), advice(node))).collect()
    }
}

fn has_quorum(node: &ObservedNode) -> bool {
    node.quorum_age_ms().is_some_and(|age_ms| age_ms <= QUORUM_RECENT_MS)
}

fn accepts_sessions(node: &ObservedNode) -> bool {
    node.says.accepts_sessions.unwrap_or(true)
}

fn is_site_active(node: &ObservedNode) -> bool {
    node.says.site_active.unwrap_or(node.says.in_service)
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;

    use super::NodeAdvice::{Neutral, Preferred, Relay, Stalled, Vacate};
    use super::*;

    const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

    /// Returns a healthy cluster with one node per site, as Kyiv's gateway sees it.
    fn healthy_cluster() -> ObservedCluster {
        let node = |site: &str| ObservedNode {
            address: site.to_owned(),
            says: api::GetIslandResponse {
                site: site.to_owned(),
                heard_ms: Some(0),
                accepts_sessions: Some(true),
                site_active: Some(true),
                ..Default::default()
            },
            ..ObservedNode::default()
        };
        ObservedCluster {
            site: "kyiv".to_owned(),
            nodes: SITES.map(node).into(),
            ..ObservedCluster::default()
        }
    }

    /// Returns a cluster in which the link between Kyiv and the leader in Lviv is down.
    fn partitioned_cluster() -> ObservedCluster {
        let mut seen = healthy_cluster();
        seen.nodes[0].says.heard_ms = Some(4_000);
        seen.nodes[1].silent_ms = 4_000;
        seen
    }

    fn advice_after(duration_ms: u64, seen: &ObservedCluster) -> [NodeAdvice; 3] {
        let mut tracker = PlacementTracker::default();
        tracker.update(0, seen);
        let placement = tracker.update(duration_ms, seen);
        SITES.map(|site| placement.advice(site))
    }

    #[test]
    fn sessions_leave_a_stalled_node_after_the_delay() {
        assert_eq!(advice_after(2_999, &partitioned_cluster()), [Neutral; 3]);
        assert_eq!(advice_after(3_000, &partitioned_cluster()), [Stalled, Stalled, Preferred]);
    }

    #[test]
    fn sessions_leave_a_frozen_site_after_three_failed_polls() {
        let mut seen = healthy_cluster();
        seen.nodes[0].silent_ms = 3_000;
        assert_eq!(advice_after(0, &seen), [Neutral; 3]);
        seen.nodes[0].silent_ms = 4_000;
        assert_eq!(advice_after(0, &seen), [Stalled, Preferred, Preferred]);
    }

    #[test]
    fn sessions_stay_if_no_other_node_can_serve_them() {
        let changes: [fn(&mut api::GetIslandResponse); 3] = [
            |node| node.heard_ms = Some(4_000),
            |node| node.accepts_sessions = Some(false),
            |node| node.site_active = Some(false),
        ];
        for change in changes {
            let mut seen = partitioned_cluster();
            change(&mut seen.nodes[2].says);
            assert_eq!(advice_after(60_000, &seen), [Neutral; 3]);
        }
    }

    #[test]
    fn relay_is_used_only_without_a_node_at_an_active_site() {
        let mut seen = partitioned_cluster();
        let witness = &mut seen.nodes[2].says;
        (witness.accepts_sessions, witness.relays_streams) = (Some(false), true);
        assert_eq!(advice_after(2_999, &seen), [Neutral; 3]);
        assert_eq!(advice_after(3_000, &seen), [Stalled, Stalled, Preferred]);
        seen.nodes[2].says.relays_sessions = true;
        assert_eq!(advice_after(3_000, &seen), [Stalled, Stalled, Relay]);
        seen.nodes[1].silent_ms = 0;
        assert_eq!(advice_after(3_000, &seen), [Stalled, Preferred, Vacate]);
    }

    #[test]
    fn second_local_node_is_preferred_to_other_sites() {
        let mut seen = partitioned_cluster();
        seen.nodes[1] =
            ObservedNode { address: "lviv".to_owned(), ..healthy_cluster().nodes.remove(0) };
        assert_eq!(advice_after(3_000, &seen), [Stalled, Preferred, Vacate]);
    }

    #[test]
    fn sessions_move_back_once_their_site_is_active() {
        let mut seen = healthy_cluster();
        assert_eq!(advice_after(0, &seen), [Preferred, Vacate, Vacate]);
        seen.nodes[0].says.site_active = Some(false);
        assert_eq!(advice_after(0, &seen), [Preferred, Neutral, Neutral]);
        seen.nodes[2].says.site_active = Some(false);
        assert_eq!(advice_after(0, &seen), [Preferred, Neutral, Vacate]);
    }

    #[test]
    fn cluster_wide_outage_does_not_count_towards_the_delay() {
        let (mut tracker, mut outage) = (PlacementTracker::default(), partitioned_cluster());
        outage.nodes[2].says.heard_ms = Some(4_000);
        tracker.update(0, &outage);
        assert_eq!(tracker.update(60_000, &partitioned_cluster()), Placement::default());
    }
}
