//! Delivers a webhook's events and reports its progress.
//!
//! ```text
//!  [reading] ─▶ [lanes] ─▶ concurrent requests ─▶ [receiver]
//!                  └─▶ first undelivered event ─▶ the cluster
//! ```
//!
//! A customer may be erased while an event with their data is waiting. Before sending such a
//! delayed event, the sender checks that the cluster still has the contact's record. If not, the
//! receiver gets only a missed-events notice, since the contact has ended regardless. The notice
//! takes the event's place in its lane; it is not a delivery failure and raises no alarm.

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use acd::limits::LABEL_BYTES_MAX;
use client::ClientError;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use hyper::body::Bytes;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

use super::event_reader::EntryEvents;
use super::lanes::{Backoff, CustomerData, Lanes, PendingEvent};
use super::receiver::{DeliveryError, WebhookReceiver, message_id};
use crate::api::events::{CloudEvent, Payload};
use crate::cluster::nodes::Nodes;
use crate::protocol::limits::RequestClass;
use crate::views::now_ms;

const DAY_MS: u64 = 86_400_000;
/// How long delivery of a webhook event is retried, in milliseconds. Nodes retain events for the
/// same time.
const DELIVERY_TIMEOUT_MS: u64 = 3 * DAY_MS;
/// How long the cluster remembers a gap in a webhook's deliveries, in milliseconds. The period
/// starts when the receiver is notified of the gap.
const MISSED_RETENTION_MS: u64 = DAY_MS;
/// Maximum age of a webhook event that is sent without an erasure check, in milliseconds. If an
/// older event contains customer data, the gateway first checks whether that customer's data has
/// been erased.
const FRESH_AGE_MS_MAX: u64 = 1_000;
/// Interval at which expired webhook events are dropped. The receiver is sent a notice about
/// dropped events; a failed notice or test event is retried at the same interval.
const EXPIRY_INTERVAL: Duration = Duration::from_secs(30);

/// A webhook message that has been sent and awaits the receiver's response.
enum InFlightMessage {
    /// An event about a contact or agent. Holds the id of that contact or agent, whose oldest
    /// undelivered event is being sent.
    Event(String),
    /// A notice to the receiver that the events in this time range were dropped without being
    /// delivered.
    Missed(stored::MissedEvents),
    /// A `webhook.test` event, which checks the receiver after the webhook is registered or
    /// changed. It is repeated while the receiver fails and no other event is pending.
    Test,
}

type DeliveryResult = (InFlightMessage, Result<(), DeliveryError>);

pub(super) struct Delivery {
    nodes: Arc<Nodes>,
    receiver: Arc<WebhookReceiver>,
    /// The CloudEvents `source` attribute, which identifies the cluster.
    source: String,
    webhook: String,
    revision: u64,
    lanes: Lanes,
    in_flight: FuturesUnordered<BoxFuture<'static, DeliveryResult>>,
    /// The cursor of the last cluster log entry read for this webhook, and that entry's log time in
    /// milliseconds.
    read_position: (api::Token, u64),
    progress: stored::WebhookProgress,
    published: watch::Sender<stored::WebhookProgress>,
    next_check: Instant,
}

impl Delivery {
    /// Creates the delivery task for `webhook`, resuming from its stored cursor. The task sends its
    /// progress to `published`, to be reported to the cluster.
    pub fn new(
        nodes: Arc<Nodes>,
        receiver: WebhookReceiver,
        webhook: &stored::Webhook,
        backoff: Backoff,
        published: watch::Sender<stored::WebhookProgress>,
    ) -> Self {
        let progress = webhook.progress.clone().unwrap_or_default();
        let token = api::Token { epoch: progress.epoch, index: progress.index };
        Self {
            source: nodes.source().to_owned(),
            nodes,
            receiver: Arc::new(receiver),
            webhook: webhook.config.as_ref().map(|config| config.id.clone()).unwrap_or_default(),
            revision: webhook.revision,
            lanes: Lanes::new(backoff),
            in_flight: FuturesUnordered::new(),
            read_position: (token, progress.upto_ms),
            progress,
            published,
            next_check: Instant::now(),
        }
    }

    /// Delivers the events from `entries` to the webhook receiver until that channel closes. Sends
    /// nothing more after the receiver responds with 410 Gone.
    pub async fn run(mut self, mut entries: mpsc::Receiver<EntryEvents>) {
        if self.progress.tested != self.revision {
            self.send_test();
        }
        while !self.progress.gone {
            if self.next_check <= Instant::now() {
                self.expire_events();
                // Only a successful delivery clears the webhook's alarm.
                let is_idle = self.in_flight.is_empty() && self.lanes.oldest().is_none();
                if is_idle && matches!(self.receiver.health.last_outcome(), Some(Err(_))) {
                    self.send_test();
                }
            }
            while let Some(letter) = self.lanes.next(Instant::now()) {
                self.send_event(letter);
            }
            self.publish_progress();
            let due = self.lanes.next_due().map_or(self.next_check, |due| due.min(self.next_check));
            tokio::select! {
                Some((sent, answer)) = self.in_flight.next() => self.on_response(sent, answer),
                read = entries.recv(), if !self.lanes.is_full() => match read {
                    Some(read) => self.on_read(read),
                    None => return,
                },
                () = sleep_until(due) => {}
            }
        }
        self.publish_progress();
        pending().await
    }

