//! A cluster that is made with the words of the guide: real processes, one command a city.

use std::net::{Ipv4Addr, TcpStream};
use std::path::PathBuf;
use std::process::{Child, Command, Output, Stdio};
use std::thread;
use std::time::{Duration, Instant};

use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;

pub use crate::cities::{PATIENCE, patiently};

/// The file with the authorities that nodes trust outside the cluster. It need not be there.
pub const AUTHORITIES: &str = "authorities.pem";

/// A machine of its own, as far as addresses go, and a folder for all nodes.
pub struct World {
    folder: PathBuf,
    /// The processes that run, by the folders of their data.
    pub nodes: Vec<(String, Child)>,
    /// The operator's identity.
    pub identity: PathBuf,
    /// Where the operator asks; none: where the identity says.
    pub endpoint: Option<String>,
}

impl Drop for World {
    fn drop(&mut self) {
        for (_, node) in &mut self.nodes {
            // What has ended already is no matter.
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

/// What a command printed that was carried out.
pub fn ok(output: Output) -> String {
    assert_eq!(output.status.code(), Some(0), "{}", text(&output.stderr));
    text(&output.stdout).to_owned()
}

/// A host of this program alone, on this machine.
pub fn host() -> Ipv4Addr {
    match cfg!(target_os = "linux") {
        true => {
            let [_, _, high, low] = std::process::id().to_be_bytes();
            Ipv4Addr::new(127, 79, high, low)
        }
        false => Ipv4Addr::LOCALHOST,
    }
}

/// A free port on that host, which is nobody else's.
pub fn address() -> String {
    test_support::address(host()).to_string()
}

/// Waits until somebody listens at an address.
pub fn until_listens(address: &str) {
    let begun = Instant::now();
    while TcpStream::connect(address).is_err() {
        assert!(begun.elapsed() < PATIENCE, "nobody listens at {address}");
        thread::sleep(Duration::from_millis(20));
    }
}

/// The nodes that vote, by number.
pub fn voters(status: &Value) -> Vec<u64> {
    let nodes = status["nodes"].as_array().expect("nodes").iter();
    let voting = nodes.filter(|node| node["role"] == "voter");
    voting.map(|node| node["id"].as_u64().expect("a number")).collect()
}

impl World {
    /// The first city, which leads alone. With a faster profile, a machine that is busy with other tests elects one leader
    /// after the other.
    pub fn found(name: &str) -> Self {
        Self::found_with(name, "wan")
    }

    /// The same with the timing of this profile, for a test that measures how long a loss takes.
    pub fn found_with(name: &str, profile: &str) -> Self {
        let folder = test_support::folder(env!("CARGO_TARGET_TMPDIR"), name);
        let identity = folder.join("kyiv/operator.identity");
        let mut world = Self { folder, nodes: Vec::new(), identity, endpoint: None };
        let listen = address();
        // A disk of its own, as it comes.
        std::fs::create_dir_all(world.data("kyiv/lost+found")).expect("a folder");
        let init = ["init", "--cluster", "Three cities", "--site", "kyiv", "--listen", &listen];
        ok(world.node(&[&init[..], &["--profile", profile]].concat(), "kyiv"));
        world.start(&["run"], "kyiv");
        world.until("the first one leads", |status| status["leader"] == 1);
        world
    }

    pub fn data(&self, name: &str) -> PathBuf {
        self.folder.join(name)
    }

    fn command(&self, args: &[&str], data: &str) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
        command.arg("node").args(args).arg("--data").arg(self.data(data));
        // As systemd makes one for a service.
        let run = self.data(&format!("{data}.run"));
        std::fs::create_dir_all(&run).expect("a folder");
        command.env("RUNTIME_DIRECTORY", run);
        command.env("SSL_CERT_FILE", self.data(AUTHORITIES));
        command
    }

    /// Runs `quorumcall node …` to its end.
    pub fn node(&self, args: &[&str], data: &str) -> Output {
        self.command(args, data).output().expect("it starts")
    }

    /// Leaves a node running, with what it says in files.
    pub fn start(&mut self, args: &[&str], data: &str) {
        let file = |kind: &str| {
            let path = self.data(&format!("{data}.{kind}"));
            Stdio::from(std::fs::File::create(path).expect("a file"))
        };
        let mut command = self.command(args, data);
        let child = command.stdout(file("out")).stderr(file("err")).spawn().expect("it starts");
        self.nodes.push((data.to_owned(), child));
    }

    pub fn signal(&self, data: &str, signal: Signal) {
        let (_, node) = self.nodes.iter().find(|(name, _)| name == data).expect("it runs");
        kill_process(Pid::from_child(node), signal).expect("it runs");
    }

    /// SIGKILL.
    pub fn kill(&mut self, data: &str) {
        let at = self.nodes.iter().position(|(name, _)| name == data).expect("it runs");
        let (_, mut node) = self.nodes.remove(at);
        node.kill().expect("it runs");
        node.wait().expect("it ended");
    }

    fn operators_command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(env!("CARGO_BIN_EXE_quorumcall"));
        command.env("QUORUMCALL_IDENTITY", &self.identity).args(args).stdin(Stdio::null());
        if let Some(endpoint) = &self.endpoint {
            command.args(["--endpoint", endpoint]);
        }
        command
    }

    /// The operator's program, with nobody at a terminal.
    pub fn operator(&self, args: &[&str]) -> Output {
        self.operators_command(args).output().expect("the program starts")
    }

    /// What a command prints that is carried out, however long a busy machine takes.
    pub fn must(&self, args: &[&str]) -> String {
        let output = self.operator(&patiently(args));
        assert_eq!(output.status.code(), Some(0), "{args:?}: {}", text(&output.stderr));
        text(&output.stdout).to_owned()
    }

    /// Asks for the status until it is so.
    pub fn until(&self, what: &str, is_so: impl Fn(&Value) -> bool) -> Value {
        let status = ["cluster", "status", "-o", "json", "--watch=250ms"];
        test_support::watch(what, self.operators_command(&status), PATIENCE, |line| {
            serde_json::from_str(line).ok().filter(&is_so)
        })
    }

    pub fn token(&self, site: &str, role: &str) -> String {
        let token =
            self.must(&["cluster", "join-token", "--site", site, "--role", role, "--ttl", "1h"]);
        assert_eq!(token.lines().count(), 1, "alone on standard output: {token}");
        token.trim().to_owned()
    }

    /// Lviv and Dnipro join as nodes 2 and 3, and vote.
    pub fn grow_to_three(&mut self) {
        self.join("lviv", "lviv");
        self.until("two", |status| status["nodes"].as_array().is_some_and(|all| all.len() == 2));
        self.join("dnipro", "dnipro");
        self.until("three vote", |status| voters(status) == [1, 2, 3]);
    }

    /// A node of a site joins to vote; its token.
    pub fn join(&mut self, site: &str, data: &str) -> String {
        self.join_as("voter", site, data)
    }

    /// A node of a site joins to be a voter, a witness or a learner; its token.
    pub fn join_as(&mut self, role: &str, site: &str, data: &str) -> String {
        let (token, listen) = (self.token(site, role), address());
        self.start(&["join", "--token", &token, "--listen", &listen], data);
        token
    }
}
