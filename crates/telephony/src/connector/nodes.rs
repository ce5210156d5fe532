//! Tracks the cluster's changing set of nodes, and switches to and from an island.
//!
//! When the nodes change, the connector opens new streams alongside the old ones. They take over
//! once the first is attached, so the cluster never sees the connector as absent.

use std::collections::BTreeSet;
use std::mem;
use std::sync::Arc;
use std::time::Duration;

use client::islands::Side;
use client::{Client, ClientError, Endpoint, Identity, Ingress, IngressUpdate};
use tokio::time::Instant;
use upstream::discovery::{NodeAddress, connect, discover, query_cluster};
use upstream::side::{SharedSide, connection_params};

use super::Connector;
use super::background_requests::{BackgroundRequests, BackgroundResult};
use crate::call::Call;
use crate::cluster::directory::Directory;
use crate::config::ConnectorConfig;
use crate::error::ConnectorError;
use crate::site_trunks::SiteTrunks;

/// The number of sites to which the connector keeps a stream open. With a stream to a node at each,
/// losing one site causes no interruption.
const STREAM_SITES: usize = 2;

/// The connector's access to the cluster, or to its site's island. Shared with background requests.
#[derive(Clone)]
pub(super) struct ClusterAccess {
    identity: Arc<Identity>,
    /// The connector's principal name, used to authenticate to the cluster.
    pub name: String,
    /// The nodes of the cluster.
    nodes: Vec<NodeAddress>,
    side: Side,
    /// The endpoints of the nodes in use: the cluster's, or the island's in island mode.
    pub endpoints: Vec<Endpoint>,
    pub client: Client,
    pub directory: Directory,
}

impl ClusterAccess {
    /// Discovers the cluster's nodes at start-up, then connects to the cluster or the site's
    /// island, as `side` selects.
    pub async fn discover(
        identity: Arc<Identity>,
        site: &str,
        side: Side,
    ) -> Result<Self, ConnectorError> {
        let name = identity.principal.as_str().to_owned();
        let (client, endpoints, _) = discover(&identity, site).await?;
        let nodes = endpoints.iter().map(|node| (node.site.clone(), node.address.clone()));
        let (nodes, directory) = (nodes.collect(), Directory::new(client.clone()));
        let initial_side = Side::Cluster;
        let mut found =
            Self { identity, name, nodes, side: initial_side, endpoints, client, directory };
        if side != found.side {
            found.switch_side(site, side)?;
        }
        Ok(found)
    }

    /// Returns whether this site is in island mode.
    pub fn is_island(&self) -> bool {
        self.side != Side::Cluster
    }

    fn switch_side(&mut self, site: &str, side: Side) -> Result<(), ClientError> {
        let (identity, nodes) = connection_params(&side, &self.identity, &self.nodes);
        let (client, endpoints) = connect(&identity, site, nodes)?;
        self.directory = Directory::new(client.clone());
        (self.side, self.client, self.endpoints) = (side, client, endpoints);
        Ok(())
    }

    /// Replaces the list of cluster nodes to connect to with `nodes`. Returns `false` if the
    /// previous list is kept, for example because it is unchanged or the site is in island mode.
    fn update_nodes(&mut self, site: &str, nodes: Vec<NodeAddress>) -> bool {
        let are_same =
            nodes.iter().collect::<BTreeSet<_>>() == self.nodes.iter().collect::<BTreeSet<_>>();
        // The response may arrive after the site has entered island mode.
        if self.is_island() || nodes.is_empty() || are_same {
            return false;
        }
        self.identity.remember(&nodes);
        let before = mem::replace(&mut self.nodes, nodes);
        if let Err(error) = self.switch_side(site, Side::Cluster) {
            tracing::error!(%error, "failed to switch to the updated node list");
            self.nodes = before;
            return false;
        }
        tracing::info!(nodes = self.nodes.len(), "cluster node list changed");
        true
    }

