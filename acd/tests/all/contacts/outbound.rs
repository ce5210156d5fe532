//! Tests of outbound calls, external transfers and playback of recordings.

use acd::agent::Presence;
use acd::channel::Channel;
use acd::command::{
    AgentCommand, BridgeFailure, ContactCommand, Put, Submission, TransferTarget, WorkCommand,
};
use acd::config::{PastFor, PhoneNumber, QueueConfig, WholeQueue};
use acd::event::{ContactEvent, NotReadyReason};
use acd::record::{self, Amended, Outcome, Record};
use acd::rejection::Rejection;
use acd::reply::Reply;
use acd::roles::Role;
use acd::text::Attributes;
use acd::time::{LogTime, Millis};

use crate::contacts::callbacks::{fail, request_callback};
use crate::scene::*;

/// Creates a test centre with a connector in Kyiv and two agents there, Anna and Petro, who have
/// phones.
pub(crate) fn scene() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: seconds(45), ..queue_config("support") });
    s.grant("edge-kyiv", &[Role::Ingress, Role::Gateway], Some("kyiv"));
    s.attach("edge-kyiv", "kyiv");
    for who in ["anna", "petro"] {
        s.add_ready_agent(who, "kyiv", &[("support", 1)]);
        let phone = Some(phone(who, "kyiv"));
        s.apply_ok(
            "olena",
            acd::command::ConfigCommand::PutPhone { agent: agent(who), phone, expected: None },
        );
    }
    s
}

fn number(text: &str) -> PhoneNumber {
    PhoneNumber::new(text).unwrap()
}

pub(crate) fn outbound_call(who: &str, id: &str) -> AgentCommand {
    AgentCommand::Call {
        agent: agent(who),
        epoch: None,
        contact: contact(id),
        queue: queue("support"),
        number: number("+380441234567"),
        attributes: Attributes::default(),
    }
}

fn external(text: &str) -> TransferTarget {
    TransferTarget::Number(number(text))
}

/// Returns whether the agent Anna, while handling contact `id`, may see the customer's earlier
/// contacts in the `support` and `clinic` queues, respectively.
fn visible_history(s: &Scene, id: &str) -> [bool; 2] {
    let (centre, board) = (&s.centre, s.centre.board());
    let (anna, id) = (centre.agent_slot(&agent("anna")), centre.contact_slot(&contact(id)));
    let past = board.past_seen(board.agent(anna.unwrap()), Some(board.contact(id.unwrap())));
    ["support", "clinic"].map(|id| past.has(&queue(id)))
}

#[test]
fn promised_callback_does_not_reveal_queue_history() {
    let mut s = scene();
    s.put_queue(queue_config("clinic"));
    let mut call = outbound_call("anna", "out");
    if let AgentCommand::Call { queue: of, .. } = &mut call {
        *of = queue("clinic");
    }
    s.apply_ok("anna", call);
    s.bridge("out");
    let promise = WorkCommand::CallBackAt {
        contact: contact("out"),
        token: s.token("out"),
        callback: contact("back"),
        at: LogTime(s.now + Millis::hours(1).0),
        number: Some(number("+380447654321")),
    };
    s.apply_ok("anna", promise);
    s.end("out");
    s.complete("out");
    s.advance(Millis::hours(1));
    assert_eq!(s.with("back").as_deref(), Some("anna"));
    assert_eq!(visible_history(&s, "back"), [true, false]);
}

#[test]
fn agents_see_history_of_own_queues_by_default() {
    let mut before = Scene::at_level(3);
    for id in ["support", "clinic"] {
        before.put_queue(queue_config(id));
    }
    before.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    before.call("in", "support", "kyiv");
    assert_eq!(visible_history(&before, "in"), [true, true]);

    let mut s = scene();
    s.put_queue(queue_config("clinic"));
    let mut call = outbound_call("anna", "out");
    if let AgentCommand::Call { queue: of, .. } = &mut call {
        *of = queue("clinic");
    }
    s.apply_ok("anna", call);
    assert_eq!(
        visible_history(&s, "out"),
        [true, false],
        "an outbound call for a queue does not count as serving it"
    );
    for (past_for, is_seen) in [(PastFor::Everybody, true), (PastFor::Nobody, false)] {
        let mut clinic = WholeQueue::from(queue_config("clinic"));
        clinic.options.past_for = past_for;
        s.apply_ok("olena", Put::new(clinic));
        assert_eq!(visible_history(&s, "out"), [true, is_seen]);
    }
    s.call("in", "clinic", "kyiv");
    assert_eq!(visible_history(&s, "in"), [true, false]);
}

