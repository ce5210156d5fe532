//! The cluster's certificate authority (CA).

use std::fmt;
use std::path::Path;

use acd::ids::{NodeId, PrincipalId};
use backup::RecoveryKey;
use rand::{Rng, RngExt};
use rcgen::string::Ia5String;
use rcgen::{
    BasicConstraints, CertificateParams, DistinguishedName, DnType, ExtendedKeyUsagePurpose, IsCa,
    Issuer, KeyPair, KeyUsagePurpose, PKCS_ED25519, PublicKeyData, SanType, SerialNumber,
};
use rustls::pki_types::CertificateDer;
use webpki::anchor_from_trusted_cert;

use super::SealingKey;
use super::files::{CERTIFICATE, PRIVATE_KEY, parse_pem, read_private, to_pem, write_private};
use super::names::{self, ClusterId};
use super::request::{NewKey, SigningRequest, Subject, fingerprint};
use super::{Identity, IdentityError, KeyKind, Validity};

/// Prefix of the CA's common name, followed by the cluster id.
const CA_NAME_PREFIX: &str = "Quorumcall ";
const CLUSTER_DIGITS: usize = 32;

/// A cluster's CA certificate and key. The key allows impersonating any principal in the cluster.
pub struct CertificateAuthority {
    cluster: ClusterId,
    certificate: CertificateDer<'static>,
    issuer: Issuer<'static, KeyPair>,
}

impl fmt::Debug for CertificateAuthority {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Authority").field("cluster", &self.cluster).finish_non_exhaustive()
    }
}

