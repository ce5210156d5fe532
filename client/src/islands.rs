//! Islands: a city that is cut off from the majority of the nodes serves its own callers.
//!
//! A front end looks every second on which side it works. It asks all nodes ([`Client::islands`]), adds their answers to what it
//! saw before ([`Looks`]), and [decides](decide). When it changes sides, its clients go over with all they have:
//! [`Ingress::go_over`](crate::Ingress::go_over), [`Desktop::go_over`](crate::Desktop::go_over). Calls to an island have an
//! identity of their own, [`Identity::on_island`](crate::Identity::on_island).

mod decision;
mod looks;
mod placement;

use std::time::Duration;

use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::islands_client::IslandsClient;
use proto::stored::v1 as stored;
use tokio::time::timeout;
use tonic::transport::Channel;
use tonic::{Response, Status};

pub use decision::{Decision, Seen, SeenNode, Side, decide};
pub use looks::Looks;
pub use placement::{NodeAdvice, Placement, PlacementTracker};

use super::{Client, ClientError, NO_ANSWER, failed, is_elsewhere, may_be_begun, too_late, words};

impl Client {
    /// What the nodes know of the majority and of islands, each by its endpoint. All are asked at once. Those that do not answer
    /// within this time are left out, and so are those whose programs know no islands.
    pub async fn islands(&self, within: Duration) -> Vec<(String, api::GetIslandResponse)> {
        let asked = self.nodes().map(|(endpoint, channel)| async move {
            let mut node = IslandsClient::new(channel.clone());
            let answer = timeout(within, node.get_island(api::GetIslandRequest {})).await;
            Some((endpoint.to_owned(), answer.ok()?.ok()?.into_inner()))
        });
        join_all(asked).await.into_iter().flatten().collect()
    }

    /// Has the node at this endpoint begin an island, or tell which one serves there. People say `why`, perhaps in no words,
    /// and stand in the audit trail.
    pub async fn begin_island(
        &self,
        node: &str,
        why: Option<&str>,
    ) -> Result<api::IslandStatus, ClientError> {
        let (request, reason) = self.of_person(why).await;
        let ask = api::BeginIslandRequest { request, reason };
        self.ask_at(node, |channel| async move { IslandsClient::new(channel).begin(ask).await })
            .await
    }

    /// Has the node at this endpoint end its island. The answer comes when the cluster has all of it; if a person ends one while
    /// the city is cut off, at once. It may be repeated.
    pub async fn end_island(
        &self,
        node: &str,
        epoch: u64,
        why: Option<&str>,
    ) -> Result<api::IslandStatus, ClientError> {
        let (request, reason) = self.of_person(why).await;
        let ask = api::EndIslandRequest { epoch, request, reason };
        self.ask_at(node, |channel| async move { IslandsClient::new(channel).end(ask).await }).await
    }

    /// The request and the reason of a person. Front ends have neither.
    async fn of_person(&self, why: Option<&str>) -> (Option<stored::Request>, Option<String>) {
        let Some(why) = why else { return (None, None) };
        let request = self.sign(self.new_request().await);
        (Some(request), Some(why.to_owned()).filter(|why| !why.is_empty()))
    }

    /// Asks one node alone: no other one can answer instead.
    async fn ask_at<T, F>(
        &self,
        node: &str,
        ask: impl FnOnce(Channel) -> F,
    ) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Response<T>, Status>>,
    {
        let Some((_, channel)) = self.nodes().find(|(endpoint, _)| *endpoint == node) else {
            return Err(ClientError::BadEndpoint { endpoint: node.to_owned() });
        };
        match timeout(self.deadline, ask(channel.clone())).await {
            Ok(Ok(answer)) => Ok(answer.into_inner()),
            Ok(Err(status)) if is_elsewhere(&status) => {
                Err(too_late(may_be_begun(&status), self.deadline, words(&status)))
            }
            Ok(Err(status)) => Err(failed(&status)),
            Err(_) => Err(too_late(true, self.deadline, NO_ANSWER.to_owned())),
        }
    }
}
