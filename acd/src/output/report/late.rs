//! Late records, which are written long after the events they describe.
//!
//! For example, an e-mail transferred today and closed next week is recorded only next week. A
//! query for a period therefore reads all records from its start until [`LATE_AFTER`] past its end,
//! and only the late ones after that.

use super::counts::{Attribution, StatsAccumulator};
use crate::config::ServiceTarget;
use crate::event_history::HistoryChunk;
use crate::ids::QueueId;
use crate::metrics::{OutgoingCounters, QueueCounters};
use crate::record::ContactRecord;
use crate::time::{LogTime, Millis};

/// The age at which an event counts as late: a record written more than this long after one of its
/// events is a late record. Calls and chats end well within this time.
#[doc(alias = "LATE_THRESHOLD")]
pub const LATE_AFTER: Millis = Millis::days(1);

pub(super) fn is_late(happened: LogTime, written: LogTime) -> bool {
    happened.plus(LATE_AFTER) < written
}

/// A statistics accumulator that finds only the earliest time at which any of a contact's events is
/// counted. Used to decide whether the contact's record is late.
struct EarliestTime(LogTime);

impl StatsAccumulator for EarliestTime {
    fn target(&self, _: &QueueId) -> ServiceTarget {
        ServiceTarget::NONE
    }

    fn count(&mut self, attribution: Attribution<'_>, _: impl Fn(&mut QueueCounters)) {
        self.0 = self.0.min(attribution.at);
    }

    fn count_outgoing(&mut self, attribution: Attribution<'_>, _: impl Fn(&mut OutgoingCounters)) {
        self.0 = self.0.min(attribution.at);
    }
}

impl ContactRecord {
    /// Returns whether the record is [late](LATE_AFTER), that is, may contain an event from more
    /// than a day before `written_at`.
    pub fn is_late(&self, written_at: LogTime) -> bool {
        // Fast path: most records are not late.
        if !is_late(self.arrived, written_at) {
            return false;
        }
        // The earliest events are in a history chunk.
        if self.passages.is_some() {
            return true;
        }
        let mut first = EarliestTime(written_at);
        first.count_contact(self);
        is_late(first.0, written_at)
    }
}

impl HistoryChunk {
    /// Returns whether the history chunk is late, that is, contains an event from more than a day
    /// before `written_at`.
    pub fn is_late(&self, written_at: LogTime) -> bool {
        let mut first = EarliestTime(written_at);
        first.count_passage(self);
        is_late(first.0, written_at)
    }
}
