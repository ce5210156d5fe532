//! The adapter API, its example program, and access to messages over HTTP.

use std::io::{BufRead, Write};
use std::process::Command;
use std::time::Instant;
use std::{fs, io, iter};

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::browser::fixture::WebFixture;
use crate::http::{HttpResponse, send};
use crate::interop::api_contract::ResponseLog;
use crate::interop::integrations::{Background, EXAMPLES};
use crate::receiver::start_receiver;
use crate::world::{TEST_TIMEOUT, json as parse};

const GUIDE: &str = include_str!("../../../../../docs/integrate/messenger-adapters.md");
const PASSWORD: &str = "three green trams at noon";
/// Extends the guide's configuration.
const CONFIG: &str = r#"
[[queue]]
id = "premium"
name = "Premium"
channels = ["message"]

[[agent]]
id = "zoriana"
name = "Zoriana"
home_site = "kyiv"
queues = { messengers = 1 }

[[principal]]
id = "messengers-lead"
roles = ["viewer", "supervisor"]
only = { queues = ["messengers"] }

[[principal]]
id = "auditor"
roles = ["viewer", "admin"]
"#;

/// A contact centre with the guide's adapter. Responses are checked against the OpenAPI document.
pub(super) struct AdapterCentre {
    pub fixture: WebFixture,
    responses: ResponseLog,
    _permit: ClusterPermit,
}

impl AdapterCentre {
    pub fn start(name: &str) -> Self {
        let _permit = ClusterPermit::acquire_idle();
        let fixture = WebFixture::isolated(name);
        let example = GUIDE.split("```").find_map(|block| block.strip_prefix("toml"));
        let patient = "offer_timeout = \"10m\"\nwrap_up = \"10m\"\nchannels";
        let config = example.expect("an example").replace("channels", patient) + CONFIG;
        let file = fixture.world.data_path("centre.toml").display().to_string();
        fs::write(&file, fs::read_to_string(&file).expect("readable") + &config).expect("writable");
        fixture.world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
        Self { fixture, responses: ResponseLog::default(), _permit }
    }

    fn add_key(&self, principal: &str, name: &str) -> String {
        let add = ["identity", "key", "add", principal, "--name", name];
        self.fixture.world.must_run(&add).trim().to_owned()
    }

    pub fn integration(&self, principal: &str) -> Caller<'_> {
        let headers = format!("Authorization: Bearer {}\r\n", self.add_key(principal, "messages"));
        Caller { centre: self, headers }
    }

    fn user(&self, name: &str) -> Caller<'_> {
        let url = &self.fixture.gateway.web_app_url;
        let link = self.fixture.world.must_run(&["identity", "invite", name, "--address", url]);
        let body = json!({ "invitation": link.trim().rsplit('=').next(), "password": PASSWORD });
        let headers = format!("Origin: {url}\r\nContent-Type: application/json\r\n");
        let mut user = Caller { centre: self, headers };
        let response = user.send("POST /seat/welcome", &body.to_string());
        let mut cookies = response.headers["set-cookie"].split(['\n', ';']);
        let session = cookies.find(|cookie| cookie.starts_with("qc_session=")).expect("a session");
        user.headers += &format!("Cookie: {session}\r\n");
        user
    }

    /// Signs in the agent of the guide's queue, who accepts the next contact.
    pub fn answer(&self) -> Agent<'_> {
        let user = self.user("zoriana");
        let mut events = user.send("GET /seat/events", "");
        stream_data(&mut events).find(|state| state.get("presence").is_some());
        user.post("/seat/acts", &json!({ "do": "ready" }));
        let offer = stream_data(&mut events).find_map(|state| state["contacts"].get(0).cloned());
        let offer = offer.expect("an offer");
        let contact = offer["contact"].as_str().expect("an id").to_owned();
        let agent = Agent { user, events, contact, token: offer["token"].clone() };
        agent.act("accept");
        agent
    }
}

/// Returns the data of a response's server-sent events.
fn stream_data(response: &mut HttpResponse) -> impl Iterator<Item = Value> {
    assert_eq!(response.status, 200);
    let start = Instant::now();
    (&mut response.body).lines().filter_map(move |line| {
        assert!(start.elapsed() < TEST_TIMEOUT, "the expected event did not arrive");
        line.expect("an open stream").strip_prefix("data: ").map(parse)
    })
}

/// An integration or a signed-in user.
pub(super) struct Caller<'a> {
    centre: &'a AdapterCentre,
    pub headers: String,
}

