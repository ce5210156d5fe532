//! Tests of callbacks: cancellation, timing and retries.

use acd::channel::Channel;
use acd::command::{BridgeFailure, ConfigCommand, ContactCommand, TransferTarget, WorkCommand};
use acd::config::{Calendar, CallbackRules, Interval, Overflow, QueueConfig, RecordingRules};
use acd::explain::Rule;
use acd::ids::CalendarId;
use acd::record::{self, Amended, Outcome, Record, RejectReason};
use acd::reply::Reply;
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates a calendar that is open for an hour from now, and again the next day.
pub(crate) fn put_office_hours(s: &mut Scene) {
    let day = Millis::days(1).0;
    let hours = |from: u64| Interval { start: LogTime(from), end: LogTime(from + 3_600_000) };
    let config = Calendar {
        id: CalendarId::new("office").unwrap(),
        name: label("office"),
        open: vec![hours(s.now), hours(s.now + day)],
        covers_until: LogTime(s.now + 10 * day),
    };
    s.apply_ok("olena", ConfigCommand::PutCalendar { config, expected: None });
}

pub(crate) fn in_office(id: &str, closed: Overflow) -> QueueConfig {
    let calendar = Some(CalendarId::new("office").unwrap());
    QueueConfig { calendar, closed, ..queue_config(id) }
}

pub(crate) fn request_callback(s: &mut Scene, id: &str) {
    let command = ContactCommand::RequestCallback { contact: contact(id), not_before: None };
    s.apply_ok("edge-kyiv", command);
}

pub(crate) fn fail(s: &mut Scene, id: &str, why: BridgeFailure) {
    let (contact, token) = (contact(id), s.token(id));
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
}

#[test]
fn hang_up_does_not_cancel_callback() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig {
        wait_max: seconds(60),
        length_max: 3,
        overflow: Overflow::Callback,
        ..queue_config("billing")
    });
    for id in ["asked", "waited", "other", "full"] {
        s.call(id, "billing", "kyiv");
    }
    request_callback(&mut s, "asked");
    s.advance(seconds(60));
    let wanted = on_channel(Channel::Callback, "wanted", "billing");
    s.enqueue(wanted, "kyiv");
    for id in ["asked", "waited", "full"] {
        let place = s.contact(id).effective;
        s.hang_up(id, "kyiv");
        assert_eq!((s.state(id), s.contact(id).effective), ("queued", place), "{id}");
    }
    // This contact never had a call that could end.
    s.hang_up("wanted", "kyiv");
    assert_eq!(s.record("wanted").outcome, Outcome::Abandoned);

    let withdraw = |id: &str| ContactCommand::WithdrawCallback { contact: contact(id) };
    s.apply_ok("edge-kyiv", withdraw("asked"));
    assert_eq!(s.record("asked").outcome, Outcome::Withdrawn);
    s.apply_ok("edge-kyiv", withdraw("asked")); // Idempotent.
    s.call("caller", "billing", "kyiv");
    request_callback(&mut s, "caller");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.connect("waited");
    assert_eq!(s.refused("edge-kyiv", withdraw("waited")).code(), "wrong-state");
}

#[test]
fn callback_waits_until_queue_opens() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    s.put_queue(in_office("sales", Overflow::Callback));
    s.call("asked", "sales", "kyiv");
    request_callback(&mut s, "asked");
    let opens = s.now + Millis::days(1).0;
    s.advance(seconds(3_599));
    assert_eq!(s.state("asked"), "queued");
    s.advance(seconds(1));
    assert_eq!(s.state("asked"), "scheduled", "the queue closes");
    s.advance(Millis::hours(5));
    s.add_ready_agent("night", "kyiv", &[("sales", 1)]);
    s.call("late", "sales", "kyiv");
    s.hang_up("late", "kyiv");
    assert_eq!((s.state("asked"), s.state("late")), ("scheduled", "scheduled"));
    let rest = Millis(opens - s.now);
    s.advance(rest);
    assert_eq!(
        s.with("asked").as_deref(),
        Some("night"),
        "callbacks are served in order of arrival"
    );
    assert_eq!(s.state("late"), "queued");
}

