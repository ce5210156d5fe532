//! Admission, presence, transfers, calls, outages and the end of a conversation.

use acd::channel::{Media, Medium};
use acd::command::{AgentCommand, ClusterCommand, ConfigCommand, SiteCommand, WorkCommand};
use acd::config::{Overflow, PhoneNumber};
use acd::features::conversations::limits::PRESENCE_DURATION;
use acd::ids::NodeId;
use acd::record::{Outcome, RejectReason};
use acd::roles::Role;
use acd::time::Millis;

use super::*;
use crate::state_machine::snapshots::restored;

#[test]
fn full_or_closed_queue_rejects_chats_and_keeps_mail() {
    let mut s = scene();
    s.put_queue(QueueConfig { length_max: 1, wait_max: seconds(30), ..support() });
    let chat = || receive(Channel::Chat, "chat", "hello");
    let first = post(&mut s, receive(Channel::Email, "1", "hello")).0;
    let second = post(&mut s, receive(Channel::Message, "2", "hello")).0;
    assert_eq!(s.apply_ok("desk", chat()), Reply::TurnedAway { why: RejectReason::Full });
    let (queue, until) = (queue("support"), s.centre.now().plus(Millis::days(2)));
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush: true, expected: None });
    assert_eq!(s.apply_ok("desk", chat()), Reply::TurnedAway { why: RejectReason::Closed });
    let third = post(&mut s, receive(Channel::Email, "3", "hello")).0;
    s.advance(Millis::days(1));
    assert_eq!([first, second, third].map(|id| s.state(&id)), ["queued"; 3]);
}

#[test]
fn chat_never_becomes_a_callback() {
    let mut s = scene();
    let (overflow, wait_max) = (Overflow::Callback, seconds(30));
    s.put_queue(QueueConfig { length_max: 1, wait_max, overflow, ..support() });
    let (id, _) = post(&mut s, receive(Channel::Chat, "1", "hello"));
    let second = s.apply_ok("desk", receive(Channel::Chat, "2", "hello"));
    assert_eq!(second, Reply::TurnedAway { why: RejectReason::Full });
    s.advance(wait_max);
    assert_eq!((s.state(&id), s.contact(&id).waits_as()), ("queued", Channel::Chat));
}

#[test]
fn level_6_ends_a_waiting_chat_when_its_visitor_leaves() {
    let mut s = scene_at(6);
    let [present, silent, left] =
        ["present", "silent", "left"].map(|key| post(&mut s, receive(Channel::Chat, key, "hi")).0);
    s.apply_ok("desk", C::Leave { inbox: inbox(), thread: thread("left") });
    assert_eq!(s.record(&left).outcome, Outcome::Abandoned);

    // Time without a quorum does not count.
    s.now += 300_000;
    s.apply_ok("node-1", ClusterCommand::TermStarted { leader: NodeId(1), gap: seconds(300) });
    s.advance(seconds(59));
    renew(&mut s, "present");
    s.centre = restored(&s.centre);
    assert_eq!(s.state(&silent), "queued");
    s.advance(seconds(1));
    assert_eq!((s.state(&present), s.record(&silent).outcome), ("queued", Outcome::Abandoned));
}

#[test]
fn agent_sees_the_visitor_leave_and_return() {
    let (mut s, id) = answered(Channel::Chat);
    read(&mut s, &id);
    let status = |s: &Scene| (s.state(&id), conversation(s, &id).customer_left);
    s.advance(PRESENCE_DURATION);
    assert_eq!(status(&s), ("connected", true));
    renew(&mut s, "t");
    assert_eq!(status(&s), ("connected", false));
    s.apply_ok("desk", C::Leave { inbox: inbox(), thread: thread("t") });
    assert_eq!(status(&s), ("wrap-up", true));
}

#[test]
fn transferred_chat_without_a_visitor_waits_from_level_7() {
    for level in [6, 7] {
        let (mut s, id) = answered_at(level, Channel::Chat);
        read(&mut s, &id);
        s.advance(PRESENCE_DURATION);
        s.transfer(&id, to_queue("support"));
        s.advance(seconds(1));
        match level {
            6 => assert_eq!(s.record(&id).outcome, Outcome::Abandoned),
            _ => assert!(conversation(&s, &id).customer_left),
        }
    }
}

#[test]
fn transfer_continues_the_transcript_and_fences_the_first_agent() {
    let (mut s, id) = answered(Channel::Chat);
    s.add_ready_agent("borys", "kyiv", &[("support", 1)]);
    s.apply_ok("anna", reply(&s, &id, "one moment", None));
    let late = reply(&s, &id, "late", None);
    assert_eq!(s.refused("borys", late.clone()).code(), "not-yours");
    s.transfer(&id, to_agent("borys"));
    assert_eq!(s.refused("anna", late).code(), "stale-token");
    assert_eq!(s.refused("borys", reply(&s, &id, "hi", None)).code(), "wrong-state");
    s.accept(&id);
    assert_eq!(conversation(&s, &id).read_seq, 0);
    s.apply_ok("borys", reply(&s, &id, "hi", None));
    assert_eq!(transcript(&s, &id), ["1 Customer: hello", "2 Agent: one moment", "3 Agent: hi"]);
}

