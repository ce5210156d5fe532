//! Pruning beside locks, damage, and concurrent or interrupted saves.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use super::mock_bucket::{MockBucket, start};
use super::*;
use crate::archive::{ObjectId, Pool};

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

    fn pool(&self) -> Pool<'_> {
        Pool::of_backups(&self.archive, CLUSTER)
    }

    /// Performs a save up to its reference list.
    fn upload(&self, taken_ms: u64, objects: &[ObjectId]) {
        self.archive.put_marker(CLUSTER, taken_ms, FileKind::Pending, &mut ()).unwrap();
        for new in objects.iter().filter(|it| it.upload_ms == taken_ms) {
            self.pool().upload(*new, vec![0], &mut ()).unwrap();
        }
    }

    fn try_save(&self, taken_ms: u64, objects: &[ObjectId]) -> Result<(), Error> {
        self.upload(taken_ms, objects);
        let objects: BTreeSet<_> = objects.iter().copied().collect();
        self.pool().reserve(taken_ms, &objects, Vec::new(), &mut ())?;
        self.pool().confirm(taken_ms, &objects)?;
        self.archive.put_file(CLUSTER, taken_ms, FileKind::Manifest, vec![0], &mut ())
    }

    fn save(&self, taken_ms: u64, objects: &[ObjectId]) {
        self.try_save(taken_ms, objects).unwrap();
    }

    /// Keeps one backup, while only the `locked` objects are under retention.
    fn expire(&self, taken_ms: u64, locked: &[String]) -> Result<Retained, Error> {
        let mut mock = self.mock.lock().unwrap();
        mock.unlocked = mock.objects.keys().filter(|key| !locked.contains(key)).cloned().collect();
        drop(mock);
        self.archive.expire(CLUSTER, taken_ms, KEEP_ONE, &mut ())
    }

    fn names(&self) -> Vec<u128> {
        self.pool().list().unwrap().objects.iter().map(|it| it.name).collect()
    }

    fn reusable(&self) -> Vec<ObjectId> {
        self.pool().reusable(&mut ()).unwrap().into_values().collect()
    }
}

#[test]
fn locked_backup_keeps_its_objects_and_locked_object_is_deleted_later() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1), object(2, 1), object(3, 1)]);
    it.save(2, &[object(1, 1), object(4, 2)]);
    let retained = it.expire(2, &[FileKind::Manifest.name(CLUSTER, 1)]).unwrap();
    assert_eq!((it.names(), retained.oldest_ms), (vec![1, 2, 3, 4], Some(1)));
    it.expire(2, &[it.pool().object_name(object(2, 1))]).unwrap();
    assert_eq!(it.names(), [1, 2, 4]);
    it.expire(2, &[]).unwrap();
    assert_eq!(it.names(), [1, 4]);
}

#[test]
fn unfinished_save_keeps_its_objects_for_a_day() {
    const NEXT_DAY_MS: u64 = 100_000_000;
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.upload(2, &[object(2, 2), object(5, 2)]);
    it.save(3, &[object(3, 3)]);
    it.expire(3, &[]).unwrap();
    assert_eq!(it.names(), [2, 3, 5]);
    assert!(it.reusable().contains(&object(2, 2)));
    it.save(NEXT_DAY_MS, &[object(2, 2)]);
    it.expire(NEXT_DAY_MS, &[]).unwrap();
    assert_eq!(it.names(), [2]);
    // A save that outlasts its marker cannot complete.
    let objects = [object(2, 2), object(5, 2)].into();
    it.pool().reserve(2, &objects, Vec::new(), &mut ()).unwrap();
    it.pool().confirm(2, &objects).unwrap_err();
}

#[test]
fn save_does_not_reuse_objects_that_a_concurrent_job_may_delete() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.save(2, &[object(2, 2)]);
    // The lock simulates a prune that has selected the object, but not yet deleted it.
    it.expire(2, &[it.pool().object_name(object(1, 1))]).unwrap();
    assert_eq!(it.reusable(), [object(2, 2)]);
    assert_eq!(it.try_save(3, &[object(1, 1)]).unwrap_err().kind, ErrorKind::S3);
}

#[test]
fn unreadable_list_stops_pruning() {
    let it = Fixture::new();
    it.save(1, &[object(1, 1)]);
    it.save(2, &[object(2, 2)]);
    let list = FileKind::References.name(CLUSTER, 2);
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
    let key = |name| it.pool().object_name(object(name, 1));
    it.mock.lock().unwrap().objects.remove(&key(1));
    it.mock.lock().unwrap().objects.insert(key(2), 0);
    it.pool().mark_damaged(object(3, 1), &mut ());
    assert_eq!(it.reusable(), [object(4, 1)]);
    it.save(2, &[object(4, 1)]);
    it.expire(2, &[]).unwrap();
    assert_eq!(it.names(), [4]);
    assert!(it.pool().list().unwrap().damaged.is_empty());
}
