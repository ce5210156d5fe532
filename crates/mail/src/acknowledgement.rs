//! Limits acknowledgements per sender, which also stops loops with unmarked auto-responders
//! (RFC 3834, section 2). The limit is local, so a restart or takeover permits one more.

use std::collections::HashMap;

use crate::cursor::DAY_SECS;
use crate::text::digest;

/// The maximum number of senders acknowledged per day, which bounds memory and backscatter.
const SENDERS_MAX: usize = 10_000;

#[derive(Default)]
pub(crate) struct AcknowledgementLimiter {
    /// The id and time of the acknowledged mail, by the hash of its sender.
    recent: HashMap<String, (String, i64)>,
}

impl AcknowledgementLimiter {
    /// Claims the sender's daily acknowledgement for a mail. A retry for the same mail succeeds.
    pub fn try_claim(&mut self, sender: &str, mail_id: &str, now: i64) -> bool {
        self.recent.retain(|_, (_, at)| now - *at < DAY_SECS);
        let key = digest(16, &[&sender.to_lowercase()]);
        self.recent.len() < SENDERS_MAX
            && self.recent.entry(key).or_insert_with(|| (mail_id.to_owned(), now)).0 == mail_id
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_sender_is_acknowledged_once_a_day() {
        let mut limiter = AcknowledgementLimiter::default();
        assert!(limiter.try_claim("a@customer.test", "1", 0));
        assert!(limiter.try_claim("a@customer.test", "1", 1));
        assert!(!limiter.try_claim("A@customer.test", "2", DAY_SECS - 1));
        assert!(limiter.try_claim("b@customer.test", "3", DAY_SECS - 1));
        assert!(limiter.try_claim("a@customer.test", "4", DAY_SECS));
    }
}
