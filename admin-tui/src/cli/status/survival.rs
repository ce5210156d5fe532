//! The cluster's fault tolerance: which site losses it can survive.

use acd::ids::SiteId;
use acd::members::survival;
use language::{received, tr};
use serde::Serialize;
use std::collections::BTreeSet;

use super::{NodeRow, node_at};

#[derive(Debug, Serialize)]
pub(super) struct Survival {
    /// Whether the cluster survives the loss of any one site, assuming all voters are up.
    automatic: bool,
    /// Sites without which there is no quorum.
    needed: Vec<String>,
    /// A description of the risk. Empty if the cluster survives the loss of any one site.
    why: String,
    /// Voters that are currently unreachable.
    silent: Vec<u64>,
    /// Reachable voters that lost part of the log and have not caught up yet. They do not count
    /// towards the quorum.
    catching_up: Vec<u64>,
    #[serde(skip)]
    voters: usize,
    /// Sites without which the currently available voters would have no quorum.
    needed_now: Vec<String>,
}

impl Survival {
    pub(super) fn of(nodes: &[NodeRow]) -> Self {
        let voting: Vec<_> = nodes.iter().filter(|node| node.votes()).collect();
        let sites: Vec<_> = voting.iter().filter_map(|node| SiteId::new(&node.site).ok()).collect();
        let acd::members::Survival { automatic, needed, why } = survival(&sites);
        let (lost, answering): (Vec<&NodeRow>, Vec<_>) =
            voting.iter().copied().partition(|node| node.is_lost());
        let (silent, catching_up): (Vec<&NodeRow>, Vec<_>) =
            lost.into_iter().partition(|node| node.is_silent());
        let cities: BTreeSet<_> = answering.iter().map(|node| node.site.as_str()).collect();
        let is_needed = |city: &&str| {
            answering.iter().filter(|node| node.site != *city).count() * 2 <= voting.len()
        };
        Self {
            automatic,
            needed: needed.iter().map(SiteId::to_string).collect(),
            why,
            silent: silent.iter().map(|node| node.id).collect(),
            catching_up: catching_up.iter().map(|node| node.id).collect(),
            voters: voting.len(),
            needed_now: cities.into_iter().filter(is_needed).map(str::to_owned).collect(),
        }
    }

    /// Returns the number of reachable voters that have the whole log.
    fn answering(&self) -> usize {
        self.voters - self.silent.len() - self.catching_up.len()
    }

    /// Describes the shortfall if the available voters do not form a quorum.
    fn missing_majority(&self) -> Option<String> {
        let (answer, voters) = (self.answering(), self.voters);
        let needed = voters / 2 + 1;
        (answer < needed).then(|| tr!("quorum-voters-short", answer, voters, needed))
    }

    /// Explains why nothing can be committed, as far as the responding node knows.
    pub(super) fn no_quorum_reason(&self) -> String {
        self.missing_majority().unwrap_or_else(|| {
            let (answer, voters) = (self.answering(), self.voters);
            tr!("quorum-voters-no-leader", answer, voters)
        })
    }

    /// Describes which site losses the cluster can survive now.
    pub(super) fn words(&self, decides: bool) -> String {
        if !decides {
            return tr!("quorum-lost-summary", why = self.no_quorum_reason());
        }
        let names = |nodes: &[u64]| {
            let names: Vec<_> = nodes.iter().map(|node| node_at(*node, None)).collect();
            Some(names.join(", ")).filter(|names| !names.is_empty())
        };
        let silent = names(&self.silent).map(|nodes| tr!("quorum-nodes-unreachable", nodes));
        let behind = names(&self.catching_up).map(|nodes| tr!("quorum-nodes-catching-up", nodes));
        let silent: Vec<_> = silent.into_iter().chain(behind).collect();
        if silent.is_empty() {
            return losses(&self.why);
        }
        let silent = silent.join(", ");
        match self.needed_now.join(&format!(" {} ", tr!("list-or"))).as_str() {
            "" => tr!("quorum-tolerates-site-loss-degraded", silent),
            needed => tr!("quorum-at-risk", needed, silent),
        }
    }
}

/// Describes the shortfall if the available voters do not form a quorum.
pub(crate) fn missing_majority(nodes: &[NodeRow]) -> Option<String> {
    Survival::of(nodes).missing_majority()
}

/// Formats the fault tolerance for display. `why` is the explanation from [`survival`].
pub(in crate::cli) fn losses(why: &str) -> String {
    match why {
        "" => tr!("quorum-tolerates-site-loss").into(),
        why => received(why).into_owned(),
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;

    use super::*;
    use crate::output::Freshness;

    fn losses(nodes: &[(&str, Option<u64>)]) -> String {
        let freshness = Freshness::of(Some(api::Freshness { node: 1, ..Default::default() }));
        let freshness = freshness.expect("an answer");
        let rows = nodes.iter().zip(1..).map(|((site, heard_ms), node)| {
            let (site, heard_ms) = ((*site).to_owned(), *heard_ms);
            let voter = api::NodeStatus { voter: true, member: true, ..Default::default() };
            NodeRow::of(api::NodeStatus { node, site, heard_ms, ..voter }, &freshness)
        });
        Survival::of(&rows.collect::<Vec<_>>()).words(true)
    }

    #[test]
    fn fault_tolerance_counts_only_reachable_voters() {
        let (well, gone) = (Some(100), Some(60_000));
        assert_eq!(
            losses(&[("kyiv", None), ("lviv", well), ("dnipro", well)]),
            "tolerates the loss of any one site"
        );
        assert_eq!(
            losses(&[("kyiv", None), ("lviv", well), ("dnipro", gone)]),
            "QUORUM IS LOST IF kyiv or lviv ALSO FAILS: node 3 unreachable"
        );
        let five =
            [("kyiv", None), ("kyiv", well), ("lviv", gone), ("lviv", well), ("dnipro", well)];
        assert_eq!(losses(&five), "QUORUM IS LOST IF kyiv ALSO FAILS: node 3 unreachable");
    }

    #[test]
    fn rolled_back_voter_counts_as_lost_until_caught_up() {
        let freshness = Freshness::of(Some(api::Freshness { node: 1, ..Default::default() }));
        let freshness = freshness.expect("an answer");
        let row = |(node, site): (u64, &str)| {
            let (site, heard_ms, went_back) = (site.to_owned(), Some(100), node == 3);
            let voter = api::NodeStatus { voter: true, member: true, ..Default::default() };
            let status = api::NodeStatus { node, site, heard_ms, went_back, ..voter };
            NodeRow::of(status, &freshness)
        };
        let rows = [(1, "kyiv"), (2, "lviv"), (3, "dnipro")].map(row);
        assert_eq!(
            Survival::of(&rows).words(true),
            "QUORUM IS LOST IF kyiv or lviv ALSO FAILS: node 3 catching up"
        );
    }
}
