//! One line, one call: no customer is called who is on the line, and no phone rings that is in use.

use acd::agent::Presence;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue,
    ListenerPhone, Overhearing, Submission, TransferTarget, WorkCommand,
};
use acd::config::{NumberPlan, Phone, PhoneNumber, QueueConfig};
use acd::event::{ContactEvent, NotReadyReason, OfferEnd};
use acd::limits;
use acd::rejection::Rejection;
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::callbacks::fail;
use crate::customers::dialled_as;
use crate::outgoing::calling;
use crate::scene::*;

const ANN: &str = "+380441234567";

/// Two queues with callbacks, and connectors in Kyiv and Lviv.
fn of_rules(rules: u32) -> Scene {
    let mut s = Scene::of_rules(rules);
    for id in ["support", "sales"] {
        let channels = Channels::of(&[Channel::Voice, Channel::Callback, Channel::Chat]);
        let (cool_down, wrap_up) = (Millis::ZERO, Millis::ZERO);
        s.put_queue(QueueConfig { channels, cool_down, wrap_up, ..queue_config(id) });
    }
    for city in ["kyiv", "lviv"] {
        let edge = format!("edge-{city}");
        s.grant(&edge, &[Role::Ingress, Role::Gateway], Some(city));
        s.attach(&edge, city);
    }
    s
}

fn scene() -> Scene {
    of_rules(acd::limits::CLUSTER_VERSION_MAX)
}

/// A contact of somebody with this number.
fn comes(s: &mut Scene, channel: Channel, id: &str, to: &str, number: &str, city: &str) {
    let attributes = Attributes::default().behind("from", number).unwrap();
    s.enqueue(Enqueue { attributes, ..other(channel, id, to) }, city);
}

fn put_phone(s: &mut Scene, id: &str, phone: Phone) {
    let phone = Some(phone);
    s.must("olena", ConfigCommand::PutPhone { agent: agent(id), phone, expected: None });
}

#[test]
fn a_customer_who_calls_in_is_called_back_when_they_have_hung_up() {
    let mut s = scene();
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "lviv");
    s.staff("anna", "kyiv", &[("support", 1), ("sales", 1)]);
    assert_eq!(s.with("call").as_deref(), Some("anna"), "the callback has waited for longer");
    s.staff("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.state("back"), "scheduled");
    s.connect("call");
    s.pass(Millis::minutes(25));
    assert_eq!(s.state("back"), "scheduled", "they talk for long");
    s.hang_up("call", "lviv");
    s.pass(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
    assert_eq!(s.contact("back").callback().attempts, 0);
}

#[test]
fn nobody_is_to_call_a_customer_back_who_has_just_called() {
    for accepts in [false, true] {
        let mut s = scene();
        comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
        s.staff("anna", "kyiv", &[("support", 1)]);
        if accepts {
            s.accept("back");
        }
        comes(&mut s, Channel::Voice, "call", "support", ANN, "lviv");
        assert_eq!(s.offer_ends("back"), [OfferEnd::Withdrawn]);
        assert_eq!((s.with("call").as_deref(), s.state("back")), (Some("anna"), "scheduled"));
        // They have had enough.
        s.hang_up("call", "lviv");
        s.pass(seconds(1));
        assert_eq!(s.with("back").as_deref(), Some("anna"));
    }
}

#[test]
fn two_callbacks_to_a_customer_are_made_one_after_the_other() {
    let mut s = scene();
    comes(&mut s, Channel::Callback, "one", "support", ANN, "kyiv");
    comes(&mut s, Channel::Callback, "two", "sales", ANN, "lviv");
    s.staff("anna", "kyiv", &[("support", 1)]);
    s.staff("petro", "lviv", &[("sales", 1)]);
    assert_eq!((s.state("one"), s.state("two")), ("offered", "scheduled"));
    s.accept("one");
    fail(&mut s, "one", BridgeFailure::CustomerNoAnswer);
    s.pass(seconds(1));
    assert_eq!((s.state("one"), s.state("two")), ("scheduled", "offered"));
    s.connect("two");
    s.pass(Millis::hours(1));
    assert_eq!(s.state("one"), "scheduled", "its pause is over, and they talk");
    s.complete("two");
    s.pass(limits::SURVEY_FOR);
    assert_eq!(s.state("one"), "offered");
}

/// Anna talks with Ann, whom Petro is to call back.
fn to_be_called_back() -> Scene {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("sales", 1)]);
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    s.connect("call");
    comes(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
    s.staff("petro", "lviv", &[("support", 1)]);
    assert_eq!(s.state("back"), "scheduled");
    s
}

