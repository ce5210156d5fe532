//! Browser softphones: replacement legs and call quality.
//!
//! A page selects its softphone whenever it connects to a gateway, and names that gateway's site.
//! The session's site is no substitute, because a gateway can use another site's node.

use crate::agent::Agent;
use crate::apply::Outcome;
use crate::call_quality::CallQuality;
use crate::channel::Medium;
use crate::config::Phone;
use crate::contact::{Contact, Stage};
use crate::event::ContactEvent;
use crate::event_history::HistoryEvent;
use crate::reply::Reply;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    /// Requests a replacement leg for each call on the agent's softphone.
    pub(super) fn ring_again(&mut self, slot: Slot<Agent>, softphone: &Phone) {
        let agent = self.agents.get(slot);
        if agent.left_phone.is_some() {
            return; // The call stays on the agent's previous phone.
        }
        let (id, rings_on_offer) = (agent.id().clone(), agent.has_phone_alone());
        for call in agent.work.clone() {
            let contact = self.contacts.get(call);
            let answers = match contact.stage {
                Stage::Offered { .. } if rings_on_offer => true,
                Stage::Accepted { .. } | Stage::Connected { .. } | Stage::Held { .. } => false,
                _ => continue,
            };
            // An external consultation shares the leg of the customer's call.
            let has_leg = contact.channel.medium() == Medium::Voice && !contact.asks_outside();
            if has_leg && let Some(with) = contact.engagement_of(slot) {
                let (token, agent, phone) = (with.token, id.clone(), softphone.clone());
                self.emit_contact_event(
                    call,
                    ContactEvent::RingAgain { token, agent, phone, answers },
                );
            }
        }
    }

    /// Stores a connection's figures in the call's history, unless it has newer ones.
    pub(crate) fn record_quality(&mut self, slot: Slot<Contact>, quality: CallQuality) -> Outcome {
        quality.validate()?;
        let contact = self.contacts.get(slot);
        let is_answered = matches!(
            contact.stage,
            Stage::Connected { .. } | Stage::Held { .. } | Stage::WrapUp { .. }
        );
        if contact.channel.medium() != Medium::Voice || !is_answered {
            return Err(self.wrong_state(slot));
        }
        match self.contacts.get_mut(slot).way.quality_mut(quality.connection) {
            Some(stored) if stored.packets > quality.packets => {}
            Some(stored) => *stored = quality,
            None => self.append_history(slot, None, HistoryEvent::CallQuality(quality)),
        }
        Ok(Reply::Done)
    }
}
