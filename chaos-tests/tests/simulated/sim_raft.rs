//! Raft on simulated hosts and logs, with in-memory messaging. Checks the contracts that the
//! simulation must satisfy, and shows why a restarted leader must not resume its term.

use std::collections::BTreeMap;
use std::future::Future;
use std::io;
use std::panic::catch_unwind;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use bytes::Bytes;
use chaos_tests::sim::faults::{FaultTarget, inject, plan_kinds};
use chaos_tests::sim::log::SimTypes;
use chaos_tests::sim::{Host, Network, NodeRuntime, SimDisk, SimLog, World, run};
use futures::{Stream, TryStreamExt};
use node::raft::{CommandResults, EntryBytes, LogId, Member, SnapshotMeta, StoredMembership, Vote};
use openraft::alias::SnapshotOf;
use openraft::errors::{RPCError, ReplicationClosed, StreamingError, Unreachable};
use openraft::network::RPCOption;
use openraft::raft::{
    AppendEntriesRequest, AppendResult, SnapshotResponse, TransferLeaderRequest,
    TransferLeaderResponse, VoteRequest, VoteResponse,
};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{
    AnyError, Config, EntryPayload, OptionalSend, RaftNetworkFactory, RaftNetworkV2,
    RaftSnapshotBuilder, SnapshotPolicy, StorageError,
};
use openraft_rt::AsyncRuntime;
use rand::RngExt;

type Raft = openraft::Raft<SimTypes, StateMachine>;
type Snapshot = (SnapshotMeta, Vec<Bytes>);
type Running = Arc<Mutex<BTreeMap<u64, (Raft, StateMachine)>>>;

const WINDOW: Duration = Duration::from_secs(15);

fn lock<T>(mutex: &Mutex<T>) -> std::sync::MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

/// A state machine that keeps the applied entries in order.
#[derive(Clone, Default)]
struct StateMachine {
    state: Arc<Mutex<State>>,
    /// The latest snapshot, which survives crashes.
    snapshot: Arc<Mutex<Option<Snapshot>>>,
}

#[derive(Clone, Default)]
struct State {
    applied: Option<LogId>,
    membership: StoredMembership,
    entries: Vec<Bytes>,
}

impl StateMachine {
    /// Returns the state machine as it would be after a restart.
    fn reopen(&self) -> Self {
        let state = match &*lock(&self.snapshot) {
            Some((meta, seen)) => State {
                applied: meta.last_log_id,
                membership: meta.last_membership.clone(),
                entries: seen.clone(),
            },
            None => State::default(),
        };
        Self { state: Arc::new(Mutex::new(state)), snapshot: self.snapshot.clone() }
    }
}

impl RaftSnapshotBuilder<SimTypes> for StateMachine {
    type SnapshotData = Vec<Bytes>;

    async fn build_snapshot(&mut self) -> Result<SnapshotOf<SimTypes, Vec<Bytes>>, io::Error> {
        let State { applied, membership, entries } = lock(&self.state).clone();
        let meta = SnapshotMeta { last_log_id: applied, last_membership: membership };
        *lock(&self.snapshot) = Some((meta.clone(), entries.clone()));
        Ok(openraft::Snapshot { meta, snapshot: entries })
    }
}

