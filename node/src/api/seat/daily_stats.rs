//! Today's statistics for an agent and for the colleagues who serve the same queues.
//!
//! Break times and CSAT scores come from the records. They are aggregated incrementally for all
//! agents at once, and cached briefly. The agent's own handling counters are always current.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::agent::Agent;
use acd::board::Board;
use acd::ids::{AgentId, QueueId};
use acd::metrics::{AgentCounters, OutgoingCounters};
use acd::report::Row;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::api::v1::day::Numbers;
use tokio::sync::Semaphore;
use tonic::Status;

use super::WorkspaceService;
use super::csat_scores::CsatScores;
use crate::api::common::missing_records::unreadable_error;
use crate::api::reads::report::{AgentsToday, StateFork};
use crate::api::reads::service::not_found_status;
use crate::errors;

/// How long today's aggregated agent statistics are cached. A refresh reads only the new records,
/// but visits every agent.
const CACHE_TTL: Duration = Duration::from_secs(30);
/// Not-ready reasons that the agent did not choose and that do not count as breaks.
const NON_BREAK_REASONS: [&str; 4] = ["logged-in", "rona", "phone-off", "other-call"];

/// Cache of today's agent statistics.
pub(super) struct DailyStatsCache<I> {
    /// Held by the task that recomputes the aggregates.
    refresh_permit: Arc<Semaphore>,
    cached: Arc<CachedDay<I>>,
}

struct CachedDay<I> {
    /// The expiry time and the cached aggregates.
    aggregates: Mutex<Option<(I, Arc<DailyStats>)>>,
    /// The figures from the records that have been read so far.
    recorded: Mutex<(AgentsToday, CsatScores)>,
}

impl<I> Default for DailyStatsCache<I> {
    fn default() -> Self {
        let cached = CachedDay { aggregates: Mutex::default(), recorded: Mutex::default() };
        Self { refresh_permit: Arc::new(Semaphore::new(1)), cached: Arc::new(cached) }
    }
}

impl<I: Copy + Ord> DailyStatsCache<I> {
    fn fresh_at(&self, now: I) -> Option<Arc<DailyStats>> {
        let sums = self.cached.aggregates.lock().unwrap_or_else(PoisonError::into_inner);
        sums.as_ref().filter(|(until, _)| now < *until).map(|(_, day)| day.clone())
    }
}

/// The counters of one or several agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct AgentTotals {
    agents: u64,
    handled: u64,
    handling_ms: u64,
    breaks_ms: u64,
    /// Number of CSAT scores.
    score_count: u64,
    score_sum: u64,
}

impl AgentTotals {
    /// Sets the handling counters from an agent's live counters.
    fn set_handling(&mut self, today: &AgentCounters) {
        self.handled = today.handled.into();
        self.handling_ms = today.talk_ms + today.hold_ms + today.wrap_up_ms;
    }

    fn merge(&mut self, other: Self) {
        let Self { agents, handled, handling_ms, breaks_ms, score_count, score_sum } = other;
        self.agents += agents;
        self.handled += handled;
        self.handling_ms += handling_ms;
        self.breaks_ms += breaks_ms;
        self.score_count += score_count;
        self.score_sum += score_sum;
    }

    fn wire_numbers(self) -> Numbers {
        let each = |sum: u64| mean(sum, self.agents).unwrap_or_default();
        Numbers {
            handled: each(self.handled) as u32,
            average_ms: mean(self.handling_ms, self.handled),
            breaks_ms: each(self.breaks_ms),
            csat: mean(self.score_sum, self.score_count).map(|score| score as u32),
        }
    }
}

/// Adds an agent's outbound conversations to the counters that [`AgentTotals`] reads.
fn with_outbound(mut today: AgentCounters, outbound: Option<OutgoingCounters>) -> AgentCounters {
    let outbound = outbound.unwrap_or_default();
    today.handled += outbound.reached;
    today.talk_ms += outbound.handling_ms;
    today
}

fn mean(sum: u64, count: u64) -> Option<u64> {
    (sum + count / 2).checked_div(count)
}

#[derive(Default)]
struct DailyStats {
    agents: BTreeMap<AgentId, AgentTotals>,
    /// Totals of the agents who serve each set of queues.
    teams: BTreeMap<Vec<QueueId>, AgentTotals>,
    /// Whether records may be missing.
    incomplete: bool,
}

impl DailyStats {
    /// Aggregates the statistics of the agents who were present today. `work_reasons` lists the
    /// break reasons that count as work.
    fn aggregate(
        board: &Board,
        mut rows: BTreeMap<String, Row>,
        work_reasons: &BTreeSet<String>,
        csat_scores: &CsatScores,
    ) -> Self {
        let mut day = Self::default();
        let is_break =
            |reason: &str| !NON_BREAK_REASONS.contains(&reason) && !work_reasons.contains(reason);
        for agent in board.agents() {
            let Some(row) = rows.remove(agent.id().as_str()) else { continue };
            let breaks = row.not_ready.iter().filter(|(reason, _)| is_break(reason));
            let breaks_ms = breaks.map(|(_, time)| time.0).sum();
            let mut sums = AgentTotals { agents: 1, breaks_ms, ..AgentTotals::default() };
            let live = board.agent_row(agent);
            sums.set_handling(&with_outbound(live.metrics.today, live.outgoing.map(|it| it.today)));
            day.agents.insert(agent.id().clone(), sums);
        }
        for (agent, score) in csat_scores.iter() {
            if let Some(sums) = day.agents.get_mut(agent) {
                sums.score_count += 1;
                sums.score_sum += u64::from(score);
            }
        }
        for agent in board.agents() {
            if let Some(sums) = day.agents.get(agent.id()) {
                day.teams.entry(queues_of(agent)).or_default().merge(*sums);
            }
        }
        day
    }

