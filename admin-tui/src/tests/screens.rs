//! Tests every view at four sizes, in Unicode and ASCII, and the warnings that all views must show.

use std::time::Duration;

use i18n::{Language, localise_static, tr};
use proto::api::v1 as api;
use ratatui::style::{Color, Modifier};
use unicode_width::UnicodeWidthStr;

use super::outcomes::{FinishedCommand, finished_commands};
use super::{Session, operations, sample, terminals};
use crate::components::theme::{Appearance, Theme};
use crate::data::views::View;
use crate::state::message::Message;
use crate::view;

pub(super) const APPEARANCE: Appearance = Appearance { theme: Theme::Default, unicode: true };

/// Each view and the keys that open it.
const VIEWS: [(&str, &str); 16] = [
    ("wallboard", "1"),
    ("wall", "W"),
    ("sites", "2"),
    ("queues", "3"),
    ("contacts", "3<enter>"),
    ("agents", "4"),
    ("nodes", "5"),
    ("operations", "6"),
    ("alarms", "7"),
    ("audit", "8"),
    ("help", "?"),
    ("page", "2<enter>"),
    ("loss", "f"),
    ("outcome", "v"),
    // The outcome of the previous command.
    ("failure", "vv"),
    ("command-line", ":site "),
];

/// Finishes two commands, one rejected and one successful.
fn finish_commands(session: &mut Session) {
    for FinishedCommand { line, text, failure } in finished_commands() {
        let task = session.model.start_task(line.clone());
        let (text, failure) = (text.clone(), failure.clone());
        session.deliver(Message::TaskFinished { task, text, failure });
    }
}

fn opened(keys: &str, size: (u16, u16), appearance: Appearance) -> Session {
    let mut session = Session::new(appearance, size);
    session.deliver_snapshot(sample::snapshot());
    session.deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
    session.deliver(events_message());
    session.deliver(Message::Hours { to_ms: None, rows: Some(sample::service_levels()) });
    session.deliver(Message::WaitReason(Some(sample::wait_reason())));
    finish_commands(&mut session);
    session.press(keys);
    if let Some(number) = session.model.page.in_flight {
        session.deliver(match session.model.view() {
            View::Failover(_) => {
                Message::Failover { number, progress: Ok(Box::new(sample::loss_progress())) }
            }
            _ => Message::PageText { number, text: sample::site_details_text() },
        });
    }
    session.deliver_snapshot(match session.model.view() {
        View::Operations => operations::drill_snapshot(),
        _ => sample::snapshot(),
    });
    session
}

pub(super) fn screen(keys: &str, size: (u16, u16), appearance: Appearance) -> String {
    opened(keys, size, appearance).text()
}

pub(super) fn events_message() -> Message {
    Message::Events { number: 0, to_ms: sample::NOW_MS, events: Ok(sample::recent_events()) }
}

#[test]
fn every_view_at_every_size() {
    for (name, keys) in VIEWS {
        for (terminal, language, appearance, size) in terminals() {
            let text = language.scope(|| screen(keys, size, appearance));
            assert!(appearance.unicode || text.is_ascii(), "{name}: {text}");
            insta::assert_snapshot!(format!("{name}-{terminal}"), text);
        }
    }
}

#[test]
fn column_headers_are_not_truncated_in_any_language() {
    for (name, keys) in VIEWS.into_iter().chain([("timeline", "t")]) {
        for (terminal, language, appearance, size) in terminals() {
            language.scope(|| {
                let Session { model, .. } = opened(keys, size, appearance);
                let listing = view::listing(&model, model.view(), &model.list_state());
                for column in listing.map_or(&[][..], |listing| listing.columns) {
                    let heading = localise_static(column.name);
                    let width = usize::from(column.width);
                    assert!(heading.width() <= width, "{name}-{terminal}: {heading}");
                }
            });
        }
    }
}

#[test]
fn kpi_state_is_not_truncated_on_smallest_screen() {
    for language in Language::ALL {
        language.scope(|| {
            let mut session = Session::new(APPEARANCE, (40, 10));
            let mut answer = sample::snapshot();
            answer.cluster.as_mut().expect("a cluster").alarms.clear();
            session.deliver_snapshot(answer.clone());
            let text = session.text();
            // Without its metrics, a queue has no data.
            answer.queues.iter_mut().for_each(|queue| queue.metrics = None);
            session.deliver_snapshot(answer);
            let text = text + &session.text();
            let is_figure = |line: &&str| line.starts_with(['●', '▲', '✖', '○']);
            let figures: Vec<_> = text.lines().filter(is_figure).collect();
            assert_eq!(figures.len(), 12, "{text}");
            assert!(!figures.iter().any(|line| line.ends_with('…')), "{text}");
        });
    }
}

