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

use self::plan::{
    MembershipStep, PlanInput, desired_members, is_replaced, next_address_change, next_step,
};
use super::failure_detector::FailureDetector;
use super::quorum::last_responses;
use super::tasks::LeaderTasks;
use crate::raft::{LeaderId, LogId, Member, NodeId};
use crate::submit::Answer;

const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// Maximum replication lag, in log entries, that a member may have at two consecutive checks to
/// count as caught up.
const CAUGHT_UP_LAG_MAX: u64 = 64;
/// Time without a response, counted only while there is a quorum, after which a voter is considered
/// permanently gone and is replaced by a learner.
const VOTER_GONE_TIMEOUT: Duration = Duration::from_secs(15 * 60);
const STEP_TIMEOUT: Duration = Duration::from_secs(10);
/// Timeout for asking a node whether it holds unmerged state from island mode.
const ISLAND_QUERY_TIMEOUT: Duration = Duration::from_millis(500);
/// Timeout for a leadership transfer.
const TRANSFER_TIMEOUT: Duration = Duration::from_secs(1);
/// Initial retry delay after a failed membership change. Doubles with each failure.
const RETRY_DELAY: Duration = Duration::from_secs(1);
/// Maximum retry delay after a failed membership change.
const RETRY_DELAY_MAX: Duration = Duration::from_secs(60);
/// Maximum retry delay after a failed change of a member's address. The machine may be in transit,
/// and once it starts it is unreachable until the change succeeds.
const MOVE_RETRY_DELAY_MAX: Duration = Duration::from_secs(5);

