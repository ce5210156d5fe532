//! Conferences between customer, agent and consulted colleagues, and muting.

use super::Call;
use super::reconcile::ConsultAudio;
use crate::ari::Request;
use crate::softphone::MUTED_VARIABLE;

impl Call {
    /// Returns whether a colleague is in conference with the customer and the agent.
    pub(super) fn is_conference(&self) -> bool {
        self.consults
            .values()
            .any(|consult| consult.audio == ConsultAudio::Both && consult.leg.is_some())
    }

    /// Brings the consulted colleague into a conference.
    pub(super) fn start_conference(&mut self, consultation: &str) {
        self.reset_key_transfer();
        if let Some(consult) = self.consults.get_mut(consultation) {
            consult.audio = ConsultAudio::Both;
        }
    }

    /// Puts a consulted colleague on hold, or retrieves them.
    pub(super) fn hold_colleague(&mut self, consultation: &str, is_held: bool) {
        if let Some(consult) = self.consults.get_mut(consultation) {
            consult.audio = match consult.audio {
                _ if is_held => ConsultAudio::Nobody,
                ConsultAudio::Nobody => ConsultAudio::Agent,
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
            self.mute_channel(&channel, is_muted);
        }
    }

    pub(super) fn mute_channel(&mut self, channel: &str, is_muted: bool) {
        self.request(Request::mute(channel, is_muted));
        if self.legs().any(|leg| leg.channel == channel && leg.is_softphone) {
            let value = if is_muted { "yes" } else { "" };
            self.request(Request::set_variable(channel, MUTED_VARIABLE, value));
        }
    }
}