impl RaftStateMachine<SimTypes> for StateMachine {
    type SnapshotData = Vec<Bytes>;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> Result<(Option<LogId>, StoredMembership), io::Error> {
        let state = lock(&self.state);
        Ok((state.applied, state.membership.clone()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> Result<(), io::Error>
    where
        S: Stream<Item = Result<EntryResponder<SimTypes>, io::Error>> + Unpin + OptionalSend,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            {
                let mut state = lock(&self.state);
                state.applied = Some(entry.log_id);
                match entry.payload {
                    EntryPayload::Blank => {}
                    EntryPayload::Normal(EntryBytes(bytes)) => state.entries.push(bytes),
                    EntryPayload::Membership(membership) => {
                        state.membership = StoredMembership::new(Some(entry.log_id), membership);
                    }
                }
            }
            if let Some(responder) = responder {
                responder.send(CommandResults::default());
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: Vec<Bytes>,
    ) -> Result<(), io::Error> {
        *lock(&self.snapshot) = Some((meta.clone(), snapshot));
        let installed = lock(&self.reopen().state).clone();
        *lock(&self.state) = installed;
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> Result<Option<SnapshotOf<SimTypes, Vec<Bytes>>>, io::Error> {
        let snapshot = lock(&self.snapshot).clone();
        Ok(snapshot.map(|(meta, snapshot)| openraft::Snapshot { meta, snapshot }))
    }
}

struct Cluster {
    world: World,
    network: Network,
    logs: BTreeMap<u64, SimLog>,
    machines: BTreeMap<u64, StateMachine>,
    running: Running,
    /// Whether a restarted leader campaigns at once.
    leader_restore: bool,
}

impl Cluster {
    fn new(world: &World, nodes: &[u64], leader_restore: bool) -> Arc<Self> {
        Arc::new(Self {
            world: world.clone(),
            network: Network::new(world),
            logs: nodes.iter().map(|n| (*n, SimLog::new(world, Host::Node(*n)))).collect(),
            machines: nodes.iter().map(|n| (*n, StateMachine::default())).collect(),
            running: Arc::default(),
            leader_restore,
        })
    }

    fn raft(&self, node: u64) -> Option<Raft> {
        lock(&self.running).get(&node).map(|(raft, _)| raft.clone())
    }

    fn applied_entries(&self, node: u64) -> Vec<Bytes> {
        lock(&self.running)
            .get(&node)
            .map_or_else(Vec::new, |(_, machine)| lock(&machine.state).entries.clone())
    }
}

impl FaultTarget for Cluster {
    async fn start(&self, node: u64) {
        let config = Config {
            heartbeat_interval: 50,
            election_timeout_min: 150,
            election_timeout_max: 300,
            enable_pre_vote: Some(true),
            enable_leader_restore: Some(self.leader_restore),
            snapshot_policy: SnapshotPolicy::Never,
            max_in_snapshot_log_to_keep: 0,
            ..Config::default()
        };
        let config = Arc::new(config.validate().expect("a valid configuration"));
        let machine = self.machines[&node].reopen();
        let peers = Peers {
            me: node,
            world: self.world.clone(),
            network: self.network.clone(),
            running: self.running.clone(),
        };
        let raft = Raft::new(node, config, peers, self.logs[&node].clone(), machine.clone());
        // Run as a task of the host, so that Raft's own tasks belong to the host too. A crash
        // cancels it, and the code that crashed the host then restarts it.
        if let Ok(raft) = self.world.spawn_on(Host::Node(node), raft).await {
            let raft = raft.expect("the log opens");
            lock(&self.running).insert(node, (raft, machine));
        }
    }

    async fn transfer_leader(&self, to: u64) {
        for node in self.logs.keys() {
            if let Some(raft) = self.raft(*node) {
                // Only a running leader can transfer leadership.
                let trigger = raft.trigger();
                let request = trigger.transfer_leader(to);
                drop(NodeRuntime::timeout(Duration::from_secs(1), request).await);
            }
        }
    }

    async fn snapshot(&self, node: u64) {
        let running = lock(&self.running).get(&node).cloned();
        let Some((raft, machine)) = running else { return };
        let applied = lock(&machine.state).applied;
        let request = async {
            raft.trigger().snapshot().await?;
            NodeRuntime::sleep(Duration::from_millis(100)).await;
            raft.trigger().purge_log(applied.map_or(0, |id| id.index)).await
        };
        // A node that is down takes no snapshot.
        drop(NodeRuntime::timeout(Duration::from_secs(1), request).await);
    }

    fn log(&self, node: u64) -> SimLog {
        self.logs[&node].clone()
    }

    fn disk(&self, _: u64) -> Option<SimDisk> {
        None
    }
}

#[derive(Clone)]
struct Peers {
    me: u64,
    world: World,
    network: Network,
    running: Running,
}

struct Peer {
    peers: Peers,
    to: u64,
}

impl RaftNetworkFactory<SimTypes> for Peers {
    type Network = Peer;

    async fn new_client(&mut self, to: u64, _: &Member) -> Peer {
        Peer { peers: self.clone(), to }
    }
}

fn unreachable() -> RPCError<SimTypes> {
    RPCError::Unreachable(Unreachable::new(&AnyError::error("no answer")))
}

impl Peer {
    async fn call<T, E, F>(
        &self,
        limit: Duration,
        request: impl FnOnce(Raft) -> F + Send,
    ) -> Result<T, RPCError<SimTypes>>
    where
        F: Future<Output = Result<T, E>> + Send,
        T: Send,
        E: Send,
    {
        let Peers { me, world, network, running } = &self.peers;
        let (from, to) = (Host::Node(*me), Host::Node(self.to));
        let delay = || Duration::from_micros(NodeRuntime::thread_rng().random_range(100..1000));
        let answer = async {
            world.sleep(delay()).await;
            if network.is_cut(from, to) {
                return std::future::pending().await;
            }
            let raft = lock(running).get(&self.to).map(|(raft, _)| raft.clone());
            let answer = request(raft.ok_or_else(unreachable)?).await;
            world.sleep(delay()).await;
            if network.is_cut(to, from) {
                return std::future::pending().await;
            }
            answer.map_err(|_| unreachable())
        };
        NodeRuntime::timeout(limit, answer).await.unwrap_or_else(|_| Err(unreachable()))
    }
}

impl RaftNetworkV2<SimTypes> for Peer {
    type SnapshotData = Vec<Bytes>;

    async fn append_entries(
        &mut self,
        rpc: AppendEntriesRequest<SimTypes>,
        option: RPCOption,
    ) -> Result<AppendResult<SimTypes>, RPCError<SimTypes>> {
        self.call(option.hard_ttl(), |raft| async move { raft.append_entries(rpc).await }).await
    }

    async fn vote(
        &mut self,
        rpc: VoteRequest<SimTypes>,
        option: RPCOption,
    ) -> Result<VoteResponse<SimTypes>, RPCError<SimTypes>> {
        self.call(option.hard_ttl(), |raft| async move { raft.vote(rpc).await }).await
    }

    async fn pre_vote(
        &mut self,
        rpc: VoteRequest<SimTypes>,
        option: RPCOption,
    ) -> Result<VoteResponse<SimTypes>, RPCError<SimTypes>> {
        self.call(option.hard_ttl(), |raft| async move { raft.pre_vote(rpc).await }).await
    }

    async fn full_snapshot(
        &mut self,
        vote: Vote,
        snapshot: SnapshotOf<SimTypes, Vec<Bytes>>,
        _: impl Future<Output = ReplicationClosed> + OptionalSend + 'static,
        option: RPCOption,
    ) -> Result<SnapshotResponse<SimTypes>, StreamingError<SimTypes>> {
        let sent = self.call(option.hard_ttl(), |raft| async move {
            raft.install_full_snapshot(vote, snapshot).await
        });
        let failed = Unreachable::new(&AnyError::error("no answer"));
        sent.await.map_err(|_| StreamingError::Unreachable(failed))
    }

    async fn transfer_leader(
        &mut self,
        rpc: TransferLeaderRequest<SimTypes>,
        option: RPCOption,
    ) -> Result<TransferLeaderResponse<SimTypes>, RPCError<SimTypes>> {
        let request = |raft: Raft| async move { raft.handle_transfer_leader(rpc).await };
        self.call(option.hard_ttl(), request).await
    }
}

/// Writes consecutive numbers to the Raft log, starting at `first`, and submits each only once.
/// Returns the writes that were acknowledged.
async fn write_numbers(cluster: Arc<Cluster>, first: u64, until: Duration) -> Vec<Bytes> {
    let mut acknowledged = Vec::new();
    let mut number = first;
    let mut node = 1;
    while cluster.world.now() < until {
        number += 1;
        let bytes = Bytes::copy_from_slice(&number.to_be_bytes());
        if let Some(raft) = cluster.raft(node) {
            let request = raft.client_write(EntryBytes(bytes.clone()));
            match NodeRuntime::timeout(Duration::from_millis(500), request).await {
                Ok(Ok(_)) => acknowledged.push(bytes),
                _ => node = node % 3 + 1,
            }
        }
        NodeRuntime::sleep(Duration::from_millis(5)).await;
    }
    acknowledged
}

/// Returns whether repeated cluster-wide power cuts lose acknowledged writes or make nodes diverge.
/// With `leader_restore`, a restarted leader resumes its old term.
fn loses_data_on_power_cuts(seed: u64, leader_restore: bool) -> bool {
    let ended = catch_unwind(|| {
        run(seed, move |world| async move {
            let nodes = [1, 2, 3];
            let cluster = Cluster::new(&world, &nodes, leader_restore);
            for node in nodes {
                cluster.start(node).await;
            }
            let members: BTreeMap<_, _> = nodes.map(|node| (node, Member::default())).into();
            let first = cluster.raft(1).expect("the process was started");
            first.initialize(members).await.expect("a new cluster");

            let writer = world.spawn_on(Host::Client(1), write_numbers(cluster.clone(), 0, WINDOW));
            let cuts = plan_kinds(&["power_cut"], seed, WINDOW, &nodes);
            inject(&world, &cluster.network, &nodes, &cluster, cuts).await;
            let acknowledged = writer.await.expect("clients do not crash");

            // After healing, writes succeed and reach all nodes.
            let until = world.now() + Duration::from_secs(5);
            let after = write_numbers(cluster.clone(), 1 << 32, until).await;
            NodeRuntime::sleep(Duration::from_secs(2)).await;
            let seen = nodes.map(|node| cluster.applied_entries(node));
            let are_there = acknowledged.iter().all(|number| seen[0].contains(number));
            are_there && !after.is_empty() && seen.iter().all(|other| *other == seen[0])
        })
    });
    // Raft may itself detect that a follower lacks acknowledged entries, and panic.
    !ended.unwrap_or(false)
}

/// Checks that a restarted leader is re-elected instead of resuming its old term.
///
/// A leader replicates entries while it is still writing them, so followers may have an entry that
/// the leader loses in a power cut. If the leader resumes its old term, it writes a different entry
/// with the same log ID, and no node can distinguish the two.
#[test]
fn power_cuts_do_not_fork_the_log() {
    // With openraft 0.10.0-alpha.37, `leader_restore` forked the log.
    for leader_restore in [false, true] {
        assert!(!loses_data_on_power_cuts(1, leader_restore), "{leader_restore}");
    }
}

struct Stores {
    world: World,
    built: Mutex<u64>,
}

impl StoreBuilder<SimTypes, SimLog, StateMachine, ()> for Stores {
    async fn build(&self) -> Result<((), SimLog, StateMachine), StorageError<SimTypes>> {
        let mut built = lock(&self.built);
        *built += 1;
        Ok(((), SimLog::new(&self.world, Host::Node(*built)), StateMachine::default()))
    }
}

#[test]
fn log_passes_openraft_storage_suite() {
    run(1, |world| async move {
        let stores = Stores { world, built: Mutex::new(0) };
        Suite::<SimTypes, SimLog, StateMachine, Stores, ()>::test_all(stores)
            .await
            .expect("the storage conformance suite passes");
    });
}

#[test]
fn runtime_passes_openraft_runtime_suite() {
    // The suite leaves its thread on virtual time, which would falsify the reported duration.
    let suite = std::thread::spawn(openraft_rt::testing::Suite::<NodeRuntime>::test_all);
    suite.join().expect("the suite passes");
}
