//! `quorumcall demo --asterisk`: a real caller reaches an agent and the IVR flow, the user takes a
//! call in a browser, and killing the demo leaves no processes behind.

use std::fs::{self, File, Permissions};
use std::os::unix::fs::{PermissionsExt, symlink};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::thread::sleep;
use std::time::{Duration, Instant};

use phone_lab::{Phone, voice_samples, with_asterisk};
use tempfile::TempDir;

use crate::browser::chromium::Browser;
use crate::browser::page::Page;
use crate::phones::fixture::poll_until;
use crate::phones::softphone::laptop::wav_file;
use crate::phones::softphone::tab::Tab;
use crate::phones::softphone::with_browsers;
use crate::sites::{Operator, TEST_TIMEOUT};

/// A demo process that uses the test Asterisk. Its output is printed if the test fails.
struct Demo {
    /// Path of the demo directory, which is also valid inside Asterisk's chroot.
    path: PathBuf,
    _dir: TempDir,
    process: Child,
}

impl Demo {
    fn start() -> Self {
        Self::start_with(Command::new(test_support::quorumcall_binary()), "20")
    }

    /// Starts a demo with `agents` simulated agents. `demo` is a command that runs the binary.
    fn start_with(mut demo: Command, agents: &str) -> Self {
        let root = test_support::cache_dir().join("asterisk");
        fs::create_dir_all(root.join("tmp")).expect("the cache is writable");
        let dir = TempDir::with_prefix_in("demo-", root.join("tmp"));
        let dir = dir.expect("the cache is writable");
        let path = Path::new("/tmp").join(dir.path().file_name().expect("a name"));
        symlink(dir.path(), &path).expect("/tmp is writable");

        let asterisk = path.join("asterisk");
        let script =
            format!("#!/bin/sh\nexec chroot '{}' /usr/sbin/asterisk \"$@\"\n", root.display());
        fs::write(&asterisk, script).expect("writable");
        fs::set_permissions(&asterisk, Permissions::from_mode(0o755))
            .expect("the test owns the resource");
        let search_path = std::env::var("PATH").expect("PATH is set");

        let output_file = File::create(path.join("said")).expect("writable");
        demo.args(["demo", "--asterisk", "--profile", "wan", "--headless", "--duration", "1h"]);
        demo.args(["--agents", agents, "--history", "0", "--data"]);
        demo.arg(path.join("data")).env("PATH", format!("{}:{search_path}", path.display()));
        demo.stdin(Stdio::null()).stdout(Stdio::null()).stderr(output_file);
        let process = demo.spawn().expect("the binary starts");
        Self { path, _dir: dir, process }
    }

    /// Waits until `file` contains `expected`, and returns the matching line.
    fn wait_for_line(&mut self, file: &str, expected: &str) -> String {
        let start = Instant::now();
        loop {
            let text = fs::read_to_string(self.path.join(file)).unwrap_or_default();
            if let Some(line) = text.lines().find(|line| line.contains(expected)) {
                return line.to_owned();
            }
            let ended = self.process.try_wait().expect("a child");
            assert!(ended.is_none(), "the process exited: {ended:?}");
            assert!(start.elapsed() < TEST_TIMEOUT, "{file} never contained {expected:?}");
            sleep(Duration::from_millis(50));
        }
    }

    /// Returns a phone that can call the demo, once the connector is up.
    fn phone(&mut self) -> Phone {
        let line = self.wait_for_line("said", "call sip:600@");
        let address = line.split(['@', ' ']).find_map(|word| word.parse().ok());
        self.wait_for_line("data/gateway.log", "connected to the cluster");
        Phone::new("ann", [127, 0, 0, 20].into(), address.expect("a valid address"))
    }

