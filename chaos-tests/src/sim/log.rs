//! In-memory Raft log with a simulated fsync.
//!
//! Writes are readable immediately, and durable once an fsync that started after them has
//! completed; one fsync covers all pending writes. A power cut keeps everything synced plus a
//! seed-chosen prefix of the later operations, and the last append may be partial. This matches the
//! behaviour of `raft-log`, which it replaces.

use std::collections::{BTreeMap, VecDeque};
use std::fmt::Debug;
use std::future::pending;
use std::io;
use std::ops::{Bound, Range, RangeBounds};
use std::sync::{Arc, Mutex, MutexGuard};
use std::time::Duration;

use node::raft::{Entry, EntryBytes, LogId, Payload, Types, Vote};
use openraft::storage::{IOFlushed, LogState, RaftLogReader, RaftLogStorage};
use openraft::{EntryPayload, OptionalSend};
use rand::RngExt;
use rand::rngs::SmallRng;
use tokio::sync::{Notify, oneshot};

use super::disk::FSYNC;
use super::{Crash, Host, NodeRuntime, World, lock};

mod appends;

pub use appends::Appends;

/// Raft type configuration for the simulated runtime.
pub type SimTypes = Types<NodeRuntime>;

/// Default maximum payload, in bytes, that a size-limited read of log entries returns.
pub const READ_LIMIT_BYTES: usize = 1 << 20;

/// A simulated host's in-memory Raft log, which also serves as its log reader. Cheap to clone, and
/// outlives the host's crashes.
#[derive(Clone)]
pub struct SimLog {
    log: Arc<Mutex<Log>>,
    /// Wakes waiting tasks when a simulated disk stall ends.
    stall_ended: Arc<Notify>,
    world: World,
    host: Host,
}

/// Bugs that can be injected into the Raft log, to verify that the invariant checks detect them.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Mutations {
    /// Appends are reported as durable before the fsync.
    pub reply_before_fsync: bool,
    /// Votes are kept in memory but never written.
    pub vote_not_persisted: bool,
}

struct Log {
    rng: SmallRng,
    /// The log contents that readers see, including unsynced writes.
    current: Contents,
    /// The log contents that survive a power cut.
    durable: Contents,
    /// Operations applied to `current` but not yet to `durable`, in order.
    unsynced: VecDeque<Operation>,
    /// Number of write operations so far, which is also the sequence number of the latest one.
    written: u64,
    synced: u64,
    syncing: bool,
    waiting: Vec<(u64, SyncWaiter)>,
    fsync: Range<Duration>,
    read_limit_bytes: usize,
    mutations: Mutations,
    append_times: Appends,
    appends: u64,
    crash_at_append: Option<u64>,
    write_error: Option<io::ErrorKind>,
    is_stalled: bool,
}

#[derive(Clone, Default)]
struct Contents {
    vote: Option<Vote>,
    committed: Option<LogId>,
    purged: Option<LogId>,
    entries: BTreeMap<u64, Entry>,
}

/// A point-in-time copy of a log.
pub struct LogCopy(Contents);

enum Operation {
    Append(Vec<Entry>),
    Vote(Vote),
    Committed(Option<LogId>),
    Truncate(Option<LogId>),
    Purge(LogId),
}

enum SyncWaiter {
    Append(IOFlushed<SimTypes>),
    Vote(oneshot::Sender<()>),
}

impl Contents {
    fn apply(&mut self, operation: &Operation) {
        match operation {
            Operation::Append(entries) => {
                self.entries.extend(entries.iter().map(|e| (e.log_id.index, e.clone())));
            }
            Operation::Vote(vote) => self.vote = Some(*vote),
            Operation::Committed(committed) => self.committed = *committed,
            Operation::Truncate(last) => {
                let from = last.map_or(0, |last| last.index + 1);
                self.entries.split_off(&from);
            }
            Operation::Purge(upto) => {
                self.purged = Some(*upto);
                self.entries = self.entries.split_off(&(upto.index + 1));
            }
        }
    }

