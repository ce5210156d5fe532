//! Compares the on-disk index with the in-memory index.

mod redaction;

use std::ops::Range;
use std::time::Duration;

use acd::channel::Channel;
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId};
use acd::record::{Outcome, Record};
use acd::report::LATE_AFTER;
use acd::time::LogTime;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::catalogue::wait_for_lock;
use super::*;
use crate::records::keys::{KeyNumbers, encode_key};
use crate::records::{LoggedRecord, MemoryIndex, SearchKey};
use crate::testing::{FailingDisk, contact};

/// Index parameters with small blocks and merges, so that a few hundred keys exercise every case.
const SMALL: IndexParams = IndexParams { kinds: KINDS, block_bytes: 60, fan_in: 3 };
/// Number of log entries per record segment in these tests.
const SEGMENT: u64 = 10;

/// An on-disk and an in-memory index under comparison, with their expected contents.
struct IndexComparison {
    disk: FailingDisk,
    files: SortedIndex,
    memory: MemoryIndex,
    expected: BTreeMap<u64, (SegmentIdentity, Vec<LoggedRecord>)>,
    rng: StdRng,
    _dir: tempfile::TempDir,
}

fn keys(records: &[LoggedRecord]) -> SegmentKeys {
    let mut keys = SegmentKeys::default();
    for (record, offset) in records.iter().zip((100..).step_by(390)) {
        keys.add(record, offset);
    }
    keys
}

#[test]
fn keys_are_sorted_regardless_of_record_order() {
    let record = |index: u64| {
        let record = Record::Contact(Box::new(contact(index)));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record }
    };
    for indexes in [[1, 2, 3, 4], [3, 1, 4, 2]] {
        let mut sorted = Vec::new();
        let visit = |name: &[u8], numbers: &KeyNumbers| {
            sorted.push(encode_key(name, numbers));
            Ok(())
        };
        keys(&indexes.map(record)).for_each_key(visit).unwrap();
        assert!(sorted.len() > 4 && sorted.is_sorted_by(|a, b| a < b), "{indexes:?}");
    }
}

#[test]
fn batched_records_yield_same_keys_as_individual_ones() {
    let record = |index: u64| {
        let one = |of: u64, each: u64| (index / each % of) as usize;
        // Ids repeat.
        let mut record = contact(index % 50);
        record.queue = QueueId::new(["sale", "sales", "lviv"][one(3, 1)]).unwrap();
        record.site = SiteId::new(["kyiv", "lviv"][one(2, 3)]).unwrap();
        record.ingress = PrincipalId::new(["sip", "chat"][one(2, 6)]).unwrap();
        record.channel = [Channel::Voice, Channel::Outgoing][one(2, 12)];
        record.outcome = [Outcome::Handled, Outcome::Abandoned, Outcome::Flushed][one(3, 24)];
        // The last records are late.
        let timestamp = LogTime(index + 2 * LATE_AFTER.0 * one(2, 72) as u64);
        LoggedRecord { index, ordinal: 0, timestamp, record: Record::Contact(Box::new(record)) }
    };
    let records: Vec<_> = (0..144).map(record).collect();
    let mut together = SegmentKeys::default();
    let mut single = Vec::new();
    let all_of = |keys: SegmentKeys| {
        let mut all = Vec::new();
        let visit = |name: &[u8], numbers: &KeyNumbers| {
            all.push((encode_key(name, numbers), numbers[3]));
            Ok(())
        };
        keys.for_each_key(visit).unwrap();
        all
    };
    for (record, offset) in records.iter().zip(100..) {
        together.add(record, offset);
        let mut keys = SegmentKeys::default();
        keys.add(record, offset);
        single.extend(all_of(keys));
    }
    single.sort();
    assert!(all_of(together) == single);
}

impl IndexComparison {
    fn new(seed: u64, changes: usize) -> Self {
        let dir = tempfile::tempdir().unwrap();
        let disk = FailingDisk::new(dir.path());
        disk.fail_changes(changes..usize::MAX);
        let files = SortedIndex::with_params(Arc::new(disk.clone()), Catalogue::default(), SMALL);
        files.set_segments(&[]).unwrap();
        let rng = StdRng::seed_from_u64(seed);
        let memory = MemoryIndex::default();
        Self { disk, files, memory, expected: BTreeMap::new(), rng, _dir: dir }
    }

