//! Tests of index searches and of recovery from a lost or corrupt index.

use std::os::unix::fs::FileExt;

use super::*;
use crate::records::index::SegmentFilter;
use crate::records::upkeep::INLINE_RECORDS_MAX;

/// An index that records the start key of each search.
#[derive(Default)]
struct RecordingIndex {
    index: MemoryIndex,
    searched: Arc<Mutex<Vec<Vec<u8>>>>,
    /// The key kinds that the index reports as lacking.
    missing_kinds: Vec<u8>,
}

impl RecordIndex for RecordingIndex {
    fn set_segments(&self, existing: &[SegmentIdentity]) -> Result<(), StorageError> {
        self.index.set_segments(existing)
    }

    fn unindexed(&self) -> Vec<u64> {
        self.index.unindexed()
    }

    fn add(&self, segment: &SegmentIdentity, keys: SegmentKeys) -> Result<(), StorageError> {
        self.index.add(segment, keys)
    }

    fn remove(&self, segment: u64) {
        self.index.remove(segment);
    }

    fn scan(
        &self,
        after: &[u8],
        to: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        self.searched.lock().unwrap().push(after.to_vec());
        self.index.scan(after, to, limit, is_needed)
    }

    fn scan_back(
        &self,
        after: &[u8],
        before: &[u8],
        limit: usize,
        is_needed: SegmentFilter<'_>,
    ) -> Result<Vec<IndexPair>, StorageError> {
        self.searched.lock().unwrap().push(after.to_vec());
        self.index.scan_back(after, before, limit, is_needed)
    }

    fn lacks_kind(&self, key: &[u8]) -> bool {
        self.missing_kinds.contains(&key[0])
    }
}

#[test]
fn search_starts_at_oldest_retained_record() {
    let dir = new_dir();
    let index = RecordingIndex::default();
    let searched = index.searched.clone();
    let store = RecordStore::open(Arc::new(RealDisk::new(dir.path())), Box::new(index)).unwrap();
    write(&store, 0..=9);
    write(&store, 10..=19);
    write(&store, 20..=24);
    let begins_at = |by: SearchKey, start: u64| {
        searched.lock().unwrap().clear();
        let first = [by.prefix(), start.to_be_bytes().to_vec()].concat();
        assert!(!find_all(&store, by).is_empty());
        assert_eq!(searched.lock().unwrap()[0], first);
    };
    let contacts = Expiry { contacts: LogTime(15_000), ..Expiry::default() };
    expire(&store, contacts);
    begins_at(SearchKey::Time, 0);
    begins_at(SearchKey::Audit, 0);
    begins_at(SearchKey::Queue(QueueId::new("sales").unwrap()), 15_000);
    // The second file still holds expired audit entries.
    let audit_expiry = Expiry { audit: LogTime(20_000), ..contacts };
    assert!(store.expire(audit_expiry, UnrecordedContacts::default).unwrap());
    begins_at(SearchKey::Audit, 20_000);
}

#[test]
fn search_falls_back_to_older_keys_until_reindexed() {
    let (sales, lviv) = (QueueId::new("sales").unwrap(), SiteId::new("lviv").unwrap());
    let declined = |among| SearchKey::Marked(ContactFlag::Declined, among);
    let (of_sales, of_lviv) =
        (declined(FlagScope::Queue(sales.clone())), declined(FlagScope::Site(lviv.clone())));
    let [marks, sites] = [&of_sales, &SearchKey::Site(lviv.clone())].map(|by| by.prefix()[0]);
    for (missing_kinds, by, findable) in [
        (vec![], &of_sales, &of_sales),
        (vec![marks], &of_sales, &SearchKey::Queue(sales)),
        (vec![marks], &of_lviv, &SearchKey::Site(lviv)),
        (vec![marks, sites], &of_lviv, &SearchKey::Time),
        (vec![marks], &declined(FlagScope::All), &SearchKey::Time),
    ] {
        let dir = new_dir();
        let index = RecordingIndex { missing_kinds, ..RecordingIndex::default() };
        let disk = Arc::new(RealDisk::new(dir.path()));
        let store = RecordStore::open(disk, Box::new(index)).unwrap();
        assert_eq!(store.usable_key(by.clone()), *findable);
    }
}

