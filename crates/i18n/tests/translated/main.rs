//! Checks that the sources, the English messages and their translations agree.

mod catalogue;
mod error_ids;
mod lexer;
mod rejoin_advice;
mod sources;

use std::path::{Path, PathBuf};

/// Returns the root directory of the Cargo workspace.
fn workspace_root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../..")
}
