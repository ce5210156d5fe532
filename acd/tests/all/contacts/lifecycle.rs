//! Tests of the contact lifecycle: each transition in the diagram in `acd::contact` that involves
//! an agent or a conversation.
//!
//! Waiting contacts are tested in `waiting.rs`, and ingress loss in `ingress.rs`.

use acd::channel::Channel;
use acd::command::{ConfigCommand, ContactCommand, Put, SiteCommand, WorkCommand};
use acd::config::{QueueConfig, WholeAgent};
use acd::event::{ContactEvent, OfferEnd};
use acd::event_history::{HistoryEntry, HistoryEvent, SimpleEvent};
use acd::record::{self, Amended, Outcome, Record};
use acd::time::{LogTime, Millis};

use crate::scene::*;

/// Creates one queue, served by one agent in Kyiv.
fn one_agent() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s
}

/// Creates one queue, served by agents in Kyiv and Lviv.
fn two_agents() -> Scene {
    let mut s = one_agent();
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    s
}

#[test]
fn call_is_offered_accepted_bridged_wrapped_up_and_closed() {
    let mut s = one_agent();
    s.call("c1", "billing", "lviv");
    assert_eq!((s.state("c1"), s.with("c1").as_deref()), ("offered", Some("anna")));
    s.advance(seconds(3));
    s.accept("c1");
    assert_eq!(s.state("c1"), "accepted");
    s.advance(seconds(2));
    s.bridge("c1");
    assert_eq!(s.state("c1"), "connected");
    s.advance(seconds(60));
    s.end("c1");
    assert_eq!(s.state("c1"), "wrap-up");
    s.advance(seconds(10));
    s.complete("c1");
    let record = s.record("c1");
    assert_eq!(record.outcome, Outcome::Handled);
    assert_eq!((record.talk, record.wrap_up), (seconds(60), seconds(10)));
    assert_eq!(record.answered.unwrap().since(record.arrived), seconds(5));
}

#[test]
fn record_has_site_agent_and_disposition() {
    let mut s = one_agent();
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    let command = ContactCommand::SetRecording {
        contact: contact("c1"),
        reference: label("s3://recordings/1"),
    };
    s.apply_ok("edge-lviv", command);
    s.work("c1", |contact, token| WorkCommand::SetDisposition {
        contact,
        token,
        disposition: label("refund"),
        resolved: false,
    });
    s.end("c1");
    s.work("c1", |contact, token| WorkCommand::Complete {
        contact,
        token,
        disposition: None,
        resolved: Some(true),
    });
    let record = s.record("c1");
    assert_eq!((record.site.as_str(), record.ingress.as_str()), ("lviv", "edge-lviv"));
    assert_eq!(record.agent.as_ref().unwrap().as_str(), "anna");
    assert_eq!(record.agent_site.as_ref().unwrap().as_str(), "kyiv");
    assert_eq!(record.disposition, Some(label("refund")));
    assert_eq!(record.resolved, Some(true), "the last value wins");
    assert_eq!(record.recording, Some(label("s3://recordings/1")));
}

#[test]
fn record_history_lists_every_event_with_its_time() {
    use HistoryEvent as H;

    let offered = |who, site_name| H::Offered { agent: agent(who), site: site(site_name) };
    let mut s = one_agent();
    s.put_queue(queue_config("sales"));
    s.add_ready_agent("boris", "lviv", &[("billing", 2)]);
    s.add_ready_agent("vira", "lviv", &[("sales", 1)]);
    s.call("c1", "billing", "kyiv");
    s.advance(seconds(3));
    s.decline("c1");
    s.advance(seconds(2));
    s.connect("c1");
    s.advance(seconds(60));
    s.hold("c1");
    s.advance(seconds(10));
    s.retrieve("c1");
    s.advance(seconds(5));
    s.consult("c1", "ask", to_agent("vira"));
    s.advance(seconds(5));
    s.transfer("c1", to_queue("sales"));
    s.advance(seconds(2));
    s.complete_transferred("boris", "c1");
    s.advance(seconds(4));
    s.connect("c1");
    s.advance(seconds(20));
    s.hang_up("c1", "kyiv");
    s.advance(seconds(10));
    s.complete("c1");

    let record = s.record("c1");
    let mut history = record.way.iter();
    for (after, what) in [
        (0, H::Enqueued(queue("billing"))),
        (0, offered("anna", "kyiv")),
        (3, H::OfferEnded(OfferEnd::Declined)),
        (3, offered("boris", "lviv")),
        (5, H::Plain(SimpleEvent::Connected)),
        (65, H::Plain(SimpleEvent::Held)),
        (75, H::Plain(SimpleEvent::Retrieved)),
        (80, H::Consulted(contact("ask"))),
        (85, H::Transferred(queue("sales"))),
        (85, offered("vira", "lviv")),
        (87, H::WrappedUp(agent("boris"))),
        (91, H::Plain(SimpleEvent::Connected)),
        (111, H::Plain(SimpleEvent::HungUp)),
        (111, H::Plain(SimpleEvent::WrapUp)),
    ] {
        let expected = HistoryEntry { after: seconds(after), what };
        assert!(history.any(|event| *event == expected), "{expected:?} is not in {:?}", record.way);
    }
    assert_eq!(record.closed.since(record.arrived), seconds(121));
}

