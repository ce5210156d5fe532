//! Delivers an inbox's replies: in order within a thread, and concurrently across threads.
//!
//! An attempt starts only under the lease, but runs to its end and reports its result without it.
//! Abandoning the attempt would make the next holder repeat a reply that may have been sent.

use std::collections::BTreeSet;
use std::sync::atomic::Ordering::Relaxed;
use std::time::{Duration, UNIX_EPOCH};

use acd::features::conversations::ConversationCommand;
use acd::ids::ContactId;
use acd::reply::Reply;
use futures::StreamExt;
use futures::stream::FuturesUnordered;
use proto::api::v1 as api;
use proto::stored::v1::MessageAuthor;
use tokio::sync::{Semaphore, watch};
use tokio::time::{Instant, sleep, timeout};

use crate::limits::fit_label;
use crate::runner::LeaseTerm;
use crate::undelivered::post_notice;
use crate::{InboxError, InboxSink, InboxSource, OutgoingReply};

/// The maximum number of concurrent attempts. Microsoft 365 permits three SMTP connections.
const ATTEMPTS_MAX: usize = 3;
/// The maximum number of threads in delivery or backoff, which is as many as a poll can skip.
const THREADS_MAX: usize = 1_000;
const POLL_WAIT_MS: u32 = 5_000;
const CLUSTER_RETRY_DELAY: Duration = Duration::from_secs(1);
const SEND_TIMEOUT: Duration = Duration::from_secs(300);
/// A thread's next reply waits for the copy of the previous one.
const ARCHIVE_TIMEOUT: Duration = Duration::from_secs(120);
/// The age of a reply from which any failure is final.
const REPLY_LIFETIME: Duration = Duration::from_secs(24 * 3_600);

pub(crate) struct Outbox<'a, S> {
    source: &'a S,
    sink: &'a InboxSink,
    terms: watch::Receiver<Option<LeaseTerm>>,
    attempts: Semaphore,
}

impl<'a, S: InboxSource> Outbox<'a, S> {
    pub fn new(
        source: &'a S,
        sink: &'a InboxSink,
        terms: watch::Receiver<Option<LeaseTerm>>,
    ) -> Self {
        Self { source, sink, terms, attempts: Semaphore::new(ATTEMPTS_MAX) }
    }

    /// Runs until the future is dropped.
    pub async fn run(&self) {
        let probes = self.sink.sending.probe_while_idle(|| self.source.check());
        tokio::join!(self.deliver_all(), probes);
    }

    async fn deliver_all(&self) {
        let (mut busy, mut deliveries) = (BTreeSet::<String>::new(), FuturesUnordered::new());
        loop {
            let poll = self.poll(busy.iter().cloned().collect());
            tokio::select! {
                Some(thread) = deliveries.next() => {
                    busy.remove::<String>(&thread);
                }
                (term, replies) = poll, if busy.len() < THREADS_MAX => {
                    for reply in replies {
                        if busy.len() < THREADS_MAX && busy.insert(reply.thread.clone()) {
                            deliveries.push(async move {
                                self.deliver(&reply, term).await;
                                reply.thread
                            });
                        }
                    }
                }
            }
        }
    }

    /// Waits for the lease, and long-polls the outbox. Also returns the term of the request.
    async fn poll(&self, skip_threads: Vec<String>) -> (LeaseTerm, Vec<api::RecordedMessage>) {
        let inbox = self.source.name().as_str();
        let request = api::GetOutboxRequest {
            inbox: inbox.into(),
            wait_ms: POLL_WAIT_MS,
            skip_threads,
            holder: Some(self.sink.holder.as_str().to_owned()),
        };
        let mut terms = self.terms.clone();
        loop {
            let term = terms.wait_for(Option::is_some).await.ok().and_then(|term| *term);
            let term = term.expect("the runner outlives its outbox");
            match self.sink.client().ask(request.clone()).await {
                Ok(outbox) => {
                    self.sink.sending.set_backlog(outbox.total.into());
                    return (term, outbox.replies);
                }
                Err(error) => tracing::warn!(inbox, %error, "outbox poll failed"),
            }
            sleep(CLUSTER_RETRY_DELAY).await;
        }
    }

