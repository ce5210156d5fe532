//! Waiting contacts: maximum wait, overflow and callbacks.

use acd::channel::Channel;
use acd::command::{ConfigCommand, ContactCommand, Enqueue};
use acd::config::{Overflow, QueueConfig};
use acd::event::{ContactEvent, OfferEnd, OverflowCause};
use acd::record::{Outcome, RejectReason};
use acd::reply::Reply;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Returns a queue configuration with a maximum wait of one minute, after which `overflow` applies.
fn with_max_wait(overflow: Overflow) -> QueueConfig {
    QueueConfig { wait_max: seconds(60), overflow, ..queue_config("billing") }
}

/// Returns the configuration of a queue that holds at most one waiting contact. `overflow` applies
/// to further contacts.
fn with_max_length(overflow: Overflow) -> QueueConfig {
    QueueConfig { length_max: 1, overflow, ..queue_config("billing") }
}

fn callback_at(id: &str, at: u64) -> Enqueue {
    Enqueue { not_before: Some(LogTime(at)), ..on_channel(Channel::Callback, id, "billing") }
}

// -- Abandons -------------------------------------------------------------------------------------

#[test]
fn customer_can_abandon_at_any_stage_before_answer() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("queued", "billing", "kyiv");
    s.hang_up("queued", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("offered", "billing", "kyiv");
    s.hang_up("offered", "kyiv");
    s.call("accepted", "billing", "kyiv");
    s.accept("accepted");
    s.hang_up("accepted", "kyiv");
    for id in ["queued", "offered", "accepted"] {
        assert_eq!(s.record(id).outcome, Outcome::Abandoned, "{id}");
        assert_eq!(s.record(id).agent, None, "{id}: no agent answered");
    }
    assert_eq!(s.offer_ends("accepted"), [OfferEnd::Abandoned]);
    s.call("next", "billing", "kyiv");
    assert_eq!(s.state("next"), "offered", "the agent is available again");
}

// -- Maximum wait ---------------------------------------------------------------------------------

#[test]
fn contact_is_rejected_after_maximum_wait() {
    let mut s = Scene::new();
    s.put_queue(with_max_wait(Overflow::Reject));
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(59_999));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.record("c1").outcome, Outcome::WaitedTooLong);
}

#[test]
fn maximum_wait_is_deferred_during_offer() {
    let mut s = Scene::new();
    s.put_queue(with_max_wait(Overflow::Reject));
    s.call("declined", "billing", "kyiv");
    s.call("answered", "billing", "kyiv");
    s.advance(seconds(50));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.advance(seconds(15));
    assert_eq!((s.state("declined"), s.state("answered")), ("offered", "offered"));
    s.connect("answered");
    s.decline("declined");
    assert_eq!(s.record("declined").outcome, Outcome::WaitedTooLong);
    s.complete("answered");
    assert_eq!(s.record("answered").outcome, Outcome::Handled);
}

