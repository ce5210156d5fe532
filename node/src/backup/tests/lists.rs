//! The search for the latest erasures, objections and revocations.

use backup::{Archive, Epoch, Keys};

use super::*;

/// Returns a list on which the fixture's caller was erased after the backup.
fn erasing_list() -> SavedList {
    let erased = ErasedList {
        key: Some(ERASURE_KEY),
        epoch: Some(FIRST_EPOCH),
        customers: [(hashed(ERASURE_KEY, CALLER), Some(50))].into(),
        ..ErasedList::default()
    };
    SavedList { erased, safeguards: None }
}

impl Fixture {
    /// Writes the erasing list into the directory `name`, as a node does at `at_ms`.
    fn update_list(&self, name: &str, at_ms: u64, passphrase: &str) {
        fs::create_dir_all(self.path(name)).unwrap();
        let keys = Keys::derive(passphrase, &format!("{:032x}", CLUSTER.0));
        let (archive, epoch) =
            (Archive::directory(&self.path(name)), Epoch::of(&centre().0, at_ms));
        archive.write_list(&erasing_list(), epoch, at_ms, &keys, &mut ()).unwrap();
    }

    /// Returns a request that names no list.
    fn searching(&self, source: &Path, passphrase: &str) -> RestoreRequest {
        let old_dir = Some(self.path("old"));
        RestoreRequest { lists: Vec::new(), old_dir, ..self.request(source, Some(passphrase)) }
    }
}

/// Restores and removes a node. Returns the result, and whether the caller is erased.
fn run_once(request: &RestoreRequest) -> (Restored, bool) {
    let restored = run(request).unwrap();
    let survey = inspect_dir(&request.data_dir, NOW_MS).unwrap();
    let is_erased = survey.replay.as_ref().unwrap().centre().contact(&callback_id()).is_none();
    fs::remove_dir_all(&request.data_dir).unwrap();
    (restored, is_erased)
}

#[track_caller]
fn assert_stops(request: &RestoreRequest, code: &str) {
    let explanation = run(request).unwrap_err().explain();
    assert_eq!(explanation.code, code, "{explanation}");
    assert!(!request.data_dir.exists());
}

#[test]
fn newest_list_of_all_locations_applies() {
    let mut world = Fixture::new();
    world.off_site = Some(world.path("off-site"));
    world.save_to_archive("backups", true);
    let key = world.recovery_key();
    let request = world.searching(&world.path("backups"), &key);
    let (restored, is_erased) = run_once(&request);
    assert_eq!((restored.lists[0].written_ms, is_erased), (Some(NOW_MS), false));
    assert_eq!(restored.unused_list.map(PathBuf::from), world.off_site, "it is not mounted");

    for (location, later_ms) in [("old/backups", 1_000), ("off-site", 2_000), ("backups", 3_000)] {
        world.update_list(location, NOW_MS + later_ms, &key);
        let (restored, is_erased) = run_once(&request);
        let [AppliedList { name, written_ms }] = &restored.lists[..] else {
            panic!("{restored:?}")
        };
        assert!(is_erased && Path::new(name).starts_with(world.path(location)), "{name}");
        assert_eq!(*written_ms, Some(NOW_MS + later_ms));
    }
}

#[test]
fn archive_without_its_lists_stops_the_restore() {
    let world = Fixture::new();
    world.save_to_archive("backups", true);
    for entry in fs::read_dir(world.path("backups")).unwrap() {
        let path = entry.unwrap().path();
        if path.extension().is_some_and(|it| it == "list" || it == "erased") {
            fs::remove_file(path).unwrap();
        }
    }
    let request = world.searching(&world.path("backups"), &world.recovery_key());
    assert_stops(&request, "E-ERASED-MISSING");
}

#[test]
fn list_of_a_removed_node_does_not_pass_for_current() {
    let world = Fixture::new();
    world.save_to_archive("backups", true);
    let archive = Archive::directory(&world.path("backups"));
    archive.mark_final_list(&CLUSTER.to_string(), centre().0.epoch(), &mut ()).unwrap();
    let request = || world.searching(&world.path("backups"), &world.recovery_key());
    assert_stops(&request(), "E-ERASED-MISSING");
    let named = RestoreRequest { lists: vec![world.path("backups")], ..request() };
    assert!(!run_once(&named).1, "the operator has accepted the outdated list");
    world.update_list("old/backups", NOW_MS + 1_000, &world.recovery_key());
    assert!(run_once(&request()).1);
}

#[test]
fn file_needs_a_list_from_after_the_backup() {
    let world = Fixture::new();
    let request = world.searching(&world.save(Some(SECRET)), SECRET);
    assert_stops(&request, "E-ERASED-MISSING");
    world.update_list("", NOW_MS - 1, &world.recovery_key());
    assert_stops(&request, "E-ERASED-MISSING");
    // The backup's CA key yields the list's recovery key.
    world.update_list("", NOW_MS + 1, &world.recovery_key());
    assert!(run_once(&request).1);
}

#[test]
fn later_list_under_another_passphrase_stops_the_restore() {
    let world = Fixture::new();
    world.save_to_archive("backups", true);
    world.update_list("backups", NOW_MS + 1_000, SECRET);
    let request = || world.searching(&world.path("backups"), &world.recovery_key());
    assert_stops(&request(), "E-ERASED-MISSING");
    assert!(run_once(&RestoreRequest { list_passphrase: Some(SECRET.into()), ..request() }).1);
    let readable = RestoreRequest { lists: vec![world.path("backups")], ..request() };
    assert!(!run_once(&readable).1, "the operator has chosen the earlier list");
}

#[test]
fn accepted_loss_names_the_list_that_it_ignores() {
    let world = Fixture::new();
    world.save_to_archive("backups", true);
    world.update_list("backups", NOW_MS + 1_000, &world.recovery_key());
    let (restored, is_erased) =
        run_once(&world.request(&world.path("backups"), Some(&world.recovery_key())));
    assert!(!is_erased && restored.lists.is_empty() && restored.unused_list.is_some());
}

#[test]
fn named_list_must_be_complete_and_decryptable() {
    let world = Fixture::new();
    let (file, list) = (world.save(Some(SECRET)), world.path("erased.txt"));
    let request =
        RestoreRequest { lists: vec![list.clone()], ..world.request(&file, Some(SECRET)) };
    let encrypted = |passphrase: &str| {
        let key = proto::encrypted::new_file_key(passphrase.as_bytes(), 1).unwrap();
        proto::erased::format_encrypted(&erasing_list().to_string(), key).unwrap()
    };
    let whole = encrypted(&world.recovery_key());
    assert!(whole.parse::<ErasedList>().is_err(), "earlier releases must not read it as empty");
    for (text, code) in [
        ("", "E-ERASED-LIST"),
        ("encrypted\n", "E-ERASED-LIST"),
        (&whole[..whole.len() - 3], "E-ERASED-LIST"),
        (&encrypted("another passphrase"), "E-ERASED-MISSING"),
    ] {
        fs::write(&list, text).unwrap();
        assert_stops(&request, code);
    }
    fs::write(&list, whole.replace('\n', "\r\n")).unwrap();
    assert!(run_once(&request).1);
}
