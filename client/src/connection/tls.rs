//! Mutual TLS to nodes, with a client certificate that can be replaced while channels exist.
//!
//! tonic fixes the certificate when a channel is created. This connector looks it up for each
//! connection, so a channel that reconnects presents the renewed or reloaded certificate.

use std::sync::{Arc, PoisonError, RwLock};
use std::task::{Context, Poll};

use acd::ids::PrincipalId;
use futures::future::BoxFuture;
use hyper_util::client::legacy::connect::HttpConnector;
use hyper_util::rt::TokioIo;
use rustls::crypto::CryptoProvider;
use rustls::{ClientConfig, RootCertStore};
use rustls_pki_types::{PrivatePkcs8KeyDer, ServerName};
use tokio::net::TcpStream;
use tokio::time::timeout;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;
use tonic::codegen::Service;
use tonic::codegen::http::Uri;
use x509_parser::prelude::{FromDer, X509Certificate};
use x509_parser::time::ASN1Time;

use super::error::ClientError;
use super::identity::Identity;
use super::{CONNECT_TIMEOUT, HANDSHAKE_TIMEOUT, clock};

type BoxError = Box<dyn std::error::Error + Send + Sync>;

/// The client certificate has expired, by this machine's clock.
#[derive(Clone, Debug, thiserror::Error)]
#[error("the certificate of {principal} expired on {date}")]
pub struct CertificateExpired {
    /// The certificate's subject.
    pub principal: String,
    /// The expiry date in UTC, such as `2027-03-01`.
    pub date: String,
}

/// Returns the expiry time of a DER certificate in ms since the Unix epoch, or `None` if it cannot
/// be parsed.
pub fn certificate_expiry_ms(certificate: &[u8]) -> Option<u64> {
    let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
    let seconds = u64::try_from(parsed.validity().not_after.timestamp()).unwrap_or(0);
    Some(seconds.saturating_mul(1_000))
}

/// A client certificate with its private key.
pub(crate) struct Credential {
    /// The client certificate, DER-encoded.
    pub certificate: Vec<u8>,
    /// The private key in PKCS #8 format, DER-encoded.
    pub key: Vec<u8>,
    /// The certificate's expiry time, in ms since the Unix epoch.
    pub expires_ms: u64,
    /// The TLS client configuration, or an error if the certificate cannot be used with its key.
    pub config: Result<Arc<ClientConfig>, rustls::Error>,
}

impl Credential {
    /// Creates a credential from a DER certificate, its private key and the CA certificate. Returns
    /// `None` if the certificate cannot be parsed.
    pub fn new(certificate: &[u8], key: &[u8], ca: &[u8]) -> Option<Self> {
        Some(Self {
            expires_ms: certificate_expiry_ms(certificate)?,
            config: client_config(certificate, key, ca),
            certificate: certificate.to_vec(),
            key: key.to_vec(),
        })
    }

    /// Returns a copy of a node's credential that authenticates the node's local `owner`.
    pub fn for_owner(&self, owner: &PrincipalId) -> Self {
        let protocol = [proto::OWNER_PROTOCOL_PREFIX, owner.as_str().as_bytes()].concat();
        let config = self.config.clone().map(|mut config| {
            Arc::make_mut(&mut config).alpn_protocols.push(protocol);
            config
        });
        let (certificate, key) = (self.certificate.clone(), self.key.clone());
        Self { certificate, key, expires_ms: self.expires_ms, config }
    }

    fn check_expiry(&self, principal: &str) -> Result<(), CertificateExpired> {
        // A certificate is valid throughout its last second.
        let seconds = self.expires_ms / 1_000;
        if clock::wall_ms() / 1_000 <= seconds {
            return Ok(());
        }
        let date = ASN1Time::from_timestamp(seconds as i64);
        let date =
            date.map_or_else(|_| seconds.to_string(), |at| at.to_datetime().date().to_string());
        Err(CertificateExpired { principal: principal.to_owned(), date })
    }
}

/// Returns the cryptography of TLS connections.
#[expect(deprecated, reason = "ring lacks post-quantum key exchange; see deny.toml")]
pub(super) fn crypto_provider() -> Arc<CryptoProvider> {
    Arc::new(rustls::crypto::ring::default_provider())
}

