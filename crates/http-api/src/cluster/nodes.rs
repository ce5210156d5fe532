//! Connections to the cluster's changing set of nodes.
//!
//! While the site is in island mode, web app users work on the island, together with its phones.
//! API clients wait for the cluster.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock, Weak};
use std::time::Duration;

use acd::level;
use client::islands::{Placement, Side};
use client::{Client, ClientError, Endpoint, Identity};
use hyper::StatusCode;
use tokio::sync::watch;
use upstream::discovery::{
    CALL_TIMEOUT, ClusterView, NodeAddress, Outages, connect, discover, query_cluster,
};
use upstream::side::connection_params;

use crate::protocol::limits::RequestClass;
use crate::protocol::problem::Problem;

/// The interval at which the gateway polls the cluster for its node list and site outages.
/// Wallboards poll at the same rate.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The minimum cluster feature level for forwarding requests with API keys. An older node would
/// ignore the key and run the request with the gateway's own privileges. Once this level is active,
/// older nodes stop and can neither start nor join.
const API_KEYS_FEATURE_LEVEL: u32 = level::API_KEYS;
/// Timeout for the RPCs of web app users in island mode. It is short for two reasons: the island's
/// node is local, and that node stops responding when island mode ends.
const ISLAND_CALL_TIMEOUT: Duration = Duration::from_secs(3);
/// Maximum agent sessions per node connection. Nodes accept 256 concurrent RPCs on each connection,
/// and a session that is moving between nodes uses two.
const SESSIONS_PER_LANE_MAX: usize = 240;

/// The states of the sites when a quorum last responded, and whether one still does.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct ClusterHealth {
    pub outages: Outages,
    pub service: upstream::discovery::SiteService,
    pub lacks_quorum: bool,
}

pub(crate) struct Nodes {
    identity: Arc<Identity>,
    site: String,
    side: watch::Receiver<Side>,
    placement: watch::Receiver<Placement>,
    /// The CloudEvents `source` attribute, which identifies the cluster.
    source: String,
    connections: RwLock<Connections>,
    /// The cached connections to the site's island, with that island's identity. They carry web app
    /// requests in island mode. `None` outside island mode.
    island: Mutex<Option<(Side, Connections)>>,
    lanes: Mutex<Vec<Weak<SessionLane>>>,
    /// The highest active cluster feature level that this gateway has seen, or 0 if it has seen
    /// none.
    feature_level: Arc<AtomicU32>,
    health: watch::Sender<ClusterHealth>,
    /// The centre's time zone at the last poll, or `None` before the first.
    time_zone: Mutex<Option<String>>,
}

/// Separate gRPC clients for reads, commands and event subscriptions. On a shared connection, a
/// slow event consumer would fill the flow-control window. Nodes also limit the concurrent calls
/// per connection.
struct Connections {
    nodes: Vec<NodeAddress>,
    reads: Client,
    commands: Client,
    events: Client,
}

impl Connections {
    fn new(
        identity: &Identity,
        nodes: Vec<NodeAddress>,
        reads: Client,
    ) -> Result<Self, ClientError> {
        let addresses: Vec<_> = reads.nodes().map(|(address, _)| address.to_owned()).collect();
        let commands = Client::new(identity, &addresses, CALL_TIMEOUT)?;
        let events = Client::new(identity, &addresses, CALL_TIMEOUT)?;
        Ok(Self { nodes, reads, commands, events })
    }

    fn with_timeout(self, deadline: Duration) -> Self {
        let (reads, commands) =
            (self.reads.with_deadline(deadline), self.commands.with_deadline(deadline));
        Self { reads, commands, ..self }
    }

    /// Returns the gRPC client for reads or for commands, according to `class`.
    fn client(&self, class: RequestClass) -> Client {
        match class {
            RequestClass::Reads => self.reads.clone(),
            RequestClass::Writes => self.commands.clone(),
        }
    }
}

