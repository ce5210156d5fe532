//! Tests of consultations and transfers between agents.

use acd::Position;
use acd::agent::Presence;
use acd::channel::{Channel, Channels};
use acd::command::{AgentCommand, WorkCommand};
use acd::config::{Capacity, Overflow, QueueConfig, Strategy};
use acd::ids::OfferToken;
use acd::record::{self, Amended, Amendment, Outcome, Record};
use acd::reply::Reply;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates a test centre in which the agent Anna is talking to a customer and has consulted the
/// agent Petro. A third agent, Olha, is not involved.
fn scene_with_consultation() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: seconds(45), ..queue_config("support") });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("cust", "support", "kyiv");
    s.connect("cust");
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    s.advance(seconds(10));
    s.hold("cust");
    s.consult("cust", "ask", to_agent("petro"));
    s.connect("ask");
    s.add_ready_agent("olha", "kyiv", &[("support", 2)]);
    s
}

#[test]
fn consulted_colleague_takes_over_immediately() {
    let mut s = scene_with_consultation();
    s.transfer("cust", to_agent("petro"));
    assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "accepted"));
    assert_eq!(s.state("ask"), "closed", "the consultation is closed");
    // If the bridge fails, the customer returns to their queue position.
    let place = s.contact("cust").effective;
    s.fail_bridge("cust");
    assert_eq!((s.with("cust").as_deref(), s.contact("cust").effective), (Some("olha"), place));
}

#[test]
fn answered_consultation_needs_no_wrap_up() {
    let mut s = scene_with_consultation();
    s.hang_up("ask", "kyiv");
    assert_eq!(s.state("ask"), "closed");
    s.transfer("cust", to_agent("petro"));
    assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "offered"));
}

#[test]
fn transferring_agent_wraps_up_and_can_set_disposition() {
    let mut s = scene_with_consultation();
    let token = s.token("cust");
    s.transfer("cust", to_agent("petro"));
    let busy = |s: &Scene| s.centre.agent(&agent("anna")).unwrap().is_busy();
    assert!(busy(&s));
    s.call("next", "support", "kyiv");
    assert_eq!(s.with("next").as_deref(), Some("olha"), "Anna is in wrap-up");
    s.hang_up("next", "kyiv");
    let note = |code: &str| WorkCommand::SetDisposition {
        contact: contact("cust"),
        token,
        disposition: label(code),
        resolved: false,
    };
    s.apply_ok("anna", note("card"));
    s.bridge("cust");
    s.complete("cust");
    assert_eq!(s.record("cust").disposition, Some(label("card")));
    // The contact is closed by now, so the disposition is recorded as an amendment.
    let before = s.events.len();
    s.apply_ok("anna", note("lost card"));
    let records = record::of_entry(&s.centre, &s.events[before..]);
    let [Record::Amendment(amendment)] = &records[..] else { panic!("{records:?}") };
    let recorded = Amended::Disposition { disposition: label("lost card"), resolved: Some(false) };
    assert_eq!(amendment.what, recorded);
    s.advance(seconds(45));
    assert!(!busy(&s));
    let done = Amendment { contact: contact("cust"), what: Amended::WrappedUp(agent("anna")) };
    assert!(s.records.contains(&Record::Amendment(Box::new(done))), "{:?}", s.records);
    let metrics = s.centre.agent(&agent("anna")).unwrap().metrics.today;
    assert_eq!((metrics.handled, metrics.wrap_up_ms), (1, 45_000));
}

#[test]
fn transferring_agent_can_set_resolved_without_disposition() {
    for is_closed in [false, true] {
        let mut s = scene_with_consultation();
        let token = s.token("cust");
        s.transfer("cust", to_agent("petro"));
        s.bridge("cust");
        if is_closed {
            s.complete("cust");
        }
        let before = s.events.len();
        let complete = WorkCommand::Complete {
            contact: contact("cust"),
            token,
            disposition: None,
            resolved: Some(true),
        };
        s.apply_ok("anna", complete);
        let records = record::of_entry(&s.centre, &s.events[before..]);
        if is_closed {
            let [Record::Amendment(input), Record::Amendment(done)] = &records[..] else {
                panic!("{records:?}")
            };
            let expected = [Amended::Resolved(true), Amended::WrappedUp(agent("anna"))];
            assert_eq!([&input.what, &done.what], expected.each_ref());
        } else {
            assert_eq!(records, []);
            s.complete("cust");
            assert_eq!(s.record("cust").resolved, Some(true));
        }
    }
}

