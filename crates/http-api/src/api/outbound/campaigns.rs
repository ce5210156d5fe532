//! Campaigns, the upload of their lists and the export of their results.

use std::io;
use std::sync::Arc;

use acd::asset::{Asset, AssetId};
use acd::features::campaigns::default_settings;
use acd::features::campaigns::limits::REFUSED_NUMBERS_MAX;
use acd::rejection::Rejection;
use axum::extract::{Request, State};
use call_list::{
    CallList, fill_consent, parse_resettable_result, read_call_list, write_results_csv,
};
use futures::{StreamExt, TryFutureExt, stream};
use hyper::header::{CONTENT_DISPOSITION, HeaderValue};
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::campaign_command::{
    Append, Command, Configure, Create, Delete, ResetRows, SetStatus,
};
use proto::stored::v1::{self as stored, CampaignStatus};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::campaign_settings::{CampaignSettings, SettingsPatch};
use super::campaign_view::Campaign;
use super::list_file::{
    CONSENT_VALUE, DRY_RUN, ListReport, NUMBER_COLUMN, PREVIEW, STRUCK_ROWS,
    acquire_transfer_permit, authorise, is_dry_run, receive,
};
use crate::api::prompts::{REASON, reason};
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::mapping::{COLUMN, ENCODING, INCLUDE_HIDDEN, SHEET};
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{
    Body, DONE, Done, build_response, json_with_status, no_content, ok,
};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING, READER_ROLES};
use crate::routing::{Access, AppState, Change, Header, ResourceId, Route};
use crate::server::language_of;
use crate::views::{self, AsOf, Page};

const MANAGER_ROLES: &str = "Requires the supervisor or admin role, with the campaign's queue in \
                             scope. Recorded in the audit log.";

/// The campaigns whose queues are in the caller's scope.
#[derive(Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct Campaigns {
    /// Sorted by ID.
    campaigns: Vec<Campaign>,
    /// The default settings of a new campaign.
    defaults: CampaignSettings,
}

/// A validated call list.
#[derive(Serialize, JsonSchema)]
struct UploadedList {
    /// Opaque references to the stored rows, for creating a campaign. Empty after a dry run.
    list: Vec<String>,
    /// The columns that become attributes of the calls.
    columns: Vec<String>,
    /// The rows of all campaigns that the file's refusals have stopped.
    stopped: u32,
    #[serde(flatten)]
    report: ListReport,
}

/// The rows that were added to a campaign.
#[derive(Serialize, JsonSchema)]
struct AddedRows {
    /// The usable rows that were left out, because the campaign already has their numbers.
    duplicates: usize,
    /// The rows of all campaigns that the file's refusals have stopped.
    stopped: u32,
    #[serde(flatten)]
    report: ListReport,
}

/// A request to create a campaign.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewCampaign {
    /// Lower-case letters, digits, `.`, `_` and `-`.
    id: String,
    /// The `list` from `POST /v1/call-lists`.
    list: Vec<String>,
    /// `queue`, `caller_id`, `time_zone` and `ends_at` are required.
    settings: SettingsPatch,
    /// Whether the campaign starts paused.
    #[serde(default)]
    paused: bool,
    /// Reason for the audit log.
    reason: Option<String>,
}

/// A request to change a campaign's settings.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignChange {
    /// Omitted settings keep their values, and null clears an optional setting.
    settings: SettingsPatch,
    /// If given, the change is rejected unless the campaign still has this revision.
    revision: Option<u64>,
    /// Reason for the audit log.
    reason: Option<String>,
}

/// A request to pause, resume or end a campaign.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignStatusChange {
    /// Reason for the audit log.
    reason: Option<String>,
}

