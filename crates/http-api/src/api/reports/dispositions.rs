//! Handled contacts by disposition.

use client::period::ReportPeriod;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use super::parameters::invalid_parameter;
use super::{Period, REPORT_TIMEOUT};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::views;

pub(super) const GROUP: Parameter = Parameter {
    name: "group",
    description: "Whether rows are for each contact's last queue, its last agent, or that agent's \
                  site.",
    schema: || json!({ "type": "string", "enum": ["queue", "agent", "site"], "default": "queue" }),
};

/// Parses the [`GROUP`] parameter.
pub(super) fn parse_group(query: &Query) -> Result<api::ReportSubject, Problem> {
    match query.text("group") {
        None | Some("queue") => Ok(api::ReportSubject::Queues),
        Some("agent") => Ok(api::ReportSubject::Agents),
        Some("site") => Ok(api::ReportSubject::Sites),
        Some(other) => Err(invalid_parameter("group", other, "one of queue, agent, site")),
    }
}

/// Handled contacts by disposition.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(super) struct Dispositions {
    /// Rows sorted by ID, then by disposition.
    rows: Vec<DispositionCount>,
    period: ReportPeriod,
    /// Whether the caller has a scope, outside which rows are omitted.
    scoped: bool,
    /// Whether counts may be too low, because the responding node lacks records or the retention
    /// policy has deleted some.
    incomplete: bool,
}

/// The handled contacts of one queue, agent or site that have one disposition.
#[derive(Serialize, JsonSchema)]
struct DispositionCount {
    /// ID of the queue, agent or site.
    id: String,
    /// The last disposition that an agent set; null for contacts without one.
    disposition: Option<String>,
    contacts: u32,
    /// The subset of `contacts` that an agent or the disposition marked as resolved.
    resolved: u32,
}

/// Responds with the number of handled contacts that closed in the period, by disposition.
pub(super) async fn report_dispositions(
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let subject = parse_group(&query)?;
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    let request = api::GetReportRequest {
        subject: subject.into(),
        from_ms,
        to_ms,
        dispositions: true,
        // A page omits the contact statistics, and without intervals the first page is the only one.
        page_size: 1,
        ..api::GetReportRequest::default()
    };
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let answer = client.ask_for(&context.key, request).await?;
    let Some(report) = answer.dispositions else {
        let why = "nodes of the previous release cannot count dispositions: complete the upgrade";
        return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why));
    };
    let row = |api::DispositionCount { id, disposition, contacts, resolved }| DispositionCount {
        id,
        disposition,
        contacts,
        resolved,
    };
    let rows = report.counts.into_iter().map(row).collect();
    let period = ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref());
    let body = Dispositions { rows, period, scoped: answer.scoped, incomplete: answer.incomplete };
    Ok(ok(&views::as_of(body, answer.freshness.as_ref())))
}
