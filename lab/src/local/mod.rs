//! A cluster of real processes on this machine, for demonstrations, replays and benchmarks.
//!
//! Each node is a process with its own folder, log file and port on loopback. Its standard input is
//! a pipe that this program holds: if this program dies in any way, the nodes stop by themselves.
//! They have a process group of their own, so that a Ctrl-C at the terminal reaches only this
//! program, which then ends them in order.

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
use admin_tui::daemon::Daemon;
use client::{Identity, IdentityError};
use language::{received, tr};
pub(crate) use ports::{Port, bind_any};

/// The principal of the first operator in a local cluster.
pub const OPERATOR: &str = "operator";
/// Time limit for a node to listen, and to stop. Both take a moment; a busy machine may need longer.
const PATIENCE: Duration = Duration::from_secs(60);
/// Interval of checks.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Lines of a node's log shown when it does not start.
const LOG_LINES_SHOWN: usize = 10;

/// The reason why a local cluster does not run.
#[derive(Debug, thiserror::Error)]
pub enum LocalError {
    /// This program cannot start itself again.
    #[error("{}", tr!("this program cannot be found: {error}", error = .0))]
    Myself(io::Error),
    #[error("{path}: {error}")]
    File {
        path: String,
        /// The system's error.
        error: io::Error,
    },
    /// The daemon refused a request.
    #[error("{what}: {said}")]
    Refused {
        /// The request.
        what: String,
        said: String,
    },
    /// A node does not start, or does not stop.
    #[error("{}\n{end}", tr!("node {node} {what}; its log {log} ends with:", node, what, log))]
    Node {
        node: u64,
        /// The step that it does not take.
        what: &'static str,
        log: String,
        /// The last lines of its log.
        end: String,
    },
    /// An identity that was just made cannot be read.
    #[error("{path}: {}", received(&.error.to_string()))]
    Identity { path: String, error: IdentityError },
}

#[derive(Clone, Debug)]
pub struct LocalPlan {
    /// The display name.
    pub name: String,
    /// The site of each node; at most five.
    pub nodes: Vec<SiteId>,
    /// The timing profile for the distance between nodes: city, metro or wan.
    pub profile: &'static str,
    /// Whether clients control log time.
    pub replay: bool,
    /// Lines added to each node.toml.
    pub settings: String,
}

/// A cluster of real processes. Dropping it kills them; [`stop`](Self::stop) ends them in order.
pub struct LocalCluster {
    daemon: Daemon,
    folder: PathBuf,
    sites: Vec<SiteId>,
    endpoints: Vec<String>,
    _ports: Vec<Port>,
    processes: Vec<Option<Child>>,
    /// Exit statuses of the nodes that ended without this cluster stopping them, until they are restarted.
    exits: BTreeMap<u64, ExitStatus>,
}

impl LocalCluster {
    /// Founds a cluster in a folder, which must be empty or not exist yet. No node runs yet.
    pub fn found(daemon: Daemon, folder: &Path, plan: &LocalPlan) -> Result<Self, LocalError> {
        let failed = |path: &Path, error| LocalError::File { path: shown(path), error };
        fs::DirBuilder::new()
            .recursive(true)
            .mode(0o700)
            .create(folder)
            .map_err(|error| failed(folder, error))?;
        let mut text = format!(
            "cluster = {:?}\nadmin = {OPERATOR:?}\nprofile = {:?}\nreplay = {}\n",
            plan.name, plan.profile, plan.replay
        );
        let (mut ports, mut endpoints) = (Vec::new(), Vec::new());
        for site in &plan.nodes {
            let port = Port::take().map_err(|error| failed(Path::new("127.0.0.1"), error))?;
            let address = port.address;
            text += &format!("[[nodes]]\nsite = \"{site}\"\naddress = \"{address}\"\n");
            endpoints.push(address.to_string());
            ports.push(port);
        }
        let path = folder.join("plan.toml");
        fs::write(&path, text).map_err(|error| failed(&path, error))?;
        let mut found = daemon.command("found");
        found.arg("--plan").arg(&path).arg("--out").arg(folder.join("cluster"));
        run(tr!("the cluster was not founded"), &mut found)?;
        let cluster = Self {
            daemon,
            folder: folder.to_owned(),
            sites: plan.nodes.clone(),
            processes: endpoints.iter().map(|_| None).collect(),
            exits: BTreeMap::new(),
            endpoints,
            _ports: ports,
        };
        for node in cluster.nodes() {
            let path = cluster.data(node).join("node.toml");
            let written = fs::read_to_string(&path);
            written
                .and_then(|text| fs::write(&path, format!("{text}{}", plan.settings)))
                .map_err(|error| failed(&path, error))?;
        }
        Ok(cluster)
    }

