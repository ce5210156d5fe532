//! The secrets of a restore: the passphrase, the CA key, and the recovery key that follows from it.

use std::path::Path;

use acd::Centre;
use backup::RecoveryKey;

use super::contents::BackupContents;
use super::{BackupError, RestorePrompts, RestoreRequest};
use crate::backup::{Passphrase, sealed};
use crate::identity::CertificateAuthority;

pub(super) struct Keyring<'a> {
    request: &'a RestoreRequest,
    passphrase: Option<String>,
    /// The CA whose key was in the backup.
    unsealed: Option<CertificateAuthority>,
}

impl<'a> Keyring<'a> {
    pub fn new(request: &'a RestoreRequest) -> Self {
        Self { request, passphrase: request.passphrase.clone(), unsealed: None }
    }

    pub fn passphrase(&self) -> Option<&str> {
        self.passphrase.as_deref()
    }

    /// Returns the passphrase, after prompting for it if necessary.
    pub fn obtain_passphrase(
        &mut self,
        prompts: &mut dyn RestorePrompts,
    ) -> Result<Option<&str>, BackupError> {
        if self.passphrase.is_none() {
            self.passphrase = prompts.passphrase()?;
        }
        Ok(self.passphrase())
    }

    /// Returns the CA of the cluster that was backed up, if its key is available.
    pub fn ca(&self) -> Option<&CertificateAuthority> {
        self.request.ca.as_ref().or(self.unsealed.as_ref())
    }

    /// Decrypts the backup's CA key, or checks the one that the request supplies.
    pub fn unseal_ca(
        &mut self,
        contents: &BackupContents,
        prompts: &mut dyn RestorePrompts,
    ) -> Result<(), BackupError> {
        let path = Path::new(&contents.name);
        if let Some(ca) = &self.request.ca {
            return match ca.cluster() == contents.cluster {
                true => Ok(()),
                false => Err(BackupError::bad(path, "the specified CA belongs to another cluster")),
            };
        }
        let Some(sealed) = &contents.sealed_ca else { return Ok(()) };
        let open = |text| sealed::open(sealed, contents.cluster, &Passphrase::new(text)?, path);
        self.unsealed = match self.request.new_ca {
            // The passphrase may be lost. The old key is needed only to decrypt lists and options.
            true => self.passphrase().and_then(|text| open(text).ok()),
            false => {
                let missing = BackupError::Sealed { given: false };
                Some(open(self.obtain_passphrase(prompts)?.ok_or(missing)?)?)
            }
        };
        Ok(())
    }

    /// Returns the cluster's generated recovery key, if it is among the known secrets.
    pub fn generated_key(&self, centre: &Centre) -> Option<RecoveryKey> {
        let current = centre.recovery_key().filter(|key| key.is_generated)?;
        let mut keys = self.list_passphrases().into_iter().flat_map(|it| RecoveryKey::parse(&it));
        keys.find(|key| key.fingerprint() == current.fingerprint)
    }

    /// Returns every known secret with which a list may be encrypted.
    pub fn list_passphrases(&self) -> Vec<String> {
        let recovery_key = self.ca().map(|ca| ca.recovery_key().to_string());
        let all = [recovery_key, self.passphrase.clone(), self.request.list_passphrase.clone()];
        let mut all: Vec<_> = all.into_iter().flatten().collect();
        all.dedup();
        all
    }
}
