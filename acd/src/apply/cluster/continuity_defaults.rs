//! The continuity defaults that an existing cluster gets with feature level 7.

use alloc::vec::Vec;

use crate::event::ObjectKind;
use crate::features::sign_in::gateway_principal;
use crate::limits;
use crate::state::centre::Centre;

impl Centre {
    /// Schedules the default rescues, and enables island mode at the sites of `quorumcall serve`,
    /// whose nodes enrol their gateways. If any site has island mode, the other sites have opted out.
    pub(super) fn apply_continuity_defaults(&mut self) {
        let is_configured = self.sites.iter().any(|site| site.options.island.is_some());
        let mut sites: Vec<_> = self.sites.slots().collect();
        sites.sort_unstable_by_key(|slot| self.sites.get(*slot).seq);
        for slot in sites {
            let id = self.sites.get(slot).id().clone();
            if !is_configured
                && gateway_principal(&id).is_ok_and(|gateway| self.is_connector_of(&gateway, &id))
            {
                let site = self.sites.get_mut(slot);
                site.options.island = Some(limits::ISLAND_AFTER);
                site.revision.0 += 1;
                let revision = site.revision;
                self.emit_revision(ObjectKind::Site, id.as_str(), revision);
            }
            self.review_default_rescues(slot);
        }
    }
}