impl Caller<'_> {
    pub fn send(&self, request: &str, body: &str) -> HttpResponse {
        send(&self.centre.fixture.gateway.address, request, &self.headers, body)
    }

    #[track_caller]
    fn expect(&self, status: u16, request: &str, body: &Value) -> Value {
        let body = if body.is_null() { String::new() } else { body.to_string() };
        let response = self.send(request, &body);
        let (actual, body) = (response.status, self.centre.responses.record(request, response));
        assert_eq!(actual, status, "{request}: {body}");
        body
    }

    #[track_caller]
    pub fn get(&self, path: &str) -> Value {
        self.expect(200, &format!("GET {path}"), &Value::Null)
    }

    #[track_caller]
    pub fn post(&self, path: &str, body: &Value) -> Value {
        self.expect(200, &format!("POST {path}"), body)
    }

    /// Posts a message of the customer `name`, with its text as its id, and returns the contact.
    #[track_caller]
    pub fn receive(&self, queue: &str, name: &str, text: &str) -> String {
        let message = json!({
            "thread": name, "id": text, "text": text, "queue": queue, "attributes": { "name": name },
        });
        let posted = self.post("/v1/inboxes/viber/messages", &message);
        posted["contact"].as_str().expect("an id").to_owned()
    }

    /// Returns the texts on all pages of a list of messages. `path` must have a query.
    fn texts(&self, path: &str) -> Vec<Value> {
        let pages = iter::successors(Some(self.get(path)), |page| {
            Some(self.get(&format!("{path}&cursor={}", page["next_cursor"].as_str()?)))
        });
        let messages = pages.flat_map(|page| page["messages"].as_array().expect("a list").clone());
        messages.map(|message| message["text"].clone()).collect()
    }
}

/// An agent who handles one conversation through the workspace's routes.
pub(super) struct Agent<'a> {
    pub user: Caller<'a>,
    events: HttpResponse,
    pub contact: String,
    token: Value,
}

impl Agent<'_> {
    pub fn act(&self, action: &str) {
        let body = json!({ "do": action, "contact": self.contact, "token": self.token });
        self.user.post("/seat/acts", &body);
    }

    /// Sends a reply, with its text as its id.
    pub fn reply(&self, text: &str) -> Value {
        self.post("messages", json!({ "client_id": text, "text": text }))
    }

    pub fn post(&self, route: &str, mut body: Value) -> Value {
        body["token"] = self.token.clone();
        self.user.post(&format!("/seat/contacts/{}/{route}", self.contact), &body)
    }

    /// Waits until the session reports `value` for a field of the conversation.
    fn wait_for(&mut self, field: &str, value: u32) {
        assert!(stream_data(&mut self.events).any(|it| it["conversations"][0][field] == value));
    }
}

