//! Records of written conversations.

use alloc::{string::String, vec::Vec};

use super::record::{
    ContactRecord, Outcome, canonical_identifiers, erasure_identifiers, raw_identifiers,
};
use crate::channel::Channel;
use crate::ids::{AgentId, ContactId, InboxId, QueueId, ThreadKey};
use crate::limits::CLUSTER_VERSION_MAX;
use crate::text::{Attributes, Label};
use crate::time::{LogTime, Millis};
use crate::values::message_content::MessageContent;

/// A message, or the result of its delivery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageRecord {
    /// The conversation's contact.
    pub contact: ContactId,
    /// The message's number within the contact, from 1 and without gaps.
    pub seq: u32,
    /// The conversation's inbox.
    pub inbox: InboxId,
    /// The conversation's thread, which may span several contacts.
    pub thread: ThreadKey,
    /// The log time of the record.
    pub at: LogTime,
    /// The message or the delivery result.
    pub body: MessageBody,
}

/// The payload of a [`MessageRecord`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum MessageBody {
    /// A new message.
    Posted(PostedMessage),
    /// The final delivery result of the earlier message with the same number.
    Delivery(MessageDelivery),
}

/// The author of a message.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum MessageAuthor {
    /// The customer.
    Customer,
    /// The agent who was handling the contact.
    Agent,
    /// An automatic acknowledgement, or a notice such as a bounce.
    System,
}

/// A message in a conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct PostedMessage {
    /// The side that wrote the message.
    pub author: MessageAuthor,
    /// The agent who was handling the contact, if any.
    pub agent: Option<AgentId>,
    /// The sender's idempotency key.
    pub id: Label,
    /// The text and metadata.
    pub content: MessageContent,
    /// Whether the message entered the outbox, so that a delivery result will follow.
    pub needs_delivery: bool,
    /// The contact's queue at the time.
    pub queue: QueueId,
    /// The contact's channel.
    pub channel: Channel,
    /// The customer's identifiers, each as a `customer` attribute.
    pub about: Attributes,
}

/// The result of a reply's delivery.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct MessageDelivery {
    /// Why the reply was not delivered, or `None` if it was sent.
    pub failure: Option<Label>,
}

impl MessageRecord {
    /// Returns the message, or `None` for a delivery result.
    pub fn posted(&self) -> Option<&PostedMessage> {
        match &self.body {
            MessageBody::Posted(message) => Some(message),
            MessageBody::Delivery(_) => None,
        }
    }

    /// Returns the customer's canonical identifiers. A delivery result has none.
    pub fn customers(&self) -> Vec<String> {
        canonical_identifiers(&self.raw_identifiers())
    }

    /// Returns the customer's identifiers in every form under which they may have been erased.
    pub fn customers_as_written(&self) -> Vec<String> {
        erasure_identifiers(self.raw_identifiers(), CLUSTER_VERSION_MAX)
    }

    fn raw_identifiers(&self) -> Vec<String> {
        let of = |message: &PostedMessage| raw_identifiers(message.channel, &message.about, None);
        self.posted().map(of).unwrap_or_default()
    }
}

/// The figures of a closed conversation.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ConversationSummary {
    /// The conversation's inbox.
    pub inbox: InboxId,
    /// The number of messages.
    pub messages: u32,
    /// The time of the first reply by an agent.
    pub first_reply: Option<LogTime>,
    /// The end of the conversation, before any wrap-up.
    pub ended: LogTime,
    /// The times for reports. `None` below feature level 6.
    pub times: Option<ConversationTimes>,
}

/// The times that a closed contact contributes to reports. They count from the arrival of the
/// customer's request, which may have been parked in between.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct ConversationTimes {
    /// Present if this contact had the first reply.
    pub first_response_ms: Option<u64>,
    /// The first-response time in opening hours, without the time spent waiting for the customer.
    pub open_first_response_ms: Option<u64>,
    /// Present if this contact was handled, and ended an answered request.
    pub resolution_ms: Option<u64>,
    /// The resolution time in opening hours, without the time spent waiting for the customer.
    pub open_resolution_ms: Option<u64>,
    /// Whether the thread stayed pending.
    pub is_parked: bool,
}

impl ContactRecord {
    pub(crate) fn conversation_times(&self) -> Option<ConversationTimes> {
        self.conversation.as_ref()?.times
    }

    /// Returns the time from a conversation's arrival to the first reply by an agent.
    pub fn first_response(&self) -> Option<Millis> {
        match self.conversation_times() {
            Some(times) => times.first_response_ms.map(Millis),
            None => Some(self.conversation.as_ref()?.first_reply?.since(self.arrived)),
        }
    }

    /// Returns the time from a conversation's arrival to its end, without wrap-up. `None` unless an
    /// agent replied and the contact was handled.
    pub fn resolution(&self) -> Option<Millis> {
        let summary = self.conversation.as_ref()?;
        if let Some(times) = summary.times {
            return times.resolution_ms.map(Millis);
        }
        let is_resolved = summary.first_reply.is_some() && self.outcome == Outcome::Handled;
        is_resolved.then(|| summary.ended.since(self.arrived))
    }
}
