//! Responses that the gateway produces itself, without a cluster.

mod compatibility;
mod escaping;
mod http2;
mod routing;
mod web_app;

use std::fs::{self, File};
use std::net::Ipv4Addr;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use std::time::SystemTime;

use rcgen::{CertificateParams, KeyPair};
use serde_json::Value;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::{TcpListener, TcpStream};
use upstream::numbers::NumberPlan;

use crate::cluster::nodes::Nodes;
use crate::mock_node::identity;
use crate::protocol::limits;
use crate::routing::{AppState, HelpPageFn, connection_limit_key};
use crate::server::{Certificates, HttpServer, TlsFiles, openapi};

const KEY: &str = "Authorization: Bearer qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n";

/// A test gateway whose only cluster node accepts connections but never responds.
struct IsolatedGateway {
    address: SocketAddr,
    _unresponsive: TcpListener,
}

impl IsolatedGateway {
    /// Starts a gateway that assumes that `feature_level` is active.
    async fn start(feature_level: u32) -> Self {
        let localhost = (Ipv4Addr::LOCALHOST, 0);
        let unresponsive = TcpListener::bind(localhost).await.expect("a port");
        let dir = tempfile::tempdir().expect("a folder");
        let identity = identity(dir.path(), unresponsive.local_addr().expect("bound"));
        let nodes =
            Arc::new(Nodes::without_discovery(identity, Duration::from_millis(50), feature_level));
        let explain: HelpPageFn = |code| (code == "key-missing").then_some("Send your key.");
        let state =
            AppState::new(nodes, None, explain, None, NumberPlan::default(), Default::default());
        let listener = TcpListener::bind(localhost).await.expect("a port");
        let http = HttpServer::new(listener, state, None);
        let address = http.address().expect("bound");
        tokio::spawn(http.run(std::future::pending()));
        Self { address, _unresponsive: unresponsive }
    }

    /// Sends an HTTP request to the test gateway and returns the raw response. `request` is the
    /// method and path.
    async fn request(&self, request: &str, headers: &str, body: &str) -> String {
        let length = body.len();
        let request = format!(
            "{request} HTTP/1.1\r\nHost: here\r\nConnection: close\r\nContent-Length: {length}\r\n{headers}\r\n{body}"
        );
        let mut stream = TcpStream::connect(self.address).await.expect("the peer is listening");
        // The gateway may respond before reading the whole request.
        let _ = stream.write_all(request.as_bytes()).await;
        let mut answer = Vec::new();
        let _ = stream.read_to_end(&mut answer).await;
        String::from_utf8(answer).expect("UTF-8")
    }
}

#[tokio::test]
async fn errors_have_code_and_help_link() {
    let gateway = IsolatedGateway::start(3).await;
    let contact = r#"{"queue":"support","channel":"email"}"#;
    for (request, headers, body, status, code) in [
        ("GET /v1/queues", "", "", 401, "key-missing"),
        ("GET /v1/queues", "Authorization: Basic eDp5\r\n", "", 401, "key-not-good"),
        ("GET /v1/queue", KEY, "", 404, "not-found"),
        ("PATCH /v1/queues", KEY, "", 405, "method-not-allowed"),
        ("GET /v1/queues?color=red", KEY, "", 400, "bad-request"),
        ("GET /v1/reports/queues?from=yesterday", KEY, "", 400, "bad-request"),
        ("GET /v1/reports/sites?compare_days=0", KEY, "", 400, "bad-request"),
        ("GET /v1/reports/dispositions?group=team", KEY, "", 400, "bad-request"),
        ("GET /v1/reports/agents?repeat_days=7", KEY, "", 400, "bad-request"),
        ("PUT /v1/contacts/t-1", KEY, "{", 400, "bad-request"),
        ("POST /v1/contacts", KEY, contact, 400, "idempotency-key-missing"),
        ("GET /v1/queues", KEY, "", 503, "unavailable"),
    ] {
        let answer = gateway.request(request, headers, body).await;
        assert!(answer.starts_with(&format!("HTTP/1.1 {status} ")), "{request}: {answer}");
        assert!(answer.contains("application/problem+json"), "{answer}");
        let (_, problem) = answer.split_once("\r\n\r\n").expect("a body");
        let problem: Value = serde_json::from_str(problem).expect("JSON");
        assert_eq!(problem["code"], code, "{request}");
        assert_eq!(problem["type"], format!("/v1/errors/{code}"));
        assert_eq!(answer.contains("retry-after: "), status == 503, "{answer}");
    }
    let long = format!("\"{}\"", "x".repeat(limits::BODY_BYTES_MAX));
    let answer = gateway.request("PUT /v1/contacts/t-1", KEY, &long).await;
    assert!(answer.starts_with("HTTP/1.1 413 "), "{answer}");
    let page = gateway.request("GET /v1/errors/key-missing", "", "").await;
    assert!(page.ends_with("Send your key."), "{page}");
    let document = gateway.request("GET /v1/openapi.json", "", "").await;
    assert!(document.ends_with(openapi()), "without a key");
}

