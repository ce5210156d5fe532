//! Announcements from the CLI and the HTTP API to a gRPC desktop and a web session.

use std::fs;
use std::path::Path;
use std::time::Instant;

use acd::ids::PrincipalId;
use client::{Client, Desktop, DesktopUpdate, Endpoint, Identity};
use proto::api::v1::AgentAnnouncements;
use serde_json::{Value, json};
use test_support::{ClusterPermit, quorumcall_binary};
use tokio::runtime::Runtime;

use crate::http::{Gateway, HttpResponse};
use crate::sites::{TEST_TIMEOUT, bootstrap_three_sites, text, with_long_timeout};
use crate::web_user::{PASSWORD, WebUser, next_event};
use crate::world::{json as parsed, reserve_address};

/// Anna is in the `night` team only in the first version. Borys is in none of her audiences.
const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
[[site]]
id = "lviv"
name = "Lviv"
[[queue]]
id = "billing"
name = "Billing"
[[queue]]
id = "loans"
name = "Loans"
[[agent]]
id = "anna"
name = "Anna"
home_site = "lviv"
queues = { billing = 1 }
teams = ["night"]
[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
queues = { loans = 1 }
[[principal]]
id = "web"
roles = ["gateway"]
[[principal]]
id = "vera"
roles = ["supervisor"]
only = { queues = ["loans"] }
"#;
const MARKUP: &str = "<b>Rates</b> & \"fees\" change: тариф";

/// An agent's gRPC desktop. Its session is served only while a method waits.
struct GrpcDesktop {
    // Declared before the runtime, so that it is dropped first.
    desktop: Desktop,
    runtime: Runtime,
}

impl GrpcDesktop {
    fn new(agent: &str, identity: &Path, addresses: &[String]) -> Self {
        let runtime = Runtime::new().expect("threads");
        let desktop = runtime.block_on(async {
            let identity = Identity::load(identity).expect("an identity");
            let client = Client::new(&identity, addresses, TEST_TIMEOUT).expect("endpoints");
            let endpoints = addresses.iter().map(|address| {
                let (_, channel) = client.nodes().find(|(at, _)| at == address).expect("a channel");
                Endpoint {
                    site: address.clone(),
                    address: address.clone(),
                    channel: channel.clone(),
                }
            });
            Desktop::new(agent, endpoints.collect(), TEST_TIMEOUT)
        });
        Self { desktop, runtime }
    }

    /// Waits until a session opens. Returns its endpoint and the ids of its announcements.
    fn wait_for_session(&mut self) -> (usize, Vec<String>) {
        let opened = async {
            loop {
                if let DesktopUpdate::Opened { endpoint, .. } = self.desktop.next().await {
                    return (endpoint, announcement_ids(&self.desktop));
                }
            }
        };
        let opened =
            self.runtime.block_on(async { tokio::time::timeout(TEST_TIMEOUT, opened).await });
        opened.expect("a session opens")
    }

    /// Waits until the session has exactly the `expected` announcements.
    fn wait_for(&mut self, expected: &[&str]) {
        let mut sections = self.desktop.sections();
        let reached = async {
            while announcement_ids(&self.desktop) != expected {
                tokio::select! {
                    _ = self.desktop.next() => {}
                    _ = sections.changed() => {}
                }
            }
        };
        let reached =
            self.runtime.block_on(async { tokio::time::timeout(TEST_TIMEOUT, reached).await });
        assert!(reached.is_ok(), "{:?} instead of {expected:?}", announcement_ids(&self.desktop));
    }
}

fn announcement_ids(desktop: &Desktop) -> Vec<String> {
    let section: AgentAnnouncements = desktop.sections().borrow().get().expect("a valid section");
    section.announcements.into_iter().map(|announcement| announcement.id).collect()
}

fn ids(object: &Value) -> Vec<&str> {
    let announcements = object["announcements"].as_array().expect("announcements").iter();
    announcements.map(|announcement| announcement["id"].as_str().expect("an id")).collect()
}

/// Reads a web session's events until its state has exactly the `expected` announcements, and
/// returns that state.
fn wait_for_web_state(events: &mut HttpResponse, expected: &[&str]) -> Value {
    let start = Instant::now();
    loop {
        let (name, state) = next_event(events).expect("the stream stays open");
        if name == "state" && ids(&state) == expected {
            return state;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "never received {expected:?}");
    }
}

#[test]
fn announcements_reach_their_audience_and_survive_node_loss() {
    let _turn = ClusterPermit::acquire_idle();
    let (mut cluster, operator) = bootstrap_three_sites("announcements");
    let dir = cluster.dir().to_owned();
    let file = |name: &str| dir.join(name).display().to_string();
    let apply = |centre: &str| {
        fs::write(file("centre.toml"), centre).expect("writable");
        operator.run_ok(&["apply", "-f", &file("centre.toml"), "--yes", "--reason", "test"]);
    };
    let post = |id: &str, options: &[&str]| {
        let line = ["announcement", "post", "Call Ms Koval back", "--id", id, "-o", "json"];
        parsed(&operator.run_ok(&[&line, options].concat()))
    };
    apply(CENTRE);
    for (principal, name) in [("anna", "anna-desktop.identity"), ("web", "gateway.identity")] {
        let principal = PrincipalId::new(principal).expect("a slug");
        cluster.identity(&principal).expect("an identity");
        fs::copy(cluster.identity_path(&principal), dir.join(name)).expect("writable");
    }
    let key = operator.run_ok(&["identity", "key", "add", "vera", "--name", "test"]);
    let address = reserve_address();
    let pages = format!("[pages]\naddress = \"http://{address}\"\n");
    let binary = Path::new(quorumcall_binary());
    let gateway = Gateway::start_binary(binary, &dir, "kyiv", &address, &pages);
    let as_vera = |request: &str, headers: &str, body: &Value| {
        gateway.request(key.trim(), request, headers, &body.to_string())
    };

    // An agent who signs in later gets the earlier announcements with the session.
    post("shift", &["--team", "night"]);
    let addresses = [2, 3].map(|node| cluster.endpoint(node).expect("a node").to_owned());
    let mut anna = GrpcDesktop::new("anna", &dir.join("anna-desktop.identity"), &addresses);
    assert_eq!(anna.wait_for_session().1, ["shift"]);
    let link = operator.run_ok(&["identity", "invite", "borys", "--address", &gateway.web_app_url]);
    let (_, invitation) = link.trim().split_once("#welcome=").expect("an invitation");
    let typed = json!({ "invitation": invitation, "password": PASSWORD });
    let borys = WebUser::sign_in(&gateway, "POST /seat/welcome", &typed);
    let mut events = borys.request("GET /seat/events", "");
    wait_for_web_state(&mut events, &[]);
    assert_eq!(borys.request("GET /v1/announcements", "").status, 403);

    // A scoped supervisor posts over HTTP, and retries.
    let rates = json!({ "audience": { "queue": "loans" }, "text": MARKUP });
    let [first, retry] = [(); 2].map(|()| {
        let response = as_vera("POST /v1/announcements", "Idempotency-Key: rates\r\n", &rates);
        assert_eq!(response.status, 201);
        response.json()
    });
    assert_eq!(first, retry);
    let id = first["id"].as_str().expect("an id");
    let state = wait_for_web_state(&mut events, &[id]);
    let shown = &state["announcements"][0];
    assert_eq!((&shown["text"], &shown["posted_by"]), (&json!(MARKUP), &json!("vera")));
    for (body, status) in [
        (json!({ "audience": { "team": "night" }, "text": "Hello" }), 403),
        (json!({ "audience": { "queue": "loans" }, "text": "\u{1b}[2J" }), 422),
    ] {
        assert_eq!(as_vera("POST /v1/announcements", "", &body).status, status, "{body}");
    }
    for (body, detail) in [
        (json!({ "audience": { "queue": "loans", "site": "kyiv" }, "text": "Hi" }), "exactly one"),
        (json!({ "audience": { "queue": "loans" }, "text": "Hi", "for_ms": u64::MAX }), "7d"),
    ] {
        let problem = as_vera("POST /v1/announcements", "", &body).json();
        assert!(problem["detail"].as_str().expect("a detail").contains(detail), "{problem}");
    }
    assert_eq!(ids(&gateway.request(key.trim(), "GET /v1/announcements", "", "").json()), [id]);
    let listed = operator.run_ok(&["announcement", "list", "--linearizable", "-o", "json"]);
    assert_eq!(ids(&parsed(&listed)), ["shift", id]);
    let withdraw = format!("DELETE /v1/announcements/{id}");
    assert_eq!([(); 2].map(|()| gateway.request(key.trim(), &withdraw, "", "").status), [204, 404]);
    wait_for_web_state(&mut events, &[]);

    // Open sessions follow changes of the roster.
    post("power-cut", &["--site", "lviv"]);
    anna.wait_for(&["shift", "power-cut"]);
    apply(&CENTRE.replace(r#"teams = ["night"]"#, r#"teams = ["day"]"#));
    anna.wait_for(&["power-cut"]);
    let outage = post("outage", &["--queue", "billing"]);
    anna.wait_for(&["power-cut", "outage"]);
    operator.run_ok(&["agent", "move", "borys", "--to", "billing", "--for", "1h"]);
    wait_for_web_state(&mut events, &["outage"]);

    // The desktop fails over, and its new session starts with the same announcements.
    let lost = anna.desktop.endpoint().expect("a session");
    cluster.kill([2, 3][lost]);
    let (endpoint, announcements) = anna.wait_for_session();
    assert_ne!(endpoint, lost);
    assert_eq!(announcements, ["power-cut", "outage"]);

    // Undo and withdrawal remove announcements.
    let request = outage["outcome"]["request"].as_str().expect("a request id");
    let undo = with_long_timeout(&["audit", "undo", request, "--yes"]);
    operator.retry_until(&undo, |output| output.status.success());
    anna.wait_for(&["power-cut"]);
    operator.run_ok(&["announcement", "withdraw", "power-cut"]);
    anna.wait_for(&[]);
    let again = operator.run(&with_long_timeout(&["announcement", "withdraw", "power-cut"]));
    assert!(text(&again.stderr).contains("announcement power-cut not found"), "{again:?}");
    let audit_log = operator.run_ok(&["audit", "list", "-o", "json"]);
    assert!(audit_log.contains("shift: team night for 8h"), "{audit_log}");
    assert!(!audit_log.contains("Koval"), "{audit_log}");

    // The session sees `marker` alone only once the older `brief` has expired.
    post("brief", &["--queue", "billing", "--for", "2s"]);
    post("marker", &["--queue", "billing"]);
    anna.wait_for(&["marker"]);
}
