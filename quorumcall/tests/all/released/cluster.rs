//! Runs a cluster on the data directories that an earlier release wrote.

use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};
use std::time::{Duration, Instant};

use client::{Client, Identity};
use serde_json::Value;

use super::DIR;
use crate::sites::{Operator, TEST_TIMEOUT, text, with_long_timeout};
use crate::world::{EXTERNAL_CAS_FILE, json};

pub const NODES: [u64; 3] = [1, 2, 3];

/// Returns the path of the binary under test.
pub fn current_binary() -> &'static Path {
    test_support::quorumcall_binary().as_ref()
}

/// Returns a node's address in the fixtures from feature level 3.
pub fn endpoint(node: u64) -> String {
    format!("127.66.90.{node}:7800")
}

/// Builds the command `node SUBCOMMAND` for the node in `data_dir`.
pub fn node_command(binary: &Path, subcommand: &str, data_dir: &Path) -> Command {
    let mut command = Command::new(binary);
    command.args(["node", subcommand, "--data"]).arg(data_dir);
    command
}

/// Unpacks `FIXTURE.tar.gz` into `dir`.
pub fn unpack_into(fixture: &str, dir: &Path) {
    let mut tar = Command::new("tar");
    tar.arg("-xmf").arg(format!("{DIR}/{fixture}.tar.gz")).arg("-C").arg(dir);
    assert!(tar.status().expect("tar").success());
}

/// A three-node cluster whose data was written by an earlier release. Dropping it kills the nodes.
pub struct ReleasedCluster {
    /// The unpacked archive, and the nodes' logs.
    pub dir: PathBuf,
    pub operator: Operator,
    nodes: BTreeMap<u64, Child>,
}

