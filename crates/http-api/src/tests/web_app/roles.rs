//! Role-based access to pages and routes.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};

use super::{Gateway, all_routes};
use crate::mock_node::{PASSWORD, key};
use crate::server::{api_routes, openapi};

/// The expected access control for every page and API route. Each line lists the roles that are
/// allowed; any one is enough. `everybody` means that no sign-in is needed. A line without roles
/// marks a route for API clients, or one that needs more than a session cookie.
const EXPECTED_ACCESS: &str = "
    GET    /                              everybody
    GET    /wall                          everybody
    GET    /floor                         everybody
    GET    /sw.js                         everybody
    POST   /seat/sign-in                  everybody
    POST   /seat/welcome                  everybody
    POST   /seat/cookies                  everybody
    POST   /seat/ticket                   everybody
    POST   /seat/key                      everybody
    GET    /seat/ways                     everybody
    GET    /seat/oidc                     everybody
    GET    /seat/oidc/back                everybody
    POST   /seat/oidc/bind                everybody
    POST   /seat/oidc/renew
    GET    /seat/oidc/leave               everybody
    POST   /seat/sign-out                 everybody
    GET    /seat/me                       viewer supervisor operator admin agent listener
    GET    /seat/events                   agent
    POST   /seat/acts                     agent
    GET    /seat/softphone                supervisor admin agent listener
    POST   /seat/softphone
    GET    /seat/card                     agent
    GET    /seat/returned                 agent
    GET    /seat/day                      agent
    GET    /seat/targets                  agent
    GET    /seat/canned-replies           agent
    GET    /seat/queues                   agent
    GET    /seat/contacts                 agent
    GET    /seat/choices                  viewer supervisor operator admin agent
    GET    /seat/names                    agent
    GET    /seat/phone                    agent
    GET    /seat/callbacks                agent
    POST   /seat/screen                   admin
    POST   /seat/forecast                 viewer supervisor operator admin
    GET    /wall/seat/me                  viewer supervisor operator admin agent listener
    GET    /wall/v1/queues                viewer supervisor operator admin
    GET    /wall/v1/agents                viewer supervisor operator admin
    GET    /wall/v1/sites                 viewer supervisor operator admin
    GET    /wall/v1/curves                viewer supervisor operator admin
    GET    /v1/openapi.json               everybody
    GET    /v1/errors/{code}              everybody
    GET    /v1/contacts                   viewer supervisor operator admin
    POST   /v1/contacts
    PUT    /v1/contacts/{contact}
    GET    /v1/contacts/{contact}         viewer supervisor operator admin
    DELETE /v1/contacts/{contact}
    PATCH  /v1/contacts/{contact}
    POST   /v1/contacts/{contact}/annotate
    POST   /v1/contacts/{contact}/survey
    POST   /v1/contacts/{contact}/discard
    GET    /v1/customers/{customer}/contacts viewer supervisor operator admin
    GET    /v1/contacts/{contact}/records viewer supervisor operator admin
    POST   /v1/contacts/{contact}/listen  supervisor
    POST   /v1/contacts/{contact}/move    supervisor
    POST   /v1/contacts/{contact}/remove  supervisor
    POST   /v1/contacts/{contact}/dismiss supervisor
    GET    /v1/offers                     viewer supervisor operator admin
    GET    /v1/queues                     viewer supervisor operator admin
    GET    /v1/queues/{queue}             viewer supervisor operator admin
    POST   /v1/queues/{queue}/close       supervisor operator
    POST   /v1/queues/{queue}/reopen      supervisor operator
    GET    /v1/agents                     viewer supervisor operator admin
    GET    /v1/agents/{agent}             viewer supervisor operator admin
    GET    /v1/agents/{agent}/states      viewer supervisor operator admin
    POST   /v1/agents/{agent}/state       supervisor
    POST   /v1/agents/{agent}/move        supervisor
    POST   /v1/agents/{agent}/move-back   supervisor
    GET    /v1/sites                      viewer supervisor operator admin
    GET    /v1/sites/{site}               viewer supervisor operator admin
    GET    /v1/reports/queues             viewer supervisor operator admin
    GET    /v1/reports/agents             viewer supervisor operator admin
    GET    /v1/reports/sites              viewer supervisor operator admin
    GET    /v1/reports/dispositions       viewer supervisor operator admin
    GET    /v1/reports/surveys            viewer supervisor operator admin
    GET    /v1/reports/contacts           viewer supervisor operator admin
    GET    /v1/curves                     viewer supervisor operator admin
    GET    /v1/events                     viewer supervisor operator admin
    GET    /v1/services                   viewer supervisor operator admin
    GET    /v1/announcements              viewer supervisor operator admin
    POST   /v1/announcements              supervisor
    DELETE /v1/announcements/{announcement} supervisor
    POST   /seat/announcements/{announcement}/withdraw supervisor
    GET    /v1/rebalancing                viewer supervisor operator admin
    POST   /v1/rebalancing/preview        viewer supervisor operator admin
    GET    /v1/resilience                 viewer supervisor operator admin
    POST   /v1/queues/{queue}/reroute     supervisor
    POST   /v1/queues/{queue}/restore-routing supervisor admin
    GET    /v1/staffing-plan              viewer supervisor operator admin
    POST   /v1/what-if                    viewer supervisor operator admin
    GET    /v1/dashboard                  viewer supervisor operator admin
    POST   /v1/alarms/{alarm}/acknowledge supervisor operator admin
    GET    /v1/incidents                  viewer supervisor operator admin
    GET    /v1/incidents/{incident}       viewer supervisor operator admin
    POST   /v1/incidents/{incident}/notes supervisor operator admin
    GET    /v1/webhooks                   operator admin
    GET    /v1/webhooks/{webhook}         operator admin
    PUT    /v1/webhooks/{webhook}         admin
    DELETE /v1/webhooks/{webhook}         admin
    POST   /v1/webhooks/{webhook}/replay  admin
