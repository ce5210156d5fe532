//! The long poll for an inbox's undelivered replies.

use std::collections::BTreeSet;
use std::time::Duration;

use acd::Centre;
use acd::command::Submission;
use acd::features::conversations::{ConversationCommand, OutboxEntry};
use acd::ids::InboxId;
use acd::text::Label;
use i18n::error_text;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use tonic::Status;

use super::transcript::read_messages;
use super::{HEARTBEAT_INTERVAL, MessagesService, check_current, check_inbox_access};
use crate::api::auth::admission::check_admission;
use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_error, still_replicating,
};
use crate::api::reads::service::malformed;
use crate::errors;
use crate::rpc::Caller;

const WAIT_MS_MAX: u32 = 30_000;
const SKIPPED_THREADS_MAX: usize = 1_000;
/// Maximum number of replies in a response.
const REPLIES_MAX: usize = 50;

/// Returns the age of the oldest undelivered reply in any inbox, or 0.
pub(super) fn oldest_reply_seconds(centre: &Centre) -> usize {
    let oldest = centre.inboxes().filter_map(|inbox| Some(centre.outbox(&inbox.id).next()?.at));
    oldest.min().map_or(0, |at| (centre.now().since(at).0 / 1_000) as usize)
}

fn names_recipients(reply: &api::RecordedMessage) -> bool {
    reply.message.iter().flat_map(|posted| &posted.content).any(|content| !content.to.is_empty())
}

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn outbox(
        &self,
        caller: &Caller,
        request: api::GetOutboxRequest,
    ) -> Result<api::GetOutboxResponse, Status> {
        // Gateways of release 0.1.5 name no holder, and would send a forwarded mail to the customer.
        let supports_envelopes = request.holder.is_some();
        let (entries, total) = self.wait_for_replies(caller, request).await?;
        let read = self.read_records(&self.read_permits, move |reader| {
            let (mut replies, mut failed) = (Vec::new(), Vec::new());
            for entry in entries {
                let (mut found, _) =
                    read_messages(reader, &entry.contact, entry.at, entry.seq - 1, 1)?;
                match found.pop().filter(|reply| reply.seq == entry.seq) {
                    Some(reply) if supports_envelopes || !names_recipients(&reply) => {
                        replies.push(reply)
                    }
                    Some(_) => {
                        failed.push((entry, "the gateway that runs this mailbox must be upgraded"))
                    }
                    None => failed.push((entry, "the message is no longer stored")),
                }
            }
            let is_incomplete =
                failed.iter().any(|(entry, _)| reader.is_incomplete_since(entry.at));
            Ok((replies, failed, is_incomplete))
        });
        let (replies, failed, is_incomplete) = read.await?;
        if is_incomplete && peer_may_have_more(&self.node) {
            return Err(retry_later_error(still_replicating()));
        }
        // These replies would block the outbox.
        for (OutboxEntry { inbox, contact, seq, .. }, why) in failed {
            let failure = Some(Label::new(why).map_err(malformed)?);
            let report = ConversationCommand::ReportDelivery { inbox, contact, seq, failure };
            // If this fails, the next poll repeats it.
            self.node.call(&Submission::new(caller.principal.clone(), report.into())).await;
        }
        Ok(api::GetOutboxResponse { replies, total })
    }

    /// Returns the oldest requested entries and the outbox's length, once there is such an entry or
    /// the wait has ended.
    async fn wait_for_replies(
        &self,
        caller: &Caller,
        request: api::GetOutboxRequest,
    ) -> Result<(Vec<OutboxEntry>, u32), Status> {
        let api::GetOutboxRequest { inbox, wait_ms, skip_threads, holder } = request;
        let inbox = InboxId::new(&inbox).map_err(malformed)?;
        if wait_ms > WAIT_MS_MAX || skip_threads.len() > SKIPPED_THREADS_MAX {
            return Err(errors::invalid_argument(error_text!(
                "messages-poll-limits",
                wait = WAIT_MS_MAX,
                threads = SKIPPED_THREADS_MAX
            )));
        }
        let skipped = BTreeSet::from_iter(skip_threads);
        let deadline = RT::Instant::now() + Duration::from_millis(wait_ms.into());
        let mut changes = self.node.state().conversation_changes();
        check_current(&self.node)?;
        // A stale replica would return replies that have been delivered.
        self.reads.read_barrier(true).await?;
        loop {
            {
                let view = self.node.state().view();
                let centre = view.centre();
                // The caller's key may be revoked during the wait.
                check_admission(centre, caller, centre.now()).map_err(errors::permission_denied)?;
                check_inbox_access(centre, &caller.principal, &inbox)?;
                let wanted =
                    centre.outbox(&inbox).filter(|it| !skipped.contains(it.thread.as_str()));
                let current = centre.inbox(&inbox).and_then(|inbox| inbox.holder.as_ref());
                let is_fenced = holder.is_some() && holder.as_deref() != current.map(Label::as_str);
                let wanted = wanted.filter(|reply| !is_fenced && !centre.is_held_reply(reply));
                let entries: Vec<_> = wanted.take(REPLIES_MAX).cloned().collect();
                if !entries.is_empty() || RT::Instant::now() >= deadline {
                    return Ok((entries, centre.outbox(&inbox).len() as u32));
                }
            }
            let next_check = deadline.min(RT::Instant::now() + HEARTBEAT_INTERVAL);
            while let Ok(Ok(Some(changed))) = RT::timeout_at(next_check, changes.recv()).await
                && changed.iter().all(|change| change.inbox != inbox)
            {}
            check_current(&self.node)?;
        }
    }
}
