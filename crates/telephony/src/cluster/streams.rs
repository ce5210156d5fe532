//! The connector's streams to the cluster, and the handover between successive sets of streams.

use std::collections::BTreeMap;
use std::collections::btree_map::Entry;

use client::Ingress;
use proto::stored::v1::contact_command::Command;
use tokio::sync::watch;
use tokio::time::Instant;

use super::retry::Retry;

/// The connector's streams to the cluster, with the log index of the last event received and the
/// commands that await a response.
pub(crate) struct Streams {
    pub current: Ingress,
    /// Streams to a new set of nodes, which replace the current streams once they are open.
    pub successor: Option<Ingress>,
    delivered: DeliveredIndexes,
    /// The commands that await the cluster's response, by correlation tag. Each has the time of the
    /// event that it reports, such as a hang-up.
    in_flight: BTreeMap<u64, (Command, Instant)>,
    retry: Retry<Command>,
    /// The time of each caller's hang-up, by contact id, kept until the cluster confirms it. The
    /// cluster rejects a hang-up that arrives before the caller's enqueue command. The hang-up is
    /// then resent with its original time.
    hang_ups: BTreeMap<String, Instant>,
    /// The unanswered reports of bridges, by contact id.
    bridges: BTreeMap<String, PendingBridge>,
}

/// An unanswered report of a bridge. Later events of its call wait for it: a retry changes the order
/// of commands, and the cluster would record a call that ends before its bridge as unanswered.
#[derive(Default)]
struct PendingBridge {
    /// The tag of the latest attempt.
    tag: u64,
    /// The withheld report of the customer's hang-up, with its time.
    hang_up: Option<(Command, Instant)>,
    /// Dropped when the cluster has responded.
    answered: watch::Sender<()>,
}

impl Streams {
    pub fn new(current: Ingress) -> Self {
        let (delivered, in_flight, retry, hang_ups, bridges) = Default::default();
        Self { current, successor: None, delivered, in_flight, retry, hang_ups, bridges }
    }

    /// Submits a command to the cluster.
    pub fn submit(&mut self, command: Command) {
        let mut happened = self.retry.event_time(&command);
        if let Command::HangUp(hang_up) = &command {
            happened = *self.hang_ups.entry(hang_up.contact.clone()).or_insert(happened);
            if let Some(bridge) = self.bridges.get_mut(&hang_up.contact) {
                bridge.hang_up = Some((command, happened));
                return;
            }
        }
        self.submit_at(command, happened);
    }

    fn submit_at(&mut self, command: Command, happened: Instant) {
        match self.current.report(command.clone(), happened) {
            Some(tag) => {
                if let Command::Bridged(bridged) = &command {
                    self.bridges.entry(bridged.contact.clone()).or_default().tag = tag;
                }
                self.in_flight.insert(tag, (command, happened));
            }
            None => tracing::error!(
                "too many pending commands: the cluster is unreachable or overloaded"
            ),
        }
    }

    /// Returns a future that completes once no report of a bridge of `contact` is unanswered.
    pub fn bridge_reported(&self, contact: &str) -> impl Future<Output = ()> + Send + use<> {
        let pending = self.bridges.get(contact).map(|bridge| bridge.answered.subscribe());
        async move {
            if let Some(mut pending) = pending {
                // No value is ever sent, so this ends with the sender.
                let _ = pending.changed().await;
            }
        }
    }

    /// Records that the cluster has responded to the command with `tag`. If the command is resent
    /// before [`end_retry`](Self::end_retry), it keeps the original time of the event that it
    /// reports.
    pub fn mark_answered(&mut self, tag: u64) {
        self.retry = self.in_flight.remove(&tag).into();
    }

    /// Marks the cluster's latest response as handled. An identical command submitted afterwards
    /// gets a new timestamp, rather than being treated as a retry.
    pub fn end_retry(&mut self) {
        if let Some(Command::Bridged(bridged)) = self.retry.take()
            && let Entry::Occupied(bridge) = self.bridges.entry(bridged.contact)
            && !self.in_flight.contains_key(&bridge.get().tag)
            && let Some((hang_up, happened)) = bridge.remove().hang_up
        {
            self.submit_at(hang_up, happened);
        }
    }

