//! Certificate signing requests (PKCS #10, RFC 2986).
//!
//! Only the public key is taken from a request. The issuer chooses the certificate's name and
//! validity.

use acd::ids::{NodeId, PrincipalId};
use rcgen::{
    CertificateParams, CertificateSigningRequestParams, KeyPair, PublicKey, PublicKeyData,
};
use ring::digest;
use rustls::pki_types::{CertificateDer, CertificateSigningRequestDer, PrivatePkcs8KeyDer};
use webpki::EndEntityCert;

use super::{Identity, IdentityError, KeyKind, names};

/// Maximum size of a certificate signing request, in bytes. An Ed25519 request takes about 150 and
/// a P-256 request about 220.
const REQUEST_BYTES_MAX: usize = 2_048;

/// Returns the first 16 bytes of the SHA-256 hash of the concatenated `parts`. Finding a second
/// preimage takes about 2^128 attempts.
pub fn fingerprint(parts: &[&[u8]]) -> u128 {
    let mut half = [0; 16];
    half.copy_from_slice(&sha256(parts)[..16]);
    u128::from_be_bytes(half)
}

/// Returns the SHA-256 hash of the concatenated `parts`.
pub fn sha256(parts: &[&[u8]]) -> [u8; 32] {
    let mut context = digest::Context::new(&digest::SHA256);
    for part in parts {
        context.update(part);
    }
    let mut bytes = [0; 32];
    bytes.copy_from_slice(context.finish().as_ref());
    bytes
}

/// A private key without a certificate.
pub struct NewKey(KeyPair);

impl NewKey {
    /// Generates an Ed25519 key from system entropy.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if key generation fails.
    pub fn generate() -> Result<Self, IdentityError> {
        Self::generate_with_kind(KeyKind::Ed25519)
    }

    /// Like [`generate`](Self::generate), but for the given key kind.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if key generation fails.
    pub fn generate_with_kind(kind: KeyKind) -> Result<Self, IdentityError> {
        Ok(Self(KeyPair::generate_for(kind.algorithm())?))
    }

    /// Parses a PKCS #8 key.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if `der` is not a valid key.
    pub fn parse(der: &[u8]) -> Result<Self, IdentityError> {
        Ok(Self(KeyPair::try_from(der)?))
    }

    /// Returns the key in PKCS #8 format.
    pub fn pkcs8_der(&self) -> &[u8] {
        self.0.serialized_der()
    }

    /// Creates a certificate signing request for this key.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::Crypto`] if signing fails.
    pub fn request(&self) -> Result<Vec<u8>, IdentityError> {
        let request = CertificateParams::default().serialize_request(&self.0)?;
        Ok(request.der().to_vec())
    }

    /// Combines this key with its certificate into an identity.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadCertificate`] if the certificate is unreadable or belongs to
    /// another key, and `IdentityError::NoPrincipal` if it names no principal.
    pub fn identity(
        &self,
        certificate: CertificateDer<'static>,
        ca_certificate: CertificateDer<'static>,
    ) -> Result<Identity, IdentityError> {
        let (cluster, principal) = names::parse_subject(&certificate)?;
        let subject =
            EndEntityCert::try_from(&certificate).map_err(|_| IdentityError::BadCertificate)?;
        if subject.subject_public_key_info().as_ref() != self.0.subject_public_key_info() {
            return Err(IdentityError::BadCertificate);
        }
        let kind = KeyKind::of(&self.0).ok_or(IdentityError::BadCertificate)?;
        let key = PrivatePkcs8KeyDer::from(self.0.serialize_der());
        Ok(Identity::from_parts(cluster, principal, certificate, ca_certificate, key, kind))
    }
}

/// A verified signing request, which proves possession of the private key.
pub struct SigningRequest {
    key: PublicKey,
    kind: KeyKind,
}

impl SigningRequest {
    /// Parses a certificate signing request and verifies its signature.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadRequest`] if the request is invalid.
    pub fn parse(der: &[u8]) -> Result<Self, IdentityError> {
        let refused = |what| IdentityError::BadRequest { what };
        if der.len() > REQUEST_BYTES_MAX {
            return Err(refused("it exceeds the size limit"));
        }
        let request =
            CertificateSigningRequestParams::from_der(&CertificateSigningRequestDer::from(der));
        let request = request.map_err(|_| {
            refused("the request cannot be parsed, or is not signed with its own key")
        })?;
        let kind = KeyKind::of(&request.public_key)
            .ok_or_else(|| refused("the key is neither P-256 nor Ed25519"))?;
        Ok(Self { key: request.public_key, kind })
    }

    pub fn key_kind(&self) -> KeyKind {
        self.kind
    }

    /// Returns the fingerprint that identifies the key in the replicated state.
    pub fn fingerprint(&self) -> u128 {
        fingerprint(&[&self.key.subject_public_key_info()])
    }

    pub(super) fn key(&self) -> &PublicKey {
        &self.key
    }
}

/// The subject of a certificate to be issued.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Subject {
    /// A node, which acts as a client towards peers and as a server under
    /// [`node_name`](super::node_name).
    Node(NodeId),
    /// A user or a machine other than a node, which acts only as a client.
    Client(PrincipalId),
}

impl Subject {
    pub fn principal(&self) -> PrincipalId {
        match self {
            Self::Node(node) => names::node_principal(*node),
            Self::Client(principal) => principal.clone(),
        }
    }
}

#[cfg(test)]
mod tests {
    use rcgen::PKCS_ECDSA_P384_SHA384;

    use super::*;

    #[test]
    fn request_fingerprint_identifies_its_key() {
        for kind in [KeyKind::Ed25519, KeyKind::P256] {
            let generate = || NewKey::generate_with_kind(kind).unwrap();
            let (one, two) = (generate(), generate());
            let request = one.request().unwrap();
            let read = SigningRequest::parse(&request).unwrap();
            let again = NewKey::parse(one.pkcs8_der()).unwrap().request().unwrap();
            assert_eq!(read.fingerprint(), SigningRequest::parse(&again).unwrap().fingerprint());
            let other = SigningRequest::parse(&two.request().unwrap()).unwrap();
            assert_ne!(read.fingerprint(), other.fingerprint());
        }
    }

    #[test]
    fn corrupt_request_is_rejected() {
        let request = NewKey::generate().unwrap().request().unwrap();
        for at in 0..request.len() {
            let mut damaged = request.clone();
            damaged[at] ^= 1;
            // Some bit flips are harmless, but none may yield a different key.
            if let Ok(read) = SigningRequest::parse(&damaged) {
                let sound = SigningRequest::parse(&request).unwrap();
                assert_eq!(read.fingerprint(), sound.fingerprint(), "byte {at}");
            }
            assert!(SigningRequest::parse(&request[..at]).is_err(), "truncated at {at}");
        }
        assert!(SigningRequest::parse(&[0x30; 4_096]).is_err());
        let other = KeyPair::generate_for(&PKCS_ECDSA_P384_SHA384).unwrap();
        let other = CertificateParams::default().serialize_request(&other).unwrap();
        let refused = SigningRequest::parse(other.der()).err().unwrap();
        assert!(refused.to_string().contains("neither P-256 nor Ed25519"), "{refused}");
    }
}
