//! Rebalancing recommendations, and the preview and application of one option.

use client::rebalancing::{Rebalancing, RebalancingOption};
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::api::v1::rebalancing_action::Kind;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::config_command::Command;
use proto::stored::v1::workforce_command::{self, Reroute, RestoreRouting};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::planning::simulate;
use super::supervision::{Grades, required_reason};
use crate::cluster::administration::wrap_config_command;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::docs::{LIVE_STATUSES, SUPERVISOR_ROLES};
use crate::routing::{Access, Change, Json, ResourceId, Route};
use crate::views::{self, AsOf, Grade};

const DETAILS: &str = "Requires a reading role without a scope. The node simulates the next minutes \
                       with and without each option, which can take a few seconds. To apply an \
                       option, preview it first.";
const PREVIEW_DETAILS: &str = "Requires a reading role without a scope, and changes nothing. Apply \
                               a move or a return with `move` or `move-back` for each of `moves`, \
                               and the other actions with `reroute`.";
const QUEUE: Parameter =
    Parameter::text("queue", "Recommend actions for this queue instead of the worst one.");

/// A way to give a queue more capacity.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct RebalancingAction {
    action: ActionKind,
    /// The queue that gains capacity.
    queue: String,
    /// The agents of a move or a return, at most 500.
    #[serde(default)]
    agents: Vec<String>,
    /// For an overflow, the queue whose agents help.
    helper: Option<String>,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
#[schemars(inline)]
enum ActionKind {
    Move,
    Return,
    Widen,
    Overflow,
}

/// An action's predicted outcome, and the changes that apply it.
#[derive(Debug, Serialize, JsonSchema)]
struct RebalancingPreview {
    option: RebalancingOption,
    /// The period from now that the prediction covers.
    horizon_ms: u64,
    /// One entry per agent of a move or a return.
    moves: Vec<PlannedMove>,
}

/// The arguments of one agent's `move` or `move-back`.
#[derive(Debug, Serialize, JsonSchema)]
struct PlannedMove {
    agent: String,
    /// All queues that the agent will serve, each with a grade; null for a return.
    queues: Option<Grades>,
    revision: Option<u64>,
}

impl PlannedMove {
    fn of(command: Command) -> Option<Self> {
        match command {
            Command::MoveAgent(to) => {
                let grades = to.queues.into_iter().map(|it| (it.queue, Grade(it.grade)));
                Some(Self {
                    agent: to.agent,
                    queues: Some(grades.collect()),
                    revision: to.expected,
                })
            }
            Command::EndMove(end) => {
                Some(Self { agent: end.agent, queues: None, revision: end.expected })
            }
            _ => None,
        }
    }
}

/// A change to a queue's routing steps.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct Rerouting {
    /// The queue whose agents also get the waiting contacts. If null, the contacts are offered to
    /// all sites immediately instead.
    helper: Option<String>,
    /// Expected revision of the queue.
    revision: u64,
    /// The time after which the routing is restored, which needs feature level 6. If null, the change
    /// is permanent.
    for_ms: Option<u64>,
    /// Reason for the audit log.
    reason: String,
}

/// The end of a temporary change to a queue's routing.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct RoutingRestoration {
    /// Reason for the audit log.
    reason: String,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/rebalancing", Access::KeyOrSession, show)
            .calls("Workforce/GetRebalancing")
            .historical()
            .with_docs("getRebalancing", "Recommend how to rebalance agents and queues", DETAILS)
            .with_parameters(&[QUEUE])
            .with_response::<AsOf<Rebalancing>>(LIVE_STATUSES),
        Route::post("/v1/rebalancing/preview", Access::KeyOrSession, preview)
            .calls("Workforce/GetRebalancing")
            .historical()
            .with_docs("previewRebalancing", "Predict the outcome of one action", PREVIEW_DETAILS)
            .with_body::<RebalancingAction>()
            .with_response::<RebalancingPreview>(&[(200, "The prediction.")]),
        Route::action("/v1/queues/{queue}/reroute", reroute)
            .calls("Administration/Configure")
            .historical()
            .with_docs("rerouteQueue", "Apply a `widen` or `overflow` option", SUPERVISOR_ROLES)
            .with_body::<Rerouting>(),
        Route::action("/v1/queues/{queue}/restore-routing", restore_routing)
            .calls("Workforce/Submit")
            .historical()
            .with_docs("restoreQueueRouting", "End a temporary `reroute`", SUPERVISOR_ROLES)
            .with_body::<RoutingRestoration>(),
    ]
}

