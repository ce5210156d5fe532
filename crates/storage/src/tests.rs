//! Checks that every writer syncs a file before renaming it. Event files are the exception, since
//! the log can reproduce them.

use std::ops::{ControlFlow, RangeInclusive};
use std::sync::{Arc, Mutex};
use std::{fs, io};

use acd::event::Event;
use acd::time::{LogTime, Millis};

use super::events::{EVENT_DIR, EntryEvents, EventRetention, EventStore};
use super::*;
use crate::disk::{Disk, DiskFile, DiskSpace, RealDisk};
use crate::raft::SnapshotMeta;

const RETENTION: EventRetention = EventRetention { age_max: Millis::days(3), bytes: 1 << 30 };

/// A disk that records its calls.
#[derive(Clone)]
struct RecordingDisk {
    disk: RealDisk,
    calls: Arc<Mutex<Vec<DiskCall>>>,
}

#[derive(Clone, Debug, PartialEq)]
enum DiskCall {
    Write(String),
    Sync(String),
    Rename(String, String),
    SyncDir(String),
}

struct RecordingFile {
    file: Box<dyn DiskFile>,
    path: String,
    calls: Arc<Mutex<Vec<DiskCall>>>,
}

impl RecordingDisk {
    fn new() -> (tempfile::TempDir, Self) {
        let dir = tempfile::tempdir().unwrap();
        let disk = RealDisk::new(dir.path());
        (dir, Self { disk, calls: Arc::default() })
    }

    fn record(&self, call: DiskCall) {
        self.calls.lock().unwrap().push(call);
    }

    fn wrap(&self, file: Box<dyn DiskFile>, path: &str) -> Box<dyn DiskFile> {
        Box::new(RecordingFile { file, path: path.into(), calls: self.calls.clone() })
    }

    /// Returns the files in a directory that a power cut could lose, because their contents or
    /// names are unsynced.
    fn unsynced(&self, dir: &str) -> Vec<String> {
        let calls = self.calls.lock().unwrap();
        let is_unsynced = |file: &String| {
            let is_name = |call: &DiskCall| matches!(call, DiskCall::Rename(_, to) if to == file);
            let since = &calls[calls.iter().rposition(is_name).unwrap()..];
            let syncs = [DiskCall::Sync(file.clone()), DiskCall::SyncDir(dir.into())];
            !syncs.iter().all(|sync| since.contains(sync))
        };
        let names = self.disk.list(dir).unwrap().into_iter();
        names.map(|name| framed::path(dir, &name)).filter(is_unsynced).collect()
    }

    /// Asserts that the file was published by exactly this sequence of disk calls: writes, one
    /// sync, rename, directory syncs.
    fn assert_published(&self, dir: &str, name: &str) {
        let own = DiskCall::SyncDir(dir.into());
        let above = DiskCall::SyncDir(String::new());
        let dirs = if dir.is_empty() { vec![own] } else { vec![own, above] };
        self.assert_renamed(dir, name, &dirs);
    }

    /// Asserts that the file was written by exactly this sequence of disk calls: writes, one sync,
    /// rename, then the calls in `then`.
    fn assert_renamed(&self, dir: &str, name: &str, then: &[DiskCall]) {
        let calls = std::mem::take(&mut *self.calls.lock().unwrap());
        let wrote = calls.iter().take_while(|call| matches!(call, DiskCall::Write(_))).count();
        assert!(wrote > 0, "{calls:?}");
        let [DiskCall::Sync(synced), DiskCall::Rename(from, to), rest @ ..] = &calls[wrote..]
        else {
            panic!("{calls:?}");
        };
        assert!(calls[..wrote].iter().all(|call| *call == DiskCall::Write(synced.clone())));
        assert_eq!((from, to.as_str()), (synced, framed::path(dir, name).as_str()));
        assert_eq!(rest, then);
    }
}

impl Disk for RecordingDisk {
    fn list(&self, dir: &str) -> io::Result<Vec<String>> {
        self.disk.list(dir)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.wrap(self.disk.create(path)?, path))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.wrap(self.disk.open(path)?, path))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.record(DiskCall::Rename(from.into(), to.into()));
        self.disk.rename(from, to)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        self.disk.remove(path)
    }

    fn sync_dir(&self, dir: &str) -> io::Result<()> {
        self.record(DiskCall::SyncDir(dir.into()));
        self.disk.sync_dir(dir)
    }

    fn space(&self) -> io::Result<DiskSpace> {
        self.disk.space()
    }
}

impl DiskFile for RecordingFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.calls.lock().unwrap().push(DiskCall::Write(self.path.clone()));
        self.file.write_at(offset, bytes)
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn length(&self) -> io::Result<u64> {
        self.file.length()
    }

    fn sync(&mut self) -> io::Result<()> {
        self.calls.lock().unwrap().push(DiskCall::Sync(self.path.clone()));
        self.file.sync()
    }
}

#[test]
fn marker_is_synced_before_rename() {
    let (_dir, disk) = RecordingDisk::new();
    let marker = DiskIdentity { cluster: 1, node: 2, incarnation: 3, site: "kyiv".into() };
    marker.create(&disk).unwrap();
    disk.assert_published("", disk_identity::MARKER);
}

