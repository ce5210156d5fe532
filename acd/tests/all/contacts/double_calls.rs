//! Tests that a customer already on a call is not called, and that a phone in use is not rung.

use acd::agent::Presence;
use acd::channel::{Channel, Channels};
use acd::command::{
    AgentCommand, BridgeFailure, ClusterCommand, Command, ConfigCommand, ContactCommand, Enqueue,
    ListenerPhone, MonitorMode, Put, Submission, TransferTarget, WorkCommand,
};
use acd::config::{
    NumberPlan, Phone, PhoneNumber, QueueConfig, SiteConfig, SiteOptions, WholeSite,
};
use acd::event::{ContactEvent, NotReadyReason, OfferEnd};
use acd::limits;
use acd::rejection::Rejection;
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::contacts::callbacks::fail;
use crate::contacts::customers::put_number_plan;
use crate::contacts::outbound::outbound_call;
use crate::scene::*;

const ANN: &str = "+380441234567";

/// Creates a test centre at feature level `level`, with two queues that accept callbacks and with
/// PBX connectors in Kyiv and Lviv.
fn scene_at_level(level: u32) -> Scene {
    let mut s = Scene::at_level(level);
    for id in ["support", "sales"] {
        let channels = Channels::of(&[Channel::Voice, Channel::Callback, Channel::Chat]);
        let (cool_down, wrap_up) = (Millis::ZERO, Millis::ZERO);
        s.put_queue(QueueConfig { channels, cool_down, wrap_up, ..queue_config(id) });
    }
    for site in ["kyiv", "lviv"] {
        let edge = format!("edge-{site}");
        s.grant(&edge, &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&edge, site);
    }
    s
}

fn scene() -> Scene {
    scene_at_level(acd::limits::CLUSTER_VERSION_MAX)
}

/// Enqueues a contact from the phone number `number` in the queue `to`, through the ingress of
/// `site`.
fn enqueue_from(s: &mut Scene, channel: Channel, id: &str, to: &str, number: &str, site: &str) {
    let attributes = Attributes::default().with_prepended("from", number).unwrap();
    s.enqueue(Enqueue { attributes, ..on_channel(channel, id, to) }, site);
}

fn put_phone(s: &mut Scene, id: &str, phone: Phone) {
    let phone = Some(phone);
    s.apply_ok("olena", ConfigCommand::PutPhone { agent: agent(id), phone, expected: None });
}

#[test]
fn callback_waits_until_inbound_call_ends() {
    let mut s = scene();
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    enqueue_from(&mut s, Channel::Voice, "call", "sales", ANN, "lviv");
    s.add_ready_agent("anna", "kyiv", &[("support", 1), ("sales", 1)]);
    assert_eq!(s.with("call").as_deref(), Some("anna"), "the callback has waited longer");
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.state("back"), "scheduled");
    s.connect("call");
    s.advance(Millis::minutes(25));
    assert_eq!(s.state("back"), "scheduled", "the customer is still in a long call");
    s.hang_up("call", "lviv");
    s.advance(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
    assert_eq!(s.contact("back").callback().attempts, 0);
}

#[test]
fn inbound_call_withdraws_offered_callback() {
    for accepts in [false, true] {
        let mut s = scene();
        enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        if accepts {
            s.accept("back");
        }
        enqueue_from(&mut s, Channel::Voice, "call", "support", ANN, "lviv");
        assert_eq!(s.offer_ends("back"), [OfferEnd::Withdrawn]);
        assert_eq!((s.with("call").as_deref(), s.state("back")), (Some("anna"), "scheduled"));
        // The customer abandons the call.
        s.hang_up("call", "lviv");
        s.advance(seconds(1));
        assert_eq!(s.with("back").as_deref(), Some("anna"));
    }
}

#[test]
fn two_callbacks_to_one_customer_are_made_sequentially() {
    let mut s = scene();
    enqueue_from(&mut s, Channel::Callback, "one", "support", ANN, "kyiv");
    enqueue_from(&mut s, Channel::Callback, "two", "sales", ANN, "lviv");
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.add_ready_agent("petro", "lviv", &[("sales", 1)]);
    assert_eq!((s.state("one"), s.state("two")), ("offered", "scheduled"));
    s.accept("one");
    fail(&mut s, "one", BridgeFailure::CustomerNoAnswer);
    s.advance(seconds(1));
    assert_eq!((s.state("one"), s.state("two")), ("scheduled", "offered"));
    s.connect("two");
    s.advance(Millis::hours(1));
    assert_eq!(
        s.state("one"),
        "scheduled",
        "the retry delay has passed, but the customer is in a call"
    );
    s.complete("two");
    s.advance(limits::SURVEY_FOR);
    assert_eq!(s.state("one"), "offered");
}

