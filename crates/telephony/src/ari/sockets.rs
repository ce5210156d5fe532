//! Drives the open websockets to Asterisk until one of them fails.
//!
//! Asterisk can hang in several ways, and may still accept connections and messages when it does.
//! There are therefore separate timeouts for silence on the event websocket, for sending a message,
//! for a list response, and for the return of an echo event.

use std::collections::{BTreeMap, VecDeque};
use std::io::ErrorKind;
use std::time::Duration;

use futures::stream::{BoxStream, SelectAll, SplitSink, select_all};
use futures::{SinkExt, StreamExt, stream};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::{Instant, MissedTickBehavior, interval_at, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::error::Error as SocketError;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};

use super::event::Event;
use super::lanes::Lanes;
use super::link::AriMessage;
use super::request::Request;
use super::stall::StallDetector;

/// The index, among the open websockets to Asterisk, of the one that carries events.
const EVENT_SOCKET: usize = 0;
/// The HTTP status for an unknown user or password.
const UNAUTHORIZED: u16 = 401;
/// The ARI request id reserved for echo requests. An echo request asks Asterisk for a user event,
/// to check that event delivery works. All other request ids start at 1.
const ECHO_REQUEST_ID: u64 = 0;
/// The period after connecting in which a takeover of the Stasis application may be caused by this
/// connector itself.
///
/// When Asterisk recovers from a hang, it processes the connection attempts that timed out earlier.
/// Any of them can take over the application.
const TAKEOVER_WINDOW: Duration = Duration::from_secs(10);

/// `AST_SOFTHANGUP_SHUTDOWN`, the cause with which a stopping Asterisk ends all its channels.
const SHUTDOWN_CAUSE: i64 = 4;

pub(super) type Socket = WebSocketStream<TcpStream>;

/// Timeouts for the connection to Asterisk.
#[derive(Clone, Copy, Debug)]
pub(super) struct AriTimeouts {
    /// Timeout for an attempt to connect to Asterisk.
    pub connect: Duration,
    /// Interval between keepalive pings on the websocket that carries Asterisk's events.
    pub ping: Duration,
    /// Interval between the pings that detect a [stall](super::stall).
    pub probe: Duration,
    /// Idle timeout of the event websocket. If no data arrives for this long, Asterisk is
    /// considered hung. Also used as the send timeout of every websocket.
    pub silence: Duration,
    /// Timeout for Asterisk's slowest replies: list responses (such as the channel list), and the
    /// user event that checks event delivery. Both are queued behind all earlier events.
    pub response: Duration,
}

/// State carried over from earlier connections to the same Asterisk.
#[derive(Debug, Default)]
pub(super) struct ConnectionHistory {
    /// Whether an earlier attempt to connect to Asterisk timed out. A hung Asterisk still processes
    /// that attempt when it recovers. The stale websocket may then take over the Stasis
    /// application.
    pub has_timed_out: bool,
    /// Whether this Asterisk has ever passed the event delivery check, by sending back a user event
    /// that the connector requested.
    pub has_echoed: bool,
}

/// An ARI request that is waiting to be sent to Asterisk.
pub(super) struct QueuedRequest {
    pub number: u64,
    pub request: Request,
    /// The channel or bridge that the request is about. Requests with the same subject keep their
    /// order. If `None`, the request waits for all earlier requests.
    pub subject: Option<String>,
}

/// A websocket's index and its next message, which is `None` once the websocket has closed.
type SocketMessage = (usize, Option<Result<Message, SocketError>>);

/// The open websockets to Asterisk: the one for events at index 0, followed by those for requests.
pub(super) struct Sockets {
    application: String,
    timeouts: AriTimeouts,
    sinks: Vec<SplitSink<Socket, Message>>,
    streams: SelectAll<BoxStream<'static, SocketMessage>>,
    lanes: Lanes,
    /// ARI requests that are held back until all earlier requests have received a response, oldest
    /// first.
    deferred: VecDeque<QueuedRequest>,
    /// The time at which each pending ARI list request was queued, by request number. An overdue
    /// list, such as the channel list, indicates that Asterisk has hung.
    lists: BTreeMap<u64, Instant>,
    /// The start time of the pending event delivery check, if any. The check asks Asterisk to send
    /// a user event back to the connector.
    echo: Option<Instant>,
    /// Whether Asterisk has the `EXPORT` function, which sets variables without using a channel's
    /// thread.
    has_export: bool,
}

