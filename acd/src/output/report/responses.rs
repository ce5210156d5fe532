//! Counters of first-response and resolution times.

use crate::record::ContactRecord;

/// The response times of written conversations. A conversation is counted when its contact closes,
/// for its last queue and agent.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ResponseCounters {
    /// The number of conversations in which an agent replied.
    pub responded: u64,
    /// The sum of their [first-response times](ContactRecord::first_response).
    pub first_response_sum_ms: u64,
    /// The number of those conversations that were handled to their end.
    pub resolved: u64,
    /// The sum of their [resolution times](ContactRecord::resolution).
    pub resolution_sum_ms: u64,
}

impl ResponseCounters {
    /// Returns the counters of one contact, or `None` if it has no written reply.
    pub(super) fn of(record: &ContactRecord) -> Option<Self> {
        let (first_response, resolution) = (record.first_response()?, record.resolution());
        Some(Self {
            responded: 1,
            first_response_sum_ms: first_response.0,
            resolved: resolution.is_some().into(),
            resolution_sum_ms: resolution.unwrap_or_default().0,
        })
    }

    /// Adds `other` to these counters.
    pub fn merge(&mut self, other: Self) {
        self.responded = self.responded.saturating_add(other.responded);
        self.first_response_sum_ms =
            self.first_response_sum_ms.saturating_add(other.first_response_sum_ms);
        self.resolved = self.resolved.saturating_add(other.resolved);
        self.resolution_sum_ms = self.resolution_sum_ms.saturating_add(other.resolution_sum_ms);
    }
}
