//! The handle to a running node, used by the API, joining, metrics and the daemon.

use std::pin::pin;
use std::sync::{Arc, OnceLock, Weak};
use std::time::Duration;

use acd::Centre;
use acd::command::Submission;
use acd::ids::PrincipalId;
use acd::time::LogTime;
use openraft::errors::Fatal;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use storage::SnapshotStore;
use storage::dashboard_snapshots::ScreenStore;
use storage::events::EventStore;
use storage::observations::ObservationStore;
use storage::read_audit::ReadAuditOutbox;
use storage::records::RecordStore;
use tokio::sync::Semaphore;

use crate::api::LocalHolder;
use crate::assets::Assets;
use crate::drill::Fence;
use crate::environment::Disk;
use crate::leader::{Leadership, last_quorum_response};
use crate::log_time::LogClock;
use crate::peers::{MemberDirectory, OwnVitals, PeerProbes, Peers, Vitals};
use crate::raft::NodeId;
use crate::read_index::{ReadError, ReadIndex};
use crate::replica::{Raft, ReplicaState, StateView};
use crate::rpc::RpcStats;
use crate::shutdown::Shutdown;
use crate::streams::Streams;
use crate::submit::{Answer, CommandRouter, Inbox, SubmitStats, Submitted};

/// Interval at which a stopping node checks whether a shutdown step has completed.
const POLL_INTERVAL: Duration = Duration::from_millis(10);
/// How long a stopping node waits for a leadership transfer, and for pending commands.
const SHUTDOWN_STEP_TIMEOUT: Duration = Duration::from_secs(1);
/// How long a stopping node waits for the embedded node that serves island mode to shut down
/// gracefully.
const ISLAND_STOP_TIMEOUT: Duration = Duration::from_secs(5);

/// Maximum lag of an up-to-date replica: the number of entries that can be in flight.
pub(crate) const NORMAL_LAG_MAX: u64 = 32;

/// Minimum time without a confirmed quorum before a node reports quorum loss. Longer than an
/// election.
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
    /// The estimated log time at which this node last confirmed that the leader has a quorum.
    pub confirmed_at: Option<LogTime>,
}

/// The backlog of commands not yet applied.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct CommandBacklog {
    pub commands: usize,
    pub bytes: usize,
    /// The number of log entries, each a batch of commands, proposed but not yet applied.
    pub batches: usize,
}

/// A shared handle to a running node. Call [`Node::stop`] to shut it down.
pub struct Node<RT: AsyncRuntime> {
    inner: Arc<NodeInner<RT>>,
}

/// The components of a running node, shared by all `Node` handles.
pub(crate) struct NodeInner<RT: AsyncRuntime> {
    pub(crate) raft: Raft<RT>,
    pub(crate) node: NodeId,
    pub(crate) principal: PrincipalId,
    pub(crate) state: ReplicaState,
    pub(crate) read_index: Arc<ReadIndex<RT>>,
    pub(crate) router: CommandRouter<RT>,
    pub(crate) clock: LogClock<RT>,
    pub(crate) directory: MemberDirectory,
    pub(crate) peers: Peers<RT>,
    pub(crate) peer_probes: PeerProbes,
    pub(crate) leadership: Leadership<RT>,
    pub(crate) disk: Arc<dyn Disk>,
    pub(crate) snapshots: Arc<SnapshotStore>,
    pub(crate) records: Arc<RecordStore>,
    pub(crate) events: Arc<EventStore>,
    pub(crate) dashboard_snapshots: Arc<ScreenStore>,
    pub(crate) assets: Assets<RT>,
    pub(crate) read_audit: Arc<ReadAuditOutbox>,
    pub(crate) observations: Arc<ObservationStore>,
    pub(crate) rpc: Arc<RpcStats>,
    pub(crate) inbox: Arc<Inbox>,
    /// One permit per in-flight entry. All are available when the node is idle.
    pub(crate) batch_permits: Arc<Semaphore>,
    pub(crate) batch_permits_max: usize,
    pub(crate) streams: Streams<RT>,
    pub(crate) fence: Fence,
    pub(crate) vitals: OwnVitals,
    /// Set when the services start. They own it, because it refers to the node.
    pub(crate) local_holder: OnceLock<Weak<LocalHolder<RT>>>,
    pub(crate) ca_key_presence: crate::identity::CaKeyPresence,
    pub(crate) shutdown: Shutdown,
}

impl<RT: AsyncRuntime> Clone for Node<RT> {
    fn clone(&self) -> Self {
        Self { inner: self.inner.clone() }
    }
}

impl<RT: AsyncRuntime> Node<RT> {
    pub(crate) fn new(inner: NodeInner<RT>) -> Self {
        Self { inner: Arc::new(inner) }
    }

