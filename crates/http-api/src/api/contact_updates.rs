//! Changes that integrations make to contacts: updates, annotations, surveys and discards.

use std::collections::BTreeMap;

use acd::limits::{LABEL_BYTES_MAX, NOTES_BYTES_MAX};
use acd::rejection::Rejection;
use client::{ClientError, Committed};
use hyper::Response;
use prost::Message;
use proto::stored::v1 as stored;
use proto::stored::v1::contact_command::{Annotate, Discard, RecordSurvey, Update};
use schemars::JsonSchema;
use serde::Deserialize;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, no_content};
use crate::routing::{Access, Json, ResourceId, Route, Statuses};

const OWNER_ROLES: &str = "Requires the ingress role for the caller's own contacts, or the gateway \
     role for any contact. Idempotent.";
const STATUSES: Statuses = &[(204, "The change is persisted on a quorum of nodes.")];

/// Changes to a waiting contact. Omitted fields stay unchanged.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ContactPatch {
    /// New priority.
    #[schemars(range(max = 9))]
    priority: Option<u32>,
    /// New queue, which must be open and accept the contact's channel.
    queue: Option<String>,
    /// Attributes to set. Null or an empty string removes an attribute. Attributes that identify
    /// the customer cannot change.
    #[serde(default)]
    attributes: BTreeMap<String, Option<String>>,
}

/// Notes and a disposition for a live or closed contact. Omitted fields stay unchanged.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ContactAnnotation {
    /// Lines to merge into the contact's notes.
    #[schemars(length(max = NOTES_BYTES_MAX))]
    notes: Option<String>,
    /// New disposition code.
    #[schemars(length(min = 1, max = LABEL_BYTES_MAX))]
    disposition: Option<String>,
    /// Whether the customer's issue was resolved.
    resolved: Option<bool>,
}

/// A customer's answers about a live or closed contact. Questions that the customer has already
/// answered are ignored.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SurveyAnswers {
    /// Customer satisfaction. Send a five-point scale as 0, 25, 50, 75 and 100.
    #[schemars(range(max = 100))]
    csat: Option<u32>,
    /// How likely the customer is to recommend the company.
    #[schemars(range(max = 10))]
    nps: Option<u32>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::patch("/v1/contacts/{contact}", Access::Key, update_contact)
            .calls("ContactUpdates/Update")
            .with_docs(
                "updateContact",
                "Change a waiting contact's priority, queue or attributes",
                OWNER_ROLES,
            )
            .with_body::<ContactPatch>()
            .with_statuses(STATUSES),
        Route::post("/v1/contacts/{contact}/annotate", Access::Key, annotate_contact)
            .calls("ContactUpdates/Annotate")
            .with_docs("annotateContact", "Add notes or a disposition to a contact", OWNER_ROLES)
            .with_body::<ContactAnnotation>()
            .with_statuses(STATUSES),
        Route::post("/v1/contacts/{contact}/survey", Access::Key, record_survey)
            .calls("ContactUpdates/RecordSurvey")
            .with_docs("recordSurvey", "Record a customer's CSAT and NPS answers", OWNER_ROLES)
            .with_body::<SurveyAnswers>()
            .with_statuses(STATUSES),
        Route::post("/v1/contacts/{contact}/discard", Access::Key, discard_contact)
            .calls("ContactUpdates/Discard")
            .with_docs(
                "discardContact",
                "Close an unanswered contact, such as spam, without counting it",
                OWNER_ROLES,
            )
            .with_statuses(STATUSES),
    ]
}

async fn update_contact(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(patch): Json<ContactPatch>,
) -> Result<Response<Body>, Problem> {
    let ContactPatch { priority, queue, attributes } = patch;
    let items = attributes
        .into_iter()
        .map(|(name, value)| stored::Attribute { name, value: value.unwrap_or_default() });
    let attributes = stored::Attributes { items: items.collect() }.encode_to_vec().into();
    let command = Update { contact, priority, queue, attributes };
    respond(context.client.update_contact(Some(&context.key), &command).await, command.contact)
}

async fn annotate_contact(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(annotation): Json<ContactAnnotation>,
) -> Result<Response<Body>, Problem> {
    let ContactAnnotation { notes, disposition, resolved } = annotation;
    let command = Annotate { contact, notes: notes.unwrap_or_default(), disposition, resolved };
    respond(context.client.annotate_contact(Some(&context.key), &command).await, command.contact)
}

async fn record_survey(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    Json(SurveyAnswers { csat, nps }): Json<SurveyAnswers>,
) -> Result<Response<Body>, Problem> {
    let command = RecordSurvey { contact, csat, nps };
    respond(context.client.record_survey(Some(&context.key), &command).await, command.contact)
}

async fn discard_contact(
    context: RequestContext,
    ResourceId(contact): ResourceId,
) -> Result<Response<Body>, Problem> {
    let command = Discard { contact };
    respond(context.client.discard_contact(Some(&context.key), &command).await, command.contact)
}

/// Converts the result of a change to contact `id` into a response. An unknown contact is 404,
/// whereas an unknown queue, which has the same rejection code, is 422.
fn respond(result: Result<Committed, ClientError>, id: String) -> Result<Response<Body>, Problem> {
    let unknown_contact = Rejection::Unknown { kind: "contact", id }.to_string();
    match result {
        Ok(_) => Ok(no_content()),
        Err(ClientError::Refused { message, .. }) if message == unknown_contact => {
            Err(Problem::not_found(message))
        }
        Err(error) => Err(error.into()),
    }
}
