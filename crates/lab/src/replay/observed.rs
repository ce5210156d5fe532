//! The outcome recorded in the log.

use super::calls::{Call, CallEnding};
use super::playback::outcome::{CentreStats, StatsAccumulator};

/// Computes statistics from a log's calls. A call's wait is its time in the queue, or zero if it
/// was never queued.
pub fn observed_outcome(calls: &[Call]) -> CentreStats {
    let mut stats = StatsAccumulator::default();
    for call in calls {
        stats.record_offer();
        match call.ending {
            CallEnding::Answered { .. } => stats.record_answer(call.waited()),
            CallEnding::Abandoned => stats.record_abandon(call.waited()),
        }
    }
    stats.outcome()
}

#[cfg(test)]
mod tests {
    use test_support::CALL_LOG;

    use super::*;
    use crate::replay::calls::CallLog;

    #[test]
    fn observed_statistics_match_log() {
        let log = CallLog::read(CALL_LOG.as_bytes()).expect("a call log");
        let outcome = observed_outcome(&log.calls);
        assert_eq!((outcome.offered, outcome.answered, outcome.abandoned), (207, 154, 53));
        assert_eq!((outcome.asa_s, outcome.service_level_negative), (Some(6.92), Some(0.7053)));
        assert_eq!((outcome.abandon_rate, outcome.wait_max_s), (Some(0.256), Some(430.0)));
    }
}
