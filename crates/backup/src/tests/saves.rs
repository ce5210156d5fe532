//! Saving, reading, expiring and mirroring backups in a directory.

use std::os::unix::fs::PermissionsExt;

use super::*;

/// Admits writes until a budget is spent.
struct Budget(u64);

impl Progress for Budget {
    fn admit(&mut self, bytes: u64) -> Result<(), Error> {
        self.0 = self.0.checked_sub(bytes).ok_or_else(|| Error::cancelled("no space"))?;
        Ok(())
    }
}

impl MirrorSource for Archive {
    fn files(&mut self) -> Result<Vec<StoredFile>, Error> {
        Archive::files(self)
    }

    fn read_file(&mut self, name: &str, offset: u64) -> Result<Vec<u8>, Error> {
        Archive::read_file(self, name, offset)
    }
}

#[test]
fn second_backup_writes_only_changes_and_restores_alone() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    archive.test(&mut ()).unwrap();
    node.save(&archive, START_MS);
    node.segments[1] = noise(3, 1_000);
    let second = node.save(&archive, START_MS + 1);
    assert!(node.sent == 1 && second.uploaded_bytes < Some(5_000), "{second:?}");
    archive.expire(CLUSTER, second.taken_ms, KEEP_ONE, &mut ()).unwrap();
    assert_eq!(read_records(&archive, &second).unwrap(), node.segments.concat());
    let counts = [".objects/", ".pending", "connection-test"].map(|it| count_files(&directory, it));
    assert_eq!(counts, [2, 0, 0]);
    for path in all_files(directory.path()) {
        assert_eq!(path.metadata().unwrap().permissions().mode() & 0o077, 0, "{path:?}");
        assert!(!String::from_utf8_lossy(&fs::read(&path).unwrap()).contains("olena"), "{path:?}");
    }
    for argument in [directory.path(), Path::new(&second.file)] {
        let opened = Archive::open(argument).unwrap().unwrap();
        assert_eq!(opened.select(None, &mut ()).unwrap().url, second.file);
    }
}

#[test]
fn missing_directory_is_not_created() {
    let (_, parent) = directory();
    let archive = Archive::directory(&parent.path().join("unmounted"));
    archive.test(&mut ()).unwrap_err();
    archive.save(&mut FakeNode::new(), &keys(), &mut ()).unwrap_err();
    assert_eq!(fs::read_dir(parent.path()).unwrap().count(), 0);
}

#[test]
fn refused_save_is_resumed_or_discarded() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    let refuse = |node: &mut FakeNode, taken_ms| {
        node.taken_ms = taken_ms;
        let error = archive.save(node, &keys(), &mut Budget(PIECE_BYTES as u64 + 5_000));
        assert_eq!(error.unwrap_err().kind, ErrorKind::Cancelled);
        assert_eq!(
            (archive.list(None).unwrap().len(), count_files(&directory, ".objects/")),
            (0, 1)
        );
    };
    refuse(&mut node, START_MS);
    archive.discard_unfinished(CLUSTER, &mut ()).unwrap();
    assert_eq!(count_files(&directory, ".objects/"), 0);
    refuse(&mut node, START_MS + 1);
    let resumed = node.save(&archive, START_MS + 2);
    assert_eq!(node.sent, 1);
    archive.discard_unfinished(CLUSTER, &mut ()).unwrap();
    assert_eq!(read_records(&archive, &resumed).unwrap(), node.segments.concat());
}

#[test]
fn age_never_expires_the_newest_good_backup() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    let day = |number: u64| START_MS + number * DAY_MS;
    (0..5).for_each(|number| _ = node.save(&archive, day(number)));
    let expire = |kept_ms, since_ms| {
        let retained =
            archive.expire(CLUSTER, kept_ms, Retention::Since(since_ms), &mut ()).unwrap();
        (retained.count, retained.oldest_ms.unwrap())
    };
    assert_eq!(expire(day(4), day(1)), (4, day(1)));
    assert_eq!(expire(day(9), day(99)), (4, day(1)), "the good backup is gone");
    assert_eq!(expire(day(3), day(99)), (2, day(3)));
    assert_eq!(expire(day(4), day(99)), (1, day(4)));
    assert_eq!(count_files(&directory, ".epoch"), 1);
}

