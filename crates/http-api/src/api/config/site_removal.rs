//! Removes a site, one step for each request.

use acd::ids::SiteId;
use axum::extract::Request;
use centre_file::reconcile::{RemovalInputs, RemovalObstacle, RemovalProgress, SiteRemoval};
use hyper::Response;
use i18n::tr;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::change::Editor;
use super::compute;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::{Access, ResourceId, Route};

const ROLES: &str = "Requires a user session with the roles admin, operator and supervisor. \
                     Recorded in the audit log.";

/// A request to plan or advance a site's removal.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct RemovalRequest {
    /// The site that takes over the agents and routing. Default: a site in service.
    to: Option<String>,
    /// Whether to accept that the centre will not survive the loss of every remaining site.
    #[serde(default)]
    fewer: bool,
    /// Reason for the audit log. Without it, the removal is only planned.
    reason: Option<String>,
}

/// The remaining work of a site's removal.
#[derive(Serialize, JsonSchema)]
struct SiteRemovalStatus {
    /// `planned`, `waiting`, `in-use` or `removed`. Repeat the request until it is `removed`.
    state: &'static str,
    /// What the removal waits for, as plain text. Null for a plan.
    detail: Option<String>,
    /// The site that takes over.
    successor: String,
    /// The consequences of the remaining steps, as plain text.
    consequences: Vec<String>,
    /// Whether the removal needs `fewer`.
    loses_tolerance: bool,
}

pub(super) fn route() -> Route {
    Route::post("/v1/admin/sites/{site}/removal", Access::Session, remove)
        .calls("Administration/SteerSite")
        .with_docs("removeSite", "Plan or advance the removal of a site", ROLES)
        .with_body::<RemovalRequest>()
        .with_response::<SiteRemovalStatus>(&[(200, "The removal is planned, or has advanced.")])
}

async fn remove(
    context: RequestContext,
    ResourceId(site): ResourceId,
    request: Request,
) -> Result<Response<Body>, Problem> {
    let (editor, RemovalRequest { to, fewer, reason }) = Editor::admit(context, request).await?;
    let (site, to) = (SiteId::new(&site)?, to.as_deref().map(SiteId::new).transpose()?);
    let (reason, cluster) = (editor.parse_reason(reason)?, editor.context.config_cluster());
    let inputs = RemovalInputs::read(&cluster).await.map_err(super::read_failed)?;
    let (caller, language, is_plan) = (editor.principal.clone(), editor.language, reason.is_none());
    let blocked = |why: String| Problem::bad_request(why);
    let plan = move || match SiteRemoval::plan(inputs, &site, to.as_ref(), &caller) {
        Ok(removal) if removal.loses_tolerance && !fewer && !is_plan => {
            Err(blocked(tr!("site-removal-fewer").to_owned()))
        }
        Ok(removal) => Ok((removal.consequences(), removal)),
        Err(RemovalObstacle::UnknownSite) => Err(Problem::not_found(tr!("site-not-found", site))),
        Err(RemovalObstacle::Blocked { why, .. }) => Err(blocked(why)),
    };
    let (consequences, removal) = compute(move || language.scope(plan)).await?;
    let mut status = SiteRemovalStatus {
        state: "planned",
        detail: None,
        successor: removal.successor.to_string(),
        consequences,
        loses_tolerance: removal.loses_tolerance,
    };
    if !is_plan {
        let progress = removal.advance(&cluster, reason.as_ref()).await?;
        status.detail = Some(language.scope(|| progress.describe()));
        status.state = match progress {
            RemovalProgress::Draining | RemovalProgress::Leaving => "waiting",
            RemovalProgress::InUse { .. } => "in-use",
            RemovalProgress::Removed => "removed",
        };
    }
    Ok(ok(&status))
}