    fn send_test(&self) {
        let id = format!("test-{}-{}", self.webhook, self.revision);
        let (id, body) = self.meta_event(&id, &Payload::WebhookTest {});
        self.send(InFlightMessage::Test, id, body);
    }

    fn send_event(&self, letter: PendingEvent) {
        let PendingEvent { subject, id, stamp_ms, customer_data, body, .. } = letter;
        let has_waited = now_ms().abs_diff(stamp_ms) > FRESH_AGE_MS_MAX;
        let Some(customer_data) = customer_data.filter(|_| has_waited) else {
            return self.send(InFlightMessage::Event(subject), id, body);
        };
        let withheld = stored::MissedEvents { from_ms: stamp_ms, to_ms: stamp_ms, told_ms: None };
        let (notice_id, notice) = self.missed_notice(withheld);
        let (nodes, receiver) = (self.nodes.clone(), self.receiver.clone());
        self.in_flight.push(Box::pin(async move {
            let answer = match customer_data {
                CustomerData::ScreenPop { seq, redacted } => {
                    let body = if is_live(&nodes, &subject, seq).await { body } else { redacted };
                    receiver.deliver(&id, body).await
                }
                CustomerData::Record { seq } => match is_recorded(&nodes, &subject, seq).await {
                    Ok(true) => receiver.deliver(&id, body).await,
                    Ok(false) => receiver.deliver(&notice_id, notice).await,
                    Err(why) => Err(DeliveryError::Failed(why)),
                },
            };
            (InFlightMessage::Event(subject), answer)
        }));
    }

    fn send(&self, sent: InFlightMessage, id: String, body: Bytes) {
        let receiver = self.receiver.clone();
        self.in_flight.push(Box::pin(async move {
            let answer = receiver.deliver(&id, body).await;
            (sent, answer)
        }));
    }

    /// Returns the message id and the JSON body of a CloudEvent about the webhook itself, such as a
    /// test event or a notice of dropped events.
    fn meta_event(&self, id: &str, payload: &Payload<'_>) -> (String, Bytes) {
        let (source, webhook) = (&self.source, &self.webhook);
        let event = CloudEvent::new((source, id.to_owned()), webhook, Some(now_ms()), payload);
        (message_id(id), event.json().into())
    }

    fn missed_notice(&self, missed: stored::MissedEvents) -> (String, Bytes) {
        let id = format!("missed-{}-{}-{}", self.webhook, missed.from_ms, missed.to_ms);
        self.meta_event(&id, &Payload::WebhookEventsMissed(missed.into()))
    }

    /// Drops expired events, and notifies the webhook receiver that they will not be delivered.
    fn expire_events(&mut self) {
        let now = now_ms();
        if let Some((from_ms, to_ms)) =
            self.lanes.drop_expired(now.saturating_sub(DELIVERY_TIMEOUT_MS))
        {
            self.record_missed_range(from_ms, to_ms);
        }
        self.progress.rejected.take_if(|it| it.to_ms < now.saturating_sub(DELIVERY_TIMEOUT_MS));
        match self.progress.missed {
            Some(missed) if missed.told_ms.is_none() => {
                let (id, body) = self.missed_notice(missed);
                self.send(InFlightMessage::Missed(missed), id, body);
            }
            Some(stored::MissedEvents { told_ms: Some(published), .. })
                if now > published.saturating_add(MISSED_RETENTION_MS) =>
            {
                self.progress.missed = None;
            }
            _ => {}
        }
        self.next_check = Instant::now() + EXPIRY_INTERVAL;
    }

    /// Records that the events between the log times `from_ms` and `to_ms` will not be delivered to
    /// the webhook receiver.
    fn record_missed_range(&mut self, from_ms: u64, to_ms: u64) {
        let untold = self.progress.missed.filter(|missed| missed.told_ms.is_none());
        let (from_ms, to_ms) = untold.map_or((from_ms, to_ms), |missed| {
            (missed.from_ms.min(from_ms), missed.to_ms.max(to_ms))
        });
        self.progress.missed = Some(stored::MissedEvents { from_ms, to_ms, told_ms: None });
    }

    /// Records that the event at log time `at_ms` was skipped, so that a replay can resume `after`
    /// its predecessor. Schedules an immediate notice to the receiver.
    fn record_rejected_event(&mut self, after: api::Token, at_ms: u64) {
        let api::Token { epoch, index } = after;
        let new = stored::RejectedEvents { epoch, index, from_ms: at_ms, to_ms: at_ms };
        let old = self.progress.rejected.unwrap_or(new);
        let first = std::cmp::min_by_key(old, new, |it| (it.from_ms, it.index));
        self.progress.rejected =
            Some(stored::RejectedEvents { to_ms: old.to_ms.max(at_ms), ..first });
        self.record_missed_range(at_ms, at_ms);
        self.next_check = Instant::now();
    }

