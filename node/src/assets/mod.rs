//! Replication of assets: large immutable files, such as the audio of prompts. The state names them,
//! and so do the records of contacts' files.
//!
//! ```text
//! upload ─▶ local store ─▶ `StoreAsset` at every member, which fetches the content
//!                             └─ a majority of sites has it ─▶ the command may enter the log
//! every node: state names an asset that is missing here ─▶ fetch it from any peer
//!             state has not named an asset for 7 days   ─▶ delete it (customer data: after 3 min)
//!             a customer was erased meanwhile           ─▶ after 1 h, unless it is configuration
//! ```
//!
//! The content never passes through the Raft log. An island reads its host's store.

mod contact_files;
mod transfer;
mod upkeep;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use acd::alarm::DISK_FREE_PERCENT_MIN;
use acd::asset::Asset;
use bytes::Bytes;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use i18n::error_text;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use storage::assets::{AssetStore, asset_of};
use tonic::{Code, Status};

use crate::environment::DiskSpace;
use crate::errors;
use crate::peers::{MemberDirectory, OwnVitals, Peers};
use crate::raft::{Member, NodeId};

pub(crate) use self::contact_files::{FileStatus, UploadKind};
pub(crate) use self::transfer::{receive, send};

/// Timeout for storing an asset on a majority of sites: 10 MB at 1 Mbit/s, with a margin.
const REPLICATION_TIMEOUT: Duration = Duration::from_secs(120);

/// This node's assets, and access to those of its peers. Clones share state.
pub struct Assets<RT: AsyncRuntime> {
    pub(crate) directory: MemberDirectory,
    pub(crate) peers: Peers<RT>,
    pub(crate) vitals: OwnVitals,
}

impl<RT: AsyncRuntime> Clone for Assets<RT> {
    fn clone(&self) -> Self {
        let Self { directory, peers, vitals } = self;
        Self { directory: directory.clone(), peers: peers.clone(), vitals: vitals.clone() }
    }
}

impl<RT: AsyncRuntime> Assets<RT> {
    pub fn store(&self) -> &Arc<AssetStore> {
        &self.vitals.assets
    }

    /// Runs a blocking operation on the store. After a failure, the client may try another node.
    async fn with_store<T: Send + 'static>(
        &self,
        operation: impl FnOnce(&AssetStore) -> Result<T, StorageError> + Send + 'static,
    ) -> Result<T, Status> {
        let store = self.store().clone();
        let result = RT::spawn_blocking(move || operation(&store)).await;
        let result = result.map_err(|error| errors::unavailable(errors::relayed(error)))?;
        result.map_err(|error| errors::unavailable(errors::relayed(error)))
    }

    /// Stores `content` durably on this node, unless that would endanger the Raft log's disk space.
    pub(crate) async fn insert(&self, content: Bytes) -> Result<Asset, Status> {
        let is_low = |DiskSpace { free, size }| free < size / 100 * DISK_FREE_PERCENT_MIN;
        if self.vitals.disk_space.measure_now::<RT>().await.is_some_and(is_low) {
            return Err(errors::unavailable(error_text!("asset-disk-low")));
        }
        self.with_store(move |store| store.insert(&content)).await
    }

    /// Reads this node's copy of an asset, if it has one.
    pub(crate) async fn read_local(&self, asset: Asset) -> Result<Option<Bytes>, Status> {
        self.with_store(move |store| store.read(asset)).await
    }

    /// Reads an asset, and first fetches it from a peer if necessary.
    pub(crate) async fn read(&self, asset: Asset) -> Result<Bytes, Status> {
        if let Some(content) = self.read_local(asset).await? {
            return Ok(content);
        }
        self.ensure_local(asset, None).await?;
        self.read_local(asset)
            .await?
            .ok_or_else(|| errors::unavailable(error_text!("asset-deleted")))
    }

    /// Stores `content` on this node and at a majority of sites.
    pub(crate) async fn publish(&self, content: Bytes) -> Result<Asset, Status> {
        let asset = self.insert(content).await?;
        self.replicate(asset).await.map(|()| asset)
    }

    /// Makes sure that this node has an intact copy of an asset, and restarts its grace period. A
    /// missing copy is fetched from the peers, beginning with `source`.
    ///
    /// # Errors
    ///
    /// Fails with `NotFound` only if every member has confirmed that it has no copy.
    pub(crate) async fn ensure_local(
        &self,
        asset: Asset,
        source: Option<NodeId>,
    ) -> Result<(), Status> {
        if self.with_store(move |store| store.retain(asset)).await? {
            return Ok(());
        }
        let mut members = self.directory.other_members();
        let own_site = &self.directory.own_identity().site;
        members.sort_by_key(|(node, member)| (Some(*node) != source, member.site != *own_site));
        let mut failure = errors::not_found(error_text!("asset-on-no-node", id = asset.id));
        for (node, member) in members {
            match self.fetch(asset, node, &member).await {
                Ok(content) => return self.insert(content).await.map(drop),
                Err(status) if status.code() == Code::NotFound => {}
                Err(status) => {
                    let (id, why) = (asset.id, errors::text_of(&status));
                    failure = errors::unavailable(error_text!("asset-fetch-failed", id, node; why));
                }
            }
        }
        Err(failure)
    }

    async fn fetch(&self, asset: Asset, node: NodeId, member: &Member) -> Result<Bytes, Status> {
        let mut peer = self.peers.bulk_client(node, member);
        let request = peer.fetch_asset(proto::stored::v1::Asset::from(asset));
        let response = RT::timeout(transfer::CHUNK_TIMEOUT, request).await;
        let chunks =
            response.map_err(|_| errors::unavailable(error_text!("client-no-response")))??;
        let content = receive::<RT>(chunks.into_inner(), asset.bytes).await?;
        let verified = RT::spawn_blocking(move || (asset_of(&content) == asset).then_some(content));
        verified.await.ok().flatten().ok_or_else(|| errors::data_loss(error_text!("asset-corrupt")))
    }

    /// Waits until a majority of sites has stored an asset durably. The copies to the remaining
    /// members continue in the background.
    pub(crate) async fn replicate(&self, asset: Asset) -> Result<(), Status> {
        self.ensure_local(asset, None).await?;
        let members = self.directory.other_members();
        let own_site = self.directory.own_identity().site.clone();
        let sites = members.iter().map(|(_, member)| &member.site).chain([&own_site]);
        let site_count = sites.collect::<BTreeSet<_>>().len();
        let copy = |(node, member): (NodeId, Member)| {
            let mut peer = self.peers.bulk_client(node, &member);
            RT::spawn(async move {
                let request = peer.store_asset(proto::stored::v1::Asset::from(asset));
                let response = RT::timeout(REPLICATION_TIMEOUT, request).await;
                matches!(response, Ok(Ok(_))).then_some(member.site)
            })
        };
        let mut copies: FuturesUnordered<_> = members.into_iter().map(copy).collect();
        let mut stored_at = BTreeSet::from([own_site]);
        while stored_at.len() <= site_count / 2 {
            let Some(copied) = copies.next().await else {
                return Err(errors::unavailable(error_text!(
                    "asset-too-few-sites",
                    stored = stored_at.len(),
                    sites = site_count
                )));
            };
            stored_at.extend(copied.ok().flatten());
        }
        Ok(())
    }
}
