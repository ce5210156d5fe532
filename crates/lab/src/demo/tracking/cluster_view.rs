//! Cluster status, polled from the nodes several times a second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use client::answer_bytes_max;
use client::labels::site_state;
use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use tokio::sync::watch;
use tokio::time::{MissedTickBehavior, interval, timeout};
use tonic::transport::Channel;

use super::shared_state::{Phase, wait_for_phase};

/// The interval at which the demo polls the nodes for cluster status.
const POLL_INTERVAL: Duration = Duration::from_millis(200);
/// Timeout for a node's response to a cluster status poll.
const TIMEOUT: Duration = Duration::from_millis(500);

/// One node's response to a cluster status poll.
#[derive(Clone, Debug)]
pub struct NodeResponse {
    pub freshness: api::Freshness,
    /// The cluster as this node sees it.
    pub cluster: api::ClusterStatus,
}

impl NodeResponse {
    /// Returns the applied index and state hash, or `None` if the node has halted.
    pub fn state(&self) -> Option<(u64, &str)> {
        let Self { freshness, cluster } = self;
        freshness.halted.is_none().then_some((freshness.applied, &cluster.state_hash))
    }
}

/// The nodes' latest responses to the cluster status poll.
#[derive(Clone, Debug, Default)]
pub struct ClusterView {
    /// Responses by node. Unresponsive nodes are absent.
    pub nodes: BTreeMap<u64, NodeResponse>,
    /// The queues, read from the most up-to-date node.
    pub queues: Vec<api::QueueStatus>,
}

impl ClusterView {
    /// Returns the response of the most up-to-date node.
    pub fn freshest(&self) -> Option<&NodeResponse> {
        let response = self.nodes.values().filter(|response| response.freshness.halted.is_none());
        response.max_by_key(|response| (response.freshness.applied, response.freshness.term))
    }

    /// Returns the leader and its term according to the nodes in the latest term, preferring the
    /// leader's own view.
    pub fn leader(&self) -> Option<(u64, u64)> {
        let leaders = self.nodes.values().filter_map(|response| {
            let api::Freshness { term, leader, .. } = response.freshness;
            Some((term, response.freshness.part() == api::Part::Leader, leader?))
        });
        leaders.max().map(|(term, _, leader)| (leader, term))
    }

    /// Returns a node's site.
    pub fn site(&self, node: u64) -> Option<String> {
        let nodes = &self.freshest()?.cluster.nodes;
        nodes.iter().find(|status| status.node == node).map(|status| status.site.clone())
    }

    /// Returns the label of a site's state, or `None` if no node responded.
    pub fn state(&self, site: &str) -> Option<&'static str> {
        self.freshest()?.cluster.sites.iter().find(|status| status.id == site).map(state_label)
    }

    /// Returns whether `site` is active, so that its agents receive offers.
    pub fn is_in_service(&self, site: &str) -> bool {
        self.state(site) == Some("active")
    }
}

/// Returns the label of a site's state.
pub(crate) fn state_label(site: &api::SiteStatus) -> &'static str {
    site_state(site.state.as_ref())
}

/// A read client for each node, in node order starting at 1.
#[derive(Clone, Debug)]
pub struct Readers(Vec<ReadsClient<Channel>>);

impl Readers {
    /// Creates readers from the nodes' channels, in node order.
    pub fn new(channels: impl IntoIterator<Item = Channel>) -> Self {
        let reader =
            |channel| ReadsClient::new(channel).max_decoding_message_size(answer_bytes_max());
        Self(channels.into_iter().map(reader).collect())
    }

    /// Polls all nodes.
    pub async fn poll(&self) -> ClusterView {
        let requests = self.0.iter().zip(1_u64..).map(|(reader, node)| async move {
            let request = api::GetClusterRequest { linearizable: false };
            let mut reader = reader.clone();
            let answer = timeout(TIMEOUT, reader.get_cluster(request)).await;
            let api::GetClusterResponse { freshness, cluster } = answer.ok()?.ok()?.into_inner();
            Some((node, NodeResponse { freshness: freshness?, cluster: cluster? }))
        });
        // A node with a missing, late or incomplete response is shown as unreachable.
        let nodes: BTreeMap<_, _> = join_all(requests).await.into_iter().flatten().collect();
        let mut cluster_view = ClusterView { nodes, queues: Vec::new() };
        let best = cluster_view.freshest().map(|response| response.freshness.node);
        let reader = best.and_then(|node| self.0.get(usize::try_from(node).ok()?.checked_sub(1)?));
        if let Some(reader) = reader {
            let mut reader = reader.clone();
            let request = api::ListQueuesRequest::default();
            if let Ok(Ok(answer)) = timeout(TIMEOUT, reader.list_queues(request)).await {
                cluster_view.queues = answer.into_inner().queues;
            }
        }
        cluster_view
    }
}

/// Polls the nodes and publishes the results to `cluster_view` until the demo ends.
pub(crate) async fn watch_nodes(
    readers: Readers,
    cluster_view: watch::Sender<Arc<ClusterView>>,
    mut phase: watch::Receiver<Phase>,
) {
    let mut ticks = interval(POLL_INTERVAL);
    ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            _ = ticks.tick() => {
                cluster_view.send_replace(Arc::new(readers.poll().await));
            }
            () = wait_for_phase(&mut phase, Phase::Over) => return,
        }
    }
}
