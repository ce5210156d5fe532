//! Supervision of a drill: measures it and ends it in time, or earlier if it would become an
//! outage.
//!
//! ```text
//! failing      the leader    writes a tick ten times a second, so that the log shows when nothing could
//!                            be committed; aborts when the drill must not go on
//!              any node      that sees nobody lead, or an abort, calls the city back: a drill is no outage
//! recovering   the leader    tells the nodes of the city each second that it is over, asks what they had
//!                            applied until then, compares, and closes the account
//!              any node      that sees nobody lead calls the city back
//! over         the leader    tells those of the nodes that have not answered it yet, also if they were off
//!                            for long
//! ```
//!
//! A drill belongs to the cluster: each step follows from the state and log time, so a new leader
//! continues the old one's work. The nodes of the city also come back by themselves.

use std::collections::{BTreeMap, BTreeSet};
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use acd::Centre;
use acd::command::{ClusterCommand, DrillCommand};
use acd::config::ReturnMode;
use acd::drill::{Drill, LogCheck, Phase, StopRule};
use acd::event::SiteState;
use acd::text::Label;
use acd::time::LogTime;
use futures::future::join_all;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::peer::v1::{DrillServiceRequest, DrillServiceResponse, EndDrillRequest};

use super::duties::Duties;
use super::failure_detector::FailureDetector;
use super::quorum::answers;
use crate::drill::island_service::broken_rule;
use crate::raft::stored::log_id_from_stored;
use crate::raft::{LeaderId, LogId, NodeId};
use crate::submit::Answer;

/// The interval of checks during a drill, and of the ticks that show that the log grows.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The interval at which the leader judges a drill, or calls the city back.
const STEP_EVERY: Duration = Duration::from_secs(1);
/// The timeout of a call to a node of the city.
const CALL_TIMEOUT: Duration = Duration::from_millis(800);
/// The timeout of a command about the drill, before the next check.
const WRITE_TIMEOUT: Duration = Duration::from_secs(2);
/// After at least this long without a leader, a node calls the city back.
const LEADERLESS_MIN: Duration = Duration::from_secs(5);
/// The same in leader leases, if that is longer. Elections after the loss of the leader's city take
/// three.
const LEADERLESS_LEASES: u32 = 8;
/// A city that returns this much before its time was called back. Clocks differ by less.
const EARLY_MS: u64 = 2_000;
/// The longest time after the failure in which work is counted, if the planned failure is not
/// shorter.
const AFTERMATH_MAX_MS: u64 = 60_000;
/// The time for the city to be in service again before the report is closed without it.
const BACK_WITHIN_MS: u64 = 600_000;
/// The time for a node of a returned city to report its last applied entry.
const SAID_WITHIN_MS: u64 = 30_000;
/// The time for a city that served its own callers to hand them back.
const GIVES_BACK_WITHIN_MS: u64 = 30_000;

/// The interval at which nodes are told of the drill's end that had not answered before the report
/// was closed.
const REMIND_EVERY: Duration = Duration::from_secs(5);

/// This node's memory of a drill between two checks.
#[derive(Default)]
struct Memory {
    drill: u64,
    /// Whether the city was called back right after the abort was seen.
    abort_is_told: bool,
    /// The reports of the city's nodes.
    said: BTreeMap<NodeId, Said>,
}

/// A node's last applied entry before it took part again.
#[derive(Clone, Copy, Default)]
struct Said {
    /// The last entry. None: the node does not know it.
    applied: Option<LogId>,
    /// Whether the cluster has this entry. None: not compared yet, or it can no longer be
    /// determined.
    same: Option<bool>,
}

impl<RT: AsyncRuntime> Duties<RT> {
    /// Returns when a drill runs.
    async fn drill_begins(&self) {
        loop {
            let mut applied = pin!(self.state.next_applied());
            applied.as_mut().enable();
            if self.state.view().centre().running_drill().is_some() {
                return;
            }
            applied.await;
            // Limits the checks when thousands of entries are applied.
            RT::sleep(LOOK_EVERY).await;
        }
    }

