//! TLS handshakes: which clients can connect to which nodes.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use acd::ids::{NodeId, PrincipalId};
use node::environment::WallClock;
use node::identity::{
    ALPN, CertificateAuthority, ClusterId, HandshakeError, Identity, KeyKind, NewKey,
    SigningRequest, Subject, Validity, client_config, join_name, joining_config, node_name,
    peer_principal, pinned_config, server_config, sha256, to_serial_number,
};
use rand::SeedableRng;
use rand::rngs::StdRng;
use rustls::SignatureScheme;
use rustls::crypto::WebPkiSupportedAlgorithms;
use rustls::pki_types::CertificateDer;
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio_rustls::{TlsAcceptor, TlsConnector};
use webpki::ring::{ECDSA_P256_SHA256, ED25519};

const CLUSTER: ClusterId = ClusterId(0xc0de);
const DAY_MS: u64 = 86_400_000;
/// The start time of the tests in Unix milliseconds: 2026-01-01T00:00:00Z.
const START_MS: u64 = 1_767_225_600_000;
const VALID: Validity = Validity { not_before_ms: START_MS, not_after_ms: START_MS + 100 * DAY_MS };

#[derive(Default)]
struct Clock(AtomicU64);

impl WallClock for Clock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

fn clock(now_ms: u64) -> Arc<Clock> {
    Arc::new(Clock(AtomicU64::new(now_ms)))
}

fn rng() -> StdRng {
    StdRng::seed_from_u64(7)
}

fn authority() -> CertificateAuthority {
    CertificateAuthority::create(CLUSTER, VALID, &mut rng()).unwrap()
}

fn node(ca: &CertificateAuthority, number: u64) -> Identity {
    ca.issue_to_node(NodeId(number), VALID, &mut rng()).unwrap()
}

/// The outcome at each end of a handshake and a one-byte exchange: the peer's principal, or the
/// error.
struct HandshakeOutcome {
    client: Result<PrincipalId, HandshakeError>,
    server: Result<PrincipalId, HandshakeError>,
}

async fn handshake(
    client: rustls::ClientConfig,
    server: &Identity,
    dialled: u64,
    now_ms: u64,
) -> HandshakeOutcome {
    let (near, server_io) = tokio::io::duplex(64 * 1024);
    let acceptor = TlsAcceptor::from(server_config(server, None, clock(now_ms)).unwrap());
    let connector = TlsConnector::from(Arc::new(client));
    let serve = async {
        let mut stream = acceptor.accept(server_io).await?;
        let (peer, _) = peer_principal(stream.get_ref().1.peer_certificates(), CLUSTER).unwrap();
        assert_eq!(stream.get_ref().1.alpn_protocol(), Some(ALPN));
        stream.write_u8(1).await?;
        stream.flush().await?;
        io::Result::Ok(peer)
    };
    let dial = async {
        let mut stream = connector.connect(node_name(CLUSTER, NodeId(dialled)), near).await?;
        stream.read_u8().await?;
        Ok(peer_principal(stream.get_ref().1.peer_certificates(), CLUSTER).unwrap().0)
    };
    let (server, client): (io::Result<_>, io::Result<_>) = tokio::join!(serve, dial);
    HandshakeOutcome {
        client: client.map_err(|error| HandshakeError::of(&error)),
        server: server.map_err(|error| HandshakeError::of(&error)),
    }
}

fn client(identity: &Identity, now_ms: u64) -> rustls::ClientConfig {
    Arc::unwrap_or_clone(client_config(identity, clock(now_ms)).unwrap())
}

#[tokio::test]
async fn nodes_authenticate_each_other() {
    let ca = authority();
    let (one, two) = (node(&ca, 1), node(&ca, 2));
    let ends = handshake(client(&one, START_MS), &two, 2, START_MS).await;
    assert_eq!(ends.client.unwrap().as_str(), "node-2");
    assert_eq!(ends.server.unwrap().as_str(), "node-1");
}

