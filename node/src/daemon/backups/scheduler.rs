//! The node, its directories and its keys, which all backup jobs share.

use std::path::PathBuf;
use std::sync::Arc;

use acd::Centre;
use acd::features::backups::FailureKind;
use acd::ids::NodeId;
use backup::Keys;
use i18n::error_text;

use super::failure::JobFailure;
use crate::identity::{CertificateAuthority, ClusterId, SecretStore};
use crate::node::{NORMAL_LAG_MAX, Node};
use crate::runtime::TokioRuntime;

/// The resources of a node's automatic backups.
pub(in crate::daemon) struct Scheduler {
    pub(super) node: Node<TokioRuntime>,
    /// The cluster's id, as it appears in an archive's names.
    pub(super) cluster: String,
    pub(super) data_dir: PathBuf,
    pub(super) backups_dir: PathBuf,
    secret_store: Arc<dyn SecretStore>,
}

impl Scheduler {
    pub fn new(
        node: Node<TokioRuntime>,
        secret_store: Arc<dyn SecretStore>,
        data_dir: PathBuf,
        backups_dir: PathBuf,
    ) -> Self {
        let cluster = ClusterId(node.directory().own_identity().cluster).to_string();
        Self { node, cluster, data_dir, backups_dir, secret_store }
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

    /// Loads the CA. Blocks.
    pub(super) fn ca(&self) -> Result<CertificateAuthority, JobFailure> {
        let ca = self.secret_store.authority().map_err(JobFailure::other)?;
        let message = || error_text!("ca-key-not-held").message;
        ca.ok_or_else(|| JobFailure::new(FailureKind::NoKey, &message()))
    }

    /// Returns the keys that encrypt the backups.
    pub(super) fn keys(&self, ca: &CertificateAuthority) -> Keys {
        Keys::derive(&ca.recovery_key().to_string(), &self.cluster)
    }
}
