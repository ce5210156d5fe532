//! The routes of the API and the web app, each with the node method that it calls. The node checks
//! permissions.

mod api;

use std::slice;

use hyper::Method;
use percent_encoding::percent_decode_str;
use proto::api::v1::ReportSubject;
use schemars::{JsonSchema, Schema, SchemaGenerator};
use serde_json::{Value, json};

pub use self::api::ROUTES;
use super::limits::RequestClass;
use super::problem::Problem;

/// An HTTP route: its method and path, its handler and its OpenAPI description.
#[derive(Debug)]
pub struct Route {
    /// The HTTP method, such as `GET`.
    pub method: &'static str,
    /// The path as in the OpenAPI document, such as `/v1/queues/{queue}`.
    pub path: &'static str,
    /// The node RPC behind this route, such as `Reads/ListQueues`. It is called on behalf of the
    /// API key's owner. `None` if the route needs no API key.
    pub node_method: Option<&'static str>,
    /// The allowed query parameters.
    pub parameters: &'static [Parameter],
    pub(super) handler: Handler,
    /// The route's OpenAPI operation id, summary and description. Empty for routes that only the
    /// web app uses.
    pub(super) docs: RouteDocs,
    /// The schema of the request body.
    pub(super) request_schema: Option<SchemaOf>,
    /// The schema of the response body.
    pub(super) response_schema: Option<SchemaOf>,
    /// The HTTP status codes that the route returns on success, each with its OpenAPI description.
    pub(super) statuses: &'static [(u16, &'static str)],
}

/// A function that generates the JSON schema of a request or response body.
pub(super) type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// A route's OpenAPI operation id, summary and description. The description names the roles that
/// the route requires.
#[derive(Clone, Copy, Debug)]
pub(super) struct RouteDocs {
    pub id: &'static str,
    pub summary: &'static str,
    pub description: &'static str,
}

/// A query parameter that a route accepts, with its OpenAPI description and schema.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// The parameter's name in the URL query string.
    pub name: &'static str,
    pub(super) description: &'static str,
    pub(super) schema: fn() -> Value,
}

/// Declares a query parameter of type string.
const fn text(name: &'static str, description: &'static str) -> Parameter {
    Parameter { name, description, schema: || json!({ "type": "string" }) }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Handler {
    /// Serves the OpenAPI document.
    OpenApi,
    /// Serves an error's help page.
    ErrorHelp,
    /// Runs a public API operation on the cluster, on behalf of the owner of the request's API key
    /// or session.
    Api(ApiOperation),
    /// Runs an API operation for a wallboard. A wallboard may authenticate with its own API key
    /// instead of a user session.
    Wallboard(ApiOperation),
    /// Runs an operation that only the web app uses, such as signing in or an agent action.
    WebApp(WebAppOperation),
}

/// An operation of the public REST API, to which a route dispatches.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ApiOperation {
    ListContacts,
    AddContact,
    PutContact,
    GetContact,
    WithdrawContact,
    ListRecords,
    ListOffers,
    ListQueues,
    GetQueue,
    ListAgents,
    GetAgent,
    ListAgentStates,
    ListSites,
    GetSite,
    GetReport(ReportSubject),
    ListClosedContacts,
    GetTimeSeries,
    Supervisor(SupervisorAction),
    ListWebhooks,
    GetWebhook,
    PutWebhook,
    DeleteWebhook,
    Watch,
}

/// A supervisor's action on an agent, contact or queue, requested over HTTP. It requires a
/// signed-in user; API keys are rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum SupervisorAction {
    SetAgentState,
    MoveAgent,
    EndAgentMove,
    Monitor,
    MoveContact,
    RemoveContact,
    CloseQueue,
    ReopenQueue,
}

/// An HTTP operation that only the web app uses, such as signing in. It is not part of the public
/// API.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum WebAppOperation {
    SignIn,
    AcceptInvitation,
    /// Signs a wallboard in with an API key.
    WallboardSignIn,
    ListSignInMethods,
    /// Redirects the browser to the OpenID provider.
    OidcRedirect,
    /// Handles the redirect back from the OpenID provider.
    OidcCallback,
    RenewSession,
    /// Redirects the browser to the OpenID provider's sign-out page.
    OidcSignOut,
    /// Returns the identity of the user or API key that is viewing the wallboard.
    GetViewer,
    /// An operation that requires a signed-in user.
    SignedIn(UserOperation),
}

