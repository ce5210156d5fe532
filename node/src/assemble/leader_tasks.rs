//! Starts the leader's background tasks.

use std::sync::Arc;
use std::time::Duration;

use openraft_rt::AsyncRuntime;

use super::Assembly;
use super::submissions::CommandPath;
use crate::bootstrap::BootstrapConfig;
use crate::identity::CaKeyPresence;
use crate::leader::{LeaderTasks, Leadership, Pulse};
use crate::replica::SnapshotDue;

impl<RT: AsyncRuntime> Assembly<RT> {
    /// Starts the tasks that run whenever this node is the leader.
    pub(super) fn start_leader_tasks(
        &self,
        submissions: &CommandPath<RT>,
        ca_key_presence: &CaKeyPresence,
        bootstrap: Option<BootstrapConfig>,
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
            peer_probes: self.peer_probes.clone(),
            suspect_delay: site_delays.suspect,
            lease: self.election_timeout_max(),
            max_feature_level: self.max_feature_level,
            transfer_lock: Arc::default(),
            vote_lock: Arc::default(),
        };
        let duties = LeaderTasks {
            raft: self.raft.clone(),
            node: self.node(),
            principal: self.principal.clone(),
            state: self.state.clone(),
            router: submissions.router.clone(),
            clock: self.clock.clone(),
            wall_clock: self.wall_clock.clone(),
            directory: self.directory.clone(),
            peers: self.peers.clone(),
            peer_probes: self.peer_probes.clone(),
            vitals: self.vitals.clone(),
            rollback: self.rollback.clone(),
            leadership: lead.clone(),
            checkpoint_interval: self.checkpoint_interval,
            timing,
            pulse: Pulse::default(),
            lease: self.election_timeout_max(),
            site_delays,
            // Raft waits one heartbeat interval for a response.
            round_trip_max: Duration::from_millis(timing.heartbeat_ms / 2),
            fence: self.fence.clone(),
            secret_store: self.secret_store.clone(),
            ca_key_presence: ca_key_presence.clone(),
            shutdown: self.shutdown.clone(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            voter_mutation: self.voter_mutation,
        };
        let snapshot_due = SnapshotDue {
            due: self.storage.snapshot_due.clone(),
            state: self.state.clone(),
            segments: self.storage.segments.clone(),
            events: self.storage.events.clone(),
        };
        duties.start(submissions.leadership_changed.clone(), snapshot_due, bootstrap);
        lead
    }
}
