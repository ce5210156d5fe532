//! Survey results: CSAT and NPS.

use client::period::ReportPeriod;
use client::surveys::SurveyRow;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::dispositions::parse_group;
use super::pages::RowPage;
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
    let page = RowPage::parse(&query)?;
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    // A page omits the contact statistics, and without intervals the first page is the only one.
    let page_size = request.interval_ms.is_none().into();
    let mut request = api::GetReportRequest { from_ms, to_ms, surveys: true, page_size, ..request };
    if let Some(page) = &page {
        page.restrict(&mut request);
    }
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let answer = client.ask_for(&context.key, request).await?;
    let Some(mut report) = answer.surveys else {
        let why = "nodes of the previous release cannot report surveys: complete the upgrade";
        return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why));
    };
    let next_cursor = page.and_then(|page| {
        page.cut(&mut report.rows, answer.next_from_ms, |row| (row.from_ms, row.id.as_str()))
    });
    let rows = report.rows.into_iter().map(Into::into).collect();
    let period = ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref());
    let body = Surveys { rows, period, scoped: answer.scoped, incomplete: answer.incomplete };
    Ok(ok(&views::page(body, next_cursor, answer.freshness.as_ref())))
}