impl WebAppOperation {
    /// Returns whether this is a browser navigation to or from the OpenID provider, rather than a
    /// request by a script.
    pub fn is_oidc_navigation(self) -> bool {
        matches!(self, Self::OidcRedirect | Self::OidcCallback | Self::OidcSignOut)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum UserOperation {
    SignOut,
    GetUser,
    StreamEvents,
    AgentAction,
    GetScreenPop,
    GetReturned,
    GetDailyStats,
    ListTargets,
    ListCodes,
    GetNames,
    GetPhone,
    GetCallbacks,
    /// Creates a wallboard API key and stores it in a cookie, which turns the requesting browser
    /// into a wallboard.
    CreateWallboard,
    Preview,
}

const fn route(
    method: &'static str,
    path: &'static str,
    node_method: Option<&'static str>,
    handler: Handler,
) -> Route {
    Route {
        method,
        path,
        node_method,
        parameters: &[],
        handler,
        docs: RouteDocs { id: "", summary: "", description: "" },
        request_schema: None,
        response_schema: None,
        statuses: &[],
    }
}

const fn web_app_route(
    method: &'static str,
    path: &'static str,
    calls: &'static str,
    what: WebAppOperation,
) -> Route {
    route(method, path, Some(calls), Handler::WebApp(what))
}

const fn wallboard_route(path: &'static str, calls: &'static str, what: ApiOperation) -> Route {
    route("GET", path, Some(calls), Handler::Wallboard(what))
}

/// Declares an internal query parameter. Only the web app sends it, so it has no OpenAPI
/// description.
pub(super) const fn internal_parameter(name: &'static str) -> Parameter {
    text(name, "")
}

/// The routes that only the web app uses.
pub(super) const WEB_APP_ROUTES: &[Route] = &[
    web_app_route("POST", "/seat/sign-in", "SignIn/WithPassword", WebAppOperation::SignIn),
    web_app_route(
        "POST",
        "/seat/welcome",
        "SignIn/WithInvitation",
        WebAppOperation::AcceptInvitation,
    ),
    web_app_route("POST", "/seat/key", "Reads/GetCluster", WebAppOperation::WallboardSignIn),
    web_app_route("GET", "/seat/ways", "SignIn/GetProvider", WebAppOperation::ListSignInMethods),
    web_app_route("GET", "/seat/oidc", "SignIn/WithProvider", WebAppOperation::OidcRedirect)
        .with_parameters(&[internal_parameter("to")]),
    web_app_route("GET", "/seat/oidc/back", "SignIn/WithProvider", WebAppOperation::OidcCallback)
        .with_parameters(&[
            internal_parameter("code"),
            internal_parameter("state"),
            internal_parameter("error"),
        ]),
    web_app_route("POST", "/seat/oidc/renew", "SignIn/WithProvider", WebAppOperation::RenewSession),
    web_app_route("GET", "/seat/oidc/leave", "SignIn/WithProvider", WebAppOperation::OidcSignOut),
    web_app_route(
        "POST",
        "/seat/sign-out",
        "SignIn/SignOut",
        WebAppOperation::SignedIn(UserOperation::SignOut),
    ),
    web_app_route(
        "GET",
        "/seat/me",
        "SignIn/GetPerson",
        WebAppOperation::SignedIn(UserOperation::GetUser),
    ),
    web_app_route(
        "GET",
        "/seat/events",
        "Desktop/Session",
        WebAppOperation::SignedIn(UserOperation::StreamEvents),
    )
    .with_parameters(&[internal_parameter("session")]),
    web_app_route(
        "POST",
        "/seat/acts",
        "Desktop/Session",
        WebAppOperation::SignedIn(UserOperation::AgentAction),
    ),
    web_app_route(
        "GET",
        "/seat/card",
        "Seat/GetCard",
        WebAppOperation::SignedIn(UserOperation::GetScreenPop),
    )
    .with_parameters(&[internal_parameter("contact"), internal_parameter("token")]),
    web_app_route(
        "GET",
        "/seat/returned",
        "Seat/GetReturned",
        WebAppOperation::SignedIn(UserOperation::GetReturned),
    )
    .with_parameters(&[internal_parameter("contact")]),
    web_app_route(
        "GET",
        "/seat/day",
        "Seat/GetDay",
        WebAppOperation::SignedIn(UserOperation::GetDailyStats),
    ),
    web_app_route(
        "GET",
        "/seat/targets",
        "Seat/ListTargets",
        WebAppOperation::SignedIn(UserOperation::ListTargets),
    )
    .with_parameters(&[internal_parameter("filter")]),
    web_app_route(
        "GET",
        "/seat/choices",
        "Reads/GetRules",
        WebAppOperation::SignedIn(UserOperation::ListCodes),
    ),
    web_app_route(
        "GET",
        "/seat/names",
        "Seat/GetNames",
        WebAppOperation::SignedIn(UserOperation::GetNames),
    )
    .with_parameters(&[
        internal_parameter("agents"),
        internal_parameter("queues"),
        internal_parameter("sites"),
    ]),
    web_app_route(
        "GET",
        "/seat/phone",
        "SignIn/GetPerson",
        WebAppOperation::SignedIn(UserOperation::GetPhone),
    ),
    web_app_route(
        "GET",
        "/seat/callbacks",
        "SignIn/GetPerson",
        WebAppOperation::SignedIn(UserOperation::GetCallbacks),
    )
    .with_parameters(&[internal_parameter("queue")]),
    web_app_route(
        "POST",
        "/seat/screen",
        "Administration/SteerIdentity",
        WebAppOperation::SignedIn(UserOperation::CreateWallboard),
    ),
    web_app_route(
        "POST",
        "/seat/forecast",
        "Reads/Preview",
        WebAppOperation::SignedIn(UserOperation::Preview),
    ),
    // The only routes that a key opens in a browser, whatever its owner's roles, since a wallboard
    // is publicly accessible.
    web_app_route("GET", "/wall/seat/me", "SignIn/GetPerson", WebAppOperation::GetViewer),
    wallboard_route("/wall/v1/queues", "Reads/ListQueues", ApiOperation::ListQueues),
    wallboard_route("/wall/v1/agents", "Reads/ListAgents", ApiOperation::ListAgents)
        .with_parameters(&[internal_parameter("after"), internal_parameter("limit")]),
    wallboard_route("/wall/v1/sites", "Reads/GetCluster", ApiOperation::ListSites),
    wallboard_route("/wall/v1/curves", "History/GetScreen", ApiOperation::GetTimeSeries)
        .with_parameters(&[internal_parameter("hours")]),
];

impl Route {
    const fn with_parameters(self, parameters: &'static [Parameter]) -> Self {
        Self { parameters, ..self }
    }

    /// Adds the route's OpenAPI description.
    const fn with_docs(
        self,
        id: &'static str,
        summary: &'static str,
        description: &'static str,
    ) -> Self {
        Self { docs: RouteDocs { id, summary, description }, ..self }
    }

    const fn with_body<T: JsonSchema>(self) -> Self {
        Self { request_schema: Some(SchemaGenerator::subschema_for::<T>), ..self }
    }

    const fn with_statuses(self, statuses: &'static [(u16, &'static str)]) -> Self {
        Self { statuses, ..self }
    }