/// A request to call the rows with one result again.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CampaignReset {
    /// The rows' latest result.
    #[schemars(extend("enum" = [
        "no-answer", "busy", "invalid-number", "answering-machine", "call-again", "abandoned",
        "failed", "skipped",
    ]))]
    result: String,
    /// Reason for the audit log.
    reason: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    let audited = |route: Route, id, summary| {
        let route = route.calls("Campaigns/Submit").with_header(Header::IDEMPOTENCY_KEY);
        route.with_docs(id, summary, MANAGER_ROLES)
    };
    let status_route = |path, status: CampaignStatus, id, summary| {
        let handler =
            move |context, campaign, change| set_status(context, campaign, change, status);
        audited(Route::post(path, Access::KeyOrSession, handler), id, summary)
            .with_body::<CampaignStatusChange>()
            .with_response::<Done>(&[(
                200,
                "Success. Calls in progress continue; previews do not.",
            )])
    };
    vec![
        Route::post("/v1/call-lists", Access::KeyOrSession, upload)
            .calls("Campaigns/Upload")
            .with_docs(
                "uploadCallList",
                "Validate and store a spreadsheet for a new campaign",
                "Requires the supervisor or admin role.",
            )
            .with_parameters(&[
                NUMBER_COLUMN,
                DRY_RUN,
                PREVIEW,
                ENCODING,
                SHEET,
                COLUMN,
                INCLUDE_HIDDEN,
                CONSENT_VALUE,
                STRUCK_ROWS,
            ])
            .with_body::<String>()
            .with_request_media_type("application/octet-stream")
            .with_response::<UploadedList>(&[(200, "The usable and unusable rows.")]),
        Route::post("/v1/campaigns/{campaign}/rows", Access::KeyOrSession, add_rows)
            .calls("Campaigns/UploadAddition")
            .with_docs(
                "addCampaignRows",
                "Add a spreadsheet's new numbers to a campaign",
                MANAGER_ROLES,
            )
            .with_parameters(&[
                NUMBER_COLUMN,
                REASON,
                ENCODING,
                SHEET,
                COLUMN,
                INCLUDE_HIDDEN,
                CONSENT_VALUE,
                STRUCK_ROWS,
            ])
            .with_body::<String>()
            .with_request_media_type("application/octet-stream")
            .with_response::<AddedRows>(&[(
                200,
                "The usable and unusable rows. A retry adds nothing.",
            )]),
        Route::get("/v1/campaigns", Access::KeyOrSession, list)
            .calls("Campaigns/List")
            .with_docs("listCampaigns", "List the campaigns with their progress", READER_ROLES)
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<Campaigns>>(LIVE_STATUSES),
        audited(
            Route::post("/v1/campaigns", Access::KeyOrSession, create),
            "createCampaign",
            "Create a campaign",
        )
        .with_body::<NewCampaign>()
        .with_response::<Done>(&[(201, "Success.")]),
        Route::get("/v1/campaigns/{campaign}", Access::KeyOrSession, get)
            .calls("Campaigns/List")
            .with_docs("getCampaign", "Get a campaign with its daily figures", READER_ROLES)
            .with_response::<AsOf<Campaign>>(LIVE_STATUSES),
        audited(
            Route::post("/v1/campaigns/{campaign}/settings", Access::KeyOrSession, configure),
            "configureCampaign",
            "Change a campaign's settings",
        )
        .with_body::<CampaignChange>()
        .with_response::<Done>(&[(200, "Success.")]),
        status_route(
            "/v1/campaigns/{campaign}/pause",
            CampaignStatus::Paused,
            "pauseCampaign",
            "Pause a campaign",
        ),
        status_route(
            "/v1/campaigns/{campaign}/resume",
            CampaignStatus::Running,
            "resumeCampaign",
            "Resume a campaign",
        ),
        audited(
            Route::post("/v1/campaigns/{campaign}/reset", Access::KeyOrSession, reset),
            "resetCampaignRows",
            "Give the rows with one result all their attempts back",
        )
        .with_body::<CampaignReset>()
        .with_response::<Done>(&[(200, "Success.")]),
        status_route(
            "/v1/campaigns/{campaign}/end",
            CampaignStatus::Ended,
            "endCampaign",
            "End a campaign permanently",
        ),
        audited(
            Route::delete("/v1/campaigns/{campaign}", Access::KeyOrSession, delete),
            "deleteCampaign",
            "Delete a campaign that is not running, and its list",
        )
        .with_parameters(&[REASON])
        .with_statuses(&[(204, "Success.")]),
        // Browsers that have failed over to another site's gateway may send only `GET` and `POST`.
        Route::post("/seat/campaigns/{campaign}/delete", Access::User, delete)
            .calls("Campaigns/Submit")
            .with_parameters(&[REASON]),
        Route::get("/v1/campaigns/{campaign}/results", Access::KeyOrSession, export)
            .calls("Campaigns/ListRows")
            .historical()
            .with_own_limit()
            .with_docs("exportCampaign", "Export the list with each row's result", MANAGER_ROLES)
            .with_media_type("text/csv")
            .with_response::<String>(&[(200, "A stream, which is aborted if a node fails.")]),
    ]
}

