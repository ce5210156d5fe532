//! Historical reports by queue, agent or site, and the contacts behind their figures. Field names
//! and units match `quorumcall report -o json`.

mod body;
mod customers;
mod dispositions;
mod ivr;
mod pages;
mod parameters;
mod states;
mod stranded;
mod surveys;

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use client::ClientError;
use client::counters::ReportRow;
use client::labels::{all, counted_as};
use client::period::ReportPeriod;
use client::record::{Amendment, is_in_campaign};
use hyper::{Response, StatusCode};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use proto::api::v1 as api;
use proto::api::v1::{CountedAs, ReportSubject};
use proto::stored::v1 as stored;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;
use tonic::Code;

use self::body::ReportBody;
use self::dispositions::{Dispositions, GROUP, report_dispositions};
use self::ivr::{IvrReport, report_ivr};
use self::pages::{ROW_LIMIT, RowPage};
pub(super) use self::parameters::Period;
use self::parameters::{
    COMPARE_DAYS_MAX, REPEAT_DAYS, REPEAT_DAYS_MAX, records_request, report_request,
};
use self::states::{States, list_agent_states};
use self::stranded::StrandedContact;
use self::surveys::{Surveys, report_surveys};
use crate::cluster::request_context::RequestContext;
use crate::protocol::limits;
use crate::protocol::permits::acquire_permit;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, build_response, json_text, ok};
use crate::routing::docs::{AFTER, CURSOR, EXPORT, LIMIT, READER_ROLES, one_of};
use crate::routing::{Access, AppState, Route, Statuses};
use crate::views::{self, AsOf, Page, Record, Time, channel, never_null, outcome, without_nulls};

/// Timeout for generating a historical report, including retries on other nodes. A node computes
/// one report at a time, which can take seconds.
const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

const REPORT_DESCRIPTION: &str = "Requires one of these roles: viewer, supervisor, operator, \
     admin, gateway. Limited to 400 days, in whole 15-minute intervals. A report of more than \
     100,000 rows must be read in pages.";
const REPORT_STATUSES: Statuses = &[(200, "Statistics up to the time in `as_of`.")];
pub(super) const FROM: Parameter = Parameter::text(
    "from",
    "Start of the period: a date in the centre's calendar, such as `2026-12-21`, or an RFC 3339 \
     timestamp. Defaults to the start of today.",
);
pub(super) const TO: Parameter = Parameter::text(
    "to",
    "End of the period, exclusive, in the same format as `from`; a date means the start of that \
     day. Defaults to now.",
);
const BY: Parameter = Parameter::text(
    "by",
    "Interval per row: `15m`, `30m`, `1h` …, `day` or `week`. It must be a multiple of 15 \
     minutes that divides 24 hours evenly, or a week, which starts on Monday. Defaults to one \
     row for the whole period.",
);
const CHANNEL: Parameter = Parameter {
    name: "channel",
    description: "Only contacts of this kind at the time they closed.",
    schema: || one_of(all::<stored::Channel>().map(channel)),
};
const COMPARE_DAYS: Parameter = Parameter {
    name: "compare_days",
    description: "Offset in days of a comparison period, returned as `earlier` in each row: 7 for \
                  the previous week. The report then omits the running quarter of an hour.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": COMPARE_DAYS_MAX }),
};
/// Repeat contacts are counted for queues only.
const COUNT_REPEATS: Parameter = Parameter {
    name: "repeat_days",
    description: "Window in days after an answered contact for counting repeat contacts, returned \
                  as `repeats` in each row. Requires contact records from that many days before \
                  `from`.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": REPEAT_DAYS_MAX }),
};
const AGENTS: Parameter =
    Parameter::text("agents", "Only the rows of these agents: their IDs, separated by commas.");
