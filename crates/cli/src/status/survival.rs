//! The cluster's fault tolerance: which site losses it can survive.

use std::collections::BTreeSet;

use acd::ids::SiteId;
use acd::members::survival;
use i18n::{localise_received, tr};
use serde::Serialize;

use super::{LinkRow, NodeRow, format_node};

#[derive(Debug, Serialize)]
pub(super) struct FaultTolerance {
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
    /// Pairs of sites that have available voters, but no working link between them.
    #[serde(skip)]
    failed_links: BTreeSet<[String; 2]>,
}

impl FaultTolerance {
    pub(super) fn of(nodes: &[NodeRow], links: &[LinkRow]) -> Self {
        let voting: Vec<_> = nodes.iter().filter(|node| node.is_voting()).collect();
        let sites: Vec<_> = voting.iter().filter_map(|node| SiteId::new(&node.site).ok()).collect();
        let acd::members::Survival { automatic, needed, why } = survival(&sites);
        let (lost, answering): (Vec<&NodeRow>, Vec<_>) =
            voting.iter().copied().partition(|node| node.is_lost());
        let (unreachable, catching_up): (Vec<&NodeRow>, Vec<_>) =
            lost.into_iter().partition(|node| node.is_unreachable());
        let site_names: BTreeSet<_> = answering.iter().map(|node| node.site.as_str()).collect();
        let pair = |one: &str, other: &str| [one.min(other), one.max(other)].map(str::to_owned);
        let failed_links: BTreeSet<_> = links
            .iter()
            .filter(|link| link.is_broken())
            .filter(|link| site_names.contains(&*link.from) && site_names.contains(&*link.to))
            .map(|link| pair(&link.from, &link.to))
            .collect();
        // A quorum needs a leader that reaches a majority of the voters directly.
        let is_needed = |lost: &&str| {
            let remaining = || answering.iter().filter(|node| node.site != *lost);
            !remaining().any(|leader| {
                let reached = remaining()
                    .filter(|node| !failed_links.contains(&pair(&leader.site, &node.site)));
                reached.count() * 2 > voting.len()
            })
        };
        Self {
            automatic,
            needed: needed.iter().map(SiteId::to_string).collect(),
            why,
            silent: unreachable.iter().map(|node| node.id).collect(),
            catching_up: catching_up.iter().map(|node| node.id).collect(),
            voters: voting.len(),
            needed_now: site_names.into_iter().filter(is_needed).map(str::to_owned).collect(),
            failed_links,
        }
    }

    /// Returns the number of reachable voters that have the whole log.
    fn available_voters(&self) -> usize {
        self.voters - self.silent.len() - self.catching_up.len()
    }

    /// Describes the shortfall if the available voters do not form a quorum.
    fn quorum_shortfall(&self) -> Option<String> {
        let (answer, voters) = (self.available_voters(), self.voters);
        let needed = voters / 2 + 1;
        (answer < needed).then(|| tr!("quorum-voters-short", answer, voters, needed))
    }

    /// Explains why nothing can be committed, as far as the responding node knows.
    pub(super) fn no_quorum_reason(&self) -> String {
        self.quorum_shortfall().unwrap_or_else(|| {
            let (answer, voters) = (self.available_voters(), self.voters);
            tr!("quorum-voters-no-leader", answer, voters)
        })
    }

    /// Describes which site losses the cluster can survive now or, without `has_quorum`, why it has
    /// no quorum.
    pub(super) fn describe(&self, has_quorum: bool) -> String {
        if !has_quorum {
            return tr!("quorum-lost-summary", why = self.no_quorum_reason());
        }
        let names = |nodes: &[u64]| {
            let names: Vec<_> = nodes.iter().map(|node| format_node(*node, None)).collect();
            Some(names.join(", ")).filter(|names| !names.is_empty())
        };
        let unreachable = names(&self.silent).map(|nodes| tr!("quorum-nodes-unreachable", nodes));
        let lagging = names(&self.catching_up).map(|nodes| tr!("quorum-nodes-catching-up", nodes));
        let links =
            self.failed_links.iter().map(|[one, other]| tr!("quorum-link-down", one, other));
        let unreachable: Vec<_> = unreachable.into_iter().chain(lagging).chain(links).collect();
        if unreachable.is_empty() {
            return format_tolerance(&self.why);
        }
        let unreachable = unreachable.join(", ");
        match self.needed_now.join(&format!(" {} ", tr!("list-or"))).as_str() {
            "" => tr!("quorum-tolerates-site-loss-degraded", silent = unreachable),
            needed => tr!("quorum-at-risk", needed, silent = unreachable),
        }
    }
}

