//! Applies a pause key that the agent pressed while the connector was down.
//!
//! A missed key pauses but never resumes, because an agent who hears no beeps may repeat it.

use super::{Call, CallAction};
use crate::ari::key_log;
use crate::recording_upload::PartEvent;

impl Call {
    pub(super) fn read_key_log(&mut self) {
        if let Some(leg) = &self.leg
            && self.is_being_recorded()
            && !self.context.config.recordings.pause_key.is_empty()
        {
            self.actions.push(CallAction::ReadKeyLog(leg.channel.clone()));
        }
    }

    /// Handles the unhandled `digits` of the agent's `channel`.
    pub fn on_key_log(&mut self, channel: String, digits: &str) {
        let has_missed_pause = digits.contains(&self.context.config.recordings.pause_key);
        // The pause also applies if the agent has since transferred the call.
        if has_missed_pause {
            self.on_record_request(false);
        }
        if self.leg.as_ref().is_none_or(|leg| leg.channel != channel) {
            return;
        }
        self.recording.has_key_log = true;
        // The upload of a part that has ended still needs the log.
        if has_missed_pause && self.is_being_recorded() {
            self.request(key_log::clear(&channel));
        }
        self.report_part_event(PartEvent::KeysChecked { channel, has_missed_pause });
    }

    /// Clears the log after the handled `digits`, unless they end with the start of the pause key.
    pub(super) fn trim_key_log(&mut self, digits: &str) {
        let key = &self.context.config.recordings.pause_key;
        let is_incomplete = !digits.ends_with(key.as_str())
            && key.char_indices().skip(1).any(|(at, _)| digits.ends_with(&key[..at]));
        if let Some(leg) = &self.leg
            && self.recording.has_key_log
            && !self.pbx.is_uncertain
            && !is_incomplete
        {
            self.request(key_log::clear(&leg.channel));
        }
    }
}
