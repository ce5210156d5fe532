//! Tests of outbound requests against local mock servers.

use std::future::poll_fn;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::atomic::{AtomicUsize, Ordering};
use std::task::Poll;

use rcgen::{CertificateParams, KeyPair};
use rustls::ServerConfig;
use rustls::crypto::ring::default_provider;
use rustls::pki_types::PrivateKeyDer;
use rustls::version::TLS12;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::TcpListener;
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

#[tokio::test]
async fn server_certificate_must_be_trusted() {
    let key = KeyPair::generate().expect("a key");
    let names = CertificateParams::new(vec!["localhost".to_owned()]).expect("a name");
    let certificate = names.self_signed(&key).expect("a certificate").der().clone();
    let secret = PrivateKeyDer::Pkcs8(key.serialize_der().into());
    // Many CRMs support only TLS 1.2.
    let config = ServerConfig::builder_with_provider(Arc::new(default_provider()))
        .with_protocol_versions(&[&TLS12])
        .expect("the value is supported")
        .with_no_client_auth()
        .with_single_cert(vec![certificate.clone()], secret)
        .expect("a certificate");
    let tls = Some(TlsAcceptor::from(Arc::new(config)));
    let crm = MockServer::start_with(MockBehaviour::Respond(200, String::new()), tls).await;
    let url = format!("https://localhost:{}/", crm.address.port());
    let mut authorities = RootCertStore::empty();
    let other_client = OutboundClient::with_roots(authorities.clone());
    let refused =
        post(&other_client, &url, &LOOPBACK).await.expect_err("the certificate is not trusted");
    assert!(matches!(refused, PostError::Unreachable { .. }), "{refused}");
    authorities.add(certificate).expect("a certificate");
    post(&OutboundClient::with_roots(authorities), &url, &LOOPBACK).await.expect("an answer");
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
