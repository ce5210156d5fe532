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
//! An island node is built from the same components but runs [beside](Beside) a host node, which
//! owns the server and the earlier records and renews the certificates that both present.

mod deps;
mod duties;
mod islands;
mod news;
mod serve;
mod storage;
mod submissions;
mod tasks;
mod upkeep;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::ids::PrincipalId;
use openraft::errors::{InitializeError, RaftError};
use openraft::storage::RaftLogStorage;
use openraft_rt::AsyncRuntime;
use rand::RngExt as _;

use self::islands::SharedIslandDeps;
use self::news::{follow_drills, follow_time};
use self::storage::Storage;
use crate::config::{NodeConfig, Timing};
use crate::drill::Fence;
use crate::identity::{CaKeyPresence, ClusterId, Credentials, SecretStore};
use crate::island::{Beside, Islands};
use crate::log_time::LogClock;
use crate::node::Node;
use crate::peers::{Directory, Network, OwnVitals, Past, Patience, PeerProbes, Peers};
use crate::raft::{Member, NodeId, Types};
#[cfg(any(debug_assertions, feature = "mutations"))]
use crate::replica::VoterMutation;
use crate::replica::{Raft, State};
use crate::rpc::Timer;
use crate::seams::WallClock;
use crate::shutdown::Shutdown;
use crate::stopwatch::stopwatch;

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

    /// Starts a node. `beside` is the host node if this is an island node.
    async fn start_with_host<L: RaftLogStorage<Types<RT>>>(
        deps: Deps<L>,
        beside: Option<Beside>,
    ) -> Result<Self, StartError> {
        let islands = SharedIslandDeps::of(&deps).map(|ground| {
            Islands::<RT>::new(Arc::new(ground), deps.config.timing.site_delays().lost)
        });
        let Deps {
            config,
            marker,
            members,
            founding,
            credentials,
            keeper,
            log,
            last_stamp,
            disk,
            records,
            wall,
            connector,
            listener,
            threshold,
            islands: _,
            checkpoint_every,
            rules,
            observer,
        } = deps;
        let node = config.node.0;
        let principal = PrincipalId::new(&format!("node-{node}"))?;
        let cluster = ClusterId(marker.cluster);
        let raft_config = config.to_raft_config(&cluster.to_string()).validate()?;
        let timer = Timer::<RT>::start();
        let directory = Directory::new(marker, members.clone())
            .started(RT::thread_rng().random(), config.address.clone());
        let fence = Fence::new(stopwatch::<RT>());
        let peers = Peers::<RT>::new(
            directory.clone(),
            connector,
            credentials.clone(),
            timer.clone(),
            patience(&config.timing),
            fence.clone(),
        );
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let hides_gaps = observer.as_ref().is_some_and(|observer| observer.hides_gaps());
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let takes_later_commits =
            observer.as_ref().is_some_and(|observer| observer.takes_later_commits());
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let wrong_voters = observer.as_ref().and_then(|observer| observer.wrong_voters());

        let clock = LogClock::<RT>::new(wall.clone(), last_stamp);
        let storage = Storage::open::<RT>(disk, records, config.events)?;
        let own_site = beside.is_none().then(|| directory.own().site.clone());
        let machine = storage.open_state_machine(
            &config,
            rules,
            Box::new(follow_time(clock.clone(), node)),
            Box::new(follow_drills(fence.clone(), clock.clone(), own_site)),
            observer,
        )?;
        let state = machine.state();
        fence.begin({
            let state = state.clone();
            move || state.view().applied()
        });
        clock.begin_at(state.view().centre().now());

        let lease = Duration::from_millis(config.timing.election_ms.1);
        let network = Network::new(peers.clone(), state.clone(), clock.clone(), lease);
        let raft = Raft::<RT>::new(node, Arc::new(raft_config), network, log, machine)
            .await
            // Raft replays committed entries at startup, which can halt the node.
            .map_err(|fatal| match state.halted() {
                Some(halt) => StartError::Halted(halt.clone()),
                None => StartError::Raft(fatal.to_string()),
            })?;
        // After a disk rollback the node may have forgotten its votes; see `went_back`.
        raft.runtime_config().elect(false);
        if founding.is_some() {
            initialize(&raft, members).await?;
        }

        let (records, identity) = (storage.records.clone(), credentials.clone());
        let past = Past::default();
        let vitals = OwnVitals::new::<RT>(storage.disk.clone(), identity, records, past.clone());
        let assembly = Assembly {
            config,
            principal,
            raft,
            state,
            storage,
            clock,
            wall,
            directory,
            peers,
            neighbours: PeerProbes::default(),
            vitals,
            past,
            credentials,
            keeper,
            fence,
            timer,
            checkpoint_every,
            rules,
            islands: islands.clone(),
            beside,
            shutdown: Shutdown::default(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            hides_gaps,
            #[cfg(any(debug_assertions, feature = "mutations"))]
            takes_later_commits,
            #[cfg(any(debug_assertions, feature = "mutations"))]
            wrong_voters,
        };
        let submissions = assembly.start_command_path();
        let streams = assembly.open_streams(&submissions.router);
        let key_kept = CaKeyPresence::look(&*assembly.keeper);
        let lead = assembly.start_leader_tasks(&submissions, &key_kept, founding);
        let peer_service = assembly.peer_service(&lead, &key_kept);
        if assembly.beside.is_none() {
            assembly.start_peer_upkeep(&key_kept);
            assembly.start_record_upkeep(peer_service.clone());
        }
        assembly.keep_events(peer_service.clone());
        assembly.start_fence_expiry();
        assembly.recall();
        let node = assembly.serve(
            submissions,
            streams,
            lead,
            peer_service,
            key_kept,
            (listener, threshold),
        );
        if let Some(islands) = islands {
            islands.start(&node);
        }
        Ok(node)
    }
}

/// Returns the timeouts for peer connections.
fn patience(timing: &Timing) -> Patience {
    let (_, election_max) = timing.election_ms;
    Patience {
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
    state: State,
    storage: Storage,
    clock: LogClock<RT>,
    wall: Arc<dyn WallClock>,
    directory: Directory,
    peers: Peers<RT>,
    neighbours: PeerProbes,
    vitals: OwnVitals,
    past: Past,
    credentials: Credentials,
    keeper: Arc<dyn SecretStore>,
    fence: Fence,
    timer: Timer<RT>,
    checkpoint_every: Duration,
    rules: u32,
    /// `None` if the node does not support island mode.
    islands: Option<Islands<RT>>,
    /// The host of an island node, or `None` for a cluster member.
    beside: Option<Beside>,
    shutdown: Shutdown,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    hides_gaps: bool,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    takes_later_commits: bool,
    #[cfg(any(debug_assertions, feature = "mutations"))]
    wrong_voters: Option<VoterMutation>,
}

impl<RT: AsyncRuntime> Assembly<RT> {
    fn node(&self) -> NodeId {
        self.config.node.0
    }

    /// Returns the maximum election timeout, which is also the leader's lease.
    fn silence(&self) -> Duration {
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