fn indexed() -> tempfile::TempDir {
    let dir = new_dir();
    let store = in_files(&dir);
    write(&store, 0..=9);
    write(&store, 10..=19);
    dir
}

#[test]
fn missing_index_file_is_rebuilt() {
    let dir = indexed();
    for file in index_files(&dir) {
        fs::remove_file(&file).unwrap();
        assert!(matches_scan(&in_files(&dir), &records_in(0..=19)), "without {}", file.display());
    }
    fs::remove_dir_all(dir.path().join(SORTED_INDEX_DIR)).unwrap();
    assert!(matches_scan(&in_files(&dir), &records_in(0..=19)));
}

#[test]
fn corrupt_index_is_rebuilt_at_startup_or_on_search() {
    let dir = indexed();
    let length = fs::read(&index_files(&dir)[0]).unwrap().len();
    for at in (0..length).step_by(23) {
        for before_the_start in [true, false] {
            let running = (!before_the_start).then(|| in_files(&dir));
            let file = &index_files(&dir)[0];
            let mut bytes = fs::read(file).unwrap();
            bytes[at] ^= 0x11;
            // Overwrite in place, so that an open handle sees the change.
            let open = fs::OpenOptions::new().write(true).open(file).unwrap();
            open.write_all_at(&bytes, 0).unwrap();
            let store = running.unwrap_or_else(|| in_files(&dir));
            assert!(matches_scan(&store, &records_in(0..=19)), "byte {at}, {before_the_start}");
        }
    }
}

#[test]
fn search_is_complete_after_power_cut_corrupts_new_files() {
    let dir = new_dir();
    let store = in_files(&dir);
    // More files than maintenance would leave unmerged.
    (0..40).for_each(|n| write(&store, 2 * n..=2 * n + 1));
    drop(store);
    for file in index_files(&dir) {
        // The length is right, but the last bytes were never written.
        let mut bytes = fs::read(&file).unwrap();
        let half = bytes.len() / 2;
        bytes[half..].fill(0);
        fs::write(file, bytes).unwrap();
    }
    assert!(matches_scan(&in_files(&dir), &records_in(0..=79)));
}

#[test]
fn temporary_index_files_are_removed_on_open() {
    let dir = indexed();
    let half_made = index_files(&dir)[0].with_extension("index.tmp");
    fs::write(&half_made, b"half").unwrap();
    assert!(matches_scan(&in_files(&dir), &records_in(0..=19)));
    assert!(!half_made.exists());
}

#[test]
fn index_drops_removed_segments() {
    let dir = indexed();
    fs::remove_file(&segment_files(&dir)[1]).unwrap();
    assert!(matches_scan(&in_files(&dir), &records_in(0..=9)));
    assert_eq!(index_files(&dir).len(), 1);
}

#[test]
fn replaced_segment_is_reindexed() {
    let dir = indexed();
    let other = new_dir();
    let mut records = records_in(10..=19);
    records.remove(3);
    let store = in_memory(&other).unwrap();
    write(&store, 0..=9);
    store.write_segment(10..=19, records.clone()).unwrap();
    fs::copy(&segment_files(&other)[1], &segment_files(&dir)[1]).unwrap();
    assert!(matches_scan(&in_files(&dir), &[records_in(0..=9), records].concat()));
}

#[test]
fn unindexable_records_are_kept_and_searches_fail() {
    let dir = new_dir();
    let store = in_files(&dir);
    write(&store, 0..=9);
    let (index, aside) = (dir.path().join(SORTED_INDEX_DIR), dir.path().join("aside"));
    fs::rename(&index, &aside).unwrap();
    fs::write(&index, "in the way").unwrap();
    write(&store, 10..=19);
    assert_eq!(store.records(0..=19).unwrap(), records_in(0..=19));
    assert_eq!(store.find(&query(SearchKey::Time)).unwrap_err().code(), "E-UNINDEXED");
    assert!(store.maintain_index().is_err());
    fs::remove_file(&index).unwrap();
    fs::rename(&aside, &index).unwrap();
    while store.maintain_index().unwrap() {}
    assert!(matches_scan(&store, &records_in(0..=19)));
}

