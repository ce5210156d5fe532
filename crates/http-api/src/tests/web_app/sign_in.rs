//! Sign-in for users and wallboards.

use proto::stored::v1::config_command::PutPrincipal;

use super::*;
use crate::mock_node::PASSWORD;

#[tokio::test]
async fn password_sign_in_creates_session() {
    let gateway = Gateway::start().await;
    let from = format!("Origin: {OWN_ORIGIN}\r\n");
    let typed =
        |name: &str, password: &str| json!({ "name": name, "password": password }).to_string();
    let rejected = gateway.send("POST /seat/sign-in", &from, &typed("agent", "a\"<b>\u{0}")).await;
    assert_eq!(
        (rejected.status, rejected.json().await["code"].as_str()),
        (401, Some("wrong-password"))
    );
    let hasty = gateway.send("POST /seat/sign-in", &from, &typed("hasty", "x")).await;
    assert_eq!(hasty.status, 429);
    assert!(hasty.header("retry-after").is_some());

    let signed_in = gateway.send("POST /seat/sign-in", &from, &typed("agent", PASSWORD)).await;
    assert_eq!(signed_in.status, 200);
    let cookie = signed_in.header("set-cookie").expect("a session").to_owned();
    assert!(cookie.contains("; HttpOnly; SameSite=Strict"), "{cookie}");
    let without_clock = |mut user: serde_json::Value| {
        let fields = user.as_object_mut().expect("an object");
        assert!(fields.remove("now").is_some() && fields.remove("time_zone").is_some());
        user
    };
    let person = without_clock(signed_in.json().await);
    let expected = json!({
        "person": "agent", "name": "Anna \"<b>\" Шевченко", "roles": ["agent"], "supervises": null,
        "closes": null, "agent": true, "until": "2100-01-01T00:00:00.000Z", "renewed": false,
        "softphone": true, "reads": null, "centre_address": null,
        "gateways": [OWN_ORIGIN, OTHER_ORIGIN], "site": "kyiv", "island": false, "notice": null,
    });
    assert_eq!(person, expected);
    assert!(!person.to_string().contains("qs_"), "the secret is not exposed to scripts");
    let (session, _) = cookie.split_once(';').expect("the cookie has attributes");
    let me = gateway.send("GET /seat/me", &format!("Cookie: {session}\r\n"), "").await;
    assert_eq!((me.status, without_clock(me.json().await)), (200, person));

    let out = gateway.request_as("agent", "POST /seat/sign-out", "").await;
    assert_eq!(out.status, 204);
    assert!(
        out.header("set-cookie").is_some_and(|cookie| cookie.starts_with("qc_session=; Max-Age=0"))
    );
    for anonymous in ["", "Cookie: qc_session=<b>\r\n"] {
        let refused = gateway.send("GET /seat/me", anonymous, "").await;
        assert_eq!(
            (refused.status, refused.json().await["code"].as_str()),
            (401, Some("not-signed-in"))
        );
    }
}

#[tokio::test]
async fn known_browser_is_reported_to_nodes() {
    let gateway = Gateway::start().await;
    let from = format!("Origin: {OWN_ORIGIN}\r\n");
    let typed = json!({ "name": "agent", "password": PASSWORD }).to_string();
    let first = gateway.send("POST /seat/sign-in", &from, &typed).await;
    let mut cookies = first.headers.iter().filter_map(|(_, value)| value.split_once(';'));
    let users = cookies.find(|(cookie, _)| cookie.starts_with("qc_people="));
    let (users, _) = users.expect("the browser is known");
    gateway.send("POST /seat/sign-in", &format!("Cookie: {users}\r\n{from}"), &typed).await;
    let browsers = gateway.node.browsers();
    assert!(matches!(&browsers[..], [None, Some(_)]), "{browsers:?}");
}

/// Starts a mock OpenID provider and returns its port. The provider accepts one connection and
/// sends `role` as the user's name. It needs no TLS, since the gateway only relays bytes for the
/// mock node.
async fn start_provider(role: &'static str) -> u16 {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let port = listener.local_addr().expect("bound").port();
    tokio::spawn(async move {
        let (mut stream, _) = listener.accept().await.expect("a client connects");
        let mut received = [0; 4];
        stream.read_exact(&mut received).await.expect("a question");
        assert_eq!(&received, b"who?");
        stream.write_all(role.as_bytes()).await.expect("the peer reads the data");
    });
    port
}

