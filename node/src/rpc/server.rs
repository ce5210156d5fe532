//! The gRPC server: accepts connections, authenticates callers with TLS and routes calls to
//! services.

use std::convert::Infallible;
use std::io;
use std::net::{IpAddr, SocketAddr};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use acd::roles::owned_node;
use hyper::body::Incoming;
use hyper::header::{AUTHORIZATION, HeaderMap};
use hyper::http::Request;
use hyper::server::conn::http2::Builder;
use hyper::service::service_fn;
use hyper_util::rt::TokioIo;
use openraft_rt::{AsyncRuntime, Select2};
use proto::error_text::ErrorText;
use rustls::server::Acceptor;
use tokio_rustls::LazyConfigAcceptor;
use tokio_rustls::server::TlsStream;
use tonic::body::Body;

use super::caller::{Caller, CallerCredential, Gate};
use super::channel::{HEADERS_BYTES_MAX, WINDOW_BYTES};
use super::counted::CountedBody;
use super::http2::{Executor, Timer};
use super::island_router::{GatedRoutes, IslandRouter};
use super::revocable::RevocableBody;
use super::routes::Routes;
use super::silence::{INGRESS_PATH, PING_INTERVAL, SilenceDetector, SilenceVerdict};
use super::ssh_preamble::authenticate_ssh_login;
use super::stats::{ConnectionRejection, RpcStats};
use super::unauthenticated::{
    AdmittedCaller, TrackedBody, UnauthenticatedCaller, UnauthenticatedCallers,
};
use crate::environment::{BoxByteStream, IncomingConnection, Listener};
use crate::identity::{self, ClusterId, Credentials};
use crate::shutdown::Shutdown;

/// HTTP/2 flow-control window for client connections, in bytes. 1 MiB sustains 100 Mbit/s at 80 ms.
const CLIENT_WINDOW_BYTES: u32 = 1 << 20;
/// Maximum number of concurrent connections to the gRPC server, sized for 10,000 agents plus
/// ingresses and peers.
const CONNECTIONS_MAX: u64 = 16_384;
/// Maximum concurrent RPCs per connection. A gateway with 10,000 sessions opens 40 connections, so
/// one lost packet stalls at most 2.5 % of the sessions.
const STREAMS_PER_CONNECTION_MAX: u32 = 256;
/// Maximum concurrent RPCs on a short-lived connection from a caller without a valid certificate.
const BRIEF_STREAMS_MAX: u32 = 2;
/// Flow-control window for a short-lived connection from a caller without a valid certificate.
const BRIEF_WINDOW_BYTES: u32 = 64 << 10;
/// Maximum lifetime of a connection from a caller without a valid certificate. It suffices to find
/// and call the leader; a caller that takes longer must retry.
const BRIEF_LIFETIME_MAX: Duration = Duration::from_secs(30);
/// Timeout for the TLS handshake.
const HANDSHAKE_TIMEOUT: Duration = Duration::from_secs(5);
/// Idle time before a keep-alive ping, and the timeout for its response. 10,000 connections cause
/// 1,000 pings per second. Peers ping more often from their side.
const KEEP_ALIVE: Duration = Duration::from_secs(10);
/// Prefixes of API keys and session secrets.
const SECRET_PREFIXES: [&[u8]; 2] = [b"qc_", b"qs_"];
/// Delay after `accept` fails, for example for lack of file descriptors.
const ACCEPT_BACK_OFF: Duration = Duration::from_millis(100);

/// What a client says about itself in SNI and ALPN.
struct ClientClaim {
    /// Whether the client presents no certificate.
    is_nameless: bool,
    /// The local owner as which the client wants to act. Valid only with that node's certificate.
    owner: Option<PrincipalId>,
}

pub struct Server<RT: AsyncRuntime> {
    pub credentials: Credentials,
    /// The id of this cluster, which client certificates must carry.
    pub cluster: ClusterId,
    pub gate: Arc<dyn Gate>,
    pub routes: Routes,
    /// Routes RPCs to this node's island-mode instances, which have their own authorisation and
    /// services.
    pub islands: IslandRouter,
    pub timer: Timer<RT>,
    pub stats: Arc<RpcStats>,
    pub unauthenticated: UnauthenticatedCallers<RT>,
    pub shutdown: Shutdown,
}

