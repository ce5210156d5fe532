//! Historical reports by queue, agent or site, and the contacts behind their figures. Field names
//! and units match `quorumcall report -o json`.

pub(super) mod parameters;
mod states;

use std::time::Duration;

use client::ClientError;
use client::counters::ReportRow;
use client::record::{self, Amendment};
use hyper::{Response, StatusCode};
use jiff::Timestamp;
use jiff::tz::TimeZone;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;
use tonic::Code;

use self::parameters::{Period, records_request, report_request};
pub(super) use self::states::States;
use super::problem::Problem;
use super::query::Query;
use super::request_context::RequestContext;
use super::responses::{Body, ok};
use super::views::{self, Attributes, Time, decode_attributes, never_null, without_nulls};

/// Timeout for generating a historical report, including retries on other nodes. A node computes
/// one report at a time, which can take seconds.
const REPORT_TIMEOUT: Duration = Duration::from_secs(60);

/// Statistics for a period.
#[derive(Serialize, JsonSchema)]
#[schemars(description = "")]
pub(super) struct Report {
    /// Rows sorted by interval, then by ID. Rows without activity are omitted.
    rows: Vec<ReportRow>,
    /// Whether the responding node may lack records for the period, so that counts may be too low.
    incomplete: bool,
    as_of: Option<Time>,
}

/// A page of closed contacts.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
pub(super) struct ClosedContacts {
    contacts: Vec<ClosedContact>,
    /// Cursor to pass as `after` for the next page; null on the last page. A short or empty page
    /// may still have one.
    next: Option<String>,
    /// Whether the responding node may lack records or their amendments.
    incomplete: bool,
    /// Contacts of the period that closed before this time have been deleted under the retention
    /// policy, but still count in reports; null if none were.
    deleted_before: Option<Time>,
}

/// A closed contact, as shown by `quorumcall report contacts`.
#[derive(Serialize, JsonSchema)]
struct ClosedContact {
    contact: String,
    #[serde(flatten)]
    record: record::ClosedContact,
    attributes: Attributes,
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
            contact: record.contact.clone(),
            record: record::ClosedContact::of(record),
            attributes: Attributes(decode_attributes(&record.attributes)),
            amendments: recorded.amendments.iter().map(later).collect(),
        })
    }
}

impl RequestContext {
    /// Responds with a historical report of contact statistics, grouped by `subject`: queue, agent
    /// or site.
    pub async fn get_report(
        &self,
        subject: api::ReportSubject,
        query: Query,
    ) -> Result<Response<Body>, Problem> {
        let base_request = report_request(subject, &query)?;
        let (from_ms, to_ms) = self.resolve_period(Period::parse(&query)?).await?;
        let request = api::GetReportRequest { from_ms, to_ms, ..base_request };
        let client = self.client.clone().with_deadline(REPORT_TIMEOUT);
        let answer = client.ask_for(&self.key, request).await?;
        let row = |row| ReportRow::of(row, request.repeat_days.is_some());
        Ok(ok(&Report {
            rows: answer.rows.into_iter().map(row).collect(),
            incomplete: answer.incomplete,
            as_of: answer.freshness.and_then(|freshness| views::format_time(freshness.now_ms)),
        }))
    }

    /// Lists closed contacts, for report drill-down or search.
    pub async fn list_closed_contacts(&self, query: Query) -> Result<Response<Body>, Problem> {
        let wanted = records_request(&query)?;
        let (from_ms, to_ms) = self.resolve_period(Period::parse(&query)?).await?;
        let request = api::ListRecordsRequest { from_ms, to_ms, ..wanted };
        let page = match query.parse_bool("export")? {
            true => self.query(client::Export(request.clone())).await,
            false => self.query(request.clone()).await,
        };
        let page = page.map_err(|error| match error {
            // The other parameters were accepted for the first page, so `after` must be at fault.
            ClientError::Failed { code: Code::InvalidArgument, message }
                if request.after.is_some() =>
            {
                Problem::bad_request(format!("invalid parameter \"after\": {message}"))
            }
            error => error.into(),
        })?;
        if (request.text.is_some() || request.disposition.is_some()) && !page.has_looked {
            let why = "nodes of the previous release cannot search by text or disposition: complete \
                 the upgrade";
            return Err(Problem::new(StatusCode::CONFLICT, "needs-upgrade", why));
        }
        let list = ClosedContacts {
            contacts: page.contacts.iter().filter_map(ClosedContact::of).collect(),
            next: page.next,
            incomplete: page.incomplete,
            deleted_before: page.deleted_before_ms.and_then(views::format_time),
        };
        Ok(ok(&views::as_of(list, page.freshness.as_ref())))
    }

    /// Resolves a report period to its start and optional end, in Unix milliseconds. Uses the
    /// cluster's clock and reporting time zone.
    async fn resolve_period(&self, period: Period) -> Result<(u64, Option<u64>), Problem> {
        let answer = self.get_cluster().await?;
        let now_ms = answer.freshness.map_or(0, |freshness| freshness.now_ms);
        let now = Timestamp::from_millisecond(now_ms.cast_signed()).unwrap_or_default();
        let zone = answer.cluster.unwrap_or_default().time_zone;
        // A centre without a time zone uses UTC.
        let zone = if zone.is_empty() { Ok(TimeZone::UTC) } else { TimeZone::get(&zone) };
        let zone = zone.map_err(|error| {
            let why = format!("cannot load the reporting time zone: {error}");
            Problem::new(StatusCode::BAD_GATEWAY, "node-failed", why)
        })?;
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
