//! Ranks waits by their channels' service-level thresholds.

use super::Board;
use crate::channel::Channel;
use crate::config::ServiceTarget;
use crate::contact::Contact;
use crate::queue::Queue;
use crate::time::Millis;

/// A contact's wait, and the service-level threshold that applies to the contact.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct UrgentWait {
    /// The time in the queue.
    pub wait: Millis,
    /// The threshold of the contact's channel.
    pub threshold: Millis,
}

impl UrgentWait {
    /// Returns the wait that is longer relative to its threshold, or on a tie the longer wait.
    pub(super) fn or_more_urgent(self, other: Option<Self>) -> Self {
        let rank = |one: Self, other: Self| {
            (u128::from(one.wait.0) * u128::from(other.threshold.0), one.wait)
        };
        other.filter(|other| rank(*other, self) > rank(self, *other)).unwrap_or(self)
    }
}

impl Board {
    /// Returns the service-level target of `queue` for contacts on `channel`.
    pub fn target(&self, queue: &Queue, channel: Channel) -> ServiceTarget {
        queue.target(channel, self.rules)
    }

    /// Returns the time that `contact` has spent in its queue, with its threshold.
    pub fn wait_of(&self, contact: &Contact) -> UrgentWait {
        let threshold = self.target(self.queue(contact.queue), contact.channel).within;
        UrgentWait { wait: self.now.since(contact.entered_queue), threshold }
    }
}
