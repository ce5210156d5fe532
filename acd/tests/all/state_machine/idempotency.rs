//! Idempotency: a retried command gets the same reply as the original.

use acd::command::{Command, ContactCommand, Enqueue, WorkCommand};
use acd::config::{Priority, QueueConfig};
use acd::ids::ContactId;
use acd::rejection::{ContactNow, Rejection};
use acd::reply::Reply;
use acd::time::Millis;

use crate::scene::*;

/// Creates a test centre in which the agents Anna and Boris serve the `billing` queue.
fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    s
}

/// Submits a command twice and asserts that the retry gets the same reply and has no effect.
fn submit_twice(s: &mut Scene, who: &str, command: impl Into<Command>) -> (String, Command, Reply) {
    let command = command.into();
    let reply = s.apply_ok(who, command.clone());
    let original = (who.to_string(), command, reply);
    assert_idempotent(s, &original);
    original
}

fn assert_idempotent(s: &mut Scene, (who, command, reply): &(String, Command, Reply)) {
    let (before, events) = (s.state_hash(), s.events.len());
    assert_eq!(s.apply_ok(who, command.clone()), *reply, "{command:?}");
    assert_eq!((s.state_hash(), s.events.len()), (before, events), "{command:?}");
}

fn enqueue(id: &str) -> ContactCommand {
    ContactCommand::Enqueue(call(id, "billing"))
}

#[test]
fn call_commands_are_idempotent_even_after_close() {
    let mut s = scene();
    let mut original = vec![submit_twice(&mut s, "edge-kyiv", enqueue("c1"))];
    let (id, token) = (contact("c1"), s.token("c1"));
    let c = || id.clone();
    original.push(submit_twice(&mut s, "anna", WorkCommand::Accept { contact: c(), token }));
    original.push(submit_twice(
        &mut s,
        "edge-kyiv",
        ContactCommand::Bridged { contact: c(), token },
    ));
    let (consult, to) = (contact("ask"), to_agent("boris"));
    original.push(submit_twice(
        &mut s,
        "anna",
        WorkCommand::Consult { contact: c(), token, consult, to },
    ));
    submit_twice(&mut s, "anna", WorkCommand::Hold { contact: c(), token });
    submit_twice(&mut s, "anna", WorkCommand::Retrieve { contact: c(), token });
    original.push(submit_twice(&mut s, "anna", WorkCommand::End { contact: c(), token }));
    original.push(submit_twice(&mut s, "edge-kyiv", ContactCommand::HangUp { contact: c() }));
    original.iter().for_each(|original| assert_idempotent(&mut s, original));
    let complete = WorkCommand::Complete { contact: c(), token, disposition: None, resolved: None };
    original.push(submit_twice(&mut s, "anna", complete));
    assert_eq!(s.state("c1"), "closed");
    s.advance(Millis::minutes(4));
    original.iter().for_each(|original| assert_idempotent(&mut s, original));
}

#[test]
fn ending_an_offer_is_idempotent_while_contact_is_live() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    let (id, token) = (contact("c1"), s.token("c1"));
    let declined =
        submit_twice(&mut s, "anna", WorkCommand::Decline { contact: id.clone(), token });
    let second = s.token("c1");
    s.accept("c1");
    let failed = ContactCommand::BridgeFailed { contact: id.clone(), token: second };
    let failed = submit_twice(&mut s, "edge-kyiv", failed);
    s.advance(seconds(60));
    let third = s.token("c1");
    s.connect("c1");
    let who = s.with("c1").unwrap();
    let to = to_queue("billing");
    let transfer = WorkCommand::Transfer { contact: id, token: third, to };
    let transferred = submit_twice(&mut s, &who, transfer);
    for original in [declined, failed, transferred] {
        assert_idempotent(&mut s, &original);
    }
}

#[test]
fn ended_offers_are_forgotten_once_contact_closes() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    let (c1, first) = (contact("c1"), s.token("c1"));
    s.decline("c1");
    let second = s.token("c1");
    s.accept("c1");
    s.fail_bridge("c1");
    s.hang_up("c1", "kyiv");
    let decline = WorkCommand::Decline { contact: c1.clone(), token: first };
    let failed = ContactCommand::BridgeFailed { contact: c1.clone(), token: second };
    let closed = |id: &ContactId| {
        let now = ContactNow::Closed;
        Rejection::StaleToken { contact: id.clone(), now }
    };
    assert_eq!(s.refused("anna", decline), closed(&c1));
    assert_eq!(s.refused("edge-kyiv", failed), closed(&c1));
    assert_eq!(closed(&c1).code(), "stale-token");
    // This also applies to the offer that was current when the contact closed.
    s.call("c2", "billing", "kyiv");
    let (c2, token) = (contact("c2"), s.token("c2"));
    let who = s.with("c2").unwrap();
    s.connect("c2");
    s.complete("c2");
    assert_eq!(s.refused(&who, WorkCommand::Decline { contact: c2.clone(), token }), closed(&c2));
    let failed = ContactCommand::BridgeFailed { contact: c2.clone(), token };
    assert_eq!(s.refused("edge-kyiv", failed), closed(&c2));
}

