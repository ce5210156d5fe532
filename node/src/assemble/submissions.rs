//! The command path: router, inbox and batcher.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;
use tokio::sync::{Notify, Semaphore};

use super::Assembly;
use super::tasks::spawn_critical;
use crate::leader::{TermProgress, TermStarter};
use crate::stopwatch::stopwatch;
use crate::submit::{
    BatchLimits, Batcher, CommandRouter, DtmfRelay, Forwarder, Inbox, InboxLimits,
};

/// Handles to the pipeline that routes submitted commands, queues them and batches them into log
/// entries.
pub(super) struct CommandPath<RT: AsyncRuntime> {
    pub(super) inbox: Arc<Inbox>,
    /// One permit for each batch that may be in flight.
    pub(super) batch_permits: Arc<Semaphore>,
    pub(super) router: CommandRouter<RT>,
    /// Notified when this node may have gained or lost leadership.
    pub(super) leadership_changed: Arc<Notify>,
}

impl<RT: AsyncRuntime> Assembly<RT> {
    /// Starts accepting commands, which are forwarded to the leader or appended to the log in
    /// batches.
    pub(super) fn start_command_path(&self) -> CommandPath<RT> {
        let limits = self.config.limits;
        let inbox_limits =
            InboxLimits { commands_max: limits.inbound_commands, bytes_max: limits.inbound_bytes };
        let inbox = Arc::new(Inbox::new(inbox_limits, stopwatch::<RT>()));
        let batch_permits = Arc::new(Semaphore::new(limits.batches_in_flight));
        let leadership_changed = Arc::new(Notify::new());
        let forwarder =
            Forwarder::start(self.peers.clone(), self.directory.clone(), self.shutdown.clone());
        let router = CommandRouter::new(
            self.raft.clone(),
            self.state.clone(),
            inbox.clone(),
            forwarder,
            self.peer_probes.clone(),
            DtmfRelay::new(self.node(), self.peers.clone(), self.directory.clone()),
        );
        let terms = TermStarter {
            raft: self.raft.clone(),
            node: self.node(),
            principal: self.principal.clone(),
            state: self.state.clone(),
            clock: self.clock.clone(),
            peer_probes: self.peer_probes.clone(),
            rollback: self.rollback.clone(),
            lease: self.election_timeout_max(),
            heartbeat: Duration::from_millis(self.config.timing.heartbeat_ms),
            progress: TermProgress::default(),
            shutdown: self.shutdown.clone(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            hides_gaps: self.hides_gaps,
        };
        let batcher = Batcher {
            raft: self.raft.clone(),
            inbox: inbox.clone(),
            clock: self.clock.clone(),
            terms,
            limits: BatchLimits {
                commands_max: limits.batch_commands,
                bytes_max: limits.batch_bytes,
            },
            permits: batch_permits.clone(),
            leadership: leadership_changed.clone(),
            stats: router.stats().clone(),
            shutdown: self.shutdown.clone(),
        };
        spawn_critical::<RT>("the batcher", &self.state, &self.shutdown, batcher.run());
        CommandPath { inbox, batch_permits, router, leadership_changed }
    }
}
