//! Tests of outbound requests against local mock servers.

use std::future::poll_fn;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::Poll;

use rcgen::{CertificateParams, KeyPair};
use rustls::pki_types::PrivateKeyDer;
use rustls::version::TLS12;
use rustls::{RootCertStore, ServerConfig};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{advance, pause, resume};
use tokio_rustls::TlsAcceptor;

use super::*;

/// The timeout for steps in these tests, long enough that only a failing test reaches it.
const TEST_TIMEOUT: Duration = Duration::from_secs(10);
const LOOPBACK: [IpAddr; 1] = [IpAddr::V4(Ipv4Addr::LOCALHOST)];

/// A local HTTP server that stands in for a CRM or another external server in tests, and records
/// the requests it receives.
pub(crate) struct MockServer {
    pub address: SocketAddr,
    traffic: Arc<Traffic>,
}

#[derive(Default)]
struct Traffic {
    connections: AtomicUsize,
    /// The head (request line and headers) and body of each HTTP request that the mock server has
    /// received.
    requests: Mutex<Vec<(String, String)>>,
}

/// How the mock server handles a request.
#[derive(Clone)]
pub(crate) enum MockBehaviour {
    /// Responds with the given HTTP status and body.
    Respond(u16, String),
    /// Responds to the request, then closes the connection without announcing it in a
    /// `Connection: close` header.
    RespondAndClose,
    Stall,
}

impl MockServer {
    pub async fn start(behaviour: MockBehaviour) -> Self {
        Self::start_with(behaviour, None).await
    }

    async fn start_with(behaviour: MockBehaviour, tls: Option<TlsAcceptor>) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
        let address = listener.local_addr().expect("bound");
        let seen = Arc::<Traffic>::default();
        let played = Self { address, traffic: seen.clone() };
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                seen.connections.fetch_add(1, Ordering::Relaxed);
                let (seen, behaviour, tls) = (seen.clone(), behaviour.clone(), tls.clone());
                tokio::spawn(async move {
                    match tls {
                        None => serve_connection(stream, &seen, &behaviour).await,
                        Some(tls) => match tls.accept(stream).await {
                            Ok(stream) => serve_connection(stream, &seen, &behaviour).await,
                            Err(_) => None,
                        },
                    }
                });
            }
        });
        played
    }

    pub fn url(&self) -> String {
        format!("http://{}/look-up?by=qc", self.address)
    }

    pub fn connections(&self) -> usize {
        self.traffic.connections.load(Ordering::Relaxed)
    }

    /// Returns the head and body of each request received.
    pub fn requests(&self) -> Vec<(String, String)> {
        self.traffic.requests.lock().expect("no thread panicked").clone()
    }
}

/// Serves HTTP requests on one connection to the mock server, until the connection closes. Responds
/// according to `behaviour`, and records each request in `traffic`.
async fn serve_connection(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    traffic: &Traffic,
    behaviour: &MockBehaviour,
) -> Option<()> {
    let mut stream = BufReader::new(stream);
    loop {
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            if stream.read_line(&mut head).await.ok()? == 0 {
                return None;
            }
        }
        let length = head.lines().find_map(|line| line.strip_prefix("content-length: "));
        let mut body = vec![0; length?.parse().ok()?];
        stream.read_exact(&mut body).await.ok()?;
        let body = String::from_utf8(body).ok()?;
        traffic.requests.lock().expect("no thread panicked").push((head, body));
        let (status, body) = match behaviour {
            MockBehaviour::Respond(status, body) => (*status, body.as_str()),
            MockBehaviour::RespondAndClose => (200, ""),
            MockBehaviour::Stall => std::future::pending().await,
        };
        let length = body.len();
        let answer = format!("HTTP/1.1 {status} So\r\nContent-Length: {length}\r\n\r\n{body}");
        stream.write_all(answer.as_bytes()).await.ok()?;
        stream.flush().await.ok()?;
        if matches!(behaviour, MockBehaviour::RespondAndClose) {
            return None;
        }
    }
}

async fn post(
    outbound: &OutboundClient,
    url: &str,
    private: &[IpAddr],
) -> Result<PostResponse, PostError> {
    post_with_limit(outbound, url, private, Some(100)).await
}

async fn post_with_limit(
    outbound: &OutboundClient,
    url: &str,
    private_allowlist: &[IpAddr],
    response_bytes_max: Option<usize>,
) -> Result<PostResponse, PostError> {
    let (headers, body) = (HeaderMap::new(), Bytes::from_static(b"{}"));
    let (headers, body) = (&headers, &body);
    let request =
        Post { url, private_allowlist, headers, body, timeout: TEST_TIMEOUT, response_bytes_max };
    outbound.post(request).await
}

#[tokio::test]
async fn connection_is_reused() {
    let (crm, outbound) =
        (MockServer::start(MockBehaviour::Respond(404, "no".into())).await, OutboundClient::new());
    for _ in 0..3 {
        let answer = post(&outbound, &crm.url(), &LOOPBACK).await.expect("an answer");
        assert_eq!((answer.status.as_u16(), &*answer.body), (404, &b"no"[..]));
    }
    assert_eq!(crm.connections(), 1);
    let (head, body) = crm.requests().pop().expect("a request");
    assert!(head.starts_with("POST /look-up?by=qc HTTP/1.1\r\n"), "{head}");
    assert!(head.contains(&format!("host: {}\r\n", crm.address)), "{head}");
    assert_eq!(body, "{}");
}

