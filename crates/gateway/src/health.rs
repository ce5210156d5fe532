//! The state of the gateway's services and connections, and the readiness that follows from it.
//!
//! Readiness does not require a quorum. All gateways lose the quorum together, so a load balancer
//! would remove them all, although they still serve reads, the web app and islands.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Mutex, PoisonError};
use std::time::Duration;

use monitoring::Readiness;
use proto::api::v1::GetIslandResponse;
use telephony::ConnectorStatus;
use tokio::time::Instant;

/// How long a node's last response, or the last confirmed quorum, counts as current. It spans an
/// election and a few lost polls.
const OBSERVATION_LIFETIME: Duration = Duration::from_secs(5);

#[derive(Debug, Default)]
pub(crate) struct Health {
    pub has_http: bool,
    pub has_connector: bool,
    pub has_chat: bool,
    pub connector: ConnectorStatus,
    is_http_listening: AtomicBool,
    is_chat_listening: AtomicBool,
    cluster: Mutex<ClusterHealth>,
}

/// The result of polling the nodes.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct ClusterHealth {
    /// The number of nodes that responded to the last poll.
    pub reachable_nodes: u64,
    pub is_island: bool,
    last_response: Option<Instant>,
    last_quorum: Option<Instant>,
}

impl ClusterHealth {
    pub fn has_quorum(&self) -> bool {
        is_current(self.last_quorum)
    }
}

fn is_current(observed: Option<Instant>) -> bool {
    observed.is_some_and(|at| at.elapsed() <= OBSERVATION_LIFETIME)
}

impl Health {
    pub fn new(has_http: bool, has_connector: bool, has_chat: bool) -> Self {
        Self { has_http, has_connector, has_chat, ..Self::default() }
    }

    pub fn cluster(&self) -> ClusterHealth {
        // Poisoning is harmless: any combination of values is valid.
        *self.cluster.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records the nodes' responses to one poll.
    pub fn record_poll(&self, responses: &[(String, GetIslandResponse)]) {
        let now = Instant::now();
        let quorum_age_ms = responses.iter().filter_map(|(_, status)| status.heard_ms).min();
        let quorum = quorum_age_ms.and_then(|age| now.checked_sub(Duration::from_millis(age)));
        let mut cluster = self.cluster.lock().unwrap_or_else(PoisonError::into_inner);
        cluster.reachable_nodes = responses.len() as u64;
        cluster.last_quorum = cluster.last_quorum.max(quorum);
        if !responses.is_empty() {
            cluster.last_response = Some(now);
        }
    }

    pub fn set_island(&self, is_island: bool) {
        self.cluster.lock().unwrap_or_else(PoisonError::into_inner).is_island = is_island;
    }

    pub fn mark_http_listening(&self) {
        self.is_http_listening.store(true, Ordering::Relaxed);
    }

    pub fn mark_chat_listening(&self) {
        self.is_chat_listening.store(true, Ordering::Relaxed);
    }

    /// Returns the answer to `/readyz`. Asterisk counts only if the gateway has no HTTP listener,
    /// because a PBX outage must not take chats, e-mails and dashboards offline. Likewise, the chat
    /// counts only without the HTTP API. Mailboxes and bots never count.
    pub fn readiness(&self) -> Readiness {
        let cluster = self.cluster();
        if !is_current(cluster.last_response) {
            Readiness::NotReady("no node is reachable")
        } else if self.has_http && !self.is_http_listening.load(Ordering::Relaxed) {
            Readiness::NotReady("the HTTP server is not listening")
        } else if self.has_chat && !self.has_http && !self.is_chat_listening.load(Ordering::Relaxed)
        {
            Readiness::NotReady("the chat server is not listening")
        } else if self.has_connector
            && !self.has_http
            && !self.has_chat
            && !self.connector.is_connected()
        {
            Readiness::NotReady("Asterisk is not connected")
        } else if cluster.has_quorum() {
            Readiness::Ready
        } else {
            Readiness::WithoutQuorum
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn poll(health: &Health, quorum_age_ms: u64) -> Readiness {
        let status = GetIslandResponse { heard_ms: Some(quorum_age_ms), ..Default::default() };
        health.record_poll(&[(String::new(), status)]);
        health.readiness()
    }

    #[tokio::test(start_paused = true)]
    async fn http_gateway_needs_a_node_but_neither_quorum_nor_asterisk() {
        let health = Health::new(true, true, true);
        assert_eq!(poll(&health, 0), Readiness::NotReady("the HTTP server is not listening"));
        health.mark_http_listening();
        health.record_poll(&[]);
        assert_eq!(health.readiness(), Readiness::Ready, "one lost poll is tolerated");
        tokio::time::advance(2 * OBSERVATION_LIFETIME).await;
        assert_eq!(health.readiness(), Readiness::NotReady("no node is reachable"));
        assert_eq!(poll(&health, 10_000), Readiness::WithoutQuorum);
    }

    #[tokio::test(start_paused = true)]
    async fn written_channels_need_no_asterisk() {
        assert_eq!(poll(&Health::new(false, false, false), 0), Readiness::Ready);
        let health = Health::new(false, true, true);
        assert_eq!(poll(&health, 0), Readiness::NotReady("the chat server is not listening"));
        health.mark_chat_listening();
        assert_eq!(health.readiness(), Readiness::Ready);
    }

    #[tokio::test(start_paused = true)]
    async fn connector_alone_needs_asterisk() {
        let health = Health::new(false, true, false);
        assert_eq!(poll(&health, 0), Readiness::NotReady("Asterisk is not connected"));
    }
}
