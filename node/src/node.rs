//! The handle of a running node, for the API, joining, metrics and the daemon.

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
use crate::peers::{Directory, Neighbours, OwnVitals, Vitals};
use crate::raft::NodeId;
use crate::read_index::{ReadError, ReadIndex};
use crate::replica::{Raft, State, View};
use crate::rpc::RpcTally;
use crate::shutdown::Shutdown;
use crate::storage::events::EventStore;
use crate::storage::reads::ReadTraces;
use crate::storage::records::RecordStore;
use crate::storage::screens::ScreenStore;
use crate::streams::Streams;
use crate::submit::{Answer, CommandRouter, Inbox, SubmitTally, Submitted};

/// The interval between checks whether a stopping node can end.
const LOOK_EVERY: Duration = Duration::from_millis(10);
/// The time that a stopping node waits for another leader, and for pending commands.
const HAND_OVER: Duration = Duration::from_secs(1);
/// The time for its island, which stops in the same way.
const ISLAND_STOPS_WITHIN: Duration = Duration::from_secs(5);

/// The most entries that an up-to-date replica may lack: as many as are proposed at one time.
pub(crate) const LAG_USUAL: u64 = 32;

/// The shortest time without confirmation after which a node reports its quorum as lost. It outlasts an election.
const QUORUM_LOST_AFTER_MIN: Duration = Duration::from_secs(3);

/// The role of a node in Raft.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// It leads the cluster.
    Leader,
    /// It votes, but does not lead.
    Follower,
    /// It gets the log, but does not vote.
    Learner,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Freshness {
    pub role: Role,
    pub term: u64,
    pub leader: Option<NodeId>,
    pub applied: u64,
    /// Entries that are committed, but not applied here.
    pub lag: u64,
    /// The time since this node last confirmed that the leader has a quorum. None: not since it
    /// started.
    pub age: Option<Duration>,
    /// Log time at that moment, as far as this node knows it.
    pub heard: Option<LogTime>,
}

/// Commands on their way into the log.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Load {
    pub commands: usize,
    pub bytes: usize,
    /// Entries that are proposed, but not applied yet.
    pub batches: usize,
}

/// A running node. Clones share it; [`Node::stop`] ends it.
pub struct Node<RT: AsyncRuntime> {
    inner: Arc<Inner<RT>>,
}

/// The parts behind the handle.
pub(crate) struct Inner<RT: AsyncRuntime> {
    pub(crate) raft: Raft<RT>,
    pub(crate) node: NodeId,
    pub(crate) state: State,
    pub(crate) reads: Arc<ReadIndex<RT>>,
    pub(crate) router: CommandRouter<RT>,
    pub(crate) clock: LogClock<RT>,
    pub(crate) directory: Directory,
    pub(crate) neighbours: Neighbours,
    pub(crate) lead: Leadership<RT>,
    pub(crate) records: Arc<RecordStore>,
    pub(crate) events: Arc<EventStore>,
    pub(crate) screens: Arc<ScreenStore>,
    pub(crate) traces: Arc<ReadTraces>,
    pub(crate) rpc: Arc<RpcTally>,
    pub(crate) inbox: Arc<Inbox>,
    /// Permits for entries on their way into the log; all are free when there are none.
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

    /// Submits a command of an authenticated principal and waits at most
    /// [`COMMAND_DEADLINE`](crate::submit::COMMAND_DEADLINE) for its answer.
    pub async fn call(&self, submission: &Submission) -> Answer {
        self.inner.router.call(submission).await
    }

    /// Submits a command; the answer goes to its reply channel.
    pub fn submit(&self, submitted: Submitted) {
        self.inner.router.submit(submitted);
    }

