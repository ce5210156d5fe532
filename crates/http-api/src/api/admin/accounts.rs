//! The credentials of users and integrations: invitations, password resets, SSO bindings and
//! deactivation.

use std::collections::BTreeSet;

use acd::limits::INVITATION_FOR;
use client::{ClientError, Invitation};
use data_encoding::HEXLOWER;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::identity_command::{
    Command, DeletePassword, Invite, Reactivate, Revoke, UnbindSso,
};
use ring::digest::{SHA256, digest};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::json;

use super::keys::{ApiKeyView, api_keys};
use super::ssh_keys::{SshKeyView, ssh_keys};
use super::{ADMIN_ROLES, Reason, stale_revision};
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, json_with_status, ok};
use crate::routing::docs::{CURSOR, LIMIT, LIVE_STATUSES};
use crate::routing::{Access, Change, ResourceId, Route};
use crate::views::{self, Page, Time, format_time, word};

/// The part of a reset's idempotency key that deletes the password.
const RESET_PART: u64 = 1;

/// A page of accounts.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(inline, description = "")]
struct Accounts {
    /// Ordered by name.
    accounts: Vec<Account>,
}

/// The credentials of a user or an integration.
#[derive(Debug, Serialize, JsonSchema)]
struct Account {
    principal: String,
    /// Includes `agent` for a member of the roster, and roles granted by the OpenID provider.
    roles: Vec<String>,
    /// Whether all credentials are revoked, so that the principal cannot sign in.
    deactivated: bool,
    /// An opaque value that changes with the roles and credentials. Each change must name it.
    revision: String,
    /// Null if there is no password.
    password_set_at: Option<Time>,
    /// Expiry of the latest unused invitation; null if there is none.
    invited_until: Option<Time>,
    /// The only SSO identity that can sign in to the account; null if the account is not bound.
    sso: Option<SsoBinding>,
    /// Number of current sessions.
    sessions: usize,
    /// Start of the latest current session.
    signed_in_at: Option<Time>,
    /// Number of registered certificates.
    certificates: usize,
    /// Number of SSH keys.
    ssh_keys: usize,
    ssh_public_keys: Vec<SshKeyView>,
    api_keys: Vec<ApiKeyView>,
}

/// A user at the OpenID provider, to whom an account is bound.
#[derive(Debug, Serialize, JsonSchema)]
struct SsoBinding {
    issuer: String,
    /// The provider's permanent id for the user: the `sub` claim.
    subject: String,
    bound_at: Option<Time>,
}

impl From<stored::SsoBinding> for SsoBinding {
    fn from(binding: stored::SsoBinding) -> Self {
        let stored::SsoIdentity { issuer, subject } = binding.identity.unwrap_or_default();
        Self { issuer, subject, bound_at: format_time(binding.bound_ms) }
    }
}

impl From<api::IdentityRow> for Account {
    fn from(row: api::IdentityRow) -> Self {
        let api_keys: Vec<_> = api_keys(&row).map(ApiKeyView::from).collect();
        Self {
            roles: row.roles().map(|role| word(role.as_str_name(), "ROLE")).collect(),
            deactivated: is_deactivated(&row),
            revision: revision_of(&row),
            password_set_at: row.password_ms.and_then(format_time),
            invited_until: row.invited_until_ms.and_then(format_time),
            sessions: row.sessions.len(),
            signed_in_at: row.sessions.last().and_then(|session| format_time(session.began_ms)),
            certificates: row.certificates.len(),
            ssh_keys: row.ssh_keys.len() - api_keys.len(),
            ssh_public_keys: ssh_keys(&row).map(SshKeyView::from).collect(),
            api_keys,
            sso: row.sso_binding.map(SsoBinding::from),
            principal: row.principal,
        }
    }
}

/// A request for a link with which a user sets a password.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewInvitation {
    /// Also delete the current password and earlier invitations, and end their sessions.
    #[serde(default)]
    reset: bool,
    /// The account's current `revision`.
    revision: String,
    reason: Reason,
}

