//! Disk error tests. A single-node cluster has no peers to backfill lost events from.

use std::os::unix::fs::MetadataExt;

use super::*;
use crate::testing::FailingDisk;

#[test]
fn log_replay_restores_events_after_crash_during_cleanup() {
    // Corrupt the oldest file's header, then its events.
    let places: [fn(usize) -> usize; 2] = [|_| 0, |length| length - 1];
    for (place, deleted) in (0..=3).flat_map(|deleted| places.map(|place| (place, deleted))) {
        let dir = tempfile::tempdir().unwrap();
        let store = open(&dir, RETENTION);
        write_three_files(&store);
        drop(store);
        let oldest = &files(&dir)[0];
        let mut bytes = fs::read(oldest).unwrap();
        let at = place(bytes.len());
        bytes[at] ^= 1;
        fs::write(oldest, bytes).unwrap();

        let disk = FailingDisk::new(dir.path());
        disk.fail_changes(deleted..usize::MAX);
        EventStore::open(Arc::new(disk), RETENTION).check_unsynced(None);
        assert_eq!(files(&dir).len(), 3 - deleted);

        let store = open(&dir, RETENTION);
        store.check_unsynced(None);
        buffer_entries(&store, 1..=10);
        let read = read(&store, 0).unwrap();
        assert_eq!(read, (1..=10).collect::<Vec<_>>(), "byte {at}, {deleted} deleted");
    }
}

#[test]
fn events_owed_by_snapshot_are_written_once_disk_recovers() {
    let dir = tempfile::tempdir().unwrap();
    let disk = FailingDisk::new(dir.path());
    let store = EventStore::open(Arc::new(disk.clone()), RETENTION);
    buffer_entries(&store, 1..=6);
    disk.fail_changes(0..usize::MAX);
    assert!(store.sync_next(6).is_err());
    assert!(store.write_if_due().is_err());
    disk.fail_changes(0..0);
    // Another task may still be syncing for an earlier snapshot.
    assert!(!store.sync_next(3).unwrap(), "the oldest file is synced already");
    store.write_if_due().unwrap();
    drop(store);

    let store = open(&dir, RETENTION);
    store.check_unsynced(Some(6));
    store.on_restored(6);
    assert_eq!(read(&store, 0).unwrap(), (1..=6).collect::<Vec<_>>());
}

#[test]
fn file_is_rewritten_after_failed_sync() {
    let dir = tempfile::tempdir().unwrap();
    let disk = FailingDisk::new(dir.path());
    let store = EventStore::open(Arc::new(disk.clone()), RETENTION);
    for to in [3, 6] {
        buffer_entries(&store, to - 2..=to);
        store.write(to).unwrap();
    }
    // The oldest file is already synced.
    let inode = || fs::metadata(&files(&dir)[1]).unwrap().ino();
    let before = inode();
    disk.fail_changes(0..1);
    assert!(store.sync_next(6).unwrap());
    assert_ne!(inode(), before);
    assert_eq!(read(&store, 0).unwrap(), [1, 2, 3, 4, 5, 6]);
}
