//! Runs the web app's JavaScript tests in `web/tests` under Node.js, without a browser.

mod supervisors;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, str};

/// The minimum major version of Node.js that the web app's JavaScript tests need.
const NODE_VERSION_MIN: u32 = 20;

/// Returns the installed major version of Node.js, if any.
fn node_major_version() -> Option<u32> {
    let stdout = Command::new("node").arg("--version").output().ok()?.stdout;
    let (major, _) = str::from_utf8(&stdout).ok()?.strip_prefix('v')?.split_once('.')?;
    major.parse().ok()
}

/// Asserts that a suitable Node.js is installed.
fn require_node() {
    let is_installed = node_major_version().is_some_and(|version| version >= NODE_VERSION_MIN);
    assert!(is_installed, "install Node.js {NODE_VERSION_MIN} or newer");
}

/// Returns the directory that holds the web app's JavaScript tests.
fn scripts_dir() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../web/tests")
}

#[test]
fn web_app_scripts_pass_their_tests() {
    require_node();
    let files =
        fs::read_dir(scripts_dir()).expect("a folder").map(|file| file.expect("a file").path());
    let tests: Vec<PathBuf> =
        files.filter(|file| file.to_string_lossy().ends_with(".test.js")).collect();
    assert!(!tests.is_empty(), "there are tests");
    let output = Command::new("node").arg("--test").args(tests).output().expect("the entry exists");
    let (stdout, errors) =
        (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{stdout}\n{errors}");
}