/// An invitation, valid for three days.
#[derive(Debug, Serialize, JsonSchema)]
struct CreatedInvitation {
    /// The link, relative to the web app's address. It is shown only once; null on a retry.
    link: Option<String>,
    expires_at: Option<Time>,
}

/// A request to deactivate, reactivate or unbind an account.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct AccountChange {
    /// The account's current `revision`.
    revision: String,
    reason: Reason,
}

pub(super) fn routes() -> Vec<Route> {
    const READER_ROLES: &str = "Requires the operator or admin role and a user session.";
    vec![
        Route::get("/v1/admin/accounts", Access::Session, list)
            .calls("Identities/List")
            .with_docs(
                "listAccounts",
                "List the principals with roles or credentials",
                READER_ROLES,
            )
            .with_parameters(&[CURSOR, LIMIT])
            .with_response::<Page<Accounts>>(LIVE_STATUSES),
        Route::get("/v1/admin/accounts/{principal}", Access::Session, get)
            .calls("Identities/List")
            .with_docs("getAccount", "Get a principal's credentials", READER_ROLES)
            .with_response::<Account>(&[(200, "The account.")]),
        Route::action("/v1/admin/accounts/{principal}/invite", invite)
            .calls("Administration/SteerIdentity")
            .with_docs("inviteUser", "Invite a user, or reset a password", ADMIN_ROLES)
            .with_body::<NewInvitation>()
            .with_response::<CreatedInvitation>(&[(201, "The invitation was created.")]),
        Route::action("/v1/admin/accounts/{principal}/deactivate", deactivate)
            .calls("Administration/SteerIdentity")
            .with_docs("deactivateAccount", "Revoke all credentials of a principal", ADMIN_ROLES)
            .with_body::<AccountChange>(),
        Route::action("/v1/admin/accounts/{principal}/reactivate", reactivate)
            .calls("Administration/SteerIdentity")
            .with_docs("reactivateAccount", "Allow new credentials for a principal", ADMIN_ROLES)
            .with_body::<AccountChange>(),
        Route::action("/v1/admin/accounts/{principal}/unbind", unbind)
            .calls("Administration/SteerIdentity")
            .with_docs("unbindAccount", "Reset an SSO binding, and end its sessions", ADMIN_ROLES)
            .with_body::<AccountChange>(),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let request = api::ListIdentitiesRequest {
        linearizable: true,
        after: query.cursor().unwrap_or_default().to_owned(),
        page_size: query.number("limit")?,
        principal: None,
    };
    let page = context.query(request).await?;
    let next = page.identities.last().filter(|_| page.more).map(|row| row.principal.clone());
    let accounts = page.identities.into_iter().map(Account::from).collect();
    Ok(ok(&views::page(Accounts { accounts }, next, page.freshness.as_ref())))
}

async fn get(
    context: RequestContext,
    ResourceId(principal): ResourceId,
) -> Result<Response<Body>, Problem> {
    let (row, _) = read_account(&context, &principal).await?;
    Ok(ok(&Account::from(row)))
}

async fn invite(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, NewInvitation { reset, revision, reason }): Change<NewInvitation>,
) -> Result<Response<Body>, Problem> {
    let (_, now_ms) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    if reset {
        reject_own_account(&context, &principal).await?;
        let delete = Command::DeletePassword(DeletePassword { principal: principal.clone() });
        match context
            .commit(&idempotency.part(RESET_PART), reason.clone().into(), wrap(delete))
            .await
        {
            // There was neither a password nor an invitation.
            Err(ClientError::Refused { code, .. }) if code == "unknown" => {}
            deleted => drop(deleted?),
        }
    }
    let (invitation, expires_ms) = (Invitation::draw(), now_ms + INVITATION_FOR.0);
    let hash = invitation.public().as_str().to_owned();
    let command = Command::Invite(Invite { principal, invitation: hash, expires_ms });
    let change = context.commit(&idempotency, reason.into(), wrap(command)).await?;
    // The secret generated for a retry is not in use.
    let link = (!change.is_repeat).then(|| invitation.link(""));
    let created = CreatedInvitation { link, expires_at: format_time(expires_ms) };
    Ok(json_with_status(StatusCode::CREATED, &created))
}

