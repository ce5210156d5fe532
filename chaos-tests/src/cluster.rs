//! A cluster of real nodes in a simulated world.

mod machine;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use acd::Centre;
use acd::ids::{PrincipalId, SiteId};
use acd::text::Label;
use node::bootstrap::{BootstrapConfig, ClusterPlan, NewCluster, PlannedNode};
use node::config::{LogSettings, NodeConfig, Profile};
use node::drill::Fence;
use node::identity::{Credentials, Identity, NewKey, SecretStore as _, Validity, sha256};
use node::peers::{MemberDirectory, PeerTimeouts, Peers};
use node::raft::Member;
use node::replica::Observer;
use node::rpc::Timer;
use node::stopwatch::stopwatch;
use node::{Deps, IslandDirs, Node};
use openraft::ServerState;
use openraft_rt::watch::WatchReceiver;
use rand::SeedableRng;
use rand::rngs::SmallRng;
use storage::records::{MemoryIndex, RecordStore};
use storage::{DiskIdentity, StorageError};

use self::machine::Machine;
use crate::mutation::Mutation;
use crate::sim::clock::START_MS;
use crate::sim::faults::FaultTarget;
use crate::sim::{
    Host, HostLifetime, Network, NodeRuntime, SimDisk, SimIslands, SimLog, SimWallClock, World,
    lock,
};

pub(crate) const PORT: u16 = 7400;
/// Principal ID of the operator created when the cluster is bootstrapped.
pub const ADMIN: &str = "admin";
/// Interval at which replicas compare state hashes.
const CHECKPOINT_INTERVAL: Duration = Duration::from_secs(5);
const YEAR_MS: u64 = 365 * 86_400_000;

/// Returns log settings and node limits so small that rare events, such as snapshots, occur every
/// few seconds.
fn small_limits() -> (LogSettings, node::config::Limits) {
    let log = LogSettings { snapshot_after_bytes: 24 << 10, kept_entries: 24 };
    let limits = node::config::Limits { watch_events: 400, ..Default::default() };
    (log, limits)
}

/// Factory that creates an observer each time a node starts.
pub type ObserverFactory = Arc<dyn Fn(u64) -> Arc<dyn Observer> + Send + Sync>;

/// The configuration with which a simulated node starts.
#[derive(Clone)]
pub(crate) struct NodeSetup {
    pub(crate) config: NodeConfig,
    pub(crate) credentials: Credentials,
    /// Bootstrap data, if the node is one of the initial members.
    pub(crate) bootstrap: Option<BootstrapConfig>,
    /// Members from the node's configuration, used until its log has a membership.
    pub(crate) seed_members: BTreeMap<u64, Member>,
}

/// A simulated cluster whose nodes can crash and restart.
pub struct Cluster {
    world: World,
    network: Network,
    new_cluster: Mutex<NewCluster>,
    /// Simulated machines by node ID, including spares for nodes that join later.
    machines: BTreeMap<u64, Machine>,
    setups: Mutex<BTreeMap<u64, NodeSetup>>,
    running: Mutex<BTreeMap<u64, (HostLifetime, Node<NodeRuntime>)>>,
    starting: Mutex<BTreeSet<u64>>,
    /// Whether the membership may change.
    dynamic_membership: bool,
    observers: ObserverFactory,
    mutation: Mutex<Option<Mutation>>,
    log: LogSettings,
}

/// Returns a certificate validity period that covers the whole run, including clock skew.
fn validity() -> Validity {
    Validity { not_before_ms: START_MS - YEAR_MS, not_after_ms: START_MS + YEAR_MS }
}

impl Cluster {
    /// Bootstraps a cluster with one node per element of `sites`, numbered from 1, without starting
    /// the nodes.
    pub fn found(
        world: &World,
        network: &Network,
        sites: &[&str],
        profile: Profile,
        observers: ObserverFactory,
    ) -> Self {
        Self::bootstrap_with_spares(world, network, sites, 0, profile, observers)
    }

