//! Protocol negotiation on a gateway that serves HTTPS.

use std::fs;
use std::net::Ipv4Addr;
use std::sync::Arc;
use std::time::Duration;

use http_body_util::{BodyExt, Empty};
use hyper::body::Bytes;
use hyper::client::conn::{http1, http2};
use hyper::{Request, Version};
use hyper_util::rt::{TokioExecutor, TokioIo};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, RootCertStore};
use tokio::net::{TcpListener, TcpStream};
use tokio_rustls::TlsConnector;
use upstream::numbers::NumberPlan;
use upstream::outbound::crypto_provider;

use crate::browser::origin::WebAppConfig;
use crate::cluster::nodes::Nodes;
use crate::mock_node::identity;
use crate::routing::AppState;
use crate::server::{Certificates, HttpServer, TlsFiles};

#[tokio::test]
async fn https_clients_get_http2_only_if_they_offer_it() {
    let localhost = (Ipv4Addr::LOCALHOST, 0);
    let dir = tempfile::tempdir().expect("a directory");
    let pair = rcgen::generate_simple_self_signed(["localhost".to_owned()]).expect("a certificate");
    let files =
        TlsFiles { certificate: dir.path().join("https.pem"), key: dir.path().join("https.key") };
    fs::write(&files.certificate, pair.cert.pem()).expect("writable");
    fs::write(&files.key, pair.signing_key.serialize_pem()).expect("writable");
    let node = TcpListener::bind(localhost).await.expect("a port");
    let identity = identity(dir.path(), node.local_addr().expect("bound"));
    let nodes = Arc::new(Nodes::without_discovery(identity, Duration::from_millis(50), 3));
    let web_app = WebAppConfig::of("https://localhost", &[]).ok();
    let state =
        AppState::new(nodes, web_app, |_| None, None, NumberPlan::default(), Default::default());
    let listener = TcpListener::bind(localhost).await.expect("a port");
    let server = HttpServer::new(listener, state, Certificates::load(files).ok());
    let address = server.address().expect("bound");
    tokio::spawn(server.run(std::future::pending()));

    let mut roots = RootCertStore::empty();
    roots.add(pair.cert.der().clone()).expect("a valid certificate");
    for (offered, version) in [
        (&["h2", "http/1.1"][..], Version::HTTP_2),
        (&["http/1.1"][..], Version::HTTP_11),
        (&[][..], Version::HTTP_11),
    ] {
        let mut config = ClientConfig::builder_with_provider(crypto_provider())
            .with_safe_default_protocol_versions()
            .expect("supported versions")
            .with_root_certificates(roots.clone())
            .with_no_client_auth();
        config.alpn_protocols = offered.iter().map(|name| name.as_bytes().to_vec()).collect();
        let name = ServerName::try_from("localhost").expect("a name");
        let socket = TcpStream::connect(address).await.expect("a connection");
        let tls = TlsConnector::from(Arc::new(config)).connect(name, socket).await.expect("TLS");
        let request = Request::get("https://localhost/floor").body(Empty::<Bytes>::new());
        let request = request.expect("a request");
        let response = if tls.get_ref().1.alpn_protocol() == Some(b"h2") {
            let handshake = http2::handshake(TokioExecutor::new(), TokioIo::new(tls));
            let (mut client, connection) = handshake.await.expect("a handshake");
            tokio::spawn(connection);
            client.send_request(request).await
        } else {
            let handshake = http1::handshake(TokioIo::new(tls));
            let (mut client, connection) = handshake.await.expect("a handshake");
            tokio::spawn(connection);
            client.send_request(request).await
        };
        let response = response.expect("a response");
        assert_eq!((response.status().as_u16(), response.version()), (200, version));
        let body = response.into_body().collect().await.expect("a body").to_bytes();
        assert!(body.starts_with(b"<!doctype html>"), "{offered:?}");
    }
}
