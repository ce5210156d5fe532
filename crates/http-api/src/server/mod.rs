//! The HTTP server: its listener, router and background tasks.

mod activity;
mod admission;
mod config;
mod connection;
mod listener;
pub(crate) mod openapi;
mod proxies;
mod request;
mod router;
mod tls;
mod write_timeout;

use std::future::Future;
use std::io;
use std::net::SocketAddr;
use std::sync::Arc;

use client::islands::{Placement, Side};
use client::{ClientError, Identity};
use monitoring::Readiness;
use softphone::SoftphoneServer;
use tokio::sync::watch;
use tokio::task::JoinSet;
use upstream::channels::InboxTester;
use upstream::originals::Originals;

pub use self::config::{HttpConfig, HttpToml, TlsFiles, validate_listener};
pub use self::listener::Listener;
pub use self::openapi::{api_routes, openapi};
pub use self::proxies::TrustedProxies;
use self::request::ReadinessFn;
pub(crate) use self::router::language_of;
#[cfg(test)]
pub(crate) use self::tls::Certificates;
use crate::api::{Backoff, run_webhooks};
use crate::cluster::nodes::Nodes;
use crate::protocol::limits::RequestClass;
use crate::routing::{AppState, HelpPageFn};
use crate::web_app::follow_ticket_key;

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
    listener: Listener,
    state: Arc<AppState>,
    readiness: ReadinessFn,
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
        let HttpConfig {
            listen,
            tls,
            trusted_proxies,
            pages,
            lookup_secret,
            numbers,
            softphone,
            services,
        } = config;
        let listener = Listener::bind(listen, tls, trusted_proxies).await?;
        let nodes = Arc::new(Nodes::discover(identity, site, side, placement).await?);
        tracing::info!(%listen, pages = pages.is_some(), "HTTP server listening");
        let mut state = AppState::new(nodes, pages, help_page, lookup_secret, numbers, services);
        if let Some(config) = softphone {
            let listen = config.listen;
            let server = SoftphoneServer::bind(config, upstream::softphone::owner_of).await;
            let server = server.map_err(|error| StartError::SipListen(listen, error))?;
            tracing::info!(listen = %server.address(), "softphone SIP server listening");
            state = state.with_softphone(server);
        }
        Ok(Self::with_listener(listener, state))
    }

    #[cfg(test)]
    pub(crate) fn new(
        socket: tokio::net::TcpListener,
        state: AppState,
        certificates: Option<Certificates>,
    ) -> Self {
        let trusted_proxies = TrustedProxies::default();
        Self::with_listener(Listener { socket, certificates, trusted_proxies }, state)
    }

    fn with_listener(listener: Listener, state: AppState) -> Self {
        Self { listener, state: Arc::new(state), readiness: Box::new(|| Readiness::Ready) }
    }

    /// Sets the check behind `/readyz`. By default, a listening server is ready.
    pub fn with_readiness(self, check: impl Fn() -> Readiness + Send + Sync + 'static) -> Self {
        Self { readiness: Box::new(check), ..self }
    }

    /// Sets the source of original messages, and the tester of inboxes. Later calls have no effect.
    pub fn with_inboxes(self, originals: Arc<dyn Originals>, tester: Arc<dyn InboxTester>) -> Self {
        self.state.inbox_tester.get_or_init(|| tester);
        self.state.originals.get_or_init(|| originals);
        self
    }

    /// Returns the bound address, including the port that the system chose if 0 was configured.
    ///
    /// # Errors
    ///
    /// Fails if the operating system cannot report the address.
    pub fn address(&self) -> io::Result<SocketAddr> {
        self.listener.socket.local_addr()
    }

    /// Serves HTTP requests until `stop` completes. Requests still in progress are then aborted,
    /// and their clients must retry on this or another gateway.
    pub async fn run(self, stop: impl Future<Output = ()>) {
        let Self { listener, state, readiness } = self;
        // Dropping the set aborts the tasks.
        let mut tasks = JoinSet::new();
        let nodes = state.nodes.clone();
        tasks.spawn(async move { nodes.poll_cluster().await });
        let (nodes, crm) = (state.nodes.clone(), state.crm.clone());
        crm.start_probing();
        tasks.spawn(async move {
            loop {
                crm.read_rules(&nodes.client(RequestClass::Reads)).await;
                tokio::time::sleep(crm.refresh_delay()).await;
            }
        });
        tasks.spawn(run_webhooks(state.nodes.clone(), state.services.clone(), Backoff::default()));
        tasks.spawn(follow_ticket_key(state.clone()));
        if let Some(server) = state.softphone.clone() {
            tasks.spawn(server.run());
        }
        listener.serve(router::router(&state), readiness, stop).await;
    }
}
