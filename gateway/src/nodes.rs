//! The nodes of the cluster, by what one of them says.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use client::{Client, ClientError, Endpoint, Identity, is_current};
use proto::api::v1 as api;
use proto::stored::v1::site_state::State;
use serde::Serialize;

use crate::error::GatewayError;

/// The time to look for the nodes before the gateway continues with those it knows: calls may be up.
const LOOK_FOR: Duration = Duration::from_secs(3);
/// The timeout of a read, or of a command in an agent's name.
pub(crate) const CALL: Duration = Duration::from_secs(10);
/// A node counts as down if the others have not heard it for this long.
const DOWN_AFTER_MS: u64 = 60_000;

/// A node: its site and its address.
pub(crate) type Node = (String, String);

/// A node's report about its cluster.
#[derive(Default)]
pub(crate) struct Cluster {
    pub nodes: Vec<Node>,
    /// The version of the rules in force. 0: unknown.
    pub version: u32,
    /// Addresses of nodes that are down, or in a lost city.
    pub down: BTreeSet<String>,
    /// Cities that are out of service. None: the node is cut off, and cannot know.
    pub outages: Option<Outages>,
}

/// Cities that are out of service, by their ids.
pub(crate) type Outages = BTreeMap<String, Outage>;

/// Why a city is out of service, if nobody has planned it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Outage {
    Lost,
    /// It is back, and gets work again after a while.
    Returning,
}

/// Finds all nodes at the start, and the version of the rules.
pub(crate) async fn find(
    identity: &Identity,
    site: &str,
) -> Result<(Client, Vec<Endpoint>, u32), GatewayError> {
    let failed = |error| GatewayError::Cluster { error };
    let first = Client::new(identity, &[], LOOK_FOR).map_err(failed)?;
    let Cluster { nodes, version, .. } = match ask(&first).await {
        Ok(cluster) => {
            identity.remember(&cluster.nodes);
            cluster
        }
        Err(error @ (ClientError::Unavailable { .. } | ClientError::Unknown { .. })) => {
            tracing::warn!(%error, "no node of the cluster answers yet");
            // The sites of these nodes are unknown: each counts as a city.
            let known = first.nodes().map(|(address, _)| (address.to_owned(), address.to_owned()));
            Cluster { nodes: known.collect(), ..Cluster::default() }
        }
        Err(error) => return Err(failed(error)),
    };
    let (client, endpoints) = connect(identity, site, nodes).map_err(failed)?;
    Ok((client, endpoints, version))
}

/// Asks a node for the state of the cluster.
pub(crate) async fn ask(client: &Client) -> Result<Cluster, ClientError> {
    let answer = client.ask(api::GetClusterRequest::default()).await?;
    // A node that is cut off hears no other node, so its report says nothing about them.
    let hears = is_current(&answer);
    let api::ClusterStatus { nodes, sites, version, .. } = answer.cluster.unwrap_or_default();
    let outage = |site: api::SiteStatus| match site.state?.state? {
        State::Lost(_) => Some((site.id, Outage::Lost)),
        State::Returning(_) => Some((site.id, Outage::Returning)),
        _ => None,
    };
    let outages: BTreeMap<_, _> = sites.into_iter().filter_map(outage).collect();
    let is_down = |node: &&api::NodeStatus| {
        let is_heard = node.heard_ms.is_some_and(|ago| ago < DOWN_AFTER_MS);
        outages.get(&node.site) == Some(&Outage::Lost) || (hears && !is_heard)
    };
    let down: BTreeSet<_> = nodes.iter().filter(is_down).map(|node| node.address.clone()).collect();
    let nodes = nodes.into_iter().map(|node| (node.site, node.address)).collect();
    Ok(Cluster { nodes, version, down, outages: hears.then_some(outages) })
}

/// Connections to these nodes, with the own city's first.
pub(crate) fn connect(
    identity: &Identity,
    site: &str,
    nodes: Vec<Node>,
) -> Result<(Client, Vec<Endpoint>), ClientError> {
    let (mut own, others): (Vec<_>, Vec<_>) = nodes.into_iter().partition(|(at, _)| at == site);
    own.extend(others);
    let addresses: Vec<String> = own.iter().map(|(_, address)| address.clone()).collect();
    let client = Client::new(identity, &addresses, CALL)?;
    let endpoints = own.into_iter().zip(client.nodes()).map(|((site, _), (address, channel))| {
        Endpoint { site, address: address.to_owned(), channel: channel.clone() }
    });
    let endpoints = endpoints.collect();
    Ok((client, endpoints))
}
