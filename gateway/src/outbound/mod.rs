//! HTTP requests to external servers: CRMs and webhook receivers.
//!
//! ```text
//!  post ─▶ pooled connection, or a new one: host name ─▶ addresses ─▶ [reach] address filter ─▶ TCP ─▶ TLS
//! ```
//!
//! The host name is resolved for each new connection, and only checked addresses are used, which
//! prevents DNS rebinding into a private network. Redirects are not followed.

mod connection;
mod reach;
mod signature;
#[cfg(test)]
pub(crate) mod tests;

use std::collections::HashMap;
use std::error::Error;
use std::io;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::HeaderMap;
use hyper::{StatusCode, Uri};
use rustls::RootCertStore;
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsConnector;

use self::connection::{Connection, Server};
pub use self::signature::Secret;

/// The maximum number of idle connections per server. A new connection costs three round trips, and
/// a CRM may be far away.
const KEPT_MAX: usize = 16;
/// The idle timeout of pooled connections, shorter than that of most servers.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum lifetime of a connection, so that DNS changes take effect.
const CONNECTION_LIFETIME: Duration = Duration::from_secs(600);
/// The maximum number of concurrent connection attempts per server. Each occupies one of the
/// runtime's 512 blocking threads while DNS is unresponsive.
const CONNECTING_MAX: usize = 64;
/// The connect timeout. A distant server may need longer than a caller waits.
const OPENED_WITHIN: Duration = Duration::from_secs(15);

/// A `POST` request with a JSON body.
#[derive(Clone, Copy)]
pub(crate) struct Post<'a> {
    /// The request URL.
    pub url: &'a str,
    /// The allowlist of private addresses. Plain HTTP is permitted only to these.
    pub private: &'a [IpAddr],
    /// Additional headers, which may override `content-type`.
    pub headers: &'a HeaderMap,
    /// The JSON body.
    pub body: &'a Bytes,
    /// The timeout for the whole request, including the response body.
    pub within: Duration,
    /// The maximum response size in bytes. If `None`, the body is discarded.
    pub answer_bytes_max: Option<usize>,
}

/// A response with any status code.
#[derive(Debug)]
pub(crate) struct Answer {
    pub status: StatusCode,
    pub body: Bytes,
}

/// The reason a request produced no response.
#[derive(Debug, thiserror::Error)]
pub(crate) enum NoAnswer {
    #[error("no response before the timeout")]
    TimedOut,
    #[error("the URL has no host")]
    NoServer,
    #[error("failed to resolve the host name: {error}")]
    NoAddress { error: io::Error },
    #[error("{address} is a private address and is not on the allow list")]
    Private { address: IpAddr },
    #[error("{address} is not a valid server address")]
    Special { address: IpAddr },
    #[error("{address} is not on the allow list for plain HTTP")]
    Plain { address: IpAddr },
    #[error("failed to connect: {error}")]
    Unreachable { error: io::Error },
    #[error("connection lost: {error}")]
    Broken { error: Box<dyn Error + Send + Sync> },
    #[error("the response exceeds {max} bytes")]
    TooLong { max: usize },
}

type Kept = Mutex<HashMap<Server, Vec<Connection>>>;

/// The TLS settings from the last reload of the system's trust store. They supersede those of every [`Outbound`].
static RELOADED_TLS: Mutex<Option<TlsConnector>> = Mutex::new(None);

/// Reads the system's CA certificates again, for new connections. An empty or unreadable store changes nothing.
pub(crate) fn reload_trust_store() {
    let authorities = connection::authorities();
    if !authorities.is_empty()
        && let Ok(tls) = connection::tls(authorities)
    {
        *RELOADED_TLS.lock().unwrap_or_else(PoisonError::into_inner) = Some(tls);
    }
}

/// An HTTP client for external servers.
pub(crate) struct Outbound {
    tls: Result<TlsConnector, rustls::Error>,
    kept: Arc<Kept>,
    /// Permits for connection attempts, per server, so that an unresponsive server delays no other.
    opening: Mutex<HashMap<Server, Arc<Semaphore>>>,
}

impl Outbound {
    /// Creates a client that uses the system trust store.
    pub fn new() -> Self {
        Self::trusting(connection::authorities())
    }

    fn trusting(authorities: RootCertStore) -> Self {
        Self { tls: connection::tls(authorities), kept: Arc::default(), opening: Mutex::default() }
    }

