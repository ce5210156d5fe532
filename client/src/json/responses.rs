//! The JSON representation of response times in written conversations.

use acd::metrics::Ratio;
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;

/// The response times of chats, e-mails and messages, counted when their contacts close.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ResponseTimes {
    /// Number of conversations in which an agent replied.
    pub responded: u64,
    /// Total time from arrival to an agent's first reply.
    pub first_response_sum_ms: u64,
    /// `first_response_sum_ms` / `responded`.
    pub mean_first_response_ms: Option<u64>,
    /// Number of conversations with a reply that were handled to their end.
    pub resolved: u64,
    /// Total time from arrival to the end of those conversations, without wrap-up.
    pub resolution_sum_ms: u64,
    /// `resolution_sum_ms` / `resolved`.
    pub mean_resolution_ms: Option<u64>,
}

impl From<stored::ResponseCounters> for ResponseTimes {
    fn from(sums: stored::ResponseCounters) -> Self {
        let mean = |sum_ms: u64, count: u64| Ratio::new(sum_ms, count).scaled(1);
        Self {
            responded: sums.responded,
            first_response_sum_ms: sums.first_response_sum_ms,
            mean_first_response_ms: mean(sums.first_response_sum_ms, sums.responded),
            resolved: sums.resolved,
            resolution_sum_ms: sums.resolution_sum_ms,
            mean_resolution_ms: mean(sums.resolution_sum_ms, sums.resolved),
        }
    }
}

/// The figures of one closed chat, e-mail or messenger conversation.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, JsonSchema)]
pub struct ConversationFigures {
    /// The inbox that received the conversation.
    pub inbox: String,
    /// Number of messages.
    pub messages: u32,
    /// Time from arrival to an agent's first reply. Null if no agent replied.
    pub first_response_ms: Option<u64>,
    /// Time from arrival to the end, without wrap-up. Null unless an agent replied and the contact
    /// was handled.
    pub resolution_ms: Option<u64>,
}

impl ConversationFigures {
    /// Returns a contact's figures, or `None` if the contact has no messages.
    pub fn of(record: &stored::ContactRecord) -> Option<Self> {
        let summary = record.conversation.as_ref()?;
        let since_arrival = |ms: u64| ms.saturating_sub(record.arrived_ms);
        let is_resolved =
            summary.first_reply_at_ms.is_some() && record.outcome() == stored::Outcome::Handled;
        Some(Self {
            inbox: summary.inbox.clone(),
            messages: summary.messages,
            first_response_ms: summary.first_reply_at_ms.map(since_arrival),
            resolution_ms: is_resolved.then(|| since_arrival(summary.ended_ms)),
        })
    }
}
