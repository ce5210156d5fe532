//! Island mode: a node whose site is partitioned from the quorum serves the site's own callers and
//! merges the results afterwards. See [`acd::island`] for the rules.
//!
//! ```text
//!                      ┌ ordinary call ──▶ host node, waiting for a quorum ◀── replication ── cluster
//!  gateway ─▶ server ──┤                       │ copy of its state                               ▲
//!                      └ island call ────▶ island node, sole voter of its own log ──── merge ────┘
//! ```
//!
//! - An island is a second node in the same process, running the same code, with one voter and an
//!   ordinary data directory. A panic or a fatal island error stops both nodes, and the next start
//!   resumes from the directory.
//! - Gateways decide when an island starts and ends, since only they control calls and phones. The
//!   node merely rejects unsafe requests and ends islands that the gateways have abandoned.
//! - An island starts from the cluster's state, or from the final state of the last unmerged island
//!   unless the site has since operated without it. It exists once its directory has been renamed
//!   into place.
//! - An island ends with the last entry of its log, so a node that restarts afterwards resumes the
//!   merge and accepts no new work on it.
//! - Finished work is merged as soon as there is a quorum, while the island is still serving, so
//!   that little remains when it ends.

mod host;
mod merge;
mod merge_status;
mod pacing;
mod preconditions;
mod quorum_history;

use std::pin::pin;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};
use std::time::Duration;

use acd::command::{ClusterCommand, Submission};
use acd::ids::{PrincipalId, SiteId};
use acd::island::Island;
use acd::time::Millis;
use futures::future;
use openraft_rt::{AsyncRuntime, Instant as _};
use tokio::sync::{Mutex as Turn, Notify, OnceCell};

pub use self::host::{HostResources, IslandHost, IslandHostError, NewIsland};
use self::merge::PartCursors;
pub use self::merge_status::earliest_record_time;
pub use self::preconditions::{StartConditions, has_calls_to_continue, has_rejoined};
use self::preconditions::{is_island_abandoned, is_past_merge_retention};
use self::quorum_history::QuorumTracker;
use crate::identity::node_principal;
use crate::node::Node;
use crate::raft::NodeId;
use crate::replica::HaltReason;
use crate::rpc::IslandRouter;
use crate::submit::Answer;

/// Minimum delay between a site being declared lost and the site entering island mode. By then the
/// cluster has withdrawn the offers to the site's agents.
const START_DELAY_MIN: Duration = Duration::from_secs(5);
/// Timeout for an island node to become leader, which normally takes about 0.2 s.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for confirming a quorum before a site leaves island mode.
const QUORUM_TIMEOUT: Duration = Duration::from_secs(2);
/// Maximum time that a gateway's request waits for an island's merge to complete. The gateway then
/// retries.
const MERGE_TIMEOUT: Duration = Duration::from_secs(30);

/// Why an island could not be started or ended.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IslandError {
    /// The request was rejected for the given reason.
    #[error("{0}")]
    Rejected(String),
    /// The request failed temporarily and is safe to retry.
    #[error("{0}")]
    Unavailable(String),
    /// There is no such island.
    #[error("this node has no such island")]
    NotFound,
}

/// A cloneable handle that starts, ends and merges a node's islands.
pub struct Islands<RT: AsyncRuntime> {
    shared: Arc<IslandsInner<RT>>,
}

struct IslandsInner<RT: AsyncRuntime> {
    host: Arc<dyn IslandHost<RT>>,
    router: IslandRouter,
    /// How long a site must be unreachable before the cluster declares it lost.
    lost_delay: Duration,
    /// The unmerged islands, oldest first. Only the last can be active.
    unmerged: Mutex<Vec<Arc<UnmergedIsland<RT>>>>,
    /// Whether the islands left on disk by this node's previous run have been loaded.
    is_loaded: AtomicBool,
    /// Serialises starting and ending islands.
    transition_lock: Turn<()>,
    quorum: QuorumTracker<RT>,
    /// The islands of the other reachable nodes at this site.
    peer_islands: Mutex<Vec<(NodeId, Island)>>,
    /// Notified when there is data to merge.
    merge_due: Notify,
}

/// An island that has not been fully merged.
struct UnmergedIsland<RT: AsyncRuntime> {
    epoch: u64,
    node: Node<RT>,
    /// When the island was first observed to have ended.
    ended_at: OnceLock<RT::Instant>,
    /// Whether the island's node is being stopped deliberately.
    is_stopping: AtomicBool,
    stopped: OnceCell<()>,
    /// Cursors to the island's next chunks to merge.
    cursors: Mutex<PartCursors>,
}

