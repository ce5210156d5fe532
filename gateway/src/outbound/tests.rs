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

/// A timeout that no successful operation reaches.
const PATIENCE: Duration = Duration::from_secs(10);
const HERE: [IpAddr; 1] = [IpAddr::V4(Ipv4Addr::LOCALHOST)];

/// A mock server.
pub(crate) struct Played {
    pub address: SocketAddr,
    seen: Arc<Seen>,
}

#[derive(Default)]
struct Seen {
    lines: AtomicUsize,
    /// Heads and bodies of requests.
    requests: Mutex<Vec<(String, String)>>,
}

/// How the mock server handles a request.
#[derive(Clone)]
pub(crate) enum Does {
    /// Responds with this status and body.
    Answer(u16, String),
    /// Responds, then closes the connection without notice.
    AnswerAndClose,
    Nothing,
}

impl Played {
    pub async fn start(does: Does) -> Self {
        Self::start_with(does, None).await
    }

    async fn start_with(does: Does, tls: Option<TlsAcceptor>) -> Self {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
        let address = listener.local_addr().expect("bound");
        let seen = Arc::<Seen>::default();
        let played = Self { address, seen: seen.clone() };
        tokio::spawn(async move {
            while let Ok((stream, _)) = listener.accept().await {
                seen.lines.fetch_add(1, Ordering::Relaxed);
                let (seen, does, tls) = (seen.clone(), does.clone(), tls.clone());
                tokio::spawn(async move {
                    match tls {
                        None => converse(stream, &seen, &does).await,
                        Some(tls) => match tls.accept(stream).await {
                            Ok(stream) => converse(stream, &seen, &does).await,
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

    pub fn lines(&self) -> usize {
        self.seen.lines.load(Ordering::Relaxed)
    }

    /// Returns the head and body of each request received.
    pub fn requests(&self) -> Vec<(String, String)> {
        self.seen.requests.lock().expect("no thread panicked").clone()
    }
}

/// Serves requests until the connection closes.
async fn converse(
    stream: impl AsyncRead + AsyncWrite + Unpin,
    seen: &Seen,
    does: &Does,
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
        seen.requests.lock().expect("no thread panicked").push((head, body));
        let (status, body) = match does {
            Does::Answer(status, body) => (*status, body.as_str()),
            Does::AnswerAndClose => (200, ""),
            Does::Nothing => std::future::pending().await,
        };
        let length = body.len();
        let answer = format!("HTTP/1.1 {status} So\r\nContent-Length: {length}\r\n\r\n{body}");
        stream.write_all(answer.as_bytes()).await.ok()?;
        stream.flush().await.ok()?;
        if matches!(does, Does::AnswerAndClose) {
            return None;
        }
    }
}

async fn post(outbound: &Outbound, url: &str, private: &[IpAddr]) -> Result<Answer, NoAnswer> {
    post_for(outbound, url, private, Some(100)).await
}

async fn post_for(
    outbound: &Outbound,
    url: &str,
    private: &[IpAddr],
    answer_bytes_max: Option<usize>,
) -> Result<Answer, NoAnswer> {
    let (headers, body) = (HeaderMap::new(), Bytes::from_static(b"{}"));
    let (headers, body) = (&headers, &body);
    let asked = Post { url, private, headers, body, within: PATIENCE, answer_bytes_max };
    outbound.post(asked).await
}

#[tokio::test]
async fn connection_is_reused() {
    let (crm, outbound) = (Played::start(Does::Answer(404, "no".into())).await, Outbound::new());
    for _ in 0..3 {
        let answer = post(&outbound, &crm.url(), &HERE).await.expect("an answer");
        assert_eq!((answer.status.as_u16(), &*answer.body), (404, &b"no"[..]));
    }
    assert_eq!(crm.lines(), 1);
    let (head, body) = crm.requests().pop().expect("a request");
    assert!(head.starts_with("POST /look-up?by=qc HTTP/1.1\r\n"), "{head}");
    assert!(head.contains(&format!("host: {}\r\n", crm.address)), "{head}");
    assert_eq!(body, "{}");
}

#[tokio::test]
async fn closed_connection_is_replaced() {
    let (crm, outbound) = (Played::start(Does::AnswerAndClose).await, Outbound::new());
    for _ in 0..3 {
        assert!(post(&outbound, &crm.url(), &HERE).await.is_ok());
    }
}

#[tokio::test]
async fn busy_connection_is_replaced_after_max_lifetime() {
    let (crm, outbound) = (Played::start(Does::Answer(200, String::new())).await, Outbound::new());
    post(&outbound, &crm.url(), &HERE).await.expect("an answer");
    pause();
    advance(CONNECTION_LIFETIME).await;
    resume();
    post(&outbound, &crm.url(), &HERE).await.expect("an answer");
    assert_eq!(crm.lines(), 2);
}

#[tokio::test]
async fn private_address_requires_allowlisting() {
    let (crm, outbound) = (Played::start(Does::Answer(200, String::new())).await, Outbound::new());
    let by_name = crm.url().replace("127.0.0.1", "localhost");
    for url in [&crm.url(), &by_name] {
        let refused =
            post(&outbound, url, &[]).await.expect_err("the destination is not on the allowlist");
        assert!(matches!(refused, NoAnswer::Private { .. }), "{refused}");
    }
    assert_eq!(crm.lines(), 0);
    post(&outbound, &by_name, &HERE).await.expect("the destination is on the allowlist");
    // A pooled connection does not bypass the allowlist.
    post(&outbound, &by_name, &[]).await.expect_err("the destination is not on the allowlist");
}

#[tokio::test]
async fn response_size_is_limited() {
    let (crm, outbound) =
        (Played::start(Does::Answer(200, "x".repeat(101))).await, Outbound::new());
    let refused =
        post(&outbound, &crm.url(), &HERE).await.expect_err("the length limit is exceeded");
    assert!(matches!(refused, NoAnswer::TooLong { max: 100 }), "{refused}");
}

#[tokio::test]
async fn ignored_body_has_no_size_limit() {
    let (crm, outbound) =
        (Played::start(Does::Answer(200, "x".repeat(1 << 20))).await, Outbound::new());
    for _ in 0..2 {
        let answer = post_for(&outbound, &crm.url(), &HERE, None).await.expect("an answer");
        assert!(answer.status.is_success() && answer.body.is_empty());
    }
}

#[tokio::test(start_paused = true)]
async fn request_times_out_at_deadline() {
    let (crm, outbound) = (Played::start(Does::Nothing).await, Outbound::new());
    let begun = Instant::now();
    let late = post(&outbound, &crm.url(), &HERE).await.expect_err("the peer does not respond");
    assert!(matches!(late, NoAnswer::TimedOut), "{late}");
    assert_eq!(begun.elapsed().as_secs(), PATIENCE.as_secs());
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
    let crm = Played::start_with(Does::Answer(200, String::new()), tls).await;
    let url = format!("https://localhost:{}/", crm.address.port());
    let mut authorities = RootCertStore::empty();
    let stranger = Outbound::trusting(authorities.clone());
    let refused = post(&stranger, &url, &HERE).await.expect_err("the certificate is not trusted");
    assert!(matches!(refused, NoAnswer::Unreachable { .. }), "{refused}");
    authorities.add(certificate).expect("a certificate");
    post(&Outbound::trusting(authorities), &url, &HERE).await.expect("an answer");
}

#[tokio::test]
async fn late_connection_is_pooled_for_next_request() {
    let (crm, outbound) = (Played::start(Does::Answer(200, String::new())).await, Outbound::new());
    let server = Server::of(&crm.url().parse().expect("a URL")).expect("a server");
    let mut opens = Box::pin(outbound.open(&server, &HERE));
    assert!(poll_fn(|cx| Poll::Ready(opens.as_mut().poll(cx).is_pending())).await);
    // Cancel the request.
    drop(opens);
    let begun = Instant::now();
    while outbound.kept().is_empty() {
        assert!(begun.elapsed() < PATIENCE, "the connection never opened");
        tokio::time::sleep(Duration::from_millis(5)).await;
    }
    post(&outbound, &crm.url(), &HERE).await.expect("an answer");
    assert_eq!(crm.lines(), 1);
}
