//! Reception of the files of call lists and do-not-call lists.

use call_list::{
    ConsentColumn, Decision, FILE_BYTES_MAX, FileError, ImportReport, ListOptions, RowProblem,
};
use client::{ClientError, Question};
use hyper::StatusCode;
use i18n::Language;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::json;
use spreadsheet::FileAccount;
use tokio::sync::OwnedSemaphorePermit;
use tonic::Code;

use crate::cluster::request_context::RequestContext;
use crate::protocol::limits::{UPLOAD_PERMIT_TIMEOUT, UPLOAD_TIMEOUT};
use crate::protocol::mapping::parse_mapping;
use crate::protocol::parse::read_raw_body;
use crate::protocol::permits::acquire_permit;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::Body;
use crate::routing::AppState;

pub(super) const CONSENT_VALUE: Parameter = Parameter::repeated(
    "consent_value",
    "`[COLUMN:]VALUE=call` or `[COLUMN:]VALUE=exclude` decides whether a value permits calls.",
);
pub(super) const STRUCK_ROWS: Parameter = Parameter {
    name: "struck_rows",
    description: "Decides whether rows with struck-through text are called, or count as refusals.",
    schema: || json!({ "type": "string", "enum": ["call", "exclude"] }),
};
pub(super) const SKIP_INVALID: Parameter = Parameter {
    name: "skip_invalid",
    description: "Whether to import a file with unusable rows. Such a file unblocks no number.",
    ..DRY_RUN
};
pub(super) const PREVIEW: Parameter = Parameter {
    name: "preview",
    description: "Like `dry_run`, but an ambiguous file gives a report with `decisions`, not 422.",
    ..DRY_RUN
};
pub(super) const NUMBER_COLUMN: Parameter =
    Parameter::text("number_column", "The heading of the numbers' column, if it is not detected.");
pub(super) const DRY_RUN: Parameter = Parameter {
    name: "dry_run",
    description: "Whether to validate the file without storing it.",
    schema: || json!({ "type": "boolean", "default": false }),
};

/// A parser of `call_list`.
type Parser<T> = fn(&[u8], &ListOptions) -> Result<T, FileError>;

/// The result of validating a file.
#[derive(Serialize, JsonSchema)]
pub(super) struct ListReport {
    /// The number of usable rows.
    rows: usize,
    /// The number of rows that are left out.
    pub unusable: usize,
    /// The first 10,000 unusable rows.
    problems: Vec<UnusableRow>,
    /// The choices without which the file cannot be imported. Empty except in a preview.
    decisions: Vec<String>,
    /// The columns of a call list that may concern consent.
    consent: Vec<ConsentColumn>,
    /// The number of a call list's rows with struck-through text.
    struck_rows: usize,
    /// The rows of a call list that are called only while the hours hold in several time zones.
    rows_in_several_zones: usize,
    /// How many numbers of a call list refuse calls. An import stops their rows in all campaigns.
    refused: usize,
    file: FileAccount,
}

/// A row that is left out of a list.
#[derive(Serialize, JsonSchema)]
struct UnusableRow {
    /// The sheet's name. Empty for a text file.
    sheet: String,
    /// The row's number in the file, from 1.
    line: u32,
    /// The content of the cell at fault.
    value: String,
    code: &'static str,
    message: String,
}

impl ListReport {
    /// Fails if a decision is open, unless the request is a preview.
    pub fn new(report: ImportReport, query: &Query, language: Language) -> Result<Self, Problem> {
        let ImportReport {
            rows,
            unusable,
            problems,
            decisions,
            consent,
            struck_rows,
            rows_in_several_zones,
            refused,
            file,
            ..
        } = report;
        if !decisions.is_empty() && !query.parse_bool(PREVIEW.name)? {
            let choices = decisions.iter().map(|it| format!("{it} (`{}`)", it.parameter()));
            return Err(unusable_file(&language.scope(|| choices.collect::<Vec<_>>().join("; "))));
        }
        let problems = problems.into_iter().map(|RowProblem { sheet, line, value, kind }| {
            UnusableRow { sheet, line, value, code: kind.code(), message: kind.to_string() }
        });
        let decisions = decisions.iter().map(Decision::to_string);
        let (problems, decisions) = language.scope(|| (problems.collect(), decisions.collect()));
        Ok(Self {
            rows,
            unusable,
            problems,
            decisions,
            consent,
            struck_rows,
            rows_in_several_zones,
            refused: refused.len(),
            file,
        })
    }
}

/// Returns whether the request only validates its file.
pub(super) fn is_dry_run(query: &Query) -> Result<bool, Problem> {
    Ok(query.parse_bool(DRY_RUN.name)? | query.parse_bool(PREVIEW.name)?)
}

/// Checks that the caller may send an `Upload`, by sending an empty one. A node checks the caller's
/// roles before it rejects the content.
pub(super) async fn authorise<Upload: Question + Default>(
    context: &RequestContext,
) -> Result<(), Problem> {
    match context.query(Upload::default()).await {
        Ok(_) | Err(ClientError::Failed { code: Code::InvalidArgument, .. }) => Ok(()),
        Err(error) => Err(error.into()),
    }
}

/// Waits for a permit under the limit on concurrent file transfers.
pub(super) async fn acquire_transfer_permit(
    state: &AppState,
) -> Result<OwnedSemaphorePermit, Problem> {
    let busy = "this gateway is transferring too many files: retry shortly";
    acquire_permit(&state.uploads, UPLOAD_PERMIT_TIMEOUT, busy).await
}

/// Reads and parses the file of a caller who has passed [`authorise`]. The returned permit must be
/// held for as long as the list is in memory.
pub(super) async fn receive<T: Send + 'static>(
    state: &AppState,
    context: &RequestContext,
    query: &Query,
    body: Body,
    language: Language,
    skip_invalid: bool,
    parse: Parser<T>,
) -> Result<(T, OwnedSemaphorePermit), Problem> {
    let plan = context.query(api::ListCampaignsRequest::default()).await?.number_plan;
    let plan = plan.map(acd::codec::number_plan_from_stored).transpose()?;
    let struck_rows = language.scope(|| query.text(STRUCK_ROWS.name).map(str::parse).transpose());
    let options = ListOptions {
        struck_rows: struck_rows.map_err(|why: String| Problem::bad_request(why))?,
        plan,
        mapping: parse_mapping(query)?,
        number_column: query.text(NUMBER_COLUMN.name).map(str::to_owned),
        consent_values: query.all(CONSENT_VALUE.name),
        skip_invalid,
    };
    let permit = acquire_transfer_permit(state).await?;
    let file = read_raw_body(body, FILE_BYTES_MAX, UPLOAD_TIMEOUT).await?;
    // The parser keeps the permit even if the client disconnects.
    let parse = move || (language.scope(|| parse(&file, &options)), permit);
    let parsed = tokio::task::spawn_blocking(parse).await;
    let (list, permit) = parsed.map_err(|_| unusable_file("the file is damaged"))?;
    Ok((list.map_err(|error| unusable_file(&language.scope(|| error.to_string())))?, permit))
}

pub(super) fn unusable_file(why: &str) -> Problem {
    Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "bad-request", why)
}
