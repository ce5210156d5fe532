//! Runs the web app's JavaScript tests in `pages/` under Node.js, without a browser.

#[path = "pages/supervisors.rs"]
mod supervisors;

use std::path::{Path, PathBuf};
use std::process::Command;
use std::{fs, str};

/// The minimum Node.js version that the tests need.
const NODE_MIN: u32 = 20;

/// Returns the installed major version of Node.js, if any.
fn node() -> Option<u32> {
    let said = Command::new("node").arg("--version").output().ok()?.stdout;
    let (major, _) = str::from_utf8(&said).ok()?.strip_prefix('v')?.split_once('.')?;
    major.parse().ok()
}

/// Returns whether a suitable Node.js is installed, and reports the test as skipped if not.
fn has_node() -> bool {
    let is_there = node().is_some_and(|version| version >= NODE_MIN);
    if !is_there {
        test_support::skip(format_args!("there is no Node.js {NODE_MIN} (`node`)"));
    }
    is_there
}

/// Returns the directory of the test scripts.
fn folder() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/pages")
}

#[test]
fn web_app_scripts_pass_their_tests() {
    if !has_node() {
        return;
    }
    let files = fs::read_dir(folder()).expect("a folder").map(|file| file.expect("a file").path());
    let tests: Vec<PathBuf> =
        files.filter(|file| file.to_string_lossy().ends_with(".test.js")).collect();
    assert!(!tests.is_empty(), "there are tests");
    let ran = Command::new("node").arg("--test").args(tests).output().expect("the entry exists");
    let (said, errors) =
        (String::from_utf8_lossy(&ran.stdout), String::from_utf8_lossy(&ran.stderr));
    assert!(ran.status.success(), "{said}\n{errors}");
}
