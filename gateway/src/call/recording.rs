//! Call recording, controlled by the queue's rules, the agent's DTMF keys or the agent workspace.
//!
//! After a hold, consultation or transfer, customer and agent are in a new bridge. Each bridge is
//! one part, with its own file. The connector decides whether and where to record a part, since it
//! has the rules and the date.
//!
//! A variable on the agent's channel stores the last part's name and the agent's choices for a
//! restarted connector: `2026-12-21/pbx1-1797746878.0-2@support,paused`.

use std::time::Duration;

use proto::stored::v1::contact_command::{Command, SetRecording};

use super::{Act, Alarm, Asked, Call};
use crate::ari::Request;

/// Number of recent DTMF digits kept per agent. Key sequences are shorter than this.
const DTMF_DIGITS_MAX: usize = 8;
/// The beep that the agent hears: once when recording starts, twice when it stops.
const BEEP: &str = "sound:beep";
/// Bounds on how long beeps wait for the last DTMF tone to end.
///
/// Asterisk may report a digit before it has forwarded the end of the tone: it stretches short
/// tones to 80 ms, and plays out digits that arrived in a single message (`__ast_read` in
/// `channel.c`). Playing audio to the agent would swallow that end, and the customer would hear the
/// tone indefinitely.
const DTMF_DURATION_MIN: Duration = Duration::from_millis(80);
const DTMF_DURATION_MAX: Duration = Duration::from_secs(2);
/// Extra delay before beeps, to allow for a loaded Asterisk.
const BEEP_DELAY: Duration = Duration::from_millis(70);
/// The agent's choices, as written in the channel variable.
const WANTED: &str = "wanted";
const PAUSED: &str = "paused";

/// The recording state of a call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Recording {
    /// The part that is being recorded.
    part: Option<Recorded>,
    /// The name of the last part, or `None` if nothing has been recorded yet.
    last: Option<String>,
    /// Whether the agent requested recording, regardless of the queue's sampling rate.
    is_wanted: bool,
    /// Whether the agent has paused recording, for example while taking a card number.
    is_paused: bool,
    /// Whether the agent's request to record or pause awaits its confirmation beep.
    awaits_beep: bool,
    /// The agent's most recent DTMF digits.
    keys: String,
    /// The total number of digits that the agent has pressed.
    pressed: u32,
    /// The duration of the last digit.
    key_lasts: Duration,
    /// The number of beeps to play once the last digit ends.
    beeps: usize,
}

impl Recording {
    /// Returns the name prefix shared by all parts.
    fn place(&self) -> Option<String> {
        self.last.as_deref().and_then(split).map(|(place, _)| place.to_owned())
    }
}

/// Splits a part's name into the shared prefix and the part's number.
fn split(name: &str) -> Option<(&str, &str)> {
    let (name, _queue) = name.rsplit_once('@')?;
    name.rsplit_once('-')
}

/// A part that is being recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
struct Recorded {
    bridge: String,
    name: String,
    recorder: RecorderState,
}

/// Whether Asterisk has started recording a part.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RecorderState {
    Asked,
    Running,
}

/// A new part of a conversation, which may have to be recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Part {
    /// The queue whose rules apply.
    pub queue: String,
    /// The bridge of customer and agent.
    pub bridge: String,
    /// The name prefix of earlier parts.
    pub place: Option<String>,
    /// Whether the agent requested recording. The queue must also allow it.
    pub is_wanted: bool,
}

impl Call {
    /// Returns the bridge in which customer and agent are talking.
    pub(super) fn talk(&self) -> Option<&str> {
        let agent = &self.leg.as_ref()?.channel;
        let bridge = self.there.bridge_of(&self.line()?).filter(|bridge| bridge.has(agent))?;
        Some(&bridge.id)
    }

    fn part(&self) -> Option<&Recorded> {
        self.recording.part.as_ref().filter(|part| self.talk() == Some(&part.bridge))
    }

    /// Returns the recording name of the current part.
    pub(super) fn recorded(&self) -> Option<String> {
        self.part().map(|part| part.name.clone())
    }

    /// Returns whether the recorder has joined the conversation.
    pub(super) fn is_being_recorded(&self) -> bool {
        self.part().is_some_and(|part| part.recorder == RecorderState::Running)
    }