    fn last(&self) -> Option<LogId> {
        self.entries.last_key_value().map(|(_, entry)| entry.log_id).or(self.purged)
    }
}

impl Log {
    fn write(&mut self, operation: Operation) -> u64 {
        self.current.apply(&operation);
        self.unsynced.push_back(operation);
        self.written += 1;
        self.written
    }

    fn sync_upto(&mut self, upto: u64) -> Vec<SyncWaiter> {
        while self.synced < upto {
            self.synced += 1;
            if let Some(operation) = self.unsynced.pop_front() {
                self.durable.apply(&operation);
            }
        }
        let waiting = std::mem::take(&mut self.waiting);
        let (done, rest): (Vec<_>, Vec<_>) = waiting.into_iter().partition(|(at, _)| *at <= upto);
        self.waiting = rest;
        done.into_iter().map(|(_, waiting)| waiting).collect()
    }

    fn on_crash(&mut self, how: Crash) -> Vec<(u64, SyncWaiter)> {
        if how == Crash::Power {
            let surviving = self.rng.random_range(0..=self.unsynced.len());
            let mut operations = std::mem::take(&mut self.unsynced).into_iter();
            for operation in operations.by_ref().take(surviving) {
                self.durable.apply(&operation);
            }
            if let Some(Operation::Append(mut entries)) = operations.next() {
                entries.truncate(self.rng.random_range(0..=entries.len()));
                self.durable.apply(&Operation::Append(entries));
            }
            self.current = self.durable.clone();
            self.synced = self.written;
        } else if self.mutations.vote_not_persisted {
            self.current.vote = self.durable.vote;
        }
        self.syncing = false;
        self.crash_at_append = None;
        std::mem::take(&mut self.waiting)
    }
}

impl SimLog {
    pub fn new(world: &World, host: Host) -> Self {
        let log = Arc::new(Mutex::new(Log {
            rng: world.rng(),
            current: Contents::default(),
            durable: Contents::default(),
            unsynced: VecDeque::new(),
            written: 0,
            synced: 0,
            syncing: false,
            waiting: Vec::new(),
            fsync: FSYNC,
            read_limit_bytes: READ_LIMIT_BYTES,
            mutations: Mutations::default(),
            append_times: Appends::default(),
            appends: 0,
            crash_at_append: None,
            write_error: None,
            is_stalled: false,
        }));
        let weak = Arc::downgrade(&log);
        world.on_crash(move |crashed, how| {
            if crashed == host
                && let Some(log) = weak.upgrade()
            {
                // Drop the callbacks only after unlocking the log, because they may run other code.
                let waiting = lock(&log).on_crash(how);
                drop(waiting);
            }
        });
        Self { log, stall_ended: Arc::default(), world: world.clone(), host }
    }

    pub fn set_fsync(&self, duration: Range<Duration>) {
        self.log().fsync = duration;
    }

    /// Sets the maximum payload, in bytes, that a size-limited read of log entries returns.
    pub fn set_read_limit(&self, bytes: usize) {
        self.log().read_limit_bytes = bytes;
    }

    /// Sets the bugs injected into this log.
    pub fn set_mutations(&self, mutations: Mutations) {
        self.log().mutations = mutations;
    }

    /// Records the time of every later append in `appends`.
    pub fn record_appends(&self, appends: Appends) {
        self.log().append_times = appends;
    }

    /// Makes every write fail with `error`. `None` clears the fault.
    pub fn fail_writes(&self, error: Option<io::ErrorKind>) {
        self.log().write_error = error;
    }

    /// Starts or ends a disk stall.
    ///
    /// During a stall, writes are accepted but fsyncs and entry reads do not complete. The
    /// file-based Raft log behaves the same way if it stalls while starting a new file.
    pub fn set_stalled(&self, is_stalled: bool) {
        self.log().is_stalled = is_stalled;
        self.stall_ended.notify_waiters();
    }

