//! HTTP requests to external servers: CRMs, webhook receivers and messengers.
//!
//! ```text
//!  post ─▶ pooled connection, or a new one: host name ─▶ addresses ─▶ address filter ─▶ TCP or proxy ─▶ TLS
//! ```
//!
//! The host name is resolved for each new connection, and only checked addresses are used, which
//! prevents DNS rebinding into a private network. Redirects are not followed.

mod address_filter;
mod connection;
mod error;
mod proxy;
mod route;
mod signature;
#[cfg(test)]
pub(crate) mod tests;
mod trust;

use std::collections::HashMap;
use std::io;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use hyper::body::Bytes;
use hyper::header::HeaderMap;
use hyper::{Method, StatusCode, Uri};
use tokio::sync::{Semaphore, oneshot};
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsConnector;

pub use self::connection::ByteStream;
use self::connection::{Connection, RemoteServer};
pub use self::error::{PostError, io_error_text};
use self::proxy::ProxySettings;
use self::route::Route;
pub use self::route::resolve_permitted;
pub use self::signature::Secret;
use self::trust::TlsClient;
pub use self::trust::{crypto_provider, extra_roots, system_roots};

/// The maximum number of idle connections pooled per external server. Pooling saves the three round
/// trips of a new connection, which matters for a distant CRM.
const IDLE_CONNECTIONS_MAX: usize = 16;
/// How long an outbound connection may stay idle in the pool. Shorter than the idle timeout of most
/// HTTP servers.
const IDLE_TIMEOUT: Duration = Duration::from_secs(30);
/// The maximum lifetime of a pooled connection to an external server, so that DNS changes take
/// effect.
const CONNECTION_LIFETIME: Duration = Duration::from_secs(600);
/// The maximum number of concurrent connection attempts per external server. While DNS is
/// unresponsive, each attempt occupies one of the runtime's 512 blocking threads.
const CONNECTING_MAX: usize = 64;
/// The timeout for connecting to an external server. It may be longer than the request's timeout. A
/// slow connection can then still complete and be pooled for later requests.
const CONNECT_TIMEOUT: Duration = Duration::from_secs(15);

/// An outbound HTTP `POST` request with a JSON body, sent to a CRM or a webhook receiver.
#[derive(Clone, Copy)]
pub struct Post<'a> {
    /// The request URL.
    pub url: &'a str,
    /// The private IP addresses to which this request may connect. Plain HTTP is permitted only to
    /// these addresses.
    pub private_allowlist: &'a [IpAddr],
    /// Additional headers, which may override `content-type`.
    pub headers: &'a HeaderMap,
    /// The JSON body.
    pub body: &'a Bytes,
    /// The timeout for the whole request, including the response body.
    pub timeout: Duration,
    /// The maximum response size in bytes. If `None`, the body is discarded.
    pub response_bytes_max: Option<usize>,
}

/// The status code and body of an external server's response to a `POST` request. The status may be
/// an error.
#[derive(Debug)]
pub struct PostResponse {
    pub status: StatusCode,
    pub body: Bytes,
}

type Pool = Mutex<HashMap<RemoteServer, Vec<Connection>>>;

/// The TLS connector built at the last reload of the system trust store. If set, every
/// [`OutboundClient`] uses it instead of its own.
static RELOADED_TLS: Mutex<Option<TlsConnector>> = Mutex::new(None);

/// Reloads the system's CA certificates for new connections. Keeps the current ones if the trust
/// store is empty or unreadable.
pub fn reload_trust_store() {
    match trust::system_client() {
        Ok(tls) => *RELOADED_TLS.lock().unwrap_or_else(PoisonError::into_inner) = Some(tls),
        Err(error) => tracing::warn!(%error, "trust store reload failed; keeping the current CAs"),
    }
}

