//! Webhooks: pushes contact and agent events to external integrations.
//!
//! ```text
//!  the cluster ── events ──▶ [reading] ─▶ [delivery] ── POST, signed ──▶ the [receiver]
//!       ▲                                     │
//!       └──────── progress ◀──────────────────┘
//! ```
//!
//! One gateway at a time holds a webhook's lease, which it renews by reporting progress. If it
//! stops, another gateway resumes from the last report. Later events are then sent again with the
//! same ids.

mod backlog;
mod delivery;
mod event_reader;
mod lanes;
mod poster;
mod receiver;
mod registry;
mod replay;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use acd::limits::WEBHOOK_RESERVED_FOR;
use client::islands::{Placement, Side};
use client::{ClientError, Committed, Identity};
use prost::Message;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::{Command, ReportWebhook};
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{Instant, sleep, timeout, timeout_at};
use upstream::outbound::OutboundClient;
use upstream::service_health::{FailureKind, ServiceKind, ServiceRegistry};

use self::delivery::{Delivery, sanitise_label};
use self::event_reader::Reader;
pub use self::lanes::Backoff;
use self::receiver::WebhookReceiver;
pub(super) use self::registry::routes;
use crate::cluster::nodes::Nodes;
use crate::cluster::watch_source::WatchSource;
use crate::protocol::limits::RequestClass;

/// The interval at which the gateway polls the cluster for the list of registered webhooks.
const POLL_INTERVAL: Duration = Duration::from_secs(2);
/// The interval at which the gateway polls for webhooks after the cluster has denied it permission
/// to send them.
const DENIED_POLL_INTERVAL: Duration = Duration::from_secs(60);
/// Minimum interval between reports of a webhook's delivery progress to the cluster. Each report
/// adds an entry to the replicated log.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);
/// The interval at which the gateway renews its lease on an idle webhook. It renews the lease by
/// reporting delivery progress to the cluster, even if nothing has changed. A lease lasts several
/// of these intervals.
const RENEW_INTERVAL: Duration = Duration::from_secs(5);

/// Acquires leases on webhooks for this gateway and delivers their events.
struct WebhookSender {
    nodes: Arc<Nodes>,
    /// The name under which this sender holds webhook leases in the cluster. It changes on each
    /// start.
    name: String,
    outbound: Arc<OutboundClient>,
    services: ServiceRegistry,
    backoff: Backoff,
}

/// A webhook whose lease this gateway holds or is acquiring.
struct LeasedWebhook {
    revision: u64,
    task: AbortHandle,
}

/// Delivers webhooks as the gateway `identity`, without an HTTP server and with a chosen `backoff`.
///
/// # Errors
///
/// Returns only if the cluster's nodes cannot be discovered.
pub async fn deliver_webhooks(
    identity: Arc<Identity>,
    site: &str,
    backoff: Backoff,
) -> Result<(), ClientError> {
    let side = watch::Sender::new(Side::default());
    let placement = watch::Sender::new(Placement::default());
    let nodes = Nodes::discover(identity, site, side.subscribe(), placement.subscribe()).await?;
    run_webhooks(Arc::new(nodes), ServiceRegistry::default(), backoff).await;
    Ok(())
}

/// Runs webhook delivery on this gateway; never returns. A webhook is skipped while another gateway
/// holds its lease.
pub(crate) async fn run_webhooks(nodes: Arc<Nodes>, services: ServiceRegistry, backoff: Backoff) {
    let name = format!("{} {:08x}", nodes.principal(), rand::random::<u32>());
    let outbound = Arc::new(OutboundClient::new());
    let sender = Arc::new(WebhookSender { nodes, name, outbound, services, backoff });
    let (mut held, mut epoch) = (HashMap::new(), 0);
    // Dropping the set aborts the tasks.
    let mut tasks = JoinSet::new();
    let mut pause = POLL_INTERVAL;
    loop {
        sleep(pause).await;
        while tasks.try_join_next().is_some() {}
        // Lower feature levels have no webhooks.
        if sender.nodes.check_keys_enforced().is_err() {
            continue;
        }
        pause = match sender.nodes.client(RequestClass::Reads).webhooks(false).await {
            Ok(found) => {
                let token = found.freshness.as_ref().and_then(|freshness| freshness.token);
                let now = token.map_or(epoch, |token| token.epoch);
                // A restore resets webhooks to their backed-up state, with older revisions.
                if std::mem::replace(&mut epoch, now) != now {
                    held.drain().for_each(|(_, LeasedWebhook { task, .. })| task.abort());
                }
                sender.reconcile(found, &mut held, &mut tasks);
                POLL_INTERVAL
            }
            Err(ClientError::NotPermitted { message }) => {
                tracing::debug!(message, "webhook delivery is unavailable on this gateway");
                DENIED_POLL_INTERVAL
            }
            Err(error) => {
                tracing::debug!(%error, "failed to list webhooks");
                POLL_INTERVAL
            }
        };
    }
}

