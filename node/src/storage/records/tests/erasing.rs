//! Erasure tests: no trace of a customer remains, despite late backfill or interruptions.

use acd::record::{Amended, Amendment};

use super::*;

/// Runs the next erasure step, assuming that no contact has closed since the erasure.
fn erase_step(store: &RecordStore, whom: &Forgotten) -> Result<bool, StorageError> {
    store.forget(whom, || Unrecorded { index: u64::MAX, contacts: BTreeSet::new() })
}

#[test]
fn erasure_covers_records_that_arrive_later() {
    let folder = new_folder();
    let store = in_files(&folder);
    let whom = Forgotten::listed(Erasures::of_all(5, [hashed(5, "+380441234567")], 25));
    let forget = || while erase_step(&store, &whom).unwrap() {};
    let names_customer = |logged: &LoggedRecord| match &logged.record {
        Record::Contact(contact) => !contact.customers().is_empty(),
        _ => false,
    };
    let is_named = || store.records(1..=29).unwrap().iter().any(names_customer);
    store.restored(29, LogTime(29_000));
    store.write_segment(20..=29, with_customers(20..=29)).unwrap();
    forget();
    assert!(store.is_erasure_complete(&whom));
    store.write_segment(1..=19, with_customers(1..=19)).unwrap();
    assert!(!store.is_erasure_complete(&whom) && is_named());
    forget();
    let named: Vec<_> = store.records(1..=29).unwrap().into_iter().filter(names_customer).collect();
    assert!(store.is_erasure_complete(&whom) && named.iter().all(|logged| logged.index >= 25));
}

