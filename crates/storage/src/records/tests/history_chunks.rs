//! Tests for history chunks: the early parts of a long history, recorded while the contact is still
//! open.

use super::*;
use crate::testing::{chunk_summary, declined_history, history_chunk};

/// Places each record in its own log entry, one second apart.
fn log_one_per_second(records: Vec<Record>) -> Vec<LoggedRecord> {
    let logged = (0..).zip(records).map(|(index, record)| {
        let timestamp = LogTime(1_000 * index);
        LoggedRecord { index, ordinal: 0, timestamp, record }
    });
    logged.collect()
}

/// Returns the record of closed sample contact `n`, whose earlier history is in separate chunks.
fn closed_contact(n: u64) -> Record {
    Record::Contact(Box::new(ContactRecord { passages: chunk_summary(2), ..contact(n) }))
}

#[test]
fn history_chunks_expire_with_their_contact() {
    let chunk_of = |n: u64| history_chunk(&contact(n), 0, declined_history(Millis(10)));
    let all = log_one_per_second(vec![
        chunk_of(5),
        chunk_of(6),
        closed_contact(7),
        closed_contact(5),
        // A chunk from an earlier contact with the same id.
        history_chunk(
            &ContactRecord { arrived: LogTime(4), ..contact(5) },
            0,
            declined_history(Millis(10)),
        ),
    ]);
    let open = UnrecordedContacts { index: 9, contacts: [contact(6).contact].into() };
    let left = |store: &RecordStore, before: u64, unrecorded: &UnrecordedContacts| {
        let expiry = Expiry { contacts: LogTime(before), ..Expiry::default() };
        while store.expire(expiry, || unrecorded.clone()).unwrap() {}
        find_all(store, SearchKey::Time).iter().map(|logged| logged.index).collect::<Vec<_>>()
    };
    for restarts in [false, true] {
        let dir = new_dir();
        let mut store = in_files(&dir);
        store.write_segment(0..=2, all[..3].to_vec()).unwrap();
        store.write_segment(3..=4, all[3..].to_vec()).unwrap();
        for (before, unrecorded, expected) in [
            (2_500, &open, &[0, 1, 3, 4][..]),
            (2_600, &UnrecordedContacts::default(), &[0, 3, 4]),
            (3_500, &UnrecordedContacts::default(), &[4]),
            (4_500, &UnrecordedContacts::default(), &[]),
        ] {
            assert_eq!(left(&store, before, unrecorded), expected, "{before}, {restarts}");
            if restarts {
                drop(store);
                store = in_files(&dir);
            }
        }
    }
}

#[test]
fn segment_with_only_spared_records_is_not_rewritten() {
    let all = log_one_per_second(vec![
        history_chunk(&contact(5), 0, declined_history(Millis(10))),
        closed_contact(7),
    ]);
    let dir = new_dir();
    let store = in_files(&dir);
    store.write_segment(0..=1, all.clone()).unwrap();
    let written = || fs::read(&segment_files(&dir)[0]).unwrap();
    let first = written();
    let expire = |before: u64, unrecorded: &UnrecordedContacts| {
        let before = LogTime(before);
        let expiry = Expiry { contacts: before, audit: before, counters: before };
        while store.expire(expiry, || unrecorded.clone()).unwrap() {}
    };
    let open = UnrecordedContacts { index: 9, contacts: [contact(5).contact].into() };
    for before in [500, 600] {
        expire(before, &open);
        assert!(written() == first, "{before}");
    }
    expire(700, &UnrecordedContacts::default());
    assert_eq!(store.records(0..=1).unwrap(), all[1..]);
}

#[test]
fn corrupt_segment_spares_only_chunks_it_may_own() {
    let all = log_one_per_second(vec![
        history_chunk(&contact(5), 0, declined_history(Millis(10))),
        closed_contact(7),
        closed_contact(5),
    ]);
    let dir = new_dir();
    let mut store = in_files(&dir);
    store.write_segment(0..=1, all[..2].to_vec()).unwrap();
    store.write_segment(2..=2, all[2..].to_vec()).unwrap();
    fs::write(&segment_files(&dir)[1], "damaged").unwrap();
    for before in [1_500, 1_600] {
        expire(&store, Expiry { contacts: LogTime(before), ..Expiry::default() });
        assert_eq!(store.records(0..=1).unwrap(), all[..1], "{before}");
        drop(store);
        store = in_files(&dir);
    }
}

#[test]
fn history_chunk_is_found_by_report_keys_not_contact_key() {
    let cause = OverflowCause::WaitedTooLong;
    let what = HistoryEvent::Overflowed { to: QueueId::new("sales").unwrap(), cause };
    let moments =
        [declined_history(Millis(10)), vec![HistoryEntry { after: Millis(20), what }]].concat();
    let of = |n: u64| history_chunk(&contact(n), 0, moments.clone());
    let all = log_one_per_second(vec![of(5), closed_contact(5), of(55)]);
    let dir = new_dir();
    let store = in_files(&dir);
    store.write_segment(0..=2, all.clone()).unwrap();
    let id = contact(5).contact;
    assert_eq!(store.contact(&id).unwrap(), all[1..2]);
    assert_eq!(find_all(&store, SearchKey::HistoryChunks(id)), all[..1]);
    let chunks = [all[0].clone(), all[2].clone()];
    let sales = || QueueId::new("sales").unwrap();
    for by in [
        SearchKey::FailedOffer(AgentId::new("anna").unwrap()),
        SearchKey::Site(SiteId::new("lviv").unwrap()),
        SearchKey::Marked(
            ContactFlag::Declined,
            FlagScope::Queue(QueueId::new("billing").unwrap()),
        ),
        SearchKey::Marked(ContactFlag::Overflowed, FlagScope::Queue(sales())),
    ] {
        assert_eq!(find_all(&store, by.clone()), chunks, "{by:?}");
    }
    // The closed contact was also in this queue.
    assert_eq!(find_all(&store, SearchKey::Queue(sales())), all);
}
