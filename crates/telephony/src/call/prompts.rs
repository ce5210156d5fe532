//! Prompts for callers: the emergency message, and a queue's greeting, periodic announcement and
//! music.
//!
//! The introduction (emergency message and greeting) is played in full before the call is enqueued,
//! so that an available agent does not cut it short. Everything else is interrupted by an agent.
//!
//! Each playback counts as a [`ChannelAudio::Announcement`] and is followed by music on hold, which
//! the caller hears if the playback fails or the connector exits.

use std::time::Duration;

use proto::stored::v1::contact_event::Event as Happened;

use super::customer::UNATTENDED_WAIT_MAX;
use super::leg::LegStage;
use super::pbx_state::ChannelAudio;
use super::{Call, CallAction, CallTimer, ContactState};
use crate::ari::{Channel, Request};
use crate::flow_state::FLOW_VARIABLE;
use crate::prompts::PromptMedia;

/// The number of playback ids that a channel uses in turn. The ids are predictable so that a
/// restarted connector can stop a playback, which would otherwise block the channel until it ends.
const PLAYBACK_SLOTS: usize = 4;
/// How long after its expected end an introduction is abandoned.
const INTRODUCTION_MARGIN: Duration = Duration::from_secs(5);
/// Delay before a prompt is played to a channel that has just left a bridge or been recovered, and
/// before a periodic announcement is retried.
const SETTLING_TIME: Duration = Duration::from_millis(500);

/// The prompts that a caller has yet to hear before entering the queue.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Introduction {
    emergency_message: bool,
    greeting: bool,
}

impl Introduction {
    /// Returns the introduction of a caller who enters a queue on `channel`. A caller who comes
    /// from an IVR flow or another queue has heard the emergency message there.
    pub(super) fn of(channel: &Channel) -> Self {
        let has_heard =
            [FLOW_VARIABLE, "QC_CONTACT"].iter().any(|name| channel.variable(name).is_some());
        Self { emergency_message: !has_heard, greeting: true }
    }
}

/// A timer for a call's prompts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PromptTimer {
    /// Asterisk has not reported the end of the introduction in time.
    IntroductionOverdue,
    /// The periodic announcement is due.
    Periodic,
    /// The channel is ready for prompts.
    Settled,
}

#[derive(Debug, PartialEq, Eq)]
enum PromptKind {
    Introduction,
    Periodic,
    Music(PromptMedia),
}

/// Whether the customer's channel can start a playback.
#[derive(Debug, Default, PartialEq, Eq)]
enum Readiness {
    #[default]
    Ready,
    /// The channel was in a bridge, or was recovered from a previous connector.
    Unsettled,
    /// Waiting for [`PromptTimer::Settled`].
    Settling,
}

/// The state of a call's prompts.
#[derive(Debug, Default)]
pub(super) struct PromptState {
    /// The id and kind of the current playback.
    playing: Option<(String, PromptKind)>,
    /// The number of playbacks so far.
    count: usize,
    /// The queue that the cluster last named, which after a transfer is not the queue of arrival.
    queue: Option<String>,
    readiness: Readiness,
    is_periodic_scheduled: bool,
    /// Where interrupted music resumes.
    music_offset: Duration,
    /// Whether Asterisk failed to play the queue's music, which is then not tried again.
    has_music_failed: bool,
    /// Whether the channel's time limit has been set for the music since its last renewal was due.
    pub is_time_limit_current: bool,
}

fn playback_id(line: &str, count: usize) -> String {
    format!("qc-prompt-{line}-{}", count % PLAYBACK_SLOTS)
}

impl Call {
    pub(super) fn current_queue(&self) -> &str {
        self.prompts.queue.as_ref().unwrap_or(&self.arrival.queue)
    }

    pub(super) fn find_prompt(&self, prompt: &acd::PromptId) -> Option<PromptMedia> {
        self.context.prompts.find(prompt, self.arrival.language.as_ref())
    }

    /// Tracks the queue in which the customer waits.
    pub(super) fn note_queue(&mut self, event: &Happened) {
        if let Happened::Queued(queue) = event {
            self.prompts.queue = Some(queue.clone());
        }
    }

