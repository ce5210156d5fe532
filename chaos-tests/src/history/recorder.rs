//! Records a history during a run.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};

use acd::command::Submission;
use acd::event::Event;
use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant};

use super::{
    AppliedEntry, Contacts, FinalNode, FinalState, History, Membership, MembershipHistory,
    Operation, Outcome, ReplicaAction, ReplicaRun, ResumeToken, WatchMessage,
};

/// Records a history during a run. Clones share the same history.
#[derive(Clone)]
pub struct Recorder {
    clock: Arc<dyn Fn() -> u64 + Send + Sync>,
    inner: Arc<Mutex<Inner>>,
}

#[derive(Default)]
struct Inner {
    history: History,
    /// Applied entries, interned so that agreeing replicas share one copy.
    entries: BTreeMap<u64, Arc<AppliedEntry>>,
    /// Watch events, interned so that agreeing watches share one copy.
    watch_events: BTreeMap<u64, Arc<Vec<Event>>>,
    healed: u64,
}

impl fmt::Debug for Recorder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Recorder").finish_non_exhaustive()
    }
}

impl Recorder {
    /// Creates a recorder that uses the clock of runtime `RT`. `start_time` is the approximate
    /// current log time.
    pub fn with_runtime_clock<RT: AsyncRuntime>(start_time: LogTime) -> Self {
        let start = <RT::Instant as Instant>::now();
        Self::with_clock(start_time, move || {
            let elapsed = <RT::Instant as Instant>::now() - start;
            u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
        })
    }

    /// Creates a recorder that uses `clock`, which returns milliseconds.
    pub fn with_clock(
        start_time: LogTime,
        clock: impl Fn() -> u64 + Send + Sync + 'static,
    ) -> Self {
        let inner =
            Inner { history: History { start_time, ..History::default() }, ..Inner::default() };
        Self { clock: Arc::new(clock), inner: Arc::new(Mutex::new(inner)) }
    }