    pub fn nodes(&self) -> std::ops::RangeInclusive<u64> {
        1..=self.endpoints.len() as u64
    }

    /// The numbers of a site's nodes.
    pub fn nodes_at(&self, site: &SiteId) -> Vec<u64> {
        self.nodes().filter(|node| self.site(*node) == Some(site)).collect()
    }

    pub fn site(&self, node: u64) -> Option<&SiteId> {
        self.sites.get(index(node)?)
    }

    /// The address of a node: host:port.
    pub fn endpoint(&self, node: u64) -> Option<&str> {
        self.endpoints.get(index(node)?).map(String::as_str)
    }

    pub fn folder(&self) -> &Path {
        &self.folder
    }

    pub fn data(&self, node: u64) -> PathBuf {
        self.folder.join(format!("cluster/node-{node}"))
    }

    /// The log file of a node, which all its runs append to.
    pub fn log_path(&self, node: u64) -> PathBuf {
        self.folder.join(format!("node-{node}.log"))
    }

    /// The operator's identity file.
    pub fn operator_path(&self) -> PathBuf {
        self.folder.join("cluster/operator.identity")
    }

    pub fn operator(&self) -> Result<Identity, LocalError> {
        load(&self.operator_path())
    }

    /// The path of a principal's identity file, once it is made.
    pub fn identity_path(&self, principal: &PrincipalId) -> PathBuf {
        self.folder.join(format!("cluster/{principal}.identity"))
    }

    /// The identity of a principal, made on first use.
    pub fn identity(&self, principal: &PrincipalId) -> Result<Identity, LocalError> {
        let path = self.identity_path(principal);
        if !path.exists() {
            let mut issue = self.daemon.command("issue");
            issue.arg("--authority").arg(self.folder.join("cluster/ca.pem"));
            issue.arg("--principal").arg(principal.as_str()).arg("--out").arg(&path);
            for endpoint in &self.endpoints {
                issue.arg("--endpoint").arg(endpoint);
            }
            run(tr!("the identity was not issued"), &mut issue)?;
        }
        load(&path)
    }

