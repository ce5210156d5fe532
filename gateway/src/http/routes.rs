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
use super::limits::Share;
use super::problem::Problem;

/// An HTTP method and path.
#[derive(Debug)]
pub struct Route {
    /// The method, such as `GET`.
    pub method: &'static str,
    /// The path as in the OpenAPI document, such as `/v1/queues/{queue}`.
    pub path: &'static str,
    /// The node method called on behalf of the key's owner, such as `Reads/ListQueues`, or `None`
    /// if no key is needed.
    pub calls: Option<&'static str>,
    /// The allowed query parameters.
    pub parameters: &'static [Parameter],
    pub(super) does: Does,
    /// The route's OpenAPI description. The web app's own routes are not documented.
    pub(super) words: RouteDocs,
    /// The schema of the request body.
    pub(super) body: Option<SchemaOf>,
    /// The schema of the response body.
    pub(super) answers: Option<SchemaOf>,
    /// The success statuses, with their descriptions.
    pub(super) statuses: &'static [(u16, &'static str)],
}

/// Generates the schema of a type.
pub(super) type SchemaOf = fn(&mut SchemaGenerator) -> Schema;

/// A route's OpenAPI operation id, summary and description, which names the required roles.
#[derive(Clone, Copy, Debug)]
pub(super) struct RouteDocs {
    pub id: &'static str,
    pub summary: &'static str,
    pub more: &'static str,
}

/// A query parameter.
#[derive(Clone, Copy, Debug)]
pub struct Parameter {
    /// The parameter's name.
    pub name: &'static str,
    pub(super) about: &'static str,
    pub(super) schema: fn() -> Value,
}

/// Creates a string parameter.
const fn text(name: &'static str, about: &'static str) -> Parameter {
    Parameter { name, about, schema: || json!({ "type": "string" }) }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Does {
    /// Serves the OpenAPI document.
    OpenApi,
    /// Serves an error's help page.
    Explain,
    /// Calls the cluster on behalf of a key's or session's owner.
    Asks(Asks),
    /// Like `Asks`, for the wallboard, which may authenticate with its own key.
    Wallboard(Asks),
    /// Serves a request of the web app.
    Sits(Sits),
}

/// A public API operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Asks {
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
    Supervises(Supervises),
    ListWebhooks,
    GetWebhook,
    PutWebhook,
    DeleteWebhook,
    Watch,
}

/// A supervisor action, not available to API keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Supervises {
    SteerAgent,
    MoveAgent,
    EndAgentMove,
    Overhear,
    MoveContact,
    RemoveContact,
    CloseQueue,
    ReopenQueue,
}

/// A web app operation.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Sits {
    SignIn,
    Welcome,
    /// Signs a wallboard in with an API key.
    Screen,
    ListSignInMethods,
    /// Redirects the browser to the OpenID provider.
    OidcRedirect,
    /// Handles the redirect back from the provider.
    OidcCallback,
    Renew,
    /// Redirects the browser to the provider's sign-out page.
    Leave,
    /// Identifies the wallboard's viewer.
    Look,
    /// An operation that requires a signed-in user.
    Stays(Stays),
}

