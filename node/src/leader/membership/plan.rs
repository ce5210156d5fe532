//! Plans the next step of membership reconciliation.
//!
//! The state holds each node's desired role and the Raft membership its actual role. The leader
//! takes one step at a time, so a new leader continues where the old one stopped:
//!
//! ```text
//! finish an interrupted change
//! add a joined node as a learner
//! adjust the voters: spread across sites, caught up, not permanently gone
//! switch a relocated node to its new address, once it responds there
//! drop a retired node from Raft and then from the state, but only after its CA key, records and islands
//! are available elsewhere
//! ```
//!
//! The voter set shrinks only if an operator demotes or retires voters, or if the smaller set
//! survives the loss of any one site and the current set does not. No site is ever given a quorum
//! of its own automatically.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use acd::Centre;
use acd::ids::SiteId;
use acd::members::{Seat, spread_replacing, survival};
use acd::text::Address;

use crate::raft::{Member, NodeId};

/// A node's desired membership.
#[derive(Clone, Debug)]
pub struct Wish {
    pub site: SiteId,
    /// Whether the node is meant to vote.
    pub votes: bool,
    /// Whether the node is being retired.
    pub leaving: bool,
    /// The node's Raft membership entry, or `None` for an initial member, which Raft already knows.
    pub home: Option<Member>,
    /// The new address set by an operator.
    pub moved_to: Option<String>,
    /// The member that joined with a replacement token for this node.
    pub successor: Option<NodeId>,
}

/// Returns the desired membership of every node in the state.
pub fn wishes(centre: &Centre) -> BTreeMap<NodeId, Wish> {
    let wish = |(node, site): (&acd::site::Node, &SiteId)| {
        let words = |address: &Address| address.as_str().to_owned();
        let home = node.home.as_ref().map(|home| Member {
            address: words(node.address().unwrap_or(&home.address)),
            site: site.to_string(),
            incarnation: home.incarnation,
        });
        let (votes, leaving) = (node.role.votes(), node.leaving);
        let moved_to = node.moved_to.as_ref().map(words);
        let successor = centre.successor_of(node.id).map(|successor| successor.0);
        (node.id.0, Wish { site: site.clone(), votes, leaving, home, moved_to, successor })
    };
    centre.members().map(wish).collect()
}

#[derive(Clone, Debug)]
pub struct PlanInput {
    pub own: NodeId,
    pub wishes: BTreeMap<NodeId, Wish>,
    /// The last assigned node id.
    pub last_node: u64,
    /// The current Raft voters.
    pub voters: BTreeSet<NodeId>,
    /// The target voters of a change in progress.
    pub changing_to: Option<BTreeSet<NodeId>>,
    /// All Raft members, both voters and learners.
    pub members: BTreeSet<NodeId>,
    /// Members that are responsive and caught up.
    pub ready: BTreeSet<NodeId>,
    /// Members considered permanently gone.
    pub gone: BTreeSet<NodeId>,
    /// Whether no site with a voter is suspect and this leader is established.
    pub is_calm: bool,
    /// Members that last reported holding the CA key.
    pub with_key: BTreeSet<NodeId>,
    /// The log ranges for which each member last reported missing records, sorted and non-adjacent.
    pub lacking: BTreeMap<NodeId, Vec<RangeInclusive<u64>>>,
    /// Retiring members that may have an unmerged [island](crate::island).
    pub with_island: BTreeSet<NodeId>,
    /// Injected bug for mutation tests: demotes lost voters regardless of how many remain.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub shrinks: bool,
}

impl PlanInput {
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn shrinks(&self) -> bool {
        self.shrinks
    }

