//! A client that sends the web app's requests without a browser.

use std::io::BufRead;
use std::thread;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::http::{Gateway, HttpResponse, send};
use crate::world::{TEST_TIMEOUT, World, json as parsed};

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
    pub fn wait_for_island(&mut self, island: &Value) -> Value {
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

pub fn send_request(gateway: &Gateway, request: &str, headers: &str, body: &str) -> HttpResponse {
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
