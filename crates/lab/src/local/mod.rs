//! A cluster of real processes on this machine, for demos, replays and benchmarks.
//!
//! Each node has its own directory, log file and loopback port. Its standard input is a pipe held
//! by this process, so the nodes stop if this process dies for any reason. They run in a separate
//! process group, so Ctrl-C reaches only this process, which then stops them gracefully.

pub(crate) mod guard;
mod ports;

use std::collections::BTreeMap;
use std::fs::{self, File, OpenOptions};
use std::io;
use std::os::unix::fs::DirBuilderExt;
use std::os::unix::process::{CommandExt, ExitStatusExt};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::time::{Duration, Instant};

use acd::ids::{PrincipalId, SiteId};
use cli::process::Daemon;
use client::{Identity, IdentityError};
use i18n::{localise_received, tr};

pub(crate) use self::ports::{Port, bind_any};

/// The initial operator principal of a local cluster.
pub const OPERATOR: &str = "operator";
/// Timeout for a node to start listening or to stop, generous for busy machines.
const NODE_TIMEOUT: Duration = Duration::from_secs(60);
/// The interval at which a starting or stopping node process is polled.
const POLL_INTERVAL: Duration = Duration::from_millis(20);
/// Number of log lines shown when a node fails to start.
const LOG_LINES_SHOWN: usize = 10;

/// An error running a local cluster.
#[derive(Debug, thiserror::Error)]
pub enum LocalError {
    /// The current executable could not be located.
    #[error("{}", tr!("local-binary-not-found", error = .0))]
    CurrentExe(io::Error),
    #[error("{path}: {error}")]
    File {
        path: String,
        /// The I/O error.
        error: io::Error,
    },
    /// A daemon subcommand failed.
    #[error("{what}: {said}")]
    CommandFailed {
        /// A description of the operation that failed.
        what: String,
        said: String,
    },
    /// A node failed to start or stop.
    #[error("{}\n{end}", tr!("local-node-failed", node, what, log))]
    Node {
        node: u64,
        /// What the node failed to do.
        what: &'static str,
        log: String,
        /// The last lines of the node's log.
        end: String,
    },
    /// A newly issued identity could not be read.
    #[error("{path}: {}", localise_received(&.error.to_string()))]
    Identity { path: String, error: IdentityError },
}

#[derive(Clone, Debug)]
pub struct LocalPlan {
    /// The display name.
    pub name: String,
    /// The site of each node. There are at most five nodes.
    pub nodes: Vec<SiteId>,
    /// The timing profile: `city`, `metro` or `wan`.
    pub profile: &'static str,
    /// Whether clients control the cluster's clock (log time), as a replay requires.
    pub replay: bool,
    /// Lines appended to each node.toml.
    pub settings: String,
}

/// A cluster of real processes. Dropping it kills them; [`stop`](Self::stop) stops them gracefully.
pub struct LocalCluster {
    daemon: Daemon,
    dir: PathBuf,
    sites: Vec<SiteId>,
    endpoints: Vec<String>,
    _ports: Vec<Port>,
    processes: Vec<Option<Child>>,
    /// Exit statuses of nodes that exited on their own, kept until they are restarted.
    exits: BTreeMap<u64, ExitStatus>,
}

impl LocalCluster {
    /// Bootstraps a cluster in `dir`, which must be empty or absent. Does not start any node.
    pub fn bootstrap(daemon: Daemon, dir: &Path, plan: &LocalPlan) -> Result<Self, LocalError> {
        let failed = |path: &Path, error| LocalError::File { path: display_path(path), error };
        fs::DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(dir)
            .map_err(|error| failed(dir, error))?;
        let mut text = format!(
            "cluster = {:?}\nadmin = {OPERATOR:?}\nprofile = {:?}\nreplay = {}\n",
            plan.name, plan.profile, plan.replay
        );
        let (mut ports, mut endpoints) = (Vec::new(), Vec::new());
        for site in &plan.nodes {
            let port = Port::reserve().map_err(|error| failed(Path::new("127.0.0.1"), error))?;
            let address = port.address;
            text += &format!("[[nodes]]\nsite = \"{site}\"\naddress = \"{address}\"\n");
            endpoints.push(address.to_string());
            ports.push(port);
        }
        let path = dir.join("plan.toml");
        fs::write(&path, text).map_err(|error| failed(&path, error))?;
        let mut found = daemon.command("found");
        found.arg("--plan").arg(&path).arg("--out").arg(dir.join("cluster"));
        run(tr!("local-bootstrap-failed"), &mut found)?;
        let cluster = Self {
            daemon,
            dir: dir.to_owned(),
            sites: plan.nodes.clone(),
            processes: endpoints.iter().map(|_| None).collect(),
            exits: BTreeMap::new(),
            endpoints,
            _ports: ports,
        };
        for node in cluster.nodes() {
            let path = cluster.data_dir(node).join("node.toml");
            let written = fs::read_to_string(&path);
            written
                .and_then(|text| fs::write(&path, format!("{text}{}", plan.settings)))
                .map_err(|error| failed(&path, error))?;
        }
        Ok(cluster)
    }

