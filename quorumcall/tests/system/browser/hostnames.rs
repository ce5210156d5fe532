//! Gateways with hostnames under one domain and certificates from one CA, as in a corporate
//! deployment.

use std::fs;
use std::net::TcpStream;
use std::sync::Arc;

use rcgen::{BasicConstraints, Certificate, CertificateParams, IsCa, Issuer, KeyPair};
use rustls::pki_types::ServerName;
use rustls::version::TLS13;
use rustls::{ClientConfig, ClientConnection, RootCertStore};
use serde_json::json;
use upstream::outbound::crypto_provider;

use super::page::Page;
use crate::http::Gateway;
use crate::world::{World, reserve_address};

/// Parent domain of the test gateways' hostnames. Test browsers resolve it to the local machine.
pub const DOMAIN: &str = "desk.example";

/// Starts the Kyiv and Lviv gateways, each with its own hostname.
pub fn start_named_gateways(world: &World) -> [Gateway; 2] {
    start_named_gateways_behind(world, str::to_owned)
}

/// Like [`start_named_gateways`]. `proxy` maps a gateway's address to the one that browsers use.
pub fn start_named_gateways_behind(world: &World, proxy: fn(&str) -> String) -> [Gateway; 2] {
    let mut ca = CertificateParams::new(Vec::<String>::new()).expect("an empty name list is valid");
    ca.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    let key = KeyPair::generate().expect("a key");
    let root = ca.self_signed(&key).expect("a certificate");
    let issuer = Issuer::new(ca, key);

    let gateways = ["kyiv", "lviv"].map(|site| {
        let (name, listen) = (format!("{site}.{DOMAIN}"), reserve_address());
        let public = proxy(&listen);
        let (_, port) = public.rsplit_once(':').expect("a port");
        let pages = format!("https://{name}:{port}");
        (site, name, listen, pages)
    });
    // All sites may use the same gateway list.
    let all: Vec<_> = gateways.iter().map(|(.., pages)| pages.clone()).collect();
    gateways.map(|(site, name, listen, pages)| {
        let key = KeyPair::generate().expect("a key");
        let certificate = CertificateParams::new(vec![name.clone()]).expect("a name");
        let certificate = certificate.signed_by(&key, &issuer).expect("a certificate");
        // Concurrent tests may share the directory.
        let file = format!("{name}-{listen}");
        fs::write(world.data_path(&format!("{file}.pem")), certificate.pem()).expect("writable");
        fs::write(world.data_path(&format!("{file}.key")), key.serialize_pem()).expect("writable");
        let more = format!(
            "certificate = \"{file}.pem\"\nkey = \"{file}.key\"\n[pages]\naddress = \"{pages}\"\nothers = {all:?}\n"
        );
        let mut gateway = Gateway::serve(world, site, &listen, &more);
        gateway.web_app_url = pages;
        assert_trusted(&root, name, &listen);
        gateway
    })
}

/// Waits until `page` has copied its latest cookies to both named gateways, and asserts that no
/// other host would receive any.
pub fn wait_for_cookie_sync(page: &Page<'_>) {
    page.wait_for_script(
        "(([a, b]) => a?.updated > 0 && a.updated === b?.updated)(
            Object.values(JSON.parse(localStorage['quorumcall.revisions'] ?? '{}')))",
    );
    let urls = ["seat/oidc", "wall"].map(|path| format!("https://blog.{DOMAIN}/{path}"));
    assert_eq!(page.call("Network.getCookies", json!({ "urls": urls }))["cookies"], json!([]));
}

/// Asserts that a TLS client that trusts only `ca` can connect to `address` as `hostname`. Needed
/// because test browsers ignore certificate errors.
fn assert_trusted(ca: &Certificate, hostname: String, address: &str) {
    let mut roots = RootCertStore::empty();
    roots.add(ca.der().clone()).expect("a valid CA certificate");
    let config = ClientConfig::builder_with_provider(crypto_provider());
    let config =
        config.with_protocol_versions(&[&TLS13]).expect("the protocol version is supported");
    let config = config.with_root_certificates(roots).with_no_client_auth();
    let hostname = ServerName::try_from(hostname).expect("a name");
    let mut tls = ClientConnection::new(Arc::new(config), hostname).expect("valid settings");
    let mut line = TcpStream::connect(address).expect("the peer is listening");
    tls.complete_io(&mut line).expect("the certificate is valid for this name");
}