    /// Makes one attempt, and then reports its result or backs off. A retry comes from a later
    /// poll, so that a reply erased in the meantime is not sent.
    async fn deliver(&self, reply: &api::RecordedMessage, term: LeaseTerm) {
        let Some(result) = self.attempt(reply, term).await.transpose() else { return };
        let (inbox, contact, seq) = (&reply.inbox, &reply.contact, reply.seq);
        let age = (UNIX_EPOCH + Duration::from_millis(reply.at_ms)).elapsed().unwrap_or_default();
        match result {
            Ok(sent) => {
                self.sink.metrics.sent.fetch_add(1, Relaxed);
                self.report(reply, None).await;
                self.archive(&sent).await;
            }
            Err(error) if is_final(&error, age) => {
                self.sink.metrics.failed.fetch_add(1, Relaxed);
                // The reason may name the customer, so it goes only into the erasable record.
                tracing::warn!(inbox, contact, seq, "reply is undeliverable");
                self.report(reply, Some(error)).await;
            }
            Err(error) => {
                self.sink.metrics.deferred.fetch_add(1, Relaxed);
                let retry_in = error.retry_delay(age);
                tracing::warn!(inbox, contact, seq, %error, ?retry_in, "reply delivery deferred");
                sleep(retry_in).await;
            }
        }
    }

    /// Sends a reply. Returns `None` if `term` has ended, since another holder may have sent it.
    async fn attempt(
        &self,
        reply: &api::RecordedMessage,
        term: LeaseTerm,
    ) -> Result<Option<OutgoingReply>, InboxError> {
        let _permit = self.attempts.acquire().await;
        let is_current =
            |now: LeaseTerm| now.started == term.started && Instant::now() < now.expires;
        let is_leased = || self.terms.borrow().is_some_and(is_current);
        if !is_leased() {
            return Ok(None);
        }
        let reply = self.load(reply).await?;
        if !is_leased() {
            return Ok(None);
        }
        let delivery = async { timeout(SEND_TIMEOUT, self.source.send(&reply)).await? };
        self.sink.sending.observe(delivery).await?;
        Ok(Some(reply))
    }

    /// Copies a delivered reply to its source. A failure raises an alarm, but does not fail the reply.
    async fn archive(&self, reply: &OutgoingReply) {
        let copy = timeout(ARCHIVE_TIMEOUT, self.source.archive(reply)).await;
        let Some(result) = copy.unwrap_or_else(|elapsed| Some(Err(elapsed.into()))) else { return };
        self.sink.archiving.register();
        match result {
            Ok(()) => self.sink.archiving.report_success(),
            Err(error) => {
                tracing::warn!(contact = reply.contact, seq = reply.seq, %error, "failed to copy a reply to the Sent folder");
                self.sink.archiving.report_error(&error);
            }
        }
    }

