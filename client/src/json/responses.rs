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
    /// The same figures in opening hours. Absent if none were measured, as below feature level 6.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub opening_hours: Option<OpeningHoursTimes>,
}

/// Response times in the queue's opening hours, without the time spent waiting for the customer.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct OpeningHoursTimes {
    /// Number of first responses that were measured in opening hours.
    pub responded: u64,
    /// Their total time.
    pub first_response_sum_ms: u64,
    /// `first_response_sum_ms` / `responded`.
    pub mean_first_response_ms: Option<u64>,
    /// Number of resolutions that were measured in opening hours.
    pub resolved: u64,
    /// Their total time.
    pub resolution_sum_ms: u64,
    /// `resolution_sum_ms` / `resolved`.
    pub mean_resolution_ms: Option<u64>,
}

impl ResponseTimes {
    /// Returns the figures in opening hours in place of the elapsed times.
    #[must_use]
    pub fn in_opening_hours(self) -> Self {
        let OpeningHoursTimes {
            responded, first_response_sum_ms, resolved, resolution_sum_ms, ..
        } = self.opening_hours.unwrap_or_default();
        stored::ResponseCounters {
            responded,
            first_response_sum_ms,
            resolved,
            resolution_sum_ms,
            ..Default::default()
        }
        .into()
    }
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
            opening_hours: (sums.open_responded > 0 || sums.open_resolved > 0).then(|| {
                OpeningHoursTimes {
                    responded: sums.open_responded,
                    first_response_sum_ms: sums.open_first_response_sum_ms,
                    mean_first_response_ms: mean(
                        sums.open_first_response_sum_ms,
                        sums.open_responded,
                    ),
                    resolved: sums.open_resolved,
                    resolution_sum_ms: sums.open_resolution_sum_ms,
                    mean_resolution_ms: mean(sums.open_resolution_sum_ms, sums.open_resolved),
                }
            }),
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
        let (first_response_ms, resolution_ms) = match summary.times {
            Some(times) => (times.first_response_ms, times.resolution_ms),
            None => (
                summary.first_reply_at_ms.map(since_arrival),
                is_resolved.then(|| since_arrival(summary.ended_ms)),
            ),
        };
        Some(Self {
            inbox: summary.inbox.clone(),
            messages: summary.messages,
            first_response_ms,
            resolution_ms,
        })
    }
}