impl WebhookSender {
    /// Reconciles this gateway's delivery tasks with the cluster's webhook list, `found`. Starts a
    /// task for each unleased webhook, restarts the tasks of changed webhooks, and stops those of
    /// deleted webhooks.
    fn reconcile(
        self: &Arc<Self>,
        found: api::ListWebhooksResponse,
        leased: &mut HashMap<String, LeasedWebhook>,
        tasks: &mut JoinSet<()>,
    ) {
        let now_ms = found.freshness.map_or(0, |freshness| freshness.now_ms);
        let webhooks = found.webhooks.into_iter().filter_map(|webhook| {
            let id = webhook.config.as_ref()?.id.clone();
            Some((id, webhook))
        });
        let webhooks: HashMap<_, _> = webhooks.collect();
        leased.retain(|id, LeasedWebhook { revision, task }| {
            let is_as_it_was = webhooks.get(id).is_some_and(|now| now.revision <= *revision);
            if !is_as_it_was {
                task.abort();
            }
            is_as_it_was && !task.is_finished()
        });
        for (id, webhook) in webhooks {
            let is_ours = webhook.sender.as_ref().is_none_or(|sender| *sender == self.name);
            let is_free = is_ours || webhook.reserved_ms <= now_ms;
            let is_gone = webhook.progress.as_ref().is_some_and(|progress| progress.gone);
            if is_free && !is_gone && !leased.contains_key(&id) {
                let (sender, webhook_id) = (self.clone(), id.clone());
                let task = tasks.spawn(async move { sender.hold_lease(&webhook_id).await });
                leased.insert(id, LeasedWebhook { revision: webhook.revision, task });
            }
        }
    }

    /// Acquires the lease on webhook `id` and delivers its events. The lease makes this gateway the
    /// webhook's only sender. Returns when the lease is lost or the cluster stops responding.
    async fn hold_lease(&self, id: &str) {
        let start = Instant::now();
        if let Err(error) = self.report(id, None).await {
            return tracing::debug!(id, %error, "webhook is delivered by another gateway");
        }
        // The previous holder may have made progress since the last poll.
        let found = match self.nodes.client(RequestClass::Reads).webhooks(true).await {
            Ok(found) => found,
            Err(error) => return tracing::debug!(id, %error, "failed to look up webhook"),
        };
        let has_id =
            |webhook: &stored::Webhook| webhook.config.as_ref().is_some_and(|c| c.id == id);
        let Some(webhook) = found.webhooks.into_iter().find(has_id) else { return };
        tracing::info!(id, "webhook delivery started");
        let (published, progress) = watch::channel(webhook.progress.clone().unwrap_or_default());
        tokio::select! {
            () = self.deliver(webhook, published) => {}
            why = self.renew_lease(id, start, progress) => {
                tracing::info!(id, why, "webhook delivery stopped");
            }
        }
    }

    async fn deliver(
        &self,
        webhook: stored::Webhook,
        published: watch::Sender<stored::WebhookProgress>,
    ) {
        let Some(config) = &webhook.config else { return };
        let health = self.services.register(ServiceKind::Webhook, &config.id);
        let receiver = match WebhookReceiver::new(&webhook, self.outbound.clone(), health.clone()) {
            Ok(receiver) => receiver,
            // Report the failure and idle until the webhook is changed.
            Err(why) => {
                health.report_failure(FailureKind::Credentials, &why);
                published.send_modify(|progress| {
                    progress.failure = Some(sanitise_label(&why));
                    progress.tested = webhook.revision;
                    progress.test_failure = Some(sanitise_label(&why));
                });
                return pending().await;
            }
        };
        let (nodes, config) = (self.nodes.clone(), config.clone());
        let open_events = Box::new(move |after| {
            let source = WatchSource { nodes: nodes.clone(), owner: None, kinds: Vec::new() };
            Reader::new(source, &config).spawn(after)
        });
        let (nodes, backoff) = (self.nodes.clone(), self.backoff);
        Delivery::new(nodes, receiver, &webhook, open_events, backoff, published).run().await;
    }

    /// Reports a webhook's delivery progress to the cluster periodically, which renews this
    /// gateway's lease on it. Returns only when delivery must stop, with the reason. `renewed` is
    /// when the lease was last renewed.
    async fn renew_lease(
        &self,
        id: &str,
        mut renewed: Instant,
        mut progress: watch::Receiver<stored::WebhookProgress>,
    ) -> String {
        let reserved_for = Duration::from_millis(WEBHOOK_RESERVED_FOR.0);
        loop {
            sleep(REPORT_INTERVAL).await;
            // Renew the lease even without progress.
            let _ = timeout(RENEW_INTERVAL, progress.changed()).await;
            let now = progress.borrow_and_update().clone();
            let is_gone = now.gone;
            let start = Instant::now();
            match timeout_at(renewed + reserved_for, self.report(id, Some(now))).await {
                Ok(Ok(_)) if is_gone => return "the receiver unsubscribed".to_owned(),
                Ok(Ok(_)) => renewed = start,
                Ok(Err(
                    error @ (ClientError::Refused { .. } | ClientError::NotPermitted { .. }),
                )) => return error.to_string(),
                Ok(Err(error)) => {
                    tracing::debug!(id, %error, "failed to report webhook progress to the cluster")
                }
                Err(_) => return "no node is reachable".to_owned(),
            }
        }
    }

    async fn report(
        &self,
        id: &str,
        progress: Option<stored::WebhookProgress>,
    ) -> Result<Committed, ClientError> {
        let report = ReportWebhook { webhook: id.to_owned(), sender: self.name.clone(), progress };
        let command = stored::ConfigCommand { command: Some(Command::ReportWebhook(report)) };
        let submission = stored::Submission {
            principal: self.nodes.principal().to_owned(),
            command: Some(stored::submission::Command::Config(command)),
            ..Default::default()
        };
        let client = self.nodes.client(RequestClass::Writes);
        client.submit(submission.encode_to_vec().into()).await
    }
}
