//! Mutual TLS between the holders of identities.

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

use super::names::{self, ClusterId, Signed};
use super::pin::PinnedAuthority;
use super::{Identity, IdentityError};
use crate::seams::WallClock;

/// HTTP/2 is the only protocol.
pub const ALPN: &[u8] = b"h2";

/// The time for checks of certificates: the node's wall clock, which may be simulated.
pub(super) struct SeamTime(pub(super) Arc<dyn WallClock>);

impl fmt::Debug for SeamTime {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SeamTime")
    }
}

impl TimeProvider for SeamTime {
    fn current_time(&self) -> Option<UnixTime> {
        Some(UnixTime::since_unix_epoch(Duration::from_millis(self.0.now_ms())))
    }
}

/// Passed explicitly, as a default of the process would be a global.
pub(super) fn provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

fn roots(identity: &Identity) -> Result<Arc<RootCertStore>, IdentityError> {
    let mut roots = RootCertStore::empty();
    roots.add(identity.authority().clone())?;
    Ok(Arc::new(roots))
}

/// The certificates of a server: its usual one, and a second one for clients without Ed25519.
#[derive(Debug)]
struct Shown {
    usual: Arc<CertifiedKey>,
    p256: Option<Arc<CertifiedKey>>,
}

impl ResolvesServerCert for Shown {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        let is_usual = hello.signature_schemes().contains(&SignatureScheme::ED25519);
        let p256 = self.p256.as_ref().filter(|_| !is_usual);
        Some(p256.unwrap_or(&self.usual).clone())
    }
}

/// TLS for a server. It shows `identity`, or `p256` to clients without Ed25519, and accepts only
/// clients with a certificate of the same authority that is valid by `clock`. [`peer_principal`]
/// tells who they are.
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
    let shown = Shown { usual: certified(identity)?, p256: p256.map(certified).transpose()? };
    let mut config =
        ServerConfig::builder_with_details(provider.clone(), Arc::new(SeamTime(clock)))
            .with_protocol_versions(&[&TLS13])?
            .with_client_cert_verifier(verifier)
            .with_cert_resolver(Arc::new(shown));
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.send_tls13_tickets = 0;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    Ok(Arc::new(config))
}

/// TLS for a server whose clients have no certificate: they come under [`join_name`](super::join_name), or name
/// [`proto::VISIT_PROTOCOL`]. It shows `identity` and the authority's certificate, for them to compare.
pub fn joining_config(
    identity: &Identity,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ServerConfig>, IdentityError> {
    let chain = vec![identity.certificate().clone(), identity.authority().clone()];
    let mut config = ServerConfig::builder_with_details(provider(), Arc::new(SeamTime(clock)))
        .with_protocol_versions(&[&TLS13])?
        .with_no_client_auth()
        .with_single_cert(chain, PrivateKeyDer::Pkcs8(identity.key()))?;
    config.alpn_protocols = vec![ALPN.to_vec(), proto::VISIT_PROTOCOL.to_vec()];
    config.send_tls13_tickets = 0;
    config.session_storage = Arc::new(NoServerSessionStorage {});
    Ok(Arc::new(config))
}

/// TLS for a client without an identity. It shows none, and talks only to a node of a cluster whose
/// authority's certificate has this SHA-256.
pub fn pinned_config(
    cluster: ClusterId,
    authority: [u8; 32],
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ClientConfig>, IdentityError> {
    let provider = provider();
    let algorithms = provider.signature_verification_algorithms;
    let verifier = Arc::new(PinnedAuthority { cluster, authority, algorithms });
    let mut config = ClientConfig::builder_with_details(provider, Arc::new(SeamTime(clock)))
        .with_protocol_versions(&[&TLS13])?
        .dangerous()
        .with_custom_certificate_verifier(verifier)
        .with_no_client_auth();
    config.alpn_protocols = vec![ALPN.to_vec()];
    config.resumption = Resumption::disabled();
    Ok(Arc::new(config))
}

/// TLS for a client. It shows `identity` and talks only to the node it dials by
/// [`node_name`](super::node_name), with a certificate of the same authority that is valid by `clock`.
pub fn client_config(
    identity: &Identity,
    clock: Arc<dyn WallClock>,
) -> Result<Arc<ClientConfig>, IdentityError> {
    let provider = provider();
    let verifier = WebPkiServerVerifier::builder_with_provider(roots(identity)?, provider.clone())
        .build()
        .map_err(|error| IdentityError::Crypto { reason: error.to_string() })?;
    let mut config = ClientConfig::builder_with_details(provider, Arc::new(SeamTime(clock)))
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

/// The principal at the other end and its certificate, from the `peer_certificates()` of a connection after its handshake.
///
/// Refused: [`IdentityError::NoCertificate`], and as for [`principal_of`](super::principal_of).
pub fn peer_principal(
    certificates: Option<&[CertificateDer<'_>]>,
    cluster: ClusterId,
) -> Result<(PrincipalId, Signed), IdentityError> {
    let first = certificates.and_then(<[_]>::first).ok_or(IdentityError::NoCertificate)?;
    Ok((names::principal_of(first, cluster)?, Signed::of(first)?))
}
