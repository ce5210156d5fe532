//! Reads and keys of the resilience and services views.

use cli::Failure;
use i18n::tr;
use proto::api::v1 as api;

use super::key_handling::run;
use super::navigation::reject_without_row;
use crate::components::list::ListState;
use crate::data::data_copies::DataCopies;
use crate::data::resilience::drill_command;
use crate::data::views::View;
use crate::state::message::Effect;
use crate::state::model::Model;

/// Requests the verdict for the status line and the content of the open view, if they are due.
pub(super) fn read(model: &mut Model, effects: &mut Vec<Effect>) {
    if model.latest().is_none() {
        return;
    }
    let [shows_matrix, shows_services] =
        [View::Resilience, View::Services].map(|view| *model.view() == view && !model.frozen);
    effects.extend(model.resilience.request(shows_matrix, model.now).map(Effect::ReadResilience));
    if shows_services && model.services.start_services_if_due(model.now) {
        effects.push(Effect::ReadServices);
    }
    if shows_services && model.services.start_copies_if_due(model.now) {
        effects.push(Effect::ReadDataCopies { now_ms: model.now_ms() });
    }
}

pub(super) fn on_assessment(
    model: &mut Model,
    response: Result<Box<api::GetResilienceResponse>, Failure>,
) {
    model.resilience.store(response.map(|response| *response), model.now);
}

pub(super) fn on_services(
    model: &mut Model,
    response: Result<Box<api::ListServicesResponse>, Failure>,
) {
    let sites = model.latest().into_iter().flat_map(|dashboard| &dashboard.sites);
    let sites: Vec<_> = sites.map(|site| site.id.clone()).collect();
    model.services.store_services(response.map(|response| *response), &sites, model.now);
    keep_cursor_on_a_row(model, &View::Services);
}

pub(super) fn on_data_copies(model: &mut Model, copies: DataCopies) {
    model.services.store_copies(copies);
    keep_cursor_on_a_row(model, &View::Services);
}

/// Lets the cursor of `view`, if it is open, take the next row in case its own row is gone.
fn keep_cursor_on_a_row(model: &mut Model, view: &View) {
    if model.view() == view {
        model.set_list_state(ListState { is_new: true, ..model.list_state() });
    }
}

pub(super) fn toggle_pairs(model: &mut Model) {
    model.resilience.toggle_pairs();
    keep_cursor_on_a_row(model, &View::Resilience);
}

/// Starts the drill of the selected failure, with the usual plan and confirmation.
pub(super) fn rehearse_selected(model: &mut Model, effects: &mut Vec<Effect>) {
    match model.selected().and_then(|id| model.resilience.row(&id)).map(drill_command) {
        Some(Some(command)) => run(model, command, effects),
        Some(None) => model.refuse(tr!("console-resilience-no-drill-kind")),
        None => reject_without_row(model),
    }
}

/// Scrolls the weaknesses of the selected failure.
pub(super) fn scroll_weaknesses(model: &mut Model, rows: isize) {
    match model.selected() {
        Some(id) => model.resilience.scroll_weaknesses(id, rows),
        None => reject_without_row(model),
    }
}
