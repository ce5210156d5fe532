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
//! drop a retired node from Raft and then from the state, but only after its CA key, records, assets,
//! recordings and islands are available elsewhere
//! ```
//!
//! The voter set shrinks only if an operator demotes or retires voters, or if the smaller set
//! survives the loss of any one site and the current set does not. No site is ever given a quorum
//! of its own automatically.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;

use acd::Centre;
use acd::ids::SiteId;
use acd::members::{VoterCandidate, spread_replacing, survival};
use acd::text::Address;

use crate::raft::{Member, NodeId};

/// A node's desired membership.
#[derive(Clone, Debug)]
pub struct DesiredMember {
    pub site: SiteId,
    /// Whether the node is meant to vote.
    pub is_voter: bool,
    /// Whether the node is being retired.
    pub is_retiring: bool,
    /// The node's Raft membership entry, or `None` for an initial member, which Raft already knows.
    pub raft_member: Option<Member>,
    /// The new address set by an operator.
    pub moved_to: Option<String>,
    /// The member that joined with a replacement token for this node.
    pub successor: Option<NodeId>,
}

/// Returns the desired membership of every node in the state.
pub fn desired_members(centre: &Centre) -> BTreeMap<NodeId, DesiredMember> {
    let desired = |(node, site): (&acd::site::Node, &SiteId)| {
        let address_text = |address: &Address| address.as_str().to_owned();
        let raft_member = node.home.as_ref().map(|raft_member| Member {
            address: address_text(node.address().unwrap_or(&raft_member.address)),
            site: site.to_string(),
            incarnation: raft_member.incarnation,
        });
        let (is_voter, is_retiring) = (node.role.votes(), node.leaving);
        let moved_to = node.moved_to.as_ref().map(address_text);
        let successor = centre.successor_of(node.id).map(|successor| successor.0);
        (
            node.id.0,
            DesiredMember {
                site: site.clone(),
                is_voter,
                is_retiring,
                raft_member,
                moved_to,
                successor,
            },
        )
    };
    centre.members().map(desired).collect()
}

#[derive(Clone, Debug)]
pub struct PlanInput {
    pub own_id: NodeId,
    pub desired: BTreeMap<NodeId, DesiredMember>,
    /// The highest node id that the cluster has assigned.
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
    /// Members whose clocks are skewed, which give up leadership as soon as they get it.
    pub skewed: BTreeSet<NodeId>,
    /// Whether no site with a voter is suspect and this leader is established.
    pub is_stable: bool,
    /// Members that last reported holding the CA key.
    pub ca_key_holders: BTreeSet<NodeId>,
    /// The log ranges for which each member last reported missing records, sorted and non-adjacent.
    pub missing_ranges: BTreeMap<NodeId, Vec<RangeInclusive<u64>>>,
    /// Members that last reported missing assets.
    pub lacking_assets: BTreeSet<NodeId>,
    /// Retiring members that may have an unmerged [island](crate::island).
    pub with_island: BTreeSet<NodeId>,
    /// Retiring members that may have the last copy of recordings, however long they are gone.
    pub with_recordings: BTreeSet<NodeId>,
    /// Injected bug for mutation tests: demotes lost voters regardless of how many remain.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub demotes_lost_voters: bool,
}

impl PlanInput {
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn shrinks(&self) -> bool {
        self.demotes_lost_voters
    }