#[tokio::test]
async fn any_valid_principal_name_authenticates() {
    let ca = authority();
    let server = node(&ca, 1);
    let long = format!("{}.-", "x".repeat(61));
    for slug in ["anna", "sip.edge_1", "a..b-", "0", "nodes", &long] {
        let principal = PrincipalId::new(slug).unwrap();
        let identity = ca.issue_to(&principal, VALID, &mut rng()).unwrap();
        assert_eq!(identity.principal(), &principal);
        let ends = handshake(client(&identity, START_MS), &server, 1, START_MS).await;
        assert_eq!(ends.server, Ok(principal));
    }
}

#[tokio::test]
async fn client_of_another_cluster_is_rejected() {
    let other = CertificateAuthority::create(ClusterId(1), VALID, &mut rng()).unwrap();
    let own_ca = authority();
    // The client trusts this cluster, but this cluster does not trust the client.
    let foreign_node = node(&other, 1);
    let mixed = spliced_client(&own_ca, &foreign_node, START_MS);
    let ends = handshake(mixed, &node(&own_ca, 2), 2, START_MS).await;
    assert_eq!(ends.server, Err(HandshakeError::OtherCa));
    let refused = ends.client.unwrap_err();
    assert!(refused.to_string().contains("E-PEER-REFUSES"), "{refused}");
    assert!(refused.to_string().contains("as belonging to its cluster"), "{refused}");
}

/// Builds a client that trusts a CA other than its own issuer, by splicing identity files as an
/// attacker would.
fn spliced_client(
    trusted: &CertificateAuthority,
    presented: &Identity,
    now_ms: u64,
) -> rustls::ClientConfig {
    let dir = tempfile::tempdir().unwrap();
    let path = dir.path().join("a.identity");
    presented.save(&path).unwrap();
    let text = std::fs::read_to_string(&path).unwrap();
    let own = text.split_inclusive("-----END CERTIFICATE-----\n").next().unwrap();
    let key = &text[text.find("-----BEGIN PRIVATE KEY").unwrap()..];
    trusted.save(&path).unwrap();
    let foreign = std::fs::read_to_string(&path).unwrap();
    let foreign = foreign.split_inclusive("-----END CERTIFICATE-----\n").next().unwrap();
    node::identity::write_private(&path, format!("{own}{foreign}{key}").as_bytes()).unwrap();
    client(&Identity::load(&path).unwrap(), now_ms)
}

#[tokio::test]
async fn server_from_another_ca_is_rejected_despite_matching_name() {
    let impostor = node(&authority(), 2);
    let one = node(&authority(), 1);
    let ends = handshake(client(&one, START_MS), &impostor, 2, START_MS).await;
    assert_eq!(ends.client, Err(HandshakeError::OtherCa));
    assert!(matches!(ends.server, Err(HandshakeError::Rejected { .. })), "{:?}", ends.server);
}

#[tokio::test]
async fn client_without_certificate_is_rejected() {
    let ca = authority();
    let mut roots = rustls::RootCertStore::empty();
    roots.add(ca.certificate().clone()).unwrap();
    let provider = Arc::new(crypto_provider());
    let mut bare = rustls::ClientConfig::builder_with_provider(provider)
        .with_protocol_versions(&[&rustls::version::TLS13])
        .unwrap()
        .with_root_certificates(roots)
        .with_no_client_auth();
    bare.alpn_protocols = vec![ALPN.to_vec()];
    bare.time_provider = client(&node(&ca, 1), START_MS).time_provider;
    let ends = handshake(bare, &node(&ca, 2), 2, START_MS).await;
    assert_eq!(ends.server, Err(HandshakeError::NoPrincipal));
    assert_eq!(
        ends.client,
        Err(HandshakeError::Rejected { reason: "the peer received no certificate" })
    );
}

#[tokio::test]
async fn node_other_than_dialled_is_rejected() {
    let ca = authority();
    let ends = handshake(client(&node(&ca, 1), START_MS), &node(&ca, 3), 2, START_MS).await;
    let error = ends.client.unwrap_err();
    let HandshakeError::NameMismatch { dialled, shown } = &error else { panic!("{error}") };
    assert!(dialled.starts_with("node-2."), "{dialled}");
    assert!(shown.contains("node-3."), "{shown}");
    assert!(error.to_string().contains("check the members' addresses"), "{error}");
}