/// Creates a test centre in which the agent Anna is talking to a customer for whom the agent Petro
/// has a pending callback.
fn pending_callback() -> Scene {
    let mut s = scene();
    // A rescue would end the call after five minutes without its connector.
    let config = SiteConfig::new(site("kyiv"), label("kyiv"));
    let options = SiteOptions { never_rescues: true, ..SiteOptions::default() };
    s.apply_ok("olena", Put::new(WholeSite { config, options }));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    enqueue_from(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    s.connect("call");
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
    s.add_ready_agent("petro", "lviv", &[("support", 1)]);
    assert_eq!(s.state("back"), "scheduled");
    s
}

#[test]
fn callback_is_delayed_after_survey_or_external_transfer() {
    let bank = PhoneNumber::new("0447654321").unwrap();
    for (is_passed_on, later) in [(false, limits::SURVEY_FOR), (true, limits::ON_THE_LINE_FOR)] {
        let mut s = pending_callback();
        match is_passed_on {
            true => s.transfer("call", TransferTarget::Number(bank.clone())),
            false => s.end("call"),
        }
        assert_eq!(s.state("call"), "closed");
        s.advance(Millis(later.0 - 1));
        assert_eq!(s.state("back"), "scheduled");
        s.advance(Millis(1));
        assert_eq!(s.with("back").as_deref(), Some("petro"));
    }
}

/// Makes Kyiv's connector report whether the customer at `number` is still on the call after the
/// contact has closed.
fn report_on_call(s: &mut Scene, number: &str, connected: bool) {
    let number = PhoneNumber::new(number).unwrap();
    s.apply_ok(
        "edge-kyiv",
        ContactCommand::OnTheLine { contact: contact("call"), number, stays: connected },
    );
}

#[test]
fn callback_waits_for_external_conversation_of_any_length() {
    let mut s = pending_callback();
    s.transfer("call", TransferTarget::Number(PhoneNumber::new("0447654321").unwrap()));
    for _ in 0..45 {
        report_on_call(&mut s, ANN, true);
        s.advance(Millis::minutes(1));
        assert_eq!(s.state("back"), "scheduled");
    }
    report_on_call(&mut s, "00380441234567", false);
    s.advance(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn callback_requested_in_survey_waits_for_its_end() {
    for is_known_before in [false, true] {
        let mut s = scene();
        s.add_ready_agent("petro", "lviv", &[("support", 1)]);
        if is_known_before {
            report_on_call(&mut s, ANN, true);
        }
        enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
        assert_eq!(s.state("back"), if is_known_before { "scheduled" } else { "offered" });
        report_on_call(&mut s, ANN, true);
        assert_eq!(s.state("back"), "scheduled");
        report_on_call(&mut s, ANN, false);
        s.advance(seconds(1));
        assert_eq!(s.with("back").as_deref(), Some("petro"));
    }
}

#[test]
fn callback_proceeds_when_line_reports_stop() {
    let mut s = scene();
    s.add_ready_agent("petro", "lviv", &[("support", 1)]);
    report_on_call(&mut s, ANN, true);
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "lviv");
    s.advance(limits::OPEN_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn callback_queued_during_call_is_deferred_at_its_end() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    enqueue_from(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    s.connect("call");
    enqueue_from(&mut s, Channel::Callback, "back", "sales", ANN, "lviv");
    assert_eq!(s.state("back"), "queued");
    s.complete("call");
    assert_eq!(s.state("back"), "scheduled");
    s.advance(limits::SURVEY_FOR);
    assert_eq!(s.with("back").as_deref(), Some("anna"));
}

#[test]
fn callback_is_delayed_after_orphaned_conversation() {
    let mut s = pending_callback();
    s.lose_session("anna");
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(10));
    assert_eq!(s.record("call").outcome, acd::record::Outcome::Orphaned);
    assert_eq!(s.state("back"), "scheduled", "the customer may still be in a call");
    s.advance(limits::ON_THE_LINE_FOR);
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn callback_proceeds_when_returning_connector_reports_hang_up() {
    let mut s = pending_callback();
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(9));
    assert_eq!(s.state("back"), "scheduled", "the customer may still be in a call");
    s.attach("edge-kyiv", "kyiv");
    s.hang_up("call", "kyiv");
    s.advance(seconds(1));
    assert_eq!(s.with("back").as_deref(), Some("petro"));
}

#[test]
fn promised_callback_waits_for_hang_up_then_promising_agent() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    enqueue_from(&mut s, Channel::Voice, "first", "support", ANN, "kyiv");
    s.connect("first");
    let promise = WorkCommand::CallBackAt {
        contact: contact("first"),
        token: s.token("first"),
        callback: contact("promised"),
        at: LogTime(s.now + Millis::hours(1).0),
        number: None,
    };
    s.apply_ok("anna", promise);
    s.complete("first");
    s.add_ready_agent("petro", "lviv", &[("support", 1), ("sales", 1)]);
    s.advance(Millis::minutes(55));
    enqueue_from(&mut s, Channel::Voice, "again", "sales", ANN, "lviv");
    s.connect("again");
    s.advance(Millis::minutes(20));
    assert_eq!((s.with("again").as_deref(), s.state("promised")), (Some("petro"), "scheduled"));
    s.hang_up("again", "lviv");
    s.advance(seconds(1));
    assert_eq!(s.with("promised").as_deref(), Some("anna"));
    assert!(s.reason("promised").preferred);
}

#[test]
fn withheld_number_does_not_block_callback() {
    for number in ["anonymous", "Unbekannt", "+266696687"] {
        let mut s = scene();
        enqueue_from(&mut s, Channel::Voice, "call", "sales", number, "kyiv");
        enqueue_from(&mut s, Channel::Callback, "back", "support", number, "kyiv");
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.with("back").as_deref(), Some("anna"), "{number}");
    }
}

#[test]
fn busy_customer_is_recognised_in_any_number_format() {
    for (country, written) in [(None, "00380 (44) 123-45-67"), (Some("380"), "0441234567")] {
        let mut s = scene();
        s.apply_ok("olena", put_number_plan(country.map(NumberPlan::new)));
        enqueue_from(&mut s, Channel::Voice, "call", "sales", written, "kyiv");
        enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.state("back"), "scheduled");
        assert_eq!(s.refused("anna", outbound_call("anna", "out")).code(), "customer-busy");
    }
}

