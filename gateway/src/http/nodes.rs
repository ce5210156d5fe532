//! Connections to the cluster, whose nodes change while the gateway runs.
//!
//! While this city is cut off from the others, people work where its phones are: on the island. Programs wait for the cluster.

use std::collections::BTreeSet;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError, RwLock, Weak};
use std::time::Duration;

use client::islands::{Placement, Side};
use client::{Client, ClientError, Endpoint, Identity};
use hyper::StatusCode;
use tokio::sync::watch;

use super::limits::Share;
use super::problem::Problem;
use crate::error::GatewayError;
use crate::island::way_to;
use crate::nodes::{CALL, Cluster, Node, Outages, ask, connect, find};

/// The interval at which a node is asked for the cluster's nodes and cities. Each wallboard asks as often.
const LOOK_EVERY: Duration = Duration::from_secs(2);
/// The version of the rules that introduces keys for programs. A node with older software ignores
/// the key, and would answer with the gateway's own rights. Once this version is in force, such a
/// node stops, does not start and cannot join.
const RULES_OF_KEYS: u32 = 3;
/// The timeout of people's reads and work on an island. Its node is near, and when it is over, nobody answers there any more.
const ISLAND_CALL: Duration = Duration::from_secs(3);
/// Agents' sessions on one connection. Nodes take 256 calls on each, and a session that moves has two.
const SESSIONS_PER_LANE_MAX: usize = 240;

pub(super) struct Nodes {
    identity: Arc<Identity>,
    site: String,
    side: watch::Receiver<Side>,
    placement: watch::Receiver<Placement>,
    /// The CloudEvents source, which names the cluster.
    source: String,
    connections: RwLock<Connections>,
    /// Those of people while the city is cut off, and the side that they lead to.
    island: Mutex<Option<(Side, Connections)>>,
    lanes: Mutex<Vec<Weak<Lane>>>,
    /// The latest version of the rules that was seen in force. It never falls. 0: none was seen.
    version: AtomicU32,
    outages: watch::Sender<Outages>,
}

/// Separate connections for reads, for work, and for events. Events that a slow program does not accept
/// fill the flow-control window of their connection, and nodes limit the simultaneous calls on each.
struct Connections {
    nodes: Vec<Node>,
    reads: Client,
    work: Client,
    events: Client,
}

impl Connections {
    fn new(identity: &Identity, nodes: Vec<Node>, reads: Client) -> Result<Self, ClientError> {
        let addresses: Vec<_> = reads.nodes().map(|(address, _)| address.to_owned()).collect();
        let work = Client::new(identity, &addresses, CALL)?;
        let events = Client::new(identity, &addresses, CALL)?;
        Ok(Self { nodes, reads, work, events })
    }

    fn within(self, deadline: Duration) -> Self {
        let (reads, work) = (self.reads.within(deadline), self.work.within(deadline));
        Self { reads, work, ..self }
    }

    /// The connection for reads, or that for work.
    fn client(&self, share: Share) -> Client {
        match share {
            Share::Reads => self.reads.clone(),
            Share::Writes => self.work.clone(),
        }
    }
}

/// Connections for the sessions of some agents.
pub(super) struct Lane {
    pub endpoints: Vec<Endpoint>,
    pub placement: watch::Receiver<Placement>,
    side: Side,
}

impl Lane {
    /// Whether both lead to the same nodes.
    pub fn has_nodes_of(&self, other: &Self) -> bool {
        let addresses = |lane: &Self| {
            lane.endpoints.iter().map(|node| node.address.clone()).collect::<BTreeSet<_>>()
        };
        self.side == other.side && addresses(self) == addresses(other)
    }
}