#[test]
fn csat_is_accepted_long_after_close() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.complete("c1");
    s.advance(Millis::hours(2));
    let (contact, score) = (contact("c1"), 90);
    s.apply_ok("edge-kyiv", ContactCommand::RecordCsat { contact, score });
    assert_eq!(s.history("c1").last(), Some(&&ContactEvent::CsatReceived { score }));
}

#[test]
fn survey_is_recorded_only_if_every_answer_is_valid() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.complete("c1");
    let survey = |csat, nps| ContactCommand::RecordSurvey { contact: contact("c1"), csat, nps };
    assert!(s.try_as("edge-kyiv", survey(Some(50), Some(11))).is_err());
    assert!(s.try_as("edge-kyiv", survey(Some(101), Some(10))).is_err());
    s.apply_ok("edge-kyiv", survey(Some(75), Some(0)));
    let amendments = s.records.iter().filter_map(|record| match record {
        Record::Amendment(amendment) => Some(&amendment.what),
        _ => None,
    });
    assert_eq!(amendments.collect::<Vec<_>>(), [&Amended::Csat(75), &Amended::Nps(0)]);
}

#[test]
fn recording_reference_is_accepted_long_after_close() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.complete("c1");
    for (later, is_taken_again) in [(seconds(1), false), (Millis::hours(2), true)] {
        s.advance(later);
        let before = s.events.len();
        let (contact, reference) = (contact("c1"), label("kyiv:2026-12-21/c1-*"));
        s.apply_ok(
            "edge-kyiv",
            ContactCommand::SetRecording { contact, reference: reference.clone() },
        );
        if is_taken_again {
            // Another contact reuses the id in the same entry.
            s.call("c1", "billing", "kyiv");
        }
        let records = record::of_entry(&s.centre, &s.events[before..]);
        let Some(Record::Amendment(amendment)) = records.first() else { panic!("{records:?}") };
        assert_eq!(amendment.what, Amended::Recording(reference));
    }
}

// -- Failed offers --------------------------------------------------------------------------------

#[test]
fn missed_contact_keeps_its_queue_position() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    s.advance(seconds(20));
    assert_eq!((s.state("c1"), s.state("c2")), ("queued", "queued"));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::Rona]);
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"), "the first in line is chosen");
}

#[test]
fn declined_contact_avoids_same_agent_during_cool_down() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the longest-idle agent is chosen");
    s.decline("c1");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
    s.decline("c1");
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(59_999));
    assert_eq!(s.state("c1"), "queued");
    s.advance(Millis(1));
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "the agent who declined first is chosen");
}

#[test]
fn offer_is_requeued_immediately_when_agent_is_lost() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.lose_session("anna");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
    s.accept("c1");
    s.lose_session("boris");
    assert_eq!(s.state("c1"), "queued", "an accepted offer is not yet connected");
    assert_eq!(s.offer_ends("c1"), [OfferEnd::AgentLost, OfferEnd::AgentLost]);
    s.log_in("anna", "lviv");
    assert_eq!(s.with("c1").as_deref(), Some("anna"), "a disconnected agent is not penalised");
}

