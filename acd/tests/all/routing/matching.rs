//! Tests of matching: choosing an agent for a contact, and a contact for an agent.

use acd::command::{Enqueue, SiteCommand};
use acd::config::{AgentConfig, HeadStart, Priority, QueueConfig, SkillLevel, Step, Strategy};
use acd::event::ContactEvent;
use acd::time::Millis;

use crate::scene::*;

fn level(n: u32) -> SkillLevel {
    SkillLevel::new(n).unwrap()
}

fn priority(n: u32) -> Priority {
    Priority::new(n).unwrap()
}

/// Creates a centre with the given queue.
fn scene_with(config: QueueConfig) -> Scene {
    let mut s = Scene::new();
    s.put_queue(config);
    s
}

/// Creates a centre with one queue that uses `strategy` and has no wrap-up.
fn scene_with_strategy(strategy: Strategy) -> Scene {
    scene_with(QueueConfig { strategy, wrap_up: Millis::ZERO, ..queue_config("billing") })
}

/// Adds a ready agent in Kyiv with the skill `french` at level `n`.
fn add_french_speaker(s: &mut Scene, id: &str, n: u32) {
    let skills = vec![(skill("french"), level(n))];
    s.add_ready_agent_with(AgentConfig { skills, ..roster_entry(id, "kyiv", &[("billing", 1)]) });
}

/// Enqueues, answers and completes a call of `talk_s` seconds, and returns its agent.
fn serve(s: &mut Scene, id: &str, talk_s: u64) -> String {
    s.call(id, "billing", "kyiv");
    s.connect(id);
    let agent = s.with(id).unwrap();
    s.advance(seconds(talk_s));
    s.complete(id);
    agent
}

// -- Agents: grade, then strategy -----------------------------------------------------------------

#[test]
fn grade_takes_precedence_over_idle_time() {
    let mut s = scene_with(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 2)]);
    s.advance(seconds(100));
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    assert_eq!((s.with("c1").as_deref(), s.reason("c1").grade), (Some("boris"), grade(1)));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
}

#[test]
fn longest_idle_orders_by_time_of_becoming_available() {
    let mut s = scene_with_strategy(Strategy::LongestIdle);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    assert_eq!(serve(&mut s, "c1", 60), "anna");
    assert_eq!(serve(&mut s, "c2", 1), "boris");
    assert_eq!(serve(&mut s, "c3", 1), "anna", "Anna has been idle longer than Boris");
}

#[test]
fn least_occupied_orders_by_todays_occupancy() {
    let mut s = scene_with_strategy(Strategy::LeastOccupied);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    s.advance(seconds(10));
    assert_eq!(serve(&mut s, "c1", 100), "anna");
    assert_eq!(serve(&mut s, "c2", 10), "boris");
    assert_eq!(serve(&mut s, "c3", 10), "boris", "anna has worked more");
}

#[test]
fn most_skilled_orders_by_levels_of_required_skills() {
    let french = requires(&[("french", 3)]);
    let steps = vec![Step { skills: french, ..step_at(0) }];
    let mut s = Scene::new();
    s.put_skill("french");
    let strategy = Strategy::MostSkilled;
    s.put_queue(QueueConfig { steps, strategy, ..queue_config("billing") });
    add_french_speaker(&mut s, "anna", 4);
    add_french_speaker(&mut s, "boris", 9);
    add_french_speaker(&mut s, "clara", 2);
    s.call("c1", "billing", "kyiv");
    assert_eq!((s.with("c1").as_deref(), s.reason("c1").key), (Some("boris"), 9));
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
    s.call("c3", "billing", "kyiv");
    assert_eq!(s.state("c3"), "queued", "Clara's language level is too low");
}

#[test]
fn round_robin_orders_by_last_offer() {
    let mut s = scene_with_strategy(Strategy::RoundRobin);
    for id in ["anna", "boris", "clara"] {
        s.add_ready_agent(id, "kyiv", &[("billing", 1)]);
    }
    let mut turns = Vec::new();
    for n in 0..6u64 {
        // Talk time does not affect the order.
        turns.push(serve(&mut s, &format!("c{n}"), 100 - 10 * n));
    }
    assert_eq!(turns, ["anna", "boris", "clara", "anna", "boris", "clara"]);
}

// -- Contacts: grade, effective arrival, sequence number ------------------------------------------

#[test]
fn freed_agent_serves_better_graded_queue_first() {
    let mut s = scene_with(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.call("old", "billing", "kyiv");
    s.advance(seconds(300));
    s.call("new", "loans", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 2), ("loans", 1)]);
    assert_eq!(s.with("new").as_deref(), Some("anna"));
}

