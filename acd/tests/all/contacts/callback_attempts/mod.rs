//! Tests of callbacks with a disconnected ingress, failed attempts and connected customers.

mod other_sites;

use acd::channel::{Channel, Channels};
use acd::command::{BridgeFailure, ClusterCommand, ConfigCommand, ContactCommand, WorkCommand};
use acd::config::{Overflow, QueueConfig};
use acd::event::OfferEnd;
use acd::record::Outcome;
use acd::time::Millis;

use crate::contacts::callbacks::{fail, in_office, put_office_hours, request_callback};
use crate::scene::*;

/// Creates a test centre in which a customer who was called back is talking to the agent Anna, and
/// the queue has since closed.
fn scene_with_connected_callback(when_closed: Overflow) -> Scene {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    s.put_queue(QueueConfig { wrap_up: Millis::ZERO, ..in_office("office", when_closed) });
    s.call("cust", "office", "kyiv");
    request_callback(&mut s, "cust");
    s.hang_up("cust", "kyiv");
    s.advance(seconds(3_500));
    s.add_ready_agent("anna", "kyiv", &[("office", 1)]);
    s.connect("cust");
    s.advance(seconds(200));
    s
}

#[test]
fn callback_survives_long_ingress_outage() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    s.call("waits", "billing", "kyiv");
    request_callback(&mut s, "waits");
    s.hang_up("waits", "kyiv");
    let later = acd::time::LogTime(s.now + 60_000);
    let request = on_channel(Channel::Callback, "later", "billing");
    s.enqueue(acd::command::Enqueue { not_before: Some(later), ..request }, "kyiv");
    s.detach("edge-kyiv", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.advance(Millis::days(3));
    assert_eq!(
        (s.state("waits"), s.state("later")),
        ("stranded", "stranded"),
        "no ingress can place the calls"
    );
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(
        (s.state("waits"), s.state("later")),
        ("offered", "queued"),
        "no ingress claims the callbacks"
    );
    // Any command from the ingress shows that it is connected.
    s.detach("edge-kyiv", "kyiv");
    s.call("next", "billing", "kyiv");
    assert_eq!(s.state("waits"), "offered");
}

#[test]
fn stranded_customer_can_request_callback_before_reattach() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    s.call("c1", "billing", "kyiv");
    s.detach("edge-kyiv", "kyiv");
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.state("c1"), "stranded");
    request_callback(&mut s, "c1");
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn connected_callback_is_treated_as_live_call() {
    let mut s = scene_with_connected_callback(Overflow::Reject);
    s.add_ready_agent("petro", "kyiv", &[("office", 1)]);
    s.consult("cust", "ask", to_agent("petro"));
    assert_eq!(
        s.with("ask").as_deref(),
        Some("petro"),
        "a consultation does not wait for opening hours"
    );
    s.hang_up("ask", "kyiv");
    s.transfer("cust", to_agent("petro"));
    assert_eq!(s.with("cust").as_deref(), Some("petro"));
    s.connect("cust");
    s.complete("cust");
    assert_eq!(s.record("cust").channel, Channel::Callback);
}

#[test]
fn connected_callback_hanging_up_in_queue_is_abandoned() {
    let mut s = scene_with_connected_callback(Overflow::Reject);
    s.put_queue(queue_config("night"));
    s.transfer("cust", to_queue("night"));
    s.advance(seconds(20));
    s.hang_up("cust", "kyiv");
    assert_eq!(s.record("cust").outcome, Outcome::Abandoned);
    assert_eq!(s.centre.queue(&queue("night")).unwrap().metrics.today.abandoned, 1);
}

#[test]
fn callback_transferred_to_closed_queue_is_rescheduled() {
    let mut s = scene_with_connected_callback(Overflow::Callback);
    s.put_queue(in_office("calls", Overflow::Callback));
    s.transfer("cust", to_queue("calls"));
    s.hang_up("cust", "kyiv");
    assert_eq!(s.state("cust"), "scheduled");
}

