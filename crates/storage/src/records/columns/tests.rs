//! Searches with column files find what the records say, whatever happens to the files.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::channel::Channel;
use acd::erasure::Erasures;
use acd::features::conversations::{
    MessageAuthor, MessageBody, MessageContent, MessageRecord, PostedMessage,
};
use acd::ids::{ContactId, InboxId, QueueId, ThreadKey};
use acd::limits::REMEMBERED_FOR;
use acd::record::{Amended, Amendment, ContactRecord, Record};
use acd::text::{Attributes, Label, Notes};
use acd::time::{LogTime, Millis};
use i18n::{SearchTerm, fold};
use proto::erased::hashed;
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};

use super::amendments::log_position;
use super::view::cost;
use super::{COLUMN_DIR, ColumnFilter, SearchRange, SearchTarget, Tag, searchable_text};
use crate::disk::{Disk, RealDisk};
use crate::error::StorageError;
use crate::power_cut::PowerCutDisk;
use crate::records::{
    ErasedCustomers, Expiry, LoggedRecord, MemoryIndex, RecordStore, UnrecordedContacts,
};
use crate::testing::contact;

const ALWAYS: std::ops::Range<LogTime> = LogTime(0)..LogTime(u64::MAX);
const CUSTOMERS: [(&str, &str); 4] = [
    ("Оксана Коваль", "+380441234567"),
    ("André Müller", "+4930123456"),
    ("Serhii Gold", "+380 50 765 43 21"),
    ("Anna", "anna@example.com"),
];
const WORDS: [&str; 4] = ["refund", "on hold", "Повернення", "4567"];
const TERMS: [&str; 8] = ["oksana", "muller", "gold", "refund", "hold", "4567", "654321", "повер"];
const CODES: [&str; 3] = ["sale", "no sale", "complaint"];

type Position = (u64, u32);

fn choose<T: Copy>(rng: &mut StdRng, all: &[T]) -> T {
    all[rng.random_range(0..all.len())]
}

fn open(disk: impl Disk) -> RecordStore {
    RecordStore::open(Arc::new(disk), Box::new(MemoryIndex::default())).unwrap()
}

fn build_columns(store: &RecordStore) {
    while store.maintain_columns(true).unwrap() {}
    assert_eq!(store.segments_without_columns(), 0);
}

fn column_files(dir: &Path) -> Vec<PathBuf> {
    let names = RealDisk::new(dir).list(COLUMN_DIR).unwrap();
    names.iter().map(|name| dir.join(COLUMN_DIR).join(name)).collect()
}

/// Erases the first of the [`CUSTOMERS`] from the records before log index `before`.
fn erase(store: &RecordStore, before: u64) -> Result<(), StorageError> {
    let erasures = Erasures::of_all(5, [hashed(5, CUSTOMERS[0].1)], before);
    let erased = ErasedCustomers::with_erasures(erasures);
    while store.erase_step(&erased, nothing_unrecorded)? {}
    assert!(store.is_erasure_complete(&erased));
    Ok(())
}

fn nothing_unrecorded() -> UnrecordedContacts {
    UnrecordedContacts { index: u64::MAX, contacts: BTreeSet::new() }
}

fn closed(n: u64, (name, number): (&str, &str)) -> ContactRecord {
    let attributes = Attributes::default().with_prepended("name", name).unwrap();
    ContactRecord { attributes: attributes.with_prepended("from", number).unwrap(), ..contact(n) }
}

fn amendment(contact: &ContactId, what: Amended) -> Record {
    Record::Amendment(Box::new(Amendment { contact: contact.clone(), what }))
}

fn message(of: &ContactRecord, text: &str) -> Record {
    let posted = PostedMessage {
        author: MessageAuthor::Customer,
        agent: None,
        id: Label::new("1").unwrap(),
        content: MessageContent::plain(text).unwrap(),
        needs_delivery: false,
        queue: of.queue.clone(),
        channel: Channel::Email,
        about: Attributes::default(),
    };
    Record::Message(Box::new(MessageRecord {
        contact: of.contact.clone(),
        seq: 1,
        inbox: InboxId::new("web").unwrap(),
        thread: ThreadKey::new("thread").unwrap(),
        at: of.arrived,
        body: MessageBody::Posted(posted),
    }))
}

