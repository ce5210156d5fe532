//! Regression tests for edge cases found by random command sequences.

use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, ConfigCommand, ContactCommand, HeldContact, SiteCommand, TransferTarget,
    WorkCommand,
};
use acd::event::ContactEvent;
use acd::limits;
use acd::record::Outcome;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates two queues for all channels, and one agent in Kyiv who serves the first.
fn one_agent() -> Scene {
    one_agent_at_level(limits::CLUSTER_VERSION_MAX)
}

fn one_agent_at_level(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    for id in ["billing", "cards"] {
        let mut config = queue_config(id);
        config.channels = Channels(0b1_1111);
        s.put_queue(config);
    }
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s
}

fn chat(s: &mut Scene, id: &str, to: &str) {
    s.enqueue(acd::command::Enqueue { channel: Channel::Chat, ..call(id, to) }, "kyiv");
}

fn consult(s: &mut Scene, about: &str, id: &str, to: &str) {
    let to = TransferTarget::Queue(queue(to));
    let consult = contact(id);
    s.work(about, |contact, token| WorkCommand::Consult { contact, token, consult, to });
}

fn transfer(s: &mut Scene, id: &str, to: &str) {
    let to = TransferTarget::Queue(queue(to));
    s.work(id, |contact, token| WorkCommand::Transfer { contact, token, to });
}

#[test]
fn latest_possible_callback_gets_full_maximum_wait() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    let not_before = Some(LogTime(s.now + limits::DURATION_MAX.0));
    let channel = Channel::Callback;
    s.enqueue(acd::command::Enqueue { channel, not_before, ..call("c1", "billing") }, "kyiv");
    s.advance(limits::DURATION_MAX);
    assert_eq!(s.state("c1"), "queued", "the contact's wait starts now");
}

#[test]
fn forced_drain_ends_local_consultation_once() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    consult(&mut s, "c1", "c2", "cards");
    let (deadline, expiry, expected) = (seconds(5), seconds(60), None);
    let site = site("kyiv");
    let (callback, force) = (false, true);
    s.apply_ok("olena", SiteCommand::Drain { site, deadline, expiry, callback, force, expected });
    s.advance(seconds(5));
    assert_eq!(s.record("c1").outcome, Outcome::Cut);
    assert_eq!(s.record("c2").outcome, Outcome::ConsultOver);
}

#[test]
fn flush_ends_consultation_in_same_queue_once() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    consult(&mut s, "c1", "c2", "cards");
    transfer(&mut s, "c1", "cards");
    let until = LogTime(s.now + 60_000);
    let (queue, flush, expected) = (queue("cards"), true, None);
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush, expected });
    assert_eq!(s.record("c1").outcome, Outcome::Flushed);
    assert_eq!(s.record("c2").outcome, Outcome::ConsultOver);
}

#[test]
fn agent_can_lose_contact_together_with_its_consultation() {
    // Later feature levels cancel an unanswered consultation.
    let mut s = one_agent_at_level(2);
    let mut config = queue_config("billing");
    config.channels = Channels::of(&[Channel::Chat]);
    config.wait_max = seconds(10);
    config.cool_down = Millis::ZERO;
    config.wrap_up = Millis::ZERO;
    s.put_queue(config);
    chat(&mut s, "c1", "billing");
    s.connect_chat("c1");
    s.advance(seconds(1));
    transfer(&mut s, "c1", "billing");
    s.connect_chat("c1");
    // The consultation goes to the contact's own agent. The contact then returns to the queue and
    // to that agent.
    consult(&mut s, "c1", "c2", "billing");
    transfer(&mut s, "c1", "billing");
    s.decline("c2");
    assert_eq!((s.with("c1").as_deref(), s.with("c2").as_deref()), (Some("anna"), Some("anna")));
    assert!(s.token("c1") < s.token("c2"));
    s.advance(seconds(11));
    s.apply_ok("olena", AgentCommand::ForceLogOut { agent: agent("anna") });
    assert_eq!(s.record("c1").outcome, Outcome::WaitedTooLong);
}

#[test]
fn consultation_is_not_offered_without_ingress() {
    let mut s = one_agent();
    s.add_ready_agent("boris", "kyiv", &[("cards", 1)]);
    let (ingress, node) = (principal("edge-kyiv"), Scene::node_of("kyiv"));
    let attach = ContactCommand::Attach { ingress: ingress.clone(), node };
    s.apply_ok("edge-kyiv", attach.clone());
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("edge-kyiv", ContactCommand::Detach { ingress, node });
    consult(&mut s, "c1", "c2", "cards");
    assert_eq!(s.state("c2"), "stranded");
    s.apply_ok("edge-kyiv", attach);
    let held = HeldContact { contact: contact("c2"), token: None };
    s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts: vec![held] });
    assert_eq!(s.with("c2").as_deref(), Some("boris"));
}

#[test]
fn claiming_ingress_adopts_conversation_regardless_of_stream_state() {
    let mut s = one_agent();
    let (ingress, node) = (principal("edge-kyiv"), Scene::node_of("kyiv"));
    s.apply_ok("edge-kyiv", ContactCommand::Attach { ingress: ingress.clone(), node });
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.apply_ok("edge-kyiv", ContactCommand::Detach { ingress, node });
    assert!(s.contact("c1").orphaned);
    let held = HeldContact { contact: contact("c1"), token: None };
    s.apply_ok("edge-kyiv", ContactCommand::Reattach { contacts: vec![held] });
    assert!(!s.contact("c1").orphaned);
}

#[test]
fn contact_stops_waiting_for_agent_with_closed_medium() {
    let mut s = one_agent();
    let mut entry = roster_entry("anna", "kyiv", &[("billing", 1)]);
    entry.capacity.max = [1, 1, 0, 0];
    s.put_agent(entry);
    chat(&mut s, "c1", "billing");
    let preferred = Some(agent("anna"));
    let (channel, preferred_wait) = (Channel::Chat, Some(seconds(600)));
    let wants = acd::command::Enqueue { channel, preferred, preferred_wait, ..call("c2", "cards") };
    s.enqueue(wants, "kyiv");
    assert!(s.contact("c2").preferred.is_some(), "anna is busy with c1");
    s.advance(seconds(20));
    let given_up = |e: &&ContactEvent| matches!(e, ContactEvent::PreferredGivenUp { .. });
    assert!(s.history("c2").iter().any(given_up), "Anna missed a chat offer");
}

#[test]
fn overdue_deadline_fires_before_command_on_its_contact() {
    let mut s = Scene::new();
    let mut config = queue_config("billing");
    config.wait_max = seconds(10);
    s.put_queue(config);
    let more = u64::from(limits::DEADLINES_PER_ENTRY_MAX) + 50;
    let mut events = Vec::new();
    s.index += 1;
    s.centre.begin(s.index, LogTime(s.now));
    for number in 0..more {
        let enqueue = ContactCommand::Enqueue(call(&format!("c{number}"), "billing"));
        let by = acd::command::Submission::new(principal("edge-kyiv"), enqueue.into());
        s.centre.execute(by, &mut events).unwrap();
    }
    s.centre.end(&mut events);
    s.now += 10_000;
    let last = format!("c{}", more - 1);
    s.hang_up(&last, "kyiv");
    assert_eq!(
        s.record(&last).outcome,
        Outcome::WaitedTooLong,
        "the wait limit expired before the abandonment"
    );
    assert_eq!(s.centre.counts().0, 49, "the number of timers fired per entry is limited");
    s.advance(Millis::ZERO);
    assert_eq!(s.centre.counts().0, 0, "the remaining timers fire first in the next entry");
}
