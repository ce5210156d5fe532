//! Webhooks: delivery of events to external receivers over HTTP.
//!
//! Gateways deliver the events. One gateway at a time holds a webhook's lease and reports its
//! cursor; if that gateway fails, another resumes from there. Delivery is at least once, so a
//! receiver that was down gets every event, at worst twice.

use alloc::vec::Vec;
use core::fmt;
use core::net::IpAddr;

use ecow::EcoString;

use crate::collections::digest::Digest;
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

/// A registered webhook: its configuration, signing secret and delivery progress.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Webhook {
    /// The webhook's configuration.
    pub config: WebhookConfig,
    /// The signing secret.
    pub secret: WebhookSecret,
    /// Revision, incremented on each change.
    pub revision: Revision,
    /// Delivery progress, as reported by the gateway.
    pub progress: WebhookProgress,
    /// The gateway that delivers the webhook's events, with a number that distinguishes its
    /// restarts. `None` if no gateway has started delivering.
    pub sender: Option<Label>,
    /// Time at which the delivering gateway's lease on the webhook expires, after which another
    /// gateway may take over delivery.
    pub reserved: LogTime,
}

impl Webhook {
    /// Returns the webhook's contribution to the state hash.
    pub(crate) fn hash(&self, out: &mut Digest) -> u128 {
        // No `..`, so that a new field cannot be left out of the hash.
        let Self { config, secret, revision, progress, sender, reserved } = self;
        let WebhookConfig { id, url, events, queues, addresses } = config;
        out.start(23);
        out.str(id.as_str()).str(url.as_str()).str(secret.reveal());
        out.list(events.iter(), |out, event| {
            out.str(event.as_str());
        });
        out.list(queues.iter(), |out, queue| {
            out.str(queue.as_str());
        });
        out.addresses(addresses);
        let WebhookProgress {
            epoch,
            index,
            upto,
            waiting,
            failure,
            gone,
            tested,
            test_failure,
            missed,
        } = progress;
        out.u64(*epoch).u64(*index).u64(upto.0).u32(*waiting).u8(u8::from(*gone)).u64(tested.0);
        for text in [failure, test_failure, sender] {
            out.option(text.as_ref(), |out, text| {
                out.str(text.as_str());
            });
        }
        out.option(*missed, |out, MissedEvents { from, to, told: delivered }| {
            out.u64(from.0).u64(to.0).option(delivered, |out, delivered| {
                out.u64(delivered.0);
            });
        });
        out.u64(revision.0).u64(reserved.0).finish()
    }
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
