use super::*;
use crate::sim::run;

const NODE: Host = Host::Node(1);

fn write_all(disk: &SimDisk, path: &str, bytes: &[u8], sync: bool) {
    let mut file = disk.create(path).expect("a file");
    file.write_at(0, bytes).expect("written");
    if sync {
        file.sync().expect("synced");
    }
}

fn read_all(disk: &SimDisk, path: &str) -> Option<Vec<u8>> {
    let file = disk.open(path).ok()?;
    let mut bytes = vec![0; usize::try_from(file.length().ok()?).ok()?];
    file.read_at(0, &mut bytes).ok()?;
    Some(bytes)
}

/// Returns the distinct contents that a file can have after `write` and a power cut, across many
/// seeds.
fn contents_after_power_cut(write: fn(&SimDisk)) -> Vec<Option<Vec<u8>>> {
    let mut seen = Vec::new();
    for seed in 0..64 {
        let left = run(seed, move |world| async move {
            let disk = SimDisk::new(&world, NODE);
            write(&disk);
            world.crash(NODE);
            read_all(&disk, "folder/file")
        });
        if !seen.contains(&left) {
            seen.push(left);
        }
    }
    seen.sort();
    seen
}

#[test]
fn synced_file_and_name_survive_power_cut() {
    let left = contents_after_power_cut(|disk| {
        write_all(disk, "folder/file", b"ab", true);
        disk.sync_dir("folder").expect("synced");
    });
    assert_eq!(left, [Some(b"ab".to_vec())]);
}

#[test]
fn file_with_unsynced_name_may_be_lost() {
    let left = contents_after_power_cut(|disk| write_all(disk, "folder/file", b"ab", true));
    assert_eq!(left, [None, Some(b"ab".to_vec())]);
}

#[test]
fn unsynced_bytes_may_be_lost_or_torn() {
    let left = contents_after_power_cut(|disk| {
        write_all(disk, "folder/file", b"ab", false);
        disk.sync_dir("folder").expect("synced");
    });
    assert_eq!(left, [Some(b"".to_vec()), Some(b"a".to_vec()), Some(b"ab".to_vec())]);
}

#[test]
fn overwritten_file_may_be_neither_old_nor_new() {
    let left = contents_after_power_cut(|disk| {
        write_all(disk, "folder/file", b"old", true);
        disk.sync_dir("folder").expect("synced");
        write_all(disk, "folder/file", b"n", false);
    });
    assert_eq!(left, [Some(b"".to_vec()), Some(b"n".to_vec()), Some(b"old".to_vec())]);
}

#[test]
fn rename_of_synced_file_is_atomic() {
    let left = contents_after_power_cut(|disk| {
        write_all(disk, "folder/file", b"old", true);
        disk.sync_dir("folder").expect("synced");
        write_all(disk, "folder/temporary", b"new", true);
        disk.rename("folder/temporary", "folder/file").expect("renamed");
    });
    assert_eq!(left, [Some(b"new".to_vec()), Some(b"old".to_vec())]);
}

#[test]
fn killed_process_loses_no_bytes() {
    run(1, |world| async move {
        let disk = SimDisk::new(&world, NODE);
        write_all(&disk, "file", b"ab", false);
        world.kill(NODE);
        assert_eq!(read_all(&disk, "file"), Some(b"ab".to_vec()));
    });
}

#[test]
fn crash_at_change_prevents_later_changes() {
    run(1, |world| async move {
        let disk = SimDisk::new(&world, NODE);
        let inner = disk.clone();
        // The fourth change, after create, write and sync, is the directory sync.
        disk.crash_at_change(4);
        let lifetime = world.lifetime(NODE);
        let work = world.spawn_on(NODE, async move {
            write_all(&inner, "file", b"ab", true);
            assert!(inner.sync_dir("").is_err());
            assert!(inner.create("other").is_err());
        });
        world.wait_for_end(lifetime).await;
        assert!(work.await.is_err());
        assert_eq!(disk.list("").expect("a list"), ["file"]);
        assert_eq!(read_all(&disk, "file"), Some(b"ab".to_vec()));
    });
}

#[test]
fn full_and_failing_disks_return_errors() {
    run(1, |world| async move {
        let disk = SimDisk::new(&world, NODE);
        disk.set_capacity(3);
        let mut file = disk.create("file").expect("a file");
        file.write_at(0, b"abc").expect("fits");
        let full = file.write_at(3, b"d").expect_err("the write exceeds the disk's capacity");
        assert_eq!(full.kind(), io::ErrorKind::StorageFull);
        disk.fail_writes(Some(io::ErrorKind::ReadOnlyFilesystem));
        assert!(file.sync().is_err());
        assert!(disk.create("other").is_err());
        disk.wipe();
        assert_eq!(disk.list("").expect("a list"), Vec::<String>::new());
    });
}
