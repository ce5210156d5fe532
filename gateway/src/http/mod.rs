//! The public API: REST and JSON for programs, such as a CRM. And the pages of agents and supervisors.
//!
//! ```text
//!  program ── HTTPS, `Bearer qc_…` ──▶ [routes] ─▶ [contacts] [centre] [reports] [events]
//!  browser ── HTTPS, a cookie ───────▶          ─▶ [pages] [seat]          │ gRPC, with the same key
//!                                              the owner's roles ◀── any node of the cluster
//! ```
//!
//! The gateway has no rights that a program or a person could borrow. Each call to a node carries their
//! key or session, and the node decides what its owner may do. [`views`] writes the cluster's answers as
//! JSON, [`problem`] the refusals; [`openapi`] describes them, from the routes and the types. Only [`webhooks`] reads events as the gateway itself.

mod administration;
mod answer;
mod centre;
mod config;
mod contacts;
mod curves;
mod events;
mod feed;
mod forecast;
mod limits;
mod nodes;
mod openapi;
mod pages;
mod parts;
mod permits;
mod problem;
mod query;
mod report_body;
mod reports;
mod requests;
mod routes;
mod seat;
mod source;
mod supervision;
#[cfg(test)]
mod tests;
mod tls;
mod views;
mod visit;
mod waiting;
mod webhooks;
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

pub(crate) use self::config::Written;
pub use self::config::{HttpConfig, TlsFiles};
use self::limits::{Share, Usage};
use self::nodes::Nodes;
pub use self::openapi::openapi;
use self::pages::Files;
use self::permits::{Permit, Permits};
pub use self::routes::{Parameter, ROUTES, Route};
use self::seat::Desks;
pub use self::seat::Pages;
pub(crate) use self::seat::WrittenPages;
use self::tls::Certificates;
use self::write_timeout::WriteTimeout;
use crate::crm::Crm;
use crate::error::GatewayError;
use crate::numbers::NumberPlan;
use crate::outbound::Secret;

/// The pause after the operating system refused to take a connection (out of files, say).
const ACCEPT_BACK_OFF: Duration = Duration::from_millis(100);

/// Finds an error's page by its code, in Markdown. None: the code does not exist.
pub type Explain = fn(&str) -> Option<&'static str>;

/// The HTTP server, after it has started to listen.
pub struct HttpServer {
    listener: TcpListener,
    server: Arc<Server>,
}

struct Server {
    nodes: Arc<Nodes>,
    usage: Usage,
    connections: Arc<Semaphore>,
    strangers: Arc<Permits<IpAddr>>,
    /// Event streams.
    streams: Arc<Permits<PublicKey>>,
    /// Event streams of agents' pages.
    seats: Arc<Permits<PublicKey>>,
    reads: Arc<Semaphore>,
    reports: Arc<Semaphore>,
    sign_ins: Arc<Semaphore>,
    renewals: Arc<Semaphore>,
    newcomers: Arc<Semaphore>,
    desks: Arc<Desks>,
    crm: Arc<Crm>,
    numbers: NumberPlan,
    /// None: plain HTTP.
    certificates: Option<Certificates>,
    /// None: there are no pages.
    pages: Option<(Pages, Files)>,
    explain: Explain,
}

/// The other end of a connection.
struct Guest {
    address: IpAddr,
    /// Counts the connection for its address until a key or session is accepted over it.
    stranger: Mutex<Option<Permit<IpAddr>>>,
}

impl Guest {
    fn network(&self) -> IpAddr {
        network(self.address)
    }

    /// Notes that a key or session was accepted.
    fn accept(&self) {
        // The value is replaced as a whole.
        *self.stranger.lock().unwrap_or_else(PoisonError::into_inner) = None;
    }
}

impl HttpServer {
    /// Listens, and finds the nodes of the cluster: those of `site` are asked first. People work on the `side` where its phones
    /// are.
    ///
    /// # Errors
    ///
    /// The address is not available, the certificate cannot be used, or the identity is invalid.
    pub async fn start(
        config: HttpConfig,
        identity: Arc<Identity>,
        site: &str,
        side: watch::Receiver<Side>,
        placement: watch::Receiver<Placement>,
        explain: Explain,
    ) -> Result<Self, GatewayError> {
        let HttpConfig { listen, tls, pages, lookup_secret, numbers } = config;
        let certificates = tls.map(Certificates::load).transpose();
        let certificates = certificates.map_err(|why| GatewayError::Http { why })?;
        let listener = TcpListener::bind(listen).await;
        let listener = listener.map_err(|error| GatewayError::Http {
            why: format!("cannot listen on {listen}: {error}"),
        })?;
        let nodes = Arc::new(Nodes::find(identity, site, side, placement).await?);
        tracing::info!(%listen, pages = pages.is_some(), "programs are answered");
        if let Some(domain) = pages.as_ref().and_then(Pages::domain) {
            let why = "browsers send people's sessions to every server in this domain: it should serve nothing but gateways";
            tracing::info!(domain, "{why}");
        }
        let server = Server::new(nodes, certificates, pages, explain, lookup_secret, numbers);
        Ok(Self { listener, server: Arc::new(server) })
    }

