//! Opens the snapshot and record stores and the state machine.

use std::sync::Arc;

use acd::time::Millis;
use openraft_rt::AsyncRuntime;
use storage::dashboard_snapshots::ScreenStore;
use storage::events::{EventRetention, EventStore};
use storage::records::RecordStore;
use storage::{SnapshotStore, StorageError};
use tokio::sync::Notify;

use crate::config::{EventSettings, NodeConfig};
use crate::drill::DrillTransition;
use crate::environment::Disk;
use crate::replica::{LogTimeEvent, Observer, SegmentWriter, StateMachine, StateMachineParts};

/// The on-disk stores other than the Raft log.
pub(super) struct Storage {
    pub(super) disk: Arc<dyn Disk>,
    pub(super) snapshots: Arc<SnapshotStore>,
    pub(super) records: Arc<RecordStore>,
    pub(super) segments: SegmentWriter,
    pub(super) events: Arc<EventStore>,
    pub(super) dashboard_snapshots: Arc<ScreenStore>,
    pub(super) snapshot_due: Arc<Notify>,
}

impl Storage {
    /// Opens the snapshot, event and dashboard stores, and starts the record writer.
    pub(super) fn open<RT: AsyncRuntime>(
        disk: Arc<dyn Disk>,
        records: RecordStore,
        event_settings: EventSettings,
    ) -> Result<Self, StorageError> {
        let snapshots = Arc::new(SnapshotStore::open(disk.clone())?);
        let records = Arc::new(records);
        let segments = SegmentWriter::start::<RT>(records.clone());
        let EventSettings { keep_hours, keep_bytes } = event_settings;
        let event_settings =
            EventRetention { age_max: Millis::hours(keep_hours), bytes: keep_bytes };
        let events = Arc::new(EventStore::open(disk.clone(), event_settings));
        let dashboard_snapshots = Arc::new(ScreenStore::open(disk.clone()));
        let snapshot_due = Arc::default();
        Ok(Self { disk, snapshots, records, segments, events, dashboard_snapshots, snapshot_due })
    }

    /// Opens the state machine from the latest snapshot.
    pub(super) fn open_state_machine(
        &self,
        config: &NodeConfig,
        feature_level: u32,
        on_time_event: Box<dyn Fn(LogTimeEvent) + Send + Sync>,
        on_drill_transition: Box<dyn Fn(DrillTransition) + Send + Sync>,
        observer: Option<Arc<dyn Observer>>,
    ) -> Result<StateMachine, StorageError> {
        StateMachine::open(StateMachineParts {
            snapshots: self.snapshots.clone(),
            segments: self.segments.clone(),
            events: self.events.clone(),
            watch_events_max: config.limits.watch_events,
            feature_level,
            snapshot_after_bytes: config.log.snapshot_after_bytes,
            snapshot_due: self.snapshot_due.clone(),
            on_time_event,
            on_drill_transition,
            observer,
        })
    }
}
