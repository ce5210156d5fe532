//! CA pinning by the SHA-256 hash of the CA certificate.

use std::fmt;
use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{WebPkiSupportedAlgorithms, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, DnsName, ServerName, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, OtherError, SignatureScheme};
use webpki::{EndEntityCert, KeyUsage, anchor_from_trusted_cert};

use super::ca::ca_cluster_id;
use super::names::{self, ClusterId};
use super::request::sha256;

/// A verification error: the peer presented the CA certificate of another cluster, whose id this
/// holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the CA belongs to cluster {0}")]
pub(super) struct ForeignCa(pub ClusterId);

/// Accepts any node of a cluster that presents a CA certificate with the pinned SHA-256 hash.
#[derive(Clone)]
pub(super) struct PinnedCaVerifier {
    pub cluster: ClusterId,
    pub ca_hash: [u8; 32],
    pub algorithms: WebPkiSupportedAlgorithms,
}

impl fmt::Debug for PinnedCaVerifier {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("PinnedAuthority").field("cluster", &self.cluster).finish_non_exhaustive()
    }
}

impl ServerCertVerifier for PinnedCaVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let refused = |error| Error::InvalidCertificate(error);
        let pinned = intermediates.iter().find(|shown| sha256(&[shown]) == self.ca_hash);
        let shown = intermediates.iter().find_map(ca_cluster_id);
        if let Some(other) = shown.filter(|cluster| *cluster != self.cluster) {
            let other = OtherError(Arc::new(ForeignCa(other)));
            return Err(refused(CertificateError::Other(other)));
        }
        let Some(pinned) = pinned else {
            return Err(refused(CertificateError::UnknownIssuer));
        };
        let bad = |error: webpki::Error| match error {
            webpki::Error::CertExpired { time, not_after } => {
                refused(CertificateError::ExpiredContext { time, not_after })
            }
            webpki::Error::CertNotValidYet { time, not_before } => {
                refused(CertificateError::NotValidYetContext { time, not_before })
            }
            webpki::Error::UnknownIssuer => refused(CertificateError::UnknownIssuer),
            _ => refused(CertificateError::BadEncoding),
        };
        let anchor = anchor_from_trusted_cert(pinned).map_err(bad)?;
        let shown = EndEntityCert::try_from(end_entity).map_err(bad)?;
        let algorithms = [webpki::ring::ED25519];
        let server = KeyUsage::server_auth();
        shown
            .verify_for_usage(&algorithms, &[anchor], &[], now, server, None, None)
            .map_err(bad)?;
        // Accept any node, since the dialled name does not identify a specific one.
        let any = DnsName::try_from(names::shared_dns_name(self.cluster));
        let any = ServerName::DnsName(any.map_err(|_| refused(CertificateError::BadEncoding))?);
        shown.verify_is_valid_for_subject_name(&any).map_err(bad)?;
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls12_signature(message, certificate, signed, &self.algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        certificate: &CertificateDer<'_>,
        signed: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        verify_tls13_signature(message, certificate, signed, &self.algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.algorithms.supported_schemes()
    }
}
