//! Tests whether agents and their contacts are within a [`Scope`].

use crate::agent::Agent;
use crate::ids::QueueId;
use crate::scope::Scope;

impl Scope {
    /// Returns whether the scope includes `agent`'s team or home site, and so covers the agent and
    /// all of the agent's contacts.
    pub fn manages(&self, agent: &Agent) -> bool {
        self.is_everything()
            || agent.home_sites().any(|site| self.sites.binary_search(site).is_ok())
            || agent.teams.iter().any(|team| self.teams.binary_search(team).is_ok())
    }

    /// Returns whether the scope includes `agent`'s team or permanent home site. A temporary move
    /// to another site is ignored.
    #[doc(alias = "manages_permanently")]
    pub fn leads_for_good(&self, agent: &Agent) -> bool {
        self.is_everything()
            || self.sites.binary_search(&agent.config.home_site).is_ok()
            || agent.teams.iter().any(|team| self.teams.binary_search(team).is_ok())
    }

    /// Returns whether the scope includes `agent`'s team, home site or any queue that the agent
    /// serves.
    pub fn has_agent(&self, agent: &Agent) -> bool {
        self.manages(agent) || agent.all_queues().any(|served| self.has_queue(&served.queue))
    }

    /// Returns whether a contact is in scope, given its `queue` and its assigned agent `with`, if
    /// any.
    pub fn has_contact(&self, queue: &QueueId, with: Option<&Agent>) -> bool {
        self.has_queue(queue) || with.is_some_and(|agent| self.manages(agent))
    }
}