    /// Adds the `n`th segment, which may be empty.
    fn add(&mut self, n: u64) -> Result<(), StorageError> {
        let from = n * SEGMENT;
        let mut records = Vec::new();
        for index in from..from + SEGMENT {
            for ordinal in 0..self.rng.random_range(0..4) {
                let mut record = contact(index);
                let chance = &mut self.rng;
                // Ids repeat and share prefixes.
                let id =
                    "c".repeat(chance.random_range(1..4)) + &chance.random_range(0..99).to_string();
                record.contact = ContactId::new(&id).unwrap();
                record.queue = QueueId::new(&format!("q{}", chance.random_range(0..12))).unwrap();
                let agent = AgentId::new(&format!("a{}", chance.random_range(0..40))).unwrap();
                record.agent = chance.random_bool(0.8).then_some(agent);
                let (timestamp, record) =
                    (LogTime(index / 2 * 997), Record::Contact(Box::new(record)));
                records.push(LoggedRecord { index, ordinal, timestamp, record });
            }
        }
        let checksum = self.rng.random();
        let identity = SegmentIdentity { from, to: from + SEGMENT - 1, length: 7, checksum };
        self.memory.add(&identity, keys(&records)).unwrap();
        let added = self.files.add(&identity, keys(&records));
        self.expected.insert(from, (identity, records));
        added
    }

    fn remove(&mut self, n: u64) {
        self.expected.remove(&(n * SEGMENT));
        self.memory.remove(n * SEGMENT);
        self.files.remove(n * SEGMENT);
    }

    /// Reopens the index from disk and adds the unindexed segments. Returns how many there were.
    fn reopen(&mut self, params: IndexParams) -> usize {
        self.disk.fail_changes(0..0);
        self.files =
            SortedIndex::with_params(Arc::new(self.disk.clone()), Catalogue::default(), params);
        let existing: Vec<_> = self.expected.values().map(|(identity, _)| *identity).collect();
        self.files.set_segments(&existing).unwrap();
        let unindexed = self.files.unindexed();
        for segment in &unindexed {
            let (identity, records) = &self.expected[segment];
            self.files.add(identity, keys(records)).unwrap();
        }
        unindexed.len()
    }

    /// Checks that the on-disk and in-memory indexes agree, on random keys and periods and on a
    /// full scan.
    fn compare(&mut self, times: usize) {
        self.compare_random(times);
        self.compare_all();
    }

    /// Checks that the on-disk and in-memory indexes agree on random keys and periods.
    fn compare_random(&mut self, times: usize) {
        for _ in 0..times {
            let chance = &mut self.rng;
            let by = match chance.random_range(0..5) {
                0 => SearchKey::Time,
                1 => SearchKey::Queue(
                    QueueId::new(&format!("q{}", chance.random_range(0..13))).unwrap(),
                ),
                2 => SearchKey::Agent(
                    AgentId::new(&format!("a{}", chance.random_range(0..41))).unwrap(),
                ),
                3 => SearchKey::Contact(
                    ContactId::new(&format!("cc{}", chance.random_range(0..99))).unwrap(),
                ),
                _ => SearchKey::Audit,
            };
            let mut at = || chance.random_range(0_u64..60_000).to_be_bytes();
            let prefix = by.prefix();
            let (after, to) = ([&prefix[..], &at()].concat(), [&prefix[..], &at()].concat());
            let limit = [1, 5, 1_000][chance.random_range(0..3)];
            let expected = self.memory.scan(&after, &to, limit, &|_| true).unwrap();
            assert_eq!(self.files.scan(&after, &to, limit, &|_| true).unwrap(), expected, "{by:?}");
            let expected = self.memory.scan_back(&after, &to, limit, &|_| true).unwrap();
            assert_eq!(
                self.files.scan_back(&after, &to, limit, &|_| true).unwrap(),
                expected,
                "{by:?}"
            );
        }
    }

    fn compare_all(&self) {
        let all = |index: &dyn RecordIndex| index.scan(&[1], &[7], usize::MAX, &|_| true).unwrap();
        assert_eq!(all(&self.files), all(&self.memory));
        let mut back = self.files.scan_back(&[1], &[7], usize::MAX, &|_| true).unwrap();
        back.reverse();
        assert_eq!(back, all(&self.memory));
    }

