//! A visitor and an agent without a browser.

use std::net::Ipv4Addr;
use std::time::Instant;

use serde_json::{Value, json};

use super::fixture::ChatGateway;
use crate::http::{HttpResponse, send};
use crate::web_user::{WebUser, next_event};
use crate::world::{TEST_TIMEOUT, World};

pub fn random_id() -> String {
    format!("{:032x}", rand::random::<u128>())
}

/// Returns the elements of a JSON array, or nothing for an absent one.
pub fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

pub fn string(value: &Value) -> &str {
    value.as_str().expect("a string")
}

/// Returns the texts of the messages in an event or response.
pub fn texts(page: &Value) -> Vec<&str> {
    items(&page["messages"]).iter().map(|message| string(&message["text"])).collect()
}

/// Returns the first event that satisfies `condition`.
#[track_caller]
pub fn wait_for(events: &mut HttpResponse, condition: impl Fn(&Value) -> bool) -> Value {
    assert_eq!(events.status, 200);
    let start = Instant::now();
    loop {
        let (_, event) = next_event(events).expect("the stream is open");
        if condition(&event) {
            return event;
        }
        assert!(start.elapsed() < TEST_TIMEOUT, "the last event is {event}");
    }
}

pub struct Visitor<'a> {
    server: &'a ChatGateway,
    token: String,
    /// The address that the test, as a trusted proxy, reports for the visitor.
    address: Ipv4Addr,
}

impl<'a> Visitor<'a> {
    /// Creates a visitor. Visitors with the same `host` share the per-address limits.
    pub fn new(server: &'a ChatGateway, host: u16) -> Self {
        let [high, low] = host.to_be_bytes();
        Self { server, token: random_id(), address: Ipv4Addr::new(198, 18, high, low) }
    }

    /// Sends `body`, by default with the visitor's token and a new id.
    pub fn post(&self, path: &str, mut body: Value) -> HttpResponse {
        let fields = body.as_object_mut().expect("an object");
        fields.entry("token").or_insert(json!(self.token));
        fields.entry("id").or_insert(json!(random_id()));
        let ChatGateway { address, origin, .. } = self.server;
        let headers = format!("Origin: {origin}\r\nX-Forwarded-For: {}\r\n", self.address);
        send(address, &format!("POST /chat/{path}"), &headers, &body.to_string())
    }

    #[track_caller]
    pub fn submit(&self, path: &str, body: Value) {
        let response = self.post(path, body);
        let status = response.status;
        assert_eq!(status, 204, "{}", response.json());
    }

    #[track_caller]
    pub fn say(&self, text: &str) {
        self.submit("messages", json!({ "text": text }));
    }

    pub fn events(&self) -> HttpResponse {
        self.post("events", json!({}))
    }
}

pub struct Agent<'a>(WebUser<'a>);

impl<'a> Agent<'a> {
    /// Signs an agent in and makes them available. Also returns the session's event stream.
    pub fn start(world: &World, server: &'a ChatGateway, id: &str) -> (Self, HttpResponse) {
        let agent = Self(WebUser::accept_invitation(world, &server.gateway, id));
        let mut events = agent.0.request("GET /seat/events", "");
        wait_for(&mut events, |state| state["presence"].is_object());
        agent.act(&json!({ "do": "ready" }));
        (agent, events)
    }

    pub fn act(&self, action: &Value) {
        self.request("POST /seat/acts", &action.to_string());
    }

    pub fn accept(&self, offer: &Value) {
        self.act(&json!({ "do": "accept", "contact": offer["contact"], "token": offer["token"] }));
    }

    pub fn reply(&self, offer: &Value, text: &str) {
        let body = json!({ "token": offer["token"], "client_id": random_id(), "text": text });
        let request = format!("POST /seat/contacts/{}/messages", string(&offer["contact"]));
        self.request(&request, &body.to_string());
    }

    pub fn read(&self, offer: &Value, after: u64) -> Value {
        let contact = string(&offer["contact"]);
        self.request(&format!("GET /v1/contacts/{contact}/messages?cursor={after}"), "")
    }

    fn request(&self, request: &str, body: &str) -> Value {
        let response = self.0.request(request, body);
        let (status, answer) = (response.status, response.json());
        assert_eq!(status, 200, "{request} {body}: {answer}");
        answer
    }
}

/// Waits until an agent's session has an offer, and returns the offer.
#[track_caller]
pub fn wait_for_offer(events: &mut HttpResponse) -> Value {
    let offer = |state: &Value| {
        items(&state["contacts"]).iter().find(|one| one["state"] == "offered").cloned()
    };
    offer(&wait_for(events, |state| offer(state).is_some())).expect("an offer")
}
