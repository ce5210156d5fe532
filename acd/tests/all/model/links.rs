//! Sites that cannot reach each other's phones.

use acd::ids::{AgentId, SiteId};
use acd::site::CutOff;
use acd::time::Millis;

use super::Model;
use super::entities::{Contact, Stage};

impl Model {
    pub fn mark_link_down(&mut self, from: &SiteId, to: &SiteId) {
        if from == to {
            return;
        }
        let until = self.now.plus(Millis(60_000));
        let failed_links = &mut self.sm(from).failed_links;
        if let Some(link) = failed_links.iter_mut().find(|link| link.site == *to) {
            link.until = until;
            return;
        }
        failed_links.push(CutOff { site: to.clone(), until });
        failed_links.sort_by(|a, b| a.site.cmp(&b.site));
        self.requeue_at_site(from);
    }

    pub fn retry_links(&mut self, site: &SiteId) -> bool {
        let now = self.now;
        let failed_links = &mut self.sm(site).failed_links;
        let before = failed_links.len();
        failed_links.retain(|link| link.until > now);
        let any = failed_links.len() < before;
        if any {
            self.requeue_at_site(site);
        }
        any
    }

    pub fn requeue_behind_failed_links(&mut self) {
        for site in self.sites_by_seq() {
            if !self.sites[&site].failed_links.is_empty() {
                self.requeue_at_site(&site);
            }
        }
    }

    fn requeue_at_site(&mut self, site: &SiteId) {
        for contact in self.select_contacts(
            |c| c.site == *site && c.stage == Stage::Queued,
            Contact::queue_position,
        ) {
            self.start_waiting(&contact);
        }
    }

    pub fn can_reach(&self, contact: &Contact, agent: &AgentId) -> bool {
        let session = self.agents[agent].session.as_ref();
        let site = session.map(|session| &session.site);
        if session.is_some_and(|it| self.is_local_only(&it.host) && it.host != contact.site) {
            return false;
        }
        !site.is_some_and(|site| self.needs_failed_link(contact, site))
    }

    pub fn needs_failed_link(&self, contact: &Contact, agent_site: &SiteId) -> bool {
        (self.feature_level < 6 || contact.channel.needs_bridging())
            && self.sites[&contact.site].failed_links.iter().any(|link| link.site == *agent_site)
    }
}