impl Sits {
    /// Returns whether this is a browser navigation to or from the provider, rather than a request
    /// by a script.
    pub fn is_oidc_navigation(self) -> bool {
        matches!(self, Self::OidcRedirect | Self::OidcCallback | Self::Leave)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Stays {
    SignOut,
    GetPerson,
    Follow,
    Act,
    GetScreenPop,
    GetReturned,
    GetDailyStats,
    ListTargets,
    ListCodes,
    GetNames,
    GetPhone,
    GetCallbacks,
    /// Turns the current browser into a wallboard.
    CreateWallboard,
    Preview,
}

const fn route(
    method: &'static str,
    path: &'static str,
    calls: Option<&'static str>,
    does: Does,
) -> Route {
    Route {
        method,
        path,
        calls,
        parameters: &[],
        does,
        words: RouteDocs { id: "", summary: "", more: "" },
        body: None,
        answers: None,
        statuses: &[],
    }
}

const fn web_app_route(
    method: &'static str,
    path: &'static str,
    calls: &'static str,
    what: Sits,
) -> Route {
    route(method, path, Some(calls), Does::Sits(what))
}

const fn wallboard_route(path: &'static str, calls: &'static str, what: Asks) -> Route {
    route("GET", path, Some(calls), Does::Wallboard(what))
}

/// Creates an undocumented parameter that only the web app sends.
pub(super) const fn own(name: &'static str) -> Parameter {
    text(name, "")
}

/// The routes that only the web app uses.
pub(super) const WEB_APP_ROUTES: &[Route] = &[
    web_app_route("POST", "/seat/sign-in", "SignIn/WithPassword", Sits::SignIn),
    web_app_route("POST", "/seat/welcome", "SignIn/WithInvitation", Sits::Welcome),
    web_app_route("POST", "/seat/key", "Reads/GetCluster", Sits::Screen),
    web_app_route("GET", "/seat/ways", "SignIn/GetProvider", Sits::ListSignInMethods),
    web_app_route("GET", "/seat/oidc", "SignIn/WithProvider", Sits::OidcRedirect)
        .with(&[own("to")]),
    web_app_route("GET", "/seat/oidc/back", "SignIn/WithProvider", Sits::OidcCallback).with(&[
        own("code"),
        own("state"),
        own("error"),
    ]),
    web_app_route("POST", "/seat/oidc/renew", "SignIn/WithProvider", Sits::Renew),
    web_app_route("GET", "/seat/oidc/leave", "SignIn/WithProvider", Sits::Leave),
    web_app_route("POST", "/seat/sign-out", "SignIn/SignOut", Sits::Stays(Stays::SignOut)),
    web_app_route("GET", "/seat/me", "SignIn/GetPerson", Sits::Stays(Stays::GetPerson)),
    web_app_route("GET", "/seat/events", "Desktop/Session", Sits::Stays(Stays::Follow))
        .with(&[own("session")]),
    web_app_route("POST", "/seat/acts", "Desktop/Session", Sits::Stays(Stays::Act)),
    web_app_route("GET", "/seat/card", "Seat/GetCard", Sits::Stays(Stays::GetScreenPop))
        .with(&[own("contact"), own("token")]),
    web_app_route("GET", "/seat/returned", "Seat/GetReturned", Sits::Stays(Stays::GetReturned))
        .with(&[own("contact")]),
    web_app_route("GET", "/seat/day", "Seat/GetDay", Sits::Stays(Stays::GetDailyStats)),
    web_app_route("GET", "/seat/targets", "Seat/ListTargets", Sits::Stays(Stays::ListTargets))
        .with(&[own("filter")]),
    web_app_route("GET", "/seat/choices", "Reads/GetRules", Sits::Stays(Stays::ListCodes)),
    web_app_route("GET", "/seat/names", "Seat/GetNames", Sits::Stays(Stays::GetNames)).with(&[
        own("agents"),
        own("queues"),
        own("sites"),
    ]),
    web_app_route("GET", "/seat/phone", "SignIn/GetPerson", Sits::Stays(Stays::GetPhone)),
    web_app_route("GET", "/seat/callbacks", "SignIn/GetPerson", Sits::Stays(Stays::GetCallbacks))
        .with(&[own("queue")]),
    web_app_route(
        "POST",
        "/seat/screen",
        "Administration/SteerIdentity",
        Sits::Stays(Stays::CreateWallboard),
    ),
    web_app_route("POST", "/seat/forecast", "Reads/Preview", Sits::Stays(Stays::Preview)),
    // The only routes that a key opens in a browser, whatever its owner's roles, since a wallboard
    // is publicly accessible.
    web_app_route("GET", "/wall/seat/me", "SignIn/GetPerson", Sits::Look),
    wallboard_route("/wall/v1/queues", "Reads/ListQueues", Asks::ListQueues),
    wallboard_route("/wall/v1/agents", "Reads/ListAgents", Asks::ListAgents)
        .with(&[own("after"), own("limit")]),
    wallboard_route("/wall/v1/sites", "Reads/GetCluster", Asks::ListSites),
    wallboard_route("/wall/v1/curves", "History/GetScreen", Asks::GetTimeSeries)
        .with(&[own("hours")]),
];

impl Route {
    const fn with(self, parameters: &'static [Parameter]) -> Self {
        Self { parameters, ..self }
    }

    /// Adds the route's OpenAPI description.
    const fn says(self, id: &'static str, summary: &'static str, more: &'static str) -> Self {
        Self { words: RouteDocs { id, summary, more }, ..self }
    }

    const fn body<T: JsonSchema>(self) -> Self {
        Self { body: Some(SchemaGenerator::subschema_for::<T>), ..self }
    }

    const fn ends(self, statuses: &'static [(u16, &'static str)]) -> Self {
        Self { statuses, ..self }
    }

