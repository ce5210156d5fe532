//! Call recording, controlled by the queue's rules, the agent's DTMF keys or the agent workspace.
//!
//! After a hold, consultation or transfer, customer and agent are in a new bridge. Each bridge is
//! one part, with its own file. The connector decides whether and where to record a part, since it
//! has the rules and the date.
//!
//! A variable on the agent's channel stores the last part's name and the agent's choices for a
//! restarted connector: `2026-12-21/pbx1-1797746878.0-2@support,paused`. A pause belongs to the call,
//! and lasts until an agent resumes recording (see `pause_marker`).

use std::time::Duration;

use proto::stored::v1::RecordingState;
use proto::stored::v1::contact_command::{Command, SetRecording};

use super::recorder_mute::RecorderMute;
use super::{Call, CallAction, CallTimer, RequestPurpose};
use crate::ari::Request;
use crate::recording_upload::{PartEvent, PartOrigin};

/// Maximum number of an agent's recent DTMF digits to keep. They are matched against the key
/// sequences that start and pause recording, which are shorter than this limit.
const DTMF_DIGITS_MAX: usize = 8;
/// The beep that the agent hears: once when recording starts, twice when it stops.
const BEEP: &str = "sound:beep";
/// Minimum assumed duration of an agent's DTMF tone. The beeps that confirm a recording request
/// wait for the tone to end.
///
/// Asterisk may report a digit while it is still forwarding the tone. It stretches short tones to
/// 80 ms, and generates tones for digits that arrive as a single message (`__ast_read` in
/// `channel.c`). A beep at that moment would suppress the end of the tone, and the customer would
/// hear the tone indefinitely.
const DTMF_DURATION_MIN: Duration = Duration::from_millis(80);
const DTMF_DURATION_MAX: Duration = Duration::from_secs(2);
/// Extra delay between an agent's DTMF tone and the beeps that confirm starting or pausing a
/// recording. Allows for a loaded Asterisk.
const BEEP_DELAY: Duration = Duration::from_millis(70);
/// The flag in the `QC_RECORDING` channel variable that tells a restarted connector that the agent
/// requested recording.
const RECORDING_REQUESTED_FLAG: &str = "wanted";
const PAUSED: &str = "paused";
/// The delay after a failure to mute or unmute. Asterisk rejects both while a recording is starting.
const MUTE_RETRY_DELAY: Duration = Duration::from_millis(100);

/// The recording state of a call.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Recording {
    /// The segment of the conversation that is being recorded. Each bridge is recorded to a
    /// separate file.
    current_part: Option<ActivePart>,
    /// The name of the latest recording file, or `None` if nothing has been recorded yet.
    last_part: Option<String>,
    /// Whether the agent requested recording, regardless of the queue's sampling rate.
    is_wanted: bool,
    /// Whether an agent has paused recording, for example while taking a card number.
    pub(super) is_paused: bool,
    /// Whether the agent has paused or resumed since the cluster last sent the requested state.
    has_recent_choice: bool,
    /// The number of recordings that this connector has started for the call.
    part_count: u32,
    /// The agent's most recent DTMF digits, which are matched against the record and pause key
    /// sequences.
    digits: String,
    /// Whether Asterisk may be logging the agent's digits, which must then be cleared once handled.
    pub(super) has_key_log: bool,
    beeps: ConfirmationBeeps,
}

/// The beeps that confirm an agent's request to start or pause recording. They play once the
/// agent's last DTMF digit has ended.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
struct ConfirmationBeeps {
    /// Whether a request still awaits its outcome.
    is_requested: bool,
    /// The number of beeps to play.
    pending: usize,
    /// The number of DTMF digits that the agent has pressed. A timer stores this count, and is
    /// ignored if the count has changed.
    digit_count: u32,
    /// The duration of the agent's last DTMF digit.
    digit_duration: Duration,
}

impl ConfirmationBeeps {
    fn on_digit(&mut self, duration: Duration) {
        self.digit_count = self.digit_count.wrapping_add(1);
        self.digit_duration = duration;
    }

