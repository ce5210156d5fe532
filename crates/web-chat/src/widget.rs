//! A running widget, and its background tasks.

use std::sync::Arc;
use std::time::Duration;

use acd::features::conversations::ConversationCommand;
use acd::features::conversations::limits::PRESENCE_BATCH_MAX;
use axum::Router;
use client::counters::AgentCounts;
use client::{Client, ClientError};
use proto::api::v1::ListQueuesRequest;
use proto::stored::v1::Channel;
use proto::stored::v1::overflow::Outcome;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep};
use tonic::Code;
use upstream::service_health::{FailureKind, ServiceHandle, ServiceKind, ServiceRegistry};

use crate::limits::Limits;
use crate::state::{Availability, ChatState};
use crate::threads::Threads;
use crate::{WidgetConfig, routes};

/// The interval of presence renewals. Several in a row can fail before a chat expires.
const PRESENCE_INTERVAL: Duration = Duration::from_secs(10);
/// The interval of checks for visitors who have disconnected or returned.
const CONNECTION_INTERVAL: Duration = Duration::from_secs(1);
const AVAILABILITY_INTERVAL: Duration = Duration::from_secs(2);
const FEED_RETRY_DELAY: Duration = Duration::from_secs(1);

/// What the widgets of one server share.
pub(crate) struct WidgetHost {
    pub limits: Arc<Limits>,
    pub client: watch::Sender<Client>,
    pub services: ServiceRegistry,
}

impl WidgetHost {
    pub fn start(&self, config: WidgetConfig, has_sample_page: bool) -> RunningWidget {
        let health = self.services.register(ServiceKind::InboxReceive, config.name.as_str());
        let state = Arc::new(ChatState::new(config, self.limits.clone(), self.client.clone()));
        let mut tasks = JoinSet::new();
        tasks.spawn(follow_threads(state.clone()));
        tasks.spawn(report_presence(state.clone()));
        tasks.spawn(poll_availability(state.clone(), health));
        RunningWidget { router: routes::router(state.clone(), has_sample_page), state, tasks }
    }
}

/// A widget, which is served until this value is dropped.
pub(crate) struct RunningWidget {
    pub router: Router,
    pub state: Arc<ChatState>,
    tasks: JoinSet<()>,
}

impl RunningWidget {
    pub fn is_connected(&self) -> bool {
        self.state.threads().is_connected()
    }
}

impl Drop for RunningWidget {
    fn drop(&mut self) {
        self.tasks.abort_all();
        // This ends the visitors' event streams, so that they reconnect to any successor.
        *self.state.threads() = Threads::default();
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

async fn report_presence(state: Arc<ChatState>) {
    let mut next_renewal = Instant::now() + PRESENCE_INTERVAL;
    loop {
        sleep(CONNECTION_INTERVAL).await;
        let mut changes = state.threads().take_connection_changes();
        if Instant::now() >= next_renewal {
            next_renewal = Instant::now() + PRESENCE_INTERVAL;
            state.limits.prune();
            changes.present.extend(state.threads().take_present());
        }
        for batch in changes.present.chunks(PRESENCE_BATCH_MAX) {
            let inbox = state.config.name.clone();
            let command = ConversationCommand::RenewPresence { inbox, threads: batch.to_vec() };
            if let Err(error) = state.client().submit_conversation(None, &command).await {
                tracing::warn!(%error, "chat presence renewal failed");
            }
        }
        for batch in changes.disconnected.chunks(PRESENCE_BATCH_MAX) {
            let (inbox, threads) = (state.config.name.clone(), batch.to_vec());
            let command = ConversationCommand::ReportDisconnection { inbox, threads };
            // Rejected below feature level 7. Without the report, the visitor's presence expires.
            if let Err(error) = state.client().submit_conversation(None, &command).await {
                tracing::debug!(%error, "chat disconnection report failed");
            }
        }
    }
}

async fn poll_availability(state: Arc<ChatState>, health: ServiceHandle) {
    loop {
        match read_availability(&state).await {
            Ok(Some(availability)) => {
                state.availability.send_replace(availability);
                if is_offline_queue_missing(&state).await {
                    let reason = "the offline queue does not exist or does not accept e-mail";
                    health.report_failure(FailureKind::Rejected, reason);
                } else {
                    health.report_success();
                }
            }
            Ok(None) | Err(ClientError::Failed { code: Code::NotFound, .. }) => {
                health.report_failure(
                    FailureKind::Rejected,
                    "the queue does not exist or does not accept chats",
                );
            }
            // The last value stays. The cluster checks each new chat in any case.
            Err(error) => tracing::debug!(%error, "failed to read the chat's queue"),
        }
        sleep(AVAILABILITY_INTERVAL).await;
    }
}

/// Returns whether the cluster reports that the queue of offline messages cannot take them.
async fn is_offline_queue_missing(state: &ChatState) -> bool {
    let Some(offline) = &state.config.offline else { return false };
    let request = ListQueuesRequest { linearizable: false, queue: Some(offline.queue.to_string()) };
    match state.client().ask(request).await {
        Ok(mut listed) => {
            let config = listed.queues.pop().and_then(|queue| queue.config).unwrap_or_default();
            !config.channels().any(|channel| channel == Channel::Email)
        }
        Err(error) => matches!(
            error,
            ClientError::NotFound { .. } | ClientError::Failed { code: Code::NotFound, .. }
        ),
    }
}

/// Checks the chat's queue, and the queues that take its contacts while it is closed. The cluster
/// rejects cycles among them. Returns `None` if the chat's queue takes no chats.
async fn read_availability(state: &ChatState) -> Result<Option<Availability>, ClientError> {
    let (mut id, mut opens) = (state.config.queue.to_string(), None);
    loop {
        let is_own = id == state.config.queue.as_str();
        let request = ListQueuesRequest { linearizable: false, queue: Some(id) };
        let queue = state.client().ask(request).await?.queues.pop().unwrap_or_default();
        let config = queue.config.unwrap_or_default();
        if is_own && !config.channels().any(|channel| channel == Channel::Chat) {
            return Ok(None);
        }
        if queue.open {
            let is_unstaffed = AgentCounts::of(queue.agents).logged_in() == 0;
            return Ok(Some(Availability { is_unstaffed, ..Availability::default() }));
        }
        opens = opens.into_iter().chain(queue.opens_ms).min();
        match config.closed.and_then(|closed| closed.outcome) {
            Some(Outcome::Queue(next)) => id = next,
            _ => return Ok(Some(Availability { closed: true, opens, is_unstaffed: false })),
        }
    }
}
