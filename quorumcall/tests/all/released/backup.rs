//! Restores backups made by earlier releases.
//!
//! `tests/released/backup.qc` is a backup of a three-node cluster, made by 32a586f without the CA
//! key. `backup.json` holds what that release's CLI reported: queue revisions, each agent's queues
//! and grades, live contact counts and audit entries. The files named after later releases have the
//! same structure.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use acd::Centre;
use acd::record::Record;
use acd::snapshot::Restorer;
use serde_json::{Map, Value, json};
use storage::disk::RealDisk;
use storage::records::{LoggedRecord, MemoryIndex};
use storage::{RecordStore, SnapshotStore, StorageError};

use super::DIR;
use super::cluster::{ReleasedCluster, current_binary, node_command};
use super::environment::{AFTER_LEVEL_4, AFTER_LEVEL_5, AFTER_LEVEL_6, run_at};
use crate::sites::text;

/// Names of the backups made by earlier releases, each with the number of calls in its cluster.
/// Every closed call has a record.
const BACKUPS: [(&str, usize); 3] =
    [("backup", 1_600), ("backup-5d74c742", 600), ("backup-092e8bd4", 605)];
/// The contacts of the level 6 cluster. The release listed 44 live ones, and reported 579 closed ones.
pub const LEVEL_6_CONTACTS: usize = 623;

/// Loads the state from a node's snapshot and verifies it against the stored hash.
fn load_verified_snapshot(disk: &RealDisk) -> Centre {
    let snapshots = SnapshotStore::open_read_only(Arc::new(disk.clone()));
    let snapshot = snapshots.latest().expect("the data is readable").expect("a snapshot");
    let mut restorer = Some(Restorer::new());
    let read = snapshot.read_payload::<StorageError>(|piece| {
        let so_far = restorer.take().expect("the restorer is present");
        restorer = Some(so_far.push(piece).expect("the state can be read"));
        Ok(())
    });
    read.expect("the data matches what was written");
    restorer.expect("the restorer is present").finish().expect("the state is complete")
}

fn records(disk: &RealDisk) -> Vec<LoggedRecord> {
    let index = Box::new(MemoryIndex::default());
    let store = RecordStore::open(Arc::new(disk.clone()), index).expect("records");
    let last = store.covered_to().expect("segments");
    store.records(0..=last).expect("the records are readable")
}

/// Summarises a restored state and its records in the format of the `backup.json` fixture, for
/// comparison with that file.
fn summarise_state(centre: &Centre, records: &[LoggedRecord]) -> Value {
    let tables = centre.tables();
    let queues = tables.queues().map(|queue| {
        let id = queue.config.id.as_str().to_owned();
        (id, json!(queue.revision.0))
    });
    let agents = tables.agents().map(|agent| {
        let served = agent.queues().iter();
        let served = served.map(|of| (of.queue.as_str().to_owned(), json!(of.grade.get())));
        (agent.id().as_str().to_owned(), Value::Object(served.collect()))
    });
    let contacts = tables.contacts().map(|contact| {
        let id = contact.id.as_str().to_owned();
        (id, json!(contact.seq.0))
    });
    let audit_entries = records.iter().filter_map(|logged| match &logged.record {
        Record::Audit(entry) => {
            let reason = entry.reason.as_ref().map(|reason| reason.as_str());
            Some(json!([logged.index, entry.principal.as_str(), reason]))
        }
        _ => None,
    });
    json!({
        "queues": queues.collect::<Map<String, Value>>(),
        "agents": agents.collect::<Map<String, Value>>(),
        "contacts": contacts.collect::<Map<String, Value>>(),
        "acts": audit_entries.collect::<Vec<_>>(),
    })
}

/// Restores the backup `name` with the options `ca_options`, and returns the data directory.
fn restore(name: &str, ca_options: &[&str]) -> PathBuf {
    let data = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("released-{name}"));
    let mut restore = node_command(current_binary(), "restore", &data);
    restore.arg(format!("{DIR}/{name}.qc")).args(ca_options);
    // The backup supplies the site and its address, which is unused since the node never starts.
    restore.args(["--erased", "/dev/null"]);
    let restored = restore.output().expect("the binary starts");
    assert_eq!(restored.status.code(), Some(0), "{}", text(&restored.stderr));
    let warning = text(&restored.stdout);
    assert!(warning.contains("--erased FILE"), "no list of erased customers is given: {warning}");

    let checked =
        node_command(current_binary(), "check", &data).output().expect("the binary starts");
    assert_eq!(checked.status.code(), Some(0), "{}", text(&checked.stdout));
    data
}

/// Compares a restored data directory with the facts in `NAME.json`.
pub fn assert_fully_restored(data: &Path, name: &str, calls: usize) {
    let disk = RealDisk::new(data);
    let records = records(&disk);
    let mut found = summarise_state(&load_verified_snapshot(&disk), &records);
    let recorded = std::fs::read_to_string(format!("{DIR}/{name}.json")).expect("facts");
    let recorded: Value = serde_json::from_str(&recorded).expect("JSON");
    // More actions were performed between the query and the backup.
    let audit_entries = found["acts"].as_array_mut().expect("a list");
    audit_entries.truncate(recorded["acts"].as_array().expect("a list").len());
    assert_eq!(found, recorded);
    let is_of_a_call = |logged: &&LoggedRecord| matches!(logged.record, Record::Contact(_));
    let live = recorded["contacts"].as_object().expect("contacts").len();
    assert_eq!(records.iter().filter(is_of_a_call).count(), calls - live);
}

#[test]
fn released_backups_restore_completely() {
    run_at(AFTER_LEVEL_4, || {
        for (name, calls) in BACKUPS {
            assert_fully_restored(&restore(name, &["--new-authority"]), name, calls);
        }
    });
}

/// Returns the contents of a node's prompts, voicemails and imported lists.
pub fn read_assets(data_dir: &Path) -> BTreeSet<Vec<u8>> {
    let files = std::fs::read_dir(data_dir.join("assets")).expect("assets");
    files.map(|file| std::fs::read(file.unwrap().path()).unwrap()).collect()
}

/// Restores the plain and the encrypted backups of `fixture`, whose cluster had `contacts` contacts.
fn check_backups_with_assets(fixture: &str, contacts: usize) {
    const PASSPHRASE: &str = "correct horse battery staple";
    let original = ReleasedCluster::unpack(fixture);
    let file = original.dir.join("passphrase").display().to_string();
    for (variant, passphrase, options) in [
        ("", String::new(), &["--new-authority"][..]),
        ("-encrypted", format!("{PASSPHRASE}\n"), &["--passphrase-file", &file]),
        ("-encrypted-bom", format!("\u{feff}{PASSPHRASE}\r\n"), &["--passphrase-file", &file]),
    ] {
        std::fs::write(&file, passphrase).expect("writable");
        let data = restore(&format!("backup-{fixture}{variant}"), options);
        assert_fully_restored(&data, &format!("backup-{fixture}"), contacts);
        assert!(read_assets(&data) == read_assets(&original.data_dir(1)), "{variant}");
    }
}

#[test]
fn plain_and_encrypted_level_5_backups_restore_with_their_assets() {
    // The release listed 43 live contacts, and reported 568 closed ones.
    run_at(AFTER_LEVEL_5, || check_backups_with_assets("1fe1c4e5", 611));
}

#[test]
fn plain_and_encrypted_level_6_backups_restore_with_their_assets() {
    run_at(AFTER_LEVEL_6, || check_backups_with_assets("57352271", LEVEL_6_CONTACTS));
}
