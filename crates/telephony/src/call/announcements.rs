//! Announcements for waiting callers: queue position, estimated wait and the callback offer.
//!
//! These use Asterisk's stock prompts, which exist in many languages and are selected by the
//! channel's language.

use std::time::Duration;

use super::leg::LegStage;
use super::pbx_state::ChannelAudio;
use super::{Call, CallAction, CallTimer, ContactState};
use crate::ari::Request;

/// A customer's queue position and estimated wait.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct QueueEstimate {
    /// The number of customers ahead in the queue.
    pub ahead: u32,
    /// The customer's estimated wait for an agent, if known.
    pub wait: Option<Duration>,
}

impl Call {
    /// Schedules the next queue position announcement, if the customer is waiting in the queue and
    /// none is scheduled yet.
    pub(super) fn schedule_announcement(&mut self) {
        let sound = self.line().map(|line| self.pbx.audio(&line));
        let hears_queue =
            matches!(sound, Some(ChannelAudio::Music | ChannelAudio::Announcement(_)));
        // Music also plays on hold and before the cluster has responded, when there is nothing to
        // announce.
        let is_on_hold = self.leg.as_ref().is_some_and(|leg| leg.stage == LegStage::Talking);
        if !hears_queue || is_on_hold || self.contact_state == ContactState::Enqueuing {
            self.arrival.announcement = 0;
        } else if self.arrival.announcement == 0
            && let Some(every) = self.context.config.waiting.announce_interval
        {
            self.id_counter += 1;
            self.arrival.announcement = self.id_counter;
            self.set_timer(every, CallTimer::Announce(self.id_counter));
        }
    }

    pub(super) fn on_announcement_due(&mut self, count: u32) {
        if count != self.arrival.announcement {
            return;
        }
        match self.is_waiting() {
            true => self.actions.push(CallAction::LookUpEstimate),
            // An agent's phone is ringing, so announce later.
            false => self.arrival.announcement = 0,
        }
    }

    /// Announces the queue position, the estimated wait and any callback option to the waiting
    /// caller. `estimate` is `None` if the cluster did not respond; the next announcement tries
    /// again.
    pub fn announce(&mut self, estimate: Option<QueueEstimate>) {
        let mut media = estimate.map(estimate_prompts).unwrap_or_default();
        if self.offers_callback() {
            let offer = self.context.config.waiting.callback_prompt.as_ref();
            media.extend(offer.map(|sound| format!("sound:{sound}")));
        }
        let waits = self.is_waiting() && self.is_playing_queue_music() && !media.is_empty();
        let Some(line) = self.line().filter(|_| waits) else {
            self.arrival.announcement = 0;
            return;
        };
        let interval = self.context.config.waiting.announce_interval;
        self.interrupt_prompt_music(&line, interval.unwrap_or_default());
        let playback = self.new_id("say");
        self.actions.push(CallAction::OwnChannel(playback.clone()));
        self.request(Request::play(&line, &playback, &media));
        // Asterisk starts the music after the announcement, even if the connector has exited by
        // then.
        self.request(Request::start_music(&line, &self.context.config.waiting.music));
        self.pbx.line(&line).audio = ChannelAudio::Announcement(playback);
    }

    /// Handles the end of a playback. If it was a queue announcement, the caller's music resumes.
    /// If it was the agent's monitoring warning beep, the supervisor is connected.
    pub fn on_playback_finished(&mut self, playback: &str) {
        if playback == self.abandon_playback_id() {
            return self.on_abandon_message_played();
        }
        if let Some(snoop) = self.on_beep_finished(playback) {
            return self.start_monitoring(&snoop);
        }
        let Some(line) = self.line() else { return };
        if self.on_prompt_finished(&line, playback) {
            return;
        }
        if self.pbx.audio(&line) == ChannelAudio::Announcement(playback.to_owned()) {
            self.pbx.line(&line).audio = ChannelAudio::Music;
            self.arrival.announcement = 0;
        }
    }
}

/// Returns the media URIs of Asterisk's stock prompts that announce a caller's queue position and
/// estimated wait.
fn estimate_prompts(estimate: QueueEstimate) -> Vec<String> {
    let sound = |name: &str| format!("sound:queue-{name}");
    let mut media = match estimate.ahead {
        0 => vec![sound("youarenext")],
        ahead => vec![sound("thereare"), number(u64::from(ahead) + 1), sound("callswaiting")],
    };
    // A wait of up to a minute adds nothing to the queue position.
    if let Some(minutes) = estimate.wait.map(|wait| wait.as_secs().div_ceil(60)).filter(|m| *m > 1)
    {
        media.extend([sound("holdtime"), number(minutes), sound("minutes")]);
    }
    media
}

/// Returns the media URI that speaks `number`, preferring a single sound file.
///
/// Asterisk cannot interrupt a number that it composes from several files. An answering agent, and
/// all other calls, would have to wait for it to end.
fn number(number: u64) -> String {
    match number {
        0..=20 => format!("sound:digits/{number}"),
        _ => format!("number:{number}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn common_announcements_are_interruptible() {
        let estimate = QueueEstimate { ahead: 3, wait: Some(Duration::from_secs(400)) };
        let prompts =
            "queue-thereare digits/4 queue-callswaiting queue-holdtime digits/7 queue-minutes";
        let prompts: Vec<String> = prompts.split(' ').map(|name| format!("sound:{name}")).collect();
        assert_eq!(estimate_prompts(estimate), prompts);
    }
}
