//! The Raft state machine.

use std::io;
use std::sync::Arc;

use acd::Centre;
use acd::codec::{StoredEntry, decode_entry};
use acd::event::Event;
use acd::rejection::Rejection;
use acd::snapshot::Restorer;
use acd::time::LogTime;
use futures::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft_rt::AsyncRuntime;
use storage::events::{EntryEvents, EventStore};
use storage::{Snapshot, SnapshotStore, StorageError};
use tokio::sync::Notify;

use super::observer::{ObservedEntry, Observer};
use super::pending::{PendingRecords, SegmentWriter};
use super::snapshots::{ReplicaSnapshotBuilder, SnapshotJob};
use super::state::{HaltReason, Inner, ReplicaState, index};
use crate::drill::DrillTransition;
use crate::raft::{
    CommandResults, Entry, EntryBytes, LeaderId, LogId, Payload, SnapshotMeta, StoredMembership,
    Types,
};

/// Bytes of entries to apply before yielding to other tasks.
///
/// A lagging replica has megabytes to apply, and a single-threaded node must keep answering
/// heartbeats. Yielding also lets clients get one entry's responses before the next is applied. 32
/// KiB is about 180 commands, or 0.6 ms.
const YIELD_BYTES: u64 = 32 << 10;

pub struct StateMachineParts {
    pub snapshots: Arc<SnapshotStore>,
    pub segments: SegmentWriter,
    /// The event store, which receives every event without blocking on disk I/O.
    pub events: Arc<EventStore>,
    /// Number of events buffered for watches.
    pub watch_events_max: usize,
    /// The highest feature level that this binary supports.
    pub feature_level: u32,
    /// Bytes of applied log after which a snapshot is due. One is also due if records could not be
    /// written.
    pub snapshot_after_bytes: u64,
    pub snapshot_due: Arc<Notify>,
    /// Called when an entry affects log time.
    pub on_time_event: Box<dyn Fn(LogTimeEvent) + Send + Sync>,
    /// Called when an entry affects a drill, before any later entry is applied.
    pub on_drill_transition: Box<dyn Fn(DrillTransition) + Send + Sync>,
    /// Test hook that observes every state change.
    pub observer: Option<Arc<dyn Observer>>,
}

/// A notification about log time, derived from an entry.
#[derive(Clone, Copy, Debug)]
pub enum LogTimeEvent {
    Set(LogTime),
    /// This node has applied its first entry from this leader. The leaderless period before its
    /// term is already in the log, because a leader records it first.
    NewLeader(LeaderId),
}

/// The openraft handle, specialised for this crate's types and state machine.
pub type Raft<RT> = openraft::Raft<Types<RT>, StateMachine>;

pub struct StateMachine {
    state: ReplicaState,
    parts: StateMachineParts,
    pending: PendingRecords,
    /// Bytes of log entries applied since the last snapshot started.
    log_bytes: u64,
    /// Bytes of log entries applied since the state machine last yielded to other tasks.
    bytes_since_yield: u64,
    /// The leader that wrote the last command entry applied since startup.
    leader: Option<LeaderId>,
}

impl StateMachine {
    /// Opens the state machine from the latest snapshot. Raft then applies the later log entries.
    ///
    /// # Errors
    ///
    /// Fails if the snapshot cannot be read or decoded, or needs an unsupported feature level.
    pub fn open(parts: StateMachineParts) -> Result<Self, StorageError> {
        let inner = match parts.snapshots.latest()? {
            Some(snapshot) => restore_state(&snapshot, parts.feature_level)?,
            None => Inner {
                centre: Centre::new(),
                applied: None,
                membership: StoredMembership::default(),
            },
        };
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let inner = inject_mutation(inner, &parts);
        if let Some(observer) = &parts.observer {
            observer.on_restored(inner.applied, inner.centre.state_hash());
        }
        if let Some(news) = DrillTransition::latest_in(&inner.centre, inner.applied) {
            (parts.on_drill_transition)(news);
        }
        let pending = PendingRecords::starting_after(inner.applied.map(|id| id.index));
        parts.events.check_unsynced(inner.applied.map(|id| id.index));
        if let Some(last) = inner.applied {
            parts.events.on_restored(last.index);
            parts.segments.restart(last.index, inner.centre.now());
        }
        let state = ReplicaState::new(inner, parts.watch_events_max);
        Ok(Self { state, parts, pending, log_bytes: 0, bytes_since_yield: 0, leader: None })
    }

