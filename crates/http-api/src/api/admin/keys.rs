//! API keys of integrations and wallboards.

use acd::rejection::Rejection;
use acd::ssh_key::PublicKey;
use acd::time::Millis;
use client::ApiKey;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::identity_command::{Command, DeleteSshKey, PutSshKey};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::accounts::{read_account, read_unchanged, wrap};
use super::{ADMIN_ROLES, Reason};
use crate::cluster::administration::Idempotency;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, json_with_status, ok};
use crate::routing::{Change, ResourceId, Route, Statuses};
use crate::views::{Time, format_time};

/// The number of hash digits in a key's id, as in `quorumcall identity key list`.
const ID_DIGITS: usize = 12;
pub(super) const VALIDITY_DAYS_MAX: u64 = 3_650;

/// An API key, without its secret.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "ApiKey")]
pub(super) struct ApiKeyView {
    id: String,
    name: String,
    added_at: Option<Time>,
    /// Null if the key is valid until revoked.
    expires_at: Option<Time>,
}

impl From<&stored::SshKey> for ApiKeyView {
    fn from(key: &stored::SshKey) -> Self {
        Self {
            id: key_id(&key.key).to_owned(),
            name: key.name.clone(),
            added_at: format_time(key.added_ms),
            expires_at: key.expires_ms.and_then(format_time),
        }
    }
}

/// An API key to create.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewApiKey {
    /// The key's purpose: 1 to 200 bytes.
    name: String,
    /// Validity in days. By default, the key is valid until revoked.
    #[schemars(range(min = 1, max = VALIDITY_DAYS_MAX))]
    days: Option<u64>,
    /// The account's current `revision`. Required except for a wallboard key, whose role is fixed.
    revision: Option<String>,
    reason: Reason,
}

/// A created API key.
#[derive(Debug, Serialize, JsonSchema)]
struct CreatedApiKey {
    /// The secret. It is shown only once; null on a retry.
    key: Option<String>,
}

/// An API key to revoke.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct KeyRevocation {
    id: String,
    /// The account's current `revision`.
    revision: String,
    reason: Reason,
}

pub(super) fn routes() -> Vec<Route> {
    const CREATED: Statuses = &[(201, "The key was created.")];
    vec![
        Route::action("/v1/admin/accounts/{principal}/keys", create)
            .calls("Administration/SteerIdentity")
            .with_docs("createApiKey", "Create an API key with a principal's roles", ADMIN_ROLES)
            .with_body::<NewApiKey>()
            .with_response::<CreatedApiKey>(CREATED),
        Route::action("/v1/admin/wallboard-keys", create_for_wallboard)
            .calls("Administration/SteerIdentity")
            .with_docs("createWallboardKey", "Create a key for `/wall#key=…`", ADMIN_ROLES)
            .with_body::<NewApiKey>()
            .with_response::<CreatedApiKey>(CREATED),
        Route::action("/v1/admin/accounts/{principal}/revoke-key", revoke)
            .calls("Administration/SteerIdentity")
            .with_docs("revokeApiKey", "Revoke an API key", ADMIN_ROLES)
            .with_body::<KeyRevocation>(),
    ]
}

async fn create(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, new): Change<NewApiKey>,
) -> Result<Response<Body>, Problem> {
    if new.revision.is_none() {
        return Err(Problem::bad_request("missing field `revision`"));
    }
    register(&context, &idempotency, &principal, new).await
}

async fn create_for_wallboard(
    context: RequestContext,
    Change(idempotency, new): Change<NewApiKey>,
) -> Result<Response<Body>, Problem> {
    let principal = context.ensure_wallboard_principal(new.reason.clone().into()).await?;
    register(&context, &idempotency, principal, new).await
}

async fn register(
    context: &RequestContext,
    idempotency: &Idempotency,
    principal: &str,
    NewApiKey { name, days, revision, reason }: NewApiKey,
) -> Result<Response<Body>, Problem> {
    let validity_ms = validity_ms(days)?;
    let (row, now_ms) = match revision {
        Some(revision) => read_unchanged(context, idempotency, principal, &revision).await?,
        None => read_account(context, principal).await?,
    };
    let key = ApiKey::draw();
    let command = Command::PutSshKey(PutSshKey {
        principal: row.principal,
        key: key.public().as_str().to_owned(),
        name,
        expires_ms: validity_ms.map(|validity| now_ms + validity),
    });
    let change = context.commit(idempotency, reason.into(), wrap(command)).await?;
    // The secret generated for a retry is not in use.
    let key = (!change.is_repeat).then(|| key.reveal().to_owned());
    Ok(json_with_status(StatusCode::CREATED, &CreatedApiKey { key }))
}

async fn revoke(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, KeyRevocation { id, revision, reason }): Change<KeyRevocation>,
) -> Result<Response<Body>, Problem> {
    let (row, _) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    // A retry no longer finds the key.
    if context.first_outcome(&idempotency).await?.is_some() {
        return Ok(ok(&DONE));
    }
    let key = api_keys(&row).find(|key| key_id(&key.key) == id).map(|key| key.key.clone());
    let key = key.ok_or_else(|| Problem::not_found(format!("key {id:?} not found")))?;
    let command = Command::DeleteSshKey(DeleteSshKey { key });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

/// Checks a key's validity in days, and converts it.
pub(super) fn validity_ms(days: Option<u64>) -> Result<Option<u64>, Problem> {
    if let Some(value) = days.filter(|days| !(1..=VALIDITY_DAYS_MAX).contains(days)) {
        let (min, max) = (1, VALIDITY_DAYS_MAX);
        return Err(Rejection::OutOfRange { what: "days", value, min, max }.into());
    }
    Ok(days.map(|days| Millis::days(days).0))
}

/// Returns an account's API keys, which the cluster lists together with its SSH keys.
pub(super) fn api_keys(row: &api::IdentityRow) -> impl Iterator<Item = &stored::SshKey> {
    row.ssh_keys.iter().filter(|key| PublicKey::new(&key.key).is_ok_and(|key| key.is_api_key()))
}

/// Returns the short id of an API key, given its stored form, `quorumcall-key HASH`.
pub(super) fn key_id(key: &str) -> &str {
    let digits = key.rsplit(' ').next().unwrap_or_default();
    digits.get(..ID_DIGITS).unwrap_or(digits)
}
