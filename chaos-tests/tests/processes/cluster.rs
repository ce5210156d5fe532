//! A bootstrapped cluster of real processes on loopback.

use std::fs::{self, File, OpenOptions};
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Stdio};
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

/// Timeout for every wait in the process tests. No wait should need more than a tenth of it.
pub const WAIT_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between checks while waiting for a node process.
pub const POLL_INTERVAL: Duration = Duration::from_millis(20);
pub const ADMIN: &str = "olena";
const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

pub fn daemon() -> Command {
    let program = chaos_tests::layer2::daemon_path().unwrap_or_else(|error| panic!("{error}"));
    let mut command = Command::new(program);
    command.env_remove("QUORUMCALL_LOG").env_remove("MIMALLOC_ALLOW_THP");
    command
}

/// Returns an unused loopback address. Each test process has its own IP address.
fn unused_address() -> String {
    let host = if cfg!(target_os = "linux") {
        let [_, _, high, low] = std::process::id().to_be_bytes();
        Ipv4Addr::new(127, 77, high, low)
    } else {
        Ipv4Addr::LOCALHOST
    };
    test_support::address(host).to_string()
}

/// A test cluster of real node processes, which are killed on drop.
pub struct Cluster {
    dir: tempfile::TempDir,
    pub addresses: Vec<String>,
    processes: Vec<Option<Child>>,
}

/// The final state that a stopped node printed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct StoppedState {
    pub applied: u64,
    pub state_hash: String,
}