#[tokio::test]
async fn client_certificate_cannot_act_as_node() {
    let ca = authority();
    let anna = PrincipalId::new("anna").unwrap();
    let anna = ca.issue_to(&anna, VALID, &mut rng()).unwrap();
    let ends = handshake(client(&node(&ca, 1), START_MS), &anna, 2, START_MS).await;
    assert!(ends.client.is_err());
    let two = PrincipalId::new("node-2").unwrap();
    let error = ca.issue_to(&two, VALID, &mut rng()).unwrap_err();
    assert!(error.to_string().contains("E-NAME-RESERVED"), "{error}");
}

#[tokio::test]
async fn certificate_validity_uses_node_clock() {
    let ca = authority();
    let (one, two) = (node(&ca, 1), node(&ca, 2));
    let late = START_MS + 101 * DAY_MS;
    let ends = handshake(client(&one, START_MS), &two, 2, late).await;
    let error = ends.server.unwrap_err();
    assert_eq!(
        error,
        HandshakeError::OutOfDate {
            limit: "2026-04-11T00:00:00Z".into(),
            now: "2026-04-12T00:00:00Z".into(),
            over: true
        }
    );
    assert!(error.to_string().contains("correct whichever clock is wrong"), "{error}");

    let early = START_MS - DAY_MS;
    let ends = handshake(client(&one, early), &two, 2, START_MS).await;
    let error = ends.client.unwrap_err();
    assert!(matches!(error, HandshakeError::OutOfDate { over: false, .. }), "{error}");
}

#[tokio::test]
async fn simulated_time_may_begin_in_1970() {
    let valid = Validity { not_before_ms: 0, not_after_ms: 1_000 * DAY_MS };
    let ca = CertificateAuthority::create(CLUSTER, valid, &mut rng()).unwrap();
    let one = ca.issue_to_node(NodeId(1), valid, &mut rng()).unwrap();
    let two = ca.issue_to_node(NodeId(2), valid, &mut rng()).unwrap();
    let ends = handshake(client(&one, 0), &two, 2, 5).await;
    assert!(ends.client.is_ok() && ends.server.is_ok());
}

/// Returns the `ClientHello` of a TLS 1.2-only client (RFC 5246, section 7.4.1.2): one cipher
/// suite, no compression, group and signature extensions, no `supported_versions`.
fn hello_of_tls_1_2() -> Vec<u8> {
    let extensions = [
        &[0, 10, 0, 4, 0, 2, 0, 29][..], // supported_groups: x25519
        &[0, 13, 0, 4, 0, 2, 4, 3],      // signature_algorithms: ecdsa_secp256r1_sha256
        &[0, 11, 0, 2, 1, 0],            // ec_point_formats: uncompressed
        &[0, 23, 0, 0],                  // extended_master_secret
    ]
    .concat();
    let mut body = vec![3, 3];
    body.extend([7; 32]);
    body.extend([0, 0, 2, 0xc0, 0x2b, 1, 0]);
    body.extend((extensions.len() as u16).to_be_bytes());
    body.extend(extensions);
    let mut hello = vec![22, 3, 1];
    hello.extend((body.len() as u16 + 4).to_be_bytes());
    hello.extend([1, 0]);
    hello.extend((body.len() as u16).to_be_bytes());
    hello.extend(body);
    hello
}

#[tokio::test]
async fn older_tls_is_rejected() {
    let ca = authority();
    let acceptor = TlsAcceptor::from(server_config(&node(&ca, 1), None, clock(START_MS)).unwrap());
    for first in [hello_of_tls_1_2(), b"GET / HTTP/1.1\r\n\r\n".to_vec()] {
        let (mut near, server_io) = tokio::io::duplex(64 * 1024);
        near.write_all(&first).await.unwrap();
        let error = acceptor.accept(server_io).await.err().unwrap();
        let error = HandshakeError::of(&error);
        assert_eq!(error, HandshakeError::ProtocolMismatch);
        assert!(error.to_string().contains("TLS 1.3"), "{error}");
    }
}