    /// Waits until Asterisk has begun to play `prompt`, whose URL contains the hash of its audio.
    fn wait_for_prompt(&mut self, prompt: &str) {
        let listed = self.operator().watch_until(&["prompt", "list"], |_| true);
        let prompts = listed["prompts"].as_array().expect("a list");
        let found = prompts.iter().find(|it| it["id"] == prompt).expect("the prompt exists");
        let hash = found["audio"][0]["sha256"].as_str().expect("a hash");
        self.wait_for_line("data/asterisk.log", hash);
    }

    fn operator(&self) -> Operator {
        Operator::at(self.path.join("data/cluster/operator.identity"))
    }

    /// Counts the processes that use the demo's files: nodes, the connector and Asterisk.
    fn process_count(&self) -> usize {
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
            for file in ["said", "data/gateway.log", "data/pages.log", "data/asterisk.log"] {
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
        let phone = demo.phone();
        let call = phone.call("600");
        let line = demo.wait_for_line("said", "answered by ");
        assert!(["Kyiv", "Lviv", "Dnipro"].iter().any(|site| line.contains(site)), "{line}");
        // The agent's phone echoes the audio.
        call.until_hears("ann").await;

        demo.process.kill().expect("the process is running");
        call.until_ended().await;
        let start = Instant::now();
        while demo.process_count() > 0 {
            assert!(start.elapsed() < TEST_TIMEOUT, "{} processes remain", demo.process_count());
            sleep(Duration::from_millis(50));
        }
    });
}

#[test]
fn demo_user_hears_own_echo_in_browser() {
    with_browsers(async || {
        super::add_network_interface();
        // Linux shares the CPU between sessions, so the browser cannot starve the nodes.
        let mut command = Command::new("setsid");
        command.arg(test_support::quorumcall_binary());
        let mut demo = Demo::start_with(command, "2");
        let voice = demo.path.join("voice.wav");
        fs::write(&voice, wav_file(&voice_samples("anna", Duration::from_secs(10))))
            .expect("writable");
        let microphone = format!("--use-file-for-fake-audio-capture={}", voice.display());
        let browser =
            Browser::launch(Command::new("sh"), &demo.path.join("browser"), &[&microphone]);
        let line = demo.wait_for_line("said", "Take calls in a browser");
        let url = line.rsplit(' ').next().expect("a URL");
        let tab = Tab::load(Page::open(&browser, "about:blank"), "anna", url);

        tab.go_available();
        tab.perform("Answer");
        tab.until_hears("anna");
        tab.perform("End call");
        demo.wait_for_line("data/asterisk.log", "Call completed to Local/s@echo-caller");
    });
}

#[test]
fn demo_flow_serves_simulated_and_real_callers() {
    with_asterisk(async || {
        let mut demo = Demo::start();
        let phone = demo.phone();
        demo.operator().watch_until(&["report", "ivr", "--from", "1d"], |json| {
            json["flows"][0]["sessions"].as_u64() > Some(0)
        });

        let call = phone.call("601");
        demo.wait_for_prompt("main-menu");
        call.send_dtmf("34711");
        demo.wait_for_prompt("anything-else");
        call.send_dtmf("12");
        demo.wait_for_line("said", "waiting in queue support");
        call.hang_up();

        let call = phone.call("601");
        call.until_answered().await.expect("the flow answers");
        // The greeting ignores keys, so keep pressing until after it.
        call.send_dtmf(&"4".repeat(30));
        let spool = demo.path.join("data/asterisk/lib/recording/quorumcall-voicemail");
        poll_until("two seconds are recorded", || {
            let mut files = fs::read_dir(&spool).into_iter().flatten().flatten();
            files.any(|file| file.metadata().is_ok_and(|it| it.len() > 32_000))
        });
        call.send_dtmf("#");
        demo.wait_for_prompt("message-saved");
        demo.operator().watch_until(&["contact", "list", "--queue", "headset"], |json| {
            json["contacts"]
                .as_array()
                .into_iter()
                .flatten()
                .any(|it| it["channel"] == "message" && it["stage"] == "queued")
        });
    });
}
