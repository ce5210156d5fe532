//! A contact's messages, and those that precede it in its thread.

use std::collections::BTreeMap;

use acd::features::conversations::MessageBody;
use acd::ids::{ContactId, PrincipalId};
use acd::time::LogTime;
use mail_thread::is_mail;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::api::v1::recorded_message::Delivery;
use storage::StorageError;
use tonic::Status;

use super::access::read_access;
use super::records::{MessageReader, message_to_wire};
use super::thread_customer::find_customer_message;
use super::{MessagesService, PAGE_MESSAGES_MAX, page_size};
use crate::api::common::missing_records::not_found;
use crate::api::reads::audit_customer_read;
use crate::api::reads::service::{Viewer, malformed, not_found_status};
use crate::errors;
use crate::rpc::Caller;

/// The messages to read.
#[derive(Clone, Copy)]
enum MessageRange {
    Own { after_seq: u32, limit: usize },
    Earlier,
}

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn transcript(
        &self,
        caller: &Caller,
        request: api::ListMessagesRequest,
    ) -> Result<api::ListMessagesResponse, Status> {
        let api::ListMessagesRequest { contact, after_seq, limit, linearizable } = request;
        let range = MessageRange::Own { after_seq, limit: page_size(limit, PAGE_MESSAGES_MAX)? };
        self.read_range(caller, &contact, range, linearizable).await
    }

    pub(super) async fn earlier_messages(
        &self,
        caller: &Caller,
        request: api::ListEarlierMessagesRequest,
    ) -> Result<api::ListMessagesResponse, Status> {
        self.read_range(caller, &request.contact, MessageRange::Earlier, true).await
    }

    async fn read_range(
        &self,
        caller: &Caller,
        contact: &str,
        range: MessageRange,
        linearizable: bool,
    ) -> Result<api::ListMessagesResponse, Status> {
        let (id, principal) =
            (ContactId::new(contact).map_err(malformed)?, caller.principal.clone());
        let live = self.reads.read_state(Viewer::Unscoped, linearizable, |centre, _| {
            Ok(centre.conversation(&id).map(Into::into))
        });
        let (freshness, conversation) = live.await?;
        let read = self.read_records(&self.read_permits, move |reader| {
            let Some(access) = read_access(reader, &principal, &id)? else {
                return Ok((None, reader.is_incomplete_since(LogTime(0))));
            };
            let (page, since) = match range {
                MessageRange::Own { after_seq, limit } => {
                    let mut page = read_messages(reader, &id, access.arrived, after_seq, limit)?;
                    if page.0.iter().any(is_mail) {
                        let (mut before, is_cut) = read_earlier(reader, &principal, &id)?;
                        let skipped = after_seq as usize;
                        before.extend(read_messages(reader, &id, access.arrived, 0, skipped)?.0);
                        add_mail_positions(reader, is_cut, &before, &mut page.0)?;
                    }
                    (page, access.arrived)
                }
                MessageRange::Earlier => {
                    let mut page = read_earlier(reader, &principal, &id)?;
                    add_mail_positions(reader, page.1, &[], &mut page.0)?;
                    (page, LogTime(0))
                }
            };
            Ok((Some((page, access.is_own)), reader.is_incomplete_since(since)))
        });
        let (page, incomplete) = read.await?;
        let ((messages, more), is_own) = page.ok_or_else(|| {
            not_found(
                &self.node,
                errors::text_of(&not_found_status("contact", contact)),
                incomplete,
            )
        })?;
        if !is_own && !messages.is_empty() {
            audit_customer_read(&self.node, caller, Some(contact), None).await?;
        }
        let freshness = Some(freshness);
        Ok(api::ListMessagesResponse { freshness, messages, more, incomplete, conversation })
    }
}

/// Sets the position of each e-mail in `page`, which follows the messages `before` in its thread.
/// `is_cut` means that the thread has still older messages.
fn add_mail_positions(
    reader: &MessageReader,
    is_cut: bool,
    before: &[api::RecordedMessage],
    page: &mut [api::RecordedMessage],
) -> Result<(), StorageError> {
    let first = match before.first().or(page.first()).filter(|_| is_cut) {
        Some(oldest) => find_customer_message(reader, oldest, LogTime(0))?,
        None => None,
    };
    mail_thread::set_positions(first.iter().chain(before), page);
    Ok(())
}

/// Returns the latest messages before contact `id` in its thread that `principal` may read, and
/// whether there are older ones.
fn read_earlier(
    reader: &MessageReader,
    principal: &PrincipalId,
    id: &ContactId,
) -> Result<(Vec<api::RecordedMessage>, bool), StorageError> {
    let Some(thread) = reader.thread_of(id)? else { return Ok((Vec::new(), false)) };
    let first = read_messages(reader, id, LogTime(0), 0, 1)?.0.pop();
    let (began, limit) = (first.map_or(u64::MAX, |first| first.at_ms), PAGE_MESSAGES_MAX as usize);
    let latest =
        reader.latest_of_thread(&thread, limit + 1, |it| it.contact != *id && it.at.0 <= began)?;
    let mut first_seqs = BTreeMap::new();
    first_seqs.extend(latest.iter().take(limit).map(|it| (&it.contact, it.seq)));
    let mut messages = Vec::new();
    for (contact, seq) in first_seqs {
        if let Some(access) = read_access(reader, principal, contact)? {
            messages.extend(read_messages(reader, contact, access.arrived, seq - 1, limit)?.0);
        }
    }
    // A released message is in the thread twice.
    messages.retain(|message| !message.released);
    messages.sort_by(|a, b| a.cursor.cmp(&b.cursor));
    Ok((messages, latest.len() > limit))
}

/// Returns up to `limit` messages after `after_seq` with their delivery status, and whether more
/// follow. Ignores messages before `since`, because an ingress may reuse a conversation's id.
pub(super) fn read_messages(
    reader: &MessageReader,
    contact: &ContactId,
    since: LogTime,
    after_seq: u32,
    limit: usize,
) -> Result<(Vec<api::RecordedMessage>, bool), StorageError> {
    let (mut page, mut more) = (Vec::<api::RecordedMessage>::new(), false);
    reader.visit_transcript(contact, |logged, message| match &message.body {
        _ if message.seq <= after_seq || logged.timestamp < since => {}
        MessageBody::Posted(_) if page.len() == limit => more = true,
        MessageBody::Posted(posted) => {
            let status =
                if posted.needs_delivery { Delivery::Pending } else { Delivery::Unspecified };
            let delivery = status.into();
            page.extend(message_to_wire(logged).map(|it| api::RecordedMessage { delivery, ..it }));
        }
        MessageBody::Delivery(result) => {
            if let Some(reply) = page.iter_mut().rfind(|reply| reply.seq == message.seq) {
                // Of the incoming messages, only a released one has a result.
                if reply.delivery() == Delivery::Unspecified {
                    reply.released = true;
                    return;
                }
                let failure = result.failure.as_ref();
                reply.set_delivery(failure.map_or(Delivery::Sent, |_| Delivery::Failed));
                reply.failure = failure.map(ToString::to_string).unwrap_or_default();
            }
        }
    })?;
    Ok((page, more))
}
