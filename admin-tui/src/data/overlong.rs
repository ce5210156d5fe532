//! Computes when an agent's activity becomes overlong, for nodes of earlier releases that do not
//! report it.

use acd::board::{ActivityBaseline, AgentActivity};
use acd::time::Millis;
use cli::Failure;
use cli::output::QueueMetrics;
use cli::status::AgentRow;
use proto::api::v1 as api;

/// Converts a snapshot's agents to rows.
///
/// # Errors
///
/// Fails if an agent lacks a required field.
pub(crate) fn rows(
    agents: Vec<api::AgentStatus>,
    queues: &[api::QueueStatus],
) -> Result<Vec<AgentRow>, Failure> {
    // Either field identifies a current node. Check both, since an agent with their own wrap-up
    // time may have no threshold although the queue has one.
    let is_reported = agents.iter().any(|one| one.long_from_ms.is_some() || one.options.is_some());
    let row = |agent: api::AgentStatus| {
        let row = AgentRow::of(agent)?;
        let long_from_ms = if is_reported { row.long_from_ms } else { long_from_ms(&row, queues) };
        Ok(AgentRow { long_from_ms, ..row })
    };
    agents.into_iter().map(row).collect()
}

fn long_from_ms(agent: &AgentRow, queues: &[api::QueueStatus]) -> Option<u64> {
    let activity =
        AgentActivity::ALL.into_iter().find(|activity| activity.word() == agent.doing)?;
    let stage = match activity {
        AgentActivity::Connecting => "accepted",
        AgentActivity::Ringing => "offered",
        AgentActivity::WrapUp => "wrap-up",
        _ => "connected",
    };
    let pace = || {
        let id = &agent.work.iter().find(|work| work.stage == stage)?.queue;
        queues.iter().find_map(|queue| {
            let config = queue.config.as_ref().filter(|config| config.id == *id)?;
            Some(ActivityBaseline {
                ring: Millis(config.offer_timeout_ms),
                connect: Millis(config.connect_timeout_ms),
                wrap_up: Millis(config.wrap_up_ms),
                today: *QueueMetrics::of(queue.metrics.clone()).today(),
            })
        })
    };
    Some(agent.doing_since_ms.saturating_add(activity.long_after(pace)?.0))
}
