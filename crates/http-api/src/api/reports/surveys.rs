//! Survey results: CSAT and NPS.

use client::period::ReportPeriod;
use client::surveys::SurveyRow;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::dispositions::parse_group;
use super::parameters::report_request;
use super::{Period, REPORT_TIMEOUT};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, ok};
use crate::views;

/// The survey results of handled contacts.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(super) struct Surveys {
    /// Rows sorted by interval, then by ID.
    rows: Vec<SurveyRow>,
    period: ReportPeriod,
    /// Whether the caller has a scope, outside which rows are omitted.
    scoped: bool,
    /// Whether counts may be too low, because the responding node lacks records or the retention
    /// policy has deleted some.
    incomplete: bool,
}

/// Responds with the survey results of the handled contacts that closed in the period.
pub(super) async fn report_surveys(
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let request = report_request(parse_group(&query)?, &query)?;
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    let request = api::GetReportRequest { from_ms, to_ms, surveys: true, ..request };
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let answer = client.ask_for(&context.key, request).await?;
    let Some(report) = answer.surveys else {
        let why = "nodes of the previous release cannot report surveys: complete the upgrade";
        return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why));
    };
    let rows = report.rows.into_iter().map(Into::into).collect();
    let period = ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref());
    let body = Surveys { rows, period, scoped: answer.scoped, incomplete: answer.incomplete };
    Ok(ok(&views::as_of(body, answer.freshness.as_ref())))
}