/// Leader-local state kept between membership reconciliation checks.
struct ReconcilerState {
    leader: LeaderId,
    /// Members that were nearly caught up at the last check.
    nearly_caught_up: BTreeSet<NodeId>,
    /// Members that this leader added and that have never responded. They have no copy of the
    /// state, so they cannot have run in island mode.
    never_started: BTreeSet<NodeId>,
    /// The last failed membership step, its retry time and the current backoff.
    failed: Option<(MembershipStep, Duration, Duration)>,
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
        let mut memory: Option<ReconcilerState> = None;
        let mut checked_at = Duration::ZERO;
        loop {
            self.pulse.beat().await;
            let Some(answers) = last_responses(&self.raft) else {
                detector.end_term();
                memory = None;
                continue;
            };
            let each = answers.by_node.into_iter().map(|(node, at)| (node, at.map(since)));
            detector.record_responses(answers.leader, since(answers.quorum_responded_at), each);
            let now = since(RT::Instant::now());
            if now.saturating_sub(checked_at) < CHECK_INTERVAL {
                continue;
            }
            checked_at = now;
            let Some((mut sight, membership)) =
                self.plan_input(answers.leader, &detector, &mut memory)
            else {
                continue;
            };
            let Some(memory) = &mut memory else { continue };
            memory.never_started.retain(|node| {
                !membership.replicated.contains(node)
                    && self.peer_probes.merge_status(*node).is_none()
            });
            sight.with_island =
                self.unmerged_island_nodes(&detector, &sight, &membership.members).await;
            sight.with_island.retain(|node| !memory.never_started.contains(node));
            let last = match &memory.failed {
                Some((MembershipStep::ChangeAddress(node, _), ..)) => Some(*node),
                _ => None,
            };
            let moves = || next_address_change(&sight.desired, &membership.members, last);
            let Some(step) = next_step(&sight).or_else(moves) else { continue };
            let is_move = matches!(step, MembershipStep::ChangeAddress(..));
            let longest = if is_move { MOVE_RETRY_DELAY_MAX } else { RETRY_DELAY_MAX };
            let is_again = |failed: &MembershipStep| {
                *failed == step || (is_move && matches!(failed, MembershipStep::ChangeAddress(..)))
            };
            let (pause, is_first) = match &memory.failed {
                Some((failed, again, _)) if is_again(failed) && now < *again => continue,
                Some((failed, _, pause)) if is_again(failed) => ((2 * *pause).min(longest), false),
                _ => (RETRY_DELAY, true),
            };
            if let MembershipStep::AddLearner(node, _) = &step {
                memory.never_started.insert(*node);
            }
            memory.failed = match self.execute_step(&step, answers.leader, &membership).await {
                Ok(()) => {
                    tracing::info!(?step, "membership changed");
                    None
                }
                Err(why) => {
                    if is_first || !is_move {
                        let message = "membership change failed; will retry";
                        tracing::warn!(?step, why, "{message}");
                    }
                    Some((step, since(RT::Instant::now()) + pause, pause))
                }
            };
        }
    }

    /// Collects the membership planner's input. Returns `None` if this leader was just elected or
    /// has not applied an entry of its own term.
    fn plan_input(
        &self,
        leader: LeaderId,
        detector: &FailureDetector,
        reconciler: &mut Option<ReconcilerState>,
    ) -> Option<(PlanInput, Membership)> {
        let membership = self.raft_membership();
        let nearly_caught_up: BTreeSet<_> = membership
            .lags
            .iter()
            .filter(|(_, lag)| **lag <= CAUGHT_UP_LAG_MAX)
            .map(|(node, _)| *node)
            .collect();
        let holders = self.holder_reports();
        let view = self.state.view();
        let applied = view.applied()?;
        let Some(before) = reconciler.as_mut().filter(|reconciler| reconciler.leader == leader)
        else {
            *reconciler = Some(ReconcilerState {
                leader,
                nearly_caught_up,
                never_started: BTreeSet::new(),
                failed: None,
            });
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
            **node == self.node
                || (before.nearly_caught_up.contains(*node) && detector.is_responsive(**node))
        };
        let ready = nearly_caught_up.iter().filter(ready).copied().chain([self.node]).collect();
        let gone = membership.members.keys().copied();
        let gone =
            gone.filter(|node| detector.unreachable_for(*node) >= VOTER_GONE_TIMEOUT).collect();
        before.nearly_caught_up = nearly_caught_up;
        let centre = view.centre();
        let desired = desired_members(centre);
        let suspect = |node: &NodeId| {
            let site = desired.get(node).and_then(|wish| centre.site(&wish.site));
            site.is_some_and(|site| site.silent || site.state == SiteState::Suspect)
        };
        let (voters, changing_to) = match membership.configs.as_slice() {
            [] => return None,
            [voters] => (voters.clone(), None),
            [from, .., to] => (from.clone(), Some(to.clone())),
        };
        let mut lacking_assets = self.peer_probes.nodes_lacking_assets();
        lacking_assets.extend(self.vitals.lacks_assets(centre).then_some(self.node));
        let input = PlanInput {
            own_id: self.node,
            last_node: centre.last_node(),
            is_stable: !voters.iter().any(suspect),
            desired,
            members: membership.members.keys().copied().collect(),
            voters,
            changing_to,
            ready,
            gone,
            skewed: self.peer_probes.nodes_with_skewed_clocks(),
            ca_key_holders: self.ca_key_holders(),
            missing_ranges: self.missing_ranges(),
            lacking_assets,
            with_island: BTreeSet::new(),
            with_recordings: holders.awaited_nodes(centre),
            #[cfg(any(debug_assertions, feature = "mutations"))]
            demotes_lost_voters: false,
        };
        #[cfg(any(debug_assertions, feature = "mutations"))]
        let input = self.apply_mutation(input);
        Some((input, membership))
    }

    /// Returns the nodes that last reported holding the CA key, including unreachable ones.
    fn ca_key_holders(&self) -> BTreeSet<NodeId> {
        let reports = self.peer_probes.aged_readings();
        let others = reports.into_iter().filter(|(_, (reading, _))| reading.has_ca_key);
        let own = self.ca_key_presence.is_present().then_some(self.node);
        others.map(|(node, _)| node).chain(own).collect()
    }

    /// Returns the log ranges for which each node last reported missing records.
    fn missing_ranges(&self) -> BTreeMap<NodeId, Vec<RangeInclusive<u64>>> {
        let mut missing = self.peer_probes.missing_record_ranges();
        missing.insert(self.node, self.vitals.records.unavailable());
        missing
    }

    /// Returns the retiring nodes that have, or may have, an unmerged island.
    ///
    /// An unreachable node may have one for as long as the cluster retains its site's calls, unless
    /// its machine was replaced.
    async fn unmerged_island_nodes(
        &self,
        detector: &FailureDetector,
        input: &PlanInput,
        members: &BTreeMap<NodeId, Member>,
    ) -> BTreeSet<NodeId> {
        let leaving = input.desired.iter().filter(|(_, desired)| desired.is_retiring);
        let (mut with_island, mut target) = (BTreeSet::new(), Vec::new());
        {
            let view = self.state.view();
            let centre = view.centre();
            for (node, desired) in leaving {
                let (Some(site), Some(member)) = (centre.site(&desired.site), members.get(node))
                else {
                    continue;
                };
                let may_be_island = site.may_be_island(centre.now());
                match detector.is_responsive(*node) {
                    true if may_be_island || site.options.island.is_some() => {
                        target.push((*node, member.clone()));
                    }
                    false if may_be_island && !is_replaced(*node, desired, members) => {
                        with_island.insert(*node);
                    }
                    _ => {}
                }
            }
        }
        let peers = &self.peers;
        let query = |(node, member): (NodeId, Member)| async move {
            let mut islands = peers.islands_client(node, &member);
            let call = islands.get_island(GetIslandRequest {});
            let has_one = match RT::timeout(ISLAND_QUERY_TIMEOUT, call).await {
                Ok(Ok(response)) => {
                    let island = response.into_inner().island;
                    island.is_some_and(|island| island.state() != State::GivenBack)
                }
                // The node may be starting. Releases without island support return a different
                // status.
                Ok(Err(status)) => status.code() == Code::Unavailable,
                Err(_) => true,
            };
            has_one.then_some(node)
        };
        with_island.extend(join_all(target.into_iter().map(query)).await.into_iter().flatten());
        with_island
    }

    /// Applies the bug injected by a mutation test, if any, to the membership planner's input.
    #[cfg(any(debug_assertions, feature = "mutations"))]
    fn apply_mutation(&self, input: PlanInput) -> PlanInput {
        use crate::replica::VoterMutation;
        let unresponsive = || input.voters.difference(&input.ready).copied().collect();
        match self.voter_mutation {
            None => input,
            Some(VoterMutation::PromoteEarly) => {
                PlanInput { ready: input.members.clone(), ..input }
            }
            Some(VoterMutation::DemoteUnresponsive) => {
                PlanInput { gone: unresponsive(), demotes_lost_voters: true, ..input }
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
        let mut target = self.peers.probe_client(node, member);
        match RT::timeout(STEP_TIMEOUT, target.members(MembersRequest {})).await {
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
        step: &MembershipStep,
        leader: LeaderId,
        seen: &Membership,
    ) -> Result<(), String> {
        let change = match step.clone() {
            MembershipStep::Finish(voters) | MembershipStep::SetVoters(voters) => {
                ChangeMembers::ReplaceAllVoters(voters)
            }
            MembershipStep::AddLearner(node, member) => {
                ChangeMembers::AddNodes(BTreeMap::from([(node, member)]))
            }
            MembershipStep::ChangeAddress(node, member) => {
                self.check_address(node, &member).await?;
                ChangeMembers::SetNodes(BTreeMap::from([(node, member)]))
            }
            MembershipStep::DropLearner(node) => ChangeMembers::RemoveNodes(BTreeSet::from([node])),
            MembershipStep::RemoveFromState(node) => {
                let node = acd::ids::NodeId(node);
                return match self.submit_as_leader(SiteCommand::RemoveNode { node }).await {
                    Answer::Committed { .. } => Ok(()),
                    other => Err(format!("{other:?}")),
                };
            }
            MembershipStep::TransferLeadership(heirs) => {
                let moving = self.leadership.transfer_lock.try_lock();
                let _moving = moving.map_err(|_| "a leadership transfer is already in progress")?;
                let best = self.leadership.successor().filter(|node| heirs.contains(node));
                let to = best
                    .or(heirs.first().copied())
                    .ok_or("no other voter is eligible for leadership")?;
                return match self.leadership.transfer_to(to, TRANSFER_TIMEOUT).await {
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
