//! The connector's streams to the cluster, of which each set takes over from the one before.

use std::collections::BTreeMap;

use client::Ingress;
use proto::stored::v1::contact_command::Command;
use tokio::time::Instant;

use super::retry::Retry;

/// The streams, with what they have delivered and what they carry.
pub(super) struct Streams {
    pub current: Ingress,
    /// Streams to other nodes, which replace the current ones once they are open.
    pub successor: Option<Ingress>,
    delivered: Delivered,
    /// Commands without an answer, each with the time of its event.
    told: BTreeMap<u64, (Command, Instant)>,
    retry: Retry<Command>,
    /// The times of hang-ups that the cluster has not confirmed, by contact. A hang-up that overtakes its caller's arrival is
    /// rejected, and reported again after the arrival.
    hang_ups: BTreeMap<String, Instant>,
}

impl Streams {
    pub fn new(current: Ingress) -> Self {
        let (delivered, retry, hang_ups) = Default::default();
        Self { current, successor: None, delivered, told: BTreeMap::new(), retry, hang_ups }
    }

    /// Sends the cluster a command.
    pub fn tell(&mut self, command: Command) {
        let mut happened = self.retry.event_time(&command);
        if let Command::HangUp(hang_up) = &command {
            happened = *self.hang_ups.entry(hang_up.contact.clone()).or_insert(happened);
        }
        self.report(command, happened);
    }

    fn report(&mut self, command: Command, happened: Instant) {
        match self.current.report(command.clone(), happened) {
            Some(tag) => {
                self.told.insert(tag, (command, happened));
            }
            None => tracing::error!(
                "too many commands have no answer yet: the cluster is away, or too slow"
            ),
        }
    }

    /// Notes that a command was answered. If it is sent again before [`end_retry`](Self::end_retry), it keeps the time of its
    /// event.
    pub fn is_answered(&mut self, tag: u64) {
        self.retry = self.told.remove(&tag).into();
    }

    /// Notes that the last answer is handled, so that an equal command reports a new event.
    pub fn end_retry(&mut self) {
        self.retry = Retry::default();
    }

    /// Forgets the time of a contact's hang-up.
    pub fn forget_hang_up(&mut self, contact: &str) {
        self.hang_ups.remove(contact);
    }

    /// Notes that a stream is open. Returns the life of the cluster.
    pub fn is_attached(&mut self) -> Option<u64> {
        self.delivered.is_in(self.current.epoch());
        self.delivered.epoch
    }

    /// Notes an event with this log index.
    pub fn has_happened(&mut self, index: u64) {
        self.delivered.now = index;
    }

    /// Whether the previous streams have delivered what has this log index.
    pub fn is_repeated(&self, index: u64) -> bool {
        index < self.delivered.before
    }

    /// Has other streams go on where the current ones are.
    pub fn hand_over(&mut self, streams: Ingress) {
        self.delivered.before = self.delivered.now;
        self.replace(streams);
    }

    /// Replaces the streams, and repeats the commands without an answer. Repeats are harmless.
    pub fn replace(&mut self, streams: Ingress) {
        self.current = streams;
        for (command, happened) in std::mem::take(&mut self.told).into_values() {
            self.report(command, happened);
        }
    }
}

/// The log indexes up to which events have arrived.
#[derive(Debug, Default)]
struct Delivered {
    /// The life of the cluster that the indexes are of.
    epoch: Option<u64>,
    /// By the current streams.
    now: u64,
    /// By the streams before them.
    before: u64,
}

impl Delivered {
    /// Notes the life of the cluster. After a recovery or a restore, the log may be shorter than it
    /// was.
    fn is_in(&mut self, epoch: Option<u64>) {
        if epoch.is_some() && self.epoch != epoch {
            *self = Self { epoch, ..Self::default() };
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn indexes_count_only_in_their_life_of_the_cluster() {
        let mut delivered = Delivered { epoch: Some(1), now: 9, before: 5 };
        for same in [Some(1), None] {
            delivered.is_in(same);
            assert_eq!((delivered.now, delivered.before), (9, 5));
        }
        delivered.is_in(Some(2));
        assert_eq!((delivered.epoch, delivered.now, delivered.before), (Some(2), 0, 0));
    }
}
