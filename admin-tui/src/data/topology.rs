//! The cluster's shape as one node sees it: voters, fault tolerance and the links between sites.

use std::collections::BTreeSet;

use cli::status::{LinkRow, NodeRow};

use super::dashboard::Dashboard;

/// Returns a node's display name: its site and its id.
pub(crate) fn node_name(node: &NodeRow) -> String {
    format!("{}-{}", node.site, node.id)
}

/// Returns whether the responding node cannot reach `node`.
pub(crate) fn is_unreachable(node: &NodeRow) -> bool {
    matches!(node.state, "silent" | "unknown")
}

pub(crate) fn is_voter(node: &NodeRow) -> bool {
    matches!(node.role, "voter" | "witness")
}

/// The state of the link between two sites, in both directions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Link {
    Up {
        round_trip_us: u64,
    },
    /// At least one direction is down.
    Down,
    Unknown,
}

impl Link {
    pub(crate) fn between(dashboard: &Dashboard, one: &str, other: &str) -> Self {
        let connects =
            |link: &&LinkRow| [(one, other), (other, one)].contains(&(&link.from, &link.to));
        let directions = || dashboard.links.iter().filter(connects);
        match directions().filter_map(|link| link.round_trip_us).min() {
            _ if directions().any(LinkRow::is_broken) => Self::Down,
            Some(round_trip_us) => Self::Up { round_trip_us },
            None => Self::Unknown,
        }
    }
}

/// The voters that count towards the quorum.
pub(crate) struct Quorum {
    /// The voters that are reachable and have the whole log.
    pub available: usize,
    pub voters: usize,
    pub needed: usize,
    /// Whether a quorum would remain after the loss of any one site.
    pub survives_site_loss: bool,
}

impl Quorum {
    pub(crate) fn of(dashboard: &Dashboard) -> Self {
        let voters = || dashboard.nodes.iter().filter(|node| is_voter(node));
        let available = voters().filter(|node| !is_unreachable(node) && node.state != "went-back");
        let sites: Vec<&str> = available.map(|node| node.site.as_str()).collect();
        let needed = voters().count() / 2 + 1;
        let broken = dashboard.links.iter().filter(|link| link.is_broken());
        let broken: BTreeSet<(&str, &str)> = broken.map(|link| (&*link.from, &*link.to)).collect();
        let is_linked = |one: &str, other: &str| {
            !broken.contains(&(one, other)) && !broken.contains(&(other, one))
        };
        // A quorum needs a leader that reaches a majority of the voters directly.
        let survives = |lost: &&str| {
            let remaining = || sites.iter().filter(|site| *site != lost);
            remaining()
                .any(|leader| remaining().filter(|site| is_linked(leader, site)).count() >= needed)
        };
        let survives_site_loss = !sites.is_empty() && sites.iter().all(survives);
        Self { available: sites.len(), voters: voters().count(), needed, survives_site_loss }
    }
}