    const fn with_response<T: JsonSchema>(self, statuses: &'static [(u16, &'static str)]) -> Self {
        Self {
            response_schema: Some(SchemaGenerator::subschema_for::<T>),
            ..self.with_statuses(statuses)
        }
    }

    pub(super) fn request_class(&self) -> RequestClass {
        match self.handler {
            // Treated as writes, since an agent loads the screen pop while a customer waits.
            Handler::WebApp(_) => RequestClass::Writes,
            _ if self.method == "GET" => RequestClass::Reads,
            _ => RequestClass::Writes,
        }
    }

    /// Returns whether the route reads historical data, which is incomplete in island mode.
    pub(super) fn is_historical(&self) -> bool {
        let (Handler::Api(what) | Handler::Wallboard(what)) = self.handler else { return false };
        matches!(
            what,
            ApiOperation::ListRecords
                | ApiOperation::ListAgentStates
                | ApiOperation::GetReport(_)
                | ApiOperation::ListClosedContacts
                | ApiOperation::GetTimeSeries
        )
    }

    /// Returns whether the route requires a user session. Nodes reject API keys for it.
    pub(super) fn requires_session(&self) -> bool {
        matches!(self.handler, Handler::WebApp(_) | Handler::Api(ApiOperation::Supervisor(_)))
    }

    /// Returns whether a session cookie may authenticate a request to this route. Routes that
    /// create or withdraw contacts accept only API keys.
    pub(super) fn accepts_sessions(&self) -> bool {
        let is_administration = matches!(
            self.handler,
            Handler::Api(ApiOperation::PutWebhook | ApiOperation::DeleteWebhook)
        );
        self.method == "GET" || self.requires_session() || is_administration
    }

    /// Returns the HTTP methods that the route accepts. GET routes also accept HEAD (RFC 9110,
    /// section 9.3.2). The web app's internal routes are an exception, because some have side
    /// effects, such as starting an agent's session.
    fn methods(&self) -> &[&'static str] {
        match self.method {
            "GET" if !matches!(self.handler, Handler::WebApp(_)) => &["GET", "HEAD"],
            _ => slice::from_ref(&self.method),
        }
    }

    /// Matches a request's `path` against the route. Returns the value of the path parameter (empty
    /// if the route has none), or `None` if the path does not match.
    fn match_path(&self, path: &str) -> Option<String> {
        let (mut wanted, mut given) = (self.path.split('/'), path.split('/'));
        let mut name = String::new();
        loop {
            match (wanted.next(), given.next()) {
                (None, None) => return Some(name),
                (Some(part), Some(text)) if part.starts_with('{') => name = text.to_owned(),
                (Some(part), Some(text)) if part == text => {}
                _ => return None,
            }
        }
    }
}

