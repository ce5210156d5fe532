//! Simulated browsers, with their connections, requests, cookies and cached files.

use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use rustls::crypto::ring::default_provider;
use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore};
use serde_json::Value;
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpSocket, TcpStream};
use tokio::time::{Instant, sleep};
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

use crate::centre::{BenchCentre, HOST_NAME};

/// Timeout for the gateway to start listening.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(60);
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// The number of simulated users per source IP address. A gateway accepts 1,024 unauthenticated
/// connections per address.
const USERS_PER_ADDRESS: usize = 500;

type Connection = BufReader<TlsStream<TcpStream>>;

/// Gateway connection details shared by all browsers.
pub struct Gateway {
    at: SocketAddr,
    /// Host name and port.
    host: String,
    tls: TlsConnector,
    /// The agent workspace's files and their ETags.
    files: Vec<(String, String)>,
}

pub struct HttpResponse {
    pub status: u16,
    head: String,
    body: Vec<u8>,
}

impl HttpResponse {
    fn headers(&self, name: &str) -> impl Iterator<Item = &str> {
        let lines = self.head.lines().filter_map(|line| line.split_once(": "));
        lines.filter(move |(known, _)| known.eq_ignore_ascii_case(name)).map(|(_, value)| value)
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
        let config = ClientConfig::builder_with_provider(Arc::new(default_provider()));
        let config = config.with_protocol_versions(&[&TLS13]).map_err(io::Error::other)?;
        let config = config.with_root_certificates(roots).with_no_client_auth();
        let at = centre.address;
        let host = format!("{HOST_NAME}:{}", at.port());
        let tls = TlsConnector::from(Arc::new(config));
        let mut gateway = Self { at, host, tls, files: Vec::new() };
        let started = Instant::now();
        let mut line = loop {
            match gateway.connect(Ipv4Addr::LOCALHOST).await {
                Ok(line) => break line,
                Err(error) if started.elapsed() > LISTEN_TIMEOUT => return Err(error),
                Err(_) => sleep(POLL_INTERVAL).await,
            }
        };
        let mut known = vec!["/".to_owned()];
        while let Some(path) = known.get(gateway.files.len()).cloned() {
            let answer = gateway.send(&mut line, &format!("GET {path}"), "", "").await?;
            answer.check()?;
            let version = answer.headers("etag").next().unwrap_or_default().to_owned();
            gateway.files.push((path, version));
            for file in referenced_files(&String::from_utf8_lossy(&answer.body)) {
                if !known.contains(&file) {
                    known.push(file);
                }
            }
        }
        Ok(gateway)
    }

    async fn connect(&self, from: Ipv4Addr) -> io::Result<Connection> {
        let socket = TcpSocket::new_v4()?;
        socket.bind(SocketAddr::from((from, 0)))?;
        let stream = socket.connect(self.at).await?;
        stream.set_nodelay(true)?;
        let name = ServerName::try_from(HOST_NAME).map_err(io::Error::other)?;
        Ok(BufReader::new(self.tls.connect(name, stream).await?))
    }

    /// Sends a request and reads the response, or only its head for a stream.
    async fn send(
        &self,
        connection: &mut Connection,
        request: &str,
        headers: &str,
        body: &str,
    ) -> io::Result<HttpResponse> {
        let (host, length) = (&self.host, body.len());
        let request = format!(
            "{request} HTTP/1.1\r\nHost: {host}\r\nOrigin: https://{host}\r\nContent-Type: application/json\r\n\
             Content-Length: {length}\r\n{headers}\r\n{body}"
        );
        connection.write_all(request.as_bytes()).await?;
        connection.flush().await?;
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if connection.read_line(&mut head).await? == 0 {
                return Err(ErrorKind::UnexpectedEof.into());
            }
        }
        let status = head.split(' ').nth(1).and_then(|status| status.parse().ok());
        let status = status.ok_or_else(|| io::Error::other(format!("no HTTP: {head}")))?;
        let mut answer = HttpResponse { status, head, body: Vec::new() };
        let length = answer.headers("content-length").next().and_then(|bytes| bytes.parse().ok());
        answer.body = vec![0; length.unwrap_or(0)];
        connection.read_exact(&mut answer.body).await?;
        Ok(answer)
    }
}

/// Returns the files referenced by a page or script.
fn referenced_files(text: &str) -> Vec<String> {
    let quoted = text.split(['"', '\'']).filter_map(|part| match part.strip_prefix("./") {
        Some(name) => Some(format!("/pages/{name}")),
        None => part.starts_with("/pages/").then(|| part.to_owned()),
    });
    quoted.filter(|path| [".css", ".js", ".svg"].iter().any(|end| path.ends_with(end))).collect()
}

/// One user's browser, or an HTTP API client.
pub struct Browser {
    gateway: Arc<Gateway>,
    from: Ipv4Addr,
    /// The authentication header.
    auth_header: String,
    /// The connection for all requests except the event stream.
    connection: Option<Connection>,
}

impl Browser {
    pub fn new(gateway: &Arc<Gateway>, number: usize, auth_header: String) -> Self {
        let office =
            u8::try_from(number / USERS_PER_ADDRESS).expect("the office number fits in a byte");
        let from = Ipv4Addr::new(127, 0, 1, 1 + office);
        Self { gateway: gateway.clone(), from, auth_header, connection: None }
    }

    pub async fn request(&mut self, request: &str, body: &str) -> io::Result<HttpResponse> {
        self.request_with_headers(request, "", body).await
    }

    async fn request_with_headers(
        &mut self,
        request: &str,
        more: &str,
        body: &str,
    ) -> io::Result<HttpResponse> {
        let headers = format!("{}{more}", self.auth_header);
        // The gateway closes connections after 30 s idle.
        if let Some(mut line) = self.connection.take()
            && let Ok(answer) = self.gateway.send(&mut line, request, &headers, body).await
        {
            self.connection = Some(line);
            return Ok(answer);
        }
        let mut line = self.gateway.connect(self.from).await?;
        let answer = self.gateway.send(&mut line, request, &headers, body).await?;
        self.connection = Some(line);
        Ok(answer)
    }

    /// Loads the agent workspace with a warm cache, revalidating each file.
    pub async fn load(&mut self) -> io::Result<()> {
        let gateway = self.gateway.clone();
        for (path, version) in &gateway.files {
            let conditional_header = format!("If-None-Match: {version}\r\n");
            self.request_with_headers(&format!("GET {path}"), &conditional_header, "")
                .await?
                .check()?;
        }
        Ok(())
    }

    /// Stores the cookies from a response.
    pub fn store_cookies(&mut self, response: &HttpResponse) {
        let cookies = response.headers("set-cookie").filter_map(|cookie| cookie.split(';').next());
        self.auth_header = format!("Cookie: {}\r\n", cookies.collect::<Vec<_>>().join("; "));
    }

    /// Opens the event stream.
    pub async fn open_events(&self) -> io::Result<EventStream> {
        let mut line = self.gateway.connect(self.from).await?;
        self.gateway.send(&mut line, "GET /seat/events", &self.auth_header, "").await?.check()?;
        Ok(EventStream(line))
    }
}

/// The agent workspace's event stream.
pub struct EventStream(Connection);

impl EventStream {
    /// Waits for the agent's next state. Fails if the stream has ended.
    pub async fn next(&mut self) -> io::Result<Value> {
        let (mut text, mut is_state) = (String::new(), false);
        loop {
            text.clear();
            if self.0.read_line(&mut text).await? == 0 {
                return Err(ErrorKind::UnexpectedEof.into());
            }
            match text.trim_end() {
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
