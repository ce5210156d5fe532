//! What-if: a past or a forecast day, simulated without and with changes. The node validates the
//! ranges.

use client::rebalancing::rounded;
use hyper::Response;
use proto::api::v1 as api;
use proto::api::v1::what_if_change::Kind;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ROLES, shift_source, simulate};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Json, Route};

const MINUTES_PER_DAY: u32 = 24 * 60;

/// A day to simulate.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WhatIfScenario {
    /// A day in the centre's calendar. A past day is replayed from its records; today and later
    /// days are drawn from the forecast.
    date: String,
    /// The start of the simulated period, in minutes after local midnight.
    #[serde(default)]
    from_minute: u32,
    /// The end of the simulated period; null for the end of the day.
    to_minute: Option<u32>,
    /// At most 16, applied in order.
    #[serde(default)]
    changes: Vec<WhatIfChange>,
}

/// A change to a simulated day.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct WhatIfChange {
    kind: ChangeKind,
    /// For `agents`, `train` and `skill`: the number of agents. `agents` removes agents if it is
    /// negative.
    #[serde(default)]
    agents: i32,
    /// For `agents` and `lose-site`.
    site: Option<String>,
    /// Two or more for `merge`, one for `train` and `skill`, and otherwise one or none for all.
    #[serde(default)]
    queues: Vec<String>,
    /// For `agents` and `lose-site`: the start, in minutes after local midnight.
    #[serde(default)]
    from_minute: u32,
    /// For `agents` and `lose-site`: the end; null for the end of the day.
    to_minute: Option<u32>,
    /// For `volume` and `handle-time`: a factor from 0 to 10. For `skill`: the share of contacts
    /// that need the new skill.
    factor: Option<f64>,
}

#[derive(Clone, Copy, Debug, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(inline)]
enum ChangeKind {
    Agents,
    LoseSite,
    Merge,
    Train,
    Skill,
    Volume,
    HandleTime,
}

impl TryFrom<WhatIfChange> for api::WhatIfChange {
    type Error = Problem;

    fn try_from(change: WhatIfChange) -> Result<Self, Problem> {
        let WhatIfChange { kind, agents, site, queues, from_minute, to_minute, factor } = change;
        let (kind, needs_factor) = match kind {
            ChangeKind::Agents => (Kind::Agents, false),
            ChangeKind::LoseSite => (Kind::LoseSite, false),
            ChangeKind::Merge => (Kind::Merge, false),
            ChangeKind::Train => (Kind::Train, false),
            ChangeKind::Skill => (Kind::Skill, true),
            ChangeKind::Volume => (Kind::Volume, true),
            ChangeKind::HandleTime => (Kind::HandleTime, true),
        };
        if needs_factor && factor.is_none() {
            return Err(Problem::bad_request("this kind of change requires a `factor`"));
        }
        Ok(Self {
            kind: kind.into(),
            agents,
            site: site.unwrap_or_default(),
            queues,
            from_minute,
            to_minute: to_minute.unwrap_or(MINUTES_PER_DAY),
            factor: factor.unwrap_or_default(),
        })
    }
}

/// A day without and with the changes.
#[derive(Debug, Serialize, JsonSchema)]
struct WhatIfResult {
    /// The source of the shifts: `schedule`, `actual`, `last-week` or `logged-in`.
    shifts: String,
    /// The number of pairs of simulation runs.
    runs: u32,
    /// All contacts, then each queue, then each hour.
    rows: Vec<WhatIfRow>,
    /// Whether the responding node lacks records, and so may underestimate the demand.
    incomplete: bool,
}

/// The figures of a group of contacts.
#[derive(Debug, Serialize, JsonSchema)]
struct WhatIfRow {
    /// The queue, if the group is a queue.
    queue: Option<String>,
    /// The start of the hour in ms since the Unix epoch, if the group is an hour.
    from_ms: Option<u64>,
    /// What really happened; null for a forecast day.
    actual: Option<WhatIfFigures>,
    before: WhatIfFigures,
    after: WhatIfFigures,
    /// Half the width of the 95 % confidence interval of the change in service level.
    margin: f64,
}

/// The means of several simulation runs.
#[derive(Debug, Serialize, JsonSchema)]
struct WhatIfFigures {
    contacts: f64,
    service_level: f64,
    /// The share of contacts that abandoned.
    abandoned: f64,
    /// Average speed of answer.
    asa_ms: u64,
}

impl From<api::WhatIfRow> for WhatIfRow {
    fn from(row: api::WhatIfRow) -> Self {
        let figures = |figures: api::WhatIfFigures| WhatIfFigures {
            contacts: rounded(figures.contacts),
            service_level: rounded(figures.service_level),
            abandoned: rounded(figures.abandoned),
            asa_ms: figures.asa_ms,
        };
        Self {
            queue: row.queue,
            from_ms: row.from_ms,
            actual: row.actual.map(figures),
            before: figures(row.before.unwrap_or_default()),
            after: figures(row.after.unwrap_or_default()),
            margin: rounded(row.margin),
        }
    }
}

pub(super) fn route() -> Route {
    Route::post("/v1/what-if", Access::KeyOrSession, run)
        .calls("Workforce/GetWhatIf")
        .historical()
        .with_docs("simulateWhatIf", "Simulate a day without and with changes", ROLES)
        .with_body::<WhatIfScenario>()
        .with_response::<WhatIfResult>(&[(200, "The comparison.")])
}

async fn run(
    context: RequestContext,
    Json(scenario): Json<WhatIfScenario>,
) -> Result<Response<Body>, Problem> {
    let WhatIfScenario { date, from_minute, to_minute, changes } = scenario;
    let changes = changes.into_iter().map(TryInto::try_into).collect::<Result<_, Problem>>()?;
    let request = api::GetWhatIfRequest { date, changes, from_minute, to_minute };
    let response = simulate(&context, request).await?;
    Ok(ok(&WhatIfResult {
        shifts: shift_source(response.shifts()),
        runs: response.runs,
        incomplete: response.incomplete,
        rows: response.rows.into_iter().map(Into::into).collect(),
    }))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocol::parse::parse_json;

    #[test]
    fn change_lasts_all_day_and_needs_its_factor() {
        let change = |json: &str| {
            parse_json::<WhatIfChange>(json.as_bytes()).and_then(api::WhatIfChange::try_from)
        };
        let loss = change(r#"{"kind":"lose-site","site":"lviv"}"#).expect("a valid change");
        assert_eq!((loss.kind(), loss.from_minute, loss.to_minute), (Kind::LoseSite, 0, 1_440));
        assert!(change(r#"{"kind":"volume"}"#).is_err(), "a factor of 0 would drop all contacts");
    }
}
