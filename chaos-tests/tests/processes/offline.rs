//! Reconstructs a stopped node's state from its latest snapshot and the log after it, and reads its
//! records.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use acd::Centre;
use acd::codec::{decode_entry, decode_submission};
use acd::event::{ContactEvent, Event};
use acd::ids::ContactId;
use acd::record::{ContactRecord, Record};
use acd::snapshot::Restorer;
use node::environment::RealDisk;
use node::raft::Payload;
use openraft::storage::{RaftLogReader, RaftLogStorage};
use openraft_rt_tokio::TokioRuntime;
use storage::records::{MemoryIndex, RecordStore};
use storage::{FileLog, LogSettings, SnapshotStore, StorageError};

/// The last log indexes stored in a node's snapshot and in its log.
#[derive(Clone, Copy, Debug)]
pub struct StoredIndexes {
    /// Last log index covered by the latest snapshot.
    pub snapshot: u64,
    /// Index of the last entry in the node's log.
    pub last: u64,
}

/// A stopped node's state as of some log index, and its records up to that index, rebuilt from its
/// files.
pub struct OfflineState {
    pub centre: Centre,
    /// The records of each contact: those in the segment files, plus those regenerated from the
    /// log.
    pub records: BTreeMap<ContactId, Vec<ContactRecord>>,
    /// Number of records that were read from segment files rather than regenerated from the log.
    pub in_segments: usize,
}

fn open(data: &Path) -> (RealDisk, FileLog<TokioRuntime>) {
    let disk = RealDisk::new(data);
    let log = FileLog::open(&disk, LogSettings::default());
    (disk, log.unwrap_or_else(|error| panic!("{}: {error}", data.display())))
}

/// Reads the last log indexes in a stopped node's snapshot and log.
pub async fn read_stored_indexes(data_dir: &Path) -> StoredIndexes {
    let (disk, mut log) = open(data_dir);
    let snapshots = SnapshotStore::open(Arc::new(disk)).expect("snapshots");
    let snapshot = snapshots.latest().expect("a valid snapshot");
    let snapshot = snapshot.and_then(|snapshot| snapshot.meta.last_log_id);
    let last = log.get_log_state().await.expect("a log").last_log_id;
    StoredIndexes {
        snapshot: snapshot.map_or(0, |id| id.index),
        last: last.map_or(0, |id| id.index),
    }
}

/// Rebuilds a stopped node's state as of the log entry at `last_index`.
pub async fn restore(data_dir: &Path, last_index: u64) -> OfflineState {
    let (disk, mut log) = open(data_dir);
    let snapshots = SnapshotStore::open(Arc::new(disk.clone())).expect("snapshots");
    let (mut centre, covered) = match snapshots.latest().expect("a valid snapshot") {
        None => (Centre::new(), 0),
        Some(snapshot) => {
            let mut restorer = Some(Restorer::new());
            let read = snapshot.read_payload::<StorageError>(|chunk| {
                let so_far = restorer.take().expect("the restorer is present");
                restorer = Some(so_far.push(chunk).expect("the node's data is readable"));
                Ok(())
            });
            read.expect("a valid snapshot");
            let centre =
                restorer.expect("the restorer is present").finish().expect("a complete snapshot");
            (centre, snapshot.meta.last_log_id.map_or(0, |id| id.index))
        }
    };
    let store = RecordStore::open(Arc::new(disk), Box::new(MemoryIndex::default()));
    let store = store.expect("records");
    let mut records = BTreeMap::<ContactId, Vec<ContactRecord>>::new();
    let mut keep = |record: Record| {
        if let Record::Contact(record) = record {
            records.entry(record.contact.clone()).or_default().push(*record);
        }
    };
    assert_eq!(store.missing(), [], "{}", data_dir.display());
    let mut in_segments = 0;
    for segment in store.segments() {
        for logged in store.records(segment.from..=segment.to).expect("a valid segment") {
            in_segments += 1;
            keep(logged.record);
        }
    }
    if let (Some(first), Some(to)) = (store.segments().first(), store.covered_to()) {
        assert!(first.from <= 1, "{}: records from {}", data_dir.display(), first.from);
        assert!(to >= covered, "{}: records up to {to} of {covered}", data_dir.display());
    } else {
        assert_eq!(covered, 0, "{}: a snapshot without records", data_dir.display());
    }
    let recorded = store.covered_to().unwrap_or(0);

    let range = covered + u64::from(covered > 0)..last_index + 1;
    for entry in log.try_get_log_entries(range).await.expect("entries") {
        let Payload::Normal(bytes) = entry.payload else { continue };
        let index = entry.log_id.index;
        let entry = decode_entry(bytes.0).expect("the node's data is readable");
        let mut events = Vec::new();
        centre.begin(index, entry.stamp);
        for submission in &entry.submissions {
            // Only the state matters here, not the replies.
            let _ = decode_submission(submission)
                .and_then(|submission| centre.execute(submission, &mut events));
        }
        centre.end(&mut events);
        for event in events {
            if let Event::Contact { what: ContactEvent::Closed(record), .. } = event
                && index > recorded
            {
                keep(Record::Contact(record));
            }
        }
    }
    OfflineState { centre, records, in_segments }
}
