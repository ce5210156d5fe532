//! The demo's data directory.

use std::fs::{self, DirBuilder};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use cli::{ErrorCode, Failure};
use i18n::tr;

use super::telephony;
use crate::local::LocalCluster;

/// The maximum number of names tried when creating the demo's temporary directory.
const ATTEMPTS_MAX: u32 = 100;

/// The directory that holds a demo's files.
pub(super) struct DemoDir {
    path: PathBuf,
    /// Whether the directory is temporary, in which case only its logs are kept.
    is_temporary: bool,
}

impl DemoDir {
    /// Uses the given directory, which must be empty or absent, or creates a temporary one.
    pub fn prepare(given: Option<&Path>) -> Result<Self, Failure> {
        if let Some(path) = given {
            return match fs::read_dir(path).map(|mut entries| entries.next().is_some()) {
                Ok(false) => Ok(Self { path: path.to_owned(), is_temporary: false }),
                Ok(true) => Err(refused(path, tr!("demo-directory-not-empty"))),
                Err(error) if error.kind() == io::ErrorKind::NotFound => {
                    let created = DirBuilder::new().recursive(true).mode(0o700).create(path);
                    created.map_err(|error| refused(path, &error.to_string()))?;
                    Ok(Self { path: path.to_owned(), is_temporary: false })
                }
                Err(error) => Err(refused(path, &error.to_string())),
            };
        }
        let name = format!("quorumcall-demo-{}", std::process::id());
        let mut path = std::env::temp_dir().join(&name);
        for number in 1..=ATTEMPTS_MAX {
            // An existing directory belongs to another run or user.
            match DirBuilder::new().mode(0o700).create(&path) {
                Ok(()) => return Ok(Self { path, is_temporary: true }),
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
    pub fn finish(&self, succeeded: bool, cluster: &LocalCluster, report: impl FnOnce(&str)) {
        let path = self.path.display();
        if !self.is_temporary || !succeeded {
            let message = tr!("demo-directory-kept", folder = path);
            return report(&message);
        }
        let files = || match fs::remove_dir_all(self.path.join(telephony::DIR)) {
            Err(error) if error.kind() != io::ErrorKind::NotFound => Err(error),
            _ => Ok(()),
        };
        match cluster.remove_data().and_then(|()| files()) {
            Ok(()) => report(&tr!("demo-logs-hint", folder = path)),
            Err(error) => report(&tr!("demo-directory-cleanup-failed", folder = path, error)),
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
        let own = DemoDir::prepare(None).expect("a temporary directory");
        let empty = DemoDir::prepare(Some(own.path())).expect("the directory is empty");
        assert_eq!(empty.path(), own.path());
        fs::write(own.path().join("something"), "").expect("writable");
        let refused = DemoDir::prepare(Some(own.path())).err().expect("refused");
        assert_eq!(refused.code, ErrorCode::LocalCluster);
        let other = DemoDir::prepare(None).expect("another temporary directory");
        assert_ne!(own.path(), other.path());
        for dir in [own, other] {
            fs::remove_dir_all(dir.path()).expect("mine");
        }
    }
}
