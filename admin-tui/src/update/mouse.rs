//! Mouse handling: selecting, opening and marking rows, and scrolling.

use std::time::Duration;

use super::key_handling::{is_prompt_visible, on_key};
use super::navigation::{go, move_cursor, open, sort_by};
use super::{marks, read_history};
use crate::components::key::KeyPress;
use crate::components::layout;
use crate::components::list::{ListState, column_at};
use crate::data::views::View;
use crate::keymap::actions::CursorMove;
use crate::state::message::{Effect, MouseAction};
use crate::state::model::Model;
use crate::view;

/// Two clicks within this time are a double click.
const DOUBLE_CLICK_WINDOW: Duration = Duration::from_millis(400);

/// Handles a mouse action. The mouse is ignored while the operator is typing.
pub(super) fn on_mouse(model: &mut Model, action: MouseAction, effects: &mut Vec<Effect>) {
    if layout::is_too_small(model.size) || model.input.is_some() {
        return;
    }
    match action {
        // Scroll the plan, which can be longer than its window.
        MouseAction::Wheel(rows) if is_prompt_visible(model) => {
            let key = if rows > 0 { KeyPress::Down } else { KeyPress::Up };
            (0..rows.abs()).for_each(|_| on_key(model, key, effects));
        }
        MouseAction::Wheel(rows) => move_cursor(model, CursorMove::Rows(rows)),
        // Only keys can answer a prompt.
        _ if is_prompt_visible(model) => {}
        MouseAction::Mark(_) | MouseAction::MarkRange(_) if *model.view() != View::Agents => {}
        MouseAction::Mark(y) => {
            if select_row(model, y).is_some() {
                marks::toggle_mark(model);
            }
        }
        MouseAction::MarkRange(y) => {
            if select_row(model, y).is_some() {
                marks::mark_range(model);
            }
        }
        MouseAction::Click(x, view::TAB_BAR_ROW) => {
            if let Some(tab) = view::tab_at(model, x) {
                go(model, tab, effects);
            }
        }
        // The second click of a double click was meant for the previous view.
        MouseAction::Click(..)
            if model.now.saturating_sub(model.view_opened_at) < DOUBLE_CLICK_WINDOW => {}
        MouseAction::Click(x, y) if *model.view() == View::Overview => {
            match view::list_at(model, x, y) {
                // Events have no list of their own, so open the object that the event concerns.
                Some((View::Overview, row)) => {
                    let object = row.and_then(|id| view::detail_view(model, &View::Overview, &id));
                    if let Some(object) = object {
                        open(model, object, effects);
                    }
                }
                Some((View::Help, row)) => model.overview_cursor = row.map(|id| (View::Help, id)),
                Some((view, selected)) => {
                    go(model, view, effects);
                    model.set_list_state(ListState {
                        selected,
                        is_new: true,
                        ..model.list_state()
                    });
                }
                None => {}
            }
        }
        MouseAction::Click(x, y) if *model.view() == View::Timeline => {
            match view::cell_at(model, x, y) {
                Some(cell) => {
                    let now_ms = model.now_ms();
                    model.timeline.go_to_cell(cell, now_ms);
                    read_history(model, effects);
                }
                None => match view::list_at(model, x, y) {
                    Some((View::Queues, queue)) => model.timeline.queue = queue,
                    _ => click_row(model, (x, y), effects),
                },
            }
        }
        MouseAction::Click(x, y) if *model.view() == View::Incidents => {
            click_row(model, view::incident_list_position(model, (x, y)), effects)
        }
        MouseAction::Click(x, y) => click_row(model, (x, y), effects),
    }
}

/// Selects the clicked row, or opens it if already selected. A click on a heading sorts by that
/// column.
fn click_row(model: &mut Model, (x, y): (u16, u16), effects: &mut Vec<Effect>) {
    let area = view::list_area(model);
    let Some(x) = x.checked_sub(area.x).filter(|x| *x < area.width) else { return };
    if y == area.y {
        let listing = view::listing(model, model.view(), &model.list_state());
        let column = listing.and_then(|listing| column_at(&listing, area.width, x));
        if let Some(column) = column {
            sort_by(model, column);
        }
    } else if select_row(model, y) == Some(true) {
        on_key(model, KeyPress::Enter, effects);
    }
}

/// Selects the row on line `y` and returns whether it was already selected, or `None` if there is
/// no row.
fn select_row(model: &mut Model, y: u16) -> Option<bool> {
    let mut place = model.list_state();
    let listing = view::listing(model, model.view(), &place)?;
    // The headings take the first line.
    let area = view::list_area(model);
    let line = y.checked_sub(area.y + 1)?;
    let at = place.top + usize::from(line);
    if at >= listing.total || y >= area.y + area.height {
        return None;
    }
    let was_selected = at == place.selected_index && place.is_selection_loaded(&listing);
    let height = usize::from(area.height).saturating_sub(1);
    place.move_by(at as isize - place.selected_index as isize, &listing, height);
    drop(listing);
    model.set_list_state(place);
    Some(was_selected)
}
