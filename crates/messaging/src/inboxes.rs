//! A gateway's mailboxes and bots.

use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use acd::features::conversations::InboxId;
use acd::text::Label;
use client::{Client, ClientError, Identity};
use futures::future::{BoxFuture, join_all};
use monitoring::MetricsWriter;
use proto::stored::v1::Channel;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::timeout;
use upstream::discovery::{discover, follow_membership};
use upstream::originals::{OriginalError, OriginalPart, Originals};
use upstream::service_health::ServiceRegistry;

use crate::limits::fit_label;
use crate::metrics::{self, InboxMetrics};
use crate::{InboxError, InboxSink, InboxSource, runner};

const FETCH_TIMEOUT: Duration = Duration::from_secs(120);
const CHECK_TIMEOUT: Duration = Duration::from_secs(60);

type OriginalFuture<'a> = BoxFuture<'a, Result<Vec<u8>, OriginalError>>;

/// The inboxes that a gateway runs.
#[derive(Default)]
pub struct Inboxes(Vec<InboxEntry>);

#[derive(Clone)]
struct InboxEntry {
    name: InboxId,
    source: Arc<dyn ErasedSource>,
    metrics: Arc<InboxMetrics>,
}

/// The result of [`InboxSource::check`] for one inbox.
pub struct InboxCheck {
    pub name: InboxId,
    pub is_mailbox: bool,
    /// The address to which customers write.
    pub result: Result<String, InboxError>,
}

impl Inboxes {
    /// Adds an inbox, whose name must be unique.
    pub fn add(&mut self, source: impl InboxSource) {
        let name = source.name().clone();
        self.0.push(InboxEntry { name, source: Arc::new(source), metrics: Arc::default() });
    }

    /// Runs the inboxes until the future is dropped, preferring the nodes at `site`.
    ///
    /// # Errors
    ///
    /// Fails if the cluster rejects `identity` at startup. Later failures are retried.
    pub async fn run(
        &self,
        identity: &Identity,
        site: &str,
        services: &ServiceRegistry,
    ) -> Result<(), ClientError> {
        let clients = watch::Sender::new(discover(identity, site).await?.0);
        // Gateways may share a principal and a site.
        let run = RandomState::new().hash_one(std::process::id());
        let holder = fit_label(&format!("{}@{site}/{run:016x}", identity.principal));
        // Dropping the set aborts its tasks.
        let mut tasks = JoinSet::new();
        for InboxEntry { source, metrics, .. } in self.0.iter().cloned() {
            let (clients, holder, services) =
                (clients.subscribe(), holder.clone(), services.clone());
            tasks.spawn(async move { source.run(clients, holder, metrics, &services).await });
        }
        follow_membership(identity, site, &clients).await;
        Ok(())
    }

    /// Checks each source's connection and credentials.
    pub async fn check(&self) -> Vec<InboxCheck> {
        join_all(self.0.iter().map(|inbox| inbox.source.diagnose())).await
    }

    /// Writes the metrics of all inboxes.
    pub fn write_metrics(&self, page: &mut MetricsWriter<'_>) -> fmt::Result {
        let all: Vec<_> = self.0.iter().map(|it| (it.name.as_str(), &*it.metrics)).collect();
        metrics::write(page, &all)
    }
}

impl Originals for Inboxes {
    fn fetch<'a>(
        &'a self,
        inbox: &'a str,
        locator: &'a str,
        part: OriginalPart,
    ) -> OriginalFuture<'a> {
        let entry = self.0.iter().find(|entry| entry.name.as_str() == inbox);
        Box::pin(async move {
            let fetch = entry.ok_or(OriginalError::UnknownInbox)?.source.fetch(locator, part);
            let fetched = timeout(FETCH_TIMEOUT, fetch).await.map_err(InboxError::from);
            fetched.map_err(|error| OriginalError::Unavailable(error.to_string()))?
        })
    }
}

/// The dyn-compatible form of [`InboxSource`].
trait ErasedSource: Send + Sync {
    fn run(
        &self,
        clients: watch::Receiver<Client>,
        holder: Label,
        metrics: Arc<InboxMetrics>,
        services: &ServiceRegistry,
    ) -> BoxFuture<'_, ()>;
    fn fetch<'a>(&'a self, locator: &'a str, part: OriginalPart) -> OriginalFuture<'a>;
    fn diagnose(&self) -> BoxFuture<'_, InboxCheck>;
}

impl<S: InboxSource> ErasedSource for S {
    fn run(
        &self,
        clients: watch::Receiver<Client>,
        holder: Label,
        metrics: Arc<InboxMetrics>,
        services: &ServiceRegistry,
    ) -> BoxFuture<'_, ()> {
        Box::pin(runner::run(self, InboxSink::new(self, clients, holder, metrics, services)))
    }

    fn fetch<'a>(&'a self, locator: &'a str, part: OriginalPart) -> OriginalFuture<'a> {
        Box::pin(self.fetch_original(locator, part))
    }

    fn diagnose(&self) -> BoxFuture<'_, InboxCheck> {
        Box::pin(async {
            let result = timeout(CHECK_TIMEOUT, self.check()).await;
            InboxCheck {
                name: self.name().clone(),
                is_mailbox: S::CHANNEL == Channel::Email,
                result: result.unwrap_or_else(|elapsed| Err(elapsed.into())),
            }
        })
    }
}
