//! The staffing plan of one day.

use client::rebalancing::rounded;
use hyper::Response;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;

use super::{ROLES, shift_source, simulate};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Route};

const DATE: Parameter = Parameter::text(
    "date",
    "A day in the centre's calendar, such as `2026-12-21`. Default: today.",
);
const QUEUE: Parameter = Parameter::text("queue", "Only this queue.");
const SHRINKAGE: Parameter = Parameter {
    name: "shrinkage",
    description: "The share of scheduled time in which agents are not ready. By default, it is \
                  learned from the last week.",
    schema: || json!({ "type": "number", "minimum": 0, "exclusiveMaximum": 1 }),
};

/// The forecast and the staffing of one day.
#[derive(Debug, Serialize, JsonSchema)]
struct StaffingPlan {
    date: String,
    /// The source of the scheduled agents: `schedule`, `actual`, `last-week` or `logged-in`.
    shifts: String,
    /// The number of earlier days behind the forecast; 0 if it extrapolates the current rate.
    history_days: u32,
    /// The share of scheduled time in which agents are expected to be ready; null if unknown.
    presence: Option<f64>,
    /// Ordered by time and queue. Half-hours without contacts and agents are omitted.
    rows: Vec<StaffingRow>,
    /// Whether the responding node lacks records, and so may underestimate the demand.
    incomplete: bool,
}

/// One queue in one half-hour.
#[derive(Debug, Serialize, JsonSchema)]
struct StaffingRow {
    /// The start of the half-hour, in ms since the Unix epoch.
    from_ms: u64,
    queue: String,
    /// The expected arrivals.
    contacts: f64,
    /// The agents who are needed to meet the target (Erlang A).
    required: u32,
    /// The queue's share of the scheduled agents.
    scheduled: f64,
    /// The part of `scheduled` that is likely to be ready.
    present: f64,
    /// The expected service level; null if no contacts are expected.
    service_level: Option<f64>,
    /// The service level target.
    target: f64,
}

impl From<api::PlanRow> for StaffingRow {
    fn from(row: api::PlanRow) -> Self {
        let number = |value: f32| rounded(value.into());
        Self {
            from_ms: row.from_ms,
            queue: row.queue,
            contacts: number(row.contacts),
            required: row.required,
            scheduled: number(row.scheduled),
            present: number(row.present),
            service_level: row.service_level.map(number),
            target: number(row.target),
        }
    }
}

pub(super) fn route() -> Route {
    Route::get("/v1/staffing-plan", Access::KeyOrSession, show)
        .calls("Workforce/GetPlan")
        .historical()
        .with_docs("getStaffingPlan", "Get a day's forecast and staffing by half-hour", ROLES)
        .with_parameters(&[DATE, QUEUE, SHRINKAGE])
        .with_response::<StaffingPlan>(&[(200, "The plan.")])
}

async fn show(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let shrinkage = query.text("shrinkage").map(|_| query.number("shrinkage")).transpose()?;
    let date = match query.text("date") {
        Some(date) => date.to_owned(),
        None => today(&context).await?,
    };
    let queue = query.text("queue").map(str::to_owned);
    let request = api::GetPlanRequest { date, days: 1, queue, shrinkage };
    let api::GetPlanResponse { days, presence, incomplete, .. } =
        simulate(&context, request).await?;
    let day = days.into_iter().next().unwrap_or_default();
    Ok(ok(&StaffingPlan {
        shifts: shift_source(day.shifts()),
        date: day.date,
        history_days: day.history_days,
        presence: presence.map(rounded),
        rows: day.rows.into_iter().map(Into::into).collect(),
        incomplete,
    }))
}

/// Returns the current date by the cluster's clock and time zone.
async fn today(context: &RequestContext) -> Result<String, Problem> {
    let freshness = context.get_cluster().await?.freshness.unwrap_or_default();
    let now = Timestamp::from_millisecond(freshness.now_ms.cast_signed()).unwrap_or_default();
    // A centre without a time zone uses UTC.
    let zone = TimeZone::get(&freshness.time_zone).unwrap_or(TimeZone::UTC);
    Ok(zone.to_datetime(now).date().to_string())
}
