//! Tests of agent capacity and of which media may interrupt which.

use acd::channel::{Channel, Media, Medium};
use acd::config::{AgentConfig, Capacity, QueueConfig};

use crate::scene::*;

/// Creates a test centre with a queue for all channels, served by the agent Anna with the given
/// `capacity`.
fn scene_with_capacity(capacity: Capacity) -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
    s.add_ready_agent_with(AgentConfig {
        capacity,
        ..roster_entry("anna", "kyiv", &[("billing", 1)])
    });
    s
}

/// Enqueues a contact for each of `ids` and returns how many of them are assigned to the agent
/// Anna.
fn count_offered(s: &mut Scene, channel: Channel, ids: &[&str]) -> usize {
    for id in ids {
        s.enqueue(on_channel(channel, id, "billing"), "kyiv");
    }
    ids.iter().filter(|id| s.with(id).is_some()).count()
}

#[test]
fn default_capacity_is_one_call_three_chats_five_emails() {
    let six = ["1", "2", "3", "4", "5", "6"];
    for (channel, most) in [
        (Channel::Voice, 1),
        (Channel::Callback, 1),
        (Channel::Chat, 3),
        (Channel::Email, 5),
        (Channel::Message, 3),
    ] {
        let mut s = scene_with_capacity(Capacity::default());
        assert_eq!(count_offered(&mut s, channel, &six), most, "{channel:?}");
    }
}

#[test]
fn call_interrupts_email_but_not_vice_versa() {
    let mut s = scene_with_capacity(Capacity::default());
    assert_eq!(count_offered(&mut s, Channel::Email, &["m1"]), 1);
    s.accept("m1");
    assert_eq!(count_offered(&mut s, Channel::Voice, &["c1"]), 1);
    s.connect("c1");
    assert_eq!(count_offered(&mut s, Channel::Email, &["m2"]), 0);
    s.complete("c1");
    assert_eq!(s.with("m2").as_deref(), Some("anna"));
}

#[test]
fn call_does_not_interrupt_chat() {
    let mut s = scene_with_capacity(Capacity::default());
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1"]), 1);
    assert_eq!(count_offered(&mut s, Channel::Voice, &["c1"]), 0);
    assert_eq!(
        count_offered(&mut s, Channel::Chat, &["t2"]),
        1,
        "a second concurrent chat is allowed"
    );
}

#[test]
fn interruption_is_configurable() {
    let mut capacity = Capacity::default();
    capacity.interruptible_by[Medium::Chat.index()] = Media::of(&[Medium::Voice]);
    let mut s = scene_with_capacity(capacity);
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1"]), 1);
    assert_eq!(count_offered(&mut s, Channel::Voice, &["c1"]), 1);
    assert_eq!(
        count_offered(&mut s, Channel::Chat, &["t2"]),
        0,
        "the capacity rule is not symmetric"
    );
}

#[test]
fn medium_with_zero_capacity_is_never_offered() {
    let mut s = scene_with_capacity(Capacity { max: [0, 3, 0, 0], ..Capacity::default() });
    assert_eq!(count_offered(&mut s, Channel::Voice, &["c1"]), 0);
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1"]), 1);
}

#[test]
fn lowering_capacity_keeps_contacts_and_stops_offers() {
    let mut s = scene_with_capacity(Capacity::default());
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1", "t2", "t3"]), 3);
    for id in ["t1", "t2", "t3"] {
        s.accept(id);
    }
    let capacity = Capacity { max: [1, 1, 5, 3], ..Capacity::default() };
    s.put_agent(AgentConfig { capacity, ..roster_entry("anna", "kyiv", &[("billing", 1)]) });
    assert_eq!(s.state("t3"), "connected");
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t4"]), 0);
    s.complete("t1");
    s.complete("t2");
    assert_eq!(s.state("t4"), "queued", "the limit is one contact");
    s.complete("t3");
    assert_eq!(s.with("t4").as_deref(), Some("anna"));
}

#[test]
fn raising_capacity_offers_immediately() {
    let mut s = scene_with_capacity(Capacity { max: [1, 1, 5, 3], ..Capacity::default() });
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1", "t2"]), 1);
    s.put_agent(roster_entry("anna", "kyiv", &[("billing", 1)]));
    assert_eq!(s.with("t2").as_deref(), Some("anna"));
}

#[test]
fn wrap_up_holds_its_slot() {
    let mut s = scene_with_capacity(Capacity { max: [1, 1, 5, 3], ..Capacity::default() });
    assert_eq!(count_offered(&mut s, Channel::Chat, &["t1", "t2"]), 1);
    s.accept("t1");
    s.end("t1");
    assert_eq!((s.state("t1"), s.state("t2")), ("wrap-up", "queued"));
    s.complete("t1");
    assert_eq!(s.with("t2").as_deref(), Some("anna"));
}

#[test]
fn concurrent_contacts_end_in_any_order() {
    let mut s = scene_with_capacity(Capacity::default());
    count_offered(&mut s, Channel::Email, &["m1", "m2", "m3"]);
    for id in ["m2", "m3", "m1"] {
        s.accept(id);
        s.complete(id);
    }
    assert_eq!(count_offered(&mut s, Channel::Voice, &["c1"]), 1);
}