impl Nodes {
    /// Finds the nodes. Those of the city `site` are asked first. People follow it to its `side`.
    pub async fn find(
        identity: Arc<Identity>,
        site: &str,
        side: watch::Receiver<Side>,
        placement: watch::Receiver<Placement>,
    ) -> Result<Self, GatewayError> {
        let (reads, endpoints, version) = find(&identity, site).await?;
        let nodes = endpoints.into_iter().map(|node| (node.site, node.address)).collect();
        let connections = Connections::new(&identity, nodes, reads);
        let connections = connections.map_err(|error| GatewayError::Cluster { error })?;
        let source = format!("//{}.quorumcall.internal", identity.cluster);
        let (connections, version) = (RwLock::new(connections), AtomicU32::new(version));
        let (site, outages) = (site.to_owned(), watch::Sender::default());
        let (island, lanes) = (Mutex::default(), Mutex::default());
        Ok(Self {
            identity,
            site,
            side,
            placement,
            source,
            connections,
            island,
            lanes,
            version,
            outages,
        })
    }

    /// Uses the nodes of the identity without asking them, with this version of the rules.
    #[cfg(test)]
    pub fn known(identity: Identity, deadline: Duration, version: u32) -> Self {
        let reads = Client::new(&identity, &[], deadline).expect("it names a node");
        let (site, source) = ("kyiv".to_owned(), "//c".to_owned());
        let nodes = reads.nodes().map(|(address, _)| (site.clone(), address.to_owned())).collect();
        let connections = Connections::new(&identity, nodes, reads).expect("the same");
        let connections = connections.within(deadline);
        let (connections, version) = (RwLock::new(connections), AtomicU32::new(version));
        let (island, lanes, outages) =
            (Mutex::default(), Mutex::default(), watch::Sender::default());
        let (identity, side) = (Arc::new(identity), watch::channel(Side::default()).1);
        let placement = watch::Sender::default().subscribe();
        Self {
            identity,
            site,
            side,
            placement,
            source,
            connections,
            island,
            lanes,
            version,
            outages,
        }
    }

    /// The same for a city that may be cut off.
    #[cfg(test)]
    pub fn following(self, side: watch::Receiver<Side>) -> Self {
        Self { side, ..self }
    }

    /// The connection to the cluster for reads, or that for work.
    pub fn client(&self, share: Share) -> Client {
        // The value is replaced as a whole.
        self.connections.read().unwrap_or_else(PoisonError::into_inner).client(share)
    }

    /// The same for people.
    pub fn client_of_people(&self, share: Share) -> Client {
        let side = self.side.borrow().clone();
        // The value is replaced as a whole.
        let mut island = self.island.lock().unwrap_or_else(PoisonError::into_inner);
        if island.as_ref().is_none_or(|(known, _)| *known != side) {
            *island = self.connect_island(&side).map(|connections| (side, connections));
        }
        match &*island {
            Some((_, connections)) => connections.client(share),
            None => self.client(share),
        }
    }

    /// None: people work in the cluster.
    fn connect_island(&self, side: &Side) -> Option<Connections> {
        if *side == Side::Cluster {
            return None;
        }
        let (identity, nodes) = way_to(side, &self.identity, &[]);
        let connections = connect(&identity, &self.site, nodes.clone())
            .and_then(|(reads, _)| Connections::new(&identity, nodes, reads))
            .inspect_err(|error| tracing::error!(%error, "people cannot work on the island"));
        Some(connections.ok()?.within(ISLAND_CALL))
    }

    /// Whether this city is cut off, and serves its own callers.
    pub fn is_island(&self) -> bool {
        *self.side.borrow() != Side::Cluster
    }

    /// The side on which people work, whenever it is another one.
    pub fn side(&self) -> watch::Receiver<Side> {
        let mut side = self.side.clone();
        side.mark_unchanged();
        side
    }

    /// The connection for events.
    pub fn events(&self) -> Client {
        self.connections.read().unwrap_or_else(PoisonError::into_inner).events.clone()
    }

    /// Connections for one more session of an agent. They are shared for as long as somebody keeps them.
    pub fn lane(&self) -> Result<Arc<Lane>, ClientError> {
        // Each change leaves a list that can be used.
        let mut lanes = self.lanes.lock().unwrap_or_else(PoisonError::into_inner);
        lanes.retain(|lane| lane.strong_count() > 0);
        let side = self.side.borrow().clone();
        let open = lanes.iter().filter(|lane| lane.strong_count() < SESSIONS_PER_LANE_MAX);
        if let Some(lane) = open.filter_map(Weak::upgrade).find(|lane| lane.side == side) {
            return Ok(lane);
        }
        // Read under the lock: `learn` clears the list when there are others.
        let nodes = self.connections.read().unwrap_or_else(PoisonError::into_inner).nodes.clone();
        let (identity, nodes) = way_to(&side, &self.identity, &nodes);
        let (_, endpoints) = connect(&identity, &self.site, nodes)?;
        let lane = Arc::new(Lane { endpoints, placement: self.placement.clone(), side });
        lanes.push(Arc::downgrade(&lane));
        Ok(lane)
    }

