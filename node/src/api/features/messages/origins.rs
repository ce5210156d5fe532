//! Completes commands about earlier messages, whose text and contact are only in the records.

use acd::features::conversations::{
    ConversationCommand, MessageAuthor, MessageBody, MessageDelivery, MessageOrigin, PostedMessage,
    ReturnRoute,
};
use acd::ids::ContactId;
use acd::level;
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use storage::StorageError;
use tonic::Status;

use super::MessagesService;
use super::records::MessageReader;
use crate::api::common::missing_records::{
    peer_may_have_more, retry_later_error, still_replicating,
};

struct EarlierMessage {
    origin: MessageOrigin,
    posted: PostedMessage,
    delivery: Option<MessageDelivery>,
}

impl<RT: AsyncRuntime> MessagesService<RT> {
    /// Builds the release of the set-aside message of `contact`. If there is no such message, the
    /// state machine rejects the command.
    pub(in crate::api::features) async fn release_command(
        &self,
        contact: ContactId,
    ) -> Result<ConversationCommand, Status> {
        self.reads.read_barrier(true).await?;
        let found = self.earlier_message(contact.clone(), 1).await?;
        let found = found.filter(|it| it.posted.content.set_aside != 0);
        let (origin, content) = found.map(|it| (Box::new(it.origin), it.posted.content)).unzip();
        Ok(ConversationCommand::Release { contact, origin, content })
    }

    /// Returns the command to submit instead of `report`, if that is the failure of an agent's reply
    /// that has been reported as sent.
    pub(super) async fn bounce_command(
        &self,
        report: &ConversationCommand,
    ) -> Result<Option<ConversationCommand>, Status> {
        let ConversationCommand::ReportDelivery { inbox, contact, seq, failure: Some(failure) } =
            report
        else {
            return Ok(None);
        };
        self.reads.read_barrier(true).await?;
        {
            let view = self.node.state().view();
            let centre = view.centre();
            let is_pending =
                centre.outbox(inbox).any(|it| it.contact == *contact && it.seq == *seq);
            if is_pending || centre.version() < level::RELIABLE_MESSAGES {
                return Ok(None);
            }
        }
        let sent = self.earlier_message(contact.clone(), *seq).await?.filter(|it| {
            it.origin.inbox == *inbox
                && it.posted.author == MessageAuthor::Agent
                && it.delivery == Some(MessageDelivery { failure: None })
        });
        Ok(sent.map(|sent| ConversationCommand::ReportBounce {
            contact: contact.clone(),
            seq: *seq,
            failure: failure.clone(),
            origin: Box::new(sent.origin),
        }))
    }

    async fn earlier_message(
        &self,
        contact: ContactId,
        seq: u32,
    ) -> Result<Option<EarlierMessage>, Status> {
        let read = self.read_records(&self.read_permits, move |reader| {
            Ok((read_message(reader, &contact, seq)?, reader.is_incomplete_since(LogTime(0))))
        });
        match read.await? {
            (None, true) if peer_may_have_more(&self.node) => {
                Err(retry_later_error(still_replicating()))
            }
            (found, _) => Ok(found),
        }
    }
}

fn read_message(
    reader: &MessageReader,
    contact: &ContactId,
    seq: u32,
) -> Result<Option<EarlierMessage>, StorageError> {
    let live = reader.state.view().centre().contact(contact).map(|it| it.attributes.clone());
    let attributes = match live {
        Some(attributes) => Some(attributes),
        None => reader.closed_contact(contact)?.map(|record| record.attributes),
    };
    let Some(attributes) = attributes else { return Ok(None) };
    let (mut found, mut delivery) = (None, None);
    reader.visit_transcript(contact, |logged, message| match &message.body {
        _ if message.seq != seq => {}
        MessageBody::Posted(posted) => {
            let route = ReturnRoute::new(posted.queue.clone(), posted.channel, attributes.clone());
            let (inbox, thread) = (message.inbox.clone(), message.thread.clone());
            found = Some((MessageOrigin::new(inbox, thread, route, logged.index), posted.clone()));
        }
        MessageBody::Delivery(result) => delivery = Some(result.clone()),
    })?;
    Ok(found.map(|(origin, posted)| EarlierMessage { origin, posted, delivery }))
}
