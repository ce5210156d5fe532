//! Simulated browsers, with their HTTP/2 connections, requests, cookies and cached files.

use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use bytes::{Bytes, BytesMut};
use http_body_util::{BodyExt, Full};
use hyper::body::Incoming;
use hyper::client::conn::http2;
use hyper::header::{ACCEPT_ENCODING, CONTENT_TYPE, HeaderValue, ORIGIN, SET_COOKIE};
use hyper::{HeaderMap, Request, Response};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore};
use serde_json::Value;
use tokio::net::TcpSocket;
use tokio::time::{Instant, sleep};
use tokio_rustls::TlsConnector;

use crate::centre::{BenchCentre, HOST_NAME};

/// Timeout for the gateway to start listening.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of simulated users per source IP address. A gateway accepts 1,024 unauthenticated
/// connections per address.
const USERS_PER_ADDRESS: usize = 500;

type Connection = http2::SendRequest<Full<Bytes>>;

/// Gateway connection details shared by all browsers.
pub struct Gateway {
    at: SocketAddr,
    origin: String,
    tls: TlsConnector,
    /// The paths of the assets that the workspace's document links to.
    assets: Vec<String>,
}

pub struct HttpResponse {
    pub status: u16,
    headers: HeaderMap,
    body: Bytes,
}

impl HttpResponse {
    async fn read(response: Response<Incoming>) -> io::Result<Self> {
        let (head, body) = response.into_parts();
        let body = body.collect().await.map_err(io::Error::other)?.to_bytes();
        Ok(Self { status: head.status.as_u16(), headers: head.headers, body })
    }

    /// Fails unless the status is 2xx or 3xx.
    pub fn check(&self) -> io::Result<()> {
        match self.status {
            200..400 => Ok(()),
            status => {
                Err(io::Error::other(format!("{status}: {}", String::from_utf8_lossy(&self.body))))
            }
        }
    }
}

impl Gateway {
    /// Waits for the gateway to listen, then fetches the agent workspace.
    pub async fn wait_until_ready(centre: &BenchCentre) -> io::Result<Self> {
        let mut roots = RootCertStore::empty();
        roots.add(centre.certificate.clone()).map_err(io::Error::other)?;
        #[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
        let provider = Arc::new(rustls::crypto::ring::default_provider());
        let config = ClientConfig::builder_with_provider(provider);
        let config = config.with_protocol_versions(&[&TLS13]).map_err(io::Error::other)?;
        let mut config = config.with_root_certificates(roots).with_no_client_auth();
        config.alpn_protocols = vec![b"h2".to_vec()];
        let at = centre.address;
        let origin = format!("https://{HOST_NAME}:{}", at.port());
        let tls = TlsConnector::from(Arc::new(config));
        let mut gateway = Self { at, origin, tls, assets: Vec::new() };
        let started = Instant::now();
        let mut connection = loop {
            match gateway.connect(Ipv4Addr::LOCALHOST).await {
                Ok(connection) => break connection,
                Err(error) if started.elapsed() > LISTEN_TIMEOUT => return Err(error),
                Err(_) => sleep(POLL_INTERVAL).await,
            }
        };
        let response = gateway.send(&mut connection, "GET /", &HeaderMap::new(), "").await?;
        let document = HttpResponse::read(response).await?;
        document.check()?;
        let html = String::from_utf8_lossy(&document.body);
        let links = html.split('"').filter(|part| part.starts_with("/assets/"));
        gateway.assets = links.map(str::to_owned).collect();
        if gateway.assets.is_empty() {
            return Err(io::Error::other("the workspace's document links to no assets"));
        }
        Ok(gateway)
    }

    async fn connect(&self, from: Ipv4Addr) -> io::Result<Connection> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(SocketAddr::from((from, 0)))?;
        let stream = socket.connect(self.at).await?;
        stream.set_nodelay(true)?;
        let name = ServerName::try_from(HOST_NAME).map_err(io::Error::other)?;
        let stream = TokioIo::new(self.tls.connect(name, stream).await?);
        let handshake = http2::handshake(TokioExecutor::new(), stream);
        let (connection, driver) = handshake.await.map_err(io::Error::other)?;
        tokio::spawn(driver);
        Ok(connection)
    }

    /// Sends `request`, which is a method and a path, and waits for the response's head.
    async fn send(
        &self,
        connection: &mut Connection,
        request: &str,
        headers: &HeaderMap,
        body: &str,
    ) -> io::Result<Response<Incoming>> {
        let (method, path) = request.split_once(' ').expect("a method and a path");
        let mut request = Request::builder()
            .method(method)
            .uri(format!("{}{path}", self.origin))
            .header(ORIGIN, &self.origin)
            .header(CONTENT_TYPE, "application/json")
            .body(Full::from(body.to_owned()))
            .map_err(io::Error::other)?;
        request.headers_mut().extend(headers.clone());
        connection.send_request(request).await.map_err(io::Error::other)
    }
}

