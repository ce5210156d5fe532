//! Local-only routing at returning sites (feature level 5).
//!
//! A site is held in `returning` so that an unstable link does not carry other sites' contacts. Its
//! own contacts do not need that link, so its agents are offered those. The restriction is part of
//! the matcher's supply and demand classes, which are rebuilt when a site enters or leaves the
//! state.
//!
//! The same applies to a lost site whose sessions another node [relays](crate::apply::relay).

use alloc::vec::Vec;

use crate::contact::Stage;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::state::matching::{MatchView, view};
use crate::table::Slot;

impl Centre {
    /// Recomputes the routing classes (groups that are interchangeable for matching) of a site's
    /// agents and waiting contacts, after a change in whether the site's agents are restricted to
    /// local contacts. Contacts keep their queue positions and timers.
    pub(crate) fn reclassify_site(&mut self, site: Slot<Site>) {
        let agents = &self.agents;
        let at_site = agents.slots().filter(|agent| {
            agents.get(*agent).live_session().is_some_and(|session| session.host == site)
        });
        self.touched.extend(at_site.map(|agent| (agent, true)));

        let mut contacts: Vec<_> = self.contacts.slots().collect();
        contacts.retain(|slot| {
            let contact = self.contacts.get(*slot);
            contact.site == site
                && contact.stage == Stage::Queued
                && self.matcher.waits_for(*slot).is_none()
        });
        // These contacts gain only the agents above, so they need no matching pass of their own.
        for slot in contacts {
            let contact = self.contacts.get(slot);
            let (place, key) = (contact.place(), self.demand_key(contact));
            self.matcher.remove_contact(slot, place);
            self.matcher.add_contact(slot, place, key, view!(self));
        }
    }

    /// Restricts the agents of sites that are lost or returning to service to those sites' own
    /// contacts. Called when the feature level is raised, for sites that are already in such a
    /// state.
    pub(crate) fn reclassify_returning_sites(&mut self) {
        let mut sites: Vec<_> = self.sites.slots().collect();
        sites.retain(|site| self.sites.get(*site).is_local_only(self.feature_level));
        for site in sites {
            self.reclassify_site(site);
        }
    }
}
