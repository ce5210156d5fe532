//! The directory of a cluster started for a single command.

use std::path::{Path, PathBuf};
use std::{fs, io};

pub struct TestbedDir {
    path: PathBuf,
    /// Whether the user chose the directory, in which case it is never cleaned up.
    is_user_chosen: bool,
}

impl TestbedDir {
    /// Selects the testbed directory: `requested` if given, otherwise an unused temporary path. The
    /// directory is created later, by bootstrapping.
    pub fn choose(purpose: &str, requested: Option<&Path>) -> Self {
        match requested {
            Some(path) => Self { path: path.to_owned(), is_user_chosen: true },
            None => {
                let number: u64 = rand::random();
                let name = format!("quorumcall-{purpose}-{number:016x}");
                Self { path: std::env::temp_dir().join(name), is_user_chosen: false }
            }
        }
    }

    pub fn path(&self) -> &Path {
        &self.path
    }

    /// Returns whether the directory exists and is not empty.
    pub fn is_occupied(&self) -> io::Result<bool> {
        match fs::read_dir(&self.path) {
            Ok(mut entries) => Ok(entries.next().is_some()),
            Err(error) if error.kind() == io::ErrorKind::NotFound => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Removes the directory after a successful run, unless the user chose it.
    pub fn remove(&self) -> io::Result<()> {
        if self.is_user_chosen { Ok(()) } else { fs::remove_dir_all(&self.path) }
    }

    /// Removes everything except the logs from a temporary directory after a failure.
    pub fn keep_only_logs(&self) -> io::Result<()> {
        if self.is_user_chosen { Ok(()) } else { fs::remove_dir_all(self.path.join("cluster")) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_directory_is_removed_or_keeps_only_logs() {
        let dir = TestbedDir::choose("test", None);
        assert!(!dir.is_occupied().expect("readable"));
        fs::create_dir_all(dir.path().join("cluster/node-1")).expect("a temporary directory");
        fs::write(dir.path().join("node-1.log"), "words").expect("a file");
        assert!(dir.is_occupied().expect("readable"));
        dir.keep_only_logs().expect("mine");
        assert!(dir.path().join("node-1.log").exists());
        assert!(!dir.path().join("cluster").exists());
        dir.remove().expect("mine");
        assert!(!dir.path().exists());
    }

    #[test]
    fn user_chosen_directory_is_kept() {
        let path = TestbedDir::choose("asked", None).path().to_owned();
        fs::create_dir_all(path.join("cluster")).expect("a temporary directory");
        let dir = TestbedDir::choose("asked", Some(&path));
        dir.keep_only_logs().expect("mine");
        dir.remove().expect("mine");
        assert!(path.join("cluster").exists());
        fs::remove_dir_all(path).expect("mine");
    }
}
