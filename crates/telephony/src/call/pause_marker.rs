//! Keeps a recording's pause with the customer's channel.
//!
//! The channel outlives agents, contacts and connectors. Its marker therefore carries the pause
//! through a restart, and through the dial plan into another queue.

use super::Call;
use crate::ari::{Channel, Request};

const VARIABLE: &str = "QC_RECORDING";
/// The format of an agent's channel, without a part's name.
const PAUSED: &str = ",paused";

/// Returns whether the recording of the customer on `channel` is paused.
pub(super) fn is_marked(channel: &Channel) -> bool {
    channel.variable(VARIABLE) == Some(PAUSED)
}

impl Call {
    /// Sets or clears the marker on the customer's current channel.
    pub(super) fn reconcile_pause_marker(&mut self) {
        let is_paused = self.recording.is_paused;
        if !is_paused && self.marked_channel.is_none() {
            return;
        }
        let Some(line) = self.line() else { return };
        let wanted = is_paused.then(|| line.clone());
        if self.marked_channel != wanted {
            self.marked_channel = wanted;
            let value = if is_paused { PAUSED } else { "" };
            self.request(Request::set_variable(&line, VARIABLE, value));
        }
    }

    /// Repeats the latest change of the marker, which may have been lost with the link to Asterisk.
    pub(super) fn invalidate_pause_marker(&mut self) {
        if self.recording.is_paused || self.recording_reference().is_some() {
            self.marked_channel = Some(String::new());
        }
    }

    /// Pauses the recording if this call was dialled on a phone whose other call is paused. The agent
    /// may repeat the customer's details in it, or join the two calls on the phone.
    pub fn inherit_pause<'a>(&mut self, mut others: impl Iterator<Item = &'a Call>) {
        let phone = self.standby_leg.as_ref().map_or(&self.arrival.endpoint, |leg| &leg.endpoint);
        let is_paused =
            |call: &Call| call.recording.is_paused && call.agent_phone() == Some(phone.as_str());
        self.recording.is_paused |= !phone.is_empty() && others.any(is_paused);
    }
}