/// Generated records, with the true owner of every amendment.
#[derive(Default)]
struct History {
    records: Vec<LoggedRecord>,
    /// The sequence number of each amendment's contact.
    owners: BTreeMap<Position, u64>,
}

impl History {
    /// Generates contacts that share a few ids, with amendments before and long after their records.
    fn generate(rng: &mut StdRng) -> Self {
        let mut history = Self::default();
        // The latest contact of each id, and its closing time.
        let mut latest: BTreeMap<u64, (ContactRecord, Option<LogTime>)> = BTreeMap::new();
        let mut now = LogTime(1_000);
        for index in 1..=150 {
            now = now.plus(Millis(choose(rng, &[0, 0, 1, 20_000, 90_000])));
            for _ in 0..2 {
                let id = rng.random_range(0..(8 + index / 3));
                let is_free = latest.get(&id).is_none_or(|(_, closed)| {
                    closed.is_some_and(|at| at.plus(REMEMBERED_FOR) <= now) && rng.random_bool(0.5)
                });
                let last_change = history
                    .records
                    .iter()
                    .rev()
                    .find(|logged| logged.record.contact() == Some(&contact(id).contact));
                if is_free && last_change.is_none_or(|logged| logged.timestamp < now) {
                    let record = ContactRecord {
                        contact: contact(id).contact,
                        arrived: now,
                        entered_queue: now,
                        closed: now,
                        disposition: Label::new(choose(rng, &CODES)).ok(),
                        notes: Notes::new(choose(rng, &WORDS))
                            .ok()
                            .filter(|_| rng.random_bool(0.3)),
                        ..closed(1_000 * index + id, choose(rng, &CUSTOMERS))
                    };
                    latest.insert(id, (record, None));
                }
                let Some((record, closed)) = latest.get_mut(&id) else { continue };
                let what = match (closed.is_some(), rng.random_range(0..6)) {
                    (_, 0) => Amended::Csat(50),
                    (false, 1) => {
                        history.push(index, now, message(record, choose(rng, &WORDS)));
                        continue;
                    }
                    (false, _) => {
                        *closed = Some(now);
                        history.push(index, now, Record::Contact(Box::new(record.clone())));
                        if rng.random_bool(0.7) {
                            continue;
                        }
                        Amended::Notes(Notes::new(choose(rng, &WORDS)).unwrap())
                    }
                    (true, 1 | 2) => Amended::Notes(Notes::new(choose(rng, &WORDS)).unwrap()),
                    (true, _) => {
                        let disposition = Label::new(choose(rng, &CODES)).unwrap();
                        Amended::Disposition { disposition, resolved: None }
                    }
                };
                let at = history.push(index, now, amendment(&record.contact, what));
                history.owners.insert(at, record.seq.0);
            }
        }
        for (record, _) in latest.into_values().filter(|(_, closed)| closed.is_none()) {
            history.push(151, now, Record::Contact(Box::new(record)));
        }
        history
    }

    fn push(&mut self, index: u64, timestamp: LogTime, record: Record) -> Position {
        let ordinal = self.records.iter().filter(|logged| logged.index == index).count() as u32;
        self.records.push(LoggedRecord { index, ordinal, timestamp, record });
        (index, ordinal)
    }

    fn write(&self, store: &RecordStore, from: u64, to: u64) {
        let records = self.records.iter().filter(|logged| (from..=to).contains(&logged.index));
        store.write_segment(from..=to, records.cloned().collect()).unwrap();
    }

