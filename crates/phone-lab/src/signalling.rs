//! SIP signalling: sends messages for a test's actions and handles received messages.

use std::sync::Arc;

use crate::audio::RtpStream;
use crate::device::{Device, DeviceState};
use crate::dialog::{AutoResponse, CallEnd, CallStage, Dialog, SentInvite};
use crate::sip::{self, Direction, Message, unique_id};

/// Number of responses cached per call, for retransmitted requests.
const CACHED_RESPONSES_MAX: usize = 4;

impl Device {
    /// Sends an in-dialog request and returns its `CSeq`.
    pub fn send_in_dialog(
        &self,
        state: &mut DeviceState,
        call_id: &str,
        method: &str,
        extra_headers: &[(&str, &str)],
    ) -> String {
        let line = state.line(call_id);
        line.sequence += 1;
        let sequence = format!("{} {method}", line.sequence);
        let branch = format!("z9hG4bK{}", unique_id());
        let (local, remote, uri) = (line.local.clone(), line.remote.clone(), line.target.clone());
        let start = format!("{method} {uri}");
        let mut body = String::new();
        if method == "INVITE" {
            body = self.sdp(Direction { sends: true, receives: !line.on_hold });
            line.sent_invite = Some(SentInvite {
                branch: branch.clone(),
                uri,
                to: remote.clone(),
                cseq: line.sequence,
                is_proceeding: false,
                answered: false,
            });
        }
        let mut headers = vec![("From", local.as_str()), ("To", &remote), ("CSeq", &sequence)];
        headers.extend(extra_headers);
        self.request(state, call_id, &start, &branch, &headers, &body);
        sequence
    }

    /// Sends an ACK or CANCEL, reusing the headers of the INVITE.
    fn send_ack_or_cancel(&self, state: &mut DeviceState, call_id: &str, method: &str) {
        let line = state.line(call_id);
        let Some(sent) = &line.sent_invite else { return };
        let (start, branch) = (format!("{method} {}", sent.uri), sent.branch.clone());
        let (local, to) = (line.local.clone(), sent.to.clone());
        let sequence = format!("{} {method}", sent.cseq);
        let headers = [("From", local.as_str()), ("To", &to), ("CSeq", &sequence)];
        self.request(state, call_id, &start, &branch, &headers, "");
    }

    /// Cancels an outgoing call that has not been answered.
    pub fn cancel(&self, state: &mut DeviceState, call_id: &str) {
        let line = state.line(call_id);
        if !line.cancelled {
            line.cancelled = true;
            if line.sent_invite.as_ref().is_some_and(|sent| sent.is_proceeding) {
                self.send_ack_or_cancel(state, call_id, "CANCEL");
            }
        }
    }

    pub fn send_bye(&self, state: &mut DeviceState, id: &str) {
        self.send_in_dialog(state, id, "BYE", &[]);
        state.end_call(id, CallEnd { is_local: true, code: 0, reason: String::new() });
    }

    pub fn answer(&self, state: &mut DeviceState, id: &str) {
        let line = state.line(id);
        if line.incoming && matches!(line.stage, CallStage::New | CallStage::Ringing) {
            line.stage = CallStage::Up;
            line.notify.notify_waiters();
            let invite = line.invite.clone();
            self.apply_sdp(state, id, &invite.body);
            self.respond(state, id, &invite, 200);
        }
    }

    pub fn start_early_media(&self, state: &mut DeviceState, id: &str) {
        let invite = state.line(id).invite.clone();
        self.apply_sdp(state, id, &invite.body);
        self.respond(state, id, &invite, 183);
    }

    pub fn refuse(&self, state: &mut DeviceState, id: &str, code: u16) {
        let line = state.line(id);
        if line.incoming && matches!(line.stage, CallStage::New | CallStage::Ringing) {
            let invite = line.invite.clone();
            self.respond(state, id, &invite, code);
            state.end_call(id, CallEnd { is_local: true, code, reason: String::new() });
        }
    }

    /// Responds to an in-dialog request.
    fn respond(&self, state: &mut DeviceState, call_id: &str, request: &Message, code: u16) {
        let line = state.line(call_id);
        let mut body = String::new();
        let describes = request.method == "INVITE" || !request.body.is_empty();
        if matches!(code, 183 | 200) && describes && request.method != "NOTIFY" {
            let other = line.remote_direction.unwrap_or(Direction { sends: true, receives: true });
            let receives = other.sends && !line.on_hold;
            body = self.sdp(Direction { sends: other.receives, receives });
        }
        let to = line.local.clone();
        let text = self.build_response(request, &to, code, &body);
        let sequence = request.header("CSeq").to_owned();
        let line = state.line(call_id);
        line.responses.retain(|(cached_sequence, _)| *cached_sequence != sequence);
        line.responses.truncate(CACHED_RESPONSES_MAX - 1);
        line.responses.push_front((sequence, text.clone()));
        if request.method == "INVITE" && code >= 200 {
            self.send_reliably(state, call_id, ack_key(request), text);
        } else {
            self.send(state, &text);
        }
    }