#[tokio::test]
async fn head_returns_same_headers_as_get() {
    let gateway = IsolatedGateway::start(3).await;
    for (path, headers, status) in [
        ("/v1/openapi.json", "", 200),
        ("/v1/errors/key-missing", "", 200),
        ("/v1/queues", "", 401),
        ("/v1/queues", KEY, 503),
        ("/v1/nowhere", "", 404),
    ] {
        let whole = gateway.request(&format!("GET {path}"), headers, "").await;
        let (_, body) = whole.split_once("\r\n\r\n").expect("a body");
        let head = gateway.request(&format!("HEAD {path}"), headers, "").await;
        assert!(head.starts_with(&format!("HTTP/1.1 {status} ")), "{path}: {head}");
        assert!(head.contains(&format!("content-length: {}\r\n", body.len())), "{path}: {head}");
        assert!(head.ends_with("\r\n\r\n"), "{path}: {head}");
    }
}

#[tokio::test]
async fn keys_are_not_forwarded_until_all_nodes_enforce_them() {
    for (version, expected, code) in [(0, 503, "unavailable"), (2, 409, "needs-upgrade")] {
        let gateway = IsolatedGateway::start(version).await;
        for request in ["GET /v1/queues", "GET /v1/events", "DELETE /v1/contacts/t-1"] {
            let answer = gateway.request(request, KEY, "").await;
            assert!(answer.starts_with(&format!("HTTP/1.1 {expected} ")), "{request}: {answer}");
            assert!(answer.contains(&format!("\"code\":\"{code}\"")), "{request}: {answer}");
        }
    }
}

#[test]
fn renewed_certificate_is_reloaded_once_both_files_exist() {
    let dir = tempfile::tempdir().expect("a folder");
    let files = TlsFiles {
        certificate: dir.path().join("certificate.pem"),
        key: dir.path().join("key.pem"),
    };
    let mut age = Duration::from_secs(3_600);
    let mut write = |path: &Path, text: String| {
        fs::write(path, text).expect("writable");
        // Allow for coarse file system timestamps.
        age -= Duration::from_secs(60);
        let file = File::options().write(true).open(path).expect("ours");
        file.set_modified(SystemTime::now() - age).expect("ours");
    };
    let pair = || {
        let key = KeyPair::generate().expect("a key");
        let parameters = CertificateParams::new(vec!["gateway.example".to_owned()]);
        let certificate = parameters.expect("a name").self_signed(&key).expect("a certificate");
        (certificate.pem(), key.serialize_pem())
    };
    let (certificate, key) = pair();
    write(&files.certificate, certificate);
    write(&files.key, key);
    let certificates = Certificates::load(files.clone()).expect("a certificate");
    let first = certificates.current();
    assert!(Arc::ptr_eq(&first, &certificates.current()), "nothing has changed");
    let (certificate, key) = pair();
    write(&files.certificate, certificate);
    assert!(
        Arc::ptr_eq(&first, &certificates.current()),
        "the certificate's key is not written yet"
    );
    write(&files.key, key);
    let second = certificates.current();
    assert!(!Arc::ptr_eq(&first, &second), "renewed");

    // A file can become readable without its modification time changing.
    let (certificate, key) = pair();
    write(&files.certificate, certificate);
    write(&files.key, "not readable yet".to_owned());
    let written = fs::metadata(&files.key).and_then(|file| file.modified()).expect("a time");
    assert!(
        Arc::ptr_eq(&second, &certificates.current()),
        "the certificate's key is not readable yet"
    );
    // Longer than the file system's timestamp resolution.
    std::thread::sleep(Duration::from_millis(50));
    fs::write(&files.key, key).expect("writable");
    let file = File::options().write(true).open(&files.key).expect("ours");
    file.set_modified(written).expect("ours");
    assert!(!Arc::ptr_eq(&second, &certificates.current()), "renewed");
}

#[test]
fn connections_are_counted_by_address_or_ipv6_prefix() {
    let of =
        |address: &str| connection_limit_key(address.parse().expect("a valid address")).to_string();
    assert_eq!(of("192.0.2.7"), "192.0.2.7");
    assert_eq!(of("::ffff:192.0.2.7"), "192.0.2.7");
    assert_eq!(of("2001:db8:1:2:3:4:5:6"), "2001:db8:1:2::");
}
