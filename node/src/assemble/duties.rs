//! Starts the leader's background tasks.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;

use super::Assembly;
use super::submissions::CommandPath;
use crate::founding::BootstrapConfig;
use crate::identity::CaKeyPresence;
use crate::leader::{LeaderTasks, Leadership, Pulse};
use crate::replica::SnapshotDue;

impl<RT: AsyncRuntime> Assembly<RT> {
    /// Starts the tasks that run whenever this node is the leader.
    pub(super) fn start_leader_tasks(
        &self,
        submissions: &CommandPath<RT>,
        key_kept: &CaKeyPresence,
        founding: Option<BootstrapConfig>,
    ) -> Leadership<RT> {
        let timing = self.config.timing;
        let site_delays = timing.site_delays();
        let lead = Leadership {
            raft: self.raft.clone(),
            node: self.node(),
            state: self.state.clone(),
            router: submissions.router.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            neighbours: self.neighbours.clone(),
            suspect: site_delays.suspect,
            silence: self.silence(),
            rules: self.rules,
            moving: Arc::default(),
        };
        let duties = LeaderTasks {
            raft: self.raft.clone(),
            node: self.node(),
            principal: self.principal.clone(),
            state: self.state.clone(),
            router: submissions.router.clone(),
            clock: self.clock.clone(),
            wall: self.wall.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            neighbours: self.neighbours.clone(),
            vitals: self.vitals.clone(),
            past: self.past.clone(),
            lead: lead.clone(),
            checkpoint_every: self.checkpoint_every,
            timing,
            pulse: Pulse::default(),
            silence: self.silence(),
            site_delays,
            // Raft waits one heartbeat interval for a response.
            round_trip_max: Duration::from_millis(timing.heartbeat_ms / 2),
            fence: self.fence.clone(),
            keeper: self.keeper.clone(),
            key_kept: key_kept.clone(),
            shutdown: self.shutdown.clone(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            wrong_voters: self.wrong_voters,
        };
        let snapshot_due = SnapshotDue {
            due: self.storage.snapshot_due.clone(),
            state: self.state.clone(),
            segments: self.storage.segments.clone(),
            events: self.storage.events.clone(),
        };
        duties.start(submissions.leadership.clone(), snapshot_due, founding);
        lead
    }
}
