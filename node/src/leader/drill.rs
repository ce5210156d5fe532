//! Drill supervision: measures a drill and ends it on schedule, or early if it threatens to become
//! an outage.
//!
//! ```text
//! failing      leader     writes a tick ten times a second, so that the log shows any period without
//!                         commits; aborts the drill if it must not continue
//!              any node   recalls the site if it sees no leader or an abort
//! recovering   leader     notifies the site's nodes every second that the drill is over, compares their
//!                         last applied entries with its log, and closes the report
//!              any node   recalls the site if it sees no leader
//! over         leader     notifies the nodes that have not yet confirmed, even after a long downtime
//! ```
//!
//! Each step derives from the replicated state and log time, so a new leader continues where the
//! old one stopped. The site's nodes also rejoin on their own.
//!
//! A drill of a link recalls the nodes at both ends in the same way. They cannot notify each other,
//! so each also lifts its own fence. A drill of a PBX has no nodes to recall.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::{ClusterCommand, DrillCommand};
use acd::config::ReturnMode;
use acd::drill::{Drill, LogCheck, Phase, Scenario, StopRule};
use acd::event::SiteState;
use acd::text::Label;
use acd::time::LogTime;
use futures::future::join_all;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::peer::v1::{DrillServiceRequest, DrillServiceResponse, EndDrillRequest};

use super::failure_detector::FailureDetector;
use super::quorum::last_responses;
use super::tasks::LeaderTasks;
use crate::drill::island_service::violated_stop_rule;
use crate::raft::stored::log_id_from_stored;
use crate::raft::{LeaderId, LogId, NodeId};
use crate::submit::Answer;

/// Interval between checks of a running drill, and between the tick entries written during it.
const POLL_INTERVAL: Duration = Duration::from_millis(100);
/// Interval at which the leader evaluates a drill, or tells the drilled site to rejoin.
const STEP_INTERVAL: Duration = Duration::from_secs(1);
/// Timeout for an RPC to a node of the drilled site.
const CALL_TIMEOUT: Duration = Duration::from_millis(800);
/// Timeout for writing a drill command, after which the next check retries.
pub(super) const WRITE_TIMEOUT: Duration = Duration::from_secs(2);
/// Minimum time without a leader before a node tells the drilled site to rejoin.
const LEADERLESS_MIN: Duration = Duration::from_secs(5);
/// Number of leader leases without a leader before a node tells the drilled site to rejoin, unless
/// `LEADERLESS_MIN` is longer. An election after losing the leader's site takes three leases.
const LEADERLESS_LEASES: u32 = 8;
/// How many milliseconds before its scheduled end a drill's site must rejoin to show that it was
/// told to rejoin early. Clock skew is smaller than this.
const EARLY_RETURN_MS: u64 = 2_000;
/// How long a drill's report keeps counting contacts after the rehearsed failure, in milliseconds.
/// Further capped by the drill's planned duration.
const AFTERMATH_MAX_MS: u64 = 60_000;
/// Maximum time to wait for a drilled site to return to service before closing the drill's report.
const RETURN_TIMEOUT_MS: u64 = 600_000;
/// Maximum time to wait after a drill for the rejoined nodes to report their last applied log
/// entries.
const REPORT_TIMEOUT_MS: u64 = 30_000;
/// Maximum time to wait for a drilled site to merge its island.
const MERGE_TIMEOUT_MS: u64 = 30_000;

/// Interval between reminders to nodes that had not confirmed the drill's end when the report was
/// closed.
const REMINDER_INTERVAL: Duration = Duration::from_secs(5);

/// Local drill state kept between checks.
#[derive(Default)]
struct DrillProgress {
    drill: u64,
    /// Whether the drilled site has been told to rejoin because the drill was aborted.
    abort_notified: bool,
    /// Each drilled node's report of its last applied log entry.
    reports: BTreeMap<NodeId, RejoinReport>,
}