#[test]
fn why_there_is_nothing_to_see_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        let text = language.scope(|| {
            let mut session = Session::new(appearance, size);
            let reason = "kyiv:7400: no response before the timeout".into();
            session.deliver(Message::FeedDown { reason, access_denied: false });
            session.wait(Duration::from_secs(5));
            session.text()
        });
        assert!(appearance.unicode || text.is_ascii(), "{text}");
        assert!(!text.contains('…'), "{text}");
        insta::assert_snapshot!(format!("silence-{terminal}"), text);
    }
}

#[test]
fn drain_renders_at_every_size() {
    for (terminal, language, appearance, size) in terminals() {
        for (name, keys, answer) in [
            ("drain", "f", sample::draining_snapshot()),
            ("drain-operations", "6", operations::evacuation()),
        ] {
            let text = language.scope(|| {
                let mut session = Session::new(appearance, size);
                session.deliver_snapshot(answer.clone());
                session.press(keys);
                // The first dashboard snapshot had different rows.
                session.deliver_snapshot(answer);
                session.text()
            });
            assert!(appearance.unicode || text.is_ascii(), "{text}");
            insta::assert_snapshot!(format!("{name}-{terminal}"), text);
        }
    }
}

#[test]
fn light_theme_uses_no_light_text() {
    for (name, keys) in VIEWS.into_iter().chain([("timeline", "t")]) {
        let session = opened(keys, (130, 40), Appearance { theme: Theme::Light, unicode: true });
        for cell in session.buffer().content() {
            // White text must have a dark background.
            let is_dark = match cell.fg {
                Color::White => matches!(cell.bg, Color::Blue | Color::Red),
                letters => matches!(letters, Color::Reset | Color::Blue | Color::Red),
            };
            assert!(is_dark, "{name}: {cell:?}");
        }
    }
}

#[test]
fn theme_can_be_changed_at_runtime() {
    let mut session = Session::with_sample();
    let has_color = |session: &Session, color: Color| {
        session.buffer().content().iter().any(|cell| cell.fg == color)
    };
    assert!(has_color(&session, Color::Yellow));
    session.press(":theme light<enter>");
    assert!(
        !has_color(&session, Color::Yellow) && has_color(&session, Color::Red),
        "{}",
        session.text()
    );
}

#[test]
fn queue_alarm_shows_current_service_level_and_target() {
    for (size, expected) in [
        ((40, 10), "▲ billing: 61 % in 20s, target 80 %\n"),
        ((80, 24), "▲ billing: 61 % answered within 20s, target 80 %\n"),
    ] {
        let mut session = Session::new(APPEARANCE, size);
        session.deliver_snapshot(sample::snapshot());
        assert!(session.shows(expected), "{}", session.text());
    }
    // An interval that has just begun has too few contacts, so the previous one is included.
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    for (offered, level) in [(100, 90), (10, 53)] {
        let metrics = answer.queues[0].metrics.as_mut().expect("metrics");
        let (interval, previous) = (&mut metrics.interval, &mut metrics.previous);
        let interval = interval.as_mut().expect("counters");
        (interval.offered, interval.answered_in_target) = (offered, offered / 10 * 9);
        previous.as_mut().expect("counters").answered_in_target = 60;
        session.deliver_snapshot(answer.clone());
        let expected = format!("billing: {level} % answered within 20s");
        assert!(session.shows(&expected), "{}", session.text());
        // The queue list shows the same value.
        let text = session.text();
        let row = text.lines().find(|line| line.contains("  billing  ")).expect("a row");
        assert!(row.contains(&format!(" {level}.")), "{text}");
    }
    // Without metrics, only the alarm text is available.
    answer.queues[0].metrics = None;
    session.deliver_snapshot(answer);
    assert!(
        session.shows("queue billing is below its service level target of 80 %"),
        "{}",
        session.text()
    );
}

#[test]
fn shelved_alarms_are_counted() {
    let mut session = Session::with_sample();
    let mut answer = sample::snapshot();
    for alarm in &mut answer.cluster.as_mut().expect("a cluster").alarms {
        alarm.shelved_until_ms = Some(sample::NOW_MS + 600_000);
    }
    session.deliver_snapshot(answer);
    assert!(session.shows("no open alarms, 2 shelved  7"), "{}", session.text());
}