#[tokio::test]
async fn oidc_sign_in_is_tunnelled_through_gateway() {
    let gateway = Gateway::start().await;
    let methods = gateway.send("GET /seat/ways", "", "").await;
    assert_eq!(methods.json().await, json!({ "provider": "Example ID" }));

    let from_elsewhere = "Sec-Fetch-Site: cross-site\r\n";
    let leaves = gateway.send("GET /seat/oidc?to=%2Ffloor%23now", from_elsewhere, "").await;
    assert_eq!(leaves.status, 303);
    let oidc_state = leaves.header("set-cookie").expect("a secret").to_owned();
    let (oidc_state, attributes) = oidc_state.split_once(';').expect("the cookie has attributes");
    assert!(attributes.ends_with("; Path=/seat/oidc; HttpOnly; SameSite=Lax"), "{attributes}");
    let provider_page = leaves.header("location").expect("somewhere");
    let (_, state) = provider_page.split_once("?state=").expect("a state");

    let code = start_provider("supervisor").await;
    let back = |state: &str| format!("GET /seat/oidc/back?iss=x&code={code}&state={state}");
    let headers = format!("Cookie: {oidc_state}\r\n{from_elsewhere}");
    for (state, headers) in [("other", headers.as_str()), (state, ""), ("", "")] {
        let refused = gateway.send(&back(state), headers, "").await;
        assert_eq!(refused.status, 303);
        assert!(refused.header("location").is_some_and(|to| to.ends_with("#refused=no")));
    }
    let signed_in = gateway.send(&back(state), &headers, "").await;
    assert_eq!((signed_in.status, signed_in.header("location")), (303, Some("/floor#now")));
    let cookies: Vec<_> =
        signed_in.headers.iter().filter(|(name, _)| name == "set-cookie").collect();
    let given = |pair: &str| cookies.iter().any(|(_, cookie)| cookie.starts_with(pair));
    assert!(given("qc_oidc=; Max-Age=0") && given("qc_renewal=first; "), "{cookies:?}");
    assert!(given(&format!("qc_session={}; ", secret("supervisor"))), "{cookies:?}");
}

#[tokio::test]
async fn oidc_session_renews_and_signs_out_at_provider() {
    let gateway = Gateway::start().await;
    let with = |token: &str| {
        let session = secret("agent");
        format!("Cookie: qc_session={session}; qc_renewal={token}\r\nOrigin: {OWN_ORIGIN}\r\n")
    };
    let renewed = gateway.send("POST /seat/oidc/renew", &with("first"), "{}").await;
    assert_eq!(renewed.status, 200);
    let is_next = |(_, cookie): &(String, String)| cookie.starts_with("qc_renewal=second; ");
    assert!(renewed.headers.iter().any(is_next), "{:?}", renewed.headers);
    assert_eq!(renewed.json().await["renewed"], true);

    let disabled = gateway.send("POST /seat/oidc/renew", &with("disabled"), "{}").await;
    assert_eq!(
        (disabled.status, disabled.json().await["code"].as_str()),
        (401, Some("not-signed-in"))
    );
    let out = gateway.send("POST /seat/sign-out", &with("second"), "{}").await;
    assert_eq!(out.json().await, json!({ "then": format!("{OWN_ORIGIN}/seat/oidc/leave") }));
    let leaves = gateway.send("GET /seat/oidc/leave", &with("second"), "").await;
    let sign_out_url = format!("https://id.example/out?to={OWN_ORIGIN}/");
    assert_eq!((leaves.status, leaves.header("location")), (303, Some(sign_out_url.as_str())));
    let left = gateway.send("GET /seat/oidc/leave", "", "").await;
    assert_eq!((left.status, left.header("location")), (303, Some("/")));
}

#[tokio::test]
async fn provider_session_that_outlives_sign_out_is_not_reused() {
    let gateway = Gateway::start().await;
    let left = gateway.send("GET /seat/oidc/leave", "Cookie: qc_renewal=endless\r\n", "").await;
    let is_marked = |(_, cookie): &(String, String)| cookie.starts_with("qc_oidc_left=1; ");
    assert!(left.headers.iter().any(is_marked), "{:?}", left.headers);
    let next = gateway.send("GET /seat/oidc", "Cookie: qc_oidc_left=1\r\n", "").await;
    assert!(next.header("location").is_some_and(|to| to.starts_with("https://id.example/again")));
}