impl Drop for ReleasedCluster {
    fn drop(&mut self) {
        for node in self.nodes.values_mut() {
            // The process may already have exited.
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

impl ReleasedCluster {
    /// Unpacks `FIXTURE.tar.gz` without starting the nodes. They are switched to WAN timing, since
    /// shorter timeouts make sites suspect or trigger elections on a busy machine.
    pub fn unpack(fixture: &str) -> Self {
        let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), &format!("released-{fixture}"));
        unpack_into(fixture, &dir);
        let operator = Operator::at(dir.join("cluster/operator.identity"));
        let cluster = Self { dir, operator, nodes: BTreeMap::new() };
        for node in NODES {
            let path = cluster.data_dir(node).join("node.toml");
            let settings = fs::read_to_string(&path).expect("the node's settings");
            let settings = settings.replace("\"city\"", "\"wan\"").replace("\"metro\"", "\"wan\"");
            fs::write(&path, settings).expect("a file");
        }
        cluster
    }

    /// Unpacks `fixture` and starts its nodes from `binary`.
    pub fn start(binary: &Path, fixture: &str) -> Self {
        let mut cluster = Self::unpack(fixture);
        cluster.start_all(binary);
        cluster
    }

    /// Asserts that `node check` reports for every node what the release did, then starts the nodes
    /// from the current binary.
    pub fn check_and_start(mut self) -> Self {
        for node in NODES {
            let new = self.check(current_binary(), node);
            let mut old = json(&self.recorded(&format!("check-{node}")));
            old["folder"] = new["folder"].clone();
            // Releases before feature level 5 do not report this key.
            if old.get("islands").is_none() {
                old["islands"] = Value::Array(Vec::new());
            }
            assert_eq!(old, new, "the same entries, state, records and members");
        }
        self.start_all(current_binary());
        self.wait_for_lost_agents();
        self
    }

    pub fn data_dir(&self, node: u64) -> PathBuf {
        self.dir.join(format!("cluster/node-{node}"))
    }

    /// Returns a file of the release's recorded output.
    pub fn recorded(&self, name: &str) -> String {
        fs::read_to_string(self.dir.join("said").join(name)).expect("the recorded output exists")
    }

    /// Asserts that `binary` finds no fault in a stopped node's files, and returns its report.
    pub fn check(&self, binary: &Path, node: u64) -> Value {
        let mut check = node_command(binary, "check", &self.data_dir(node));
        let output = check.args(["-o", "json"]).output().expect("the binary starts");
        assert!(output.status.success(), "node {node}: {output:?}");
        json(text(&output.stdout))
    }

    pub fn start_node(&mut self, binary: &Path, node: u64) {
        let log = self.dir.join(format!("node-{node}.log"));
        let log = File::options().create(true).append(true).open(log).expect("writable");
        let mut run = node_command(binary, "run", &self.data_dir(node));
        run.env("SSL_CERT_FILE", self.dir.join(EXTERNAL_CAS_FILE));
        run.arg("--stop-at-end-of-input").stdin(Stdio::piped()).stderr(log);
        self.nodes.insert(node, run.spawn().expect("the binary starts"));
    }

    /// Shuts down `nodes` gracefully, and waits for them to exit.
    pub fn stop(&mut self, nodes: &[u64]) {
        for node in nodes {
            self.nodes.get_mut(node).expect("a started node").stdin = None;
        }
        for node in nodes {
            let process = self.nodes.get_mut(node).expect("a started node");
            let status = wait_for(TEST_TIMEOUT, || {
                process.try_wait().expect("a child").ok_or(format!("node {node} is still running"))
            });
            assert!(status.success(), "node {node}: {status}");
        }
    }

    /// Starts all nodes from `binary`, and waits until their sites are reachable.
    pub fn start_all(&mut self, binary: &Path) {
        NODES.into_iter().for_each(|node| self.start_node(binary, node));
        self.operator.watch_until(&["cluster", "status", "--linearizable"], |status| {
            let sites = status["sites"].as_array().expect("sites");
            // One site requires a manual return, which the tests do not perform.
            let is_back = |site: &Value| {
                site["state"] == "active"
                    || site["state"] == "returning" && site["returns_ms"].is_null()
            };
            are_all_replicating(status)
                && sites.iter().all(|site| is_back(site) && site["silent"] == false)
        });
    }

    /// Waits until the agents who were ready when the earlier release shut down have been reported
    /// as lost by their nodes, and log time has reached the present. It resumes from the time of
    /// the shutdown until the nodes have compared clocks.
    pub fn wait_for_lost_agents(&self) {
        let now_ms = jiff::Timestamp::now().as_millisecond();
        let ready = ["agent", "list", "--presence", "ready", "--linearizable"];
        self.operator.watch_until(&ready, |json| {
            json["agents"].as_array().is_some_and(Vec::is_empty)
                && json["freshness"]["now_ms"].as_i64() >= Some(now_ms)
        });
    }

    /// Waits until every node has applied all committed entries.
    pub fn catch_up(&self) {
        for node in NODES {
            let read = ["site", "list", "--linearizable", "--endpoint", &endpoint(node)];
            self.operator.watch_until(&read, |json| json["freshness"]["node"] == node);
        }
    }

    /// Makes every node write a snapshot and its pending records and events, by taking backups.
    pub fn take_snapshots(&self) {
        for node in NODES.map(endpoint) {
            self.run_ok(&format!(
                "snapshot save new.qc --without-authority --clear-text --force --endpoint {node}"
            ));
        }
    }

    /// Waits until all nodes support the next feature level, and raises the cluster to it.
    pub fn finalise_upgrade(&self) {
        let finalise = ["cluster", "finalize-upgrade", "--yes", "--reason", "test"];
        self.operator.retry_until(&finalise, |output| output.status.success());
    }

    /// Runs a CLI command line in `tests/released`, so that relative file names refer to fixtures.
    pub fn run_line(&self, line: &str) -> Output {
        self.run_in(DIR.as_ref(), line)
    }

    /// Runs a CLI command line in `dir`, with a timeout that suits a busy machine.
    pub fn run_in(&self, dir: &Path, line: &str) -> Output {
        let args: Vec<_> = line.split(' ').collect();
        let args = if args.contains(&"--timeout") { args } else { with_long_timeout(&args) };
        let mut command = self.operator.command(&args);
        // Hides the contexts of the user who runs the tests.
        command.env("XDG_CONFIG_HOME", &self.dir);
        command.current_dir(dir).output().expect("the binary starts")
    }

    /// Runs a CLI command line in [`dir`](Self::dir), asserts that it succeeds, and returns its
    /// stdout.
    pub fn run_ok(&self, line: &str) -> String {
        let output = self.run_in(&self.dir, line);
        assert!(output.status.success(), "{line}: {output:?}");
        text(&output.stdout).to_owned()
    }

    /// Issues an identity for `principal`, and returns its path. Requires a fixture with the CA key.
    pub fn issue_identity(&self, principal: &str) -> PathBuf {
        let path = self.dir.join(format!("{principal}.identity"));
        if !path.exists() {
            let mut issue = Command::new(current_binary());
            issue.args([
                "node",
                "issue",
                "--authority",
                "cluster/ca.pem",
                "--principal",
                principal,
            ]);
            issue.args(["--endpoint", &endpoint(1)]);
            let output = issue.arg("--out").arg(&path).current_dir(&self.dir).output();
            assert!(output.as_ref().is_ok_and(|output| output.status.success()), "{output:?}");
        }
        path
    }

    /// Runs `calls` with a gRPC client of `principal` that uses only `node`.
    pub fn with_client<T>(
        &self,
        principal: &str,
        node: u64,
        calls: impl AsyncFnOnce(Client) -> T,
    ) -> T {
        let identity = Identity::load(&self.issue_identity(principal)).expect("an identity");
        tokio::runtime::Runtime::new().expect("a runtime").block_on(async {
            calls(Client::only_at(&identity, &[endpoint(node)], TEST_TIMEOUT).expect("a client"))
                .await
        })
    }
}

/// Returns whether the output of `cluster status` shows every node as the leader or a follower.
pub fn are_all_replicating(status: &Value) -> bool {
    let nodes = status["nodes"].as_array().expect("nodes");
    nodes.iter().all(|node| node["state"] == "leading" || node["state"] == "following")
}

/// Polls `probe` until it succeeds. Panics with its latest error after `timeout`.
pub fn wait_for<T>(timeout: Duration, mut probe: impl FnMut() -> Result<T, String>) -> T {
    let start = Instant::now();
    loop {
        match probe() {
            Ok(value) => return value,
            Err(state) => assert!(start.elapsed() < timeout, "{state}"),
        }
        test_support::back_off(start);
    }
}