    /// Reads a reply's history and files from the cluster.
    async fn load(&self, recorded: &api::RecordedMessage) -> Result<OutgoingReply, InboxError> {
        let client = self.sink.client();
        let api::RecordedMessage { inbox, thread, contact, seq, at_ms, message, .. } =
            recorded.clone();
        let posted = message.unwrap_or_default();
        let is_automatic = posted.author() == MessageAuthor::System;
        let content = posted.content.unwrap_or_default();
        let history = self.read_thread(recorded, 0).await?;
        let files = Vec::new();
        let mut reply = OutgoingReply {
            thread,
            contact,
            seq,
            at_ms,
            is_automatic,
            content,
            files,
            forwarded_files: Vec::new(),
            history,
        };
        if reply.last_customer_message().is_none() {
            // The node lags, or the thread is long.
            let contact = reply.contact.clone();
            let request =
                api::ListMessagesRequest { contact, linearizable: true, ..Default::default() };
            let page = client.ask(request).await?;
            let applied = page.freshness.as_ref().map_or(0, |freshness| freshness.applied);
            reply.history = self.read_thread(recorded, applied).await?;
            if reply.last_customer_message().is_none() {
                let is_received = |it: &api::RecordedMessage| {
                    it.message.as_ref().is_some_and(|it| it.author() == MessageAuthor::Customer)
                };
                let received =
                    page.messages.into_iter().filter(|it| it.seq < seq && is_received(it));
                reply.history = received.chain(std::mem::take(&mut reply.history)).collect();
            }
            if reply.last_customer_message().is_none() && reply.content.to.is_empty() {
                let error =
                    if page.incomplete { InboxError::Cluster } else { InboxError::Undeliverable };
                return Err(error("the customer's message is no longer stored".to_owned()));
            }
        }
        // A chat visitor's address is unverified, so the mail must quote nothing.
        let channel = recorded.message.as_ref().map(proto::stored::v1::PostedMessage::channel);
        if channel == Some(proto::stored::v1::Channel::Chat) {
            reply.history.clear();
        }
        if reply.content.is_forward {
            reply.forwarded_files = crate::forwarded_files::load(&client, &reply).await?;
        }
        for file in &reply.content.attachments {
            let request =
                api::GetAttachmentRequest { inbox: inbox.clone(), asset: file.asset.clone() };
            reply.files.push(client.ask(request).await?.content.to_vec());
        }
        Ok(reply)
    }

    /// Reads the thread's recent messages before `reply`, as of at least log index `min_index`.
    async fn read_thread(
        &self,
        reply: &api::RecordedMessage,
        min_index: u64,
    ) -> Result<Vec<api::RecordedMessage>, InboxError> {
        let (inbox, thread) = (reply.inbox.clone(), reply.thread.clone());
        let request = api::GetThreadRequest { inbox, thread, min_index, ..Default::default() };
        let mut history = self.sink.client().ask(request).await?.messages;
        history.truncate(history.iter().position(|it| it.cursor == reply.cursor).unwrap_or(0));
        Ok(history)
    }

    /// Commits a delivery's result. Retries indefinitely, because an unreported reply is sent again.
    async fn report(&self, reply: &api::RecordedMessage, failure: Option<InboxError>) {
        let command = ConversationCommand::ReportDelivery {
            inbox: self.source.name().clone(),
            contact: ContactId::new(&reply.contact).expect("the cluster's ids are valid"),
            seq: reply.seq,
            failure: failure.as_ref().map(|error| fit_label(&error.to_string())),
        };
        let commit = || async {
            let committed = self.sink.client().submit_conversation(None, &command).await?;
            let has_returned = matches!(committed.reply, Reply::Posted { .. });
            if failure.is_none() || has_returned {
                Ok(())
            } else {
                post_notice(self.sink, reply).await
            }
        };
        while let Err(error) = commit().await {
            self.sink.sending.report_error(&error);
            tracing::warn!(contact = reply.contact, %error, "delivery report failed; retrying");
            sleep(CLUSTER_RETRY_DELAY).await;
        }
    }
}

fn is_final(error: &InboxError, reply_age: Duration) -> bool {
    matches!(error, InboxError::Undeliverable(_)) || reply_age >= REPLY_LIFETIME
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn temporary_failures_back_off_for_a_day() {
        let error = InboxError::Temporary(String::new());
        let delays =
            [0, 10, 3_600].map(|age| error.retry_delay(Duration::from_secs(age)).as_secs());
        assert_eq!(delays, [1, 5, 300]);
        assert!(!is_final(&error, REPLY_LIFETIME / 2) && is_final(&error, REPLY_LIFETIME));
        assert!(is_final(&InboxError::Undeliverable(String::new()), Duration::ZERO));
    }
}
