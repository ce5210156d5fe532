//! The work that a drain affects, and the drain's completion.
//!
//! A drain takes a site's servers out of service: the sessions on its nodes get no offers, and from
//! feature level 7 the phones on its PBX get no calls. It waits for the contacts that depend on
//! either, so a written contact stops holding it up once its agent's session has moved. An off-duty
//! drain also covers the site's agents, wherever their sessions are.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::channel::Medium;
use crate::contact::{Contact, Engagement, Stage};
use crate::event::SiteState;
use crate::ids::SiteId;
use crate::level;
use crate::site::{Drain, Site};
use crate::state::centre::Centre;
use crate::table::Slot;

impl Site {
    /// Returns whether a drain of this site, which is in `slot`, covers the part that `agent` has in
    /// `contact` at feature level `level`.
    pub(crate) fn drain_covers(
        &self,
        slot: Slot<Self>,
        contact: &Contact,
        with: Engagement,
        agent: &Agent,
        level: u32,
    ) -> bool {
        if level < level::WORK_SITES {
            return with.site == slot;
        }
        let is_call = contact.channel.medium() == Medium::Voice
            && !matches!(contact.stage, Stage::WrapUp { .. });
        let uses_pbx = match &agent.left_phone {
            Some(phone) => phone.site == *self.id(),
            None => self.hosts_phone(slot, agent),
        };
        self.is_off_duty() && with.site == slot
            || agent.session.is_some_and(|session| session.host == slot)
            || is_call && uses_pbx
    }

    /// Returns whether an agent's phone is on the PBX of this site, which is in `slot`. The default
    /// phone, which is named after the agent, counts only during a drain of a site with a PBX.
    fn hosts_phone(&self, slot: Slot<Self>, agent: &Agent) -> bool {
        match agent.effective_phone() {
            Some(phone) => phone.site == *self.id(),
            None => {
                self.drain.is_some_and(|drain| drain.has_pbx)
                    && agent.session.is_some_and(|session| session.site == slot)
            }
        }
    }
}

impl Centre {
    /// Returns whether a site has a connector, even a disconnected one.
    pub fn has_pbx(&self, site: &SiteId) -> bool {
        self.connectors().chain(self.gone_connectors()).any(|(_, at)| at == site)
    }

    /// Sets or lifts a site's drain, and updates the agents whose work or phones are at the site.
    pub(crate) fn set_drain(&mut self, slot: Slot<Site>, drain: Option<Drain>) {
        let before = core::mem::replace(&mut self.sites.get_mut(slot).drain, drain);
        if before == drain || !self.supports_level(level::WORK_SITES) {
            return;
        }
        let (agents, id) = (&self.agents, self.sites.get(slot).id());
        let affected = agents.slots().filter(|agent| {
            let agent = agents.get(*agent);
            let has_phone = agent.effective_phone().is_some_and(|phone| phone.site == *id);
            agent.live_session().is_some_and(|session| session.site == slot || has_phone)
        });
        self.touched.extend(affected.map(|agent| (agent, true)));
    }

    /// Recomputes whether an agent's phone is on the PBX of a site with a drain.
    pub(crate) fn update_phone_drained(&mut self, slot: Slot<Agent>) {
        let agent = self.agents.get(slot);
        let is_drained = self.supports_level(level::WORK_SITES)
            && self.sites.slots().any(|at| {
                let site = self.sites.get(at);
                site.drain.is_some() && site.hosts_phone(at, agent)
            });
        if agent.is_phone_drained != is_drained {
            self.agents.get_mut(slot).is_phone_drained = is_drained;
        }
    }

    /// Returns whether a drain of `site` covers an agent's part in `contact`.
    pub(crate) fn drain_covers(
        &self,
        site: Slot<Site>,
        contact: &Contact,
        with: Engagement,
    ) -> bool {
        let agent = self.agents.get(with.agent);
        self.sites.get(site).drain_covers(site, contact, with, agent, self.feature_level)
    }

    /// Marks draining sites as drained once the work that their drains cover has ended.
    pub(crate) fn finish_drains(&mut self) {
        if self.supports_level(level::WORK_SITES) {
            self.drains_to_check.clear();
            return self.finish_unblocked_drains();
        }
        if self.drains_to_check.is_empty() {
            return;
        }
        let mut sites = core::mem::take(&mut self.drains_to_check);
        sites.sort_unstable_by_key(|s| self.sites.try_get(*s).map(|site| site.seq));
        sites.dedup();
        for slot in sites.drain(..) {
            let Some(site) = self.sites.try_get(slot) else { continue };
            if site.state == SiteState::Draining && site.engaged == 0 {
                self.set_site_state(slot, SiteState::Drained);
            }
        }
        self.drains_to_check = sites; // Reuse the allocation; the loop adds no sites.
    }

    /// Finishes the drains that no agent holds up, including those of lost sites.
    fn finish_unblocked_drains(&mut self) {
        let is_open = |site: &Site| {
            site.drain.is_some_and(|drain| !drain.finished || site.state == SiteState::Draining)
        };
        if !self.sites.iter().any(is_open) {
            return;
        }
        let mut sites: Vec<_> = self.sites.slots().collect();
        sites.retain(|slot| is_open(self.sites.get(*slot)));
        sites.sort_unstable_by_key(|slot| self.sites.get(*slot).seq);
        let hints = core::mem::take(&mut self.drain_blockers);
        for slot in sites {
            let holds_up = |agent: &Slot<Agent>| self.holds_up_drain(*agent, slot);
            let blocker = hints.iter().copied().chain(self.agents.slots()).find(holds_up);
            if let Some(blocker) = blocker {
                self.drain_blockers.push(blocker);
                continue;
            }
            let site = self.sites.get_mut(slot);
            site.drain = site.drain.map(|drain| Drain { finished: true, ..drain });
            if site.state == SiteState::Draining {
                self.set_site_state(slot, SiteState::Drained);
            }
        }
    }

    fn holds_up_drain(&self, agent: Slot<Agent>, site: Slot<Site>) -> bool {
        let work = self.agents.try_get(agent).map_or(&[][..], |agent| &agent.work);
        work.iter().map(|contact| self.contacts.get(*contact)).any(|contact| {
            contact.engagement_of(agent).is_some_and(|with| self.drain_covers(site, contact, with))
        })
    }
}
