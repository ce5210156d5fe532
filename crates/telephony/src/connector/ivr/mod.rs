//! Runs callers through IVR flows: `Stasis(quorumcall,flow,FLOW)`.
//!
//! The `ivr` crate decides, and this module executes its instructions in Asterisk. A caller in a
//! flow is not a contact yet. When the flow ends, the caller returns to the dial plan, which enters
//! the chosen queue like any other call, with the same fallbacks.
//!
//! Asterisk runs a channel's commands in order, so a command behind a playback would wait for its
//! end, and block other calls' requests meanwhile. When a key interrupts a playback, the next
//! instruction therefore waits until Asterisk confirms that the playback has ended.

mod catalogue;
mod continued_typing;
mod gate;
mod media;
mod requests;
mod retained_secrets;
mod transfers;
mod voicemail;

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::time::Duration;

use ivr::{Exit, Input, Instruction, Session, Utterance};
use proto::api::v1 as api;
use tokio::time::Instant;

use self::catalogue::Catalogue;
use self::continued_typing::ContinuedTyping;
use self::media::DOWNLOAD_CHECK_INTERVAL;
use self::retained_secrets::RetainedSecrets;
use self::voicemail::VoicemailPhase;
use super::inbound::contact_id_of;
use super::{Connector, Scheduled};
use crate::ari::{Channel, Request};
use crate::call::Arrival;
use crate::flow_state::{FLOW_VARIABLE, FlowState, STATE_VARIABLE};
use crate::voicemail::VoicemailSpool;

/// The first Stasis argument of a caller in a flow.
pub(super) const FLOW_CALLER: &str = "flow";
/// The interval at which stopping a playback is retried. Asterisk cannot stop a playback that it is
/// just starting, or that is reading a number.
const STOP_RETRY_INTERVAL: Duration = Duration::from_millis(100);
/// The longest wait for a key without RTP. Carriers' media timeouts are longer.
const WAIT_WITHOUT_RTP_MAX_MS: u64 = 5_000;
/// The shortest gap between keys that separates two answers.
const TYPING_PAUSE: Duration = Duration::from_millis(ivr::TYPING_PAUSE.0);

/// The flows, and the callers who are in them.
#[derive(Default)]
pub(super) struct Ivr {
    catalogue: Catalogue,
    /// By channel id.
    callers: HashMap<String, IvrCaller>,
    /// The callers whom agents have transferred to flows, by channel id.
    transfers: HashMap<String, transfers::TransferredCaller>,
    /// The callers who arrived before the flows were loaded, with their Stasis arguments.
    early: HashMap<String, (Vec<String>, Channel)>,
    /// The channel of each unanswered request to play or record, by ARI request number.
    plays: HashMap<u64, String>,
    /// The channel and turn that await each requested callback, by contact id.
    callbacks: HashMap<String, (String, u64)>,
    /// By channel id.
    retained_secrets: HashMap<String, RetainedSecrets>,
    pub continued_typing: ContinuedTyping,
    transfer_alarm: Option<gate::TransferAlarm>,
    pending_reports: usize,
    last_turn: u64,
}

struct IvrCaller {
    channel: Channel,
    session: Session,
    state: FlowState,
    /// Identifies the current instruction, so that the results of earlier ones are ignored.
    turn: u64,
    is_playing: bool,
    /// Whether the emergency message is playing, during which keys are discarded.
    hears_emergency_message: bool,
    /// The instruction to execute once an interrupted playback or the emergency message has ended.
    deferred: Option<Instruction>,
    /// How often the caller has waited for the download of a prompt.
    download_checks: u32,
    last_key_at: Instant,
    voicemail: Option<VoicemailPhase>,
}

