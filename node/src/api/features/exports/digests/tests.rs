use acd::erasure::Erasures;
use acd::record::Amendment;
use acd::text::Attributes;
use proto::erased::hashed;
use storage::records::{ErasedCustomers, Expiry, UnrecordedContacts};
use storage::testing::contact;

use super::*;
use crate::api::reads::service::testing::store_of;

const CUSTOMER: &str = "+380441234567";

/// Returns the time `hour` hours after midnight UTC on the given day of January 1970.
fn at(day: u64, hour: u64) -> LogTime {
    LogTime(Millis::days(day - 1).0 + Millis::hours(hour).0)
}

fn closed(n: u64, closed: LogTime) -> Record {
    Record::Contact(Box::new(ContactRecord { arrived: closed, closed, ..contact(n) }))
}

fn rated(n: u64) -> Record {
    Record::Amendment(Box::new(Amendment { contact: contact(n).contact, what: Amended::Csat(50) }))
}

/// Returns a log in which each record from the fifth on changes one earlier day.
fn log() -> Vec<LoggedRecord> {
    let attributes = Attributes::default().with_prepended("customer", CUSTOMER).unwrap();
    let (arrived, consult_of) = (at(3, 9), Some(contact(2).contact));
    let named = ContactRecord { attributes, arrived, closed: arrived, ..contact(2) };
    let consultation = ContactRecord { consult_of, closed: at(3, 10), ..contact(3) };
    let records = [
        (at(2, 9), closed(1, at(2, 9))),
        (at(3, 9), Record::Contact(Box::new(named))),
        (at(3, 10), Record::Contact(Box::new(consultation))),
        (at(3, 23), closed(4, at(3, 23))),
        (at(9, 1), rated(1)),
        // An island merges a contact.
        (at(9, 2), closed(5, at(3, 12))),
        // The first id is reused.
        (at(9, 3), closed(1, at(9, 3))),
        (at(20, 1), rated(1)),
    ];
    let logged =
        |(index, (timestamp, record))| LoggedRecord { index, ordinal: 0, timestamp, record };
    (1..).zip(records).map(logged).collect()
}

fn days_in(
    zone: &str,
    cache: &mut DigestCache,
    records: &RecordStore,
    recent: &[LoggedRecord],
) -> Vec<api::DayDigest> {
    let recent: Vec<_> = recent.iter().cloned().map(Arc::new).collect();
    match cache.update(records, &recent, u64::MAX).unwrap() {
        DigestProgress::Done(digests) => by_day(&digests, &zone.parse().unwrap()).unwrap(),
        pending @ DigestProgress::Pending { .. } => panic!("{pending:?}"),
    }
}

/// Returns the digests of a log that is all in memory.
fn days_of(log: &[LoggedRecord]) -> Vec<api::DayDigest> {
    days_in("UTC", &mut DigestCache::default(), &store_of(&[]).1, log)
}

fn counts(days: &[api::DayDigest]) -> Vec<(&str, u64)> {
    days.iter().map(|day| (day.date.as_str(), day.contacts)).collect()
}

#[test]
fn late_records_change_only_their_contacts_day() {
    let log = log();
    let changed_by = |index: usize| {
        let (before, mut after) = (days_of(&log[..index - 1]), days_of(&log[..index]));
        after.retain(|day| !before.contains(day));
        after.into_iter().map(|day| day.date).collect::<Vec<_>>()
    };
    assert!(changed_by(3).is_empty(), "consultations are not exported");
    assert_eq!(changed_by(5), ["1970-01-02"]);
    assert_eq!(changed_by(6), ["1970-01-03"]);
    assert_eq!(changed_by(8), ["1970-01-09"]);
}

#[test]
fn days_follow_the_time_zone() {
    let (_dir, records) = store_of(&log()[..4]);
    let days = |zone| days_in(zone, &mut DigestCache::default(), &records, &[]);
    assert_eq!(counts(&days("UTC")), [("1970-01-02", 1), ("1970-01-03", 2)]);
    let in_kolkata = [("1970-01-02", 1), ("1970-01-03", 1), ("1970-01-04", 1)];
    assert_eq!(counts(&days("Asia/Kolkata")), in_kolkata);
}

#[test]
fn digests_do_not_depend_on_segment_ranges() {
    let (log, expected) = (log(), days_of(&log()));
    for size in 1..=log.len() {
        let (_dir, records) = store_of(&[]);
        let (mut cache, mut next) = (DigestCache::default(), 0);
        for segment in log.chunks(size) {
            let last = segment.last().unwrap().index;
            records.write_segment(next..=last, segment.to_vec()).unwrap();
            next = last + 1;
            // The last flushed record is still in memory.
            let recent = &log[last as usize - 1..];
            assert_eq!(days_in("UTC", &mut cache, &records, recent), expected, "{size}, {last}");
        }
    }
}

#[test]
fn segments_are_read_once_within_the_budget() {
    let (log, mut cache) = (log(), DigestCache::default());
    let (_dir, records) = store_of(&log[..2]);
    records.write_segment(3..=4, log[2..4].to_vec()).unwrap();
    records.write_segment(5..=8, log[4..].to_vec()).unwrap();
    let pending = [1, 1, 1, 0].map(|budget| match cache.update(&records, &[], budget).unwrap() {
        DigestProgress::Pending { segments } => segments,
        DigestProgress::Done(_) => 0,
    });
    assert_eq!(pending, [2, 1, 0, 0]);
}

#[test]
fn backfill_attributes_earlier_amendments() {
    let (log, mut cache) = (log(), DigestCache::default());
    let (_dir, records) = store_of(&[]);
    records.write_segment(5..=8, log[4..].to_vec()).unwrap();
    assert_ne!(days_in("UTC", &mut cache, &records, &[]), days_of(&log));
    for gap in records.missing() {
        let backfilled = log.iter().filter(|logged| gap.contains(&logged.index)).cloned().collect();
        records.write_segment(gap, backfilled).unwrap();
    }
    assert_eq!(days_in("UTC", &mut cache, &records, &[]), days_of(&log));
}

#[test]
fn erasure_changes_the_customers_day() {
    let (_dir, records) = store_of(&log());
    let mut cache = DigestCache::default();
    let before = days_in("UTC", &mut cache, &records, &[]);
    let erased = ErasedCustomers::with_erasures(Erasures::of_all(7, [hashed(7, CUSTOMER)], 9));
    let unrecorded = || UnrecordedContacts { index: 8, contacts: Default::default() };
    while records.erase_step(&erased, unrecorded).unwrap() {}
    let mut after = days_in("UTC", &mut cache, &records, &[]);
    after.retain(|day| !before.contains(day));
    assert_eq!(counts(&after), [("1970-01-03", 2)]);
}

#[test]
fn deletion_is_known_after_retention_is_extended() {
    let (_dir, records) = store_of(&log());
    let unrecorded = || UnrecordedContacts { index: 8, contacts: Default::default() };
    assert_eq!(records.contacts_deleted_before(), LogTime(0));
    for expiry in [Expiry { contacts: at(3, 0), ..Expiry::default() }, Expiry::default()] {
        while records.expire(expiry, unrecorded).unwrap() {}
        assert_eq!(records.contacts_deleted_before(), at(3, 0));
    }
}