#[test]
fn example_adapter_carries_a_conversation() {
    let centre = AdapterCentre::start("adapter-example");
    let (input, mut keyboard) = io::pipe().expect("a pipe");
    let mut python = Command::new("python3");
    python.args(["-B", "adapter.py", "viber", "messengers"]).current_dir(EXAMPLES).stdin(input);
    python.env("QUORUMCALL_API_URL", &centre.fixture.gateway.web_app_url).env("no_proxy", "*");
    python.env("QUORUMCALL_API_KEY", centre.add_key("viber", "example")).env("PYTHONUTF8", "1");
    let example = Background::start(python);
    writeln!(keyboard, "maria Де моя посилка?").expect("the adapter reads");
    let mut agent = centre.answer();
    agent.post("typing", json!({}));
    assert_eq!(agent.reply("It arrives today."), agent.reply("It arrives today."));
    example.wait_for("to maria: It arrives today.");
    agent.wait_for("deliveries", 1);
    drop(example);

    // A message that the messenger delivers twice appears once.
    let (adapter, contact) = (centre.integration("viber"), agent.contact.clone());
    for _ in 0..2 {
        assert_eq!(adapter.receive("messengers", "maria", "Send the receipt"), contact);
    }
    agent.post("read", json!({ "seq": 3 }));
    agent.wait_for("read_seq", 3);
    let transcript = format!("/v1/contacts/{contact}/messages");
    let texts = agent.user.texts(&format!("{transcript}?limit=2"));
    assert_eq!(texts, ["Де моя посилка?", "It arrives today.", "Send the receipt"]);

    // A reply and its file outlive the contact.
    let content = "<svg/>".repeat(50_000);
    let mut file =
        agent.user.send(&format!("POST /seat/contacts/{contact}/attachments"), &content).json();
    (file["name"], file["size"]) = (json!("receipt.svg"), json!(content.len()));
    file["media_type"] = json!("image/svg+xml");
    agent.post("messages", json!({ "client_id": "file", "text": "", "attachments": [file] }));
    agent.act("end");
    agent.act("complete");
    assert_eq!(adapter.get("/v1/inboxes/viber/outbox?skip_threads=a+maria")["replies"], json!([]));
    let outbox = adapter.get("/v1/inboxes/viber/outbox");
    let path = outbox["replies"][0]["attachments"][0]["path"].as_str().expect("a file");
    let download = adapter.send(&format!("GET {path}"), "");
    assert_eq!(download.headers["content-type"], "application/octet-stream");
    assert_eq!(download.headers["content-disposition"], "attachment");
    assert!(download.bytes() == content.as_bytes());
    let report = json!({ "contact": contact, "seq": 4, "failure": "Blocked" });
    for _ in 0..2 {
        adapter.post("/v1/inboxes/viber/deliveries", &report);
    }
    assert_eq!(adapter.get("/v1/inboxes/viber/outbox?wait_ms=1")["total"], 0);
    adapter.expect(404, &format!("GET {path}"), &Value::Null);
    let closed = centre.integration("auditor").get(&transcript);
    assert_eq!(closed["live"], false);
    assert_eq!(closed["messages"][1]["delivery"], "sent");
    assert_eq!(closed["messages"][3]["failure"], "Blocked");
    assert_ne!(adapter.receive("messengers", "maria", "Hello again"), contact);

    check_lease(&adapter);
    check_limits(&adapter);
    check_fallback(&centre, &adapter);
}

fn check_lease(adapter: &Caller<'_>) {
    let lease = |status, body| adapter.expect(status, "POST /v1/inboxes/viber/lease", &body);
    assert_eq!(lease(200, json!({ "holder": "a" }))["cursor"], Value::Null);
    lease(200, json!({ "holder": "a", "cursor": "17" }));
    assert_eq!(lease(409, json!({ "holder": "b" }))["code"], "in-use");
    assert_eq!(lease(409, json!({ "holder": "b", "cursor": "9" }))["code"], "lease-lost");
    assert_eq!(lease(200, json!({ "holder": "a" }))["cursor"], "17");
}

fn check_limits(adapter: &Caller<'_>) {
    for (status, field, value) in [
        (422, "text", String::new()),
        (422, "text", "x".repeat(16_385)),
        (422, "thread", "two words".to_owned()),
        (422, "queue", "two words".to_owned()),
        (400, "locator", "1".to_owned()),
        // The default customer id would be too long for an erasure.
        (400, "thread", "x".repeat(128)),
        // Escaping doubles the size of this text.
        (200, "text", "\"".repeat(16_384)),
    ] {
        let mut message = json!({ "thread": "new", "id": "1", "text": "Hi", "queue": "premium" });
        message[field] = json!(value);
        adapter.expect(status, "POST /v1/inboxes/viber/messages", &message);
    }
    adapter.expect(400, "GET /v1/inboxes/viber/outbox?wait_ms=30001", &Value::Null);
}

fn check_fallback(centre: &AdapterCentre, adapter: &Caller<'_>) {
    adapter.receive("deleted", "taras", "Hello");
    crate::world::wait_until("the alarm names the queue", || {
        let listed = centre.fixture.world.run_as_operator(&["alarm", "list", "-o", "json"]);
        let listed = String::from_utf8_lossy(&listed.stdout);
        listed.contains("inbox-rerouted:viber") && listed.contains("queue deleted")
    });
}