/// One user's browser, or an HTTP API client.
pub struct Browser {
    gateway: Arc<Gateway>,
    from: Ipv4Addr,
    /// The headers of every request.
    headers: HeaderMap,
    /// The connection that requests and the event stream share.
    connection: Option<Connection>,
    has_cached_assets: bool,
}

impl Browser {
    pub fn new(gateway: &Arc<Gateway>, number: usize) -> Self {
        let office =
            u8::try_from(number / USERS_PER_ADDRESS).expect("the office number fits in a byte");
        let from = Ipv4Addr::new(127, 0, 1, 1 + office);
        let headers = HeaderMap::from_iter([(ACCEPT_ENCODING, HeaderValue::from_static("gzip"))]);
        Self { gateway: gateway.clone(), from, headers, connection: None, has_cached_assets: false }
    }

    /// Sets a header for all later requests.
    pub fn set_header(&mut self, name: &'static str, value: &str) {
        self.headers.insert(name, value.parse().expect("a valid header value"));
    }

    pub async fn request(&mut self, request: &str, body: &str) -> io::Result<HttpResponse> {
        HttpResponse::read(self.send(request, body).await?).await
    }

    /// Fetches `path`, and fails unless the request succeeds.
    pub async fn get(&mut self, path: &str) -> io::Result<()> {
        self.request(&format!("GET {path}"), "").await?.check()
    }

    async fn send(&mut self, request: &str, body: &str) -> io::Result<Response<Incoming>> {
        // The gateway closes idle connections.
        if let Some(connection) = &mut self.connection
            && let Ok(response) = self.gateway.send(connection, request, &self.headers, body).await
        {
            return Ok(response);
        }
        let connection = self.connection.insert(self.gateway.connect(self.from).await?);
        self.gateway.send(connection, request, &self.headers, body).await
    }

    /// Loads the workspace's document. Its assets are immutable, so only the first visit loads them.
    pub async fn load(&mut self) -> io::Result<()> {
        self.get("/").await?;
        if !self.has_cached_assets {
            let gateway = self.gateway.clone();
            for path in &gateway.assets {
                self.get(path).await?;
            }
            self.has_cached_assets = true;
        }
        Ok(())
    }

    /// Stores the cookies from a response.
    pub fn store_cookies(&mut self, response: &HttpResponse) {
        let cookies = response.headers.get_all(SET_COOKIE).iter();
        let cookies = cookies.filter_map(|cookie| cookie.to_str().ok()?.split(';').next());
        self.set_header("cookie", &cookies.collect::<Vec<_>>().join("; "));
    }

    /// Opens the event stream.
    pub async fn open_events(&mut self) -> io::Result<EventStream> {
        let response = self.send("GET /seat/events", "").await?;
        if !response.status().is_success() {
            return Err(io::Error::other(format!("event stream: {}", response.status())));
        }
        Ok(EventStream { body: response.into_body(), unread: BytesMut::new() })
    }
}

/// The agent workspace's event stream.
pub struct EventStream {
    body: Incoming,
    unread: BytesMut,
}

impl EventStream {
    async fn read_line(&mut self) -> io::Result<BytesMut> {
        loop {
            if let Some(end) = self.unread.iter().position(|&byte| byte == b'\n') {
                return Ok(self.unread.split_to(end + 1));
            }
            let frame = self.body.frame().await.ok_or(ErrorKind::UnexpectedEof)?;
            if let Some(data) = frame.map_err(io::Error::other)?.data_ref() {
                self.unread.extend_from_slice(data);
            }
        }
    }

    /// Waits for the agent's next state. Fails if the stream has ended.
    pub async fn next(&mut self) -> io::Result<Value> {
        let mut is_state = false;
        loop {
            let line = self.read_line().await?;
            match String::from_utf8_lossy(&line).trim_end() {
                "event: state" => is_state = true,
                over @ ("event: over" | "event: cut-off") => {
                    return Err(io::Error::other(over.to_owned()));
                }
                line if is_state => {
                    if let Some(state) = line.strip_prefix("data: ") {
                        return serde_json::from_str(state).map_err(io::Error::other);
                    }
                }
                _ => {}
            }
        }
    }
}
