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
use tokio::time::{Instant, interval_at, timeout};
use tokio_tungstenite::WebSocketStream;
use tokio_tungstenite::tungstenite::error::Error as SocketError;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};

use super::event::Event;
use super::lanes::Lanes;
use super::link::Heard;
use super::request::Request;

/// The index of the websocket that carries events.
const EVENT_SOCKET: usize = 0;
/// The HTTP status for an unknown user or password.
const UNAUTHORIZED: u16 = 401;
/// The request number of echo requests. The connector's numbers start at 1.
const ECHO_REQUEST_ID: u64 = 0;
/// Time within which an Asterisk that resumes from a hang processes all pending connection
/// attempts.
const TAKEOVER_WINDOW: Duration = Duration::from_secs(10);

pub(super) type Socket = WebSocketStream<TcpStream>;

/// Timeouts for the connection to Asterisk.
#[derive(Clone, Copy, Debug)]
pub(super) struct Patience {
    /// Timeout for a connection attempt.
    pub connect: Duration,
    /// Interval between pings.
    pub ping: Duration,
    /// Maximum silence on the event websocket, and timeout for sending on any websocket.
    pub silence: Duration,
    /// Timeout for a list or an echo, both of which queue behind all earlier events.
    pub answer: Duration,
}

/// State carried over from earlier connections.
#[derive(Debug, Default)]
pub(super) struct Earlier {
    /// Whether a connection attempt timed out. A hung Asterisk processes that attempt when it
    /// resumes, and may hand it the application.
    pub gave_up: bool,
    /// Whether this Asterisk has ever returned an echo.
    pub echoes: bool,
}

/// A request to be sent.
pub(super) struct Ask {
    pub number: u64,
    pub request: Request,
    /// The subject, within which requests keep their order. If `None`, the request waits for all
    /// earlier ones.
    pub about: Option<String>,
}

/// A websocket's index and its next message, which is `None` once the websocket has closed.
type Said = (usize, Option<Result<Message, SocketError>>);

/// The open websockets: the event websocket at index 0, followed by the request websockets.
pub(super) struct Sockets {
    application: String,
    patience: Patience,
    says: Vec<SplitSink<Socket, Message>>,
    told: SelectAll<BoxStream<'static, Said>>,
    lanes: Lanes,
    /// Requests held back until all earlier ones are answered, in order.
    last: VecDeque<Ask>,
    /// Unanswered list requests, with the time at which each was queued.
    lists: BTreeMap<u64, Instant>,
    /// When the outstanding echo was requested.
    echo: Option<Instant>,
    /// Whether Asterisk has the `EXPORT` function, which sets variables without using a channel's
    /// thread.
    exports: bool,
}

impl Sockets {
    pub fn new(application: &str, patience: Patience, events: Socket, lanes: Vec<Socket>) -> Self {
        let count = lanes.len();
        let sockets = std::iter::once(events).chain(lanes).map(StreamExt::split);
        let (says, told): (Vec<_>, Vec<_>) = sockets.unzip();
        let told = told.into_iter().enumerate().map(|(at, told)| {
            let told = told.map(Some).chain(stream::once(async { None }));
            told.map(move |message| (at, message)).boxed()
        });
        Self {
            application: application.to_owned(),
            patience,
            says,
            told: select_all(told),
            lanes: Lanes::new(count.max(1)),
            last: VecDeque::new(),
            lists: BTreeMap::new(),
            echo: None,
            exports: false,
        }
    }

    /// Sets whether variables are set through `EXPORT`.
    pub fn with_export(self, has_it: bool) -> Self {
        Self { exports: has_it, ..self }
    }