#[test]
fn failed_attempt_counts_however_it_is_reported() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for id in ["a1", "a2", "a3", "a4"] {
        s.add_ready_agent(id, "kyiv", &[("billing", 1)]);
    }
    s.enqueue(on_channel(Channel::Callback, "c1", "billing"), "kyiv");
    let attempts = |s: &Scene| s.contact("c1").callback().attempts;
    // No trunk channel is free. That does not count as an attempt, and trying the next agent would
    // not help.
    s.accept("c1");
    fail(&mut s, "c1", BridgeFailure::NoLine);
    assert_eq!((s.state("c1"), attempts(&s)), ("scheduled", 0));
    s.advance(Millis::minutes(1));
    // The call rings beyond the connect timeout.
    s.accept("c1");
    let token = s.token("c1");
    s.advance(seconds(30));
    assert_eq!(
        (s.state("c1"), attempts(&s)),
        ("scheduled", 0),
        "the call may never have been placed"
    );
    let in_vain = |token| {
        let (contact, why) = (contact("c1"), BridgeFailure::CustomerNoAnswer);
        ContactCommand::BridgeFailedBecause { contact, token, why }
    };
    for _ in 0..2 {
        s.apply_ok("edge-kyiv", in_vain(token));
        assert_eq!(attempts(&s), 1, "the attempt is counted once");
    }
    // An ingress that gives no reason for the failure.
    s.advance(Millis::minutes(30));
    s.accept("c1");
    s.fail_bridge("c1");
    assert_eq!((s.state("c1"), attempts(&s)), ("scheduled", 2));
    s.advance(Millis::minutes(30));
    s.accept("c1");
    let token = s.token("c1");
    s.advance(seconds(30));
    s.apply_ok("edge-kyiv", in_vain(token));
    assert_eq!(s.record("c1").outcome, Outcome::Unreached);
    let ends = [OfferEnd::BridgeFailed, OfferEnd::BridgeTimeout];
    assert_eq!(s.offer_ends("c1"), [ends, ends].concat());
}

#[test]
fn connect_timeout_without_report_uses_no_attempt() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(on_channel(Channel::Callback, "c1", "billing"), "kyiv");
    for _ in 0..5 {
        s.accept("c1");
        s.advance(seconds(30));
        assert_eq!((s.state("c1"), s.contact("c1").callback().attempts), ("scheduled", 0));
        s.advance(Millis::minutes(30));
    }
    s.connect("c1");
}

#[test]
fn callback_goes_to_next_agent_when_phone_is_off() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(on_channel(Channel::Callback, "c1", "billing"), "kyiv");
    s.add_ready_agent("petro", "kyiv", &[("billing", 1)]);
    s.accept("c1");
    let (contact, token, why) = (contact("c1"), s.token("c1"), BridgeFailure::AgentPhoneOff);
    s.advance(seconds(30));
    assert_eq!(s.state("c1"), "scheduled", "no failure reason is reported yet");
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
    assert_eq!((s.with("c1").as_deref(), s.contact("c1").callback().attempts), (Some("petro"), 0));
}

#[test]
fn connected_callback_is_accepted_by_voice_queue() {
    let mut s = scene_with_connected_callback(Overflow::Reject);
    s.put_queue(QueueConfig { channels: Channels::of(&[Channel::Voice]), ..queue_config("calls") });
    s.add_ready_agent("petro", "kyiv", &[("calls", 1)]);
    s.consult("cust", "ask", to_queue("calls"));
    s.hang_up("ask", "kyiv");
    s.transfer("cust", to_queue("calls"));
    s.connect("cust");
    s.consult("cust", "again", to_agent("anna"));
}

#[test]
fn stranded_callbacks_survive_upgrade() {
    let mut s = Scene::at_level(2);
    s.put_queue(queue_config("billing"));
    s.attach("edge-kyiv", "kyiv");
    s.enqueue(on_channel(Channel::Callback, "c1", "billing"), "kyiv");
    s.detach("edge-kyiv", "kyiv");
    assert_eq!(s.state("c1"), "stranded");
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 3 });
    s.advance(Millis::days(3));
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.state("c1"), "queued");
}

