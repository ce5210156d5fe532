//! A ring buffer of events, and watches that read it in log order.
//!
//! The ring holds the events of the latest entries, up to a maximum event count. Events are derived
//! from the log, so every replica has the same events for a given index, and a token from one node
//! is valid on any other that still has the subsequent events. The ring never waits for a watcher.
//! One that falls behind gets an error and either relists or continues from the
//! [files](storage::events).

use std::collections::VecDeque;
use std::pin::pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use storage::events::EntryEvents;
use tokio::sync::Notify;

/// A watcher's cursor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct WatchToken {
    /// The cluster epoch, which changes on recovery or restore.
    pub epoch: u64,
    /// The last log index whose events the watcher has received.
    pub index: u64,
}

/// The reason why a watch ended. The watcher should read the full state again or try another node.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum WatchEnd {
    /// The events after the watch token are no longer retained on this node, or the token is from
    /// another epoch.
    #[error("compacted: the events after this token are no longer available; list again")]
    Compacted,
    /// The watch token is ahead of this replica, which did not catch up in time.
    #[error("this replica has not reached the token yet; try another node")]
    Behind,
    #[error("the node is shutting down; try another node")]
    Closed,
}

/// How long to wait for this replica to catch up with a watch token that is ahead of it.
const CATCH_UP_TIMEOUT: Duration = Duration::from_secs(1);

/// Number of newest entries in the event ring buffer to check linearly before using a binary
/// search.
const LINEAR_SEARCH_ENTRIES: usize = 4;

/// The events of the latest entries, and a notifier for waiting watchers.
#[derive(Debug)]
pub(super) struct EventRing {
    entries: Mutex<RingEntries>,
    /// Notified when an entry is applied.
    pub(super) applied: Notify,
}

#[derive(Debug)]
struct RingEntries {
    retained: VecDeque<Arc<EntryEvents>>,
    /// The total number of events in the retained entries.
    events: usize,
    events_max: usize,
    /// The ring buffer retains every event-producing log entry whose index is greater than this.
    floor: u64,
    applied: u64,
    closed: bool,
}

impl EventRing {
    pub(super) fn new(events_max: usize, applied: u64) -> Self {
        let entries = RingEntries {
            retained: VecDeque::new(),
            events: 0,
            events_max,
            floor: applied,
            applied,
            closed: false,
        };
        Self { entries: Mutex::new(entries), applied: Notify::new() }
    }

    fn entries(&self) -> std::sync::MutexGuard<'_, RingEntries> {
        // Poisoning is harmless: no code under this lock panics midway.
        self.entries.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Records an applied entry and its events, if any.
    pub(super) fn push(&self, index: u64, entry: Option<Arc<EntryEvents>>) {
        let mut entries = self.entries();
        entries.applied = index;
        if let Some(entry) = entry {
            entries.events += entry.events.len();
            entries.retained.push_back(entry);
            while entries.events > entries.events_max
                && let Some(oldest) = entries.retained.pop_front()
            {
                entries.events -= oldest.events.len();
                entries.floor = oldest.index;
            }
        }
        drop(entries);
        self.applied.notify_waiters();
    }

    /// Resets the ring after the state was replaced, since this node lacks the preceding events.
    pub(super) fn reset(&self, applied: u64) {
        let mut entries = self.entries();
        entries.retained.clear();
        entries.events = 0;
        entries.floor = applied;
        entries.applied = applied;
        drop(entries);
        self.applied.notify_waiters();
    }

    pub(super) fn close(&self) {
        self.entries().closed = true;
        self.applied.notify_waiters();
    }

    pub(super) fn last_applied(&self) -> u64 {
        self.entries().applied
    }

    pub(super) fn is_closed(&self) -> bool {
        self.entries().closed
    }

    /// Returns the first entry with events after `index`, if there is one yet. Fails if it has been
    /// evicted.
    fn first_after(&self, index: u64) -> Result<Option<Arc<EntryEvents>>, WatchEnd> {
        let entries = self.entries();
        if index < entries.floor {
            return Err(WatchEnd::Compacted);
        }
        // Most watchers are at most one entry behind, and a binary search would touch memory across
        // the whole ring.
        let newest = entries.retained.iter().rev().take(LINEAR_SEARCH_ENTRIES);
        let newer = newest.take_while(|entry| entry.index > index).count();
        let at = match newer < LINEAR_SEARCH_ENTRIES {
            true => entries.retained.len() - newer,
            false => entries.retained.partition_point(|entry| entry.index <= index),
        };
        match entries.retained.get(at) {
            Some(entry) => Ok(Some(entry.clone())),
            None if entries.closed => Err(WatchEnd::Closed),
            None => Ok(None),
        }
    }

    /// Waits until `index` has been applied.
    pub(super) async fn wait_applied(&self, index: u64) -> Result<(), WatchEnd> {
        loop {
            let mut changed = pin!(self.applied.notified());
            changed.as_mut().enable();
            if self.last_applied() >= index {
                return Ok(());
            }
            if self.is_closed() {
                return Err(WatchEnd::Closed);
            }
            changed.await;
        }
    }
}

/// A watcher's position in the event stream. Idle watches cost nothing, and a slow watcher does not
/// affect others.
#[derive(Clone, Debug)]
pub struct Watch {
    ring: Arc<EventRing>,
    epoch: u64,
    position: u64,
}

impl Watch {
    pub(super) fn at(ring: Arc<EventRing>, epoch: u64, position: u64) -> Self {
        Self { ring, epoch, position }
    }

