//! Tests of drains: a site gets no new work and finishes its current work.

use acd::channel::Channel;
use acd::command::{ClusterCommand, SiteCommand};
use acd::event::{Alarm, Event, OfferEnd};
use acd::record::Outcome;
use acd::time::Millis;

use crate::scene::*;

/// Creates a test centre with one queue and two agents: Anna in Lviv and Boris in Kyiv.
fn two_sites() -> Scene {
    let mut s = Scene::new();
    s.put_queue(queue_config("billing"));
    s.add_ready_agent("anna", "lviv", &[("billing", 1)]);
    s.add_ready_agent("boris", "kyiv", &[("billing", 2)]);
    s
}

/// Returns a command that drains the Lviv site with a one-minute deadline and a ten-minute expiry.
fn drain_lviv(callback: bool, force: bool) -> SiteCommand {
    let (deadline, expiry) = (seconds(60), seconds(600));
    SiteCommand::Drain { site: site("lviv"), deadline, expiry, callback, force, expected: None }
}

fn alarms(s: &Scene) -> Vec<&Alarm> {
    let all = s.events.iter().filter_map(|event| match event {
        Event::Alarm(alarm) => Some(alarm),
        _ => None,
    });
    all.collect()
}

#[test]
fn draining_site_finishes_work_and_gets_no_more() {
    let mut s = two_sites();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.add_ready_agent("anton", "lviv", &[("billing", 1)]);
    s.call("c2", "billing", "kyiv");
    s.drain("lviv");
    assert_eq!(s.site_state("lviv"), "draining");
    s.call("c3", "billing", "lviv");
    assert_eq!(s.with("c3").as_deref(), Some("boris"), "Anton is available, but in Lviv");
    s.connect("c2");
    assert_eq!(s.with("c2").as_deref(), Some("anton"), "a pending offer can still be accepted");
    s.complete("c1");
    s.end("c2");
    assert_eq!(s.site_state("lviv"), "draining", "wrap-up counts as active work");
    s.complete("c2");
    assert_eq!(s.site_state("lviv"), "drained");
}

#[test]
fn idle_site_is_drained_immediately() {
    let mut s = two_sites();
    s.drain("lviv");
    assert_eq!(s.site_state("lviv"), "drained");
}

#[test]
fn deadline_requeues_offers_and_keeps_conversations() {
    let mut s = two_sites();
    s.call("talking", "billing", "kyiv");
    s.connect("talking");
    s.apply_ok("olena", drain_lviv(false, false));
    s.advance(seconds(30));
    s.apply_ok("olena", SiteCommand::CancelDrain { site: site("lviv"), expected: None });
    s.add_ready_agent("anton", "lviv", &[("billing", 1)]);
    s.not_ready("boris", "lunch");
    s.call("ringing", "billing", "lviv");
    assert_eq!(s.with("ringing").as_deref(), Some("anton"));
    let (deadline, expiry) = (seconds(10), seconds(600));
    s.apply_ok(
        "olena",
        SiteCommand::Drain {
            site: site("lviv"),
            deadline,
            expiry,
            callback: false,
            force: false,
            expected: None,
        },
    );
    s.advance(seconds(10));
    assert_eq!((s.state("talking"), s.state("ringing")), ("connected", "queued"));
    assert_eq!(s.offer_ends("ringing"), [OfferEnd::Withdrawn]);
    let lviv = site("lviv");
    let passed = Event::DrainDeadline { site: lviv, withdrawn: 1, live: 1, waiting: 0 };
    assert!(s.events.contains(&passed));
    s.complete("talking");
    assert_eq!(s.site_state("lviv"), "drained");
}

#[test]
fn deadline_spares_contacts_being_connected() {
    let mut s = two_sites();
    s.call("c1", "billing", "kyiv");
    let drain = SiteCommand::Drain {
        site: site("lviv"),
        deadline: seconds(2),
        expiry: seconds(600),
        callback: true,
        force: false,
        expected: None,
    };
    s.apply_ok("olena", drain);
    s.accept("c1");
    s.advance(seconds(2));
    assert_eq!(s.state("c1"), "accepted");
    s.bridge("c1");
    assert_eq!(s.state("c1"), "connected");
}

#[test]
fn plan_is_stale_after_another_site_leaves_service() {
    let mut s = two_sites();
    let planned = |s: &Scene, id: &str| s.centre.site(&site(id)).map(|site| site.revision);
    let kyiv = planned(&s, "kyiv");
    s.drain("lviv");
    let drain = SiteCommand::Drain {
        site: site("kyiv"),
        deadline: seconds(60),
        expiry: seconds(600),
        callback: false,
        force: false,
        expected: kyiv,
    };
    assert_eq!(s.refused("olena", drain.clone()).code(), "stale-revision");
}

