//! Computes routing decisions without applying them, for benchmarks.

use crate::agent::Agent;
use crate::channel::{Media, Medium};
use crate::contact::Contact;
use crate::ids::{AgentId, ContactId};
use crate::state::centre::Centre;
use crate::table::Slot;

impl Centre {
    /// Looks up a contact's table slot, for use in routing benchmarks.
    #[doc(hidden)]
    pub fn probe_contact(&self, id: &ContactId) -> Option<Slot<Contact>> {
        self.contacts.find(id.as_str())
    }

    /// Looks up an agent's table slot, for use in routing benchmarks.
    #[doc(hidden)]
    pub fn probe_agent(&self, id: &AgentId) -> Option<Slot<Agent>> {
        self.agents.find(id.as_str())
    }

    /// Returns the agent that a contact with the same routing requirements as `contact` would be
    /// matched with now.
    #[doc(hidden)]
    pub fn probe_best_agent(&self, contact: Slot<Contact>) -> Option<Slot<Agent>> {
        let key = self.demand_key(self.contacts.get(contact));
        self.matcher.probe_best_agent(&key, contact, self.match_view())
    }

    /// Returns the contact that `agent` would be offered if capacity for `medium` were freed now.
    #[doc(hidden)]
    pub fn probe_best_contact(&self, agent: Slot<Agent>, medium: Medium) -> Option<Slot<Contact>> {
        let media = Media::of(&[medium]);
        self.matcher.best_contact_in_media(agent, media, self.match_view())
    }
}
