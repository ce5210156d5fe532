//! Cached results of `before-release` are valid only for the files that it tested.

use std::fs;
use std::path::Path;
use std::process::Command;

/// Runs `program` in `dir` and returns its output.
fn run(dir: &Path, program: &str, arguments: &[&str]) -> String {
    let mut command = Command::new(program);
    // Variables set by a git hook would point git at another repository.
    command.env_clear().env("PATH", std::env::var_os("PATH").expect("a path"));
    command.env("HOME", dir).env("GIT_CONFIG_NOSYSTEM", "1");
    let output = command.args(arguments).current_dir(dir).output().expect("the process starts");
    assert!(output.status.success(), "{program} {arguments:?}: {output:?}");
    String::from_utf8(output.stdout).expect("text")
}

#[test]
fn any_file_change_invalidates_results_even_if_untracked() {
    let dir = tempfile::tempdir().expect("a folder");
    let dir = dir.path();
    let write =
        |name: &str, text: &str| fs::write(dir.join(name), text).expect("the write succeeds");
    fs::create_dir(dir.join(".ci")).expect("a folder");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../.ci/state");
    fs::copy(script, dir.join(".ci/state")).expect("the script exists");
    write("old.rs", "1");
    write(".gitignore", "/built");
    run(dir, "git", &["init", "--quiet"]);
    run(dir, "git", &["add", "--all"]);
    let somebody = ["-c", "user.name=test", "-c", "user.email=test@localhost"];
    run(dir, "git", &[&somebody[..], &["commit", "--quiet", "--message", "First"]].concat());

    let state = || run(dir, "bash", &[".ci/state"]);
    let tested = state();
    write("built", "what tests leave behind");
    assert_eq!(state(), tested);
    write("new.rs", "1");
    let with_new = state();
    assert_ne!(with_new, tested, "a new file changes the state");
    write("new.rs", "2");
    assert_ne!(state(), with_new, "editing a new file changes the state");
    fs::remove_file(dir.join("new.rs")).expect("the file exists");
    assert_eq!(state(), tested);
    write("old.rs", "2");
    assert_ne!(state(), tested, "editing an existing file changes the state");
    // A query must not stage anything.
    assert_eq!(run(dir, "git", &["diff", "--cached", "--name-only"]), "");
}
