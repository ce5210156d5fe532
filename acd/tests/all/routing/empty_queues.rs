//! Tests of the `empty` rule, for queues without an agent on duty.

use acd::channel::Channel;
use acd::command::{ConfigCommand, Put, WorkCommand};
use acd::config::{CallTreatment, Overflow, QueueConfig, Step, WholeQueue};
use acd::record::Outcome;
use acd::time::Millis;

use crate::cluster::islands::{connect_site, enable_island_mode, partition};
use crate::contacts::histories::restore;
use crate::scene::*;

fn with_rule(config: QueueConfig, rule: Overflow) -> Put {
    let treatment = CallTreatment { empty: Some(rule), ..Default::default() };
    Put::new(WholeQueue { treatment, ..config.into() })
}

/// Creates the queue `general`, and the queue `billing` with the given rule.
fn centre(rule: Overflow) -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("general"));
    let config = QueueConfig { channels: all_channels(), ..queue_config("billing") };
    s.apply_ok("olena", with_rule(config, rule));
    s
}

fn to_general() -> Overflow {
    Overflow::Queue(queue("general"))
}

fn queue_of(s: &Scene, id: &str) -> String {
    s.centre.tables().queue(s.contact(id).queue).id().to_string()
}

/// Asserts that `rule` has been applied to the call `id`, which ends with `outcome` if rejected.
fn assert_applied(s: &Scene, id: &str, rule: &Overflow, outcome: Outcome) {
    match rule {
        Overflow::Reject => assert_eq!(s.record(id).outcome, outcome),
        Overflow::Queue(_) => assert_eq!(queue_of(s, id), "general"),
        Overflow::Callback => assert_eq!(s.contact(id).channel, Channel::Callback),
    }
}

#[test]
fn rule_applies_on_arrival_but_not_to_e_mail() {
    for rule in [Overflow::Reject, to_general(), Overflow::Callback] {
        let mut s = centre(rule.clone());
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.not_ready("anna", "lunch");
        s.call("c1", "billing", "kyiv");
        assert_applied(&s, "c1", &rule, Outcome::TurnedAwayClosed);
        s.enqueue(on_channel(Channel::Email, "mail", "billing"), "kyiv");
        s.advance(seconds(60));
        assert_eq!((s.state("mail"), &*queue_of(&s, "mail")), ("queued", "billing"));
    }
}

#[test]
fn callers_wait_for_a_busy_agent_and_leave_after_the_last_one() {
    for rule in [Overflow::Reject, to_general(), Overflow::Callback] {
        let mut s = centre(rule.clone());
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.call("c1", "billing", "kyiv");
        s.connect("c1");
        s.call("c2", "billing", "kyiv");
        s.advance(seconds(60));
        assert_eq!((s.state("c2"), s.contact("c2").channel), ("queued", Channel::Voice));

        s.not_ready("anna", "lunch");
        restore(&mut s);
        s.advance(seconds(5));
        assert_applied(&s, "c2", &rule, Outcome::Flushed);
        assert_eq!(s.state("c1"), "connected");
    }
}

#[test]
fn caller_leaves_after_the_only_agent_misses_the_call() {
    let mut s = centre(to_general());
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(25));
    assert_eq!(queue_of(&s, "c1"), "general");
}

#[test]
fn unreachable_agent_counts_until_logged_out() {
    let mut s = centre(Overflow::Reject);
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.lose_session("anna");
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(60));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis::minutes(2));
    assert_eq!(s.record("c1").outcome, Outcome::Flushed);
}

#[test]
fn partition_ejects_no_caller_on_either_side() {
    let mut s = centre(Overflow::Reject);
    enable_island_mode(&mut s);
    s.apply_ok("olena", with_rule(queue_config("general"), Overflow::Reject));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.add_ready_agent("lesia", "lviv", &[("general", 1)]);
    let mut island = partition(&mut s);
    connect_site(&mut island, &[], &[]);
    for (side, queue, site) in [(&mut s, "billing", "lviv"), (&mut island, "general", "kyiv")] {
        side.call("early", queue, site);
        side.advance(Millis::minutes(4));
        side.call("late", queue, site);
        assert_eq!([side.state("early"), side.state("late")], ["queued"; 2], "{site}");
    }
}

#[test]
fn drained_agents_do_not_count_but_those_of_a_later_step_do() {
    let mut s = centre(Overflow::Reject);
    s.add_ready_agent("anna", "dnipro", &[("billing", 1)]);
    s.add_ready_agent("lesia", "lviv", &[("general", 1)]);
    s.drain("dnipro");
    s.call("c0", "billing", "kyiv");
    assert_eq!(s.state("c0"), "queued", "her session may still move to another site");
    s.advance(seconds(65));
    s.call("c1", "billing", "kyiv");
    assert_eq!([s.state("c0"), s.state("c1")], ["closed"; 2]);

    let steps = vec![Step::default(), Step { extra_queues: vec![queue("general")], ..step_at(30) }];
    let config = QueueConfig { steps, ..queue_config("billing") };
    s.apply_ok("olena", with_rule(config, Overflow::Reject));
    s.call("c2", "billing", "kyiv");
    s.advance(seconds(30));
    assert_eq!(s.with("c2").as_deref(), Some("lesia"));
}

#[test]
fn new_rule_applies_to_waiting_callers_and_never_loops() {
    let mut s = centre(to_general());
    s.call("c1", "general", "kyiv");
    let to_billing = Overflow::Queue(queue("billing"));
    s.apply_ok("olena", with_rule(queue_config("general"), to_billing));
    s.advance(seconds(5));
    assert_eq!(s.record("c1").outcome, Outcome::Flushed);
}

#[test]
fn transfer_to_an_empty_queue_is_rejected() {
    let mut s = centre(Overflow::Reject);
    s.add_ready_agent("anna", "kyiv", &[("general", 1)]);
    s.call("c1", "general", "kyiv");
    s.connect("c1");
    let (contact, token, to) = (contact("c1"), s.token("c1"), to_queue("billing"));
    let rejection = s.refused("anna", WorkCommand::Transfer { contact, token, to });
    assert_eq!(rejection.code(), "queue-closed");
}

#[test]
fn rule_needs_level_5_and_an_existing_queue() {
    let put = |to: &str| with_rule(queue_config("billing"), Overflow::Queue(queue(to)));
    assert_eq!(Scene::at_level(4).refused("olena", put("general")).code(), "needs-upgrade");
    let mut s = centre(to_general());
    assert_eq!(s.refused("olena", put("nowhere")).code(), "unknown");
    assert_eq!(s.refused("olena", put("billing")).code(), "invalid-config");
    let delete = |successor| ConfigCommand::DeleteQueue {
        queue: queue("general"),
        successor,
        expected: None,
    };
    assert_eq!(s.refused("olena", delete(None)).code(), "in-use");
    s.put_queue(queue_config("sales"));
    s.apply_ok("olena", delete(Some(queue("sales"))));
    s.call("c1", "billing", "kyiv");
    assert_eq!(queue_of(&s, "c1"), "sales");
}
