//! Tests of consultations with external parties.

use acd::channel::Channel;
use acd::command::{BridgeFailure, ContactCommand, TransferTarget, WorkCommand};
use acd::config::{PhoneNumber, QueueConfig};
use acd::event::ContactEvent;
use acd::record::Outcome;

use crate::scene::*;

const BANK: &str = "+380447654321";

fn bank() -> TransferTarget {
    TransferTarget::Number(PhoneNumber::new(BANK).unwrap())
}

/// Creates a test centre in which the agent Anna is talking to a customer and dials an external
/// party (a bank) for a consultation.
fn calls() -> Scene {
    let mut s = Scene::new();
    s.put_queue(QueueConfig { wrap_up: seconds(45), ..queue_config("support") });
    s.add_ready_agent("anna", "kyiv", &[("support", 1)]);
    s.call("cust", "support", "kyiv");
    s.connect("cust");
    s.consult("cust", "ask", bank());
    s
}

fn talking() -> Scene {
    let mut s = calls();
    s.bridge("ask");
    s
}

fn start_conference(s: &mut Scene) {
    let consult = contact("ask");
    s.work("cust", |contact, token| WorkCommand::Conference { contact, token, consult });
}

#[test]
fn agent_keeps_customer_during_external_consultation() {
    let mut s = calls();
    assert_eq!((s.state("ask"), s.with("ask").as_deref()), ("accepted", Some("anna")));
    assert_eq!((s.state("cust"), s.contact("ask").channel), ("connected", Channel::Outgoing));
    let rings = |what: &&ContactEvent| matches!(what, ContactEvent::Ring { .. });
    assert!(!s.history("ask").iter().any(rings), "the agent is already in a call");
    s.bridge("ask");
    s.hold("ask");
    s.retrieve("ask");
    s.end("ask");
    assert_eq!((s.state("ask"), s.state("cust")), ("closed", "connected"));
    let anna = s.centre.agent(&agent("anna")).unwrap();
    assert!(anna.outgoing.is_none(), "the call is not an outbound customer call");
}

#[test]
fn failed_external_consultation_keeps_customer_connected() {
    let mut s = calls();
    let (id, token, why) = (contact("ask"), s.token("ask"), BridgeFailure::CustomerBusy);
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact: id, token, why });
    assert_eq!((s.record("ask").outcome, s.state("cust")), (Outcome::Busy, "connected"));
    s.consult("cust", "again", bank());
    s.advance(acd::limits::CALLING_FOR);
    assert_eq!((s.state("again"), s.state("cust")), ("closed", "connected"));
}

#[test]
fn transfer_completes_to_consulted_external_party() {
    let mut s = talking();
    s.transfer("cust", bank());
    assert_eq!((s.state("cust"), s.state("ask")), ("wrap-up", "closed"));
    s.complete("cust");
    assert_eq!(s.record("cust").outcome, Outcome::PassedOut);
}

#[test]
fn leaving_conference_hands_customer_to_external_party() {
    let mut s = talking();
    start_conference(&mut s);
    s.end("cust");
    let emitted = s.history("cust").iter().any(
        |what| matches!(what, ContactEvent::PassedOut { number, .. } if number.as_str() == BANK),
    );
    assert!(emitted);
    assert_eq!((s.state("cust"), s.state("ask")), ("wrap-up", "closed"));
    let mut s = talking();
    start_conference(&mut s);
    s.complete("cust");
    assert_eq!(s.record("cust").outcome, Outcome::PassedOut);
    // If the external party has already hung up, there is no transfer.
    let mut s = talking();
    start_conference(&mut s);
    s.end("ask");
    s.complete("cust");
    assert_eq!(s.record("cust").outcome, Outcome::Handled);
}

#[test]
fn external_consultation_ends_with_agents_part() {
    let mut s = talking();
    s.hang_up("cust", "kyiv");
    assert_eq!((s.state("cust"), s.state("ask")), ("wrap-up", "closed"));
    let mut s = talking();
    s.transfer("cust", to_queue("support"));
    assert_eq!((s.state("cust"), s.state("ask")), ("queued", "closed"));
}

#[test]
fn external_consultation_cannot_be_transferred_or_consulted_on() {
    let mut s = talking();
    let (id, token) = (contact("ask"), s.token("ask"));
    let transfer = WorkCommand::Transfer { contact: id.clone(), token, to: to_queue("support") };
    assert_eq!(s.refused("anna", transfer).code(), "wrong-state");
    let consult = WorkCommand::Consult { contact: id, token, consult: contact("next"), to: bank() };
    assert_eq!(s.refused("anna", consult).code(), "wrong-state");
}
