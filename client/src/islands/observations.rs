//! Accumulates an ingress's observations of the nodes over successive polls.

use std::collections::BTreeMap;

use proto::api::v1 as api;
use proto::api::v1::island_status::State;

use super::decision::{ObservedCluster, ObservedNode, has_rejoined, island_epoch_in_state};

/// How long after startup an ingress may still find existing calls that belong to an island, in ms.
const INGRESS_STARTUP_MS: u64 = 5_000;
/// How long a new ingress waits for its local nodes, which may have started at the same time.
const LOCAL_NODES_WAIT_MS: u64 = 3_000;

/// Accumulates successive polls of the nodes into the input of [`decide`](super::decide).
#[derive(Debug)]
pub struct PollHistory {
    ingress: String,
    site: String,
    has_callers: bool,
    /// The time of the first poll in ms, or `None` if there has been none.
    first_ms: Option<u64>,
    last_ms: Option<u64>,
    /// The endpoints of the local nodes. Empty if unknown.
    local_endpoints: Vec<String>,
    /// The latest observation of each node, keyed by endpoint.
    nodes: BTreeMap<String, NodeObservation>,
}

/// A node's last response and its time. Also records since when the node has been responding, its
/// site has been reconnected, and its ended island has been able to merge.
#[derive(Debug)]
struct NodeObservation {
    status: api::GetIslandResponse,
    at_ms: u64,
    since_ms: u64,
    rejoined_since_ms: Option<u64>,
    merging_since_ms: Option<u64>,
}

impl PollHistory {
    /// Creates a tracker for the ingress `ingress` at `site`. For `has_callers`, see
    /// [`ObservedCluster`].
    pub fn new(ingress: &str, site: &str, has_callers: bool) -> Self {
        let (ingress, site) = (ingress.to_owned(), site.to_owned());
        let (local_endpoints, nodes) = (Vec::new(), BTreeMap::new());
        Self { ingress, site, has_callers, first_ms: None, last_ms: None, local_endpoints, nodes }
    }

    /// Sets the endpoints of the local nodes. Any of them may host an island, and none knows about
    /// another's.
    #[doc(alias = "set_local_endpoints")]
    pub fn note_city(&mut self, endpoints: Vec<String>) {
        self.local_endpoints = endpoints;
    }

    /// Returns whether all local nodes have responded, so that any local island is known.
    fn has_all_local_responses(&self) -> bool {
        self.nodes.values().any(|observation| observation.status.site == self.site)
            && self.local_endpoints.iter().all(|endpoint| self.nodes.contains_key(endpoint))
    }

    /// Returns whether the ingress is still waiting for a local node.
    fn is_awaiting_local_node(&self) -> bool {
        let waited_ms = self.last_ms.zip(self.first_ms).map_or(0, |(last, first)| last - first);
        !self.has_all_local_responses() && waited_ms < LOCAL_NODES_WAIT_MS
    }

    /// Returns whether no further response from the `node_count` nodes could reveal where existing
    /// calls belong.
    ///
    /// This holds once the wait for local nodes is over or all nodes have responded. It also holds
    /// if none has responded: then either there is no quorum that the calls could wrongly move to,
    /// or the nodes do not support islands.
    pub fn are_complete(&self, node_count: usize) -> bool {
        !self.is_awaiting_local_node() || self.nodes.is_empty() || self.nodes.len() >= node_count
    }

    /// Adds the responses of one poll ([`Client::islands`](crate::Client::islands)) and returns the
    /// resulting view. `now_ms` must be monotonic. For `carried_out_ms`, see [`ObservedCluster`].
    #[doc(alias = "record_poll")]
    pub fn take(
        &mut self,
        now_ms: u64,
        responses: Vec<(String, api::GetIslandResponse)>,
        carried_out_ms: Option<u64>,
    ) -> ObservedCluster {
        let (first_ms, last_ms) =
            (*self.first_ms.get_or_insert(now_ms), self.last_ms.replace(now_ms));
        let is_new = !self.has_all_local_responses()
            && now_ms.saturating_sub(first_ms) <= INGRESS_STARTUP_MS;
        for (address, status) in responses {
            let before =
                self.nodes.get(&address).filter(|observation| Some(observation.at_ms) == last_ms);
            let since_ms = before.map_or(now_ms, |observation| observation.since_ms);
            let since =
                |condition: bool, before: Option<u64>| condition.then(|| before.unwrap_or(now_ms));
            let is_back = has_rejoined(&status);
            let rejoined_since_ms =
                since(is_back, before.and_then(|observation| observation.rejoined_since_ms));
            let gives_back = is_back && island_epoch_in_state(&status, State::Ended).is_some();
            let merging_since_ms =
                since(gives_back, before.and_then(|observation| observation.merging_since_ms));
            let observation = NodeObservation {
                status,
                at_ms: now_ms,
                since_ms,
                rejoined_since_ms,
                merging_since_ms,
            };
            self.nodes.insert(address, observation);
        }
        let nodes = self.nodes.iter().map(|(address, observation)| ObservedNode {
            address: address.clone(),
            says: observation.status.clone(),
            answers_for_ms: observation.at_ms.saturating_sub(observation.since_ms),
            silent_ms: now_ms.saturating_sub(observation.at_ms),
            back_ms: observation
                .rejoined_since_ms
                .map_or(0, |since_ms| observation.at_ms - since_ms),
            gives_back_ms: observation
                .merging_since_ms
                .map_or(0, |since_ms| observation.at_ms - since_ms),
        });
        ObservedCluster {
            front_end: self.ingress.clone(),
            site: self.site.clone(),
            has_callers: self.has_callers,
            is_new,
            awaits_city: self.is_awaiting_local_node(),
            carried_out_ms,
            nodes: nodes.collect(),
        }
    }
}
