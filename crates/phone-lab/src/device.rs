//! A phone's background machinery: its sockets, SIP dialogs (RFC 3261), and the RTP packets due
//! every 20 ms.
//!
//! A phone has one SIP socket and one RTP socket, regardless of its number of calls. A single task
//! sends only while there is something to send, so an idle phone costs nothing. Requests are
//! retransmitted until answered, and a retransmitted request gets the same response again.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::panic::Location;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::net::UdpSocket;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio::time::{interval, timeout};

use crate::CarrierLimits;
use crate::audio::{self, RtpStream, SAMPLES_PER_PACKET};
use crate::dialog::{AutoResponse, CallEnd, CallStage, Dialog};
use crate::sip::{self, Direction, Message, unique_id};

/// Duration of one audio packet.
pub(crate) const PACKET_DURATION: Duration = Duration::from_millis(20);
/// How long a test waits for a phone event before failing; far longer than any machine needs.
const WAIT_TIMEOUT: Duration = Duration::from_secs(60);
/// Polling interval for conditions that have no event, such as silence.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Initial retransmission interval (T1 in RFC 3261). It doubles each time, up to
/// `RETRANSMIT_INTERVAL_MAX` (T2).
const RETRANSMIT_INTERVAL_MIN: Duration = Duration::from_millis(500);
const RETRANSMIT_INTERVAL_MAX: Duration = Duration::from_secs(4);
/// Transaction timeout, after which the peer is presumed dead (64 × T1).
const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(32);
/// Number of recent SIP messages printed when a test times out waiting for a phone.
const RECENT_MESSAGES_MAX: usize = 40;

/// A SIP message that is retransmitted until its response or acknowledgement arrives.
struct Retransmission {
    call_id: Arc<str>,
    text: String,
    started: Instant,
    interval: Duration,
    due: Instant,
}

#[derive(Default)]
pub(crate) struct DeviceState {
    pub off: bool,
    pub auto_response: AutoResponse,
    pub dialogs: HashMap<Arc<str>, Dialog>,
    /// The IDs of incoming calls that have not yet been returned to the test.
    pub incoming_calls: VecDeque<Arc<str>>,
    /// Total number of incoming calls received so far.
    pub incoming_count: usize,
    pub limits: Option<CarrierLimits>,
    /// The number of calls that were rejected for exceeding `limits`.
    pub excess_count: usize,
    /// The most recent call, incoming or outgoing.
    pub last_call: Option<Arc<str>>,
    /// Status code of the response to the last REGISTER.
    pub register_status: Option<u16>,
    /// RTP streams, by remote address.
    pub streams: HashMap<SocketAddr, RtpStream>,
    retransmissions: HashMap<String, Retransmission>,
    log: VecDeque<String>,
}

impl DeviceState {
    pub fn line(&mut self, id: &str) -> &mut Dialog {
        self.dialogs
            .get_mut(id)
            .expect("the call is known (a restarted phone forgets earlier calls)")
    }

    /// Returns the RTP stream of the call with this ID, if it has one.
    pub fn stream(&mut self, call_id: &str) -> Option<&mut RtpStream> {
        let address = self.dialogs.get(call_id)?.remote_rtp?;
        self.streams.get_mut(&address).filter(|stream| *stream.call_id == *call_id)
    }

    pub fn end_call(&mut self, id: &str, ending: CallEnd) {
        let Some(line) = self.dialogs.get_mut(id) else { return };
        if matches!(line.stage, CallStage::Ended(_)) {
            return;
        }
        let missed = line.stage != CallStage::Up;
        line.stage = CallStage::Ended(ending);
        line.notify.notify_waiters();
        if let Some(address) = line.remote_rtp.take()
            && self.streams.get(&address).is_some_and(|stream| *stream.call_id == *id)
        {
            self.streams.remove(&address);
        }
        if missed {
            self.incoming_calls.retain(|ring| **ring != *id);
        }
    }

    /// Switches the phone off, ending all calls and dropping pending messages.
    pub fn power_off(&mut self) {
        self.off = true;
        self.retransmissions.clear();
        let calls: Vec<_> = self.dialogs.keys().cloned().collect();
        for id in calls {
            self.end_call(&id, CallEnd { is_local: true, code: 0, reason: "switched off".into() });
        }
    }

    /// Stops retransmitting the message identified by `key`.
    pub fn stop_retransmitting(&mut self, key: &str) {
        self.retransmissions.remove(key);
    }

