//! The leader's periodic tasks. They run on every node but act only on the leader.
//!
//! Ticks, checkpoints and snapshots are implemented here; the other tasks have their own modules.

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::command::{CheckpointVote, ClusterCommand, Command, Submission};
use acd::ids::PrincipalId;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _, Select2};
use tokio::sync::Notify;

use super::pulse::Pulse;
use super::{Leadership, last_quorum_response};
use crate::bootstrap::BootstrapConfig;
use crate::config::{SiteDelays, Timing};
use crate::drill::Fence;
use crate::environment::WallClock;
use crate::identity::{CaKeyPresence, SecretStore};
use crate::log_time::LogClock;
use crate::peers::{MemberDirectory, OwnVitals, PeerProbes, Peers, RollbackTracker};
use crate::raft::NodeId;
use crate::replica::{Raft, ReplicaState, SnapshotDue};
use crate::shutdown::Shutdown;
use crate::submit::{Answer, CommandRouter};

/// Minimum interval between the tick entries that the leader writes so that deadlines fire.
const TICK_INTERVAL: Duration = Duration::from_millis(10);

pub struct LeaderTasks<RT: AsyncRuntime> {
    pub raft: Raft<RT>,
    pub node: NodeId,
    pub principal: PrincipalId,
    pub state: ReplicaState,
    pub router: CommandRouter<RT>,
    pub clock: LogClock<RT>,
    pub wall_clock: Arc<dyn WallClock>,
    pub directory: MemberDirectory,
    pub peers: Peers<RT>,
    pub peer_probes: PeerProbes,
    pub vitals: OwnVitals,
    pub rollback: RollbackTracker,
    pub leadership: Leadership<RT>,
    pub checkpoint_interval: Duration,
    pub timing: Timing,
    pub pulse: Pulse,
    /// The leader's lease. Any longer period without a quorum is recorded in the log as an outage.
    pub lease: Duration,
    /// How long a site must be unreachable to become suspect or lost.
    pub site_delays: SiteDelays,
    /// The maximum round-trip time that the Raft timing tolerates with some margin.
    pub round_trip_max: Duration,
    /// The fence that isolates this node during a drill.
    pub fence: Fence,
    pub secret_store: Arc<dyn SecretStore>,
    pub ca_key_presence: CaKeyPresence,
    pub shutdown: Shutdown,
    /// Injected bug for mutation tests: an incorrect voter selection.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    pub voter_mutation: Option<crate::replica::VoterMutation>,
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Spawns the leader's periodic tasks, which run until shutdown.
    pub fn start(
        self,
        leadership: Arc<Notify>,
        snapshot_due: SnapshotDue,
        bootstrap: Option<BootstrapConfig>,
    ) {
        let duties = Arc::new(self);
        duties.spawn_task(duties.clone().drive_pulse());
        duties.spawn_task(duties.clone().follow_membership(leadership));
        duties.spawn_task(duties.clone().watch_quorum());
        duties.spawn_task(duties.clone().watch_sites());
        duties.spawn_task(duties.clone().reconcile_membership());
        duties.spawn_task(duties.clone().place_leader());
        duties.spawn_task(duties.clone().supervise_drills());
        duties.spawn_task(duties.clone().tick_during_drills());
        duties.spawn_task(duties.clone().resend_drill_end());
        duties.spawn_task(duties.clone().run_drill_schedules());
        duties.spawn_task(duties.clone().run_alarms());
        duties.spawn_task(duties.clone().extend_timetables());
        duties.spawn_task(duties.clone().write_ticks());
        duties.spawn_task(duties.clone().compare_clocks());
        duties.spawn_task(duties.clone().compare_states());
        duties.spawn_task(duties.clone().take_snapshots(snapshot_due));
        if let Some(bootstrap) = bootstrap {
            duties.spawn_task(duties.clone().bootstrap_cluster(bootstrap));
        }
    }

    fn spawn_task(&self, task: impl Future<Output = ()> + Send + 'static) {
        drop(RT::spawn(self.shutdown.cancel_on_shutdown::<RT>(task)));
    }

    /// Returns the voters of the current membership.
    pub(super) fn voters(&self) -> Vec<NodeId> {
        self.raft.voter_ids().collect()
    }