#[test]
fn deadline_turns_local_waiting_contacts_into_callbacks() {
    let mut s = two_sites();
    s.call("there", "billing", "kyiv");
    s.connect("there");
    s.not_ready("boris", "lunch");
    s.call("waiting", "billing", "lviv");
    s.call("elsewhere", "billing", "dnipro");
    let place = s.contact("waiting").place();
    s.apply_ok("olena", drain_lviv(true, false));
    s.advance(seconds(60));
    assert_eq!(s.contact("waiting").channel, Channel::Callback);
    assert_eq!(s.contact("waiting").place(), place);
    assert_eq!(s.contact("elsewhere").channel, Channel::Voice);
    assert_eq!(s.state("there"), "connected", "calls are only disconnected by a forced drain");
}

#[test]
fn deadline_turns_local_ringing_contact_into_callback() {
    let mut s = two_sites();
    s.not_ready("boris", "lunch");
    s.call("c1", "billing", "lviv");
    s.call("c2", "billing", "lviv");
    assert_eq!(s.state("c1"), "offered");
    let (deadline, expiry) = (seconds(10), seconds(600));
    s.apply_ok(
        "olena",
        SiteCommand::Drain {
            site: site("lviv"),
            deadline,
            expiry,
            callback: true,
            force: false,
            expected: None,
        },
    );
    s.advance(seconds(10));
    assert_eq!((s.state("c1"), s.contact("c1").channel), ("queued", Channel::Callback));
    assert_eq!((s.state("c2"), s.contact("c2").channel), ("queued", Channel::Callback));
}

#[test]
fn time_jump_fires_deadline_then_expiry() {
    let mut s = two_sites();
    s.not_ready("boris", "lunch");
    s.call("talking", "billing", "kyiv");
    s.connect("talking");
    s.call("waiting", "billing", "lviv");
    s.apply_ok("olena", drain_lviv(true, true));
    s.now += 700_000;
    s.apply_ok("node-1", ClusterCommand::Tick);
    assert_eq!(s.record("talking").outcome, Outcome::Cut);
    assert_eq!(s.contact("waiting").channel, Channel::Callback);
    let lviv = site("lviv");
    let passed = Event::DrainDeadline { site: lviv, withdrawn: 0, live: 1, waiting: 1 };
    assert!(s.events.contains(&passed));
    assert_eq!(s.site_state("lviv"), "active", "the cordon is lifted");
    assert_eq!(s.with("waiting").as_deref(), Some("anna"));
}

#[test]
fn expiry_before_deadline_cancels_deadline() {
    let mut s = two_sites();
    s.call("talking", "billing", "kyiv");
    s.connect("talking");
    let (deadline, expiry, expected) = (seconds(60), seconds(30), None);
    let (site, callback, force) = (site("lviv"), true, true);
    s.apply_ok("olena", SiteCommand::Drain { site, deadline, expiry, callback, force, expected });
    s.advance(seconds(90));
    assert_eq!((s.site_state("lviv"), s.state("talking")), ("active", "connected"));
}

