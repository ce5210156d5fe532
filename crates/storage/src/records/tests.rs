mod contact_files;
mod customer_erasure;
mod damage;
mod expiring;
mod history_chunks;
mod indexing;
mod messages;
mod reviews;

use std::fs;
use std::path::PathBuf;
use std::thread;

use acd::channel::Channel;
use acd::codec::encode_record;
use acd::command::ClusterCommand;
use acd::erasure::Erasures;
use acd::event::{OfferEnd, OverflowCause};
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::ids::{AgentId, ContactId, PrincipalId, QueueId, SiteId};
use acd::record::{AuditRecord, ContactRecord, Outcome, Record};
use acd::report::IntervalStats;
use acd::text::Attributes;
use acd::time::Millis;
use proto::erased::hashed;

use super::*;
use crate::disk::RealDisk;
use crate::testing::contact;

/// Returns the `n`th sample record: a contact record, or an audit entry for every tenth.
fn record(n: u64) -> LoggedRecord {
    let record = if n.is_multiple_of(10) {
        let olena = PrincipalId::new("olena").unwrap();
        let tick = ClusterCommand::Tick.into();
        Record::Audit(Box::new(AuditRecord::new(LogTime(1_000 * n), olena, tick)))
    } else {
        Record::Contact(Box::new(contact(n)))
    };
    // There are two records per entry.
    LoggedRecord {
        index: n / 2,
        ordinal: (n % 2) as u32,
        timestamp: LogTime(1_000 * (n / 2)),
        record,
    }
}

/// Returns the sample records of a log range, two per log entry.
fn records_in(range: RangeInclusive<u64>) -> Vec<LoggedRecord> {
    (2 * range.start()..2 * (range.end() + 1)).map(record).collect()
}

fn in_memory(dir: &tempfile::TempDir) -> Result<RecordStore, StorageError> {
    let disk = Arc::new(RealDisk::new(dir.path()));
    RecordStore::open(disk, Box::new(MemoryIndex::default()))
}

fn in_files(dir: &tempfile::TempDir) -> RecordStore {
    let disk = RealDisk::new(dir.path());
    let index = SortedIndex::open(disk.clone()).unwrap();
    RecordStore::open(Arc::new(disk), Box::new(index)).unwrap()
}

fn write(store: &RecordStore, range: RangeInclusive<u64>) {
    store.write_segment(range.clone(), records_in(range)).unwrap();
}

fn segment_files(dir: &tempfile::TempDir) -> Vec<PathBuf> {
    let disk = RealDisk::new(dir.path());
    let names = disk.list(RECORD_DIR).unwrap();
    names.iter().map(|name| dir.path().join(RECORD_DIR).join(name)).collect()
}

fn index_files(dir: &tempfile::TempDir) -> Vec<PathBuf> {
    let disk = RealDisk::new(dir.path());
    let names = disk.list(SORTED_INDEX_DIR).unwrap();
    names.iter().map(|name| dir.path().join(SORTED_INDEX_DIR).join(name)).collect()
}

fn new_dir() -> tempfile::TempDir {
    tempfile::tempdir().unwrap()
}

fn query(by: SearchKey) -> RecordQuery {
    RecordQuery { by, from: LogTime(0), to: LogTime(u64::MAX), limit: PAGE_MAX, after: None }
}

fn find_all(store: &RecordStore, by: SearchKey) -> Vec<LoggedRecord> {
    store.find(&query(by)).unwrap().records
}

