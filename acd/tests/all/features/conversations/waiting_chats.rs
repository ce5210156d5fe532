//! Chats that outlast their visitors, replies by e-mail, and parked threads that wait for their owner.

use acd::command::ConfigCommand;
use acd::features::conversations::limits::{PRESENCE_DURATION, VISITOR_MAILS_PER_DAY_MAX};
use acd::features::conversations::{
    CLAIMED_EMAIL_ATTRIBUTE, REPLACED_CHAT_ATTRIBUTE, REPLY_MAILBOX_ATTRIBUTE,
};
use acd::record::Outcome;

use super::*;

fn mailbox() -> InboxId {
    InboxId::new("post").unwrap()
}

fn with_attributes(mut command: C, items: &[(&str, &str)]) -> C {
    let C::Receive { route: Some(route), .. } = &mut command else { unreachable!() };
    let append = |all: Attributes, (name, value): &(&str, &str)| all.with_appended(name, value);
    route.attributes = items.iter().try_fold(Attributes::default(), append).unwrap();
    command
}

/// Opens a chat whose visitor has entered `address`, and lets Anna accept it.
fn accept_chat(s: &mut Scene, key: &str, address: &str) -> String {
    let attributes = [
        (CLAIMED_EMAIL_ATTRIBUTE, address),
        (REPLY_MAILBOX_ATTRIBUTE, "post"),
        ("page", "https://shop.example/buy-pills"),
    ];
    let (id, _) = post(s, with_attributes(receive(Channel::Chat, key, "hello"), &attributes));
    s.accept(&id);
    id
}

fn staffed(level: u32, has_mailbox: bool) -> Scene {
    let mut s = scene_at(level);
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    if has_mailbox {
        s.apply_ok("desk", C::Lease { inbox: mailbox(), holder: label("kyiv"), cursor: None });
    }
    s
}

#[test]
fn unanswered_chat_outlasts_its_visitor_the_maximum_wait_and_a_flush() {
    let mut s = scene();
    s.put_queue(QueueConfig { wait_max: seconds(30), ..support() });
    let (id, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    s.advance(Millis::days(1));
    let (queue, until) = (queue("support"), s.centre.now().plus(Millis::days(1)));
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush: true, expected: None });
    reload(&mut s);
    assert_eq!((s.state(&id), conversation(&s, &id).customer_left), ("queued", true));
    renew(&mut s, "t");
    assert!(!conversation(&s, &id).customer_left);
}