/// Describes the shortfall if the available voters do not form a quorum.
pub fn quorum_shortfall(nodes: &[NodeRow]) -> Option<String> {
    FaultTolerance::of(nodes, &[]).quorum_shortfall()
}

/// Formats the fault tolerance for display. `risk` describes the site losses that the cluster would
/// not survive, and is empty if there are none.
pub(crate) fn format_tolerance(risk: &str) -> String {
    match risk {
        "" => tr!("quorum-tolerates-site-loss").into(),
        risk => localise_received(risk).into_owned(),
    }
}

#[cfg(test)]
mod tests {
    use proto::api::v1 as api;

    use super::*;
    use crate::output::Freshness;

    fn tolerance_text(nodes: &[(&str, Option<u64>)]) -> String {
        let freshness = Freshness::of(Some(api::Freshness { node: 1, ..Default::default() }));
        let freshness = freshness.expect("an answer");
        let rows = nodes.iter().zip(1..).map(|((site, last_seen_ms), node)| {
            let (site, last_seen_ms) = ((*site).to_owned(), *last_seen_ms);
            let voter = api::NodeStatus { voter: true, member: true, ..Default::default() };
            NodeRow::of(api::NodeStatus { node, site, heard_ms: last_seen_ms, ..voter }, &freshness)
        });
        FaultTolerance::of(&rows.collect::<Vec<_>>(), &[]).describe(true)
    }

    #[test]
    fn fault_tolerance_counts_only_reachable_voters() {
        let (well, gone) = (Some(100), Some(60_000));
        assert_eq!(
            tolerance_text(&[("kyiv", None), ("lviv", well), ("dnipro", well)]),
            "tolerates the loss of any one site"
        );
        assert_eq!(
            tolerance_text(&[("kyiv", None), ("lviv", well), ("dnipro", gone)]),
            "QUORUM IS LOST IF kyiv or lviv ALSO FAILS: node 3 unreachable"
        );
        let five =
            [("kyiv", None), ("kyiv", well), ("lviv", gone), ("lviv", well), ("dnipro", well)];
        assert_eq!(tolerance_text(&five), "QUORUM IS LOST IF kyiv ALSO FAILS: node 3 unreachable");
    }

    #[test]
    fn rolled_back_voter_counts_as_lost_until_caught_up() {
        let freshness = Freshness::of(Some(api::Freshness { node: 1, ..Default::default() }));
        let freshness = freshness.expect("an answer");
        let row = |(node, site): (u64, &str)| {
            let (site, last_seen_ms, went_back) = (site.to_owned(), Some(100), node == 3);
            let voter = api::NodeStatus { voter: true, member: true, ..Default::default() };
            let status = api::NodeStatus { node, site, heard_ms: last_seen_ms, went_back, ..voter };
            NodeRow::of(status, &freshness)
        };
        let rows = [(1, "kyiv"), (2, "lviv"), (3, "dnipro")].map(row);
        assert_eq!(
            FaultTolerance::of(&rows, &[]).describe(true),
            "QUORUM IS LOST IF kyiv or lviv ALSO FAILS: node 3 catching up"
        );
    }

    #[test]
    fn failed_link_makes_the_site_between_its_ends_essential() {
        let freshness = Freshness::of(Some(api::Freshness { node: 1, ..Default::default() }));
        let freshness = freshness.expect("an answer");
        let rows = [(1, "kyiv"), (2, "lviv"), (3, "dnipro")].map(|(node, site)| {
            let reached_by_leader = node == 2;
            let heard_ms = Some(if reached_by_leader { 60_000 } else { 100 });
            let voter = api::NodeStatus { voter: true, member: true, ..Default::default() };
            let site = site.to_owned();
            NodeRow::of(
                api::NodeStatus { node, site, heard_ms, reached_by_leader, ..voter },
                &freshness,
            )
        });
        let down = api::LineStatus { from: "kyiv".into(), to: "lviv".into(), ..Default::default() };
        let links = LinkRow::build_all(vec![down], false, &rows, &freshness);
        assert_eq!(
            FaultTolerance::of(&rows, &links).describe(true),
            "QUORUM IS LOST IF dnipro ALSO FAILS: link kyiv × lviv down"
        );
    }
}