/// Returns whether every search yields the same result as a scan of `records`.
fn matches_scan(store: &RecordStore, records: &[LoggedRecord]) -> bool {
    let is = |wanted: fn(&Record) -> bool, by| {
        let expected: Vec<_> =
            records.iter().filter(|logged| wanted(&logged.record)).cloned().collect();
        find_all(store, by) == expected
    };
    let queue = |name| SearchKey::Queue(QueueId::new(name).unwrap());
    let principal = |name| SearchKey::Principal(PrincipalId::new(name).unwrap());
    is(|_| true, SearchKey::Time)
        && is(|r| matches!(r, Record::Contact(c) if c.queue.as_str() == "sales"), queue("sales"))
        && is(|r| matches!(r, Record::Contact(c) if c.agent.is_some()), {
            SearchKey::Agent(AgentId::new("anna").unwrap())
        })
        && is(|r| matches!(r, Record::Contact(_)), principal("sip"))
        && is(|r| matches!(r, Record::Audit(_)), principal("olena"))
        && is(|_| false, queue("sale"))
        && records.iter().all(|logged| match &logged.record {
            Record::Contact(c) => store.contact(&c.contact).unwrap() == [logged.clone()],
            Record::Audit(_)
            | Record::Amendment(_)
            | Record::Agent(_)
            | Record::Tally(_)
            | Record::Message(_)
            | Record::File(_)
            | Record::Review(_)
            | Record::ReviewComments(_) => true,
        })
}

#[test]
fn records_are_found_by_each_key() {
    let dir = new_dir();
    for store in [in_memory(&dir).unwrap(), in_files(&new_dir())] {
        write(&store, 0..=9);
        write(&store, 10..=24);
        assert!(matches_scan(&store, &records_in(0..=24)));
        assert_eq!(store.covered_to(), Some(24));
    }
    // The same after a restart, from the files alone.
    assert!(matches_scan(&in_memory(&dir).unwrap(), &records_in(0..=24)));
    assert!(matches_scan(&in_files(&dir), &records_in(0..=24)));
}

#[test]
fn pagination_has_no_gaps_or_duplicates() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    write(&store, 0..=24);
    for limit in [1, 7, 50, 51] {
        let mut query = RecordQuery { limit, ..query(SearchKey::Time) };
        let mut records = Vec::new();
        loop {
            let page = store.find(&query).unwrap();
            assert!(page.records.len() <= limit);
            records.extend(page.records);
            query.after = page.next;
            if query.after.is_none() {
                break;
            }
        }
        assert_eq!(records, records_in(0..=24), "{limit} a page");
    }
}

#[test]
fn reverse_pagination_goes_from_newest_to_oldest() {
    for store in [in_memory(&new_dir()).unwrap(), in_files(&new_dir())] {
        write(&store, 0..=9);
        write(&store, 10..=24);
        for limit in [1, 7, 50, 51] {
            let mut query = RecordQuery { limit, ..query(SearchKey::Time) };
            let mut records = Vec::new();
            loop {
                let page = store.find_newest_first(&query).unwrap();
                assert!(page.records.len() <= limit);
                records.extend(page.records);
                query.after = page.next;
                if query.after.is_none() {
                    break;
                }
            }
            records.reverse();
            assert_eq!(records, records_in(0..=24), "{limit} a page");
        }
    }
}

#[test]
fn time_range_is_half_open() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    write(&store, 0..=24);
    let query = RecordQuery { from: LogTime(3_000), to: LogTime(5_000), ..query(SearchKey::Time) };
    assert_eq!(store.find(&query).unwrap().records, records_in(3..=4));
    let mut back = store.find_newest_first(&query).unwrap().records;
    back.reverse();
    assert_eq!(back, records_in(3..=4));
}

#[test]
fn outcomes_key_finds_each_of_its_outcomes() {
    use acd::record::Outcome::{Abandoned, Flushed, Handled, LostIngress};
    let dir = new_dir();
    let store = in_files(&dir);
    let is_contact = |logged: &LoggedRecord| matches!(logged.record, Record::Contact(_));
    let mut records: Vec<_> = records_in(1..=20).into_iter().filter(is_contact).take(4).collect();
    for (logged, outcome) in records.iter_mut().zip([LostIngress, Handled, Flushed, Abandoned]) {
        let Record::Contact(contact) = &mut logged.record else { unreachable!() };
        contact.outcome = outcome;
    }
    store.write_segment(0..=20, records.clone()).unwrap();
    let flags = [Abandoned, LostIngress].map(super::ContactFlag::Ended).into();
    let found = find_all(&store, SearchKey::AnyFlag(flags, super::FlagScope::All));
    assert_eq!(found, [records[0].clone(), records[3].clone()]);
}

