//! Erasure tests: no trace of a customer remains, despite late backfill or interruptions.

mod indexed;

use acd::record::{Amended, Amendment};

use super::*;

/// Runs the next erasure step, assuming that no contact has closed since the erasure.
fn erase_step(store: &RecordStore, erased: &ErasedCustomers) -> Result<bool, StorageError> {
    store.erase_step(erased, || UnrecordedContacts { index: u64::MAX, contacts: BTreeSet::new() })
}

#[test]
fn erasure_covers_records_that_arrive_later() {
    let dir = new_dir();
    let store = in_files(&dir);
    let erased =
        ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "+380441234567")], 25));
    let forget = || while erase_step(&store, &erased).unwrap() {};
    let names_customer = |logged: &LoggedRecord| match &logged.record {
        Record::Contact(contact) => !contact.customers().is_empty(),
        _ => false,
    };
    let is_named = || store.records(1..=29).unwrap().iter().any(names_customer);
    store.on_restored(29, LogTime(29_000));
    store.write_segment(20..=29, with_customers(20..=29)).unwrap();
    forget();
    assert!(store.is_erasure_complete(&erased));
    store.write_segment(1..=19, with_customers(1..=19)).unwrap();
    assert!(!store.is_erasure_complete(&erased) && is_named());
    forget();
    let named: Vec<_> = store.records(1..=29).unwrap().into_iter().filter(names_customer).collect();
    assert!(store.is_erasure_complete(&erased) && named.iter().all(|logged| logged.index >= 25));
}

/// Returns records in which every seventh contact has a customer, whose rating follows in the next
/// entry.
fn with_customers(range: RangeInclusive<u64>) -> Vec<LoggedRecord> {
    let mut records = records_in(range);
    for logged in &mut records {
        let LoggedRecord { index, ordinal, record, .. } = logged;
        let n = 2 * *index + u64::from(*ordinal);
        match record {
            Record::Contact(contact) if n % 7 == 1 => {
                contact.attributes =
                    contact.attributes.with_prepended("from", "+380441234567").unwrap();
            }
            Record::Contact(_) if n % 7 == 3 && !(n - 2).is_multiple_of(10) => {
                let contact = ContactId::new(&format!("call-{}", n - 2)).unwrap();
                *record =
                    Record::Amendment(Box::new(Amendment { contact, what: Amended::Csat(9) }));
            }
            _ => {}
        }
    }
    records
}

#[test]
fn erasure_applies_up_to_its_log_index() {
    let dir = new_dir();
    let store = in_files(&dir);
    let forget = |store: &RecordStore, up_to| {
        let erasures = Erasures::of_all(5, [hashed(5, "+380441234567")], up_to);
        let erased = ErasedCustomers::with_erasures(erasures);
        let mut steps = 0;
        while erase_step(store, &erased).unwrap() {
            steps += 1;
        }
        steps
    };
    let retained = |up_to| {
        let all = with_customers(0..=29);
        let names = all.iter().filter_map(|logged| match &logged.record {
            Record::Contact(contact) if logged.index < up_to && !contact.customers().is_empty() => {
                Some(contact.contact.clone())
            }
            _ => None,
        });
        let gone: Vec<_> = names.collect();
        let is_gone = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(contact) => gone.contains(&contact.contact),
            Record::Amendment(amendment) => gone.contains(&amendment.contact),
            _ => false,
        };
        assert!(!gone.is_empty());
        all.iter().filter(|logged| !is_gone(logged)).cloned().collect::<Vec<_>>()
    };
    for from in [0, 10, 20] {
        store.write_segment(from..=from + 9, with_customers(from..=from + 9)).unwrap();
    }
    assert_eq!(forget(&store, 31), 0, "the earlier records are not all present yet");
    assert!(forget(&store, 15) > 0);
    assert_eq!(store.records(0..=29).unwrap(), retained(15));
    assert_eq!(find_all(&store, SearchKey::Time), retained(15));
    drop(store);
    let store = in_files(&dir);
    assert_eq!(forget(&store, 15), 0, "the state survives a restart");
    assert!(forget(&store, 30) > 0);
    assert_eq!(store.records(0..=29).unwrap(), retained(30));
}

/// Wraps a record in a `LoggedRecord` at the given log position.
fn logged(index: u64, ordinal: u32, record: Record) -> LoggedRecord {
    LoggedRecord { index, ordinal, timestamp: LogTime(1_000 + index), record }
}

fn rating_of(n: u64) -> Record {
    let contact = ContactId::new(&format!("call-{n}")).unwrap();
    Record::Amendment(Box::new(Amendment { contact, what: Amended::Csat(9) }))
}

/// Returns two contacts of an erased customer, each with amendments in the other's segment, and one
/// contact of another customer.
fn interleaved_records() -> Vec<LoggedRecord> {
    let from = |n: u64, caller: &str| {
        let attributes = Attributes::default().with_prepended("from", caller).unwrap();
        Record::Contact(Box::new(ContactRecord { attributes, ..contact(n) }))
    };
    vec![
        logged(0, 0, from(1, "+380441234567")),
        logged(0, 1, rating_of(2)),
        logged(1, 0, from(3, "+380447654321")),
        logged(2, 0, from(2, "+380441234567")),
        logged(2, 1, rating_of(1)),
        logged(3, 0, rating_of(2)),
        logged(3, 1, rating_of(3)),
    ]
}

