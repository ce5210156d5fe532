//! The gateways' pending responses to ACME challenges, which are public and short-lived.

use std::collections::VecDeque;
use std::sync::{Mutex, PoisonError};

use acd::time::{LogTime, Millis};
use proto::api::v1::AcmeChallenge;

const LIFETIME: Millis = Millis::minutes(5);
const CHALLENGES_MAX: usize = 256;
const DOMAIN_BYTES_MAX: usize = 253;
const RESPONSE_BYTES_MAX: usize = 512;

/// The challenges with their times of arrival, oldest first.
#[derive(Default)]
pub(crate) struct PendingChallenges(Mutex<VecDeque<(LogTime, AcmeChallenge)>>);

/// Returns whether a challenge is within its limits, and safe to serve as a response's body.
pub(super) fn is_well_formed(AcmeChallenge { domain, key_authorization }: &AcmeChallenge) -> bool {
    let is_plain = |text: &str, max| {
        (1..=max).contains(&text.len())
            && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || b"-_.".contains(&byte))
    };
    is_plain(domain, DOMAIN_BYTES_MAX) && is_plain(key_authorization, RESPONSE_BYTES_MAX)
}

impl PendingChallenges {
    /// Adds `new`, and returns all pending challenges.
    pub(super) fn exchange(&self, new: Option<AcmeChallenge>, now: LogTime) -> Vec<AcmeChallenge> {
        // An interrupted update loses at most one challenge, whose order is repeated.
        let mut all = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        all.retain(|(arrived, _)| now < arrived.plus(LIFETIME));
        all.extend(new.map(|challenge| (now, challenge)));
        if all.len() > CHALLENGES_MAX {
            all.pop_front();
        }
        all.iter().map(|(_, challenge)| challenge.clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn challenge(response: &str) -> AcmeChallenge {
        AcmeChallenge { domain: "desk.example".to_owned(), key_authorization: response.to_owned() }
    }

    #[test]
    fn challenges_are_bounded_in_time_and_number() {
        let pending = PendingChallenges::default();
        for number in 0..=CHALLENGES_MAX {
            pending.exchange(Some(challenge(&format!("{number}.key"))), LogTime(0));
        }
        let listed = pending.exchange(None, LogTime(1));
        assert_eq!((listed.len(), &listed[0]), (CHALLENGES_MAX, &challenge("1.key")));
        assert_eq!(pending.exchange(None, LogTime(0).plus(LIFETIME)), []);
    }

    #[test]
    fn response_must_be_a_key_authorization() {
        assert!(is_well_formed(&challenge("evaGxfADs6p-_.9jg46WB3")));
        for invalid in ["", "a.<b>", &"a".repeat(RESPONSE_BYTES_MAX + 1)] {
            assert!(!is_well_formed(&challenge(invalid)), "{invalid}");
        }
    }
}
