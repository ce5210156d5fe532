//! Waits for a line in the output of a long-running process.

use std::io::{self, BufRead, BufReader};
use std::process::{Child, Command, Stdio};
use std::sync::mpsc;
use std::thread;
use std::time::{Duration, Instant};

/// A child process that is killed on drop, however the test ends.
struct KillOnDrop(Child);

impl Drop for KillOnDrop {
    fn drop(&mut self) {
        // The process may have exited already.
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Runs `command`, which prints one result per line (such as `quorumcall … -o json --watch`), until
/// `accept` returns a value for a line.
///
/// This is much cheaper than starting a process for each poll. `expected` describes the awaited
/// line in the panic message.
///
/// # Panics
///
/// Panics if no line is accepted within `timeout`, or the process exits first.
pub fn watch_output<T>(
    expected: &str,
    mut command: Command,
    timeout: Duration,
    accept: impl Fn(&str) -> Option<T>,
) -> T {
    let (answers, output) = io::pipe().expect("a pipe");
    let errors = output.try_clone().expect("a second handle");
    let started = command.stdin(Stdio::null()).stdout(output).stderr(errors).spawn();
    let _running = KillOnDrop(started.expect("the binary starts"));
    // The `Command` also holds the pipe's write end, which would prevent EOF when the process
    // exits.
    drop(command);
    let (sender, lines) = mpsc::channel();
    thread::spawn(move || {
        let mut said = BufReader::new(answers).lines().map_while(Result::ok);
        // Stop once the receiver is dropped.
        while said.next().is_some_and(|line| sender.send(line).is_ok()) {}
    });
    let begun = Instant::now();
    let mut last = String::new();
    while let Ok(line) = lines.recv_timeout(timeout.saturating_sub(begun.elapsed())) {
        if let Some(found) = accept(&line) {
            return found;
        }
        last = line;
    }
    panic!("timed out after {:.0?}: {expected}. Last line: {last}", begun.elapsed());
}

#[cfg(test)]
mod tests {
    use std::panic::{AssertUnwindSafe, catch_unwind};

    use super::*;

    fn shell(script: &str) -> Command {
        let mut shell = Command::new("sh");
        shell.args(["-c", script]);
        shell
    }

    #[test]
    fn watch_stops_at_first_match_or_process_exit() {
        let timeout = Duration::from_secs(60);
        let counts = "for n in 1 2 3; do echo $n; done; exec sleep 60";
        let two = |line: &str| (line == "2").then(|| line.to_owned());
        assert_eq!(watch_output("two", shell(counts), timeout, two), "2");

        let started = Instant::now();
        let refused = || watch_output("two", shell("echo no >&2"), timeout, two);
        let why = catch_unwind(AssertUnwindSafe(refused)).expect_err("the process has exited");
        let why = why.downcast_ref::<String>().expect("a text");
        assert!(why.ends_with(": two. Last line: no"), "{why}");
        assert!(started.elapsed() < timeout);
    }
}
