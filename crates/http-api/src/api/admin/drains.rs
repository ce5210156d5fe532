//! Draining a site, and returning it to service.

use hyper::Response;
use proto::api::v1 as api;
use proto::stored::v1::any_command::Command as Group;
use proto::stored::v1::{SiteCommand, site_command};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::Reason;
use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{LIVE_STATUSES, READER_ROLES};
use crate::routing::{Access, Change, ResourceId, Route};
use crate::views::{AsOf, as_of};

const ROLES: &str =
    "Requires the operator role, and a user session, not an API key. Recorded in the audit log.";
/// The time until pending offers are withdrawn, as for `quorumcall site drain`.
const DEADLINE_MS: u64 = 600_000;
/// The time until a healthy site returns to service, as for `quorumcall site drain`.
const EXPIRY_MS: u64 = 8 * 3_600_000;

/// What draining a site would affect.
#[derive(Serialize, JsonSchema)]
struct DrainPlan {
    /// The site's revision, which a drain must name.
    revision: u64,
    /// Whether the cluster keeps its quorum if the site's nodes stop.
    keeps_quorum: bool,
    /// The site's logged-in agents, who stop working in an off-duty drain.
    agents: u32,
    /// The queues that only the site's agents serve.
    unstaffed_queues: Vec<String>,
    /// The effect of a drain for maintenance. Null below feature level 7, where every drain takes the
    /// site's agents off duty.
    maintenance: Option<MaintenancePlan>,
}

/// What a drain for maintenance would affect.
#[derive(Serialize, JsonSchema)]
#[schemars(inline)]
struct MaintenancePlan {
    /// The sessions on the site's servers.
    sessions: u32,
    /// Whether another site can take the sessions.
    has_other_host: bool,
    /// The agents with desk phones on the site's PBX, who get no calls.
    desk_phones: u32,
    /// The queues in which only those agents take calls.
    queues_without_phones: Vec<String>,
}

/// A request to drain a site. Pending offers are withdrawn after 10 minutes, and a healthy site
/// returns to service after 8 hours.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct DrainRequest {
    /// Whether the site's agents stop working, too. Requires feature level 7.
    #[serde(default)]
    off_duty: bool,
    /// The revision of the plan.
    revision: u64,
    reason: Reason,
}

/// A request to return a drained or recovering site to service.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
#[schemars(inline)]
struct ReturnRequest {
    reason: Reason,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/admin/sites/{site}/drain-plan", Access::KeyOrSession, plan)
            .calls("Reads/GetSiteImpact")
            .with_docs("getDrainPlan", "Read what draining a site would affect", READER_ROLES)
            .with_response::<AsOf<DrainPlan>>(LIVE_STATUSES),
        Route::action("/v1/admin/sites/{site}/drain", drain)
            .calls("Administration/SteerSite")
            .with_docs("drainSite", "Drain a site", ROLES)
            .with_body::<DrainRequest>(),
        Route::action("/v1/admin/sites/{site}/return", return_to_service)
            .calls("Administration/SteerSite")
            .with_docs("returnSite", "Return a site to service", ROLES)
            .with_body::<ReturnRequest>(),
    ]
}

async fn plan(
    context: RequestContext,
    ResourceId(site): ResourceId,
) -> Result<Response<Body>, Problem> {
    let response = context.query(api::GetSiteImpactRequest { linearizable: true, site }).await?;
    let impact = response.impact.ok_or_else(Problem::unavailable)?;
    let connected = |counts: Option<api::AgentCounts>| {
        counts.map_or(0, |it| it.free + it.busy + it.not_ready + it.out_of_service)
    };
    let unstaffed = impact.queues.into_iter().filter(|it| connected(it.agents_elsewhere) == 0);
    let plan = DrainPlan {
        revision: impact.revision,
        keeps_quorum: impact.quorum.is_some_and(|quorum| quorum.kept),
        agents: connected(impact.agents),
        unstaffed_queues: unstaffed.map(|it| it.queue).collect(),
        maintenance: impact.servers.map(|servers| MaintenancePlan {
            sessions: servers.sessions,
            has_other_host: servers.has_other_host,
            desk_phones: servers.desk_phones,
            queues_without_phones: servers.queues_without_phones,
        }),
    };
    Ok(ok(&as_of(plan, response.freshness.as_ref())))
}

async fn drain(
    context: RequestContext,
    ResourceId(site): ResourceId,
    Change(idempotency, request): Change<DrainRequest>,
) -> Result<Response<Body>, Problem> {
    let (deadline_ms, expiry_ms, expected) = (DEADLINE_MS, EXPIRY_MS, Some(request.revision));
    let (callback, force) = (false, false);
    let command = Some(match request.off_duty {
        true => site_command::Command::DrainOffDuty(site_command::DrainOffDuty {
            site,
            deadline_ms,
            expiry_ms,
            callback,
            force,
            expected,
        }),
        false => site_command::Command::Drain(site_command::Drain {
            site,
            deadline_ms,
            expiry_ms,
            callback,
            force,
            expected,
        }),
    });
    let command = Group::Site(SiteCommand { command });
    context.submit_change(&idempotency, request.reason.into(), command).await
}

async fn return_to_service(
    context: RequestContext,
    ResourceId(site): ResourceId,
    Change(idempotency, ReturnRequest { reason }): Change<ReturnRequest>,
) -> Result<Response<Body>, Problem> {
    let command =
        Some(site_command::Command::Return(site_command::Return { site, expected: None }));
    context.submit_change(&idempotency, reason.into(), Group::Site(SiteCommand { command })).await
}