    fn log_message(&mut self, direction: char, message: &str) {
        self.log.truncate(RECENT_MESSAGES_MAX - 1);
        self.log.push_front(format!("  {direction} {message}"));
    }
}

pub(crate) struct Device {
    pub name: String,
    pub address: IpAddr,
    pub pbx: SocketAddr,
    /// Notified on incoming calls and registration responses.
    pub notify: Notify,
    sip_socket: UdpSocket,
    rtp_socket: UdpSocket,
    rtp_port: u16,
    pub voice: [u8; SAMPLES_PER_PACKET],
    state: Mutex<DeviceState>,
    /// Notified when the sender task has work to do.
    pub wake_sender: Notify,
}

impl Device {
    pub fn switch_on(
        name: &str,
        address: IpAddr,
        pbx: SocketAddr,
    ) -> (Arc<Self>, [JoinHandle<()>; 3]) {
        let bind = |port| {
            let socket = std::net::UdpSocket::bind((address, port)).and_then(|socket| {
                socket.set_nonblocking(true)?;
                Ok((socket.local_addr()?.port(), UdpSocket::from_std(socket)?))
            });
            socket.unwrap_or_else(|error| panic!("{name}'s phone at {address}: {error}"))
        };
        let ((_, sip_socket), (rtp_port, rtp_socket)) = (bind(5060), bind(0));
        let device = Arc::new(Self {
            name: name.to_owned(),
            address,
            pbx,
            notify: Notify::new(),
            sip_socket,
            rtp_socket,
            rtp_port,
            voice: audio::voice_packet(name),
            state: Mutex::default(),
            wake_sender: Notify::new(),
        });
        let tasks = [
            tokio::spawn(device.clone().receive_sip()),
            tokio::spawn(device.clone().receive_rtp()),
            tokio::spawn(device.clone().send_due_packets()),
        ];
        (device, tasks)
    }

    pub fn state(&self) -> MutexGuard<'_, DeviceState> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Calls `check` on every notification from `notify` until it returns a value. Fails the test
    /// after [`WAIT_TIMEOUT`].
    pub async fn wait<T>(
        &self,
        notify: &Notify,
        expected: &str,
        location: &'static Location<'static>,
        mut check: impl FnMut(&mut DeviceState) -> Option<T>,
    ) -> T {
        let started = Instant::now();
        loop {
            let woken = notify.notified(); // Register first, so that no notification is missed.
            {
                let mut state = self.state();
                if let Some(answer) = check(&mut state) {
                    return answer;
                }
                if started.elapsed() > WAIT_TIMEOUT {
                    self.fail(&mut state, expected, location);
                }
            }
            let _ = timeout(POLL_INTERVAL, woken).await; // Check again whether notified or timed out.
        }
    }

    /// Fails the test, printing the phone's state and recent messages.
    pub fn fail(
        &self,
        state: &mut DeviceState,
        expected: &str,
        location: &'static Location<'static>,
    ) -> ! {
        let voices: Vec<_> = state.streams.values_mut().map(RtpStream::audible_voices).collect();
        let log: Vec<_> = state.log.iter().rev().cloned().collect();
        let (name, log) = (&self.name, log.join("\n"));
        panic!(
            "{location}: timed out waiting until {name}'s phone {expected}. Audio received: {voices:?}. \
             Last messages:\n\
             {log}"
        );
    }

    async fn receive_sip(self: Arc<Self>) {
        let mut datagram = vec![0; 65_536];
        loop {
            // An error affects only one datagram, which the peer retransmits.
            let Ok((length, _)) = self.sip_socket.recv_from(&mut datagram).await else { continue };
            let Some(message) = Message::parse(&datagram[..length]) else { continue };
            let mut state = self.state();
            if state.off {
                continue;
            }
            state.log_message('<', &message.summary());
            if message.method.is_empty() {
                self.on_response(&mut state, &message);
            } else {
                self.on_request(&mut state, message);
            }
        }
    }

    async fn receive_rtp(self: Arc<Self>) {
        let mut packet = [0; 2048];
        while self.rtp_socket.readable().await.is_ok() {
            let mut state = self.state();
            while let Ok((length, from)) = self.rtp_socket.try_recv_from(&mut packet) {
                if let Some(stream) = state.streams.get_mut(&from) {
                    stream.on_packet(&packet[..length]);
                }
            }
        }
    }