impl<RT: AsyncRuntime> Server<RT> {
    /// Serves a local caller who was authenticated by an SSH login.
    pub async fn serve_ssh_login(
        &self,
        stream: BoxByteStream,
        caller: Caller,
        remote_address: &str,
    ) {
        let _open = OpenConnection::count(&self.stats);
        let (shutdown, cut) = (self.shutdown.clone(), self.gate.disconnect_signal());
        let served =
            pin!(self.serve_authenticated(stream, caller, CLIENT_WINDOW_BYTES, remote_address));
        RT::select3(pin!(shutdown.wait()), pin!(cut), served).await;
    }

    /// Serves connections until shutdown.
    pub async fn run(self: Arc<Self>, mut listener: Box<dyn Listener>) {
        let server = self;
        loop {
            let accepted = {
                let shutdown = pin!(server.shutdown.wait());
                match RT::select2(shutdown, listener.accept()).await {
                    Select2::First(()) => return,
                    Select2::Second(accepted) => accepted,
                }
            };
            let IncomingConnection { stream, from } = match accepted {
                Ok(accepted) => accepted,
                Err(error) => {
                    tracing::warn!(%error, "failed to accept connection");
                    RT::sleep(ACCEPT_BACK_OFF).await;
                    continue;
                }
            };
            let open = OpenConnection::count(&server.stats);
            if server.stats.connections.get() > CONNECTIONS_MAX {
                server.stats.refused(ConnectionRejection::Full);
                tracing::warn!(%from, open = CONNECTIONS_MAX, "connection rejected: connection limit reached");
                continue;
            }
            let server = server.clone();
            drop(RT::spawn(async move {
                let _open = open;
                let shutdown = server.shutdown.clone();
                let shutdown = pin!(shutdown.wait());
                let serve = pin!(server.serve(stream, &from));
                RT::select2(shutdown, serve).await;
            }));
        }
    }

    async fn serve(&self, stream: BoxByteStream, from: &str) {
        let cut = self.gate.disconnect_signal();
        let served = pin!(self.serve_until_closed(stream, from));
        if let Select2::First(()) = RT::select2(pin!(cut), served).await {
            tracing::debug!(%from, "connection dropped for a drill");
        }
    }

    async fn serve_until_closed(&self, stream: BoxByteStream, from: &str) {
        let (stream, ClientClaim { is_nameless, owner }) =
            match RT::timeout(HANDSHAKE_TIMEOUT, self.tls_handshake(stream)).await {
                Ok(Ok(stream)) => stream,
                Ok(Err(error)) => {
                    self.stats.refused(ConnectionRejection::Handshake);
                    return tracing::info!(%from, %error, "client rejected");
                }
                Err(_) => {
                    self.stats.refused(ConnectionRejection::Handshake);
                    let error = "authentication timed out";
                    return tracing::info!(%from, error, "client rejected");
                }
            };
        if is_nameless {
            let Some(admitted) = self.unauthenticated.admit() else {
                self.stats.refused(ConnectionRejection::Full);
                return tracing::info!(%from, "unauthenticated client rejected: limit reached");
            };
            let is_visit = stream.get_ref().1.alpn_protocol() == Some(proto::VISIT_PROTOCOL);
            let stream = Box::new(stream);
            if is_visit {
                return self.serve_relayed_login(stream, admitted, from).await;
            }
            let served =
                pin!(self.serve_brief_connection(stream, None, Some(admitted.caller()), from));
            if let Select2::First(why) =
                RT::select2(pin!(admitted.caller().wait_disconnect()), served).await
            {
                tracing::debug!(%from, %why, "closing unauthenticated connection");
            }
            return;
        }
        let certificates = stream.get_ref().1.peer_certificates();
        let caller = match identity::peer_principal(certificates, self.cluster) {
            Ok((principal, signed)) => {
                let node = identity::node_of(&principal);
                let owner = owner.filter(|owner| node.is_some() && owned_node(owner) == node);
                let principal = owner.unwrap_or(principal);
                let from = format!("from {}", host_of(from)).into();
                Caller { from, ..Caller::new(principal, CallerCredential::Certificate(signed)) }
            }
            Err(error) => {
                self.stats.refused(ConnectionRejection::UnknownPrincipal);
                return tracing::info!(%from, %error, "client rejected");
            }
        };
        let window = match identity::node_of(&caller.principal) {
            Some(_) => WINDOW_BYTES,
            None => CLIENT_WINDOW_BYTES,
        };
        self.serve_authenticated(Box::new(stream), caller, window, from).await;
    }