    #[cfg(not(any(debug_assertions, feature = "mutations")))]
    fn shrinks(&self) -> bool {
        false
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MembershipStep {
    /// Complete a change that this or an earlier leader did not finish.
    Finish(BTreeSet<NodeId>),
    /// Add a node as a learner.
    AddLearner(NodeId, Member),
    /// Transfer leadership to one of these nodes, because this leader is about to lose its vote.
    TransferLeadership(BTreeSet<NodeId>),
    /// Make these nodes the voters.
    SetVoters(BTreeSet<NodeId>),
    /// Change a member's address.
    ChangeAddress(NodeId, Member),
    /// Remove a learner from Raft's membership.
    DropLearner(NodeId),
    /// Remove a former Raft member from the state.
    RemoveFromState(NodeId),
}

/// Returns the next membership change, or `None` if the membership is as desired or must wait.
pub fn next_step(input: &PlanInput) -> Option<MembershipStep> {
    if let Some(to) = &input.changing_to {
        return Some(MembershipStep::Finish(to.clone()));
    }
    let missing = input.desired.iter().find_map(|(node, desired)| {
        let home = desired.raft_member.clone().filter(|_| !desired.is_retiring)?;
        (!input.members.contains(node)).then_some(MembershipStep::AddLearner(*node, home))
    });
    if missing.is_some() {
        return missing;
    }
    if let Some(step) = next_voter_step(input).filter(|_| input.is_stable || input.shrinks()) {
        return Some(step);
    }
    let remains = |node: &NodeId| {
        // Initial members are in the Raft membership before they are in the state.
        *node > input.last_node
            || input.desired.get(node).is_some_and(|desired| !desired.is_retiring)
    };
    // The last copy of the CA key must not leave until a voter has confirmed holding it.
    let is_available = |node: &NodeId| *node == input.own_id || input.ready.contains(node);
    let is_kept = input.ca_key_holders.intersection(&input.voters).any(is_available);
    let has_last_key = |node: &NodeId| {
        input.ca_key_holders.contains(node) && !is_kept && !input.gone.contains(node)
    };
    // The same applies to contact records, which new members take hours to fetch.
    let lacking =
        |node: &NodeId| input.missing_ranges.get(node).map(Vec::as_slice).unwrap_or_default();
    let keepers = input.members.iter().filter(|node| remains(node) && is_available(node));
    let not_kept =
        keepers.fold(vec![0..=u64::MAX], |rest, node| intersect_ranges(&rest, lacking(node)));
    let has_last_records = |node: &NodeId| {
        let is_missing = |range: &RangeInclusive<u64>| {
            lacking(node).iter().any(|gap| gap.start() <= range.start() && range.end() <= gap.end())
        };
        !not_kept.iter().all(is_missing) && !input.gone.contains(node)
    };
    let are_assets_kept = input
        .members
        .iter()
        .any(|node| remains(node) && is_available(node) && !input.lacking_assets.contains(node));
    let has_last_assets = |node: &NodeId| {
        !are_assets_kept && !input.lacking_assets.contains(node) && !input.gone.contains(node)
    };
    // Only the node itself has its island's data, and only members may merge.
    let must_wait = |node: &NodeId| {
        has_last_key(node)
            || has_last_records(node)
            || has_last_assets(node)
            || input.with_island.contains(node)
            || input.with_recordings.contains(node)
    };
    let mut learners = input.members.difference(&input.voters);
    let dropped = learners.find(|node| !remains(node) && !must_wait(node));
    if let Some(node) = dropped {
        return Some(MembershipStep::DropLearner(*node));
    }
    let mut leaving = input.desired.iter().filter(|(_, desired)| desired.is_retiring);
    let (node, _) = leaving.find(|(node, _)| !input.members.contains(node))?;
    Some(MembershipStep::RemoveFromState(*node))
}

/// Returns the next address change, or `None` if all addresses are as desired.
///
/// Changes are tried round-robin, starting after `last_failed`, the node whose change failed most
/// recently.
pub fn next_address_change(
    desired_members: &BTreeMap<NodeId, DesiredMember>,
    members: &BTreeMap<NodeId, Member>,
    last_failed: Option<NodeId>,
) -> Option<MembershipStep> {
    let step = |(node, desired): (&NodeId, &DesiredMember)| {
        let address = desired.moved_to.clone().filter(|_| !desired.is_retiring)?;
        let member = members.get(node).filter(|member| member.address != address)?;
        Some(MembershipStep::ChangeAddress(*node, Member { address, ..member.clone() }))
    };
    let after = last_failed.map_or(0, |node| node + 1);
    desired_members.range(after..).chain(desired_members.range(..after)).find_map(step)
}

/// Returns whether a retired node's machine has been replaced: a replacement token named it, or a
/// newer member has its address. If such a node is unreachable, its disk is gone and it has no
/// island to merge.
pub fn is_replaced(
    node: NodeId,
    desired: &DesiredMember,
    members: &BTreeMap<NodeId, Member>,
) -> bool {
    let address = members.get(&node).map(|member| &member.address);
    let mut newer = members.range(node + 1..).map(|(_, member)| &member.address);
    desired.successor.is_some() || newer.any(|other| Some(other) == address)
}

/// Returns the ranges covered by both `left` and `right`.
fn intersect_ranges(
    left: &[RangeInclusive<u64>],
    right: &[RangeInclusive<u64>],
) -> Vec<RangeInclusive<u64>> {
    let mut parts = Vec::new();
    for range in left {
        for other in right {
            let part = *range.start().max(other.start())..=*range.end().min(other.end());
            if !part.is_empty() {
                parts.push(part);
            }
        }
    }
    parts
}

/// Returns the next step towards the desired voter set.
fn next_voter_step(input: &PlanInput) -> Option<MembershipStep> {
    // Do not change voters during bootstrap.
    if input.voters.iter().any(|node| *node > input.last_node) {
        return None;
    }
    let is_ready = |node: &NodeId| input.ready.contains(node) && input.members.contains(node);
    // A replaced voter keeps its vote until its successor has caught up. Otherwise a spare would
    // take the vote permanently.
    let is_vacating = |node: &NodeId, desired: &DesiredMember| {
        let is_coming = |successor| !is_ready(&successor) && !input.gone.contains(&successor);
        desired.is_retiring
            && !(input.voters.contains(node) && desired.successor.is_some_and(is_coming))
    };
    let by_hand = |node: &NodeId| {
        input
            .desired
            .get(node)
            .is_none_or(|desired| is_vacating(node, desired) || !desired.is_voter)
    };
    let vacated = input.desired.iter().filter(|(node, _)| input.voters.contains(node));
    let vacated = vacated.filter(|(node, desired)| is_vacating(node, desired));
    let vacated: Vec<_> = vacated.map(|(_, desired)| &desired.site).collect();
    let choose = |counts: &dyn Fn(&NodeId) -> bool| -> BTreeSet<NodeId> {
        let candidates: Vec<_> = input
            .desired
            .iter()
            .filter(|(node, _)| !by_hand(node) && counts(node))
            .map(|(node, desired)| VoterCandidate {
                node: acd::ids::NodeId(*node),
                site: &desired.site,
                votes: input.voters.contains(node),
            })
            .collect();
        spread_replacing(&candidates, &vacated).into_iter().map(|node| node.0).collect()
    };
    let may_stay = |node: &NodeId| input.voters.contains(node);
    let with_those_that_live =
        choose(&|node| (may_stay(node) && !input.gone.contains(node)) || is_ready(node));
    let may_shrink = input.voters.iter().any(by_hand);
    let shrinks = input.shrinks();
    let bears_any_loss = |voters: &BTreeSet<NodeId>| {
        let sites = voters.iter().filter_map(|node| input.desired.get(node));
        survival(sites.map(|desired| &desired.site)).automatic
    };
    // The voter set that the operator accepted by demoting a node, assuming that all nodes are
    // available.
    let target_voters = choose(&|_| true);
    let gives_up_a_site = may_shrink && !bears_any_loss(&target_voters);
    let allowed = |to: &BTreeSet<NodeId>| {
        let (bore, bears) = (bears_any_loss(&input.voters), bears_any_loss(to));
        // A long outage of one site must not give another site a quorum of its own. Only an
        // operator can give up a site.
        let is_worse = bore && !bears && !gives_up_a_site;
        let live = to.iter().filter(|node| **node == input.own_id || input.ready.contains(node));
        // Without a responsive quorum nothing can commit, including this change.
        let can_decide = 2 * live.count() > to.len();
        let is_enough =
            to.len() >= input.voters.len() || (may_shrink && to.len() >= target_voters.len());
        can_decide && ((is_enough && !is_worse) || (bears && !bore) || shrinks)
    };
    let to = Some(with_those_that_live).filter(allowed);
    // Lost voters keep their vote if there is no replacement.
    let to =
        to.or_else(|| Some(choose(&|node| may_stay(node) || is_ready(node))).filter(allowed))?;
    if to == input.voters {
        return None;
    }
    if to.contains(&input.own_id) {
        return Some(MembershipStep::SetVoters(to));
    }
    // The successor must remain a voter and have a correct clock, or two nodes could pass
    // leadership back and forth forever.
    let eligible = &(&to & &input.ready) - &input.skewed;
    if eligible.is_empty() {
        return None;
    }
    let heirs = &eligible & &input.voters;
    Some(match heirs.is_empty() {
        false => MembershipStep::TransferLeadership(heirs),
        // Promote the successors first.
        true => MembershipStep::SetVoters(to.into_iter().chain([input.own_id]).collect()),
    })
}

#[cfg(test)]
mod tests;