/// A set of node connections shared by up to `SESSIONS_PER_LANE_MAX` agent sessions.
pub(crate) struct SessionLane {
    pub endpoints: Vec<Endpoint>,
    pub placement: watch::Receiver<Placement>,
    side: Side,
}

impl SessionLane {
    /// Returns whether `self` and `other` connect to the same node addresses, and to the same
    /// cluster or island.
    pub fn has_same_nodes(&self, other: &Self) -> bool {
        let addresses = |lane: &Self| {
            lane.endpoints.iter().map(|node| node.address.clone()).collect::<BTreeSet<_>>()
        };
        self.side == other.side && addresses(self) == addresses(other)
    }
}

impl Nodes {
    /// Discovers the cluster's nodes, preferring those at `site`. `side` reports whether the site
    /// is in island mode. If so, web app requests go to the local island instead of the cluster.
    pub async fn discover(
        identity: Arc<Identity>,
        site: &str,
        side: watch::Receiver<Side>,
        placement: watch::Receiver<Placement>,
    ) -> Result<Self, ClientError> {
        let (reads, endpoints, feature_level) = discover(&identity, site).await?;
        let nodes = endpoints.into_iter().map(|node| (node.site, node.address)).collect();
        let connections = Connections::new(&identity, nodes, reads)?;
        Ok(Self::new(identity, site, connections, feature_level, side, placement))
    }

    fn new(
        identity: Arc<Identity>,
        site: &str,
        connections: Connections,
        feature_level: u32,
        side: watch::Receiver<Side>,
        placement: watch::Receiver<Placement>,
    ) -> Self {
        Self {
            source: format!("//{}.quorumcall.internal", identity.cluster),
            identity,
            site: site.to_owned(),
            side,
            placement,
            connections: RwLock::new(connections),
            island: Mutex::default(),
            lanes: Mutex::default(),
            feature_level: Arc::new(AtomicU32::new(feature_level)),
            health: watch::Sender::default(),
            time_zone: Mutex::default(),
        }
    }

    /// Connects to the nodes listed in `identity` without discovery, assuming that `feature_level`
    /// is active.
    #[cfg(test)]
    pub fn without_discovery(identity: Identity, deadline: Duration, feature_level: u32) -> Self {
        let reads =
            Client::new(&identity, &[], deadline).expect("the identity lists at least one node");
        let site = "kyiv".to_owned();
        let nodes = reads.nodes().map(|(address, _)| (site.clone(), address.to_owned())).collect();
        let connections = Connections::new(&identity, nodes, reads)
            .expect("the identity lists at least one node");
        let connections = connections.with_timeout(deadline);
        let side = watch::channel(Side::default()).1;
        let placement = watch::Sender::default().subscribe();
        let nodes =
            Self::new(Arc::new(identity), &site, connections, feature_level, side, placement);
        Self { source: "//c".to_owned(), ..nodes }
    }

    /// Sets the watch channel that reports whether the site is in island mode. In island mode, web
    /// app requests go to the local island instead of the cluster.
    #[cfg(test)]
    pub fn with_side(self, side: watch::Receiver<Side>) -> Self {
        Self { side, ..self }
    }

    /// Returns the gRPC client for reads or for commands, according to `class`. It addresses the
    /// cluster even in island mode.
    pub fn client(&self, class: RequestClass) -> Client {
        // Poisoning is harmless: the value is replaced as a whole.
        self.connections.read().unwrap_or_else(PoisonError::into_inner).client(class)
    }

    /// Returns the connection for web app users' reads or commands: to the island in island mode,
    /// otherwise to the cluster.
    pub fn client_for_users(&self, class: RequestClass) -> Client {
        let side = self.side.borrow().clone();
        // Poisoning is harmless: the value is replaced as a whole.
        let mut island = self.island.lock().unwrap_or_else(PoisonError::into_inner);
        if island.as_ref().is_none_or(|(cached, _)| *cached != side) {
            *island = self.connect_island(&side).map(|connections| (side, connections));
        }
        match &*island {
            Some((_, connections)) => connections.client(class),
            None => self.client(class),
        }
    }

