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

mod hand_back;
mod land;
mod majority;
mod merge_status;
mod pace;
mod standing;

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

use self::hand_back::Places;
pub use self::land::{Beside, IslandHost, IslandHostError, NewIsland};
use self::majority::QuorumTracker;
pub use self::merge_status::earliest_record;
pub use self::standing::is_back;
use self::standing::{Standing, is_left, is_past_merge_retention};
use crate::identity::node_principal;
use crate::node::Node;
use crate::raft::NodeId;
use crate::replica::Halt;
use crate::rpc::Door;
use crate::submit::Answer;

/// Minimum delay between a site being declared lost and the start of its island. By then the
/// cluster has withdrawn the offers to the site's agents.
const START_DELAY_MIN: Duration = Duration::from_secs(5);
/// Timeout for an island node to become leader, which normally takes about 0.2 s.
const ELECTION_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for confirming a quorum before an island ends.
const MAJORITY_WITHIN: Duration = Duration::from_secs(2);
/// Maximum time to wait for the merge to complete. The gateway then retries.
const MERGE_TIMEOUT: Duration = Duration::from_secs(30);

/// Why an island could not be started or ended.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum IslandError {
    /// The request was rejected for the given reason.
    #[error("{0}")]
    Refused(String),
    /// The request failed temporarily and is safe to retry.
    #[error("{0}")]
    Unavailable(String),
    /// There is no such island.
    #[error("this node has no such island")]
    Unknown,
}

/// A node's islands, shared between clones.
pub struct Islands<RT: AsyncRuntime> {
    shared: Arc<Shared<RT>>,
}

struct Shared<RT: AsyncRuntime> {
    land: Arc<dyn IslandHost<RT>>,
    door: Door,
    /// How long a site must be unreachable before the cluster declares it lost.
    lost_after: Duration,
    /// The unmerged islands, oldest first. Only the last can be active.
    kept: Mutex<Vec<Arc<Kept<RT>>>>,
    /// Whether the islands from the previous run have been loaded.
    has_begun: AtomicBool,
    /// Serialises starting and ending islands.
    turn: Turn<()>,
    majority: QuorumTracker<RT>,
    /// The islands of the other reachable nodes at this site.
    neighbours: Mutex<Vec<(NodeId, Island)>>,
    /// Notified when there is data to merge.
    due: Notify,
}

/// An island that has not been fully merged.
struct Kept<RT: AsyncRuntime> {
    epoch: u64,
    node: Node<RT>,
    /// When the island was first observed to have ended.
    over: OnceLock<RT::Instant>,
    /// Whether the island's node is being stopped deliberately.
    is_stopping: AtomicBool,
    stopped: OnceCell<()>,
    /// Cursors of the next parts to merge.
    places: Mutex<Places>,
}

impl<RT: AsyncRuntime> Kept<RT> {
    /// Returns when this process first observed that the island had ended, or `None` while it is
    /// active.
    fn over(&self) -> Option<RT::Instant> {
        let view = self.node.state().view();
        let is_over = view.centre().island().is_some_and(|own| own.over.is_some());
        is_over.then(|| *self.over.get_or_init(RT::Instant::now))
    }

    /// Returns whether the island has calls that the cluster lacks and that the next island must
    /// continue.
    fn has_calls_to_continue(&self, node: &Node<RT>) -> bool {
        !is_whole(node, self.epoch) && !self.is_passed_over(node)
    }

    /// Returns whether, according to the host node, the site has operated without this island.
    fn is_passed_over(&self, node: &Node<RT>) -> bool {
        self.node.state().view().centre().is_passed_over(node.state().view().centre())
    }
}

/// Returns whether an island is fully merged according to `node`.
fn is_whole<RT: AsyncRuntime>(node: &Node<RT>, epoch: u64) -> bool {
    node.state().view().centre().given_back_by(epoch).is_some_and(|given| given.whole)
}

impl<RT: AsyncRuntime> Clone for Islands<RT> {
    fn clone(&self) -> Self {
        Self { shared: self.shared.clone() }
    }
}

impl<RT: AsyncRuntime> Islands<RT> {
    /// Creates the island manager. `lost_after` is how long a site must be unreachable before the
    /// cluster declares it lost.
    pub fn new(land: Arc<dyn IslandHost<RT>>, lost_after: Duration) -> Self {
        let shared = Shared {
            land,
            door: Door::default(),
            lost_after,
            kept: Mutex::default(),
            has_begun: AtomicBool::new(false),
            turn: Turn::default(),
            majority: QuorumTracker::default(),
            neighbours: Mutex::default(),
            due: Notify::new(),
        };
        Self { shared: Arc::new(shared) }
    }

