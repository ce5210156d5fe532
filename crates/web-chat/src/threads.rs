//! The status of the inbox's threads, and the visitors who follow them at this gateway.

use std::collections::HashMap;
use std::mem;

use acd::ids::ThreadKey;
use proto::api::v1::thread_status::Stage;
use proto::api::v1::{ThreadStatus, ThreadUpdates};
use tokio::sync::watch;

#[derive(Clone, Default)]
pub(crate) struct ThreadView {
    pub status: ThreadStatus,
    /// A log index that includes all of the thread's messages. It grows when there may be new ones.
    pub messages_index: u64,
}

struct FollowedThread {
    view: watch::Sender<ThreadView>,
    /// Whether a visitor has connected since the last presence renewal. A visitor who is between
    /// two pages at the moment of a renewal is still present.
    was_visited: bool,
    /// Whether a visitor has connected since the last reported disconnection.
    was_connected: bool,
    /// Whether the last report about the visitor was a disconnection.
    is_reported_gone: bool,
}

/// The open chats whose visitors have disconnected or returned.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct ConnectionChanges {
    /// The threads whose presence must be renewed, before `disconnected` is reported.
    pub present: Vec<ThreadKey>,
    pub disconnected: Vec<ThreadKey>,
}

/// The threads that have a contact or a connected visitor. The default is a disconnected table.
#[derive(Default)]
pub(crate) struct Threads {
    /// The log index of the last update, or `None` without a feed from the cluster.
    index: Option<u64>,
    threads: HashMap<ThreadKey, FollowedThread>,
}

impl Threads {
    pub fn is_connected(&self) -> bool {
        self.index.is_some()
    }

    /// Returns the log index of the last update, or `None` if the table is disconnected.
    pub fn index(&self) -> Option<u64> {
        self.index
    }

    pub fn stage(&self, thread: &ThreadKey) -> Stage {
        self.threads
            .get(thread)
            .map_or(Stage::Unspecified, |known| known.view.borrow().status.stage())
    }

    /// Returns the contact of a thread's open chat, or an empty string.
    pub fn contact(&self, thread: &ThreadKey) -> String {
        let known = self.threads.get(thread);
        known.map(|known| known.view.borrow().status.contact.clone()).unwrap_or_default()
    }

    /// Follows a thread until the table is dropped. Returns `None` if the table is disconnected.
    pub fn subscribe(&mut self, thread: ThreadKey) -> Option<watch::Receiver<ThreadView>> {
        let followed = self.entry(thread, self.index?);
        (followed.was_visited, followed.was_connected) = (true, true);
        Some(followed.view.subscribe())
    }

    pub fn apply(&mut self, ThreadUpdates { index, reset, threads }: ThreadUpdates) {
        self.index = Some(index);
        let keyed = |status: ThreadStatus| Some((ThreadKey::new(&status.thread).ok()?, status));
        let mut statuses: HashMap<_, _> = threads.into_iter().filter_map(keyed).collect();
        if reset {
            for thread in self.threads.keys() {
                statuses.entry(thread.clone()).or_default();
            }
        }
        for (thread, status) in statuses {
            self.entry(thread, index).view.send_modify(|view| {
                // A whole conversation can pass between two statuses without a contact.
                let has_same_messages = !status.contact.is_empty()
                    && (&status.contact, status.last_seq)
                        == (&view.status.contact, view.status.last_seq);
                if !has_same_messages {
                    view.messages_index = index;
                }
                view.status = status;
            });
        }
    }

    /// Returns the open chats whose visitors have been connected since the last call, and removes
    /// the threads that are no longer needed.
    pub fn take_present(&mut self) -> Vec<ThreadKey> {
        let mut present = Vec::new();
        self.threads.retain(|thread, followed| {
            let is_present = mem::take(&mut followed.was_visited) || !followed.view.is_closed();
            let is_open = followed.view.borrow().status.stage() != Stage::Unspecified;
            if is_present && is_open {
                present.push(thread.clone());
            }
            is_present || is_open
        });
        present
    }

