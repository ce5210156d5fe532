//! Tests of callbacks made by another site's connector when the original connector is down or has
//! no free trunk channel.

use acd::channel::Channel;
use acd::command::{BridgeFailure, ContactCommand, HeldContact, SiteCommand};
use acd::event::OfferEnd;
use acd::limits;
use acd::record::Outcome;
use acd::reply::{Reply, Verdict};
use acd::roles::Role;
use acd::time::Millis;

use crate::contacts::callbacks::request_callback;
use crate::scene::*;

/// Creates two callbacks for Kyiv callers, one due now and one in an hour. Each of `sites` has a
/// connector.
fn kyiv_callbacks(sites: &[&str]) -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    for site in sites {
        let name = format!("edge-{site}");
        s.grant(&name, &[Role::Ingress, Role::Gateway], Some(site));
        s.attach(&name, site);
    }
    s.call("now", "billing", "kyiv");
    request_callback(&mut s, "now");
    s.hang_up("now", "kyiv");
    let later = acd::time::LogTime(s.now + Millis::hours(1).0);
    let request = on_channel(Channel::Callback, "later", "billing");
    s.enqueue(acd::command::Enqueue { not_before: Some(later), ..request }, "kyiv");
    s
}

fn caller_of(s: &Scene, id: &str) -> String {
    s.contact(id).ingress.as_str().to_owned()
}

#[test]
fn another_connector_takes_over_callbacks_of_lost_connector() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.decline("now");
    s.detach("edge-kyiv", "kyiv");
    s.advance(seconds(29));
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("stranded", "edge-kyiv".into()));
    s.advance(seconds(1));
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("queued", "edge-lviv".into()));
    assert_eq!(s.centre.tables().site(s.contact("now").site).id().as_str(), "lviv");
    // Kyiv's connector no longer owns the contact.
    s.attach("edge-kyiv", "kyiv");
    assert_eq!(s.reattach("edge-kyiv", &["now"]), [Verdict::NotYours]);
    s.advance(seconds(30));
    s.connect("now");
    s.complete("now");
    // A later callback does not wait for the lost site either.
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::minutes(59));
    s.advance(seconds(30));
    assert_eq!((s.state("later"), caller_of(&s, "later")), ("offered", "edge-lviv".into()));
}

#[test]
fn first_connector_to_attach_takes_stranded_callbacks() {
    let mut s = kyiv_callbacks(&["kyiv"]);
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::days(2));
    // This ingress cannot act for agents, so it could not ring one.
    s.attach("edge-dnipro", "dnipro");
    assert_eq!((s.state("now"), s.state("later")), ("stranded", "stranded"));
    s.grant("edge-lviv", &[Role::Ingress, Role::Gateway], Some("lviv"));
    s.attach("edge-lviv", "lviv");
    for id in ["now", "later"] {
        assert_eq!((s.state(id), caller_of(&s, id)), ("queued", "edge-lviv".into()));
    }
}

#[test]
fn callbacks_move_when_connector_loses_its_roles() {
    for is_gone_before in [false, true] {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        if is_gone_before {
            s.detach("edge-kyiv", "kyiv");
        }
        s.grant("edge-kyiv", &[], None);
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(29));
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("stranded", "edge-kyiv".into()));
        s.advance(seconds(1));
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("queued", "edge-lviv".into()));
    }
    // No other connector exists until later.
    let mut s = kyiv_callbacks(&["kyiv"]);
    s.grant("edge-kyiv", &[], None);
    s.detach("edge-kyiv", "kyiv");
    s.advance(Millis::days(2));
    s.grant("edge-lviv", &[Role::Ingress, Role::Gateway], Some("lviv"));
    s.attach("edge-lviv", "lviv");
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("queued", "edge-lviv".into()));
}

#[test]
fn two_connectors_never_call_same_customer_concurrently() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.accept("now");
    let accepted = s.now;
    s.detach("edge-kyiv", "kyiv");
    s.advance(seconds(60));
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-kyiv".into()));
    // A conversation may be in progress in Kyiv.
    s.advance(Millis(accepted + limits::CALLED_BACK_FOR.0 - s.now));
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("stranded", "edge-kyiv".into()));
    // A newly attached connector does not take over either.
    s.grant("edge-dnipro", &[Role::Ingress, Role::Gateway], Some("dnipro"));
    s.attach("edge-dnipro", "dnipro");
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("stranded", "edge-kyiv".into()));
    s.advance(seconds(60));
    assert_ne!(caller_of(&s, "now"), "edge-kyiv");
}

