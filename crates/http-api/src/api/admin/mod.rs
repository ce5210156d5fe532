//! Administration of accounts, keys, channels, sites and backups, the audit log, and erasure.
//!
//! Every request reaches a node with the caller's own credentials, never the gateway's, so the
//! node checks the caller's roles and records the caller in the audit log. Changes require a user
//! session: a leaked API key cannot create further credentials over HTTP.

mod accounts;
mod audit;
mod backups;
mod channels;
mod drains;
mod erasure;
mod keys;
mod mail_imports;
mod nodes;
mod rescue;
mod setup;
mod ssh_keys;

use hyper::StatusCode;
use schemars::JsonSchema;
use serde::Deserialize;

use crate::protocol::problem::Problem;
use crate::routing::Route;

pub(super) const ADMIN_ROLES: &str =
    "Requires the admin role and a user session, not an API key. Recorded in the audit log.";

/// The reason for a change, which the audit log records: 1 to 200 bytes.
#[derive(Clone, Debug, Deserialize, JsonSchema)]
#[serde(try_from = "String")]
#[schemars(inline)]
pub(super) struct Reason(String);

impl TryFrom<String> for Reason {
    type Error = &'static str;

    fn try_from(text: String) -> Result<Self, Self::Error> {
        match text.trim() {
            "" => Err("`reason` must not be empty"),
            text => Ok(Self(text.to_owned())),
        }
    }
}

impl From<Reason> for Option<String> {
    fn from(reason: Reason) -> Self {
        Some(reason.0)
    }
}

/// Creates the error for a request that is based on an outdated view of `what`.
fn stale_revision(what: &str) -> Problem {
    let why = format!("{what} has changed since this revision: read it again");
    Problem::new(StatusCode::CONFLICT, "stale-revision", why)
}

pub(super) fn routes() -> Vec<Route> {
    let all = [
        accounts::routes(),
        audit::routes(),
        backups::routes(),
        channels::routes(),
        drains::routes(),
        erasure::routes(),
        keys::routes(),
        mail_imports::routes(),
        nodes::routes(),
        rescue::routes(),
        setup::routes(),
        ssh_keys::routes(),
    ];
    all.into_iter().flatten().collect()
}
