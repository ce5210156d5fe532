//! Tests of the web app's backend against a mock node.

mod cookie_sync;
mod island;
mod resilience;
mod roles;
mod routing;
mod sign_in;
mod softphone;

use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use http_body_util::BodyExt;
use hyper::body::Incoming;
use hyper::server::conn::http1;
use hyper::service::service_fn;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use prost::Message;
use proto::api::v1::desktop_event::{Ended, Event, Standing, Why};
use proto::api::v1::get_rules_response::Card;
use proto::stored::v1 as stored;
use proto::stored::v1::config_command::{self, CloseQueue};
use proto::stored::v1::contact_command::{Command, Move, Overhear, Remove};
use serde_json::{Value, json};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::time::{Instant, timeout};

use crate::browser::origin::WebAppConfig;
use crate::cluster::nodes::Nodes;
use crate::mock_node::{MockNode, key, kyiv_numbers, secret};
use crate::routing::{AppState, Route};
use crate::server::HttpServer;

/// The web app origin configured for the gateway under test.
const OWN_ORIGIN: &str = "http://127.0.0.1:8080";
/// The origin of another site's gateway.
const OTHER_ORIGIN: &str = "http://127.0.0.1:8081";
/// The timeout for steps in these tests, long enough that only a failing test reaches it.
const TEST_TIMEOUT: Duration = Duration::from_secs(60);

/// Returns the routes of the API and of the web app.
fn all_routes() -> Vec<Route> {
    crate::server::openapi::routes().into_iter().chain(crate::web_app::routes()).collect()
}

/// Starts a CRM that answers every lookup with `answer`, and returns its URL.
async fn start_crm(answer: String) -> String {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
    let url = format!("http://{}/look-up", listener.local_addr().expect("bound"));
    tokio::spawn(async move {
        while let Ok((stream, _)) = listener.accept().await {
            let answer = answer.clone();
            let respond = service_fn(move |request: Request<Incoming>| {
                let response = Response::new(answer.clone());
                async { request.into_body().collect().await.map(|_| response) }
            });
            // The gateway keeps idle connections open, so each needs its own task.
            tokio::spawn(http1::Builder::new().serve_connection(TokioIo::new(stream), respond));
        }
    });
    url
}

/// A gateway with the web app enabled, connected to a mock node.
struct Gateway {
    address: SocketAddr,
    sip_address: SocketAddr,
    node: MockNode,
}

/// An HTTP response from the gateway under test: its status and headers, and a body that may still
/// be streaming.
struct TestResponse {
    status: u16,
    headers: Vec<(String, String)>,
    body: BufReader<TcpStream>,
}

impl TestResponse {
    fn header(&self, name: &str) -> Option<&str> {
        let found = self.headers.iter().find(|(expected, _)| expected == name);
        found.map(|(_, value)| value.as_str())
    }

    async fn json(mut self) -> Value {
        let mut body = Vec::new();
        self.body.read_to_end(&mut body).await.expect("a body");
        serde_json::from_slice(&body).expect("JSON")
    }

    /// Returns the name and JSON data of the next server-sent event other than a keep-alive, or
    /// `None` if the stream has ended.
    async fn next_event(&mut self) -> Option<(String, Value)> {
        let next = async {
            let mut name = String::new();
            loop {
                let mut line = String::new();
                if self.body.read_line(&mut line).await.ok()? == 0 {
                    return None;
                }
                if let Some(event) = line.strip_prefix("event: ") {
                    name = event.trim().to_owned();
                }
                if let Some(data) = line.strip_prefix("data: ").filter(|_| name != "beat") {
                    return Some((name, serde_json::from_str(data).expect("JSON")));
                }
            }
        };
        timeout(TEST_TIMEOUT, next).await.expect("the stream continues or ends")
    }
}

impl Gateway {
    async fn start() -> Self {
        Self::with_screen_pops(Vec::new()).await
    }