    /// Serves an SSH login relayed from another machine. The connection counts against the limit on
    /// unauthenticated callers until its secret is verified.
    async fn serve_relayed_login(
        &self,
        mut stream: BoxByteStream,
        slot: AdmittedCaller<RT>,
        remote_address: &str,
    ) {
        let found = {
            let found = pin!(authenticate_ssh_login(&mut stream, &*self.gate));
            match RT::select2(pin!(slot.caller().wait_disconnect()), found).await {
                Select2::First(why) => Err(why.to_string()),
                Select2::Second(Ok(caller)) => caller.ok_or_else(|| "no valid session".to_owned()),
                Select2::Second(Err(error)) => Err(error.to_string()),
            }
        };
        let caller = match found {
            Ok(caller) => caller,
            Err(why) => {
                self.stats.refused(ConnectionRejection::UnknownPrincipal);
                return tracing::info!(%remote_address, %why, "client rejected");
            }
        };
        drop(slot);
        let caller = Caller { from: format!("by {}", host_of(remote_address)).into(), ..caller };
        self.serve_authenticated(stream, caller, CLIENT_WINDOW_BYTES, remote_address).await;
    }

    /// Serves an authenticated caller until its access is revoked.
    async fn serve_authenticated(
        &self,
        stream: BoxByteStream,
        caller: Caller,
        window: u32,
        remote_address: &str,
    ) {
        if let Err(why) = self.gate.check_connection(&caller) {
            self.stats.refused(ConnectionRejection::Revoked);
            tracing::info!(%remote_address, caller = %caller.principal, %why, "client rejected");
            // Keep the connection only long enough for its first calls to receive the reason.
            return self.serve_brief_connection(stream, Some(caller), None, remote_address).await;
        }
        let dismissed = wait_revoked::<RT>(self.gate.clone(), caller.clone());
        let limits = ConnectionLimits { window, streams: STREAMS_PER_CONNECTION_MAX };
        let connection =
            pin!(self.serve_http2(stream, Some(caller.clone()), None, limits, remote_address));
        if let Select2::First(why) = RT::select2(pin!(dismissed), connection).await {
            tracing::info!(%remote_address, caller = %caller.principal, %why, "connection closed");
        }
    }

    /// Performs the TLS handshake.
    async fn tls_handshake(
        &self,
        stream: BoxByteStream,
    ) -> io::Result<(TlsStream<BoxByteStream>, ClientClaim)> {
        let start = LazyConfigAcceptor::new(Acceptor::default(), stream).await?;
        let hello = start.client_hello();
        let is_visit = hello.alpn().is_some_and(|named| named.eq([proto::VISIT_PROTOCOL]));
        let is_nameless = is_visit || hello.server_name().is_some_and(identity::is_join_name);
        let owner = hello.alpn().into_iter().flatten().find_map(|protocol| {
            let name = protocol.strip_prefix(proto::OWNER_PROTOCOL_PREFIX)?;
            PrincipalId::new(str::from_utf8(name).ok()?).ok()
        });
        let held = self.credentials.current();
        let config = if is_nameless { &held.joining } else { &held.server };
        Ok((start.into_stream(config.clone()).await?, ClientClaim { is_nameless, owner }))
    }

    /// Serves a short-lived connection, on which an unauthenticated caller obtains an identity or a
    /// rejected caller learns the reason.
    async fn serve_brief_connection(
        &self,
        stream: BoxByteStream,
        caller: Option<Caller>,
        unauthenticated: Option<&Arc<UnauthenticatedCaller<RT>>>,
        remote_address: &str,
    ) {
        let limits = ConnectionLimits { window: BRIEF_WINDOW_BYTES, streams: BRIEF_STREAMS_MAX };
        let answered =
            self.serve_http2(stream, caller, unauthenticated.cloned(), limits, remote_address);
        if RT::timeout(BRIEF_LIFETIME_MAX, answered).await.is_err() {
            tracing::debug!(%remote_address, "short-lived connection reached its time limit");
        }
    }

