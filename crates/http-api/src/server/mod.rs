//! The HTTP server: accepts connections within their limits, and serves each with the router.

mod activity;
mod admission;
mod config;
mod connection;
pub(crate) mod openapi;
mod proxies;
mod request;
mod router;
mod tls;
mod write_timeout;

use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use client::islands::{Placement, Side};
use client::{ClientError, Identity};
use monitoring::Readiness;
use softphone::SoftphoneServer;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use self::admission::{Admission, ConnectionPeer};
pub use self::config::{HttpConfig, HttpToml, TlsFiles};
use self::connection::{serve_http1, serve_http2};
pub use self::openapi::{api_routes, openapi};
pub use self::proxies::TrustedProxies;
use self::request::{ReadinessFn, RequestHandler};
pub(crate) use self::router::language_of;
pub(crate) use self::tls::Certificates;
use self::write_timeout::WriteTimeout;
use crate::api::run_webhooks;
use crate::browser::origin::WebAppConfig;
use crate::cluster::nodes::Nodes;
use crate::metrics::{self, OpenGuard};
use crate::protocol::limits::{self, RequestClass};
use crate::routing::{AppState, HelpPageFn};

/// Backoff after a failed `accept`, for example when out of file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// An error that prevents the HTTP server from starting.
#[derive(Debug, thiserror::Error)]
pub enum StartError {
    /// The HTTPS certificate or its key cannot be used.
    #[error("{0}")]
    Certificate(String),
    /// The address cannot be bound.
    #[error("cannot listen on {0}: {1}")]
    Listen(SocketAddr, io::Error),
    /// The softphone's SIP address cannot be bound.
    #[error("`softphone.listen` = {0}: {1}")]
    SipListen(SocketAddr, io::Error),
    /// No client for the cluster can be created, or the cluster rejects the gateway's identity.
    #[error(transparent)]
    Cluster(#[from] ClientError),
}

/// The gateway's HTTP server for the REST API and the web app, bound to its address and ready to
/// run.
pub struct HttpServer {
    listener: TcpListener,
    state: Arc<AppState>,
    certificates: Option<Certificates>,
    trusted_proxies: TrustedProxies,
    readiness: ReadinessFn,
}

/// What each connection needs to serve its requests.
struct Endpoint {
    handler: Arc<RequestHandler>,
    /// The TLS certificate and key, or `None` for plain HTTP.
    certificates: Option<Certificates>,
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
    ) -> Result<Self, StartError> {
        let HttpConfig { listen, tls, trusted_proxies, pages, lookup_secret, numbers, softphone } =
            config;
        let certificates = tls.map(Certificates::load).transpose();
        let certificates = certificates.map_err(StartError::Certificate)?;
        let listener = TcpListener::bind(listen).await;
        let listener = listener.map_err(|error| StartError::Listen(listen, error))?;
        let nodes = Arc::new(Nodes::discover(identity, site, side, placement).await?);
        tracing::info!(%listen, pages = pages.is_some(), "HTTP server listening");
        if let Some(domain) = pages.as_ref().and_then(WebAppConfig::domain) {
            let why = "browsers send session cookies to every server in this domain; it should \
                       host only gateways";
            tracing::info!(domain, "{why}");
        }
        let mut state = AppState::new(nodes, pages, help_page, lookup_secret, numbers);
        if let Some(config) = softphone {
            let listen = config.listen;
            let server = SoftphoneServer::bind(config, upstream::softphone::owner_of).await;
            let server = server.map_err(|error| StartError::SipListen(listen, error))?;
            tracing::info!(listen = %server.address(), "softphone SIP server listening");
            state = state.with_softphone(server);
        }
        Ok(Self { trusted_proxies, ..Self::new(listener, state, certificates) })
    }

    pub(crate) fn new(
        listener: TcpListener,
        state: AppState,
        certificates: Option<Certificates>,
    ) -> Self {
        Self {
            listener,
            state: Arc::new(state),
            certificates,
            trusted_proxies: TrustedProxies::default(),
            readiness: Box::new(|| Readiness::Ready),
        }
    }

    /// Sets the check behind `/readyz`. By default, a listening server is ready.
    pub fn with_readiness(self, check: impl Fn() -> Readiness + Send + Sync + 'static) -> Self {
        Self { readiness: Box::new(check), ..self }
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
        let Self { listener, state, certificates, trusted_proxies, readiness } = self;
        let admission = Admission::new(trusted_proxies, certificates.is_some());
        let handler = Arc::new(RequestHandler::new(router::router(&state), admission, readiness));
        let endpoint = Arc::new(Endpoint { handler, certificates });
        let connections = Arc::new(Semaphore::new(limits::CONNECTIONS_MAX));
        let mut stop = pin!(stop);
        // Dropping the set aborts the tasks.
        let mut tasks = JoinSet::new();
        let nodes = state.nodes.clone();
        tasks.spawn(async move { nodes.poll_cluster().await });
        let (nodes, crm) = (state.nodes.clone(), state.crm.clone());
        tasks.spawn(async move {
            loop {
                crm.read_rules(&nodes.client(RequestClass::Reads)).await;
                tokio::time::sleep(crm.refresh_delay()).await;
            }
        });
        tasks.spawn(run_webhooks(state.nodes.clone()));
        if let Some(server) = state.softphone.clone() {
            tasks.spawn(server.run());
        }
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
            let Ok(permit) = connections.clone().try_acquire_owned() else {
                tracing::warn!(%from, "HTTP connection rejected: connection limit reached");
                metrics::count_rejected_connection();
                continue;
            };
            let peer = match endpoint.handler.admission.admit_connection(from.ip()) {
                Ok(peer) => peer,
                Err(full) => {
                    tracing::warn!(%from, ?full, "HTTP connection rejected: too many new connections");
                    continue;
                }
            };
            let endpoint = endpoint.clone();
            tasks.spawn(async move {
                let _held = (permit, OpenGuard::connection());
                endpoint.serve(stream, &peer).await;
            });
        }
    }
}

impl Endpoint {
    async fn serve(&self, stream: TcpStream, peer: &ConnectionPeer) {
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
            return serve_http1(stream, &self.handler, peer).await;
        };
        let acceptor = TlsAcceptor::from(certificates.current());
        match timeout(limits::HEAD_TIMEOUT, acceptor.accept(stream)).await {
            Ok(Ok(stream)) if stream.get_ref().1.alpn_protocol() == Some(tls::ALPN_HTTP2) => {
                serve_http2(stream, &self.handler, peer).await;
            }
            Ok(Ok(stream)) => serve_http1(stream, &self.handler, peer).await,
            Ok(Err(error)) => tracing::debug!(%error, "TLS handshake with client failed"),
            Err(_) => tracing::debug!("TLS handshake with client timed out"),
        }
    }
}
