//! Internal notes, and supervisors' actions on conversations.

use acd::record::Outcome;
use acd::roles::Role;

use super::*;

fn assign(id: &str, to: &str) -> C {
    C::Assign { contacts: vec![contact(id)], agent: agent(to) }
}

#[test]
fn notes_are_neither_sent_nor_audited_with_their_text() {
    let (mut s, id) = answered(Channel::Email);
    let content = MessageContent::plain("careful").unwrap();
    let note = C::AddNote {
        contact: contact(&id),
        token: s.token(&id),
        id: label("n"),
        content: content.clone(),
    };
    assert_eq!(s.apply_ok("anna", note.clone()), s.apply_ok("anna", note));
    s.apply_ok("olena", C::Whisper { contact: contact(&id), content: Some(content) });
    assert_eq!(transcript(&s, &id)[1..], ["2 System: careful", "3 System: careful"]);
    assert_eq!((s.centre.outbox_len(), conversation(&s, &id).first_reply), (0, None));
    assert_eq!(
        s.audit().last().unwrap().command,
        C::Whisper { contact: contact(&id), content: None }.into()
    );
}

#[test]
fn takeover_fences_the_previous_agent() {
    let (mut s, id) = answered(Channel::Chat);
    let late = reply(&s, &id, "late", None);
    s.put_agent(roster_entry("lead", "lviv", &[]));
    s.grant("lead", &[Role::Supervisor], None);
    assert_eq!(s.refused("lead", assign(&id, "lead")).code(), "malformed");
    assert_eq!(s.refused("olena", assign(&id, "lead")).code(), "agent-unavailable");
    s.log_in("lead", "lviv");
    let token = s.token(&id);
    s.apply_ok("lead", assign(&id, "lead"));
    reload(&mut s);
    let Conversation { reassigned_by, reassigned_token, .. } = conversation(&s, &id);
    assert_eq!((reassigned_by.as_ref().unwrap().as_str(), *reassigned_token), ("lead", token.0));
    assert_eq!((s.state(&id), s.with(&id).as_deref()), ("connected", Some("lead")));
    assert_eq!(s.refused("anna", late).code(), "stale-token");
    s.apply_ok("lead", assign(&id, "anna"));
    assert_eq!((s.state(&id), s.with(&id).as_deref()), ("offered", Some("anna")));
}

#[test]
fn reassigned_thread_returns_to_its_new_owner() {
    let (mut s, id) = parked();
    s.add_ready_agent("boris", "lviv", &[("support", 1)]);
    s.apply_ok("olena", assign(&id, "boris"));
    let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
    assert_eq!(s.with(&next).as_deref(), Some("boris"));
}

#[test]
fn bulk_close_from_an_outdated_list_closes_nothing() {
    let (mut s, old) = parked();
    let (other, _) = post(&mut s, receive(Channel::Email, "other", "hello"));
    let (next, _) = post(&mut s, receive(Channel::Email, "t", "again"));
    let close = |id: &str| C::Close { contacts: vec![contact(&other), contact(id)] };
    assert_eq!(s.refused("olena", close(&old)).code(), "conversation-taken");
    s.apply_ok("olena", close(&next));
    assert_eq!(s.centre.conversation_count(), 0);
}

#[test]
fn blocked_senders_mail_is_set_aside_until_the_block_ends() {
    let (mut s, id) = parked();
    s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender: false });
    reload(&mut s);
    let (aside, _) = post(&mut s, receive(Channel::Email, "other", "spam"));
    assert_eq!((s.record(&aside).outcome, s.centre.pending_count()), (Outcome::Discarded, 0));
    assert!(matches!(
        s.apply_ok("desk", receive(Channel::Chat, "chat", "spam")),
        Reply::TurnedAway { .. }
    ));
    s.apply_ok("olena", C::Unblock { contact: contact(&id) });
    let (next, _) = post(&mut s, receive(Channel::Email, "other", "sorry"));
    assert_eq!(s.state(&next), "offered");
}

#[test]
fn block_dismisses_the_sender_from_the_unserved_list() {
    use acd::record::{Amended, Record};
    let level = acd::level::UNSERVED_CUSTOMERS;
    for (level, expected) in [(level, true), (level - 1, false)] {
        let mut s = scene_at(level);
        let (id, _) = post(&mut s, mail_with("t", "spam", &[("from", "spam@x.test")]));
        s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender: false });
        let is_dismissed = s.records.iter().any(|record| {
            matches!(record, Record::Amendment(it)
                if it.what == Amended::Dismissed && it.contact == contact(&id))
        });
        assert_eq!(is_dismissed, expected, "level {level}");
    }
}