    /// The address, with the port that the system chose if it was 0.
    ///
    /// # Errors
    ///
    /// The operating system does not report it.
    pub fn address(&self) -> io::Result<SocketAddr> {
        self.listener.local_addr()
    }

    /// Serves programs until `stop`. A program without an answer then asks again, here or
    /// elsewhere.
    pub async fn run(self, stop: impl Future<Output = ()>) {
        let Self { listener, server } = self;
        let mut stop = pin!(stop);
        // Dropping the set ends the tasks.
        let mut tasks = JoinSet::new();
        let nodes = server.nodes.clone();
        tasks.spawn(async move { nodes.follow().await });
        let (nodes, crm) = (server.nodes.clone(), server.crm.clone());
        tasks.spawn(async move {
            loop {
                crm.read_rules(&nodes.client(Share::Reads)).await;
                tokio::time::sleep(crm.pause()).await;
            }
        });
        tasks.spawn(webhooks::send(server.nodes.clone()));
        loop {
            let accepted = tokio::select! {
                accepted = listener.accept() => accepted,
                () = &mut stop => return,
            };
            let (stream, from) = match accepted {
                Ok(accepted) => accepted,
                Err(error) => {
                    tracing::warn!(%error, "cannot take a connection for HTTP");
                    tokio::time::sleep(ACCEPT_BACK_OFF).await;
                    continue;
                }
            };
            while tasks.try_join_next().is_some() {}
            let Ok(permit) = server.connections.clone().try_acquire_owned() else {
                tracing::warn!(%from, "connection for HTTP refused: too many are open");
                continue;
            };
            let stranger = match server.strangers.take(&network(from.ip())) {
                Ok(stranger) => Mutex::new(Some(stranger)),
                Err(full) => {
                    tracing::warn!(%from, ?full, "connection for HTTP refused: too many are new");
                    continue;
                }
            };
            let guest = Guest { address: from.ip().to_canonical(), stranger };
            let server = server.clone();
            tasks.spawn(async move {
                let _permit = permit;
                server.serve(stream, &guest).await;
            });
        }
    }
}

impl Server {
    fn new(
        nodes: Arc<Nodes>,
        certificates: Option<Certificates>,
        pages: Option<Pages>,
        explain: Explain,
        lookup_secret: Option<Secret>,
        numbers: NumberPlan,
    ) -> Self {
        let at_once = |most| Arc::new(Semaphore::new(most));
        Self {
            nodes,
            usage: Usage::default(),
            connections: at_once(limits::CONNECTIONS_MAX),
            strangers: Permits::new(limits::STRANGERS_PER_ADDRESS_MAX, limits::STRANGERS_MAX),
            streams: Permits::new(limits::STREAMS_PER_KEY_MAX, limits::STREAMS_MAX),
            seats: Permits::new(limits::PAGES_PER_SESSION_MAX, limits::PAGES_MAX),
            reads: at_once(limits::READS_MAX),
            reports: at_once(limits::REPORTS_MAX),
            sign_ins: at_once(limits::SIGN_INS_MAX),
            renewals: at_once(limits::RENEWALS_MAX),
            newcomers: at_once(limits::NEWCOMERS_MAX),
            desks: Arc::default(),
            crm: Arc::new(Crm::new(lookup_secret, numbers.clone())),
            numbers,
            certificates,
            pages: pages.map(|pages| {
                let files = Files::new(&pages);
                (pages, files)
            }),
            explain,
        }
    }

    async fn serve(&self, stream: TcpStream, guest: &Guest) {
        // An error only delays answers.
        let _ = stream.set_nodelay(true);
        // Without it, a machine that has gone is noticed later.
        #[cfg(target_os = "linux")]
        let _ = rustix::net::sockopt::set_tcp_user_timeout(
            &stream,
            limits::CONFIRM_TIMEOUT.as_millis() as u32,
        );
        let stream = WriteTimeout::new(stream, limits::WRITE_TIMEOUT);
        let Some(certificates) = &self.certificates else {
            return self.converse(stream, guest).await;
        };
        let acceptor = TlsAcceptor::from(certificates.current());
        match timeout(limits::HEAD_TIMEOUT, acceptor.accept(stream)).await {
            Ok(Ok(stream)) => self.converse(stream, guest).await,
            Ok(Err(error)) => tracing::debug!(%error, "no TLS with a program"),
            Err(_) => tracing::debug!("a program did not finish its handshake"),
        }
    }

    async fn converse(&self, stream: impl AsyncRead + AsyncWrite + Unpin, guest: &Guest) {
        let service = service_fn(|request: Request<Incoming>| async {
            Ok::<_, Infallible>(self.answer(request, guest).await)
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
            Ok(Err(error)) => tracing::debug!(%error, "a connection for HTTP broke"),
            Err(_) => tracing::debug!("a request lasted as long as it may"),
        }
    }
}

/// The unit that connections are counted by: an address, or the network that one customer has in
/// IPv6 (RFC 6177).
fn network(address: IpAddr) -> IpAddr {
    match address.to_canonical() {
        IpAddr::V6(address) => Ipv6Addr::from_bits(address.to_bits() & (!0 << 64)).into(),
        address => address,
    }
}