/// An HTTP client with connection pooling, for requests to external servers such as CRMs and
/// webhook receivers.
pub struct OutboundClient {
    tls: TlsClient,
    proxy: ProxySettings,
    pool: Arc<Pool>,
    /// Semaphores that limit concurrent connection attempts. There is one per server, so that an
    /// unresponsive server does not delay connections to other servers.
    connect_permits: Mutex<HashMap<RemoteServer, Arc<Semaphore>>>,
}

impl Default for OutboundClient {
    fn default() -> Self {
        Self::new()
    }
}

impl OutboundClient {
    /// Creates a client with the system trust store and the environment's proxy.
    pub fn new() -> Self {
        Self::with_settings(trust::system_client(), ProxySettings::from_env())
    }

    /// Like [`Self::new`], for a server that the host's operator has configured. The proxy may
    /// resolve its name if the gateway cannot.
    pub fn for_provider() -> Self {
        let proxy = ProxySettings { may_resolve: true, ..ProxySettings::from_env() };
        Self::with_settings(trust::system_client(), proxy)
    }

    fn with_settings(tls: TlsClient, proxy: ProxySettings) -> Self {
        Self { tls, proxy, pool: Arc::default(), connect_permits: Mutex::default() }
    }

    /// Opens a stream on which a node speaks TLS to the OpenID provider, which may have any address.
    pub async fn open_relay(
        &self,
        host: &str,
        port: u16,
    ) -> Result<Box<dyn ByteStream>, PostError> {
        let server = RemoteServer { is_https: true, host: host.to_owned(), port };
        let route = Route::find(&server, None, &self.proxy).await?;
        Ok(connection::open_stream(&server, route, &self.proxy, &self.current_tls()).await?.0)
    }

    fn current_tls(&self) -> TlsClient {
        let reloaded = RELOADED_TLS.lock().unwrap_or_else(PoisonError::into_inner).clone();
        reloaded.map_or_else(|| self.tls.clone(), Ok)
    }

    /// Sends a `POST` request and returns the response. The request is retried if a pooled
    /// connection breaks, so the server may receive it twice.
    pub async fn post(&self, post: Post<'_>) -> Result<PostResponse, PostError> {
        self.request(&Method::POST, post).await
    }

    /// Sends a `GET` request. The parameters are those of [`Post`].
    pub async fn get(
        &self,
        url: &str,
        private_allowlist: &[IpAddr],
        timeout: Duration,
        response_bytes_max: usize,
    ) -> Result<PostResponse, PostError> {
        let (headers, body) = (&HeaderMap::new(), &Bytes::new());
        let response_bytes_max = Some(response_bytes_max);
        let request = Post { url, private_allowlist, headers, body, timeout, response_bytes_max };
        self.request(&Method::GET, request).await
    }

    async fn request(&self, method: &Method, post: Post<'_>) -> Result<PostResponse, PostError> {
        let url: Uri = post.url.parse().map_err(|_| PostError::InvalidUrl)?;
        let server = RemoteServer::of(&url).ok_or(PostError::InvalidUrl)?;
        let answer = timeout(post.timeout, self.send(method, &server, &url, post)).await;
        answer.unwrap_or(Err(PostError::TimedOut))
    }

    async fn send(
        &self,
        method: &Method,
        server: &RemoteServer,
        url: &Uri,
        post: Post<'_>,
    ) -> Result<PostResponse, PostError> {
        while let Some(mut connection) = self.take_idle(server) {
            // The connection may have been opened for a request with a different allowlist.
            let is_permitted = connection.address.is_none_or(|address| {
                address_filter::check_address(address, post.private_allowlist, server.is_https)
                    .is_ok()
            });
            if !is_permitted || connection.opened_at.elapsed() >= CONNECTION_LIFETIME {
                continue;
            }
            match connection.send(method, server, url, post).await {
                Err(PostError::Broken { .. }) => {}
                Ok(answer) => {
                    return_to_pool(&self.pool, server, connection);
                    return Ok(answer);
                }
                Err(error) => return Err(error),
            }
        }
        let mut connection = self.open(server, post.private_allowlist).await?;
        let answer = connection.send(method, server, url, post).await?;
        return_to_pool(&self.pool, server, connection);
        Ok(answer)
    }