    /// Returns the router that forwards calls to the active island.
    pub fn door(&self) -> &Door {
        &self.shared.door
    }

    /// Resumes the islands from the previous run and manages all islands until the node shuts down.
    pub fn start(&self, node: &Node<RT>) {
        let (islands, node) = (self.clone(), node.clone());
        let held_up = node.shutdown().delay_exit();
        drop(RT::spawn(async move {
            islands.go_on(&node).await;
            let work = future::join(islands.listen(&node), islands.hand_back(&node));
            RT::select2(pin!(node.shutdown().wait()), pin!(work)).await;
            let _turn = islands.shared.turn.lock().await;
            for kept in islands.all() {
                islands.stop(&kept).await;
            }
            drop(held_up);
        }));
    }

    fn kept(&self) -> MutexGuard<'_, Vec<Arc<Kept<RT>>>> {
        // Poisoning is harmless: each update is a single insertion or removal.
        self.shared.kept.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn all(&self) -> Vec<Arc<Kept<RT>>> {
        self.kept().clone()
    }

    fn find(&self, epoch: u64) -> Option<Arc<Kept<RT>>> {
        self.kept().iter().find(|kept| kept.epoch == epoch).cloned()
    }

    /// Returns the node of an unmerged island.
    pub fn get(&self, epoch: u64) -> Option<Node<RT>> {
        Some(self.find(epoch)?.node.clone())
    }

    /// Returns the node of the latest island, or `None` if all are merged.
    pub fn last(&self) -> Option<Node<RT>> {
        Some(self.kept().last()?.node.clone())
    }

    /// Returns whether the islands from the previous run have been loaded.
    pub fn have_begun(&self) -> bool {
        self.shared.has_begun.load(Ordering::Acquire)
    }

    /// Returns how long the node's site must be without a quorum before it enters island mode, or
    /// `None` if island mode is disabled.
    pub fn start_delay(&self, node: &Node<RT>) -> Option<Duration> {
        let Millis(set) = {
            let view = node.state().view();
            view.centre().site(&site_of(node)?)?.options.island?
        };
        Some(Duration::from_millis(set).max(self.shared.lost_after + START_DELAY_MIN))
    }

    /// Returns the time since the node last confirmed a quorum, or `None` if it has not done so
    /// since startup.
    pub fn heard(&self, node: &Node<RT>) -> Option<Duration> {
        match self.shared.majority.is_running() {
            true => self.shared.majority.heard(),
            false => node.freshness().age,
        }
    }

    /// Returns whether island mode is enabled at any site or this node has an island. Gateways then
    /// query every node for its quorum status.
    fn is_island_possible(&self, node: &Node<RT>) -> bool {
        let has_one = self.last().is_some();
        let view = node.state().view();
        let mut sites = view.centre().tables().sites();
        has_one || sites.any(|site| site.options.island.is_some())
    }

    // -- Starting an island -----------------------------------------------------------------------

    /// Opens the island directories left by the previous run.
    async fn go_on(&self, node: &Node<RT>) {
        let _turn = self.shared.turn.lock().await;
        let epochs = self.shared.land.clone().epochs().await.unwrap_or_else(|error| {
            tracing::error!(%error, "failed to list the islands on disk");
            Vec::new()
        });
        let mut found = Vec::new();
        for epoch in epochs {
            match self.open(node, epoch).await {
                Ok(kept) => found.push(kept),
                Err(error) => tracing::error!(
                    epoch = format!("{epoch:016x}"),
                    %error,
                    "cannot resume or merge this island: keep a copy of its directory and report \
                     the problem"
                ),
            }
        }
        let began = |kept: &Arc<Kept<RT>>| {
            let view = kept.node.state().view();
            (view.centre().island().map(|own| own.island.began), kept.epoch)
        };
        found.sort_by_key(began);
        let last = found.last().map(|kept| kept.epoch);
        for kept in &found {
            // An island can be active despite having a successor if it could not be opened when the
            // successor began. The successor is merged after it.
            let has_next = Some(kept.epoch) != last;
            let is_former_nodes = kept.node.number() != node.number();
            if kept.over().is_none()
                && (has_next || is_former_nodes)
                && let Some(end) = end_command(&kept.node)
            {
                let (epoch, answer) = (format!("{:016x}", kept.epoch), kept.node.call(&end).await);
                tracing::warn!(epoch, ?answer, "island resumed for merging only");
            }
            if kept.over().is_some() {
                self.stop(kept).await;
            }
        }
        self.kept().extend(found);
        self.shared.has_begun.store(true, Ordering::Release);
    }