/// Performs the handshake of a joining node, which has no identity and pins one CA certificate.
async fn join_handshake(
    cluster: ClusterId,
    pinned: &CertificateAuthority,
    server: &Identity,
) -> Result<(), HandshakeError> {
    let (near, server_io) = tokio::io::duplex(64 * 1024);
    let acceptor = TlsAcceptor::from(joining_config(server, clock(START_MS)).unwrap());
    let pin = sha256(&[pinned.certificate()]);
    let client = pinned_config(cluster, pin, clock(START_MS)).unwrap();
    let serve = async {
        let mut stream = acceptor.accept(server_io).await?;
        assert_eq!(stream.get_ref().1.peer_certificates(), None);
        stream.write_u8(1).await?;
        stream.flush().await
    };
    let dial = async {
        let connector = TlsConnector::from(client);
        let mut stream = connector.connect(join_name(cluster), near).await?;
        stream.read_u8().await
    };
    let (_, dialled): (io::Result<_>, io::Result<_>) = tokio::join!(serve, dial);
    dialled.map(drop).map_err(|error| HandshakeError::of(&error))
}

#[tokio::test]
async fn only_pinned_ca_is_trusted() {
    let own_ca = authority();
    assert_eq!(join_handshake(CLUSTER, &own_ca, &node(&own_ca, 3)).await, Ok(()));
    // Another CA with the same name, as a man in the middle would present.
    let forged =
        CertificateAuthority::create(CLUSTER, VALID, &mut StdRng::seed_from_u64(8)).unwrap();
    let refused = join_handshake(CLUSTER, &own_ca, &node(&forged, 3)).await;
    assert_eq!(refused, Err(HandshakeError::OtherCa));
    let foreign = ClusterId(1);
    let other = CertificateAuthority::create(foreign, VALID, &mut rng()).unwrap();
    let refused = join_handshake(CLUSTER, &own_ca, &node(&other, 3)).await;
    assert_eq!(refused, Err(HandshakeError::OtherCluster { theirs: foreign }));
    // A client certificate has the right CA, but does not identify a node.
    let anna = own_ca.issue_to(&PrincipalId::new("anna").unwrap(), VALID, &mut rng()).unwrap();
    assert!(join_handshake(CLUSTER, &own_ca, &anna).await.is_err());
}

#[tokio::test]
async fn certificate_from_signing_request_authenticates() {
    let ca = authority();
    let key = NewKey::generate().unwrap();
    let request = SigningRequest::parse(&key.request().unwrap()).unwrap();
    let sign = |subject: &Subject| ca.sign(subject, &request, to_serial_number(5), VALID).unwrap();
    let nine = Subject::Node(NodeId(9));
    assert_eq!(sign(&nine), sign(&nine), "the result is independent of where the CA key is");
    let nine = key.identity(sign(&nine), ca.certificate().clone()).unwrap();
    let ends = handshake(client(&nine, START_MS), &node(&ca, 2), 2, START_MS).await;
    assert_eq!(ends.server.unwrap().as_str(), "node-9");
    let ends = handshake(client(&node(&ca, 2), START_MS), &nine, 9, START_MS).await;
    assert_eq!(ends.client.unwrap().as_str(), "node-9");
    let other = NewKey::generate().unwrap();
    let mixed_up = other.identity(nine.certificate().clone(), ca.certificate().clone());
    assert!(mixed_up.is_err(), "a certificate for another key is rejected");
    let node_by_trick = Subject::Client(PrincipalId::new("node-2").unwrap());
    assert!(ca.sign(&node_by_trick, &request, to_serial_number(6), VALID).is_err());
}

/// The signature algorithms of a BoringSSL client, which verifies Ed25519 in certificates but not
/// in handshakes.
static WITHOUT_ED25519: WebPkiSupportedAlgorithms = WebPkiSupportedAlgorithms {
    all: &[ECDSA_P256_SHA256, ED25519],
    mapping: &[(SignatureScheme::ECDSA_NISTP256_SHA256, &[ECDSA_P256_SHA256])],
};

