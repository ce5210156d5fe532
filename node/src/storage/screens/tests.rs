use std::fs;

use super::*;
use crate::seams::RealDisk;
use crate::storage::power_cut::PowerCut;

const DAY_MS: u64 = 24 * HOUR_MS;
/// 2026-07-01, midnight.
const BEGUN: u64 = 20_635 * DAY_MS;

fn screen(at: u64) -> KeptScreen {
    KeptScreen { at: LogTime(at), screen: format!("shown at {at}").into_bytes().into() }
}

fn keep(store: &ScreenStore, from: u64, to: u64) {
    for at in (from..to).step_by(10_000) {
        store.keep(screen(at)).unwrap();
    }
}

fn open(folder: &tempfile::TempDir) -> ScreenStore {
    ScreenStore::open(Arc::new(RealDisk::new(folder.path())))
}

#[test]
fn recent_screen_is_found_across_restarts() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(&folder);
    keep(&store, BEGUN, BEGUN + 2 * HOUR_MS + 35_000);
    let at =
        |store: &ScreenStore, ms| store.at(LogTime(BEGUN + ms)).map(|found| found.at.0 - BEGUN);
    assert_eq!(at(&store, 65_000), Some(60_000));
    assert_eq!(at(&store, HOUR_MS + 1), Some(HOUR_MS));
    assert_eq!(at(&store, 2 * HOUR_MS + 35_000), Some(2 * HOUR_MS + 30_000));
    assert_eq!(at(&store, DAY_MS), None, "no data exists for that time");

    let store = open(&folder);
    assert_eq!(at(&store, HOUR_MS + 19_999), Some(HOUR_MS + 10_000));
    // The last minute before the restart is lost, but the hour's file is continued.
    assert_eq!(at(&store, 2 * HOUR_MS + 35_000), Some(2 * HOUR_MS - 10_000));
    keep(&store, BEGUN + 2 * HOUR_MS + 60_000, BEGUN + 2 * HOUR_MS + 180_000);
    assert_eq!(at(&store, 2 * HOUR_MS + 70_000), Some(2 * HOUR_MS + 70_000));
    let sampled = store.sampled(LogTime(BEGUN)..LogTime(BEGUN + 2 * HOUR_MS), 4);
    let times: Vec<_> = sampled.iter().map(|screen| (screen.at.0 - BEGUN) / MINUTE_MS).collect();
    assert_eq!(times, [0, 30, 60, 90]);
}

#[test]
fn screens_are_downsampled_then_deleted() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(&folder);
    keep(&store, BEGUN, BEGUN + HOUR_MS + 60_000);
    let tidy = |now| while store.expire(LogTime(now)).unwrap() {};
    tidy(BEGUN + HOUR_MS);
    assert_eq!(store.at(LogTime(BEGUN + 50_000)).unwrap().at.0, BEGUN + 50_000);
    let whole = store.bytes();
    tidy(BEGUN + DAY_MS + 2 * HOUR_MS);
    assert_eq!(store.at(LogTime(BEGUN + 50_000)).unwrap().at.0, BEGUN);
    assert!(store.bytes() < whole);
    tidy(BEGUN + 32 * DAY_MS + HOUR_MS);
    assert_eq!(store.at(LogTime(BEGUN + 50_000)), None);
}

#[test]
fn returning_node_backfills_missing_minutes() {
    let (here, there) = (tempfile::tempdir().unwrap(), tempfile::tempdir().unwrap());
    let (here, there) = (open(&here), open(&there));
    keep(&there, BEGUN, BEGUN + 2 * HOUR_MS + 60_000);
    keep(&here, BEGUN, BEGUN + 20 * MINUTE_MS);
    keep(&here, BEGUN + HOUR_MS + 50 * MINUTE_MS, BEGUN + 2 * HOUR_MS + 60_000);
    let now = LogTime(BEGUN + 2 * HOUR_MS + 30_000);
    let lacking = here.lacking(now);
    assert_eq!(lacking[..2], [(BEGUN + HOUR_MS, 10), (BEGUN, 20)]);
    // The peer reads only those hours of the requested month that it has.
    let hours = there.filter_stored_hours(lacking.iter().map(|(hour, _)| *hour).collect());
    assert_eq!(hours, [BEGUN + HOUR_MS, BEGUN]);
    let minutes = hours.into_iter().flat_map(|hour| there.minutes(hour)).collect();
    assert_eq!(here.fill(minutes).unwrap(), 90);
    assert_eq!(here.at(LogTime(BEGUN + HOUR_MS)).unwrap().at.0, BEGUN + HOUR_MS);
    assert!(here.lacking(now).iter().all(|(hour, _)| *hour < BEGUN));
}