#[test]
fn a_customer_who_may_be_in_a_survey_or_with_somebody_outside_is_called_back_later() {
    let bank = PhoneNumber::new("0447654321").unwrap();
    for (is_passed_on, later) in [(false, limits::SURVEY_FOR), (true, limits::ON_THE_LINE_FOR)] {
        let mut s = to_be_called_back();
        match is_passed_on {
            true => s.transfer("call", TransferTarget::Number(bank.clone())),
            false => s.end("call"),
        }
        assert_eq!(s.state("call"), "closed");
        s.pass(Millis(later.0 - 1));
        assert_eq!(s.state("back"), "scheduled");
        s.pass(Millis(1));
        assert_eq!(s.with("back").as_deref(), Some("petro"));
    }
}

/// The connector in Kyiv says whether Ann is on the line of her call, which is over.
fn say_on_the_line(s: &mut Scene, number: &str, stays: bool) {
    let number = PhoneNumber::new(number).unwrap();
    s.must("edge-kyiv", ContactCommand::OnTheLine { contact: contact("call"), number, stays });
}

#[test]
fn a_customer_is_not_called_back_however_long_they_talk_with_somebody_outside() {
    let mut s = to_be_called_back();
    s.transfer("call", TransferTarget::Number(PhoneNumber::new("0447654321").unwrap()));
    for _ in 0..45 {
        say_on_the_line(&mut s, ANN, true);
        s.pass(Millis::minutes(1));
        assert_eq!(s.state("back"), "scheduled");
    }
    say_on_the_line(&mut s, "00380441234567", false);
    s.pass(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn a_callback_that_is_asked_for_in_a_survey_waits_for_its_end() {
    for is_known_before in [false, true] {
        let mut s = scene();
        s.staff("petro", "lviv", &[("support", 1)]);
        if is_known_before {
            say_on_the_line(&mut s, ANN, true);
        }
        comes(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
        assert_eq!(s.state("back"), if is_known_before { "scheduled" } else { "offered" });
        say_on_the_line(&mut s, ANN, true);
        assert_eq!(s.state("back"), "scheduled");
        say_on_the_line(&mut s, ANN, false);
        s.pass(seconds(1));
        assert_eq!(s.with("back").as_deref(), Some("petro"));
    }
}

#[test]
fn a_customer_is_called_back_whose_line_nobody_reports_any_more() {
    let mut s = scene();
    s.staff("petro", "lviv", &[("support", 1)]);
    say_on_the_line(&mut s, ANN, true);
    comes(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
    s.pass(limits::OPEN_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn nobody_calls_a_customer_back_at_the_end_of_a_call_for_which_all_agents_were_busy() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("sales", 1)]);
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    s.connect("call");
    comes(&mut s, Channel::Callback, "back", "sales", ANN, "lviv");
    assert_eq!(s.state("back"), "queued");
    s.complete("call");
    assert_eq!(s.state("back"), "scheduled");
    s.pass(limits::SURVEY_FOR);
    assert_eq!(s.with("back").as_deref(), Some("anna"));
}

#[test]
fn a_customer_whose_conversation_was_given_up_is_called_back_later() {
    let mut s = to_be_called_back();
    s.lose_session("anna");
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(10));
    assert_eq!(s.record("call").outcome, acd::record::Outcome::Orphaned);
    assert_eq!(s.state("back"), "scheduled", "they may talk on");
    s.pass(limits::ON_THE_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn a_customer_is_called_back_as_soon_as_a_connector_that_was_lost_says_that_their_call_is_over() {
    let mut s = to_be_called_back();
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(9));
    assert_eq!(s.state("back"), "scheduled", "they may talk on");
    s.attach("edge-kyiv", "kyiv");
    s.hang_up("call", "kyiv");
    s.pass(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn a_promised_call_waits_until_its_customer_has_hung_up_and_then_for_whoever_has_promised_it() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("support", 1)]);
    comes(&mut s, Channel::Voice, "first", "support", ANN, "kyiv");
    s.connect("first");
    let promise = WorkCommand::CallBackAt {
        contact: contact("first"),
        token: s.token("first"),
        callback: contact("promised"),
        at: LogTime(s.now + Millis::hours(1).0),
        number: None,
    };
    s.must("anna", promise);
    s.complete("first");
    s.staff("petro", "lviv", &[("support", 1), ("sales", 1)]);
    s.pass(Millis::minutes(55));
    comes(&mut s, Channel::Voice, "again", "sales", ANN, "lviv");
    s.connect("again");
    s.pass(Millis::minutes(20));
    assert_eq!((s.with("again").as_deref(), s.state("promised")), (Some("petro"), "scheduled"));
    s.hang_up("again", "lviv");
    s.pass(seconds(1));
    assert_eq!(s.with("promised").as_deref(), Some("anna"));
    assert!(s.reason("promised").preferred);
}

#[test]
fn a_number_that_is_withheld_is_nobodys() {
    for number in ["anonymous", "Unbekannt", "+266696687"] {
        let mut s = scene();
        comes(&mut s, Channel::Voice, "call", "sales", number, "kyiv");
        comes(&mut s, Channel::Callback, "back", "support", number, "kyiv");
        s.staff("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.with("back").as_deref(), Some("anna"), "{number}");
    }
}

#[test]
fn a_customer_who_is_on_the_line_is_known_however_the_number_is_written() {
    for (country, written) in [(None, "00380 (44) 123-45-67"), (Some("380"), "0441234567")] {
        let mut s = scene();
        s.must("olena", dialled_as(country.map(NumberPlan::new)));
        comes(&mut s, Channel::Voice, "call", "sales", written, "kyiv");
        comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
        s.staff("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.state("back"), "scheduled");
        assert_eq!(s.refused("anna", calling("anna", "out")).code(), "customer-busy");
    }
}

#[test]
fn a_customer_on_the_line_is_recognised_in_any_letter_case_from_level_5() {
    for (level, state) in [(4, "offered"), (5, "scheduled")] {
        let mut s = of_rules(level);
        comes(&mut s, Channel::Voice, "call", "sales", "Анна@Приклад.укр", "kyiv");
        comes(&mut s, Channel::Callback, "back", "support", "анна@приклад.укр", "kyiv");
        s.staff("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.state("back"), state);
        s.hang_up("call", "kyiv");
        s.pass(seconds(1));
        assert_eq!(s.state("back"), "offered");
    }
}

#[test]
fn callers_from_one_switchboard_are_called_back_at_the_numbers_that_they_left() {
    const LEFT: [&str; 2] = ["+380501234567", "+380671234567"];

    let mut s = scene();
    for (id, number) in ["one", "two"].into_iter().zip(LEFT) {
        let attributes = Attributes::default().behind("from", ANN).unwrap();
        let attributes = attributes.behind("callback", number).unwrap();
        s.enqueue(Enqueue { attributes, ..other(Channel::Callback, id, "support") }, "kyiv");
    }
    comes(&mut s, Channel::Voice, "colleague", "sales", ANN, "kyiv");
    s.staff("anna", "kyiv", &[("support", 1)]);
    s.staff("petro", "kyiv", &[("support", 1)]);
    assert_eq!((s.state("one"), s.state("two")), ("offered", "offered"));
    comes(&mut s, Channel::Voice, "call", "sales", LEFT[0], "lviv");
    assert_eq!((s.state("one"), s.state("two")), ("scheduled", "offered"));
}

#[test]
fn an_agent_calls_no_customer_who_is_on_the_line() {
    let mut s = scene();
    s.must("olena", dialled_as(Some(NumberPlan::new("380"))));
    s.staff("anna", "kyiv", &[("support", 1)]);
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    let busy = Rejection::CustomerBusy { contact: contact("call") };
    assert_eq!(s.refused("anna", calling("anna", "out")), busy);
    let mut within = calling("anna", "out");
    if let AgentCommand::Call { number, .. } = &mut within {
        *number = PhoneNumber::new("0441234567").unwrap();
    }
    assert_eq!(s.refused("anna", within.clone()), busy);
    s.hang_up("call", "kyiv");
    s.must("anna", within.clone());
    s.must("anna", within);
    assert_eq!(s.contact("out").customers(), [ANN]);
    s.staff("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.refused("petro", calling("petro", "again")).code(), "customer-busy");
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    assert_eq!(s.state("back"), "scheduled");
}

#[test]
fn agents_who_share_a_phone_get_one_call_at_a_time() {
    let mut s = scene();
    for (id, city) in [("anna", "kyiv"), ("lena", "lviv")] {
        s.staff(id, city, &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("c1", "support", "kyiv");
    s.call("c2", "support", "lviv");
    s.enqueue(other(Channel::Chat, "chat", "support"), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    assert_eq!(s.with("chat").as_deref(), Some("lena"), "which needs no phone");
    s.connect_chat("chat");
    s.complete("chat");
    assert_eq!(s.state("c2"), "queued");
    assert_eq!(s.refused("lena", calling("lena", "out")).code(), "agent-busy");
    s.connect("c1");
    s.must(
        "lena",
        AgentCommand::UsePhone {
            agent: agent("lena"),
            epoch: s.epoch("lena"),
            phone: Some(phone("301", "lviv")),
            alone: false,
        },
    );
    assert_eq!(s.with("c2").as_deref(), Some("lena"), "at another phone");
    s.call("c3", "support", "kyiv");
    s.complete("c1");
    assert_eq!(s.with("c3").as_deref(), Some("anna"));
}

#[test]
fn a_phone_at_which_somebody_talks_who_has_moved_to_another_one_rings_for_nobody() {
    let use_phone = |s: &Scene, phone| {
        let (agent, epoch) = (agent("anna"), s.epoch("anna"));
        AgentCommand::UsePhone { agent, epoch, phone, alone: false }
    };
    // Lena's phone has her own name unless another one is named.
    for name in ["201", "lena"] {
        let (mut s, desk) = (scene(), phone(name, "kyiv"));
        s.grant("archive", &[Role::Listener], None);
        s.staff("anna", "lviv", &[("support", 1)]);
        let sits_down = use_phone(&s, Some(desk.clone()));
        s.must("anna", sits_down);
        s.call("talk", "support", "lviv");
        s.connect("talk");
        let goes_home = use_phone(&s, None);
        s.must("anna", goes_home);
        s.staff("lena", "kyiv", &[("support", 1)]);
        if name != "lena" {
            put_phone(&mut s, "lena", desk.clone());
        }
        s.call("next", "support", "lviv");
        assert_eq!(s.state("next"), "queued", "{name}");
        let busy = || Err(Rejection::AgentBusy { agent: "anna".into() });
        assert_eq!(listens_at(&mut s, desk), [busy(), busy()]);
        s.hang_up("talk", "lviv");
        assert_eq!(s.with("next").as_deref(), Some("lena"), "{name}");
        assert!(s.centre.agent(&agent("anna")).unwrap().left_phone.is_none());
    }
}

/// A supervisor wants to hear the conversation `talk`, and then a recording, at this phone. What each was answered.
fn listens_at(s: &mut Scene, phone: Phone) -> [Result<(), Rejection>; 2] {
    let (talk, how) = (contact("talk"), Overhearing::Listen);
    let hear = ContactCommand::Overhear { contact: talk.clone(), phone: phone.clone(), how };
    let recording = label("kyiv:2026-12-21/1-*");
    let play = ContactCommand::PlayRecording { contact: talk, recording, phone };
    [("olena", hear), ("archive", play)].map(|(who, command)| {
        let command = Command::Contact(command);
        let reason = Some(label("training"));
        s.submit(Submission { reason, ..Submission::new(principal(who), command) }).map(drop)
    })
}

/// Anna and Lena share phone 201, and Petro has 202. Anna talks with a customer.
fn two_at_a_phone(rules: u32) -> Scene {
    let mut s = of_rules(rules);
    s.grant("archive", &[Role::Listener], None);
    for (id, name) in [("anna", "201"), ("lena", "201"), ("petro", "202")] {
        s.staff(id, "kyiv", &[("support", 1)]);
        put_phone(&mut s, id, phone(name, "kyiv"));
    }
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    assert_eq!(s.with("talk").as_deref(), Some("anna"));
    s
}

#[test]
fn nobody_listens_at_a_phone_at_which_an_agent_has_a_call() {
    let busy = |id: &str| [(); 2].map(|()| Err(Rejection::AgentBusy { agent: id.into() }));
    let mut s = two_at_a_phone(4);
    let before = s.state_hash();
    assert_eq!(listens_at(&mut s, phone("201", "kyiv")), busy("anna"), "Lena's, too");
    assert_eq!(s.state_hash(), before);
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    assert_eq!(listens_at(&mut s, phone("201", "lviv")), [Ok(()), Ok(())], "it is another one");
    // It is offered to Petro, whose phone is to ring.
    s.call("next", "support", "lviv");
    assert_eq!(s.with("next").as_deref(), Some("petro"));
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), busy("petro"));
    s.hang_up("next", "lviv");
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    // A phone outside is the same from everywhere.
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    assert_eq!(listens_at(&mut s, phone("+380501234567", "lviv")), busy("anna"));
    assert_eq!(listens_at(&mut s, phone("201", "kyiv")), busy("anna"), "she still talks there");
}

#[test]
fn whoever_wants_to_listen_is_told_whether_the_phone_rings() {
    let mut s = two_at_a_phone(4);
    let (phone, outcome) = (phone("7001", "kyiv"), ListenerPhone::Busy);
    let before = s.state_hash();
    // The recording may be of a contact that nobody remembers.
    for id in ["talk", "long-ago"] {
        let contact = contact(id);
        s.must(
            "edge-kyiv",
            ContactCommand::ListenerCalled { contact, phone: phone.clone(), outcome },
        );
        let told = ContactEvent::ListenerCalled { phone: phone.clone(), outcome };
        assert_eq!(s.history(id).last(), Some(&&told));
    }
    assert_eq!(s.state_hash(), before, "it changes nothing");
}

#[test]
fn a_phone_whose_conversation_was_given_up_is_in_use_until_its_connector_says_that_it_is_free() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("201", "kyiv"));
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    // Kyiv is cut off for longer than the others wait.
    s.lose_session("anna");
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(11));
    assert_eq!(s.record("talk").outcome, acd::record::Outcome::Orphaned);
    s.call("next", "support", "lviv");
    s.log_in("anna", "kyiv");
    s.attach("edge-kyiv", "kyiv");
    s.ready("anna");
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    assert_eq!(s.state("next"), "queued");
    s.must("edge-kyiv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: false });
    assert_eq!(s.with("next").as_deref(), Some("anna"));
}

#[test]
fn whoever_is_at_a_phone_whose_connector_is_gone_says_when_the_conversation_there_is_over() {
    let mut s = scene();
    for id in ["anna", "lena"] {
        s.staff(id, "kyiv", &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    assert_eq!(s.with("talk").as_deref(), Some("anna"));
    // She works on at her desktop, and her telephone system, too.
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(11));
    assert_eq!(s.record("talk").outcome, acd::record::Outcome::Orphaned);
    s.call("next", "support", "lviv");
    for id in ["anna", "lena"] {
        assert_eq!(*s.presence(id), Presence::NotReady(NotReadyReason::OtherCall), "{id}");
    }
    assert_eq!(s.state("next"), "queued");
    s.ready("anna");
    assert_eq!(s.with("next").as_deref(), Some("anna"));
}

#[test]
fn an_agent_at_a_phone_outside_says_when_its_other_call_is_over() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    s.must("edge-lviv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    s.ready("anna");
    assert_eq!(*s.presence("anna"), Presence::Ready);
}

#[test]
fn a_colleague_calls_a_customer_back_if_the_phone_of_the_first_agent_was_in_use() {
    let mut s = scene();
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    s.staff("anna", "kyiv", &[("support", 1)]);
    s.staff("petro", "kyiv", &[("support", 1)]);
    s.accept("back");
    s.must("edge-kyiv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    fail(&mut s, "back", BridgeFailure::NoLine);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    // There was no line to the customer.
    s.accept("back");
    fail(&mut s, "back", BridgeFailure::NoLine);
    assert_eq!(s.state("back"), "scheduled");
}

#[test]
fn none_of_it_is_there_before_the_fourth_rules() {
    let mut s = of_rules(3);
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "lviv");
    for id in ["anna", "lena"] {
        s.staff(id, "kyiv", &[("support", 1), ("sales", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    assert_eq!((s.state("back"), s.state("call")), ("offered", "offered"));
    assert_eq!(listens_at(&mut two_at_a_phone(3), phone("201", "kyiv")), [Ok(()), Ok(())]);
    s.must("olena", ClusterCommand::RaiseVersion { to: 4 });
    s.connect("call");
    s.complete("call");
    s.call("next", "sales", "kyiv");
    assert_eq!(s.state("next"), "queued", "whoever is free shares the phone");
}
