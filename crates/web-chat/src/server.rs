//! The chat server and its background tasks.

use std::sync::Arc;
use std::time::Duration;

use acd::features::conversations::ConversationCommand;
use acd::features::conversations::limits::PRESENCE_BATCH_MAX;
use client::Identity;
use http_api::StartError;
use http_api::public::Listener;
use monitoring::Readiness;
use proto::api::v1::ListQueuesRequest;
use proto::stored::v1::overflow::Outcome;
use tokio::task::JoinSet;
use tokio::time::sleep;
use upstream::discovery::{discover, follow_membership};

use crate::state::{Availability, ChatState};
use crate::threads::Threads;
use crate::{ChatConfig, routes};

/// The interval of presence renewals. Several in a row can fail before a chat expires.
const PRESENCE_INTERVAL: Duration = Duration::from_secs(10);
const AVAILABILITY_INTERVAL: Duration = Duration::from_secs(2);
const FEED_RETRY_DELAY: Duration = Duration::from_secs(1);

/// The chat widget's server, bound to its address and ready to run.
pub struct ChatServer {
    listener: Listener,
    state: Arc<ChatState>,
    identity: Arc<Identity>,
    site: String,
}

impl ChatServer {
    /// Binds the listener and discovers the cluster's nodes, preferring those at `site`.
    ///
    /// # Errors
    ///
    /// Fails if the address is unavailable, the certificate cannot be used, or the identity is
    /// invalid.
    pub async fn start(
        config: ChatConfig,
        identity: Arc<Identity>,
        site: &str,
    ) -> Result<Self, StartError> {
        let listener =
            Listener::bind(config.listen, config.tls.clone(), config.trusted_proxies.clone())
                .await?;
        let (client, ..) = discover(&identity, site).await?;
        tracing::info!(listen = %config.listen, "chat server listening");
        let state = Arc::new(ChatState::new(config, client));
        Ok(Self { listener, state, identity, site: site.to_owned() })
    }

    /// Serves visitors until `stop` completes. Their widgets then reconnect to any gateway.
    pub async fn run(self, stop: impl Future<Output = ()>) {
        let Self { listener, state, identity, site } = self;
        // Dropping the set aborts the tasks.
        let mut tasks = JoinSet::new();
        tasks.spawn(follow_threads(state.clone()));
        tasks.spawn(renew_presence(state.clone()));
        tasks.spawn(poll_availability(state.clone()));
        let client = state.client.clone();
        tasks.spawn(async move { follow_membership(&identity, &site, &client).await });
        let router = routes::router(state.clone());
        let readiness = move || {
            if state.threads().is_connected() {
                Readiness::Ready
            } else {
                Readiness::NotReady("no node with a quorum is reachable")
            }
        };
        listener.serve(router, readiness, stop).await;
    }
}

async fn follow_threads(state: Arc<ChatState>) {
    let mut clients = state.client.subscribe();
    let mut is_failing = false;
    loop {
        let client = clients.borrow_and_update().clone();
        let mut feed = client.follow_threads(state.config.name.as_str());
        let follow = async {
            loop {
                match feed.next().await {
                    Ok(updates) => state.threads().apply(updates),
                    Err(error) => return error,
                }
                is_failing = false;
            }
        };
        let error = tokio::select! {
            error = follow => error,
            _ = clients.changed() => continue,
        };
        if !is_failing {
            tracing::warn!(%error, "chat feed failed; visitors move to other gateways");
        }
        is_failing = true;
        // This ends the visitors' event streams.
        *state.threads() = Threads::default();
        sleep(FEED_RETRY_DELAY).await;
    }
}

async fn renew_presence(state: Arc<ChatState>) {
    loop {
        sleep(PRESENCE_INTERVAL).await;
        state.limits.prune();
        let present = state.threads().take_present();
        for batch in present.chunks(PRESENCE_BATCH_MAX) {
            let inbox = state.config.name.clone();
            let command = ConversationCommand::RenewPresence { inbox, threads: batch.to_vec() };
            if let Err(error) = state.client().submit_conversation(None, &command).await {
                tracing::warn!(%error, "chat presence renewal failed");
            }
        }
    }
}

async fn poll_availability(state: Arc<ChatState>) {
    loop {
        // After a failure the last value stays. The cluster checks each new chat in any case.
        if let Some(availability) = read_availability(&state).await {
            state.availability.send_replace(availability);
        }
        sleep(AVAILABILITY_INTERVAL).await;
    }
}

/// Checks the chat's queue, and the queues that take its contacts while it is closed. The cluster
/// rejects cycles among them.
async fn read_availability(state: &ChatState) -> Option<Availability> {
    let (mut id, mut opens) = (state.config.queue.to_string(), None);
    loop {
        let request = ListQueuesRequest { linearizable: false, queue: Some(id) };
        let queue = state.client().ask(request).await.ok()?.queues.pop()?;
        if queue.open {
            return Some(Availability::default());
        }
        opens = opens.into_iter().chain(queue.opens_ms).min();
        match queue.config?.closed?.outcome? {
            Outcome::Queue(next) => id = next,
            _ => return Some(Availability { closed: true, opens }),
        }
    }
}
