//! The do-not-call list. Numbers travel in request bodies, because proxies log URLs.

use std::sync::Arc;

use acd::features::do_not_call::limits::PART_NUMBERS_MAX;
use acd::ids::ImportId;
use axum::extract::{Request, State};
use call_list::{NumberList, keep_previous, read_numbers};
use client::ClientError;
use data_encoding::HEXLOWER;
use hyper::Response;
use prost::Message;
use proto::api::v1 as api;
use proto::api::v1::change_do_not_call_request::Change as ListChange;
use proto::api::v1::do_not_call_client::DoNotCallClient;
use proto::stored::v1 as stored;
use proto::stored::v1::do_not_call_command::Import;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::list_file::{
    DRY_RUN, ListReport, NUMBER_COLUMN, PREVIEW, SKIP_INVALID, authorise, is_dry_run, receive,
    unusable_file,
};
use crate::api::prompts::{EDITOR_ROLES, REASON, reason};
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::mapping::{COLUMN, ENCODING, SHEET};
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, DONE, Done, no_content, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING, READER_ROLES};
use crate::routing::{Access, AppState, Change, Header, Json, ResourceId, Route};
use crate::server::language_of;
use crate::views::{self, Page, Time, format_time};

const MARKETING: Parameter = Parameter {
    name: "marketing",
    description: "`true` blocks only campaigns, so that agents and callbacks can call the numbers.",
    ..PREVIEW
};

/// A request to add or remove a number.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DoNotCallRequest {
    /// In E.164, or in national format if the centre has a numbering plan.
    number: String,
    /// Stored with the entry, even after the customer's erasure. At most 200 bytes.
    reason: Option<String>,
    /// Whether an added number is blocked only for campaigns. A removal applies to both scopes.
    #[serde(default)]
    marketing: bool,
}

/// A request to look up a number.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct DoNotCallQuery {
    number: String,
}

/// The result of a lookup.
#[derive(Serialize, JsonSchema)]
struct DoNotCallStatus {
    /// The number in E.164.
    number: String,
    /// Whether the number must not be called.
    listed: bool,
    /// Present if only campaigns' calls are blocked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    marketing: bool,
    /// The change that listed or removed the number, if any.
    change: Option<DoNotCallChange>,
    /// The ID of the bulk list, if that change is an import.
    list: Option<String>,
}

/// Who changed the do-not-call list, when and why.
#[derive(Serialize, JsonSchema)]
struct DoNotCallChange {
    by: String,
    at: Option<Time>,
    reason: Option<String>,
}

impl From<stored::DoNotCallChange> for DoNotCallChange {
    fn from(change: stored::DoNotCallChange) -> Self {
        Self { by: change.by, at: format_time(change.at_ms), reason: change.reason }
    }
}

/// An imported bulk list.
#[derive(Serialize, JsonSchema)]
struct DoNotCallList {
    id: String,
    /// The number of entries.
    numbers: u64,
    /// Present if only campaigns' calls are blocked.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    marketing: bool,
    change: DoNotCallChange,
}

#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct DoNotCallLists {
    /// Sorted by ID.
    lists: Vec<DoNotCallList>,
}

pub(super) fn routes() -> Vec<Route> {
    let number_route = |path, kind: fn(String) -> ListChange| {
        let handler = move |context, request| change_number(context, request, kind);
        Route::post(path, Access::KeyOrSession, handler)
            .calls("DoNotCall/Change")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_body::<DoNotCallRequest>()
            .with_response::<Done>(&[(200, "The change applies at all sites.")])
    };
    vec![
        number_route("/v1/do-not-call/add", ListChange::Add).with_docs(
            "addDoNotCall",
            "Add a number to the do-not-call list",
            "Requires the supervisor or admin role. An agent may add the number of a current \
             contact. Recorded in the audit log.",
        ),
        number_route("/v1/do-not-call/remove", ListChange::Remove).with_docs(
            "removeDoNotCall",
            "Allow calls to a number again, even if an earlier import lists it",
            EDITOR_ROLES,
        ),
        Route::post("/v1/do-not-call/check", Access::KeyOrSession, check)
            .calls("DoNotCall/Check")
            .with_docs(
                "checkDoNotCall",
                "Look up a number in the do-not-call list",
                "Requires the supervisor, admin or ingress role.",
            )
            .with_body::<DoNotCallQuery>()
            .with_response::<DoNotCallStatus>(&[(200, "The number's current status.")]),
        Route::get("/v1/do-not-call/lists", Access::KeyOrSession, list)
            .calls("DoNotCall/ListImports")
            .with_docs("listDoNotCallLists", "List the imported do-not-call lists", READER_ROLES)
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<DoNotCallLists>>(LIVE_STATUSES),
        Route::post("/v1/do-not-call/lists/{list}", Access::KeyOrSession, import)
            .calls("DoNotCall/Upload")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "importDoNotCallList",
                "Add or replace a do-not-call list from a spreadsheet",
                EDITOR_ROLES,
            )
            .with_parameters(&[
                NUMBER_COLUMN,
                DRY_RUN,
                REASON,
                MARKETING,
                PREVIEW,
                SKIP_INVALID,
                ENCODING,
                SHEET,
                COLUMN,
            ])
            .with_body::<String>()
            .with_request_media_type("application/octet-stream")
            .with_response::<ListReport>(&[(200, "The imported and unusable rows.")]),
        Route::delete("/v1/do-not-call/lists/{list}", Access::KeyOrSession, delete)
            .calls("DoNotCall/Change")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs("deleteDoNotCallList", "Delete an imported do-not-call list", EDITOR_ROLES)
            .with_parameters(&[REASON])
            .with_statuses(&[(204, "Success.")]),
        // Browsers that have failed over to another site's gateway may send only `GET` and `POST`.
        Route::post("/seat/do-not-call/lists/{list}/delete", Access::User, delete)
            .calls("DoNotCall/Change")
            .with_parameters(&[REASON]),
    ]
}

