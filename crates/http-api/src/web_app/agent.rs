//! The routes of the agent workspace's session: its event stream, and the agent's actions.

use std::sync::Arc;

use axum::Extension;
use axum::extract::State;
use client::SessionSecret;
use hyper::{Response, StatusCode};

use super::actions::{AgentAction, TimedAction};
use super::calls;
use super::session::WorkspaceSessions;
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits;
use crate::protocol::parse::read_body;
use crate::protocol::permits::LimitReached;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::{Access, AppState, Route};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/seat/events", Access::User, stream_events)
            .calls("Desktop/Session")
            .with_parameters(&[Parameter::internal("session")]),
        Route::post("/seat/acts", Access::AgentSession, perform_action).calls("Desktop/Session"),
    ]
}

/// Opens the server-sent event stream of the signed-in agent's session. A reconnecting
/// workspace passes the epoch of its previous session in the `session` query parameter.
async fn stream_events(
    State(state): State<Arc<AppState>>,
    Extension(workspaces): Extension<Arc<WorkspaceSessions>>,
    Extension(secret): Extension<SessionSecret>,
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let before = Some(query.number("session")?).filter(|number| *number > 0);
    let agent = context.agent().await?;
    let permit = state.workspace_streams.acquire(&secret.public()).map_err(stream_limit_problem)?;
    let page_stream = workspaces.connect(&state.nodes, &agent, &secret, before).await?;
    Ok(page_stream.respond(permit))
}

pub(super) fn stream_limit_problem(full: LimitReached) -> Problem {
    let why = match full {
        LimitReached::PerHolder => {
            "this session has too many event streams: close some browser tabs"
        }
        LimitReached::Total => {
            "this gateway has reached its event stream limit: use another gateway"
        }
    };
    Problem::too_many_requests(why, limits::READ_PERMIT_TIMEOUT)
}

/// Parses an agent action, such as accept, hold or transfer, from `body` and submits it to the
/// cluster. Fails if the agent has no session on this gateway.
async fn perform_action(
    State(state): State<Arc<AppState>>,
    Extension(workspaces): Extension<Arc<WorkspaceSessions>>,
    context: RequestContext,
    body: Body,
) -> Result<Response<Body>, Problem> {
    let written = TimedAction::parse(&read_body(body).await?)?;
    let (ends, mut action) = (written.deadline()?, written.act);
    if let AgentAction::UsePhone { softphone: true, phone, site, .. } = &mut action {
        if phone.is_some() {
            return Err(Problem::bad_request("`phone` cannot be combined with `softphone`"));
        }
        // The page names a site if its softphone stream is on another gateway.
        if site.get_or_insert_with(|| state.nodes.site().to_owned()) == state.nodes.site() {
            state.softphone_server()?;
        }
        let agent = context.agent().await.map_err(Problem::for_user)?;
        *phone = Some(format!("{}{agent}", proto::SOFTPHONE_PREFIX));
    }
    // The workspace may have failed over from the gateway of the agent's own site.
    let [home, calls_from] = match action.depends_on_site() {
        true => {
            let person = context.current_user().await.map_err(Problem::for_user)?;
            calls::sites_of(&state.command_client(), &person.principal).await?
        }
        false => <[String; 2]>::default(),
    };
    let is_elsewhere = !calls_from.is_empty() && calls_from != state.nodes.site();
    let other_site = is_elsewhere.then_some(calls_from.as_str());
    let request = action.into_request(&home, &state.numbers, other_site)?;
    let outcome =
        workspaces.perform_action(&context.key.public(), request, ends).await.ok_or_else(|| {
            let why = "you have no agent session on this gateway: open /seat/events first";
            Problem::new(StatusCode::CONFLICT, "no-session", why)
        })?;
    outcome?;
    Ok(ok(&DONE))
}