    /// Settles the outstanding request: one beep if the call is being recorded, and two if it is
    /// not. Returns `false` if there was no request.
    fn confirm(&mut self, is_recorded: bool) -> bool {
        let was_requested = std::mem::take(&mut self.is_requested);
        if was_requested {
            self.pending = if is_recorded { 1 } else { 2 };
        }
        was_requested
    }

    /// Returns the delay and the timer for the pending beeps, if there are any.
    fn timer(&self) -> Option<(Duration, CallTimer)> {
        let delay = self.digit_duration.clamp(DTMF_DURATION_MIN, DTMF_DURATION_MAX) + BEEP_DELAY;
        (self.pending > 0).then_some((delay, CallTimer::Beep(self.digit_count)))
    }

    /// Returns whether beeps are pending, and no digit has followed the timer with `digit_count`.
    fn are_due(&self, digit_count: u32) -> bool {
        digit_count == self.digit_count && self.pending > 0
    }
}

impl Recording {
    pub(super) fn new(is_paused: bool) -> Self {
        Self { is_paused, ..Self::default() }
    }

    /// Returns the name prefix shared by all of the call's recording files.
    fn prefix(&self) -> Option<String> {
        self.last_part.as_deref().and_then(split_part_name).map(|(place, _)| place.to_owned())
    }
}

/// Splits the name of a recording file into the call's shared prefix and the file's sequence
/// number.
fn split_part_name(name: &str) -> Option<(&str, &str)> {
    let (name, _queue) = name.rsplit_once('@')?;
    name.rsplit_once('-')
}

/// The segment of a conversation that is being recorded. Each bridge is recorded as a separate
/// segment.
#[derive(Clone, Debug, PartialEq, Eq)]
struct ActivePart {
    bridge: String,
    name: String,
    recorder: RecorderState,
    mute: RecorderMute,
    /// Whether the recording is muted only for the keypad's tones, which is not reported as a pause.
    is_masking_tones: bool,
    awaits_mute_retry: bool,
}

impl ActivePart {
    fn new(bridge: String, name: String, recorder: RecorderState, mute: RecorderMute) -> Self {
        Self { bridge, name, recorder, mute, is_masking_tones: false, awaits_mute_retry: false }
    }

    fn reported_mute(&self) -> RecorderMute {
        match self.mute {
            RecorderMute::Muted if self.is_masking_tones => RecorderMute::Audible,
            mute => mute,
        }
    }
}

/// Whether Asterisk has started recording the current segment of a conversation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum RecorderState {
    Requested,
    Running,
}

/// A new segment of a conversation, in its own bridge, which may have to be recorded.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewPart {
    /// The queue whose recording settings apply.
    pub queue: String,
    /// The id of the bridge in which the customer and the agent are talking.
    pub bridge: String,
    /// The name prefix of the call's earlier recording files, if any.
    pub prefix: Option<String>,
    /// Whether the agent requested recording. The queue must also allow it.
    pub is_wanted: bool,
}

impl Call {
    /// Returns the bridge in which customer and agent are talking.
    pub(super) fn talk_bridge(&self) -> Option<&str> {
        let agent = &self.leg.as_ref()?.channel;
        let bridge = self.pbx.bridge_of(&self.line()?).filter(|bridge| bridge.contains(agent))?;
        Some(&bridge.id)
    }

    fn active_part(&self) -> Option<&ActivePart> {
        self.recording.current_part.as_ref().filter(|part| self.talk_bridge() == Some(&part.bridge))
    }

    /// Returns the name of the recording in progress, if any.
    pub(super) fn recording_name(&self) -> Option<String> {
        self.active_part().map(|part| part.name.clone())
    }

    /// Returns whether Asterisk has confirmed that it is recording the current conversation.
    pub(super) fn is_being_recorded(&self) -> bool {
        self.active_part().is_some_and(|part| part.recorder == RecorderState::Running)
    }

