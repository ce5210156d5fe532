//! Routing steps: the pool of eligible agents widens the longer a contact waits.

use acd::config::{QueueConfig, SkillLevel, Step};
use acd::event::ContactEvent;
use acd::time::Millis;

use crate::scene::*;

fn scene_with(steps: Vec<Step>) -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("loans"));
    s.put_queue(QueueConfig { steps, ..queue_config("billing") });
    s
}

/// Returns routing steps that allow only agents in Lviv for ten seconds, then agents at all sites.
fn lviv_first() -> Vec<Step> {
    vec![Step { sites: vec![site("lviv")], ..step_at(0) }, step_at(10)]
}

#[test]
fn step_starts_after_its_delay() {
    let mut s = scene_with(lviv_first());
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(9_999));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn earlier_step_takes_precedence_over_grade() {
    let mut s = scene_with(lviv_first());
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(20));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "alone");
    s.add_ready_agent("boris", "lviv", &[("billing", 9)]);
    s.decline("c1");
    assert_eq!((s.with("c1").as_deref(), s.reason("c1").step), (Some("boris"), 0));
    s.decline("c1");
    assert_eq!(s.state("c1"), "queued");
    s.add_ready_agent("clara", "kyiv", &[("billing", 1)]);
    assert_eq!((s.with("c1").as_deref(), s.reason("c1").step), (Some("clara"), 1));
}

#[test]
fn later_step_can_waive_required_skill() {
    let french = requires(&[("french", 5)]);
    let mut s = Scene::new();
    s.put_skill("french");
    let steps = vec![Step { skills: french, ..step_at(0) }, step_at(10)];
    s.put_queue(QueueConfig { steps, ..queue_config("billing") });
    let mut anna = roster_entry("anna", "kyiv", &[("billing", 1)]);
    anna.skills = vec![(skill("french"), SkillLevel::new(4).unwrap())];
    s.add_ready_agent_with(anna);
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued", "the skill level is too low");
    s.advance(seconds(10));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn agents_of_extra_queues_use_their_grade_there() {
    let steps = vec![step_at(0), Step { extra_queues: vec![queue("loans")], ..step_at(10) }];
    let mut s = scene_with(steps);
    s.add_ready_agent("anna", "kyiv", &[("loans", 3)]);
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
    s.advance(seconds(10));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    assert_eq!((s.reason("c1").step, s.reason("c1").grade), (1, grade(3)));
}

#[test]
fn head_start_advances_queue_position_and_emits_event() {
    let steps = vec![step_at(0), Step { head_start: seconds(60), ..step_at(10) }];
    let mut s = scene_with(steps);
    s.call("other", "loans", "kyiv");
    s.advance(seconds(5));
    s.call("c1", "billing", "kyiv");
    let from = s.contact("c1").effective;
    s.advance(seconds(10));
    let to = from - 60_000;
    assert_eq!(s.contact("c1").effective, to);
    let changed = ContactEvent::PlaceChanged { from, to, step: 1 };
    assert!(s.history("c1").contains(&&changed));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("loans", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "served ahead of the earlier contact");
}

#[test]
fn head_start_is_applied_once() {
    let steps = vec![step_at(0), Step { head_start: seconds(60), ..step_at(10) }, step_at(20)];
    let mut s = scene_with(steps);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let from = s.contact("c1").effective;
    s.advance(seconds(15));
    s.decline("c1");
    s.advance(seconds(30));
    s.advance(seconds(60));
    assert_eq!(s.contact("c1").effective, from - 60_000);
}

/// Tests that time spent ringing counts towards a routing step: with steps of 10 s, a contact that
/// is offered at 3 s and rings until 8 s returns to the first step with 2 s left.
#[test]
fn time_spent_in_an_offer_counts_towards_the_step() {
    let offer_timeout = seconds(5);
    let mut s = Scene::new();
    let steps = vec![Step { sites: vec![site("lviv")], ..step_at(0) }, step_at(10)];
    s.put_queue(QueueConfig { steps, offer_timeout, ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(3));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    s.advance(seconds(5));
    assert_eq!((s.state("c1"), s.contact("c1").step), ("queued", 0));
    s.advance(Millis(1_999));
    assert_eq!((s.state("c1"), s.contact("c1").step), ("queued", 0));
    s.advance(Millis(1));
    assert_eq!((s.with("c1").as_deref(), s.contact("c1").step), (Some("boris"), 1));
}

#[test]
fn step_due_during_offer_applies_on_requeue() {
    let mut s = scene_with(lviv_first());
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(12));
    assert_eq!((s.with("c1").as_deref(), s.contact("c1").step), (Some("anna"), 0));
    s.decline("c1");
    assert_eq!((s.with("c1").as_deref(), s.reason("c1").step), (Some("boris"), 1));
}

#[test]
fn changed_steps_apply_to_waiting_contacts_immediately() {
    let mut s = scene_with(lviv_first());
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(5));
    let mut steps = lviv_first();
    steps[1].after = seconds(3);
    s.put_queue(QueueConfig { steps, ..queue_config("billing") });
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn removing_steps_moves_waiting_contacts_to_last_step() {
    let mut s = scene_with(vec![step_at(0), step_at(10), step_at(20)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(25));
    assert_eq!(s.contact("c1").step, 2);
    let place = s.contact("c1").place();
    s.put_queue(QueueConfig { steps: lviv_first(), ..queue_config("billing") });
    assert_eq!((s.contact("c1").step, s.contact("c1").place()), (1, place));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}
