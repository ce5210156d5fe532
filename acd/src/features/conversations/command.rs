//! Conversation commands and their protobuf conversion.

use alloc::{boxed::Box, vec::Vec};

use proto::stored::v1;

use super::{MessageContent, MessageOrigin};
use crate::channel::Channel;
use crate::codec::stored::{Stored, stored_commands, stored_messages};
use crate::ids::{ContactId, InboxId, OfferToken, QueueId, ThreadKey};
use crate::text::{Attributes, Label};

/// A command about an inbox or one of its conversations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum ConversationCommand {
    /// Takes or renews the lease on an inbox.
    Lease {
        /// The inbox, which is created if necessary.
        inbox: InboxId,
        /// Identifies one run of one gateway or adapter.
        holder: Label,
        /// A new read position. Accepted only from the current holder.
        cursor: Option<Label>,
    },
    /// Appends a customer's message to its thread's open conversation, or enqueues a new contact.
    Receive {
        /// The inbox, which is created if necessary.
        inbox: InboxId,
        /// The message's thread.
        thread: ThreadKey,
        /// The idempotency key within the thread.
        id: Label,
        /// The text and metadata.
        content: MessageContent,
        /// How to open a conversation. `None` for a notice, such as a bounce, which is dropped
        /// unless the thread has an open conversation.
        route: Option<Box<ConversationRoute>>,
        /// The read position after this message, if the inbox has one.
        progress: Option<InboxProgress>,
    },
    /// Removes a reply from the outbox, and records the final result of its delivery.
    ReportDelivery {
        /// The reply's inbox.
        inbox: InboxId,
        /// The reply's contact, which may have closed.
        contact: ContactId,
        /// The reply's sequence number.
        seq: u32,
        /// Why the reply cannot be delivered, or `None` if it was sent.
        failure: Option<Label>,
    },
    /// Shows the agent that the customer is typing.
    CustomerTyping {
        /// The thread's inbox.
        inbox: InboxId,
        /// The customer's thread.
        thread: ThreadKey,
    },
    /// Confirms that chat visitors are still connected.
    RenewPresence {
        /// The threads' inbox.
        inbox: InboxId,
        /// The visitors' threads. Those without an open chat are ignored.
        threads: Vec<ThreadKey>,
    },
    /// Ends a thread's open conversation at the customer's request.
    Leave {
        /// The thread's inbox.
        inbox: InboxId,
        /// The customer's thread.
        thread: ThreadKey,
    },
    /// Appends an agent's reply.
    Send {
        /// The conversation's contact.
        contact: ContactId,
        /// The token of the agent's offer.
        token: OfferToken,
        /// The idempotency key within the offer.
        id: Label,
        /// The reply. A majority of sites has stored its attachments.
        content: MessageContent,
        /// The last message that the agent has read, or `None` for all.
        read: Option<u32>,
    },
    /// Shows the customer that the agent is typing.
    AgentTyping {
        /// The conversation's contact.
        contact: ContactId,
        /// The token of the agent's offer.
        token: OfferToken,
    },
    /// Records how far the agent has read.
    MarkRead {
        /// The conversation's contact.
        contact: ContactId,
        /// The token of the agent's offer.
        token: OfferToken,
        /// The last message that the agent has read.
        seq: u32,
    },
    /// Deletes an inbox that has neither a lease nor live conversations. Its undelivered replies
    /// fail. Sent by admins.
    DeleteInbox {
        /// The retired inbox.
        inbox: InboxId,
    },
    /// Passes a set-aside message to the agents. Sent by supervisors.
    Release {
        /// The closed contact that holds the message.
        contact: ContactId,
        /// Set by the receiving node, from its records.
        origin: Option<Box<MessageOrigin>>,
        /// Set by the receiving node, from its records.
        content: Option<MessageContent>,
    },
    /// Returns a reply that failed after it was reported as sent. Nodes derive this command from
    /// [`Self::ReportDelivery`] and their records.
    ReportBounce {
        /// The reply's contact, which may have closed.
        contact: ContactId,
        /// The reply's sequence number.
        seq: u32,
        /// Why the reply was not delivered.
        failure: Label,
        /// The reply's thread.
        origin: Box<MessageOrigin>,
    },
}

impl ConversationCommand {
    /// Returns the inbox of a gateway's or adapter's command, or `None` for a user's command.
    pub fn inbox(&self) -> Option<&InboxId> {
        match self {
            Self::Lease { inbox, .. }
            | Self::Receive { inbox, .. }
            | Self::ReportDelivery { inbox, .. }
            | Self::CustomerTyping { inbox, .. }
            | Self::RenewPresence { inbox, .. }
            | Self::Leave { inbox, .. } => Some(inbox),
            Self::ReportBounce { origin, .. } => Some(&origin.inbox),
            Self::Send { .. }
            | Self::Release { .. }
            | Self::AgentTyping { .. }
            | Self::MarkRead { .. }
            | Self::DeleteInbox { .. } => None,
        }
    }
}

/// The parameters of a new conversation's contact.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConversationRoute {
    /// The contact's first queue.
    pub queue: QueueId,
    /// Chat, e-mail or message.
    pub channel: Channel,
    /// The contact's attributes, which identify the customer.
    pub attributes: Attributes,
    /// An automatic reply to the conversation's first message.
    pub acknowledgement: Option<MessageContent>,
}

/// An inbox's read position, fenced by its lease.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct InboxProgress {
    /// The lease's holder.
    pub holder: Label,
    /// The position, which only the inbox's source interprets.
    pub cursor: Label,
}

stored_commands! {
    ConversationCommand in conversation_command {
        Lease { inbox, holder, cursor }
        Receive { inbox, thread, id, content, route, progress }
        ReportDelivery { inbox, contact, seq, failure }
        CustomerTyping { inbox, thread }
        RenewPresence { inbox, threads }
        Leave { inbox, thread }
        Send { contact, token, id, content, read }
        AgentTyping { contact, token }
        MarkRead { contact, token, seq }
        DeleteInbox { inbox }
        Release { contact, origin, content }
        ReportBounce { contact, seq, failure, origin }
    }
}

stored_messages! {
    ConversationRoute { queue, channel, attributes, acknowledgement }
    InboxProgress { holder, cursor }
}

impl From<&ConversationCommand> for v1::ConversationCommand {
    fn from(command: &ConversationCommand) -> Self {
        command.to_stored()
    }
}
