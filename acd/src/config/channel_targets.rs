//! The service-level target of each of a queue's channels.
//!
//! Channels differ in their threshold and share the target percentage, so that a queue's service
//! level, which adds up its channels, can be compared with one figure.

use super::{QueueConfig, ServiceTarget};
use crate::channel::Channel;
use crate::level;
use crate::queue::Queue;
use crate::time::Millis;

const DEFAULT_EMAIL_THRESHOLD: Millis = Millis::hours(24);
const DEFAULT_MESSAGE_THRESHOLD: Millis = Millis::hours(4);

impl QueueConfig {
    /// The default of `target.within`.
    pub(super) const DEFAULT_THRESHOLD: Millis = Millis::seconds(20);

    /// Returns the most time-critical channel that the queue accepts. Its threshold stands for the
    /// queue wherever only one can be used.
    pub fn primary_channel(&self) -> Channel {
        [Channel::Voice, Channel::Callback, Channel::Chat, Channel::Message]
            .into_iter()
            .find(|channel| self.channels.contains(*channel))
            .unwrap_or(Channel::Email)
    }

    /// Returns the threshold of a deferred channel that has none of its own.
    fn deferred_threshold(&self, default: Millis) -> Millis {
        // In a queue without calls and chats, a changed target can only be meant for deferred work.
        let is_deferred = matches!(self.primary_channel(), Channel::Message | Channel::Email);
        match self.target.within {
            within if is_deferred && within != Self::DEFAULT_THRESHOLD => within,
            within => within.max(default),
        }
    }
}

impl Queue {
    /// Returns the service-level target of the queue's contacts on `channel`.
    pub fn target(&self, channel: Channel, feature_level: u32) -> ServiceTarget {
        let (config, options) = (&self.config, &self.options);
        if feature_level < level::CHANNEL_TARGETS {
            return config.target;
        }
        let within = match channel {
            Channel::Voice | Channel::Callback | Channel::Outgoing => config.target.within,
            Channel::Chat => options.chat_threshold.unwrap_or(config.target.within),
            Channel::Email => options
                .email_threshold
                .unwrap_or_else(|| config.deferred_threshold(DEFAULT_EMAIL_THRESHOLD)),
            Channel::Message => options
                .message_threshold
                .unwrap_or_else(|| config.deferred_threshold(DEFAULT_MESSAGE_THRESHOLD)),
        };
        ServiceTarget { within, ..config.target }
    }
}