    /// Requests recording of the current part, at its start or on the agent's request.
    pub(super) fn record(&mut self) {
        let Some(bridge) = self.talk().map(str::to_owned) else { return };
        if !self.recording.is_paused {
            let (queue, place) = (self.arrival.queue.clone(), self.recording.place());
            let is_wanted = self.recording.is_wanted;
            self.acts.push(Act::Record(Part { queue, bridge, place, is_wanted }));
        }
    }

    /// Repeats the record request, which may have been lost while Asterisk was unreachable.
    pub(super) fn resend_record_request(&mut self) {
        match (self.recorded(), self.talk().map(str::to_owned)) {
            // Asterisk responds with 409 if the recording is already running.
            (Some(name), Some(bridge)) => {
                self.request_with_reply(Request::record(&bridge, &name), Asked::Recording);
            }
            _ => self.record(),
        }
    }

    /// Applies the recording decision for a part. `place` is the name prefix, or `None` if the part
    /// is not to be recorded.
    pub fn ruled(&mut self, part: Part, place: Option<String>) {
        let Part { queue, bridge, is_wanted, .. } = part;
        // The part may have ended in the meantime.
        if self.talk() != Some(&bridge) || self.recording.is_paused || self.recorded().is_some() {
            return;
        }
        let Some(place) = place else {
            // The agent may have pressed keys since.
            if is_wanted == self.recording.is_wanted {
                self.recording.is_wanted = false;
                self.beep(false);
            }
            return;
        };
        let number = bridge.rsplit('-').next().unwrap_or_default();
        let name = format!("{place}-{number}@{queue}");
        self.request_with_reply(Request::record(&bridge, &name), Asked::Recording);
        self.report_part_end();
        self.recording.last = Some(name.clone());
        self.recording.part = Some(Recorded { bridge, name, recorder: RecorderState::Asked });
        self.save_recording_state();
    }

    /// Stores the last part and the agent's choices in a channel variable, for the next connector.
    fn save_recording_state(&mut self) {
        let Some(phone) = self.leg.as_ref().map(|leg| leg.channel.clone()) else { return };
        let choices = [(self.recording.is_wanted, WANTED), (self.recording.is_paused, PAUSED)];
        let choices = choices.into_iter().filter(|(is_made, _)| *is_made).map(|(_, word)| word);
        let choices: Vec<_> = choices.collect();
        let last = self.recording.last.as_deref().unwrap_or_default();
        let noted = format!("{last},{}", choices.join(" "));
        self.ask(Request::set(&phone, "QC_RECORDING", &noted));
    }

    /// Handles the response to a record request.
    pub(super) fn on_record_response(&mut self, status: u16) {
        // 409 means that a previous connector started the recording.
        if !(200..300).contains(&status) && status != 409 {
            if self.recorded().is_some() {
                tracing::error!(contact = self.contact, status, "failed to record the call");
                self.recording.part = None;
            }
            return self.beep(false);
        }
        if let Some(place) = self.recording.place() {
            let reference = format!("{}:{place}-*", self.shared.config.site);
            let contact = self.contact.clone();
            self.tell(Command::SetRecording(SetRecording { contact, reference }));
        }
        // Joining the recorder stops any hold music that Asterisk was playing.
        if let Some(part) = &mut self.recording.part {
            part.recorder = RecorderState::Running;
        }
        match self.recorded().filter(|_| self.recording.is_paused) {
            // The agent paused before the recording had started.
            Some(name) => self.ask(Request::pause_recording(&name, true)),
            None => self.beep(true),
        }
    }

    /// Resumes recording from the state that a previous connector stored.
    pub(super) fn recover_recording(&mut self, noted: Option<&str>) {
        if let Some(noted) = noted {
            self.restore_recording(noted);
        }
        if self.recording.part.is_none() {
            self.record();
        }
    }

    fn restore_recording(&mut self, noted: &str) {
        let (name, choices) = match noted.split_once(',') {
            Some((name, choices)) => (name, Some(choices)),
            None => (noted, None),
        };
        let part = split(name).map(|(_, part)| part);
        let talk = self.talk().map(str::to_owned);
        let is_new = talk.as_deref().is_some_and(|bridge| bridge.rsplit('-').next() != part);
        // Earlier releases store only the name. In that case, a newer part that is not being
        // recorded means that the agent paused.
        let choices = choices.unwrap_or(if is_new { PAUSED } else { "" });
        let has = |choice: &str| choices.split(' ').any(|word| word == choice);
        (self.recording.is_wanted, self.recording.is_paused) = (has(WANTED), has(PAUSED));
        self.recording.last = part.map(|_| name.to_owned());
        let recorder = RecorderState::Running;
        self.recording.part = talk.filter(|_| !is_new).map(|bridge| {
            let name = name.to_owned();
            Recorded { bridge, name, recorder }
        });
    }