    fn count_files(&self) -> usize {
        self.disk.list(SORTED_INDEX_DIR).unwrap().len()
    }
}

#[test]
fn file_index_matches_memory_index_under_random_operations() {
    for seed in 0..4 {
        let mut pairs = IndexComparison::new(seed, usize::MAX);
        let mut holes: Range<u64> = 0..0;
        let mut next = 0;
        for step in 0..150 {
            match pairs.rng.random_range(0..20) {
                0 => {
                    let removed = pairs.rng.random_range(0..next + 1);
                    pairs.remove(removed);
                }
                1 if holes.is_empty() => {
                    holes = next..next + 5;
                    next = holes.end;
                }
                2 | 3 if !holes.is_empty() => pairs.add(holes.next().unwrap()).unwrap(),
                4 => assert_eq!(pairs.reopen(SMALL), 0, "nothing is rebuilt twice"),
                5..11 => {
                    pairs.files.compact_step().unwrap();
                }
                _ => {
                    pairs.add(next).unwrap();
                    next += 1;
                }
            }
            pairs.compare_random(3);
            // A full comparison is slow, and a wrong or missing key persists for a while.
            if step % 3 == 0 {
                pairs.compare_all();
            }
        }
        while pairs.files.compact_step().unwrap() {}
        pairs.compare(100);
        // At most two files per level, plus the top-level files.
        assert!(pairs.count_files() <= 6 + 150 / 27, "{} files", pairs.count_files());
        assert!(pairs.files.lock().files.values().any(|held| held.file.header.inner_levels > 2));
    }
}

#[test]
fn keys_of_removed_segments_can_be_shed() {
    let mut pairs = IndexComparison::new(5, usize::MAX);
    for n in 0..12 {
        pairs.add(n).unwrap();
    }
    while pairs.files.compact_step().unwrap() {}
    pairs.remove(2);
    pairs.remove(7);
    let is_outdated = |held: &LiveFile| held.live.contains(&false);
    let outdated = |files: &SortedIndex| files.lock().files.values().any(is_outdated);
    assert!(!pairs.files.compact_step().unwrap() && outdated(&pairs.files));
    while pairs.files.purge_step().unwrap() {}
    assert!(!outdated(&pairs.files));
    pairs.compare(20);
}

#[test]
fn merge_is_urgent_only_with_many_unmerged_files() {
    let mut pairs = IndexComparison::new(9, usize::MAX);
    for n in 0..merge::UNMERGED_MAX as u64 {
        assert!(!pairs.files.is_compaction_urgent(), "{n}");
        pairs.add(n).unwrap();
    }
    assert!(pairs.files.is_compaction_urgent());
    while pairs.files.compact_step().unwrap() {}
    assert!(!pairs.files.is_compaction_urgent());
    pairs.compare(20);
}

#[test]
fn index_is_rebuildable_after_crash_at_any_step() {
    let mut changes = 0;
    loop {
        let mut pairs = IndexComparison::new(7, changes);
        let mut failed = None;
        for n in 0..10 {
            if n == 5 {
                pairs.remove(2);
            }
            if pairs.add(n).is_err() {
                failed = failed.or(Some(n));
            }
            while pairs.files.compact_step().is_ok_and(|more| more) {}
        }
        let is_whole = pairs.disk.changes() <= changes;
        let lacked = pairs.reopen(SMALL);
        pairs.compare(20);
        while pairs.files.compact_step().unwrap() {}
        pairs.compare(20);
        let is_left = |name: &String| name.ends_with(".tmp");
        assert!(!pairs.disk.list(SORTED_INDEX_DIR).unwrap().iter().any(is_left));
        let may_lack = failed.map_or(0, |first| 10 - first);
        assert!(lacked as u64 <= may_lack, "{lacked} missing after {changes} changes");
        if is_whole {
            break;
        }
        changes += 1;
    }
}

