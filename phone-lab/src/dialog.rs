//! SIP dialogs (RFC 3261): sends messages for a test's actions and handles received messages.

use std::collections::{HashMap, VecDeque};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;

use tokio::sync::Notify;

use crate::audio::{SAMPLES, Stream};
use crate::device::{Device, State, unique};
use crate::phone::{AutoResponse, Ending};
use crate::sip::{self, Direction, Message};

/// Number of responses cached per call, for retransmitted requests.
const CACHED_RESPONSES_MAX: usize = 4;

/// The stage of a call.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Stage {
    /// No response other than `100 Trying` has been received.
    New,
    Ringing,
    Up,
    Over(Ending),
}

/// The last INVITE sent.
struct SentInvite {
    /// Reused in a CANCEL, and in the ACK of an error response.
    branch: String,
    uri: String,
    to: String,
    number: u32,
    /// Whether a response has been received, after which the INVITE may be cancelled.
    proceeds: bool,
    answered: bool,
}

/// The phone's side of a call.
pub(crate) struct Line {
    pub stage: Stage,
    pub incoming: bool,
    /// Whether this phone has put the call on hold.
    pub holds: bool,
    /// The `From` header of outgoing requests. `there` is their `To` header.
    pub here: String,
    pub there: String,
    /// Request-URI for in-dialog requests.
    pub target: String,
    /// The received INVITE.
    pub invite: Message,
    /// Status codes of the responses to outgoing requests, by `CSeq`.
    pub answers: HashMap<String, u16>,
    /// Final status code of a transfer.
    pub transferred: Option<u16>,
    /// The consultation call of an attended transfer.
    pub consultation: Option<Arc<str>>,
    /// Dialog state of the watched number, as defined by RFC 4235.
    pub watched: String,
    pub news: Arc<Notify>,
    pub began: Instant,
    /// An audio packet to send instead of the phone's own voice.
    pub voice: Option<[u8; SAMPLES]>,
    /// The remote RTP address.
    pub sound: Option<SocketAddr>,
    sent: Option<SentInvite>,
    sequence: u32,
    gave_up: bool,
    /// Recent responses by `CSeq`, for retransmitted requests.
    responses: VecDeque<(String, String)>,
    /// Media direction from the peer's point of view.
    other: Option<Direction>,
}

impl Line {
    fn new(incoming: bool, here: String, there: String, target: String) -> Self {
        Self {
            stage: Stage::New,
            incoming,
            holds: false,
            here,
            there,
            target,
            invite: Message::default(),
            answers: HashMap::new(),
            transferred: None,
            consultation: None,
            watched: String::new(),
            news: Arc::default(),
            began: Instant::now(),
            voice: None,
            sent: None,
            sequence: 0,
            gave_up: false,
            responses: VecDeque::new(),
            other: None,
            sound: None,
        }
    }

    /// Creates an outgoing call.
    pub fn outgoing(here: String, target: String) -> Self {
        Self::new(false, here, format!("<{target}>"), target)
    }

    /// Creates an incoming call.
    fn incoming(invite: Message) -> Self {
        let here = format!("{};tag={}", invite.header("To"), unique());
        let target = sip::uri(invite.header("Contact")).to_owned();
        let there = invite.header("From").to_owned();
        Self { invite, ..Self::new(true, here, there, target) }
    }
}

impl Device {
    /// Sends an in-dialog request and returns its `CSeq`.
    pub fn send_in_dialog(
        &self,
        state: &mut State,
        id: &str,
        method: &str,
        extra: &[(&str, &str)],
    ) -> String {
        let line = state.line(id);
        line.sequence += 1;
        let sequence = format!("{} {method}", line.sequence);
        let branch = format!("z9hG4bK{}", unique());
        let (here, there, uri) = (line.here.clone(), line.there.clone(), line.target.clone());
        let start = format!("{method} {uri}");
        let mut body = String::new();
        if method == "INVITE" {
            body = self.describe(Direction { sends: true, receives: !line.holds });
            line.sent = Some(SentInvite {
                branch: branch.clone(),
                uri,
                to: there.clone(),
                number: line.sequence,
                proceeds: false,
                answered: false,
            });
        }
        let mut headers = vec![("From", here.as_str()), ("To", &there), ("CSeq", &sequence)];
        headers.extend(extra);
        self.request(state, id, &start, &branch, &headers, &body);
        sequence
    }

    /// Sends an ACK or CANCEL, reusing the headers of the INVITE.
    fn send_ack_or_cancel(&self, state: &mut State, id: &str, method: &str) {
        let line = state.line(id);
        let Some(sent) = &line.sent else { return };
        let (start, branch) = (format!("{method} {}", sent.uri), sent.branch.clone());
        let (here, to) = (line.here.clone(), sent.to.clone());
        let sequence = format!("{} {method}", sent.number);
        let headers = [("From", here.as_str()), ("To", &to), ("CSeq", &sequence)];
        self.request(state, id, &start, &branch, &headers, "");
    }

