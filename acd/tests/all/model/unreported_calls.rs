//! Accepted calls whose connector cannot report their result.

use acd::channel::Channel;
use acd::event::{OfferEnd, SiteState};
use acd::ids::{ContactId, SiteId};
use acd::limits;

use super::Model;
use super::entities::Stage;

impl Model {
    /// Returns the site of the connector that is bridging a customer's call, from level 7.
    fn bridging_site(&self, id: &ContactId) -> Option<SiteId> {
        let contact = self.c(id);
        let is_bridging = contact.stage == Stage::Accepted && contact.consult_of.is_none();
        self.connector_site(&contact.ingress).filter(|_| is_bridging && self.feature_level >= 7)
    }

    fn agent_site(&self, id: &ContactId) -> Option<&SiteId> {
        self.agents[&self.c(id).with.as_ref()?.agent].works_at()
    }

    fn is_result_unknown(&self, id: &ContactId) -> bool {
        self.bridging_site(id).is_some() && self.is_ingress_lost(&self.c(id).ingress)
    }

    pub fn outlasts_session(&self, id: &ContactId) -> bool {
        let Some(site) = self.bridging_site(id) else { return false };
        let is_site_lost = self.sites.get(&site).is_some_and(|it| it.state == SiteState::Lost);
        self.agent_site(id).is_none()
            && (self.c(id).is_outbound() || self.is_result_unknown(id) || is_site_lost)
    }

    /// Returns whether the connect timeout is postponed for a disconnected connector.
    pub fn awaits_result(&self, id: &ContactId) -> bool {
        let contact = self.c(id);
        let Some(with) = contact.with.as_ref().filter(|_| self.is_result_unknown(id)) else {
            return false;
        };
        let (waited, agent_site) = (self.now.since(with.offered), self.agent_site(id));
        let is_callback = contact.queueing_channel() == Channel::Callback;
        let is_local = agent_site == self.bridging_site(id).as_ref();
        waited < limits::CALLED_BACK_FOR
            && (contact.is_outbound()
                || is_callback
                    && (agent_site.is_none() || is_local && waited < limits::CALLING_FOR))
    }

    /// Ends an unanswered outbound call without a report from its connector.
    pub fn give_up_call(&mut self, id: &ContactId) {
        if self.is_result_unknown(id) {
            self.end_offer(id, OfferEnd::IngressLost);
            self.strand(id);
        } else {
            self.end_call(id, None);
        }
    }
}
