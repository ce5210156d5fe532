//! Drives the replica of a stopped node. Entries are applied as Raft would apply them, with
//! records, index and snapshots on disk, but bypass the log, whose syncs would dominate the run
//! time.

use std::mem;
use std::path::Path;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::codec::{encode_entry, encode_submission};
use acd::command::Submission;
use acd::event::Event;
use acd::rejection::Rejection;
use acd::time::LogTime;
use futures::stream;
use node::TokioRuntime;
use node::environment::RealDisk;
use node::raft::{Entry, EntryBytes, LogId, Payload, Types};
use node::replica::{
    ObservedEntry, Observer, ReplicaState, SegmentWriter, StateMachine, StateMachineParts,
};
use openraft::storage::{RaftLogReader, RaftLogStorage, RaftSnapshotBuilder, RaftStateMachine};
use storage::events::{EventRetention, EventStore};
use storage::{FileLog, LogSettings, RecordStore, SnapshotStore, SortedIndex};

/// Capacity of the replica's in-memory event buffer for watches, which the simulation does not use.
const WATCH_EVENTS: usize = 100;

/// The results of the most recently applied entries.
#[derive(Default)]
struct Outcome {
    events: Vec<Event>,
    rejections: Vec<Rejection>,
}

#[derive(Default)]
struct OutcomeObserver(Mutex<Outcome>);

impl OutcomeObserver {
    fn take(&self) -> Outcome {
        mem::take(&mut *self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }
}

impl Observer for OutcomeObserver {
    fn applied(&self, entry: ObservedEntry<'_>) {
        let mut seen = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        seen.events.extend_from_slice(entry.events);
        let refused = entry.results.0.iter().filter_map(|answer| answer.as_ref().err());
        seen.rejections.extend(refused.cloned());
    }

    fn on_restored(&self, _: Option<LogId>, _: u128) {}
}

pub struct Replica {
    machine: StateMachine,
    state: ReplicaState,
    observer: Arc<OutcomeObserver>,
    records: Arc<RecordStore>,
    log: FileLog<TokioRuntime>,
    /// The id of the last log entry that was applied.
    last: LogId,
}

impl Replica {
    /// Opens the data directory of a stopped single-node cluster. `event_retention` sets how long
    /// events stay on disk.
    pub async fn open(data: &Path, event_retention: EventRetention) -> Self {
        let disk = RealDisk::new(data);
        let mut log = FileLog::<TokioRuntime>::open(&disk, LogSettings::default()).expect("a log");
        let index = SortedIndex::open(disk.clone()).expect("an index");
        let disk = Arc::new(disk);
        let records = RecordStore::open(disk.clone(), Box::new(index)).expect("records");
        let records = Arc::new(records);
        let observer = Arc::new(OutcomeObserver::default());
        let mut machine = StateMachine::open(StateMachineParts {
            snapshots: Arc::new(SnapshotStore::open(disk.clone()).expect("snapshots")),
            segments: SegmentWriter::start::<TokioRuntime>(records.clone()),
            events: Arc::new(EventStore::open(disk, event_retention)),
            watch_events_max: WATCH_EVENTS,
            feature_level: acd::limits::CLUSTER_VERSION_MAX,
            snapshot_after_bytes: u64::MAX,
            snapshot_due: Arc::default(),
            on_time_event: Box::new(|_| {}),
            on_drill_transition: Box::new(|_| {}),
            observer: Some(observer.clone()),
        })
        .expect("a state");
        let state = machine.state();

        // Replay the entries after the snapshot, as a starting node does.
        let from = state.view().applied().map_or(0, |applied| applied.index + 1);
        let end = log.get_log_state().await.expect("a log").last_log_id;
        let end = end.map_or(0, |last| last.index + 1);
        for entry in log.try_get_log_entries(from..end).await.expect("entries") {
            apply(&mut machine, entry).await;
        }
        observer.take();
        let last = state.view().applied().expect("the cluster is bootstrapped");
        Self { machine, state, observer, records, log, last }
    }

    /// Returns the current log time.
    pub fn now(&self) -> LogTime {
        self.state.view().centre().now()
    }

    /// Returns the time at which a leader would next write a tick.
    pub fn next_deadline(&self) -> Option<LogTime> {
        self.state.view().centre().next_deadline()
    }

    /// Applies a command in its own log entry and returns the events. The command must not be
    /// rejected.
    pub async fn submit(&mut self, at: LogTime, submission: &Submission) -> Vec<Event> {
        self.last = LogId::new(self.last.leader_id, self.last.index + 1);
        let bytes = encode_entry(at, [encode_submission(submission)]);
        let payload = Payload::Normal(EntryBytes(bytes.into()));
        apply(&mut self.machine, Entry { log_id: self.last, payload }).await;
        let Outcome { events, rejections } = self.observer.take();
        assert!(rejections.is_empty(), "{submission:?}: {rejections:?}");
        events
    }

    /// Writes a snapshot and the preceding records, and completes their index.
    pub async fn save(&mut self) {
        let builder =
            RaftStateMachine::<Types<TokioRuntime>>::get_snapshot_builder(&mut self.machine);
        builder.await.build_snapshot().await.expect("the disk has free space");
        let records = self.records.clone();
        let tend = move || while records.maintain_index().expect("the disk has free space") {};
        tokio::task::spawn_blocking(tend).await.expect("an index");
    }

    /// Saves a snapshot and purges the log, so that the node can start from this state.
    pub async fn close(mut self) {
        self.save().await;
        self.log.purge(self.last).await.expect("the disk has free space");
        let Self { machine, records, log, .. } = self;
        drop((machine, log));
        // The record writer task exits shortly after the replica is dropped.
        while Arc::strong_count(&records) > 1 {
            tokio::time::sleep(Duration::from_millis(1)).await;
        }
    }
}

async fn apply(machine: &mut StateMachine, entry: Entry) {
    let entries = stream::iter([Ok((entry, None))]);
    let applied = RaftStateMachine::<Types<TokioRuntime>>::apply(machine, entries).await;
    applied.expect("the replica keeps applying entries");
}