#[test]
fn busy_customer_is_recognised_case_insensitively_from_level_5() {
    for (level, state) in [(4, "offered"), (5, "scheduled")] {
        let mut s = scene_at_level(level);
        enqueue_from(&mut s, Channel::Voice, "call", "sales", "Анна@Приклад.укр", "kyiv");
        enqueue_from(&mut s, Channel::Callback, "back", "support", "анна@приклад.укр", "kyiv");
        s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
        assert_eq!(s.state("back"), state);
        s.hang_up("call", "kyiv");
        s.advance(seconds(1));
        assert_eq!(s.state("back"), "offered");
    }
}

#[test]
fn callers_sharing_number_are_distinguished_by_callback_number() {
    const LEFT: [&str; 2] = ["+380501234567", "+380671234567"];

    let mut s = scene();
    for (id, number) in ["one", "two"].into_iter().zip(LEFT) {
        let attributes = Attributes::default().with_prepended("from", ANN).unwrap();
        let attributes = attributes.with_prepended("callback", number).unwrap();
        s.enqueue(Enqueue { attributes, ..on_channel(Channel::Callback, id, "support") }, "kyiv");
    }
    enqueue_from(&mut s, Channel::Voice, "colleague", "sales", ANN, "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    assert_eq!((s.state("one"), s.state("two")), ("offered", "offered"));
    enqueue_from(&mut s, Channel::Voice, "call", "sales", LEFT[0], "lviv");
    assert_eq!((s.state("one"), s.state("two")), ("scheduled", "offered"));
}

#[test]
fn outbound_call_to_busy_customer_is_rejected() {
    let mut s = scene();
    s.apply_ok("olena", put_number_plan(Some(NumberPlan::new("380"))));
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    enqueue_from(&mut s, Channel::Voice, "call", "sales", ANN, "kyiv");
    let busy = Rejection::CustomerBusy { contact: contact("call") };
    assert_eq!(s.refused("anna", outbound_call("anna", "out")), busy);
    let mut within = outbound_call("anna", "out");
    if let AgentCommand::Call { number, .. } = &mut within {
        *number = PhoneNumber::new("0441234567").unwrap();
    }
    assert_eq!(s.refused("anna", within.clone()), busy);
    s.hang_up("call", "kyiv");
    s.apply_ok("anna", within.clone());
    s.apply_ok("anna", within);
    assert_eq!(s.contact("out").customers(), [ANN]);
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    assert_eq!(s.refused("petro", outbound_call("petro", "again")).code(), "customer-busy");
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    assert_eq!(s.state("back"), "scheduled");
}

#[test]
fn agents_sharing_phone_get_one_call_at_a_time() {
    let mut s = scene();
    for (id, site) in [("anna", "kyiv"), ("lena", "lviv")] {
        s.add_ready_agent(id, site, &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("c1", "support", "kyiv");
    s.call("c2", "support", "lviv");
    s.enqueue(on_channel(Channel::Chat, "chat", "support"), "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"));
    assert_eq!(s.with("chat").as_deref(), Some("lena"), "a chat needs no phone");
    s.connect_chat("chat");
    s.complete("chat");
    assert_eq!(s.state("c2"), "queued");
    assert_eq!(s.refused("lena", outbound_call("lena", "out")).code(), "agent-busy");
    s.connect("c1");
    s.apply_ok(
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
        s.add_ready_agent("anna", "lviv", &[("support", 1)]);
        let sits_down = use_phone(&s, Some(desk.clone()));
        s.apply_ok("anna", sits_down);
        s.call("talk", "support", "lviv");
        s.connect("talk");
        let goes_home = use_phone(&s, None);
        s.apply_ok("anna", goes_home);
        s.add_ready_agent("lena", "kyiv", &[("support", 1)]);
        if name != "lena" {
            put_phone(&mut s, "lena", desk.clone());
        }
        s.call("next", "support", "lviv");
        assert_eq!(s.state("next"), "queued", "{name}");
        let busy = || Err(Rejection::AgentBusy { agent: "anna".into() });
        assert_eq!(monitor_at(&mut s, desk), [busy(), busy()]);
        s.hang_up("talk", "lviv");
        assert_eq!(s.with("next").as_deref(), Some("lena"), "{name}");
        assert!(s.centre.agent(&agent("anna")).unwrap().left_phone.is_none());
    }
}

/// Requests live monitoring of the test call `talk`, and then playback of its recording, both on
/// `phone`. Returns the results of the two requests.
fn monitor_at(s: &mut Scene, phone: Phone) -> [Result<(), Rejection>; 2] {
    let (talk, how) = (contact("talk"), MonitorMode::Listen);
    let hear = ContactCommand::Overhear { contact: talk.clone(), phone: phone.clone(), how };
    let recording = label("kyiv:2026-12-21/1-*");
    let play = ContactCommand::PlayRecording { contact: talk, recording, phone };
    [("olena", hear), ("archive", play)].map(|(who, command)| {
        let command = Command::Contact(command);
        let reason = Some(label("training"));
        s.submit(Submission { reason, ..Submission::new(principal(who), command) }).map(drop)
    })
}

/// Creates a test centre in which the agents Anna and Lena share extension 201, Petro has 202, and
/// Anna is talking to a customer.
fn shared_phone(level: u32) -> Scene {
    let mut s = scene_at_level(level);
    s.grant("archive", &[Role::Listener], None);
    for (id, name) in [("anna", "201"), ("lena", "201"), ("petro", "202")] {
        s.add_ready_agent(id, "kyiv", &[("support", 1)]);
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
    let mut s = shared_phone(4);
    let before = s.state_hash();
    assert_eq!(monitor_at(&mut s, phone("201", "kyiv")), busy("anna"), "Lena's phone is busy too");
    assert_eq!(s.state_hash(), before);
    assert_eq!(monitor_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    assert_eq!(
        monitor_at(&mut s, phone("201", "lviv")),
        [Ok(()), Ok(())],
        "a new alarm is not acknowledged"
    );
    // The call is offered to Petro, whose phone is about to ring.
    s.call("next", "support", "lviv");
    assert_eq!(s.with("next").as_deref(), Some("petro"));
    assert_eq!(monitor_at(&mut s, phone("202", "kyiv")), busy("petro"));
    s.hang_up("next", "lviv");
    assert_eq!(monitor_at(&mut s, phone("202", "kyiv")), [Ok(()), Ok(())]);
    // An external number is the same phone from every site.
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    assert_eq!(monitor_at(&mut s, phone("+380501234567", "lviv")), busy("anna"));
    assert_eq!(
        monitor_at(&mut s, phone("201", "kyiv")),
        busy("anna"),
        "the agent is still in a call on that phone"
    );
}

#[test]
fn listener_is_notified_whether_phone_rings() {
    let mut s = shared_phone(4);
    let (phone, outcome) = (phone("7001", "kyiv"), ListenerPhone::Busy);
    let before = s.state_hash();
    // The recording may belong to a contact that is no longer remembered.
    for id in ["talk", "long-ago"] {
        let contact = contact(id);
        s.apply_ok(
            "edge-kyiv",
            ContactCommand::ListenerCalled { contact, phone: phone.clone(), outcome },
        );
        let event = ContactEvent::ListenerCalled { phone: phone.clone(), outcome };
        assert_eq!(s.history(id).last(), Some(&&event));
    }
    assert_eq!(s.state_hash(), before, "the state is unchanged");
}

#[test]
fn orphaned_phone_stays_in_use_until_connector_frees_it() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("201", "kyiv"));
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    // Kyiv stays partitioned beyond the orphan deadline.
    s.lose_session("anna");
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(11));
    assert_eq!(s.record("talk").outcome, acd::record::Outcome::Orphaned);
    s.call("next", "support", "lviv");
    s.log_in("anna", "kyiv");
    s.attach("edge-kyiv", "kyiv");
    s.set_ready("anna");
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    assert_eq!(s.state("next"), "queued");
    s.apply_ok("edge-kyiv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: false });
    assert_eq!(s.with("next").as_deref(), Some("anna"));
}

#[test]
fn agent_frees_phone_when_its_connector_is_lost() {
    let mut s = scene();
    for id in ["anna", "lena"] {
        s.add_ready_agent(id, "kyiv", &[("support", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    s.call("talk", "support", "kyiv");
    s.connect("talk");
    assert_eq!(s.with("talk").as_deref(), Some("anna"));
    // Her desktop session and her PBX keep working.
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(11));
    assert_eq!(s.record("talk").outcome, acd::record::Outcome::Orphaned);
    s.call("next", "support", "lviv");
    for id in ["anna", "lena"] {
        assert_eq!(*s.presence(id), Presence::NotReady(NotReadyReason::OtherCall), "{id}");
    }
    assert_eq!(s.state("next"), "queued");
    s.set_ready("anna");
    assert_eq!(s.with("next").as_deref(), Some("anna"));
}

#[test]
fn agent_at_external_phone_reports_end_of_other_call() {
    let mut s = scene();
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    put_phone(&mut s, "anna", phone("+380501234567", "kyiv"));
    s.apply_ok("edge-lviv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
    assert_eq!(*s.presence("anna"), Presence::NotReady(NotReadyReason::OtherCall));
    s.set_ready("anna");
    assert_eq!(*s.presence("anna"), Presence::Ready);
}

#[test]
fn callback_goes_to_colleague_if_first_phone_was_busy() {
    let mut s = scene();
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.add_ready_agent("petro", "kyiv", &[("support", 1)]);
    s.accept("back");
    s.apply_ok("edge-kyiv", AgentCommand::PhoneInUse { agent: agent("anna"), in_use: true });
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
    let mut s = scene_at_level(3);
    enqueue_from(&mut s, Channel::Callback, "back", "support", ANN, "kyiv");
    enqueue_from(&mut s, Channel::Voice, "call", "sales", ANN, "lviv");
    for id in ["anna", "lena"] {
        s.add_ready_agent(id, "kyiv", &[("support", 1), ("sales", 1)]);
        put_phone(&mut s, id, phone("201", "kyiv"));
    }
    assert_eq!((s.state("back"), s.state("call")), ("offered", "offered"));
    assert_eq!(monitor_at(&mut shared_phone(3), phone("201", "kyiv")), [Ok(()), Ok(())]);
    s.apply_ok("olena", ClusterCommand::RaiseVersion { to: 4 });
    s.connect("call");
    s.complete("call");
    s.call("next", "sales", "kyiv");
    assert_eq!(s.state("next"), "queued", "the available agent shares the busy phone");
}
