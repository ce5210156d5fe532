//! Commits an inbox's messages and read position under its lease.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::sync::atomic::Ordering::Relaxed;

use acd::channel::Channel;
use acd::features::channels::MailRouting;
use acd::features::conversations::{
    ConversationCommand, ConversationRoute, InboxId, InboxProgress,
};
use acd::ids::QueueId;
use acd::reply::Reply;
use acd::text::Label;
use client::{Client, ClientError};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::sync::{Mutex, Notify, watch};
use upstream::service_health::{ServiceKind, ServiceRegistry};

use crate::health::InboxService;
use crate::limits::{fit_attributes, fit_content, fit_label, reduce_to_essentials};
use crate::metrics::InboxMetrics;
use crate::rerouting::RejectedRoutings;
use crate::{InboxError, InboxSource, IncomingMessage, MessageHandling};

/// The cluster's side of an inbox, to which a source passes its messages.
pub struct InboxSink {
    clients: watch::Receiver<Client>,
    inbox: InboxId,
    queue: QueueId,
    pub(crate) channel: Channel,
    pub(crate) holder: Label,
    /// The last committed cursor. Locked during each command that reads or changes it.
    cursor: Mutex<Option<String>>,
    /// Signals that the cluster has rejected a command because this gateway lacks the lease.
    pub(crate) lease_lost: Notify,
    pub(crate) metrics: Arc<InboxMetrics>,
    pub(crate) receiving: InboxService,
    pub(crate) sending: InboxService,
    pub(crate) archiving: InboxService,
    pub(crate) rejected_routings: RejectedRoutings,
    /// The log index of the last message or lease renewal.
    committed_index: AtomicU64,
}

impl InboxSink {
    pub(crate) fn new<S: InboxSource>(
        source: &S,
        clients: watch::Receiver<Client>,
        holder: Label,
        metrics: Arc<InboxMetrics>,
        services: &ServiceRegistry,
    ) -> Self {
        let channel = match S::CHANNEL {
            stored::Channel::Email => Channel::Email,
            _ => Channel::Message,
        };
        let (inbox, queue) = (source.name().clone(), source.queue().clone());
        let receiving = InboxService::new(services, ServiceKind::InboxReceive, &inbox);
        let sending = InboxService::new(services, ServiceKind::InboxSend, &inbox);
        let archiving = InboxService::new(services, ServiceKind::SentFolder, &inbox);
        let (cursor, lease_lost, committed_index) = Default::default();
        Self {
            rejected_routings: RejectedRoutings::new(services, &inbox),
            clients,
            inbox,
            queue,
            channel,
            holder,
            cursor,
            lease_lost,
            metrics,
            receiving,
            sending,
            archiving,
            committed_index,
        }
    }

    /// Commits `message`, unless it is a duplicate, together with the read position after it.
    /// If the cluster rejects the message's routing, the message goes to the inbox's own queue.
    ///
    /// # Errors
    ///
    /// Fails if no message can be committed: without a quorum, the lease or the inbox's own queue.
    /// The source must not skip the message.
    pub async fn deliver(&self, message: IncomingMessage, cursor: &str) -> Result<(), InboxError> {
        let is_notice = message.handling != MessageHandling::Route;
        let routing = message.routing.clone();
        match self.commit_message(message.clone(), cursor).await {
            Ok(()) => self.rejected_routings.on_accepted(&routing),
            Err(InboxError::Rejected(reason)) if routing != MailRouting::default() => {
                let message = IncomingMessage { routing: MailRouting::default(), ..message };
                self.commit_message(message, cursor).await?;
                tracing::warn!(inbox = %self.inbox, reason, "rule rejected; used the inbox's queue");
                self.rejected_routings.on_rejected(routing, &reason);
            }
            Err(error) => return Err(error),
        }
        self.metrics.notices.fetch_add(is_notice.into(), Relaxed);
        self.metrics.received.fetch_add(1, Relaxed);
        self.metrics.is_up.store(true, Relaxed);
        self.receiving.report_success();
        Ok(())
    }

    async fn commit_message(
        &self,
        message: IncomingMessage,
        cursor: &str,
    ) -> Result<(), InboxError> {
        let progress = InboxProgress { holder: self.holder.clone(), cursor: Label::new(cursor)? };
        let command = match self.receive_command(message.clone(), Some(progress.clone())) {
            Ok(command) => command,
            Err(error) => {
                tracing::warn!(inbox = %self.inbox, %error, "message metadata is invalid; reducing it");
                self.receive_command(reduce_to_essentials(message), Some(progress))?
            }
        };
        self.commit(&command, cursor).await
    }

