//! Parked conversations, and their times in reports.

use acd::command::{Command, ConfigCommand};
use acd::config::{Calendar, Interval};
use acd::features::conversations::limits::ASSIGNED_WAIT_MAX;
use acd::ids::CalendarId;
use proto::stored::v1;

use super::*;

#[test]
fn parked_mail_survives_signing_out_and_returns_to_its_owner() {
    let (mut s, id) = parked();
    s.log_out("anna");
    s.advance(Millis::hours(23));
    reload(&mut s);
    assert_eq!((s.centre.conversation_count(), s.centre.pending_count()), (0, 1));
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    s.log_in("anna", "lviv");
    s.set_ready("anna");
    s.advance(Millis::hours(1));
    let next = open_contact(&s).unwrap();
    assert_eq!(s.offered_to(&next), ["anna"]);
    assert_eq!(conversation(&s, &next).continues, Some(contact(&id)));
    assert_eq!(s.centre.pending_count(), 0);
}

#[test]
fn answer_goes_to_the_queue_while_the_owner_is_away() {
    let (mut s, _) = parked();
    s.log_out("anna");
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
    assert_eq!((s.with(&next).as_deref(), s.centre.pending_count()), (Some("boris"), 0));
}

#[test]
fn answer_waits_for_an_owner_on_a_break() {
    type Action = fn(&mut Scene);
    let endings: [(Action, &str); 3] = [
        (|s| s.set_ready("anna"), "anna"),
        (|s| s.log_out("anna"), "boris"),
        (|s| s.advance(Millis(ASSIGNED_WAIT_MAX.0 - Millis::minutes(30).0)), "boris"),
    ];
    for (end_break, expected) in endings {
        let (mut s, _) = parked();
        s.not_ready("anna", "lunch");
        s.add_ready_agent("boris", "lviv", &[("support", 1)]);
        let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
        s.advance(Millis::minutes(30));
        reload(&mut s);
        assert_eq!(s.state(&next), "queued");
        end_break(&mut s);
        assert_eq!(s.offered_to(&next), [expected]);
    }
}

#[test]
fn customers_threads_are_found_while_live_pending_and_closed() {
    let (mut s, _) = parked();
    s.advance(Millis::seconds(1));
    let (closed, _) = post(&mut s, receive(Channel::Email, "closed", "hello"));
    s.apply_ok("olena", C::Close { contacts: vec![contact(&closed)] });
    s.advance(Millis::seconds(1));
    post(&mut s, receive(Channel::Email, "live", "hello"));
    post(&mut s, receive(Channel::Message, "messenger", "hello"));
    let found = |inbox: &str, address: &str| {
        let threads = s.centre.customer_threads(&InboxId::new(inbox).unwrap(), &[address.into()]);
        Vec::from_iter(threads.into_iter().map(ThreadKey::as_str))
    };
    assert_eq!(found("help", CUSTOMER), ["live", "closed", "t"]);
    assert!(found("sales", CUSTOMER).is_empty() && found("help", "other@example.com").is_empty());
}

#[test]
fn answer_to_a_completed_mail_prefers_its_agent() {
    for is_wrapping_up in [false, true] {
        let (mut s, id) = answered(Channel::Email);
        s.add_ready_agent("boris", "lviv", &[("support", 1)]);
        if is_wrapping_up {
            s.end(&id)
        } else {
            s.complete(&id)
        }
        let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
        assert_eq!(s.with(&next).as_deref(), Some("anna"));
    }
}

#[test]
fn automatic_reply_leaves_a_thread_pending() {
    let (mut s, id) = parked();
    let mut away = receive(Channel::Email, "t", "away");
    let C::Receive { content, .. } = &mut away else { unreachable!() };
    *content =
        MessageContent::new(v1::MessageContent { set_aside: 1, ..(**content).clone() }).unwrap();
    post(&mut s, away);
    assert_eq!(s.centre.inactive_thread(&inbox(), &thread("t")).unwrap().contact, contact(&id));
    assert_eq!(open_contact(&s), None);
}