    /// Returns the recording's state once Asterisk has applied the requests sent so far.
    pub(super) fn recording_state(&self) -> RecordingState {
        match self.active_part().map(ActivePart::reported_mute) {
            Some(RecorderMute::Uncertain) => RecordingState::Unspecified,
            Some(RecorderMute::Audible) => RecordingState::On,
            _ if self.recording.is_paused => RecordingState::Paused,
            _ => RecordingState::Off,
        }
    }

    /// Mutes the recording during a pause, a hold by the agent's phone or the keypad's tones.
    /// The recording stays as it is after its agent has left.
    pub(super) fn update_recorder_mutes(&mut self) {
        let Some(part) = self.active_part().filter(|part| !part.awaits_mute_retry) else { return };
        let (is_paused, phone_hold) = (self.recording.is_paused, self.phone_hold_state());
        let has_tones = self.keypad.is_playing();
        if part.mute == RecorderMute::Uncertain && !is_paused && !has_tones && phone_hold.is_none()
        {
            return; // The phone's hold state is being queried.
        }
        let is_silenced = is_paused || phone_hold == Some(true) && self.needs_hold_music();
        // The sides go first, so that they never contain more than the mono recording.
        self.update_stereo_mutes(is_silenced || has_tones);
        let Some(part) = &mut self.recording.current_part else { return };
        let reported = part.reported_mute();
        let requests = part.mute.set(&part.name, is_silenced || has_tones);
        part.is_masking_tones = has_tones && !is_silenced;
        if part.reported_mute() != reported {
            self.report_pause_state();
        }
        let purpose = RequestPurpose::RecorderMute(self.recording.part_count);
        requests.into_iter().for_each(|request| self.request_with_reply(request, purpose));
    }

    pub(super) fn on_recorder_mute_response(&mut self, part_number: u32, status: u16) {
        let has_failed = part_number == self.recording.part_count && !(200..300).contains(&status);
        let Some(part) = self.recording.current_part.as_mut().filter(|_| has_failed) else {
            return;
        };
        if status == 404 {
            tracing::warn!(contact = self.contact, "the call's recording is no longer running");
            self.on_stereo_failed(status);
            return self.report_part_end();
        }
        part.mute = RecorderMute::Uncertain;
        if !std::mem::replace(&mut part.awaits_mute_retry, true) {
            tracing::warn!(
                contact = self.contact,
                status,
                "failed to mute or unmute a recording; will retry"
            );
            self.set_timer(MUTE_RETRY_DELAY, CallTimer::RetryRecorderMute);
        }
    }

    pub(super) fn retry_recorder_mute(&mut self) {
        let Some(part) = &mut self.recording.current_part else { return };
        part.awaits_mute_retry = false;
        if self.phone_hold_state().is_none() {
            self.query_phone_holds();
        }
    }

    /// Makes the next reconciliation repeat the requests to mute or unmute the recordings.
    pub(super) fn invalidate_recorder_mutes(&mut self) {
        if let Some(part) = &mut self.recording.current_part {
            part.mute = RecorderMute::Uncertain;
        }
        self.invalidate_stereo_mutes();
    }

    /// Returns the name under which the cluster knows all of the call's recording files.
    pub(super) fn recording_reference(&self) -> Option<String> {
        Some(format!("{}:{}-*", self.context.config.site, self.recording.prefix()?))
    }

    /// Requests recording of the current segment of the conversation, at its start or on the
    /// agent's request.
    pub(super) fn request_recording(&mut self) {
        let Some(bridge) = self.talk_bridge().map(str::to_owned) else { return };
        if !self.recording.is_paused {
            let (queue, prefix) = (self.arrival.queue.clone(), self.recording.prefix());
            let is_wanted = self.recording.is_wanted;
            self.actions.push(CallAction::LookUpRecording(NewPart {
                queue,
                bridge,
                prefix,
                is_wanted,
            }));
        }
    }