    /// Writes ticks during a drill. So the longest gap in the log is the time in which nothing
    /// could be committed, and does not depend on the users' activity.
    pub(super) async fn keep_drills_measured(self: Arc<Self>) {
        let mut before = 0;
        loop {
            self.drill_begins().await;
            RT::sleep(LOOK_EVERY).await;
            let applied = self.state.last_applied();
            let was_still = std::mem::replace(&mut before, applied) == applied;
            let is_running = || self.state.view().centre().running_drill().is_some();
            if was_still && self.takes_part() && self.leads() && is_running() {
                // A failure to write is what this measures.
                let _ = self.write(ClusterCommand::Tick).await;
            }
        }
    }

    /// Makes sure that drills end.
    pub(super) async fn look_after_drills(self: Arc<Self>) {
        let started = RT::Instant::now();
        let since = |at: RT::Instant| at.saturating_duration_since(started);
        let mut detector = FailureDetector::new(self.node, self.site_delays);
        let mut memory = Memory::default();
        let mut stepped = Duration::ZERO;
        loop {
            RT::sleep(LOOK_EVERY).await;
            let drill = self.state.view().centre().running_drill().cloned();
            let Some(drill) = drill else {
                detector.end();
                self.drill_begins().await;
                continue;
            };
            if !self.takes_part() {
                detector.end();
                continue;
            }
            let answers = answers(&self.raft);
            match answers {
                Some(answers) => {
                    let each = answers.each.into_iter().map(|(node, at)| (node, at.map(since)));
                    detector.note(answers.leader, since(answers.quorum), each);
                }
                None => detector.end(),
            }
            let now = since(RT::Instant::now());
            if memory.drill != drill.id.0 {
                memory = Memory { drill: drill.id.0, ..Memory::default() };
            }
            // All nodes do this, as the leader may be lost by then.
            let calls_at_once = drill.aborted.is_some() && !memory.abort_is_told;
            if calls_at_once {
                memory.abort_is_told = true;
                self.call_back(&drill, &mut memory).await;
            }
            if now.saturating_sub(stepped) < STEP_EVERY {
                continue;
            }
            stepped = now;
            let at = self.clock.reading();
            match (drill.phase(at), self.leads_and_knows()) {
                (Phase::Failing, true) => self.judge(&drill, &detector).await,
                (Phase::Recovering, true) => self.close(&drill, at, &mut memory).await,
                (Phase::Failing | Phase::Recovering, false) if self.sees_nobody_lead(now).await => {
                    tracing::error!(drill = %drill.id, "nobody leads: the city is called back");
                    self.call_back(&drill, &mut memory).await;
                }
                _ => {}
            }
        }
    }

    /// Tells nodes of the last drill's city that it has ended, until they confirm it to this
    /// leader. A node that was off, or had a wrong clock, comes back cut off.
    pub(super) async fn remind_of_the_end(self: Arc<Self>) {
        let mut answered: (Option<LeaderId>, u64, BTreeSet<NodeId>) = Default::default();
        loop {
            RT::sleep(REMIND_EVERY).await;
            let drill = {
                let view = self.state.view();
                let last = view.centre().drills().last().filter(|drill| drill.ended.is_some());
                last.map(|drill| (drill.id.0, drill.nodes.clone()))
            };
            let Some((drill, nodes)) =
                drill.filter(|_| self.takes_part() && self.leads_and_knows())
            else {
                continue;
            };
            let leader = super::last_answer(&self.raft).map(|(leader, _)| leader);
            if (answered.0, answered.1) != (leader, drill) {
                answered = (leader, drill, BTreeSet::new());
            }
            let left = nodes.iter().map(|node| node.0).filter(|node| !answered.2.contains(node));
            let heard = self.tell(drill, left).await;
            answered.2.extend(heard.into_iter().map(|(node, _)| node));
        }
    }

    pub(super) fn takes_part(&self) -> bool {
        self.fence.standing().is_none()
    }

    /// Whether this node leads, a quorum answers it, and it has applied the entries of earlier
    /// leaders.
    pub(super) fn leads_and_knows(&self) -> bool {
        let Some((leader, answered)) = super::last_answer(&self.raft) else { return false };
        let is_heard = RT::Instant::now().saturating_duration_since(answered) < self.leaderless();
        let applied = self.state.view().applied();
        is_heard && applied.is_some_and(|id| *id.committed_leader_id() == leader)
    }

