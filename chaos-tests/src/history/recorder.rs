//! Records a history during a run.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, Mutex, MutexGuard};

use acd::command::Submission;
use acd::event::Event;
use acd::time::{LogTime, Millis};
use openraft_rt::{AsyncRuntime, Instant};

use super::{
    AppliedEntry, Contacts, Ending, FinalNode, History, Members, Membership, Operation, Outcome,
    ReplicaAct, ResumeToken, Run, Told,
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
    known: BTreeMap<u64, Arc<AppliedEntry>>,
    /// Watch events, interned so that agreeing watches share one copy.
    told: BTreeMap<u64, Arc<Vec<Event>>>,
    healed: u64,
}

impl fmt::Debug for Recorder {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Recorder").finish_non_exhaustive()
    }
}

impl Recorder {
    /// Creates a recorder that uses the runtime's clock. `began` is the approximate current log
    /// time.
    pub fn on<RT: AsyncRuntime>(began: LogTime) -> Self {
        let start = <RT::Instant as Instant>::now();
        Self::with_clock(began, move || {
            let elapsed = <RT::Instant as Instant>::now() - start;
            u64::try_from(elapsed.as_millis()).unwrap_or(u64::MAX)
        })
    }

    /// Creates a recorder that uses `clock`, which returns milliseconds.
    pub fn with_clock(began: LogTime, clock: impl Fn() -> u64 + Send + Sync + 'static) -> Self {
        let inner = Inner { history: History { began, ..History::default() }, ..Inner::default() };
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
        let began = self.inner().history.began;
        began.plus(Millis(self.now()))
    }

    // -- Clients ----------------------------------------------------------------------------------

    /// Records an invocation and returns its ID for [`Self::returned`]. Until then, its outcome is
    /// unknown.
    pub fn called(&self, client: &str, node: u64, submission: Submission) -> usize {
        let called = self.now();
        let (client, outcome) = (client.to_owned(), Outcome::Unknown);
        let operation = Operation { client, node, called, returned: None, submission, outcome };
        let mut inner = self.inner();
        inner.history.operations.push(operation);
        inner.history.operations.len() - 1
    }

    pub fn returned(&self, operation: usize, outcome: Outcome) {
        let now = self.now();
        let mut inner = self.inner();
        let operation = &mut inner.history.operations[operation];
        operation.returned = Some(now);
        operation.outcome = outcome;
    }

    // -- Replicas ---------------------------------------------------------------------------------

    /// Records that a replica started with empty state, and returns the ID of the run.
    pub fn started(&self, node: u64) -> usize {
        let started = self.now();
        let mut inner = self.inner();
        let runs = &mut inner.history.runs;
        let before = runs.iter().filter(|run| run.node == node).count();
        runs.push(Run { node, run: before as u32, started, acts: Vec::new() });
        runs.len() - 1
    }

    /// Records that a replica restored a snapshot.
    pub fn restored(&self, run: usize, index: u64, hash: u128) {
        self.inner().history.runs[run].acts.push(ReplicaAct::Restored { index, hash });
    }

    /// Records when an entry first appeared in any log. Defaults to the time at which it was first
    /// applied.
    pub fn written(&self, index: u64, at: u64) {
        self.inner().history.written_at.entry(index).or_insert(at);
    }

    /// Records that a replica applied an entry.
    pub fn applied(&self, run: usize, entry: AppliedEntry) {
        let now = self.now();
        let mut inner = self.inner();
        let inner = &mut *inner;
        inner.history.written_at.entry(entry.index).or_insert(now);
        let known = inner.known.entry(entry.index);
        let entry = match known {
            std::collections::btree_map::Entry::Occupied(known) if **known.get() == entry => {
                known.get().clone()
            }
            std::collections::btree_map::Entry::Occupied(_) => Arc::new(entry),
            std::collections::btree_map::Entry::Vacant(vacant) => {
                vacant.insert(Arc::new(entry)).clone()
            }
        };
        inner.history.runs[run].acts.push(ReplicaAct::Applied(entry));
    }

