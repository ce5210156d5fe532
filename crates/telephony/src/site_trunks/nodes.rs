//! The connector's relay streams, one to each node of the cluster.

use std::collections::BTreeMap;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr};
use std::slice;
use std::sync::Arc;
use std::time::Duration;

use client::{Client, Identity};
use futures::channel::mpsc::{Sender, channel};
use proto::api::v1::site_trunk_event::Event;
use proto::api::v1::site_trunk_request::Request;
use proto::api::v1::site_trunks_client::SiteTrunksClient;
use proto::api::v1::{SipDatagram, SiteTrunkAttach, SiteTrunkPeer, SiteTrunkRequest};
use tokio::net::lookup_host;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};
use upstream::discovery::{CALL_TIMEOUT, NodeAddress};

use crate::ari::BoxError;

/// The silence after which a stream is reopened. A node sends a message every second.
const SILENCE_TIMEOUT: Duration = Duration::from_secs(4);
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// The delay after a node has rejected the stream. Nodes log each rejection.
const REJECTED_DELAY: Duration = Duration::from_secs(5);
/// The number of messages that may wait in each direction.
const BACKLOG_MAX: usize = 1_024;

/// An open stream.
struct NodeStream {
    sender: Sender<SiteTrunkRequest>,
    /// The other sites, each with its media address if it is attached to the node.
    peers: BTreeMap<String, Option<IpAddr>>,
}

enum StreamUpdate {
    /// The state of a node's stream, which is `None` while it is closed.
    State(NodeAddress, Option<NodeStream>),
    Received(SipDatagram),
}

struct NodeLink {
    stream: Option<NodeStream>,
    _task: JoinSet<()>,
}

/// The way to a site whose connector is attached to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct PeerRoute {
    pub media_address: IpAddr,
    /// Whether a node at one of the two sites connects them. Otherwise their own link may be down.
    pub is_direct: bool,
}

pub(super) struct NodeLinks {
    identity: Arc<Identity>,
    attach: SiteTrunkAttach,
    links: BTreeMap<NodeAddress, NodeLink>,
    sender: mpsc::Sender<StreamUpdate>,
    updates: mpsc::Receiver<StreamUpdate>,
}

impl NodeLinks {
    pub fn new(identity: Arc<Identity>, attach: SiteTrunkAttach) -> Self {
        let (sender, updates) = mpsc::channel(BACKLOG_MAX);
        Self { identity, attach, links: BTreeMap::new(), sender, updates }
    }

    /// Keeps a stream open to each of `nodes`, and closes the others.
    pub fn set_nodes(&mut self, nodes: &[NodeAddress]) {
        self.links.retain(|node, _| nodes.contains(node));
        for node in nodes {
            self.links.entry(node.clone()).or_insert_with(|| {
                let (identity, attach) = (self.identity.clone(), self.attach.clone());
                let mut task = JoinSet::new();
                task.spawn(keep_stream(identity, node.clone(), attach, self.sender.clone()));
                NodeLink { stream: None, _task: task }
            });
        }
    }

    /// Waits for a SIP message, or returns `None` when the peers may have changed. Cancel-safe.
    pub async fn next(&mut self) -> Option<SipDatagram> {
        match self.updates.recv().await? {
            StreamUpdate::Received(datagram) => Some(datagram),
            StreamUpdate::State(node, stream) => {
                self.links.get_mut(&node)?.stream = stream;
                None
            }
        }
    }

    /// Returns the other sites with a PBX and their routes, or `None` while no stream is open.
    pub fn peers(&self) -> Option<BTreeMap<String, Option<PeerRoute>>> {
        let streams: Vec<_> = (self.links.iter())
            .filter_map(|((site, _), link)| Some((site.as_str(), &link.stream.as_ref()?.peers)))
            .collect();
        let sites = streams.iter().flat_map(|(_, peers)| peers.keys());
        let route = |peer: &String| {
            let seen = streams.iter().filter_map(|(at, peers)| Some((*at, (*peers.get(peer)?)?)));
            choose_route(&self.attach.site, peer, &seen.collect::<Vec<_>>())
        };
        (!streams.is_empty()).then(|| sites.map(|peer| (peer.clone(), route(peer))).collect())
    }

    /// Sends `message` to the site `peer`, through a node at one of the two sites if possible. Drops it
    /// if there is no route or room, because Asterisk retransmits.
    pub fn send(&mut self, peer: &str, message: String) {
        let usable = self.links.iter_mut().filter_map(|((at, _), link)| {
            let stream = link.stream.as_mut()?;
            (*stream.peers.get(peer)?).map(|_| ((at != peer, *at != self.attach.site), stream))
        });
        if let Some((_, stream)) = usable.min_by_key(|(rank, _)| *rank) {
            let datagram = SipDatagram { site: peer.to_owned(), message: message.into() };
            _ = stream.sender.try_send(SiteTrunkRequest { request: Some(Request::Send(datagram)) });
        }
    }
}