    async fn serve_http2(
        &self,
        stream: BoxByteStream,
        caller: Option<Caller>,
        unauthenticated: Option<Arc<UnauthenticatedCaller<RT>>>,
        limits: ConnectionLimits,
        from: &str,
    ) {
        let own = GatedRoutes { gate: self.gate.clone(), routes: self.routes.clone() };
        let (island, stats) = (self.islands.clone(), self.stats.clone());
        let carried: Option<Arc<str>> = caller
            .as_ref()
            .map(|Caller { principal, from, .. }| format!("by {principal} {from}").into());
        let connector = caller.as_ref().filter(|caller| self.gate.may_be_connector(caller));
        let detector = connector.map(|_| SilenceDetector::default());
        let (stream, ping_interval) = match &detector {
            Some(detector) => (detector.observe(stream), PING_INTERVAL),
            None => (stream, KEEP_ALIVE),
        };
        let service = service_fn(move |request: Request<Incoming>| {
            // The caller's roles may have arrived since the connection opened.
            let is_connector_stream = request.uri().path() == INGRESS_PATH
                && caller.as_ref().is_some_and(|caller| own.gate.may_be_connector(caller));
            let detector = detector.as_ref().filter(|_| is_connector_stream).cloned();
            let mut call = stats.begin(request.uri().path());
            let side = island.addressed_island(request.uri()).unwrap_or_else(|| own.clone());
            let GatedRoutes { gate, routes } = side;
            let open = unauthenticated.as_ref().map(UnauthenticatedCaller::open_request);
            let mut request = match open.clone() {
                None => request.map(Body::new),
                Some(open) => request.map(|body| Body::new(TrackedBody::new(body, open))),
            };
            let owner = take_secret(request.headers_mut())
                .map(|secret| gate.resolve_secret(caller.as_ref(), &secret, request.uri().path()));
            let program = proxied_client_address(request.headers())
                .filter(|_| caller.as_ref().is_some_and(|carrier| gate.is_gateway(carrier)));
            let verdict = match owner {
                // The owner is authorised below. The carrier's roles are irrelevant.
                Some(_) => Ok(()),
                None => gate.check_call(caller.as_ref(), request.uri().path()),
            };
            if let Some(caller) = &caller {
                request.extensions_mut().insert(caller.clone());
            }
            let silence = detector.map(|detector| {
                let verdict = SilenceVerdict::default();
                request.extensions_mut().insert(verdict.clone());
                Box::pin(detector.wait::<RT>(verdict))
            });
            let carried = carried.clone();
            async move {
                let verdict = match owner {
                    Some(owner) => owner.await.and_then(|owner| {
                        let carried = carried.unwrap_or_default();
                        let from = match program {
                            Some(address) => format!("from {address} {carried}").into(),
                            None => carried,
                        };
                        let owner = Caller { from, ..owner };
                        gate.check_call(Some(&owner), request.uri().path())?;
                        request.extensions_mut().insert(owner.clone());
                        Ok(Some(owner))
                    }),
                    None => verdict.map(|()| None),
                };
                let response = match verdict {
                    Ok(None) => routes.call(request).await.map(|body| match silence {
                        Some(silence) => Body::new(RevocableBody::new(body, silence)),
                        None => body,
                    }),
                    Ok(Some(owner)) => routes.call(request).await.map(|body| {
                        let dismissed = Box::pin(wait_revoked::<RT>(gate, owner));
                        Body::new(RevocableBody::new(body, dismissed))
                    }),
                    Err(status) => status.into_http(),
                };
                // A caller counts as idle while reading its response, so that a slow reader cannot
                // lock others out.
                drop(open);
                // A trailers-only response carries its status in the headers.
                call.record_status(response.headers());
                Ok::<_, Infallible>(response.map(|body| CountedBody::new(body, call)))
            }
        });
        let connection = Builder::new(Executor::<RT>::default())
            .timer(self.timer.coalesced(PING_INTERVAL))
            .initial_stream_window_size(limits.window)
            .initial_connection_window_size(limits.window)
            .max_concurrent_streams(limits.streams)
            .keep_alive_interval(ping_interval)
            .keep_alive_timeout(KEEP_ALIVE * 2 - ping_interval)
            .max_header_list_size(HEADERS_BYTES_MAX)
            // The header is unnecessary, and using the system clock would make the wire bytes
            // non-deterministic.
            .auto_date_header(false)
            .serve_connection(TokioIo::new(stream), service);
        if let Err(error) = connection.await {
            tracing::debug!(%from, %error, "connection lost");
        }
    }
}