";
/// The names of the test users, each of whom is named after their role. The user `nobody` has an
/// expired session.
const USERS: [&str; 7] =
    ["viewer", "supervisor", "operator", "admin", "agent", "listener", "nobody"];

/// Returns whether the mock node can serve `path`. The end-to-end tests in `browser/admin_api.rs` and
/// `http_routes.rs` check the roles of the other routes against a real node.
fn is_mocked(path: &str) -> bool {
    let unmocked = [
        "/v1/admin/",
        "/v1/config",
        "/prompts",
        "/emergency-message",
        "/ivr",
        "/voicemail",
        "/messages",
        "/release",
        "/original",
        "/v1/inboxes/",
        "/seat/contacts/",
        "/v1/call",
        "/campaigns",
        "/do-not-call",
        "/recordings",
        "/transcripts",
        "/score-cards",
        "/conversations",
        "/earlier-messages",
        "/quality",
        "/reviews",
        "/pin",
        "-pin",
    ];
    !unmocked.iter().any(|part| path.contains(part))
}

#[tokio::test]
async fn every_route_allows_exactly_its_intended_roles() {
    let gateway = Gateway::start().await;
    let expected: BTreeMap<(&str, &str), Vec<&str>> = EXPECTED_ACCESS
        .lines()
        .filter_map(|line| {
            let mut fields = line.split_whitespace();
            Some(((fields.next()?, fields.next()?), fields.collect()))
        })
        .collect();
    let routes = all_routes().into_iter().map(|route| (route.method, route.path));
    let routes = routes.filter(|(_, path)| is_mocked(path));
    let files = ["/", "/wall", "/floor", "/sw.js"].map(|path| ("GET", path, path));
    let all: Vec<_> = routes.map(|(method, path)| (method, path, path)).chain(files).collect();
    // `/seat/events` opens the session that the agent's later actions need.
    for &(method, path, rule) in &all {
        let needed = expected.get(&(method, rule));
        let needed = needed.unwrap_or_else(|| panic!("{method} {path} has no permitted role"));
        let request =
            format!("{method} {}", path.replace("{incident}", "1").replace(['{', '}'], ""));
        let body = match path {
            "/seat/sign-in" => json!({ "name": "viewer", "password": PASSWORD }),
            "/seat/oidc/bind" => json!({ "invitation": "qi_abc" }),
            "/seat/key" => json!({ "key": key("viewer") }),
            "/seat/acts" => json!({ "do": "ready" }),
            "/seat/softphone" => json!({ "do": "hang-up", "leg": "unknown" }),
            "/seat/forecast" => json!({ "remove": { "contact": "c1" } }),
            "/v1/agents/{agent}/move" => json!({ "queues": {}, "revision": 1, "reason": "test" }),
            "/v1/agents/{agent}/move-back" => json!({ "revision": 1 }),
            "/v1/announcements" => json!({ "audience": { "site": "kyiv" }, "text": "Hello" }),
            "/v1/contacts/{contact}/listen" => {
                json!({ "phone": "7001", "site": "kyiv", "reason": "test" })
            }
            "/v1/contacts/{contact}/move" => json!({ "queue": "support" }),
            "/v1/contacts/{contact}/remove" => json!({ "reason": "test" }),
            "/v1/contacts/{contact}/dismiss" => json!({ "queue": "support", "reason": "test" }),
            "/v1/incidents/{incident}/notes" => json!({ "text": "Hello" }),
            "/v1/queues/{queue}/close" => {
                json!({ "until": "2026-12-21T18:30:00Z", "revision": 1, "reason": "test" })
            }
            "/v1/alarms/{alarm}/acknowledge" | "/v1/webhooks/{webhook}/replay" => json!({}),
            "/v1/rebalancing/preview" => json!({ "action": "widen", "queue": "support" }),
            "/v1/queues/{queue}/reroute" => json!({ "revision": 1, "reason": "test" }),
            "/v1/queues/{queue}/restore-routing" => json!({ "reason": "test" }),
            "/v1/what-if" => json!({ "date": "2026-12-21" }),
            "/v1/queues/{queue}/reopen" => json!({ "revision": 1 }),
            "/v1/webhooks/{webhook}" => json!({ "url": "http://127.0.0.1:9/hook" }),
            _ => json!({ "state": "ready" }),
        };
        for role in USERS {
            let status = gateway.request_as(role, &request, &body.to_string()).await.status;
            let is_allowed = needed.contains(&role) || needed.contains(&"everybody");
            let has_no_leg = request == "POST /seat/softphone" && status == 404;
            let was_refused = matches!(status, 401 | 403 | 409) || has_no_leg;
            assert!(
                status != 404 || has_no_leg || path.contains('{'),
                "{request} for {role}: {status}"
            );
            assert!(status < 500, "{request} for {role}: {status}");
            assert_eq!(!was_refused, is_allowed, "{request} for {role}: {status}");
        }
    }
    let rules: BTreeSet<_> = all.iter().map(|(method, _, rule)| (*method, *rule)).collect();
    assert_eq!(rules, expected.into_keys().collect::<BTreeSet<_>>(), "a rule matches no route");
    let unsigned = gateway.node.calls_without_session();
    assert!(unsigned.is_empty(), "sent with the gateway's own permissions: {unsigned:?}");
}

#[tokio::test]
async fn lists_match_openapi_fields() {
    let gateway = Gateway::start().await;
    let document: Value = serde_json::from_str(openapi()).expect("JSON");
    let mut lists = 0;
    let paths = api_routes().into_iter().map(|route| route.path);
    for path in paths.filter(|path| is_mocked(path) && !path.contains('{')) {
        let answer = &document["paths"][path]["get"]["responses"]["200"]["content"];
        let schema = &answer["application/json"]["schema"];
        let named = schema["$ref"].as_str().and_then(|name| document.pointer(&name[1..]));
        let Some(fields) = named.unwrap_or(schema)["properties"].as_object() else { continue };
        let given = gateway.request_as("admin", &format!("GET {path}"), "").await.json().await;
        let given = given.as_object().expect("an object");
        assert!(given.keys().eq(fields.keys()), "{path}: {given:?} and {fields:?}");
        lists += 1;
    }
    assert!(lists > 9, "{lists} lists were requested");
}
