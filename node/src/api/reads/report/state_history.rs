//! Agent state history: when an agent was ready or not, why, and who set the state.

use std::ops::Range;
use std::sync::Arc;

use acd::agent::{Agent, StatePeriod};
use acd::codec::agent_record_to_stored;
use acd::ids::{AgentId, PrincipalId};
use acd::record::{AgentRecord, Record};
use acd::time::LogTime;
use openraft_rt::AsyncRuntime;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use storage::StorageError;
use storage::records::{LoggedRecord, RecordStore, SearchKey};
use tonic::Status;

use crate::api::reads::service::pagination::{Page, PageRequest, read_page, refused};
use crate::api::reads::service::{ReadsService, Viewer, malformed, not_found_status, page_rows};

/// Returns an agent's current state as if it ended at `now`, or `None` if the agent is not logged
/// in.
pub(crate) fn current_state_record(agent: &Agent, now: LogTime) -> Option<AgentRecord> {
    let StatePeriod { state, site, began: started, set_by, .. } = agent.stretch.as_deref()?.clone();
    Some(AgentRecord { agent: agent.id().clone(), site, state, began: started, ended: now, set_by })
}

/// Returns a page of an agent's finished states that overlap `time`.
fn past_states(
    records: &RecordStore,
    recent: &[Arc<LoggedRecord>],
    agent: &AgentId,
    time: &Range<LogTime>,
    limit: usize,
    after: Option<String>,
) -> Result<Page<stored::AgentRecord>, StorageError> {
    // A state is recorded when it ends, which may be after the period.
    let (by, from, to) = (SearchKey::States(agent.clone()), time.start, LogTime(u64::MAX));
    let wanted = PageRequest { by, from, to, limit, after, newest_first: false };
    let mut is_behind = false;
    let pick = |logged: &LoggedRecord| match &logged.record {
        Record::Agent(state) if state.agent == *agent => {
            is_behind |= state.began >= time.end;
            let is_in = !is_behind && state.ended > time.start;
            is_in.then(|| agent_record_to_stored(state))
        }
        _ => None,
    };
    let (states, next) = read_page(records, recent, wanted, pick)?;
    // Once a state starts after the period, all later states do too.
    Ok((states, next.filter(|_| !is_behind)))
}

impl<RT: AsyncRuntime> ReadsService<RT> {
    pub(crate) async fn agent_states(
        &self,
        caller: &PrincipalId,
        request: api::ListAgentStatesRequest,
    ) -> Result<api::ListAgentStatesResponse, Status> {
        let agent = AgentId::new(&request.agent).map_err(malformed)?;
        let time = LogTime(request.from_ms)..LogTime(request.to_ms.unwrap_or(u64::MAX));
        let limit = page_rows(request.page_size)?;
        let is_first = request.after.is_none();
        let is_partial = self.is_incomplete_before(time.end);
        let (records, state) = (self.records.clone(), self.node.state().clone());
        let scan = self.scan(
            Viewer::Caller(caller),
            request.linearizable,
            |centre, scope| {
                let found = centre.agent(&agent);
                // An agent removed from the roster belongs to no team.
                if !scope.is_everything() && !found.is_some_and(|agent| scope.has_agent(agent)) {
                    return Err(not_found_status("agent", agent.as_str()));
                }
                let present = found.and_then(|agent| current_state_record(agent, centre.now()));
                let present = present.filter(|present| present.began < time.end);
                Ok((found.is_some(), present, agent, time))
            },
            move |_, _, (agent_exists, present, agent, time)| {
                // Fetch these before reading the disk, so that no state is missed in between.
                let recent = state.recent_records();
                let incomplete =
                    is_partial || records.may_be_incomplete(&(time.start..LogTime(u64::MAX)));
                let page = past_states(&records, &recent, &agent, &time, limit, request.after);
                (agent_exists, present, incomplete, page)
            },
        );
        let (freshness, (agent_exists, present, incomplete, page)) = scan.await?;
        let (states, next) = page.map_err(refused)?;
        if !agent_exists && is_first && states.is_empty() && next.is_none() {
            return Err(not_found_status("agent", &request.agent));
        }
        // The current state may have ended since the view was taken.
        let is_ongoing = |present: &AgentRecord| {
            next.is_none() && states.last().is_none_or(|last| last.began_ms < present.began.0)
        };
        let present = present.filter(is_ongoing).map(|present| stored::AgentRecord {
            ended_ms: freshness.now_ms,
            ..agent_record_to_stored(&present)
        });
        let freshness = Some(freshness);
        Ok(api::ListAgentStatesResponse { freshness, states, present, next, incomplete })
    }
}

#[cfg(test)]
mod tests {
    use acd::ids::SiteId;
    use acd::record::AgentState;

    use super::*;
    use crate::api::reads::service::testing::store_of;

    /// Returns an agent state record that spans one hour and is logged at its end.
    fn hour_state(index: u64, agent_id: &str) -> LoggedRecord {
        let (started, ended) = (LogTime(3_600_000 * (index - 1)), LogTime(3_600_000 * index));
        let (agent, site) = (AgentId::new(agent_id).unwrap(), SiteId::new("kyiv").unwrap());
        let state = AgentState::Ready;
        let record = AgentRecord { agent, site, state, began: started, ended, set_by: None };
        LoggedRecord {
            index,
            ordinal: 0,
            timestamp: ended,
            record: Record::Agent(Box::new(record)),
        }
    }

    #[test]
    fn period_includes_every_overlapping_state() {
        let all: Vec<_> =
            (1..=12).map(|n| hour_state(n, if n == 5 { "borys" } else { "anna" })).collect();
        let anna = AgentId::new("anna").unwrap();
        for on_disk in [0, 6, 12] {
            let (_dir, store) = store_of(&all[..on_disk]);
            let recent: Vec<_> = all[on_disk..].iter().cloned().map(Arc::new).collect();
            // From 02:30 to 07:30.
            let time = LogTime(9_000_000)..LogTime(27_000_000);
            for limit in [1, 2, 100] {
                let (mut found, mut after) = (Vec::new(), None);
                loop {
                    let page = past_states(&store, &recent, &anna, &time, limit, after);
                    let (states, next) = page.unwrap();
                    found.extend(states.iter().map(|state| state.ended_ms / 3_600_000));
                    if next.is_none() {
                        break;
                    }
                    after = next;
                }
                assert_eq!(found, [3, 4, 6, 7, 8], "{on_disk} on disk, {limit} per page");
            }
        }
    }
}
