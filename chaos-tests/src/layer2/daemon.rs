//! Locates the daemon, which is this binary invoked as `quorumcall-node`. It therefore exists and
//! is up to date whenever the fault tests are built.

use std::env;
use std::fs;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use node::program::ALONE;

use super::Trouble;

/// Returns a path that runs the daemon.
///
/// # Errors
///
/// Returns an error if the `chaos-tests` binary is missing or cannot be linked.
pub fn daemon() -> Result<PathBuf, Trouble> {
    let myself = env::current_exe()?;
    // target/PROFILE/chaos-tests, or target/PROFILE/deps/processes-0123456789abcdef.
    let mut folder = myself.parent().unwrap_or(Path::new("."));
    if folder.file_name().is_some_and(|name| name == "deps") {
        folder = folder.parent().unwrap_or(folder);
    }
    let program = folder.join("chaos-tests");
    if !program.is_file() {
        let there = program.display();
        return Err(Trouble(format!("there is no {there}; build it: cargo build -p chaos-tests")));
    }
    let links = folder.join("chaos-tests-as");
    fs::create_dir_all(&links)?;
    let link = links.join(ALONE);
    match symlink("../chaos-tests", &link) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error.into()),
        _ => Ok(link),
    }
}

/// Creates a link in `folder` that runs the daemon of `program`: a `quorumcall`, or an earlier
/// release's `quorumcall-node`.
///
/// # Errors
///
/// Returns an error if `program` is missing or cannot be linked.
pub(super) fn daemon_of(program: &Path, folder: &Path) -> Result<PathBuf, Trouble> {
    let found = program.canonicalize();
    let found = found.map_err(|error| Trouble(format!("{}: {error}", program.display())))?;
    let link = folder.join(ALONE);
    symlink(found, &link)?;
    Ok(link)
}