async fn show(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let queue = query.text("queue").map(str::to_owned);
    let request = api::GetRebalancingRequest { queue, temporary: true, ..Default::default() };
    let response = simulate(&context, request).await?;
    Ok(ok(&views::as_of(Rebalancing::from(&response), response.freshness.as_ref())))
}

async fn preview(
    context: RequestContext,
    Json(action): Json<RebalancingAction>,
) -> Result<Response<Body>, Problem> {
    let (option, horizon_ms) = assess(&context, action, true).await?;
    Ok(ok(&RebalancingPreview {
        option: (&option).into(),
        horizon_ms,
        moves: config_commands(option).filter_map(PlannedMove::of).collect(),
    }))
}

async fn reroute(
    context: RequestContext,
    ResourceId(queue): ResourceId,
    Change(idempotency, rerouting): Change<Rerouting>,
) -> Result<Response<Body>, Problem> {
    let Rerouting { helper, revision, for_ms, reason } = rerouting;
    let reason = required_reason(reason)?;
    if let Some(duration_ms) = for_ms {
        let reroute = Reroute { queue, helper, duration_ms, expected: Some(revision) };
        let command = wrap_workforce_command(workforce_command::Command::Reroute(reroute));
        return context.submit_change(&idempotency, reason, command).await;
    }
    // A retry needs no second simulation.
    if context.first_outcome(&idempotency).await?.is_some() {
        return Ok(ok(&DONE));
    }
    let action = if helper.is_some() { ActionKind::Overflow } else { ActionKind::Widen };
    let action = RebalancingAction { action, queue, agents: Vec::new(), helper };
    let (option, _) = assess(&context, action, false).await?;
    let Some(Command::PutQueue(mut put)) = config_commands(option).next() else {
        return Err(no_option());
    };
    // A lagging node derives the change from an earlier revision, which must not be written back.
    put.expected = put.expected.min(Some(revision));
    context.submit_change(&idempotency, reason, wrap_config_command(Command::PutQueue(put))).await
}

async fn restore_routing(
    context: RequestContext,
    ResourceId(queue): ResourceId,
    Change(idempotency, restoration): Change<RoutingRestoration>,
) -> Result<Response<Body>, Problem> {
    let reason = required_reason(restoration.reason)?;
    let command = workforce_command::Command::RestoreRouting(RestoreRouting { queue });
    context.submit_change(&idempotency, reason, wrap_workforce_command(command)).await
}

fn wrap_workforce_command(command: workforce_command::Command) -> Group {
    Group::Workforce(stored::WorkforceCommand { command: Some(command) })
}

/// Returns the assessment of `action`, and the period that it covers. With `temporary`, its change of
/// routing expires.
async fn assess(
    context: &RequestContext,
    RebalancingAction { action, queue, agents, helper }: RebalancingAction,
    temporary: bool,
) -> Result<(api::RebalancingOption, u64), Problem> {
    let kind = match action {
        ActionKind::Move => Kind::Move,
        ActionKind::Return => Kind::Return,
        ActionKind::Widen => Kind::Widen,
        ActionKind::Overflow => Kind::Overflow,
    };
    let (kind, helper) = (kind.into(), helper.unwrap_or_default());
    let action = Some(api::RebalancingAction { kind, queue, agents, helper, site: String::new() });
    let request = api::GetRebalancingRequest { action, temporary, ..Default::default() };
    let response = simulate(context, request).await?;
    Ok((response.options.into_iter().next().ok_or_else(no_option)?, response.horizon_ms))
}

fn config_commands(option: api::RebalancingOption) -> impl Iterator<Item = Command> {
    option.commands.into_iter().filter_map(|command| match command.command? {
        Group::Config(stored::ConfigCommand { command }) => command,
        _ => None,
    })
}

fn no_option() -> Problem {
    Problem::new(StatusCode::BAD_GATEWAY, "node-failed", "the node did not assess the action")
}
