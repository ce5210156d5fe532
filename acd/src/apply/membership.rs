//! Node roles: voter, learner, witness or leaving.
//!
//! The state holds the desired membership, and the leader reconciles Raft with it. Validation here
//! therefore considers the result of a change, not which nodes are currently reachable.

use alloc::vec::Vec;

use super::Outcome;
use super::configure::check_revision;
use crate::centre::Centre;
use crate::event::Event;
use crate::ids::{NodeId, Revision};
use crate::members::{Seat, spread};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{Node, NodeRole};
use crate::text::Address;

impl Centre {
    pub(super) fn set_node_role(
        &mut self,
        node: NodeId,
        role: NodeRole,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        let known = self.nodes.get(&node);
        if known.is_some_and(|known| known.leaving) {
            return Err(Rejection::NodeLeaving { node });
        }
        if known.is_some_and(|known| known.role == role) {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        self.check_voters(fewer, |other| match other.id == node {
            true => role.votes(),
            false => other.role.votes(),
        })?;
        if let Some(known) = self.nodes.get_mut(&node) {
            known.role = role;
        }
        if role == NodeRole::Witness {
            self.on_node_lost(node);
        }
        self.events.push(Event::NodeRoleChanged { node, role });
        Ok(self.bump_membership_revision())
    }

    pub(super) fn retire_node(
        &mut self,
        node: NodeId,
        fewer: bool,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        if self.nodes.get(&node).is_some_and(|known| known.leaving) {
            return Ok(Reply::Revised { revision: self.members_revision });
        }
        self.check_voters(fewer, |other| other.id != node && other.role.votes())?;
        self.begin_retirement(node);
        Ok(self.bump_membership_revision())
    }

    /// Marks a member as leaving and ends its sessions. The caller raises the membership revision.
    pub(super) fn begin_retirement(&mut self, node: NodeId) {
        if let Some(known) = self.nodes.get_mut(&node) {
            known.leaving = true;
        }
        self.on_node_lost(node);
        self.events.push(Event::NodeLeaving { node });
    }

    pub(super) fn cancel_retirement(
        &mut self,
        node: NodeId,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        let known = self.nodes.get(&node).filter(|known| known.leaving);
        let Some(known) = known else {
            return Ok(Reply::Revised { revision: self.members_revision });
        };
        // Another node may have taken its address since its retirement began.
        if let Some(taken) = known.address().and_then(|address| self.node_at(address)) {
            return Err(Rejection::AddressTaken { node: taken });
        }
        let role = known.role;
        if let Some(known) = self.nodes.get_mut(&node) {
            known.leaving = false;
        }
        self.events.push(Event::NodeRoleChanged { node, role });
        Ok(self.bump_membership_revision())
    }

    /// Sets a node's new address. Only the leader can verify the address, when it updates the Raft
    /// membership.
    pub(super) fn move_node(
        &mut self,
        node: NodeId,
        address: Address,
        expected: Option<Revision>,
    ) -> Outcome {
        self.check_membership_change(node, expected)?;
        if let Some(there) = self.node_at(&address) {
            return match there == node {
                true => Ok(Reply::Revised { revision: self.members_revision }),
                false => Err(Rejection::AddressTaken { node: there }),
            };
        }
        if let Some(known) = self.nodes.get_mut(&node) {
            if known.leaving {
                return Err(Rejection::NodeLeaving { node });
            }
            known.moved_to = Some(address);
        }
        Ok(self.bump_membership_revision())
    }

    fn check_membership_change(
        &self,
        node: NodeId,
        expected: Option<Revision>,
    ) -> Result<(), Rejection> {
        self.find_node(node)?;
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

    /// Rejects a change that leaves no voters, or that reduces their number unless `fewer` is set.
    fn check_voters(&self, fewer: bool, votes: impl Fn(&Node) -> bool) -> Result<(), Rejection> {
        let meant = |votes: &dyn Fn(&Node) -> bool| {
            let nodes = self.members().filter(|(node, _)| !node.leaving && votes(node));
            let seats: Vec<_> =
                nodes.map(|(node, site)| Seat { node: node.id, site, votes: true }).collect();
            spread(&seats).len() as u64
        };
        let (now, then) = (meant(&|node| node.role.votes()), meant(&votes));
        if then == 0 {
            return Err(Rejection::LastVoter);
        }
        if then < now && !fewer {
            return Err(Rejection::FewerVoters { now, then });
        }
        Ok(())
    }
}