/// A node's report of its last applied entry before it rejoined.
#[derive(Clone, Copy, Default)]
struct RejoinReport {
    /// The last log entry that the node applied before rejoining, or `None` if the node does not
    /// know it.
    applied: Option<LogId>,
    /// Whether the cluster's log contains the node's last applied entry, or `None` if that is not
    /// yet or no longer known.
    is_in_log: Option<bool>,
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Waits until a drill is running.
    async fn wait_for_drill(&self) {
        loop {
            let mut applied = pin!(self.state.next_applied());
            applied.as_mut().enable();
            if self.state.view().centre().running_drill().is_some() {
                return;
            }
            applied.await;
            // Throttle the check, since entries can arrive by the thousand.
            RT::sleep(POLL_INTERVAL).await;
        }
    }

    /// Writes ticks during a drill, so that the longest gap in the log measures write
    /// unavailability regardless of user activity.
    pub(super) async fn tick_during_drills(self: Arc<Self>) {
        let mut before = 0;
        loop {
            self.wait_for_drill().await;
            RT::sleep(POLL_INTERVAL).await;
            let applied = self.state.last_applied();
            let was_still = std::mem::replace(&mut before, applied) == applied;
            let is_running = || self.state.view().centre().running_drill().is_some();
            if was_still && self.is_unfenced() && self.is_leader() && is_running() {
                // Ignore failures; they are what the ticks measure.
                let _ = self.submit_as_leader(ClusterCommand::Tick).await;
            }
        }
    }

    /// Supervises running drills and ensures that they end.
    pub(super) async fn supervise_drills(self: Arc<Self>) {
        let started = RT::Instant::now();
        let since = |at: RT::Instant| at.saturating_duration_since(started);
        let mut detector = FailureDetector::new(self.node, self.site_delays);
        let mut memory = DrillProgress::default();
        let (mut stepped, mut last_fenced) = (Duration::ZERO, Duration::ZERO);
        loop {
            RT::sleep(POLL_INTERVAL).await;
            let drill = self.state.view().centre().running_drill().cloned();
            let Some(drill) = drill else {
                detector.end_term();
                self.wait_for_drill().await;
                continue;
            };
            if !self.is_unfenced() {
                last_fenced = since(RT::Instant::now());
                detector.end_term();
                continue;
            }
            let answers = last_responses(&self.raft);
            match answers {
                Some(answers) => {
                    let each = answers.by_node.into_iter().map(|(node, at)| (node, at.map(since)));
                    detector.record_responses(
                        answers.leader,
                        since(answers.quorum_responded_at),
                        each,
                    );
                }
                None => detector.end_term(),
            }
            let now = since(RT::Instant::now());
            if memory.drill != drill.id.0 {
                memory = DrillProgress { drill: drill.id.0, ..DrillProgress::default() };
            }
            // Every node does this, since the leader may be lost by now.
            let calls_at_once = drill.aborted.is_some() && !memory.abort_notified;
            if calls_at_once {
                memory.abort_notified = true;
                self.recall_site(&drill, &mut memory).await;
            }
            if now.saturating_sub(stepped) < STEP_INTERVAL {
                continue;
            }
            stepped = now;
            let at = self.clock.estimate();
            match (drill.phase(at), self.is_established_leader()) {
                (Phase::Failing, true) => self.enforce_stop_rules(&drill, &detector).await,
                (Phase::Recovering, true) => self.close_drill(&drill, at, &mut memory).await,
                (Phase::Failing | Phase::Recovering, false)
                    if self.is_leaderless_too_long(now.saturating_sub(last_fenced)).await =>
                {
                    tracing::error!(drill = %drill.id, "no leader during the drill; recalling the site");
                    self.recall_site(&drill, &mut memory).await;
                }
                _ => {}
            }
        }
    }

