//! Tests for the actions of detail views, and for the contextual help.

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::state::message::Effect;

/// Returns the command lines that `keys` start in a session with write access.
fn started_by(keys: &str) -> Vec<String> {
    let mut session = Session::with_sample();
    session.elevate();
    for key in keys.split('|') {
        session.press(key);
        session.deliver_snapshot(sample::snapshot());
    }
    let line = |effect: &Effect| match effect {
        Effect::Run { line, .. } => Some(line.join(" ")),
        _ => None,
    };
    session.effects.iter().filter_map(line).collect()
}

#[test]
fn detail_views_have_the_actions_of_their_rows() {
    for (keys, line) in [
        ("2j<enter>|d", "site drain kyiv"),
        (":node show 3<enter>|p", "node promote 3"),
        (":agent show anna<enter>|n", "agent not-ready anna"),
        ("3<enter>|o", "queue reopen billing"),
        (":contact show c-1<enter>|x", "contact remove c-1"),
        (":audit list --request 0123456789abcdef<enter>|u", "audit undo 0123456789abcdef"),
        ("f|r", "site return lviv"),
    ] {
        assert_eq!(started_by(keys), [line], "{keys}");
    }
}

#[test]
fn restart_check_needs_no_write_access() {
    let mut session = Session::with_sample();
    session.press("5s");
    assert!(
        session
            .effects
            .iter()
            .any(|effect| matches!(effect, Effect::Run { line, .. } if line == &["node", "wait"]))
    );
}

#[test]
fn help_is_brief_until_expanded() {
    for tab in "123456780t".chars() {
        let mut session = Session::new(APPEARANCE, (80, 24));
        session.deliver_snapshot(sample::healthy_snapshot());
        session.press(&format!("{tab}?"));
        let brief = crate::view::page_line_count(&session.model);
        assert!(brief <= 38, "{tab}: {brief} lines");
        session.press("?");
        assert!(crate::view::page_line_count(&session.model) > 100, "{tab}");
    }
}

#[test]
fn alarms_open_on_the_worst_alarm() {
    let mut session = Session::with_sample();
    session.press("7");
    let worst = session.model.selected();
    session.press("j");
    assert_ne!(session.model.selected(), worst);
    session.press("17");
    assert_eq!(session.model.selected(), worst);
}
