//! The links between sites.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use i18n::tr;
use proto::api::v1 as api;
use serde::Serialize;

use super::NodeRow;
use super::node::format_round_trip;
use crate::output::{Freshness, duration};
use crate::text::labels::UNKNOWN;

const LINK_UP: &str = "works";
const BROKEN: &str = "broken";

/// The maximum number of site pairs listed in the summary of inter-site links, about three rows of
/// a standard terminal. The rest are only counted.
const PAIRS_MAX: usize = 10;

/// The link from one site to another, as seen by the first site's nodes.
#[derive(Clone, Debug, Serialize)]
pub struct LinkRow {
    pub from: String,
    pub to: String,
    /// The link's state: `works`, `broken` or `unknown`.
    pub state: &'static str,
    /// The shortest round trip between the sites' nodes. `None` if the link is down or unknown.
    pub round_trip_us: Option<u64>,
    /// The time since the link's state was last reported. `None` if it has not been.
    pub age_ms: Option<u64>,
}

impl LinkRow {
    /// Returns the links between all pairs of sites that have nodes.
    ///
    /// If `is_truncated`, the node omitted some links between other sites, and those are omitted
    /// here too.
    pub fn build_all(
        reported: Vec<api::LineStatus>,
        is_truncated: bool,
        nodes: &[NodeRow],
        freshness: &Freshness,
    ) -> Vec<Self> {
        let reported = reported.into_iter().map(|line| {
            let api::LineStatus { from, to, round_trip_us, age_ms } = line;
            let state = if round_trip_us.is_some() { LINK_UP } else { BROKEN };
            ((from, to), (state, round_trip_us, Some(age_ms)))
        });
        let reported: BTreeMap<_, _> = reported.collect();
        let sites: BTreeSet<_> = nodes.iter().map(|node| &node.site).collect();
        let mut lines = Vec::new();
        for &from in &sites {
            for &to in sites.iter().filter(|to| **to != from) {
                let (ends, back) = ((from.clone(), to.clone()), (to.clone(), from.clone()));
                let is_reported = reported.contains_key(&ends) || reported.contains_key(&back);
                if is_truncated && !is_reported && ![from, to].contains(&&freshness.site) {
                    continue;
                }
                let (state, round_trip_us, age_ms) = match reported.get(&ends) {
                    Some(link) => *link,
                    // Fall back only if no links are reported at all: a node that reports links
                    // omits one that has just stopped responding.
                    None if reported.is_empty() && ends.0 == freshness.site => {
                        infer_link_state(&ends.1, nodes)
                    }
                    None => (UNKNOWN, None, None),
                };
                let (from, to) = ends;
                lines.push(Self { from, to, state, round_trip_us, age_ms });
            }
        }
        lines
    }

    /// Returns whether no node at `from` can reach `to`.
    pub fn is_broken(&self) -> bool {
        self.state == BROKEN
    }

    /// Combines both directions of each link for display, worst first.
    pub fn pairs(links: &[Self]) -> Vec<LinkPair> {
        let by_ends: BTreeMap<_, _> =
            links.iter().map(|line| ((&line.from, &line.to), line)).collect();
        let mut pairs = Vec::new();
        for forward in links.iter().filter(|line| line.from < line.to) {
            if let Some(back) = by_ends.get(&(&forward.to, &forward.from)) {
                pairs.push(LinkPair::of(forward, back));
            }
        }
        pairs.sort();
        pairs
    }

    /// Summarises the worst links and counts the rest. Returns `None` if there is only one site.
    pub(super) fn summary(links: &[Self]) -> Option<String> {
        let pairs = Self::pairs(links);
        let more = pairs.len().saturating_sub(PAIRS_MAX);
        let text = pairs.into_iter().take(PAIRS_MAX).map(|pair| pair.text);
        let more = (more > 0).then(|| tr!("list-count-more", count = more));
        let text: Vec<_> = text.chain(more).collect();
        (!text.is_empty()).then(|| text.join(", "))
    }
}

