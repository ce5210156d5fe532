//! Conversation commands and their protobuf conversion.

use alloc::{boxed::Box, vec::Vec};

use proto::stored::v1;

use super::{MessageContent, MessageOrigin};
use crate::asset::Asset;
use crate::channel::Channel;
use crate::codec::stored::{Stored, stored_commands, stored_messages};
use crate::config::{Priority, Requirements};
use crate::ids::{AgentId, ContactId, InboxId, OfferToken, QueueId, ThreadKey};
use crate::record::ContactFile;
use crate::text::{Attributes, Label};
use crate::time::LogTime;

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
    /// Reports that chat visitors have closed their last connection. Until their presence is renewed,
    /// replies are also e-mailed.
    ReportDisconnection {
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
    /// Closes an e-mail or messenger contact, and keeps its thread pending.
    Park {
        /// The conversation's contact.
        contact: ContactId,
        /// The token of the agent's offer.
        token: OfferToken,
        /// When the thread returns, unless the customer writes first.
        until: LogTime,
        /// Whether the time until then is excluded from the times in opening hours.
        awaits_customer: bool,
    },
    /// Connects the sending agent to a waiting, pending or recently closed conversation.
    Pick {
        /// The thread's latest contact.
        contact: ContactId,
    },
    /// Connects the sending agent to a new e-mail thread.
    StartMail {
        /// The idempotency key.
        id: Label,
        /// The mailbox.
        inbox: InboxId,
        /// One of the agent's queues.
        queue: QueueId,
        /// The customer's address.
        to: Label,
    },
    /// Appends an agent's internal note, which is never sent.
    AddNote {
        /// The conversation's contact.
        contact: ContactId,
        /// The token of the agent's offer.
        token: OfferToken,
        /// The idempotency key within the offer.
        id: Label,
        /// The note's text.
        content: MessageContent,
    },
    /// Appends a supervisor's internal note.
    Whisper {
        /// A live contact.
        contact: ContactId,
        /// The note's text. `None` only in the audit log.
        content: Option<MessageContent>,
    },
    /// Gives live or pending conversations to an agent. Sent by supervisors.
    Assign {
        /// The threads' latest contacts.
        contacts: Vec<ContactId>,
        /// The new owner. Supervisors who name themselves take over without an offer.
        agent: AgentId,
    },
    /// Closes live or pending conversations. Sent by supervisors.
    Close {
        /// The threads' latest contacts.
        contacts: Vec<ContactId>,
    },
    /// Closes a conversation, and blocks its sender. Sent by supervisors.
    Block {
        /// The thread's latest contact.
        contact: ContactId,
        /// Whether to block an e-mail's `From` address for all authors.
        whole_sender: bool,
    },
    /// Reports the unread mail from before a mailbox was added.
    OfferImport {
        /// The mailbox.
        inbox: InboxId,
        /// The number of mails. Zero ends the offer.
        unread: u32,
    },
    /// Accepts or declines a mailbox's offer to import unread mail. Sent by administrators.
    DecideImport {
        /// The mailbox.
        inbox: InboxId,
        /// Whether to import the mail.
        accept: bool,
    },
    /// Ends a sender's block. Sent by supervisors.
    Unblock {
        /// The contact with which the sender was blocked.
        contact: ContactId,
    },
    /// Sets the `name` attribute of the sending agent's contact.
    NameCustomer {
        /// A contact of any channel.
        contact: ContactId,
        /// The customer's name. `None` only in the audit log.
        name: Option<Label>,
    },
    /// Links the customer of the sending agent's contact to another customer id.
    LinkCustomer {
        /// A contact of any channel.
        contact: ContactId,
        /// A number, address or other id. `None` only in the audit log.
        customer: Option<Label>,
    },
    /// Makes another address the customer of the sending agent's e-mail.
    ChangeCustomer {
        /// An e-mail with an open conversation.
        contact: ContactId,
        /// The customer's address. `None` only in the audit log.
        address: Option<Label>,
    },
    /// Removes a link between customer ids.
    UnlinkCustomer {
        /// The contact during which the link was made.
        contact: ContactId,
    },
    /// Keeps a file that an agent has uploaded for a reply until the conversation ends. Nodes derive
    /// this command from the upload.
    KeepDraftFile {
        /// The conversation's contact.
        contact: ContactId,
        /// The file. A majority of sites has stored it.
        asset: Asset,
    },
    /// Records the files of replies that were delivered below feature level 7. Sent by the leader.
    RecordSentFiles {
        /// Files that a majority of sites has stored.
        files: Vec<ContactFile>,
        /// The log index of the latest erasure before the replies were read. After another erasure,
        /// the command is ignored.
        erasure: u64,
        /// Whether no further files remain.
        is_last: bool,
    },
}