#[test]
fn completion_keeps_fields_that_it_omits() {
    let mut s = scene_with_consultation();
    let token = s.token("cust");
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    let (cust, disposition) = (contact("cust"), label("card"));
    s.apply_ok(
        "anna",
        WorkCommand::SetDisposition { contact: cust.clone(), token, disposition, resolved: true },
    );
    let disposition = Some(label("lost card"));
    s.apply_ok("anna", WorkCommand::Complete { contact: cust, token, disposition, resolved: None });
    s.complete("cust");
    let record = s.record("cust");
    assert_eq!((&record.disposition, record.resolved), (&Some(label("lost card")), Some(true)));
}

#[test]
fn pending_break_starts_after_transfer_wrap_up() {
    let mut s = scene_with_consultation();
    s.not_ready("anna", "lunch");
    s.transfer("cust", to_agent("petro"));
    assert_eq!(s.presence("anna"), &Presence::Ready, "the agent is still ready");
    s.complete_transferred("anna", "cust");
    assert_eq!(s.presence("anna").word(), "not-ready");
}

#[test]
fn consultations_are_not_counted_as_customers() {
    let mut s = scene_with_consultation();
    s.hang_up("ask", "kyiv");
    s.consult("cust", "again", to_queue("support"));
    s.hang_up("again", "kyiv");
    s.retrieve("cust");
    s.complete("cust");
    let metrics = s.centre.queue(&queue("support")).unwrap().metrics.today;
    assert_eq!((metrics.offered, metrics.answered, metrics.handled), (1, 1, 1));
    assert_eq!((metrics.abandoned, metrics.answered_in_target), (0, 1));
}

#[test]
fn unanswered_consultation_is_not_counted_as_waiting() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { length_max: 1, ..queue_config("support") });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("cust", "support", "kyiv");
    s.connect("cust");
    s.consult("cust", "ask", to_queue("support"));
    s.advance(seconds(60));
    assert_eq!(s.state("ask"), "queued");
    let support = queue("support");
    let is_empty = |s: &Scene| {
        let board = s.centre.board();
        let rows = board.queue_rows(Some(&support));
        assert_eq!((rows[0].waiting, rows[0].offered, rows[0].oldest_wait), (0, 0, None));
        assert_eq!(board.longest_wait(), None);
        assert!(board.queues_lately().iter().all(|queue| queue.longest_wait.is_none()));
        assert!(board.site_rows().iter().all(|site| site.waiting == 0));
        let census = s.centre.roll().count(LogTime(s.now));
        assert_eq!((census.contacts.queued, census.queues[0].waiting_since), (0, None));
        let expected = s.centre.expected_wait(&support).unwrap();
        assert_eq!(expected.head_of_line, None);
    };
    is_empty(&s);
    // Nor does it use up the queue's length limit.
    s.call("next", "support", "kyiv");
    assert_eq!(s.state("next"), "queued");
    assert_eq!(s.centre.position(&contact("next")), Some(Position { ahead: 0, waiting: 1 }));
    s.hang_up("next", "kyiv");
    // Missing or declining a consultation does not count as RONA or a decline.
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.with("ask").as_deref(), Some("petro"));
    is_empty(&s);
    s.advance(seconds(20));
    s.add_ready_agent("olha", "kyiv", &[("support", 1)]);
    s.decline("ask");
    let today = s.centre.queue(&support).unwrap().metrics.today;
    assert_eq!((today.rona, today.declined), (0, 0));
    for id in ["petro", "olha"] {
        let today = s.centre.agent(&agent(id)).unwrap().metrics.today;
        assert_eq!((today.rona, today.declined), (0, 0), "{id}");
    }
}

#[test]
fn idle_agent_is_preferred_over_equal_busy_one() {
    for strategy in [
        Strategy::LongestIdle,
        Strategy::LeastOccupied,
        Strategy::MostSkilled,
        Strategy::RoundRobin,
    ] {
        let mut s = Scene::new();
        let channels = Channels::of(&[Channel::Chat]);
        s.put_queue(QueueConfig { channels, strategy, ..queue_config("chats") });
        for id in ["a1", "a2", "a3"] {
            let capacity = Capacity { max: [1, 4, 1, 1], ..Capacity::default() };
            let config = roster_entry(id, "kyiv", &[("chats", 1)]);
            s.add_ready_agent_with(acd::config::AgentConfig { capacity, ..config });
        }
        for number in 0..6 {
            let id = format!("c{number}");
            s.enqueue(on_channel(Channel::Chat, &id, "chats"), "kyiv");
            s.connect_chat(&id);
            s.advance(seconds(20));
        }
        for id in ["a1", "a2", "a3"] {
            let load = s.centre.agent(&agent(id)).unwrap().load();
            assert_eq!(load.iter().sum::<u8>(), 2, "{strategy:?}: {id}");
        }
    }
}

