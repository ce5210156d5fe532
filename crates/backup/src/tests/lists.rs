//! The cost, selection and pruning of lists.

use proto::stored::v1::Safeguards;

use super::*;

fn list(name: &str) -> SavedList {
    let mut list = SavedList::default();
    list.erased.recordings.insert(name.into());
    list
}

fn read(archive: &Archive, taken_ms: u64, epoch: Epoch) -> Vec<SavedList> {
    let found = archive.read_lists(CLUSTER, taken_ms, epoch, &[&recovery_key()], &mut ());
    found.unwrap().lists.into_iter().map(|found| found.list).collect()
}

#[test]
fn imported_numbers_are_written_once() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    let assets = vec![noise(7, 4_000_000).into()];
    node.list.safeguards = Some(Safeguards { assets, ..Safeguards::default() });
    assert!(node.save(&archive, START_MS).uploaded_bytes > Some(4_000_000));
    assert!(node.save(&archive, START_MS + 1).uploaded_bytes < Some(10_000));
    let parts = count_files(&directory, ".list-parts/");
    for _ in 0..4 {
        // An entry precedes the imports, and shifts them.
        node.list.safeguards.as_mut().unwrap().recent.push(Default::default());
        let written = archive.write_list(&node.list, node.epoch(), START_MS, &keys(), &mut ());
        assert!(written.as_ref().is_ok_and(|bytes| *bytes < 1_100_000), "{written:?}");
    }
    assert_eq!(count_files(&directory, ".list-parts/"), parts + 2, "two updates remain");
    assert!(read(&archive, START_MS, node.epoch()) == [node.list]);
}

#[test]
fn level_6_backup_has_only_the_released_files() {
    let ((archive, directory), mut node) = (directory(), FakeNode::at_level(6));
    node.list = list("saved");
    node.save(&archive, START_MS);
    let counts = [".erased", ".list", ".pending"].map(|it| count_files(&directory, it));
    assert_eq!(counts, [2, 0, 0]);
    assert_eq!(read(&archive, START_MS, node.epoch()), [list("saved")]);

    let mut later = list("after a failed save");
    later.erased.epoch = Some(node.epoch().id);
    archive.append_list(CLUSTER, &later, &recovery_key(), &mut ()).unwrap();
    assert_eq!(read(&archive, START_MS, node.epoch()), [later]);
}

#[test]
fn backup_from_elsewhere_gets_the_newest_list() {
    let ((archive, _directory), epoch) = (directory(), FakeNode::new().epoch());
    assert_eq!(read(&archive, START_MS, epoch), []);
    for name in ["first", "second"] {
        archive.write_list(&list(name), epoch, START_MS, &keys(), &mut ()).unwrap();
    }
    for taken_ms in [START_MS - DAY_MS, START_MS, START_MS + DAY_MS] {
        assert_eq!(read(&archive, taken_ms, epoch), [list("second")]);
    }
}

#[test]
fn successor_binds_before_its_first_backup_but_a_copy_does_not() {
    let ((archive, _directory), mut node) = (directory(), FakeNode::new());
    node.list = list("original");
    node.save(&archive, START_MS);
    let restored = Epoch::parse(&format!("7-{START_MS}-{}", START_MS + 10)).unwrap();
    archive.write_list(&list("restored"), restored, START_MS + 20, &keys(), &mut ()).unwrap();
    assert_eq!(read(&archive, START_MS, node.epoch()), [list("original"), list("restored")]);
    node.save(&archive, START_MS + 30);
    assert_eq!(read(&archive, START_MS, node.epoch()), [list("original")]);
}

#[test]
fn newer_list_with_another_key_is_reported() {
    let ((archive, _directory), mut node) = (directory(), FakeNode::new());
    node.save(&archive, START_MS);
    let (old, new) = (recovery_key(), RecoveryKey::derive(b"another CA key").to_string());
    let new_keys = Keys::derive(&new, CLUSTER);
    archive.write_list(&list("later"), node.epoch(), START_MS, &new_keys, &mut ()).unwrap();
    let read = |keys: &[&str]| archive.read_lists(CLUSTER, START_MS, node.epoch(), keys, &mut ());
    assert_eq!(read(&[&old]).unwrap().skipped.len(), 1);
    assert_eq!(read(&[&old, &new]).unwrap().lists[0].list, list("later"));
    assert_eq!(read(&[]).unwrap_err().kind, ErrorKind::Passphrase);
}

#[test]
fn marked_copy_is_neither_selected_nor_binding_and_expires_nothing() {
    let ((archive, _directory), mut node) = (directory(), FakeNode::new());
    node.list = list("original");
    let original = node.save(&archive, START_MS).file;
    let copy = Epoch::parse(&format!("7-{START_MS}-{}", START_MS + 1)).unwrap();
    let copied_ms = START_MS + 2;
    for kind in [FileKind::Marker(copy), FileKind::Backup] {
        archive.put_marker(CLUSTER, copied_ms, kind, &mut ()).unwrap();
    }
    archive.write_list(&list("copy"), copy, copied_ms + 1, &keys(), &mut ()).unwrap();
    let selected = || archive.select(None, &mut ()).unwrap().url;
    let expire = || archive.expire(CLUSTER, copied_ms, Retention::Since(copied_ms), &mut ());

    // The copy looks like a successor, but is too young to expire the original's backups.
    archive.mark_copies(CLUSTER, copy, &mut ()).unwrap();
    assert_ne!(selected(), original);
    assert_eq!(read(&archive, START_MS, node.epoch()), [list("original"), list("copy")]);
    assert_eq!(expire().unwrap().count, 2);

    archive.mark_copies(CLUSTER, node.epoch(), &mut ()).unwrap();
    assert_eq!(selected(), original);
    assert_eq!(read(&archive, START_MS, node.epoch()), [list("original")]);
    let may_write = [node.epoch(), copy].map(|it| archive.check_not_copy(CLUSTER, it.id).is_ok());
    assert_eq!(may_write, [true, false]);
}
