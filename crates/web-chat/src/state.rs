//! The state that a widget's requests and background tasks share, and their calls to the cluster.

use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use acd::features::conversations::ConversationCommand;
use acd::reply::Reply;
use client::{Client, ClientError, Committed};
use tokio::sync::{Semaphore, watch};
use tokio::time::timeout;

use crate::WidgetConfig;
use crate::error::ChatError;
use crate::limits::Limits;
use crate::threads::Threads;

/// How long a visitor's request waits for the cluster before the widget tries another gateway.
const CALL_TIMEOUT: Duration = Duration::from_secs(8);

/// Whether the chat's queue accepts contacts.
#[derive(Clone, Copy, Default)]
pub(crate) struct Availability {
    pub closed: bool,
    /// When a closed queue opens, in ms since 1970, if that is known.
    pub opens: Option<u64>,
    /// Whether none of the agents of the open queue is logged in.
    pub is_unstaffed: bool,
}

pub(crate) struct ChatState {
    pub config: WidgetConfig,
    /// Shared by the server's widgets.
    pub limits: Arc<Limits>,
    pub availability: watch::Sender<Availability>,
    /// Replaced when the cluster's membership changes.
    pub client: watch::Sender<Client>,
    threads: Mutex<Threads>,
}

impl ChatState {
    pub fn new(config: WidgetConfig, limits: Arc<Limits>, client: watch::Sender<Client>) -> Self {
        Self {
            config,
            limits,
            availability: watch::Sender::default(),
            client,
            threads: Mutex::default(),
        }
    }

    pub fn client(&self) -> Client {
        self.client.borrow().clone()
    }

    pub fn threads(&self) -> MutexGuard<'_, Threads> {
        // Poisoning is harmless: the threads are independent, and each is replaced as a whole.
        self.threads.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Commits a visitor's command to their conversation.
    pub async fn submit(&self, command: ConversationCommand) -> Result<(), ChatError> {
        self.commit(self.client().submit_conversation(None, &command)).await
    }

    /// Runs a visitor's command within the limits. The cluster's reasons for a rejection are only
    /// logged.
    pub async fn commit(
        &self,
        call: impl Future<Output = Result<Committed, ClientError>>,
    ) -> Result<(), ChatError> {
        self.limits.commands.charge(())?;
        match bounded(&self.limits.concurrent_commands, call).await? {
            Ok(Committed { reply: Reply::TurnedAway { .. }, .. }) => Err(ChatError::Closed),
            Ok(_) => Ok(()),
            Err(error @ (ClientError::Refused { .. } | ClientError::NotPermitted { .. })) => {
                tracing::warn!(%error, "chat command rejected");
                Err(ChatError::Rejected)
            }
            Err(error) => {
                tracing::debug!(%error, "chat command failed");
                Err(ChatError::Unavailable)
            }
        }
    }
}

/// Runs a call to the cluster with one of `permits`, within a time limit.
pub(crate) async fn bounded<T>(
    permits: &Semaphore,
    call: impl Future<Output = T>,
) -> Result<T, ChatError> {
    let call = async {
        // The semaphore is never closed.
        let _permit = permits.acquire().await;
        call.await
    };
    timeout(CALL_TIMEOUT, call).await.map_err(|_| ChatError::Unavailable)
}