#[test]
fn transfer_withdraws_ringing_consultation() {
    for to in [to_agent("petro"), to_queue("support")] {
        let mut s = Scene::new();
        s.put_queue(QueueConfig { wrap_up: Millis::ZERO, ..queue_config("support") });
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        s.call("cust", "support", "kyiv");
        s.connect("cust");
        s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
        s.consult("cust", "ask", to_agent("petro"));
        assert_eq!((s.with("ask").as_deref(), s.state("ask")), (Some("petro"), "offered"));
        s.transfer("cust", to);
        assert_eq!(s.record("ask").outcome, Outcome::ConsultOver);
        assert_eq!((s.with("cust").as_deref(), s.state("cust")), (Some("petro"), "offered"));
    }
}

#[test]
fn transfer_wrap_up_survives_brief_session_loss() {
    let mut s = scene_with_consultation();
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    s.lose_session("anna");
    s.advance(seconds(5));
    let command = AgentCommand::LogIn { agent: agent("anna"), node: Scene::node_of("kyiv") };
    let Reply::LoggedIn { work, .. } = s.apply_ok("anna", command) else { panic!("not logged in") };
    assert_eq!(work.len(), 1, "the contact is back on the desktop");
    s.not_ready("olha", "lunch");
    s.call("next", "support", "kyiv");
    assert_eq!(s.state("next"), "queued", "Anna is in wrap-up");
    s.complete_transferred("anna", "cust");
    assert_eq!(s.with("next").as_deref(), Some("anna"));
}

/// Returns the command with which an agent completes wrap-up of the test contact `cust`, with the
/// disposition `code`.
fn complete_with(code: &str, token: OfferToken, resolved: bool) -> WorkCommand {
    let (contact, disposition) = (contact("cust"), Some(label(code)));
    WorkCommand::Complete { contact, token, disposition, resolved: Some(resolved) }
}

#[test]
fn disposition_after_transfer_wrap_up_is_kept() {
    for wrap_up in [0, 45] {
        let mut s = Scene::new();
        s.put_queue(QueueConfig { wrap_up: seconds(wrap_up), ..queue_config("support") });
        s.put_queue(queue_config("billing"));
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        s.call("cust", "support", "kyiv");
        s.connect("cust");
        let token = s.token("cust");
        s.transfer("cust", to_queue("billing"));
        s.advance(seconds(60));
        assert!(!s.centre.agent(&agent("anna")).unwrap().is_busy());
        s.apply_ok("anna", complete_with("lost card", token, true));
        s.apply_ok("anna", complete_with("lost card", token, true));
        s.hang_up("cust", "kyiv");
        let record = s.record("cust");
        let recorded = (record.disposition.clone(), record.resolved);
        assert_eq!(recorded, (Some(label("lost card")), Some(true)), "wrap-up of {wrap_up} s");
    }
}

#[test]
fn late_disposition_of_last_agent_is_recorded() {
    let mut s = scene_with_consultation();
    let token = s.token("cust");
    s.hang_up("cust", "kyiv");
    s.advance(seconds(60));
    assert_eq!(s.state("cust"), "closed", "the wrap-up is over");
    s.lose_session("anna");
    let before = s.events.len();
    for resolved in [Some(true), None] {
        let (contact, disposition) = (contact("cust"), Some(label("lost card")));
        s.apply_ok("anna", WorkCommand::Complete { contact, token, disposition, resolved });
    }
    let records = record::of_entry(&s.centre, &s.events[before..]);
    let [Record::Amendment(first), Record::Amendment(second)] = &records[..] else {
        panic!("{records:?}")
    };
    let recorded = |resolved| Amended::Disposition { disposition: label("lost card"), resolved };
    assert_eq!((&first.what, &second.what), (&recorded(Some(true)), &recorded(None)));
}

#[test]
fn consultation_never_becomes_callback() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig {
        wait_max: seconds(60),
        overflow: Overflow::Callback,
        ..queue_config("support")
    });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("cust", "support", "kyiv");
    s.connect("cust");
    s.consult("cust", "ask", to_queue("support"));
    s.advance(seconds(60));
    assert_eq!(s.record("ask").outcome, Outcome::WaitedTooLong);
    s.call("next", "support", "kyiv");
    s.advance(seconds(60));
    assert_eq!(
        s.contact("next").channel,
        Channel::Callback,
        "customers, unlike consultations, overflow to a callback"
    );
}

