//! The statistics that a queue log yields, by queue and by agent.

use std::collections::BTreeMap;

use serde::Serialize;

/// The statistics of a queue log. The JSON fields are stable; zeros are omitted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Summary {
    /// The number of calls that entered a queue at least once.
    pub calls: u64,
    #[serde(flatten)]
    pub all: QueueSummary,
    /// The statistics of each queue, by name.
    pub queues: BTreeMap<String, QueueSummary>,
    /// The conversation statistics of each agent, by name.
    pub agents: BTreeMap<String, AgentSummary>,
}

/// The statistics of one queue in a queue log. Each entry of a call into the queue is counted
/// separately.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct QueueSummary {
    /// The number of times that a call entered the queue within this log.
    #[serde(skip_serializing_if = "is_zero")]
    pub entered: u64,
    /// The number of queue entries that an agent answered.
    #[serde(skip_serializing_if = "is_zero")]
    pub answered: u64,
    /// The number of queue entries that the caller abandoned while waiting.
    #[serde(skip_serializing_if = "is_zero")]
    pub abandoned: u64,
    /// The number of queue entries that reached the queue's maximum wait.
    #[serde(skip_serializing_if = "is_zero")]
    pub timed_out: u64,
    /// The number of queue entries that the caller exited by DTMF.
    #[serde(skip_serializing_if = "is_zero")]
    pub left_by_key: u64,
    /// The number of queue entries that ended because the queue had no agents.
    #[serde(skip_serializing_if = "is_zero")]
    pub left_empty: u64,
    /// The number of queue entries with no later event in the log.
    #[serde(skip_serializing_if = "is_zero")]
    pub no_end: u64,
    /// The number of answered queue entries with no event after the answer.
    #[serde(skip_serializing_if = "is_zero")]
    pub answered_without_end: u64,
    /// The number of calls that left the queue within this log but entered it before the log began.
    /// They are excluded from all other counts.
    #[serde(skip_serializing_if = "is_zero")]
    pub entered_before: u64,
    /// Total wait time in seconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub waiting_s: u64,
    /// Total talk time in seconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub talking_s: u64,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize)]
pub struct AgentSummary {
    /// The number of conversations.
    #[serde(skip_serializing_if = "is_zero")]
    pub answered: u64,
    /// Total talk time in seconds.
    #[serde(skip_serializing_if = "is_zero")]
    pub talking_s: u64,
}

/// Returns whether `number` is zero. Takes a reference, as serde's `skip_serializing_if` requires.
fn is_zero(number: &u64) -> bool {
    *number == 0
}
