//! The public REST API for integrations such as a CRM, and the web app for agents and supervisors.
//!
//! ```text
//!  client ─── HTTPS, `Bearer qc_…` ──▶ [routes] ─▶ [contacts] [centre] [reports] [events]
//!  browser ── HTTPS, a cookie ───────▶          ─▶ [pages] [seat]          │ gRPC, with the same key
//!                                              the owner's roles ◀── any node of the cluster
//! ```
//!
//! Callers never act with the gateway's own privileges. Each call to a node carries their API key
//! or session, and the node authorises its owner. `views` serialises the cluster's responses as
//! JSON and `problem` its rejections; `openapi` describes both, derived from the routes and
//! types. Only `webhooks` reads events as the gateway itself.

mod administration;
mod centre;
mod config;
mod contacts;
mod events;
mod extract;
mod feed;
mod limits;
mod nodes;
mod openapi;
mod pages;
mod permits;
mod preview;
mod problem;
mod query;
mod report_body;
mod reports;
mod request_context;
mod requests;
mod responses;
mod routes;
mod supervision;
#[cfg(test)]
mod tests;
mod time_series;
mod tls;
mod views;
mod waiting;
mod watch_source;
mod webhooks;
mod workspace;
mod write_timeout;

use std::convert::Infallible;
use std::future::Future;
use std::io;
use std::net::{IpAddr, Ipv6Addr, SocketAddr};
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::ssh_key::PublicKey;
use client::Identity;
use client::islands::{Placement, Side};
use hyper::Request;
use hyper::body::Incoming;
use hyper::server::conn::http1::Builder;
use hyper::service::service_fn;
use hyper_util::rt::{TokioIo, TokioTimer};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

pub(crate) use self::config::HttpToml;
pub use self::config::{HttpConfig, TlsFiles};
use self::limits::{RateLimiter, RequestClass};
use self::nodes::Nodes;
pub use self::openapi::openapi;
use self::pages::StaticFiles;
use self::permits::{Permit, Permits};
pub use self::routes::{Parameter, ROUTES, Route};
use self::tls::Certificates;
pub(crate) use self::workspace::RawPagesConfig;
pub use self::workspace::WebAppConfig;
use self::workspace::WorkspaceSessions;
use self::write_timeout::WriteTimeout;
use crate::crm::Crm;
use crate::error::GatewayError;
use crate::numbers::NumberPlan;
use crate::outbound::Secret;

/// Backoff after a failed `accept`, for example when out of file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// A function that returns the Markdown help page for an error code, or `None` if the code is
/// unknown.
pub type HelpPageFn = fn(&str) -> Option<&'static str>;

/// The gateway's HTTP server for the REST API and the web app, bound to its address and ready to
/// run.
pub struct HttpServer {
    listener: TcpListener,
    server: Arc<Server>,
}

struct Server {
    nodes: Arc<Nodes>,
    rate_limiter: RateLimiter,
    connections: Arc<Semaphore>,
    unauthenticated: Arc<Permits<IpAddr>>,
    /// Permits that limit concurrent API event streams, per key and in total.
    streams: Arc<Permits<PublicKey>>,
    /// Permits that limit concurrent agent workspace event streams, per sign-in session and in
    /// total.
    workspace_streams: Arc<Permits<PublicKey>>,
    reads: Arc<Semaphore>,
    reports: Arc<Semaphore>,
    sign_ins: Arc<Semaphore>,
    renewals: Arc<Semaphore>,
    session_lookups: Arc<Semaphore>,
    workspaces: Arc<WorkspaceSessions>,
    crm: Arc<Crm>,
    numbers: NumberPlan,
    /// The TLS certificate and key, or `None` for plain HTTP.
    certificates: Option<Certificates>,
    /// The web app's configuration and static files, or `None` if the web app is disabled.
    pages: Option<(WebAppConfig, StaticFiles)>,
    help_page: HelpPageFn,
}

/// The client of an HTTP connection: its IP address and whether it has authenticated.
struct RemotePeer {
    address: IpAddr,
    /// This connection's permit under the per-address limit on unauthenticated connections. `None`
    /// once the client has authenticated.
    unauthenticated_permit: Mutex<Option<Permit<IpAddr>>>,
}