const OUTCOME: Parameter = Parameter {
    name: "outcome",
    description: "Filter by outcome.",
    schema: || one_of(all::<stored::Outcome>().map(outcome)),
};
const COUNTED_AS: Parameter = Parameter {
    name: "counted_as",
    description: "Only contacts counted in this report figure. `queue`, `agent` and `site` then \
                  select the figure's row, and `from` and `to` its period; the contacts may have \
                  closed later.",
    schema: || one_of(all::<CountedAs>().map(counted_as)),
};
const REPEAT_WINDOW: Parameter = Parameter {
    name: "repeat_days",
    description: "Window in days after an answered contact, for `repeat`, `first-contact`, \
                  `resolved`, `too-early` and `unknown-customer`.",
    schema: || {
        json!({
            "type": "integer",
            "minimum": 1,
            "maximum": REPEAT_DAYS_MAX,
            "default": REPEAT_DAYS,
        })
    },
};
const CALL_BACK: Parameter = Parameter {
    name: "call_back",
    description: "Only unserved customers with a known number, address or ID, who have not been \
                  served or dismissed since. Each customer appears once, with their latest such \
                  contact. Without `from`, the list covers all retained contacts.",
    schema: || json!({ "type": "boolean", "default": false }),
};
const NEWEST_FIRST: Parameter = Parameter {
    name: "newest_first",
    description: "Whether to sort newest first and page backwards in time. The default is oldest \
                  first.",
    schema: || json!({ "type": "boolean", "default": false }),
};

/// Statistics for a period.
#[derive(Serialize, JsonSchema)]
#[schemars(description = "")]
struct Report {
    /// Rows sorted by interval, then by ID. Rows without activity are omitted.
    rows: Vec<ReportRow>,
    period: ReportPeriod,
    /// The window of repeat contacts and first-contact resolution, in days; null unless requested.
    repeat_days: Option<u32>,
    /// Whether the caller has a scope, outside which rows are omitted.
    scoped: bool,
    /// Whether the responding node may lack records for the period, so that counts may be too low.
    incomplete: bool,
    as_of: Option<Time>,
    /// The `cursor` of the next page; null on the last page. A short or empty page may have one.
    next_cursor: Option<String>,
}

/// A page of closed contacts.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct ClosedContacts {
    contacts: Vec<ClosedContact>,
    /// With `call_back`, on the first page: live contacts whose ingress or site is unreachable.
    stranded: Vec<StrandedContact>,
    period: ReportPeriod,
    /// Use `next_cursor` instead.
    #[schemars(extend("deprecated" = true))]
    next: Option<String>,
    /// Whether the responding node may lack records or their amendments.
    incomplete: bool,
    /// Contacts of the period that closed before this time have been deleted under the retention
    /// policy, but still count in reports; null if none were.
    deleted_before: Option<Time>,
}

/// A closed contact: all fields of `Record`, and its amendments.
#[derive(Serialize, JsonSchema)]
struct ClosedContact {
    #[serde(flatten)]
    record: Record,
    /// Use `put_in_by` instead.
    #[schemars(extend("deprecated" = true))]
    ingress: String,
    /// Use `arrived_at` instead.
    #[schemars(extend("deprecated" = true))]
    arrived_ms: u64,
    /// Use `entered_queue_at` instead.
    #[schemars(extend("deprecated" = true))]
    entered_queue_ms: u64,
    /// Use `answered_at` instead.
    #[schemars(extend("deprecated" = true))]
    answered_ms: Option<u64>,
    /// Use `closed_at` instead.
    #[schemars(extend("deprecated" = true))]
    closed_ms: u64,
    /// Amendments made after the contact closed.
    #[serde(serialize_with = "without_nulls")]
    #[schemars(transform = never_null)]
    amendments: Vec<Amendment>,
}

