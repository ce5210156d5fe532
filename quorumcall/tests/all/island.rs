//! Island mode as seen by web app users. The caller's side is covered by the phone tests.

use std::fs;
use std::io::BufRead;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use test_support::Turn;

use crate::http::{Answer, Gateway, send};
use crate::world::{PATIENCE, World, address, json as parsed};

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
const PASSWORD: &str = "four words nobody combines";

/// A signed-in user and their browser state.
struct Person<'a> {
    gateway: &'a Gateway,
    cookie: String,
    /// Number of the agent's last session, or 0 if the page has had none.
    session: u64,
}

impl<'a> Person<'a> {
    fn enter(gateway: &'a Gateway, way: &str, typed: &Value) -> Self {
        let answer = ask(gateway, way, "", &typed.to_string());
        assert_eq!(answer.status, 200, "{way}");
        let cookies = answer.headers["set-cookie"].split(['\n', ';']);
        let cookie = cookies.map(str::trim).find(|cookie| cookie.starts_with("qc_session="));
        Self { gateway, cookie: cookie.expect("a session").to_owned(), session: 0 }
    }

    /// Accepts an invitation and sets a password.
    fn welcome(world: &World, gateway: &'a Gateway, name: &str) -> Self {
        let link = world.must(&["identity", "invite", name, "--address", &gateway.pages]);
        let (_, invitation) = link.trim().split_once("#welcome=").expect("an invitation");
        let typed = json!({ "invitation": invitation, "password": PASSWORD });
        Self::enter(gateway, "POST /seat/welcome", &typed)
    }

    fn ask(&self, request: &str, body: &str) -> Answer {
        ask(self.gateway, request, &format!("Cookie: {}\r\n", self.cookie), body)
    }

    /// Follows the agent's session, as the web app does, until its island (or lack of one) matches
    /// `island`. Returns the state at that point.
    fn until_on(&mut self, island: &Value) -> Value {
        let begun = Instant::now();
        while begun.elapsed() < PATIENCE {
            let mut page = self.ask(&format!("GET /seat/events?session={}", self.session), "");
            assert_ne!(page.status, 401, "no user has to sign in again");
            while let Some((name, told)) = event(&mut page).filter(|_| begun.elapsed() < PATIENCE) {
                assert_ne!(name, "over", "{told}");
                if name == "state" {
                    self.session = told["session"].as_u64().expect("a number");
                    if told["island"] == *island {
                        return told;
                    }
                }
            }
            thread::sleep(Duration::from_millis(300));
        }
        panic!("never switched to {island}");
    }
}

fn ask(gateway: &Gateway, request: &str, headers: &str, body: &str) -> Answer {
    let page = format!("Origin: {}\r\nContent-Type: application/json\r\n", gateway.pages);
    send(&gateway.address, request, &format!("{page}{headers}"), body)
}

/// Returns the page's next event, or `None` at the end of the stream.
fn event(page: &mut Answer) -> Option<(String, Value)> {
    let mut name = String::new();
    loop {
        let mut line = String::new();
        if page.body.read_line(&mut line).ok()? == 0 {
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
    let _turn = Turn::loaded();
    let mut world = World::found("island");
    let file = world.data("centre.toml").display().to_string();
    fs::write(&file, CENTRE).expect("writable");
    world.must(&["apply", "-f", &file, "--yes", "--reason", "test"]);
    world.grow_to_three();
    let identity = world.data("gateway.identity").display().to_string();
    world.must(&["identity", "issue", "web", "--out", &identity]);
    let here = address();
    let pages = format!("[pages]\naddress = \"http://{here}\"\n");
    let gateway = Gateway::serve(&world, "kyiv", &here, &pages);
    let mut anna = Person::welcome(&world, &gateway, "anna");
    Person::welcome(&world, &gateway, "borys");
    anna.until_on(&Value::Null);
    assert_eq!(anna.ask("POST /seat/acts", r#"{"do":"ready"}"#).status, 200);

    // There is no PBX in this test, so an operator starts the island.
    for city in ["lviv", "dnipro"] {
        world.kill(city);
    }
    let begin = ["node", "island", "begin", "--yes", "--reason", "test"];
    let killed = Instant::now();
    while !world.operator(&begin).status.success() {
        assert!(killed.elapsed() < PATIENCE, "{:?}", world.operator(&begin));
        test_support::back_off(killed);
    }
    assert_eq!(anna.until_on(&json!("kyiv"))["presence"]["state"], "ready");
    let typed = json!({ "name": "borys", "password": PASSWORD });
    let mut borys = Person::enter(&gateway, "POST /seat/sign-in", &typed);
    borys.until_on(&json!("kyiv"));

    for city in ["lviv", "dnipro"] {
        world.start(&["run"], city);
    }
    assert_eq!(anna.until_on(&Value::Null)["presence"]["state"], "ready");
    borys.until_on(&Value::Null);
    for person in [&anna, &borys] {
        assert_eq!(person.ask("GET /seat/me", "").status, 200, "the cluster knows the session");
    }
}
