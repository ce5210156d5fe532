//! Today's statistics for an agent and for the colleagues who serve the same queues.
//!
//! Break times and CSAT scores come from the records. They are aggregated for all agents at once
//! and cached briefly. The agent's own handling counters are always current.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use acd::agent::Agent;
use acd::board::Board;
use acd::ids::{AgentId, QueueId};
use acd::metrics::AgentCounters;
use acd::report::Row;
use openraft_rt::{AsyncRuntime, Instant as _};
use proto::api::v1 as api;
use proto::api::v1::day::Numbers;
use tokio::sync::Semaphore;
use tonic::Status;

use super::SeatService;
use super::opinions::Opinions;
use crate::api::lacking::unreadable;
use crate::api::reads::report::AgentsToday;

/// How long the aggregates are cached. Computing them takes about 0.3 s of CPU time with 2,500
/// agents.
const CACHE_TTL: Duration = Duration::from_secs(30);
/// Not-ready reasons that the agent did not choose and that do not count as breaks.
const NON_BREAK_REASONS: [&str; 4] = ["logged-in", "rona", "phone-off", "other-call"];

/// Cache of today's agent statistics.
pub(super) struct Days<I> {
    /// Held by the task that recomputes the aggregates.
    turn: Arc<Semaphore>,
    kept: Arc<CachedDay<I>>,
}

struct CachedDay<I> {
    /// The expiry time and the cached aggregates.
    sums: Mutex<Option<(I, Arc<Day>)>>,
    opinions: Mutex<Opinions>,
}

impl<I> Default for Days<I> {
    fn default() -> Self {
        let kept = CachedDay { sums: Mutex::default(), opinions: Mutex::default() };
        Self { turn: Arc::new(Semaphore::new(1)), kept: Arc::new(kept) }
    }
}

impl<I: Copy + Ord> Days<I> {
    fn fresh_at(&self, now: I) -> Option<Arc<Day>> {
        let sums = self.kept.sums.lock().unwrap_or_else(PoisonError::into_inner);
        sums.as_ref().filter(|(until, _)| now < *until).map(|(_, day)| day.clone())
    }
}

/// The counters of one or several agents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
struct Sums {
    agents: u64,
    handled: u64,
    handling_ms: u64,
    breaks_ms: u64,
    /// Number of CSAT scores.
    scored: u64,
    score: u64,
}

impl Sums {
    /// Sets the handling counters from an agent's live counters.
    fn handle(&mut self, today: &AgentCounters) {
        self.handled = today.handled.into();
        self.handling_ms = today.talk_ms + today.hold_ms + today.wrap_up_ms;
    }

    fn merge(&mut self, other: Self) {
        let Self { agents, handled, handling_ms, breaks_ms, scored, score } = other;
        self.agents += agents;
        self.handled += handled;
        self.handling_ms += handling_ms;
        self.breaks_ms += breaks_ms;
        self.scored += scored;
        self.score += score;
    }

    fn numbers(self) -> Numbers {
        let each = |sum: u64| mean(sum, self.agents).unwrap_or_default();
        Numbers {
            handled: each(self.handled) as u32,
            average_ms: mean(self.handling_ms, self.handled),
            breaks_ms: each(self.breaks_ms),
            csat: mean(self.score, self.scored).map(|score| score as u32),
        }
    }
}

fn mean(sum: u64, count: u64) -> Option<u64> {
    (sum + count / 2).checked_div(count)
}

#[derive(Default)]
struct Day {
    agents: BTreeMap<AgentId, Sums>,
    /// Totals of the agents who serve each set of queues.
    teams: BTreeMap<Vec<QueueId>, Sums>,
    /// Whether records may be missing.
    incomplete: bool,
}

