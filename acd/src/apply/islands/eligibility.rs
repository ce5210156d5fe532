//! Which sites can enter island mode.

use crate::event::SiteState;
use crate::features::service_health::ServiceKind;
use crate::features::sign_in::gateway_principal;
use crate::level;
use crate::site::Site;
use crate::state::centre::Centre;
use crate::time::Millis;

impl Centre {
    /// Returns the time without a quorum before `site` enters island mode, or `None` if it never does.
    pub fn island_delay(&self, site: &Site) -> Option<Millis> {
        site.options.island.filter(|_| !self.lacks_pbx(site))
    }

    /// Returns whether the site's agents may be or may have been working in island mode. Unlike
    /// [`Site::may_be_island`], this also holds for a lost site whose callers' queue positions are no
    /// longer kept.
    pub(super) fn may_have_served(&self, site: &Site) -> bool {
        site.state == SiteState::Lost && self.island_delay(site).is_some()
            || site.may_be_island(self.clocks.now)
    }

    /// Returns whether the site's only connector is the gateway of `quorumcall serve`, and that gateway
    /// has reported no PBX. It has a connector's roles in advance, so that Asterisk can be added.
    fn lacks_pbx(&self, site: &Site) -> bool {
        let id = site.id();
        let Ok(served) = gateway_principal(id) else { return false };
        let report = self.gateways().find(|it| it.site == *id && it.principal == served);
        let mut principals = self.principals.iter().map(|principal| &principal.id);
        self.supports_level(level::DEFAULT_RESCUE)
            && report.is_some_and(|it| it.services.iter().all(|it| it.kind != ServiceKind::Pbx))
            && principals.all(|it| self.is_connector_of(it, id) == (*it == served))
    }
}
