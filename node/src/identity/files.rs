//! Identities stored as PEM files readable only by their owner.
//!
//! Each file holds the certificate, the CA certificate and the private key, in that order, so that
//! they cannot be mismatched.

use std::fmt;
use std::fs::{self, File, OpenOptions};
use std::io::{self, Read, Write};
use std::os::unix::fs::{MetadataExt, OpenOptionsExt};
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use acd::ids::{NodeId, PrincipalId};
use pem::{EncodeConfig, LineEnding, Pem};
use rcgen::{KeyPair, PublicKeyData};
use rustls::pki_types::{CertificateDer, PrivatePkcs8KeyDer, UnixTime};
use time::OffsetDateTime;
use webpki::{EndEntityCert, KeyUsage, anchor_from_trusted_cert};

use super::names::{self, ClusterId};
use super::{IdentityError, KeyKind, Validity};

pub(super) const CERTIFICATE: &str = "CERTIFICATE";
pub(super) const PRIVATE_KEY: &str = "PRIVATE KEY";

/// Maximum size of an identity file, in bytes. Ample for three PEM blocks of about 1 KiB each.
const FILE_BYTES_MAX: u64 = 64 * 1024;

/// A cluster certificate and its private key.
#[derive(Clone)]
pub struct Identity {
    cluster: ClusterId,
    principal: PrincipalId,
    certificate: CertificateDer<'static>,
    ca_certificate: CertificateDer<'static>,
    key: Arc<PrivatePkcs8KeyDer<'static>>,
    kind: KeyKind,
}

impl fmt::Debug for Identity {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Identity")
            .field("cluster", &self.cluster)
            .field("principal", &self.principal)
            .finish_non_exhaustive()
    }
}

impl Identity {
    pub(super) fn from_parts(
        cluster: ClusterId,
        principal: PrincipalId,
        certificate: CertificateDer<'static>,
        ca_certificate: CertificateDer<'static>,
        key: PrivatePkcs8KeyDer<'static>,
        kind: KeyKind,
    ) -> Self {
        Self { cluster, principal, certificate, ca_certificate, key: Arc::new(key), kind }
    }

    pub fn cluster(&self) -> ClusterId {
        self.cluster
    }

    pub fn principal(&self) -> &PrincipalId {
        &self.principal
    }

    /// Returns the node id, if this is a node's identity.
    pub fn node(&self) -> Option<NodeId> {
        names::node_of(&self.principal)
    }

