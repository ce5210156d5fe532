//! Tests for mouse input and copying.

use std::io;
use std::time::Duration;

use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};
use proto::api::v1::AgentOrder;
use proto::api::v1::follow_request::Rows;
use proto::stored::v1 as stored;
use vt100::MouseProtocolMode;

use super::screens::APPEARANCE;
use super::{Session, sample};
use crate::data::views::View;
use crate::state::message::{Effect, Message, MouseAction};
use crate::state::model::PromptAnswer;
use crate::terminal::screen::Screen;
use crate::view;

impl Session {
    fn turn_wheel(&mut self, rows: isize) {
        self.deliver(Message::Mouse(MouseAction::Wheel(rows)));
    }
}

#[test]
fn first_click_selects_row_and_second_opens_it() {
    let mut session = Session::with_sample();
    session.press("2");
    session.click("Львів");
    assert_eq!(session.model.selected().as_deref(), Some("lviv"));
    // Clicking a column heading sorts the list.
    session.click("SITE");
    assert_eq!(
        (session.model.selected().as_deref(), session.model.breadcrumbs().len()),
        (Some("lviv"), 1)
    );
    session.click("SITE");
    session.click("Львів");
    assert_eq!(session.model.breadcrumbs().len(), 2, "the item is open");
    session.press("<esc>");
    session.turn_wheel(-3);
    assert_eq!(session.model.selected().as_deref(), Some("dnipro"), "{}", session.text());
}

#[test]
fn clicking_heading_sorts_list() {
    let mut session = Session::new(APPEARANCE, (130, 36));
    session.deliver_snapshot(sample::snapshot());
    let click_heading = |session: &mut Session, name: &str| {
        session.now += Duration::from_secs(1);
        let text = session.text();
        let (y, line) =
            (0..).zip(text.lines()).find(|(_, line)| line.contains(name)).expect("a heading");
        let before = line.split(name).next().expect("a part");
        let x = u16::try_from(before.chars().count()).expect("a column");
        session.deliver(Message::Mouse(MouseAction::Click(x, y)));
    };
    session.press("3");
    let queues = |session: &Session| {
        let listing = view::listing(&session.model, &View::Queues, &session.model.list_state());
        listing.expect("a list").ids
    };
    click_heading(&mut session, "WAITING");
    assert_eq!(queues(&session), ["support", "vip", "billing"]);
    click_heading(&mut session, "WAITING");
    assert_eq!(queues(&session), ["billing", "vip", "support"]);
    // Agents are sorted by the node.
    session.press("4");
    let mut answer = sample::snapshot();
    let today = Some(stored::AgentCounters { rona: 37, ..stored::AgentCounters::default() });
    let metrics = stored::AgentMetrics { today, ..stored::AgentMetrics::default() };
    answer.agents[0].metrics = Some(metrics);
    session.deliver_snapshot(answer);
    let text = session.text();
    // Numbers are right-aligned with their headings.
    let end = |row: &str, what: &str| {
        let line = text.lines().find(|line| line.contains(row)).expect("a line");
        let before = line.split(what).next().expect("a part");
        before.chars().count() + what.len()
    };
    assert_eq!(end("MISSED", "MISSED"), end("anna  ", "37"), "{text}");
    click_heading(&mut session, "MISSED");
    let Some(Rows::Agents(agents)) = &session.model.last_subscription.rows else { panic!() };
    assert_eq!(agents.newer_order(), AgentOrder::LetRing);
    assert_eq!(
        agents.order(),
        AgentOrder::Presence,
        "the order is compatible with nodes of earlier releases"
    );
}

#[test]
fn lists_sort_by_every_sortable_column() {
    // The unsortable columns of each view.
    for (key, names) in [
        ("2", "LEADER RTT LAG"),
        ("3", ""),
        ("4", "HOME "),
        ("5", ""),
        ("6", ""),
        ("7", ""),
        ("8", ""),
    ] {
        let mut session = Session::new(APPEARANCE, (200, 50));
        session.deliver_snapshot(sample::snapshot());
        session.deliver(Message::AuditLog { number: 0, entries: Ok(vec![sample::audit_entry()]) });
        session.press(key);
        session.deliver_snapshot(sample::snapshot());
        let listing =
            view::listing(&session.model, session.model.view(), &session.model.list_state());
        let listing = listing.expect("a list");
        // The first column is the default order.
        let others = (1..).zip(&listing.columns[1..]);
        let others = others.filter(|(at, _)| !listing.sortable_columns.contains(at));
        let others: Vec<_> = others.map(|(_, column)| column.name).collect();
        assert_eq!(others.join(" "), names, "{key}");
    }
}

