//! Rendering of all views. Nothing here mutates the model.

mod availability;
mod banner;
mod dialog;
mod frame;
mod heading;
mod help;
mod incidents;
mod list_view;
mod overview;
mod page;
mod panes;
mod rebalancing;
mod tabs;
mod topology;
mod wall_display;

use cli::audit_log::shell_join;
use cli::commands::rebalance::wording::command_line;
use ratatui::layout::Rect;

use self::tabs::{
    agents, alarms, audit, contacts, events, failover, nodes, operations, queues, resilience,
    search_results, services, sites,
};
use crate::components::list::{ListState, Listing};
use crate::data::dashboard::{Dashboard, Queue};
use crate::data::failover::Loss;
use crate::data::search::SearchResults;
use crate::data::time_series::SeriesKey;
use crate::data::views::{OverviewRow, View};
use crate::state::model::Model;

pub(crate) use self::dialog::scroll_max;
pub(crate) use self::frame::{TAB_BAR_ROW, draw, tab_at};
pub(crate) use self::incidents::list_position as incident_list_position;
pub(crate) use self::overview::{
    adjacent_queue, cell_at, chart_width, list_at, selectable_rows, selected_alarm, selected_row,
};
pub(crate) use self::page::{page_line_count, page_overflow, page_text};
pub(super) use self::tabs::contacts::reasons;
pub(crate) use self::tabs::events::moment;
pub(crate) use self::tabs::failover::{phases_text, report_view};

/// Returns a view's list, or `None` if the view is not a list or no snapshot has arrived.
pub(crate) fn listing<'a>(
    model: &'a Model,
    view: &View,
    list_state: &ListState,
) -> Option<Listing<'a>> {
    let dashboard = model.dashboard()?;
    let needs_rows = matches!(view, View::Agents | View::Contacts(_) | View::Operations);
    if needs_rows && !model.has_rows(dashboard) {
        return Some(Listing::empty(list_state));
    }
    Some(match view {
        View::Sites => sites::listing(model, dashboard, list_state),
        View::Queues => queues::listing(model, dashboard, list_state),
        View::Contacts(_) => contacts::listing(model, dashboard, list_state),
        View::Agents => agents::listing(model, dashboard, list_state),
        View::Nodes => nodes::listing(dashboard, list_state),
        View::Operations => operations::listing(model, list_state),
        View::Alarms => alarms::listing(model, dashboard, list_state),
        View::Audit => match &model.audit_log {
            Some(entries) => audit::listing(entries, list_state, model.size.0),
            None => Listing::empty(list_state),
        },
        View::Rebalance => rebalancing::listing(model, list_state),
        View::Incidents => incidents::listing(model, list_state),
        View::Resilience => resilience::listing(model, list_state),
        View::Services => services::listing(model, list_state),
        View::Timeline => events::listing(model, list_state),
        View::Found(line) => match model.search.as_ref().filter(|it| it.line == *line) {
            Some(SearchResults { found: Some(found), .. }) => {
                let mut listing = search_results::listing(found, list_state, model.size.0);
                if found.found.is_empty() && crate::data::views::is_unserved_list(line) {
                    listing.empty_text = "no customers to call back";
                }
                listing
            }
            Some(_) => Listing { empty_text: "no data from nodes", ..Listing::empty(list_state) },
            None => Listing::empty(list_state),
        },
        View::Failover(_) => failover::listing(model, dashboard, list_state),
        View::Overview | View::WallDisplay => return None,
        View::Help | View::Page(_) | View::Outcome(_) => return None,
    })
}

impl Model {
    /// Returns the selected row, if it is visible.
    pub(crate) fn selected(&self) -> Option<String> {
        let place = self.list_state();
        let listing = listing(self, self.view(), &place)?;
        place.selected.clone().filter(|_| place.is_selection_loaded(&listing))
    }

    /// Returns the id by which commands name the selected row's object.
    pub(crate) fn selected_object(&self) -> Option<String> {
        let row = self.selected()?;
        match self.view() {
            View::Found(_) => search_results::name(self, &row),
            _ => Some(row),
        }
    }
}

/// Returns the screen area of the list, including its headings.
pub(crate) fn list_area(model: &Model) -> Rect {
    match model.view() {
        View::Timeline => overview::event_list_area(model),
        View::Rebalance => rebalancing::list_area(model),
        View::Incidents => incidents::list_area(model),
        view if view.is_text() => page::text_area(model),
        _ => list_view::list_area(model),
    }
}

/// Returns the queue whose live wait reason the open view shows.
pub(crate) fn selected_queue<'a>(model: &Model, dashboard: &'a Dashboard) -> Option<&'a Queue> {
    match model.view() {
        View::Overview => overview::highlighted_queue(model, dashboard),
        _ => list_view::detailed_queue(model, dashboard),
    }
}