/// Finds a request's route and path parameter. `has_web_app` is whether this gateway serves the web
/// app.
pub(super) fn find_route(
    method: &Method,
    path: &str,
    has_web_app: bool,
) -> Result<(&'static Route, String), Problem> {
    let all = ROUTES.iter().chain(WEB_APP_ROUTES.iter().filter(|_| has_web_app));
    let matching: Vec<_> = all.filter_map(|route| Some((route, route.match_path(path)?))).collect();
    match matching.iter().find(|(route, _)| route.methods().contains(&method.as_str())) {
        Some((route, name)) => Ok((*route, percent_decode(name)?)),
        None if matching.is_empty() => {
            Err(Problem::not_found("path not found: see /v1/openapi.json for all paths"))
        }
        None => {
            let methods: Vec<_> =
                matching.iter().flat_map(|(route, _)| route.methods()).copied().collect();
            Err(Problem::method_not_allowed(methods.join(", ")))
        }
    }
}

/// Percent-decodes a URL component.
pub(super) fn percent_decode(component: &str) -> Result<String, Problem> {
    let text = percent_decode_str(component).decode_utf8();
    text.map(String::from).map_err(|_| Problem::bad_request("the URL is not valid UTF-8"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_matches_route_and_yields_parameter() {
        let found = |method: &Method, path| {
            find_route(method, path, true).map(|(route, name)| (route.handler, name))
        };
        let name = |name: &str| name.to_owned();
        assert_eq!(
            found(&Method::GET, "/v1/queues"),
            Ok((Handler::Api(ApiOperation::ListQueues), name("")))
        );
        assert_eq!(
            found(&Method::GET, "/v1/queues/support"),
            Ok((Handler::Api(ApiOperation::GetQueue), name("support")))
        );
        let odd = "/v1/contacts/%D0%B0%2F%22%3Cb%3E/records";
        assert_eq!(
            found(&Method::GET, odd),
            Ok((Handler::Api(ApiOperation::ListRecords), name("а/\"<b>")))
        );
        assert_eq!(found(&Method::GET, "/v1/contacts/%FF").unwrap_err().code(), "bad-request");
        assert_eq!(
            found(&Method::GET, "/v1/queues/").map(|(handler, _)| handler),
            Ok(Handler::Api(ApiOperation::GetQueue))
        );
        for missing in ["/", "/v1", "/v1/queues/support/", "/v1/contacts/a/b", "/v2/queues"] {
            assert_eq!(found(&Method::GET, missing).unwrap_err().code(), "not-found", "{missing}");
        }
        assert!(found(&Method::GET, "/seat/me").is_ok());
        assert!(find_route(&Method::GET, "/seat/me", false).is_err(), "the web app is disabled");
        let problem = found(&Method::PATCH, "/v1/contacts/a").unwrap_err();
        assert_eq!(problem.code(), "method-not-allowed");
        assert_eq!(problem.response().headers()["allow"], "PUT, GET, HEAD, DELETE");
    }
}