#[test]
fn last_disposition_wins_and_first_is_also_kept() {
    let mut s = scene_with_consultation();
    let first = s.token("cust");
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    s.advance(seconds(5));
    s.work("cust", |contact, token| WorkCommand::SetDisposition {
        contact,
        token,
        disposition: label("paid the bill"),
        resolved: true,
    });
    s.advance(seconds(20));
    s.apply_ok("anna", complete_with("passed on", first, false));
    s.advance(seconds(60));
    s.hang_up("cust", "kyiv");
    s.advance(seconds(10));
    let before = s.events.len();
    s.complete("cust");
    let records = record::of_entry(&s.centre, &s.events[before..]);
    let [Record::Contact(record), Record::Amendment(amendment)] = &records[..] else {
        panic!("{records:?}")
    };
    let recorded = (record.disposition.clone(), record.resolved);
    assert_eq!(recorded, (Some(label("paid the bill")), Some(true)));
    let (disposition, resolved) = (label("passed on"), Some(false));
    assert_eq!(amendment.what, Amended::Disposition { disposition, resolved });
    assert_eq!(record.wrap_up, seconds(25 + 10), "wrap-up time covers both agents");
}

/// Sets the notes of the agent `who` on the test's contact, `cust`.
fn write_notes(s: &mut Scene, who: &str, token: OfferToken, text: &str) {
    s.apply_ok(who, WorkCommand::SetNotes { contact: contact("cust"), token, notes: notes(text) });
}

#[test]
fn notes_follow_contact_to_next_agent_and_record() {
    let mut s = scene_with_consultation();
    let first = s.token("cust");
    write_notes(&mut s, "anna", first, "lost card\nwants a new one");
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    assert_eq!(s.contact("cust").notes(), notes("lost card\nwants a new one"));
    let second = s.token("cust");
    write_notes(&mut s, "petro", second, "lost card, new one ordered");
    s.complete("cust");
    assert_eq!(s.record("cust").notes, Some(notes("lost card, new one ordered")));
}

#[test]
fn concurrent_notes_of_two_agents_are_merged() {
    let mut s = scene_with_consultation();
    let first = s.token("cust");
    write_notes(&mut s, "anna", first, "lost card\nwants");
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    let second = s.token("cust");
    // Anna keeps writing during wrap-up while Petro starts. Neither sees the other's text.
    for (who, token, text, all) in [
        ("anna", first, "lost card\nwants a n", "lost card\nwants a n"),
        ("petro", second, "lost card\nwants\nordered", "lost card\nwants a n\nordered"),
        ("anna", first, "lost card\nwants a new one", "lost card\nwants a new one\nordered"),
        ("anna", first, "wants a new one\nblocked", "lost card\nwants a new one\nordered\nblocked"),
        ("petro", second, "new one ordered", "new one ordered\nwants a new one\nblocked"),
    ] {
        write_notes(&mut s, who, token, text);
        assert_eq!(s.contact("cust").notes(), notes(all), "{who}: {text}");
    }
    // The merged notes have the same length limit as one agent's.
    let text = notes(&"x".repeat(1_990));
    let command = WorkCommand::SetNotes { contact: contact("cust"), token: second, notes: text };
    assert_eq!(s.refused("petro", command).code(), "out-of-range");
    s.complete("cust");
    let all = notes("new one ordered\nwants a new one\nblocked");
    assert_eq!(s.record("cust").notes, Some(all));
}

#[test]
fn notes_written_after_close_are_recorded() {
    let mut s = scene_with_consultation();
    let first = s.token("cust");
    s.transfer("cust", to_agent("petro"));
    s.bridge("cust");
    let last = s.token("cust");
    write_notes(&mut s, "petro", last, "wrong customer");
    write_notes(&mut s, "petro", last, "");
    s.complete("cust");
    assert_eq!(s.record("cust").notes, None, "the notes were deleted");
    for (who, token) in [("anna", first), ("petro", last)] {
        let before = s.events.len();
        write_notes(&mut s, who, token, "call back at 15:00");
        let records = record::of_entry(&s.centre, &s.events[before..]);
        let [Record::Amendment(amendment)] = &records[..] else { panic!("{records:?}") };
        assert_eq!(amendment.what, Amended::Notes(notes("call back at 15:00")), "{who}");
    }
}
