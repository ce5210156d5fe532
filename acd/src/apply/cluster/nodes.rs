//! Adding and removing nodes, and handling their loss.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::apply::{Outcome, unknown_object};
use crate::event::Event;
use crate::ids::{NodeId, SiteId};
use crate::rejection::Rejection;
use crate::reply::Reply;
use crate::site::{Node, NodeHome, NodeRole, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::{level, limits};

impl Centre {
    pub(crate) fn add_node(&mut self, site: &SiteId) -> Outcome {
        let slot = self.find_site(site)?;
        if self.nodes.len() >= limits::NODES_MAX {
            let max = limits::NODES_MAX as u64;
            return Err(Rejection::LimitReached { what: "nodes", max });
        }
        Ok(Reply::NodeAdded { node: self.create_node(slot, NodeRole::Voter, None) })
    }

    pub(crate) fn create_node(
        &mut self,
        site: Slot<Site>,
        role: NodeRole,
        home: Option<NodeHome>,
    ) -> NodeId {
        self.last_node += 1;
        self.members_revision.0 += 1;
        let node = NodeId(self.last_node);
        let (leaving, moved_to) = (false, None);
        self.nodes.insert(node, Node { id: node, site, role, leaving, home, moved_to });
        let site = self.sites.get(site).id().clone();
        self.events.push(Event::NodeAdded { node, site, role });
        node
    }

    pub(crate) fn remove_node(&mut self, node: NodeId) -> Outcome {
        self.find_node_site(node)?;
        // The retirement may have been cancelled since the leader proposed the removal.
        if self.supports_level(level::NODE_RETENTION)
            && self.nodes.get(&node).is_some_and(|member| !member.leaving)
        {
            return Err(Rejection::NodeStays { node });
        }
        self.on_node_lost(node);
        self.nodes.remove(&node);
        self.forget_node_backups(node);
        self.members_revision.0 += 1;
        self.events.push(Event::NodeRemoved { node });
        Ok(Reply::Done)
    }

    /// Returns the site of `node`, or a rejection if the node is not a cluster member.
    pub(crate) fn find_node_site(&self, node: NodeId) -> Result<Slot<Site>, Rejection> {
        match self.nodes.get(&node) {
            Some(member) => Ok(member.site),
            None => Err(unknown_object("node", &alloc::format!("{}", node.0))),
        }
    }

    /// Returns the site of `node`, or a rejection if the node cannot host agent sessions and
    /// ingress streams because it is unknown, a witness or being retired.
    pub(crate) fn find_host_site(&self, node: NodeId) -> Result<Slot<Site>, Rejection> {
        let site = self.find_node_site(node)?;
        let member = self.nodes.get(&node);
        let why = match member {
            Some(member) if member.leaving => "it is being retired",
            Some(member) if member.role == NodeRole::Witness => "it is a witness",
            _ => return Ok(site),
        };
        Err(Rejection::WrongNode { node, why })
    }

    /// Handles the loss of a node by marking its agent sessions and ingress streams as lost.
    pub(crate) fn on_node_lost(&mut self, node: NodeId) {
        self.events.push(Event::NodeLost { node });
        self.mark_sessions_lost(|agent| agent.live_session().is_some_and(|s| s.node == node));
        self.mark_streams_lost(node);
    }

    /// Marks the sessions of the agents that match `predicate` as lost, in the order in which the
    /// agents were added to the roster.
    pub(crate) fn mark_sessions_lost(&mut self, predicate: impl Fn(&Agent) -> bool) {
        let mut agents: Vec<Slot<Agent>> = self.agents.slots().collect();
        agents.retain(|slot| predicate(self.agents.get(*slot)));
        agents.sort_unstable_by_key(|slot| self.agents.get(*slot).seq);
        for agent in agents {
            self.on_session_lost(agent);
        }
    }

    /// Marks all ingress streams to `node` as lost.
    pub(crate) fn mark_streams_lost(&mut self, node: NodeId) {
        let attached: Vec<_> = self
            .ingresses
            .iter()
            .filter(|(_, n)| n.contains(&node))
            .map(|(i, _)| i.clone())
            .collect();
        for ingress in attached {
            self.on_stream_lost(&ingress, node);
        }
    }
}
