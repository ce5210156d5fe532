//! Tests of the membership planner.

use super::*;

fn member(node: NodeId, site: &str) -> Member {
    Member { address: format!("n{node}:1"), site: site.into(), incarnation: node.into() }
}

/// Returns a planner input in which all nodes are ready members meant to vote, and the first
/// `voter_count` are voters.
fn plan_input(sites: &[&str], voter_count: usize) -> PlanInput {
    let all: BTreeSet<_> = (1..=sites.len() as u64).collect();
    let desired = |(node, site): (u64, &&str)| {
        let desired = DesiredMember {
            site: SiteId::new(site).unwrap(),
            is_voter: true,
            is_retiring: false,
            raft_member: (node > 1).then(|| member(node, site)),
            moved_to: None,
            successor: None,
        };
        (node, desired)
    };
    PlanInput {
        own_id: 1,
        desired: (1..).zip(sites).map(desired).collect(),
        last_node: sites.len() as u64,
        voters: all.iter().copied().take(voter_count).collect(),
        changing_to: None,
        members: all.clone(),
        ready: all,
        gone: BTreeSet::new(),
        skewed: BTreeSet::new(),
        is_stable: true,
        ca_key_holders: BTreeSet::new(),
        with_recordings: BTreeSet::new(),
        missing_ranges: BTreeMap::new(),
        lacking_assets: BTreeSet::new(),
        with_island: BTreeSet::new(),
        #[cfg(any(debug_assertions, feature = "mutations"))]
        demotes_lost_voters: false,
    }
}

fn vote(nodes: &[NodeId]) -> Option<MembershipStep> {
    Some(MembershipStep::SetVoters(nodes.iter().copied().collect()))
}

fn transfer_step(heirs: &[NodeId]) -> Option<MembershipStep> {
    Some(MembershipStep::TransferLeadership(heirs.iter().copied().collect()))
}

const THREE_SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

#[test]
fn joined_node_is_added_as_learner() {
    let mut input = plan_input(&THREE_SITES, 1);
    input.members = BTreeSet::from([1]);
    input.ready = BTreeSet::from([1]);
    assert_eq!(next_step(&input), Some(MembershipStep::AddLearner(2, member(2, "lviv"))));
    input.members = BTreeSet::from([1, 2]);
    assert_eq!(next_step(&input), Some(MembershipStep::AddLearner(3, member(3, "dnipro"))));
    input.members = BTreeSet::from([1, 2, 3]);
    assert_eq!(next_step(&input), None, "no node has caught up");
}

#[test]
fn caught_up_learners_are_promoted_keeping_voters_odd() {
    let mut input = plan_input(&THREE_SITES, 1);
    input.ready = BTreeSet::from([1, 2]);
    assert_eq!(next_step(&input), None, "two voters tolerate no more failures than one");
    input.ready.insert(3);
    assert_eq!(next_step(&input), vote(&[1, 2, 3]));
    input.is_stable = false;
    assert_eq!(next_step(&input), None, "no membership change while a site is suspect");
}

#[test]
fn address_changes_are_tried_round_robin() {
    let mut desired_members = plan_input(&THREE_SITES, 3).desired;
    let members: BTreeMap<_, _> =
        (1..).zip(THREE_SITES).map(|(node, site)| (node, member(node, site))).collect();
    assert_eq!(next_address_change(&desired_members, &members, None), None);
    for node in [1, 3] {
        desired_members.get_mut(&node).unwrap().moved_to = Some("there:1".to_owned());
    }
    let moved = |last| match next_address_change(&desired_members, &members, last) {
        Some(MembershipStep::ChangeAddress(node, Member { address, incarnation, .. })) => {
            assert_eq!((&*address, incarnation), ("there:1", node.into()));
            Some(node)
        }
        other => panic!("{other:?}"),
    };
    assert_eq!([None, Some(1), Some(3)].map(moved), [1, 3, 1].map(Some));
    desired_members.get_mut(&1).unwrap().is_retiring = true;
    desired_members.get_mut(&3).unwrap().moved_to = Some(members[&3].address.clone());
    assert_eq!(next_address_change(&desired_members, &members, None), None, "the entry exists");
}

