//! Tracks phones in other calls, during which their agents get no offers.

use std::collections::HashMap;

/// Tracks calls on agents' phones that this connector does not manage as contacts, such as direct
/// calls. An agent gets no offers during such a call.
#[derive(Debug, Default)]
pub struct OtherCalls {
    /// The tracked phone channels, by channel id.
    channels: HashMap<String, PhoneChannel>,
}

#[derive(Debug)]
struct PhoneChannel {
    /// The name of the phone on this channel, or of the trunk that leads to the phone.
    phone: String,
    /// The agent who was reported to the cluster as busy because of this channel. It is set only if
    /// the call is a conversation that the cluster no longer tracks. If `None`, the agent is looked
    /// up by phone.
    agent: Option<String>,
    /// Whether this call counts as making the phone busy. Set after a short delay, so that very
    /// short calls are not reported to the cluster.
    is_reported: bool,
    /// Whether the channel is ringing and unanswered.
    is_ringing: bool,
    /// Whether a supervisor uses this channel to monitor a call or play back a recording at another
    /// site.
    is_monitoring: bool,
}

impl OtherCalls {
    /// Starts tracking an Asterisk channel of `phone`. Returns `true` if the channel was not
    /// tracked yet. In that case, the caller should call `confirm` after a short delay to mark the
    /// phone as busy.
    pub fn track(&mut self, channel: &str, phone: &str) -> bool {
        if self.channels.contains_key(channel) {
            return false;
        }
        let phone = phone.to_owned();
        let line = PhoneChannel {
            phone,
            agent: None,
            is_reported: false,
            is_ringing: false,
            is_monitoring: false,
        };
        self.channels.insert(channel.to_owned(), line).is_none()
    }

    /// Records whether a tracked phone channel is ringing and not yet answered.
    pub fn set_ringing(&mut self, channel: &str, is_ringing: bool) {
        if let Some(line) = self.channels.get_mut(channel) {
            line.is_ringing = is_ringing;
        }
    }

    /// Records which agent is on a tracked Asterisk channel. The phone name does not identify the
    /// agent if the channel leads to another site or an external phone.
    pub fn set_agent(&mut self, channel: &str, agent: &str) {
        if let Some(line) = self.channels.get_mut(channel) {
            line.agent = Some(agent.to_owned());
        }
    }

    /// Marks a tracked channel as a supervisor's channel for monitoring a conversation or listening
    /// to a recording.
    pub fn mark_listener(&mut self, channel: &str) {
        if let Some(line) = self.channels.get_mut(channel) {
            line.is_monitoring = true;
        }
    }

    /// Returns whether a supervisor uses `channel` to monitor a conversation or listen to a
    /// recording.
    pub fn is_monitoring(&self, channel: &str) -> bool {
        self.channels.get(channel).is_some_and(|line| line.is_monitoring)
    }

    /// Returns the agent on `channel`, provided that the agent has no other tracked channel.
    pub fn sole_agent(&self, channel: &str) -> Option<&str> {
        let agent = self.channels.get(channel)?.agent.as_deref()?;
        let lines = self.channels.values().filter(|line| line.agent.as_deref() == Some(agent));
        (lines.count() == 1).then_some(agent)
    }

    /// Marks the phone on `channel` as busy, once its call has outlasted a short delay. Returns the
    /// phone's name if the phone was not already busy.
    pub fn confirm(&mut self, channel: &str) -> Option<String> {
        let phone = self.channels.get(channel)?.phone.clone();
        let was_busy = self.is_busy(&phone);
        self.channels.get_mut(channel)?.is_reported = true;
        (!was_busy).then_some(phone)
    }

    /// Returns the name of the phone that `channel` keeps busy. Returns `None` if the channel is
    /// untracked, still ringing, or too recent to make the agent unavailable.
    pub fn busy_phone_on(&self, channel: &str) -> Option<&str> {
        let line =
            self.channels.get(channel).filter(|line| line.is_reported && !line.is_ringing)?;
        Some(&line.phone)
    }