#[test]
fn agent_calls_the_customer_from_a_chat() {
    let (mut s, id) = answered(Channel::Chat);
    s.grant("edge-lviv", &[Role::Ingress, Role::Gateway], Some("lviv"));
    s.attach("edge-lviv", "lviv");
    let dial = |id, number| AgentCommand::Call {
        agent: agent("anna"),
        epoch: None,
        contact: contact(id),
        queue: queue("support"),
        number: PhoneNumber::new(number).unwrap(),
        attributes: Attributes::default(),
    };
    s.apply_ok("anna", dial("out-1", "+380441234567"));
    s.bridge("out-1");
    s.centre = restored(&s.centre);
    s.apply_ok("anna", reply(&s, &id, "here is the link", None));
    assert_eq!([s.state(&id), s.state("out-1")], ["connected"; 2]);
    assert_eq!(s.refused("anna", dial("out-2", "+380441234568")).code(), "agent-busy");
}

#[test]
fn agent_holds_conversations_beside_an_inbound_call() {
    let (mut s, mail) = answered(Channel::Email);
    let (chat, _) = post(&mut s, receive(Channel::Chat, "chat", "hello"));
    s.accept(&chat);
    s.call("c1", "support", "lviv");
    assert_eq!(s.state("c1"), "queued", "by default, calls do not interrupt chats");
    let mut anna = roster_entry("anna", "lviv", &[("support", 1)]);
    anna.capacity.interruptible_by[Medium::Chat.index()] = Media::of(&[Medium::Voice]);
    s.put_agent(anna);
    s.connect("c1");
    for id in [mail, chat] {
        s.apply_ok("anna", reply(&s, &id, "hi", None));
    }
}

#[test]
fn conversation_of_a_lost_site_reaches_another_agent() {
    for (channel, wait) in [(Channel::Chat, 60), (Channel::Email, 600)] {
        let mut s = scene();
        crate::cluster::islands::enable_island_mode(&mut s);
        s.grant("desk", &[Role::Ingress, Role::Gateway], Some("kyiv"));
        s.attach("desk", "kyiv");
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        let (id, _) = post(&mut s, receive(channel, "t", "hello"));
        s.accept(&id);
        s.add_ready_agent("borys", "lviv", &[("support", 1)]);
        s.lose("kyiv");
        s.advance(seconds(wait - 1));
        assert_eq!(post(&mut s, receive(channel, "t", "still there?")), (id.clone(), 2));
        assert_eq!(s.with(&id).as_deref(), Some("anna"));
        s.advance(seconds(1));
        s.accept(&id);
        s.apply_ok("borys", reply(&s, &id, "yes", None));
    }
}

#[test]
fn forced_drain_requeues_conversations() {
    let (mut s, id) = answered(Channel::Email);
    let mut command = drain("lviv");
    let SiteCommand::Drain { force, .. } = &mut command else { unreachable!() };
    *force = true;
    s.apply_ok("olena", command);
    s.advance(seconds(120));
    assert_eq!((s.state(&id), s.site_state("lviv")), ("queued", "drained"));
}

#[test]
fn handling_timeout_requeues_open_mail_and_unanswered_messages() {
    for (level, channel, is_kept) in
        [(5, Channel::Email, false), (6, Channel::Email, true), (6, Channel::Message, false)]
    {
        let (mut s, ignored) = answered_at(level, channel);
        let (replied, _) = post(&mut s, receive(channel, "other", "hello"));
        s.accept(&replied);
        s.apply_ok("anna", reply(&s, &replied, "hi", None));
        s.advance(support().handle_max);
        assert_eq!(s.state(&ignored), "queued");
        match is_kept {
            true => assert_eq!(s.state(&replied), "queued"),
            false => assert_eq!(s.record(&replied).outcome, Outcome::Orphaned),
        }
    }
}

#[test]
fn message_just_before_the_end_keeps_the_conversation_open() {
    let (mut s, id) = answered(Channel::Chat);
    post(&mut s, receive(Channel::Chat, "t", "one more thing"));
    s.apply_ok("anna", reply(&s, &id, "goodbye", Some(1)));
    let token = s.token(&id);
    for close in [
        WorkCommand::End { contact: contact(&id), token },
        WorkCommand::Complete { contact: contact(&id), token, disposition: None, resolved: None },
    ] {
        assert_eq!(s.refused("anna", close).code(), "unread-messages");
    }
    s.apply_ok("anna", C::MarkRead { contact: contact(&id), token, seq: 99 });
    assert_eq!(conversation(&s, &id).read_seq, 3, "future messages cannot be read");
    s.complete(&id);
}

#[test]
fn message_just_after_the_end_opens_a_new_contact() {
    for is_restored in [false, true] {
        let (mut s, first) = answered(Channel::Chat);
        s.end(&first);
        let (second, seq) = post(&mut s, receive(Channel::Chat, "t", "one more thing"));
        assert_eq!((s.state(&first), s.state(&second), seq), ("wrap-up", "offered", 1));
        if is_restored {
            s.centre = restored(&s.centre);
        }
        s.complete(&first);
        assert_eq!(post(&mut s, receive(Channel::Chat, "t", "and another")), (second, 2));
    }
}
