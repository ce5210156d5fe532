//! The handle to a running node, used by the API, joining, metrics and the daemon.

use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::Submission;
use acd::time::LogTime;
use openraft::errors::Fatal;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use tokio::sync::Semaphore;

use crate::drill::Fence;
use crate::leader::{Leadership, last_answer};
use crate::log_time::LogClock;
use crate::peers::{Directory, OwnVitals, PeerProbes, Vitals};
use crate::raft::NodeId;
use crate::read_index::{ReadError, ReadIndex};
use crate::replica::{Raft, State, View};
use crate::rpc::RpcStats;
use crate::shutdown::Shutdown;
use crate::storage::events::EventStore;
use crate::storage::reads::ReadAuditOutbox;
use crate::storage::records::RecordStore;
use crate::storage::screens::ScreenStore;
use crate::streams::Streams;
use crate::submit::{Answer, CommandRouter, Inbox, SubmitStats, Submitted};

/// Polling interval during shutdown.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long a stopping node waits for a leadership transfer, and for pending commands.
const SHUTDOWN_STEP_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a stopping node waits for its island, which shuts down the same way.
const ISLAND_STOP_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum lag of an up-to-date replica: the number of entries that can be in flight.
pub(crate) const NORMAL_LAG_MAX: u64 = 32;

/// Minimum time without confirmation before a node reports quorum loss. Longer than an election.
const QUORUM_LOSS_TIMEOUT_MIN: Duration = Duration::from_secs(3);

/// A node's Raft role.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// The cluster's leader.
    Leader,
    /// A voter that is not the leader.
    Follower,
    /// A member that replicates the log but does not vote.
    Learner,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Freshness {
    pub role: Role,
    pub term: u64,
    pub leader: Option<NodeId>,
    pub applied: u64,
    /// The number of committed entries not yet applied on this node.
    pub lag: u64,
    /// The time since this node last confirmed that the leader has a quorum, or `None` if it has
    /// not done so since startup.
    pub age: Option<Duration>,
    /// The estimated log time of that confirmation.
    pub heard: Option<LogTime>,
}

/// The backlog of commands not yet applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    pub commands: usize,
    pub bytes: usize,
    /// The number of entries proposed but not yet applied.
    pub batches: usize,
}

/// A shared handle to a running node. Call [`Node::stop`] to shut it down.
pub struct Node<RT: AsyncRuntime> {
    inner: Arc<Inner<RT>>,
}

/// The components behind the handle.
pub(crate) struct Inner<RT: AsyncRuntime> {
    pub(crate) raft: Raft<RT>,
    pub(crate) node: NodeId,
    pub(crate) state: State,
    pub(crate) reads: Arc<ReadIndex<RT>>,
    pub(crate) router: CommandRouter<RT>,
    pub(crate) clock: LogClock<RT>,
    pub(crate) directory: Directory,
    pub(crate) neighbours: PeerProbes,
    pub(crate) lead: Leadership<RT>,
    pub(crate) records: Arc<RecordStore>,
    pub(crate) events: Arc<EventStore>,
    pub(crate) screens: Arc<ScreenStore>,
    pub(crate) traces: Arc<ReadAuditOutbox>,
    pub(crate) rpc: Arc<RpcStats>,
    pub(crate) inbox: Arc<Inbox>,
    /// One permit per in-flight entry. All are available when the node is idle.
    pub(crate) places: Arc<Semaphore>,
    pub(crate) places_max: usize,
    pub(crate) streams: Streams<RT>,
    pub(crate) fence: Fence,
    pub(crate) vitals: OwnVitals,
    pub(crate) shutdown: Shutdown,
}

impl<RT: AsyncRuntime> Clone for Node<RT> {
    fn clone(&self) -> Self {
        Self { inner: self.inner.clone() }
    }
}

impl<RT: AsyncRuntime> Node<RT> {
    pub(crate) fn new(inner: Inner<RT>) -> Self {
        Self { inner: Arc::new(inner) }
    }

    /// Submits an authenticated principal's command and waits up to
    /// [`COMMAND_DEADLINE`](crate::submit::COMMAND_DEADLINE) for the answer.
    pub async fn call(&self, submission: &Submission) -> Answer {
        self.inner.router.call(submission).await
    }

    /// Submits a command without waiting. The answer is sent to its reply channel.
    pub fn submit(&self, submitted: Submitted) {
        self.inner.router.submit(submitted);
    }

    /// Returns this node's replica, for local reads and watches.
    pub fn state(&self) -> &State {
        &self.inner.state
    }