    /// Starts a test gateway whose mock node reports `screen_pops` as the queues' screen pop and
    /// CRM lookup settings.
    async fn with_screen_pops(screen_pops: Vec<Card>) -> Self {
        let (node, identity) = MockNode::start().await;
        node.configure(screen_pops);
        Self::with_node(node, Nodes::without_discovery(identity, TEST_TIMEOUT, 3)).await
    }

    /// Starts a test gateway that uses the connections `nodes` to reach the mock node `node`.
    async fn with_node(node: MockNode, nodes: Nodes) -> Self {
        let pages = WebAppConfig::of(OWN_ORIGIN, &[OTHER_ORIGIN]).expect("good");
        Self::with_pages(node, nodes, pages).await
    }

    async fn with_pages(node: MockNode, nodes: Nodes, pages: WebAppConfig) -> Self {
        let nodes = Arc::new(nodes);
        let numbers = kyiv_numbers();
        let state = AppState::new(
            nodes,
            Some(pages),
            |_| Some("It means this."),
            None,
            numbers,
            Default::default(),
        );
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).await.expect("a port");
        let sip_server = softphone::bind_server().await;
        let sip_address = sip_server.address();
        let http = HttpServer::new(listener, state.with_softphone(sip_server), None);
        let address = http.address().expect("bound");
        tokio::spawn(http.run(std::future::pending()));
        Self { address, sip_address, node }
    }

    /// Sends an HTTP request to the test gateway, and returns once the response headers have
    /// arrived. `request` is the method and path.
    async fn send(&self, request: &str, headers: &str, body: &str) -> TestResponse {
        let length = body.len();
        let request = format!(
            "{request} HTTP/1.1\r\nHost: here\r\nConnection: close\r\nContent-Type: application/json\r\n\
             Content-Length: {length}\r\n{headers}\r\n{body}"
        );
        let mut stream = TcpStream::connect(self.address).await.expect("the peer is listening");
        stream.write_all(request.as_bytes()).await.expect("the peer is reading");
        let mut body = BufReader::new(stream);
        let mut lines = Vec::new();
        loop {
            let mut line = String::new();
            body.read_line(&mut line).await.expect("an answer");
            match line.trim_end() {
                "" => break,
                line => lines.push(line.to_owned()),
            }
        }
        let status = lines[0].split(' ').nth(1).expect("a status").parse().expect("a number");
        let headers = lines[1..].iter().filter_map(|line| line.split_once(": "));
        let headers = headers.map(|(name, value)| (name.to_owned(), value.to_owned()));
        TestResponse { status, headers: headers.collect(), body }
    }

    /// Sends a same-origin HTTP request with the session cookie of the test user who has `role`.
    async fn request_as(&self, role: &str, request: &str, body: &str) -> TestResponse {
        let cookie = format!("Cookie: qc_session={}\r\nOrigin: {OWN_ORIGIN}\r\n", secret(role));
        self.send(request, &cookie, body).await
    }
}

#[tokio::test]
async fn only_gateway_origins_can_use_session() {
    let gateway = Gateway::start().await;
    let cookie = format!("Cookie: qc_session={}\r\n", secret("supervisor"));
    let training = r#"{"state":"not-ready","reason":"training"}"#;
    for request in ["POST /v1/agents/anna/state", "POST /seat/sign-out"] {
        for origin in ["", "Origin: http://127.0.0.1:9999\r\n", "Origin: null\r\n"] {
            let refused = gateway.send(request, &format!("{cookie}{origin}"), training).await;
            assert_eq!(refused.status, 403, "{request} {origin}");
            assert_eq!(refused.header("access-control-allow-origin"), None);
            assert_eq!(refused.json().await["code"], "foreign-origin");
        }
    }
    let from_there = format!("{cookie}Origin: {OTHER_ORIGIN}\r\n");
    let answer = gateway.send("POST /v1/agents/anna/state", &from_there, training).await;
    assert_eq!(answer.status, 200);
    assert_eq!(answer.header("access-control-allow-origin"), Some(OTHER_ORIGIN));
    assert_eq!(answer.header("access-control-allow-credentials"), Some("true"));
    let preflight =
        gateway.send("OPTIONS /seat/acts", &format!("Origin: {OTHER_ORIGIN}\r\n"), "").await;
    assert_eq!(
        (preflight.status, preflight.header("access-control-allow-headers")),
        (204, Some("content-type, idempotency-key"))
    );
    let may_not = gateway.send("OPTIONS /seat/acts", "Origin: http://127.0.0.1:9999\r\n", "").await;
    assert_eq!(may_not.status, 405);
}

