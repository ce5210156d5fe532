//! The node, its directories and its keys, which all backup jobs share.

use std::path::PathBuf;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use acd::Centre;
use acd::features::backups::FailureKind;
use acd::ids::NodeId;
use backup::Keys;
use i18n::error_text;

use super::failure::JobFailure;
use crate::backup::BackupKeys;
use crate::daemon::FileSecretStore;
use crate::identity::ClusterId;
use crate::node::{NORMAL_LAG_MAX, Node};
use crate::runtime::TokioRuntime;

/// The resources of a node's automatic backups.
pub(in crate::daemon) struct Scheduler {
    pub(super) node: Node<TokioRuntime>,
    /// The cluster's id, as it appears in an archive's names.
    pub(super) cluster: String,
    pub(super) data_dir: PathBuf,
    pub(super) backups_dir: PathBuf,
    pub(super) secret_store: Arc<FileSecretStore>,
    stored_fingerprint: Mutex<Option<String>>,
}

impl Scheduler {
    pub fn new(
        node: Node<TokioRuntime>,
        secret_store: Arc<FileSecretStore>,
        data_dir: PathBuf,
        backups_dir: PathBuf,
    ) -> Self {
        let cluster = ClusterId(node.directory().own_identity().cluster).to_string();
        Self {
            node,
            cluster,
            data_dir,
            backups_dir,
            secret_store,
            stored_fingerprint: Mutex::default(),
        }
    }

    pub(super) fn id(&self) -> NodeId {
        NodeId(self.node.number())
    }

    pub(super) fn read<T>(&self, read: impl FnOnce(&Centre) -> T) -> T {
        read(self.node.state().view().centre())
    }

    /// Returns whether this node has a quorum and an up-to-date state.
    pub(super) fn is_current(&self) -> bool {
        self.node.has_quorum() && self.node.freshness().lag <= NORMAL_LAG_MAX
    }

    /// Returns the fingerprint of the cluster's recovery key, if that is generated.
    pub(super) fn generated_fingerprint(&self) -> Option<String> {
        self.read(|it| Some(it.recovery_key().filter(|key| key.is_generated)?.fingerprint.clone()))
    }

    /// Returns the fingerprint of the generated key on this node's disk.
    pub(super) fn stored_fingerprint(&self) -> MutexGuard<'_, Option<String>> {
        self.stored_fingerprint.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Returns whether this node has the recovery key.
    pub(super) fn has_key(&self) -> bool {
        match self.generated_fingerprint() {
            None => self.node.has_ca_key(),
            current => *self.stored_fingerprint() == current,
        }
    }

    /// Loads the cluster's keys. Blocks.
    pub(super) fn backup_keys(&self) -> Result<BackupKeys, JobFailure> {
        let current = self.read(|centre| centre.recovery_key().cloned());
        let keys = BackupKeys::load(&*self.secret_store, current.as_ref());
        let message = || error_text!("backup-key-not-held").message;
        keys.map_err(JobFailure::other)?
            .ok_or_else(|| JobFailure::new(FailureKind::NoKey, &message()))
    }

    /// Loads the recovery key as a passphrase. Blocks.
    pub(super) fn passphrase(&self) -> Result<String, JobFailure> {
        Ok(self.backup_keys()?.recovery.to_string())
    }

    /// Loads the keys that encrypt an archive's files. Blocks.
    pub(super) fn keys(&self) -> Result<Keys, JobFailure> {
        Ok(Keys::derive(&self.passphrase()?, &self.cluster))
    }
}