#[test]
fn backup_from_a_fast_clock_is_superseded_and_expires() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    node.save(&archive, START_MS + 7 * DAY_MS);
    let written = std::time::UNIX_EPOCH + std::time::Duration::from_millis(START_MS);
    for path in all_files(directory.path()) {
        fs::File::open(path).unwrap().set_modified(written).unwrap();
    }
    node.list.erased.recordings.insert("later".into());
    let later = node.save(&archive, START_MS + 60_000);
    assert_eq!(archive.select(None, &mut ()).unwrap().url, later.file);
    let found =
        archive.read_lists(CLUSTER, later.taken_ms, later.epoch, &[&recovery_key()], &mut ());
    assert_eq!(found.unwrap().lists[0].list, node.list);
    assert_eq!(archive.expire(CLUSTER, later.taken_ms, KEEP_ONE, &mut ()).unwrap().count, 1);
    assert_eq!(archive.list(None).unwrap()[0].url, later.file);
}

#[test]
fn retyped_key_decrypts_and_a_typo_is_named() {
    let (archive, _directory) = directory();
    FakeNode::new().save(&archive, START_MS);
    let mut reader = archive.reader(&archive.select(None, &mut ()).unwrap(), &mut ()).unwrap();
    let mut verify = |key: &str| reader.verify(Content::Outline, Some(key), &mut ());
    verify(&recovery_key().to_lowercase().replace('-', " ")).unwrap();
    assert!(verify(&recovery_key()[..40]).unwrap_err().why.contains("typo"));
    let other = RecoveryKey::derive(b"another CA key");
    assert!(verify(&other.to_string()).unwrap_err().why.contains(&other.fingerprint()));
}

#[test]
fn corruption_of_any_file_never_yields_wrong_data() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    node.segments = vec![noise(1, 100)];
    let backup = node.save(&archive, START_MS);
    let read = || {
        assert_eq!(read_records(&archive, &backup)?, node.segments.concat());
        let found =
            archive.read_lists(CLUSTER, START_MS, backup.epoch, &[&recovery_key()], &mut ())?;
        assert_eq!(found.lists[0].list, node.list);
        Ok::<_, Error>(())
    };
    for path in all_files(directory.path()) {
        let original = fs::read(&path).unwrap();
        // The step skips a manifest's iteration count, which can take seconds to refute.
        for at in (0..original.len()).step_by(37) {
            let mut flipped = original.clone();
            flipped[at] ^= 1 << (at % 8);
            for content in [&flipped[..], &original[..at]] {
                fs::write(&path, content).unwrap();
                let is_for_pruning = path.to_str().unwrap().ends_with("references");
                assert_eq!(read().is_ok(), is_for_pruning, "{path:?} {at}");
            }
        }
        fs::write(&path, original).unwrap();
    }
    read().unwrap();
}

#[test]
fn mirror_copies_what_is_new_and_survives_an_empty_source() {
    let ((mut source, _kyiv), (mirror, _lviv)) = (directory(), directory());
    let mut node = FakeNode::new();
    node.segments.push(noise(3, (1 << 20) + 1));
    node.save(&source, START_MS);
    assert_eq!(mirror.mirror(CLUSTER, &mut source, &mut ()).unwrap().taken_ms, Some(START_MS));
    assert_eq!(mirror.mirror(CLUSTER, &mut source, &mut ()).unwrap().bytes, 0);

    node.segments.push(noise(4, 100));
    let second = node.save(&source, START_MS + 1);
    node.list.erased.recordings.insert("later".into());
    source.write_list(&node.list, node.epoch(), START_MS + 2, &keys(), &mut ()).unwrap();
    let mirrored = mirror.mirror(CLUSTER, &mut source, &mut ()).unwrap();
    assert!(mirrored.bytes < 5_000 && mirrored.list_ms == Some(START_MS + 2), "{mirrored:?}");

    let (mut empty, _odesa) = directory();
    assert_eq!(mirror.mirror(CLUSTER, &mut empty, &mut ()), Ok(Mirrored { bytes: 0, ..mirrored }));
    mirror.expire(CLUSTER, second.taken_ms, KEEP_ONE, &mut ()).unwrap();
    assert_eq!(read_records(&mirror, &second).unwrap(), node.segments.concat());
    let found =
        mirror.read_lists(CLUSTER, second.taken_ms, second.epoch, &[&recovery_key()], &mut ());
    assert_eq!(found.unwrap().lists[0].list, node.list);
}