    /// Applies an SDP offer or answer: the RTP address and media direction.
    fn apply_sdp(&self, state: &mut DeviceState, call_id: &str, body: &str) {
        let Some((address, other)) = sip::parse_sdp(body) else { return };
        let line = state.line(call_id);
        line.remote_direction = Some(other);
        let (before, news) = (line.remote_rtp.replace(address), line.notify.clone());
        let voice = line.voice.unwrap_or(self.voice);
        let (sends, receives) = (other.receives && !line.on_hold, !line.on_hold);
        let cached_sequence = before.and_then(|before| {
            let is_its_own =
                state.streams.get(&before).is_some_and(|stream| *stream.call_id == *call_id);
            if is_its_own { state.streams.remove(&before) } else { None }
        });
        let mut stream = cached_sequence
            .unwrap_or_else(|| RtpStream::new(call_id.into(), news, voice, unique_id()));
        (stream.is_sending, stream.is_receiving) = (sends, receives);
        // A restarted Asterisk may reuse the port of a call that this phone still has.
        state.streams.insert(address, stream);
        self.wake_sender.notify_one();
    }

    pub fn on_response(&self, state: &mut DeviceState, response: &Message) {
        let sequence = response.header("CSeq");
        let method = sequence.split(' ').nth(1).unwrap_or_default();
        let code = response.code;
        if code >= 200 || method == "INVITE" {
            let branch =
                sip::header_parameter(response.header("Via"), "branch").unwrap_or_default();
            state.stop_retransmitting(&format!("{branch} {method}"));
        }
        if method == "REGISTER" && code >= 200 {
            state.register_status = Some(code);
            self.notify.notify_waiters();
        }
        let id = response.header("Call-ID");
        let Some(line) = state.dialogs.get_mut(id) else { return };
        if code >= 200 {
            line.response_codes.insert(sequence.to_owned(), code);
        }
        if method == "SUBSCRIBE" && code < 300 {
            line.remote = response.header("To").to_owned();
        }
        if method == "INVITE" {
            self.on_invite_response(state, id, response);
        } else if let (481 | 408, CallStage::Up) = (code, &line.stage) {
            // The peer does not know this call or is gone.
            state.end_call(id, CallEnd { is_local: false, code, reason: String::new() });
        }
        state.line(id).notify.notify_waiters();
    }

    /// Handles a response to an INVITE from this phone.
    fn on_invite_response(&self, state: &mut DeviceState, call_id: &str, response: &Message) {
        let code = response.code;
        let number = response.header("CSeq").split(' ').next().unwrap_or_default();
        let line = state.line(call_id);
        let Some(sent) = &mut line.sent_invite else { return };
        let is_last = number == sent.cseq.to_string();
        let first = is_last && !std::mem::replace(&mut sent.is_proceeding, true);
        sent.answered |= is_last && code >= 200;
        let is_new = matches!(line.stage, CallStage::New | CallStage::Ringing);
        let gave_up = line.cancelled;
        match code {
            ..200 => {
                if is_new && code > 100 {
                    line.stage = CallStage::Ringing;
                    self.apply_sdp(state, call_id, &response.body);
                }
                if gave_up && first {
                    self.send_ack_or_cancel(state, call_id, "CANCEL");
                }
            }
            200..300 => {
                line.remote = response.header("To").to_owned();
                line.target = sip::header_uri(response.header("Contact")).to_owned();
                let (local, remote) = (line.local.clone(), line.remote.clone());
                let start = format!("ACK {}", line.target);
                let sequence = format!("{number} ACK");
                let headers = [("From", local.as_str()), ("To", &remote), ("CSeq", &sequence)];
                let branch = format!("z9hG4bK{}", unique_id());
                if is_new {
                    line.stage = CallStage::Up;
                }
                if is_last && !matches!(line.stage, CallStage::Ended(_)) {
                    self.apply_sdp(state, call_id, &response.body);
                }
                self.request(state, call_id, &start, &branch, &headers, "");
                if is_new && gave_up {
                    self.send_bye(state, call_id); // The answer crossed with the cancellation.
                }
            }
            _ if !is_last => {}
            _ => {
                self.send_ack_or_cancel(state, call_id, "ACK");
                if is_new || code == 408 || code == 481 {
                    let reason = response.header("Reason").to_owned();
                    state.end_call(call_id, CallEnd { is_local: gave_up, code, reason });
                }
            }
        }
    }