impl ClosedContact {
    /// Converts a closed contact's stored record into its JSON view. Returns `None` if the record
    /// is missing.
    fn of(recorded: &api::RecordedContact) -> Option<Self> {
        let record = recorded.record.as_ref()?;
        // Empty if the record's history already contains the amendment.
        let later = |later| Amendment::of(later).unwrap_or_default();
        Some(Self {
            record: views::full_record(record),
            ingress: record.ingress.clone(),
            arrived_ms: record.arrived_ms,
            entered_queue_ms: record.entered_queue_ms,
            answered_ms: record.answered_ms,
            closed_ms: record.closed_ms,
            amendments: recorded.amendments.iter().map(later).collect(),
        })
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        report_route("/v1/reports/queues", ReportSubject::Queues)
            .with_docs("reportQueues", "Report contact statistics by queue", REPORT_DESCRIPTION)
            .with_parameters(&[
                FROM,
                TO,
                BY,
                CHANNEL,
                COMPARE_DAYS,
                COUNT_REPEATS,
                ROW_LIMIT,
                CURSOR,
            ]),
        report_route("/v1/reports/agents", ReportSubject::Agents)
            .with_docs(
                "reportAgents",
                "Report activity and state times by agent",
                REPORT_DESCRIPTION,
            )
            .with_parameters(&[FROM, TO, BY, CHANNEL, COMPARE_DAYS, AGENTS, ROW_LIMIT, CURSOR]),
        report_route("/v1/reports/sites", ReportSubject::Sites).with_docs(
            "reportSites",
            "Report statistics by site",
            REPORT_DESCRIPTION,
        ),
        Route::get("/v1/reports/dispositions", Access::KeyOrSession, report_dispositions)
            .calls("Reads/GetReport")
            .historical()
            .with_docs("reportDispositions", "Count handled contacts by disposition", READER_ROLES)
            .with_parameters(&[FROM, TO, GROUP])
            .with_response::<AsOf<Dispositions>>(&[(
                200,
                "The handled contacts that closed in the period, in up to 500,000 rows.",
            )]),
        Route::get("/v1/reports/surveys", Access::KeyOrSession, report_surveys)
            .calls("Reads/GetReport")
            .historical()
            .with_docs("reportSurveys", "Report CSAT and NPS", READER_ROLES)
            .with_parameters(&[FROM, TO, GROUP, BY, CHANNEL, ROW_LIMIT, CURSOR])
            .with_response::<Page<Surveys>>(&[(
                200,
                "The results of the handled contacts that closed in the period.",
            )]),
        Route::get("/v1/reports/ivr", Access::KeyOrSession, report_ivr)
            .calls("Ivr/GetIvrReport")
            .historical()
            .with_docs("reportIvr", "Count IVR sessions by outcome and choice", READER_ROLES)
            .with_parameters(&[FROM, TO])
            .with_response::<AsOf<IvrReport>>(REPORT_STATUSES),
        Route::get("/v1/reports/contacts", Access::KeyOrSession, list_closed_contacts)
            .calls("Reads/ListRecords")
            .historical()
            .with_docs(
                "reportContacts",
                "Search closed contacts, or list those behind a report figure",
                READER_ROLES,
            )
            .with_parameters(&[
                FROM,
                TO,
                Parameter::text("queue", "Only contacts that were in this queue."),
                Parameter::text(
                    "agent",
                    "Only contacts that this agent answered or was the last to handle.",
                ),
                Parameter::text("site", "Only contacts whose media was at this site."),
                CHANNEL,
                OUTCOME,
                COUNTED_AS,
                REPEAT_WINDOW,
                CALL_BACK,
                Parameter::text(
                    "text",
                    "Only contacts whose attributes or notes contain all these words or word \
                     fragments, such as `refund 4567`.",
                ),
                Parameter::text("campaign", "Only the attempts of this campaign."),
                Parameter::text("disposition", "Filter by the last disposition that an agent set."),
                EXPORT,
                NEWEST_FIRST,
                AFTER,
                CURSOR,
                LIMIT,
            ])
            .with_response::<Page<ClosedContacts>>(&[(
                200,
                "Contacts closed in the period, or counted in the given figure.",
            )]),
        customers::route(),
        Route::get("/v1/agents/{agent}/states", Access::KeyOrSession, list_agent_states)
            .calls("Reads/ListAgentStates")
            .historical()
            .with_docs(
                "listAgentStates",
                "List an agent's state history with reasons, oldest first",
                READER_ROLES,
            )
            .with_parameters(&[FROM, TO, AFTER, CURSOR, LIMIT])
            .with_response::<Page<States>>(&[(
                200,
                "The states in the period. Time spent logged out has no entries.",
            )]),
    ]
}

fn report_route(path: &'static str, subject: ReportSubject) -> Route {
    let handler = move |state: State<Arc<AppState>>, context: RequestContext, query: Query| {
        get_report(subject, state, context, query)
    };
    Route::get(path, Access::KeyOrSession, handler)
        .calls("Reads/GetReport")
        .historical()
        .with_own_limit()
        .with_parameters(&[FROM, TO, BY, CHANNEL, COMPARE_DAYS, ROW_LIMIT, CURSOR])
        .with_response::<Report>(REPORT_STATUSES)
}

