//! Agents' PINs for hot-desking.

use client::Client;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::phone_pin_command::{ClearPin, Command};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::{Access, Change, ResourceId, Route};
use crate::views::{Time, format_time};

const CHANGE_ROLES: &str =
    "Requires the user session of the agent or of an admin. Recorded in the audit log.";

/// The status of an agent's PIN.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline)]
struct PinStatus {
    /// Null if the agent has no PIN.
    set_at: Option<Time>,
    /// The end of the lock after incorrect entries; null if the PIN is not locked.
    locked_until: Option<Time>,
}

/// A request to set a PIN.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct NewPin {
    /// 6 to 12 digits that are neither a sequence nor a repetition.
    pin: String,
    /// The reason for the audit log.
    reason: Option<String>,
}

/// A request to remove a PIN.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct PinRemoval {
    /// The reason for the audit log.
    reason: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/agents/{agent}/pin", Access::Session, get)
            .calls("PhonePins/Get")
            .with_docs(
                "getAgentPin",
                "Get the status of an agent's hot-desking PIN",
                "Requires the user session of the agent, an operator or an admin.",
            )
            .with_response::<PinStatus>(&[(200, "The status.")]),
        Route::action("/v1/agents/{agent}/set-pin", set)
            .calls("PhonePins/Set")
            .with_docs("setAgentPin", "Set an agent's hot-desking PIN", CHANGE_ROLES)
            .with_body::<NewPin>(),
        Route::action("/v1/agents/{agent}/clear-pin", clear)
            .calls("PhonePins/Clear")
            .with_docs("clearAgentPin", "Remove an agent's hot-desking PIN", CHANGE_ROLES)
            .with_body::<PinRemoval>(),
    ]
}

async fn get(
    context: RequestContext,
    ResourceId(agent): ResourceId,
) -> Result<Response<Body>, Problem> {
    let status = context.query(api::GetPhonePinRequest { agent }).await?;
    Ok(ok(&PinStatus {
        set_at: status.set_at_ms.and_then(format_time),
        locked_until: status.locked_until_ms.and_then(format_time),
    }))
}

async fn set(
    context: RequestContext,
    ResourceId(agent): ResourceId,
    Change(idempotency, NewPin { pin, reason }): Change<NewPin>,
) -> Result<Response<Body>, Problem> {
    let send = |node, request| {
        let message = api::SetPhonePinRequest {
            request: Some(request),
            reason: reason.clone().filter(|reason| !reason.is_empty()),
            agent: agent.clone(),
            pin: pin.clone(),
        };
        Client::set_phone_pin_at(node, Some(&context.key), message)
    };
    context.commit_with(&idempotency.admitting_agents(), send).await?;
    Ok(ok(&DONE))
}

async fn clear(
    context: RequestContext,
    ResourceId(agent): ResourceId,
    Change(idempotency, PinRemoval { reason }): Change<PinRemoval>,
) -> Result<Response<Body>, Problem> {
    let command = stored::PhonePinCommand { command: Some(Command::ClearPin(ClearPin { agent })) };
    context.submit_change(&idempotency.admitting_agents(), reason, Group::PhonePin(command)).await
}
