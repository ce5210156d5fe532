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
    /// The number of responses that were also measured in opening hours, from feature level 6.
    pub open_responded: u64,
    /// The sum of their times in opening hours, without the time spent waiting for the customer.
    pub open_first_response_sum_ms: u64,
    /// The number of resolutions that were also measured in opening hours.
    pub open_resolved: u64,
    /// The sum of their times in opening hours, without the time spent waiting for the customer.
    pub open_resolution_sum_ms: u64,
}

impl ResponseCounters {
    /// Returns the counters of one contact, or `None` if it has neither of the times.
    pub(super) fn of(record: &ContactRecord) -> Option<Self> {
        let (first_response, resolution) = (record.first_response(), record.resolution());
        first_response.or(resolution)?;
        let times = record.conversation_times();
        let open_response = times.and_then(|times| times.open_first_response_ms);
        let open_resolution = times.and_then(|times| times.open_resolution_ms);
        Some(Self {
            responded: first_response.is_some().into(),
            first_response_sum_ms: first_response.unwrap_or_default().0,
            resolved: resolution.is_some().into(),
            resolution_sum_ms: resolution.unwrap_or_default().0,
            open_responded: open_response.is_some().into(),
            open_first_response_sum_ms: open_response.unwrap_or_default(),
            open_resolved: open_resolution.is_some().into(),
            open_resolution_sum_ms: open_resolution.unwrap_or_default(),
        })
    }

    /// Adds `other` to these counters.
    pub fn merge(&mut self, other: Self) {
        for (sum, added) in [
            (&mut self.responded, other.responded),
            (&mut self.first_response_sum_ms, other.first_response_sum_ms),
            (&mut self.resolved, other.resolved),
            (&mut self.resolution_sum_ms, other.resolution_sum_ms),
            (&mut self.open_responded, other.open_responded),
            (&mut self.open_first_response_sum_ms, other.open_first_response_sum_ms),
            (&mut self.open_resolved, other.open_resolved),
            (&mut self.open_resolution_sum_ms, other.open_resolution_sum_ms),
        ] {
            *sum = sum.saturating_add(added);
        }
    }
}
