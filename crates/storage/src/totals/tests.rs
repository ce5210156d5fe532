use super::*;

const STAMP: TotalStamp = TotalStamp { since: LogTime(5), fingerprint: 7 };

fn key(day: u64) -> TotalKey {
    TotalKey { kind: 0, day: LogTime(day)..LogTime(day + 1) }
}

fn new_store() -> (tempfile::TempDir, TotalsStore) {
    let dir = tempfile::tempdir().unwrap();
    let store = TotalsStore::new(&RealDisk::new(dir.path()));
    (dir, store)
}

fn count_keys(store: &TotalsStore) -> usize {
    store.with_db(|db| Ok(db.len())).unwrap()
}

#[test]
fn replaced_and_unwanted_totals_leave_no_chunks() {
    let (dir, store) = new_store();
    assert_eq!(store.stamp(&key(1)), None);
    assert!(!dir.path().join(TOTALS_DIR).exists(), "reading creates nothing");

    let long: Vec<u8> = (0..3 * CHUNK_BYTES + 1).map(|n| (n % 251) as u8).collect();
    store.put(&key(1), STAMP, &[long.clone(), Vec::new()]).unwrap();
    let parts = [0, 1, 2].map(|part| store.part(&key(1), STAMP, part));
    assert_eq!(parts, [Some(long), Some(Vec::new()), None]);

    let newer = TotalStamp { fingerprint: 8, ..STAMP };
    store.put(&key(1), newer, &[Vec::new(), vec![1]]).unwrap();
    assert_eq!(store.part(&key(1), STAMP, 1), None);
    assert_eq!(store.part(&key(1), newer, 1), Some(vec![1]));
    assert_eq!(count_keys(&store), 2);

    store.put(&key(2), STAMP, &[vec![2]]).unwrap();
    store.retain(|stored| *stored == key(2));
    assert_eq!([1, 2].map(|day| store.stamp(&key(day))), [None, Some(STAMP)]);
    assert_eq!(count_keys(&store), 2);
}

#[test]
fn total_with_a_lost_chunk_is_discarded() {
    let (_dir, store) = new_store();
    store.put(&key(1), STAMP, &[vec![9; 2 * CHUNK_BYTES]]).unwrap();
    store.with_db(|db| db.pop_max()).unwrap();
    assert_eq!(store.part(&key(1), STAMP, 0), None);
    assert_eq!(store.stamp(&key(1)), None, "the next refresh recomputes it");
}

#[test]
fn corrupt_database_is_replaced() {
    let (dir, store) = new_store();
    let totals = dir.path().join(TOTALS_DIR);
    fs::create_dir(&totals).unwrap();
    fs::write(totals.join("conf"), [0xff; 64]).unwrap();
    assert_eq!(store.stamp(&key(1)), None);
    store.put(&key(1), STAMP, &[vec![1]]).unwrap();
    assert_eq!(store.part(&key(1), STAMP, 0), Some(vec![1]));
}