/// Responds with a historical report of contact statistics, grouped by `subject`: queue, agent
/// or site.
async fn get_report(
    subject: ReportSubject,
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let why = "this gateway is busy generating other reports: retry shortly";
    let permit = acquire_permit(&state.reports, limits::REPORT_PERMIT_TIMEOUT, why).await?;
    let (base_request, page) = (report_request(subject, &query)?, RowPage::parse(&query)?);
    let (from_ms, to_ms) = context.resolve_period(Period::parse(&query)?).await?;
    let mut request = api::GetReportRequest { from_ms, to_ms, ..base_request };
    if let Some(page) = &page {
        page.restrict(&mut request);
    }
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let mut answer = client.ask_for(&context.key, request).await?;
    let row = |row| ReportRow::of(row, request.repeat_days.is_some());
    let agents: Option<HashSet<_>> = query.text("agents").map(|ids| ids.split(',').collect());
    answer.rows.retain(|row| agents.as_ref().is_none_or(|ids| ids.contains(&*row.id)));
    let next_cursor = page.and_then(|page| {
        page.cut(&mut answer.rows, answer.next_from_ms, |row| (row.from_ms, row.id.as_str()))
    });
    let period = match request.earlier_days {
        Some(_) => ReportPeriod::of_comparison(from_ms, to_ms, answer.freshness.as_ref()),
        None => ReportPeriod::of_statistics(from_ms, to_ms, answer.freshness.as_ref()),
    };
    let report = json_text(&Report {
        period,
        repeat_days: request.repeat_days,
        scoped: answer.scoped,
        rows: answer.rows.into_iter().map(row).collect(),
        incomplete: answer.incomplete,
        as_of: answer.freshness.and_then(|freshness| views::format_time(freshness.now_ms)),
        next_cursor,
    });
    Ok(build_response(
        StatusCode::OK,
        "application/json",
        Body::new(ReportBody::new(report, permit)),
    ))
}

/// Lists closed contacts, for report drill-down or search.
async fn list_closed_contacts(
    context: RequestContext,
    query: Query,
) -> Result<Response<Body>, Problem> {
    let (wanted, period) = (records_request(&query)?, Period::parse(&query)?);
    let period = if wanted.unreached { period.or_all_time() } else { period };
    let (from_ms, to_ms) = context.resolve_period(period).await?;
    search_records(&context, &query, api::ListRecordsRequest { from_ms, to_ms, ..wanted }).await
}

/// Responds with one page of the closed contacts that `request` selects.
async fn search_records(
    context: &RequestContext,
    query: &Query,
    request: api::ListRecordsRequest,
) -> Result<Response<Body>, Problem> {
    // A search with few matches reads thousands of records for one page.
    let client = context.client.clone().with_deadline(REPORT_TIMEOUT);
    let page = match query.parse_bool("export")? {
        true => client.ask_for(&context.key, client::Export(request.clone())).await,
        false => client.ask_for(&context.key, request.clone()).await,
    };
    let page = page.map_err(|error| match error {
        // The other parameters were accepted for the first page, so the cursor must be at fault.
        ClientError::Failed { code: Code::InvalidArgument, message } if request.after.is_some() => {
            let name = if query.text("cursor").is_some() { "cursor" } else { "after" };
            Problem::bad_request(format!("invalid parameter {name:?}: {message}"))
        }
        error => error.into(),
    })?;
    if (request.text.is_some() || request.disposition.is_some()) && !page.has_looked {
        let why = "nodes of the previous release cannot search by text or disposition: complete \
                 the upgrade";
        return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why));
    }
    let now_ms = page.freshness.as_ref().map_or(0, |it| it.now_ms);
    let period = ReportPeriod::elapsed(request.from_ms, request.to_ms, now_ms);
    let campaign = query.text("campaign");
    let contacts =
        page.contacts.iter().filter(|it| campaign.is_none_or(|id| is_in_campaign(it, id)));
    let list = ClosedContacts {
        period: if request.counted_as.is_some() { period.in_whole_intervals() } else { period },
        contacts: contacts.filter_map(ClosedContact::of).collect(),
        stranded: page.live.iter().filter_map(StrandedContact::of).collect(),
        next: page.next.clone(),
        incomplete: page.incomplete,
        deleted_before: page.deleted_before_ms.and_then(views::format_time),
    };
    Ok(ok(&views::page(list, page.next, page.freshness.as_ref())))
}

