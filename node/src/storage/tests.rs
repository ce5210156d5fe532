//! Checks that every writer syncs a file before renaming it. Event files are the exception, since
//! the log can reproduce them.

use std::ops::{ControlFlow, RangeInclusive};
use std::sync::{Arc, Mutex};
use std::{fs, io};

use acd::event::Event;
use acd::time::{LogTime, Millis};

use super::events::{EVENT_DIR, EntryEvents, EventRetention, EventStore};
use super::*;
use crate::raft::SnapshotMeta;
use crate::seams::{Disk, DiskFile, DiskSpace, RealDisk};

const KEEP: EventRetention = EventRetention { time: Millis::days(3), bytes: 1 << 30 };

/// A disk that records its calls.
#[derive(Clone)]
struct Watched {
    disk: RealDisk,
    calls: Arc<Mutex<Vec<Call>>>,
}

#[derive(Clone, Debug, PartialEq)]
enum Call {
    Write(String),
    Sync(String),
    Rename(String, String),
    SyncFolder(String),
}

struct WatchedFile {
    file: Box<dyn DiskFile>,
    path: String,
    calls: Arc<Mutex<Vec<Call>>>,
}

impl Watched {
    fn new() -> (tempfile::TempDir, Self) {
        let folder = tempfile::tempdir().unwrap();
        let disk = RealDisk::new(folder.path());
        (folder, Self { disk, calls: Arc::default() })
    }

    fn note(&self, call: Call) {
        self.calls.lock().unwrap().push(call);
    }

    fn watch(&self, file: Box<dyn DiskFile>, path: &str) -> Box<dyn DiskFile> {
        Box::new(WatchedFile { file, path: path.into(), calls: self.calls.clone() })
    }

    /// Returns the files in a directory that a power cut could lose, because their contents or
    /// names are unsynced.
    fn unsynced(&self, folder: &str) -> Vec<String> {
        let calls = self.calls.lock().unwrap();
        let is_unsynced = |file: &String| {
            let is_name = |call: &Call| matches!(call, Call::Rename(_, to) if to == file);
            let since = &calls[calls.iter().rposition(is_name).unwrap()..];
            let syncs = [Call::Sync(file.clone()), Call::SyncFolder(folder.into())];
            !syncs.iter().all(|sync| since.contains(sync))
        };
        let names = self.disk.list(folder).unwrap().into_iter();
        names.map(|name| framed::path(folder, &name)).filter(is_unsynced).collect()
    }

    /// Asserts the exact sequence: writes, one sync, rename, directory syncs.
    fn must_have_published(&self, folder: &str, name: &str) {
        let own = Call::SyncFolder(folder.into());
        let above = Call::SyncFolder(String::new());
        let folders = if folder.is_empty() { vec![own] } else { vec![own, above] };
        self.must_have_named(folder, name, &folders);
    }

    /// Asserts the exact sequence: writes, one sync, rename, then the calls in `then`.
    fn must_have_named(&self, folder: &str, name: &str, then: &[Call]) {
        let calls = std::mem::take(&mut *self.calls.lock().unwrap());
        let wrote = calls.iter().take_while(|call| matches!(call, Call::Write(_))).count();
        assert!(wrote > 0, "{calls:?}");
        let [Call::Sync(synced), Call::Rename(from, to), rest @ ..] = &calls[wrote..] else {
            panic!("{calls:?}");
        };
        assert!(calls[..wrote].iter().all(|call| *call == Call::Write(synced.clone())));
        assert_eq!((from, to.as_str()), (synced, framed::path(folder, name).as_str()));
        assert_eq!(rest, then);
    }
}

impl Disk for Watched {
    fn list(&self, folder: &str) -> io::Result<Vec<String>> {
        self.disk.list(folder)
    }

    fn create(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.watch(self.disk.create(path)?, path))
    }

    fn open(&self, path: &str) -> io::Result<Box<dyn DiskFile>> {
        Ok(self.watch(self.disk.open(path)?, path))
    }

    fn rename(&self, from: &str, to: &str) -> io::Result<()> {
        self.note(Call::Rename(from.into(), to.into()));
        self.disk.rename(from, to)
    }

    fn remove(&self, path: &str) -> io::Result<()> {
        self.disk.remove(path)
    }

    fn sync_folder(&self, folder: &str) -> io::Result<()> {
        self.note(Call::SyncFolder(folder.into()));
        self.disk.sync_folder(folder)
    }

    fn room(&self) -> io::Result<DiskSpace> {
        self.disk.room()
    }
}

impl DiskFile for WatchedFile {
    fn write_at(&mut self, offset: u64, bytes: &[u8]) -> io::Result<()> {
        self.calls.lock().unwrap().push(Call::Write(self.path.clone()));
        self.file.write_at(offset, bytes)
    }

    fn read_at(&self, offset: u64, buffer: &mut [u8]) -> io::Result<usize> {
        self.file.read_at(offset, buffer)
    }

    fn length(&self) -> io::Result<u64> {
        self.file.length()
    }

    fn sync(&mut self) -> io::Result<()> {
        self.calls.lock().unwrap().push(Call::Sync(self.path.clone()));
        self.file.sync()
    }
}