#[test]
fn worst_alarm_is_visible_on_smallest_screen() {
    let mut session = Session::new(APPEARANCE, (40, 10));
    session.deliver_snapshot(sample::snapshot());
    let line = |session: &Session, y| session.text().lines().nth(y).expect("a line").to_owned();
    // Below the header and breadcrumbs.
    assert!(line(&session, 2).starts_with("✖ site lviv is down: no"), "{}", session.text());
    assert!(!session.shows("● abandoned"), "healthy indicators come last: {}", session.text());
    session.press("7");
    assert!(line(&session, 3).contains("site lviv is down: no"), "{}", session.text());
}

#[test]
fn each_queue_shows_its_own_target() {
    let mut session = Session::new(APPEARANCE, (80, 24));
    let mut answer = sample::snapshot();
    let config = answer.queues[1].config.as_mut().expect("a configuration");
    config.target.as_mut().expect("a target").within_ms = 14_400_000;
    session.deliver_snapshot(answer);
    session.press("3");
    let text = session.text();
    let line = |queue: &str| text.lines().find(|line| line.contains(queue)).expect("a row");
    assert!(line("billing").contains(" 80/20 ") && line("support").contains(" 80/4h "), "{text}");
}

/// Returns a session showing a short agent list.
fn few_agents(size: (u16, u16)) -> Session {
    let mut session = Session::new(APPEARANCE, size);
    session.press("4");
    session.deliver_snapshot(api::FollowResponse {
        agents: sample::one_per_state(),
        ..sample::snapshot()
    });
    session
}

#[test]
fn agent_too_long_in_state_is_flagged() {
    for size in [(40, 10), (80, 24)] {
        let text = few_agents(size).text();
        for (agent, activity, is_long) in [
            ("anna", "▲ talking  ", true),
            ("ben", "  talking  ", false),
            ("dana", "▲ ringing  ", true),
            ("ihor", "▲ wrap-up  ", true),
            ("marta", "  break: lunch  ", false),
        ] {
            let line = text.lines().find(|line| line.contains(agent)).expect("a row");
            assert!(line.contains(activity), "{activity}: {line}");
            // The smallest screen has room for the duration but not the label.
            assert_eq!(line.contains("long"), is_long && size.0 > 40, "{line}");
        }
        assert!(text.contains("41m 10s"), "{text}");
    }
}

#[test]
fn long_state_flag_works_without_node_support() {
    let mut session = few_agents((80, 24));
    let screen_text = session.text();
    let untold = |agent| api::AgentStatus { long_from_ms: None, ..agent };
    let agents = sample::one_per_state().into_iter().map(untold).collect();
    session.deliver_snapshot(api::FollowResponse { agents, ..sample::snapshot() });
    assert_eq!(session.text(), screen_text);
}

#[test]
fn overflow_hint_covers_no_text() {
    let mut session = Session::new(APPEARANCE, (40, 10));
    session.deliver_snapshot(sample::snapshot());
    session.press("?");
    let text = session.text();
    let line = text.lines().find(|line| line.contains("more lines: j")).expect("a line");
    assert!(line.trim_start().starts_with(|c: char| c.is_ascii_digit()), "{text}");
}

#[test]
fn external_notice_stays_until_key_press() {
    let mut session = Session::with_sample();
    session.deliver(Message::Notice("Olena in Lviv answered".into()));
    assert!(session.shows("Olena in Lviv answered"));
    session.press("2");
    assert!(!session.shows("Olena in Lviv answered"));
}

#[test]
fn untrusted_text_cannot_break_layout() {
    let text = few_agents((120, 30)).text();
    assert!(!text.contains(['\u{1b}', '\u{202e}']), "{text}");
    let column = |id: &str| {
        let line = text.lines().find(|line| line.contains(id)).expect("a row");
        let at = line.find("billing").expect("the queue is shown");
        line[..at].width()
    };
    assert_eq!((column("anna"), column("anna")), (column("ben"), column("chen")));
}

#[test]
fn drill_banner_appears_in_every_view() {
    let answer = sample::isolation_drill_snapshot();
    for (name, keys) in VIEWS {
        for size in [(40, 10), (120, 30)] {
            let mut session = Session::new(APPEARANCE, size);
            session.press(keys);
            session.deliver_snapshot(answer.clone());
            let text = session.text();
            assert!(text.contains("DRILL 3: lviv: simulated failure"), "{name}: {text}");
            let cell = &session.buffer()[(1, 1)];
            assert_eq!((cell.bg, cell.modifier), (Color::Blue, Modifier::BOLD), "{name}");
        }
    }
}