#[test]
fn interrupted_change_is_finished_first() {
    let mut input = plan_input(&THREE_SITES, 1);
    let to = BTreeSet::from([1, 2, 3]);
    input.changing_to = Some(to.clone());
    input.is_stable = false;
    assert_eq!(next_step(&input), Some(MembershipStep::Finish(to)));
}

#[test]
fn desired_membership_needs_no_step() {
    assert_eq!(next_step(&plan_input(&THREE_SITES, 3)), None);
    assert_eq!(next_step(&plan_input(&["kyiv"], 1)), None);
    let five = ["kyiv", "kyiv", "lviv", "lviv", "dnipro"];
    assert_eq!(next_step(&plan_input(&five, 5)), None);
}

#[test]
fn third_site_removes_single_site_quorum() {
    let mut input = plan_input(&["kyiv", "kyiv", "lviv", "dnipro"], 3);
    assert_eq!(next_step(&input), vote(&[1, 3, 4]));
    input.own_id = 2;
    assert_eq!(next_step(&input), transfer_step(&[1, 3]), "the leader is to be demoted");
}

#[test]
fn gone_voter_is_replaced_but_never_just_dropped() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "dnipro"], 3);
    input.ready.remove(&3);
    assert_eq!(next_step(&input), None, "the node may come back");
    input.gone.insert(3);
    assert_eq!(next_step(&input), vote(&[1, 2, 4]));
    input.ready.remove(&4);
    assert_eq!(next_step(&input), None, "no replacement node is available");
}

#[test]
fn site_outage_gives_no_other_site_a_quorum() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "kyiv"], 3);
    (input.gone, input.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4]));
    assert_eq!(next_step(&input), None, "Kyiv would have two of three voters");
    input.desired.get_mut(&3).unwrap().is_retiring = true;
    assert_eq!(next_step(&input), vote(&[1, 2, 4]), "Dnipro was declared lost");
}

#[test]
fn node_replacement_gives_no_site_a_quorum() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "kyiv", "lviv"], 3);
    (input.gone, input.ready) = (BTreeSet::from([3]), BTreeSet::from([1, 2, 4, 5]));
    input.own_id = 2;
    input.desired.get_mut(&1).unwrap().is_retiring = true;
    // The desired voters span three sites. Dnipro is down, but no operator has given it up.
    assert_eq!(next_step(&input), vote(&[2, 3, 4]));
}

#[test]
fn retired_node_stays_until_another_has_the_assets() {
    let mut input = plan_input(&["kyiv", "kyiv"], 1);
    input.desired.get_mut(&2).unwrap().is_retiring = true;
    input.lacking_assets = BTreeSet::from([1]);
    assert_eq!(next_step(&input), None);
    input.lacking_assets.clear();
    assert_eq!(next_step(&input), Some(MembershipStep::DropLearner(2)));
}

#[test]
fn retired_node_is_demoted_dropped_then_removed() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.get_mut(&2).unwrap().is_retiring = true;
    assert_eq!(next_step(&input), vote(&[1, 3, 4]));
    input.voters = BTreeSet::from([1, 3, 4]);
    (input.with_island, input.gone) = (BTreeSet::from([2]), BTreeSet::from([2]));
    assert_eq!(next_step(&input), None, "the node's site is partitioned and in island mode");
    input.with_island.clear();
    assert_eq!(next_step(&input), Some(MembershipStep::DropLearner(2)));
    input.members.remove(&2);
    assert_eq!(next_step(&input), Some(MembershipStep::RemoveFromState(2)));
    input.desired.remove(&2);
    assert_eq!(next_step(&input), None);
}

const WITH_SPARE: [&str; 5] = ["kyiv", "lviv", "dnipro", "odesa", "dnipro"];