    /// Sends a request. The server may receive it twice if it closes a pooled connection at the
    /// same moment.
    pub async fn post(&self, post: Post<'_>) -> Result<Answer, NoAnswer> {
        let url: Uri = post.url.parse().map_err(|_| NoAnswer::NoServer)?;
        let server = Server::of(&url).ok_or(NoAnswer::NoServer)?;
        let answer = timeout(post.within, self.ask(&server, &url, post)).await;
        answer.unwrap_or(Err(NoAnswer::TimedOut))
    }

    async fn ask(&self, server: &Server, url: &Uri, post: Post<'_>) -> Result<Answer, NoAnswer> {
        while let Some(mut connection) = self.take(server) {
            // The connection may have been opened for a request with a different allowlist.
            let may_ask = reach::check(connection.address, post.private, server.is_https).is_ok();
            if !may_ask || connection.opened.elapsed() >= CONNECTION_LIFETIME {
                continue;
            }
            match connection.ask(server, url, post).await {
                Err(NoAnswer::Broken { .. }) => {}
                Ok(answer) => {
                    keep(&self.kept, server, connection);
                    return Ok(answer);
                }
                Err(error) => return Err(error),
            }
        }
        let mut connection = self.open(server, post.private).await?;
        let answer = connection.ask(server, url, post).await?;
        keep(&self.kept, server, connection);
        Ok(answer)
    }

    /// Opens a connection. If the request is cancelled first, the connection goes into the pool.
    async fn open(&self, server: &Server, private: &[IpAddr]) -> Result<Connection, NoAnswer> {
        let place = self.turns(server).acquire_owned().await;
        let place =
            place.map_err(|error| NoAnswer::Unreachable { error: io::Error::other(error) })?;
        let reloaded = RELOADED_TLS.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let tls = reloaded.map_or_else(|| self.tls.clone(), Ok);
        let (server, private) = (server.clone(), private.to_vec());
        let (kept, (reply, opened)) = (self.kept.clone(), oneshot::channel());
        tokio::spawn(async move {
            let _place = place;
            let connection =
                timeout(OPENED_WITHIN, Connection::open(&server, &private, &tls)).await;
            if let Err(Ok(connection)) = reply.send(connection.unwrap_or(Err(NoAnswer::TimedOut))) {
                keep(&kept, &server, connection);
            }
        });
        opened.await.unwrap_or(Err(NoAnswer::TimedOut))
    }

    fn turns(&self, server: &Server) -> Arc<Semaphore> {
        let mut opening = self.opening.lock().unwrap_or_else(PoisonError::into_inner);
        // Drop the semaphores that are not in use.
        opening.retain(|_, turns| Arc::strong_count(turns) > 1);
        let turns = opening.entry(server.clone());
        turns.or_insert_with(|| Arc::new(Semaphore::new(CONNECTING_MAX))).clone()
    }

    /// Warms the pool with a connection for the next request.
    pub async fn prepare(&self, url: &str, private: &[IpAddr]) {
        let Some(server) = url.parse::<Uri>().ok().and_then(|url| Server::of(&url)) else { return };
        // Several queues may use the same server.
        let is_opening = self.turns(&server).available_permits() < CONNECTING_MAX;
        // A long-idle connection may have died silently, and an old one is about to be retired.
        let is_good = |connection: &Connection| {
            connection.is_open()
                && connection.since.elapsed() < IDLE_TIMEOUT
                && connection.opened.elapsed() + 2 * IDLE_TIMEOUT < CONNECTION_LIFETIME
        };
        if is_opening
            || self.kept().get(&server).is_some_and(|connections| connections.iter().any(is_good))
        {
            return;
        }
        // The next request will report any error.
        if let Ok(connection) = self.open(&server, private).await {
            keep(&self.kept, &server, connection);
        }
    }

    fn take(&self, server: &Server) -> Option<Connection> {
        self.kept().get_mut(server)?.pop()
    }

    fn kept(&self) -> MutexGuard<'_, HashMap<Server, Vec<Connection>>> {
        locked(&self.kept)
    }
}

fn keep(kept: &Kept, server: &Server, mut connection: Connection) {
    connection.since = Instant::now();
    let mut kept = locked(kept);
    kept.retain(|_, connections| {
        connections.retain(|connection| connection.since.elapsed() < IDLE_TIMEOUT);
        !connections.is_empty()
    });
    let connections = kept.entry(server.clone()).or_default();
    if connections.len() < KEPT_MAX {
        connections.push(connection);
    }
}

fn locked(kept: &Kept) -> MutexGuard<'_, HashMap<Server, Vec<Connection>>> {
    // Poisoning is harmless: every update leaves the pool valid.
    kept.lock().unwrap_or_else(PoisonError::into_inner)
}