    pub fn state(&self) -> ReplicaState {
        self.state.clone()
    }

    fn apply_entry(&mut self, entry: Entry) -> Result<CommandResults, HaltReason> {
        let Entry { log_id, payload } = entry;
        let expected = self.state.view().applied().map_or(0, |applied| applied.index + 1);
        if log_id.index != expected {
            return Err(HaltReason::OutOfOrder { index: log_id.index, expected });
        }
        match payload {
            Payload::Normal(bytes) => self.apply_commands(log_id, bytes),
            Payload::Blank => {
                let mut inner = self.state.write();
                inner.applied = Some(log_id);
                self.state.ring().push(log_id.index, None);
                Ok(CommandResults::default())
            }
            Payload::Membership(membership) => {
                if let Some(observer) = &self.parts.observer {
                    observer.on_membership_changed(log_id, &membership);
                }
                let mut inner = self.state.write();
                inner.applied = Some(log_id);
                inner.membership = StoredMembership::new(Some(log_id), membership);
                self.state.ring().push(log_id.index, None);
                Ok(CommandResults::default())
            }
        }
    }

    fn apply_commands(
        &mut self,
        log_id: LogId,
        bytes: EntryBytes,
    ) -> Result<CommandResults, HaltReason> {
        if let Some(observer) = &self.parts.observer {
            observer.before_apply(log_id);
        }
        self.log_bytes += bytes.0.len() as u64;
        self.bytes_since_yield += bytes.0.len() as u64;
        let entry = decode_entry(bytes.0)
            .map_err(|why| HaltReason::Unreadable { index: log_id.index, why: why.to_string() })?;
        let mut inner = self.state.write();
        let epoch = inner.centre.epoch();
        let (answers, events) = execute_entry(&mut inner.centre, log_id.index, &entry);
        inner.applied = Some(log_id);
        if let Some(observer) = &self.parts.observer {
            observer.applied(ObservedEntry {
                log_id,
                timestamp: entry.stamp,
                submissions: &entry.submissions,
                results: &answers,
                events: &events,
                centre: &inner.centre,
            });
        }
        // Filter once: most entries have only contact and agent events, often thousands.
        let is_other =
            |event: &&Event| !matches!(event, Event::Contact { .. } | Event::Agent { .. });
        let others: Vec<&Event> = events.iter().filter(is_other).collect();
        let halt = others.iter().find_map(|event| halt_reason(event));
        if let Some(halt) =
            halt.or_else(|| check_feature_level(&inner.centre, self.parts.feature_level))
        {
            // A faulty replica must not publish its events.
            return Err(halt);
        }
        let leader = *log_id.committed_leader_id();
        if self.leader.replace(leader) != Some(leader) {
            (self.parts.on_time_event)(LogTimeEvent::NewLeader(leader));
        }
        for event in &others {
            if let Event::TimeSet { to, .. } = event {
                (self.parts.on_time_event)(LogTimeEvent::Set(*to));
            }
            if let Some(news) = DrillTransition::of(event, &inner.centre, log_id) {
                (self.parts.on_drill_transition)(news);
            }
        }
        let ends_admission = others.iter().any(|event| may_revoke_access(event));
        let records = self.pending.buffer(log_id.index, &inner.centre, &events);
        self.state.cache_records(records, self.parts.segments.last_written_index());
        if self.pending.is_due(inner.centre.now()) {
            self.parts.segments.write(self.pending.take(log_id.index));
        }
        self.state.publish_conversation_changes(inner.centre.conversation_changes());
        if ends_admission {
            self.state.notify_admissions_changed();
        }
        // Publish before the state becomes readable at this index, so that a watch starting there
        // misses nothing.
        let entry = EntryEvents::of(log_id.index, inner.centre.now(), events);
        if let Some(entry) = &entry {
            // Update the store first, because watchers that fall off the ring continue from it.
            self.parts.events.buffer(entry);
        }
        match inner.centre.epoch() == epoch {
            true => self.state.ring().push(log_id.index, entry),
            // A new epoch has begun, so watchers of the old one must relist.
            false => self.state.ring().reset(log_id.index),
        }
        Ok(answers)
    }