#[test]
fn outbound_call_is_assigned_to_agent_immediately() {
    let mut s = scene();
    let reply = s.apply_ok("anna", outbound_call("anna", "out"));
    assert_eq!((s.state("out"), s.with("out").as_deref()), ("accepted", Some("anna")));
    let event: Vec<_> = s
        .history("out")
        .into_iter()
        .map(|what| match what {
            ContactEvent::Enqueued { channel, ingress, .. } => format!("{channel:?} {ingress}"),
            ContactEvent::Offered { .. } => "offered".into(),
            ContactEvent::Ring { phone, answers, .. } => format!("{}: {answers}", phone.name),
            ContactEvent::Accepted { .. } => "accepted".into(),
            other => panic!("{other:?}"),
        })
        .collect();
    assert_eq!(event, ["Outgoing edge-kyiv", "offered", "anna: false", "accepted"]);
    assert_eq!(
        s.apply_ok("anna", outbound_call("anna", "out")),
        reply,
        "a retry places no second call"
    );
    s.call("in", "support", "kyiv");
    assert_eq!(s.with("in").as_deref(), Some("petro"), "Anna gets no offers");
    s.bridge("out");
    s.advance(seconds(60));
    s.hang_up("out", "kyiv");
    assert_eq!(s.state("out"), "wrap-up");
    s.advance(seconds(15));
    s.complete("out");
    let record = s.record("out");
    assert_eq!((record.channel, record.outcome), (Channel::Outgoing, Outcome::Handled));
    assert_eq!((record.talk, record.wrap_up), (seconds(60), seconds(15)));
    let to = Attributes::default().with_prepended("to", "+380441234567").unwrap();
    assert_eq!(record.attributes, to);
}

#[test]
fn outbound_calls_have_separate_counters() {
    let mut s = scene();
    for id in ["busy", "talked"] {
        s.apply_ok("anna", outbound_call("anna", id));
        assert_eq!(s.centre.queue(&queue("support")).unwrap().length(), 0);
        if id == "busy" {
            fail(&mut s, id, BridgeFailure::CustomerBusy);
        }
    }
    s.bridge("talked");
    s.advance(seconds(60));
    s.end("talked");
    s.advance(seconds(45));
    let queue = s.centre.queue(&queue("support")).unwrap();
    let agent = s.centre.agent(&agent("anna")).unwrap();
    for block in [&queue.outgoing, &agent.outgoing] {
        let today = block.as_ref().unwrap().today;
        assert_eq!((today.calls, today.reached, today.handling_ms), (2, 1, 105_000));
    }
    assert_eq!(queue.metrics.today, Default::default());
    assert_eq!((agent.metrics.today.answered, agent.metrics.today.handled), (0, 0));
    assert_eq!(agent.metrics.today.handling_ms, 105_000, "the time still counts as handling time");
}

#[test]
fn failed_outbound_call_closes_with_its_reason() {
    use BridgeFailure as F;
    let cases = [
        (F::CustomerNoAnswer, Outcome::NoAnswer, Presence::Ready),
        (F::CustomerBusy, Outcome::Busy, Presence::Ready),
        (F::CustomerWrongNumber, Outcome::WrongNumber, Presence::Ready),
        (F::NoLine, Outcome::Unreached, Presence::Ready),
        (F::AgentPhoneOff, Outcome::Unreached, Presence::NotReady(NotReadyReason::PhoneOff)),
        (F::AgentNoAnswer, Outcome::Unreached, Presence::NotReady(NotReadyReason::Rona)),
    ];
    for (why, outcome, presence) in cases {
        let mut s = scene();
        s.apply_ok("anna", outbound_call("anna", "out"));
        let token = s.token("out");
        fail(&mut s, "out", why);
        let record = s.record("out");
        assert_eq!((record.outcome, record.agent.as_ref()), (outcome, Some(&agent("anna"))));
        assert_eq!(*s.presence("anna"), presence);
        // She can still set a disposition.
        let (contact, disposition) = (contact("out"), label("again tomorrow"));
        let note = WorkCommand::SetDisposition { contact, token, disposition, resolved: false };
        s.apply_ok("anna", note);
    }
}

