//! Locates the daemon, which is this binary invoked as `quorumcall-node`. It therefore exists and
//! is up to date whenever the fault tests are built.

use std::env;
use std::fs;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use node::program::STANDALONE_NAME;

use super::RunError;

/// Returns the path of a link to the `chaos-tests` binary that runs as the node daemon.
///
/// # Errors
///
/// Returns an error if the binary is missing or cannot be linked.
pub fn daemon_path() -> Result<PathBuf, RunError> {
    let myself = env::current_exe()?;
    // target/PROFILE/chaos-tests, or target/PROFILE/deps/processes-0123456789abcdef.
    let mut dir = myself.parent().unwrap_or(Path::new("."));
    if dir.file_name().is_some_and(|name| name == "deps") {
        dir = dir.parent().unwrap_or(dir);
    }
    let program = dir.join("chaos-tests");
    if !program.is_file() {
        let path = program.display();
        return Err(RunError(format!("there is no {path}; build it: cargo build -p chaos-tests")));
    }
    let links = dir.join("chaos-tests-as");
    fs::create_dir_all(&links)?;
    let link = links.join(STANDALONE_NAME);
    match symlink("../chaos-tests", &link) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error.into()),
        _ => Ok(link),
    }
}

/// Creates a link in `dir` that runs `binary` as the node daemon. `binary` is `quorumcall`, or an
/// earlier release's `quorumcall-node`.
///
/// # Errors
///
/// Returns an error if `binary` is missing or cannot be linked.
pub(super) fn link_daemon(binary: &Path, dir: &Path) -> Result<PathBuf, RunError> {
    let found = binary.canonicalize();
    let found = found.map_err(|error| RunError(format!("{}: {error}", binary.display())))?;
    let link = dir.join(STANDALONE_NAME);
    symlink(found, &link)?;
    Ok(link)
}