    /// Bootstraps a cluster with one node per element of `sites`, plus `spares` machines for nodes
    /// that join later. If there are spares, the first node holds the CA key.
    pub fn bootstrap_with_spares(
        world: &World,
        network: &Network,
        sites: &[&str],
        spares: u64,
        profile: Profile,
        observers: ObserverFactory,
    ) -> Self {
        let node = |(number, site): (u64, &&str)| PlannedNode {
            site: SiteId::new(site).expect("a valid site ID"),
            address: Host::Node(number).address(PORT),
            listen: Host::Node(number).address(PORT),
        };
        let plan = ClusterPlan {
            cluster: Label::new("simulated").expect("a valid name"),
            admin: PrincipalId::new(ADMIN).expect("a valid principal"),
            profile,
            replay: false,
            nodes: (1..).zip(sites).map(node).collect(),
        };
        let mut rng = SmallRng::seed_from_u64(world.seed());
        let new_cluster =
            NewCluster::from_plan(&plan, validity(), &mut rng).expect("the cluster bootstraps");
        let mut machines = BTreeMap::new();
        let mut setups = BTreeMap::new();
        for (config, identity) in &new_cluster.nodes {
            let node = config.node.0;
            let host = Host::Node(node);
            let clock = Arc::new(SimWallClock::new(world, host));
            let held = Credentials::new(identity.clone(), clock);
            let credentials = held.expect("the node's identity is valid");
            let machine = Machine::new(world, host);
            let member = new_cluster.bootstrap.member(config.node).expect("a bootstrap member");
            let marker = DiskIdentity {
                cluster: new_cluster.bootstrap.cluster.0,
                node,
                incarnation: member.incarnation,
                site: member.site.as_str().to_owned(),
            };
            marker.create(&machine.disk).expect("the marker is written to an empty disk");
            machines.insert(node, machine);
            let setup = NodeSetup {
                config: config.clone(),
                credentials,
                bootstrap: Some(new_cluster.bootstrap.clone()),
                seed_members: new_cluster.bootstrap.raft_members(),
            };
            setups.insert(node, setup);
        }
        let founders = machines.len() as u64;
        for number in founders + 1..=founders + spares {
            machines.insert(number, Machine::new(world, Host::Node(number)));
        }
        if spares > 0 {
            let stored = machines[&1].keeper.store_ca(&new_cluster.ca);
            stored.expect("an in-memory write succeeds");
        }
        Self {
            world: world.clone(),
            network: network.clone(),
            new_cluster: Mutex::new(new_cluster),
            machines,
            setups: Mutex::new(setups),
            running: Mutex::default(),
            starting: Mutex::default(),
            dynamic_membership: spares > 0,
            observers,
            mutation: Mutex::default(),
            log: small_limits().0,
        }
    }

    /// Gives every node island storage, effective from its next start.
    pub fn enable_islands(&mut self) {
        for (number, machine) in &mut self.machines {
            let observer = (self.observers)(*number);
            let islands = SimIslands::new(&self.world, Host::Node(*number), observer);
            machine.islands = Some(Arc::new(islands));
        }
    }

    /// Makes every node's log retain all entries instead of purging them.
    pub fn retain_all_entries(&mut self) {
        self.log = LogSettings::default();
    }

    /// Injects a bug into the logs of all nodes, and into their record stores from their next
    /// start.
    pub fn inject_mutation(&self, mutation: Mutation) {
        for Machine { log, .. } in self.machines.values() {
            log.set_mutations(mutation.log_mutations());
        }
        *lock(&self.mutation) = Some(mutation);
    }

    /// Returns the IDs of all nodes so far, including former members.
    pub fn nodes(&self) -> Vec<u64> {
        lock(&self.setups).keys().copied().collect()
    }

