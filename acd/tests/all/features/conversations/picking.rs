//! Picking from a list, and writing first.

use acd::command::Put;
use acd::config::{Priority, WholeQueue};
use acd::features::conversations::InboxProgress;
use acd::metrics::QueueCounters;
use acd::report::{QueueVisit, Subject};
use proto::stored::v1;

use super::*;
use crate::views::reports::{report, stats_records};

fn allow_picking(s: &mut Scene) {
    let mut whole = WholeQueue::from(support());
    whole.options.pick = true;
    s.apply_ok("olena", Put::replacing(whole));
}

/// Adds an agent of the queue who gets no offers.
fn add_picker(s: &mut Scene, id: &str) {
    s.put_agent(roster_entry(id, "lviv", &[("support", 1)]));
    s.log_in(id, "lviv");
}

fn pick(id: &str) -> C {
    C::Pick { contact: contact(id) }
}

#[test]
fn only_the_first_picker_gets_a_conversation() {
    let (mut s, pending) = parked();
    s.log_out("anna");
    let (waiting, _) = post(&mut s, receive(Channel::Email, "other", "hello"));
    add_picker(&mut s, "boris");
    add_picker(&mut s, "clara");
    for id in [&waiting, &pending] {
        assert_eq!(s.refused("boris", pick(id)).code(), "conversation-taken");
    }
    allow_picking(&mut s);
    for id in [&waiting, &pending] {
        let taken = s.apply_ok("boris", pick(id));
        assert_eq!(s.apply_ok("boris", pick(id)), taken);
        assert_eq!(s.refused("clara", pick(id)).code(), "conversation-taken");
    }
    for id in [waiting, open_contact(&s).unwrap()] {
        assert_eq!((s.state(&id), s.with(&id).as_deref()), ("connected", Some("boris")));
    }
}

#[test]
fn pick_withdraws_a_colleagues_offer() {
    let (mut s, _) = parked();
    allow_picking(&mut s);
    add_picker(&mut s, "boris");
    let (id, _) = post(&mut s, receive(Channel::Email, "other", "hello"));
    let accept = acd::command::WorkCommand::Accept { contact: contact(&id), token: s.token(&id) };
    s.apply_ok("boris", pick(&id));
    assert_eq!(s.refused("anna", accept).code(), "stale-token");
}

#[test]
fn rule_sets_the_priority_and_limits_picking_to_its_skills() {
    let mut s = scene();
    s.put_skill("de");
    allow_picking(&mut s);
    add_picker(&mut s, "boris");
    let mut mail = receive(Channel::Email, "t", "hallo");
    let C::Receive { route: Some(route), .. } = &mut mail else { unreachable!() };
    (route.priority, route.requirements) = (Priority::new(7).unwrap(), requires(&[("de", 3)]));
    let (id, _) = post(&mut s, mail);
    assert_eq!(s.contact(&id).priority.get(), 7);
    assert_eq!(s.refused("boris", pick(&id)).code(), "conversation-taken");
}

#[test]
fn missed_chat_can_be_answered() {
    let mut s = scene_at(6);
    let (missed, _) = post(&mut s, receive(Channel::Chat, "t", "hello"));
    s.advance(Millis::minutes(2));
    add_picker(&mut s, "boris");
    s.apply_ok("boris", pick(&missed));
    let id = open_contact(&s).unwrap();
    s.advance(Millis::minutes(2));
    s.apply_ok("boris", reply(&s, &id, "sorry", None));
    s.complete(&id);
    assert_eq!(transcript(&s, &id), ["1 Agent: sorry"]);
    assert_eq!(s.record(&id).first_response(), None);
}

/// Returns the queue's offered, answered and handled contacts, on which the live counters, the
/// contact records and the interval statistics must agree.
fn queue_counts(s: &Scene) -> [u32; 3] {
    let counts = |it: QueueCounters| [it.offered, it.answered, it.handled];
    let live = counts(s.centre.queue(&queue("support")).unwrap().metrics.today);
    let contacts = s.records.iter().filter(|record| matches!(record, Record::Contact(_)));
    for records in [contacts.cloned().collect(), stats_records(s)] {
        let rows = report(s, &records, Subject::Queue, None).into_rows();
        assert_eq!(rows.values().map(|row| counts(row.contacts)).collect::<Vec<_>>(), [live]);
    }
    live
}

#[test]
fn reopened_mail_is_not_offered_or_answered_from_level_7() {
    for (level, counts, is_visit) in [(6, [2, 2, 2], true), (7, [1, 1, 2], false)] {
        let (mut s, first) = answered_at(level, Channel::Email);
        s.advance(seconds(1)); // Interval statistics begin after the bootstrap's instant.
        s.apply_ok("anna", reply(&s, &first, "done", Some(1)));
        s.complete(&first);
        s.apply_ok("anna", pick(&first));
        let id = open_contact(&s).unwrap();
        s.complete(&id);
        assert_eq!(queue_counts(&s), counts, "level {level}");
        assert_eq!(QueueVisit::of(s.record(&id)).is_some(), is_visit, "level {level}");
    }
}

#[test]
fn resumed_mail_is_offered_only_after_a_transfer() {
    let (mut s, pending) = answered(Channel::Email);
    s.advance(seconds(1)); // Interval statistics begin after the bootstrap's instant.
    s.apply_ok("anna", parking(&s, &pending, Millis::days(1), false));
    s.apply_ok("anna", pick(&pending));
    let id = open_contact(&s).unwrap();
    s.not_ready("anna", "lunch");
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    s.transfer(&id, to_queue("support"));
    s.accept(&id);
    s.apply_ok("boris", reply(&s, &id, "done", Some(u32::MAX)));
    s.complete(&id);
    assert_eq!(queue_counts(&s), [2, 2, 3]);
    assert!(QueueVisit::of(s.record(&id)).is_some(), "the request counts once for repeats");
}

#[test]
fn agent_starts_a_mail_once_and_only_to_valid_addresses() {
    let mut s = scene();
    add_picker(&mut s, "boris");
    s.apply_ok("desk", C::Lease { inbox: inbox(), holder: label("a"), cursor: None });
    let start = |to| C::StartMail {
        id: label("1"),
        inbox: inbox(),
        queue: queue("support"),
        to: label(to),
    };
    assert_eq!(s.refused("boris", start(CUSTOMER)).code(), "unknown");
    let mut mail = receive(Channel::Email, "t", "hello");
    let C::Receive { progress, .. } = &mut mail else { unreachable!() };
    *progress = Some(InboxProgress { holder: label("a"), cursor: label("1") });
    post(&mut s, mail);
    assert_eq!(s.refused("boris", start("nobody")).code(), "malformed");
    let started = s.apply_ok("boris", start(CUSTOMER));
    assert_eq!(s.apply_ok("boris", start(CUSTOMER)), started);

    let Reply::Posted { contact, .. } = started else { unreachable!() };
    let token = s.token(contact.as_str());
    let send = |cc: &str| {
        let content = v1::MessageContent {
            text: "hi".into(),
            to: vec![CUSTOMER.into()],
            cc: vec![cc.into()],
            ..Default::default()
        };
        C::Send {
            contact: contact.clone(),
            token,
            id: label("1"),
            content: MessageContent::new(content).unwrap(),
            read: None,
        }
    };
    assert_eq!(s.refused("boris", send("a@b.test\r\nBcc: c@d.test")).code(), "malformed");
    s.apply_ok("boris", send("a@b.test"));
    assert_eq!(s.centre.outbox_len(), 1);
    assert_eq!(s.centre.queue(&queue("support")).unwrap().metrics.today.offered, 0);
}
