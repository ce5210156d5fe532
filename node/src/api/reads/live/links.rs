//! Inter-site link status, aggregated from the nodes' reports.

use std::collections::BTreeMap;
use std::time::Duration;

use proto::api::v1 as api;

use crate::peers::{LinkState, NodeLinks};
use crate::raft::NodeId;

/// Maximum number of sites for which all links are reported: 240 links of about 25 bytes each.
const SITES_MAX: usize = 16;

/// Returns the links between sites and whether the list was shortened.
///
/// A shortened list omits healthy links that do not involve `own_site`. `reported` holds each
/// node's links and the age of its report.
pub(crate) fn inter_site_links(
    own_site: &str,
    sites: &BTreeMap<NodeId, &str>,
    reported: &BTreeMap<NodeId, (NodeLinks, Duration)>,
) -> (Vec<api::LineStatus>, bool) {
    let mut between: BTreeMap<(&str, &str), (LinkState, Duration)> = BTreeMap::new();
    for (node, (lines, age)) in reported {
        for (peer, line) in lines {
            let (Some(&from), Some(&to)) = (sites.get(node), sites.get(peer)) else { continue };
            if from == to {
                continue;
            }
            let best = between.entry((from, to)).or_insert((*line, *age));
            *best = (better_link(best.0, *line), best.1.max(*age));
        }
    }
    let is_shortened = between.len() > SITES_MAX * (SITES_MAX - 1);
    let is_broken =
        |from: &str, to: &str| matches!(between.get(&(from, to)), Some((LinkState::Down, _)));
    let is_reported = |from: &str, to: &str| {
        // Report both directions, so that clients can distinguish one-way from two-way failures.
        !is_shortened
            || [from, to].contains(&own_site)
            || is_broken(from, to)
            || is_broken(to, from)
    };
    let links = between.iter().filter(|((from, to), _)| is_reported(from, to));
    let status =
        |((from, to), (line, age)): (&(&str, &str), &(LinkState, Duration))| api::LineStatus {
            from: (*from).to_owned(),
            to: (*to).to_owned(),
            round_trip_us: match line {
                LinkState::Up(round_trip) => Some(round_trip.as_micros() as u64),
                LinkState::Down => None,
            },
            age_ms: age.as_millis() as u64,
        };
    (links.map(status).collect(), is_shortened)
}

/// Returns the better of two links. Two sites are connected as long as any pair of their nodes is.
fn better_link(one: LinkState, other: LinkState) -> LinkState {
    match (one, other) {
        (LinkState::Up(one), LinkState::Up(other)) => LinkState::Up(one.min(other)),
        (LinkState::Down, other) => other,
        (one, LinkState::Down) => one,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SITES: [(NodeId, &str); 4] = [(1, "kyiv"), (2, "kyiv"), (3, "lviv"), (4, "odesa")];

    fn link_up(ms: u64) -> LinkState {
        LinkState::Up(Duration::from_millis(ms))
    }

    /// A node, the age of its report in seconds, and its links.
    type Report<'a> = (NodeId, u64, &'a [(NodeId, LinkState)]);

    /// Returns the links as reported by node 1.
    fn reported_links(reported: &[Report<'_>]) -> Vec<api::LineStatus> {
        let report = |(node, age, lines): &Report<'_>| {
            (*node, (lines.iter().copied().collect(), Duration::from_secs(*age)))
        };
        let reported = reported.iter().map(report).collect();
        let (links, is_shortened) = inter_site_links("kyiv", &SITES.into(), &reported);
        assert!(!is_shortened);
        links
    }

    fn link_status(from: &str, to: &str, round_trip_ms: Option<u64>, age: u64) -> api::LineStatus {
        let round_trip_us = round_trip_ms.map(|ms| ms * 1_000);
        api::LineStatus { from: from.into(), to: to.into(), round_trip_us, age_ms: age * 1_000 }
    }

    #[test]
    fn remote_links_are_reported_in_both_directions() {
        let both = reported_links(&[
            (1, 0, &[(2, link_up(1)), (3, link_up(9)), (4, link_up(12))]),
            (3, 2, &[(1, link_up(9)), (4, link_up(7))]),
            (4, 1, &[(1, link_up(12)), (3, LinkState::Down)]),
        ]);
        let expected = [
            link_status("kyiv", "lviv", Some(9), 0),
            link_status("kyiv", "odesa", Some(12), 0),
            link_status("lviv", "kyiv", Some(9), 2),
            link_status("lviv", "odesa", Some(7), 2),
            link_status("odesa", "kyiv", Some(12), 1),
            link_status("odesa", "lviv", None, 1),
        ];
        assert_eq!(both, expected, "odesa does not reach lviv, which reaches odesa");
    }

    #[test]
    fn unreported_links_are_omitted() {
        // Node 3 runs an earlier release, and node 4 is unreachable.
        let links =
            reported_links(&[(1, 0, &[(3, link_up(9)), (4, LinkState::Down)]), (3, 1, &[])]);
        assert_eq!(
            links,
            [link_status("kyiv", "lviv", Some(9), 0), link_status("kyiv", "odesa", None, 0)]
        );
    }

    #[test]
    fn site_is_reachable_if_any_of_its_nodes_is() {
        let links = reported_links(&[
            (1, 0, &[(3, LinkState::Down)]),
            (2, 1, &[(3, link_up(9))]),
            (3, 0, &[(1, link_up(8)), (2, LinkState::Down)]),
        ]);
        assert_eq!(
            links,
            [link_status("kyiv", "lviv", Some(9), 1), link_status("lviv", "kyiv", Some(8), 0)]
        );
    }

    #[test]
    fn large_cluster_reports_only_broken_and_own_links() {
        let names: Vec<_> = (1..=20).map(|node| format!("city-{node}")).collect();
        let sites = (1..).zip(names.iter().map(String::as_str)).collect();
        let lines = |node: NodeId| -> NodeLinks {
            let others = (1..=20).filter(|peer| *peer != node);
            others.map(|peer| (peer, link_up(9))).collect()
        };
        let mut reported: BTreeMap<_, _> =
            (1..=20).map(|node| (node, (lines(node), Duration::ZERO))).collect();
        reported.get_mut(&7).unwrap().0.insert(8, LinkState::Down);
        let (links, is_shortened) = inter_site_links("city-1", &sites, &reported);
        assert!(is_shortened);
        let others = links.iter().filter(|line| ![&line.from, &line.to].contains(&&names[0]));
        let others: Vec<_> = others.cloned().collect();
        let expected =
            [link_status("city-7", "city-8", None, 0), link_status("city-8", "city-7", Some(9), 0)];
        assert_eq!(others, expected, "city-8 reaches city-7");
        assert_eq!(links.len(), 2 * 19 + 2);
    }
}