    /// Cancels an outgoing call that has not been answered.
    pub fn give_up(&self, state: &mut State, id: &str) {
        let line = state.line(id);
        if !line.gave_up {
            line.gave_up = true;
            if line.sent.as_ref().is_some_and(|sent| sent.proceeds) {
                self.send_ack_or_cancel(state, id, "CANCEL");
            }
        }
    }

    pub fn send_bye(&self, state: &mut State, id: &str) {
        self.send_in_dialog(state, id, "BYE", &[]);
        state.end(id, Ending { here: true, code: 0, reason: String::new() });
    }

    pub fn answer(&self, state: &mut State, id: &str) {
        let line = state.line(id);
        if line.incoming && matches!(line.stage, Stage::New | Stage::Ringing) {
            line.stage = Stage::Up;
            line.news.notify_waiters();
            let invite = line.invite.clone();
            self.apply_sdp(state, id, &invite.body);
            self.respond(state, id, &invite, 200);
        }
    }

    pub fn refuse(&self, state: &mut State, id: &str, code: u16) {
        let line = state.line(id);
        if line.incoming && matches!(line.stage, Stage::New | Stage::Ringing) {
            let invite = line.invite.clone();
            self.respond(state, id, &invite, code);
            state.end(id, Ending { here: true, code, reason: String::new() });
        }
    }

    /// Responds to an in-dialog request.
    fn respond(&self, state: &mut State, id: &str, request: &Message, code: u16) {
        let line = state.line(id);
        let mut body = String::new();
        let describes = request.method == "INVITE" || !request.body.is_empty();
        if code == 200 && describes && request.method != "NOTIFY" {
            let other = line.other.unwrap_or(Direction { sends: true, receives: true });
            let receives = other.sends && !line.holds;
            body = self.describe(Direction { sends: other.receives, receives });
        }
        let to = line.here.clone();
        let text = self.response(request, &to, code, &body);
        let sequence = request.header("CSeq").to_owned();
        let line = state.line(id);
        line.responses.retain(|(known, _)| *known != sequence);
        line.responses.truncate(CACHED_RESPONSES_MAX - 1);
        line.responses.push_front((sequence, text.clone()));
        if request.method == "INVITE" && code >= 200 {
            self.send_until_answered(state, id, ack_key(request), text);
        } else {
            self.send(state, &text);
        }
    }

    /// Applies an SDP offer or answer: the RTP address and media direction.
    fn apply_sdp(&self, state: &mut State, id: &str, body: &str) {
        let Some((address, other)) = sip::parse_sdp(body) else { return };
        let line = state.line(id);
        line.other = Some(other);
        let (before, news) = (line.sound.replace(address), line.news.clone());
        let voice = line.voice.unwrap_or(self.voice);
        let (sends, hears) = (other.receives && !line.holds, !line.holds);
        let known = before.and_then(|before| {
            let is_its_own = state.streams.get(&before).is_some_and(|stream| *stream.call == *id);
            if is_its_own { state.streams.remove(&before) } else { None }
        });
        let mut stream = known.unwrap_or_else(|| Stream::new(id.into(), news, voice, unique()));
        (stream.sends, stream.hears) = (sends, hears);
        // A restarted Asterisk may reuse the port of a call that this phone still has.
        state.streams.insert(address, stream);
        self.busy.notify_one();
    }

    pub fn on_response(&self, state: &mut State, response: &Message) {
        let sequence = response.header("CSeq");
        let method = sequence.split(' ').nth(1).unwrap_or_default();
        let code = response.code;
        if code >= 200 || method == "INVITE" {
            let branch = sip::parameter(response.header("Via"), "branch").unwrap_or_default();
            state.answered(&format!("{branch} {method}"));
        }
        if method == "REGISTER" && code >= 200 {
            state.registered = Some(code);
            self.news.notify_waiters();
        }
        let id = response.header("Call-ID");
        let Some(line) = state.lines.get_mut(id) else { return };
        if code >= 200 {
            line.answers.insert(sequence.to_owned(), code);
        }
        if method == "SUBSCRIBE" && code < 300 {
            line.there = response.header("To").to_owned();
        }
        if method == "INVITE" {
            self.on_invite_response(state, id, response);
        } else if let (481 | 408, Stage::Up) = (code, &line.stage) {
            // The peer does not know this call or is gone.
            state.end(id, Ending { here: false, code, reason: String::new() });
        }
        state.line(id).news.notify_waiters();
    }

