//! Users' SSH keys, with which they log in to the console.

use acd::ssh_key::PublicKey;
use client::SshPublicKey;
use hyper::{Response, StatusCode};
use proto::api::v1 as api;
use proto::stored::v1 as stored;
use proto::stored::v1::identity_command::{Command, DeleteSshKey, PutSshKey};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::accounts::{read_unchanged, wrap};
use super::keys::{VALIDITY_DAYS_MAX, validity_ms};
use super::{ADMIN_ROLES, Reason};
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, DONE, ok};
use crate::routing::{Change, ResourceId, Route};
use crate::views::{Time, format_time};

/// A registered SSH public key.
#[derive(Debug, Serialize, JsonSchema)]
#[schemars(rename = "SshKey")]
pub(super) struct SshKeyView {
    /// As `ssh-keygen -l` prints it.
    fingerprint: String,
    /// The type and the key, without the comment.
    key: String,
    name: String,
    added_at: Option<Time>,
    /// Null if the key is valid until revoked.
    expires_at: Option<Time>,
}

impl From<&stored::SshKey> for SshKeyView {
    fn from(key: &stored::SshKey) -> Self {
        Self {
            fingerprint: SshPublicKey::fingerprint(&key.key),
            key: key.key.clone(),
            name: key.name.clone(),
            added_at: format_time(key.added_ms),
            expires_at: key.expires_ms.and_then(format_time),
        }
    }
}

/// An SSH key to register. A key that is already registered passes to this account.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct NewSshKey {
    /// The contents of an OpenSSH `.pub` file, or of a public key file in the format of RFC 4716.
    key: String,
    /// 1 to 200 bytes. By default, the key's comment.
    name: Option<String>,
    /// Validity in days. By default, the key is valid until revoked.
    #[schemars(range(min = 1, max = VALIDITY_DAYS_MAX))]
    days: Option<u64>,
    /// The account's current `revision`.
    revision: String,
    reason: Reason,
}

/// An SSH key to revoke.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct SshKeyRevocation {
    fingerprint: String,
    /// The account's current `revision`.
    revision: String,
    reason: Reason,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::action("/v1/admin/accounts/{principal}/ssh-keys", add)
            .calls("Administration/SteerIdentity")
            .with_docs("addSshKey", "Register an SSH key for logging in as a user", ADMIN_ROLES)
            .with_body::<NewSshKey>(),
        Route::action("/v1/admin/accounts/{principal}/revoke-ssh-key", revoke)
            .calls("Administration/SteerIdentity")
            .with_docs("revokeSshKey", "Revoke an SSH key, and end its sessions", ADMIN_ROLES)
            .with_body::<SshKeyRevocation>(),
    ]
}

async fn add(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, NewSshKey { key, name, days, revision, reason }): Change<NewSshKey>,
) -> Result<Response<Body>, Problem> {
    let SshPublicKey { key, comment } = SshPublicKey::parse(&key).map_err(|why| {
        Problem::new(StatusCode::UNPROCESSABLE_ENTITY, "invalid-ssh-key", why.to_string())
    })?;
    let validity_ms = validity_ms(days)?;
    let (row, now_ms) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    // A retry would compute another expiry.
    if context.first_outcome(&idempotency).await?.is_some() {
        return Ok(ok(&DONE));
    }
    let name = name.or(comment.map(|comment| comment.to_string()));
    let command = Command::PutSshKey(PutSshKey {
        principal: row.principal,
        key: key.as_str().to_owned(),
        name: name.unwrap_or_else(|| "key".to_owned()),
        expires_ms: validity_ms.map(|validity| now_ms + validity),
    });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

async fn revoke(
    context: RequestContext,
    ResourceId(principal): ResourceId,
    Change(idempotency, revocation): Change<SshKeyRevocation>,
) -> Result<Response<Body>, Problem> {
    let SshKeyRevocation { fingerprint, revision, reason } = revocation;
    let (row, _) = read_unchanged(&context, &idempotency, &principal, &revision).await?;
    // A retry no longer finds the key.
    if context.first_outcome(&idempotency).await?.is_some() {
        return Ok(ok(&DONE));
    }
    let key = ssh_keys(&row).find(|key| SshPublicKey::fingerprint(&key.key) == fingerprint);
    let key = key.ok_or_else(|| Problem::not_found("this SSH key is not registered"))?;
    let command = Command::DeleteSshKey(DeleteSshKey { key: key.key.clone() });
    context.submit_change(&idempotency, reason.into(), wrap(command)).await
}

/// Returns an account's SSH keys, which the cluster lists together with its API keys.
pub(super) fn ssh_keys(row: &api::IdentityRow) -> impl Iterator<Item = &stored::SshKey> {
    row.ssh_keys.iter().filter(|key| PublicKey::new(&key.key).is_ok_and(|key| !key.is_api_key()))
}