    /// Makes the next reconciliation open a new bridge if the current one was recorded for the
    /// previous agent. A colleague who takes over a conference thus gets a separate part.
    pub(super) fn leave_inherited_part(&mut self) {
        let last = self.recording.last_part.as_deref().and_then(split_part_name);
        if let (Some((_, number)), Some(bridge), Some(leg)) = (last, self.talk_bridge(), &self.leg)
            && self.recording.current_part.is_none()
            && bridge.rsplit('-').next() == Some(number)
        {
            self.pbx.remove(&leg.channel);
        }
    }

    /// Repeats the request to record the conversation, which may have been lost while Asterisk was
    /// unreachable.
    pub(super) fn resend_record_request(&mut self) {
        self.read_key_log();
        match (self.recording_name(), self.talk_bridge().map(str::to_owned)) {
            // Asterisk responds with 409 if the recording is already running.
            (Some(name), Some(bridge)) => {
                self.request_with_reply(Request::record(&bridge, &name), RequestPurpose::Recording);
            }
            _ => self.request_recording(),
        }
    }

    /// Applies the decision whether to record a segment of the conversation. `name_prefix` is
    /// `None` if the segment is not to be recorded.
    pub fn on_recording_decision(&mut self, part: NewPart, name_prefix: Option<String>) {
        let NewPart { queue, bridge, is_wanted, .. } = part;
        // The part may have ended in the meantime.
        if self.talk_bridge() != Some(&bridge)
            || self.recording.is_paused
            || self.recording_name().is_some()
        {
            return;
        }
        let Some(name_prefix) = name_prefix else {
            // The agent may have pressed keys since.
            if is_wanted == self.recording.is_wanted {
                self.recording.is_wanted = false;
                self.beep(false);
            }
            return;
        };
        let number = bridge.rsplit('-').next().unwrap_or_default();
        let name = format!("{name_prefix}-{number}@{queue}");
        self.request_with_reply(Request::record(&bridge, &name), RequestPurpose::Recording);
        self.report_part_end();
        self.recording.last_part = Some(name.clone());
        self.recording.current_part =
            Some(ActivePart::new(bridge, name, RecorderState::Requested, RecorderMute::Audible));
        self.recording.part_count += 1;
        self.save_recording_state();
    }

    /// Saves the recording state in a variable on the agent's channel, so that it survives a
    /// connector restart. The state consists of the latest recording's name and the agent's
    /// requests to start or pause recording.
    fn save_recording_state(&mut self) {
        let Some(phone) = self.leg.as_ref().map(|leg| leg.channel.clone()) else { return };
        let choices = [
            (self.recording.is_wanted, RECORDING_REQUESTED_FLAG),
            (self.recording.is_paused, PAUSED),
        ];
        let choices = choices.into_iter().filter(|(is_made, _)| *is_made).map(|(_, word)| word);
        let choices: Vec<_> = choices.collect();
        let last = self.recording.last_part.as_deref().unwrap_or_default();
        let saved = format!("{last},{}", choices.join(" "));
        self.request(Request::set_variable(&phone, "QC_RECORDING", &saved));
    }

    /// Saves the recording state, if any, on the agent's replacement channel.
    pub(super) fn move_recording_state(&mut self) {
        self.read_key_log();
        if self.recording != Recording::default() {
            self.save_recording_state();
        }
    }

    /// Handles Asterisk's response, with the HTTP `status`, to the request to start recording the
    /// conversation.
    pub(super) fn on_record_response(&mut self, status: u16) {
        // 409 means that a previous connector started the recording.
        if !(200..300).contains(&status) && status != 409 {
            if self.recording_name().is_some() {
                tracing::error!(contact = self.contact, status, "failed to record the call");
                self.recording.current_part = None;
            }
            return self.beep(false);
        }
        if let Some(reference) = self.recording_reference() {
            let contact = self.contact.clone();
            self.submit(Command::SetRecording(SetRecording { contact, reference }));
        }
        // Joining the recorder stops any hold music that Asterisk was playing.
        if let Some(part) = &mut self.recording.current_part
            && part.recorder == RecorderState::Requested
        {
            part.recorder = RecorderState::Running;
            self.start_stereo();
            self.report_part_start();
        }
        self.beep(!self.recording.is_paused);
    }