#[test]
fn texts_reach_only_readers_in_scope() {
    let centre = AdapterCentre::start("adapter-access");
    let (world, auditor) = (&centre.fixture.world, centre.integration("auditor"));
    let (receiver, deliveries) = start_receiver();
    let hook = json!({ "url": format!("http://{receiver}/"), "addresses": ["127.0.0.1"] });
    auditor.expect(201, "PUT /v1/webhooks/all", &hook);
    let start = auditor.get("/v1/sites")["last_event_id"].as_str().expect("an id").to_owned();
    let adapter = centre.integration("viber");
    let hidden = adapter.receive("premium", "Petro", "Confidential parcel of Petro");
    let contact = adapter.receive("messengers", "Maria", "Confidential parcel of Maria");
    let agent = centre.answer();
    agent.reply("Confidential reply");

    let (lead, colleague) = (centre.user("messengers-lead"), centre.user("anna"));
    let search = "/v1/messages?text=PARCEL&limit=1";
    assert_eq!(auditor.texts(search).len(), 2);
    assert_eq!(lead.texts(search), ["Confidential parcel of Maria"]);
    assert!(lead.texts(&format!("{search}&queue=premium")).is_empty());
    assert_eq!(lead.texts(&format!("/v1/contacts/{contact}/messages?limit=9")).len(), 2);
    for (reader, contact, status) in [
        (&lead, &hidden, 404),
        (&agent.user, &hidden, 404),
        (&colleague, &contact, 404),
        (&adapter, &contact, 403),
    ] {
        let [transcript, original] = ["messages", "original"].map(|route| {
            reader.expect(status, &format!("GET /v1/contacts/{contact}/{route}"), &Value::Null)
        });
        assert_eq!(transcript, original);
    }
    agent.user.expect(403, &format!("GET {search}"), &Value::Null);
    check_writes_need_ownership(&centre, &agent, [&lead, &colleague]);
    check_only_originals_can_be_framed(&lead, &contact);
    agent.act("end");
    agent.act("complete");
    assert_eq!(lead.texts(search), ["Confidential parcel of Maria"]);

    let is_last = |event: Value| {
        assert!(!event.to_string().contains("Confidential"), "{event}");
        event["type"] == "quorumcall.contact.closed" && event["subject"] == contact
    };
    assert!(
        stream_data(&mut auditor.send(&format!("GET /v1/events?since={start}"), "")).any(is_last)
    );
    while !is_last(deliveries.recv_timeout(TEST_TIMEOUT).expect("a delivery").event()) {}
    let is_audited = |log: &Value| log.to_string().contains(&contact);
    centre.fixture.wait_for_resource("admin/audit?principal=messengers-lead", is_audited);
    for path in ["/v1/admin/audit", &format!("/v1/contacts/{contact}/records")] {
        assert!(!auditor.get(path).to_string().contains("Confidential"), "{path}");
    }

    world.must_run(&["customer", "erase", "viber:Maria", "--yes", "--reason", "test"]);
    assert_eq!(auditor.texts("/v1/messages?text=confidential"), ["Confidential parcel of Petro"]);
}

/// Checks that `others` cannot act on `agent`'s contact even with its token, and that another
/// integration cannot use the inbox.
fn check_writes_need_ownership(
    centre: &AdapterCentre,
    agent: &Agent<'_>,
    others: [&Caller<'_>; 2],
) {
    let body = json!({ "token": agent.token, "client_id": "1", "text": "Hello", "seq": 1 });
    for user in others {
        for route in ["messages", "typing", "read", "attachments"] {
            let request = format!("POST /seat/contacts/{}/{route}", agent.contact);
            let status = user.send(&request, &body.to_string()).status;
            assert!(matches!(status, 403 | 404 | 409), "{route}: {status}");
        }
    }
    let crm = centre.integration("crm");
    let message = json!({ "thread": "Maria", "id": "9", "text": "Hi", "queue": "messengers" });
    for (route, body) in [
        ("messages", message),
        ("deliveries", json!({ "contact": agent.contact, "seq": 2 })),
        ("lease", json!({ "holder": "crm" })),
    ] {
        let problem = crm.expect(403, &format!("POST /v1/inboxes/viber/{route}"), &body);
        assert_eq!(problem["values"]["owner"], "viber");
    }
    crm.expect(403, "GET /v1/inboxes/viber/outbox", &Value::Null);
}

/// Checks the CSRF exemption with which a page frames an original from another site's gateway.
fn check_only_originals_can_be_framed(user: &Caller<'_>, contact: &str) {
    let cookie = user.headers.lines().last().expect("a cookie");
    for (route, site, destination, status) in [
        // An adapter's message has no original.
        ("original", "same-site", "iframe", 404),
        ("original", "cross-site", "iframe", 403),
        ("original", "same-site", "image", 403),
        ("messages", "same-site", "iframe", 403),
    ] {
        let headers =
            format!("{cookie}\r\nSec-Fetch-Site: {site}\r\nSec-Fetch-Dest: {destination}\r\n");
        let request = format!("GET /v1/contacts/{contact}/{route}");
        Caller { centre: user.centre, headers }.expect(status, &request, &Value::Null);
    }
}