impl Sockets {
    pub fn new(
        application: &str,
        timeouts: AriTimeouts,
        events: Socket,
        lanes: Vec<Socket>,
    ) -> Self {
        let count = lanes.len();
        let sockets = std::iter::once(events).chain(lanes).map(StreamExt::split);
        let (sinks, incoming): (Vec<_>, Vec<_>) = sockets.unzip();
        let incoming = incoming.into_iter().enumerate().map(|(at, incoming)| {
            let incoming = incoming.map(Some).chain(stream::once(async { None }));
            incoming.map(move |message| (at, message)).boxed()
        });
        Self {
            application: application.to_owned(),
            timeouts,
            sinks,
            streams: select_all(incoming),
            lanes: Lanes::new(count.max(1)),
            deferred: VecDeque::new(),
            lists: BTreeMap::new(),
            echo: None,
            has_export: false,
        }
    }

    /// Sets whether channel variables are set through Asterisk's `EXPORT` function.
    pub fn with_export(self, has_export: bool) -> Self {
        Self { has_export, ..self }
    }

    /// Sends `requests` to Asterisk and forwards its messages to `incoming_tx` until a websocket
    /// fails. Returns the reason for the failure, or `None` if the `AriLink` was dropped.
    pub async fn run_loop(
        mut self,
        requests: &mut mpsc::UnboundedReceiver<QueuedRequest>,
        incoming_tx: &mpsc::Sender<AriMessage>,
        history: &mut ConnectionHistory,
    ) -> Option<String> {
        let may_be_our_own = std::mem::take(&mut history.has_timed_out);
        let opened = Instant::now();
        let mut ping = interval_at(opened + self.timeouts.ping, self.timeouts.ping);
        let mut last_received = opened;
        let mut probe = interval_at(opened + self.timeouts.probe, self.timeouts.probe);
        probe.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let (mut stall, mut probed) = (StallDetector::new(opened), EVENT_SOCKET);
        loop {
            let sent = tokio::select! {
                requests = requests.recv() => self.dispatch(requests?).await,
                Some((at, message)) = self.streams.next() => {
                    if at == EVENT_SOCKET {
                        last_received = Instant::now();
                    }
                    if matches!(message, Some(Ok(Message::Text(_) | Message::Pong(_))))
                        && stall.on_message(Instant::now())
                    {
                        incoming_tx.send(AriMessage::Resumed).await.ok()?;
                    }
                    match message {
                        Some(Ok(Message::Text(text))) => match parse_message(text.as_str()) {
                            // Asterisk checks the password on each request, but does not close
                            // websockets that were opened with an old one.
                            Some(AriMessage::Response { status: UNAUTHORIZED, .. }) => {
                                let why = "Asterisk no longer accepts the user name or password";
                                return Some(why.to_owned());
                            }
                            // Ignore the response: the echo arrives as an event.
                            Some(AriMessage::Response { number: ECHO_REQUEST_ID, .. }) => Ok(()),
                            Some(AriMessage::Event(event))
                                if matches!(*event, Event::ChannelUserevent {}) =>
                            {
                                (self.echo, history.has_echoed) = (None, true);
                                Ok(())
                            }
                            Some(AriMessage::Event(event))
                                if matches!(*event, Event::ApplicationReplaced {})
                                    && may_be_our_own
                                    && opened.elapsed() < TAKEOVER_WINDOW =>
                            {
                                let why = "superseded by an earlier connection attempt";
                                return Some(why.to_owned());
                            }
                            Some(AriMessage::Event(event)) if is_shutdown(&event) => {
                                return self.wait_for_shutdown(incoming_tx).await;
                            }
                            Some(parsed) => {
                                let number = parsed.response_number();
                                incoming_tx.send(parsed).await.ok()?;
                                self.on_response(number).await
                            }
                            None => Ok(()),
                        },
                        Some(Ok(Message::Close(_))) | None => {
                            return Some("Asterisk closed the websocket".to_owned());
                        }
                        Some(Ok(_)) => Ok(()),
                        Some(Err(error)) => return Some(error.to_string()),
                    }
                }
                _ = probe.tick() => {
                    if let Some(since) = stall.on_probe() {
                        incoming_tx.send(AriMessage::Stalled { since }).await.ok()?;
                    }
                    // The websockets take turns, because a slow request blocks any one of them.
                    probed = (probed + 1) % self.sinks.len();
                    self.send(probed, Message::Ping(Default::default())).await
                }
                _ = ping.tick() => match self.hang_reason(last_received, history.has_echoed) {
                    Some(why) => return Some(why),
                    None => self.ping().await,
                },
            };
            if let Err(error) = sent {
                return Some(error.to_string());
            }
        }
    }

