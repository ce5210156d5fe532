//! Tests that alarms are actionable and KPIs stay accurate during site outages, queue closures and
//! loss of contact with the nodes.

use proto::api::v1 as api;
use proto::stored::v1 as stored;
use stored::site_state::{Drained, Lost, State};

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::state::message::{Effect, Message};

#[test]
fn alarm_shows_meaning_action_and_owner() {
    let mut session = Session::with_sample();
    session.press("7");
    for phrase in [
        "All nodes at the site are unreachable. Callers keep their queue positions",
        " d  site show lviv",
        " a  petro, 50s ago: the carrier looks for the break",
    ] {
        assert!(session.shows(phrase), "{phrase}: {}", session.text());
    }
    session.press("j");
    for phrase in ["The service level is below target", " a  not acknowledged"] {
        assert!(session.shows(phrase), "{phrase}: {}", session.text());
    }
    // No agent of the queue is on a break, so the operator must choose others to move in.
    let mut answer = sample::snapshot();
    answer.queues[0].agents.as_mut().expect("counts").not_ready = 0;
    session.deliver_snapshot(answer);
    session.press("d");
    assert!(session.shows(":agent move --to billing --for 1h"), "{}", session.text());
}

#[test]
fn selected_overview_alarm_shows_action_and_meaning() {
    let mut session = Session::with_sample();
    for (keys, advice) in [
        ("g", "d site show lviv  All nodes at the site are unreachable. Callers"),
        ("j", "d agent ready --queue billing --presence not-ready  The service level"),
    ] {
        assert!(!session.shows(advice), "{}", session.text());
        session.press(keys);
        assert!(session.shows(advice), "{}", session.text());
    }
    session.press("d");
    let plan = "Overview › agent ready --queue billing --presence not-ready --dry-run";
    assert!(session.shows(plan), "{}", session.text());
    session.press("<esc>");
    assert!(session.shows("d agent ready"), "the cursor has not moved: {}", session.text());
    session.press("<esc>");
    assert!(!session.shows("d agent ready"), "{}", session.text());
}

#[test]
fn drilled_site_alarm_points_to_drill() {
    let mut session = Session::with_sample();
    session.press("7");
    session.deliver_snapshot(sample::isolation_drill_snapshot());
    for phrase in ["The site is down for a drill.", " d  drill show 3"] {
        assert!(session.shows(phrase), "{phrase}: {}", session.text());
    }
    let mut over = sample::isolation_drill_snapshot();
    let drill = over.cluster.as_mut().and_then(|cluster| cluster.drill.as_mut());
    drill.expect("a drill").until_ms = sample::NOW_MS;
    session.deliver_snapshot(over);
    assert!(session.shows(" d  site show lviv"), "{}", session.text());
}

#[test]
fn alarms_are_usable_on_smallest_screen() {
    let mut session = Session::new(APPEARANCE, (40, 10));
    session.deliver_snapshot(sample::snapshot());
    session.press("7");
    for phrase in ["✖ crit   site lviv is", " d  site show lviv", " a  petro, 50s ago: the carrier"]
    {
        assert!(session.shows(phrase), "{phrase}: {}", session.text());
    }
    session.press("a");
    let acknowledges =
        |effect: &Effect| matches!(effect, Effect::Run { line, .. } if line[1] == "acknowledge");
    assert!(session.effects.iter().any(acknowledges), "{:?}", session.effects);
}

#[test]
fn long_meaning_leaves_room_for_action_and_owner() {
    let mut answer = sample::snapshot();
    let alarms = &mut answer.cluster.as_mut().expect("a cluster").alarms;
    let lost =
        alarms.iter_mut().find(|alarm| alarm.id == "site-lost:lviv").expect("a valid alarm ID");
    lost.id = "island:lviv".into();
    let mut session = Session::new(APPEARANCE, (40, 30));
    session.deliver_snapshot(answer);
    session.press("7");
    for phrase in ["The site is partitioned", " d  site show lviv", " a  petro, 50s ago"] {
        assert!(session.shows(phrase), "{phrase}: {}", session.text());
    }
}

