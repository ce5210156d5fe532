//! Per-node status: finding the leader and comparing state hashes.

use std::time::Duration;

use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use tokio::time::{Instant, sleep, timeout};
use tonic::transport::Channel;

use crate::connection::error::{ClientError, failed};
use crate::connection::{Client, answer_bytes_max};

/// Timeout for a status request to one node.
const STATUS_TIMEOUT: Duration = Duration::from_secs(5);
/// Delay before polling the nodes again.
const POLL_INTERVAL: Duration = Duration::from_millis(20);

/// The result of comparing the states of all nodes.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Comparison {
    /// The log index that all nodes had applied.
    pub applied: u64,
    /// The first node's state hash at that index, as 32 hex digits.
    pub state_hash: String,
    /// Whether all nodes have the same state hash.
    pub equal: bool,
}

impl Client {
    /// Returns one node's view of the cluster and of itself.
    pub async fn cluster_at(channel: Channel) -> Result<api::GetClusterResponse, ClientError> {
        let mut client = ReadsClient::new(channel).max_decoding_message_size(answer_bytes_max());
        let request = api::GetClusterRequest { linearizable: false };
        match timeout(STATUS_TIMEOUT, client.get_cluster(request)).await {
            Ok(Ok(answer)) => Ok(answer.into_inner()),
            Ok(Err(status)) => Err(failed(&status)),
            Err(_) => Err(ClientError::Unavailable {
                within: STATUS_TIMEOUT,
                last: "the node did not respond".to_owned(),
            }),
        }
    }

    /// Returns the index of the node that reports itself as leader, waiting until the deadline for
    /// one.
    pub async fn leader(&self) -> Result<usize, ClientError> {
        let until = Instant::now() + self.deadline;
        let mut last = "the cluster has no leader".to_owned();
        loop {
            for (at, answer) in self.query_each_node().await.into_iter().enumerate() {
                match answer {
                    Ok(answer) => {
                        let freshness = answer.freshness.unwrap_or_default();
                        if freshness.part() == api::Part::Leader && freshness.halted.is_none() {
                            return Ok(at);
                        }
                    }
                    Err(
                        error @ (ClientError::NotPermitted { .. } | ClientError::Failed { .. }),
                    ) => {
                        return Err(error);
                    }
                    Err(error) => last = error.to_string(),
                }
            }
            if Instant::now() >= until {
                return Err(ClientError::Unavailable { within: self.deadline, last });
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Returns the channel to the node at `index`.
    pub fn node(&self, index: usize) -> Option<Channel> {
        self.nodes.get(index).map(|(_, channel)| channel.clone())
    }

    /// Waits, until the deadline, for all nodes to reach the same log index, then compares their
    /// state hashes. No client should write meanwhile.
    pub async fn compare_states(&self) -> Result<Comparison, ClientError> {
        let until = Instant::now() + self.deadline;
        loop {
            let answers: Result<Vec<_>, _> = self.query_each_node().await.into_iter().collect();
            let last = match answers {
                Err(error @ (ClientError::NotPermitted { .. } | ClientError::Failed { .. })) => {
                    return Err(error);
                }
                Err(error) => error.to_string(),
                Ok(answers) => match compare_state_hashes(&answers) {
                    Some(comparison) => return Ok(comparison),
                    None => "the nodes have not yet applied the same log entries".to_owned(),
                },
            };
            if Instant::now() >= until {
                return Err(ClientError::Unavailable { within: self.deadline, last });
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    async fn query_each_node(&self) -> Vec<Result<api::GetClusterResponse, ClientError>> {
        join_all(self.nodes.iter().map(|(_, channel)| Self::cluster_at(channel.clone()))).await
    }
}

/// Compares the nodes' state hashes. Returns `None` if the nodes are at different log indexes.
///
/// A halted node counts as a mismatch, because a node that diverges halts and never catches up.
fn compare_state_hashes(responses: &[api::GetClusterResponse]) -> Option<Comparison> {
    let halted = responses.iter().find(|answer| {
        answer.freshness.as_ref().is_some_and(|freshness| freshness.halted.is_some())
    });
    if let Some(api::GetClusterResponse { freshness, cluster }) = halted {
        let applied = freshness.as_ref()?.applied;
        let state_hash = cluster.as_ref()?.state_hash.clone();
        return Some(Comparison { applied, state_hash, equal: false });
    }
    let index_and_hash = |answer: &api::GetClusterResponse| {
        let applied = answer.freshness.as_ref()?.applied;
        Some((applied, answer.cluster.as_ref()?.state_hash.clone()))
    };
    let mut all = responses.iter().map(index_and_hash);
    let (applied, state_hash) = all.next()??;
    let mut equal = true;
    for other in all {
        let (at, hash) = other?;
        if at != applied {
            return None;
        }
        equal &= hash == state_hash;
    }
    Some(Comparison { applied, state_hash, equal })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn cluster_response(applied: u64, hash: &str) -> api::GetClusterResponse {
        api::GetClusterResponse {
            freshness: Some(api::Freshness { applied, ..Default::default() }),
            cluster: Some(api::ClusterStatus { state_hash: hash.into(), ..Default::default() }),
        }
    }

    #[test]
    fn states_are_compared_only_at_same_index() {
        assert_eq!(
            compare_state_hashes(&[cluster_response(7, "a"), cluster_response(8, "a")]),
            None
        );
        assert!(
            compare_state_hashes(&[
                cluster_response(7, "a"),
                cluster_response(7, "a"),
                cluster_response(7, "a")
            ])
            .is_some_and(|c| c.equal)
        );
        assert!(
            compare_state_hashes(&[cluster_response(7, "a"), cluster_response(7, "b")])
                .is_some_and(|c| !c.equal)
        );
        let mut halted = cluster_response(6, "b");
        let freshness = halted.freshness.as_mut().expect("the value is present");
        freshness.halted = Some("its state differs".into());
        assert!(
            compare_state_hashes(&[cluster_response(7, "a"), halted]).is_some_and(|c| !c.equal)
        );
        assert_eq!(compare_state_hashes(&[]), None);
        assert_eq!(
            compare_state_hashes(&[cluster_response(7, "a"), api::GetClusterResponse::default()]),
            None
        );
    }
}
