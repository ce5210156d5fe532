//! The cluster for a replay or benchmark: either started locally for one command, or an existing
//! one named by the user.
//!
//! ```text
//! run_on_testbed ─ no --identity ─▶ bootstrap, start, wait ─▶ work ─▶ stop, remove
//!                └ --identity ────▶ discover               ─▶ work
//! ```
//!
//! Ctrl-C or SIGTERM cancels the work and stops all started processes. The nodes' logs are kept,
//! and the error message names their directory.

mod args;
mod dir;
mod failures;
mod progress;

use std::io::Write;
use std::path::{Path, PathBuf};
use std::time::Duration;

use acd::ids::{NodeId, PrincipalId, SiteId};
use cli::process::{Daemon, StopSignals};
use cli::{ErrorCode, Failure};
use client::{Client, ClientError, Identity};
use i18n::{localise_received, tr};
use proto::api::v1::GetClusterRequest;
use proto::grpc::health::v1::HealthCheckRequest;
use proto::grpc::health::v1::health_check_response::ServingStatus;
use proto::grpc::health::v1::health_client::HealthClient;
use tokio::time::{Instant, sleep, timeout};

use self::dir::TestbedDir;
use crate::local::{LocalCluster, LocalError, LocalPlan};

pub use self::args::{TestbedArgs, parse_profile};
pub use self::failures::{cluster_failure, identity_failure};
pub use self::progress::Progress;

/// Deadline for one RPC, long enough to allow for a leader change.
pub const CALL_DEADLINE: Duration = Duration::from_secs(30);
/// Timeout for bootstrapping a cluster.
const BOOTSTRAP_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between polls while waiting for the cluster to start.
const POLL_INTERVAL: Duration = Duration::from_millis(50);

/// The local cluster to start if the user does not specify an existing one.
pub struct TestbedPlan {
    /// A one-word purpose, used in the directory name.
    pub purpose: &'static str,
    /// The binary that runs the nodes. `None` for the current executable.
    pub binary: Option<PathBuf>,
    pub local: LocalPlan,
}

/// The result of a replay or benchmark, which can be checked for violations of the cluster's
/// guarantees.
pub trait Verifiable {
    /// Describes the violated guarantees, or returns `None` if there are none.
    fn violations(&self) -> Option<String>;
}

/// The cluster against which a replay or benchmark runs.
pub struct Testbed {
    /// The lowest-numbered node at each site.
    pub nodes: Vec<(SiteId, NodeId)>,
    operator: Identity,
    endpoints: Vec<String>,
    origin: Origin,
}

enum Origin {
    /// A local cluster of child processes.
    Local(LocalCluster),
    /// An existing cluster, whose identities are in this directory.
    Existing(PathBuf),
}

impl Testbed {
    /// Returns a client authenticated as the operator.
    ///
    /// # Errors
    ///
    /// See [`client`](Self::client).
    pub fn operator(&self) -> Result<Client, Failure> {
        let client = Client::new(&self.operator, &self.endpoints, CALL_DEADLINE);
        client.map_err(|error| cluster_failure(&error))
    }

    pub fn operator_name(&self) -> &PrincipalId {
        &self.operator.principal
    }

    /// Returns a client for a principal.
    ///
    /// # Errors
    ///
    /// Fails if the principal's identity is missing or unusable.
    pub fn client(&self, principal: &PrincipalId) -> Result<Client, Failure> {
        let identity = self.identity(principal)?;
        self.connect(&identity)
    }

    pub fn identity(&self, principal: &PrincipalId) -> Result<Identity, Failure> {
        match &self.origin {
            Origin::Local(cluster) => {
                cluster.identity(principal).map_err(|error| failures::local_cluster_failure(&error))
            }
            Origin::Existing(dir) => {
                let path = dir.join(format!("{principal}.identity"));
                let identity =
                    Identity::load(&path).map_err(|error| identity_failure(&path, &error))?;
                if identity.principal != *principal || identity.cluster != self.operator.cluster {
                    return Err(failures::identity_mismatch(&path, principal));
                }
                Ok(identity)
            }
        }
    }

