//! Tracks phones in other calls, during which their agents get no offers.

use std::collections::HashMap;

/// The phone channels that are not part of a contact hosted by this connector.
#[derive(Debug, Default)]
pub struct Elsewhere {
    /// By channel id.
    lines: HashMap<String, PhoneChannel>,
}

#[derive(Debug)]
struct PhoneChannel {
    /// The phone, or the trunk to it.
    phone: String,
    /// The agent on this channel, if the cluster was notified by agent name.
    agent: Option<String>,
    /// Whether the cluster has been notified of this channel.
    is_told: bool,
    /// Whether the channel is ringing and unanswered.
    rings: bool,
    /// Whether the channel monitors a conversation or plays a recording at another site.
    listens: bool,
}

impl Elsewhere {
    /// Records a phone's channel. Returns `true` if it is new and should be checked again shortly.
    pub fn see(&mut self, channel: &str, phone: &str) -> bool {
        if self.lines.contains_key(channel) {
            return false;
        }
        let phone = phone.to_owned();
        let line =
            PhoneChannel { phone, agent: None, is_told: false, rings: false, listens: false };
        self.lines.insert(channel.to_owned(), line).is_none()
    }

    /// Records whether a channel is only ringing.
    pub fn set_ringing(&mut self, channel: &str, rings: bool) {
        if let Some(line) = self.lines.get_mut(channel) {
            line.rings = rings;
        }
    }

    /// Records which agent is on a channel.
    pub fn is_with(&mut self, channel: &str, agent: &str) {
        if let Some(line) = self.lines.get_mut(channel) {
            line.agent = Some(agent.to_owned());
        }
    }

    /// Marks a channel as used for monitoring or playback.
    pub fn mark_listener(&mut self, channel: &str) {
        if let Some(line) = self.lines.get_mut(channel) {
            line.listens = true;
        }
    }

    /// Returns whether a channel is used for monitoring or playback.
    pub fn listens(&self, channel: &str) -> bool {
        self.lines.get(channel).is_some_and(|line| line.listens)
    }

    /// Returns the agent on this channel, provided that it is their only one.
    pub fn talks_by(&self, channel: &str) -> Option<&str> {
        let agent = self.lines.get(channel)?.agent.as_deref()?;
        let lines = self.lines.values().filter(|line| line.agent.as_deref() == Some(agent));
        (lines.count() == 1).then_some(agent)
    }

    /// Records that a channel has lasted long enough to count. Returns the phone if this makes it
    /// busy.
    pub fn lasts(&mut self, channel: &str) -> Option<String> {
        let phone = self.lines.get(channel)?.phone.clone();
        let was_busy = self.is_busy(&phone);
        self.lines.get_mut(channel)?.is_told = true;
        (!was_busy).then_some(phone)
    }

    /// Returns the phone that is in a call on this channel, or `None` if the channel is too new or
    /// only ringing.
    pub fn busy_phone_on(&self, channel: &str) -> Option<&str> {
        let line = self.lines.get(channel).filter(|line| line.is_told && !line.rings)?;
        Some(&line.phone)
    }

    /// Removes a channel that has ended or is the connector's own. Returns the phone if it is no
    /// longer busy.
    pub fn over(&mut self, channel: &str) -> Option<String> {
        let PhoneChannel { phone, is_told, .. } = self.lines.remove(channel)?;
        (is_told && !self.is_busy(&phone)).then_some(phone)
    }

    pub fn lines(&self) -> Vec<String> {
        self.lines.keys().cloned().collect()
    }

    /// Returns whether the phone is in a call that has lasted long enough to count.
    pub fn is_busy(&self, phone: &str) -> bool {
        self.calls_at(phone).next().is_some()
    }

    /// Returns the phone's channels that have lasted long enough to count.
    pub fn calls_at(&self, phone: &str) -> impl Iterator<Item = &str> {
        let calls = self.lines.iter().filter(move |(_, line)| line.is_told && line.phone == phone);
        calls.map(|(channel, _)| channel.as_str())
    }

    /// Returns the channels that are ringing the phone.
    pub fn ringing(&self, phone: &str) -> impl Iterator<Item = &str> {
        let lines = self.lines.iter().filter(move |(_, line)| line.rings && line.phone == phone);
        lines.map(|(channel, _)| channel.as_str())
    }

    pub fn has_line(&self, channel: &str) -> bool {
        self.lines.contains_key(channel)
    }

    /// Returns whether the phone has any channel.
    pub fn has(&self, phone: &str) -> bool {
        self.lines.values().any(|line| line.phone == phone)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn phone_is_busy_from_first_lasting_channel_to_last() {
        let mut elsewhere = Elsewhere::default();
        assert!(elsewhere.see("1", "anna") && !elsewhere.see("1", "anna"));
        assert!(elsewhere.see("2", "anna"));
        assert_eq!(elsewhere.lasts("1").as_deref(), Some("anna"));
        assert_eq!(elsewhere.lasts("2"), None);
        assert_eq!(elsewhere.over("1"), None);
        assert_eq!(elsewhere.over("2").as_deref(), Some("anna"));
        // A feature code: the channel ends too soon to count.
        assert!(elsewhere.see("3", "anna"));
        assert_eq!((elsewhere.over("3"), elsewhere.lasts("3")), (None, None));
    }

    #[test]
    fn ringing_channel_does_not_count_as_call() {
        let mut elsewhere = Elsewhere::default();
        elsewhere.see("1", "anna");
        assert_eq!(elsewhere.busy_phone_on("1"), None, "the channel may be a feature code call");
        elsewhere.set_ringing("1", true);
        elsewhere.lasts("1");
        assert_eq!(elsewhere.busy_phone_on("1"), None);
        assert_eq!(elsewhere.ringing("anna").collect::<Vec<_>>(), ["1"]);
        assert_eq!(elsewhere.ringing("lena").next(), None);
        elsewhere.set_ringing("1", false);
        assert_eq!(elsewhere.ringing("anna").next(), None);
        assert_eq!(elsewhere.busy_phone_on("1"), Some("anna"));
    }

    #[test]
    fn agent_is_released_with_last_channel() {
        let mut elsewhere = Elsewhere::default();
        for (line, agent) in [("1", "anna"), ("2", "lena"), ("3", "anna")] {
            elsewhere.see(line, "provider");
            elsewhere.is_with(line, agent);
        }
        elsewhere.see("4", "provider");
        assert_eq!(elsewhere.talks_by("1"), None, "the agent has another channel");
        elsewhere.over("1");
        assert_eq!(elsewhere.talks_by("3"), Some("anna"));
        assert_eq!(elsewhere.talks_by("4"), None, "no agent is known on that channel");
    }
}
