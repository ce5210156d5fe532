//! Copying cookies between the hosts of two gateways.

use std::collections::BTreeMap;
use std::sync::atomic::Ordering;

use client::islands::Side;
use tokio::sync::watch;

use super::*;
use crate::mock_node::PASSWORD;

const ORIGINS: [&str; 2] = ["https://kyiv.desk.example", "https://lviv.desk.example"];

/// A gateway, and a browser's cookies for its host.
struct Host {
    gateway: Gateway,
    cookies: BTreeMap<String, String>,
}

impl Host {
    async fn start(origin: &str, node: MockNode, nodes: Nodes) -> Self {
        let pages = WebAppConfig::of(origin, &ORIGINS).unwrap();
        Self { gateway: Gateway::with_pages(node, nodes, pages).await, cookies: BTreeMap::new() }
    }

    /// Starts both gateways at feature level 7.
    async fn pair() -> (Self, Self) {
        let start = async |origin: &str| {
            let (node, identity) = MockNode::start().await;
            let nodes = Nodes::without_discovery(identity, TEST_TIMEOUT, 7);
            Self::start(origin, node, nodes).await
        };
        (start(ORIGINS[0]).await, start(ORIGINS[1]).await)
    }

    /// Sends a request as a page at Kyiv would, and checks that every cookie is host-only.
    async fn send(&mut self, request: &str, body: Value) -> TestResponse {
        let cookies = self.cookies.iter().map(|(name, value)| format!("{name}={value}; "));
        let headers =
            format!("Cookie: {}\r\nOrigin: {}\r\n", cookies.collect::<String>(), ORIGINS[0]);
        let response = self.gateway.send(request, &headers, &body.to_string()).await;
        for (_, cookie) in response.headers.iter().filter(|(name, _)| name == "set-cookie") {
            let (name, value) = cookie.split(';').next().unwrap().split_once('=').unwrap();
            if cookie.contains("; Max-Age=0") {
                self.cookies.remove(name);
            } else {
                assert!(name.starts_with("__Host-") && !cookie.contains("Domain"), "{cookie}");
                self.cookies.insert(name.to_owned(), value.to_owned());
            }
        }
        response
    }

    /// Posts `body`, and retries until the gateway has the ticket key.
    async fn post(&mut self, path: &str, body: Value) -> Value {
        let deadline = Instant::now() + TEST_TIMEOUT;
        loop {
            let response = self.send(&format!("POST {path}"), body.clone()).await;
            if response.status != 503 || Instant::now() > deadline {
                assert_eq!(response.status, 200, "{path}");
                return response.json().await;
            }
            tokio::time::sleep(Duration::from_millis(10)).await;
        }
    }

    async fn sign_in(&mut self, name: &str) {
        self.post("/seat/sign-in", json!({ "name": name, "password": PASSWORD })).await;
    }

    async fn ticket(&mut self) -> Value {
        json!({ "ticket": self.post("/seat/ticket", json!({})).await["ticket"] })
    }

    async fn copy_to(&mut self, other: &mut Self) {
        other.post("/seat/cookies", self.ticket().await).await;
    }

    async fn user(&mut self) -> Value {
        self.send("GET /seat/me", json!({})).await.json().await["person"].clone()
    }

    fn cookie(&self, name: &str) -> Option<&str> {
        self.cookies.get(&format!("__Host-qc_{name}")).map(String::as_str)
    }

    async fn expect_sign_out_call(&self) {
        let called = async {
            while !self.gateway.node.was_called(None, "SignIn/SignOut") {
                tokio::time::sleep(Duration::from_millis(10)).await;
            }
        };
        timeout(TEST_TIMEOUT, called).await.expect("the replaced session is ended");
    }
}

#[tokio::test]
async fn tickets_copy_sign_ins_and_sign_outs_but_never_an_earlier_user() {
    let (mut kyiv, mut lviv) = Host::pair().await;
    kyiv.sign_in("agent").await;
    assert_eq!(lviv.user().await, Value::Null);
    let first = kyiv.ticket().await;
    lviv.post("/seat/cookies", first.clone()).await;
    assert_eq!(lviv.user().await, "agent");
    assert!(!lviv.gateway.node.was_called(None, "SignIn/SignOut"));

    lviv.sign_in("viewer").await;
    lviv.expect_sign_out_call().await;
    lviv.post("/seat/cookies", first.clone()).await;
    assert_eq!(lviv.user().await, "viewer");
    lviv.copy_to(&mut kyiv).await;
    assert_eq!(kyiv.user().await, "viewer");
    kyiv.expect_sign_out_call().await;

    assert_eq!(kyiv.send("POST /seat/sign-out", json!({})).await.status, 204);
    kyiv.copy_to(&mut lviv).await;
    lviv.post("/seat/cookies", first).await;
    assert_eq!(lviv.cookie("session"), None);
}

#[tokio::test]
async fn host_discards_a_session_that_the_page_knows_to_be_replaced() {
    let (mut kyiv, mut lviv) = Host::pair().await;
    lviv.sign_in("agent").await;
    lviv.copy_to(&mut kyiv).await;
    kyiv.sign_in("viewer").await;
    let generation = kyiv.post("/seat/cookies", json!({})).await["revision"]["generation"].clone();
    for host in [&mut kyiv, &mut lviv] {
        host.post("/seat/cookies", json!({ "generation": generation })).await;
    }
    assert_eq!(lviv.cookie("session"), None);
    lviv.expect_sign_out_call().await;
    kyiv.copy_to(&mut lviv).await;
    assert_eq!(lviv.user().await, "viewer");
}

