//! Rendering of all views. Nothing here mutates the model.

mod availability;
mod dialog;
mod frame;
mod help;
mod page;
mod tabs;
mod timeline;
mod wall_display;
mod wallboard;

use cli::audit_log::shell_join;
use ratatui::layout::Rect;

use self::tabs::{
    agents, alarm_details, alarms, audit, contacts, failover, nodes, operations, queues,
    search_results, sites,
};
use crate::components::layout::body_area;
use crate::components::list::{ListState, Listing};
use crate::data::failover::Loss;
use crate::data::search::SearchResults;
use crate::data::views::{View, WallboardRow};
use crate::state::model::Model;

pub(crate) use self::dialog::scroll_max;
pub(crate) use self::frame::draw;
pub(crate) use self::page::{page_line_count, page_text};
pub(super) use self::tabs::contacts::reasons;
pub(crate) use self::tabs::failover::{current_outage, phases_text, report_view};
pub(crate) use self::tabs::queues::{has_waiting, worst as worst_queue};
pub(crate) use self::timeline::{cell_at, chart_width, moment};
pub(crate) use self::wallboard::{
    has_agents, has_events, has_lists, list_at, selectable_rows, selected_alarm, selected_row,
};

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
        View::Queues => queues::listing(model, dashboard, list_state, model.size.0),
        View::Contacts(_) => contacts::listing(model, dashboard, list_state),
        View::Agents => agents::listing(model, dashboard, list_state),
        View::Nodes => nodes::listing(dashboard, list_state),
        View::Operations => operations::listing(model, list_state),
        View::Alarms => alarms::listing(model, dashboard, list_state),
        View::Audit => match &model.audit_log {
            Some(entries) => audit::listing(entries, list_state),
            None => Listing::empty(list_state),
        },
        View::Timeline => timeline::listing(model, list_state),
        View::Found(line) => match model.search.as_ref().filter(|it| it.line == *line) {
            Some(SearchResults { found: Some(found), .. }) => {
                search_results::listing(found, list_state)
            }
            Some(_) => Listing { empty_text: "no data from nodes", ..Listing::empty(list_state) },
            None => Listing::empty(list_state),
        },
        View::Failover(_) => failover::listing(model, dashboard, list_state),
        View::Wallboard | View::WallDisplay => return None,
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
}

/// Returns the screen area of the list, including its headings.
pub(crate) fn list_area(model: &Model) -> Rect {
    match model.view() {
        View::Timeline => timeline::list_area(model.size),
        View::Failover(_) => failover::list_area(model.size),
        View::Alarms => alarm_details::list_area(model.size),
        _ => body_area(model.size),
    }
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
        View::Timeline => timeline::object(model, id)?,
        View::Found(_) => search_results::object(model, id)?,
        View::Failover(_) => failover::related_view(model, id)?,
        View::Wallboard => wallboard::object(model, id)?,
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
        View::Timeline => timeline::name(model, id).filter(|name| !name.is_empty()),
        View::Found(_) => search_results::name(model, id),
        View::Wallboard => wallboard::name(model, id).filter(|name| !name.is_empty()),
        View::Failover(_) => failover::name(model, id),
        _ => None,
    }
}

/// Returns a row's name followed by its alphanumeric fields, stripped of symbols. Never empty.
pub(crate) fn fields(model: &Model, (list, id): &WallboardRow) -> Vec<String> {
    let mut fields = vec![display_name(model, list, id).unwrap_or_else(|| id.clone())];
    // Wallboard panels show the unfiltered rows of their views.
    let place = if list == model.view() { model.list_state() } else { ListState::default() };
    let Some(listing) = listing(model, list, &place) else { return fields };
    let at = listing.ids.iter().position(|other| other == id);
    for cell in at.map(listing.row).into_iter().flatten() {
        let text = model.appearance.without_symbol(&cell.text, cell.tone);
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
