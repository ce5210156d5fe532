//! Island mode as seen by web app users. The caller's side is covered by the phone tests.

use std::fs;
use std::io::BufRead;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use test_support::ClusterPermit;

use crate::http::{Gateway, HttpResponse, send};
use crate::probes::{get, wait_for_text};
use crate::world::{TEST_TIMEOUT, World, json as parsed, reserve_address};

const CENTRE: &str = r#"
[[site]]
id = "kyiv"
name = "Kyiv"
island = "10s"
return_after = "1s"

[[queue]]
id = "support"
name = "Support"

[[agent]]
id = "anna"
name = "Anna"
home_site = "kyiv"
queues = { support = 1 }

[[agent]]
id = "borys"
name = "Borys"
home_site = "kyiv"
queues = { support = 1 }

[[principal]]
id = "web"
roles = ["gateway"]
"#;
pub const PASSWORD: &str = "four words nobody combines";

/// A signed-in user and their browser state.
pub struct WebUser<'a> {
    gateway: &'a Gateway,
    cookie: String,
    /// Number of the agent's latest session, or 0 if the web app has not opened one yet.
    session: u64,
}

impl<'a> WebUser<'a> {
    pub fn sign_in(gateway: &'a Gateway, route: &str, typed: &Value) -> Self {
        let answer = send_request(gateway, route, "", &typed.to_string());
        assert_eq!(answer.status, 200, "{route}");
        let cookies = answer.headers["set-cookie"].split(['\n', ';']);
        let cookie = cookies.map(str::trim).find(|cookie| cookie.starts_with("qc_session="));
        Self { gateway, cookie: cookie.expect("a session").to_owned(), session: 0 }
    }

    /// Accepts an invitation and sets a password.
    pub fn accept_invitation(world: &World, gateway: &'a Gateway, name: &str) -> Self {
        let link = world.must_run(&["identity", "invite", name, "--address", &gateway.web_app_url]);
        let (_, invitation) = link.trim().split_once("#welcome=").expect("an invitation");
        let typed = json!({ "invitation": invitation, "password": PASSWORD });
        Self::sign_in(gateway, "POST /seat/welcome", &typed)
    }

    pub fn request(&self, request: &str, body: &str) -> HttpResponse {
        send_request(self.gateway, request, &format!("Cookie: {}\r\n", self.cookie), body)
    }

    /// Follows the agent's session, as the web app does, until its reported island status equals
    /// `island`. Returns the session state at that point.
    fn wait_for_island(&mut self, island: &Value) -> Value {
        let start = Instant::now();
        while start.elapsed() < TEST_TIMEOUT {
            let mut page = self.request(&format!("GET /seat/events?session={}", self.session), "");
            assert_ne!(page.status, 401, "no user has to sign in again");
            while let Some((name, payload)) =
                next_event(&mut page).filter(|_| start.elapsed() < TEST_TIMEOUT)
            {
                assert_ne!(name, "over", "{payload}");
                if name == "state" {
                    self.session = payload["session"].as_u64().expect("a number");
                    if payload["island"] == *island {
                        return payload;
                    }
                }
            }
            thread::sleep(Duration::from_millis(300));
        }
        panic!("never switched to {island}");
    }
}

fn send_request(gateway: &Gateway, request: &str, headers: &str, body: &str) -> HttpResponse {
    let page = format!("Origin: {}\r\nContent-Type: application/json\r\n", gateway.web_app_url);
    send(&gateway.address, request, &format!("{page}{headers}"), body)
}

/// Reads the name and data of the next server-sent event, or returns `None` at the end of the
/// stream.
pub fn next_event(response: &mut HttpResponse) -> Option<(String, Value)> {
    let mut name = String::new();
    loop {
        let mut line = String::new();
        if response.body.read_line(&mut line).ok()? == 0 {
            return None;
        }
        if let Some(event) = line.strip_prefix("event: ") {
            name = event.trim().to_owned();
        } else if let Some(data) = line.strip_prefix("data: ") {
            return Some((name, parsed(data)));
        }
    }
}

#[test]
fn partitioned_agents_keep_working_without_signing_in_again() {
    let _turn = ClusterPermit::acquire_loaded();
    let mut world = World::bootstrap_single("island");
    let file = world.data_path("centre.toml").display().to_string();
    fs::write(&file, CENTRE).expect("writable");
    world.must_run(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    world.grow_to_three();
    let identity = world.data_path("gateway.identity").display().to_string();
    world.must_run(&["identity", "issue", "web", "--out", &identity]);
    let gateway_address = reserve_address();
    let pages = format!("[pages]\naddress = \"http://{gateway_address}\"\n");
    let metrics = reserve_address();
    let settings = format!("{pages}[metrics]\nlisten = \"{metrics}\"\n");
    let gateway = Gateway::serve(&world, "kyiv", &gateway_address, &settings);
    let mut anna = WebUser::accept_invitation(&world, &gateway, "anna");
    WebUser::accept_invitation(&world, &gateway, "borys");
    anna.wait_for_island(&Value::Null);
    assert_eq!(anna.request("POST /seat/acts", r#"{"do":"ready"}"#).status, 200);

    // There is no PBX in this test, so an operator starts the island.
    for site in ["lviv", "dnipro"] {
        world.kill(site);
    }
    let begin = ["node", "island", "begin", "--yes", "--reason", "test"];
    let killed = Instant::now();
    while !world.run_as_operator(&begin).status.success() {
        assert!(killed.elapsed() < TEST_TIMEOUT, "{:?}", world.run_as_operator(&begin));
        test_support::back_off(killed);
    }
    assert_eq!(anna.wait_for_island(&json!("kyiv"))["presence"]["state"], "ready");
    let typed = json!({ "name": "borys", "password": PASSWORD });
    let mut borys = WebUser::sign_in(&gateway, "POST /seat/sign-in", &typed);
    borys.wait_for_island(&json!("kyiv"));
    assert!(get(&metrics, "/metrics").contains("\nquorumcall_gateway_island 1\n"));
    wait_for_text("503 no quorum", || get(&gateway_address, "/readyz?quorum=true"));
    wait_for_text("200 ok", || get(&gateway_address, "/readyz"));
    let queues = parsed(&world.must_run(&["queue", "list", "-o", "json"]));
    assert_eq!(queues["freshness"]["island"], true, "the CLI queries the island");

    for site in ["lviv", "dnipro"] {
        world.start(&["run"], site);
    }
    assert_eq!(anna.wait_for_island(&Value::Null)["presence"]["state"], "ready");
    borys.wait_for_island(&Value::Null);
    for person in [&anna, &borys] {
        assert_eq!(person.request("GET /seat/me", "").status, 200, "the cluster knows the session");
    }
}
