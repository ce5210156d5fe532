//! Follows the cluster's channels, and keeps the gateway's mailboxes and bots in line with them.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use acd::features::channels::{ChannelKind, secret_scope};
use acd::ids::InboxId;
use client::{Client, ClientError, Identity};
use futures::future::BoxFuture;
use i18n::error_text;
use mail::{Mailbox, MailboxConfig};
use messaging::{Inboxes, TelegramBot, TelegramConfig};
use proto::api::v1::{ChannelStatus, GetChannelSecretRequest, ListChannelsRequest};
use proto::error_text::ErrorText;
use tokio::sync::watch;
use tokio::time::sleep;
use upstream::channels::{ChannelDirectory, ChannelListing, InboxTester};
use upstream::discovery::CALL_TIMEOUT;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

const POLL_INTERVAL: Duration = Duration::from_secs(2);

enum InboxState {
    Running {
        revision: u64,
    },
    /// The inbox cannot start. The handle keeps its failure listed.
    Failed {
        _health: ServiceHandle,
    },
}

pub(crate) struct ChannelFollower {
    identity: Arc<Identity>,
    /// Replaced when other tasks discover nodes.
    client: watch::Sender<Client>,
    pub directory: ChannelDirectory,
    pub inboxes: Arc<Inboxes>,
    /// The inboxes of `gateway.toml`, which take precedence over channels with their names.
    own_inboxes: Vec<InboxId>,
}

impl ChannelFollower {
    pub fn new(
        identity: Arc<Identity>,
        directory: ChannelDirectory,
        inboxes: Arc<Inboxes>,
    ) -> Result<Self, ClientError> {
        let client = watch::Sender::new(Client::new(&identity, &[], CALL_TIMEOUT)?);
        Ok(Self { identity, client, directory, own_inboxes: inboxes.names(), inboxes })
    }

    fn client(&self) -> Client {
        self.client.borrow().clone()
    }

    /// Keeps the directory current. While no node responds, the last listing stays in use.
    pub async fn poll(self: Arc<Self>) {
        let (mut known_version, mut listing) = (None, ChannelListing::default());
        loop {
            if let Ok(client) = self.client().with_known(&self.identity) {
                self.client.send_replace(client);
            }
            match self
                .client()
                .ask(ListChannelsRequest { linearizable: false, known_version })
                .await
            {
                Ok(response)
                    if known_version == Some(response.version)
                        && listing.gateways == response.gateways => {}
                Ok(response) => {
                    if known_version.replace(response.version) != Some(response.version) {
                        listing.channels = response.channels.into();
                    }
                    listing.gateways = response.gateways;
                    self.directory.publish(listing.clone());
                }
                // The heartbeat reports a rejected or disconnected gateway.
                Err(error) => tracing::debug!(%error, "failed to list the channels"),
            }
            sleep(POLL_INTERVAL).await;
        }
    }

    /// Adds, replaces and removes inboxes as the channels change. One that cannot start is reported
    /// as a failing service, and retried.
    pub async fn update_inboxes(self: Arc<Self>, services: ServiceRegistry) {
        let mut states = BTreeMap::<String, InboxState>::new();
        let mut listings = self.directory.subscribe();
        loop {
            let listing = listings.borrow_and_update().clone().unwrap_or_default();
            let mut previous = std::mem::take(&mut states);
            for channel in listing.channels.iter() {
                let Some(config) = channel
                    .config
                    .as_ref()
                    .filter(|it| secret_scope(it).is_some() && !self.is_overridden(&it.id))
                else {
                    continue;
                };
                let (id, state) = (&config.id, previous.remove(&config.id));
                let started = match state {
                    Some(InboxState::Running { revision }) if revision == channel.revision => {
                        Ok(())
                    }
                    _ => self.add_inbox(channel, &self.inboxes).await,
                };
                let next = match started {
                    Ok(()) => InboxState::Running { revision: channel.revision },
                    Err((kind, error)) => {
                        // A secret is saved just after its channel.
                        if channel.has_secret && !matches!(state, Some(InboxState::Failed { .. })) {
                            tracing::warn!(
                                channel = id,
                                %error,
                                "failed to start a channel; retrying"
                            );
                        }
                        self.inboxes.remove(id);
                        let health = services.register(ServiceKind::InboxReceive, id);
                        health.report_failure(kind, error);
                        InboxState::Failed { _health: health }
                    }
                };
                states.insert(id.clone(), next);
            }
            previous.into_keys().for_each(|id| self.inboxes.remove(&id));
            let needs_retry =
                states.values().any(|state| matches!(state, InboxState::Failed { .. }));
            tokio::select! {
                _ = listings.changed() => {}
                () = sleep(POLL_INTERVAL), if needs_retry => {}
            }
        }
    }

    fn is_overridden(&self, id: &str) -> bool {
        self.own_inboxes.iter().any(|name| name.as_str() == id)
    }

    /// Fetches a channel's secret, and adds its mailbox or bot to `inboxes`.
    async fn add_inbox(
        &self,
        channel: &ChannelStatus,
        inboxes: &Inboxes,
    ) -> Result<(), (FailureKind, ErrorText)> {
        let config = channel.config.clone().unwrap_or_default();
        let request =
            GetChannelSecretRequest { channel: config.id.clone(), revision: channel.revision };
        let secret = self.client().ask(request).await.map_err(|error| {
            // The client has already translated a node's error for the current HTTP request.
            let (kind, error) = match error {
                ClientError::Failed { message, .. } => (FailureKind::Credentials, message),
                error => (FailureKind::Unreachable, error.to_string()),
            };
            (kind, error_text!("channel-external-error", error))
        })?;
        let added = match &config.kind {
            Some(ChannelKind::Mailbox(mailbox)) => {
                MailboxConfig::from_channel(&config, mailbox, secret)
                    .map(|it| inboxes.add(Mailbox::new(it)))
            }
            Some(ChannelKind::Telegram(bot)) => TelegramConfig::from_channel(&config, bot, secret)
                .map(|it| inboxes.add(TelegramBot::new(it))),
            _ => Err(error_text!("channel-has-no-secret")),
        };
        added.map_err(|error| (FailureKind::Rejected, error))
    }
}

impl InboxTester for ChannelFollower {
    fn test<'a>(&'a self, channel: &'a ChannelStatus) -> BoxFuture<'a, Result<String, ErrorText>> {
        Box::pin(async move {
            if channel.config.as_ref().is_some_and(|config| self.is_overridden(&config.id)) {
                return Err(error_text!("channel-overridden"));
            }
            let trial = Inboxes::default();
            self.add_inbox(channel, &trial).await.map_err(|(_, error)| error)?;
            trial.check().await.pop().expect("an inbox was added").result
        })
    }
}
