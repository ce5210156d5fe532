//! Checks for the programs, libraries, privileges and disk space that tests need. A missing
//! prerequisite fails the test, with a message that says how to provide it.

use std::env;
use std::fs;
use std::os::unix::fs::MetadataExt;
use std::path::{Path, PathBuf};

/// The share of its volume that a recording holder keeps free, which is a node's largest reserve.
const FREE_PERCENT_MIN: u64 = acd::alarm::DISK_FREE_PERCENT_MIN + 2;

/// Returns the cache directory for expensive artefacts, shared by all checkouts on this machine.
///
/// # Panics
///
/// Panics if there is no home directory.
pub fn cache_dir() -> PathBuf {
    let cache = env::var_os("XDG_CACHE_HOME").map(PathBuf::from).unwrap_or_else(|| {
        Path::new(&env::var_os("HOME").expect("a home directory")).join(".cache")
    });
    cache.join("quorumcall")
}

/// Returns the absolute path of a file or directory that `.ci/install` puts into [`cache_dir`].
///
/// # Panics
///
/// Panics if it does not exist.
#[track_caller]
pub fn require_cached(relative_path: &str) -> PathBuf {
    let path = cache_dir().join(relative_path);
    assert!(path.exists(), "{} is missing: run .ci/system", path.display());
    path
}

/// Asserts that `program`, a name on `PATH` or an absolute path, is installed. `package` is the
/// Debian package that provides it.
///
/// # Panics
///
/// Panics if the program is missing.
#[track_caller]
pub fn require_program(program: &str, package: &str) {
    let dirs = env::var_os("PATH").unwrap_or_default();
    assert!(
        env::split_paths(&dirs).any(|dir| dir.join(program).is_file()),
        "{program} is missing: install Debian's {package}, or run .ci/system"
    );
}

/// Asserts that the test runs as root. `purpose` completes "this test needs root to".
///
/// # Panics
///
/// Panics if it runs as another user.
#[track_caller]
pub fn require_root(purpose: &str) {
    let is_root = fs::metadata("/proc/self").is_ok_and(|process| process.uid() == 0);
    assert!(is_root, "this test needs root to {purpose}");
}

/// Asserts that nodes can store data in the temporary directory and in the target directory.
///
/// On a nearly full disk, nodes reject uploads and stop backfilling. Many tests would then wait for
/// their timeouts, and fail without naming the cause.
pub(crate) fn require_disk_space() {
    for path in [env::temp_dir(), env::current_exe().expect("the test binary has a path")] {
        let disk = rustix::fs::statvfs(&path).expect("the file system reports its size");
        require_free_share(&path, disk.f_blocks.saturating_sub(disk.f_bfree), disk.f_bavail);
    }
}

fn require_free_share(path: &Path, used_blocks: u64, free_blocks: u64) {
    assert!(
        free_blocks >= (used_blocks + free_blocks) / 100 * FREE_PERCENT_MIN,
        "less than {FREE_PERCENT_MIN} % of the disk of {} is free, so nodes would reject data: \
         free some space, or set TMPDIR and CARGO_TARGET_DIR",
        path.display()
    );
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[should_panic(expected = "less than 12 % of the disk of /full is free")]
    fn nearly_full_disk_fails_and_is_named() {
        require_free_share(Path::new("/enough"), 880, 120);
        require_free_share(Path::new("/full"), 881, 119);
    }

    #[test]
    #[should_panic(expected = "no-such-program is missing: install Debian's no-such-package")]
    fn missing_program_fails_and_names_its_package() {
        require_program("sh", "dash");
        require_program("/bin/sh", "dash");
        require_program("no-such-program", "no-such-package");
    }

    #[test]
    #[should_panic(expected = "no-such-library is missing: run .ci/system")]
    fn missing_library_fails_and_names_the_installer() {
        require_cached("no-such-library");
    }
}