    const fn answers<T: JsonSchema>(self, statuses: &'static [(u16, &'static str)]) -> Self {
        Self { answers: Some(SchemaGenerator::subschema_for::<T>), ..self.ends(statuses) }
    }

    pub(super) fn share(&self) -> Share {
        match self.does {
            // Treated as writes, since an agent loads the screen pop while a customer waits.
            Does::Sits(_) => Share::Writes,
            _ if self.method == "GET" => Share::Reads,
            _ => Share::Writes,
        }
    }

    /// Returns whether the route reads historical data, of which an island has only its own part.
    pub(super) fn is_historical(&self) -> bool {
        let (Does::Asks(what) | Does::Wallboard(what)) = self.does else { return false };
        matches!(
            what,
            Asks::ListRecords
                | Asks::ListAgentStates
                | Asks::GetReport(_)
                | Asks::ListClosedContacts
                | Asks::GetTimeSeries
        )
    }

    /// Returns whether the route requires a user session. Nodes reject API keys for it.
    pub(super) fn requires_session(&self) -> bool {
        matches!(self.does, Does::Sits(_) | Does::Asks(Asks::Supervises(_)))
    }

    /// Returns whether the route accepts user sessions. Only API clients may create contacts.
    pub(super) fn accepts_sessions(&self) -> bool {
        let is_administration =
            matches!(self.does, Does::Asks(Asks::PutWebhook | Asks::DeleteWebhook));
        self.method == "GET" || self.requires_session() || is_administration
    }

    /// Returns the route's methods. HEAD is GET without the body (RFC 9110, section 9.3.2). The web
    /// app's own routes exclude it, since some have side effects, such as starting an agent's
    /// session.
    fn methods(&self) -> &[&'static str] {
        match self.method {
            "GET" if !matches!(self.does, Does::Sits(_)) => &["GET", "HEAD"],
            _ => slice::from_ref(&self.method),
        }
    }

    /// Matches `path`. Returns its path parameter (empty if the route has none), or `None` if it
    /// does not match.
    fn takes(&self, path: &str) -> Option<String> {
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

/// Finds a request's route and path parameter. `has_pages` is whether this gateway serves the web
/// app.
pub(super) fn find(
    method: &Method,
    path: &str,
    has_pages: bool,
) -> Result<(&'static Route, String), Problem> {
    let all = ROUTES.iter().chain(WEB_APP_ROUTES.iter().filter(|_| has_pages));
    let there: Vec<_> = all.filter_map(|route| Some((route, route.takes(path)?))).collect();
    match there.iter().find(|(route, _)| route.methods().contains(&method.as_str())) {
        Some((route, name)) => Ok((*route, percent_decode(name)?)),
        None if there.is_empty() => {
            Err(Problem::not_found("path not found: see /v1/openapi.json for all paths"))
        }
        None => {
            let methods: Vec<_> =
                there.iter().flat_map(|(route, _)| route.methods()).copied().collect();
            Err(Problem::wrong_method(methods.join(", ")))
        }
    }
}

/// Percent-decodes a URL component.
pub(super) fn percent_decode(part: &str) -> Result<String, Problem> {
    let text = percent_decode_str(part).decode_utf8();
    text.map(String::from).map_err(|_| Problem::bad_request("the URL is not valid UTF-8"))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn path_matches_route_and_yields_parameter() {
        let found = |method: &Method, path| {
            find(method, path, true).map(|(route, name)| (route.does, name))
        };
        let name = |name: &str| name.to_owned();
        assert_eq!(found(&Method::GET, "/v1/queues"), Ok((Does::Asks(Asks::ListQueues), name(""))));
        assert_eq!(
            found(&Method::GET, "/v1/queues/support"),
            Ok((Does::Asks(Asks::GetQueue), name("support")))
        );
        let odd = "/v1/contacts/%D0%B0%2F%22%3Cb%3E/records";
        assert_eq!(found(&Method::GET, odd), Ok((Does::Asks(Asks::ListRecords), name("а/\"<b>"))));
        assert_eq!(found(&Method::GET, "/v1/contacts/%FF").unwrap_err().code(), "bad-request");
        assert_eq!(
            found(&Method::GET, "/v1/queues/").map(|(does, _)| does),
            Ok(Does::Asks(Asks::GetQueue))
        );
        for nowhere in ["/", "/v1", "/v1/queues/support/", "/v1/contacts/a/b", "/v2/queues"] {
            assert_eq!(found(&Method::GET, nowhere).unwrap_err().code(), "not-found", "{nowhere}");
        }
        assert!(found(&Method::GET, "/seat/me").is_ok());
        assert!(find(&Method::GET, "/seat/me", false).is_err(), "the web app is disabled");
        let wrong = found(&Method::PATCH, "/v1/contacts/a").unwrap_err();
        assert_eq!(wrong.code(), "method-not-allowed");
        assert_eq!(wrong.response().headers()["allow"], "PUT, GET, HEAD, DELETE");
    }
}
