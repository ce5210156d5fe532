//! The context of one request: its credentials and the connection to the cluster.

use client::{Bearer, Client, ClientError, Question};

/// The credentials and node connection with which an HTTP request calls the cluster, on behalf of
/// the API key's or session's owner.
pub(super) struct RequestContext {
    pub client: Client,
    pub key: Bearer,
}

impl RequestContext {
    pub async fn query<Q: Question>(&self, request: Q) -> Result<Q::Answer, ClientError> {
        self.client.ask_for(&self.key, request).await
    }
}