#[tokio::test]
async fn closed_connection_is_replaced() {
    let (crm, outbound) =
        (MockServer::start(MockBehaviour::RespondAndClose).await, OutboundClient::new());
    for _ in 0..3 {
        assert!(post(&outbound, &crm.url(), &LOOPBACK).await.is_ok());
    }
}

#[tokio::test]
async fn busy_connection_is_replaced_after_max_lifetime() {
    let (crm, outbound) = (
        MockServer::start(MockBehaviour::Respond(200, String::new())).await,
        OutboundClient::new(),
    );
    post(&outbound, &crm.url(), &LOOPBACK).await.expect("an answer");
    pause();
    advance(CONNECTION_LIFETIME).await;
    resume();
    post(&outbound, &crm.url(), &LOOPBACK).await.expect("an answer");
    assert_eq!(crm.connections(), 2);
}

#[tokio::test]
async fn private_address_requires_allowlisting() {
    let (crm, outbound) = (
        MockServer::start(MockBehaviour::Respond(200, String::new())).await,
        OutboundClient::new(),
    );
    let by_name = crm.url().replace("127.0.0.1", "localhost");
    for url in [&crm.url(), &by_name] {
        let refused =
            post(&outbound, url, &[]).await.expect_err("the destination is not on the allowlist");
        assert!(matches!(refused, PostError::PrivateAddress { .. }), "{refused}");
    }
    assert_eq!(crm.connections(), 0);
    post(&outbound, &by_name, &LOOPBACK).await.expect("the destination is on the allowlist");
    // A pooled connection does not bypass the allowlist.
    post(&outbound, &by_name, &[]).await.expect_err("the destination is not on the allowlist");
}

#[tokio::test]
async fn response_size_is_limited() {
    let (crm, outbound) = (
        MockServer::start(MockBehaviour::Respond(200, "x".repeat(101))).await,
        OutboundClient::new(),
    );
    let refused =
        post(&outbound, &crm.url(), &LOOPBACK).await.expect_err("the length limit is exceeded");
    assert!(matches!(refused, PostError::ResponseTooLarge { max: 100 }), "{refused}");
}