    /// Handles a response to an INVITE from this phone.
    fn on_invite_response(&self, state: &mut State, id: &str, response: &Message) {
        let code = response.code;
        let number = response.header("CSeq").split(' ').next().unwrap_or_default();
        let line = state.line(id);
        let Some(sent) = &mut line.sent else { return };
        let is_last = number == sent.number.to_string();
        let first = is_last && !std::mem::replace(&mut sent.proceeds, true);
        sent.answered |= is_last && code >= 200;
        let is_new = matches!(line.stage, Stage::New | Stage::Ringing);
        let gave_up = line.gave_up;
        match code {
            ..200 => {
                if is_new && code > 100 {
                    line.stage = Stage::Ringing;
                    self.apply_sdp(state, id, &response.body);
                }
                if gave_up && first {
                    self.send_ack_or_cancel(state, id, "CANCEL");
                }
            }
            200..300 => {
                line.there = response.header("To").to_owned();
                line.target = sip::uri(response.header("Contact")).to_owned();
                let (here, there) = (line.here.clone(), line.there.clone());
                let start = format!("ACK {}", line.target);
                let sequence = format!("{number} ACK");
                let headers = [("From", here.as_str()), ("To", &there), ("CSeq", &sequence)];
                let branch = format!("z9hG4bK{}", unique());
                if is_new {
                    line.stage = Stage::Up;
                }
                if is_last && !matches!(line.stage, Stage::Over(_)) {
                    self.apply_sdp(state, id, &response.body);
                }
                self.request(state, id, &start, &branch, &headers, "");
                if is_new && gave_up {
                    self.send_bye(state, id); // The answer crossed with the cancellation.
                }
            }
            _ if !is_last => {}
            _ => {
                self.send_ack_or_cancel(state, id, "ACK");
                if is_new || code == 408 || code == 481 {
                    let reason = response.header("Reason").to_owned();
                    state.end(id, Ending { here: gave_up, code, reason });
                }
            }
        }
    }

    pub fn take_request(&self, state: &mut State, request: Message) {
        let id = request.header("Call-ID").to_owned();
        let sequence = request.header("CSeq");
        let Some(line) = state.lines.get_mut(id.as_str()) else {
            return match request.method.as_str() {
                "INVITE" => self.on_incoming_call(state, &id, request),
                "ACK" => {}
                method => {
                    let code = if method == "OPTIONS" || method == "NOTIFY" { 200 } else { 481 };
                    let to = format!("{};tag={}", request.header("To"), unique());
                    let text = self.response(&request, &to, code, "");
                    self.send(state, &text);
                }
            };
        };
        if let Some((_, response)) = line.responses.iter().find(|(known, _)| known == sequence) {
            let response = response.clone();
            return self.send(state, &response);
        }
        let reason = request.header("Reason").to_owned();
        match request.method.as_str() {
            "ACK" => {
                let talks = line.stage == Stage::Up;
                state.answered(&ack_key(&request));
                if talks {
                    self.apply_sdp(state, &id, &request.body);
                }
            }
            // A retransmission of the initial INVITE, to which this phone has not responded yet.
            "INVITE" if sequence == line.invite.header("CSeq") => {}
            "INVITE" if line.sent.as_ref().is_some_and(|sent| !sent.answered) => {
                self.respond(state, &id, &request, 491);
            }
            "BYE" => {
                self.respond(state, &id, &request, 200);
                state.end(&id, Ending { here: false, code: 0, reason });
            }
            "CANCEL" => {
                let unanswered = matches!(line.stage, Stage::New | Stage::Ringing);
                let invite = line.invite.clone();
                self.respond(state, &id, &request, 200);
                if unanswered {
                    self.respond(state, &id, &invite, 487);
                    state.end(&id, Ending { here: false, code: 487, reason });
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
    fn on_incoming_call(&self, state: &mut State, id: &str, invite: Message) {
        let answers_itself = invite.all("Call-Info").any(|info| info.contains("answer-after=0"));
        let id: Arc<str> = id.into();
        state.lines.insert(id.clone(), Line::incoming(invite.clone()));
        state.last = Some(id.clone());
        state.rings.push_back(id.clone());
        state.came += 1;
        match state.reaction {
            AutoResponse::Ignore => {}
            AutoResponse::Reject(code) => self.refuse(state, &id, code),
            AutoResponse::Ring if answers_itself => self.answer(state, &id),
            AutoResponse::Ring | AutoResponse::KeepRinging => {
                state.line(&id).stage = Stage::Ringing;
                self.respond(state, &id, &invite, 180);
            }
            AutoResponse::Answer => self.answer(state, &id),
        }
        self.news.notify_waiters();
    }

    /// Handles a NOTIFY with the state of a watched number (RFC 4235) or the status of a transfer
    /// (RFC 3515).
    fn on_notify(&self, state: &mut State, id: &str, notice: &Message) {
        let body = &notice.body;
        if notice.header("Event") == "dialog" {
            let said = body.split_once("<state>").and_then(|(_, rest)| rest.split_once("</state>"));
            let line = state.line(id);
            line.watched = said.map_or("terminated", |(said, _)| said).to_owned();
            return line.news.notify_waiters();
        }
        let code = body.strip_prefix("SIP/2.0 ").and_then(|rest| rest.get(..3)?.parse().ok());
        let Some(code) = code.filter(|&code| code >= 200) else { return };
        let line = state.line(id);
        line.transferred = Some(code);
        line.news.notify_waiters();
        if code == 200 {
            // After a successful transfer, a phone hangs up every call involved.
            let lines = [Some(id.into()), line.consultation.take()];
            for id in lines.into_iter().flatten() {
                if state.line(&id).stage == Stage::Up {
                    self.send_bye(state, &id);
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
