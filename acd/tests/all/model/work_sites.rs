//! Where agents work, and the work that a drain covers.

use acd::channel::Medium;
use acd::event::AgentEvent;
use acd::ids::{AgentId, SiteId};

use super::Model;
use super::entities::{Agent, Contact, Stage};

impl Model {
    pub fn work_site(&self, id: &AgentId, host: &SiteId) -> SiteId {
        let agent = &self.agents[id];
        let selected = agent.session_phone.as_ref().and_then(|it| it.phone.as_ref());
        match selected {
            _ if self.feature_level < 7 => host.clone(),
            Some(phone) if !phone.name.as_str().starts_with('+') => phone.site.clone(),
            _ => agent.home_site().clone(),
        }
    }

    pub fn update_work_site(&mut self, id: &AgentId) {
        let Some(mut session) = self.agents[id].session.clone() else { return };
        session.site = self.work_site(id, &session.host);
        self.change_phone(id, |agent| agent.session = Some(session));
        self.record_state(id, &AgentEvent::MoveEnded);
    }

    pub fn is_off_duty(&self, agent: &Agent) -> bool {
        agent.works_at().and_then(|site| self.sites[site].drain).is_some_and(|it| it.off_duty)
    }

    /// Returns the site of the agent's phone if that site has a drain.
    pub fn drained_pbx(&self, agent: &Agent) -> Option<SiteId> {
        let site = self.own_phone(&agent.config.id)?.site;
        let is_on_pbx =
            self.sites[&site].drain?.has_pbx || self.phone_of(&agent.config.id).is_some();
        (self.feature_level >= 7 && is_on_pbx).then_some(site)
    }

    /// Returns whether the drain of `site` waits for a contact that is with an agent.
    pub fn drain_covers(&self, site: &SiteId, contact: &Contact) -> bool {
        let Some(with) = &contact.with else { return false };
        if self.feature_level < 7 {
            return with.site == *site;
        }
        let agent = &self.agents[&with.agent];
        let pbx = agent.previous_phone.clone().map(|phone| phone.site).or(self.drained_pbx(agent));
        let is_call = contact.channel.medium() == Medium::Voice
            && !matches!(contact.stage, Stage::WrapUp { .. });
        self.sites[site].drain.is_some_and(|drain| drain.off_duty) && with.site == *site
            || agent.session.as_ref().is_some_and(|session| session.host == *site)
            || is_call && pbx.as_ref() == Some(site)
    }
}