/// Returns records in which every seventh contact has a customer, whose rating follows in the next
/// entry.
fn with_customers(range: RangeInclusive<u64>) -> Vec<LoggedRecord> {
    let mut records = of(range);
    for logged in &mut records {
        let LoggedRecord { index, ordinal, record, .. } = logged;
        let n = 2 * *index + u64::from(*ordinal);
        match record {
            Record::Contact(contact) if n % 7 == 1 => {
                contact.attributes = contact.attributes.behind("from", "+380441234567").unwrap();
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
    let folder = new_folder();
    let store = in_files(&folder);
    let forget = |store: &RecordStore, up_to| {
        let erasures = Erasures::of_all(5, [hashed(5, "+380441234567")], up_to);
        let whom = Forgotten::listed(erasures);
        let mut steps = 0;
        while erase_step(store, &whom).unwrap() {
            steps += 1;
        }
        steps
    };
    let kept = |up_to| {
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
            Record::Amendment(told) => gone.contains(&told.contact),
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
    assert_eq!(store.records(0..=29).unwrap(), kept(15));
    assert_eq!(found(&store, By::Time), kept(15));
    drop(store);
    let store = in_files(&folder);
    assert_eq!(forget(&store, 15), 0, "the state survives a restart");
    assert!(forget(&store, 30) > 0);
    assert_eq!(store.records(0..=29).unwrap(), kept(30));
}

/// Wraps a record at the given log position.
fn logged(index: u64, ordinal: u32, record: Record) -> LoggedRecord {
    LoggedRecord { index, ordinal, stamp: LogTime(1_000 + index), record }
}

fn opinion_of(n: u64) -> Record {
    let contact = ContactId::new(&format!("call-{n}")).unwrap();
    Record::Amendment(Box::new(Amendment { contact, what: Amended::Csat(9) }))
}

/// Returns two contacts of an erased customer, each with amendments in the other's segment, and one
/// contact of another customer.
fn entwined() -> Vec<LoggedRecord> {
    let from = |n: u64, caller: &str| {
        let attributes = Attributes::default().behind("from", caller).unwrap();
        Record::Contact(Box::new(ContactRecord { attributes, ..contact(n) }))
    };
    vec![
        logged(0, 0, from(1, "+380441234567")),
        logged(0, 1, opinion_of(2)),
        logged(1, 0, from(3, "+380447654321")),
        logged(2, 0, from(2, "+380441234567")),
        logged(2, 1, opinion_of(1)),
        logged(3, 0, opinion_of(2)),
        logged(3, 1, opinion_of(3)),
    ]
}

/// Writes one segment per entry.
fn write_entries(store: &RecordStore, records: &[LoggedRecord]) {
    let last = records.last().map_or(0, |last| last.index);
    for index in 0..=last {
        let of_entry = records.iter().filter(|logged| logged.index == index);
        store.write_segment(index..=index, of_entry.cloned().collect()).unwrap();
    }
}

fn caller_until(entry: u64) -> Forgotten {
    Forgotten::listed(Erasures::of_all(5, [hashed(5, "+380441234567")], entry))
}

#[test]
fn interrupted_erasure_leaves_no_records() {
    let whom = caller_until(4);
    let (all, mut steps, mut is_over) = (entwined(), 0, false);
    while !is_over {
        let folder = new_folder();
        let store = in_memory(&folder).unwrap();
        write_entries(&store, &all);
        is_over = !(0..steps).all(|_| erase_step(&store, &whom).unwrap());
        drop(store);
        let store = in_memory(&folder).unwrap();
        while erase_step(&store, &whom).unwrap() {}
        let kept = [all[2].clone(), all[6].clone()];
        assert_eq!(store.records(0..=3).unwrap(), kept, "stopped after {steps} steps");
        steps += 1;
    }
}

#[test]
fn erasure_waits_only_for_unreadable_segment() {
    let (whom, all) = (caller_until(4), entwined());
    for unreadable in 0..4 {
        let folder = new_folder();
        let store = in_memory(&folder).unwrap();
        write_entries(&store, &all);
        let (file, aside) = (&segment_files(&folder)[unreadable], folder.path().join("aside"));
        fs::rename(file, &aside).unwrap();
        while erase_step(&store, &whom).is_ok_and(|more| more) {}
        assert!(erase_step(&store, &whom).is_err() && !store.is_erasure_complete(&whom));
        let names_customer = |logged: &LoggedRecord| match &logged.record {
            Record::Contact(contact) => whom.has(logged.index, contact),
            _ => false,
        };
        assert!(
            !found(&store, By::Time).iter().any(names_customer),
            "the other records name no customer"
        );
        fs::rename(&aside, file).unwrap();
        while erase_step(&store, &whom).unwrap() {}
        assert_eq!(store.records(0..=3).unwrap(), [all[2].clone(), all[6].clone()]);
    }
}

#[test]
fn orphaned_amendments_are_erased_once_backfill_completes() {
    let (whom, all) = (caller_until(4), entwined());
    let folder = new_folder();
    let store = in_memory(&folder).unwrap();
    let fetch = |index: u64| {
        // The peer that supplies these two records' segments has already deleted them.
        let deleted = [&all[0], &all[3]];
        let sent = all.iter().filter(|logged| logged.index == index && !deleted.contains(logged));
        store.write_segment(index..=index, sent.cloned().collect()).unwrap();
    };
    let erase = || while erase_step(&store, &whom).unwrap() {};
    [0, 2, 3].into_iter().for_each(fetch);
    erase();
    assert_eq!(
        found(&store, By::Time).len(),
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
    let live = Unrecorded { index: 3, contacts: [contact].into() };
    let not_there_yet = Unrecorded { index: 1, ..Unrecorded::default() };
    let gone = Unrecorded { index: 3, ..Unrecorded::default() };
    for (unrecorded, left) in [(live, 1), (not_there_yet, 1), (gone, 0)] {
        let folder = new_folder();
        let store = in_memory(&folder).unwrap();
        store.write_segment(0..=3, vec![logged(2, 0, opinion_of(7))]).unwrap();
        while store.forget(&caller_until(4), || unrecorded.clone()).unwrap() {}
        assert_eq!(store.records(0..=3).unwrap().len(), left, "{unrecorded:?}");
    }
}

#[test]
fn rating_at_arrival_time_survives_unrelated_erasure() {
    let folder = new_folder();
    let store = in_memory(&folder).unwrap();
    let at = LogTime(1_000);
    let rated = Record::Contact(Box::new(ContactRecord { arrived: at, ..contact(7) }));
    let all = [opinion_of(7), rated].into_iter().zip(0..);
    let all = all.map(|(record, index)| LoggedRecord { index, ordinal: 0, stamp: at, record });
    let all: Vec<_> = all.collect();
    write_entries(&store, &all);
    while erase_step(&store, &caller_until(2)).unwrap() {}
    assert_eq!(store.records(0..=1).unwrap(), all);
}

#[test]
fn index_retains_no_hash_of_erased_number() {
    let folder = new_folder();
    let store = in_files(&folder);
    for index in 0..8 {
        store.write_segment(index..=index, with_customers(index..=index)).unwrap();
    }
    while store.tend().unwrap() {}
    let prefix = By::Customer("+380441234567".into()).prefix();
    let hash = &prefix[1..prefix.len() - 1];
    let has_hash =
        |file: &PathBuf| fs::read(file).unwrap().windows(hash.len()).any(|part| part == hash);
    let is_known = || index_files(&folder).iter().any(has_hash);
    assert!(is_known());
    while erase_step(&store, &caller_until(8)).unwrap() {}
    assert!(!is_known());
}