impl ConversationCommand {
    /// Returns the inbox of a gateway's or adapter's command, or `None` for a user's command.
    pub fn inbox(&self) -> Option<&InboxId> {
        match self {
            Self::Lease { inbox, .. }
            | Self::Receive { inbox, .. }
            | Self::ReportDelivery { inbox, .. }
            | Self::OfferImport { inbox, .. }
            | Self::CustomerTyping { inbox, .. }
            | Self::RenewPresence { inbox, .. }
            | Self::ReportDisconnection { inbox, .. }
            | Self::Leave { inbox, .. } => Some(inbox),
            Self::ReportBounce { origin, .. } => Some(&origin.inbox),
            Self::Send { .. }
            | Self::Release { .. }
            | Self::AgentTyping { .. }
            | Self::MarkRead { .. }
            | Self::DeleteInbox { .. }
            | Self::DecideImport { .. }
            | Self::Park { .. }
            | Self::Pick { .. }
            | Self::StartMail { .. }
            | Self::AddNote { .. }
            | Self::KeepDraftFile { .. }
            | Self::RecordSentFiles { .. }
            | Self::Whisper { .. }
            | Self::Assign { .. }
            | Self::Close { .. }
            | Self::Block { .. }
            | Self::Unblock { .. }
            | Self::NameCustomer { .. }
            | Self::ChangeCustomer { .. }
            | Self::LinkCustomer { .. }
            | Self::UnlinkCustomer { .. } => None,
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
    /// The contact's priority. Ignored below feature level 6.
    pub priority: Priority,
    /// The skills that the agent needs. Ignored below feature level 6.
    pub requirements: Requirements,
}

impl ConversationRoute {
    /// Creates a route with normal priority, and without skills or an acknowledgement.
    pub fn new(queue: QueueId, channel: Channel, attributes: Attributes) -> Self {
        let (priority, requirements) = Default::default();
        Self { queue, channel, attributes, acknowledgement: None, priority, requirements }
    }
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
        ReportDisconnection { inbox, threads }
        Leave { inbox, thread }
        Send { contact, token, id, content, read }
        AgentTyping { contact, token }
        MarkRead { contact, token, seq }
        DeleteInbox { inbox }
        Release { contact, origin, content }
        ReportBounce { contact, seq, failure, origin }
        Park { contact, token, awaits_customer; until as until_ms }
        Pick { contact }
        StartMail { id, inbox, queue, to }
        AddNote { contact, token, id, content }
        Whisper { contact, content }
        Assign { contacts, agent }
        Close { contacts }
        Block { contact, whole_sender }
        OfferImport { inbox, unread }
        DecideImport { inbox, accept }
        Unblock { contact }
        NameCustomer { contact, name }
        ChangeCustomer { contact, address }
        LinkCustomer { contact, customer }
        UnlinkCustomer { contact }
        KeepDraftFile { contact, asset }
        RecordSentFiles { files, erasure, is_last }
    }
}

stored_messages! {
    ConversationRoute { queue, channel, attributes, acknowledgement, priority, requirements }
    InboxProgress { holder, cursor }
}

impl From<&ConversationCommand> for v1::ConversationCommand {
    fn from(command: &ConversationCommand) -> Self {
        command.to_stored()
    }
}
