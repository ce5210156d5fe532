//! Accepts HTTP connections within their limits, and serves each with a router.

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use axum::Router;
use axum::middleware::from_fn;
use monitoring::Readiness;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::Semaphore;
use tokio::task::JoinSet;
use tokio::time::timeout;
use tokio_rustls::TlsAcceptor;

use super::admission::{Admission, ConnectionPeer};
use super::connection::{serve_http1, serve_http2};
use super::request::RequestHandler;
use super::router::expose_route;
use super::tls::{self, Certificates};
use super::write_timeout::WriteTimeout;
use super::{StartError, TlsFiles, TrustedProxies};
use crate::metrics::{self, OpenGuard};
use crate::protocol::limits;

/// Backoff after a failed `accept`, for example when out of file descriptors.
const ACCEPT_BACKOFF: Duration = Duration::from_millis(100);

/// A bound HTTP or HTTPS socket with its own connection limits, probes, metrics and access log.
pub struct Listener {
    pub(super) socket: TcpListener,
    pub(super) certificates: Option<Certificates>,
    pub(super) trusted_proxies: TrustedProxies,
}

/// What each connection needs to serve its requests.
struct Endpoint {
    handler: Arc<RequestHandler>,
    /// The TLS certificate and key, or `None` for plain HTTP.
    certificates: Option<Certificates>,
}

impl Listener {
    /// Loads the certificate, if any, and binds the address.
    ///
    /// # Errors
    ///
    /// Fails if the address is unavailable or the certificate cannot be used.
    pub async fn bind(
        listen: SocketAddr,
        tls: Option<TlsFiles>,
        trusted_proxies: TrustedProxies,
    ) -> Result<Self, StartError> {
        let certificates = tls.map(Certificates::load).transpose();
        let certificates = certificates.map_err(StartError::Certificate)?;
        let socket = TcpListener::bind(listen).await;
        let socket = socket.map_err(|error| StartError::Listen(listen, error))?;
        Ok(Self { socket, certificates, trusted_proxies })
    }

    /// Serves `router` until `stop` completes. `readiness` is the check behind `/readyz`.
    pub async fn serve(
        self,
        router: Router,
        readiness: impl Fn() -> Readiness + Send + Sync + 'static,
        stop: impl Future<Output = ()>,
    ) {
        let Self { socket, certificates, trusted_proxies } = self;
        let admission = Admission::new(trusted_proxies, certificates.is_some());
        let router = router.layer(from_fn(expose_route));
        let handler = Arc::new(RequestHandler::new(router, admission, Box::new(readiness)));
        let endpoint = Arc::new(Endpoint { handler, certificates });
        let connections = Arc::new(Semaphore::new(limits::CONNECTIONS_MAX));
        let mut stop = pin!(stop);
        // Dropping the set aborts the tasks.
        let mut tasks = JoinSet::new();
        loop {
            let accepted = tokio::select! {
                accepted = socket.accept() => accepted,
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
