//! Filters the events of a stream or a webhook by type and queue.

use std::collections::{BTreeSet, HashMap};

use acd::limits::CONTACTS_MAX;
use client::ClientError;
use client::webhook::names;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_event::Event as E;

use super::PublicEvent;
use crate::cluster::watch_source::WatchSource;
use crate::protocol::limits::RequestClass;

/// The start of the event types that carry an agent's quality score.
const REVIEW_PREFIX: &str = "contact.review-";

/// Selects a subscriber's events. A contact matches the queue filter if it has ever been in one of
/// the queues, so the subscriber also sees the end of a contact that leaves them.
pub(crate) struct EventFilter {
    /// Event types or their prefixes. Empty means all types.
    types: Vec<String>,
    /// Whether review events are selected only by their full type.
    are_reviews_opt_in: bool,
    /// Empty means all queues. Agent events are not filtered by queue.
    queues: BTreeSet<String>,
    /// A cache of which contacts match `queues`, by contact id.
    matches: HashMap<String, bool>,
}

impl EventFilter {
    pub fn new(types: Vec<String>, queues: Vec<String>) -> Self {
        let queues = queues.into_iter().collect();
        Self { types, are_reviews_opt_in: false, queues, matches: HashMap::new() }
    }

    /// Creates a webhook's filter. Its receiver has no role that permits reading agents' scores, so
    /// it gets only the review events that it names.
    pub fn for_webhook(config: &stored::WebhookConfig) -> Self {
        Self { are_reviews_opt_in: true, ..Self::new(config.events.clone(), config.queues.clone()) }
    }

    fn has_type(&self, kind: &str) -> bool {
        if self.are_reviews_opt_in && kind.starts_with(REVIEW_PREFIX) {
            return self.types.iter().any(|name| name == kind);
        }
        self.types.is_empty() || self.types.iter().any(|name| names(name, kind))
    }

    /// Returns the kinds of cluster events that the filter can select.
    pub fn kinds(&self) -> Vec<Kind> {
        let is_wanted = |prefix: &str| {
            self.types.is_empty() || self.types.iter().any(|name| name.starts_with(prefix))
        };
        let kinds = [("contact", Kind::Contact), ("agent", Kind::Agent)].into_iter();
        kinds.filter(|(prefix, _)| is_wanted(prefix)).map(|(_, kind)| kind).collect()
    }

    /// Returns the matching events of a log entry. Must be called for every entry, in order.
    ///
    /// # Errors
    ///
    /// Fails if a contact that predates the subscription cannot be looked up through `source`.
    pub async fn select<'a>(
        &mut self,
        events: Vec<PublicEvent<'a>>,
        source: &WatchSource,
    ) -> Result<Vec<PublicEvent<'a>>, ClientError> {
        let mut selected = Vec::new();
        for (stored, event) in events {
            // Events of other types also reveal a contact's queues.
            let known = self.track_queues(stored);
            if !self.has_type(&event.kind) {
                continue;
            }
            let is_match = match known {
                Some(is_match) => is_match,
                None => self.look_up(event.subject, source).await?,
            };
            if is_match {
                selected.push((stored, event));
            }
        }
        Ok(selected)
    }

    /// Returns whether `event` passes the queue filter, or `None` if that depends on the contact's
    /// history before the subscription.
    fn track_queues(&mut self, event: &stored::Event) -> Option<bool> {
        let (contact, event) = match &event.event {
            Some(stored::event::Event::Contact(about)) if !self.queues.is_empty() => {
                (&about.contact, about.event.as_ref()?)
            }
            _ => return Some(true),
        };
        let is_named = queues_of(event).into_iter().any(|queue| self.queues.contains(queue));
        if matches!(event, E::Closed(_)) {
            return Some(self.matches.remove(contact) == Some(true) || is_named);
        }
        if is_named || matches!(event, E::Enqueued(_)) {
            self.remember(contact, is_named);
        }
        self.matches.get(contact).copied()
    }

    fn remember(&mut self, contact: &str, is_match: bool) {
        // Bound the map: contacts with events after their close are never removed.
        if self.matches.len() >= CONTACTS_MAX {
            self.matches.clear();
        }
        self.matches.insert(contact.to_owned(), is_match);
    }

    /// Queries, with the subscriber's credentials, whether `contact` has been in one of the queues.
    async fn look_up(&mut self, contact: &str, source: &WatchSource) -> Result<bool, ClientError> {
        let client = source.nodes.client(RequestClass::Reads);
        // The responding node may lag behind the node that sent the event.
        let request = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
        let found = match &source.owner {
            Some(owner) => client.ask_for(owner, request).await,
            None => client.ask(request).await,
        };
        let found = match found {
            // The contact's records have been deleted.
            Err(ClientError::NotFound { .. }) => api::GetContactResponse::default(),
            found => found?,
        };
        let live = found.live.iter().flat_map(|live| visited_queues(&live.queue, &live.way));
        let closed =
            found.records.iter().flat_map(|closed| visited_queues(&closed.queue, &closed.way));
        let is_match = live.chain(closed).any(|queue| self.queues.contains(queue));
        self.remember(contact, is_match);
        Ok(is_match)
    }
}

/// Returns the queues that a contact event names.
fn queues_of(event: &E) -> Vec<&str> {
    match event {
        E::Enqueued(new) => vec![new.queue.as_str()],
        E::Queued(queue) => vec![queue.as_str()],
        E::Offered(offer) => vec![offer.queue.as_str()],
        E::Reviewed(review) => vec![review.queue.as_str()],
        E::Transferred(passed) => vec![passed.from.as_str(), passed.to.as_str()],
        E::Overflowed(moved) => vec![moved.from.as_str(), moved.to.as_str()],
        E::Closed(record) => {
            let passed = record.passages.iter().flat_map(|chunks| &chunks.queues);
            let queues = visited_queues(&record.queue, &record.way).into_iter();
            queues.chain(passed.map(String::as_str)).collect()
        }
        _ => Vec::new(),
    }
}

/// Returns the ids of all queues that a contact has been in: those in its `history`, followed by
/// `last_queue`.
fn visited_queues<'a>(last_queue: &'a str, history: &'a [stored::Moment]) -> Vec<&'a str> {
    use stored::moment::What;
    let before = history.iter().filter_map(|entry| match &entry.what {
        Some(What::Enqueued(queue) | What::Transferred(queue)) => Some(queue.as_str()),
        Some(What::Overflowed(moved)) => Some(moved.to.as_str()),
        _ => None,
    });
    before.chain([last_queue]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn webhooks_get_only_the_review_events_that_they_name() {
        let kinds = ["contact.closed", "contact.review-scored", "contact.review-disputed"];
        for (types, expected) in [
            (&[][..], [true, false, false]),
            (&["contact"], [true, false, false]),
            (&["contact", "contact.review-scored"], [true, true, false]),
        ] {
            let events: Vec<_> = types.iter().map(ToString::to_string).collect();
            let stream = EventFilter::new(events.clone(), Vec::new());
            assert_eq!(kinds.map(|kind| stream.has_type(kind)), [true; 3]);
            let config = stored::WebhookConfig { events, ..Default::default() };
            let webhook = EventFilter::for_webhook(&config);
            assert_eq!(kinds.map(|kind| webhook.has_type(kind)), expected, "{types:?}");
        }
    }
}