impl Day {
    /// Aggregates the agents who were present today. `is_work` lists the break reasons that count
    /// as work.
    fn add_up(
        board: &Board,
        mut rows: BTreeMap<String, Row>,
        is_work: &BTreeSet<String>,
        opinions: &Opinions,
    ) -> Self {
        let mut day = Self::default();
        let is_break =
            |reason: &str| !NON_BREAK_REASONS.contains(&reason) && !is_work.contains(reason);
        for agent in board.agents() {
            let Some(row) = rows.remove(agent.id().as_str()) else { continue };
            let breaks = row.not_ready.iter().filter(|(reason, _)| is_break(reason));
            let breaks_ms = breaks.map(|(_, time)| time.0).sum();
            let mut sums = Sums { agents: 1, breaks_ms, ..Sums::default() };
            sums.handle(&board.agent_row(agent).metrics.today);
            day.agents.insert(agent.id().clone(), sums);
        }
        for (agent, score) in opinions.iter() {
            if let Some(sums) = day.agents.get_mut(agent) {
                sums.scored += 1;
                sums.score += u64::from(score);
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
        let known = self.agents.get(agent);
        let mut own = known.copied().unwrap_or(Sums { agents: 1, ..Sums::default() });
        own.handle(today);
        let mut team = Sums::default();
        for (served, sums) in &self.teams {
            if served.iter().any(|queue| queues.contains(queue)) {
                team.merge(*sums);
            }
        }
        let has_others = team.agents > u64::from(known.is_some());
        api::Day {
            own: Some(own.numbers()),
            team: has_others.then(|| team.numbers()),
            incomplete: self.incomplete,
        }
    }
}

fn queues_of(agent: &Agent) -> Vec<QueueId> {
    let mut queues: Vec<_> = agent.queues().iter().map(|served| served.queue.clone()).collect();
    queues.sort();
    queues
}

impl<RT: AsyncRuntime> SeatService<RT> {
    pub(super) async fn day(&self, agent: AgentId) -> Result<api::Day, Status> {
        let day = self.today().await?;
        let view = self.reads.node().state().view();
        let centre = view.centre();
        let known = centre.agent(&agent);
        let known = known.ok_or_else(|| Status::not_found(format!("there is no agent {agent}")))?;
        let counted = known.metrics.at(centre.now(), centre.settings()).today;
        Ok(day.of(&agent, &queues_of(known), &counted))
    }

    async fn today(&self) -> Result<Arc<Day>, Status> {
        if let Some(day) = self.days.fresh_at(RT::Instant::now()) {
            return Ok(day);
        }
        let turn = self.days.turn.clone().acquire_owned().await;
        // The semaphore is never closed.
        let turn = turn.map_err(|error| Status::internal(error.to_string()))?;
        let now = RT::Instant::now();
        if let Some(day) = self.days.fresh_at(now) {
            return Ok(day);
        }
        let is_partial = self.reads.incomplete_since().is_some();
        let (board, asked, is_work, start) = {
            let view = self.reads.node().state().view();
            let centre = view.centre();
            let choices = centre.choices().map(|choice| &choice.config);
            let is_work = choices.filter(|choice| choice.is_work);
            let is_work: BTreeSet<_> = is_work.map(|choice| choice.id.to_string()).collect();
            let start = centre.settings().day_start(centre.now());
            (centre.board(), AgentsToday::of(centre), is_work, start)
        };
        let (records, state) = (self.records.clone(), self.reads.node().state().clone());
        let kept = self.days.kept.clone();
        // This runs to completion even if the caller disconnects, so that the next caller finds the
        // result cached.
        let added = RT::spawn_blocking(move || {
            let recent = state.recent_records();
            let (rows, incomplete) = asked.add_up(&records, &recent)?;
            let mut opinions = kept.opinions.lock().unwrap_or_else(PoisonError::into_inner);
            opinions.read(start, &records, &recent).map_err(|error| unreadable(&error))?;
            let day = Day::add_up(&board, rows, &is_work, &opinions);
            let day = Arc::new(Day { incomplete: incomplete || is_partial, ..day });
            let mut sums = kept.sums.lock().unwrap_or_else(PoisonError::into_inner);
            *sums = Some((now + CACHE_TTL, day.clone()));
            drop(turn);
            Ok::<_, Status>(day)
        });
        added.await.map_err(|error| Status::internal(error.to_string()))?
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sums(handled: u64, handling_ms: u64) -> Sums {
        Sums { agents: 1, handled, handling_ms, ..Sums::default() }
    }

    #[test]
    fn team_counts_each_agent_sharing_a_queue_once() {
        let queue = |id: &str| QueueId::new(id).unwrap();
        let agent = |id: &str| AgentId::new(id).unwrap();
        let (billing, sales, chats) = (queue("billing"), queue("sales"), queue("chats"));
        let mut others = sums(30, 9_000);
        others.merge(Sums { scored: 2, score: 181, ..sums(11, 900) });
        let day = Day {
            agents: [(agent("anna"), sums(10, 1_000))].into(),
            teams: [
                (vec![billing.clone(), sales.clone()], others),
                (vec![billing.clone()], sums(10, 1_000)),
                (vec![chats.clone()], sums(99, 99)),
            ]
            .into(),
            incomplete: true,
        };
        let today = AgentCounters { handled: 11, talk_ms: 1_000, ..AgentCounters::default() };
        let told = day.of(&agent("anna"), &[billing, sales], &today);
        let own = Numbers { handled: 11, average_ms: Some(91), breaks_ms: 0, csat: None };
        assert_eq!(told.own, Some(own), "the handled count reflects the current state");
        let team = Numbers { handled: 17, average_ms: Some(214), breaks_ms: 0, csat: Some(91) };
        assert_eq!((told.team, told.incomplete), (Some(team), true));
        assert_eq!(day.of(&agent("anna"), &[], &today).team, None);
        let new = day.of(&agent("ihor"), &[chats], &AgentCounters::default());
        assert_eq!(new.own, Some(Numbers::default()));
        assert!(new.team.is_some());
    }
}
