//! Renewal and reloading of a gateway's certificate.
//!
//! A renewal keeps the private key and the serial number, and extends the validity. The identity
//! file is never written: the renewed certificate is stored as `NAME.renewed`, in the directory
//! where the identity remembers its nodes. It is used only while it matches the key in the identity
//! file, so installing a new identity supersedes it.

use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

use proto::api::v1 as api;
use proto::api::v1::gateway_certificates_client::GatewayCertificatesClient;
use rcgen::{CertificateParams, KeyPair};
use tokio::time::timeout;

use super::new_key::{NewKeyError, encode_pem, with_suffix, write_private};
use crate::connection::error::format_status;
use crate::connection::identity::{Identity, IdentityError, parse_subject, read_private};
use crate::connection::tls::Credential;
use crate::connection::{Client, LastResponses, NO_RESPONSE};

/// The timeout of a call to one node.
const NODE_TIMEOUT: Duration = Duration::from_secs(5);

/// Why a certificate was not renewed.
#[derive(Debug, thiserror::Error)]
pub enum RenewalError {
    /// The identity was not loaded from a file.
    #[error("the identity was not loaded from a file")]
    NoFile,
    /// The renewed certificate cannot be stored.
    #[error(transparent)]
    Storage(#[from] NewKeyError),
    /// The signing request cannot be created.
    #[error("cannot create the certificate signing request: {0}")]
    SigningRequest(#[from] rcgen::Error),
    /// The certificate that a node returned is unusable.
    #[error("the renewed certificate does not match this identity")]
    Mismatch,
    /// Every node failed or rejected the renewal request. Contains the nodes' responses.
    #[error("no node renewed the certificate: {0}")]
    Rejected(String),
}

impl Identity {
    /// Switches to the stored renewal of the current certificate, if there is one. Reads a small
    /// file.
    pub fn load_renewal(&self) {
        if let Some(shared) = &self.credential
            && let Some(renewed) = self.stored_renewal(&shared.get())
        {
            shared.set(Arc::new(renewed));
        }
    }

    /// Reads the identity file again. New connections of all existing clients present its
    /// certificate, or the stored renewal of it. Open connections continue, and the endpoints stay
    /// as they are.
    ///
    /// # Errors
    ///
    /// The file is unusable, has expired, or belongs to another principal or cluster. The current
    /// certificate stays.
    pub fn reload(&self, path: &Path) -> Result<(), IdentityError> {
        let invalid = |what| Err(IdentityError::Malformed { what });
        let loaded = Self::parse(&read_private(path)?)?;
        let is_same = loaded.principal == self.principal && loaded.ca_der == self.ca_der;
        let (true, Some(shared), Some(new)) = (is_same, &self.credential, &loaded.credential)
        else {
            return invalid("the file belongs to another principal or cluster");
        };
        if let Some(renewed) = self.stored_renewal(&new.get()) {
            new.set(Arc::new(renewed));
        }
        if new.get().config.is_err() {
            return invalid("the private key does not match the certificate");
        }
        if loaded.check_expiry().is_err() {
            return invalid("the certificate has expired");
        }
        shared.set(new.get());
        Ok(())
    }

    fn renewal_file(&self) -> Option<PathBuf> {
        Some(with_suffix(self.path.as_ref()?, "renewed"))
    }

    /// Returns the stored renewal of `current`. A missing, damaged or outdated file is ignored: the
    /// next renewal replaces it.
    fn stored_renewal(&self, current: &Credential) -> Option<Credential> {
        let stored = pem::parse(read_private(&self.renewal_file()?).ok()?).ok()?;
        self.as_renewal(current, stored.contents())
    }

    /// Returns the credential for `certificate` if it has the subject, serial number and key of
    /// `current`, and expires later.
    fn as_renewal(&self, current: &Credential, certificate: &[u8]) -> Option<Credential> {
        let renewed = Credential::new(certificate, &current.key, &self.ca_der)?;
        let is_same = parse_subject(certificate) == parse_subject(&current.certificate)
            && renewed.config.is_ok();
        (is_same && renewed.expires_ms > current.expires_ms).then_some(renewed)
    }
}

impl Client {
    /// Renews this client's certificate if the cluster considers renewal due, stores it, and
    /// presents it on new connections. Returns whether it was renewed. Requires the `gateway` role.
    ///
    /// # Errors
    ///
    /// See [`RenewalError`]. The current certificate stays in use, and the call is safe to repeat.
    pub async fn renew_certificate(&self, identity: &Identity) -> Result<bool, RenewalError> {
        let (Some(shared), Some(file)) = (&identity.credential, identity.renewal_file()) else {
            return Err(RenewalError::NoFile);
        };
        // A renewal clears the cluster's expiry alarm. It must not be requested if a restart would
        // lose it.
        let probe = with_suffix(&file, &std::process::id().to_string());
        let storage = file.clone();
        write_blocking(&file, move || {
            write_private(&probe, "", true)?;
            fs::remove_file(&probe).map_err(|error| NewKeyError::File { path: storage, error })
        })
        .await?;

        let current = shared.get();
        let key = KeyPair::try_from(current.key.as_slice())?;
        let signing_request = CertificateParams::default().serialize_request(&key)?;
        let request = api::RenewCertificateRequest {
            signing_request: signing_request.der().to_vec().into(),
            expires_ms: current.expires_ms,
        };
        let Some(certificate) = self.request_renewal(request).await?.certificate else {
            return Ok(false);
        };
        let renewed = identity.as_renewal(&current, &certificate).ok_or(RenewalError::Mismatch)?;
        let (path, text) = (file.clone(), encode_pem("CERTIFICATE", &certificate));
        write_blocking(&file, move || write_private(&path, &text, true)).await?;
        shared.set(Arc::new(renewed));
        Ok(true)
    }

    /// Requests a renewed certificate from each node in turn, because only some nodes hold the CA
    /// key.
    async fn request_renewal(
        &self,
        request: api::RenewCertificateRequest,
    ) -> Result<api::RenewCertificateResponse, RenewalError> {
        let mut failures = LastResponses::default();
        for (endpoint, channel) in &self.nodes {
            let mut node = GatewayCertificatesClient::new(channel.clone());
            match timeout(NODE_TIMEOUT, node.renew(request.clone())).await {
                Ok(Ok(response)) => return Ok(response.into_inner()),
                Ok(Err(status)) => failures.record(endpoint, format_status(&status)),
                Err(_) => failures.record(endpoint, NO_RESPONSE.to_owned()),
            }
        }
        Err(RenewalError::Rejected(failures.summary()))
    }
}

/// Runs `write` on a blocking thread, so that its fsync does not stall the runtime's worker
/// threads.
async fn write_blocking(
    path: &Path,
    write: impl FnOnce() -> Result<(), NewKeyError> + Send + 'static,
) -> Result<(), NewKeyError> {
    let written = tokio::task::spawn_blocking(write).await;
    written.map_err(|error| NewKeyError::File { path: path.to_owned(), error: error.into() })?
}
