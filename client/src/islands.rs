//! Island mode (local survivability): a site partitioned from the quorum serves its own callers.
//!
//! Every second, an ingress re-evaluates which side to work on. It queries all nodes
//! ([`Client::islands`]), merges the responses with earlier observations ([`PollHistory`]) and
//! [decides](decide). When it changes sides, its clients switch with all their state: see
//! [`Ingress::go_over`](crate::Ingress::go_over) and [`Desktop::go_over`](crate::Desktop::go_over).
//! Calls to an island use a separate identity from
//! [`Identity::on_island`](crate::Identity::on_island).

mod compat;
mod decision;
mod observations;
mod placement;

use std::time::Duration;

use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::islands_client::IslandsClient;
use proto::stored::v1 as stored;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Response, Status};

pub use decision::{Decision, ObservedCluster, ObservedNode, Side, decide};
pub use observations::PollHistory;
pub use placement::{NodeAdvice, Placement, PlacementTracker};

#[allow(deprecated)]
pub use self::compat::{Looks, Seen, SeenNode};

use crate::connection::error::{
    ClientError, can_retry_elsewhere, failed, format_status, may_have_started,
};
use crate::connection::outcome::timeout_error;
use crate::connection::{Client, NO_RESPONSE};

impl Client {
    /// Queries all nodes concurrently for their quorum and island status, and returns the responses
    /// by endpoint. Omits nodes that do not respond in time or do not support islands.
    pub async fn islands(&self, within: Duration) -> Vec<(String, api::GetIslandResponse)> {
        let polls = self.nodes().map(|(endpoint, channel)| async move {
            let mut node = IslandsClient::new(channel.clone());
            let answer = timeout(within, node.get_island(api::GetIslandRequest {})).await;
            Some((endpoint.to_owned(), answer.ok()?.ok()?.into_inner()))
        });
        join_all(polls).await.into_iter().flatten().collect()
    }

    /// Starts an island on `node`, or returns the one already serving there.
    ///
    /// `why` is `Some`, possibly empty, for a human operator, whose request is audited.
    pub async fn begin_island(
        &self,
        node: &str,
        why: Option<&str>,
    ) -> Result<api::IslandStatus, ClientError> {
        let (request, reason) = self.operator_request(why).await;
        let call = api::BeginIslandRequest { request, reason };
        self.call_node(node, |channel| async move { IslandsClient::new(channel).begin(call).await })
            .await
    }

    /// Ends the island on `node`. Idempotent.
    ///
    /// Returns once the island is fully merged, or immediately if an operator ends it while the
    /// site is still partitioned.
    pub async fn end_island(
        &self,
        node: &str,
        epoch: u64,
        why: Option<&str>,
    ) -> Result<api::IslandStatus, ClientError> {
        let (request, reason) = self.operator_request(why).await;
        let call = api::EndIslandRequest { epoch, request, reason };
        self.call_node(node, |channel| async move { IslandsClient::new(channel).end(call).await })
            .await
    }

    /// Returns the administrative request and reason to send with an operator's island RPC. Both
    /// are `None` if `why` is `None`, as it is for an ingress.
    async fn operator_request(
        &self,
        why: Option<&str>,
    ) -> (Option<stored::Request>, Option<String>) {
        let Some(why) = why else { return (None, None) };
        let request = self.attach_elevation(self.new_request().await);
        (Some(request), Some(why.to_owned()).filter(|why| !why.is_empty()))
    }

    /// Calls one specific node, without failover.
    async fn call_node<T, F>(
        &self,
        node: &str,
        call: impl FnOnce(Channel) -> F,
    ) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let Some((_, channel)) = self.nodes().find(|(endpoint, _)| *endpoint == node) else {
            return Err(ClientError::BadEndpoint { endpoint: node.to_owned() });
        };
        match timeout(self.deadline, call(channel.clone())).await {
            Ok(Ok(answer)) => Ok(answer.into_inner()),
            Ok(Err(status)) if can_retry_elsewhere(&status) => {
                Err(timeout_error(may_have_started(&status), self.deadline, format_status(&status)))
            }
            Ok(Err(status)) => Err(failed(&status)),
            Err(_) => Err(timeout_error(true, self.deadline, NO_RESPONSE.to_owned())),
        }
    }
}
