//! Tracks whether this node holds the CA key.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::secret_store::SecretStore;

/// Whether this node held the CA key when last checked. Reported to peers so that the last copy is
/// never deleted. Shared between clones.
#[derive(Clone, Debug)]
pub struct CaKeyPresence(Arc<AtomicBool>);

impl CaKeyPresence {
    /// Checks at startup whether `secret_store` holds the CA key. Reads a small file.
    pub fn detect(secret_store: &dyn SecretStore) -> Self {
        Self(Arc::new(AtomicBool::new(matches!(secret_store.authority(), Ok(Some(_))))))
    }

    pub fn is_present(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn set_present(&self, present: bool) {
        self.0.store(present, Ordering::Relaxed);
    }
}
