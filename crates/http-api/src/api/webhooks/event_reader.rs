//! Reads a webhook's events from the cluster, starting at its cursor.

use std::collections::{BTreeSet, HashMap};
use std::time::Duration;

use acd::limits::CONTACTS_MAX;
use client::ClientError;
use client::watch::{Watch, WatchEntry};
use client::webhook::names;
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::stored::v1 as stored;
use tokio::sync::mpsc;
use tokio::time::{sleep, timeout};

use super::lanes::PendingEvent;
use super::receiver::message_id;
use crate::api::events::cloud_events;
use crate::cluster::watch_source::{WatchAttempt, WatchSource};
use crate::protocol::limits::RequestClass;

/// Timeout for passing events to a webhook's delivery task while its channel is full. After the
/// timeout, the reader closes its subscription to the cluster's events. An unread subscription
/// would block the node connection that all event streams share.
const SEND_TIMEOUT: Duration = Duration::from_secs(1);
/// Delay before a webhook's event reader tries again to subscribe to the cluster's events.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// A webhook's events from one cluster log entry. The event reader passes them to the delivery
/// task.
pub(super) struct EntryEvents {
    pub token: api::Token,
    /// The log entry's timestamp, as log time in milliseconds.
    pub stamp_ms: u64,
    /// The log entry's events that match the webhook's filters.
    pub events: Vec<PendingEvent>,
    /// Whether events were lost just before this log entry, because they had expired on every node.
    pub has_gap: bool,
    /// The log time up to which events after the previous entry may have been withheld, because
    /// their customer was erased.
    pub erased_until_ms: Option<u64>,
}

pub(super) struct Reader {
    source: WatchSource,
    /// The event types that the webhook subscribes to. Empty means all types.
    event_types: Vec<String>,
    /// The ids of the queues whose contact events the webhook subscribes to. Empty means all
    /// queues.
    queues: BTreeSet<String>,
    /// A cache of which contacts match the webhook's queue filter, by contact id. A contact matches
    /// if it has ever been in one of the subscribed queues.
    in_scope: HashMap<String, bool>,
}

impl Reader {
    /// Creates a reader for the events that a webhook subscribes to.
    pub fn new(mut source: WatchSource, config: &stored::WebhookConfig) -> Self {
        let (event_types, queues) =
            (config.events.clone(), config.queues.iter().cloned().collect());
        let wants = |of: &str| {
            event_types.is_empty() || event_types.iter().any(|name| name.starts_with(of))
        };
        // Cluster events occur even at night, and keep the cursor moving.
        let kinds = [("contact", Kind::Contact), ("agent", Kind::Agent), ("", Kind::Cluster)];
        let kinds = kinds.into_iter().filter(|kind| wants(kind.0));
        source.kinds = kinds.map(|(_, kind)| kind).collect();
        Self { source, event_types, queues, in_scope: HashMap::new() }
    }

    /// Reads a webhook's events from the cluster, starting after the log position `after`. Sends
    /// them to `entries` until that channel closes.
    pub async fn run(mut self, after: api::Token, entries: mpsc::Sender<EntryEvents>) {
        let (mut after, mut is_torn) = (Some(after), false);
        loop {
            match self.source.try_watch(after).await {
                Ok(WatchAttempt::Established(watch)) => {
                    let Some(last) = self.forward_events(*watch, &mut is_torn, &entries).await
                    else {
                        return;
                    };
                    after = Some(last);
                }
                Ok(WatchAttempt::Expired(first)) => (after, is_torn) = (first, true),
                Ok(WatchAttempt::Unavailable) => {}
                Err(error) => tracing::warn!(%error, "failed to read events for webhook"),
            }
            sleep(RETRY_DELAY).await;
        }
    }

    /// Forwards log entries from one node's event subscription to the channel `entries`. Stops when
    /// the subscription fails or the channel stays full. Returns the position of the last entry
    /// forwarded, or `None` if the channel is closed. `has_gap` says that earlier events were lost;
    /// it is sent with the first entry and then cleared.
    async fn forward_events(
        &mut self,
        mut watch: Watch,
        has_gap: &mut bool,
        entries: &mpsc::Sender<EntryEvents>,
    ) -> Option<api::Token> {
        let mut last = watch.token();
        while let Ok(happened) = watch.next().await {
            let token = watch.token();
            let events = match self.matching_events(&happened, last, token).await {
                Ok(events) => events,
                Err(error) => {
                    tracing::debug!(%error, "failed to look up the contact's queue");
                    return Some(last);
                }
            };
            let has_gap = std::mem::take(has_gap);
            let (stamp_ms, erased_until_ms) = (happened.stamp_ms, watch.take_erased_until_ms());
            let read = EntryEvents { token, stamp_ms, events, has_gap, erased_until_ms };
            match timeout(SEND_TIMEOUT, entries.reserve()).await {
                Ok(permit) => permit.ok()?.send(read),
                Err(_) => {
                    drop(watch);
                    entries.send(read).await.ok()?;
                    return Some(token);
                }
            }
            last = token;
        }
        Some(last)
    }

    /// Returns the events of a cluster log entry that match the webhook's filters.
    async fn matching_events(
        &mut self,
        entry: &WatchEntry,
        after: api::Token,
        token: api::Token,
    ) -> Result<Vec<PendingEvent>, ClientError> {
        let name = self.source.nodes.source().to_owned();
        let mut letters = Vec::new();
        for (stored_event, event) in cloud_events(entry, token, &name) {
            let is_named = self.event_types.is_empty()
                || self.event_types.iter().any(|n| names(n, event.kind));
            // Track a contact's queues even from events that are filtered out.
            if self.matches_queue_filter(stored_event, event.kind).await? && is_named {
                letters.push(PendingEvent {
                    subject: event.subject.to_owned(),
                    id: message_id(&event.id),
                    after,
                    stamp_ms: entry.stamp_ms,
                    contact_seq: customer_data_seq(stored_event),
                    body: event.json().into(),
                });
            }
        }
        Ok(letters)
    }

