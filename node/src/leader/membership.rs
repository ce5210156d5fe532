//! Reconciles the Raft membership with the desired membership in the state.

mod plan;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::RangeInclusive;
use std::sync::Arc;
use std::time::Duration;

use acd::command::SiteCommand;
use acd::event::SiteState;
use futures::future::join_all;
use openraft::ChangeMembers;
use openraft::raft::Precondition;
use openraft_rt::watch::WatchReceiver;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1::GetIslandRequest;
use proto::api::v1::island_status::State;
use proto::peer::v1::MembersRequest;
use tonic::Code;

use self::plan::{PlanInput, Step, is_replaced, next, next_address_change, wishes};
use super::duties::LeaderTasks;
use super::failure_detector::FailureDetector;
use super::quorum::answers;
use crate::raft::{LeaderId, LogId, Member, NodeId};
use crate::submit::Answer;

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// Maximum lag, in entries, over two consecutive checks for a member to count as caught up.
const CAUGHT_UP_WITHIN: u64 = 64;
/// Quorum time without a response after which a voter is considered permanently gone and is
/// replaced by a learner.
const VOTER_GONE_TIMEOUT: Duration = Duration::from_secs(15 * 60);
const STEP_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for querying whether a node has an island.
const ISLAND_QUERY_TIMEOUT: Duration = Duration::from_millis(500);
/// Timeout for a leadership transfer.
const HAND_OVER: Duration = Duration::from_secs(1);
/// Initial retry delay after a failed step. Doubles with each failure.
const AGAIN_AFTER: Duration = Duration::from_secs(1);
/// Maximum retry delay after a failed step.
const AGAIN_AFTER_MAX: Duration = Duration::from_secs(60);
/// Maximum retry delay for an address change. The machine may be in transit, and once it starts it
/// is unreachable until the change succeeds.
const MOVE_RETRY_DELAY_MAX: Duration = Duration::from_secs(5);

/// Leader-local state kept between checks.
struct Memory {
    leader: LeaderId,
    /// Members that were nearly caught up at the last check.
    close: BTreeSet<NodeId>,
    /// Members that this leader added and that have never responded. They have no copy of the state, and so no island.
    never_started: BTreeSet<NodeId>,
    /// The last failed step, its retry time and the current backoff.
    failed: Option<(Step, Duration, Duration)>,
}

/// The membership according to Raft's metrics.
struct Membership {
    log_id: Option<LogId>,
    configs: Vec<BTreeSet<NodeId>>,
    members: BTreeMap<NodeId, Member>,
    /// Each member's lag, in entries.
    lags: BTreeMap<NodeId, u64>,
    /// Members that have acknowledged an entry to this leader.
    replicated: BTreeSet<NodeId>,
}

impl<RT: AsyncRuntime> LeaderTasks<RT> {
    /// Moves the Raft membership towards the desired one, one step at a time.
    pub(super) async fn reconcile_membership(self: Arc<Self>) {
        let started = RT::Instant::now();
        let since = |at: RT::Instant| at.saturating_duration_since(started);
        let mut detector = FailureDetector::new(self.node, self.site_delays);
        let mut memory: Option<Memory> = None;
        let mut looked = Duration::ZERO;
        loop {
            self.pulse.beat().await;
            let Some(answers) = answers(&self.raft) else {
                detector.end();
                memory = None;
                continue;
            };
            let each = answers.each.into_iter().map(|(node, at)| (node, at.map(since)));
            detector.note(answers.leader, since(answers.quorum), each);
            let now = since(RT::Instant::now());
            if now.saturating_sub(looked) < LOOK_EVERY {
                continue;
            }
            looked = now;
            let Some((mut sight, membership)) = self.look(answers.leader, &detector, &mut memory)
            else {
                continue;
            };
            let Some(memory) = &mut memory else { continue };
            memory.never_started.retain(|node| {
                !membership.replicated.contains(node)
                    && self.neighbours.merge_status(*node).is_none()
            });
            sight.with_island = self.with_island(&detector, &sight, &membership.members).await;
            sight.with_island.retain(|node| !memory.never_started.contains(node));
            let last = match &memory.failed {
                Some((Step::Move(node, _), ..)) => Some(*node),
                _ => None,
            };
            let moves = || next_address_change(&sight.wishes, &membership.members, last);
            let Some(step) = next(&sight).or_else(moves) else { continue };
            let is_move = matches!(step, Step::Move(..));
            let longest = if is_move { MOVE_RETRY_DELAY_MAX } else { AGAIN_AFTER_MAX };
            let is_again =
                |failed: &Step| *failed == step || (is_move && matches!(failed, Step::Move(..)));
            let (pause, is_first) = match &memory.failed {
                Some((failed, again, _)) if is_again(failed) && now < *again => continue,
                Some((failed, _, pause)) if is_again(failed) => ((2 * *pause).min(longest), false),
                _ => (AGAIN_AFTER, true),
            };
            if let Step::Add(node, _) = &step {
                memory.never_started.insert(*node);
            }
            memory.failed = match self.execute_step(&step, answers.leader, &membership).await {
                Ok(()) => {
                    tracing::info!(?step, "membership changed");
                    None
                }
                Err(why) => {
                    if is_first || !is_move {
                        let words = "membership change failed; will retry";
                        tracing::warn!(?step, why, "{words}");
                    }
                    Some((step, since(RT::Instant::now()) + pause, pause))
                }
            };
        }
    }