    pub fn freshness(&self) -> Freshness {
        let answered = last_answer(&self.inner.raft);
        let metrics = self.inner.raft.metrics();
        let metrics = metrics.borrow_watched();
        let leads = metrics.state.is_leader();
        let role = match metrics.state {
            openraft::ServerState::Leader => Role::Leader,
            openraft::ServerState::Learner => Role::Learner,
            _ => Role::Follower,
        };
        let applied = self.inner.state.last_applied();
        let committed = metrics.cluster_committed.max(metrics.local_committed);
        // A new leader may lose its quorum before the first response.
        let confirmed =
            answered.map(|(_, at)| at).filter(|_| leads).or_else(|| self.inner.clock.last_quorum());
        let age = confirmed.map(|at| RT::Instant::now().saturating_duration_since(at));
        let heard = confirmed.map(|at| self.inner.clock.time_at(at));
        let lag = committed.map_or(0, |id| id.index.saturating_sub(applied));
        let (term, leader) = (metrics.current_term, metrics.current_leader);
        Freshness { role, term, leader, applied, lag, age, heard }
    }

    /// Returns whether a quorum last confirmed `age` ago still counts as available.
    pub fn is_quorum_recent(&self, age: Option<Duration>) -> bool {
        age.is_some_and(|age| age <= QUORUM_LOSS_TIMEOUT_MIN.max(2 * self.inner.lead.silence))
    }

    /// Returns whether this node leads a quorum or follows a leader that does.
    pub fn has_quorum(&self) -> bool {
        self.is_quorum_recent(self.freshness().age)
    }

    /// Returns the log time up to which a view is known to be current, for computing waiting times.
    ///
    /// Entries can be half a minute apart when the centre is idle, so this advances with each
    /// quorum confirmation. It stops on a partitioned, lagging or halted node, which cannot know
    /// which contacts are still waiting. `known` must be read before the view is taken.
    pub fn current_as_of(&self, known: Freshness, centre: &Centre) -> LogTime {
        let entry = centre.now();
        let keeps_up = known.lag <= NORMAL_LAG_MAX && self.inner.state.halted().is_none();
        // In a replay, clients control log time.
        let heard = known.heard.filter(|_| keeps_up && !centre.is_replay());
        heard.map_or(entry, |heard| heard.max(entry))
    }