    /// Returns the amendments of `owner` among `stored`.
    fn amendments(&self, stored: &[LoggedRecord], owner: &LoggedRecord) -> Vec<LoggedRecord> {
        let Record::Contact(record) = &owner.record else { return Vec::new() };
        let is_its =
            |logged: &&LoggedRecord| self.owners.get(&log_position(logged)) == Some(&record.seq.0);
        stored.iter().filter(is_its).cloned().collect()
    }
}

#[derive(Debug)]
struct Query {
    target: SearchTarget,
    terms: Vec<SearchTerm>,
    disposition: Option<&'static str>,
    queue: Option<QueueId>,
    range: SearchRange,
}

impl Query {
    fn generate(rng: &mut StdRng, end: LogTime) -> Self {
        use SearchTarget::{Contacts, Customers, Messages};
        let target = choose(rng, &[Contacts, Contacts, Contacts, Customers, Messages]);
        let terms = rng.random_range(0..3);
        let from = rng.random_range(0..end.0);
        let period = LogTime(from)..LogTime(rng.random_range(from..2 * end.0));
        let time = if rng.random_bool(0.5) { ALWAYS } else { period };
        Self {
            target,
            terms: (0..terms).map(|_| SearchTerm::new(choose(rng, &TERMS))).collect(),
            disposition: (target == Contacts && rng.random_bool(0.4)).then(|| choose(rng, &CODES)),
            queue: rng.random_bool(0.3).then(|| contact(0).queue),
            range: SearchRange { time, after: None, newest_first: rng.random_bool(0.5) },
        }
    }

    fn matches(&self, logged: &LoggedRecord, amendments: &[LoggedRecord]) -> bool {
        let (mut texts, mut disposition) = (Vec::new(), None);
        let queue = match (&logged.record, self.target) {
            (Record::Message(message), SearchTarget::Messages) => {
                let posted = message.posted().unwrap();
                texts.push(fold(&posted.content.text));
                &posted.queue
            }
            (Record::Contact(record), SearchTarget::Contacts | SearchTarget::Customers) => {
                texts.extend(record.attributes.items(|_| true).map(|it| searchable_text(it.1)));
                disposition = record.disposition.as_ref();
                let mut notes: Vec<_> = record.notes.iter().collect();
                for later in amendments {
                    let Record::Amendment(later) = &later.record else { panic!("{later:?}") };
                    match &later.what {
                        Amended::Notes(added) => notes.push(added),
                        Amended::Disposition { disposition: code, .. } => disposition = Some(code),
                        _ => {}
                    }
                }
                notes.retain(|_| self.target == SearchTarget::Contacts);
                texts.extend(notes.iter().map(|notes| searchable_text(notes.as_str())));
                &record.queue
            }
            _ => return false,
        };
        self.queue.as_ref().is_none_or(|wanted| wanted == queue)
            && (self.disposition.is_none() || self.disposition == disposition.map(Label::as_str))
            && self.terms.iter().all(|term| texts.iter().any(|text| term.occurs_in(text)))
    }

    /// Pages through the results, with a new view for every page of seven.
    fn run(&self, store: &RecordStore, recent: &[Arc<LoggedRecord>]) -> Vec<Position> {
        let mut filter = ColumnFilter::new(self.target, &self.terms);
        filter.require_any(self.disposition.map(Tag::Disposition));
        filter.require_any(self.queue.as_ref().map(Tag::Queue));
        let (mut found, mut range) = (Vec::new(), self.range.clone());
        loop {
            let view = store.view(recent);
            let next = view.search(&filter, &range, |logged| {
                if self.matches(logged, &view.amendments(logged)?) {
                    found.push(log_position(logged));
                    if found.len().is_multiple_of(7) {
                        return Ok(ControlFlow::Break(()));
                    }
                }
                Ok(ControlFlow::Continue(()))
            });
            range.after = next.unwrap();
            if range.after.is_none() {
                return found;
            }
        }
    }
}