#[test]
fn blocked_spam_does_not_lower_the_service_level() {
    let level = acd::level::RELIABLE_INTAKE;
    for (level, expected) in [(level, (Outcome::Discarded, 0)), (level - 1, (Outcome::Removed, 1))]
    {
        let mut s = scene_at(level);
        let (id, _) = post(&mut s, mail_with("t", "spam", &[("from", "spam@x.test")]));
        s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender: false });
        let board = s.centre.board();
        let offered: u32 = board.queue_rows(None).iter().map(|it| it.metrics.today.offered).sum();
        assert_eq!((s.record(&id).outcome, offered), expected, "level {level}");
        // The thread is still known.
        s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender: true });
    }
}

/// Returns a mail in the thread `key` with the given attributes.
fn mail_with(key: &str, text: &str, attributes: &[(&str, &str)]) -> C {
    let mut command = receive(Channel::Email, key, text);
    let C::Receive { route: Some(route), .. } = &mut command else { unreachable!() };
    route.attributes = attributes
        .iter()
        .fold(Attributes::default(), |all, (name, value)| all.with_appended(name, value).unwrap());
    command
}

#[test]
fn block_silences_a_shared_sender_only_on_request() {
    const FORM: &str = "form@shop.test";
    let mails: [&[(&str, &str)]; 4] = [
        &[("from", "spam@x.test"), ("sender", FORM)],
        &[("from", CUSTOMER), ("sender", FORM)],
        // A spammer may have named another person's address.
        &[("from", "spam@x.test")],
        &[("from", FORM)],
    ];
    let level = acd::level::RELIABLE_INTAKE;
    for (level, blocked, whole_sender, expected) in [
        (level, 0, false, [true, false, false, false]),
        (level, 2, false, [true, false, true, false]),
        (level, 3, false, [false, false, false, true]),
        (level, 0, true, [true, true, false, true]),
        (level - 1, 0, false, [true, true, false, true]),
    ] {
        let mut s = Scene::at_level(level);
        s.put_queue(support());
        let (id, _) = post(&mut s, mail_with("first", "spam", mails[blocked]));
        s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender });
        reload(&mut s);
        let is_set_aside = [0, 1, 2, 3].map(|index| {
            let (id, _) = post(&mut s, mail_with(&format!("t{index}"), "hello", mails[index]));
            s.centre.contact(&contact(&id)).is_none()
        });
        assert_eq!(is_set_aside, expected, "level {level}, mail {blocked}, {whole_sender}");
    }
}

#[test]
fn finalisation_narrows_a_block_to_its_author() {
    const FORM: &str = "form@shop.test";
    let mails: [&[(&str, &str)]; 3] = [
        &[("from", "spam@x.test"), ("sender", FORM)],
        &[("from", CUSTOMER), ("sender", FORM)],
        &[("from", "direct@x.test")],
    ];
    // After 30 days, the state has forgotten who wrote through the form.
    for (days, expected) in [(1, [true, false, true]), (31, [false, false, true])] {
        let to = acd::level::RELIABLE_INTAKE;
        let mut s = scene_at(to - 1);
        for index in [0, 2] {
            let (id, _) = post(&mut s, mail_with(&format!("old{index}"), "spam", mails[index]));
            s.apply_ok("olena", C::Block { contact: contact(&id), whole_sender: false });
        }
        s.advance(Millis::days(days));
        s.apply_ok("olena", acd::command::ClusterCommand::RaiseVersion { to });
        reload(&mut s);
        let is_set_aside = [0, 1, 2].map(|index| {
            let (id, _) = post(&mut s, mail_with(&format!("t{index}"), "hello", mails[index]));
            s.centre.contact(&contact(&id)).is_none()
        });
        assert_eq!(is_set_aside, expected, "after {days} days");
    }
}

#[test]
fn another_writer_does_not_become_the_threads_customer() {
    let mut s = scene();
    let (id, _) = post(&mut s, receive(Channel::Email, "one", "hello"));
    post(&mut s, mail_with("one", "answer", &[("from", "cc@x.test")]));
    assert_eq!(s.centre.contact(&contact(&id)).unwrap().customers(), [CUSTOMER]);
}
