//! Creates island directories and starts island nodes on them.

use std::collections::BTreeMap;
use std::future::pending;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use acd::codec::{encode_entry, encode_submission};
use futures::future::BoxFuture;
use openraft::storage::RaftLogStorage;
use openraft_rt::AsyncRuntime;
use rand::RngExt as _;

use super::deps::{Deps, IslandDir, IslandDirs};
use crate::config::NodeConfig;
use crate::identity::{Credentials, SecretStore};
use crate::island::{Beside, IslandHost, IslandHostError, NewIsland};
use crate::node::Node;
use crate::raft::{Member, Types, scan_log_backwards};
use crate::recovery::{InitialLog, write_snapshot};
use crate::seams::{Accepted, Connector, Listener, WallClock};
use crate::storage::DiskIdentity;

/// The dependencies that a node shares with its island nodes.
pub(super) struct SharedIslandDeps<L> {
    folders: Arc<dyn IslandDirs<L>>,
    config: NodeConfig,
    marker: DiskIdentity,
    credentials: Credentials,
    keeper: Arc<dyn SecretStore>,
    wall: Arc<dyn WallClock>,
    connector: Arc<dyn Connector>,
    checkpoint_every: Duration,
    rules: u32,
}

impl<L> SharedIslandDeps<L> {
    /// Returns `None` if the node does not support island mode.
    pub(super) fn of(deps: &Deps<L>) -> Option<Self> {
        Some(Self {
            folders: deps.islands.clone()?,
            config: deps.config.clone(),
            marker: deps.marker.clone(),
            credentials: deps.credentials.clone(),
            keeper: deps.keeper.clone(),
            wall: deps.wall.clone(),
            connector: deps.connector.clone(),
            checkpoint_every: deps.checkpoint_every,
            rules: deps.rules,
        })
    }
}

/// A listener that never accepts, since island nodes take no direct connections.
struct Nobody;

impl Listener for Nobody {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<Accepted>> {
        Box::pin(pending())
    }
}

impl<RT: AsyncRuntime, L: RaftLogStorage<Types<RT>>> IslandHost<RT> for SharedIslandDeps<L> {
    fn epochs(self: Arc<Self>) -> BoxFuture<'static, Result<Vec<u64>, IslandHostError>> {
        Box::pin(async move { Ok(RT::spawn_blocking(move || self.folders.epochs()).await??) })
    }

    fn make(self: Arc<Self>, new: NewIsland) -> BoxFuture<'static, Result<(), IslandHostError>> {
        Box::pin(async move {
            let NewIsland { epoch, centre, at, stamp, isolated } = new;
            let ground = self.clone();
            let folder = RT::spawn_blocking(move || ground.folders.make()).await??;
            let IslandDir { disk, mut log, records, .. } = folder;
            // Use a new incarnation, or peers would mistake the island for its host node.
            let incarnation = RT::thread_rng().random();
            let marker = DiskIdentity { incarnation, ..self.marker.clone() };
            let first = InitialLog {
                at,
                term: at.committed_leader_id().term + 1,
                marker: &marker,
                address: &self.config.address,
            };
            let (frozen, meta, to) = (centre.snapshot(), first.meta()?, disk.clone());
            RT::spawn_blocking(move || write_snapshot(to, &frozen, &meta)).await??;
            let commands = encode_entry(stamp, [encode_submission(&isolated)]);
            first.write::<RT, L>(&mut log, commands).await?;
            RT::spawn_blocking(move || {
                // Close the log so that the directory can be renamed.
                drop((log, records));
                marker.create(&*disk)?;
                self.folders.keep(epoch)
            })
            .await??;
            Ok(())
        })
    }

    fn open(
        self: Arc<Self>,
        beside: Beside,
    ) -> BoxFuture<'static, Result<Node<RT>, IslandHostError>> {
        Box::pin(async move {
            let (ground, epoch) = (self.clone(), beside.epoch);
            let folder = RT::spawn_blocking(move || ground.folders.open(epoch)).await??;
            let IslandDir { disk, mut log, records, observer } = folder;
            let marker = DiskIdentity::open(&*disk)?;
            if marker.cluster != self.marker.cluster {
                return Err("it belongs to another cluster".into());
            }
            // The island may belong to a node that previously used this disk.
            let node = acd::ids::NodeId(marker.node);
            let config = NodeConfig { node, ..self.config.clone() };
            let last_stamp = scan_log_backwards::<RT, L>(&mut log).await?.stamp;
            let own = Member {
                address: self.config.address.clone(),
                site: marker.site.clone(),
                incarnation: marker.incarnation,
            };
            let deps = Deps {
                config,
                members: BTreeMap::from([(marker.node, own)]),
                marker,
                founding: None,
                credentials: self.credentials.clone(),
                keeper: self.keeper.clone(),
                log,
                last_stamp,
                disk,
                records,
                wall: self.wall.clone(),
                connector: self.connector.clone(),
                listener: Box::new(Nobody),
                threshold: None,
                islands: None,
                checkpoint_every: self.checkpoint_every,
                rules: self.rules,
                observer,
            };
            Ok(Node::start_with_host(deps, Some(beside)).await?)
        })
    }

    fn delete(self: Arc<Self>, epoch: u64) -> BoxFuture<'static, Result<(), IslandHostError>> {
        Box::pin(async move { Ok(RT::spawn_blocking(move || self.folders.delete(epoch)).await??) })
    }
}
