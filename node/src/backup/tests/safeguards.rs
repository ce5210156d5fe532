//! Restores with later objections, and restore checks.

use acd::features::do_not_call::hash_number;
use acd::features::do_not_call::limits::RECENT_MAX;
use prost::Message;
use proto::stored::v1 as stored;
use storage::assets::asset_of;

use super::*;

const KEY: u128 = 9;

/// Returns a list with the `archived` numbers, a saved bulk list and an unsaved one.
fn list_with(archived: impl IntoIterator<Item = u64>) -> SavedList {
    let change = Some(stored::DoNotCallChange {
        revision: 1,
        by: "olena".into(),
        at_ms: NOW_MS,
        reason: None,
    });
    let entry = |hash| stored::DoNotCallEntry { hash, listed: true, change: change.clone() };
    let entries = archived.into_iter().map(entry).collect();
    let archive = stored::DoNotCallArchive { entries }.encode_to_vec();
    let import = |id: &str, byte| stored::DoNotCallImport {
        is_marketing_only: false,
        id: id.into(),
        parts: vec![asset_of(&[byte; 8]).into()],
        change: change.clone(),
    };
    let safeguards = stored::Safeguards {
        cluster: CLUSTER.0.to_be_bytes().to_vec().into(),
        do_not_call: Some(stored::DoNotCallState {
            key: KEY.to_be_bytes().to_vec().into(),
            assets_revision: 1,
            imports: vec![import("crm", 1), import("registry", 2)],
            archives: vec![asset_of(&archive).into()],
        }),
        assets: vec![archive.into(), vec![1; 8].into()],
        ..Default::default()
    };
    SavedList { erased: ErasedList::default(), safeguards: Some(safeguards) }
}

fn restore_with(lists: Vec<SavedList>, check: impl FnOnce(&Centre, Reapplied, &Path)) {
    let world = Fixture::new();
    let lists = lists.iter().enumerate().map(|(at, list)| world.write_list(&at.to_string(), list));
    let request =
        RestoreRequest { lists: lists.collect(), ..world.request(&world.save(None), None) };
    let restored = run(&request).unwrap();
    let data = world.path("restored");
    let survey = inspect_dir(&data, NOW_MS).unwrap();
    check(survey.replay.as_ref().unwrap().centre(), restored.reapplied, &data);
}

#[test]
fn later_objection_withdraws_the_backups_callback() {
    restore_with(vec![list_with([hash_number(KEY, CALLER)])], |centre, reapplied, _| {
        assert!(centre.contact(&callback_id()).is_none());
        assert_eq!(centre.screen_number(CALLER, None).unwrap_err().code(), "do-not-call");
        assert!(centre.do_not_call().unwrap().imports.iter().map(|it| it.id.as_str()).eq(["crm"]));
        assert_eq!(Vec::from_iter(reapplied.missing_imports), ["registry"]);
    });
}

#[test]
fn objections_beyond_the_states_limit_are_archived() {
    restore_with(vec![list_with(0..=RECENT_MAX as u64)], |centre, reapplied, _| {
        assert_eq!((reapplied.objections, reapplied.is_complete), (RECENT_MAX + 2, true));
        assert_eq!(centre.do_not_call().unwrap().archives.len(), 2);
        assert_eq!((centre.recent_do_not_call().len(), centre.held_callbacks().count()), (1, 1));
    });
}

#[test]
fn erasures_apply_under_each_epochs_key() {
    for (own, other) in [(CALLER, "nobody"), ("nobody", CALLER)] {
        let lists = [(ERASURE_KEY, own), (8, other)].map(|(key, customer)| {
            let customers = [(hashed(key, customer), None)].into();
            let erased = ErasedList { key: Some(key), customers, ..ErasedList::default() };
            SavedList { erased, safeguards: None }
        });
        restore_with(lists.into(), |centre, reapplied, data| {
            assert!(centre.contact(&callback_id()).is_none() && !reapplied.is_complete);
            let store =
                RecordStore::open(Arc::new(RealDisk::new(data)), Box::new(MemoryIndex::default()));
            let records = store.unwrap().records(0..=40).unwrap();
            assert!(!records.iter().any(|logged| matches!(logged.record, Record::Contact(_))));
        });
    }
}

#[test]
fn check_writes_no_keys() {
    let world = Fixture::new();
    check(&world.request(&world.save(Some(SECRET)), Some(SECRET)), &mut ()).unwrap();
    for entry in fs::read_dir(world.path("restored")).unwrap() {
        let path = entry.unwrap().path();
        let has_key = path.is_file() && fs::read_to_string(&path).unwrap().contains("PRIVATE KEY");
        assert!(!has_key && !path.ends_with(storage::snapshots::SNAPSHOT_DIR), "{path:?}");
    }
}

#[test]
fn new_ca_issues_no_identity_to_a_demoted_admin() {
    let (world, mut list) = (Fixture::new(), list_with([1]));
    let safeguards = list.safeguards.as_mut().unwrap();
    (safeguards.credentials_at_ms, safeguards.grants) = (NOW_MS, Some(stored::Grants::default()));
    let lists = vec![world.write_list("erased", &list)];
    let request = RestoreRequest { lists, ..world.request(&world.save(None), None) };
    let restored = run(&request).unwrap();
    assert_eq!(restored.operator.unwrap().as_str(), "restore-admin");
    assert!(
        restored.reapplied.reduced.principals.iter().map(|it| it.as_str()).eq(["edge", "olena"])
    );
}

#[test]
fn requested_identity_goes_to_a_remaining_admin() {
    for (is_demoted, expected) in [(false, "olena"), (true, "restore-admin")] {
        let (world, mut list) = (Fixture::new(), list_with([1]));
        let safeguards = list.safeguards.as_mut().unwrap();
        (safeguards.credentials_at_ms, safeguards.grants) =
            (NOW_MS, is_demoted.then(stored::Grants::default));
        let lists = vec![world.write_list("erased", &list)];
        let ca = CertificateAuthority::from_pem(Path::new("ca"), world.ca.to_pem().as_bytes()).ok();
        let request = RestoreRequest { lists, ca, ..world.request(&world.save(None), None) };
        let preferred_admin = PrincipalId::new("edge").ok();
        let place = |facts: &BackupFacts| place(facts).map(|it| NewNode { preferred_admin, ..it });
        assert!(!restore(&request, &mut (), &mut seeded_rng(), place).unwrap().is_new_ca);
        let identity = Identity::load(&world.path("restored/operator.identity")).unwrap();
        assert_eq!((identity.principal().as_str(), identity.cluster()), (expected, CLUSTER));
    }
}
