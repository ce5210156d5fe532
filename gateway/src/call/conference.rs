//! Conferences between customer, agent and consulted colleagues, and muting.

use super::Call;
use super::comparison::With;
use crate::ari::Request;

impl Call {
    /// Returns whether a colleague is in conference with the customer and the agent.
    pub(super) fn is_conference(&self) -> bool {
        self.consults.values().any(|consult| consult.with == With::Both && consult.leg.is_some())
    }

    /// Brings the consulted colleague into a conference.
    pub(super) fn confer(&mut self, question: &str) {
        if let Some(consult) = self.consults.get_mut(question) {
            consult.with = With::Both;
        }
    }

    /// Puts a consulted colleague on hold, or retrieves them.
    pub(super) fn hold_colleague(&mut self, question: &str, is_held: bool) {
        if let Some(consult) = self.consults.get_mut(question) {
            consult.with = match consult.with {
                _ if is_held => With::Nobody,
                With::Nobody => With::Agent,
                with => with,
            };
        }
    }

    /// Mutes or unmutes the agent or a consulted colleague.
    pub(super) fn mute(&mut self, contact: &str, is_muted: bool) {
        let leg = match contact == self.contact {
            true => self.leg.as_mut(),
            false => self.consult_leg(contact),
        };
        if let Some(leg) = leg {
            leg.is_muted = is_muted;
            let channel = leg.channel.clone();
            self.ask(Request::mute(&channel, is_muted));
        }
    }
}
