//! Score cards.

use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::quality_command::{Command, DeleteCard, PutCard};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{REASON, commit_deletion, wrap};
use crate::api::prompts::reason;
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, Done, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING, READER_ROLES};
use crate::routing::{Access, Change, Header, ResourceId, Route};
use crate::views::{self, Page};

const EDITOR_ROLES: &str =
    "Requires the supervisor or admin role without a scope. Recorded in the audit log.";

/// An evaluation form.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ScoreCard {
    id: String,
    name: String,
    /// When saving: the revision on which the edit is based, 0 for a new card, or null to
    /// overwrite any revision.
    revision: Option<u64>,
    /// 1 to 50 items, of which at least one has a weight and is not optional.
    items: Vec<ScoreItem>,
}

/// One criterion of a score card.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ScoreItem {
    id: String,
    name: String,
    /// Relative weight, from 1 to 100. A critical item may have 0.
    weight: u32,
    /// Whether 0 points make the whole score 0.
    #[serde(default)]
    critical: bool,
    /// Whether "not applicable" is a valid answer.
    #[serde(default)]
    optional: bool,
    /// 2 to 11 choices in ascending order of points, starting at 0. Empty means no (0) or yes (1).
    #[serde(default)]
    choices: Vec<ScoreChoice>,
}

/// A possible answer to an item.
#[derive(Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ScoreChoice {
    name: String,
    /// From 0 to 100.
    points: u32,
}

impl From<stored::ScoreCard> for ScoreCard {
    fn from(stored::ScoreCard { id, name, items, revision }: stored::ScoreCard) -> Self {
        let choice = |stored::ScoreChoice { name, points }| ScoreChoice { name, points };
        let item = |stored::ScoreItem { id, name, weight, critical, optional, choices }| {
            let choices = choices.into_iter().map(choice).collect();
            ScoreItem { id, name, weight, critical, optional, choices }
        };
        Self { id, name, revision: Some(revision), items: items.into_iter().map(item).collect() }
    }
}

impl From<ScoreCard> for PutCard {
    fn from(ScoreCard { id, name, revision, items }: ScoreCard) -> Self {
        let choice = |ScoreChoice { name, points }| stored::ScoreChoice { name, points };
        let item = |ScoreItem { id, name, weight, critical, optional, choices }| {
            let choices = choices.into_iter().map(choice).collect();
            stored::ScoreItem { id, name, weight, critical, optional, choices }
        };
        let items = items.into_iter().map(item).collect();
        Self {
            card: Some(stored::ScoreCard { id, name, items, revision: 0 }),
            if_revision: revision,
        }
    }
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct ScoreCards {
    /// Sorted by ID.
    cards: Vec<ScoreCard>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/score-cards", Access::KeyOrSession, list)
            .calls("Quality/GetConfig")
            .historical()
            .with_docs("listScoreCards", "List the score cards", READER_ROLES)
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<ScoreCards>>(LIVE_STATUSES),
        Route::post("/v1/score-cards", Access::KeyOrSession, save)
            .calls("Quality/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs("saveScoreCard", "Create or replace a score card", EDITOR_ROLES)
            .with_parameters(&[REASON])
            .with_body::<ScoreCard>()
            .with_response::<Done>(&[(200, "Saved. Existing reviews keep their revision.")]),
        Route::delete("/v1/score-cards/{card}", Access::KeyOrSession, delete)
            .calls("Quality/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs("deleteScoreCard", "Delete a score card that no policy uses", EDITOR_ROLES)
            .with_parameters(&[REASON])
            .with_statuses(&[(204, "Success.")]),
        // Browsers that have failed over to another site's gateway may send only `GET` and `POST`.
        Route::post("/seat/score-cards/{card}/delete", Access::User, delete)
            .calls("Quality/Submit")
            .with_parameters(&[REASON]),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let config = context.query(api::GetQualityConfigRequest { linearizable: true }).await?;
    let (cards, next) = query.paginate(config.cards, |card| &card.id)?;
    let cards = cards.into_iter().map(Into::into).collect();
    Ok(ok(&views::page(ScoreCards { cards }, next, config.freshness.as_ref())))
}

async fn save(
    context: RequestContext,
    query: Query,
    Change(idempotency, card): Change<ScoreCard>,
) -> Result<Response<Body>, Problem> {
    context.submit_change(&idempotency, reason(&query), wrap(Command::PutCard(card.into()))).await
}

async fn delete(
    context: RequestContext,
    ResourceId(id): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    commit_deletion(&context, &query, &idempotency, Command::DeleteCard(DeleteCard { id })).await
}