#[test]
fn relocated_agents_of_lost_site_are_not_unreachable() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    session.deliver_snapshot(answer.clone());
    assert!(session.shows("20 agents are unreachable"), "{}", session.text());
    let sites = &mut answer.cluster.as_mut().expect("a cluster").sites;
    sites[2].agents = Some(api::AgentCounts::default());
    session.deliver_snapshot(answer);
    let phrase = "lviv went down 57s ago: routing has failed over to dnipro, kyiv";
    assert!(
        session.shows(phrase) && !session.shows("agents are unreachable"),
        "{}",
        session.text()
    );
}

#[test]
fn planned_shutdown_is_not_critical() {
    let mut answer = sample::draining_snapshot();
    let lviv = &mut answer.cluster.as_mut().expect("a cluster").sites[2];
    lviv.state = Some(stored::SiteState { state: Some(State::Lost(Lost {})) });
    for (engaged, state) in [(0, "▲ lost"), (3, "✖ lost")] {
        answer.cluster.as_mut().expect("a cluster").sites[2].engaged = engaged;
        let mut session = Session::new(APPEARANCE, (80, 24));
        session.deliver_snapshot(answer.clone());
        assert!(session.shows(state), "{state}: {}", session.text());
    }
}

#[test]
fn out_of_service_agents_are_excluded_from_occupancy() {
    let mut answer = sample::healthy_snapshot();
    let lviv = &mut answer.cluster.as_mut().expect("a cluster").sites[2];
    lviv.state = Some(stored::SiteState { state: Some(State::Drained(Drained {})) });
    let counts = lviv.agents.as_mut().expect("counts");
    (counts.free, counts.out_of_service) = (0, 19);
    // Nodes of earlier releases report no agent time, so the agents are counted: 35 of 37 are busy.
    answer
        .cluster
        .as_mut()
        .expect("a cluster")
        .sites
        .iter_mut()
        .for_each(|site| site.rolling = None);
    let mut session = Session::new(APPEARANCE, (120, 24));
    session.deliver_snapshot(answer);
    assert!(session.shows("│ 95% ") && session.shows("19 out of service"), "{}", session.text());
}

#[test]
fn closed_queue_shows_reopening_time_and_treatment() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::healthy_snapshot();
    let vip = &mut answer.queues[2];
    (vip.open, vip.waiting, vip.closed_until_ms) = (false, 0, Some(sample::NOW_MS + 8 * 3_600_000));
    // Opening hours close a second queue for days.
    (answer.queues[1].open, answer.queues[1].opens_ms) =
        (false, Some(sample::NOW_MS + 50 * 3_600_000));
    session.deliver_snapshot(answer.clone());
    session.press("jj");
    assert!(session.shows("vip is closed: new contacts are REJECTED"), "{}", session.text());
    for keys in ["1", "3"] {
        session.press(keys);
        assert!(
            session.line_containing("vip  ").contains("closed until 18:00"),
            "{}",
            session.text()
        );
        assert!(
            session.line_containing("support  ").contains("closed until 2027-02-03"),
            "{}",
            session.text()
        );
    }
    session.press("6");
    session.deliver_snapshot(answer);
    assert!(
        session.line_containing("vip  ").contains("takes no new contacts"),
        "{}",
        session.text()
    );
    session.press("c");
    assert!(session.shows("queue reopen vip --dry-run"), "{}", session.text());
}

#[test]
fn nothing_is_shown_as_healthy_while_disconnected() {
    for size in [(40, 10), (80, 24), (200, 50)] {
        let mut session = Session::new(APPEARANCE, size);
        session.deliver_snapshot(sample::healthy_snapshot());
        assert!(session.shows("● HEALTHY") && session.shows("91%"), "{}", session.text());
        let reason = "kyiv:7400: no response before the timeout".into();
        session.deliver(Message::FeedDown { reason, access_denied: false });
        assert!(session.shows("✖ NO RESPONSE") && !session.shows("●"), "{}", session.text());
        assert!(!session.shows("5/5") && !session.shows("3/3"), "{}", session.text());
        session.press("7");
        assert!(session.shows("alarm status is unknown"), "{}", session.text());
    }
}
