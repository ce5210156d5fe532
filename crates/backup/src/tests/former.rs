//! Archives that receive no more backups, and the backups in a node's directory.

use super::*;

#[test]
fn former_destination_expires_until_it_is_empty() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    node.save(&archive, START_MS);
    node.segments.push(noise(3, 100));
    let last = node.save(&archive, START_MS + DAY_MS);
    archive.write_list(&node.list, node.epoch(), START_MS + 2 * DAY_MS, &keys(), &mut ()).unwrap();
    let foreign = directory.path().join("notes.txt");
    fs::write(&foreign, "").unwrap();

    archive.expire_before(CLUSTER, START_MS + 1, &mut ()).unwrap();
    assert_eq!(archive.list(None).unwrap().len(), 1);
    assert_eq!(read_records(&archive, &last).unwrap(), node.segments.concat());
    archive.expire_before(CLUSTER, START_MS + DAY_MS + 1, &mut ()).unwrap();
    assert!(archive.clear(CLUSTER, &mut ()).unwrap());
    assert_eq!(all_files(directory.path()), [foreign]);
}

#[test]
fn manual_backup_outlives_a_former_destination() {
    let ((archive, directory), mut node) = (directory(), FakeNode::new());
    archive.put_marker(CLUSTER, START_MS - 1, FileKind::Backup, &mut ()).unwrap();
    node.save(&archive, START_MS);
    archive.expire_before(CLUSTER, START_MS + 1, &mut ()).unwrap();
    assert!(archive.clear(CLUSTER, &mut ()).unwrap());
    assert_eq!(archive.list(None).unwrap().len(), 1);
    assert_eq!(count_files(&directory, ".objects/"), 0);
}

#[test]
fn list_is_final_until_a_later_one_is_written() {
    let ((archive, _directory), mut node) = (directory(), FakeNode::new());
    let is_final_after = |epoch| {
        archive.mark_final_list(CLUSTER, epoch, &mut ()).unwrap();
        archive.has_final_list(CLUSTER).unwrap()
    };
    let epoch = node.epoch().id;
    assert!(!is_final_after(epoch), "there is no list");
    node.save(&archive, START_MS);
    assert!(!is_final_after(epoch + 1), "a copy cannot end the original's lists");
    assert!(is_final_after(epoch));
    archive.write_list(&node.list, node.epoch(), START_MS, &keys(), &mut ()).unwrap();
    assert!(!archive.has_final_list(CLUSTER).unwrap());
}

#[test]
fn site_directory_stands_for_its_nodes_backups() {
    for (config, backups) in [
        ("node = 1", "node/backups"),
        ("data = 'disk'", "node/disk/backups"),
        ("backups_dir = '../elsewhere'", "elsewhere"),
        ("damaged", "node/backups"),
    ] {
        let site = tempfile::tempdir().unwrap();
        for dir in ["node", backups] {
            fs::create_dir_all(site.path().join(dir)).unwrap();
        }
        fs::write(site.path().join("node/node.toml"), config).unwrap();
        let stored = Archive::directory(&site.path().join(backups));
        stored.put_marker(CLUSTER, START_MS, FileKind::Backup, &mut ()).unwrap();
        for argument in ["", "node", backups] {
            let archive = Archive::open_source(&site.path().join(argument)).unwrap().unwrap();
            assert_eq!(archive.list(None).unwrap().len(), 1, "{config}: {argument}");
        }
    }
}
