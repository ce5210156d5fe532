//! Nodes that are configured only through the environment, as by an orchestrator.

use std::fs::{self, File};
use std::path::PathBuf;
use std::process::{Child, Command};

use jiff::{SignedDuration, Timestamp};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;
use test_support::quorumcall_binary;

use crate::world::wait_until;
use crate::world::{
    TEST_TIMEOUT, expect_success, json, reserve_address, voters, with_long_timeout,
};

pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

/// A process with JSON logs, which is killed when dropped.
pub struct Process {
    pub child: Child,
    pub log: PathBuf,
}

impl Process {
    pub fn spawn(command: &mut Command, log: PathBuf) -> Self {
        let file = File::create(&log).unwrap();
        command.env("QUORUMCALL_LOG_FORMAT", "json").stdout(file.try_clone().unwrap());
        Self { child: command.stderr(file).spawn().unwrap(), log }
    }

    pub fn log(&self) -> String {
        fs::read_to_string(&self.log).unwrap()
    }

    pub fn wait_for_log(&self, part: &str) {
        wait_until(part, || self.log().contains(part));
    }

    pub fn id(&self) -> u32 {
        self.child.id()
    }

    pub fn signal(&self, signal: Signal) {
        kill_process(Pid::from_child(&self.child), signal).unwrap();
    }

    /// Waits for the exit code, and checks that all output was JSON.
    pub fn expect_exit(mut self, code: i32) {
        wait_until("the exit", || self.child.try_wait().unwrap().is_some());
        assert_eq!(self.child.wait().unwrap().code(), Some(code));
        assert!(self.log().lines().all(|line| json(line).is_object()));
    }

    pub fn stop(self) {
        self.signal(Signal::TERM);
        self.expect_exit(0);
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        // The process may already have exited.
        let _ = self.child.kill();
        let _ = self.child.wait();
        if std::thread::panicking() {
            eprintln!("{}:\n{}", self.log.display(), self.log());
        }
    }
}

/// The settings of three sites, of which the first may bootstrap.
pub struct Deployment {
    pub dir: TempDir,
    pub program: PathBuf,
    pub addresses: [String; 3],
    pub bootstrap_until: Timestamp,
}

pub fn in_hours(hours: i64) -> Timestamp {
    Timestamp::now() + SignedDuration::from_hours(hours)
}

impl Deployment {
    pub fn new() -> Self {
        Self {
            dir: tempfile::tempdir().unwrap(),
            program: quorumcall_binary().into(),
            addresses: SITES.map(|_| reserve_address()),
            bootstrap_until: in_hours(1),
        }
    }

    pub fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    pub fn command(&self, site: usize) -> Command {
        let mut command = Command::new(&self.program);
        command.args(["node", "start"]).current_dir(&self.dir);
        for (name, value) in [
            ("DATA", SITES[site]),
            ("SITE", SITES[site]),
            ("LISTEN", &self.addresses[site]),
            ("TOKEN_FILE", &format!("{}.token", SITES[site])),
            ("PEERS", &self.addresses.join(",")),
            ("BOOTSTRAP_NODE", &self.addresses[0]),
            ("BOOTSTRAP_UNTIL", &self.bootstrap_until.to_string()),
            ("CLUSTER", "Three sites"),
            ("PROFILE", "wan"),
        ] {
            command.env(format!("QUORUMCALL_NODE_{name}"), value);
        }
        command
    }

    pub fn start(&self, site: usize) -> Process {
        Process::spawn(&mut self.command(site), self.path(&format!("{}.log", SITES[site])))
    }

    /// Starts another node of `site` with its own directory and port.
    pub fn start_extra(&self, site: usize, data: &str, flags: &[&str]) -> Process {
        let mut command = self.command(site);
        command.args(["--data", data, "--listen", &reserve_address()]).args(flags);
        Process::spawn(&mut command, self.path(&format!("{data}.log")))
    }

    /// Waits for the bootstrap, and copies the operator's identity off the first node's disk.
    pub fn adopt_operator(&self, first: &Process) {
        first.wait_for_log("cluster bootstrap complete");
        fs::copy(self.path("kyiv/operator.identity"), self.path("operator.identity")).unwrap();
    }

    pub fn operator(&self, args: &[&str]) -> Command {
        let mut command = Command::new(quorumcall_binary());
        command.current_dir(&self.dir).args(["--identity", "operator.identity"]).args(args);
        command.args(["--endpoint", &self.addresses[0]]);
        command
    }

    pub fn run(&self, line: &str) -> String {
        let args: Vec<_> = line.split(' ').collect();
        expect_success(self.operator(&with_long_timeout(&args)).output().unwrap())
    }

    pub fn wait_for_status(&self, what: &str, condition: impl Fn(&Value) -> bool) {
        let watch = self.operator(&["cluster", "status", "-o", "json", "--watch=250ms"]);
        test_support::watch_output(what, watch, TEST_TIMEOUT, |line| {
            serde_json::from_str::<Value>(line).ok().filter(&condition)
        });
    }

    pub fn install_token(&self, site: &str) {
        let token = self.run(&format!("cluster join-token --site {site} --reusable"));
        fs::write(self.path("token.new"), token).unwrap();
        fs::rename(self.path("token.new"), self.path(&format!("{site}.token"))).unwrap();
    }

    /// Starts all sites, the first one last.
    pub fn form_cluster(&self) -> [Process; 3] {
        let [lviv, dnipro] = [1, 2].map(|site| self.start(site));
        lviv.wait_for_log("waiting for a join token");
        let kyiv = self.start(0);
        self.adopt_operator(&kyiv);
        for site in SITES {
            self.install_token(site);
        }
        self.wait_for_status("three voters", |status| voters(status) == [1, 2, 3]);
        for site in SITES {
            wait_until("the CA key", || self.path(site).join("authority.pem").exists());
        }
        [kyiv, lviv, dnipro]
    }

    pub fn add_gateway_principal(&self) {
        let centre = "[[principal]]\nid = \"web\"\nroles = [\"gateway\"]\n";
        fs::write(self.path("centre.toml"), centre).unwrap();
        self.run("apply -f centre.toml --yes");
    }
}
