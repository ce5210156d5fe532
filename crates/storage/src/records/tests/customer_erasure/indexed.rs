//! Erasure through the index: the same result as a full scan, at a cost that ignores the history.

use acd::Centre;
use acd::command::Submission;
use acd::features::quality::ReviewComment;
use acd::limits::CLUSTER_VERSION_MAX;
use acd::record::ReviewComments;
use acd::text::Label;
use rand::rngs::StdRng;
use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};

use super::super::messages::{closed, delivery, message, named, on_disk, write_each};
use super::*;
use crate::records::index::erasure_keys::customer_prefix;
use crate::testing::FailingDisk;

const KEY: u128 = 5;
const CALLER: &str = "+380441234567";

/// Opens a store whose index has the erasure key.
fn indexed(dir: &tempfile::TempDir) -> (RecordStore, FailingDisk) {
    let disk = FailingDisk::new(dir.path());
    let index = SortedIndex::on_disk(Arc::new(disk.clone()));
    let store = RecordStore::open(Arc::new(disk.clone()), Box::new(index)).unwrap();
    store.set_erasure_key(KEY).unwrap();
    (store, disk)
}

fn maintain(store: &RecordStore) {
    while store.maintain_index().unwrap() {}
}

fn erase(store: &RecordStore, erased: &ErasedCustomers) {
    while erase_step(store, erased).unwrap() {}
    assert!(store.is_erasure_complete(erased));
}

/// Returns whether a file of the index has either hash of `CALLER`.
fn index_knows_caller(dir: &tempfile::TempDir) -> bool {
    let prefixes =
        [SearchKey::Customer(CALLER.into()).prefix(), customer_prefix(hashed(KEY, CALLER))];
    let files: Vec<_> = index_files(dir).iter().map(|file| fs::read(file).unwrap()).collect();
    // A key shares its first bytes with the previous one.
    let mut hashes = prefixes.iter().map(|prefix| &prefix[5..prefix.len() - 1]);
    hashes.any(|hash| files.iter().any(|file| file.windows(hash.len()).any(|part| part == hash)))
}

/// Returns the bytes read and written to erase a customer with ten rated contacts, which are spread
/// over `segments` segments.
fn cost_of_erasure(segments: u64) -> [usize; 2] {
    const CONTACTS: u64 = 60;
    let dir = new_dir();
    let (store, disk) = indexed(&dir);
    let has_caller = |index: u64| index % (segments / 10) == 1;
    for index in 0..segments {
        let records = (0..CONTACTS).map(|ordinal| {
            let n = index * CONTACTS + ordinal;
            let record = match ordinal {
                0 if has_caller(index) => closed(n, named(CALLER)),
                1 => rating_of(n - 1),
                _ => closed(n, named(&format!("customer-{n}"))),
            };
            let timestamp = LogTime(n + CONTACTS);
            LoggedRecord { index, ordinal: ordinal as u32, timestamp, record }
        });
        store.write_segment(index..=index, records.collect()).unwrap();
    }
    maintain(&store);
    // A node searches for orphans before any erasure is due.
    erase(&store, &ErasedCustomers::with_erasures(Erasures::of_all(KEY, [], 0)));
    disk.take_byte_counts();
    erase(&store, &erased_until(segments));
    let cost = disk.take_byte_counts();
    let left: u64 = store.segments().iter().filter_map(|segment| segment.records).sum();
    assert_eq!(left, segments * CONTACTS - 20);
    assert!(!index_knows_caller(&dir));
    cost
}

#[test]
fn ten_times_the_history_at_most_doubles_the_cost() {
    let (short, long) = (cost_of_erasure(30), cost_of_erasure(300));
    println!("bytes read and written: {short:?} and {long:?}");
    assert!(long[0] <= 2 * short[0] && long[1] <= 2 * short[1], "{short:?} and {long:?}");
}

