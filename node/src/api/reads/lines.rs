//! Inter-site link status, aggregated from the nodes' reports.

use std::collections::BTreeMap;
use std::time::Duration;

use proto::api::v1 as api;

use crate::peers::{Line, NodeLinks};
use crate::raft::NodeId;

/// Maximum number of sites for which all links are reported: 240 links of about 25 bytes each.
const SITES_MAX: usize = 16;

/// Returns the links between sites and whether the list was shortened.
///
/// A shortened list omits healthy links that do not involve `own`, this node's site. `reported`
/// holds each node's links and the age of its report.
pub(super) fn inter_site_links(
    own: &str,
    sites: &BTreeMap<NodeId, &str>,
    reported: &BTreeMap<NodeId, (NodeLinks, Duration)>,
) -> (Vec<api::LineStatus>, bool) {
    let mut between: BTreeMap<(&str, &str), (Line, Duration)> = BTreeMap::new();
    for (node, (lines, age)) in reported {
        for (peer, line) in lines {
            let (Some(&from), Some(&to)) = (sites.get(node), sites.get(peer)) else { continue };
            if from == to {
                continue;
            }
            let known = between.entry((from, to)).or_insert((*line, *age));
            *known = (better(known.0, *line), known.1.max(*age));
        }
    }
    let is_shortened = between.len() > SITES_MAX * (SITES_MAX - 1);
    let is_broken =
        |from: &str, to: &str| matches!(between.get(&(from, to)), Some((Line::Broken, _)));
    let is_told = |from: &str, to: &str| {
        // Report both directions, so that clients can distinguish one-way from two-way failures.
        !is_shortened || [from, to].contains(&own) || is_broken(from, to) || is_broken(to, from)
    };
    let told = between.iter().filter(|((from, to), _)| is_told(from, to));
    let status = |((from, to), (line, age)): (&(&str, &str), &(Line, Duration))| api::LineStatus {
        from: (*from).to_owned(),
        to: (*to).to_owned(),
        round_trip_us: match line {
            Line::Works(round_trip) => Some(round_trip.as_micros() as u64),
            Line::Broken => None,
        },
        age_ms: age.as_millis() as u64,
    };
    (told.map(status).collect(), is_shortened)
}

/// Returns the better of two links. Two sites are connected as long as any pair of their nodes is.
fn better(one: Line, other: Line) -> Line {
    match (one, other) {
        (Line::Works(one), Line::Works(other)) => Line::Works(one.min(other)),
        (Line::Broken, other) => other,
        (one, Line::Broken) => one,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SITES: [(NodeId, &str); 4] = [(1, "kyiv"), (2, "kyiv"), (3, "lviv"), (4, "odesa")];

    fn works(ms: u64) -> Line {
        Line::Works(Duration::from_millis(ms))
    }

    /// A node, the age of its report in seconds, and its links.
    type Report<'a> = (NodeId, u64, &'a [(NodeId, Line)]);

    /// Returns the links as reported by node 1.
    fn told(reported: &[Report<'_>]) -> Vec<api::LineStatus> {
        let report = |(node, age, lines): &Report<'_>| {
            (*node, (lines.iter().copied().collect(), Duration::from_secs(*age)))
        };
        let reported = reported.iter().map(report).collect();
        let (told, is_shortened) = inter_site_links("kyiv", &SITES.into(), &reported);
        assert!(!is_shortened);
        told
    }

    fn line(from: &str, to: &str, round_trip_ms: Option<u64>, age: u64) -> api::LineStatus {
        let round_trip_us = round_trip_ms.map(|ms| ms * 1_000);
        api::LineStatus { from: from.into(), to: to.into(), round_trip_us, age_ms: age * 1_000 }
    }

    #[test]
    fn remote_links_are_reported_in_both_directions() {
        let both = told(&[
            (1, 0, &[(2, works(1)), (3, works(9)), (4, works(12))]),
            (3, 2, &[(1, works(9)), (4, works(7))]),
            (4, 1, &[(1, works(12)), (3, Line::Broken)]),
        ]);
        let expected = [
            line("kyiv", "lviv", Some(9), 0),
            line("kyiv", "odesa", Some(12), 0),
            line("lviv", "kyiv", Some(9), 2),
            line("lviv", "odesa", Some(7), 2),
            line("odesa", "kyiv", Some(12), 1),
            line("odesa", "lviv", None, 1),
        ];
        assert_eq!(both, expected, "odesa does not reach lviv, which reaches odesa");
    }

    #[test]
    fn unreported_links_are_omitted() {
        // Node 3 runs an earlier release, and node 4 is unreachable.
        let told = told(&[(1, 0, &[(3, works(9)), (4, Line::Broken)]), (3, 1, &[])]);
        assert_eq!(told, [line("kyiv", "lviv", Some(9), 0), line("kyiv", "odesa", None, 0)]);
    }

    #[test]
    fn site_is_reachable_if_any_of_its_nodes_is() {
        let told = told(&[
            (1, 0, &[(3, Line::Broken)]),
            (2, 1, &[(3, works(9))]),
            (3, 0, &[(1, works(8)), (2, Line::Broken)]),
        ]);
        assert_eq!(told, [line("kyiv", "lviv", Some(9), 1), line("lviv", "kyiv", Some(8), 0)]);
    }

    #[test]
    fn large_cluster_reports_only_broken_and_own_links() {
        let names: Vec<_> = (1..=20).map(|node| format!("city-{node}")).collect();
        let sites = (1..).zip(names.iter().map(String::as_str)).collect();
        let lines = |node: NodeId| -> NodeLinks {
            let others = (1..=20).filter(|peer| *peer != node);
            others.map(|peer| (peer, works(9))).collect()
        };
        let mut reported: BTreeMap<_, _> =
            (1..=20).map(|node| (node, (lines(node), Duration::ZERO))).collect();
        reported.get_mut(&7).unwrap().0.insert(8, Line::Broken);
        let (told, is_shortened) = inter_site_links("city-1", &sites, &reported);
        assert!(is_shortened);
        let others = told.iter().filter(|line| ![&line.from, &line.to].contains(&&names[0]));
        let others: Vec<_> = others.cloned().collect();
        let expected = [line("city-7", "city-8", None, 0), line("city-8", "city-7", Some(9), 0)];
        assert_eq!(others, expected, "city-8 reaches city-7");
        assert_eq!(told.len(), 2 * 19 + 2);
    }
}