#[test]
fn malformed_cursor_is_rejected() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    for cursor in ["", "zz", "дзвінок", &"g".repeat(40)] {
        let query = RecordQuery { after: Some(cursor.into()), ..query(SearchKey::Time) };
        assert_eq!(store.find(&query).unwrap_err().code(), "E-BAD-CURSOR");
    }
}

#[test]
fn ranges_may_leave_gaps_and_never_overlap() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    let refused = |range: RangeInclusive<u64>| {
        let error = store.write_segment(range.clone(), records_in(range)).unwrap_err();
        assert_eq!(error.code(), "E-SEGMENT-OUT-OF-ORDER");
    };
    store.write_segment(100..=109, vec![]).unwrap();
    refused(105..=120);
    refused(90..=100);
    refused(90..=120);
    write(&store, 111..=119);
    assert_eq!(store.missing(), [0..=99, 110..=110]);
    write(&store, 110..=110);
    // Earlier records, backfilled from peers.
    write(&store, 0..=49);
    assert_eq!(store.missing(), [50..=99]);
    let error = store.records(40..=60).unwrap_err();
    assert!(matches!(error, StorageError::SegmentMissing { from: 50, to: 60, .. }), "{error}");
    write(&store, 50..=99);
    assert_eq!(store.missing(), []);
    assert_eq!(store.records(40..=60).unwrap(), records_in(40..=60));
    assert_eq!(
        store.records(95..=112).unwrap(),
        [records_in(95..=99), records_in(110..=112)].concat()
    );
    assert_eq!(store.records(115..=130).unwrap_err().code(), "E-SEGMENT-MISSING");
    assert_eq!(store.covered_to(), Some(119));
}

#[test]
fn snapshot_range_is_missing_until_backfilled_across_restarts() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    assert_eq!((store.missing(), store.missing_period()), (vec![], None));
    // A newly joined node.
    store.on_restored(99, LogTime(99_000));
    let time =
        |from: u64, to: u64| Some(Period { from: LogTime(1_000 * from), to: LogTime(1_000 * to) });
    assert_eq!((store.missing(), store.missing_period()), (vec![0..=99], time(0, 99)));
    // The log continues after the snapshot, and backfill starts with the newest records.
    store.write_next(100..=109, records_in(100..=109)).unwrap();
    write(&store, 80..=99);
    assert_eq!((store.missing(), store.missing_period()), (vec![1..=79], time(0, 80)));
    drop(store);
    let store = in_memory(&dir).unwrap();
    assert_eq!(store.missing(), [1..=79]);
    // After a restart, the log replays its entries.
    store.write_next(100..=119, records_in(100..=119)).unwrap();
    assert!(matches_scan(&store, &records_in(80..=119)));
    // The node falls behind and installs another snapshot.
    store.on_restored(149, LogTime(149_000));
    assert_eq!((store.missing(), store.missing_period()), (vec![1..=79, 120..=149], time(0, 149)));
    write(&store, 120..=149);
    write(&store, 1..=39);
    assert_eq!((store.missing(), store.missing_period()), (vec![40..=79], time(39, 80)));
    let may_lack =
        |from: u64, to: u64| store.may_be_incomplete(&(LogTime(1_000 * from)..LogTime(1_000 * to)));
    assert_eq!([may_lack(0, 39), may_lack(0, 41), may_lack(79, 90)], [false, true, true]);
    assert_eq!([may_lack(81, 200), may_lack(50, 60)], [false, true]);
    assert_eq!(store.incomplete_until(), Some(LogTime(80_000)));
    // Expired records do not count as missing, and do not mask records that are.
    let before = LogTime(30_000);
    expire(&store, Expiry { contacts: before, audit: before, counters: before });
    assert_eq!(store.missing(), [40..=79]);
    write(&store, 40..=79);
    assert_eq!((store.missing(), store.missing_period()), (vec![], None));
    assert!(!may_lack(0, 200));
    assert!(matches_scan(&store, &records_in(30..=149)));
}

