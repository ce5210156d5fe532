//! TLS to servers outside the cluster, such as the OpenID provider.

use std::env;
use std::path::PathBuf;
use std::sync::Arc;

use rustls::pki_types::CertificateDer;
use rustls::pki_types::pem::PemObject;
use rustls::version::{TLS12, TLS13};
use rustls::{ClientConfig, RootCertStore};

use super::tls::{WallClockProvider, provider};
use crate::environment::WallClock;

/// Locations of the system CA bundle on Debian, Fedora, SUSE and Alpine.
const CA_BUNDLE_PATHS: [&str; 4] = [
    "/etc/ssl/certs/ca-certificates.crt",
    "/etc/pki/tls/certs/ca-bundle.crt",
    "/etc/ssl/ca-bundle.pem",
    "/etc/ssl/cert.pem",
];
/// Environment variable that overrides the CA bundle, as in OpenSSL.
const CA_BUNDLE_ENV: &str = "SSL_CERT_FILE";

/// Builds an HTTP/1.1 client configuration that trusts the system's CAs and the additional ones.
/// Blocks to read their files.
///
/// # Errors
///
/// Returns a human-readable message if the bundle is missing or has no usable certificates.
pub fn external_tls_config(clock: Arc<dyn WallClock>) -> Result<Arc<ClientConfig>, String> {
    let named = env::var_os(CA_BUNDLE_ENV).map(PathBuf::from);
    let file =
        named.or_else(|| CA_BUNDLE_PATHS.iter().map(PathBuf::from).find(|file| file.is_file()));
    let file = file.ok_or(
        "no trusted root certificates were found on this machine: install ca-certificates",
    )?;
    let file_error = |why: &dyn std::fmt::Display| format!("{}: {why}", file.display());
    let all = CertificateDer::pem_file_iter(&file).and_then(Iterator::collect::<Result<Vec<_>, _>>);
    let mut roots = RootCertStore::empty();
    // Some system bundles contain unparsable certificates; skip them.
    let (usable, _) = roots.add_parsable_certificates(all.map_err(|error| file_error(&error))?);
    if usable == 0 {
        return Err(file_error(&"the file contains no CA certificate"));
    }
    roots.add_parsable_certificates(settings::extra_ca::read_certificates()?);
    config_with_roots(roots, clock).map_err(|error| error.to_string())
}

/// Builds an HTTP/1.1 client configuration that trusts `roots`.
pub fn config_with_roots(
    roots: RootCertStore,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ClientConfig>, rustls::Error> {
    let config = ClientConfig::builder_with_details(provider(), Arc::new(WallClockProvider(clock)));
    let config = config.with_protocol_versions(&[&TLS13, &TLS12])?;
    let mut config = config.with_root_certificates(roots).with_no_client_auth();
    config.alpn_protocols = vec![b"http/1.1".to_vec()];
    Ok(Arc::new(config))
}
