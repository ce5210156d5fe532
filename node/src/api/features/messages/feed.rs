//! The stream of thread statuses with which a gateway serves all chats of an inbox.

use std::collections::{BTreeMap, BTreeSet};

use acd::ids::{InboxId, PrincipalId, ThreadKey};
use futures::stream::{self, BoxStream, StreamExt};
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use tonic::Status;

use super::threads::ThreadStatuses;
use super::{
    FOLLOW_THREADS, HEARTBEAT_INTERVAL, MessagesService, check_current, check_inbox_access,
    lagging_error,
};
use crate::api::reads::service::malformed;
use crate::errors;
use crate::node::Node;
use crate::replica::ConversationChanges;

impl<RT: AsyncRuntime> MessagesService<RT> {
    pub(super) async fn open_feed(
        &self,
        caller: &PrincipalId,
        request: api::FollowThreadsRequest,
    ) -> Result<BoxStream<'static, Result<api::ThreadUpdates, Status>>, Status> {
        let mut feed = ThreadFeed {
            node: self.node.clone(),
            caller: caller.clone(),
            inbox: InboxId::new(&request.inbox).map_err(malformed)?,
            changes: self.node.state().conversation_changes(),
            sent: BTreeMap::new(),
            next_heartbeat: RT::Instant::now() + HEARTBEAT_INTERVAL,
        };
        feed.check()?;
        // A client that fails over must not see older statuses than it already has.
        self.reads.read_barrier(true).await?;
        let open = {
            let view = self.node.state().view();
            let own = view.centre().conversations().filter(|it| it.inbox == feed.inbox);
            own.map(|conversation| conversation.thread.clone()).collect()
        };
        let first = api::ThreadUpdates { reset: true, ..feed.update(open).await? };
        let later = stream::try_unfold(feed, |mut feed| async move {
            feed.next().await.map(|updates| Some((updates, feed)))
        });
        Ok(stream::iter([Ok(first)]).chain(later).boxed())
    }
}

struct ThreadFeed<RT: AsyncRuntime> {
    node: Node<RT>,
    caller: PrincipalId,
    inbox: InboxId,
    changes: ConversationChanges,
    /// The last status sent for each thread that has a contact.
    sent: BTreeMap<ThreadKey, api::ThreadStatus>,
    next_heartbeat: RT::Instant,
}

impl<RT: AsyncRuntime> ThreadFeed<RT> {
    /// Fails if the stream must end.
    fn check(&self) -> Result<(), Status> {
        let state = self.node.state();
        check_current(&self.node)?;
        FOLLOW_THREADS
            .check_access(state.view().centre(), &self.caller)
            .map_err(|why| why.status(FOLLOW_THREADS.path))?;
        check_inbox_access(state.view().centre(), &self.caller, &self.inbox)
    }

    /// Waits for changed statuses or the next heartbeat.
    async fn next(&mut self) -> Result<api::ThreadUpdates, Status> {
        loop {
            let mut changed = self.wait_for_changes().await?;
            let is_heartbeat = RT::Instant::now() >= self.next_heartbeat;
            if is_heartbeat {
                self.check()?;
                self.next_heartbeat = RT::Instant::now() + HEARTBEAT_INTERVAL;
                // Queues move and typing expires without a change to the conversation.
                let volatile =
                    self.sent.iter().filter(|(_, it)| it.position > 0 || it.agent_typing);
                changed.extend(volatile.map(|(thread, _)| thread.clone()));
            }
            let updates = self.update(changed).await?;
            if is_heartbeat || !updates.threads.is_empty() {
                return Ok(updates);
            }
        }
    }

    /// Waits for a change or the heartbeat, and returns the threads that have changed so far.
    async fn wait_for_changes(&mut self) -> Result<BTreeSet<ThreadKey>, Status> {
        let mut threads = BTreeSet::new();
        while let Ok(changes) = RT::timeout_at(self.next_heartbeat, self.changes.recv()).await {
            // After missed changes, the client reconnects and reads its threads again.
            let changes = changes.ok().flatten().ok_or_else(lagging_error)?;
            let own = changes.iter().filter(|change| change.inbox == self.inbox);
            threads.extend(own.map(|change| change.thread.clone()));
            if self.changes.is_empty() {
                break;
            }
        }
        Ok(threads)
    }

    /// Returns the statuses of `threads` that the client lacks, and records them as sent.
    async fn update(&mut self, threads: BTreeSet<ThreadKey>) -> Result<api::ThreadUpdates, Status> {
        let now = self.node.now();
        let (index, statuses) = {
            let view = self.node.state().view();
            let index = view.applied().map_or(0, |id| id.index);
            (index, ThreadStatuses::read(view.centre(), now, &self.inbox, &threads))
        };
        let statuses = match statuses.needs_scan() {
            true => RT::spawn_blocking(move || statuses.with_positions())
                .await
                .map_err(|error| errors::unavailable(errors::relayed(error)))?,
            false => statuses.with_positions(),
        };
        let mut updates = api::ThreadUpdates { index, ..Default::default() };
        for (thread, status) in threads.into_iter().zip(statuses) {
            // An ended thread is always reported: a whole conversation may have come and gone.
            let previous = match status.contact.is_empty() {
                true => self.sent.remove(&thread),
                false => self.sent.insert(thread, status.clone()),
            };
            if previous.as_ref() != Some(&status) {
                updates.threads.push(status);
            }
        }
        Ok(updates)
    }
}
