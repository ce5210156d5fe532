//! Agents at desk phones, and one who answers chats and e-mail through the web app's API.

use std::sync::atomic::Ordering::SeqCst;
use std::sync::mpsc::{self, RecvTimeoutError};
use std::time::Duration;

use chaos_tests::layer3::plan::Site;
use chaos_tests::layer3::reports::items;
use serde_json::{Value, json};

use super::config::{AGENT_QUEUES, HTTP_PORT, ORIGIN};
use super::workload::Workload;
use super::{http, now_ms, wait_until};

const PASSWORD: &str = "four words nobody combines";
/// How long an agent listens to a silent line before hanging up.
const SILENCE_MAX_MS: u64 = 12_000;
const FEATURE_CODE_INTERVAL_MS: u64 = 3_000;

impl Workload<'_, '_> {
    /// Answers calls, and dials a feature code whenever the phone's lamp shows the wrong state.
    pub fn work_at_phone(self, site: Site, index: usize) {
        let lab = &self.centre[site];
        let phone = &lab.phones[index];
        let (mut lamp, mut dialled_ms) = (None, 0);
        // Each call with its packet count, and the time at which that count last changed.
        let mut calls: Vec<(phone_lab::Call, u64, u64)> = Vec::new();
        while self.pause(200) {
            let (now, is_pbx_up) = (now_ms(), lab.is_pbx_up.load(SeqCst));
            if let Some(call) = phone.take_incoming_call() {
                self.ledger().pickups.push((now, call.header("From")));
                calls.push((call, 0, now));
            }
            calls.retain_mut(|(call, packets, heard_ms)| {
                if std::mem::replace(packets, call.packets_received()) != *packets {
                    *heard_ms = now;
                }
                if !is_pbx_up || now > *heard_ms + SILENCE_MAX_MS {
                    call.hang_up();
                }
                !call.has_ended()
            });
            if !is_pbx_up {
                lamp = None;
                self.state.lamps[site as usize][index].store(false, SeqCst);
                continue;
            }
            let is_ready =
                lamp.get_or_insert_with(|| phone.subscribe(&format!("*4510{index}"))).is_lit();
            self.state.lamps[site as usize][index].store(is_ready, SeqCst);
            let is_on_duty = AGENT_QUEUES[index] != "expert"
                || *self.state.expert_site.lock().unwrap() == Some(site);
            if is_ready != is_on_duty
                && calls.is_empty()
                && now > dialled_ms + FEATURE_CODE_INTERVAL_MS
            {
                calls.push((phone.call(if is_on_duty { "*45" } else { "*46" }), 0, now));
                dialled_ms = now;
            }
        }
    }

    pub fn start_desk_agent(self) {
        let link = self.centre.run(&format!("identity invite desk --address {ORIGIN}"));
        let (_, invitation) = link.split_once("#welcome=").unwrap();
        let welcome = json!({ "invitation": invitation, "password": PASSWORD });
        let mut cookie = wait_until("the invitation", || sign_in(Site::Kyiv, "welcome", &welcome));
        self.scope.spawn(move || {
            while self.pause(500) {
                let site = self.centre.safe_site();
                match http::send(site, HTTP_PORT, "GET /seat/events", &cookie, &Value::Null) {
                    Some(response) if response.status == 401 => {
                        let credentials = json!({ "name": "desk", "password": PASSWORD });
                        cookie = sign_in(site, "sign-in", &credentials).unwrap_or(cookie);
                    }
                    Some(response) => self.work_at_desk(site, &cookie, response),
                    None => {}
                }
            }
        });
    }

