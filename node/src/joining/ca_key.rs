//! CA key replication. Every voter holds the key, so that nodes can still join after the loss of any
//! site. While there is only one voter, the nodes with the voter role hold it too.
//!
//! Voters pull the key rather than the leader pushing it, so a voter that lost the file or was
//! offline gets it even if the leader lacks it.
//!
//! A voter without the key requests it from its peers until one provides it. A demoted node deletes
//! the key only after a voter reports having it, so the last copy is never deleted. The key travels
//! from disk to disk over mutual TLS and never appears in the Raft log, a snapshot or a log
//! message.

use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use acd::site::NodeRole;
use acd::{Centre, level};
use openraft_rt::AsyncRuntime;
use openraft_rt::watch::WatchReceiver;
use proto::peer::v1::FetchAuthorityRequest;

use crate::identity::{
    CaKeyPresence, CertificateAuthority, Credentials, IdentityError, SecretStore,
};
use crate::peers::{MemberDirectory, PeerProbes, Peers};
use crate::raft::NodeId;
use crate::replica::{Raft, ReplicaState};

const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum interval between attempts to fetch the CA key if no node has it, as in a cluster whose
/// CA is kept offline.
const RETRY_INTERVAL_MAX: Duration = Duration::from_secs(60);
const REQUEST_TIMEOUT: Duration = Duration::from_secs(2);

/// Returns whether `node` is to hold the CA key, given the committed `voters`.
///
/// Of two sites, only one votes. The other needs the key to admit nodes after a recovery.
pub(crate) fn is_ca_key_holder(centre: &Centre, voters: &[NodeId], node: NodeId) -> bool {
    let member = centre.node(acd::ids::NodeId(node));
    let is_candidate = member.is_some_and(|it| it.role == NodeRole::Voter && !it.leaving);
    voters.contains(&node)
        || voters.len() == 1 && is_candidate && centre.version() >= level::LOCAL_OWNERS
}

/// The task that fetches or deletes this node's copy of the CA key.
pub struct CaKeyReplicator<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub state: ReplicaState,
    pub node: NodeId,
    pub directory: MemberDirectory,
    pub peers: Peers<RT>,
    /// Peer probe results, which show which peers hold the CA key.
    pub peer_probes: PeerProbes,
    /// This node's credentials. A fetched CA key must belong to their CA.
    pub credentials: Credentials,
    pub secret_store: Arc<dyn SecretStore>,
    pub ca_key_presence: CaKeyPresence,
}

impl<RT: AsyncRuntime> CaKeyReplicator<RT> {
    /// Periodically fetches or deletes this node's copy of the CA key as needed, for the node's
    /// lifetime.
    pub async fn run(self) {
        let mut pause = POLL_INTERVAL;
        let mut waits = false;
        loop {
            RT::sleep(pause).await;
            pause = match self.reconcile_ca_key(&mut waits).await {
                Ok(true) => POLL_INTERVAL,
                Ok(false) => (2 * pause).min(RETRY_INTERVAL_MAX),
                Err(error) => {
                    tracing::error!(%error, "failed to reconcile this node's copy of the CA key");
                    RETRY_INTERVAL_MAX
                }
            };
        }
    }

    /// Runs a `SecretStore` operation on a blocking thread.
    async fn with_secret_store<T: Send + 'static>(
        &self,
        work: impl FnOnce(&dyn SecretStore) -> Result<T, IdentityError> + Send + 'static,
    ) -> Result<T, IdentityError> {
        let secret_store = self.secret_store.clone();
        let worked = RT::spawn_blocking(move || work(&*secret_store)).await;
        worked.map_err(|error| IdentityError::Crypto { reason: error.to_string() })?
    }

    /// Fetches or deletes the CA key as needed. Returns `false` if a fetch must be retried.
    ///
    /// `is_waiting` tracks whether this node is waiting for a voter to obtain the key.
    async fn reconcile_ca_key(&self, is_waiting: &mut bool) -> Result<bool, IdentityError> {
        let voters: Vec<NodeId> = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            // Use the committed membership, since an uncommitted one may never take effect.
            metrics.committed_membership_config.membership().voter_ids().collect()
        };
        if voters.is_empty() {
            return Ok(true); // The membership is not known yet.
        }
        let is_kept = self
            .with_secret_store(|secret_store| {
                secret_store.authority().map(|stored| stored.is_some())
            })
            .await;
        self.ca_key_presence.set_present(matches!(is_kept, Ok(true)));
        let is_holder = is_ca_key_holder(self.state.view().centre(), &voters, self.node);
        if is_holder {
            *is_waiting = false;
            return match is_kept? {
                true => Ok(true),
                false => self.fetch(&voters).await,
            };
        }
        if matches!(is_kept, Ok(false)) {
            return Ok(true);
        }
        let readings = self.peer_probes.readings();
        let keeps = |node: &NodeId| readings.get(node).is_some_and(|peer| peer.has_ca_key);
        if !voters.iter().any(keeps) {
            if !std::mem::replace(is_waiting, true) {
                tracing::warn!(
                    "this node is no longer a voter, but keeps the CA key until a voter has a copy"
                );
            }
            return Ok(true);
        }
        // This also deletes an unreadable key.
        self.with_secret_store(|secret_store| secret_store.delete_ca()).await?;
        self.ca_key_presence.set_present(false);
        tracing::warn!("removed the CA key: this node is no longer a voter");
        Ok(true)
    }

    /// Requests the CA key from each peer in turn, voters first. Returns whether it was obtained.
    async fn fetch(&self, voters: &[NodeId]) -> Result<bool, IdentityError> {
        let mut others = self.directory.other_members();
        others.sort_by_key(|(node, _)| !voters.contains(node));
        for (node, member) in others {
            let mut peer = self.peers.urgent_client(node, &member);
            let call = peer.fetch_authority(FetchAuthorityRequest {});
            let Ok(Ok(answer)) = RT::timeout(REQUEST_TIMEOUT, call).await else { continue };
            let pem = answer.into_inner().pem;
            if pem.is_empty() {
                continue;
            }
            let given = CertificateAuthority::from_pem(Path::new("a peer's response"), &pem)?;
            // Verify the key even though the peer is a cluster member.
            if given.certificate() != self.credentials.current().identity.authority() {
                tracing::error!(node, "peer holds the key of a different CA");
                continue;
            }
            self.with_secret_store(move |secret_store| secret_store.store_ca(&given)).await?;
            self.ca_key_presence.set_present(true);
            tracing::info!(from = node, "received the CA key from a peer");
            return Ok(true);
        }
        Ok(false)
    }
}