#[test]
fn snapshot_is_synced_before_rename() {
    let (_dir, disk) = RecordingDisk::new();
    let store = SnapshotStore::open(Arc::new(disk.clone())).unwrap();
    let meta = SnapshotMeta { last_log_id: None, last_membership: Default::default() };
    let mut writer = store.writer(&meta).unwrap();
    writer.write(b"one").unwrap();
    writer.write(b"two").unwrap();
    let snapshot = writer.finish().unwrap();
    let name = "00000000000000000000-00000000000000000000-00000000000000000000.snap";
    disk.assert_published(snapshots::SNAPSHOT_DIR, name);

    let mut receiver = store.receiver().unwrap();
    let mut bytes = vec![0; snapshot.length() as usize];
    snapshot.read_raw(0, &mut bytes).unwrap();
    receiver.write(&bytes).unwrap();
    receiver.finish().unwrap().persist().unwrap();
    disk.assert_published(snapshots::SNAPSHOT_DIR, name);
}

#[test]
fn large_snapshot_is_synced_incrementally() {
    let (_dir, disk) = RecordingDisk::new();
    let store = SnapshotStore::open(Arc::new(disk.clone())).unwrap();
    let mut writer = store.writer(&SnapshotMeta::default()).unwrap();
    for _ in 0..9 {
        writer.write(&vec![7; 1 << 20]).unwrap();
    }
    writer.finish().unwrap();
    let calls = disk.calls.lock().unwrap();
    let parts: Vec<_> =
        calls.split(|call| matches!(call, DiskCall::Sync(_))).map(<[_]>::len).collect();
    // The last two groups are the final payload part and header, then the rename and two directory
    // syncs.
    assert_eq!(parts, [4, 4, 2, 3]);
}

#[test]
fn record_segment_is_synced_before_rename() {
    let (_dir, disk) = RecordingDisk::new();
    let index = Box::new(records::MemoryIndex::default());
    let store = RecordStore::open(Arc::new(disk.clone()), index).unwrap();
    store.write_segment(3..=7, vec![]).unwrap();
    let name = "00000000000000000003-00000000000000000007.seg";
    disk.assert_published(records::RECORD_DIR, name);
}

#[test]
fn events_are_durable_before_a_snapshot() {
    let (_dir, disk) = RecordingDisk::new();
    let store = EventStore::open(Arc::new(disk.clone()), RETENTION);
    while store.sync_next(7).unwrap() {}
    let name = "00000000000000000000-00000000000000000007.events";
    let file = framed::path(EVENT_DIR, name);
    let calls = std::mem::take(&mut *disk.calls.lock().unwrap());
    let [DiskCall::Write(_), .., DiskCall::Rename(_, named), synced, dir, above] = &calls[..]
    else {
        panic!("{calls:?}");
    };
    assert_eq!((named, synced), (&file, &DiskCall::Sync(file.clone())));
    assert_eq!(*dir, DiskCall::SyncDir(EVENT_DIR.into()));
    assert_eq!(*above, DiskCall::SyncDir(String::new()));
}

/// Returns the log indexes of the stored events, newest first, after a power cut has lost one
/// unsynced event file. There are four files of three entries each, of which the first `expired`
/// were deleted.
fn timeline_after_a_power_cut(snapshot: Option<u64>, expired: u64, lost: usize) -> Vec<u64> {
    let note = |store: &EventStore, range: RangeInclusive<u64>| {
        for index in range {
            let stamp = LogTime(index);
            let event = Event::TimeSet { from: stamp, to: stamp };
            store.buffer(&EntryEvents::of(index, stamp, vec![event]).unwrap());
        }
    };
    let (dir, disk) = RecordingDisk::new();
    let store = EventStore::open(Arc::new(disk.clone()), RETENTION);
    for to in [2, 5, 8, 11] {
        note(&store, to - 2..=to);
        store.write(to).unwrap();
    }
    if let Some(last) = snapshot {
        while store.sync_next(last).unwrap() {}
    }
    store.expire(LogTime(RETENTION.age_max.0 + 3 * expired));
    drop(store);
    if let Some(file) = disk.unsynced(EVENT_DIR).get(lost) {
        fs::remove_file(dir.path().join(file)).unwrap();
    }

    let store = EventStore::open(Arc::new(disk), RETENTION);
    store.check_unsynced(snapshot);
    if let Some(last) = snapshot {
        store.on_restored(last);
    }
    // The log replays everything after the snapshot.
    note(&store, snapshot.map_or(0, |last| last + 1)..=12);
    let mut timeline = Vec::new();
    store.visit_newest_first(LogTime(0)..LogTime(u64::MAX), None, |entry| {
        timeline.push(entry.index);
        ControlFlow::Continue(())
    });
    timeline
}

#[test]
fn power_cut_neither_loses_nor_resurrects_events() {
    for snapshot in [None, Some(2)] {
        for expired in 0..=2 {
            let retained: Vec<_> = (3 * expired..=12).rev().collect();
            // Up to three files are unsynced. The last iteration loses none.
            for lost in 0..4 {
                let timeline = timeline_after_a_power_cut(snapshot, expired, lost);
                assert_eq!(timeline, retained, "{snapshot:?}, {expired} expired, without {lost}");
            }
        }
    }
}

/// Checks that dashboard snapshots are synced before being renamed. The directory is not synced:
/// peers also have the snapshots, so losing a file is acceptable.
#[test]
fn screens_are_synced_before_rename() {
    let (_dir, disk) = RecordingDisk::new();
    let store = dashboard_snapshots::ScreenStore::open(Arc::new(disk.clone()));
    for at in [0, 60_000] {
        let encoded = "shown".into();
        store
            .add_snapshot(dashboard_snapshots::StoredDashboardSnapshot { at: LogTime(at), encoded })
            .unwrap();
    }
    disk.assert_renamed(
        dashboard_snapshots::DASHBOARD_SNAPSHOT_DIR,
        "00000000000000000000.screens",
        &[],
    );
}