    /// Reports the connection as lost, and discards all messages until Asterisk closes it. The calls
    /// that a shutdown ends are thus interrupted, as in a crash, instead of abandoned or handled.
    ///
    /// Returns like [`run_loop`](Self::run_loop). The wait is bounded, because a shutdown can be aborted.
    async fn wait_for_shutdown(
        &mut self,
        incoming_tx: &mpsc::Sender<AriMessage>,
    ) -> Option<String> {
        let why = "Asterisk is shutting down".to_owned();
        let lost = AriMessage::Disconnected { why: why.clone(), has_exited: false };
        incoming_tx.send(lost).await.ok()?;
        let limit = self.timeouts.response;
        let closed = async {
            while let Some((_, Some(Ok(message)))) = self.streams.next().await
                && !message.is_close()
            {}
        };
        _ = timeout(limit, closed).await;
        Some(why)
    }

    /// Checks whether Asterisk has hung with its websockets still open. If so, returns a
    /// description of the timeout that expired.
    ///
    /// `echoes` is whether this Asterisk has ever passed the event delivery check, by sending back
    /// a requested user event.
    fn hang_reason(&self, last_received: Instant, echoes: bool) -> Option<String> {
        let AriTimeouts { silence, response, .. } = self.timeouts;
        let is_late =
            |since: Option<&Instant>| since.is_some_and(|since| since.elapsed() > response);
        // Only the event websocket has a silence timeout: the others are silent while a request
        // blocks on a channel.
        if last_received.elapsed() > silence {
            return Some(format!("no data from Asterisk for {} s", silence.as_secs()));
        }
        if is_late(self.lists.values().next()) {
            return Some(format!("no response from Asterisk for {} s", response.as_secs()));
        }
        // A websocket keeps answering pings and requests even if its application no longer receives
        // events.
        if echoes && is_late(self.echo.as_ref()) {
            return Some(format!("no events from Asterisk for {} s", response.as_secs()));
        }
        None
    }

    async fn ping(&mut self) -> Result<(), SocketError> {
        if self.echo.is_none() {
            self.echo = Some(Instant::now());
            let queued = Request::echo(&self.application).encode(ECHO_REQUEST_ID);
            self.send(EVENT_SOCKET, Message::Text(Utf8Bytes::from(queued))).await?;
        }
        self.send(EVENT_SOCKET, Message::Ping(Default::default())).await
    }

    async fn dispatch(&mut self, queued: QueuedRequest) -> Result<(), SocketError> {
        let Some(about) = &queued.subject else {
            self.lists.insert(queued.number, Instant::now());
            self.deferred.push_back(queued);
            return self.send_deferred().await;
        };
        // Index 0 carries the events; requests use it only if there is no other websocket.
        let lane = self.lanes.choose(queued.number, about) + 1;
        self.say(lane.min(self.sinks.len() - 1), &queued).await
    }

    /// Sends each deferred ARI request once all requests before it have completed. Deferred
    /// requests use the event websocket, so their responses arrive after all earlier events.
    async fn send_deferred(&mut self) -> Result<(), SocketError> {
        while self
            .deferred
            .front()
            .is_some_and(|queued| !self.lanes.has_in_flight_before(queued.number))
        {
            if let Some(queued) = self.deferred.pop_front() {
                self.say(EVENT_SOCKET, &queued).await?;
            }
        }
        Ok(())
    }

    async fn say(&mut self, at: usize, queued: &QueuedRequest) -> Result<(), SocketError> {
        let exported = self.has_export.then(|| queued.request.via_export()).flatten();
        let text = exported.as_ref().unwrap_or(&queued.request).encode(queued.number);
        let text = Utf8Bytes::from(text);
        self.send(at, Message::Text(text)).await
    }

    /// Sends `message` on the websocket at `socket_index`, with a timeout in case Asterisk has
    /// stopped reading.
    async fn send(&mut self, socket_index: usize, message: Message) -> Result<(), SocketError> {
        match timeout(self.timeouts.silence, self.sinks[socket_index].send(message)).await {
            Ok(sent) => sent,
            Err(_) => Err(SocketError::Io(ErrorKind::TimedOut.into())),
        }
    }

    async fn on_response(&mut self, number: Option<u64>) -> Result<(), SocketError> {
        if let Some(number) = number {
            self.lanes.on_response(number);
            self.lists.remove(&number);
        }
        self.send_deferred().await
    }
}

fn is_shutdown(event: &Event) -> bool {
    matches!(event, Event::ChannelHangupRequest { soft: true, cause: SHUTDOWN_CAUSE, .. })
}

/// Parses an ARI websocket message. Returns `None` if it is malformed or of no use to the
/// connector.
pub(super) fn parse_message(text: &str) -> Option<AriMessage> {
    match serde_json::from_str(text) {
        Ok(Event::Other) => None,
        Ok(Event::Answer { request_id, status_code, message_body }) => Some(AriMessage::Response {
            number: request_id.parse().ok()?,
            status: status_code,
            body: message_body,
        }),
        Ok(event) => Some(AriMessage::Event(Box::new(event))),
        Err(error) => {
            tracing::warn!(%error, "failed to parse message from Asterisk");
            None
        }
    }
}