    /// Collects the planner's input. Returns `None` if this leader was just elected or has not
    /// applied an entry of its own term.
    fn look(
        &self,
        leader: LeaderId,
        detector: &FailureDetector,
        memory: &mut Option<Memory>,
    ) -> Option<(PlanInput, Membership)> {
        let membership = self.raft_membership();
        let close: BTreeSet<_> = membership
            .lags
            .iter()
            .filter(|(_, lag)| **lag <= CAUGHT_UP_WITHIN)
            .map(|(node, _)| *node)
            .collect();
        let view = self.state.view();
        let applied = view.applied()?;
        let Some(before) = memory.as_mut().filter(|memory| memory.leader == leader) else {
            *memory = Some(Memory { leader, close, never_started: BTreeSet::new(), failed: None });
            return None;
        };
        if *applied.committed_leader_id() != leader {
            return None;
        }
        // Freeze the membership during a drill: the isolated nodes will return, and other losses
        // must not change it either.
        if view.centre().failing_drill().is_some() {
            return None;
        }
        let ready = |node: &&NodeId| {
            **node == self.node || (before.close.contains(*node) && detector.answers(**node))
        };
        let ready = close.iter().filter(ready).copied().chain([self.node]).collect();
        let gone = membership.members.keys().copied();
        let gone = gone.filter(|node| detector.silence(*node) >= VOTER_GONE_TIMEOUT).collect();
        before.close = close;
        let centre = view.centre();
        let wishes = wishes(centre);
        let suspect = |node: &NodeId| {
            let site = wishes.get(node).and_then(|wish| centre.site(&wish.site));
            site.is_some_and(|site| site.silent || site.state == SiteState::Suspect)
        };
        let (voters, changing_to) = match membership.configs.as_slice() {
            [] => return None,
            [voters] => (voters.clone(), None),
            [from, .., to] => (from.clone(), Some(to.clone())),
        };
        let sight = PlanInput {
            own: self.node,
            last_node: centre.last_node(),
            is_calm: !voters.iter().any(suspect),
            wishes,
            members: membership.members.keys().copied().collect(),
            voters,
            changing_to,
            ready,
            gone,
            with_key: self.with_key(),
            lacking: self.lacking(),
            with_island: BTreeSet::new(),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            shrinks: false,
        };
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let sight = self.mutated(sight);
        Some((sight, membership))
    }

    /// Returns the nodes that last reported holding the CA key, including unreachable ones.
    fn with_key(&self) -> BTreeSet<NodeId> {
        let heard = self.neighbours.heard();
        let others = heard.into_iter().filter(|(_, (reading, _))| reading.keeps_authority);
        let own = self.key_kept.is_so().then_some(self.node);
        others.map(|(node, _)| node).chain(own).collect()
    }

    /// Returns the log ranges for which each node last reported missing records.
    fn lacking(&self) -> BTreeMap<NodeId, Vec<RangeInclusive<u64>>> {
        let mut lacking = self.neighbours.missing_record_ranges();
        lacking.insert(self.node, self.vitals.records.lacking());
        lacking
    }

    /// Returns the retiring nodes that have, or may have, an unmerged island.
    ///
    /// An unreachable node may have one for as long as the cluster retains its site's calls, unless
    /// its machine was replaced.
    async fn with_island(
        &self,
        detector: &FailureDetector,
        sight: &PlanInput,
        members: &BTreeMap<NodeId, Member>,
    ) -> BTreeSet<NodeId> {
        let leaving = sight.wishes.iter().filter(|(_, wish)| wish.leaving);
        let (mut with_island, mut there) = (BTreeSet::new(), Vec::new());
        {
            let view = self.state.view();
            let centre = view.centre();
            for (node, wish) in leaving {
                let (Some(site), Some(member)) = (centre.site(&wish.site), members.get(node))
                else {
                    continue;
                };
                let may_be_island = site.may_be_island(centre.now());
                match detector.answers(*node) {
                    true if may_be_island || site.options.island.is_some() => {
                        there.push((*node, member.clone()));
                    }
                    false if may_be_island && !is_replaced(*node, wish, members) => {
                        with_island.insert(*node);
                    }
                    _ => {}
                }
            }
        }
        let peers = &self.peers;
        let ask = |(node, member): (NodeId, Member)| async move {
            let mut islands = peers.islands(node, &member);
            let asked = islands.get_island(GetIslandRequest {});
            let has_one = match RT::timeout(ISLAND_QUERY_TIMEOUT, asked).await {
                Ok(Ok(told)) => {
                    let island = told.into_inner().island;
                    island.is_some_and(|island| island.state() != State::GivenBack)
                }
                // The node may be starting. Releases without island support return a different
                // status.
                Ok(Err(status)) => status.code() == Code::Unavailable,
                Err(_) => true,
            };
            has_one.then_some(node)
        };
        with_island.extend(join_all(there.into_iter().map(ask)).await.into_iter().flatten());
        with_island
    }

