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
use storage::DiskIdentity;

use super::deps::{Deps, IslandDir, IslandDirs};
use crate::config::NodeConfig;
use crate::environment::{Connector, IncomingConnection, Listener, WallClock};
use crate::identity::{Credentials, SecretStore};
use crate::island::{HostResources, IslandHost, IslandHostError, NewIsland};
use crate::node::Node;
use crate::raft::{Member, Types, scan_log_backwards};
use crate::recovery::{InitialLog, write_snapshot};

/// The dependencies that a node shares with its island nodes.
pub(super) struct SharedIslandDeps<L> {
    dirs: Arc<dyn IslandDirs<L>>,
    config: NodeConfig,
    disk_identity: DiskIdentity,
    credentials: Credentials,
    secret_store: Arc<dyn SecretStore>,
    wall_clock: Arc<dyn WallClock>,
    connector: Arc<dyn Connector>,
    checkpoint_interval: Duration,
    max_feature_level: u32,
}

impl<L> SharedIslandDeps<L> {
    /// Copies the dependencies that island nodes need from `deps`. Returns `None` if the node does
    /// not support island mode.
    pub(super) fn of(deps: &Deps<L>) -> Option<Self> {
        Some(Self {
            dirs: deps.islands.clone()?,
            config: deps.config.clone(),
            disk_identity: deps.disk_identity.clone(),
            credentials: deps.credentials.clone(),
            secret_store: deps.secret_store.clone(),
            wall_clock: deps.wall_clock.clone(),
            connector: deps.connector.clone(),
            checkpoint_interval: deps.checkpoint_interval,
            max_feature_level: deps.max_feature_level,
        })
    }
}

/// A listener that never accepts, since island nodes take no direct connections.
struct NullListener;

impl Listener for NullListener {
    fn accept(&mut self) -> BoxFuture<'_, io::Result<IncomingConnection>> {
        Box::pin(pending())
    }
}

impl<RT: AsyncRuntime, L: RaftLogStorage<Types<RT>>> IslandHost<RT> for SharedIslandDeps<L> {
    fn epochs(self: Arc<Self>) -> BoxFuture<'static, Result<Vec<u64>, IslandHostError>> {
        Box::pin(async move { Ok(RT::spawn_blocking(move || self.dirs.epochs()).await??) })
    }

    fn create(self: Arc<Self>, new: NewIsland) -> BoxFuture<'static, Result<(), IslandHostError>> {
        Box::pin(async move {
            let NewIsland { epoch, centre, last_applied, start_time, first_command } = new;
            let ground = self.clone();
            let dir = RT::spawn_blocking(move || ground.dirs.create_staging()).await??;
            let IslandDir { disk, mut log, records, .. } = dir;
            // Use a new incarnation, or peers would mistake the island for its host node.
            let incarnation = RT::thread_rng().random();
            let marker = DiskIdentity { incarnation, ..self.disk_identity.clone() };
            let first = InitialLog {
                last_applied,
                term: last_applied.committed_leader_id().term + 1,
                identity: &marker,
                address: &self.config.address,
            };
            let (frozen, meta, to) = (centre.snapshot(), first.meta()?, disk.clone());
            RT::spawn_blocking(move || write_snapshot(to, &frozen, &meta)).await??;
            let commands = encode_entry(start_time, [encode_submission(&first_command)]);
            first.write::<RT, L>(&mut log, commands).await?;
            RT::spawn_blocking(move || {
                // Close the log so that the directory can be renamed.
                drop((log, records));
                marker.create(&*disk)?;
                self.dirs.commit_staging(epoch)
            })
            .await??;
            Ok(())
        })
    }

    fn open(
        self: Arc<Self>,
        island_host: HostResources,
    ) -> BoxFuture<'static, Result<Node<RT>, IslandHostError>> {
        Box::pin(async move {
            let (ground, epoch) = (self.clone(), island_host.epoch);
            let dir = RT::spawn_blocking(move || ground.dirs.open(epoch)).await??;
            let IslandDir { disk, mut log, records, observer } = dir;
            let disk_identity = DiskIdentity::open(&*disk)?;
            if disk_identity.cluster != self.disk_identity.cluster {
                return Err("it belongs to another cluster".into());
            }
            // The island may belong to a node that previously used this disk.
            let node = acd::ids::NodeId(disk_identity.node);
            let config = NodeConfig { node, ..self.config.clone() };
            let last_timestamp = scan_log_backwards::<RT, L>(&mut log).await?.timestamp;
            let own = Member {
                address: self.config.address.clone(),
                site: disk_identity.site.clone(),
                incarnation: disk_identity.incarnation,
            };
            let deps = Deps {
                config,
                members: BTreeMap::from([(disk_identity.node, own)]),
                disk_identity,
                bootstrap: None,
                credentials: self.credentials.clone(),
                secret_store: self.secret_store.clone(),
                log,
                last_timestamp,
                disk,
                records,
                wall_clock: self.wall_clock.clone(),
                connector: self.connector.clone(),
                listener: Box::new(NullListener),
                local_acceptor: None,
                islands: None,
                checkpoint_interval: self.checkpoint_interval,
                max_feature_level: self.max_feature_level,
                observer,
            };
            Ok(Node::start_with_host(deps, Some(island_host)).await?)
        })
    }

    fn delete(self: Arc<Self>, epoch: u64) -> BoxFuture<'static, Result<(), IslandHostError>> {
        Box::pin(async move { Ok(RT::spawn_blocking(move || self.dirs.delete(epoch)).await??) })
    }
}
