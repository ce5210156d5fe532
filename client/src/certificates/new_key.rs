//! Generates a private key that never leaves this machine, and builds an identity from the key and
//! its certificate.
//!
//! ```text
//! FILE.pending: key and request, on disk ─▶ a node signs ─▶ FILE, on disk ─▶ FILE.pending removed
//! ```
//!
//! Rerunning an interrupted command resumes it: the same key and request yield the same
//! certificate.
//!
//! Keys are P-256, which every TLS library supports. Nodes of the first release sign only Ed25519
//! keys.

use std::fs::{self, File, OpenOptions};
use std::io::{self, Write};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};

use acd::ids::PrincipalId;
use data_encoding::HEXLOWER;
use pem::{EncodeConfig, LineEnding, Pem};
use proto::api::v1 as api;
use proto::files;
use proto::stored::v1 as stored;
use rcgen::{
    CertificateParams, KeyPair, PKCS_ECDSA_P256_SHA256, PKCS_ED25519, PublicKeyData,
    SignatureAlgorithm,
};
use rustls_pki_types::CertificateDer;
use webpki::EndEntityCert;

use crate::connection::identity::{Identity, IdentityError, read_private};
use crate::connection::new_request;

/// An error from creating an identity.
#[derive(Debug, thiserror::Error)]
pub enum NewKeyError {
    /// A file cannot be written.
    #[error("cannot write {}: {error}", path.display())]
    File {
        /// The path of the file that cannot be written.
        path: PathBuf,
        /// The underlying I/O error.
        error: io::Error,
    },
    /// The output file already exists.
    #[error("{} already exists", path.display())]
    Exists {
        /// The path of the existing file.
        path: PathBuf,
    },
    /// A request for another certificate is pending.
    #[error("{} belongs to a different, unfinished certificate request", path.display())]
    OtherPending {
        /// The path of the key file that belongs to the pending request.
        path: PathBuf,
    },
    /// The key cannot be generated or used.
    #[error("{what}")]
    Crypto {
        /// Why the key cannot be generated or used.
        what: String,
    },
    /// The received certificate does not match the request.
    #[error("the received certificate {what}")]
    BadAnswer {
        /// How the certificate differs from the request.
        what: &'static str,
    },
}

/// A private key awaiting its certificate.
pub struct NewKey {
    key_pair: KeyPair,
    principal: PrincipalId,
    days: u32,
    request: stored::Request,
    out_path: PathBuf,
    replace: bool,
    is_resumed: bool,
    /// Whether the identity is written to a pipe or a device. The key then stays in memory, and an
    /// interrupted run cannot be resumed.
    is_streamed: bool,
}

impl NewKey {
    /// Generates a key and stores it next to `out`, or resumes an interrupted run with the same
    /// arguments.
    ///
    /// `replace` allows overwriting `out`. For a new key, `request` identifies the certificate
    /// request, and its timestamp starts the certificate's validity.
    pub fn begin(
        out: &Path,
        principal: &PrincipalId,
        days: u32,
        replace: bool,
        request: stored::Request,
    ) -> Result<Self, NewKeyError> {
        let (pending, is_streamed) = (with_suffix(out, "pending"), files::is_stream(out));
        match read_private(&pending) {
            _ if is_streamed => {}
            Ok(text) => {
                let other = || NewKeyError::OtherPending { path: pending.clone() };
                let resumed = Self::parse(&text, out, replace).ok_or_else(other)?;
                if resumed.principal != *principal || resumed.days != days {
                    return Err(other());
                }
                resumed.check_output_writable()?;
                return Ok(resumed);
            }
            Err(IdentityError::File { error }) if error.kind() == io::ErrorKind::NotFound => {}
            Err(IdentityError::File { error }) => {
                return Err(NewKeyError::File { path: pending, error });
            }
            Err(_) => return Err(NewKeyError::OtherPending { path: pending }),
        }
        let key = Self {
            key_pair: generate(&PKCS_ECDSA_P256_SHA256)?,
            principal: principal.clone(),
            days,
            request,
            out_path: out.to_owned(),
            replace,
            is_resumed: false,
            is_streamed,
        };
        if !is_streamed {
            key.check_output_writable()?;
            write_private(&pending, &key.to_text(), false)?;
        }
        Ok(key)
    }

