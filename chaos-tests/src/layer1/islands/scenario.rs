//! The kind of fault and the cluster topology that a seed selects.

use acd::ids::NodeId;
use acd::time::Millis;

use crate::workload::SplitMix64;

const THREE_SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];
const NODES_AT_THREE_SITES: [&str; 5] = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
/// Sites for scenarios with several failed links. Among three sites, any two would isolate a site.
const FIVE_SITES: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "kharkiv"];

/// Time for which a site that returns from a partition is held out of service before it gets work.
pub(super) const RETURN_HOLD: Millis = Millis::seconds(4);
/// A hold that exceeds the liveness bound, so that an idle returning site is detected.
const LONG_RETURN_HOLD: Millis = Millis::seconds(30);

/// The kind of network fault that a seed injects.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Scenario {
    /// Sites are partitioned for long enough to start islands.
    Islands,
    /// Only the link between the leader's site and one other site fails.
    PartialPartition,
    /// Sites are partitioned for long enough to be marked as lost, but not to enter island mode.
    ShortOutages,
    /// Several links fail at once, together with short outages, drains and often a witness.
    MixedFaults,
}

impl Scenario {
    pub(super) fn of(seed: u64) -> Self {
        match seed % 10 {
            5 => Self::PartialPartition,
            6 => Self::ShortOutages,
            7 | 8 => Self::MixedFaults,
            _ => Self::Islands,
        }
    }

    /// Returns the name under which the report counts this scenario's partitions.
    pub(super) fn fault_name(self) -> &'static str {
        match self {
            Self::Islands => "cut_off",
            Self::PartialPartition => "partial_partition",
            Self::ShortOutages => "short_outage",
            Self::MixedFaults => "failed_link",
        }
    }
}

/// The sites and nodes of a seed's cluster. Every node is a voter, and every site has a connector.
#[derive(Clone, Copy, Debug)]
pub(super) struct Topology {
    /// Site IDs. Elsewhere, a site is identified by its index in this list.
    pub(super) sites: &'static [&'static str],
    /// Site of each node, starting with node 1.
    pub(super) nodes: &'static [&'static str],
    /// The site whose only node is a witness, if any.
    pub(super) witness_site: Option<usize>,
    /// Every site's `return_after`.
    pub(super) return_hold: Millis,
}

impl Topology {
    pub(super) fn of(seed: u64) -> Self {
        let three_sites = |return_hold| Self {
            sites: &THREE_SITES,
            nodes: &NODES_AT_THREE_SITES,
            witness_site: None,
            return_hold,
        };
        match Scenario::of(seed) {
            Scenario::Islands => three_sites(RETURN_HOLD),
            Scenario::PartialPartition | Scenario::ShortOutages => three_sites(LONG_RETURN_HOLD),
            Scenario::MixedFaults => {
                let mut rng = SplitMix64::new(seed, "topology");
                let site = rng.below(FIVE_SITES.len() as u64) as usize;
                Self {
                    sites: &FIVE_SITES,
                    nodes: &FIVE_SITES,
                    witness_site: rng.percent(70).then_some(site),
                    return_hold: if rng.percent(50) { RETURN_HOLD } else { LONG_RETURN_HOLD },
                }
            }
        }
    }

    /// Returns the index of the site with the ID `site`.
    pub(super) fn site_index(&self, site: &str) -> usize {
        self.sites.iter().position(|known| *known == site).expect("a site of this topology")
    }

    /// Returns the nodes of a site.
    pub(super) fn nodes_at(&self, site: usize) -> impl Iterator<Item = NodeId> {
        let nodes = (1..).map(NodeId).zip(self.nodes);
        nodes.filter(move |(_, at)| **at == self.sites[site]).map(|(node, _)| node)
    }
}
