//! Reads a webhook's events from the cluster, starting at its cursor.

use std::time::Duration;

use client::ClientError;
use client::watch::{Watch, WatchEntry};
use futures::StreamExt;
use futures::stream::{self, BoxStream};
use proto::api::v1 as api;
use proto::api::v1::watch_request::Kind;
use proto::api::v1::watch_response::OfferedContact;
use proto::stored::v1 as stored;
use tokio::sync::mpsc;
use tokio::task::JoinSet;
use tokio::time::{sleep, timeout};

use super::lanes::{CustomerData, PendingEvent};
use super::receiver::message_id;
use crate::api::events::{EventFilter, PublicEvent, cloud_events};
use crate::cluster::watch_source::{WatchAttempt, WatchSource};

/// Timeout for passing events to a webhook's delivery task while its channel is full. After the
/// timeout, the reader closes its subscription to the cluster's events. An unread subscription
/// would block the node connection that all event streams share.
const SEND_TIMEOUT: Duration = Duration::from_secs(1);
/// Delay before a webhook's event reader tries again to subscribe to the cluster's events.
const RETRY_DELAY: Duration = Duration::from_millis(500);

/// Capacity, in log entries, of the channel from a webhook's event reader to its delivery task.
const READ_CHANNEL_CAPACITY: usize = 64;

/// Opens a stream of a webhook's events after a log position.
pub(super) type OpenEvents = Box<dyn Fn(api::Token) -> BoxStream<'static, EntryEvents> + Send>;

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
    filter: EventFilter,
}

impl Reader {
    /// Creates a reader for the events that a webhook subscribes to.
    pub fn new(mut source: WatchSource, config: &stored::WebhookConfig) -> Self {
        let filter = EventFilter::for_webhook(config);
        source.kinds = filter.kinds();
        // Cluster events occur even at night, and keep the cursor moving.
        source.kinds.push(Kind::Cluster);
        Self { source, filter }
    }

    /// Reads the events after the log position `after` in a task, until the stream is dropped.
    pub fn spawn(self, after: api::Token) -> BoxStream<'static, EntryEvents> {
        let (sender, entries) = mpsc::channel(READ_CHANNEL_CAPACITY);
        let mut task = JoinSet::new();
        task.spawn(self.run(after, sender));
        let entries = stream::unfold((entries, task), |(mut entries, task)| async move {
            Some((entries.recv().await?, (entries, task)))
        });
        entries.boxed()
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
            let (token, offered) = (watch.token(), watch.offered_contacts());
            let events = match self.matching_events(&happened, offered, last, token).await {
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
        offered: &[OfferedContact],
        after: api::Token,
        token: api::Token,
    ) -> Result<Vec<PendingEvent>, ClientError> {
        let events = cloud_events(entry, offered, token, self.source.nodes.source());
        let events = self.filter.select(events, &self.source).await?;
        let pending = events.into_iter().map(|(stored, event)| PendingEvent {
            subject: event.subject.to_owned(),
            id: message_id(&event.id),
            after,
            stamp_ms: entry.stamp_ms,
            body: event.json().into(),
            customer_data: customer_data((stored, event), offered),
        });
        Ok(pending.collect())
    }
}

/// Describes the customer data in an event, if it has any.
fn customer_data(
    (stored, event): PublicEvent<'_>,
    offered: &[OfferedContact],
) -> Option<CustomerData> {
    let Some(stored::event::Event::Contact(about)) = &stored.event else { return None };
    if let Some(stored::contact_event::Event::Closed(record)) = &about.event {
        return Some(CustomerData::Record { seq: record.seq });
    }
    let redacted = event.without_screen_pop()?.json().into();
    let seq = offered.iter().find(|contact| contact.id == about.contact)?.seq;
    Some(CustomerData::ScreenPop { seq, redacted })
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
        let letters = reader
            .matching_events(&happened, &[], before, token)
            .await
            .expect("no lookup is needed");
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
