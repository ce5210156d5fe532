//! Starts the demo cluster and waits for its nodes to listen.

use std::sync::Arc;
use std::time::Duration;

use acd::ids::SiteId;
use admin_tui::daemon::Daemon;
use admin_tui::{ErrorCode, Failure};
use language::tr;
use tokio::task::spawn_blocking;
use tokio::time::{Instant, sleep};

use super::failures::{floor as not_open, local};
use super::floor::{ClientIdentities, FloorError, NodeAddress};
use super::folder::Folder;
use super::kills::NodeProcesses;
use super::plan::{CITIES, NODES};
use super::progress::Progress;
use super::telephone::Telephone;
use super::timing;
use crate::local::{LocalCluster, LocalError, LocalPlan};

/// Timeout for a node to start listening.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(30);
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// Bootstraps the cluster and starts its nodes. The cluster's name includes the SIP address to
/// call, if any.
pub(super) async fn set_up(
    folder: &Folder,
    profile: Option<&'static str>,
    telephone: Option<&Telephone>,
    progress: &mut Progress<'_>,
) -> Result<(NodeProcesses, Arc<ClientIdentities>, Vec<NodeAddress>), Failure> {
    let daemon =
        Daemon::for_current_exe().map_err(|error| local(&LocalError::CurrentExe(error)))?;
    progress.say(tr!("demo-progress-bootstrap"));
    let path = folder.path().to_owned();
    let call = telephone.map(Telephone::uri);
    let founded = blocking(move || {
        let mut sites = Vec::new();
        for (city, nodes) in CITIES.iter().zip(NODES) {
            let site = SiteId::new(city).map_err(|why| FloorError::Centre(why.to_string()))?;
            sites.extend(std::iter::repeat_n(site, nodes));
        }
        let plan = LocalPlan {
            name: call.as_ref().map_or("Three sites".into(), |call| format!("Three sites, {call}")),
            nodes: sites,
            profile: profile.unwrap_or_else(timing::profile),
            replay: false,
            settings: String::new(),
        };
        let mut cluster = LocalCluster::found(daemon, &path, &plan)?;
        let badges = ClientIdentities::issue(&cluster, call.is_some())?;
        for node in cluster.nodes() {
            cluster.start(node)?;
        }
        Ok::<_, FloorError>((cluster, badges))
    });
    let (cluster, badges) = founded.await?.map_err(|error| not_open(&error))?;
    let machines = NodeProcesses::new(cluster);
    let mut addresses = Vec::new();
    let nodes = machines.cluster().nodes();
    let until = Instant::now() + LISTEN_TIMEOUT;
    for node in nodes {
        while !machines.cluster().is_up(node).map_err(|error| local(&error))? {
            if Instant::now() >= until {
                let late = machines.cluster().stuck(node, tr!("demo-node-not-listening"));
                return Err(local(&late));
            }
            sleep(POLL_INTERVAL).await;
        }
        let cluster = machines.cluster();
        let site = cluster.site(node).map_or(String::new(), |site| site.as_str().to_owned());
        let endpoint = cluster.endpoint(node).unwrap_or_default().to_owned();
        addresses.push(NodeAddress { site, endpoint });
    }
    Ok((machines, Arc::new(badges), addresses))
}

/// Runs a closure on the blocking thread pool.
async fn blocking<T: Send + 'static>(
    work: impl FnOnce() -> T + Send + 'static,
) -> Result<T, Failure> {
    spawn_blocking(work).await.map_err(|error| {
        Failure::new(
            ErrorCode::LocalCluster,
            tr!("demo-not-started"),
            error.to_string(),
            tr!("error-report-bug-remedy"),
        )
    })
}
