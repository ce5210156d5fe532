//! DTMF tones from the keypad of an agent's desktop.
//!
//! The recording is muted while they play, because in-band tones and their echo are audio.

use std::collections::VecDeque;
use std::time::Duration;

use proto::stored::v1::contact_event::DtmfRequested;

use super::consult::ConsultedParty;
use super::{Call, CallTimer};
use crate::ari::Request;

/// Number of request ids that a call remembers in order to recognise retries.
const REMEMBERED_IDS: usize = 16;
/// ARI's default length of a tone and of the gap after it.
const DIGIT_TIME: Duration = Duration::from_millis(200);
/// How long the recording stays muted after a request's tones, for their echo and Asterisk's delay.
const ECHO_TIME: Duration = Duration::from_millis(400);

/// The keypad's requests in one call.
#[derive(Default)]
pub(super) struct KeypadTones {
    /// The ids of the latest requests, oldest first.
    played: VecDeque<u64>,
    /// While tones play, the length of those that Asterisk has queued behind the running timer's.
    queued: Option<Duration>,
}

impl KeypadTones {
    pub(super) fn is_playing(&self) -> bool {
        self.queued.is_some()
    }
}

impl Call {
    /// Plays tones to the customer, or to the external party if `contact` is a consultation. A retry
    /// plays nothing, because a repeated digit would select a different option in an IVR menu.
    pub(super) fn send_dtmf(&mut self, contact: &str, request: &DtmfRequested) {
        let played = &mut self.keypad.played;
        if played.contains(&request.id) {
            return;
        }
        if played.len() == REMEMBERED_IDS {
            played.pop_front();
        }
        played.push_back(request.id);
        let channel = match self.consults.get(contact) {
            None => self.line().filter(|_| contact == self.contact),
            Some(consult) => {
                let is_external = matches!(consult.party, ConsultedParty::External { .. });
                consult.leg.as_ref().filter(|_| is_external).map(|leg| leg.channel.clone())
            }
        };
        if let Some(channel) = channel {
            self.mask_tones(DIGIT_TIME * request.digits.len() as u32);
            self.update_recorder_mutes();
            self.request(Request::send_dtmf(&channel, &request.digits));
        }
    }

    fn mask_tones(&mut self, length: Duration) {
        match &mut self.keypad.queued {
            Some(queued) => *queued += length,
            None => {
                self.keypad.queued = Some(Duration::ZERO);
                self.set_timer(length + ECHO_TIME, CallTimer::TonesPlayed);
            }
        }
    }

    pub(super) fn on_tones_played(&mut self) {
        if let Some(queued) = self.keypad.queued.take().filter(|queued| !queued.is_zero()) {
            self.mask_tones(queued);
        }
    }
}