    /// Stops recording during a hold, when the agent is alone.
    pub(super) fn stop_recording(&mut self) {
        if let Some(end) =
            self.recording.part.as_ref().map(|part| Request::end_recording(&part.name))
        {
            self.ask(end);
            self.report_part_end();
        }
    }

    /// Reports the end of a part. Asterisk sends no events for a recording once its bridge is
    /// destroyed.
    fn report_part_end(&mut self) {
        if let Some(Recorded { name, .. }) = self.recording.part.take() {
            self.acts.push(Act::Recorded(name));
        }
    }

    /// Resets the agent's choices for the next agent.
    pub(super) fn reset_recording_choices(&mut self) {
        self.report_part_end();
        let last = self.recording.last.take();
        self.recording = Recording { last, ..Recording::default() };
    }

    /// Handles a DTMF digit from the current agent.
    pub(super) fn on_agent_dtmf(&mut self, key: &str, lasts: Duration) {
        self.recording.pressed = self.recording.pressed.wrapping_add(1);
        self.recording.key_lasts = lasts;
        self.schedule_beeps();
        if self.recording.keys.len() >= DTMF_DIGITS_MAX {
            self.recording.keys.remove(0);
        }
        self.recording.keys.push_str(key);
        let keys = &self.shared.config.recordings;
        let is = |wish: &str| !wish.is_empty() && self.recording.keys.ends_with(wish);
        let (records, pauses) = (is(&keys.record_key), is(&keys.pause_key));
        if !records && !pauses {
            return;
        }
        self.recording.keys.clear();
        if pauses && !self.recording.is_paused {
            self.pause_recording()
        } else {
            self.resume_recording(records)
        }
    }

    /// Handles a request from the agent workspace to record or pause.
    pub(super) fn on_record_request(&mut self, on: bool) {
        if on { self.resume_recording(true) } else { self.pause_recording() }
    }

    fn pause_recording(&mut self) {
        self.recording.awaits_beep = true;
        self.recording.is_paused = true;
        if let Some(name) = self.recorded() {
            self.ask(Request::pause_recording(&name, true));
        }
        self.save_recording_state();
        self.beep(false);
    }

    /// Resumes recording. If `is_wanted` is set, also records conversations that the queue's
    /// sampling would skip.
    fn resume_recording(&mut self, is_wanted: bool) {
        self.recording.awaits_beep = true;
        self.recording.is_wanted |= is_wanted;
        let recorded = self.recorded();
        let was_paused = std::mem::take(&mut self.recording.is_paused);
        if let Some(name) = recorded.as_ref().filter(|_| was_paused) {
            self.ask(Request::pause_recording(name, false));
        }
        self.save_recording_state();
        match recorded {
            Some(_) => self.beep(true),
            None => self.record(),
        }
    }

    /// Confirms the agent's pending request, if any, with beeps.
    fn beep(&mut self, is_recorded: bool) {
        if std::mem::take(&mut self.recording.awaits_beep) {
            self.recording.beeps = if is_recorded { 1 } else { 2 };
            self.schedule_beeps();
        }
    }

    fn schedule_beeps(&mut self) {
        let Recording { beeps, key_lasts, pressed, .. } = self.recording;
        if beeps > 0 {
            let after = key_lasts.clamp(DTMF_DURATION_MIN, DTMF_DURATION_MAX) + BEEP_DELAY;
            self.wake(after, Alarm::Beep(pressed));
        }
    }

    /// Plays the pending beeps, unless the agent has pressed another key since the timer was set.
    pub(super) fn play_pending_beeps(&mut self, pressed: u32) {
        if pressed != self.recording.pressed || self.recording.beeps == 0 {
            return;
        }
        let Some(phone) = self.leg.as_ref().map(|leg| leg.channel.clone()) else { return };
        let beeps = vec![BEEP.to_owned(); std::mem::take(&mut self.recording.beeps)];
        let playback = self.new_id("say");
        self.ask(Request::play(&phone, &playback, &beeps));
    }
}
