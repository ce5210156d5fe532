//! Tests of preferred agents: the customer's last agent, or one requested by name.

use acd::command::Enqueue;
use acd::config::QueueConfig;
use acd::event::ContactEvent;
use acd::time::Millis;

use crate::scene::*;

/// Creates a test centre with two agents, of whom Anna has been idle for longer than Boris.
fn anna_and_boris() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: Millis::ZERO, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    s
}

/// Creates a test centre in which the agent Boris is talking and the agent Anna is available.
fn boris_talking() -> Scene {
    let mut s = anna_and_boris();
    s.enqueue(preferring("boris", "his", None), "kyiv");
    s.connect("his");
    s
}

fn preferring(who: &str, id: &str, wait: Option<Millis>) -> Enqueue {
    Enqueue { preferred: Some(agent(who)), preferred_wait: wait, ..call(id, "billing") }
}

#[test]
fn available_preferred_agent_beats_longest_idle() {
    let mut s = anna_and_boris();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
    assert!(s.reason("c1").preferred);
}

#[test]
fn available_preferred_agent_is_chosen_with_zero_wait() {
    let mut s = anna_and_boris();
    s.enqueue(preferring("boris", "c1", Some(Millis::ZERO)), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
}

#[test]
fn busy_preferred_agent_is_awaited_until_timeout() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", Some(seconds(10))), "kyiv");
    s.advance(Millis(9_999));
    assert_eq!(s.state("c1"), "queued", "the contact waits although Anna is available");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    let given_up = ContactEvent::PreferredGivenUp { agent: agent("boris") };
    assert!(s.history("c1").contains(&&given_up));
}

#[test]
fn preferred_wait_defaults_to_queue_setting() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    s.advance(Millis(29_999));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn zero_wait_skips_busy_preferred_agent() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", Some(Millis::ZERO)), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn preferred_agent_freed_in_time_gets_offer() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    s.advance(seconds(10));
    s.complete("his");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
}

#[test]
fn contact_with_preferred_agent_keeps_queue_order() {
    let mut s = boris_talking();
    s.not_ready("anna", "lunch");
    s.call("first", "billing", "kyiv");
    s.enqueue(preferring("boris", "second", None), "kyiv");
    s.complete("his");
    assert_eq!(s.with("first").as_deref(), Some("boris"));
    assert_eq!(s.state("second"), "queued");
}

#[test]
fn not_ready_preferred_agent_is_not_awaited() {
    let mut s = anna_and_boris();
    s.not_ready("boris", "lunch");
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn wait_ends_when_preferred_agent_requests_break() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    s.not_ready("boris", "lunch");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn wait_ends_when_preferred_agent_is_lost() {
    let mut s = boris_talking();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    s.lose_session("boris");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn declining_preferred_agent_is_not_offered_again() {
    let mut s = anna_and_boris();
    s.enqueue(preferring("boris", "c1", None), "kyiv");
    s.decline("c1");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn preferred_agent_need_not_serve_queue() {
    let mut s = anna_and_boris();
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("clara", "kyiv", &[("loans", 1)]);
    s.enqueue(preferring("clara", "c1", None), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("clara"));
}

#[test]
fn direct_transfer_respects_capacity() {
    let mut s = boris_talking();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.transfer("c1", to_agent("boris"));
    assert_eq!(s.state("c1"), "queued");
    assert_eq!(s.with("his").as_deref(), Some("boris"));
}
