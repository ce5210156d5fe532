//! Node roles: voter, learner, witness or leaving.
//!
//! The state holds the desired membership, and the leader reconciles Raft with it. Validation here
//! therefore considers the result of a change, not which nodes are currently reachable.

use alloc::vec::Vec;

use crate::apply::Outcome;
use crate::apply::configuration::objects::check_revision;
use crate::event::Event;
use crate::ids::{NodeId, Revision};
use crate::members::{VoterCandidate, spread};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{Node, NodeRole};
use crate::state::centre::Centre;
use crate::text::Address;

impl Centre {
    pub(crate) fn set_node_role(
        &mut self,
        node: NodeId,
        role: NodeRole,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        let member = self.nodes.get(&node);
        if member.is_some_and(|member| member.leaving) {
            return Err(Rejection::NodeLeaving { node });
        }
        if member.is_some_and(|member| member.role == role) {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        self.check_voters(fewer, |other| match other.id == node {
            true => role.votes(),
            false => other.role.votes(),
        })?;
        if let Some(member) = self.nodes.get_mut(&node) {
            member.role = role;
        }
        if role == NodeRole::Witness {
            self.on_node_lost(node);
        }
        self.events.push(Event::NodeRoleChanged { node, role });
        Ok(self.bump_membership_revision())
    }

    pub(crate) fn retire_node(
        &mut self,
        node: NodeId,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        if self.nodes.get(&node).is_some_and(|member| member.leaving) {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        self.check_voters(fewer, |other| other.id != node && other.role.votes())?;
        self.begin_retirement(node);
        Ok(self.bump_membership_revision())
    }

    /// Marks a node as leaving the cluster and disconnects the agents and ingresses on it. The
    /// calling function must increment the membership revision.
    pub(crate) fn begin_retirement(&mut self, node: NodeId) {
        if let Some(member) = self.nodes.get_mut(&node) {
            member.leaving = true;
        }
        self.on_node_lost(node);
        self.events.push(Event::NodeLeaving { node });
    }

    pub(crate) fn cancel_retirement(
        &mut self,
        node: NodeId,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        let member = self.nodes.get(&node).filter(|member| member.leaving);
        let Some(member) = member else {
            return Ok(Reply::Revised { revision: self.members_revision });
        };
        // Another node may have taken its address since its retirement began.
        if let Some(taken) = member.address().and_then(|address| self.node_at(address)) {
            return Err(Rejection::AddressTaken { node: taken });
        }
        let role = member.role;
        if let Some(member) = self.nodes.get_mut(&node) {
            member.leaving = false;
        }
        self.events.push(Event::NodeRoleChanged { node, role });
        Ok(self.bump_membership_revision())
    }

    /// Sets a node's new address. Only the leader can verify the address, when it updates the Raft
    /// membership.
    pub(crate) fn move_node(
        &mut self,
        node: NodeId,
        address: Address,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        if let Some(occupant) = self.node_at(&address) {
            return match occupant == node {
                true => Ok(Reply::Revised { revision: self.members_revision }),
                false => Err(Rejection::AddressTaken { node: occupant }),
            };
        }
        if let Some(member) = self.nodes.get_mut(&node) {
            if member.leaving {
                return Err(Rejection::NodeLeaving { node });
            }
            member.moved_to = Some(address);
        }
        Ok(self.bump_membership_revision())
    }

    fn check_membership_change(
        &self,
        node: NodeId,
        expected: Option<Revision>,
    ) -> Result<(), Rejection> {
        self.find_node_site(node)?;
        // Some voters are deliberately offline during a drill.
        if let Some(drill) = self.failing_drill() {
            return Err(Rejection::DrillRunning { drill: drill.id });
        }
        check_revision("members", expected, Some(self.members_revision))
    }

    fn bump_membership_revision(&mut self) -> Reply {
        self.members_revision.0 += 1;
        Reply::Revised { revision: self.members_revision }
    }

    /// Rejects a membership change that leaves no voters, or that reduces their number unless
    /// `allow_fewer` is set.
    fn check_voters(
        &self,
        allow_fewer: bool,
        votes: impl Fn(&Node) -> bool,
    ) -> Result<(), Rejection> {
        let count_voters = |votes: &dyn Fn(&Node) -> bool| {
            let nodes = self.members().filter(|(node, _)| !node.leaving && votes(node));
            let voter_sites: Vec<_> = nodes
                .map(|(node, site)| VoterCandidate { node: node.id, site, votes: true })
                .collect();
            spread(&voter_sites).len() as u64
        };
        let (now, then) = (count_voters(&|node| node.role.votes()), count_voters(&votes));
        if then == 0 {
            return Err(Rejection::LastVoter);
        }
        if then < now && !allow_fewer {
            return Err(Rejection::FewerVoters { now, then });
        }
        Ok(())
    }
}
