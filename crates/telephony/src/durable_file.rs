//! Atomic file writes that survive a power cut.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::Path;

/// Creates or replaces the file at `path`, and its directory if necessary.
pub(crate) fn write_durably(path: &Path, content: &[u8]) -> io::Result<()> {
    write_and_sync(path, content, sync_parent)
}

fn write_and_sync(
    path: &Path,
    content: &[u8],
    mut sync_parent: impl FnMut(&Path) -> io::Result<()>,
) -> io::Result<()> {
    let missing: Vec<_> = path.ancestors().skip(1).take_while(|dir| !dir.exists()).collect();
    for dir in missing.into_iter().rev() {
        fs::create_dir_all(dir)?;
        sync_parent(dir)?;
    }
    let unfinished = path.with_extension("tmp");
    let mut file = File::create(&unfinished)?;
    file.write_all(content)?;
    file.sync_all()?;
    fs::rename(unfinished, path)?;
    sync_parent(path)
}

fn sync_parent(path: &Path) -> io::Result<()> {
    let parent = path.parent().filter(|parent| !parent.as_os_str().is_empty());
    File::open(parent.unwrap_or(Path::new(".")))?.sync_all()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_new_directory_entry_is_synced() {
        let dir = tempfile::tempdir().unwrap();
        let paths = ["uploads", "uploads/outbox", "uploads/outbox/1.json"]
            .map(|name| dir.path().join(name));
        let mut synced = Vec::new();
        let sync = |path: &Path| path.metadata().map(|_| synced.push(path.to_owned()));
        write_and_sync(&paths[2], b"{}", sync).unwrap();
        assert_eq!(synced, paths);
    }
}