    async fn matches_queue_filter(
        &mut self,
        event: &stored::Event,
        kind: &str,
    ) -> Result<bool, ClientError> {
        let Some(stored::event::Event::Contact(about)) = &event.event else {
            return Ok(true);
        };
        if self.queues.is_empty() {
            return Ok(true);
        }
        let contact = &about.contact;
        let mut named = about.event.iter().flat_map(queues_of);
        let is_in =
            match (named.any(|queue| self.queues.contains(queue)), self.in_scope.get(contact)) {
                (true, _) => true,
                (false, Some(cached)) => *cached,
                (false, None) if kind == "contact.enqueued" => false,
                (false, None) => self.query_contact_in_queues(contact).await?,
            };
        if kind == "contact.closed" {
            self.in_scope.remove(contact);
            return Ok(is_in);
        }
        // Bound the map: contacts with events after their close are never removed.
        if self.in_scope.len() >= CONTACTS_MAX {
            self.in_scope.clear();
        }
        self.in_scope.insert(contact.clone(), is_in);
        Ok(is_in)
    }

    /// Queries the cluster to find out whether `contact` has ever been in one of the webhook's
    /// subscribed queues. Needed for contacts that were enqueued before this reader started.
    async fn query_contact_in_queues(&self, contact: &str) -> Result<bool, ClientError> {
        let client = self.source.nodes.client(RequestClass::Reads);
        let request = api::GetContactRequest { linearizable: false, contact: contact.to_owned() };
        let found = match client.ask(request).await {
            Ok(found) => found,
            // The contact's records have been deleted.
            Err(ClientError::NotFound { .. }) => return Ok(false),
            Err(error) => return Err(error),
        };
        let live = found.live.iter().flat_map(|live| visited_queues(&live.queue, &live.way));
        let closed =
            found.records.iter().flat_map(|closed| visited_queues(&closed.queue, &closed.way));
        Ok(live.chain(closed).any(|queue| self.queues.contains(queue)))
    }
}

/// Returns the contact's sequence number if `event` contains customer data, and `None` otherwise.
/// Only events with a contact record carry customer attributes.
fn customer_data_seq(event: &stored::Event) -> Option<u64> {
    let Some(stored::event::Event::Contact(about)) = &event.event else { return None };
    match &about.event {
        Some(stored::contact_event::Event::Closed(record)) => Some(record.seq),
        _ => None,
    }
}

/// Returns the queues that a contact event names.
fn queues_of(event: &stored::contact_event::Event) -> Vec<&str> {
    use stored::contact_event::Event as E;
    match event {
        E::Enqueued(new) => vec![new.queue.as_str()],
        E::Queued(queue) => vec![queue.as_str()],
        E::Offered(offer) => vec![offer.queue.as_str()],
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
    use std::net::{Ipv4Addr, TcpListener};
    use std::sync::Arc;

    use proto::stored::v1::contact_event::{Enqueued, Event as E, Nothing, Transferred};

    use super::*;
    use crate::cluster::nodes::Nodes;
    use crate::mock_node::identity;

    fn enqueued(queue: &str) -> E {
        E::Enqueued(Enqueued { queue: queue.to_owned(), ..Default::default() })
    }

    #[tokio::test]
    async fn queue_filter_matches_current_and_past_queues() {
        // The node is never queried, since all contacts are new.
        let node = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a port");
        let dir = tempfile::tempdir().expect("a folder");
        let identity = identity(dir.path(), node.local_addr().expect("bound"));
        let nodes = Arc::new(Nodes::without_discovery(identity, Duration::from_millis(50), 3));
        let config = stored::WebhookConfig {
            queues: vec!["support".to_owned()],
            events: vec!["contact.held".to_owned(), "contact.retrieved".to_owned()],
            ..Default::default()
        };
        let mut reader =
            Reader::new(WatchSource { nodes, owner: None, kinds: Vec::new() }, &config);
        assert_eq!(reader.source.kinds, [Kind::Contact, Kind::Cluster]);

        let (agent, [from, to]) = ("anna".to_owned(), ["support", "sales"].map(str::to_owned));
        let events = [
            ("c-1", enqueued("support")),
            ("c-2", enqueued("sales")),
            ("c-1", E::Held(Nothing {})),
            ("c-2", E::Held(Nothing {})),
            ("c-1", E::Transferred(Transferred { agent, from, to })),
            ("c-1", E::Retrieved(Nothing {})),
        ];
        let events = events.map(|(contact, event)| {
            let about = stored::ContactEvent { contact: contact.to_owned(), event: Some(event) };
            stored::Event { event: Some(stored::event::Event::Contact(about)) }
        });
        let happened = WatchEntry { index: 7, stamp_ms: 1_797_877_800_123, events: events.into() };
        let [before, token] = [6, 7].map(|index| api::Token { epoch: 1, index });
        let letters =
            reader.matching_events(&happened, before, token).await.expect("no lookup is needed");
        let got = letters.iter().map(|letter| {
            let event: serde_json::Value = serde_json::from_slice(&letter.body).expect("JSON");
            (letter.subject.clone(), event["type"].to_string())
        });
        let expected = ["held", "retrieved"]
            .map(|kind| ("c-1".to_owned(), format!("\"quorumcall.contact.{kind}\"")));
        assert_eq!(got.collect::<Vec<_>>(), expected);
        assert!(letters.iter().all(|letter| letter.after == before));
    }
}
