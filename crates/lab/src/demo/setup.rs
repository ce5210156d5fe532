//! Starts the demo cluster and waits for its nodes to listen.

use std::sync::Arc;
use std::time::Duration;

use acd::ids::SiteId;
use acd::record::Record;
use cli::process::Daemon;
use cli::{ErrorCode, Failure};
use i18n::tr;
use tokio::task::{JoinError, spawn_blocking};
use tokio::time::{Instant, sleep};

use super::dir::DemoDir;
use super::failures::{floor_failure as not_open, local_failure};
use super::faults::kills::NodeProcesses;
use super::floor::{ClientIdentities, FloorError, NodeAddress};
use super::history::{self, History};
use super::progress::Progress;
use super::quality::RecordedCall;
use super::scenario::plan::{NODES, SITES};
use super::telephony::Pbx;
use super::timing;
use crate::local::{LocalCluster, LocalError, LocalPlan};

/// Timeout for a node to start listening.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Makes a node a holder of recordings.
const HOLDER_SETTINGS: &str = "recordings_dir = \"recordings\"\n";

/// A started demo cluster.
pub(super) struct DemoCluster {
    pub processes: NodeProcesses,
    pub identities: Arc<ClientIdentities>,
    pub addresses: Vec<NodeAddress>,
    /// The calls of the generated history whose recordings have yet to be uploaded.
    pub recorded_calls: Vec<RecordedCall>,
}

/// Bootstraps the cluster and starts its nodes. The cluster's name includes the SIP address to
/// call, if any.
pub(super) async fn set_up(
    dir: &DemoDir,
    profile: Option<&'static str>,
    history: Option<History>,
    pbx: Option<&Pbx>,
    progress: &mut Progress<'_>,
) -> Result<DemoCluster, Failure> {
    let daemon =
        Daemon::for_current_exe().map_err(|error| local_failure(&LocalError::CurrentExe(error)))?;
    progress.say(tr!("demo-progress-bootstrap"));
    let generating = history.map(|history| spawn_blocking(move || history.generate()));
    let path = dir.path().to_owned();
    let call = pbx.map(Pbx::uri);
    let bootstrapped = blocking(move || {
        let mut sites = Vec::new();
        for (site_name, nodes) in SITES.iter().zip(NODES) {
            let site = SiteId::new(site_name).map_err(|why| FloorError::Centre(why.to_string()))?;
            sites.extend(std::iter::repeat_n(site, nodes));
        }
        let plan = LocalPlan {
            name: call.as_ref().map_or("Three sites".into(), |call| format!("Three sites, {call}")),
            nodes: sites,
            profile: profile.unwrap_or_else(timing::choose_profile),
            replay: false,
            settings: history.map_or("", |_| HOLDER_SETTINGS).to_owned(),
        };
        let cluster = LocalCluster::bootstrap(daemon, &path, &plan)?;
        cluster.install_ca_key()?;
        let badges = ClientIdentities::issue(&cluster, call.is_some())?;
        Ok::<_, FloorError>((cluster, badges))
    });
    let (mut cluster, badges) = bootstrapped.await?.map_err(|error| not_open(&error))?;
    let mut recorded_calls = Vec::new();
    if let Some(generating) = generating {
        progress.say(tr!("demo-progress-history"));
        let records = generating.await.map_err(task_failure)?;
        recorded_calls.extend(records.iter().flatten().filter_map(|logged| match &logged.record {
            Record::Contact(contact) => RecordedCall::of(contact),
            _ => None,
        }));
        let scratch = dir.path().join("history");
        let data_dirs: Vec<_> = cluster.nodes().map(|node| cluster.data_dir(node)).collect();
        let installed = blocking(move || history::install(records?, &scratch, &data_dirs)).await?;
        installed.map_err(|error| super::host_failure(tr!("demo-history-failed", error)))?;
    }
    for node in cluster.nodes() {
        cluster.start(node).map_err(|error| local_failure(&error))?;
    }
    let machines = NodeProcesses::new(cluster);
    let mut addresses = Vec::new();
    let nodes = machines.cluster().nodes();
    let until = Instant::now() + LISTEN_TIMEOUT;
    for node in nodes {
        while !machines.cluster().is_up(node).map_err(|error| local_failure(&error))? {
            if Instant::now() >= until {
                let late = machines.cluster().stuck_error(node, tr!("demo-node-not-listening"));
                return Err(local_failure(&late));
            }
            sleep(POLL_INTERVAL).await;
        }
        let cluster = machines.cluster();
        let site = cluster.site(node).map_or(String::new(), |site| site.as_str().to_owned());
        let endpoint = cluster.endpoint(node).unwrap_or_default().to_owned();
        addresses.push(NodeAddress { site, endpoint });
    }
    Ok(DemoCluster { processes: machines, identities: Arc::new(badges), addresses, recorded_calls })
}

/// Runs a closure on the blocking thread pool.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Failure> {
    spawn_blocking(work).await.map_err(task_failure)
}

fn task_failure(error: JoinError) -> Failure {
    Failure::new(
        ErrorCode::LocalCluster,
        tr!("demo-not-started"),
        error.to_string(),
        tr!("error-report-bug-remedy"),
    )
}
