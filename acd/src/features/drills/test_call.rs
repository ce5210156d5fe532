//! Chooses the connector that places a drill's test call.

use crate::ids::{PrincipalId, SiteId};
use crate::state::centre::Centre;

impl Centre {
    /// Returns the connector that must place the running drill's test call, or `None` if no test
    /// call is due or no suitable connector is connected.
    ///
    /// The connector is never at the drilled site, and preferably at a site in service.
    pub fn test_call_connector(&self) -> Option<&PrincipalId> {
        let drill = self.failing_drill()?;
        if drill.plan.test_call.is_none() || drill.facts.test_call.is_some() {
            return None;
        }
        let is_out = |site: &SiteId| self.site(site).is_none_or(|site| site.state.is_out());
        let suitable = self.connectors().filter(|(_, site)| *site != drill.site());
        suitable.min_by_key(|(id, site)| (is_out(site), *id)).map(|(id, _)| id)
    }
}
