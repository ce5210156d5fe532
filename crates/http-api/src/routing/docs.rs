//! Descriptions and query parameters that several resources share in the OpenAPI document.

use serde_json::{Value, json};

use super::route::Statuses;
use crate::protocol::query::Parameter;

pub(crate) const READER_ROLES: &str =
    "Requires one of these roles: viewer, supervisor, operator, admin, gateway.";
pub(crate) const COUNTER_ROLES: &str =
    "Requires one of these roles: viewer, supervisor, operator, admin, gateway, wallboard.";
pub(crate) const SUPERVISOR_ROLES: &str =
    "Requires the supervisor role and a user session, not an API key. Recorded in the audit log.";
pub(crate) const LIVE_STATUSES: Statuses =
    &[(200, "The current state, as of the time in `as_of`.")];

/// Maximum number of closed contacts per page of results.
pub(crate) const PAGE_SIZE_MAX: u32 = 1_000;

pub(crate) const LIMIT: Parameter = Parameter {
    name: "limit",
    description: "Maximum number of items per page.",
    schema: || json!({ "type": "integer", "minimum": 1, "maximum": PAGE_SIZE_MAX, "default": 100 }),
};
pub(crate) const EXPORT: Parameter = Parameter {
    name: "export",
    description: "Whether the result will be saved to a file or printed, so that the audit log \
                  records an export.",
    schema: || json!({ "type": "boolean", "default": false }),
};

/// Returns the schema of a string that must be one of `labels`.
pub(crate) fn one_of(labels: impl Iterator<Item = impl Into<Value>>) -> Value {
    json!({ "type": "string", "enum": labels.map(Into::into).collect::<Vec<Value>>() })
}
