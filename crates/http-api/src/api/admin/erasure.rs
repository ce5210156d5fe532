//! Export and erasure of a customer's data. The customer's number travels in request bodies, so that
//! it does not appear in the logs of proxies.

use std::collections::BTreeSet;
use std::ops::RangeInclusive;

use acd::customer_id::{plain, without_fillers};
use acd::features::conversations::INBOX_ATTRIBUTE;
use acd::limits::CUSTOMER_BYTES_MAX;
use acd::time::Millis;
use client::customer_export::CustomerExport;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::api::v1::administration_client::AdministrationClient;
use proto::erased::ErasedList;
use proto::stored::v1::amendment::What;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{ADMIN_ROLES, Reason, stale_revision};
use crate::cluster::request_context::RequestContext;
use crate::protocol::pagination::PAGE_SIZE_MAX;
use crate::protocol::problem::{InputError, Problem};
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, Change, Json, Route};
use crate::views::{self, Time, decode_attributes, format_time};

/// Maximum number of pages of records that one search reads.
const PAGES_MAX: usize = 20;
/// The length of a phone number without its country code. A shorter suffix matches too many numbers.
const NATIONAL_DIGITS: RangeInclusive<usize> = 7..=15;
/// How far back to search for similar numbers. The node scans every contact in this period.
const SIMILAR_WINDOW: Millis = Millis::days(30);

/// A customer whose erasure is planned.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ErasureQuery {
    /// Phone number with its country code, or the customer ID that the ingress assigned.
    #[schemars(length(min = 1, max = CUSTOMER_BYTES_MAX))]
    customer: String,
}

/// A customer whose data is exported.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct CustomerExportQuery {
    /// Phone number with its country code, or the customer ID that the ingress assigned.
    #[schemars(length(min = 1, max = CUSTOMER_BYTES_MAX))]
    customer: String,
    /// Whether to return an export with `gaps`, instead of the error `export-incomplete`.
    #[serde(default)]
    allow_incomplete: bool,
}

/// A customer to erase.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewErasure {
    /// Phone number with its country code, or the customer ID that the ingress assigned.
    #[schemars(length(min = 1, max = CUSTOMER_BYTES_MAX))]
    customer: String,
    /// The `revision` of the plan.
    revision: usize,
    reason: Reason,
}

/// The data that an erasure would remove.
#[derive(Debug, Serialize, JsonSchema)]
struct ErasurePlan {
    /// Changes when the customer gains or loses a contact. The erasure must name it.
    revision: usize,
    /// Number of closed contacts.
    contacts: usize,
    /// Number of closed contacts with a recording.
    recordings: usize,
    /// Number of live contacts. Pending callbacks are cancelled; the others are stored anonymously.
    live: usize,
    /// Number of live chats, e-mails and messenger conversations, which the erasure ends at once.
    conversations: usize,
    last_contact_at: Option<Time>,
    /// Whether there may be further records. The erasure removes those too.
    incomplete: bool,
    /// Whether a restore or a damaged file may hide recordings from the erasure. `null` if unknown,
    /// for example because the caller is not an admin.
    recordings_may_remain: Option<bool>,
    /// The customer's other IDs, whose data is counted and erased too.
    linked_customers: Vec<String>,
    /// If the customer has no contacts: recent numbers that end with the same digits.
    similar: BTreeSet<String>,
    /// When the automatic backups that hold the data will have expired. `null` if none is known.
    backups_expire_at: Option<Time>,
}

/// A completed erasure.
#[derive(Debug, Serialize, JsonSchema)]
struct CompletedErasure {
    /// Always `true`.
    done: bool,
    /// When the automatic backups that hold the data will have expired. `null` if none is known.
    backups_expire_at: Option<Time>,
}

/// The customers erased so far.
#[derive(Debug, Serialize, JsonSchema)]
struct ErasureList {
    /// Number of erased IDs. Each form of a phone number counts separately.
    count: usize,
    /// The contents of the file for `quorumcall node restore --erased`. From feature level 7, it is
    /// encrypted with the recovery key, if the cluster has one.
    file: String,
}

/// The result of a search for records.
#[derive(Default)]
struct Found {
    closed: Vec<api::RecordedContact>,
    live: usize,
    conversations: usize,
    incomplete: bool,
    linked_customers: Vec<String>,
}