impl RemotePeer {
    fn network(&self) -> IpAddr {
        connection_limit_key(self.address)
    }

    /// Marks the connection as authenticated, so that it no longer counts towards the limits on
    /// unauthenticated connections.
    fn mark_authenticated(&self) {
        // Poisoning is harmless: the value is replaced as a whole.
        *self.unauthenticated_permit.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

impl HttpServer {
    /// Binds the HTTP listener and discovers the cluster's nodes, preferring those at `site`.
    /// `side` reports whether the site is in island mode. If so, web app requests go to the local
    /// island instead of the cluster.
    ///
    /// # Errors
    ///
    /// Fails if the address is unavailable, the certificate cannot be used, or the identity is
    /// invalid.
    pub async fn start(
        config: HttpConfig,
        identity: Arc<Identity>,
        site: &str,
        side: watch::Receiver<Side>,
        placement: watch::Receiver<Placement>,
        help_page: HelpPageFn,
    ) -> Result<Self, GatewayError> {
        let HttpConfig { listen, tls, pages, lookup_secret, numbers } = config;
        let certificates = tls.map(Certificates::load).transpose();
        let certificates = certificates.map_err(|why| GatewayError::Http { why })?;
        let listener = TcpListener::bind(listen).await;
        let listener = listener.map_err(|error| GatewayError::Http {
            why: format!("cannot listen on {listen}: {error}"),
        })?;
        let nodes = Arc::new(Nodes::discover(identity, site, side, placement).await?);
        tracing::info!(%listen, pages = pages.is_some(), "HTTP server listening");
        if let Some(domain) = pages.as_ref().and_then(WebAppConfig::domain) {
            let why = "browsers send session cookies to every server in this domain; it should \
                       host only gateways";
            tracing::info!(domain, "{why}");
        }
        let server = Server::new(nodes, certificates, pages, help_page, lookup_secret, numbers);
        Ok(Self { listener, server: Arc::new(server) })
    }

    /// Returns the bound address, including the port that the system chose if 0 was configured.
    ///
    /// # Errors
    ///
    /// Fails if the operating system cannot report the address.
    pub fn address(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }

    /// Serves HTTP requests until `stop` completes. Requests still in progress are then aborted,
    /// and their clients must retry on this or another gateway.
    pub async fn run(self, stop: impl Future<Output = ()>) {
        let Self { listener, server } = self;
        let mut stop = pin!(stop);
        // Dropping the set aborts the tasks.
        let mut tasks = JoinSet::new();
        let nodes = server.nodes.clone();
        tasks.spawn(async move { nodes.poll_cluster().await });
        let (nodes, crm) = (server.nodes.clone(), server.crm.clone());
        tasks.spawn(async move {
            loop {
                crm.read_rules(&nodes.client(RequestClass::Reads)).await;
                tokio::time::sleep(crm.refresh_delay()).await;
            }
        });
        tasks.spawn(webhooks::run_webhooks(server.nodes.clone()));
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                () = &mut stop => return,
            };
            let (stream, from) = match accepted {
                Ok(accepted) => accepted,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept HTTP connection");
                    tokio::time::sleep(ACCEPT_BACKOFF).await;
                    continue;
                }
            };
            while tasks.try_join_next().is_some() {}
            let Ok(permit) = server.connections.clone().try_acquire_owned() else {
                tracing::warn!(%from, "HTTP connection rejected: connection limit reached");
                continue;
            };
            let unauthenticated_permit = match server
                .unauthenticated
                .acquire(&connection_limit_key(from.ip()))
            {
                Ok(unauthenticated_permit) => Mutex::new(Some(unauthenticated_permit)),
                Err(full) => {
                    tracing::warn!(%from, ?full, "HTTP connection rejected: too many new connections");
                    continue;
                }
            };
            let peer = RemotePeer { address: from.ip().to_canonical(), unauthenticated_permit };
            let server = server.clone();
            tasks.spawn(async move {
                let _permit = permit;
                server.serve(stream, &peer).await;
            });
        }
    }
}