#[test]
fn callback_is_made_when_queue_opens_early() {
    let mut s = Scene::new();
    s.put_queue(queue_config("sales"));
    s.call("asked", "sales", "kyiv");
    request_callback(&mut s, "asked");
    let until = LogTime(s.now + Millis::hours(8).0);
    let close =
        ConfigCommand::CloseQueue { queue: queue("sales"), until, flush: true, expected: None };
    s.apply_ok("olena", close.clone());
    assert_eq!(s.contact("asked").review, Some(until));
    s.add_ready_agent("anna", "kyiv", &[("sales", 1)]);
    s.apply_ok("olena", ConfigCommand::ReopenQueue { queue: queue("sales"), expected: None });
    s.advance(Millis(1));
    assert_eq!(s.state("asked"), "offered");
    // Moving the callback to an open queue has the same effect.
    s.decline("asked");
    s.put_queue(queue_config("outages"));
    s.apply_ok("olena", close);
    assert_eq!(s.state("asked"), "scheduled");
    s.apply_ok("olena", ContactCommand::Move { contact: contact("asked"), to: queue("outages") });
    s.advance(Millis(1));
    assert_eq!(s.state("asked"), "queued");
}

#[test]
fn unanswered_callback_is_retried_up_to_queue_limit() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    let rules = CallbackRules { attempts: 2, pause: Millis::minutes(10) };
    let put =
        |rules| ConfigCommand::PutCallbacks { queue: queue("billing"), rules, expected: None };
    s.apply_ok("olena", put(rules));
    let inverse = s.audit().pop().unwrap().inverse.clone().unwrap();
    assert_eq!(*inverse, put(CallbackRules::default()).into());
    let none = CallbackRules { attempts: 0, ..rules };
    assert_eq!(s.refused("olena", put(none)).code(), "out-of-range");

    s.call("c1", "billing", "kyiv");
    request_callback(&mut s, "c1");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.accept("c1");
    let place = s.contact("c1").effective;
    fail(&mut s, "c1", BridgeFailure::CustomerNoAnswer);
    assert_eq!((s.state("c1"), s.contact("c1").effective), ("scheduled", place));
    s.advance(Millis::minutes(10));
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the agent is not penalised");
    s.accept("c1");
    fail(&mut s, "c1", BridgeFailure::CustomerBusy);
    assert_eq!(s.record("c1").outcome, Outcome::Unreached);
}

#[test]
fn queue_configures_recording_share_and_retention() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    let put = |share, keep| {
        let rules = Some(RecordingRules { share, keep });
        ConfigCommand::PutRecording { queue: queue("billing"), rules, expected: None }
    };
    s.apply_ok("olena", put(0, Millis::days(3_660)));
    let stored = s.centre.queue(&queue("billing")).unwrap().recording;
    assert_eq!(stored.map(|rules| rules.share), Some(0), "callbacks are on demand");
    for invalid in [put(101, Millis(1)), put(1, Millis::ZERO), put(1, Millis::days(3_661))] {
        assert_eq!(s.refused("olena", invalid).code(), "out-of-range");
    }
    // Rewriting the queue keeps its recording rules.
    s.put_queue(queue_config("billing"));
    assert_eq!(s.centre.queue(&queue("billing")).unwrap().recording, stored);
}

#[test]
fn bridge_failure_is_attributed_to_its_cause() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for (number, why) in
        [BridgeFailure::AgentNoAnswer, BridgeFailure::AgentPhoneOff, BridgeFailure::NoLine]
            .into_iter()
            .enumerate()
    {
        let (agent, call) = (format!("agent-{number}"), format!("call-{number}"));
        s.add_ready_agent(&agent, "kyiv", &[("billing", 1)]);
        s.call(&call, "billing", "kyiv");
        s.accept(&call);
        fail(&mut s, &call, why);
        assert_eq!(s.state(&call), "queued");
        let expected = if why == BridgeFailure::NoLine { "ready" } else { "not-ready" };
        assert_eq!(s.presence(&agent).word(), expected, "{why:?}");
        s.hang_up(&call, "kyiv");
    }
}

#[test]
fn phone_reported_off_after_connect_timeout_gets_no_callers() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let token = s.token("c1");
    s.accept("c1");
    s.advance(seconds(30));
    let (contact, why) = (contact("c1"), BridgeFailure::AgentPhoneOff);
    let report = ContactCommand::BridgeFailedBecause { contact, token, why };
    s.apply_ok("edge-kyiv", report.clone());
    s.apply_ok("edge-kyiv", report);
    assert_eq!((s.presence("anna").word(), s.state("c1")), ("not-ready", "queued"));
}

#[test]
fn rejected_callback_is_retried_up_to_queue_limit() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.call("c1", "billing", "kyiv");
    request_callback(&mut s, "c1");
    s.hang_up("c1", "kyiv");
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    let most = s.centre.tables().queue(s.contact("c1").queue).callbacks.attempts;
    for attempt in 1..=most {
        s.accept("c1");
        let token = s.token("c1");
        s.hang_up("c1", "kyiv");
        s.advance(seconds(30));
        if attempt < most {
            let (contact, why) = (contact("c1"), BridgeFailure::CustomerNoAnswer);
            s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
            assert_eq!(
                s.contact("c1").callback().attempts,
                attempt,
                "the call counts as one attempt"
            );
            s.advance(Millis::minutes(30));
        }
    }
    assert_eq!(s.record("c1").outcome, Outcome::Unreached);
}