    /// Starts a node without waiting. Does nothing if it runs.
    pub fn start(&mut self, node: u64) -> Result<(), LocalError> {
        if self.is_running(node) {
            return Ok(());
        }
        let path = self.log_path(node);
        let failed = |error| LocalError::File { path: shown(&path), error };
        let log: File = OpenOptions::new().create(true).append(true).open(&path).map_err(failed)?;
        let mut command = self.daemon.command("run");
        command.arg("--data").arg(self.data(node)).arg("--stop-at-end-of-input");
        command.args(["--log-format", "json"]);
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log).process_group(0);
        let child = command
            .spawn()
            .map_err(|error| LocalError::File { path: shown(self.daemon.path()), error })?;
        if let Some(place) = self.process(node) {
            *place = Some(child);
        }
        self.exits.remove(&node);
        Ok(())
    }

    /// Starts all nodes, and waits until each of them listens.
    pub fn start_all(&mut self) -> Result<(), LocalError> {
        for node in self.nodes() {
            self.start(node)?;
        }
        let deadline = Instant::now() + PATIENCE;
        for node in self.nodes() {
            while !self.is_up(node)? {
                if Instant::now() > deadline {
                    return Err(self.stuck(node, tr!("does not listen")));
                }
                std::thread::sleep(LOOK_EVERY);
            }
        }
        Ok(())
    }

    /// Whether a started node listens. An error if it has ended.
    pub fn is_up(&mut self, node: u64) -> Result<bool, LocalError> {
        let endpoint = self.endpoint(node).unwrap_or_default();
        if std::net::TcpStream::connect(endpoint).is_ok() {
            return Ok(true);
        }
        match self.is_running(node) {
            true => Ok(false),
            false => Err(self.stuck(node, tr!("does not start"))),
        }
    }

    /// Whether the process of a node runs.
    pub fn is_running(&mut self, node: u64) -> bool {
        let Some(place) = self.process(node) else { return false };
        match place.as_mut().map(Child::try_wait) {
            // If the system cannot say, the process is taken as running.
            Some(Ok(None) | Err(_)) => true,
            Some(Ok(Some(status))) => {
                *place = None;
                self.exits.insert(node, status);
                false
            }
            None => false,
        }
    }

    /// Returns whether the node ended because of a signal from elsewhere, such as `kill`, rather than a crash.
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

    /// The processes of all started nodes that have not been found ended.
    pub fn pids(&self) -> Vec<u32> {
        self.processes.iter().flatten().map(Child::id).collect()
    }

    /// Kills a node as a power cut would: with SIGKILL, without a clean stop.
    pub fn kill(&mut self, node: u64) {
        if let Some(mut child) = self.process(node).and_then(Option::take) {
            // It may have ended by itself.
            let _ = child.kill();
            let _ = child.wait();
        }
    }

    /// Stops all nodes cleanly: each stops when its input closes. Returns when all have ended;
    /// kills those that take too long.
    pub fn stop(&mut self) -> Result<(), LocalError> {
        for child in self.processes.iter_mut().flatten() {
            drop(child.stdin.take());
        }
        let deadline = Instant::now() + PATIENCE;
        let mut late = None;
        for node in self.nodes() {
            while self.is_running(node) {
                if Instant::now() > deadline {
                    late = Some(node);
                    self.kill(node);
                }
                std::thread::sleep(LOOK_EVERY);
            }
        }
        late.map_or(Ok(()), |node| Err(self.stuck(node, tr!("did not stop"))))
    }

    /// Removes all files but the logs.
    pub fn remove_data(&self) -> io::Result<()> {
        fs::remove_dir_all(self.folder.join("cluster"))
    }

    fn process(&mut self, node: u64) -> Option<&mut Option<Child>> {
        self.processes.get_mut(index(node)?)
    }

    /// The error for a node that is stuck, with the end of its log.
    pub fn stuck(&self, node: u64, what: &'static str) -> LocalError {
        let log = self.log_path(node);
        let text = fs::read_to_string(&log).unwrap_or_default();
        let lines: Vec<_> = text.lines().collect();
        let end = lines[lines.len().saturating_sub(LOG_LINES_SHOWN)..].join("\n");
        LocalError::Node { node, what, log: shown(&log), end }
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

fn shown(path: &Path) -> String {
    path.display().to_string()
}

fn load(path: &Path) -> Result<Identity, LocalError> {
    Identity::load(path).map_err(|error| LocalError::Identity { path: shown(path), error })
}

fn run(what: &str, command: &mut Command) -> Result<Output, LocalError> {
    let refused = |said: String| LocalError::Refused { what: what.to_owned(), said };
    let output = command.output().map_err(|error| refused(error.to_string()))?;
    if output.status.success() {
        return Ok(output);
    }
    Err(refused(String::from_utf8_lossy(&output.stderr).trim().to_owned()))
}