    fn on_read(&mut self, read: EntryEvents) {
        if read.has_gap {
            self.record_missed_range(self.read_position.1, read.stamp_ms);
            self.next_check = Instant::now();
        }
        if let Some(to_ms) = read.erased_until_ms {
            // An erasure is not a delivery failure and raises no alarm, so its notice is queued
            // like an event, in a lane of its own.
            let (after, from_ms) = self.read_position;
            let (id, body) =
                self.missed_notice(stored::MissedEvents { from_ms, to_ms, told_ms: None });
            let (subject, stamp_ms) = (String::new(), read.stamp_ms);
            self.lanes.push(PendingEvent {
                subject,
                id,
                after,
                stamp_ms,
                customer_data: None,
                body,
            });
        }
        self.read_position = (read.token, read.stamp_ms);
        read.events.into_iter().for_each(|letter| self.lanes.push(letter));
    }

    /// Handles the webhook receiver's response to the message `sent`. Marks the message as done or
    /// schedules a retry. Any failure is recorded in the webhook's delivery progress.
    fn on_response(&mut self, sent: InFlightMessage, result: Result<(), DeliveryError>) {
        let failure = result.err().map(|rejection| match rejection {
            DeliveryError::Gone => {
                self.progress.gone = true;
                "the receiver unsubscribed with status 410".to_owned()
            }
            DeliveryError::Failed(why) => sanitise_label(&why),
        });
        match (sent, failure.is_none()) {
            (InFlightMessage::Event(subject), true) => self.lanes.on_accepted(&subject),
            (InFlightMessage::Event(subject), false) => {
                let after = self.lanes.oldest_of(&subject).map(|event| event.after);
                if let Some((after, at_ms)) =
                    after.zip(self.lanes.refused(&subject, Instant::now()))
                {
                    self.record_rejected_event(after, at_ms);
                }
            }
            (InFlightMessage::Missed(missed), true) if self.progress.missed == Some(missed) => {
                let notified_ms = Some(now_ms());
                self.progress.missed =
                    Some(stored::MissedEvents { told_ms: notified_ms, ..missed });
            }
            // More events were missed in the meantime, or the notice will be retried.
            (InFlightMessage::Missed(_), _) => {}
            (InFlightMessage::Test, _) => {
                self.progress.tested = self.revision;
                self.progress.test_failure.clone_from(&failure);
            }
        }
        if failure.is_some() || !self.lanes.has_rejected() {
            self.progress.failure = failure;
        }
    }

    /// Publishes the webhook's delivery progress, for reporting to the cluster. The cursor stops
    /// just before the oldest undelivered event, so that another gateway can resume from it.
    fn publish_progress(&mut self) {
        let oldest = self.lanes.oldest().map(|letter| (letter.after, letter.stamp_ms));
        let (api::Token { epoch, index }, upto_ms) = oldest.unwrap_or(self.read_position);
        let waiting = u32::try_from(self.lanes.undelivered_count()).unwrap_or(u32::MAX);
        self.receiver.health.set_backlog(waiting.into());
        let before = std::mem::take(&mut self.progress);
        self.progress = stored::WebhookProgress { epoch, index, upto_ms, waiting, ..before };
        self.published.send_if_modified(|published| {
            let is_new = *published != self.progress;
            published.clone_from(&self.progress);
            is_new
        });
    }
}

/// Returns whether the cluster still has the record of the closed contact with id `contact` and
/// sequence number `seq`. A record is deleted when its customer is erased or its retention period
/// expires.
async fn is_recorded(nodes: &Nodes, contact: &str, seq: u64) -> Result<bool, String> {
    let client = nodes.client(RequestClass::Reads);
    // A lagging node may not know of an erasure.
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
    match client.ask(request).await {
        Ok(found) if found.records.iter().any(|record| record.seq == seq) => Ok(true),
        Ok(found) if found.incomplete => {
            Err("cannot check whether the customer was erased: records are missing".to_owned())
        }
        Ok(_) | Err(ClientError::NotFound { .. }) => Ok(false),
        Err(error) => Err(format!("cannot check whether the customer was erased: {error}")),
    }
}

/// Returns whether the cluster confirms that the contact with sequence number `seq` is still live.
async fn is_live(nodes: &Nodes, contact: &str, seq: u64) -> bool {
    let request = api::GetContactRequest { linearizable: true, contact: contact.to_owned() };
    // After an error, the offer is delivered without its screen pop instead of being delayed.
    let found = nodes.client(RequestClass::Reads).ask(request).await;
    found.is_ok_and(|found| found.live.is_some_and(|live| live.seq == seq))
}

/// Truncates a webhook failure message and replaces its control characters, so that the cluster
/// accepts it in a progress report.
pub(super) fn sanitise_label(reason: &str) -> String {
    let mut ends = (0..=LABEL_BYTES_MAX).rev();
    let end = ends.find(|end| reason.is_char_boundary(*end)).unwrap_or_default();
    reason[..end].replace(char::is_control, " ")
}
