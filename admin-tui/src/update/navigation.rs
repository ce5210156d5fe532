//! Navigation between views, within lists, and through the timeline.

use i18n::tr;

use super::subscription::node_sorted_columns;
use super::{incidents, read_history, read_view};
use crate::components::list::ListState;
use crate::data::incidents::snapshot_time;
use crate::data::time_series::SeriesKey;
use crate::data::views::{OverviewRow, View};
use crate::keymap::actions::{CursorMove, TimelineMove};
use crate::state::message::Effect;
use crate::state::model::Model;
use crate::view;

pub(super) fn go(model: &mut Model, view: View, effects: &mut Vec<Effect>) {
    unfreeze(model);
    model.open_top_level(view);
    // These lists start with the row that most needs attention.
    if matches!(
        model.view(),
        View::Alarms | View::Rebalance | View::Incidents | View::Resilience | View::Services
    ) {
        model.set_list_state(ListState { selected: None, selected_index: 0, ..model.list_state() });
    }
    read_view(model, effects);
}

pub(crate) fn open(model: &mut Model, view: View, effects: &mut Vec<Effect>) {
    unfreeze(model);
    model.open(view);
    read_view(model, effects);
}

/// Resumes live updates before a view change, since a frozen screen has data only for the old view.
fn unfreeze(model: &mut Model) {
    if model.frozen {
        model.toggle_freeze();
    }
}

pub(super) fn go_back(model: &mut Model, effects: &mut Vec<Effect>) {
    let mut place = model.list_state();
    if place.filter.is_empty() {
        return close_view(model, effects);
    }
    place.filter.clear();
    model.set_list_state(place);
}

/// Returns to the previous view, or to the overview if there is none.
pub(super) fn close_view(model: &mut Model, effects: &mut Vec<Effect>) {
    if model.breadcrumbs().len() > 1 {
        unfreeze(model);
        model.pop_view();
        read_view(model, effects);
    } else if *model.view() != View::Overview {
        go(model, View::Overview, effects);
    } else {
        // Reset the cursor to the queue that most needs attention.
        model.overview_cursor = None;
    }
}

pub(super) fn open_selected(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some((list, id)) = row_under_cursor(model) else { return reject_without_row(model) };
    if id.is_empty() {
        return open(model, list, effects);
    }
    match view::detail_view(model, &list, &id) {
        Some(view) => open(model, view, effects),
        None => model.say(tr!("console-no-details")),
    }
}

/// Returns the row under the cursor, including on the overview.
pub(super) fn row_under_cursor(model: &Model) -> Option<OverviewRow> {
    match model.view() {
        View::Overview => view::selected_row(model),
        list => model.selected().map(|id| (list.clone(), id)),
    }
}

pub(super) fn move_cursor(model: &mut Model, step: CursorMove) {
    if *model.view() == View::Overview {
        return move_overview_cursor(model, step);
    }
    // A list has a line of headings, and a text view has none.
    let headings = usize::from(model.view().is_list());
    let height = usize::from(view::list_area(model).height).saturating_sub(headings).max(1);
    let half = isize::try_from(height / 2).unwrap_or(1).max(1);
    let rows = match step {
        CursorMove::Rows(rows) => rows,
        CursorMove::HalfScreens(screens) => screens * half,
        CursorMove::First => isize::MIN,
        CursorMove::Last => isize::MAX,
    };
    let mut place = model.list_state();
    if let Some(listing) = view::listing(model, model.view(), &place) {
        place.move_by(rows, &listing, height);
    } else {
        let last = view::page_line_count(model).saturating_sub(height);
        model.page.scroll = model.page.scroll.saturating_add_signed(rows).min(last);
        return;
    }
    model.set_list_state(place);
}

