//! The service-level target of each channel.

use acd::channel::Channel;
use acd::config::ServiceTarget;
use acd::time::Millis;

use super::entities::Queue;

impl Queue {
    pub fn target(&self, channel: Channel, feature_level: u32) -> ServiceTarget {
        let target = self.config.target;
        let (own, default) = match channel {
            _ if feature_level < 7 => return target,
            Channel::Chat => (self.options.chat_threshold, Millis::ZERO),
            Channel::Email => (self.options.email_threshold, Millis::hours(24)),
            Channel::Message => (self.options.message_threshold, Millis::hours(4)),
            _ => return target,
        };
        let is_real_time = self.config.channels.iter().any(Channel::needs_ingress);
        let is_kept = target.within > default || !is_real_time && target.within != Millis(20_000);
        let within = own.unwrap_or(if is_kept { target.within } else { default });
        ServiceTarget { within, ..target }
    }
}
