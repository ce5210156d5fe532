//! In-memory storage for a node's secrets. They are kept off the simulated disk, which can lose
//! unsynced data, because no run depends on their durability.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use node::identity::{CertificateAuthority, Identity, IdentityError, SecretStore};

/// In-memory secret store for a simulated node. Holds the CA key, if the node has it.
#[derive(Default)]
pub struct SimKeeper {
    ca_key: Mutex<Option<String>>,
}

impl SecretStore for SimKeeper {
    fn authority(&self) -> Result<Option<CertificateAuthority>, IdentityError> {
        let stored = self.ca_key.lock().unwrap_or_else(PoisonError::into_inner);
        let read =
            |pem: &String| CertificateAuthority::from_pem(Path::new("memory"), pem.as_bytes());
        stored.as_ref().map(read).transpose()
    }

    fn store_ca(&self, ca: &CertificateAuthority) -> Result<(), IdentityError> {
        let mut stored = self.ca_key.lock().unwrap_or_else(PoisonError::into_inner);
        *stored = Some(ca.to_pem());
        Ok(())
    }

    fn delete_ca(&self) -> Result<(), IdentityError> {
        *self.ca_key.lock().unwrap_or_else(PoisonError::into_inner) = None;
        Ok(())
    }

    fn store_identity(&self, _identity: &Identity) -> Result<(), IdentityError> {
        // Certificates outlive a run, and a restarted node gets the same one.
        Ok(())
    }
}
