//! The rescue of a lost site's callers.

use hyper::Response;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::{SiteCommand, site_command};
use schemars::JsonSchema;
use serde::Deserialize;

use super::Reason;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::Body;
use crate::routing::{Change, ResourceId, Route};

const ROLES: &str = "Requires the operator role, and a user session, not an API key. Declares an \
                     unreachable or drained site lost. Recorded in the audit log.";

/// A request to call a site's interrupted callers back.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct RescueRequest {
    /// The reason for the audit log.
    reason: Reason,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::action("/v1/admin/sites/{site}/rescue", rescue)
            .calls("Administration/SteerSite")
            .with_docs("rescueCallers", "Call a site's interrupted callers back", ROLES)
            .with_body::<RescueRequest>(),
    ]
}

async fn rescue(
    context: RequestContext,
    ResourceId(site): ResourceId,
    Change(idempotency, RescueRequest { reason }): Change<RescueRequest>,
) -> Result<Response<Body>, Problem> {
    let command =
        Some(site_command::Command::Rescue(site_command::Rescue { site, expected: None }));
    context.submit_change(&idempotency, reason.into(), Group::Site(SiteCommand { command })).await
}
