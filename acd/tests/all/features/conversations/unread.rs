//! Timers and unread messages, and offers to agents who are working.

use acd::channel::Medium;
use acd::features::conversations::limits::{
    EXTRA_OFFER_COOL_DOWN_MAX, PRESENCE_DURATION, UNREAD_GRACE_MIN,
};
use acd::record::Outcome;
use acd::time::Millis;

use super::*;
use crate::state_machine::snapshots::restored;

fn write_and_leave(s: &mut Scene) {
    post(s, receive(Channel::Chat, "t", "cancel order 777"));
    s.apply_ok("desk", C::Leave { inbox: inbox(), thread: thread("t") });
}

fn is_paused(s: &Scene, medium: Medium) -> bool {
    s.centre.agent(&agent("anna")).unwrap().closed_media.contains(medium)
}

#[test]
fn ended_chat_is_requeued_until_an_agent_reads_it() {
    for wrap_up in [Millis::ZERO, seconds(30)] {
        let (mut s, id) = answered(Channel::Chat);
        s.put_queue(QueueConfig { wrap_up, wait_max: seconds(5), ..support() });
        write_and_leave(&mut s);
        assert_eq!(open_contact(&s), None, "the chat has ended for its visitor");
        assert_eq!(s.refused("anna", reply(&s, &id, "hi", None)).code(), "wrong-state");
        s.advance(UNREAD_GRACE_MIN);
        s.centre = restored(&s.centre);
        for _ in 0..3 {
            s.advance(Millis::days(1));
        }
        assert_eq!(s.state(&id), "queued");
        s.add_ready_agent("borys", "kyiv", &[("support", 1)]);
        s.accept(&id);
        read(&mut s, &id);
        s.advance(seconds(30));
        assert_eq!(s.record(&id).outcome, Outcome::Handled);
    }
}

#[test]
fn level_5_closes_an_unread_chat() {
    let (mut s, id) = answered_at(5, Channel::Chat);
    write_and_leave(&mut s);
    s.advance(UNREAD_GRACE_MIN);
    assert_eq!(s.record(&id).outcome, Outcome::Handled);
}

#[test]
fn visitor_starts_a_new_chat_beside_the_unread_one() {
    let (mut s, first) = answered(Channel::Chat);
    write_and_leave(&mut s);
    let (second, _) = post(&mut s, receive(Channel::Chat, "t", "again"));
    s.centre = restored(&s.centre);
    read(&mut s, &first);
    assert_eq!((s.state(&first), open_contact(&s)), ("wrap-up", Some(second)));
}

#[test]
fn unread_chat_outlasts_its_visitor_and_its_agent() {
    for loses_site in [false, true] {
        let (mut s, id) = answered(Channel::Chat);
        s.advance(PRESENCE_DURATION);
        if loses_site {
            s.lose("lviv");
        }
        s.advance(Millis(support().handle_max.0 - PRESENCE_DURATION.0));
        s.advance(seconds(1));
        assert_eq!(s.state(&id), "queued");
    }
}

#[test]
fn missed_offer_pauses_only_an_idle_agent() {
    for channel in [Channel::Email, Channel::Message, Channel::Chat] {
        for level in [5, 6] {
            let (mut s, _) = answered_at(level, channel);
            post(&mut s, receive(channel, "other", "hello"));
            s.advance(support().offer_timeout);
            assert_eq!(is_paused(&s, channel.medium()), level == 5, "{channel:?}");
        }
    }
}

#[test]
fn offer_that_expires_just_after_other_work_is_repeated() {
    let mut s = scene();
    let [first, second] = ["1", "2"].map(|key| post(&mut s, receive(Channel::Email, key, "hi")).0);
    s.add_ready_agent("anna", "lviv", &[("support", 1)]);
    s.accept(&first);
    s.complete(&first);
    s.advance(support().offer_timeout);
    s.advance(EXTRA_OFFER_COOL_DOWN_MAX);
    assert_eq!(s.state(&second), "offered");
    s.advance(support().offer_timeout);
    assert!(is_paused(&s, Medium::Email));
}
