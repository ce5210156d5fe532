//! Record expiry tests.

use super::*;

#[test]
fn expired_records_are_deleted_and_others_remain() {
    for in_memory_too in [true, false] {
        let dir = new_dir();
        let store = if in_memory_too { in_memory(&dir).unwrap() } else { in_files(&dir) };
        write(&store, 0..=9);
        write(&store, 10..=19);
        write(&store, 20..=24);
        let retained = |contacts: u64, audit: u64| {
            let is_kept = |logged: &LoggedRecord| match &logged.record {
                Record::Audit(_) => logged.index >= audit,
                _ => logged.index >= contacts,
            };
            records_in(0..=24).into_iter().filter(is_kept).collect::<Vec<_>>()
        };
        let contacts_before =
            |index: u64| Expiry { contacts: LogTime(1_000 * index), ..Expiry::default() };
        expire(&store, contacts_before(15));
        assert!(matches_scan(&store, &retained(15, 0)));
        assert!(
            !store.expire(contacts_before(15), UnrecordedContacts::default).unwrap(),
            "a repeated erasure changes nothing"
        );
        expire(&store, Expiry { audit: LogTime(12_000), ..contacts_before(22) });
        assert!(matches_scan(&store, &retained(22, 12)));
        // Deleted records do not count as missing.
        assert_eq!((store.covered_to(), store.missing()), (Some(24), vec![]));
        assert_eq!(store.records(0..=24).unwrap(), retained(22, 12));
        drop(store);
        let store = in_files(&dir);
        assert!(matches_scan(&store, &retained(22, 12)));
        assert!(
            !store.expire(contacts_before(22), UnrecordedContacts::default).unwrap(),
            "the erasure is not repeated after a restart"
        );
    }
}

#[test]
fn segment_unchanged_by_expiry_is_searchable_after_restart() {
    let dir = new_dir();
    let store = in_files(&dir);
    // Enough files for a merge, and no audit entry old enough to expire.
    for index in 0..20 {
        write(&store, 6 * index..=6 * index + 4);
        store.write_segment(6 * index + 5..=6 * index + 5, Vec::new()).unwrap();
    }
    while store.maintain_index().unwrap() {}
    let all = find_all(&store, SearchKey::Time);
    expire(&store, Expiry { counters: LogTime(u64::MAX), ..Expiry::default() });
    drop(store);
    let store = in_files(&dir);
    while store.maintain_index().unwrap() {}
    assert_eq!(find_all(&store, SearchKey::Time), all);
}

#[test]
fn expired_records_are_hidden_before_deletion() {
    let dir = new_dir();
    let store = in_files(&dir);
    [0, 10, 20].into_iter().for_each(|from| write(&store, from..=from + 9));
    let before = LogTime(25_000);
    let expiry = Expiry { contacts: before, audit: before, counters: before };
    assert!(
        store.expire(expiry, UnrecordedContacts::default).unwrap(),
        "the first file is rewritten, and more remain"
    );
    assert_eq!(store.records(10..=29).unwrap(), records_in(10..=29));
    assert!(matches_scan(&store, &records_in(25..=29)));
    let mut visited = Vec::new();
    let all = LogTime(0)..LogTime(u64::MAX);
    let visit = store.visit(all, |logged| {
        visited.push(logged.clone());
        ControlFlow::Continue(())
    });
    assert!(visit.unwrap().is_complete);
    assert_eq!(visited, records_in(25..=29));
    // The retention period is extended again.
    assert!(store.expire(Expiry::default(), UnrecordedContacts::default).is_ok());
    assert!(matches_scan(&store, &records_in(10..=29)));
}