    /// This node's state, for local reads and for watches.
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
        // A new leader may lose its quorum before the first answer.
        let confirmed =
            answered.map(|(_, at)| at).filter(|_| leads).or_else(|| self.inner.clock.last_quorum());
        let age = confirmed.map(|at| RT::Instant::now().saturating_duration_since(at));
        let heard = confirmed.map(|at| self.inner.clock.time_at(at));
        let lag = committed.map_or(0, |id| id.index.saturating_sub(applied));
        let (term, leader) = (metrics.current_term, metrics.current_leader);
        Freshness { role, term, leader, applied, lag, age, heard }
    }

    /// Whether a quorum that was last confirmed `age` ago still counts as present.
    pub fn is_quorum_recent(&self, age: Option<Duration>) -> bool {
        age.is_some_and(|age| age <= QUORUM_LOST_AFTER_MIN.max(2 * self.inner.lead.silence))
    }

    /// Whether this node leads a quorum, or follows a leader that does.
    pub fn has_quorum(&self) -> bool {
        self.is_quorum_recent(self.freshness().age)
    }

    /// The log time up to which a view of this node is valid, so that waiting times can be shown as
    /// of then. Entries are half a minute apart on a quiet night, so it is the present time as long
    /// as this node hears the leader (or the leader a quorum). On a node that is cut off, behind or
    /// stopped, time stands still, as it cannot know who still waits. `known`: from before the
    /// view.
    pub fn holds_until(&self, known: Freshness, centre: &Centre) -> LogTime {
        let entry = centre.now();
        let keeps_up = known.lag <= LAG_USUAL && self.inner.state.halted().is_none();
        // In a replay, clients control log time.
        let heard = known.heard.filter(|_| keeps_up && !centre.is_replay());
        heard.map_or(entry, |heard| heard.max(entry))
    }

    /// Brings the state up to date for a linearizable read; see [`ReadIndex::catch_up`].
    ///
    /// # Errors
    ///
    /// [`ReadError`]; local reads remain possible.
    pub async fn catch_up(&self) -> Result<View<'_>, ReadError> {
        self.inner.reads.catch_up().await
    }

    /// The last committed index, by a leader with a majority.
    pub(crate) async fn committed(&self) -> Result<u64, ReadError> {
        self.inner.reads.committed().await
    }

    /// Raft, for operations on the cluster and for tests.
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

    /// The leadership, for its state and for transfers.
    pub fn lead(&self) -> &Leadership<RT> {
        &self.inner.lead
    }

    /// Whether this node serves: it runs, knows a leader with a quorum, accepts streams, and is not
    /// cut off for a drill.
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

    /// The fence that cuts this node off for a drill.
    pub fn fence(&self) -> &Fence {
        &self.inner.fence
    }

    /// The sessions of agents and the streams of front ends.
    pub fn streams(&self) -> &Streams<RT> {
        &self.inner.streams
    }

    /// The sources of this node's vitals, including its credentials.
    pub(crate) fn own_vitals(&self) -> &OwnVitals {
        &self.inner.vitals
    }

    pub fn vitals(&self) -> Vitals {
        self.inner.vitals.read::<RT>()
    }

    /// The last answers of the peers about themselves: clocks, log positions, disks.
    pub fn neighbours(&self) -> &Neighbours {
        &self.inner.neighbours
    }

    pub fn records(&self) -> &Arc<RecordStore> {
        &self.inner.records
    }

    /// The events of the last days.
    pub fn events(&self) -> &Arc<EventStore> {
        &self.inner.events
    }

    /// The screens that boards showed in the last month.
    pub fn screens(&self) -> &Arc<ScreenStore> {
        &self.inner.screens
    }

    /// Who has read what is recorded of customers, until the log has it.
    pub(crate) fn traces(&self) -> &Arc<ReadTraces> {
        &self.inner.traces
    }

    /// Log time now, as far as this node knows it.
    pub fn now(&self) -> LogTime {
        self.inner.clock.reading()
    }

    /// This node's wall clock, in ms since 1970.
    pub fn wall_ms(&self) -> u64 {
        self.inner.clock.wall_ms()
    }

    /// Log time as this node would set it if it decided alone.
    pub(crate) fn time_alone(&self) -> LogTime {
        let clock = &self.inner.clock;
        clock.correction(clock.wall_ms()).unwrap_or_else(|| clock.reading())
    }

    pub(crate) fn shutdown(&self) -> &Shutdown {
        &self.inner.shutdown
    }

    /// Commands on their way into the log.
    pub fn load(&self) -> Load {
        let Inner { inbox, places, places_max, .. } = &*self.inner;
        let (commands, bytes) = inbox.load();
        Load { commands, bytes, batches: places_max.saturating_sub(places.available_permits()) }
    }

    /// The outcomes of the commands that arrived at this node.
    pub fn commands(&self) -> &SubmitTally {
        self.inner.router.tally()
    }

    pub fn rpc(&self) -> &RpcTally {
        &self.inner.rpc
    }

    /// Completes with the reason when this node cannot continue.
    pub async fn failed(&self) -> String {
        // Not all metrics, as those change with each entry, and this task has its own thread.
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
            // Only the full metrics tell that Raft has failed; both kinds end with Raft.
            if let Select2::Second(Err(_)) = RT::select2(halted, changed).await {
                let fatal = self.inner.raft.metrics().borrow_watched().running_state.clone().err();
                return fatal.map_or("Raft has stopped".to_owned(), |fatal| fatal.to_string());
            }
        }
    }

    /// Stops the node: hands over the leadership if it has it, answers pending commands if
    /// possible, and leaves a disk from which it can start again.
    pub async fn stop(&self) {
        if self.inner.raft.as_leader().is_ok()
            && let Some(to) = self.inner.lead.successor()
        {
            // The node ends in either case.
            let _ = self.hand_over_to(to).await;
        }
        self.inner.streams.close().await;
        self.inner.inbox.close();
        // Pending commands get their answers, unless that takes too long.
        let _ = RT::timeout(HAND_OVER, self.settled()).await;
        // Watches get their end while their connections are still open.
        self.inner.state.close();
        RT::sleep(LOOK_EVERY).await;
        self.inner.shutdown.pull();
        let _ = RT::timeout(ISLAND_STOPS_WITHIN, self.inner.shutdown.released()).await;
        if let Err(error) = self.inner.raft.shutdown().await {
            tracing::error!(%error, "Raft did not end well");
        }
    }

    /// Completes when no command waits or is on its way into the log.
    async fn settled(&self) {
        let Inner { inbox, places, places_max, .. } = &*self.inner;
        while !inbox.is_empty() || places.available_permits() < *places_max {
            RT::sleep(LOOK_EVERY).await;
        }
        // Leaves time for sending the answers.
        RT::sleep(LOOK_EVERY).await;
    }

    /// Hands the leadership over. Returns whether another node leads within a second. No commands
    /// are written meanwhile.
    pub async fn hand_over_to(&self, to: NodeId) -> bool {
        self.inner.lead.hand_over(to, HAND_OVER).await
    }
}