/// Compares all amendments and random searches with the records of `store` and `recent`.
fn check(store: &RecordStore, recent: &[Arc<LoggedRecord>], history: &History, rng: &mut StdRng) {
    let written = store.covered_to().unwrap();
    let mut stored = store.records(1..=written).unwrap();
    stored.extend(recent.iter().filter(|it| it.index > written).map(|it| LoggedRecord::clone(it)));
    stored.retain(|logged| !store.expiry().is_expired(logged));

    let (view, mut scanned) = (store.view(recent), Vec::new());
    let range = SearchRange { time: ALWAYS, after: None, newest_first: false };
    let next = view.search(&ColumnFilter::new(SearchTarget::Contacts, &[]), &range, |logged| {
        assert_eq!(view.amendments(logged)?, history.amendments(&stored, logged), "{logged:?}");
        scanned.push(log_position(logged));
        Ok(ControlFlow::Continue(()))
    });
    let contacts = stored.iter().filter(|logged| matches!(logged.record, Record::Contact(_)));
    assert_eq!((next.unwrap(), scanned), (None, contacts.map(log_position).collect()));

    for _ in 0..6 {
        let query = Query::generate(rng, history.records.last().unwrap().timestamp);
        let is_match = |logged: &&LoggedRecord| {
            query.range.time.contains(&logged.timestamp)
                && query.matches(logged, &history.amendments(&stored, logged))
        };
        let mut expected: Vec<_> = stored.iter().filter(is_match).map(log_position).collect();
        if query.range.newest_first {
            expected.reverse();
        }
        assert_eq!(query.run(store, recent), expected, "{query:?}");
    }
}

#[test]
fn searches_equal_the_records_after_erasure_retention_and_crashes() {
    for seed in 0..5 {
        println!("seed {seed}");
        let (rng, dir) = (&mut StdRng::seed_from_u64(seed), tempfile::tempdir().unwrap());
        let (history, store) = (History::generate(rng), open(RealDisk::new(dir.path())));
        let mut written = 0;
        while written < 110 {
            let to = written + rng.random_range(1..30);
            history.write(&store, written + 1, to);
            written = to;
        }
        // Some records are both in a segment and in memory.
        let recent = history.records.iter().filter(|logged| logged.index + 10 > written);
        let recent: Vec<_> = recent.cloned().map(Arc::new).collect();
        check(&store, &recent, &history, rng);
        build_columns(&store);
        check(&store, &recent, &history, rng);
        history.write(&store, written + 1, 151);
        check(&store, &[], &history, rng);
        drop(store);

        // The power fails while files are built and a customer is erased. Unsynced files may be torn.
        let store = open(PowerCutDisk::failing_after(rng.random_range(1..20_000), dir.path()));
        let _ = store.maintain_columns(true).and_then(|_| erase(&store, 152));
        drop(store);
        for file in column_files(dir.path()).iter().step_by(3) {
            let mut bytes = fs::read(file).unwrap();
            match rng.random_range(0..bytes.len().max(1)) {
                at if at % 2 == 0 => bytes.truncate(at),
                at => bytes[at] ^= 1,
            }
            fs::write(file, bytes).unwrap();
        }
        let store = open(RealDisk::new(dir.path()));
        check(&store, &[], &history, rng);

        build_columns(&store);
        erase(&store, 152).unwrap();
        check(&store, &[], &history, rng);
        build_columns(&store);
        let contacts = history.records[history.records.len() / 3].timestamp;
        let expiry = Expiry { contacts, ..Expiry::default() };
        while store.expire(expiry, nothing_unrecorded).unwrap() {
            check(&store, &[], &history, rng);
        }
        build_columns(&store);
        check(&store, &[], &history, rng);
    }
}

/// Opens a store with three segments of ten contacts, each rated at once. Only the first contact of
/// the second segment belongs to the first of the [`CUSTOMERS`].
fn three_segments(dir: &Path) -> RecordStore {
    let (mut history, store) = (History::default(), open(RealDisk::new(dir)));
    for n in 1..=30 {
        let record = closed(n, CUSTOMERS[usize::from(n != 11)]);
        let rating = amendment(&record.contact, Amended::Csat(50));
        history.push(n, LogTime(n), Record::Contact(Box::new(record)));
        history.push(n, LogTime(n), rating);
    }
    [1, 11, 21].into_iter().for_each(|from| history.write(&store, from, from + 9));
    store
}

