//! Mutual TLS configuration.

use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use rustls::client::{Resumption, WebPkiServerVerifier};
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::{
    ClientHello, NoServerSessionStorage, ResolvesServerCert, WebPkiClientVerifier,
};
use rustls::sign::CertifiedKey;
use rustls::time_provider::TimeProvider;
use rustls::version::TLS13;
use rustls::{ClientConfig, RootCertStore, ServerConfig, SignatureScheme};

use super::names::{self, CertificateInfo, ClusterId};
use super::pin::PinnedCaVerifier;
use super::{Identity, IdentityError};
use crate::environment::WallClock;

/// The ALPN identifier of HTTP/2, the only supported protocol.
pub const ALPN: &[u8] = b"h2";

/// Supplies the node's wall clock, which may be simulated, for certificate validation.
pub(super) struct WallClockProvider(pub(super) Arc<dyn WallClock>);

impl fmt::Debug for WallClockProvider {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SeamTime")
    }
}

impl TimeProvider for WallClockProvider {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_millis(self.0.now_ms())))
    }
}

/// Returns the crypto provider, which is passed explicitly to avoid process-wide state.
#[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
pub(super) fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

fn roots(identity: &Identity) -> Result<Arc<RootCertStore>, IdentityError> {
    let mut roots = RootCertStore::empty();
    roots.add(identity.authority().clone())?;
    Ok(Arc::new(roots))
}

/// A server's default certificate, and its fallback for clients without Ed25519.
#[derive(Debug)]
struct ServerCertResolver {
    primary: Arc<CertifiedKey>,
    p256: Option<Arc<CertifiedKey>>,
}

impl ResolvesServerCert for ServerCertResolver {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let is_usual = hello.signature_schemes().contains(&SignatureScheme::ED25519);
        let p256 = self.p256.as_ref().filter(|_| !is_usual);
        Some(p256.unwrap_or(&self.primary).clone())
    }
}

/// Builds a server configuration that presents `identity`, or `p256` to clients without Ed25519.
///
/// Clients must present a certificate from the same CA that is valid according to `clock`. Use
/// [`peer_principal`] to identify them.
pub fn server_config(
    identity: &Identity,
    p256: Option<&Identity>,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ServerConfig>, IdentityError> {
    let provider = provider();
    let verifier = WebPkiClientVerifier::builder_with_provider(roots(identity)?, provider.clone())
        .build()
        .map_err(|error| IdentityError::Crypto { reason: error.to_string() })?;
    let certified = |identity: &Identity| {
        let chain = vec![identity.certificate().clone()];
        let key = PrivateKeyDer::Pkcs8(identity.key());
        CertifiedKey::from_der(chain, key, &provider).map(Arc::new)
    };
    let shown = ServerCertResolver {
        primary: certified(identity)?,
        p256: p256.map(certified).transpose()?,
    };
    let mut config =
        ServerConfig::builder_with_details(provider.clone(), Arc::new(WallClockProvider(clock)))
            .with_protocol_versions(&[&TLS13])?
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(Arc::new(shown));
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.send_tls13_tickets = 0;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    Ok(Arc::new(config))
}

/// Builds a server configuration for clients without a certificate, which connect under
/// [`join_name`](super::join_name) or negotiate [`proto::VISIT_PROTOCOL`].
///
/// The server presents `identity` together with the CA certificate, so that clients can check their
/// pin.
pub fn joining_config(
    identity: &Identity,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ServerConfig>, IdentityError> {
    let chain = vec![identity.certificate().clone(), identity.authority().clone()];
    let mut config =
        ServerConfig::builder_with_details(provider(), Arc::new(WallClockProvider(clock)))
            .with_protocol_versions(&[&TLS13])?
            .with_no_client_auth()
            .with_single_cert(chain, PrivateKeyDer::Pkcs8(identity.key()))?;
    config.alpn_protocols = vec![ALPN.to_vec(), proto::VISIT_PROTOCOL.to_vec()];
    config.send_tls13_tickets = 0;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    Ok(Arc::new(config))
}

/// Builds a TLS client configuration without a client certificate. It trusts only nodes of
/// `cluster` whose CA certificate has the SHA-256 hash `ca_hash`.
pub fn pinned_config(
    cluster: ClusterId,
    ca_hash: [u8; 32],
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ClientConfig>, IdentityError> {
    let provider = provider();
    let algorithms = provider.signature_verification_algorithms;
    let verifier = Arc::new(PinnedCaVerifier { cluster, ca_hash, algorithms });
    let mut config =
        ClientConfig::builder_with_details(provider, Arc::new(WallClockProvider(clock)))
            .with_protocol_versions(&[&TLS13])?
            .dangerous()
            .with_custom_certificate_verifier(verifier)
            .with_no_client_auth();
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// Builds a client configuration that presents `identity`.
///
/// The server must be the node dialled by [`node_name`](super::node_name), with a certificate from
/// the same CA that is valid according to `clock`.
pub fn client_config(
    identity: &Identity,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ClientConfig>, IdentityError> {
    let provider = provider();
    let verifier = WebPkiServerVerifier::builder_with_provider(roots(identity)?, provider.clone())
        .build()
        .map_err(|error| IdentityError::Crypto { reason: error.to_string() })?;
    let mut config =
        ClientConfig::builder_with_details(provider, Arc::new(WallClockProvider(clock)))
            .with_protocol_versions(&[&TLS13])?
            .with_webpki_verifier(verifier)
            .with_client_auth_cert(
                vec![identity.certificate().clone()],
                PrivateKeyDer::Pkcs8(identity.key()),
            )?;
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// Returns the peer's principal and certificate details, given a connection's `peer_certificates()`
/// after the handshake.
///
/// # Errors
///
/// Returns [`IdentityError::NoCertificate`], or any error from
/// [`principal_of`](super::principal_of).
pub fn peer_principal(
    certificates: Option<&[CertificateDer<'_>]>,
    cluster: ClusterId,
) -> Result<(PrincipalId, CertificateInfo), IdentityError> {
    let first = certificates.and_then(<[_]>::first).ok_or(IdentityError::NoCertificate)?;
    Ok((names::principal_of(first, cluster)?, CertificateInfo::of(first)?))
}
