//! Tracks when this node last confirmed a quorum.
//!
//! Heartbeats are not enough, since a follower may still reach a leader that has lost its quorum.
//! The node therefore requests the commit index, which the leader returns only after a quorum has
//! responded.

use std::sync::{Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::codec::island_from_stored;
use acd::island::Island;
use futures::future::join_all;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::GetIslandRequest;
use proto::api::v1::island_status::State;

use super::Islands;
use crate::node::{NORMAL_LAG_MAX, Node};
use crate::raft::{Member, NodeId};

/// Interval between quorum probes.
const PROBE_INTERVAL: Duration = Duration::from_secs(1);
/// Timeout for a quorum probe, covering the follower's request to the leader and the leader's round
/// trip to a quorum.
const PROBE_TIMEOUT: Duration = Duration::from_secs(2);
/// Timeout for asking the other nodes at this site whether they are running an island.
const SITE_PEERS_TIMEOUT: Duration = Duration::from_secs(1);
/// The quorum counts as lost if it has not been confirmed for this long.
pub(super) const QUORUM_LOSS_TIMEOUT: Duration = Duration::from_secs(3);

/// The results of recent quorum probes.
pub(super) struct QuorumTracker<RT: AsyncRuntime>(Mutex<QuorumProbes<RT::Instant>>);

struct QuorumProbes<I> {
    last_confirmed: Option<I>,
    /// The start of the current uninterrupted period with a quorum.
    quorum_since: Option<I>,
    /// When this node was last caught up with the commit index.
    caught_up_at: Option<I>,
    /// Whether quorum probes are being sent, which happens only while island mode is in use.
    is_running: bool,
}

impl<RT: AsyncRuntime> Default for QuorumTracker<RT> {
    fn default() -> Self {
        let probes = QuorumProbes {
            last_confirmed: None,
            quorum_since: None,
            caught_up_at: None,
            is_running: false,
        };
        Self(Mutex::new(probes))
    }
}

impl<RT: AsyncRuntime> QuorumTracker<RT> {
    fn lock_probes(&self) -> MutexGuard<'_, QuorumProbes<RT::Instant>> {
        // Poisoning is harmless: each update is one or two assignments.
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts probing, seeded with Raft's last quorum confirmation so that a single failed probe
    /// does not look like a long partition.
    fn resume(&self, node: &Node<RT>) {
        if self.is_running() {
            return;
        }
        let freshness = node.freshness();
        if let Some(age) = freshness.age {
            self.record(RT::Instant::now() - age, freshness.lag <= NORMAL_LAG_MAX);
        }
        self.lock_probes().is_running = true;
    }

    /// Returns whether quorum probes are being sent, and hence whether their results are current.
    pub fn is_running(&self) -> bool {
        self.lock_probes().is_running
    }

    /// Probes for a quorum and records the result.
    pub async fn probe(&self, node: &Node<RT>) {
        let asked = RT::Instant::now();
        let committed = RT::timeout(PROBE_TIMEOUT, node.commit_index()).await;
        let Ok(Ok(committed)) = committed else { return };
        self.record(asked, node.state().last_applied() + NORMAL_LAG_MAX >= committed);
    }

    /// Records that a quorum existed at `probed_at`, and whether this node had caught up with the
    /// commit index.
    fn record(&self, probed_at: RT::Instant, is_caught_up: bool) {
        let mut signs = self.lock_probes();
        let is_known = |confirmed: RT::Instant| {
            probed_at.saturating_duration_since(confirmed) <= QUORUM_LOSS_TIMEOUT
        };
        if !signs.last_confirmed.is_some_and(is_known) {
            signs.quorum_since = Some(probed_at);
        }
        signs.last_confirmed = Some(probed_at);
        if is_caught_up {
            signs.caught_up_at = Some(probed_at);
        }
    }

    /// Returns the time since a quorum was last confirmed, or `None` if none has been since
    /// startup.
    pub fn quorum_age(&self) -> Option<Duration> {
        let confirmed = self.lock_probes().last_confirmed?;
        Some(RT::Instant::now().saturating_duration_since(confirmed))
    }

    /// Returns how long the quorum has been continuously available, or `None` if it is lost.
    pub fn quorum_duration(&self) -> Option<Duration> {
        let QuorumProbes { last_confirmed, quorum_since, .. } = *self.lock_probes();
        let now = RT::Instant::now();
        let has_quorum = now.saturating_duration_since(last_confirmed?) <= QUORUM_LOSS_TIMEOUT;
        has_quorum.then_some(now.saturating_duration_since(quorum_since?))
    }

    /// Returns whether a quorum was confirmed after `instant`.
    pub fn is_confirmed_since(&self, instant: RT::Instant) -> bool {
        self.lock_probes().last_confirmed.is_some_and(|confirmed| confirmed > instant)
    }

    /// Returns how stale this node's state was when it last confirmed a quorum, or `None` if it has
    /// not caught up since startup.
    pub fn staleness(&self) -> Option<Duration> {
        let QuorumProbes { last_confirmed, caught_up_at, .. } = *self.lock_probes();
        Some(last_confirmed?.saturating_duration_since(caught_up_at?))
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Probes for a quorum until the future is dropped.
    pub(super) async fn run_quorum_probes(&self, node: &Node<RT>) {
        loop {
            // Skip probing unless island mode is in use somewhere.
            if self.is_island_possible(node) {
                self.shared.quorum.resume(node);
                self.shared.quorum.probe(node).await;
                self.refresh_peer_islands(node).await;
            } else {
                self.shared.quorum.lock_probes().is_running = false;
            }
            RT::sleep(PROBE_INTERVAL).await;
        }
    }

    /// Refreshes the list of islands on other nodes at this site. The list is empty while there is
    /// a quorum.
    pub(super) async fn refresh_peer_islands(&self, node: &Node<RT>) {
        let is_lost =
            self.shared.quorum.quorum_age().is_none_or(|confirmed| confirmed > QUORUM_LOSS_TIMEOUT);
        let islands = if is_lost { query_peer_islands(node).await } else { Vec::new() };
        *self.shared.peer_islands.lock().unwrap_or_else(PoisonError::into_inner) = islands;
    }
}

/// Returns the reachable nodes at this site that have an island, each with its island.
async fn query_peer_islands<RT: AsyncRuntime>(node: &Node<RT>) -> Vec<(NodeId, Island)> {
    let (peers, directory) = (&node.leadership().peers, node.directory());
    let mut others = directory.other_members();
    others.retain(|(_, member)| member.site == directory.own_identity().site);
    let query = |(number, member): (NodeId, Member)| async move {
        let mut islands = peers.islands_client(number, &member);
        let probe = islands.get_island(GetIslandRequest {});
        let answer = RT::timeout(SITE_PEERS_TIMEOUT, probe).await.ok()?.ok()?;
        let status = answer.into_inner().island?;
        // An ended but unmerged island counts too: only that node has its data, so it resumes there
        // in a new partition.
        let status = Some(status).filter(|status| status.state() != State::GivenBack)?;
        // Nodes send only validated islands, so decoding does not fail.
        Some((number, island_from_stored(status.island?).ok()?))
    };
    join_all(others.into_iter().map(query)).await.into_iter().flatten().collect()
}