    pub(super) fn is_leader(&self) -> bool {
        self.raft.as_leader().is_ok()
    }

    /// Submits a command as the leader. It is never forwarded, because a new leader must make its
    /// own decisions.
    pub(super) async fn submit_as_leader(&self, command: impl Into<Command>) -> Answer {
        self.router.call_local(&Submission::new(self.principal.clone(), command.into())).await
    }

    /// Keeps the member directory in sync with the Raft membership, and wakes the batcher when
    /// leadership may have changed.
    async fn follow_membership(self: Arc<Self>, leadership: Arc<Notify>) {
        let mut metrics = self.raft.server_metrics();
        loop {
            let members = metrics.borrow_watched().membership_config.clone();
            let members: BTreeMap<_, _> = members
                .membership()
                .nodes()
                .map(|(node, member)| (*node, member.clone()))
                .collect();
            // Keep the initial members until Raft is initialised or a leader has made contact.
            if !members.is_empty() {
                self.directory.replace(members);
                self.peers.disconnect_former_members();
            }
            leadership.notify_one();
            if metrics.changed().await.is_err() {
                return;
            }
        }
    }

    /// Detects periods in which this leader has no quorum.
    async fn watch_quorum(self: Arc<Self>) {
        loop {
            self.pulse.beat().await;
            if let Some((leader, answered)) = last_quorum_response(&self.raft) {
                self.clock.on_quorum_response(leader, answered, self.lease);
            }
        }
    }

    /// Writes tick entries to the log while this node leads, so that deadlines fire even without
    /// other commands.
    async fn write_ticks(self: Arc<Self>) {
        loop {
            if !self.is_leader() {
                self.pulse.beat().await;
                continue;
            }
            let mut applied = pin!(self.state.next_applied());
            applied.as_mut().enable();
            let (next, now, replay) = {
                let view = self.state.view();
                let centre = view.centre();
                (centre.next_deadline(), centre.now(), centre.is_replay())
            };
            let Some(next) = next.filter(|_| !replay) else {
                applied.await;
                continue;
            };
            // Use the local clock, since log time has advanced since the last entry.
            let due = self.clock.time_until(next.max(now));
            if let Select2::First(()) = RT::select2(applied, RT::sleep(due)).await
                && !due.is_zero()
            {
                continue;
            }
            let started = RT::Instant::now();
            // Ignore the result; the next iteration rereads the state.
            let _ = self.submit_as_leader(ClusterCommand::Tick).await;
            RT::sleep_until(started + TICK_INTERVAL).await;
        }
    }

    /// Writes checkpoints with which replicas compare their state hashes.
    async fn compare_states(self: Arc<Self>) {
        loop {
            RT::sleep(self.checkpoint_interval).await;
            if !self.is_leader() || self.state.view().centre().cluster().is_none() {
                continue;
            }
            let own = self.state.view().centre().checkpoint();
            let about = own.map_or(0, |(index, _)| index);
            let vote = |node, checkpoint: Option<(u64, u128)>| {
                let (_, hash) = checkpoint.filter(|(index, _)| *index == about)?;
                Some(CheckpointVote { node: acd::ids::NodeId(node), hash })
            };
            let others = self.peer_probes.checkpoints();
            let others = others.iter().map(|(node, reported)| vote(*node, Some(*reported)));
            let votes = std::iter::once(vote(self.node, own)).chain(others).flatten();
            let level = self.state.view().centre().version();
            let votes: Vec<_> = votes.take(acd::limits::checkpoint_votes_max(level)).collect();
            if votes.iter().any(|vote| own.is_some_and(|(_, hash)| vote.hash != hash)) {
                tracing::error!(about, ?votes, "replica states have diverged");
            }
            // A failure is harmless, as the next checkpoint covers the latest state.
            let _ = self.submit_as_leader(ClusterCommand::Checkpoint { about, votes }).await;
        }
    }

    /// Takes a snapshot when enough log has been applied.
    async fn take_snapshots(self: Arc<Self>, due: SnapshotDue) {
        loop {
            due.wait::<RT>().await;
            if self.raft.trigger().snapshot().await.is_err() {
                return; // Raft has stopped.
            }
        }
    }
}