/// Returns the log indexes of the contacts that a search for `term` visits.
fn visited(store: &RecordStore, term: &str) -> Vec<u64> {
    let filter = ColumnFilter::new(SearchTarget::Contacts, &[SearchTerm::new(term)]);
    let range = SearchRange { time: ALWAYS, after: None, newest_first: false };
    let mut visited = Vec::new();
    let next = store.view(&[]).search(&filter, &range, |logged| {
        visited.push(logged.index);
        Ok(ControlFlow::Continue(()))
    });
    assert_eq!(next.unwrap(), None);
    visited
}

#[test]
fn columns_rule_out_records_once_they_may_be_written() {
    let dir = tempfile::tempdir().unwrap();
    let store = three_segments(dir.path());
    while store.maintain_columns(false).unwrap() {}
    assert_eq!((column_files(dir.path()).len(), store.segments_without_columns()), (0, 3));
    assert_eq!(visited(&store, "Koval").len(), 30);
    build_columns(&store);
    assert_eq!(visited(&store, "Koval"), [11]);

    fs::write(&column_files(dir.path())[0], "torn").unwrap();
    assert_eq!(visited(&store, "Koval"), (1..=11).collect::<Vec<_>>());
    build_columns(&store);
    assert_eq!((visited(&store, "Koval"), column_files(dir.path()).len()), (vec![11], 3));
}

#[test]
fn local_amendments_need_no_index_lookup() {
    let dir = tempfile::tempdir().unwrap();
    build_columns(&three_segments(dir.path()));
    let store = open(RealDisk::new(dir.path()));
    let (view, records) = (store.view(&[]), store.records(1..=30).unwrap());
    for pair in records.chunks(2) {
        assert_eq!(view.amendments(&pair[0]).unwrap(), pair[1..]);
    }
    assert_eq!(view.spent.get(), 30 * cost::RECORD_READ);
}

#[test]
fn erasure_removes_the_column_file_for_good() {
    let dir = tempfile::tempdir().unwrap();
    let store = three_segments(dir.path());
    build_columns(&store);
    let before = column_files(dir.path());
    let (stale, others) = (fs::read(&before[1]).unwrap(), [before[0].clone(), before[2].clone()]);
    fs::write(before[1].with_extension("parquet.tmp"), &stale).unwrap();
    erase(&store, 31).unwrap();
    assert_eq!(column_files(dir.path()), others);
    drop(store);

    // An operator restores the old directory.
    fs::write(&before[1], stale).unwrap();
    let store = open(RealDisk::new(dir.path()));
    assert_eq!(column_files(dir.path()), others);
    build_columns(&store);
    assert_eq!(visited(&store, "Koval"), [0; 0]);
}

#[test]
fn search_continues_while_its_segments_are_rewritten() {
    // The customer's segment is rewritten before or while the search reads it.
    for erase_at in [5, 15] {
        let dir = tempfile::tempdir().unwrap();
        let store = three_segments(dir.path());
        build_columns(&store);
        let filter = ColumnFilter::new(SearchTarget::Contacts, &[SearchTerm::new("muller")]);
        let range = SearchRange { time: ALWAYS, after: None, newest_first: false };
        let (view, mut found) = (store.view(&[]), Vec::new());
        let next = view.search(&filter, &range, |logged| {
            if logged.index == erase_at {
                erase(&store, 31)?;
                build_columns(&store);
            }
            assert_eq!(view.amendments(logged)?.len(), 1, "{logged:?}");
            found.push(logged.index);
            Ok(ControlFlow::Continue(()))
        });
        assert_eq!((next.unwrap(), found), (None, (1..=30).filter(|n| *n != 11).collect()));
    }
}
