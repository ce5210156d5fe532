//! Fixture: a cluster of real processes, built as the guide describes with one command per site.

use std::net::{Ipv4Addr, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

pub use crate::sites::{TEST_TIMEOUT, with_long_timeout};

/// Name of the optional file with the external CA certificates that nodes trust.
pub const EXTERNAL_CAS_FILE: &str = "authorities.pem";

/// A test cluster with its own loopback address and one directory for all nodes.
pub struct World {
    dir: PathBuf,
    /// The running node processes, each with the name of its data directory.
    pub nodes: Vec<(String, Child)>,
    /// The operator's identity file.
    pub identity: PathBuf,
    /// The node address for operator commands, or `None` to use the addresses in the identity file.
    pub endpoint: Option<String>,
}

impl Drop for World {
    fn drop(&mut self) {
        for (_, node) in &mut self.nodes {
            // The process may already have exited.
            let _ = node.kill();
            let _ = node.wait();
        }
    }
}

pub fn text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("UTF-8")
}

pub fn json(text: &str) -> Value {
    serde_json::from_str(text).unwrap_or_else(|error| panic!("{error}: {text}"))
}

/// Asserts that a command succeeded and returns its stdout.
pub fn expect_success(output: Output) -> String {
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    text(&output.stdout).to_owned()
}

/// Returns the loopback IP address reserved for this test process.
pub fn loopback_ip() -> Ipv4Addr {
    match cfg!(target_os = "linux") {
        true => {
            let [_, _, high, low] = std::process::id().to_be_bytes();
            Ipv4Addr::new(127, 79, high, low)
        }
        false => Ipv4Addr::LOCALHOST,
    }
}

/// Reserves a free port on this test process's loopback address, and returns the socket address.
pub fn reserve_address() -> String {
    test_support::address(loopback_ip()).to_string()
}

pub fn wait_until(what: &str, mut condition: impl FnMut() -> bool) {
    let started = Instant::now();
    while !condition() {
        assert!(started.elapsed() < TEST_TIMEOUT, "timed out: {what}");
        thread::sleep(Duration::from_millis(100));
    }
}

/// Waits until `address` accepts connections.
pub fn wait_for_listener(address: &str) {
    let start = Instant::now();
    while TcpStream::connect(address).is_err() {
        assert!(start.elapsed() < TEST_TIMEOUT, "nothing is listening at {address}");
        thread::sleep(Duration::from_millis(20));
    }
}

/// Returns the IDs of the voting nodes in the JSON output of `cluster status`.
pub fn voters(status: &Value) -> Vec<u64> {
    let nodes = status["nodes"].as_array().expect("nodes").iter();
    let voting = nodes.filter(|node| node["role"] == "voter");
    voting.map(|node| node["id"].as_u64().expect("a number")).collect()
}

impl World {
    /// Bootstraps a single-node cluster with the WAN profile. A faster profile causes repeated
    /// elections on a busy machine.
    pub fn bootstrap_single(name: &str) -> Self {
        Self::bootstrap_with_profile(name, "wan")
    }