    /// The principal of this gateway.
    pub fn principal(&self) -> &str {
        self.identity.principal.as_str()
    }

    /// 32 hex digits that only this gateway derives from a text.
    pub fn derive(&self, text: &str) -> String {
        self.identity.derive(text)
    }

    pub fn source(&self) -> &str {
        &self.source
    }

    /// The city of this gateway.
    pub fn site(&self) -> &str {
        &self.site
    }

    /// The cities that have nodes.
    pub fn cities(&self) -> BTreeSet<String> {
        let connections = self.connections.read().unwrap_or_else(PoisonError::into_inner);
        connections.nodes.iter().map(|(site, _)| site.clone()).collect()
    }

    /// The cities that are out of service, whenever these are others.
    pub fn outages(&self) -> watch::Receiver<Outages> {
        self.outages.subscribe()
    }

    /// Makes sure that every node checks the key of a call.
    ///
    /// # Errors
    ///
    /// A node may not check it, or no node has answered yet.
    pub fn look_at_keys(&self) -> Result<(), Problem> {
        match self.version.load(Ordering::Relaxed) {
            0 => Err(Problem::unavailable()),
            now if now < RULES_OF_KEYS => {
                let why = format!(
                    "keys of programs need version {RULES_OF_KEYS} of the rules, and the cluster goes by version {now}: \
                     finish its upgrade"
                );
                Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why))
            }
            _ => Ok(()),
        }
    }

    /// Whether these nodes are all down or removed, by the other nodes' account.
    pub async fn are_down(&self, addresses: &BTreeSet<String>) -> bool {
        if addresses.is_empty() {
            return true;
        }
        let Ok(Cluster { nodes, down, .. }) = ask(&self.client(Share::Reads)).await else {
            return false;
        };
        let mut members = nodes.iter().filter(|(_, address)| addresses.contains(address));
        members.all(|(_, address)| down.contains(address))
    }

    /// Keeps the lists of nodes and outages current, for ever.
    pub async fn follow(&self) {
        loop {
            tokio::time::sleep(LOOK_EVERY).await;
            // Without an answer, the gateway keeps what it knows.
            let Ok(mut cluster) = ask(&self.client(Share::Reads)).await else { continue };
            if let Some(outages) = cluster.outages.take() {
                self.outages.send_if_modified(|known| {
                    let are_others = *known != outages;
                    *known = outages;
                    are_others
                });
            }
            let version = cluster.version;
            match self.learn(cluster) {
                // Set after the nodes: a removed node may run any version of the software.
                Ok(()) => {
                    self.version.fetch_max(version, Ordering::Relaxed);
                }
                Err(error) => tracing::error!(%error, "the nodes are not those they were"),
            }
        }
    }

    /// Notes the cluster's current nodes.
    fn learn(&self, cluster: Cluster) -> Result<(), ClientError> {
        let known = self.connections.read().unwrap_or_else(PoisonError::into_inner).nodes.clone();
        let now: BTreeSet<_> = cluster.nodes.iter().collect();
        // If no node answered at the start, their cities are new.
        if now.is_empty() || now == known.iter().collect::<BTreeSet<_>>() {
            return Ok(());
        }
        self.identity.remember(&cluster.nodes);
        let (reads, _) = connect(&self.identity, &self.site, cluster.nodes.clone())?;
        let connections = Connections::new(&self.identity, cluster.nodes, reads)?;
        *self.connections.write().unwrap_or_else(PoisonError::into_inner) = connections;
        // Sessions keep theirs until they break.
        self.lanes.lock().unwrap_or_else(PoisonError::into_inner).clear();
        Ok(())
    }
}
