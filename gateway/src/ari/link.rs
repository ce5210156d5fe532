//! The websocket connection to Asterisk, with automatic reconnection.
//!
//! ```text
//!         ┌ quorumcall          events, lists ───────────┐
//!  Link ⇄ ┼ quorumcall-1-5f2b   call requests ───────────┼ ⇄ Asterisk: one thread each
//!         └ quorumcall-2-5f2b   more call requests … ────┘
//! ```
//!
//! Each websocket must name an application, and a second websocket with the same name would take
//! over its events. The request websockets therefore use their own application names, which receive
//! no events. These names change with each connection: if a new websocket registers an application
//! just as the old one closes, Asterisk drops the application and sends no responses.

use std::io::ErrorKind;
use std::time::Duration;

use data_encoding::BASE64;
use futures::future::join_all;
use futures::{SinkExt, StreamExt};
use tokio::net::TcpStream;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};
use tokio_tungstenite::client_async_with_config;
use tokio_tungstenite::tungstenite::client::IntoClientRequest;
use tokio_tungstenite::tungstenite::error::Error as SocketError;
use tokio_tungstenite::tungstenite::http::header::AUTHORIZATION;
use tokio_tungstenite::tungstenite::http::{HeaderValue, Request as Handshake};
use tokio_tungstenite::tungstenite::protocol::WebSocketConfig;
use tokio_tungstenite::tungstenite::{Message, Utf8Bytes};

use super::event::Event;
use super::request::{EXPORTS, Request};
use super::sockets::{Ask, Earlier, Patience, Socket, Sockets, read};

/// Number of websockets for call requests. Most requests take Asterisk a millisecond, but some
/// block on a channel. Asterisk's HTTP server allows 100 sessions (`sessionlimit`).
const LANES: usize = 8;
/// Timeouts that detect a hung Asterisk within 15 s.
const PATIENCE: Patience = Patience {
    connect: Duration::from_secs(5),
    ping: Duration::from_secs(5),
    silence: Duration::from_secs(10),
    answer: Duration::from_secs(30),
};
/// Initial and maximum backoff between connection attempts.
const REST: Duration = Duration::from_millis(100);
const REST_MAX: Duration = Duration::from_secs(2);
/// Maximum message size. A channel list takes 0.45 kB per channel, so this fits two channels for
/// every contact that a cluster can hold. No other message comes close.
const MESSAGE_BYTES_MAX: usize = 256 << 20;
/// Capacity of the connector's event queue. When it is full, the link stops reading, applying
/// backpressure to Asterisk.
const EVENT_QUEUE_MAX: usize = 16_384;

/// Asterisk's address and credentials.
#[derive(Clone, PartialEq, Eq)]
pub struct Login {
    /// Host and port of Asterisk's HTTP server.
    pub address: String,
    /// The path before `/events`: `/ari`, preceded by any prefix from `http.conf`.
    pub path: String,
    /// The user in `ari.conf`.
    pub user: String,
    /// The user's password in `ari.conf`.
    pub password: String,
    /// The Stasis application named in the dial plan.
    pub application: String,
}

/// A message or connection state change from Asterisk.
#[derive(Debug)]
pub enum Heard {
    /// The connection is up. Requests can be sent, and no events are missed from now on.
    Open,
    /// The connection was lost. Unanswered requests may or may not have been executed.
    Lost {
        /// The reason.
        why: String,
        /// Whether the connection was refused, which means that Asterisk has exited and all its
        /// calls have ended.
        has_ended: bool,
    },
    /// Asterisk rejected the connection because the user, password or address is wrong.
    Refused {
        /// The reason given by Asterisk.
        why: String,
    },
    Event(Box<Event>),
    /// The response to a request.
    Answered {
        /// The number that [`Link::ask`] returned.
        number: u64,
        /// The HTTP status code.
        status: u16,
        /// The JSON body.
        body: String,
    },
}