    /// Submits an authenticated principal's command and waits up to
    /// [`COMMAND_DEADLINE`](crate::submit::COMMAND_DEADLINE) for the response.
    pub async fn call(&self, submission: &Submission) -> Answer {
        self.inner.router.call(submission).await
    }

    /// Submits a command without waiting. The response is sent to its reply channel.
    pub fn submit(&self, submitted: Submitted) {
        self.inner.router.submit(submitted);
    }

    pub(crate) fn has_ca_key(&self) -> bool {
        self.inner.ca_key_presence.is_present()
    }

    /// Returns this node's replica, for local reads and watches.
    pub fn state(&self) -> &ReplicaState {
        &self.inner.state
    }

    pub fn freshness(&self) -> Freshness {
        let answered = last_quorum_response(&self.inner.raft);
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
        let confirmed_at = confirmed.map(|at| self.inner.clock.time_at(at));
        let lag = committed.map_or(0, |id| id.index.saturating_sub(applied));
        let (term, leader) = (metrics.current_term, metrics.current_leader);
        Freshness { role, term, leader, applied, lag, age, confirmed_at }
    }

    /// Returns whether a quorum last confirmed `age` ago still counts as available.
    pub fn is_quorum_recent(&self, age: Option<Duration>) -> bool {
        age.is_some_and(|age| age <= QUORUM_LOSS_TIMEOUT_MIN.max(2 * self.inner.leadership.lease))
    }

    /// Returns whether this node leads a quorum or follows a leader that does.
    pub fn has_quorum(&self) -> bool {
        self.is_quorum_recent(self.freshness().age)
    }

    /// Returns the log time up to which `centre` is known to be current, for computing waiting
    /// times.
    ///
    /// Entries can be half a minute apart when the centre is idle, so this advances with each
    /// quorum confirmation. It stops on a partitioned, lagging or halted node, which cannot know
    /// which contacts are still waiting. `freshness` must be read before the view of `centre` is
    /// taken.
    pub fn current_as_of(&self, freshness: Freshness, centre: &Centre) -> LogTime {
        let entry = centre.now();
        let keeps_up = freshness.lag <= NORMAL_LAG_MAX && self.inner.state.halt_reason().is_none();
        // In a replay, clients control log time.
        let confirmed_at = freshness.confirmed_at.filter(|_| keeps_up && !centre.is_replay());
        confirmed_at.map_or(entry, |confirmed_at| confirmed_at.max(entry))
    }