/// Returns the server's certificate and the client's principal as seen by the server, or `None` if
/// the client rejects the certificate.
async fn negotiated_identities(
    algorithms: WebPkiSupportedAlgorithms,
    client: &Identity,
    server: Arc<rustls::ServerConfig>,
) -> Option<(CertificateDer<'static>, PrincipalId)> {
    let (near, server_io) = tokio::io::duplex(64 * 1024);
    let mut roots = rustls::RootCertStore::empty();
    roots.add(client.authority().clone()).unwrap();
    let mut provider = crypto_provider();
    provider.signature_verification_algorithms = algorithms;
    let usual = self::client(client, START_MS);
    let mut config =
        rustls::ClientConfig::builder_with_details(Arc::new(provider), usual.time_provider)
            .with_protocol_versions(&[&rustls::version::TLS13])
            .unwrap()
            .with_root_certificates(roots)
            .with_client_cert_resolver(usual.client_auth_cert_resolver);
    config.alpn_protocols = vec![ALPN.to_vec()];
    let (served, dialled) = tokio::join!(TlsAcceptor::from(server).accept(server_io), async {
        let name = node_name(CLUSTER, NodeId(1));
        TlsConnector::from(Arc::new(config)).connect(name, near).await
    });
    let (served, dialled) = (served.ok()?, dialled.ok()?);
    let (caller, _) = peer_principal(served.get_ref().1.peer_certificates(), CLUSTER).unwrap();
    let shown = dialled.get_ref().1.peer_certificates().unwrap()[0].clone().into_owned();
    Some((shown, caller))
}

#[tokio::test]
async fn client_without_ed25519_gets_p256_certificate() {
    let ca = authority();
    let usual = node(&ca, 1);
    let p256 = ca.issue_p256_to_node(NodeId(1), VALID, &mut rng()).unwrap();
    let anna = PrincipalId::new("anna").unwrap();
    let new = ca.issue_to(&anna, VALID, &mut rng()).unwrap();
    let key = NewKey::generate().unwrap();
    let old = ca.issue(&key, &Subject::Client(anna.clone()), VALID, &mut rng()).unwrap();
    assert_eq!((new.key_kind(), old.key_kind()), (KeyKind::P256, KeyKind::Ed25519));
    let all = crypto_provider().signature_verification_algorithms;
    let server = |p256| server_config(&usual, p256, clock(START_MS)).unwrap();
    for client in [&new, &old] {
        let shown = negotiated_identities(all, client, server(Some(&p256))).await;
        assert_eq!(shown, Some((usual.certificate().clone(), anna.clone())));
        let shown = negotiated_identities(WITHOUT_ED25519, client, server(Some(&p256))).await;
        assert_eq!(shown, Some((p256.certificate().clone(), anna.clone())));
        assert_eq!(negotiated_identities(WITHOUT_ED25519, client, server(None)).await, None);
    }
}

/// Returns the total number of bytes that both ends send during a handshake.
fn handshake_bytes() -> usize {
    let ca = authority();
    let (one, two) = (node(&ca, 1), node(&ca, 2));
    let config = client_config(&one, clock(START_MS)).unwrap();
    let mut client = rustls::ClientConnection::new(config, node_name(CLUSTER, NodeId(2))).unwrap();
    let mut server =
        rustls::ServerConnection::new(server_config(&two, None, clock(START_MS)).unwrap()).unwrap();
    let mut total = 0;
    while client.is_handshaking() || server.is_handshaking() {
        let (mut up, mut down) = (Vec::new(), Vec::new());
        while client.wants_write() {
            total += client.write_tls(&mut up).unwrap();
        }
        while !up.is_empty() {
            let read = server.read_tls(&mut up.as_slice()).unwrap();
            up.drain(..read);
            server.process_new_packets().unwrap();
        }
        while server.wants_write() {
            total += server.write_tls(&mut down).unwrap();
        }
        while !down.is_empty() {
            let read = client.read_tls(&mut down.as_slice()).unwrap();
            down.drain(..read);
            client.process_new_packets().unwrap();
        }
    }
    total
}

#[test]
fn handshake_length_is_constant() {
    let first = handshake_bytes();
    assert!(first > 1_000);
    for _ in 0..8 {
        assert_eq!(handshake_bytes(), first);
    }
}

#[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
fn crypto_provider() -> rustls::crypto::CryptoProvider {
    rustls::crypto::ring::default_provider()
}