#[test]
fn corrupt_file_is_skipped_without_affecting_others() {
    let folder = tempfile::tempdir().unwrap();
    let store = open(&folder);
    keep(&store, BEGUN, BEGUN + 2 * HOUR_MS + 60_000);
    let file = folder.path().join(SCREEN_DIR).join(name(BEGUN));
    let mut bytes = fs::read(&file).unwrap();
    let last = bytes.len() - 1;
    bytes[last] ^= 1;
    fs::write(&file, bytes).unwrap();
    assert_eq!(store.at(LogTime(BEGUN + MINUTE_MS)), None);
    assert!(store.at(LogTime(BEGUN + HOUR_MS + MINUTE_MS)).is_some());
    assert!(!file.exists());
    let lacking = store.lacking(LogTime(BEGUN + 2 * HOUR_MS));
    assert_eq!(lacking.first(), Some(&(BEGUN, 0)));
}

#[test]
fn power_cut_loses_at_most_the_last_minute() {
    let folder = tempfile::tempdir().unwrap();
    keep(&open(&folder), BEGUN, BEGUN + MINUTE_MS + 1);
    let (mut bytes, mut is_written) = (0, false);
    while !is_written {
        // Rewrite the hour's file with one more minute.
        let store = ScreenStore::open(Arc::new(PowerCut::after(bytes, folder.path())));
        store.keep(screen(BEGUN + MINUTE_MS)).unwrap();
        is_written = store.keep(screen(BEGUN + 2 * MINUTE_MS)).is_ok();
        drop(store);
        let store = open(&folder);
        let at = |ms| store.at(LogTime(BEGUN + ms)).map(|found| found.at.0 - BEGUN);
        let last = if is_written { MINUTE_MS } else { 50_000 };
        assert_eq!((at(59_999), at(MINUTE_MS)), (Some(50_000), Some(last)), "{bytes} bytes");
        let files = fs::read_dir(folder.path().join(SCREEN_DIR)).unwrap();
        assert_eq!(files.count(), 1, "{bytes} bytes");
        bytes += 1;
    }
    assert!(bytes > 100, "a file has more than {bytes} bytes");
}

#[test]
fn corrupt_or_truncated_file_is_backfilled() {
    let folder = tempfile::tempdir().unwrap();
    keep(&open(&folder), BEGUN, BEGUN + MINUTE_MS + 1);
    let file = folder.path().join(SCREEN_DIR).join(name(BEGUN));
    let good = fs::read(&file).unwrap();
    let lacking =
        |store: &ScreenStore| store.lacking(LogTime(BEGUN + HOUR_MS)).first().copied().unwrap();
    assert_eq!(lacking(&open(&folder)), (BEGUN, 1));
    for at in 0..good.len() {
        // Truncation is detected on open.
        fs::write(&file, &good[..at]).unwrap();
        assert_eq!(lacking(&open(&folder)), (BEGUN, 0), "{at} bytes");

        let mut changed = good.clone();
        changed[at] ^= 0x08;
        fs::write(&file, changed).unwrap();
        let store = open(&folder);
        assert_eq!(store.at(LogTime(BEGUN + MINUTE_MS)), None, "byte {at}");
        assert_eq!((lacking(&store), file.exists()), ((BEGUN, 0), false), "byte {at}");
    }
}