#[test]
fn outbound_call_ends_on_cancel_logout_or_timeout() {
    let ends: [fn(&mut Scene); 4] = [
        |s| s.end("out"),
        |s| s.hang_up("out", "kyiv"),
        |s| s.log_out("anna"),
        |s| s.advance(Millis::minutes(2)),
    ];
    for end in ends {
        let mut s = scene();
        s.apply_ok("anna", outbound_call("anna", "out"));
        s.advance(seconds(119));
        assert_eq!(s.state("out"), "accepted");
        end(&mut s);
        assert_eq!(s.record("out").outcome, Outcome::Unreached);
    }
}

#[test]
fn ringing_outbound_call_survives_connector_reconnect() {
    let mut s = scene();
    s.apply_ok("anna", outbound_call("anna", "out"));
    s.detach("edge-kyiv", "kyiv");
    s.attach("edge-kyiv", "kyiv");
    s.reattach("edge-kyiv", &["out"]);
    s.bridge("out");
    assert_eq!(s.state("out"), "connected");
}

#[test]
fn transferred_outbound_call_waits_like_inbound() {
    let mut s = scene();
    s.put_queue(queue_config("cards"));
    s.apply_ok("anna", outbound_call("anna", "out"));
    s.bridge("out");
    s.transfer("out", to_queue("cards"));
    assert_eq!((s.state("out"), s.centre.queue(&queue("cards")).unwrap().length()), ("queued", 1));
    s.hang_up("out", "kyiv");
    assert_eq!(s.record("out").outcome, Outcome::Abandoned);
    let cards = s.centre.queue(&queue("cards")).unwrap();
    assert_eq!(cards.metrics.today.abandoned, 1);
    s.complete_transferred("anna", "out");
}

#[test]
fn outbound_call_turned_callback_keeps_customer_number() {
    let mut s = scene();
    s.put_queue(queue_config("cards"));
    s.apply_ok("anna", outbound_call("anna", "out"));
    s.bridge("out");
    s.transfer("out", to_queue("cards"));
    request_callback(&mut s, "out");
    s.apply_ok("edge-kyiv", ContactCommand::WithdrawCallback { contact: contact("out") });
    let record = s.record("out");
    assert_eq!(record.channel, Channel::Callback);
    assert_eq!(record.customers(), ["+380441234567"]);
}

#[test]
fn agent_who_cannot_take_call_cannot_make_one() {
    let mut s = scene();
    s.apply_ok("anna", outbound_call("anna", "first"));
    assert_eq!(s.refused("anna", outbound_call("anna", "second")).code(), "agent-busy");
    assert_eq!(s.refused("anna", outbound_call("petro", "second")).code(), "not-yours");
    let other = AgentCommand::Call {
        agent: agent("anna"),
        epoch: None,
        contact: contact("first"),
        queue: queue("support"),
        number: number("112"),
        attributes: Attributes::default(),
    };
    assert_eq!(s.refused("anna", other).code(), "contact-id-reused");
    // An agent who is not ready may still call out.
    s.not_ready("petro", "paperwork");
    s.end("first");
    s.apply_ok("petro", outbound_call("petro", "third"));
    s.end("third");
    s.log_out("petro");
    assert_eq!(s.refused("petro", outbound_call("petro", "fourth")).code(), "stale-session");
    s.drain("kyiv");
    assert_eq!(s.refused("anna", outbound_call("anna", "fifth")).code(), "wrong-site-state");
}