/// Derives the state, round trip and age of the link to `site` from the node rows. Used for nodes
/// of earlier releases, which report no links.
fn infer_link_state(site: &str, nodes: &[NodeRow]) -> (&'static str, Option<u64>, Option<u64>) {
    let forward = || nodes.iter().filter(|node| node.site == site);
    let reachable = forward().filter(|node| !node.is_unreachable());
    match reachable.filter_map(|node| node.round_trip_us).min() {
        Some(us) => (LINK_UP, Some(us), Some(0)),
        None if forward().all(|node| node.state == "silent") => (BROKEN, None, Some(0)),
        None => (UNKNOWN, None, None),
    }
}

/// The combined state of both directions of a link, ordered worst first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum LinkPairState {
    Broken,
    OneWay,
    Unknown,
    /// The link is up, with its round trip if known.
    Up(Reverse<Option<u64>>),
}

/// The link between two sites, for display.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub struct LinkPair {
    state: LinkPairState,
    /// The link as displayed, such as `kyiv – 9ms – lviv` or `kyiv × lviv`. An arrow means that
    /// only the first site reports the link as up.
    pub text: String,
}

impl LinkPair {
    fn of(forward: &LinkRow, back: &LinkRow) -> Self {
        let (one, other) = (&forward.from, &forward.to);
        let us = forward.round_trip_us.into_iter().chain(back.round_trip_us).min();
        let time = match us {
            Some(us) if us < 1_000 => format_round_trip(us),
            Some(us) => duration((us + 500) / 1_000),
            None => String::new(),
        };
        let works = LinkPairState::Up(Reverse(us));
        let (state, text) = match (forward.state, back.state) {
            (BROKEN, LINK_UP) => {
                (LinkPairState::OneWay, tr!("status-link-one-way", from = one, to = other))
            }
            (LINK_UP, BROKEN) => {
                (LinkPairState::OneWay, tr!("status-link-one-way", from = other, to = one))
            }
            (BROKEN, _) | (_, BROKEN) => (LinkPairState::Broken, format!("{one} × {other}")),
            (LINK_UP, LINK_UP) => (works, format!("{one} – {time} – {other}")),
            (LINK_UP, _) => (works, format!("{one} – {time} → {other}")),
            (_, LINK_UP) => (works, format!("{other} – {time} → {one}")),
            _ => (LinkPairState::Unknown, format!("{one} ? {other}")),
        };
        Self { state, text }
    }