    /// Bootstraps a single-node cluster with the given timing profile, for tests that measure
    /// failover time.
    pub fn bootstrap_with_profile(name: &str, profile: &str) -> Self {
        let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), name);
        let identity = dir.join("kyiv/operator.identity");
        let mut world = Self { dir, nodes: Vec::new(), identity, endpoint: None };
        let listen = reserve_address();
        // Mimic a freshly formatted dedicated disk.
        std::fs::create_dir_all(world.data_path("kyiv/lost+found")).expect("a folder");
        let init = ["init", "--cluster", "Three cities", "--site", "kyiv", "--listen", &listen];
        expect_success(
            world.run_node_command(&[&init[..], &["--profile", profile]].concat(), "kyiv"),
        );
        world.start(&["run"], "kyiv");
        world.wait_for_status("the first one leads", |status| status["leader"] == 1);
        world
    }

    pub fn data_path(&self, name: &str) -> PathBuf {
        self.dir.join(name)
    }

    fn command(&self, args: &[&str], data: &str) -> Command {
        let mut command = Command::new(test_support::quorumcall_binary());
        command.arg("node").args(args).arg("--data").arg(self.data_path(data));
        // Provide a runtime directory, as systemd does.
        let run = self.data_path(&format!("{data}.run"));
        std::fs::create_dir_all(&run).expect("a folder");
        command.env("RUNTIME_DIRECTORY", run);
        command.env("SSL_CERT_FILE", self.data_path(EXTERNAL_CAS_FILE));
        command
    }

    /// Runs `quorumcall node` with `args` on the data directory `dir_name`, and waits for it to
    /// exit.
    pub fn run_node_command(&self, args: &[&str], dir_name: &str) -> Output {
        self.command(args, dir_name).output().expect("the process starts")
    }

    /// Starts a node in the background, with its output redirected to files.
    pub fn start(&mut self, args: &[&str], dir_name: &str) {
        let file = |kind: &str| {
            let path = self.data_path(&format!("{dir_name}.{kind}"));
            Stdio::from(std::fs::File::create(path).expect("a file"))
        };
        let mut command = self.command(args, dir_name);
        let child =
            command.stdout(file("out")).stderr(file("err")).spawn().expect("the process starts");
        self.nodes.push((dir_name.to_owned(), child));
    }

    pub fn signal(&self, data: &str, signal: Signal) {
        let (_, node) =
            self.nodes.iter().find(|(name, _)| name == data).expect("the process is running");
        kill_process(Pid::from_child(node), signal).expect("the process is running");
    }

    /// Kills the node whose data directory is `dir_name` with SIGKILL.
    pub fn kill(&mut self, dir_name: &str) {
        let at = self
            .nodes
            .iter()
            .position(|(name, _)| name == dir_name)
            .expect("the process is running");
        let (_, mut node) = self.nodes.remove(at);
        node.kill().expect("the process is running");
        node.wait().expect("the run ended");
    }

    fn operator_command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(test_support::quorumcall_binary());
        command.env("QUORUMCALL_IDENTITY", &self.identity).args(args).stdin(Stdio::null());
        if let Some(endpoint) = &self.endpoint {
            command.args(["--endpoint", endpoint]);
        }
        command
    }

    /// Runs a CLI command non-interactively as the operator.
    pub fn run_as_operator(&self, args: &[&str]) -> Output {
        self.operator_command(args).output().expect("the binary starts")
    }

    /// Runs a command with a long timeout, asserts that it succeeds, and returns its stdout.
    pub fn must_run(&self, args: &[&str]) -> String {
        let output = self.run_as_operator(&with_long_timeout(args));
        assert_eq!(output.status.code(), Some(0), "{args:?}: {}", text(&output.stderr));
        text(&output.stdout).to_owned()
    }

    /// Watches the cluster status until it satisfies `condition`, and returns that status.
    pub fn wait_for_status(&self, description: &str, condition: impl Fn(&Value) -> bool) -> Value {
        let status = ["cluster", "status", "-o", "json", "--watch=250ms"];
        test_support::watch_output(
            description,
            self.operator_command(&status),
            TEST_TIMEOUT,
            |line| serde_json::from_str(line).ok().filter(&condition),
        )
    }

    pub fn join_token(&self, site: &str, role: &str) -> String {
        let token = self.must_run(&[
            "cluster",
            "join-token",
            "--site",
            site,
            "--role",
            role,
            "--ttl",
            "1h",
        ]);
        assert_eq!(token.lines().count(), 1, "only the token is on standard output: {token}");
        token.trim().to_owned()
    }

    /// Grows a single-node cluster to three voters by joining nodes at the sites `lviv` and
    /// `dnipro`.
    pub fn grow_to_three(&mut self) {
        self.join("lviv", "lviv");
        self.wait_for_status("two", |status| {
            status["nodes"].as_array().is_some_and(|all| all.len() == 2)
        });
        self.join("dnipro", "dnipro");
        self.wait_for_status("three vote", |status| voters(status) == [1, 2, 3]);
    }

    /// Joins a node to `site` as a voter and returns its join token.
    pub fn join(&mut self, site: &str, dir_name: &str) -> String {
        self.join_as("voter", site, dir_name)
    }

    /// Joins a node to `site` as a voter, witness or learner, and returns its join token.
    pub fn join_as(&mut self, role: &str, site: &str, dir_name: &str) -> String {
        let (token, listen) = (self.join_token(site, role), reserve_address());
        self.start(&["join", "--token", &token, "--listen", &listen], dir_name);
        token
    }
}
