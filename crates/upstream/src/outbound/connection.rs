//! An HTTP connection to an external server.

use std::io;
use std::net::IpAddr;
use std::time::Duration;

use futures::future::select_ok;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1::{Builder, SendRequest};
use hyper::header::{CONTENT_TYPE, HOST, HeaderValue, USER_AGENT};
use hyper::{Method, Request, Uri};
use hyper_util::rt::TokioIo;
use rustls::pki_types::ServerName;
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};

use super::proxy::ProxySettings;
use super::route::Route;
use super::trust::TlsClient;
use super::{Post, PostError, PostResponse};

/// The maximum number of an external server's IP addresses that are tried in parallel when
/// connecting.
const ADDRESSES_MAX: usize = 4;
/// The maximum size, in bytes, of the status line and headers in a response from an external
/// server.
pub(super) const HEAD_BYTES_MAX: usize = 16 << 10;
/// The maximum number of bytes to read and discard from an unneeded HTTP response body. Draining
/// the body lets the connection be reused.
const DRAIN_BYTES_MAX: usize = 64 << 10;
/// The timeout for reading and discarding an unneeded HTTP response body, which is done so that the
/// connection can be reused.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);

/// A byte stream to an external server: TCP, TLS or a proxy's tunnel.
pub trait ByteStream: AsyncRead + AsyncWrite + Send + Unpin {}

impl<T: AsyncRead + AsyncWrite + Send + Unpin> ByteStream for T {}

/// An external HTTP server, identified by the scheme, host and port of a URL.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RemoteServer {
    pub is_https: bool,
    pub host: String,
    pub port: u16,
}

impl RemoteServer {
    pub fn of(url: &Uri) -> Option<Self> {
        let (is_https, usual) = match url.scheme_str()? {
            "https" => (true, 443),
            "http" => (false, 80),
            _ => return None,
        };
        let host = url.host()?.trim_matches(['[', ']']).to_owned();
        Some(Self { is_https, host, port: url.port_u16().unwrap_or(usual) })
    }

    /// Returns `HOST:PORT`, with brackets around an IPv6 address.
    pub fn authority(&self) -> String {
        let Self { host, port, .. } = self;
        if host.contains(':') { format!("[{host}]:{port}") } else { format!("{host}:{port}") }
    }

    /// Performs the TLS handshake on `stream` if the server uses HTTPS.
    pub async fn secure(
        &self,
        stream: Box<dyn ByteStream>,
        tls: &TlsClient,
    ) -> io::Result<Box<dyn ByteStream>> {
        if !self.is_https {
            return Ok(stream);
        }
        let name = ServerName::try_from(self.host.clone()).map_err(io::Error::other)?;
        let tls = tls.clone().map_err(io::Error::other)?;
        Ok(Box::new(tls.connect(name, stream).await?))
    }
}

pub(super) struct Connection {
    sender: SendRequest<Full<Bytes>>,
    /// The server's address, or `None` behind a proxy, which carries only public destinations.
    pub address: Option<IpAddr>,
    pub opened_at: Instant,
    /// When the connection was last used.
    pub last_used: Instant,
}

impl Connection {
    /// Opens an HTTP connection to `server`.
    pub async fn open(
        server: &RemoteServer,
        route: Route,
        proxy: &ProxySettings,
        tls: &TlsClient,
    ) -> Result<Self, PostError> {
        let (stream, address) = open_stream(server, route, proxy, tls).await?;
        let stream = server.secure(stream, tls).await;
        let stream = stream.map_err(|error| PostError::Unreachable { error })?;
        let sender = http_handshake(stream).await?;
        let now = Instant::now();
        Ok(Self { sender, address, opened_at: now, last_used: now })
    }

    /// Returns `false` if the connection is known to be closed.
    pub(crate) fn is_open(&self) -> bool {
        !self.sender.is_closed()
    }

    /// Sends a request on this connection and reads the response.
    pub async fn send(
        &mut self,
        method: &Method,
        server: &RemoteServer,
        url: &Uri,
        post: Post<'_>,
    ) -> Result<PostResponse, PostError> {
        let broken = |error: hyper::Error| PostError::Broken { error: error.into() };
        let path = url.path_and_query().map_or("/", |path| path.as_str());
        let host = url.authority().map_or(server.host.as_str(), |authority| authority.as_str());
        let mut request = Request::new(Full::new(post.body.clone()));
        *request.method_mut() = method.clone();
        *request.uri_mut() = path.parse().map_err(|_| PostError::InvalidUrl)?;
        let headers = request.headers_mut();
        if method == Method::POST {
            headers.insert(CONTENT_TYPE, HeaderValue::from_static("application/json"));
        }
        headers.extend(post.headers.clone());
        headers.insert(HOST, HeaderValue::try_from(host).map_err(|_| PostError::InvalidUrl)?);
        let agent = concat!("quorumcall/", env!("CARGO_PKG_VERSION"));
        headers.insert(USER_AGENT, HeaderValue::from_static(agent));
        self.sender.ready().await.map_err(broken)?;
        let answer = self.sender.send_request(request).await.map_err(broken)?;
        let (status, body) = (answer.status(), answer.into_body());
        let Some(max) = post.response_bytes_max else {
            let rest = Limited::new(body, DRAIN_BYTES_MAX).collect();
            // A longer body closes the connection.
            let _ = timeout(DRAIN_TIMEOUT, rest).await;
            return Ok(PostResponse { status, body: Bytes::new() });
        };
        match Limited::new(body, max).collect().await {
            Ok(body) => Ok(PostResponse { status, body: body.to_bytes() }),
            Err(error) if error.is::<LengthLimitError>() => {
                Err(PostError::ResponseTooLarge { max })
            }
            Err(error) => Err(PostError::Broken { error }),
        }
    }
}

/// Connects to `server` without TLS. Also returns its address, unless the route is the proxy.
pub(super) async fn open_stream(
    server: &RemoteServer,
    route: Route,
    proxy: &ProxySettings,
    tls: &TlsClient,
) -> Result<(Box<dyn ByteStream>, Option<IpAddr>), PostError> {
    let Route::Direct(mut addresses) = route else {
        let tunnel = proxy.open_tunnel(server, tls).await;
        return Ok((tunnel.map_err(|error| PostError::Proxy { reason: error.to_string() })?, None));
    };
    addresses.truncate(ADDRESSES_MAX);
    let attempts: Vec<_> =
        addresses.into_iter().map(|address| Box::pin(connect(address, server.port))).collect();
    let ((stream, address), _) =
        select_ok(attempts).await.map_err(|error| PostError::Unreachable { error })?;
    Ok((Box::new(stream), Some(address)))
}

async fn connect(address: IpAddr, port: u16) -> io::Result<(TcpStream, IpAddr)> {
    let stream = TcpStream::connect((address, port)).await?;
    // Nagle's algorithm would delay small requests.
    stream.set_nodelay(true)?;
    Ok((stream, address))
}

async fn http_handshake(
    stream: Box<dyn ByteStream>,
) -> Result<SendRequest<Full<Bytes>>, PostError> {
    let opened = Builder::new().max_buf_size(HEAD_BYTES_MAX).handshake(TokioIo::new(stream)).await;
    let (sender, connection) = opened.map_err(|error| PostError::Broken { error: error.into() })?;
    tokio::spawn(async move {
        // The pending request receives the error too.
        let _ = connection.await;
    });
    Ok(sender)
}