#[test]
fn consult_is_idempotent_after_transfer() {
    let mut s = scene();
    s.put_queue(queue_config("loans"));
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    let (c1, token, who) = (contact("c1"), s.token("c1"), s.with("c1").unwrap());
    let (consult, to) = (contact("ask"), to_queue("loans"));
    let command = WorkCommand::Consult { contact: c1.clone(), token, consult, to };
    let original = submit_twice(&mut s, &who, command);
    s.transfer("c1", to_queue("loans"));
    assert_idempotent(&mut s, &original);
    let (consult, to) = (contact("another"), to_queue("loans"));
    let late = WorkCommand::Consult { contact: c1, token, consult, to };
    assert_eq!(s.refused(&who, late).code(), "stale-token");
}

#[test]
fn rejected_enqueue_is_rejected_again_on_retry() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { length_max: 1, ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    let original = submit_twice(&mut s, "edge-kyiv", enqueue("c2"));
    assert!(matches!(original.2, Reply::TurnedAway { .. }));
    s.hang_up("c1", "kyiv");
    assert_idempotent(&mut s, &original);
}

#[test]
fn repeated_callback_request_creates_one_callback() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    let not_before = Some(acd::time::LogTime(s.now + 60_000));
    let command = ContactCommand::RequestCallback { contact: contact("c1"), not_before };
    submit_twice(&mut s, "edge-kyiv", command);
}

#[test]
fn hang_up_is_idempotent_after_abandon() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    submit_twice(&mut s, "edge-kyiv", ContactCommand::HangUp { contact: contact("c1") });
}

#[test]
fn enqueue_retry_tolerates_different_crm_data() {
    let build = |priority, asked_for| Enqueue {
        priority: Priority::new(priority).unwrap(),
        asked_for,
        ..call("c1", "billing")
    };
    let mut s = scene();
    let first = s.apply_ok("edge-kyiv", ContactCommand::Enqueue(build(9, Some(7))));
    let again = |s: &mut Scene, what| s.apply_ok("edge-kyiv", ContactCommand::Enqueue(what));
    assert_eq!(again(&mut s, build(0, Some(7))), first);
    assert_eq!(s.contact("c1").priority.get(), 9, "the value is unchanged");
    for other in [build(9, Some(8)), build(9, None)] {
        let refused = s.refused("edge-kyiv", ContactCommand::Enqueue(other));
        assert_eq!(refused.code(), "contact-id-reused");
    }

    // A binary that supports only this feature level does not read the hash.
    let mut s = Scene::at_level(2);
    s.put_queue(queue_config("billing"));
    let first = s.apply_ok("edge-kyiv", ContactCommand::Enqueue(build(9, Some(7))));
    assert_eq!(again(&mut s, build(9, None)), first);
    let refused = s.refused("edge-kyiv", ContactCommand::Enqueue(build(0, Some(7))));
    assert_eq!(refused.code(), "contact-id-reused");
}

#[test]
fn attach_and_detach_are_idempotent() {
    let mut s = scene();
    let (ingress, node) = (principal("edge-kyiv"), Scene::node_of("kyiv"));
    let attach = ContactCommand::Attach { ingress: ingress.clone(), node };
    submit_twice(&mut s, "edge-kyiv", attach);
    submit_twice(&mut s, "node-1", ContactCommand::Detach { ingress, node });
}

#[test]
fn closed_contacts_are_forgotten_after_five_minutes() {
    let mut s = scene();
    s.call("c1", "billing", "kyiv");
    s.hang_up("c1", "kyiv");
    s.advance(Millis::minutes(5));
    let hang_up = ContactCommand::HangUp { contact: contact("c1") };
    s.apply_ok("edge-kyiv", hang_up.clone());
    s.advance(Millis(1));
    assert_eq!(s.refused("edge-kyiv", hang_up).code(), "unknown");
    let new = Enqueue { attributes: Default::default(), ..call("c1", "billing") };
    s.enqueue(new, "lviv");
    assert_eq!(s.state("c1"), "offered", "a new contact with an old id");
}

#[test]
fn contact_id_expires_after_five_minutes_without_ticks() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    s.hang_up("c1", "kyiv");
    s.now += Millis::hours(1).0;
    // No tick in between: the first entry of the hour is this one.
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued", "an acknowledged contact is enqueued");
}