    /// Returns the changes since the last call.
    pub fn take_connection_changes(&mut self) -> ConnectionChanges {
        let mut changes = ConnectionChanges::default();
        for (thread, followed) in &mut self.threads {
            if followed.view.borrow().status.stage() == Stage::Unspecified {
                continue;
            }
            if !followed.view.is_closed() {
                if mem::take(&mut followed.is_reported_gone) {
                    changes.present.push(thread.clone());
                }
            } else if mem::take(&mut followed.was_connected) {
                // A later renewal for this visit would cancel the report.
                if mem::take(&mut followed.was_visited) {
                    changes.present.push(thread.clone());
                }
                followed.is_reported_gone = true;
                changes.disconnected.push(thread.clone());
            }
        }
        changes
    }

    fn entry(&mut self, thread: ThreadKey, messages_index: u64) -> &mut FollowedThread {
        self.threads.entry(thread).or_insert_with(|| FollowedThread {
            view: watch::Sender::new(ThreadView { messages_index, ..ThreadView::default() }),
            was_visited: false,
            was_connected: false,
            is_reported_gone: false,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(thread: &str) -> ThreadKey {
        ThreadKey::new(thread).unwrap()
    }

    fn waiting(thread: &str, last_seq: u32) -> ThreadStatus {
        let (thread, contact, stage) =
            (thread.to_owned(), thread.to_owned(), Stage::Waiting.into());
        ThreadStatus { thread, contact, stage, last_seq, ..ThreadStatus::default() }
    }

    #[test]
    fn messages_are_read_only_if_they_may_have_changed() {
        let mut table = Threads::default();
        assert!(table.subscribe(key("a")).is_none());
        table.apply(ThreadUpdates::default());
        let view = table.subscribe(key("a")).unwrap();
        for (index, reset, threads, expected) in [
            (1, false, vec![waiting("a", 1)], 1),
            (2, false, vec![ThreadStatus { position: 3, ..waiting("a", 1) }], 1),
            (3, false, vec![waiting("b", 1)], 1),
            (4, true, vec![waiting("a", 2)], 4),
            (5, true, vec![], 5),
            (6, true, vec![], 6),
        ] {
            table.apply(ThreadUpdates { index, reset, threads });
            assert_eq!(view.borrow().messages_index, expected);
        }
        assert_eq!(table.stage(&key("a")), Stage::Unspecified);
    }

    #[test]
    fn disconnection_and_return_are_each_reported_once() {
        let changes = |present: usize, disconnected: usize| ConnectionChanges {
            present: vec![key("a"); present],
            disconnected: vec![key("a"); disconnected],
        };
        let mut table = Threads::default();
        table.apply(ThreadUpdates { index: 1, reset: true, threads: vec![waiting("a", 1)] });
        let stream = table.subscribe(key("a"));
        assert_eq!(table.take_connection_changes(), changes(0, 0));
        drop(stream);
        assert_eq!(table.take_connection_changes(), changes(1, 1));
        assert_eq!(table.take_connection_changes(), changes(0, 0));
        assert!(table.take_present().is_empty());
        let _stream = table.subscribe(key("a"));
        assert_eq!(table.take_connection_changes(), changes(1, 0));
        assert_eq!(table.take_connection_changes(), changes(0, 0));
    }

    #[test]
    fn presence_covers_connected_and_recent_visitors_with_a_chat() {
        let mut table = Threads::default();
        let threads = ["stays", "left", "elsewhere"].map(|thread| waiting(thread, 1)).to_vec();
        table.apply(ThreadUpdates { index: 1, reset: true, threads });
        let _stream = table.subscribe(key("stays"));
        drop((table.subscribe(key("left")), table.subscribe(key("no-chat"))));
        assert_eq!(table.take_present().len(), 2);
        assert_eq!(table.take_present(), [key("stays")]);
        assert!(!table.threads.contains_key(&key("no-chat")));
    }
}