async fn upload(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    query: Query,
    request: Request,
) -> Result<Response<Body>, Problem> {
    let (is_dry_run, language) = (is_dry_run(&query)?, language_of(request.headers()));
    authorise::<stored::CallListRows>(&context).await?;
    let (CallList { parts, columns, report, .. }, _permit) =
        receive(&state, &context, &query, request.into_body(), language, true, read_call_list)
            .await?;
    let refused = report.refused.clone();
    let report = ListReport::new(report, &query, language)?;
    let (mut list, mut stopped) = (Vec::new(), 0);
    if !is_dry_run {
        stopped = stop_refused_rows(&context, &refused).await?;
        for part in parts {
            list.push(format_part(context.query(part).await?)?);
        }
    }
    Ok(ok(&UploadedList { list, columns, stopped, report }))
}

async fn add_rows(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(campaign): ResourceId,
    query: Query,
    request: Request,
) -> Result<Response<Body>, Problem> {
    let (head, body) = request.into_parts();
    let language = language_of(&head.headers);
    authorise::<stored::CallListRows>(&context).await?;
    let (CallList { parts, report, .. }, _permit) =
        receive(&state, &context, &query, body, language, true, read_call_list).await?;
    let refused = report.refused.clone();
    let report = ListReport::new(report, &query, language)?;
    let stopped = stop_refused_rows(&context, &refused).await?;
    let mut append = Append { campaign, known_rows: u32::MAX, list: Vec::new() };
    let offered: usize = parts.iter().map(|part| part.rows.len()).sum();
    for rows in parts {
        let stored = context
            .query(api::UploadAdditionRequest {
                campaign: append.campaign.clone(),
                rows: Some(rows),
            })
            .await?;
        append.known_rows = append.known_rows.min(stored.known_rows);
        append.list.extend(stored.part);
    }
    let duplicates = offered - append.list.iter().map(|part| part.rows as usize).sum::<usize>();
    if !append.list.is_empty() {
        let idempotency = Idempotency::of(&head, append.known_rows.to_string().as_bytes())?;
        context.commit(&idempotency, reason(&query), wrap(Command::Append(append))).await?;
    }
    Ok(ok(&AddedRows { duplicates, stopped, report }))
}

/// Stops the stored rows of the numbers that refuse calls, and returns how many there were.
async fn stop_refused_rows(context: &RequestContext, refused: &[u64]) -> Result<u32, Problem> {
    let mut stopped = 0;
    for numbers in refused.chunks(REFUSED_NUMBERS_MAX) {
        stopped +=
            context.query(api::RefuseNumbersRequest { numbers: numbers.to_vec() }).await?.rows;
    }
    Ok(stopped)
}

/// Formats a reference to a stored part as `SHA256-BYTES-ROWS`.
fn format_part(part: stored::CallListPart) -> Result<String, Rejection> {
    let Asset { id, bytes } = part.asset.unwrap_or_default().try_into()?;
    Ok(format!("{id}-{bytes}-{}", part.rows))
}

fn parse_part(text: &str) -> Option<stored::CallListPart> {
    let (id, sizes) = text.split_once('-')?;
    let (bytes, rows) = sizes.split_once('-')?;
    let asset = Asset { id: AssetId::from_hex(id)?, bytes: bytes.parse().ok()? };
    Some(stored::CallListPart { asset: Some(asset.into()), rows: rows.parse().ok()? })
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let response = context.query(api::ListCampaignsRequest::default()).await?;
    let campaigns = response.campaigns.into_iter().map(|it| Campaign::from(it).without_days());
    let (campaigns, next) = query.paginate(campaigns.collect(), |it: &Campaign| &it.id)?;
    let list = Campaigns { campaigns, defaults: default_settings().into() };
    Ok(ok(&views::page(list, next, response.freshness.as_ref())))
}

async fn find(
    context: &RequestContext,
    id: &str,
    linearizable: bool,
) -> Result<(api::CampaignReport, Option<api::Freshness>), Problem> {
    let request = api::ListCampaignsRequest { linearizable, campaign: Some(id.to_owned()) };
    let mut response = context.query(request).await?;
    let unknown = Rejection::Unknown { kind: "campaign", id: id.to_owned() };
    let report = response.campaigns.pop().ok_or_else(|| Problem::not_found(unknown.to_string()))?;
    Ok((report, response.freshness))
}

async fn get(
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    let (report, freshness) = match find(&context, &id, false).await {
        // A lagging node may not know a new campaign.
        Err(problem) if problem.code() == "not-found" => find(&context, &id, true).await?,
        found => found?,
    };
    Ok(ok(&views::as_of(Campaign::from(report), freshness.as_ref())))
}

