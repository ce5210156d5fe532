//! The keys of the backups.
//!
//! They are derived from the CA key. While no node has that key, the leader generates a recovery
//! key, which then stays the cluster's until the CA is replaced.

use std::sync::Arc;

use acd::features::backups::RecoveryKeyState;
use backup::RecoveryKey;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use tonic::Status;

use crate::errors;
use crate::identity::{IdentityError, SealingKey, SecretStore};
use crate::node::Node;
use crate::rpc::not_started;

pub(crate) struct BackupKeys {
    pub recovery: RecoveryKey,
    /// Encrypts the off-site destination's secret.
    pub sealing: SealingKey,
}

impl BackupKeys {
    /// Returns the keys that the replicated state names, if this node has them. Blocks.
    pub fn load(
        store: &dyn SecretStore,
        current: Option<&RecoveryKeyState>,
    ) -> Result<Option<Self>, IdentityError> {
        let Some(current) = current.filter(|key| key.is_generated) else {
            let ca = store.authority()?;
            return Ok(ca.map(|ca| Self { recovery: ca.recovery_key(), sealing: ca.sealing_key() }));
        };
        let stored = store.generated_key()?.filter(|key| key.fingerprint() == current.fingerprint);
        Ok(stored.map(|recovery| Self {
            sealing: SealingKey::derive(recovery.to_string().as_bytes()),
            recovery,
        }))
    }

    /// Loads the keys for a call. A node without them fails with `UNAVAILABLE`, so the client tries
    /// another.
    pub async fn for_call<RT: AsyncRuntime>(
        node: &Node<RT>,
        store: &Arc<dyn SecretStore>,
    ) -> Result<Self, Status> {
        let (store, current) =
            (store.clone(), node.state().view().centre().recovery_key().cloned());
        let loaded = RT::spawn_blocking(move || Self::load(&*store, current.as_ref())).await;
        let loaded = loaded.map_err(errors::internal)?;
        let keys = loaded.map_err(|error| errors::unavailable(errors::relayed(error)))?;
        keys.ok_or_else(|| not_started(error_text!("backup-key-not-held")))
    }
}
