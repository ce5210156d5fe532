//! Plans the next step of the membership's reconciliation.
//!
//! The state has the wanted role of each node, and Raft's membership the actual one. The leader
//! takes one step at a time, so a new leader continues the old one's work:
//!
//! ```text
//! a change that was interrupted is finished
//! a node that joined is added as a learner
//! who should vote does: spread over the cities, caught up, not gone for good
//! a node that moves is dialled at its new address, once it answers there
//! who should not be a member any more is dropped, and then removed from the state; not before a voter has
//! the authority's key, if it has that, and not before others have all of its records, and the cluster its islands
//! ```
//!
//! The set of voters never shrinks automatically. There are fewer voters only if an operator
//! demoted or retired some, or if the cluster then survives the loss of any one city and could not
//! before. No city gets a majority of the voters automatically.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use acd::Centre;
use acd::ids::SiteId;
use acd::members::{Seat, spread_replacing, survival};
use acd::text::Address;

use crate::raft::{Member, NodeId};

/// The wanted role of a node.
#[derive(Clone, Debug)]
pub struct Wish {
    pub site: SiteId,
    /// Whether it is meant to vote.
    pub votes: bool,
    /// Whether it is being retired.
    pub leaving: bool,
    /// The node's entry for Raft. None: it is a founder, which Raft knows.
    pub home: Option<Member>,
    /// The address that an operator has given it.
    pub moved_to: Option<String>,
    /// The member that joined with a replacement token for this node.
    pub successor: Option<NodeId>,
}

/// The nodes that the state wants.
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
    /// The last assigned node number.
    pub last_node: u64,
    /// The voters, by Raft's membership.
    pub voters: BTreeSet<NodeId>,
    /// The voters after a change in progress.
    pub changing_to: Option<BTreeSet<NodeId>>,
    /// Members of Raft, voters and learners.
    pub members: BTreeSet<NodeId>,
    /// Members that answer and have caught up.
    pub ready: BTreeSet<NodeId>,
    /// Members that are gone for good.
    pub gone: BTreeSet<NodeId>,
    /// No city with a voter is suspect, and this leader has led for a moment.
    pub is_calm: bool,
    /// Members that keep the authority's key, by their last answer.
    pub with_key: BTreeSet<NodeId>,
    /// The log ranges whose records cannot be had from each member, by its last answer: in their
    /// order, and with others between them.
    pub lacking: BTreeMap<NodeId, Vec<RangeInclusive<u64>>>,
    /// Members that are to leave, and may have an [island](crate::island) that is not handed back.
    pub with_island: BTreeSet<NodeId>,
    /// A bug put in on purpose: lost nodes lose their vote, whatever remains.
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
    /// Give the leadership to one of these nodes, as this leader is to lose its vote.
    HandOver(BTreeSet<NodeId>),
    /// Make these nodes the voters.
    Vote(BTreeSet<NodeId>),
    /// Dial a member at another address.
    Move(NodeId, Member),
    /// Remove a learner from Raft's membership.
    Drop(NodeId),
    /// Remove a node from the state that is no longer a member.
    Remove(NodeId),
}

/// The next step. None: the membership is as wanted, or the plan must wait.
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
        // Founders are members of Raft before they are in the state.
        *node > sight.last_node || sight.wishes.get(node).is_some_and(|wish| !wish.leaving)
    };
    // The last copy of the authority's key must not leave: first a voter must have it, and confirm
    // it.
    let is_there = |node: &NodeId| *node == sight.own || sight.ready.contains(node);
    let is_kept = sight.with_key.intersection(&sight.voters).any(is_there);
    let has_last_key =
        |node: &NodeId| sight.with_key.contains(node) && !is_kept && !sight.gone.contains(node);
    // Likewise the records of closed contacts, which others fetch for hours after they joined.
    let lacking = |node: &NodeId| sight.lacking.get(node).map(Vec::as_slice).unwrap_or_default();
    let keepers = sight.members.iter().filter(|node| stays(node) && is_there(node));
    let not_kept = keepers.fold(vec![0..=u64::MAX], |rest, node| common(&rest, lacking(node)));
    let has_last_records = |node: &NodeId| {
        let lacks = |range: &RangeInclusive<u64>| {
            lacking(node).iter().any(|gap| gap.start() <= range.start() && range.end() <= gap.end())
        };
        !not_kept.iter().all(lacks) && !sight.gone.contains(node)
    };
    // Nobody else has what its city did alone. Only members may hand that back.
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

