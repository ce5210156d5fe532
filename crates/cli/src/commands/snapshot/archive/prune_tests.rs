//! Pruning beside locks, damage, and concurrent or interrupted saves.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use super::locked_bucket_tests::{MockBucket, start};
use super::*;
use crate::terminal::StandardTerminal;

const CLUSTER: &str = "0f";

fn object(name: u128, upload_ms: u64) -> ObjectId {
    ObjectId { name, upload_ms, bytes: 1 }
}

struct Fixture {
    archive: Archive,
    mock: Arc<Mutex<MockBucket>>,
}

impl Fixture {
    fn new() -> Self {
        let (archive, mock) = start();
        Self { archive, mock }
    }

    fn insert(&self, key: &Key) {
        self.mock.lock().unwrap().objects.insert(key.to_string(), 1);
    }

    /// Performs a save up to its manifest.
    fn upload(&self, taken_ms: u64, objects: &[ObjectId]) -> Result<(), Failure> {
        let objects: BTreeSet<_> = objects.iter().copied().collect();
        self.archive.reserve_objects(CLUSTER, taken_ms, &objects, Vec::new())?;
        for new in objects.iter().filter(|it| it.upload_ms == taken_ms) {
            self.insert(&self.archive.object_key(CLUSTER, *new));
        }
        self.archive.confirm_objects(CLUSTER, taken_ms, &objects)
    }

    fn save(&self, taken_ms: u64, objects: &[ObjectId]) {
        self.upload(taken_ms, objects).unwrap();
        self.insert(&self.archive.backup_key(CLUSTER, taken_ms, true));
    }

    /// Keeps one backup, while only the `locked` objects are under retention.
    fn expire(&self, taken_ms: u64, locked: &[Key]) -> Result<(), Failure> {
        let mut mock = self.mock.lock().unwrap();
        mock.unlocked = mock.objects.keys().cloned().collect();
        for key in locked {
            mock.unlocked.remove(&key.to_string());
        }
        drop(mock);
        self.archive.expire(CLUSTER, taken_ms, NonZeroUsize::MIN, &mut StandardTerminal)
    }

    fn names(&self) -> Vec<u128> {
        self.archive.list_objects(CLUSTER).unwrap().objects.iter().map(|it| it.name).collect()
    }
}

#[test]
fn locked_backup_keeps_its_objects_and_locked_object_is_deleted_later() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1), object(2, 1), object(3, 1)]);
    it.save(2, &[object(1, 1), object(4, 2)]);
    it.expire(2, &[it.archive.backup_key(CLUSTER, 1, true)]).unwrap();
    assert_eq!(it.names(), [1, 2, 3, 4]);
    it.expire(2, &[it.archive.object_key(CLUSTER, object(2, 1))]).unwrap();
    assert_eq!(it.names(), [1, 2, 4]);
    it.expire(2, &[]).unwrap();
    assert_eq!(it.names(), [1, 4]);
}

#[test]
fn unfinished_save_keeps_its_objects_for_a_day() {
    const NEXT_DAY_MS: u64 = 100_000_000;
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.upload(2, &[object(1, 1), object(2, 2)]).unwrap();
    it.save(3, &[object(3, 3)]);
    it.expire(3, &[]).unwrap();
    assert_eq!(it.names(), [1, 2, 3]);
    assert!(it.archive.reusable_objects(CLUSTER).unwrap().contains(&object(2, 2)));
    it.save(NEXT_DAY_MS, &[object(2, 2)]);
    it.expire(NEXT_DAY_MS, &[]).unwrap();
    assert_eq!(it.names(), [2]);
    // A save that outlasts its list cannot complete.
    it.archive.confirm_objects(CLUSTER, 2, &[object(2, 2)].into()).unwrap_err();
}

#[test]
fn save_does_not_reuse_objects_that_a_concurrent_job_may_delete() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.save(2, &[object(2, 2)]);
    // The lock simulates a prune that has selected the object, but not yet deleted it.
    it.expire(2, &[it.archive.object_key(CLUSTER, object(1, 1))]).unwrap();
    assert_eq!(it.archive.reusable_objects(CLUSTER).unwrap(), [object(2, 2)].into());
    assert_eq!(it.upload(3, &[object(1, 1)]).unwrap_err().code, ErrorCode::S3);
}

#[test]
fn unreadable_list_stops_pruning() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.save(2, &[object(2, 2)]);
    let list = it.archive.references_key(CLUSTER, 2).to_string();
    it.mock.lock().unwrap().contents.get_mut(&list).unwrap()[5] ^= 1;
    assert!(it.expire(2, &[]).unwrap_err().what.contains(&list));
    it.mock.lock().unwrap().objects.remove(&list);
    assert!(it.expire(2, &[]).unwrap_err().what.contains(&list));
    assert_eq!(it.names(), [1, 2]);
}

#[test]
fn missing_truncated_and_damaged_objects_are_not_reused() {
    let it = Fixture::new();
    it.save(1, &[1, 2, 3, 4].map(|name| object(name, 1)));
    let key = |name| it.archive.object_key(CLUSTER, object(name, 1)).to_string();
    it.mock.lock().unwrap().objects.remove(&key(1));
    it.mock.lock().unwrap().objects.insert(key(2), 0);
    it.archive.mark_damaged(CLUSTER, object(3, 1)).unwrap();
    assert_eq!(it.archive.reusable_objects(CLUSTER).unwrap(), [object(4, 1)].into());
    it.save(2, &[object(4, 1)]);
    it.expire(2, &[]).unwrap();
    assert_eq!(it.names(), [4]);
    assert!(it.archive.list_objects(CLUSTER).unwrap().damaged.is_empty());
}