    /// Notifies the last drill's nodes that it has ended, until each confirms to this leader. A
    /// node that was down or had a wrong clock may come back still fenced.
    pub(super) async fn resend_drill_end(self: Arc<Self>) {
        let mut answered: (Option<LeaderId>, u64, BTreeSet<NodeId>) = Default::default();
        loop {
            RT::sleep(REMINDER_INTERVAL).await;
            let drill = {
                let view = self.state.view();
                let last = view.centre().drills().last().filter(|drill| drill.ended.is_some());
                last.map(|drill| (drill.id.0, drill.nodes.clone()))
            };
            let Some((drill, nodes)) =
                drill.filter(|_| self.is_unfenced() && self.is_established_leader())
            else {
                continue;
            };
            let leader = super::last_quorum_response(&self.raft).map(|(leader, _)| leader);
            if (answered.0, answered.1) != (leader, drill) {
                answered = (leader, drill, BTreeSet::new());
            }
            let left = nodes.iter().map(|node| node.0).filter(|node| !answered.2.contains(node));
            let responded = self.notify_drill_end(drill, left).await;
            answered.2.extend(responded.into_iter().map(|(node, _)| node));
        }
    }

    pub(super) fn is_unfenced(&self) -> bool {
        self.fence.active().is_none()
    }

    /// Returns whether this node is the leader, has a quorum and has applied all entries of earlier
    /// terms.
    pub(super) fn is_established_leader(&self) -> bool {
        let Some((leader, answered)) = super::last_quorum_response(&self.raft) else {
            return false;
        };
        let has_responded =
            RT::Instant::now().saturating_duration_since(answered) < self.leaderless_threshold();
        let applied = self.state.view().applied();
        has_responded && applied.is_some_and(|id| *id.committed_leader_id() == leader)
    }

    fn leaderless_threshold(&self) -> Duration {
        (LEADERLESS_LEASES * self.lease).max(LEADERLESS_MIN)
    }

    /// Returns whether there has been no leader, or no quorum for this leader, for much longer than
    /// an election takes. `observed_for` is the time since this node started or was last fenced,
    /// before which it could not have noticed a leader.
    async fn is_leaderless_too_long(&self, observed_for: Duration) -> bool {
        let since = |at: RT::Instant| RT::Instant::now().saturating_duration_since(at);
        let unresponsive = match super::last_quorum_response(&self.raft) {
            Some((_, answered)) => Some(since(answered)),
            None => {
                // The log clock learns of a leader from its entries, which this node may not have
                // yet, so also consult Raft.
                let responded = self.raft.with_raft_state(|state| state.vote_last_modified()).await;
                let responded = responded.ok().flatten().map(since);
                responded.into_iter().chain(self.clock.since_attended()).min()
            }
        };
        unresponsive.map_or(observed_for, |it| it.min(observed_for)) > self.leaderless_threshold()
    }

    /// Aborts the drill if it must not continue.
    async fn enforce_stop_rules(&self, drill: &Drill, detector: &FailureDetector) {
        let Some(why) = self.abort_reason(drill, detector).await else { return };
        tracing::warn!(drill = %drill.id, why, "aborting the drill");
        // The reason consists of ids and numbers, so it should be a valid label. If not, abort
        // anyway.
        let why = Label::new(&why).or_else(|_| Label::new("it is unsafe to continue"));
        let Ok(why) = why else { return };
        let abort = DrillCommand::Abort { drill: drill.id, why };
        let answer = RT::timeout(WRITE_TIMEOUT, self.submit_as_leader(abort)).await;
        if !matches!(answer, Ok(Answer::Committed { .. })) {
            tracing::warn!(drill = %drill.id, ?answer, "failed to abort the drill; will retry");
        }
    }

