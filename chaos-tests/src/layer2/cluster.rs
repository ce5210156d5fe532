//! A cluster of real daemon processes that can be started, killed, paused, and given full disks or
//! skewed clocks.

use std::fs::{self, OpenOptions};
use std::io;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::{Mutex, MutexGuard, PoisonError};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};

use super::RunError;
use super::clock::Clocks;
use super::net::{SITES, listen_address, nodes, proxy_address, site_of};

/// Principal ID of the operator created when the cluster is bootstrapped.
pub const ADMIN: &str = "admin";
/// Time limit for a node to stop.
const STOP_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Number of node log lines included in errors.
const LINES_SHOWN: usize = 8;
/// File size limit that simulates a full disk, in bytes. Smaller than any log.
const FULL_DISK_BYTES: u32 = 4_096;

/// A node's process and the thread that copies its output to a file.
struct Process {
    child: Child,
    log_writer: JoinHandle<()>,
}

/// A cluster of real node processes, which are killed on drop.
pub struct Cluster {
    daemon: PathBuf,
    dir: PathBuf,
    clocks: Clocks,
    /// Processes in node order, starting with node 1.
    processes: Mutex<Vec<Option<Process>>>,
}

impl Cluster {
    /// Bootstraps a cluster of five nodes at three sites and adds `settings` to each `node.toml`.
    /// Does not start the nodes.
    ///
    /// # Errors
    ///
    /// Returns an error if the daemon fails or the files cannot be written.
    pub fn bootstrap(
        daemon: PathBuf,
        dir: &Path,
        profile: &str,
        settings: &str,
    ) -> Result<Self, RunError> {
        fs::create_dir_all(dir)?;
        let mut plan =
            format!("cluster = \"Layer 2\"\nadmin = \"{ADMIN}\"\nprofile = \"{profile}\"\n");
        for node in nodes() {
            let (site, front, own) =
                (SITES[site_of(node)], proxy_address(node), listen_address(node));
            plan += &format!(
                "[[nodes]]\nsite = \"{site}\"\naddress = \"{front}\"\nlisten = \"{own}\"\n"
            );
        }
        let written = dir.join("plan.toml");
        fs::write(&written, plan)?;
        let mut found = Command::new(&daemon);
        found.args(["found", "--plan"]).arg(&written).arg("--out").arg(dir.join("cluster"));
        let output = found.output()?;
        if !output.status.success() {
            let stderr = String::from_utf8_lossy(&output.stderr);
            return Err(RunError(format!("the cluster failed to bootstrap: {stderr}")));
        }
        let processes = nodes().map(|_| None).collect();
        let cluster = Self {
            daemon,
            dir: dir.to_owned(),
            clocks: Clocks::new(dir, nodes())?,
            processes: Mutex::new(processes),
        };
        for node in nodes() {
            let path = cluster.data_dir(node).join("node.toml");
            let text = fs::read_to_string(&path)?;
            // The proxy identifies the node by its source address.
            let source = format!("source = \"{}\"\n", listen_address(node).ip());
            fs::write(&path, format!("{source}{text}{settings}"))?;
        }
        Ok(cluster)
    }

    pub fn bootstrap_dir(&self) -> PathBuf {
        self.dir.join("cluster")
    }

    pub fn data_dir(&self, node: u64) -> PathBuf {
        self.bootstrap_dir().join(format!("node-{node}"))
    }

    fn log_path(&self, node: u64) -> PathBuf {
        self.dir.join(format!("node-{node}.log"))
    }

    /// Returns everything that a node's process has printed, across all restarts.
    pub fn output(&self, node: u64) -> String {
        // The file may not exist yet.
        fs::read_to_string(self.log_path(node)).unwrap_or_default()
    }

    /// Returns the last lines of a node's output.
    pub fn output_tail(&self, node: u64) -> String {
        let stderr = self.output(node);
        let lines: Vec<_> = stderr.lines().collect();
        lines[lines.len().saturating_sub(LINES_SHOWN)..].join("\n")
    }

    /// Returns the nodes' adjustable clocks.
    pub fn clocks(&self) -> &Clocks {
        &self.clocks
    }

