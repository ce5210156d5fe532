//! Tests of queue position, expected wait and routing explanations.

use acd::command::Enqueue;
use acd::explain::Rule;
use acd::{ExpectedWait, Position};

use crate::scene::*;

fn busy_queue() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.put_queue(queue_config("loans"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c0", "billing", "kyiv");
    s.connect("c0");
    s
}

#[test]
fn position_counts_contacts_ahead_in_same_queue() {
    let mut s = busy_queue();
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "lviv");
    s.call("elsewhere", "loans", "kyiv");
    assert_eq!(s.centre.position(&contact("c2")), Some(Position { ahead: 1, waiting: 2 }));
    assert_eq!(s.centre.position(&contact("c0")), None, "the contact is not waiting");
}

#[test]
fn expected_wait_uses_head_of_line_and_queue_length() {
    let mut s = busy_queue();
    let nothing = ExpectedWait { head_of_line: None, queue_length: None };
    assert_eq!(s.centre.expected_wait(&queue("billing")), Some(nothing), "nothing handled yet");
    s.advance(seconds(60));
    s.complete("c0");
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    s.enqueue(Enqueue { preferred: Some(agent("anna")), ..call("c3", "billing") }, "kyiv");
    s.advance(seconds(10));
    // One conversation of 60 s has been handled. Two contacts wait for one agent: (2 + 1) × 60 s.
    let result = s.centre.expected_wait(&queue("billing")).unwrap();
    assert_eq!(result.head_of_line, Some(seconds(10)));
    assert_eq!(result.queue_length, Some(seconds(180)));
    assert_eq!(s.centre.expected_wait(&queue("nowhere")), None);
}

#[test]
fn explanation_names_first_rule_excluding_each_agent() {
    let mut s = busy_queue();
    s.add_ready_agent("boris", "lviv", &[("loans", 1)]);
    s.add_ready_agent("vira", "dnipro", &[("billing", 1)]);
    s.not_ready("vira", "lunch");
    s.put_agent(roster_entry("taras", "kyiv", &[("billing", 1)]));
    s.call("c1", "billing", "kyiv");
    let result = s.centre.explain(&contact("c1")).unwrap();
    let by_agent: Vec<_> =
        result.agents.iter().map(|(a, rule)| (a.as_str(), rule.clone())).collect();
    let expected = [
        ("anna", Rule::Busy),
        ("boris", Rule::QueueNotServed),
        ("taras", Rule::Offline),
        ("vira", Rule::NotReady),
    ];
    assert_eq!(by_agent, expected);
    assert_eq!(result.excluded.values().sum::<u32>(), 4);
    assert_eq!((result.stage, result.with), ("queued", None));
}

#[test]
fn offer_explanation_reports_winning_keys() {
    let mut s = busy_queue();
    let result = s.centre.explain(&contact("c0")).unwrap();
    let with = result.with.unwrap();
    assert_eq!((with.agent.as_str(), with.site.as_str()), ("anna", "kyiv"));
    assert_eq!((with.reason.step, with.reason.grade), (0, grade(1)));
    s.complete("c0");
    assert_eq!(s.centre.explain(&contact("c0")), None, "a closed contact has only its record");
}