    async fn send_due_packets(self: Arc<Self>) {
        let mut tick = interval(PACKET_DURATION);
        loop {
            let idle = {
                let state = self.state();
                state.streams.is_empty() && state.retransmissions.is_empty()
            };
            if idle {
                self.wake_sender.notified().await;
                tick.reset();
            }
            tick.tick().await;
            let mut state = self.state();
            for (to, stream) in &mut state.streams {
                if let Some(packet) = stream.next_packet() {
                    let _ = self.rtp_socket.try_send_to(&packet, *to); // Lost audio is not retransmitted.
                }
            }
            self.retransmit(&mut state);
        }
    }

    fn retransmit(&self, state: &mut DeviceState) {
        let now = Instant::now();
        let due = state.retransmissions.iter().filter(|(_, repeat)| repeat.due <= now);
        let due: Vec<_> = due.map(|(key, _)| key.clone()).collect();
        for key in due {
            let Some(repeat) = state.retransmissions.get_mut(&key) else { continue };
            if now - repeat.started < TRANSACTION_TIMEOUT {
                repeat.interval = (repeat.interval * 2).min(RETRANSMIT_INTERVAL_MAX);
                repeat.due = now + repeat.interval;
                let text = repeat.text.clone();
                self.send(state, &text);
                continue;
            }
            let Some(Retransmission { call_id, text, .. }) = state.retransmissions.remove(&key)
            else {
                continue;
            };
            state.log_message('!', "no answer, given up");
            // Treat a transaction timeout as a 408 response (RFC 3261, 8.1.3.1).
            match Message::parse(text.as_bytes()) {
                Some(request) if !request.method.is_empty() => {
                    self.on_response(state, &request.timed_out());
                }
                _ => state.end_call(
                    &call_id,
                    CallEnd { is_local: false, code: 408, reason: String::new() },
                ),
            }
        }
    }

    pub fn send(&self, state: &mut DeviceState, text: &str) {
        if !state.off {
            state.log_message('>', text.lines().next().unwrap_or_default());
            let _ = self.sip_socket.try_send_to(text.as_bytes(), self.pbx); // Lost messages are retransmitted.
        }
    }

    pub fn send_reliably(&self, state: &mut DeviceState, call: &str, key: String, text: String) {
        self.send(state, &text);
        let started = Instant::now();
        let due = started + RETRANSMIT_INTERVAL_MIN;
        let repeat = Retransmission {
            call_id: call.into(),
            text,
            started,
            interval: RETRANSMIT_INTERVAL_MIN,
            due,
        };
        state.retransmissions.insert(key, repeat);
        self.wake_sender.notify_one();
    }

    fn contact(&self) -> String {
        format!("<sip:{}@{}:5060>", self.name, self.address)
    }

    /// Sends a SIP request from this phone.
    pub fn request(
        &self,
        state: &mut DeviceState,
        call_id: &str,
        start_line: &str,
        branch: &str,
        headers: &[(&str, &str)],
        body: &str,
    ) {
        let via = format!("SIP/2.0/UDP {}:5060;branch={branch}", self.address);
        let contact = self.contact();
        let mut all = vec![("Via", via.as_str()), ("Max-Forwards", "70")];
        all.extend([("Call-ID", call_id), ("Contact", &contact)]);
        all.extend(headers);
        let text = sip::serialise(&format!("{start_line} SIP/2.0"), &all, body);
        match start_line.split_once(' ') {
            Some(("ACK", _)) | None => self.send(state, &text),
            Some((method, _)) => {
                self.send_reliably(state, call_id, format!("{branch} {method}"), text);
            }
        }
    }

    pub fn sdp(&self, direction: Direction) -> String {
        sip::build_sdp(self.address, self.rtp_port, unique_id(), direction)
    }

    /// Builds a SIP response with status `code`, copying the required headers from `request`.
    pub fn build_response(
        &self,
        request: &Message,
        to_header: &str,
        code: u16,
        body: &str,
    ) -> String {
        let contact = self.contact();
        let mut headers: Vec<_> = request.header_values("Via").map(|via| ("Via", via)).collect();
        headers.extend(["From", "Call-ID", "CSeq"].map(|name| (name, request.header(name))));
        headers.extend([("To", to_header), ("Contact", &contact)]);
        let meaning = match code {
            180 => "Ringing",
            200 => "OK",
            480 => "Temporarily Unavailable",
            481 => "Call/Transaction Does Not Exist",
            486 => "Busy Here",
            487 => "Request Terminated",
            491 => "Request Pending",
            503 => "Service Unavailable",
            603 => "Decline",
            _ => "Refused",
        };
        sip::serialise(&format!("SIP/2.0 {code} {meaning}"), &headers, body)
    }
}
