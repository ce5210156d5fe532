//! Node assembly: builds the components from their dependencies, wires them together and starts
//! their tasks.
//!
//! ```text
//! deps → storage, Raft ─┬→ submissions   the path of commands into the log
//!          │            ├→ duties        leader tasks
//!          └→ news      ├→ upkeep        tasks of every node
//!                       └→ serve         services and the server
//! ```
//!
//! An island node is built from the same components but runs [beside](HostResources) a host node,
//! which owns the server and the earlier records and renews the certificates that both present.

mod background_tasks;
mod deps;
mod islands;
mod leader_tasks;
mod serve;
mod state_hooks;
mod stores;
mod submissions;
mod tasks;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use openraft::errors::{InitializeError, RaftError};
use openraft::storage::RaftLogStorage;
use openraft_rt::AsyncRuntime;
use rand::RngExt as _;
use storage::assets::AssetStore;

use self::islands::SharedIslandDeps;
use self::state_hooks::{clock_hook, drill_hook};
use crate::assets::Assets;
use crate::config::{NodeConfig, Timing};
use crate::drill::Fence;
use crate::environment::WallClock;
use crate::holder_status::HolderSlot;
use crate::identity::{CaKeyPresence, ClusterId, Credentials, SecretStore};
use crate::island::{HostResources, Islands};
use crate::log_time::LogClock;
use crate::node::Node;
use crate::peers::{
    MemberDirectory, Network, OwnVitals, PeerProbes, PeerTimeouts, Peers, RollbackTracker,
};
use crate::raft::{Member, NodeId, Types};
#[cfg(any(debug_assertions, feature = "mutations"))]
use crate::replica::VoterMutation;
use crate::replica::{Raft, ReplicaState};
use crate::rpc::Timer;
use crate::shutdown::Shutdown;
use crate::stopwatch::stopwatch;
use stores::Storage;

pub use self::deps::{Deps, IslandDir, IslandDirs, StartError};

impl<RT: AsyncRuntime> Node<RT> {
    /// Starts a node from the data on its disk.
    ///
    /// # Errors
    ///
    /// Returns the reason why the node cannot start, with a remedy. Nothing has been changed in
    /// that case.
    pub async fn start<L: RaftLogStorage<Types<RT>>>(deps: Deps<L>) -> Result<Self, StartError> {
        Self::start_with_host(deps, None).await
    }

