//! A phone's background machinery: its sockets, SIP dialogs (RFC 3261), and the RTP packets due
//! every 20 ms.
//!
//! A phone has one SIP socket and one RTP socket, regardless of its number of calls. A single task
//! sends only while there is something to send, so an idle phone costs nothing. Requests are
//! retransmitted until answered, and a retransmitted request gets the same response again.

use std::collections::{HashMap, VecDeque};
use std::net::{IpAddr, SocketAddr};
use std::panic::Location;
use std::sync::atomic::{AtomicU32, Ordering::Relaxed};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::{Duration, Instant};

use tokio::net::UdpSocket;
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio::time::{interval, timeout};

use crate::audio::{self, SAMPLES, Stream};
use crate::dialog::{Line, Stage};
use crate::phone::{AutoResponse, Ending};
use crate::sip::{self, Direction, Message};

/// Duration of one audio packet.
pub(crate) const PACKET: Duration = Duration::from_millis(20);
/// Timeout for a test's wait, far longer than any machine needs.
const PATIENCE: Duration = Duration::from_secs(60);
/// Polling interval for conditions that have no event, such as silence.
const POLL_INTERVAL: Duration = Duration::from_millis(50);
/// Initial retransmission interval (T1 in RFC 3261). It doubles each time, up to `RETRANSMIT_INTERVAL_MAX`
/// (T2).
const RETRANSMIT_INTERVAL_MIN: Duration = Duration::from_millis(500);
const RETRANSMIT_INTERVAL_MAX: Duration = Duration::from_secs(4);
/// Transaction timeout, after which the peer is presumed dead (64 × T1).
const TRANSACTION_TIMEOUT: Duration = Duration::from_secs(32);
/// Number of recent messages printed when a wait fails.
const RECENT_MESSAGES_MAX: usize = 40;

/// Returns a process-unique number for call IDs, tags and branches.
pub(crate) fn unique() -> u32 {
    static NEXT: AtomicU32 = AtomicU32::new(1);
    NEXT.fetch_add(1, Relaxed)
}

/// A message that is retransmitted until it is answered.
struct Retransmission {
    call: Arc<str>,
    text: String,
    began: Instant,
    wait: Duration,
    due: Instant,
}

#[derive(Default)]
pub(crate) struct State {
    pub off: bool,
    pub reaction: AutoResponse,
    pub lines: HashMap<Arc<str>, Line>,
    /// Incoming calls that the test has not taken yet.
    pub rings: VecDeque<Arc<str>>,
    /// Number of incoming calls.
    pub came: usize,
    /// The most recent call, incoming or outgoing.
    pub last: Option<Arc<str>>,
    /// Status code of the response to the last REGISTER.
    pub registered: Option<u16>,
    /// RTP streams, by remote address.
    pub streams: HashMap<SocketAddr, Stream>,
    repeats: HashMap<String, Retransmission>,
    log: VecDeque<String>,
}

impl State {
    pub fn line(&mut self, id: &str) -> &mut Line {
        self.lines.get_mut(id).expect("the call is known (a restarted phone forgets earlier calls)")
    }

    /// Returns a call's stream, if it has one.
    pub fn stream(&mut self, id: &str) -> Option<&mut Stream> {
        let address = self.lines.get(id)?.sound?;
        self.streams.get_mut(&address).filter(|stream| *stream.call == *id)
    }

    pub fn end(&mut self, id: &str, ending: Ending) {
        let Some(line) = self.lines.get_mut(id) else { return };
        if matches!(line.stage, Stage::Over(_)) {
            return;
        }
        let missed = line.stage != Stage::Up;
        line.stage = Stage::Over(ending);
        line.news.notify_waiters();
        if let Some(address) = line.sound.take()
            && self.streams.get(&address).is_some_and(|stream| *stream.call == *id)
        {
            self.streams.remove(&address);
        }
        if missed {
            self.rings.retain(|ring| **ring != *id);
        }
    }