/// Generates random contacts with amendments, messages and review comments.
struct History {
    rng: StdRng,
    next_index: u64,
    /// The live contacts, with their arrival times.
    live: BTreeMap<u64, LogTime>,
    /// The closed contacts that have a record.
    closed: Vec<ContactId>,
}

impl History {
    /// Returns one of a few customers, in its canonical form and in a random spelling.
    fn customer(&mut self) -> (String, String) {
        let n = self.rng.random_range(0..12);
        let spelling = ["+38044123456", "0038044123456", "tel:+38044123456"].choose(&mut self.rng);
        (format!("+38044123456{n}"), format!("{}{n}", spelling.unwrap()))
    }

    fn next_record(&mut self) -> LoggedRecord {
        let index = self.next_index;
        self.next_index += 1;
        let timestamp = LogTime(1_000 * (index + 1));
        if self.live.len() < 3 {
            self.live.insert(index, timestamp);
        }
        let at = self.rng.random_range(0..self.live.len());
        let (n, arrived) = self.live.iter().map(|(n, arrived)| (*n, *arrived)).nth(at).unwrap();
        let (_, customer) = self.customer();
        let earlier = self.closed.choose(&mut self.rng).cloned();
        let record = match (self.rng.random_range(0..10), earlier) {
            (0, Some(contact)) => {
                Record::Amendment(Box::new(Amendment { contact, what: Amended::Csat(9) }))
            }
            (1, Some(contact)) => {
                let comments = vec![ReviewComment { text: customer, ..Default::default() }];
                Record::ReviewComments(Box::new(ReviewComments { review: n, contact, comments }))
            }
            (2, _) => rating_of(n),
            (3, _) => message(n, &customer),
            (4, _) => delivery(n),
            _ => {
                self.live.remove(&n);
                self.closed.push(contact(n).contact);
                let attributes = named(&customer);
                Record::Contact(Box::new(ContactRecord { attributes, arrived, ..contact(n) }))
            }
        };
        LoggedRecord { index, ordinal: 0, timestamp, record }
    }

    fn unrecorded(&self) -> UnrecordedContacts {
        let contacts = self.live.keys().map(|n| contact(*n).contact).collect();
        UnrecordedContacts { index: self.next_index, contacts }
    }
}

#[test]
fn indexed_erasure_equals_full_scan() {
    for seed in 0..4 {
        let (dir, full_dir) = (new_dir(), new_dir());
        let (mut store, full) = (indexed(&dir).0, in_memory(&full_dir).unwrap());
        let rng = StdRng::seed_from_u64(seed);
        let mut history = History { rng, next_index: 0, live: BTreeMap::new(), closed: Vec::new() };
        let (mut erasures, mut expiry) = (Erasures::default(), Expiry::default());
        for round in 0..10 {
            for _ in 0..4 {
                let records: Vec<_> = (0..12).map(|_| history.next_record()).collect();
                let range = records[0].index..=history.next_index - 1;
                full.write_segment(range.clone(), records.clone()).unwrap();
                store.write_segment(range, records).unwrap();
            }
            match history.rng.random_range(0..4) {
                0 => expiry.contacts = LogTime(400 * history.next_index),
                1 => store = indexed(&dir).0,
                _ => maintain(&store),
            }
            let customer = hashed(KEY, &history.customer().0);
            erasures = erasures.with(KEY, [customer], history.next_index - 5);
            let erased = ErasedCustomers::with_erasures(erasures.clone());
            for store in [&store, &full] {
                while store.expire(expiry, || history.unrecorded()).unwrap() {}
                while store.erase_step(&erased, || history.unrecorded()).unwrap() {}
            }
            let all = 0..=history.next_index - 1;
            let left = full.records(all.clone()).unwrap();
            assert!(store.records(all).unwrap() == left, "seed {seed}, round {round}");
            assert!(find_all(&store, SearchKey::Time) == find_all(&full, SearchKey::Time));
            let contacts = left.into_iter().filter_map(|logged| match logged.record {
                Record::Contact(record) => Some(record.contact),
                _ => None,
            });
            history.closed = contacts.collect();
        }
    }
}