/// Returns the host of a remote address, dropping the port, which is of no use to a human reader.
fn host_of(remote_address: &str) -> String {
    let address = remote_address
        .parse::<SocketAddr>()
        .map(|remote_address| remote_address.ip().to_canonical());
    address.map_or_else(|_| remote_address.to_owned(), |address| address.to_string())
}

/// Waits until a caller's access is revoked or expires, and returns the reason.
async fn wait_revoked<RT: AsyncRuntime>(gate: Arc<dyn Gate>, caller: Caller) -> ErrorText {
    loop {
        // Register before checking, so that no change is missed.
        let changed = gate.access_changed();
        match gate.check_connection(&caller) {
            Err(why) => return why,
            Ok(None) => changed.await,
            // Check again on expiry, since the access may have been extended.
            Ok(Some(left)) => drop(RT::timeout(left, changed).await),
        }
    }
}

/// Removes and returns the bearer secret from a call's headers, as services do not need it.
fn take_secret(headers: &mut HeaderMap) -> Option<Vec<u8>> {
    let secret = headers.get(AUTHORIZATION)?.as_bytes().strip_prefix(b"Bearer ")?;
    let secret =
        SECRET_PREFIXES.iter().any(|kind| secret.starts_with(kind)).then(|| secret.to_vec())?;
    headers.remove(AUTHORIZATION);
    Some(secret)
}

/// Returns the client address that a gateway reports for a proxied RPC.
fn proxied_client_address(headers: &HeaderMap) -> Option<IpAddr> {
    headers.get(proto::PROGRAM_ADDRESS)?.to_str().ok()?.parse().ok()
}

#[derive(Clone, Copy)]
struct ConnectionLimits {
    window: u32,
    streams: u32,
}

/// A guard that counts a connection as open until dropped.
struct OpenConnection(Arc<RpcStats>);

impl OpenConnection {
    fn count(stats: &Arc<RpcStats>) -> Self {
        stats.connections.increment();
        Self(stats.clone())
    }
}

impl Drop for OpenConnection {
    fn drop(&mut self) {
        self.0.connections.decrement();
    }
}

#[cfg(test)]
mod tests {
    use std::future::pending;
    use std::sync::atomic::{AtomicBool, Ordering};

    use acd::ids::PrincipalId;
    use acd::time::LogTime;
    use futures::future::BoxFuture;
    use openraft_rt_tokio::TokioRuntime;
    use tonic::Status;

    use super::*;

    /// A gate that admits a caller once, briefly.
    struct AdmitOnce(AtomicBool);

    impl Gate for AdmitOnce {
        fn check_connection(&self, _: &Caller) -> Result<Option<Duration>, ErrorText> {
            match self.0.swap(false, Ordering::Relaxed) {
                true => Ok(Some(Duration::from_millis(1))),
                false => Err(crate::errors::relayed("its time is over")),
            }
        }

        fn check_call(&self, _: Option<&Caller>, _: &str) -> Result<(), Status> {
            Ok(())
        }

        fn resolve_secret(
            &self,
            _: Option<&Caller>,
            _: &[u8],
            _: &str,
        ) -> BoxFuture<'static, Result<Caller, Status>> {
            Box::pin(pending())
        }

        fn is_gateway(&self, _: &Caller) -> bool {
            false
        }

        fn access_changed(&self) -> BoxFuture<'static, ()> {
            Box::pin(pending())
        }

        fn disconnect_signal(&self) -> BoxFuture<'static, ()> {
            Box::pin(pending())
        }
    }

    #[tokio::test]
    async fn caller_is_dismissed_on_expiry_without_state_change() {
        let principal = PrincipalId::new("vera").expect("a name");
        let caller = Caller::new(principal, CallerCredential::SshCertificate(LogTime(0)));
        let gate = Arc::new(AdmitOnce(AtomicBool::new(true)));
        assert_eq!(wait_revoked::<TokioRuntime>(gate, caller).await.message, "its time is over");
    }
}