    #[cfg(not(any(debug_assertions, feature = "mutations")))]
    fn shrinks(&self) -> bool {
        false
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Step {
    /// Complete a change that this or an earlier leader did not finish.
    Finish(BTreeSet<NodeId>),
    /// Add a node as a learner.
    Add(NodeId, Member),
    /// Transfer leadership to one of these nodes, because this leader is about to lose its vote.
    TransferLeadership(BTreeSet<NodeId>),
    /// Make these nodes the voters.
    Vote(BTreeSet<NodeId>),
    /// Change a member's address.
    Move(NodeId, Member),
    /// Remove a learner from Raft's membership.
    Drop(NodeId),
    /// Remove a former Raft member from the state.
    Remove(NodeId),
}

/// Returns the next step, or `None` if the membership is as desired or must wait.
pub fn next(sight: &PlanInput) -> Option<Step> {
    if let Some(to) = &sight.changing_to {
        return Some(Step::Finish(to.clone()));
    }
    let missing = sight.wishes.iter().find_map(|(node, wish)| {
        let home = wish.home.clone().filter(|_| !wish.leaving)?;
        (!sight.members.contains(node)).then_some(Step::Add(*node, home))
    });
    if missing.is_some() {
        return missing;
    }
    if let Some(step) = voters(sight).filter(|_| sight.is_calm || sight.shrinks()) {
        return Some(step);
    }
    let stays = |node: &NodeId| {
        // Initial members are in the Raft membership before they are in the state.
        *node > sight.last_node || sight.wishes.get(node).is_some_and(|wish| !wish.leaving)
    };
    // The last copy of the CA key must not leave until a voter has confirmed holding it.
    let is_there = |node: &NodeId| *node == sight.own || sight.ready.contains(node);
    let is_kept = sight.with_key.intersection(&sight.voters).any(is_there);
    let has_last_key =
        |node: &NodeId| sight.with_key.contains(node) && !is_kept && !sight.gone.contains(node);
    // The same applies to contact records, which new members take hours to fetch.
    let lacking = |node: &NodeId| sight.lacking.get(node).map(Vec::as_slice).unwrap_or_default();
    let keepers = sight.members.iter().filter(|node| stays(node) && is_there(node));
    let not_kept =
        keepers.fold(vec![0..=u64::MAX], |rest, node| intersect_ranges(&rest, lacking(node)));
    let has_last_records = |node: &NodeId| {
        let lacks = |range: &RangeInclusive<u64>| {
            lacking(node).iter().any(|gap| gap.start() <= range.start() && range.end() <= gap.end())
        };
        !not_kept.iter().all(lacks) && !sight.gone.contains(node)
    };
    // Only the node itself has its island's data, and only members may merge.
    let must_wait = |node: &NodeId| {
        has_last_key(node) || has_last_records(node) || sight.with_island.contains(node)
    };
    let mut learners = sight.members.difference(&sight.voters);
    let dropped = learners.find(|node| !stays(node) && !must_wait(node));
    if let Some(node) = dropped {
        return Some(Step::Drop(*node));
    }
    let mut leaving = sight.wishes.iter().filter(|(_, wish)| wish.leaving);
    let (node, _) = leaving.find(|(node, _)| !sight.members.contains(node))?;
    Some(Step::Remove(*node))
}

/// Returns the next address change, or `None` if all addresses are as desired.
///
/// Changes are tried round-robin, starting after `last`, the node whose change failed most
/// recently.
pub fn next_address_change(
    wishes: &BTreeMap<NodeId, Wish>,
    members: &BTreeMap<NodeId, Member>,
    last: Option<NodeId>,
) -> Option<Step> {
    let step = |(node, wish): (&NodeId, &Wish)| {
        let address = wish.moved_to.clone().filter(|_| !wish.leaving)?;
        let member = members.get(node).filter(|member| member.address != address)?;
        Some(Step::Move(*node, Member { address, ..member.clone() }))
    };
    let after = last.map_or(0, |node| node + 1);
    wishes.range(after..).chain(wishes.range(..after)).find_map(step)
}

/// Returns whether a retired node's machine has been replaced: a replacement token named it, or a
/// newer member has its address. If such a node is unreachable, its disk is gone and it has no
/// island to merge.
pub fn is_replaced(node: NodeId, wish: &Wish, members: &BTreeMap<NodeId, Member>) -> bool {
    let address = members.get(&node).map(|member| &member.address);
    let mut newer = members.range(node + 1..).map(|(_, member)| &member.address);
    wish.successor.is_some() || newer.any(|other| Some(other) == address)
}

/// Returns the intersection of two lists of ranges.
fn intersect_ranges(
    some: &[RangeInclusive<u64>],
    others: &[RangeInclusive<u64>],
) -> Vec<RangeInclusive<u64>> {
    let mut parts = Vec::new();
    for range in some {
        for other in others {
            let part = *range.start().max(other.start())..=*range.end().min(other.end());
            if !part.is_empty() {
                parts.push(part);
            }
        }
    }
    parts
}

/// Returns the next step towards the desired voter set.
fn voters(sight: &PlanInput) -> Option<Step> {
    // Do not change voters during bootstrap.
    if sight.voters.iter().any(|node| *node > sight.last_node) {
        return None;
    }
    let is_ready = |node: &NodeId| sight.ready.contains(node) && sight.members.contains(node);
    // A replaced voter keeps its vote until its successor has caught up. Otherwise a spare would take the vote for good.
    let is_vacating = |node: &NodeId, wish: &Wish| {
        let is_coming = |successor| !is_ready(&successor) && !sight.gone.contains(&successor);
        wish.leaving && !(sight.voters.contains(node) && wish.successor.is_some_and(is_coming))
    };
    let by_hand = |node: &NodeId| {
        sight.wishes.get(node).is_none_or(|wish| is_vacating(node, wish) || !wish.votes)
    };
    let vacated = sight.wishes.iter().filter(|(node, _)| sight.voters.contains(node));
    let vacated = vacated.filter(|(node, wish)| is_vacating(node, wish));
    let vacated: Vec<_> = vacated.map(|(_, wish)| &wish.site).collect();
    let choose = |counts: &dyn Fn(&NodeId) -> bool| -> BTreeSet<NodeId> {
        let seats: Vec<_> = sight
            .wishes
            .iter()
            .filter(|(node, _)| !by_hand(node) && counts(node))
            .map(|(node, wish)| Seat {
                node: acd::ids::NodeId(*node),
                site: &wish.site,
                votes: sight.voters.contains(node),
            })
            .collect();
        spread_replacing(&seats, &vacated).into_iter().map(|node| node.0).collect()
    };
    let may_stay = |node: &NodeId| sight.voters.contains(node);
    let with_those_that_live =
        choose(&|node| (may_stay(node) && !sight.gone.contains(node)) || is_ready(node));
    let may_shrink = sight.voters.iter().any(by_hand);
    let shrinks = sight.shrinks();
    let bears_any_loss = |voters: &BTreeSet<NodeId>| {
        let sites = voters.iter().filter_map(|node| sight.wishes.get(node));
        survival(sites.map(|wish| &wish.site)).automatic
    };
    // The voter set that the operator accepted by demoting a node, assuming that all nodes are
    // available.
    let meant = choose(&|_| true);
    let gives_up_a_city = may_shrink && !bears_any_loss(&meant);
    let allowed = |to: &BTreeSet<NodeId>| {
        let (bore, bears) = (bears_any_loss(&sight.voters), bears_any_loss(to));
        // A long outage of one site must not give another site a quorum of its own. Only an
        // operator can give up a site.
        let is_worse = bore && !bears && !gives_up_a_city;
        let live = to.iter().filter(|node| **node == sight.own || sight.ready.contains(node));
        // Without a responsive quorum nothing can commit, including this change.
        let can_decide = 2 * live.count() > to.len();
        let is_enough = to.len() >= sight.voters.len() || (may_shrink && to.len() >= meant.len());
        can_decide && ((is_enough && !is_worse) || (bears && !bore) || shrinks)
    };
    let to = Some(with_those_that_live).filter(allowed);
    // Lost voters keep their vote if there is no replacement.
    let to =
        to.or_else(|| Some(choose(&|node| may_stay(node) || is_ready(node))).filter(allowed))?;
    if to == sight.voters {
        return None;
    }
    if to.contains(&sight.own) {
        return Some(Step::Vote(to));
    }
    // The successor must remain a voter, or two outgoing nodes could pass leadership back and forth
    // forever.
    let heirs = to.intersection(&sight.voters).filter(|node| sight.ready.contains(node));
    let heirs: BTreeSet<NodeId> = heirs.copied().collect();
    Some(match heirs.is_empty() {
        false => Step::TransferLeadership(heirs),
        // Promote the successors first.
        true => Step::Vote(to.into_iter().chain([sight.own]).collect()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(node: NodeId, site: &str) -> Member {
        Member { address: format!("n{node}:1"), site: site.into(), incarnation: node.into() }
    }

    /// Returns an input in which all nodes are ready members meant to vote, and the first `voting`
    /// are voters.
    fn sight(sites: &[&str], voting: usize) -> PlanInput {
        let all: BTreeSet<_> = (1..=sites.len() as u64).collect();
        let wish = |(node, site): (u64, &&str)| {
            let wish = Wish {
                site: SiteId::new(site).unwrap(),
                votes: true,
                leaving: false,
                home: (node > 1).then(|| member(node, site)),
                moved_to: None,
                successor: None,
            };
            (node, wish)
        };
        PlanInput {
            own: 1,
            wishes: (1..).zip(sites).map(wish).collect(),
            last_node: sites.len() as u64,
            voters: all.iter().copied().take(voting).collect(),
            changing_to: None,
            members: all.clone(),
            ready: all,
            gone: BTreeSet::new(),
            is_calm: true,
            with_key: BTreeSet::new(),
            lacking: BTreeMap::new(),
            with_island: BTreeSet::new(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            shrinks: false,
        }
    }

    fn vote(nodes: &[NodeId]) -> Option<Step> {
        Some(Step::Vote(nodes.iter().copied().collect()))
    }

    fn hand_over(heirs: &[NodeId]) -> Option<Step> {
        Some(Step::TransferLeadership(heirs.iter().copied().collect()))
    }

    const THREE: [&str; 3] = ["kyiv", "lviv", "dnipro"];

    #[test]
    fn joined_node_is_added_as_learner() {
        let mut sight = sight(&THREE, 1);
        sight.members = BTreeSet::from([1]);
        sight.ready = BTreeSet::from([1]);
        assert_eq!(next(&sight), Some(Step::Add(2, member(2, "lviv"))));
        sight.members = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), Some(Step::Add(3, member(3, "dnipro"))));
        sight.members = BTreeSet::from([1, 2, 3]);
        assert_eq!(next(&sight), None, "no node has caught up");
    }

    #[test]
    fn caught_up_learners_are_promoted_keeping_voters_odd() {
        let mut sight = sight(&THREE, 1);
        sight.ready = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), None, "two voters tolerate no more failures than one");
        sight.ready.insert(3);
        assert_eq!(next(&sight), vote(&[1, 2, 3]));
        sight.is_calm = false;
        assert_eq!(next(&sight), None, "no membership change while a site is suspect");
    }

    #[test]
    fn address_changes_are_tried_round_robin() {
        let mut wishes = sight(&THREE, 3).wishes;
        let members: BTreeMap<_, _> =
            (1..).zip(THREE).map(|(node, site)| (node, member(node, site))).collect();
        assert_eq!(next_address_change(&wishes, &members, None), None);
        for node in [1, 3] {
            wishes.get_mut(&node).unwrap().moved_to = Some("there:1".to_owned());
        }
        let moved = |last| match next_address_change(&wishes, &members, last) {
            Some(Step::Move(node, Member { address, incarnation, .. })) => {
                assert_eq!((&*address, incarnation), ("there:1", node.into()));
                Some(node)
            }
            other => panic!("{other:?}"),
        };
        assert_eq!([None, Some(1), Some(3)].map(moved), [1, 3, 1].map(Some));
        wishes.get_mut(&1).unwrap().leaving = true;
        wishes.get_mut(&3).unwrap().moved_to = Some(members[&3].address.clone());
        assert_eq!(next_address_change(&wishes, &members, None), None, "the entry exists");
    }

    #[test]
    fn interrupted_change_is_finished_first() {
        let mut sight = sight(&THREE, 1);
        let to = BTreeSet::from([1, 2, 3]);
        sight.changing_to = Some(to.clone());
        sight.is_calm = false;
        assert_eq!(next(&sight), Some(Step::Finish(to)));
    }

    #[test]
    fn desired_membership_needs_no_step() {
        assert_eq!(next(&sight(&THREE, 3)), None);
        assert_eq!(next(&sight(&["kyiv"], 1)), None);
        let five = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
        assert_eq!(next(&sight(&five, 5)), None);
    }

    #[test]
    fn third_site_removes_single_site_quorum() {
        let mut sight = sight(&["kyiv", "kyiv", "lviv", "dnipro"], 3);
        assert_eq!(next(&sight), vote(&[1, 3, 4]));
        sight.own = 2;
        assert_eq!(next(&sight), hand_over(&[1, 3]), "the leader is to be demoted");
    }

    #[test]
    fn gone_voter_is_replaced_but_never_just_dropped() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "dnipro"], 3);
        sight.ready.remove(&3);
        assert_eq!(next(&sight), None, "the node may come back");
        sight.gone.insert(3);
        assert_eq!(next(&sight), vote(&[1, 2, 4]));
        sight.ready.remove(&4);
        assert_eq!(next(&sight), None, "no replacement node is available");
    }

    #[test]
    fn site_outage_gives_no_other_site_a_quorum() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv"], 3);
        (sight.gone, sight.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4]));
        assert_eq!(next(&sight), None, "Kyiv would have two of three voters");
        sight.wishes.get_mut(&3).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 2, 4]), "Dnipro was declared lost");
    }

    #[test]
    fn node_replacement_gives_no_site_a_quorum() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv", "lviv"], 3);
        (sight.gone, sight.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4, 5]));
        sight.own = 2;
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        // The desired voters span three sites. Dnipro is down, but no operator has given it up.
        assert_eq!(next(&sight), vote(&[2, 3, 4]));
    }

    #[test]
    fn retired_node_is_demoted_dropped_then_removed() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&2).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 3, 4]));
        sight.voters = BTreeSet::from([1, 3, 4]);
        (sight.with_island, sight.gone) = (BTreeSet::from([2]), BTreeSet::from([2]));
        assert_eq!(next(&sight), None, "the node's site is partitioned and in island mode");
        sight.with_island.clear();
        assert_eq!(next(&sight), Some(Step::Drop(2)));
        sight.members.remove(&2);
        assert_eq!(next(&sight), Some(Step::Remove(2)));
        sight.wishes.remove(&2);
        assert_eq!(next(&sight), None);
    }

    const WITH_SPARE: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "dnipro"];

    #[test]
    fn vacated_vote_stays_at_its_site() {
        for voting in [3, 5] {
            let mut sight = sight(&WITH_SPARE, voting);
            sight.ready.remove(&3);
            sight.wishes.get_mut(&3).unwrap().leaving = true;
            assert_eq!(next(&sight), vote(&[1, 2, 5]));
        }
    }

    #[test]
    fn spare_is_promoted_only_if_successor_never_starts() {
        let mut sight = sight(&WITH_SPARE, 3);
        let old = sight.wishes.get_mut(&3).unwrap();
        (old.leaving, old.successor) = (true, Some(5));
        sight.ready = BTreeSet::from([1, 2, 4]);
        assert_eq!(next(&sight), None);
        sight.gone = BTreeSet::from([5]);
        assert_eq!(next(&sight), vote(&[1, 2, 4]));
        (sight.gone, sight.ready) = (BTreeSet::new(), BTreeSet::from([1, 2, 4, 5]));
        assert_eq!(next(&sight), vote(&[1, 2, 5]));
    }

    #[test]
    fn node_is_replaced_by_token_or_by_address() {
        let mut wish = sight(&THREE, 3).wishes.remove(&3).unwrap();
        let mut members = BTreeMap::from([3, 4].map(|node| (node, member(node, "dnipro"))));
        assert!(!is_replaced(3, &wish, &members));
        wish.successor = Some(4);
        assert!(is_replaced(3, &wish, &members));
        wish.successor = None;
        members.insert(4, member(3, "dnipro"));
        assert!(is_replaced(3, &wish, &members));
        assert!(!is_replaced(4, &wish, &members));
    }

    #[test]
    fn last_ca_key_holder_stays_until_voter_has_key() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&4).unwrap().leaving = true;
        sight.with_key = BTreeSet::from([4]);
        assert_eq!(next(&sight), None);
        sight.gone = BTreeSet::from([4]);
        assert_eq!(next(&sight), Some(Step::Drop(4)), "the data cannot be fetched from that node");
        sight.gone = BTreeSet::new();
        sight.with_key.insert(2);
        sight.ready.remove(&2);
        assert_eq!(next(&sight), None, "that voter no longer confirms it");
        sight.ready.insert(2);
        assert_eq!(next(&sight), Some(Step::Drop(4)));
        sight.with_key = BTreeSet::new();
        assert_eq!(next(&sight), Some(Step::Drop(4)), "the data is stored elsewhere");
    }

    #[test]
    fn sole_holder_of_records_stays_until_replicated() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&4).unwrap().leaving = true;
        // The others have just joined, and node 4 has years of records with a gap.
        sight.lacking = (1..=3).map(|node| (node, vec![1..=900])).collect();
        sight.lacking.insert(4, vec![500..=510]);
        assert_eq!(next(&sight), None);
        sight.gone = BTreeSet::from([4]);
        assert_eq!(
            next(&sight),
            Some(Step::Drop(4)),
            "the records cannot be fetched from that node"
        );
        sight.gone = BTreeSet::new();
        sight.lacking.insert(1, vec![1..=510]);
        sight.lacking.insert(2, vec![400..=900]);
        assert_eq!(next(&sight), None, "no other node has 400 to 499");
        sight.lacking.insert(2, vec![500..=900]);
        assert_eq!(
            next(&sight),
            Some(Step::Drop(4)),
            "two other nodes have all of the node's records"
        );
        sight.ready.remove(&2);
        assert_eq!(next(&sight), None, "one of the nodes is unreachable");
    }

    #[test]
    fn retired_leader_transfers_leadership_first() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        assert_eq!(next(&sight), hand_over(&[2, 3]));
    }

    #[test]
    fn leadership_is_not_transferred_to_outgoing_voter() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv", "lviv", "dnipro"], 3);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        sight.wishes.get_mut(&2).unwrap().leaving = true;
        sight.wishes.get_mut(&3).unwrap().votes = false;
        assert_eq!(next(&sight), vote(&[1, 4, 5, 6]), "the successors are promoted first");
        sight.voters = BTreeSet::from([1, 4, 5, 6]);
        assert_eq!(next(&sight), hand_over(&[4, 5, 6]));
        sight.own = 5;
        assert_eq!(next(&sight), vote(&[4, 5, 6]));
    }

    #[test]
    fn manual_demotion_can_shrink_voters() {
        let mut sight = sight(&THREE, 3);
        sight.wishes.get_mut(&3).unwrap().votes = false;
        assert_eq!(
            next(&sight),
            vote(&[1]),
            "with only two sites, the quorum stays at one of them"
        );
    }

    #[test]
    fn sole_voter_promotes_successor_before_transfer() {
        let mut sight = sight(&["kyiv", "lviv"], 1);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 2]));
        sight.voters = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), hand_over(&[2]));
        sight.own = 2;
        assert_eq!(next(&sight), vote(&[2]));
    }

    #[test]
    fn demotion_waits_while_remaining_voters_are_down() {
        let mut sight = sight(&["a", "a", "b", "b", "c"], 5);
        sight.wishes.get_mut(&3).unwrap().votes = false;
        sight.gone = BTreeSet::from([4, 5]);
        sight.ready = BTreeSet::from([1, 2, 3]);
        assert_eq!(next(&sight), None, "two of the planned voters are unreachable");
        (sight.gone, sight.ready) = (BTreeSet::new(), BTreeSet::from([1, 2, 3, 4, 5]));
        assert_eq!(next(&sight), vote(&[1, 4, 5]));
    }

    #[test]
    fn voters_do_not_shrink_automatically() {
        assert_eq!(next(&sight(&["kyiv", "lviv"], 2)), None);
        assert_eq!(next(&sight(&["kyiv", "lviv", "dnipro", "odesa"], 4)), None);
    }

    #[test]
    fn voters_shrink_to_gain_site_fault_tolerance() {
        let sight = sight(&["kyiv", "kyiv", "kyiv", "kyiv", "kyiv", "lviv", "dnipro"], 5);
        assert_eq!(next(&sight), vote(&[1, 6, 7]));
    }

    #[test]
    fn initial_members_missing_from_state_are_kept() {
        let mut sight = sight(&THREE, 3);
        sight.wishes.remove(&3);
        sight.last_node = 2;
        assert_eq!(next(&sight), None);
    }

    #[test]
    fn member_removed_from_state_is_dropped() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.remove(&4);
        assert_eq!(next(&sight), Some(Step::Drop(4)));
    }
}
