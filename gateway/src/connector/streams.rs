//! The connector's streams to the cluster, and the handover between successive sets of streams.

use std::collections::BTreeMap;

use client::Ingress;
use proto::stored::v1::contact_command::Command;
use tokio::time::Instant;

use super::retry::Retry;

/// The connector's streams to the cluster, with their delivery position and in-flight commands.
pub(super) struct Streams {
    pub current: Ingress,
    /// Streams to a new set of nodes, which replace the current streams once they are open.
    pub successor: Option<Ingress>,
    delivered: DeliveredIndexes,
    /// In-flight commands by tag, each with the time of its event.
    in_flight: BTreeMap<u64, (Command, Instant)>,
    retry: Retry<Command>,
    /// The times of hang-ups that the cluster has not confirmed, by contact. A hang-up that
    /// overtakes its caller's arrival is rejected, and reported again after the arrival.
    hang_ups: BTreeMap<String, Instant>,
}

impl Streams {
    pub fn new(current: Ingress) -> Self {
        let (delivered, retry, hang_ups) = Default::default();
        Self { current, successor: None, delivered, in_flight: BTreeMap::new(), retry, hang_ups }
    }

    /// Submits a command to the cluster.
    pub fn submit(&mut self, command: Command) {
        let mut happened = self.retry.event_time(&command);
        if let Command::HangUp(hang_up) = &command {
            happened = *self.hang_ups.entry(hang_up.contact.clone()).or_insert(happened);
        }
        self.submit_at(command, happened);
    }

    fn submit_at(&mut self, command: Command, happened: Instant) {
        match self.current.report(command.clone(), happened) {
            Some(tag) => {
                self.in_flight.insert(tag, (command, happened));
            }
            None => tracing::error!(
                "too many pending commands: the cluster is unreachable or overloaded"
            ),
        }
    }

    /// Records that the cluster has responded to the command with `tag`. If the command is resent
    /// before [`end_retry`](Self::end_retry), it keeps its original event time.
    pub fn mark_answered(&mut self, tag: u64) {
        self.retry = self.in_flight.remove(&tag).into();
    }

    /// Marks the last response as handled, so that an identical command counts as a new event.
    pub fn end_retry(&mut self) {
        self.retry = Retry::default();
    }

    /// Discards the time of a contact's hang-up.
    pub fn forget_hang_up(&mut self, contact: &str) {
        self.hang_ups.remove(contact);
    }

    /// Records that a stream is attached, and returns the cluster's epoch.
    pub fn on_attached(&mut self) -> Option<u64> {
        self.delivered.set_epoch(self.current.epoch());
        self.delivered.epoch
    }

    /// Records the delivery of an event with this log index.
    pub fn mark_delivered(&mut self, index: u64) {
        self.delivered.current = index;
    }

    /// Returns whether the streams in use before the last handover already delivered this log
    /// index.
    pub fn is_repeated(&self, index: u64) -> bool {
        index < self.delivered.previous
    }

    /// Hands over to `streams`, which continue from the current position.
    pub fn hand_over(&mut self, streams: Ingress) {
        self.delivered.previous = self.delivered.current;
        self.replace(streams);
    }

    /// Replaces the streams and resends the in-flight commands, which are idempotent.
    pub fn replace(&mut self, streams: Ingress) {
        self.current = streams;
        for (command, happened) in std::mem::take(&mut self.in_flight).into_values() {
            self.submit_at(command, happened);
        }
    }
}

/// The log indexes up to which events have been delivered.
#[derive(Debug, Default)]
struct DeliveredIndexes {
    /// The epoch that the indexes belong to.
    epoch: Option<u64>,
    /// The last index delivered by the current streams.
    current: u64,
    /// The last index delivered by the previous streams.
    previous: u64,
}

impl DeliveredIndexes {
    /// Resets the indexes if the epoch has changed, since the log may be shorter after a recovery
    /// or restore.
    fn set_epoch(&mut self, epoch: Option<u64>) {
        if epoch.is_some() && self.epoch != epoch {
            *self = Self { epoch, ..Self::default() };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
