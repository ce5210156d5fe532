//! Moves or deletes the directory of a store that is not open.

use std::fs::{self, File};
use std::io::{self, ErrorKind};
use std::os::unix::fs::MetadataExt;
use std::path::Path;

use super::files::{DAY_PREFIX, PartFiles, if_present, list_days};
use super::index::INDEX_DIR;

/// Returns whether `dir` has parts, or exists but cannot be listed.
pub fn may_have_parts(dir: &Path) -> bool {
    let days = if_present(list_days(dir, DAY_PREFIX));
    days.map_or(true, |days| days.is_some_and(|days| !days.is_empty()))
}

/// Moves all parts from the store in `from` to the store in `to`, and deletes the former. Does
/// nothing if `from` is missing, or is the same directory. An interrupted move can be repeated.
pub fn move_parts(from: &Path, to: &Path) -> io::Result<()> {
    let Some(source) = if_present(fs::metadata(from))? else { return Ok(()) };
    let target = PartFiles::open(to)?;
    if fs::metadata(to).map(|to| (to.dev(), to.ino()))? == (source.dev(), source.ino()) {
        return Ok(());
    }
    let source = PartFiles::open(from)?;
    for day in source.days()? {
        let paths = source.list_day(day)?.into_iter().flatten().map(|entry| Ok(entry?.path()));
        let paths = paths.collect::<io::Result<Vec<_>>>()?;
        let names: Vec<_> = paths.iter().filter_map(|path| PartFiles::part_of(day, path)).collect();
        for name in names {
            target.copy_from(&source, name)?;
            source.remove(name)?;
        }
    }
    delete_store(from)
}

/// Deletes the store in `dir`. Directories that the store has not created are left.
pub fn delete_store(dir: &Path) -> io::Result<()> {
    let days = list_days(dir, DAY_PREFIX)?.into_iter().map(|day| format!("{DAY_PREFIX}{day}"));
    // The parts go last, so that a later start finds an interrupted deletion.
    for name in [INDEX_DIR, super::files::INCOMING_DIR].map(String::from).into_iter().chain(days) {
        if_present(fs::remove_dir_all(dir.join(name)))?;
    }
    File::open(dir)?.sync_all()?;
    match fs::remove_dir(dir) {
        // The directory may be a mount point.
        Err(error)
            if matches!(error.kind(), ErrorKind::DirectoryNotEmpty | ErrorKind::ResourceBusy) =>
        {
            Ok(())
        }
        result => result,
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1::RecordingPart;

    use super::*;
    use crate::recordings::{PartEntry, PartKey, RecordingStore};

    fn insert(dir: &Path, contact: &str) -> PartKey {
        let (contact, queue, reference) = (contact.into(), "q".into(), "kyiv:1".into());
        let part = RecordingPart { contact, queue, reference, bytes: 5, ..Default::default() };
        let (store, key) = (RecordingStore::open(dir).unwrap(), PartEntry::new(&part).unwrap().key);
        let mut audio = store.create_audio().unwrap();
        audio.write(b"audio").unwrap();
        store.insert(part, audio, None).unwrap();
        store.checkpoint().unwrap();
        key
    }

    #[test]
    fn parts_join_those_of_the_other_store() {
        let dir = tempfile::tempdir().unwrap();
        let [from, to, alias] = ["from", "to", "alias"].map(|name| dir.path().join(name));
        let keys = [insert(&from, "moved"), insert(&from, "both"), insert(&to, "both")];
        std::os::unix::fs::symlink(&from, &alias).unwrap();
        move_parts(&from, &alias).unwrap();
        assert!(may_have_parts(&from), "a store is not moved onto itself");

        move_parts(&from, &to).unwrap();
        assert!(!from.exists() && !may_have_parts(&from));
        let store = RecordingStore::open(&to).unwrap();
        while store.is_indexing() {
            store.index_step();
        }
        assert_eq!(store.totals().parts, 2);
        for key in &keys {
            assert_eq!(store.read_audio(key, 0, 5).unwrap().1, "audio");
        }
    }
}