impl Heard {
    /// Returns the request number if this is a response.
    pub(super) fn answers(&self) -> Option<u64> {
        match self {
            Self::Answered { number, .. } => Some(*number),
            _ => None,
        }
    }
}

/// A handle to the websockets to Asterisk.
pub struct Link {
    asks: mpsc::UnboundedSender<Ask>,
    heard: mpsc::Receiver<Heard>,
    last: u64,
}

impl Link {
    /// Connects, and reconnects until the link is dropped. Must be called within a tokio runtime.
    pub fn open(login: Login) -> Self {
        Self::open_with(login, PATIENCE)
    }

    fn open_with(login: Login, patience: Patience) -> Self {
        let (asks, asked) = mpsc::unbounded_channel();
        let (hears, heard) = mpsc::channel(EVENT_QUEUE_MAX);
        tokio::spawn(serve(login, patience, asked, hears));
        Self { asks, heard, last: 0 }
    }

    /// Sends a request and returns the number that its response will carry. Requests about the same
    /// subject run in order, others in parallel. A request made while disconnected gets no
    /// response.
    pub fn ask(&mut self, about: &str, request: Request) -> u64 {
        self.send(Some(about.to_owned()), request)
    }

    /// Like [`ask`](Self::ask), but waits for all earlier requests, so that the response reflects
    /// their effects.
    pub fn request_after_pending(&mut self, request: Request) -> u64 {
        self.send(None, request)
    }

    fn send(&mut self, about: Option<String>, request: Request) -> u64 {
        self.last += 1;
        // The task lives as long as this link.
        let _ = self.asks.send(Ask { number: self.last, request, about });
        self.last
    }

    /// Receives the next message. Cancel-safe.
    pub async fn next(&mut self) -> Heard {
        match self.heard.recv().await {
            Some(heard) => heard,
            None => std::future::pending().await,
        }
    }
}

/// Runs the connection, reconnecting with exponential backoff.
async fn serve(
    login: Login,
    patience: Patience,
    mut asked: mpsc::UnboundedReceiver<Ask>,
    hears: mpsc::Sender<Heard>,
) {
    let (mut rest, mut earlier) = (REST, Earlier::default());
    loop {
        let ended = match open(&login, patience.connect).await {
            Ok(Open { events, lanes, exports }) => {
                rest = REST;
                // Discard requests made while disconnected.
                while asked.try_recv().is_ok() {}
                if hears.send(Heard::Open).await.is_err() {
                    return;
                }
                let sockets = Sockets::new(&login.application, patience, events, lanes);
                match sockets.with_export(exports).talk(&mut asked, &hears, &mut earlier).await {
                    Some(why) => Heard::Lost { why, has_ended: false },
                    None => return,
                }
            }
            Err(Closed::Refused(why)) => Heard::Refused { why },
            Err(Closed::Failed(error)) => {
                Heard::Lost { why: error.to_string(), has_ended: is_refused(&error) }
            }
            Err(Closed::Forgotten) => {
                let why = "Asterisk no longer has the application registered".to_owned();
                Heard::Lost { why, has_ended: false }
            }
            Err(Closed::Silent) => {
                earlier.gave_up = true;
                Heard::Lost { why: "Asterisk is not responding".to_owned(), has_ended: false }
            }
        };
        if hears.send(ended).await.is_err() {
            return;
        }
        sleep(rest).await;
        rest = (rest * 2).min(REST_MAX);
    }
}

/// The reason why a connection attempt failed.
enum Closed {
    /// Asterisk rejected the credentials, or the address is wrong.
    Refused(String),
    Failed(SocketError),
    /// Asterisk dropped the application while closing its previous websocket.
    Forgotten,
    Silent,
}

/// A new connection.
struct Open {
    events: Socket,
    /// The websockets for call requests.
    lanes: Vec<Socket>,
    /// Whether Asterisk has the function `EXPORT`.
    exports: bool,
}

