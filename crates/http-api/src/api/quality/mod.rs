//! Quality management: score cards, quality policies, reviews and mean scores.

mod actions;
mod cards;
mod policies;
mod report;
mod review_view;
mod reviews;

use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::quality_command::Command;

pub(super) use self::review_view::ReviewEvent;
use super::open_period::{FROM, TO};
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, no_content};
use crate::routing::Route;

const REVIEW_READER_ROLES: &str = "Requires one of these roles: viewer, supervisor, operator, \
                                   admin, gateway. Agents get their own scored reviews.";
const REASON: Parameter = Parameter::text("reason", "Reason for the audit log.");
/// The parameters that select reviews. The period refers to the time of the contact.
const FILTERS: &[Parameter] = &[
    FROM,
    TO,
    Parameter::text("agent", "Filter by the reviewed agent."),
    Parameter::text("team", "Filter by a current team of the reviewed agent."),
    Parameter::text("queue", "Filter by queue."),
    Parameter::text("card", "Filter by score card."),
];

pub(super) fn routes() -> Vec<Route> {
    [cards::routes(), policies::routes(), reviews::routes(), actions::routes(), report::routes()]
        .into_iter()
        .flatten()
        .collect()
}

async fn parse_filter(
    context: &RequestContext,
    query: &Query,
) -> Result<api::ReviewFilter, Problem> {
    let (from_ms, to_ms) = context.resolve_open_period(query).await?;
    let [agent, team, queue, card, contact] = ["agent", "team", "queue", "card", "contact"]
        .map(|name| query.text(name).map(str::to_owned));
    Ok(api::ReviewFilter { from_ms, to_ms, agent, team, queue, card, contact })
}

fn parse_review_id(text: &str) -> Result<u64, Problem> {
    text.parse().map_err(|_| Problem::bad_request(format!("{text:?} is not a review ID")))
}

/// Commits the deletion of a card or a policy.
async fn commit_deletion(
    context: &RequestContext,
    query: &Query,
    idempotency: &Idempotency,
    command: Command,
) -> Result<Response<Body>, Problem> {
    let committed = context.commit(idempotency, super::prompts::reason(query), wrap(command)).await;
    committed.map_err(Problem::for_removal_error)?;
    Ok(no_content())
}

fn wrap(command: Command) -> Group {
    Group::Quality(stored::QualityCommand { command: Some(command) })
}