#[test]
fn overflow_to_another_queue_keeps_arrival_time() {
    let mut s = Scene::new();
    s.put_queue(queue_config("general"));
    s.put_queue(with_max_wait(Overflow::Queue(queue("general"))));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(30));
    s.call("c2", "general", "kyiv");
    s.advance(seconds(30));
    let overflowed = ContactEvent::Overflowed {
        from: queue("billing"),
        to: queue("general"),
        cause: OverflowCause::WaitedTooLong,
    };
    assert!(s.history("c1").contains(&&overflowed));
    s.add_ready_agent("anna", "kyiv", &[("general", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the earliest arrival is served first");
}

#[test]
fn overflow_to_callback_keeps_queue_position() {
    let mut s = Scene::new();
    s.put_queue(with_max_wait(Overflow::Callback));
    s.call("c1", "billing", "kyiv");
    let place = s.contact("c1").place();
    s.advance(seconds(60));
    assert_eq!((s.state("c1"), s.contact("c1").channel), ("queued", Channel::Callback));
    assert_eq!(s.contact("c1").place(), place);
    s.advance(Millis::hours(1));
    assert_eq!(s.state("c1"), "queued", "a callback keeps waiting");
}

// -- Full and closed queues -----------------------------------------------------------------------

#[test]
fn full_queue_rejects_overflows_or_calls_back() {
    for (overflow, state) in [
        (Overflow::Reject, "closed"),
        (Overflow::Queue(queue("general")), "queued"),
        (Overflow::Callback, "queued"),
    ] {
        let mut s = Scene::new();
        s.put_queue(queue_config("general"));
        s.put_queue(with_max_length(overflow.clone()));
        s.call("c1", "billing", "kyiv");
        let reply = s.apply_ok("edge-kyiv", ContactCommand::Enqueue(call("c2", "billing")));
        assert_eq!(s.state("c2"), state, "{overflow:?}");
        match overflow {
            Overflow::Reject => {
                assert_eq!(reply, Reply::TurnedAway { why: RejectReason::Full });
                assert_eq!(s.record("c2").outcome, Outcome::TurnedAwayFull);
            }
            Overflow::Queue(_) => {
                assert_eq!(s.centre.queue(&queue("general")).unwrap().length(), 1)
            }
            Overflow::Callback => assert_eq!(s.contact("c2").channel, Channel::Callback),
        }
    }
}

#[test]
fn transferred_contact_bypasses_queue_length_limit() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { length_max: 2, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    s.call("c3", "billing", "kyiv");
    s.transfer("c1", to_queue("billing"));
    assert!(["queued", "offered"].contains(&s.state("c1")));
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 3);
}

#[test]
fn closed_queue_applies_its_overflow_policy() {
    for closed in [Overflow::Reject, Overflow::Queue(queue("general")), Overflow::Callback] {
        let mut s = Scene::new();
        s.put_queue(queue_config("general"));
        s.put_queue(QueueConfig { closed: closed.clone(), ..queue_config("billing") });
        let until = LogTime(s.now).plus(seconds(60));
        let (queue_id, flush, expected) = (queue("billing"), false, None);
        s.apply_ok("olena", ConfigCommand::CloseQueue { queue: queue_id, until, flush, expected });
        let reply = s.apply_ok("edge-kyiv", ContactCommand::Enqueue(call("c1", "billing")));
        match closed {
            Overflow::Reject => {
                assert_eq!(reply, Reply::TurnedAway { why: RejectReason::Closed });
            }
            Overflow::Queue(to) => assert_eq!(s.centre.queue(&to).unwrap().length(), 1),
            Overflow::Callback => assert_eq!(s.contact("c1").channel, Channel::Callback),
        }
    }
}

// -- Callbacks ------------------------------------------------------------------------------------

#[test]
fn requested_callback_keeps_queue_position() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(1));
    s.call("c2", "billing", "kyiv");
    let command = ContactCommand::RequestCallback { contact: contact("c1"), not_before: None };
    s.apply_ok("edge-kyiv", command);
    assert_eq!(s.contact("c1").channel, Channel::Callback);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    s.accept("c1");
    assert_eq!(s.state("c1"), "accepted", "the call still has to be placed");
}

#[test]
fn callback_request_withdraws_pending_offer() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let not_before = Some(LogTime(s.now).plus(seconds(600)));
    let command = ContactCommand::RequestCallback { contact: contact("c1"), not_before };
    s.apply_ok("edge-kyiv", command);
    assert_eq!((s.state("c1"), s.offer_ends("c1")), ("scheduled", vec![OfferEnd::Withdrawn]));
}

#[test]
fn scheduled_callback_starts_waiting_when_due() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let at = s.now + 600_000;
    s.enqueue(callback_at("c1", at), "kyiv");
    assert_eq!(s.state("c1"), "scheduled");
    s.advance(Millis(599_999));
    assert_eq!(s.state("c1"), "scheduled");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn customer_can_cancel_scheduled_callback() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.enqueue(callback_at("c1", s.now + 600_000), "kyiv");
    s.hang_up("c1", "kyiv");
    assert_eq!(s.record("c1").outcome, Outcome::Abandoned);
}

// -- Supervisors ----------------------------------------------------------------------------------

#[test]
fn moved_contact_keeps_arrival_time() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(1));
    s.call("c2", "loans", "kyiv");
    s.apply_ok("olena", ContactCommand::Move { contact: contact("c1"), to: queue("loans") });
    s.add_ready_agent("anna", "kyiv", &[("loans", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn supervisor_can_remove_waiting_contact() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    s.apply_ok("olena", ContactCommand::Remove { contact: contact("c1") });
    assert_eq!(s.record("c1").outcome, Outcome::Removed);
}

#[test]
fn scheduled_callbacks_do_not_count_towards_queue_length() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { length_max: 1, ..queue_config("billing") });
    for n in 0..3 {
        let not_before = Some(LogTime(MORNING_MS).plus(Millis::days(1)));
        let callback = on_channel(Channel::Callback, &format!("later-{n}"), "billing");
        s.enqueue(Enqueue { not_before, ..callback }, "kyiv");
    }
    s.call("now", "billing", "kyiv");
    assert_eq!(s.state("now"), "queued");
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().length(), 1);
}

#[test]
fn contact_that_never_bridges_stops_being_offered() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for n in 0..5 {
        s.add_ready_agent(&format!("a{n}"), "kyiv", &[("billing", 1)]);
    }
    s.call("c1", "billing", "kyiv");
    for _ in 0..3 {
        s.accept("c1");
        s.advance(seconds(30));
    }
    assert_eq!(s.state("c1"), "stranded");
    assert_eq!(s.reattach("edge-kyiv", &["c1"]), [acd::reply::Verdict::Waiting]);
    assert_eq!(s.state("c1"), "offered", "the contact's ingress claimed it");
}
