//! The failure matrix, with its sentences in the client's language.

use acd::level;
use acd::rejection::Rejection;
use client::resilience::Resilience;
use hyper::{HeaderMap, Response};
use i18n::backups;
use i18n::resilience::{
    describe_remedy, describe_scenario, describe_verdict, describe_weakness, summarise,
};
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use super::planning::simulate;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::LIVE_STATUSES;
use crate::routing::{Access, Route};
use crate::server::language_of;
use crate::views::{self, AsOf};

const DETAILS: &str = "Requires a reading role without a scope, and feature level 6. The node \
                       simulates every failure, which can take a few seconds.";
const PAIRS: Parameter = Parameter {
    name: "pairs",
    description: "Whether to add the loss of each pair of sites.",
    schema: || json!({ "type": "boolean", "default": false }),
};

/// The predicted effect of each failure, with its description.
#[derive(Serialize, JsonSchema)]
struct ResilienceReport {
    #[serde(flatten)]
    matrix: Resilience,
    text: ResilienceText,
}

/// The matrix as plain text, in the language of `Accept-Language`. The wording may change.
#[derive(Serialize, JsonSchema)]
struct ResilienceText {
    /// The verdict on the centre, which counts only single failures.
    summary: String,
    /// In the order of the matrix's `failures`.
    failures: Vec<FailureText>,
    /// In the order of the matrix's `backup_weaknesses`.
    backup_weaknesses: Vec<WeaknessText>,
}

/// One failure as plain text.
#[derive(Serialize, JsonSchema)]
struct FailureText {
    name: String,
    verdict: &'static str,
    /// In the order of the failure's `weaknesses`.
    weaknesses: Vec<WeaknessText>,
}

/// One weakness as plain text.
#[derive(Serialize, JsonSchema)]
struct WeaknessText {
    effect: String,
    remedy: String,
}

impl ResilienceText {
    /// Describes the matrix in the current language.
    fn new(response: &api::GetResilienceResponse) -> Self {
        let api::GetResilienceResponse { failures, backup_weaknesses, .. } = response;
        let weakness = |weakness: &api::Weakness| WeaknessText {
            effect: describe_weakness(weakness),
            remedy: describe_remedy(weakness),
        };
        let failure = |failure: &api::FailureAssessment| FailureText {
            name: describe_scenario(&failure.scenario.clone().unwrap_or_default()),
            verdict: describe_verdict(failure.verdict()),
            weaknesses: failure.weaknesses.iter().map(weakness).collect(),
        };
        let backup_weakness = |problem: &api::BackupProblem| WeaknessText {
            effect: backups::describe_problem(problem),
            remedy: backups::describe_remedy(problem),
        };
        Self {
            summary: summarise(failures),
            failures: failures.iter().map(failure).collect(),
            backup_weaknesses: backup_weaknesses.iter().map(backup_weakness).collect(),
        }
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/resilience", Access::KeyOrSession, show)
            .calls("Workforce/GetResilience")
            .historical()
            .with_docs("getResilience", "Predict the effect of every single failure", DETAILS)
            .with_parameters(&[PAIRS])
            .with_response::<AsOf<ResilienceReport>>(LIVE_STATUSES),
    ]
}

async fn show(
    context: RequestContext,
    headers: HeaderMap,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let pairs = query.parse_bool("pairs")?;
    let request = api::GetResilienceRequest { pairs, critical_only: false };
    let response = match simulate(&context, request).await {
        Ok(response) => response,
        Err(problem) => return Err(explain_failure(&context, problem).await),
    };
    let text = language_of(&headers).scope(|| ResilienceText::new(&response));
    let report = ResilienceReport { matrix: Resilience::from(&response), text };
    Ok(ok(&views::as_of(report, response.freshness.as_ref())))
}

/// Replaces a node's failure with `needs-upgrade` if the cluster cannot compute the matrix yet.
async fn explain_failure(context: &RequestContext, problem: Problem) -> Problem {
    // The matrix is derived from the gateways' health reports.
    let needs = level::SERVICE_HEALTH;
    if problem.code() == "node-failed"
        && let Ok(api::GetClusterResponse { cluster: Some(cluster), .. }) =
            context.get_cluster().await
        && cluster.version < needs
    {
        return Rejection::NeedsUpgrade { now: cluster.version, needs }.into();
    }
    problem
}