    /// Captures the current state for a snapshot. Takes well under a millisecond, as another thread
    /// does the writing.
    fn snapshot_builder<RT: AsyncRuntime>(&mut self) -> ReplicaSnapshotBuilder<RT> {
        self.log_bytes = 0;
        let records = self.pending.take(self.state.last_applied());
        let inner = self.state.view();
        ReplicaSnapshotBuilder::new(SnapshotJob {
            frozen: inner.centre().snapshot(),
            meta: SnapshotMeta {
                last_log_id: inner.applied(),
                last_membership: inner.membership(),
            },
            records,
            snapshots: self.parts.snapshots.clone(),
            segments: self.parts.segments.clone(),
            events: self.parts.events.clone(),
        })
    }
}

/// Returns whether the event may revoke a caller's right to stay connected, even if only during a
/// drill.
fn may_revoke_access(event: &Event) -> bool {
    matches!(
        event,
        Event::NodeRemoved { .. }
            | Event::Identity { revoked: true, .. }
            | Event::DrillStarted { .. }
    )
}

/// Applies all commands of an entry.
pub(super) fn execute_entry(
    centre: &mut Centre,
    index: u64,
    entry: &StoredEntry,
) -> (CommandResults, Vec<Event>) {
    // The most frequent commands emit two events each.
    let mut events = Vec::with_capacity(2 * entry.submissions.len());
    let mut answers = Vec::with_capacity(entry.submissions.len());
    centre.begin(index, entry.stamp);
    for submission in &entry.submissions {
        // An undecodable command is rejected individually, with the same message on every replica.
        answers.push(centre.execute_encoded(submission, &mut events));
    }
    centre.end(&mut events);
    (CommandResults(answers), events)
}

/// Returns a halt reason if the state's feature level exceeds `supported`.
pub(super) fn check_feature_level(centre: &Centre, supported: u32) -> Option<HaltReason> {
    let version = centre.version();
    (version > supported).then_some(HaltReason::VersionUnknown { version, known: supported })
}

/// Returns a halt reason if the replica must not continue after this event.
pub(super) fn halt_reason(event: &Event) -> Option<HaltReason> {
    match event {
        Event::Diverged { index, own, .. } => {
            Some(HaltReason::Diverged { index: *index, own: *own })
        }
        _ => None,
    }
}

/// Injects the bug that the observer requests, if any, for mutation tests.
#[cfg(any(debug_assertions, feature = "mutations"))]
fn inject_mutation(mut inner: Inner, parts: &StateMachineParts) -> Inner {
    inner.centre.mutate(parts.observer.as_ref().and_then(|observer| observer.mutation()));
    inner
}

/// Restores the state from a snapshot.
pub(super) fn restore_state(
    snapshot: &Snapshot,
    feature_level: u32,
) -> Result<Inner, StorageError> {
    let mut restorer = Some(Restorer::new());
    let mut rejection = None;
    snapshot.read_payload::<StorageError>(|chunk| {
        if let Some(so_far) = restorer.take() {
            match so_far.push(chunk) {
                Ok(more) => restorer = Some(more),
                Err(why) => rejection = Some(why),
            }
        }
        Ok(())
    })?;
    let restored = match (restorer, rejection) {
        (Some(restorer), None) => restorer.finish(),
        (_, Some(why)) => Err(why),
        (None, None) => unreachable!("the restorer is dropped only when the snapshot is rejected"),
    };
    let unknown =
        |version, supported| StorageError::UnknownFeatureLevel { version, known: supported };
    let centre = restored.map_err(|why| match why {
        // The file itself is not corrupt.
        Rejection::RulesUnknown { version, known: supported } => unknown(version, supported),
        why => snapshot.damaged(&why.to_string()),
    })?;
    if centre.version() > feature_level {
        return Err(unknown(centre.version(), feature_level));
    }
    let SnapshotMeta { last_log_id, last_membership } = snapshot.meta.clone();
    Ok(Inner { centre, applied: last_log_id, membership: last_membership })
}

impl<RT: AsyncRuntime> RaftStateMachine<Types<RT>> for StateMachine {
    type SnapshotData = Snapshot;
    type SnapshotBuilder = ReplicaSnapshotBuilder<RT>;

    async fn applied_state(&mut self) -> io::Result<(Option<LogId>, StoredMembership)> {
        let view = self.state.view();
        Ok((view.applied(), view.membership()))
    }