/// Returns the time series that the open view shows: the centre's, and those of its charted queues.
pub(crate) fn shown_series(model: &Model) -> Vec<SeriesKey> {
    let queues: Vec<String> = match (model.view(), model.dashboard()) {
        (View::Overview | View::Timeline, _) => {
            overview::charted_queue(model).into_iter().collect()
        }
        (View::Rebalance, _) => {
            model.balance.options().first().map(|best| best.queue.clone()).into_iter().collect()
        }
        (View::WallDisplay, Some(dashboard)) => wall_display::charted_queues(model, dashboard),
        (_, Some(dashboard)) => list_view::detailed_queue(model, dashboard)
            .map(|queue| queue.id.clone())
            .into_iter()
            .collect(),
        (_, None) => Vec::new(),
    };
    let subjects = [None].into_iter().chain(queues.iter().map(|queue| Some(queue.as_str())));
    subjects.map(|queue| panes::chart::series_key(model, queue)).collect()
}

/// Returns the view opened by row `id` of `view`.
pub(crate) fn detail_view(model: &Model, view: &View, id: &str) -> Option<View> {
    let page =
        |words: &[&str]| View::Page(vec![words.iter().map(|word| (*word).to_owned()).collect()]);
    Some(match view {
        View::Sites => page(&["site", "show", id]),
        View::Queues => View::Contacts(id.into()),
        View::Contacts(_) => View::for_contact(id),
        View::Agents => page(&["agent", "show", id]),
        View::Nodes => page(&["node", "show", id]),
        View::Operations => {
            let operation = model.operations.iter().find(|operation| operation.id() == id)?;
            match operation.drill_id() {
                Some(drill) => View::Failover(Loss::Drill(drill)),
                None => View::Page(vec![operation.details_command.clone()?]),
            }
        }
        View::Alarms => match failover::loss_of_alarm(model.dashboard()?, id) {
            Some(loss) => View::Failover(loss),
            None => View::for_alarm(id)?,
        },
        View::Audit => {
            let entry = model.audit_log.iter().flatten().find(|entry| audit::id(entry) == id)?;
            page(&["audit", "list", "--request", audit::request_id(entry)?])
        }
        View::Timeline | View::Overview => events::find(model, id)?.object.clone()?,
        View::Rebalance => View::for_plan(command_line(model.balance.option(id)?.1)),
        View::Incidents => View::for_incident_report(id),
        View::Resilience => resilience::detail_view(model, id)?,
        View::Services => services::detail_view(model, id)?,
        View::Found(_) => search_results::object(model, id)?,
        View::Failover(_) => failover::related_view(model, id)?,
        View::WallDisplay | View::Help | View::Page(_) | View::Outcome(_) => return None,
    })
}

/// Returns the display name of a row with a console-internal id, or `None` if the id is the name.
fn display_name(model: &Model, view: &View, id: &str) -> Option<String> {
    match view {
        View::Operations => {
            let operation = model.operations.iter().find(|operation| operation.id() == id)?;
            Some(operation.description.clone())
        }
        // An audit entry can be looked up by its request id.
        View::Audit => {
            let entry = model.audit_log.iter().flatten().find(|entry| audit::id(entry) == id)?;
            Some(audit::request_id(entry).unwrap_or(&entry.subject).to_owned())
        }
        View::Timeline | View::Overview => {
            Some(events::find(model, id)?.name.clone()).filter(|name| !name.is_empty())
        }
        View::Resilience => model.resilience.row(id).map(resilience::name),
        View::Services => {
            let row = model.services.row(id)?;
            Some(if row.name.is_empty() { row.kind.to_owned() } else { row.name.clone() })
        }
        View::Found(_) => search_results::name(model, id),
        View::Failover(_) => failover::name(model, id),
        _ => None,
    }
}

/// Returns a row's name followed by its alphanumeric fields, stripped of symbols. Never empty.
pub(crate) fn fields(model: &Model, (list, id): &OverviewRow) -> Vec<String> {
    let mut fields = vec![display_name(model, list, id).unwrap_or_else(|| id.clone())];
    // The overview's panes show the unfiltered rows of their views.
    let place = if list == model.view() { model.list_state() } else { ListState::default() };
    let Some(listing) = listing(model, list, &place) else { return fields };
    let at = listing.ids.iter().position(|other| other == id);
    for cell in at.map(listing.row).into_iter().flatten() {
        let text = cell.text.trim_start_matches(['●', '▲', '✖', '○', '★']).trim();
        let says_something = text.contains(char::is_alphanumeric);
        if says_something && !fields.iter().any(|field| field == text) {
            fields.push(text.to_owned());
        }
    }
    fields
}

/// Returns the command that undoes a row.
pub(crate) fn row_undo_command(model: &Model, id: &str) -> Option<String> {
    match model.view() {
        View::Operations => {
            let operation = model.operations.iter().find(|operation| operation.id() == id)?;
            operation.undo.as_deref().map(shell_join)
        }
        View::Audit => {
            let entry = model.audit_log.iter().flatten().find(|entry| audit::id(entry) == id)?;
            let line = audit::undo_command(entry)?;
            Some(line.strip_prefix("quorumcall ").unwrap_or(&line).to_owned())
        }
        View::Failover(_) => failover::cancel_command(model),
        _ => None,
    }
}