    fn of(&self, agent: &AgentId, queues: &[QueueId], today: &AgentCounters) -> api::Day {
        let found = self.agents.get(agent);
        let mut own = found.copied().unwrap_or(AgentTotals { agents: 1, ..AgentTotals::default() });
        own.set_handling(today);
        let mut team = AgentTotals::default();
        for (served, sums) in &self.teams {
            if served.iter().any(|queue| queues.contains(queue)) {
                team.merge(*sums);
            }
        }
        let has_others = team.agents > u64::from(found.is_some());
        api::Day {
            own: Some(own.wire_numbers()),
            team: has_others.then(|| team.wire_numbers()),
            incomplete: self.incomplete,
        }
    }
}

fn queues_of(agent: &Agent) -> Vec<QueueId> {
    let mut queues: Vec<_> = agent.queues().iter().map(|served| served.queue.clone()).collect();
    queues.sort();
    queues
}

impl<RT: AsyncRuntime> WorkspaceService<RT> {
    pub(super) async fn daily_stats(&self, agent: AgentId) -> Result<api::Day, Status> {
        let day = self.today().await?;
        let view = self.reads.node().state().view();
        let centre = view.centre();
        let found = centre.agent(&agent);
        let found = found.ok_or_else(|| not_found_status("agent", agent.as_str()))?;
        let counted = found.metrics.at(centre.now(), centre.settings()).today;
        let outbound =
            found.outgoing.as_ref().map(|it| it.at(centre.now(), centre.settings()).today);
        let counted = with_outbound(counted, outbound);
        Ok(day.of(&agent, &queues_of(found), &counted))
    }

    async fn today(&self) -> Result<Arc<DailyStats>, Status> {
        if let Some(day) = self.stats_cache.fresh_at(RT::Instant::now()) {
            return Ok(day);
        }
        let turn = self.stats_cache.refresh_permit.clone().acquire_owned().await;
        // The semaphore is never closed.
        let turn = turn.map_err(errors::internal)?;
        let now = RT::Instant::now();
        if let Some(day) = self.stats_cache.fresh_at(now) {
            return Ok(day);
        }
        let is_partial = self.reads.incomplete_since().is_some();
        let (fork, is_work) = {
            let view = self.reads.node().state().view();
            let centre = view.centre();
            let choices = centre.codes().map(|choice| &choice.config);
            let is_work = choices.filter(|choice| choice.is_work);
            let is_work: BTreeSet<_> = is_work.map(|choice| choice.id.to_string()).collect();
            (StateFork::of(centre), is_work)
        };
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        let cached = self.stats_cache.cached.clone();
        // This runs to completion even if the caller disconnects, so that the next caller finds the
        // result cached.
        let added = RT::spawn_blocking(move || {
            let recent = state.recent_records();
            let mut recorded = cached.recorded.lock().unwrap_or_else(PoisonError::into_inner);
            let (agents, scores) = &mut *recorded;
            let (rows, incomplete) = agents.refresh(&fork, &records, &recent)?;
            let start = fork.settings.day_start(fork.now);
            scores.refresh(start, &records, &recent).map_err(|error| unreadable_error(&error))?;
            let day = DailyStats::aggregate(&fork.board, rows, &is_work, scores);
            let day = Arc::new(DailyStats { incomplete: incomplete || is_partial, ..day });
            let mut sums = cached.aggregates.lock().unwrap_or_else(PoisonError::into_inner);
            *sums = Some((now + CACHE_TTL, day.clone()));
            drop(turn);
            Ok::<_, Status>(day)
        });
        added.await.map_err(errors::internal)?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn totals(handled: u64, handling_ms: u64) -> AgentTotals {
        AgentTotals { agents: 1, handled, handling_ms, ..AgentTotals::default() }
    }

    #[test]
    fn team_counts_each_agent_sharing_a_queue_once() {
        let queue = |id: &str| QueueId::new(id).unwrap();
        let agent = |id: &str| AgentId::new(id).unwrap();
        let (billing, sales, chats) = (queue("billing"), queue("sales"), queue("chats"));
        let mut others = totals(30, 9_000);
        others.merge(AgentTotals { score_count: 2, score_sum: 181, ..totals(11, 900) });
        let day = DailyStats {
            agents: [(agent("anna"), totals(10, 1_000))].into(),
            teams: [
                (vec![billing.clone(), sales.clone()], others),
                (vec![billing.clone()], totals(10, 1_000)),
                (vec![chats.clone()], totals(99, 99)),
            ]
            .into(),
            incomplete: true,
        };
        let inbound = AgentCounters { handled: 9, talk_ms: 700, ..AgentCounters::default() };
        let outbound = OutgoingCounters { calls: 5, reached: 2, handling_ms: 300, talk_ms: 200 };
        let today = with_outbound(inbound, Some(outbound));
        let response = day.of(&agent("anna"), &[billing, sales], &today);
        let own = Numbers { handled: 11, average_ms: Some(91), breaks_ms: 0, csat: None };
        assert_eq!(response.own, Some(own), "the handled count reflects the current state");
        let team = Numbers { handled: 17, average_ms: Some(214), breaks_ms: 0, csat: Some(91) };
        assert_eq!((response.team, response.incomplete), (Some(team), true));
        assert_eq!(day.of(&agent("anna"), &[], &today).team, None);
        let new = day.of(&agent("ihor"), &[chats], &AgentCounters::default());
        assert_eq!(new.own, Some(Numbers::default()));
        assert!(new.team.is_some());
    }
}