#[tokio::test]
async fn ignored_body_has_no_size_limit() {
    let (crm, outbound) = (
        MockServer::start(MockBehaviour::Respond(200, "x".repeat(1 << 20))).await,
        OutboundClient::new(),
    );
    for _ in 0..2 {
        let answer =
            post_with_limit(&outbound, &crm.url(), &LOOPBACK, None).await.expect("an answer");
        assert!(answer.status.is_success() && answer.body.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn request_times_out_at_deadline() {
    let (crm, outbound) = (MockServer::start(MockBehaviour::Stall).await, OutboundClient::new());
    let start = Instant::now();
    let late = post(&outbound, &crm.url(), &LOOPBACK).await.expect_err("the peer does not respond");
    assert!(matches!(late, PostError::TimedOut), "{late}");
    assert_eq!(start.elapsed().as_secs(), TEST_TIMEOUT.as_secs());
}

/// Returns a TLS server for `localhost`, and a client that trusts it.
fn tls_pair() -> (TlsAcceptor, TlsClient) {
    let key = KeyPair::generate().expect("a key");
    let names = CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
    let certificate = names.self_signed(&key).expect("a certificate").der().clone();
    let secret = PrivateKeyDer::Pkcs8(key.serialize_der().into());
    // Many CRMs support only TLS 1.2.
    let config = ServerConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&TLS12])
        .expect("the value is supported")
        .with_no_client_auth()
        .with_single_cert(vec![certificate.clone()], secret)
        .expect("a certificate");
    let mut authorities = RootCertStore::empty();
    authorities.add(certificate).expect("a certificate");
    (TlsAcceptor::from(Arc::new(config)), trust::client_with_roots(authorities))
}

/// Starts an HTTPS server, and returns its URL.
async fn start_https(tls: TlsAcceptor) -> String {
    let crm = MockServer::start_with(MockBehaviour::Respond(200, "ok".into()), Some(tls)).await;
    format!("https://localhost:{}/", crm.address.port())
}

#[tokio::test]
async fn server_certificate_must_be_trusted() {
    let (acceptor, tls) = tls_pair();
    let url = start_https(acceptor).await;
    let client = |tls| OutboundClient::with_settings(tls, ProxySettings::default());
    let rejected = post(&client(tls_pair().1), &url, &LOOPBACK).await.expect_err("not trusted");
    assert!(matches!(rejected, PostError::Unreachable { .. }), "{rejected}");
    post(&client(tls), &url, &LOOPBACK).await.expect("an answer");
}

/// Runs `test` in a child process with one system CA and one additional CA.
fn with_two_ca_files<F: FnOnce()>(test: F) {
    const IN_CHILD_ENV: &str = "QUORUMCALL_TEST_CA_FILES";
    if std::env::var_os(IN_CHILD_ENV).is_some() {
        return test();
    }
    let dir = tempfile::tempdir().expect("a directory");
    let mut child = std::process::Command::new(std::env::current_exe().expect("a path"));
    for variable in ["SSL_CERT_FILE", "QUORUMCALL_EXTRA_CA_FILE"] {
        let ca = rcgen::generate_simple_self_signed(["ca.test".to_owned()]).expect("a certificate");
        let file = dir.path().join(variable);
        std::fs::write(&file, ca.cert.pem()).expect("writable");
        child.env(variable, file);
    }
    test_support::rerun_test::<F>(child.env(IN_CHILD_ENV, "1"));
}

#[test]
fn additional_ca_is_trusted_beside_the_systems() {
    with_two_ca_files(|| assert_eq!(system_roots().len(), 2));
}

/// Starts a proxy for one tunnel to `server`, with the credentials `ann:p@ss`. Returns its port.
async fn start_proxy(server: RemoteServer, tls: Option<TlsAcceptor>) -> u16 {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let port = listener.local_addr().expect("bound").port();
    tokio::spawn(async move {
        let (stream, _) = listener.accept().await?;
        let mut client: Box<dyn ByteStream> = match tls {
            Some(tls) => Box::new(tls.accept(stream).await?),
            None => Box::new(stream),
        };
        let mut head = String::new();
        while !head.ends_with("\r\n\r\n") {
            head.push(char::from(client.read_u8().await?));
        }
        assert!(head.starts_with(&format!("CONNECT localhost:{} HTTP/1.1", server.port)), "{head}");
        if !head.contains("Proxy-Authorization: Basic YW5uOnBAc3M=\r\n") {
            return client.write_all(b"HTTP/1.1 407 No\r\nContent-Length: 0\r\n\r\n").await;
        }
        client.write_all(b"HTTP/1.0 200 Connection established\r\n\r\n").await?;
        let mut target = TcpStream::connect((Ipv4Addr::LOCALHOST, server.port)).await?;
        tokio::io::copy_bidirectional(&mut client, &mut target).await.map(drop)
    });
    port
}

#[tokio::test]
async fn request_passes_through_an_authenticating_proxy() {
    let (acceptor, tls) = tls_pair();
    let url = start_https(acceptor.clone()).await;
    let server = RemoteServer::of(&url.parse().expect("a URL")).expect("a server");
    for (prefix, expected) in [
        ("http://ann:p%40ss", "200 OK"),
        ("https://ann:p%40ss", "200 OK"),
        ("http://ann:secret", "status 407"),
        ("socks5://ann:secret", "must be an HTTP or HTTPS URL"),
    ] {
        let proxy_tls = prefix.starts_with("https").then(|| acceptor.clone());
        let port = start_proxy(server.clone(), proxy_tls).await;
        let proxy =
            ProxySettings { url: format!("{prefix}@localhost:{port}"), ..Default::default() };
        let opened = Connection::open(&server, Route::Proxy, &proxy, &tls).await;
        let outcome = match opened {
            Ok(connection) => {
                let client = OutboundClient::with_settings(tls.clone(), proxy);
                return_to_pool(&client.pool, &server, connection);
                // Without an allowlist, only the tunnel can carry the request.
                post(&client, &url, &[]).await.expect("an answer").status.to_string()
            }
            Err(error) => error.to_string(),
        };
        assert!(outcome.contains(expected) && !outcome.contains("secret"), "{prefix}: {outcome}");
    }
}

#[tokio::test]
async fn private_servers_are_never_proxied() {
    let (acceptor, tls) = tls_pair();
    let (url, proxy) = (start_https(acceptor).await, MockServer::start(MockBehaviour::Stall).await);
    let settings = ProxySettings { url: proxy.address.to_string(), ..Default::default() };
    let client = OutboundClient::with_settings(tls, settings);
    assert!(matches!(post(&client, &url, &[]).await, Err(PostError::PrivateAddress { .. })));
    post(&client, &url, &LOOPBACK).await.expect("an answer");
    assert_eq!(proxy.connections(), 0);
}

#[tokio::test]
async fn late_connection_is_pooled_for_next_request() {
    let (crm, outbound) = (
        MockServer::start(MockBehaviour::Respond(200, String::new())).await,
        OutboundClient::new(),
    );
    let server = RemoteServer::of(&crm.url().parse().expect("a URL")).expect("a server");
    let mut opens = Box::pin(outbound.open(&server, &LOOPBACK));
    assert!(poll_fn(|cx| Poll::Ready(opens.as_mut().poll(cx).is_pending())).await);
    // Cancel the request.
    drop(opens);
    let start = Instant::now();
    while outbound.pool().is_empty() {
        assert!(start.elapsed() < TEST_TIMEOUT, "the connection never opened");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    post(&outbound, &crm.url(), &LOOPBACK).await.expect("an answer");
    assert_eq!(crm.connections(), 1);
}