impl Found {
    fn revision(&self) -> usize {
        self.closed.len() + self.live
    }
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/erasures", Access::Session, list)
            .calls("Reads/ListErasures")
            .with_parameters(&[Parameter::text(
                "count_only",
                "`true` leaves `file` empty, which is much faster for a long list.",
            )])
            .historical()
            .with_docs(
                "listErasures",
                "Get the erasure list, which a restore needs",
                "Requires the admin role and a user session, not an API key.",
            )
            .with_response::<ErasureList>(&[(200, "The list.")]),
        Route::post("/v1/admin/erasures/preview", Access::Session, preview)
            .calls("Reads/ListRecords")
            .historical()
            .with_docs(
                "previewErasure",
                "Count the data that an erasure would remove",
                "Requires a user session and one of these roles: viewer, supervisor, operator, \
                 admin. Recorded in the audit log as a search.",
            )
            .with_body::<ErasureQuery>()
            .with_response::<ErasurePlan>(&[(200, "The plan. Nothing was changed.")]),
        Route::post("/v1/admin/customer-exports", Access::Session, export)
            .calls("Reads/ListRecords")
            .historical()
            .with_docs(
                "exportCustomer",
                "Export all data of a customer, for a subject access request",
                "Requires a user session and one of these roles: viewer, supervisor, operator, \
                 admin. Recorded in the audit log. Fails with `export-incomplete` if any data is \
                 unreachable or hidden from the caller.",
            )
            .with_body::<CustomerExportQuery>()
            .with_response::<CustomerExport>(&[(200, "The customer's data.")]),
        Route::action("/v1/admin/erasures", erase)
            .calls("Administration/EraseCustomer")
            .historical()
            .with_docs("eraseCustomer", "Erase a customer's data irreversibly", ADMIN_ROLES)
            .with_body::<NewErasure>()
            .with_response::<CompletedErasure>(&[(200, "Success.")]),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let is_count_only = query.parse_bool("count_only")?;
    let number = |bytes: &[u8]| bytes.try_into().ok().map(u128::from_be_bytes);
    let (mut list, mut after) = (ErasedList::default(), None);
    loop {
        let page = context.query(api::ListErasuresRequest { linearizable: true, after }).await?;
        // Nodes of earlier releases do not report the total.
        if let Some(total) = page.total.filter(|_| is_count_only) {
            return Ok(ok(&ErasureList { count: total as usize, file: String::new() }));
        }
        list.key = page.key.as_deref().and_then(number);
        list.epoch = Some(page.epoch).filter(|epoch| *epoch > 0);
        for erasure in page.customers {
            let index = Some(erasure.index);
            list.customers.extend(number(&erasure.customer).map(|hash| (hash, index)));
            list.recordings.extend(erasure.recordings);
        }
        after = page.next;
        if after.is_none() {
            let request = api::ExportSafeguardsRequest {
                linearizable: true,
                with_file_key: !is_count_only,
                ..Default::default()
            };
            // Only admins receive the epoch.
            let api::ExportSafeguardsResponse { safeguards, file_key, .. } = match list.epoch {
                Some(_) => context.query(request).await?,
                None => api::ExportSafeguardsResponse::default(),
            };
            let mut file = match is_count_only {
                true => String::new(),
                false => proto::safeguards::format(&list, safeguards.as_ref()),
            };
            if let Some(key) = file_key {
                // Fails only for a malformed response.
                file = proto::erased::format_encrypted(&file, key)
                    .map_err(|_| Problem::unavailable())?;
            }
            return Ok(ok(&ErasureList { count: list.customers.len(), file }));
        }
    }
}

async fn preview(
    context: RequestContext,
    Json(ErasureQuery { customer }): Json<ErasureQuery>,
) -> Result<Response<Body>, Problem> {
    let customer = parse_customer(&customer)?;
    let found = find_contacts(&context, customer).await?;
    let revision = found.revision();
    let Found { closed, live, conversations, incomplete, linked_customers } = found;
    let similar = match closed.is_empty() && live == 0 {
        true => similar_numbers(&context, customer).await?,
        false => BTreeSet::new(),
    };
    let times = closed.iter().filter_map(|contact| Some(contact.record.as_ref()?.arrived_ms));
    Ok(ok(&ErasurePlan {
        revision,
        contacts: closed.len(),
        recordings: closed.iter().filter(|contact| has_recording(contact)).count(),
        live,
        conversations,
        last_contact_at: times.max().and_then(format_time),
        incomplete,
        recordings_may_remain: may_hide_recordings(&context).await,
        linked_customers,
        similar,
        backups_expire_at: backup_expiry(&context).await,
    }))
}

/// Returns the time by which today's automatic backups will have expired, if it is known.
async fn backup_expiry(context: &RequestContext) -> Option<Time> {
    let status = context.query(api::GetBackupStatusRequest::default()).await.ok()?;
    format_time(status.expire_by_ms?)
}

