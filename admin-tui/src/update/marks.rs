//! Multi-selection of agents for the next command.
//!
//! The screen freezes while the operator marks rows, so that they do not shift under the cursor,
//! and resumes when the command starts. Marks outlive the command so that it can be reverted, and
//! are cleared when marking starts again.

use i18n::tr;

use super::navigation::{move_cursor, reject_without_row};
use crate::components::list::{ListState, MARKED_MAX};
use crate::keymap::actions::CursorMove;
use crate::state::model::Model;
use crate::view;

/// Toggles whether the row under the cursor is marked for a bulk command, and moves to the next
/// row.
pub(super) fn toggle_mark(model: &mut Model) {
    let Some(selected) = model.selected() else { return reject_without_row(model) };
    let mut place = begin_marking(model);
    if !place.marked.remove(&selected) && !add_marks(model, &mut place, vec![selected]) {
        return;
    }
    model.set_list_state(place);
    move_cursor(model, CursorMove::Rows(1));
}

/// Extends the multi-selection from the most recently marked row to the row under the cursor.
pub(super) fn mark_range(model: &mut Model) {
    let Some(selected) = model.selected() else { return reject_without_row(model) };
    let mut place = begin_marking(model);
    let (ids, total) = loaded_row_ids(model, &place).unwrap_or_default();
    let at = |id: &String| ids.iter().position(|other| other == id);
    let Some(to) = at(&selected) else { return };
    let last = place.last_marked.as_ref().filter(|id| place.marked.contains(*id));
    let from = last.and_then(at);
    // Not all rows in the range are loaded.
    if last.is_some() && from.is_none() && ids.len() < total {
        return model.refuse(tr!("console-mark-range-too-long"));
    }
    let from = from.unwrap_or(to);
    let range = ids[from.min(to)..=from.max(to)].to_vec();
    if add_marks(model, &mut place, range) {
        place.last_marked = Some(selected);
        model.set_list_state(place);
    }
}

/// Adds all rows that match the filter to the multi-selection, requesting those that are not loaded
/// yet.
pub(super) fn mark_all(model: &mut Model) {
    if model.frozen {
        model.toggle_freeze();
    }
    let place = ListState { mark_all_pending: true, ..model.list_state() };
    model.set_list_state(place);
}

/// Completes a pending "mark all" once the rows have loaded.
pub(super) fn finish_mark_all(model: &mut Model) {
    let mut place = model.list_state();
    if !place.mark_all_pending {
        return;
    }
    let Some((ids, total)) = loaded_row_ids(model, &place) else { return };
    if total > MARKED_MAX {
        let max = MARKED_MAX;
        model.refuse(tr!("console-mark-too-many", total, max));
    } else if ids.len() < total {
        return;
    } else {
        place = begin_marking(model);
        _ = add_marks(model, &mut place, ids);
    }
    place.mark_all_pending = false;
    model.set_list_state(place);
}

/// Clears the open list's multi-selection.
pub(crate) fn clear(model: &mut Model) {
    let mut place = model.list_state();
    place.marked.clear();
    model.set_list_state(place);
    unfreeze(model);
}

/// Resumes live updates if they were paused for a multi-selection.
pub(super) fn unfreeze(model: &mut Model) {
    if model.frozen_for_marking {
        model.toggle_freeze();
    }
}

/// Pauses live updates for a multi-selection and returns the list state, dropping any selection
/// left by a completed command.
fn begin_marking(model: &mut Model) -> ListState {
    if !model.frozen {
        model.toggle_freeze();
        model.frozen_for_marking = true;
    }
    let mut place = model.list_state();
    if std::mem::take(&mut place.is_done) {
        place.marked.clear();
    }
    place
}

/// Adds `ids` to the multi-selection. Returns `false` if that would exceed `MARKED_MAX`.
fn add_marks(model: &mut Model, list_state: &mut ListState, ids: Vec<String>) -> bool {
    let new = ids.iter().filter(|id| !list_state.marked.contains(*id)).count();
    if list_state.marked.len() + new > MARKED_MAX {
        model.refuse(tr!("console-mark-limit", count = MARKED_MAX));
        return false;
    }
    list_state.last_marked = ids.last().cloned();
    list_state.marked.extend(ids);
    true
}

/// Returns the loaded row ids and the total number of rows, or `None` while loading.
fn loaded_row_ids(model: &Model, list_state: &ListState) -> Option<(Vec<String>, usize)> {
    let listing = view::listing(model, model.view(), list_state).filter(|list| list.is_loaded())?;
    Some((listing.ids, listing.total))
}

impl Model {
    /// Returns the ids of the multi-selected rows, or else of the row under the cursor. A selection
    /// left by a completed command applies only while the cursor is on one of its rows.
    pub(crate) fn marked(&self) -> Vec<String> {
        let (place, selected) = (self.list_state(), self.selected());
        let is_elsewhere = selected.as_ref().is_some_and(|id| !place.marked.contains(id));
        match place.marked.is_empty() || place.is_done && is_elsewhere {
            true => selected.into_iter().collect(),
            false => place.marked.into_iter().collect(),
        }
    }
}

impl ListState {
    /// Keeps the multi-selection after the command `line` completes and moves the cursor into it,
    /// so that the next command applies to the same rows.
    pub(crate) fn keep_marks(&mut self, line: &[String]) {
        let Self { marked, selected, last_marked, is_done, .. } = self;
        if marked.is_empty() || !marked.iter().all(|id| line.contains(id)) {
            // Rows marked in the meantime belong to another command.
            marked.retain(|id| !line.contains(id));
            return;
        }
        *is_done = true;
        if selected.as_ref().is_none_or(|id| !marked.contains(id)) {
            let last = last_marked.clone().filter(|id| marked.contains(id));
            *selected = last.or_else(|| marked.first().cloned());
        }
    }
}
