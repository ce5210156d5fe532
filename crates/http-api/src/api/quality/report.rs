//! The mean scores of sampled reviews.

use client::period::ReportPeriod;
use client::scores::{AgentQuality, ItemQuality, MeanScore};
use hyper::Response;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use super::{FILTERS, REVIEW_READER_ROLES, parse_filter};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::LIVE_STATUSES;
use crate::routing::{Access, Route};
use crate::views::{self, AsOf, Time, format_time};

/// The statistics of the sampled reviews that the caller can see.
#[derive(Serialize, JsonSchema)]
struct QualityReport {
    period: ReportPeriod,
    overall: MeanScore,
    /// Sorted by ID, not by score. Includes the agents of sampled queues who have no reviews.
    agents: Vec<AgentQuality>,
    items: Vec<ItemQuality>,
    /// Oldest first. Omits weeks without scores.
    weeks: Vec<WeekQuality>,
    /// For an agent, the mean of their teams, if at least three other agents contribute.
    team: Option<MeanScore>,
    /// Whether closed reviews may be missing.
    incomplete: bool,
}

/// The scores of one week's contacts.
#[derive(Serialize, JsonSchema)]
struct WeekQuality {
    /// Monday, 00:00 UTC.
    from: Option<Time>,
    score: MeanScore,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/reports/quality", Access::KeyOrSession, report)
            .calls("Quality/GetReport")
            .historical()
            .with_docs("reportQuality", "Report mean review scores", REVIEW_READER_ROLES)
            .with_parameters(FILTERS)
            .with_response::<AsOf<QualityReport>>(LIVE_STATUSES),
    ]
}

async fn report(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let filter = parse_filter(&context, &query).await?;
    let (from_ms, to_ms, filter) = (filter.from_ms(), filter.to_ms, Some(filter));
    let report = context.query(api::GetQualityReportRequest { linearizable: true, filter }).await?;
    let weeks = report.weeks.into_iter().map(|week| WeekQuality {
        from: format_time(week.from_ms),
        score: week.score.unwrap_or_default().into(),
    });
    let now_ms = report.freshness.as_ref().map_or(0, |freshness| freshness.now_ms);
    let body = QualityReport {
        period: ReportPeriod::elapsed(from_ms, to_ms, now_ms),
        overall: report.overall.unwrap_or_default().into(),
        agents: report.agents.into_iter().map(Into::into).collect(),
        items: report.items.into_iter().map(Into::into).collect(),
        weeks: weeks.collect(),
        team: report.team.map(Into::into),
        incomplete: report.incomplete,
    };
    Ok(ok(&views::as_of(body, report.freshness.as_ref())))
}
