//! The state of one conversation.

use alloc::vec::Vec;

use prost::Message;
use proto::stored::v1;

use super::ThreadClock;
use crate::asset::Asset;
use crate::codec::stored::{Stored, stored_messages};
use crate::collections::digest::Digest;
use crate::features::ItemKind;
use crate::ids::{AgentId, ContactId, InboxId, PrincipalId, ThreadKey};
use crate::table::Entity;
use crate::time::{AttendedTime, LogTime};

/// The counters and indicators of a live contact that came from an inbox. Messages are numbered
/// from 1, so that 0 means none.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Conversation {
    /// The live contact.
    pub contact: ContactId,
    /// The inbox that received the first message.
    pub inbox: InboxId,
    /// The thread, which may have had earlier contacts.
    pub thread: ThreadKey,
    /// The last message.
    pub last_seq: u32,
    /// The customer's last message.
    pub customer_seq: u32,
    /// The last message that the current agent has read.
    pub read_seq: u32,
    /// The last message that an agent had read when replying.
    pub replied_seq: u32,
    /// The last message before the current agent accepted the contact.
    pub accepted_seq: u32,
    /// The number of delivery results.
    pub deliveries: u32,
    /// The time of the first reply by an agent.
    pub first_reply: Option<LogTime>,
    /// The end of the customer's typing indicator.
    pub customer_typing_until: LogTime,
    /// The end of the agent's typing indicator.
    pub agent_typing_until: LogTime,
    /// The expiry of a chat visitor's presence.
    pub present_until: Option<AttendedTime>,
    /// Whether the customer has ended the conversation or lost the connection.
    pub customer_left: bool,
    /// Whether the chat's visitor has disconnected since their presence was last renewed.
    pub is_disconnected: bool,
    /// The log index of the first message.
    pub first_index: u64,
    /// The last message that an earlier agent had read.
    pub seen_seq: u32,
    /// The last failed reply, or notice about one, that the agent has yet to see.
    pub failed_seq: u32,
    /// Whether the customer ended the conversation before an agent had read it. Such a conversation
    /// accepts no further messages.
    pub ended_unread: bool,
    /// Whether the visitor ended the chat while it waited. Despite `ended_unread`, its agent can
    /// reply, and decides when it is finished.
    pub ended_waiting: bool,
    /// The supervisor who last took the conversation from an agent.
    pub reassigned_by: Option<PrincipalId>,
    /// The offer token of that agent, or 0.
    pub reassigned_token: u64,
    /// Whether the agent had other work during the latest offer.
    pub is_extra_offer: bool,
    /// The earlier contact whose undelivered reply last returned to this conversation.
    pub returned_from: Option<ContactId>,
    /// The time that the request has taken. `None` if it started below feature level 6.
    pub clock: Option<ThreadClock>,
    /// The thread's previous contact, if this conversation continues it.
    pub continues: Option<ContactId>,
    /// The agent to whom the waiting conversation belongs.
    pub owner: Option<AgentId>,
    /// The time until which the thread was parked before this conversation.
    pub parked_until: Option<LogTime>,
    /// Whether replies can name their recipients.
    pub has_envelope: bool,
    /// The latest files that agents have uploaded for replies, oldest first.
    pub draft_files: Vec<Asset>,
}

impl Conversation {
    pub(super) fn new(contact: ContactId, inbox: InboxId, thread: ThreadKey, index: u64) -> Self {
        Self {
            contact,
            inbox,
            thread,
            last_seq: 0,
            customer_seq: 0,
            read_seq: 0,
            replied_seq: 0,
            accepted_seq: 0,
            deliveries: 0,
            first_reply: None,
            customer_typing_until: LogTime(0),
            agent_typing_until: LogTime(0),
            present_until: None,
            customer_left: false,
            is_disconnected: false,
            first_index: index,
            seen_seq: 0,
            failed_seq: 0,
            ended_unread: false,
            ended_waiting: false,
            reassigned_by: None,
            reassigned_token: 0,
            is_extra_offer: false,
            returned_from: None,
            clock: None,
            continues: None,
            owner: None,
            parked_until: None,
            has_envelope: false,
            draft_files: Vec::new(),
        }
    }

    /// Advances the agent's read position to `seq`, but not beyond the last message.
    pub(super) fn mark_read(&mut self, seq: u32) {
        self.read_seq = self.read_seq.max(seq.min(self.last_seq));
        if seq >= self.failed_seq {
            self.failed_seq = 0;
        }
    }

    /// Excludes an agent-initiated conversation from the response and resolution times.
    pub(super) fn mark_outbound(&mut self) {
        if let Some(clock) = &mut self.clock {
            clock.is_outbound = true;
        }
    }

    pub(super) fn to_change(&self) -> ConversationChange {
        let Self { inbox, thread, contact, .. } = self.clone();
        ConversationChange { inbox, thread, contact }
    }
}

/// Identifies a conversation that a log entry has changed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConversationChange {
    /// The conversation's inbox.
    pub inbox: InboxId,
    /// The conversation's thread.
    pub thread: ThreadKey,
    /// The conversation's contact, which may have closed.
    pub contact: ContactId,
}

impl Entity for Conversation {
    type Names<'a> = ();
    const KIND: u8 = ItemKind::Conversation as u8;
    /// Active chats change every few seconds, so their hashing is deferred.
    const UNHASHED_MAX: usize = 512;

    fn key(&self) -> &str {
        self.contact.as_str()
    }

    fn digest(&self, (): (), out: &mut Digest) {
        out.bytes(&v1::Conversation::from(self).encode_to_vec());
    }
}

stored_messages! {
    Conversation {
        contact, inbox, thread, last_seq, customer_seq, read_seq, replied_seq, accepted_seq,
        ended_waiting, reassigned_by, reassigned_token, is_disconnected,
        deliveries, customer_left, first_index, seen_seq, failed_seq, ended_unread, is_extra_offer,
        returned_from, clock, continues, owner, has_envelope, draft_files;
        parked_until as parked_until_ms,
        first_reply as first_reply_at_ms,
        customer_typing_until as customer_typing_until_ms,
        agent_typing_until as agent_typing_until_ms,
        present_until as present_until_ms,
    }
}

impl From<&Conversation> for v1::Conversation {
    fn from(conversation: &Conversation) -> Self {
        conversation.to_stored()
    }
}