/// A timer or a background result of the IVR.
pub(super) enum IvrEvent {
    PollFlows,
    /// A transferred caller has left the bridge. Holds the channel's flow state and the contact's attributes.
    TransferReady {
        channel: String,
        state: Option<String>,
        attributes: Option<ivr::Attributes>,
    },
    /// The outbound gate has permitted a transfer, or rejected it with this code.
    TransferChecked {
        transfer: gate::PendingTransfer,
        rejection: Option<String>,
    },
    /// The flows, or `None` if no node responded.
    Flows(Option<Box<api::ListFlowsResponse>>),
    /// The result of an instruction for the caller on `channel`.
    Input {
        channel: String,
        turn: u64,
        input: Input,
    },
    /// Try again to play speech whose prompts had not been downloaded.
    RetryPlay {
        channel: String,
        turn: u64,
        utterances: Vec<Utterance>,
    },
    /// Stop this playback again if it has not ended.
    RetryStop(String),
    /// Stop waiting for the end of this recording, whose caller has hung up.
    RecordingOverdue(String),
    /// Drop the sensitive input of the session that ended at `turn`.
    ForgetSecrets {
        channel: String,
        turn: u64,
    },
}

impl Ivr {
    pub fn has_caller(&self, channel: &str) -> bool {
        self.callers.contains_key(channel)
    }

    pub fn has_transfer(&self, channel: &str) -> bool {
        self.transfers.contains_key(channel)
    }

    /// Forgets all callers, because events were lost. Reconciliation resumes those who remain.
    pub fn on_asterisk_lost(&mut self, spool: &VoicemailSpool) {
        for (_, caller) in self.callers.drain() {
            if let Some(VoicemailPhase::Recording { message, .. }) = caller.voicemail {
                spool.deliver(message);
            }
        }
        self.early.clear();
        self.transfers.clear();
        self.plays.clear();
    }

    /// Returns whether `playback` is in progress for a caller, and that caller's channel.
    fn channel_playing<'a>(&self, playback: &'a str) -> Option<&'a str> {
        let (_, channel) = playback.strip_prefix("qc-ivr-")?.split_once('-')?;
        let caller = self.callers.get(channel)?;
        (caller.is_playing && caller.playback_id() == playback).then_some(channel)
    }
}

impl IvrCaller {
    fn playback_id(&self) -> String {
        format!("qc-ivr-{}-{}", self.state.playback, self.channel.id)
    }
}

impl Connector {
    /// Starts a session for a caller, or resumes the session that the channel's variable describes.
    pub(super) fn on_flow_caller(&mut self, args: &[String], channel: &Channel) {
        if self.ivr.callers.contains_key(&channel.id) {
            return;
        }
        if !self.ivr.catalogue.is_initialised {
            self.ivr.early.insert(channel.id.clone(), (args.to_vec(), channel.clone()));
            return;
        }
        let id = args.get(1).map_or("", String::as_str);
        // Results of lookups must not become the call's own attributes, which are never discarded.
        let mut without_state = channel.clone();
        without_state.channelvars.remove(STATE_VARIABLE);
        let (Some(flow), Some(arrival)) =
            (self.ivr.catalogue.flow(id), Arrival::new(&self.context, args, &without_state))
        else {
            tracing::error!(flow = id, "unknown IVR flow; returning the caller to the dial plan");
            if self.ivr.has_transfer(&channel.id) {
                return self.end_flow_transfer(&channel.id, Exit::HangUp, None);
            }
            return self.request(Request::return_to_dialplan(&channel.id));
        };
        let (state, is_resumed) = match FlowState::of(channel) {
            Some(state) if !state.has_ended && channel.variable(FLOW_VARIABLE) == Some(id) => {
                (state, true)
            }
            Some(FlowState { visit, playback, progress, .. }) => {
                let (visit, progress) = (visit.wrapping_add(1), progress.into_next_flow());
                (FlowState { visit, playback, progress, ..Default::default() }, false)
            }
            None => (FlowState::default(), false),
        };
        let catalogue = &self.ivr.catalogue;
        let mut attributes = arrival.all_attributes();
        attributes.extend(
            self.ivr.transfers.get(&channel.id).into_iter().flat_map(|it| it.attributes.clone()),
        );
        let (session, instruction) =
            Session::start(flow, state.progress.clone(), attributes, &|calendar| {
                catalogue.is_open(calendar)
            });
        if !self.ivr.has_transfer(&channel.id) {
            self.register_flow_caller(channel, &session);
        }
        let mut caller = IvrCaller {
            channel: channel.clone(),
            session,
            state,
            turn: 0,
            is_playing: false,
            hears_emergency_message: false,
            deferred: None,
            download_checks: 0,
            last_key_at: Instant::now(),
            voicemail: None,
        };
        let channel = &channel.id;
        if let Some(retained) = self.ivr.retained_secrets.remove(channel) {
            caller.session.inherit_secrets(retained.secrets);
            caller.last_key_at = retained.last_key_at;
        }
        if is_resumed {
            tracing::info!(channel, flow = id, "resumed an IVR session");
            // A recording blocks the channel. The spool delivers what the caller has said so far.
            if let Some(recording) = caller.state.recording.take() {
                self.request_for(channel, Request::end_recording(&recording));
            }
            self.request_for(channel, Request::stop_playing(&caller.playback_id()));
            return self.instruct(caller, instruction);
        }
        self.request(Request::answer(channel));
        self.request(Request::set_variable(channel, FLOW_VARIABLE, id));
        // A caller who comes from a queue has heard the message there.
        let is_new = caller.channel.variable("QC_CONTACT").is_none();
        let emergency_message =
            self.context.prompts.emergency_message().filter(|_| is_new).map(Utterance::Prompt);
        if self.play_to_caller(&mut caller, emergency_message.as_slice()) {
            caller.hears_emergency_message = true;
            caller.deferred = Some(instruction);
            self.ivr.callers.insert(channel.clone(), caller);
        } else {
            self.instruct(caller, instruction);
        }
    }

