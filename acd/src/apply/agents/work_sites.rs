//! The site at which an agent works (feature level 7).
//!
//! It is the agent's home site, or the site of a desk phone that they selected for the session. The
//! node that carries the session says nothing about it: a browser may reach any site's gateway.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::event::AgentEvent;
use crate::level;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    /// Returns the site at which an agent works while `host` carries their session. An island has
    /// only one site.
    pub(super) fn work_site(&self, slot: Slot<Agent>, host: Slot<Site>) -> Slot<Site> {
        if !self.supports_level(level::WORK_SITES) || self.island.is_some() {
            return host;
        }
        let agent = self.agents.get(slot);
        let desk = agent.selected_phone().filter(|it| !it.is_softphone() && !it.is_external());
        let site = desk.map_or(agent.home_site(), |phone| &phone.site);
        self.sites.find(site.as_str()).unwrap_or(host)
    }

    /// Updates the session's site after a change of the agent's home site or phone. Current contacts
    /// stay attributed to the previous site.
    pub(crate) fn update_work_site(&mut self, slot: Slot<Agent>) {
        self.reclassify(slot);
        let Some(mut session) = self.agents.get(slot).session else { return };
        let site = self.work_site(slot, session.host);
        if site != session.site {
            session.site = site;
            self.change_phone(slot, |agent| agent.session = Some(session));
            self.record_agent_state(slot, &AgentEvent::MoveEnded);
        }
    }

    /// Assigns all sessions to their agents' own sites, when the feature level is raised.
    pub(crate) fn update_work_sites(&mut self) {
        let mut agents: Vec<_> = self.agents.slots().collect();
        agents.sort_unstable_by_key(|slot| self.agents.get(*slot).seq);
        for agent in agents {
            self.update_work_site(agent);
        }
    }

    /// Returns the site to which a voice link must lead to reach an agent who works at `work_site`.
    /// A softphone follows its page to other sites.
    pub(crate) fn link_site(&self, agent: &Agent, work_site: Slot<Site>) -> Slot<Site> {
        let site = agent.softphone_site(self.feature_level);
        site.and_then(|site| self.sites.find(site.as_str())).unwrap_or(work_site)
    }
}