    /// Gives every node the CA key, so that its backups include it.
    pub fn install_ca_key(&self) -> Result<(), LocalError> {
        self.nodes().try_for_each(|node| {
            let path = self.data_dir(node).join("authority.pem");
            let copied = fs::copy(self.dir.join("cluster/ca.pem"), &path);
            copied.map(drop).map_err(|error| LocalError::File { path: display_path(&path), error })
        })
    }

    pub fn nodes(&self) -> std::ops::RangeInclusive<u64> {
        1..=self.endpoints.len() as u64
    }

    /// Returns the ids of a site's nodes.
    pub fn nodes_at(&self, site: &SiteId) -> Vec<u64> {
        self.nodes().filter(|node| self.site(*node) == Some(site)).collect()
    }

    pub fn site(&self, node: u64) -> Option<&SiteId> {
        self.sites.get(index(node)?)
    }

    /// Returns a node's `host:port` address.
    pub fn endpoint(&self, node: u64) -> Option<&str> {
        self.endpoints.get(index(node)?).map(String::as_str)
    }

    pub fn dir(&self) -> &Path {
        &self.dir
    }

    pub fn data_dir(&self, node: u64) -> PathBuf {
        self.dir.join(format!("cluster/node-{node}"))
    }

    /// Returns the path of a node's log file, which persists across restarts.
    pub fn log_path(&self, node: u64) -> PathBuf {
        self.dir.join(format!("node-{node}.log"))
    }

    /// Returns the path of the operator's identity file.
    pub fn operator_path(&self) -> PathBuf {
        self.dir.join("cluster/operator.identity")
    }

    pub fn operator(&self) -> Result<Identity, LocalError> {
        load(&self.operator_path())
    }

    /// Returns the path of a principal's identity file, which may not exist yet.
    pub fn identity_path(&self, principal: &PrincipalId) -> PathBuf {
        self.dir.join(format!("cluster/{principal}.identity"))
    }

    /// Returns a principal's identity, issuing it on first use.
    pub fn identity(&self, principal: &PrincipalId) -> Result<Identity, LocalError> {
        let path = self.identity_path(principal);
        if !path.exists() {
            let mut issue = self.daemon.command("issue");
            issue.arg("--authority").arg(self.dir.join("cluster/ca.pem"));
            issue.arg("--principal").arg(principal.as_str()).arg("--out").arg(&path);
            for endpoint in &self.endpoints {
                issue.arg("--endpoint").arg(endpoint);
            }
            run(tr!("issue-identity-failed"), &mut issue)?;
        }
        load(&path)
    }