    /// Brings the state up to date for a linearizable read; see [`ReadIndex::catch_up`].
    ///
    /// # Errors
    ///
    /// Returns a [`ReadError`] if the node cannot catch up. Local reads remain possible.
    pub async fn catch_up(&self) -> Result<StateView<'_>, ReadError> {
        self.inner.read_index.catch_up().await
    }

    /// Returns the commit index, as confirmed by a leader with a quorum.
    pub(crate) async fn commit_index(&self) -> Result<u64, ReadError> {
        self.inner.read_index.fetch_commit_index().await
    }

    /// Returns the Raft handle, for cluster operations and tests.
    pub fn raft(&self) -> &Raft<RT> {
        &self.inner.raft
    }

    pub fn number(&self) -> NodeId {
        self.inner.node
    }

    pub fn directory(&self) -> &MemberDirectory {
        &self.inner.directory
    }

    pub(crate) fn router(&self) -> &CommandRouter<RT> {
        &self.inner.router
    }

    /// Returns the handle for leadership status and transfers.
    pub fn leadership(&self) -> &Leadership<RT> {
        &self.inner.leadership
    }

    /// Returns whether this node is serving: it is running, knows a leader with a quorum, accepts
    /// streams and is not isolated by a drill.
    pub fn is_serving(&self) -> bool {
        if !self.has_quorum() {
            return false;
        }
        let metrics = self.inner.raft.metrics();
        let metrics = metrics.borrow_watched();
        let is_running = metrics.running_state.is_ok() && !self.inner.state.is_closed();
        let is_cut_off = self.inner.fence.active().is_some();
        let knows_a_leader = metrics.current_leader.is_some();
        is_running && !is_cut_off && knows_a_leader && self.inner.streams.is_admitting()
    }

    /// Returns the fence that isolates this node during a drill.
    pub fn fence(&self) -> &Fence {
        &self.inner.fence
    }

    /// Returns the agent sessions and ingress streams.
    pub fn streams(&self) -> &Streams<RT> {
        &self.inner.streams
    }

    /// Returns the source of this node's health report (disk space, certificate expiry, missing
    /// records and disk rollback status), which also holds its credentials.
    pub(crate) fn own_vitals(&self) -> &OwnVitals {
        &self.inner.vitals
    }

    pub fn vitals(&self) -> Vitals {
        self.inner.vitals.read::<RT>()
    }

    /// Returns the peers' latest status reports: clocks, log positions and disks.
    pub fn peer_probes(&self) -> &PeerProbes {
        &self.inner.peer_probes
    }

    pub(crate) fn peers(&self) -> &Peers<RT> {
        &self.inner.peers
    }

    /// Returns the data directory.
    pub(crate) fn disk(&self) -> &Arc<dyn Disk> {
        &self.inner.disk
    }

    pub(crate) fn snapshots(&self) -> &Arc<SnapshotStore> {
        &self.inner.snapshots
    }

    pub(crate) fn local_holder(&self) -> &OnceLock<Weak<LocalHolder<RT>>> {
        &self.inner.local_holder
    }

    pub fn records(&self) -> &Arc<RecordStore> {
        &self.inner.records
    }

    /// Returns the store that holds the contact centre's events of recent days.
    pub fn events(&self) -> &Arc<EventStore> {
        &self.inner.events
    }

    /// Returns the store of the last month's dashboard snapshots.
    pub fn dashboard_snapshots(&self) -> &Arc<ScreenStore> {
        &self.inner.dashboard_snapshots
    }

    pub fn assets(&self) -> &Assets<RT> {
        &self.inner.assets
    }

    /// Returns the pending audit entries for reads of customer data.
    pub(crate) fn read_audit(&self) -> &Arc<ReadAuditOutbox> {
        &self.inner.read_audit
    }

    /// Returns this node's uncommitted observations of periods without a quorum.
    pub(crate) fn observations(&self) -> &Arc<ObservationStore> {
        &self.inner.observations
    }

    /// Returns the principal for this node's own commands.
    pub(crate) fn principal(&self) -> &PrincipalId {
        &self.inner.principal
    }

    /// Returns this node's estimate of the current log time.
    pub fn now(&self) -> LogTime {
        self.inner.clock.estimate()
    }

    /// Returns this node's wall-clock time in milliseconds since the Unix epoch.
    pub fn wall_ms(&self) -> u64 {
        self.inner.clock.wall_ms()
    }

    /// Returns log time as this node would set it from its own wall clock, without a quorum.
    pub(crate) fn local_log_time(&self) -> LogTime {
        let clock = &self.inner.clock;
        clock.correction(clock.wall_ms()).unwrap_or_else(|| clock.estimate())
    }

    pub(crate) fn shutdown(&self) -> &Shutdown {
        &self.inner.shutdown
    }

    /// Returns the current command backlog.
    pub fn backlog(&self) -> CommandBacklog {
        let NodeInner { inbox, batch_permits, batch_permits_max, .. } = &*self.inner;
        let (commands, bytes) = inbox.load();
        CommandBacklog {
            commands,
            bytes,
            batches: batch_permits_max.saturating_sub(batch_permits.available_permits()),
        }
    }

    /// Returns outcome counters for the commands received by this node.
    pub fn submit_stats(&self) -> &SubmitStats {
        self.inner.router.stats()
    }

    pub fn rpc_stats(&self) -> &RpcStats {
        &self.inner.rpc
    }

    /// Waits until this node fails or stops, and returns the reason.
    pub async fn wait_for_failure(&self) -> String {
        // Watch only the server metrics: the full metrics change with every entry and would keep
        // waking this task's thread.
        let mut roles = self.inner.raft.server_metrics();
        loop {
            let fatal = self.inner.raft.metrics().borrow_watched().running_state.clone().err();
            match (fatal, self.inner.state.halt_reason()) {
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
            && let Some(to) = self.inner.leadership.successor()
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
        self.inner.shutdown.trigger();
        let _ = RT::timeout(ISLAND_STOP_TIMEOUT, self.inner.shutdown.wait_released()).await;
        if let Err(error) = self.inner.raft.shutdown().await {
            tracing::error!(%error, "Raft shutdown failed");
        }
    }

    /// Waits until no command is queued or in flight.
    async fn wait_until_idle(&self) {
        let NodeInner { inbox, batch_permits, batch_permits_max, .. } = &*self.inner;
        while !inbox.is_empty() || batch_permits.available_permits() < *batch_permits_max {
            RT::sleep(POLL_INTERVAL).await;
        }
        // Allow time for the answers to be sent.
        RT::sleep(POLL_INTERVAL).await;
    }

    /// Transfers leadership, blocking writes in the meantime. Returns whether this node's
    /// leadership ended within one second.
    pub async fn transfer_leadership_to(&self, to: NodeId) -> bool {
        self.inner.leadership.transfer_to(to, SHUTDOWN_STEP_TIMEOUT).await
    }
}
