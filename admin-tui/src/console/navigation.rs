//! Navigation between views, within lists, and through the timeline.

use language::tr;

use super::actions::{Step, Travel};
use super::list::Place;
use super::model::Model;
use super::subscription::node_sorted_columns;
use super::update::{Effect, read_history, read_view};
use super::view;
use super::views::{View, WallboardRow};

pub(super) fn go(model: &mut Model, view: View, effects: &mut Vec<Effect>) {
    unfreeze(model);
    model.go(view);
    read_view(model, effects);
}

pub(super) fn open(model: &mut Model, view: View, effects: &mut Vec<Effect>) {
    unfreeze(model);
    model.open(view);
    read_view(model, effects);
}

/// Unfreezes before a view change, since a frozen screen has data only for the old view.
fn unfreeze(model: &mut Model) {
    if model.frozen {
        model.freeze();
    }
}

pub(super) fn back(model: &mut Model, effects: &mut Vec<Effect>) {
    let mut place = model.place();
    if place.filter.is_empty() {
        return leave(model, effects);
    }
    place.filter.clear();
    model.set_list_state(place);
}

/// Returns to the previous view, or to the wallboard if there is none.
pub(super) fn leave(model: &mut Model, effects: &mut Vec<Effect>) {
    if model.breadcrumbs().len() > 1 {
        unfreeze(model);
        model.back();
        read_view(model, effects);
    } else if *model.view() != View::Wallboard {
        go(model, View::Wallboard, effects);
    } else {
        // Reset the cursor to the queue that most needs attention.
        model.spot = None;
    }
}

pub(super) fn closer(model: &mut Model, effects: &mut Vec<Effect>) {
    let Some((list, id)) = spot(model) else { return reject_without_row(model) };
    if id.is_empty() {
        return open(model, list, effects);
    }
    match view::closer(model, &list, &id) {
        Some(view) => open(model, view, effects),
        None => model.say(tr!("console-no-details")),
    }
}

/// Returns the row under the cursor, including on the wallboard.
pub(super) fn spot(model: &Model) -> Option<WallboardRow> {
    match model.view() {
        View::Wallboard => view::chosen(model),
        list => model.selected().map(|id| (list.clone(), id)),
    }
}

pub(super) fn walk(model: &mut Model, step: Step) {
    if *model.view() == View::Wallboard {
        return move_wallboard_cursor(model, step);
    }
    let height = usize::from(view::list_area(model).height).saturating_sub(1).max(1);
    let half = isize::try_from(height / 2).unwrap_or(1).max(1);
    let rows = match step {
        Step::Rows(rows) => rows,
        Step::HalfScreens(screens) => screens * half,
        Step::First => isize::MIN,
        Step::Last => isize::MAX,
    };
    let mut place = model.place();
    if let Some(listing) = view::listing(model, model.view(), &place) {
        place.move_by(rows, &listing, height);
    } else {
        let last = view::page_lines(model).saturating_sub(height);
        model.page.scrolled = model.page.scrolled.saturating_add_signed(rows).min(last);
        return;
    }
    model.set_list_state(place);
}

/// Moves the cursor through the wallboard's lists.
fn move_wallboard_cursor(model: &mut Model, step: Step) {
    let spots = view::spots(model);
    let Some(last) = spots.len().checked_sub(1) else { return };
    let chosen = view::chosen(model);
    let at = spots.iter().position(|spot| Some(spot) == chosen.as_ref()).unwrap_or(0);
    let first_beside = |at: usize| spots.iter().position(|(list, _)| *list == spots[at].0);
    let to = match step {
        Step::Rows(rows) => at.saturating_add_signed(rows).min(last),
        Step::First => 0,
        Step::Last => last,
        // Go to the next list, wrapping around.
        Step::HalfScreens(1..) => {
            let next = spots[at..].iter().position(|(list, _)| *list != spots[at].0);
            next.map_or(0, |rows| at + rows)
        }
        Step::HalfScreens(_) => {
            let before = first_beside(at).unwrap_or(0).saturating_sub(1);
            first_beside(before).unwrap_or(0)
        }
    };
    model.spot = spots.get(to).cloned();
}

/// Sorts by the next column or, if `reverses`, reverses the order.
pub(super) fn sort(model: &mut Model, reverses: bool) {
    let place = model.place();
    let next = orders(model, &place).iter().find(|column| **column > place.order);
    sort_by(model, if reverses { place.order } else { next.copied().unwrap_or(0) });
}

/// Sorts by `column`, or reverses the order if it is already the sort column.
pub(super) fn sort_by(model: &mut Model, column: usize) {
    let mut place = model.place();
    let orders = orders(model, &place);
    // Column 0 is the default order, and is always available.
    if orders.is_empty() || column > 0 && !orders.contains(&column) {
        return model.refuse(tr!("console-column-not-sortable"));
    }
    place.descending = place.order == column && !place.descending;
    place.order = column;
    model.set_list_state(place);
}

/// Returns the sortable columns of the open list.
fn orders(model: &Model, place: &Place) -> &'static [usize] {
    let own = || view::listing(model, model.view(), place).map(|list| list.orders);
    node_sorted_columns(model.view()).or_else(own).unwrap_or_default()
}

/// Opens the timeline at the current time.
pub(super) fn open_timeline(model: &mut Model, effects: &mut Vec<Effect>) {
    let (now_ms, cells) = (model.now_ms(), view::cells(model.size));
    model.timeline.open(now_ms, cells);
    open(model, View::Timeline, effects);
}

pub(super) fn navigate_timeline(model: &mut Model, travel: Travel, effects: &mut Vec<Effect>) {
    let now_ms = model.now_ms();
    match travel {
        Travel::Cells(cells) => model.timeline.step(cells, now_ms),
        Travel::ZoomOut => model.timeline.zoom(true, now_ms),
        Travel::ZoomIn => model.timeline.zoom(false, now_ms),
        Travel::Contacts => model.timeline.toggle_contact_events(),
        Travel::There => {
            let at_ms = model.selected().and_then(|id| view::moment(model, &id));
            match at_ms {
                Some(at_ms) => model.timeline.go_to(at_ms, now_ms),
                None => return reject_without_row(model),
            }
        }
        Travel::Now => return go(model, View::Wallboard, effects),
    }
    read_history(model, effects);
}

/// Rejects a key that needs a row. If the selected row has disappeared, the cursor moves to its
/// replacement, but only the next key acts on it.
pub(super) fn reject_without_row(model: &mut Model) {
    let place = model.place();
    let has_rows = view::listing(model, model.view(), &place).is_none_or(|list| list.is_loaded());
    if !has_rows {
        return model.refuse(tr!("console-list-loading"));
    }
    if place.selected.is_none() {
        return model.refuse(tr!("console-no-row-selected"));
    }
    model.set_list_state(Place { is_new: true, ..place });
    model.refuse(tr!("console-row-gone"));
}
