//! Checks the sites and queues that `gateway.toml` names against the cluster.

use std::collections::BTreeSet;
use std::future::pending;
use std::time::Duration;

use acd::ids::QueueId;
use client::{Client, ClientError, Identity};
use proto::api::v1 as api;
use proto::api::v1::reads_client::ReadsClient;
use proto::stored::v1::Channel;
use tokio::time::sleep;
use upstream::discovery::CALL_TIMEOUT;

use crate::GatewayError;

/// The retry delay for checking that the sites and queues in `gateway.toml` exist in the cluster.
/// The check is retried while the cluster is unreachable or has no quorum.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// The parts of `gateway.toml` that are checked after startup. Its site ids and queue ids are
/// looked up in the cluster. Sections that have no effect without `[asterisk]` cause a warning.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct References {
    /// The site ids used as keys in the `[numbers.sites]` and `[phones.sites]` sections of
    /// `gateway.toml`.
    pub sites: BTreeSet<String>,
    /// The queue ids used as values in the `[queues]` section of `gateway.toml`.
    pub queues: BTreeSet<String>,
    /// The queues of the chat, mailboxes, rules and bots, each with the channel that it must accept.
    pub routes: BTreeSet<(QueueId, Channel)>,
    /// The skills that the mailboxes' rules require.
    pub skills: BTreeSet<String>,
    /// The names of the sections in `gateway.toml` that are ignored because `[asterisk]` is not
    /// configured.
    pub unused_tables: Vec<&'static str>,
}

/// Whether an inbox's queue can take its conversations.
pub struct RouteStatus {
    /// The queue in `gateway.toml`.
    pub queue: QueueId,
    /// The inbox's channel, as written in `centre.toml`.
    pub channel: String,
    /// Whether the queue exists and accepts the channel.
    pub is_accepted: bool,
}

impl References {
    /// Looks up the queues of the chat, mailboxes and bots in the cluster.
    pub async fn check_routes(&self, client: &Client) -> Result<Vec<RouteStatus>, ClientError> {
        if self.routes.is_empty() {
            return Ok(Vec::new());
        }
        let listed = client.ask(api::ListQueuesRequest { linearizable: true, queue: None }).await?;
        let configs: Vec<_> = listed.queues.into_iter().filter_map(|queue| queue.config).collect();
        let status = |(queue, channel): &(QueueId, Channel)| {
            let config = configs.iter().find(|config| config.id == queue.as_str());
            RouteStatus {
                queue: queue.clone(),
                channel: upstream::contact::channel(*channel),
                is_accepted: config
                    .is_some_and(|config| config.channels().any(|it| it == *channel)),
            }
        };
        Ok(self.routes.iter().map(status).collect())
    }

    /// Returns the skills of the mailboxes' rules that the cluster lacks.
    pub async fn missing_skills(&self, client: &Client) -> Result<BTreeSet<String>, ClientError> {
        if self.skills.is_empty() {
            return Ok(BTreeSet::new());
        }
        let read = client.read(|channel| async move {
            let request = api::GetConfigurationRequest::default();
            let mut response = ReadsClient::new(channel).get_configuration(request).await?;
            let mut missing = self.skills.clone();
            while let Some(listed) = response.get_mut().message().await? {
                if let Some(api::configured_object::Object::Skill(skill)) = listed.object {
                    missing.remove(&skill.id);
                }
            }
            Ok(response.map(|_| missing))
        });
        read.await
    }

    /// Checks that the sites and queues in `gateway.toml` exist in the cluster. Also warns of
    /// settings that have no effect. Returns only if the gateway's own site does not exist.
    ///
    /// The check runs alongside the gateway's services, because a gateway must be able to start in
    /// a partitioned site. An unknown queue or remote site causes only a warning. Otherwise,
    /// deleting a remote site would take this site's phones down at the next restart.
    pub(crate) async fn verify(&self, identity: &Identity, site: &str) -> GatewayError {
        for table in &self.unused_tables {
            tracing::warn!(table, "gateway.toml: this table has no effect without [asterisk]");
        }
        loop {
            match self.compare(identity, site).await {
                Ok(Some(error)) => return error,
                Ok(None) => break,
                Err(ClientError::Unavailable { .. } | ClientError::Unknown { .. }) => {
                    sleep(RETRY_DELAY).await;
                }
                Err(error) => {
                    tracing::warn!(%error, "gateway.toml: failed to validate sites and queues");
                    break;
                }
            }
        }
        pending().await
    }

    async fn compare(
        &self,
        identity: &Identity,
        site: &str,
    ) -> Result<Option<GatewayError>, ClientError> {
        // A lagging node may not know a new site yet.
        let linearizable = true;
        let client = Client::new(identity, &[], CALL_TIMEOUT)?;
        let cluster = client.ask(api::GetClusterRequest { linearizable }).await?.cluster;
        let api::ClusterStatus { sites, nodes, .. } = cluster.unwrap_or_default();
        let sites = sites.into_iter().map(|site| site.id);
        let existing: BTreeSet<_> = sites.chain(nodes.into_iter().map(|node| node.site)).collect();
        if !existing.contains(site) {
            let (site, existing) = (site.to_owned(), existing.into_iter().collect());
            return Ok(Some(GatewayError::UnknownSite { site, known: existing }));
        }
        for site in self.sites.difference(&existing) {
            tracing::warn!(
                site,
                "gateway.toml: the cluster has no such site; its settings have no effect"
            );
        }
        if !self.queues.is_empty() {
            let queues =
                client.ask(api::ListQueuesRequest { linearizable, queue: None }).await?.queues;
            let existing = queues.into_iter().filter_map(|queue| Some(queue.config?.id)).collect();
            for queue in self.queues.difference(&existing) {
                tracing::warn!(
                    queue,
                    "gateway.toml: the cluster has no such queue; transfers to it will fail"
                );
            }
        }
        for RouteStatus { queue, channel, is_accepted } in self.check_routes(&client).await? {
            if !is_accepted {
                tracing::warn!(
                    %queue,
                    channel,
                    "gateway.toml: the queue does not exist or does not accept this channel"
                );
            }
        }
        for skill in self.missing_skills(&client).await? {
            tracing::warn!(skill, "gateway.toml: a mailbox's rule requires an unknown skill");
        }
        Ok(None)
    }
}