    /// Returns the IDs of all machines, including spares.
    pub fn machines(&self) -> Vec<u64> {
        self.machines.keys().copied().collect()
    }

    /// Returns the intended members according to the leader, or all nodes if the membership is
    /// static or there is no leader.
    pub fn members(&self) -> Vec<u64> {
        let leader = self.leader().filter(|_| self.dynamic_membership);
        let members = leader.and_then(|leader| {
            self.read(leader, |centre| centre.nodes().map(|(node, _)| node.0).collect())
        });
        members.unwrap_or_else(|| self.nodes())
    }

    pub(crate) fn world(&self) -> &World {
        &self.world
    }

    pub(crate) fn network(&self) -> &Network {
        &self.network
    }

    /// Returns the SHA-256 hash of the CA certificate.
    pub(crate) fn ca_hash(&self) -> [u8; 32] {
        sha256(&[lock(&self.new_cluster).ca.certificate()])
    }

    /// Discards the bootstrap data, so that no node can bootstrap the cluster again.
    pub(crate) fn discard_bootstrap(&self) {
        for setup in lock(&self.setups).values_mut() {
            setup.bootstrap = None;
        }
    }

    /// Provisions a machine as a node, ready to be started.
    pub(crate) fn install(&self, node_id: u64, setup: NodeSetup, incarnation: u128) {
        self.write_marker(node_id, &setup, incarnation);
        lock(&self.setups).insert(node_id, setup);
    }

    fn write_marker(&self, number: u64, setup: &NodeSetup, incarnation: u128) {
        let marker = DiskIdentity {
            cluster: self.cluster_id().0,
            node: number,
            incarnation,
            site: setup.config.site.to_string(),
        };
        marker
            .create(&self.machines[&number].disk)
            .expect("the marker is written to an empty disk");
    }

    /// Wipes a machine's disk and provisions it again with the same node ID.
    pub(crate) fn wipe(&self, node_id: u64, incarnation: u128) {
        self.world.crash(Host::Node(node_id));
        let Machine { disk, log, keeper, .. } = &self.machines[&node_id];
        disk.wipe();
        log.wipe();
        keeper.delete_ca().expect("an in-memory delete succeeds");
        let setup = lock(&self.setups)[&node_id].clone();
        self.write_marker(node_id, &setup, incarnation);
    }

    /// Kills a node's process.
    pub(crate) fn kill_process(&self, node_id: u64) {
        self.world.kill(Host::Node(node_id));
        let last = lock(&self.running).remove(&node_id);
        self.world.run_on(Host::Node(node_id), || drop(last));
    }

    /// Returns the nodes whose process is running.
    pub fn running(&self) -> Vec<u64> {
        let running = lock(&self.running);
        let alive = running.iter().filter(|(_, (lifetime, _))| self.world.is_alive(*lifetime));
        alive.map(|(number, _)| *number).collect()
    }

    /// Returns the node with ID `node_id` if its process is running.
    pub fn running_node(&self, node_id: u64) -> Option<Node<NodeRuntime>> {
        self.node(node_id).filter(|_| self.running().contains(&node_id))
    }

    /// Returns the node with ID `node_id`, if it has started. A crashed node remains, with its last
    /// state, until it restarts.
    pub fn node(&self, node_id: u64) -> Option<Node<NodeRuntime>> {
        lock(&self.running).get(&node_id).map(|(_, node)| node.clone())
    }

    pub fn identity(&self, principal: &PrincipalId) -> Identity {
        let mut rng = SmallRng::seed_from_u64(self.world.seed());
        // Signature length can vary with the key, which would make a seed non-deterministic.
        let key = NewKey::generate().expect("the machine has entropy");
        let (new_cluster, subject) =
            (lock(&self.new_cluster), node::identity::Subject::Client(principal.clone()));
        new_cluster
            .ca
            .issue(&key, &subject, validity(), &mut rng)
            .expect("a certificate is issued for any non-node subject")
    }

