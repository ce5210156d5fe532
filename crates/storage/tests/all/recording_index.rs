//! The recording index agrees with the files, whatever has happened to either.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use acd::ids::ContactId;
use prost::Message;
use proto::stored::v1::Speaker::{Agent, Unspecified};
use proto::stored::v1::{
    RecordingAttribution, RecordingCustomer, RecordingCustomerHash, RecordingMetadata,
    RecordingPart,
};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use storage::recordings::{HOUR_MS, PartEntry, PartKey, PartTotals, RecordingStore};
use xxhash_rust::xxh3::xxh3_64;

use crate::recordings::{all_parts, flip_last_bit, open, query, transcript};

const CONTACTS: u64 = 6;
const CUSTOMERS: u64 = 5;
const WORDS: [&str; 3] = ["refund", "lawyer", "delivery"];
/// More hours than the store keeps in memory, on three days.
const HOURS: [u64; 8] = [0, 1, 23, 24, 25, 30, 47, 72];

fn customer_hash(customer: u64) -> u64 {
    xxh3_64(&customer.to_le_bytes())
}

fn attribution(customer: u64) -> RecordingAttribution {
    let hash = RecordingCustomerHash { low: customer_hash(customer), ..Default::default() };
    let customer = RecordingCustomer { key_id: 7, hashes: vec![hash], ..Default::default() };
    RecordingAttribution { expires_ms: Some(100 * HOUR_MS), customer: Some(customer) }
}

fn is_of_customer(part: &PartEntry, customer: u64) -> bool {
    part.attribution == attribution(customer)
}

fn upload(store: &RecordingStore, contact: u64, started_ms: u64) -> PartKey {
    let part = RecordingPart {
        contact: format!("call-{contact}"),
        started_ms,
        queue: format!("queue-{}", contact % 2),
        agent: "anna".into(),
        reference: format!("kyiv:{contact}"),
        bytes: 5,
        ..Default::default()
    };
    let mut audio = store.create_audio().unwrap();
    audio.write(b"audio").unwrap();
    store.insert(part.clone(), audio, None).unwrap();
    PartEntry::new(&part).unwrap().key
}

fn files_under(path: &Path) -> Vec<PathBuf> {
    match fs::read_dir(path) {
        Ok(entries) => entries.flat_map(|entry| files_under(&entry.unwrap().path())).collect(),
        Err(_) => Vec::from_iter(path.exists().then(|| path.to_owned())),
    }
}

fn index_contains(dir: &Path, bytes: &[u8]) -> bool {
    let mut contents = files_under(&dir.join("index")).into_iter().map(|it| fs::read(it).unwrap());
    contents.any(|content| memchr::memmem::find(&content, bytes).is_some())
}

fn metadata_path(dir: &Path, key: &PartKey) -> PathBuf {
    dir.join(format!("day-{}/{}.meta", key.name().day(), key.name()))
}

/// Reads every metadata file, without the store.
fn scan_files(dir: &Path) -> BTreeMap<PartKey, (PartEntry, RecordingMetadata)> {
    let paths = files_under(dir).into_iter();
    let paths = paths.filter(|path| path.extension().is_some_and(|it| it == "meta"));
    let parts = paths.map(|path| {
        let metadata = RecordingMetadata::decode(&fs::read(&path).unwrap()[8..]).unwrap();
        let entry = PartEntry {
            attribution: metadata.attribution.clone().unwrap_or_default(),
            has_transcript: metadata.transcript.is_some(),
            is_damaged: metadata.is_damaged || !path.with_extension("wav").exists(),
            ..PartEntry::new(metadata.part.as_ref().unwrap()).unwrap()
        };
        (entry.key.clone(), (entry, metadata))
    });
    parts.collect()
}