async fn deactivate(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, AccountChange { revision, reason }): Change<AccountChange>,
) -> Result<Response<Body>, Problem> {
    reject_own_account(&context, &principal).await?;
    let (row, _) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    let command = Command::Revoke(Revoke { principal, serial: None, expected: Some(row.revision) });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

async fn reactivate(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, AccountChange { revision, reason }): Change<AccountChange>,
) -> Result<Response<Body>, Problem> {
    let (row, _) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    let command = Command::Reactivate(Reactivate { principal, expected: Some(row.revision) });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

async fn unbind(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, AccountChange { revision, reason }): Change<AccountChange>,
) -> Result<Response<Body>, Problem> {
    if context.query(api::GetPersonRequest {}).await?.vouched {
        reject_own_account(&context, &principal).await?;
    }
    read_unchanged(&context, &idempotency, &principal, &revision).await?;
    let command = Command::UnbindSso(UnbindSso { principal });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

fn is_deactivated(row: &api::IdentityRow) -> bool {
    !row.unlisted && row.certificates.is_empty() && !row.reactivated
}

/// Hashes an account's roles and credentials. The cluster's revision covers only certificates.
fn revision_of(row: &api::IdentityRow) -> String {
    let keys: BTreeSet<_> = row.ssh_keys.iter().map(|key| &key.key).collect();
    let mut state = json!([row.revision, row.roles, row.password_ms, row.invited_until_ms, keys]);
    // Gateways of different releases must agree on an unbound account's revision.
    if let Some(binding) = &row.sso_binding {
        state = json!([state, binding.bound_ms]);
    }
    HEXLOWER.encode(&digest(&SHA256, state.to_string().as_bytes()).as_ref()[..8])
}

/// Like [`read_account`], but fails if the account has changed since `revision`, unless an earlier
/// attempt at the same request has changed it.
pub(super) async fn read_unchanged(
    context: &RequestContext,
    idempotency: &Idempotency,
    principal: &str,
    revision: &str,
) -> Result<(api::IdentityRow, u64), Problem> {
    let (row, now_ms) = read_account(context, principal).await?;
    let is_current = revision_of(&row) == revision
        || context.first_outcome(idempotency).await?.is_some()
        || context.first_outcome(&idempotency.part(RESET_PART)).await?.is_some();
    if is_current { Ok((row, now_ms)) } else { Err(stale_revision("the account")) }
}

/// Rejects a change that would end the caller's own session before the response arrives.
async fn reject_own_account(context: &RequestContext, principal: &str) -> Result<(), Problem> {
    if context.query(api::GetPersonRequest {}).await?.principal == principal {
        return Err(Problem::bad_request("this would lock you out: ask another administrator"));
    }
    Ok(())
}

/// Reads an account linearizably. Also returns the cluster's time in milliseconds.
pub(super) async fn read_account(
    context: &RequestContext,
    principal: &str,
) -> Result<(api::IdentityRow, u64), Problem> {
    let request = api::ListIdentitiesRequest {
        linearizable: true,
        principal: Some(principal.to_owned()),
        ..api::ListIdentitiesRequest::default()
    };
    let mut page = context.query(request).await?;
    let exists = |row: &api::IdentityRow| {
        !row.roles.is_empty() || row.revision > 0 || row.sso_binding.is_some()
    };
    let row = page.identities.pop().filter(exists);
    let row = row.ok_or_else(|| Problem::not_found(format!("account {principal:?} not found")))?;
    Ok((row, page.freshness.map_or_else(views::now_ms, |freshness| freshness.now_ms)))
}

pub(super) fn wrap(command: Command) -> Group {
    Group::Identity(stored::IdentityCommand { command: Some(command) })
}
