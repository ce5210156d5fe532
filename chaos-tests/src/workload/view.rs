//! A watch that resumes from its cursor after a disconnect, on another node if necessary.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;

use super::client::Client;
use super::{Seen, Transport, Watch};
use crate::history::{Recorder, ResumeToken};

/// Delay before a watch-only client reopens its watch.
const REOPEN_AFTER: Duration = Duration::from_millis(200);

/// A watch that resumes after disconnects.
pub(crate) struct View<T: Transport> {
    name: String,
    transport: Arc<T>,
    recorder: Recorder,
    nodes: Vec<u64>,
    /// Plan index of the current node, or of the next node after a disconnect.
    pub(crate) at: usize,
    token: Option<ResumeToken>,
    open: Option<T::Watch>,
}

impl<T: Transport> View<T> {
    pub(crate) fn new(client: &Client<T>, name: &str, at: usize) -> Self {
        Self {
            name: name.to_owned(),
            transport: client.transport.clone(),
            recorder: client.recorder.clone(),
            nodes: client.plan.nodes.iter().map(|(node, _)| node.0).collect(),
            at,
            token: None,
            open: None,
        }
    }

    /// Moves the watch to another node.
    pub(crate) fn move_to(&mut self, at: usize) {
        (self.at, self.open) = (at, None);
    }

    /// Opens the watch if necessary and returns whether it is open. On failure, the next attempt
    /// uses the next node.
    pub(crate) async fn ready<RT: AsyncRuntime>(&mut self, patience: Duration) -> bool {
        if self.open.is_some() {
            return true;
        }
        let node = self.nodes[self.at % self.nodes.len()];
        self.recorder.watch_asked(&self.name, node, self.token);
        let opening = self.transport.watch(node, self.token);
        self.open = RT::timeout(patience, opening).await.ok().flatten();
        if self.open.is_none() {
            self.end();
        }
        self.open.is_some()
    }

    /// Reads the watch forever, so that its messages are recorded.
    pub(crate) async fn follow<RT: AsyncRuntime>(mut self, patience: Duration) {
        loop {
            if self.ready::<RT>(patience).await {
                let _recorded = self.next().await;
            } else {
                RT::sleep(REOPEN_AFTER).await;
            }
        }
    }

    /// Closes the watch permanently.
    pub(crate) fn close(self) {
        self.recorder.watch_closed(&self.name);
    }

    fn end(&mut self) {
        self.recorder.watch_ended(&self.name);
        (self.at, self.open) = (self.at + 1, None);
    }

    /// Receives the next message.
    ///
    /// [`Seen::Ended`] moves the watch to the next node. After that, or after [`Seen::Compacted`],
    /// the watch must be reopened.
    pub(crate) async fn next(&mut self) -> Seen {
        let seen = match &mut self.open {
            Some(watch) => watch.next().await,
            None => return Seen::Ended,
        };
        match &seen {
            Seen::Listed { token, contacts } => {
                self.recorder.watch_listed(&self.name, *token, contacts.clone());
                self.token = Some(*token);
            }
            Seen::Entry { token, events } => {
                self.recorder.watch_entry(&self.name, *token, events);
                self.token = Some(*token);
            }
            Seen::Compacted => {
                self.recorder.watch_compacted(&self.name);
                (self.token, self.open) = (None, None);
            }
            Seen::Ended => self.end(),
        }
        seen
    }
}