#[test]
fn marker_is_synced_before_rename() {
    let (_folder, disk) = Watched::new();
    let marker = DiskIdentity { cluster: 1, node: 2, incarnation: 3, site: "kyiv".into() };
    marker.create(&disk).unwrap();
    disk.must_have_published("", disk_identity::MARKER);
}

#[test]
fn snapshot_is_synced_before_rename() {
    let (_folder, disk) = Watched::new();
    let store = SnapshotStore::open(Arc::new(disk.clone())).unwrap();
    let meta = SnapshotMeta { last_log_id: None, last_membership: Default::default() };
    let mut writer = store.writer(&meta).unwrap();
    writer.write(b"one").unwrap();
    writer.write(b"two").unwrap();
    let snapshot = writer.finish().unwrap();
    let name = "00000000000000000000-00000000000000000000-00000000000000000000.snap";
    disk.must_have_published(snapshots::SNAPSHOT_DIR, name);

    let mut receiver = store.receiver().unwrap();
    let mut bytes = vec![0; snapshot.length() as usize];
    snapshot.read_raw(0, &mut bytes).unwrap();
    receiver.write(&bytes).unwrap();
    receiver.finish().unwrap().keep().unwrap();
    disk.must_have_published(snapshots::SNAPSHOT_DIR, name);
}

#[test]
fn large_snapshot_is_synced_incrementally() {
    let (_folder, disk) = Watched::new();
    let store = SnapshotStore::open(Arc::new(disk.clone())).unwrap();
    let mut writer = store.writer(&SnapshotMeta::default()).unwrap();
    for _ in 0..9 {
        writer.write(&vec![7; 1 << 20]).unwrap();
    }
    writer.finish().unwrap();
    let calls = disk.calls.lock().unwrap();
    let parts: Vec<_> = calls.split(|call| matches!(call, Call::Sync(_))).map(<[_]>::len).collect();
    // The last two groups are the final payload part and header, then the rename and two directory
    // syncs.
    assert_eq!(parts, [4, 4, 2, 3]);
}

#[test]
fn record_segment_is_synced_before_rename() {
    let (_folder, disk) = Watched::new();
    let index = Box::new(records::MemoryIndex::default());
    let store = RecordStore::open(Arc::new(disk.clone()), index).unwrap();
    store.write_segment(3..=7, vec![]).unwrap();
    let name = "00000000000000000003-00000000000000000007.seg";
    disk.must_have_published(records::RECORD_DIR, name);
}

#[test]
fn events_are_durable_before_a_snapshot() {
    let (_folder, disk) = Watched::new();
    let store = EventStore::open(Arc::new(disk.clone()), KEEP);
    while store.sync_next(7).unwrap() {}
    let name = "00000000000000000000-00000000000000000007.events";
    let file = framed::path(EVENT_DIR, name);
    let calls = std::mem::take(&mut *disk.calls.lock().unwrap());
    let [Call::Write(_), .., Call::Rename(_, named), synced, folder, above] = &calls[..] else {
        panic!("{calls:?}");
    };
    assert_eq!((named, synced), (&file, &Call::Sync(file.clone())));
    assert_eq!(*folder, Call::SyncFolder(EVENT_DIR.into()));
    assert_eq!(*above, Call::SyncFolder(String::new()));
}

/// Returns the timeline's entries, newest first, after a power cut has lost one unsynced file.
/// There are four files of three entries each, of which the first `expired` were deleted.
fn timeline_after_a_power_cut(snapshot: Option<u64>, expired: u64, lost: usize) -> Vec<u64> {
    let note = |store: &EventStore, range: RangeInclusive<u64>| {
        for index in range {
            let stamp = LogTime(index);
            let event = Event::TimeSet { from: stamp, to: stamp };
            store.note(&EntryEvents::of(index, stamp, vec![event]).unwrap());
        }
    };
    let (folder, disk) = Watched::new();
    let store = EventStore::open(Arc::new(disk.clone()), KEEP);
    for to in [2, 5, 8, 11] {
        note(&store, to - 2..=to);
        store.write(to).unwrap();
    }
    if let Some(last) = snapshot {
        while store.sync_next(last).unwrap() {}
    }
    store.expire(LogTime(KEEP.time.0 + 3 * expired));
    drop(store);
    if let Some(file) = disk.unsynced(EVENT_DIR).get(lost) {
        fs::remove_file(folder.path().join(file)).unwrap();
    }

    let store = EventStore::open(Arc::new(disk), KEEP);
    store.check_unsynced(snapshot);
    if let Some(last) = snapshot {
        store.restart(last);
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
            let kept: Vec<_> = (3 * expired..=12).rev().collect();
            // Up to three files are unsynced. The last iteration loses none.
            for lost in 0..4 {
                let timeline = timeline_after_a_power_cut(snapshot, expired, lost);
                assert_eq!(timeline, kept, "{snapshot:?}, {expired} expired, without {lost}");
            }
        }
    }
}

/// The directory is not synced: peers also have the screens, so losing a file is acceptable.
#[test]
fn screens_are_synced_before_rename() {
    let (_folder, disk) = Watched::new();
    let store = screens::ScreenStore::open(Arc::new(disk.clone()));
    for at in [0, 60_000] {
        let screen = "shown".into();
        store.keep(screens::KeptScreen { at: LogTime(at), screen }).unwrap();
    }
    disk.must_have_named(screens::SCREEN_DIR, "00000000000000000000.screens", &[]);
}