#[tokio::test]
async fn agent_sees_changes_in_one_workspace_at_a_time() {
    let gateway = Gateway::start().await;
    let early = gateway.request_as("agent", "POST /seat/acts", r#"{"do":"ready"}"#).await;
    assert_eq!((early.status, early.json().await["code"].as_str()), (409, Some("no-session")));

    let mut page = gateway.request_as("agent", "GET /seat/events", "").await;
    assert_eq!(page.header("content-type"), Some("text/event-stream"));
    let (name, state) = page.next_event().await.expect("the state");
    assert_eq!((name.as_str(), &state["contacts"]), ("state", &json!([])));
    let done = gateway.request_as("agent", "POST /seat/acts", r#"{"do":"ready"}"#).await;
    assert_eq!((done.status, done.json().await), (200, json!({ "done": true })));
    let refused =
        gateway.request_as("agent", "POST /seat/acts", r#"{"do":"not-ready","reason":""}"#).await;
    assert_eq!(
        (refused.status, refused.json().await["code"].as_str()),
        (422, Some("invalid-label"))
    );
    let ready = stored::presence::Presence::Ready(stored::presence::Ready {});
    let presence = Some(stored::Presence { presence: Some(ready) });
    gateway.node.send_event(Event::Standing(Standing { presence, ..Standing::default() }));
    let (_, state) = page.next_event().await.expect("the state");
    assert_eq!(state["presence"]["state"], "ready");

    // On reload, the session continues and the previous stream ends.
    let mut again = gateway.request_as("agent", "GET /seat/events", "").await;
    let (_, state) = again.next_event().await.expect("the state");
    assert_eq!(state["presence"]["state"], "ready");
    assert_eq!(gateway.node.opened_stream_count(), 1);
    let over =
        |why: &str, by: Option<&str>| Some(("over".to_owned(), json!({ "why": why, "by": by })));
    assert_eq!(page.next_event().await, over("taken-over", None));
    assert_eq!(page.next_event().await, None);

    let by = Some("olena".to_owned());
    gateway.node.send_event(Event::Ended(Ended { why: Why::Forced.into(), by }));
    assert_eq!(again.next_event().await, over("forced", Some("olena")));
    assert_eq!(again.next_event().await, None);
}

#[tokio::test]
async fn event_streams_disable_proxy_buffering() {
    let gateway = Gateway::start().await;
    for (role, request) in [("agent", "GET /seat/events"), ("supervisor", "GET /v1/events")] {
        let events = gateway.request_as(role, request, "").await;
        assert_eq!(events.header("content-type"), Some("text/event-stream"));
        assert_eq!(events.header("x-accel-buffering"), Some("no"), "{request}");
    }
}

#[tokio::test]
async fn head_requests_succeed_without_side_effects() {
    let gateway = Gateway::start().await;
    for path in ["/", "/wall", "/floor", "/pages/icon.svg", "/wall/v1/queues", "/v1/queues"] {
        let whole = gateway.request_as("supervisor", &format!("GET {path}"), "").await;
        let mut head = gateway.request_as("supervisor", &format!("HEAD {path}"), "").await;
        assert_eq!((head.status, whole.status), (200, 200), "{path}");
        for name in ["content-type", "etag"] {
            assert_eq!(head.header(name), whole.header(name), "{path}");
        }
        let mut body = Vec::new();
        head.body.read_to_end(&mut body).await.expect("the stream ends");
        assert_eq!(body, b"", "{path}");
    }
    assert_eq!(gateway.request_as("agent", "HEAD /seat/events", "").await.status, 405);
    assert_eq!(gateway.node.opened_stream_count(), 0);
}

#[tokio::test]
async fn json_may_start_with_byte_order_mark() {
    let gateway = Gateway::start().await;
    let key = format!("Authorization: Bearer {}\r\n", key("ingress"));
    let mail = json!({ "queue": "support", "channel": "email" });
    let put = gateway.send("PUT /v1/contacts/t-1", &key, &format!("\u{feff}{mail}")).await;
    assert_eq!(put.status, 200);
}

#[tokio::test]
async fn reconnecting_workspace_does_not_take_over_newer_session() {
    let gateway = Gateway::start().await;
    gateway.node.log_in_elsewhere(9);
    let mut page = gateway.request_as("agent", "GET /seat/events?session=5", "").await;
    assert_eq!(
        page.next_event().await,
        Some(("over".to_owned(), json!({ "why": "taken-over", "by": null })))
    );
    assert_eq!(gateway.node.opened_stream_count(), 0);

    // There is no newer session, or the page is freshly loaded.
    for request in ["GET /seat/events?session=9", "GET /seat/events"] {
        let gateway = Gateway::start().await;
        gateway.node.log_in_elsewhere(9);
        let mut page = gateway.request_as("agent", request, "").await;
        let (name, _) = page.next_event().await.expect("the state");
        assert_eq!((name.as_str(), gateway.node.opened_stream_count()), ("state", 1), "{request}");
    }
}

#[tokio::test]
async fn phone_site_defaults_to_agent_home_site() {
    let gateway = Gateway::start().await;
    let mut page = gateway.request_as("agent", "GET /seat/events", "").await;
    page.next_event().await.expect("the state");
    let phone = async || gateway.request_as("agent", "GET /seat/phone", "").await.json().await;
    assert_eq!(phone().await, json!({ "phone": null, "site": null, "alone": false }));
    for (action, site, is_phone_only) in [
        (r#"{"do":"use-phone","phone":"305"}"#, "lviv", false),
        (r#"{"do":"use-phone","phone":"305","site":"kyiv","alone":true}"#, "kyiv", true),
    ] {
        assert_eq!(gateway.request_as("agent", "POST /seat/acts", action).await.status, 200);
        assert_eq!(gateway.node.phone(), Some(("305".to_owned(), site.to_owned())));
        // The workspace shows the new phone on its next load.
        assert_eq!(phone().await, json!({ "phone": "305", "site": site, "alone": is_phone_only }));
    }
    let lists = gateway.request_as("agent", "GET /seat/choices", "").await.json().await;
    assert_eq!(lists["cities"], json!(["kyiv"]), "only sites with nodes are listed");
}

#[tokio::test]
async fn local_number_is_resolved_by_dialling_site() {
    let gateway = Gateway::start().await;
    let mut page = gateway.request_as("agent", "GET /seat/events", "").await;
    page.next_event().await.expect("the state");
    // This gateway is in Kyiv and has Berlin's numbering plan. Lviv's connector has its own plan,
    // but any site may place a callback.
    for (site, promised) in [("kyiv", 200), ("lviv", 422), ("berlin", 422)] {
        let phone = json!({ "do": "use-phone", "phone": "305", "site": site });
        let call =
            json!({ "do": "call", "contact": site, "queue": "support", "number": "123 4567" });
        let promise = |number: &str| {
            json!({
                "do": "call-back-at", "contact": site, "token": 7, "callback": "c-2",
                "at": "2026-12-21T18:30:00Z", "number": number,
            })
        };
        let (local, whole) = (promise("123 4568"), promise("032 123 4569"));
        for (action, status) in [(phone, 200), (call, 200), (local, promised), (whole, 200)] {
            let answer = gateway.request_as("agent", "POST /seat/acts", &action.to_string()).await;
            assert_eq!(answer.status, status, "{action}");
        }
    }
    let called = [
        "+380441234567",
        "+380441234568",
        "+380321234569",
        "1234567",
        "+380321234569",
        "1234567",
        "+49321234569",
    ];
    assert_eq!(gateway.node.dialled(), called);
}

#[tokio::test]
async fn workspace_learns_whether_its_queues_open_crm_window() {
    for (queue, has_window) in [("support", true), ("sales", false)] {
        let url = "https://crm.example/?phone={from}".to_owned();
        let page = Some(stored::CardPage { url, ..stored::CardPage::default() });
        let rules = Some(stored::CardRules { page, look_up: None });
        let gateway =
            Gateway::with_screen_pops(vec![Card { queue: queue.to_owned(), rules }]).await;
        let lists = gateway.request_as("agent", "GET /seat/choices", "").await.json().await;
        assert_eq!(lists["has_window"], has_window, "{queue}");
        let others = gateway.request_as("supervisor", "GET /seat/choices", "").await.json().await;
        assert_eq!(others["has_window"], false, "supervisors have no customers");
    }
}

#[tokio::test]
async fn contact_keeps_crm_data_that_cluster_accepts() {
    let key = "Authorization: Bearer qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n";
    let new = json!({ "queue": "support", "channel": "email" }).to_string();
    for (agent, expected) in [("anna", vec![7]), ("nobody", vec![7, 7])] {
        let answer = json!({ "priority": 7, "preferred_agent": agent }).to_string();
        let url = start_crm(answer).await;
        let addresses = vec!["127.0.0.1".to_owned()];
        let look_up = Some(stored::LookUp { url, within_ms: 5_000, addresses });
        let rules = Some(stored::CardRules { page: None, look_up });
        let gateway =
            Gateway::with_screen_pops(vec![Card { queue: "support".to_owned(), rules }]).await;
        let answer = gateway.send("PUT /v1/contacts/t-1", key, &new).await;
        assert_eq!(answer.status, 200);
        assert_eq!(gateway.node.priorities(), expected);
    }
}

#[tokio::test]
async fn retry_gets_first_response_and_late_put_is_rejected() {
    let headers =
        "Authorization: Bearer qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\nIdempotency-Key: mail-1\r\n";
    let new = json!({ "queue": "support", "channel": "email" }).to_string();
    let gateway = Gateway::start().await;
    for (over_after_ms, request, expected) in [
        (None, "PUT /v1/contacts/t-1", (200, None, None)),
        // The first response was lost.
        (Some(59_000), "PUT /v1/contacts/t-1", (200, Some(true), None)),
        // The customer has written again.
        (Some(61_000), "PUT /v1/contacts/t-1", (409, None, Some("contact-over"))),
        // The idempotency key marks this as a retry.
        (Some(61_000), "POST /v1/contacts", (201, Some(true), None)),
    ] {
        if let Some(after_ms) = over_after_ms {
            gateway.node.close_all(after_ms);
        }
        let answer = gateway.send(request, headers, &new).await;
        let (status, told) = (answer.status, answer.json().await);
        assert_eq!((status, told["over"].as_bool(), told["code"].as_str()), expected, "{request}");
    }
}

#[tokio::test]
async fn record_deduplicates_a_request_with_the_same_queue_and_attributes() {
    let key = "Authorization: Bearer qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n";
    let ticket = stored::Attribute { name: "ticket".to_owned(), value: "1".to_owned() };
    let attributes = stored::Attributes { items: vec![ticket] };
    let gateway = Gateway::start().await;
    gateway.node.keep_record(stored::ContactRecord {
        contact: "t-1".to_owned(),
        queue: "billing".to_owned(),
        way: vec![stored::Moment {
            what: Some(stored::moment::What::Enqueued("support".to_owned())),
            ..Default::default()
        }],
        attributes: prost::Message::encode_to_vec(&attributes).into(),
        ..Default::default()
    });
    for (queue, ticket, expected) in [
        ("support", "1", (409, Some("contact-over"))),
        ("support", "2", (200, None)),
        ("billing", "1", (200, None)),
    ] {
        let new = json!({ "queue": queue, "channel": "email", "attributes": { "ticket": ticket } });
        let answer = gateway.send("PUT /v1/contacts/t-1", key, &new.to_string()).await;
        let (status, body) = (answer.status, answer.json().await);
        assert_eq!((status, body["code"].as_str()), expected, "ticket {ticket}");
    }

    let headers = format!("{key}Idempotency-Key: mail-1\r\n");
    let new = json!({ "queue": "support", "channel": "email" }).to_string();
    let first = gateway.send("POST /v1/contacts", &headers, &new).await.json().await;
    let contact = first["contact"].as_str().expect("an id").to_owned();
    let queue = "support".to_owned();
    gateway.node.keep_record(stored::ContactRecord { contact, queue, ..Default::default() });
    let retry = gateway.send("POST /v1/contacts", &headers, &new).await.json().await;
    assert_eq!((first["over"].as_bool(), retry["over"].as_bool()), (None, Some(true)));
}

#[tokio::test]
async fn retry_matches_unnormalised_contact_from_earlier_release() {
    let key = "Authorization: Bearer qc_aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa\r\n";
    let from = |number: &str| {
        json!({ "queue": "support", "channel": "message", "attributes": { "from": number } })
            .to_string()
    };
    let number = "0441234567";
    let attribute = stored::Attribute { name: "from".to_owned(), value: number.to_owned() };
    let gateway = Gateway::start().await;
    gateway.node.set_enqueued(stored::Enqueue {
        contact: "t-1".to_owned(),
        queue: "support".to_owned(),
        channel: stored::Channel::Message.into(),
        attributes: stored::Attributes { items: vec![attribute] }.encode_to_vec().into(),
        ..stored::Enqueue::default()
    });
    assert_eq!(gateway.send("PUT /v1/contacts/t-1", key, &from(number)).await.status, 200);
    let other = gateway.send("PUT /v1/contacts/t-1", key, &from("0441234568")).await;
    assert_eq!((other.status, &other.json().await["code"]), (409, &json!("contact-id-reused")));
}

#[tokio::test]
async fn supervisor_monitors_chosen_contact_on_chosen_phone() {
    use stored::Overhearing::{Barge, Listen, Whisper};

    let gateway = Gateway::start().await;
    let mut expected = Vec::new();
    for (word, how) in [("listen", Listen), ("whisper", Whisper), ("barge", Barge)] {
        let monitor = json!({ "phone": "7001", "site": "lviv", "how": word, "reason": "coaching" });
        let request = format!("POST /v1/contacts/call-{word}/listen");
        let answer = gateway.request_as("supervisor", &request, &monitor.to_string()).await;
        assert_eq!(answer.status, 200);
        let phone = stored::Phone { name: "7001".to_owned(), site: "lviv".to_owned() };
        let contact = format!("call-{word}");
        let overhear = Overhear { contact, phone: Some(phone), how: how.into() };
        expected.push((Command::Overhear(overhear), Some("coaching".to_owned())));
    }
    assert_eq!(gateway.node.supervisor_commands(), expected);
}

#[tokio::test]
async fn supervisor_moves_and_removes_contacts_and_closes_queues() {
    let gateway = Gateway::start().await;
    let call = async |request: &str, body: Value| {
        gateway.request_as("supervisor", request, &body.to_string()).await.status
    };
    let moved = call("POST /v1/contacts/c-1/move", json!({ "queue": "sales" })).await;
    let test = json!({ "reason": "a test" });
    let removed = call("POST /v1/contacts/c-2/remove", test.clone()).await;
    assert_eq!((moved, removed), (200, 200));
    let steered = [
        (Command::Move(Move { contact: "c-1".to_owned(), to: "sales".to_owned() }), None),
        (Command::Remove(Remove { contact: "c-2".to_owned() }), Some("a test".to_owned())),
    ];
    assert_eq!(gateway.node.supervisor_commands(), steered);

    let until = "2026-12-21T18:30:00Z";
    let close = json!({ "until": until, "flush": true, "revision": 5, "reason": "fire drill" });
    assert_eq!(call("POST /v1/queues/billing/close", close).await, 200);
    let closed = CloseQueue {
        queue: "billing".to_owned(),
        until_ms: 1_797_877_800_000,
        flush: true,
        expected: Some(5),
    };
    assert_eq!(gateway.node.changes(), [config_command::Command::CloseQueue(closed)]);

    let without_reason = json!({ "until": until, "revision": 5 });
    assert_eq!(call("POST /v1/queues/billing/close", without_reason).await, 400);
    assert_eq!(call("POST /v1/contacts/c-2/remove", json!({ "reason": "" })).await, 400);
    // API keys cannot perform supervisor actions.
    let key = format!("Authorization: Bearer {}\r\n", key("supervisor"));
    let program = gateway.send("POST /v1/contacts/c-2/remove", &key, &test.to_string()).await;
    assert_eq!(program.status, 403);
}

#[tokio::test]
async fn late_change_is_rejected_but_retry_gets_first_outcome() {
    const UNTIL_MS: u64 = 1_797_877_800_000;
    let gateway = Gateway::start().await;
    let close = json!({ "until": "2026-12-22T18:30:00Z", "revision": 5, "reason": "fire drill" });
    let call = async |key: &str| {
        let cookie =
            format!("Cookie: qc_session={}\r\nOrigin: {OWN_ORIGIN}\r\n", secret("supervisor"));
        let headers = format!("{cookie}Idempotency-Key: \"{key}\";until={UNTIL_MS}\r\n");
        let request = "POST /v1/queues/billing/close";
        let answer = gateway.send(request, &headers, &close.to_string()).await.json().await;
        (answer["code"].as_str().map(str::to_owned), gateway.node.changes().len())
    };
    gateway.node.set_time(UNTIL_MS - 5_000);
    assert_eq!(call("first").await, (None, 1));
    gateway.node.set_time(UNTIL_MS);
    assert_eq!(call("first").await, (None, 1), "the request was made before its deadline");
    assert_eq!(call("second").await, (Some("too-late".to_owned()), 1));

    // The gateway does not retry past the deadline either.
    gateway.node.lose_leader();
    gateway.node.set_time(UNTIL_MS - 500);
    let start = Instant::now();
    let (code, changes) = call("third").await;
    assert!(code.is_some() && changes == 1, "{code:?}");
    assert!(start.elapsed() < TEST_TIMEOUT / 2, "{:?}", start.elapsed());
}

#[tokio::test]
async fn webhook_registration_is_idempotent_and_secret_shown_once() {
    let gateway = Gateway::start().await;
    let put = "PUT /v1/webhooks/crm";
    let headers = format!("Authorization: Bearer {}\r\nIdempotency-Key: 1\r\n", key("admin"));
    let hook = json!({ "url": "http://127.0.0.1:9/hook", "addresses": ["127.0.0.1"] }).to_string();
    let first = gateway.send(put, &headers, &hook).await;
    assert_eq!(first.status, 201);
    let first = first.json().await;
    assert!(first["secret"].as_str().is_some_and(|secret| secret.starts_with("whsec_")), "{first}");

    let again = gateway.send(put, &headers, &hook).await;
    let expected = json!({ "webhook": "crm", "revision": 1, "secret": null });
    assert_eq!((again.status, again.json().await), (201, expected));
    assert_eq!(gateway.node.changes().len(), 1, "a retry is not applied again");

    let other = gateway.send(put, &headers, &hook.replace("hook", "other")).await;
    assert_eq!(other.status, 201);
    assert_eq!(gateway.node.changes().len(), 2, "a different request is applied");
}
