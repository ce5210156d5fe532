//! Webhook listing, secret generation and event types.

use acd::webhook::WebhookSecret;
use data_encoding::BASE64;
use proto::api::v1 as api;
use rand::Rng;

use crate::connection::Client;
use crate::connection::error::ClientError;

/// Number of random bytes in a webhook secret, equal to the output size of the signing hash.
const SECRET_BYTES: usize = 32;

/// The event types delivered to integrations, without the `quorumcall.` prefix.
pub const EVENT_TYPES: &[&str] = &[
    "agent.logged-in",
    "agent.logged-out",
    "agent.not-ready",
    "agent.offline",
    "agent.ready",
    "agent.unreachable",
    "contact.accepted",
    "contact.became-callback",
    "contact.closed",
    "contact.connected",
    "contact.csat-received",
    "contact.disposition-set",
    "contact.enqueued",
    "contact.held",
    "contact.offer-ended",
    "contact.offered",
    "contact.overflowed",
    "contact.queued",
    "contact.recording-set",
    "contact.retrieved",
    "contact.transferred",
    "contact.wrap-up-started",
    // Feature level 5
    "contact.annotated",
    "contact.attributes-changed",
    "contact.nps-received",
    "contact.priority-changed",
    "contact.review-disputed",
    "contact.review-resolved",
    "contact.review-scored",
];

/// The [`EVENT_TYPES`] of feature level 4.
pub const EVENTS: [&str; 22] = *EVENT_TYPES.first_chunk().expect("new types are appended");

/// Returns whether `filter` matches the event type `event`. For example, `contact` matches all
/// contact events.
#[doc(alias = "matches_filter")]
pub fn names(filter: &str, event: &str) -> bool {
    event.strip_prefix(filter).is_some_and(|rest| rest.is_empty() || rest.starts_with('.'))
}

/// Parses an event type or type prefix, with or without `quorumcall.`. Returns `None` if it matches
/// no event.
pub fn event_name(text: &str) -> Option<&str> {
    let name = text.strip_prefix("quorumcall.").unwrap_or(text);
    EVENT_TYPES.iter().any(|event| names(name, event)).then_some(name)
}

/// Generates a random webhook signing secret from the system's entropy source.
pub fn new_secret() -> WebhookSecret {
    let mut bytes = [0; SECRET_BYTES];
    rand::rng().fill_bytes(&mut bytes);
    let secret = WebhookSecret::new(&format!("whsec_{}", BASE64.encode(&bytes)));
    secret.unwrap_or_else(|_| unreachable!("32 base64-encoded bytes must form a valid secret"))
}

impl Client {
    /// Lists the webhooks, ordered by id. Gateways also receive the secrets.
    pub async fn webhooks(
        &self,
        linearizable: bool,
    ) -> Result<api::ListWebhooksResponse, ClientError> {
        self.ask(api::ListWebhooksRequest { linearizable }).await
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn new_secrets_are_distinct_and_valid() {
        let first = new_secret();
        assert_ne!(first, new_secret());
        assert_eq!(first.reveal().len(), 50);
    }

    #[test]
    fn prefix_matches_all_event_types_below_it() {
        let named = |name: &str| EVENT_TYPES.iter().filter(|event| names(name, event)).count();
        assert_eq!((named("contact"), named("agent"), named("contact.closed")), (23, 6, 1));
        assert_eq!((named("con"), named("contact.offer"), named("")), (0, 0, 0));
        assert_eq!(event_name("quorumcall.contact.closed"), Some("contact.closed"));
        assert_eq!((event_name("agent"), event_name("contacts")), (Some("agent"), None));
    }
}