#[test]
fn vacated_vote_stays_at_its_site() {
    for voting in [3, 5] {
        let mut input = plan_input(&WITH_SPARE, voting);
        input.ready.remove(&3);
        input.desired.get_mut(&3).unwrap().is_retiring = true;
        assert_eq!(next_step(&input), vote(&[1, 2, 5]));
    }
}

#[test]
fn spare_is_promoted_only_if_successor_never_starts() {
    let mut input = plan_input(&WITH_SPARE, 3);
    let old = input.desired.get_mut(&3).unwrap();
    (old.is_retiring, old.successor) = (true, Some(5));
    input.ready = BTreeSet::from([1, 2, 4]);
    assert_eq!(next_step(&input), None);
    input.gone = BTreeSet::from([5]);
    assert_eq!(next_step(&input), vote(&[1, 2, 4]));
    (input.gone, input.ready) = (BTreeSet::new(), BTreeSet::from([1, 2, 4, 5]));
    assert_eq!(next_step(&input), vote(&[1, 2, 5]));
}

#[test]
fn node_is_replaced_by_token_or_by_address() {
    let mut desired = plan_input(&THREE_SITES, 3).desired.remove(&3).unwrap();
    let mut members = BTreeMap::from([3, 4].map(|node| (node, member(node, "dnipro"))));
    assert!(!is_replaced(3, &desired, &members));
    desired.successor = Some(4);
    assert!(is_replaced(3, &desired, &members));
    desired.successor = None;
    members.insert(4, member(3, "dnipro"));
    assert!(is_replaced(3, &desired, &members));
    assert!(!is_replaced(4, &desired, &members));
}

#[test]
fn last_ca_key_holder_stays_until_voter_has_key() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.get_mut(&4).unwrap().is_retiring = true;
    input.ca_key_holders = BTreeSet::from([4]);
    assert_eq!(next_step(&input), None);
    input.gone = BTreeSet::from([4]);
    assert_eq!(
        next_step(&input),
        Some(MembershipStep::DropLearner(4)),
        "the data cannot be fetched from that node"
    );
    input.gone = BTreeSet::new();
    input.ca_key_holders.insert(2);
    input.ready.remove(&2);
    assert_eq!(next_step(&input), None, "that voter no longer confirms it");
    input.ready.insert(2);
    assert_eq!(next_step(&input), Some(MembershipStep::DropLearner(4)));
    input.ca_key_holders = BTreeSet::new();
    assert_eq!(
        next_step(&input),
        Some(MembershipStep::DropLearner(4)),
        "the data is stored elsewhere"
    );
}

#[test]
fn sole_holder_of_records_stays_until_replicated() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.get_mut(&4).unwrap().is_retiring = true;
    // The others have just joined, and node 4 has years of records with a gap.
    input.missing_ranges = (1..=3).map(|node| (node, vec![1..=900])).collect();
    input.missing_ranges.insert(4, vec![500..=510]);
    assert_eq!(next_step(&input), None);
    input.gone = BTreeSet::from([4]);
    assert_eq!(
        next_step(&input),
        Some(MembershipStep::DropLearner(4)),
        "the records cannot be fetched from that node"
    );
    input.gone = BTreeSet::new();
    input.missing_ranges.insert(1, vec![1..=510]);
    input.missing_ranges.insert(2, vec![400..=900]);
    assert_eq!(next_step(&input), None, "no other node has 400 to 499");
    input.missing_ranges.insert(2, vec![500..=900]);
    assert_eq!(
        next_step(&input),
        Some(MembershipStep::DropLearner(4)),
        "two other nodes have all of the node's records"
    );
    input.ready.remove(&2);
    assert_eq!(next_step(&input), None, "one of the nodes is unreachable");
}

#[test]
fn last_holder_of_recordings_stays_even_if_it_is_gone() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.get_mut(&4).unwrap().is_retiring = true;
    (input.with_recordings, input.gone) = (BTreeSet::from([4]), BTreeSet::from([4]));
    assert_eq!(next_step(&input), None);
    input.with_recordings.clear();
    assert_eq!(next_step(&input), Some(MembershipStep::DropLearner(4)));
}

