use std::fs;

use super::*;
use crate::disk::RealDisk;
use crate::power_cut::PowerCutDisk;

const DAY_MS: u64 = 24 * HOUR_MS;
/// The start time of these tests: midnight on 2026-07-01, in milliseconds since the Unix epoch.
const START_MS: u64 = 20_635 * DAY_MS;

fn screen(at: u64) -> StoredDashboardSnapshot {
    StoredDashboardSnapshot {
        at: LogTime(at),
        encoded: format!("shown at {at}").into_bytes().into(),
    }
}

fn add_screens(store: &ScreenStore, from: u64, to: u64) {
    for at in (from..to).step_by(10_000) {
        store.add_snapshot(screen(at)).unwrap();
    }
}

fn open(dir: &tempfile::TempDir) -> ScreenStore {
    ScreenStore::open(Arc::new(RealDisk::new(dir.path())))
}

#[test]
fn recent_screen_is_found_across_restarts() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    add_screens(&store, START_MS, START_MS + 2 * HOUR_MS + 35_000);
    let at = |store: &ScreenStore, ms| {
        store.at(LogTime(START_MS + ms)).map(|found| found.at.0 - START_MS)
    };
    assert_eq!(at(&store, 65_000), Some(60_000));
    assert_eq!(at(&store, HOUR_MS + 1), Some(HOUR_MS));
    assert_eq!(at(&store, 2 * HOUR_MS + 35_000), Some(2 * HOUR_MS + 30_000));
    assert_eq!(at(&store, DAY_MS), None, "no data exists for that time");

    let store = open(&dir);
    assert_eq!(at(&store, HOUR_MS + 19_999), Some(HOUR_MS + 10_000));
    // The last minute before the restart is lost, but the hour's file is continued.
    assert_eq!(at(&store, 2 * HOUR_MS + 35_000), Some(2 * HOUR_MS - 10_000));
    add_screens(&store, START_MS + 2 * HOUR_MS + 60_000, START_MS + 2 * HOUR_MS + 180_000);
    assert_eq!(at(&store, 2 * HOUR_MS + 70_000), Some(2 * HOUR_MS + 70_000));
    let sampled = store.sample(LogTime(START_MS)..LogTime(START_MS + 2 * HOUR_MS), 4);
    let times: Vec<_> = sampled.iter().map(|screen| (screen.at.0 - START_MS) / MINUTE_MS).collect();
    assert_eq!(times, [0, 30, 60, 90]);
}

#[test]
fn first_snapshot_of_a_minute_decompresses_alone() {
    for bytes in [0, 1, 200, 100_000] {
        let first = StoredDashboardSnapshot { at: LogTime(1), encoded: vec![7; bytes].into() };
        let minute = compress(0, &[first.clone(), screen(10_000)]);
        assert_eq!(decompress_first(&minute), Some(first));
    }
    assert_eq!(decompress_first(&compress(0, &[])), None);
}

#[test]
fn screens_are_downsampled_then_deleted() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    add_screens(&store, START_MS, START_MS + HOUR_MS + 60_000);
    let tidy = |now| while store.expire(LogTime(now)).unwrap() {};
    tidy(START_MS + HOUR_MS);
    assert_eq!(store.at(LogTime(START_MS + 50_000)).unwrap().at.0, START_MS + 50_000);
    let whole = store.bytes();
    tidy(START_MS + DAY_MS + 2 * HOUR_MS);
    assert_eq!(store.at(LogTime(START_MS + 50_000)).unwrap().at.0, START_MS);
    assert!(store.bytes() < whole);
    tidy(START_MS + 32 * DAY_MS + HOUR_MS);
    assert_eq!(store.at(LogTime(START_MS + 50_000)), None);
}

#[test]
fn returning_node_backfills_missing_minutes() {
    let (local, peer) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (local, peer) = (open(&local), open(&peer));
    add_screens(&peer, START_MS, START_MS + 2 * HOUR_MS + 60_000);
    add_screens(&local, START_MS, START_MS + 20 * MINUTE_MS);
    add_screens(&local, START_MS + HOUR_MS + 50 * MINUTE_MS, START_MS + 2 * HOUR_MS + 60_000);
    let now = LogTime(START_MS + 2 * HOUR_MS + 30_000);
    let incomplete = local.incomplete_hours(now);
    assert_eq!(incomplete[..2], [(START_MS + HOUR_MS, 10), (START_MS, 20)]);
    // The peer reads only those hours of the requested month that it has.
    let hours = peer.filter_stored_hours(incomplete.iter().map(|(hour, _)| *hour).collect());
    assert_eq!(hours, [START_MS + HOUR_MS, START_MS]);
    let minutes = hours.into_iter().flat_map(|hour| peer.minutes(hour)).collect();
    assert_eq!(local.backfill(minutes).unwrap(), 90);
    assert_eq!(local.at(LogTime(START_MS + HOUR_MS)).unwrap().at.0, START_MS + HOUR_MS);
    assert!(local.incomplete_hours(now).iter().all(|(hour, _)| *hour < START_MS));
}