#[test]
fn callback_reported_unanswered_moves_to_next_connector() {
    for is_late in [false, true] {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.accept("now");
        let token = s.token("now");
        s.advance(seconds(if is_late { 30 } else { 10 }));
        let (contact, why) = (contact("now"), BridgeFailure::CustomerNoAnswer);
        s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(30 * 60 + 35));
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("offered", "edge-lviv".into()));
    }
}

#[test]
fn interrupted_callback_is_retried_soon_after_connector_returns() {
    for nobody_answered in [false, true] {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.accept("now");
        let token = s.token("now");
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(90));
        s.attach("edge-kyiv", "kyiv");
        if nobody_answered {
            // The connector was partitioned and now reports the call's result.
            let (contact, why) = (contact("now"), BridgeFailure::CustomerNoAnswer);
            s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
        }
        s.advance(seconds(59));
        assert_eq!(
            s.state("now"),
            "scheduled",
            "the ingress may still be connected to the customer"
        );
        s.advance(seconds(1));
        let state = if nobody_answered { "scheduled" } else { "offered" };
        assert_eq!((s.state("now"), caller_of(&s, "now")), (state, "edge-kyiv".into()));
        // The retry pause started at the connect timeout.
        s.advance(seconds(if nobody_answered { 30 * 60 - 120 } else { 0 }));
        assert_eq!(s.state("now"), "offered");
        assert_eq!(s.contact("now").callback().attempts, u8::from(nobody_answered));
    }
}

#[test]
fn reached_customer_is_not_called_again_despite_late_report() {
    // The connector returns either soon, or only after another site has taken over its callbacks.
    for (away, waits, state, connector) in [
        (90, 0, "scheduled", "edge-kyiv"),
        (90, 60, "offered", "edge-kyiv"),
        (limits::CALLED_BACK_FOR.0 / 1_000 + 30, 0, "offered", "edge-lviv"),
    ] {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.add_ready_agent("petro", "lviv", &[("billing", 1)]);
        s.accept("now");
        let held = HeldContact { contact: contact("now"), token: Some(s.token("now")) };
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(away));
        s.attach("edge-kyiv", "kyiv");
        s.advance(seconds(waits));
        assert_eq!((s.state("now"), caller_of(&s, "now")), (state, connector.into()));
        let claim = ContactCommand::Reattach { contacts: vec![held] };
        assert_eq!(s.apply_ok("edge-kyiv", claim), Reply::Verdicts(vec![Verdict::Closed]));
        assert_eq!(s.record("now").outcome, Outcome::Orphaned);
        let is_taken_back = s.offer_ends("now").last() == Some(&OfferEnd::Withdrawn);
        assert_eq!(is_taken_back, state == "offered");
    }
}

#[test]
fn late_no_line_report_triggers_prompt_retry() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.accept("now");
    let (contact, token, why) = (contact("now"), s.token("now"), BridgeFailure::NoLine);
    s.advance(seconds(35));
    s.apply_ok("edge-kyiv", ContactCommand::BridgeFailedBecause { contact, token, why });
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-lviv".into()));
    s.advance(seconds(60));
    assert_eq!(s.state("now"), "offered");
}

/// Test cases for a callback whose PBX connector is lost after an agent accepts it, as (seconds
/// since acceptance, expected contact stage). The first time is within the connect timeout and the
/// second within the pause before a retry. At the third, the callback is delayed only because the
/// original call may still be in progress.
const LOST_SINCE: [(u64, &str); 3] = [(10, "accepted"), (60, "scheduled"), (31 * 60, "stranded")];

#[test]
fn lost_connector_callback_moves_once_agent_leg_ends() {
    for (since, state) in LOST_SINCE {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.accept("now");
        let (contact, token, why) = (contact("now"), s.token("now"), BridgeFailure::NoLine);
        let has_ended = ContactCommand::BridgeFailedBecause { contact, token, why };
        // Kyiv's connector is still attached and may be calling the customer.
        assert_eq!(s.refused("edge-lviv", has_ended.clone()).code(), "wrong-state");
        s.detach("edge-kyiv", "kyiv");
        s.advance(seconds(since));
        assert_eq!((s.state("now"), caller_of(&s, "now")), (state, "edge-kyiv".into()));
        for _ in 0..2 {
            s.apply_ok("edge-lviv", has_ended.clone());
            assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-lviv".into()));
        }
        s.advance(limits::NO_LINE_FOR);
        assert_eq!(s.state("now"), "offered");
    }
}