#[test]
fn failed_bridge_keeps_position_and_avoids_same_agent() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.call("c2", "billing", "kyiv");
    s.accept("c1");
    s.fail_bridge("c1");
    assert_eq!(s.offer_ends("c1"), [OfferEnd::BridgeFailed]);
    assert_eq!((s.state("c1"), s.with("c2").as_deref()), ("queued", Some("anna")));
    s.add_ready_agent("boris", "lviv", &[("billing", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
}

#[test]
fn bridge_times_out_without_report_from_ingress() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.accept("c1");
    s.advance(Millis(29_999));
    assert_eq!(s.state("c1"), "accepted");
    s.advance(Millis(1));
    assert_eq!(s.offer_ends("c1"), [OfferEnd::BridgeTimeout]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"), "Anna is in cooldown");
}

// -- Conversation ---------------------------------------------------------------------------------

#[test]
fn written_contacts_are_answered_without_bridging() {
    for channel in [Channel::Chat, Channel::Email, Channel::Message] {
        let mut s = Scene::new();
        s.put_queue(QueueConfig { channels: all_channels(), ..queue_config("billing") });
        s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
        s.enqueue(on_channel(channel, "c1", "billing"), "kyiv");
        s.accept("c1");
        assert_eq!(s.state("c1"), "connected", "{channel:?}");
    }
}

#[test]
fn hold_is_counted_separately_from_talk() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    for _ in 0..2 {
        s.advance(seconds(10));
        s.hold("c1");
        assert_eq!(s.state("c1"), "held");
        s.advance(seconds(7));
        s.retrieve("c1");
        assert_eq!(s.state("c1"), "connected");
    }
    s.hold("c1");
    s.advance(seconds(1));
    s.complete("c1");
    assert_eq!((s.record("c1").talk, s.record("c1").hold), (seconds(20), seconds(15)));
}

#[test]
fn wrap_up_times_out_and_next_contact_is_offered() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    s.hang_up("c1", "kyiv");
    assert_eq!((s.state("c1"), s.state("c2")), ("wrap-up", "queued"));
    s.advance(Millis(29_999));
    assert_eq!(s.state("c2"), "queued");
    s.advance(Millis(1));
    assert_eq!((s.state("c1"), s.state("c2")), ("closed", "offered"));
    assert_eq!(s.record("c1").outcome, Outcome::Handled);
}

#[test]
fn agent_wrap_up_time_overrides_queue() {
    let mut s = one_agent();
    s.put_queue(queue_config("loans"));
    let put = |wrap_up| {
        let mut anna = WholeAgent::from(roster_entry("anna", "kyiv", &[("billing", 1)]));
        anna.options.wrap_up = Some(wrap_up);
        Put::new(anna)
    };
    let is_busy = |s: &Scene| s.centre.agent(&agent("anna")).unwrap().is_busy();
    s.apply_ok("olena", put(seconds(90)));
    for id in ["ended", "passed-on"] {
        s.call(id, "billing", "kyiv");
        s.connect(id);
        match id {
            "ended" => s.end(id),
            _ => s.transfer(id, to_queue("loans")),
        }
        s.advance(seconds(89));
        assert!(is_busy(&s), "{id}");
        s.advance(seconds(1));
        assert!(!is_busy(&s), "{id}");
    }
    s.apply_ok("olena", put(Millis::ZERO));
    s.call("last", "billing", "kyiv");
    s.connect("last");
    s.end("last");
    assert_eq!(s.state("last"), "closed");
}

#[test]
fn contact_closes_immediately_in_queue_without_wrap_up() {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: Millis::ZERO, ..queue_config("billing") });
    s.add_ready_agent("anna", "kyiv", &[("billing", 1)]);
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.end("c1");
    assert_eq!(s.record("c1").wrap_up, Millis::ZERO);
}

#[test]
fn conversation_is_orphaned_after_maximum_handle_time() {
    let mut s = one_agent();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.advance(Millis::hours(12));
    assert_eq!(s.record("c1").outcome, Outcome::Orphaned);
}

// -- Transfer -------------------------------------------------------------------------------------

#[test]
fn transfer_keeps_arrival_and_restarts_steps() {
    let mut s = one_agent();
    s.put_queue(QueueConfig { steps: vec![step_at(0), step_at(10)], ..queue_config("loans") });
    s.call("c1", "billing", "kyiv");
    let arrived = s.contact("c1").arrived;
    s.connect("c1");
    s.advance(seconds(30));
    s.call("c2", "loans", "kyiv");
    s.advance(seconds(30));
    s.transfer("c1", to_queue("loans"));
    assert_eq!((s.state("c1"), s.contact("c1").step), ("queued", 0));
    assert_eq!((s.contact("c1").arrived, s.contact("c1").transfers), (arrived, 1));
    assert_eq!(s.contact("c2").step, 1);
    s.add_ready_agent("boris", "lviv", &[("loans", 1)]);
    assert_eq!(s.with("c1").as_deref(), Some("boris"), "the earliest arrival is served first");
    s.advance(seconds(10));
    s.connect("c1");
    s.advance(seconds(5));
    s.complete("c1");
    assert_eq!(s.record("c1").talk, seconds(65), "talk time covers both agents");
}