#[test]
fn connector_at_phones_site_places_call() {
    let mut s = scene();
    let epoch = s.epoch("anna");
    let phone = Some(phone("7", "lviv"));
    s.apply_ok("anna", AgentCommand::UsePhone { agent: agent("anna"), epoch, phone, alone: false });
    let no_connector = Rejection::NoConnector { site: "lviv".into() };
    assert_eq!(s.refused("anna", outbound_call("anna", "out")), no_connector);
    for name in ["pbx-1", "pbx-2"] {
        s.grant(name, &[Role::Ingress, Role::Gateway], Some("lviv"));
        s.attach(name, "lviv");
    }
    s.apply_ok("anna", outbound_call("anna", "out"));
    assert_eq!(s.contact("out").ingress.as_str(), "pbx-1");
    s.end("out");
    // If the agent dials at the phone, the connector that reports it owns the call.
    s.apply_ok("pbx-2", outbound_call("anna", "dialled"));
    assert_eq!(s.contact("dialled").ingress.as_str(), "pbx-2");
}

// -- External transfers ---------------------------------------------------------------------------

#[test]
fn external_transfer_releases_caller_and_starts_wrap_up() {
    let mut s = scene();
    s.call("in", "support", "kyiv");
    s.connect("in");
    let who = s.with("in").unwrap();
    let (contact, token, to) = (contact("in"), s.token("in"), external("112"));
    let before = s.events.len();
    let transfer = WorkCommand::Transfer { contact, token, to };
    s.apply_ok(&who, transfer.clone());
    assert_eq!(s.state("in"), "wrap-up");
    assert_eq!(s.apply_ok(&who, transfer.clone()), Reply::Done, "a repeat");
    s.complete("in");
    assert_eq!(
        s.apply_ok(&who, transfer),
        Reply::Done,
        "a retry also succeeds after the call ends"
    );
    assert_eq!(
        (s.record("in").outcome, s.record("in").answered.is_some()),
        (Outcome::PassedOut, true)
    );
    let records = record::of_entry(&s.centre, &s.events[before..]);
    let [Record::Amendment(amendment), Record::Contact(_)] = &records[..] else {
        panic!("{records:?}");
    };
    assert_eq!(amendment.what, Amended::PassedOut(number("112")));
    let today = s.centre.queue(&queue("support")).unwrap().metrics.today;
    assert_eq!((today.handled, today.transferred), (1, 1));
}

#[test]
fn only_calls_can_be_transferred_externally() {
    let mut s = scene();
    s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("support") });
    s.enqueue(on_channel(Channel::Chat, "chat", "support"), "kyiv");
    s.connect_chat("chat");
    let who = s.with("chat").unwrap();
    let (token, to) = (s.token("chat"), external("112"));
    let chat = WorkCommand::Transfer { contact: contact("chat"), token, to };
    assert_eq!(s.refused(&who, chat).code(), "wrong-state");
    let (consult, to) = (contact("ask"), external("112"));
    let ask = WorkCommand::Consult { contact: contact("chat"), token, consult, to };
    assert_eq!(s.refused(&who, ask).code(), "wrong-state");
}

// -- Recordings -----------------------------------------------------------------------------------

#[test]
fn playback_requires_listener_role_and_reason() {
    let mut s = scene();
    s.grant("ivan", &[Role::Listener], None);
    let play = |recording: &str, reason: Option<&str>| {
        let phone = phone("7001", "lviv");
        let command = ContactCommand::PlayRecording {
            contact: contact("old"),
            recording: label(recording),
            phone,
        };
        let reason = reason.map(label);
        Submission { reason, ..Submission::new(principal("ivan"), command.into()) }
    };
    assert_eq!(s.submit(play("kyiv:1-*", None)), Err(Rejection::ReasonMissing));
    let no_connector = Rejection::NoConnector { site: "lviv".into() };
    assert_eq!(s.submit(play("lviv:1-*", Some("complaint"))), Err(no_connector));
    s.submit(play("kyiv:1-*", Some("complaint"))).unwrap();
    let event = ContactEvent::RecordingPlayed {
        ingress: principal("edge-kyiv"),
        principal: principal("ivan"),
        phone: phone("7001", "lviv"),
        recording: label("kyiv:1-*"),
    };
    assert_eq!(s.history("old"), [&event]);
    assert_eq!(s.audit().pop().unwrap().reason, Some(label("complaint")));
    let command = play("kyiv:1-*", None).command;
    assert_eq!(s.refused("olena", command).code(), "not-permitted");
}