    /// Waits until the disk is not stalled.
    async fn wait_while_stalled(&self) {
        loop {
            let answers = self.stall_ended.notified();
            if !self.log().is_stalled {
                return;
            }
            answers.await;
        }
    }

    /// Cuts the host's power between the `nth` append from now, counting from 1, and its fsync. An
    /// earlier crash cancels this.
    pub fn crash_at_append(&self, nth: u64) {
        let mut log = self.log();
        log.crash_at_append = Some(log.appends + nth);
    }

    /// Returns the number of appends so far.
    pub fn append_count(&self) -> u64 {
        self.log().appends
    }

    /// Replaces the log with an empty one. The host should have crashed first.
    pub fn wipe(&self) {
        let mut log = self.log();
        log.current = Contents::default();
        log.durable = Contents::default();
        log.unsynced.clear();
        log.synced = log.written;
    }

    /// Returns a copy of the durable state: what a power cut would leave if it lost everything
    /// unsynced.
    pub fn durable_copy(&self) -> LogCopy {
        LogCopy(self.log().durable.clone())
    }

    /// Rolls the log back to an earlier copy. The host should have crashed first.
    pub fn roll_back(&self, LogCopy(contents): LogCopy) {
        let mut log = self.log();
        (log.current, log.durable) = (contents.clone(), contents);
        log.unsynced.clear();
        log.synced = log.written;
    }

    /// Returns the IDs of the last durable log entry and of the last durably purged entry.
    pub fn durable_state(&self) -> (Option<LogId>, Option<LogId>) {
        let log = self.log();
        (log.durable.last(), log.durable.purged)
    }

    /// Returns the last purged entry, as visible to readers.
    pub fn purged(&self) -> Option<LogId> {
        self.log().current.purged
    }

    /// Returns the durable vote.
    pub fn durable_vote(&self) -> Option<Vote> {
        self.log().durable.vote
    }

    /// Returns the entries visible to readers, in order.
    pub fn entries(&self) -> Vec<Entry> {
        self.log().current.entries.values().cloned().collect()
    }

    fn log(&self) -> MutexGuard<'_, Log> {
        lock(&self.log)
    }

    fn write(&self, operation: Operation) -> io::Result<u64> {
        if !self.world.is_alive(self.world.lifetime_for(self.host)) {
            return Err(io::Error::other("the host has crashed"));
        }
        let mut log = self.log();
        if let Some(kind) = log.write_error {
            return Err(kind.into());
        }
        let at = log.write(operation);
        drop(log);
        self.start_sync();
        Ok(at)
    }

    /// Starts the fsync task unless it is running. The task continues until all writes are durable.
    fn start_sync(&self) {
        let mut log = self.log();
        if log.syncing {
            return;
        }
        log.syncing = true;
        drop(log);
        let this = self.clone();
        let sync = async move {
            loop {
                let (upto, duration) = {
                    let mut log = this.log();
                    if log.synced == log.written {
                        log.syncing = false;
                        return;
                    }
                    let duration = log.fsync.clone();
                    let duration = if duration.is_empty() {
                        duration.start
                    } else {
                        log.rng.random_range(duration)
                    };
                    (log.written, duration)
                };
                this.world.sleep(duration).await;
                this.wait_while_stalled().await;
                let done = this.log().sync_upto(upto);
                for waiting in done {
                    match waiting {
                        SyncWaiter::Append(callback) => callback.io_completed(Ok(())),
                        // Raft may have stopped waiting.
                        SyncWaiter::Vote(done) => drop(done.send(())),
                    }
                }
            }
        };
        drop(self.world.spawn_on(self.host, sync));
    }
}

fn payload_bytes(entry: &Entry) -> usize {
    match &entry.payload {
        EntryPayload::Normal(EntryBytes(bytes)) => bytes.len(),
        Payload::Blank | Payload::Membership(_) => 0,
    }
}

