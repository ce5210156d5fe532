//! Delivers a webhook's events and reports its progress.
//!
//! ```text
//!  [reading] ─▶ [lanes] ─▶ concurrent requests ─▶ [receiver]
//!                  └─▶ first undelivered event ─▶ the cluster
//! ```

use std::future::pending;
use std::sync::Arc;
use std::time::Duration;

use acd::limits::LABEL_BYTES_MAX;
use futures::StreamExt;
use futures::future::BoxFuture;
use futures::stream::FuturesUnordered;
use hyper::body::Bytes;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use tokio::sync::watch;
use tokio::time::{Instant, sleep_until};

use super::backlog::BacklogCounter;
use super::event_reader::{EntryEvents, OpenEvents};
use super::lanes::{Backoff, Lanes, PendingEvent};
use super::poster::EventPoster;
use super::receiver::{DeliveryError, WebhookReceiver};
use super::replay::{Replayed, add_rejected, replay};
use crate::api::events::Payload;
use crate::cluster::nodes::Nodes;
use crate::views::now_ms;

const DAY_MS: u64 = 86_400_000;
/// How long delivery of a webhook event is retried, in milliseconds. Nodes retain events for the
/// same time.
const DELIVERY_TIMEOUT_MS: u64 = 3 * DAY_MS;
/// How long the cluster remembers a gap in a webhook's deliveries, in milliseconds. The period
/// starts when the receiver is notified of the gap.
const MISSED_RETENTION_MS: u64 = DAY_MS;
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
    /// The replay of an entry of the rejected events.
    Replay(stored::RejectedEvents, Replayed),
}

type DeliveryResult = (InFlightMessage, Result<(), DeliveryError>);

