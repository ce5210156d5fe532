//! Returns a failed reply that was written below feature level 6, which the cluster only records.
//!
//! The notice has the same idempotency key as the cluster's own, so a reply never returns twice.

use acd::features::conversations::{ThreadKey, undelivered_notice_id};
use acd::record::customers;
use acd::text::Attributes;
use client::ClientError;
use proto::api::v1 as api;
use proto::stored::v1::{MessageAuthor, MessageContent};

use crate::{InboxError, InboxSink, IncomingMessage, MessageHandling};

/// Posts an agent's failed `reply` to its thread as an incoming message, like a bounce.
pub(crate) async fn post_notice(
    sink: &InboxSink,
    reply: &api::RecordedMessage,
) -> Result<(), InboxError> {
    let posted = reply.message.as_ref().filter(|it| it.author() == MessageAuthor::Agent);
    let Some(posted) = posted else { return Ok(()) };
    // The customer may have been erased, or another gateway may have delivered the reply.
    let current = read_message(sink, &reply.contact, reply.seq).await?;
    let Some(failure) = current.map(|it| it.failure).filter(|why| !why.is_empty()) else {
        return Ok(());
    };
    let first = read_message(sink, &reply.contact, 1).await?;
    let first = first.and_then(|it| it.message?.content).unwrap_or_default();
    let text = posted.content.as_ref().map_or("", |content| content.text.as_str());
    let ids = customers(sink.channel, &Attributes::new(&posted.about)?);
    let notice = IncomingMessage {
        thread: ThreadKey::new(&reply.thread)?,
        id: undelivered_notice_id(&reply.contact, reply.seq),
        // The next reply takes its address and threading from this message.
        content: MessageContent {
            text: format!("This reply was not delivered: {failure}\n\n{text}"),
            sender_name: "Quorumcall".to_owned(),
            subject: first.subject,
            reply_to: first.reply_to,
            message_id: first.message_id,
            references: first.references,
            ..Default::default()
        },
        handling: MessageHandling::Route,
        arrived_at_ms: None,
        attributes: ids.into_iter().map(|id| ("customer", id)).collect(),
        acknowledgement: None,
        routing: Default::default(),
    };
    let command = sink.receive_command(notice, None)?;
    sink.client().submit_conversation(None, &command).await?;
    Ok(())
}

async fn read_message(
    sink: &InboxSink,
    contact: &str,
    seq: u32,
) -> Result<Option<api::RecordedMessage>, ClientError> {
    let (contact, after_seq) = (contact.to_owned(), seq - 1);
    let request = api::ListMessagesRequest { contact, after_seq, limit: 1, linearizable: true };
    match sink.client().ask(request).await {
        Ok(page) => Ok(page.messages.into_iter().find(|message| message.seq == seq)),
        Err(ClientError::NotFound { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}
