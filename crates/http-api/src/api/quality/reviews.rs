//! Reads of reviews. They are linearizable, so that a page shows the action that it has just sent.

use client::labels::{all, review_kind, review_status};
use hyper::Response;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::cards::ScoreCard;
use super::review_view::{Review, ReviewComment};
use super::{FILTERS, REVIEW_READER_ROLES, parse_filter, parse_review_id};
use crate::cluster::request_context::RequestContext;
use crate::protocol::pagination::invalid_cursor;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{CURSOR, LIMIT, LIVE_STATUSES};
use crate::routing::{Access, ResourceId, Route};
use crate::views::{self, AsOf, Page};

/// The largest page of reviews that a node returns.
const PAGE_SIZE_MAX: u32 = 500;

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct Reviews {
    /// Newest first.
    reviews: Vec<Review>,
    /// Whether closed reviews may be missing.
    incomplete: bool,
}

/// A review with its card, its comments, and the actions that the caller can take.
#[derive(Serialize, JsonSchema)]
struct ReviewDetails {
    review: Review,
    card: ScoreCard,
    /// Oldest first.
    comments: Vec<ReviewComment>,
    /// Whether the contact was erased or has expired, and the comments with it.
    contact_removed: bool,
    /// The principals who have scored, even if their evaluations are hidden.
    reviewers: Vec<String>,
    /// For a calibration with visible evaluations, one entry per item.
    agreement: Vec<ItemAgreement>,
    can_score: bool,
    can_dispute: bool,
    can_resolve: bool,
    can_close: bool,
}

/// How far a calibration's reviewers agree on an item.
#[derive(Serialize, JsonSchema)]
struct ItemAgreement {
    item: String,
    /// Number of reviewers who gave the most common answer.
    agreeing: u32,
    /// Number of reviewers.
    total: u32,
}

pub(super) fn routes() -> Vec<Route> {
    let list_parameters = [
        Parameter::text("contact", "Filter by contact."),
        Parameter::text("status", "Only these statuses, separated by commas."),
        Parameter::text("kind", "Only these kinds, separated by commas."),
        CURSOR,
        LIMIT,
    ];
    vec![
        Route::get("/v1/reviews", Access::KeyOrSession, list)
            .calls("Quality/ListReviews")
            .historical()
            .with_docs(
                "listReviews",
                "List the reviews of a period's contacts",
                REVIEW_READER_ROLES,
            )
            .with_parameters(&[FILTERS, &list_parameters].concat())
            .with_response::<Page<Reviews>>(LIVE_STATUSES),
        Route::get("/v1/reviews/{review}", Access::KeyOrSession, get)
            .calls("Quality/GetReview")
            .historical()
            .with_docs("getReview", "Get a review with its card and comments", REVIEW_READER_ROLES)
            .with_response::<AsOf<ReviewDetails>>(LIVE_STATUSES),
    ]
}

/// Parses the parameter `name` as comma-separated labels of a stored enum.
fn parse_labels<T: Copy + TryFrom<i32> + Into<i32>>(
    query: &Query,
    name: &str,
    label_of: fn(T) -> String,
) -> Result<Vec<i32>, Problem> {
    let parse = |label: &str| {
        all::<T>().find(|value| label_of(*value) == label).map(Into::into).ok_or_else(|| {
            let labels = all().map(label_of).collect::<Vec<_>>().join(", ");
            Problem::bad_request(format!("unknown {name} {label:?}: expected one of {labels}"))
        })
    };
    query.text(name).unwrap_or_default().split_terminator(',').map(parse).collect()
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let before = query.cursor().map(|cursor| cursor.parse().map_err(|_| invalid_cursor(cursor)));
    let request = api::ListReviewsRequest {
        linearizable: true,
        statuses: parse_labels(&query, "status", review_status)?,
        kinds: parse_labels(&query, "kind", review_kind)?,
        limit: query.limit()?.min(PAGE_SIZE_MAX),
        before: before.transpose()?,
        filter: Some(parse_filter(&context, &query).await?),
    };
    let page = context.query(request).await?;
    let reviews = page.reviews.into_iter().map(Into::into).collect();
    let body = Reviews { reviews, incomplete: page.incomplete };
    Ok(ok(&views::page(body, page.next.map(|id| id.to_string()), page.freshness.as_ref())))
}

async fn get(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let request = api::GetReviewRequest { linearizable: true, id: parse_review_id(&id)? };
    let found = context.query(request).await?;
    let agreement =
        |api::ItemAgreement { item, agreeing, total }| ItemAgreement { item, agreeing, total };
    let details = ReviewDetails {
        review: found.review.unwrap_or_default().into(),
        card: found.card.unwrap_or_default().into(),
        comments: found.comments.into_iter().map(Into::into).collect(),
        contact_removed: found.contact_removed,
        reviewers: found.reviewers,
        agreement: found.agreement.into_iter().map(agreement).collect(),
        can_score: found.can_score,
        can_dispute: found.can_dispute,
        can_resolve: found.can_resolve,
        can_close: found.can_close,
    };
    Ok(ok(&views::as_of(details, found.freshness.as_ref())))
}