    pub(super) fn on_ivr_event(&mut self, event: IvrEvent) {
        match event {
            IvrEvent::PollFlows => self.poll_flows(),
            IvrEvent::TransferReady { channel, state, attributes } => {
                self.on_transfer_ready(&channel, state.as_deref(), attributes)
            }
            IvrEvent::TransferChecked { transfer, rejection } => {
                self.on_transfer_checked(transfer, rejection.as_deref())
            }
            IvrEvent::Flows(response) => {
                // A response lists the flows only if they have changed.
                if response.as_ref().is_some_and(|it| !it.flows.is_empty()) {
                    self.ivr.transfer_alarm = None;
                }
                self.on_flows(response.map(|response| *response));
                for (args, channel) in std::mem::take(&mut self.ivr.early).into_values() {
                    self.on_flow_caller(&args, &channel);
                }
            }
            IvrEvent::Input { channel, turn, input } => {
                if self.ivr.callers.get(&channel).is_some_and(|caller| caller.turn == turn) {
                    self.on_flow_input(&channel, input);
                }
            }
            IvrEvent::RetryPlay { channel, turn, utterances } => {
                if let Entry::Occupied(caller) = self.ivr.callers.entry(channel)
                    && caller.get().turn == turn
                {
                    let caller = caller.remove();
                    self.instruct(caller, Instruction::Play(utterances));
                }
            }
            IvrEvent::ForgetSecrets { channel, turn } => {
                if self.ivr.retained_secrets.get(&channel).is_some_and(|it| it.turn == turn) {
                    self.ivr.retained_secrets.remove(&channel);
                }
            }
            IvrEvent::RetryStop(playback) => self.stop_flow_playback(playback),
            IvrEvent::RecordingOverdue(name) => self.on_voicemail_ended(&name, 0),
        }
    }

