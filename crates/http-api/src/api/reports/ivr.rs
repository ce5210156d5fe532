//! Choices and outcomes of IVR sessions.

use client::ivr::FlowReport;
use client::period::ReportPeriod;
use hyper::Response;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::{Period, REPORT_TIMEOUT};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, ok};
use crate::views;

/// The IVR sessions that ended in the period.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(super) struct IvrReport {
    /// The flows that had sessions, sorted by ID.
    flows: Vec<FlowReport>,
    period: ReportPeriod,
    /// Whether counts may be too low, because the responding node lacks records.
    incomplete: bool,
}

/// Responds with the containment of each flow, and the choices and hang-ups at each step.
pub(super) async fn report_ivr(
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let request = api::GetIvrReportRequest { from_ms, to_ms: to_ms.unwrap_or(u64::MAX) };
    let answer = client.ask_for(&context.key, request).await?;
    let period = ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref());
    let body =
        IvrReport { period, flows: FlowReport::of(&answer.counts), incomplete: answer.incomplete };
    Ok(ok(&views::as_of(body, answer.freshness.as_ref())))
}
