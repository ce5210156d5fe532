//! Runs one test in a child process, so that it can have its own namespaces or clock.

use std::any::type_name;
use std::process::Command;

/// Runs the test that defines the closure type `F` in a child process, and forwards its output.
/// `command` starts the current test binary, and sets a variable by which the test recognises that
/// it is the child.
///
/// # Panics
///
/// Panics if the test fails, or if the closure is not defined in the test function itself.
pub fn rerun_test<F>(command: &mut Command) {
    // The type name is `program::module::name::{{closure}}`, and the test name is `module::name`.
    let closure = type_name::<F>();
    let name = closure.split_once("::").map_or(closure, |(_, name)| name);
    let name = name.split("::{{").next().unwrap_or(name);
    command.args([name, "--exact", "--include-ignored", "--nocapture"]);
    let output = command.output().expect("the test binary starts");
    let stdout = String::from_utf8_lossy(&output.stdout);
    print!("{stdout}");
    eprint!("{}", String::from_utf8_lossy(&output.stderr));
    assert!(output.status.success(), "{name} failed in its child process: see above");
    assert!(stdout.contains(" 1 passed"), "{name} is not a test in this binary");
}