#[test]
fn backfilled_records_are_searchable_once_not_missing() {
    let dir = new_dir();
    let store = in_files(&dir);
    store.on_restored(1_000, LogTime(1_000_000));
    let starts = (0..10_u64).map(|segment| 1 + 100 * segment);
    thread::scope(|scope| {
        // Backfill goes newest first.
        let coming =
            scope.spawn(|| starts.clone().rev().for_each(|from| write(&store, from..=from + 99)));
        while !coming.is_finished() {
            for from in starts.clone() {
                let (from, to) = (LogTime(1_000 * from), LogTime(1_000 * (from + 100)));
                let may_lack = store.may_be_incomplete(&(from..to));
                let found = store
                    .find(&RecordQuery { from, to, ..query(SearchKey::Time) })
                    .unwrap()
                    .records;
                assert!(may_lack || found.len() == 200, "{} from {from:?} on", found.len());
            }
        }
    });
    assert!(!store.may_be_incomplete(&(LogTime(0)..LogTime(u64::MAX))));
}

#[test]
fn records_out_of_range_or_order_are_rejected() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    assert!(store.write_segment(0..=4, records_in(0..=5)).is_err());
    let mut turned = records_in(0..=4);
    turned.reverse();
    assert!(store.write_segment(0..=4, turned).is_err());
    assert_eq!(store.covered_to(), None);
}

fn expire(store: &RecordStore, expiry: Expiry) {
    while store.expire(expiry, UnrecordedContacts::default).unwrap() {}
}

#[test]
fn unhandled_contacts_are_found_by_outcome() {
    let dir = new_dir();
    let store = in_files(&dir);
    let ended = |index: u64| {
        let outcome = [Outcome::Handled, Outcome::Abandoned, Outcome::Busy][index as usize % 3];
        let record = Record::Contact(Box::new(ContactRecord { outcome, ..contact(index) }));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record }
    };
    store.write_segment(0..=8, (0..=8).map(ended).collect()).unwrap();
    assert_eq!(
        marked_log_indexes(&store, ContactFlag::Ended(Outcome::Abandoned), FlagScope::All),
        [1, 4, 7]
    );
    assert_eq!(
        marked_log_indexes(&store, ContactFlag::Ended(Outcome::Busy), FlagScope::All),
        [2, 5, 8]
    );
    assert_eq!(marked_log_indexes(&store, ContactFlag::OtherOutcome, FlagScope::All), [2, 5, 8]);
}

/// Returns the log indexes of the contacts that match the contact list filter `mark` within
/// `scope`.
fn marked_log_indexes(store: &RecordStore, mark: ContactFlag, scope: FlagScope) -> Vec<u64> {
    find_all(store, SearchKey::Marked(mark, scope)).into_iter().map(|logged| logged.index).collect()
}

