//! Accepted calls whose connector cannot report their result.
//!
//! The connector may have bridged such a call, so the offer stays valid, and the late reports apply
//! as usual. An offer that has ended never becomes valid again: the connector's claim then closes the
//! contact as orphaned, which shows that the customer was served.

use crate::contact::{Contact, Engagement, Stage};
use crate::event::{OfferEnd, SiteState};
use crate::record::Outcome;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::{level, limits};

impl Centre {
    /// Returns whether `contact` is a customer's call that a connector bridges.
    fn has_late_result(&self, contact: &Contact) -> bool {
        self.supports_level(level::LATE_CALL_RESULTS)
            && contact.consult_of().is_none()
            && self.site_of_connector(&contact.ingress).is_some()
    }

    fn is_result_unknown(&self, contact: &Contact) -> bool {
        self.has_late_result(contact) && self.is_ingress_detached(&contact.ingress)
    }

    /// Returns whether an accepted call stays with an agent whose session is lost. Ending the offer
    /// would not help the customer: an outbound call has no other agent, and an unreachable
    /// connector rings none. An island starts by losing all sessions and streams.
    pub(crate) fn outlasts_session(&self, contact: &Contact, with: Engagement) -> bool {
        let site = self.site_of_connector(&contact.ingress).and_then(|id| self.site(id));
        self.has_late_result(contact)
            && self.agents.get(with.agent).live_session().is_none()
            && (contact.is_outgoing()
                || self.island.is_some()
                || self.is_ingress_detached(&contact.ingress)
                || site.is_some_and(|site| site.state == SiteState::Lost))
    }

    /// Postpones the connect timeout of an outbound call or callback whose connector is
    /// disconnected. Returns `false` if the timeout applies.
    ///
    /// An agent cannot end a callback that is being dialled, so a connected agent waits only briefly,
    /// and only at the connector's site.
    pub(crate) fn postpone_connect_timeout(&mut self, slot: Slot<Contact>) -> bool {
        let contact = self.contacts.get(slot);
        let Stage::Accepted { with, .. } = contact.stage else { return false };
        if !self.is_result_unknown(contact) {
            return false;
        }
        let longest = match self.agents.get(with.agent).live_session() {
            _ if contact.is_outgoing() => limits::CALLED_BACK_FOR,
            // An island or a rescue takes over an inbound call.
            _ if !self.is_pending_callback(slot) => return false,
            None => limits::CALLED_BACK_FOR,
            Some(at) if self.is_connector_of(&contact.ingress, self.sites.get(at.site).id()) => {
                limits::CALLING_FOR
            }
            Some(_) => return false,
        };
        if self.clocks.now >= with.offered.plus(longest) {
            return false;
        }
        let deadline = self.attended_time_after(limits::KEPT_CALL_SEEN_AFTER);
        self.contacts.get_mut(slot).stage = Stage::Accepted { with, deadline };
        true
    }

    /// Takes an unanswered outbound call from its agent without a report from its connector. The call
    /// is stranded if the connector is disconnected, and otherwise closed.
    pub(crate) fn give_up_outbound(&mut self, slot: Slot<Contact>, with: Engagement) {
        if self.is_result_unknown(self.contacts.get(slot)) {
            self.end_offer(slot, with, OfferEnd::IngressLost);
            self.strand(slot);
        } else {
            self.close_failed_outbound(slot, with, None);
        }
    }

    /// Returns the outcome of a rescue callback whose only attempt has ended without a report.
    pub(crate) fn unreported_rescue_outcome(&self, slot: Slot<Contact>) -> Outcome {
        match self.is_result_unknown(self.contacts.get(slot)) {
            true => Outcome::LostIngress,
            false => Outcome::Unreached,
        }
    }
}