#[tokio::test]
async fn binding_begins_with_password_or_invitation() {
    let gateway = Gateway::start().await;
    let from = format!("Origin: {OWN_ORIGIN}\r\n");
    for (body, proof) in [
        (json!({ "name": "viewer", "password": PASSWORD }), Some(secret("viewer"))),
        (json!({ "invitation": "qi_abc" }), Some("qi_abc".to_owned())),
        (json!({ "name": "viewer", "password": "wrong" }), None),
        (json!({ "invitation": "qi_a./floor" }), None),
        (json!({ "invitation": "" }), None),
    ] {
        let response = gateway.send("POST /seat/oidc/bind", &from, &body.to_string()).await;
        let Some(proof) = proof else {
            assert_eq!(response.status, 401, "{body}");
            continue;
        };
        let cookie = response.header("set-cookie").expect("a cookie").replace("%5F", "_");
        assert!(cookie.starts_with("qc_oidc=") && cookie.contains(&proof), "{cookie}");
        let then = response.json().await["then"].to_string();
        assert!(then.contains("https://id.example/again?"), "{then}");
    }
}

#[tokio::test]
async fn wallboard_key_opens_only_wallboard() {
    let gateway = Gateway::start().await;
    let from = format!("Origin: {OWN_ORIGIN}\r\n");
    for (given, status) in [(secret("viewer"), 401), (key("nobody"), 401), (key("agent"), 403)] {
        let body = json!({ "key": given }).to_string();
        assert_eq!(gateway.send("POST /seat/key", &from, &body).await.status, status, "{given}");
    }
    let body = json!({ "key": key("wallboard") }).to_string();
    let signed_in = gateway.send("POST /seat/key", &from, &body).await;
    assert_eq!(signed_in.status, 200);
    let cookie = signed_in.header("set-cookie").expect("a cookie").to_owned();
    let screen = signed_in.json().await;
    assert_eq!((&screen["agent"], &screen["until"]), (&json!(false), &Value::Null));
    assert_eq!(screen["gateways"], json!([OWN_ORIGIN, OTHER_ORIGIN]));

    // Send the cookie regardless of its path.
    let (cookie, _) = cookie.split_once(';').expect("the cookie has attributes");
    let headers = format!("Cookie: {cookie}\r\n{from}");
    let seen = gateway.send("GET /wall/seat/me", &headers, "").await;
    let again = seen.header("set-cookie").expect("the cookie is extended");
    assert!(again.starts_with(cookie) && again.contains("; Max-Age=34560000"), "{again}");
    for route in all_routes().into_iter().filter(|route| route.node_method.is_some()) {
        let path = route.path.replace(['{', '}'], "");
        if path.starts_with("/seat/") && !matches!(&*path, "/seat/me" | "/seat/events") {
            continue;
        }
        let answer = gateway.send(&format!("{} {path}", route.method), &headers, "{}").await;
        let expected = if path.starts_with("/wall/") { 200 } else { 401 };
        assert_eq!(answer.status, expected, "{} {path}", route.method);
    }

    // A user signs in at a wallboard whose key was revoked.
    let revoked = format!("Cookie: qc_screen={}\r\n", key("nobody"));
    let refused = gateway.send("GET /wall/seat/me", &revoked, "").await;
    assert_eq!(refused.status, 401);
    let ended = refused.header("set-cookie").expect("the cookie is cleared");
    assert!(ended.starts_with("qc_screen=; Max-Age=0; Path=/wall"), "{ended}");
}

#[tokio::test]
async fn admin_creates_wallboard_key_limited_to_statistics() {
    let gateway = Gateway::start().await;
    let refused = gateway.request_as("supervisor", "POST /seat/screen", "{}").await;
    assert_eq!(refused.json().await["code"], "not-permitted");
    let created = gateway.request_as("admin", "POST /seat/screen", "{}").await;
    assert_eq!(created.status, 200);
    let cookie = created.header("set-cookie").expect("a key");
    assert!(cookie.starts_with("qc_screen=qc_"), "{cookie}");
    assert!(cookie.contains("; Max-Age=34560000; Path=/wall; HttpOnly; "), "{cookie}");
    gateway.node.set_wallboard_role(stored::Role::Wallboard);
    assert_eq!(gateway.request_as("admin", "POST /seat/screen", "{}").await.status, 200);
    // A viewer can read all records, which the wallboard keys would inherit.
    gateway.node.set_wallboard_role(stored::Role::Viewer);
    let refused = gateway.request_as("admin", "POST /seat/screen", "{}").await;
    assert_eq!(refused.json().await["code"], "invalid-config");
    let owner = PutPrincipal {
        principal: "wallboards".to_owned(),
        roles: vec![stored::Role::Wallboard.into()],
        ..PutPrincipal::default()
    };
    let owner = config_command::Command::PutPrincipal(owner);
    assert_eq!(gateway.node.changes(), [owner.clone(), owner]);
}