async fn change_number(
    context: RequestContext,
    Change(idempotency, request): Change<DoNotCallRequest>,
    kind: fn(String) -> ListChange,
) -> Result<Response<Body>, Problem> {
    let change = match kind(request.number) {
        ListChange::Add(number) if request.marketing => ListChange::AddMarketing(number),
        change => change,
    };
    commit(&context, &idempotency, request.reason, change).await?;
    Ok(ok(&DONE))
}

async fn check(
    context: RequestContext,
    Json(DoNotCallQuery { number }): Json<DoNotCallQuery>,
) -> Result<Response<Body>, Problem> {
    let api::CheckDoNotCallResponse {
        number,
        listed,
        change,
        import,
        is_marketing_only: marketing,
    } = context.query(api::CheckDoNotCallRequest { number }).await?;
    Ok(ok(&DoNotCallStatus {
        number,
        listed,
        marketing,
        change: change.map(Into::into),
        list: import,
    }))
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let response = context.query(api::ListDoNotCallImportsRequest::default()).await?;
    let lists = response.imports.into_iter().map(|import| DoNotCallList {
        id: import.id,
        marketing: import.is_marketing_only,
        numbers: import.parts.iter().map(|part| part.bytes / size_of::<u64>() as u64).sum(),
        change: import.change.unwrap_or_default().into(),
    });
    let (lists, next) = query.paginate(lists.collect(), |it: &DoNotCallList| &it.id)?;
    Ok(ok(&views::page(DoNotCallLists { lists }, next, response.freshness.as_ref())))
}

async fn import(
    State(state): State<Arc<AppState>>,
    context: RequestContext,
    ResourceId(list): ResourceId,
    query: Query,
    request: Request,
) -> Result<Response<Body>, Problem> {
    ImportId::new(&list)?;
    let (head, body) = request.into_parts();
    let (is_dry_run, language) = (is_dry_run(&query)?, language_of(&head.headers));
    authorise::<api::UploadDoNotCallRequest>(&context).await?;
    let change = if query.parse_bool(MARKETING.name)? {
        ListChange::ImportMarketing
    } else {
        ListChange::Import
    };
    let skip_invalid = query.parse_bool(SKIP_INVALID.name)?;
    let (NumberList { numbers, report }, _permit) =
        receive(&state, &context, &query, body, language, skip_invalid, read_numbers).await?;
    let report = ListReport::new(report, &query, language)?;
    if is_dry_run {
        return Ok(ok(&report));
    }
    // An empty replacement would silently allow every number of the previous list.
    if numbers.is_empty() {
        return Err(unusable_file("the file has no usable numbers: `dry_run=true` shows why"));
    }
    if report.unusable > 0 && !skip_invalid {
        return Err(unusable_file(
            "the file has unusable rows: `dry_run=true` names them, and `skip_invalid=true` imports the rest",
        ));
    }
    let mut import = Import { list, parts: Vec::new() };
    for part in numbers.chunks(PART_NUMBERS_MAX) {
        let upload = api::UploadDoNotCallRequest { numbers: part.to_vec() };
        import.parts.push(context.query(upload).await?);
    }
    let idempotency = Idempotency::of(&head, HEXLOWER.encode(&import.encode_to_vec()).as_bytes())?;
    if report.unusable > 0 {
        let imports =
            context.query(api::ListDoNotCallImportsRequest { linearizable: true }).await?.imports;
        keep_previous(&mut import.parts, &import.list, imports);
    }
    commit(&context, &idempotency, reason(&query), change(import)).await?;
    Ok(ok(&report))
}

async fn delete(
    context: RequestContext,
    ResourceId(list): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    let committed = commit(&context, &idempotency, reason(&query), ListChange::DeleteImport(list));
    committed.await.map_err(Problem::for_removal_error)?;
    Ok(no_content())
}

async fn commit(
    context: &RequestContext,
    idempotency: &Idempotency,
    reason: Option<String>,
    change: ListChange,
) -> Result<(), ClientError> {
    let send = |channel, request| {
        let request = context.key.request(api::ChangeDoNotCallRequest {
            request: Some(request),
            reason: reason.clone().filter(|reason| !reason.is_empty()),
            change: Some(change.clone()),
        });
        async move { DoNotCallClient::new(channel).change(request).await }
    };
    context.commit_with(idempotency, send).await.map(drop)
}
