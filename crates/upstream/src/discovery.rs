//! Discovery of the cluster's nodes.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use client::{Client, ClientError, Endpoint, Identity, is_current};
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use serde::Serialize;
use tokio::sync::watch;
use tokio::time::sleep;

/// The timeout for discovering the cluster's nodes at startup. When it expires, the gateway uses
/// the nodes that it already knows. It is short because calls in progress may be waiting for the
/// gateway to start.
const DISCOVERY_TIMEOUT: Duration = Duration::from_secs(3);
/// The timeout of the gateway's RPCs to the cluster: reads, and commands sent on an agent's behalf.
pub const CALL_TIMEOUT: Duration = Duration::from_secs(10);
/// How long, in milliseconds, a cluster node must be unreachable from its peers before the gateway
/// considers it down.
const DOWN_THRESHOLD_MS: u64 = 60_000;
const MEMBERSHIP_INTERVAL: Duration = Duration::from_secs(10);

/// A node's site and address.
pub type NodeAddress = (String, String);

/// The cluster's nodes, feature level and site outages, as reported by one node.
#[derive(Default)]
pub struct ClusterView {
    pub nodes: Vec<NodeAddress>,
    /// The active feature level, or 0 if unknown.
    pub feature_level: u32,
    /// The addresses of unavailable nodes: each is either down itself or at a site that the cluster
    /// has declared lost.
    pub down: BTreeSet<String>,
    /// Sites that are out of service. `None` if the reporting node is partitioned.
    pub outages: Option<Outages>,
    /// The sites' fitness for agents' sessions.
    pub service: SiteService,
    /// The IANA name of the centre's time zone. Empty if the centre has none.
    pub time_zone: String,
}

/// Where agents' sessions should and should not be. Empty below feature level 7, at which a session's
/// site decides where its agent works.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct SiteService {
    /// The sites in service.
    pub active: BTreeSet<String>,
    /// The sites with a drain.
    pub drained: BTreeSet<String>,
}

/// The sites that are out of service because of an unplanned outage, by site id.
pub type Outages = BTreeMap<String, Outage>;

/// The kind of an unplanned site outage.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Outage {
    Lost,
    /// The site is reachable again, and will be offered contacts after a delay.
    Returning,
}

/// Discovers the cluster's nodes at startup. Returns a client, the nodes' endpoints and the
/// cluster's feature level. Endpoints at `site` come first. The feature level is 0 if no node
/// responded.
pub async fn discover(
    identity: &Identity,
    site: &str,
) -> Result<(Client, Vec<Endpoint>, u32), ClientError> {
    let first = Client::new(identity, &[], DISCOVERY_TIMEOUT)?;
    let ClusterView { nodes, feature_level, .. } = match query_cluster(&first).await {
        Ok(cluster) => {
            identity.remember(&cluster.nodes);
            cluster
        }
        Err(error @ (ClientError::Unavailable { .. } | ClientError::Unknown { .. })) => {
            tracing::warn!(%error, "no cluster node is reachable yet");
            // The sites of these nodes are unknown, so treat each node as its own site.
            let known = first.nodes().map(|(address, _)| (address.to_owned(), address.to_owned()));
            ClusterView { nodes: known.collect(), ..ClusterView::default() }
        }
        Err(error) => return Err(error),
    };
    let (client, endpoints) = connect(identity, site, nodes)?;
    Ok((client, endpoints, feature_level))
}

/// Replaces the client in `clients` whenever the cluster's members change. Never returns.
pub async fn follow_membership(identity: &Identity, site: &str, clients: &watch::Sender<Client>) {
    let mut known = Vec::new();
    loop {
        sleep(MEMBERSHIP_INTERVAL).await;
        let current = clients.borrow().clone();
        // After a failure the known nodes stay in use, and the client's users report any outage.
        if let Ok(ClusterView { nodes, .. }) = query_cluster(&current).await
            && !nodes.is_empty()
            && nodes != known
            && let Ok((client, _)) = connect(identity, site, nodes.clone())
        {
            identity.remember(&nodes);
            known = nodes;
            clients.send_replace(client);
        }
    }
}

/// Queries a node for the cluster's members, feature level and site outages.
pub async fn query_cluster(client: &Client) -> Result<ClusterView, ClientError> {
    let answer = client.ask(api::GetClusterRequest::default()).await?;
    // A partitioned node reaches no peers, so its view of their liveness is meaningless.
    let has_quorum = is_current(&answer);
    let api::ClusterStatus { nodes, sites, version: feature_level, time_zone, .. } =
        answer.cluster.unwrap_or_default();
    let mut service = SiteService::default();
    for site in sites.iter().filter(|_| feature_level >= acd::level::WORK_SITES) {
        if site.drain.is_some() {
            service.drained.insert(site.id.clone());
        } else if matches!(site.state.and_then(|state| state.state), Some(State::Active(_))) {
            service.active.insert(site.id.clone());
        }
    }
    let outage = |site: api::SiteStatus| match site.state?.state? {
        State::Lost(_) => Some((site.id, Outage::Lost)),
        State::Returning(_) => Some((site.id, Outage::Returning)),
        _ => None,
    };
    let outages: BTreeMap<_, _> = sites.into_iter().filter_map(outage).collect();
    let is_down = |node: &&api::NodeStatus| {
        let is_reachable = node.heard_ms.is_some_and(|ago| ago < DOWN_THRESHOLD_MS);
        outages.get(&node.site) == Some(&Outage::Lost) || (has_quorum && !is_reachable)
    };
    let down: BTreeSet<_> = nodes.iter().filter(is_down).map(|node| node.address.clone()).collect();
    let nodes = nodes.into_iter().map(|node| (node.site, node.address)).collect();
    Ok(ClusterView {
        nodes,
        feature_level,
        down,
        outages: has_quorum.then_some(outages),
        service,
        time_zone,
    })
}

/// Creates a client and endpoints for `nodes`, with those of the local site first.
pub fn connect(
    identity: &Identity,
    site: &str,
    nodes: Vec<NodeAddress>,
) -> Result<(Client, Vec<Endpoint>), ClientError> {
    let (mut own, others): (Vec<_>, Vec<_>) = nodes.into_iter().partition(|(at, _)| at == site);
    own.extend(others);
    let addresses: Vec<String> = own.iter().map(|(_, address)| address.clone()).collect();
    let client = Client::new(identity, &addresses, CALL_TIMEOUT)?;
    let endpoints = own.into_iter().zip(client.nodes()).map(|((site, _), (address, channel))| {
        Endpoint { site, address: address.to_owned(), channel: channel.clone() }
    });
    let endpoints = endpoints.collect();
    Ok((client, endpoints))
}