    fn processes(&self) -> MutexGuard<'_, Vec<Option<Process>>> {
        // Ignore poisoning: the data is consistent after every statement.
        self.processes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Starts a stopped node.
    ///
    /// # Errors
    ///
    /// Returns an error if the process cannot be spawned.
    pub fn start(&self, node: u64) -> Result<(), RunError> {
        let mut command = Command::new("sh");
        // With SIGXFSZ ignored, exceeding the file size limit fails the write, as on a full disk.
        command.args(["-c", "trap '' XFSZ; exec \"$0\" \"$@\""]).arg(&self.daemon);
        command.args(["run", "--stop-at-end-of-input", "--log-format", "json", "--data"]);
        command.arg(self.data_dir(node));
        command.env_remove("QUORUMCALL_LOG").env_remove("MIMALLOC_ALLOW_THP");
        self.clocks.apply_to(node, &mut command);
        // Use a pipe rather than a file, so that output is not subject to the node's file size
        // limit.
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::piped());
        let mut log = OpenOptions::new().create(true).append(true).open(self.log_path(node))?;
        let mut child = command.spawn()?;
        let output = child.stderr.take();
        let log_writer = std::thread::spawn(move || {
            if let Some(mut output) = output {
                // Output that cannot be written is dropped; the node continues.
                let _ = io::copy(&mut output, &mut log);
            }
        });
        self.processes()[node as usize - 1] = Some(Process { child, log_writer });
        Ok(())
    }

    /// Returns whether a node's process is running.
    pub fn is_running(&self, node: u64) -> bool {
        let mut processes = self.processes();
        let process = &mut processes[node as usize - 1];
        process.as_mut().is_some_and(|process| matches!(process.child.try_wait(), Ok(None)))
    }

    /// Kills a node with SIGKILL.
    pub fn kill(&self, node: u64) {
        let process = self.processes()[node as usize - 1].take();
        if let Some(mut process) = process {
            // The process may already have exited.
            let _ = process.child.kill();
            let _ = process.child.wait();
            let _ = process.log_writer.join();
        }
    }

    fn pid(&self, node: u64) -> Result<Pid, RunError> {
        match &self.processes()[node as usize - 1] {
            Some(process) => Ok(Pid::from_child(&process.child)),
            None => Err(RunError(format!("node {node} is not running"))),
        }
    }

    fn signal(&self, node: u64, signal: Signal) -> Result<(), RunError> {
        kill_process(self.pid(node)?, signal)
            .map_err(|error| RunError(format!("cannot send {signal:?} to node {node}: {error}")))
    }

    /// Pauses a node with SIGSTOP, which it cannot intercept.
    ///
    /// # Errors
    ///
    /// Returns an error if the node is not running.
    pub fn pause(&self, node: u64) -> Result<(), RunError> {
        self.signal(node, Signal::STOP)
    }

    /// Resumes a node with SIGCONT.
    ///
    /// # Errors
    ///
    /// Returns an error if the node is not running.
    pub fn resume(&self, node: u64) -> Result<(), RunError> {
        self.signal(node, Signal::CONT)
    }

    /// Simulates a full disk by preventing the node's files from growing.
    ///
    /// # Errors
    ///
    /// Returns an error if the node is not running or `prlimit` (util-linux) is not installed.
    pub fn fill_disk(&self, node: u64) -> Result<(), RunError> {
        let mut limit = Command::new("prlimit");
        limit.arg(format!("--fsize={FULL_DISK_BYTES}:")).arg("--pid");
        let output = limit.arg(self.pid(node)?.as_raw_nonzero().to_string()).output()?;
        if output.status.success() {
            return Ok(());
        }
        Err(RunError(format!("{limit:?}: {}", String::from_utf8_lossy(&output.stderr))))
    }

    /// Waits for a node to exit and returns its exit code, or `None` if it is still running or was
    /// killed.
    pub async fn wait_for_exit(&self, node: u64, timeout: Duration) -> Option<i32> {
        let until = Instant::now() + timeout;
        loop {
            let ended = {
                let mut processes = self.processes();
                let process = processes[node as usize - 1].as_mut()?;
                process.child.try_wait().ok().flatten()
            };
            if let Some(status) = ended {
                // This also waits for the remaining output to be written.
                self.kill(node);
                return status.code();
            }
            if Instant::now() > until {
                return None;
            }
            tokio::time::sleep(POLL_INTERVAL).await;
        }
    }

    /// Waits until every node has printed `expected`.
    ///
    /// # Errors
    ///
    /// Returns an error that names the first node that did not do so within `timeout`, with its
    /// last output.
    pub async fn wait_for_output(&self, expected: &str, timeout: Duration) -> Result<(), RunError> {
        let until = Instant::now() + timeout;
        for node in nodes() {
            while !self.output(node).contains(expected) {
                if Instant::now() > until || !self.is_running(node) {
                    let last = self.output_tail(node);
                    return Err(RunError(format!("node {node} did not log `{expected}`: {last}")));
                }
                tokio::time::sleep(POLL_INTERVAL).await;
            }
        }
        Ok(())
    }

    /// Stops all nodes gracefully.
    ///
    /// # Errors
    ///
    /// Returns an error that names the first node that did not stop cleanly.
    pub async fn stop(&self) -> Result<(), RunError> {
        for process in self.processes().iter_mut().flatten() {
            drop(process.child.stdin.take());
        }
        let mut first_error = None;
        for node in nodes() {
            if self.wait_for_exit(node, STOP_TIMEOUT).await != Some(0) {
                let last = self.output_tail(node);
                first_error.get_or_insert(RunError(format!(
                    "node {node} did not shut down cleanly: {last}"
                )));
                self.kill(node);
            }
        }
        first_error.map_or(Ok(()), Err)
    }
}

impl Drop for Cluster {
    fn drop(&mut self) {
        for node in nodes() {
            self.kill(node);
        }
    }
}