    /// Brings the state up to date for a linearizable read; see [`ReadIndex::catch_up`].
    ///
    /// # Errors
    ///
    /// Returns a [`ReadError`] if the node cannot catch up. Local reads remain possible.
    pub async fn catch_up(&self) -> Result<View<'_>, ReadError> {
        self.inner.reads.catch_up().await
    }

    /// Returns the commit index, as confirmed by a leader with a quorum.
    pub(crate) async fn committed(&self) -> Result<u64, ReadError> {
        self.inner.reads.committed().await
    }

    /// Returns the Raft handle, for cluster operations and tests.
    pub fn raft(&self) -> &Raft<RT> {
        &self.inner.raft
    }

    pub fn number(&self) -> NodeId {
        self.inner.node
    }

    pub fn directory(&self) -> &Directory {
        &self.inner.directory
    }

    pub(crate) fn router(&self) -> &CommandRouter<RT> {
        &self.inner.router
    }

    /// Returns the handle for leadership status and transfers.
    pub fn lead(&self) -> &Leadership<RT> {
        &self.inner.lead
    }

    /// Returns whether this node is serving: it is running, knows a leader with a quorum, accepts
    /// streams and is not isolated by a drill.
    pub fn serves(&self) -> bool {
        if !self.has_quorum() {
            return false;
        }
        let metrics = self.inner.raft.metrics();
        let metrics = metrics.borrow_watched();
        let goes_on = metrics.running_state.is_ok() && !self.inner.state.is_closed();
        let is_cut_off = self.inner.fence.standing().is_some();
        let knows_a_leader = metrics.current_leader.is_some();
        goes_on && !is_cut_off && knows_a_leader && self.inner.streams.have_begun()
    }

    /// Returns the fence that isolates this node during a drill.
    pub fn fence(&self) -> &Fence {
        &self.inner.fence
    }

    /// Returns the agent sessions and ingress streams.
    pub fn streams(&self) -> &Streams<RT> {
        &self.inner.streams
    }

    /// Returns the sources of this node's vitals, including its credentials.
    pub(crate) fn own_vitals(&self) -> &OwnVitals {
        &self.inner.vitals
    }

    pub fn vitals(&self) -> Vitals {
        self.inner.vitals.read::<RT>()
    }

    /// Returns the peers' latest status reports: clocks, log positions and disks.
    pub fn neighbours(&self) -> &PeerProbes {
        &self.inner.neighbours
    }

    pub fn records(&self) -> &Arc<RecordStore> {
        &self.inner.records
    }

    /// Returns the store of recent days' events.
    pub fn events(&self) -> &Arc<EventStore> {
        &self.inner.events
    }

    /// Returns the store of the last month's dashboard snapshots.
    pub fn screens(&self) -> &Arc<ScreenStore> {
        &self.inner.screens
    }

    /// Returns the pending audit entries for reads of customer data.
    pub(crate) fn traces(&self) -> &Arc<ReadAuditOutbox> {
        &self.inner.traces
    }

    /// Returns this node's estimate of the current log time.
    pub fn now(&self) -> LogTime {
        self.inner.clock.reading()
    }

    /// Returns this node's wall-clock time in milliseconds since the Unix epoch.
    pub fn wall_ms(&self) -> u64 {
        self.inner.clock.wall_ms()
    }

    /// Returns log time as this node would set it from its own wall clock, without a quorum.
    pub(crate) fn local_log_time(&self) -> LogTime {
        let clock = &self.inner.clock;
        clock.correction(clock.wall_ms()).unwrap_or_else(|| clock.reading())
    }

    pub(crate) fn shutdown(&self) -> &Shutdown {
        &self.inner.shutdown
    }

    /// Returns the current command backlog.
    pub fn load(&self) -> Load {
        let Inner { inbox, places, places_max, .. } = &*self.inner;
        let (commands, bytes) = inbox.load();
        Load { commands, bytes, batches: places_max.saturating_sub(places.available_permits()) }
    }

    /// Returns outcome counters for the commands received by this node.
    pub fn commands(&self) -> &SubmitStats {
        self.inner.router.tally()
    }

    pub fn rpc(&self) -> &RpcStats {
        &self.inner.rpc
    }

    /// Waits until this node fails or stops, and returns the reason.
    pub async fn failed(&self) -> String {
        // Watch only the server metrics: the full metrics change with every entry and would keep
        // waking this task's thread.
        let mut roles = self.inner.raft.server_metrics();
        loop {
            let fatal = self.inner.raft.metrics().borrow_watched().running_state.clone().err();
            match (fatal, self.inner.state.halted()) {
                (_, Some(halt)) => return halt.to_string(),
                (Some(Fatal::Stopped), None) => return "the node was stopped".to_owned(),
                (Some(fatal), None) => return fatal.to_string(),
                (None, None) => {}
            }
            let halted = pin!(self.inner.state.until_halted());
            let changed = pin!(roles.changed());
            // Only the full metrics report a Raft failure, but both channels close when Raft stops.
            if let Select2::Second(Err(_)) = RT::select2(halted, changed).await {
                let fatal = self.inner.raft.metrics().borrow_watched().running_state.clone().err();
                return fatal.map_or("Raft has stopped".to_owned(), |fatal| fatal.to_string());
            }
        }
    }

    /// Shuts the node down gracefully: transfers leadership, answers pending commands if possible,
    /// and leaves the disk ready for a restart.
    pub async fn stop(&self) {
        if self.inner.raft.as_leader().is_ok()
            && let Some(to) = self.inner.lead.successor()
        {
            // Shut down even if the transfer fails.
            let _ = self.transfer_leadership_to(to).await;
        }
        self.inner.streams.close().await;
        self.inner.inbox.close();
        // Give pending commands a bounded time to complete.
        let _ = RT::timeout(SHUTDOWN_STEP_TIMEOUT, self.wait_until_idle()).await;
        // End watches while their connections are still open.
        self.inner.state.close();
        RT::sleep(POLL_INTERVAL).await;
        self.inner.shutdown.pull();
        let _ = RT::timeout(ISLAND_STOP_TIMEOUT, self.inner.shutdown.released()).await;
        if let Err(error) = self.inner.raft.shutdown().await {
            tracing::error!(%error, "Raft shutdown failed");
        }
    }

    /// Waits until no command is queued or in flight.
    async fn wait_until_idle(&self) {
        let Inner { inbox, places, places_max, .. } = &*self.inner;
        while !inbox.is_empty() || places.available_permits() < *places_max {
            RT::sleep(POLL_INTERVAL).await;
        }
        // Allow time for the answers to be sent.
        RT::sleep(POLL_INTERVAL).await;
    }

    /// Transfers leadership, blocking writes in the meantime. Returns whether this node's
    /// leadership ended within one second.
    pub async fn transfer_leadership_to(&self, to: NodeId) -> bool {
        self.inner.lead.hand_over(to, SHUTDOWN_STEP_TIMEOUT).await
    }
}