    /// Acts on the workspace's state until its stream ends or the agent moves to another site.
    fn work_at_desk(self, site: Site, cookie: &str, stream: http::Response) {
        let request = |request: &str, body: Value| {
            let response = http::send(site, HTTP_PORT, request, cookie, &body)?;
            if response.is_success() {
                return Some(response.json());
            }
            self.centre.log(&format!("desk: {request} {body}: {}", response.json()));
            None
        };
        let (sender, events) = mpsc::channel();
        std::thread::spawn(move || stream.events().try_for_each(|event| sender.send(event)));
        let mut state = Value::Null;
        while self.pause(0) && self.centre.safe_site() == site {
            match events.recv_timeout(Duration::from_millis(250)) {
                Ok(event) if event["presence"].is_object() => state = event,
                Ok(_) => {}
                Err(RecvTimeoutError::Disconnected) => return,
                // A failed request is repeated at the next timeout.
                Err(RecvTimeoutError::Timeout) => {
                    let is_paused = self.state.is_desk_paused.load(SeqCst);
                    if let Some(action) = presence_action(&state, is_paused) {
                        request("POST /seat/acts", action);
                    }
                    for contact in items(&state["contacts"]).iter().filter(|_| !is_paused) {
                        advance_conversation(self, contact, &state, request);
                    }
                    if !is_paused && items(&state["contacts"]).is_empty() {
                        pick_pending(request);
                    }
                }
            }
        }
    }
}

/// Returns the `Cookie` header of a new session.
fn sign_in(site: Site, route: &str, credentials: &Value) -> Option<String> {
    let request = format!("POST /seat/{route}");
    let cookies = http::send(site, HTTP_PORT, &request, "Accept: */*", credentials)?.cookies;
    let session = cookies.split(['\n', ';']).find(|it| it.starts_with("qc_session="))?;
    Some(format!("Cookie: {session}"))
}

fn presence_action(state: &Value, is_paused: bool) -> Option<Value> {
    let is_ready = state["presence"]["state"].as_str()? == "ready" && state["pending"].is_null();
    match (is_ready, is_paused) {
        (true, true) => Some(json!({ "do": "not-ready", "reason": "break" })),
        (false, false) => Some(json!({ "do": "ready" })),
        _ => Some(json!({ "do": "open-medium", "medium": state["closed_media"].get(0)? })),
    }
}

/// Resumes the pending mail of every second customer. The others return when they are due.
fn pick_pending(request: impl Fn(&str, Value) -> Option<Value>) -> Option<Value> {
    let page = request("GET /seat/conversations?state=pending", Value::Null)?;
    let is_even =
        |address: &str| address.split('@').next().unwrap().ends_with(['0', '2', '4', '6', '8']);
    let row = items(&page["conversations"])
        .iter()
        .find(|row| row["customer"].as_str().is_some_and(is_even))?;
    request(&format!("POST /seat/contacts/{}/pick", row["contact"].as_str()?), json!({}))
}

/// Accepts an offer, or parks a new mail, or replies unless the transcript has a reply and ends the
/// conversation. A forgotten pending mail thus leaves its customer without an answer.
fn advance_conversation(
    workload: Workload<'_, '_>,
    item: &Value,
    state: &Value,
    request: impl Fn(&str, Value) -> Option<Value>,
) -> Option<Value> {
    let (contact, token) = (item["contact"].as_str()?, &item["token"]);
    let act = |verb| {
        request("POST /seat/acts", json!({ "do": verb, "contact": contact, "token": token }))
    };
    match item["state"].as_str()? {
        "offered" => act("accept"),
        "wrap-up" => act("complete"),
        "connected" => {
            let page = request(&format!("GET /v1/contacts/{contact}/messages"), Value::Null)?;
            let messages = items(&page["messages"]);
            let read = json!({ "token": token, "seq": messages.len() });
            request(&format!("POST /seat/contacts/{contact}/read"), read)?;
            let status =
                items(&state["conversations"]).iter().find(|it| it["contact"] == contact)?;
            if status["has_envelope"] == true && status["continues"].is_null() {
                let address = item["attributes"]["from"].as_str().unwrap_or_default();
                if let Some(customer) = workload.ledger().customers.get_mut(address) {
                    customer.was_parked = true;
                }
                let parking = json!({ "token": token, "until_ms": now_ms() + 3_000, "awaits_customer": false });
                return request(&format!("POST /seat/contacts/{contact}/park"), parking);
            }
            if !messages.iter().any(|message| message["author"] == "agent") {
                let reply = json!({ "token": token, "client_id": format!("reply-{token}"), "text": "Answer" });
                request(&format!("POST /seat/contacts/{contact}/messages"), reply)?;
            }
            act("end")
        }
        _ => None,
    }
}