#[test]
fn deadline_of_lost_site_fires_on_return() {
    let mut s = two_sites();
    s.not_ready("boris", "lunch");
    s.call("talking", "billing", "kyiv");
    s.connect("talking");
    s.call("waiting", "billing", "lviv");
    s.apply_ok("olena", drain_lviv(true, true));
    s.lose("lviv");
    s.advance(seconds(90));
    assert_eq!((s.state("talking"), s.contact("waiting").channel), ("connected", Channel::Voice));
    s.caught_up("lviv");
    assert_eq!(s.record("talking").outcome, Outcome::Cut);
    assert_eq!(s.contact("waiting").channel, Channel::Callback);
    assert_eq!(s.site_state("lviv"), "drained");
    s.advance(seconds(509));
    assert_eq!(s.site_state("lviv"), "drained");
    let deadlines = s.events.iter().filter(|e| matches!(e, Event::DrainDeadline { .. }));
    assert_eq!(deadlines.count(), 1);
    s.advance(seconds(1));
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn forced_drain_ends_conversations_at_deadline() {
    let mut s = two_sites();
    s.call("talking", "billing", "kyiv");
    s.connect("talking");
    s.apply_ok("olena", drain_lviv(false, true));
    s.advance(seconds(59));
    assert_eq!(s.state("talking"), "connected");
    s.advance(seconds(1));
    assert_eq!(s.record("talking").outcome, Outcome::Cut);
    assert_eq!(s.record("talking").talk, seconds(60));
    assert_eq!(s.site_state("lviv"), "drained");
}

#[test]
fn cordon_lifts_at_expiry() {
    let mut s = two_sites();
    s.drain("lviv");
    s.not_ready("boris", "lunch");
    s.call("c1", "billing", "kyiv");
    s.advance(Millis(599_999));
    assert_eq!((s.site_state("lviv"), s.state("c1")), ("drained", "queued"));
    s.advance(Millis(1));
    assert_eq!((s.site_state("lviv"), s.with("c1").as_deref()), ("active", Some("anna")));
    assert!(alarms(&s).is_empty());
}

#[test]
fn expiry_of_lost_site_raises_alarm_and_keeps_cordon() {
    let mut s = two_sites();
    s.call("c1", "billing", "kyiv");
    s.connect("c1");
    s.drain("lviv");
    s.lose("lviv");
    s.advance(seconds(600));
    assert_eq!(alarms(&s), [&Alarm::DrainExpiredUnwell { site: site("lviv") }]);
    assert_eq!(s.site_state("lviv"), "lost");
    s.advance(Millis::hours(1));
    assert_eq!(alarms(&s).len(), 1, "the alarm is raised once");
}

#[test]
fn shut_down_site_does_not_return_at_expiry() {
    let mut s = two_sites();
    s.drain("lviv");
    assert_eq!(s.site_state("lviv"), "drained");
    s.lose("lviv");
    s.advance(seconds(600));
    assert_ne!(s.site_state("lviv"), "active", "the lost site has no agents");
    assert_eq!(alarms(&s), [&Alarm::DrainExpiredUnwell { site: site("lviv") }]);
}

#[test]
fn drain_survives_site_loss() {
    let mut s = two_sites();
    s.drain("lviv");
    s.lose("lviv");
    s.caught_up("lviv");
    assert_eq!(s.site_state("lviv"), "drained", "the site was meant to be empty");
    s.advance(seconds(600));
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn cancelled_drain_returns_site_to_service() {
    let mut s = two_sites();
    s.call("c1", "billing", "kyiv");
    s.drain("lviv");
    let cancel = SiteCommand::CancelDrain { site: site("lviv"), expected: None };
    s.apply_ok("olena", cancel.clone());
    assert_eq!(s.site_state("lviv"), "active");
    assert_eq!(s.refused("olena", cancel).code(), "wrong-site-state");
    s.advance(seconds(600));
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn operator_returns_drained_site() {
    let mut s = two_sites();
    s.drain("lviv");
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn draining_drained_or_lost_site_is_rejected() {
    let mut s = two_sites();
    s.drain("lviv");
    assert_eq!(s.refused("olena", drain_lviv(false, true)).code(), "wrong-site-state");
    s.lose("kyiv");
    assert_eq!(s.refused("olena", drain("kyiv")).code(), "wrong-site-state");
}

#[test]
fn cordon_persists_if_drain_expired_while_site_was_lost() {
    let mut s = Scene::new();
    s.drain("lviv");
    s.lose("lviv");
    s.advance(Millis::days(2));
    assert!(s.events.iter().any(|e| matches!(e, Event::Alarm(Alarm::DrainExpiredUnwell { .. }))));
    s.caught_up("lviv");
    assert_eq!(s.site_state("lviv"), "drained", "the site has no agents and gets no offers");
    s.advance(Millis::days(2));
    assert_eq!(
        s.site_state("lviv"),
        "drained",
        "the site stays drained until an operator lifts the drain"
    );
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "active");
}

#[test]
fn unreachable_site_is_not_returned_to_service() {
    let mut s = Scene::new();
    s.suspect("lviv");
    s.drain("lviv");
    s.apply_ok("olena", SiteCommand::CancelDrain { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "suspect");
    s.drain("lviv");
    s.advance(Millis::days(2));
    assert!(s.events.iter().any(|e| matches!(e, Event::Alarm(Alarm::DrainExpiredUnwell { .. }))));
    assert_eq!(s.site_state("lviv"), "drained", "the cordon stays");
    s.apply_ok("node-1", SiteCommand::Heard { site: site("lviv") });
    s.apply_ok("olena", SiteCommand::Return { site: site("lviv"), expected: None });
    assert_eq!(s.site_state("lviv"), "active");
}