impl<RT: AsyncRuntime> UnmergedIsland<RT> {
    /// Returns when this process first observed that the island had ended, or `None` while it is
    /// active.
    fn ended_at(&self) -> Option<RT::Instant> {
        let view = self.node.state().view();
        let is_over = view.centre().island().is_some_and(|own| own.over.is_some());
        is_over.then(|| *self.ended_at.get_or_init(RT::Instant::now))
    }

    /// Returns whether this island has calls that are not yet merged into the cluster, which the
    /// site's next island must therefore take over.
    fn has_calls_to_continue(&self, node: &Node<RT>) -> bool {
        has_calls_to_continue(self.node.state().view().centre(), node.state().view().centre())
    }

    /// Returns whether this island's view of its calls is stale: no ingress is attached to it, and
    /// the cluster state on `node` has fully merged the later islands to which its ingresses moved.
    fn is_superseded(&self, node: &Node<RT>) -> bool {
        self.node.state().view().centre().is_passed_over(node.state().view().centre())
    }
}

/// Returns whether an island is fully merged according to `node`.
fn is_fully_merged<RT: AsyncRuntime>(node: &Node<RT>, epoch: u64) -> bool {
    node.state().view().centre().merge_of(epoch).is_some_and(|given| given.whole)
}

impl<RT: AsyncRuntime> Clone for Islands<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Creates the island manager. `lost_delay` is how long a site must be unreachable before the
    /// cluster declares it lost.
    pub fn new(host: Arc<dyn IslandHost<RT>>, lost_delay: Duration) -> Self {
        let shared = IslandsInner {
            host,
            router: IslandRouter::default(),
            lost_delay,
            unmerged: Mutex::default(),
            is_loaded: AtomicBool::new(false),
            transition_lock: Turn::default(),
            quorum: QuorumTracker::default(),
            peer_islands: Mutex::default(),
            merge_due: Notify::new(),
        };
        Self { shared: Arc::new(shared) }
    }

    /// Returns the router that forwards RPCs to the active island.
    pub fn router(&self) -> &IslandRouter {
        &self.shared.router
    }

    /// Resumes the islands from the previous run and manages all islands until the node shuts down.
    pub fn start(&self, node: &Node<RT>) {
        let router = self.router().clone();
        node.fence().set_hosts_island(move || router.has_open_island());
        let (islands, node) = (self.clone(), node.clone());
        let held_up = node.shutdown().delay_exit();
        drop(RT::spawn(async move {
            islands.load_existing(&node).await;
            let work = future::join(islands.run_quorum_probes(&node), islands.run_merge(&node));
            RT::select2(pin!(node.shutdown().wait()), pin!(work)).await;
            let _turn = islands.shared.transition_lock.lock().await;
            for unmerged in islands.all() {
                islands.stop(&unmerged).await;
            }
            drop(held_up);
        }));
    }

    fn lock_unmerged(&self) -> MutexGuard<'_, Vec<Arc<UnmergedIsland<RT>>>> {
        // Poisoning is harmless: each update is a single insertion or removal.
        self.shared.unmerged.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn all(&self) -> Vec<Arc<UnmergedIsland<RT>>> {
        self.lock_unmerged().clone()
    }

    fn find(&self, epoch: u64) -> Option<Arc<UnmergedIsland<RT>>> {
        self.lock_unmerged().iter().find(|unmerged| unmerged.epoch == epoch).cloned()
    }

    /// Returns the node of an unmerged island.
    pub fn get(&self, epoch: u64) -> Option<Node<RT>> {
        Some(self.find(epoch)?.node.clone())
    }

    /// Returns the node of the latest island, or `None` if all are merged.
    pub fn latest(&self) -> Option<Node<RT>> {
        Some(self.lock_unmerged().last()?.node.clone())
    }

    /// Returns whether the islands left on disk by this node's previous run have been loaded.
    pub fn is_loaded(&self) -> bool {
        self.shared.is_loaded.load(Ordering::Acquire)
    }

    /// Returns how long the node's site must be without a quorum before it enters island mode, or
    /// `None` if island mode is disabled.
    pub fn start_delay(&self, node: &Node<RT>) -> Option<Duration> {
        let Millis(set) = {
            let view = node.state().view();
            view.centre().island_delay(view.centre().site(&site_of(node)?)?)?
        };
        Some(Duration::from_millis(set).max(self.shared.lost_delay + START_DELAY_MIN))
    }

    /// Returns the time since the node last confirmed a quorum, or `None` if it has not done so
    /// since startup.
    pub fn quorum_age(&self, node: &Node<RT>) -> Option<Duration> {
        match self.shared.quorum.is_running() {
            true => self.shared.quorum.quorum_age(),
            false => node.freshness().age,
        }
    }

    /// Returns whether island mode is enabled at any site or this node has an island. Gateways then
    /// query every node for its quorum status.
    fn is_island_possible(&self, node: &Node<RT>) -> bool {
        let has_one = self.latest().is_some();
        let view = node.state().view();
        let mut sites = view.centre().tables().sites();
        has_one || sites.any(|site| site.options.island.is_some())
    }

    // -- Starting an island -----------------------------------------------------------------------

    /// Opens the island directories left by the previous run.
    async fn load_existing(&self, node: &Node<RT>) {
        let _turn = self.shared.transition_lock.lock().await;
        let epochs = self.shared.host.clone().epochs().await.unwrap_or_else(|error| {
            tracing::error!(%error, "failed to list the islands on disk");
            Vec::new()
        });
        let mut found = Vec::new();
        for epoch in epochs {
            match self.open(node, epoch).await {
                Ok(unmerged) => found.push(unmerged),
                Err(error) => tracing::error!(
                    epoch = format!("{epoch:016x}"),
                    %error,
                    "cannot resume or merge this island: keep a copy of its directory and report \
                     the problem"
                ),
            }
        }
        let started = |unmerged: &Arc<UnmergedIsland<RT>>| {
            let view = unmerged.node.state().view();
            (view.centre().island().map(|own| own.island.began), unmerged.epoch)
        };
        found.sort_by_key(started);
        let last = found.last().map(|unmerged| unmerged.epoch);
        for unmerged in &found {
            // An island can be active despite having a successor if it could not be opened when the
            // successor began. The successor is merged after it.
            let has_next = Some(unmerged.epoch) != last;
            let is_former_nodes = unmerged.node.number() != node.number();
            if unmerged.ended_at().is_none()
                && (has_next || is_former_nodes)
                && let Some(end) = end_command(&unmerged.node)
            {
                let (epoch, answer) =
                    (format!("{:016x}", unmerged.epoch), unmerged.node.call(&end).await);
                tracing::warn!(epoch, ?answer, "island resumed for merging only");
            }
            if unmerged.ended_at().is_some() {
                self.stop(unmerged).await;
            }
        }
        self.lock_unmerged().extend(found);
        self.shared.is_loaded.store(true, Ordering::Release);
    }

    /// Starts an island's node and waits until it is the leader.
    async fn open(
        &self,
        node: &Node<RT>,
        epoch: u64,
    ) -> Result<Arc<UnmergedIsland<RT>>, IslandHostError> {
        let island_host = HostResources {
            epoch,
            router: self.shared.router.clone(),
            state: node.state().clone(),
            records: node.records().clone(),
            assets: node.assets().store().clone(),
        };
        let island = self.shared.host.clone().open(island_host).await?;
        let unmerged = Arc::new(UnmergedIsland {
            epoch,
            node: island,
            ended_at: OnceLock::new(),
            is_stopping: AtomicBool::new(false),
            stopped: OnceCell::new(),
            cursors: Mutex::default(),
        });
        let leads =
            RT::timeout(ELECTION_TIMEOUT, unmerged.node.streams().wait_admitting()).await.is_ok();
        let (existing, over) = {
            let view = unmerged.node.state().view();
            let own = view.centre().island();
            (own.map(|own| own.island.epoch), own.and_then(|own| own.over))
        };
        let why = if !leads || existing != Some(epoch) {
            "the island's node is not the leader, or its log is not an island log"
        } else if over.is_some_and(|over| is_past_merge_retention(over, node.wall_ms())) {
            "the island ended more than a year ago: the cluster may already have merged it and \
             no longer have a record of that"
        } else {
            self.supervise(node, &unmerged);
            return Ok(unmerged);
        };
        self.stop(&unmerged).await;
        Err(why.into())
    }

    /// Halts the host node if the island's node fails. The island resumes on the next start.
    fn supervise(&self, node: &Node<RT>, unmerged: &Arc<UnmergedIsland<RT>>) {
        let (state, unmerged) = (node.state().clone(), unmerged.clone());
        drop(RT::spawn(async move {
            let why = unmerged.node.wait_for_failure().await;
            if !unmerged.is_stopping.load(Ordering::Acquire) {
                tracing::error!(why, "the island node failed");
                state.halt(HaltReason::TaskEnded { task: "the island node" });
            }
        }));
    }

    /// Returns why this node would currently reject a request from `requester` to start an island,
    /// or `None` if it would accept.
    pub fn rejection_reason(
        &self,
        node: &Node<RT>,
        requester: &PrincipalId,
        by_operator: bool,
    ) -> Option<String> {
        let last = self.lock_unmerged().last().cloned();
        let has_unmerged_calls = last
            .as_ref()
            .is_some_and(|last| last.ended_at().is_some() && last.has_calls_to_continue(node));
        let ended_by = last.and_then(|last| {
            let at = last.ended_at()?;
            let by = last.node.state().view().centre().island()?.ended_by.clone()?;
            (!self.shared.quorum.is_confirmed_since(at)).then(|| by.to_string())
        });
        let peer_islands =
            self.shared.peer_islands.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let quorum_age = self.quorum_age(node);
        let view = node.state().view();
        let conditions = StartConditions {
            centre: view.centre(),
            node: acd::ids::NodeId(node.number()),
            has_halted: node.state().halt_reason().is_some(),
            quorum_age,
            staleness: self.shared.quorum.staleness(),
            wall_ms: node.wall_ms(),
            requester: requester.as_str(),
            by_operator,
            ended_by,
            has_unmerged_calls,
            peer_islands,
        };
        conditions.refusal()
    }

    /// Starts an island unless one is already active, and returns the active island's epoch.
    ///
    /// A new island gets `epoch` and applies `first_command` first.
    ///
    /// # Errors
    ///
    /// Returns [`IslandError::Rejected`] or [`IslandError::Unavailable`].
    pub async fn begin(
        &self,
        node: &Node<RT>,
        requester: PrincipalId,
        epoch: u64,
        first_command: Submission,
    ) -> Result<u64, IslandError> {
        let (islands, node) = (self.clone(), node.clone());
        // Spawn a task so that cancellation cannot leave a half-created island.
        let started =
            RT::spawn(
                async move { islands.begin_now(&node, &requester, epoch, first_command).await },
            );
        started.await.unwrap_or_else(|_| Err(unavailable("this node is stopping")))
    }

    async fn begin_now(
        &self,
        node: &Node<RT>,
        requester: &PrincipalId,
        epoch: u64,
        isolated: Submission,
    ) -> Result<u64, IslandError> {
        let _turn = self.shared.transition_lock.lock().await;
        if node.shutdown().is_triggered() {
            return Err(unavailable("this node is stopping"));
        }
        let last = self.lock_unmerged().last().cloned();
        if let Some(serves) = last.as_ref().filter(|last| last.ended_at().is_none()) {
            if serves.is_superseded(node) {
                self.shared.merge_due.notify_one();
                return Err(unavailable("an outdated island must end first"));
            }
            return Ok(serves.epoch);
        }
        // Refresh the cached status, which may be a second old or not yet probed.
        if self.shared.quorum.quorum_age().is_none() {
            self.shared.quorum.probe(node).await;
        }
        self.refresh_peer_islands(node).await;
        if let Some(why) = self.rejection_reason(node, requester, isolated.request.is_some()) {
            return Err(IslandError::Rejected(why));
        }
        let before = last.filter(|last| last.has_calls_to_continue(node));
        let base = before.map_or_else(|| node.state().clone(), |last| last.node.state().clone());
        let stamp = node.local_log_time();
        let prepared =
            RT::spawn_blocking(move || NewIsland::prepare(&base, epoch, stamp, isolated));
        let prepared = prepared.await.map_err(|error| unavailable(&error.to_string()))?;
        let new = prepared.map_err(IslandError::Rejected)?;
        let started = RT::Instant::now();
        let opened = async {
            self.shared.host.clone().create(new).await?;
            let opened = self.open(node, epoch).await;
            if opened.is_err() {
                // The island has served no calls, and the next attempt creates a new one.
                self.delete(epoch).await;
            }
            opened
        };
        let unmerged = opened.await.map_err(|error| {
            tracing::error!(%error, "failed to enter island mode");
            unavailable(&format!("failed to enter island mode: {error}"))
        })?;
        let took_ms = RT::Instant::now().saturating_duration_since(started).as_millis() as u64;
        tracing::warn!(
            epoch = format!("{epoch:016x}"),
            took_ms,
            "site is partitioned from the quorum; entered island mode to serve local callers"
        );
        self.lock_unmerged().push(unmerged);
        Ok(epoch)
    }

    // -- Ending an island -------------------------------------------------------------------------

    /// Ends an island. Idempotent.
    ///
    /// `end` is the command, issued by this node or by an operator. Only an operator can end an
    /// island without a quorum.
    ///
    /// # Errors
    ///
    /// Returns an [`IslandError`] if the island is unknown or cannot be ended now.
    pub async fn end(
        &self,
        node: &Node<RT>,
        epoch: u64,
        end: Submission,
    ) -> Result<(), IslandError> {
        let (islands, node) = (self.clone(), node.clone());
        // Spawn a task so that the operation survives cancellation.
        let ended = RT::spawn(async move { islands.end_now(&node, epoch, end).await });
        ended.await.unwrap_or_else(|_| Err(unavailable("this node is stopping")))
    }

    async fn end_now(
        &self,
        node: &Node<RT>,
        epoch: u64,
        end: Submission,
    ) -> Result<(), IslandError> {
        let _turn = self.shared.transition_lock.lock().await;
        let Some(unmerged) = self.find(epoch) else { return Err(IslandError::NotFound) };
        if unmerged.ended_at().is_none() {
            // Skip the check if the site has operated without this island: it has been back since,
            // but may be partitioned again.
            if end.request.is_none() && !unmerged.is_superseded(node) {
                self.check_site_restored(node).await?;
            }
            match unmerged.node.call(&end).await {
                Answer::Committed { .. } => {}
                Answer::Rejected { message, .. } => return Err(IslandError::Rejected(message)),
                Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                    return Err(IslandError::Unavailable(message));
                }
            }
            let epoch = format!("{epoch:016x}");
            tracing::warn!(epoch, "left island mode");
        }
        // Also do this on a retry, in case the earlier attempt got no answer.
        self.shared.merge_due.notify_one();
        self.stop(&unmerged).await;
        Ok(())
    }

    /// Ends an island that is still active long after its site rejoined the cluster, because the
    /// gateways that should end it are gone or never connected.
    async fn end_abandoned(&self, node: &Node<RT>, unmerged: &UnmergedIsland<RT>) {
        let is_left = {
            let (view, site) = (node.state().view(), site_of(node));
            let site = site.as_ref().and_then(|site| view.centre().site(site));
            site.is_some_and(|site| is_island_abandoned(site, self.shared.quorum.quorum_duration()))
        };
        if (is_left || unmerged.is_superseded(node))
            && unmerged.ended_at().is_none()
            && let Some(end) = end_command(&unmerged.node)
            && let Err(error) = self.end(node, unmerged.epoch, end).await
        {
            tracing::warn!(%error, "failed to leave island mode");
        }
    }

    /// Checks with the quorum that the site is back in service.
    async fn check_site_restored(&self, node: &Node<RT>) -> Result<(), IslandError> {
        let refused = |why: &str| Err(IslandError::Rejected(why.to_owned()));
        let Some(site) = site_of(node) else {
            return refused("this node does not belong to a site yet");
        };
        let is_active = match RT::timeout(QUORUM_TIMEOUT, node.catch_up()).await {
            Ok(Ok(view)) => view.centre().site(&site).is_some_and(has_rejoined),
            _ => return refused("this node cannot reach a quorum: island mode continues"),
        };
        match is_active {
            true => Ok(()),
            false => refused("the site is not back in service yet: island mode continues"),
        }
    }

    /// Waits until this node sees the island as fully merged.
    ///
    /// # Errors
    ///
    /// Returns `IslandError::Unavailable` on timeout.
    pub async fn wait_merged(&self, node: &Node<RT>, epoch: u64) -> Result<(), IslandError> {
        let merged = async {
            loop {
                let mut applied = pin!(node.state().next_applied());
                applied.as_mut().enable();
                if is_fully_merged(node, epoch) {
                    return;
                }
                applied.await;
            }
        };
        let in_time = RT::timeout(MERGE_TIMEOUT, merged).await;
        in_time
            .map_err(|_| unavailable("the island has not been fully merged into the cluster yet"))
    }

    /// Stops an island's node. Its state and records remain readable.
    async fn stop(&self, unmerged: &UnmergedIsland<RT>) {
        let stopping = unmerged.stopped.get_or_init(|| async {
            unmerged.is_stopping.store(true, Ordering::Release);
            self.shared.router.close(unmerged.epoch);
            unmerged.node.stop().await;
        });
        stopping.await;
    }
}

fn unavailable(why: &str) -> IslandError {
    IslandError::Unavailable(why.to_owned())
}

/// Returns the command with which a node ends its island, or `None` if the node has no site.
fn end_command<RT: AsyncRuntime>(node: &Node<RT>) -> Option<Submission> {
    let end = ClusterCommand::EndIsland { site: site_of(node)? };
    Some(Submission::new(node_principal(acd::ids::NodeId(node.number())), end.into()))
}

fn site_of<RT: AsyncRuntime>(node: &Node<RT>) -> Option<SiteId> {
    SiteId::new(&node.directory().own_identity().site).ok()
}