impl CertificateAuthority {
    /// Creates a cluster's CA. The key comes from system entropy; `rng` generates only the serial
    /// number.
    pub fn create(
        cluster: ClusterId,
        validity: Validity,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Self, IdentityError> {
        let key = KeyPair::generate_for(&PKCS_ED25519)?;
        let mut params = ca_params(cluster);
        (params.not_before, params.not_after) = validity.bounds()?;
        params.serial_number =
            Some(SerialNumber::from_slice(&to_serial_number(rng.random()).to_be_bytes()));
        let certificate = params.self_signed(&key)?.der().clone();
        Ok(Self { cluster, certificate, issuer: Issuer::new(params, key) })
    }

    pub fn cluster(&self) -> ClusterId {
        self.cluster
    }

    /// Derives the key that encrypts channels' secrets.
    pub fn sealing_key(&self) -> SealingKey {
        SealingKey::derive(self.issuer.key().serialized_der())
    }

    /// Derives the key that encrypts backups.
    pub fn recovery_key(&self) -> RecoveryKey {
        RecoveryKey::derive(self.issuer.key().serialized_der())
    }

    /// Returns the CA certificate.
    pub fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    /// Issues a node identity, valid as a client towards peers and as a server under
    /// [`node_name`](super::node_name).
    pub fn issue_to_node(
        &self,
        node: NodeId,
        validity: Validity,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Identity, IdentityError> {
        self.issue(&NewKey::generate()?, &Subject::Node(node), validity, rng)
    }

    /// Issues the identity that a node presents to clients without Ed25519.
    pub fn issue_p256_to_node(
        &self,
        node: NodeId,
        validity: Validity,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Identity, IdentityError> {
        let key = NewKey::generate_with_kind(KeyKind::P256)?;
        self.issue(&key, &Subject::Node(node), validity, rng)
    }

    /// Issues a P-256 client identity to a user or a machine other than a node.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::ReservedName`] for names that start with `node-`.
    pub fn issue_to(
        &self,
        principal: &PrincipalId,
        validity: Validity,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Identity, IdentityError> {
        let key = NewKey::generate_with_kind(KeyKind::P256)?;
        self.issue(&key, &Subject::Client(principal.clone()), validity, rng)
    }

    /// Issues an identity for the given key.
    ///
    /// # Errors
    ///
    /// See [`CertificateAuthority::sign`].
    pub fn issue(
        &self,
        key: &NewKey,
        subject: &Subject,
        validity: Validity,
        rng: &mut (impl Rng + ?Sized),
    ) -> Result<Identity, IdentityError> {
        let request = SigningRequest::parse(&key.request()?)?;
        let certificate = self.sign(subject, &request, to_serial_number(rng.random()), validity)?;
        key.identity(certificate, self.certificate.clone())
    }

    /// Signs a certificate for a member of a running cluster, valid from now for the node lifetime
    /// ([`Validity::for_node`]).
    ///
    /// Repeating the request for the same key within the same second yields the same certificate.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadValidity`] if the clock is far off.
    pub fn certify_node(
        &self,
        node: NodeId,
        request: &SigningRequest,
        now_ms: u64,
    ) -> Result<CertificateDer<'static>, IdentityError> {
        let validity = Validity::for_node(now_ms);
        // Certificates with different validity need different serial numbers.
        let number = to_serial_number(fingerprint(&[
            &node.0.to_be_bytes(),
            &request.fingerprint().to_be_bytes(),
            &(validity.not_after_ms / 1_000).to_be_bytes(),
        ]));
        self.sign(&Subject::Node(node), request, number, validity)
    }

    /// Signs a certificate. The same arguments yield a byte-identical certificate on every node
    /// that has the CA key.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::ReservedName`] as [`CertificateAuthority::issue_to`] does, or
    /// [`IdentityError::BadValidity`].
    pub fn sign(
        &self,
        subject: &Subject,
        request: &SigningRequest,
        serial: u128,
        validity: Validity,
    ) -> Result<CertificateDer<'static>, IdentityError> {
        let principal = subject.principal();
        let mut params = CertificateParams::default();
        (params.not_before, params.not_after) = validity.bounds()?;
        params.serial_number = Some(SerialNumber::from_slice(&serial.to_be_bytes()));
        params.distinguished_name = common_name(principal.as_str());
        params.subject_alt_names =
            vec![SanType::URI(ascii(names::spiffe_uri(self.cluster, &principal)))];
        params.key_usages = vec![KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ClientAuth];
        params.use_authority_key_identifier_extension = true;
        match subject {
            Subject::Client(principal) if principal.as_str().starts_with("node-") => {
                return Err(IdentityError::ReservedName { principal: principal.clone() });
            }
            Subject::Client(_) => {}
            Subject::Node(node) => {
                for name in [
                    names::node_dns_name(self.cluster, *node),
                    names::shared_dns_name(self.cluster),
                ] {
                    params.subject_alt_names.push(SanType::DnsName(ascii(name)));
                }
                params.extended_key_usages.push(ExtendedKeyUsagePurpose::ServerAuth);
            }
        }
        Ok(params.signed_by(request.key(), &self.issuer)?.der().clone())
    }

    /// Writes the certificate and key to a file readable only by its owner, replacing any existing
    /// file.
    pub fn save(&self, path: &Path) -> Result<(), IdentityError> {
        write_private(path, self.to_pem().as_bytes())
    }

    /// Encodes the certificate and private key as PEM. The result is secret.
    pub fn to_pem(&self) -> String {
        to_pem(&[
            (CERTIFICATE, self.certificate.as_ref()),
            (PRIVATE_KEY, self.issuer.key().serialized_der()),
        ])
    }

    /// Loads a file written by [`CertificateAuthority::save`].
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable, is accessible to other users, or does not hold a cluster
    /// CA's certificate and key.
    pub fn load(path: &Path) -> Result<Self, IdentityError> {
        Self::from_pem(path, &read_private(path)?)
    }

    /// Parses the output of [`CertificateAuthority::to_pem`]. `path` is used in error messages.
    ///
    /// # Errors
    ///
    /// Fails if `text` is not a cluster CA's certificate and key.
    pub fn from_pem(path: &Path, text: &[u8]) -> Result<Self, IdentityError> {
        let malformed = |what| IdentityError::Malformed { path: path.to_owned(), what };
        let mut parts = parse_pem(path, text)?.into_iter();
        let (Some((CERTIFICATE, certificate)), Some((PRIVATE_KEY, key)), None) =
            (parts.next(), parts.next(), parts.next())
        else {
            return Err(malformed(
                "a CA file must contain one certificate and one private key, in that order",
            ));
        };
        let certificate = CertificateDer::from(certificate);
        let key = KeyPair::try_from(key).map_err(|_| malformed("the key type is not supported"))?;
        let anchor = anchor_from_trusted_cert(&certificate)
            .map_err(|_| malformed("the CA certificate cannot be parsed"))?;
        // Trust anchor fields lack their outer DER tag, so compare suffixes.
        if !key.subject_public_key_info().ends_with(anchor.subject_public_key_info.as_ref()) {
            return Err(malformed("the private key does not match the certificate"));
        }
        let cluster = cluster_from_subject(anchor.subject.as_ref());
        let cluster = cluster.ok_or_else(|| malformed("the certificate is not a cluster CA"))?;
        Ok(Self { cluster, certificate, issuer: Issuer::new(ca_params(cluster), key) })
    }
}

/// Returns the cluster id in a CA certificate, or `None` for any other certificate. Does not verify
/// the certificate.
pub fn ca_cluster_id(certificate: &CertificateDer<'_>) -> Option<ClusterId> {
    cluster_from_subject(anchor_from_trusted_cert(certificate).ok()?.subject.as_ref())
}

fn ca_name(cluster: ClusterId) -> String {
    format!("{CA_NAME_PREFIX}{cluster}")
}

/// Extracts the cluster id from the end of a CA's encoded subject.
fn cluster_from_subject(subject: &[u8]) -> Option<ClusterId> {
    let at = subject.len().checked_sub(CLUSTER_DIGITS)?;
    let (before, digits) = subject.split_at(at);
    let digits = before.ends_with(CA_NAME_PREFIX.as_bytes()).then_some(digits)?;
    std::str::from_utf8(digits).ok()?.parse().ok()
}

/// Returns the CA certificate's parameters, without validity and serial number. They are
/// deterministic, so issuing does not need to parse the stored certificate.
fn ca_params(cluster: ClusterId) -> CertificateParams {
    let mut params = CertificateParams::default();
    params.distinguished_name = common_name(&ca_name(cluster));
    params.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    params.key_usages = vec![KeyUsagePurpose::KeyCertSign, KeyUsagePurpose::CrlSign];
    params
}

fn common_name(text: &str) -> DistinguishedName {
    let mut name = DistinguishedName::new();
    name.push(DnType::CommonName, text);
    name
}

fn ascii(text: String) -> Ia5String {
    // The input consists only of slugs, digits and fixed ASCII text.
    Ia5String::try_from(text).expect("ASCII")
}

/// Converts any number into a 16-byte serial number whose first byte is 0x40–0x7f, so that all
/// serial numbers are positive and equally long (RFC 5280, section 4.1.2.2, allows up to 20 bytes).
pub fn to_serial_number(number: u128) -> u128 {
    number & !(0xc0 << 120) | 0x40 << 120
}