    /// Returns peer connections that impersonate node `node_id` from `test_host`, together with the
    /// member entry of node `target_id`. Used to deliver messages that the impersonated node sent
    /// earlier.
    pub fn impersonate_peer(
        &self,
        node_id: u64,
        target_id: u64,
        test_host: Host,
    ) -> (Peers<NodeRuntime>, Member) {
        let marker =
            DiskIdentity::open(&self.machines[&node_id].disk).expect("the data was synced");
        let NodeSetup { credentials, seed_members, .. } = lock(&self.setups)[&node_id].clone();
        let (member, directory) =
            (seed_members[&target_id].clone(), MemberDirectory::new(marker, seed_members));
        let connector = Arc::new(self.network.connector(test_host));
        let second = Duration::from_secs(1);
        let timeouts = PeerTimeouts { connect: second, keep_alive: second, heartbeat: second };
        let (timer, fence) = (Timer::start(), Fence::new(stopwatch::<NodeRuntime>()));
        (Peers::new(directory, connector, credentials, timer, timeouts, fence), member)
    }

    pub fn cluster_id(&self) -> node::identity::ClusterId {
        lock(&self.new_cluster).bootstrap.cluster
    }

    /// Returns the leader, if exactly one running node considers itself leader.
    pub fn leader(&self) -> Option<u64> {
        match self.leaders()[..] {
            [leader] => Some(leader),
            _ => None,
        }
    }

    /// Returns the running nodes that consider themselves leader.
    ///
    /// A partitioned leader may not know that it has been deposed. Paused nodes are excluded, as is
    /// a restarted node that merely remembers its own vote.
    pub fn leaders(&self) -> Vec<u64> {
        let running = lock(&self.running).clone();
        let leads = |(lifetime, node): &&(HostLifetime, Node<NodeRuntime>)| {
            let state = node.raft().metrics().borrow_watched().state;
            state == ServerState::Leader
                && self.world.is_alive(*lifetime)
                && !self.world.is_paused(lifetime.host)
        };
        running.values().filter(leads).map(|(_, node)| node.number()).collect()
    }

    /// Returns the leader that a node follows.
    pub fn leader_of(&self, node_id: u64) -> Option<u64> {
        self.node(node_id)?.raft().metrics().borrow_watched().current_leader
    }

    /// Calls `read` with a node's replicated state. Returns `None` if the node is not running.
    pub fn read<T>(&self, node_id: u64, read: impl FnOnce(&Centre) -> T) -> Option<T> {
        let node = self.node(node_id)?;
        let view = node.state().view();
        Some(read(view.centre()))
    }

    /// Starts a node from its current disk and log.
    ///
    /// # Panics
    ///
    /// Panics if the node fails to start: no fault may leave a disk that the node rejects.
    pub async fn start_node(&self, node_id: u64) {
        let deps = self.deps(node_id);
        let host = Host::Node(node_id);
        let lifetime = self.world.lifetime(host);
        let starting = self.world.spawn_on(host, Node::<NodeRuntime>::start(deps));
        match starting.await {
            Ok(Ok(node)) => {
                // The node may have crashed right after starting.
                if self.world.is_alive(lifetime) {
                    lock(&self.running).insert(node_id, (lifetime, node));
                }
            }
            Ok(Err(error)) => panic!("node {node_id} failed to start: {error}"),
            Err(_) => {
                self.world.record_event(format_args!("node {node_id} crashed while it started"))
            }
        }
    }

    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutated(&self, mut records: RecordStore) -> RecordStore {
        if *lock(&self.mutation) == Some(Mutation::RecordsNotWritten) {
            records.inject_lost_writes();
        }
        records
    }

    #[cfg(not(any(debug_assertions, feature = "mutations")))]
    fn mutated(&self, records: RecordStore) -> RecordStore {
        records
    }