/// The step of a node that others are to dial at another address. None: all members are where they are meant to be. Of
/// several, it is one after the other: `last` is the one whose step failed last.
pub fn next_move(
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

/// Whether a retired node's machine has been replaced: an operator named it in a replacement token, or a newer member has
/// its address. If such a node is unreachable, its disk is gone and it has no island to merge.
pub fn is_replaced(node: NodeId, wish: &Wish, members: &BTreeMap<NodeId, Member>) -> bool {
    let address = members.get(&node).map(|member| &member.address);
    let mut newer = members.range(node + 1..).map(|(_, member)| &member.address);
    wish.successor.is_some() || newer.any(|other| Some(other) == address)
}

/// The intersection of two lists of ranges.
fn common(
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

/// The step towards the wanted voters.
fn voters(sight: &PlanInput) -> Option<Step> {
    // The voters do not change during the founding.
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
    // The result that the operator accepted with a demotion: all wanted voters vote.
    let meant = choose(&|_| true);
    let gives_up_a_city = may_shrink && !bears_any_loss(&meant);
    let allowed = |to: &BTreeSet<NodeId>| {
        let (bore, bears) = (bears_any_loss(&sight.voters), bears_any_loss(to));
        // A long outage of one city must not give another one the majority. Only operators give a
        // city up.
        let is_worse = bore && !bears && !gives_up_a_city;
        let live = to.iter().filter(|node| **node == sight.own || sight.ready.contains(node));
        // Without a majority that answers, nothing could be committed, including this change.
        let can_decide = 2 * live.count() > to.len();
        let is_enough = to.len() >= sight.voters.len() || (may_shrink && to.len() >= meant.len());
        can_decide && ((is_enough && !is_worse) || (bears && !bore) || shrinks)
    };
    let to = Some(with_those_that_live).filter(allowed);
    // Without a replacement, lost voters keep their vote.
    let to =
        to.or_else(|| Some(choose(&|node| may_stay(node) || is_ready(node))).filter(allowed))?;
    if to == sight.voters {
        return None;
    }
    if to.contains(&sight.own) {
        return Some(Step::Vote(to));
    }
    // The new leader must not have to leave, too: two such nodes would pass the leadership back and
    // forth for ever.
    let heirs = to.intersection(&sight.voters).filter(|node| sight.ready.contains(node));
    let heirs: BTreeSet<NodeId> = heirs.copied().collect();
    Some(match heirs.is_empty() {
        false => Step::HandOver(heirs),
        // The next leader must get its vote first.
        true => Step::Vote(to.into_iter().chain([sight.own]).collect()),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(node: NodeId, site: &str) -> Member {
        Member { address: format!("n{node}:1"), site: site.into(), incarnation: node.into() }
    }

    /// Nodes at their sites, all members and ready, and all wanted as voters. The first `voting`
    /// ones vote.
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
        Some(Step::HandOver(heirs.iter().copied().collect()))
    }

    const THREE: [&str; 3] = ["kyiv", "lviv", "dnipro"];

    #[test]
    fn a_node_that_joined_becomes_a_learner_first() {
        let mut sight = sight(&THREE, 1);
        sight.members = BTreeSet::from([1]);
        sight.ready = BTreeSet::from([1]);
        assert_eq!(next(&sight), Some(Step::Add(2, member(2, "lviv"))));
        sight.members = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), Some(Step::Add(3, member(3, "dnipro"))));
        sight.members = BTreeSet::from([1, 2, 3]);
        assert_eq!(next(&sight), None, "nobody has caught up");
    }

    #[test]
    fn learners_get_their_vote_when_they_have_caught_up_and_make_the_voters_odd() {
        let mut sight = sight(&THREE, 1);
        sight.ready = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), None, "two voters survive no more than one");
        sight.ready.insert(3);
        assert_eq!(next(&sight), vote(&[1, 2, 3]));
        sight.is_calm = false;
        assert_eq!(next(&sight), None, "nothing moves while a city is suspect");
    }

    #[test]
    fn nodes_that_move_are_dialled_anew_one_after_the_other() {
        let mut wishes = sight(&THREE, 3).wishes;
        let members: BTreeMap<_, _> =
            (1..).zip(THREE).map(|(node, site)| (node, member(node, site))).collect();
        assert_eq!(next_move(&wishes, &members, None), None);
        for node in [1, 3] {
            wishes.get_mut(&node).unwrap().moved_to = Some("there:1".to_owned());
        }
        let moved = |last| match next_move(&wishes, &members, last) {
            Some(Step::Move(node, Member { address, incarnation, .. })) => {
                assert_eq!((&*address, incarnation), ("there:1", node.into()));
                Some(node)
            }
            other => panic!("{other:?}"),
        };
        assert_eq!([None, Some(1), Some(3)].map(moved), [1, 3, 1].map(Some));
        wishes.get_mut(&1).unwrap().leaving = true;
        wishes.get_mut(&3).unwrap().moved_to = Some(members[&3].address.clone());
        assert_eq!(next_move(&wishes, &members, None), None, "it is there");
    }

    #[test]
    fn a_change_that_was_interrupted_is_finished_first() {
        let mut sight = sight(&THREE, 1);
        let to = BTreeSet::from([1, 2, 3]);
        sight.changing_to = Some(to.clone());
        sight.is_calm = false;
        assert_eq!(next(&sight), Some(Step::Finish(to)));
    }

    #[test]
    fn all_is_well_when_all_is_as_it_is_meant_to_be() {
        assert_eq!(next(&sight(&THREE, 3)), None);
        assert_eq!(next(&sight(&["kyiv"], 1)), None);
        let five = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
        assert_eq!(next(&sight(&five, 5)), None);
    }

    #[test]
    fn no_city_keeps_a_majority_when_a_third_one_comes() {
        let mut sight = sight(&["kyiv", "kyiv", "lviv", "dnipro"], 3);
        assert_eq!(next(&sight), vote(&[1, 3, 4]));
        sight.own = 2;
        assert_eq!(next(&sight), hand_over(&[1, 3]), "the leader is not to vote any more");
    }

    #[test]
    fn a_voter_that_is_gone_for_good_is_replaced_and_never_just_dropped() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "dnipro"], 3);
        sight.ready.remove(&3);
        assert_eq!(next(&sight), None, "it may come back");
        sight.gone.insert(3);
        assert_eq!(next(&sight), vote(&[1, 2, 4]));
        sight.ready.remove(&4);
        assert_eq!(next(&sight), None, "there is nobody to replace it");
    }

    #[test]
    fn no_city_gets_a_majority_because_another_one_is_gone() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv"], 3);
        (sight.gone, sight.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4]));
        assert_eq!(next(&sight), None, "kyiv would have two of three");
        sight.wishes.get_mut(&3).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 2, 4]), "somebody gave dnipro up");
    }

    #[test]
    fn no_city_gets_a_majority_because_a_node_of_another_one_is_replaced() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv", "lviv"], 3);
        (sight.gone, sight.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4, 5]));
        sight.own = 2;
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        // The wanted voters are in three cities. Dnipro is off, and no operator has given it up.
        assert_eq!(next(&sight), vote(&[2, 3, 4]));
    }

    #[test]
    fn who_is_retired_loses_the_vote_then_the_membership_then_the_number() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&2).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 3, 4]));
        sight.voters = BTreeSet::from([1, 3, 4]);
        (sight.with_island, sight.gone) = (BTreeSet::from([2]), BTreeSet::from([2]));
        assert_eq!(next(&sight), None, "its city is cut off, and serves its own callers there");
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
    fn spare_takes_a_replaced_vote_only_if_the_successor_never_starts() {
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
    fn node_is_replaced_by_a_token_or_at_its_address() {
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
    fn who_has_the_last_copy_of_the_key_stays_until_a_voter_has_it() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&4).unwrap().leaving = true;
        sight.with_key = BTreeSet::from([4]);
        assert_eq!(next(&sight), None);
        sight.gone = BTreeSet::from([4]);
        assert_eq!(next(&sight), Some(Step::Drop(4)), "nobody gets it from there");
        sight.gone = BTreeSet::new();
        sight.with_key.insert(2);
        sight.ready.remove(&2);
        assert_eq!(next(&sight), None, "that voter does not say so now");
        sight.ready.insert(2);
        assert_eq!(next(&sight), Some(Step::Drop(4)));
        sight.with_key = BTreeSet::new();
        assert_eq!(next(&sight), Some(Step::Drop(4)), "it is kept elsewhere");
    }

    #[test]
    fn who_alone_has_some_records_stays_until_others_have_them() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&4).unwrap().leaving = true;
        // The others have just joined, and node 4 has years of records with a gap.
        sight.lacking = (1..=3).map(|node| (node, vec![1..=900])).collect();
        sight.lacking.insert(4, vec![500..=510]);
        assert_eq!(next(&sight), None);
        sight.gone = BTreeSet::from([4]);
        assert_eq!(next(&sight), Some(Step::Drop(4)), "nobody gets them from there");
        sight.gone = BTreeSet::new();
        sight.lacking.insert(1, vec![1..=510]);
        sight.lacking.insert(2, vec![400..=900]);
        assert_eq!(next(&sight), None, "nobody else has 400 to 499");
        sight.lacking.insert(2, vec![500..=900]);
        assert_eq!(next(&sight), Some(Step::Drop(4)), "two of them have all that it has");
        sight.ready.remove(&2);
        assert_eq!(next(&sight), None, "one of them is not there now");
    }

    #[test]
    fn a_leader_that_is_retired_hands_over_first() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        assert_eq!(next(&sight), hand_over(&[2, 3]));
    }

    #[test]
    fn the_lead_goes_to_nobody_who_has_to_go_too() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "kyiv", "lviv", "dnipro"], 3);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        sight.wishes.get_mut(&2).unwrap().leaving = true;
        sight.wishes.get_mut(&3).unwrap().votes = false;
        assert_eq!(next(&sight), vote(&[1, 4, 5, 6]), "its heirs vote first");
        sight.voters = BTreeSet::from([1, 4, 5, 6]);
        assert_eq!(next(&sight), hand_over(&[4, 5, 6]));
        sight.own = 5;
        assert_eq!(next(&sight), vote(&[4, 5, 6]));
    }

    #[test]
    fn who_is_demoted_by_hand_may_leave_fewer_voters() {
        let mut sight = sight(&THREE, 3);
        sight.wishes.get_mut(&3).unwrap().votes = false;
        assert_eq!(next(&sight), vote(&[1]), "two cities alone: the majority stays at one of them");
    }

    #[test]
    fn a_leader_that_votes_alone_lets_its_heir_vote_first() {
        let mut sight = sight(&["kyiv", "lviv"], 1);
        sight.wishes.get_mut(&1).unwrap().leaving = true;
        assert_eq!(next(&sight), vote(&[1, 2]));
        sight.voters = BTreeSet::from([1, 2]);
        assert_eq!(next(&sight), hand_over(&[2]));
        sight.own = 2;
        assert_eq!(next(&sight), vote(&[2]));
    }

    #[test]
    fn a_vote_that_is_taken_away_takes_no_others_along() {
        let mut sight = sight(&["a", "a", "b", "b", "c"], 5);
        sight.wishes.get_mut(&3).unwrap().votes = false;
        sight.gone = BTreeSet::from([4, 5]);
        sight.ready = BTreeSet::from([1, 2, 3]);
        assert_eq!(next(&sight), None, "two of those that are to vote are not there");
        (sight.gone, sight.ready) = (BTreeSet::new(), BTreeSet::from([1, 2, 3, 4, 5]));
        assert_eq!(next(&sight), vote(&[1, 4, 5]));
    }

    #[test]
    fn nothing_shrinks_by_itself() {
        assert_eq!(next(&sight(&["kyiv", "lviv"], 2)), None);
        assert_eq!(next(&sight(&["kyiv", "lviv", "dnipro", "odesa"], 4)), None);
    }

    #[test]
    fn fewer_voters_that_bear_the_loss_of_any_city_are_better() {
        let sight = sight(&["kyiv", "kyiv", "kyiv", "kyiv", "kyiv", "lviv", "dnipro"], 5);
        assert_eq!(next(&sight), vote(&[1, 6, 7]));
    }

    #[test]
    fn founders_that_are_not_in_the_state_yet_are_left_alone() {
        let mut sight = sight(&THREE, 3);
        sight.wishes.remove(&3);
        sight.last_node = 2;
        assert_eq!(next(&sight), None);
    }

    #[test]
    fn a_stranger_whose_number_was_given_is_dropped() {
        let mut sight = sight(&["kyiv", "lviv", "dnipro", "odesa"], 3);
        sight.wishes.remove(&4);
        assert_eq!(next(&sight), Some(Step::Drop(4)));
    }
}
