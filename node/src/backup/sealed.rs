//! Seals the CA key with a passphrase.

use std::fmt;
use std::path::Path;

use proto::encrypted::key;
use proto::passphrase;
use proto::stored::v1::SealedAuthority;
use ring::aead::{Aad, NONCE_LEN, Nonce};
use ring::rand::{SecureRandom, SystemRandom};

use super::BackupError;
use crate::identity::{CertificateAuthority, ClusterId, IdentityError};

const SALT_BYTES: usize = 16;

/// A passphrase as it was entered. Clients normalise the passphrase of a new backup.
pub struct Passphrase(String);

impl fmt::Debug for Passphrase {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Passphrase")
    }
}

impl Passphrase {
    /// Validates a passphrase.
    ///
    /// # Errors
    ///
    /// Returns [`BackupError::Passphrase`] unless it is 12 to 1,024 bytes long.
    pub fn new(text: &str) -> Result<Self, BackupError> {
        let bytes = text.len();
        let is_valid = |bytes| passphrase::BYTES.contains(&bytes);
        if !is_valid(bytes) && !is_valid(passphrase::normalise(text).len()) {
            return Err(BackupError::Passphrase {
                what: format!("the passphrase is {bytes} bytes long"),
            });
        }
        Ok(Self(text.to_owned()))
    }

    /// Returns the variants of the passphrase to try when decrypting a backup, because clients
    /// normalise a passphrase before encrypting with it.
    pub(super) fn candidates(&self) -> Vec<String> {
        backup::passphrase::candidates(&self.0)
    }
}

fn associated_data(cluster: ClusterId, iterations: u32, salt: &[u8]) -> Aad<Vec<u8>> {
    Aad::from([&cluster.0.to_be_bytes()[..], &iterations.to_be_bytes(), salt].concat())
}

/// Encrypts the CA certificate and key. Blocks for up to a third of a second.
///
/// # Errors
///
/// Returns an [`IdentityError`] if system entropy is unavailable.
pub(crate) fn seal(
    ca: &CertificateAuthority,
    passphrase: &Passphrase,
) -> Result<SealedAuthority, IdentityError> {
    let chance = SystemRandom::new();
    let (mut salt, mut nonce) = ([0; SALT_BYTES], [0; NONCE_LEN]);
    let drawn = chance.fill(&mut salt).and_then(|()| chance.fill(&mut nonce));
    let failed = |_| IdentityError::Crypto { reason: "encryption failed".to_owned() };
    drawn.map_err(failed)?;
    let iterations = backup::passphrase::iterations(&passphrase.0);
    let key = key(passphrase.0.as_bytes(), iterations, &salt);
    let key = key.ok_or(ring::error::Unspecified).map_err(failed)?;
    let mut sealed = ca.to_pem().into_bytes();
    let bound = associated_data(ca.cluster(), iterations, &salt);
    let nonce_used = Nonce::assume_unique_for_key(nonce);
    key.seal_in_place_append_tag(nonce_used, bound, &mut sealed).map_err(failed)?;
    Ok(SealedAuthority {
        iterations,
        salt: salt.to_vec().into(),
        nonce: nonce.to_vec().into(),
        sealed: sealed.into(),
    })
}

/// Decrypts a sealed CA. Blocks for about a third of a second. `path` names the backup in error
/// messages.
///
/// # Errors
///
/// Returns [`BackupError::Sealed`] for a wrong passphrase and [`BackupError::Corrupt`] for damaged
/// content.
pub(super) fn open(
    sealed: &SealedAuthority,
    cluster: ClusterId,
    passphrase: &Passphrase,
    path: &Path,
) -> Result<CertificateAuthority, BackupError> {
    let strange = || BackupError::bad(path, "the encrypted CA in the backup is malformed");
    for candidate in passphrase.candidates() {
        let nonce = Nonce::try_assume_unique_for_key(&sealed.nonce).map_err(|_| strange())?;
        let key = key(candidate.as_bytes(), sealed.iterations, &sealed.salt).ok_or_else(strange)?;
        let mut pem = sealed.sealed.to_vec();
        let bound = associated_data(cluster, sealed.iterations, &sealed.salt);
        if let Ok(pem) = key.open_in_place(nonce, bound, &mut pem) {
            let ca = CertificateAuthority::from_pem(path, pem)?;
            return if ca.cluster() != cluster { Err(strange()) } else { Ok(ca) };
        }
    }
    Err(BackupError::Sealed { given: true })
}