/// Chooses among the media addresses of `peer`, each with the site of the node that reports it. A local
/// node sees the peer as the local PBX does, and the peer's own node does not see its NAT.
fn choose_route(own_site: &str, peer: &str, seen: &[(&str, IpAddr)]) -> Option<PeerRoute> {
    let (_, media_address) = *seen.iter().min_by_key(|(at, _)| (*at != own_site, *at == peer))?;
    let is_direct = seen.iter().any(|(at, _)| [own_site, peer].contains(at));
    Some(PeerRoute { media_address, is_direct })
}

async fn keep_stream(
    identity: Arc<Identity>,
    node: NodeAddress,
    attach: SiteTrunkAttach,
    updates: mpsc::Sender<StreamUpdate>,
) {
    let mut has_warned = false;
    loop {
        let ended = run_stream(&identity, &node, attach.clone(), &updates).await;
        if updates.send(StreamUpdate::State(node.clone(), None)).await.is_err() {
            return;
        }
        let error = ended.err().unwrap_or_else(|| "the node closed the stream".into());
        let code = error.downcast_ref::<Status>().map(Status::code);
        // The last two are normal until an upgrade is finalised.
        let is_rejected = matches!(
            code,
            Some(Code::PermissionDenied | Code::FailedPrecondition | Code::Unimplemented)
        );
        if code == Some(Code::PermissionDenied) && !has_warned {
            tracing::warn!(node = node.1, %error, "node refuses to relay calls between sites");
            has_warned = true;
        }
        tracing::debug!(node = node.1, %error, "relay stream closed");
        sleep(if is_rejected { REJECTED_DELAY } else { RETRY_DELAY }).await;
    }
}

async fn run_stream(
    identity: &Identity,
    node: &NodeAddress,
    attach: SiteTrunkAttach,
    updates: &mpsc::Sender<StreamUpdate>,
) -> Result<(), BoxError> {
    // A new connection, because the previous one may date from before a change of address.
    let client = Client::only_at(identity, slice::from_ref(&node.1), CALL_TIMEOUT)?;
    let connection = client.nodes().next().ok_or("the node has no address")?.1.clone();
    let (mut sender, requests) = channel(BACKLOG_MAX);
    sender.try_send(SiteTrunkRequest { request: Some(Request::Attach(attach)) })?;
    let mut trunks = SiteTrunksClient::new(connection);
    let mut events = timeout(CALL_TIMEOUT, trunks.relay(requests)).await??.into_inner();
    let node_ip = lookup_host(&node.1).await?.next().map(|address| address.ip());
    while let Some(event) = timeout(SILENCE_TIMEOUT, events.message()).await?? {
        let update = match event.event {
            Some(Event::Received(datagram)) => StreamUpdate::Received(datagram),
            Some(Event::Peers(list)) => {
                let peers =
                    list.peers.into_iter().map(|peer| resolve_peer(peer, node_ip)).collect();
                StreamUpdate::State(
                    node.clone(),
                    Some(NodeStream { sender: sender.clone(), peers }),
                )
            }
            None => continue,
        };
        updates.send(update).await.map_err(|_| "the relay has stopped")?;
    }
    Ok(())
}

/// Parses a peer's media address. A peer that reaches a node from localhost is on that node's machine.
fn resolve_peer(peer: SiteTrunkPeer, node_ip: Option<IpAddr>) -> (String, Option<IpAddr>) {
    let address = peer.media_address.and_then(|address| address.parse::<IpAddr>().ok());
    let is_localhost =
        address.is_some_and(|it| it == Ipv4Addr::LOCALHOST || it == Ipv6Addr::LOCALHOST);
    (peer.site, if is_localhost { node_ip } else { address })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn media_address_is_the_one_seen_from_nearest_the_local_pbx() {
        let seen =
            [("kyiv", [10, 8, 0, 2]), ("odesa", [203, 0, 113, 2]), ("lviv", [192, 168, 0, 2])];
        let mut seen = seen.map(|(at, address)| (at, IpAddr::from(address))).to_vec();
        seen.reverse();
        let odesa = choose_route("kyiv", "lviv", &seen[1..2]).expect("a route");
        assert!(!odesa.is_direct);
        while let Some((_, media_address)) = seen.last().copied() {
            let route = PeerRoute { media_address, is_direct: true };
            assert_eq!(choose_route("kyiv", "lviv", &seen), Some(route));
            seen.pop();
        }
        assert_eq!(choose_route("kyiv", "lviv", &seen), None);
    }

    #[test]
    fn peer_on_the_machine_of_a_node_has_its_address() {
        let node = Some(IpAddr::from([192, 0, 2, 1]));
        for (reported, expected) in
            [("127.0.0.1", node), ("::1", node), ("192.0.2.7", Some([192, 0, 2, 7].into()))]
        {
            let peer = SiteTrunkPeer { site: "lviv".into(), media_address: Some(reported.into()) };
            assert_eq!(resolve_peer(peer, node).1, expected);
        }
    }
}