/// Writes eight segments that share one index file. Returns the records that are not `CALLER`'s.
fn write_merged(store: &RecordStore) -> Vec<LoggedRecord> {
    let own = [(1, rating_of(100)), (4, closed(100, named(CALLER)))];
    let mut others = Vec::new();
    for index in 0..8 {
        let other = |at: u32| {
            let n = 4 * index + u64::from(at);
            logged(index, at, closed(n, named(&format!("customer-{n}"))))
        };
        let mut records: Vec<_> = (0..4).map(other).collect();
        others.extend(records.clone());
        let own = own.iter().filter(|(at, _)| *at == index);
        records.extend(own.map(|(_, record)| logged(index, 4, record.clone())));
        store.write_segment(index..=index, records).unwrap();
    }
    maintain(store);
    others
}

#[test]
fn crash_at_any_write_leaves_no_trace() {
    let erased = erased_until(8);
    for changes in 0.. {
        let dir = new_dir();
        let (store, disk) = indexed(&dir);
        let others = write_merged(&store);
        let merged = index_files(&dir).remove(0);
        assert!(index_knows_caller(&dir));
        disk.fail_changes(changes..usize::MAX);
        while erase_step(&store, &erased).is_ok_and(|more| more) {}
        let is_over = disk.changes() <= changes;
        drop(store);
        let (store, _) = indexed(&dir);
        erase(&store, &erased);
        assert_eq!(store.records(0..=7).unwrap(), others, "crash after {changes} changes");
        assert_eq!(find_all(&store, SearchKey::Time), others, "crash after {changes} changes");
        assert!(!index_knows_caller(&dir), "crash after {changes} changes");
        if is_over {
            assert!(merged.exists(), "the file was redacted, not rewritten");
            break;
        }
    }
}

#[test]
fn redacted_file_stays_in_the_catalogue() {
    let dir = new_dir();
    let store = in_files(&dir);
    store.set_erasure_key(KEY).unwrap();
    let others = write_merged(&store);
    erase(&store, &erased_until(8));
    let files = index_files(&dir);
    drop(store);
    assert_eq!(find_all(&in_files(&dir), SearchKey::Time), others);
    assert_eq!(index_files(&dir), files);
}

#[test]
fn erasure_does_not_trust_an_index_without_its_key() {
    for first_key in [None, Some(KEY + 1)] {
        for sets_key in [false, true] {
            let dir = new_dir();
            let store = in_files(&dir);
            first_key.into_iter().for_each(|key| store.set_erasure_key(key).unwrap());
            let others = write_merged(&store);
            if sets_key {
                store.set_erasure_key(KEY).unwrap();
                assert_eq!(store.unindexed_count(), 8);
            }
            erase(&store, &erased_until(8));
            assert_eq!(store.records(0..=7).unwrap(), others, "{first_key:?}, {sets_key}");
            assert!(!index_knows_caller(&dir), "{first_key:?}, {sets_key}");
        }
    }
}

#[test]
fn hashes_are_discarded_with_their_key() {
    let dir = new_dir();
    let store = in_files(&dir);
    store.set_erasure_key(KEY + 1).unwrap();
    let others = write_merged(&store);
    drop(store);
    fs::remove_file(dir.path().join(SORTED_INDEX_DIR).join("erasure-key")).unwrap();
    let (store, _) = indexed(&dir);
    maintain(&store);
    erase(&store, &erased_until(8));
    assert_eq!(store.records(0..=7).unwrap(), others);
}

#[test]
fn segment_from_an_earlier_backup_is_erased_again() {
    let (dir, erased) = (new_dir(), erased_until(8));
    let (store, _) = indexed(&dir);
    let others = write_merged(&store);
    let file = segment_files(&dir).remove(4);
    let backup = fs::read(&file).unwrap();
    erase(&store, &erased);
    drop(store);
    fs::write(file, backup).unwrap();
    let (store, _) = indexed(&dir);
    erase(&store, &erased);
    assert_eq!(store.records(0..=7).unwrap(), others);
    assert!(!index_knows_caller(&dir));
}