    /// Resumes recording after a connector restart. `saved` is the recording state that the
    /// previous connector stored on the agent's channel, and `is_marked` the customer's pause marker.
    pub(super) fn recover_recording(&mut self, saved: Option<&str>, is_marked: bool) {
        if let Some(saved) = saved {
            self.restore_recording(saved);
            // Without a part, the log is not read, but the key that resumes must not stay in it.
            self.recording.has_key_log = self.recording.current_part.is_none();
        }
        self.recording.is_paused |= is_marked;
        if self.recording.current_part.is_none() {
            self.request_recording();
        }
    }

    fn restore_recording(&mut self, saved: &str) {
        let (name, choices) = match saved.split_once(',') {
            Some((name, choices)) => (name, Some(choices)),
            None => (saved, None),
        };
        let part = split_part_name(name).map(|(_, part)| part);
        let talk_bridge = self.talk_bridge().map(str::to_owned);
        let is_new = talk_bridge.as_deref().is_some_and(|bridge| bridge.rsplit('-').next() != part);
        // Earlier releases store only the name. In that case, a newer part that is not being
        // recorded means that the agent paused.
        let choices = choices.unwrap_or(if is_new { PAUSED } else { "" });
        let has_choice = |choice: &str| choices.split(' ').any(|word| word == choice);
        (self.recording.is_wanted, self.recording.is_paused) =
            (has_choice(RECORDING_REQUESTED_FLAG), has_choice(PAUSED));
        self.recording.last_part = part.map(|_| name.to_owned());
        let recorder = RecorderState::Running;
        self.recording.current_part = talk_bridge.filter(|_| !is_new).map(|bridge| {
            ActivePart::new(bridge, name.to_owned(), recorder, RecorderMute::Uncertain)
        });
    }

    /// Stops the recording in progress when the customer leaves the agent's bridge, such as during
    /// a hold.
    pub(super) fn stop_recording(&mut self) {
        if let Some(end) =
            self.recording.current_part.as_ref().map(|part| Request::end_recording(&part.name))
        {
            self.request(end);
            self.report_part_end();
        }
    }

    /// Notifies the connector of the recording in progress, if any.
    pub(super) fn report_part_start(&mut self) {
        let (Some(leg), Some(reference)) = (&self.leg, self.recording_reference()) else { return };
        self.report_part_event(PartEvent::Started(PartOrigin {
            contact: self.contact.clone(),
            queue: self.arrival.queue.clone(),
            agent: leg.agent.clone(),
            reference,
            customer_ids: self.arrival.customer_ids(),
            has_sides: self.stereo.is_some(),
        }));
        self.report_pause_state();
        self.read_key_log();
    }

    fn report_pause_state(&mut self) {
        match self.recording.current_part.as_ref().map(ActivePart::reported_mute) {
            Some(RecorderMute::Muted) => self.report_part_event(PartEvent::Paused),
            Some(RecorderMute::Audible) => self.report_part_event(PartEvent::Resumed),
            // The previous connector may have exited before it wrote the pause to the journal.
            Some(RecorderMute::Uncertain) if self.recording.is_paused => {
                self.report_part_event(PartEvent::Paused)
            }
            Some(RecorderMute::Uncertain) | None => {}
        }
    }

    pub(super) fn report_part_event(&mut self, event: PartEvent) {
        if let Some(part) = &self.recording.current_part {
            self.actions.push(CallAction::Recording(part.name.clone(), event));
        }
    }

    /// Notifies the connector that the recording in progress has ended. Asterisk sends no events
    /// for a recording once its bridge is destroyed.
    fn report_part_end(&mut self) {
        self.report_part_event(PartEvent::Ended);
        self.recording.current_part = None;
    }

