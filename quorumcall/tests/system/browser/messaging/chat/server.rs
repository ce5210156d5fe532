//! The chat server's protocol, routing, isolation and limits.

use serde_json::{Value, json};
use test_support::ClusterPermit;

use super::clients::{Agent, Visitor, items, random_id, string, texts, wait_for, wait_for_offer};
use super::fixture::{ChatGateway, agent, apply, close_queue, queues, start_gateways};
use crate::browser::fixture::WebFixture;
use crate::http::send;
use crate::world::World;

const SCRIPT_BYTES_MAX: usize = 40_000;

#[test]
fn chat_that_its_visitor_ended_keeps_its_position_and_gets_a_reply() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("chat-presence");
    apply(&centre.world, &[queues("10m"), agent("Olha", "shop")]);
    let [server] = start_gateways(&centre.world, ["kyiv"]);
    let [ends, stays] = [1, 2].map(|host| Visitor::new(&server, host));
    ends.say("Where is order 4711?");
    ends.submit("end", json!({}));
    stays.say("Hello");
    wait_for(&mut stays.events(), |event| event["status"]["position"] == 2);

    let (olha, mut olha_events) = Agent::start(&centre.world, &server, "olha");
    let offer = wait_for_offer(&mut olha_events);
    olha.accept(&offer);
    assert_eq!(texts(&olha.read(&offer, 0)), ["Where is order 4711?"]);
    olha.reply(&offer, "On its way");
    let returned = wait_for(&mut ends.events(), |event| texts(event).contains(&"On its way"));
    assert_eq!(string(&returned["status"]["stage"]), "idle");
}

#[test]
fn ignored_chat_moves_to_the_next_available_agent() {
    let _turn = ClusterPermit::acquire_idle();
    let centre = WebFixture::isolated("chat-ignored");
    let world = &centre.world;
    // Alla never logs in.
    apply(
        world,
        &[queues("1s"), ["Alla", "Inna", "Olha"].map(|name| agent(name, "shop")).concat()],
    );
    let [server] = start_gateways(world, ["kyiv"]);
    let (_inna, mut inna_events) = Agent::start(world, &server, "inna");
    let visitor = Visitor::new(&server, 1);
    let mut events = visitor.events();
    visitor.say("Hello");
    wait_for(&mut inna_events, |state| state["closed_media"] == json!(["chat"]));
    visitor.say("Is anybody there?");

    apply(world, &[queues("10m")]);
    let (olha, mut olha_events) = Agent::start(world, &server, "olha");
    let offer = wait_for_offer(&mut olha_events);
    olha.accept(&offer);
    assert_eq!(texts(&olha.read(&offer, 0)), ["Hello", "Is anybody there?"]);
    let connected = wait_for(&mut events, |event| event["status"]["stage"] == "connected");
    assert_eq!(connected["status"]["agent"], "Olha");
}

#[test]
fn visitors_are_isolated_and_limited() {
    let _turn = ClusterPermit::acquire_loaded();
    let centre = WebFixture::isolated("chat-server");
    let world = &centre.world;
    apply(world, &[queues("10m"), agent("Olha", "shop"), agent("Inna", "shop-mail")]);
    let [server] = start_gateways(world, ["kyiv"]);
    check_script_and_origins(&server);
    check_invalid_input(&server);
    check_long_gap_is_filled(world, &server);
    check_claims_grant_no_access(world, &server);
    check_limits(&server);

    close_queue(world);
    let late = Visitor::new(&server, 9);
    assert_eq!(late.post("messages", json!({ "text": "Hello" })).json()["code"], "closed");
}

fn check_script_and_origins(server: &ChatGateway) {
    let size = send(&server.address, "GET /widget.js", "", "").bytes().len();
    assert!((1..=SCRIPT_BYTES_MAX).contains(&size), "{size} bytes before compression");
    for request in ["GET /", "GET /seat/me", "GET /v1/queues"] {
        assert_eq!(send(&server.address, request, "", "").status, 404, "{request}");
    }
    let body = json!({ "token": random_id() }).to_string();
    for path in ["events", "messages", "offline", "typing", "end", "survey"] {
        for origin in ["", "Origin: null\r\n", &format!("Origin: {}0\r\n", server.origin)] {
            let response = send(&server.address, &format!("POST /chat/{path}"), origin, &body);
            assert_eq!(response.status, 403, "{path} {origin}");
            assert!(!response.headers.contains_key("access-control-allow-origin"));
        }
    }
}