    fn leaderless(&self) -> Duration {
        (LEADERLESS_LEASES * self.silence).max(LEADERLESS_MIN)
    }

    /// Whether there has been no leader, or for a leader no quorum, for much longer than an
    /// election takes. `running` is the time since this node started to watch.
    async fn sees_nobody_lead(&self, running: Duration) -> bool {
        let since = |at: RT::Instant| RT::Instant::now().saturating_duration_since(at);
        let silent = match super::last_answer(&self.raft) {
            Some((_, answered)) => Some(since(answered)),
            None => {
                // Log time knows a leader by its entries, and this node may still miss them. Raft hears
                // it all the same.
                let heard = self.raft.with_raft_state(|state| state.vote_last_modified()).await;
                let heard = heard.ok().flatten().map(since);
                heard.into_iter().chain(self.clock.since_attended()).min()
            }
        };
        silent.unwrap_or(running) > self.leaderless()
    }

    /// Aborts a drill that must not continue.
    async fn judge(&self, drill: &Drill, detector: &FailureDetector) {
        let Some(why) = self.must_stop(drill, detector).await else { return };
        tracing::warn!(drill = %drill.id, why, "the drill is aborted");
        // The text consists of ids and numbers, so it is short and valid. If not, the drill is
        // aborted all the same.
        let why = Label::new(&why).or_else(|_| Label::new("it must not go on"));
        let Ok(why) = why else { return };
        let abort = DrillCommand::Abort { drill: drill.id, why };
        let answer = RT::timeout(WRITE_TIMEOUT, self.write(abort)).await;
        if !matches!(answer, Ok(Answer::Committed { .. })) {
            tracing::warn!(drill = %drill.id, ?answer, "it could not be aborted; it is tried again");
        }
    }