    /// Ends the agent's part and request to record. A pause also applies to the next agent.
    pub(super) fn reset_recording_choices(&mut self) {
        self.report_part_end();
        let last_part = self.recording.last_part.take();
        let part_count = self.recording.part_count;
        self.recording =
            Recording { last_part, part_count, ..Recording::new(self.recording.is_paused) };
    }

    /// Handles a DTMF digit from the current agent, which may complete the key sequence that starts
    /// or pauses recording.
    pub(super) fn on_agent_dtmf(&mut self, digit: &str, duration: Duration) {
        self.recording.beeps.on_digit(duration);
        self.schedule_beeps();
        if self.recording.digits.len() >= DTMF_DIGITS_MAX {
            self.recording.digits.remove(0);
        }
        self.recording.digits.push_str(digit);
        self.trim_key_log(&self.recording.digits.clone());
        let keys = &self.context.config.recordings;
        let is = |sequence: &str| !sequence.is_empty() && self.recording.digits.ends_with(sequence);
        let (records, pauses) = (is(&keys.record_key), is(&keys.pause_key));
        if !records && !pauses {
            return;
        }
        self.recording.digits.clear();
        self.recording.has_recent_choice = true;
        if pauses && !self.recording.is_paused {
            self.pause_recording()
        } else {
            self.resume_recording(records)
        }
    }

    /// Handles a request from the agent workspace to start or pause the call's recording.
    pub(super) fn on_record_request(&mut self, should_record: bool) {
        self.recording.has_recent_choice = true;
        self.repeat_controls_report();
        if should_record { self.resume_recording(true) } else { self.pause_recording() }
    }

    /// Applies the workspace's pending request, if any, whose event may have been missed. A request
    /// to record yields to a choice that may be newer.
    pub(super) fn apply_missed_record_request(&mut self, should_record: Option<bool>) {
        let has_recent_choice = std::mem::take(&mut self.recording.has_recent_choice);
        match should_record {
            Some(false) if !self.recording.is_paused => self.pause_recording(),
            Some(true) if !has_recent_choice => self.resume_recording(true),
            _ => {}
        }
    }

    fn pause_recording(&mut self) {
        self.recording.beeps.is_requested = true;
        self.recording.is_paused = true;
        self.update_recorder_mutes();
        self.save_recording_state();
        self.beep(false);
    }

    /// Resumes recording. If `is_wanted` is set, also records conversations that the queue's
    /// sampling would skip.
    fn resume_recording(&mut self, is_wanted: bool) {
        self.recording.beeps.is_requested = true;
        self.recording.is_wanted |= is_wanted;
        let recorded = self.recording_name();
        self.recording.is_paused = false;
        self.update_recorder_mutes();
        self.save_recording_state();
        match recorded {
            Some(_) => self.beep(true),
            None => self.request_recording(),
        }
    }

    /// Schedules the beeps that confirm the agent's pending request to start or pause recording.
    fn beep(&mut self, is_recorded: bool) {
        if self.recording.beeps.confirm(is_recorded) {
            self.schedule_beeps();
        }
    }

    fn schedule_beeps(&mut self) {
        if let Some((delay, timer)) = self.recording.beeps.timer() {
            self.set_timer(delay, timer);
        }
    }

    /// Plays the beeps that confirm the agent's request to start or pause recording.
    ///
    /// `digit_count` is the number of DTMF digits pressed when the beeps were scheduled. Does
    /// nothing if the agent has pressed another key since.
    pub(super) fn play_pending_beeps(&mut self, digit_count: u32) {
        if !self.recording.beeps.are_due(digit_count) {
            return;
        }
        let Some(phone) = self.leg.as_ref().map(|leg| leg.channel.clone()) else { return };
        let beeps = vec![BEEP.to_owned(); std::mem::take(&mut self.recording.beeps.pending)];
        let playback = self.new_id("say");
        self.request(Request::play(&phone, &playback, &beeps));
    }
}