#[test]
fn callback_policy_applies_when_overflow_queue_is_closed_too() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    s.put_queue(in_office("next", Overflow::Reject));
    let overflow = Overflow::Queue(queue("next"));
    let config = in_office("first", Overflow::Callback);
    s.put_queue(QueueConfig { overflow, wait_max: seconds(600), ..config });
    s.advance(seconds(3_500));
    s.call("c1", "first", "kyiv");
    s.advance(seconds(600));
    assert_eq!((s.contact("c1").channel, s.state("c1")), (Channel::Callback, "scheduled"));
}

#[test]
fn transfer_after_closing_reaches_colleague_or_follows_closed_policy() {
    for (closed, ends) in [(Overflow::Reject, "closed"), (Overflow::Callback, "scheduled")] {
        let mut s = scene_with_connected_callback(closed.clone());
        s.add_ready_agent("petro", "kyiv", &[("office", 1)]);
        s.add_ready_agent("olha", "kyiv", &[("office", 1)]);
        s.not_ready("olha", "home");
        if closed == Overflow::Reject {
            let (contact, token, to) = (contact("cust"), s.token("cust"), to_agent("olha"));
            let refused = s.refused("anna", WorkCommand::Transfer { contact, token, to });
            assert_eq!(refused.code(), "queue-closed", "a closed queue rejects the callback");
        }
        s.not_ready("anna", "home");
        s.transfer("cust", to_agent("petro"));
        assert_eq!(s.with("cust").as_deref(), Some("petro"));
        s.advance(seconds(20));
        assert_eq!(s.state("cust"), "queued", "the agent misses the offer");
        s.advance(seconds(30));
        assert_eq!(s.state("cust"), ends);
    }
}

#[test]
fn consulted_colleague_takes_customer_after_closing() {
    let mut s = scene_with_connected_callback(Overflow::Reject);
    s.add_ready_agent("petro", "kyiv", &[("office", 1)]);
    s.consult("cust", "ask", to_agent("petro"));
    assert_eq!((s.with("ask").as_deref(), s.state("ask")), (Some("petro"), "offered"));
    s.transfer("cust", to_agent("petro"));
    assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "offered"));
}

#[test]
fn untaken_written_contact_waits_until_queue_opens() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    let config = in_office("office", Overflow::Reject);
    s.put_queue(QueueConfig { channels: all_channels(), ..config });
    s.add_ready_agent("anna", "kyiv", &[("office", 1)]);
    s.enqueue(on_channel(Channel::Email, "mail", "office"), "kyiv");
    s.connect_chat("mail");
    s.advance(Millis::hours(2));
    s.add_ready_agent("petro", "kyiv", &[("office", 1)]);
    s.not_ready("anna", "home");
    s.transfer("mail", to_agent("petro"));
    assert_eq!(s.with("mail").as_deref(), Some("petro"));
    s.decline("mail");
    s.not_ready("petro", "home");
    s.advance(Millis::hours(20));
    assert_eq!(s.state("mail"), "queued");
}

#[test]
fn successor_that_would_strand_contacts_is_rejected() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    s.put_queue(queue_config("old"));
    s.put_queue(in_office("rejects", Overflow::Reject));
    s.put_queue(in_office("calls", Overflow::Callback));
    s.advance(Millis::hours(2));
    s.call("c1", "old", "kyiv");
    let delete = |successor| ConfigCommand::DeleteQueue {
        queue: queue("old"),
        successor: Some(queue(successor)),
        expected: None,
    };
    assert_eq!(s.refused("olena", delete("rejects")).code(), "queue-closed");
    s.apply_ok("olena", delete("calls"));
    assert_eq!((s.contact("c1").channel, s.state("c1")), (Channel::Callback, "scheduled"));
}

#[test]
fn callback_can_be_requested_while_queue_is_closed() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    s.put_queue(in_office("office", Overflow::Reject));
    s.advance(Millis::hours(2));
    s.enqueue(on_channel(Channel::Callback, "c1", "office"), "kyiv");
    assert_eq!(s.state("c1"), "scheduled");
    s.advance(Millis::hours(22));
    assert_eq!(s.state("c1"), "queued", "the queue opens");
}