impl Cluster {
    /// Bootstraps a cluster of one or three nodes and adds `settings` to each `node.toml`.
    pub fn bootstrap_with(nodes: usize, settings: &str) -> Self {
        let dir = tempfile::tempdir().expect("a temporary directory");
        let addresses: Vec<String> = (0..nodes).map(|_| unused_address()).collect();
        let mut plan = format!("cluster = \"Real\"\nadmin = \"{ADMIN}\"\nprofile = \"city\"\n");
        for (site, address) in SITES.iter().zip(&addresses) {
            plan += &format!("[[nodes]]\nsite = \"{site}\"\naddress = \"{address}\"\n");
        }
        let written = dir.path().join("plan.toml");
        fs::write(&written, plan).expect("a plan");
        let out = dir.path().join("cluster");
        let mut found = daemon();
        found.args(["found", "--plan"]).arg(&written).arg("--out").arg(&out);
        let output = found.output().expect("the daemon runs");
        assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stderr));
        let cluster = Self { dir, addresses, processes: (0..nodes).map(|_| None).collect() };
        for node in cluster.nodes() {
            let path = cluster.data_path(node).join("node.toml");
            let text = fs::read_to_string(&path).expect("a node.toml");
            fs::write(&path, format!("{text}{settings}")).expect("a node.toml");
        }
        cluster
    }

    pub fn nodes(&self) -> std::ops::RangeInclusive<u64> {
        1..=self.addresses.len() as u64
    }

    /// Returns the directory to which the cluster's bootstrap files were written.
    pub fn bootstrap_path(&self) -> PathBuf {
        self.dir.path().join("cluster")
    }

    pub fn data_path(&self, node: u64) -> PathBuf {
        self.bootstrap_path().join(format!("node-{node}"))
    }

    fn log_path(&self, node: u64) -> PathBuf {
        self.dir.path().join(format!("node-{node}.log"))
    }

    /// Returns everything that a node's process has logged, across all restarts.
    pub fn log(&self, node: u64) -> String {
        fs::read_to_string(self.log_path(node)).unwrap_or_default()
    }

    fn at(&mut self, node: u64) -> &mut Option<Child> {
        &mut self.processes[node as usize - 1]
    }

    /// Builds the command that runs a node, with its output appended to the node's log.
    pub fn command(&self, node: u64) -> Command {
        let mut command = daemon();
        command.args(["run", "--log-format", "json", "--data"]).arg(self.data_path(node));
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(self.log_file(node));
        command
    }

    pub fn log_file(&self, node: u64) -> File {
        let path = self.log_path(node);
        OpenOptions::new().create(true).append(true).open(path).expect("a log file")
    }

    /// Starts a node without waiting.
    pub fn start(&mut self, node: u64) {
        let child = self.command(node).spawn().expect("the daemon runs");
        self.register_process(node, child);
    }

    /// Starts all nodes and waits until the cluster is bootstrapped.
    pub fn start_all(&mut self) {
        for node in self.nodes() {
            self.start(node);
        }
        for node in self.nodes() {
            self.wait_for_log(node, "cluster bootstrap complete");
        }
    }

    /// Registers `child` as the process of `node`.
    pub fn register_process(&mut self, node: u64, child: Child) {
        *self.at(node) = Some(child);
    }

    /// Starts a node that is expected to fail at startup. Returns its exit code and last output.
    pub fn refused(&self, node: u64) -> (i32, String) {
        let mut command = self.command(node);
        let mut child = command.stderr(Stdio::piped()).spawn().expect("the daemon runs");
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while child.try_wait().expect("the child process can be waited for").is_none() {
            if Instant::now() > deadline {
                child.kill().expect("the child process can be waited for");
            }
            std::thread::sleep(POLL_INTERVAL);
        }
        let output = child.wait_with_output().expect("the child process can be waited for");
        let stderr = String::from_utf8_lossy(&output.stderr).into_owned();
        let code = output
            .status
            .code()
            .unwrap_or_else(|| panic!("the process did not exit by itself: {stderr}"));
        (code, stderr)
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&mut self, node: u64) {
        if let Some(mut child) = self.at(node).take() {
            child.kill().expect("the child process can be waited for");
            child.wait().expect("the child process can be waited for");
        }
    }

    /// Stops a node with SIGTERM and returns its final state.
    pub fn stop(&mut self, node: u64) -> StoppedState {
        let child = self.at(node).as_mut().expect("the process is running");
        kill_process(Pid::from_child(child), Signal::TERM).expect("the process exists");
        let status = self.wait(node);
        assert_eq!(status.code(), Some(0), "{}", tail(&self.log(node)));
        let log = self.log(node);
        let line = log.lines().rfind(|line| line.contains("\"the node has stopped\""));
        let line: Value = serde_json::from_str(line.expect("the final log line")).expect("JSON");
        StoppedState {
            applied: line["fields"]["applied"].as_u64().expect("a number"),
            state_hash: line["fields"]["state_hash"].as_str().expect("a hash").to_owned(),
        }
    }

    /// Waits for a node's process to exit.
    pub fn wait(&mut self, node: u64) -> ExitStatus {
        let log = self.log_path(node);
        let child = self.at(node).as_mut().expect("the process is running");
        let deadline = Instant::now() + WAIT_TIMEOUT;
        loop {
            if let Some(status) = child.try_wait().expect("the child process can be waited for") {
                *self.at(node) = None;
                return status;
            }
            let log = || tail(&fs::read_to_string(&log).unwrap_or_default());
            assert!(Instant::now() < deadline, "node {node} did not stop: {}", log());
            std::thread::sleep(POLL_INTERVAL);
        }
    }

    /// Returns the node that most recently logged that it leads, and its term. That node may be
    /// dead.
    pub fn leader(&self) -> Option<(u64, u64)> {
        let leads = |node| {
            let log = self.log(node);
            let leader_line =
                |line: &&str| line.contains("\"became leader\"") && line.contains("\"leader\"");
            let line: Value = serde_json::from_str(log.lines().rfind(leader_line)?).ok()?;
            Some((line["fields"]["term"].as_u64()?, node))
        };
        let (term, node) = self.nodes().filter_map(leads).max()?;
        Some((node, term))
    }

    /// Waits until a node has started or exited, and returns whether it is running.
    pub fn wait_for_startup(&mut self, node: u64) -> bool {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while !self.log(node).contains("\"node is running\"") {
            let child = self.at(node).as_mut().expect("the process was started");
            if child.try_wait().expect("the child process can be waited for").is_some() {
                return false;
            }
            assert!(Instant::now() < deadline, "{}", tail(&self.log(node)));
            std::thread::sleep(POLL_INTERVAL);
        }
        true
    }

    /// Stops a node that runs under a tracer. The direct child process is the tracer.
    pub fn stop_traced(&mut self, node: u64) {
        let tracer = self.at(node).as_ref().expect("the process is running").id();
        let children = fs::read_to_string(format!("/proc/{tracer}/task/{tracer}/children"));
        for child in children.expect("the child processes are listed").split_whitespace() {
            kill_process(parse_pid(child), Signal::TERM).expect("the process exists");
        }
        self.wait(node);
    }

    /// Waits until a node's log output contains `text`.
    pub fn wait_for_log(&self, node: u64, text: &str) {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        while !self.log(node).contains(text) {
            let log = || tail(&self.log(node));
            assert!(Instant::now() < deadline, "node {node} did not log `{text}`: {}", log());
            std::thread::sleep(POLL_INTERVAL);
        }
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for child in self.processes.iter_mut().flatten() {
            // The traced process would outlive its tracer.
            let pid = child.id();
            let traced = fs::read_to_string(format!("/proc/{pid}/task/{pid}/children"));
            for traced in traced.unwrap_or_default().split_whitespace() {
                let _ = kill_process(parse_pid(traced), Signal::KILL);
            }
            // The process may already have exited.
            let _ = child.kill();
            let _ = child.wait();
        }
    }
}

fn parse_pid(text: &str) -> Pid {
    text.parse().ok().and_then(Pid::from_raw).expect("a process ID")
}

/// Returns the last lines of a log.
pub fn tail(log: &str) -> String {
    let lines: Vec<_> = log.lines().collect();
    lines[lines.len().saturating_sub(15)..].join("\n")
}

pub fn copy_dir(from: &Path, to: &Path) {
    fs::create_dir_all(to).expect("a folder");
    for entry in fs::read_dir(from).expect("a folder") {
        let entry = entry.expect("an entry");
        let target = to.join(entry.file_name());
        if entry.file_type().expect("a type").is_dir() {
            copy_dir(&entry.path(), &target);
        } else {
            // This also copies the permissions.
            fs::copy(entry.path(), target).expect("a copy");
        }
    }
}