#[test]
fn unreachable_site_temporarily_gets_no_callers_from_reporting_site() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("lev", "lviv", &[("billing", 1)]);
    s.add_ready_agent("lina", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.accept("c1");
    fail(&mut s, "c1", BridgeFailure::AgentSiteUnreachable);
    assert_eq!(s.state("c1"), "queued", "the contact is not offered to the colleague either");
    let why = s.centre.explain(&contact("c1")).unwrap().excluded;
    assert_eq!(why, [(Rule::SiteUnreachable(site("lviv")), 2)].into());
    s.call("c2", "billing", "kyiv");
    assert_eq!(s.state("c2"), "queued");
    s.call("there", "billing", "lviv");
    assert_eq!(s.state("there"), "offered", "the site's own callers are served");
    s.hang_up("there", "lviv");
    s.advance(seconds(60));
    assert_eq!(s.state("c1"), "offered", "the attempt is retried");
}

#[test]
fn site_reported_unreachable_after_connect_timeout_gets_no_callers() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("lev", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    let token = s.token("c1");
    s.accept("c1");
    s.advance(seconds(30));
    let (contact, why) = (contact("c1"), BridgeFailure::AgentSiteUnreachable);
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
    s.call("c2", "billing", "kyiv");
    assert_eq!((s.state("c1"), s.state("c2")), ("queued", "queued"));
    s.call("there", "billing", "lviv");
    assert_eq!(s.with("there").as_deref(), Some("lev"), "the agent is available");
}

#[test]
fn closed_policy_applies_however_contact_enters_queue() {
    let mut s = Scene::new();
    put_office_hours(&mut s);
    for id in ["desk", "night"] {
        s.put_queue(queue_config(id));
    }
    s.put_queue(in_office("rejects", Overflow::Reject));
    s.put_queue(in_office("sends", Overflow::Queue(queue("night"))));
    s.put_queue(in_office("calls", Overflow::Callback));
    s.put_queue(QueueConfig {
        wait_max: seconds(30),
        overflow: Overflow::Queue(queue("rejects")),
        ..queue_config("first")
    });
    s.advance(Millis::hours(2));
    s.add_ready_agent("anna", "kyiv", &[("desk", 1)]);
    s.call("c1", "desk", "kyiv");
    s.connect("c1");
    let pass_on = |s: &Scene, to: &str| WorkCommand::Transfer {
        contact: contact("c1"),
        token: s.token("c1"),
        to: TransferTarget::Queue(queue(to)),
    };
    let refused = pass_on(&s, "rejects");
    assert_eq!(s.refused("anna", refused).code(), "queue-closed");
    assert_eq!(s.state("c1"), "connected");
    s.transfer("c1", to_queue("sends"));
    assert_eq!(s.centre.tables().queue(s.contact("c1").queue).id(), &queue("night"));

    s.complete_transferred("anna", "c1");
    s.call("c2", "desk", "kyiv");
    s.connect("c2");
    s.transfer("c2", to_queue("calls"));
    assert_eq!((s.contact("c2").channel, s.state("c2")), (Channel::Callback, "scheduled"));

    s.call("c3", "first", "kyiv");
    s.advance(seconds(30));
    assert_eq!(s.record("c3").outcome, Outcome::WaitedTooLong);

    s.call("c4", "first", "kyiv");
    let to = |to: &str| ContactCommand::Move { contact: contact("c4"), to: queue(to) };
    assert_eq!(s.refused("olena", to("rejects")).code(), "queue-closed");
    s.apply_ok("olena", to("night"));
    let why = RejectReason::Closed;
    let new = ContactCommand::Enqueue(call("c5", "rejects"));
    assert_eq!(
        s.apply_ok("edge-kyiv", new),
        Reply::TurnedAway { why },
        "rejected like any other new contact"
    );
}

#[test]
fn csat_and_late_notes_are_recorded() {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.complete("c1");
    let before = s.events.len();
    s.apply_ok("edge-kyiv", ContactCommand::RecordCsat { contact: contact("c1"), score: 90 });
    let records = record::of_entry(&s.centre, &s.events[before..]);
    let [Record::Amendment(amendment)] = &records[..] else { panic!("{records:?}") };
    assert_eq!((&amendment.contact, &amendment.what), (&contact("c1"), &Amended::Csat(90)));
}
