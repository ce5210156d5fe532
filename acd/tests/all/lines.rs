//! Tests that a customer already on a call is not called, and that a phone in use is not rung.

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

/// Creates two queues with callbacks, and connectors in Kyiv and Lviv.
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

/// Enqueues a contact from `number`.
fn comes(s: &mut Scene, channel: Channel, id: &str, to: &str, number: &str, city: &str) {
    let attributes = Attributes::default().behind("from", number).unwrap();
    s.enqueue(Enqueue { attributes, ..other(channel, id, to) }, city);
}

fn put_phone(s: &mut Scene, id: &str, phone: Phone) {
    let phone = Some(phone);
    s.must("olena", ConfigCommand::PutPhone { agent: agent(id), phone, expected: None });
}

#[test]
fn callback_waits_until_inbound_call_ends() {
    let mut s = scene();
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    comes(&mut s, Channel::Voice, "call", "sales", ANN, "lviv");
    s.staff("anna", "kyiv", &[("support", 1), ("sales", 1)]);
    assert_eq!(s.with("call").as_deref(), Some("anna"), "the callback has waited longer");
    s.staff("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.state("back"), "scheduled");
    s.connect("call");
    s.pass(Millis::minutes(25));
    assert_eq!(s.state("back"), "scheduled", "the customer is still in a long call");
    s.hang_up("call", "lviv");
    s.pass(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
    assert_eq!(s.contact("back").callback().attempts, 0);
}

#[test]
fn inbound_call_withdraws_offered_callback() {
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
        // The customer abandons the call.
        s.hang_up("call", "lviv");
        s.pass(seconds(1));
        assert_eq!(s.with("back").as_deref(), Some("anna"));
    }
}

#[test]
fn two_callbacks_to_one_customer_are_made_sequentially() {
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
    assert_eq!(
        s.state("one"),
        "scheduled",
        "the retry delay has passed, but the customer is in a call"
    );
    s.complete("two");
    s.pass(limits::SURVEY_FOR);
    assert_eq!(s.state("one"), "offered");
}

/// Anna is talking to Ann, for whom Petro has a pending callback.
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
fn callback_is_delayed_after_survey_or_external_transfer() {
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

/// Reports from Kyiv's connector whether Ann is still on the line after her contact has closed.
fn say_on_the_line(s: &mut Scene, number: &str, stays: bool) {
    let number = PhoneNumber::new(number).unwrap();
    s.must("edge-kyiv", ContactCommand::OnTheLine { contact: contact("call"), number, stays });
}

#[test]
fn callback_waits_for_external_conversation_of_any_length() {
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
fn callback_requested_in_survey_waits_for_its_end() {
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
fn callback_proceeds_when_line_reports_stop() {
    let mut s = scene();
    s.staff("petro", "lviv", &[("support", 1)]);
    say_on_the_line(&mut s, ANN, true);
    comes(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
    s.pass(limits::OPEN_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn callback_queued_during_call_is_deferred_at_its_end() {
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
fn callback_is_delayed_after_orphaned_conversation() {
    let mut s = to_be_called_back();
    s.lose_session("anna");
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(10));
    assert_eq!(s.record("call").outcome, acd::record::Outcome::Orphaned);
    assert_eq!(s.state("back"), "scheduled", "the customer may still be in a call");
    s.pass(limits::ON_THE_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn callback_proceeds_when_returning_connector_reports_hang_up() {
    let mut s = to_be_called_back();
    s.detach("edge-kyiv", "kyiv");
    s.pass(Millis::minutes(9));
    assert_eq!(s.state("back"), "scheduled", "the customer may still be in a call");
    s.attach("edge-kyiv", "kyiv");
    s.hang_up("call", "kyiv");
    s.pass(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn promised_callback_waits_for_hang_up_then_promising_agent() {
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
fn withheld_number_does_not_block_callback() {
    for number in ["anonymous", "Unbekannt", "+266696687"] {
        let mut s = scene();
        comes(&mut s, Channel::Voice, "call", "sales", number, "kyiv");
        comes(&mut s, Channel::Callback, "back", "support", number, "kyiv");
        s.staff("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.with("back").as_deref(), Some("anna"), "{number}");
    }
}

#[test]
fn busy_customer_is_recognised_in_any_number_format() {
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
fn busy_customer_is_recognised_case_insensitively_from_level_5() {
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
fn callers_sharing_number_are_distinguished_by_callback_number() {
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
fn outbound_call_to_busy_customer_is_rejected() {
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
fn agents_sharing_phone_get_one_call_at_a_time() {
    let mut s = scene();
    for (id, city) in [("anna", "kyiv"), ("lena", "lviv")] {
        s.staff(id, city, &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("c1", "support", "kyiv");
    s.call("c2", "support", "lviv");
    s.enqueue(other(Channel::Chat, "chat", "support"), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    assert_eq!(s.with("chat").as_deref(), Some("lena"), "a chat needs no phone");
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
    assert_eq!(s.with("c2").as_deref(), Some("lena"), "the agent uses another phone");
    s.call("c3", "support", "kyiv");
    s.complete("c1");
    assert_eq!(s.with("c3").as_deref(), Some("anna"));
}

#[test]
fn previous_phone_stays_busy_while_its_call_continues() {
    let use_phone = |s: &Scene, phone| {
        let (agent, epoch) = (agent("anna"), s.epoch("anna"));
        AgentCommand::UsePhone { agent, epoch, phone, alone: false }
    };
    // Lena's phone defaults to her own name.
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

/// Requests monitoring of the conversation `talk`, then playback of a recording, at `phone`.
/// Returns both results.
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

/// Anna and Lena share phone 201, and Petro has 202. Anna is talking to a customer.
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
fn monitoring_is_rejected_at_phone_with_agent_call() {
    let busy = |id: &str| [(); 2].map(|()| Err(Rejection::AgentBusy { agent: id.into() }));
    let mut s = two_at_a_phone(4);
    let before = s.state_hash();
    assert_eq!(listens_at(&mut s, phone("201", "kyiv")), busy("anna"), "Lena's phone is busy too");
    assert_eq!(s.state_hash(), before);
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    assert_eq!(
        listens_at(&mut s, phone("201", "lviv")),
        [Ok(()), Ok(())],
        "a new alarm is not acknowledged"
    );
    // The call is offered to Petro, whose phone is about to ring.
    s.call("next", "support", "lviv");
    assert_eq!(s.with("next").as_deref(), Some("petro"));
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), busy("petro"));
    s.hang_up("next", "lviv");
    assert_eq!(listens_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    // An external number is the same phone from every site.
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    assert_eq!(listens_at(&mut s, phone("+380501234567", "lviv")), busy("anna"));
    assert_eq!(
        listens_at(&mut s, phone("201", "kyiv")),
        busy("anna"),
        "the agent is still in a call on that phone"
    );
}

#[test]
fn listener_is_notified_whether_phone_rings() {
    let mut s = two_at_a_phone(4);
    let (phone, outcome) = (phone("7001", "kyiv"), ListenerPhone::Busy);
    let before = s.state_hash();
    // The recording may belong to a contact that is no longer remembered.
    for id in ["talk", "long-ago"] {
        let contact = contact(id);
        s.must(
            "edge-kyiv",
            ContactCommand::ListenerCalled { contact, phone: phone.clone(), outcome },
        );
        let told = ContactEvent::ListenerCalled { phone: phone.clone(), outcome };
        assert_eq!(s.history(id).last(), Some(&&told));
    }
    assert_eq!(s.state_hash(), before, "the state is unchanged");
}

#[test]
fn orphaned_phone_stays_in_use_until_connector_frees_it() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("201", "kyiv"));
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    // Kyiv stays partitioned beyond the orphan deadline.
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
fn agent_frees_phone_when_its_connector_is_lost() {
    let mut s = scene();
    for id in ["anna", "lena"] {
        s.staff(id, "kyiv", &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    assert_eq!(s.with("talk").as_deref(), Some("anna"));
    // Her desktop session and her PBX keep working.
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
fn agent_at_external_phone_reports_end_of_other_call() {
    let mut s = scene();
    s.staff("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    s.must("edge-lviv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    s.ready("anna");
    assert_eq!(*s.presence("anna"), Presence::Ready);
}

#[test]
fn callback_goes_to_colleague_if_first_phone_was_busy() {
    let mut s = scene();
    comes(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    s.staff("anna", "kyiv", &[("support", 1)]);
    s.staff("petro", "kyiv", &[("support", 1)]);
    s.accept("back");
    s.must("edge-kyiv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    fail(&mut s, "back", BridgeFailure::NoLine);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    // This time no trunk channel to the customer was free.
    s.accept("back");
    fail(&mut s, "back", BridgeFailure::NoLine);
    assert_eq!(s.state("back"), "scheduled");
}

#[test]
fn busy_checks_are_disabled_before_level_4() {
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
    assert_eq!(s.state("next"), "queued", "the available agent shares the busy phone");
}
