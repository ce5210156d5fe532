//! Fixture: a three-site cluster of real processes, and an operator that runs CLI commands against
//! it.

use std::path::PathBuf;
use std::process::{Command, Output};
use std::time::{Duration, Instant};

use acd::ids::SiteId;
use cli::process::Daemon;
use client::Client;
use lab::local::{LocalCluster, LocalPlan};
use lab::testbed::wait_for_nodes;
use serde_json::Value;

/// Timeout for each wait in a test, generous enough for a loaded machine.
pub const TEST_TIMEOUT: Duration = Duration::from_secs(120);
/// The sites of nodes 1, 2 and 3 in the test cluster.
pub const SITES: [&str; 3] = ["kyiv", "lviv", "dnipro"];

pub fn text(bytes: &[u8]) -> &str {
    str::from_utf8(bytes).expect("UTF-8")
}

/// Prepends a `--timeout` that matches `TEST_TIMEOUT` to `args`.
pub fn with_long_timeout<'a>(args: &[&'a str]) -> Vec<&'a str> {
    [&["--timeout", "2m"], args].concat()
}

/// Runs CLI commands with a given identity file.
pub struct Operator(PathBuf);

impl Operator {
    /// Creates an operator that uses the given identity file.
    pub fn at(identity: PathBuf) -> Self {
        Self(identity)
    }

    pub fn command(&self, args: &[&str]) -> Command {
        let mut command = Command::new(test_support::quorumcall_binary());
        command.arg("--identity").arg(&self.0).args(args);
        command
    }

    pub fn run(&self, args: &[&str]) -> Output {
        self.command(args).output().expect("the binary starts")
    }

    /// Runs a command with a long timeout, asserts that it succeeds, and returns its stdout.
    pub fn run_ok(&self, args: &[&str]) -> String {
        let output = self.run(&with_long_timeout(args));
        assert!(output.status.success(), "{args:?}: {output:?}");
        text(&output.stdout).to_owned()
    }

    /// Runs a CLI command repeatedly until its output satisfies `condition`.
    pub fn retry_until(&self, args: &[&str], condition: impl Fn(&Output) -> bool) -> Output {
        let start = Instant::now();
        loop {
            let output = self.run(args);
            if condition(&output) {
                return output;
            }
            assert!(start.elapsed() < TEST_TIMEOUT, "{args:?}: {output:?}");
            test_support::back_off(start);
        }
    }

    /// Runs a CLI command with `--watch` until its JSON output satisfies `condition`, and returns
    /// that output.
    pub fn watch_until(&self, args: &[&str], condition: impl Fn(&Value) -> bool) -> Value {
        let watched = self.command(&[args, &["-o", "json", "--watch=250ms"]].concat());
        test_support::watch_output(&args.join(" "), watched, TEST_TIMEOUT, |line| {
            serde_json::from_str(line).ok().filter(&condition)
        })
    }
}

/// Bootstraps a three-site cluster, and waits until all sites are reachable and their nodes are
/// recorded in the replicated state, which happens after they join Raft.
pub fn bootstrap_three_sites(name: &str) -> (LocalCluster, Operator) {
    bootstrap_sites(&SITES, name, "metro")
}

/// Bootstraps and starts a cluster with one node per element of `sites`, using the timing profile
/// `profile`.
pub fn bootstrap_sites(
    sites: &[&str],
    name: &str,
    profile: &'static str,
) -> (LocalCluster, Operator) {
    start(set_up(sites, name, profile))
}

/// Creates the files of a cluster with one node per element of `sites`, without starting the nodes.
pub fn set_up(sites: &[&str], name: &str, profile: &'static str) -> LocalCluster {
    let dir = test_support::folder(env!("CARGO_TARGET_TMPDIR"), name);
    let plan = LocalPlan {
        name: "Three cities".into(),
        nodes: sites.iter().map(|id| SiteId::new(id).expect("a slug")).collect(),
        profile,
        replay: false,
        settings: String::new(),
    };
    let daemon = Daemon::at(test_support::quorumcall_binary().into());
    LocalCluster::bootstrap(daemon, &dir, &plan).expect("a folder")
}

/// Starts all nodes and waits until they serve requests.
pub fn start(mut cluster: LocalCluster) -> (LocalCluster, Operator) {
    let count = cluster.nodes().count();
    cluster.start_all().expect("nodes");
    let operator = Operator(cluster.operator_path());
    operator.watch_until(&["cluster", "status", "--linearizable"], |json| {
        let all = |what: &str, is_well: fn(&Value) -> bool| {
            let all = json[what].as_array();
            all.is_some_and(|all| all.len() == count && all.iter().all(is_well))
        };
        json["leader"].is_u64()
            && all("sites", |site| {
                let written_down = site["nodes"].as_array().is_some_and(|nodes| !nodes.is_empty());
                site["state"] == "active" && site["silent"] == false && written_down
            })
            && all("nodes", |node| node["state"] == "leading" || node["state"] == "following")
    });
    wait_until_serving(&cluster);
    (cluster, operator)
}

fn wait_until_serving(cluster: &LocalCluster) {
    let endpoints = cluster.nodes().filter_map(|node| cluster.endpoint(node)).map(str::to_owned);
    let endpoints: Vec<_> = endpoints.collect();
    let identity = cluster.operator().expect("an identity");
    // Use a separate thread, since some tests call this from an async task.
    let waiting = std::thread::spawn(move || {
        let runtime = tokio::runtime::Runtime::new().expect("threads");
        runtime.block_on(async {
            let client = Client::new(&identity, &endpoints, TEST_TIMEOUT).expect("a way");
            wait_for_nodes(&client, true).await.expect("the nodes are serving");
        });
    });
    waiting.join().expect("the nodes are serving");
}
