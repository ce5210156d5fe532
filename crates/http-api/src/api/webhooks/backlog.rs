//! Counts the undelivered events that do not fit into a webhook's memory.

use futures::StreamExt;
use futures::stream::BoxStream;
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::event_reader::EntryEvents;

/// Reads ahead of the delivery, from the position at which that ran out of memory.
pub(super) struct BacklogCounter {
    /// The log index that the count has reached, and the number of events up to there.
    counted: watch::Receiver<(u64, usize)>,
    /// The number of those events that the delivery has read too.
    read: usize,
    _task: JoinSet<()>,
}

impl BacklogCounter {
    pub fn start(mut entries: BoxStream<'static, EntryEvents>) -> Self {
        let (sender, counted) = watch::channel((0, 0));
        let mut task = JoinSet::new();
        task.spawn(async move {
            while let Some(entry) = entries.next().await {
                sender.send_modify(|it| *it = (entry.token.index, it.1 + entry.events.len()));
            }
        });
        Self { counted, read: 0, _task: task }
    }

    pub fn on_read(&mut self, entry: &EntryEvents) {
        self.read += entry.events.len();
    }

    /// Returns the number of events after the delivery's read position, the log `index`.
    pub fn unread(&self, index: u64) -> usize {
        let (counted_index, count) = *self.counted.borrow();
        if index < counted_index { count.saturating_sub(self.read) } else { 0 }
    }
}