#[test]
fn contacts_are_found_by_mark_per_queue_and_site() {
    let (billing, sales) = (QueueId::new("billing").unwrap(), QueueId::new("sales").unwrap());
    let (kyiv, lviv) = (SiteId::new("kyiv").unwrap(), SiteId::new("lviv").unwrap());
    let offered =
        || HistoryEvent::Offered { agent: AgentId::new("anna").unwrap(), site: lviv.clone() };
    let (to, cause) = (sales.clone(), OverflowCause::Full);
    // The contacts alternate between `billing` and `sales`.
    let histories = [
        vec![],
        vec![offered(), HistoryEvent::OfferEnded(OfferEnd::Declined)],
        vec![offered(), HistoryEvent::OfferEnded(OfferEnd::Rona)],
        vec![HistoryEvent::Enqueued(billing.clone()), HistoryEvent::Overflowed { to, cause }],
        vec![HistoryEvent::BecameCallback(None)],
        vec![HistoryEvent::BecameCallback(Some(cause))],
        vec![
            offered(),
            HistoryEvent::Plain(SimpleEvent::Connected),
            HistoryEvent::Transferred(billing.clone()),
        ],
    ];
    let records = (0..).zip(histories).map(|(index, history)| {
        let channel = if index == 0 { Channel::Chat } else { Channel::Voice };
        let moment = |what| HistoryEntry { after: Millis(1), what };
        let history = history.into_iter().map(moment).collect();
        let record =
            Record::Contact(Box::new(ContactRecord { channel, way: history, ..contact(index) }));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record }
    });
    let dir = new_dir();
    let store = in_files(&dir);
    store.write_segment(0..=9, records.collect()).unwrap();
    for (mark, expected) in [
        (ContactFlag::Channel(Channel::Chat), vec![0]),
        (ContactFlag::Declined, vec![1]),
        (ContactFlag::Rona, vec![2]),
        (ContactFlag::Overflowed, vec![3, 5]),
        (ContactFlag::Callback, vec![4, 5]),
        (ContactFlag::Transferred, vec![6]),
        (ContactFlag::Called, vec![]),
    ] {
        assert_eq!(marked_log_indexes(&store, mark, FlagScope::All), expected, "{mark:?}");
        assert_eq!(
            marked_log_indexes(&store, mark, FlagScope::Site(kyiv.clone())),
            expected,
            "{mark:?}"
        );
    }
    assert_eq!(marked_log_indexes(&store, ContactFlag::Overflowed, FlagScope::Queue(billing)), [3]);
    assert_eq!(
        marked_log_indexes(&store, ContactFlag::Overflowed, FlagScope::Queue(sales)),
        [3, 5]
    );
    assert_eq!(
        marked_log_indexes(&store, ContactFlag::Declined, FlagScope::Site(lviv.clone())),
        [1]
    );
    assert!(
        marked_log_indexes(&store, ContactFlag::Callback, FlagScope::Site(lviv.clone())).is_empty()
    );
    let of_lviv = find_all(&store, SearchKey::Site(lviv));
    assert_eq!(of_lviv.iter().map(|logged| logged.index).collect::<Vec<_>>(), [1, 2, 6]);
}

#[test]
fn contacts_are_found_by_their_customers() {
    let dir = new_dir();
    let store = in_files(&dir);
    let attributes = |name: &str, value: &str| {
        Attributes::default()
            .with_prepended("note", "+380441234567")
            .unwrap()
            .with_prepended(name, value)
            .unwrap()
    };
    let customers = [
        (Channel::Voice, attributes("from", "+380441234567")),
        (Channel::Voice, attributes("to", "+380441234567")),
        (Channel::Outgoing, attributes("to", "+380441234567")),
        (Channel::Chat, attributes("customer", "CRM 7\u{1f600}")),
        (Channel::Voice, attributes("from", "+38044123456")),
        (
            Channel::Callback,
            attributes("callback", "+380441234567").with_prepended("from", "anonymous").unwrap(),
        ),
        (Channel::Message, attributes("from", "00380 (44) 123-45-67")),
    ];
    let records = (0..).zip(customers).map(|(index, (channel, attributes))| {
        let record = ContactRecord { channel, attributes, ..contact(index) };
        let record = Record::Contact(Box::new(record));
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(index), record }
    });
    let records: Vec<_> = records.collect();
    store.write_segment(0..=9, records.clone()).unwrap();
    let found = |customer: &str| {
        let records = find_all(&store, SearchKey::Customer(customer.into()));
        records.iter().map(|logged| logged.index).collect::<Vec<_>>()
    };
    assert_eq!(found("+380441234567"), [0, 2, 5, 6], "also found by the number entered via DTMF");
    assert!(found("anonymous").is_empty(), "the value is shared by many customers");
    assert_eq!(found("CRM 7\u{1f600}"), [3]);
    assert!(found("+38044").is_empty());
    // Each record appears once, in time order, even though page boundaries differ per name.
    let names = ["+380441234567", "CRM 7\u{1f600}", "+38044123456", "+380441234567"];
    for (limit, newest_first) in (1..=7).flat_map(|limit| [(limit, false), (limit, true)]) {
        let (mut seen, mut after) = (Vec::new(), None);
        loop {
            let by = SearchKey::Customers(names.map(str::to_owned).to_vec());
            let query = RecordQuery { limit, after, ..query(by) };
            let page =
                if newest_first { store.find_newest_first(&query) } else { store.find(&query) };
            let page = page.unwrap();
            seen.extend(page.records.iter().map(|logged| logged.index));
            after = page.next;
            if after.is_none() {
                break;
            }
        }
        if newest_first {
            seen.reverse();
        }
        assert_eq!(seen, [0, 2, 3, 4, 5, 6], "{limit} per page, {newest_first}");
    }
    let prefix = SearchKey::Customer(String::new()).prefix();
    assert_eq!(
        prefix, b"\x112d06800538d394c2\0",
        "the index prefix must stay stable across releases"
    );
    let Record::Contact(anonymous) = &records[5].record else { panic!("a contact") };
    assert_eq!(anonymous.customer().as_deref(), Some("+380441234567"));
    // Erasure matches the same names. Older releases erased a name exactly as typed.
    for (erased, of) in [("+380441234567", &[0, 2, 5, 6][..]), ("00380 (44) 123-45-67", &[6])] {
        let whom = ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, erased)], 10));
        let forgotten = records.iter().filter(|logged| match &logged.record {
            Record::Contact(contact) => whom.must_erase(logged.index, contact),
            _ => false,
        });
        assert_eq!(forgotten.map(|logged| logged.index).collect::<Vec<_>>(), of, "{erased}");
    }
}