#[test]
fn only_indexed_periods_are_served_during_background_indexing() {
    let dir = new_dir();
    let last = INLINE_RECORDS_MAX / 2;
    let store = in_memory(&dir).unwrap();
    write(&store, 0..=last / 2);
    write(&store, last / 2 + 1..=last);
    drop(store);
    let store = in_files(&dir);
    let refused = store.find(&query(SearchKey::Time)).unwrap_err();
    assert!(refused.to_string().contains("2 files remaining"), "{refused}");
    assert!(store.maintain_index().unwrap());
    assert!(store.find(&query(SearchKey::Audit)).is_err());
    // The newer segment is indexed first.
    let (first, sales) = (last / 2 + 1, QueueId::new("sales").unwrap());
    let since =
        |index| RecordQuery { from: LogTime(1_000 * index), limit: 2, ..query(SearchKey::Time) };
    assert_eq!(store.find(&since(first)).unwrap().records, records_in(first..=first));
    assert_eq!(store.find(&since(first - 1)).unwrap_err().code(), "E-UNINDEXED");
    let visits = |index| {
        let time = LogTime(1_000 * index)..LogTime(u64::MAX);
        let queues = store.visited_queues(time.start);
        [queues.is_ok(), store.for_each_visit(&sales, time, |_| ControlFlow::Break(())).is_ok()]
    };
    assert_eq!([visits(first), visits(first - 1)], [[true; 2], [false; 2]]);
    // A list that starts with the newest record fails only when it reaches the unindexed period.
    let mut backwards = RecordQuery { to: LogTime(1_000 * (first + 2)), ..since(0) };
    let page = store.find_newest_first(&backwards).unwrap();
    assert!(page.records.iter().rev().eq(&records_in(first + 1..=first + 1)));
    backwards.after = Some(page.next.unwrap());
    assert_eq!(store.find_newest_first(&backwards).unwrap_err().code(), "E-UNINDEXED");
    // Writing new segments does not unblock searches.
    write(&store, last + 1..=last + 5);
    assert!(store.find(&query(SearchKey::Audit)).is_err());
    while store.maintain_index().unwrap() {}
    let from = LogTime(1_000 * last);
    let page = store.find(&RecordQuery { from, ..query(SearchKey::Time) }).unwrap();
    assert_eq!(page.records, records_in(last..=last + 5));
    drop(store);
    assert!(in_files(&dir).find(&query(SearchKey::Time)).is_ok(), "the index survives a restart");
}

#[test]
fn file_index_matches_memory_index() {
    let (files, memory) = (new_dir(), new_dir());
    let (in_files, in_memory) = (in_files(&files), in_memory(&memory).unwrap());
    // More records per queue than fit on one page, and a gap that is filled later.
    for range in [200..=299, 300..=301, 302..=450, 0..=99, 100..=199] {
        write(&in_files, range.clone());
        write(&in_memory, range);
    }
    let queue = |name| SearchKey::Queue(QueueId::new(name).unwrap());
    let agent = SearchKey::Agent(AgentId::new("anna").unwrap());
    let contact = SearchKey::Contact(ContactId::new("call-7").unwrap());
    for by in [SearchKey::Time, queue("billing"), queue("sales"), queue("bill"), agent, contact] {
        for (from, to) in [(0, u64::MAX), (64_000, 64_001), (99_999, 300_500), (451_000, 500_000)] {
            for limit in [1, 63, 64, 65, PAGE_MAX] {
                let (from, to) = (LogTime(from), LogTime(to));
                let mut query = RecordQuery { by: by.clone(), from, to, limit, after: None };
                loop {
                    let page = in_files.find(&query).unwrap();
                    assert_eq!(page, in_memory.find(&query).unwrap(), "{query:?}");
                    let Some(next) = page.next else { break };
                    query.after = Some(next);
                }
            }
        }
    }
    let before = LogTime(300_000);
    let expiry = Expiry { contacts: before, audit: before, counters: before };
    expire(&in_files, expiry);
    expire(&in_memory, expiry);
    assert_eq!(find_all(&in_files, queue("sales")), find_all(&in_memory, queue("sales")));
    drop(in_files);
    assert_eq!(
        find_all(&self::in_files(&files), SearchKey::Time),
        find_all(&in_memory, SearchKey::Time)
    );
}
