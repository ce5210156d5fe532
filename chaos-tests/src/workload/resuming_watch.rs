//! A watch that resumes from its cursor after a disconnect, on another node if necessary.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;

use super::client::Client;
use super::{Transport, Watch, WatchUpdate};
use crate::history::{Recorder, ResumeToken};

/// Delay before a watch-only client reopens its watch.
const REOPEN_DELAY: Duration = Duration::from_millis(200);

/// A watch that resumes after disconnects.
pub(crate) struct ResumingWatch<T: Transport> {
    name: String,
    transport: Arc<T>,
    recorder: Recorder,
    nodes: Vec<u64>,
    /// Index, among the workload's nodes, of the node being watched, or of the next node to try
    /// after a disconnect.
    pub(crate) node_index: usize,
    token: Option<ResumeToken>,
    open: Option<T::Watch>,
}

impl<T: Transport> ResumingWatch<T> {
    pub(crate) fn new(client: &Client<T>, name: &str, node_index: usize) -> Self {
        Self {
            name: name.to_owned(),
            transport: client.transport.clone(),
            recorder: client.recorder.clone(),
            nodes: client.plan.nodes.iter().map(|(node, _)| node.0).collect(),
            node_index,
            token: None,
            open: None,
        }
    }

    /// Moves the watch to another node.
    pub(crate) fn move_to(&mut self, node_index: usize) {
        (self.node_index, self.open) = (node_index, None);
    }

    /// Opens the watch if necessary and returns whether it is open. On failure, the next attempt
    /// uses the next node.
    pub(crate) async fn ensure_open<RT: AsyncRuntime>(&mut self, timeout: Duration) -> bool {
        if self.open.is_some() {
            return true;
        }
        let node = self.nodes[self.node_index % self.nodes.len()];
        self.recorder.record_watch_subscribed(&self.name, node, self.token);
        let opening = self.transport.watch(node, self.token);
        self.open = RT::timeout(timeout, opening).await.ok().flatten();
        if self.open.is_none() {
            self.end();
        }
        self.open.is_some()
    }

    /// Reads the watch forever, so that its messages are recorded.
    pub(crate) async fn follow<RT: AsyncRuntime>(mut self, timeout: Duration) {
        loop {
            if self.ensure_open::<RT>(timeout).await {
                let _recorded = self.next().await;
            } else {
                RT::sleep(REOPEN_DELAY).await;
            }
        }
    }

    /// Closes the watch permanently.
    pub(crate) fn close(self) {
        self.recorder.record_watch_closed(&self.name);
    }

    fn end(&mut self) {
        self.recorder.record_watch_ended(&self.name);
        (self.node_index, self.open) = (self.node_index + 1, None);
    }

    /// Receives the next message.
    ///
    /// [`WatchUpdate::Ended`] moves the watch to the next node. After that, or after
    /// [`WatchUpdate::Compacted`], the watch must be reopened.
    pub(crate) async fn next(&mut self) -> WatchUpdate {
        let seen = match &mut self.open {
            Some(watch) => watch.next().await,
            None => return WatchUpdate::Ended,
        };
        match &seen {
            WatchUpdate::Listed { token, contacts } => {
                self.recorder.record_watch_listing(&self.name, *token, contacts.clone());
                self.token = Some(*token);
            }
            WatchUpdate::Entry { token, events } => {
                self.recorder.record_watch_entry(&self.name, *token, events);
                self.token = Some(*token);
            }
            WatchUpdate::Compacted => {
                self.recorder.record_watch_compacted(&self.name);
                (self.token, self.open) = (None, None);
            }
            WatchUpdate::Ended => self.end(),
        }
        seen
    }
}