    /// Passes an input to the session on `channel`, if there is one.
    pub(super) fn on_flow_input(&mut self, channel: &str, input: Input) {
        if self.ivr.callers.get(channel).is_some_and(|caller| caller.hears_emergency_message) {
            return;
        }
        let Some(mut caller) = self.ivr.callers.remove(channel) else { return };
        if matches!(input, Input::Callback { is_committed: true }) {
            self.unregister_caller(&contact_id_of(&caller.channel));
        }
        let catalogue = &self.ivr.catalogue;
        if matches!(input, Input::Key(_))
            && std::mem::replace(&mut caller.last_key_at, Instant::now()).elapsed() >= TYPING_PAUSE
        {
            caller.session.note_typing_pause();
        }
        let mut interrupted = None;
        match caller.session.handle(input, &|calendar| catalogue.is_open(calendar)) {
            Some(instruction) if !caller.is_playing => return self.instruct(caller, instruction),
            Some(instruction) => {
                let is_first = caller.deferred.replace(instruction).is_none();
                interrupted = is_first.then(|| caller.playback_id());
            }
            None => {}
        }
        self.ivr.callers.insert(channel.to_owned(), caller);
        if let Some(playback) = interrupted {
            self.stop_flow_playback(playback);
        }
    }

    fn stop_flow_playback(&mut self, playback: String) {
        let Some(channel) = self.ivr.channel_playing(&playback) else { return };
        self.request_for(channel, Request::stop_playing(&playback));
        let retry = Scheduled::Ivr(IvrEvent::RetryStop(playback));
        self.timeline.schedule(Instant::now() + STOP_RETRY_INTERVAL, retry);
    }

    pub(super) fn on_flow_playback_finished(&mut self, playback: &str) {
        let Some(channel) = self.ivr.channel_playing(playback) else { return };
        let Some(mut caller) = self.ivr.callers.remove(channel) else { return };
        (caller.is_playing, caller.hears_emergency_message) = (false, false);
        match caller.deferred.take() {
            Some(instruction) => self.instruct(caller, instruction),
            None => self.complete(caller, Input::Played),
        }
    }

    /// Handles Asterisk's response to a request to play. Returns `false` for other requests.
    pub(super) fn on_flow_play_response(&mut self, number: u64, status: u16) -> bool {
        let Some(channel) = self.ivr.plays.remove(&number) else { return false };
        let recording = self.ivr.callers.get(&channel).and_then(|it| it.state.recording.clone());
        if let Some(name) = recording.filter(|_| status >= 400) {
            tracing::warn!(channel, status, "failed to record a voicemail; see Asterisk's log");
            self.on_voicemail_ended(&name, 0);
        } else if status >= 400 {
            // The channel has probably ended. If not, the dial plan's fallback takes it.
            tracing::debug!(channel, status, "failed to play an IVR step");
            if self.ivr.callers.contains_key(&channel) {
                if !self.ivr.has_transfer(&channel) {
                    self.request(Request::return_to_dialplan(&channel));
                }
                self.on_flow_caller_gone(&channel);
            }
        }
        true
    }

    /// Ends the session on `channel`, if there is one, because the caller has hung up.
    pub(super) fn on_flow_caller_gone(&mut self, channel: &str) {
        self.ivr.early.remove(channel);
        self.on_transferred_caller_gone(channel);
        if !self.on_voicemail_hang_up(channel)
            && let Some(caller) = self.ivr.callers.remove(channel)
        {
            self.end_flow_caller(&caller);
            self.report_flow_session(&caller);
        }
    }