    /// Reopens the record store from a node's disk.
    pub fn records(&self, node_id: u64) -> Result<RecordStore, StorageError> {
        let disk = Arc::new(self.machines[&node_id].disk.clone());
        RecordStore::open(disk, Box::new(MemoryIndex::default()))
    }

    /// Returns the members that a node knows at startup, determined as the daemon does.
    fn known_members(&self, machine: &Machine, setup: &NodeSetup) -> BTreeMap<u64, Member> {
        // With static membership, the initial members are the only ones.
        let stored = self.dynamic_membership.then(|| machine.stored_members()).flatten();
        let Some(mut members) = stored.filter(|members| !members.is_empty()) else {
            return setup.seed_members.clone();
        };
        if !members.contains_key(&setup.config.node.0) {
            members.extend(setup.seed_members.clone());
        }
        members
    }

    fn deps(&self, number: u64) -> Deps<SimLog> {
        let host = Host::Node(number);
        let machine = &self.machines[&number];
        let Machine { disk, log, keeper, islands } = machine;
        let islands = islands.clone().map(|islands| islands as Arc<dyn IslandDirs<SimLog>>);
        let records = self.records(number).expect("no fault may corrupt records");
        let setup = lock(&self.setups)[&number].clone();
        let members = self.known_members(machine, &setup);
        let NodeSetup { mut config, credentials, bootstrap, .. } = setup;
        (config.log, config.limits) = (self.log, small_limits().1);
        // The recording store needs a real file system.
        config.default_holder = false;
        let listener = self
            .world
            .run_on(host, || self.network.listen(host, PORT))
            .expect("the port of a node that is down is free");
        Deps {
            config,
            disk_identity: DiskIdentity::open(disk).expect("the marker was synced"),
            members,
            bootstrap,
            credentials,
            secret_store: keeper.clone(),
            last_timestamp: machine.last_stamp(),
            log: log.clone(),
            disk: Arc::new(disk.clone()),
            records: self.mutated(records),
            wall_clock: Arc::new(SimWallClock::new(&self.world, host)),
            connector: Arc::new(self.network.connector(host)),
            listener: Box::new(listener),
            local_acceptor: None,
            islands,
            checkpoint_interval: CHECKPOINT_INTERVAL,
            max_feature_level: acd::limits::CLUSTER_VERSION_MAX,
            observer: Some((self.observers)(number)),
        }
    }
}

impl FaultTarget for Cluster {
    async fn start(&self, number: u64) {
        let is_up = self.running().contains(&number);
        if is_up || !self.nodes().contains(&number) || !lock(&self.starting).insert(number) {
            return; // Already started, or not yet provisioned.
        }
        // Drop the old process, so that it holds nothing that the new one needs.
        let last = lock(&self.running).remove(&number);
        self.world.run_on(Host::Node(number), || drop(last));
        self.start_node(number).await;
        lock(&self.starting).remove(&number);
    }

    async fn transfer_leader(&self, to: u64) {
        let leader = self.leader().and_then(|leader| self.node(leader));
        if let Some(leader) = leader.filter(|leader| leader.raft().voter_ids().any(|v| v == to)) {
            let host = Host::Node(leader.number());
            let request = self.world.spawn_on(host, async move {
                // The transfer may fail, which the cluster must tolerate.
                let _ = leader.transfer_leadership_to(to).await;
            });
            drop(request);
        }
    }

    async fn snapshot(&self, number: u64) {
        if let Some(node) = self.node(number) {
            let request = self.world.spawn_on(Host::Node(number), async move {
                // Fails once Raft has stopped.
                let _ = node.raft().trigger().snapshot().await;
            });
            drop(request);
        }
    }

    fn log(&self, node: u64) -> SimLog {
        self.machines[&node].log.clone()
    }

    fn disk(&self, node: u64) -> Option<SimDisk> {
        self.machines.get(&node).map(|machine| machine.disk.clone())
    }
}