    /// The reason to abort a drill: other voters or cities fail, or a limit set by the operator is
    /// reached.
    async fn must_stop(&self, drill: &Drill, detector: &FailureDetector) -> Option<String> {
        let silent = |node: &NodeId| {
            let is_there = drill.nodes.contains(&acd::ids::NodeId(*node));
            !is_there && detector.silence(*node) >= self.site_delays.suspect
        };
        let silent_voter = {
            let metrics = self.raft.metrics();
            let metrics = metrics.borrow_watched();
            metrics.membership_config.membership().voter_ids().find(silent)
        };
        if let Some(node) = silent_voter {
            return Some(format!("the quorum is at risk: voter {node} does not answer"));
        }
        // A node that saw no leader has called the city back.
        let is_early = drill.until.since(self.clock.reading()).0 > EARLY_MS;
        let is_back = |node: &acd::ids::NodeId| detector.answers(node.0);
        if is_early && drill.facts.lost.is_some() && drill.nodes.iter().any(is_back) {
            return Some("the city came back before its time: somebody saw nobody lead".to_owned());
        }
        let (unwell, board) = {
            let view = self.state.view();
            let centre = view.centre();
            let board = drill.plan.stop.longest_wait.map(|_| centre.board());
            (unwell_city(centre, drill), board)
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
        broken_rule(drill, longest, &self.query_islands(drill).await)
    }

    /// Queries the service on the drilled site's islands, if a stop rule needs it. Nodes that do not answer are left out: they
    /// are down, or run a release without this method.
    async fn query_islands(&self, drill: &Drill) -> Vec<DrillServiceResponse> {
        if !drill.island || drill.plan.stop == StopRule::default() {
            return Vec::new();
        }
        let members =
            drill.nodes.iter().filter_map(|node| Some((node.0, self.directory.get(node.0)?)));
        let calls = members.map(|(node, member)| {
            let mut peer = self.peers.urgent(node, &member);
            let request = DrillServiceRequest { drill: drill.id.0 };
            async move { RT::timeout(CALL_TIMEOUT, peer.drill_service(request)).await.ok()?.ok() }
        });
        join_all(calls).await.into_iter().flatten().map(tonic::Response::into_inner).collect()
    }

    /// Calls the city back, and closes the report once it is in service.
    async fn close(&self, drill: &Drill, now: LogTime, memory: &mut Memory) {
        self.call_back(drill, memory).await;
        for said in memory.said.values_mut() {
            // Compared at once, as the log may no longer have the entry when the report is closed.
            if let (None, Some(id)) = (said.same, said.applied) {
                said.same = self.has_entry(id).await;
            }
        }
        let since_ms = now.since(drill.failed_until()).0;
        let (is_settled, islands) = {
            let view = self.state.view();
            let site = view.centre().site(drill.site());
            let is_settled = site.is_none_or(|site| match site.state {
                SiteState::Active => !site.silent,
                SiteState::Returning { until } => {
                    until.is_none() && site.config.return_mode == ReturnMode::ByHand
                }
                _ => false,
            });
            (is_settled, view.centre().islands_of(drill))
        };
        // Once the city is in service, it hands back what it did alone.
        let has_all = !islands.is_empty() && islands.iter().all(|island| island.whole);
        let is_new = drill.facts.active.is_some_and(|at| now.since(at).0 < GIVES_BACK_WITHIN_MS);
        let gives_back = drill.island && is_new && !has_all;
        let have_said = drill.nodes.iter().all(|node| memory.said.contains_key(&node.0));
        let aftermath = drill.plan.duration.0.min(AFTERMATH_MAX_MS);
        let is_done = is_settled
            && !gives_back
            && since_ms >= aftermath
            && (have_said || since_ms >= aftermath + SAID_WITHIN_MS);
        if !is_done && since_ms < BACK_WITHIN_MS {
            return;
        }
        let mut logs = Vec::new();
        for (node, said) in memory.said.iter().take(acd::limits::DRILL_LOGS_MAX) {
            let index = said.applied.map_or(0, |id| id.index);
            logs.push(LogCheck { node: acd::ids::NodeId(*node), index, same: said.same });
        }
        let end = DrillCommand::End { drill: drill.id, logs };
        let answer = RT::timeout(WRITE_TIMEOUT, self.write(end)).await;
        match answer {
            Ok(Answer::Committed { .. }) => tracing::info!(drill = %drill.id, "the drill is over"),
            answer => tracing::warn!(drill = %drill.id, ?answer, "it is not closed yet"),
        }
    }

    /// Tells the nodes of the city that the drill has ended, and notes their last applied entries.
    async fn call_back(&self, drill: &Drill, memory: &mut Memory) {
        let mut said = self.tell(drill.id.0, drill.nodes.iter().map(|node| node.0)).await;
        if drill.nodes.contains(&acd::ids::NodeId(self.node)) {
            said.push((self.node, self.fence.cut_off_at(drill.id)));
        }
        for (node, applied) in said {
            // A node that was restarted may no longer know its first answer.
            let known = memory.said.entry(node).or_default();
            known.applied = known.applied.or(applied);
        }
    }

    /// Tells nodes that a drill has ended. Returns the last applied entries of those that answer.
    async fn tell(
        &self,
        drill: u64,
        nodes: impl Iterator<Item = NodeId>,
    ) -> Vec<(NodeId, Option<LogId>)> {
        let others = nodes.filter(|node| *node != self.node);
        let calls = others.filter_map(|node| Some((node, self.directory.get(node)?)));
        let calls = calls.map(|(node, member)| {
            let mut peer = self.peers.urgent(node, &member);
            async move {
                let call = peer.end_drill(EndDrillRequest { drill });
                let answer = RT::timeout(CALL_TIMEOUT, call).await.ok()?.ok()?.into_inner();
                Some((node, answer.applied.map(log_id_from_stored)))
            }
        });
        join_all(calls).await.into_iter().flatten().collect()
    }

    /// Whether this leader, and so the cluster, has this entry. None: the log no longer reaches
    /// back to it, or Raft has stopped.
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

/// Another city that is not in service, for people.
fn unwell_city(centre: &Centre, drill: &Drill) -> Option<String> {
    let mut sites: Vec<_> = centre.tables().sites().filter(|s| s.id() != drill.site()).collect();
    sites.sort_by_key(|site| site.id());
    let unwell = sites.into_iter().find(|s| s.silent || s.state != SiteState::Active)?;
    let state = if unwell.silent { "silent" } else { unwell.state.word() };
    Some(format!("another city is not in service: {} is {state}", unwell.id()))
}