/// Moves the cursor through the overview's panes.
fn move_overview_cursor(model: &mut Model, step: CursorMove) {
    let spots = view::selectable_rows(model);
    let Some(last) = spots.len().checked_sub(1) else { return };
    let chosen = view::selected_row(model);
    let at = spots.iter().position(|spot| Some(spot) == chosen.as_ref()).unwrap_or(0);
    let first_beside = |at: usize| spots.iter().position(|(list, _)| *list == spots[at].0);
    let to = match step {
        CursorMove::Rows(rows) => at.saturating_add_signed(rows).min(last),
        CursorMove::First => 0,
        CursorMove::Last => last,
        // Go to the next pane, wrapping around.
        CursorMove::HalfScreens(1..) => {
            let next = spots[at..].iter().position(|(list, _)| *list != spots[at].0);
            next.map_or(0, |rows| at + rows)
        }
        CursorMove::HalfScreens(_) => {
            let before = first_beside(at).unwrap_or(0).saturating_sub(1);
            first_beside(before).unwrap_or(0)
        }
    };
    model.overview_cursor = spots.get(to).cloned();
}

/// Sorts the open list by the next sortable column or, if `reverse` is set, reverses the order.
pub(super) fn sort(model: &mut Model, reverse: bool) {
    let place = model.list_state();
    let next = sortable_columns(model, &place).iter().find(|column| **column > place.sort_column);
    sort_by(model, if reverse { place.sort_column } else { next.copied().unwrap_or(0) });
}

/// Sorts by `column`, or reverses the order if it is already the sort column.
pub(super) fn sort_by(model: &mut Model, column: usize) {
    let mut place = model.list_state();
    let orders = sortable_columns(model, &place);
    // Column 0 is the default order, and is always available.
    if orders.is_empty() || column > 0 && !orders.contains(&column) {
        return model.refuse(tr!("console-column-not-sortable"));
    }
    place.descending = place.sort_column == column && !place.descending;
    place.sort_column = column;
    model.set_list_state(place);
}

/// Returns the sortable columns of the open list.
fn sortable_columns(model: &Model, list_state: &ListState) -> &'static [usize] {
    let own = || view::listing(model, model.view(), list_state).map(|list| list.sortable_columns);
    node_sorted_columns(model.view()).or_else(own).unwrap_or_default()
}

/// Opens the timeline at the current time, or at the selected event of an incident.
pub(super) fn open_timeline(model: &mut Model, effects: &mut Vec<Effect>) {
    let now_ms = model.now_ms();
    let span_ms = model.series.get(&SeriesKey::default()).live_span_ms(now_ms);
    // The chart's width is set once the view is open.
    model.timeline.open(now_ms, span_ms, 1);
    if let Some((View::Queues, queue)) = &model.overview_cursor {
        model.timeline.queue = Some(queue.clone());
    }
    if let Some(incident) = incidents::selected(model).cloned() {
        let at_ms = model.incidents.selected_event().map_or(incident.started_ms, snapshot_time);
        incidents::show_in_timeline(model, &incident, at_ms);
    }
    open(model, View::Timeline, effects);
}

pub(super) fn navigate_timeline(
    model: &mut Model,
    travel: TimelineMove,
    effects: &mut Vec<Effect>,
) {
    let now_ms = model.now_ms();
    match travel {
        TimelineMove::Cells(cells) => model.timeline.step(cells, now_ms),
        TimelineMove::ZoomOut => model.timeline.zoom(true, now_ms),
        TimelineMove::ZoomIn => model.timeline.zoom(false, now_ms),
        TimelineMove::ToggleContacts => model.timeline.toggle_contact_events(),
        TimelineMove::Queues(step) => model.timeline.queue = view::adjacent_queue(model, step),
        TimelineMove::There => {
            let at_ms = model.selected().and_then(|id| view::moment(model, &id));
            match at_ms {
                Some(at_ms) => model.timeline.go_to(at_ms, now_ms),
                None => return reject_without_row(model),
            }
        }
        TimelineMove::PreviousIncident => incidents::go_to_previous(model),
        TimelineMove::ReturnToPresent => return go(model, View::Overview, effects),
    }
    read_history(model, effects);
}

/// Rejects a key press that needs a selected row. If the selected row has disappeared, the cursor
/// moves to its replacement, but only the next key acts on it.
pub(super) fn reject_without_row(model: &mut Model) {
    let place = model.list_state();
    let has_rows = view::listing(model, model.view(), &place).is_none_or(|list| list.is_loaded());
    if !has_rows {
        return model.refuse(tr!("console-list-loading"));
    }
    if place.selected.is_none() {
        return model.refuse(tr!("console-no-row-selected"));
    }
    model.set_list_state(ListState { is_new: true, ..place });
    model.refuse(tr!("console-row-gone"));
}
