//! Moves an old node's files out of the way of a restored or rejoined one.
//!
//! Files move only within the node's directory, which may be a mount point.

use std::fs::{self, File};
use std::io;
use std::path::Path;

use jiff::Timestamp;
use node::backup::KEPT_ENTRIES;
use node::config::NodeConfig;
use node::recovery::REPLACED_DIR_PREFIX;

/// Returns the name of a new directory for an old node's files.
pub fn new_dir_name() -> String {
    format!("{REPLACED_DIR_PREFIX}{}", Timestamp::now().as_millisecond())
}

/// Moves the old node's files to `aside`, except for its islands, backups and recordings. `config`
/// is that of the new node in `staging`, and has the old one's directories as absolute paths.
pub fn set_aside(
    node_dir: &Path,
    aside: &Path,
    staging: &Path,
    config: &NodeConfig,
) -> io::Result<()> {
    move_entries(node_dir, aside, |path| {
        let name = path.file_name().unwrap_or_default().to_string_lossy();
        let mut configured = config.recordings_dir.iter().chain(&config.backups_dir);
        path == staging
            || KEPT_ENTRIES.iter().chain(&["lost+found"]).any(|kept| name == *kept)
            || name.starts_with(REPLACED_DIR_PREFIX)
            || configured.any(|dir| dir.starts_with(path))
    })
}

/// Durably moves the entries of `from` that are not kept. Creates `to` only if there are any.
pub fn move_entries(from: &Path, to: &Path, is_kept: impl Fn(&Path) -> bool) -> io::Result<()> {
    for entry in fs::read_dir(from)?.collect::<io::Result<Vec<_>>>()? {
        if !is_kept(&entry.path()) {
            node::dir::create_private(to)?;
            fs::rename(entry.path(), to.join(entry.file_name()))?;
            sync(to)?;
        }
    }
    sync(from)
}

pub fn sync(dir: &Path) -> io::Result<()> {
    File::open(dir)?.sync_all()
}
