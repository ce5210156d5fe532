//! Locates the node daemon, which is a binary invoked through a link named `quorumcall-node`.

use std::env;
use std::fs;
use std::io;
use std::os::unix::fs::symlink;
use std::path::{Path, PathBuf};

use node::program::STANDALONE_NAME;
use xxhash_rust::xxh3::xxh3_64;

use super::RunError;

/// Returns the path of a link that runs the binary under test as the node daemon.
///
/// The binary is `QUORUMCALL_BIN` if set. Otherwise it is `chaos-tests`, which is up to date
/// whenever the fault tests are built.
///
/// # Errors
///
/// Returns an error if the binary is missing or cannot be linked.
pub fn daemon_path() -> Result<PathBuf, RunError> {
    match env::var_os("QUORUMCALL_BIN") {
        Some(binary) => link_daemon(Path::new(&binary)),
        None => link_daemon(&build_dir()?.join("chaos-tests")),
    }
}

/// Returns the path of a link that runs `binary` as the node daemon.
///
/// # Errors
///
/// Returns an error if `binary` is missing or cannot be linked.
pub(super) fn link_daemon(binary: &Path) -> Result<PathBuf, RunError> {
    let binary = binary.canonicalize().map_err(|error| {
        RunError(format!("cannot find the node binary {}: {error}", binary.display()))
    })?;
    // Concurrent runs may test different binaries.
    let hash = xxh3_64(binary.as_os_str().as_encoded_bytes());
    let dir = build_dir()?.join(format!("chaos-tests-as/{hash:016x}"));
    fs::create_dir_all(&dir)?;
    let link = dir.join(STANDALONE_NAME);
    match symlink(binary, &link) {
        Err(error) if error.kind() != io::ErrorKind::AlreadyExists => Err(error.into()),
        _ => Ok(link),
    }
}

/// Returns `target/PROFILE`, which contains `chaos-tests` and, in `build/PACKAGE/HASH/out`,
/// the test executables.
fn build_dir() -> io::Result<PathBuf> {
    let mut dir = env::current_exe()?;
    dir.pop();
    let build = dir.ancestors().nth(3).filter(|it| dir.ends_with("out") && it.ends_with("build"));
    Ok(build.and_then(Path::parent).unwrap_or(&dir).to_owned())
}
