//! A gateway's calls about its HTTPS certificate. Nodes keep the data in memory, so each call goes
//! to every node.

use std::time::Duration;

use futures::future::join_all;
use proto::api::v1 as api;
use proto::api::v1::gateway_certificates_client::GatewayCertificatesClient;
use tokio::time::timeout;

use crate::connection::Client;

const REPORT_TIMEOUT: Duration = Duration::from_secs(5);

impl Client {
    /// Reports the expiry time of this gateway's HTTPS certificate to every node, in ms since the
    /// Unix epoch. `None` means that the gateway does not serve HTTPS.
    pub async fn report_https_expiry(&self, expires_ms: Option<u64>) {
        self.report_https(api::ReportHttpsRequest { expires_ms, lifetime_ms: None }).await;
    }

    /// Reports the validity of this gateway's HTTPS certificate to every node.
    pub async fn report_https(&self, report: api::ReportHttpsRequest) {
        let mut calls = Vec::new();
        for (_, channel) in self.nodes() {
            let mut node = GatewayCertificatesClient::new(channel.clone());
            calls.push(timeout(REPORT_TIMEOUT, async move { node.report_https(report).await }));
        }
        // Reports are periodic: a node that misses one gets the next.
        join_all(calls).await;
    }

    /// Stores `challenge` at every node, and returns the pending ACME challenges of all gateways,
    /// with duplicates. Returns `None` if no node that supports the call responds within `limit`.
    pub async fn exchange_acme_challenges(
        &self,
        challenge: Option<api::AcmeChallenge>,
        limit: Duration,
    ) -> Option<Vec<api::AcmeChallenge>> {
        let mut calls = Vec::new();
        for (_, channel) in self.nodes() {
            let mut node = GatewayCertificatesClient::new(channel.clone());
            let request = api::ExchangeChallengesRequest { challenge: challenge.clone() };
            calls.push(timeout(limit, async move { node.exchange_challenges(request).await }));
        }
        let responses = join_all(calls).await.into_iter().flatten().flatten();
        let lists: Vec<_> = responses.map(|response| response.into_inner().challenges).collect();
        (!lists.is_empty()).then(|| lists.concat())
    }
}