#[test]
fn unread_message_prevents_parking() {
    let (mut s, id) = answered(Channel::Email);
    post(&mut s, receive(Channel::Email, "t", "wait"));
    let park = parking(&s, &id, Millis::days(1), true);
    assert_eq!(s.refused("anna", park.clone()).code(), "unread-messages");
    read(&mut s, &id);
    assert_eq!(s.refused("anna", parking(&s, &id, Millis::days(91), true)).code(), "out-of-range");
    for _retry in 0..2 {
        s.apply_ok("anna", park.clone());
    }
    assert_eq!(s.refused("olena", C::DeleteInbox { inbox: inbox() }).code(), "in-use");
}

#[test]
fn due_thread_leaves_room_for_calls() {
    let (mut s, _) = parked();
    s.log_out("anna");
    s.put_queue(QueueConfig { length_max: 2, ..support() });
    let (other, _) = post(&mut s, receive(Channel::Email, "other", "hello"));
    s.advance(Millis::days(1));
    assert_eq!((open_contact(&s), s.centre.overdue_count()), (None, 1));
    s.call("call", "support", "kyiv");
    assert_eq!(s.state("call"), "queued");
    s.hang_up("call", "kyiv");
    s.apply_ok("olena", C::Close { contacts: vec![contact(&other)] });
    s.advance(Millis::minutes(5));
    assert!(open_contact(&s).is_some());
}

#[test]
fn thread_of_a_deleted_agent_returns_to_the_queue() {
    let (mut s, _) = parked();
    s.log_out("anna");
    s.apply_ok("olena", ConfigCommand::DeleteAgent { agent: agent("anna"), expected: None });
    s.advance(Millis::days(1));
    assert_eq!(conversation(&s, &open_contact(&s).unwrap()).owner, None);
}

#[test]
fn erasure_and_expiry_remove_threads_from_the_state() {
    let (mut s, _) = parked();
    assert!(is_in_snapshot(&s, CUSTOMER));
    erase_customer(&mut s);
    assert!(!is_in_snapshot(&s, CUSTOMER));

    let (mut s, id) = answered(Channel::Email);
    s.complete(&id);
    s.advance(Millis::days(30));
    assert!(!is_in_snapshot(&s, CUSTOMER));
}

#[test]
fn nothing_is_remembered_before_finalisation() {
    let (mut s, id) = answered_at(5, Channel::Email);
    assert_eq!(Command::from(parking(&s, &id, Millis::days(1), true)).since(), 6);
    s.complete(&id);
    assert!(!is_in_snapshot(&s, CUSTOMER));
    assert_eq!(s.record(&id).conversation.as_ref().unwrap().times, None);
}

#[test]
fn times_in_opening_hours_omit_the_wait_for_the_customer() {
    for (awaits_customer, open_hours) in [(true, 2), (false, 5)] {
        let (mut s, id) = answered(Channel::Email);
        let (start, calendar) = (s.centre.now(), CalendarId::new("office").unwrap());
        let put_hours = |s: &mut Scene, hours: &[(u64, u64)]| {
            let at = |hour| start.plus(Millis::hours(hour));
            let open = hours
                .iter()
                .map(|(from, to)| Interval { start: at(*from), end: at(*to) })
                .collect();
            let config = Calendar {
                id: calendar.clone(),
                name: label("Office"),
                open,
                covers_until: at(9_000),
            };
            s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
        };
        put_hours(&mut s, &[(1, 4), (9, 20)]);
        s.put_queue(QueueConfig { calendar: Some(calendar.clone()), ..support() });
        s.advance(Millis::hours(2));
        // An extended calendar lacks the past.
        put_hours(&mut s, &[(2, 4), (9, 20)]);
        s.apply_ok("anna", reply(&s, &id, "soon", None));
        s.apply_ok("anna", parking(&s, &id, Millis::days(1), awaits_customer));
        s.advance(Millis::hours(8));
        let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
        s.accept(&next);
        s.advance(Millis::hours(1));
        s.apply_ok("anna", reply(&s, &next, "done", None));
        s.complete(&next);
        let hours = |id: &str| {
            let it = s.record(id).conversation.as_ref().unwrap().times.unwrap();
            [
                it.first_response_ms,
                it.open_first_response_ms,
                it.resolution_ms,
                it.open_resolution_ms,
            ]
            .map(|ms| ms.map(Millis))
        };
        assert_eq!(hours(&id), [Some(2), Some(1), None, None].map(|it| it.map(Millis::hours)));
        assert_eq!(
            hours(&next),
            [None, None, Some(11), Some(open_hours)].map(|it| it.map(Millis::hours))
        );
    }
}
