//! A gateway's mailboxes and bots.

use std::fmt;
use std::hash::{BuildHasher, RandomState};
use std::sync::Arc;
use std::time::Duration;

use acd::features::conversations::InboxId;
use acd::text::Label;
use client::{Client, ClientError, Identity};
use futures::future::{BoxFuture, join_all};
use i18n::error_text;
use monitoring::MetricsWriter;
use proto::error_text::ErrorText;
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

/// The inboxes that a gateway runs. They can change while they run.
#[derive(Default)]
pub struct Inboxes(watch::Sender<Vec<InboxEntry>>);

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
    pub result: Result<String, ErrorText>,
}

impl Inboxes {
    /// Adds an inbox, or replaces the source of the inbox with the same name.
    pub fn add(&self, source: impl InboxSource) {
        let (name, source) = (source.name().clone(), Arc::new(source));
        self.0.send_modify(|entries| match entries.iter_mut().find(|entry| entry.name == name) {
            Some(entry) => entry.source = source,
            None => entries.push(InboxEntry { name, source, metrics: Arc::default() }),
        });
    }

    /// Stops and removes the inbox `name`, if it exists.
    pub fn remove(&self, name: &str) {
        self.0.send_modify(|entries| entries.retain(|entry| entry.name.as_str() != name));
    }

    pub fn names(&self) -> Vec<InboxId> {
        self.0.borrow().iter().map(|entry| entry.name.clone()).collect()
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
        let mut entries = self.0.subscribe();
        // Waiting cannot fail, because `self` holds the sender.
        let _ = entries.wait_for(|entries| !entries.is_empty()).await;
        let clients = watch::Sender::new(discover(identity, site).await?.0);
        // Gateways may share a principal and a site.
        let run = RandomState::new().hash_one(std::process::id());
        let holder = fit_label(&format!("{}@{site}/{run:016x}", identity.principal));
        let supervise = async {
            // Dropping a set aborts its task.
            let mut running: Vec<(Arc<dyn ErasedSource>, JoinSet<()>)> = Vec::new();
            loop {
                let wanted = entries.borrow_and_update().clone();
                running.retain(|(source, _)| {
                    wanted.iter().any(|entry| Arc::ptr_eq(&entry.source, source))
                });
                for InboxEntry { source, metrics, .. } in wanted {
                    if running.iter().any(|(other, _)| Arc::ptr_eq(other, &source)) {
                        continue;
                    }
                    let (clients, holder, services) =
                        (clients.subscribe(), holder.clone(), services.clone());
                    let (mut task, own) = (JoinSet::new(), source.clone());
                    task.spawn(async move { own.run(clients, holder, metrics, &services).await });
                    running.push((source, task));
                }
                if entries.changed().await.is_err() {
                    return;
                }
            }
        };
        tokio::join!(supervise, follow_membership(identity, site, &clients));
        Ok(())
    }

    /// Checks each source's connection and credentials.
    pub async fn check(&self) -> Vec<InboxCheck> {
        let entries = self.0.borrow().clone();
        join_all(entries.iter().map(|inbox| inbox.source.diagnose())).await
    }

    /// Writes the metrics of all inboxes.
    pub fn write_metrics(&self, page: &mut MetricsWriter<'_>) -> fmt::Result {
        let entries = self.0.borrow();
        let all: Vec<_> = entries.iter().map(|it| (it.name.as_str(), &*it.metrics)).collect();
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
        let entry = self.0.borrow().iter().find(|entry| entry.name.as_str() == inbox).cloned();
        Box::pin(async move {
            let entry = entry.ok_or(OriginalError::UnknownInbox)?;
            let fetch = entry.source.fetch(locator, part);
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
                result: result.unwrap_or_else(|_| Err(error_text!("client-no-response"))),
            }
        })
    }
}