    /// Connects to the local node that serves the site in island mode. Returns `None` if `side` is
    /// not an island, or if the connections cannot be set up.
    fn connect_island(&self, side: &Side) -> Option<Connections> {
        if *side == Side::Cluster {
            return None;
        }
        let (identity, nodes) = connection_params(side, &self.identity, &[]);
        let connections = connect(&identity, &self.site, nodes.clone())
            .and_then(|(reads, _)| Connections::new(&identity, nodes, reads))
            .inspect_err(|error| tracing::error!(%error, "failed to connect users to the island"));
        Some(connections.ok()?.with_timeout(ISLAND_CALL_TIMEOUT))
    }

    /// Returns whether this site is in island mode.
    pub fn is_island(&self) -> bool {
        *self.side.borrow() != Side::Cluster
    }

    /// Subscribes to switches between the cluster and island mode.
    pub fn subscribe_side(&self) -> watch::Receiver<Side> {
        let mut side = self.side.clone();
        side.mark_unchanged();
        side
    }

    /// Returns the gRPC client reserved for event watches.
    pub fn events(&self) -> Client {
        self.connections.read().unwrap_or_else(PoisonError::into_inner).events.clone()
    }

    /// Returns a set of node connections for a new agent session. An existing set is reused if it
    /// has fewer than `SESSIONS_PER_LANE_MAX` sessions. A set stays open while any session holds
    /// it.
    pub fn acquire_session_lane(&self) -> Result<Arc<SessionLane>, ClientError> {
        // Poisoning is harmless: every change leaves the list valid.
        let mut lanes = self.lanes.lock().unwrap_or_else(PoisonError::into_inner);
        lanes.retain(|lane| lane.strong_count() > 0);
        let side = self.side.borrow().clone();
        let open = lanes.iter().filter(|lane| lane.strong_count() < SESSIONS_PER_LANE_MAX);
        if let Some(lane) = open.filter_map(Weak::upgrade).find(|lane| lane.side == side) {
            return Ok(lane);
        }
        // Read while holding the lock, since `update_nodes` clears the lanes when the nodes change.
        let nodes = self.connections.read().unwrap_or_else(PoisonError::into_inner).nodes.clone();
        let (identity, nodes) = connection_params(&side, &self.identity, &nodes);
        let (_, endpoints) = connect(&identity, &self.site, nodes)?;
        let lane = Arc::new(SessionLane { endpoints, placement: self.placement.clone(), side });
        lanes.push(Arc::downgrade(&lane));
        Ok(lane)
    }

    /// Returns the principal name that this gateway uses to authenticate to the cluster.
    pub fn principal(&self) -> &str {
        self.identity.principal.as_str()
    }

    /// Derives a token of 32 hex digits from `text`. Only this gateway can compute the token.
    pub fn derive_token(&self, text: &str) -> String {
        self.identity.derive(text)
    }

    pub fn identity(&self) -> &Identity {
        &self.identity
    }

    pub fn source(&self) -> &str {
        &self.source
    }

    /// Returns this gateway's site.
    pub fn site(&self) -> &str {
        &self.site
    }

    /// Returns the IANA name of the centre's time zone, which is empty if the centre has none.
    /// Returns `None` until a node has reported it.
    pub fn time_zone(&self) -> Option<String> {
        // Poisoning is harmless: the value is replaced as a whole.
        self.time_zone.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }

    /// Returns the sites that have nodes.
    pub fn sites(&self) -> BTreeSet<String> {
        let connections = self.connections.read().unwrap_or_else(PoisonError::into_inner);
        connections.nodes.iter().map(|(site, _)| site.clone()).collect()
    }

    /// Subscribes to the states of the quorum and the sites.
    pub fn subscribe_health(&self) -> watch::Receiver<ClusterHealth> {
        self.health.subscribe()
    }

