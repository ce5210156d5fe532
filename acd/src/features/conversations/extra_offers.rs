//! Written offers that an agent receives during other work.
//!
//! Missing such an offer does not show that the agent is away, so it pauses no medium.

use super::limits;
use crate::agent::Agent;
use crate::contact::Contact;
use crate::event::{ContactEvent, Event};
use crate::level;
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    fn has_answered_work(&self, agent: &Agent) -> bool {
        agent.work.iter().any(|slot| self.contacts.get(*slot).stage.is_live())
    }

    /// Marks the offers that overlap other work, according to the events from position `first` on.
    /// That work may end just before the offer expires.
    pub(super) fn mark_extra_offers(&mut self, first: usize) {
        if !self.supports_level(level::EXTRA_OFFERS) {
            return;
        }
        for event in &self.events[first..] {
            let Event::Contact { contact, what } = event else { continue };
            let (ContactEvent::Offered { agent, .. } | ContactEvent::Connected { agent, .. }) =
                what
            else {
                continue;
            };
            let Some(agent) = self.agents.by_key(agent.as_str()) else { continue };
            let is_working = self.has_answered_work(agent);
            let live = &mut self.features.conversations.live;
            for work in agent.work.iter().map(|slot| self.contacts.get(*slot)) {
                if !work.stage.is_live()
                    && (is_working || work.id == *contact)
                    && let Some(slot) = live.find(work.id.as_str())
                {
                    live.get_mut(slot).is_extra_offer = is_working;
                }
            }
        }
    }

    /// Returns whether the contact's offer that `agent` has just missed was an extra offer.
    pub(crate) fn was_extra_offer(&self, slot: Slot<Contact>, agent: Slot<Agent>) -> bool {
        let contact = self.contacts.get(slot);
        self.supports_level(level::EXTRA_OFFERS)
            && !contact.channel.needs_bridging()
            && (self.has_answered_work(self.agents.get(agent))
                || self.conversation(&contact.id).is_some_and(|it| it.is_extra_offer))
    }

    /// Shortens the cool-down of a conversation's last offer. Other agents still get the first
    /// chance, but the agent does not sit idle after finishing their work.
    pub(crate) fn shorten_cool_down(&mut self, slot: Slot<Contact>) {
        let latest = self.clocks.now.plus(limits::EXTRA_OFFER_COOL_DOWN_MAX);
        if self.is_conversation(slot)
            && let Some(offer) = self.contacts.get_mut(slot).past_offers.last_mut()
        {
            offer.excluded_until = offer.excluded_until.min(Some(latest));
        }
    }
}