#[test]
fn transfer_to_agent_waits_for_that_agent() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.call("c2", "billing", "kyiv");
    s.connect("c2");
    assert_eq!(s.with("c2").as_deref(), Some("boris"));
    s.transfer("c1", to_agent("boris"));
    assert_eq!(s.state("c1"), "queued", "Anna is available but is not the target");
    s.complete("c2");
    assert_eq!(s.with("c1").as_deref(), Some("boris"));
    assert!(s.reason("c1").preferred);
}

#[test]
fn hang_up_after_transfer_is_abandoned() {
    let mut s = one_agent();
    s.put_queue(queue_config("loans"));
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.transfer("c1", to_queue("loans"));
    s.hang_up("c1", "kyiv");
    assert_eq!(s.record("c1").outcome, Outcome::Abandoned);
    assert_eq!(s.record("c1").transfers, 1);
}

// -- Consultation ---------------------------------------------------------------------------------

#[test]
fn consultation_is_second_contact_linked_to_parent() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.consult("c1", "c1-ask", to_agent("boris"));
    assert_eq!(s.with("c1-ask").as_deref(), Some("boris"));
    assert_eq!(s.contact("c1-ask").consult_of(), Some(&contact("c1")));
    s.connect("c1-ask");
    s.complete("c1-ask");
    assert_eq!(s.record("c1-ask").consult_of, Some(contact("c1")));
    assert_eq!(s.state("c1"), "connected", "the customer is still connected");
}

#[test]
fn unanswered_consultation_ends_with_parent() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.consult("c1", "ask", to_agent("boris"));
    s.complete("c1");
    assert_eq!(s.record("ask").outcome, Outcome::ConsultOver);
    assert_eq!(s.offer_ends("ask"), [OfferEnd::Withdrawn]);
}

#[test]
fn connected_consultation_outlives_parent() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.consult("c1", "ask", to_agent("boris"));
    s.connect("ask");
    s.complete("c1");
    assert_eq!(s.state("ask"), "connected");
}

/// Creates a test centre in which the agent Anna is talking to a customer in Lviv and has started a
/// consultation that is not answered yet.
fn consulting_in_lviv() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.call("c1", "billing", "lviv");
    s.connect("c1");
    s.consult("c1", "ask", to_queue("billing"));
    s
}

#[test]
fn forced_drain_also_ends_consultation() {
    let mut s = consulting_in_lviv();
    s.apply_ok(
        "olena",
        SiteCommand::Drain {
            site: site("lviv"),
            deadline: seconds(60),
            expiry: seconds(600),
            callback: false,
            force: true,
            expected: None,
        },
    );
    s.advance(seconds(60));
    assert_eq!(s.record("c1").outcome, Outcome::Cut);
    assert_eq!(s.record("ask").outcome, Outcome::ConsultOver);
}

#[test]
fn flush_also_ends_consultation() {
    let mut s = consulting_in_lviv();
    s.not_ready("anna", "lunch");
    s.transfer("c1", to_queue("billing"));
    let (queue, until) = (queue("billing"), LogTime(s.now + 60_000));
    s.apply_ok("olena", ConfigCommand::CloseQueue { queue, until, flush: true, expected: None });
    assert_eq!(s.record("c1").outcome, Outcome::Flushed);
    assert_eq!(s.record("ask").outcome, Outcome::ConsultOver);
}

// -- Fencing tokens -------------------------------------------------------------------------------

#[test]
fn token_identifies_exactly_one_offer() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    let first = s.token("c1");
    s.decline("c1");
    let second = s.token("c1");
    assert!(second > first, "a token is never reused");
    let stale = WorkCommand::Accept { contact: contact("c1"), token: first };
    assert_eq!(s.refused("anna", stale).code(), "stale-token");
    assert_eq!(s.with("c1").as_deref(), Some("boris"), "the contact is unaffected");
}

#[test]
fn offer_event_explains_choice_of_agent() {
    let mut s = two_agents();
    s.call("c1", "billing", "kyiv");
    let reason = s.reason("c1");
    assert_eq!((reason.preferred, reason.step, reason.grade), (false, 0, grade(1)));
    assert_eq!(reason.strategy, acd::config::Strategy::LongestIdle);
    let offered = s.history("c1").into_iter().find_map(|what| match what {
        ContactEvent::Offered { site, deadline, .. } => Some((site.to_string(), deadline.0)),
        _ => None,
    });
    let deadline = LogTime(s.now).plus(seconds(20)).0;
    assert_eq!(offered, Some(("kyiv".to_string(), deadline)));
}