    /// Answers a new call and plays its introduction. Returns `false` if there is none.
    pub(super) fn start_introduction(&mut self, line: &str) -> bool {
        let Introduction { emergency_message, greeting } =
            std::mem::take(&mut self.arrival.introduction);
        let library = &self.context.prompts;
        let emergency_message = library.emergency_message().filter(|_| emergency_message);
        let greeting = library.of_queue(self.current_queue()).greeting.filter(|_| greeting);
        let prompts = emergency_message.into_iter().chain(greeting);
        let media: Vec<_> = prompts.filter_map(|prompt| self.find_prompt(&prompt)).collect();
        if media.is_empty() {
            return false;
        }
        let duration: Duration = media.iter().map(|media| media.duration).sum();
        self.stop_audio(line, &ChannelAudio::Silence);
        self.extend_time_limit(line, duration);
        let uris: Vec<_> = media.into_iter().map(|media| media.uri).collect();
        self.play_prompt(line, PromptKind::Introduction, |id| Request::play(line, id, &uris));
        let overdue = CallTimer::Prompt(PromptTimer::IntroductionOverdue);
        self.set_timer(duration + INTRODUCTION_MARGIN, overdue);
        true
    }

    /// Lets the channel outlast a playback of `duration`. This must precede the playback, because
    /// Asterisk may not set a variable on a channel that is playing.
    fn extend_time_limit(&mut self, line: &str, duration: Duration) {
        self.request(Request::end_after(line, UNATTENDED_WAIT_MAX + duration));
        self.pbx.line(line).time_limit = Some(UNATTENDED_WAIT_MAX);
    }

    /// Stops the latest playback. It is stopped even if it seems to have ended, because that event
    /// may have been for an earlier playback with the same id.
    fn stop_prompt(&mut self, line: &str) {
        if self.prompts.count > 0 {
            self.request(Request::stop_playing(&playback_id(line, self.prompts.count)));
        }
    }

    fn play_prompt(&mut self, line: &str, kind: PromptKind, play: impl FnOnce(&str) -> Request) {
        self.prompts.count += 1;
        let id = playback_id(line, self.prompts.count);
        self.actions.push(CallAction::OwnChannel(id.clone()));
        self.request(play(&id));
        self.request(Request::start_music(line, &self.context.config.waiting.music));
        self.pbx.line(line).audio = ChannelAudio::Announcement(id.clone());
        self.prompts.playing = Some((id, kind));
    }

    /// Returns whether the caller hears the introduction, and has not been enqueued.
    pub(super) fn is_playing_introduction(&self) -> bool {
        matches!(self.prompts.playing, Some((_, PromptKind::Introduction)))
            && self.contact_state == ContactState::NotEnqueued
    }

    /// Returns whether the customer hears the queue's own music.
    pub(super) fn is_playing_prompt_music(&self) -> bool {
        matches!(self.prompts.playing, Some((_, PromptKind::Music(_))))
    }

    /// Stops the queue's own music for an announcement that is repeated every `interval`.
    pub(super) fn interrupt_prompt_music(&mut self, line: &str, interval: Duration) {
        if self.is_playing_prompt_music() {
            self.stop_prompt(line);
            // A call has no clock, so this approximates how long the music has played.
            self.prompts.music_offset += interval;
        }
    }

    /// Stops the prompt that a previous connector may have left playing.
    pub(super) fn stop_inherited_prompt(&mut self) {
        self.arrival.introduction = Introduction::default();
        let Some(line) = self.line().filter(|line| self.pbx.is_alone(line)) else { return };
        if !self.context.prompts.is_unused() {
            for slot in 0..PLAYBACK_SLOTS {
                self.request(Request::stop_playing(&playback_id(&line, slot)));
            }
            self.prompts.readiness = Readiness::Unsettled;
        }
    }