    /// Starts the trunks to other sites. They use the cluster's nodes, in island mode too.
    pub fn start_site_trunks(
        &self,
        config: &ConnectorConfig,
        background: &BackgroundRequests,
    ) -> SiteTrunks {
        let (identity, sender) = (self.identity.clone(), background.sender.clone());
        SiteTrunks::start(config.clone(), identity, self.nodes.clone(), move |site, is_up| {
            // The connector may have exited.
            _ = sender.send(BackgroundResult::SiteTrunk { site: site.to_owned(), is_up });
        })
    }

    /// Opens the ingress streams, which carry contact commands and events, to the known cluster
    /// nodes.
    pub fn open_streams(&self, timeout: Duration, sides: &SharedSide) -> Ingress {
        Ingress::new(&self.name, self.endpoints.clone(), STREAM_SITES, timeout)
            .with_placement(sides.placement.clone())
    }
}

impl Connector {
    /// Switches all calls and agents to the site's island, or back to the cluster.
    pub(super) fn switch_side(&mut self) {
        let (site, side) =
            (&self.context.config.site, self.sides.current.borrow_and_update().clone());
        if let Err(error) = Arc::make_mut(&mut self.cluster).switch_side(site.as_str(), side) {
            tracing::error!(%error, "failed to switch calls between the cluster and island mode");
            return;
        }
        self.share_client();
        self.admission.confirm(Instant::now());
        // The previous side's view of the calls may not hold on the new side.
        self.calls.values_mut().for_each(Call::on_cluster_lost);
        self.phones.remote.on_cluster_lost();
        self.phones.agents.fail_over(self.cluster.endpoints.clone());
        self.streams.successor = None;
        let streams = self.open_ingress_streams();
        self.streams.replace(streams);
    }

    /// Passes the current client to the background tasks that read from the cluster.
    fn share_client(&self) {
        self.prompt_service.set_client(self.cluster.client.clone());
        if let Some(log) = &self.queue_log {
            log.set_client(self.cluster.client.clone());
        }
    }

    pub(super) fn discover_nodes(&self) {
        if self.cluster.is_island() {
            return; // An island knows only its own node.
        }
        let client = self.cluster.client.clone();
        self.spawn_request(async move {
            // If the request fails, keep the known nodes.
            query_cluster(&client).await.ok().map(|cluster| BackgroundResult::Nodes(cluster.nodes))
        });
    }

    pub(super) fn update_nodes(&mut self, nodes: Vec<NodeAddress>) {
        // Requests in flight continue with the old nodes.
        if Arc::make_mut(&mut self.cluster).update_nodes(self.context.config.site.as_str(), nodes) {
            self.share_client();
            self.site_trunks.set_nodes(self.cluster.nodes.clone());
            self.phones.agents.update_endpoints(self.cluster.endpoints.clone());
            self.streams.successor = Some(self.open_ingress_streams());
        }
    }

    /// Opens ingress streams to the known cluster nodes. Registers all current calls and
    /// consultations on the new streams as belonging to this connector.
    pub(super) fn open_ingress_streams(&self) -> Ingress {
        let mut streams =
            self.cluster.open_streams(self.context.config.waiting.cluster_timeout, &self.sides);
        self.claim_calls(&mut streams);
        streams
    }

    fn claim_calls(&self, streams: &mut Ingress) {
        for (contact, call) in &self.calls {
            streams.hold(contact, call.claimed_token());
        }
        for consultation in self.consultations.keys() {
            streams.hold(consultation, None);
        }
    }

    /// Handles an update from the replacement streams, which are opened when the cluster's node
    /// list changes. They take over from the current streams as soon as one attaches to a node.
    pub(super) fn on_successor_event(&mut self, update: IngressUpdate) {
        let IngressUpdate::Attached { .. } = update else { return };
        let Some(mut streams) = self.streams.successor.take() else { return };
        // More calls may have arrived since the streams were opened.
        self.claim_calls(&mut streams);
        self.streams.hand_over(streams);
        self.on_cluster_event(update);
    }
}