    // -- Members ----------------------------------------------------------------------------------

    /// Enables recording of membership changes.
    pub fn members_change(&self) {
        self.inner().history.members.get_or_insert_default();
    }

    fn members(&self, note: impl FnOnce(&mut Members, u64)) {
        let now = self.now();
        if let Some(members) = &mut self.inner().history.members {
            note(members, now);
        }
    }

    /// Records that a replica applied a membership.
    pub fn membership(&self, index: u64, membership: Membership) {
        self.members(|members, _| {
            let known = members.applied.entry(index).or_insert_with(|| membership.clone());
            if *known != membership {
                members.conflicts.push(index);
            }
        });
    }

    /// Records that a node exited after its peers reported its removal.
    pub fn dismissed(&self, node: u64) {
        self.members(|members, now| members.dismissed.push((node, now)));
    }

    /// Records that a node lost its disk and restarts with the same ID.
    pub fn wiped(&self, node: u64) {
        self.members(|members, now| members.wiped.push((node, now)));
    }

    /// Records that the membership matches the intent.
    pub fn settled(&self) {
        self.members(|members, now| members.settled = Some(now));
    }

    /// Records the nodes that are running at the end.
    pub fn running(&self, nodes: impl IntoIterator<Item = u64>) {
        self.members(|members, _| members.running = nodes.into_iter().collect());
    }

    // -- Watches ----------------------------------------------------------------------------------

    fn told(&self, watch: &str, told: Told) {
        let now = self.now();
        let mut inner = self.inner();
        let watches = &mut inner.history.watches;
        watches.entry(watch.to_owned()).or_default().push((now, told));
    }

    /// Records that a watch subscribed at a node.
    pub fn watch_asked(&self, watch: &str, node: u64, from: Option<ResumeToken>) {
        self.told(watch, Told::Asked { node, from });
    }

    /// Records a list that a watch received.
    pub fn watch_listed(&self, watch: &str, token: ResumeToken, contacts: Contacts) {
        self.told(watch, Told::Listed { token, contacts });
    }

    /// Records the events of one entry that a watch received.
    pub fn watch_entry(&self, watch: &str, token: ResumeToken, events: &[Event]) {
        let events = {
            let mut inner = self.inner();
            let known = inner.told.entry(token.index).or_insert_with(|| Arc::new(events.to_vec()));
            if **known == *events { known.clone() } else { Arc::new(events.to_vec()) }
        };
        self.told(watch, Told::Entry { token, events });
    }

    /// Records that a watch's position was compacted, so it must list again.
    pub fn watch_compacted(&self, watch: &str) {
        self.told(watch, Told::Compacted);
    }

    /// Records that a watch lost its connection.
    pub fn watch_ended(&self, watch: &str) {
        self.told(watch, Told::Ended);
    }

    /// Records that the client closed a watch.
    pub fn watch_closed(&self, watch: &str) {
        self.told(watch, Told::Closed);
    }

    // -- Faults -----------------------------------------------------------------------------------

    /// Records an interval of virtual time in which faults prevented every node from leading.
    pub fn leaderless(&self, from: u64, to: u64) {
        self.inner().history.leaderless.push((from, to));
    }

    /// Records an interval of virtual time in which slow disks were the only fault.
    pub fn slow_disks(&self, from: u64, to: u64) {
        self.inner().history.slow_disks.push((from, to));
    }

    /// Records the end of the last fault.
    pub fn healed(&self) {
        let now = self.now();
        self.inner().healed = now;
    }

    /// Records the final state of all nodes.
    pub fn ended(&self, nodes: Vec<FinalNode>) {
        let noted = self.now();
        let mut inner = self.inner();
        let inner = &mut *inner;
        inner.history.ending = Some(Ending { healed: inner.healed, noted, nodes });
    }

    pub fn history(&self) -> History {
        self.inner().history.clone()
    }
}
