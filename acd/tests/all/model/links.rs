//! Sites that cannot reach each other's phones.

use acd::ids::{AgentId, SiteId};
use acd::site::CutOff;
use acd::time::Millis;

use super::Model;
use super::things::{Contact, Stage};

impl Model {
    pub fn cut_off(&mut self, from: &SiteId, to: &SiteId) {
        if from == to {
            return;
        }
        let until = self.now.plus(Millis(60_000));
        let known = &mut self.sm(from).cut_off;
        if let Some(cut_off) = known.iter_mut().find(|cut_off| cut_off.site == *to) {
            cut_off.until = until;
            return;
        }
        known.push(CutOff { site: to.clone(), until });
        known.sort_by(|a, b| a.site.cmp(&b.site));
        self.wait_anew_at(from);
    }

    pub fn try_again(&mut self, site: &SiteId) -> bool {
        let now = self.now;
        let known = &mut self.sm(site).cut_off;
        let before = known.len();
        known.retain(|cut_off| cut_off.until > now);
        let any = known.len() < before;
        if any {
            self.wait_anew_at(site);
        }
        any
    }

    fn wait_anew_at(&mut self, site: &SiteId) {
        for contact in self.pick(|c| c.site == *site && c.stage == Stage::Queued, Contact::place) {
            self.wait(&contact);
        }
    }

    pub fn can_reach(&self, contact: &Contact, agent: &AgentId) -> bool {
        let site = self.agents[agent].session.as_ref().map(|session| &session.site);
        if site.is_some_and(|site| self.is_local_only(site) && *site != contact.site) {
            return false;
        }
        !self.sites[&contact.site].cut_off.iter().any(|cut_off| Some(&cut_off.site) == site)
    }
}