    /// Forwards requests and events until a websocket fails. Returns the reason, or `None` if the
    /// link was dropped.
    pub async fn talk(
        mut self,
        asked: &mut mpsc::UnboundedReceiver<Ask>,
        hears: &mpsc::Sender<Heard>,
        earlier: &mut Earlier,
    ) -> Option<String> {
        let may_be_our_own = std::mem::take(&mut earlier.gave_up);
        let opened = Instant::now();
        let mut ping = interval_at(opened + self.patience.ping, self.patience.ping);
        let mut last_heard = opened;
        loop {
            let sent = tokio::select! {
                asked = asked.recv() => self.ask(asked?).await,
                Some((at, message)) = self.told.next() => {
                    if at == EVENT_SOCKET {
                        last_heard = Instant::now();
                    }
                    match message {
                        Some(Ok(Message::Text(text))) => match read(text.as_str()) {
                            // Asterisk checks the password on each request, but does not close
                            // websockets that were opened with an old one.
                            Some(Heard::Answered { status: UNAUTHORIZED, .. }) => {
                                let why = "Asterisk no longer accepts the user name or password";
                                return Some(why.to_owned());
                            }
                            // Ignore the response: the echo arrives as an event.
                            Some(Heard::Answered { number: ECHO_REQUEST_ID, .. }) => Ok(()),
                            Some(Heard::Event(event))
                                if matches!(*event, Event::ChannelUserevent {}) =>
                            {
                                (self.echo, earlier.echoes) = (None, true);
                                Ok(())
                            }
                            Some(Heard::Event(event))
                                if matches!(*event, Event::ApplicationReplaced {})
                                    && may_be_our_own
                                    && opened.elapsed() < TAKEOVER_WINDOW =>
                            {
                                let why = "superseded by an earlier connection attempt";
                                return Some(why.to_owned());
                            }
                            Some(heard) => {
                                let number = heard.answers();
                                hears.send(heard).await.ok()?;
                                self.answered(number).await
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
                _ = ping.tick() => match self.hang_reason(last_heard, earlier.echoes) {
                    Some(why) => return Some(why),
                    None => self.ping().await,
                },
            };
            if let Err(error) = sent {
                return Some(error.to_string());
            }
        }
    }

    /// Returns the reason if Asterisk appears hung although its websockets are open.
    fn hang_reason(&self, last_heard: Instant, echoes: bool) -> Option<String> {
        let Patience { silence, answer, .. } = self.patience;
        let is_late = |since: Option<&Instant>| since.is_some_and(|since| since.elapsed() > answer);
        // Only the event websocket has a silence timeout: the others are silent while a request
        // blocks on a channel.
        if last_heard.elapsed() > silence {
            return Some(format!("no data from Asterisk for {} s", silence.as_secs()));
        }
        if is_late(self.lists.values().next()) {
            return Some(format!("no response from Asterisk for {} s", answer.as_secs()));
        }
        // A websocket keeps answering pings and requests even if its application no longer receives
        // events.
        if echoes && is_late(self.echo.as_ref()) {
            return Some(format!("no events from Asterisk for {} s", answer.as_secs()));
        }
        None
    }

    async fn ping(&mut self) -> Result<(), SocketError> {
        if self.echo.is_none() {
            self.echo = Some(Instant::now());
            let ask = Request::echo(&self.application).encode(ECHO_REQUEST_ID);
            self.send(EVENT_SOCKET, Message::Text(Utf8Bytes::from(ask))).await?;
        }
        self.send(EVENT_SOCKET, Message::Ping(Default::default())).await
    }

    async fn ask(&mut self, ask: Ask) -> Result<(), SocketError> {
        let Some(about) = &ask.about else {
            self.lists.insert(ask.number, Instant::now());
            self.last.push_back(ask);
            return self.send_deferred().await;
        };
        // Index 0 carries the events; requests use it only if there is no other websocket.
        let lane = self.lanes.choose(ask.number, about) + 1;
        self.say(lane.min(self.says.len() - 1), &ask).await
    }

    /// Sends the held-back requests that are ready. They use the event websocket, so that all
    /// earlier events arrive first.
    async fn send_deferred(&mut self) -> Result<(), SocketError> {
        while self.last.front().is_some_and(|ask| !self.lanes.has_before(ask.number)) {
            if let Some(ask) = self.last.pop_front() {
                self.say(EVENT_SOCKET, &ask).await?;
            }
        }
        Ok(())
    }

    async fn say(&mut self, at: usize, ask: &Ask) -> Result<(), SocketError> {
        let exported = self.exports.then(|| ask.request.exported()).flatten();
        let text = exported.as_ref().unwrap_or(&ask.request).encode(ask.number);
        let text = Utf8Bytes::from(text);
        self.send(at, Message::Text(text)).await
    }

    /// Sends a message, with a timeout in case Asterisk has stopped reading.
    async fn send(&mut self, at: usize, message: Message) -> Result<(), SocketError> {
        match timeout(self.patience.silence, self.says[at].send(message)).await {
            Ok(sent) => sent,
            Err(_) => Err(SocketError::Io(ErrorKind::TimedOut.into())),
        }
    }

    async fn answered(&mut self, number: Option<u64>) -> Result<(), SocketError> {
        if let Some(number) = number {
            self.lanes.answered(number);
            self.lists.remove(&number);
        }
        self.send_deferred().await
    }
}

/// Parses a message. Returns `None` if it is malformed or of no use to the connector.
pub(super) fn read(text: &str) -> Option<Heard> {
    match serde_json::from_str(text) {
        Ok(Event::Other) => None,
        Ok(Event::Answer { request_id, status_code, message_body }) => Some(Heard::Answered {
            number: request_id.parse().ok()?,
            status: status_code,
            body: message_body,
        }),
        Ok(event) => Some(Heard::Event(Box::new(event))),
        Err(error) => {
            tracing::warn!(%error, "failed to parse message from Asterisk");
            None
        }
    }
}
