//! Runs a program in a pseudo-terminal and exposes the rendered screen.

use std::io::{Read, Write};
use std::path::Path;
use std::sync::{Arc, Condvar, Mutex, MutexGuard};
use std::thread;
use std::time::{Duration, Instant};

use portable_pty::{Child, CommandBuilder, MasterPty, PtySize, native_pty_system};
use rustix::process::{Pid, Signal, kill_process_group};

use crate::world::TEST_TIMEOUT;

const ROWS: u16 = 34;
const COLUMNS: u16 = 144;
/// Time within which all of the console's terminal writes for a single frame arrive.
const FRAME_WINDOW: Duration = Duration::from_millis(10);

/// The screen of the emulated terminal.
struct Screen {
    parser: vt100::Parser,
    /// Number of chunks of terminal output parsed so far.
    chunks_processed: u64,
}

/// A pseudo-terminal running the console.
pub struct Pane {
    /// The emulated screen, with a condition variable that is notified after each update.
    screen: Arc<(Mutex<Screen>, Condvar)>,
    keys: Box<dyn Write + Send>,
    child: Box<dyn Child + Send + Sync>,
    master: Box<dyn MasterPty + Send>,
}

impl Pane {
    /// Starts the `quorumcall` console in a pseudo-terminal, with the given identity file.
    pub fn open(identity: &Path) -> Self {
        Self::run(&["--identity".as_ref(), identity])
    }

    /// Runs `quorumcall` with `args` in a pseudo-terminal.
    pub fn run(args: &[&Path]) -> Self {
        let mut command = CommandBuilder::new(test_support::quorumcall_binary());
        command.args(args);
        Self::start(command)
    }

    /// Runs `program` with `args` in a pseudo-terminal.
    pub fn run_program(program: &str, args: &[String]) -> Self {
        let mut command = CommandBuilder::new(program);
        command.args(args);
        command.env("TERM", "xterm-256color");
        Self::start(command)
    }

    /// Runs an interactive shell in a pseudo-terminal, with `dir` as its working directory.
    pub fn run_shell(dir: &Path, environment: &[(&str, &str)]) -> Self {
        let mut command = CommandBuilder::new("bash");
        command.args(["--norc", "--noprofile", "-i"]);
        command.cwd(dir);
        command.env("PS1", "$ ");
        command.env("TERM", "xterm-256color");
        for (name, value) in environment {
            command.env(name, value);
        }
        let pane = Self::start(command);
        pane.wait_for_text(&["$ "]);
        pane
    }

    fn start(mut command: CommandBuilder) -> Self {
        let size = PtySize { rows: ROWS, cols: COLUMNS, pixel_width: 0, pixel_height: 0 };
        let pair = native_pty_system().openpty(size).expect("a pseudo-terminal");
        command.env("LANG", "C.UTF-8");
        command.env_remove("LC_ALL");
        command.env_remove("NO_COLOR");
        let child = pair.slave.spawn_command(command).expect("the process starts");
        let mut out = pair.master.try_clone_reader().expect("a reader");
        let parser = vt100::Parser::new(ROWS.try_into().unwrap(), COLUMNS.try_into().unwrap(), 0);
        let screen = Arc::new((Mutex::new(Screen { parser, chunks_processed: 0 }), Condvar::new()));
        let shown = screen.clone();
        thread::spawn(move || {
            let (screen, is_drawn) = &*shown;
            let mut bytes = [0; 65_536];
            // The loop ends when the program exits.
            while let Ok(count @ 1..) = out.read(&mut bytes) {
                let mut screen = screen.lock().expect("no thread panicked");
                screen.parser.process(&bytes[..count]);
                screen.chunks_processed += 1;
                is_drawn.notify_all();
            }
        });
        let keys = pair.master.take_writer().expect("a writer");
        Self { screen, keys, child, master: pair.master }
    }

