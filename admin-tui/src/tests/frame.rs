//! Tests of the frame around every view, of the palettes, and of narrow terminals.

use std::time::Duration;

use proto::api::v1 as api;
use ratatui::style::{Color, Modifier};

use super::overview::overview;
use super::screens::{APPEARANCE, VIEWS, events_message, opened};
use super::{SIZES, Session, sample};
use crate::components::theme::{Appearance, Theme, Tone};
use crate::data::views::View;
use crate::state::message::Message;

fn has_colour(session: &Session, tone: Tone) -> bool {
    let colour = session.model.appearance.colour(tone);
    session.buffer().content().iter().any(|cell| cell.fg == colour || cell.bg == colour)
}

#[test]
fn status_line_states_verdict_quorum_and_fault_tolerance() {
    let mut maintenance = sample::draining_snapshot();
    maintenance.cluster.as_mut().expect("a cluster").alarms.clear();
    for (snapshot, expected) in [
        (
            sample::healthy_snapshot(),
            ["● HEALTHY", "quorum 5/5", "leader kyiv-1", "quorum tolerates 1 site loss"],
        ),
        (
            sample::snapshot(),
            ["▲ DEGRADED", "quorum 3/5", "confirmed 0.2s", "tolerates 0 failures"],
        ),
        (sample::draining_snapshot(), ["▲ 1 WARNING", "Three sites", "olena", "read-only"]),
        (maintenance, ["▲ MAINTENANCE", "quorum 5/5", "10:00:00", "read-only"]),
    ] {
        let line = overview((130, 40), snapshot).line_containing(expected[0]);
        assert!(expected.iter().all(|field| line.contains(field)), "{line}");
    }
}

#[test]
fn tabs_are_clickable_and_count_open_alarms() {
    for size in SIZES {
        let mut answer = sample::snapshot();
        let mut session = overview(size, answer.clone());
        for (label, view) in [
            ("Alarms ✖1 ▲1", View::Alarms),
            ("5 Nodes", View::Nodes),
            ("1 Overview", View::Overview),
        ] {
            session.click(label);
            assert_eq!(*session.model.view(), view, "{}", session.text());
        }
        answer.cluster.as_mut().expect("a cluster").alarms[1].shelved_until_ms = Some(u64::MAX);
        session.deliver_snapshot(answer);
        assert!(session.shows("Alarms ▲1") && !session.shows("went down"), "{}", session.text());
    }
}

#[test]
fn tabs_scroll_to_the_active_one() {
    let mut session = overview((80, 24), sample::snapshot());
    assert!(session.line_containing("1 Overview").ends_with('›'), "{}", session.text());
    session.press("0");
    assert!(session.line_containing("0 Incidents").starts_with('‹'), "{}", session.text());
    session.press("S");
    session.click("T Resilience");
    assert_eq!(*session.model.view(), View::Resilience, "{}", session.text());
}

#[test]
fn red_appears_only_for_critical_states() {
    for (name, keys) in VIEWS {
        // A drain, a missed target, a long wait and a site loss that is over.
        let mut session = overview((200, 50), sample::draining_snapshot());
        session.deliver(events_message());
        session.press(keys);
        session.deliver_snapshot(sample::draining_snapshot());
        session.respond_with_series();
        assert!(
            has_colour(&session, Tone::Warning) && !has_colour(&session, Tone::Critical),
            "{name}: {}",
            session.text()
        );
        session.deliver_snapshot(sample::snapshot());
        assert!(has_colour(&session, Tone::Critical), "{name}: {}", session.text());
    }
}