#[test]
fn hash_of_expired_record_is_purged() {
    let dir = new_dir();
    let (store, _) = indexed(&dir);
    write_each(&store, (1..=7).map(|n| closed(n, named(if n == 1 { CALLER } else { "petro" }))));
    store.write_segment(8..=8, Vec::new()).unwrap();
    maintain(&store);
    expire(&store, Expiry { contacts: LogTime(1_500), ..Expiry::default() });
    assert!(index_knows_caller(&dir));
    erase(&store, &erased_until(8));
    assert!(!index_knows_caller(&dir));
}

#[test]
fn orphans_from_backfill_are_erased() {
    let dir = new_dir();
    let (store, _) = indexed(&dir);
    let reused = ContactRecord { arrived: LogTime(1_003), ..contact(1) };
    // The peer that supplies entry 1 has already deleted the records of contacts 1 and 2.
    let all = [
        logged(0, 0, rating_of(1)),
        logged(0, 1, rating_of(3)),
        logged(1, 0, closed(3, named("petro"))),
        logged(2, 0, rating_of(2)),
        logged(3, 0, Record::Contact(Box::new(reused))),
        logged(3, 1, rating_of(1)),
    ];
    let fetch = |index: u64| {
        let sent = all.iter().filter(|logged| logged.index == index).cloned();
        store.write_segment(index..=index, sent.collect()).unwrap();
    };
    [0, 2, 3].into_iter().for_each(fetch);
    erase(&store, &erased_until(4));
    assert_eq!(find_all(&store, SearchKey::Time).len(), 5, "the records may be in the gap");
    fetch(1);
    erase(&store, &erased_until(4));
    assert_eq!(store.records(0..=3).unwrap(), [1, 2, 4, 5].map(|at| all[at].clone()));
}

#[test]
fn orphan_is_kept_if_its_record_arrives_before_the_erasure() {
    let dir = new_dir();
    let (store, _) = indexed(&dir);
    store.write_segment(0..=0, vec![logged(0, 0, rating_of(1))]).unwrap();
    erase(&store, &ErasedCustomers::with_erasures(Erasures::of_all(KEY, [], 0)));
    store.write_segment(1..=1, vec![logged(1, 0, closed(1, named("petro")))]).unwrap();
    erase(&store, &erased_until(2));
    assert_eq!(store.records(0..=1).unwrap().len(), 2);
}

#[test]
fn messages_of_listed_contact_are_erased() {
    let dir = new_dir();
    let (store, _) = indexed(&dir);
    write_each(&store, [message(1, "visitor"), message(2, "visitor")]);
    let (mut centre, admin) = (Centre::new(), PrincipalId::new("olena").unwrap());
    let init = ClusterCommand::Init {
        cluster: Label::new("test").unwrap(),
        site: SiteId::new("kyiv").unwrap(),
        admin: admin.clone(),
        replay: false,
        rules: Some(CLUSTER_VERSION_MAX),
    };
    let (customers, contacts) = (vec![hashed(KEY, CALLER)], vec![contact(1).contact]);
    let listing = ClusterCommand::Erase { key: KEY, customers, recordings: vec![], contacts };
    for (index, command) in [(1, init), (3, listing)] {
        let submission = Submission::new(admin.clone(), command.into());
        centre.apply(index, LogTime(1_000_000), submission, &mut Vec::new()).unwrap();
    }
    let contacts = [1, 2].map(|n| contact(n).contact).into();
    let (erased, live) = (ErasedCustomers::by(&centre), UnrecordedContacts { index: 3, contacts });
    while store.erase_step(&erased, || live.clone()).unwrap() {}
    assert_eq!(on_disk(&store), [2]);
}
