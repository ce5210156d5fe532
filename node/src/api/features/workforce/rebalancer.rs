//! The leader's task that applies, assesses and reverts automatic moves.
//!
//! Decisions depend only on the replicated state and the records, so a new leader continues where the last one stopped.

use std::time::Duration;

use acd::command::Submission;
use acd::features::workforce::WorkforceCommand;
use openraft_rt::AsyncRuntime;
use workforce::rebalance::Situation;
use workforce::rebalance::automatic::{decide, observation, observation_start};

use super::inputs::Inputs;
use crate::node::{NORMAL_LAG_MAX, Node, Role};
use crate::submit::Answer;

const CHECK_INTERVAL: Duration = Duration::from_secs(15);
/// How often a node looks for lost and drained sites while rebalancing is automatic.
const SITE_POLL_INTERVAL: Duration = Duration::from_millis(2_500);

/// Runs until the future is dropped.
pub(super) async fn run<RT: AsyncRuntime>(node: Node<RT>) {
    let mut waited = Duration::ZERO;
    // The number of sites that were out of service when this node last found no command due.
    let mut known_outages = 0;
    loop {
        let pause =
            if count_outages(&node).is_some() { SITE_POLL_INTERVAL } else { CHECK_INTERVAL };
        RT::sleep(pause).await;
        waited += pause;
        let outages = count_outages(&node).unwrap_or(0);
        known_outages = known_outages.min(outages);
        if waited < CHECK_INTERVAL && outages == known_outages {
            continue;
        }
        waited = Duration::ZERO;
        let Some(inputs) = fork_if_due(&node) else { continue };
        // An error means that the node is shutting down.
        let Ok(Some(command)) = RT::spawn_blocking(move || next_command(&inputs)).await else {
            known_outages = outages;
            continue;
        };
        let submission = Submission::new(node.principal().clone(), command.into());
        let answer = node.router().call_local(&submission).await;
        if !matches!(answer, Answer::Committed { .. }) {
            known_outages = outages;
            tracing::warn!(?answer, "failed to commit an automatic move");
        }
    }
}

/// Returns the number of sites that are out of service, or `None` unless rebalancing is automatic.
fn count_outages<RT: AsyncRuntime>(node: &Node<RT>) -> Option<usize> {
    let view = node.state().view();
    let centre = view.centre();
    let is_automatic = centre.rebalancing_rules().is_some_and(|rules| rules.automatic);
    is_automatic.then(|| centre.tables().sites().filter(|site| site.state.is_out()).count())
}

/// Forks the state if this node leads, and rebalancing is automatic or a move is unfinished.
fn fork_if_due<RT: AsyncRuntime>(node: &Node<RT>) -> Option<Inputs> {
    let freshness = node.freshness();
    if freshness.role != Role::Leader || freshness.lag > NORMAL_LAG_MAX || !node.is_serving() {
        return None;
    }
    let view = node.state().view();
    let centre = view.centre();
    let has_work = centre.rebalancing_rules().is_some_and(|rules| rules.automatic)
        || centre.automatic_moves().iter().any(|it| it.reverted_ms.is_none() || !it.assessed);
    (has_work && centre.island().is_none() && !centre.is_replay())
        .then(|| Inputs::fork(node, centre))
}

/// Blocks.
fn next_command(inputs: &Inputs) -> Option<WorkforceCommand> {
    let since = observation_start(&inputs.board, &inputs.moves);
    let visits = inputs.work_closed_since(since);
    let warn = |error: &_| tracing::warn!(%error, "failed to read recent contacts for rebalancing");
    // Missing records would understate the demand.
    let visits = visits.inspect_err(warn).ok().filter(|_| !inputs.is_incomplete())?;
    let mut situation = Situation::observed_for(observation(&inputs.board), &inputs.board, visits);
    situation.reserve_for_campaigns(&inputs.campaign_queues);
    decide(&situation, inputs.rules.as_ref(), &inputs.moves)
}