#[test]
fn themes_keep_to_their_palettes() {
    let basic = Appearance { has_256_colours: false, ..APPEARANCE };
    // In the 256-colour palette, the lightest greys are the last entries.
    type IsAllowed = fn(Color, Color) -> bool;
    let checks: [(Appearance, IsAllowed); 3] = [
        (Appearance::new(Theme::Mono, true), |fg, bg| (fg, bg) == (Color::Reset, Color::Reset)),
        (basic, |fg, bg| !matches!(fg, Color::Indexed(_)) && !matches!(bg, Color::Indexed(_))),
        (Appearance::new(Theme::Light, true), |fg, bg| {
            !matches!((fg, bg), (Color::Indexed(231 | 250..), Color::Reset | Color::Indexed(250..)))
        }),
    ];
    for (appearance, is_allowed) in checks {
        for (name, keys) in VIEWS {
            let buffer = opened(keys, (120, 36), appearance).buffer();
            assert_eq!(
                buffer.content().iter().find(|cell| !is_allowed(cell.fg, cell.bg)),
                None,
                "{name}"
            );
        }
    }
}

#[test]
fn theme_can_be_changed_at_runtime() {
    let mut session = Session::with_sample();
    let dark = session.buffer()[(0, 0)].bg;
    session.press(":theme light<enter>");
    assert_ne!(session.buffer()[(0, 0)].bg, dark);
}

#[test]
fn stale_data_is_labelled_and_dimmed() {
    let mut session = Session::with_sample();
    session.press("2");
    let is_dim =
        |session: &Session| session.buffer()[session.find("Київ")].modifier.contains(Modifier::DIM);
    assert!(!is_dim(&session));
    let as_old = session.snapshot_message(sample::snapshot());
    session.wait(Duration::from_secs(12));
    session.deliver(as_old);
    assert!(
        session.shows("▲ STALE") && session.shows("confirmed 12s") && is_dim(&session),
        "{}",
        session.text()
    );
    let reason = || "127.0.0.1:7101: no response".into();
    session.deliver(Message::FeedDown { reason: reason(), access_denied: false });
    session.wait(Duration::from_secs(5));
    assert!(session.shows("NO RESPONSE for 5s"), "{}", session.text());
    session.deliver(Message::FeedDown { reason: reason(), access_denied: true });
    assert!(session.shows("READ ACCESS REVOKED"), "{}", session.text());
}

#[test]
fn times_and_home_sites_survive_narrow_terminals() {
    for size in [(40, 10), (80, 24)] {
        for (keys, time) in [("8", "09:50:00"), ("7", "57s"), ("4", "12m 40s")] {
            let session = opened(keys, size, APPEARANCE);
            assert!(session.line_containing("▌").contains(time), "{}", session.text());
        }
    }
    assert!(opened("4", (80, 24), APPEARANCE).shows("HOME"));
}

#[test]
fn wide_table_scrolls_sideways_instead_of_wrapping() {
    let mut session = overview((80, 24), sample::healthy_snapshot());
    session.press(":agent list<enter>");
    let gap = " ".repeat(90);
    let text = format!("AGENT{gap}QUEUES\nanna {gap}billing\nben  {gap}support\n");
    let number = session.model.page.in_flight.expect("a request");
    session.deliver(Message::PageText { number, text });
    assert_eq!(session.find("ben").1, session.find("anna").1 + 1, "{}", session.text());
    session.press(">>");
    assert_eq!(session.find("billing").0, session.find("QUEUES").0, "{}", session.text());
}

#[test]
fn every_view_draws_at_every_awkward_size() {
    let snapshots: [fn() -> api::FollowResponse; 3] =
        [sample::healthy_snapshot, sample::isolation_drill_snapshot, sample::no_quorum_snapshot];
    for snapshot in snapshots {
        for (_, keys) in VIEWS.into_iter().chain([("timeline", "t")]) {
            let mut session = overview((120, 36), snapshot());
            session.model.welcome = vec!["a".repeat(50); 3];
            session.press(keys);
            session.respond_with_series();
            for size in [
                (40, 10),
                (40, 60),
                (59, 16),
                (60, 16),
                (64, 21),
                (109, 33),
                (110, 16),
                (112, 31),
                (170, 19),
                (240, 70),
            ] {
                session.deliver(Message::Resized(size.0, size.1));
                assert_eq!(session.text().lines().count(), usize::from(size.1));
            }
        }
    }
}