async fn export(
    context: RequestContext,
    Json(CustomerExportQuery { customer, allow_incomplete }): Json<CustomerExportQuery>,
) -> Result<Response<Body>, Problem> {
    let customer = parse_customer(&customer)?;
    let export = CustomerExport::read(&context.client, Some(&context.key), customer, true).await?;
    if export.incomplete && !allow_incomplete {
        let gaps = export.gaps.iter();
        let gaps = gaps.map(|gap| InputError { message: gap.code().into(), ..Default::default() });
        let why = i18n::error_text!("http-export-incomplete");
        let problem = Problem::from_text(StatusCode::CONFLICT, "export-incomplete", why);
        return Err(problem.with_errors(gaps.collect()));
    }
    Ok(ok(&export))
}

/// Returns whether some recordings may have no link to their customer, or `None` if unknown.
async fn may_hide_recordings(context: &RequestContext) -> Option<bool> {
    let held = context.query(api::ListHeldRequest { linearizable: false }).await.ok()?;
    if held.restored_ms.is_some() {
        return Some(true);
    }
    client::has_unattributed_parts(|request| context.query(request)).await.ok()?
}

async fn erase(
    context: RequestContext,
    Change(idempotency, NewErasure { customer, revision, reason }): Change<NewErasure>,
) -> Result<Response<Body>, Problem> {
    let customer = parse_customer(&customer)?;
    if find_contacts(&context, customer).await?.revision() != revision
        && context.first_outcome(&idempotency).await?.is_none()
    {
        return Err(stale_revision("the customer's history"));
    }
    let send = |channel, request| {
        let request = context.key.request(api::EraseCustomerRequest {
            request: Some(request),
            reason: reason.clone().into(),
            customer: customer.to_owned(),
        });
        async move { AdministrationClient::new(channel).erase_customer(request).await }
    };
    context.commit_with(&idempotency, send).await?;
    Ok(ok(&CompletedErasure { done: true, backups_expire_at: backup_expiry(&context).await }))
}

fn parse_customer(text: &str) -> Result<&str, Problem> {
    let text = text.trim();
    if !(1..=CUSTOMER_BYTES_MAX).contains(&text.len()) || text.chars().any(char::is_control) {
        let why = format!("`customer` must be one line of 1 to {CUSTOMER_BYTES_MAX} bytes");
        return Err(Problem::bad_request(why));
    }
    Ok(text)
}

async fn find_contacts(context: &RequestContext, customer: &str) -> Result<Found, Problem> {
    let customer = Some(customer.to_owned());
    search(context, api::ListRecordsRequest { customer, live: true, ..Default::default() }).await
}

async fn search(
    context: &RequestContext,
    request: api::ListRecordsRequest,
) -> Result<Found, Problem> {
    let mut request =
        api::ListRecordsRequest { linearizable: true, page_size: PAGE_SIZE_MAX, ..request };
    let mut found = Found::default();
    for _ in 0..PAGES_MAX {
        let page = context.query(request.clone()).await?;
        found.closed.extend(page.contacts);
        found.live = found.live.max(page.live.len());
        let has_inbox = |it: &&api::ContactStatus| {
            decode_attributes(&it.attributes).contains_key(INBOX_ATTRIBUTE)
        };
        found.conversations = found.conversations.max(page.live.iter().filter(has_inbox).count());
        found.incomplete |= page.incomplete;
        found.linked_customers = page.linked_customers;
        request.after = page.next;
        if request.after.is_none() {
            return Ok(found);
        }
    }
    Ok(Found { incomplete: true, ..found })
}

/// Returns recent customers' numbers that end with the digits of `customer`, which may have been
/// typed without its country code.
async fn similar_numbers(
    context: &RequestContext,
    customer: &str,
) -> Result<BTreeSet<String>, Problem> {
    let written = without_fillers(&plain(customer));
    let digits = written.trim_start_matches('0');
    if !NATIONAL_DIGITS.contains(&digits.len()) || !digits.bytes().all(|b| b.is_ascii_digit()) {
        return Ok(BTreeSet::new());
    }
    let request = api::ListRecordsRequest {
        from_ms: views::now_ms().saturating_sub(SIMILAR_WINDOW.0),
        text: Some(digits.to_owned()),
        ..api::ListRecordsRequest::default()
    };
    let records = search(context, request).await?.closed.into_iter().filter_map(|it| it.record);
    let numbers = records.flat_map(|record| {
        let mut attributes = decode_attributes(&record.attributes);
        ["customer", "from", "to", "callback"].map(|name| attributes.remove(name))
    });
    let numbers = numbers.flatten().map(|number| plain(&number).into_owned());
    Ok(numbers.filter(|number| number.ends_with(digits)).collect())
}

fn has_recording(contact: &api::RecordedContact) -> bool {
    contact.record.as_ref().is_some_and(|record| record.recording.is_some())
        || contact.amendments.iter().any(|later| matches!(later.what, Some(What::Recording(_))))
}
