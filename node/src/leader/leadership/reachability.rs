//! Site reachability for leader placement during a partial partition.
//!
//! A leader declares a site lost when its own link to that site is down, although other voters may
//! still reach the site. Probes report each peer's links, so the leader can transfer leadership to
//! a voter that reaches more sites.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use acd::Centre;
use acd::ids::SiteId;

use crate::leader::clock_check::PROBE_INTERVAL;
use crate::peers::{LinkState, NodeLinks, UNREACHABLE_TIMEOUT};
use crate::raft::NodeId;

/// Maximum age of a peer's report that counts as evidence of a working link: two rounds of probes.
const REPORT_AGE_MAX: Duration = Duration::from_secs(3);
/// How long a voter must reach more sites than the leader before a transfer. Nodes notice the
/// failure or recovery of a whole site a second or two apart, which must not look like a partial
/// partition.
const STABLE_PERIOD: Duration = Duration::from_secs(3);
/// The time from the failure of one of the leader's links until the leader starts a transfer.
pub(crate) const LINK_TRANSFER_DELAY: Duration =
    PROBE_INTERVAL.saturating_add(UNREACHABLE_TIMEOUT).saturating_add(STABLE_PERIOD);

/// The state of the links between nodes, as known to the leader.
#[derive(Clone, Debug, Default)]
pub struct Links {
    /// The state of the leader's own links to its peers.
    pub own: NodeLinks,
    /// Each peer's links, with the age of its report.
    pub peers: BTreeMap<NodeId, (NodeLinks, Duration)>,
}

impl Links {
    /// Returns the undrained sites to which all of the leader's links are down.
    pub fn unreachable_sites<'a>(&self, centre: &'a Centre) -> BTreeSet<&'a SiteId> {
        let mut sites = unreachable_from(&self.own, centre);
        sites.retain(|site| is_undrained(site, centre));
        sites
    }

    /// Counts the sites that the leader reaches and that `peer` reports as unreachable.
    ///
    /// A drained site counts only while the leader cannot reach some undrained site, for which the
    /// drained site may be the relay.
    pub fn sites_lost_by(&self, peer: NodeId, centre: &Centre) -> usize {
        let Some((links, _)) = self.peers.get(&peer) else { return 0 };
        let (own, peers) = (unreachable_from(&self.own, centre), unreachable_from(links, centre));
        let may_relay = own.iter().any(|site| is_undrained(site, centre));
        peers.difference(&own).filter(|site| may_relay || is_undrained(site, centre)).count()
    }

    /// Counts the sites that the leader cannot reach and that `peer` has recently reached.
    pub fn sites_gained_by(&self, peer: NodeId, centre: &Centre) -> usize {
        let report = self.peers.get(&peer).filter(|(_, age)| *age <= REPORT_AGE_MAX);
        let Some((links, _)) = report else { return 0 };
        let is_reached = |site: &&SiteId| {
            let mut nodes = centre.nodes().filter(|(_, at)| at == site);
            nodes.any(|(node, _)| matches!(links.get(&node.0), Some(LinkState::Up(_))))
        };
        self.unreachable_sites(centre).into_iter().filter(is_reached).count()
    }
}

fn is_undrained(site: &SiteId, centre: &Centre) -> bool {
    centre.site(site).is_some_and(|site| site.drain.is_none())
}

/// Returns the sites to which all of a node's `links` are down. A node has no link to
/// itself, so it reaches its own site.
fn unreachable_from<'a>(links: &NodeLinks, centre: &'a Centre) -> BTreeSet<&'a SiteId> {
    let is_down = |node: NodeId| links.get(&node) == Some(&LinkState::Down);
    let is_unreachable = |site: &&SiteId| {
        centre.nodes().filter(|(_, at)| at == site).all(|(node, _)| is_down(node.0))
    };
    let suspects = centre.nodes().filter(|(node, _)| is_down(node.0));
    suspects.map(|(_, site)| site).filter(is_unreachable).collect()
}

/// Delays a leadership transfer until some voter has reached more sites than the leader for
/// [`STABLE_PERIOD`] without interruption.
#[derive(Debug, Default)]
pub struct Debounce {
    since: Option<Duration>,
}

impl Debounce {
    /// Records whether a voter reaches more sites than the leader at `now`. Returns whether a
    /// leadership transfer is due.
    pub fn observe(&mut self, now: Duration, has_candidate: bool) -> bool {
        self.since = has_candidate.then(|| self.since.unwrap_or(now));
        self.since.is_some_and(|since| now.saturating_sub(since) >= STABLE_PERIOD)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn interruption_restarts_the_debounce() {
        let mut debounce = Debounce::default();
        let samples = [(0, true), (2, true), (3, false), (4, true), (6, true), (7, true)];
        let due = samples.map(|(second, seen)| debounce.observe(Duration::from_secs(second), seen));
        assert_eq!(due, [false, false, false, false, false, true]);
    }
}