    /// Creates a client with its own connections.
    pub fn connect(&self, identity: &Identity) -> Result<Client, Failure> {
        let client = Client::new(identity, &self.endpoints, CALL_DEADLINE);
        client.map_err(|error| cluster_failure(&error))
    }

    /// Waits until every node is serving.
    ///
    /// # Errors
    ///
    /// Fails if a node is not serving within a minute.
    pub async fn wait_until_serving(&self) -> Result<(), Failure> {
        wait_for_nodes(&self.operator()?, true).await
    }

    /// Returns the local cluster, or `None` if the user named an existing one.
    pub fn local_cluster(&mut self) -> Option<&mut LocalCluster> {
        match &mut self.origin {
            Origin::Local(cluster) => Some(cluster),
            Origin::Existing(_) => None,
        }
    }
}

/// Runs `work` on the user's cluster or on a new local one.
///
/// A violated guarantee is returned alongside the result, and the cluster's files are then kept.
///
/// # Errors
///
/// Fails if the cluster cannot be reached or started, on Ctrl-C, or if `work` fails.
pub fn run_on_testbed<T: Verifiable>(
    args: &TestbedArgs,
    plan: TestbedPlan,
    err: &mut dyn Write,
    work: impl AsyncFnOnce(&mut Testbed, &mut Progress<'_>) -> Result<T, Failure>,
) -> Result<(T, Option<Failure>), Failure> {
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .map_err(|error| failures::runtime_failure(&error))?;
    let mut progress = Progress::new(err);
    let done = runtime.block_on(async {
        match &args.identity {
            Some(path) => run_on_existing(path, &args.endpoints, &mut progress, work).await,
            None => run_on_local(plan, args.folder.as_deref(), &mut progress, work).await,
        }
    });
    // Do not wait for blocking tasks that may still be running after Ctrl-C.
    runtime.shutdown_background();
    done
}

async fn run_on_existing<T: Verifiable>(
    path: &Path,
    endpoints: &[String],
    progress: &mut Progress<'_>,
    work: impl AsyncFnOnce(&mut Testbed, &mut Progress<'_>) -> Result<T, Failure>,
) -> Result<(T, Option<Failure>), Failure> {
    let operator = Identity::load(path).map_err(|error| identity_failure(path, &error))?;
    let parent_dir = path.parent().map_or_else(|| PathBuf::from("."), Path::to_owned);
    let endpoints =
        if endpoints.is_empty() { operator.endpoints.clone() } else { endpoints.to_vec() };
    let origin = Origin::Existing(parent_dir);
    let mut testbed = Testbed { nodes: Vec::new(), operator, endpoints, origin };
    until_interrupted(async {
        testbed.nodes = wait_for_bootstrap(&testbed.operator()?, None).await?;
        wait_for_nodes(&testbed.operator()?, false).await?;
        work(&mut testbed, progress).await
    })
    .await
    .map(|done| {
        let failure = done.violations().map(Failure::unexpected_response);
        (done, failure)
    })
}

async fn run_on_local<T: Verifiable>(
    plan: TestbedPlan,
    requested: Option<&Path>,
    progress: &mut Progress<'_>,
    work: impl AsyncFnOnce(&mut Testbed, &mut Progress<'_>) -> Result<T, Failure>,
) -> Result<(T, Option<Failure>), Failure> {
    let dir = TestbedDir::choose(plan.purpose, requested);
    match dir.is_occupied() {
        Ok(false) => {}
        Ok(true) => return Err(failures::dir_in_use(dir.path())),
        Err(error) => return Err(failures::dir_unusable(dir.path(), &error)),
    }
    let worked = until_interrupted(async {
        let mut testbed = start(&dir, plan, progress).await?;
        let done = work(&mut testbed, progress).await;
        if let Origin::Local(mut cluster) = testbed.origin {
            // Wait for the nodes to exit, so that the next command has the machine to itself.
            let stopped = run_blocking(move || cluster.stop()).await?;
            if let (Ok(_), Err(error)) = (&done, &stopped) {
                progress.say(&tr!("testbed-node-killed", error));
            }
        }
        done
    })
    .await;
    clean_up(worked, &dir, progress)
}

/// Cleans up the testbed directory. Keeps nothing after success, the logs after a failure, and
/// everything after a violated guarantee.
fn clean_up<T: Verifiable>(
    result: Result<T, Failure>,
    dir: &TestbedDir,
    progress: &mut Progress<'_>,
) -> Result<(T, Option<Failure>), Failure> {
    match result {
        Ok(done) => {
            if let Some(why) = done.violations() {
                // Keep all files as evidence.
                let failure = failures::with_logs(Failure::unexpected_response(why), dir.path());
                return Ok((done, Some(failure)));
            }
            if let Err(error) = dir.remove() {
                let path = dir.path().display();
                progress.say(&tr!("testbed-cleanup-failed", path, error));
            }
            Ok((done, None))
        }
        Err(failure) => {
            // The nodes were stopped when their owner was dropped. If there is nothing to remove,
            // the cluster was never bootstrapped.
            let _ = dir.keep_only_logs();
            Err(failures::with_logs(failure, dir.path()))
        }
    }
}

async fn start(
    dir: &TestbedDir,
    plan: TestbedPlan,
    progress: &mut Progress<'_>,
) -> Result<Testbed, Failure> {
    let TestbedPlan { binary, local, .. } = plan;
    let daemon = match binary {
        Some(binary) => Daemon::at(binary),
        None => Daemon::for_current_exe()
            .map_err(|error| failures::local_cluster_failure(&LocalError::CurrentExe(error)))?,
    };
    let path = dir.path().to_owned();
    let sites = local.nodes.iter().map(SiteId::as_str).collect::<Vec<_>>().join(", ");
    progress.say(&tr!("testbed-starting-nodes", sites, path = path.display()));
    let cluster = run_blocking(move || {
        let mut cluster = LocalCluster::bootstrap(daemon, &path, &local)?;
        cluster.start_all()?;
        Ok(cluster)
    })
    .await?;
    let cluster = cluster.map_err(|error| failures::local_cluster_failure(&error))?;
    let operator = cluster.operator().map_err(|error| failures::local_cluster_failure(&error))?;
    let endpoints = cluster.nodes().filter_map(|node| Some(cluster.endpoint(node)?.to_owned()));
    let (endpoints, nodes) = (endpoints.collect(), cluster.nodes().count());
    let origin = Origin::Local(cluster);
    let mut testbed = Testbed { nodes: Vec::new(), operator, endpoints, origin };
    testbed.nodes = wait_for_bootstrap(&testbed.operator()?, Some(nodes)).await?;
    testbed.wait_until_serving().await?;
    Ok(testbed)
}

/// Waits until every node is serving or, if `all` is false, every reachable node.
///
/// A restarted node first ends its previous run's sessions, along with any opened there in the
/// meantime.
///
/// # Errors
///
/// Fails if a node is not serving within a minute.
pub async fn wait_for_nodes(operator: &Client, all: bool) -> Result<(), Failure> {
    let until = Instant::now() + BOOTSTRAP_TIMEOUT;
    for at in 0..operator.nodes().count() {
        let Some(channel) = operator.node(at) else { continue };
        let mut health = HealthClient::new(channel);
        loop {
            let requested = health.check(HealthCheckRequest::default());
            let last = match timeout(CALL_DEADLINE, requested).await {
                Ok(Ok(answer)) if answer.get_ref().status() == ServingStatus::Serving => break,
                Ok(Ok(_)) => tr!("testbed-node-not-serving").to_owned(),
                Ok(Err(_)) if !all => break,
                Ok(Err(status)) => localise_received(status.message()).into_owned(),
                Err(_) => tr!("testbed-node-no-health").to_owned(),
            };
            if Instant::now() >= until {
                return Err(failures::bootstrap_timeout(BOOTSTRAP_TIMEOUT, &last));
            }
            sleep(POLL_INTERVAL).await;
        }
    }
    Ok(())
}

/// Returns the first node of each site. For a newly started cluster, first waits until it has
/// `expected_nodes` nodes.
async fn wait_for_bootstrap(
    operator: &Client,
    expected_nodes: Option<usize>,
) -> Result<Vec<(SiteId, NodeId)>, Failure> {
    let until = Instant::now() + BOOTSTRAP_TIMEOUT;
    loop {
        let last = match operator.ask(GetClusterRequest { linearizable: false }).await {
            Ok(answer) => {
                let sites = answer.cluster.unwrap_or_default().sites;
                let found: usize = sites.iter().map(|site| site.nodes.len()).sum();
                let expected = expected_nodes.unwrap_or(1);
                if found >= expected {
                    let first = sites.iter().filter_map(|site| {
                        let id = SiteId::new(&site.id).ok()?;
                        Some((id, NodeId(site.nodes.iter().copied().min()?)))
                    });
                    return Ok(first.collect());
                }
                tr!("testbed-nodes-registered", found, expected)
            }
            // The operator has no permissions until bootstrap completes.
            Err(ClientError::NotPermitted { message }) if expected_nodes.is_some() => {
                localise_received(&message).into_owned()
            }
            Err(error @ ClientError::Unavailable { .. }) => {
                localise_received(&error.to_string()).into_owned()
            }
            Err(error) => return Err(cluster_failure(&error)),
        };
        if Instant::now() >= until {
            return Err(failures::bootstrap_timeout(BOOTSTRAP_TIMEOUT, &last));
        }
        sleep(POLL_INTERVAL).await;
    }
}

/// Runs a closure on the blocking thread pool.
async fn run_blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Failure> {
    tokio::task::spawn_blocking(work)
        .await
        .map_err(|error| failures::runtime_failure(&error.into()))
}

/// Runs `work` until it completes or a stop signal arrives. Dropping `work` stops everything that
/// it started.
async fn until_interrupted<T>(
    work: impl Future<Output = Result<T, Failure>>,
) -> Result<T, Failure> {
    let stop = StopSignals::listen().map_err(|error| failures::runtime_failure(&error))?;
    tokio::select! {
        biased;
        () = stop.requested() => Err(Failure::new(
            ErrorCode::Interrupted,
            tr!("testbed-interrupted"),
            tr!("demo-interrupted-cause"),
            tr!("remedy-run-again"),
        )),
        done = work => done,
    }
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    struct FakeResult(Option<&'static str>);

    impl Verifiable for FakeResult {
        fn violations(&self) -> Option<String> {
            self.0.map(str::to_owned)
        }
    }

    fn run_in() -> TestbedDir {
        let dir = TestbedDir::choose("settled", None);
        fs::create_dir_all(dir.path().join("cluster/node-1")).expect("a temporary directory");
        fs::write(dir.path().join("node-1.log"), "words").expect("a file");
        dir
    }

    #[test]
    fn cluster_files_are_kept_after_violated_guarantee() {
        let mut messages = Vec::new();
        let mut progress = Progress::new(&mut messages);
        let dir = run_in();
        let broken = Ok(FakeResult(Some("2 contacts were lost")));
        let (_, failure) = clean_up(broken, &dir, &mut progress).unwrap_or_else(|f| panic!("{f}"));
        let failure = failure.expect("one");
        assert_eq!((failure.code, failure.code.exit_code()), (ErrorCode::NotAsExpected, 1));
        assert_eq!(failure.why, "2 contacts were lost");
        assert!(failure.remedy.contains(&dir.path().display().to_string()), "{failure}");
        assert!(dir.path().join("cluster/node-1").exists());
        // Failed work keeps only the logs.
        let stopped =
            Err::<FakeResult, _>(failures::bootstrap_timeout(BOOTSTRAP_TIMEOUT, "silence"));
        assert!(clean_up(stopped, &dir, &mut progress).is_err());
        assert!(!dir.path().join("cluster").exists());
        assert!(dir.path().join("node-1.log").exists());
        let kept = clean_up(Ok(FakeResult(None)), &dir, &mut progress);
        assert!(kept.is_ok_and(|(_, failure)| failure.is_none()));
        assert!(!dir.path().exists());
    }
}
