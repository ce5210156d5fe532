//! The CAs that authenticate external servers.

use std::env;
use std::path::PathBuf;
use std::sync::Arc;

use rustls::crypto::CryptoProvider;
use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::{ClientConfig, RootCertStore};
use settings::extra_ca;
use tokio_rustls::TlsConnector;

/// The paths of the system CA bundle on common platforms: Debian, Red Hat, Alpine, macOS and SUSE.
const CA_BUNDLE_PATHS: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/cert.pem",
    "/etc/ssl/ca-bundle.pem",
];

/// A TLS client, or the reason why HTTPS is unavailable.
pub(super) type TlsClient = Result<TlsConnector, String>;

/// Loads the certificates in `QUORUMCALL_EXTRA_CA_FILE`. Logs an error if the file is unusable.
pub fn extra_roots() -> Vec<CertificateDer<'static>> {
    extra_ca::read_certificates()
        .inspect_err(|error| tracing::error!(%error, "failed to load the additional CAs"))
        .unwrap_or_default()
}

/// Loads the system's trusted CA certificates, and the [additional ones](extra_roots).
pub fn system_roots() -> RootCertStore {
    let mut authorities = read_system_bundle();
    authorities.add_parsable_certificates(extra_roots());
    authorities
}

fn read_system_bundle() -> RootCertStore {
    let named = env::var_os("SSL_CERT_FILE").map(PathBuf::from);
    let mut files = named.into_iter().chain(CA_BUNDLE_PATHS.map(PathBuf::from));
    let found = files.find_map(|file| CertificateDer::pem_file_iter(file).ok());
    let mut authorities = RootCertStore::empty();
    authorities.add_parsable_certificates(found.into_iter().flatten().map_while(Result::ok));
    authorities
}

/// Builds a client that trusts the system's CAs and the additional ones.
pub(super) fn system_client() -> TlsClient {
    let mut authorities = read_system_bundle();
    authorities.add_parsable_certificates(extra_ca::read_certificates()?);
    if authorities.is_empty() {
        return Err("no CA certificates were found; install ca-certificates".to_owned());
    }
    client_with_roots(authorities)
}

pub(super) fn client_with_roots(authorities: RootCertStore) -> TlsClient {
    let mut config = ClientConfig::builder_with_provider(crypto_provider())
        .with_safe_default_protocol_versions()
        .map_err(|error| error.to_string())?
        .with_root_certificates(authorities)
        .with_no_client_auth();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(TlsConnector::from(Arc::new(config)))
}

/// Returns the cryptography of TLS connections.
#[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
pub fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}
