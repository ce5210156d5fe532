//! Mouse handling: selecting, opening and marking rows, and scrolling.

use std::time::Duration;

use crossterm::event::{KeyModifiers, MouseButton, MouseEvent, MouseEventKind};

use super::actions::Step;
use super::key::KeyPress;
use super::keys::{is_asked, press};
use super::list::{Place, column_at};
use super::marks;
use super::model::Model;
use super::navigation::{go, open, sort_by, walk};
use super::update::{Effect, read_history};
use super::view;
use super::views::View;

/// Rows per wheel step.
const WHEEL_ROWS: isize = 3;
/// Two clicks within this time are a double click.
const DOUBLE_CLICK_WINDOW: Duration = Duration::from_millis(400);

/// A mouse action.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Pointed {
    /// A click at this column and line.
    Click(u16, u16),
    /// Ctrl-click: marks the row on this line.
    Mark(u16),
    /// Alt-click: marks the range up to the row on this line.
    MarkRange(u16),
    /// Scrolls down by this many rows, or up if negative.
    Wheel(isize),
}

impl Pointed {
    /// Converts a terminal event. Returns `None` for events that the console does not use.
    pub(crate) fn of(event: &MouseEvent) -> Option<Self> {
        let has = |key| event.modifiers.contains(key);
        match event.kind {
            MouseEventKind::Down(MouseButton::Left) if has(KeyModifiers::CONTROL) => {
                Some(Self::Mark(event.row))
            }
            MouseEventKind::Down(MouseButton::Left) if has(KeyModifiers::ALT) => {
                Some(Self::MarkRange(event.row))
            }
            MouseEventKind::Down(MouseButton::Left) => Some(Self::Click(event.column, event.row)),
            MouseEventKind::ScrollDown => Some(Self::Wheel(WHEEL_ROWS)),
            MouseEventKind::ScrollUp => Some(Self::Wheel(-WHEEL_ROWS)),
            _ => None,
        }
    }
}

/// Handles a mouse action. The mouse is ignored while the operator is typing.
pub(super) fn point(model: &mut Model, pointed: Pointed, effects: &mut Vec<Effect>) {
    if view::is_too_small(model.size) || model.entry.is_some() {
        return;
    }
    match pointed {
        // Scroll the plan, which can be longer than its window.
        Pointed::Wheel(rows) if is_asked(model) => {
            let key = if rows > 0 { KeyPress::Down } else { KeyPress::Up };
            (0..rows.abs()).for_each(|_| press(model, key, effects));
        }
        Pointed::Wheel(rows) => walk(model, Step::Rows(rows)),
        // Only keys can answer a prompt.
        _ if is_asked(model) => {}
        Pointed::Mark(_) | Pointed::MarkRange(_) if *model.view() != View::Agents => {}
        Pointed::Mark(y) => {
            if select_row(model, y).is_some() {
                marks::mark(model);
            }
        }
        Pointed::MarkRange(y) => {
            if select_row(model, y).is_some() {
                marks::mark_range(model);
            }
        }
        // The second click of a double click was meant for the previous view.
        Pointed::Click(..) if model.now.saturating_sub(model.arrived) < DOUBLE_CLICK_WINDOW => {}
        Pointed::Click(x, y) if *model.view() == View::Wallboard => {
            match view::list_at(model, x, y) {
                // Events have no list of their own, so open the object that the event concerns.
                Some((View::Wallboard, row)) => {
                    let object = row.and_then(|id| view::closer(model, &View::Wallboard, &id));
                    if let Some(object) = object {
                        open(model, object, effects);
                    }
                }
                Some((view, selected)) => {
                    go(model, view, effects);
                    model.set_list_state(Place { selected, is_new: true, ..model.place() });
                }
                None => {}
            }
        }
        Pointed::Click(x, y) if *model.view() == View::Timeline => {
            match view::cell_at(model.size, x, y) {
                Some(cell) => {
                    let now_ms = model.now_ms();
                    model.timeline.go_to_cell(cell, now_ms);
                    read_history(model, effects);
                }
                None => click_row(model, (x, y), effects),
            }
        }
        Pointed::Click(x, y) => click_row(model, (x, y), effects),
    }
}

/// Selects the clicked row, or opens it if already selected. A click on a heading sorts by that
/// column.
fn click_row(model: &mut Model, (x, y): (u16, u16), effects: &mut Vec<Effect>) {
    let area = view::list_area(model);
    if y == area.y {
        let listing = view::listing(model, model.view(), &model.place());
        let column = listing.and_then(|listing| column_at(&listing, area.width, x));
        if let Some(column) = column {
            sort_by(model, column);
        }
    } else if select_row(model, y) == Some(true) {
        press(model, KeyPress::Enter, effects);
    }
}

/// Selects the row on line `y` and returns whether it was already selected, or `None` if there is
/// no row.
fn select_row(model: &mut Model, y: u16) -> Option<bool> {
    let mut place = model.place();
    let listing = view::listing(model, model.view(), &place)?;
    // The headings take the first line.
    let area = view::list_area(model);
    let line = y.checked_sub(area.y + 1)?;
    let at = place.top + usize::from(line);
    if at >= listing.total || y >= area.y + area.height {
        return None;
    }
    let was_selected = at == place.at && place.is_selection_loaded(&listing);
    let height = usize::from(area.height).saturating_sub(1);
    place.move_by(at as isize - place.at as isize, &listing, height);
    drop(listing);
    model.set_list_state(place);
    Some(was_selected)
}
