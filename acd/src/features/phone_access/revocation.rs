//! Ends the session and the conversations of an agent whose principal is revoked.

use alloc::vec::Vec;

use crate::contact::{Contact, Stage};
use crate::ids::{AgentId, PrincipalId};
use crate::rejection::Rejection;
use crate::state::centre::Centre;
use crate::table::Slot;
use crate::{level, limits};

impl Centre {
    /// Rejects an agent whose principal is revoked, regardless of the command's sender.
    pub(crate) fn check_agent_active(&self, agent: &AgentId) -> Result<(), Rejection> {
        let subject = self.subjects.by_key(agent.as_str());
        if self.supports_level(level::PHONE_ACCESS) && subject.is_some_and(|it| it.is_revoked()) {
            return Err(Rejection::IdentityRevoked { principal: agent.as_str().into() });
        }
        Ok(())
    }

    /// If `principal` is a revoked agent, logs them out and gives their customers to other agents.
    pub(crate) fn log_out_if_revoked(&mut self, principal: &PrincipalId) {
        let Some(slot) = self.agents.find(principal.as_str()) else { return };
        if self.check_agent_active(self.agents.get(slot).id()).is_ok() {
            return;
        }
        if self.agents.get(slot).session.is_some() {
            self.end_session(slot);
        }
        for contact in self.agents.get(slot).work.clone() {
            self.take_from_revoked_agent(contact);
        }
    }

    /// Applies [`Self::log_out_if_revoked`] to all principals, in id order.
    pub(crate) fn log_out_revoked_agents(&mut self) {
        let revoked = self.subjects.iter().filter(|subject| subject.is_revoked());
        let mut revoked: Vec<_> = revoked.map(|subject| subject.id.clone()).collect();
        revoked.sort();
        for principal in &revoked {
            self.log_out_if_revoked(principal);
        }
    }

    /// Ends a consultation, or transfers a customer back to their queue. A call whose connector is
    /// disconnected stays an orphan, because nothing could separate its parties.
    fn take_from_revoked_agent(&mut self, slot: Slot<Contact>) {
        // Transferring a contact also closes its consultations.
        let Some(contact) = self.contacts.try_get(slot) else { return };
        let (Stage::Connected { with, .. } | Stage::Held { with, .. }) = contact.stage else {
            return;
        };
        if contact.channel.needs_bridging() && self.is_ingress_detached(&contact.ingress) {
            return;
        }
        if contact.consult_of().is_some() {
            // Cannot fail, because the conversation is in progress.
            drop(self.end_conversation(slot));
        } else if contact.transfers < limits::TRANSFERS_PER_CONTACT_MAX {
            self.reassign_from_lost_agent(slot, with);
        }
    }
}
