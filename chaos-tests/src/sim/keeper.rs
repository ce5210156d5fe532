//! In-memory storage for a node's secrets. They are kept off the simulated disk, which can lose
//! unsynced data, because no run depends on their durability.

use std::path::Path;
use std::sync::{Mutex, PoisonError};

use node::identity::{Authority, Identity, IdentityError, SecretStore};

/// Stores the CA key, if the node has it.
#[derive(Default)]
pub struct SimKeeper {
    authority: Mutex<Option<String>>,
}

impl SecretStore for SimKeeper {
    fn authority(&self) -> Result<Option<Authority>, IdentityError> {
        let kept = self.authority.lock().unwrap_or_else(PoisonError::into_inner);
        let read = |pem: &String| Authority::from_pem(Path::new("memory"), pem.as_bytes());
        kept.as_ref().map(read).transpose()
    }

    fn keep_authority(&self, authority: &Authority) -> Result<(), IdentityError> {
        let mut kept = self.authority.lock().unwrap_or_else(PoisonError::into_inner);
        *kept = Some(authority.to_pem());
        Ok(())
    }

    fn forget_authority(&self) -> Result<(), IdentityError> {
        *self.authority.lock().unwrap_or_else(PoisonError::into_inner) = None;
        Ok(())
    }

    fn keep_identity(&self, _identity: &Identity) -> Result<(), IdentityError> {
        // Certificates outlive a run, and a restarted node gets the same one.
        Ok(())
    }
}
