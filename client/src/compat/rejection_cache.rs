//! A side table for the template values of rejections. Frozen: other errors are translated from
//! their id before they become text.
//!
//! [`ClientError`] was released with only a rejection's code and message, and callers construct and
//! match it by those fields. The values that a node sends in addition are therefore cached here for
//! a while, keyed by message.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use proto::api::v1::answer::Refused;

use crate::connection::error::ClientError;

/// Maximum number of cached rejections; more than a client formats at one time.
const CACHED_REJECTIONS_MAX: usize = 256;

/// The most recent distinct rejections, oldest first.
static RECENT_REJECTIONS: Mutex<VecDeque<Refused>> = Mutex::new(VecDeque::new());

fn lock_cache() -> MutexGuard<'static, VecDeque<Refused>> {
    // No code under this lock panics half-way.
    RECENT_REJECTIONS.lock().unwrap_or_else(PoisonError::into_inner)
}

/// Caches a rejection if it has template values.
pub(crate) fn cache_rejection(rejection: &Refused) {
    if rejection.values.is_empty() {
        return;
    }
    let mut latest = lock_cache();
    latest.retain(|cached| cached.message != rejection.message);
    if latest.len() == CACHED_REJECTIONS_MAX {
        latest.pop_front();
    }
    latest.push_back(rejection.clone());
}

impl ClientError {
    /// Returns the rejection with its code and template values, or `None` if this error is not a
    /// command rejection.
    ///
    /// The values are empty if the node runs an older release or the rejection has been evicted
    /// from the cache.
    pub fn refusal(&self) -> Option<Refused> {
        let (code, message) = match self {
            Self::Refused { code, message } => (Some(code), message),
            Self::NotPermitted { message } => (None, message),
            _ => return None,
        };
        let cached = lock_cache().iter().rfind(|cached| cached.message == *message).cloned();
        cached.or_else(|| {
            let (code, message) = (code?.clone(), message.clone());
            Some(Refused { code, message, ..Refused::default() })
        })
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    #[test]
    fn rejection_values_are_cached_temporarily() {
        let refused = |queue: &str| Refused {
            index: 7,
            code: "queue-closed".into(),
            message: format!("queue {queue} is closed"),
            values: BTreeMap::from([("queue".into(), queue.into())]),
        };
        let error = |queue: &str| {
            let Refused { code, message, .. } = refused(queue);
            ClientError::Refused { code, message }
        };
        let without = |queue| Some(Refused { index: 0, values: BTreeMap::new(), ..refused(queue) });
        assert_eq!(error("kept").refusal(), without("kept"));
        cache_rejection(&refused("kept"));
        assert_eq!(error("kept").refusal(), Some(refused("kept")));
        for n in 0..CACHED_REJECTIONS_MAX - 1 {
            cache_rejection(&refused(&n.to_string()));
            cache_rejection(&refused("0"));
        }
        assert_eq!(error("kept").refusal(), Some(refused("kept")), "each rejection is stored once");
        cache_rejection(&refused("one more"));
        assert_eq!(error("kept").refusal(), without("kept"));
        assert_eq!(ClientError::NoEndpoint.refusal(), None);
    }
}