    fn inner(&self) -> MutexGuard<'_, Inner> {
        // Ignore poisoning: a panic while recording has already failed the test.
        self.inner.lock().unwrap_or_else(|poisoned| poisoned.into_inner())
    }

    /// Returns the virtual time in milliseconds.
    pub fn now(&self) -> u64 {
        (self.clock)()
    }

    /// Returns the approximate current log time.
    pub fn log_time(&self) -> LogTime {
        let start_time = self.inner().history.start_time;
        start_time.plus(Millis(self.now()))
    }

    // -- Clients ----------------------------------------------------------------------------------

    /// Records that a client sent a submission, and returns the operation's ID for
    /// [`Self::record_return`]. The outcome is unknown until the return is recorded.
    pub fn record_invocation(&self, client: &str, node: u64, submission: Submission) -> usize {
        let invoked = self.now();
        let (client, outcome) = (client.to_owned(), Outcome::Unknown);
        let operation = Operation { client, node, invoked, returned: None, submission, outcome };
        let mut inner = self.inner();
        inner.history.operations.push(operation);
        inner.history.operations.len() - 1
    }

    pub fn record_return(&self, operation: usize, outcome: Outcome) {
        let now = self.now();
        let mut inner = self.inner();
        let operation = &mut inner.history.operations[operation];
        operation.returned = Some(now);
        operation.outcome = outcome;
    }

    // -- Replicas ---------------------------------------------------------------------------------

    /// Records that a replica started with empty state, and returns the ID of the run.
    pub fn record_start(&self, node: u64) -> usize {
        let started = self.now();
        let mut inner = self.inner();
        let runs = &mut inner.history.runs;
        let before = runs.iter().filter(|run| run.node == node).count();
        runs.push(ReplicaRun { node, run: before as u32, started, actions: Vec::new() });
        runs.len() - 1
    }

    /// Records that a replica restored a snapshot.
    pub fn record_restore(&self, run: usize, index: u64, hash: u128) {
        self.inner().history.runs[run].actions.push(ReplicaAction::Restored { index, hash });
    }

    /// Records when the log entry at `index` first appeared in any node's log. If this is never
    /// called, the time at which the entry was first applied is used.
    pub fn record_write(&self, index: u64, time: u64) {
        self.inner().history.written_at.entry(index).or_insert(time);
    }

    /// Records that a replica applied an entry.
    pub fn record_apply(&self, run: usize, entry: AppliedEntry) {
        let now = self.now();
        let mut inner = self.inner();
        let inner = &mut *inner;
        inner.history.written_at.entry(entry.index).or_insert(now);
        let interned = inner.entries.entry(entry.index);
        let entry = match interned {
            std::collections::btree_map::Entry::Occupied(interned) if **interned.get() == entry => {
                interned.get().clone()
            }
            std::collections::btree_map::Entry::Occupied(_) => Arc::new(entry),
            std::collections::btree_map::Entry::Vacant(vacant) => {
                vacant.insert(Arc::new(entry)).clone()
            }
        };
        inner.history.runs[run].actions.push(ReplicaAction::Applied(entry));
    }

    // -- Members ----------------------------------------------------------------------------------

    /// Enables recording of membership changes.
    pub fn track_membership(&self) {
        self.inner().history.members.get_or_insert_default();
    }

    fn members(&self, note: impl FnOnce(&mut MembershipHistory, u64)) {
        let now = self.now();
        if let Some(members) = &mut self.inner().history.members {
            note(members, now);
        }
    }

    /// Records that a replica applied the Raft membership in the log entry at `index`.
    pub fn record_membership(&self, index: u64, membership: Membership) {
        self.members(|members, _| {
            let interned = members.applied.entry(index).or_insert_with(|| membership.clone());
            if *interned != membership {
                members.conflicts.push(index);
            }
        });
    }

    /// Records that a node exited after its peers reported its removal.
    pub fn record_removal_exit(&self, node: u64) {
        self.members(|members, now| members.removed.push((node, now)));
    }

    /// Records that a node lost its disk and restarts with the same ID.
    pub fn record_wipe(&self, node: u64) {
        self.members(|members, now| members.wiped.push((node, now)));
    }

    /// Records that the Raft membership now matches the intended membership.
    pub fn record_converged(&self) {
        self.members(|members, now| members.converged = Some(now));
    }

    /// Records the nodes that are running at the end of the run.
    pub fn record_running(&self, nodes: impl IntoIterator<Item = u64>) {
        self.members(|members, _| members.running = nodes.into_iter().collect());
    }

    // -- Watches ----------------------------------------------------------------------------------

    fn record_watch_message(&self, watch: &str, message: WatchMessage) {
        let now = self.now();
        let mut inner = self.inner();
        let watches = &mut inner.history.watches;
        watches.entry(watch.to_owned()).or_default().push((now, message));
    }

    /// Records that a watch subscribed at a node.
    pub fn record_watch_subscribed(&self, watch: &str, node: u64, from: Option<ResumeToken>) {
        self.record_watch_message(watch, WatchMessage::Subscribed { node, from });
    }

    /// Records that a watch received a full listing of the live contacts.
    pub fn record_watch_listing(&self, watch: &str, token: ResumeToken, contacts: Contacts) {
        self.record_watch_message(watch, WatchMessage::Listed { token, contacts });
    }

    /// Records that a watch received the events of one log entry.
    pub fn record_watch_entry(&self, watch: &str, token: ResumeToken, events: &[Event]) {
        let events = {
            let mut inner = self.inner();
            let interned =
                inner.watch_events.entry(token.index).or_insert_with(|| Arc::new(events.to_vec()));
            if **interned == *events { interned.clone() } else { Arc::new(events.to_vec()) }
        };
        self.record_watch_message(watch, WatchMessage::Entry { token, events });
    }

    /// Records that a watch's log position was compacted, so the watch must fetch a full state
    /// listing again.
    pub fn record_watch_compacted(&self, watch: &str) {
        self.record_watch_message(watch, WatchMessage::Compacted);
    }

    /// Records that a watch lost its connection.
    pub fn record_watch_ended(&self, watch: &str) {
        self.record_watch_message(watch, WatchMessage::Ended);
    }

    /// Records that the client closed a watch.
    pub fn record_watch_closed(&self, watch: &str) {
        self.record_watch_message(watch, WatchMessage::Closed);
    }

    // -- Faults -----------------------------------------------------------------------------------

    /// Records an interval of virtual time in which faults prevented every node from leading.
    pub fn record_leaderless(&self, from: u64, to: u64) {
        self.inner().history.leaderless.push((from, to));
    }

    /// Records an interval of virtual time in which slow disks were the only fault.
    pub fn record_slow_disks(&self, from: u64, to: u64) {
        self.inner().history.slow_disks.push((from, to));
    }

    /// Records the end of the last fault.
    pub fn record_healed(&self) {
        let now = self.now();
        self.inner().healed = now;
    }

    /// Records the final state of all nodes.
    pub fn record_final_state(&self, nodes: Vec<FinalNode>) {
        let recorded_at = self.now();
        let mut inner = self.inner();
        let inner = &mut *inner;
        inner.history.final_state = Some(FinalState { healed: inner.healed, recorded_at, nodes });
    }

    pub fn history(&self) -> History {
        self.inner().history.clone()
    }
}