#[test]
fn stale_data_is_labelled_and_dimmed() {
    let mut session = Session::with_sample();
    session.press("2");
    let dim = |session: &Session| {
        let text = session.text();
        let y = text.lines().position(|line| line.contains("dnipro")).expect("a row") as u16;
        session.buffer()[(2, y + 1)].modifier.contains(Modifier::DIM)
    };
    assert!(session.shows("0.2 s old") && !dim(&session));
    let as_old = session.snapshot_message(sample::snapshot());
    session.wait(Duration::from_secs(12));
    assert!(session.shows("12s old") && dim(&session), "{}", session.text());
    session.deliver(as_old);
    assert!(session.shows("12s old") && dim(&session), "{}", session.text());
    let mut answer = sample::snapshot();
    answer.freshness.as_mut().expect("freshness").leader = None;
    session.deliver_snapshot(answer);
    assert!(session.shows("NO QUORUM: showing node 2's data"), "{}", session.text());
    let why = || "127.0.0.1:7101: no response".into();
    session.deliver(Message::FeedDown { reason: why(), access_denied: false });
    session.wait(Duration::from_secs(5));
    assert!(session.shows("NO RESPONSE for 5s"), "{}", session.text());
    session.deliver(Message::FeedDown { reason: why(), access_denied: true });
    assert!(session.shows("READ ACCESS REVOKED"), "{}", session.text());
}

#[test]
fn unreachable_sites_are_not_shown_active_without_leader() {
    let mut answer = sample::draining_snapshot();
    answer.freshness.as_mut().expect("freshness").leader = None;
    let cluster = answer.cluster.as_mut().expect("a cluster");
    (cluster.sites[2].state, cluster.sites[2].drain) = (cluster.sites[0].state, None);
    for node in cluster.nodes.iter_mut().filter(|node| node.site != "kyiv") {
        node.heard_ms = Some(60_000);
    }
    for (terminal, language, appearance, size) in terminals() {
        language.scope(|| {
            let mut session = Session::new(appearance, size);
            session.deliver_snapshot(answer.clone());
            session.press("2");
            let text = session.text();
            for (site, state) in [("dnipro", "silent"), ("kyiv", "active"), ("lviv", "silent")] {
                let mut rows = text.lines().filter(|line| line.trim_start().starts_with(site));
                let is_shown =
                    rows.any(|row| row.contains(&format!(" {} ", localise_static(state))));
                assert!(is_shown, "{site} on {terminal}: {text}");
            }
        });
    }
    // The wallboard must not look healthy either, although there is no leader to raise alarms.
    answer.cluster.as_mut().expect("a cluster").alarms.clear();
    for language in Language::ALL {
        language.scope(|| {
            let mut session = Session::new(APPEARANCE, (80, 24));
            session.deliver_snapshot(answer.clone());
            let text = session.text();
            let why = tr!("console-alarms-no-leader");
            assert!(text.contains(why) && text.contains("✖"), "{text}");
            assert!(text.lines().nth(1).is_some_and(|line| !line.ends_with('…')), "{text}");
        });
    }
    let mut session = Session::new(APPEARANCE, (80, 24));
    session.deliver_snapshot(answer);
    let why = "NO QUORUM: showing node 2's data · 2 of 5 voters reachable, 3 required";
    assert!(session.shows(why) && session.shows("1 of 3"), "{}", session.text());
}

#[test]
fn colour_is_never_the_only_cue() {
    let mut session = Session::with_sample();
    session.deliver_snapshot(sample::draining_snapshot());
    session.press("2");
    let text = session.text();
    let y = text.lines().position(|line| line.contains("draining")).expect("a row");
    let line = text.lines().nth(y).expect("a row");
    assert!(line.contains("▲ draining"), "{line}");
    let x = line.chars().position(|c| c == '▲').expect("a symbol") as u16;
    // The selected row would have reversed colours.
    assert_eq!(session.buffer()[(x, y as u16)].fg, Color::Yellow);
}

#[test]
fn undersized_terminal_shows_warning_and_ignores_keys() {
    let mut session = Session::with_sample();
    session.deliver(Message::Resized(39, 9));
    assert!(session.shows("40x10"), "{}", session.text());
    session.effects.clear();
    session.press("2d:site drain lviv<enter>");
    assert!(session.effects.is_empty(), "{:?}", session.effects);
    // The size that `ssh -tt` requests when run from a script.
    session.deliver(Message::Resized(0, 0));
    session.deliver_snapshot(sample::snapshot());
    assert!(session.buffer().content().is_empty());
    session.deliver(Message::Resized(80, 24));
    assert!(session.shows("wallboard"), "{}", session.text());
}