    pub(super) async fn resume<RT: AsyncRuntime>(
        ring: Arc<EventRing>,
        epoch: u64,
        token: WatchToken,
    ) -> Result<Self, WatchEnd> {
        if token.epoch != epoch {
            return Err(WatchEnd::Compacted);
        }
        match RT::timeout(CATCH_UP_TIMEOUT, ring.wait_applied(token.index)).await {
            Ok(caught_up) => caught_up?,
            Err(_) => return Err(WatchEnd::Behind),
        }
        ring.first_after(token.index)?;
        Ok(Self::at(ring, epoch, token.index))
    }

    /// Returns the token for resuming after the events received so far.
    pub fn token(&self) -> WatchToken {
        WatchToken { epoch: self.epoch, index: self.position }
    }

    /// Skips to after entry `index`, for a watcher that has read the earlier events elsewhere.
    pub fn skip_past(&mut self, index: u64) {
        self.position = self.position.max(index);
    }

    /// Waits for the next entry that has events, and returns them.
    ///
    /// # Errors
    ///
    /// Returns [`WatchEnd::Compacted`] if this watcher fell behind the ring or a snapshot replaced
    /// the state, or [`WatchEnd::Closed`] if the node is shutting down.
    pub async fn next(&mut self) -> Result<Arc<EntryEvents>, WatchEnd> {
        loop {
            let ring = self.ring.clone();
            let mut changed = pin!(ring.applied.notified());
            changed.as_mut().enable();
            if let Some(entry) = self.ring.first_after(self.position)? {
                self.position = entry.index;
                return Ok(entry);
            }
            changed.await;
        }
    }

    /// Like [`next`](Self::next), but returns `None` as soon as entries without events have been
    /// applied.
    pub async fn next_or_progress(&mut self) -> Result<Option<Arc<EntryEvents>>, WatchEnd> {
        loop {
            let ring = self.ring.clone();
            let mut changed = pin!(ring.applied.notified());
            changed.as_mut().enable();
            // Read this first, so that the lookup covers every entry up to it.
            let applied = ring.last_applied();
            if let Some(entry) = ring.first_after(self.position)? {
                self.position = entry.index;
                return Ok(Some(entry));
            }
            if applied > self.position {
                self.position = applied;
                return Ok(None);
            }
            changed.await;
        }
    }
}

#[cfg(test)]
mod tests {
    use acd::event::Event;
    use acd::time::LogTime;
    use futures::FutureExt as _;
    use openraft_rt_tokio::TokioRuntime;

    use super::*;

    fn ring(events_max: usize) -> Arc<EventRing> {
        Arc::new(EventRing::new(events_max, 10))
    }

    fn push(ring: &EventRing, index: u64, stamp: u64, events: usize) {
        let event = |to| Event::TimeSet { from: LogTime(0), to: LogTime(to) };
        let events = (0..events as u64).map(event).collect();
        ring.push(index, EntryEvents::of(index, LogTime(stamp), events));
    }

    #[tokio::test]
    async fn entries_are_delivered_whole_and_in_order() {
        let ring = ring(100);
        let mut watch = Watch::at(ring.clone(), 1, 10);
        assert!(watch.next().now_or_never().is_none());
        push(&ring, 11, 1, 2);
        push(&ring, 12, 2, 0);
        push(&ring, 13, 3, 1);
        assert_eq!(watch.next().await.unwrap().events.len(), 2);
        let entry = watch.next().await.unwrap();
        assert_eq!((entry.index, entry.timestamp), (13, LogTime(3)));
        assert_eq!(watch.token(), WatchToken { epoch: 1, index: 13 });
    }

    #[tokio::test]
    async fn watcher_finds_next_entry_anywhere_in_ring() {
        let ring = ring(100);
        for index in 11..=30 {
            push(&ring, index, 0, 1);
        }
        let mut watch = Watch::at(ring, 1, 10);
        for index in 11..=30 {
            assert_eq!(watch.next().await.unwrap().index, index);
        }
        assert!(watch.next().now_or_never().is_none());
    }

    #[tokio::test]
    async fn lagging_watcher_gets_compacted() {
        let ring = ring(3);
        let mut watch = Watch::at(ring.clone(), 1, 10);
        for index in 11..=13 {
            push(&ring, index, 0, 2);
        }
        assert_eq!(watch.next().await, Err(WatchEnd::Compacted));
        let token = WatchToken { epoch: 1, index: 12 };
        let mut late = Watch::resume::<TokioRuntime>(ring.clone(), 1, token).await.unwrap();
        assert_eq!(late.next().await.unwrap().index, 13);
        ring.reset(20);
        push(&ring, 21, 0, 1);
        assert_eq!(late.next().await, Err(WatchEnd::Compacted));
    }

    #[tokio::test(start_paused = true)]
    async fn token_ahead_of_replica_waits_then_fails() {
        let ring = ring(3);
        let resume =
            |index| Watch::resume::<TokioRuntime>(ring.clone(), 1, WatchToken { epoch: 1, index });
        assert_eq!(resume(11).await.unwrap_err(), WatchEnd::Behind);
        let waiting = resume(11);
        push(&ring, 11, 0, 0);
        assert!(waiting.await.is_ok());
        let other_life = WatchToken { epoch: 2, index: 10 };
        let resumed = Watch::resume::<TokioRuntime>(ring.clone(), 1, other_life).await;
        assert_eq!(resumed.unwrap_err(), WatchEnd::Compacted);
        ring.close();
        assert_eq!(resume(12).await.unwrap_err(), WatchEnd::Closed);
    }
}
