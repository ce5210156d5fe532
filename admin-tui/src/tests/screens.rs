//! Tests every view at four sizes, in ASCII and in each language, and the warnings that all views must show.

use std::time::Duration;

use proto::api::v1 as api;
use ratatui::style::Color;
use unicode_width::UnicodeWidthStr;

use super::outcomes::{FinishedCommand, finished_commands};
use super::{Session, operations, sample, terminals};
use crate::components::theme::{Appearance, Theme};
use crate::data::views::View;
use crate::state::message::{Effect, Message};

pub(super) const APPEARANCE: Appearance = Appearance::new(Theme::Default, true);

/// Each view and the keys that open it.
pub(super) const VIEWS: [(&str, &str); 16] = [
    ("overview", "1"),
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

/// Returns a session one minute after a site loss, in the view that `keys` open.
pub(super) fn opened(keys: &str, size: (u16, u16), appearance: Appearance) -> Session {
    let mut session = Session::new(appearance, size);
    session.deliver_snapshot(sample::snapshot());
    session.deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
    session.deliver(events_message());
    session.wait(Duration::ZERO);
    let request = session.effects.iter().find_map(|effect| match effect {
        Effect::ReadFailoverTimeline { number, .. } => Some(*number),
        _ => None,
    });
    let progress = Ok(Box::new(sample::loss_progress()));
    session.deliver(Message::Failover {
        number: request.expect("a request for the phases"),
        progress,
    });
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
    session.respond_with_series();
    session
}

pub(super) fn events_message() -> Message {
    Message::Events { to_ms: sample::NOW_MS, events: Ok(sample::recent_events()) }
}

#[test]
fn every_view_at_every_size() {
    for (name, keys) in VIEWS {
        for (terminal, language, appearance, size) in terminals() {
            let text = language.scope(|| opened(keys, size, appearance).text());
            assert!(appearance.unicode || text.is_ascii(), "{name}: {text}");
            insta::assert_snapshot!(format!("{name}-{terminal}"), text);
        }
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
                session.respond_with_series();
                session.text()
            });
            assert!(appearance.unicode || text.is_ascii(), "{text}");
            insta::assert_snapshot!(format!("{name}-{terminal}"), text);
        }
    }
}

#[test]
fn each_queue_shows_its_own_target() {
    let mut session = Session::new(APPEARANCE, (120, 36));
    let mut answer = sample::snapshot();
    let config = answer.queues[1].config.as_mut().expect("a configuration");
    config.target.as_mut().expect("a target").within_ms = 14_400_000;
    session.deliver_snapshot(answer);
    session.press("3");
    let text = session.text();
    let line = |queue: &str| text.lines().find(|line| line.contains(queue)).expect("a row");
    assert!(line("▌billing").contains(" 80/20 ") && line("support").contains(" 80/4h "), "{text}");
}

/// Returns a session showing a short agent list.
fn few_agents(size: (u16, u16)) -> Session {
    let mut session = Session::new(APPEARANCE, size);
    session.press("4");
    session.deliver_snapshot(api::FollowResponse {
        agents: sample::one_per_state(),
        ..sample::snapshot()
    });
    session.respond_with_series();
    session
}

#[test]
fn agent_too_long_in_state_is_flagged() {
    for size in [(40, 14), (80, 24)] {
        let text = few_agents(size).text();
        for (agent, activity, is_long) in [
            ("anna", "▲ talking  ", true),
            ("ben", "  talking  ", false),
            ("dana", "▲ ringing  ", true),
            ("ihor", "▲ wrap-up  ", true),
            ("marta", "  break: lunch  ", false),
        ] {
            let line =
                text.lines().find(|line| line.contains(&format!("{agent}  "))).expect("a row");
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
    let text = few_agents((130, 30)).text();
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
            assert_ne!(session.buffer()[(1, 2)].bg, Color::Reset, "{name}");
        }
    }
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
    assert!(session.shows("1 Overview"), "{}", session.text());
}