    async fn apply<S>(&mut self, mut entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types<RT>>>> + Unpin + Send,
    {
        while let Some((entry, responder)) = entries.try_next().await? {
            match self.apply_entry(entry) {
                Ok(answers) => {
                    if let Some(responder) = responder {
                        responder.send(answers);
                    }
                }
                Err(halt) => {
                    let error = io::Error::other(halt.clone());
                    self.state.halt(halt);
                    return Err(error);
                }
            }
            if self.log_bytes >= self.parts.snapshot_after_bytes || self.parts.segments.has_failed()
            {
                self.parts.snapshot_due.notify_one();
            }
            if self.bytes_since_yield >= YIELD_BYTES {
                self.bytes_since_yield = 0;
                // tokio's yield also lets the runtime poll sockets and timers, not just ready
                // tasks.
                tokio::task::yield_now().await;
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self::SnapshotBuilder {
        self.snapshot_builder()
    }

    async fn install_snapshot(
        &mut self,
        meta: &SnapshotMeta,
        snapshot: Snapshot,
    ) -> io::Result<()> {
        debug_assert_eq!(&snapshot.meta, meta);
        // Flush pending records, since the log will not reproduce them after the install.
        let records = self.pending.take(self.state.last_applied());
        self.parts.segments.write_and_wait(records).await?;
        let store = self.parts.snapshots.clone();
        let feature_level = self.parts.feature_level;
        let installed = RT::spawn_blocking(move || {
            let inner = restore_state(&snapshot, feature_level)?;
            snapshot.persist()?;
            store.remove_older_than(&snapshot)?;
            Ok::<_, StorageError>(inner)
        })
        .await?;
        if let Err(StorageError::UnknownFeatureLevel { version, known: supported }) = &installed {
            // Record the cause, as Raft would only report that it cannot continue.
            self.state.halt(HaltReason::VersionUnknown { version: *version, known: *supported });
        }
        let inner = installed.map_err(io::Error::other)?;
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let inner = inject_mutation(inner, &self.parts);
        if let Some(observer) = &self.parts.observer {
            observer.on_restored(inner.applied, inner.centre.state_hash());
        }
        self.pending = PendingRecords::starting_after(inner.applied.map(|id| id.index));
        self.log_bytes = 0;
        if let Some(news) = DrillTransition::latest_in(&inner.centre, inner.applied) {
            (self.parts.on_drill_transition)(news);
        }
        let applied = index(inner.applied);
        let mut present = self.state.write();
        // Do this before the new state is visible, because this node lacks the events that led to
        // it.
        self.parts.events.on_restored(applied);
        // Likewise, so that no query result appears complete while records still await backfill.
        self.parts.segments.restart(applied, inner.centre.now());
        *present = inner;
        drop(present);
        self.state.ring().reset(applied);
        self.state.notify_admissions_changed();
        self.state.notify_replaced();
        Ok(())
    }

    async fn get_current_snapshot(
        &mut self,
    ) -> io::Result<Option<openraft::alias::SnapshotOf<Types<RT>, Snapshot>>> {
        let snapshots = self.parts.snapshots.clone();
        let latest = RT::spawn_blocking(move || snapshots.latest()).await??;
        Ok(latest
            .map(|snapshot| openraft::storage::Snapshot { meta: snapshot.meta.clone(), snapshot }))
    }
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicBool, Ordering};

    use acd::codec::{encode_entry, encode_submission};
    use acd::command::{ClusterCommand, Command, Submission};
    use acd::ids::{NodeId, PrincipalId, SiteId};
    use acd::text::{Address, Label};
    use acd::time::Millis;
    use futures::StreamExt;
    use openraft_rt_tokio::TokioRuntime;
    use storage::events::EventRetention;
    use storage::records::{MemoryIndex, RECORD_DIR, RecordStore};
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    use super::*;
    use crate::environment::RealDisk;
    use crate::replica::pending::RecordBatch;
    use crate::replica::{WatchEnd, WatchToken};

    fn entry(index: u64, by: &str, command: ClusterCommand) -> Entry {
        let principal = PrincipalId::new(by).unwrap();
        let submission = encode_submission(&Submission::new(principal, Command::from(command)));
        let bytes = encode_entry(LogTime(1_000 + index), [submission]);
        let log_id = LogId::new(LeaderId { term: 1, node_id: 1 }, index);
        Entry { log_id, payload: Payload::Normal(EntryBytes(bytes.into())) }
    }

    fn machine(dir: &std::path::Path) -> StateMachine {
        let disk = Arc::new(RealDisk::new(dir));
        let records = RecordStore::open(disk.clone(), Box::new(MemoryIndex::default())).unwrap();
        let keep = EventRetention { age_max: Millis::days(3), bytes: 1 << 30 };
        let events = Arc::new(EventStore::open(disk.clone(), keep));
        StateMachine::open(StateMachineParts {
            snapshots: Arc::new(SnapshotStore::open(disk).unwrap()),
            segments: SegmentWriter::start::<TokioRuntime>(Arc::new(records)),
            events,
            watch_events_max: 100,
            feature_level: acd::limits::CLUSTER_VERSION_MAX,
            snapshot_after_bytes: u64::MAX,
            snapshot_due: Arc::default(),
            on_time_event: Box::new(|_| {}),
            on_drill_transition: Box::new(|_| {}),
            observer: None,
        })
        .unwrap()
    }

    /// Checks that sockets are polled while a long log is applied, so that a single-threaded node
    /// keeps answering heartbeats.
    #[tokio::test]
    async fn sockets_are_polled_while_applying_long_log() {
        const ENTRIES_MAX: u64 = 1_000;
        let dir = tempfile::tempdir().unwrap();
        let mut machine = machine(dir.path());
        let (mut reader, mut writer) = tokio::net::UnixStream::pair().unwrap();
        writer.write_all(b"a heartbeat").await.unwrap();
        let received = Arc::new(AtomicBool::new(false));
        let task_received = received.clone();
        drop(TokioRuntime::spawn(async move {
            reader.read_u8().await.unwrap();
            task_received.store(true, Ordering::Relaxed);
        }));
        // The test needs no time limit. Each undecodable command is rejected individually.
        let entries = futures::stream::iter(0..ENTRIES_MAX).map(|index| {
            let bytes = encode_entry(LogTime(1_000 + index), [vec![0xFF; YIELD_BYTES as usize]]);
            let log_id = LogId::new(LeaderId { term: 1, node_id: 1 }, index);
            Ok((Entry { log_id, payload: Payload::Normal(EntryBytes(bytes.into())) }, None))
        });
        let until = received.clone();
        let entries = entries.take_while(|_| std::future::ready(!until.load(Ordering::Relaxed)));
        RaftStateMachine::<Types<TokioRuntime>>::apply(&mut machine, entries).await.unwrap();
        assert!(received.load(Ordering::Relaxed));
    }

    #[tokio::test(start_paused = true)]
    async fn record_write_failure_triggers_snapshot() {
        let dir = tempfile::tempdir().unwrap();
        let mut machine = machine(dir.path());
        std::fs::write(dir.path().join(RECORD_DIR), "in the way").unwrap();
        let batch = RecordBatch { from: 0, to: 0, records: Vec::new() };
        assert!(machine.parts.segments.write_and_wait(batch).await.is_err());
        let entries = futures::stream::iter([Ok((entry(0, "olena", ClusterCommand::Tick), None))]);
        RaftStateMachine::<Types<TokioRuntime>>::apply(&mut machine, entries).await.unwrap();
        machine.parts.snapshot_due.notified().await;
    }

    #[tokio::test]
    async fn watches_relist_after_epoch_change() {
        let dir = tempfile::tempdir().unwrap();
        let mut machine = machine(dir.path());
        let site = SiteId::new("kyiv").unwrap();
        let admin = PrincipalId::new("olena").unwrap();
        let cluster = Label::new("test").unwrap();
        let (replay, feature_level) = (false, None);
        let init = ClusterCommand::Init {
            cluster,
            site: site.clone(),
            admin,
            replay,
            rules: feature_level,
        };
        machine.apply_entry(entry(0, "olena", init)).unwrap();
        let state = machine.state();
        let (_, mut watch) = state.watch(|_| ());
        let before = watch.token();
        assert_eq!(before, WatchToken { epoch: 1, index: 0 });
        let address = Address::new("kyiv-1:7400").unwrap();
        let (epoch, node, incarnation, new_authority) = (77, NodeId(1), 7, false);
        let recovered =
            ClusterCommand::Recovered { epoch, node, site, address, incarnation, new_authority };
        machine.apply_entry(entry(1, "node-1", recovered)).unwrap();
        assert_eq!(watch.next().await, Err(WatchEnd::Compacted));
        assert_eq!(state.resume::<TokioRuntime>(before).await.unwrap_err(), WatchEnd::Compacted);
        let now = state.token(&state.view());
        assert_eq!(now, WatchToken { epoch: 77, index: 1 });
        assert!(state.resume::<TokioRuntime>(now).await.is_ok());
    }
}
