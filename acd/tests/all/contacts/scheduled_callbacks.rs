//! Tests of callbacks that agents promise to customers.

use acd::channel::{Channel, Channels};
use acd::command::{AgentCommand, ContactCommand, Enqueue, WorkCommand};
use acd::config::{Overflow, PhoneNumber, QueueConfig};
use acd::record::Outcome;
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::contacts::callbacks::{in_office, put_office_hours};
use crate::scene::*;

/// Creates a test centre in which the agent Anna is talking to a customer while the agent Petro is
/// idle. Longest-idle routing would therefore give the next contact to Petro.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("cust", "billing", "kyiv");
    s.connect("cust");
    s.add_ready_agent("petro", "kyiv", &[("billing", 1)]);
    s.advance(seconds(60));
    s
}

/// Returns a command that promises this contact's customer a callback in an hour.
fn schedule_callback(s: &Scene, id: &str, number: Option<&str>) -> WorkCommand {
    WorkCommand::CallBackAt {
        contact: contact(id),
        token: s.token(id),
        callback: contact("back"),
        at: LogTime(s.now + Millis::hours(1).0),
        number: number.map(|number| PhoneNumber::new(number).unwrap()),
    }
}

#[test]
fn promised_callback_waits_until_due_then_for_promising_agent() {
    let mut s = scene();
    let promised = schedule_callback(&s, "cust", None);
    let reply = s.apply_ok("anna", promised.clone());
    s.complete("cust");
    assert_eq!(s.apply_ok("anna", promised), reply, "a retry schedules no second callback");
    s.hang_up("back", "kyiv");
    s.advance(Millis::minutes(59));
    assert_eq!(s.state("back"), "scheduled");
    s.advance(Millis::minutes(1));
    assert_eq!((s.with("back").as_deref(), s.reason("back").preferred), (Some("anna"), true));
    s.connect("back");
    s.complete("back");
    let record = s.record("back");
    assert_eq!((record.channel, record.outcome), (Channel::Callback, Outcome::Handled));
}

#[test]
fn due_promised_callback_waits_for_hang_up() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let attributes = Attributes::default().with_prepended("from", "+380441234567").unwrap();
    s.enqueue(Enqueue { attributes, ..call("cust", "billing") }, "kyiv");
    s.connect("cust");
    s.add_ready_agent("petro", "kyiv", &[("billing", 1)]);
    let promised = schedule_callback(&s, "cust", None);
    s.apply_ok("anna", promised);
    s.advance(Millis::minutes(61));
    assert_eq!((s.state("cust"), s.state("back")), ("connected", "scheduled"));
    s.hang_up("cust", "kyiv");
    s.advance(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn colleague_makes_promised_callback_if_agent_is_away() {
    let mut s = scene();
    let promised = schedule_callback(&s, "cust", None);
    s.apply_ok("anna", promised);
    s.complete("cust");
    s.log_out("anna");
    s.advance(Millis::hours(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn promised_callback_can_be_withdrawn() {
    let mut s = scene();
    let promised = schedule_callback(&s, "cust", None);
    s.apply_ok("anna", promised);
    s.apply_ok("edge-kyiv", ContactCommand::WithdrawCallback { contact: contact("back") });
    assert_eq!(s.record("back").outcome, Outcome::Withdrawn);
    assert_eq!(s.state("cust"), "connected");
}

#[test]
fn promised_callback_uses_agreed_or_previous_number() {
    let called = |s: &Scene| s.contact("back").attributes.value("callback");
    let mut s = scene();
    let promised = schedule_callback(&s, "cust", Some("0671234567"));
    s.apply_ok("anna", promised);
    assert_eq!(called(&s).as_deref(), Some("0671234567"));

    let mut s = scene();
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.attach("edge-kyiv", "kyiv");
    let call = AgentCommand::Call {
        agent: agent("petro"),
        epoch: None,
        contact: contact("out"),
        queue: queue("billing"),
        number: PhoneNumber::new("+380441234567").unwrap(),
        attributes: Attributes::default(),
    };
    s.apply_ok("petro", call);
    s.bridge("out");
    let promised = schedule_callback(&s, "out", None);
    s.apply_ok("petro", promised);
    assert_eq!(called(&s).as_deref(), Some("+380441234567"));
}

#[test]
fn invalid_callback_promises_are_rejected() {
    let mut s = scene();
    let promised = schedule_callback(&s, "cust", None);
    s.apply_ok("anna", promised);
    let another = schedule_callback(&s, "cust", Some("112"));
    assert_eq!(s.refused("anna", another).code(), "contact-id-reused");

    s.call("next", "billing", "kyiv");
    let early = schedule_callback(&s, "next", None);
    assert_eq!(s.refused("petro", early).code(), "wrong-state", "the call is not connected yet");
    s.hang_up("next", "kyiv");
    s.apply_ok("edge-kyiv", ContactCommand::WithdrawCallback { contact: contact("back") });
    s.advance(Millis::minutes(6));
    s.consult("cust", "ask", to_agent("petro"));
    s.connect("ask");
    let command = schedule_callback(&s, "ask", None);
    assert_eq!(s.refused("petro", command).code(), "wrong-state", "a colleague is not a customer");

    let channels = Channels::of(&[Channel::Voice]);
    s.put_queue(QueueConfig { channels, ..queue_config("billing") });
    let promised = schedule_callback(&s, "cust", None);
    assert_eq!(s.refused("anna", promised).code(), "channel-not-taken");
}

#[test]
fn callback_cannot_be_promised_for_closed_hours() {
    for level in [3, 4] {
        let mut s = Scene::at_level(level);
        put_office_hours(&mut s);
        s.put_queue(in_office("billing", Overflow::Reject));
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("cust", "billing", "kyiv");
        s.connect("cust");
        let mut promised = schedule_callback(&s, "cust", None);
        if level == 3 {
            s.apply_ok("anna", promised);
            continue;
        }
        assert_eq!(s.refused("anna", promised.clone()).code(), "queue-closed");
        if let WorkCommand::CallBackAt { at, .. } = &mut promised {
            *at = LogTime(s.now + Millis::days(1).0);
        }
        s.apply_ok("anna", promised);
    }
}