    /// Starts a node without waiting for it. Does nothing if it is running.
    pub fn start(&mut self, node: u64) -> Result<(), LocalError> {
        if self.is_running(node) {
            return Ok(());
        }
        let path = self.log_path(node);
        let failed = |error| LocalError::File { path: display_path(&path), error };
        let log: File = OpenOptions::new().create(true).append(true).open(&path).map_err(failed)?;
        let mut command = self.daemon.command("run");
        command.arg("--data").arg(self.data_dir(node)).arg("--stop-at-end-of-input");
        command.args(["--log-format", "json"]);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log).process_group(0);
        let child = command
            .spawn()
            .map_err(|error| LocalError::File { path: display_path(self.daemon.path()), error })?;
        if let Some(place) = self.process(node) {
            *place = Some(child);
        }
        self.exits.remove(&node);
        Ok(())
    }

    /// Starts all nodes and waits until they are listening.
    pub fn start_all(&mut self) -> Result<(), LocalError> {
        for node in self.nodes() {
            self.start(node)?;
        }
        let deadline = Instant::now() + NODE_TIMEOUT;
        for node in self.nodes() {
            while !self.is_up(node)? {
                if Instant::now() > deadline {
                    return Err(self.stuck_error(node, tr!("demo-node-not-listening")));
                }
                std::thread::sleep(POLL_INTERVAL);
            }
        }
        Ok(())
    }

    /// Returns whether a started node is listening. Fails if it has exited.
    pub fn is_up(&mut self, node: u64) -> Result<bool, LocalError> {
        let endpoint = self.endpoint(node).unwrap_or_default();
        if std::net::TcpStream::connect(endpoint).is_ok() {
            return Ok(true);
        }
        match self.is_running(node) {
            true => Ok(false),
            false => Err(self.stuck_error(node, tr!("local-node-start-failed"))),
        }
    }

    /// Returns whether a node's process is running.
    pub fn is_running(&mut self, node: u64) -> bool {
        let Some(place) = self.process(node) else { return false };
        match place.as_mut().map(Child::try_wait) {
            // If the status is unavailable, assume that the process is running.
            Some(Ok(None) | Err(_)) => true,
            Some(Ok(Some(status))) => {
                *place = None;
                self.exits.insert(node, status);
                false
            }
            None => false,
        }
    }

    /// Returns whether the node exited because of an external signal, such as `kill`, rather than a
    /// crash.
    pub fn was_stopped_externally(&mut self, node: u64) -> bool {
        const SIGINT: i32 = 2;
        const SIGKILL: i32 = 9;
        const SIGTERM: i32 = 15;
        // Once it has started, a node handles SIGINT and SIGTERM and exits with 0.
        !self.is_running(node)
            && self.exits.get(&node).is_some_and(|status| {
                status.success() || matches!(status.signal(), Some(SIGINT | SIGKILL | SIGTERM))
            })
    }

    /// Returns the process ids of all started nodes not known to have exited.
    pub fn pids(&self) -> Vec<u32> {
        self.processes.iter().flatten().map(Child::id).collect()
    }

    /// Kills a node with SIGKILL, simulating a power cut.
    pub fn kill(&mut self, node: u64) {
        if let Some(mut child) = self.process(node).and_then(Option::take) {
            // The node may have exited already.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Stops all nodes gracefully by closing their input, and waits for them. Kills any that time
    /// out.
    pub fn stop(&mut self) -> Result<(), LocalError> {
        for child in self.processes.iter_mut().flatten() {
            drop(child.stdin.take());
        }
        let deadline = Instant::now() + NODE_TIMEOUT;
        let mut late = None;
        for node in self.nodes() {
            while self.is_running(node) {
                if Instant::now() > deadline {
                    late = Some(node);
                    self.kill(node);
                }
                std::thread::sleep(POLL_INTERVAL);
            }
        }
        late.map_or(Ok(()), |node| Err(self.stuck_error(node, tr!("local-node-stop-failed"))))
    }

    /// Removes all files except the logs.
    pub fn remove_data(&self) -> io::Result<()> {
        fs::remove_dir_all(self.dir.join("cluster"))
    }

    fn process(&mut self, node: u64) -> Option<&mut Option<Child>> {
        self.processes.get_mut(index(node)?)
    }

    /// Returns the error for a stuck node, including the tail of its log.
    pub fn stuck_error(&self, node: u64, what: &'static str) -> LocalError {
        let log = self.log_path(node);
        let text = fs::read_to_string(&log).unwrap_or_default();
        let lines: Vec<_> = text.lines().collect();
        let end = lines[lines.len().saturating_sub(LOG_LINES_SHOWN)..].join("\n");
        LocalError::Node { node, what, log: display_path(&log), end }
    }
}

impl Drop for LocalCluster {
    fn drop(&mut self) {
        for node in self.nodes() {
            self.kill(node);
        }
    }
}

fn index(node: u64) -> Option<usize> {
    usize::try_from(node.checked_sub(1)?).ok()
}

fn display_path(path: &Path) -> String {
    path.display().to_string()
}

fn load(path: &Path) -> Result<Identity, LocalError> {
    Identity::load(path).map_err(|error| LocalError::Identity { path: display_path(path), error })
}

fn run(what: &str, command: &mut Command) -> Result<Output, LocalError> {
    let refused = |said: String| LocalError::CommandFailed { what: what.to_owned(), said };
    let output = command.output().map_err(|error| refused(error.to_string()))?;
    if output.status.success() {
        return Ok(output);
    }
    Err(refused(String::from_utf8_lossy(&output.stderr).trim().to_owned()))
}