#[tokio::test]
async fn refresh_token_and_provider_sign_out_reach_the_other_host() {
    let (mut kyiv, mut lviv) = Host::pair().await;
    kyiv.sign_in("agent").await;
    kyiv.cookies.insert("__Host-qc_renewal".into(), "first".into());
    kyiv.copy_to(&mut lviv).await;
    lviv.post("/seat/oidc/renew", json!({})).await;
    lviv.copy_to(&mut kyiv).await;
    assert_eq!(kyiv.cookie("renewal"), Some("second"));

    kyiv.cookies.insert("__Host-qc_renewal".into(), "endless".into());
    kyiv.post("/seat/sign-out", json!({})).await;
    kyiv.send("GET /seat/oidc/leave", json!({})).await;
    kyiv.copy_to(&mut lviv).await;
    let cookies = ["session", "renewal", "oidc_left"].map(|name| lviv.cookie(name));
    assert_eq!(cookies, [None, None, Some("1")]);
}

#[tokio::test]
async fn wallboard_key_survives_a_sign_in_at_a_host_that_lacks_it() {
    let (mut kyiv, mut lviv) = Host::pair().await;
    kyiv.post("/seat/key", json!({ "key": key("wallboard") })).await;
    lviv.sign_in("viewer").await;
    lviv.copy_to(&mut kyiv).await;
    kyiv.copy_to(&mut lviv).await;
    for name in ["screen", "session", "revision"] {
        assert!(kyiv.cookie(name).is_some() && kyiv.cookie(name) == lviv.cookie(name), "{name}");
    }
    assert_eq!(lviv.cookie("screen"), Some(key("wallboard").as_str()));

    kyiv.gateway.node.revoke_sessions();
    assert_eq!(kyiv.send("GET /wall/seat/me", json!({})).await.status, 401);
    kyiv.copy_to(&mut lviv).await;
    assert_eq!(lviv.cookie("screen"), None);
}

#[tokio::test]
async fn only_gateway_pages_get_and_redeem_tickets() {
    let (mut kyiv, mut lviv) = Host::pair().await;
    kyiv.sign_in("agent").await;
    let ticket = kyiv.ticket().await.to_string();
    for request in ["POST /seat/ticket", "POST /seat/cookies"] {
        let sibling = "Origin: https://blog.desk.example\r\n";
        assert_eq!(lviv.gateway.send(request, sibling, &ticket).await.status, 403);
    }
    lviv.ticket().await;
    assert_eq!(lviv.send("POST /seat/cookies", json!({ "ticket": "AAAA" })).await.status, 400);
    lviv.cookies.insert("__Secure-qc_session".into(), secret("admin"));
    lviv.post("/seat/cookies", json!({})).await;
    assert_eq!(lviv.user().await, Value::Null, "a domain-wide cookie signs nobody in");
}

#[tokio::test]
async fn gateway_that_starts_in_island_mode_redeems_tickets() {
    let (mut kyiv, _) = Host::pair().await;
    let (node, identity) = MockNode::start().await;
    let address = identity.endpoints[0].clone();
    let side = watch::channel(Side::Island { epoch: 7, site: "kyiv".to_owned(), address }).1;
    let nodes = Nodes::without_discovery(identity, TEST_TIMEOUT, 7).with_side(side);
    let mut island = Host::start(ORIGINS[1], node, nodes).await;
    kyiv.sign_in("agent").await;
    kyiv.copy_to(&mut island).await;
    assert_eq!(island.user().await, "agent");
    assert!(island.gateway.node.was_called(Some(7), "Services/GetTicketKey"));
}

#[tokio::test]
async fn user_and_wallboard_of_0_1_6_stay_signed_in_through_finalisation() {
    let (node, identity) = MockNode::start().await;
    let nodes = Nodes::without_discovery(identity, TEST_TIMEOUT, 6);
    let level = nodes.shared_feature_level();
    let mut kyiv = Host::start(ORIGINS[0], node, nodes).await;
    kyiv.cookies.insert("__Secure-qc_session".into(), secret("agent"));
    kyiv.cookies.insert("__Secure-qc_screen".into(), key("wallboard"));
    assert_eq!(kyiv.post("/seat/cookies", json!({})).await["revision"], Value::Null);
    assert_eq!(kyiv.user().await, "agent");

    level.store(7, Ordering::Relaxed);
    assert_eq!(kyiv.user().await, "agent");
    kyiv.post("/seat/cookies", json!({})).await;
    assert_eq!(kyiv.send("GET /wall/seat/me", json!({})).await.status, 200);
    assert!(kyiv.cookies.keys().all(|name| name.starts_with("__Host-")));
    let (_, mut lviv) = Host::pair().await;
    kyiv.copy_to(&mut lviv).await;
    assert_eq!(lviv.user().await, "agent");
    assert_eq!(lviv.cookie("screen"), Some(key("wallboard").as_str()));
}
