//! Tracks whether this node holds the CA key.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use super::keeper::SecretStore;

/// Whether this node held the CA key when last checked. Reported to peers so that the last copy is
/// never deleted. Shared between clones.
#[derive(Clone, Debug)]
pub struct CaKeyPresence(Arc<AtomicBool>);

impl CaKeyPresence {
    /// Performs the initial check at startup. Reads a small file.
    pub fn look(keeper: &dyn SecretStore) -> Self {
        Self(Arc::new(AtomicBool::new(matches!(keeper.authority(), Ok(Some(_))))))
    }

    pub fn is_so(&self) -> bool {
        self.0.load(Ordering::Relaxed)
    }

    pub(crate) fn set_present(&self, kept: bool) {
        self.0.store(kept, Ordering::Relaxed);
    }
}