async fn create(
    context: RequestContext,
    Change(idempotency, new): Change<NewCampaign>,
) -> Result<Response<Body>, Problem> {
    let NewCampaign { id: campaign, list, settings, paused, reason } = new;
    let list: Option<_> = list.iter().map(|part| parse_part(part)).collect();
    let list =
        list.ok_or_else(|| Problem::bad_request("`list` must come from POST /v1/call-lists"))?;
    let settings = Some(settings.apply(default_settings())?);
    let command = Command::Create(Create { campaign, settings, list, paused });
    context.commit(&idempotency, reason, wrap(command)).await?;
    Ok(json_with_status(StatusCode::CREATED, &DONE))
}

async fn configure(
    context: RequestContext,
    ResourceId(campaign): ResourceId,
    Change(idempotency, change): Change<CampaignChange>,
) -> Result<Response<Body>, Problem> {
    authorise::<stored::CallListRows>(&context).await?;
    let current = find(&context, &campaign, true).await?.0.campaign.unwrap_or_default();
    let settings = Some(change.settings.apply(current.settings.unwrap_or_default())?);
    // The command replaces all settings, so it must not overwrite a change since the read.
    let revision = change.revision.or(Some(current.revision));
    let command = Command::Configure(Configure { campaign, settings, revision });
    context.submit_change(&idempotency, change.reason, wrap(command)).await
}

async fn set_status(
    context: RequestContext,
    ResourceId(campaign): ResourceId,
    Change(idempotency, change): Change<CampaignStatusChange>,
    status: CampaignStatus,
) -> Result<Response<Body>, Problem> {
    let command = Command::SetStatus(SetStatus { campaign, status: status.into() });
    context.submit_change(&idempotency, change.reason, wrap(command)).await
}

async fn reset(
    context: RequestContext,
    ResourceId(campaign): ResourceId,
    Change(idempotency, change): Change<CampaignReset>,
) -> Result<Response<Body>, Problem> {
    // The node rejects any other result.
    let result = parse_resettable_result(&change.result).unwrap_or_default().into();
    let command = Command::ResetRows(ResetRows { campaign, result });
    context.submit_change(&idempotency, change.reason, wrap(command)).await
}

async fn delete(
    context: RequestContext,
    ResourceId(campaign): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    let command = wrap(Command::Delete(Delete { campaign }));
    let committed = context.commit(&idempotency, reason(&query), command).await;
    committed.map_err(Problem::for_removal_error)?;
    Ok(no_content())
}

/// Streams the results, with one part of the list in memory at a time.
async fn export(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(id): ResourceId,
) -> Result<Response<Body>, Problem> {
    authorise::<stored::CallListRows>(&context).await?;
    let campaign = Arc::new(find(&context, &id, true).await?.0.campaign.unwrap_or_default());
    let permit = acquire_transfer_permit(&state).await?;
    let first = export_part(context.clone(), campaign.clone(), 0).await?;
    let file_name = HeaderValue::try_from(format!("attachment; filename=\"{id}.csv\""));
    let rest = stream::iter(1..campaign.list.len() as u32).then(move |part| {
        let _held_by_stream = &permit;
        export_part(context.clone(), campaign.clone(), part)
            .map_err(|problem| io::Error::other(problem.detail()))
    });
    let body = Body::from_stream(stream::iter([Ok(first)]).chain(rest));
    let mut response = build_response(StatusCode::OK, "text/csv; charset=utf-8", body);
    response.headers_mut().extend(file_name.ok().map(|name| (CONTENT_DISPOSITION, name)));
    Ok(response)
}

async fn export_part(
    context: RequestContext,
    campaign: Arc<stored::Campaign>,
    part: u32,
) -> Result<Vec<u8>, Problem> {
    let request = api::ListCampaignRowsRequest { campaign: campaign.id.clone(), part };
    let mut rows = context.query(request).await?;
    let written = tokio::task::spawn_blocking(move || {
        fill_consent(&mut rows, campaign.settings.as_ref().map_or("", |it| it.consent()));
        let mut csv = Vec::new();
        write_results_csv(&rows, part == 0, &mut csv).map(|()| csv)
    });
    // Writing to memory fails only if the runtime is shutting down.
    written.await.ok().and_then(Result::ok).ok_or_else(Problem::unavailable)
}

fn wrap(command: Command) -> Group {
    Group::Campaign(stored::CampaignCommand { command: Some(command) })
}