    /// Starts an island's node and waits until it is the leader.
    async fn open(&self, node: &Node<RT>, epoch: u64) -> Result<Arc<Kept<RT>>, IslandHostError> {
        let beside = Beside {
            epoch,
            door: self.shared.door.clone(),
            state: node.state().clone(),
            records: node.records().clone(),
        };
        let island = self.shared.land.clone().open(beside).await?;
        let kept = Arc::new(Kept {
            epoch,
            node: island,
            over: OnceLock::new(),
            is_stopping: AtomicBool::new(false),
            stopped: OnceCell::new(),
            places: Mutex::default(),
        });
        let leads = RT::timeout(ELECTION_TIMEOUT, kept.node.streams().begun()).await.is_ok();
        let (known, over) = {
            let view = kept.node.state().view();
            let own = view.centre().island();
            (own.map(|own| own.island.epoch), own.and_then(|own| own.over))
        };
        let why = if !leads || known != Some(epoch) {
            "the island's node is not the leader, or its log is not an island log"
        } else if over.is_some_and(|over| is_past_merge_retention(over, node.wall_ms())) {
            "the island ended more than a year ago: the cluster may already have merged it and \
             no longer have a record of that"
        } else {
            self.supervise(node, &kept);
            return Ok(kept);
        };
        self.stop(&kept).await;
        Err(why.into())
    }

    /// Halts the host node if the island's node fails. The island resumes on the next start.
    fn supervise(&self, node: &Node<RT>, kept: &Arc<Kept<RT>>) {
        let (state, kept) = (node.state().clone(), kept.clone());
        drop(RT::spawn(async move {
            let why = kept.node.failed().await;
            if !kept.is_stopping.load(Ordering::Acquire) {
                tracing::error!(why, "the island node failed");
                state.halt(Halt::TaskEnded { task: "the island node" });
            }
        }));
    }

    /// Returns why this node would currently reject `asker`'s request to start an island, or `None`
    /// if it would accept.
    pub fn refuses(&self, node: &Node<RT>, asker: &PrincipalId, by_person: bool) -> Option<String> {
        let last = self.kept().last().cloned();
        let goes_on = last
            .as_ref()
            .is_some_and(|last| last.over().is_some() && last.has_calls_to_continue(node));
        let ended_by = last.and_then(|last| {
            let at = last.over()?;
            let by = last.node.state().view().centre().island()?.ended_by.clone()?;
            (!self.shared.majority.is_confirmed_since(at)).then(|| by.to_string())
        });
        let neighbours =
            self.shared.neighbours.lock().unwrap_or_else(PoisonError::into_inner).clone();
        let heard = self.heard(node);
        let view = node.state().view();
        let standing = Standing {
            centre: view.centre(),
            node: acd::ids::NodeId(node.number()),
            has_halted: node.state().halted().is_some(),
            heard,
            behind: self.shared.majority.behind(),
            wall_ms: node.wall_ms(),
            asker: asker.as_str(),
            by_person,
            ended_by,
            goes_on,
            neighbours,
        };
        standing.refusal()
    }

    /// Starts an island unless one is already active, and returns the active island's epoch.
    ///
    /// `isolated` is the first command of a new island with the given `epoch`.
    ///
    /// # Errors
    ///
    /// Returns [`IslandError::Refused`] or [`IslandError::Unavailable`].
    pub async fn begin(
        &self,
        node: &Node<RT>,
        asker: PrincipalId,
        epoch: u64,
        isolated: Submission,
    ) -> Result<u64, IslandError> {
        let (islands, node) = (self.clone(), node.clone());
        // Spawn a task so that cancellation cannot leave a half-created island.
        let begun =
            RT::spawn(async move { islands.begin_now(&node, &asker, epoch, isolated).await });
        begun.await.unwrap_or_else(|_| Err(unavailable("this node is stopping")))
    }

