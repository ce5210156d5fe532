//! The release of set-aside messages.

use acd::features::conversations::ConversationCommand;
use acd::ids::ContactId;
use hyper::Response;
use proto::stored::v1::any_command::Command as Group;

use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::{Parameter, Query};
use crate::protocol::responses::{Body, no_content};
use crate::routing::{Access, Header, ResourceId, Route};

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::post("/v1/contacts/{contact}/release", Access::KeyOrSession, release)
            .calls("Inboxes/Submit")
            .with_header(Header::IDEMPOTENCY_KEY)
            .with_docs(
                "releaseMessage",
                "Pass a set-aside message to the agents",
                "Requires the supervisor role and the message's queue within the caller's scope. \
                 Recorded in the audit log.",
            )
            .with_parameters(&[Parameter::text("reason", "Reason for the audit log.")])
            .with_statuses(&[(204, "The message has joined or opened a conversation.")]),
    ]
}

async fn release(
    context: RequestContext,
    ResourceId(contact): ResourceId,
    query: Query,
    idempotency: Idempotency,
) -> Result<Response<Body>, Problem> {
    let contact = ContactId::new(&contact)?;
    let command = ConversationCommand::Release { contact, origin: None, content: None };
    let reason = query.text("reason").map(str::to_owned);
    context.commit(&idempotency, reason, Group::Conversation((&command).into())).await?;
    Ok(no_content())
}
