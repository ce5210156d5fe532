//! A panic terminates the process unless it is contained.

use std::process::{Command, Output, Stdio};
use std::time::Duration;

use node::panics;
use node::program::{LogFormat, RunOptions, run_in_foreground};
use test_support::stalled_socket_pair;

/// Runs one test of this binary in a child process.
fn run(test: &str, stderr: impl Into<Stdio>) -> Output {
    let mut child = Command::new(std::env::current_exe().unwrap());
    // Backtraces are slow.
    child.args(["--exact", test, "--ignored", "--nocapture"]).env_remove("RUST_BACKTRACE");
    child.stderr(stderr).output().unwrap()
}

/// Runs `work` as the daemon would, until a concurrent task panics.
fn panic_after(work: impl FnOnce()) {
    let log = "info".to_owned();
    let options = RunOptions { stop_at_end_of_input: false, log_format: LogFormat::Text, log };
    let ended = run_in_foreground(&options, |_| async {
        work();
        drop(tokio::spawn(async { panic!("a simulated bug") }));
        tokio::time::sleep(Duration::from_secs(60)).await;
    });
    assert!(ended.is_ok());
    eprintln!("still there");
}

#[test]
#[ignore = "ends its process; run by a test below"]
fn panics_in_a_task() {
    panic_after(|| {
        assert!(storage::panics::contain_panic(|| panic!("contained")).is_err());
        let own = std::thread::Builder::new().name("sled-io-1".into());
        let own = own.spawn(|| panic!("a simulated panic in an index thread")).unwrap();
        assert!(own.join().is_err());
        tracing::info!("going on");
    });
}

#[test]
#[ignore = "ends its process; run by a test below"]
fn panics_at_once() {
    panic_after(|| tracing::info!("going on"));
}

#[test]
fn task_panic_exits_but_index_panic_is_contained() {
    let output = run("panics::panics_in_a_task", Stdio::piped());
    let stderr = String::from_utf8(output.stderr).unwrap();
    assert_eq!(output.status.code(), Some(panics::EXIT_CODE), "{stderr}");
    assert!(!stderr.contains("still there"), "{stderr}");
    let places = ["going on", "a simulated bug", "E-FAULT"].map(|text| stderr.find(text));
    assert!(places[0].is_some() && places.is_sorted(), "{stderr}");
}

#[test]
fn task_panic_exits_while_stderr_is_blocked() {
    let (_reader, errors) = stalled_socket_pair();
    let output = run("panics::panics_at_once", errors);
    assert_eq!(output.status.code(), Some(panics::EXIT_CODE));
}