    async fn begin_now(
        &self,
        node: &Node<RT>,
        asker: &PrincipalId,
        epoch: u64,
        isolated: Submission,
    ) -> Result<u64, IslandError> {
        let _turn = self.shared.turn.lock().await;
        if node.shutdown().has_come() {
            return Err(unavailable("this node is stopping"));
        }
        let last = self.kept().last().cloned();
        if let Some(serves) = last.as_ref().filter(|last| last.over().is_none()) {
            if serves.is_passed_over(node) {
                self.shared.due.notify_one();
                return Err(unavailable("an outdated island must end first"));
            }
            return Ok(serves.epoch);
        }
        // Refresh the cached status, which may be a second old or not yet probed.
        if self.shared.majority.heard().is_none() {
            self.shared.majority.ask(node).await;
        }
        self.look_around(node).await;
        if let Some(why) = self.refuses(node, asker, isolated.request.is_some()) {
            return Err(IslandError::Refused(why));
        }
        let before = last.filter(|last| last.has_calls_to_continue(node));
        let base = before.map_or_else(|| node.state().clone(), |last| last.node.state().clone());
        let stamp = node.local_log_time();
        let prepared =
            RT::spawn_blocking(move || NewIsland::prepare(&base, epoch, stamp, isolated));
        let prepared = prepared.await.map_err(|error| unavailable(&error.to_string()))?;
        let new = prepared.map_err(IslandError::Refused)?;
        let began = RT::Instant::now();
        let opened = async {
            self.shared.land.clone().make(new).await?;
            let opened = self.open(node, epoch).await;
            if opened.is_err() {
                // The island has served no calls, and the next attempt creates a new one.
                self.delete(epoch).await;
            }
            opened
        };
        let kept = opened.await.map_err(|error| {
            tracing::error!(%error, "failed to enter island mode");
            unavailable(&format!("failed to enter island mode: {error}"))
        })?;
        let took_ms = RT::Instant::now().saturating_duration_since(began).as_millis() as u64;
        tracing::warn!(
            epoch = format!("{epoch:016x}"),
            took_ms,
            "site is partitioned from the quorum; entered island mode to serve local callers"
        );
        self.kept().push(kept);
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
        let _turn = self.shared.turn.lock().await;
        let Some(kept) = self.find(epoch) else { return Err(IslandError::Unknown) };
        if kept.over().is_none() {
            // Skip the check if the site has operated without this island: it has been back since,
            // but may be partitioned again.
            if end.request.is_none() && !kept.is_passed_over(node) {
                self.check_site_restored(node).await?;
            }
            match kept.node.call(&end).await {
                Answer::Committed { .. } => {}
                Answer::Refused { message, .. } => return Err(IslandError::Refused(message)),
                Answer::Unavailable { message, .. } | Answer::Unknown { message } => {
                    return Err(IslandError::Unavailable(message));
                }
            }
            let epoch = format!("{epoch:016x}");
            tracing::warn!(epoch, "left island mode");
        }
        // Also do this on a retry, in case the earlier attempt got no answer.
        self.shared.due.notify_one();
        self.stop(&kept).await;
        Ok(())
    }

    /// Ends an island that is overdue because its gateways are gone or never connected.
    async fn end_abandoned(&self, node: &Node<RT>, kept: &Kept<RT>) {
        let is_left = {
            let (view, site) = (node.state().view(), site_of(node));
            let site = site.as_ref().and_then(|site| view.centre().site(site));
            site.is_some_and(|site| is_left(site, self.shared.majority.lasts()))
        };
        if (is_left || kept.is_passed_over(node))
            && kept.over().is_none()
            && let Some(end) = end_command(&kept.node)
            && let Err(error) = self.end(node, kept.epoch, end).await
        {
            tracing::warn!(%error, "failed to leave island mode");
        }
    }

    /// Checks with the quorum that the site is back in service.
    async fn check_site_restored(&self, node: &Node<RT>) -> Result<(), IslandError> {
        let refused = |why: &str| Err(IslandError::Refused(why.to_owned()));
        let Some(site) = site_of(node) else {
            return refused("this node does not belong to a site yet");
        };
        let is_active = match RT::timeout(MAJORITY_WITHIN, node.catch_up()).await {
            Ok(Ok(view)) => view.centre().site(&site).is_some_and(is_back),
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
    pub async fn given_back(&self, node: &Node<RT>, epoch: u64) -> Result<(), IslandError> {
        let given_back = async {
            loop {
                let mut applied = pin!(node.state().next_applied());
                applied.as_mut().enable();
                if is_whole(node, epoch) {
                    return;
                }
                applied.await;
            }
        };
        let in_time = RT::timeout(MERGE_TIMEOUT, given_back).await;
        in_time
            .map_err(|_| unavailable("the island has not been fully merged into the cluster yet"))
    }

    /// Stops an island's node. Its state and records remain readable.
    async fn stop(&self, kept: &Kept<RT>) {
        let stopping = kept.stopped.get_or_init(|| async {
            kept.is_stopping.store(true, Ordering::Release);
            self.shared.door.close(kept.epoch);
            kept.node.stop().await;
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
    SiteId::new(&node.directory().own().site).ok()
}
