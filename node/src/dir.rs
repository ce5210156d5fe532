//! Helpers for commands that create or modify a node's directory.

use std::fs::{self, Metadata, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, MetadataExt, PermissionsExt};
use std::path::{Path, PathBuf};

use rustix::fs::{Access, Mode};

/// The name of the directory that exists on newly created file systems, and is ignored when
/// checking that a directory is empty.
const LOST_AND_FOUND: &str = "lost+found";
/// The name of the subdirectory that holds island data. A replacement node on the same disk merges
/// that data.
pub const ISLANDS: &str = "island";
/// The name of the subdirectory that holds the automatic backups by default. A replacement node on
/// the same disk keeps them until they expire.
pub const BACKUPS: &str = "backups";
/// The name of the subdirectory that holds a default holder's recordings. A replacement node on the
/// same disk takes them over.
pub const RECORDINGS: &str = "recording-store";

/// The name of the node's directory within a site's directory of `quorumcall serve`.
pub const SITE_NODE: &str = "node";

/// Returns the node's directory within `path` if that is a site's directory, and otherwise `path`.
pub fn node_dir_of(path: &Path) -> PathBuf {
    match path.join(i18n::SITE_SETTINGS_FILE).exists() {
        true => path.join(SITE_NODE),
        false => path.to_owned(),
    }
}

/// Creates a directory accessible only to its owner, unless it already exists.
pub fn create_private(path: &Path) -> io::Result<()> {
    fs::DirBuilder::new().recursive(true).mode(0o700).create(path)
}

/// Adjusts the umask so that new files, which hold customer data and keys, are inaccessible to
/// other users.
///
/// Group permissions still follow the inherited umask, such as a service's `UMask=`.
pub fn restrict_umask() {
    // The current umask can be read only by replacing it.
    let previous_umask = rustix::process::umask(Mode::RWXG | Mode::RWXO);
    rustix::process::umask(previous_umask | Mode::RWXO);
}

/// Removes access for everyone but the owner and group, in case the directory was created manually.
pub fn restrict_permissions(path: &Path) -> io::Result<()> {
    let found = fs::metadata(path)?;
    if is_provisioned_volume(path, &found) {
        // Only root could change the mode. The umask protects the contents.
        return Ok(());
    }
    let mode = found.permissions().mode();
    match mode & Mode::RWXO.as_raw_mode() {
        0 => Ok(()),
        open => fs::set_permissions(path, Permissions::from_mode(mode & !open)),
    }
}

/// Returns whether root owns a directory and lets this unprivileged process write to it, as with a
/// Kubernetes volume.
fn is_provisioned_volume(path: &Path, found: &Metadata) -> bool {
    found.uid() == 0
        && !rustix::process::geteuid().is_root()
        && rustix::fs::access(path, Access::WRITE_OK).is_ok()
}

/// Returns whether a directory is empty, apart from `lost+found` and the names in `ignored`.
pub fn is_empty(path: &Path, ignored: &[&str]) -> io::Result<bool> {
    for entry in fs::read_dir(path)? {
        let name = entry?.file_name();
        if name != LOST_AND_FOUND && !ignored.iter().any(|ignored_name| name == *ignored_name) {
            return Ok(false);
        }
    }
    Ok(true)
}

/// Returns whether a directory belongs to another user, or would be created inside another user's
/// private directory, such as the service account's.
///
/// That user's node would be unable to read files written by this process.
pub fn is_foreign_owned(path: &Path) -> bool {
    let is_others = |found: &Metadata| found.uid() != rustix::process::geteuid().as_raw();
    match fs::metadata(path) {
        Ok(found) => is_others(&found) && !is_provisioned_volume(path, &found),
        Err(_) => {
            let whole = std::path::absolute(path).unwrap_or_else(|_| path.to_owned());
            let above = whole.ancestors().skip(1).find_map(|above| fs::metadata(above).ok());
            above.is_some_and(|above| is_others(&above) && above.mode() & 0o077 == 0)
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn fresh_file_system_counts_as_empty() {
        let disk = tempfile::tempdir().unwrap();
        assert!(is_empty(disk.path(), &[]).unwrap());
        create_private(&disk.path().join(LOST_AND_FOUND)).unwrap();
        assert!(is_empty(disk.path(), &[]).unwrap());
        fs::write(disk.path().join("half"), "").unwrap();
        assert!(is_empty(disk.path(), &["half"]).unwrap());
        assert!(!is_empty(disk.path(), &[]).unwrap());
    }

    #[test]
    fn umask_keeps_group_permissions() {
        let before = rustix::process::umask(Mode::WGRP);
        restrict_umask();
        assert_eq!(rustix::process::umask(before), Mode::WGRP | Mode::RWXO);
    }

    #[test]
    fn close_removes_access_for_others() {
        let disk = tempfile::tempdir().unwrap();
        let mode = || fs::metadata(disk.path()).unwrap().permissions().mode() & 0o7777;
        for (before, after) in [(0o755, 0o750), (0o2757, 0o2750), (0o700, 0o700)] {
            fs::set_permissions(disk.path(), Permissions::from_mode(before)).unwrap();
            restrict_permissions(disk.path()).unwrap();
            assert_eq!(mode(), after, "{before:o}");
        }
    }

    #[test]
    fn directory_of_another_user_is_detected() {
        let own = tempfile::tempdir().unwrap();
        assert!(!is_foreign_owned(own.path()));
        assert!(!is_foreign_owned(&own.path().join("none")));
        // Only root can change a directory's owner; for other users, `/` is already foreign.
        let foreign = match rustix::process::geteuid().is_root() {
            true => {
                fs::set_permissions(own.path(), Permissions::from_mode(0o700)).unwrap();
                std::os::unix::fs::chown(own.path(), Some(1), None).unwrap();
                own.path()
            }
            false => Path::new("/"),
        };
        assert!(is_foreign_owned(foreign));
        // The temporary directory is private, whereas `/` is not.
        let within = foreign.join("none").join("deeper");
        assert_eq!(is_foreign_owned(&within), foreign != Path::new("/"));
    }
}