    /// Returns whether the key is kept in the [pending](Self::pending) file, so that an interrupted
    /// run can be resumed.
    pub fn is_resumable(&self) -> bool {
        !self.is_streamed
    }

    /// Returns whether the key is Ed25519, which not every TLS library supports.
    pub fn is_ed25519(&self) -> bool {
        self.key_pair.is_compatible(&PKCS_ED25519)
    }

    /// Restarts with an Ed25519 key, after a node of the first release has rejected the key as
    /// `malformed`.
    pub fn use_ed25519(&mut self) -> Result<(), NewKeyError> {
        self.key_pair = generate(&PKCS_ED25519)?;
        self.request.id = new_request().id;
        self.is_resumed = false;
        if self.is_streamed {
            return Ok(());
        }
        write_private(&self.pending(), &self.to_text(), true)
    }

    /// Returns whether the key comes from an interrupted run, in which case its certificate may
    /// already exist.
    pub fn is_resumed(&self) -> bool {
        self.is_resumed
    }

    /// Returns the id of the certificate request, as it appears in the audit log.
    pub fn request_id(&self) -> &[u8] {
        &self.request.id
    }

    /// Builds the certificate request.
    pub fn ask(&self, reason: Option<&str>) -> Result<api::IssueCertificateRequest, NewKeyError> {
        let signed = CertificateParams::default().serialize_request(&self.key_pair);
        Ok(api::IssueCertificateRequest {
            request: Some(self.request.clone()),
            reason: reason.map(str::to_owned),
            principal: self.principal.to_string(),
            signing_request: signed.map_err(|error| crypto_error(&error))?.der().to_vec().into(),
            days: self.days,
        })
    }

    /// Writes the new identity durably, readable only by its owner. The certificate must come from
    /// the same CA as that of `requester`.
    pub fn write(
        &self,
        issued: &api::IssuedCertificate,
        requester: &Identity,
        endpoints: &[String],
    ) -> Result<Identity, NewKeyError> {
        let bad = |what| NewKeyError::BadAnswer { what };
        let certificate = CertificateDer::from(issued.certificate.to_vec());
        let parsed = EndEntityCert::try_from(&certificate).map_err(|_| bad("cannot be parsed"))?;
        if parsed.subject_public_key_info().as_ref() != self.key_pair.subject_public_key_info() {
            return Err(bad("was issued for a different key"));
        }
        if *issued.authority != *requester.authority_der() {
            return Err(bad("was issued by a different CA than your own certificate"));
        }
        let mut text: String =
            endpoints.iter().map(|endpoint| format!("endpoint: {endpoint}\n")).collect();
        text += &encode_pem("CERTIFICATE", &issued.certificate);
        text += &encode_pem("CERTIFICATE", &issued.authority);
        text += &self.key_pem();
        let identity = Identity::parse(&text).map_err(|_| bad("has no subject name"))?;
        if identity.cluster != requester.cluster || identity.principal != self.principal {
            return Err(bad("was issued to a different principal"));
        }
        write_private(
            &self.out_path,
            &text,
            self.is_streamed || self.replace || self.is_written(),
        )?;
        Ok(identity)
    }

    /// Deletes the pending key file, leaving the identity in place.
    pub fn end(self) -> Result<(), NewKeyError> {
        if self.is_streamed {
            return Ok(());
        }
        let path = with_suffix(&self.out_path, "pending");
        let removed = fs::remove_file(&path).and_then(|()| sync_parent_dir(&path));
        removed.map_err(|error| NewKeyError::File { path, error })
    }

    /// Returns the path of the file that holds the key until the identity is complete.
    pub fn pending(&self) -> PathBuf {
        with_suffix(&self.out_path, "pending")
    }

    /// Checks that the identity file can be written, before a certificate is requested.
    fn check_output_writable(&self) -> Result<(), NewKeyError> {
        let is_free = fs::symlink_metadata(&self.out_path)
            .is_err_and(|error| error.kind() == io::ErrorKind::NotFound);
        match is_free || self.replace || self.is_written() {
            true => Ok(()),
            false => Err(NewKeyError::Exists { path: self.out_path.clone() }),
        }
    }