    /// Applies the injected bug, if any, to the planner's input.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn mutated(&self, sight: PlanInput) -> PlanInput {
        use crate::replica::VoterMutation;
        let silent = || sight.voters.difference(&sight.ready).copied().collect();
        match self.wrong_voters {
            None => sight,
            Some(VoterMutation::PromoteEarly) => {
                PlanInput { ready: sight.members.clone(), ..sight }
            }
            Some(VoterMutation::DemoteUnresponsive) => {
                PlanInput { gone: silent(), shrinks: true, ..sight }
            }
        }
    }

    /// Checks that a node responds at its new address before the old one is dropped.
    ///
    /// The node's certificate and disk are verified, so that no other node is mistaken for it, a
    /// risk that openraft documents for `SetNodes`.
    async fn check_address(&self, node: NodeId, member: &Member) -> Result<(), String> {
        let is_alone = self.voters() == [self.node];
        if node == self.node && is_alone {
            // No peer dials a sole voter, and its own address may not work from behind NAT.
            return Ok(());
        }
        let mut there = self.peers.probe_at(node, member);
        match RT::timeout(STEP_TIMEOUT, there.members(MembersRequest {})).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(status)) => Err(format!("{}: {}", member.address, status.message())),
            Err(_) => Err(format!("{} is unreachable", member.address)),
        }
    }

    fn raft_membership(&self) -> Membership {
        let metrics = self.raft.metrics();
        let metrics = metrics.borrow_watched();
        let stored = &metrics.membership_config;
        let last = metrics.last_log_index.unwrap_or_default();
        let matched = metrics.replication.iter().flatten();
        let lag = |matched: &Option<LogId>| last.saturating_sub(matched.map_or(0, |id| id.index));
        Membership {
            log_id: *stored.log_id(),
            configs: stored.membership().get_joint_config().clone(),
            members: stored.membership().nodes().map(|(n, m)| (*n, m.clone())).collect(),
            replicated: matched.clone().filter_map(|(node, id)| id.map(|_| *node)).collect(),
            lags: matched.map(|(node, matched)| (*node, lag(matched))).collect(),
        }
    }

    async fn execute_step(
        &self,
        step: &Step,
        leader: LeaderId,
        seen: &Membership,
    ) -> Result<(), String> {
        let change = match step.clone() {
            Step::Finish(voters) | Step::Vote(voters) => ChangeMembers::ReplaceAllVoters(voters),
            Step::Add(node, member) => ChangeMembers::AddNodes(BTreeMap::from([(node, member)])),
            Step::Move(node, member) => {
                self.check_address(node, &member).await?;
                ChangeMembers::SetNodes(BTreeMap::from([(node, member)]))
            }
            Step::Drop(node) => ChangeMembers::RemoveNodes(BTreeSet::from([node])),
            Step::Remove(node) => {
                let node = acd::ids::NodeId(node);
                return match self.write(SiteCommand::RemoveNode { node }).await {
                    Answer::Committed { .. } => Ok(()),
                    other => Err(format!("{other:?}")),
                };
            }
            Step::TransferLeadership(heirs) => {
                let moving = self.lead.moving.try_lock();
                let _moving = moving.map_err(|_| "a leadership transfer is already in progress")?;
                let best = self.lead.successor().filter(|node| heirs.contains(node));
                let to = best
                    .or(heirs.first().copied())
                    .ok_or("no other voter is eligible for leadership")?;
                return match self.lead.hand_over(to, HAND_OVER).await {
                    true => Ok(()),
                    false => Err(format!("timed out transferring leadership to node {to}")),
                };
            }
        };
        // Fail if the leader or membership has changed in the meantime; the next check replans.
        let unless_changed = [
            Precondition::CommittedLeaderId { committed_leader_id: leader },
            Precondition::LastMembershipLogId { last_membership_log_id: seen.log_id },
        ];
        // Demoted voters remain as learners. Removing them is a separate step.
        let changed = self.raft.change_membership_if(change, true, unless_changed);
        match RT::timeout(STEP_TIMEOUT, changed).await {
            Ok(Ok(_)) => Ok(()),
            Ok(Err(error)) => Err(error.to_string()),
            Err(_) => Err("timed out waiting for the commit".to_owned()),
        }
    }
}