/// Loads the centre's reporting time zone. A centre without one uses UTC.
pub(super) fn reporting_zone(name: &str) -> Result<TimeZone, Problem> {
    let zone = if name.is_empty() { Ok(TimeZone::UTC) } else { TimeZone::get(name) };
    zone.map_err(|error| {
        let why = format!("cannot load the reporting time zone: {error}");
        Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why)
    })
}

impl RequestContext {
    /// Resolves a report period to its start and optional end, in Unix milliseconds. Uses the
    /// cluster's clock and reporting time zone.
    pub(super) async fn resolve_period(
        &self,
        period: Period,
    ) -> Result<(u64, Option<u64>), Problem> {
        let answer = self.get_cluster().await?;
        let now_ms = answer.freshness.map_or(0, |freshness| freshness.now_ms);
        let now = Timestamp::from_millisecond(now_ms.cast_signed()).unwrap_or_default();
        let zone = reporting_zone(&answer.cluster.unwrap_or_default().time_zone)?;
        period.range(&zone, now)
    }
}

#[cfg(test)]
mod tests {
    use proto::stored::v1 as stored;
    use proto::stored::v1::amendment::What;
    use serde_json::{Value, json};

    use super::*;

    #[test]
    fn amendments_keep_their_json_format() {
        let chunk = stored::Passage::default();
        let noted = |resolved| {
            let disposition = "solved".to_owned();
            What::Disposition(stored::amendment::Disposition { disposition, resolved })
        };
        for (what, expected) in [
            (What::Csat(80), json!({ "csat": 80 })),
            (noted(Some(true)), json!({ "disposition": "solved", "resolved": true })),
            (noted(None), json!({ "disposition": "solved", "resolved": null })),
            (What::Resolved(false), json!({ "resolved": false })),
            (What::Recording("kyiv:c-1".to_owned()), json!({ "recording": "kyiv:c-1" })),
            (What::Notes("a\nb".to_owned()), json!({ "notes": "a\nb" })),
            (What::PassedOut("112".to_owned()), json!({ "passed_out": "112" })),
            // These are part of the record's history.
            (What::Passage(chunk), json!({})),
            (What::WrappedUp("anna".to_owned()), json!({})),
        ] {
            let later = stored::Amendment { contact: "c-1".to_owned(), what: Some(what) };
            let record = Some(stored::ContactRecord::default());
            let closed = api::RecordedContact { record, amendments: vec![later.clone()] };
            assert_eq!(json!(ClosedContact::of(&closed))["amendments"], json!([expected]));

            let later = vec![views::amendment_view(&later)];
            let records = views::Records { records: Vec::new(), later, incomplete: false };
            let expected = match expected.get("passed_out") {
                Some(number) => json!({ "passed_out_to": number }),
                None => expected,
            };
            assert_eq!(json!(records)["later"], json!([expected]));
        }
    }

    #[test]
    fn row_includes_comparison_and_repeats_on_request() {
        let counted =
            |offered| Some(stored::QueueCounters { offered, ..stored::QueueCounters::default() });
        let earlier = api::ReportRow { contacts: counted(20), ..api::ReportRow::default() };
        let repeats = api::RepeatCounters {
            repeats: 3,
            first_contacts: 8,
            resolved: 6,
            ..Default::default()
        };
        let row = api::ReportRow {
            contacts: counted(41),
            earlier: Some(Box::new(earlier)),
            repeats: Some(repeats),
            ..api::ReportRow::default()
        };
        let shown =
            |row: &api::ReportRow, has_repeats| json!(ReportRow::of(row.clone(), has_repeats));
        let both = shown(&row, true);
        assert_eq!(
            (&both["contacts"]["offered"], &both["earlier"]["contacts"]["offered"]),
            (&json!(41), &json!(20))
        );
        assert_eq!(both["repeats"]["first_contact_resolution"], 0.75);
        assert_eq!(
            both["earlier"]["repeats"]["repeats"], 0,
            "the earlier period has no repeat contacts"
        );
        let neither = shown(&api::ReportRow::default(), false);
        assert_eq!((&neither["earlier"], &neither["repeats"]), (&Value::Null, &Value::Null));
    }
}
