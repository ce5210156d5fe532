//! Headless Chromium, driven through the [DevTools protocol].
//!
//! [DevTools protocol]: https://chromedevtools.github.io/devtools-protocol/

use std::collections::HashMap;
use std::fs::File;
use std::io::{BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::Path;
use std::process::{Child, ChildStdin, ChildStdout, Command, Stdio};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Sender, channel};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread;

use rustix::process::{Pid, Signal, kill_process_group};
use serde_json::{Value, json};

use crate::sites::TEST_TIMEOUT;

/// Name of the headless Chromium binary. It uses two thirds of the CPU time of
/// `chromium --headless`, which keeps invisible windows.
const BROWSER_BINARY: &str = "chromium-headless-shell";
/// Shell script that starts Chromium with DevTools on a pipe: Chromium reads commands from file
/// descriptor 3, replies on 4, and exits when the pipe closes.
const PIPE_WRAPPER_SCRIPT: &str = r#"exec "$0" "$@" 3<&0 4>&1 </dev/null >/dev/null"#;
const OPTIONS: [&str; 9] = [
    "--remote-debugging-pipe",
    "--mute-audio",
    "--use-fake-device-for-media-stream",
    "--use-fake-ui-for-media-stream",
    "--disable-gpu",
    "--disable-dev-shm-usage",
    // Do not contact external hosts.
    "--disable-background-networking",
    // Test certificates are issued by CAs unknown to the browser.
    "--ignore-certificate-errors",
    // Report a mouse: buttons show their shortcuts only when one is present.
    "--blink-settings=primaryHoverType=2,availableHoverTypes=2,primaryPointerType=4,availablePointerTypes=4",
];

/// A headless Chromium process, shared by several simulated users.
pub struct Browser {
    process: Child,
    commands: Mutex<ChildStdin>,
    /// ID of the next DevTools command.
    next_command_id: AtomicU64,
    inbox: Arc<BrowserInbox>,
}

/// State shared with the thread that reads the browser's messages.
#[derive(Default)]
struct BrowserInbox {
    /// Reply channels for pending DevTools commands, by command ID.
    pending: Mutex<HashMap<u64, Sender<Value>>>,
    /// Errors reported by pages.
    errors: Mutex<Vec<String>>,
}

/// Guard that keeps the browser suspended, like a closed laptop lid, until dropped.
pub struct SuspendGuard(Pid);

impl Drop for SuspendGuard {
    fn drop(&mut self) {
        kill_process_group(self.0, Signal::CONT).expect("the entry exists");
    }
}

/// Locks `mutex`, ignoring poisoning: pages are also closed while a test is panicking.
fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Drop for Browser {
    fn drop(&mut self) {
        // Debian's binary is a wrapper script, so kill the whole group. It may already have exited.
        let _ = kill_process_group(Pid::from_child(&self.process), Signal::KILL);
        let _ = self.process.wait();
    }
}

impl Browser {
    /// Asserts that headless Chromium is installed.
    pub fn require() {
        test_support::require_program(BROWSER_BINARY, "chromium-headless-shell");
    }

    /// Starts a browser with a fresh profile in `dir` and a log file next to that directory.
    /// `command` must run `sh`, and `options` are additional Chromium flags.
    pub fn launch(mut command: Command, dir: &Path, options: &[&str]) -> Self {
        Self::require();
        let profile = format!("--user-data-dir={}", dir.display());
        let log = File::create(dir.with_extension("err")).expect("writable");
        command.args(["-c", PIPE_WRAPPER_SCRIPT, BROWSER_BINARY, &profile]);
        if rustix::process::geteuid().is_root() {
            // Chromium does not start as root with the sandbox enabled.
            command.arg("--no-sandbox");
        }
        command.args(OPTIONS).args(options).process_group(0);
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(log);
        let mut process = command.spawn().expect("the process starts");
        let commands = Mutex::new(process.stdin.take().expect("a pipe"));
        let answers = process.stdout.take().expect("a pipe");
        let inbox = Arc::<BrowserInbox>::default();
        let listener = inbox.clone();
        thread::spawn(move || listener.dispatch_messages(answers));
        Self { process, commands, next_command_id: AtomicU64::new(1), inbox }
    }

    /// Suspends all browser processes to simulate system sleep. Incoming data is buffered and read
    /// on resume.
    #[must_use]
    pub fn suspend(&self) -> SuspendGuard {
        let group = Pid::from_child(&self.process);
        kill_process_group(group, Signal::STOP).expect("the process is running");
        SuspendGuard(group)
    }

    /// Sends a DevTools command to the page with `session`, or to the browser itself if `session`
    /// is empty.
    pub fn call(&self, session: &str, method: &str, params: Value) -> Result<Value, String> {
        let id = self.next_command_id.fetch_add(1, Ordering::Relaxed);
        let mut command = json!({ "id": id, "method": method, "params": params });
        if !session.is_empty() {
            command["sessionId"] = session.into();
        }
        let (sender, answer) = channel();
        lock(&self.inbox.pending).insert(id, sender);
        let sent = lock(&self.commands).write_all(format!("{command}\0").as_bytes());
        sent.map_err(|error| format!("{method}: {error}"))?;
        let answer = answer.recv_timeout(TEST_TIMEOUT);
        let mut answer = answer.map_err(|error| format!("{method}: {error}"))?;
        match answer["error"]["message"].as_str() {
            Some(error) => Err(format!("{method}: {error}")),
            None => Ok(answer["result"].take()),
        }
    }

    /// Returns the errors reported by a page.
    pub fn errors(&self, session: &str) -> Vec<String> {
        let errors = lock(&self.inbox.errors);
        errors.iter().filter(|error| error.contains(session)).cloned().collect()
    }
}

impl BrowserInbox {
    /// Reads and dispatches the browser's DevTools messages until the browser exits.
    fn dispatch_messages(&self, stdout: ChildStdout) {
        for message in BufReader::new(stdout).split(0).map_while(Result::ok) {
            // Unlike the generic deserialisers, `parse` is compiled in its own crate and is
            // therefore optimised in test builds too.
            let message = str::from_utf8(&message).ok().and_then(|text| text.parse::<Value>().ok());
            let message = message.unwrap_or_default();
            let reply_sender =
                message["id"].as_u64().and_then(|id| lock(&self.pending).remove(&id));
            if let Some(reply_sender) = reply_sender {
                // The caller may have timed out.
                let _ = reply_sender.send(message);
            } else if message["method"] == "Runtime.exceptionThrown"
                || message["method"] == "Log.entryAdded"
                || (message["method"] == "Runtime.consoleAPICalled"
                    && message["params"]["type"] == "error")
            {
                lock(&self.errors).push(message.to_string());
            }
        }
        // Fail all pending commands.
        lock(&self.pending).clear();
    }
}