#[test]
fn chat_that_its_visitor_ended_while_waiting_is_answered() {
    let mut s = scene();
    let (id, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    s.apply_ok("desk", C::Leave { inbox: inbox(), thread: thread("t") });
    assert_eq!(open_contact(&s), None, "the chat has ended for its visitor");
    s.advance(Millis::days(1));
    reload(&mut s);
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    s.accept(&id);
    read(&mut s, &id);
    s.apply_ok("anna", reply(&s, &id, "sorry", None));
    s.complete(&id);
    assert_eq!(transcript(&s, &id), ["1 Customer: hello", "2 Agent: sorry"]);
}

#[test]
fn offline_message_withdraws_only_an_unanswered_chat() {
    let replacement = |chat: &str| {
        with_attributes(
            receive(Channel::Email, "form", "hello"),
            &[(REPLACED_CHAT_ATTRIBUTE, chat)],
        )
    };
    let mut s = scene();
    let (chat, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    let (mail, _) = post(&mut s, replacement(&chat));
    assert_eq!((s.record(&chat).outcome, s.state(&mail)), (Outcome::Withdrawn, "queued"));

    let (mut s, chat) = answered(Channel::Chat);
    post(&mut s, replacement(&chat));
    assert_eq!(s.state(&chat), "connected");
}

#[test]
fn reply_is_mailed_only_after_the_visitor_has_left() {
    for (level, has_mailbox, mails) in [(7, true, 1), (7, false, 0), (6, true, 0)] {
        let mut s = staffed(level, has_mailbox);
        let id = accept_chat(&mut s, "t", CUSTOMER);
        s.apply_ok("anna", reply(&s, &id, "one moment", None));
        s.advance(PRESENCE_DURATION);
        assert_eq!(s.centre.is_reply_mailed(&contact(&id)), mails == 1);
        for _retry in 0..2 {
            s.apply_ok("anna", reply(&s, &id, "found it", None));
        }
        reload(&mut s);
        assert_eq!((s.centre.outbox(&mailbox()).len(), s.centre.outbox_len()), (mails, mails));
    }
}

#[test]
fn reply_is_mailed_from_a_disconnection_until_the_visitor_returns() {
    let mut s = staffed(7, true);
    let id = accept_chat(&mut s, "t", CUSTOMER);
    s.apply_ok("desk", C::ReportDisconnection { inbox: inbox(), threads: vec![thread("t")] });
    reload(&mut s);
    s.apply_ok("anna", reply(&s, &id, "found it", None));
    assert_eq!((s.centre.outbox_len(), conversation(&s, &id).customer_left), (1, false));
    renew(&mut s, "t");
    s.apply_ok("anna", reply(&s, &id, "welcome back", None));
    assert_eq!(s.centre.outbox_len(), 1);
}

#[test]
fn mail_has_none_of_the_visitors_text_and_returns_if_it_fails() {
    let mut s = staffed(7, true);
    let id = accept_chat(&mut s, "t", CUSTOMER);
    s.advance(PRESENCE_DURATION);
    s.apply_ok("anna", reply(&s, &id, "found it", None));
    let mail = s.records.iter().rev().find_map(|record| match record {
        Record::Message(record) => record.posted(),
        _ => None,
    });
    let mail = mail.unwrap();
    assert!(mail.needs_delivery);
    assert_eq!(mail.content.to, [CUSTOMER]);
    assert_eq!((&*mail.content.subject, &*mail.content.text), ("Re: shop.example", "found it"));

    s.complete(&id);
    let failure = Some(label("no such user"));
    let report = C::ReportDelivery { inbox: mailbox(), contact: contact(&id), seq: 2, failure };
    let (returned, _) = post(&mut s, report);
    assert_eq!(conversation(&s, &returned).returned_from, Some(contact(&id)));
    assert_eq!(s.contact(&returned).attributes.value("unverified").as_deref(), Some("true"));
}

#[test]
fn mails_to_one_address_are_limited_across_chats() {
    let mut s = staffed(7, true);
    let chats = [("1", CUSTOMER), ("2", "Cus.tomer+2@example.com")];
    let chats = chats.map(|(key, address)| accept_chat(&mut s, key, address));
    s.advance(PRESENCE_DURATION);
    for number in 0..VISITOR_MAILS_PER_DAY_MAX {
        for id in &chats {
            s.apply_ok("anna", reply(&s, id, &number.to_string(), None));
        }
    }
    assert_eq!(s.centre.outbox_len(), usize::from(VISITOR_MAILS_PER_DAY_MAX));
    assert!(!s.centre.is_reply_mailed(&contact(&chats[0])));

    // This address has the same upper 16 bits of FNV-1a as the customer's.
    s.complete(&chats[1]);
    let other = accept_chat(&mut s, "3", "visitor160850@example.com");
    s.advance(PRESENCE_DURATION);
    assert!(s.centre.is_reply_mailed(&contact(&other)));
}

#[test]
fn erasure_cancels_a_mailed_reply() {
    let mut s = staffed(7, true);
    let id = accept_chat(&mut s, "t", CUSTOMER);
    s.advance(PRESENCE_DURATION);
    s.apply_ok("anna", reply(&s, &id, "found it", None));
    assert_eq!(s.centre.outbox_len(), 1);
    erase_customer(&mut s);
    assert_eq!(s.centre.outbox_len(), 0);
}

#[test]
fn parked_mail_waits_for_an_owner_who_is_chatting() {
    let (mut s, _) = parked();
    let (chat, _) = post(&mut s, receive(Channel::Chat, "chat", "hello"));
    s.accept(&chat);
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    let (mail, _) = post(&mut s, receive(Channel::Email, "t", "again"));
    s.advance(Millis::minutes(5));
    assert_eq!(s.state(&mail), "queued");
    s.complete(&chat);
    assert_eq!(s.offered_to(&mail), ["anna"]);
}