    pub fn certificate(&self) -> &CertificateDer<'static> {
        &self.certificate
    }

    pub fn key_kind(&self) -> KeyKind {
        self.kind
    }

    /// Returns the cluster's CA certificate.
    pub fn authority(&self) -> &CertificateDer<'static> {
        &self.ca_certificate
    }

    pub(super) fn key(&self) -> PrivatePkcs8KeyDer<'static> {
        self.key.clone_key()
    }

    /// Checks that peers would accept this identity at `now_ms`, in milliseconds since the Unix
    /// epoch.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::NotSigned`] or [`IdentityError::OutOfDate`].
    pub fn check(&self, now_ms: u64) -> Result<(), IdentityError> {
        let now = UnixTime::since_unix_epoch(Duration::from_millis(now_ms));
        self.verify(now)?.map_err(|error| match error {
            webpki::Error::CertExpired { time, not_after } => IdentityError::OutOfDate {
                principal: self.principal.clone(),
                limit: format_time(not_after),
                now: format_time(time),
                over: true,
            },
            webpki::Error::CertNotValidYet { time, not_before } => IdentityError::OutOfDate {
                principal: self.principal.clone(),
                limit: format_time(not_before),
                now: format_time(time),
                over: false,
            },
            _ => IdentityError::NotSigned { principal: self.principal.clone() },
        })
    }

    /// Returns the certificate's expiry, in seconds since the Unix epoch.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadCertificate`] if the certificate cannot be parsed.
    pub fn expires_s(&self) -> Result<u64, IdentityError> {
        Ok(Validity::of(&self.certificate)?.not_after_ms / 1_000)
    }

    /// Returns the start of the certificate's validity, in seconds since the Unix epoch.
    ///
    /// # Errors
    ///
    /// Returns [`IdentityError::BadCertificate`] if the certificate cannot be parsed.
    pub fn not_before_s(&self) -> Result<u64, IdentityError> {
        Ok(Validity::of(&self.certificate)?.not_before_ms / 1_000)
    }

    /// Verifies the certificate as a peer would at time `at`.
    fn verify(&self, at: UnixTime) -> Result<Result<(), webpki::Error>, IdentityError> {
        let certificate = EndEntityCert::try_from(&self.certificate)
            .map_err(|_| IdentityError::BadCertificate)?;
        let anchor = anchor_from_trusted_cert(&self.ca_certificate)
            .map_err(|_| IdentityError::BadCertificate)?;
        let verified = certificate
            .verify_for_usage(
                &[webpki::ring::ED25519],
                &[anchor],
                &[],
                at,
                KeyUsage::client_auth(),
                None,
                None,
            )
            .map(drop);
        Ok(verified)
    }

    /// Writes the identity to a file readable only by its owner, replacing any existing file.
    pub fn save(&self, path: &Path) -> Result<(), IdentityError> {
        self.save_with_endpoints(path, &[])
    }

    /// Writes the identity to a file readable only by its owner, preceded by an
    /// `endpoint: HOST:PORT` line for each node address. PEM parsers ignore these lines.
    pub fn save_with_endpoints(
        &self,
        path: &Path,
        endpoints: &[String],
    ) -> Result<(), IdentityError> {
        write_private(path, self.to_text(endpoints).as_bytes())
    }

    /// Returns the contents of an identity file, including the private key.
    pub(crate) fn to_text(&self, endpoints: &[String]) -> String {
        let mut text = endpoint_lines(endpoints);
        text += &to_pem(&[
            (CERTIFICATE, self.certificate.as_ref()),
            (CERTIFICATE, self.ca_certificate.as_ref()),
            (PRIVATE_KEY, self.key.secret_pkcs8_der()),
        ]);
        text
    }

    /// Loads a file written by [`Identity::save`]. Use [`Identity::check`] to verify its dates and
    /// signature.
    ///
    /// # Errors
    ///
    /// Fails if the file is unreadable, is accessible to other users, or is not an identity.
    pub fn load(path: &Path) -> Result<Self, IdentityError> {
        let malformed = |what| IdentityError::Malformed { path: path.to_owned(), what };
        let mut parts = parse_pem(path, &read_private(path)?)?.into_iter();
        let (
            Some((CERTIFICATE, certificate)),
            Some((CERTIFICATE, ca_certificate)),
            Some((PRIVATE_KEY, key)),
            None,
        ) = (parts.next(), parts.next(), parts.next(), parts.next())
        else {
            return Err(malformed(
                "the file must contain only the certificate, the CA certificate and the private \
                 key, in that order",
            ));
        };
        let (certificate, ca_certificate) =
            (CertificateDer::from(certificate), CertificateDer::from(ca_certificate));
        let (cluster, principal) = names::parse_subject(&certificate)
            .map_err(|_| malformed("the certificate is unreadable or has no subject name"))?;
        let key = PrivatePkcs8KeyDer::from(key);
        let unknown = || malformed("the key type is not supported");
        let pair = KeyPair::try_from(&key).map_err(|_| unknown())?;
        let kind = KeyKind::of(&pair).ok_or_else(unknown)?;
        let subject =
            EndEntityCert::try_from(&certificate).map_err(|_| IdentityError::BadCertificate)?;
        if subject.subject_public_key_info().as_ref() != pair.subject_public_key_info() {
            return Err(malformed("the private key does not match the certificate"));
        }
        Ok(Self::from_parts(cluster, principal, certificate, ca_certificate, key, kind))
    }
}

/// Returns the lines of an identity file that list the nodes' addresses.
pub(crate) fn endpoint_lines(endpoints: &[String]) -> String {
    endpoints.iter().map(|endpoint| format!("endpoint: {endpoint}\n")).collect()
}

/// Returns the nodes' addresses in an identity file, or none if the file is unreadable.
pub(crate) fn read_endpoints(path: &Path) -> Vec<String> {
    let bytes = read_private(path).unwrap_or_default();
    let text = String::from_utf8_lossy(&bytes);
    text.lines().filter_map(|line| line.strip_prefix("endpoint: ")).map(str::to_owned).collect()
}

