//! Voter placement across sites and the resulting fault tolerance.

use std::collections::BTreeMap;

use acd::ids::{NodeId, SiteId};
use acd::members::{VoterCandidate, spread, survival};
use proptest::prelude::*;

fn sites(names: &[&str]) -> Vec<SiteId> {
    names.iter().map(|name| SiteId::new(name).unwrap()).collect()
}

/// Returns the voters chosen among nodes 1, 2, 3… at the sites `site_names`. The first
/// `current_voters` nodes are already voters.
fn voters(site_names: &[&str], current_voters: u64) -> Vec<u64> {
    let sites = sites(site_names);
    let candidates: Vec<_> = (1..)
        .zip(&sites)
        .map(|(node, site)| VoterCandidate {
            node: NodeId(node),
            site,
            votes: node <= current_voters,
        })
        .collect();
    spread(&candidates).into_iter().map(|node| node.0).collect()
}

fn why(names: &[&str]) -> (bool, String) {
    let survival = survival(&sites(names));
    (survival.automatic, survival.why)
}

#[test]
fn voters_are_spread_across_sites() {
    assert_eq!(voters(&["kyiv", "lviv", "dnipro"], 0), [1, 2, 3]);
    assert_eq!(voters(&["kyiv", "kyiv", "lviv", "lviv", "dnipro"], 0), [1, 2, 3, 4, 5]);
    assert_eq!(voters(&["kyiv", "kyiv", "kyiv", "lviv", "dnipro"], 0), [1, 4, 5]);
    assert_eq!(voters(&["a", "b", "c", "d", "e", "f", "g"], 0), [1, 2, 3, 4, 5]);
    assert_eq!(voters(&["a", "b", "c", "d"], 0), [1, 2, 3]);
    assert_eq!(voters(&["a", "b", "c", "d"], 1), [1, 2, 3]);
}

#[test]
fn existing_voters_are_preferred() {
    let sites = sites(&["a", "b", "c", "d"]);
    let candidate = |node: u64, votes| VoterCandidate {
        node: NodeId(node),
        site: &sites[node as usize - 1],
        votes,
    };
    let candidates =
        [candidate(1, false), candidate(2, true), candidate(3, true), candidate(4, true)];
    assert_eq!(spread(&candidates), [NodeId(2), NodeId(3), NodeId(4)]);
}

#[test]
fn two_sites_keep_quorum_at_one_site() {
    assert_eq!(voters(&["kyiv"], 0), [1]);
    assert_eq!(voters(&["kyiv", "lviv"], 1), [1]);
    assert_eq!(voters(&["kyiv", "kyiv", "lviv"], 0), [1, 2, 3]);
    assert_eq!(voters(&["kyiv", "kyiv", "lviv", "lviv"], 0), [1, 2, 3]);
    assert_eq!(voters(&["kyiv", "kyiv", "kyiv", "lviv", "lviv"], 0), [1, 2, 3, 4, 5]);
    assert_eq!(voters(&["kyiv", "kyiv", "kyiv"], 0), [1, 2, 3]);
    assert_eq!(voters(&[], 0), [0_u64; 0]);
}

#[test]
fn two_sites_explain_lack_of_automatic_failover() {
    let (automatic, why) = why(&["kyiv", "kyiv", "lviv"]);
    assert!(!automatic);
    assert!(why.contains("automatic failover between kyiv and lviv is impossible"), "{why}");
    assert!(why.contains("a witness will do"), "{why}");
}

#[test]
fn fault_tolerance_gaps_are_explained() {
    assert_eq!(why(&["kyiv", "lviv", "dnipro"]), (true, String::new()));
    assert!(why(&["kyiv"]).1.contains("all voters are at kyiv"));
    assert!(
        why(&["kyiv", "kyiv", "lviv", "dnipro"]).1.contains("without kyiv there is no majority")
    );
    assert_eq!(why(&[]).1, "nobody votes");
}

proptest! {
    #[test]
    fn no_site_holds_quorum_given_three_sites(
        nodes in proptest::collection::vec((0_usize..6, any::<bool>()), 0..12),
        order in any::<u64>(),
    ) {
        let names = sites(&["a", "b", "c", "d", "e", "f"]);
        let mut candidates: Vec<_> = (1..)
            .zip(&nodes)
            .map(|(node, (site, votes))| VoterCandidate { node: NodeId(node), site: &names[*site], votes: *votes })
            .collect();
        let chosen = spread(&candidates);
        prop_assert!(chosen.len() <= 5);
        prop_assert_eq!(chosen.len() % 2, usize::from(!candidates.is_empty()));
        prop_assert!(chosen.is_sorted());
        let mut per_site: BTreeMap<&SiteId, usize> = BTreeMap::new();
        let of = |node: &NodeId| candidates.iter().find(|candidate| candidate.node == *node).unwrap().site;
        for node in &chosen {
            *per_site.entry(of(node)).or_default() += 1;
        }
        let site_names: std::collections::BTreeSet<_> = candidates.iter().map(|candidate| candidate.site).collect();
        if site_names.len() >= 3 {
            prop_assert!(per_site.values().all(|per_site| 2 * per_site < chosen.len()), "{:?}", per_site);
        }
        // The result is independent of the input order.
        candidates.sort_by_key(|candidate| candidate.node.0.wrapping_mul(order | 1));
        prop_assert_eq!(spread(&candidates), chosen);
    }
}