    /// Enqueues the call after its introduction, and starts the queue's music and periodic
    /// announcement while the customer waits.
    pub(super) fn reconcile_prompts(&mut self) {
        let Some(line) = self.line() else { return };
        let audio = self.pbx.audio(&line);
        let has_ended = |(id, _): &mut (String, _)| audio != ChannelAudio::Announcement(id.clone());
        if let Some((_, PromptKind::Introduction)) = self.prompts.playing.take_if(has_ended)
            // The cluster's verdict may have caused an earlier enqueue.
            && self.contact_state == ContactState::NotEnqueued
        {
            self.enqueue();
        }
        let has_agent = self.leg.as_ref().is_some_and(|leg| leg.stage >= LegStage::Talking);
        if has_agent || self.pbx.bridge_of(&line).is_some() {
            self.prompts.readiness = Readiness::Unsettled;
            self.prompts.is_time_limit_current = false;
            return;
        }
        let prompts = self.context.prompts.of_queue(self.current_queue());
        if prompts == Default::default() || !self.is_playing_queue_music() {
            return;
        }
        if self.prompts.readiness != Readiness::Ready {
            if std::mem::replace(&mut self.prompts.readiness, Readiness::Settling)
                == Readiness::Unsettled
            {
                self.set_timer(SETTLING_TIME, CallTimer::Prompt(PromptTimer::Settled));
            }
            return;
        }
        if let Some(periodic) = &prompts.periodic_announcement
            && self.is_waiting()
        {
            self.schedule_periodic(Duration::from_millis(periodic.interval.0));
        }
        let music = prompts.music.filter(|_| !self.prompts.has_music_failed);
        if let Some(music) = music.and_then(|music| self.find_prompt(&music)) {
            self.play_music(&line, music);
        }
    }

    fn schedule_periodic(&mut self, after: Duration) {
        if !std::mem::replace(&mut self.prompts.is_periodic_scheduled, true) {
            self.set_timer(after, CallTimer::Prompt(PromptTimer::Periodic));
        }
    }

    fn play_music(&mut self, line: &str, music: PromptMedia) {
        if matches!(&self.prompts.playing, Some((_, PromptKind::Music(now))) if *now == music) {
            return;
        }
        self.stop_prompt(line);
        if !std::mem::replace(&mut self.prompts.is_time_limit_current, true) {
            self.extend_time_limit(line, music.duration);
        }
        let offset_ms = self.prompts.music_offset.as_millis() % music.duration.as_millis().max(1);
        let uri = [music.uri.clone()];
        let play = |id: &str| Request::play(line, id, &uri).starting_at(offset_ms);
        self.play_prompt(line, PromptKind::Music(music), play);
    }

    pub(super) fn on_prompt_timer(&mut self, timer: PromptTimer) {
        let Some(line) = self.line() else { return };
        match timer {
            PromptTimer::IntroductionOverdue => {
                if matches!(self.prompts.playing, Some((_, PromptKind::Introduction))) {
                    self.stop_audio(&line, &ChannelAudio::Silence);
                }
            }
            PromptTimer::Periodic => self.on_periodic_due(&line),
            PromptTimer::Settled if self.prompts.readiness == Readiness::Settling => {
                self.prompts.readiness = Readiness::Ready;
            }
            PromptTimer::Settled => {}
        }
    }

    fn on_periodic_due(&mut self, line: &str) {
        self.prompts.is_periodic_scheduled = false;
        let periodic = self.context.prompts.of_queue(self.current_queue()).periodic_announcement;
        let is_ready = self.is_waiting() && self.prompts.readiness == Readiness::Ready;
        let Some(periodic) = periodic.filter(|_| is_ready) else { return };
        if !self.is_playing_queue_music() {
            // The caller is hearing the queue position.
            return self.schedule_periodic(SETTLING_TIME);
        }
        if let Some(media) = self.find_prompt(&periodic.prompt) {
            self.interrupt_prompt_music(line, Duration::from_millis(periodic.interval.0));
            self.play_prompt(line, PromptKind::Periodic, |id| {
                Request::play(line, id, &[media.uri])
            });
        }
    }

    /// Handles the end of a playback. Returns `false` if it is not the call's current prompt.
    pub(super) fn on_prompt_finished(&mut self, line: &str, playback: &str) -> bool {
        let Some((_, kind)) = self.prompts.playing.as_ref().filter(|(id, _)| id == playback) else {
            return false;
        };
        if let PromptKind::Music(_) = kind {
            self.prompts.music_offset = Duration::ZERO;
        }
        self.pbx.line(line).audio = ChannelAudio::Music;
        true
    }

    /// Handles Asterisk's report that a playback failed, which precedes
    /// [`Self::on_playback_finished`].
    pub fn on_playback_failed(&mut self, playback: &str) {
        // A hang-up also fails the playback.
        if self.line().is_some()
            && self.prompts.playing.as_ref().is_some_and(|(id, _)| id == playback)
        {
            tracing::warn!(
                contact = self.contact,
                "Asterisk failed to play a prompt; check that res_http_media_cache is loaded and \
                 that its cache directory is writable"
            );
            self.prompts.has_music_failed |= self.is_playing_prompt_music();
        }
    }
}