    /// Switches the phone off, ending all calls and dropping pending messages.
    pub fn cut_off(&mut self) {
        self.off = true;
        self.repeats.clear();
        let calls: Vec<_> = self.lines.keys().cloned().collect();
        for id in calls {
            self.end(&id, Ending { here: true, code: 0, reason: "switched off".into() });
        }
    }

    /// Stops retransmitting the message identified by `key`.
    pub fn answered(&mut self, key: &str) {
        self.repeats.remove(key);
    }

    fn note(&mut self, way: char, message: &str) {
        self.log.truncate(RECENT_MESSAGES_MAX - 1);
        self.log.push_front(format!("  {way} {message}"));
    }
}

pub(crate) struct Device {
    pub name: String,
    pub address: IpAddr,
    pub pbx: SocketAddr,
    /// Notified on incoming calls and registration responses.
    pub news: Notify,
    sip: UdpSocket,
    sound: UdpSocket,
    sound_port: u16,
    pub voice: [u8; SAMPLES],
    state: Mutex<State>,
    /// Notified when the sender task has work to do.
    pub busy: Notify,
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
        let ((_, sip), (sound_port, sound)) = (bind(5060), bind(0));
        let device = Arc::new(Self {
            name: name.to_owned(),
            address,
            pbx,
            news: Notify::new(),
            sip,
            sound,
            sound_port,
            voice: audio::voice(name),
            state: Mutex::default(),
            busy: Notify::new(),
        });
        let tasks = [
            tokio::spawn(device.clone().listen()),
            tokio::spawn(device.clone().hear()),
            tokio::spawn(device.clone().send_due_packets()),
        ];
        (device, tasks)
    }

    pub fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Calls `ask` on every notification until it returns a value. Fails the test after
    /// [`PATIENCE`].
    pub async fn wait<T>(
        &self,
        news: &Notify,
        what: &str,
        at: &'static Location<'static>,
        mut ask: impl FnMut(&mut State) -> Option<T>,
    ) -> T {
        let began = Instant::now();
        loop {
            let woken = news.notified(); // Register first, so that no notification is missed.
            {
                let mut state = self.state();
                if let Some(answer) = ask(&mut state) {
                    return answer;
                }
                if began.elapsed() > PATIENCE {
                    self.fail(&mut state, what, at);
                }
            }
            let _ = timeout(POLL_INTERVAL, woken).await; // Check again whether notified or timed out.
        }
    }

    /// Fails the test, printing the phone's state and recent messages.
    pub fn fail(&self, state: &mut State, what: &str, at: &'static Location<'static>) -> ! {
        let hears: Vec<_> = state.streams.values_mut().map(Stream::heard).collect();
        let log: Vec<_> = state.log.iter().rev().cloned().collect();
        let (name, log) = (&self.name, log.join("\n"));
        panic!(
            "{at}: timed out waiting until {name}'s phone {what}. Audio received: {hears:?}. \
             Last messages:\n\
             {log}"
        );
    }

    async fn listen(self: Arc<Self>) {
        let mut datagram = vec![0; 65_536];
        loop {
            // An error affects only one datagram, which the peer retransmits.
            let Ok((length, _)) = self.sip.recv_from(&mut datagram).await else { continue };
            let Some(message) = Message::parse(&datagram[..length]) else { continue };
            let mut state = self.state();
            if state.off {
                continue;
            }
            state.note('<', &message.summary());
            if message.method.is_empty() {
                self.on_response(&mut state, &message);
            } else {
                self.take_request(&mut state, message);
            }
        }
    }

    async fn hear(self: Arc<Self>) {
        let mut packet = [0; 2048];
        while self.sound.readable().await.is_ok() {
            let mut state = self.state();
            while let Ok((length, from)) = self.sound.try_recv_from(&mut packet) {
                if let Some(stream) = state.streams.get_mut(&from) {
                    stream.take(&packet[..length]);
                }
            }
        }
    }

    async fn send_due_packets(self: Arc<Self>) {
        let mut tick = interval(PACKET);
        loop {
            let idle = {
                let state = self.state();
                state.streams.is_empty() && state.repeats.is_empty()
            };
            if idle {
                self.busy.notified().await;
                tick.reset();
            }
            tick.tick().await;
            let mut state = self.state();
            for (to, stream) in &mut state.streams {
                if let Some(packet) = stream.next() {
                    let _ = self.sound.try_send_to(&packet, *to); // Lost audio is not retransmitted.
                }
            }
            self.repeat(&mut state);
        }
    }

    fn repeat(&self, state: &mut State) {
        let now = Instant::now();
        let due = state.repeats.iter().filter(|(_, repeat)| repeat.due <= now);
        let due: Vec<_> = due.map(|(key, _)| key.clone()).collect();
        for key in due {
            let Some(repeat) = state.repeats.get_mut(&key) else { continue };
            if now - repeat.began < TRANSACTION_TIMEOUT {
                repeat.wait = (repeat.wait * 2).min(RETRANSMIT_INTERVAL_MAX);
                repeat.due = now + repeat.wait;
                let text = repeat.text.clone();
                self.send(state, &text);
                continue;
            }
            let Some(Retransmission { call, text, .. }) = state.repeats.remove(&key) else {
                continue;
            };
            state.note('!', "no answer, given up");
            // Treat a transaction timeout as a 408 response (RFC 3261, 8.1.3.1).
            match Message::parse(text.as_bytes()) {
                Some(request) if !request.method.is_empty() => {
                    self.on_response(state, &request.timed_out());
                }
                _ => state.end(&call, Ending { here: false, code: 408, reason: String::new() }),
            }
        }
    }

    pub fn send(&self, state: &mut State, text: &str) {
        if !state.off {
            state.note('>', text.lines().next().unwrap_or_default());
            let _ = self.sip.try_send_to(text.as_bytes(), self.pbx); // Lost messages are retransmitted.
        }
    }

    pub fn send_until_answered(&self, state: &mut State, call: &str, key: String, text: String) {
        self.send(state, &text);
        let began = Instant::now();
        let due = began + RETRANSMIT_INTERVAL_MIN;
        let repeat =
            Retransmission { call: call.into(), text, began, wait: RETRANSMIT_INTERVAL_MIN, due };
        state.repeats.insert(key, repeat);
        self.busy.notify_one();
    }

    fn contact(&self) -> String {
        format!("<sip:{}@{}:5060>", self.name, self.address)
    }

    /// Sends a request.
    pub fn request(
        &self,
        state: &mut State,
        call: &str,
        start: &str,
        branch: &str,
        headers: &[(&str, &str)],
        body: &str,
    ) {
        let via = format!("SIP/2.0/UDP {}:5060;branch={branch}", self.address);
        let contact = self.contact();
        let mut all = vec![("Via", via.as_str()), ("Max-Forwards", "70")];
        all.extend([("Call-ID", call), ("Contact", &contact)]);
        all.extend(headers);
        let text = sip::write(&format!("{start} SIP/2.0"), &all, body);
        match start.split_once(' ') {
            Some(("ACK", _)) | None => self.send(state, &text),
            Some((method, _)) => {
                self.send_until_answered(state, call, format!("{branch} {method}"), text);
            }
        }
    }

    pub fn describe(&self, direction: Direction) -> String {
        sip::describe(self.address, self.sound_port, unique(), direction)
    }

    /// Builds a response, copying the required headers from the request.
    pub fn response(&self, request: &Message, to: &str, code: u16, body: &str) -> String {
        let contact = self.contact();
        let mut headers: Vec<_> = request.all("Via").map(|via| ("Via", via)).collect();
        headers.extend(["From", "Call-ID", "CSeq"].map(|name| (name, request.header(name))));
        headers.extend([("To", to), ("Contact", &contact)]);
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
        sip::write(&format!("SIP/2.0 {code} {meaning}"), &headers, body)
    }
}