pub(super) struct Delivery {
    poster: Arc<EventPoster>,
    open_events: OpenEvents,
    revision: u64,
    lanes: Lanes,
    /// Present from when the lanes are full until the delivery has caught up.
    backlog: Option<BacklogCounter>,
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
        open_events: OpenEvents,
        backoff: Backoff,
        published: watch::Sender<stored::WebhookProgress>,
    ) -> Self {
        let progress = webhook.progress.clone().unwrap_or_default();
        let token = api::Token { epoch: progress.epoch, index: progress.index };
        let id = webhook.config.as_ref().map(|config| config.id.clone()).unwrap_or_default();
        Self {
            poster: Arc::new(EventPoster { nodes, receiver, webhook: id }),
            open_events,
            revision: webhook.revision,
            lanes: Lanes::new(backoff),
            backlog: None,
            in_flight: FuturesUnordered::new(),
            read_position: (token, progress.upto_ms),
            progress,
            published,
            next_check: Instant::now(),
        }
    }

    /// Delivers the events after the cursor to the webhook receiver until their stream ends. Sends
    /// nothing more after the receiver responds with 410 Gone.
    pub async fn run(mut self) {
        let mut entries = (self.open_events)(self.read_position.0);
        if self.progress.tested != self.revision {
            self.send_test();
        }
        self.replay_next();
        while !self.progress.gone {
            if self.next_check <= Instant::now() {
                self.expire_events();
                // Only a successful delivery clears the webhook's alarm.
                let is_idle = self.in_flight.is_empty() && self.lanes.oldest().is_none();
                if is_idle && matches!(self.poster.receiver.health.last_outcome(), Some(Err(_))) {
                    self.send_test();
                }
            }
            while let Some(letter) = self.lanes.next(Instant::now()) {
                self.send_event(letter);
            }
            if self.lanes.is_full() && self.backlog.is_none() {
                self.backlog =
                    Some(BacklogCounter::start((self.open_events)(self.read_position.0)));
            }
            self.publish_progress();
            let due = self.lanes.next_due().map_or(self.next_check, |due| due.min(self.next_check));
            tokio::select! {
                Some((sent, answer)) = self.in_flight.next() => self.on_response(sent, answer),
                read = entries.next(), if !self.lanes.is_full() => match read {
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
        let id = format!("test-{}-{}", self.poster.webhook, self.revision);
        self.send(InFlightMessage::Test, self.poster.meta_event(&id, &Payload::WebhookTest {}));
    }

    fn send_event(&self, event: PendingEvent) {
        let (poster, sent) = (self.poster.clone(), InFlightMessage::Event(event.subject.clone()));
        self.in_flight.push(Box::pin(async move { (sent, poster.post(event).await) }));
    }

    fn send(&self, sent: InFlightMessage, (id, body): (String, Bytes)) {
        let poster = self.poster.clone();
        self.in_flight
            .push(Box::pin(async move { (sent, poster.receiver.deliver(&id, body).await) }));
    }

    /// Starts to replay the oldest rejected events that an administrator has requested, if any.
    fn replay_next(&self) {
        let next = self.progress.rejected.iter().find(|it| it.is_replaying);
        let Some(wanted) = next.cloned() else { return };
        let entries = (self.open_events)(api::Token { epoch: wanted.epoch, index: wanted.index });
        let poster = self.poster.clone();
        self.in_flight.push(Box::pin(async move {
            let (outcome, result) = replay(&poster, &wanted, entries).await;
            (InFlightMessage::Replay(wanted, outcome), result)
        }));
    }

    fn on_replayed(&mut self, wanted: &stored::RejectedEvents, outcome: Replayed) {
        self.progress.rejected.retain(|it| it != wanted);
        for rejected in outcome.rejected {
            add_rejected(&mut self.progress.rejected, rejected);
        }
        if let Some(to_ms) = outcome.expired_until_ms {
            self.record_missed_range(wanted.from_ms, to_ms);
            self.next_check = Instant::now();
        }
        self.replay_next();
    }

    /// Drops expired events, and notifies the webhook receiver that they will not be delivered.
    fn expire_events(&mut self) {
        let now = now_ms();
        if let Some((from_ms, to_ms)) =
            self.lanes.drop_expired(now.saturating_sub(DELIVERY_TIMEOUT_MS))
        {
            self.record_missed_range(from_ms, to_ms);
        }
        match self.progress.missed {
            Some(missed) if missed.told_ms.is_none() => {
                let notice = self.poster.missed_notice(missed.from_ms, missed.to_ms);
                self.send(InFlightMessage::Missed(missed), notice);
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

    /// Keeps a skipped event for a replay, and schedules an immediate notice to the receiver.
    fn record_rejected_event(&mut self, event: stored::RejectedEvents) {
        self.record_missed_range(event.from_ms, event.to_ms);
        add_rejected(&mut self.progress.rejected, event);
        self.next_check = Instant::now();
    }

    fn on_read(&mut self, read: EntryEvents) {
        if let Some(backlog) = &mut self.backlog {
            backlog.on_read(&read);
        }
        if read.has_gap {
            // The count includes the events that have expired.
            self.backlog = None;
            self.record_missed_range(self.read_position.1, read.stamp_ms);
            self.next_check = Instant::now();
        }
        if let Some(to_ms) = read.erased_until_ms {
            // An erasure is not a delivery failure and raises no alarm, so its notice is queued
            // like an event, in a lane of its own.
            let (after, from_ms) = self.read_position;
            let (id, body) = self.poster.missed_notice(from_ms, to_ms);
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
                if let Some(skipped) = self.lanes.refused(&subject, Instant::now()) {
                    self.record_rejected_event((&skipped).into());
                }
            }
            (InFlightMessage::Missed(missed), true) if self.progress.missed == Some(missed) => {
                let notified_ms = Some(now_ms());
                self.progress.missed =
                    Some(stored::MissedEvents { told_ms: notified_ms, ..missed });
            }
            // More events were missed in the meantime, or the notice will be retried.
            (InFlightMessage::Missed(_), _) => {}
            (InFlightMessage::Replay(wanted, outcome), _) => self.on_replayed(&wanted, outcome),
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
        let unread = self.backlog.as_ref().map_or(0, |it| it.unread(self.read_position.0.index));
        let waiting = u32::try_from(self.lanes.undelivered_count() + unread).unwrap_or(u32::MAX);
        self.backlog.take_if(|_| waiting == 0);
        self.poster.receiver.health.set_backlog(waiting.into());
        let before = std::mem::take(&mut self.progress);
        self.progress = stored::WebhookProgress { epoch, index, upto_ms, waiting, ..before };
        self.published.send_if_modified(|published| {
            let is_new = *published != self.progress;
            published.clone_from(&self.progress);
            is_new
        });
    }
}

/// Truncates a webhook failure message and replaces its control characters, so that the cluster
/// accepts it in a progress report.
pub(super) fn sanitise_label(reason: &str) -> String {
    let mut ends = (0..=LABEL_BYTES_MAX).rev();
    let end = ends.find(|end| reason.is_char_boundary(*end)).unwrap_or_default();
    reason[..end].replace(char::is_control, " ")
}
