//! The demo's data directory.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use admin_tui::{ErrorCode, Failure};
use language::tr;

use super::telephone;
use crate::local::LocalCluster;

/// Number of names tried for a new directory.
const ATTEMPTS_MAX: u32 = 100;

/// The directory that holds a demo's files.
pub(super) struct Folder {
    path: PathBuf,
    /// Whether the directory is temporary, in which case only its logs are kept.
    is_own: bool,
}

impl Folder {
    /// Uses the given directory, which must be empty or absent, or creates a temporary one.
    pub fn prepare(given: Option<&Path>) -> Result<Self, Failure> {
        if let Some(path) = given {
            return match fs::read_dir(path).map(|mut entries| entries.next().is_some()) {
                Ok(false) => Ok(Self { path: path.to_owned(), is_own: false }),
                Ok(true) => Err(refused(path, tr!("demo-directory-not-empty"))),
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    let made = DirBuilder::new().recursive(true).mode(0o700).create(path);
                    made.map_err(|error| refused(path, &error.to_string()))?;
                    Ok(Self { path: path.to_owned(), is_own: false })
                }
                Err(error) => Err(refused(path, &error.to_string())),
            };
        }
        let name = format!("quorumcall-demo-{}", std::process::id());
        let mut path = std::env::temp_dir().join(&name);
        for number in 1..=ATTEMPTS_MAX {
            // An existing directory belongs to another run or user.
            match DirBuilder::new().mode(0o700).create(&path) {
                Ok(()) => return Ok(Self { path, is_own: true }),
                Err(error) if error.kind() == io::ErrorKind::AlreadyExists => {
                    path = std::env::temp_dir().join(format!("{name}-{number}"));
                }
                Err(error) => return Err(refused(&path, &error.to_string())),
            }
        }
        Err(refused(&path, tr!("demo-directory-names-exhausted")))
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Removes files that are no longer needed and reports where the rest are.
    pub fn finish(&self, was_good: bool, cluster: &LocalCluster, say: impl FnOnce(&str)) {
        let path = self.path.display();
        if !self.is_own || !was_good {
            let words = tr!("demo-directory-kept", folder = path);
            return say(&words);
        }
        let files = || match fs::remove_dir_all(self.path.join(telephone::FOLDER)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        };
        match cluster.remove_data().and_then(|()| files()) {
            Ok(()) => say(&tr!("demo-logs-hint", folder = path)),
            Err(error) => say(&tr!("demo-directory-cleanup-failed", folder = path, error)),
        }
    }
}

fn refused(path: &Path, why: &str) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("demo-directory-unusable", folder = path.display()),
        why,
        tr!("demo-directory-unusable-remedy"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn non_empty_directory_is_rejected() {
        let own = Folder::prepare(None).expect("a temporary directory");
        let empty = Folder::prepare(Some(own.path())).expect("the directory is empty");
        assert_eq!(empty.path(), own.path());
        fs::write(own.path().join("something"), "").expect("writable");
        let refused = Folder::prepare(Some(own.path())).err().expect("refused");
        assert_eq!(refused.code, ErrorCode::LocalCluster);
        let other = Folder::prepare(None).expect("another temporary directory");
        assert_ne!(own.path(), other.path());
        for folder in [own, other] {
            fs::remove_dir_all(folder.path()).expect("mine");
        }
    }
}