/// Checks every query against the files. Returns `false` if a query found the index corrupt.
fn assert_agrees(store: &RecordingStore, dir: &Path) -> bool {
    let (files, indexed) = (scan_files(dir), all_parts(store));
    if !store.is_complete() {
        return false;
    }
    let parts: Vec<_> = files.values().map(|(entry, _)| entry.clone()).collect();
    let keys_where = |is_wanted: &dyn Fn(&PartEntry) -> bool| -> Vec<PartKey> {
        parts.iter().filter(|part| is_wanted(part)).map(|part| part.key.clone()).collect()
    };
    assert_eq!(indexed, parts);
    assert_eq!(store.totals(), parts.iter().map(PartTotals::of).sum::<PartTotals>());
    for hour in HOURS {
        let counted: u64 = store.groups(hour).iter().map(|group| group.parts).sum();
        assert_eq!(counted, keys_where(&|part| part.key.name().hour() == hour).len() as u64);
    }
    for contact in (0..CONTACTS).map(|it| ContactId::new(&format!("call-{it}")).unwrap()) {
        let found: Vec<_> = store.parts_of(&contact).iter().map(|it| it.key.clone()).collect();
        assert_eq!(found, keys_where(&|part| part.key.contact == contact));
    }
    for customer in 0..CUSTOMERS {
        let hours = store.hours_with_keys(&[customer_hash(customer)]);
        let own = keys_where(&|part| is_of_customer(part, customer));
        assert!(own.iter().all(|key| hours.contains(&key.name().hour())), "customer {customer}");
    }
    for word in WORDS {
        let hits = store.search(&query(word, Unspecified), |_| true, || false).unwrap().hits;
        let found = hits.iter().map(|hit| PartEntry::new(hit.part.as_ref().unwrap()).unwrap().key);
        let said = Some(transcript(&[(Agent, word)]));
        let expected = keys_where(&|part| files[&part.key].1.transcript == said);
        assert_eq!(found.rev().collect::<Vec<_>>(), expected, "{word}");
    }
    true
}

/// Changes the files as release 0.1.5, an interrupted deletion or an operator would.
fn change_closed_store(dir: &Path, rng: &mut StdRng, archive: &mut Vec<(PathBuf, Vec<u8>)>) {
    let files = Vec::from_iter(scan_files(dir));
    let chosen = files.get(rng.random_range(0..files.len().max(1)));
    match (rng.random_range(0..8), chosen) {
        (0 | 1, Some((key, _))) => {
            let metadata = metadata_path(dir, key);
            for path in
                [metadata.with_extension("wav"), metadata].into_iter().filter(|it| it.exists())
            {
                archive.push((path.clone(), fs::read(&path).unwrap()));
                fs::remove_file(path).unwrap();
            }
        }
        (2, _) => {
            for (path, content) in archive.drain(..) {
                fs::create_dir_all(path.parent().unwrap()).unwrap();
                fs::write(dir.join("restored"), content).unwrap();
                fs::rename(dir.join("restored"), path).unwrap();
            }
        }
        (3, Some((key, (entry, _)))) if !entry.is_damaged => {
            fs::remove_file(metadata_path(dir, key).with_extension("wav")).unwrap();
        }
        (4, Some((key, _))) => {
            fs::remove_dir_all(metadata_path(dir, key).parent().unwrap()).unwrap()
        }
        (5, _) => fs::remove_dir_all(dir.join("index/db")).unwrap(),
        (6, _) => {
            let mut tables = files_under(&dir.join("index/tables"));
            tables.sort();
            if let Some(table) = tables.get(rng.random_range(0..tables.len().max(1))) {
                flip_last_bit(table);
            }
        }
        _ => {}
    }
}

#[test]
fn index_equals_a_scan_of_the_files() {
    for seed in 0..3 {
        let (dir, mut rng) = (tempfile::tempdir().unwrap(), StdRng::seed_from_u64(seed));
        let (dir, mut archive) = (dir.path(), Vec::new());
        let mut store = open(dir);
        for step in 0..200 {
            // The upgrade is finalised halfway.
            store.allow_personal_data(step >= 100);
            let mut intact =
                scan_files(dir).into_values().map(|(entry, _)| entry).collect::<Vec<_>>();
            intact.retain(|part| !part.is_damaged);
            let chosen = intact.get(rng.random_range(0..intact.len().max(1))).map(|it| &it.key);
            let (hour, customer) =
                (HOURS[rng.random_range(0..HOURS.len())], rng.random_range(0..CUSTOMERS));
            match (rng.random_range(0..24), chosen) {
                (0..8, _) => {
                    let started_ms = hour * HOUR_MS + rng.random_range(0..2_u64) * (HOUR_MS - 1);
                    upload(&store, rng.random_range(0..CONTACTS), started_ms);
                }
                (8..11, Some(key)) => {
                    let word = WORDS[rng.random_range(0..WORDS.len())];
                    store.put_transcript(key, transcript(&[(Agent, word)])).unwrap();
                }
                (11..14, Some(key)) => store.put_attribution(key, attribution(customer)).unwrap(),
                (14, Some(key)) => store.remove(key).unwrap(),
                // Expiry.
                (15, _) => store.entries(hour).iter().for_each(|it| store.remove(&it.key).unwrap()),
                // Erasure.
                (16, _) => {
                    let hours = store.hours_with_keys(&[customer_hash(customer)]);
                    let parts = hours.into_iter().flat_map(|hour| store.entries(hour));
                    for part in parts.filter(|part| is_of_customer(part, customer)) {
                        store.remove(&part.key).unwrap();
                    }
                    store.checkpoint().unwrap();
                }
                (17, _) => {
                    store.index_step();
                }
                // A crash, or a restart. The next steps run while days are pending.
                (18..21, _) => {
                    if rng.random() {
                        store.checkpoint().unwrap();
                    }
                    drop(store);
                    change_closed_store(dir, &mut rng, &mut archive);
                    store = RecordingStore::open(dir).unwrap();
                }
                _ => {
                    while store.index_step() || !assert_agrees(&store, dir) {
                        assert!(!store.is_unreadable(), "seed {seed}, step {step}");
                    }
                }
            }
        }
    }
}

