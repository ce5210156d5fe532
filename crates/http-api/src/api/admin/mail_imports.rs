//! The unread mail that new mailboxes offer for import.

use acd::features::conversations::ConversationCommand;
use acd::ids::InboxId;
use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::ADMIN_ROLES;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING};
use crate::routing::{Access, Change, ResourceId, Route};
use crate::views::{self, Page};

/// The mailboxes with unread mail from before they were added.
#[derive(Serialize, JsonSchema)]
struct MailImports {
    imports: Vec<MailImport>,
}

/// A mailbox's offer to import unread mail.
#[derive(Serialize, JsonSchema)]
struct MailImport {
    inbox: String,
    /// The number of mails that have not been imported.
    unread: u32,
    /// Whether the import has been accepted.
    accepted: bool,
}

/// The answer to a mailbox's offer.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct MailImportDecision {
    /// Whether to import the mail. Otherwise it is never offered again.
    accept: bool,
    /// Reason for the audit log.
    reason: Option<String>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/mail-imports", Access::Session, list)
            .calls("Inboxes/List")
            .with_docs(
                "listMailImports",
                "List the mailboxes that offer unread mail for import",
                "Requires the operator or admin role and a user session.",
            )
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<MailImports>>(LIVE_STATUSES),
        Route::action("/v1/admin/mail-imports/{inbox}", decide)
            .calls("Inboxes/Submit")
            .with_docs("decideMailImport", "Import or skip a mailbox's unread mail", ADMIN_ROLES)
            .with_body::<MailImportDecision>(),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let api::ListInboxesResponse { freshness, inboxes } =
        context.query(api::ListInboxesRequest::default()).await?;
    let offers =
        inboxes.into_iter().filter(|it| it.importable > 0 && it.import_accepted != Some(false));
    let imports = offers.map(|it| MailImport {
        unread: it.importable,
        accepted: it.import_accepted.is_some(),
        inbox: it.id,
    });
    let (imports, next) = query.paginate(imports.collect::<Vec<_>>(), |it| &it.inbox)?;
    Ok(ok(&views::page(MailImports { imports }, next, freshness.as_ref())))
}

async fn decide(
    context: RequestContext,
    ResourceId(inbox): ResourceId,
    Change(idempotency, MailImportDecision { accept, reason }): Change<MailImportDecision>,
) -> Result<Response<Body>, Problem> {
    let command = ConversationCommand::DecideImport { inbox: InboxId::new(&inbox)?, accept };
    context.submit_change(&idempotency, reason, Group::Conversation((&command).into())).await
}
