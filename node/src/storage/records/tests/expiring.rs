//! Record expiry tests.

use super::*;

#[test]
fn expired_records_are_deleted_and_others_remain() {
    for in_memory_too in [true, false] {
        let folder = new_folder();
        let store = if in_memory_too { in_memory(&folder).unwrap() } else { in_files(&folder) };
        write(&store, 0..=9);
        write(&store, 10..=19);
        write(&store, 20..=24);
        let kept = |contacts: u64, audit: u64| {
            let is_kept = |logged: &LoggedRecord| match &logged.record {
                Record::Audit(_) => logged.index >= audit,
                _ => logged.index >= contacts,
            };
            of(0..=24).into_iter().filter(is_kept).collect::<Vec<_>>()
        };
        let contacts_before =
            |index: u64| Expiry { contacts: LogTime(1_000 * index), ..Expiry::default() };
        expire(&store, contacts_before(15));
        assert!(answers_for(&store, &kept(15, 0)));
        assert!(
            !store.expire(contacts_before(15), Unrecorded::default).unwrap(),
            "a repeated erasure changes nothing"
        );
        expire(&store, Expiry { audit: LogTime(12_000), ..contacts_before(22) });
        assert!(answers_for(&store, &kept(22, 12)));
        // Deleted records do not count as missing.
        assert_eq!((store.covered_to(), store.missing()), (Some(24), vec![]));
        assert_eq!(store.records(0..=24).unwrap(), kept(22, 12));
        drop(store);
        let store = in_files(&folder);
        assert!(answers_for(&store, &kept(22, 12)));
        assert!(
            !store.expire(contacts_before(22), Unrecorded::default).unwrap(),
            "the erasure is not repeated after a restart"
        );
    }
}

#[test]
fn segment_unchanged_by_expiry_is_searchable_after_restart() {
    let folder = new_folder();
    let store = in_files(&folder);
    // Enough files for a merge, and no audit entry old enough to expire.
    for index in 0..20 {
        write(&store, 6 * index..=6 * index + 4);
        store.write_segment(6 * index + 5..=6 * index + 5, Vec::new()).unwrap();
    }
    while store.tend().unwrap() {}
    let all = found(&store, By::Time);
    expire(&store, Expiry { counters: LogTime(u64::MAX), ..Expiry::default() });
    drop(store);
    let store = in_files(&folder);
    while store.tend().unwrap() {}
    assert_eq!(found(&store, By::Time), all);
}

#[test]
fn expired_records_are_hidden_before_deletion() {
    let folder = new_folder();
    let store = in_files(&folder);
    [0, 10, 20].into_iter().for_each(|from| write(&store, from..=from + 9));
    let before = LogTime(25_000);
    let expiry = Expiry { contacts: before, audit: before, counters: before };
    assert!(
        store.expire(expiry, Unrecorded::default).unwrap(),
        "the first file is rewritten, and more remain"
    );
    assert_eq!(store.records(10..=29).unwrap(), of(10..=29));
    assert!(answers_for(&store, &of(25..=29)));
    let mut visited = Vec::new();
    let all = LogTime(0)..LogTime(u64::MAX);
    let visit = store.visit(all, |logged| {
        visited.push(logged.clone());
        ControlFlow::Continue(())
    });
    assert!(visit.unwrap().is_whole);
    assert_eq!(visited, of(25..=29));
    // The retention period is extended again.
    assert!(store.expire(Expiry::default(), Unrecorded::default).is_ok());
    assert!(answers_for(&store, &of(10..=29)));
}