impl RaftLogReader<SimTypes> for SimLog {
    async fn try_get_log_entries<RB>(&mut self, range: RB) -> Result<Vec<Entry>, io::Error>
    where
        RB: RangeBounds<u64> + Clone + Debug + OptionalSend,
    {
        let empty = match (range.start_bound(), range.end_bound()) {
            (Bound::Included(start), Bound::Excluded(end)) => start >= end,
            (Bound::Included(start), Bound::Included(end)) => start > end,
            _ => false,
        };
        if empty {
            return Ok(Vec::new());
        }
        self.wait_while_stalled().await;
        Ok(self.log().current.entries.range(range).map(|(_, entry)| entry.clone()).collect())
    }

    async fn read_vote(&mut self) -> Result<Option<Vote>, io::Error> {
        Ok(self.log().current.vote)
    }

    async fn limited_get_log_entries(
        &mut self,
        start: u64,
        end: u64,
    ) -> Result<Vec<Entry>, io::Error> {
        if start >= end {
            return Ok(Vec::new());
        }
        self.wait_while_stalled().await;
        let log = self.log();
        let mut bytes = 0;
        let mut entries = Vec::new();
        for entry in log.current.entries.range(start..end).map(|(_, entry)| entry) {
            bytes += payload_bytes(entry);
            if !entries.is_empty() && bytes > log.read_limit_bytes {
                break;
            }
            entries.push(entry.clone());
        }
        Ok(entries)
    }
}

impl RaftLogStorage<SimTypes> for SimLog {
    type LogReader = Self;

    async fn get_log_state(&mut self) -> Result<LogState<SimTypes>, io::Error> {
        let log = self.log();
        Ok(LogState { last_purged_log_id: log.current.purged, last_log_id: log.current.last() })
    }

    async fn get_log_reader(&mut self) -> Self {
        self.clone()
    }

    async fn save_vote(&mut self, vote: &Vote) -> Result<(), io::Error> {
        if self.log().mutations.vote_not_persisted {
            self.log().current.vote = Some(*vote);
            return Ok(());
        }
        let at = self.write(Operation::Vote(*vote))?;
        let (sender, receiver) = oneshot::channel();
        self.log().waiting.push((at, SyncWaiter::Vote(sender)));
        receiver.await.map_err(io::Error::other)
    }

    async fn save_committed(&mut self, committed: Option<LogId>) -> Result<(), io::Error> {
        self.write(Operation::Committed(committed)).map(drop)
    }

    async fn read_committed(&mut self) -> Result<Option<LogId>, io::Error> {
        Ok(self.log().current.committed)
    }

    async fn append<I>(
        &mut self,
        entries: I,
        callback: IOFlushed<SimTypes>,
    ) -> Result<(), io::Error>
    where
        I: IntoIterator<Item = Entry> + OptionalSend,
        I::IntoIter: OptionalSend,
    {
        let entries: Vec<_> = entries.into_iter().collect();
        let (append_times, now) = (self.log().append_times.clone(), self.world.now());
        append_times.record(self.host, &entries, now);
        let at = self.write(Operation::Append(entries))?;
        let crashes = {
            let mut log = self.log();
            log.appends += 1;
            log.crash_at_append == Some(log.appends)
        };
        if self.log().mutations.reply_before_fsync {
            callback.io_completed(Ok(()));
        } else {
            self.log().waiting.push((at, SyncWaiter::Append(callback)));
        }
        if crashes {
            self.world.crash(self.host);
            // The host has crashed, so the call never returns.
            pending::<()>().await;
        }
        Ok(())
    }

    async fn truncate_after(&mut self, last_log_id: Option<LogId>) -> Result<(), io::Error> {
        self.write(Operation::Truncate(last_log_id)).map(drop)
    }

    async fn purge(&mut self, log_id: LogId) -> Result<(), io::Error> {
        let append_times = self.log().append_times.clone();
        append_times.record_purge(self.host, log_id.index);
        self.write(Operation::Purge(log_id)).map(drop)
    }
}

#[cfg(test)]
mod tests;
