//! The directory of a cluster started for a single command.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

pub struct Folder {
    path: PathBuf,
    /// Whether the user chose the directory, in which case it is never cleaned up.
    stays: bool,
}

impl Folder {
    /// Uses the user's directory or picks an unused temporary path. Bootstrapping creates the
    /// directory.
    pub fn choose(purpose: &str, asked: Option<&Path>) -> Self {
        match asked {
            Some(path) => Self { path: path.to_owned(), stays: true },
            None => {
                let number: u64 = rand::random();
                let name = format!("quorumcall-{purpose}-{number:016x}");
                Self { path: std::env::temp_dir().join(name), stays: false }
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether the directory exists and is not empty.
    pub fn is_taken(&self) -> io::Result<bool> {
        match fs::read_dir(&self.path) {
            Ok(mut entries) => Ok(entries.next().is_some()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Removes a temporary directory after success.
    pub fn remove(&self) -> io::Result<()> {
        if self.stays { Ok(()) } else { fs::remove_dir_all(&self.path) }
    }

    /// Removes everything except the logs from a temporary directory after a failure.
    pub fn keep_only_logs(&self) -> io::Result<()> {
        if self.stays { Ok(()) } else { fs::remove_dir_all(self.path.join("cluster")) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_directory_is_removed_or_keeps_only_logs() {
        let folder = Folder::choose("test", None);
        assert!(!folder.is_taken().expect("readable"));
        fs::create_dir_all(folder.path().join("cluster/node-1")).expect("a temporary directory");
        fs::write(folder.path().join("node-1.log"), "words").expect("a file");
        assert!(folder.is_taken().expect("readable"));
        folder.keep_only_logs().expect("mine");
        assert!(folder.path().join("node-1.log").exists());
        assert!(!folder.path().join("cluster").exists());
        folder.remove().expect("mine");
        assert!(!folder.path().exists());
    }

    #[test]
    fn user_chosen_directory_is_kept() {
        let path = Folder::choose("asked", None).path().to_owned();
        fs::create_dir_all(path.join("cluster")).expect("a temporary directory");
        let folder = Folder::choose("asked", Some(&path));
        folder.keep_only_logs().expect("mine");
        folder.remove().expect("mine");
        assert!(path.join("cluster").exists());
        fs::remove_dir_all(path).expect("mine");
    }
}