    fn screen(&self) -> MutexGuard<'_, Screen> {
        self.screen.0.lock().expect("no thread panicked")
    }

    pub fn text(&self) -> String {
        self.screen().parser.screen().contents()
    }

    /// Returns the ID of the child process.
    pub fn child_pid(&self) -> u32 {
        self.child.process_id().expect("the process is running")
    }

    /// Resizes the terminal.
    pub fn resize(&self, rows: u16, cols: u16) {
        self.screen()
            .parser
            .screen_mut()
            .set_size(rows.try_into().unwrap(), cols.try_into().unwrap());
        let size = PtySize { rows, cols, pixel_width: 0, pixel_height: 0 };
        self.master.resize(size).expect("a pseudo-terminal");
    }

    /// Returns whether the terminal's alternate screen buffer is active.
    pub fn is_alternate_screen(&self) -> bool {
        self.screen().parser.screen().alternate_screen()
    }

    /// Sends `signal` to the foreground process group.
    pub fn signal_foreground(&self, signal: Signal) {
        let group = self.master.process_group_leader().expect("a foreground process exists");
        let group = Pid::from_raw(group).expect("a process");
        kill_process_group(group, signal).expect("the process is running");
    }

    /// Types `keys` with a short pause after each; `\r` is Enter.
    pub fn press(&mut self, keys: &str) {
        for key in keys.chars() {
            self.send(key.encode_utf8(&mut [0; 4]));
            thread::sleep(Duration::from_millis(20));
        }
    }

    /// Sends `keys` to the terminal in a single write, without pauses.
    pub fn send(&mut self, keys: &str) {
        self.keys.write_all(keys.as_bytes()).expect("the peer is reading");
        self.keys.flush().expect("the peer is reading");
    }

    /// Waits until the screen contains every string in `expected`, and returns its text.
    pub fn wait_for_text(&self, expected: &[&str]) -> String {
        self.wait_until(&format!("{expected:?}"), |text| {
            expected.iter().all(|what| text.contains(what))
        })
    }

    /// Waits until the screen's text satisfies `condition`, and returns that text. `description`
    /// names the condition in the timeout message.
    pub fn wait_until(&self, description: &str, condition: impl Fn(&str) -> bool) -> String {
        let start = Instant::now();
        loop {
            let (text, drawn) = {
                let screen = self.screen();
                (screen.parser.screen().contents(), screen.chunks_processed)
            };
            if condition(&text) {
                return text;
            }
            let left = TEST_TIMEOUT.saturating_sub(start.elapsed());
            assert!(!left.is_zero(), "timed out waiting for {description} on:\n{text}");
            let is_same = |screen: &mut Screen| screen.chunks_processed == drawn;
            drop(self.screen.1.wait_timeout_while(self.screen(), left, is_same));
            thread::sleep(FRAME_WINDOW);
        }
    }

    /// Waits for `prompt` to appear on the screen, then types `keys`.
    pub fn answer_prompt(&mut self, prompt: &str, keys: &str) {
        self.wait_for_text(&[prompt]);
        self.press(keys);
    }

    /// Waits for the console's `[y/N]` prompt for a planned change, and confirms it.
    pub fn confirm_plan(&mut self) {
        self.confirm("[y/N]", "y");
    }

    /// Waits for a confirmation dialog, and replaces its reason.
    pub fn give_reason(&mut self, reason: &str) {
        self.answer_prompt("Tab edit", &format!("\t{reason}\r"));
    }

    /// Waits for `prompt`, and confirms it with `keys`.
    ///
    /// To guard against type-ahead, the console ignores a confirmation for the first 400 ms of a
    /// prompt. Nothing on the screen marks the end of that period, so this sleeps; a busy machine
    /// only lengthens the sleep.
    pub fn confirm(&mut self, prompt: &str, keys: &str) {
        self.wait_for_text(&[prompt]);
        thread::sleep(Duration::from_millis(600));
        self.press(keys);
    }

    /// Simulates closing the terminal: signals the program and waits for it to exit.
    pub fn hang_up(mut self) {
        self.child.clone_killer().kill().expect("the process is running");
        self.child.wait().expect("the run ended");
    }

    /// Waits for the program to exit and returns whether it succeeded.
    pub fn wait_for_exit(mut self) -> bool {
        self.child.wait().expect("the run ended").success()
    }

    /// Quits the console and returns whether it exited successfully.
    pub fn quit(mut self) -> bool {
        self.press("q");
        let ended = self.child.wait().expect("the run ended");
        // The final output may not have been read yet.
        let start = Instant::now();
        while self.is_alternate_screen() || self.screen().parser.screen().hide_cursor() {
            assert!(start.elapsed() < TEST_TIMEOUT, "the terminal was not restored");
            thread::sleep(Duration::from_millis(10));
        }
        ended.success()
    }
}

impl Drop for Pane {
    /// Closes the terminal. Otherwise its processes would keep drawing until the test run ends.
    fn drop(&mut self) {
        if let Ok(None) = self.child.try_wait() {
            if let Some(group) = self.master.process_group_leader().and_then(Pid::from_raw) {
                // The process group may already have exited.
                let _ = kill_process_group(group, Signal::HUP);
            }
            let _ = self.child.kill();
        }
    }
}