    /// Returns the highest feature level that the gateway has seen, which stays current. It is 0
    /// until a node has responded.
    pub fn shared_feature_level(&self) -> Arc<AtomicU32> {
        self.feature_level.clone()
    }

    /// Checks that the cluster supports API keys. Below the required feature level, an older node
    /// could ignore a request's key.
    ///
    /// # Errors
    ///
    /// Fails if the feature level is too low, or no node has responded yet.
    pub fn check_keys_enforced(&self) -> Result<(), Problem> {
        match self.feature_level.load(Ordering::Relaxed) {
            0 => Err(Problem::unavailable()),
            now if now < API_KEYS_FEATURE_LEVEL => {
                let why = format!(
                    "API keys require feature level {API_KEYS_FEATURE_LEVEL}, but the cluster is at level \
                     {now}: finalise the upgrade"
                );
                Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why))
            }
            _ => Ok(()),
        }
    }

    /// Returns whether the cluster reports every node in `addresses` as down or removed.
    pub async fn are_down(&self, addresses: &BTreeSet<String>) -> bool {
        if addresses.is_empty() {
            return true;
        }
        let Ok(ClusterView { nodes, down, .. }) =
            query_cluster(&self.client(RequestClass::Reads)).await
        else {
            return false;
        };
        let mut members = nodes.iter().filter(|(_, address)| addresses.contains(address));
        members.all(|(_, address)| down.contains(address))
    }

    /// Polls the cluster to keep the node connections, site outages and feature level up to date.
    /// Never returns.
    pub async fn poll_cluster(&self) {
        let mut had_quorum = true;
        loop {
            tokio::time::sleep(POLL_INTERVAL).await;
            let mut cluster = query_cluster(&self.client(RequestClass::Reads)).await.ok();
            let current = cluster.as_mut().and_then(|cluster| {
                let (outages, service) = (cluster.outages.take()?, cluster.service.clone());
                Some(ClusterHealth { outages, service, lacks_quorum: false })
            });
            // One poll may fall into an election.
            let lacks_quorum = !std::mem::replace(&mut had_quorum, current.is_some());
            self.health.send_if_modified(|cached| {
                let health =
                    current.unwrap_or_else(|| ClusterHealth { lacks_quorum, ..cached.clone() });
                std::mem::replace(cached, health) != *cached
            });
            // If the request fails, keep the known state.
            let Some(cluster) = cluster else { continue };
            *self.time_zone.lock().unwrap_or_else(PoisonError::into_inner) =
                Some(cluster.time_zone.clone());
            let version = cluster.feature_level;
            match self.update_nodes(cluster) {
                // Set this after updating the nodes, since a removed node may run any software
                // version.
                Ok(()) => {
                    self.feature_level.fetch_max(version, Ordering::Relaxed);
                }
                Err(error) => tracing::error!(%error, "failed to switch to the updated node list"),
            }
        }
    }

    /// Updates the gateway's connections to match the node list in `cluster`.
    fn update_nodes(&self, cluster: ClusterView) -> Result<(), ClientError> {
        let cached = self.connections.read().unwrap_or_else(PoisonError::into_inner).nodes.clone();
        let now: BTreeSet<_> = cluster.nodes.iter().collect();
        // Compare sites too, since they are unknown if no node responded at start-up.
        if now.is_empty() || now == cached.iter().collect::<BTreeSet<_>>() {
            return Ok(());
        }
        self.identity.remember(&cluster.nodes);
        let (reads, _) = connect(&self.identity, &self.site, cluster.nodes.clone())?;
        let connections = Connections::new(&self.identity, cluster.nodes, reads)?;
        *self.connections.write().unwrap_or_else(PoisonError::into_inner) = connections;
        // Existing sessions keep their connections until these break.
        self.lanes.lock().unwrap_or_else(PoisonError::into_inner).clear();
        Ok(())
    }
}