    /// Saves the session in its channel, and executes `instruction`. Nothing may be playing.
    fn instruct(&mut self, mut caller: IvrCaller, instruction: Instruction) {
        let channel = caller.channel.id.clone();
        let is_cancelled = self.ivr.transfers.get(&channel).is_some_and(|it| it.is_cancelled);
        let instruction = if is_cancelled { Instruction::Exit(Exit::HangUp) } else { instruction };
        self.ivr.last_turn += 1;
        caller.turn = self.ivr.last_turn;
        if matches!(instruction, Instruction::Exit(Exit::HangUp | Exit::Transfer(_))) {
            self.end_flow_caller(&caller);
        } else {
            self.update_flow_caller(&caller.channel, &caller.session);
        }
        match &instruction {
            Instruction::Play(_) | Instruction::RecordVoicemail(_) => {
                caller.state.playback = caller.state.playback.wrapping_add(1)
            }
            Instruction::Exit(exit) => {
                caller.state.has_ended = true;
                if let Exit::Queue { priority, .. } = exit {
                    caller.state.priority = priority.get();
                }
            }
            _ => {}
        }
        // Each digit of an input is a wait that changes nothing.
        if !matches!(instruction, Instruction::Wait(_))
            || caller.state.progress != *caller.session.progress()
        {
            caller.state.progress = caller.session.progress().clone();
            self.request(Request::set_variable(&channel, STATE_VARIABLE, &caller.state.encode()));
        }
        match instruction {
            Instruction::Play(utterances) if self.awaits_download(&caller, &utterances) => {
                caller.download_checks += 1;
                let (channel, turn) = (channel.clone(), caller.turn);
                let retry = Scheduled::Ivr(IvrEvent::RetryPlay { channel, turn, utterances });
                self.timeline.schedule(Instant::now() + DOWNLOAD_CHECK_INTERVAL, retry);
            }
            Instruction::Play(utterances) => {
                if !self.play_to_caller(&mut caller, &utterances) {
                    return self.complete(caller, Input::Played);
                }
            }
            Instruction::Wait(timeout) => {
                if timeout.0 > WAIT_WITHOUT_RTP_MAX_MS {
                    self.request_for(&channel, Request::send_silence(&channel));
                }
                let (channel, turn, input) = (channel.clone(), caller.turn, Input::Timeout);
                let timer = Scheduled::Ivr(IvrEvent::Input { channel, turn, input });
                self.timeline.schedule(Instant::now() + Duration::from_millis(timeout.0), timer);
            }
            Instruction::Lookup(queue) => self.look_up_for_flow(&caller, &queue),
            Instruction::RequestCallback(queue) => {
                if !self.request_flow_callback(&caller, &queue) {
                    return self.complete(caller, Input::Callback { is_committed: false });
                }
            }
            Instruction::RecordVoicemail(queue) => self.record_voicemail(&mut caller, queue),
            Instruction::Exit(exit) if self.ivr.has_transfer(&channel) => {
                self.end_flow_transfer(&channel, exit, Some(caller.session.progress()));
                self.report_flow_session(&caller);
                return self.retain_secrets(caller);
            }
            Instruction::Exit(exit) => {
                self.leave_flow(&channel, &exit, caller.asterisk_language().as_deref());
                self.report_flow_session(&caller);
                self.ivr.continued_typing.on_flow_left(channel, caller.last_key_at);
                return self.retain_secrets(caller);
            }
        }
        self.ivr.callers.insert(channel, caller);
    }

    /// Completes the current instruction of `caller` with `input`.
    fn complete(&mut self, caller: IvrCaller, input: Input) {
        let channel = caller.channel.id.clone();
        self.ivr.callers.insert(channel.clone(), caller);
        self.on_flow_input(&channel, input);
    }

    /// Returns a caller to `[quorumcall-flow]` in the dial plan, which follows `exit`.
    fn leave_flow(&mut self, channel: &str, exit: &Exit, language: Option<&str>) {
        let (outcome, target) = match exit {
            Exit::Queue { queue, .. } => ("queue", Some(("QC_QUEUE", queue.as_str()))),
            Exit::Transfer(_) => ("transfer", None),
            Exit::HangUp => ("over", None),
        };
        let language = language.map(|language| ("CHANNEL(language)", language));
        for (variable, value) in
            [target, language, Some(("QC_OUTCOME", outcome))].into_iter().flatten()
        {
            self.request(Request::set_variable(channel, variable, value));
        }
        let departure = Request::return_to_dialplan(channel);
        match exit {
            Exit::Transfer(number) => self.transfer_from_flow(channel, number.as_str(), departure),
            _ => self.request(departure),
        }
    }

    /// Sends `request` in order with the other requests for `channel`, and returns its number.
    fn request_for(&mut self, channel: &str, request: Request) -> u64 {
        self.asterisk.link.request(channel, request)
    }
}