#[test]
fn retired_leader_transfers_leadership_first() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.get_mut(&1).unwrap().is_retiring = true;
    assert_eq!(next_step(&input), transfer_step(&[2, 3]));
}

#[test]
fn leadership_is_not_transferred_to_outgoing_voter() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "kyiv", "lviv", "dnipro"], 3);
    input.desired.get_mut(&1).unwrap().is_retiring = true;
    input.desired.get_mut(&2).unwrap().is_retiring = true;
    input.desired.get_mut(&3).unwrap().is_voter = false;
    assert_eq!(next_step(&input), vote(&[1, 4, 5, 6]), "the successors are promoted first");
    input.voters = BTreeSet::from([1, 4, 5, 6]);
    assert_eq!(next_step(&input), transfer_step(&[4, 5, 6]));
    input.own_id = 5;
    assert_eq!(next_step(&input), vote(&[4, 5, 6]));
}

#[test]
fn leadership_is_not_transferred_to_node_with_skewed_clock() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "kyiv", "lviv"], 3);
    input.desired.get_mut(&1).unwrap().is_voter = false;
    input.desired.get_mut(&2).unwrap().is_retiring = true;
    input.skewed = BTreeSet::from([3]);
    assert_eq!(next_step(&input), vote(&[1, 3, 4, 5]), "other successors are promoted first");
    input.voters = BTreeSet::from([1, 3, 4, 5]);
    assert_eq!(next_step(&input), transfer_step(&[4, 5]));
    input.skewed = BTreeSet::from([3, 4, 5]);
    assert_eq!(next_voter_step(&input), None);
}

#[test]
fn manual_demotion_can_shrink_voters() {
    let mut input = plan_input(&THREE_SITES, 3);
    input.desired.get_mut(&3).unwrap().is_voter = false;
    assert_eq!(
        next_step(&input),
        vote(&[1]),
        "with only two sites, the quorum stays at one of them"
    );
}

#[test]
fn sole_voter_promotes_successor_before_transfer() {
    let mut input = plan_input(&["kyiv", "lviv"], 1);
    input.desired.get_mut(&1).unwrap().is_retiring = true;
    assert_eq!(next_step(&input), vote(&[1, 2]));
    input.voters = BTreeSet::from([1, 2]);
    assert_eq!(next_step(&input), transfer_step(&[2]));
    input.own_id = 2;
    assert_eq!(next_step(&input), vote(&[2]));
}

#[test]
fn demotion_waits_while_remaining_voters_are_down() {
    let mut input = plan_input(&["a", "a", "b", "b", "c"], 5);
    input.desired.get_mut(&3).unwrap().is_voter = false;
    input.gone = BTreeSet::from([4, 5]);
    input.ready = BTreeSet::from([1, 2, 3]);
    assert_eq!(next_step(&input), None, "two of the planned voters are unreachable");
    (input.gone, input.ready) = (BTreeSet::new(), BTreeSet::from([1, 2, 3, 4, 5]));
    assert_eq!(next_step(&input), vote(&[1, 4, 5]));
}

#[test]
fn voters_do_not_shrink_automatically() {
    assert_eq!(next_step(&plan_input(&["kyiv", "lviv"], 2)), None);
    assert_eq!(next_step(&plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 4)), None);
}

#[test]
fn voters_shrink_to_gain_site_fault_tolerance() {
    let input = plan_input(&["kyiv", "kyiv", "kyiv", "kyiv", "kyiv", "lviv", "dnipro"], 5);
    assert_eq!(next_step(&input), vote(&[1, 6, 7]));
}

#[test]
fn initial_members_missing_from_state_are_kept() {
    let mut input = plan_input(&THREE_SITES, 3);
    input.desired.remove(&3);
    input.last_node = 2;
    assert_eq!(next_step(&input), None);
}

#[test]
fn member_removed_from_state_is_dropped() {
    let mut input = plan_input(&["kyiv", "lviv", "dnipro", "odesa"], 3);
    input.desired.remove(&4);
    assert_eq!(next_step(&input), Some(MembershipStep::DropLearner(4)));
}
