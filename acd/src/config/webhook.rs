//! The webhook types that commands carry: configuration, signing secret and delivery progress.

use alloc::vec::Vec;
use core::fmt;
use core::net::IpAddr;

use ecow::EcoString;

use crate::config::{WebUrl, limit};
use crate::ids::{EventName, QueueId, Revision, WebhookId};
use crate::limits;
use crate::rejection::Rejection;
use crate::text::Label;
use crate::time::LogTime;

/// A webhook's signing secret: `whsec_` followed by 24–64 bytes in base64, as specified by Standard
/// Webhooks.
///
/// The state stores the secret in clear because gateways sign with it. `Debug` redacts it.
#[derive(Clone, PartialEq, Eq)]
pub struct WebhookSecret(EcoString);

impl WebhookSecret {
    /// Parses a secret. Returns [`Rejection::Malformed`] if the format is invalid.
    pub fn new(text: &str) -> Result<Self, Rejection> {
        let is_base64 = |code: &str| {
            let digits = code.trim_end_matches('=');
            (32..=86).contains(&digits.len())
                && code.len().is_multiple_of(4)
                && code.len() - digits.len() <= 2
                && digits.bytes().all(|b| b.is_ascii_alphanumeric() || matches!(b, b'+' | b'/'))
        };
        match text.strip_prefix("whsec_").is_some_and(is_base64) {
            true => Ok(Self(EcoString::from(text))),
            false => {
                let what = "a webhook's secret is whsec_ and the base64 of 24 to 64 bytes";
                Err(Rejection::Malformed { what: what.into() })
            }
        }
    }

    /// Returns the secret in clear, for signing.
    pub fn reveal(&self) -> &str {
        &self.0
    }
}

impl fmt::Debug for WebhookSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("whsec_…")
    }
}

/// A webhook's configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct WebhookConfig {
    /// Id of the webhook.
    pub id: WebhookId,
    /// The URL to which events are delivered.
    pub url: WebUrl,
    /// The event types to deliver, or their prefixes, such as `contact.closed` or `agent`. Empty
    /// means all events.
    pub events: Vec<EventName>,
    /// Restricts contact events to contacts that are or were in these queues. Empty means all
    /// queues.
    pub queues: Vec<QueueId>,
    /// Allowlist of private-network IP addresses to which the webhook's events may be delivered.
    pub addresses: Vec<IpAddr>,
}

impl WebhookConfig {
    /// Checks the event, queue and address lists against their limits, then sorts and deduplicates
    /// them.
    pub fn normalise(mut self) -> Result<Self, Rejection> {
        limit("kinds of events of a webhook", self.events.len(), limits::WEBHOOK_EVENTS_MAX)?;
        limit("queues of a webhook", self.queues.len(), limits::WEBHOOK_QUEUES_MAX)?;
        limit("addresses of a webhook", self.addresses.len(), limits::WEBHOOK_ADDRESSES_MAX)?;
        self.events.sort();
        self.events.dedup();
        self.queues.sort();
        self.queues.dedup();
        self.addresses.sort();
        self.addresses.dedup();
        Ok(self)
    }
}

/// A webhook's delivery progress, as reported by the sending gateway.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct WebhookProgress {
    /// The cluster epoch of the log to which `index` refers. A new epoch begins with each disaster
    /// recovery.
    pub epoch: u64,
    /// The log index up to which all events have been delivered or dropped.
    pub index: u64,
    /// The log time up to which all events have been delivered or dropped.
    pub upto: LogTime,
    /// Number of events that the gateway has read but not yet delivered to the webhook.
    pub waiting: u32,
    /// The error of the last delivery, if it failed.
    pub failure: Option<Label>,
    /// Whether the receiver has unsubscribed by responding with HTTP 410 Gone. Changing the webhook
    /// restarts delivery.
    pub gone: bool,
    /// The last webhook revision for which a test event was sent.
    pub tested: Revision,
    /// The error from delivering the last test event, if it failed.
    pub test_failure: Option<Label>,
    /// The time range of the events most recently dropped because they could not be delivered in
    /// time, if any.
    pub missed: Option<MissedEvents>,
    /// The events that the receiver kept rejecting and that await a replay, oldest first.
    pub rejected: Vec<RejectedEvents>,
}

impl WebhookProgress {
    /// Returns the period of the dropped events, unless it begins and ends with rejected events.
    pub fn lost(&self) -> Option<MissedEvents> {
        let is_kept = |at| self.rejected.iter().any(|kept| (kept.from..=kept.to).contains(&at));
        self.missed.filter(|missed| !(is_kept(missed.from) && is_kept(missed.to)))
    }
}

/// An event that was skipped because the receiver kept rejecting it, or a period with several such
/// events.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct RejectedEvents {
    /// The cluster epoch to which `index` refers.
    pub epoch: u64,
    /// The log index just before the first event.
    pub index: u64,
    /// Log time of the first event.
    pub from: LogTime,
    /// Log time of the last event.
    pub to: LogTime,
    /// The `webhook-id` of the only event. `None` for a period, all of whose events are replayed.
    pub id: Option<Label>,
    /// Whether an administrator has requested the replay.
    pub is_replaying: bool,
}

/// A range of events dropped because they could not be delivered in time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct MissedEvents {
    /// Log time of the first dropped event.
    pub from: LogTime,
    /// Log time of the last dropped event.
    pub to: LogTime,
    /// Time at which the receiver was notified of the dropped events, or `None` if it has not been
    /// yet.
    pub told: Option<LogTime>,
}

#[cfg(test)]
mod tests {
    use alloc::format;

    use super::*;

    #[test]
    fn secret_follows_standard_webhooks_and_is_redacted() {
        let text = "whsec_MfKQ9r8GKYqrTwjUPD8ILPZIo2LaLaSw";
        let secret = WebhookSecret::new(text).expect("a secret");
        assert_eq!(secret.reveal(), text);
        assert!(!format!("{secret:?}").contains("MfKQ"));
        let [short, long] =
            ["a".repeat(30) + "==", "a".repeat(88)].map(|code| format!("whsec_{code}"));
        for invalid in ["", "whsec_", &text[6..], &text[..37], "whsec_====", &short, &long] {
            let refused = WebhookSecret::new(invalid).expect_err("the input is rejected");
            assert!(!format!("{refused}").contains("MfKQ"), "{refused}");
        }
    }

    #[test]
    fn config_lists_are_sorted_and_deduplicated() {
        let names = ["contact.closed", "agent", "contact.closed"];
        let config = WebhookConfig {
            id: WebhookId::new("crm").expect("a slug"),
            url: WebUrl::new("https://crm.example").expect("a URL"),
            events: names.map(|name| EventName::new(name).expect("a slug")).into(),
            queues: Vec::new(),
            addresses: Vec::new(),
        };
        let names = config.normalise().expect("few").events;
        assert_eq!(
            names.iter().map(EventName::as_str).collect::<Vec<_>>(),
            ["agent", "contact.closed"]
        );
    }
}
