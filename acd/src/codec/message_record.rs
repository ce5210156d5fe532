//! Protobuf conversion of the records and counters of written conversations.

use proto::stored::v1::{self, message_record::Body};

use super::stored::{Stored, missing_oneof, required, stored_messages, stored_text, stored_words};
use crate::ids::{InboxId, ThreadKey};
use crate::output::message_record::ConversationTimes;
use crate::record::{
    ConversationSummary, MessageAuthor, MessageBody, MessageContent, MessageDelivery,
    MessageRecord, PostedMessage,
};
use crate::rejection::Rejection;
use crate::report::ResponseCounters;

stored_text!(InboxId, ThreadKey);
stored_words! { MessageAuthor { Customer, Agent, System } }
required!(MessageContent);

stored_messages! {
    MessageRecord { contact, seq, inbox, thread, body; at as at_ms }
    PostedMessage { author, agent, id, content, needs_delivery, queue, channel, about }
    MessageDelivery { failure }
    ConversationSummary {
        inbox, messages, times; first_reply as first_reply_at_ms, ended as ended_ms
    }
    ConversationTimes {
        first_response_ms, open_first_response_ms, resolution_ms, open_resolution_ms, is_parked
    }
    ResponseCounters {
        responded, first_response_sum_ms, resolved, resolution_sum_ms,
        open_responded, open_first_response_sum_ms, open_resolved, open_resolution_sum_ms
    }
}

impl Stored<v1::MessageContent> for MessageContent {
    fn to_stored(&self) -> v1::MessageContent {
        (**self).clone()
    }

    fn from_stored(stored: v1::MessageContent, _: &'static str) -> Result<Self, Rejection> {
        Self::new(stored)
    }
}

impl Stored<Option<Body>> for MessageBody {
    fn to_stored(&self) -> Option<Body> {
        Some(match self {
            Self::Posted(message) => Body::Posted(message.to_stored()),
            Self::Delivery(delivery) => Body::Delivery(delivery.to_stored()),
        })
    }

    fn from_stored(stored: Option<Body>, at: &'static str) -> Result<Self, Rejection> {
        match stored.ok_or_else(|| missing_oneof(at))? {
            Body::Posted(message) => Stored::from_stored(message, at).map(Self::Posted),
            Body::Delivery(delivery) => Stored::from_stored(delivery, at).map(Self::Delivery),
        }
    }
}

impl From<&MessageRecord> for v1::MessageRecord {
    fn from(record: &MessageRecord) -> Self {
        record.to_stored()
    }
}

impl ResponseCounters {
    /// Converts the counters to protobuf, or returns `None` if they are zero.
    pub fn to_optional_stored(self) -> Option<v1::ResponseCounters> {
        (self != Self::default()).then(|| self.to_stored())
    }
}

impl From<v1::ResponseCounters> for ResponseCounters {
    fn from(stored: v1::ResponseCounters) -> Self {
        Self {
            responded: stored.responded,
            first_response_sum_ms: stored.first_response_sum_ms,
            resolved: stored.resolved,
            resolution_sum_ms: stored.resolution_sum_ms,
            open_responded: stored.open_responded,
            open_first_response_sum_ms: stored.open_first_response_sum_ms,
            open_resolved: stored.open_resolved,
            open_resolution_sum_ms: stored.open_resolution_sum_ms,
        }
    }
}
