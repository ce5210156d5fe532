//! Opening, scoring, disputing and closing reviews.

use std::sync::Arc;

use acd::reply::Reply;
use axum::handler::Handler;
use hyper::{Response, StatusCode};
use proto::stored::v1 as stored;
use proto::stored::v1::quality_command::{Close, Command, Dispute, Open, Resolve, Score};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::review_view::ReviewAnswer;
use super::{parse_review_id, wrap};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, Done, json_with_status};
use crate::routing::{Access, AppState, Change, Header, ResourceId, Route};

const REVIEWER_ROLES: &str = "Requires the supervisor role, and a review within the caller's \
                              scope. Recorded in the audit log, without answers and comments.";

/// A hand-picked review or a calibration. Neither counts in means.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewReview {
    /// A closed contact.
    contact: String,
    /// The agent to review. Defaults to the last agent who answered.
    agent: Option<String>,
    /// ID of the score card. Defaults to the card of the queue's policy.
    card: Option<String>,
    /// Whether several reviewers score the contact independently.
    #[serde(default)]
    calibration: bool,
    /// Reason for the audit log.
    reason: Option<String>,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct OpenedReview {
    id: u64,
}

/// A reviewer's answers and comments.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewEvaluation {
    /// One answer for each item of the review's card.
    answers: Vec<ReviewAnswer>,
    /// At most 50, with 16,000 bytes of text in total.
    #[serde(default)]
    comments: Vec<NewReviewComment>,
}

/// A comment on the whole contact, on an item, or on a moment of the recording.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewReviewComment {
    /// Plain text of 1 to 2,000 bytes.
    text: String,
    item: Option<String>,
    /// ID of the recording's part.
    part: Option<u64>,
    /// Position within that part.
    offset_ms: Option<u64>,
}

/// An agent's dispute of one item.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewDispute {
    /// An item that has less than its maximum points.
    item: String,
    /// At most 2,000 bytes.
    comment: Option<String>,
}

/// The decision of a dispute.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DisputeDecision {
    item: String,
    /// The corrected points, which must exceed the original points. Null rejects the dispute.
    points: Option<u32>,
    /// At most 2,000 bytes.
    comment: Option<String>,
}

#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ReviewClosure {
    /// Reason for the audit log.
    reason: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        action("/v1/reviews", open)
            .with_docs("openReview", "Open a review or a calibration of a contact", REVIEWER_ROLES)
            .with_body::<NewReview>()
            .with_response::<OpenedReview>(&[(201, "The review is pending.")]),
        action("/v1/reviews/{review}/score", score)
            .with_docs("scoreReview", "Score a pending review", REVIEWER_ROLES)
            .with_body::<NewEvaluation>(),
        action("/v1/reviews/{review}/dispute", dispute)
            .with_docs(
                "disputeReview",
                "Dispute an item of a review",
                "Requires the reviewed agent. Recorded in the audit log, without the comment.",
            )
            .with_body::<NewDispute>(),
        action("/v1/reviews/{review}/resolve", resolve)
            .with_docs(
                "resolveDispute",
                "Decide a dispute of another reviewer's score",
                REVIEWER_ROLES,
            )
            .with_body::<DisputeDecision>(),
        action("/v1/reviews/{review}/close", close)
            .with_docs(
                "closeReview",
                "Cancel a pending review, or end a calibration",
                REVIEWER_ROLES,
            )
            .with_body::<ReviewClosure>(),
    ]
}

fn action<T: 'static>(path: &'static str, handler: impl Handler<T, Arc<AppState>>) -> Route {
    Route::post(path, Access::KeyOrSession, handler)
        .calls("Quality/Submit")
        .with_header(Header::IDEMPOTENCY_KEY)
        .with_response::<Done>(&[(200, "Success.")])
}

async fn open(
    context: RequestContext,
    Change(idempotency, new): Change<NewReview>,
) -> Result<Response<Body>, Problem> {
    let NewReview { contact, agent, card, calibration, reason } = new;
    let command = Command::Open(Open { contact, agent, card, calibration, target: None });
    match context.commit(&idempotency, reason, wrap(command)).await?.reply {
        Reply::ReviewOpened { review: id } => {
            Ok(json_with_status(StatusCode::CREATED, &OpenedReview { id }))
        }
        _ => Err(Problem::new(
            StatusCode::BAD_GATEWAY,
            "node-failed",
            "the reply lacks the review's ID",
        )),
    }
}

async fn score(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, NewEvaluation { answers, comments }): Change<NewEvaluation>,
) -> Result<Response<Body>, Problem> {
    let answer = |ReviewAnswer { item, points }| stored::ReviewAnswer { item, points };
    let comment = |NewReviewComment { text, item, part, offset_ms }| stored::ReviewComment {
        text,
        item,
        part,
        offset_ms,
        ..Default::default()
    };
    let command = Command::Score(Score {
        review: parse_review_id(&id)?,
        answers: answers.into_iter().map(answer).collect(),
        comments: comments.into_iter().map(comment).collect(),
    });
    context.submit_change(&idempotency, None, wrap(command)).await
}

async fn dispute(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, NewDispute { item, comment }): Change<NewDispute>,
) -> Result<Response<Body>, Problem> {
    let (review, comment) = (parse_review_id(&id)?, comment.filter(|text| !text.is_empty()));
    let command = Command::Dispute(Dispute { review, item, comment });
    context.submit_change(&idempotency.admitting_agents(), None, wrap(command)).await
}

async fn resolve(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, DisputeDecision { item, points, comment }): Change<DisputeDecision>,
) -> Result<Response<Body>, Problem> {
    let (review, comment) = (parse_review_id(&id)?, comment.filter(|text| !text.is_empty()));
    let command = Command::Resolve(Resolve { review, item, points, comment });
    context.submit_change(&idempotency, None, wrap(command)).await
}

async fn close(
    context: RequestContext,
    ResourceId(id): ResourceId,
    Change(idempotency, ReviewClosure { reason }): Change<ReviewClosure>,
) -> Result<Response<Body>, Problem> {
    let command = Command::Close(Close { review: parse_review_id(&id)? });
    context.submit_change(&idempotency, reason, wrap(command)).await
}
