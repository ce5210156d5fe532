//! Replies that do not arrive.

use acd::channel::Channels;
use acd::command::ConfigCommand;
use acd::features::conversations::limits::REPLY_EXPIRES_AFTER;
use acd::time::Millis;

use super::*;
use crate::state_machine::snapshots::{bytes_of, restored};

fn replied() -> (Scene, String) {
    let (mut s, id) = answered(Channel::Email);
    s.apply_ok("anna", reply(&s, &id, "hi", None));
    (s, id)
}

fn completed() -> (Scene, String) {
    let (mut s, id) = replied();
    s.complete(&id);
    s.centre = restored(&s.centre);
    (s, id)
}

fn failure(id: &str) -> C {
    C::ReportDelivery { inbox: inbox(), contact: contact(id), seq: 2, failure: Some(label("550")) }
}

/// Returns the contact to which the reply of contact `id` has returned.
fn successor(s: &Scene, id: &str) -> String {
    let next = open_contact(s).expect("the reply has returned");
    assert_eq!(conversation(s, &next).returned_from, Some(contact(id)));
    assert_eq!(s.centre.contact(&contact(&next)).unwrap().customers_as_written(), [CUSTOMER]);
    next
}

#[test]
fn failure_in_wrap_up_or_later_opens_one_contact() {
    for is_completed in [false, true] {
        let (mut s, id) = replied();
        s.end(&id);
        if is_completed {
            s.complete(&id);
        }
        s.apply_ok("desk", failure(&id));
        s.apply_ok("desk", failure(&id));
        let next = successor(&s, &id);
        assert_eq!(transcript(&s, &next), ["1 System: 550"]);
        s.accept(&next);
        s.complete(&next);
        assert_eq!(open_contact(&s), None);
    }
}

#[test]
fn level_5_only_records_a_failure() {
    let (mut s, id) = answered_at(5, Channel::Email);
    s.apply_ok("anna", reply(&s, &id, "hi", None));
    s.complete(&id);
    s.advance(REPLY_EXPIRES_AFTER);
    assert_eq!(s.centre.outbox_len(), 1);
    assert_eq!((s.apply_ok("desk", failure(&id)), open_contact(&s)), (Reply::Done, None));
}

#[test]
fn completion_requeues_only_an_unseen_failure() {
    for is_seen in [false, true] {
        let (mut s, id) = replied();
        s.apply_ok("desk", failure(&id));
        if is_seen {
            read(&mut s, &id);
        }
        s.complete(&id);
        assert_eq!(open_contact(&s), (!is_seen).then_some(id));
    }
}

#[test]
fn failure_joins_the_customers_next_conversation() {
    let (mut s, id) = completed();
    post(&mut s, receive(Channel::Email, "t", "any news?"));
    s.apply_ok("desk", failure(&id));
    assert_eq!(transcript(&s, &successor(&s, &id)), ["1 Customer: any news?", "2 System: 550"]);
}

#[test]
fn reply_returns_to_a_full_and_closed_queue() {
    let (mut s, id) = completed();
    s.put_queue(QueueConfig { length_max: 1, ..support() });
    post(&mut s, receive(Channel::Email, "other", "hello"));
    let (queue, until) = (queue("support"), s.centre.now().plus(Millis::days(2)));
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush: true, expected: None });
    s.apply_ok("desk", failure(&id));
    successor(&s, &id);
}

#[test]
fn expired_reply_waits_for_a_queue_that_takes_its_channel() {
    let (mut s, id) = completed();
    s.put_queue(QueueConfig { channels: Channels::NONE.with(Channel::Voice), ..support() });
    assert_eq!(s.refused("desk", failure(&id)).code(), "channel-not-taken");
    assert_eq!(s.refused("olena", C::DeleteInbox { inbox: inbox() }).code(), "channel-not-taken");
    s.advance(REPLY_EXPIRES_AFTER);
    assert_eq!(s.centre.outbox_len(), 1);
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("mail") });
    s.advance(seconds(60));
    assert_eq!((s.state(&successor(&s, &id)), s.centre.outbox_len()), ("queued", 0));
}

#[test]
fn deleted_inbox_returns_its_replies_and_takes_no_more() {
    let (mut s, id) = completed();
    s.apply_ok("olena", C::DeleteInbox { inbox: inbox() });
    s.centre = restored(&s.centre);
    let next = successor(&s, &id);
    s.accept(&next);
    assert_eq!(s.refused("anna", reply(&s, &next, "again", None)).code(), "unknown");
    s.complete(&next);
}

#[test]
fn failed_acknowledgement_does_not_return() {
    let mut s = scene();
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    let mut command = receive(Channel::Email, "t", "hello");
    let C::Receive { route: Some(route), .. } = &mut command else { unreachable!() };
    route.acknowledgement = MessageContent::plain("thanks").ok();
    let (id, _) = post(&mut s, command);
    s.accept(&id);
    s.complete(&id);
    s.apply_ok("desk", failure(&id));
    assert_eq!((open_contact(&s), s.centre.outbox_len()), (None, 0));
}

#[test]
fn reply_to_an_erased_customer_does_not_return() {
    let (mut s, id) = completed();
    let bounce = C::ReportBounce {
        contact: contact(&id),
        seq: 2,
        failure: label("550"),
        origin: origin(&s),
    };
    erase_customer(&mut s);
    assert!(!String::from_utf8_lossy(&bytes_of(&s.centre)).contains(CUSTOMER));
    s.apply_ok("desk", failure(&id));
    s.apply_ok("desk", bounce);
    assert_eq!(open_contact(&s), None);
}