#[test]
fn unfinished_segment_is_discarded() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    write(&store, 0..=9);
    let file = &segment_files(&dir)[0];
    fs::copy(file, file.with_extension("seg.tmp")).unwrap();
    assert!(matches_scan(&in_memory(&dir).unwrap(), &records_in(0..=9)));
    assert_eq!(segment_files(&dir).len(), 1);
}

#[test]
fn compressed_records_are_searchable_and_half_the_size() {
    let dir = new_dir();
    let attributes = Attributes::default().with_prepended("note", &"x".repeat(200)).unwrap();
    let packed = |index: u64| {
        let record = match index % 1_000 {
            999 => Record::Tally(Box::new(IntervalStats::since(LogTime(index)))),
            _ => Record::Contact(Box::new(ContactRecord {
                attributes: attributes.clone(),
                way: vec![HistoryEntry {
                    after: Millis(index),
                    what: HistoryEvent::Plain(SimpleEvent::Held),
                }],
                ..contact(index)
            })),
        };
        LoggedRecord { index, ordinal: 0, timestamp: LogTime(1_000 * index), record }
    };
    let all: Vec<_> = (0..3_000).map(packed).collect();
    let store = in_memory(&dir).unwrap();
    store.write_segment(0..=2_999, all.clone()).unwrap();
    let whole: usize = all.iter().map(|logged| encode_record(&logged.record).len()).sum();
    let bytes = store.segments()[0].bytes.unwrap();
    assert!(bytes < whole as u64 / 2, "{bytes} bytes instead of {whole}");
    for store in [store, in_memory(&dir).unwrap()] {
        assert_eq!(store.records(0..=2_999).unwrap(), all);
        assert_eq!(find_all(&store, SearchKey::Time), all[..PAGE_MAX]);
        for logged in all.iter().step_by(70) {
            if let Record::Contact(contact) = &logged.record {
                assert_eq!(store.contact(&contact.contact).unwrap(), *std::slice::from_ref(logged));
            }
        }
    }
    let path = &segment_files(&dir)[0];
    let mut changed = fs::read(path).unwrap();
    let middle = changed.len() / 2;
    changed[middle] ^= 1;
    fs::write(path, changed).unwrap();
    let damaged = in_memory(&dir).unwrap().records(0..=2_999).unwrap_err();
    assert_eq!(damaged.code(), "E-SEGMENT-DAMAGED");
}