#[test]
fn clicking_overview_pane_opens_its_view() {
    let mut session = Session::with_sample();
    session.click("Service level");
    assert_eq!(*session.model.view(), View::Overview);
    session.click("support");
    assert_eq!(*session.model.view(), View::Queues);
    assert_eq!(session.model.selected().as_deref(), Some("support"));
    let (x, y) = session.find("vip");
    session.deliver(Message::Mouse(MouseAction::Click(x, y)));
    assert_eq!(session.model.selected().as_deref(), Some("support"), "a double click");
    for (needle, view, row) in [
        ("dnipro-5", View::Sites, Some("dnipro")),
        ("went down", View::Alarms, Some("site-lost:lviv")),
        ("28 talking", View::Agents, None),
    ] {
        session.press("1");
        session.click(needle);
        assert_eq!((session.model.view(), session.model.selected().as_deref()), (&view, row));
    }
}

#[test]
fn mouse_cannot_answer_prompts() {
    let mut session = Session::with_sample();
    session.elevate();
    session.press("2d");
    session.deliver(Message::Prompt(sample::drain_prompt(1, PromptAnswer::YesOrNo)));
    session.effects.clear();
    for y in 0..30 {
        session.deliver(Message::Mouse(MouseAction::Click(10, y)));
    }
    assert!(session.effects.is_empty() && session.shows("plan: drain"), "{:?}", session.effects);
}

#[test]
fn row_id_is_copied_verbatim() {
    let mut session = Session::with_sample();
    session.press("4y");
    let copied = session.effects.iter().find_map(|effect| match effect {
        Effect::Copy(text) => Some(text.as_str()),
        _ => None,
    });
    assert_eq!(copied, None, "no rows yet");
    session.deliver_snapshot(sample::snapshot());
    session.press("y");
    assert!(matches!(session.effects.last(), Some(Effect::Copy(text)) if text == "anna"));
    session.press("P");
    assert!(matches!(session.effects.last(), Some(Effect::CaptureMouse(false))));
}

#[test]
fn repeated_copy_cycles_through_fields_without_symbols() {
    let mut session = Session::with_sample();
    session.press("4");
    session.deliver_snapshot(sample::snapshot());
    let mut copied = |keys: &str| {
        session.press(keys);
        match session.effects.last() {
            Some(Effect::Copy(text)) => text.clone(),
            other => panic!("{other:?}"),
        }
    };
    let fields = ["anna", "Анна Шевченко", "kyiv", "talking"];
    assert_eq!(fields.map(|_| copied("y")), fields);
    // Any other key restarts the cycle at the first field.
    assert_eq!(copied("jky"), "anna");
}

/// Returns the bytes that `action` writes to the terminal.
fn capture_output(action: impl FnOnce(&mut Screen<&mut Vec<u8>>) -> io::Result<()>) -> Vec<u8> {
    let mut bytes = Vec::new();
    action(&mut Screen::new(&mut bytes, (80, 24))).expect("the operation is infallible");
    bytes
}

#[test]
fn mouse_capture_is_enabled_and_released() {
    let mut terminal = vt100::Parser::default();
    let mut mode = |bytes: Vec<u8>| {
        terminal.process(&bytes);
        terminal.screen().mouse_protocol_mode()
    };
    let taken = MouseProtocolMode::PressRelease;
    assert_eq!(mode(capture_output(|screen| screen.open())), taken);
    assert_eq!(
        mode(capture_output(|screen| screen.set_mouse_capture(false))),
        MouseProtocolMode::None
    );
    assert_eq!(mode(capture_output(|screen| screen.set_mouse_capture(true))), taken);
    assert_eq!(mode(capture_output(|screen| screen.close())), MouseProtocolMode::None);
}

#[test]
fn copy_emits_only_osc52_sequence() {
    assert_eq!(capture_output(|screen| screen.copy("anna")), b"\x1b]52;c;YW5uYQ==\x07");
}

#[test]
fn only_left_button_and_wheel_are_handled() {
    let pointed = |kind| {
        MouseAction::of(&MouseEvent { kind, column: 4, row: 7, modifiers: KeyModifiers::NONE })
    };
    let click = pointed(MouseEventKind::Down(MouseButton::Left));
    assert_eq!(click, Some(MouseAction::Click(4, 7)));
    assert!(matches!(pointed(MouseEventKind::ScrollDown), Some(MouseAction::Wheel(1..))));
    assert!(matches!(pointed(MouseEventKind::ScrollUp), Some(MouseAction::Wheel(..0))));
    assert_eq!(pointed(MouseEventKind::Down(MouseButton::Right)), None);
    let with = |modifiers| {
        let kind = MouseEventKind::Down(MouseButton::Left);
        MouseAction::of(&MouseEvent { kind, column: 4, row: 7, modifiers })
    };
    assert_eq!(with(KeyModifiers::CONTROL), Some(MouseAction::Mark(7)));
    assert_eq!(with(KeyModifiers::ALT), Some(MouseAction::MarkRange(7)));
}