    /// Returns whether the link is down in at least one direction.
    pub fn is_broken(&self) -> bool {
        self.state <= LinkPairState::OneWay
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A link reported by node 1 in Kyiv: from, to, and the round trip in milliseconds.
    type ReportedLink<'a> = (&'a str, &'a str, Option<u64>);

    fn link_rows(reported: &[ReportedLink<'_>], is_shortened: bool) -> Vec<LinkRow> {
        let freshness = api::Freshness { node: 1, site: "kyiv".into(), ..Default::default() };
        let freshness = Freshness::of(Some(freshness)).expect("an answer");
        let node = |node, site: &str, heard_ms, round_trip_us| {
            let site = site.into();
            let member = api::NodeStatus { member: true, applied: Some(1), ..Default::default() };
            let status = api::NodeStatus { node, site, heard_ms, round_trip_us, ..member };
            NodeRow::of(status, &freshness)
        };
        let nodes = [
            node(1, "kyiv", Some(0), None),
            node(2, "lviv", Some(100), Some(9_000)),
            node(3, "odesa", Some(60_000), Some(12_000)),
        ];
        let line = |(from, to, ms): &ReportedLink<'_>| api::LineStatus {
            from: (*from).into(),
            to: (*to).into(),
            round_trip_us: ms.map(|ms| ms * 1_000),
            age_ms: 800,
        };
        LinkRow::build_all(reported.iter().map(line).collect(), is_shortened, &nodes, &freshness)
    }

    fn descriptions(reported: &[ReportedLink<'_>]) -> Vec<String> {
        let lines = link_rows(reported, false);
        assert_eq!(lines.len(), 6, "each direction has its own link: {lines:?}");
        LinkRow::pairs(&lines).into_iter().map(|pair| pair.text).collect()
    }

    const KYIV_LINKS: [ReportedLink<'_>; 4] = [
        ("kyiv", "lviv", Some(9)),
        ("lviv", "kyiv", Some(10)),
        ("kyiv", "odesa", Some(12)),
        ("odesa", "kyiv", Some(12)),
    ];

    #[test]
    fn broken_link_between_other_sites_sorts_first() {
        let reported =
            [&KYIV_LINKS[..], &[("lviv", "odesa", None), ("odesa", "lviv", None)]].concat();
        assert_eq!(
            descriptions(&reported),
            ["lviv × odesa", "kyiv – 12ms – odesa", "kyiv – 9ms – lviv"]
        );
    }

    #[test]
    fn one_way_failure_names_its_direction() {
        let reported =
            [&KYIV_LINKS[..], &[("lviv", "odesa", Some(7)), ("odesa", "lviv", None)]].concat();
        assert_eq!(descriptions(&reported)[0], "odesa cannot reach lviv");
    }

    #[test]
    fn omitted_links_are_not_shown_as_unknown() {
        let summary = |reported: &[ReportedLink<'_>]| {
            LinkRow::summary(&link_rows(reported, true)).expect("lines")
        };
        assert_eq!(summary(&KYIV_LINKS), "kyiv – 12ms – odesa, kyiv – 9ms – lviv");
        let reported = [&KYIV_LINKS[..], &[("lviv", "odesa", None)]].concat();
        assert_eq!(summary(&reported), "lviv × odesa, kyiv – 12ms – odesa, kyiv – 9ms – lviv");
        assert!(
            summary(&KYIV_LINKS[2..]).starts_with("kyiv ? lviv"),
            "the node's own links are never omitted"
        );
    }

    #[test]
    fn summary_shows_worst_links_and_counts_rest() {
        let line = |(from, to): (u64, u64)| LinkRow {
            from: format!("city-{from}"),
            to: format!("city-{to}"),
            state: if from == 7 { BROKEN } else { LINK_UP },
            round_trip_us: (from != 7).then_some(9_000),
            age_ms: Some(800),
        };
        let ends = (1..=12).flat_map(|from| (1..=12).map(move |to| (from, to)));
        let lines: Vec<_> = ends.filter(|(from, to)| from != to).map(line).collect();
        let summary = LinkRow::summary(&lines).expect("lines");
        assert!(summary.starts_with("city-7 cannot reach city-1, "), "{summary}");
        assert!(summary.ends_with(", 56 more"), "{summary}");
        assert_eq!(summary.split(", ").count(), PAIRS_MAX + 1, "{summary}");
    }

    #[test]
    fn newly_unresponsive_link_is_not_shown_as_healthy() {
        // Kyiv reached Lviv a moment ago, but no longer reports that link.
        assert_eq!(descriptions(&KYIV_LINKS[1..]).last().expect("a line"), "lviv – 10ms → kyiv");
    }

    #[test]
    fn unknown_link_is_not_shown_as_healthy() {
        // Lviv and Odesa run an earlier release.
        let reported = [KYIV_LINKS[0], KYIV_LINKS[2]];
        assert_eq!(
            descriptions(&reported),
            ["lviv ? odesa", "kyiv – 12ms → odesa", "kyiv – 9ms → lviv"]
        );
        // Kyiv runs it too, and has not reached Odesa for a minute.
        assert_eq!(descriptions(&[]), ["kyiv × odesa", "lviv ? odesa", "kyiv – 9ms → lviv"]);
    }
}
