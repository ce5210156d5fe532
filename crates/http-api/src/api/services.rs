//! The health of gateways and of the external services that they use.

use acd::features::service_health::ServiceHealth;
use hyper::Response;
use proto::api::v1 as api;
use schemars::JsonSchema;
use serde::Serialize;

use crate::cluster::request_context::RequestContext;
use crate::protocol::problem::Problem;
use crate::protocol::query::Query;
use crate::protocol::responses::{Body, ok};
use crate::routing::docs::{LIVE_STATUSES, OPTIONAL_PAGING};
use crate::routing::{Access, Route};
use crate::views::{Page, Time, format_time, page};

const ROLES: &str =
    "Requires one of these roles without a scope: viewer, supervisor, operator, admin, gateway.";

/// The gateways and their external services.
#[derive(Debug, Default, Serialize, JsonSchema)]
struct ExternalServices {
    /// Failing services come first on each page. A service appears once for each gateway that uses it.
    services: Vec<ExternalService>,
    /// All gateways, on every page.
    gateways: Vec<MonitoredGateway>,
}

/// An external service, as observed by one gateway.
#[derive(Debug, Serialize, JsonSchema)]
struct ExternalService {
    /// `pbx`, `pbx-feature`, `trunk`, `site-trunk`, `inbox-receive`, `inbox-send`, `inbox-routing`, `sent-folder`, `crm`, `webhook`,
    /// `transcription`, `recording-files` or `https-name`.
    kind: &'static str,
    name: String,
    /// The gateway's site.
    site: String,
    /// The gateway's principal.
    gateway: String,
    /// `healthy`, `failing`, or `unknown` if the service is unused or its gateway is silent.
    state: &'static str,
    /// For a failing service: `unreachable`, `timeout`, `credentials`, `throttled` or `rejected`.
    cause: Option<&'static str>,
    /// When the state began.
    since: Option<Time>,
    /// The latest error, even if the service has recovered. Plain text.
    last_error: Option<String>,
    /// Number of items that wait for the service. Null if unknown.
    backlog: Option<u64>,
}

/// The gateway processes that share a principal and a site.
#[derive(Debug, Serialize, JsonSchema)]
struct MonitoredGateway {
    /// The gateway's principal.
    id: String,
    site: String,
    /// Number of processes that are expected to report.
    processes: u32,
    /// Since when a process has not reported. Null while all report.
    silent_since: Option<Time>,
}

pub(super) fn routes() -> Vec<Route> {
    vec![
        Route::get("/v1/services", Access::KeyOrSession, list)
            .calls("Services/List")
            .with_docs("listServices", "List the health of gateways and external services", ROLES)
            .with_parameters(OPTIONAL_PAGING)
            .with_response::<Page<ExternalServices>>(LIVE_STATUSES),
    ]
}

async fn list(context: RequestContext, query: Query) -> Result<Response<Body>, Problem> {
    let response = context.query(api::ListServicesRequest::default()).await?;
    let mut list = ExternalServices::default();
    for gateway in response.gateways {
        let api::GatewayStatus { principal, site, processes, silent_since_ms, services } = gateway;
        list.services.extend(services.into_iter().filter_map(|status| {
            // A later release may have further kinds of service. Their alarms are still listed.
            let ServiceHealth { kind, name, state, since, .. } =
                ServiceHealth::try_from(status.health?).ok()?;
            Some(ExternalService {
                kind: kind.name(),
                name: name.to_string(),
                site: site.clone(),
                gateway: principal.clone(),
                state: if state.is_failing() { "failing" } else { state.name() },
                cause: state.is_failing().then(|| state.name()),
                since: format_time(since.0),
                last_error: status.last_error,
                backlog: status.backlog,
            })
        }));
        let silent_since = silent_since_ms.and_then(format_time);
        list.gateways.push(MonitoredGateway { id: principal, site, processes, silent_since });
    }
    // The cursor omits the state, so that a change of state cannot move a service to another page.
    let key = |it: &ExternalService| format!("{}/{}/{}/{}", it.site, it.gateway, it.kind, it.name);
    let keyed: Vec<_> = list.services.into_iter().map(|it| (key(&it), it)).collect();
    let (keyed, next) = query.paginate(keyed, |it| &it.0)?;
    list.services = keyed.into_iter().map(|(_, service)| service).collect();
    list.services.sort_by_key(|service| service.cause.is_none());
    Ok(ok(&page(list, next, response.freshness.as_ref())))
}