    /// Returns when the caller of `contact` hung up, if the cluster has not confirmed that yet.
    pub fn hang_up_time(&self, contact: &str) -> Option<Instant> {
        self.hang_ups.get(contact).copied()
    }

    /// Discards the stored time at which the caller of `contact` hung up, once the hang-up no
    /// longer needs to be reported to the cluster.
    pub fn forget_hang_up(&mut self, contact: &str) {
        self.hang_ups.remove(contact);
    }

    /// Records that a stream has attached to a cluster node, and returns the cluster's epoch.
    pub fn on_attached(&mut self) -> Option<u64> {
        self.delivered.set_epoch(self.current.epoch());
        self.delivered.epoch
    }

    /// Records that the current streams have delivered the cluster event at Raft log `index`.
    pub fn mark_delivered(&mut self, index: u64) {
        self.delivered.current = index;
    }

    /// Returns whether the cluster event at Raft log `index` is a duplicate. It is if the previous
    /// streams delivered it before they were replaced.
    pub fn is_repeated(&self, index: u64) -> bool {
        index < self.delivered.previous
    }

    /// Replaces the current streams to the cluster with `streams`, remembering the last delivered
    /// log index so that duplicate events can be skipped.
    pub fn hand_over(&mut self, streams: Ingress) {
        self.delivered.previous = self.delivered.current;
        self.replace(streams);
    }

    /// Replaces the streams to the cluster with `streams`, and resends the commands that await a
    /// response, which are idempotent.
    pub fn replace(&mut self, streams: Ingress) {
        self.current = streams;
        for (command, happened) in std::mem::take(&mut self.in_flight).into_values() {
            self.submit_at(command, happened);
        }
    }
}

/// Tracks how far the connector's current and previous streams have delivered cluster events, as
/// Raft log indexes. Used to skip duplicates after the streams are replaced.
#[derive(Debug, Default)]
struct DeliveredIndexes {
    /// The cluster epoch to which the log indexes belong. A recovery or restore starts a new epoch.
    epoch: Option<u64>,
    /// The log index of the last cluster event delivered by the current streams.
    current: u64,
    /// The log index of the last cluster event delivered by the previous streams, before they were
    /// replaced.
    previous: u64,
}

impl DeliveredIndexes {
    /// Resets the delivered log indexes if the cluster's epoch has changed, since the log may be
    /// shorter after a recovery or restore.
    fn set_epoch(&mut self, epoch: Option<u64>) {
        if epoch.is_some() && self.epoch != epoch {
            *self = Self { epoch, ..Self::default() };
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures::FutureExt;
    use proto::stored::v1::contact_command::{Bridged, HangUp};

    use super::*;

    #[test]
    fn later_events_wait_for_the_report_of_the_bridge() {
        let mut streams =
            Streams::new(Ingress::new("edge", Vec::new(), 1, Duration::from_secs(10)));
        let bridged = Command::Bridged(Bridged { contact: "c1".into(), token: 7 });
        let hang_up = Command::HangUp(HangUp { contact: "c1".into() });
        streams.submit(bridged.clone());
        streams.submit(hang_up.clone());
        let (bridged_at, hung_up_at) = (streams.in_flight[&1].1, streams.hang_ups["c1"]);
        let mut reported = Box::pin(streams.bridge_reported("c1"));
        assert!(streams.bridge_reported("c2").now_or_never().is_some());

        // The first attempt times out.
        streams.mark_answered(1);
        streams.submit(bridged.clone());
        streams.end_retry();
        assert_eq!(Vec::from_iter(streams.in_flight.values()), [&(bridged, bridged_at)]);
        assert!(reported.as_mut().now_or_never().is_none());

        streams.mark_answered(2);
        streams.end_retry();
        assert_eq!(Vec::from_iter(streams.in_flight.values()), [&(hang_up, hung_up_at)]);
        assert!(reported.now_or_never().is_some());
    }

    #[test]
    fn indexes_reset_when_epoch_changes() {
        let mut delivered = DeliveredIndexes { epoch: Some(1), current: 9, previous: 5 };
        for same in [Some(1), None] {
            delivered.set_epoch(same);
            assert_eq!((delivered.current, delivered.previous), (9, 5));
        }
        delivered.set_epoch(Some(2));
        assert_eq!((delivered.epoch, delivered.current, delivered.previous), (Some(2), 0, 0));
    }
}
