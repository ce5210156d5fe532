//! The context of one request: its credentials and the connection to the cluster.

use client::{Bearer, Client, ClientError, Question};
use proto::api::v1 as api;

use crate::protocol::problem::Problem;

/// The context for calling the cluster while handling one HTTP request. Holds a node connection and
/// the request's API key or session. Calls are made on behalf of the owner of those credentials.
#[derive(Clone)]
pub(crate) struct RequestContext {
    pub client: Client,
    pub key: Bearer,
}

impl RequestContext {
    pub async fn query<Q: Question>(&self, request: Q) -> Result<Q::Answer, ClientError> {
        self.client.ask_for(&self.key, request).await
    }

    /// Returns the cluster's status, including its sites and reporting time zone.
    pub async fn get_cluster(&self) -> Result<api::GetClusterResponse, Problem> {
        Ok(self.query(api::GetClusterRequest::default()).await?)
    }
}