    /// Returns whether the identity was already written with this key, meaning that only a later
    /// step was interrupted.
    fn is_written(&self) -> bool {
        Identity::load(&self.out_path).is_ok_and(|identity| identity.key == self.key_pem())
    }

    fn key_pem(&self) -> String {
        encode_pem("PRIVATE KEY", &self.key_pair.serialize_der())
    }

    fn to_text(&self) -> String {
        format!(
            "This key belongs to a pending certificate request. Run the same command again to \
             resume it.\n\
             principal: {}\n\
             days: {}\n\
             request: {}\n\
             issued: {}\n\
             {}",
            self.principal,
            self.days,
            HEXLOWER.encode(&self.request.id),
            self.request.issued_at_ms,
            self.key_pem(),
        )
    }

    fn parse(text: &str, out: &Path, replace: bool) -> Option<Self> {
        let field = |name: &str| {
            let mut lines = text.lines();
            lines.find_map(|line| line.strip_prefix(name)?.strip_prefix(": "))
        };
        let key = pem::parse(text).ok().filter(|key| key.tag() == "PRIVATE KEY")?;
        Some(Self {
            key_pair: KeyPair::try_from(key.contents()).ok()?,
            principal: PrincipalId::new(field("principal")?).ok()?,
            days: field("days")?.parse().ok()?,
            request: stored::Request {
                id: HEXLOWER.decode(field("request")?.as_bytes()).ok()?.into(),
                issued_at_ms: field("issued")?.parse().ok()?,
                elevation: None,
            },
            out_path: out.to_owned(),
            replace,
            is_resumed: true,
            is_streamed: false,
        })
    }
}

fn generate(algorithm: &'static SignatureAlgorithm) -> Result<KeyPair, NewKeyError> {
    KeyPair::generate_for(algorithm).map_err(|error| crypto_error(&error))
}

fn crypto_error(error: &rcgen::Error) -> NewKeyError {
    NewKeyError::Crypto { what: error.to_string() }
}

pub(crate) fn encode_pem(tag: &str, der: &[u8]) -> String {
    let part = Pem::new(tag, der);
    pem::encode_config(&part, EncodeConfig::new().set_line_ending(LineEnding::LF))
}

/// Returns `path` with `.suffix` appended.
pub(crate) fn with_suffix(path: &Path, suffix: &str) -> PathBuf {
    let mut name = path.as_os_str().to_owned();
    name.push(".");
    name.push(suffix);
    name.into()
}

/// Syncs the directory that contains `path`.
fn sync_parent_dir(path: &Path) -> io::Result<()> {
    let dir = path.parent().filter(|dir| !dir.as_os_str().is_empty());
    File::open(dir.unwrap_or(Path::new(".")))?.sync_all()
}

/// Atomically writes a file that only its owner can read.
pub(crate) fn write_private(path: &Path, text: &str, replace: bool) -> Result<(), NewKeyError> {
    let new = files::hidden_sibling(path, "quorumcall-new");
    let write = || {
        if replace {
            return files::Output::create_secret(path)?.commit_with(text.as_bytes());
        }
        match fs::remove_file(&new) {
            // Left over from an interrupted run.
            Ok(()) => {}
            Err(error) if error.kind() == io::ErrorKind::NotFound => {}
            Err(error) => return Err(error),
        }
        let mut file = OpenOptions::new().write(true).create_new(true).mode(0o600).open(&new)?;
        file.write_all(text.as_bytes())?;
        file.sync_all()?;
        // Unlike a rename, a link fails if the file exists.
        let linked = fs::hard_link(&new, path);
        fs::remove_file(&new)?;
        linked?;
        sync_parent_dir(path)
    };
    write().map_err(|error| match error.kind() {
        io::ErrorKind::AlreadyExists => NewKeyError::Exists { path: path.to_owned() },
        _ => NewKeyError::File { path: path.to_owned(), error },
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unrelated_new_file_is_kept() {
        let directory = tempfile::tempdir().unwrap();
        let [file, other] = ["identity", "identity.new"].map(|name| directory.path().join(name));
        fs::write(&other, "another key").unwrap();
        write_private(&file, "key", false).unwrap();
        assert_eq!(fs::read_to_string(&file).unwrap(), "key");
        assert_eq!(fs::read_to_string(&other).unwrap(), "another key");
    }
}
