//! An HTTP connection to an external server.

use std::env;
use std::io;
use std::net::IpAddr;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use futures::future::select_ok;
use http_body_util::{BodyExt, Full, LengthLimitError, Limited};
use hyper::body::Bytes;
use hyper::client::conn::http1::{Builder, SendRequest};
use hyper::header::{CONTENT_TYPE, HOST, HeaderValue, USER_AGENT};
use hyper::{Method, Request, Uri};
use hyper_util::rt::TokioIo;
use rustls::crypto::ring::default_provider;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncWrite};
use tokio::net::{TcpStream, lookup_host};
use tokio::time::{Instant, timeout};
use tokio_rustls::TlsConnector;

use super::{Post, PostError, PostResponse, address_filter};

/// The maximum number of an external server's IP addresses that are tried in parallel when
/// connecting.
const ADDRESSES_MAX: usize = 4;
/// The maximum size, in bytes, of the status line and headers in a response from an external
/// server.
const HEAD_BYTES_MAX: usize = 16 << 10;
/// The maximum number of bytes to read and discard from an unneeded HTTP response body. Draining
/// the body lets the connection be reused.
const DRAIN_BYTES_MAX: usize = 64 << 10;
/// The timeout for reading and discarding an unneeded HTTP response body, which is done so that the
/// connection can be reused.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(1);
/// The paths of the system CA bundle on common platforms: Debian, Red Hat, Alpine, macOS and SUSE.
const CA_BUNDLE_PATHS: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/cert.pem",
    "/etc/ssl/ca-bundle.pem",
];

/// An external HTTP server, identified by the scheme, host and port of a URL.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub(super) struct RemoteServer {
    pub is_https: bool,
    host: String,
    port: u16,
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
}

pub(super) struct Connection {
    sender: SendRequest<Full<Bytes>>,
    pub address: IpAddr,
    pub opened_at: Instant,
    /// When the connection was last used.
    pub last_used: Instant,
}

impl Connection {
    /// Opens an HTTP connection to `server`. Resolves its host name, and connects only to a public
    /// IP address or one in `private_allowlist`.
    pub async fn open(
        server: &RemoteServer,
        private_allowlist: &[IpAddr],
        tls: &Result<TlsConnector, rustls::Error>,
    ) -> Result<Self, PostError> {
        let found =
            resolve_addresses(server).await.map_err(|error| PostError::Unresolved { error })?;
        let mut allowed = Vec::new();
        let mut refused = None;
        for address in found {
            match address_filter::check_address(address, private_allowlist, server.is_https) {
                Ok(()) => allowed.push(address),
                Err(why) => refused = Some(why),
            }
        }
        allowed.truncate(ADDRESSES_MAX);
        let tries = allowed.into_iter().map(|address| Box::pin(connect(address, server.port)));
        let tries: Vec<_> = tries.collect();
        if tries.is_empty() {
            let error = io::Error::other("the host name resolves to no address");
            return Err(refused.unwrap_or(PostError::Unresolved { error }));
        }
        let unreachable = |error| PostError::Unreachable { error };
        let ((stream, address), _) = select_ok(tries).await.map_err(unreachable)?;
        let sender = match server.is_https {
            false => http_handshake(stream).await?,
            true => {
                let name = ServerName::try_from(server.host.clone());
                let name = name.map_err(|_| PostError::InvalidUrl)?;
                let tls =
                    tls.as_ref().map_err(|error| unreachable(io::Error::other(error.clone())))?;
                http_handshake(tls.connect(name, stream).await.map_err(unreachable)?).await?
            }
        };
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

async fn resolve_addresses(server: &RemoteServer) -> io::Result<Vec<IpAddr>> {
    let found = lookup_host((server.host.as_str(), server.port)).await?;
    Ok(found.map(|address| address.ip()).collect())
}

async fn connect(address: IpAddr, port: u16) -> io::Result<(TcpStream, IpAddr)> {
    let stream = TcpStream::connect((address, port)).await?;
    // Nagle's algorithm would delay small requests.
    stream.set_nodelay(true)?;
    Ok((stream, address))
}

async fn http_handshake(
    stream: impl AsyncRead + AsyncWrite + Send + Unpin + 'static,
) -> Result<SendRequest<Full<Bytes>>, PostError> {
    let opened = Builder::new().max_buf_size(HEAD_BYTES_MAX).handshake(TokioIo::new(stream)).await;
    let (sender, connection) = opened.map_err(|error| PostError::Broken { error: error.into() })?;
    tokio::spawn(async move {
        // The pending request receives the error too.
        let _ = connection.await;
    });
    Ok(sender)
}

/// Loads the system's trusted CA certificates.
pub fn system_roots() -> RootCertStore {
    let named = env::var_os("SSL_CERT_FILE").map(PathBuf::from);
    let mut files = named.into_iter().chain(CA_BUNDLE_PATHS.map(PathBuf::from));
    let found = files.find_map(|file| CertificateDer::pem_file_iter(file).ok());
    let mut authorities = RootCertStore::empty();
    let certificates = found.into_iter().flatten().map_while(Result::ok);
    authorities.add_parsable_certificates(certificates);
    if authorities.is_empty() {
        tracing::debug!("outbound HTTPS is unavailable: ca-certificates is not installed");
    }
    authorities
}

pub(super) fn tls_connector(authorities: RootCertStore) -> Result<TlsConnector, rustls::Error> {
    let mut config = ClientConfig::builder_with_provider(Arc::new(default_provider()))
        .with_safe_default_protocol_versions()?
        .with_root_certificates(authorities)
        .with_no_client_auth();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(TlsConnector::from(Arc::new(config)))
}
