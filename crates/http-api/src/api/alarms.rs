//! Acknowledgement of alarms. `/v1/sites` lists them.

use hyper::Response;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::duty_command::{AcknowledgeAlarm, Command};
use schemars::JsonSchema;
use serde::Deserialize;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::{Change, ResourceId, Route};

const ROLES: &str = "Requires the supervisor, operator or admin role without a scope, and a user \
                     session, not an API key. Recorded in the audit log.";

/// An acknowledgement of an alarm.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct Acknowledgement {
    /// Handover note of up to 200 bytes. Null keeps the alarm's note.
    note: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::action("/v1/alarms/{alarm}/acknowledge", acknowledge)
            .calls("Administration/SteerDuty")
            .with_docs("acknowledgeAlarm", "Acknowledge an alarm and become its owner", ROLES)
            .with_body::<Acknowledgement>(),
    ]
}

async fn acknowledge(
    context: RequestContext,
    ResourceId(alarm): ResourceId,
    Change(idempotency, Acknowledgement { note }): Change<Acknowledgement>,
) -> Result<Response<Body>, Problem> {
    let command = Some(Command::AcknowledgeAlarm(AcknowledgeAlarm { alarm }));
    context.submit_change(&idempotency, note, Group::Duty(stored::DutyCommand { command })).await
}