#[test]
fn earlier_arrival_wins_across_queues_of_equal_grade() {
    let mut s = scene_with(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.call("c1", "loans", "kyiv");
    s.advance(Millis(1));
    s.call("c2", "billing", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1), ("loans", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn simultaneous_arrivals_are_ordered_by_sequence_number() {
    let mut s = scene_with(queue_config("billing"));
    for id in ["z", "y", "a"] {
        s.call(id, "billing", "kyiv");
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("z").as_deref(), Some("anna"));
}

#[test]
fn head_start_advances_contact_by_exactly_its_duration() {
    let head_starts = vec![(priority(2), HeadStart::By(seconds(90)))];
    let mut s = scene_with(QueueConfig { head_starts, ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(1));
    s.call("c2", "billing", "kyiv");
    s.advance(Millis(89_999));
    s.enqueue(Enqueue { priority: priority(2), ..call("best", "billing") }, "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the lower number breaks a tie");
    s.add_ready_agent("boris", "kyiv", &[("billing", 1)]);
    assert_eq!(
        s.with("best").as_deref(),
        Some("boris"),
        "the contact ranks as if it arrived 90 s ago"
    );
}

#[test]
fn strict_priority_always_comes_first() {
    let head_starts = vec![(priority(9), HeadStart::Strict)];
    let mut s = scene_with(QueueConfig { head_starts, ..queue_config("billing") });
    s.call("c1", "billing", "kyiv");
    s.advance(Millis::days(30));
    s.enqueue(Enqueue { priority: priority(9), ..call("best", "billing") }, "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    assert_eq!(s.with("best").as_deref(), Some("anna"));
}

#[test]
fn head_start_survives_requeue_and_transfer() {
    let head_starts = vec![(priority(2), HeadStart::By(seconds(90)))];
    let mut s = scene_with(QueueConfig { head_starts, ..queue_config("billing") });
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(Enqueue { priority: priority(2), ..call("c1", "billing") }, "kyiv");
    let place = s.contact("c1").place();
    s.decline("c1");
    assert_eq!(s.contact("c1").place(), place);
    s.advance(seconds(60));
    s.connect("c1");
    s.transfer("c1", to_queue("loans"));
    assert_eq!(s.contact("c1").place(), place);
}

// -- Contact requirements -------------------------------------------------------------------------

#[test]
fn contact_requirements_apply_in_every_step() {
    let mut s =
        scene_with(QueueConfig { steps: vec![step_at(0), step_at(10)], ..queue_config("billing") });
    s.put_skill("french");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.enqueue(
        Enqueue { requirements: requires(&[("french", 5)]), ..call("c1", "billing") },
        "kyiv",
    );
    s.advance(seconds(20));
    assert_eq!(s.state("c1"), "queued");
    add_french_speaker(&mut s, "boris", 4);
    assert_eq!(s.state("c1"), "queued");
    add_french_speaker(&mut s, "boris", 5);
    assert_eq!(
        s.with("c1").as_deref(),
        Some("boris"),
        "offered as soon as the agent has the skill"
    );
}

#[test]
fn agent_added_to_queue_is_offered_waiting_contact() {
    let mut s = scene_with(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("loans", 1)]);
    s.call("c1", "billing", "kyiv");
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

// -- Personal exclusions --------------------------------------------------------------------------

#[test]
fn agent_who_declined_first_contact_gets_second() {
    let mut s = scene_with(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    s.decline("c1");
    assert_eq!((s.state("c1"), s.with("c2").as_deref()), ("queued", Some("anna")));
}

#[test]
fn declined_contact_skips_to_next_agent() {
    let mut s = scene_with(queue_config("billing"));
    for id in ["anna", "boris", "clara"] {
        s.add_ready_agent(id, "kyiv", &[("billing", 1)]);
    }
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    s.decline("c1");
    assert_eq!(s.offered_to("c1"), ["anna", "boris", "clara"]);
}

#[test]
fn cool_down_applies_to_one_agent_and_contact() {
    let mut s = scene_with(QueueConfig { cool_down: seconds(10), ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.decline("c1");
    assert_eq!(s.state("c1"), "queued");
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.with("c2").as_deref(), Some("anna"));
    s.hang_up("c2", "kyiv");
    s.advance(seconds(10));
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
}

#[test]
fn offer_records_its_step() {
    let steps = vec![Step { sites: vec![site("lviv")], ..step_at(0) }, step_at(10)];
    let mut s = scene_with(QueueConfig { steps, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(10));
    assert_eq!(s.reason("c1").step, 1);
    assert!(s.history("c1").contains(&&ContactEvent::StepReached { step: 1 }));
}

#[test]
fn best_of_simultaneously_freed_agents_gets_contact() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("second", "lviv", &[("billing", 2)]);
    s.add_ready_agent("first", "lviv", &[("billing", 1)]);
    s.suspect("lviv");
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.state("c1"), "queued");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    assert_eq!(s.with("c1").as_deref(), Some("first"), "the longest-idle agent is not chosen");
}