/// Encodes `(label, bytes)` pairs as PEM.
pub(super) fn to_pem(parts: &[(&str, &[u8])]) -> String {
    let parts: Vec<_> = parts.iter().map(|(label, bytes)| Pem::new(*label, *bytes)).collect();
    pem::encode_many_config(&parts, EncodeConfig::new().set_line_ending(LineEnding::LF))
}

/// Parses the certificates and keys of a PEM file, in order.
pub(super) fn parse_pem(
    path: &Path,
    text: &[u8],
) -> Result<Vec<(&'static str, Vec<u8>)>, IdentityError> {
    // Discard the parser's errors, which may quote secret content.
    let malformed = |what| IdentityError::Malformed { path: path.to_owned(), what };
    let text = proto::text_file::decode(text.to_vec())
        .map_err(|_| malformed("the file is not valid PEM"))?;
    let parts = pem::parse_many(text).map_err(|_| malformed("the file is not valid PEM"))?;
    parts
        .into_iter()
        .map(|part| match part.tag() {
            CERTIFICATE => Ok((CERTIFICATE, part.into_contents())),
            PRIVATE_KEY => Ok((PRIVATE_KEY, part.into_contents())),
            _ => Err(malformed(
                "the file contains PEM sections other than certificates and private keys",
            )),
        })
        .collect()
}

/// Reads a secret file of at most 64 KiB.
///
/// # Errors
///
/// Returns [`IdentityError::File`] on I/O errors, and [`IdentityError::Exposed`] unless the
/// file [is private](proto::files::is_private).
pub fn read_private(path: &Path) -> Result<Vec<u8>, IdentityError> {
    let failed = |error| IdentityError::File { path: path.to_owned(), tried: "read", error };
    let file = proto::files::open(path).map_err(failed)?;
    // Check the open file rather than the path, to avoid a race.
    let metadata = file.metadata().map_err(failed)?;
    let mode = metadata.mode() & 0o777;
    if !proto::files::is_private(path, &metadata) {
        return Err(IdentityError::Exposed { path: path.to_owned(), mode });
    }
    let mut bytes = Vec::new();
    file.take(FILE_BYTES_MAX + 1).read_to_end(&mut bytes).map_err(failed)?;
    if bytes.len() as u64 > FILE_BYTES_MAX {
        return Err(IdentityError::Malformed {
            path: path.to_owned(),
            what: "it exceeds the size limit",
        });
    }
    Ok(bytes)
}

/// Atomically and durably writes a file readable only by its owner.
pub fn write_private(path: &Path, bytes: &[u8]) -> Result<(), IdentityError> {
    replace_file(path, bytes).map_err(|error| IdentityError::File {
        path: path.to_owned(),
        tried: "written",
        error,
    })
}

fn replace_file(path: &Path, bytes: &[u8]) -> io::Result<()> {
    let dir = match path.parent() {
        Some(dir) if !dir.as_os_str().is_empty() => dir.to_owned(),
        _ => PathBuf::from("."),
    };
    let mut unfinished = path.as_os_str().to_owned();
    unfinished.push(".new");
    // A crash may have left a temporary file behind.
    match fs::remove_file(&unfinished) {
        Err(error) if error.kind() != io::ErrorKind::NotFound => return Err(error),
        _ => {}
    }
    // A newly created file is private from the start and cannot already be open in another process.
    let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&unfinished)?;
    file.write_all(bytes)?;
    file.sync_all()?;
    fs::rename(&unfinished, path)?;
    File::open(dir)?.sync_all()
}

/// Formats a time as RFC 3339.
pub(super) fn format_time(time: UnixTime) -> String {
    let seconds = time.as_secs();
    let Some(at) =
        i64::try_from(seconds).ok().and_then(|s| OffsetDateTime::from_unix_timestamp(s).ok())
    else {
        return format!("{seconds} s after 1970");
    };
    let (hour, minute, second) = at.to_hms();
    let month = u8::from(at.month());
    format!("{:04}-{month:02}-{:02}T{hour:02}:{minute:02}:{second:02}Z", at.year(), at.day())
}