#[test]
fn merged_file_survives_transient_read_error() {
    let mut pairs = IndexComparison::new(11, usize::MAX);
    for n in 0..SMALL.fan_in as u64 {
        pairs.add(n).unwrap();
    }
    while pairs.files.compact_step().unwrap() {}
    assert_eq!(pairs.count_files(), 1);
    pairs.disk.fail_reads(1);
    pairs.compare_all();
    pairs.disk.fail_reads(1);
    assert_eq!(pairs.reopen(SMALL), 0, "the index is not rebuilt on startup either");
    pairs.disk.fail_reads(2);
    assert!(pairs.files.scan(&[1], &[7], 1, &|_| true).is_err());
    assert_eq!(pairs.files.unindexed(), [0, 10, 20]);
}

#[test]
fn new_key_kind_triggers_reindex_without_blocking_others() {
    let mut pairs = IndexComparison::new(3, usize::MAX);
    let of_agents = 1 << SearchKey::Agent(AgentId::new("a").unwrap()).prefix()[0];
    pairs.reopen(IndexParams { kinds: KINDS & !of_agents, ..SMALL });
    for n in 0..10 {
        pairs.add(n).unwrap();
        while pairs.files.compact_step().unwrap() {}
    }
    let disk = Arc::new(pairs.disk.clone());
    pairs.files = SortedIndex::with_params(disk, Catalogue::default(), SMALL);
    let existing: Vec<_> = pairs.expected.values().map(|(identity, _)| *identity).collect();
    pairs.files.set_segments(&existing).unwrap();
    assert_eq!(pairs.files.unindexed().len(), 10);
    let query = |index: &dyn RecordIndex, by: SearchKey| {
        let prefix = by.prefix();
        index.scan(&prefix, &[&prefix[..], &[0xff]].concat(), 1_000, &|_| true)
    };
    let agent = || SearchKey::Agent(AgentId::new("a1").unwrap());
    let queue = || SearchKey::Queue(QueueId::new("q1").unwrap());
    assert_eq!(query(&pairs.files, queue()).unwrap(), query(&pairs.memory, queue()).unwrap());
    let refused = query(&pairs.files, agent()).unwrap_err();
    assert!(matches!(refused, StorageError::Unindexed { segments: 10 }), "{refused}");
    let lacks = |by: SearchKey| pairs.files.lacks_kind(&by.prefix());
    assert!(lacks(agent()) && !lacks(queue()));

    assert_eq!(pairs.reopen(SMALL), 10);
    assert_eq!(query(&pairs.files, agent()).unwrap(), query(&pairs.memory, agent()).unwrap());
    while pairs.files.compact_step().unwrap() {}
    pairs.compare(100);
    assert!(pairs.count_files() < 6, "the old files are gone");
}

#[test]
fn only_catalogued_files_are_used() {
    let dir = tempfile::tempdir().unwrap();
    let disk = RealDisk::new(dir.path());
    let segments =
        [0, 10, 20].map(|from| SegmentIdentity { from, to: from + 9, length: 1, checksum: 2 });
    let started = || {
        let index = SortedIndex::open(disk.clone()).unwrap();
        index.set_segments(&segments).unwrap();
        index
    };
    let index = started();
    assert_eq!(index.unindexed(), [0, 10, 20]);
    for segment in &segments {
        index.add(segment, SegmentKeys::default()).unwrap();
    }
    // The catalogue is already open elsewhere.
    let list = dir.path().join(SORTED_INDEX_DIR).join(CATALOGUE_DIR);
    let refused = Catalogue::open_with_timeout(&list, Duration::ZERO).err().unwrap();
    assert!(matches!(refused, StorageError::IndexDamaged { .. }), "{refused:?}");
    drop(index);
    let index = started();
    assert!(index.unindexed().is_empty());
    // Simulate a crash that kept a file but lost its catalogue entry.
    index.catalogue.remove(1);
    index.catalogue.add(2, 7);
    drop(index);
    let index = started();
    assert_eq!(index.unindexed(), [10, 20]);
    index.add(&segments[1], SegmentKeys::default()).unwrap();
    drop(index);
    // A corrupt catalogue is rebuilt from the files.
    wait_for_lock(&list, Duration::from_secs(60)).unwrap();
    for file in std::fs::read_dir(&list).unwrap().flatten().filter(|file| file.path().is_file()) {
        std::fs::write(file.path(), b"damaged").unwrap();
    }
    assert_eq!(started().unindexed(), [20]);
}
