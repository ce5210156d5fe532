//! `quorumcall demo --asterisk`: an agent answers a real call, and killing the demo leaves no
//! processes behind.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use phone_lab::{Phone, with_asterisk};
use tempfile::TempDir;

use crate::cities::PATIENCE;

/// A demo process that uses the test Asterisk. Its output is printed if the test fails.
struct Demo {
    /// Path of the demo directory, which is also valid inside Asterisk's chroot.
    path: PathBuf,
    _folder: TempDir,
    process: Child,
}

impl Demo {
    fn start() -> Self {
        let root = test_support::cache().join("asterisk");
        fs::create_dir_all(root.join("tmp")).expect("the cache is writable");
        let folder = TempDir::with_prefix_in("demo-", root.join("tmp"));
        let folder = folder.expect("the cache is writable");
        let path = Path::new("/tmp").join(folder.path().file_name().expect("a name"));
        symlink(folder.path(), &path).expect("/tmp is writable");

        let asterisk = path.join("asterisk");
        let script =
            format!("#!/bin/sh\nexec chroot '{}' /usr/sbin/asterisk \"$@\"\n", root.display());
        fs::write(&asterisk, script).expect("writable");
        fs::set_permissions(&asterisk, Permissions::from_mode(0o755))
            .expect("the test owns the resource");
        let programs = std::env::var("PATH").expect("PATH is set");

        let said = File::create(path.join("said")).expect("writable");
        let mut demo = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
        demo.args(["demo", "--asterisk", "--profile", "wan", "--headless", "--duration", "1h"]);
        demo.args(["--agents", "20", "--data"]);
        demo.arg(path.join("data")).env("PATH", format!("{}:{programs}", path.display()));
        demo.stdin(Stdio::null()).stdout(Stdio::null()).stderr(said);
        let process = demo.spawn().expect("the binary starts");
        Self { path, _folder: folder, process }
    }

    /// Waits until `file` contains `words` and returns the matching line.
    fn until_says(&mut self, file: &str, words: &str) -> String {
        let begun = Instant::now();
        loop {
            let text = fs::read_to_string(self.path.join(file)).unwrap_or_default();
            if let Some(line) = text.lines().find(|line| line.contains(words)) {
                return line.to_owned();
            }
            let ended = self.process.try_wait().expect("a child");
            assert!(ended.is_none(), "the process exited: {ended:?}");
            assert!(begun.elapsed() < PATIENCE, "{file} never contained {words:?}");
            sleep(Duration::from_millis(50));
        }
    }

    /// Counts the processes that use the demo's files: nodes, the connector and Asterisk.
    fn programs(&self) -> usize {
        let data = self.path.join("data").display().to_string();
        let processes = fs::read_dir("/proc").expect("a system with /proc");
        // Processes that exit in the meantime are unreadable.
        let lines = processes.filter_map(|entry| fs::read(entry.ok()?.path().join("cmdline")).ok());
        lines.filter(|line| String::from_utf8_lossy(line).contains(&data)).count()
    }
}

impl Drop for Demo {
    fn drop(&mut self) {
        if std::thread::panicking() {
            for file in ["said", "data/gateway.log", "data/asterisk.log"] {
                let text = fs::read_to_string(self.path.join(file)).unwrap_or_default();
                println!("-- {file}\n{text}");
            }
        }
        // The process may already have exited.
        let _ = self.process.kill();
        let _ = self.process.wait();
        let _ = fs::remove_file(&self.path);
    }
}

#[test]
fn demo_agent_answers_call_and_no_process_outlives_demo() {
    with_asterisk(async || {
        let mut demo = Demo::start();
        let line = demo.until_says("said", "call sip:600@");
        let address = line.split(['@', ' ']).find_map(|word| word.parse().ok());
        let phone = Phone::new("ann", [127, 0, 0, 20].into(), address.expect("a valid address"));
        demo.until_says("data/gateway.log", "connected to the cluster");

        let call = phone.call("600");
        let line = demo.until_says("said", "answered by ");
        assert!(["Kyiv", "Lviv", "Dnipro"].iter().any(|city| line.contains(city)), "{line}");
        // The agent's phone echoes the audio.
        call.until_hears("ann").await;

        demo.process.kill().expect("the process is running");
        call.until_over().await;
        let begun = Instant::now();
        while demo.programs() > 0 {
            assert!(begun.elapsed() < PATIENCE, "{} processes remain", demo.programs());
            sleep(Duration::from_millis(50));
        }
    });
}