    /// Stops tracking an Asterisk channel. Called when the channel hangs up or turns out to belong
    /// to an ACD contact. Returns the phone's name if the phone is now free.
    pub fn remove(&mut self, channel: &str) -> Option<String> {
        let PhoneChannel { phone, is_reported, .. } = self.channels.remove(channel)?;
        (is_reported && !self.is_busy(&phone)).then_some(phone)
    }

    pub fn channel_ids(&self) -> Vec<String> {
        self.channels.keys().cloned().collect()
    }

    /// Returns whether the phone is in a call that has lasted long enough to make its agent
    /// unavailable.
    pub fn is_busy(&self, phone: &str) -> bool {
        self.calls_at(phone).next().is_some()
    }

    /// Returns the phone's channels that have lasted long enough to make its agent unavailable.
    pub fn calls_at(&self, phone: &str) -> impl Iterator<Item = &str> {
        let calls =
            self.channels.iter().filter(move |(_, line)| line.is_reported && line.phone == phone);
        calls.map(|(channel, _)| channel.as_str())
    }

    /// Returns the channels that are ringing the phone.
    pub fn ringing_channels(&self, phone: &str) -> impl Iterator<Item = &str> {
        let lines =
            self.channels.iter().filter(move |(_, line)| line.is_ringing && line.phone == phone);
        lines.map(|(channel, _)| channel.as_str())
    }

    pub fn has_channel(&self, channel: &str) -> bool {
        self.channels.contains_key(channel)
    }

    /// Returns whether any tracked channel, ringing or answered, belongs to `phone`.
    pub fn has_phone(&self, phone: &str) -> bool {
        self.channels.values().any(|line| line.phone == phone)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_is_busy_from_first_lasting_channel_to_last() {
        let mut other_calls = OtherCalls::default();
        assert!(other_calls.track("1", "anna") && !other_calls.track("1", "anna"));
        assert!(other_calls.track("2", "anna"));
        assert_eq!(other_calls.confirm("1").as_deref(), Some("anna"));
        assert_eq!(other_calls.confirm("2"), None);
        assert_eq!(other_calls.remove("1"), None);
        assert_eq!(other_calls.remove("2").as_deref(), Some("anna"));
        // A feature code: the channel ends too soon to count.
        assert!(other_calls.track("3", "anna"));
        assert_eq!((other_calls.remove("3"), other_calls.confirm("3")), (None, None));
    }

    #[test]
    fn ringing_channel_does_not_count_as_call() {
        let mut other_calls = OtherCalls::default();
        other_calls.track("1", "anna");
        assert_eq!(other_calls.busy_phone_on("1"), None, "the channel may be a feature code call");
        other_calls.set_ringing("1", true);
        other_calls.confirm("1");
        assert_eq!(other_calls.busy_phone_on("1"), None);
        assert_eq!(other_calls.ringing_channels("anna").collect::<Vec<_>>(), ["1"]);
        assert_eq!(other_calls.ringing_channels("lena").next(), None);
        other_calls.set_ringing("1", false);
        assert_eq!(other_calls.ringing_channels("anna").next(), None);
        assert_eq!(other_calls.busy_phone_on("1"), Some("anna"));
    }

    #[test]
    fn agent_is_released_with_last_channel() {
        let mut other_calls = OtherCalls::default();
        for (line, agent) in [("1", "anna"), ("2", "lena"), ("3", "anna")] {
            other_calls.track(line, "provider");
            other_calls.set_agent(line, agent);
        }
        other_calls.track("4", "provider");
        assert_eq!(other_calls.sole_agent("1"), None, "the agent has another channel");
        other_calls.remove("1");
        assert_eq!(other_calls.sole_agent("3"), Some("anna"));
        assert_eq!(other_calls.sole_agent("4"), None, "no agent is known on that channel");
    }
}