fn check_invalid_input(server: &ChatGateway) {
    for (path, body) in [
        ("messages", json!({ "text": " " })),
        ("messages", json!({ "text": "x".repeat(16_385) })),
        ("messages", json!({ "text": "Hello", "padding": "x".repeat(48 << 10) })),
        ("messages", json!({ "text": "Hello", "id": "" })),
        ("events", json!({ "token": "olena@mail.example" })),
        ("events", json!({ "after": "yesterday" })),
        ("offline", json!({ "text": "Hello", "email": "+380441234567" })),
        ("survey", json!({ "question": "csat", "score": 0 })),
        ("survey", json!({ "question": "nps", "score": 11 })),
    ] {
        assert_eq!(Visitor::new(server, 1).post(path, body.clone()).status, 400, "{body}");
    }
}

fn check_claims_grant_no_access(world: &World, server: &ChatGateway) {
    let (inna, mut inna_events) = Agent::start(world, server, "inna");
    let [olena, stranger] = [2, 3].map(|host| Visitor::new(server, host));
    let message = |text: &str| json!({ "id": "1", "name": "Olena", "email": "olena@mail.example", "text": text });
    let mut contacts = Vec::new();
    for (visitor, text) in [(&olena, "My secret"), (&stranger, "I am Olena")] {
        // Each request is retried once.
        for path in ["offline", "offline", "messages", "messages"] {
            visitor.submit(path, message(text));
        }
        let state =
            wait_for(&mut inna_events, |state| items(&state["contacts"]).len() > contacts.len());
        let offer = &state["contacts"][contacts.len()];
        inna.accept(offer);
        inna.reply(offer, "For the mailbox only");
        assert_eq!(texts(&inna.read(offer, 0)), [text, "For the mailbox only"]);
        assert_eq!(offer["attributes"]["unverified"], "true");
        contacts.push(offer["contact"].clone());

        let seen = wait_for(&mut visitor.events(), |event| !texts(event).is_empty());
        assert_eq!(texts(&seen), [text]);
        visitor.submit("end", json!({}));
        let survey = visitor.post("survey", json!({ "question": "nps", "score": 0 }));
        assert_eq!(survey.status, 404, "no agent replied in the chat");
    }
    assert_ne!(contacts[0], contacts[1]);
}

/// A reconnecting widget receives more than one page of messages, in order.
fn check_long_gap_is_filled(world: &World, server: &ChatGateway) {
    let (olha, mut olha_events) = Agent::start(world, server, "olha");
    let visitor = Visitor::new(server, 4);
    visitor.say(&"я".repeat(8_192));
    let before = wait_for(&mut visitor.events(), |event| !texts(event).is_empty());
    let offer = wait_for_offer(&mut olha_events);
    olha.accept(&offer);
    let replies: Vec<_> = (0..102).map(|number| number.to_string()).collect();
    replies.iter().for_each(|text| olha.reply(&offer, text));
    let mut events = visitor.post("events", json!({ "after": before["after"] }));
    let mut received = Vec::new();
    while received.len() < replies.len() {
        let event = wait_for(&mut events, |event| !texts(event).is_empty());
        assert!(!event.to_string().contains("olha"), "user names stay private");
        received.extend(texts(&event).into_iter().map(str::to_owned));
    }
    assert_eq!(received, replies);
}

fn check_limits(server: &ChatGateway) {
    let hello = || json!({ "text": "Hello" });
    let post = |host, path, body: Value| Visitor::new(server, host).post(path, body);
    let chats = (0..40).position(|_| post(5, "messages", hello()).status == 429);
    assert!(chats >= Some(20), "{chats:?}");

    let talker = Visitor::new(server, 6);
    let messages = (0..180).position(|_| talker.post("messages", hello()).status == 429);
    assert!(messages >= Some(60), "{messages:?}");

    let streams: Vec<_> = (0..51).map(|_| post(7, "events", json!({}))).collect();
    assert_eq!(streams.iter().position(|stream| stream.status != 200), Some(50));
    assert!(streams[50].status == 429 && streams[50].headers.contains_key("retry-after"));
    Visitor::new(server, 8).say("Other addresses are unaffected");
}