/// Opens the event websocket and the request websockets. Each step times out after `patience`.
async fn open(login: &Login, patience: Duration) -> Result<Open, Closed> {
    let events = match timeout(patience, connect(login, &login.application)).await {
        Ok(Ok(events)) => events,
        // Asterisk answers 503 while it boots.
        Ok(Err(SocketError::Http(answer))) if answer.status().is_client_error() => {
            return Err(Closed::Refused(format!(
                "Asterisk responded with status {}",
                answer.status()
            )));
        }
        Ok(Err(error)) => return Err(Closed::Failed(error)),
        Err(_) => return Err(Closed::Silent),
    };
    let mut lanes = connect_lanes(login, patience).await;
    let mut exports = false;
    if let Some(lane) = lanes.first_mut() {
        let mut has = async |asked| timeout(patience, exists(lane, asked)).await;
        match has(Request::application(&login.application)).await {
            Ok(true) => {}
            Ok(false) => return Err(Closed::Forgotten),
            Err(_) => return Err(Closed::Silent),
        }
        exports = has(Request::module(EXPORTS)).await.map_err(|_| Closed::Silent)?;
        if !exports {
            tracing::warn!(
                "Asterisk has not loaded {EXPORTS}; the dial plan may be denied DB() and SHELL() \
                 after the queue"
            );
        }
    }
    Ok(Open { events, lanes, exports })
}

/// Returns whether the connection was refused because nothing listens on the port.
fn is_refused(error: &SocketError) -> bool {
    matches!(error, SocketError::Io(error) if error.kind() == ErrorKind::ConnectionRefused)
}

/// Opens the websockets for call requests. If none opens, the event websocket carries these
/// requests too.
async fn connect_lanes(login: &Login, patience: Duration) -> Vec<Socket> {
    let new: u16 = rand::random();
    let lanes = (1..=LANES).map(|lane| async move {
        let application = format!("{}-{lane}-{new:04x}", login.application);
        timeout(patience, connect(login, &application)).await.ok()?.ok()
    });
    let lanes: Vec<_> = join_all(lanes).await.into_iter().flatten().collect();
    if lanes.len() < LANES {
        let (open, wanted) = (lanes.len(), LANES);
        tracing::warn!(
            open,
            wanted,
            "could not open all websockets to Asterisk; check its `sessionlimit`"
        );
    }
    lanes
}

/// Returns whether the application or module that `asked` queries exists. Asterisk sends events
/// only for an application that exists.
async fn exists(lane: &mut Socket, asked: Request) -> bool {
    let ask = Utf8Bytes::from(asked.encode(0));
    if lane.send(Message::Text(ask)).await.is_err() {
        return false;
    }
    while let Some(Ok(message)) = lane.next().await {
        if let Message::Text(text) = message
            && let Some(Heard::Answered { status, .. }) = read(text.as_str())
        {
            return status == 200;
        }
    }
    false
}

async fn connect(login: &Login, application: &str) -> Result<Socket, SocketError> {
    let stream = TcpStream::connect(&login.address).await?;
    stream.set_nodelay(true)?;
    let config = WebSocketConfig::default()
        .max_message_size(Some(MESSAGE_BYTES_MAX))
        .max_frame_size(Some(MESSAGE_BYTES_MAX));
    let (socket, _) =
        client_async_with_config(handshake(login, application)?, stream, Some(config)).await?;
    Ok(socket)
}

fn handshake(login: &Login, application: &str) -> Result<Handshake<()>, SocketError> {
    let Login { address, path, user, password, .. } = login;
    let url = format!("ws://{address}{path}/events?app={application}");
    let mut handshake = url.into_client_request()?;
    let secret = BASE64.encode(format!("{user}:{password}").as_bytes());
    let mut secret = HeaderValue::try_from(format!("Basic {secret}"))
        .map_err(tokio_tungstenite::tungstenite::http::Error::from)?;
    secret.set_sensitive(true);
    handshake.headers_mut().insert(AUTHORIZATION, secret);
    Ok(handshake)
}

#[cfg(test)]
mod tests;