    /// Starts a node. For an island node, `island_host` holds the resources of the node that hosts
    /// it.
    async fn start_with_host<L: RaftLogStorage<Types<RT>>>(
        deps: Deps<L>,
        island_host: Option<HostResources>,
    ) -> Result<Self, StartError> {
        let islands = SharedIslandDeps::of(&deps).map(|ground| {
            Islands::<RT>::new(Arc::new(ground), deps.config.timing.site_delays().lost)
        });
        let Deps {
            config,
            disk_identity,
            members,
            bootstrap,
            credentials,
            secret_store,
            log,
            last_timestamp,
            disk,
            records,
            wall_clock,
            connector,
            listener,
            local_acceptor,
            islands: _,
            checkpoint_interval,
            max_feature_level,
            observer,
        } = deps;
        let node = config.node.0;
        let principal = PrincipalId::new(&format!("node-{node}"))?;
        let cluster = ClusterId(disk_identity.cluster);
        let raft_config = config.to_raft_config(&cluster.to_string()).validate()?;
        let timer = Timer::<RT>::start();
        let directory = MemberDirectory::new(disk_identity, members.clone())
            .with_boot(RT::thread_rng().random(), config.address.clone());
        let fence = Fence::new(stopwatch::<RT>());
        let peers = Peers::<RT>::new(
            directory.clone(),
            connector,
            credentials.clone(),
            timer.clone(),
            peer_timeouts(&config.timing),
            fence.clone(),
        );
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let hides_gaps = observer.as_ref().is_some_and(|observer| observer.hides_gaps());
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let voter_mutation = observer.as_ref().and_then(|observer| observer.voter_mutation());

        let clock = LogClock::<RT>::new(wall_clock.clone(), last_timestamp);
        let storage = Storage::open::<RT>(disk, records, config.events)?;
        let assets = match &island_host {
            Some(host) => host.assets.clone(),
            None => Arc::new(AssetStore::open(storage.disk.clone())?),
        };
        let own_site = island_host.is_none().then(|| directory.own_identity().site.clone());
        let machine = storage.open_state_machine(
            &config,
            max_feature_level,
            Box::new(clock_hook(clock.clone(), node)),
            Box::new(drill_hook(fence.clone(), clock.clone(), own_site)),
            observer,
        )?;
        let state = machine.state();
        fence.set_last_applied({
            let state = state.clone();
            move || state.view().applied()
        });
        clock.advance_to(state.view().centre().now());

        let lease = Duration::from_millis(config.timing.election_ms.1);
        let network = Network::new(peers.clone(), clock.clone(), lease);
        let raft = Raft::<RT>::new(node, Arc::new(raft_config), network, log, machine)
            .await
            // Raft replays committed entries at startup, which can halt the node.
            .map_err(|fatal| match state.halt_reason() {
                Some(halt) => StartError::Halted(halt.clone()),
                None => StartError::Raft(fatal.to_string()),
            })?;
        if bootstrap.is_some() {
            initialize(&raft, members).await?;
        }

        let (records, identity) = (storage.records.clone(), credentials.clone());
        let rollback = RollbackTracker::default();
        let holder = island_host.is_none().then(|| HolderSlot::new(&config));
        let holder = Arc::new(holder.unwrap_or_default());
        let disk = storage.disk.clone();
        let vitals =
            OwnVitals::new::<RT>(disk, identity, records, assets, holder, rollback.clone());
        let assembly = Assembly {
            config,
            principal,
            raft,
            state,
            storage,
            clock,
            wall_clock,
            directory,
            peers,
            peer_probes: PeerProbes::default(),
            vitals,
            rollback,
            credentials,
            secret_store,
            fence,
            timer,
            checkpoint_interval,
            max_feature_level,
            islands: islands.clone(),
            island_host,
            shutdown: Shutdown::default(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            hides_gaps,
            #[cfg(any(debug_assertions, feature = "mutations"))]
            voter_mutation,
        };
        let submissions = assembly.start_command_path();
        let streams = assembly.open_streams(&submissions.router);
        let key_kept = CaKeyPresence::detect(&*assembly.secret_store);
        let lead = assembly.start_leader_tasks(&submissions, &key_kept, bootstrap);
        let peer_service = assembly.peer_service(&submissions.router, &lead, &key_kept);
        if assembly.island_host.is_none() {
            assembly.start_peer_upkeep(&key_kept);
            assembly.start_record_upkeep(peer_service.clone());
        }
        assembly.spawn_event_tasks(peer_service.clone());
        assembly.start_fence_expiry();
        assembly.spawn_rollback_detection();
        let node = assembly.serve(
            submissions,
            streams,
            lead,
            peer_service,
            key_kept,
            (listener, local_acceptor),
        );
        if let Some(islands) = islands {
            islands.start(&node);
        }
        Ok(node)
    }
}

/// Returns the timeouts for peer connections.
fn peer_timeouts(timing: &Timing) -> PeerTimeouts {
    let (_, election_max) = timing.election_ms;
    PeerTimeouts {
        // TCP, TLS and HTTP/2 take three round trips.
        connect: Duration::from_millis(2 * election_max),
        keep_alive: Duration::from_millis(election_max),
        heartbeat: Duration::from_millis(timing.heartbeat_ms),
    }
}

/// State shared by a node's components once Raft is running. Each method creates one component and
/// starts its tasks.
struct Assembly<RT: AsyncRuntime> {
    config: NodeConfig,
    /// The principal for this node's own commands.
    principal: PrincipalId,
    raft: Raft<RT>,
    state: ReplicaState,
    storage: Storage,
    clock: LogClock<RT>,
    wall_clock: Arc<dyn WallClock>,
    directory: MemberDirectory,
    peers: Peers<RT>,
    peer_probes: PeerProbes,
    vitals: OwnVitals,
    rollback: RollbackTracker,
    credentials: Credentials,
    secret_store: Arc<dyn SecretStore>,
    fence: Fence,
    timer: Timer<RT>,
    checkpoint_interval: Duration,
    max_feature_level: u32,
    /// The islands hosted by this node, or `None` if it does not support island mode.
    islands: Option<Islands<RT>>,
    /// If this node is an island, the resources of the node that hosts it; `None` for a cluster
    /// member.
    island_host: Option<HostResources>,
    shutdown: Shutdown,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    hides_gaps: bool,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    voter_mutation: Option<VoterMutation>,
}

impl<RT: AsyncRuntime> Assembly<RT> {
    fn node(&self) -> NodeId {
        self.config.node.0
    }

    fn assets(&self) -> Assets<RT> {
        let (directory, peers) = (self.directory.clone(), self.peers.clone());
        Assets { directory, peers, vitals: self.vitals.clone() }
    }

    /// Returns the maximum election timeout, which is also the leader's lease.
    fn election_timeout_max(&self) -> Duration {
        let (_, election_max) = self.config.timing.election_ms;
        Duration::from_millis(election_max)
    }
}

/// Bootstraps the cluster with its initial members, unless the log already has entries.
async fn initialize<RT: AsyncRuntime>(
    raft: &Raft<RT>,
    members: BTreeMap<NodeId, Member>,
) -> Result<(), StartError> {
    match raft.initialize(members).await {
        // Every bootstrap node does this, so another node may already have replicated its log here.
        Ok(()) | Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
        Err(error) => Err(StartError::Raft(error.to_string())),
    }
}