#[test]
fn returning_connector_reports_its_own_call_result() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.accept("now");
    let (contact, token, why) = (contact("now"), s.token("now"), BridgeFailure::NoLine);
    s.detach("edge-kyiv", "kyiv");
    s.advance(seconds(60));
    s.attach("edge-kyiv", "kyiv");
    let has_ended = ContactCommand::BridgeFailedBecause { contact, token, why };
    assert_eq!(s.refused("edge-lviv", has_ended.clone()).code(), "wrong-state");
    s.apply_ok("edge-kyiv", has_ended);
    assert_eq!(caller_of(&s, "now"), "edge-lviv");
}

#[test]
fn declaring_site_lost_moves_its_callbacks() {
    for (since, state) in LOST_SINCE {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.accept("now");
        let held = HeldContact { contact: contact("now"), token: Some(s.token("now")) };
        s.lose("kyiv");
        s.advance(seconds(since));
        assert_eq!((s.state("now"), caller_of(&s, "now")), (state, "edge-kyiv".into()));
        s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-lviv".into()));
        s.advance(limits::NO_LINE_FOR);
        assert_eq!(s.state("now"), "offered");
        // The connector was only partitioned and has the customer on the line.
        let claim = ContactCommand::Reattach { contacts: vec![held] };
        assert_eq!(s.apply_ok("edge-kyiv", claim), Reply::Verdicts(vec![Verdict::Closed]));
        assert_eq!(s.offer_ends("now").last(), Some(&OfferEnd::Withdrawn));
    }
}

#[test]
fn site_can_be_declared_lost_before_connector_detaches() {
    // The connector was attached at that site or at a surviving node. A drained site does not stay
    // lost if its nodes respond.
    for (node_of, is_drained) in [("kyiv", false), ("dnipro", false), ("dnipro", true)] {
        let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
        s.attach("edge-kyiv", node_of);
        if is_drained {
            s.drain("kyiv");
        }
        s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
        s.accept("now");
        s.advance(seconds(5));
        s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
        if is_drained {
            s.caught_up("kyiv");
        }
        s.advance(seconds(20));
        s.detach("edge-kyiv", node_of);
        s.advance(seconds(9));
        assert_eq!(caller_of(&s, "now"), "edge-kyiv", "the ingress may only be partitioned");
        s.advance(seconds(1));
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-lviv".into()));
        s.advance(limits::NO_LINE_FOR);
        assert_eq!(s.state("now"), "offered");
    }
}

#[test]
fn connector_attached_elsewhere_keeps_callbacks_when_site_is_lost() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.attach("edge-kyiv", "lviv");
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.accept("now");
    s.apply_ok("olena", SiteCommand::DeclareLost { site: site("kyiv"), expected: None });
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("accepted", "edge-kyiv".into()));
    s.advance(seconds(60));
    assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", "edge-kyiv".into()));
}

#[test]
fn previous_connector_cannot_change_callback_recording() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv"]);
    s.detach("edge-kyiv", "kyiv");
    s.advance(seconds(30));
    assert_eq!(caller_of(&s, "now"), "edge-lviv");
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.connect("now");
    for connector in ["edge-lviv", "edge-kyiv"] {
        let (contact, reference) = (contact("now"), label(connector));
        s.apply_ok(connector, ContactCommand::SetRecording { contact, reference });
    }
    s.complete("now");
    assert_eq!(s.record("now").recording, Some(label("edge-lviv")));
}

#[test]
fn callback_without_free_channel_moves_to_next_site() {
    let mut s = kyiv_callbacks(&["kyiv", "lviv", "dnipro"]);
    for id in ["anna", "petro", "olha"] {
        s.add_ready_agent(id, "lviv", &[("billing", 1)]);
    }
    for next in ["edge-lviv", "edge-dnipro", "edge-kyiv"] {
        s.accept("now");
        let (contact, token, why) = (contact("now"), s.token("now"), BridgeFailure::NoLine);
        let failed = ContactCommand::BridgeFailedBecause { contact, token, why };
        let connector = caller_of(&s, "now");
        s.apply_ok(&connector, failed);
        assert_eq!((s.state("now"), caller_of(&s, "now")), ("scheduled", next.into()));
        s.advance(seconds(60));
    }
}
