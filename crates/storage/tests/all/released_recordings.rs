//! The recording store's files as release 1fe1c4e5 (feature level 5) wrote them.
//!
//! Never regenerate `tests/released/1fe1c4e5`. Every later release must read these files. While
//! the cluster is at level 5, it must also write the same bytes, and no other files but an index
//! without customer data: after a rollback, 1fe1c4e5 would not erase a file that it does not know.

use std::collections::BTreeMap;
use std::fs;
use std::path::{Path, PathBuf};

use proto::stored::v1::Speaker;
use storage::recordings::{Phrase, RecordingStore, TranscriptQuery};

use crate::recordings::{all_parts, open, usage};

const FIXTURE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/released/1fe1c4e5");

/// Returns the contents of all files under `root` but the index, keyed by their relative paths.
fn read_files(root: &Path) -> BTreeMap<PathBuf, Vec<u8>> {
    let (mut files, mut pending) = (BTreeMap::new(), vec![root.to_owned()]);
    while let Some(path) = pending.pop() {
        if path == root.join("index") {
            continue;
        }
        if path.is_dir() {
            pending.extend(fs::read_dir(path).unwrap().map(|entry| entry.unwrap().path()));
        } else {
            files.insert(path.strip_prefix(root).unwrap().to_owned(), fs::read(&path).unwrap());
        }
    }
    files
}

/// Copies the released store into `dir` and opens the copy.
fn open_released(dir: &Path) -> RecordingStore {
    for (name, content) in read_files(FIXTURE.as_ref()) {
        let path = dir.join(name);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, content).unwrap();
    }
    open(dir)
}

#[test]
fn released_parts_can_be_searched_and_removed() {
    let dir = tempfile::tempdir().unwrap();
    let store = open_released(dir.path());
    assert_eq!(usage(&store), (2, 16_088));
    let query = TranscriptQuery {
        phrase: Phrase::new("cancel my contract").unwrap(),
        speaker: Speaker::Unspecified,
        period_ms: 0..u64::MAX,
        before: None,
        limit: 10,
    };
    assert_eq!(store.search(&query, |_| true, || false).unwrap().hits.len(), 1);
    assert_eq!(read_files(dir.path()), read_files(FIXTURE.as_ref()), "reading changes no file");

    all_parts(&store).iter().for_each(|entry| store.remove(&entry.key).unwrap());
    assert_eq!(read_files(dir.path()), BTreeMap::new());
}

#[test]
fn parts_are_written_as_released() {
    let [source, target] = [(); 2].map(|()| tempfile::tempdir().unwrap());
    let released = open_released(source.path());
    let store = RecordingStore::open(target.path()).unwrap();
    for entry in all_parts(&released) {
        let (part, audio) = released.read_audio(&entry.key, 0, u64::MAX).unwrap();
        let mut writer = store.create_audio().unwrap();
        writer.write(&audio).unwrap();
        store.insert(part, writer, None).unwrap();
        if let Some(transcript) = released.metadata(&entry.key).unwrap().transcript {
            store.put_transcript(&entry.key, transcript).unwrap();
        }
    }
    drop(store);
    assert_eq!(read_files(target.path()), read_files(FIXTURE.as_ref()));
}