#[test]
fn only_changed_days_are_indexed_at_start_up() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let [old, new] = [0, 24 * HOUR_MS].map(|started_ms| upload(&store, 1, started_ms));
    store.checkpoint().unwrap();
    drop(store);
    let store = RecordingStore::open(dir.path()).unwrap();
    assert!(store.is_complete() && store.parts_of(&old.contact).len() == 2);

    // The crash leaves a part that only the files have.
    let lost = upload(&store, 2, new.started_ms);
    drop(store);
    let store = RecordingStore::open(dir.path()).unwrap();
    assert!(!store.is_complete() && store.get(&lost).is_some());
    assert_eq!(store.parts_of(&old.contact).len(), 2, "the saved index still serves");
    while store.index_step() {}
    assert_eq!(store.parts_of(&lost.contact).len(), 1);
    assert_eq!(store.hour_revisions()[&0], 0, "the other day was not read");
}

#[test]
fn corrupt_database_is_rebuilt() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    upload(&store, 1, 0);
    store.checkpoint().unwrap();
    drop(store);
    for path in files_under(&dir.path().join("index/db")) {
        fs::write(path, [0xa5; 4_096]).unwrap();
    }
    assert!(assert_agrees(&open(dir.path()), dir.path()));
}

#[test]
fn parts_are_served_and_deleted_while_the_index_cannot_be_written() {
    let dir = tempfile::tempdir().unwrap();
    fs::write(dir.path().join("index"), "not a directory").unwrap();
    let store = open(dir.path());
    let [kept, deleted] = [1, 2].map(|contact| upload(&store, contact, 0));
    store.remove(&deleted).unwrap();
    assert!(store.checkpoint().is_err() && store.is_unreadable());
    assert_eq!((store.parts_of(&kept.contact).len(), store.totals().parts), (1, 1));

    fs::remove_file(dir.path().join("index")).unwrap();
    store.recheck();
    store.checkpoint().unwrap();
    assert!(assert_agrees(&store, dir.path()));
}

#[test]
fn changes_during_a_days_scan_are_kept() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let keys: Vec<_> = (0..300).map(|at| upload(&store, at % CONTACTS, at)).collect();
    drop(store);
    let store = RecordingStore::open(dir.path()).unwrap();
    assert!(store.index_step() && store.is_indexing(), "one step reads only some of the parts");
    keys[..60].iter().for_each(|key| store.remove(key).unwrap());
    for key in &keys[60..120] {
        store.put_transcript(key, transcript(&[(Agent, WORDS[0])])).unwrap();
    }
    upload(&store, 1, 300);
    assert!(store.index_step() && assert_agrees(&store, dir.path()));
}

#[test]
fn personal_data_is_indexed_only_when_allowed_and_until_erased() {
    let dir = tempfile::tempdir().unwrap();
    let store = open(dir.path());
    let [erased, kept] = [1, 2].map(|contact| upload(&store, contact, contact));
    let text = transcript(&[(Agent, "Please send the refund to my new address in Kharkiv")]);
    store.put_transcript(&erased, text).unwrap();
    store.put_attribution(&erased, attribution(1)).unwrap();
    store.put_attribution(&kept, attribution(2)).unwrap();
    let traces = [
        store.metadata(&erased).unwrap().word_filter,
        customer_hash(1).to_le_bytes().to_vec().into(),
    ];
    let found = || traces.each_ref().map(|trace| index_contains(dir.path(), trace));
    store.checkpoint().unwrap();
    assert_eq!(found(), [false, false]);

    store.allow_personal_data(true);
    while store.index_step() {}
    assert_eq!(found(), [true, true]);
    assert_eq!([1, 3].map(|it| store.hours_with_keys(&[customer_hash(it)]).len()), [1, 0]);

    store.remove(&erased).unwrap();
    store.checkpoint().unwrap();
    assert_eq!(found(), [false, false]);
}