    /// Opens a new connection to `server`. If the returned future is dropped, the attempt continues
    /// in the background and the connection goes into the pool.
    async fn open(
        &self,
        server: &RemoteServer,
        private_allowlist: &[IpAddr],
    ) -> Result<Connection, PostError> {
        let place = self.permits_for(server).acquire_owned().await;
        let place =
            place.map_err(|error| PostError::Unreachable { error: io::Error::other(error) })?;
        let (tls, proxy) = (self.current_tls(), self.proxy.clone());
        let (server, private_allowlist) = (server.clone(), private_allowlist.to_vec());
        let (pool, (reply, opened)) = (self.pool.clone(), oneshot::channel());
        tokio::spawn(async move {
            let _place = place;
            let connect = async {
                let route =
                    Route::find(&server, Some(private_allowlist.as_slice()), &proxy).await?;
                Connection::open(&server, route, &proxy, &tls).await
            };
            let connection = timeout(CONNECT_TIMEOUT, connect).await;
            if let Err(Ok(connection)) = reply.send(connection.unwrap_or(Err(PostError::TimedOut)))
            {
                return_to_pool(&pool, &server, connection);
            }
        });
        opened.await.unwrap_or(Err(PostError::TimedOut))
    }

    fn permits_for(&self, server: &RemoteServer) -> Arc<Semaphore> {
        let mut opening = self.connect_permits.lock().unwrap_or_else(PoisonError::into_inner);
        // Drop the semaphores that are not in use.
        opening.retain(|_, turns| Arc::strong_count(turns) > 1);
        let turns = opening.entry(server.clone());
        turns.or_insert_with(|| Arc::new(Semaphore::new(CONNECTING_MAX))).clone()
    }

    /// Opens a connection to the server of `url` in advance, so that the next request need not wait
    /// for a handshake. Does nothing if the pool already has a usable connection.
    pub(crate) async fn warm_up(&self, url: &str, private_allowlist: &[IpAddr]) {
        let Some(server) = url.parse::<Uri>().ok().and_then(|url| RemoteServer::of(&url)) else {
            return;
        };
        // Several queues may use the same server.
        let is_opening = self.permits_for(&server).available_permits() < CONNECTING_MAX;
        // A long-idle connection may have died silently, and an old one is about to be retired.
        let is_good = |connection: &Connection| {
            connection.is_open()
                && connection.last_used.elapsed() < IDLE_TIMEOUT
                && connection.opened_at.elapsed() + 2 * IDLE_TIMEOUT < CONNECTION_LIFETIME
        };
        if is_opening
            || self.pool().get(&server).is_some_and(|connections| connections.iter().any(is_good))
        {
            return;
        }
        // The next request will report any error.
        if let Ok(connection) = self.open(&server, private_allowlist).await {
            return_to_pool(&self.pool, &server, connection);
        }
    }

    fn take_idle(&self, server: &RemoteServer) -> Option<Connection> {
        self.pool().get_mut(server)?.pop()
    }

    fn pool(&self) -> MutexGuard<'_, HashMap<RemoteServer, Vec<Connection>>> {
        lock_pool(&self.pool)
    }
}

fn return_to_pool(pool: &Pool, server: &RemoteServer, mut connection: Connection) {
    connection.last_used = Instant::now();
    let mut pool = lock_pool(pool);
    pool.retain(|_, connections| {
        connections.retain(|connection| connection.last_used.elapsed() < IDLE_TIMEOUT);
        !connections.is_empty()
    });
    let connections = pool.entry(server.clone()).or_default();
    if connections.len() < IDLE_CONNECTIONS_MAX {
        connections.push(connection);
    }
}

fn lock_pool(pool: &Pool) -> MutexGuard<'_, HashMap<RemoteServer, Vec<Connection>>> {
    // Poisoning is harmless: every update leaves the pool valid.
    pool.lock().unwrap_or_else(PoisonError::into_inner)
}