    /// Returns the reason to abort a drill, if any: another voter or site is failing, or a stop
    /// rule has triggered.
    async fn abort_reason(&self, drill: &Drill, detector: &FailureDetector) -> Option<String> {
        let unresponsive = |node: &NodeId| {
            let is_drilled = drill.nodes.contains(&acd::ids::NodeId(*node));
            !is_drilled && detector.unreachable_for(*node) >= self.site_delays.suspect
        };
        let silent_voter = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.membership_config.membership().voter_ids().find(unresponsive)
        };
        if let Some(node) = silent_voter {
            return Some(format!("quorum is at risk: voter {node} is unreachable"));
        }
        // An early return means that a node saw no leader and recalled the site.
        let is_early = drill.until.since(self.clock.estimate()).0 > EARLY_RETURN_MS;
        let is_back = |node: &acd::ids::NodeId| detector.is_responsive(node.0);
        match drill.plan.scenario {
            Scenario::SiteLoss { .. }
                if is_early && drill.facts.lost.is_some() && drill.nodes.iter().any(is_back) =>
            {
                return Some("the site was recalled early because a node saw no leader".to_owned());
            }
            Scenario::LinkLoss { .. } if is_early && self.fence.has_ended(drill.id) => {
                return Some("the link was restored early because a node saw no leader".to_owned());
            }
            _ => {}
        }
        let (unwell, board) = {
            let view = self.state.view();
            let centre = view.centre();
            let board = drill.plan.stop.longest_wait.map(|_| centre.board());
            (unhealthy_site_reason(centre, drill), board)
        };
        if unwell.is_some() {
            return unwell;
        }
        let longest = match board {
            None => None,
            Some(board) => {
                let longest = RT::spawn_blocking(move || board.longest_wait()).await;
                longest.ok().flatten()
            }
        };
        violated_stop_rule(drill, longest, &self.query_islands(drill).await)
    }

    /// Queries how the drilled site's islands are serving contacts, if a stop rule needs it. Nodes
    /// that do not respond are left out: they are down, or run a release without this method.
    async fn query_islands(&self, drill: &Drill) -> Vec<DrillServiceResponse> {
        if !drill.island || drill.plan.stop == StopRule::default() {
            return Vec::new();
        }
        let members =
            drill.nodes.iter().filter_map(|node| Some((node.0, self.directory.get(node.0)?)));
        let calls = members.map(|(node, member)| {
            let mut peer = self.peers.urgent_client(node, &member);
            let request = DrillServiceRequest { drill: drill.id.0 };
            async move { RT::timeout(CALL_TIMEOUT, peer.drill_service(request)).await.ok()?.ok() }
        });
        join_all(calls).await.into_iter().flatten().map(tonic::Response::into_inner).collect()
    }

    /// Tells the drilled site to rejoin, and closes the drill's report once the site is back in
    /// service.
    async fn close_drill(&self, drill: &Drill, now: LogTime, progress: &mut DrillProgress) {
        self.recall_site(drill, progress).await;
        for report in progress.reports.values_mut() {
            // Compare now, since the entry may have been purged by the time the report is closed.
            if let (None, Some(id)) = (report.is_in_log, report.applied) {
                report.is_in_log = self.has_entry(id).await;
            }
        }
        let since_ms = now.since(drill.failed_until()).0;
        let (is_settled, active, islands) = {
            let view = self.state.view();
            let mut sites =
                drill.plan.scenario.fenced_sites().filter_map(|id| view.centre().site(id));
            let is_settled = sites.all(|site| match site.state {
                SiteState::Active => !site.silent,
                SiteState::Returning { until } => {
                    until.is_none() && site.config.return_mode == ReturnMode::ByHand
                }
                _ => false,
            });
            // `drill` was copied before the recall, and the site may have returned since.
            let active = view.centre().drill(drill.id).and_then(|current| current.facts.active);
            (is_settled, active, view.centre().islands_of(drill))
        };
        // The site merges its island once it is back in service.
        let has_all = !islands.is_empty() && islands.iter().all(|island| island.whole);
        let is_new = active.is_some_and(|at| now.since(at).0 < MERGE_TIMEOUT_MS);
        let gives_back = drill.island && is_new && !has_all;
        let all_reported = drill.nodes.iter().all(|node| progress.reports.contains_key(&node.0));
        let aftermath = drill.plan.duration.0.min(AFTERMATH_MAX_MS);
        let is_done = is_settled
            && !gives_back
            && since_ms >= aftermath
            && (all_reported || since_ms >= aftermath + REPORT_TIMEOUT_MS);
        if !is_done && since_ms < RETURN_TIMEOUT_MS {
            return;
        }
        let mut logs = Vec::new();
        for (node, report) in progress.reports.iter().take(acd::limits::DRILL_LOGS_MAX) {
            let index = report.applied.map_or(0, |id| id.index);
            logs.push(LogCheck { node: acd::ids::NodeId(*node), index, same: report.is_in_log });
        }
        let end = DrillCommand::End { drill: drill.id, logs };
        let answer = RT::timeout(WRITE_TIMEOUT, self.submit_as_leader(end)).await;
        match answer {
            Ok(Answer::Committed { .. }) => tracing::info!(drill = %drill.id, "drill finished"),
            answer => {
                tracing::warn!(drill = %drill.id, ?answer, "failed to finalise the drill; will retry")
            }
        }
    }

    /// Notifies the site's nodes that the drill has ended and records their last applied entries.
    async fn recall_site(&self, drill: &Drill, progress: &mut DrillProgress) {
        if matches!(drill.plan.scenario, Scenario::LinkLoss { .. }) {
            let applied = self.state.view().applied();
            self.fence.lift(drill.id, applied);
        }
        let mut report =
            self.notify_drill_end(drill.id.0, drill.nodes.iter().map(|node| node.0)).await;
        if drill.nodes.contains(&acd::ids::NodeId(self.node)) {
            report.push((self.node, self.fence.last_applied_at_lift(drill.id)));
        }
        for (node, applied) in report {
            // Keep the first answer, which a restarted node may have forgotten.
            let entry = progress.reports.entry(node).or_default();
            entry.applied = entry.applied.or(applied);
        }
    }

    /// Notifies nodes that a drill has ended. Returns the last applied entry of each node that
    /// responds.
    async fn notify_drill_end(
        &self,
        drill: u64,
        nodes: impl Iterator<Item = NodeId>,
    ) -> Vec<(NodeId, Option<LogId>)> {
        let others = nodes.filter(|node| *node != self.node);
        let calls = others.filter_map(|node| Some((node, self.directory.get(node)?)));
        let calls = calls.map(|(node, member)| {
            let mut peer = self.peers.urgent_client(node, &member);
            async move {
                let call = peer.end_drill(EndDrillRequest { drill });
                let answer = RT::timeout(CALL_TIMEOUT, call).await.ok()?.ok()?.into_inner();
                Some((node, answer.applied.map(log_id_from_stored)))
            }
        });
        join_all(calls).await.into_iter().flatten().collect()
    }

    /// Returns whether the leader's log contains the entry `id`, or `None` if it has been purged or
    /// Raft has stopped.
    async fn has_entry(&self, id: LogId) -> Option<bool> {
        let found = self.raft.with_raft_state(move |state| {
            let of_snapshot =
                || state.snapshot_meta.last_log_id.filter(|last| last.index == id.index);
            match state.log_ids.get(id.index).or_else(of_snapshot) {
                Some(found) => Some(found == id),
                // The leader's log ends before this entry, so the cluster never had it.
                None => {
                    state.log_ids.last().is_none_or(|last| last.index < id.index).then_some(false)
                }
            }
        });
        found.await.ok().flatten()
    }
}

/// Returns a human-readable message if a site other than the fenced ones is out of service.
fn unhealthy_site_reason(centre: &Centre, drill: &Drill) -> Option<String> {
    let mut sites: Vec<_> = centre
        .tables()
        .sites()
        .filter(|s| !drill.plan.scenario.is_fenced(s.id().as_str()))
        .collect();
    sites.sort_by_key(|site| site.id());
    let unwell = sites.into_iter().find(|s| s.silent || s.state != SiteState::Active)?;
    let state = if unwell.silent { "silent" } else { unwell.state.word() };
    Some(format!("another site is out of service: {} is {state}", unwell.id()))
}