impl Server {
    fn new(
        nodes: Arc<Nodes>,
        certificates: Option<Certificates>,
        pages: Option<WebAppConfig>,
        help_page: HelpPageFn,
        lookup_secret: Option<Secret>,
        numbers: NumberPlan,
    ) -> Self {
        let at_once = |most| Arc::new(Semaphore::new(most));
        Self {
            nodes,
            rate_limiter: RateLimiter::default(),
            connections: at_once(limits::CONNECTIONS_MAX),
            unauthenticated: Permits::new(
                limits::UNAUTHENTICATED_PER_ADDRESS_MAX,
                limits::UNAUTHENTICATED_MAX,
            ),
            streams: Permits::new(limits::STREAMS_PER_KEY_MAX, limits::STREAMS_MAX),
            workspace_streams: Permits::new(
                limits::WORKSPACES_PER_SESSION_MAX,
                limits::WORKSPACES_MAX,
            ),
            reads: at_once(limits::READS_MAX),
            reports: at_once(limits::REPORTS_MAX),
            sign_ins: at_once(limits::SIGN_INS_MAX),
            renewals: at_once(limits::RENEWALS_MAX),
            session_lookups: at_once(limits::SESSION_LOOKUPS_MAX),
            workspaces: Arc::default(),
            crm: Arc::new(Crm::new(lookup_secret, numbers.clone())),
            numbers,
            certificates,
            pages: pages.map(|pages| {
                let files = StaticFiles::new(&pages);
                (pages, files)
            }),
            help_page,
        }
    }

    async fn serve(&self, stream: TcpStream, peer: &RemotePeer) {
        // A failure only adds latency.
        let _ = stream.set_nodelay(true);
        // A failure only delays the detection of a dead peer.
        #[cfg(target_os = "linux")]
        let _ = rustix::net::sockopt::set_tcp_user_timeout(
            &stream,
            limits::TCP_ACK_TIMEOUT.as_millis() as u32,
        );
        let stream = WriteTimeout::new(stream, limits::WRITE_TIMEOUT);
        let Some(certificates) = &self.certificates else {
            return self.serve_http(stream, peer).await;
        };
        let acceptor = TlsAcceptor::from(certificates.current());
        match timeout(limits::HEAD_TIMEOUT, acceptor.accept(stream)).await {
            Ok(Ok(stream)) => self.serve_http(stream, peer).await,
            Ok(Err(error)) => tracing::debug!(%error, "TLS handshake with client failed"),
            Err(_) => tracing::debug!("TLS handshake with client timed out"),
        }
    }

    async fn serve_http(&self, stream: impl AsyncRead + AsyncWrite + Unpin, peer: &RemotePeer) {
        let service = service_fn(|request: Request<Incoming>| async {
            Ok::<_, Infallible>(self.handle(request, peer).await)
        });
        let mut connection = pin!(
            Builder::new()
                .timer(TokioTimer::new())
                .header_read_timeout(limits::HEAD_TIMEOUT)
                .max_buf_size(limits::HEAD_BYTES_MAX)
                .max_headers(limits::HEADERS_MAX)
                .serve_connection(TokioIo::new(stream), service)
        );
        let mut ended = timeout(limits::CONNECTION_TIMEOUT, connection.as_mut()).await;
        if ended.is_err() {
            connection.as_mut().graceful_shutdown();
            ended = timeout(limits::CONNECTION_TIMEOUT, connection).await;
        }
        match ended {
            Ok(Ok(())) => {}
            Ok(Err(error)) => tracing::debug!(%error, "HTTP connection failed"),
            Err(_) => tracing::debug!("HTTP request reached its time limit"),
        }
    }
}

/// Returns the key that identifies a client in per-address connection limits. For IPv4, this is the
/// address itself. For IPv6, it is the /64 prefix, since one subscriber holds a whole /64 (RFC
/// 6177).
fn connection_limit_key(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (!0 << 64)).into(),
        address => address,
    }
}