/// Writes one segment per log entry.
fn write_entries(store: &RecordStore, records: &[LoggedRecord]) {
    let last = records.last().map_or(0, |last| last.index);
    for index in 0..=last {
        let of_entry = records.iter().filter(|logged| logged.index == index);
        store.write_segment(index..=index, of_entry.cloned().collect()).unwrap();
    }
}

fn erased_until(entry: u64) -> ErasedCustomers {
    ErasedCustomers::with_erasures(Erasures::of_all(5, [hashed(5, "+380441234567")], entry))
}

#[test]
fn interrupted_erasure_leaves_no_records() {
    let erased = erased_until(4);
    let (all, mut steps, mut is_over) = (interleaved_records(), 0, false);
    while !is_over {
        let dir = new_dir();
        let store = in_memory(&dir).unwrap();
        write_entries(&store, &all);
        is_over = !(0..steps).all(|_| erase_step(&store, &erased).unwrap());
        drop(store);
        let store = in_memory(&dir).unwrap();
        while erase_step(&store, &erased).unwrap() {}
        let retained = [all[2].clone(), all[6].clone()];
        assert_eq!(store.records(0..=3).unwrap(), retained, "stopped after {steps} steps");
        steps += 1;
    }
}

#[test]
fn erasure_waits_only_for_unreadable_segment() {
    let (erased, all) = (erased_until(4), interleaved_records());
    for unreadable in 0..4 {
        let dir = new_dir();
        let store = in_memory(&dir).unwrap();
        write_entries(&store, &all);
        let (file, aside) = (&segment_files(&dir)[unreadable], dir.path().join("aside"));
        fs::rename(file, &aside).unwrap();
        while erase_step(&store, &erased).is_ok_and(|more| more) {}
        assert!(erase_step(&store, &erased).is_err() && !store.is_erasure_complete(&erased));
        let names_customer = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(contact) => erased.must_erase(logged.index, contact),
            _ => false,
        };
        let others = (0..4).filter(|index| *index != unreadable as u64);
        let others: Vec<_> =
            others.flat_map(|index| store.records(index..=index).unwrap()).collect();
        assert!(!others.iter().any(names_customer), "the other records name no customer");
        fs::rename(&aside, file).unwrap();
        while erase_step(&store, &erased).unwrap() {}
        assert_eq!(store.records(0..=3).unwrap(), [all[2].clone(), all[6].clone()]);
    }
}

#[test]
fn orphaned_amendments_are_erased_once_backfill_completes() {
    let (erased, all) = (erased_until(4), interleaved_records());
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    let fetch = |index: u64| {
        // The peer that supplies these two records' segments has already deleted them.
        let deleted = [&all[0], &all[3]];
        let sent = all.iter().filter(|logged| logged.index == index && !deleted.contains(logged));
        store.write_segment(index..=index, sent.cloned().collect()).unwrap();
    };
    let erase = || while erase_step(&store, &erased).unwrap() {};
    [0, 2, 3].into_iter().for_each(fetch);
    erase();
    assert_eq!(
        find_all(&store, SearchKey::Time).len(),
        4,
        "the customer's records may be among the missing ones"
    );
    fetch(1);
    erase();
    assert_eq!(store.records(0..=3).unwrap(), [all[2].clone(), all[6].clone()]);
}

#[test]
fn amendment_is_kept_while_contact_record_may_arrive() {
    let contact = ContactId::new("call-7").unwrap();
    let live = UnrecordedContacts { index: 3, contacts: [contact].into() };
    let not_there_yet = UnrecordedContacts { index: 1, ..UnrecordedContacts::default() };
    let gone = UnrecordedContacts { index: 3, ..UnrecordedContacts::default() };
    for (unrecorded, left) in [(live, 1), (not_there_yet, 1), (gone, 0)] {
        let dir = new_dir();
        let store = in_memory(&dir).unwrap();
        store.write_segment(0..=3, vec![logged(2, 0, rating_of(7))]).unwrap();
        while store.erase_step(&erased_until(4), || unrecorded.clone()).unwrap() {}
        assert_eq!(store.records(0..=3).unwrap().len(), left, "{unrecorded:?}");
    }
}

#[test]
fn rating_at_arrival_time_survives_unrelated_erasure() {
    let dir = new_dir();
    let store = in_memory(&dir).unwrap();
    let at = LogTime(1_000);
    let rated = Record::Contact(Box::new(ContactRecord { arrived: at, ..contact(7) }));
    let all = [rating_of(7), rated].into_iter().zip(0..);
    let all = all.map(|(record, index)| LoggedRecord { index, ordinal: 0, timestamp: at, record });
    let all: Vec<_> = all.collect();
    write_entries(&store, &all);
    while erase_step(&store, &erased_until(2)).unwrap() {}
    assert_eq!(store.records(0..=1).unwrap(), all);
}

#[test]
fn index_retains_no_hash_of_erased_number() {
    let dir = new_dir();
    let store = in_files(&dir);
    for index in 0..8 {
        store.write_segment(index..=index, with_customers(index..=index)).unwrap();
    }
    while store.maintain_index().unwrap() {}
    let prefix = SearchKey::Customer("+380441234567".into()).prefix();
    let hash = &prefix[1..prefix.len() - 1];
    let has_hash =
        |file: &PathBuf| fs::read(file).unwrap().windows(hash.len()).any(|part| part == hash);
    let is_known = || index_files(&dir).iter().any(has_hash);
    assert!(is_known());
    while erase_step(&store, &erased_until(8)).unwrap() {}
    assert!(!is_known());
}