    pub fn on_request(&self, state: &mut DeviceState, request: Message) {
        let id = request.header("Call-ID").to_owned();
        let sequence = request.header("CSeq");
        let Some(line) = state.dialogs.get_mut(id.as_str()) else {
            return match request.method.as_str() {
                "INVITE" => self.on_incoming_call(state, &id, request),
                "ACK" => {}
                method => {
                    let code = if method == "OPTIONS" || method == "NOTIFY" { 200 } else { 481 };
                    let to = format!("{};tag={}", request.header("To"), unique_id());
                    let text = self.build_response(&request, &to, code, "");
                    self.send(state, &text);
                }
            };
        };
        if let Some((_, response)) =
            line.responses.iter().find(|(cached_sequence, _)| cached_sequence == sequence)
        {
            let response = response.clone();
            return self.send(state, &response);
        }
        let reason = request.header("Reason").to_owned();
        match request.method.as_str() {
            "ACK" => {
                let is_established = line.stage == CallStage::Up;
                state.stop_retransmitting(&ack_key(&request));
                if is_established {
                    self.apply_sdp(state, &id, &request.body);
                }
            }
            // A retransmission of the initial INVITE, to which this phone has not responded yet.
            "INVITE" if sequence == line.invite.header("CSeq") => {}
            "INVITE" if line.sent_invite.as_ref().is_some_and(|sent| !sent.answered) => {
                self.respond(state, &id, &request, 491);
            }
            "BYE" => {
                self.respond(state, &id, &request, 200);
                state.end_call(&id, CallEnd { is_local: false, code: 0, reason });
            }
            "CANCEL" => {
                let unanswered = matches!(line.stage, CallStage::New | CallStage::Ringing);
                let invite = line.invite.clone();
                self.respond(state, &id, &request, 200);
                if unanswered {
                    self.respond(state, &id, &invite, 487);
                    state.end_call(&id, CallEnd { is_local: false, code: 487, reason });
                }
            }
            "NOTIFY" => {
                self.respond(state, &id, &request, 200);
                self.on_notify(state, &id, &request);
            }
            _ => {
                self.apply_sdp(state, &id, &request.body);
                self.respond(state, &id, &request, 200);
            }
        }
    }

    /// Handles a new incoming call.
    fn on_incoming_call(&self, state: &mut DeviceState, call_id: &str, invite: Message) {
        let answers_itself =
            invite.header_values("Call-Info").any(|info| info.contains("answer-after=0"));
        let call_id: Arc<str> = call_id.into();
        state.dialogs.insert(call_id.clone(), Dialog::incoming(invite.clone()));
        state.last_call = Some(call_id.clone());
        state.incoming_calls.push_back(call_id.clone());
        state.incoming_count += 1;
        match state.auto_response {
            _ if state.exceeds_limits() => {
                state.excess_count += 1;
                self.refuse(state, &call_id, 503);
            }
            AutoResponse::Ignore => {}
            AutoResponse::Reject(code) => self.refuse(state, &call_id, code),
            AutoResponse::Ring if answers_itself => self.answer(state, &call_id),
            AutoResponse::Ring | AutoResponse::KeepRinging => {
                state.line(&call_id).stage = CallStage::Ringing;
                self.respond(state, &call_id, &invite, 180);
            }
            AutoResponse::Answer => self.answer(state, &call_id),
        }
        self.notify.notify_waiters();
    }

    /// Handles a NOTIFY with the state of a watched number (RFC 4235) or the status of a transfer
    /// (RFC 3515).
    fn on_notify(&self, state: &mut DeviceState, call_id: &str, request: &Message) {
        let body = &request.body;
        if request.header("Event") == "dialog" {
            let dialog_state =
                body.split_once("<state>").and_then(|(_, rest)| rest.split_once("</state>"));
            let line = state.line(call_id);
            line.watched_state =
                dialog_state.map_or("terminated", |(dialog_state, _)| dialog_state).to_owned();
            return line.notify.notify_waiters();
        }
        let code = body.strip_prefix("SIP/2.0 ").and_then(|rest| rest.get(..3)?.parse().ok());
        let Some(code) = code.filter(|&code| code >= 200) else { return };
        let line = state.line(call_id);
        line.transfer_status = Some(code);
        line.notify.notify_waiters();
        if code == 200 {
            // After a successful transfer, a phone hangs up every call involved.
            let lines = [Some(call_id.into()), line.consultation.take()];
            for call_id in lines.into_iter().flatten() {
                if state.line(&call_id).stage == CallStage::Up {
                    self.send_bye(state, &call_id);
                }
            }
        }
    }
}

/// Returns the key under which a final response to an INVITE is retransmitted until its ACK
/// arrives.
fn ack_key(request: &Message) -> String {
    let number = request.header("CSeq").split(' ').next().unwrap_or_default();
    format!("{} {number}", request.header("Call-ID"))
}