    pub(crate) fn receive_command(
        &self,
        mut message: IncomingMessage,
        progress: Option<InboxProgress>,
    ) -> Result<ConversationCommand, InboxError> {
        message.content.arrived_at_ms = message.arrived_at_ms;
        if let MessageHandling::Notice(reason) = message.handling {
            message.content.set_set_aside(reason);
            message.acknowledgement = None;
        }
        let acknowledgement = message
            .acknowledgement
            .map(|text| fit_content(stored::MessageContent { text, ..Default::default() }));
        let route = ConversationRoute {
            queue: message.routing.queue.unwrap_or_else(|| self.queue.clone()),
            priority: message.routing.priority,
            requirements: message.routing.requirements,
            channel: self.channel,
            attributes: fit_attributes(message.attributes)?,
            acknowledgement: acknowledgement.transpose()?,
        };
        Ok(ConversationCommand::Receive {
            inbox: self.inbox.clone(),
            thread: message.thread,
            id: fit_label(&message.id),
            content: fit_content(message.content)?,
            route: Some(Box::new(route)),
            progress,
        })
    }

    /// Reads a thread's latest messages, and lists the threads of the addresses in `customers`. The
    /// response reflects all messages that have been delivered to this sink.
    ///
    /// # Errors
    ///
    /// Fails if no current node responds.
    pub async fn read_thread(
        &self,
        thread: String,
        customers: Vec<String>,
    ) -> Result<api::GetThreadResponse, InboxError> {
        let request = api::GetThreadRequest {
            inbox: self.inbox.to_string(),
            thread,
            customers,
            min_index: self.committed_index.load(Relaxed),
            ..Default::default()
        };
        Ok(self.client().ask(request).await?)
    }

    /// Commits a read position without a message.
    ///
    /// # Errors
    ///
    /// Fails without a quorum or the lease.
    pub async fn advance(&self, cursor: &str) -> Result<(), InboxError> {
        self.commit(&self.lease_command(Some(Label::new(cursor)?)), cursor).await
    }

    /// Offers `unread` earlier messages for import, or with zero ends the offer. Returns whether an
    /// administrator has accepted the offer, or `None` until the decision.
    ///
    /// # Errors
    ///
    /// Fails without a quorum, and below feature level 7.
    pub async fn offer_import(&self, unread: usize) -> Result<Option<bool>, InboxError> {
        let listed = self.client().ask(api::ListInboxesRequest { linearizable: true }).await?;
        let status = listed.inboxes.into_iter().find(|it| it.id == self.inbox.as_str());
        let (status, unread) = (status.unwrap_or_default(), unread.try_into().unwrap_or(u32::MAX));
        if status.importable != unread {
            let offer = ConversationCommand::OfferImport { inbox: self.inbox.clone(), unread };
            self.client().submit_conversation(None, &offer).await?;
        }
        Ok(status.import_accepted)
    }

    /// Records that the source is healthy and has no unread messages.
    pub fn report_caught_up(&self) {
        self.metrics.is_up.store(true, Relaxed);
        self.receiving.report_success();
        self.report_backlog(0);
    }

    /// Records how many messages wait at the source.
    pub fn report_backlog(&self, unread: usize) {
        self.receiving.set_backlog(unread as u64);
    }

    async fn commit(&self, command: &ConversationCommand, cursor: &str) -> Result<(), InboxError> {
        let mut committed = self.cursor.lock().await;
        let result = self.client().submit_conversation(None, command).await;
        if matches!(&result, Err(ClientError::Refused { code, .. }) if code == "lease-lost") {
            self.lease_lost.notify_waiters();
        }
        self.committed_index.store(result?.index, Relaxed);
        *committed = Some(cursor.to_owned());
        Ok(())
    }

    /// Takes or renews the lease. Returns whether the cluster had an unexpected cursor, as after a
    /// restore.
    pub(crate) async fn lease(&self) -> Result<bool, ClientError> {
        let mut committed = self.cursor.lock().await;
        let answer = self.client().submit_conversation(None, &self.lease_command(None)).await?;
        self.committed_index.store(answer.index, Relaxed);
        let Reply::Leased { cursor } = answer.reply else {
            return Err(ClientError::Unknown { last: "unexpected reply to a lease".to_owned() });
        };
        let cursor = cursor.map(|cursor| cursor.as_str().to_owned());
        let has_moved = *committed != cursor;
        *committed = cursor;
        Ok(has_moved)
    }

    fn lease_command(&self, cursor: Option<Label>) -> ConversationCommand {
        ConversationCommand::Lease {
            inbox: self.inbox.clone(),
            holder: self.holder.clone(),
            cursor,
        }
    }

    pub(crate) async fn cursor(&self) -> Option<String> {
        self.cursor.lock().await.clone()
    }

    pub(crate) fn client(&self) -> Client {
        self.clients.borrow().clone()
    }
}
