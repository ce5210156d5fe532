//! The overview's selectable rows, for the keyboard and the mouse.

use ratatui::layout::Position;

use super::layout::Layout;
use super::no_quorum;
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::views::{OverviewRow, View};
use crate::state::model::Model;
use crate::view::banner::{FrameAreas, is_no_quorum_screen};
use crate::view::panes::{events, queues as queues_pane};
use crate::view::tabs::queues;
use crate::view::topology;

/// Returns all selectable rows, pane by pane.
pub(crate) fn selectable_rows(model: &Model) -> Vec<OverviewRow> {
    let Some(dashboard) = model.dashboard() else { return Vec::new() };
    if is_no_quorum_screen(model) {
        return no_quorum::commands(dashboard)
            .into_iter()
            .map(|command| (View::Help, command))
            .collect();
    }
    let layout = Layout::of(model);
    let mut rows: Vec<_> =
        dashboard.open_alarms().iter().map(|alarm| (View::Alarms, alarm.id.clone())).collect();
    if !layout.is_compact {
        rows.extend(
            topology::site_ids(layout.sites, dashboard).into_iter().map(|id| (View::Sites, id)),
        );
    }
    rows.extend(
        queues::worst_first(model, dashboard).iter().map(|queue| (View::Queues, queue.id.clone())),
    );
    rows.extend(
        events::visible(model, layout.events)
            .iter()
            .map(|event| (View::Overview, event.id.clone())),
    );
    rows.extend((!layout.agents.is_empty()).then(|| (View::Agents, String::new())));
    rows
}

/// Returns the row that Enter opens: the selected row if it still exists, otherwise the worst queue
/// or the first remedy.
pub(crate) fn selected_row(model: &Model) -> Option<OverviewRow> {
    let chosen = model.overview_cursor.clone().filter(|row| selectable_rows(model).contains(row));
    chosen.or_else(|| match is_no_quorum_screen(model) {
        true => selectable_rows(model).into_iter().next(),
        false => Some((View::Queues, queues::worst(model, model.dashboard()?)?.id.clone())),
    })
}

/// Returns the id of the selected row, if it belongs to `view`.
pub(super) fn selected_in(row: &Option<OverviewRow>, view: View) -> Option<&str> {
    row.as_ref().filter(|(list, _)| *list == view).map(|(_, id)| id.as_str())
}

/// Returns the alarm selected on the overview, if any.
pub(crate) fn selected_alarm(model: &Model) -> Option<String> {
    let alarm = selected_in(&model.overview_cursor, View::Alarms)?;
    let is_shown = *model.view() == View::Overview && !is_no_quorum_screen(model);
    let is_open = model.dashboard()?.open_alarms().iter().any(|open| open.id == alarm);
    (is_shown && is_open).then(|| alarm.to_owned())
}

/// Returns the queue whose details the overview or the timeline shows: the selected one, or else
/// the worst.
pub(in crate::view) fn highlighted_queue<'a>(
    model: &Model,
    dashboard: &'a Dashboard,
) -> Option<&'a Queue> {
    let selected = match model.view() {
        View::Timeline => model.timeline.queue.as_deref(),
        _ => selected_in(&model.overview_cursor, View::Queues),
    };
    selected.and_then(|id| dashboard.queue(id)).or_else(|| queues::worst(model, dashboard))
}

/// Returns the queue that is `step` rows from the timeline's. The whole centre, `None`, comes
/// between the last queue and the first.
pub(crate) fn adjacent_queue(model: &Model, step: isize) -> Option<String> {
    let queues = queues::worst_first(model, model.timeline.dashboard.as_ref()?);
    let at = queues.iter().position(|queue| Some(&queue.id) == model.timeline.queue.as_ref());
    let next = (at.unwrap_or(queues.len()) as isize + step).rem_euclid(queues.len() as isize + 1);
    queues.get(next as usize).map(|queue| queue.id.clone())
}

/// Returns the view that the pane at a screen position belongs to, and the row there.
pub(crate) fn list_at(model: &Model, x: u16, y: u16) -> Option<(View, Option<String>)> {
    let dashboard = if *model.view() == View::Timeline {
        model.timeline.dashboard.as_ref()
    } else {
        model.dashboard()
    }?;
    if is_no_quorum_screen(model) {
        return None;
    }
    let (position, layout) = (Position { x, y }, Layout::of(model));
    Some(if FrameAreas::of(model).alarm.contains(position) {
        (
            View::Alarms,
            selected_alarm(model).or_else(|| Some(dashboard.open_alarms().first()?.id.clone())),
        )
    } else if layout.sites.contains(position) {
        let selected = selected_in(&model.overview_cursor, View::Sites);
        (View::Sites, topology::site_at(layout.sites, model, dashboard, selected, position))
    } else if layout.queues.contains(position) {
        let area = layout.list_area(layout.queues);
        let listing = queues_pane::listing(model, dashboard, area.width);
        let state = queues_pane::list_state(&listing, area, highlighted_queue(model, dashboard));
        (View::Queues, state.id_on_row(&listing, area, y))
    } else if layout.events.contains(position) {
        let row = usize::from(y.checked_sub(layout.events.y + 1)?);
        (
            View::Overview,
            events::visible(model, layout.events).get(row).map(|event| event.id.clone()),
        )
    } else {
        (layout.agents.contains(position).then_some(View::Agents)?, None)
    })
}
