//! Voice link failures between sites. Agents at an unreachable site get no calls from the affected
//! site until the link is retried.

use alloc::vec::Vec;

use crate::agent::Agent;
use crate::contact::{Contact, Stage};
use crate::ids::SiteId;
use crate::limits;
use crate::site::{CutOff, Site};
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::time::LogTime;

impl Centre {
    /// Records that phones at site `to` could not be reached from site `from`.
    pub(crate) fn mark_link_down(&mut self, from: Slot<Site>, to: Slot<Site>) {
        self.mark_link_down_until(from, to, self.clocks.now.plus(limits::CUT_OFF_FOR));
    }

    /// Treats the phones at site `to` as unreachable from every other site until `until`.
    pub(crate) fn mark_phones_unreachable(&mut self, to: Slot<Site>, until: LogTime) {
        for from in self.sites_in_order() {
            self.mark_link_down_until(from, to, until);
        }
    }

    /// Reverts [`Self::mark_phones_unreachable`] early. A link that has really failed until a later
    /// time stays down.
    pub(crate) fn mark_phones_reachable(&mut self, to: &SiteId, until: LogTime) {
        let is_marked = |link: &CutOff| link.site == *to && link.until == until;
        for from in self.sites_in_order() {
            if self.sites.get(from).cut_off.iter().any(is_marked) {
                self.sites.get_mut(from).cut_off.retain(|link| !is_marked(link));
                self.refresh_demand_at_site(from);
            }
        }
    }

    /// Releases the written contacts that failed voice links held back before feature level 6.
    pub(crate) fn refresh_sites_with_failed_links(&mut self) {
        for site in self.sites_in_order() {
            if !self.sites.get(site).cut_off.is_empty() {
                self.refresh_demand_at_site(site);
            }
        }
    }

    fn sites_in_order(&self) -> Vec<Slot<Site>> {
        let mut sites: Vec<_> = self.sites.slots().collect();
        sites.sort_unstable_by_key(|slot| self.sites.get(*slot).seq);
        sites
    }

    fn mark_link_down_until(&mut self, from: Slot<Site>, to: Slot<Site>, until: LogTime) {
        if from == to {
            return;
        }
        let site = self.sites.get(to).id().clone();
        let failed_links = &mut self.sites.get_mut(from).cut_off;
        match failed_links.binary_search_by(|link| link.site.cmp(&site)) {
            Ok(at) => failed_links[at].until = until.max(failed_links[at].until),
            Err(at) => {
                failed_links.insert(at, CutOff { site, until });
                self.refresh_demand_at_site(from);
            }
        }
    }

    /// Forgets the failures of a site's voice links to other sites once their retry time has come,
    /// so that its calls are offered to agents at those sites again. Returns whether any link was
    /// due.
    pub(crate) fn retry_failed_links(&mut self, slot: Slot<Site>) -> bool {
        let now = self.clocks.now;
        let is_due = |link: &CutOff| link.until <= now;
        if !self.sites.get(slot).cut_off.iter().any(is_due) {
            return false;
        }
        self.sites.get_mut(slot).cut_off.retain(|link| !is_due(link));
        self.refresh_demand_at_site(slot);
        true
    }

    /// Returns whether a contact can be bridged to a logged-in agent's phone. It cannot if the
    /// voice link between their sites has failed, or if the agent's site is lost or returning to
    /// service and the contact is at another site.
    pub(crate) fn can_reach(&self, contact: &Contact, agent: &Agent) -> bool {
        let remote = agent.session.map(|session| session.host).filter(|site| *site != contact.site);
        if remote.is_some_and(|site| self.sites.get(site).is_local_only(self.feature_level)) {
            return false;
        }
        let failed_links =
            self.sites.get(contact.site).failed_links(contact.channel, self.feature_level);
        let site = || agent.session.map(|it| self.sites.get(self.link_site(agent, it.site)).id());
        !failed_links.iter().any(|link| Some(&link.site) == site())
    }

    /// Recomputes which agents are eligible for each waiting contact whose media is at `site`,
    /// after a voice link from that site has failed or become due for a retry.
    fn refresh_demand_at_site(&mut self, site: Slot<Site>) {
        let waits = |slot: &Slot<Contact>| {
            let contact = self.contacts.get(*slot);
            contact.site == site && contact.stage == Stage::Queued
        };
        let mut contacts: Vec<Slot<Contact>> = self.contacts.slots().filter(waits).collect();
        contacts.sort_unstable_by_key(|slot| self.contacts.get(*slot).place());
        for slot in contacts {
            self.refresh_demand(slot);
        }
    }
}