#[test]
fn restarted_node_backfills_a_gap_within_a_minute() {
    let (local_dir, peer) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (local, peer) = (open(&local_dir), open(&peer));
    let minute = START_MS + 10 * MINUTE_MS;
    add_screens(&peer, minute, minute + 45_000);
    local.add_snapshot(screen(minute + 43_000)).unwrap();
    let hours = peer.filter_stored_hours(local.take_interrupted_hours());
    assert_eq!(hours, [START_MS]);
    assert_eq!(local.backfill(peer.minutes(START_MS)).unwrap(), 1);
    assert_eq!(local.at(LogTime(minute + 25_000)).unwrap().at.0, minute + 20_000);

    // Writing the minute keeps the backfilled snapshots.
    add_screens(&local, minute + 53_000, minute + 65_000);
    assert!(local.take_interrupted_hours().is_empty());
    let stored = open(&local_dir).sample(LogTime(minute)..LogTime(minute + MINUTE_MS), 60);
    let seconds: Vec<_> = stored.iter().map(|it| (it.at.0 - minute) / 1_000).collect();
    assert_eq!(seconds, [0, 10, 20, 30, 43, 53]);
}

#[test]
fn corrupt_file_is_skipped_without_affecting_others() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(&dir);
    add_screens(&store, START_MS, START_MS + 2 * HOUR_MS + 60_000);
    let file = dir.path().join(DASHBOARD_SNAPSHOT_DIR).join(name(START_MS));
    let mut bytes = fs::read(&file).unwrap();
    let last = bytes.len() - 1;
    bytes[last] ^= 1;
    fs::write(&file, bytes).unwrap();
    assert_eq!(store.at(LogTime(START_MS + MINUTE_MS)), None);
    assert!(store.at(LogTime(START_MS + HOUR_MS + MINUTE_MS)).is_some());
    assert!(!file.exists());
    let incomplete = store.incomplete_hours(LogTime(START_MS + 2 * HOUR_MS));
    assert_eq!(incomplete.first(), Some(&(START_MS, 0)));
}

#[test]
fn power_cut_loses_at_most_the_last_minute() {
    let dir = tempfile::tempdir().unwrap();
    add_screens(&open(&dir), START_MS, START_MS + MINUTE_MS + 1);
    let (mut bytes, mut is_written) = (0, false);
    while !is_written {
        // Rewrite the hour's file with one more minute.
        let store = ScreenStore::open(Arc::new(PowerCutDisk::failing_after(bytes, dir.path())));
        store.add_snapshot(screen(START_MS + MINUTE_MS)).unwrap();
        is_written = store.add_snapshot(screen(START_MS + 2 * MINUTE_MS)).is_ok();
        drop(store);
        let store = open(&dir);
        let at = |ms| store.at(LogTime(START_MS + ms)).map(|found| found.at.0 - START_MS);
        let last = if is_written { MINUTE_MS } else { 50_000 };
        assert_eq!((at(59_999), at(MINUTE_MS)), (Some(50_000), Some(last)), "{bytes} bytes");
        let files = fs::read_dir(dir.path().join(DASHBOARD_SNAPSHOT_DIR)).unwrap();
        assert_eq!(files.count(), 1, "{bytes} bytes");
        bytes += 1;
    }
    assert!(bytes > 100, "a file has more than {bytes} bytes");
}

#[test]
fn corrupt_or_truncated_file_is_backfilled() {
    let dir = tempfile::tempdir().unwrap();
    add_screens(&open(&dir), START_MS, START_MS + MINUTE_MS + 1);
    let file = dir.path().join(DASHBOARD_SNAPSHOT_DIR).join(name(START_MS));
    let original = fs::read(&file).unwrap();
    let incomplete = |store: &ScreenStore| {
        store.incomplete_hours(LogTime(START_MS + HOUR_MS)).first().copied().unwrap()
    };
    assert_eq!(incomplete(&open(&dir)), (START_MS, 1));
    for at in 0..original.len() {
        // Truncation is detected on open.
        fs::write(&file, &original[..at]).unwrap();
        assert_eq!(incomplete(&open(&dir)), (START_MS, 0), "{at} bytes");

        let mut changed = original.clone();
        changed[at] ^= 0x08;
        fs::write(&file, changed).unwrap();
        let store = open(&dir);
        assert_eq!(store.at(LogTime(START_MS + MINUTE_MS)), None, "byte {at}");
        assert_eq!((incomplete(&store), file.exists()), ((START_MS, 0), false), "byte {at}");
    }
}
