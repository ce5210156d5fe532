//! Records a caller's voicemail, and passes it to the spool.

use std::time::Duration;

use acd::features::ivr::{Action, Destination, Flow, FlowId, FlowStep, SoundName, Speech, StepId};
use acd::features::voicemail::limits::{DURATION_MAX, DURATION_MIN};
use acd::ids::QueueId;
use acd::text::Label;
use ivr::{Input, Instruction};
use tokio::time::Instant;

use super::{IvrCaller, IvrEvent};
use crate::ari::Request;
use crate::connector::{Connector, Scheduled};
use crate::flow_state::STATE_VARIABLE;
use crate::prompts::{BEEP, BEEP_DURATION};
use crate::voicemail::RecordedMessage;

/// The silence that ends a message.
const SILENCE_MAX: Duration = Duration::from_secs(8);
/// How long after a hang-up Asterisk may take to report the end of the recording.
const END_TIMEOUT: Duration = Duration::from_secs(10);

/// The progress of a caller at a voicemail step.
pub(super) enum VoicemailPhase {
    Beep,
    Recording { message: RecordedMessage, has_hung_up: bool },
}

/// Returns the flow of a `destination` that is a queue's voicemail.
pub(super) fn flow_for(destination: &str) -> Option<Flow> {
    let (queue, greeting) = Destination::new(destination).ok()?.voicemail()?;
    let sound = |name| SoundName::new(name).ok().map(|sound| Speech::Sound { sound });
    let greeting =
        greeting.map(|prompt| Speech::Prompt { prompt }).or_else(|| sound("vm-intro"))?;
    let step =
        |id, speech, action| FlowStep { id, play: vec![speech], is_self_service: false, action };
    let end = StepId::new("end").ok()?;
    let record = Action::Voicemail { queue, next: end.clone(), otherwise: end.clone() };
    let steps = vec![
        step(StepId::new("record").ok()?, greeting, record),
        step(end, sound("vm-goodbye")?, Action::HangUp {}),
    ];
    Some(Flow {
        id: FlowId::new("voicemail").ok()?,
        name: Label::new("Voicemail").ok()?,
        language: None,
        steps,
    })
}

impl Connector {
    /// Plays the beep. When called again after the beep, starts the recording.
    pub(super) fn record_voicemail(&mut self, caller: &mut IvrCaller, queue: QueueId) {
        let channel = caller.channel.id.clone();
        let request = if caller.voicemail.is_none() {
            caller.voicemail = Some(VoicemailPhase::Beep);
            caller.is_playing = true;
            caller.deferred = Some(Instruction::RecordVoicemail(queue));
            let stop = Scheduled::Ivr(IvrEvent::RetryStop(caller.playback_id()));
            self.timeline.schedule(Instant::now() + BEEP_DURATION, stop);
            Request::play(&channel, &caller.playback_id(), &[BEEP.to_owned()])
        } else {
            let contact = format!("{channel}.vm{}", caller.state.playback);
            let attributes = self.flow_arrival(caller, &queue).to_enqueue("", "").attributes;
            let message = RecordedMessage::new(&contact, queue.as_str(), attributes);
            caller.state.recording = Some(message.name.clone());
            self.request(Request::set_variable(&channel, STATE_VARIABLE, &caller.state.encode()));
            self.request_for(&channel, Request::send_silence(&channel));
            let duration_max = Duration::from_millis(DURATION_MAX.0);
            let record = Request::record_until_hash(&channel, &message.name, duration_max);
            caller.voicemail = Some(VoicemailPhase::Recording { message, has_hung_up: false });
            tracing::info!(contact, %queue, "recording a voicemail");
            record.until_silent_for(SILENCE_MAX)
        };
        let number = self.request_for(&channel, request);
        self.ivr.plays.insert(number, channel);
    }

    /// Handles the end of the recording `name`, which lasted `seconds`, if it is a voicemail.
    pub(in crate::connector) fn on_voicemail_ended(&mut self, name: &str, seconds: u64) {
        let is_recording = |it: &&IvrCaller| it.state.recording.as_deref() == Some(name);
        let channel = self.ivr.callers.values().find(is_recording).map(|it| it.channel.id.clone());
        let Some(mut caller) = channel.and_then(|it| self.ivr.callers.remove(&it)) else { return };
        // Asterisk rounds the trimmed silence down, so it reports up to a second too much.
        let is_recorded = seconds > DURATION_MIN.0 / 1_000;
        caller.state.recording = None;
        if let Some(VoicemailPhase::Recording { message, has_hung_up }) = caller.voicemail.take() {
            self.voicemail_spool.deliver(message);
            if has_hung_up {
                if is_recorded {
                    caller.session.note_final_voicemail();
                }
                self.end_flow_caller(&caller);
                return self.report_flow_session(&caller);
            }
        }
        self.complete(caller, Input::Voicemail { is_recorded });
    }

    /// Handles a hang-up during a recording, whose length then decides the session's outcome.
    /// Returns `false` if `channel` is not being recorded.
    pub(super) fn on_voicemail_hang_up(&mut self, channel: &str) -> bool {
        let phase = self.ivr.callers.get_mut(channel).and_then(|caller| caller.voicemail.as_mut());
        let Some(VoicemailPhase::Recording { message, has_hung_up }) = phase else { return false };
        *has_hung_up = true;
        let timer = Scheduled::Ivr(IvrEvent::RecordingOverdue(message.name.clone()));
        self.timeline.schedule(Instant::now() + END_TIMEOUT, timer);
        true
    }
}