fn client_config(
    certificate: &[u8],
    key: &[u8],
    ca: &[u8],
) -> Result<Arc<ClientConfig>, rustls::Error> {
    let mut roots = RootCertStore::empty();
    roots.add(ca.into())?;
    let key = PrivatePkcs8KeyDer::from(key.to_vec());
    let mut config = ClientConfig::builder_with_provider(crypto_provider())
        .with_protocol_versions(&[&rustls::version::TLS13])?
        .with_root_certificates(roots)
        .with_client_auth_cert(vec![certificate.to_vec().into()], key.into())?;
    config.alpn_protocols = vec![b"h2".to_vec()];
    Ok(Arc::new(config))
}

/// The credential that an identity and all its channels present. Clones share it.
#[derive(Clone)]
pub(crate) struct SharedCredential(Arc<RwLock<Arc<Credential>>>);

impl SharedCredential {
    pub fn new(credential: Credential) -> Self {
        Self(Arc::new(RwLock::new(Arc::new(credential))))
    }

    pub fn get(&self) -> Arc<Credential> {
        // The value is replaced in one assignment, so a poisoned lock still holds a complete one.
        self.0.read().unwrap_or_else(PoisonError::into_inner).clone()
    }

    pub fn set(&self, credential: Arc<Credential>) {
        *self.0.write().unwrap_or_else(PoisonError::into_inner) = credential;
    }
}

impl Identity {
    /// Returns the current certificate's expiry time in ms since the Unix epoch, or `None` for an
    /// SSH session, which has no certificate.
    pub fn expires_ms(&self) -> Option<u64> {
        Some(self.credential.as_ref()?.get().expires_ms)
    }

    /// Checks the current certificate against this machine's clock.
    ///
    /// # Errors
    ///
    /// The certificate has expired, so nodes reject new connections.
    pub fn check_expiry(&self) -> Result<(), CertificateExpired> {
        let Some(credential) = &self.credential else { return Ok(()) };
        credential.get().check_expiry(self.principal.as_str())
    }
}

/// Opens mutual-TLS connections for a gRPC channel.
#[derive(Clone)]
pub(crate) struct Connector {
    tcp: HttpConnector,
    server_name: ServerName<'static>,
    principal: Arc<str>,
    credential: SharedCredential,
}

impl Connector {
    pub fn new(identity: &Identity) -> Result<Self, ClientError> {
        let unusable =
            |why: &dyn std::fmt::Display| ClientError::BadIdentity { why: why.to_string() };
        let credential = identity.credential.clone();
        let credential = credential.ok_or_else(|| unusable(&"the identity has no certificate"))?;
        if let Err(error) = &credential.get().config {
            return Err(unusable(error));
        }
        let server_name =
            identity.shared_node_name().try_into().map_err(|error| unusable(&error))?;
        let mut tcp = HttpConnector::new();
        tcp.set_nodelay(true);
        tcp.set_connect_timeout(Some(CONNECT_TIMEOUT));
        tcp.set_local_address(identity.source);
        Ok(Self { tcp, server_name, principal: identity.principal.as_str().into(), credential })
    }
}

impl Service<Uri> for Connector {
    type Response = TokioIo<TlsStream<TcpStream>>;
    type Error = BoxError;
    type Future = BoxFuture<'static, Result<Self::Response, BoxError>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), BoxError>> {
        self.tcp.poll_ready(context).map_err(Into::into)
    }

    fn call(&mut self, node: Uri) -> Self::Future {
        let Self { mut tcp, server_name, principal, credential } = self.clone();
        Box::pin(async move {
            let credential = credential.get();
            // In TLS 1.3 the node's rejection arrives after the handshake, and often looks like a
            // broken connection.
            credential.check_expiry(&principal)?;
            let tls = TlsConnector::from(credential.config.clone()?);
            let stream = tcp.call(node).await?.into_inner();
            let handshake = timeout(HANDSHAKE_TIMEOUT, tls.connect(server_name, stream)).await;
            Ok(TokioIo::new(handshake.map_err(|_| super::NO_RESPONSE)??))
        })
    }
}
