//! Routes commands about live work to the local island when no reachable node has a quorum.

use std::time::Duration;

use api::island_status::State;
use client::{CURRENT_MS_MAX, Client};
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use proto::api::v1 as api;
use proto::api::v1::islands_client::IslandsClient;
use tokio::time::{sleep, timeout};

use super::ClusterConnection;
use crate::failure::Failure;
use crate::options::{IslandConnection, Options};

/// How long to wait for the first node before querying the other nodes for an island. In a healthy
/// cluster the first node responds in time, and no other node is contacted.
const HEAD_START: Duration = Duration::from_millis(200);

/// Returns options that address a site in island mode, if there is one and no node has a quorum.
pub(crate) fn route(options: &Options) -> Option<Options> {
    // The console tracks islands itself.
    if options.knows_nodes || options.island.is_some() {
        return None;
    }
    // The command itself reports an unusable identity or endpoint.
    let members =
        ClusterConnection::open(&Options { knows_nodes: true, ..options.clone() }).ok()?;
    let within = QUERY_TIMEOUT.min(options.timeout);
    let found = members.request(|client| async move {
        Ok::<_, Failure>(find_serving_island(&client, within).await)
    });
    Some(Options { island: Some(found.ok()??), ..options.clone() })
}

/// Finds a site that is serving in island mode. Returns `None` if a node has a quorum, or if no
/// responding node runs an island.
async fn find_serving_island(client: &Client, within: Duration) -> Option<IslandConnection> {
    let ask = client.nodes().enumerate().map(|(position, (endpoint, channel))| async move {
        if position > 0 {
            sleep(HEAD_START).await;
        }
        let mut node = IslandsClient::new(channel.clone());
        let answer = timeout(within, node.get_island(api::GetIslandRequest {})).await;
        Some((endpoint, answer.ok()?.ok()?.into_inner()))
    });
    let mut answers: FuturesUnordered<_> = ask.collect();
    let mut found = None;
    while let Some(answer) = answers.next().await {
        let Some((endpoint, answer)) = answer else { continue };
        if answer.heard_ms.is_some_and(|age| age <= CURRENT_MS_MAX) {
            return None;
        }
        let serving = answer.island.filter(|status| status.state() == State::Serves);
        if let Some(island) = serving.and_then(|status| status.island) {
            found.get_or_insert(IslandConnection {
                endpoint: endpoint.to_owned(),
                epoch: island.epoch,
            });
        }
    }
    found
}

/// The timeout for island queries. Nodes on the other side of a partition never respond.
pub const QUERY_TIMEOUT: Duration = Duration::from_secs(1);
