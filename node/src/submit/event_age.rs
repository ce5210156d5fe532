//! The age of an event that an ingress reports late.

use acd::{level, limits};

use crate::replica::ReplicaState;

/// Returns the value for `Submission.age_ms`, or `None` if the event is reported on time or the
/// cluster's feature level has no such field.
pub fn loggable_age(state: &ReplicaState, age_ms: u64) -> Option<u64> {
    let applies = age_ms > 0 && state.view().centre().version() >= level::EVENT_AGE;
    applies.then(|| age_ms.min(limits::EVENT_AGE_MAX.0))
}
